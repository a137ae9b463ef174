//! The files that choose a syllabus, and those that say what a class is required to do.

use std::collections::BTreeMap;
use std::fs;

use course::Course;
use serde::Deserialize;
use testkit::{Ran, recorded};

use crate::checkout::Checkout;

#[derive(Deserialize)]
struct Choices {
    choice: Vec<Choice>,
}

/// The files that choose a syllabus, and where they have led a learner who had not begun.
#[derive(Deserialize)]
struct Choice {
    /// The text of each file, by its path.
    files: BTreeMap<String, String>,
    /// The name of the syllabus; none for the whole course.
    follows: Option<String>,
    /// The exercise that came first.
    leads_to: String,
}

#[test]
#[ignore = "push tier: compiles a copy of the course"]
fn a_chosen_or_preset_syllabus_leads_to_the_same_exercise() {
    for file in recorded::all("choices", "syllabus.toml") {
        let choices: Choices = toml::from_str(&recorded::text(&file)).expect("it is well-formed");
        for Choice { files, follows, leads_to } in choices.choice {
            let checkout = Checkout::fresh();
            fs::create_dir(checkout.root.join(".faultlines")).expect("the copy is writable");
            files.iter().for_each(|(path, text)| checkout.write(path, text));
            let Ran { stdout, stderr, .. } = checkout.run(&["syllabus"]).exits(0);
            assert_eq!(stderr, "", "{files:?}");
            let marked = stdout.lines().find_map(|line| line.strip_prefix("* ")?.split(' ').next());
            assert_eq!(marked, follows.as_deref(), "{files:?}\n{stdout}");
            let hint = checkout.run(&["hint"]).exits(0).stdout;
            assert!(hint.lines().next().is_some_and(|heading| heading.contains(&leads_to)), "{files:?}\n{hint}");
            files.iter().for_each(|(path, text)| assert_eq!(checkout.read(path), *text, "{path}"));
        }
    }
}

#[derive(Deserialize)]
struct Rules {
    rule: Vec<Rule>,
}

/// What a release has required for chapter 1 in a copy with these files.
#[derive(Deserialize)]
struct Rule {
    /// The text of each file that makes it the copy of a class, by its path.
    #[serde(default)]
    files: BTreeMap<String, String>,
    /// The ids of the exercises.
    needs: Vec<String>,
}

#[test]
#[ignore = "push tier: copies the course"]
fn chapter_1_passes_with_the_same_exercises_and_in_a_class_with_no_others() {
    let checkout = Checkout::fresh();
    for file in recorded::all("choices", "required.toml") {
        let rules: Rules = toml::from_str(&recorded::text(&file)).expect("it is well-formed");
        for Rule { files, needs } in rules.rule {
            files.iter().for_each(|(path, text)| checkout.write(path, text));
            let course = Course::load(&checkout.root).unwrap_or_else(|error| panic!("{error}"));
            let chapter = course.chapter("ch01").expect("it is released");
            assert!(chapter.passes(|id| needs.iter().any(|it| it == id)), "{files:?}: {needs:?} is not enough");
            // Somebody who learns alone may be offered other routes.
            if !files.is_empty() {
                for needed in &needs {
                    assert!(!chapter.passes(|id| id != needed), "{files:?}: the chapter passes without `{needed}`");
                }
            }
            files.keys().for_each(|path| fs::remove_file(checkout.root.join(path)).expect("the copy is ours"));
        }
    }
}
