//! The rules that judge a learner's linearizability checker: its verdict is right, the order that it shows explains the
//! history, and it stays within its budget of *steps*. It must take one step for each operation that it tries.

mod oracle;

use std::collections::BTreeSet;

use explore::{Evidence, Violation};
use render::explain::{plural, thousands};

use super::ORDER_EXPLAINS;
use super::contract::{MIN_STEPS, Operation, Verdict};
use super::world::history::{Case, History};
use super::world::{CallChecker, Question, Response};
use oracle::{CorrectVerdict, correct_verdict, order_error};

// The kinds of evidence: events that must have happened for a pass to mean anything.
pub const ACCEPTED: &str = "a linearizable history is accepted";
pub const REFUSED: &str = "a history that is not linearizable is rejected";
pub const SHOWN: &str = "an order of several operations is shown";

// The titles of the contract's sentences. A check is named after its histories, and the cause may be another.
const VERDICT_IS_RIGHT: &str = "The checker's verdict is correct";
const STEPS_ARE_ENOUGH: &str = "The checker gives a verdict within its step budget";
const WORK_COSTS_STEPS: &str = "The checker takes a step for each operation that it tries";
const NEVER_GUESSES: &str = "The checker never guesses";

/// The most steps for a call that gets too few. A longer second search would make the check slow.
const FEW_STEPS: u64 = 1_000;

/// How many steps a history may take: `2 * n * c * 2^c`, and at least `MIN_STEPS` (fine print 1). `n` is the number
/// of its operations, and `c` the most that are in progress at once.
fn step_budget(history: &History) -> u64 {
    MIN_STEPS.max(2 * history.effort())
}

/// The checker's answer to a case, with this many steps for the last history.
fn ask_checker(checker: &CallChecker, Case { history, before }: &Case, steps: u64) -> Response {
    let before =
        before.iter().map(|(before, step_limit)| (before.0.clone(), step_limit.unwrap_or_else(|| step_budget(before))));
    let question = Question { before: before.collect(), history: history.0.clone(), max_steps: steps };
    // Before stage 4 a search need not take steps, so it gives no sign of life however long it is.
    sim::heartbeat::computing(|| checker(question))
}

/// The verdict is right. Its order is not checked, because the contract asks for that only from stage 4 on.
pub fn verdict_is_right(checker: &CallChecker, history: &History, evidence: &mut Evidence) -> Result<(), Violation> {
    let case = Case { history: history.clone(), before: Vec::new() };
    check_verdict(history, &ask_checker(checker, &case, step_budget(history)), evidence)
}

/// The verdict is right and its order explains the history, whatever the checker was asked before.
pub fn order_is_valid(checker: &CallChecker, case: &Case, evidence: &mut Evidence) -> Result<(), Violation> {
    check_order(&case.history, &ask_checker(checker, case, step_budget(&case.history)), evidence)
}

/// Compares a verdict with the correct one.
fn check_verdict(history: &History, response: &Response, evidence: &mut Evidence) -> Result<(), Violation> {
    match (&response.verdict, correct_verdict(&history.0)) {
        (Some(Verdict::Linearizable(_)), CorrectVerdict::Linearizable(_)) => evidence.count(ACCEPTED),
        (Some(Verdict::NotLinearizable), CorrectVerdict::NotLinearizable(_)) => evidence.count(REFUSED),
        (Some(Verdict::Linearizable(order)), CorrectVerdict::NotLinearizable(why)) => {
            let flaw = order_error(&history.0, order).map_or_else(String::new, |flaw| format!(" ({flaw})"));
            return Err(Violation::of(
                VERDICT_IS_RIGHT,
                "the checker accepted a history that is not linearizable",
                format!("not linearizable: {why}"),
                format!("linearizable, in the order {}{flaw}", describe_order(&history.0, order)),
            ));
        }
        (Some(Verdict::NotLinearizable), CorrectVerdict::Linearizable(order)) => {
            return Err(Violation::of(
                VERDICT_IS_RIGHT,
                "the checker rejected a history that is linearizable",
                format!("linearizable, for example in the order {}", describe_order(&history.0, &order)),
                "not linearizable",
            ));
        }
        (None, _) => return Err(out_of_steps(history, response.taken)),
    }
    Ok(())
}

fn out_of_steps(history: &History, taken: u64) -> Violation {
    let operations = history.0.len() as u64;
    let width = history.width();
    Violation::of(
        STEPS_ARE_ENOUGH,
        format!(
            "the checker gave up on a history of {}, with up to {width} in progress at once",
            plural(operations, "operation")
        ),
        format!(
            "a verdict within {} steps: 2 × {operations} × {width} × 2^{width}, but at least {}",
            thousands(step_budget(history)),
            thousands(MIN_STEPS)
        ),
        format!("no verdict after {}", plural(taken, "step")),
    )
    .by_fine_print("Steps")
}

/// Checks a verdict, its order, and that the order has cost steps.
fn check_order(history: &History, response: &Response, evidence: &mut Evidence) -> Result<(), Violation> {
    let Some(Verdict::Linearizable(order)) = &response.verdict else {
        return check_verdict(history, response, evidence);
    };
    // An order without a flaw proves the verdict, so no search is needed.
    if let Some(flaw) = order_error(&history.0, order) {
        let CorrectVerdict::Linearizable(right) = correct_verdict(&history.0) else {
            return check_verdict(history, response, evidence);
        };
        return Err(Violation::of(
            ORDER_EXPLAINS,
            format!("the checker's order does not explain the history: {flaw}"),
            format!("an order such as {}", describe_order(&history.0, &right)),
            describe_order(&history.0, order),
        ));
    }
    check_steps_taken(history, response)?;
    evidence.count(ACCEPTED);
    evidence.count_many(SHOWN, u64::from(order.len() > 2));
    Ok(())
}

/// Checks that an order has cost a step for each operation that returned.
fn check_steps_taken(history: &History, response: &Response) -> Result<(), Violation> {
    let returned = history.0.iter().filter(|operation| operation.returned.is_some()).count() as u64;
    if response.taken < returned {
        return Err(Violation::of(
            WORK_COSTS_STEPS,
            format!(
                "the checker put {} in order, but took only {}",
                plural(returned, "operation"),
                plural(response.taken, "step")
            ),
            format!("at least {}: one for each operation that it tries", plural(returned, "step")),
            plural(response.taken, "step"),
        ));
    }
    Ok(())
}

/// The verdict is right and comes within the steps. With too few steps, the checker does not guess.
pub fn within_steps(checker: &CallChecker, case: &Case, evidence: &mut Evidence) -> Result<(), Violation> {
    const MAX_SHORT_OPERATIONS: usize = 12;
    const LIMITS_IF_SHORT: u64 = 12;
    let history = &case.history;
    let response = ask_checker(checker, case, step_budget(history));
    check_order(history, &response, evidence)?;
    // A checker may mishandle `OutOfSteps` at any step. So it is stopped halfway, and one step before its end. Short
    // histories are cheap enough to stop it at each of its last twelve steps.
    let count = if history.0.len() <= MAX_SHORT_OPERATIONS { LIMITS_IF_SHORT } else { 1 };
    let just_too_few = response.taken.saturating_sub(count)..response.taken;
    let mut limits: BTreeSet<u64> = just_too_few.filter(|step_limit| *step_limit <= FEW_STEPS).collect();
    limits.insert(FEW_STEPS.min(response.taken / 2));
    if history.width() == 1 {
        // A checker may begin a long history in another way than a short one. Those without overlap are cheapest.
        limits.extend([0, 1]);
    }
    limits.into_iter().try_for_each(|step_limit| does_not_guess(checker, history, &response, step_limit))
}

/// With only `step_limit` steps, the checker gives up or agrees with `right`, its answer with enough steps.
fn does_not_guess(
    checker: &CallChecker,
    history: &History,
    right: &Response,
    step_limit: u64,
) -> Result<(), Violation> {
    let response = checker(Question { before: Vec::new(), history: history.0.clone(), max_steps: step_limit });
    let guess = match (&response.verdict, &right.verdict) {
        (Some(Verdict::NotLinearizable), Some(Verdict::Linearizable(_))) => "not linearizable".to_owned(),
        (Some(Verdict::Linearizable(order)), _) => match order_error(&history.0, order) {
            Some(flaw) => format!("linearizable, in the order {} ({flaw})", describe_order(&history.0, order)),
            None => return check_steps_taken(history, &response),
        },
        _ => return Ok(()),
    };
    let what = format!(
        "with a limit of {}, the checker returned a wrong verdict (it takes {} when it has enough)",
        plural(step_limit, "step"),
        plural(right.taken, "step")
    );
    Err(Violation::of(NEVER_GUESSES, what, "`OutOfSteps`, or the right verdict", guess))
}

/// Describes an order in words. A long order is reduced to its end.
fn describe_order(history: &[Operation], order: &[usize]) -> String {
    const LISTED: usize = 8;
    let name = |index: &usize| match history.get(*index) {
        Some(operation) => format!("`{operation}`"),
        None => format!("operation {index}"),
    };
    let names: Vec<String> = order[order.len().saturating_sub(LISTED)..].iter().map(name).collect();
    match order.len() {
        0 => "[]".to_owned(),
        length if length > LISTED => format!("…, {}", names.join(", ")),
        _ => names.join(", "),
    }
}
