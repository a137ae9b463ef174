//! Chooses the event that the diagram of a failure highlights (the violation's `focus`).
//!
//! Invariants are checked when a handler has ended, so by default the focus is the message or the timer that began
//! the handler. If the violation is about a command that the handler applied, the focus moves to that output
//! (`Fact::Output`).

use explore::{Verdict, Violation};
use harness::processes::{Fact, History, Monitor, TimedFact};
use sim::NodeId;

use crate::raft::contract::{Command, Index};
use crate::raft::world::Elected;

/// The words with which every violation about an applied command begins. The row of that output has the same words.
pub(super) fn applied_in_words(node: NodeId, index: Index, command: Command) -> String {
    format!("{node} applied {command} at index {index},")
}

/// Whether this fact is the output that the violation is about.
pub(super) fn is_about<X: Elected>(violation: &Violation, node: NodeId, fact: &Fact<X>) -> bool {
    let Fact::Output(output) = fact else { return false };
    X::applied(output).is_some_and(|(index, command)| violation.is_about((node, index, command)))
}

/// The outputs of the handler after which a view has broken a rule, from the last to the first.
pub fn outputs_before<'a, X: Elected>(
    history: &'a History<X>,
    violation: &Violation,
) -> impl Iterator<Item = &'a TimedFact<X>> + use<'a, X> {
    let is_marked =
        |observed: &TimedFact<X>| matches!(observed.fact, Fact::Shows(_)) && Some(observed.event) == violation.focus;
    let before = &history.facts[..history.facts.iter().position(is_marked).unwrap_or(0)];
    before.iter().rev().take_while(|observed| matches!(observed.fact, Fact::Output(_)))
}

/// Judges a run by a rule that includes invariants. If the violation is about an applied command, the diagram
/// highlights that output.
pub fn judge_run<X: Elected, R: Monitor<X>>(history: &History<X>, rule: R) -> Verdict {
    history.keeps(rule).map_err(|violation| {
        let output =
            outputs_before(history, &violation).find(|observed| is_about(&violation, observed.node, &observed.fact));
        Violation { focus: output.map(|observed| observed.event).or(violation.focus), ..violation }
    })
}
