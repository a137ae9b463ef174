//! The report of one failure, in the order in which it is printed: notices, pointers, what was given, the trace, the
//! state, and the [verdict](super::verdict). A terminal keeps the end in view, so the verdict comes last.

use std::collections::btree_map::{BTreeMap, Entry};
use std::fmt::Write as _;

use course::contract::Contract;
use course::{Context, playable, target};
use report::{CheckResult, Counterexample, Span, Style, Text};
use system::Paint;

use super::layout::{labelled, prose};
use super::verdict::Verdict;
use super::viewport::{self, Body, LineKind};

/// How many lines of a learner's prints are shown.
const PRINTED_LINES: usize = 15;

/// With more entries than this, similar ones are only counted.
const FEW_ENTRIES: usize = 12;
const FEW_KINDS: usize = 5;

/// How many lines one entry of the schedule, or the clients' operations, get outside a replay.
const BRIEF_LINES: usize = 14;

/// How many lines a diagram gets, if it has such a size. A run of few events, and a short run, are never shortened.
const DIAGRAM_LINES: usize = 36;

/// One failure, and how to tell it.
pub(super) struct Story<'a> {
    pub context: &'a Context,
    /// The id of the exercise.
    pub id: &'a str,
    pub check: &'a CheckResult,
    pub verdict: Verdict,
    /// Whether nothing is shortened, as in a replay.
    pub is_whole: bool,
}

impl<'a> Story<'a> {
    /// The story of a check of the exercise `id`, for a reader whose stage is not known.
    pub fn of<'n>(
        context: &'a Context,
        id: &'a str,
        check: &'a CheckResult,
        notes: impl IntoIterator<Item = &'n str>,
    ) -> Self {
        let exercise = context.course.exercise(id).map(|(_, exercise)| exercise);
        let mut verdict = Verdict::of_failure(context.paint, exercise, check, None);
        notes.into_iter().for_each(|note| verdict.add_note(context.paint, note));
        Story { context, id, check, verdict, is_whole: false }
    }

    /// The report. If its end would not fit a small terminal, the clients' operations stand above the trace.
    pub fn body(&self) -> Body {
        let paint = self.context.paint;
        let none = Counterexample::default();
        let example = self.check.counterexample.as_ref().unwrap_or(&none);
        let [omissions, lane_names, events] = self.diagram(example);
        let operations = example.intervals.as_ref().filter(|_| !self.verdict.is_panic);
        let operations = operations.map_or_else(String::new, |it| paint.text(&self.shortened(it), "  "));
        let states = &example.screen.held;
        let mut line_kinds = kinds_of_events(&lane_names, &events);
        line_kinds.extend(states.lines.iter().map(|line| LineKind::of(line, begins_within(line, 1))));
        let arranged = |operations_above: String, operations_below: String| {
            let above = [
                printed(paint, &self.check.printed),
                self.fine_print(example).unwrap_or_default(),
                self.pointers(example),
                operations_above,
                self.given(example),
            ];
            let above = above.iter().filter(|part| !part.is_empty()).map(|part| format!("{part}\n"));
            Body {
                above: above.chain([paint.text(&omissions, "")]).collect(),
                lane_names: paint.text(&lane_names, ""),
                events: paint.text(&events, ""),
                states: paint.text(states, "") + if events.is_empty() && states.is_empty() { "" } else { "\n" },
                line_kinds: line_kinds.clone(),
                verdict: self.verdict.text.clone() + &operations_below,
            }
        };
        let body =
            arranged(String::new(), if operations.is_empty() { String::new() } else { format!("\n{operations}") });
        if self.is_whole || operations.is_empty() || viewport::ends_on_a_small_screen(&body) {
            return body;
        }
        arranged(format!("{}\n{operations}", paint.dim("the clients' operations:")), String::new())
    }

    /// The lines that say what the diagram leaves out, those with the names of the lanes, and those below them.
    fn diagram(&self, example: &Counterexample) -> [Text; 3] {
        let sizes = || [&example.diagram].into_iter().chain(&example.screen.shorter_diagrams);
        // Each size has the rows that the text speaks of, so none is cut.
        let fitting = sizes().find(|it| self.is_whole || it.lines.len() <= DIAGRAM_LINES).or(sizes().last());
        let mut lines = fitting.filter(|it| !it.is_empty()).map_or_else(Vec::new, |it| it.lines.clone());
        let has_names = |line: &Vec<Span>| line.iter().any(|span| span.style == Style::Strong);
        let mut names = lines.split_off(lines.iter().position(has_names).unwrap_or(0));
        let events = names.split_off(names.iter().take_while(|line| has_names(line)).count());
        [lines, names, events].map(|lines| Text { lines })
    }

    /// The clients' operations, or else their head and their end, where the violation is.
    fn shortened(&self, operations: &Text) -> Text {
        if self.is_whole || operations.lines.len() <= BRIEF_LINES {
            return operations.clone();
        }
        let mut text = Text { lines: operations.lines[..1].to_vec() };
        text.line().push(Style::Dim, "⋮  the replay shows the earlier operations");
        text.lines.extend_from_slice(&operations.lines[operations.lines.len() - (BRIEF_LINES - 2)..]);
        text
    }

    /// The inputs and the faults of the run. No kind of entry is left out.
    fn given(&self, example: &Counterexample) -> String {
        let paint = self.context.paint;
        let entries = match example.schedule.len() {
            count if count <= FEW_ENTRIES || self.is_whole => {
                example.schedule.iter().map(|it| (it.as_str(), 0)).collect()
            }
            _ => kinds(&example.schedule),
        };
        let mut out = String::new();
        for (index, (entry, others)) in entries.into_iter().enumerate() {
            let entry = if others > 0 { format!("{entry}, and {others} more like it") } else { entry.to_owned() };
            let text = labelled(paint, if index == 0 { "given:  " } else { "        " }, 2, &entry);
            if self.is_whole || text.lines().count() <= BRIEF_LINES {
                out += &text;
            } else {
                out.extend(text.split_inclusive('\n').take(BRIEF_LINES - 1));
                let _ = writeln!(out, "          {}", paint.dim("… the replay shows the rest"));
            }
        }
        out
    }

    /// The item of the contract's fine print that decides the verdict, if there is one.
    fn fine_print(&self, example: &Counterexample) -> Option<String> {
        let title = example.fine_print.as_deref()?;
        let Story { context, id, .. } = self;
        let contract = Contract::read(&context.root, &context.course.exercise(id)?.0.id, id);
        let (number, item) = contract.item(title)?;
        Some(prose(context.paint, &format!("**Fine print {number}, {title}.** {}", item.markdown)))
    }

    /// The commands and paths stay in one piece, because the learner copies them.
    fn pointers(&self, example: &Counterexample) -> String {
        let paint = self.context.paint;
        let mut out = String::new();
        if let Some(token) = &self.check.replay {
            if self.is_whole {
                let _ = writeln!(out, "{}", paint.dim(&self.how_to_read(token, example)));
            }
            let _ = writeln!(out, "{} cargo xtask replay {token}", paint.dim("replay:"));
        }
        // The end of a check names `debug`, which opens that page with the learner's code in it.
        if let Some(page) = &self.check.page
            && (self.is_whole || !opens_in_debug(self.check))
        {
            let _ = writeln!(out, "{}   {page}", paint.dim("page:"));
        }
        out
    }

    fn how_to_read(&self, token: &str, example: &Counterexample) -> String {
        // Laws about functions have no run to open.
        let has_a_run =
            self.check.page.is_some() && !example.diagram.is_empty() && playable::has_nodes(self.context, self.id);
        let offer = match has_a_run {
            true if target::allows_moves(token) => ", or steer its run",
            true => ", or step through it",
            false => "",
        };
        format!("How to read this report{offer}: cargo xtask lesson failures")
    }
}

/// Whether `debug` with the id of its exercise opens a failure. A page elsewhere is not of the learner's own work.
pub(super) fn opens_in_debug(check: &CheckResult) -> bool {
    check.page.as_ref().is_some_and(|page| page.starts_with(course::progress::FOLDER))
}

/// What each line of a trace is. An event begins with its time or its number, to the left of the first lane.
fn kinds_of_events(lane_names: &Text, events: &Text) -> Vec<LineKind> {
    let margin = |line: &Vec<Span>| {
        line.iter().take_while(|span| span.style != Style::Strong).map(|span| span.text.chars().count()).sum()
    };
    let margin = lane_names.lines.iter().map(margin).min().unwrap_or(0);
    events.lines.iter().map(|line| LineKind::of(line, begins_within(line, margin))).collect()
}

fn begins_within(line: &[Span], columns: usize) -> bool {
    line.iter().flat_map(|span| span.text.chars()).take(columns).any(|letter| letter != ' ')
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

fn printed(paint: Paint, printed: &str) -> String {
    if printed.trim().is_empty() {
        return String::new();
    }
    let mut out = format!("{}\n", paint.dim("your code printed:"));
    let lines: Vec<&str> = printed.lines().collect();
    out.extend(lines.iter().take(PRINTED_LINES).map(|line| format!("  {line}\n")));
    if lines.len() > PRINTED_LINES {
        let _ = writeln!(
            out,
            "  {}",
            paint.dim(&format!("… and {} more; --json has them all", lines.len() - PRINTED_LINES))
        );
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
