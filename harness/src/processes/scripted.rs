//! Makes the calls of a [short run](crate::short_run) on the nodes of an exercise, and says whether they fail.

use explore::{Detail, Violation};
use sim::calls::{Call, CallId, Cause, Delays};
use sim::codec::Codec;
use sim::{EventId, NodeId, Seed, Tone, World};

use super::clients::{Clients, Recorder};
use super::play_bounds::PlayBounds;
use super::playground::{Allow, DynPlayground, verdict_of};
use super::schedule::{NEVER_MS, Run};
use super::workload::{History, Schedule, Workload};
use crate::short_run::script::{Breach, Goal, Script, Terms};
use crate::{panics, tell};

/// The most timers that a run may add to its script, because they would be too late otherwise.
const MAX_ADDED_TIMERS: u32 = 500;

/// The nodes of an exercise, with the settings of a schedule.
pub(crate) struct Scripted<'a, X: Workload> {
    pub clients: &'a Clients<X>,
    pub playground: &'a DynPlayground<X>,
    pub schedule: &'a Schedule<X>,
}

/// The calls that a run has made, and the first event of each.
#[derive(Default)]
struct Made {
    calls: Vec<Call>,
    starts: Vec<EventId>,
}

impl<X: Workload> Scripted<'_, X> {
    /// The failure of a script, if it is the one that the script is about. `None` also if the contract rules the run out.
    pub fn run(&self, script: &Script, detail: Detail) -> Option<Breach> {
        let setup = Run { nodes: script.nodes.len(), heal_ms: NEVER_MS, ..self.schedule.setup.clone() };
        let schedule = Schedule::<X> { setup, entries: Vec::new() };
        let nodes = || (0..script.nodes.len()).map(NodeId::new);
        let allowed = |node| (self.playground.allows)(&schedule, node);
        let terms = Terms {
            max_latency_us: schedule.setup.latency_us.1,
            has_free_timers: nodes().all(|node| allowed(node).contains(&Allow::EarlyTimer)),
            weighs_disks: X::WEIGHS_DISKS,
        };
        let may_lose = nodes().all(|node| allowed(node).contains(&Allow::Loss));
        let delays_at = |node| {
            let mut delays = delays(X::PLAY_BOUNDS, allowed(node), terms.max_latency_us);
            delays.max_pause_us = if script.punctual.contains(&node) { Some(0) } else { delays.max_pause_us };
            delays.may_lose = may_lose;
            delays
        };
        let mut world = self.world(script, nodes().map(delays_at).collect(), detail)?;
        let mut made = Made::default();
        let mut recorder = None;
        let (ended, panics) = panics::watch(|| {
            let recorder = recorder.insert(Recorder::begin(&schedule, 0..0, &mut world));
            record(script, &schedule, recorder, &mut world, &mut made)
        });
        let panic = panics.into_iter().next();
        let is_as_wanted = match (&script.goal, &panic) {
            (Goal::Breach(_), None) => ended.flatten().is_some(),
            (Goal::PanicLike(wanted), Some(panic)) => panic.is_at_the_place_of(wanted),
            (Goal::AnyPanic, Some(panic)) => !panic.is_todo(),
            (Goal::Breach(_), Some(_)) | (Goal::PanicLike(_) | Goal::AnyPanic, None) => false,
        };
        let history = finish(recorder.filter(|_| is_as_wanted && world.stopped().is_none())?, &world);
        // An early stage may excuse a broken promise, but never a panic.
        let stage = if panic.is_some() { usize::MAX } else { script.stage };
        if !may_lose && world.has_lost_a_message() || !X::allows_short_run(&history, stage) {
            return None;
        }
        let now_us = world.now_us();
        let mut trace = world.take_trace_without_states();
        let violation = match (&script.goal, &panic) {
            (Goal::Breach(promises), _) => self.first_violation(promises, &history)?,
            (_, panic) => {
                let event = trace.note(now_us, made.calls.last()?.node.into(), Tone::Bad, "your code panics");
                tell::panic_violation(&panic.as_ref()?.describe()).at(event)
            }
        };
        let needed = made.starts.partition_point(|start| Some(*start) <= violation.focus);
        made.calls.truncate(needed);
        made.starts.truncate(needed);
        Some(Breach { calls: made.calls, starts: made.starts, violation, trace, panic, terms })
    }

    fn world(&self, script: &Script, delays: Vec<Delays>, detail: Detail) -> Option<World<X>> {
        // A configuration may hold more than its bytes say, so that of the schedule is preferred.
        let known = X::configs(self.schedule);
        let config =
            |bytes: &[u8]| known.iter().find(|it| it.to_bytes() == bytes).cloned().or_else(|| Codec::from_bytes(bytes));
        let configs = script.nodes.iter().map(|node| config(&node.config)).collect::<Option<_>>()?;
        let mut setup = sim::Setup::of(Seed::new(report::DEFAULT_SEED), script.nodes.len());
        setup.places.iter_mut().zip(&script.nodes).for_each(|(place, node)| place.name.clone_from(&node.name));
        setup.clients = X::CLIENTS.iter().map(ToString::to_string).collect();
        setup.quiet = detail == Detail::Verdict;
        Some(World::scripted(&setup, (self.clients.nodes)(configs), delays))
    }

    /// A violation without an event of its own says that something is missing, as it is in any run that is cut short.
    fn first_violation(&self, promises: &[&str], history: &History<X>) -> Option<Violation> {
        let rules = self.playground.promises.iter().filter(|(name, _)| promises.contains(name));
        let violations = rules.filter_map(|(name, rule)| {
            let violation = panics::unless_rule_panics(|| verdict_of(rule, history))??.err()?;
            (violation.focus.is_some() && violation.remark.is_none()).then(|| violation.of_promise(name))
        });
        violations.min_by_key(|violation| violation.focus)
    }
}

/// How long a contract with these limits and these faults lets the events of a node wait.
fn delays(bounds: PlayBounds, allowed: &[Allow], max_latency_us: u64) -> Delays {
    let is_delayed = allowed.iter().any(|allow| matches!(allow, Allow::Delay | Allow::DelayUpTo { .. }));
    let max_delay_us = Allow::most_delay_us(allowed).min(bounds.max_delay_ms.saturating_mul(1_000));
    let max_pause_us = if allowed.contains(&Allow::Pause) { bounds.max_pause_ms.saturating_mul(1_000) } else { 0 };
    Delays::new(
        if is_delayed { max_delay_us } else { max_latency_us },
        Some(max_pause_us).filter(|_| !allowed.contains(&Allow::EarlyTimer)),
    )
}

/// The requests of a script, in their order.
fn requests<X: Workload>(script: &Script) -> Option<Vec<X::Input>> {
    let bytes =
        script.calls.iter().filter_map(|call| if let Cause::Request(it) = &call.cause { Some(it) } else { None });
    let mut requests: Vec<X::Input> = bytes.map(|bytes| X::Input::from_bytes(bytes)).collect::<Option<_>>()?;
    if script.is_renumbered {
        X::renumber(&mut requests);
    }
    Some(requests)
}

/// Makes each call that is possible, after the timers that have to come before it.
fn record<X: Workload>(
    script: &Script,
    schedule: &Schedule<X>,
    recorder: &mut Recorder<X>,
    world: &mut World<X>,
    made: &mut Made,
) -> Option<()> {
    let mut requests = requests::<X>(script)?.into_iter();
    let last_id = script.calls.iter().map(|call| call.id.0).max()?;
    let mut ids = last_id + 1..=last_id + MAX_ADDED_TIMERS;
    let mut make = |call: &Call, request: Option<X::Input>, world: &mut World<X>| {
        let start = EventId(world.events());
        // It is noted first, because its handler may panic. That of a boot runs at once.
        made.calls.push(call.clone());
        made.starts.push(start);
        let as_made = world.call(call);
        made.calls.pop();
        let Some(as_made) = as_made else {
            made.starts.pop();
            return;
        };
        made.calls.push(as_made);
        if let Some(request) = request {
            recorder.input(call.node, request, start, world);
        }
        recorder.run_until_us(schedule, world.now_us(), false, world);
    };
    for call in &script.calls {
        while let Some(timer) = world.timer_before(call, CallId(*ids.start())) {
            ids.next()?;
            make(&timer, None, world);
        }
        make(call, matches!(call.cause, Cause::Request(_)).then(|| requests.next()).flatten(), world);
        if world.stopped().is_some() {
            return None;
        }
    }
    Some(())
}

fn finish<X: Workload>(recorder: Recorder<X>, world: &World<X>) -> History<X> {
    let mut history = recorder.finish(world);
    // As in a play with a fault that still lasts, no deadline has begun to run.
    (history.run.end_ms, history.run.heal_ms) = (world.now_ms(), world.now_ms() + 1);
    history.is_steered = true;
    history
}
