//! Total order from consensus, with two nodes and three messages that reach them in any order. Consensus decides on any
//! proposal of its round, and a node learns that at any later time.

use crate::search::{Model, Next, Verdict, expect};

const MESSAGES: usize = 3;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
enum Change {
    #[default]
    None,
    DeliversInOrderOfArrival,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct Node {
    pending: Vec<usize>,
    round: usize,
    proposal: Option<Vec<usize>>,
    delivered: Vec<usize>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct System {
    change: Change,
    nodes: [Node; 2],
    decisions: Vec<Vec<usize>>,
}

impl Node {
    fn propose(&mut self) {
        self.proposal = Some((0..MESSAGES).filter(|id| self.pending.contains(id)).collect());
    }

    fn deliver(&mut self, mut decided: Vec<usize>, change: Change) {
        decided.retain(|id| !self.delivered.contains(id));
        match change {
            Change::None => decided.sort(),
            Change::DeliversInOrderOfArrival => {
                decided.sort_by_key(|id| self.pending.iter().position(|other| other == id))
            }
        }
        self.pending.retain(|id| !decided.contains(id));
        self.delivered.extend(decided);
        self.proposal = None;
        self.round += 1;
    }
}

impl Model for System {
    fn next(&self, next: &mut Next<'_, Self>) {
        for (index, node) in self.nodes.iter().enumerate() {
            for id in (0..MESSAGES).filter(|id| !node.pending.contains(id) && !node.delivered.contains(id)) {
                next.step(|system| system.nodes[index].pending.push(id));
            }
            match (&node.proposal, self.decisions.get(node.round)) {
                (None, _) if node.pending.is_empty() => {}
                (None, _) => next.step(|system| system.nodes[index].propose()),
                (Some(proposal), None) => next.step(|system| system.decisions.push(proposal.clone())),
                (Some(_), Some(decided)) => {
                    next.step(|system| system.nodes[index].deliver(decided.clone(), self.change))
                }
            }
        }
    }

    fn is_safe(&self) -> bool {
        self.nodes[0].delivered.iter().zip(&self.nodes[1].delivered).all(|(one, other)| one == other)
    }

    fn is_done(&self) -> bool {
        self.nodes.iter().all(|node| node.delivered.len() == MESSAGES)
    }
}

#[test]
fn both_nodes_deliver_all_messages_in_one_order() {
    expect(Verdict::Holds, [System { change: Change::None, ..System::default() }]);
}

#[test]
fn without_sorting_the_orders_differ() {
    expect(Verdict::Unsafe, [System { change: Change::DeliversInOrderOfArrival, ..System::default() }]);
}
