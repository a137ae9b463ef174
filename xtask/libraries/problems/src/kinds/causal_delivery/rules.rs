//! The rules of causal delivery.

use super::*;
use crate::rules::{Part, Rules, rule};

impl Broadcasts {
    /// What n4 delivers if a message waits only for what these earlier acts of its sender name.
    fn waiting_for(&self, counts: fn(&Act<usize>) -> bool) -> Vec<Vec<usize>> {
        self.deliveries_with(&self.named_by(counts), |ready| ready.first())
    }

    /// For each message from m1 on, the messages in these earlier acts of its sender.
    fn named_by(&self, counts: fn(&Act<usize>) -> bool) -> Vec<Vec<usize>> {
        let mut known: [Vec<usize>; 3] = Default::default();
        let mut causes = vec![Vec::new(); self.arrivals.len()];
        for event in &self.events {
            let (Act::Send(message) | Act::Receive(message)) = event.act else { continue };
            if is_broadcast(&event.act) {
                causes[message - 1] = known[event.node].clone();
            }
            if counts(&event.act) {
                known[event.node].push(message);
            }
        }
        causes
    }

    /// The number of messages that arrive before one of their causes.
    fn early_arrivals(&self, causes: &[Vec<usize>]) -> usize {
        let is_early =
            |at: &usize| causes[self.arrivals[*at] - 1].iter().any(|cause| self.arrivals[*at..].contains(cause));
        (0..self.arrivals.len()).filter(is_early).count()
    }

    fn preferring(&self, next: fn(&[usize]) -> Option<&usize>) -> Answer {
        numbers(self.deliveries_with(&self.named_by(|_| true), next).concat())
    }

    fn by_number(&self) -> Vec<Vec<usize>> {
        let causes: Vec<Vec<_>> = (1..=self.arrivals.len()).map(|message| (1..message).collect()).collect();
        self.deliveries_with(&causes, |ready| ready.first())
    }

    /// The order if the messages that are held back wait until all have arrived.
    fn releasing_at_the_end(&self) -> Answer {
        let batches = self.waiting_for(|_| true);
        let late = batches.iter().flat_map(|batch| batch.iter().skip(1));
        numbers(batches.iter().filter_map(|batch| batch.first()).chain(late).copied())
    }

    /// The order if an arrival releases its messages in the order in which they came.
    fn releasing_unchecked(&self) -> Answer {
        let mut batches = self.waiting_for(|_| true);
        for released in batches.iter_mut().filter_map(|batch| batch.get_mut(1..)) {
            released.sort_by_key(|message| self.arrivals.iter().position(|arrival| arrival == message));
        }
        numbers(batches.concat())
    }
}

fn is_broadcast(act: &Act<usize>) -> bool {
    matches!(act, Act::Send(_))
}

impl Rules for Broadcasts {
    /// The number of messages that are held back.
    type Case = usize;

    const CASES: &[Self::Case] = &[3, 4];
    const PARTS: &[Part<Self>] = &[
        Part {
            questions: &[0],
            answer: |it| it.held(&it.waiting_for(|_| true)),
            rules: &[
                rule("what the sender delivered is a cause", |it| it.held(&it.waiting_for(is_broadcast))),
                rule("what the sender broadcast is a cause", |it| it.held(&it.waiting_for(|act| !is_broadcast(act)))),
                rule("the numbers are only names", |it| it.held(&it.by_number())),
            ],
        },
        Part {
            questions: &[1],
            answer: |it| numbers(it.waiting_for(|_| true).concat()),
            rules: &[
                rule("a message is released as early as possible", Self::releasing_at_the_end),
                rule("held messages wait for each other", Self::releasing_unchecked),
                rule("the first arrival goes first", |it| it.preferring(|ready| ready.last())),
                rule("the numbers don't break a tie", |it| it.preferring(|ready| ready.iter().min())),
                rule("what the sender delivered is a cause", |it| numbers(it.waiting_for(is_broadcast).concat())),
                rule("what the sender broadcast is a cause", |it| {
                    numbers(it.waiting_for(|act| !is_broadcast(act)).concat())
                }),
            ],
        },
    ];

    fn candidate(random: &mut Random, held: Self::Case) -> Option<Self> {
        let mut run = Broadcasts::any(random);
        let all = run.named_by(|_| true);
        let partial = [run.named_by(is_broadcast), run.named_by(|act| !is_broadcast(act))];
        Self::PARTS[1].redraw(&mut run, |it| {
            it.arrivals = shuffled(random, 1..=6);
            it.early_arrivals(&all) == held && partial.iter().all(|causes| it.early_arrivals(causes) < held)
        })?;
        Some(run)
    }
}
