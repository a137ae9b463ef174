//! Tests of the ending of a missed deadline, with a toy election that never ends.

use serde::{Deserialize, Serialize};
use sim::{Context, EventId, Lane, Local, NodeId, Process, Protocol, Seed, Setup, Trace, World};

use super::loops::start_of_series;
use super::*;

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
            context.send(from, Message::Vote { granted: false });
        }
    }

    fn on_timer(&mut self, _: Election, context: &mut Context<'_, Self>) {
        self.term += 1;
        context.broadcast(Message::Ask { term: self.term });
        context.set_timer(Election, 100);
    }

    fn on_input(&mut self, _: u64, context: &mut Context<'_, Self>) {
        self.has_given_up = true;
        context.cancel_timer(&Election);
    }
}

/// Three nodes for 2,050 ms. This node is told to stop at 650 ms.
fn run(stopped: usize) -> (Trace, EventId) {
    sim::show_memory_of!(Candidate);
    let mut trace = sim::inspect::during(|| {
        let setup = Setup { latency_us: (5_000, 5_000), ..Setup::of(Seed::new(1), 3) };
        let mut world = World::new(setup, Box::new(Local::<Candidate, Candidate>::new(vec![(); 3], |_| ())));
        world.input_at_ms(650, NodeId::new(stopped), 7, None);
        world.run_until_ms(2_050);
        world.take_trace()
    });
    let deadline = trace.insert_missed_deadline(2_050_000, Lane(0), "has no leader");
    (trace, deadline)
}

#[test]
fn a_loop_is_one_turn_with_its_changes_and_a_count() {
    let (trace, deadline) = run(2);
    let expected = "\
this loop runs 19 times; the last time:
  timer Election; term: 19 → 20
  Ask { term: 20 }; n2, n3: term: 19 → 20
  Vote { granted: false }; n1: no change; sends nothing";
    assert_eq!(loops(&trace, deadline, 78).to_plain().trim(), expected);
}

#[test]
fn a_silent_node_comes_last_with_no_timer_and_the_age_of_each_field() {
    let (trace, deadline) = run(0);
    let expected = "\
state of n2: term: 6 (since 605 ms); no timer is set;
  never changed — has_given_up: false
state of n3: term: 6 (since 605 ms); no timer is set;
  never changed — has_given_up: false
state of n1: term: 6 (since 600 ms); has_given_up: true (since 650 ms);
  no timer is set";
    assert_eq!(node_states(&trace, deadline, 78).to_plain().trim(), expected);
    assert!(loops(&trace, deadline, 78).is_empty());
}

#[test]
fn a_node_whose_state_is_unknown_is_not_said_to_keep_it() {
    let (mut trace, deadline) = run(2);
    trace.inspection.changes.retain(|change| !matches!(change.what, sim::inspect::Changed::Memory(_)));
    let turn = loops(&trace, deadline, 78).to_plain();
    assert!(turn.contains("n1: sends nothing") && !turn.contains("no change"), "{turn}");
}

#[test]
fn a_field_that_keeps_changing_does_not_hide_the_last_other_change() {
    let (trace, deadline) = run(2);
    let states = node_states(&trace, deadline, 200).to_plain();
    assert!(states.contains("n1: term: 20 (since 2,000 ms); timer Election fires in 50 ms"), "{states}");
    assert!(states.contains("has_given_up: true (since 650 ms)"), "{states}");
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
