//! Progress, on standard error.
//!
//! A spinner is for somebody who waits in front of a terminal. A log gets one plain line for each step instead, and one a minute
//! while it lasts. Standard output never gets any of it. Work in the background shows nothing, but another thread can ask
//! for its progress, and cancel it.

use std::collections::BTreeSet;
use std::io::{IsTerminal, stderr};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use indicatif::{ProgressBar, ProgressStyle};

use super::priority::Priority;

/// The interval between a log's lines about one step.
const LINE_EVERY: Duration = Duration::from_secs(60);

/// Shows what is being waited for.
#[derive(Debug)]
pub struct Meter {
    bar: ProgressBar,
    terminal: bool,
    /// When the last line went to a log.
    said: Mutex<Instant>,
    /// The notes that were printed.
    noted: Mutex<BTreeSet<String>>,
    priority: Priority,
    is_cancelled: AtomicBool,
}

impl Meter {
    /// On a terminal a spinner, elsewhere a line for each step.
    pub fn new() -> Self {
        let terminal = stderr().is_terminal() && !crate::paint::is_dumb();
        let bar = if terminal { ProgressBar::new_spinner() } else { ProgressBar::hidden() };
        let style = ProgressStyle::with_template("{spinner} {msg}{prefix}").expect("the template is well-formed");
        bar.set_style(style);
        Meter::with(bar, terminal, Priority::Normal)
    }

    /// A meter that shows nothing.
    pub fn silent() -> Self {
        Meter::in_background(Priority::Normal)
    }

    /// A meter that shows nothing, for a build with this priority.
    pub fn in_background(priority: Priority) -> Self {
        Meter::with(ProgressBar::hidden(), true, priority)
    }

    fn with(bar: ProgressBar, terminal: bool, priority: Priority) -> Self {
        Meter {
            bar,
            terminal,
            said: Mutex::new(Instant::now()),
            noted: Mutex::default(),
            priority,
            is_cancelled: AtomicBool::new(false),
        }
    }

    /// The priority of the compiler.
    pub fn priority(&self) -> Priority {
        self.priority
    }

    /// The last step or detail.
    pub fn message(&self) -> String {
        self.bar.message()
    }

    /// Asks for the compiler to be stopped. The crates that are finished stay.
    pub fn cancel(&self) {
        self.is_cancelled.store(true, Ordering::SeqCst);
    }

    /// Whether [`Meter::cancel`] was called.
    pub fn is_cancelled(&self) -> bool {
        self.is_cancelled.load(Ordering::SeqCst)
    }

    /// A new step begins.
    pub fn begin_step(&self, what: &str) {
        self.bar.enable_steady_tick(Duration::from_millis(120));
        self.bar.set_message(what.to_owned());
        self.bar.set_prefix("");
        if !self.terminal {
            eprintln!("{what}");
            *self.said() = Instant::now();
        }
    }

    /// Says what the running step is for. On a terminal that stays beside its details.
    pub fn explain(&self, purpose: &str) {
        self.bar.set_prefix(format!(" ({purpose})"));
    }

    /// Detail of the running step: how far it has come.
    pub fn detail(&self, what: impl Into<String>) {
        let what = what.into();
        let mut said = self.said();
        if !self.terminal && said.elapsed() >= LINE_EVERY {
            eprintln!("  {what}");
            *said = Instant::now();
        }
        self.bar.set_message(what);
    }

    fn said(&self) -> MutexGuard<'_, Instant> {
        self.said.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Prints a permanent line on standard error, unless it was printed before.
    pub fn note(&self, text: &str) {
        if self.noted.lock().unwrap_or_else(PoisonError::into_inner).insert(text.to_owned()) {
            self.bar.suspend(|| eprintln!("{text}"));
        }
    }

    /// Takes the spinner away.
    pub fn clear(&self) {
        self.bar.finish_and_clear();
    }
}

impl Default for Meter {
    fn default() -> Self {
        Meter::new()
    }
}

impl Drop for Meter {
    fn drop(&mut self) {
        self.clear();
    }
}
