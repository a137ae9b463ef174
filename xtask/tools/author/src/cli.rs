//! The command line.

use clap::{Args, Parser};

/// The command line, from the name of the command on.
#[derive(Debug, Parser)]
#[command(name = "cargo xtask", bin_name = "cargo xtask")]
pub enum Cli {
    /// Create a new exercise by copying an existing one that passes `prove`
    New(NewArgs),
    /// Regenerate the stubs from the reference solutions, and update every list of exercises
    Stubs(StubsArgs),
    /// Test the checks against solutions, stubs, mutants, variants and null implementations
    Prove(ProveArgs),
    /// Run the course's own quick tests, plus any tests that your changes could affect
    Test(TestArgs),
    /// Run all of the course's own tests, including `prove`
    Ci(CiArgs),
}

/// `new`.
#[derive(Clone, Debug, Args)]
pub struct NewArgs {
    /// Name of the new exercise, in snake_case
    #[arg(value_name = "ID")]
    pub id: String,
    /// The chapter to add it to
    #[arg(long, value_name = "CHAPTER")]
    pub chapter: String,
    /// Copy this exercise instead of the small template for simulated nodes. Try flaky_rpc for async code, or
    /// consistent_hashing for functions with property tests
    #[arg(long, value_name = "EXERCISE")]
    pub like: Option<String>,
}

/// `stubs`.
#[derive(Clone, Debug, Default, Args)]
pub struct StubsArgs {
    /// Report what is out of date without changing anything
    #[arg(long)]
    pub check: bool,
}

/// `prove`.
#[derive(Clone, Debug, Default, Args)]
pub struct ProveArgs {
    /// The exercises to prove (default: all)
    #[arg(value_name = "EXERCISE")]
    pub exercises: Vec<String>,
    /// Number of seeds. Correct code must pass with seeds 1 to N, and wrong code must fail with seed 1. Some mutants
    /// are run with the other seeds too
    #[arg(long, value_name = "N", default_value_t = 3)]
    pub seeds: u64,
    /// Play many more random moves against correct code, to check that `play` never reports a false failure
    #[arg(long)]
    pub deep: bool,
    /// For only one mutant in eight, verify that it passes the stages before the one that should catch it
    #[arg(long, conflicts_with_all = ["deep", "kills", "seeded"])]
    pub quick: bool,
    /// Run only a fixed sample of the mutants: those used in the lesson, plus one per check
    #[arg(long, conflicts_with_all = ["causes", "deep", "kills", "seeded"])]
    pub sample: bool,
    /// Also require the solutions and variants of the last release to pass (they are read from git)
    #[arg(long)]
    pub released: bool,
    /// Skip the proof and show which scenarios catch each mutant, and which provide evidence that no other scenario
    /// does
    #[arg(long, requires = "exercises", conflicts_with_all = ["deep", "released", "seeds"])]
    pub kills: bool,
    /// Skip the proof and count the mutants whose diagram shows the first event where they diverge from correct code
    #[arg(long, requires = "exercises", conflicts_with_all = ["deep", "kills", "quick", "released", "seeded", "seeds"])]
    pub causes: bool,
    /// Skip the proof, run only the mutants, and list the failure reports that break one of the five rules for reports
    /// (exits with 1 if there are any)
    #[arg(long, conflicts_with_all = ["causes", "deep", "kills", "quick", "released", "seeded", "seeds"])]
    pub stories: bool,
    /// Skip the proof and count the verdicts that depend on the seed, running correct code with 10 new seeds and 300
    /// mutants with 5 (exits with 1 if correct code fails or more than 1% of the mutants pass)
    #[arg(long, group = "seeded", conflicts_with_all = ["deep", "kills", "seeds"])]
    pub luck: bool,
    /// Skip the proof and run all checks on one specimen: solution, variant_NAME, mutant_NAME or stage_NAME (exits with
    /// 1 if a check fails)
    #[arg(long, value_name = "NAME", group = "seeded", requires = "exercises")]
    #[arg(conflicts_with_all = ["deep", "json", "kills", "seeds"])]
    pub specimen: Option<String>,
    /// Seed for --specimen, or the base seed from which --luck derives its seeds and its sample (default: 1)
    #[arg(long, value_name = "N", requires = "seeded")]
    pub seed: Option<u64>,
    /// Print only a JSON object (schema: faultlines/prove/v1, faultlines/kills/v1, faultlines/causes/v1,
    /// faultlines/stories/v1 or faultlines/luck/v1)
    #[arg(long)]
    pub json: bool,
}

/// `test`.
#[derive(Clone, Debug, Default, Args)]
pub struct TestArgs {
    /// Test every crate and every solution, regardless of what has changed
    #[arg(long)]
    pub all: bool,
}

/// `ci`.
#[derive(Clone, Debug, Default, Args)]
pub struct CiArgs {
    /// Also run `prove` with two more seeds, and grade all of the course's correct and malicious test programs in the
    /// sandbox
    #[arg(long)]
    pub deep: bool,
    /// Run only the pre-push tier, which uses a fixed sample of the mutants and skips most of the slowest tests
    #[arg(long, conflicts_with = "deep")]
    pub push: bool,
    /// Skip the tests that `cargo xtask test` runs. If `test --all` has passed on the same code, skip its tests too
    #[arg(long)]
    pub rest: bool,
    /// Prove only what could be affected by the changes since COMMIT (without COMMIT: by your unpushed changes)
    #[arg(long, value_name = "COMMIT")]
    pub changed: Option<Option<String>>,
    /// Start over instead of resuming an interrupted or failed run on the same code
    #[arg(long)]
    pub fresh: bool,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_stored_help_is_what_the_program_prints() {
        for command in ["new", "stubs", "prove", "test", "ci"] {
            testkit::help::assert_pages_are_stored(command, env!("CARGO_PKG_NAME"), &|args| {
                Cli::try_parse_from([&["xtask", command], args].concat()).unwrap_err().to_string()
            });
        }
    }
}
