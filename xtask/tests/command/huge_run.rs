//! Code that floods the network is told which promise it breaks, although its run is far too long to draw.

use std::fs;

use author::prove::specimen;
use report::{CheckStatus, Summary};

use crate::checkout::Checkout;

const FILE: &str = "ch05-replication/src/quorum_register.rs";
const CHECK: &str = "quorum_register/every_promise_holds_at_the_limits";

fn flooding_code(checkout: &Checkout) -> String {
    let folder = specimen::folder(&checkout.root, "ch05", "quorum_register");
    let mutants = specimen::mutants(&folder).expect("our own list is well-formed");
    let mutant = mutants.iter().find(|it| it.name == "floods_late_in_a_busy_run").expect("there is such a mutant");
    mutant.text(&folder, &checkout.read(&format!("solutions/{FILE}"))).expect("its edits fit the solution")
}

#[test]
#[ignore = "push tier: compiles a copy of the course"]
fn a_flood_is_a_violation_with_a_diagram_and_a_page() {
    let checkout = Checkout::fresh();
    checkout.write(&format!("exercises/{FILE}"), flooding_code(&checkout));
    let summary = checkout.run(&["check", CHECK, "--json"]).json::<Summary>();
    let check = &summary.exercises().next().expect("one was asked for").checks[0];
    assert_eq!(check.status, CheckStatus::Violated, "{}", check.message);
    let diagram = check.counterexample.as_ref().expect("there is a story").diagram.to_plain();
    assert!(diagram.contains("earlier events left out") && diagram.contains(" ◀"), "{diagram}");
    let page = checkout.root.join(check.page.as_ref().expect("a page is written"));
    let page = fs::read_to_string(page).expect("the page is there");
    assert!(page.len() < 2_000_000 && !page.contains("\"focus\":null") && !page.contains("\"first_state_at\":-1"));
}
