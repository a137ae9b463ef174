//! Checks that a learner's tests do not affect each other when they run in parallel. The panic hook and the allocator's
//! counters belong to the whole process, so one test could be blamed for the panic or the memory of another.

use std::hint::black_box;
use std::sync::{Barrier, Mutex};
use std::thread;

use runtime::memory;

use super::*;

#[test]
fn another_test_can_fail_in_the_middle_of_a_run() {
    // The threads meet twice. In between, this one is inside a run, and the other panics twice: in a node, which a
    // request of 0 causes, and outside any run.
    static MEETING: Barrier = Barrier::new(2);
    thread::scope(|scope| {
        let other = scope.spawn(|| {
            MEETING.wait();
            let story = catch_unwind(|| failure(|| sim::<true>().request(n(1), 0)));
            catch_unwind(|| panic!("an unrelated test")).expect_err("it has panicked");
            MEETING.wait();
            story
        });
        sim::<true>().run_until(|_| {
            MEETING.wait();
            MEETING.wait();
            true
        });
        assert!(other.join().unwrap().unwrap().contains("nothing to count"));
    });
}

/// Another test, if there is one. It allocates while the memory of a run is measured.
static OTHER_TEST: Mutex<Option<fn()>> = Mutex::new(None);

/// A rule that allocates `OWN_BYTES`, lets the other test run, and fails if the peak has reached a megabyte.
fn uses_little_memory<const OWN_BYTES: usize>(_: &History<Counting>, _: &mut explore::Evidence) -> Verdict {
    let (peak_bytes, ()) = memory::peak_bytes(|| {
        drop(black_box(vec![1u8; OWN_BYTES]));
        if let Some(other) = *OTHER_TEST.lock().unwrap() {
            thread::scope(|scope| scope.spawn(other).join()).unwrap();
        }
    });
    if peak_bytes < 1_000_000 { Ok(()) } else { Err(Violation::new("too much memory", "", "")) }
}

#[test]
fn the_memory_of_another_test_does_not_count_in_a_replay() {
    // `assert_replay` starts this test again in a process of its own, with this variable set. No other test runs there.
    if std::env::var_os("FAULTLINES_WANTED_REPLAY").is_none() {
        *OTHER_TEST.lock().unwrap() = Some(|| drop(black_box(vec![1u8; 50_000_000])));
    }
    // The faulty counter only supplies a token, the name of a run to replay.
    let wrong = exercise::<false>();
    let token = wrong.checks[0].run(&wrong, &CheckTask::Examine(Options::default()), &mut |_| {}).replay.unwrap();
    let frugal = exercise_with::<true>(vec![promise_with(uses_little_memory::<0>).invariant()]);
    let wasteful = exercise_with::<true>(vec![promise_with(uses_little_memory::<2_000_000>).invariant()]);
    assert_replay(&frugal, &token);
    assert!(failure(|| assert_replay(&wasteful, &token)).contains("too much memory"));
    assert_replay(&frugal, &token);
}
