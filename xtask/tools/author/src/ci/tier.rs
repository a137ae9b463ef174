//! The tier of a test, which the reason of its `#[ignore]` names.
//!
//! | the test has | it runs in |
//! |---|---|
//! | no `#[ignore]` | `cargo test`, and every tier |
//! | `#[ignore = "needs …"]` | `cargo xtask test --all`, which skips it if the machine lacks that |
//! | `#[ignore = "push tier: …"]` | `cargo xtask ci --push` |
//! | `#[ignore = "full tier: …"]`, or any other reason | `cargo xtask ci` |
//! | `#[ignore = "not a test: …"]` | no tier: other tests start it |

use std::collections::BTreeMap;
use std::process::Command;

/// A set of tests. A run of one tier includes those before it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) enum Tier {
    First,
    Push,
    Full,
}

impl Tier {
    /// The tier of a test that is ignored for this reason; `None` if it is not a test.
    fn of(reason: &str) -> Option<Tier> {
        match reason.split_once(": ") {
            Some(("not a test", _)) => None,
            Some(("push tier", _)) => Some(Tier::Push),
            _ if reason.starts_with("needs ") => Some(Tier::First),
            _ => Some(Tier::Full),
        }
    }
}

/// The ignored tests of a test program, each with its tier.
#[derive(Debug, Default)]
pub(super) struct Ignored(BTreeMap<String, Option<Tier>>);

impl Ignored {
    /// Asks a test program, which `program` makes a command for. No test runs.
    ///
    /// # Errors
    /// What the program has said, if it does not answer.
    pub fn ask(program: impl Fn() -> Command) -> Result<Ignored, String> {
        let list = output_of(program().args(["--list", "--ignored", "--format", "terse"]))?;
        let tier = |name: &str| {
            // The list has no reasons. The program prints one when it is asked to run an ignored test.
            let result = output_of(program().args(["--color", "never", "--exact", name]))?;
            Ok((name.to_owned(), Tier::of(reason_in(&result))))
        };
        list.lines().filter_map(|line| line.strip_suffix(": test")).map(tier).collect::<Result<_, _>>().map(Ignored)
    }

    /// The arguments with which the program runs its tests of the first tier.
    pub fn first_tier(&self) -> Vec<&str> {
        self.arguments("--include-ignored", |tier| tier == Tier::First)
    }

    /// The arguments with which it runs those of the later tiers up to `last`; `None` if it has none.
    pub fn later_tiers(&self, last: Tier) -> Option<Vec<&str>> {
        let is_wanted = |tier: Tier| Tier::First < tier && tier <= last;
        self.0.values().any(|tier| tier.is_some_and(is_wanted)).then(|| self.arguments("--ignored", is_wanted))
    }

    /// The names of all ignored tests.
    pub fn names(&self) -> Vec<String> {
        self.0.keys().cloned().collect()
    }

    /// How many tests belong to the tiers after `last`.
    pub fn count_after(&self, last: Tier) -> usize {
        self.0.values().flatten().filter(|tier| **tier > last).count()
    }

    /// The others are skipped by name, because `libtest-mimic` takes only one name to run.
    fn arguments<'a>(&'a self, flag: &'a str, is_wanted: impl Fn(Tier) -> bool) -> Vec<&'a str> {
        let others = self.0.iter().filter(|(_, tier)| !tier.is_some_and(&is_wanted));
        [flag, "--exact"].into_iter().chain(others.flat_map(|(name, _)| ["--skip", name])).collect()
    }
}

/// The reason in a line such as `test NAME ... ignored, REASON`; empty if there is none.
fn reason_in(result: &str) -> &str {
    result.lines().find_map(|line| line.split_once("... ignored, ")).map_or("", |(_, reason)| reason)
}

fn output_of(command: &mut Command) -> Result<String, String> {
    let output = command.output().map_err(|error| error.to_string())?;
    if !output.status.success() {
        return Err(String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned());
    }
    Ok(String::from_utf8_lossy(&output.stdout).into_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_ignored_test_runs_in_the_tier_that_its_reason_names_and_else_in_the_last() {
        let results = [
            ("client", "test client ... ignored, needs redis-cli: any version"),
            ("old", "test old ... ignored, full tier: builds a release"),
            ("probe", "test probe ... ignored, not a test: the others start it"),
            ("site", "test site ... ignored, push tier: builds the site"),
            ("unsaid", "test unsaid ... ignored"),
        ];
        let ignored = Ignored(results.map(|(name, result)| (name.to_owned(), Tier::of(reason_in(result)))).into());
        let first = "--include-ignored --exact --skip old --skip probe --skip site --skip unsaid";
        assert_eq!(ignored.first_tier().join(" "), first);
        let later = |last| ignored.later_tiers(last).map(|args| args.join(" "));
        assert_eq!(later(Tier::First), None);
        assert_eq!(later(Tier::Push).unwrap(), "--ignored --exact --skip client --skip old --skip probe --skip unsaid");
        assert_eq!(later(Tier::Full).unwrap(), "--ignored --exact --skip client --skip probe");
        assert_eq!([Tier::First, Tier::Push, Tier::Full].map(|last| ignored.count_after(last)), [3, 2, 0]);
    }

    /// Rust's test runner may change what it prints.
    #[test]
    fn a_real_test_program_tells_its_reasons() {
        let ignored = Ignored::ask(|| Command::new(std::env::current_exe().unwrap())).unwrap();
        assert_eq!(ignored.0["ci::programs::tests::lacks_a_tool"], None);
    }
}
