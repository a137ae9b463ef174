//! The command line.
//!
//! The texts here are read by somebody who is stuck, so each says what the command does for them, not how.

use std::ffi::OsString;
use std::path::PathBuf;

use clap::{Args, Parser, Subcommand, ValueEnum, value_parser};

use crate::system::web_address::{SiteAddress, WebAddress};

mod overview;

/// A course in distributed systems that grades itself.
#[derive(Debug, Parser)]
#[command(
    name = "cargo xtask",
    bin_name = "cargo xtask",
    help_template = overview::template::<Command>(),
    after_help = "Start with `cargo xtask check`: it tells you what to do first."
)]
pub struct Cli {
    /// What to do.
    #[command(subcommand)]
    pub command: Command,
}

/// What to do.
#[derive(Debug, Subcommand)]
pub enum Command {
    /// Grade your work: everything, a chapter, an exercise, its stages up to one, or one promise
    Check(CheckArgs),
    /// Grade an exercise again on every save
    Watch(WatchArgs),
    /// Show chapters and exercises with their state
    List(ListArgs),
    /// Follow a syllabus, such as the short way to Raft; or see which one you follow
    Syllabus(SyllabusArgs),
    /// Get a hint; ask again for a stronger one
    Hint(HintArgs),
    /// Read the lesson of a chapter or an exercise in the terminal
    Lesson(LessonArgs),
    /// Read the lessons in a browser, with your progress
    #[command(disable_help_flag = true)]
    Book(PassedOn),
    /// Start an exercise over; your file is kept under another name
    Reset(ResetArgs),
    /// Read the reference solution beside yours
    Solution(SolutionArgs),
    /// Run a failing schedule again and show its whole diagram
    Replay(ReplayArgs),
    /// Watch your nodes run in a browser, and crash them, cut links or hold messages back by hand
    #[command(disable_help_flag = true)]
    Play(PassedOn),
    /// Run the nodes of an exercise as real processes, with TCP and files; the stores speak the protocol of Redis
    Run(RunArgs),
    /// Make a crate for a system of your own, which you can test with faults, play and run
    Project(ProjectArgs),
    /// Write a printable sheet of problems for pen and paper, and its worked answers
    #[command(disable_help_flag = true)]
    Sheet(PassedOn),
    /// Get a new version of the course; your work stays
    Update(UpdateArgs),
    /// Make the copy that students get, without solutions
    Handout(HandoutArgs),
    /// Grade a class; `grade --help` shows how
    #[command(disable_help_flag = true)]
    Grade(PassedOn),
    /// Begin a new exercise as a copy of one that is proven
    New(NewArgs),
    /// Cut the stubs out of the reference solutions, and bring every list of exercises up to date
    Stubs(StubsArgs),
    /// Test the checks with solutions, stubs, mutants, variants and null implementations
    Prove(ProveArgs),
    /// The quick tests of the course itself, and those that your changes can reach
    Test(TestArgs),
    /// All tests of the course, and the proof of its checks
    Ci(CiArgs),
}

impl Command {
    /// Whether cargo is needed for this command.
    pub fn compiles(&self) -> bool {
        use Command::{Handout, Hint, List, New, Project, Reset, Solution, Stubs, Syllabus, Update};
        let only_reads = matches!(self, List(_) | Hint(_) | Solution(_));
        !only_reads && !matches!(self, Syllabus(_) | Reset(_) | Stubs(_) | Handout(_) | Update(_) | New(_) | Project(_))
    }

    /// Whether the reference solutions are needed for this command.
    pub fn needs_solutions(&self) -> bool {
        use Command::{Check, Ci, Handout, New, Play, Prove, Replay, Run, Solution, Stubs, Test};
        match self {
            Check(CheckArgs { solutions, .. })
            | Replay(ReplayArgs { solutions, .. })
            | Run(RunArgs { solutions, .. }) => *solutions,
            Play(passed) => passed.args.iter().any(|arg| arg == "--solutions"),
            other => matches!(other, Solution(_) | Handout(_) | New(_) | Stubs(_) | Prove(_) | Test(_) | Ci(_)),
        }
    }
}

/// `check`.
#[derive(Clone, Debug, Default, Args)]
pub struct CheckArgs {
    /// ch01, flaky_rpc, flaky_rpc/ask_again, flaky_rpc/a_lost_request_is_retried, or the path of a file; everything if left out
    #[arg(value_name = "TARGET")]
    pub targets: Vec<String>,
    /// Go on after a stage that does not pass or is the last of your syllabus, and list every exercise and promise
    #[arg(long)]
    pub all: bool,
    /// Grade the reference solutions instead of your work
    #[arg(long, conflicts_with = "root")]
    pub solutions: bool,
    /// Grade another folder that is shaped like exercises/
    #[arg(long, value_name = "DIR")]
    pub root: Option<PathBuf>,
    /// Look much further: many more schedules, and larger searches; takes minutes on all cores
    #[arg(long)]
    pub deep: bool,
    /// Generate different schedules than usual; the usual seed is 1
    #[arg(long, value_name = "N")]
    pub seed: Option<u64>,
    /// For replicated_kv and coherent_store: use your own raft_snapshot as the log, once it passes. It earns no points
    #[arg(long, value_name = "WHOSE", conflicts_with_all = ["json", "stories"])]
    pub log: Option<Whose>,
    /// Keep a page for each failure in this folder; for your own work they are in .faultlines/stories anyway
    #[arg(long, value_name = "DIR")]
    pub stories: Option<PathBuf>,
    /// Print one JSON object (faultlines/check/v1) and nothing else
    #[arg(long)]
    pub json: bool,
}

/// Whose log to use.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum Whose {
    /// The log that you have written.
    Mine,
}

/// `watch`.
#[derive(Clone, Debug, Default, Args)]
pub struct WatchArgs {
    /// The exercise to begin with; the first one that does not pass if left out
    #[arg(value_name = "EXERCISE")]
    pub exercise: Option<String>,
    /// Do not look for rarer bugs in the background once the exercise passes
    #[arg(long)]
    pub no_deep: bool,
}

/// `list`.
#[derive(Clone, Debug, Default, Args)]
pub struct ListArgs {
    /// Only exercises in this state: passed, failed, not_started, not_checked, does_not_compile, or not_written
    #[arg(long, value_name = "STATE")]
    pub state: Option<String>,
    /// Show the whole course although you follow a syllabus
    #[arg(long)]
    pub all: bool,
}

/// `syllabus`.
#[derive(Clone, Debug, Default, Args)]
pub struct SyllabusArgs {
    /// short, alone, six-weeks, thirteen-weeks, or an instructor's own; if left out, they are listed
    #[arg(value_name = "NAME")]
    pub name: Option<String>,
    /// Begin with this week or step; what is open of the earlier ones comes last
    #[arg(long, visible_alias = "step", value_name = "N", requires = "name")]
    pub week: Option<u32>,
    /// Follow the whole course; your work and your points stay
    #[arg(long, conflicts_with = "name")]
    pub drop: bool,
}

/// `hint`.
#[derive(Clone, Debug, Args)]
pub struct HintArgs {
    /// flaky_rpc for the stage at hand, or flaky_rpc/ask_again; the first exercise that does not pass if left out
    #[arg(value_name = "EXERCISE")]
    pub exercise: Option<String>,
}

/// `lesson`.
#[derive(Clone, Debug, Args)]
pub struct LessonArgs {
    /// ch01 for a chapter; ch01/in_brief for a section of it; flaky_rpc for an exercise; flaky_rpc/2 for a stage, by
    /// number or name; flaky_rpc/fine_print; short-way; tour; introduction; get-the-course; async; processes;
    /// play; testing; own-system; glossary; a case study: gfs, zookeeper, dynamo, spanner
    #[arg(value_name = "PAGE")]
    pub chapter: String,
}

/// `reset`.
#[derive(Clone, Debug, Args)]
pub struct ResetArgs {
    /// The exercise
    #[arg(value_name = "EXERCISE")]
    pub exercise: String,
}

/// `solution`.
#[derive(Clone, Debug, Args)]
pub struct SolutionArgs {
    /// raft for the whole solution, or raft/copy for our code up to that stage
    #[arg(value_name = "EXERCISE")]
    pub exercise: String,
    /// Show it although yours does not pass yet
    #[arg(long)]
    pub anyway: bool,
    /// Put it into your file, so that you can go on; what you have is kept under another name
    #[arg(long)]
    pub take: bool,
}

/// `replay`.
#[derive(Clone, Debug, Args)]
pub struct ReplayArgs {
    /// The token that a failing check printed
    #[arg(value_name = "TOKEN")]
    pub token: String,
    /// Run it on the reference solution instead of your work
    #[arg(long, conflicts_with = "root")]
    pub solutions: bool,
    /// Run it on what is in another folder that is shaped like exercises/
    #[arg(long, value_name = "DIR")]
    pub root: Option<PathBuf>,
    /// The failure was found on your own log
    #[arg(long, value_name = "WHOSE")]
    pub log: Option<Whose>,
    /// Use the whole run that the check has made, also where a short run tells the failure
    #[arg(long)]
    pub whole: bool,
    /// Print the run as a #[test] for your own file, instead of its story
    #[arg(long, conflicts_with = "log")]
    pub as_test: bool,
}

/// For a command that is a program of its own: only that program knows what can be asked. See [`crate::build::handover`].
#[derive(Clone, Debug, Default, Args)]
pub struct PassedOn {
    /// Passed on as they are
    #[arg(value_name = "ARGS", trailing_var_arg = true, allow_hyphen_values = true)]
    pub args: Vec<OsString>,
}

/// `run`.
#[derive(Clone, Debug, Args)]
pub struct RunArgs {
    /// An exercise with nodes, or a project
    #[arg(value_name = "EXERCISE")]
    pub exercise: String,
    /// Run the reference solution instead of your work
    #[arg(long, conflicts_with = "root")]
    pub solutions: bool,
    /// Run what is in another folder that is shaped like exercises/
    #[arg(long, value_name = "DIR")]
    pub root: Option<PathBuf>,
    /// For replicated_kv: run the store on your own raft instead of the course's log
    #[arg(long, value_name = "EXERCISE")]
    pub log: Option<LogExercise>,
    /// How many nodes: 3 or 5 for most exercises, 6 or 9 for coherent_store
    #[arg(long, value_name = "N")]
    pub nodes: Option<usize>,
    /// Remove the files of the last run, and begin with empty disks
    #[arg(long)]
    pub fresh: bool,
    /// Begin with these nodes stopped, such as n1 or n1,n4, and don't read their files
    #[arg(long, value_name = "NODES", value_delimiter = ',', conflicts_with = "load")]
    pub without: Vec<String>,
    /// The Redis port of a store's first node; 7001 if left out and free
    #[arg(long, value_name = "PORT", value_parser = value_parser!(u16).range(1..))]
    pub port: Option<u16>,
    /// Lose this percentage of the messages between nodes
    #[arg(long, value_name = "PERCENT", value_parser = value_parser!(u8).range(..=100))]
    pub loss: Option<u8>,
    /// Delay each message between nodes by this many milliseconds, such as 20..80
    #[arg(long, value_name = "MS", value_parser = delay_ms)]
    pub delay: Option<(u64, u64)>,
    /// Let clients send requests while nodes are killed, and judge what they saw
    #[arg(long)]
    pub load: bool,
    /// How many kills a load has; one per second if left out
    #[arg(long, value_name = "N", requires = "load", value_parser = value_parser!(u64).range(..=86_400))]
    pub kills: Option<u64>,
    /// How long a load lasts; a second for each kill, and at least 10, if left out
    #[arg(long, value_name = "N", requires = "load", value_parser = value_parser!(u64).range(1..=86_400))]
    pub seconds: Option<u64>,
    /// How many clients the load of a store has; 8 if left out
    #[arg(long, value_name = "N", requires = "load", value_parser = value_parser!(u64).range(1..=200))]
    pub clients: Option<u64>,
}

/// An exercise whose code can be the log below a store.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum LogExercise {
    /// Your solution of raft, from its stage 4 on.
    Raft,
}

/// `project`.
#[derive(Clone, Debug, Args)]
#[non_exhaustive]
pub struct ProjectArgs {
    /// The name of the crate and of its folder in projects/, in snake_case
    #[arg(value_name = "NAME")]
    pub name: String,
}

/// `update`.
#[derive(Clone, Debug, Default, Args)]
pub struct UpdateArgs {
    /// An archive or a folder with the new version, or a branch, tag or commit; what `git pull` would take if left out
    #[arg(value_name = "ARCHIVE|GIT-REF")]
    pub from: Option<PathBuf>,
    /// Take the version although it is older than yours
    #[arg(long)]
    pub downgrade: bool,
    /// Where your changes conflict with the new version, take the new version; copies of your files are kept
    #[arg(long)]
    pub replace: bool,
    /// Take the launcher's version where nothing says whether it is newer than yours
    #[arg(long, hide = true)]
    pub same_version: bool,
}

/// `handout`.
#[derive(Clone, Debug, Args)]
pub struct HandoutArgs {
    /// A new or empty folder, or an earlier handout, which is replaced
    #[arg(value_name = "DIR")]
    pub folder: PathBuf,
    /// The address at which students find the copy; `repository` of course.toml if left out
    #[arg(long, value_name = "URL")]
    pub repository: Option<WebAddress>,
    /// The address of your published book, to which the examples and puzzles link; `site` of course.toml if left out
    #[arg(long, value_name = "URL")]
    pub site: Option<SiteAddress>,
    /// Carry our solutions as WebAssembly, so that the examples and puzzles run; students can then study their behaviour
    #[arg(long)]
    pub nodes: bool,
    /// The syllabus that the students' commands follow, unless they choose another
    #[arg(long, value_name = "NAME")]
    pub syllabus: Option<String>,
    /// The week of that syllabus to which the students are led first
    #[arg(long, visible_alias = "step", value_name = "N", requires = "syllabus")]
    pub week: Option<u32>,
}

/// `new`.
#[derive(Clone, Debug, Args)]
pub struct NewArgs {
    /// The exercise's name, in snake_case
    #[arg(value_name = "ID")]
    pub id: String,
    /// The chapter that it belongs to
    #[arg(long, value_name = "CHAPTER")]
    pub chapter: String,
    /// The exercise to copy: clock_sync for nodes in a simulated world, flaky_rpc for async code, consistent_hashing for
    /// functions with laws
    #[arg(long, value_name = "EXERCISE", default_value = "clock_sync")]
    pub like: String,
}

/// `stubs`.
#[derive(Clone, Debug, Default, Args)]
pub struct StubsArgs {
    /// Change nothing; say what is not up to date
    #[arg(long)]
    pub check: bool,
}

/// `prove`.
#[derive(Clone, Debug, Default, Args)]
pub struct ProveArgs {
    /// Only these exercises; all that exist if left out
    #[arg(value_name = "EXERCISE")]
    pub exercises: Vec<String>,
    /// Correct code must pass with each of the seeds 1 to N, and wrong code must fail with the first; some mutants get
    /// the others, too
    #[arg(long, value_name = "N", default_value_t = 3)]
    pub seeds: u64,
    /// Make many more random moves against correct code, to check that `play` never blames it
    #[arg(long)]
    pub deep: bool,
    /// Only one mutant in eight has to show that it passes the stages before that of its check
    #[arg(long, conflicts_with_all = ["deep", "kills", "seeded"])]
    pub quick: bool,
    /// Only a fixed sample of the mutants: those that the lesson plays, and one for each check
    #[arg(long, conflicts_with_all = ["causes", "deep", "kills", "seeded"])]
    pub sample: bool,
    /// The solutions and variants of earlier releases must pass too; they are read from git
    #[arg(long)]
    pub released: bool,
    /// Instead of the proof, show which scenario catches which mutant, and which gives evidence that no other does
    #[arg(long, requires = "exercises", conflicts_with_all = ["deep", "released", "seeds"])]
    pub kills: bool,
    /// Instead of the proof, count the mutants whose diagram shows the first event that differs from correct code's run
    #[arg(long, requires = "exercises", conflicts_with_all = ["deep", "kills", "quick", "released", "seeded", "seeds"])]
    pub causes: bool,
    /// Instead of the proof, run only the mutants, and list the stories that break one of the five rules for stories;
    /// exits with 1 if there are any
    #[arg(long, conflicts_with_all = ["causes", "deep", "kills", "quick", "released", "seeded", "seeds"])]
    pub stories: bool,
    /// Instead of the proof, count the verdicts that depend on the seed: correct code gets 10 new seeds, and 300
    /// mutants get 5; exits with 1 if correct code is refused, or more than one mutant in 100 passes
    #[arg(long, group = "seeded", conflicts_with_all = ["deep", "kills", "seeds"])]
    pub luck: bool,
    /// Instead of the proof, run all checks on one specimen: solution, variant_NAME, mutant_NAME or stage_NAME; exits
    /// with 1 if one fails
    #[arg(long, value_name = "NAME", group = "seeded", requires = "exercises")]
    #[arg(conflicts_with_all = ["deep", "json", "kills", "seeds"])]
    pub specimen: Option<String>,
    /// The seed of --specimen, or the number from which --luck derives its seeds and its sample; 1 if left out
    #[arg(long, value_name = "N", requires = "seeded")]
    pub seed: Option<u64>,
    /// Print one JSON object (faultlines/prove/v1, faultlines/kills/v1, faultlines/causes/v1, faultlines/stories/v1 or
    /// faultlines/luck/v1) and nothing else
    #[arg(long)]
    pub json: bool,
}

/// `test`.
#[derive(Clone, Debug, Default, Args)]
#[non_exhaustive]
pub struct TestArgs {
    /// Test every crate and every solution, whatever has changed
    #[arg(long)]
    pub all: bool,
}

/// `ci`.
#[derive(Clone, Debug, Default, Args)]
pub struct CiArgs {
    /// Also prove the checks with two more seeds, and grade all correct code and all hostile submissions in the jail
    #[arg(long)]
    pub deep: bool,
    /// Only the tier for each push: it has a fixed sample of the mutants, and few of the slowest tests
    #[arg(long, conflicts_with = "deep")]
    pub push: bool,
    /// Leave out what `cargo xtask test` runs, or what `test --all` runs if that has passed on the same code
    #[arg(long)]
    pub rest: bool,
    /// Prove only what the changes since COMMIT can reach; by default, those that are not pushed
    #[arg(long, value_name = "COMMIT")]
    pub changed: Option<Option<String>>,
    /// Start from the beginning, even if an earlier run of the same code was interrupted or has failed
    #[arg(long)]
    pub fresh: bool,
}

/// Reads `20..80`, or `50` for `50..50`.
///
/// # Errors
/// If it is neither.
pub fn delay_ms(text: &str) -> Result<(u64, u64), String> {
    let (least, most) = text.split_once("..").unwrap_or((text, text));
    let range = least.parse().ok().zip(most.parse().ok()).filter(|(least, most)| least <= most && *most <= 60_000);
    range.ok_or_else(|| {
        "a delay is in milliseconds, up to 60000: one number, or a minimum and a maximum, as in 20..80".to_owned()
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_delay_is_a_number_or_a_range_that_does_not_run_backwards() {
        assert_eq!((delay_ms("20..80"), delay_ms("5")), (Ok((20, 80)), Ok((5, 5))));
        assert!(["80..20", "20..", "-1", "20ms", "99999999"].into_iter().all(|text| delay_ms(text).is_err()));
    }
}
