//! The winner and the messages of the bully algorithm (Garcia-Molina 1982), in the short form of chapter 4.

mod rules;

use super::parts::{list, numbers, question, table, which, whole};
use crate::figure::{Figure, Fill};
use crate::instance::Instance;
use crate::notation::Notation;
use crate::problem::{Answer, Block, Problem, Question};

/// Nodes, which are identified by their positions in `ids`. The last one was the leader.
pub(super) struct Group {
    /// In ascending order.
    ids: Vec<usize>,
    crashed: Vec<usize>,
    /// The only node that notices the leader's crash.
    starter: usize,
    restarts: [usize; 2],
}

const CONVENTIONS: &str = "No message is lost, and all Election and Answer messages arrive before any timer ends. A \
    node sends Election to every node with a higher id, and a winner sends Coordinator to every node with a lower id, \
    crashed or not. A node that has begun an election begins no second one while that lasts. Some texts say OK for \
    Answer.";

impl Group {
    fn name(&self, at: usize) -> String {
        format!("n{}", self.ids[at])
    }

    fn names(&self, nodes: impl IntoIterator<Item = usize>) -> String {
        list(nodes.into_iter().map(|at| self.name(at)))
    }

    /// The running nodes from this one upwards.
    fn running_from(&self, lowest: usize) -> Vec<usize> {
        which(self.ids.len(), |at| at >= lowest && !self.crashed.contains(&at))
    }

    fn winner(&self) -> usize {
        self.running_from(self.starter).pop().expect("the starter is running")
    }

    /// The numbers of Election, Answer and Coordinator messages, if these nodes begin an election.
    fn messages_of(&self, askers: &[usize]) -> [usize; 3] {
        let elections = askers.iter().map(|at| self.ids.len() - 1 - at).sum();
        let answers = askers.iter().map(|at| self.running_from(at + 1).len()).sum();
        [elections, answers, self.winner()]
    }

    fn messages(&self) -> [usize; 3] {
        self.messages_of(&self.running_from(self.starter))
    }

    fn later_leaders(&self) -> Answer {
        let first = self.winner().max(self.restarts[0]);
        numbers([first, first.max(self.restarts[1])].map(|at| self.ids[at]))
    }

    fn figure(&self) -> Block {
        let description = format!(
            "The nodes are {}. These have crashed: {}.",
            self.names(0..self.ids.len()),
            self.names(self.crashed.iter().copied())
        );
        let mut figure = Figure::new(58 * self.ids.len() as i32, 56, description);
        for at in 0..self.ids.len() {
            let left = 6 + 58 * at as i32;
            let is_down = self.crashed.contains(&at);
            figure.cell((left, 2), (46, 30), if is_down { Fill::Shaded } else { Fill::Empty }, self.name(at));
            figure.label((left + 23, 44), if is_down { "down" } else { "up" });
        }
        Block::Figure(figure)
    }

    fn message_question(&self) -> Question {
        let [elections, answers, announcements] = self.messages();
        let rows = self
            .running_from(self.starter)
            .into_iter()
            .map(|at| [self.name(at), self.names(at + 1..self.ids.len()), self.names(self.running_from(at + 1))]);
        let sum = format!(
            "That makes {elections} Election and {answers} Answer messages. Then {} sends Coordinator to the \
             {announcements} nodes below it.",
            self.name(self.winner())
        );
        Question {
            text: "How many Election, Answer and Coordinator messages are sent? Give three numbers, in that order."
                .to_owned(),
            answer: numbers(self.messages()),
            working: vec![
                Block::text("A running node answers every Election, and begins its own election at the first one."),
                table(["node", "sends Election to", "gets Answer from"], rows),
                Block::text(sum),
            ],
        }
    }

    fn restart_question(&self) -> Question {
        let [first, second] = self.restarts.map(|at| self.name(at));
        let text = format!(
            "Later {first} restarts, and much later {second} does. Give the id of the leader once the nodes have \
             settled after the first restart, and then after the second."
        );
        let step = format!(
            "A node that restarts begins an election, which the highest running node wins. So it takes over only if \
             its id is higher than the leader's, which is {} at first.",
            self.ids[self.winner()]
        );
        question(text, self.later_leaders(), [step])
    }
}

impl Instance for Group {
    fn problem(&self) -> Problem {
        let setting = format!(
            "These nodes use the bully algorithm. The number in a node's name is its id. The shaded nodes have \
             crashed, and the last to crash was the leader, {}. Only {} notices, and begins an election.",
            self.name(self.ids.len() - 1),
            self.name(self.starter)
        );
        let step = format!("All nodes above {} have crashed, so it alone gets no Answer.", self.name(self.winner()));
        Problem {
            statement: vec![Block::text(setting), self.figure(), Block::text(CONVENTIONS)],
            questions: vec![
                question("Which node wins? Give its id.", whole(self.ids[self.winner()]), [step]),
                self.message_question(),
                self.restart_question(),
            ],
            working: Vec::new(),
        }
    }

    fn notations(&self) -> Vec<Notation> {
        let nodes = Notation::words(["node", "id", "leader", "wins"])
            .with_names((0..self.ids.len()).map(|at| (self.name(at), self.ids[at])));
        let types = [["Election", "Elections", "E"], ["Answer", "Answers", "OK"], ["Coordinator", "Coordinators", "C"]];
        vec![nodes.clone(), Notation::words(["message", "messages"]).with_labels(types), nodes]
    }
}

#[cfg(test)]
mod tests;
