//! Plays one schedule of a process exercise. The exercise's script drives a simulated world, and this module detects
//! the ways in which a run can end early.
//!
//! A script owns its world's clients and looks at the nodes between two steps. Anything that stops it early breaks
//! every promise: a panic of a handler, or an endless run (messages that multiply, timers without delay, too many
//! events).

use std::fmt;

use explore::{Detail, Evidence, Lowered, Resolved, Schedule, Verdict, Violation};
use runtime::BOUNDED_WORK;
use runtime::async_run::Played;
use runtime::panics;
use runtime::remote::SPAWNER;
use runtime::serve::Service;
use sim::crash_point::CrashPoint;
use sim::host::Host;
use sim::remote::NodeServer;
use sim::trigger::Trigger;
use sim::wait::Wait;
use sim::{Counts, Lane, Local, Process, Protocol, Remote, Seed, Stop, Trace, World};

use super::evidence;
use crate::promise::scenario::Scenario;
use crate::promise::world;

/// Makes the nodes of a run, one for each of the configurations.
pub type Nodes<X> = fn(Vec<<X as Protocol>::Config>) -> Box<dyn Host<X>>;

/// Nodes that run in separate processes. It is used as the [`Nodes`] of a judge.
pub fn remote<X: Protocol>(configs: Vec<X::Config>) -> Box<dyn Host<X>> {
    explore::not_in_a_browser!();
    Box::new(Remote::new(&configs, SPAWNER))
}

/// The service of a node's process: one of the nodes that `make` makes.
pub fn serve<X, P>(make: fn(Vec<X::Config>) -> Local<X, P>) -> Box<dyn Service>
where
    X: Protocol,
    P: Process<Config = X::Config, Input = X::Input, Output = X::Output>,
{
    Box::new(NodeServer::new(make))
}

/// The parts of an exercise whose nodes run in a simulated world. It is automatically a [`World`](world::World).
pub trait Cluster: Send + Sync + 'static {
    /// The types of the contract.
    type Protocol: Protocol;
    /// The set-up of a schedule: how many nodes, which bounds. `Debug` must show all of it.
    type Setup: Clone + fmt::Debug + 'static;
    /// A fault or a step of the workload, with its description.
    type Entry: Clone + fmt::Debug + fmt::Display + 'static;
    /// The history of a run, which the rules judge.
    type History: 'static;

    /// The nodes and clients of a run and the network between them.
    fn setup(&self, schedule: &Schedule<Self::Setup, Self::Entry>, seed: Seed) -> sim::Setup;

    /// The learner's processes for a run, one for each node.
    fn host(&self, schedule: &Schedule<Self::Setup, Self::Entry>) -> Box<dyn Host<Self::Protocol>>;

    /// Injects the entries into the world, plays the clients, and looks at the nodes.
    fn script(&self, schedule: &Schedule<Self::Setup, Self::Entry>, world: &mut World<Self::Protocol>)
    -> Self::History;

    /// The entry for one more crash in this schedule, if the promise of this name must still hold with it.
    fn crash(
        &self,
        _promise: &str,
        _schedule: &Schedule<Self::Setup, Self::Entry>,
        _point: CrashPoint,
    ) -> Option<Self::Entry> {
        None
    }

    /// The schedule with one number made smaller, if it has that number. Correct code has to pass it too. Counts and
    /// values are lowered for every promise. Times and the number of nodes are lowered only for an
    /// invariant (`exercise::table::Check::invariant`), which holds under any allowed faults.
    fn lowered(
        &self,
        _schedule: &Schedule<Self::Setup, Self::Entry>,
        _number: Lowered,
    ) -> Option<Schedule<Self::Setup, Self::Entry>> {
        None
    }

    /// When an entry begins, in milliseconds, if it says so. A story lists its steps in that order.
    fn start_ms(&self, _entry: &Self::Entry) -> Option<u64> {
        None
    }

    /// The time, in milliseconds, and the lane of an entry's event in this run, such as its request. A story draws it.
    fn place_of(&self, _entry: &Self::Entry, _trace: &Trace) -> Option<(u64, Lane)> {
        None
    }

    /// The actual effect of an entry in this run, if that is not what its own text says.
    fn resolved(&self, _entry: &Self::Entry, _trace: &Trace) -> Option<Resolved> {
        None
    }

    /// The faults of this run that are none of these entries, each with its time in milliseconds. A story lists them
    /// too.
    fn implied_faults(&self, _entries: &[Self::Entry], _trace: &Trace) -> Vec<(u64, String)> {
        Vec::new()
    }

    /// How the label of a [late copy](Trace::record_late_copies) begins, if the exercise's own nodes send any.
    fn late_copy_prefix(&self) -> Option<&'static str> {
        None
    }

    /// Adds what the exercise knows to the violation of an endless run, which no rule gets to judge.
    fn explain_stop(&self, _history: &Self::History, violation: Violation) -> Violation {
        violation
    }

    /// The rule that every run must keep, whichever promise it tests. It judges the runs that the promise's own rule
    /// accepts.
    fn common_rule(&self) -> fn(&Self::History) -> Verdict {
        |_| Ok(())
    }

    /// The schedule with the end of its faults at this time, or as soon after it as its entries allow, and with all
    /// that follows moved up. It is `None` unless that is sooner, and right code passes it too.
    fn with_faults_over(
        &self,
        _schedule: &Schedule<Self::Setup, Self::Entry>,
        _at_ms: u64,
    ) -> Option<Schedule<Self::Setup, Self::Entry>> {
        None
    }

    /// Identifies a schedule in a token. The default hashes its data, so a token survives a change of wording.
    fn digest(&self, schedule: &Schedule<Self::Setup, Self::Entry>) -> u32 {
        schedule.digest()
    }

    /// The runs that promises get beside those of their own generators.
    fn scenarios(&self) -> Vec<Scenario<Self::Setup, Self::Entry>> {
        Vec::new()
    }

    /// Gives the requests among these entries [plain values](tell::plain_values), for a story.
    fn replace_odd_values(&self, _entries: Vec<&mut Self::Entry>) {}
}

impl<C: Cluster> world::World for C {
    type Setup = C::Setup;
    type Entry = C::Entry;
    type History = C::History;

    fn play(&self, seed: Seed, schedule: &Schedule<C::Setup, C::Entry>) -> Played<C::History> {
        play(self, seed, schedule, Vec::new(), Detail::Story)
    }

    fn play_quietly(&self, seed: Seed, schedule: &Schedule<C::Setup, C::Entry>) -> Played<C::History> {
        play(self, seed, schedule, Vec::new(), Detail::Verdict)
    }

    fn waits(&self, seed: Seed, schedule: &Schedule<C::Setup, C::Entry>) -> Vec<Wait> {
        let mut world = World::new(sim::Setup { quiet: true, ..self.setup(schedule, seed) }, self.host(schedule));
        world.record_waits();
        // Nothing is judged here, not even a panic. The real run shows it.
        play_in(self, schedule, &mut world);
        world.take_waits()
    }

    fn crash(&self, promise: &str, schedule: &Schedule<C::Setup, C::Entry>, point: CrashPoint) -> Option<C::Entry> {
        Cluster::crash(self, promise, schedule, point)
    }

    fn lowered(
        &self,
        schedule: &Schedule<C::Setup, C::Entry>,
        number: Lowered,
    ) -> Option<Schedule<C::Setup, C::Entry>> {
        Cluster::lowered(self, schedule, number)
    }

    fn place_of(&self, entry: &C::Entry, trace: &Trace) -> Option<(u64, Lane)> {
        Cluster::place_of(self, entry, trace)
    }

    fn start_ms(&self, entry: &C::Entry) -> Option<u64> {
        Cluster::start_ms(self, entry)
    }

    fn resolved(&self, entry: &C::Entry, trace: &Trace) -> Option<Resolved> {
        Cluster::resolved(self, entry, trace)
    }

    fn implied_faults(&self, entries: &[C::Entry], trace: &Trace) -> Vec<(u64, String)> {
        Cluster::implied_faults(self, entries, trace)
    }

    fn with_faults_over(
        &self,
        schedule: &Schedule<C::Setup, C::Entry>,
        at_ms: u64,
    ) -> Option<Schedule<C::Setup, C::Entry>> {
        Cluster::with_faults_over(self, schedule, at_ms)
    }

    fn digest(&self, schedule: &Schedule<C::Setup, C::Entry>) -> u32 {
        Cluster::digest(self, schedule)
    }

    fn scenarios(&self) -> Vec<Scenario<C::Setup, C::Entry>> {
        Cluster::scenarios(self)
    }

    fn replace_odd_values(&self, entries: Vec<&mut C::Entry>) {
        Cluster::replace_odd_values(self, entries);
    }
}

/// Plays a schedule, with these triggers.
pub fn play<C: Cluster>(
    cluster: &C,
    seed: Seed,
    schedule: &Schedule<C::Setup, C::Entry>,
    triggers: Vec<Trigger>,
    detail: Detail,
) -> Played<C::History> {
    let setup = sim::Setup { quiet: detail == Detail::Verdict, ..cluster.setup(schedule, seed) };
    let mut world = World::new(setup, cluster.host(schedule));
    triggers.into_iter().for_each(|trigger| world.arm(trigger));
    play_in(cluster, schedule, &mut world)
}

/// Plays a schedule in a world that was made for it.
pub(super) fn play_in<C: Cluster>(
    cluster: &C,
    schedule: &Schedule<C::Setup, C::Entry>,
    world: &mut World<C::Protocol>,
) -> Played<C::History> {
    let (history, panics) = panics::watch(|| cluster.script(schedule, world));
    let stopped = world.stopped().zip(history.as_ref()).map(|(stop, history)| {
        let lane = match stop {
            Stop::Flood(node, _) | Stop::Rush(node, _) => Lane::from(node),
            Stop::Endless(_) => Lane::WORLD,
        };
        let violation = cluster.explain_stop(history, violation_of_stop(stop));
        violation.with_remark_at_us(world.now_us(), lane, "the run is stopped here")
    });
    let mut evidence = evidence(world.counts());
    world.disk_losses().iter().for_each(|_| evidence.count(evidence::DISK_LOST));
    // The state of a process that has panicked does not matter, and may not even exist.
    let mut trace = if panics.is_empty() { world.take_trace() } else { world.take_trace_without_states() };
    if let Some(prefix) = cluster.late_copy_prefix() {
        trace.record_late_copies(prefix);
    }
    Played::ended(history, panics.into_iter().next(), stopped, trace, evidence).with_common_rule(cluster.common_rule())
}

fn evidence(counts: Counts) -> Evidence {
    let mut evidence = Evidence::default();
    let named = [
        (evidence::LOST, counts.lost),
        (evidence::DUPLICATED, counts.duplicated),
        (evidence::OVERTAKEN, counts.overtaken),
        (evidence::CUT_OFF, counts.cut_off),
        (evidence::AT_THE_DEAD, counts.at_the_dead),
        (evidence::CRASHED, counts.crashes),
        (evidence::RESTARTED, counts.restarts),
        (evidence::WRITE_LOST, counts.writes_lost),
        (evidence::TORN, counts.torn),
        (evidence::HELD_UP, counts.held_up),
        (evidence::CLOCK, counts.clock_faults),
        (evidence::DELIVERED, counts.delivered),
        (evidence::SYNCED, counts.syncs),
    ];
    for (name, count) in named {
        evidence.count_many(name, count);
    }
    evidence
}

/// The violation of a run that was stopped because it would never end.
pub fn violation_of_stop(stop: Stop) -> Violation {
    match stop {
        Stop::Flood(node, messages) => Violation::of(
            BOUNDED_WORK,
            format!("more than {messages} messages were in flight at once, most of them from {node}"),
            "a bounded number: no node replies to every message with several, or resends before a reply can arrive",
            format!("{messages} messages in flight, and growing"),
        ),
        Stop::Rush(node, events) => Violation::of(
            BOUNDED_WORK,
            format!("time stopped advancing: {events} events happened at one instant, the last of them at {node}"),
            "time advances: a repeating timer needs a delay, and a node must not keep sending itself messages",
            format!("{events} events at one instant"),
        ),
        Stop::Endless(events) => Violation::of(
            BOUNDED_WORK,
            format!("the run was stopped after {events} events, because the nodes were still busy"),
            "only as many messages and timers as the task needs",
            format!("{events} events"),
        ),
    }
}
