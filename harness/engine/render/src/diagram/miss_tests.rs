//! Tests of the diagram for a missed deadline, which shows each series of retries as one row that begins with `↺`.
//!
//! Each test builds a trace (a list of events) by hand. `Lane(0)` is the column of node n1.

use sim::{EventId, Lane, Tone};

use super::*;

fn missed_deadline_diagram(trace: &Trace, view: &View) -> Text {
    diagrams_by_size(trace, view, Focus::Missing, view.max_rows).swap_remove(0)
}

const MS: u64 = 1_000;

fn deliver(trace: &mut Trace, at_ms: u64, (from, to): (u16, u16), label: &str) -> EventId {
    let message = trace.send(at_ms * MS, Lane(from), Lane(to), label);
    trace.receive((at_ms + 1) * MS, Lane(to), message);
    EventId(trace.len() - 1)
}

/// n1 asks n2 in vain, `rounds` times. `meanwhile` is called after each round with its number and time.
fn endless_retries(rounds: u64, mut meanwhile: impl FnMut(&mut Trace, u64, u64)) -> (Trace, View) {
    let mut trace = Trace::new(["n1", "n2", "n3", "n4"]);
    deliver(&mut trace, 10, (2, 1), "Prepare(99)");
    for round in 1..=rounds {
        let at_ms = 100 * round;
        trace.timer_fired(at_ms * MS, Lane(0), "Retry");
        deliver(&mut trace, at_ms, (0, 1), &format!("Prepare({round})"));
        meanwhile(&mut trace, round, at_ms + 1);
    }
    let focus = trace.insert_missed_deadline((100 * rounds + 50) * MS, Lane(0), "has no decision");
    (trace, View::of(focus))
}

fn lines((trace, view): &(Trace, View)) -> Vec<String> {
    let squeezed = |line: &str| line.split_whitespace().collect::<Vec<_>>().join(" ");
    missed_deadline_diagram(trace, view).to_plain().lines().map(squeezed).collect()
}

fn has(lines: &[String], words: &str) -> bool {
    lines.iter().any(|line| line.contains(words))
}

#[test]
fn retries_get_one_row_between_the_last_progress_and_the_deadline() {
    let lines = lines(&endless_retries(50, |_, _, _| {}));
    assert_eq!(lines[0], "… 150 events summarised; the replay shows them all");
    // n2 never answers, so this message is not in the past of n1.
    assert!(lines[2].contains("Prepare(99)"), "{lines:#?}");
    assert_eq!(lines[3], "100→5,000 ↺ every 100 ms, n1 → n2: Prepare(1…50)");
    assert!(lines[4].contains("has no decision ◀") && lines.len() == 5, "{lines:#?}");
}

#[test]
fn the_round_that_causes_something_new_stays() {
    let lines = lines(&endless_retries(50, |trace, round, at_ms| {
        if round == 7 {
            deliver(trace, at_ms, (1, 3), "Tell");
        }
    }));
    assert!(has(&lines, "Prepare(7)") && has(&lines, "Tell") && !has(&lines, "Prepare(8)"), "{lines:#?}");
}

#[test]
fn what_has_stopped_is_not_said_to_go_on() {
    let lines = lines(&endless_retries(50, |trace, round, at_ms| {
        if round <= 5 {
            deliver(trace, at_ms + 5, (2, 3), "Beat");
        }
    }));
    assert_eq!(lines.iter().filter(|line| line.contains("Beat") && !line.contains('↺')).count(), 5, "{lines:#?}");
}

#[test]
fn losses_and_uneven_intervals_are_reported() {
    let lines = lines(&endless_retries(20, |trace, round, at_ms| {
        let at_us = (at_ms + round % 2 * 20) * MS;
        let message = trace.send(at_us, Lane(1), Lane(0), "No");
        trace.lost(at_us, Lane(1), message, "partitioned");
    }));
    assert!(has(&lines, "↺ every 80 to 120 ms, n2 → n1 (lost): No"), "{lines:#?}");
}

#[test]
fn a_few_rounds_are_drawn_one_by_one() {
    let lines = lines(&endless_retries(5, |_, _, _| {}));
    assert!(has(&lines, "Prepare(99)") && has(&lines, "Prepare(3)") && !has(&lines, "↺"), "{lines:#?}");
}

#[test]
fn it_fits_any_width() {
    let (trace, view) = endless_retries(50, |_, _, _| {});
    for width in 20..=80 {
        let drawn = missed_deadline_diagram(&trace, &View { width, ..view.clone() }).to_plain();
        assert!(drawn.lines().all(|line| line.chars().count() <= width), "{drawn}");
    }
}

#[test]
fn a_note_about_all_lanes_is_drawn_across_them() {
    let lines =
        lines(&endless_retries(20, |trace, _, at_ms| _ = trace.note(at_ms * MS, Lane::WORLD, Tone::Fault, "it rains")));
    assert!(has(&lines, "╌╌ it rains ╌╌"), "{lines:#?}");
}

#[test]
fn a_whole_diagram_marks_its_event_and_goes_on_after_it() {
    let mut trace = Trace::new(["n1", "n2", "n3"]);
    let marked = trace.note(0, Lane(0), Tone::Plain, "answers");
    trace.note(MS, Lane(2), Tone::Plain, "goes on");
    let drawn = whole_diagram(&trace, 80, Some(marked)).to_plain();
    assert!(drawn.contains("answers ◀") && drawn.contains("goes on"), "{drawn}");
}

#[test]
fn what_recurs_stands_above_what_happens_after_its_end() {
    let mut trace = Trace::new(["n1", "n2", "n3"]);
    (100..300).step_by(10).for_each(|at_ms| _ = deliver(&mut trace, at_ms, (0, 1), "Ask"));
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
