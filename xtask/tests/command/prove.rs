//! What an author is told about a mutant that survives.

use crate::checkout::Checkout;

#[test]
fn prove_says_whether_the_change_of_a_survivor_ever_runs() {
    let mutant = |name: &str, replace: &str, with: &str| {
        let check = "a_cause_comes_before_its_effect";
        format!(
            "[[mutant]]\nname = '{name}'\nbug = ''\ncaught_by = '{check}'\nreplace = '{replace}'\nwith = '{with}'\n"
        )
    };
    let mutants = [
        mutant("reset_by_a_timer", "Self>) {}", "Self>) { self.time = 0; }"),
        mutant("hasty", "Message { number, time: self.time }", "Message { number, time: self.time + 1 }"),
    ];
    let (checkout, specimens) = (Checkout::fresh(), "harness/ch02/src/lamport_clock/specimens");
    std::fs::remove_dir_all(checkout.root.join(specimens).join("variants")).expect("the copy is ours");
    checkout.write(&format!("{specimens}/mutants.toml"), mutants.concat());
    let said = checkout.run(&["prove", "lamport_clock", "--seeds", "1"]).exits(1).stdout;
    assert!(said.contains("mutant `reset_by_a_timer`: that check never runs the statement"), "{said}");
    assert!(said.contains("mutant `hasty`: that check runs the statement"), "{said}");
}

#[test]
fn a_new_exercise_is_listed_everywhere_and_has_the_stages_of_its_original() {
    let checkout = Checkout::fresh();
    let ran = checkout.run(&["new", "my_idea", "--chapter", "ch05", "--like", "unique_ids"]);
    assert_eq!(ran.status, Some(0), "{}", ran.stderr);
    assert!(ran.stdout.contains("ch05 has the dependencies of ch03 too"), "{}", ran.stdout);
    assert!(checkout.read("harness/ch05/src/my_idea/mod.rs").contains("from_node_table(\"ch05\", \"my_idea\""));
    assert_eq!(checkout.run(&["stubs", "--check"]).status, Some(0));
    let lesson = checkout.run(&["lesson", "my_idea/2"]).stdout;
    assert!(lesson.contains("Stage 2") && lesson.contains("cargo xtask check my_idea/"), "{lesson}");
}
