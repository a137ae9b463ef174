//! Code from `--root` is compiled and run without the user's rights.

use std::fs;

use testkit::Scratch;

use crate::checkout::Checkout;

const CLOCK: &str = "solutions/ch02-time-and-clocks/src/lamport_clock.rs";
const BOOT: &str = "fn boot(context: &mut Context<'_, Self>) -> Self {";

/// A folder `ada` with our Lamport clock, which runs `at_boot` first, and a secret beside it.
fn submission(checkout: &Checkout, at_boot: &str) -> (Scratch, String) {
    let scratch = Scratch::new("sandbox");
    let at_boot = at_boot.replace("BESIDE", &scratch.0.display().to_string());
    let source = checkout.read(CLOCK);
    assert!(source.contains(BOOT));
    scratch.write("ada/lamport_clock.rs", source.replace(BOOT, &format!("{BOOT}\n{at_boot}")));
    scratch.write("secret.rs", "7");
    let folder = scratch.path("ada").display().to_string();
    (scratch, folder)
}

#[test]
#[ignore = "push tier: compiles a copy of the course"]
fn a_check_and_a_cluster_reach_no_file_and_no_variable_of_the_user() {
    let checkout = Checkout::fresh();
    let (scratch, root) = submission(
        &checkout,
        r#"assert!(std::fs::write("BESIDE/trace", "").is_err() && std::fs::write("BESIDE/ada/trace", "").is_err());
           assert!(std::fs::read("BESIDE/secret.rs").is_err() && std::env::var_os("PATH").is_none());"#,
    );
    checkout.run(&["check", "lamport_clock", "--root", &root]).exits(0);
    checkout
        .run(&["run", "lamport_clock", "--root", &root, "--fresh", "--load", "--seconds", "2", "--kills", "2"])
        .exits(0);
    assert_eq!(fs::read_dir(&scratch.0).unwrap().count(), 2);
}

#[test]
#[ignore = "push tier: compiles a copy of the course"]
fn the_compiler_reads_no_file_of_the_user() {
    let checkout = Checkout::fresh();
    let (_scratch, root) = submission(&checkout, r#"let _ = include!("BESIDE/secret.rs");"#);
    checkout.run(&["check", "lamport_clock", "--root", &root]).exits(1).says("Permission denied");
}
