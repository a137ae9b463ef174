//! Lists the state of a node in a few lines: the fields of its `Debug` text, and its timers. A bug is often a change that
//! was left out, and no event shows that.
//!
//! Of a state without `Debug`, only the values on the disk are known.

use std::collections::BTreeSet;

use report::{Style, Text};
use sim::inspect::{Change, Changed, Memory};
use sim::running::HandlerKind;
use sim::{EventId, Lane, Trace};

use super::changes::{fitted, leaves, message};
use super::lane_names::short_name;
use super::layout::text_width;
use crate::canvas::wrap;
use crate::disks::{self, DiskTracker};
use crate::explain::{list_in_words, thousands, type_name};
use crate::steps::SteppedRun;
use crate::timers::{Timers, apply_to_timers};

/// How many lines a node should have, and how many it may have if it has many fields or many peers.
const LINES: usize = 3;
const MAX_LINES: usize = 40;

/// The most nodes whose states are listed.
const MAX_NODES: usize = 3;

/// More timers than this are only counted.
const MAX_TIMERS: usize = 3;

/// The lengths to which values are shortened, one after another, until a state fits its lines.
const VALUE_CHARS: [usize; 3] = [200, 80, 40];

/// The lines of a node have no room for more fields than this.
const MAX_FIELDS: usize = 60;

/// The state and the timers of one node at `focus`, in `width` columns. The text is empty if the run was not
/// [inspected](sim::inspect), or if the node runs no code of the learner.
pub fn node_state(trace: &Trace, focus: EventId, node: Lane, width: usize) -> Text {
    let own = |it: &&Change| Lane::from(it.node) == node && it.after <= Some(focus);
    let changes = Vec::from_iter(trace.inspection.changes.iter().filter(own));
    let Some(state) = State::of(trace, focus, node, &changes) else { return Text::default() };
    let head = format!("state of {}{}:", short_name(&trace.lanes[usize::from(node.0)]), state.when);
    let in_lines = |max_chars| {
        let field = |(name, value): &(String, String)| name.clone() + &fitted(value, max_chars, trace.inspection.nodes);
        hanging(&head, &[state.fields.iter().map(field).collect(), state.remarks.clone()].concat(), width)
    };
    let fitting = VALUE_CHARS.into_iter().map(in_lines).find(|all| all.len() <= LINES);
    let mut lines = fitting.unwrap_or_else(|| in_lines(VALUE_CHARS[VALUE_CHARS.len() - 1]));
    if lines.len() > MAX_LINES {
        lines.truncate(MAX_LINES - 1);
        lines.extend(hanging("  … the page shows the rest;", &state.remarks, width));
    }
    let mut text = Text::default();
    for line in &lines {
        match line.strip_prefix(&head) {
            Some(rest) => text.line().push(Style::Dim, &head).push(Style::Plain, rest),
            None => text.line().push(Style::Plain, line),
        };
    }
    text
}

/// The states of the first of these nodes after the step that has the focus. The very first comes last.
pub(super) fn states_of(run: &SteppedRun, focus: EventId, nodes: &[Lane], width: usize) -> Text {
    let step = run.index_of(focus).map(|index| &run.steps[index]);
    let is_of_its_instant =
        |event: &EventId| run.trace.events[event.0 as usize].at_us == run.trace.events[focus.0 as usize].at_us;
    let end = step.and_then(|step| step.events.iter().copied().filter(is_of_its_instant).max()).unwrap_or(focus);
    let nodes = nodes.iter().take(MAX_NODES).rev();
    Text { lines: nodes.flat_map(|node| node_state(run.trace, end, *node, width).lines).collect() }
}

/// What is said about a node.
#[derive(Default)]
struct State {
    when: &'static str,
    /// The text before each value, and the value, which may still be shortened.
    fields: Vec<(String, String)>,
    remarks: Vec<String>,
}

impl State {
    /// What is known of a node; `None` if it has no state of the learner's.
    fn of(trace: &Trace, focus: EventId, node: Lane, changes: &[&Change]) -> Option<State> {
        let only = |text: &str| State { remarks: vec![text.to_owned()], ..State::default() };
        let panicked = trace.inspection.panicked.filter(|handler| Lane::from(handler.node) == node);
        if panicked.is_some_and(|handler| handler.kind == HandlerKind::Boot) {
            return Some(State { fields: disk_values(changes), ..only("no memory, because boot has not returned") });
        }
        let is_the_learners = |it: &&Change| matches!(&it.what, Changed::Memory(memory) if !matches!(memory, Memory::Given | Memory::Unrecorded));
        changes.iter().copied().find(is_the_learners)?;
        let last = changes.iter().rfind(|it| matches!(it.what, Changed::Memory(_) | Changed::Crashed { .. }))?;
        let when = if panicked.is_some() { " before this handler" } else { "" };
        let mut state = State { when, ..only(&timers(trace, focus, changes)) };
        match &last.what {
            Changed::Memory(memory @ (Memory::Whole(text) | Memory::Cut(text))) => {
                let field = |(path, value): (String, &str)| {
                    (if path.is_empty() { path } else { path + ": " }, value.to_owned())
                };
                state.fields = leaves("", text).into_iter().take(MAX_FIELDS).map(field).collect();
                let is_cut = matches!(memory, Memory::Cut(_));
                state.remarks.extend(is_cut.then(|| "the rest of the state is too large to show".to_owned()));
            }
            Changed::Memory(Memory::NoDebug(path)) => {
                state.fields = disk_values(changes);
                state.remarks.push(format!("#[derive(Debug)] on {} would show its memory", type_name(path)));
            }
            Changed::Memory(Memory::Failed) => state.remarks.insert(0, "unknown, because its Debug panics".to_owned()),
            Changed::Memory(Memory::Given | Memory::Unrecorded) => {}
            _ => return Some(only("down")),
        }
        Some(state)
    }
}

/// The clause about the timers that are set, the next one first.
fn timers(trace: &Trace, focus: EventId, changes: &[&Change]) -> String {
    let now_us = trace.events[focus.0 as usize].at_us;
    let mut running = Timers::new();
    changes.iter().for_each(|change| _ = apply_to_timers(&mut running, &change.what));
    let by_time: BTreeSet<_> = running.into_values().collect();
    let describe = |(due_us, words): (u64, &str)| match due_us.checked_sub(now_us) {
        Some(left_us) => format!("{} fires in {} ms", message(words, 0), thousands(left_us / 1_000)),
        None => format!("{} is overdue", message(words, 0)),
    };
    let all = Vec::from_iter(by_time.into_iter().map(describe));
    match all.len() {
        0 => "no timer is set".to_owned(),
        1..=MAX_TIMERS => format!("timer {}", list_in_words(&all)),
        count => format!("{count} timers are set, and {}", all[0]),
    }
}

/// The clauses after a head, with indented further lines. A clause is broken only if it needs more than a line.
fn hanging(head: &str, clauses: &[String], width: usize) -> Vec<String> {
    let room = width.saturating_sub(2).max(1);
    let mut lines = vec![head.to_owned()];
    for (index, clause) in clauses.iter().enumerate() {
        let clause = clause.replace(char::is_control, " ") + if index + 1 < clauses.len() { ";" } else { "" };
        let last = lines.last_mut().expect("the head is a line");
        if text_width(last) + 1 + text_width(&clause) <= width {
            *last = format!("{last} {clause}");
            continue;
        }
        lines.extend(wrap(&clause, room, usize::MAX).into_iter().map(|piece| format!("  {piece}")));
    }
    lines
}

fn disk_values(changes: &[&Change]) -> Vec<(String, String)> {
    let mut tracker = DiskTracker::default();
    changes.iter().for_each(|change| _ = tracker.apply(&change.what));
    let field = |(name, bytes)| (format!("on its disk, {name} = "), disks::value_text(bytes).to_owned());
    tracker.disk.durable().named_values().take(MAX_FIELDS).map(field).collect()
}
