//! Tests with faults that learners and authors have written, or that `replay --as-test` has printed for them.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use course::Course;
use serde::Deserialize;
use testkit::{Ran, recorded};

use super::corrections::corrected_text;
use crate::checkout::Checkout;

#[derive(Deserialize)]
struct Record {
    tests: Vec<Tests>,
}

/// A file of tests, called `ID.NAME.rs`, which belongs at the end of a program.
#[derive(Deserialize)]
struct Tests {
    file: String,
    /// How many tests it has.
    count: usize,
    /// The program with which all its tests pass.
    right: String,
    /// A program with which they all fail.
    wrong: Option<String>,
}

/// The tests for one chapter's crate, which are compiled together.
#[derive(Default)]
struct Crate {
    features: BTreeSet<String>,
    /// Each program with its tests, by the name of their module.
    modules: BTreeMap<String, String>,
    /// How many tests of each inner module have to end with which word, by the path of that module.
    expected: BTreeMap<(String, String), usize>,
}

impl Crate {
    /// Each file of tests gets an inner module, because printed tests of one promise have the same name.
    fn add(&mut self, program: &Path, tests: &Path, count: usize, outcome: &str) {
        let outer = module_name(program);
        let inner = module_name(tests);
        let module = self.modules.entry(outer.clone()).or_insert_with(|| recorded::text(program));
        module.push_str(&format!("\nmod {inner} {{\nuse super::*;\n{}}}\n", corrected_text(tests)));
        self.expected.insert((format!("{outer}::{inner}"), outcome.to_owned()), count);
    }

    fn run(&self, checkout: &Checkout, chapter_id: &str, dir: &str) -> Ran {
        let lib = format!("exercises/{dir}/src/lib.rs");
        let module = |(name, text)| format!("#[cfg(test)]\nmod {name} {{\n{text}}}\n");
        checkout.write(&lib, checkout.read(&lib) + &self.modules.iter().map(module).collect::<String>());
        let package = format!("{chapter_id}-exercises");
        // The whole chapter is compiled already.
        let features = Vec::from_iter(self.features.iter().cloned()).join(",") + &format!(",{chapter_id}/default");
        let args = ["test", "-p", &package, "--lib", "--no-default-features", "--features", &features, "released_"];
        Ran::from(checkout.program(env!("CARGO"), &args).output().expect("cargo is there"))
    }
}

/// The path of a recorded file, as the name of a module.
fn module_name(file: &Path) -> String {
    let inside = file.strip_prefix(recorded::path("")).expect("it is recorded").with_extension("");
    format!("released_{}", inside.to_string_lossy().replace(['/', '\\', '.', '-'], "_"))
}

/// How many tests of each module have ended with which word, from lines such as `test a::b ... ok`.
fn outcomes(output: &str) -> BTreeMap<(String, String), usize> {
    let mut found = BTreeMap::new();
    for (name, outcome) in output.lines().filter_map(|line| line.strip_prefix("test ")?.split_once(" ... ")) {
        let (module, _) = name.rsplit_once("::").expect("a recorded test is in a module");
        *found.entry((module.to_owned(), outcome.to_owned())).or_default() += 1;
    }
    found
}

#[test]
#[ignore = "push tier: compiles a copy of the course"]
fn released_tests_compile_pass_with_the_right_program_and_fail_with_the_wrong_one() {
    let checkout = Checkout::fresh();
    let course = Course::load(&checkout.root).expect("our own course is well-formed");
    let mut crates: BTreeMap<_, Crate> = BTreeMap::new();
    for list in recorded::all("printed-tests", "tests.toml") {
        let record: Record = toml::from_str(&recorded::text(&list)).expect("it is well-formed");
        for Tests { file, count, right, wrong } in record.tests {
            let (id, _) = file.trim_start_matches("tests/").split_once('.').expect("it has an extension");
            let (chapter, _) = course.exercise(id).unwrap_or_else(|| panic!("the exercise `{id}` is gone"));
            let of_chapter = crates.entry((&chapter.id, &chapter.dir)).or_default();
            of_chapter.features.insert(id.to_owned());
            for (program, outcome) in [(right, "ok")].into_iter().chain(wrong.map(|wrong| (wrong, "FAILED"))) {
                of_chapter.add(&recorded::program(&list, &program), &list.with_file_name(&file), count, outcome);
            }
        }
    }
    for ((chapter_id, dir), of_chapter) in crates {
        let Ran { stdout, stderr, .. } = of_chapter.run(&checkout, chapter_id, dir);
        assert_eq!(outcomes(&stdout), of_chapter.expected, "{stdout}{stderr}");
    }
}
