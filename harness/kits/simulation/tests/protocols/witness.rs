//! A node that notices faults. It shows that a simulation has the faults that it names and no others, and what it says
//! of promises that were never tested.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};
use simulation::*;

use crate::{assert_fails, failure};

const TICK_MS: u64 = 500;

#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub enum Noticed {
    Restart,
    Duplicate,
    LateTimer,
    WrongClock,
    TenMinutes,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Request {
    Spread(u64),
    Ignore,
    Panic,
    Spin,
    Flood,
}

#[derive(Clone, Debug, Hash)]
pub struct Witness {
    heard: BTreeSet<u64>,
}

impl Process for Witness {
    type Message = u64;
    /// When the timer was set, by the monotonic clock and by the wall clock.
    type Timer = (u64, u64);
    type Config = ();
    type Input = Request;
    type Output = Noticed;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        if context.disk().read("has booted") == Some(true) {
            context.output(Noticed::Restart);
        }
        context.disk().write("has booted", &true);
        context.disk().sync();
        context.set_timer((0, context.clock_ms()), TICK_MS);
        Witness { heard: BTreeSet::new() }
    }

    fn on_input(&mut self, request: Request, context: &mut Context<'_, Self>) {
        match request {
            Request::Spread(id) => context.nodes().for_each(|node| context.send(node, id)),
            Request::Ignore => {}
            Request::Panic => panic!("as requested"),
            Request::Spin => loop {
                std::thread::park();
            },
            Request::Flood => loop {
                context.broadcast(0);
            },
        }
    }

    fn on_message(&mut self, _: NodeId, id: u64, context: &mut Context<'_, Self>) {
        if !self.heard.insert(id) {
            context.output(Noticed::Duplicate);
        }
    }

    fn on_timer(&mut self, (set_ms, set_clock_ms): (u64, u64), context: &mut Context<'_, Self>) {
        let took_ms = context.elapsed_ms() - set_ms;
        if took_ms > TICK_MS + 20 {
            context.output(Noticed::LateTimer);
        }
        if context.clock_ms().abs_diff(set_clock_ms + took_ms) > 20 {
            context.output(Noticed::WrongClock);
        }
        if (set_ms..context.elapsed_ms()).contains(&600_000) {
            context.output(Noticed::TenMinutes);
        }
        context.set_timer((context.elapsed_ms(), context.clock_ms()), TICK_MS);
    }
}

pub fn asked(nodes: usize, request: fn(u64) -> Request) -> Simulation<Witness> {
    Simulation::<Witness>::new(nodes).request("ask", move |id, _| request(id)).runs(30)
}

pub fn has_all_heard(state: &State<Witness>) -> bool {
    state.nodes().all(|node| node.heard.len() == state.requests().count())
}

#[test]
fn each_kind_of_fault_comes_alone() {
    type AddFault = fn(Simulation<Witness>) -> Simulation<Witness>;
    let kinds: [(AddFault, Noticed); 4] = [
        (Simulation::crashes, Noticed::Restart),
        (Simulation::late_messages, Noticed::Duplicate),
        (Simulation::pauses, Noticed::LateTimer),
        (Simulation::wrong_clocks, Noticed::WrongClock),
    ];
    for (add, noticed) in kinds {
        // Without any output, this would be undecided.
        let alone =
            add(asked(3, Request::Spread)).always("Alone", move |state| state.outputs().all(|it| *it == noticed));
        if noticed == Noticed::Restart {
            alone.check()
        } else {
            alone.eventually("Nothing is lost", has_all_heard).check()
        }
    }
    let lossy = || asked(3, Request::Spread).partitions();
    assert_fails(lossy().always("Nothing else", |state| state.outputs().count() == 0), &["there was none"]);
    assert_fails(lossy().eventually("Nothing is lost", has_all_heard), &["\"Nothing is lost\" is false"]);
}

#[test]
fn clusters_of_any_size_are_tested() {
    for nodes in [1, 2, 6, 9] {
        let is_no_invention = |state: &State<Witness>| state.outputs().all(|it| *it != Noticed::TenMinutes);
        asked(nodes, Request::Spread).all_faults().always("No run is that long", is_no_invention).runs(10).check();
    }
}

#[test]
fn a_run_can_be_as_long_as_a_bug_needs() {
    let is_early = |state: &State<Witness>| state.outputs().count() == 0;
    assert_fails(Simulation::new(2).always("It is early", is_early).run_length_ms(700_000), &["TenMinutes"]);
}

#[test]
fn what_was_never_tested_is_undecided() {
    let idle = || asked(3, |_| Request::Ignore).runs(1);
    assert_fails(idle(), &["undecided", "no promise"]);
    let simulation = idle()
        .always("Constant", |_| true)
        .always("Of outputs", |state| state.outputs().count() < 9)
        .eventually("Of nodes", |state| state.nodes().all(|node| node.heard.len() < 9))
        .sometimes("Rare", |state| state.outputs_of(n(1)).count() > 0)
        .answers(|_, _| true)
        .linearizable((), |(), _| Noticed::Restart);
    let reasons = [
        "undecided",
        "\"Constant\": it reads nothing",
        "\"Of outputs\": it reads the outputs, but there was none",
        "\"Of nodes\": it reads the nodes, but no handler has changed one",
        "\"Rare\": it was never true",
        "no request of the kind \"ask\" was answered",
    ];
    assert_fails(simulation, &reasons);
}

#[test]
fn a_condition_on_a_silent_or_missing_node_does_not_pass() {
    let with_outputs_of = |node| {
        let simulation = asked(3, Request::Spread).crashes().never_crashing(&[n(2)]);
        simulation.always("Restarts", move |state| state.outputs_of(node).all(|it| *it == Noticed::Restart))
    };
    with_outputs_of(n(1)).check();
    assert_fails(with_outputs_of(n(2)), &["undecided", "it reads the outputs of a node that had none"]);
    assert_fails(with_outputs_of(n(4)), &["n4 is not one of the 3 nodes"]);
}

#[test]
fn each_kind_of_fault_can_be_drawn_for_any_cluster_in_which_some_nodes_never_crash() {
    type AddFault = fn(Simulation<Witness>) -> Simulation<Witness>;
    let kinds: [AddFault; 6] = [
        Simulation::partitions,
        Simulation::late_messages,
        Simulation::crashes,
        Simulation::pauses,
        Simulation::wrong_clocks,
        |simulation| simulation.permanent_crashes(1),
    ];
    for add in kinds {
        for size in [2, 3, 7, 8] {
            let all_but_the_last = Vec::from_iter((1..size).map(n));
            let simulation = add(asked(size, Request::Spread)).never_crashing(&all_but_the_last);
            simulation.always("Few requests", |state| state.requests().count() < 9_999).runs(8).check();
        }
    }
}

#[test]
fn real_processes_leave_conditions_on_nodes_and_deadlines_undecided() {
    use harness::processes::real::{Bytes, RealFact, TimedRealFact};
    let simulation = asked(3, Request::Spread)
        .always("Of outputs", |state| state.outputs().count() < 2)
        .always("Of nodes", |state| state.node(n(1)).unwrap().heard.is_empty())
        .eventually("Later", |state| state.outputs().count() > 0);
    let client = tools::for_run("witness", simulation).real.client.unwrap()(None);
    let sight = RealFact::Output(Bytes(sim::codec::save(&(sim::codec::save(&Noticed::Restart), "Restart"))));
    let output = TimedRealFact { at_us: 9_000_000, clock_ms: 0, on_arrival: false, node: n(1), sight };
    let verdicts = |count| {
        Vec::from_iter(client.judge(&vec![output.clone(); count], &[]).into_iter().map(|(name, it)| (name, it.is_ok())))
    };
    assert_eq!([0, 1, 2].map(verdicts), [vec![], vec![("of_outputs", true)], vec![("of_outputs", false)]]);
    assert_eq!(client.required_promises(), ["of_outputs", "of_nodes", "later"]);
}

#[test]
fn panics_and_loops_that_send_get_a_story() {
    assert_fails(
        asked(3, |_| Request::Panic).eventually("Heard", has_all_heard),
        &["as requested", "witness.rs", "again:"],
    );
    assert_fails(
        asked(3, |_| Request::Flood).eventually("Heard", has_all_heard),
        &["seems to loop", "Flood", "again:"],
    );
    let careless =
        asked(3, Request::Spread).crashes().always("Careless", |state| state.node(n(1)).unwrap().heard.len() < 9_999);
    assert_fails(careless, &["the condition \"Careless\" has panicked", "n1 is down"]);
}

#[test]
fn settings_that_make_no_sense_are_refused() {
    let three = || asked(3, Request::Spread);
    assert!(failure(|| drop(three().never_crashing(&[n(4)]))).contains("n4 is not one of the 3 nodes"));
    assert!(failure(|| drop(three().permanent_crashes(3))).contains("has to stay up"));
    assert!(failure(|| drop(three().run_length_ms(0))).contains("from 100 ms"));
    assert!(failure(|| three().script().crash(n(1))).contains("`.crashes()`"));
    assert_fails(three().retry_after_ms(100), &["add `.answers(…)`"]);
}
