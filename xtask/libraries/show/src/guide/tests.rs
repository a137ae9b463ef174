//! The route through a course with two warm-ups and three chapters, as `check` tells it.

use std::collections::BTreeMap;

use course::Context;
use course::progress::{self, Sources};
use course::route::Route;
use course::source::Source;
use course::syllabus::Followed;
use course::target::{self, Part, Wanted};
use report::{ChapterResult, CheckResult, CheckStatus, ExerciseStatus, Summary};
use supervise::Outcome;
use supervise::grade::{Request, result_with_checks};
use system::Paint;
use testkit::Scratch;

const SOLVED: &str = "Chapter 2 may come first.";

const PAGE: &str = "# A title\n\n## In brief {#in_brief}\n\n## Practice {#practice}\n";

struct Learner {
    scratch: Scratch,
    context: Context,
    /// The verdict of each exercise that is not the stub.
    work: BTreeMap<&'static str, CheckStatus>,
}

impl Learner {
    /// `ch03` is an instructor's own chapter: it has no text in the guide, and its page has no sections.
    fn new() -> Learner {
        let warm_up = "warm_up = true, further = true,";
        let second_warm_up = format!("{warm_up} solved = '{SOLVED}',");
        let chapters = [
            ("ch01", vec![("warm", warm_up), ("eight", &second_warm_up), ("rpc", ""), ("pipe", "further = true,")]),
            ("ch02", vec![("lamport", ""), ("vector", ""), ("cut", "further = true,")]),
            ("ch03", vec![("own", "")]),
        ];
        let mut text =
            "title = 'T'\nbudget = { schedule_ms = 1, exercise_ms = 1, memory_mib = 1, output_kib = 1, grade_s = 1 }\n"
                .to_owned();
        for (id, exercises) in chapters {
            let entry = |(id, more): (&str, &str)| {
                format!("{{ id = '{id}', title = 'T', {more} checks = [{{ name = 'p', points = 1 }}] }}")
            };
            let entries = exercises.into_iter().map(entry).collect::<Vec<_>>().join(", ");
            text += &format!("[[chapter]]\nid = '{id}'\ntitle = 'Title'\ndir = '{id}'\nexercise = [{entries}]\n");
        }
        let scratch = Scratch::new("guide");
        for (id, page) in [("ch01", PAGE), ("ch02", PAGE), ("ch03", "# Mine\n")] {
            scratch.write(format!("lessons/src/{id}.md"), page);
        }
        scratch.write("docs/syllabuses/guide.toml", "after.ch02 = 'You can order events.'");
        let context =
            Context { root: scratch.0.clone(), course: toml::from_str(&text).unwrap(), paint: Paint::plain() };
        Learner { scratch, context, work: BTreeMap::new() }
    }

    fn writes(&mut self, id: &'static str, status: CheckStatus) -> &mut Learner {
        let chapter = &self.context.course.exercise(id).unwrap().0.dir;
        self.scratch.write(format!("exercises/{chapter}/src/{id}.rs"), format!("{status:?}"));
        self.work.insert(id, status);
        self
    }

    fn solves(&mut self, id: &'static str) -> &mut Learner {
        self.writes(id, CheckStatus::Holds)
    }

    fn checks(&self, targets: &[&str]) -> String {
        let Context { root, course, .. } = &self.context;
        let targets: Vec<String> = targets.iter().map(ToString::to_string).collect();
        let selection = target::select(course, &targets).unwrap();
        let result = |wanted: &Wanted<'_>| {
            let status = self.work.get(wanted.exercise.id.as_str()).copied();
            let checks = vec![CheckResult::new("p", status.unwrap_or(CheckStatus::NotImplemented), "")];
            let mut result = result_with_checks(wanted, "", true, Outcome { checks, ..Outcome::default() });
            result.status = status.map_or(ExerciseStatus::NotStarted, |_| result.status);
            result
        };
        let chapter = |part: &Part<'_>| {
            let exercises = part.exercises.iter().map(result).collect();
            ChapterResult { id: part.chapter.id.clone(), title: String::new(), passed: false, exercises }
        };
        let summary = Summary::new(selection.chapters.iter().map(chapter).collect(), 3);
        let (standing, _) = progress::record(root, course, &Sources::now(root, course), &summary, &[]);
        let request = Request { stops: true, ..Request::new(selection, Source::Exercises) };
        match Followed::load(&self.context).unwrap() {
            Some(followed) => crate::summary_on_a_syllabus(&self.context, &request, &summary, &standing, &followed),
            None => crate::summary(&self.context, &request, &summary, Some(&standing)),
        }
    }

    /// Both `check` and the commands that take the current exercise lead there. Returns what `check` prints.
    #[track_caller]
    fn is_led_to(&self, id: &str, targets: &[&str]) -> String {
        let told = self.checks(targets);
        let next = told.lines().find(|line| line.starts_with("next: ") || line.contains("2. edit"));
        assert!(next.is_some_and(|line| line.ends_with(&format!("/{id}.rs"))), "not led to {id}:\n{told}");
        assert_eq!(Route::load(&self.context, None).0.next().unwrap().exercise.id, id);
        told
    }

    /// Where `n` leads in `watch`.
    fn after(&self, id: &str) -> Option<&str> {
        Route::load(&self.context, None).0.after(id).map(|exercise| exercise.id.as_str())
    }
}

#[test]
fn a_newcomer_reads_the_opening_and_takes_both_warm_ups_before_the_first_required_exercise() {
    for is_named in [false, true] {
        let targets = |id| if is_named { vec![id] } else { Vec::new() };
        let mut learner = Learner::new();
        assert!(learner.is_led_to("warm", &[]).contains("1. read   cargo xtask lesson ch01/in_brief\n"));
        learner.solves("warm").is_led_to("eight", &targets("warm"));
        assert_eq!(learner.after("warm"), Some("eight"));
        let told = learner.solves("eight").is_led_to("rpc", &targets("eight"));
        assert!(told.matches(SOLVED).count() == 1 && !told.contains("in_brief"), "{told}");
        assert_eq!(learner.after("eight"), Some("rpc"));
        assert!(!learner.is_led_to("rpc", &[]).contains(SOLVED));
    }
}

#[test]
fn who_has_begun_the_second_warm_up_is_kept_there_and_not_sent_back_to_the_first() {
    let mut learner = Learner::new();
    learner.writes("warm", CheckStatus::Violated).is_led_to("warm", &[]);
    learner.writes("eight", CheckStatus::Violated).is_led_to("eight", &[]);
    learner.is_led_to("eight", &["ch01"]);
    learner.solves("eight").is_led_to("rpc", &[]);
}

#[test]
fn who_has_begun_other_exercises_is_at_a_warm_up_only_while_working_on_it() {
    let mut learner = Learner::new();
    learner.solves("warm").writes("rpc", CheckStatus::Violated).checks(&["warm", "rpc"]);
    // A released record does not say what was edited last.
    let file = learner.scratch.path(".faultlines/progress.json");
    let mut record: serde_json::Value = serde_json::from_slice(&std::fs::read(file).unwrap()).unwrap();
    assert!(record.as_object_mut().unwrap().remove("last_edited").is_some());
    learner.scratch.write(".faultlines/progress.json", record.to_string());
    learner.is_led_to("rpc", &[]);
    assert_eq!(learner.after("warm"), Some("rpc"));
    learner.writes("eight", CheckStatus::Violated).is_led_to("eight", &[]);
    learner.solves("rpc").is_led_to("lamport", &[]);
}

#[test]
fn who_takes_chapter_2_first_is_led_through_it_and_then_back() {
    for is_named in [false, true] {
        let targets = |id| if is_named { vec![id] } else { Vec::new() };
        let mut learner = Learner::new();
        learner.solves("warm").solves("eight").is_led_to("rpc", &[]);
        assert!(learner.checks(&["ch02"]).contains("first:  cargo xtask lesson ch02/in_brief (it opens the chapter)"));
        learner.solves("lamport").is_led_to("vector", &targets("lamport"));
        assert_eq!(learner.after("lamport"), Some("vector"));
        learner.is_led_to("vector", &[]);
        learner.solves("vector").is_led_to("rpc", &targets("vector"));
        assert_eq!(learner.after("vector"), Some("rpc"));
    }
}

#[test]
fn an_exercise_that_was_given_up_does_not_pull_anybody_out_of_the_next_chapter() {
    let mut learner = Learner::new();
    learner.writes("rpc", CheckStatus::Violated).is_led_to("rpc", &[]);
    let told = learner.writes("lamport", CheckStatus::Violated).is_led_to("lamport", &[]);
    let lesson = "lesson: cargo xtask lesson ch02#lamport (ch02/in_brief comes first)\n";
    assert!(told.contains(lesson) && !told.contains("first: "), "it was entered with an edit:\n{told}");
    learner.solves("lamport").is_led_to("vector", &[]);
}

#[test]
fn who_passes_a_chapter_is_told_what_they_can_do_and_is_led_to_the_next_opening() {
    let passed = "✓ You have passed ch02: Title\n\nYou can order events.\n\n  its practice:  cargo xtask lesson ch02/practice\n  \
                  its text:      cargo xtask lesson ch02\n  to go further: cut\n\nnext: ";
    for targets in [&[][..], &["ch02"], &["vector"]] {
        let mut learner = Learner::new();
        learner.solves("rpc").solves("lamport").checks(&[]);
        let told = learner.solves("vector").is_led_to("own", targets);
        assert!(
            told.contains(passed) && told.contains("first:  cargo xtask lesson ch03 (it opens the chapter)"),
            "{told}"
        );
        assert!(told.ends_with("\n2 of 3 chapters passed\n"), "{told}");
        assert!(!learner.checks(&[]).contains("You have passed"));
        assert!(learner.checks(&["ch02"]).contains(passed));
    }
}

#[test]
fn a_chapter_without_a_guide_names_only_what_it_has() {
    let told = Learner::new().solves("own").checks(&["own"]);
    assert!(told.contains("passed ch03: Title\n\n  its text:      cargo xtask lesson ch03\n\nnext: "), "{told}");
}

#[test]
fn a_syllabus_leads_through_the_chapters_unless_its_guide_names_the_reading() {
    for (guide, has_chapters) in [("", true), ("[reading]", false)] {
        let mut learner = Learner::new();
        let week = "exercise = [{ id = 'lamport' }, { id = 'vector' }, { id = 'rpc' }]";
        learner.scratch.write("docs/syllabuses/way/week-1.toml", week);
        learner.scratch.write("docs/syllabuses/way/guide.toml", guide);
        learner.scratch.write("harness/syllabus.toml", "name = 'way'");
        assert_eq!(learner.checks(&[]).contains("lesson ch02/in_brief"), has_chapters);
        let told = learner.solves("lamport").solves("vector").checks(&[]);
        for part in ["You can order events.", "lesson ch02/practice", "lesson ch01/in_brief"] {
            assert_eq!(told.contains(part), has_chapters, "{told}");
        }
    }
}

#[test]
fn a_guide_that_cannot_be_read_is_named_and_stops_nothing() {
    let learner = Learner::new();
    learner.scratch.write("docs/syllabuses/guide.toml", "aftr = 1");
    assert!(Followed::or_note(&learner.context).1.unwrap().starts_with("docs/syllabuses/guide.toml can't be used"));
    assert!(learner.is_led_to("warm", &[]).contains("ch01/in_brief"));
}

#[test]
fn the_course_ends_with_what_was_built_and_leads_on_through_its_finale() {
    let mut learner = Learner::new();
    learner.context.course.finale = vec!["cut".to_owned()];
    learner
        .scratch
        .write("docs/syllabuses/guide.toml", "end = 'Run it.'\nbuilt = { rpc = 'retries', pipe = 'a pipe' }");
    assert!(!learner.solves("rpc").solves("lamport").solves("vector").checks(&[]).contains("completed"));
    for targets in [&["own"][..], &[]] {
        let told = learner.solves("own").is_led_to("cut", targets);
        assert!(told.contains("completed the course.\n\nYou have built:\n  - retries\n\n  Run it.\n"), "{told}");
        assert!(
            told.contains("The last exercise is optional: `cut`") && told.ends_with("\n\n3 of 3 chapters passed\n"),
            "{told}"
        );
    }
    assert_eq!(learner.after("own"), Some("cut"));
    assert!(!learner.solves("cut").is_led_to("pipe", &["cut"]).contains("completed"));
}

#[test]
fn a_route_leads_through_its_warm_up_and_who_has_passed_the_other_way_is_not_sent_back() {
    let learner = || {
        let mut learner = Learner::new();
        let chapter = &mut learner.context.course.chapters[0];
        chapter.exercises[3].further = false;
        chapter.route = vec!["eight".to_owned(), "rpc".to_owned()];
        learner
    };
    let mut on_the_route = learner();
    on_the_route.writes("rpc", CheckStatus::Violated).is_led_to("rpc", &[]);
    on_the_route.solves("rpc").is_led_to("eight", &[]);
    let told = on_the_route.solves("eight").is_led_to("lamport", &[]);
    assert!(told.contains("to go further: pipe") && told.ends_with("1 of 3 chapters passed\n"), "{told}");
    assert!(learner().solves("rpc").solves("pipe").is_led_to("lamport", &[]).ends_with("1 of 3 chapters passed\n"));
}

#[test]
fn the_first_pass_of_an_exercise_asks_its_question_without_the_answer() {
    use course::question;
    use course::samples::QUESTION;
    let mut learner = Learner::new();
    learner.scratch.write(question::path("lamport"), QUESTION);
    assert!(!learner.writes("lamport", CheckStatus::Violated).checks(&["lamport"]).contains("question"));
    let told = learner.solves("lamport").checks(&["lamport"]);
    assert!(told.contains("  2. It may have.\n  To answer: cargo xtask question lamport NUMBER\n"), "{told}");
    assert!(!told.contains("Both runs") && told.ends_with("0 of 3 chapters passed\n"), "{told}");
    assert!(!learner.checks(&["lamport"]).contains("question"));
    learner.scratch.write(question::path("vector"), "text = 1");
    assert!(learner.solves("vector").checks(&["vector"]).contains("note: lessons/questions/vector.toml can't be used"));
}
