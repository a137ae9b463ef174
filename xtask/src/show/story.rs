//! The story of one promise that is not kept.

use std::collections::btree_map::{BTreeMap, Entry};
use std::fmt::Write as _;

use report::text::sentence;
use report::{CheckResult, Counterexample, ExerciseResult, Span, Style, Text, fine_print};

use super::guide::{self, Pointer};
use super::{PIPE_COLUMNS, check_state, prose, styled, wrapped};
use crate::course::contract::Contract;
use crate::course::playable;
use crate::system::printed::without_ansi;
use crate::system::wrap;
use crate::{Context, Paint};

/// How many lines of a learner's prints are shown.
const PRINTED_LINES: usize = 15;

/// With more entries than this, similar ones are only counted.
const FEW_ENTRIES: usize = 12;
const FEW_KINDS: usize = 5;

/// How many lines a brief story has for one value or step. It takes the first of these that leaves room for its diagram,
/// or else the last.
const VALUE_LINES: [usize; 3] = [14, 7, 4];

/// How many lines of a diagram matter more than long values. It gets them even if the story becomes too long.
const DIAGRAM_LINES: usize = 20;

/// How many lines the states of the nodes get in any case, if they need them. That is enough for five nodes.
const HELD_LINES: usize = 27;

/// How many lines the clients' operations get in any case.
const INTERVAL_LINES: usize = 12;

/// The indentation of a value, beside its label.
const BELOW: &str = "            ";

/// What there is to tell about a promise that is not kept.
pub fn story(context: &Context, exercise: &ExerciseResult, check: &CheckResult) -> String {
    within(context, &exercise.id, check, usize::MAX, Pointer::Command)
}

/// The story, in this many lines if it can be: its values, drawings and prints become shorter, but none is left out.
/// The replay shows them whole. A run of few rows, and a short run, have only sizes that show all of it.
pub(super) fn within(context: &Context, id: &str, check: &CheckResult, room: usize, lesson: Pointer) -> String {
    let paint = context.paint;
    let what = check_state(paint, check);
    let mut out = format!("{} {}{what}\n", paint.strong(&format!("{id}:")), sentence(check.promise()));
    if wrap::columns(&without_ansi(out.trim_end())) > paint.columns().unwrap_or(PIPE_COLUMNS) {
        out = format!("{}\n  {}{what}\n", paint.strong(&format!("{id}:")), sentence(check.promise()));
    }
    if check.promise() != check.name {
        let _ = writeln!(out, "  {} {}", paint.dim("found by the check:"), sentence(&check.name));
    }
    let happened = check.counterexample.as_ref().map_or("", |example| example.happened.as_str());
    // The message is about the whole run, and the story may be about a short one.
    if let Some(paragraph) = [happened, &check.message].into_iter().find(|text| !text.is_empty()) {
        let _ = write!(out, "\n{}", wrapped(paint, paragraph, "  "));
    }
    let pointers = pointers(context, id, check, lesson);
    if let Some(example) = &check.counterexample {
        let intervals = example.intervals.as_ref().map_or(0, |it| (it.lines.len() + 1).min(INTERVAL_LINES));
        let prints = printed(paint, &check.printed, 1).lines().count();
        let below = intervals + example.diagram.lines.len().min(DIAGRAM_LINES) + 1 + prints;
        let left = room.saturating_sub(out.lines().count() + pointers.lines().count() + below);
        let told = |lines| counterexample(context, id, example, if room < usize::MAX { lines } else { usize::MAX });
        let [roomy @ .., least] = VALUE_LINES;
        out += &roomy.into_iter().map(told).find(|told| told.lines().count() <= left).unwrap_or_else(|| told(least));
    }
    let mut room = room.saturating_sub(out.lines().count() + pointers.lines().count());
    let printed = printed(paint, &check.printed, (room / 4).clamp(1, PRINTED_LINES));
    room = room.saturating_sub(printed.lines().count());
    out.extend(check.counterexample.iter().map(|example| drawings(paint, example, room)));
    out + &printed + &pointers
}

/// The intervals, the diagram and what the nodes hold, in this many lines if they can be.
fn drawings(paint: Paint, example: &Counterexample, room: usize) -> String {
    let drawn =
        |drawing: &Text| if drawing.is_empty() { String::new() } else { format!("\n{}", paint.text(drawing, "  ")) };
    let intervals = example.intervals.as_ref().map(|it| shortened(paint, &drawn(it), room.max(INTERVAL_LINES)));
    let intervals = intervals.unwrap_or_default();
    let left = room.saturating_sub(intervals.lines().count());
    let room = left.max(DIAGRAM_LINES + 1);
    // The node that is left out may be the one that has gone silent, so the diagram gives way first.
    let held = held(paint, &example.screen.held, HELD_LINES.max(room.saturating_sub(example.diagram.lines.len() + 1)));
    let room = room.saturating_sub(held.lines().count()).max(DIAGRAM_LINES + 1);
    let shorter = &example.screen.shorter_diagrams;
    let fitting = [&example.diagram].into_iter().chain(shorter).find(|it| it.lines.len() < room);
    // Each size has the rows that the text speaks of, so none is cut.
    let diagram = drawn(fitting.or(shorter.last()).unwrap_or(&example.diagram));
    intervals + &diagram + &held
}

/// What the nodes hold, as far as whole nodes fit into this many lines. The page has them all.
fn held(paint: Paint, held: &Text, room: usize) -> String {
    const HEAD: usize = 2;
    let goes_on = |line: &Vec<Span>| line.first().is_some_and(|span| span.text.starts_with(' '));
    let fits = |lines: &usize| lines + HEAD <= room && !held.lines.get(*lines).is_some_and(goes_on);
    let Some(lines) = (1..=held.lines.len()).rfind(fits) else { return String::new() };
    let which = if lines < held.lines.len() { "some nodes" } else { "the nodes" };
    let head = paint.dim(&format!("what {which} hold then (the fields that have changed since the first boot)"));
    format!("\n  {head}\n{}", paint.text(&Text { lines: held.lines[..lines].to_vec() }, "    "))
}

/// The intervals in this many lines: the blank one above them, their head, and their end, where the violation is.
fn shortened(paint: Paint, drawing: &str, room: usize) -> String {
    const HEAD: usize = 2;
    if drawing.lines().count() <= room {
        return drawing.to_owned();
    }
    let lines: Vec<&str> = drawing.lines().collect();
    let rows = room.min(lines.len() + 1) - (HEAD + 1);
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

/// The values and the steps of a story. Each has at most `value_lines` lines, and no kind of step is left out.
fn counterexample(context: &Context, id: &str, example: &Counterexample, value_lines: usize) -> String {
    let paint = context.paint;
    let mut out = String::new();
    let width = paint.columns().or(Some(PIPE_COLUMNS));
    let clip = |text: String, most: usize, indent: &str| match text.lines().count() {
        lines if lines > most => {
            let kept: String = text.lines().take(most - 1).map(|line| format!("{line}\n")).collect();
            format!("{kept}{indent}{}\n", paint.dim("… the replay shows the rest"))
        }
        _ => text,
    };
    if !example.expected.is_empty() || !example.actual.is_empty() {
        out.push('\n');
        for (label, value) in [("expected", &example.expected), ("actual  ", &example.actual)] {
            out += &clip(labelled(paint, label, value, width), value_lines, BELOW);
        }
    }
    out.extend(quoted(context, id, example));
    let step = |(entry, others): (&str, usize)| {
        let entry = if others > 0 { format!("{entry}, and {others} more like it") } else { entry.to_owned() };
        let lines =
            entry.lines().map(|line| styled(paint, Style::Fault, &wrap::hanging(line, "    ", "      ", width)));
        clip(lines.collect(), value_lines, "      ")
    };
    if !example.schedule.is_empty() {
        let steps: String = match example.schedule.len() {
            ..=FEW_ENTRIES => example.schedule.iter().map(|entry| step((entry, 0))).collect(),
            _ => kinds(&example.schedule).into_iter().map(step).collect(),
        };
        let _ = write!(out, "\n  {}\n{steps}", paint.dim("what it takes"));
    }
    out
}

/// The item of the contract's fine print that the failure depends on, if there is one.
fn quoted(context: &Context, id: &str, example: &Counterexample) -> Option<String> {
    let title = fine_print::referenced_title(&example.expected)?;
    let contract = Contract::read(&context.root, &context.course.exercise(id)?.0.id, id);
    let (number, item) = contract.item(title)?;
    Some(format!("\n{}", prose(context.paint, &format!("**Fine print {number}, {title}.** {}", item.markdown))))
}

/// The first entry of each group, and how many others the group has. The entries of a
/// group differ only in numbers; if that leaves many groups, they only begin alike.
fn kinds(schedule: &[String]) -> Vec<(&str, usize)> {
    let grouped = |compared_words: usize| {
        let mut kinds: Vec<(&str, usize)> = Vec::new();
        let mut places: BTreeMap<String, usize> = BTreeMap::new();
        for entry in schedule {
            let words = entry.split(' ').take(compared_words).flat_map(str::chars).filter(|c| !c.is_ascii_digit());
            match places.entry(words.collect()) {
                Entry::Occupied(index) => kinds[*index.get()].1 += 1,
                Entry::Vacant(index) => {
                    index.insert(kinds.len());
                    kinds.push((entry, 0));
                }
            }
        }
        kinds
    };
    let few = [usize::MAX, 8, 6].into_iter().map(grouped).find(|kinds| kinds.len() <= FEW_KINDS);
    few.unwrap_or_else(|| grouped(4))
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

fn pointers(context: &Context, id: &str, check: &CheckResult, lesson: Pointer) -> String {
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
            && playable::has_nodes(context, id)
        {
            let _ = writeln!(out, "  {} cargo xtask play {token}", paint.dim("play:  "));
        }
    }
    if let Some((chapter, exercise)) = context.course.exercise(id) {
        let (stage, caveat) = super::stage::lesson_of(exercise, check);
        let how = match lesson {
            Pointer::Command => super::next::lesson(chapter, exercise, stage),
            Pointer::Key => guide::press(context),
        };
        let _ = writeln!(out, "  {} {how}", paint.dim("lesson:"));
        out.extend(caveat.map(|caveat| format!("          {}\n", paint.dim(&caveat))));
    }
    out
}

/// How much there is to understand in a story. One more step weighs as much as twice the events.
pub(super) fn length(example: &Counterexample) -> u64 {
    example.schedule.len() as u64 + u64::from(example.screen.events.checked_ilog2().unwrap_or(0))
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

    fn example(heights: &[usize]) -> Counterexample {
        let mut drawn = heights.iter().map(|height| Text::plain(&format!("of {height}\n").repeat(*height)));
        let diagram = drawn.next().unwrap();
        let held = Text::plain("n1: a,\n  b\nn2: c,\n  d");
        let screen = report::Screen { shorter_diagrams: drawn.collect(), held, ..report::Screen::default() };
        Counterexample { diagram, screen, ..Counterexample::default() }
    }

    #[test]
    fn the_tallest_diagram_that_fits_is_shown_whole_and_so_is_each_node() {
        let shown = |room| drawings(Paint::plain(), &example(&[30, 20, 9]), room);
        for (room, height) in [(37, 30), (36, 20), (27, 20)] {
            let shown = shown(room);
            assert_eq!(shown.matches(&format!("of {height}\n")).count(), height, "{room}: {shown}");
            assert!(shown.lines().count() <= room && shown.contains("n2: c"), "{room}: {shown}");
        }
        let some = held(Paint::plain(), &example(&[9]).screen.held, 5);
        assert!(some.contains("some nodes") && some.contains("  b\n") && !some.contains("n2"), "{some}");
    }

    #[test]
    fn no_node_of_a_small_cluster_is_left_out_for_lack_of_room() {
        let nodes = |room| drawings(Paint::plain(), &example(&[20]), room).matches("    n").count();
        assert_eq!([27, 25, 0].map(nodes), [2, 2, 2]);
    }

    #[test]
    fn a_story_without_room_still_has_its_diagram() {
        let shown = |heights: &[usize]| drawings(Paint::plain(), &example(heights), 0);
        assert_eq!(shown(&[30, 20, 9]).matches("of 20\n").count(), 20);
        assert_eq!(shown(&[30, 25]).matches("of 25\n").count(), 25);
        assert_eq!(shown(&[30]).matches("of 30\n").count(), 30);
    }

    #[test]
    fn many_steps_that_only_begin_alike_are_one_kind() {
        let ask = |nth: usize| format!("n1 is asked (c{nth}): {}", "read ".repeat(nth));
        let steps: Vec<String> = ["n1 crashes".to_owned()].into_iter().chain((1..30).map(ask)).collect();
        assert!(kinds(&steps).len() <= FEW_KINDS && kinds(&steps)[0] == ("n1 crashes", 0));
    }

    #[test]
    fn one_more_step_is_worth_it_if_the_run_is_far_shorter() {
        let story = |steps, events| {
            let screen = report::Screen { events, ..report::Screen::default() };
            length(&Counterexample { schedule: vec![String::new(); steps], screen, ..Counterexample::default() })
        };
        assert!(story(3, 20) < story(2, 3_000) && story(2, 30) < story(3, 20));
    }
}
