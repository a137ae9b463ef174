//! The rules of conflict graphs and of anomalies.
//!
//! The graph has three edges, one for each type of conflict. Whether they form a cycle is drawn for each student,
//! because it is the answer to the second question.

use super::*;
use crate::rules::{Part, Rules, rule};

/// Whether the earlier and the later of two operations are writes.
type Conflict = (bool, bool);

const READ_READ: Conflict = (false, false);
const READ_WRITE: Conflict = (false, true);
const WRITE_READ: Conflict = (true, false);
const WRITE_WRITE: Conflict = (true, true);
const CONFLICTS: [Conflict; 3] = [READ_WRITE, WRITE_READ, WRITE_WRITE];

/// The anomaly that two transactions risk, by what they write.
fn risk(history: &[Operation]) -> Kind {
    let writes: Vec<_> = history.iter().filter(|operation| operation.is_write).collect();
    match (writes[0].key == writes[1].key, writes[0].owner == writes[1].owner) {
        (true, _) => Kind::LostUpdate,
        (_, true) => Kind::ReadSkew,
        _ => Kind::WriteSkew,
    }
}

fn has_cycle(history: &[Operation]) -> bool {
    conflict(history, (0, 1)).and(conflict(history, (1, 0))).is_some()
}

fn overlaps(history: &[Operation]) -> bool {
    history.chunk_by(|one, next| one.owner == next.owner).count() > 2
}

/// A pair of operations for each edge, each on a key of its own, and a pair of reads, interleaved at random.
fn long_history(random: &mut Random, edges: [Edge; 3]) -> Vec<Operation> {
    let owners = shuffled(random, 0..3);
    let conflicts = shuffled(random, CONFLICTS);
    let keys = shuffled(random, ['u', 'x', 'y', 'z']);
    let mut pairs = [0, 1, 2]
        .map(|at| {
            let operation = |owner: usize, is_write| Operation { owner: owners[owner], is_write, key: keys[at] };
            vec![operation(edges[at].0, conflicts[at].0), operation(edges[at].1, conflicts[at].1)]
        })
        .to_vec();
    pairs.push(shuffled(random, 0..3)[..2].iter().map(|owner| read(*owner, keys[3])).collect());
    shuffled(random, [0, 0, 1, 1, 2, 2, 3, 3]).into_iter().map(|at: usize| pairs[at].remove(0)).collect()
}

impl Schedules {
    /// The edges, if the test says whether the operations at two positions give one.
    fn edges_where(&self, test: impl Fn(usize, usize) -> bool) -> Answer {
        let mut has = [[false; 3]; 3];
        for (late, other) in self.long.iter().enumerate() {
            for (early, one) in self.long[..late].iter().enumerate() {
                has[one.owner][other.owner] |= test(early, late);
            }
        }
        some_of(EDGES, arrow, |(from, to)| has[from][to])
    }

    fn is_among(&self, conflicts: &[Conflict], early: usize, late: usize) -> bool {
        self.long[early].key == self.long[late].key
            && conflicts.contains(&(self.long[early].is_write, self.long[late].is_write))
    }

    fn edges(&self, conflicts: &[Conflict]) -> Answer {
        self.edges_where(|early, late| self.is_among(conflicts, early, late))
    }

    fn risks_where(&self, test: fn(&[Operation]) -> bool) -> Answer {
        self.anomalies(|history| test(history).then(|| risk(history)))
    }
}

impl Rules for Schedules {
    /// The edges of the graphs that have a cycle.
    type Case = [Edge; 3];

    const CASES: &[Self::Case] = &[[(0, 1), (1, 2), (2, 0)], [(0, 1), (1, 0), (1, 2)]];
    const PARTS: &[Part<Self>] = &[
        Part {
            questions: &[0],
            answer: |it| it.edges(&CONFLICTS),
            rules: &[
                rule("two reads don't conflict", |it| it.edges(&[READ_READ, READ_WRITE, WRITE_READ, WRITE_WRITE])),
                rule("a read conflicts with a later write", |it| it.edges(&[WRITE_READ, WRITE_WRITE])),
                rule("a write conflicts with a later read", |it| it.edges(&[READ_WRITE, WRITE_WRITE])),
                rule("two writes conflict", |it| it.edges(&[READ_WRITE, WRITE_READ])),
                rule("a conflict is on one key", |it| {
                    it.edges_where(|early, late| it.long[early].is_write || it.long[late].is_write)
                }),
                rule("operations conflict at any distance", |it| {
                    it.edges_where(|early, late| early + 1 == late && it.is_among(&CONFLICTS, early, late))
                }),
                rule("an edge points to the later operation", |it| {
                    some_of(EDGES, arrow, |(from, to)| conflict(&it.long, (to, from)).is_some())
                }),
            ],
        },
        Part {
            questions: &[1],
            answer: |it| orders(|order| backward_edge(&it.long, order).is_none()),
            rules: &[
                rule("the commits don't give the order", |it| it.naive_answers().remove(1)),
                rule("the starts don't give the order", |it| {
                    orders(|order| {
                        order.is_sorted_by_key(|owner| it.long.iter().position(|operation| operation.owner == *owner))
                    })
                }),
            ],
        },
        Part {
            questions: &[2],
            answer: |it| it.risks_where(has_cycle),
            rules: &[
                rule("an anomaly needs a cycle", |it| it.risks_where(|_| true)),
                rule("an overlap is not enough", |it| it.risks_where(overlaps)),
                rule("skew needs no key that both write", |it| {
                    it.risks_where(|history| has_cycle(history) && risk(history) == Kind::LostUpdate)
                }),
            ],
        },
    ];

    fn candidate(random: &mut Random, cycle: Self::Case) -> Option<Self> {
        let risks = shuffled(random, ANOMALIES.map(|(kind, _)| kind));
        let short = [(risks[0], true), (risks[1], true), (pick(random, &risks), false)].map(|(risk, is_anomalous)| {
            draw_until(random, |random| {
                Some(short_history(random, risk))
                    .filter(|history| overlaps(history) && has_cycle(history) == is_anomalous)
            })
        });
        let short = shuffled(random, short);
        let acyclic = [(0, 1), (1, 2), (0, 2)];
        let edges = pick(random, &[acyclic, acyclic, cycle]);
        // Giving up would favour the graphs that are easier to draw.
        Some(draw_until(random, |random| {
            let drawn = Schedules { long: long_history(random, edges), short: short.clone() };
            Self::PARTS[..2].iter().all(|part| part.is_fair(&drawn)).then_some(drawn)
        }))
    }
}
