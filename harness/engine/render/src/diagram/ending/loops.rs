//! Finds the loops in which a cluster goes round until a deadline, and shows the last turn of each with its changes.
//!
//! A *turn* is a handler together with those that its messages call, and theirs, up to where a step of the turn occurs
//! again. Two turns are alike if they have the same kinds of messages, whatever their numbers and their nodes are.

use std::collections::{BTreeMap, BTreeSet};

use report::{Style, Text};
use sim::{EventId, Lane, Trace};

use super::handled::{self, Handled, Sent, Trigger, label, name};
use crate::canvas::wrap;
use crate::diagram::claims::Claim;
use crate::diagram::log_upkeep;
use crate::diagram::numbers::shape;
use crate::diagram::time_span::TimeSpan;
use crate::diagram::turns::{Loop, TurnStep};
use crate::explain::{alternatives_in_words, list_in_words, thousands};

/// The most loops that are shown, and the most rows of one.
const MAX_LOOPS: usize = 2;
const MAX_ROWS: usize = 6;

/// More nodes than this are only counted.
const MAX_NAMED_NODES: usize = 5;

/// A form of a loop is rare if another has more than this many times as many turns.
const RARE_FACTOR: usize = 4;

/// Something has to happen at this many instants to count as repeating.
const MIN_REPETITIONS: usize = 4;

/// A pause that is more than this many times as long as all later ones ends a series. Random timeouts stay below it.
const PAUSE_FACTOR: u64 = 4;

/// A step without its numbers: its node, the sender of its message, and the shape of its message or timer.
type Kind = (Lane, Option<Lane>, String);

/// Turns that are alike, and go on until the deadline. A turn is a list of indices of handlers.
struct Series {
    turns: Vec<Vec<usize>>,
    /// The messages and timers of a turn, without the nodes.
    shapes: BTreeSet<String>,
    has_changes: bool,
}

impl Series {
    fn last_turn(&self) -> &[usize] {
        self.turns.last().expect("a series has turns")
    }
}

/// The last turn of each loop that lasts until `focus`, in `width` columns, with a blank line before each. The text is
/// empty if there is none, or if the run was not [inspected](sim::inspect). A diagram has these loops among its rows.
pub fn loops(trace: &Trace, focus: EventId, width: usize) -> Text {
    let mut text = Text::default();
    for found in find_loops(trace, focus) {
        text.line();
        wrap(&found.heading, width, usize::MAX).into_iter().for_each(|line| _ = text.line().push(Style::Dim, line));
        let lines = found.last_turn.iter().flat_map(|step| wrap(&step.text, width.saturating_sub(2), usize::MAX));
        lines.for_each(|line| _ = text.line().push(Style::Plain, format!("  {line}")));
    }
    text
}

/// The loops that say most about why the deadline at `focus` was missed.
pub(in crate::diagram) fn find_loops(trace: &Trace, focus: EventId) -> Vec<Loop> {
    let Some(end) = trace.events.get(focus.0 as usize).filter(|_| trace.is_inspected()) else { return Vec::new() };
    let all = handled::before(trace, focus);
    let mut found = find(&all, &log_upkeep::events(trace), end.at_us);
    // A node that nobody hears repeats itself because of a fault, so any other loop says more.
    let is_unheard = |step: &Handled| step.outputs.is_empty() && step.sent.iter().all(|it| it.why_lost.is_some());
    if found.iter().any(|it| it.last_turn().len() > 1) {
        found.retain(|it| !is_unheard(&all[it.last_turn()[0]]));
    }
    found.sort_by_key(|it| std::cmp::Reverse((it.has_changes, it.turns.len())));
    let mut loops = Vec::new();
    while loops.len() < MAX_LOOPS && !found.is_empty() {
        let shown = found.remove(0);
        // A rare form of a loop differs by a message that is lost or late.
        let is_related = |it: &Series| it.shapes.is_subset(&shown.shapes) || it.shapes.is_superset(&shown.shapes);
        found.retain(|it| !is_related(it) || it.turns.len() * RARE_FACTOR >= shown.turns.len());
        loops.push(describe(trace, &all, &shown));
    }
    loops
}

fn describe(trace: &Trace, all: &[Handled], series: &Series) -> Loop {
    let first_us = all[series.turns[0][0]].at_us;
    let turns = Vec::from_iter(series.turns.iter().filter(|turn| all[turn[0]].at_us > first_us));
    let firsts = Vec::from_iter(turns.iter().map(|turn| &all[turn[0]]));
    let during_us = TimeSpan { start: firsts[0].at_us, end: firsts[firsts.len() - 1].at_us };
    let starters = BTreeSet::from_iter(firsts.iter().map(|step| step.node));
    let names = Vec::from_iter(starters.iter().map(|node| name(trace, *node)));
    let from = match names.len() {
        ..=1 => String::new(),
        2..=MAX_NAMED_NODES => format!(", begun by {}", alternatives_in_words(&names)),
        count => format!(", begun by any of {count} nodes"),
    };
    let max_gap_us = during_us.end - during_us.start;
    let claim = |lane: Lane| Claim::Repeats { lane, during_us: during_us.start..=during_us.end, max_gap_us };
    Loop {
        heading: format!("this loop runs {} times{from}; the last time:", thousands(turns.len() as u64)),
        during_us,
        last_turn: turn_steps(trace, all, series.last_turn()),
        events: turns.iter().copied().flatten().flat_map(|index| &all[*index].events).copied().collect(),
        claims: starters.into_iter().map(claim).collect(),
    }
}

fn kind_of(step: &Handled) -> Kind {
    match step.trigger {
        Trigger::Message { from, label } => (step.node, Some(from), shape(label)),
        // Different requests are the work of the clients. Only a request that is retried is part of a loop.
        Trigger::Own(text) if step.is_request => (step.node, None, text.to_owned()),
        Trigger::Own(text) => (step.node, None, shape(text)),
    }
}

/// The loops in which something is sent or output. The upkeep of a given log is no part of any.
fn find(all: &[Handled], upkeep: &BTreeSet<EventId>, end_us: u64) -> Vec<Series> {
    let latency_us = usual_latency_us(all);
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
        // The end of the run cuts the last turns short, so that they look like a loop of their own.
        let is_cut_short = |index: &usize| {
            let is_in_flight = |sent: &Sent| sent.handled_by.is_none() && sent.why_lost.is_none();
            all[*index].at_us + 2 * latency_us >= end_us && all[*index].sent.iter().any(is_in_flight)
        };
        if !turn.iter().any(is_cut_short) {
            alike.entry(seen.into_iter().map(|(_, _, shape)| &**shape).collect()).or_default().push(turn);
        }
    }
    let as_series = |(shapes, mut turns): (BTreeSet<&str>, Vec<Vec<usize>>)| {
        let times_us: Vec<u64> = turns.iter().map(|turn| all[turn[0]].at_us).collect();
        let since_us = start_of_series(&times_us, end_us, 2 * latency_us)?;
        turns.retain(|turn| all[turn[0]].at_us >= since_us);
        let has_changes = turns.last()?.iter().any(|index| all[*index].change.is_some());
        Some(Series { turns, shapes: shapes.into_iter().map(str::to_owned).collect(), has_changes })
    };
    alike.into_iter().filter_map(as_series).collect()
}

/// The median time that a message to another node is in flight.
fn usual_latency_us(all: &[Handled]) -> u64 {
    let mut times_us = Vec::from_iter(all.iter().map(|step| step.at_us - step.sent_us).filter(|time_us| *time_us > 0));
    times_us.sort_unstable();
    times_us.get(times_us.len() / 2).copied().unwrap_or(0)
}

/// When the series among these sorted times begins that lasts until `end_us`, if there is one. Times of one instant
/// count once, and no gap counts as shorter than `min_gap_us`, because turns may overlap.
pub(super) fn start_of_series(times_us: &[u64], end_us: u64, min_gap_us: u64) -> Option<u64> {
    let mut times_us = times_us.to_vec();
    times_us.dedup();
    let mut length = 1;
    let mut longest_us = min_gap_us;
    for gap_us in times_us.windows(2).rev().map(|pair| pair[1] - pair[0]) {
        if length >= MIN_REPETITIONS && gap_us > PAUSE_FACTOR * longest_us {
            break;
        }
        length += 1;
        longest_us = longest_us.max(gap_us);
    }
    // A deadline is a whole millisecond, and the last events of a run may lie later within it.
    let lasts = end_us.saturating_sub(*times_us.last()?) <= PAUSE_FACTOR * longest_us;
    (lasts && length >= MIN_REPETITIONS).then(|| times_us[times_us.len() - length])
}

fn turn_steps(trace: &Trace, all: &[Handled], turn: &[usize]) -> Vec<TurnStep> {
    // Until they are merged, steps have only their cause as their text.
    let mut steps: Vec<(TurnStep, String)> = Vec::new();
    let mut in_order = turn.to_vec();
    in_order.sort_unstable();
    for step in in_order.iter().map(|index| &all[*index]) {
        let (senders, text) = match step.trigger {
            Trigger::Message { from, label: message } => (vec![from], label(message)),
            Trigger::Own(words) => (Vec::new(), label(words)),
        };
        let at_us = TimeSpan { start: step.sent_us, end: step.at_us };
        let new = TurnStep { at_us, nodes: vec![step.node], senders, text };
        let effects = effects(trace, step, turn).join("; ");
        let is_to_itself = |step: &TurnStep| step.senders == step.nodes;
        let is_like = |(other, its_effects): &&mut (TurnStep, String)| {
            let shares_an_end = other.senders == new.senders || other.nodes == new.nodes;
            (&other.text, its_effects) == (&new.text, &effects)
                && shares_an_end
                && !is_to_itself(other)
                && !is_to_itself(&new)
        };
        match steps.iter_mut().find(is_like) {
            Some((same, _)) => {
                same.at_us = same.at_us.union(at_us);
                if same.senders == new.senders {
                    same.nodes.extend(new.nodes)
                } else {
                    same.senders.extend(new.senders)
                }
            }
            None => steps.push((new, effects)),
        }
    }
    let is_longer = steps.len() > MAX_ROWS;
    let with_effects = |(index, (step, effects)): (usize, (TurnStep, String))| {
        let nodes = Vec::from_iter(step.nodes.iter().map(|node| name(trace, *node))).join(", ");
        let who =
            if step.senders.is_empty() || step.senders == step.nodes { String::new() } else { format!("{nodes}: ") };
        let effects = if effects.is_empty() { effects } else { format!("; {who}{effects}") };
        let rest = if is_longer && index + 1 == MAX_ROWS { "; … the replay shows the rest" } else { "" };
        TurnStep { text: format!("{}{effects}{rest}", step.text), ..step }
    };
    steps.into_iter().take(MAX_ROWS).enumerate().map(with_effects).collect()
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
