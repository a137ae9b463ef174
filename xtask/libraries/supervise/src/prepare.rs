//! Compiles an exercise while the learner reads its lesson.
//!
//! A check compiles nothing for an exercise that is still the stub, so the first save would have to wait for tokio and the harness.
//! `lesson`, `book` and `watch` stay open while somebody reads, and they use that time. `check` starts nothing in the background: a
//! cargo that outlived it would hold the build folder's lock, and the next `cargo xtask` would have to wait.

use std::thread::{self, JoinHandle};

use build::cluster;
use build::guest::{self, RAFT, STORE};
use build::programs::Programs;
use course::Context;
use course::route::Route;
use course::source::Source;
use course::syllabus::Followed;
use system::interrupt;
use system::meter::Meter;

use crate::grade;

/// Compiles one exercise at a time in the background. Dropping it stops the compiler; the crates that are finished stay.
#[derive(Debug, Default)]
pub struct Preparer {
    last: Option<(String, JoinHandle<()>)>,
}

impl Preparer {
    /// [Starts](Preparer::start) with the exercise that the learner is to solve next, if there is one.
    pub fn start_current(&mut self, context: &Context) {
        let followed = Followed::load(context).ok().flatten();
        if let Some(next) = Route::load(context, followed.as_ref()).0.next() {
            self.start(context, &next.exercise.id);
        }
    }

    /// Starts to compile the exercise, unless it was the last one, or another one is still being compiled.
    ///
    /// Does nothing without a terminal: nobody is reading then.
    pub fn start(&mut self, context: &Context, id: &str) {
        let is_needless = self.last.as_ref().is_some_and(|(last, thread)| last == id || !thread.is_finished());
        if is_needless || context.paint.columns().is_none() {
            return;
        }
        let context = context.clone();
        let exercise = id.to_owned();
        let thread = thread::spawn(move || {
            // If this fails, the next check fails in the same way and says why.
            let programs = Programs::new(&context);
            let _ = grade::program(&context, &Source::Exercises, &exercise, &programs, &Meter::silent());
            if exercise == STORE
                && ends_with_the_store_on_raft(&context)
                && let Some(guest) = guest::store_on_raft(&context, &Source::Exercises)
            {
                let _ = cluster::build(&context, guest, &programs, &Meter::silent());
            }
        });
        self.last = Some((id.to_owned(), thread));
    }
}

/// Whether the learner's syllabus ends as the short way does. Then they will run the two as real processes.
fn ends_with_the_store_on_raft(context: &Context) -> bool {
    let Ok(Some(followed)) = Followed::load(context) else { return false };
    let last = followed.syllabus.weeks.last().and_then(|week| week.tasks.last());
    last.is_some_and(|task| task.exercise.id == STORE) && !followed.tasks_of(RAFT).is_empty()
}

impl Drop for Preparer {
    fn drop(&mut self) {
        if self.last.as_ref().is_some_and(|(_, thread)| !thread.is_finished()) {
            interrupt::end_children();
        }
    }
}
