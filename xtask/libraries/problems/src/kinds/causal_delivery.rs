//! Which messages a causal broadcast holds back.
//!
//! The naive rule keeps only FIFO order.

mod rules;

use check::causality::{Act, Event, HappensBefore};
use sim::Random;

use super::parts::{list, node, numbers, pick, question, shuffled, some_of, table};
use crate::instance::{FirstEdition, Instance, draw_hard};
use crate::notation::Notation;
use crate::problem::{Answer, Block, Problem};

/// What n1 to n3 did, and the order in which their messages arrive at n4. Messages are numbered from 1.
pub(super) struct Broadcasts {
    events: Vec<Event<usize, usize>>,
    arrivals: Vec<usize>,
}

#[derive(Clone, Copy, PartialEq)]
enum Order {
    Fifo,
    Causal,
}

fn name(message: usize) -> String {
    format!("m{message}")
}

fn names(messages: &[usize]) -> String {
    list(messages.iter().copied().map(name))
}

impl Broadcasts {
    fn any(random: &mut Random) -> Self {
        let mut known: [Vec<usize>; 3] = Default::default();
        let mut events = Vec::new();
        for (sender, message) in shuffled(random, [0, 0, 1, 1, 2, 2]).into_iter().zip(shuffled(random, 1..=6)) {
            // Copying another node's deliveries in their order keeps the causal order.
            for cause in known[pick(random, &[0, 1, 2])].clone() {
                if !known[sender].contains(&cause) {
                    known[sender].push(cause);
                    events.push(Event::receive(sender, cause));
                }
            }
            known[sender].push(message);
            events.push(Event::send(sender, message));
        }
        Broadcasts { events, arrivals: shuffled(random, 1..=6) }
    }

    /// For each message from m1 on, the messages that have to be delivered before it.
    fn causes(&self, order: Order) -> Vec<Vec<usize>> {
        let relation = HappensBefore::of(&self.events);
        let sendings: Vec<_> = (1..=self.arrivals.len())
            .filter_map(|message| self.events.iter().position(|event| event.act == Act::Send(message)))
            .collect();
        let precedes = |one: usize, other: usize| {
            relation.before(one, other) && (order == Order::Causal || self.events[one].node == self.events[other].node)
        };
        sendings
            .iter()
            .map(|&sending| (1..=sendings.len()).filter(|cause| precedes(sendings[cause - 1], sending)).collect())
            .collect()
    }

    /// What n4 delivers after each arrival.
    fn deliveries(&self, order: Order) -> Vec<Vec<usize>> {
        self.deliveries_with(&self.causes(order), |ready| ready.first())
    }

    /// The same for any causes. `next` chooses among the messages that can be delivered, in the order of their arrival.
    fn deliveries_with(&self, causes: &[Vec<usize>], next: fn(&[usize]) -> Option<&usize>) -> Vec<Vec<usize>> {
        let mut held = Vec::new();
        let mut delivered = Vec::new();
        let arrive = |&message: &usize| {
            held.push(message);
            let start = delivered.len();
            loop {
                let mut ready = held.clone();
                ready.retain(|waiting| causes[waiting - 1].iter().all(|cause| delivered.contains(cause)));
                let Some(&chosen) = next(&ready) else { return delivered[start..].to_vec() };
                held.retain(|waiting| *waiting != chosen);
                delivered.push(chosen);
            }
        };
        self.arrivals.iter().map(arrive).collect()
    }

    fn held(&self, batches: &[Vec<usize>]) -> Answer {
        some_of(0..batches.len(), |at| name(self.arrivals[at]), |at| batches[at].is_empty())
    }

    fn solve(&self, order: Order) -> [Answer; 2] {
        let batches = self.deliveries(order);
        [self.held(&batches), numbers(batches.concat())]
    }

    fn row(&self, sender: usize) -> [String; 2] {
        let acts = self.events.iter().filter(|event| event.node == sender).filter_map(|event| match event.act {
            Act::Send(message) => Some(format!("broadcasts m{message}")),
            Act::Receive(message) => Some(format!("delivers m{message}")),
            Act::Local => None,
        });
        [node(sender), list(acts)]
    }
}

impl Instance for Broadcasts {
    fn problem(&self) -> Problem {
        let [held, order] = self.solve(Order::Causal);
        let causes = self.causes(Order::Causal);
        let rows = self
            .arrivals
            .iter()
            .zip(self.deliveries(Order::Causal))
            .map(|(&message, batch)| [name(message), names(&causes[message - 1]), names(&batch)]);
        let setting = "Four nodes use causal broadcast. The table shows what three of them have done so far. A node \
            delivers its own message when it broadcasts it. The numbers of the messages are only names.";
        let arrivals = format!(
            "The messages arrive at n4 in the order {}. It delivers each message as early as causal order allows. \
             Whenever it could deliver several, it takes the one that arrived first.",
            names(&self.arrivals)
        );
        let rule = "The causes of a message are all messages that its sender had broadcast or delivered before it.";
        Problem {
            statement: vec![
                Block::text(setting),
                table(["node", "what it does, in order"], (0..3).map(|sender| self.row(sender))),
                Block::text(arrivals),
            ],
            questions: vec![
                question(
                    "Which messages does n4 have to hold back when they arrive?",
                    held,
                    ["A message is held back if one of its causes is not delivered in an earlier row.".to_owned()],
                ),
                question(
                    "In which order does n4 deliver the messages? Give only their numbers.",
                    order,
                    ["Read the last column from top to bottom.".to_owned()],
                ),
            ],
            working: vec![Block::text(rule), table(["arrival", "its causes", "n4 then delivers"], rows)],
        }
    }

    fn notations(&self) -> Vec<Notation> {
        let names = (1..=self.arrivals.len()).map(|message| (name(message), message));
        vec![Notation::words(["message", "messages"]).with_names(names)]
    }
}

impl FirstEdition for Broadcasts {
    fn draw(random: &mut Random) -> Self {
        draw_hard(random, |random| Some(Broadcasts::any(random)))
    }

    fn naive_answers(&self) -> Vec<Answer> {
        self.solve(Order::Fifo).into()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::kind::{answers, samples};
    use crate::kinds::parts::marked;

    #[test]
    fn the_answers_agree_with_asking_the_checker_about_every_delivery() {
        for run in samples::<Broadcasts>() {
            let mut order = Vec::new();
            let mut held = Vec::new();
            let is_allowed = |order: &[usize], next: usize| {
                let mut events = run.events.clone();
                events.extend(order.iter().chain([&next]).map(|message| Event::receive(3, *message)));
                !order.contains(&next) && check::replicas::delivered_in_causal_order(&events, |_, _| true).is_ok()
            };
            for at in 0..6 {
                while let Some(next) = run.arrivals[..=at].iter().find(|next| is_allowed(&order, **next)) {
                    order.push(*next);
                }
                if !order.contains(&run.arrivals[at]) {
                    held.push(at);
                }
            }
            assert_eq!(marked(&answers(&run)[0]), held);
            assert_eq!(answers(&run)[1], numbers(order));
        }
    }

    /// Kleppmann, *Distributed Systems*, section 4.2: the causal orders are (m1, m2, m3) and (m1, m3, m2).
    #[test]
    fn kleppmanns_three_messages_have_two_orders() {
        let events = vec![Event::send(0, 1), Event::receive(1, 1), Event::send(1, 2), Event::send(0, 3)];
        for (arrivals, order) in [([2, 1, 3], [1, 2, 3]), ([3, 2, 1], [1, 3, 2])] {
            assert_eq!(answers(&Broadcasts { events: events.clone(), arrivals: arrivals.into() })[1], numbers(order));
        }
    }
}
