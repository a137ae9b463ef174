//! The rules that are the same for every replicated data type: nodes answer at once, converge, and send little when idle.
//!
//! A rule reads the history of a run, in which `Fact::Request` is a request and `Fact::Output` an answer. [`Seen`] holds
//! the changes and reads of a history.

use std::collections::BTreeMap;
use std::fmt::Display;
use std::hash::Hash;

use explore::{Evidence, Verdict, Violation};
use harness::NodeId;
use harness::processes::{Fact, History, Monitor, Sends, TimedFact};
use sim::{Fault, Lane};

use super::{AGREED_MS, IDLE_PER_S, Past, Read, Replicated, Seen, WATCH_MS};

// The promises that a violation names, whichever check has found it.
pub const ANSWERS: &str = "a_node_answers_alone";
pub const AGREE: &str = "all_nodes_agree_in_the_end";
pub const CRASH: &str = "a_crash_loses_nothing";
pub const SILENCE: &str = "there_is_silence_when_there_is_nothing_to_say";

/// The title of the sentence that a needless answer breaks. It has no check of its own.
pub const ANSWERS_FIT: &str = "Each response matches an open request";

/// The `expected` of a missing or needless response.
pub const ONE_RESPONSE: &str = "exactly one response to each request, before its handler returns";

// The evidence that the rules count.
pub const ALONE: &str = "a node gets a request during a partition";
pub const IDLE: &str = "all changes are made and there is time to fall silent";

/// A promise about the values that nodes show.
pub trait ValueRule<X: Replicated>: Clone + Default + Eq + Hash + 'static {
    /// Checks that a node may show this value, whatever the faults.
    fn now(_past: &Past<'_, X::Change, X::Value>, _read: &Read<X::Value>) -> Verdict {
        Ok(())
    }

    /// Checks that the nodes may show these values, one for each node, once they have had time to agree.
    fn in_the_end(_past: &Past<'_, X::Change, X::Value>, _reads: &[Read<X::Value>]) -> Verdict {
        Ok(())
    }
}

/// Judges every value that was read.
pub fn check_values<X: Replicated, Rule: ValueRule<X>>(operations: &Seen<'_, X>) -> Verdict {
    let past = operations.past();
    operations.reads.iter().chain(&operations.last_reads).try_for_each(|read| Rule::now(&past, read))?;
    Rule::in_the_end(&past, &operations.last_reads)
}

/// When the nodes must agree, as the beginning of a sentence. It is also true of a run that has no fault.
pub fn after_time_to_agree() -> String {
    format!("after {} s without a change or a fault", AGREED_MS / 1_000)
}

/// The violation of a node that lacks one of its own changes. If the node has crashed before, that breaks [`CRASH`].
pub fn lost_in_a_crash<X: Replicated>(history: &History<X>, violation: Violation) -> Violation {
    // The `focus` of a violation is the event at which it shows: here the wrong answer.
    let Some(index) = history.facts.iter().position(|observed| Some(observed.event) == violation.focus) else {
        return violation;
    };
    let node = history.facts[index].node;
    match history.facts[..index]
        .iter()
        .rfind(|observed| observed.node == node && matches!(observed.fact, Fact::Crashed))
    {
        Some(crash) => Violation { promise: Some(CRASH), ..violation.because(crash.event) },
        None => violation,
    }
}

/// All nodes have the same value when they have had time to agree.
pub fn all_show_the_same<V: PartialEq + Display>(reads: &[Read<V>]) -> Verdict {
    let Some((first, others)) = reads.split_first() else { return Ok(()) };
    match others.iter().find(|other| other.value != first.value) {
        None => Ok(()),
        Some(other) => Err(Violation::of(
            AGREE,
            format!("{}, {} and {} still returned different values", after_time_to_agree(), first.node, other.node),
            "the same value at all nodes",
            format!("{} at {}, but {} at {}", first.value, first.node, other.value, other.node),
        )
        .about([first.node, other.node])
        .because(first.at)
        .at(other.at)),
    }
}

/// Judges every value that was read, in a run in which all requests were answered. A missing answer could hide a wrong
/// value.
pub fn check_values_and_answers<X: Replicated, Rule: ValueRule<X>>(operations: &Seen<'_, X>) -> Verdict {
    check_values::<X, Rule>(operations)?;
    is_answered(operations.run)
}

/// Every request is answered once, and immediately.
pub fn answers_alone<X: Replicated>(history: &History<X>, evidence: &mut Evidence) -> Verdict {
    for (_, asked, _) in history.requests() {
        let cut_off = |fault: &Fault| match fault {
            Fault::Partition { span, .. } => (span.from_ms..span.until_ms).contains(&asked.at_ms()),
            _ => false,
        };
        evidence.count_many(ALONE, history.faults.iter().any(cut_off).into());
    }
    is_answered(history)
}

/// Each request is answered once, at the instant at which it is made, unless a crash comes first. Several requests may
/// come at one instant.
pub fn is_answered<X: Replicated>(history: &History<X>) -> Verdict {
    let mut unanswered: Vec<(&TimedFact<X>, &X::Input)> = Vec::new();
    for observed in &history.facts {
        // Time has passed, and a request is still open. It is reported below.
        if unanswered.first().is_some_and(|(asked, _)| asked.at_us < observed.at_us) {
            break;
        }
        match &observed.fact {
            Fact::Request(request) => unanswered.push((observed, request)),
            Fact::Output(answer) => {
                let node = observed.node;
                let (number, value) = X::answer_parts(answer);
                let Some(index) = unanswered.iter().position(|(asked, request)| {
                    let (wanted, change) = X::request_parts(request);
                    asked.node == node && wanted == number && change.is_none() == value.is_some()
                }) else {
                    let happened = format!("{node}'s response matches no request that it had just received");
                    let violation = Violation::of(ANSWERS_FIT, happened, ONE_RESPONSE, format!("`{answer}`"));
                    return Err(violation.about([node]).at(observed.event));
                };
                unanswered.remove(index);
            }
            Fact::Crashed => unanswered.retain(|(asked, _)| asked.node != observed.node),
            Fact::Shows(_) | Fact::Interrupted | Fact::Heard { .. } => {}
        }
    }
    let Some((asked, request)) = unanswered.first() else { return Ok(()) };
    let happened = format!("{} did not respond to request `{request}` at once", asked.node);
    Err(Violation::of(ANSWERS, happened, ONE_RESPONSE, "no response").about([asked.node]).at(asked.event))
}

/// The rule [`is_answered`] for a search, which has no times: a node must answer a request before it gets another.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub struct AnswersAlone {
    /// For each node, the number of its unanswered request, and whether that is a read.
    unanswered: BTreeMap<NodeId, (u32, bool)>,
}

impl AnswersAlone {
    fn is_answered(&self, node: NodeId) -> Verdict {
        self.unanswered.get(&node).map_or(Ok(()), |(number, _)| {
            let happened = format!("{node} did not respond to request #{number} at once");
            Err(Violation::of(ANSWERS, happened, ONE_RESPONSE, "no response").about([node]))
        })
    }
}

impl<X: Replicated> Monitor<X> for AnswersAlone {
    fn see(&mut self, node: NodeId, fact: &Fact<X>) -> Verdict {
        match fact {
            Fact::Request(request) => {
                self.is_answered(node)?;
                let (number, change) = X::request_parts(request);
                self.unanswered.insert(node, (number, change.is_none()));
            }
            Fact::Output(answer) => {
                let (number, value) = X::answer_parts(answer);
                if self.unanswered.remove(&node) != Some((number, value.is_some())) {
                    let happened = format!("{node}'s response does not match the request that it had just received");
                    return Err(Violation::of(ANSWERS_FIT, happened, ONE_RESPONSE, format!("`{answer}`")).about([node]));
                }
            }
            Fact::Crashed => drop(self.unanswered.remove(&node)),
            Fact::Shows(_) | Fact::Interrupted | Fact::Heard { .. } => {}
        }
        Ok(())
    }

    fn settled(&self) -> Verdict {
        self.unanswered.keys().try_for_each(|node| self.is_answered(*node))
    }
}

/// Idle nodes send little.
pub fn falls_silent<X: Replicated>(history: &History<X>, evidence: &mut Evidence) -> Verdict {
    evidence.count_many(IDLE, Seen::of(history).known.changes.values().any(|change| change.done).into());
    // The limit holds from `AGREED_MS` after the last fault. A schedule's last reads take 2 ms more, and then its idle
    // period begins. If that is longer than `WATCH_MS`, all of it counts.
    let since_ms = (history.run.end_ms - WATCH_MS).min(history.run.heal_ms + AGREED_MS + 2);
    let mut idle: BTreeMap<_, Vec<u64>> = BTreeMap::new();
    for Sends { at_us, from, to, count, .. } in history.sends.iter().filter(|sends| sends.at_us > since_ms * 1_000) {
        idle.entry((from, to)).or_default().extend((0..*count).map(|_| *at_us));
    }
    // Several seconds show a rate that is slightly too high, and single seconds show bursts.
    for seconds in [WATCH_MS / 1_000, 1] {
        let max_messages = seconds * IDLE_PER_S;
        for ((from, to), times_us) in &idle {
            let Some(window) = busiest_window(times_us, seconds * 1_000_000) else { continue };
            let messages = window.len();
            // A node that gossips and replies at exactly the allowed rate is right. But delays vary, so one message of
            // each kind may slip into a period. The contracts allow these two under "Counting messages".
            if messages as u64 > max_messages + 2 {
                let from_ms = window[0] / 1_000;
                let until_ms = window[messages - 1].div_ceil(1_000);
                let violation = Violation::of(
                    SILENCE,
                    format!("{from} sent {messages} messages to {to} in {seconds} s, although the cluster was idle"),
                    format!(
                        "at most {max_messages} ({IDLE_PER_S} per second to each node), plus 2 because delays vary"
                    ),
                    format!("{messages} messages from {from_ms} ms to {until_ms} ms"),
                );
                let remark = format!("has sent {to} too much");
                return Err(violation.about([**from, **to]).with_remark_at_ms(until_ms, Lane::from(**from), remark));
            }
        }
    }
    Ok(())
}

/// The longest stretch of these sorted times that fits in a period of this length. Of equal ones, it is the earliest.
fn busiest_window(times_us: &[u64], length_us: u64) -> Option<&[u64]> {
    let window_from = |first: usize| {
        let end = times_us.partition_point(|at_us| *at_us < times_us[first] + length_us);
        &times_us[first..end]
    };
    (0..times_us.len()).rev().map(window_from).max_by_key(|window| window.len())
}
