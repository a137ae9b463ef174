//! The stage of each check, which decides what its short runs may do and what judges them.

/// The stages of an exercise, as its `exercise.toml` has them.
#[derive(Clone, Copy, Debug)]
pub struct Stages {
    exercise_toml: &'static str,
    /// An invariant that holds before the stage of its check, and the first stage in which it does.
    early: Option<(&'static str, usize)>,
}

impl Stages {
    /// Write `Stages::of(include_str!("exercise.toml"))`. Each check has to stand on one line, with its `stage`.
    pub const fn of(exercise_toml: &'static str) -> Self {
        Stages { exercise_toml, early: None }
    }

    /// Says that the contract makes this promise from an earlier stage on than that of its check.
    #[must_use]
    pub const fn with_promise_from(self, promise: &'static str, stage: usize) -> Self {
        Stages { early: Some((promise, stage)), ..self }
    }

    /// Whether code for the stage with this number has to keep a promise.
    pub(crate) fn asks_for(self, promise: &str, stage: usize) -> bool {
        self.number_of(promise) <= stage || self.early.is_some_and(|(name, first)| name == promise && first <= stage)
    }

    /// The number of a check's stage, from 1. A check without one comes after all stages.
    pub(crate) fn number_of(self, check: &str) -> usize {
        let is_the_check = |line: &&str| value("name", line) == Some(check);
        let stage = self.exercise_toml.lines().filter(is_the_check).find_map(|line| value("stage", line));
        let mut names =
            self.exercise_toml.split("[[stage]]").skip(1).map(|table| table.lines().find_map(|it| value("name", it)));
        names.position(|name| name.is_some() && name == stage).map_or(usize::MAX, |position| position + 1)
    }
}

/// The text after a key on a line such as `{ name = "a", stage = "b" }`. A TOML parser would add more to each build than
/// these two keys are worth.
fn value<'a>(key: &str, line: &'a str) -> Option<&'a str> {
    let mut pairs = line.split([',', '{', '}']).filter_map(|pair| pair.split_once('='));
    pairs.find(|(name, _)| name.trim() == key)?.1.split(['"', '\'']).nth(1)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_check_has_the_number_of_its_stage_wherever_it_stands() {
        let stages = Stages::of(
            "checks = [\r\n  { name = \"late\", points = 2, stage = \"two\" },\r\n  {stage='one',name='two'},\r\n]\r\n\
             [[stage]]\r\nname = \"one\" # first\r\n[[stage]]\r\ntitle = \"T\"\r\nname = \"two\"\r\n",
        );
        assert_eq!(["late", "two", "other"].map(|check| stages.number_of(check)), [2, 1, usize::MAX]);
        assert!(!stages.asks_for("late", 1) && stages.with_promise_from("late", 1).asks_for("late", 1));
    }
}
