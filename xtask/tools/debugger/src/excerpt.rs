//! A step as text, for `debug --at`.

use std::fmt::Write as _;

use report::terminal::sanitize;
use xtask::Paint;

use crate::copy::ProbedCopy;
use crate::listing::{Excerpt, Lister, Listing, Note, Row};

/// Notes stand beside their line if both fit in this many columns, and else below it.
const COLUMNS: usize = 100;

/// The functions of a step, in the style of rustc's messages.
pub fn text(paint: Paint, copy: &ProbedCopy, lister: &Lister<'_>, listing: &Listing) -> String {
    listing.functions.iter().map(|excerpt| function(paint, copy, lister, excerpt)).collect()
}

fn function(
    paint: Paint,
    copy: &ProbedCopy,
    lister: &Lister<'_>,
    Excerpt { at_ms, file, rows, .. }: &Excerpt,
) -> String {
    let (Row::Ran { line: first, .. }
    | Row::Skipped { line: first }
    | Row::Unmarked { line: first }
    | Row::Folded { line: first, .. }) = rows[0];
    let indent = lister.line(*file, first).len() - lister.line(*file, first).trim_start().len();
    let code = |line: usize| {
        let text = lister.line(*file, line);
        let own_indent = text.len() - text.trim_start_matches([' ', '\t']).len();
        sanitize(&text[own_indent.min(indent)..].trim_end().replace('\t', "    "))
    };
    let when = at_ms.map_or_else(String::new, |at_ms| format!(", at {at_ms} ms"));
    let mut out = format!("{}\n", paint.dim(&format!("    --> {}:{first}{when}", copy.files[*file].name)));
    for row in rows {
        let _ = match row {
            Row::Skipped { line } => writeln!(out, "{}", paint.dim(&format!("{line:>4} ┊ {}", code(*line)))),
            Row::Unmarked { line } => writeln!(out, "{} {}", paint.dim(&format!("{line:>4}  ")), code(*line)),
            Row::Folded { line, last } => {
                writeln!(out, "{}", paint.dim(&format!("     ┊ lines {line} to {last} did not run")))
            }
            Row::Ran { line, notes } => {
                let code = code(*line);
                let notes = Vec::from_iter(notes.iter().map(Note::text).map(sanitize));
                let beside = notes.join("; ");
                let start = format!("{} {code}", paint.dim(&format!("{line:>4} │")));
                if notes.is_empty() {
                    writeln!(out, "{start}")
                } else if code.chars().count() + beside.chars().count() + 12 <= paint.columns().unwrap_or(COLUMNS) {
                    writeln!(out, "{start}   {}", paint.good(&format!("← {beside}")))
                } else {
                    let depth = code.len() - code.trim_start().len();
                    let below = |note: &String| {
                        format!("{} {:depth$}{}\n", paint.dim("     │"), "", paint.good(&format!("↑ {note}")))
                    };
                    write!(out, "{start}\n{}", notes.iter().map(below).collect::<String>())
                }
            }
        };
    }
    out
}
