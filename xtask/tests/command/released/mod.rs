//! What was released goes on working. `xtask/tests/released/README.md` says what is recorded, and how.

mod corrections;
mod documented;
mod history;
mod instructor;
#[cfg(unix)]
mod launcher;
mod names;
mod own_tests;
mod projects;
mod questions;
mod store_on_raft;
mod stored;
mod tokens;

use std::fs;
use std::path::Path;

use testkit::recorded;
use xtask::Course;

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

    /// With the programs in this recorded folder as the learner's.
    fn with_work(folder: &Path) -> Checkout {
        let checkout = Checkout::fresh();
        fs::read_dir(folder).expect("it is recorded").flatten().for_each(|file| checkout.hand_in(&file.path()));
        checkout
    }
}
