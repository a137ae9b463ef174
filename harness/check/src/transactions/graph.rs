//! Who must have come before whom, as a graph.

use super::{Because, Transactions};
use crate::history::Outcome;

/// From which node, to which, and why.
pub(super) type Edge = (u32, u32, Because);

/// Transactions by their places in the history; behind them, if the history is judged strictly, the moments at which one was over.
pub(super) struct Graph {
    /// How many transactions there are.
    pub transactions: usize,
    /// By node, where its edges begin in `edges`.
    starts: Vec<u32>,
    edges: Vec<(u32, Because)>,
}

impl Graph {
    /// What follows from the lists alone.
    pub fn of(transactions: usize, before: &[Edge]) -> Graph {
        Graph::with_nodes(transactions, transactions, before)
    }

    /// What follows from the lists and from real time.
    pub fn strict<K, E>(history: &Transactions<K, E>, mut before: Vec<Edge>) -> Graph {
        let nodes = real_time(history, &mut before);
        Graph::with_nodes(history.len(), nodes, &before)
    }

    fn with_nodes(transactions: usize, nodes: usize, before: &[Edge]) -> Graph {
        let mut starts = vec![0; nodes + 1];
        before.iter().for_each(|(from, ..)| starts[*from as usize + 1] += 1);
        for node in 0..nodes {
            starts[node + 1] += starts[node];
        }
        let mut next = starts.clone();
        let mut edges = vec![(0, Because::Appended); before.len()];
        for &(from, to, because) in before {
            let place = &mut next[from as usize];
            edges[*place as usize] = (to, because);
            *place += 1;
        }
        Graph { transactions, starts, edges }
    }

    pub fn len(&self) -> usize {
        self.starts.len() - 1
    }

    /// What comes behind a node, and why.
    pub fn behind(&self, node: u32) -> &[(u32, Because)] {
        &self.edges[self.starts[node as usize] as usize..self.starts[node as usize + 1] as usize]
    }

    /// Whether the transactions can be put in an order in which all edges lead forward and, if `strict`, none stands behind one that
    /// was called after it was over. Then there is no circle. Most histories are like that, and it is much cheaper to see than
    /// where circles are. The graph must be [that of the lists alone](Graph::of): this needs no nodes for moments.
    ///
    /// Each is put in its place as soon as it has been called and all before it have theirs (Kahn 1962). One that failed waits for its
    /// call too, though real time does not bind it: at worst, circles are then looked for in vain.
    pub fn has_order<K, E>(&self, history: &Transactions<K, E>, strict: bool) -> bool {
        let operations = history.operations();
        // By transaction, for how many things it waits: its call, and each edge that leads to it.
        let mut waits = vec![1_u32; self.transactions];
        self.edges.iter().for_each(|(to, _)| waits[*to as usize] += 1);
        let (mut placed, mut ready) = (0, Vec::new());
        for (called, operation) in (0..).zip(operations) {
            let mut wait_less = |one: u32, ready: &mut Vec<u32>| {
                waits[one as usize] -= 1;
                if waits[one as usize] == 0 {
                    ready.push(one);
                }
            };
            wait_less(called, &mut ready);
            while let Some(one) = ready.pop() {
                // It had to wait for this call, so it stands behind the one that was called.
                if strict
                    && operations[one as usize].returned().is_some_and(|over| over.place < operation.invoked.place)
                {
                    return false;
                }
                placed += 1;
                self.behind(one).iter().for_each(|(to, _)| wait_less(*to, &mut ready));
            }
        }
        placed == self.transactions
    }
}

/// That one was over before another was called is a relation of each with nearly each. It needs few edges if the moments at which
/// transactions were over are nodes, each before the next. Gives how many nodes there are.
fn real_time<K, E>(history: &Transactions<K, E>, before: &mut Vec<Edge>) -> usize {
    // Each call and each return knows its place, so nothing has to be sorted.
    let mut moments = vec![None; history.moments()];
    for (number, operation) in (0_u32..).zip(history.operations()) {
        if !matches!(operation.outcome, Outcome::Failed) {
            moments[operation.invoked.place] = Some((number, false));
        }
        if let Some(at) = operation.returned() {
            moments[at.place] = Some((number, true));
        }
    }
    let (mut nodes, mut last) = (history.len() as u32, None);
    for (number, is_over) in moments.into_iter().flatten() {
        if is_over {
            before.push((number, nodes, Because::WasOver));
            before.extend(last.map(|last| (last, nodes, Because::WasOver)));
            last = Some(nodes);
            nodes += 1;
        } else {
            before.extend(last.map(|last| (last, number, Because::WasOver)));
        }
    }
    nodes as usize
}
