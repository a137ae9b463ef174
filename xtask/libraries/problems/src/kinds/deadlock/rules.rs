//! The rules for finding, ending and preventing a deadlock.

use sim::Random;

use super::*;
use crate::kinds::parts::{pick, shuffled};
use crate::rules::{Part, Rules, rule};

use Mode::{Exclusive, Shared};

impl Locks {
    fn cycle_where(&self, waits: fn(&Lock, usize) -> bool) -> Answer {
        self.choice(&self.cycle(&self.edges_where(waits)))
    }

    fn stuck_where(&self, waits: fn(&Lock, usize) -> bool) -> Answer {
        self.choice(&self.stuck(&self.edges_where(waits)))
    }

    fn askers(&self, edges: &[Edge]) -> Answer {
        self.choice(&edges.iter().map(|(asker, _)| *asker).collect::<Vec<_>>())
    }

    fn prevented(&self) -> Answer {
        self.aborted(&self.forbidden(|one, other| self.is_older(one, other)))
    }
}

/// A cycle of this length, two transactions in a row behind it, one that gets its lock, and one that waits for that.
fn draw_locks(random: &mut Random, length: usize) -> Vec<Lock> {
    let mut cycle = shuffled(random, 0..length + 4);
    let [near, far, free, delayed] = [(); 4].map(|()| cycle.remove(0));
    let mut waits: Vec<_> = (0..length).map(|at| (cycle[at], vec![cycle[(at + 1) % length]])).collect();
    for (at, other) in shuffled(random, 0..length).into_iter().zip([free, delayed]) {
        waits[at].1.push(other);
    }
    waits.extend([
        (near, vec![pick(random, &cycle)]),
        (far, vec![near]),
        (delayed, vec![free]),
        (free, vec![pick(random, &cycle)]),
    ]);
    let locks = shuffled(random, waits).into_iter().enumerate().map(|(at, (asker, mut holders))| {
        holders.sort_unstable();
        let (held, wanted) = match holders.len() {
            _ if asker == free => (Shared, Shared),
            1 => pick(random, &[(Exclusive, Shared), (Exclusive, Exclusive), (Shared, Exclusive)]),
            _ => (Shared, Exclusive),
        };
        Lock { place: 3 * at / (length + 4), holders, held, asker, wanted }
    });
    locks.collect()
}

impl Rules for Locks {
    /// The length of the cycle, and the rule that prevents it.
    type Case = (usize, Prevention);

    const CASES: &[Self::Case] =
        &[(3, Prevention::WaitDie), (4, Prevention::WaitDie), (3, Prevention::WoundWait), (4, Prevention::WoundWait)];
    const PARTS: &[Part<Self>] = &[
        Part {
            questions: &[0],
            answer: |it| it.choice(&it.cycle(&it.edges())),
            rules: &[
                rule("not only the first holder counts", |it| {
                    it.cycle_where(|lock, holder| lock.conflicts() && lock.holders.first() == Some(&holder))
                }),
                rule("not only the last holder counts", |it| {
                    it.cycle_where(|lock, holder| lock.conflicts() && lock.holders.last() == Some(&holder))
                }),
                rule("a reader waits for a writer", |it| it.cycle_where(|lock, _| lock.wanted == Exclusive)),
                rule("a writer waits for a reader", |it| it.cycle_where(|lock, _| lock.held == Exclusive)),
                rule("readers don't conflict", |it| it.cycle_where(|_, _| true)),
                rule("the local graphs are joined", |it| {
                    it.choice(&[0, 1, 2].map(|place| it.cycle(&it.local_edges(place))).concat())
                }),
                rule("a path to a cycle is not on it", |it| it.choice(&it.stuck(&it.edges()))),
            ],
        },
        Part {
            questions: &[1],
            answer: |it| it.choice(&it.stuck(&it.edges())),
            rules: &[
                rule("a writer waits for a writer", |it| it.stuck_where(|lock, _| lock.held != lock.wanted)),
                rule("readers don't conflict", |it| it.stuck_where(|_, _| true)),
                rule("some waits end", |it| it.askers(&it.edges())),
                rule("a cycle blocks others too", |it| it.choice(&it.cycle(&it.edges()))),
                rule("a wait may be indirect", |it| {
                    let cycle = it.cycle(&it.edges());
                    it.askers(&it.edges_where(|lock, holder| lock.conflicts() && cycle.contains(&holder)))
                }),
            ],
        },
        Part {
            questions: &[2],
            answer: |it| it.youngest(&it.cycle(&it.edges())),
            rules: &[
                rule("the victim is on the cycle", |it| it.youngest(&it.stuck(&it.edges()))),
                rule("the youngest began last", |it| whole(it.oldest_first(&it.cycle(&it.edges()))[0] + 1)),
                rule("a number is not an age", |it| whole(it.cycle(&it.edges()).last().map_or(0, |at| at + 1))),
            ],
        },
        Part {
            questions: &[3],
            answer: Self::prevented,
            rules: &[
                rule("some waits are allowed", |it| it.aborted(&it.edges())),
                rule("the younger one aborts", |it| it.aborted(&it.forbidden(|one, other| it.is_older(other, one)))),
                rule("a number is not an age", |it| it.aborted(&it.forbidden(|one, other| one < other))),
                rule("wait-die is not wound-wait", |it| {
                    let allowed = it.forbidden(|one, other| it.is_older(other, one));
                    it.aborted(&allowed.into_iter().map(|(asker, holder)| (holder, asker)).collect::<Vec<_>>())
                }),
            ],
        },
    ];

    fn candidate(random: &mut Random, (length, prevention): Self::Case) -> Option<Self> {
        let mut drawn = Locks { locks: draw_locks(random, length), by_age: (0..length + 4).collect(), prevention };
        if !Self::PARTS[..2].iter().all(|part| part.is_fair(&drawn)) {
            return None;
        }
        Self::PARTS[2].redraw(&mut drawn, |it| {
            it.by_age = shuffled(random, 0..length + 4);
            it.prevented().boxes() == length
        })?;
        Some(drawn)
    }
}
