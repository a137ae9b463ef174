//! The command line.

use std::path::PathBuf;

use clap::{Args, Parser, Subcommand, ValueEnum, value_parser};
use problems::Edition;
use spreadsheet::headings::NamedColumns;
use spreadsheet::text::CodePage;

use crate::seed::Seed;
use crate::sheet::MAX_COUNT;

/// Generate a printable sheet of pen-and-paper problems, with worked answers
#[derive(Debug, Parser)]
#[command(name = "cargo xtask sheet", bin_name = "cargo xtask sheet", after_help = "See docs/sheets.md for a guide.")]
#[command(args_conflicts_with_subcommands = true, disable_help_subcommand = true)]
pub struct Cli {
    #[command(subcommand)]
    pub command: Option<Command>,
    #[command(flatten)]
    pub draw: DrawArgs,
    /// Code page of the files that are not Unicode, such as windows-1250
    #[arg(long, value_name = "NAME", global = true)]
    pub encoding: Option<CodePage>,
}

#[derive(Debug, Subcommand)]
pub enum Command {
    /// Mark a table of students' answers, and write each student's marks and a grade book
    #[command(after_help = "See docs/marking.md for a guide.")]
    Mark(MarkArgs),
}

#[derive(Debug, Args)]
pub struct DrawArgs {
    /// A chapter such as ch02, or a kind of problem such as amdahl (default: all kinds)
    #[arg(value_name = "CHAPTER|KIND")]
    pub targets: Vec<String>,
    /// Random seed; the same seed always gives the same problems (default: a new, unguessable seed)
    #[arg(long, value_name = "S")]
    pub seed: Option<Seed>,
    /// Edition of the problems (default: 2, or 1 if you pass --seed)
    #[arg(long, value_name = "N")]
    pub edition: Option<Edition>,
    /// Generate different problems for each student in FILE (one name per line, or a CSV file with a header row)
    #[arg(long, value_name = "FILE")]
    pub students: Option<PathBuf>,
    /// Column headings in the student list, if they aren't recognised automatically: name=H or first=H,last=H, plus
    /// id=H
    #[arg(long, value_name = "FIELD=HEADING,...", requires = "students")]
    pub columns: Option<NamedColumns>,
    /// Instead of a sheet, write question banks for Moodle and Canvas with N variants of each problem (at most 500)
    #[arg(long, value_name = "N", conflicts_with_all = ["students", "columns", "list"])]
    #[arg(value_parser = value_parser!(u16).range(1..=500))]
    pub bank: Option<u16>,
    /// Number of problems of each kind, from 1 to 20
    #[arg(long, value_name = "N", default_value_t = 1, value_parser = value_parser!(u8).range(1..=MAX_COUNT as i64))]
    pub count: u8,
    /// Title of the sheet
    #[arg(long, value_name = "T", default_value = "Problem sheet")]
    pub title: String,
    /// A TOML file with your own marking scheme, instructions and questions
    #[arg(long, value_name = "FILE")]
    pub scheme: Option<PathBuf>,
    /// Output folder (default: a folder in .faultlines/sheets)
    #[arg(long, value_name = "DIR")]
    pub out: Option<PathBuf>,
    /// List the kinds of problems without writing a sheet
    #[arg(long, conflicts_with_all = ["seed", "students", "count", "title", "scheme", "out"])]
    pub list: bool,
}

#[derive(Debug, Args)]
pub struct MarkArgs {
    /// The sheet's folder; the marks are written to DIR/marked
    #[arg(value_name = "DIR")]
    pub folder: PathBuf,
    /// A CSV file with one row per student and one column per question part (default: DIR/responses.csv)
    pub table: Option<PathBuf>,
    /// Which row to use if a student has several different rows (default: list the conflicting rows)
    #[arg(long, value_name = "ROW")]
    pub repeated: Option<Repeated>,
    /// Column headings in the table, if they aren't recognised automatically: name=H or first=H,last=H, plus id=H
    #[arg(long, value_name = "FIELD=HEADING,...")]
    pub columns: Option<NamedColumns>,
    /// The grading worksheet downloaded from Moodle; a filled-in copy is written as the grade book
    #[arg(long, value_name = "FILE")]
    pub worksheet: Option<PathBuf>,
    /// Replace the grades in the worksheet that were given by hand (default: keep them, and name the students)
    #[arg(long, requires = "worksheet")]
    pub replace_grades: bool,
}

/// One of a student's rows, in the order of the table.
#[derive(Clone, Copy, Debug, ValueEnum)]
pub enum Repeated {
    First,
    Last,
}
