//! What a read may return in a linearizable history (Herlihy and Wing 1990).
//!
//! The naive rule allows the last value written and that of any overlapping write, whatever the other reads returned.

mod rules;

use check::linearizability::{self, Limits, Verdict};
use check::objects::{Register, RegisterInput, RegisterOutput};
use check::{Client, History};
use sim::Random;

use super::parts::{capital, list, pick, question, shuffled, some_of};
use crate::figure::{Figure, Fill};
use crate::instance::{FirstEdition, Instance, draw_until};
use crate::problem::{Answer, Block, Problem, Question};

/// Two histories, each with one read whose result is asked for.
pub(super) struct Histories(Vec<Bars>);

/// Operations in the order of their calls. Each value is written once, and no two moments are equal.
#[derive(Clone)]
struct Bars(Vec<Bar>);

#[derive(Clone, Copy)]
struct Bar {
    client: usize,
    call: usize,
    end: usize,
    action: Action,
}

#[derive(Clone, Copy, PartialEq)]
enum Action {
    Write(usize),
    Read(usize),
    Asked,
}

impl Bar {
    fn value(&self, guess: usize) -> usize {
        match self.action {
            Action::Write(value) | Action::Read(value) => value,
            Action::Asked => guess,
        }
    }
}

fn values(test: impl Fn(usize) -> bool) -> Answer {
    some_of(1..=3, |value: usize| value.to_string(), test)
}

impl Bars {
    fn candidate(random: &mut Random) -> Self {
        let written = shuffled(random, 1..=3);
        let early = shuffled(random, [Action::Write(written[1]), Action::Write(written[2])]);
        let reads = [Action::Read(pick(random, &written)), Action::Read(pick(random, &written)), Action::Asked];
        let rest = shuffled(random, reads.into_iter().chain([early[1]]));
        let actions = [vec![Action::Write(written[0]), early[0]], rest].concat();
        let mut open: [Option<usize>; 3] = [None; 3];
        let mut bars: Vec<Bar> = Vec::new();
        for (moment, client) in shuffled(random, (0..12).map(|index| index % 3)).into_iter().enumerate() {
            if let Some(at) = open[client].take() {
                bars[at].end = moment;
            } else {
                open[client] = Some(bars.len());
                bars.push(Bar { client, call: moment, end: moment, action: actions[bars.len()] });
            }
        }
        Bars(bars)
    }

    fn draw(random: &mut Random) -> Self {
        let wanted = pick(random, &[1, 2]);
        draw_until(random, |random| {
            let bars = Bars::candidate(random);
            let plausible: Vec<_> = (1..=3).filter(|guess| bars.is_plausible(*guess)).collect();
            (plausible.len() > wanted
                && plausible.iter().filter(|guess| bars.obstacle(**guess).is_none()).count() == wanted)
                .then_some(bars)
        })
    }

    fn is_plausible(&self, guess: usize) -> bool {
        let find = |action| {
            self.0.iter().find(|bar| bar.action == action).expect("a history has each write and the asked read")
        };
        let write = find(Action::Write(guess));
        let read = find(Action::Asked);
        write.call < read.end
            && !self
                .0
                .iter()
                .any(|bar| matches!(bar.action, Action::Write(_)) && write.end < bar.call && bar.end < read.call)
    }

    /// Why no order exists. With unique values, one of two simple reasons always applies.
    fn obstacle(&self, guess: usize) -> Option<String> {
        let mut seen = [[None; 4]; 4];
        for (first, early) in self.0.iter().enumerate() {
            for (second, late) in self.0.iter().enumerate().filter(|(_, late)| early.end < late.call) {
                let old = early.value(guess);
                let new = late.value(guess);
                let precedes = |(one, other)| format!("{} returns before {} is called", capital(one), capital(other));
                if late.action == Action::Write(old) {
                    return Some(format!("{}, so {old} would be read before it is written", precedes((first, second))));
                }
                if let Some(opposite) = seen[new][old].filter(|_| old != new) {
                    return Some(format!(
                        "{}, so the register holds {new} before {old}. But {}, so it holds {old} before {new}",
                        precedes(opposite),
                        precedes((first, second))
                    ));
                }
                seen[old][new] = Some((first, second));
            }
        }
        None
    }

    fn verdict(&self, guess: usize) -> Verdict {
        let mut history = History::new();
        let mut ids = Vec::new();
        for moment in 0..2 * self.0.len() {
            for (at, bar) in self.0.iter().enumerate() {
                let (input, output) = match bar.action {
                    Action::Write(value) => (RegisterInput::Write(value), RegisterOutput::Written),
                    _ => (RegisterInput::Read, RegisterOutput::Value(Some(bar.value(guess)))),
                };
                if bar.call == moment {
                    ids.push(history.invoke(moment as u64, Client(bar.client as u64), input));
                } else if bar.end == moment {
                    history.complete(moment as u64, ids[at], output);
                }
            }
        }
        linearizability::check(&Register::default(), &history, Limits::default())
    }

    fn ask(&self, number: usize) -> Question {
        let verdicts = [1, 2, 3].map(|guess| self.verdict(guess));
        let steps = verdicts.iter().zip(1..).map(|(verdict, guess)| match verdict {
            Verdict::Linearizable(order) => format!(
                "The result {guess} is possible, with the order {}.",
                list(order.keys[0].iter().map(|id| capital(id.0)))
            ),
            _ => format!(
                "The result {guess} is impossible: {}.",
                self.obstacle(guess).expect("a refused history has an obstacle")
            ),
        });
        question(
            format!("Which results in place of the question mark make history {number} linearizable?"),
            values(|guess| verdicts[guess - 1].is_linearizable()),
            steps,
        )
    }

    fn figure(&self, number: usize) -> Block {
        let label = |at: usize| match self.0[at].action {
            Action::Write(value) => format!("{}: write {value}", capital(at)),
            Action::Read(value) => format!("{}: read → {value}", capital(at)),
            Action::Asked => format!("{}: read → ?", capital(at)),
        };
        let spans =
            self.0.iter().enumerate().map(|(at, bar)| format!("{} from time {} to {}", label(at), bar.call, bar.end));
        let mut figure = Figure::new(640, 170, format!("History {number}. {}.", list(spans)));
        let x = |moment: usize| 50 + 51 * moment as i32;
        let y = |client: usize| 50 + 46 * client as i32;
        figure.label((320, 10), format!("History {number}"));
        (0..3).for_each(|client| figure.label((12, y(client) + 6), format!("c{}", client + 1)));
        for (at, bar) in self.0.iter().enumerate() {
            let fill = if bar.action == Action::Asked { Fill::Solid } else { Fill::Shaded };
            figure.cell((x(bar.call), y(bar.client)), (x(bar.end) - x(bar.call), 12), fill, "");
            figure.label(((x(bar.call) + x(bar.end)) / 2, y(bar.client) - 11), label(at));
        }
        Block::Figure(figure)
    }
}

impl Instance for Histories {
    fn problem(&self) -> Problem {
        let setting = "In each of these two separate histories, three clients use one register, which is empty at \
            first. Time runs from left to right, and a bar reaches from the call of an operation to its return.";
        let rule = "Each value is written only once, so the register never goes back to an earlier value.";
        let [first, second] = [&self.0[0], &self.0[1]];
        Problem {
            statement: vec![Block::text(setting), first.figure(1), second.figure(2)],
            questions: vec![first.ask(1), second.ask(2)],
            working: vec![Block::text(rule)],
        }
    }
}

impl FirstEdition for Histories {
    fn draw(random: &mut Random) -> Self {
        Histories(vec![Bars::draw(random), Bars::draw(random)])
    }

    fn naive_answers(&self) -> Vec<Answer> {
        self.0.iter().map(|bars| values(|guess| bars.is_plausible(guess))).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::kind::{answers, samples};

    fn can_finish(left: &[Bar], held: Option<usize>, guess: usize) -> bool {
        left.is_empty()
            || left.iter().enumerate().any(|(at, bar)| {
                let value = Some(bar.value(guess));
                left.iter().all(|other| other.end > bar.call)
                    && (matches!(bar.action, Action::Write(_)) || held == value)
                    && can_finish(&[&left[..at], &left[at + 1..]].concat(), value, guess)
            })
    }

    #[test]
    fn the_answers_agree_with_trying_every_order() {
        for histories in samples::<Histories>() {
            assert_eq!(
                answers(&histories),
                [0, 1].map(|at| values(|guess| can_finish(&histories.0[at].0, None, guess)))
            );
        }
    }

    /// Kleppmann, *Designing Data-Intensive Applications*, figure 9-3, with each value greater by 1.
    #[test]
    fn after_one_read_has_seen_a_running_write_the_next_must_see_it() {
        let operations = [
            (2, 0, 1, Action::Write(1)),
            (2, 2, 7, Action::Write(2)),
            (0, 3, 4, Action::Read(2)),
            (1, 5, 6, Action::Asked),
        ];
        let bars = Bars(operations.map(|(client, call, end, action)| Bar { client, call, end, action }).into());
        assert_eq!([1, 2].map(|guess| bars.verdict(guess).is_linearizable()), [false, true]);
    }
}
