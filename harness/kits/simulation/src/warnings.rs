//! What the runs show on the side: signs of a mistake that break no promise. A pass lists them.

use std::cell::{Cell, OnceCell, RefCell};
use std::collections::BTreeSet;
use std::fmt::Debug;
use std::hash::Hash;

use harness::processes::{Fact, History, Workload};
use render::explain::{list_in_words, thousands};
use report::debug_text::{DebugStruct, name_and_value};
use sim::NodeId;
use sim::digest::digest;

/// The first handlers of the random runs are watched for a change that `Hash` misses, and so are those of the search. That
/// ends when the `Debug` texts of their nodes have so many bytes.
const AUDITED_BYTES: usize = 500_000;

/// Without faults, an exchange of messages looks endless if it goes on for this long after the last request, the last
/// timer and the last new output.
const ENDLESS_MS: u64 = 400;

/// A message that was sent this shortly before the end of a run shows that its exchange was still going on.
const STILL_GOING_MS: u64 = 25;

type Announce = Box<dyn Fn(&str)>;

/// What was noticed in all runs so far.
#[derive(Default)]
pub(crate) struct Warnings {
    audited_bytes: Cell<usize>,
    /// A node's `Debug` before and after a handler that has not changed its `Hash`.
    missed_change: RefCell<Option<(String, String)>>,
    /// When the last timer of the present run has fired, on the clock of its node.
    last_timer_ms: Cell<u64>,
    /// The nodes that have sent the last messages of an endless exchange.
    endless_senders: RefCell<Vec<NodeId>>,
    /// Is told of that exchange at once, because it makes all further runs slow.
    on_endless: OnceCell<Announce>,
    contradiction: RefCell<Option<String>>,
    /// A rejection that matches no request.
    stray_rejection: RefCell<Option<String>>,
}

impl Warnings {
    /// Calls a handler of this node, and notes if that changes its `Debug` but not its `Hash`.
    pub fn audit<N: Debug + Hash>(&self, node: &mut N, handler: impl FnOnce(&mut N)) {
        if self.audited_bytes.get() >= AUDITED_BYTES {
            return handler(node);
        }
        let hash = digest(node);
        let before = text_of(node);
        self.audited_bytes.set(self.audited_bytes.get() + before.as_ref().map_or(AUDITED_BYTES, String::len));
        handler(node);
        if digest(node) == hash
            && let Some((before, after)) = before.zip(text_of(node)).filter(|(before, after)| before != after)
        {
            self.missed_change.borrow_mut().get_or_insert((before, after));
        }
    }

    /// Watches the next handlers again. The search relies on `Hash`, and has states that the first runs may not have.
    pub fn audit_again(&self) {
        self.audited_bytes.set(0);
    }

    pub fn has_missed_a_change(&self) -> bool {
        self.missed_change.borrow().is_some()
    }

    pub fn announce_with(&self, announce: impl Fn(&str) + 'static) {
        self.on_endless.get_or_init(|| Box::new(announce));
    }

    pub fn see_boot(&self) {
        self.last_timer_ms.set(0);
    }

    pub fn see_timer(&self, elapsed_ms: u64) {
        self.last_timer_ms.set(elapsed_ms);
    }

    /// Looks at the run that has just ended.
    pub fn see_run<X: Workload>(&self, history: &History<X>) {
        if history.faults.is_empty() && self.endless_senders.borrow().is_empty() {
            self.endless_senders.replace(self.senders_without_end(history));
            if let (senders @ [_, ..], Some(announce)) = (&self.endless_senders.borrow()[..], self.on_endless.get()) {
                announce(&format!(
                    "{} kept sending until the end of a run, so this test may take long.",
                    list_in_words(senders)
                ));
            }
        }
    }

    /// Looks for two different answers to a request, unless some are known already.
    pub fn see_answers(&self, find_contradiction: impl FnOnce() -> Option<String>) {
        if self.contradiction.borrow().is_none() {
            self.contradiction.replace(find_contradiction());
        }
    }

    /// Looks for a rejection that matches no request, unless one is known already.
    pub fn see_rejections(&self, find_stray: impl FnOnce() -> Option<String>) {
        if self.stray_rejection.borrow().is_none() {
            self.stray_rejection.replace(find_stray());
        }
    }

    /// In a run without faults, no clock differs from the time of the run.
    fn senders_without_end<X: Workload>(&self, history: &History<X>) -> Vec<NodeId> {
        let last_request = history.facts.iter().rfind(|it| matches!(it.fact, Fact::Request(_)));
        let last_cause_ms = last_request.map_or(0, |it| it.at_ms()).max(self.last_timer_ms.get());
        let end_ms = history.run.end_ms;
        if end_ms < last_cause_ms + ENDLESS_MS || end_ms < last_new_output_ms(history) + ENDLESS_MS {
            return Vec::new();
        }
        let last_sends = history.sends.iter().rev().take_while(|it| it.at_us / 1_000 + STILL_GOING_MS >= end_ms);
        let senders = Vec::from_iter(last_sends.map(|it| it.from));
        history.nodes().filter(|node| senders.contains(node)).collect()
    }

    /// Each warning as whole sentences.
    pub fn sentences(&self, can_break: bool, has_search: bool) -> Vec<String> {
        let mut sentences = Vec::new();
        if !can_break {
            sentences.push(
                "The simulation has no promise that could break. `sometimes` only asks that something happens in one of \
                 the runs. Add `always`, `eventually` or `linearizable`."
                    .to_owned(),
            );
        }
        sentences.extend(self.contradiction.borrow().iter().map(|contradiction| {
            format!(
                "In one run, {contradiction}. `linearizable` judges only the first answer. That may be \
                 right for a read that is retried. If it is a bug, add `.one_answer()`, which forbids it."
            )
        }));
        sentences.extend(self.stray_rejection.borrow().iter().map(|rejection| {
            format!(
                "In one run, the rejection {rejection} matched no request, so it was ignored. Make `answers` true for a \
                 request and its rejection too."
            )
        }));
        sentences.extend(self.endless_exchange());
        sentences.extend(self.missed_change.borrow().iter().filter(|_| has_search).map(|(before, after)| {
            format!(
                "The node's `Hash` misses a change of {}. So the search takes different states for one, and has left \
                 out runs. The random runs are not affected. Derive `Hash`.",
                changed_fields(before, after)
            )
        }));
        sentences
    }

    /// The warning about messages without end. It may explain a failure too.
    pub fn endless_exchange(&self) -> Option<String> {
        let senders = self.endless_senders.borrow();
        (!senders.is_empty()).then(|| {
            format!(
                "In a run without faults, {} kept sending until the end, more than {} ms after the last request, timer \
                 and new output. Unless that is a backlog, look for a reply that gets a reply.",
                list_in_words(&senders),
                thousands(ENDLESS_MS)
            )
        })
    }
}

/// When a node last output something for the first time. Nodes that still do that are working off a backlog.
fn last_new_output_ms<X: Workload>(history: &History<X>) -> u64 {
    let mut earlier = BTreeSet::new();
    let new_outputs = history.facts.iter().filter(|it| match &it.fact {
        Fact::Output(output) => earlier.insert((it.node, output.to_string())),
        _ => false,
    });
    new_outputs.map(|it| it.at_ms()).max().unwrap_or(0)
}

/// `None` if the user's `Debug` panics, which is not a failure of the run.
fn text_of(node: &impl Debug) -> Option<String> {
    runtime::panics::watch(|| format!("{node:?}")).0
}

/// The fields in which two `Debug` texts of a node differ, in words.
fn changed_fields(before: &str, after: &str) -> String {
    let [Some(before), Some(after)] = [before, after].map(DebugStruct::parse) else { return "its state".to_owned() };
    let changed = after.fields.iter().filter(|field| !before.fields.contains(field));
    let names = Vec::from_iter(changed.filter_map(|field| Some(format!("`{}`", name_and_value(field)?.0))));
    if names.is_empty() { "its state".to_owned() } else { list_in_words(&names) }
}
