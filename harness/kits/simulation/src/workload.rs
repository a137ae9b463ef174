//! The clients of a system. Each has one request, which it makes once, or retries until it is answered.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use harness::processes::{Fact, History, Run, Schedule, Shrinking, Stages, Step, Tally, TimedFact, Workload};
use sim::NodeId;

use crate::system::{Handle, Mode, Own, System};
use crate::value::Request;

/// The check of the conditions that always hold, and of linearizability.
pub(crate) const SAFETY: &str = "safety";

/// The check of the conditions that hold after the last fault.
pub(crate) const LIVENESS: &str = "liveness";

/// After this many attempts a client waits [`SLOW_RETRY_FACTOR`] times as long, but not beyond the end of the faults.
/// Otherwise a long outage would bury the nodes in retries.
const QUICK_ATTEMPTS: u32 = 8;
const SLOW_RETRY_FACTOR: u64 = 50;

/// How many events each link may have in a second before a run counts as endless. A heartbeat every 10 ms and its answer
/// need a third of that.
const MAX_EVENTS_PER_LINK_AND_S: u64 = 1_000;

/// A request in a schedule.
#[derive(Clone, Debug)]
pub struct Ask {
    pub(crate) request: Request,
    /// Whether it is a retry that was long on its way, and arrives even if the request has been answered.
    pub(crate) is_late_copy: bool,
}

impl Ask {
    pub(crate) fn of(request: Request) -> Self {
        Ask { request, is_late_copy: false }
    }
}

impl fmt::Display for Ask {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.is_late_copy {
            write!(out, "gets a late retry of {:?}", self.request.value)
        } else {
            self.request.fmt(out)
        }
    }
}

/// The last attempt of a request.
#[derive(Clone, Copy)]
struct Attempt {
    number: u32,
    at_ms: u64,
    node: NodeId,
}

/// What clients that retry know.
#[derive(Default)]
struct Retries {
    open: BTreeMap<Request, Attempt>,
    answered: BTreeSet<Request>,
    down: BTreeSet<NodeId>,
    system: Handle,
}

impl Tally<Own> for Retries {
    fn see(&mut self, observed: &TimedFact<Own>) {
        let node = observed.node;
        match &observed.fact {
            Fact::Request(request) if !self.answered.contains(request) => {
                let number = self.open.get(request).map_or(1, |last| last.number + 1);
                self.open.insert(request.clone(), Attempt { number, at_ms: observed.at_ms(), node });
            }
            Fact::Output(output) => {
                if let Some(request) = self.open.keys().find(|request| self.system.is_answer(request, output)).cloned()
                {
                    self.open.remove(&request);
                    self.answered.insert(request);
                }
            }
            Fact::Crashed => {
                self.down.insert(node);
            }
            Fact::Shows(_) => {
                self.down.remove(&node);
            }
            _ => {}
        }
    }
}

impl Retries {
    fn of(system: &Handle) -> Self {
        Retries { system: system.clone(), ..Retries::default() }
    }

    /// The next attempt goes to the next node that is up and takes such requests.
    fn next(&self, request: &Request, first: NodeId, system: &System, heal_ms: u64) -> Step<Own> {
        let (Some(retry_ms), Some(kind)) = (system.retry_ms, request.kind) else { return Step::Ask(request.clone()) };
        if self.answered.contains(request) {
            return Step::Skip;
        }
        let last = self.open.get(request);
        let at_ms = last.map_or(0, |last| match last.number {
            ..QUICK_ATTEMPTS => last.at_ms + retry_ms,
            _ => heal_ms.clamp(last.at_ms + retry_ms, last.at_ms + SLOW_RETRY_FACTOR * retry_ms),
        });
        let from = last.map_or(first.index(), |last| last.node.index() + 1);
        let up = system.requests[kind].nodes.iter().filter(|node| !self.down.contains(node));
        let next = up.min_by_key(|node| (node.index() < from, node.index()));
        next.map_or(Step::Wait, |&node| Step::Repeat { at_ms, node, request: request.clone() })
    }
}

impl Workload for Own {
    type Ask = Ask;
    type Extra = Handle;

    harness::workload_defaults!(ASK_DATA);

    const IS_PROJECT: bool = true;
    const DURABLE: &[&str] = &[SAFETY, LIVENESS];
    // A node's `Hash` may leave out a field that a condition reads.
    const RECORDS_EVERY_VIEW: bool = true;
    const SHRINKING: Shrinking = Shrinking::BASIC.fewer_repetitions().shorter_faults();
    // A project has no stages.
    const SHORT_RUNS: Option<Stages> = Some(Stages::new(&[]));

    fn step(ask: &Ask, node: NodeId, history: &History<Own>) -> Step<Own> {
        let system = &history.run.extra;
        if ask.is_late_copy || system.retry_ms.is_none() {
            return Step::Ask(ask.request.clone());
        }
        history
            .tally_from(|| Retries::of(system), |retries| retries.next(&ask.request, node, system, history.run.heal_ms))
    }

    fn configs(schedule: &Schedule<Own>) -> Vec<Handle> {
        vec![schedule.setup.extra.clone(); schedule.setup.nodes]
    }

    fn role(schedule: &Schedule<Own>, node: NodeId) -> &'static str {
        schedule.setup.extra.roles[node.index()]
    }

    fn has_ordered_links(run: &Run<Handle>) -> bool {
        run.extra.has_ordered_links
    }

    fn most_crashes(run: &Run<Handle>, node: NodeId) -> u64 {
        let system = &run.extra;
        let is_steered = system.mode != Mode::Check;
        if is_steered || system.may_restart(node) { u64::MAX } else { 0 }
    }

    fn max_events(run: &Run<Handle>) -> u64 {
        let links = run.nodes.pow(2) as u64;
        let seconds = run.end_ms.max(run.extra.effort.run_length_ms).div_ceil(1_000);
        sim::Limits::default().events + MAX_EVENTS_PER_LINK_AND_S * links * seconds
    }
}
