//! What is promised, and how each promise is judged from what was seen.

use std::collections::BTreeSet;

use explore::{Breach, Evidence, Verdict};
use harness::NodeId;
use harness::exercise::{Judge, Promise};
use harness::processes::evidence::{DUPLICATED, HELD_UP, OVERTAKEN};
use harness::processes::{self, Clients, Noted, Rule};
use render::explain::list_in_words;

use super::contract::{Broadcast, Broadcasting, SOON_MS, Value, correct};
use super::rules::{Agreement, NoForgery, Once, OneReady, OneVote};
use super::schedules;

const DELIVERED: &str = "a correct node delivers";
const CONTRADICTED: &str = "a correct node delivers a broadcast for which a liar has sent a different value";

type History = processes::History<Broadcasting>;

/// Every promise of the contract.
pub fn all() -> Vec<Promise<Clients<Broadcasting>>> {
    let promise = |name, draw, judge: Judge<History>, needs| Promise { name, schedules: 90, needs, draw, judge };
    let forgery = promise("nothing_is_delivered_in_a_false_name", schedules::forgery, no_forgery, &[CONTRADICTED]);
    vec![
        promise(
            "what_a_correct_node_broadcasts_is_delivered",
            schedules::honesty,
            validity,
            &[DELIVERED, OVERTAKEN, DUPLICATED, HELD_UP],
        ),
        // Without lies there are fewer different runs.
        Promise { schedules: 36, ..promise("silent_nodes_stop_nothing", schedules::silence, validity, &[DELIVERED]) },
        promise("no_two_correct_nodes_deliver_different_values", schedules::discord, agreement, &[CONTRADICTED]),
        promise("if_one_correct_node_delivers_all_do", schedules::desertion, totality, &[CONTRADICTED]),
        Promise { schedules: 78, ..forgery },
        promise("nothing_is_delivered_twice", schedules::repetition, keeps::<Once>, &[DELIVERED, DUPLICATED]),
        promise("a_correct_node_votes_once", schedules::watched, keeps::<OneVote>, &[CONTRADICTED]),
    ]
}

/// Counts the evidence in a run.
fn count(seen: &History, evidence: &mut Evidence) {
    for (_, told) in seen.answers() {
        evidence.count(DELIVERED);
        let mut claims = seen.lies.iter().map(|(.., message)| message.claim());
        let is_other = claims.any(|(broadcast, value)| broadcast == told.broadcast && value != told.value);
        evidence.count_many(CONTRADICTED, is_other.into());
    }
}

fn keeps<R: Rule<Broadcasting> + Default>(seen: &History, evidence: &mut Evidence) -> Verdict {
    count(seen, evidence);
    seen.keeps(R::default())
}

fn agreement(seen: &History, evidence: &mut Evidence) -> Verdict {
    keeps::<Agreement>(seen, evidence)?;
    seen.keeps(OneReady::default())
}

fn no_forgery(seen: &History, evidence: &mut Evidence) -> Verdict {
    count(seen, evidence);
    seen.keeps(NoForgery::despite(&seen.run.extra))
}

/// Messages that multiply would go on forever.
fn is_frugal(seen: &History) -> Verdict {
    let expected = "at most one Init, one Echo and one Ready of a broadcast from each correct node to each node";
    seen.is_frugal().map_err(|breach| Breach { expected: expected.to_owned(), ..breach })
}

/// If a correct node is asked to broadcast, all correct nodes deliver in time.
fn validity(seen: &History, evidence: &mut Evidence) -> Verdict {
    count(seen, evidence);
    is_frugal(seen)?;
    seen.requests().try_for_each(|(_, noted, ask)| {
        in_time(seen, noted, (ask.broadcast(noted.node), ask.value), "was asked to broadcast")
    })
}

/// If one correct node delivers, all do.
fn totality(seen: &History, evidence: &mut Evidence) -> Verdict {
    count(seen, evidence);
    is_frugal(seen)?;
    // The first delivery of a broadcast sets the earliest deadline.
    let mut known = BTreeSet::new();
    let mut firsts = seen.answers().filter(|(_, told)| known.insert(told.broadcast));
    firsts.try_for_each(|(noted, told)| in_time(seen, noted, (told.broadcast, told.value), "delivered"))
}

/// Whether all correct nodes deliver a value of a broadcast soon after a node was asked for it or delivered it.
fn in_time(seen: &History, first: &Noted<Broadcasting>, (broadcast, value): (Broadcast, Value), did: &str) -> Verdict {
    let (first, at_ms) = (first.node, first.at_ms());
    let due_ms = seen.due_ms(at_ms, SOON_MS);
    let told: Vec<_> = seen.answers().filter(|(_, told)| told.broadcast == broadcast).collect();
    let correct: Vec<NodeId> = correct(&seen.run).collect();
    let right = || told.iter().filter(|(_, told)| told.value == value);
    let is_late = |node: &&NodeId| !right().any(|(noted, _)| noted.node == **node && noted.at_ms() <= due_ms);
    let Some(node) = correct.iter().find(is_late).filter(|_| due_ms <= seen.run.end_ms) else { return Ok(()) };
    let what = if right().count() == told.len() { "it".to_owned() } else { format!("its value {value}") };
    let told = told.iter().map(|(noted, told)| format!("{}: {} at {} ms", noted.node, told.value, noted.at_ms()));
    let told: Vec<String> = told.collect();
    let breach = Breach::new(
        format!("{first} {did} {broadcast} at {at_ms} ms, and {node} had not delivered {what} by {due_ms} ms"),
        format!("{broadcast} delivered by the correct nodes {} by {due_ms} ms", list_in_words(&correct)),
        if told.is_empty() { "nobody has delivered anything".to_owned() } else { told.join("; ") },
    );
    Err(seen.missing(breach, *node, format!("has not delivered {broadcast} = {value} in time")))
}
