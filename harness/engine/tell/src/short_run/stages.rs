//! The stage of each check, which decides what its short runs may do and what judges them.

/// How many promises can hold before the stage of their check. A constant can't allocate.
const MAX_EARLY: usize = 8;

/// The stages of an exercise, as its `exercise.toml` has them.
///
/// Write `crate::stages_of::ID()`, with the id of the exercise. `cargo xtask stubs` then adds that function to the
/// chapter's `lib.rs`.
#[derive(Clone, Copy, Debug)]
pub struct Stages {
    checks: &'static [(&'static str, usize)],
    /// The invariants that hold before the stage of their check, each with the first stage in which it does.
    early: [Option<(&'static str, usize)>; MAX_EARLY],
}

impl Stages {
    /// Takes the name of each check with the number of its stage, from 1.
    pub const fn new(checks: &'static [(&'static str, usize)]) -> Self {
        Stages { checks, early: [None; MAX_EARLY] }
    }

    /// Says that the contract makes this promise from an earlier stage on than that of its check. Call it once for each
    /// such promise.
    ///
    /// # Panics
    /// At the ninth call. In a constant, that is an error of the compiler.
    #[must_use]
    pub const fn with_promise_from(mut self, promise: &'static str, stage: usize) -> Self {
        let mut free = 0;
        while self.early[free].is_some() {
            free += 1;
            assert!(free < MAX_EARLY, "at most eight promises can hold before the stage of their check");
        }
        self.early[free] = Some((promise, stage));
        self
    }

    /// Whether code for the stage with this number has to keep a promise.
    pub(crate) fn asks_for(self, promise: &str, stage: usize) -> bool {
        self.number_of(promise) <= stage
            || self.early.iter().flatten().any(|&(name, first)| name == promise && first <= stage)
    }

    /// The number of a check's stage, from 1. A check without one comes after all stages.
    pub(crate) fn number_of(self, check: &str) -> usize {
        self.checks.iter().find(|(name, _)| *name == check).map_or(usize::MAX, |&(_, number)| number)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const STAGES: Stages = Stages::new(&[("last", 3), ("first", 1), ("late", 3)]);

    #[test]
    fn a_check_without_a_stage_comes_after_all_stages() {
        assert_eq!(["last", "first", "other"].map(|check| STAGES.number_of(check)), [3, 1, usize::MAX]);
    }

    #[test]
    fn each_early_promise_holds_from_its_own_stage() {
        const EARLY: Stages = STAGES.with_promise_from("last", 2).with_promise_from("late", 1);
        let asked = |stages: Stages, promise| [1, 2, 3].map(|stage| stages.asks_for(promise, stage));
        assert_eq!(asked(STAGES, "last"), [false, false, true]);
        assert_eq!(asked(EARLY, "last"), [false, true, true]);
        assert_eq!(asked(EARLY, "late"), [true, true, true]);
    }

    #[test]
    #[should_panic(expected = "at most eight promises")]
    fn an_early_promise_for_which_there_is_no_room_is_refused() {
        let _ = (0..=MAX_EARLY).fold(STAGES, |stages, _| stages.with_promise_from("late", 1));
    }
}
