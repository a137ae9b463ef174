//! The template of `new`, and the tutorial in CONTRIBUTING.md that starts from it.

use crate::checkout::Checkout;

/// One edit in a `diff` block of the tutorial. If it has no old text, the new text goes at the end of the file.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct Hunk {
    path: String,
    old: String,
    new: String,
}

pub fn hunks(tutorial: &str) -> Vec<Hunk> {
    let blocks = tutorial.split("```diff\n").skip(1).map(|rest| rest.split("```").next().unwrap());
    let mut hunks = Vec::<Hunk>::new();
    for line in blocks.flat_map(str::lines) {
        if let Some(path) = line.strip_prefix("--- ") {
            hunks.push(Hunk { path: path.to_owned(), ..Hunk::default() });
        } else if line == "@@" {
            hunks.push(Hunk { path: hunks.last().unwrap().path.clone(), ..Hunk::default() });
        } else {
            let hunk = hunks.last_mut().unwrap();
            let (sign, text) = line.split_at(1);
            if sign != "+" {
                hunk.old += &format!("{text}\n");
            }
            if sign != "-" {
                hunk.new += &format!("{text}\n");
            }
        }
    }
    hunks
}

#[test]
#[ignore = "full tier: compiles a copy of the course"]
fn the_template_is_proved_before_and_after_the_tutorial() {
    let checkout = Checkout::apart();
    checkout.run(&["new", "my_counter", "--chapter", "ch03"]).exits(0).says("a copy of the template");
    checkout.run(&["prove", "my_counter"]).exits(0);
    checkout.run(&["lesson", "my_counter"]).exits(0).says("No node counts too much");
    follow_tutorial(&checkout, hunks(&checkout.read("CONTRIBUTING.md")));
}

/// Edits the new exercise `my_counter`, which then has to be proved.
pub fn follow_tutorial(checkout: &Checkout, hunks: Vec<Hunk>) {
    assert!(hunks.iter().any(|hunk| hunk.path.ends_with("mutants.toml")), "{hunks:?}");
    for Hunk { path, old, new } in hunks {
        let text = checkout.read(&path);
        if old.is_empty() {
            checkout.write(&path, format!("{text}\n{new}"));
        } else {
            assert_eq!(text.matches(&old).count(), 1, "{path} should have this once:\n{old}");
            checkout.write(&path, text.replace(&old, &new));
        }
    }
    checkout.run(&["stubs"]).exits(0);
    checkout.run(&["prove", "my_counter"]).exits(0);
}
