use super::*;
use crate::tests::{COURSE, STAGED, course, load, part, staged_course};

fn read(text: &str) -> Result<Assignment, String> {
    Assignment::parse("hw.toml", text, &course()).map_err(|error| error.to_string())
}

fn refused(text: &str) -> String {
    read(text).expect_err("it can't be meant")
}

#[test]
fn what_the_file_leaves_open_comes_from_the_course() {
    let assignment = read(
        "title = \" Homework 3 \"\n[[exercise]]\nid = \"second\"\npoints = 40\n[[exercise]]\nid = \"first\"\n\
         [hidden]\nseeds = [71, 1234]\nvisibility = \"after_published\"\n",
    )
    .unwrap();
    assert_eq!(assignment.title.as_deref(), Some("Homework 3"));
    let sets: Vec<(&str, f64, u32)> =
        assignment.exercises.iter().map(|set| (set.id.as_str(), set.points, set.possible())).collect();
    assert_eq!(sets, [("first", 3.0, 3), ("second", 40.0, 8)], "in the order of the course");
    assert_eq!(assignment.hidden.seeds, [71, 1234]);
    assert_eq!(assignment.hidden.visibility, Visibility::AfterPublished);
}

#[test]
fn without_a_file_every_exercise_counts_for_its_own_points() {
    let assignment = Assignment::whole_course(&course());
    let sets: Vec<(&str, f64)> = assignment.exercises.iter().map(|set| (set.id.as_str(), set.points)).collect();
    assert_eq!(sets, [("first", 3.0), ("second", 8.0), ("third", 2.0)]);
    assert_eq!(assignment.hidden, Hidden::default());
}

#[test]
fn a_slip_in_an_id_is_told_with_its_line_and_what_may_be_meant() {
    let message = refused("[[exercise]]\nid = \"first\"\n\n[[exercise]]\npoints = 2\nid = \"secnod\"\n");
    assert_eq!(message, "hw.toml, line 6: There is no exercise `secnod`.\n\nDid you mean second?");
}

#[test]
fn an_exercise_is_set_once() {
    let message = refused("[[exercise]]\nid = \"first\"\n[[exercise]]\nid = \"first\"\n");
    assert!(message.starts_with("hw.toml, line 4: first is set a second time."), "{message}");
}

#[test]
fn points_are_a_number_that_a_score_can_be_told_in() {
    for points in ["0", "-1", "0.009", "nan", "inf", "-inf", "1000001", "1e300"] {
        let message = refused(&format!("[[exercise]]\nid = \"first\"\npoints = {points}\n"));
        assert!(message.starts_with("hw.toml, line 3: first can't be worth "), "{points}: {message}");
        assert!(message.ends_with("then it is worth 3, as in the course."), "{points}: {message}");
    }
    for points in ["0.01", "12.5", "1_000_000"] {
        assert!(read(&format!("[[exercise]]\nid = \"first\"\npoints = {points}\n")).is_ok(), "{points}");
    }
}

#[test]
fn seeds_that_hide_nothing_are_refused() {
    let with = |seeds: &str| refused(&format!("[[exercise]]\nid = \"first\"\n[hidden]\nseeds = [\n{seeds}]\n"));
    assert!(with("7,\n1,\n").starts_with("hw.toml, line 6: 1 is the seed that"), "{}", with("7,\n1,\n"));
    assert!(with("7,\n7,\n").starts_with("hw.toml, line 6: the hidden seed 7 is there twice"), "{}", with("7,\n7,\n"));
}

#[test]
fn what_is_no_assignment_is_told_with_the_line() {
    for (text, line) in [
        ("[[exercise]]\nid = \"first\"\npiont = 3\n", "line 3"),
        ("tilte = \"x\"\n", "line 1"),
        ("[[exercise]]\nid = \"first\"\n[hidden]\nseeds = [-1]\n", "line 4"),
        ("[[exercise]]\nid = \"first\"\n[hidden]\nvisibility = \"never\"\n", "line 4"),
        ("[[exercise]]\npoints = 3\n", "line 1"),
        ("[[exercise]\n", "line 1"),
    ] {
        let message = refused(text);
        assert!(message.starts_with("The assignment hw.toml can't be used: "), "{message}");
        assert!(message.contains(line) && message.contains("looks like this"), "{text}: {message}");
    }
    assert!(refused("").starts_with("The assignment hw.toml sets no exercise."));
}

#[test]
fn a_file_that_is_not_there_is_told_by_name() {
    let message = Assignment::load(Path::new("no/such.toml"), &course()).unwrap_err().to_string();
    assert!(message.starts_with("The assignment no/such.toml can't be read: "), "{message}");
}

#[test]
fn the_example_in_the_messages_is_one() {
    let example: String = EXAMPLE.lines().skip(1).map(|line| format!("{}\n", line.trim())).collect();
    let flaky = example.replace("flaky_rpc", "first");
    assert_eq!(read(&flaky).unwrap().hidden.seeds, [71, 1234]);
}

#[test]
fn the_fingerprint_changes_with_the_hidden_seeds_and_with_nothing_else() {
    let plain = "[[exercise]]\nid = \"first\"\n";
    let fingerprint = |more: &str| read(&format!("{plain}{more}")).unwrap().fingerprint();
    let same = "points = 4\n[hidden]\nvisibility = \"visible\"\n[late]\npercent_per_day = 5\n";
    assert_eq!(fingerprint(""), fingerprint(same));
    let seeds = ["", "2", "3", "2, 3"].map(|seeds| fingerprint(&format!("[hidden]\nseeds = [{seeds}]\n")));
    assert_eq!(BTreeSet::from(seeds).len(), 4);
}

#[test]
fn a_late_penalty_is_a_percentage_and_its_deadline_has_a_time_zone() {
    let with = |late: &str| read(&format!("[[exercise]]\nid = \"first\"\n[late]\n{late}\n"));
    let rule = Plan::of(&with("percent_per_day = 40\ndue = 2026-11-20 23:59:59+01:00").unwrap()).late.unwrap();
    assert_eq!(rule.due(), "2026-11-20T22:59:59Z".parse().ok());
    assert_eq!([0, 1, 3].map(|days| rule.percent(days)), [0.0, 40.0, 100.0]);
    for wrong in ["percent_per_day = -1", "percent_per_day = nan", "max_percent = 101\npercent_per_day = 1"] {
        assert!(with(wrong).unwrap_err().starts_with("hw.toml, line 4: a penalty can't be "), "{wrong}");
    }
    let message = with("due = 2026-11-20T23:59:59\npercent_per_day = 1").unwrap_err();
    assert!(message.starts_with("hw.toml, line 4: `2026-11-20T23:59:59` has no time zone."), "{message}");
}

#[test]
fn the_time_zone_has_a_line_of_its_own_or_is_part_of_the_deadline() {
    let with = |late: &str| read(&format!("[[exercise]]\nid = \"first\"\n[late]\n{late}\npercent_per_day = 1"));
    for late in ["due = 2026-07-01T23:59\ntime_zone = 'europe/berlin'", "due = '1 July 2026 23:59 Europe/Berlin'"] {
        let rule = with(late).unwrap().late.unwrap();
        assert_eq!(rule.due.as_deref(), Some("2026-07-01T23:59:00+02:00"));
        assert_eq!(rule.time_zone.as_deref(), Some("Europe/Berlin"));
    }
    assert!(with("time_zone = 'Mars'").unwrap_err().starts_with("hw.toml, line 4: `Mars` is not the time zone"));
}

#[test]
fn no_error_quotes_more_than_an_excerpt() {
    let long = "x".repeat(5000);
    let late = "id = 'log'\n[late]\npercent_per_day = 1";
    for start in
        ["id", "id = 'log'\nup_to", "id = 'log'\npoints", &format!("{late}\ndue"), &format!("{late}\ntime_zone")]
    {
        let text = format!("[[exercise]]\n{start} = '{long}'");
        let message = Assignment::parse("hw.toml", &text, &staged_course()).unwrap_err().to_string();
        assert!(message.contains("x…") && message.len() < 1000, "{start}: {message}");
    }
}

fn homework() -> Assignment {
    let text = "title = \"Homework\"\n[[exercise]]\nid = \"second\"\npoints = 8\n[hidden]\nseeds = [710, 1234]\n";
    Assignment::parse("hw.toml", text, &course()).expect("it is well-formed")
}

#[test]
fn the_plan_says_how_many_hidden_seeds_there_are_and_not_which() {
    let json = serde_json::to_string(&Plan::of(&homework())).expect("a plan has only string keys");
    assert!(!json.contains("710") && !json.contains("1234"), "{json}");
    let plan: Plan = serde_json::from_str(&json).expect("it was just written");
    let again = plan.assignment(&course()).expect("the course has its exercises");
    assert_eq!(again.hidden.seeds.len(), 2);
    assert_eq!((again.title.as_deref(), again.exercises[0].points), (Some("Homework"), 8.0));
}

#[test]
fn a_plan_of_another_course_is_refused() {
    let mut plan = Plan::of(&homework());
    plan.exercises[0].id = "seconds".to_owned();
    assert!(plan.assignment(&course()).is_err());
}

#[test]
fn a_part_has_the_checks_and_the_points_of_its_stages() {
    let set = |lines: &str| {
        let set = part(lines).exercises.remove(0);
        (set.checks.len(), set.points, set.up_to.map(|stage| stage.describe()))
    };
    let keep = Some("up to stage 2: Keep".to_owned());
    for stage in ["\"keep\"", "2", "\"2\""] {
        assert_eq!(set(&format!("up_to = {stage}")), (3, 6.0, keep.clone()), "{stage}");
    }
    assert_eq!(set("up_to = \"keep\"\npoints = 50"), (3, 50.0, keep));
    assert_eq!(set("up_to = \"crash\""), (4, 10.0, None), "up to the last stage it is whole");
}

#[test]
fn a_stage_that_is_not_there_is_told_with_its_line_and_the_stages_that_are() {
    let refused = |id: &str, line: &str| {
        let text = format!("[[exercise]]\nid = \"{id}\"\n{line}\n");
        Assignment::parse("hw.toml", &text, &staged_course()).unwrap_err().to_string()
    };
    for (written, name) in [("\"elekt\"", "elekt"), ("4", "4"), ("0", "0"), ("\"\"", ""), ("true", "true")] {
        let message = refused("log", &format!("up_to = {written}"));
        assert!(message.starts_with(&format!("hw.toml, line 3: log has no stage `{name}`.")), "{message}");
        assert!(message.contains("\n  up_to = \"elect\"  # stage 1 of 3: Elect\n"), "{message}");
    }
    assert!(refused("first", "up_to = \"elect\"").starts_with("hw.toml, line 3: first has no stages"));
    assert!(refused("log/elect", "").ends_with("  id = \"log\"\n  up_to = \"elect\""));
    assert!(refused("log", "up_to = 1\npoints = 0").ends_with("then it is worth 3, as in the course."));
}

#[test]
fn the_fingerprint_changes_with_the_stage_of_a_part() {
    let fingerprints = ["", "up_to = 1", "up_to = 2"].map(|line| part(line).fingerprint());
    assert_eq!(BTreeSet::from(fingerprints.clone()).len(), 3);
    assert_eq!(part("up_to = \"elect\"").fingerprint(), fingerprints[1]);
    assert_eq!(part("up_to = 3").fingerprint(), fingerprints[0]);
    // As in the results that the releases have stored.
    assert_eq!(part("[hidden]\nseeds = [71]").fingerprint(), "af230ce1ef13194c4b82bef3aeb8b8d6");
}

#[test]
fn the_warm_up_counts_only_where_it_is_named() {
    let course = staged_course();
    assert!(Assignment::whole_course(&course).set("warm_up").is_none());
    let named = Assignment::parse("hw.toml", "[[exercise]]\nid = \"warm_up\"", &course).unwrap();
    assert_eq!(named.set("warm_up").map(|set| set.points), Some(3.0));
    let course =
        load(&[("course.toml", &[COURSE, STAGED].concat()), ("harness/required.toml", "required = ['warm_up']")]);
    assert!(Assignment::whole_course(&course).set("warm_up").is_some(), "its chapter could never pass");
}

#[test]
fn what_goes_further_counts_like_any_other_exercise() {
    let further = load(&[("course.toml", COURSE), ("harness/required.toml", "optional = ['second']")]);
    assert_eq!(Plan::of(&Assignment::whole_course(&further)), Plan::of(&Assignment::whole_course(&course())));
}

#[test]
fn quoted_numbers_and_pasted_spaces_read_like_a_clean_file() {
    let clean = "[[exercise]]\nid = 'log'\nup_to = 2\npoints = 7.5\n[hidden]\nseeds = [71]\n[late]\n\
        due = '20 Nov 2026 11:59 pm'\ntime_zone = 'America/New York'\npercent_per_day = 10\nmax_percent = 50\n\
        grace_minutes = 15\nfree_days = 3\n";
    let read = |text: &str| {
        let assignment = Assignment::parse("hw.toml", text, &staged_course()).unwrap();
        (Plan::of(&assignment), assignment.fingerprint())
    };
    assert_eq!(read(clean).0.late.map(|rule| (rule.grace_minutes, rule.free_days)), Some((15, 3)));
    let quote = |text: String, number: &str| text.replace(&format!("= {number}\n"), &format!("= ' {number}'\n"));
    let quoted = ["2", "7.5", "10", "50", "15", "3"].into_iter().fold(clean.replace("71", "'71'"), quote);
    for space in [" ", "\u{a0}", "\u{202f}", "\u{2009}", "\u{3000}", " \u{200b}"] {
        let everywhere = quoted.replace(' ', space).replace("'log'", &format!("'log{space}'"));
        let only_in_quotes = everywhere.replace(&format!("{space}={space}"), "=");
        assert_eq!([read(&everywhere), read(&only_in_quotes)], [read(clean), read(clean)], "{space:?}");
    }
}

#[test]
fn what_is_not_clearly_a_number_is_refused_with_its_line() {
    for line in ["points = '1,000'", "points = 'ten'", "points = ''", "points = true"] {
        let message = refused(&format!("[[exercise]]\nid\u{a0}= 'first'\n{line}"));
        assert!(message.contains("line 3") && message.contains("a number such as 10 or 7.5"), "{message}");
    }
    for line in ["free_days = -1", "grace_minutes = 1.5"] {
        let message = refused(&format!("[[exercise]]\nid = 'first'\n[late]\npercent_per_day = 1\n{line}"));
        assert!(message.contains("line 5") && message.contains("a whole number"), "{message}");
    }
}

#[test]
fn a_rule_that_a_release_has_stored_goes_on_assuming_and_a_new_one_withholds() {
    let stored = r#"{"due":null,"percent_per_day":10.0,"max_percent":100.0}"#;
    let rule = read("[[exercise]]\nid = 'first'\n[late]\npercent_per_day = 10").unwrap().late.unwrap();
    assert_eq!(serde_json::from_str::<LateRule>(&serde_json::to_string(&rule).unwrap()).unwrap(), rule);
    assert_eq!(rule.if_unclear, late::IfUnclear::Withhold);
    let released = LateRule { if_unclear: late::IfUnclear::AsReleased, ..rule };
    assert_eq!(serde_json::from_str::<LateRule>(stored).unwrap(), released);
}
