//! How much the crate `simulation` finds without knowing a protocol. It is given the specimens of `quorum_register`, and
//! nothing of their chapter but the contract. `outside` uses it from a crate outside the course.

mod outside;
mod program;

use author::prove::specimen::{self, Kind, Specimen};
use course::Context;

use crate::program::Program;

/// The checks whose mutants only answer too late or send too much.
const CHECKS_OF_PROGRESS: [&str; 2] = ["a_majority_is_enough", "the_number_of_messages_stays"];

/// The mutants of other checks that do only that.
const MUTANTS_OF_PROGRESS: [&str; 9] = [
    "one_request_at_a_time",
    "floods_late_in_a_busy_run",
    "every_request_winds_the_timer",
    "back_when_somebody_says_so",
    "sixteen_in_progress",
    "silent_peers_are_given_up",
    "retries_outlive_the_request",
    "room_for_208_requests",
    "lazy_retries_a_few_at_a_time",
];

/// The unsafe mutants that pass. They may be at most one in ten.
const MISSED: [&str; 3] =
    ["mutant_a_message_to_itself", "mutant_a_long_journal_is_cut_first", "mutant_rounds_run_into_the_next_boot"];

fn is_unsafe(specimen: &Specimen) -> bool {
    let Kind::Mutant(mutant) = &specimen.kind else { return false };
    !CHECKS_OF_PROGRESS.iter().any(|check| mutant.caught_by.starts_with(check))
        && !MUTANTS_OF_PROGRESS.contains(&mutant.name.as_str())
}

#[test]
#[ignore = "full tier: simulates over 60 registers"]
fn unsafe_registers_are_caught_except_the_known_ones_and_no_correct_one_is_refused() {
    let context = Context::load().unwrap();
    let (chapter, exercise) = context.course.exercise("quorum_register").unwrap();
    let specimens = specimen::collect(&context, chapter, exercise).unwrap().specimens;
    let correct = Vec::from_iter(specimens.iter().filter(|it| matches!(it.kind, Kind::Solution | Kind::Variant(_))));
    let wrong = Vec::from_iter(specimens.iter().filter(|it| is_unsafe(it)));
    let program = Program::build(&context, &correct, &wrong);
    for (specimen, ran) in correct.iter().zip(program.test_all(&correct)) {
        ran.exits(0).says(&format!("test {} ... ok", specimen.name()));
    }
    let mut missed = Vec::new();
    for (specimen, ran) in wrong.iter().zip(program.test_all(&wrong)) {
        // Only a violation has a command that replays it.
        if !ran.stdout.contains(&format!("--exact {} ", specimen.name())) {
            missed.push(specimen.name());
        }
    }
    println!("{} correct programs pass. Of {} unsafe ones, these are missed: {missed:?}", correct.len(), wrong.len());
    assert!(wrong.len() >= 50 && 10 * missed.len() <= wrong.len());
    assert_eq!(missed, MISSED);
}
