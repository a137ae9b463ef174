//! The rules for merging a PN-counter and an observed-remove set.

use super::*;
use crate::rules::{Part, Rules, rule};

/// A set of steps or of tags, with a bit for each number.
type Bits = u16;

/// The tags of one element that a replica knows of, and those of them that are cancelled.
type Tags = (Bits, Bits);

fn join((added, removed): Tags, other: Tags) -> Tags {
    (added | other.0, removed | other.1)
}

fn last_two(values: &[i64]) -> Answer {
    Answer::Numbers(values[values.len() - 2..].into())
}

impl Merges {
    /// The sum of the updates in these steps of the counter.
    fn sum(&self, steps: Bits) -> i64 {
        let amount = |(at, step): (usize, &Step<i64>)| match step {
            Step::Update(_, amount) if steps >> at & 1 == 1 => *amount,
            _ => 0,
        };
        self.counter.iter().enumerate().map(amount).sum()
    }

    /// The steps that a replica takes in the run of the counter.
    fn steps_of(&self, replica: usize) -> Bits {
        self.counter.iter().rfold(0, |bits, step| (bits << 1) | Bits::from(step.replica() == replica))
    }

    /// The two values, if `merge` spreads the known steps. It also gets the receiver and the sender.
    fn spreading(&self, merge: impl Fn(&mut [Bits; 3], usize, usize)) -> Answer {
        let mut known = [0; 3];
        let mut values = Vec::new();
        for (at, step) in self.counter.iter().enumerate() {
            match *step {
                Step::Update(replica, _) => known[replica] |= 1 << at,
                Step::Merge { into, from } => merge(&mut known, into, from),
            }
            if at + 2 >= self.counter.len() {
                values.push(self.sum(known[step.replica()]));
            }
        }
        Answer::Numbers(values)
    }

    /// The two values, if a replica has only one number.
    fn merging_values(&self, merge: fn(i64, i64) -> i64) -> Answer {
        last_two(&trace(
            &self.counter,
            0,
            |value, _, _, amount| *value += amount,
            |value, other| *value = merge(*value, other),
        ))
    }

    fn with_one_vector(&self) -> Answer {
        let states = trace(
            &self.counter,
            [0_i64; 3],
            |state, replica, _, amount| state[replica] += amount,
            |state, other| *state = [0, 1, 2].map(|at| state[at].max(other[at])),
        );
        last_two(&states.iter().map(|state| state.iter().sum()).collect::<Vec<_>>())
    }

    /// The final set, if this is how states are merged. An addition gets a tag only if `is_tagged` holds before it.
    fn set_with(&self, merge: fn(Tags, Tags) -> Tags, is_tagged: fn(Tags) -> bool) -> Answer {
        let update = |state: &mut [Tags; 3], _, tag: usize, change| match change {
            Change::Add(element) => state[element].0 |= Bits::from(is_tagged(state[element])) << tag,
            Change::Remove(element) => state[element].1 = state[element].0,
        };
        let states = trace(&self.set, [(1, 0); 3], update, |state, other| {
            *state = [0, 1, 2].map(|at| merge(state[at], other[at]))
        });
        let last = states[states.len() - 1];
        elements(|element| last[element].0 != last[element].1)
    }

    /// The final set, if `stays` decides from the step and the replica of an element's addition and of its removal.
    fn deciding(&self, stays: fn((usize, usize), (usize, usize)) -> bool) -> Answer {
        let find = |wanted| {
            let at = self.set.iter().position(|step| matches!(step, Step::Update(_, change) if *change == wanted))?;
            Some((at, self.set[at].replica()))
        };
        elements(|element| {
            find(Change::Remove(element))
                .is_none_or(|removal| find(Change::Add(element)).is_some_and(|addition| stays(addition, removal)))
        })
    }

    /// The last two merges go to different replicas. Two merges into one replica would tell it of every update.
    fn with_a_counter(random: &mut Random) -> Option<Self> {
        let choices: [&[i64]; 5] = [&[-1, -2], &[-3, -4], &[5, 6], &[7, 8, 9], &[10, 11, 12]];
        let amounts = choices.map(|amounts| pick(random, amounts));
        let mut counter = script(random, amounts);
        for (step, into) in counter.iter_mut().rev().zip(shuffled(random, 0..3)).take(2) {
            *step = Step::Merge { into, from: (into + pick(random, &[1, 2])) % 3 };
        }
        let merges = Merges { counter, set: Vec::new() };
        let Answer::Numbers(values) = (Self::PARTS[0].answer)(&merges) else { unreachable!("the values are numbers") };
        // Each number earns marks of its own, so the sum of all updates must be wrong for both.
        (values[0] != values[1] && !values.contains(&merges.sum(Bits::MAX)) && Self::PARTS[0].is_fair(&merges))
            .then_some(merges)
    }
}

/// A run in which one removal has observed an addition of another replica, and one is concurrent with an addition.
fn set_script(random: &mut Random, remaining: usize) -> Vec<Step<Change>> {
    let names = shuffled(random, 0..3);
    let [observed, concurrent, spare] = [(); 3].map(|()| shuffled(random, 0..3));
    let third = if remaining == 2 { Change::Add(names[2]) } else { Change::Remove(names[2]) };
    let mut threads = [
        vec![
            Step::Update(observed[0], Change::Add(names[0])),
            Step::Merge { into: observed[1], from: observed[0] },
            Step::Update(observed[1], Change::Remove(names[0])),
        ],
        vec![Step::Update(concurrent[0], Change::Add(names[1])), Step::Update(concurrent[1], Change::Remove(names[1]))],
        vec![Step::Update(pick(random, &spare), third), Step::Merge { into: spare[0], from: spare[1] }],
    ];
    let steps = shuffled(random, [0, 0, 0, 1, 1, 2, 2]).into_iter().map(|thread: usize| threads[thread].remove(0));
    steps.chain([1, 2].map(|from| Step::Merge { into: 0, from })).collect()
}

impl Rules for Merges {
    /// The number of elements that remain in the set.
    type Case = usize;

    const CASES: &[Self::Case] = &[1, 2];
    const PARTS: &[Part<Self>] = &[
        Part {
            questions: &[0],
            answer: |it| it.spreading(|known, into, from| known[into] |= known[from]),
            rules: &[
                rule("a state has the updates of third replicas", |it| {
                    it.spreading(|known, into, from| known[into] |= known[from] & it.steps_of(from))
                }),
                rule("the sender learns nothing", |it| {
                    it.spreading(|known, into, from| {
                        known[into] |= known[from];
                        known[from] = known[into];
                    })
                }),
                rule("only updates that have arrived count", |it| {
                    it.spreading(|known, into, _| known[into] = Bits::MAX)
                }),
                rule("earlier merges count", |it| {
                    it.spreading(|known, into, from| known[into] = it.steps_of(into) | it.steps_of(from))
                }),
                rule("an update counts once", |it| it.merging_values(|own, other| own + other)),
                rule("the maximum is taken for each entry", |it| it.merging_values(i64::max)),
                rule("the receiver keeps its state", |it| it.merging_values(|_, other| other)),
                rule("the receiver learns the sender's state", |it| it.merging_values(|own, _| own)),
                rule("subtractions have their own vector", Self::with_one_vector),
            ],
        },
        Part {
            questions: &[1],
            answer: |it| it.set_with(join, |_| true),
            rules: &[
                rule("the last update need not win", |it| it.deciding(|addition, removal| addition > removal)),
                rule("an observed addition is cancelled", |it| it.deciding(|_, _| true)),
                rule("a concurrent addition survives", |it| it.deciding(|_, _| false)),
                rule("a removal cancels tags of other replicas", |it| {
                    it.deciding(|addition, removal| addition > removal || addition.1 != removal.1)
                }),
                rule("a present element gets a new tag", |it| it.set_with(join, |(added, removed)| added == removed)),
                rule("a join keeps the cancellations", |it| {
                    it.set_with(|own, other| ((own.0 ^ own.1) | (other.0 ^ other.1), 0), |_| true)
                }),
                rule("the receiver keeps its state", |it| it.set_with(|_, other| other, |_| true)),
                rule("the receiver learns the sender's state", |it| it.set_with(|own, _| own, |_| true)),
            ],
        },
    ];

    fn candidate(random: &mut Random, remaining: Self::Case) -> Option<Self> {
        let mut merges = Merges::with_a_counter(random)?;
        Self::PARTS[1].redraw(&mut merges, |it| {
            it.set = set_script(random, remaining);
            it.set_with(join, |_| true).boxes() == remaining
        })?;
        Some(merges)
    }
}
