//! The command line.
//!
//! The texts here are read by somebody who is stuck, so each says what the command does for them, not how.

use std::ffi::OsString;
use std::path::PathBuf;

use clap::{Args, Parser, Subcommand, ValueEnum, value_parser};
use command_line::Permission;

mod overview;

/// A self-grading course in distributed systems.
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
    /// Grade your work: the whole course, a chapter, an exercise, a stage or a single promise
    Check(CheckArgs),
    /// Recheck an exercise every time you save
    Watch(WatchArgs),
    /// List the chapters and exercises, with your progress
    List(ListArgs),
    /// Choose a syllabus, such as the short way to Raft, or show the current one
    Syllabus(SyllabusArgs),
    /// Get a hint; ask again for a stronger one
    Hint(HintArgs),
    /// Read a lesson in the terminal
    Lesson(LessonArgs),
    /// Answer the question that ends an exercise, and see why you are right or wrong
    Question(QuestionArgs),
    /// Open the lessons in a browser, along with your progress
    #[command(disable_help_flag = true)]
    Book(PassedOn),
    /// Start an exercise over, keeping a backup of your file
    Reset(ResetArgs),
    /// Compare your code with the reference solution
    Solution(SolutionArgs),
    /// Replay a failing run and show its full diagram
    Replay(ReplayArgs),
    /// Step through a failure in a browser, with the lines of your code that ran
    #[command(disable_help_flag = true)]
    Debug(PassedOn),
    /// Run your nodes in a browser, where you can crash them, cut links and delay messages
    #[command(disable_help_flag = true)]
    Play(PassedOn),
    /// Run your nodes as real processes over TCP; key-value stores speak the Redis protocol
    Run(RunArgs),
    /// Create a crate for your own system, with fault testing and support for `play` and `run`
    Project(ProjectArgs),
    /// Generate a printable sheet of pen-and-paper problems, with worked answers
    #[command(disable_help_flag = true)]
    Sheet(PassedOn),
    /// Update the course, keeping your work
    #[command(disable_help_flag = true)]
    Update(PassedOn),
    /// Create a copy of the course for students, without the solutions
    #[command(disable_help_flag = true)]
    Handout(PassedOn),
    /// Grade a class's submissions (see `grade --help`)
    #[command(disable_help_flag = true)]
    Grade(PassedOn),
    /// Create a new exercise by copying an existing one that passes `prove`
    #[command(disable_help_flag = true)]
    New(PassedOn),
    /// Regenerate the stubs from the reference solutions, and update every list of exercises
    #[command(disable_help_flag = true)]
    Stubs(PassedOn),
    /// Test the checks against solutions, stubs, mutants, variants and null implementations
    #[command(disable_help_flag = true)]
    Prove(PassedOn),
    /// Run the course's own quick tests, plus any tests that your changes could affect
    #[command(disable_help_flag = true)]
    Test(PassedOn),
    /// Run all of the course's own tests, including `prove`
    #[command(disable_help_flag = true)]
    Ci(PassedOn),
}

impl Command {
    /// Whether cargo is needed for this command.
    pub fn compiles(&self) -> bool {
        use Command::{Hint, List, Project, Question, Reset, Solution, Syllabus};
        !matches!(self, List(_) | Hint(_) | Question(_) | Solution(_) | Syllabus(_) | Reset(_) | Project(_))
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
    /// A chapter (ch01), an exercise (flaky_rpc), a stage and those before it (flaky_rpc/ask_again), a promise
    /// (flaky_rpc/a_lost_request_is_retried) or a file path (default: the whole course)
    #[arg(value_name = "TARGET")]
    pub targets: Vec<String>,
    /// Don't stop at a failing stage or where your syllabus ends, and list every exercise and promise
    #[arg(long)]
    pub all: bool,
    /// Grade the reference solutions instead of your work
    #[arg(long, conflicts_with = "root")]
    pub solutions: bool,
    /// Grade the code in DIR, which must have the same layout as exercises/, in a sandbox
    #[arg(long, value_name = "DIR")]
    pub root: Option<PathBuf>,
    /// Whether that code may run without a sandbox.
    #[command(flatten)]
    pub permission: Permission,
    /// Look for rarer bugs with many more schedules and larger searches (uses all cores and takes minutes)
    #[arg(long)]
    pub deep: bool,
    /// Use another random seed to generate different schedules (default: 1)
    #[arg(long, value_name = "N")]
    pub seed: Option<u64>,
    /// Run replicated_kv or coherent_store on top of your own raft_snapshot, which must pass first (earns no points)
    #[arg(long, value_name = "WHOSE", conflicts_with_all = ["json", "stories"])]
    pub log: Option<Whose>,
    /// Save an HTML report of each failure in DIR (reports on your own work are in .faultlines/stories anyway)
    #[arg(long, value_name = "DIR")]
    pub stories: Option<PathBuf>,
    /// Print only a JSON object (schema: faultlines/check/v1)
    #[arg(long)]
    pub json: bool,
}

/// Whose log to use.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum Whose {
    /// Your own implementation of the log.
    Mine,
}

/// `watch`.
#[derive(Clone, Debug, Default, Args)]
pub struct WatchArgs {
    /// The exercise to start with (default: the first one that doesn't pass)
    #[arg(value_name = "EXERCISE")]
    pub exercise: Option<String>,
    /// Don't look for rarer bugs in the background once the exercise passes
    #[arg(long)]
    pub no_deep: bool,
}

/// `list`.
#[derive(Clone, Debug, Default, Args)]
pub struct ListArgs {
    /// Show only exercises in this state: passed, failed, not_started, not_checked, does_not_compile or not_written
    #[arg(long, value_name = "STATE")]
    pub state: Option<String>,
    /// Show the whole course, even if you are following a syllabus
    #[arg(long)]
    pub all: bool,
}

/// `syllabus`.
#[derive(Clone, Debug, Default, Args)]
pub struct SyllabusArgs {
    /// The syllabus to follow: short, alone, six-weeks, thirteen-weeks or one from your instructor (omit to list them)
    #[arg(value_name = "NAME")]
    pub name: Option<String>,
    /// Start at this week or step; unfinished earlier work moves to the end
    #[arg(long, value_name = "N", requires = "name")]
    pub week: Option<u32>,
    /// Leave your syllabus and follow the whole course, keeping your work and points
    #[arg(long, conflicts_with = "name")]
    pub drop: bool,
}

/// `hint`.
#[derive(Clone, Debug, Args)]
pub struct HintArgs {
    /// A stage, such as flaky_rpc/ask_again, or just flaky_rpc for the stage you are on (default: the first exercise
    /// that doesn't pass)
    #[arg(value_name = "EXERCISE")]
    pub exercise: Option<String>,
}

/// `question`.
#[derive(Clone, Debug, Args)]
pub struct QuestionArgs {
    /// An exercise, such as lamport_clock
    #[arg(value_name = "EXERCISE")]
    pub exercise: String,
    /// The number of your choice (default: show the question, and in a terminal wait for a key)
    pub number: Option<usize>,
}

/// `lesson`.
#[derive(Clone, Debug, Args)]
pub struct LessonArgs {
    /// A chapter (ch01), a section (ch01/in_brief), an exercise (flaky_rpc), a stage by number or name (flaky_rpc/2) or
    /// an exercise's fine print (flaky_rpc/fine_print). Other pages: short-way, tour, introduction, get-the-course,
    /// failures, async, processes, play, testing, own-system, glossary. Case studies: mapreduce, gfs, zookeeper,
    /// dynamo, spanner
    #[arg(value_name = "PAGE")]
    pub chapter: String,
}

/// `reset`.
#[derive(Clone, Debug, Args)]
pub struct ResetArgs {
    /// The exercise to reset
    #[arg(value_name = "EXERCISE")]
    pub exercise: String,
}

/// `solution`.
#[derive(Clone, Debug, Args)]
pub struct SolutionArgs {
    /// An exercise (raft) for the full solution, or a stage (raft/copy) for the solution up to that stage
    #[arg(value_name = "EXERCISE")]
    pub exercise: String,
    /// Show the solution even if yours doesn't pass yet
    #[arg(long)]
    pub anyway: bool,
    /// Copy the solution into your file so that you can move on, keeping a backup of your code
    #[arg(long)]
    pub take: bool,
}

/// `replay`.
#[derive(Clone, Debug, Args)]
pub struct ReplayArgs {
    /// The replay token printed by a failing check
    #[arg(value_name = "TOKEN")]
    pub token: String,
    /// Replay against the reference solution instead of your work
    #[arg(long, conflicts_with = "root")]
    pub solutions: bool,
    /// Replay against the code in DIR, which must have the same layout as exercises/, in a sandbox
    #[arg(long, value_name = "DIR")]
    pub root: Option<PathBuf>,
    /// Whether that code may run without a sandbox.
    #[command(flatten)]
    pub permission: Permission,
    /// Replay a failure that was found with `check --log mine`
    #[arg(long, value_name = "WHOSE")]
    pub log: Option<Whose>,
    /// Replay the full run, even if a minimised one exists
    #[arg(long)]
    pub whole: bool,
    /// Print the run as a #[test] to paste into your file, instead of the failure report
    #[arg(long, conflicts_with = "log")]
    pub as_test: bool,
}

/// For a command that is a program of its own: only that program knows what can be asked. See [`build::handover`].
#[derive(Clone, Debug, Default, Args)]
pub struct PassedOn {
    /// Passed on as they are
    #[arg(value_name = "ARGS", trailing_var_arg = true, allow_hyphen_values = true)]
    pub args: Vec<OsString>,
}

/// `run`.
#[derive(Clone, Debug, Args)]
pub struct RunArgs {
    /// The project or exercise to run (the exercise must have nodes)
    #[arg(value_name = "EXERCISE")]
    pub exercise: String,
    /// Run the reference solution instead of your work
    #[arg(long, conflicts_with = "root")]
    pub solutions: bool,
    /// Run the code in DIR, which must have the same layout as exercises/, in a sandbox
    #[arg(long, value_name = "DIR")]
    pub root: Option<PathBuf>,
    /// Whether that code may run without a sandbox.
    #[command(flatten)]
    pub permission: Permission,
    /// Run replicated_kv on top of your own raft instead of the course's log
    #[arg(long, value_name = "EXERCISE")]
    pub log: Option<LogExercise>,
    /// Number of nodes: 3 or 5 for most exercises, 6 or 9 for coherent_store
    #[arg(long, value_name = "N")]
    pub nodes: Option<usize>,
    /// Delete the previous run's files and start with empty disks
    #[arg(long)]
    pub fresh: bool,
    /// Leave these nodes stopped at startup and don't read their files (for example, n1 or n1,n4)
    #[arg(long, value_name = "NODES", value_delimiter = ',', conflicts_with = "load")]
    pub without: Vec<String>,
    /// Redis port of the store's first node (default: 7001, if it is free)
    #[arg(long, value_name = "PORT", value_parser = value_parser!(u16).range(1..))]
    pub port: Option<u16>,
    /// Drop this percentage of the messages between nodes
    #[arg(long, value_name = "PERCENT", value_parser = value_parser!(u8).range(..=100))]
    pub loss: Option<u8>,
    /// Delay each message between nodes by this many milliseconds (a number, or a range such as 20..80)
    #[arg(long, value_name = "MS", value_parser = delay_ms)]
    pub delay: Option<(u64, u64)>,
    /// Run a load test: send client requests while killing nodes, then check what the clients saw
    #[arg(long)]
    pub load: bool,
    /// Number of node kills during the load test (default: one per second)
    #[arg(long, value_name = "N", requires = "load", value_parser = value_parser!(u64).range(..=86_400))]
    pub kills: Option<u64>,
    /// Duration of the load test in seconds (default: one second per kill, but at least 10)
    #[arg(long, value_name = "N", requires = "load", value_parser = value_parser!(u64).range(1..=86_400))]
    pub seconds: Option<u64>,
    /// Number of clients when load testing a store (default: 8)
    #[arg(long, value_name = "N", requires = "load", value_parser = value_parser!(u64).range(1..=200))]
    pub clients: Option<u64>,
}

/// An exercise whose code can be the log below a store.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum LogExercise {
    /// Your own raft solution (needs stage 4 or later).
    Raft,
}

/// `project`.
#[derive(Clone, Debug, Args)]
pub struct ProjectArgs {
    /// Name of the crate and its folder in projects/, in snake_case
    #[arg(value_name = "NAME")]
    pub name: String,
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
    fn the_commands_that_need_solutions_are_known() {
        let needs = |line: &str| Cli::parse_from(format!("xtask {line}").split(' ')).command.needs_solutions();
        for line in
            ["solution a", "check --solutions", "play a --solutions", "run a --solutions", "prove", "stubs", "ci"]
        {
            assert!(needs(line), "{line}");
        }
        for line in [
            "check",
            "watch",
            "hint",
            "lesson a",
            "book",
            "sheet",
            "reset a",
            "play a",
            "run a",
            "grade --one .",
            "update",
        ] {
            assert!(!needs(line), "{line}");
        }
    }

    #[test]
    fn a_delay_is_a_number_or_a_range_that_does_not_run_backwards() {
        assert_eq!((delay_ms("20..80"), delay_ms("5")), (Ok((20, 80)), Ok((5, 5))));
        assert!(["80..20", "20..", "-1", "20ms", "99999999"].into_iter().all(|text| delay_ms(text).is_err()));
    }
}
