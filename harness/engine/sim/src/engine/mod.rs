//! The event loop: takes the next event and runs it.
//!
//! It knows processes only through the [`host`](crate::host), so it is compiled once for all protocols. All future
//! events are in one queue, ordered by time and, within an instant, by insertion order.
//!
//! The *driver* is the code that owns the [`World`](crate::World). It injects faults and requests, and is notified of
//! *happenings*, such as an output or a crash. A run *heals* when all its faults end permanently.
//!
//! A trigger is *armed* until a message of the kind that it waits for is sent. Then it *fires*, and becomes one or more
//! ordinary faults, such as a partition of the sender.
//!
//! The term *quiet* is defined in `sim/src/lib.rs`.

mod faults;
mod limits;
mod moves;
mod old_messages;
mod ordered;
mod script;
mod stale;
mod steps;
mod transitions;
mod trigger_faults;
mod trigger_state;
mod triggers;
mod waiting;

use std::collections::VecDeque;

use crate::choice::Seed;
use crate::clock::Clock;
use crate::crash_point::CrashPoints;
use crate::disk::Disk;
use crate::fault::{Fault, When};
use crate::fault_log::Source;
use crate::host::{Effect, Handle, RawHost, TimerId};
use crate::invariant::assert_invariant;
use crate::network::Network;
use crate::node_id::NodeId;
use crate::past::{Actions, Past};
use crate::queue::Queue;
use crate::trace::{EventId, Lane, Life, MessageId, Trace};
use crate::wait::Waits;

pub use limits::{Counts, Limits, Stop};
pub use moves::describe_act;

/// A kind of happening, with handles in place of typed values. [`What`](crate::What) describes the variants.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum RawHappeningKind {
    Booted,
    Stepped,
    Output(Handle),
    Crashed,
    Refused(Handle),
    Intercepted { from: NodeId, message: Handle },
    Woken(u64),
}

/// A [`RawHappeningKind`], its node, and the event of the trace that shows it.
#[derive(Clone, Copy, Debug)]
pub(crate) struct RawHappening {
    pub at_us: u64,
    pub node: NodeId,
    pub event: EventId,
    pub raw: RawHappeningKind,
}

/// A message in flight, as it will arrive.
#[derive(Clone, Copy, Debug)]
struct Arrival {
    from: NodeId,
    to: NodeId,
    /// Its number on that link, from 1.
    nth: u32,
    message: Handle,
    id: MessageId,
    is_duplicate: bool,
}

/// An entry of the queue. A `fault` is an index into [`Engine::faults`].
#[derive(Clone, Copy, Debug)]
enum Event {
    /// Boots the node only if its boot count is still this number.
    Boot {
        node: NodeId,
        boots: u32,
    },
    Deliver(Arrival),
    Timer {
        node: NodeId,
        boot: u32,
        timer: TimerId,
    },
    Input {
        node: NodeId,
        input: Handle,
        client: Option<u16>,
    },
    FaultTransition {
        fault: u32,
        begins: bool,
    },
    Crash {
        fault: u32,
    },
    /// A fault that repeats has this many periods behind it, and the next ones are scheduled.
    MorePeriods {
        fault: u32,
        periods: u64,
    },
    Resume {
        node: NodeId,
    },
    /// The node handles the first of the events that wait for it.
    Turn {
        node: NodeId,
    },
    Wake {
        number: u64,
    },
    Heal,
}

/// The engine's side of a node. The state of its process is in the host.
struct Node {
    state: Life,
    /// Whether this is a scripted node. Messages to it are handed to the world's driver.
    scripted: bool,
    /// How often the node was booted.
    boots: u32,
    is_permanently_down: bool,
    /// Whether a player has paused the node. Then only the player can resume it.
    is_paused_by_player: bool,
    disk: Disk,
    clock: Clock,
    /// Which of the timers set since the boot still run.
    timers: Vec<bool>,
    /// The events that are due, and wait because the node is paused or busy. The oldest is first.
    waiting: VecDeque<Event>,
    /// The faults that pause the node, slow it down or stop its wall clock right now.
    active_faults: Vec<u32>,
    /// The crash for which the node is down, if a restart is scheduled.
    downtime: Option<faults::Downtime>,
    /// How long each handler takes while a fault slows the node down.
    slow_us: u64,
    busy_until_us: u64,
    /// The numbers of its sends, syncs and outputs, across all restarts. A crash may wait for one of them.
    sends: u32,
    syncs: u32,
    outputs: u32,
    /// The writes of the current handler so far, plus the writes that earlier handlers left unsynced.
    written: usize,
    /// How many handlers have left a write that was not synced.
    unsynced: u32,
    in_flight: usize,
    /// Faults that crash the node in the middle of a handler, or after a handler has left unsynced writes.
    crash_conditions: Vec<(When, u32)>,
}

impl Node {
    /// Whether the event is a timer that was cancelled, or that a crash has stopped.
    fn is_stopped_timer(&self, event: &Event) -> bool {
        match event {
            Event::Timer { boot, timer, .. } => {
                self.state == Life::Down || self.boots != *boot || !self.timers[timer.0 as usize]
            }
            _ => false,
        }
    }
}

/// The world without the types of a protocol.
pub(crate) struct Engine {
    pub now_us: u64,
    pub trace: Trace,
    pub counts: Counts,
    /// The syncs that had something to write.
    pub writing_syncs: u64,
    /// The events of the crashes that have lost a whole disk.
    pub disk_losses: Vec<EventId>,
    pub stopped: Option<Stop>,
    /// The requests that nodes have handled, with their events, until the world takes them. A quiet run has none.
    pub handled_inputs: Vec<(Handle, EventId)>,
    /// Only a run that records its waits has them.
    pub waits: Option<Box<Waits>>,
    seed: Seed,
    queue: Queue<Event>,
    nodes: Vec<Node>,
    network: Network,
    faults: Vec<Fault>,
    /// The happenings that the driver has not taken yet.
    happened: VecDeque<RawHappening>,
    /// Empty between two handlers; its allocation is reused.
    effects: Vec<Effect>,
    limits: Limits,
    /// How many messages the contract allows.
    message_budget: u64,
    in_flight: usize,
    events: u64,
    events_this_instant: u64,
    healed: bool,
    /// The fault that crashes the node whose handler has just ended. The driver looks at the node first, but no other
    /// event comes between.
    due_crash: Option<u32>,
    crash_points: CrashPoints,
    player: moves::Player,
    /// Most runs have none.
    triggers: Option<Box<trigger_state::Triggers>>,
    /// In a run that is a list of calls, it holds the messages and timers in place of the queue.
    script: Option<Box<script::ScriptedCalls>>,
    /// Only a run with ordered links has it.
    order: Option<Box<ordered::Order>>,
}

impl Engine {
    pub fn new(seed: Seed, trace: Trace, scripted: &[bool], latency_us: (u64, u64), limits: Limits) -> Self {
        crate::heartbeat::begin_run();
        let node = |scripted: &bool| Node {
            state: Life::Down,
            scripted: *scripted,
            boots: 0,
            is_permanently_down: false,
            is_paused_by_player: false,
            disk: Disk::default(),
            clock: Clock::new(),
            timers: Vec::new(),
            waiting: VecDeque::new(),
            active_faults: Vec::new(),
            downtime: None,
            slow_us: 0,
            busy_until_us: 0,
            sends: 0,
            syncs: 0,
            outputs: 0,
            written: 0,
            unsynced: 0,
            in_flight: 0,
            crash_conditions: Vec::new(),
        };
        Engine {
            now_us: 0,
            trace,
            counts: Counts::default(),
            writing_syncs: 0,
            disk_losses: Vec::new(),
            stopped: None,
            handled_inputs: Vec::new(),
            waits: None,
            seed,
            queue: Queue::new(),
            nodes: scripted.iter().map(node).collect(),
            network: Network::new(seed, scripted.len(), latency_us),
            faults: Vec::new(),
            happened: VecDeque::new(),
            effects: Vec::new(),
            limits,
            message_budget: 0,
            in_flight: 0,
            events: 0,
            events_this_instant: 0,
            healed: false,
            due_crash: None,
            crash_points: CrashPoints::new(scripted.len()),
            player: moves::Player::default(),
            triggers: None,
            script: None,
            order: None,
        }
    }

    fn push(&mut self, at_us: u64, event: Event) {
        self.queue.push(at_us.max(self.now_us), event);
    }

    pub fn boot_at(&mut self, at_us: u64, node: NodeId) {
        if at_us > 0 {
            self.trace.life(0, lane(node), Life::Down, "not started yet");
        }
        self.push(at_us, Event::Boot { node, boots: 0 });
    }

    pub fn input_at(&mut self, at_us: u64, node: NodeId, input: Handle, client: Option<u16>) {
        self.push(at_us, Event::Input { node, input, client });
    }

    pub fn wake_at(&mut self, at_us: u64, number: u64) {
        self.push(at_us, Event::Wake { number });
    }

    pub fn heal_at(&mut self, at_us: u64) {
        self.push(at_us, Event::Heal);
    }

    /// Makes a link slower than the others by this much, for the whole run.
    pub fn add_latency(&mut self, from: NodeId, to: NodeId, by_us: u64) {
        self.network.add_latency(from, to, by_us);
    }

    /// Adds a fault to those of the run, and returns its index.
    fn add_fault(&mut self, fault: &Fault, source: Source) -> u32 {
        if !self.trace.is_quiet() {
            self.trace.faults.record_injection(fault, source);
        }
        self.faults.push(fault.clone());
        self.faults.len() as u32 - 1
    }

    pub fn inject(&mut self, fault: Fault, source: Source) {
        if self.order.is_some() && fault.duplicates_or_reorders() {
            return;
        }
        let index = self.add_fault(&fault, source);
        match &fault {
            Fault::Lose { .. } | Fault::Duplicate { .. } | Fault::Delay { .. } => {
                self.network.add_message_fault(&fault)
            }
            Fault::Crash { when: When::At(_) | When::Every(..), .. } => self.schedule_transitions(index, 0),
            Fault::Crash { node, when, .. } => self.nodes[node.index()].crash_conditions.push((*when, index)),
            Fault::Offset { by_ms: 0, .. } => {}
            Fault::Offset { node, by_ms } => {
                self.nodes[node.index()].clock.shift(*by_ms);
                self.note_wrong_clock(index, *node);
            }
            Fault::Drift { node, ppm } => {
                self.nodes[node.index()].clock.drift(*ppm);
                self.note_wrong_clock(index, *node);
            }
            _ => self.schedule_transitions(index, 0),
        }
    }

    pub fn past(&self) -> Past {
        let actions =
            |&Node { sends, syncs, outputs, unsynced, .. }: &Node| Actions { sends, syncs, outputs, unsynced };
        let actions = self.nodes.iter().map(actions).collect();
        Past { now_us: self.now_us, actions, arrivals_us: self.trace.first_arrivals_us() }
    }

    pub fn is_up(&self, node: NodeId) -> bool {
        self.nodes[node.index()].state != Life::Down
    }

    pub fn clock_us(&self, node: NodeId) -> u64 {
        self.nodes[node.index()].clock.moment(self.now_us).clock_us
    }

    pub fn elapsed_us(&self, node: NodeId) -> u64 {
        self.nodes[node.index()].clock.moment(self.now_us).elapsed_us
    }

    pub fn disk(&self, node: NodeId) -> &Disk {
        &self.nodes[node.index()].disk
    }

    /// Runs events until one concerns the code that drives the world, or until `until_us` has passed.
    pub fn next(&mut self, host: &mut dyn RawHost, until_us: u64) -> Option<RawHappening> {
        loop {
            if let Some(happening) = self.happened.pop_front() {
                return Some(happening);
            }
            if let Some(fault) = self.due_crash.take() {
                self.crash(host, fault);
                continue;
            }
            let next_us = self.queue.next_us();
            if self.stopped.is_some() || next_us.is_none_or(|next_us| next_us > until_us) {
                if self.stopped.is_none() {
                    self.now_us = self.now_us.max(until_us);
                }
                return None;
            }
            let (at_us, event) = self.queue.pop().expect("it was just seen");
            // In a run of calls, the driver moves the clock, whatever is queued.
            assert_invariant(at_us >= self.now_us || self.script.is_some(), "time never goes back");
            if at_us != self.now_us {
                self.events_this_instant = 0;
            }
            self.now_us = at_us;
            self.handle(host, event);
        }
    }

    /// How many messages were sent on this link so far.
    pub fn sent(&self, from: NodeId, to: NodeId) -> u32 {
        self.network.sent(from, to)
    }

    pub fn measure_message_sizes(&mut self) {
        self.network.measures_all_sizes = true;
    }

    pub fn sent_bytes(&self, from: NodeId, to: NodeId) -> u64 {
        self.network.sent_bytes(from, to)
    }

    /// Adds the final states to the fingerprint.
    pub fn add_states_to_fingerprint(&mut self, host: &dyn RawHost) {
        for node in 0..self.nodes.len() {
            self.trace.add_to_fingerprint(host.fingerprint(NodeId::new(node)));
        }
        self.trace.crash_points = std::mem::take(&mut self.crash_points.candidates);
    }

    fn handle(&mut self, host: &mut dyn RawHost, event: Event) {
        match event {
            Event::Boot { node, .. } if self.stays_down(node) => {}
            Event::Boot { node, boots } => self.boot(host, node, boots),
            Event::Deliver(Arrival { to: node, .. }) | Event::Timer { node, .. } | Event::Input { node, .. } => {
                self.step_or_wait(host, node, event);
            }
            Event::FaultTransition { fault, begins } => self.set_fault_active(fault, begins),
            Event::Crash { fault } => self.crash(host, fault),
            Event::MorePeriods { fault, periods } => self.schedule_transitions(fault, periods),
            Event::Resume { node } => self.resume(node),
            Event::Turn { node } => self.take_turn(host, node),
            Event::Wake { number } => {
                let event = EventId(self.trace.len());
                self.notify_driver(NodeId::new(0), event, RawHappeningKind::Woken(number));
            }
            Event::Heal => self.heal(),
        }
    }

    fn notify_driver(&mut self, node: NodeId, event: EventId, raw: RawHappeningKind) {
        self.happened.push_back(RawHappening { at_us: self.now_us, node, event, raw });
    }

    fn text_unless_quiet(&self, text: impl FnOnce() -> String) -> String {
        if self.trace.is_quiet() { String::new() } else { text() }
    }

    fn client_lane(&self, client: u16) -> Lane {
        Lane(self.nodes.len() as u16 + client)
    }
}

fn lane(node: NodeId) -> Lane {
    Lane::from(node)
}
