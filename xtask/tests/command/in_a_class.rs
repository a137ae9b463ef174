//! In a class's copy, `check` does not pass what `grade` can't compile.

use crate::checkout::Checkout;

const FILE: &str = "ch02-time-and-clocks/src/lamport_clock.rs";

#[test]
#[ignore = "push tier: compiles a copy of the course"]
fn code_that_needs_cargo_passes_alone_and_does_not_compile_in_a_class() {
    let checkout = Checkout::fresh();
    let solution = checkout.read(&format!("solutions/{FILE}"));
    checkout.write(&format!("exercises/{FILE}"), solution + "pub const NAME: &str = env!(\"CARGO_PKG_NAME\");\n");
    let check = || checkout.run(&["check", "lamport_clock/every_event_gets_its_stamp"]);
    check().exits(0);
    checkout.write("harness/required.toml", "required = []\n");
    let shown = check().exits(1).stdout;
    assert!(shown.contains("does not compile") && shown.contains("`grade` does not accept `env!`"), "{shown}");
}
