//! Nodes that each deliver some of the messages, and must do so in one common order.
//!
//! Such an order exists exactly if the relation "some node delivered this message before that one" has no cycle. It is
//! not enough that every two nodes agree: three nodes can form a cycle in which no two share more than one message.

use std::collections::{BTreeMap, VecDeque};

/// An observation that a node delivered one message before another, not necessarily right before it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Before<N, M> {
    /// The node that delivered both messages.
    pub node: N,
    /// The message that it delivered first.
    pub earlier: M,
    /// The message that it delivered afterwards.
    pub later: M,
}

/// Observations that no single order explains. The later message of each is the earlier message of the next, and the
/// last one leads back to the first. No node appears twice.
pub type Cycle<N, M> = Vec<Before<N, M>>;

/// The order in which each node has delivered its messages so far.
///
/// Two values are equal if each node has the same order, however the deliveries of different nodes were interleaved.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Orders<N, M> {
    /// The most nodes that a reported cycle may have.
    max_nodes: usize,
    /// The messages of each node, in order.
    delivered: BTreeMap<N, Vec<M>>,
    /// For each message, its index in the order of each node that has delivered it.
    indices: BTreeMap<M, BTreeMap<N, usize>>,
}

impl<N: Copy + Ord, M: Copy + Ord> Orders<N, M> {
    /// Empty orders that must never form a cycle.
    pub fn acyclic() -> Self {
        Orders { max_nodes: usize::MAX, delivered: BTreeMap::new(), indices: BTreeMap::new() }
    }

    /// Empty orders in which every two nodes must agree. Longer cycles are not reported.
    pub fn pairwise() -> Self {
        Orders { max_nodes: 2, ..Self::acyclic() }
    }

    /// Takes note of the next delivery. If the node has delivered the message before, only the first time counts.
    ///
    /// # Errors
    ///
    /// If the delivery closes a cycle. The error is a shortest such cycle, and this delivery is its end.
    pub fn deliver(&mut self, node: N, message: M) -> Result<(), Cycle<N, M>> {
        if self.has(node, message) {
            return Ok(());
        }
        let cycle = self.cycle(node, message);
        let order = self.delivered.entry(node).or_default();
        self.indices.entry(message).or_default().insert(node, order.len());
        order.push(message);
        cycle.map_or(Ok(()), Err)
    }

    fn has(&self, node: N, message: M) -> bool {
        self.indices.get(&message).is_some_and(|indices| indices.contains_key(&node))
    }

    /// Searches breadth first for a message that has to come after `message`, and that `node` has already delivered.
    fn cycle(&self, node: N, message: M) -> Option<Cycle<N, M>> {
        let mut reached: BTreeMap<M, Before<N, M>> = BTreeMap::new();
        // The index from which on a node's messages have been reached, so that each is looked at once.
        let mut scanned: BTreeMap<N, usize> = BTreeMap::new();
        let mut queue = VecDeque::from([(message, 2)]);
        while let Some((earlier, nodes)) = queue.pop_front().filter(|(_, nodes)| *nodes <= self.max_nodes) {
            for (&other, &index) in self.indices.get(&earlier)? {
                let order = &self.delivered[&other];
                let end = scanned.entry(other).or_insert(order.len());
                for &later in order.get(index + 1..*end).unwrap_or_default() {
                    if later == message || reached.contains_key(&later) {
                        continue;
                    }
                    reached.insert(later, Before { node: other, earlier, later });
                    if self.has(node, later) {
                        let last = Before { node, earlier: later, later: message };
                        let back = std::iter::successors(Some(last), |step| reached.get(&step.earlier).copied());
                        let mut cycle: Cycle<N, M> = back.collect();
                        cycle.reverse();
                        return Some(cycle);
                    }
                    queue.push_back((later, nodes + 1));
                }
                *end = (index + 1).min(*end);
            }
        }
        None
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The first cycle, as "0:ab 1:ba". Each text is the order of one node, and the nodes deliver one after another.
    fn first_cycle(mut orders: Orders<usize, char>, nodes: &[&str]) -> Option<String> {
        let mut all = nodes.iter().enumerate().flat_map(|(node, order)| order.chars().map(move |it| (node, it)));
        let cycle = all.find_map(|(node, message)| orders.deliver(node, message).err())?;
        let steps: Vec<String> = cycle.iter().map(|it| format!("{}:{}{}", it.node, it.earlier, it.later)).collect();
        Some(steps.join(" "))
    }

    #[test]
    fn parts_of_one_order_have_no_cycle() {
        assert_eq!(first_cycle(Orders::acyclic(), &["ace", "bcd", "", "abde", "e"]), None);
    }

    #[test]
    fn two_nodes_that_disagree_are_a_cycle_whatever_lies_between() {
        for orders in [Orders::acyclic(), Orders::pairwise()] {
            assert_eq!(first_cycle(orders, &["axb", "bya"]).unwrap(), "0:ab 1:ba");
        }
    }

    #[test]
    fn a_ring_is_a_cycle_although_all_pairs_agree() {
        let ring = ["ab", "cd", "bc", "da"];
        assert_eq!(first_cycle(Orders::acyclic(), &ring).unwrap(), "0:ab 2:bc 1:cd 3:da");
        assert_eq!(first_cycle(Orders::pairwise(), &ring), None);
    }

    #[test]
    fn a_pair_that_disagrees_is_found_after_a_ring() {
        assert_eq!(first_cycle(Orders::pairwise(), &["ab", "bc", "ca", "cb"]).unwrap(), "1:bc 3:cb");
    }

    #[test]
    fn the_shortest_cycle_is_reported() {
        assert_eq!(first_cycle(Orders::acyclic(), &["ab", "bc", "axc", "ca"]).unwrap(), "2:ac 3:ca");
    }

    #[test]
    fn only_the_first_delivery_of_a_message_counts() {
        assert_eq!(first_cycle(Orders::acyclic(), &["aba", "ab"]), None);
    }

    #[test]
    fn there_is_a_cycle_exactly_if_no_order_fits_all_nodes() {
        let whole = ["abc", "acb", "bac", "bca", "cab", "cba"];
        let parts: Vec<&str> = whole.iter().flat_map(|order| [*order, &order[..2]]).collect();
        let fits = |order: &str, part: &str| order.chars().filter(|it| part.contains(*it)).eq(part.chars());
        for pick in 0..12 * 12 * 12 {
            let nodes = [pick % 12, pick / 12 % 12, pick / 144].map(|index| parts[index]);
            let has_order = whole.iter().any(|order| nodes.iter().all(|part| fits(order, part)));
            assert_eq!(first_cycle(Orders::acyclic(), &nodes).is_none(), has_order, "{nodes:?}");
        }
    }
}
