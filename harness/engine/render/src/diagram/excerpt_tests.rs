//! Huge runs: what is drawn of them is bounded, has the violation, and says truthfully what it leaves out.

use std::collections::BTreeSet;

use sim::disk::Write;
use sim::host::TimerId;
use sim::inspect::{Change, Changed};
use sim::{EventId, Kind, Lane, Life, NodeId, Tone, Trace};

use super::excerpt::Excerpt;
use super::{Drawing, Focus, Needs, Outline, View, drawings, replay_diagram};
use crate::explain::thousands;
use crate::export::is_small_enough;
use crate::page::{MAX_BYTES, Story, page};

/// A run of three nodes, with a note in its middle that explains the violation at its end.
struct Flood {
    trace: Trace,
    cause: EventId,
    focus: EventId,
}

/// In each round two messages are sent and one arrives, so more and more are in flight. n3 is down from the 1,000th.
fn flood(rounds: u32) -> Flood {
    let mut trace = Trace::new(["n1", "n2", "n3"]).of_nodes(3);
    let mut cause = EventId(0);
    let mut sent = Vec::new();
    for round in 0..rounds {
        let at_us = u64::from(round) * 1_000;
        sent.extend([0, 1].map(|copy| trace.send(at_us, Lane(0), Lane(1), format!("Ask({round}, {copy})"))));
        trace.receive(at_us, Lane(1), sent[round as usize]);
        if round == 1_000 {
            trace.life(at_us, Lane(2), Life::Down, "crashes");
        } else if round == rounds / 4 {
            cause = trace.note(at_us, Lane(1), Tone::Plain, "promises");
        }
    }
    let focus = trace.note(u64::from(rounds) * 1_000, Lane(1), Tone::Bad, "breaks its word");
    Flood { trace, cause, focus }
}

fn sizes(Flood { trace, cause, focus }: &Flood, kind: Focus) -> Vec<Drawing> {
    let view = View { because: vec![*cause], ..View::of(*focus) };
    drawings(trace, &Outline { view, focus: kind, min_rows: 12, by_cause: true, needs: Some(Needs::default()) })
}

fn page_of(trace: &Trace, focus: EventId) -> String {
    page(
        &Story {
            exercise: "toy",
            promise: "A promise",
            verdict: "broken",
            happened: "",
            expected: "",
            actual: "",
            schedule: &[],
            entries_before: 0,
            replay: "",
            lesson: "",
            intervals: None,
            exports: &[],
            trace,
            focus: Some(focus),
            because: &[],
        },
        &Default::default(),
    )
}

#[test]
fn an_excerpt_does_not_grow_with_its_run() {
    let events = |rounds| {
        let Flood { trace, cause, focus } = flood(rounds);
        Excerpt::of(&trace, Some(focus), [cause].into_iter()).map(|excerpt| excerpt.trace.events.len())
    };
    assert_eq!(events(9_000), None);
    assert!([11_000, 40_000].map(events).iter().all(|events| events.is_some_and(|events| events < 10_000)));
}

#[test]
fn an_excerpt_has_whole_messages_and_counts_what_it_lacks() {
    let Flood { trace, .. } = flood(20_000);
    let focus = EventId(30_000);
    let excerpt = Excerpt::of(&trace, Some(focus), [].into_iter()).expect("the run is huge");
    let kept = |id: &EventId| excerpt.moved(*id).is_some();
    let ids = || (0..trace.len()).map(EventId);
    assert!((29_000..30_100).map(EventId).all(|id| kept(&id)));
    let message = |id: EventId| super::selection::message_of(&trace.events[id.0 as usize].kind);
    let shown: BTreeSet<_> = ids().filter(kept).filter_map(message).collect();
    assert!(ids().filter(|id| !kept(id)).filter_map(message).all(|message| !shown.contains(&message)));
    let lacking = |is_earlier| thousands(ids().filter(|id| !kept(id) && (*id < focus) == is_earlier).count() as u64);
    let notices = excerpt.trace.events.iter().filter_map(|event| match &event.kind {
        Kind::World { text, .. } => Some(text.clone()),
        _ => None,
    });
    let expected = [(true, "earlier"), (false, "later")]
        .map(|(is_earlier, side)| format!("too long to draw: {} {side} events left out", lacking(is_earlier)));
    assert_eq!(Vec::from_iter(notices), expected);
}

#[test]
fn every_size_of_a_flood_has_the_violation_its_cause_and_a_notice() {
    let flood = flood(11_000);
    for size in [Focus::Happened, Focus::Missing].into_iter().flat_map(|kind| sizes(&flood, kind)) {
        let drawn = size.text.to_plain();
        assert!(size.events.contains(&flood.focus) && size.events.contains(&flood.cause), "{drawn}");
        for words in ["breaks its word ◀", "promises", "earlier events left out", "the replay shows more"] {
            assert!(drawn.contains(words), "`{words}` is in\n{drawn}");
        }
    }
}

#[test]
fn the_replay_of_a_flood_has_its_beginning_its_faults_and_its_end() {
    let Flood { trace, cause, focus } = flood(11_000);
    let drawn = replay_diagram(&trace, 100, Some(focus), &[cause]).to_plain();
    assert!(drawn.lines().count() < 10_000);
    for words in ["Ask(0, 0)", "crashes", "promises", "earlier events left out", "Ask(10999, 1)", "its word ◀"] {
        assert!(drawn.contains(words), "{words}");
    }
}

#[test]
fn the_page_of_a_flood_is_not_too_large_and_promises_no_files() {
    let Flood { trace, focus, .. } = flood(40_000);
    let page = page_of(&trace, focus);
    assert!(page.len() <= MAX_BYTES, "{} bytes", page.len());
    assert!(page.contains("breaks its word") && page.contains(&format!("\"last\":{}", trace.events.len())));
    assert!(!is_small_enough(&trace) && !page.contains("have them all"));
}

#[test]
fn overlong_texts_are_cut_and_not_exported() {
    let mut trace = Trace::new(["client", "server"]);
    for at_us in 0..10 {
        let message = trace.send(at_us, Lane(0), Lane(1), "größer ".repeat(150_000));
        trace.receive(at_us, Lane(1), message);
    }
    let focus = trace.note(10, Lane(1), Tone::Bad, "gives up");
    let drawn = super::diagram(&trace, &View::of(focus)).to_plain();
    assert!(drawn.contains("gives up ◀") && !drawn.contains("left out"), "{drawn}");
    assert!(page_of(&trace, focus).len() <= MAX_BYTES && !is_small_enough(&trace));
}

#[test]
fn a_page_says_that_a_node_has_too_many_timers_and_writes_to_list() {
    let mut trace = Trace::new(["n1"]).of_nodes(1);
    let mut focus = EventId(0);
    for step in 0..200 {
        focus = trace.timer_fired(u64::from(step), Lane(0), "Tick");
        for id in step * 100..(step + 1) * 100 {
            let timer = Changed::TimerSet { timer: TimerId(id), words: "Tick".to_owned(), due_us: 1_000 };
            let write = Changed::Wrote(Write::Append { log: "log".to_owned(), bytes: b"entry".to_vec() });
            let change = |what| Change { after: Some(focus), node: NodeId::new(0), what };
            trace.inspection.changes.extend([timer, write].map(change));
        }
    }
    let page = page_of(&trace, focus);
    assert!(page.len() <= MAX_BYTES, "{} bytes", page.len());
    assert!(page.contains("timers, too many to list") && page.contains("too much to list"));
}
