//! What a user is told if the course's own code can't be built.

use serde_json::json;
use testkit::Ran;

use crate::checkout::{Checkout, FLAKY_RPC};
use crate::stand_ins::script;

/// What two commands say, if cargo runs this shell code and fails. One builds an exercise, and one a program of its own.
fn failures(name: &str, cargo: &str) -> [String; 2] {
    let checkout = Checkout::fresh();
    checkout.comment(FLAKY_RPC);
    let cargo = script(&format!("{name}-cargo.sh"), &format!("{cargo}; exit 101"));
    let rustc = script(&format!("{name}-rustc.sh"), "echo 'rustc 1.2.3 (of long ago)'");
    [["check", "flaky_rpc"], ["book", "--check"]]
        .map(|args| Ran::of(checkout.command(&args).env("CARGO", &cargo).env("RUSTC", &rustc)).exits(2).stderr)
}

#[test]
fn an_error_in_the_course_names_the_rust_that_cargo_uses_and_how_to_update_it() {
    let spans = [json!({"file_name": "harness/src/lib.rs", "is_primary": true})];
    let error = json!({"level": "error", "rendered": "mismatched types", "spans": spans});
    let message = json!({"reason": "compiler-message", "message": error});
    for told in failures("refusing", &format!("echo '{message}'")) {
        let parts = ["mismatched types", "You have rustc 1.2.3 (of long ago).", "`rustup update`"];
        assert!(parts.iter().all(|part| told.contains(part)), "{told}");
    }
}

#[test]
fn a_failed_download_is_not_blamed_on_the_version_of_rust() {
    for told in failures("offline", "echo 'error: failed to download' >&2") {
        assert!(told.contains("failed to download") && !told.contains("rustup"), "{told}");
    }
}
