//! The story of one promise that is not kept.

use std::collections::BTreeMap;
use std::fmt::Write as _;

use report::text::sentence;
use report::{CheckResult, CheckStatus, Counterexample, ExerciseResult, Style, fine_print};

use super::{check_state, prose, styled, wrapped};
use crate::contract::Contract;
use crate::course::Staged;
use crate::printed::without_ansi;
use crate::{Context, Paint, playable, target, wrap};

/// How many lines of a learner's prints are shown.
const PRINTED_LINES: usize = 15;

/// With more entries than this, similar ones are only counted.
const FEW_ENTRIES: usize = 12;

/// How many lines a brief story has for one value or step, and for all steps.
const VALUE_LINES: usize = 4;
const STEP_LINES: usize = 10;

/// The width of a brief story that does not go to a terminal.
const PIPE_COLUMNS: usize = 80;

/// The indentation of a value, beside its label.
const BELOW: &str = "            ";

/// With fewer rows than this, a drawing is left out.
const LEAST_ROWS: usize = 4;

/// What there is to tell about a promise that is not kept.
pub fn story(context: &Context, exercise: &ExerciseResult, check: &CheckResult) -> String {
    within(context, exercise, check, usize::MAX)
}

/// The story, in this many lines if it can be: its drawings and prints give way. The replay shows them whole.
pub(super) fn within(context: &Context, exercise: &ExerciseResult, check: &CheckResult, room: usize) -> String {
    let paint = context.paint;
    let what = check_state(paint, check);
    let mut out = format!("{} {}{what}\n", paint.strong(&format!("{}:", exercise.id)), sentence(&check.name));
    let judged_by = check.replay.as_deref().and_then(target::of_token).and_then(|target| target.split_once('/'));
    // A panic breaks no promise in particular.
    let judged_by = judged_by.filter(|_| check.status == CheckStatus::Violated);
    if let Some((_, promise)) = judged_by.filter(|(_, promise)| *promise != check.name) {
        let _ = writeln!(out, "  {} {}", paint.dim("the promise:"), sentence(promise));
    }
    let happened = check.counterexample.as_ref().map_or("", |example| example.happened.as_str());
    let message = Some(check.message.as_str()).filter(|message| *message != happened);
    for paragraph in [happened].into_iter().chain(message).filter(|text| !text.is_empty()) {
        let _ = write!(out, "\n{}", wrapped(paint, paragraph, "  "));
    }
    let mut drawings = Vec::new();
    if let Some(example) = &check.counterexample {
        out.push_str(&counterexample(context, exercise, example, room < usize::MAX));
        let drawn = example.intervals.iter().chain([&example.diagram]).filter(|drawing| !drawing.is_empty());
        drawings.extend(drawn.map(|drawing| format!("\n{}", paint.text(drawing, "  "))));
    }
    let pointers = pointers(context, exercise, check);
    let mut room = room.saturating_sub(out.lines().count() + pointers.lines().count());
    let printed = printed(paint, &check.printed, (room / 4).clamp(1, PRINTED_LINES));
    room = room.saturating_sub(printed.lines().count());
    for drawing in drawings {
        let drawing = shortened(paint, &drawing, room);
        // Of two drawings without room, one says so.
        if out.ends_with(&drawing) {
            continue;
        }
        room = room.saturating_sub(drawing.lines().count());
        out.push_str(&drawing);
    }
    out + &printed + &pointers
}

/// A drawing in this many lines: the blank one above it, its head, and its end, where the breach is.
fn shortened(paint: Paint, drawing: &str, room: usize) -> String {
    const HEAD: usize = 2;
    if drawing.lines().count() <= room {
        return drawing.to_owned();
    }
    // A diagram may say above its head that it leaves events out. Here one line says that for all.
    let lines: Vec<&str> = drawing.lines().filter(|line| !without_ansi(line).trim_start().starts_with('…')).collect();
    let Some(rows) = room.min(lines.len() + 1).checked_sub(HEAD + 1).filter(|rows| *rows >= LEAST_ROWS) else {
        return format!("  {}\n", paint.dim("(the replay shows the diagram)"));
    };
    let gap = format!("    {}", paint.dim("⋮  the replay shows what comes before"));
    let end = &lines[lines.len() - rows..];
    let first_row = end.iter().position(|line| begins_a_row(line)).unwrap_or(0);
    [&lines[..HEAD], &[gap.as_str()], &end[first_row..]].concat().join("\n") + "\n"
}

/// Whether a line of a drawing has a time. The others go on with the words of the line above them, or show a gap.
fn begins_a_row(line: &str) -> bool {
    let line = without_ansi(line);
    line.trim_start().starts_with(|c: char| c.is_ascii_digit())
}

/// The values and the steps of a story. If it `is_brief`, each has a few lines, also in a pipe.
fn counterexample(context: &Context, exercise: &ExerciseResult, example: &Counterexample, is_brief: bool) -> String {
    let (paint, mut out) = (context.paint, String::new());
    let width = paint.columns().or(is_brief.then_some(PIPE_COLUMNS));
    let clip = |text: String, most: usize, indent: &str| match text.lines().count() {
        lines if is_brief && lines > most => {
            let kept: String = text.lines().take(most - 1).map(|line| format!("{line}\n")).collect();
            format!("{kept}{indent}{}\n", paint.dim("… the replay shows the rest"))
        }
        _ => text,
    };
    if !example.expected.is_empty() || !example.actual.is_empty() {
        out.push('\n');
        for (label, value) in [("expected", &example.expected), ("actual  ", &example.actual)] {
            out += &clip(labelled(paint, label, value, width), VALUE_LINES, BELOW);
        }
    }
    out.extend(quoted(context, exercise, example));
    let step = |(entry, others): (&str, usize)| {
        let lines =
            entry.lines().map(|line| styled(paint, Style::Fault, &wrap::hanging(line, "    ", "      ", width)));
        let alike = (others > 0).then(|| format!("      {}\n", paint.dim(&format!("and {others} more like it"))));
        clip(lines.collect(), VALUE_LINES, "      ") + &alike.unwrap_or_default()
    };
    if !example.schedule.is_empty() {
        let steps = kinds(&example.schedule).into_iter().map(step).collect();
        let _ = write!(out, "\n  {}\n{}", paint.dim("what it takes"), clip(steps, STEP_LINES, "    "));
    }
    out
}

/// The item of the contract's fine print that the failure depends on, if there is one.
fn quoted(context: &Context, exercise: &ExerciseResult, example: &Counterexample) -> Option<String> {
    let title = fine_print::cited(&example.expected)?;
    let contract = Contract::read(&context.root, &context.course.exercise(&exercise.id)?.0.id, &exercise.id);
    let (number, item) = contract.item(title)?;
    Some(format!("\n{}", prose(context.paint, &format!("**Fine print {number}, {title}.** {}", item.markdown))))
}

/// All entries, if there are few. Otherwise the first of each group that differs only in numbers, and how many others
/// the group has.
fn kinds(schedule: &[String]) -> Vec<(&str, usize)> {
    let mut kinds: Vec<(&str, usize)> = Vec::new();
    let mut places: BTreeMap<String, usize> = BTreeMap::new();
    for entry in schedule {
        let words: String = entry.chars().filter(|c| !c.is_ascii_digit()).collect();
        match places.get(&words).filter(|_| schedule.len() > FEW_ENTRIES) {
            Some(place) => kinds[*place].1 += 1,
            None => {
                places.insert(words, kinds.len());
                kinds.push((entry, 0));
            }
        }
    }
    kinds
}

/// A value after its label, further lines below each other.
fn labelled(paint: Paint, label: &str, value: &str, width: Option<usize>) -> String {
    let value = if value.is_empty() { "(nothing)" } else { value };
    let lines: String = value.lines().map(|line| wrap::hanging(line, BELOW, BELOW, width)).collect();
    lines.replacen(BELOW, &format!("  {}  ", paint.dim(label)), 1)
}

fn printed(paint: Paint, printed: &str, most: usize) -> String {
    if printed.trim().is_empty() {
        return String::new();
    }
    let mut out = format!("\n  {}\n", paint.dim("your code printed"));
    let lines: Vec<&str> = printed.lines().collect();
    for line in lines.iter().take(most) {
        let _ = writeln!(out, "    {line}");
    }
    if lines.len() > most {
        let _ = writeln!(out, "    {}", paint.dim(&format!("… and {} more; --json has them all", lines.len() - most)));
    }
    out
}

fn pointers(context: &Context, exercise: &ExerciseResult, check: &CheckResult) -> String {
    let paint = context.paint;
    let mut out = String::from("\n");
    if let Some(token) = &check.replay {
        let _ = writeln!(out, "  {} cargo xtask replay {token}", paint.dim("again: "));
    }
    if let Some(page) = &check.page {
        let _ = writeln!(out, "  {} {page}", paint.dim("page:  "));
        // Laws about functions have no run to open.
        let has_run =
            check.counterexample.as_ref().is_some_and(|example| !example.diagram.to_plain().trim().is_empty());
        if let Some(token) = &check.replay
            && has_run
            && playable::has_nodes(context, &exercise.id)
        {
            let _ = writeln!(out, "  {} cargo xtask play {token}", paint.dim("play:  "));
        }
    }
    let place = context.course.exercise(&exercise.id).map(|(chapter, known)| {
        known.stage_of(&check.name).map_or_else(|| format!("{}#{}", chapter.id, known.id), Staged::target)
    });
    if let Some(place) = place {
        let _ = writeln!(out, "  {} cargo xtask lesson {place}", paint.dim("lesson:"));
    }
    out
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_shortened_drawing_begins_with_a_whole_row() {
        let rows: String =
            (0..9).map(|ms| format!("  {ms}  │  Ask {{ first: {ms},\n     │  second: {ms} }}\n")).collect();
        let drawn = shortened(Paint::plain(), &format!("\n ms  n1\n{rows}"), 8);
        let lines: Vec<&str> = drawn.lines().collect();
        assert_eq!((lines.len(), lines[3], lines[6]), (7, "  7  │  Ask { first: 7,", "     │  second: 8 }"));
    }
}
