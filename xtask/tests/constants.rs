//! A learner can import every constant of a contract from the module that the stub uses.

use std::fs;

use course::{Course, contract};

/// The names in the `pub use` declarations of a module.
fn exported(module: &str) -> Vec<&str> {
    let declarations = module.split("\npub use ").skip(1).filter_map(|rest| rest.split(';').next());
    declarations.flat_map(|names| names.split(['{', '}', ',', ' ', '\n', ':'])).collect()
}

#[test]
fn the_module_of_an_exercise_exports_every_constant_of_its_contract() {
    let root = testkit::root();
    let course = Course::without_choice(root).expect("our own course is well-formed");
    let mut count = 0;
    for chapter in &course.chapters {
        // An exercise with layers has no stub.
        for exercise in chapter.exercises.iter().filter(|exercise| exercise.layers.is_none()) {
            let path = contract::path(root, &chapter.id, &exercise.id);
            let contract = fs::read_to_string(&path).expect("every exercise has a contract");
            let module = fs::read_to_string(path.with_file_name("mod.rs")).expect("every exercise is a module");
            let exported = exported(&module);
            for (name, _) in contract.lines().filter_map(|line| line.strip_prefix("pub const ")?.split_once(": ")) {
                let is_function = name.starts_with("fn ");
                let is_exported = exported.contains(&name) || module.contains("pub use contract::*;");
                assert!(is_function || is_exported, "add `{name}` to the `pub use` of {}/mod.rs", exercise.id);
                count += 1;
            }
        }
    }
    assert!(count > 300, "only {count} constants were found");
}
