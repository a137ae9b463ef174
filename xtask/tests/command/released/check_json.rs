//! The JSON of `check`, which scripts read.

use report::Summary;
use serde_json::Value;
use testkit::recorded;

use crate::checkout::Checkout;

#[test]
#[ignore = "push tier: compiles a copy of the course"]
fn the_json_of_check_keeps_its_fields_and_the_verdicts_of_its_stages() {
    let checkout = Checkout::fresh();
    checkout.hand_in(&recorded::path("programs/wrong/lamport_clock.forgetful.rs"));
    let today = recorded::parse(&checkout.run(&["check", "lamport_clock", "--json"]).exits(1).stdout);
    for file in recorded::all("check-json", "check.json") {
        let released = recorded::json(&file);
        recorded::assert_fields_stay(&released, &today);
        assert!(stages(&today).starts_with(&stages(&released)), "{}: {:?}", file.display(), stages(&today));
    }
}

/// The name of each stage in the JSON of `check`, and whether it passed.
fn stages(summary: &Value) -> Vec<[&Value; 2]> {
    let chapters = summary["chapters"].as_array().expect("a list").iter();
    let exercises = chapters.flat_map(|chapter| chapter["exercises"].as_array().expect("a list"));
    let stages = exercises.filter_map(|exercise| exercise["stages"].as_array()).flatten();
    stages.map(|stage| [&stage["name"], &stage["passed"]]).collect()
}

#[test]
fn the_json_of_check_keeps_the_fields_that_few_failures_have() {
    for file in recorded::all("check-json", "check-rare.json") {
        let summary: Summary = serde_json::from_str(&recorded::text(&file)).expect("it can be read");
        let written = serde_json::to_value(summary).expect("it has only string keys");
        recorded::assert_fields_stay(&recorded::json(&file), &written);
    }
}
