//! A step as text, for `debug --at`.

use std::fmt::Write as _;

use report::terminal::sanitize;
use system::Paint;

use crate::copy::ProbedCopy;
use crate::listing::{Excerpt, Lister, Listing, Row};
use crate::notes::Note;

/// Notes stand beside their line if both fit in this many columns, and else below it.
const COLUMNS: usize = 100;

/// The words for a crash or a panic fit in this many columns.
const NARROW_COLUMNS: usize = 80;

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
    let first = rows[0].line();
    let indent = lister.line(*file, first).len() - lister.line(*file, first).trim_start().len();
    let code = |line: usize| {
        let text = lister.line(*file, line);
        let own_indent = text.len() - text.trim_start_matches([' ', '\t']).len();
        sanitize(&text[own_indent.min(indent)..].trim_end().replace('\t', "    "))
    };
    let when = at_ms.map_or_else(String::new, |at_ms| format!(", at {at_ms} ms"));
    let heading = |path: &str| format!("    --> {path}:{first}{when}");
    let path = copy.files[*file].name.as_str();
    let fits = paint.columns().is_none_or(|columns| heading(path).len() <= columns);
    let path = if fits { path } else { path.rsplit('/').next().unwrap_or(path) };
    let mut out = format!("{}\n", paint.dim(&heading(path)));
    for row in rows {
        let _ = match row {
            Row::Skipped { line } => writeln!(out, "{}", paint.dim(&format!("{line:>4} ┊ {}", code(*line)))),
            Row::Unmarked { line } => writeln!(out, "{} {}", paint.dim(&format!("{line:>4}  ")), code(*line)),
            Row::Folded { line, last } => {
                writeln!(out, "{}", paint.dim(&format!("     ┊ lines {line} to {last} did not run")))
            }
            Row::Ran { line, notes } => {
                let start = format!("{} {}", paint.dim(&format!("{line:>4} │")), code(*line));
                write!(out, "{}", with_notes(paint, &start, &code(*line), notes, "│"))
            }
            Row::Prevented { line, notes } => {
                let start = paint.dim(&format!("{line:>4} ┊ {}", code(*line)));
                write!(out, "{}", with_notes(paint, &start, &code(*line), notes, "┊"))
            }
            Row::Stopped { line, notes, words } => {
                let code = code(*line);
                let start = format!("{} {}", paint.bad(&format!("{line:>4} ╳")), paint.strong(&code));
                let depth = depth_of(&code).min(NARROW_COLUMNS.saturating_sub(words.chars().count() + 9));
                let notes = with_notes(paint, &start, &code, notes, " ");
                writeln!(out, "{notes}       {:depth$}{}", "", paint.bad(&format!("↑ {words}")))
            }
        };
    }
    out
}

fn depth_of(code: &str) -> usize {
    code.len() - code.trim_start().len()
}

/// The row `start`, which shows this code, and its notes. `bar` continues its margin.
fn with_notes(paint: Paint, start: &str, code: &str, notes: &[Note], bar: &str) -> String {
    let painted = |note: &Note, text: &str| match note {
        Note::Prevented(_) => paint.fault(&sanitize(text)),
        _ => paint.good(&sanitize(text)),
    };
    let Some(first) = notes.first() else { return format!("{start}\n") };
    let beside = Vec::from_iter(notes.iter().map(Note::text)).join("; ");
    if code.chars().count() + beside.chars().count() + 12 <= paint.columns().unwrap_or(COLUMNS) {
        return format!("{start}   {}\n", painted(first, &format!("← {beside}")));
    }
    let margin = format!("{} {}", paint.dim(&format!("     {bar}")), " ".repeat(depth_of(code)));
    let below = notes.iter().map(|note| format!("{margin}{}\n", painted(note, &format!("↑ {}", note.text()))));
    format!("{start}\n{}", String::from_iter(below))
}
