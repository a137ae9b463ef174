//! The rules for what Paxos proposes and chooses.
//!
//! A single run either has a chosen value or not. If a sheet fixed that, all its students would have the same answer.
//! So each student gets four short runs, among which every [`Outcome`] occurs.

use rand::RngExt;

use super::*;
use crate::rules::{Part, Rules, rule};

#[derive(Clone, Copy, Debug, PartialEq)]
pub(in crate::kinds) enum Outcome {
    Chosen,
    /// No value is chosen, but every majority leads to the same one.
    Forced,
    /// Two values can still win.
    Open,
}

/// A ballot and its value.
type Report = (usize, usize);

impl Ballots {
    /// The proposals, if `adopt` chooses among the reports of a ballot's promises.
    fn adopting(&self, adopt: fn(&[Report]) -> Option<&Report>) -> Answer {
        let mut values = Vec::new();
        for (at, ballot) in self.0.iter().enumerate() {
            let reported = ballot.promised.iter().filter_map(|acceptor| self.report(*acceptor, at));
            let reports: Vec<Report> = reported.map(|earlier| (earlier, values[earlier])).collect();
            values.push(adopt(&reports).map_or(ballot.wanted, |report| report.1));
        }
        numbers(values)
    }

    /// The proposals, if a ballot that gets any report repeats the proposal before it.
    fn repeating(&self) -> Answer {
        let is_free = |at: &usize| self.0[*at].promised.iter().all(|acceptor| self.report(*acceptor, *at).is_none());
        numbers((0..self.0.len()).filter_map(|ballot| (0..=ballot).rfind(is_free)).map(|at| self.0[at].wanted))
    }

    /// Whether the next ballot may propose another value than the last, if it needs this many promises.
    fn is_open(&self, promises: usize) -> bool {
        let values = self.proposals(usize::max);
        let mut reports: Vec<_> = (0..ACCEPTORS).map(|acceptor| self.report(acceptor, self.0.len())).collect();
        reports.sort_unstable();
        reports[promises - 1..].iter().flatten().any(|ballot| values.last() != Some(&values[*ballot]))
    }

    fn has_ballot_of(&self, size: usize) -> bool {
        self.0.iter().any(|ballot| ballot.accepted.len() >= size)
    }

    /// Three ballots, after which a majority holds one value, and some node holds another.
    fn short(random: &mut Random, outcome: Outcome) -> Self {
        draw_until(random, |random| {
            let late = [pick(random, &[1, 2]), if outcome == Outcome::Chosen { MAJORITY } else { 2 }];
            let sizes = [vec![pick(random, &[1, 2])], shuffled(random, late)].concat();
            Some(Ballots::accepted_by(random, sizes)).filter(|run| {
                run.is_open(1) && run.is_open(MAJORITY) == (outcome == Outcome::Open) && run.looks_chosen()
            })
        })
    }
}

fn most_frequent(reports: &[Report]) -> Option<&Report> {
    reports.iter().max_by_key(|report| (reports.iter().filter(|other| other.1 == report.1).count(), report.0))
}

impl Rules for Runs {
    /// The outcome that two of the short runs have.
    type Case = Outcome;

    const CASES: &[Self::Case] = &[Outcome::Chosen, Outcome::Forced, Outcome::Open];
    const PARTS: &[Part<Self>] = &[
        Part {
            questions: &[0],
            answer: |it| numbers(it.main.proposals(usize::max)),
            rules: &[
                rule("the previous ballot may go unreported", |it| it.main.repeating()),
                rule("the most frequent value need not win", |it| it.main.adopting(most_frequent)),
                rule("the highest ballot wins", |it| numbers(it.main.proposals(usize::min))),
                rule("the greatest value need not win", |it| {
                    it.main.adopting(|reports| reports.iter().max_by_key(|report| report.1))
                }),
                rule("a reported value is adopted", |it| it.main.adopting(|_| None)),
                rule("only those who promise report", |it| numbers(it.main.0.iter().map(|_| it.main.0[0].wanted))),
            ],
        },
        Part {
            questions: &[1],
            answer: |it| it.other_runs(|run| run.has_ballot_of(MAJORITY)),
            rules: &[
                rule("a majority accepts the same ballot", |it| it.other_runs(Ballots::looks_chosen)),
                rule("two nodes are not enough", |it| it.other_runs(|run| run.has_ballot_of(MAJORITY - 1))),
                rule("three nodes are enough", |it| it.other_runs(|run| run.has_ballot_of(MAJORITY + 1))),
                rule("a chosen value stays chosen", |it| {
                    it.other_runs(|run| run.0.last().is_some_and(|last| last.accepted.len() >= MAJORITY))
                }),
            ],
        },
        Part {
            questions: &[2],
            answer: |it| it.other_runs(|run| run.is_open(MAJORITY)),
            rules: &[
                rule("not every value that is held can win", |it| it.other_runs(|run| run.is_open(1))),
                rule("two promises are not enough", |it| it.other_runs(|run| run.is_open(MAJORITY - 1))),
                rule("a majority can miss the last ballot", |it| it.other_runs(|run| run.is_open(ACCEPTORS))),
                rule("reports bind before a value is chosen", |it| it.other_runs(|run| run.chosen().is_none())),
            ],
        },
    ];

    fn candidate(random: &mut Random, repeated: Self::Case) -> Option<Self> {
        let sizes = [2, 2, 2, MAJORITY, MAJORITY].map(|most| random.random_range(1..=most));
        let runs = Runs { main: Ballots::accepted_by(random, sizes.into()), others: Vec::new() };
        let mut runs = Some(runs).filter(|runs| Self::PARTS[0].is_fair(runs))?;
        let outcomes = shuffled(random, Self::CASES.iter().copied().chain([repeated]));
        Self::PARTS[1].redraw(&mut runs, |it| {
            it.others = outcomes.iter().map(|outcome| Ballots::short(random, *outcome)).collect();
            Self::PARTS[2].is_fair(it)
        })?;
        Some(runs)
    }
}
