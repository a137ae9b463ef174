//! Tests that a diagram with little room keeps the events that caused a violation, among many routine ones.
//!
//! Each test builds a trace (a list of events) by hand. `Lane(0)` is the column of node n1. `trace.life` records a
//! crash or a restart. An event's *weight* estimates how much it contributed to the violation.

use sim::inspect::{Change, Changed, Memory};
use sim::{EventId, Lane, Life, NodeId, Tone};

use super::causes::{Causes, StateChanges};
use super::*;

const MS: u64 = 1_000;

fn three_node_trace() -> Trace {
    Trace::new(["n1", "n2", "n3"]).of_nodes(3)
}

fn deliver(trace: &mut Trace, at_ms: u64, (from, to): (u16, u16), label: &str) -> EventId {
    let message = trace.send(at_ms * MS, Lane(from), Lane(to), label);
    trace.receive((at_ms + 1) * MS, Lane(to), message)
}

/// n1 asks n2 every 10 ms, and gets these answers.
fn poll_rounds(trace: &mut Trace, from_ms: u64, answers: impl IntoIterator<Item = Option<String>>) {
    for (at_ms, answer) in (from_ms..).step_by(10).zip(answers) {
        trace.timer_fired(at_ms * MS, Lane(0), "Tick");
        deliver(trace, at_ms, (0, 1), &format!("Ask({at_ms})"));
        answer.into_iter().for_each(|answer| _ = deliver(trace, at_ms + 1, (1, 0), &answer));
    }
}

fn yes(times: usize) -> impl Iterator<Item = Option<String>> {
    std::iter::repeat_n(Some("Yes".to_owned()), times)
}

/// The diagram of a violation at n1 that ends the run.
fn drawn(mut trace: Trace) -> String {
    let focus = trace.note(trace.events.last().unwrap().at_us, Lane(0), Tone::Bad, "is wrong");
    let view = View { max_rows: 16, ..View::of(focus) };
    diagrams_by_cause(&trace, &view, Focus::Happened, view.max_rows)[0].to_plain()
}

#[test]
fn the_first_question_without_an_answer_is_drawn() {
    let mut trace = three_node_trace();
    poll_rounds(&mut trace, 100, yes(20).chain(vec![None; 20]));
    let drawn = drawn(trace);
    assert!(drawn.contains("Ask(300)") && !drawn.contains("Ask(310)"), "{drawn}");
}

#[test]
fn a_late_duplicate_is_drawn_among_many_messages_of_its_kind() {
    let mut trace = three_node_trace();
    poll_rounds(&mut trace, 100, yes(20));
    // The third event of the run is the arrival of its first message.
    let first = selection::message_of(&trace.events[2].kind).unwrap();
    trace.receive(295 * MS, Lane(1), first);
    deliver(&mut trace, 295, (1, 0), "Yes");
    poll_rounds(&mut trace, 300, yes(20));
    let drawn = drawn(trace);
    assert!(drawn.contains("100→295"), "{drawn}");
}

#[test]
fn a_write_that_a_crash_loses_is_drawn_with_the_message_that_caused_it() {
    let mut trace = three_node_trace();
    poll_rounds(&mut trace, 100, yes(20));
    trace.note(292 * MS, Lane(0), Tone::Fault, "writes vote = 1; no sync yet");
    poll_rounds(&mut trace, 300, yes(20));
    let drawn = drawn(trace);
    assert!(drawn.contains("291→292") && drawn.contains("writes vote"), "{drawn}");
}

#[test]
fn a_crash_that_loses_a_write_is_drawn_among_many_that_do_not() {
    let mut trace = three_node_trace();
    for nth in 1..=9 {
        let crash = trace.life(nth * 100 * MS, Lane(1), Life::Down, format!("has crash {nth}"));
        let what = Changed::Crashed { lost: usize::from(nth == 4), torn: false };
        trace.inspection.changes.push(Change { after: Some(crash), node: NodeId::new(1), what });
        trace.life((nth * 100 + 1) * MS, Lane(1), Life::Up, "restarts");
        poll_rounds(&mut trace, nth * 100 + 10, yes(5));
    }
    let drawn = drawn(trace);
    assert!(drawn.contains("╳  n2: has crash 4") && !drawn.contains("╳  n2: has crash 5"), "{drawn}");
}

#[test]
fn the_first_message_after_a_restart_outweighs_the_others() {
    let mut trace = three_node_trace();
    poll_rounds(&mut trace, 100, yes(5));
    trace.life(200 * MS, Lane(0), Life::Down, "crashes");
    trace.life(201 * MS, Lane(0), Life::Up, "restarts");
    // The timer fires, and then the question is sent.
    let question = EventId(trace.len() + 1);
    poll_rounds(&mut trace, 210, yes(5));
    let focus = trace.note(300 * MS, Lane(0), Tone::Bad, "is wrong");
    let causes = Causes::of(&trace, &[focus], &StateChanges::default(), false);
    assert_eq!((0..focus.0).map(EventId).max_by_key(|event| causes.weight(&[*event])), Some(question));
}

#[test]
fn only_a_message_that_changed_the_memory_of_the_blamed_node_has_weight() {
    let mut trace = three_node_trace();
    let arrivals: Vec<EventId> =
        (1..=5).map(|nth| deliver(&mut trace, 10 * nth, (1, 0), &format!("Set({nth})"))).collect();
    let focus = trace.note(99 * MS, Lane(0), Tone::Bad, "is wrong");
    let memory =
        |after, text: &str| Change { after, node: NodeId::new(0), what: Changed::Memory(Memory::Whole(text.into())) };
    trace.inspection.changes = vec![memory(None, "0"), memory(Some(arrivals[2]), "3")];
    let causes = Causes::of(&trace, &[focus], &StateChanges::of(&trace, |event| event), false);
    let has_weight = arrivals[1..].iter().map(|arrival| causes.weight(&[*arrival]) > 0);
    assert_eq!(Vec::from_iter(has_weight), [false, true, false, false]);
}

#[test]
fn a_size_shows_an_event_only_in_a_row_of_its_own() {
    let mut trace = three_node_trace();
    poll_rounds(&mut trace, 100, yes(40));
    let focus = trace.note(500 * MS, Lane(0), Tone::Bad, "is wrong");
    let sizes = |event| sizes_that_show(&trace, &View { max_rows: 16, ..View::of(focus) }, Focus::Happened, 16, event);
    assert_eq!((sizes(focus).len(), sizes(EventId(focus.0 / 2)).len()), (1, 0));
}

#[test]
fn a_whole_diagram_marks_its_event_and_goes_on_after_it() {
    let mut trace = three_node_trace();
    let marked = trace.note(0, Lane(0), Tone::Plain, "answers");
    trace.note(MS, Lane(2), Tone::Plain, "goes on");
    let drawn = whole_diagram(&trace, 80, Some(marked)).to_plain();
    assert!(drawn.contains("answers ◀") && drawn.contains("goes on"), "{drawn}");
}

#[test]
fn what_recurs_stands_above_what_happens_after_its_end() {
    let mut trace = three_node_trace();
    poll_rounds(&mut trace, 100, vec![None; 20]);
    trace.note(295 * MS, Lane(2), Tone::Plain, "wakes up");
    let focus = trace.insert_missed_deadline(299 * MS, Lane(0), "has no answer");
    let drawn = missed_deadline_diagram(&trace, &View::of(focus)).to_plain();
    assert!(drawn.split_once("wakes up").is_some_and(|(above, _)| above.contains('↺')), "{drawn}");
}

#[test]
fn many_lanes_that_do_the_same_are_counted() {
    for (step, named) in [(1, ", n1 to n30: "), (2, ", 15 of n1 to n29: ")] {
        let mut trace = Trace::new((1..=30).map(|nth| format!("n{nth}")));
        for at_ms in 1..=10 {
            (0..30).step_by(step).for_each(|lane| _ = trace.timer_fired(at_ms * MS, Lane(lane), "Tick"));
        }
        let focus = trace.insert_missed_deadline(11 * MS, Lane(0), "has no answer");
        let drawn = missed_deadline_diagram(&trace, &View::of(focus)).to_plain();
        assert!(drawn.contains(named), "{drawn}");
    }
}
