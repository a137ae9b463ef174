//! What the ballots of Paxos propose, and what may still be chosen (Lamport 1998).
//!
//! A problem shows a whole run, one ballot after another, so its state is reachable. The naive rules adopt the value
//! that was accepted first, take a value as chosen when a majority holds it, whatever the ballots, and expect that
//! any value which an acceptor holds can still win.

mod rules;

use std::collections::BTreeMap;

use sim::Random;

use super::parts::{
    capital, list, node, nodes, numbers, pick, question, shuffled, some_of, subset, subsets, table, which,
};
use crate::instance::{FirstEdition, Instance, draw_until};
use crate::notation::Notation;
use crate::problem::{Answer, Block, Problem, Question};

const ACCEPTORS: usize = 5;
const MAJORITY: usize = 3;

/// A run whose proposals are asked for, and shorter ones for the questions on what is chosen and what may follow.
///
/// The first edition has no shorter runs, and asks everything about the main run.
pub(super) struct Runs {
    main: Ballots,
    others: Vec<Ballots>,
}

/// Ballots in ascending order.
struct Ballots(Vec<Ballot>);

struct Ballot {
    wanted: usize,
    promised: Vec<usize>,
    accepted: Vec<usize>,
}

impl Ballots {
    /// A run whose ballots are accepted by these numbers of nodes.
    fn accepted_by(random: &mut Random, sizes: Vec<usize>) -> Self {
        let mut run = Ballots(Vec::new());
        for (size, wanted) in sizes.into_iter().zip(shuffled(random, 1..=9)) {
            // Rival values arise only if early ballots miss each other, which is rare by chance.
            let mut promised = shuffled(random, 0..ACCEPTORS);
            if run.0.len() < 3 && pick(random, &[true, true, false]) {
                promised.sort_by_key(|acceptor| run.report(*acceptor, run.0.len()).is_some());
            }
            promised.truncate(MAJORITY);
            promised.sort_unstable();
            let accepted = subset(random, MAJORITY, size).into_iter().map(|at| promised[at]).collect();
            run.0.push(Ballot { wanted: 10 * wanted, promised, accepted });
        }
        run
    }

    /// The last ballot that the acceptor has accepted before this one.
    fn report(&self, acceptor: usize, ballot: usize) -> Option<usize> {
        self.0[..ballot].iter().rposition(|earlier| earlier.accepted.contains(&acceptor))
    }

    /// The value of each ballot, if `prefer` chooses between two reported ballots.
    fn proposals(&self, prefer: fn(usize, usize) -> usize) -> Vec<usize> {
        let mut values = Vec::new();
        for (at, ballot) in self.0.iter().enumerate() {
            let adopted = ballot.promised.iter().filter_map(|acceptor| self.report(*acceptor, at)).reduce(prefer);
            values.push(adopted.map_or(ballot.wanted, |earlier| values[earlier]));
        }
        values
    }

    fn reports(&self, acceptors: &[usize], ballot: usize) -> String {
        let values = self.proposals(usize::max);
        list(acceptors.iter().filter_map(|&acceptor| {
            self.report(acceptor, ballot)
                .map(|earlier| format!("({}, {}) from {}", earlier + 1, values[earlier], node(acceptor)))
        }))
    }

    /// For each value that the next ballot may adopt, one majority whose promises lead to it.
    fn futures(&self) -> BTreeMap<usize, Vec<usize>> {
        let values = self.proposals(usize::max);
        let majorities = subsets(ACCEPTORS).filter(|set| set.len() == MAJORITY);
        majorities
            .filter_map(|set| {
                Some((values[set.iter().filter_map(|acceptor| self.report(*acceptor, self.0.len())).max()?], set))
            })
            .collect()
    }

    fn choice(&self, test: impl Fn(usize) -> bool) -> Answer {
        some_of(self.0.iter().map(|ballot| ballot.wanted), |value| value.to_string(), test)
    }

    fn proposal_question(&self) -> Question {
        let values = self.proposals(usize::max);
        let rule = "A promise reports the last (ballot, value) that its sender has accepted. The proposer takes the \
            value with the highest ballot, or its own value if there is no report.";
        let rows = self
            .0
            .iter()
            .enumerate()
            .map(|(at, ballot)| [(at + 1).to_string(), self.reports(&ballot.promised, at), values[at].to_string()]);
        let working = vec![Block::text(rule), table(["ballot", "reports", "proposal"], rows)];
        Question {
            text: "Which value does each ballot propose? Begin with ballot 1.".to_owned(),
            answer: numbers(values),
            working,
        }
    }

    /// The acceptors whose last accepted value is this one.
    fn holders(&self, value: usize) -> Vec<usize> {
        let values = self.proposals(usize::max);
        which(ACCEPTORS, |acceptor| self.report(acceptor, self.0.len()).is_some_and(|ballot| values[ballot] == value))
    }

    fn looks_chosen(&self) -> bool {
        self.0.iter().any(|ballot| self.holders(ballot.wanted).len() >= MAJORITY)
    }

    /// The first ballot that a majority has accepted.
    fn chosen(&self) -> Option<usize> {
        self.0.iter().position(|ballot| ballot.accepted.len() >= MAJORITY)
    }

    fn verdict(&self) -> String {
        match self.chosen() {
            Some(at) => format!("A majority ({}) accepted the same ballot, {}.", nodes(&self.0[at].accepted), at + 1),
            None => "Three or more nodes hold the same value, but no single ballot was accepted by three.".to_owned(),
        }
    }

    fn future_question(&self) -> Question {
        let futures = self.futures();
        let mut steps =
            vec![format!("The next ballot can get these reports: {}.", self.reports(&[0, 1, 2, 3, 4], self.0.len()))];
        steps.extend(
            futures.iter().map(|(value, set)| format!("With the promises of {}, it proposes {value}.", nodes(set))),
        );
        steps.push("No other value has the highest ballot in any majority.".to_owned());

        question(
            "One more ballot follows, with promises from any majority, and all nodes accept it. Which values could \
             it have proposed?",
            self.choice(|value| futures.contains_key(&value)),
            steps,
        )
    }
}

impl Runs {
    fn other_runs(&self, test: impl Fn(&Ballots) -> bool) -> Answer {
        some_of(0..self.others.len(), capital, |at| test(&self.others[at]))
    }

    fn future_question(&self) -> Question {
        if self.others.is_empty() {
            return self.main.future_question();
        }
        let steps = self.others.iter().enumerate().map(|(at, run)| {
            let futures = run.futures();
            let outcomes: Vec<_> = futures
                .iter()
                .map(|(value, set)| {
                    let who = if futures.len() == 1 { "any majority".to_owned() } else { nodes(set) };
                    format!("The promises of {who} lead to {value}.")
                })
                .collect();
            format!("Run {} has the reports {}. {}", capital(at), run.reports(&[0, 1, 2, 3, 4], 3), outcomes.join(" "))
        });
        question(
            "Ballot 4 follows in each of the runs A to D, with promises from any majority. In which runs could it \
             propose a different value than ballot 3 did?",
            self.other_runs(|run| run.futures().len() > 1),
            steps,
        )
    }

    fn table_of_others(&self) -> [Block; 2] {
        let rows = self.others.iter().enumerate().map(|(at, run)| {
            let values = run.proposals(usize::max);
            let cell = |ballot: usize| format!("{} by {}", values[ballot], nodes(&run.0[ballot].accepted));
            [capital(at), cell(0), cell(1), cell(2)]
        });
        let setting = "The first question is about that run. The others are about four separate runs of five nodes, A \
            to D. The next table shows which value was accepted in each ballot, and by whom.";
        [Block::text(setting), table(["run", "ballot 1", "ballot 2", "ballot 3"], rows)]
    }

    fn chosen_question(&self) -> Question {
        if self.others.is_empty() {
            let answer = Answer::YesNo(self.main.chosen().is_some());
            return question("Has a value been chosen when these ballots are over?", answer, [self.main.verdict()]);
        }
        let steps = self.others.iter().enumerate().map(|(at, run)| format!("Run {}: {}", capital(at), run.verdict()));
        question(
            "In which of the runs A to D has a value been chosen?",
            self.other_runs(|run| run.chosen().is_some()),
            steps,
        )
    }
}

impl Instance for Runs {
    fn problem(&self) -> Problem {
        let setting = "The nodes n1 to n5 run Paxos for one decision. The ballots are numbered in ascending order, \
            and each ends before the next begins. The table shows whose promises each proposer received, and who \
            then accepted its proposal. All other messages were lost.";
        let rows = self.main.0.iter().enumerate().map(|(at, ballot)| {
            [(at + 1).to_string(), ballot.wanted.to_string(), nodes(&ballot.promised), nodes(&ballot.accepted)]
        });
        let mut statement =
            vec![Block::text(setting), table(["ballot", "its proposer wants", "promises from", "accepted by"], rows)];
        if !self.others.is_empty() {
            statement.extend(self.table_of_others());
        }
        Problem {
            statement,
            questions: vec![self.main.proposal_question(), self.chosen_question(), self.future_question()],
            working: Vec::new(),
        }
    }

    fn notations(&self) -> Vec<Notation> {
        vec![Notation::words(["value", "proposes"]).for_each("ballot", 1..=self.main.0.len())]
    }
}

impl FirstEdition for Runs {
    fn draw(random: &mut Random) -> Self {
        let is_chosen = pick(random, &[true, false]);
        let open_values = if is_chosen { 1 } else { pick(random, &[1, 2, 2]) };
        draw_until(random, |random| {
            let late = [pick(random, &[1, 2]), if is_chosen { MAJORITY } else { pick(random, &[1, 2]) }];
            let sizes = [vec![1, 1, pick(random, &[1, 2])], shuffled(random, late)].concat();
            let run = Ballots::accepted_by(random, sizes);
            // A majority always holds one value, so that fact says nothing about whether the value is chosen.
            let is_hard = run.proposals(usize::min) != run.proposals(usize::max)
                && run.looks_chosen()
                && run.0.iter().filter(|ballot| !run.holders(ballot.wanted).is_empty()).count() > open_values;
            (is_hard && run.futures().len() == open_values).then_some(Runs { main: run, others: Vec::new() })
        })
    }

    fn naive_answers(&self) -> Vec<Answer> {
        vec![
            numbers(self.main.proposals(usize::min)),
            Answer::YesNo(self.main.looks_chosen()),
            self.main.choice(|value| !self.main.holders(value).is_empty()),
        ]
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::kind::{answers, samples};

    /// The proposals, whether a value is chosen, and the values that the next ballot may propose.
    fn simulate(run: &Ballots) -> (Vec<usize>, bool, Vec<usize>) {
        let mut disks = [None; ACCEPTORS];
        let mut proposed = Vec::new();
        let mut is_chosen = false;
        for (number, ballot) in run.0.iter().enumerate() {
            let (_, value) = ballot.promised.iter().filter_map(|at| disks[*at]).max().unwrap_or((0, ballot.wanted));
            ballot.accepted.iter().for_each(|at| disks[*at] = Some((number, value)));
            proposed.push(value);
            is_chosen |= which(5, |at| disks[at] == Some((number, value))).len() > 2;
        }
        let next: Vec<_> = subsets(5)
            .filter(|set| set.len() > 2)
            .map(|set| set.iter().filter_map(|at| disks[*at]).max().unwrap().1)
            .collect();
        (proposed, is_chosen, next)
    }

    #[test]
    fn the_answers_agree_with_running_the_acceptors_and_trying_every_next_ballot() {
        for runs in samples::<Runs>() {
            let (proposed, is_chosen, next) = simulate(&runs.main);
            let may_differ = |run: &Ballots| {
                let (proposed, _, next) = simulate(run);
                next.iter().any(|value| *value != proposed[2])
            };
            let [chosen, future] = if runs.others.is_empty() {
                [Answer::YesNo(is_chosen), runs.main.choice(|value| next.contains(&value))]
            } else {
                [runs.other_runs(|run| simulate(run).1), runs.other_runs(may_differ)]
            };
            assert_eq!(answers(&runs), [numbers(proposed), chosen, future]);
        }
    }

    /// Lamport, *The Part-Time Parliament*, figure 1: ballots 2, 5, 14, 27 and 29 have the decrees α, β, α, β and β.
    #[test]
    fn the_five_ballots_of_the_paxon_manuscript_get_their_decrees() {
        let ballot = |wanted, promised: &[usize], accepted: &[usize]| Ballot {
            wanted,
            promised: promised.into(),
            accepted: accepted.into(),
        };
        let run = Ballots(vec![
            ballot(1, &[0, 1, 2, 3], &[3]),
            ballot(2, &[0, 1, 2, 4], &[2]),
            ballot(3, &[1, 3, 4], &[1, 4]),
            ballot(4, &[0, 2, 3], &[0, 2, 3]),
            ballot(5, &[1, 2, 3], &[1]),
        ]);
        assert_eq!(list(answers(&Runs { main: run, others: Vec::new() })), "1, 2, 1, 2, 2, yes, 2");
    }
}
