//! `cargo xtask sheet`: printable problems from a seed, their worked answers, and the marks for a table of answers.
//!
//! The problems themselves are in the crate `problems`.
//!
//! - [`cli`]: the command line.
//! - [`selection`]: which kinds of problems it names.
//! - [`students`]: the list of a class.
//! - [`seed`]: the secret from which all problems are derived.
//! - [`marks`]: marks, and the rule for part credit.
//! - [`paper`]: one student's problems, with their labels and marks.
//! - [`scheme`]: the lecturer's marks, instructions and questions.
//! - [`sheet`]: draws the papers.
//! - [`folder`]: writes files, and replaces none.
//! - [`pages`], [`tables`]: the papers as HTML and as CSV.
//! - [`answer_pages`]: a page for each student's final answers.
//! - [`record`]: what a sheet's folder keeps for marking.
//! - [`bank`]: many variants of the problems, for Moodle and Canvas.
//! - [`drawing`]: the command that writes a sheet.
//! - [`marking`]: the command `sheet mark`.

mod answer_pages;
mod bank;
mod cli;
mod drawing;
mod folder;
mod marking;
mod marks;
mod pages;
mod paper;
mod record;
mod scheme;
mod seed;
mod selection;
mod sheet;
mod students;
mod tables;

use std::process::ExitCode;

use spreadsheet::text::CodePage;
use system::{Exit, Failure, stdout};

use crate::cli::{Cli, Command};

fn main() -> ExitCode {
    system::exit_code(run(command_line::parse()).map(|(text, exit)| {
        stdout::print(&text);
        exit
    }))
}

/// Returns the text for the terminal.
fn run(cli: Cli) -> Result<(String, Exit), Failure> {
    cli.encoding.into_iter().for_each(CodePage::assume);
    match cli.command {
        Some(Command::Mark(args)) => marking::run(&args),
        None => Ok((drawing::run(cli.draw)?, Exit::Ok)),
    }
}
