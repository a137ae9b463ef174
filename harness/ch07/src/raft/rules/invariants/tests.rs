//! Tests of Raft's invariants on short lists of facts. `Fact::Shows` is a node's state after a handler,
//! `Fact::Output` an output, and `Fact::Interrupted` a crash within a handler. `View::UNBORN` is a node's initial
//! state.

use sim::EventId;

use super::*;
use crate::raft::contract::Output;
use crate::raft::world::Consensus;

/// The verdict on n2's vote for n1 in a term that n1 does not show, after n1 has restarted.
fn vote_after_a_restart(is_interrupted: bool) -> Verdict {
    let n1 = NodeId::new(0);
    let n2 = NodeId::new(1);
    let mut invariants = Invariants::of(&[Invariant::OneVote], 3);
    let mut see = |node, fact: Fact<Consensus>| invariants.see(node, &fact);
    see(n1, Fact::Shows(View::UNBORN))?;
    if is_interrupted {
        see(n1, Fact::Interrupted)?;
    }
    see(n1, Fact::Crashed)?;
    see(n1, Fact::Shows(View::UNBORN))?;
    see(n2, Fact::Shows(View { term: 1, vote: Some(n1), ..View::UNBORN }))
}

#[test]
fn a_vote_may_be_for_a_candidate_that_crashed_before_it_saved_its_term() {
    assert!(vote_after_a_restart(true).is_ok());
}

#[test]
fn otherwise_a_candidate_must_have_been_in_the_term() {
    assert!(vote_after_a_restart(false).unwrap_err().happened.contains("is in an earlier term"));
}

#[test]
fn a_command_that_is_applied_too_early_is_marked_at_its_output() {
    let node = NodeId::new(0);
    let command = Command(7);
    let log = Log { entries: vec![Entry { term: 1, command: Some(command) }], ..Log::default() };
    let facts: [Fact<Consensus>; 2] =
        [Fact::Output(Output::Applied { index: 1, command }), Fact::Shows(View { term: 1, log, ..View::UNBORN })];
    let history: Vec<_> =
        facts.iter().zip(0..).map(|(fact, event)| Seen { at_us: 0, node, event: EventId(event), fact }).collect();

    let mut invariants = Invariants::of(&[Invariant::Majority], 3);
    let violation = facts.iter().try_for_each(|fact| invariants.see(node, fact)).unwrap_err();
    let violation = Invariants::explain(violation.at(EventId(1)), &history);
    assert_eq!((violation.promise, violation.focus), (Some(names::MAJORITY), Some(EventId(0))));
}
