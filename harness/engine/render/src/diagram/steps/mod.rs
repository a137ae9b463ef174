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
//! `rows.rs` finds the steps, and `disk.rs` sums up writes.

mod disk;
mod rows;
#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};

use report::{Style, Text};
use sim::{EventId, Kind, Lane, Life, Tone, Trace};

use self::rows::{Item, Mishap, Rows, Step};
use super::changes::{changes, with_short_numbers};
use super::draw;
use super::ending::States;
use super::lane_names::short_name;
use super::layout::text_width;
use crate::canvas::{Canvas, wrap};
use crate::explain::{list_in_words, plural, thousands};

/// The name of the lane that several clients share.
const CLIENTS: &str = "clients";

const NUMBER_TITLE: &str = "step";

/// The column of the first lifeline, and the least distance between two.
const LEFT: usize = NUMBER_TITLE.len() + 2;
const MIN_SPACING: usize = 3;

/// The words get at least this many columns, however many lanes there are.
const MIN_WORDS_WIDTH: usize = 24;

/// The most lines for one message or one change.
const MAX_LINES: usize = 5;

/// A run of steps, drawn.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct StepDiagram {
    /// The diagram.
    pub text: Text,
    /// A sentence that says that all steps are needed.
    pub title: String,
    /// The state of the node that has broken the promise.
    pub state: Text,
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
        let mut drawing = Drawing::new(self.trace, &steps, width);
        for (number, step) in (1..).zip(&steps) {
            drawing.step(number, step);
        }
        let needed = match steps.len() {
            0 => "the nodes have only just booted".to_owned(),
            1 => "one step is enough".to_owned(),
            count => format!("all {count} steps are needed"),
        };
        let title = match upkeep as u64 {
            _ if steps.is_empty() => needed,
            0 => format!("{needed}, and no other message arrives"),
            more => format!("{needed}; the log's upkeep takes {}", plural(more, "more step")),
        };
        StepDiagram { text: drawing.text, title, state: self.state(&steps, width), steps: steps.len() }
    }

    fn state(&self, steps: &[Step], width: usize) -> Text {
        let step_of = |event: EventId| steps.iter().position(|step| step.events.contains(&event));
        let accused = self.focus.and_then(step_of).and_then(|index| steps[index].nodes.last());
        let (Some(node), Some(last)) = (accused, self.trace.len().checked_sub(1)) else { return Text::default() };
        // An event of the log's upkeep is in no step.
        let moment = |event: EventId| match step_of(event) {
            Some(index) => format!("step {}", index + 1),
            None => format!("{} ms", thousands(self.trace.events[event.0 as usize].at_us / 1_000)),
        };
        let end_of_step = self.focus.and_then(step_of).and_then(|index| steps[index].events.last().copied());
        States { trace: self.trace, focus: end_of_step.unwrap_or(EventId(last)), width, moment: &moment }
            .of_the_accused(*node)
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

struct Drawing<'a> {
    trace: &'a Trace,
    /// The lanes on which something happens. The last one may stand for several clients.
    lanes: Vec<Lane>,
    has_many_clients: bool,
    /// The lanes that are down.
    down: BTreeSet<Lane>,
    /// The number of the step in which each node has last crashed.
    last_crashes: BTreeMap<Lane, usize>,
    spacing: usize,
    width: usize,
    text: Text,
}

impl<'a> Drawing<'a> {
    fn new(trace: &'a Trace, steps: &[Step], width: usize) -> Self {
        let others = |item: &Item| match item {
            Item::Arrival { from, .. } => from.clone(),
            Item::Request { from: client, .. } | Item::Answer { to: client, .. } => vec![*client],
            _ => Vec::new(),
        };
        let of_step = |step: &Step| step.items.iter().flat_map(others).chain(step.nodes.clone()).collect::<Vec<_>>();
        let mut lanes = Vec::from_iter(steps.iter().flat_map(of_step).collect::<BTreeSet<_>>());
        let nodes = lanes.partition_point(|lane| usize::from(lane.0) < trace.inspection.nodes);
        let has_many_clients = lanes.len() > nodes + 1;
        lanes.truncate(nodes + 1);
        // A node that joins later is down until then.
        let joins = |lane: &Lane| {
            let first = trace.events.iter().find(|event| event.lane == *lane);
            first.is_some_and(|event| matches!(event.kind, Kind::Life { state: Life::Up, .. }))
        };
        let down = lanes.iter().copied().filter(joins).collect();
        let mut drawing = Drawing {
            trace,
            lanes,
            has_many_clients,
            down,
            last_crashes: BTreeMap::new(),
            spacing: MIN_SPACING,
            width,
            text: Text::default(),
        };
        let inner = drawing.lanes.iter().rev().skip(1).map(|lane| text_width(drawing.name(*lane)) + 1);
        drawing.spacing = inner.max().unwrap_or(0).max(MIN_SPACING);
        drawing.width = width.max(drawing.words_x() + MIN_WORDS_WIDTH);
        let mut head = Canvas::new(drawing.width);
        head.write(0, NUMBER_TITLE, Style::Dim);
        drawing.lanes.iter().for_each(|lane| head.write(drawing.x(*lane), drawing.name(*lane), Style::Strong));
        if let Some(clients) = drawing.lanes.last().filter(|_| has_many_clients) {
            head.write(drawing.x(*clients), &format!("{CLIENTS:0$}", drawing.width), Style::Strong);
        }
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
        LEFT + self.spacing * self.lanes.binary_search(&lane).unwrap_or(self.lanes.len() - 1)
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
            if let Item::Life(Life::Down, _) = item {
                self.last_crashes.extend(step.nodes.iter().map(|node| (*node, number)));
            }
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
        draw::arrows(canvas, &ends, |x| if is_lifeline(x) { '┼' } else { '─' }, style);
    }

    /// The first item of a step names its nodes.
    fn clauses(&self, number: usize, step: &Step, item: &Item, is_first: bool) -> Vec<String> {
        let nodes = self.names(&step.nodes);
        let who = if is_first { format!("{nodes}: ") } else { String::new() };
        let words = match item {
            Item::Request { from, label } => format!("{who}{label}{}", self.client_unless_named("from", *from, label)),
            Item::Answer { to, label } => format!("{who}{label}{}", self.client_unless_named("to", *to, label)),
            Item::Arrival { label, sent_in, mishap, .. } => {
                let gets = if step.nodes.len() > 1 { "get" } else { "gets" };
                let words = format!("{nodes} {gets} {label}{}", origin(sent_in, number));
                let mishap = mishap.map(|mishap| match mishap {
                    Mishap::Duplicate => "a duplicate".to_owned(),
                    Mishap::Delay { in_flight_ms } => format!("delayed by {} ms", thousands(in_flight_ms)),
                });
                let is_older = |crash: &usize| sent_in.iter().any(|sent| sent < crash);
                let crash =
                    step.nodes.iter().find_map(|node| self.last_crashes.get(node)).filter(|crash| is_older(crash));
                let crash = crash.map(|crash| format!("that was before its crash in step {crash}"));
                return [with_short_numbers(&words)].into_iter().chain(crash).chain(mishap).collect();
            }
            Item::OwnMessage(label) => format!("gets its own {label}"),
            Item::Timers(labels) => format!("{who}{}, at {} ms", counted(labels), thousands(step.at_us / 1_000)),
            Item::Sends(label) => format!("sends {label}"),
            Item::Note(_, words) | Item::Life(_, words) => format!("{who}{words}"),
            Item::Disk(writes) => {
                let mut clauses = writes.clauses();
                clauses[0].insert_str(0, "disk: ");
                return clauses;
            }
            Item::State(before, after) => return changes("", before, after),
        };
        vec![with_short_numbers(&words)]
    }

    /// Names the client of a request or an answer, if neither its lane nor its label does.
    fn client_unless_named(&self, preposition: &str, client: Lane, label: &str) -> String {
        let name = self.name(client);
        if self.has_many_clients && !label.contains(name) { format!(" ({preposition} {name})") } else { String::new() }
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
