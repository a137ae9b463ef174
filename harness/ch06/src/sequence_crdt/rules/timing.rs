//! The rules for a shared text that depend on time: when requests are answered, how soon the texts converge, and how
//! many bytes are sent. Every inserted character is unique within its run, so it serves as its own id.

use std::collections::BTreeMap;

use check::sequence::changed;
use explore::{Verdict, Violation};
use harness::NodeId;
use harness::processes::{self, Fact, Sends, TimedFact};
use render::explain::plural;
use sim::Lane;

use super::super::contract::{AGREED_MS, EDIT_BYTES, IDLE_BYTES};
use super::super::world::{Editing, quote};
use super::texts::are_equal;
use super::{AT_ONCE, CHEAP, TOGETHER};
use crate::replicas::promises::ONE_RESPONSE;

type History = processes::History<Editing>;

const AGREED_US: u64 = AGREED_MS * 1_000;

/// Every request is answered at the instant at which it is made, unless a crash comes first.
pub fn answers_at_once(history: &History) -> Verdict {
    for (index, asked, request) in history.requests() {
        if history.end_of(index, |done| done.0 == request.number).is_none_or(|end| end.at_us > asked.at_us) {
            let happened = format!("{} did not respond to request `{request}` at once", asked.node);
            return Err(Violation::of(AT_ONCE, happened, ONE_RESPONSE, "no response")
                .about([asked.node])
                .at(asked.event));
        }
    }
    Ok(())
}

/// The text that a node had shown last by this time, in microseconds.
pub fn text_at(history: &History, node: NodeId, at_us: u64) -> Vec<char> {
    let facts = history.facts.partition_point(|observed| observed.at_us <= at_us);
    history.view(node, facts).map(|text| text.characters()).unwrap_or_default()
}

/// When a character appeared in the text of a node, and when it disappeared.
struct Presence<'a> {
    appeared: &'a TimedFact<Editing>,
    disappeared: Option<&'a TimedFact<Editing>>,
}

/// For each character, its presence at each node that has shown it.
fn presences(history: &History) -> BTreeMap<char, BTreeMap<NodeId, Presence<'_>>> {
    let mut presences: BTreeMap<char, BTreeMap<NodeId, Presence<'_>>> = BTreeMap::new();
    let mut texts = vec![Vec::new(); history.run.nodes];
    for observed in &history.facts {
        let Fact::Shows(text) = &observed.fact else { continue };
        let before = std::mem::replace(&mut texts[observed.node.index()], text.characters());
        let (old, new) = changed(&before, &texts[observed.node.index()]);
        for character in new {
            presences
                .entry(*character)
                .or_default()
                .entry(observed.node)
                .or_insert(Presence { appeared: observed, disappeared: None });
        }
        for character in old.iter().filter(|character| !new.contains(character)) {
            presences
                .entry(*character)
                .or_default()
                .entry(observed.node)
                .and_modify(|presence| presence.disappeared = Some(observed));
        }
    }
    presences
}

/// Every character appears and disappears everywhere in time, and all texts are equal in the end.
pub fn converge_in_time(history: &History) -> Verdict {
    let up: Vec<NodeId> = history.nodes().filter(|node| history.up[node.index()]).collect();
    for (character, presences) in presences(history) {
        spreads_in_time(history, &up, character, &presences)?;
    }
    let end_us =
        history.requests().last().map_or(0, |(_, asked, _)| asked.at_us).max(history.run.heal_ms * 1_000) + AGREED_US;
    let texts: Vec<_> = up.iter().map(|node| (*node, text_at(history, *node, end_us))).collect();
    are_equal(&texts).map_err(|violation| {
        let other = texts.iter().find(|(_, text)| *text != texts[0].1).map(|(node, _)| *node);
        let mut shown = history.facts.iter().filter(|it| matches!(it.fact, Fact::Shows(_)) && it.at_us <= end_us);
        let last_text = shown.rfind(|it| Some(it.node) == other).map(|it| it.event);
        let violation = last_text.into_iter().fold(violation, Violation::because);
        violation.with_remark_at_ms(end_us / 1_000, Lane::from(up[0]), "the texts differ")
    })
}

/// The insertion of a character, and its deletion if there is one, reach all nodes that are `up` within the deadline.
fn spreads_in_time(
    history: &History,
    up: &[NodeId],
    character: char,
    presences: &BTreeMap<NodeId, Presence<'_>>,
) -> Verdict {
    let due_us = |observed: &TimedFact<Editing>| observed.at_us.max(history.run.heal_ms * 1_000) + AGREED_US;
    // An edit must spread only if its node is up at the end, because the contract lets a node that stays down take its
    // edits with it. A deadline beyond the end of the run can't be judged.
    let must_spread = |observed: &&TimedFact<Editing>| {
        history.up[observed.node.index()] && due_us(observed) < history.run.end_ms * 1_000
    };
    let deletions = || presences.values().filter_map(|presence| presence.disappeared);

    let first_insertion =
        presences.values().map(|presence| presence.appeared).filter(must_spread).min_by_key(|observed| observed.at_us);
    // A character that is deleted before its deadline need not appear everywhere.
    if let Some(insertion) = first_insertion.filter(|it| deletions().all(|deletion| deletion.at_us > due_us(it))) {
        let is_late =
            |node: &&NodeId| presences.get(node).is_none_or(|presence| presence.appeared.at_us > due_us(insertion));
        if let Some(node) = up.iter().find(is_late) {
            return Err(late_violation(history, *node, character, insertion, due_us(insertion), Missed::Insertion));
        }
    }
    if let Some(deletion) = deletions().filter(must_spread).min_by_key(|observed| observed.at_us) {
        let is_late = |presence: &Presence<'_>| presence.disappeared.is_none_or(|here| here.at_us > due_us(deletion));
        if let Some(node) = up.iter().find(|node| presences.get(node).is_some_and(is_late)) {
            let at_us = due_us(deletion).max(presences[node].appeared.at_us);
            return Err(late_violation(history, *node, character, deletion, at_us, Missed::Deletion));
        }
    }
    Ok(())
}

/// The kind of edit that has not reached a node in time.
enum Missed {
    Insertion,
    Deletion,
}

/// The violation of a node that still lacks a character at `at_us`, or still shows it. `first` is the step that it missed.
fn late_violation(
    history: &History,
    node: NodeId,
    character: char,
    first: &TimedFact<Editing>,
    at_us: u64,
    missed: Missed,
) -> Violation {
    let text = text_at(history, node, at_us);
    let shown = quote(&text, text.iter().position(|it| *it == character).unwrap_or(text.len()));
    let (state, step, wanted, words) = match missed {
        Missed::Insertion => ("lacked", "appeared in", "with", "still lacks"),
        Missed::Deletion => ("showed", "disappeared from", "without", "still shows"),
    };
    let at_ms = at_us / 1_000;
    let agreed_s = AGREED_MS / 1_000;
    let happened = format!(
        "{node} still {state} {character:?} at {at_ms} ms, after {agreed_s} s without faults, although it had {step} \
         {}'s text at {} ms",
        first.node,
        first.at_ms(),
    );
    let violation =
        Violation::of(TOGETHER, happened, format!("a text {wanted} {character:?}"), shown).because(first.event);
    violation.about([node, first.node]).with_remark_at_ms(at_ms, Lane::from(node), format!("{words} {character:?}"))
}

/// No link carries more bytes in any period than the recent requests allow.
pub fn costs_little(history: &History) -> Verdict {
    // After a fault the contract leaves 6,000 ms for repairs, in which bytes are not limited.
    let from_us = if history.faults.is_empty() { 0 } else { history.run.heal_ms * 1_000 + 2 * AGREED_US };
    let asked_us: Vec<u64> = history.requests().map(|(_, asked, _)| asked.at_us).collect();
    let asked_before = |at_us: u64| asked_us.partition_point(|asked_us| *asked_us < at_us) as u64;
    let mut links: BTreeMap<(NodeId, NodeId), Vec<&Sends>> = BTreeMap::new();
    for sends in history.sends.iter().filter(|sends| sends.at_us >= from_us) {
        links.entry((sends.from, sends.to)).or_default().push(sends);
    }
    for ((from, to), sends) in links {
        // A sliding window from `first` to just before `sends[end]`.
        let mut end = 0;
        let mut bytes = 0;
        for first in &sends {
            let until_us = first.at_us + AGREED_US;
            while let Some(next) = sends.get(end).filter(|next| next.at_us < until_us) {
                end += 1;
                bytes += next.bytes;
            }
            // The recent requests are those of this period and of the `AGREED_MS` before it (fine print 3).
            let requests = asked_before(until_us) - asked_before(first.at_us.saturating_sub(AGREED_US));
            let max_bytes = IDLE_BYTES + EDIT_BYTES * requests;
            if bytes > max_bytes {
                let from_ms = first.at_us / 1_000;
                let agreed_s = AGREED_MS / 1_000;
                let happened = format!(
                    "{from} sent {bytes} bytes to {to} in the {agreed_s} s from {from_ms} ms on; clients made {} in \
                     that period and the {agreed_s} s before it",
                    plural(requests, "request"),
                );
                let expected =
                    format!("at most {max_bytes} bytes: {IDLE_BYTES} + {EDIT_BYTES} × {}", plural(requests, "request"));
                let within = sends[..end].iter().filter(|sends| sends.at_us >= first.at_us);
                let messages = plural(within.map(|sends| sends.count).sum(), "message");
                let violation = Violation::of(CHEAP, happened, expected, format!("{bytes} bytes in {messages}"));
                // How messages are encoded matters only if they are close to the limit.
                let violation = if bytes <= 2 * max_bytes { violation.by_fine_print("Bytes") } else { violation };
                let last_ms = sends[end - 1].at_us.div_ceil(1_000);
                let lane = Lane::from(from);
                return Err(violation.about([from, to]).with_remark_at_ms(
                    last_ms,
                    lane,
                    format!("has sent {to} too much"),
                ));
            }
            bytes -= first.bytes;
        }
    }
    Ok(())
}
