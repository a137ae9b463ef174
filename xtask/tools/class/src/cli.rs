//! The command line.
//!
//! Nearly everybody wants to grade, so grading needs no subcommand: `grade SUBMISSIONS`. A folder with the same name as
//! a subcommand is written as a path: `grade ./merge`.

use std::num::NonZeroUsize;
use std::path::PathBuf;

use clap::{Args, Parser, Subcommand};
use spreadsheet::text::CodePage;

use crate::assignment::zone::Zone;
use crate::partition::Partition;

/// Grade every submission in a folder, each in its own sandbox
#[derive(Debug, Parser)]
#[command(
    name = "cargo xtask grade",
    bin_name = "cargo xtask grade",
    args_conflicts_with_subcommands = true,
    subcommand_negates_reqs = true,
    disable_help_subcommand = true,
    override_usage = "cargo xtask grade [OPTIONS] <SUBMISSIONS>\n       cargo xtask grade merge [OPTIONS] <RESULTS>...\n       \
                      cargo xtask grade autograder [OPTIONS] <DIR>\n       cargo xtask grade prepare [OPTIONS]",
    after_help = "Exit status: 0 if every readable submission was graded, whatever the scores; 1 if something could \
         not be graded, or a score is withheld; 2 if the command can't run as given; 130 if interrupted with Ctrl-C.\n\nSee \
         docs/grading/README.md for the full guide.\n\nIf your submissions folder has the same name as a subcommand, \
         write it as a path: ./merge"
)]
pub struct Cli {
    /// A subcommand, instead of grading.
    #[command(subcommand)]
    pub command: Option<Command>,
    /// Code page of the files that are not Unicode, such as windows-1250
    #[arg(long, value_name = "NAME", global = true)]
    pub encoding: Option<CodePage>,
    /// The arguments for grading.
    #[command(flatten)]
    pub grade: Option<GradeArgs>,
    /// Which reports to print and write.
    #[command(flatten)]
    pub outputs: Outputs,
}

/// The subcommands.
#[derive(Debug, Subcommand)]
pub enum Command {
    /// Merge the results of several runs (such as partitions or course sections) into one report
    Merge(MergeArgs),
    /// Create an autograder folder for Gradescope
    Autograder(AutograderArgs),
    /// Build the grader and test the sandbox ahead of time, so that grading can start right away
    Prepare(PrepareArgs),
}

/// The arguments for grading.
#[derive(Clone, Debug, Args)]
pub struct GradeArgs {
    /// The download from your course platform, or a folder containing one folder, .zip, .tar or .tar.gz per student
    #[arg(value_name = "SUBMISSIONS")]
    pub submissions: PathBuf,
    /// Treat SUBMISSIONS as a single submission, whatever it contains
    #[arg(long)]
    pub one: bool,
    /// Assignment file that sets the exercises, their points and the hidden seeds (default: the course's default
    /// exercises)
    #[arg(long, value_name = "FILE")]
    pub assignment: Option<PathBuf>,
    /// Number of exercises to grade in parallel (default: the number of cores)
    #[arg(long, value_name = "N", value_parser = jobs)]
    pub jobs: Option<NonZeroUsize>,
    /// Folder for the results (default: .faultlines/grade/NAME)
    #[arg(long, value_name = "DIR")]
    pub out: Option<PathBuf>,
    /// Resume an interrupted run or add late submissions, skipping work that is already graded and unchanged
    #[arg(long)]
    pub resume: bool,
    /// Grade one part of the class, such as 3/7; combine the parts with `merge`
    #[arg(long, value_name = "I/N")]
    pub partition: Option<Partition>,
    /// Use another random seed to generate different schedules
    #[arg(long, value_name = "N")]
    pub seed: Option<u64>,
    /// Multiply the time limits of each exercise and its compiler by N. Useful on a slow machine, or with --resume for code that timed out
    #[arg(long, value_name = "N", default_value = "1", value_parser = time_factor)]
    pub time_factor: f64,
    /// Grade even if no sandbox is available. Submissions then run with all your permissions, and every result says
    /// that it was not sandboxed
    #[arg(long)]
    pub allow_unsandboxed: bool,
    /// Time zone of the times in --worksheet, which is the one in your Moodle profile (default: the assignment's
    /// time_zone)
    #[arg(long, value_name = "ZONE", requires = "worksheet", value_parser = Zone::from_input)]
    pub worksheet_zone: Option<Zone>,
    /// Instead of grading, write a question for each student about a run of their own code, plus an answer key, to this
    /// new folder
    #[arg(
        long,
        value_name = "DIR",
        conflicts_with_all = ["Outputs", "out", "resume", "partition"],
        help_heading = "Oral check"
    )]
    pub oral: Option<PathBuf>,
    /// Ask only about this exercise; can be repeated (default: all exercises that have nodes)
    #[arg(long = "exercise", value_name = "ID", requires = "oral", help_heading = "Oral check")]
    pub oral_exercises: Vec<String>,
}

/// The arguments of `merge`.
#[derive(Clone, Debug, Args)]
pub struct MergeArgs {
    /// The result folders to merge, or their results.json files
    #[arg(value_name = "RESULTS", required = true)]
    pub results: Vec<PathBuf>,
    /// Use the title, points and late penalty from this file instead of the ones used during grading
    #[arg(long, value_name = "FILE")]
    pub assignment: Option<PathBuf>,
    /// What to print and write.
    #[command(flatten)]
    pub outputs: Outputs,
}

/// The arguments of `autograder`.
#[derive(Clone, Debug, Args)]
pub struct AutograderArgs {
    /// The folder to create (must be new or empty)
    #[arg(value_name = "DIR")]
    pub folder: PathBuf,
    /// Assignment file (default: the course's default exercises)
    #[arg(long, value_name = "FILE")]
    pub assignment: Option<PathBuf>,
    /// Grade even if no sandbox is available; every result then says so
    #[arg(long)]
    pub allow_unsandboxed: bool,
}

/// The arguments of `prepare`.
#[derive(Clone, Debug, Args)]
pub struct PrepareArgs {
    /// Build only what this assignment needs (default: all chapters)
    #[arg(long, value_name = "FILE")]
    pub assignment: Option<PathBuf>,
    /// Don't fail if no sandbox is available (use this if you will grade on another machine, or without a sandbox)
    #[arg(long)]
    pub allow_unsandboxed: bool,
}

/// Which reports to print and write. Without any of these options, a table is printed.
#[derive(Clone, Debug, Default, PartialEq, Eq, Args)]
#[command(next_help_heading = "Reports")]
pub struct Outputs {
    /// Print only a JSON object (schema: faultlines/grade/v1)
    #[arg(long)]
    pub json: bool,
    /// Write the scores in the grade book format of the platform that the submissions came from
    #[arg(long, value_name = "FILE")]
    pub gradebook: Option<PathBuf>,
    /// The grading worksheet downloaded from Moodle. Grading takes submission times and email addresses from it, and
    /// --gradebook writes a filled-in copy
    #[arg(long, value_name = "FILE")]
    pub worksheet: Option<PathBuf>,
    /// Write a CSV table with the points for each exercise and any notes
    #[arg(long, value_name = "FILE")]
    pub csv: Option<PathBuf>,
    /// Write JUnit XML
    #[arg(long, value_name = "FILE")]
    pub junit: Option<PathBuf>,
    /// Write Gradescope's results.json, for a single submission
    #[arg(long, value_name = "FILE")]
    pub gradescope: Option<PathBuf>,
    /// Write Classroom 50's result.json, for a single submission
    #[arg(long, value_name = "FILE")]
    pub classroom50: Option<PathBuf>,
    /// Print GitHub annotations and write the step summary, for a single submission
    #[arg(long, conflicts_with = "json")]
    pub github: bool,
    /// Write the instructor's HTML reports to DIR: a class overview, a page per submission and, with --similar, the
    /// similar submissions
    #[arg(long, value_name = "DIR")]
    pub html: Option<PathBuf>,
    /// Write a feedback page for each student to DIR, and for Moodle a zip of them to upload. A page explains the final
    /// mark without revealing hidden seeds or anything about other students
    #[arg(long, value_name = "DIR")]
    pub handout: Option<PathBuf>,
    /// List submissions that resemble each other
    #[arg(long)]
    pub similar: bool,
}

impl Outputs {
    /// The first given option that reports on a single submission, if there is one.
    pub fn of_one(&self) -> Option<&'static str> {
        let options = [
            (self.gradescope.is_some(), "--gradescope"),
            (self.classroom50.is_some(), "--classroom50"),
            (self.github, "--github"),
        ];
        options.into_iter().find(|(asked, _)| *asked).map(|(_, option)| option)
    }
}

fn time_factor(text: &str) -> Result<f64, String> {
    let factor = text.parse().ok().filter(|factor| (0.01..=1000.0).contains(factor));
    factor.ok_or_else(|| "give a number from 0.01 to 1000, such as 2 for twice the time".to_owned())
}

fn jobs(text: &str) -> Result<NonZeroUsize, String> {
    text.parse().map_err(|_| "the number of jobs must be a whole number, at least one".to_owned())
}

#[cfg(test)]
mod tests {
    use clap::CommandFactory;

    use super::*;

    fn parse(line: &str) -> Cli {
        let words = line.split_whitespace();
        Cli::try_parse_from(["grade"].into_iter().chain(words)).unwrap_or_else(|error| panic!("{line}: {error}"))
    }

    fn refused(line: &str) -> String {
        let words = line.split_whitespace();
        Cli::try_parse_from(["grade"].into_iter().chain(words)).expect_err(line).to_string()
    }

    #[test]
    fn the_command_line_is_well_formed() {
        Cli::command().debug_assert();
    }

    #[test]
    fn a_folder_is_graded_without_a_subcommand() {
        let cli = parse("hw3 --jobs 4 --partition 2/5 --json");
        let grade = cli.grade.expect("it is about grading");
        assert_eq!(grade.submissions, PathBuf::from("hw3"));
        assert_eq!(grade.jobs.map(NonZeroUsize::get), Some(4));
        assert_eq!(grade.partition.map(|share| share.to_string()).as_deref(), Some("2/5"));
        assert!(cli.outputs.json && !grade.resume);
    }

    #[test]
    fn a_single_submission_is_said_to_be_one() {
        assert!(parse("--one ada --gradescope x").grade.is_some_and(|grade| grade.one));
    }

    #[test]
    fn an_oral_check_grades_nothing_so_it_takes_no_report() {
        let grade = parse("hw3 --oral sheets --exercise raft --exercise paxos").grade.expect("it names submissions");
        assert_eq!((grade.oral, grade.oral_exercises), (Some("sheets".into()), vec!["raft".into(), "paxos".into()]));
        assert!(refused("hw3 --oral sheets --csv x").contains("cannot be used with"));
        assert!(refused("hw3 --exercise raft").contains("--oral <DIR>"));
    }

    #[test]
    fn options_may_come_before_the_folder() {
        assert!(parse("--resume --seed 7 hw3").grade.is_some_and(|grade| grade.resume && grade.seed == Some(7)));
    }

    #[test]
    fn a_folder_that_is_called_like_a_command_is_graded_by_its_path() {
        let grade = parse("./merge").grade.expect("it is about grading");
        assert_eq!(grade.submissions, PathBuf::from("./merge"));
        assert!(matches!(parse("merge a b --csv x").command, Some(Command::Merge(args)) if args.results.len() == 2));
        assert!(matches!(parse("prepare").command, Some(Command::Prepare(args)) if !args.allow_unsandboxed));
    }

    #[test]
    fn what_is_no_question_is_refused_in_words_that_help() {
        insta::assert_snapshot!(refused(""), @"
        error: the following required arguments were not provided:
          <SUBMISSIONS>

        Usage: cargo xtask grade [OPTIONS] <SUBMISSIONS>
               cargo xtask grade merge [OPTIONS] <RESULTS>...
               cargo xtask grade autograder [OPTIONS] <DIR>
               cargo xtask grade prepare [OPTIONS]

        For more information, try '--help'.
        ");
        insta::assert_snapshot!(refused("hw3 --partition 0/7"), @"
        error: invalid value '0/7' for '--partition <I/N>': shares are counted from 1: 1/7 is the first. Where a scheduler counts from 0, add 1 to its number

        For more information, try '--help'.
        ");
        insta::assert_snapshot!(refused("hw3 --jobs 0"), @"
        error: invalid value '0' for '--jobs <N>': the number of jobs must be a whole number, at least one

        For more information, try '--help'.
        ");
        insta::assert_snapshot!(refused("hw3 --resum"), @"
        error: unexpected argument '--resum' found

          tip: a similar argument exists: '--resume'

        Usage: cargo xtask grade [OPTIONS] <SUBMISSIONS>
               cargo xtask grade merge [OPTIONS] <RESULTS>...
               cargo xtask grade autograder [OPTIONS] <DIR>
               cargo xtask grade prepare [OPTIONS]

        For more information, try '--help'.
        ");
        insta::assert_snapshot!(refused("hw3 --json --github"), @"
        error: the argument '--json' cannot be used with '--github'

        Usage: cargo xtask grade [OPTIONS] <SUBMISSIONS>
               cargo xtask grade merge [OPTIONS] <RESULTS>...
               cargo xtask grade autograder [OPTIONS] <DIR>
               cargo xtask grade prepare [OPTIONS]

        For more information, try '--help'.
        ");
        insta::assert_snapshot!(refused("merge"), @"
        error: the following required arguments were not provided:
          <RESULTS>...

        Usage: cargo xtask grade merge <RESULTS>...

        For more information, try '--help'.
        ");
    }
}
