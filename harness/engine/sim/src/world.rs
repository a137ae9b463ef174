//! A world of processes: nodes, what connects them, and everything that goes wrong.
//!
//! A world is driven from outside. Its owner injects faults and requests, and then asks what happens
//! [next](World::next), one happening at a time. After each one it can look at the nodes as they are at that instant.
//! There are no callbacks, so the script of an exercise reads from top to bottom, like the clients it plays.
//!
//! That owner is called the *driver*.

use std::any::Any;
use std::collections::BTreeMap;

use report::play::{Act, DownLinks};

use crate::calls::{Call, CallId, Delays};
use crate::choice::Seed;
use crate::disk::{Image, Keep};
use crate::engine::{Counts, Engine, Limits, RawHappeningKind, Stop};
use crate::fault::{Fault, duration_us};
use crate::fault_log::{AimedRequest, Source};
use crate::host::{Host, Protocol, TimerId};
use crate::node_id::NodeId;
use crate::past::Past;
use crate::trace::{EventId, Lane, Tone, Trace};
use crate::trigger::Trigger;
use crate::wait::{Wait, Waits};

/// A node of a world, before the run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NodeSetup {
    /// The name of the node's lane. It begins with what [`NodeId`] displays, so that diagrams and faults match.
    pub name: String,
    /// When the node boots for the first time, in milliseconds.
    pub joins_ms: u64,
    /// Whether this is a scripted node, played by the world's driver. Then no process runs there, and messages to it
    /// are handed to the driver.
    pub scripted: bool,
}

/// The configuration of a run.
#[derive(Clone, Debug)]
pub struct Setup {
    /// Everything random comes from here.
    pub choice: Seed,
    /// The nodes.
    pub places: Vec<NodeSetup>,
    /// Names of the clients, each with a lane to the right of the nodes.
    pub clients: Vec<String>,
    /// The minimum and maximum latency of a message while there are no faults, in microseconds.
    pub latency_us: (u64, u64),
    /// Links with extra latency, for nodes that are far apart: sender, receiver, and the extra time that every message
    /// takes, in microseconds.
    pub longer_us: Vec<(NodeId, NodeId, u64)>,
    /// Whether the run will not be reported. Then its events are not described.
    pub quiet: bool,
    /// How much may happen in the run.
    pub limits: Limits,
}

impl Setup {
    /// A setup with this many nodes, all present from the start, on a network of 1 to 10 ms, without clients.
    pub fn of(choice: Seed, nodes: usize) -> Self {
        let place = |node| NodeSetup { name: NodeId::new(node).to_string(), joins_ms: 0, scripted: false };
        Setup {
            choice,
            places: (0..nodes).map(place).collect(),
            clients: Vec::new(),
            latency_us: (1_000, 10_000),
            longer_us: Vec::new(),
            quiet: false,
            limits: Limits::default(),
        }
    }
}

/// Something that happened.
pub struct Happening<X: Protocol> {
    /// When it happened, in microseconds since the run began.
    pub at_us: u64,
    /// The node at which it happened.
    pub node: NodeId,
    /// The event of the trace that shows it.
    pub event: EventId,
    /// The kind of happening, with its data.
    pub what: What<X>,
}

impl<X: Protocol> Happening<X> {
    /// When it happened, in milliseconds.
    pub fn at_ms(&self) -> u64 {
        self.at_us / 1000
    }
}

/// The kinds of [`Happening`].
pub enum What<X: Protocol> {
    /// The node has booted, and its boot handler has finished.
    Booted,
    /// A handler of the node has finished: for a message, a timer or a request. Its outputs have been reported before.
    Stepped,
    /// The node has sent an output to its clients.
    Output(X::Output),
    /// The node has crashed.
    Crashed,
    /// A request was not delivered, because the node is down. It holds the request's number: the first one that was
    /// [given to the world](World::input_at_ms) has 0.
    Refused(usize),
    /// A message has reached a scripted node.
    Intercepted {
        /// The sender.
        from: NodeId,
        /// The message itself.
        message: X::Wire,
    },
    /// A time that was asked for by [`World::wake_at_ms`] has come.
    Woken(u64),
}

/// A world of one protocol's processes.
pub struct World<X: Protocol> {
    pub(crate) engine: Engine,
    host: Box<dyn Host<X>>,
    pub(crate) nodes: usize,
    /// How many requests the world was given.
    requests: usize,
    /// The number of the request that each handle stands for, or stood for last.
    numbers: BTreeMap<u32, usize>,
    /// The number and the event of each request that a node has handled.
    request_events: Vec<(usize, EventId)>,
}

impl<X: Protocol> World<X> {
    /// A world at the beginning of a run.
    pub fn new(setup: Setup, host: Box<dyn Host<X>>) -> Self {
        let mut world = World::without_boots(&setup, host);
        for (node, place) in setup.places.iter().enumerate() {
            world.engine.boot_at(place.joins_ms * 1000, NodeId::new(node));
        }
        world
    }

    /// A world in which nothing happens but the [calls](World::call) that are made, not even a first boot. `delays` has
    /// an item for each node.
    pub fn scripted(setup: &Setup, host: Box<dyn Host<X>>, delays: Vec<Delays>) -> Self {
        let mut world = World::without_boots(setup, host);
        world.engine.follow_calls(delays);
        world
    }

    /// Makes a call in a [scripted](World::scripted) world, and returns it as it was made; `None` if it is impossible
    /// now. It is over when there is no [next](World::next_by_us) happening at this instant. For a request this only
    /// moves the clock, and the caller [makes](World::input_at_ms) it.
    pub fn call(&mut self, call: &Call) -> Option<Call> {
        self.engine.call(&mut *self.host, call)
    }

    /// The call of a timer that has to be made before this one, under the name `id`. The timers of a node fire in their
    /// order, and none is later than its [`Delays`] allow.
    pub fn timer_before(&self, call: &Call, id: CallId) -> Option<Call> {
        self.engine.timer_before(&*self.host, call, id)
    }

    /// Whether a message of a [scripted](World::scripted) world can't arrive any more within its [`Delays`].
    pub fn has_lost_a_message(&self) -> bool {
        self.engine.has_lost_a_message()
    }

    fn without_boots(setup: &Setup, mut host: Box<dyn Host<X>>) -> Self {
        host.expect_words(!setup.quiet);
        let names = setup.places.iter().map(|place| &place.name).chain(&setup.clients);
        let trace = Trace::new(names.cloned());
        let trace = if setup.quiet { trace.quietly() } else { trace }.of_nodes(setup.places.len());
        let scripted: Vec<bool> = setup.places.iter().map(|place| place.scripted).collect();
        let mut engine = Engine::new(setup.choice, trace, &scripted, setup.latency_us, setup.limits);
        for (from, to, by_us) in &setup.longer_us {
            engine.add_latency(*from, *to, *by_us);
        }
        World {
            engine,
            host,
            nodes: setup.places.len(),
            requests: 0,
            numbers: BTreeMap::new(),
            request_events: Vec::new(),
        }
    }

    /// All nodes, including those that have not started yet or are gone.
    pub fn nodes(&self) -> impl Iterator<Item = NodeId> + use<X> {
        (0..self.nodes).map(NodeId::new)
    }

    /// Now, in microseconds since the run began.
    pub fn now_us(&self) -> u64 {
        self.engine.now_us
    }

    /// Now, in milliseconds since the run began.
    pub fn now_ms(&self) -> u64 {
        self.engine.now_us / 1000
    }

    /// Makes the messages of each link arrive in the order in which they were sent, and never twice. Call it before any
    /// fault is injected and any message is sent.
    ///
    /// A message that is delayed or held holds back those behind it. Messages are lost as before, and the later ones of their
    /// link still arrive. A fault that [duplicates or reorders](Fault::duplicates_or_reorders) is ignored, and a trigger
    /// that would deliver a copy never fires. An [act](World::act) that would break the order has no effect.
    pub fn order_links(&mut self) {
        self.engine.order_links();
    }

    /// Injects a fault into the run. The fault must not lie in the past.
    pub fn inject(&mut self, fault: Fault) {
        self.inject_from(Source::Other, fault);
    }

    /// As [`inject`](World::inject), and records where the fault comes from. The report of a failure can then say what
    /// each entry of the schedule has really done.
    pub fn inject_from(&mut self, source: Source, fault: Fault) {
        self.engine.inject(fault, source);
    }

    /// Records that this node was chosen for a request now, so that the report of a failure can name it.
    pub fn record_aimed_request(&mut self, source: Source, node: NodeId) {
        let request = AimedRequest { source, at_us: self.engine.now_us, node };
        self.engine.trace.faults.aimed_requests.push(request);
    }

    /// What has happened so far, to tell whether a fault lies in the past. A quiet world does not know which messages
    /// have arrived.
    pub fn past(&self) -> Past {
        self.engine.past()
    }

    /// Adds a fault that waits for a message. Arm a trigger with stale messages before the run begins: old messages
    /// are kept only while some trigger is left.
    pub fn arm(&mut self, trigger: Trigger) {
        self.engine.arm(trigger);
    }

    /// The faults that [triggers](crate::trigger) have become since the last call.
    pub fn take_triggered(&mut self) -> Vec<Fault> {
        self.engine.take_triggered()
    }

    /// Begins to record for how long the nodes [wait](crate::wait).
    pub fn record_waits(&mut self) {
        self.engine.waits = Some(Box::new(Waits::new(self.nodes().count())));
    }

    /// The waits since [`record_waits`](World::record_waits), which ends their recording.
    pub fn take_waits(&mut self) -> Vec<Wait> {
        self.engine.waits.take().map_or_else(Vec::new, |waits| waits.all)
    }

    /// At that time all faults end permanently, and every node that is down restarts, except those that are permanently
    /// down.
    pub fn heal_at_ms(&mut self, at_ms: u64) {
        self.engine.heal_at(duration_us(at_ms));
    }

    /// A request reaches a node at that time. It comes from the world's client with this index, or from nobody in
    /// particular.
    pub fn input_at_ms(&mut self, at_ms: u64, node: NodeId, input: X::Input, client: Option<usize>) {
        let client = client.map(|client| u16::try_from(client).expect("a run has few clients"));
        let input = self.host.put_input(input);
        self.numbers.insert(input.0, self.requests);
        self.requests += 1;
        self.engine.input_at(duration_us(at_ms), node, input, client);
    }

    /// The number and the event of each request that a node has handled so far. A quiet world has none.
    pub fn request_events(&self) -> &[(usize, EventId)] {
        &self.request_events
    }

    /// Schedules [`What::Woken`] at that time, with this number.
    pub fn wake_at_ms(&mut self, at_ms: u64, number: u64) {
        self.engine.wake_at(duration_us(at_ms), number);
    }

    /// The next happening, if it comes before the millisecond `until_ms` is over. `None` after that, and when the run
    /// had to be [stopped](World::stopped).
    pub fn next(&mut self, until_ms: u64) -> Option<Happening<X>> {
        self.next_by_us(until_ms.saturating_mul(1000).saturating_add(999))
    }

    /// The next happening, if it comes at or before that microsecond and the run was not [stopped](World::stopped).
    pub fn next_by_us(&mut self, until_us: u64) -> Option<Happening<X>> {
        let raw = self.engine.next(&mut *self.host, until_us)?;
        let handled = self.engine.handled_inputs.drain(..);
        self.request_events.extend(handled.map(|(input, event)| (self.numbers[&input.0], event)));
        let what = match raw.raw {
            RawHappeningKind::Booted => What::Booted,
            RawHappeningKind::Stepped => What::Stepped,
            RawHappeningKind::Crashed => What::Crashed,
            RawHappeningKind::Woken(number) => What::Woken(number),
            RawHappeningKind::Output(output) => What::Output(self.host.take_output(output)),
            RawHappeningKind::Refused(input) => {
                self.host.drop_input(input);
                What::Refused(self.numbers[&input.0])
            }
            RawHappeningKind::Intercepted { from, message } => {
                What::Intercepted { from, message: self.host.intercept(message) }
            }
        };
        Some(Happening { at_us: raw.at_us, node: raw.node, event: raw.event, what })
    }

    /// Runs everything up to that time, for a caller that only needs the final state.
    pub fn run_until_ms(&mut self, until_ms: u64) {
        while self.next(until_ms).is_some() {}
    }

    /// Whether the node is running or paused, that is, not down.
    pub fn is_up(&self, node: NodeId) -> bool {
        self.engine.is_up(node)
    }

    /// The visible state of a node; `None` while it is down.
    pub fn view(&self, node: NodeId) -> Option<X::View> {
        self.host.view(node)
    }

    /// Shows the parts of a node's state, if it is up and runs in this process.
    pub fn show_state(&self, node: NodeId, show: &mut dyn FnMut(&dyn Any)) {
        self.host.show_state(node, show);
    }

    /// The messages in flight, in the order of their arrival: sender, receiver, number on that link, and the message
    /// itself. Those that are held, or that wait for a paused node, are left out.
    pub fn in_flight(&self) -> Vec<(NodeId, NodeId, u32, &dyn Any)> {
        let messages = self.engine.messages_in_flight().into_iter();
        messages
            .filter_map(|(from, to, nth, message)| Some((from, to, nth, self.host.message_value(message)?)))
            .collect()
    }

    /// The running timer of a node that is due first.
    pub fn next_timer(&self, node: NodeId) -> Option<TimerId> {
        self.engine.next_timer(node)
    }

    /// The current reading of the node's wall clock, right or wrong, in milliseconds.
    pub fn clock_ms(&self, node: NodeId) -> u64 {
        self.engine.clock_us(node) / 1000
    }

    /// How long a node has been running since its last boot, on its own monotonic clock, in milliseconds.
    pub fn elapsed_ms(&self, node: NodeId) -> u64 {
        self.engine.elapsed_us(node) / 1000
    }

    /// The synced contents of a node's disk, which survive any crash that does not lose the disk.
    pub fn disk(&self, node: NodeId) -> &Image {
        self.engine.disk(node).durable()
    }

    /// The contents of a node's disk as the node sees it, synced or not.
    pub fn written(&self, node: NodeId) -> Image {
        self.engine.disk(node).written()
    }

    /// A scripted node sends a message. Its links have faults like all others.
    ///
    /// # Panics
    ///
    /// If the contract does not fix the messages.
    pub fn send_as(&mut self, scripted: NodeId, to: NodeId, message: X::Wire) {
        let message = self.host.forge(message);
        self.engine.send(&mut *self.host, scripted, to, message);
    }

    /// Crashes a node now.
    pub fn crash(&mut self, node: NodeId, keep: Keep) {
        if self.engine.is_up(node) {
            self.engine.crash_now(&mut *self.host, node, keep);
        }
    }

    /// Performs a player's act now. The act must not be a request, and must name only nodes that exist. A message that
    /// was sent more than `max_delay_us` ago never arrives.
    ///
    /// # Errors
    ///
    /// Why the act has no effect: "n2 is down".
    pub fn act(&mut self, act: &Act, max_delay_us: u64) -> Result<(), String> {
        self.engine.act(&mut *self.host, act, max_delay_us)
    }

    /// Each act that would end a crash or a pause now, hold or release a message, or fire a timer.
    pub fn possible_acts(&self) -> Vec<Act> {
        self.engine.possible_acts()
    }

    /// Whether all nodes run, no link is down, and no message is held back.
    pub fn is_healthy(&self) -> bool {
        self.engine.is_healthy()
    }

    /// Which links were down from which event on. This is recorded from the first call on.
    pub fn cuts(&mut self) -> &[DownLinks] {
        self.engine.cuts()
    }

    /// How many events there were so far.
    pub fn events(&self) -> u32 {
        self.engine.trace.len()
    }

    /// Writes a remark on a node's lane.
    pub fn note(&mut self, node: NodeId, tone: Tone, text: impl Into<String>) -> EventId {
        self.engine.trace.note(self.engine.now_us, Lane::from(node), tone, text)
    }

    /// The counters of the run so far.
    pub fn counts(&self) -> Counts {
        self.engine.counts
    }

    /// How many syncs so far had something to write. The others would cost nothing on a real disk.
    pub fn writing_syncs(&self) -> u64 {
        self.engine.writing_syncs
    }

    /// The events of the crashes so far that have lost a whole disk.
    pub fn disk_losses(&self) -> &[EventId] {
        &self.engine.disk_losses
    }

    /// How many messages a node has sent to another so far, including lost ones.
    pub fn sent(&self, from: NodeId, to: NodeId) -> u32 {
        self.engine.sent(from, to)
    }

    /// Sets how many messages the contract allows since the run began. They, their duplicates and one timer for each
    /// come on top of the [`Limits`]. A lower budget than before may [stop](World::stopped) the run at once.
    pub fn allow_messages(&mut self, budget: u64) {
        self.engine.allow_messages(budget);
    }

    /// Computes the size of every message from now on. That takes time, and changes nothing in the run.
    pub fn measure_message_sizes(&mut self) {
        self.engine.measure_message_sizes();
    }

    /// How many bytes a node has sent to another so far, including lost messages. The count is complete only if
    /// messages were [measured](World::measure_message_sizes) from the start.
    pub fn sent_bytes(&self, from: NodeId, to: NodeId) -> u64 {
        self.engine.sent_bytes(from, to)
    }

    /// Whether the run is quiet: nobody will read its events.
    pub fn is_quiet(&self) -> bool {
        self.engine.trace.is_quiet()
    }

    /// Why the run had to be stopped, if it had to.
    pub fn stopped(&self) -> Option<Stop> {
        self.engine.stopped
    }

    /// The trace up to now, without asking the nodes anything.
    pub fn take_trace_without_states(&mut self) -> Trace {
        self.engine.trace.end_run();
        self.engine.trace.close_fault_log();
        std::mem::take(&mut self.engine.trace)
    }

    /// The trace up to now, with a fingerprint that includes the states of all nodes.
    pub fn take_trace(&mut self) -> Trace {
        self.engine.add_states_to_fingerprint(&*self.host);
        self.engine.trace.close_fault_log();
        std::mem::take(&mut self.engine.trace)
    }
}
