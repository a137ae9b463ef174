//! Owners and replicas on a ring with virtual nodes, and the keys that move when a node joins.
//!
//! The naive rules take the nearest node, put two replicas on one node, and give a new node the arc after it.

mod rules;

use rand::RngExt;
use sim::Random;

use super::circle::{POSITIONS, point};
use super::parts::{list, node, numbers, question, shuffled, some_of, subset, which};
use crate::figure::{Figure, Fill, Stroke};
use crate::instance::{FirstEdition, Instance, draw_hard};
use crate::notation::Notation;
use crate::problem::{Answer, Block, Problem, Question};

/// A ring, and the keys that the questions ask about.
pub(super) struct Ring {
    /// The position and the node of each virtual node, in ascending order.
    points: Vec<(usize, usize)>,
    keys: Vec<usize>,
    replicated_key: usize,
    /// The positions of the node that joins.
    joining: [usize; 2],
}

/// The number of clockwise steps between two positions.
fn distance(from: usize, to: usize) -> usize {
    (to + POSITIONS - from) % POSITIONS
}

fn name((position, owner): (usize, usize)) -> String {
    format!("{} at {position}", node(owner))
}

impl Ring {
    fn any(random: &mut Random) -> Self {
        // One virtual node in each eighth of the ring keeps the labels apart.
        let points: Vec<_> = shuffled(random, [0, 0, 1, 1, 2, 2, 3, 3])
            .into_iter()
            .enumerate()
            .map(|(at, owner)| (8 * at + random.random_range(0..5), owner))
            .collect();
        let arcs = subset(random, 8, 2);
        let joining = [0, 1].map(|at| 8 * arcs[at] + random.random_range(6..8));
        Ring { points, joining, keys: subset(random, POSITIONS, 6), replicated_key: random.random_range(0..POSITIONS) }
    }

    fn walk(&self, key: usize) -> Vec<(usize, usize)> {
        let mut points = self.points.clone();
        points.sort_by_key(|(position, _)| distance(key, *position));
        points
    }

    fn choice(&self, test: impl Fn(usize) -> bool) -> Answer {
        some_of(self.keys.iter().copied(), |key| key.to_string(), test)
    }

    fn owner_question(&self) -> Question {
        let step = list(self.keys.iter().map(|key| format!("{key} reaches {}", name(self.walk(*key)[0]))));
        question(
            format!(
                "Which nodes own the keys at {}? Give a node's number for each key, such as 2 for n2.",
                list(&self.keys)
            ),
            numbers(self.keys.iter().map(|key| self.walk(*key)[0].1 + 1)),
            [format!("Going clockwise, {step}.")],
        )
    }

    fn replica_question(&self) -> Question {
        let walk = self.walk(self.replicated_key);
        let firsts = which(walk.len(), |at| walk[..at].iter().all(|earlier| earlier.1 != walk[at].1));
        let step = format!(
            "The walk meets {}. It skips a node that already has a replica.",
            list(walk[..=firsts[2]].iter().copied().map(name))
        );
        question(
            format!(
                "The key at {} needs three replicas, so that it survives the loss of any two nodes. They are placed \
                 as early as possible on a clockwise walk from the key. Give the numbers of their nodes, in that \
                 order.",
                self.replicated_key
            ),
            numbers(firsts[..3].iter().map(|at| walk[*at].1 + 1)),
            [step],
        )
    }

    fn join_question(&self) -> Question {
        let arcs = self.joining.map(|end| ((self.walk(end)[self.points.len() - 1].0 + 1) % POSITIONS, end));
        let steps = arcs.map(|(start, end)| {
            format!("The virtual node at {end} takes the arc before it: the positions from {start} clockwise to {end}.")
        });
        let [one, other] = self.joining;
        question(
            format!("n5 joins, with virtual nodes at {one} and {other}. Which of these keys get a new owner?"),
            self.choice(|key| arcs.iter().any(|&(start, end)| distance(start, key) <= distance(start, end))),
            steps,
        )
    }

    fn figure(&self) -> Block {
        let mut figure = Figure::new(300, 300, format!("A ring with {}.", list(self.points.iter().copied().map(name))));
        figure.circle(point(0, 0), 115, Fill::Empty);
        for &(position, owner) in &self.points {
            figure.circle(point(position, 115), 4, Fill::Solid);
            figure.label(point(position, 135), node(owner));
            figure.label(point(position, 96), position.to_string());
        }
        figure.line(&(0..=10).map(|position| point(position, 50)).collect::<Vec<_>>(), Stroke::Solid);
        figure.arrow(point(10, 50), point(13, 50), 0);
        Block::Figure(figure)
    }
}

impl Instance for Ring {
    fn problem(&self) -> Problem {
        let setting = "A ring for consistent hashing has the positions 0 to 63. Each of four nodes has two positions \
            on it, its virtual nodes. A key belongs to its successor: the first node at or after the key's position, \
            going clockwise.";
        Problem {
            statement: vec![Block::text(setting), self.figure()],
            questions: vec![self.owner_question(), self.replica_question(), self.join_question()],
            working: Vec::new(),
        }
    }

    fn notations(&self) -> Vec<Notation> {
        // The node that joins is a wrong answer, and not an unreadable one.
        let nodes = Notation::words(["node", "nodes"]).with_names((0..5).map(|owner| (node(owner), owner + 1)));
        vec![nodes.clone().for_each("key", &self.keys), nodes]
    }
}

impl FirstEdition for Ring {
    fn draw(random: &mut Random) -> Self {
        draw_hard(random, |random| {
            let ring = Ring::any(random);
            (!ring.keys.contains(&ring.replicated_key) && ring.join_question().answer.is_mixed()).then_some(ring)
        })
    }

    fn naive_answers(&self) -> Vec<Answer> {
        let nearest = self
            .keys
            .iter()
            .filter_map(|&key| self.points.iter().min_by_key(|(at, _)| distance(key, *at).min(distance(*at, key))));
        vec![
            numbers(nearest.map(|(_, owner)| owner + 1)),
            numbers(self.walk(self.replicated_key)[..3].iter().map(|(_, owner)| owner + 1)),
            self.choice(|key| {
                self.joining.iter().any(|&start| distance(start, key) < distance(start, self.walk(start)[0].0))
            }),
        ]
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::kind::{answers, samples};

    fn met(points: &[(usize, usize)], key: usize) -> Vec<usize> {
        let mut met = Vec::new();
        for position in (key..POSITIONS).chain(0..key) {
            met.extend(
                points
                    .iter()
                    .find(|point| point.0 == position)
                    .map(|point| point.1 + 1)
                    .filter(|owner| !met.contains(owner)),
            );
        }
        met
    }

    #[test]
    fn the_answers_agree_with_a_walk_over_every_position() {
        for ring in samples::<Ring>() {
            let joined = [&ring.points[..], &ring.joining.map(|position| (position, 4))].concat();
            let owner = |key| met(&ring.points, key)[0];
            let expected = [
                numbers(ring.keys.iter().copied().map(owner)),
                numbers(met(&ring.points, ring.replicated_key).into_iter().take(3)),
                ring.choice(|key| met(&joined, key)[0] != owner(key)),
            ];
            assert_eq!(answers(&ring), expected);
        }
    }

    /// Stoica et al. 2001, figure 2: nodes at 0, 1 and 3 have the keys 6, 1 and 2. A new node at 7 takes the key 6.
    #[test]
    fn the_keys_of_the_chord_paper_find_their_successors() {
        let ring =
            Ring { points: vec![(0, 0), (1, 1), (3, 2)], keys: vec![6, 1, 2], replicated_key: 0, joining: [7, 7] };
        assert_eq!(answers(&ring)[0], numbers([1, 2, 3]));
        assert_eq!(answers(&ring)[2].to_string(), "6");
    }
}
