//! Tests that the HTML page of a failure shows the nodes' states and prints, and that recording these never changes the
//! verdict.

use std::cell::Cell;

use prints::{dbg, println};
use tell::stories::Stories;

use super::*;

/// With some behaviours, formatting a node panics or has a side effect.
impl fmt::Debug for TestNode {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        assert_ne!(self.behaviour, Behaviour::PanicWhenLookedAt, "don't look");
        if self.behaviour == Behaviour::ChangeWhenLookedAt {
            LOOKS.set(LOOKS.get() + 1);
        }
        write!(out, "TestNode {{ memory: {} }}", self.memory)
    }
}

thread_local! {
    /// How often a node with `ChangeWhenLookedAt` has been formatted.
    static LOOKS: Cell<u8> = const { Cell::new(0) };
}

/// Prints, and outputs a number that depends on how often a node has been formatted.
pub(super) fn misbehave(behaviour: Behaviour, input: u8, context: &mut Context<'_, TestNode>) {
    println!("is asked for {input}");
    context.output(dbg!(input + 1) + LOOKS.get());
    assert_ne!(behaviour, Behaviour::PrintAndPanic);
}

/// The verdict on nodes with this behaviour, and its page. The promise forbids any answer, so the check always fails.
fn result_and_page(behaviour: Behaviour) -> (CheckResult, String) {
    sim::show_memory_of!(TestNode);
    let folder = std::env::temp_dir().join(format!("faultlines-inspected-{}-{behaviour:?}", std::process::id()));
    let draw = |_: &mut Draw| Schedule { setup: (), entries: vec![Asked] };
    let judge = |answers: &u32, _: &mut Evidence| {
        if *answers == 0 { Ok(()) } else { Err(explore::Violation::new("an answer", "", "")) }
    };
    let check = promise("it_answers", judge, &[]).scripted("one_request", runs(1), draw);
    let exercise = Exercise::from_table("ch02", "zoo", TestCluster(behaviour), vec![check]);
    let ask = CheckTask::Examine(Options::default());
    let result = exercise.checks[0]
        .run_and_report(
            &exercise,
            &ask,
            tell::Medium { stories: Some(&Stories::new(&folder)), width: None },
            &mut |_| {},
        )
        .result;
    let page = std::fs::read_to_string(result.page.as_ref().expect("a page is kept")).expect("it was written");
    std::fs::remove_dir_all(folder).expect("it is ours");
    (result, page)
}

#[test]
fn a_page_has_what_was_printed_just_before_a_panic() {
    let (result, page) = result_and_page(Behaviour::PrintAndPanic);
    assert_eq!(result.status, CheckStatus::Panicked);
    for expected in [r#""memory""#, r#""prints":["is asked for 7","#, "] input + 1 = 8"] {
        assert!(page.contains(expected), "{expected}");
    }
}

#[test]
fn a_debug_that_panics_or_changes_the_run_costs_no_verdict() {
    for (behaviour, expected) in [
        (Behaviour::PanicWhenLookedAt, "Its Debug panics"),
        (Behaviour::ChangeWhenLookedAt, "Not recorded in this run"),
    ] {
        let (result, page) = result_and_page(behaviour);
        assert_eq!((result.status, result.message.as_str()), (CheckStatus::Violated, "an answer"));
        assert!(page.contains(expected), "{expected}");
    }
}
