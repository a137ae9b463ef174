use std::fs;

use system::Paint;
use testkit::Scratch;

use super::*;

const COURSE: &str = r#"
    title = "Small"
    budget = { schedule_ms = 1, exercise_ms = 1, memory_mib = 1, output_kib = 1, grade_s = 1 }
    [[chapter]]
    id = "ch01"
    title = "One"
    dir = "ch01-one"
    [[chapter.exercise]]
    id = "log"
    title = "A log"
    kind = "nodes"
    checks = [
      { name = "a", points = 1, stage = "elect" },
      { name = "b", points = 1, stage = "copy" },
      { name = "c", points = 1, stage = "crash" },
    ]
    stage = [
      { name = "elect", title = "Elect", lines = 30, hints = ["a"] },
      { name = "copy", title = "Copy", lines = 70, hints = ["b"] },
      { name = "crash", title = "Crash", lines = 1080, hints = ["c"] },
    ]
"#;

/// A course with one exercise, and a syllabus `short` whose weeks set these.
fn course(name: &str, weeks: &[(&str, &str)]) -> Scratch {
    let scratch = Scratch::new(name);
    let words = |count: usize| "word ".repeat(count);
    scratch.write("course.toml", COURSE);
    for guide in ["introduction", "async", "processes", "play"] {
        scratch.write(format!("{LESSONS}/{guide}.md"), words(100));
    }
    scratch.write("lessons/src/ch01.md", format!("{}\n\n## Questions {{#self-test}}\n", words(700)));
    let stages = ["elect", "copy", "crash"].map(|name| format!("## Stage {{#{name}}}\n\n{}\n\n", words(450)));
    scratch.write("lessons/src/ch01/log.md", stages.concat());
    scratch.write("docs/syllabuses/short.md", "<!-- exercises: begin -->\n<!-- exercises: end -->\n");
    scratch.write("docs/syllabuses/pictures/room.svg", "");
    for (file, exercise) in weeks {
        scratch.write(format!("docs/syllabuses/short/{file}.toml"), format!("exercise = [{{ {exercise} }}]"));
    }
    scratch
}

fn tables(scratch: &Scratch) -> Result<Vec<Listed>, String> {
    let context = Context { root: scratch.0.clone(), course: Course::load(&scratch.0).unwrap(), paint: Paint::plain() };
    all(&context).map_err(|failure| failure.to_string())
}

fn rows(scratch: &Scratch) -> Vec<String> {
    tables(scratch).unwrap()[0].write().unwrap();
    let page = fs::read_to_string(scratch.0.join("docs/syllabuses/short.md")).unwrap();
    page.lines()
        .filter(|line| line.starts_with("| "))
        .skip(1)
        .map(|row| row.replace("../../lessons/src/", ""))
        .collect()
}

#[test]
fn a_week_counts_only_what_no_earlier_week_had() {
    let weeks = [("week-9", "id = 'log', up_to = 1"), ("week-10", "id = 'log'"), ("week-11", "id = 'log'")];
    let expected = [
        "| 9 | [introduction](introduction.md), [async Rust](async.md), [processes](processes.md), \
         [playing](play.md), [ch01](ch01.md) \
         | [`log`](ch01/log.md) (stage 1) | questions: [ch01](ch01.md#self-test); puzzles: [log](ch01/log.md#break_it) \
         | [week-9.toml](short/week-9.toml) | 30 | 1,500 |",
        "| 10 |  | [`log`](ch01/log.md) (stages 2–3) | puzzles: [log](ch01/log.md#break_it) | [week-10.toml](short/week-10.toml) \
         | 1,050 | 1,000 |",
        "| 11 |  |  |  | [week-11.toml](short/week-11.toml) | 0 | 0 |",
        "| in all | | | | | 1,080 | 2,500 |",
    ];
    assert_eq!(rows(&course("syllabus-weeks", &weeks)), expected);
}

#[test]
fn a_table_outlasts_a_small_edit_of_a_lesson_but_not_a_large_one() {
    let scratch = course("syllabus-edit", &[("week-01", "id = 'log'")]);
    assert!(rows(&scratch)[0].contains("| [`log`](ch01/log.md) |"), "a whole exercise names no stages");
    for (words, is_up_to_date) in [(130, true), (600, false)] {
        scratch.write("lessons/src/async.md", "word ".repeat(words));
        assert_eq!(tables(&scratch).unwrap()[0].is_up_to_date(), is_up_to_date);
    }
}

#[test]
fn what_the_course_does_not_have_is_refused_with_its_file() {
    for (exercise, says) in [
        ("id = 'lug'", "Did you mean log?"),
        ("id = 'log', up_to = 'vote'", "It has elect, copy, crash."),
        ("up_to = 1", "missing field `id`"),
    ] {
        let told = tables(&course("syllabus-wrong", &[("week-01", exercise)])).err().unwrap();
        assert!(told.starts_with("docs/syllabuses/short/week-01.toml can't be used") && told.contains(says), "{told}");
    }
}

#[test]
fn a_copy_without_docs_or_without_lessons_has_no_tables() {
    for folder in ["docs", "lessons"] {
        let scratch = course("syllabus-without", &[("week-01", "id = 'log'")]);
        fs::remove_dir_all(scratch.0.join(folder)).unwrap();
        assert!(tables(&scratch).unwrap().is_empty());
    }
}

#[test]
fn a_syllabus_is_held_against_its_own_choice_of_what_is_required() {
    let scratch = Scratch::new("syllabus-dropped");
    scratch.write("course.toml", course::samples::COURSE);
    scratch.write("docs/syllabuses/mine/week-01.toml", "exercise = [{ id = 'second' }]");
    let context = Context { root: scratch.0.clone(), course: Course::load(&scratch.0).unwrap(), paint: Paint::plain() };
    let with = |choice: &str| {
        scratch.write("docs/syllabuses/mine/required.toml", choice);
        warnings(&context).unwrap().concat()
    };
    assert!(with("").contains("`first` is required") && with("").ends_with("in docs/syllabuses/mine/required.toml."));
    assert!(with("optional = ['third']").contains("There is no exercise `third`"));
    assert_eq!(with(course::samples::SWAPPED), "");
}
