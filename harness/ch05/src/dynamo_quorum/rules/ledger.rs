//! The gets and puts of a run with their times, and the rules that depend on when there were faults.
//!
//! - The store is *healthy* if it has had no fault at all, or none for [`REPAIR_MS`].
//! - A get is *settled* if the store is healthy, and its key has had no put for that long.
//!
//! The terms *home* and *cover* are defined in `dynamo_quorum/mod.rs`.

use std::collections::{BTreeMap, BTreeSet};

use explore::{Evidence, Verdict, Violation};
use harness::processes::{Fact, History, TimedFact};
use render::explain::{list_in_words, plural, thousands};
use sim::{EventId, Fault, Span, When};

use super::answers::ClientKnowledge;
use super::timeline;
use crate::dynamo_quorum::contract::{
    Answer, CONTEXT_BYTES_PER_NODE, Key, Operation, Outcome, REPAIR_MS, Request, RequestId, Value,
};
use crate::dynamo_quorum::world::{Storing, format_values};
use crate::dynamo_quorum::{GET_COVERS_PUTS, HOMES_GET_PUTS, NO_PUT_LOST, OUTLIVES_A_NODE, SMALL_CONTEXTS};

/// Evidence: a healthy store returns a value.
pub const COVERED: &str = "a get of a healthy store covers an answered put";
/// Evidence: a home returns a value that it must have had by itself.
pub const AT_HOME: &str = "a home returns a value during a partition, long after it was put";
/// Evidence: the size of a context matters.
pub const SETTLED: &str = "a settled get returns a value";

/// The title of a sentence of the fine print, which has no check of its own.
const SETTLED_GETS_AGREE: &str = "Settled gets of a key return the same values";

/// [`REPAIR_MS`] in microseconds.
const REPAIR_US: u64 = 1_000 * REPAIR_MS;

/// A put that was requested.
struct Put<'a> {
    key: Key,
    value: Value,
    requested_us: u64,
    /// The answer, with its index among the facts.
    answered: Option<(usize, &'a TimedFact<Storing>)>,
}

/// A get that was answered.
struct Get<'a> {
    id: RequestId,
    key: Key,
    /// The index of the request among the facts.
    index: usize,
    requested_us: u64,
    answered: &'a TimedFact<Storing>,
    values: &'a [Value],
    context_bytes: usize,
}

/// The gets and puts of a run.
pub struct Ledger<'a> {
    history: &'a History<Storing>,
    knowledge: ClientKnowledge,
    /// The times without any fault.
    quiet: Vec<Span>,
    puts: Vec<Put<'a>>,
    gets: Vec<Get<'a>>,
}

impl<'a> Ledger<'a> {
    /// Reads a history. Answers that fit no request are left out: another promise is about them.
    pub fn of(history: &'a History<Storing>) -> Self {
        let mut knowledge = ClientKnowledge::default();
        let mut asked = BTreeMap::new();
        let mut puts = Vec::new();
        let mut gets = Vec::new();
        for (position, observed) in history.facts.iter().enumerate() {
            match (knowledge.record(observed.node, &observed.fact), &observed.fact) {
                (_, Fact::Request(Request { id, key, operation })) => {
                    // The index of the request among the facts, and the index that it gets in `puts` if it is a put.
                    asked.insert(*id, (position, puts.len()));
                    if let Operation::Put { value, .. } = operation {
                        puts.push(Put { key: *key, value: *value, requested_us: observed.at_us, answered: None });
                    }
                }
                (Some(Request { id, key, .. }), Fact::Output(Answer { outcome, .. })) => match (outcome, asked[&id]) {
                    (Outcome::Stored, (_, put)) => puts[put].answered = Some((position, observed)),
                    (Outcome::Found { values, context }, (index, _)) => {
                        let requested_us = history.facts[index].at_us;
                        let context_bytes = context.0.len();
                        gets.push(Get { id, key, index, requested_us, answered: observed, values, context_bytes });
                    }
                },
                _ => {}
            }
        }
        Ledger { history, knowledge, quiet: timeline::fault_free_spans(history), puts, gets }
    }

    /// A get of a healthy store covers all puts that were answered before its request.
    pub fn nothing_is_lost(&self, evidence: &mut Evidence) -> Verdict {
        for get in &self.gets {
            let Some(quiet) = self.healthy(get) else { continue };
            let why = || match quiet.from_ms {
                0 => "there has been no fault".to_owned(),
                from_ms => format!("there has been no fault since {} ms", thousands(from_ms)),
            };
            let title = match quiet.from_ms {
                0 => GET_COVERS_PUTS,
                from_ms if self.has_lost_a_node(from_ms) => OUTLIVES_A_NODE,
                _ => NO_PUT_LOST,
            };
            let covered = self.covers(title, get, |index, _| index < get.index, why)?;
            evidence.count_many(COVERED, covered);
        }
        Ok(())
    }

    /// A get at a home covers all puts after which there was enough time without a fault.
    pub fn homes_have_all(&self, evidence: &mut Evidence) -> Verdict {
        let layout = &self.history.run.extra;
        for get in self.gets.iter().filter(|get| layout.homes[get.key].contains(&get.answered.node)) {
            for quiet in &self.quiet {
                let until_us = get.requested_us.min(1_000 * quiet.until_ms);
                let is_due = |_, answered_us: u64| answered_us.max(1_000 * quiet.from_ms) + REPAIR_US <= until_us;
                let why = || {
                    let node = get.answered.node;
                    let from_ms = quiet.from_ms;
                    let until_ms = thousands(until_us / 1_000);
                    format!("{node} is a home, and there was no fault from {} ms to {until_ms} ms", thousands(from_ms))
                };
                let covered = self.covers(HOMES_GET_PUTS, get, is_due, why)?;
                // Only a get after a new fault is evidence. Without one, the home could have fetched the value for this
                // get.
                evidence.count_many(AT_HOME, if until_us < get.requested_us { covered } else { 0 });
            }
        }
        Ok(())
    }

    /// Two settled gets of a key return the same values, if there is no fault and no put of the key between them.
    pub fn settled_gets_agree(&self) -> Verdict {
        let mut firsts = BTreeMap::new();
        for get in &self.gets {
            let Some(quiet) = self.settled(get) else { continue };
            let puts = self.puts_before(get).count();
            // Gets with the same period without faults and the same number of earlier puts have neither between them.
            let first: &Get<'_> = firsts.entry((get.key, quiet.from_ms, puts)).or_insert(get);
            if BTreeSet::from_iter(first.values) != BTreeSet::from_iter(get.values) {
                let violation = Violation::of(
                    SETTLED_GETS_AGREE,
                    format!("{}, but {}", self.describe(first), self.describe(get)),
                    format!(
                        "the same values from both: there had been no fault, and no put of this key, for {} ms",
                        thousands(REPAIR_MS)
                    ),
                    format!("{} and {}", format_values(first.values), format_values(get.values)),
                )
                .by_fine_print("Settled");
                return Err(violation
                    .at(get.answered.event)
                    .because(first.answered.event)
                    .because(self.request_of(first))
                    .because(self.request_of(get)));
            }
        }
        Ok(())
    }

    /// The context of a settled get is small, if all earlier puts of its key were answered.
    pub fn contexts_are_small(&self, evidence: &mut Evidence) -> Verdict {
        let nodes = self.history.run.nodes;
        let limit = CONTEXT_BYTES_PER_NODE * nodes;
        for get in self.gets.iter().filter(|get| self.settled(get).is_some()) {
            // The contract bounds a context only if all puts of the key so far were answered.
            let is_open = |put: &Put<'_>| put.answered.is_none_or(|(index, _)| index > get.index);
            if self.puts_before(get).any(is_open) {
                continue;
            }
            if get.context_bytes > limit {
                let bytes = plural(get.context_bytes as u64, "byte");
                let puts = self.puts_before(get).count();
                let violation = Violation::of(
                    SMALL_CONTEXTS,
                    format!("{}, with a context of {bytes}", self.describe(get)),
                    format!(
                        "at most {limit} bytes ({CONTEXT_BYTES_PER_NODE} for each of {nodes} nodes) after {} ms \
                         without a fault or a put of this key",
                        thousands(REPAIR_MS)
                    ),
                    format!("{bytes}, after {} of this key", plural(puts as u64, "put")),
                );
                return Err(violation.at(get.answered.event).because(self.request_of(get)));
            }
            evidence.count_many(SETTLED, (!get.values.is_empty()).into());
        }
        Ok(())
    }

    /// Checks that a get covers the puts that are due, and returns their number. `is_due` gets the index and the time
    /// in microseconds of a put's answer.
    fn covers(
        &self,
        title: &'static str,
        get: &Get<'_>,
        is_due: impl Fn(usize, u64) -> bool,
        why: impl Fn() -> String,
    ) -> Result<u64, Violation> {
        let covered = self.knowledge.keys[&get.key].covered(get.values);
        let mut count = 0;
        for Put { value, answered, .. } in self.puts.iter().filter(|put| put.key == get.key) {
            let Some((_, answer)) = answered.filter(|(index, answer)| is_due(*index, answer.at_us)) else { continue };
            if !covered.contains(value) {
                let node = answer.node;
                let at_ms = thousands(answer.at_ms());
                let homes = list_in_words(&self.history.run.extra.homes[get.key]);
                let violation = Violation::of(
                    title,
                    format!("{node} acknowledged the put of {value} at {at_ms} ms, but {}", self.describe(get)),
                    format!("{value}, or a value that replaces it: {} (the key's homes are {homes})", why()),
                    format_values(get.values),
                );
                return Err(violation.at(get.answered.event).because(answer.event).because(self.request_of(get)));
            }
            count += 1;
        }
        Ok(count)
    }

    /// The event at which a get was requested.
    fn request_of(&self, get: &Get<'_>) -> EventId {
        self.history.facts[get.index].event
    }

    /// The puts of a get's key that were requested before it.
    fn puts_before(&self, get: &Get<'_>) -> impl Iterator<Item = &Put<'a>> {
        self.puts.iter().filter(|put| put.key == get.key && put.requested_us < get.requested_us)
    }

    /// Whether a node that never returns has crashed by this time.
    fn has_lost_a_node(&self, by_ms: u64) -> bool {
        self.history.faults.iter().any(
            |fault| matches!(fault, Fault::Crash { when: When::At(at_ms), back_after_ms: None, .. } if *at_ms <= by_ms),
        )
    }

    /// The time without faults that a get lies in, if the store is healthy from its request to its answer.
    fn healthy(&self, get: &Get<'_>) -> Option<Span> {
        self.quiet.iter().copied().find(|quiet| {
            // Before the first fault there is nothing to repair, so the store is healthy from the start.
            let is_repaired = quiet.from_ms == 0 || 1_000 * quiet.from_ms + REPAIR_US <= get.requested_us;
            is_repaired && get.answered.at_ms() < quiet.until_ms
        })
    }

    /// The time without faults that a get lies in, if the get is settled.
    fn settled(&self, get: &Get<'_>) -> Option<Span> {
        let is_recent = |put: &Put<'_>| {
            (put.requested_us + REPAIR_US >= get.requested_us) && put.requested_us <= get.answered.at_us
        };
        let healthy = self.healthy(get)?;
        if self.puts.iter().any(|put| put.key == get.key && is_recent(put)) { None } else { Some(healthy) }
    }

    /// A get and its result, as a part of a sentence.
    fn describe(&self, &Get { id, key, index, answered, values, .. }: &Get<'_>) -> String {
        let node = answered.node;
        let at_ms = thousands(self.history.facts[index].at_ms());
        format!("a get of key {key} ({id:?}) sent to {node} at {at_ms} ms returned {}", format_values(values))
    }
}
