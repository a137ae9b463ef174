//! The rules of recovery in two-phase commit.

use super::*;
use crate::kinds::parts::pick;
use crate::rules::{Part, Rules, rule};

use Participant::{Aborted, Committed, Nothing, Prepared};

/// Each of these is the only state in which some rule matters.
const NEEDED: [Records; 7] = [
    (Coordinator::Nothing, BOTH_IN_DOUBT),
    (Coordinator::Nothing, [Prepared, Nothing]),
    (Coordinator::Nothing, [Prepared, Aborted]),
    (Coordinator::Commit, BOTH_IN_DOUBT),
    (Coordinator::Commit, [Prepared, Committed]),
    (Coordinator::Commit, [Committed; 2]),
    (Coordinator::End, [Committed; 2]),
];

impl Logs {
    /// The transactions that stay blocked if this record tells a prepared participant nothing.
    fn blocked_despite(&self, record: Participant) -> Answer {
        self.choice(|(_, both)| [BOTH_IN_DOUBT, [Prepared, record], [record, Prepared]].contains(&both))
    }
}

impl Rules for Logs {
    /// The coordinator's record of one further transaction, and whether both its participants are in doubt.
    type Case = (Coordinator, bool);

    const CASES: &[Self::Case] = &[
        (Coordinator::Nothing, false),
        (Coordinator::Nothing, true),
        (Coordinator::Commit, false),
        (Coordinator::End, false),
    ];
    const PARTS: &[Part<Self>] = &[
        Part {
            questions: &[0],
            answer: |it| it.choice(|(coordinator, _)| coordinator != Coordinator::Nothing),
            rules: &[
                rule("two votes are not a decision", |it| it.naive_answers().remove(0)),
                rule("the coordinator's record decides", |it| it.choice(|(_, both)| both.contains(&Committed))),
                rule("an end record follows a commit", |it| {
                    it.choice(|(coordinator, _)| coordinator == Coordinator::Commit)
                }),
                rule("a commit needs no end record", |it| {
                    it.choice(|(coordinator, _)| coordinator == Coordinator::End)
                }),
                rule("no record means abort", |it| it.choice(|(_, both)| !both.contains(&Aborted))),
            ],
        },
        Part {
            questions: &[1],
            answer: |it| it.choice(|(coordinator, _)| coordinator == Coordinator::Commit),
            rules: &[
                rule("the coordinator sees only its own log", |it| it.naive_answers().remove(1)),
                rule("an end record ends the sending", |it| {
                    it.choice(|(coordinator, _)| coordinator != Coordinator::Nothing)
                }),
                rule("two votes are not a decision", |it| {
                    it.choice(|(coordinator, both)| coordinator == Coordinator::Commit || both == BOTH_IN_DOUBT)
                }),
            ],
        },
        Part {
            questions: &[2],
            answer: |it| it.choice(|(_, both)| both == BOTH_IN_DOUBT),
            rules: &[
                rule("a committed record shows a commit", |it| it.blocked_despite(Committed)),
                rule("an aborted record shows an abort", |it| it.blocked_despite(Aborted)),
                rule("a missing record shows an abort", |it| it.blocked_despite(Nothing)),
                rule("participants can't see a commit record", |it| {
                    it.choice(|records| records == (Coordinator::Nothing, BOTH_IN_DOUBT))
                }),
                rule("participants can't presume an abort", |it| {
                    it.choice(|records| records == (Coordinator::Commit, BOTH_IN_DOUBT))
                }),
            ],
        },
    ];

    fn candidate(random: &mut Random, case: Self::Case) -> Option<Self> {
        let mut further = reachable();
        further.retain(|&(coordinator, both)| (coordinator, both == BOTH_IN_DOUBT) == case);
        let further = pick(random, &further);
        let mut logs = shuffled(random, NEEDED.into_iter().chain([further]));
        logs.iter_mut().for_each(|(_, both)| both.rotate_left(pick(random, &[0, 1])));
        Some(Logs(logs))
    }
}
