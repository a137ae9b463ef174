use serde_json::Value;

use super::*;
use crate::assignment::Visibility;
use crate::formats::fixture::{self, UNLUCKY};
use crate::formats::{classroom50, csv, github, gradescope, json, junit, table};
use crate::model::{ExtraCredit, NotGraded, Origin, Override, Platform, Student, hundredths, sum};
use crate::pages::{Audience, Site};

const REASON: &str = "One wrong index";

fn rule(due: Option<&str>) -> LateRule {
    LateRule {
        due: due.map(str::to_owned),
        percent_per_day: 10.0,
        max_percent: 25.0,
        if_unclear: IfUnclear::Assume,
        ..LateRule::default()
    }
}

/// One submission that earns 8 of 12 in `flaky_rpc`, because of a hidden seed, and 6.66 of 10 in `raft`.
fn report(late: Option<bool>, handed_in: Option<&str>) -> ClassReport {
    let students = vec![Student { name: "Ada".to_owned(), id: None, email: None }];
    let handed_in = handed_in.map(str::to_owned);
    let origin = Origin {
        platform: Platform::Gradescope,
        students,
        late,
        handed_in,
        tagged: None,
        due: None,
        extended_to: None,
    };
    ClassReport::new(None, vec![Graded { origin: Some(origin), ..fixture::submission(UNLUCKY) }])
}

fn overrides(raft: Option<f64>, timing: Option<Timing>) -> Overrides {
    let mark = |points| ((UNLUCKY.to_owned(), "raft".to_owned()), Override { points, reason: REASON.to_owned() });
    let timing = timing.map(|timing| (UNLUCKY.to_owned(), (timing, "Was ill".to_owned())));
    Overrides {
        marks: raft.map(mark).into_iter().collect(),
        timing: timing.into_iter().collect(),
        class: crate::overrides::ClassDecisions { extensions_are_listed: true, ..Default::default() },
        ..Overrides::default()
    }
}

/// The percent that are taken, and what the instructor is told.
fn penalty(mut report: ClassReport, rule: &LateRule, timing: Option<Timing>) -> (f64, String) {
    let notes = adjust(&mut report, Some(rule), &overrides(None, timing));
    (report.submissions[0].marks[0].late.map_or(0.0, |late| late.percent), notes.join("\n"))
}

#[test]
fn an_override_replaces_the_points_of_one_exercise_of_one_student() {
    let before = fixture::class();
    let mut after = fixture::class();
    assert_eq!(adjust(&mut after, None, &overrides(Some(9.5), None)), [""; 0]);
    for (before, after) in before.submissions.iter().zip(&after.submissions) {
        if after.name == UNLUCKY {
            assert_eq!((after.score, after.marks[0].score, after.marks[1].score), (17.5, 8.0, 9.5));
            assert_eq!(after.marks[1].checks, before.marks[1].checks);
        } else {
            assert_eq!(before, after);
        }
    }
}

#[test]
fn every_day_that_has_begun_costs_its_part_up_to_the_limit() {
    let rule = rule(Some("2026-11-20T23:59:59+01:00"));
    for (handed_in, percent) in [
        ("2026-11-01T00:00:00Z", 0.0),
        ("2026-11-20T22:59:59.9Z", 0.0),
        ("2026-11-20T15:00:00-08:00", 10.0),
        ("2026-11-21T22:59:59Z", 10.0),
        ("2026-11-21T23:00:00Z", 20.0),
        ("2027-11-21T23:00:00Z", 25.0),
    ] {
        assert_eq!(penalty(report(None, Some(handed_in)), &rule, None), (percent, String::new()), "{handed_in}");
    }
}

#[test]
fn in_a_time_zone_a_day_ends_at_the_same_time_of_day_and_without_one_that_is_noted() {
    for (due, handed_in, of_hours, of_calendar) in [
        // The clocks go back, so this day has 25 hours.
        ("2026-10-24T20:00:00+02:00", "2026-10-25T19:30:00+01:00", 20.0, 10.0),
        ("2026-10-24T20:00:00+02:00", "2026-10-25T20:00:01+01:00", 20.0, 20.0),
        ("2026-03-28T20:00:00+01:00", "2026-03-29T20:30:00+02:00", 10.0, 20.0),
        // The day would end at a time that is repeated, or skipped.
        ("2026-10-24T02:30:00+02:00", "2026-10-25T02:15:00+01:00", 20.0, 10.0),
        ("2026-03-28T02:30:00+01:00", "2026-03-29T03:30:00+02:00", 10.0, 10.0),
        // The clock shows less than at the deadline.
        ("2026-10-25T02:30:00+02:00", "2026-10-25T02:15:00+01:00", 10.0, 10.0),
    ] {
        let berlin = LateRule { time_zone: Some("Europe/Berlin".to_owned()), ..rule(Some(due)) };
        assert_eq!(penalty(report(None, Some(handed_in)), &berlin, None), (of_calendar, String::new()), "{handed_in}");
        let (percent, message) = penalty(report(None, Some(handed_in)), &rule(Some(due)), None);
        assert!(
            percent == of_hours && (percent == of_calendar || message.contains("are assumed")),
            "{handed_in}: {message}"
        );
    }
}

#[test]
fn wherever_a_penalty_is_told_so_are_the_deadline_and_the_time_of_handing_in() {
    let mut report = report(None, Some("2026-11-22T01:00:00-08:00"));
    adjust(&mut report, Some(&rule(Some("2026-11-20T23:59:59+01:00"))), &Overrides::default());
    let message = "Due 20 November 2026 at 23:59:59 (UTC+01:00), handed in 22 November 2026 at 10:00:00 (UTC+01:00). \
                Counted as 2 days late";
    for text in texts(&report) {
        assert!(
            text.contains(message) && text.matches(message).count() == text.matches("2 days late").count(),
            "{text}"
        );
    }
}

/// The report in each format that has room for a reason.
fn texts(report: &ClassReport) -> [String; 8] {
    let graded = &report.submissions[0];
    let runner = classroom50::RunnerEnvironment::from_environment(|_| Some("x".to_owned())).unwrap();
    let now = std::time::UNIX_EPOCH;
    [
        table::write(report, system::Paint::plain(), usize::MAX),
        json::write(report),
        csv::write(report),
        junit::write(report),
        Site::new(report, Audience::Learner).student(graded),
        github::summary(graded, github::SUMMARY_BYTES).replace('\\', ""),
        gradescope::write(graded, Visibility::Hidden),
        classroom50::write(graded, &runner, now, now).unwrap(),
    ]
}

#[test]
fn extra_credit_is_added_to_the_checks_or_the_override_and_every_format_tells_it() {
    let with_extra = |raft, late| {
        let mut report = report(Some(late), None);
        let mut overrides = overrides(raft, None);
        let extra = ExtraCredit { points: 5.0, reason: "A proof".to_owned() };
        overrides.extra_credit.insert((UNLUCKY.to_owned(), "raft".to_owned()), extra);
        adjust(&mut report, Some(&rule(None)), &overrides);
        report
    };
    let scores =
        [(None, false), (Some(10.0), true)].map(|(raft, late)| with_extra(raft, late).submissions[0].marks[1].score);
    assert_eq!(scores, [11.66, 13.5]);
    let report = with_extra(Some(10.0), false);
    assert_eq!((report.submissions[0].score, report.submissions[0].max_score), (23.0, 22.0));
    let texts = texts(&report);
    texts.iter().for_each(|text| assert!(text.contains("adds 5 points of extra credit. Reason: A proof"), "{text}"));
    let [_, json, .., gradescope, classroom50] =
        texts.map(|text| serde_json::from_str::<Value>(&text).unwrap_or_default());
    jsonschema::validate(&serde_json::from_str(json::SCHEMA).unwrap(), &json).unwrap();
    let last = |results: &Value| results["tests"].as_array().unwrap().last().unwrap().clone();
    assert_eq!([&last(&gradescope)["score"], &last(&gradescope)["max_score"]], [15.0, 10.0]);
    assert_eq!(last(&gradescope)["status"], "passed");
    // Classroom 50 drops a result with a score above its maximum.
    for (scored, points) in [(&last(&classroom50), 1500), (&classroom50, 2300)] {
        assert_eq!([&scored["score"], &scored["max-score"]], [points, points]);
    }
}

#[test]
fn an_extension_moves_the_deadline_and_stated_days_count_before_all_else() {
    let rule = rule(Some("2026-11-20T00:00:00Z"));
    let percent = |timing| penalty(report(Some(true), Some("2026-11-22T12:00:00Z")), &rule, timing).0;
    let until = |time: &str| Some(Timing::Extension(time.parse().unwrap()));
    assert_eq!(percent(None), 25.0);
    assert_eq!([until("2026-11-22T00:00:00Z"), until("2026-11-23T00:00:00Z")].map(percent), [10.0, 0.0]);
    assert_eq!([0, 2].map(|days| percent(Some(Timing::DaysLate(days)))), [0.0, 20.0]);
}

#[test]
fn without_a_time_the_platform_is_believed_and_the_instructor_is_told_what_is_not_known() {
    let (percent, message) = penalty(report(Some(true), None), &rule(None), None);
    assert!(percent == 10.0 && message.starts_with("@SUM(1+1): the days late are not clear"), "{message}");
    let flat = LateRule { max_percent: 10.0, ..rule(None) };
    assert_eq!(penalty(report(Some(true), None), &flat, None), (10.0, String::new()));
    assert_eq!(penalty(report(Some(false), None), &rule(None), None), (0.0, String::new()));
    let extension = Some(Timing::Extension("2026-11-22T00:00:00Z".parse().unwrap()));
    for (late, timing) in [(None, None), (Some(true), extension)] {
        let (percent, message) = penalty(report(late, None), &rule(None), timing);
        assert!(percent == 0.0 && message.contains("are assumed"), "{message}");
    }
}

#[test]
fn an_entry_that_changes_nothing_is_told() {
    let mut report = ClassReport::new(None, Vec::new());
    report.not_graded.push(NotGraded { name: UNLUCKY.to_owned(), ..NotGraded::default() });
    let message = adjust(&mut report, None, &overrides(Some(1.0), Some(Timing::DaysLate(1))));
    assert!(
        message[0].contains("the override does not count yet") && message[1].contains("no table [late]"),
        "{message:?}"
    );
}

/// 8 less 0.8, and 9.55 less 0.95: the half of a hundredth stays with the student.
fn adjusted() -> ClassReport {
    let mut report = report(Some(true), None);
    adjust(&mut report, Some(&rule(None)), &overrides(Some(9.55), None));
    report
}

#[test]
fn the_penalty_is_taken_from_what_is_left_after_overrides() {
    let graded = &adjusted().submissions[0];
    assert_eq!(graded.marks.iter().map(|mark| mark.score).collect::<Vec<_>>(), [7.2, 8.6]);
    assert_eq!((graded.score, graded.max_score), (15.8, 22.0));
}

#[test]
fn every_format_has_the_final_mark_and_the_reason() {
    let report = adjusted();
    let graded = &report.submissions[0];
    let page = |audience| Site::new(&report, audience).student(graded);
    for (text, score) in [
        (table::write(&report, system::Paint::plain(), usize::MAX), "15.8/22"),
        (json::write(&report), "\"score\":15.8,"),
        (junit::write(&report), "name=\"score\" value=\"15.8\""),
        (page(Audience::Instructor), "15.8 of 22"),
        (page(Audience::Learner), "15.8 of 22"),
    ] {
        assert!(text.contains(score) && text.contains(REASON) && text.contains("1 day late"), "{text}");
    }
    let csv = csv::write(&report);
    assert!(csv.contains(",15.8,22,") && csv.contains(",7.2,8.6") && csv.contains(REASON), "{csv}");
    // On GitHub the hidden seed's loss is not shown: 12 less 1.2, and 8.6.
    let summary = github::summary(graded, github::SUMMARY_BYTES);
    assert!(summary.contains("19\\.4 of 22") && summary.contains(REASON), "{summary}");
    let schema = serde_json::from_str(json::SCHEMA).unwrap();
    jsonschema::validate(&schema, &serde_json::from_str(&json::write(&report)).unwrap()).unwrap();
}

#[test]
fn the_tests_of_gradescope_and_classroom_50_add_up_to_the_final_mark() {
    let graded = &adjusted().submissions[0];
    let runner = classroom50::RunnerEnvironment::from_environment(|_| Some("x".to_owned())).unwrap();
    let now = std::time::UNIX_EPOCH;
    for (text, most, unit) in [
        (gradescope::write(graded, Visibility::Hidden), "max_score", 1.0),
        (classroom50::write(graded, &runner, now, now).unwrap(), "max-score", 100.0),
    ] {
        let results: Value = serde_json::from_str(&text).unwrap();
        let tests = results["tests"].as_array().unwrap();
        let points = |test: &Value, field: &str| test[field].as_f64().unwrap() / unit;
        assert_eq!(["score", most].map(|field| sum(tests.iter().map(|test| points(test, field)))), [15.8, 22.0]);
        assert!(tests.iter().all(|test| hundredths(points(test, "score")) <= hundredths(points(test, most))));
        assert!(text.contains(REASON) && text.contains("1 day late"), "{text}");
    }
}

#[test]
fn a_changed_mark_tells_an_autograder_nothing_of_hidden_seeds() {
    let mut lucky = report(Some(true), None);
    let graded = &mut lucky.submissions[0];
    graded.hidden[1].chapters = graded.chapters.clone();
    graded.marks = graded.for_learner().marks;
    adjust(&mut lucky, Some(&rule(None)), &overrides(Some(9.55), None));
    let lucky = &lucky.submissions[0];
    let unlucky = &adjusted().submissions[0];
    assert!(lucky.score > unlucky.score);
    assert_eq!(lucky.for_learner(), unlucky.for_learner());
    let seen = |graded| {
        let mut results: Value = serde_json::from_str(&gradescope::write(graded, Visibility::Hidden)).unwrap();
        results["tests"].as_array_mut().unwrap().retain(|test| test["visibility"] == "visible");
        results
    };
    assert_eq!(seen(lucky), seen(unlucky));
}

fn lenient() -> LateRule {
    LateRule { grace_minutes: 15, free_days: 2, ..rule(Some("2026-11-20T12:00:00Z")) }
}

#[test]
fn the_grace_period_moves_the_end_of_each_day_and_free_days_cost_nothing() {
    for (handed_in, percent, why) in [
        ("20T12:15:00", 0.0, "Counted as on time with the grace period of 15 minutes."),
        ("20T12:15:01", 0.0, "Counted as 1 day late. That uses 1 free late day, and costs nothing."),
        ("22T12:15:00", 0.0, "2 days late with the grace period of 15 minutes. That uses 2 free late days, and"),
        ("22T12:15:01", 10.0, "3 days late. That uses 2 free late days and leaves 1 day, which costs 10 %"),
        ("29T00:00:00", 25.0, "leaves 7 days, which costs 25 %"),
    ] {
        let mut report = report(None, Some(&format!("2026-11-{handed_in}Z")));
        let told = adjust(&mut report, Some(&lenient()), &Overrides::default()).join("\n");
        assert_eq!(report.submissions[0].marks[0].late.map_or(0.0, |late| late.percent), percent, "{handed_in}");
        assert_eq!(told.contains("so there is no penalty"), percent == 0.0, "{told}");
        let [table, with_notes @ .., classroom50] = texts(&report);
        with_notes.iter().for_each(|text| assert!(text.contains(why), "{why}: {text}"));
        assert_eq!([table.contains(why), classroom50.contains(why)], [percent > 0.0; 2], "they have only penalties");
    }
    assert_eq!(penalty(report(None, Some("2026-11-20T12:00:00Z")), &lenient(), None), (0.0, String::new()));
}

#[test]
fn grace_and_free_days_follow_an_extension_and_stated_days_may_be_free() {
    let extension = Some(Timing::Extension("2026-11-23T12:00:00Z".parse().unwrap()));
    let percent = |time, timing| penalty(report(None, Some(time)), &lenient(), timing).0;
    assert_eq!(["2026-11-25T12:15:00Z", "2026-11-25T12:16:00Z"].map(|time| percent(time, extension)), [0.0, 10.0]);
    assert_eq!([2, 3].map(|days| percent("2026-11-29T00:00:00Z", Some(Timing::DaysLate(days)))), [0.0, 10.0]);
}

#[test]
fn without_a_time_the_instructor_is_told_that_grace_or_free_days_may_not_fit() {
    let flat_with_grace = LateRule { max_percent: 10.0, free_days: 0, ..lenient() };
    for (rule, expected) in [(lenient(), 0.0), (flat_with_grace, 10.0)] {
        let (percent, message) = penalty(report(Some(true), None), &rule, None);
        assert!(percent == expected && message.contains("are assumed"), "{message}");
    }
}
