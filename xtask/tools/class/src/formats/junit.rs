//! `--junit`: one JUnit file for the class, for build servers.
//!
//! Each submission is a test suite, and each check is a test case, named `exercise::check`. A check with a hidden seed
//! is a case of its own, `exercise::check::hidden_1`. An exercise without checks to show has one case that says why:
//! `exercise::compiles`, `exercise::started`. The class name of a case is the submission's name, because Jenkins groups
//! by that and not by suite.
//!
//! Work that was not started is a failure, not skipped. Build servers show skipped tests as green, and a stub must
//! never look better than an attempt. Its type, `not_started` or `not_implemented`, still tells the two apart. The
//! scores are in the properties of the suite. A submission that could not be graded has one case, `is_graded`, which is
//! an error.
//!
//! The property `up_to` names the exercises of which only a part was set. The output of a case is its stage.

use std::time::Duration;

use quick_junit::{NonSuccessKind, Property, Report, TestCase, TestCaseStatus, TestSuite};
use report::CheckResult;

use crate::formats::items::{Item, items};
use crate::model::{ClassReport, Graded, NotGraded};
use crate::plain;

/// The report as JUnit XML.
pub fn write(report: &ClassReport) -> String {
    let mut junit = Report::new(plain::line(report.assignment.as_deref().unwrap_or("Faultlines")));
    junit.add_test_suites(report.submissions.iter().map(suite));
    junit.add_test_suites(report.not_graded.iter().map(not_graded));
    let text = junit.to_string().expect("memory takes everything");
    // Newer readers know this attribute of the root, but the schema of Jenkins' xUnit plugin refuses it. It comes
    // before the first suite, and no name can contain it, because quotes are escaped.
    text.replacen(&format!(" skipped=\"{}\"", junit.skipped), "", 1)
}

/// The suite of a submission that was not graded. That is an error, while a fault in a submission is a failure.
fn not_graded(one: &NotGraded) -> TestSuite {
    let name = plain::line(&one.name);
    let mut status = TestCaseStatus::non_success(NonSuccessKind::Error);
    status.set_type("not_graded").set_message(plain::line(&one.describe()));
    let mut case = TestCase::new("is_graded", status);
    case.set_classname(&name).set_time(Duration::ZERO);
    let mut suite = TestSuite::new(&name);
    suite.add_test_case(case);
    suite.set_time(Duration::ZERO);
    suite
}

fn suite(graded: &Graded) -> TestSuite {
    let name = plain::line(&graded.name);
    let mut suite = TestSuite::new(&name);
    suite.properties = vec![
        Property::new("score", plain::points(graded.score)),
        Property::new("max_score", plain::points(graded.max_score)),
        Property::new("trust", graded.trust.as_str()),
    ];
    suite.properties.extend(graded.parts().map(|parts| Property::new("up_to", parts)));
    let cases = items(graded).into_iter().flat_map(|item| cases(graded, &item));
    let mut spent = Duration::ZERO;
    for (mut case, millis) in cases {
        let time = Duration::from_millis(millis);
        case.set_classname(&name).set_time(time);
        suite.add_test_case(case);
        spent += time;
    }
    suite.set_time(spent);
    if !graded.notes.is_empty() {
        suite.set_system_out(plain::lines(&graded.notes.join("\n")));
    }
    suite
}

/// The test cases of an item, for the usual seed and each hidden one, with the milliseconds they took.
fn cases(graded: &Graded, item: &Item<'_>) -> Vec<(TestCase, u64)> {
    let name = format!("{}::{}", plain::line(&item.exercise.id), item.name);
    let of_check = |name: String, check: &CheckResult| {
        let story = if check.holds() { String::new() } else { plain::story(check) };
        (TestCase::new(name, status(check.holds(), check.status.as_str(), &story)), check.millis)
    };
    let check = item.exercise.checks.iter().find(|check| check.name == item.name);
    let usual = match check {
        Some(check) => of_check(name.clone(), check),
        None => (TestCase::new(&name, status(false, item.verdict, &item.story)), item.millis),
    };
    let hidden = graded.hidden_results(&item.exercise.id, &item.name);
    let hidden = hidden.map(|(number, check)| of_check(format!("{name}::hidden_{number}"), check));
    let mut cases: Vec<_> = std::iter::once(usual).chain(hidden).collect();
    if let Some(heading) = item.heading() {
        for (case, _) in &mut cases {
            case.set_system_out(&heading);
        }
    }
    cases
}

/// The status of a test case. A failure has that kind, and the first line of its story as its message.
fn status(holds: bool, kind: &str, story: &str) -> TestCaseStatus {
    if holds {
        return TestCaseStatus::success();
    }
    let message = story.lines().next().unwrap_or(kind);
    let mut status = TestCaseStatus::non_success(NonSuccessKind::Failure);
    status.set_type(kind).set_message(message);
    if story.len() > message.len() {
        status.set_description(story);
    }
    status
}

#[cfg(test)]
mod tests;
