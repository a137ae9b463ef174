//! Counts the evidence in a run: the situations that must have occurred for a check to mean anything.
//!
//! A node that never answers never repeats an id. So each check in the table names the evidence that it needs. If its
//! runs do not provide it, the check is undecided, and the learner is shown the text of the constant.

use explore::Evidence;
use harness::processes::{Fact, History};

use super::super::contract::{Ids, MAX_COUNT, MAX_CRASHES};
use super::super::world::Generating;

pub const SECOND_ANSWER: &str = "a node hands out ids a second time";
pub const TWO_NODES: &str = "two nodes hand out ids";
pub const BURST: &str = "a node hands out 10,000 ids at once";
pub const CLOCK_BACK: &str = "a node hands out ids before and after its wall clock jumps back";
pub const RESTART: &str = "a node hands out ids before and after a crash";
pub const RESTART_EARLIER: &str = "a node hands out ids after a crash, with an earlier wall clock than before";
pub const AFTER_MANY_CRASHES: &str = "a node hands out ids after its 300th crash";

#[derive(Clone, Default)]
struct NodeState {
    crashes: u64,
    last_answer: Option<Answer>,
}

/// A node's wall clock and its number of crashes at the moment when it handed out ids.
#[derive(Clone, Copy)]
struct Answer {
    clock_ms: u64,
    crashes: u64,
}

/// Compares each answer of a node with its previous one, and counts what has happened between them.
pub fn count_evidence(history: &History<Generating>, evidence: &mut Evidence) {
    let mut nodes = vec![NodeState::default(); history.run.nodes];
    for observed in &history.facts {
        let node = &mut nodes[observed.node.index()];
        match &observed.fact {
            Fact::Crashed => node.crashes += 1,
            Fact::Output(Ids(ids)) if !ids.is_empty() => {
                let answer = Answer { clock_ms: observed.clock_ms, crashes: node.crashes };
                let Some(previous) = node.last_answer.replace(answer) else { continue };
                let clock_went_back = answer.clock_ms < previous.clock_ms;
                let has_crashed = answer.crashes > previous.crashes;
                let situations = [
                    (SECOND_ANSWER, true),
                    (BURST, ids.len() as u64 == MAX_COUNT),
                    (CLOCK_BACK, clock_went_back),
                    (RESTART, has_crashed),
                    (RESTART_EARLIER, clock_went_back && has_crashed),
                    (AFTER_MANY_CRASHES, answer.crashes == MAX_CRASHES),
                ];
                for (situation, has_occurred) in situations {
                    if has_occurred {
                        evidence.count(situation);
                    }
                }
            }
            _ => {}
        }
    }
    let answering_nodes = nodes.iter().filter(|node| node.last_answer.is_some()).count();
    evidence.count_many(TWO_NODES, u64::from(answering_nodes > 1));
}
