//! Finds out which timers the nodes set, in one run without faults that is never judged.
//!
//! The simulator does not tell the length of a timer, so this calls the handlers itself. The result only decides how
//! many runs each scenario gets. What a scenario draws never depends on it, so a token survives a change of the nodes.

use std::collections::BTreeMap;

use runtime::panics;
use sim::disk::Image;
use sim::host::{self, ClockReading, Effect, Host, TimerId};
use sim::{NodeId, Seed, WALL_START_US, inspect};

use super::MAX_FAULT_MS;
use crate::system::{Handle, Own};

const LATENCY_US: u64 = 5_000;

/// The probe ends when it has planned this many events for each node, so a flood or a short period costs nothing.
const MAX_EVENTS_PER_NODE: usize = 1_000;

/// What has become of some timers.
#[derive(Clone, Copy, Default)]
pub(crate) struct Timers {
    pub fired: u64,
    /// Those that were cancelled, or set anew.
    pub stopped: u64,
}

/// What the nodes do without faults.
#[derive(Default)]
pub(crate) struct Habits {
    /// The timers that were set, by their lengths in milliseconds.
    pub timers: BTreeMap<u64, Timers>,
    pub handlers_per_s: u64,
    /// Whether no message and no timer is left after the last request.
    pub fall_silent: bool,
}

impl Habits {
    /// If a node panics, these are its habits until then. The runs that follow tell the story of that panic.
    pub fn of(system: &Handle) -> Self {
        let mut habits = Habits::default();
        inspect::redirected(|_| {}, || panics::watch(|| Probe::new(system).run(&mut habits)));
        system.warnings.audit_again();
        habits
    }
}

enum Event {
    Boot,
    Request { kind: usize },
    Message { from: NodeId, message: host::Handle },
    Timer(TimerId),
}

struct Probe<'a> {
    system: &'a Handle,
    host: Box<dyn Host<Own>>,
    /// The events by their time in microseconds, and then in the order in which they were planned.
    queue: BTreeMap<(u64, usize), (NodeId, Event)>,
    planned: usize,
    /// The length of each timer that runs, by its node and its id.
    running_ms: BTreeMap<(NodeId, u32), u64>,
}

impl<'a> Probe<'a> {
    /// The gaps between the requests double, so that some come after an election, however long that takes.
    fn new(system: &'a Handle) -> Self {
        let host = (system.code.nodes)(vec![system.clone(); system.size()]);
        let mut probe = Probe { system, host, queue: BTreeMap::new(), planned: 0, running_ms: BTreeMap::new() };
        system.nodes().for_each(|node| probe.plan(0, node, Event::Boot));
        for at_ms in (0..).map(|doublings| 50 << doublings).take_while(|at_ms| *at_ms < MAX_FAULT_MS) {
            for (kind, requests) in system.requests.iter().enumerate() {
                requests.nodes.iter().for_each(|node| probe.plan(at_ms * 1_000, *node, Event::Request { kind }));
            }
        }
        probe
    }

    fn plan(&mut self, at_us: u64, node: NodeId, event: Event) {
        self.planned += 1;
        self.queue.insert((at_us, self.planned), (node, event));
    }

    fn run(mut self, habits: &mut Habits) {
        let mut handlers = 0;
        while self.planned < MAX_EVENTS_PER_NODE * self.system.size() {
            let Some(((now_us, number), (node, event))) = self.queue.pop_first() else {
                habits.fall_silent = true;
                return;
            };
            if let Event::Timer(timer) = event {
                let Some(length_ms) = self.running_ms.remove(&(node, timer.0)) else { continue };
                habits.timers.entry(length_ms).or_default().fired += 1;
            }
            if now_us > 2 * MAX_FAULT_MS * 1_000 {
                return;
            }
            handlers += 1;
            habits.handlers_per_s = handlers * 1_000_000 / now_us.max(LATENCY_US);
            for effect in self.call(node, event, now_us, number as u64) {
                self.apply(node, &effect, now_us, habits);
            }
        }
    }

    /// Calls the handler of an event, which has this number.
    fn call(&mut self, node: NodeId, event: Event, now_us: u64, number: u64) -> Vec<Effect> {
        let clocks = ClockReading { clock_us: WALL_START_US + now_us, elapsed_us: now_us };
        let mut effects = Vec::new();
        match event {
            Event::Boot => self.host.boot(node, clocks, number, &Image::default(), &mut effects),
            Event::Request { kind } => {
                let request = self.system.request(kind, number, &mut Seed::new(number).stream("probe"));
                let request = self.host.put_input(request);
                self.host.input(node, request, clocks, &mut effects);
            }
            Event::Message { from, message } => self.host.message(node, from, message, clocks, &mut effects),
            Event::Timer(timer) => self.host.timer(node, timer, clocks, &mut effects),
        }
        effects
    }

    fn apply(&mut self, node: NodeId, effect: &Effect, now_us: u64, habits: &mut Habits) {
        match *effect {
            Effect::Send { to, message } => self.plan(now_us + LATENCY_US, to, Event::Message { from: node, message }),
            Effect::SetTimer { timer, after_us } => {
                habits.timers.entry(after_us / 1_000).or_default();
                self.running_ms.insert((node, timer.0), after_us / 1_000);
                self.plan(now_us.saturating_add(after_us), node, Event::Timer(timer));
            }
            Effect::CancelTimer { timer } => {
                if let Some(length_ms) = self.running_ms.remove(&(node, timer.0)) {
                    habits.timers.entry(length_ms).or_default().stopped += 1;
                }
            }
            Effect::Write(_) | Effect::Sync | Effect::Output { .. } => {}
        }
    }
}
