//! Checks that a panic in the code that judges a run fails a learner's test, and is shown in its failure.
//!
//! That code is either a rule of the exercise, or an *invariant*, which the test adds with `always`. The nodes are
//! counters: `Add(1)` adds 1 at every node, and `node.0` is the count.

use std::cell::Cell;

use exercise::play::Deadline;

use super::*;

type CountingSim = Sim<Counting, Counter<true>>;

fn buggy(_: &History<Counting>, _: &mut explore::Evidence) -> Verdict {
    panic!("a bug of the rule")
}

/// Each method that judges a run.
const JUDGING: [fn(CountingSim); 4] = [
    |mut sim| sim.assert_promises(),
    |mut sim| sim.assert_as_in_check("counts_grow"),
    |mut sim| sim.run_until(|_| false),
    |sim| sim.check_seeds(1, |sim| sim.run_for_ms(100)),
];

#[track_caller]
fn assert_shows_the_bug(test: impl FnOnce()) {
    let payload = catch_unwind(AssertUnwindSafe(test)).expect_err("the test should fail");
    let message = payload.downcast_ref::<String>().map(String::as_str).or(payload.downcast_ref().copied());
    assert!(message.is_some_and(|message| message.contains("a bug of the rule")), "{message:?}");
}

#[test]
fn the_panic_of_a_promise_is_shown_by_every_method() {
    for judge in JUDGING {
        assert_shows_the_bug(|| judge(Sim::new(exercise_with::<true>(vec![promise_with(buggy).invariant()]), 3)));
    }
}

#[test]
fn the_panic_of_an_invariant_is_shown_by_every_method_even_if_it_happens_only_once() {
    for judge in JUDGING {
        let mut sim = sim::<true>();
        sim.at_ms(10).ask(n(1), Add(1));
        sim.at_ms(100).end_run();
        let has_panicked = Cell::new(false);
        sim.always("buggy", move |_| has_panicked.replace(true) || panic!("a bug of the rule"));
        assert_shows_the_bug(|| judge(sim));
    }
}

#[test]
fn the_panic_of_a_rule_is_shown_in_the_replay_of_a_play() {
    let moves = vec![Move { at_us: 1_000, act: Act::Ask { node: 0, item: 0 } }];
    let request = Request { token: None, moves, until_ms: 500 };
    let token = exercise::play::answer(&exercise::<true>(), &request, &mut || {}).unwrap().token;
    let at_a_deadline = promise_with(counts_grow).eventually(Deadline::within_ms(100), buggy);
    let always =
        promise::<Clients<Counting>>("other", counts_grow, &[]).scripted("crash", runs(1), |_| add_crash_add());
    for table in [vec![promise_with(buggy).invariant()], vec![at_a_deadline, always.invariant()]] {
        assert_shows_the_bug(|| assert_replay(&exercise_with::<true>(table), &token));
    }
}

/// The counts go from 1 to 3. They are 2 only when shrinking has removed the first request.
#[test]
fn a_panic_of_an_invariant_that_only_shrinking_meets_is_shown_with_the_story() {
    let story = failure(|| {
        sim::<true>().check_seeds(1, |sim| {
            sim.at_ms(10).ask(n(1), Add(1));
            sim.at_ms(100).ask(n(1), Add(2));
            sim.always("no count is 3", |nodes| {
                assert!(nodes.values().all(|node| node.0 != 2), "a bug of the rule");
                nodes.values().all(|node| node.0 != 3)
            });
            sim.run_for_ms(200);
        });
    });
    assert!(story.contains("\"no count is 3\" is false") && story.contains("`a bug of the rule`"), "{story}");
}

#[test]
fn shrinking_does_not_turn_one_panic_into_another() {
    let story = failure(|| {
        sim::<true>().check_seeds(1, |sim| {
            sim.at_ms(10).ask(n(1), Add(1));
            sim.at_ms(100).ask(n(1), Add(2));
            sim.always("buggy", |nodes| {
                assert!(nodes.values().all(|node| node.0 != 2), "another bug");
                assert!(nodes.values().all(|node| node.0 != 3), "a bug of the rule");
                true
            });
            sim.run_for_ms(200);
        });
    });
    assert!(story.contains("your code panicked: `a bug of the rule`"), "{story}");
}
