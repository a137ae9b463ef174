//! The first news after a save: whether the run of the last failure still fails.

use std::sync::{Arc, OnceLock};

use report::{CheckResult, CheckStatus, ExerciseResult, ExerciseStatus};
use system::{Paint, wrap};

/// The last failure of the current exercise, and what its run does with the code that is being checked.
#[derive(Default)]
pub struct FirstLook {
    failure: Option<CheckResult>,
    /// Each check has its own, so that a cancelled one says nothing about the next.
    replayed: Arc<OnceLock<CheckResult>>,
}

impl FirstLook {
    /// Takes note of a result. Code that does not compile says nothing about the failure before it.
    pub fn follow(&mut self, result: &ExerciseResult) {
        if result.status != ExerciseStatus::DoesNotCompile {
            self.failure = show::check_to_explain(result).filter(|check| check.shows_a_bug()).cloned();
        }
    }

    /// Drops the news, because the code has changed.
    pub fn forget_news(&mut self) {
        self.replayed = Arc::default();
    }

    /// The failure to replay, and the place for the result.
    pub fn begin(&mut self) -> Option<(CheckResult, Arc<OnceLock<CheckResult>>)> {
        self.forget_news();
        Some((self.failure.clone()?, Arc::clone(&self.replayed)))
    }

    /// The news, followed by an empty line; or else nothing.
    pub fn news(&self, paint: Paint) -> String {
        let Some((failure, replayed)) = self.failure.as_ref().zip(self.replayed.get()) else { return String::new() };
        let headline = match replayed.status {
            CheckStatus::Holds => paint.good("✓ The run that failed holds now. The rest is being checked."),
            _ if replayed.shows_a_bug() => paint.bad("✗ The run that failed still fails."),
            _ => return String::new(),
        };
        format!("{headline}\n{}\n", wrap::hanging(&failure.title(), "  ", "  ", paint.columns()))
    }
}
