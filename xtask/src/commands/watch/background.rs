//! The deep check that `watch` runs while the learner looks at an exercise that passes.
//!
//! Its time limit is shared among the checks. It pauses while another command compiles an exercise in this checkout,
//! and the pause does not count. After a fix it begins with the check that found the bug. Code in which it has found
//! nothing is not searched again until `watch` is restarted.

use std::collections::BTreeMap;
use std::panic::resume_unwind;
use std::sync::Arc;
use std::thread::{self, JoinHandle};

use course::Context;
use report::Summary;
use show::deep;
use supervise::grade::Graded;
use supervise::grade::deep::{Control, Coverage, DeepCheck, Ending};
use system::{Failure, interrupt};

use super::model::View;
use super::{Shown, Watch};

/// How often the progress is drawn again, in milliseconds.
const DRAW_EVERY_MS: u64 = 1000;

/// An exercise, and the fingerprint of its source.
pub type Version = (String, String);

/// At most one deep check, of the code whose result is on the screen.
#[derive(Debug, Default)]
pub struct Background {
    running: Option<Running>,
    ending: Option<Ending>,
    /// Deep checks that were stopped, and may still have their program to remove.
    stopped: Vec<JoinHandle<Ending>>,
    /// The code in which nothing was found. The same runs would find nothing again.
    searched: BTreeMap<Version, Coverage>,
    /// The check that found the last bug.
    suspect: Option<String>,
}

#[derive(Debug)]
struct Running {
    version: Version,
    control: Arc<Control>,
    thread: JoinHandle<Ending>,
    drawn_ms: u64,
}

/// What has changed since the last poll.
#[derive(Debug)]
pub enum News {
    /// The deep check has got further, or has ended without a bug.
    Progress,
    /// It has found a bug, and this is the result of the exercise now.
    Bug(Summary),
}

impl Background {
    /// Begins a deep check of this version, unless one has found nothing in it.
    pub fn start(&mut self, context: &Arc<Context>, version: Version, check: DeepCheck) {
        self.stop();
        if let Some(coverage) = self.searched.get(&version) {
            self.ending = Some(Ending::Nothing(*coverage));
            return;
        }
        let control = Arc::new(Control::default());
        let context = Arc::clone(context);
        let suspect = self.suspect.clone();
        let shared = Arc::clone(&control);
        let source = version.1.clone();
        let thread = thread::spawn(move || check.run(&context, &source, suspect.as_deref(), &shared));
        self.running = Some(Running { version, control, thread, drawn_ms: 0 });
    }

    /// Kills the process of the deep check, and forgets its result. It does not wait for the thread.
    pub fn stop(&mut self) {
        self.ending = None;
        self.stopped.retain(|thread| !thread.is_finished());
        if let Some(running) = self.running.take() {
            running.control.cancel();
            // No other check runs beside a deep one, and the next one lets graders start again.
            interrupt::stop_graders();
            self.stopped.push(running.thread);
        }
    }

    /// Whether there is something new to draw.
    pub fn poll(&mut self, now_ms: u64) -> Option<News> {
        if let Some(running) = self.running.take_if(|running| running.thread.is_finished()) {
            let ending = running.thread.join().unwrap_or_else(|panic| resume_unwind(panic));
            let mut news = News::Progress;
            match &ending {
                Ending::Found(refuted) => {
                    self.suspect = Some(refuted.check.clone());
                    news = News::Bug(refuted.summary.clone());
                }
                Ending::Nothing(coverage) => drop(self.searched.insert(running.version, *coverage)),
                Ending::Fault(_) => {}
            }
            self.ending = Some(ending);
            return Some(news);
        }
        let running = self.running.as_mut().filter(|running| now_ms >= running.drawn_ms + DRAW_EVERY_MS)?;
        running.drawn_ms = now_ms;
        Some(News::Progress)
    }

    /// The result of the exercise with a word on its deep check above it.
    pub fn beside(&self, context: &Context, id: &str, result: &Shown) -> Shown {
        let paint = context.paint;
        let above = match (&self.running, &self.ending) {
            (Some(running), _) => deep::progress(paint, running.control.coverage()) + "\n",
            (None, Some(Ending::Nothing(coverage))) => deep::nothing_found(paint, id, *coverage) + "\n",
            (None, Some(Ending::Fault(why))) => deep::fault(paint, why) + "\n",
            (None, Some(Ending::Found(_))) => return Shown { status: deep::bug_status(paint, id), ..result.clone() },
            (None, None) => String::new(),
        };
        Shown { body: result.body.clone().below(&above), ..result.clone() }
    }
}

impl Watch<'_> {
    /// Shows what is new of the deep check. A bug is recorded like the failure of any other check.
    pub(super) fn follow_background(&mut self, now_ms: u64) -> Result<(), Failure> {
        match self.background.poll(now_ms) {
            Some(News::Bug(summary)) => {
                self.model.refute();
                self.ended = Some(Ok(Graded { summary, ungraded: Vec::new(), deep: None }));
                self.accept();
                self.draw()
            }
            Some(News::Progress) if matches!(self.model.view(), View::Result | View::Hint) => self.draw(),
            _ => Ok(()),
        }
    }
}

impl Drop for Background {
    fn drop(&mut self) {
        self.stop();
        for thread in self.stopped.drain(..) {
            // A panic has been printed already.
            let _ = thread.join();
        }
    }
}
