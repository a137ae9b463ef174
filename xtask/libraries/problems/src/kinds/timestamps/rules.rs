//! The rules of Lamport clocks, of vector clocks, and of concurrency.

use super::*;
use crate::kinds::parts::whole;
use crate::rules::{Part, Rules, rule};

impl Clocks {
    /// The Lamport timestamp that is asked for, if a receipt combines its own time and the message's like this.
    fn lamport_with(&self, receive: fn(usize, usize) -> usize) -> Answer {
        let mut clocks = [0; 3];
        let mut times = Vec::new();
        for (event, &place) in self.run.places.iter().enumerate() {
            clocks[place] = self.sending(event).map_or(clocks[place] + 1, |from| receive(clocks[place], times[from]));
            times.push(clocks[place]);
        }
        whole(times[self.asked[0]])
    }

    /// The vector that is asked for, if a receipt combines each entry with the message's like this.
    fn vector_with(&self, merge: fn(usize, usize) -> usize) -> Answer {
        let mut clocks = [[0; 3]; 3];
        let mut vectors: Vec<Counts> = Vec::new();
        for (event, &place) in self.run.places.iter().enumerate() {
            if let Some(from) = self.sending(event) {
                clocks[place] = [0, 1, 2].map(|at| merge(clocks[place][at], vectors[from][at]));
            }
            clocks[place][place] += 1;
            vectors.push(clocks[place]);
        }
        numbers(vectors[self.asked[1]])
    }

    /// The vector that is asked for, if only these events add 1.
    fn vector_of(&self, counts: impl Fn(usize) -> bool) -> Answer {
        let asked = self.asked[1];
        numbers(self.run.count(|event| (event == asked || self.run.order.before(event, asked)) && counts(event)))
    }

    /// The events of other nodes that `before` does not order with the one that is asked about.
    fn unordered(&self, before: impl Fn(usize, usize) -> bool) -> Answer {
        let asked = self.asked[2];
        self.others(|event| {
            self.run.places[event] != self.run.places[asked] && !before(event, asked) && !before(asked, event)
        })
    }
}

impl Rules for Clocks {
    /// The number of concurrent events.
    type Case = usize;

    const CASES: &[Self::Case] = &[2, 3, 4];
    const PARTS: &[Part<Self>] = &[
        Part {
            questions: &[0],
            answer: |it| whole(it.lamport(1)[it.asked[0]]),
            rules: &[
                rule("a clock never goes back", |it| it.lamport_with(|_, sent| sent + 1)),
                rule("a receipt exceeds its message", |it| whole(it.lamport(0)[it.asked[0]])),
                rule("a receipt adds 1", |it| it.lamport_with(usize::max)),
                rule("a message advances the clock", |it| it.lamport_with(|own, _| own + 1)),
                rule("only the longest path counts", |it| whole(it.vector(it.asked[0]).iter().sum())),
            ],
        },
        Part {
            questions: &[1],
            answer: |it| numbers(it.vector(it.asked[1])),
            rules: &[
                rule("a message carries all entries", |it| {
                    it.vector_of(|event| it.run.reaches_directly(event, it.asked[1]))
                }),
                rule("further left does not mean known", |it| numbers(it.run.count(|event| event <= it.asked[1]))),
                rule("an entry never goes back", |it| it.vector_with(|_, sent| sent)),
                rule("entries are not added up", |it| it.vector_with(|own, sent| own + sent)),
                rule("a receipt adds 1", |it| it.vector_of(|event| it.sending(event).is_none())),
                rule("a sending adds 1", |it| {
                    it.vector_of(|event| it.run.messages.iter().all(|(from, _)| *from != event))
                }),
                rule("a local event adds 1", |it| {
                    it.vector_of(|event| it.run.messages.iter().any(|&(from, to)| from == event || to == event))
                }),
            ],
        },
        Part {
            questions: &[2],
            answer: |it| it.unordered(|one, other| it.run.order.before(one, other)),
            rules: &[
                rule("a path may have several messages", |it| {
                    it.unordered(|one, other| it.run.reaches_directly(one, other))
                }),
                rule("causes are not concurrent", |it| {
                    it.unordered(|one, other| one == it.asked[2] && it.run.order.before(one, other))
                }),
                rule("effects are not concurrent", |it| {
                    it.unordered(|one, other| other == it.asked[2] && it.run.order.before(one, other))
                }),
                rule("Lamport times don't show concurrency", |it| it.naive_answers().remove(2)),
            ],
        },
    ];

    fn candidate(random: &mut Random, concurrent: Self::Case) -> Option<Self> {
        let mut clocks = Clocks { run: Run::draw(random), asked: [0; 3] };
        for part in [1, 0] {
            Self::PARTS[part]
                .choose(&mut clocks, shuffled(random, EVENTS - 4..EVENTS), |it, event| it.asked[part] = event)?;
        }
        let order = &clocks.run.order;
        let fitting = which(EVENTS, |event| {
            which(EVENTS, |other| other != event && order.concurrent(event, other)).len() == concurrent
        });
        Self::PARTS[2].choose(&mut clocks, shuffled(random, fitting), |it, event| it.asked[2] = event)?;
        Some(clocks)
    }
}
