//! Tests that a crash takes back what its handler has printed and run after it.

use std::cell::RefCell;

use report::trail::{EffectKind, Side, Stop, Stretch};

use super::tests::{handles_only_requests, run_with_a_crash};
use super::*;
use crate::*;

thread_local! {
    static TERMINAL: RefCell<String> = RefCell::default();
}

/// Has three rounds, each with a sync and a broadcast, and a part whose outputs stay within the node.
#[derive(Clone, Debug, Hash)]
struct Looper;

impl Process for Looper {
    handles_only_requests!();

    fn boot(_: &mut Context<'_, Self>) -> Self {
        Looper
    }

    fn on_input(&mut self, _: u64, context: &mut Context<'_, Self>) {
        for round in 1..=3 {
            trail::Shown(&round).report(0);
            context.set_timer((), 1_000);
            print(Stream::Out, format_args!("round {round}"), "");
            context.disk().sync();
            print(Stream::Out, format_args!(" is synced"), "\n");
            context.broadcast(round);
            context.within::<Looper>(&(), |message| message, |timer| timer, |part| part.output(round));
        }
    }
}

/// The trace of three nodes, the first of which crashes then, and what the terminal gets.
fn crashed(when: When) -> (Trace, String) {
    trail::enable();
    let run = || run_with_a_crash::<Looper>(3, false, when, &[0]);
    let trace = redirected(|piece| TERMINAL.with_borrow_mut(|all| all.push_str(piece)), || during(run));
    (trace, TERMINAL.take().replace("n1 at 10.0 ms: ", ""))
}

fn prints(trace: &Trace) -> Vec<&str> {
    let changes = trace.inspection.changes.iter();
    changes.filter_map(|it| if let Changed::Printed { text, .. } = &it.what { Some(&text[..]) } else { None }).collect()
}

fn stretch(trace: &Trace) -> &Stretch {
    &trace.inspection.stretches[0].1
}

#[test]
fn what_is_printed_after_a_crash_reaches_neither_the_story_nor_the_terminal() {
    let (trace, terminal) = crashed(When::BeforeSync(2));
    assert_eq!(prints(&trace), ["round 1 is synced", "round 2"]);
    assert_eq!(trace.inspection.interrupted[0].prevented_prints, [" is synced", "round 3 is synced"]);
    assert_eq!(terminal, "round 1 is synced\nround 2\n(crashes before it prints more)\n");
}

#[test]
fn without_a_crash_all_prints_reach_the_terminal() {
    let (trace, terminal) = crashed(When::BeforeSync(4));
    assert_eq!(terminal, "round 1 is synced\nround 2 is synced\nround 3 is synced\n");
    assert_eq!(stretch(&trace).stop, None);
}

#[test]
fn a_crash_lies_between_the_right_two_effects_even_in_a_loop_and_within_a_line() {
    let cases = [
        (When::BeforeSync(2), Side::Before, EffectKind::Sync, [1, 2]),
        (When::AfterSync(2), Side::After, EffectKind::Sync, [2, 2]),
        (When::BeforeSend(4), Side::Before, EffectKind::Send, [2, 3]),
    ];
    for (when, expected_side, kind, [syncs, sends]) in cases {
        let (trace, _) = crashed(when);
        let Stretch { hits, effects, stop, .. } = stretch(&trace);
        let Some(Stop::Crash { at: Some((side, site)), hits_without_it, .. }) = stop else { panic!("{stop:?}") };
        assert_eq!((*side, site.kind), (expected_side, kind));
        let count = |kind| effects.iter().filter(|site| site.kind == kind).count();
        assert_eq!([count(EffectKind::Sync), count(EffectKind::Send)], [syncs, sends], "{when:?}");
        assert_eq!((hits[0].values.join(" "), hits_without_it[0].count), ("1 2".to_owned(), 3));
    }
}
