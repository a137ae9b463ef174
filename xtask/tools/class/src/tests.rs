//! What the tests of this crate share.

use course::Course;
use testkit::Scratch;

use crate::assignment::Assignment;

/// A course of three exercises in two chapters.
pub(crate) const COURSE: &str = r#"
title = "A small course"
budget = { schedule_ms = 1000, exercise_ms = 5000, memory_mib = 100, output_kib = 100, grade_s = 60 }

[[chapter]]
id = "ch01"
title = "One"
dir = "ch01-one"

[[chapter.exercise]]
id = "first"
title = "The first"
hints = ["a", "b", "c"]
checks = [{ name = "it_works", points = 3 }]

[[chapter.exercise]]
id = "second"
title = "The second"
hints = ["a", "b", "c"]
checks = [{ name = "it_starts", points = 1 }, { name = "it_goes_on", points = 2 }, { name = "it_ends", points = 5 }]

[[chapter]]
id = "ch02"
title = "Two"
dir = "ch02-two"

[[chapter.exercise]]
id = "third"
title = "The third"
hints = ["a", "b", "c"]
checks = [{ name = "it_is_done", points = 2 }]

[[chapter]]
id = "ch03"
title = "Not written yet"
dir = "ch03-three"
"#;

/// The course of these tests.
pub(crate) fn course() -> Course {
    load(&[("course.toml", COURSE)])
}

/// The course that has these files, by their paths.
pub(crate) fn load(files: &[(&str, &str)]) -> Course {
    let scratch = Scratch::new("course");
    for (path, text) in files {
        scratch.write(path, text);
    }
    Course::load(&scratch.0).expect("the course of the tests is one")
}

/// A chapter for [`COURSE`]: a warm-up, and an exercise whose checks are not listed in the order of its stages.
pub(crate) const STAGED: &str = r#"
[[chapter]]
id = "ch04"
title = "Four"
dir = "ch04-four"

[[chapter.exercise]]
id = "warm_up"
title = "A warm-up"
warm_up = true
further = true
hints = ["a", "b", "c"]
checks = [{ name = "it_is_warm", points = 3 }]

[[chapter.exercise]]
id = "log"
title = "A replicated log"
checks = [
  { name = "entries_stay", points = 3, stage = "keep" },
  { name = "a_leader_is_elected", points = 1, stage = "elect" },
  { name = "a_crash_loses_nothing", points = 4, stage = "crash" },
  { name = "a_term_has_one_leader", points = 2, stage = "elect" },
]
stage = [
  { name = "elect", title = "Elect", hints = ["a"] },
  { name = "keep", title = "Keep", hints = ["a"] },
  { name = "crash", title = "Crash", hints = ["a"] },
]
"#;

/// The course of these tests, with a warm-up and with `log`, which has stages.
pub(crate) fn staged_course() -> Course {
    load(&[("course.toml", &format!("{COURSE}{STAGED}"))])
}

/// An assignment of `log`, with these further lines.
pub(crate) fn part(lines: &str) -> Assignment {
    let text = format!("[[exercise]]\nid = \"log\"\n{lines}\n");
    Assignment::parse("hw.toml", &text, &staged_course()).expect("it is well-formed")
}

/// Makes a named pipe, which nobody will ever write to.
#[cfg(unix)]
pub(crate) fn fifo(path: &std::path::Path) {
    let made = std::process::Command::new("mkfifo").arg(path).status().expect("mkfifo is on every Unix");
    assert!(made.success());
}
