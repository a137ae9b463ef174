//! Runs a [`CallList`] on the nodes of an exercise, and says whether it ends in the failure that the script aims at.
//!
//! A script is a list of [calls](sim::calls): a node boots, gets a message or a request, has a timer fire, or crashes.
//! To find a [short run](tell::short_run), the shrinker takes the script of a failing run, leaves out some calls, and
//! asks whether the rest still fails. [`Scripted::run`] answers that question in four steps:
//!
//! 1. It builds a world in which nothing happens by itself, with the delays that the contract allows.
//! 2. It makes the calls in order. A call that has become impossible, such as the arrival of a message that was never
//!    sent, is skipped. A timer that would otherwise be overdue fires first, even if the script leaves it out.
//! 3. It rejects the run if the contract rules it out, because correct code might fail in such a run too.
//! 4. It looks for the script's [`Goal`], a broken invariant or a panic, and drops the calls that come after it.

use explore::{Detail, Violation};
use runtime::panics::{self, Panic};
use sim::calls::{Call, CallId, Cause, Delays};
use sim::codec::Codec;
use sim::{EventId, NodeId, Seed, Tone, World};
use tell::short_run::other_breach::OtherBreach;
use tell::short_run::script::{Breach, CallList, Goal, Terms};

use super::clients::{Clients, Recorder};
use super::play_bounds::PlayBounds;
use super::playground::{Allow, DynPlayground, verdict_of};
use super::schedule::{NEVER_MS, Run};
use super::workload::{History, Schedule, Workload};

/// The most timers that a run may fire in addition to those in its script.
const MAX_ADDED_TIMERS: u32 = 500;

/// Runs scripts on the nodes of an exercise.
pub struct Scripted<'a, X: Workload> {
    /// Creates the nodes.
    pub clients: &'a Clients<X>,
    /// Has the invariants, and says which faults the contract allows.
    pub playground: &'a DynPlayground<X>,
    /// The schedule of the original run. Only its settings and its nodes' configurations are used.
    pub schedule: &'a Schedule<X>,
}

impl<X: Workload> Scripted<'_, X> {
    /// The failure in which the script ends. `None` if the run misses its goal, or if the contract rules it out.
    pub fn run(&self, script: &CallList, detail: Detail) -> Option<Breach> {
        let schedule = self.empty_schedule(script.nodes.len());
        let limits = self.limits(script, &schedule);
        let mut world = self.build_world(script, limits.delays, detail)?;

        let Execution { history, mut log, panic } = execute(script, &schedule, &mut world)?;

        let has_forbidden_loss = !limits.may_lose_messages && world.has_lost_a_message();
        // An early stage may excuse a broken promise, but never a panic.
        let stage = if panic.is_some() { usize::MAX } else { script.stage };
        if has_forbidden_loss || !X::allows_short_run(&history, stage) {
            return None;
        }

        let end_us = world.now_us();
        let mut trace = world.take_trace_without_states();
        let violation = match &script.goal {
            Goal::Breach(promises) => self.first_violation(promises, &history)?,
            Goal::PanicLike(_) | Goal::AnyPanic => {
                let event = trace.note(end_us, log.calls.last()?.node.into(), Tone::Bad, "your code panics");
                tell::panic_violation(panic.as_ref()?).at(event)
            }
        };
        log.drop_calls_after(violation.focus);
        let is_told = detail == Detail::Story && panic.is_none();
        let other = is_told
            .then(|| OtherBreach::first(self.violations(&history, |_| true), &violation, X::SHORT_RUNS))
            .flatten();
        Some(Breach { calls: log.calls, starts: log.first_events, violation, trace, panic, terms: limits.terms, other })
    }

    /// A schedule for this many nodes with the original settings, but without requests or faults.
    fn empty_schedule(&self, nodes: usize) -> Schedule<X> {
        let setup = Run { nodes, heal_ms: NEVER_MS, ..self.schedule.setup.clone() };
        Schedule::<X> { setup, entries: Vec::new() }
    }

    fn limits(&self, script: &CallList, schedule: &Schedule<X>) -> Limits {
        let nodes = || (0..script.nodes.len()).map(NodeId::new);
        let allowed_at = |node| (self.playground.allows)(schedule, node);
        let is_allowed_everywhere = |fault: Allow| nodes().all(|node| allowed_at(node).contains(&fault));
        let terms = Terms {
            max_latency_us: schedule.setup.latency_us.1,
            has_free_timers: is_allowed_everywhere(Allow::EarlyTimer),
            weighs_disks: X::WEIGHS_DISKS,
        };
        let may_lose_messages = is_allowed_everywhere(Allow::Loss);
        let delays_at = |node| {
            let mut delays = allowed_delays(X::PLAY_BOUNDS, allowed_at(node), terms.max_latency_us);
            delays.may_lose = may_lose_messages;
            if script.punctual.contains(&node) {
                delays.max_pause_us = Some(0);
            }
            delays
        };
        Limits { delays: nodes().map(delays_at).collect(), may_lose_messages, terms }
    }

    /// A world with the script's nodes, none of which has booted. `None` if a configuration can't be decoded.
    fn build_world(&self, script: &CallList, delays: Vec<Delays>, detail: Detail) -> Option<World<X>> {
        let configs = self.configs(script)?;
        let mut setup = sim::Setup::of(Seed::new(report::DEFAULT_SEED), script.nodes.len());
        for (place, node) in setup.places.iter_mut().zip(&script.nodes) {
            place.name.clone_from(&node.name);
        }
        setup.clients = X::CLIENTS.iter().map(ToString::to_string).collect();
        setup.quiet = detail == Detail::Verdict;
        Some(World::scripted(&setup, (self.clients.nodes)(configs), delays))
    }

    /// The configuration of each node. Encoding one may lose a part of it, so the schedule's own is used if it has the
    /// same bytes.
    fn configs(&self, script: &CallList) -> Option<Vec<X::Config>> {
        let originals = X::configs(self.schedule);
        let decode = |bytes: &[u8]| {
            let original = originals.iter().find(|config| config.to_bytes() == bytes);
            original.cloned().or_else(|| Codec::from_bytes(bytes))
        };
        script.nodes.iter().map(|node| decode(&node.config)).collect()
    }

    /// The earliest violation of one of these promises.
    ///
    /// Only a violation that points at an event of its own counts. Any other says that something has not happened,
    /// which is to be expected in a run that is cut short.
    fn first_violation(&self, promises: &[&str], history: &History<X>) -> Option<Violation> {
        let violations = self.violations(history, |name| promises.contains(&name));
        let with_own_events =
            violations.filter(|(_, violation)| violation.focus.is_some() && violation.remark.is_none());
        with_own_events.map(|(name, violation)| violation.of_promise(name)).min_by_key(|violation| violation.focus)
    }

    /// The violations of the invariants that are wanted, each with the name of its rule.
    fn violations(
        &self,
        history: &History<X>,
        is_wanted: impl Fn(&str) -> bool,
    ) -> impl Iterator<Item = (&'static str, Violation)> {
        let rules = self.playground.promises.iter().filter(move |(name, _)| is_wanted(name));
        rules.filter_map(|(name, rule)| {
            Some((*name, panics::unless_rule_panics(|| verdict_of(rule, history)).flatten()?.err()?))
        })
    }
}

/// What the contract allows in the run of one script.
struct Limits {
    /// For each node, how late its messages and timers may be.
    delays: Vec<Delays>,
    may_lose_messages: bool,
    /// What the story needs to know of the contract.
    terms: Terms,
}

/// How late a node's messages and timers may be, if the contract allows these faults within these bounds.
fn allowed_delays(bounds: PlayBounds, allowed: &[Allow], max_latency_us: u64) -> Delays {
    let may_delay = allowed.iter().any(|allow| matches!(allow, Allow::Delay | Allow::DelayUpTo { .. }));
    let max_delay_us = Allow::most_delay_us(allowed).min(bounds.max_delay_ms.saturating_mul(1_000));
    let max_message_us = if may_delay { max_delay_us } else { max_latency_us };
    let max_pause_us = if allowed.contains(&Allow::EarlyTimer) {
        None
    } else if allowed.contains(&Allow::Pause) {
        Some(bounds.max_pause_ms.saturating_mul(1_000))
    } else {
        Some(0)
    };
    Delays::new(max_message_us, max_pause_us)
}

/// What has happened in the run of a script.
struct Execution<X: Workload> {
    history: History<X>,
    log: CallLog,
    /// The first panic, if there was one.
    panic: Option<Panic>,
}

/// Makes the script's calls, and catches panics. `None` if the run was stopped, or if it has ended in the wrong way for
/// its goal: with another panic than the one that is wanted, or without that one.
fn execute<X: Workload>(script: &CallList, schedule: &Schedule<X>, world: &mut World<X>) -> Option<Execution<X>> {
    // These two are outside the closure, so that they survive a panic.
    let mut log = CallLog::default();
    let mut recorder = None;
    let (result, panics) = panics::watch(|| {
        let recorder = recorder.insert(Recorder::begin(schedule, 0..0, world));
        Runner { schedule, world, recorder, log: &mut log }.make_all_calls(script)
    });
    let has_reached_the_end = result.flatten().is_some();
    let panic = panics.into_iter().next();
    let ending_fits_goal = match (&script.goal, &panic) {
        (Goal::Breach(_), None) => has_reached_the_end,
        (Goal::PanicLike(wanted), Some(panic)) => panic.place == wanted.place,
        (Goal::AnyPanic, Some(panic)) => !panic.is_todo(),
        (Goal::Breach(_), Some(_)) | (Goal::PanicLike(_) | Goal::AnyPanic, None) => false,
    };
    if !ending_fits_goal || world.stopped().is_some() {
        return None;
    }
    Some(Execution { history: finish_history(recorder?, world), log, panic })
}

/// The history of a run that ends here. Its faults count as still lasting, so that no deadline has begun to run.
fn finish_history<X: Workload>(recorder: Recorder<X>, world: &World<X>) -> History<X> {
    let mut history = recorder.finish(world);
    history.run.end_ms = world.now_ms();
    history.run.heal_ms = world.now_ms() + 1;
    history.is_steered = true;
    history
}

/// Makes calls in a world, and records them and their effects.
struct Runner<'a, X: Workload> {
    schedule: &'a Schedule<X>,
    world: &'a mut World<X>,
    recorder: &'a mut Recorder<X>,
    log: &'a mut CallLog,
}

impl<X: Workload> Runner<'_, X> {
    /// Makes each call, after the timers that have to fire before it. `None` if the script is empty, has a request that
    /// can't be decoded, or needs too many added timers, or if the simulator stops the run.
    fn make_all_calls(&mut self, script: &CallList) -> Option<()> {
        let mut requests = decode_requests::<X>(script)?.into_iter();
        let last_id = script.calls.iter().map(|call| call.id.0).max()?;
        let mut unused_ids = last_id + 1..=last_id + MAX_ADDED_TIMERS;
        for call in &script.calls {
            while let Some(timer) = self.world.timer_before(call, CallId(*unused_ids.start())) {
                unused_ids.next()?;
                self.make_call(&timer, None);
            }
            let request = if matches!(call.cause, Cause::Request(_)) { requests.next() } else { None };
            self.make_call(call, request);
            if self.world.stopped().is_some() {
                return None;
            }
        }
        Some(())
    }

    /// Makes one call and runs its handlers, or skips it if it is impossible. `request` is the input that it delivers.
    fn make_call(&mut self, call: &Call, request: Option<X::Input>) {
        let first_event = EventId(self.world.events());
        // A boot runs the node's code inside `World::call`. If that panics, the call must be in the log already.
        self.log.push(call.clone(), first_event);
        let result = self.world.call(call);
        self.log.pop();
        // The actual call may differ from the script's, for example in its time.
        let Some(actual_call) = result else { return };
        self.log.push(actual_call, first_event);
        if let Some(request) = request {
            self.recorder.input(call.node, request, first_event, self.world);
        }
        self.recorder.run_until_us(self.schedule, self.world.now_us(), false, self.world);
    }
}

/// The requests of a script, in order. `None` if one can't be decoded.
fn decode_requests<X: Workload>(script: &CallList) -> Option<Vec<X::Input>> {
    let mut requests = Vec::new();
    for call in &script.calls {
        if let Cause::Request(bytes) = &call.cause {
            requests.push(X::Input::from_bytes(bytes)?);
        }
    }
    if script.is_renumbered {
        X::renumber(&mut requests);
    }
    Some(requests)
}

/// The calls that a run has made so far.
#[derive(Default)]
struct CallLog {
    calls: Vec<Call>,
    /// For each call, its first event in the trace.
    first_events: Vec<EventId>,
}

impl CallLog {
    fn push(&mut self, call: Call, first_event: EventId) {
        self.calls.push(call);
        self.first_events.push(first_event);
    }

    fn pop(&mut self) {
        self.calls.pop();
        self.first_events.pop();
    }

    /// Drops the calls that begin after this event, or all of them if there is none.
    fn drop_calls_after(&mut self, event: Option<EventId>) {
        let kept = self.first_events.partition_point(|first_event| Some(*first_event) <= event);
        self.calls.truncate(kept);
        self.first_events.truncate(kept);
    }
}
