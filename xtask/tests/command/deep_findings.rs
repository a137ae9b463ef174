//! Runs in which a deep check has refused a correct program, because a rule or a world was wrong. A deep check takes too
//! long for the ordinary tests, so these runs are replayed on their own.
//!
//! A run in which the program was wrong is not listed here. That program is corrected, or is kept as a mutant.

use course::Course;

use crate::checkout::Checkout;

const TOKENS: [&str; 6] = [
    // Two crashes of a node touch, or overlap.
    "lamport_clock/a_crash_does_not_turn_time_back@1.414600128.2-4-5.dc8f5ea1",
    "lost_disk/every_promise_holds_at_the_limits@1.847502859.16-20-26-28.49fdb77c",
    "lost_disk/every_promise_holds_at_the_limits@2.847502751.0-12-20-23-24-28.ac02ed5d",
    // A wall clock jumps back into the outage of a service.
    "saga/all_of_this_holds_whatever_fails@1.38000232.4-6-8.997b872d.v0_1",
    "saga/all_of_this_holds_whatever_fails@2.38000098.0-14-16.63b9e801.v0_1",
    // A request arrives in the same microsecond as the news of another leader.
    "replicated_kv/who_does_not_lead_says_so@2.282000004.7-9-10-16-18-20-22-27-30-32-34-35.1b84fbeb",
];

/// The same for variants, each with its name.
const OF_VARIANTS: [(&str, &str); 3] = [
    // The client waits for its budget, and replies come late.
    ("actor", "flaky_rpc/calls_succeed_again_after_an_outage@1.875800015.all.98609e54.c2_2"),
    // A shard is assigned to another group, and back again.
    ("parcels", "shard_migration/what_stays_is_not_disturbed@1.472500089.35-82-84-88-95.b3fd4588"),
    ("pulling", "shard_migration/a_move_is_quick@1.472500573.52-53-69-74-76.343ecc22"),
];

#[test]
#[ignore = "push tier: compiles a copy of the course"]
fn the_solutions_pass_the_runs_that_have_refused_them() {
    let checkout = Checkout::fresh();
    for token in TOKENS {
        checkout.run(&["replay", token, "--solutions"]).exits(0).says("This schedule keeps the promise");
    }
}

#[test]
#[ignore = "push tier: compiles a copy of the course"]
fn the_variants_pass_the_runs_that_have_refused_them() {
    let checkout = Checkout::fresh();
    let course = Course::load(&checkout.root).expect("our own course is well-formed");
    for (variant, token) in OF_VARIANTS {
        let (id, _) = token.split_once('/').expect("a token begins with its exercise");
        let (chapter, _) = course.exercise(id).expect("it is in the course");
        let code = checkout.read(&format!("harness/{}/src/{id}/specimens/variants/{variant}.rs", chapter.id));
        checkout.write(&format!("exercises/{}/src/{id}.rs", chapter.dir), code);
        checkout.run(&["replay", token]).exits(0).says("This schedule keeps the promise");
    }
}
