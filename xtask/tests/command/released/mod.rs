//! What was released goes on working. `xtask/tests/released/README.md` says what is recorded, and how.

mod check_json;
mod choices;
mod corrections;
mod course_files;
mod documented;
mod handouts;
#[cfg(unix)]
mod launcher;
mod names;
mod node_files;
mod plays;
mod printed_tests;
mod progress;
mod projects;
mod questions;
mod tokens;

use std::path::Path;

use course::Course;
use testkit::recorded;

use crate::checkout::Checkout;

impl Checkout {
    /// Makes a recorded program the learner's. Its file is called `ID.rs` or `ID.FLAW.rs`.
    fn hand_in(&self, program: &Path) {
        let name = program.file_name().expect("it is a file").to_string_lossy();
        let (id, _) = name.split_once('.').expect("it has an extension");
        let course = Course::load(&self.root).expect("our own course is well-formed");
        let (chapter, _) = course.exercise(id).unwrap_or_else(|| panic!("the exercise `{id}` is gone"));
        self.write(&format!("exercises/{}/src/{id}.rs", chapter.dir), recorded::text(program));
    }

    /// With the learner's work that a recorded `file` was made with: the shared programs, and its release's own on top.
    fn with_work(file: &Path) -> Checkout {
        let checkout = Checkout::fresh();
        for folder in [recorded::path("programs/work"), recorded::program(file, "work")] {
            recorded::entries(&folder).iter().for_each(|program| checkout.hand_in(program));
        }
        checkout
    }
}
