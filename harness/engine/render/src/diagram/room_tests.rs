//! Tests of which rows and fields a terminal diagram keeps when it has too few lines for all events.
//!
//! `trace.life` records a crash or a restart.
//!
//! The term *size* is defined in `diagram/mod.rs`.

use sim::{EventId, Lane, Life, Tone};

use super::*;
use crate::specimens::cluster;

const MS: u64 = 1_000;

fn deliver(trace: &mut Trace, at_ms: u64, (from, to): (u16, u16), label: &str) -> EventId {
    let message = trace.send(at_ms * MS, Lane(from), Lane(to), label);
    trace.receive((at_ms + 1) * MS, Lane(to), message)
}

/// Adds 30 heartbeats between n1 and n2, as noise that the diagram should summarise.
fn add_heartbeats(trace: &mut Trace, from_ms: u64) {
    for nth in 0..30 {
        deliver(trace, from_ms + 2 * nth, if nth % 2 == 0 { (0, 1) } else { (1, 0) }, "Beat");
    }
}

fn drawn(trace: &Trace, focus: EventId, max_rows: usize) -> String {
    diagram(trace, &View { max_rows, width: 78, ..View::of(focus) }).to_plain()
}

#[test]
fn each_size_is_shorter_than_the_one_before_and_ends_with_the_focus() {
    let (trace, focus) = cluster(5);
    let sizes = diagrams_by_size(&trace, &View { width: 78, ..View::of(focus) }, Focus::Happened, 6);
    assert!(sizes.len() > 3 && sizes.last().unwrap().lines.len() <= 12, "{}", sizes.len());
    assert!(sizes.windows(2).all(|pair| pair[0].lines.len() >= pair[1].lines.len()));
    assert!(sizes.iter().all(|size| size.to_plain().lines().last().unwrap().contains(" ◀")));
    assert_eq!(sizes[0], diagram(&trace, &View { width: 78, ..View::of(focus) }));
}

#[test]
fn a_crash_and_the_request_that_the_focus_names_outlast_the_chatter_after_them() {
    let mut trace = Trace::new(["n1", "n2"]);
    (0..5).for_each(|nth| _ = deliver(&mut trace, 2 * nth, (1, 0), &format!("Call({})", 70 + nth)));
    add_heartbeats(&mut trace, 100);
    trace.life(200 * MS, Lane(0), Life::Down, "crashes");
    trace.life(201 * MS, Lane(0), Life::Up, "restarts");
    add_heartbeats(&mut trace, 300);
    let focus = trace.note(400 * MS, Lane(1), Tone::Bad, "gives up call 72");
    let drawn = drawn(&trace, focus, 10);
    assert!(drawn.contains("Call(72)") && !drawn.contains("Call(73)"), "{drawn}");
    assert!(drawn.contains("n1: crashes") && drawn.contains("n1: restarts"), "{drawn}");
}

#[test]
fn the_messages_that_set_the_focus_off_outlast_those_that_came_between_them() {
    let mut trace = Trace::new(["n1", "n2", "n3"]);
    add_heartbeats(&mut trace, 0);
    deliver(&mut trace, 100, (0, 2), "Beat(first)");
    let second = trace.send(101 * MS, Lane(2), Lane(1), "Beat(second)");
    add_heartbeats(&mut trace, 200);
    trace.receive(300 * MS, Lane(1), second);
    let focus = trace.note(300 * MS, Lane(1), Tone::Bad, "decides");
    let drawn = drawn(&trace, focus, 8);
    assert!(drawn.contains("Beat(first)") && drawn.matches("Beat(second)").count() == 1, "{drawn}");
    assert!(drawn.contains("101→300"), "{drawn}");
}

#[test]
fn a_long_message_shows_the_fields_that_have_changed_since_the_one_above() {
    let label = |round| {
        format!("Accept {{ round: {round}, value: Entry {{ key: \"{}\", by: n1 }}, floor: 0 }}", "k".repeat(30))
    };
    let mut trace = Trace::new(["n1", "n2"]);
    let arrivals = [1, 2, 3].map(|round| deliver(&mut trace, round * 2, (0, 1), &label(round)));
    let drawn = drawn(&trace, arrivals[2], 5);
    assert!(drawn.contains("Accept { round: 2, floor: 0, .. }") && drawn.matches("Entry {").count() == 2, "{drawn}");
}

#[test]
fn a_broadcast_that_arrives_after_its_sender_has_crashed_is_not_sent_again() {
    let mut trace = Trace::new(["n1", "n2", "n3"]);
    let sent = [1, 2].map(|to| (trace.send(0, Lane(0), Lane(to), "Last"), Lane(to)));
    trace.life(MS, Lane(0), Life::Down, "crashes");
    sent.into_iter().for_each(|(message, to)| _ = trace.receive(2 * MS, to, message));
    trace.note(3 * MS, Lane(1), Tone::Plain, "goes on");
    let drawn = diagram(&trace, &View { max_rows: 5, ..View::default() }).to_plain();
    let (before, after) = drawn.split_once("crashes").unwrap();
    assert!(
        !before.contains("Last") && after.contains("Last, sent before the crash") && after.matches('▶').count() == 2,
        "{drawn}"
    );
}
