//! Tests of the steps of a missed deadline, with a toy election that never ends.

use serde::{Deserialize, Serialize};
use sim::disk::Keep;
use sim::{Context, EventId, Fault, Kind, Lane, Local, NodeId, Process, Protocol, Seed, Setup, Trace, When, World};

use super::loops::start_of_series;
use super::*;
use crate::diagram::node_state;

/// n1 asks for votes every 100 ms, and all others refuse. If it is told to, it stops.
#[derive(Clone, Debug, Hash)]
struct Candidate {
    term: u64,
    has_given_up: bool,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
enum Message {
    Ask { term: u64 },
    Vote { granted: bool },
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Election;

impl Protocol for Candidate {
    type Config = ();
    type Input = u64;
    type Output = u64;
    type View = ();
    type Wire = ();
}

impl Process for Candidate {
    type Message = Message;
    type Timer = Election;
    type Config = ();
    type Input = u64;
    type Output = u64;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        if context.me() == NodeId::new(0) {
            context.set_timer(Election, 100);
        }
        Candidate { term: 0, has_given_up: false }
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        if let Message::Ask { term } = message {
            self.term = term;
            context.set_timer(Election, 150);
            context.send(from, Message::Vote { granted: false });
        }
    }

    fn on_timer(&mut self, _: Election, context: &mut Context<'_, Self>) {
        if context.me() != NodeId::new(0) {
            return;
        }
        self.term += 1;
        context.broadcast(Message::Ask { term: self.term });
        context.set_timer(Election, 100);
    }

    fn on_input(&mut self, _: u64, context: &mut Context<'_, Self>) {
        self.has_given_up = true;
        context.cancel_timer(&Election);
    }
}

fn world(nodes: usize) -> World<Candidate> {
    let setup = Setup { latency_us: (5_000, 5_000), ..Setup::of(Seed::new(1), nodes) };
    World::new(setup, Box::new(Local::<Candidate, Candidate>::new(vec![(); nodes], |_| ())))
}

/// Three nodes for 2,050 ms. This node is told to stop at 650 ms.
fn run(stopped: usize) -> (Trace, EventId) {
    sim::show_memory_of!(Candidate);
    let mut trace = sim::inspect::during(|| {
        let mut world = world(3);
        world.input_at_ms(650, NodeId::new(stopped), 7, None);
        world.run_until_ms(2_050);
        world.take_trace()
    });
    let deadline = trace.insert_missed_deadline(2_050_000, Lane(0), "has no leader");
    (trace, deadline)
}

fn steps(trace: &Trace, deadline: EventId) -> TimedSteps<'_> {
    TimedSteps { is_missed_deadline: true, ..TimedSteps::of(trace, Some(deadline)) }
}

#[test]
fn a_missed_deadline_has_a_few_steps_with_their_effects_and_one_round_of_the_loop() {
    let (trace, deadline) = run(2);
    let expected = "   ms  n1 n2  4 of 103 steps; the replay shows them all
2,000  ↺ a round like this one runs 20 times, from 100 ms on:
2,000  ●  │  ↺ n1: timer Election
       │  │    term: 19 → 20; sends Ask to n2 and n3;
       │  │    sets timer Election to 100 ms
2,005  ├─▶│  ↺ n2 gets Ask { term: 20 }
       │  │    term: 19 → 20; replies Vote;
       │  │    sets timer Election to 150 ms (20 times without firing)
2,010  │◀─┤  ↺ n1 gets Vote { granted: false }; no change; sends nothing
2,050  ●  │  n1: has no leader ◀";
    assert_eq!(steps(&trace, deadline).excerpt(78).text.to_plain(), expected);
}

#[test]
fn a_silent_node_has_its_last_change_and_all_its_fields_but_the_others_have_no_state() {
    let (trace, deadline) = run(0);
    let steps = steps(&trace, deadline);
    let drawn = steps.excerpt(200).text.to_plain();
    assert!(drawn.contains("n1: 7; has_given_up: false → true; sends nothing; cancels timer Election"), "{drawn}");
    assert_eq!(steps.states(78).to_plain(), "state of n1: term: 6; has_given_up: true; no timer is set");
    assert!(loops(&trace, deadline, 78).is_empty());
}

#[test]
fn a_delayed_message_is_shown_if_it_was_the_last_to_change_the_sender_of_the_marked_one() {
    sim::show_memory_of!(Candidate);
    let trace = sim::inspect::during(|| {
        let mut world = world(2);
        world.inject(Fault::Delay { from: NodeId::new(0), to: NodeId::new(1), nth: 3, by_ms: 1_650 });
        world.run_until_ms(2_050);
        world.take_trace()
    });
    let last_vote = trace.events.iter().rposition(|event| matches!(event.kind, Kind::Receive { .. })).unwrap();
    let drawn = TimedSteps::of(&trace, Some(EventId(last_vote as u32))).excerpt(78).text.to_plain();
    assert!(drawn.contains("n2 gets Ask { term: 3 }") && drawn.contains("term: 19 → 3"), "{drawn}");
}

/// The steps up to the restart of n1, which crashes before it asks for the votes of this term, and those from there on.
fn around_a_restart(term: u32) -> [String; 2] {
    sim::show_memory_of!(Candidate);
    let trace = sim::inspect::during(|| {
        let mut world = world(2);
        let node = NodeId::new(0);
        world.inject(Fault::Crash { node, when: When::BeforeSend(term), back_after_ms: Some(10), keep: Keep::Nothing });
        world.run_until_ms(u64::from(term) * 100 + 50);
        world.take_trace()
    });
    let drawn = TimedSteps::of(&trace, Some(EventId(trace.len() - 1))).whole(200).to_plain();
    let (before, after) = drawn.split_once("restarts").expect(&drawn);
    assert!(before.contains("in the middle of this handler"), "{drawn}");
    [before, after].map(str::to_owned)
}

#[test]
fn a_state_that_a_crash_has_prevented_is_shown_neither_in_its_handler_nor_at_the_restart() {
    let [before, restart] = around_a_restart(3);
    assert!(before.contains("term: 1 → 2") && !before.contains("term: 2 → 3"), "{before}");
    assert!(restart.contains("term: 2 → 0"), "{restart}");
}

#[test]
fn a_restart_after_an_interrupted_handler_is_not_said_to_change_nothing() {
    let [_, restart] = around_a_restart(1);
    assert!(restart.contains("sends nothing") && !restart.contains("no change") && !restart.contains('→'), "{restart}");
}

#[test]
fn a_node_whose_state_is_unknown_is_not_said_to_keep_it() {
    let (mut trace, deadline) = run(2);
    trace.inspection.changes.retain(|change| !matches!(change.what, sim::inspect::Changed::Memory(_)));
    let round = loops(&trace, deadline, 78).to_plain();
    assert!(round.contains("sends nothing") && !round.contains("no change"), "{round}");
    assert!(node_state(&trace, deadline, Lane(0), 78).is_empty());
}

#[test]
fn a_step_that_breaks_another_promise_keeps_its_row() {
    let (trace, deadline) = run(2);
    let breach = trace.timer_events.iter().nth(2).copied();
    let drawn = TimedSteps { breach, ..steps(&trace, deadline) }.excerpt(78).text.to_plain();
    assert!(drawn.contains("300  ●  │  n1: timer Election !"), "{drawn}");
}

#[test]
fn rows_are_in_the_order_of_time_and_fit_any_width() {
    let (trace, deadline) = run(2);
    for width in [40, 60, 78] {
        for text in [steps(&trace, deadline).excerpt(width).text, steps(&trace, deadline).whole(width)] {
            let drawn = text.to_plain();
            let rows = drawn.lines().skip_while(|line| !line.contains("ms  "));
            let times = rows.clone().filter_map(|line| line.get(..5)?.trim().replace(',', "").parse::<u64>().ok());
            assert!(times.clone().is_sorted() && times.count() > 3, "{drawn}");
            assert!(rows.clone().all(|line| line.chars().count() <= width), "{drawn}");
        }
    }
}

#[test]
fn a_series_lasts_until_the_end_and_begins_after_a_long_pause() {
    let times_us = [0, 1_000, 1_100, 1_200, 1_300, 1_400];
    assert_eq!([1_500, 9_000].map(|end_us| start_of_series(&times_us, end_us, 0)), [Some(1_000), None]);
    assert_eq!(start_of_series(&times_us[..3], 1_100, 0), None);
}

#[test]
fn a_series_may_go_on_into_the_millisecond_of_its_deadline() {
    assert_eq!(start_of_series(&[700, 1_700, 2_700, 3_700], 3_000, 0), Some(700));
}

#[test]
fn events_of_one_instant_are_no_series_and_do_not_end_one() {
    assert_eq!(start_of_series(&[238; 9], 238, 0), None);
    assert_eq!(start_of_series(&[100, 200, 300, 400, 400, 400, 400, 400], 400, 0), Some(100));
}

#[test]
fn a_message_to_the_node_itself_is_no_effect_of_a_step_that_comes_between() {
    let mut trace = Trace::new(["n1", "n2"]);
    trace = sim::inspect::during(|| trace.of_nodes(2));
    let (own, other) = (Lane(0), Lane(1));
    let handle = |trace: &mut Trace, message| {
        let event = trace.receive(5, own, message);
        trace.begin_step(5, NodeId::new(0));
        trace.end_run();
        event
    };
    let [first, second] = ["First", "Second"].map(|label| trace.send(0, other, own, label));
    handle(&mut trace, first);
    let to_itself = trace.send(5, own, own, "Own");
    let between = handle(&mut trace, second);
    let late = handle(&mut trace, to_itself);
    let run = crate::steps::SteppedRun::of(&trace, None);
    assert_ne!(run.index_of(late), run.index_of(between));
}
