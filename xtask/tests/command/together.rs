//! Two commands in one checkout at once: each is right, or waits and says so.

use std::fs;
use std::io::{BufRead, BufReader};
use std::process::Stdio;
use std::thread;

use report::ExerciseStatus::{NotStarted, Passed};
use report::Summary;
use system::lock::Lock;
use testkit::Ran;

use crate::checkout::{Checkout, FLAKY_RPC, SOLUTION, temporary};

#[test]
#[ignore = "full tier: compiles a copy of the course"]
fn two_folders_that_are_graded_at_once_get_their_own_verdicts() {
    let checkout = Checkout::fresh();
    checkout.comment(FLAKY_RPC);
    let folders = [("theirs_solved", SOLUTION, Passed), ("theirs_not_begun", FLAKY_RPC, NotStarted)];
    for (name, source, _) in folders {
        fs::create_dir_all(temporary(name)).expect("the folder for tests is writable");
        fs::write(temporary(name).join("flaky_rpc.rs"), checkout.read(source)).expect("it is there");
    }
    thread::scope(|scope| {
        for (name, _, expected) in folders {
            let checkout = &checkout;
            scope.spawn(move || {
                let folder = temporary(name);
                let folder = folder.to_str().expect("a path in UTF-8");
                let summary = checkout.run(&["check", "flaky_rpc", "--json", "--root", folder]).json::<Summary>();
                assert_eq!(summary.chapters[0].exercises[0].status, expected, "{name}");
            });
        }
    });
}

#[test]
#[ignore = "full tier: compiles a copy of the course"]
fn who_has_to_wait_for_another_to_compile_says_so_and_then_goes_on() {
    let checkout = Checkout::fresh();
    checkout.comment(FLAKY_RPC);
    let other = Lock::take(&temporary("target").join("faultlines/compiling.lock"), || {});
    let mut command = checkout.command(&["check", "flaky_rpc", "--json"]);
    let mut child = command.stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().expect("the command is there");
    let mut told = BufReader::new(child.stderr.take().expect("it is a pipe")).lines();
    let first = told.next().expect("it says something").expect("in UTF-8");
    assert_eq!(first, "waiting for another `cargo xtask` that is compiling");
    drop(other);
    told.for_each(drop);
    let ran = Ran::from(child.wait_with_output().expect("it was started")).exits(1);
    assert_eq!(ran.json::<Summary>().chapters[0].exercises[0].status, NotStarted);
}
