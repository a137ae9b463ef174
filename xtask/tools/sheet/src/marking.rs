//! The command `sheet mark`: from a table of answers to each student's marks and a grade book.
//!
//! - [`columns`]: which column of the table belongs to which part.
//! - [`doubt`]: cells that may be right under another reading.
//! - [`answer`]: the marks for one answer.
//! - [`rows`]: which row belongs to which student, and what it earns.
//! - [`book`]: the grade book.
//! - [`reports`]: the other files, and the text for the terminal.

mod answer;
mod book;
mod columns;
mod doubt;
mod reports;
mod rows;

use std::path::Path;

use system::{Exit, Failure};

use crate::cli::MarkArgs;
use crate::folder::{self, File};
use crate::{pages, record, tables};

use columns::Responses;

/// Returns the text for the terminal. The exit status says whether anything is left to review.
pub fn run(args: &MarkArgs) -> Result<(String, Exit), Failure> {
    let out = args.folder.join("marked");
    let table = args.table.clone().unwrap_or_else(|| args.folder.join(tables::RESPONSES));
    args.worksheet.iter().chain([&table]).try_for_each(|input| need_outside(input, &out))?;
    let (sheet, papers) = record::load(&args.folder)?;
    let responses = Responses::load(&table, &args.columns.clone().unwrap_or_default(), &papers[0])?;
    let marking = rows::mark(&sheet, papers, &responses, args.repeated);
    if marking.is_empty() {
        return Err(Failure::new(format!(
            "{} has no answers.\n\nFill it in and save it as CSV, or name another table after the folder.",
            table.display()
        )));
    }
    let book = book::write(&sheet.title, &marking, args)?;
    let mut files = reports::files(&sheet, &marking);
    files.push(File::private(book::FILE, book.text));
    let kept = folder::renew(&out, &args.folder.join("marked-earlier"), &files)?;

    let names = [
        ("marks", reports::MARKS),
        ("students", pages::STUDENTS),
        ("review", reports::REVIEW),
        ("gradebook", book::FILE),
    ];
    let mut text = format!("{}\n\n{}", responses.description(), reports::lists(&marking));
    text += &folder::listing(&out, &names);
    text.extend(kept.map(|kept| format!("{:<9} {}\n", "earlier", kept.display())));
    text += &format!("\n{}\n{}", book.notes.join("\n"), reports::conclusion(&marking));
    Ok((text, Exit::passed(marking.to_review.is_empty() && book.has_every_total)))
}

fn need_outside(input: &Path, out: &Path) -> Result<(), Failure> {
    match (input.canonicalize(), out.canonicalize()) {
        (Ok(file), Ok(folder)) if file.starts_with(&folder) => Err(Failure::new(format!(
            "{} is in {}, which each marking writes anew.\n\nKeep your own tables outside that folder.",
            input.display(),
            out.display()
        ))),
        _ => Ok(()),
    }
}
