//! The test oracle: decides whether a history of a register is linearizable, and whether a given order proves that.

use check::linearizability::{Limits, Verdict, check};
use check::objects::{Register, RegisterInput, RegisterOutput};
use check::{Client, History as Recorded};

use crate::linearizability::contract::{Action, Operation, Outcome};
use crate::linearizability::world::history::{after_effect, outcome};

/// The correct verdict on a history.
pub enum CorrectVerdict {
    /// The history is linearizable, for example by this order.
    Linearizable(Vec<usize>),
    /// The history is not linearizable. The text says where it stops being linearizable.
    NotLinearizable(String),
}

/// Judges a history with the checker that also judges the registers of this course.
pub fn correct_verdict(history: &[Operation]) -> CorrectVerdict {
    let (recorded, indexes) = to_checker_format(history);
    match check(&Register::default(), &recorded, Limits::default()) {
        Verdict::Linearizable(found) => {
            let order = found.keys.into_iter().flatten().map(|id| indexes[id.0]).collect();
            CorrectVerdict::Linearizable(order)
        }
        Verdict::NotLinearizable(why) => CorrectVerdict::NotLinearizable(why.describe()),
        Verdict::Undecided { steps } => unreachable!("histories are made so that they can be judged: {steps} steps"),
    }
}

/// The history in the checker's format, and the index of each of its operations in our history. At equal times calls
/// come before returns, so that they overlap.
fn to_checker_format(history: &[Operation]) -> (Recorded<RegisterInput<u32>, RegisterOutput<u32>>, Vec<usize>) {
    // Each moment is a time, whether it is a return, and the index of its operation.
    let mut moments: Vec<(u64, bool, usize)> = Vec::new();
    for (index, operation) in history.iter().enumerate() {
        moments.push((operation.called, false, index));
        moments.extend(operation.returned.map(|returned| (returned.at, true, index)));
    }
    moments.sort_unstable();
    let mut recorded = Recorded::new();
    let mut ids = vec![None; history.len()];
    let mut indexes = Vec::new();
    for (at, returns, index) in moments {
        let Operation { client, action, returned, .. } = history[index];
        match (returns, returned) {
            (true, Some(returned)) => {
                let output = match returned.outcome {
                    Outcome::Value(value) => RegisterOutput::Value(value),
                    Outcome::Written => RegisterOutput::Written,
                    Outcome::Swapped(swapped) => RegisterOutput::Swapped(swapped),
                };
                recorded.complete(at, ids[index].expect("it was called before"), output);
            }
            _ => {
                let input = match action {
                    Action::Read => RegisterInput::Read,
                    Action::Write(value) => RegisterInput::Write(value),
                    Action::Cas { from, to } => RegisterInput::Cas { from, to },
                };
                ids[index] = Some(recorded.invoke(at, Client(u64::from(client)), input));
                indexes.push(index);
            }
        }
    }
    (recorded, indexes)
}

/// The first flaw of an order, in words. `None` if the order explains the history.
pub fn order_error(history: &[Operation], order: &[usize]) -> Option<String> {
    let mut placed = vec![false; history.len()];
    let mut value = None;
    // The latest call among the operations placed so far, and the index of its operation.
    let mut latest: Option<(u64, usize)> = None;
    for index in order {
        let Some(operation) = history.get(*index) else {
            return Some(format!("it lists index {index}, but the history's length is {}", history.len()));
        };
        if std::mem::replace(&mut placed[*index], true) {
            return Some(format!("it lists `{operation}` twice"));
        }
        if let (Some((called, other)), Some(returned)) = (latest, operation.returned)
            && returned.at < called
        {
            return Some(format!(
                "`{operation}` comes after `{}`, but returned before that was called",
                history[other]
            ));
        }
        latest = latest.max(Some((operation.called, *index)));
        match value_after(value, operation) {
            Some(next) => value = next,
            None => {
                let held = value.map_or_else(|| "nil".to_owned(), |value: u32| value.to_string());
                return Some(format!("`{operation}` comes at a point where the register holds {held}"));
            }
        }
    }
    let missing = history.iter().zip(placed).find(|(operation, placed)| operation.returned.is_some() && !placed);
    missing.map(|(operation, _)| format!("it leaves out `{operation}`, which has returned"))
}

/// The value of the register after an operation. `None` if the operation could not have returned what it did.
fn value_after(value: Option<u32>, operation: &Operation) -> Option<Option<u32>> {
    let fits = operation.returned.is_none_or(|returned| returned.outcome == outcome(operation.action, value));
    fits.then(|| after_effect(operation.action, value))
}

#[cfg(test)]
mod tests {
    use explore::property::value;
    use sim::Seed;

    use super::*;
    use crate::linearizability::contract::{MAX_AT_ONCE, Verdict as Given};
    use crate::linearizability::scenarios::general::{Style, general};
    use crate::linearizability::scenarios::histories::{Kind, random_histories};
    use crate::linearizability::scenarios::variations::varied;
    use crate::linearizability::world::history::History;

    /// Every order of every choice of pending operations, one after another.
    fn brute_force(history: &[Operation], order: &mut Vec<usize>) -> Given {
        if order_error(history, order).is_none() {
            return Given::Linearizable(order.clone());
        }
        for index in 0..history.len() {
            if !order.contains(&index) {
                order.push(index);
                let found = brute_force(history, order);
                order.pop();
                if found != Given::NotLinearizable {
                    return found;
                }
            }
        }
        Given::NotLinearizable
    }

    #[test]
    fn small_histories_are_what_trying_every_order_says() {
        let mut linearizable = 0;
        for index in 0..400 {
            let touch = index % 2 == 0;
            let kind = Kind { operations: (1, 3), cas_in_ten: 5, pending_percent: 30, touch, ..Kind::PLAIN };
            let History(history) = value(&random_histories(kind), Seed::new(index));
            let expected = brute_force(&history, &mut Vec::new());
            match correct_verdict(&history) {
                CorrectVerdict::Linearizable(order) => {
                    assert_eq!(order_error(&history, &order), None, "{}", History(history));
                    assert_ne!(expected, Given::NotLinearizable);
                    linearizable += 1;
                }
                CorrectVerdict::NotLinearizable(why) => {
                    assert_eq!(expected, Given::NotLinearizable, "{why}: {}", History(history))
                }
            }
        }
        // The comparison means something only if both verdicts are common.
        assert!((100..350).contains(&linearizable), "{linearizable} of 400");
    }

    #[test]
    fn an_unchanged_general_history_is_linearizable_and_within_its_width() {
        for index in 0..200 {
            let width = 1 + index as usize % MAX_AT_ONCE;
            let history = value(&varied(general(0..=30, width, Style::Any)), Seed::new(index)).history;
            assert!(history.width() <= width, "{history}");
            assert!(matches!(correct_verdict(&history.0), CorrectVerdict::Linearizable(_)), "{history}");
        }
    }
}
