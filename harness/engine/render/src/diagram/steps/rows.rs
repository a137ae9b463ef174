//! Turns the events of a short run into numbered steps. Steps that say the same share a number.

use std::collections::{BTreeMap, BTreeSet};

use sim::inspect::{Change, Changed, Memory};
use sim::trace::Event;
use sim::{EventId, Kind, Lane, Life, MessageId, Tone, Trace};

use super::Steps;
use super::disk::Writes;
use crate::diagram::changes::changes;
use crate::diagram::log_upkeep;
use crate::diagram::values::without_inner_names;
use crate::disks::DiskTracker;

/// One thing that a step shows.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Item {
    /// A client asks.
    Request {
        from: Lane,
        label: String,
    },
    /// A message arrives from each of these lanes.
    Arrival {
        from: Vec<Lane>,
        label: String,
        /// The numbers of the steps that have sent it, as far as they are shown; 0 for a first boot.
        sent_in: Vec<usize>,
        mishap: Option<Mishap>,
    },
    /// The node answers a client.
    Answer {
        to: Lane,
        label: String,
    },
    /// The node gets a message from itself.
    OwnMessage(String),
    /// These timers fire, one after another.
    Timers(Vec<String>),
    Note(Tone, String),
    Life(Life, String),
    /// The node's state changes from one `Debug` text to another.
    State(String, String),
    Disk(Writes),
    /// The node sends this, in a handler that a crash interrupts.
    Sends(String),
}

/// What the network has done to a message that arrives.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Mishap {
    Duplicate,
    Delay { in_flight_ms: u64 },
}

/// The steps of a run.
pub(super) struct Rows {
    pub steps: Vec<Step>,
    /// How many more calls it has, which only keep the course's own log going.
    pub upkeep: usize,
}

/// What happens at one node, or alike at several.
#[derive(Clone, Debug, Default)]
pub(super) struct Step {
    pub nodes: Vec<Lane>,
    pub at_us: u64,
    pub items: Vec<Item>,
    /// The index of the item that shows the violation.
    pub marked: Option<usize>,
    /// The events of the step.
    pub events: Vec<EventId>,
    /// Whether a later step gets one of its messages.
    is_heard: bool,
    /// The labels of the messages that it sends to other nodes.
    sends: Vec<String>,
}

/// What is known of a node after the steps so far.
#[derive(Default)]
struct Node {
    state: Option<String>,
    disk: DiskTracker,
}

/// Reads the calls of a run one after another.
struct Reader<'a> {
    trace: &'a Trace,
    run: &'a Steps<'a>,
    steps: Vec<Step>,
    nodes: BTreeMap<Lane, Node>,
    /// For each message: its sender, its label, and the event that sent it.
    sent: BTreeMap<MessageId, (Lane, &'a str, EventId)>,
    arrived: BTreeSet<MessageId>,
    /// The messages that arrive at some time.
    needed: BTreeSet<MessageId>,
}

/// The steps of a run. What comes before its first call is the first boots.
pub(super) fn of(run: &Steps) -> Rows {
    let Steps { trace, starts, focus, .. } = *run;
    let arrival = |event: &Event| if let Kind::Receive { message } = event.kind { Some(message) } else { None };
    let needed = trace.events.iter().filter_map(arrival).collect();
    let mut reader = Reader {
        trace,
        run,
        steps: Vec::new(),
        nodes: BTreeMap::new(),
        sent: BTreeMap::new(),
        arrived: BTreeSet::new(),
        needed,
    };
    let first = starts.first().map_or(trace.len(), |start| start.0);
    reader.read_changes(None, &mut Vec::new());
    reader.read(0..first);
    let ends = starts.iter().skip(1).map(|start| start.0).chain([trace.len()]);
    let left_out = focus.map_or_else(BTreeSet::new, |focus| log_upkeep::left_out(trace, focus, &[focus].into()));
    let mut upkeep = 0;
    for (start, end) in starts.iter().zip(ends) {
        let step = reader.read(start.0..end);
        let shows_nothing_else = matches!(step.items[..], [Item::Timers(_) | Item::Arrival { mishap: None, .. }]);
        match (left_out.contains(start) || trace.log_marks.timers.contains(start)) && shows_nothing_else {
            true => upkeep += 1,
            false => reader.add(step),
        }
    }
    Rows { steps: reader.steps, upkeep }
}

impl Reader<'_> {
    fn is_node(&self, lane: Lane) -> bool {
        usize::from(lane.0) < self.trace.inspection.nodes
    }

    fn read(&mut self, events: std::ops::Range<u32>) -> Step {
        let mut step = Step::default();
        let is_crash = |event: &Event| matches!(event.kind, Kind::Life { state: Life::Down, .. });
        let first = events.start as usize;
        let is_interrupted = self.trace.events[first..events.end as usize].iter().skip(1).any(is_crash);
        for id in events.map(EventId) {
            let event = &self.trace.events[id.0 as usize];
            if step.nodes.is_empty() && self.is_node(event.lane) {
                step.nodes.push(event.lane);
            }
            step.at_us = event.at_us;
            step.events.push(id);
            if let Kind::Send { message, to, label } = &event.kind {
                self.sent.insert(*message, (event.lane, label, id));
                let is_between_nodes = *to != event.lane && self.is_node(*to) && self.is_node(event.lane);
                step.sends.extend(is_between_nodes.then(|| label.clone()));
                let is_heard = is_between_nodes && self.needed.contains(message);
                step.is_heard |= is_heard;
                // Whether it leaves before a write or after it matters only to a crash between the two.
                step.items.extend((is_heard && is_interrupted).then(|| Item::Sends(without_inner_names(label))));
            }
            step.items.extend(self.item(id, event).map(|item| match item {
                Item::Life(Life::Down, text) if is_interrupted => {
                    Item::Life(Life::Down, format!("in the middle of this handler, it {text}"))
                }
                item => item,
            }));
            if self.run.focus == Some(id) {
                step.marked = step.items.iter().rposition(|item| !matches!(item, Item::State(..) | Item::Disk(_)));
            }
            self.read_changes(Some(id), &mut step.items);
        }
        let crashes =
            self.trace.events[first..].iter().any(|event| is_crash(event) && step.nodes.contains(&event.lane));
        if !self.run.shows_all_writes && !crashes && step.items.iter().any(|item| matches!(item, Item::State(..))) {
            let is_shown = |item: &Item| !matches!(item, Item::Disk(_));
            step.marked = step.marked.map(|index| step.items[..index].iter().filter(|item| is_shown(item)).count());
            step.items.retain(is_shown);
        }
        step
    }

    /// The number of the step that has this event, from 1; 0 for a first boot, and `None` if the step is left out.
    fn number_of(&self, event: EventId) -> Option<usize> {
        let is_of_a_first_boot = self.run.starts.first().is_none_or(|first| event < *first);
        let position = self.steps.iter().position(|step| step.events.contains(&event));
        position.map(|index| index + 1).or(is_of_a_first_boot.then_some(0))
    }

    fn item(&mut self, id: EventId, event: &Event) -> Option<Item> {
        Some(match &event.kind {
            Kind::Send { to, label, .. } if !self.is_node(*to) => Item::Answer { to: *to, label: label.clone() },
            Kind::Receive { message } if self.is_node(event.lane) => {
                let (from, label, sending) = self.sent[message];
                if from == event.lane {
                    return Some(Item::OwnMessage(without_inner_names(label)));
                }
                let label = fitted_label(label);
                if !self.is_node(from) {
                    return Some(Item::Request { from, label });
                }
                let in_flight_us = event.at_us - self.trace.events[sending.0 as usize].at_us;
                let delay = Mishap::Delay { in_flight_ms: in_flight_us / 1_000 };
                let mishap = match self.arrived.insert(*message) {
                    true => Some(delay).filter(|_| in_flight_us > self.run.max_latency_us),
                    false => Some(Mishap::Duplicate),
                };
                Item::Arrival { from: vec![from], label, sent_in: Vec::from_iter(self.number_of(sending)), mishap }
            }
            Kind::Note { text, .. } if self.trace.timer_events.contains(&id) => Item::Timers(vec![text.clone()]),
            Kind::Note { text, tone } => Item::Note(*tone, text.clone()),
            Kind::Life { state, text } => Item::Life(*state, text.clone()),
            Kind::Send { .. } | Kind::Receive { .. } | Kind::Lost { .. } | Kind::World { .. } => return None,
        })
    }

    /// Adds what has changed in a node after an event.
    fn read_changes(&mut self, after: Option<EventId>, items: &mut Vec<Item>) {
        for Change { node, what, .. } in self.trace.inspection.changes.iter().filter(|change| change.after == after) {
            let node = self.nodes.entry(Lane::from(*node)).or_default();
            match what {
                Changed::Memory(Memory::Whole(text) | Memory::Cut(text)) => {
                    let before = node.state.replace(text.clone());
                    items
                        .extend(before.filter(|before| before != text).map(|before| Item::State(before, text.clone())));
                }
                Changed::Wrote(write) => last_writes(items).push(write, &node.disk),
                Changed::Synced if node.disk.disk.unsynced() > 0 => last_writes(items).sync(),
                _ => {}
            }
            node.disk.apply(what);
        }
    }

    fn add(&mut self, step: Step) {
        let merged = self.steps.last().and_then(|last| at_several_nodes(last, &step).or_else(|| again(last, &step)));
        match merged {
            Some(merged) => *self.steps.last_mut().expect("there is a step to merge with") = merged,
            None => self.steps.push(step),
        }
    }
}

/// A message with all names of its fields, unless it is long.
fn fitted_label(label: &str) -> String {
    const MAX_CHARS: usize = 100;
    if label.chars().count() <= MAX_CHARS { label.to_owned() } else { without_inner_names(label) }
}

/// The writes at the end of a step, to which more are added.
fn last_writes(items: &mut Vec<Item>) -> &mut Writes {
    if !matches!(items.last(), Some(Item::Disk(_))) {
        items.push(Item::Disk(Writes::default()));
    }
    let Some(Item::Disk(writes)) = items.last_mut() else { unreachable!("they were just added") };
    writes
}

/// Whether two items read the same.
fn is_alike(one: &Item, other: &Item) -> bool {
    match (one, other) {
        (Item::State(old, new), Item::State(other_old, other_new)) => {
            changes("", old, new) == changes("", other_old, other_new)
        }
        (Item::Disk(one), Item::Disk(other)) => one.clauses() == other.clauses(),
        _ => one == other,
    }
}

fn joined(first: &Step, next: &Step, nodes: Vec<Lane>, items: Vec<Item>, marked: Option<usize>) -> Step {
    let events = [&first.events[..], &next.events].concat();
    let is_heard = first.is_heard || next.is_heard;
    Step { nodes, at_us: next.at_us, items, marked, events, is_heard, sends: next.sends.clone() }
}

/// One step for the same message at several nodes, if it does the same there and gets the same answer.
fn at_several_nodes(first: &Step, next: &Step) -> Option<Step> {
    let is_a_message = matches!(first.items.first()?, Item::Arrival { sent_in, .. } if sent_in.len() <= 1);
    let is_the_same = first.sends == next.sends
        && first.items.len() == next.items.len()
        && first.items.iter().zip(&next.items).all(|(a, b)| is_alike(a, b));
    let nodes = [&first.nodes[..], &next.nodes].concat();
    (is_a_message && is_the_same && next.marked.is_none() && !first.nodes.contains(next.nodes.first()?))
        .then(|| joined(first, next, nodes, first.items.clone(), None))
}

/// One step for a timer that fires again, or for the same message from another node, if the first has only changed the
/// node's state.
fn again(first: &Step, next: &Step) -> Option<Step> {
    let (head, earlier) = match &first.items[..] {
        _ if first.nodes != next.nodes || first.is_heard => return None,
        [head] => (head, None),
        [head, Item::State(before, after)] => (head, Some((before, after))),
        _ => return None,
    };
    let (next_head, mut rest) = next.items.split_first()?;
    let head = match (head, next_head) {
        // Different timers share a step only if the first have changed nothing.
        (Item::Timers(labels), Item::Timers(more)) if earlier.is_none() || labels.iter().all(|it| *it == more[0]) => {
            Item::Timers([&labels[..], more].concat())
        }
        (
            Item::Arrival { from, label, sent_in, mishap: None },
            Item::Arrival { from: other, label: same, sent_in: also, mishap: None },
        ) if label == same && !from.contains(&other[0]) => {
            let sent_in = BTreeSet::from_iter(sent_in.iter().chain(also).copied()).into_iter().collect();
            Item::Arrival { from: [&from[..], other].concat(), label: label.clone(), sent_in, mishap: None }
        }
        _ => return None,
    };
    let mut items = vec![head];
    match (earlier, rest) {
        (Some((before, _)), [Item::State(_, after), later @ ..]) => {
            items.push(Item::State(before.clone(), after.clone()));
            rest = later;
        }
        (earlier, _) => items.extend(earlier.map(|(before, after)| Item::State(before.clone(), after.clone()))),
    }
    items.extend_from_slice(rest);
    let marked = next.marked.map(|index| if index == 0 { 0 } else { index + items.len() - next.items.len() });
    Some(joined(first, next, first.nodes.clone(), items, marked))
}
