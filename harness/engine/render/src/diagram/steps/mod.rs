//! Draws a run in which every step is needed. Nothing is folded, and each step shows what it has changed.
//!
//! ```text
//! step  n2  n3  n5
//!    1  │   ●   │   n3: timer Election, at 227 ms
//!       │   │   │     term: 0 → 1; votes: {} → {n3}
//!    2  │   ├──▶│   n5 gets AskVote { term: 1 }
//!       │   │   │     vote: None → Some(n3)
//! ```
//!
//! `rows.rs` finds the steps, `disk.rs` sums up writes, and `held.rs` lists the state at the end.

mod disk;
mod held;
mod rows;
#[cfg(test)]
mod tests;

use std::collections::BTreeSet;

use report::{Style, Text};
use sim::inspect::{Changed, Memory};
use sim::{EventId, Kind, Lane, Life, Tone, Trace};

use self::rows::{Item, Mishap, Rows, Step};
use super::changes::{changes, with_short_numbers};
use super::lane_names::short_name;
use super::layout::text_width;
use crate::canvas::{Canvas, wrap};
use crate::explain::{list_in_words, plural, thousands, type_name};

const TITLE: &str = "each of these steps is needed, and no other message arrives";

/// How the title begins if steps are left out.
const NEEDED: &str = "each of these steps is needed";

const NUMBER_TITLE: &str = "step";

/// The column of the first lifeline, and the least distance between two.
const LEFT: usize = NUMBER_TITLE.len() + 2;
const MIN_SPACING: usize = 3;

/// The words get at least this many columns, however many lanes there are.
const MIN_WORDS_WIDTH: usize = 24;

/// The most lines for one message or one change.
const MAX_LINES: usize = 5;

/// The most lines for the fields that no step has changed.
const MAX_UNCHANGED_LINES: usize = 3;

/// A run of steps, drawn.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct StepDiagram {
    /// The diagram, and below it the state of the node that has broken the promise.
    pub text: Text,
    /// How many steps it has.
    pub steps: usize,
}

/// An [inspected](sim::inspect) run of [calls](sim::calls), and how to tell it.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub struct Steps<'a> {
    /// The run.
    pub trace: &'a Trace,
    /// The first event of each call after the first boots.
    pub starts: &'a [EventId],
    /// The event that is marked.
    pub focus: Option<EventId>,
    /// A message that is in flight for more microseconds than this is said to be delayed.
    pub max_latency_us: u64,
    /// Whether a promise is about the disks. If not, a write is shown only if its node crashes later, or if nothing else
    /// shows what the step has done.
    pub shows_all_writes: bool,
    /// Whether the last handler has panicked.
    pub ends_with_panic: bool,
}

impl<'a> Steps<'a> {
    /// A run that breaks a promise at `focus`, with all its writes.
    pub fn of(trace: &'a Trace, starts: &'a [EventId], focus: Option<EventId>) -> Self {
        Steps { trace, starts, focus, max_latency_us: u64::MAX, shows_all_writes: true, ends_with_panic: false }
    }

    /// Draws the steps in `width` columns.
    pub fn diagram(&self, width: usize) -> StepDiagram {
        let Rows { steps, upkeep } = rows::of(self);
        let mut drawing = Drawing::new(self.trace, &steps, upkeep, width);
        for (number, step) in (1..).zip(&steps) {
            drawing.step(number, step);
        }
        let mut text = drawing.text;
        if let Some(last) = self.focus.and_then(|focus| steps.iter().find(|step| step.events.contains(&focus))) {
            add_state(&mut text, self, last, width);
        }
        add_advice_on_debug(&mut text, self.trace, width);
        StepDiagram { text, steps: steps.len() }
    }

    /// How many steps the [diagram](Steps::diagram) has. Counting them is much quicker than drawing them.
    pub fn count(&self) -> usize {
        rows::of(self).steps.len()
    }
}

/// The [diagram](Steps::diagram) of [these steps](Steps::of).
pub fn step_diagram(trace: &Trace, starts: &[EventId], focus: Option<EventId>, width: usize) -> StepDiagram {
    Steps::of(trace, starts, focus).diagram(width)
}

/// The [number](Steps::count) of [these steps](Steps::of).
pub fn step_count(trace: &Trace, starts: &[EventId], focus: Option<EventId>) -> usize {
    Steps::of(trace, starts, focus).count()
}

fn add_state(text: &mut Text, run: &Steps, last: &Step, width: usize) {
    let Some((node, held)) = last.nodes.last().and_then(|node| Some((*node, held::of(run.trace, *node)?))) else {
        return;
    };
    let name = short_name(&run.trace.lanes[usize::from(node.0)]);
    // A handler that has panicked leaves no state. If there is one, the panic came after it.
    let is_earlier = run.ends_with_panic && !last.items.iter().any(|item| matches!(item, Item::State(..)));
    text.line();
    let head =
        if is_earlier { format!("what {name} held before that handler") } else { format!("what {name} holds then") };
    text.line().push(Style::Dim, head);
    let fields = in_lines(&held.fields, width.saturating_sub(2));
    fields.into_iter().for_each(|line| _ = text.line().push(Style::Plain, format!("  {line}")));
    if !held.unchanged.is_empty() {
        let unchanged = format!("as at its start: {}", held.unchanged.join("; "));
        let lines = wrap(&unchanged, width.saturating_sub(2), MAX_UNCHANGED_LINES);
        lines.into_iter().for_each(|line| _ = text.line().push(Style::Dim, format!("  {line}")));
    }
}

fn add_advice_on_debug(text: &mut Text, trace: &Trace, width: usize) {
    let without_debug = |change: &sim::inspect::Change| match change.what {
        Changed::Memory(Memory::NoDebug(path)) => Some(type_name(path)),
        _ => None,
    };
    let types: BTreeSet<_> = trace.inspection.changes.iter().filter_map(without_debug).collect();
    if !types.is_empty() {
        let advice =
            format!("With #[derive(Debug)] on {}, each step shows its changes.", list_in_words(&Vec::from_iter(types)));
        text.line();
        wrap(&advice, width, usize::MAX).into_iter().for_each(|line| _ = text.line().push(Style::Dim, line));
    }
}

struct Drawing<'a> {
    trace: &'a Trace,
    /// The lanes on which something happens.
    lanes: Vec<Lane>,
    /// The lanes that are down.
    down: BTreeSet<Lane>,
    spacing: usize,
    width: usize,
    text: Text,
}

impl<'a> Drawing<'a> {
    fn new(trace: &'a Trace, steps: &[Step], upkeep: usize, width: usize) -> Self {
        let others = |item: &Item| match item {
            Item::Arrival { from, .. } => from.clone(),
            Item::Request { from: client, .. } | Item::Answer { to: client, .. } => vec![*client],
            _ => Vec::new(),
        };
        let of_step = |step: &Step| step.items.iter().flat_map(others).chain(step.nodes.clone()).collect::<Vec<_>>();
        let lanes = Vec::from_iter(steps.iter().flat_map(of_step).collect::<BTreeSet<_>>());
        // A node that joins later is down until then.
        let joins = |lane: &Lane| {
            let first = trace.events.iter().find(|event| event.lane == *lane);
            first.is_some_and(|event| matches!(event.kind, Kind::Life { state: Life::Up, .. }))
        };
        let down = lanes.iter().copied().filter(joins).collect();
        let mut drawing = Drawing { trace, lanes, down, spacing: MIN_SPACING, width, text: Text::default() };
        let inner = drawing.lanes.iter().rev().skip(1).map(|lane| text_width(drawing.name(*lane)) + 1);
        drawing.spacing = inner.max().unwrap_or(0).max(MIN_SPACING);
        drawing.width = width.max(drawing.words_x() + MIN_WORDS_WIDTH);
        let mut head = Canvas::new(drawing.width);
        head.write(0, NUMBER_TITLE, Style::Dim);
        drawing.lanes.iter().for_each(|lane| head.write(drawing.x(*lane), drawing.name(*lane), Style::Strong));
        let title = match upkeep as u64 {
            0 => TITLE.to_owned(),
            more => format!("{NEEDED}; the log's upkeep takes {}", plural(more, "more step")),
        };
        drawing.text.line().push(Style::Dim, title);
        drawing.text.lines.push(head.finish());
        drawing
    }

    fn name(&self, lane: Lane) -> &'a str {
        short_name(&self.trace.lanes[usize::from(lane.0)])
    }

    /// The whole names of these lanes, with their roles.
    fn names(&self, lanes: &[Lane]) -> String {
        let sorted: BTreeSet<Lane> = lanes.iter().copied().collect();
        sorted.iter().map(|lane| self.trace.lanes[usize::from(lane.0)].as_str()).collect::<Vec<_>>().join(", ")
    }

    fn x(&self, lane: Lane) -> usize {
        LEFT + self.spacing * self.lanes.binary_search(&lane).expect("a lane that is used is drawn")
    }

    fn words_x(&self) -> usize {
        LEFT + self.spacing * self.lanes.len().saturating_sub(1) + 3
    }

    fn lifelines(&self) -> Canvas {
        let mut canvas = Canvas::new(self.width);
        let up = self.lanes.iter().filter(|lane| !self.down.contains(lane));
        up.for_each(|lane| canvas.put(self.x(*lane), '│', Style::Dim));
        canvas
    }

    fn step(&mut self, number: usize, step: &Step) {
        for (index, item) in step.items.iter().enumerate() {
            let is_marked = step.marked == Some(index);
            let style = if is_marked { Style::Bad } else { style_of(item) };
            let mut first = self.marks(step, item, style);
            if index == 0 {
                first.write(0, &format!("{number:>0$}", NUMBER_TITLE.len()), Style::Dim);
            }
            let mut clauses = self.clauses(number, step, item, index == 0);
            if let Some(last) = clauses.last_mut().filter(|_| is_marked && !matches!(item, Item::Timers(_))) {
                last.push_str(&format!(", at {} ms", thousands(step.at_us / 1_000)));
            }
            self.write(first, (&clauses, if is_marked { " ◀" } else { "" }), usize::from(index > 0) * 2, style);
        }
    }

    /// The first line of an item without its words.
    fn marks(&mut self, step: &Step, item: &Item, style: Style) -> Canvas {
        if let Item::Life(state, _) = item {
            self.down.retain(|lane| !step.nodes.contains(lane));
            self.down.extend(step.nodes.iter().filter(|_| *state == Life::Down));
        }
        let mut canvas = self.lifelines();
        let pairs = |from: &[Lane], to: &[Lane]| -> Vec<(Lane, Lane)> {
            from.iter().flat_map(|from| to.iter().map(|to| (*from, *to))).collect()
        };
        let mut mark = |symbol| step.nodes.iter().for_each(|lane| canvas.put(self.x(*lane), symbol, style));
        match item {
            Item::Arrival { from, .. } => self.arrows(&mut canvas, &pairs(from, &step.nodes), style),
            Item::Request { from, .. } => self.arrows(&mut canvas, &pairs(&[*from], &step.nodes), style),
            Item::Answer { to, .. } => self.arrows(&mut canvas, &pairs(&step.nodes, &[*to]), style),
            Item::OwnMessage(_) => mark('↻'),
            Item::Timers(_) | Item::Note(..) => mark('●'),
            Item::Life(Life::Down, _) => mark('╳'),
            Item::Life(..) => mark('▲'),
            Item::State(..) | Item::Disk(_) | Item::Sends(_) => {}
        }
        canvas
    }

    fn arrows(&self, canvas: &mut Canvas, arrows: &[(Lane, Lane)], style: Style) {
        let is_lifeline = |x: usize| self.lanes.iter().any(|lane| self.x(*lane) == x && !self.down.contains(lane));
        let ends: Vec<(usize, usize)> = arrows.iter().map(|(from, to)| (self.x(*from), self.x(*to))).collect();
        for x in ends.iter().flat_map(|(from, to)| from.min(to) + 1..*from.max(to)) {
            canvas.put(x, if is_lifeline(x) { '┼' } else { '─' }, style);
        }
        for (from, to) in &ends {
            let reaches = |x: usize| ends.iter().any(|(start, end)| (*start.min(end)..=*start.max(end)).contains(&x));
            let joint = match (reaches(from - 1), reaches(from + 1)) {
                (true, true) => '┼',
                (true, false) => '┤',
                (false, _) => '├',
            };
            canvas.put(*from, joint, style);
            canvas.put(if to > from { to - 1 } else { to + 1 }, if to > from { '▶' } else { '◀' }, style);
        }
    }

    /// The first item of a step names its nodes.
    fn clauses(&self, number: usize, step: &Step, item: &Item, is_first: bool) -> Vec<String> {
        let nodes = self.names(&step.nodes);
        let who = if is_first { format!("{nodes}: ") } else { String::new() };
        let words = match item {
            Item::Request { label, .. } => format!("{who}{label}"),
            Item::Arrival { from, label, sent_in, mishap } => {
                let gets = if step.nodes.len() > 1 { "get" } else { "gets" };
                let words = format!("{nodes} {gets} {label} from {}{}", self.names(from), origin(sent_in, number));
                let mishap = mishap.map(|mishap| match mishap {
                    Mishap::Duplicate => "a duplicate".to_owned(),
                    Mishap::Delay { in_flight_ms } => format!("delayed by {} ms", thousands(in_flight_ms)),
                });
                return [with_short_numbers(&words)].into_iter().chain(mishap).collect();
            }
            Item::OwnMessage(label) => format!("gets its own {label}"),
            Item::Timers(labels) => format!("{who}{}, at {} ms", counted(labels), thousands(step.at_us / 1_000)),
            Item::Sends(label) => format!("sends {label}"),
            Item::Answer { label: words, .. } | Item::Note(_, words) | Item::Life(_, words) => format!("{who}{words}"),
            Item::Disk(writes) => {
                let mut clauses = writes.clauses();
                clauses[0].insert_str(0, "disk: ");
                return clauses;
            }
            Item::State(before, after) => return changes("", before, after),
        };
        vec![with_short_numbers(&words)]
    }

    fn write(&mut self, first: Canvas, (clauses, mark): (&[String], &str), indent: usize, style: Style) {
        let x = self.words_x() + indent;
        let mut lines = in_lines(clauses, self.width.saturating_sub(x + text_width(mark)));
        if let Some(last) = lines.last_mut() {
            last.push_str(mark);
        }
        let mut first = Some(first);
        for line in lines {
            let mut canvas = first.take().unwrap_or_else(|| self.lifelines());
            canvas.write(x, &line, style);
            self.text.lines.push(canvas.finish());
        }
    }
}

/// The clauses in lines of this many columns. Only one that needs more than a line is broken.
fn in_lines(clauses: &[String], room: usize) -> Vec<String> {
    let mut lines: Vec<String> = Vec::new();
    for (index, clause) in clauses.iter().enumerate() {
        let end = if index + 1 < clauses.len() { ";" } else { "" };
        let clause = clause.replace(char::is_control, " ") + end;
        match lines.last_mut() {
            Some(line) if text_width(line) + 1 + text_width(&clause) <= room => *line = format!("{line} {clause}"),
            _ => lines.extend(wrap(&clause, room, MAX_LINES)),
        }
    }
    lines
}

/// Each label once, with how often it occurs.
fn counted(labels: &[String]) -> String {
    let firsts = labels.iter().enumerate().filter(|(index, label)| !labels[..*index].contains(label));
    let with_count = |(_, label): (_, &String)| match labels.iter().filter(|other| *other == label).count() {
        1 => label.clone(),
        times => format!("{label} ×{times}"),
    };
    list_in_words(&firsts.map(with_count).collect::<Vec<_>>())
}

/// Says where messages come from, unless that is the step before.
fn origin(sent_in: &[usize], number: usize) -> String {
    let numbers: Vec<String> = sent_in.iter().filter(|step| **step > 0).map(usize::to_string).collect();
    match (sent_in, &numbers[..]) {
        ([], _) => String::new(),
        (_, []) => ", sent at the start".to_owned(),
        ([step], _) if step + 1 == number => String::new(),
        (_, [step]) => format!(", sent in step {step}"),
        _ => format!(", sent in steps {}", list_in_words(&numbers)),
    }
}

fn style_of(item: &Item) -> Style {
    match item {
        Item::State(..) | Item::Disk(_) => Style::Dim,
        Item::Life(Life::Down | Life::Paused, _) | Item::Note(Tone::Fault, _) => Style::Fault,
        Item::Note(Tone::Good, _) => Style::Good,
        Item::Note(Tone::Bad, _) => Style::Bad,
        _ => Style::Plain,
    }
}
