//! A check that could not judge the code takes no pass away, and blames nothing on the code.

use std::fs;
use std::os::unix::fs::symlink;
use std::path::Path;

use course::progress::{Entry, Progress};
use testkit::Ran;

use crate::checkout::{Checkout, FLAKY_RPC, SOLUTION};
use crate::stand_ins::{EVERY_CHECK_HOLDS, cargo_that_builds, script};

/// Words of the report of a failure.
const BLAME: [&str; 5] = ["fails", " fail ", "what you have changed", "does not", "next:"];

fn with_a_pass() -> Checkout {
    let checkout = Checkout::fresh();
    checkout.write(FLAKY_RPC, checkout.read(SOLUTION));
    checkout.run_with_correct_code(&["check", "flaky_rpc"]).exits(0);
    checkout
}

fn stored(checkout: &Checkout) -> Entry {
    Progress::load(&checkout.root).0.entry("flaky_rpc")
}

fn run_with(checkout: &Checkout, grader: &Path, args: &[&str]) -> Ran {
    Ran::of(checkout.command(args).env("CARGO", cargo_that_builds(grader)))
}

#[track_caller]
fn assert_is_not_judged(ran: Ran, reason: &str) {
    let said = Vec::from_iter(ran.exits(1).stdout.split_whitespace()).join(" ");
    assert!(said.contains("flaky_rpc: not judged") && said.contains(reason), "{said}");
    assert!(!BLAME.iter().any(|words| said.contains(words)), "{said}");
}

#[test]
#[ignore = "push tier: copies the course"]
fn a_grading_program_that_the_machine_stops_leaves_the_progress_as_it_is() {
    let checkout = with_a_pass();
    let before = stored(&checkout);
    let quarantined = script("quarantined.sh", "");
    fs::write(&quarantined, "#!/no/such/shell\n").expect("our own file");
    let unloadable = script("unloadable.sh", "echo 'error while loading shared libraries'; exit 127");
    let killed = script("killed.sh", &EVERY_CHECK_HOLDS.replace("    frame '{\"finished\"", "    kill -KILL $$; : '"));
    for (grader, reason) in
        [(quarantined, "could not be started"), (unloadable, "shared libraries"), (killed, "signal 9")]
    {
        for args in [&["check", "flaky_rpc"][..], &["check"]] {
            assert_is_not_judged(run_with(&checkout, &grader, args), reason);
            assert_eq!(stored(&checkout), before, "{reason}");
        }
        run_with(&checkout, &grader, &["check", "flaky_rpc/ask_again", "--json"]).exits(1).says("undecided");
        assert_eq!(stored(&checkout), before, "{reason}");
    }
}

#[test]
#[ignore = "push tier: copies the course"]
fn a_check_that_is_given_up_keeps_a_pass_and_a_real_failure_beside_it_is_still_reported() {
    const POLLS: &str = r#"    if [ $check = every_attempt_has_its_own_time_out ]; then
        for at in $(seq 1000 1000 999000); do
            sleep 0.1; frame '"heartbeat"'; frame '{"advanced":{"now_ms":'$at',"wake_ups":1,"goal_ms":8553600000}}'
        done
    fi
    frame '{"finished""#;
    let checkout = with_a_pass();
    let before = stored(&checkout);
    let polls = EVERY_CHECK_HOLDS.replace("    frame '{\"finished\"", POLLS);
    let ran = run_with(&checkout, &script("polling.sh", &polls), &["check", "flaky_rpc"]);
    assert_is_not_judged(ran, "Stopped without a verdict");
    assert_eq!(stored(&checkout), before);

    let also_wrong = script("polling-and-wrong.sh", &polls.replace("\"holds\"", "\"violated\""));
    let said = run_with(&checkout, &also_wrong, &["check", "flaky_rpc"]).exits(1).stdout;
    assert!(said.contains("fail") && !said.contains("not judged"), "{said}");
    assert_ne!(stored(&checkout), before);
}

/// A link to itself can't be read even by root.
#[test]
#[ignore = "push tier: copies the course"]
fn a_source_that_cannot_be_read_is_not_taken_for_one_that_does_not_compile() {
    let checkout = with_a_pass();
    let before = stored(&checkout);
    let file = checkout.root.join(FLAKY_RPC);
    fs::remove_file(&file).expect("the copy is writable");
    symlink("flaky_rpc.rs", &file).expect("the copy is writable");
    let ran = checkout.run_with_correct_code(&["check", "flaky_rpc"]);
    // The next test gets this copy.
    fs::remove_file(&file).expect("the copy is writable");
    assert_is_not_judged(ran, "can't be read");
    assert_eq!(stored(&checkout), before);
}
