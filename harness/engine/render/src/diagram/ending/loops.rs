//! Finds the loops in which a cluster goes round until a deadline, and shows the last turn of each with its changes.
//!
//! A *turn* is a handler together with those that its messages call, and theirs, up to where a step of the turn occurs
//! again. Two turns are alike if they have the same kinds of messages, whatever their numbers and their nodes are.

use std::collections::{BTreeMap, BTreeSet};

use report::{Style, Text};
use sim::{EventId, Lane, Trace};

use super::handled::{self, Handled, Sent, Trigger, label, name};
use super::length_of_series;
use crate::canvas::wrap;
use crate::diagram::log_upkeep;
use crate::diagram::numbers::shape;
use crate::explain::{alternatives_in_words, list_in_words, thousands};

/// The most loops that are shown, the most rows of one, and the most lines of a row.
const MAX_LOOPS: usize = 2;
const MAX_ROWS: usize = 6;
const MAX_ROW_LINES: usize = 4;

/// More nodes than this are only counted.
const MAX_NAMED_NODES: usize = 5;

/// A form of a loop is rare if another has more than this many times as many turns.
const RARE_FACTOR: usize = 4;

/// A step without its numbers: its node, the sender of its message, and the shape of its message or timer.
type Kind = (Lane, Option<Lane>, String);

/// Turns that are alike, and go on until the deadline.
struct Loop {
    /// The indices of the handlers of the last turn.
    last_turn: Vec<usize>,
    turns: usize,
    since_us: u64,
    /// The nodes at which its turns begin.
    starters: BTreeSet<Lane>,
    /// The messages and timers of a turn, without the nodes.
    shapes: BTreeSet<String>,
    has_changes: bool,
}

/// The last turn of each loop that lasts until `focus`, in `width` columns, with a blank line before each. The text is
/// empty if there is none, or if the run was not [inspected](sim::inspect).
pub fn loops(trace: &Trace, focus: EventId, width: usize) -> Text {
    let mut text = Text::default();
    let Some(end) = trace.events.get(focus.0 as usize).filter(|_| trace.is_inspected()) else { return text };
    let all = handled::before(trace, focus);
    let mut found = find(&all, &log_upkeep::events(trace), end.at_us);
    // A node that nobody hears repeats itself because of a fault, so any other loop says more.
    let is_unheard = |step: &Handled| step.outputs.is_empty() && step.sent.iter().all(|it| it.why_lost.is_some());
    if found.iter().any(|it| it.last_turn.len() > 1) {
        found.retain(|it| !is_unheard(&all[it.last_turn[0]]));
    }
    found.sort_by_key(|it| std::cmp::Reverse((it.has_changes, it.turns)));
    for _ in 0..MAX_LOOPS {
        if found.is_empty() {
            break;
        }
        let shown = found.remove(0);
        // A rare form of a loop differs by a message that is lost or late.
        let is_related = |it: &Loop| it.shapes.is_subset(&shown.shapes) || it.shapes.is_superset(&shown.shapes);
        found.retain(|it| !is_related(it) || it.turns * RARE_FACTOR >= shown.turns);
        let starters = Vec::from_iter(shown.starters.iter().map(|node| name(trace, *node)));
        let from = match starters.len() {
            ..=1 => String::new(),
            2..=MAX_NAMED_NODES => format!(", begun by {}", alternatives_in_words(&starters)),
            count => format!(", begun by any of {count} nodes"),
        };
        let turns = thousands(shown.turns as u64);
        let since_ms = thousands(shown.since_us / 1_000);
        let head = format!("this happens {turns} times from {since_ms} ms on{from}; the last time");
        text.line();
        wrap(&head, width, usize::MAX).into_iter().for_each(|line| _ = text.line().push(Style::Dim, line));
        add_turn(&mut text, trace, &all, &shown.last_turn, width);
    }
    text
}

fn kind_of(step: &Handled) -> Kind {
    match step.trigger {
        Trigger::Message { from, label } => (step.node, Some(from), shape(label)),
        Trigger::Own(text) => (step.node, None, shape(text)),
    }
}

/// The loops in which something is sent or output. The upkeep of a given log is no part of any.
fn find(all: &[Handled], upkeep: &BTreeSet<EventId>, end_us: u64) -> Vec<Loop> {
    let kinds: Vec<Kind> = all.iter().map(kind_of).collect();
    let mut is_taken: Vec<bool> =
        all.iter().map(|step| upkeep.contains(&step.event) && step.change.is_none()).collect();
    let mut alike: BTreeMap<BTreeSet<&str>, Vec<Vec<usize>>> = BTreeMap::new();
    for first in 0..all.len() {
        if is_taken[first] || all[first].sent.is_empty() && all[first].outputs.is_empty() {
            continue;
        }
        let mut turn = vec![first];
        let mut seen = BTreeSet::from([&kinds[first]]);
        let mut next = 0;
        while let Some(step) = turn.get(next).map(|index| &all[*index]) {
            for called in step.sent.iter().filter_map(|sent| sent.handled_by) {
                if !is_taken[called] && seen.insert(&kinds[called]) {
                    is_taken[called] = true;
                    turn.push(called);
                }
            }
            next += 1;
        }
        alike.entry(seen.into_iter().map(|(_, _, shape)| &**shape).collect()).or_default().push(turn);
    }
    let as_loop = |(shapes, mut turns): (BTreeSet<&str>, Vec<Vec<usize>>)| {
        let times_us: Vec<u64> = turns.iter().map(|turn| all[turn[0]].at_us).collect();
        let count = Some(length_of_series(&times_us, end_us)).filter(|count| *count > 0)?;
        let starters = turns[turns.len() - count..].iter().map(|turn| all[turn[0]].node).collect();
        let last_turn = turns.pop()?;
        Some(Loop {
            has_changes: last_turn.iter().any(|index| all[*index].change.is_some()),
            last_turn,
            turns: count,
            since_us: times_us[times_us.len() - count],
            shapes: shapes.into_iter().map(str::to_owned).collect(),
            starters,
        })
    };
    alike.into_iter().filter_map(as_loop).collect()
}

/// Steps of a turn that read the same.
struct Row<'a> {
    nodes: Vec<&'a str>,
    senders: Vec<&'a str>,
    cause: String,
    effects: Vec<String>,
}

fn add_turn(text: &mut Text, trace: &Trace, all: &[Handled], turn: &[usize], width: usize) {
    let mut rows: Vec<Row> = Vec::new();
    for step in turn.iter().map(|index| &all[*index]) {
        let (senders, cause) = match step.trigger {
            Trigger::Message { from, label: message } => (vec![name(trace, from)], label(message)),
            Trigger::Own(words) => (Vec::new(), label(words)),
        };
        let row = Row { nodes: vec![name(trace, step.node)], senders, cause, effects: effects(trace, step, turn) };
        match rows.iter_mut().find(|it| (&it.cause, &it.effects) == (&row.cause, &row.effects)) {
            Some(same) if same.senders == row.senders => same.nodes.extend(row.nodes),
            Some(same) if same.nodes == row.nodes => same.senders.extend(row.senders),
            _ => rows.push(row),
        }
    }
    let mut add = |words: &str, style| {
        for (nth, line) in
            wrap(&words.replace(char::is_control, " "), width.saturating_sub(4), MAX_ROW_LINES).iter().enumerate()
        {
            text.line().push(style, format!("{}{line}", if nth == 0 { "  " } else { "    " }));
        }
    };
    for Row { nodes, senders, cause, effects } in rows.iter().take(MAX_ROWS) {
        let who = nodes.join(", ");
        let effects: String = effects.iter().map(|effect| format!("; {effect}")).collect();
        let gets = if nodes.len() > 1 { "get" } else { "gets" };
        match senders.is_empty() {
            true => add(&format!("{who}: {cause}{effects}"), Style::Plain),
            false => add(&format!("{who} {gets} {cause} from {}{effects}", senders.join(", ")), Style::Plain),
        }
    }
    if rows.len() > MAX_ROWS {
        add("… the replay shows the rest", Style::Dim);
    }
}

/// The changes and outputs of a step, and those of its messages that no other step of the turn shows.
fn effects(trace: &Trace, step: &Handled, turn: &[usize]) -> Vec<String> {
    let mut effects = step.changes();
    effects.extend(step.outputs.iter().map(|output| label(output)));
    let is_shown = |sent: &&Sent| sent.handled_by.is_some_and(|index| turn.contains(&index));
    let is_known = |sent: &&Sent| step.sent.iter().filter(is_shown).any(|shown| shown.label == sent.label);
    let others: Vec<&Sent> = step.sent.iter().filter(|sent| !is_known(sent)).collect();
    for same in others.chunk_by(|one, next| (one.label, one.why_lost) == (next.label, next.why_lost)) {
        let receivers = list_in_words(&Vec::from_iter(same.iter().map(|sent| name(trace, sent.to))));
        let fate = same[0].why_lost.map_or_else(String::new, |why| format!(" ({why})"));
        effects.push(format!("sends {} to {receivers}{fate}", label(same[0].label)));
    }
    if effects.is_empty() {
        effects.extend(step.has_state.then(|| "no change".to_owned()));
        effects.extend(step.sent.is_empty().then(|| "sends nothing".to_owned()));
    }
    effects
}
