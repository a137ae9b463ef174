//! Stage 3: a search with backtracking. It takes no steps, and remembers nothing.

use ch05::linearizability::{Action, Checker, Operation, OutOfSteps, Outcome, Steps, Verdict};

pub struct Judge;

impl Checker for Judge {
    fn new() -> Self {
        Judge
    }

    fn check(&self, history: Vec<Operation>, _: &mut Steps) -> Result<Verdict, OutOfSteps> {
        let mut order = Vec::new();
        let fits = search(&history, None, &mut (0..history.len()).collect(), &mut order);
        Ok(if fits { Verdict::Linearizable(order) } else { Verdict::NotLinearizable })
    }
}

/// `left` has the operations that are not in `order` yet.
fn search(history: &[Operation], value: Option<u32>, left: &mut Vec<usize>, order: &mut Vec<usize>) -> bool {
    let returns = left.iter().filter_map(|place| history[*place].returned);
    let Some(first_return) = returns.map(|returned| returned.at).min() else { return true };
    for index in 0..left.len() {
        let place = left[index];
        if history[place].called > first_return {
            continue;
        }
        let Some(next) = apply(value, &history[place]) else { continue };
        // A pending operation that changes nothing can as well be left out.
        if next == value && history[place].returned.is_none() {
            continue;
        }
        order.push(left.remove(index));
        if search(history, next, left, order) {
            return true;
        }
        order.pop();
        left.insert(index, place);
    }
    false
}

fn apply(value: Option<u32>, operation: &Operation) -> Option<Option<u32>> {
    let (next, outcome) = match operation.action {
        Action::Read => (value, Outcome::Value(value)),
        Action::Write(written) => (Some(written), Outcome::Written),
        Action::Cas { from, to } if value == Some(from) => (Some(to), Outcome::Swapped(true)),
        Action::Cas { .. } => (value, Outcome::Swapped(false)),
    };
    operation.returned.is_none_or(|returned| returned.outcome == outcome).then_some(next)
}
