//! What an author is told about a mutant that survives.

use crate::checkout::Checkout;

#[test]
#[ignore = "full tier: compiles a copy of the course"]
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
    let checkout = Checkout::fresh();
    let specimens = "harness/ch02/src/lamport_clock/specimens";
    std::fs::remove_dir_all(checkout.root.join(specimens).join("variants")).expect("the copy is ours");
    checkout.write(&format!("{specimens}/mutants.toml"), mutants.concat());
    let said = checkout.run(&["prove", "lamport_clock", "--seeds", "1"]).exits(1).stdout;
    assert!(said.contains("mutant `reset_by_a_timer`: that check never runs the statement"), "{said}");
    assert!(!said.contains("Stories with more than"), "{said}");
    assert!(said.contains("mutant `hasty`: that check runs the statement"), "{said}");
}

#[test]
#[ignore = "full tier: compiles a copy of the course"]
fn luck_names_a_mutant_that_passes_and_the_command_that_repeats_it() {
    let checkout = Checkout::fresh();
    let list = "harness/ch01/src/warm_up/specimens/mutants.toml";
    let harmless = "[[mutant]]\nname = 'harmless'\nbug = ''\ncaught_by = 'no_wait_lasts_forever'\n";
    checkout.write(list, format!("{}\n{harmless}", checkout.read(list)));
    let folder = list.trim_end_matches(".toml");
    std::fs::create_dir_all(checkout.root.join(folder)).expect("the copy is ours");
    let solution = checkout.read("solutions/ch01-what-is-a-distributed-system/src/warm_up.rs");
    checkout.write(&format!("{folder}/harmless.rs"), solution);
    let said = checkout.run(&["prove", "--luck", "warm_up", "--seed", "7"]).exits(1).stdout;
    assert!(said.contains("\n0 of ") && said.contains("mutants pass every check with some seed (5 of "), "{said}");
    let repeat = said.lines().find_map(|line| line.strip_prefix("  cargo xtask ")).expect("there is a command");
    assert!(repeat.contains("--specimen mutant_harmless"), "{said}");
    checkout.run(&Vec::from_iter(repeat.split(' '))).exits(0);
}

#[test]
#[ignore = "full tier: compiles a copy of the course"]
fn a_new_exercise_is_listed_everywhere_and_has_the_stages_of_its_original() {
    let checkout = Checkout::apart();
    let ran = checkout.run(&["new", "my_idea", "--chapter", "ch05", "--like", "unique_ids"]);
    assert_eq!(ran.status, Some(0), "{}", ran.stderr);
    assert!(ran.stdout.contains("ch05 has the dependencies of ch03 too"), "{}", ran.stdout);
    assert!(checkout.read("harness/ch05/src/my_idea/mod.rs").contains("from_node_table(\"ch05\", \"my_idea\""));
    assert_eq!(checkout.run(&["stubs", "--check"]).status, Some(0));
    let lesson = checkout.run(&["lesson", "my_idea/2"]).stdout;
    assert!(lesson.contains("Stage 2") && lesson.contains("cargo xtask check my_idea/"), "{lesson}");
}

#[test]
#[ignore = "full tier: compiles a copy of the course"]
fn prove_lists_a_story_of_many_steps() {
    let checkout = Checkout::fresh();
    let room = "harness/ch02/src/lamport_clock";
    let mutants = checkout.read(&format!("{room}/specimens/mutants.toml"));
    let mutant = |name: &str| {
        let entry = mutants.split("[[mutant]]").find(|entry| entry.contains(&format!("name = \"{name}\"")));
        format!("[[mutant]]{}", entry.expect("there is such a mutant"))
    };
    std::fs::remove_dir_all(checkout.root.join(room).join("specimens/variants")).expect("the copy is ours");
    checkout.write(
        &format!("{room}/specimens/mutants.toml"),
        mutant("a_message_from_many_lives_ago_is_dropped") + &mutant("the_greater_time_without_a_tick"),
    );
    let said = checkout.run(&["prove", "lamport_clock", "--seeds", "1"]).exits(1).stdout;
    assert!(said.contains("Stories with more than 8 steps, 50 lines or 80 columns: 1\n  lamport_clock: a_message_from_many_lives_ago_is_dropped ("), "{said}");
}

#[test]
#[ignore = "full tier: compiles a copy of the course"]
fn a_leftover_stage_of_a_lesson_is_a_problem_and_is_announced_once_if_ci_asks() {
    let checkout = Checkout::fresh();
    let lesson = "lessons/src/ch01/warm_up.md";
    checkout.write(lesson, checkout.read(lesson) + "\n## Stage 9: Left over {#left_over}\n");
    let mut command = checkout.command(&["prove", "warm_up", "--seeds", "1"]);
    let output = command.env(author::prove::announce::VARIABLE, "1").output().expect("the command is there");
    let said = String::from_utf8_lossy(&output.stdout);
    assert_eq!(output.status.code(), Some(1), "{said}");
    assert!(said.starts_with(&format!("{{\"problem\":\"warm_up: {lesson} has `## Stage 9: Left over")), "{said}");
    assert!(said.matches("Left over").count() == 1 && said.ends_with(" 1 problems\n"), "{said}");
}
