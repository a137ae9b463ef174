//! The operations that clients send in the load test of a key-value store, and the checker for each workload. No value
//! is written twice, so a read shows which writes it saw.

use check::History;
use check::linearizability::{self, Limits};
use check::objects::{Map, MapInput, MapOutput};
use check::transactions::{self, Step};
use rand::RngExt;
use render::intervals::{Size, intervals};
use report::Text;
use sim::{Pick, Random};

use super::Verdict;
use crate::redis::resp::Frame;

/// The Redis commands that make up one operation.
pub type Commands = Vec<Vec<String>>;

pub trait Workload: Default + 'static {
    type Input: Clone;
    type Output;

    /// The name of the property that a correct history has.
    const PROMISE: &str;

    /// The next operation of any client.
    fn next(&mut self, random: &mut Random) -> Self::Input;

    /// Reads of everything that was ever written: a lost write is only noticed by a read.
    fn last_reads(&self) -> Vec<Self::Input>;

    fn commands(input: &Self::Input) -> Commands;

    /// Interprets the reply to the last of the commands. The reply is not an error.
    fn output(input: &Self::Input, reply: Frame) -> Self::Output;

    fn is_write(input: &Self::Input) -> bool;

    /// Why the history is wrong or can't be judged; `None` if it is correct.
    fn check_history(history: &History<Self::Input, Self::Output>) -> Option<Verdict>;
}

fn words(words: &[&str]) -> Vec<String> {
    words.iter().map(ToString::to_string).collect()
}

fn value(reply: &Frame) -> String {
    if let Frame::BulkString(bytes) = reply { String::from_utf8_lossy(bytes).into_owned() } else { String::new() }
}

/// Gets, puts and appends on a few keys. The puts keep the strings short.
#[derive(Default)]
pub struct Strings {
    written: u64,
}

const KEYS: [&str; 8] = ["a", "b", "c", "d", "e", "f", "g", "h"];

#[derive(Clone, Copy)]
enum OperationKind {
    Get,
    Append,
    Put,
}

const OPERATION_WEIGHTS: [(u32, OperationKind); 3] =
    [(2, OperationKind::Get), (2, OperationKind::Append), (1, OperationKind::Put)];

impl Workload for Strings {
    type Input = MapInput;
    type Output = MapOutput;

    const PROMISE: &str = "linearizable";

    fn next(&mut self, random: &mut Random) -> MapInput {
        self.written += 1;
        let key = KEYS[random.random_range(0..KEYS.len())].to_owned();
        let value = format!("({})", self.written);
        match random.weighted(&OPERATION_WEIGHTS) {
            OperationKind::Get => MapInput::Get { key },
            OperationKind::Append => MapInput::Append { key, value },
            OperationKind::Put => MapInput::Put { key, value },
        }
    }

    fn last_reads(&self) -> Vec<MapInput> {
        KEYS.map(|key| MapInput::Get { key: key.to_owned() }).into()
    }

    fn commands(input: &MapInput) -> Commands {
        vec![match input {
            MapInput::Get { key } => words(&["GET", key]),
            MapInput::Put { key, value } => words(&["SET", key, value]),
            MapInput::Append { key, value } => words(&["APPEND", key, value]),
        }]
    }

    fn output(input: &MapInput, reply: Frame) -> MapOutput {
        if Self::is_write(input) { MapOutput::Done } else { MapOutput::Value(value(&reply)) }
    }

    fn is_write(input: &MapInput) -> bool {
        !matches!(input, MapInput::Get { .. })
    }

    fn check_history(history: &History<MapInput, MapOutput>) -> Option<Verdict> {
        // The usual limits are for the few dozen operations of a simulated run.
        let limits = Limits { steps: 20_000_000 + 200 * history.len() as u64, memory_bytes: 1 << 30 };
        match linearizability::check(&Map, history, limits) {
            linearizability::Verdict::Linearizable(_) => None,
            linearizability::Verdict::Undecided { .. } => Some(Verdict::Undecided(
                "too many operations overlap for the checker to decide whether there is a valid order. Try fewer \
                 --clients."
                    .to_owned(),
            )),
            linearizability::Verdict::NotLinearizable(why) => {
                let words = format!("the history is not linearizable: {}", why.describe());
                Some(Verdict::Violated(words, intervals(&why, Size::default())))
            }
        }
    }
}

/// Transactions that read lists and append to them (Kingsbury and Alvaro 2020, *Elle*). Lists only grow, so the keys in use move on.
#[derive(Default)]
pub struct Lists {
    appended: u32,
}

/// How many keys are in use at a time, and after how many appends the oldest is replaced by a new one.
const KEYS_IN_USE: u32 = 8;
const APPENDS_PER_KEY: u32 = 24;

impl Workload for Lists {
    type Input = Vec<Step<String, u32>>;
    type Output = Vec<Vec<u32>>;

    const PROMISE: &str = "strictly serializable";

    fn next(&mut self, random: &mut Random) -> Self::Input {
        let steps = 0..random.random_range(1..=4);
        let step = |_| {
            let key = format!("k{}", self.appended / APPENDS_PER_KEY + random.random_range(0..KEYS_IN_USE));
            if random.random_bool(0.5) {
                return Step::Read(key);
            }
            self.appended += 1;
            Step::Append(key, self.appended)
        };
        steps.map(step).collect()
    }

    fn last_reads(&self) -> Vec<Self::Input> {
        let reads: Vec<_> =
            (0..self.appended / APPENDS_PER_KEY + KEYS_IN_USE).map(|key| Step::Read(format!("k{key}"))).collect();
        reads.chunks(12).map(<[_]>::to_vec).collect()
    }

    fn commands(steps: &Self::Input) -> Commands {
        let command = |step: &Step<String, u32>| match step {
            Step::Read(key) => words(&["GET", key]),
            Step::Append(key, number) => words(&["APPEND", key, &number.to_string()]),
        };
        [words(&["MULTI"])].into_iter().chain(steps.iter().map(command)).chain([words(&["EXEC"])]).collect()
    }

    fn output(steps: &Self::Input, reply: Frame) -> Self::Output {
        let Frame::Array(replies) = reply else { unreachable!("the reply to EXEC is an array or an error") };
        let list = |reply| value(reply).split_whitespace().map(|n| n.parse().expect("a list has numbers")).collect();
        steps
            .iter()
            .zip(&replies)
            .filter(|(step, _)| matches!(step, Step::Read(_)))
            .map(|(_, reply)| list(reply))
            .collect()
    }

    fn is_write(steps: &Self::Input) -> bool {
        steps.iter().any(|step| matches!(step, Step::Append(..)))
    }

    fn check_history(history: &History<Self::Input, Self::Output>) -> Option<Verdict> {
        let anomalies = transactions::find(history, true).expect("no number is appended twice");
        let worst = anomalies.first()?;
        let words = format!("the history is not {}: {}", Self::PROMISE, worst.name());
        Some(Verdict::Violated(words, Text::plain(&worst.drawn(history))))
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use check::Client;
    use sim::Seed;

    use super::*;
    use crate::redis::resp::bulk;

    /// An append, and behind it a read that finds this.
    fn lists(is_answered: bool, found: &str) -> Option<Verdict> {
        let mut history = History::new();
        let key = || "k0".to_owned();
        let append = history.invoke(0, Client(1), vec![Step::Append(key(), 1)]);
        if is_answered {
            history.complete(1, append, Vec::new());
        }
        let steps = vec![Step::Append("k1".to_owned(), 2), Step::Read(key())];
        let read = history.invoke(2, Client(2), steps.clone());
        history.complete(3, read, Lists::output(&steps, Frame::Array(vec![Frame::Integer(1), bulk(found)])));
        Lists::check_history(&history)
    }

    #[test]
    fn an_append_without_an_answer_may_have_happened_or_not_and_one_with_an_answer_has_once() {
        assert!(lists(false, "").is_none() && lists(false, "1").is_none() && lists(true, "1").is_none());
        assert!(lists(true, "").is_some() && lists(true, "1 1").is_some());
    }

    /// Runs a transaction's commands on a store of lists, and returns the reply to `EXEC`.
    fn execute(store: &mut BTreeMap<String, String>, commands: &[Vec<String>]) -> Frame {
        let reply = |command: &Vec<String>| match &command[..] {
            [_get, key] => Some(bulk(store.entry(key.clone()).or_default())),
            [_append, key, number] => {
                *store.entry(key.clone()).or_default() += &format!(" {number}");
                Some(Frame::Integer(1))
            }
            _ => None,
        };
        Frame::Array(commands.iter().filter_map(reply).collect())
    }

    /// The verdict on a load whose store is killed in the first transaction of two appends, and loses its reply. The
    /// first `kept` of these appends take effect.
    fn load_with_a_kill(seed: u64, kept: usize) -> Option<Verdict> {
        let mut random = Seed::new(seed).stream("load");
        let mut workload = Lists::default();
        let mut inputs: Vec<_> = (0..300).map(|_| workload.next(&mut random)).collect();
        inputs.extend(workload.last_reads());
        let killed = inputs.iter().position(|steps| matches!(steps[..], [Step::Append(..), Step::Append(..)]));
        let mut store = BTreeMap::new();
        let mut history = History::new();
        for (index, steps) in inputs.iter().enumerate() {
            let id = history.invoke(0, Client(1), steps.clone());
            if Some(index) == killed {
                execute(&mut store, &Lists::commands(&steps[..kept].to_vec()));
            } else {
                history.complete(0, id, Lists::output(steps, execute(&mut store, &Lists::commands(steps))));
            }
        }
        Lists::check_history(&history)
    }

    #[test]
    fn a_transaction_without_an_answer_may_take_effect_as_a_whole_or_not_at_all_but_not_by_half() {
        for seed in 0..20 {
            assert!(load_with_a_kill(seed, 0).is_none(), "seed {seed}");
            assert!(load_with_a_kill(seed, 2).is_none(), "seed {seed}");
            assert!(matches!(load_with_a_kill(seed, 1), Some(Verdict::Violated(..))), "seed {seed}");
        }
    }
}
