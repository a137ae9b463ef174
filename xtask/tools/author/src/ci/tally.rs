//! How many tests have passed, failed and been skipped, and the last lines that say so.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::AddAssign;

use serde::Deserialize;

/// A test that could not run on this machine, as `testkit::skip` has recorded it.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
pub(super) struct Skip {
    pub test: String,
    pub needs: String,
    pub remedy: String,
}

/// The results of some programs.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Tally {
    pub passed: usize,
    /// A step or a program that fails without a failed test counts as one.
    pub failed: usize,
    pub skipped: Vec<Skip>,
    /// The names of the steps and programs that have failed.
    pub failed_in: Vec<String>,
}

impl Tally {
    /// A step or a program that has failed as a whole.
    pub fn failure(name: &str) -> Tally {
        Tally { failed: 1, failed_in: vec![name.to_owned()], ..Tally::default() }
    }

    /// The results of one program, from its standard output. To the program, each skipped test is a failed one.
    pub fn of_program(name: &str, succeeded: bool, stdout: &str, skipped: Vec<Skip>) -> Tally {
        let counted_as_failed = count(stdout, "failed");
        let only_skips = !skipped.is_empty() && counted_as_failed == skipped.len();
        let passed = count(stdout, "passed");
        if succeeded && skipped.is_empty() || only_skips {
            return Tally { passed, skipped, ..Tally::default() };
        }
        let failed = counted_as_failed.saturating_sub(skipped.len()).max(1);
        Tally { passed, failed, skipped, ..Tally::failure(name) }
    }

    /// Whether a command with these results succeeds.
    pub fn passes(&self, allows_skips: bool) -> bool {
        self.failed == 0 && (allows_skips || self.skipped.is_empty())
    }

    /// Whether each skipped test is among these names, which are separated by spaces.
    pub fn skips_only(&self, names: &str) -> bool {
        self.skipped.iter().all(|skip| names.split_whitespace().any(|name| name == skip.test))
    }

    /// Such as `36 passed, 0 failed, 2 skipped`.
    pub fn counts(&self) -> String {
        format!("{} passed, {} failed, {} skipped", self.passed, self.failed, self.skipped.len())
    }

    /// What the skipped tests need, with their names.
    pub fn list_of_skipped(&self) -> String {
        let mut by_need = BTreeMap::<&str, String>::new();
        for Skip { test, needs, .. } in &self.skipped {
            *by_need.entry(needs).or_default() += &format!("  {test}\n");
        }
        by_need.iter().map(|(needs, tests)| format!("Skipped, for lack of {needs}:\n{tests}")).collect()
    }

    /// The last line of a command.
    pub fn last_line(&self, command: &str) -> String {
        let mut line = format!("{command}: {}", self.counts());
        if !self.failed_in.is_empty() {
            line += &format!(". It fails in: {}", self.failed_in.join(", "));
        }
        let remedies: BTreeSet<&str> = self.skipped.iter().map(|skip| skip.remedy.as_str()).collect();
        if !remedies.is_empty() {
            line += &format!(". To run the skipped tests, {}", Vec::from_iter(remedies).join("; "));
        }
        line + "\n"
    }
}

impl AddAssign for Tally {
    fn add_assign(&mut self, other: Tally) {
        self.passed += other.passed;
        self.failed += other.failed;
        self.skipped.extend(other.skipped);
        self.failed_in.extend(other.failed_in);
    }
}

/// The sum of the numbers before `outcome` in lines such as `test result: ok. 36 passed; 0 failed; …`.
fn count(stdout: &str, outcome: &str) -> usize {
    let results = stdout.lines().filter_map(|line| line.strip_prefix("test result: ")?.split_once(". "));
    let counts = results.flat_map(|(_, counts)| counts.split("; "));
    counts.filter_map(|count| count.strip_suffix(outcome)?.trim().parse::<usize>().ok()).sum()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn skip(test: &str, tool: &str) -> Skip {
        Skip { test: test.to_owned(), needs: tool.to_owned(), remedy: format!("install {tool}") }
    }

    #[test]
    fn a_skipped_test_is_neither_passed_nor_failed_and_hides_no_failure() {
        let counts = |succeeded, stdout, skips| {
            Tally::of_program("one", succeeded, stdout, vec![skip("a", "wine"); skips]).counts()
        };
        let two_failed = "test x ... ok\ntest result: FAILED. 3 passed; 2 failed; 7 ignored";
        assert_eq!(
            counts(true, "test result: ok. 36 passed; 0 failed; 0 ignored", 0),
            "36 passed, 0 failed, 0 skipped"
        );
        assert_eq!(counts(false, two_failed, 2), "3 passed, 0 failed, 2 skipped");
        assert_eq!(counts(false, two_failed, 1), "3 passed, 1 failed, 1 skipped");
        assert_eq!(counts(false, "it has crashed before its last line", 1), "0 passed, 1 failed, 1 skipped");
    }

    #[test]
    fn a_skipped_test_fails_a_command_only_where_skips_are_not_allowed() {
        let skipping = Tally { skipped: vec![skip("a", "wine")], ..Tally::default() };
        let tallies = [Tally::default(), skipping, Tally::failure("prove")];
        assert_eq!(
            tallies.map(|it| [it.passes(true), it.passes(false)]),
            [[true, true], [true, false], [false, false]]
        );
    }

    #[test]
    fn a_list_of_exceptions_has_to_name_each_skipped_test_in_full() {
        let skipping = Tally { skipped: vec![skip("data::a", "data"), skip("b", "root")], ..Tally::default() };
        let lists = ["b  data::a c", "data::a", "a b", ""];
        assert_eq!(lists.map(|names| skipping.skips_only(names)), [true, false, false, false]);
        assert!(Tally::default().skips_only(""));
    }

    #[test]
    fn the_last_line_counts_and_says_how_to_run_the_skipped_tests() {
        let skipped = vec![skip("a", "wine"), skip("b", "chromium"), skip("c", "wine")];
        let mut tally = Tally { passed: 5, skipped, ..Tally::default() };
        tally += Tally::failure("prove");
        assert_eq!(
            tally.last_line("ci"),
            "ci: 5 passed, 1 failed, 3 skipped. It fails in: prove. To run the skipped tests, install chromium; install wine\n"
        );
        assert_eq!(
            tally.list_of_skipped(),
            "Skipped, for lack of chromium:\n  b\nSkipped, for lack of wine:\n  a\n  c\n"
        );
        assert_eq!(Tally::default().last_line("test"), "test: 0 passed, 0 failed, 0 skipped\n");
    }
}
