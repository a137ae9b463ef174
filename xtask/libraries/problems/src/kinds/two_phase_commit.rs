//! Recovery from the logs of two-phase commit with presumed abort (Mohan and Lindsay 1983).
//!
//! The naive rules commit when all have voted yes, repeat Commit only if it is needed, and block whoever is in doubt.

mod rules;

use sim::Random;

use super::parts::{list, question, shuffled, some_of, table, transaction, which};
use crate::instance::{FirstEdition, Instance, draw_hard};
use crate::problem::{Answer, Block, Problem};

/// The last records of each transaction.
pub(super) struct Logs(Vec<Records>);

type Records = (Coordinator, [Participant; 2]);

#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Coordinator {
    Nothing,
    Commit,
    End,
}

#[derive(Clone, Copy, Debug, PartialEq)]
enum Participant {
    Nothing,
    Prepared,
    Committed,
    Aborted,
}

/// All records that a crash can leave.
fn reachable() -> Vec<Records> {
    let pairs = |coordinator, records: &[Participant]| -> Vec<Records> {
        records.iter().flat_map(|one| records.iter().map(move |other| (coordinator, [*one, *other]))).collect()
    };
    [
        pairs(Coordinator::Nothing, &[Participant::Nothing, Participant::Prepared, Participant::Aborted]),
        pairs(Coordinator::Commit, &[Participant::Prepared, Participant::Committed]),
        pairs(Coordinator::End, &[Participant::Committed]),
    ]
    .concat()
}

fn row(at: usize, (coordinator, participants): Records) -> [String; 4] {
    let coordinator = match coordinator {
        Coordinator::Nothing => "none",
        Coordinator::Commit => "commit",
        Coordinator::End => "end",
    };
    let [one, other] = participants.map(|record| match record {
        Participant::Nothing => "none",
        Participant::Prepared => "prepared",
        Participant::Committed => "committed",
        Participant::Aborted => "aborted",
    });
    [&transaction(at), coordinator, one, other].map(String::from)
}

const BOTH_IN_DOUBT: [Participant; 2] = [Participant::Prepared; 2];

impl Logs {
    fn choice(&self, test: impl Fn(Records) -> bool) -> Answer {
        some_of(0..self.0.len(), transaction, |at| test(self.0[at]))
    }

    fn names(&self, test: impl Fn(Records) -> bool) -> String {
        list(which(self.0.len(), |at| test(self.0[at])).into_iter().map(transaction))
    }
}

impl Instance for Logs {
    fn problem(&self) -> Problem {
        let setting = "A coordinator runs two-phase commit with presumed abort. Every transaction has the \
            participants n1 and n2. All three nodes crash, and all messages in transit are lost. The table shows the \
            last record of each transaction on each disk. No record has been deleted.";
        let rows = self.0.iter().enumerate().map(|(at, records)| row(at, *records));
        let outcome = format!(
            "The coordinator's commit record is the decision, and an end record can only follow it. A transaction \
             with neither is aborted. That includes {}, although both participants are prepared.",
            self.names(|records| records == (Coordinator::Nothing, BOTH_IN_DOUBT))
        );
        let repeat = format!(
            "It announces every transaction whose last record is commit. That includes {}, because it can't know \
             that both participants have committed.",
            self.names(|records| records == (Coordinator::Commit, [Participant::Committed; 2]))
        );
        let blocked = format!(
            "A committed record shows a commit: {}. An aborted or missing record shows that the coordinator can't \
             have committed: {}. Two prepared records fit both outcomes.",
            self.names(|(_, both)| both.contains(&Participant::Committed)),
            self.names(|(_, both)| both.contains(&Participant::Aborted) || both.contains(&Participant::Nothing))
        );
        let questions = vec![
            question(
                "All nodes restart. Which transactions are committed when recovery is over?",
                self.choice(|records| records.0 != Coordinator::Nothing),
                [outcome],
            ),
            question(
                "For which transactions does the coordinator send Commit after its restart?",
                self.choice(|records| records.0 == Coordinator::Commit),
                [repeat],
            ),
            question(
                "Suppose instead that the coordinator stays down, and that n1 and n2 show each other their logs. For \
                 which transactions can they still not tell the outcome?",
                self.choice(|(_, both)| both == BOTH_IN_DOUBT),
                [blocked],
            ),
        ];
        Problem {
            statement: vec![Block::text(setting), table(["transaction", "coordinator", "n1", "n2"], rows)],
            questions,
            working: Vec::new(),
        }
    }
}

impl FirstEdition for Logs {
    fn draw(random: &mut Random) -> Self {
        // Each naive rule fails on one of these.
        let traps = [(Coordinator::Nothing, BOTH_IN_DOUBT), (Coordinator::Commit, [Participant::Committed; 2])];
        draw_hard(random, |random| {
            let others = shuffled(random, reachable()).into_iter().filter(|records| !traps.contains(records));
            let logs = Logs(shuffled(random, others.take(5).chain(traps)));
            // Without an end record, the first two questions would have the same answer.
            logs.0.iter().any(|records| records.0 == Coordinator::End).then_some(logs)
        })
    }

    fn naive_answers(&self) -> Vec<Answer> {
        vec![
            self.choice(|(_, both)| both == BOTH_IN_DOUBT || both.contains(&Participant::Committed)),
            self.choice(|(coordinator, both)| {
                coordinator == Coordinator::Commit && both.contains(&Participant::Prepared)
            }),
            self.choice(|(_, both)| both.contains(&Participant::Prepared)),
        ]
    }
}

#[cfg(test)]
mod tests;
