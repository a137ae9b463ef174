//! The plays that a learner has kept.

use testkit::recorded;

use crate::checkout::Checkout;

const PLAYS: &str = "exercises/ch02-time-and-clocks/plays/lamport_clock.txt";

#[test]
#[ignore = "push tier: compiles a copy of the course"]
fn kept_plays_with_and_without_a_generated_start_are_played_by_check() {
    let check = ["check", "lamport_clock/time_goes_on_at_every_node"];
    for folder in recorded::entries(&recorded::path("plays")) {
        let checkout = Checkout::fresh();
        // It panics at a time at which only these plays ask it.
        checkout.hand_in(&recorded::path("programs/wrong/lamport_clock.unlucky.rs"));
        checkout.run(&check).exits(0);
        for file in recorded::entries(&folder) {
            recorded::copy(&file, &checkout.root.join(PLAYS));
            let said = checkout.run(&check).exits(1).stdout;
            assert!(said.contains("unlucky"), "{}\n{said}", file.display());
        }
    }
}
