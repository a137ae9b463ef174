//! The rules of consistent hashing.

use super::*;
use crate::kinds::parts::pick;
use crate::rules::{Part, Rules, rule};

/// The first three different nodes.
fn three_of(walk: impl IntoIterator<Item = (usize, usize)>) -> Answer {
    let mut seen = [false; 4];
    numbers(
        walk.into_iter()
            .filter(|(_, owner)| !std::mem::replace(&mut seen[*owner], true))
            .map(|(_, owner)| owner + 1)
            .take(3),
    )
}

impl Ring {
    /// The owners, if a key goes to the position that is closest by this measure.
    fn owners(&self, measure: fn(usize, usize) -> usize) -> Answer {
        let closest = self.keys.iter().filter_map(|key| self.points.iter().min_by_key(|(at, _)| measure(*key, *at)));
        numbers(closest.map(|(_, owner)| owner + 1))
    }

    fn successor(&self, key: usize) -> usize {
        self.points.iter().find(|(at, _)| *at >= key).unwrap_or(&self.points[0]).0
    }

    fn taken_by(&self, joining: &[usize]) -> Answer {
        self.choice(|key| joining.iter().any(|at| distance(key, *at) < distance(key, self.successor(key))))
    }

    /// Keys at a node, behind the last node and near the new ones, which would seldom come together by chance.
    fn draw_keys(&self, random: &mut Random) -> Vec<usize> {
        let last = self.points[self.points.len() - 1].0;
        let mut keys = vec![pick(random, &self.points).0, random.random_range(last + 1..POSITIONS)];
        keys.extend(self.joining.map(|at| at - random.random_range(0..4)));
        keys.extend([(); 2].map(|()| random.random_range(0..POSITIONS)));
        shuffled(random, keys)
    }
}

impl Rules for Ring {
    /// The number of keys that move.
    type Case = usize;

    const CASES: &[Self::Case] = &[2, 3];
    const PARTS: &[Part<Self>] = &[
        Part {
            questions: &[0],
            answer: |it| it.owners(distance),
            rules: &[
                rule("a node owns its own position", |it| it.owners(|key, at| distance(key + 1, at))),
                rule("the ring wraps around", |it| {
                    it.owners(|key, at| if at >= key { at - key } else { POSITIONS + key - at })
                }),
                rule("the nearest node need not be the owner", |it| {
                    it.owners(|key, at| distance(key, at).min(distance(at, key)))
                }),
                rule("the walk is clockwise", |it| it.owners(|key, at| distance(at, key))),
            ],
        },
        Part {
            questions: &[1],
            answer: |it| three_of(it.walk(it.replicated_key)),
            rules: &[
                rule("a node gets one replica", |it| {
                    numbers(it.walk(it.replicated_key)[..3].iter().map(|(_, owner)| owner + 1))
                }),
                rule("the owner gets the first", |it| three_of(it.walk(it.replicated_key).into_iter().skip(1))),
                rule("the walk is clockwise", |it| three_of(it.walk(it.replicated_key).into_iter().rev())),
                rule("positions give the order, not names", |it| {
                    numbers((0..3).map(|step| (it.walk(it.replicated_key)[0].1 + step) % 4 + 1))
                }),
            ],
        },
        Part {
            questions: &[2],
            answer: |it| it.taken_by(&it.joining),
            rules: &[
                rule("the successor keeps the rest of its arc", |it| {
                    it.choice(|key| it.joining.iter().any(|at| it.successor(*at) == it.successor(key)))
                }),
                rule("the first virtual node takes keys", |it| it.taken_by(&it.joining[1..])),
                rule("the second virtual node takes keys", |it| it.taken_by(&it.joining[..1])),
                rule("a node takes the arc before it", |it| it.naive_answers().remove(2)),
            ],
        },
    ];

    fn candidate(random: &mut Random, moved: Self::Case) -> Option<Self> {
        let mut ring = Ring::any(random);
        let keys = ring.points.iter().map(|(at, _)| distance(random.random_range(1..4), *at)).collect::<Vec<_>>();
        Self::PARTS[1].choose(&mut ring, shuffled(random, keys), |it, key| it.replicated_key = key)?;
        Self::PARTS[2].redraw(&mut ring, |it| {
            it.keys = it.draw_keys(random);
            let is_new = |at: usize| it.keys[at] != it.replicated_key && !it.keys[..at].contains(&it.keys[at]);
            (0..it.keys.len()).all(is_new) && it.taken_by(&it.joining).boxes() == moved
        })?;
        Some(ring)
    }
}
