//! An assignment of a part, from verdicts to every report.

use std::path::PathBuf;
use std::time::UNIX_EPOCH;

use course::target::Wanted;
use report::{CheckResult, CheckStatus, ExerciseStatus};
use scraper::{Html, Selector};
use serde_json::{Value, json};
use supervise::Outcome;

use crate::assignment::file::TomlFile;
use crate::assignment::{Assignment, Plan, Visibility};
use crate::course_backend::graded;
use crate::formats::{classroom50, csv, github, gradebook, gradescope, json, junit, table};
use crate::merge::replan;
use crate::model::{ClassReport, NotGraded, Origin, Platform, Student, Trust};
use crate::overrides::Overrides;
use crate::pages::{Audience, Site};
use crate::store::{Header, Results};
use crate::tests::{part, staged_course};
use crate::work::{CompleteSubmission, Source, Verdict, VerdictRecord};

const PART: &str = "log, up to stage 2: Keep";

/// A submission whose checks hold, except for these with each seed.
fn whole(name: &str, assignment: &Assignment, broken: &[&[&str]]) -> CompleteSubmission {
    let course = staged_course();
    let checks: Vec<&str> = assignment.exercises[0].checks.iter().map(|check| check.name.as_str()).collect();
    let wanted = Wanted { exercise: course.exercise("log").expect("the course has it").1, checks };
    let result = |broken: &&[&str]| {
        let check = |name: &&str| match broken.contains(name) {
            true => CheckResult::new(*name, CheckStatus::Violated, "It broke."),
            false => CheckResult::new(*name, CheckStatus::Holds, ""),
        };
        let outcome = Outcome { checks: wanted.checks.iter().map(check).collect(), ..Outcome::default() };
        supervise::grade::result_with_checks(&wanted, "", true, outcome)
    };
    let verdict = Verdict::new(Trust::Isolated, broken.iter().map(result).collect());
    let part =
        VerdictRecord { submission: name.to_owned(), exercise: "log".to_owned(), source: Source::Missing, verdict };
    CompleteSubmission { name: name.to_owned(), origin: None, notes: Vec::new(), parts: vec![part] }
}

/// Ada passes the part. Bob fails both its stages, and Cid the second with the hidden seed.
fn class() -> ClassReport {
    let assignment = part("up_to = \"keep\"\n[hidden]\nseeds = [71]");
    let both: &[&str] = &["entries_stay", "a_term_has_one_leader"];
    let class: [(&str, [&[&str]; 2]); 3] = [("ada", [&[], &[]]), ("bob", [both, both]), ("cid", [&[], &both[..1]])];
    let class = class.map(|(name, broken)| graded(&whole(name, &assignment, &broken), &staged_course(), &assignment));
    ClassReport::new(None, class.into())
}

fn stored(assignment: &Assignment) -> [(PathBuf, Results); 1] {
    let mut header =
        Header { plan: Plan::of(assignment), exercises: vec!["log".to_owned()], ..crate::fakes::header(&[]) };
    header.identity.assignment = assignment.fingerprint();
    let header = serde_json::from_value(json!(header)).expect("it was just written");
    [("out".into(), Results { header, parts: Vec::new(), ungraded: Vec::new(), notes: Vec::new() })]
}

fn texts(page: &str, selector: &str) -> Vec<String> {
    let selector = Selector::parse(selector).expect("the selectors of these tests are right");
    Html::parse_document(page).select(&selector).map(|it| it.text().collect::<Vec<_>>().join("|")).collect()
}

#[test]
fn a_part_passes_with_its_checks_but_its_chapter_does_not() {
    let outcome = |lines: &str| {
        let ada = graded(&whole("ada", &part(lines), &[&[]]), &staged_course(), &part(lines));
        (ada.score, ada.max_score, ada.chapters[0].exercises[0].status, ada.chapters[0].passed)
    };
    assert_eq!(outcome("up_to = \"elect\""), (3.0, 3.0, ExerciseStatus::Passed, false));
    assert_eq!(outcome(""), (10.0, 10.0, ExerciseStatus::Passed, true));
    assert_eq!(class().submissions.iter().map(|one| one.score).collect::<Vec<_>>(), [6.0, 1.0, 3.0]);
}

#[test]
fn stored_verdicts_keep_their_marks_when_the_course_shares_out_its_points_anew() {
    let then = part("");
    let mut course = staged_course();
    let ada = whole("ada", &then, &[&["entries_stay"]]);
    let mut results = stored(&then);
    let checks = &mut course.chapters[3].exercises[1].checks;
    checks[0].points = 1;
    checks.push(course::Check { name: "it_is_new".to_owned(), points: 2, ..checks[0].clone() });
    let score = |results: &Results| graded(&ada, &course, &results.header.plan.assignment(&course).unwrap()).score;
    assert_eq!(score(&results[0].1), 7.0);
    let doubled = Assignment::parse("hw.toml", "[[exercise]]\nid = \"log\"\npoints = 20", &course).unwrap();
    replan(&mut results, &Plan::of(&doubled), &doubled.fingerprint()).unwrap();
    assert_eq!(score(&results[0].1), 14.0);
}

#[test]
fn the_results_of_one_part_are_not_taken_for_another() {
    let replanned = |then: &str, now: &str| {
        let now = part(now);
        replan(&mut stored(&part(then)), &Plan::of(&now), &now.fingerprint()).map_err(|error| error.to_string())
    };
    assert_eq!(replanned("up_to = 1", "up_to = \"elect\"\npoints = 9"), Ok(()));
    for (then, now) in [("up_to = 1", "up_to = 2"), ("up_to = 1", ""), ("", "up_to = 1")] {
        assert!(replanned(then, now).unwrap_err().starts_with("out was graded with other stages (`up_to`)"));
    }
}

#[test]
fn an_override_gives_at_most_the_points_of_the_part() {
    let text = "[[override]]\nstudent = \"ada\"\nexercise = \"log\"\npoints = 7\nreason = \"Why.\"";
    let read =
        |lines| Overrides::default().read(TomlFile { name: "o", text }, &["ada".into()], &Plan::of(&part(lines)));
    assert!(read("").is_ok());
    let message = read("up_to = 2").unwrap_err().to_string();
    assert!(
        message.starts_with(&format!("o, line 4: {PART}, can't earn 7")) && message.contains("0 to 6."),
        "{message}"
    );
}

#[test]
fn the_reports_of_a_class_name_the_part() {
    let mut report = class();
    report.not_graded.push(NotGraded { name: "dan".to_owned(), reasons: vec!["why".to_owned()] });
    let sentence = format!("Only a part counts: {PART}.");
    assert!(table::write(&report, system::Paint::plain(), 80).lines().any(|line| line == sentence));
    let csv = csv::write(&report);
    assert!(
        csv.starts_with(&format!("name,score,max_score,trust,log,up_to,notes\r\nada,6,6,isolated,6,\"{PART}\",\r\n"))
    );
    assert!(csv.ends_with(&format!("dan,,,not_graded,,\"{PART}\",not graded: why\r\n")), "{csv}");
    let junit = junit::write(&report);
    assert!(junit.contains(&format!("<property name=\"up_to\" value=\"{PART}\"/>")), "{junit}");
    assert_eq!(junit.matches("<system-out>Stage 1: Elect</system-out>").count(), 3 * 2 * 2, "{junit}");
    let students = vec![Student { name: "Ada".to_owned(), id: Some("7".to_owned()), email: None }];
    report.submissions[0].origin = Some(Origin {
        platform: Platform::Canvas,
        students,
        late: None,
        handed_in: None,
        tagged: None,
        due: None,
        extended_to: None,
    });
    let book = gradebook::write(&report, Some(crate::model::Platform::Canvas), None, std::time::SystemTime::now());
    assert!(book.text.ends_with("Ada,7,,,,6\r\n") && book.notes.contains(&sentence), "{book:?}");
}

#[test]
fn the_json_has_the_part_and_the_stages_as_its_schema_says() {
    let report: Value = serde_json::from_str(&json::write(&class())).unwrap();
    let schema = jsonschema::draft202012::new(&serde_json::from_str(json::SCHEMA).unwrap()).unwrap();
    assert_eq!(schema.iter_errors(&report).map(|error| error.to_string()).collect::<Vec<_>>(), [""; 0]);
    let bob = &report["submissions"][1];
    assert_eq!(bob["marks"][0]["up_to"], json!({ "name": "keep", "number": 2, "title": "Keep" }));
    assert_eq!(bob["chapters"][0]["exercises"][0]["stages"][0]["points"], json!({ "earned": 1, "possible": 3 }));
}

#[test]
fn gradescope_and_classroom_50_name_the_part_and_the_stage_of_each_test() {
    let bob = class().submissions.remove(1);
    let results: Value = serde_json::from_str(&gradescope::write(&bob, Visibility::Hidden)).unwrap();
    assert!(results["output"].as_str().unwrap().starts_with(&format!("Only a part counts: {PART}.\n")));
    assert_eq!(results["tests"][0]["output"], "Stage 2: Keep\n\nIt broke.");
    assert_eq!(results["tests"][0]["tags"], json!(["log", "Stage 2: Keep"]));
    let runner = classroom50::RunnerEnvironment::from_environment(|name| Some(name.to_owned())).unwrap();
    let result: Value =
        serde_json::from_str(&classroom50::write(&bob, &runner, UNIX_EPOCH, UNIX_EPOCH).unwrap()).unwrap();
    assert_eq!(result["tests"][1]["test-name"], "log (up to stage 2: Keep): A leader is elected");
    assert_eq!([&result["tests"][1]["stage"], &result["max-score"]], [&json!("Stage 1: Elect"), &json!(6)]);
}

#[test]
fn github_names_the_part_and_begins_with_the_first_stage() {
    let bob = class().submissions.remove(1);
    let log = github::log(&bob, |_| None, &github::Token::random().unwrap());
    assert!(log.starts_with("::error title=log%3A A term has one leader::Stage 1: Elect%0A%0AIt broke.\n"), "{log}");
    assert!(log.contains(&format!("\n{PART}  1/6\n  Stage 1: Elect\n  ✓ A leader is elected\n")), "{log}");
    assert!(log.contains("\n  Stage 2: Keep\n  ✗ Entries stay"), "{log}");
    let summary = github::summary(&bob, github::SUMMARY_BYTES).replace('\\', "");
    assert!(summary.contains(&format!("| {PART} |")) && summary.contains("violated (Stage 1: Elect)"), "{summary}");
}

#[test]
fn a_students_page_leads_with_the_first_stage_that_fails() {
    let report = class();
    let [ada, bob, cid] = [0, 1, 2].map(|at| Site::new(&report, Audience::Learner).student(&report.submissions[at]));
    assert_eq!(texts(&ada, "#begin"), [""; 0]);
    assert_eq!(texts(&bob, "#begin a, #begin code"), ["Stage 1: Elect", "cargo xtask check log/elect"]);
    assert_eq!(
        texts(&cid, "#begin a, #begin code"),
        ["Stage 2: Keep"],
        "`check` does not show what a hidden seed found"
    );
    assert_eq!(texts(&bob, "h2#exercise-log"), [format!("{PART}|1 of 6 points")]);
    let stories = ["A term has one leader|broken|Stage 1: Elect", "Entries stay|broken|Stage 2: Keep"];
    assert_eq!(texts(&bob, ".story h3"), stories);
    let rows = ["Stage 1: Elect", "A leader is elected", "A term has one leader", "Stage 2: Keep", "Entries stay"];
    assert_eq!(texts(&bob, "tbody th")[1..], rows);
    assert_eq!(
        texts(&cid, "tr.stage"),
        ["Stage 1: Elect|✓ passed|✓ passed|3|3", "Stage 2: Keep|✓ passed|✗ failed|0|3"]
    );
}

#[test]
fn the_page_of_the_class_says_how_far_it_is() {
    let report = class();
    let page = Site::new(&report, Audience::Instructor).pages().next().expect("the class comes first").html;
    assert_eq!(texts(&page, "h3")[..2], [PART, PART]);
    let rows = |table: &str| texts(&page, &format!("[aria-label='{table}'] tbody tr"));
    assert_eq!(rows("The stages of log"), ["Stage 1: Elect|2 of 3|1", "Stage 2: Keep|1 of 3|1"]);
    assert!(rows("Checks of log that fail")[0].starts_with("Entries stay|2: Keep|2 of 3|"));
}
