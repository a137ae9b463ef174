//! The command line. `cargo xtask ci` runs the proof itself.

use std::process::Command;

use testkit::Ran;

#[test]
fn a_number_of_mutants_that_is_none_is_refused() {
    let ran = Ran::of(Command::new(env!("CARGO_BIN_EXE_jail_proof")).args(["--mutants", "some"])).exits(2);
    assert!(ran.stderr.contains("--mutants needs a number"), "{}", ran.stderr);
}
