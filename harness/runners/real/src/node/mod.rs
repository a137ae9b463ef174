//! The event loop of one node's process: it hands the learner's code its inputs, and carries out the effects in their
//! order.
//!
//! A *turn* is one iteration of the loop.
//!
//! The node is one thread, and does nothing else while it syncs. A store handles everything that has arrived meanwhile
//! in one turn, and syncs once for all of it (group commit). From the first sync of a turn on, everything that would
//! leave the node is held until the disk has finished. Other exercises sync at once, because their outputs are judged,
//! and must stay between the same two syncs as in their handlers.
//!
//! The term *store* is defined in `real/src/lib.rs`.

mod backlog;
mod code;
mod disk;
mod gateway;
#[cfg(test)]
mod tests;
mod timers;

use std::collections::VecDeque;
use std::io;
use std::process::ExitCode;
use std::time::Duration;

use harness::processes::real::{Bytes, RealFact, RealRunSpec, TimedRealFact};
use rand::RngExt;
use sim::codec::Blob;
use sim::host::{ClockReading, Effect, Handle, Host, RawHost, TimerId};
use sim::{NodeId, Remote};
use tokio::sync::mpsc::{Receiver, UnboundedReceiver, channel};
use tokio::time::Instant;

use self::backlog::Backlog;
use self::code::{Erased, report};
use self::disk::{Disk, OpenError};
use self::gateway::Gateway;
use self::timers::Timers;
use crate::call::Call;
use crate::control::{self, Identity, Order, Report};
use crate::links::{self, Frame, Kind, Links};
use crate::machine::wall_us;
use crate::marks::{self, Ceilings, Issuer, Owner};
use crate::{files, redis};

/// The maximum number of frames, of calls and of timers in one turn.
const MAX_EVENTS_PER_TURN: usize = 256;

/// When a turn has lasted this long, the rest of the backlog waits for the next: nothing leaves the node before a turn
/// is over.
const MAX_TURN_TIME: Duration = Duration::from_millis(20);

/// How often a store reports its view, and one of its outputs. Reporting all of them would be more work than running
/// the store.
const REPORT_INTERVAL: Duration = Duration::from_millis(100);

/// An input from outside.
enum Event {
    Order(Order),
    Frame(Frame),
    Call(Call),
}

/// The sources of events.
struct Inbox {
    orders: UnboundedReceiver<String>,
    frames: Receiver<Frame>,
    calls: Receiver<Call>,
}

struct Node {
    me: Identity,
    host: Remote<Erased>,
    disk: Disk,
    links: Links,
    /// The gateway; only a store has one.
    gateway: Option<Gateway>,
    backlog: Backlog,
    /// The request ids that this node knows of. They are synced with whatever it writes next.
    ceilings: Ceilings,
    timers: Timers,
    immediate: VecDeque<Immediate>,
    /// The output that waits for the sync at the end of this turn; `None` if no sync was asked for.
    waiting_for_sync: Option<Vec<Outgoing>>,
    /// The time of the last handler: the wall clock's time, but later than all of its causes (a hybrid logical clock).
    stamp_us: u64,
    /// The clock readings that the last handler was given.
    clocks: ClockReading,
    /// Whether the running handler was triggered by a message from another node.
    on_arrival: bool,
    /// The view that was reported last, unless there was an output since.
    reported_view: Option<Bytes>,
    /// Whether the handler that runs has reported a fact.
    has_reported: bool,
    /// When a store has last reported a view, and an answer.
    view_reported_at: Instant,
    output_reported_at: Instant,
}

/// An input that follows a handler while the clocks stand still, as in the simulator: a message to the node itself, or
/// a timer without delay.
#[derive(PartialEq, Eq)]
enum Immediate {
    Message(Handle),
    Timer(TimerId),
}

/// A frame for another node, or an output for a client.
enum Outgoing {
    Frame(Frame),
    Output(Bytes),
}

/// Runs a node until it is killed, or can't go on.
pub async fn run(spec: RealRunSpec) -> ExitCode {
    code::report_panics();
    code::report_hangs();
    let Err(last) = serve(spec).await;
    report(&last);
    ExitCode::from(2)
}

/// Returns only if the node can't go on, with the report that says why.
async fn serve(spec: RealRunSpec) -> Result<std::convert::Infallible, Report> {
    let mut orders = crate::machine::input();
    let Order::Identify(me) = next_order(&mut orders).await else { unreachable!("a node is first told who it is") };
    let folder = me.folder.clone();
    let no_disk = |error: io::Error| {
        let advice = "Is the disk full, or the folder not yours?";
        Report::Failed(format!("Its files in {} can't be written: {error}.\n\n{advice}", folder.display()))
    };
    let no_port = |error| {
        Report::Failed(format!("It can't listen at a port: {error}.\n\n`--port` names other ports for a store."))
    };
    let owner = Owner { cluster: me.cluster_of_files, node: me.node };
    let (disk, torn_bytes) = Disk::open(&files::folder_of(&folder, me.node), owner).map_err(|error| match error {
        OpenError::Unusable(why) => Report::Refused(why),
        OpenError::Io(error) => no_disk(error),
    })?;
    if torn_bytes > 0 {
        report(&Report::Dropped(torn_bytes));
    }
    let (port, frames) = links::listen(me.cluster).await.map_err(no_port)?;
    let (caller, calls) = channel(MAX_EVENTS_PER_TURN);
    let redis_port = match spec.store.zip(me.redis_port) {
        Some((store, port)) => Some(redis::listen(port, store.values, caller).await.map_err(no_port)?),
        None => None,
    };
    report(&Report::Listens { port, redis_port });
    let mut links = Links::default();
    let after_us = loop {
        match next_order(&mut orders).await {
            Order::Peer(node, port) => links.set(node, port),
            Order::Boot { after_us } => break after_us,
            _ => unreachable!("nothing is asked of a node before it boots"),
        }
    };
    let mut node = Node::new(me, &spec, disk, links);
    code::with_watchdog(|| node.boot(after_us)).map_err(no_disk)?;
    report(&Report::Booted);
    let mut inbox = Inbox { orders, frames, calls };
    loop {
        let events = inbox.take(node.next()).await;
        code::with_watchdog(|| node.turn(events)).map_err(no_disk)?;
        // The sent frames are still in queues, and sockets are only read between turns.
        tokio::task::yield_now().await;
    }
}

async fn next_order(lines: &mut UnboundedReceiver<String>) -> Order {
    decode_order(&lines.recv().await.expect("the process ends with its input"))
}

/// Decodes an order. An unreadable one was cut short by the death of the cluster.
fn decode_order(line: &str) -> Order {
    control::read(line).1.unwrap_or_else(|| std::process::exit(0))
}

impl Inbox {
    /// All events that have arrived. Waits for the first, but not beyond `until`.
    async fn take(&mut self, until: Instant) -> Vec<Event> {
        let mut events = Vec::new();
        if until > Instant::now() {
            tokio::select! {
                Some(line) = self.orders.recv() => events.push(Event::Order(decode_order(&line))),
                Some(frame) = self.frames.recv() => events.push(Event::Frame(frame)),
                Some(call) = self.calls.recv() => events.push(Event::Call(call)),
                () = tokio::time::sleep_until(until) => {}
            }
        }
        events.extend(
            (0..MAX_EVENTS_PER_TURN)
                .map_while(|_| self.orders.try_recv().ok())
                .map(|line| Event::Order(decode_order(&line))),
        );
        events.extend((0..MAX_EVENTS_PER_TURN).map_while(|_| self.frames.try_recv().ok()).map(Event::Frame));
        events.extend((0..MAX_EVENTS_PER_TURN).map_while(|_| self.calls.try_recv().ok()).map(Event::Call));
        events
    }
}

impl Node {
    fn new(mut me: Identity, spec: &RealRunSpec, disk: Disk, links: Links) -> Node {
        let now = Instant::now();
        let ceilings = Ceilings::of(disk.durable());
        me.ceilings.merge(&ceilings);
        Node {
            host: code::host(spec, &me.config, me.nodes),
            gateway: spec.store.map(|store| Gateway::boot(store, &me, disk.durable(), now)),
            timers: Timers::new(me.elapsed_at_boot_us),
            me,
            disk,
            links,
            backlog: Backlog::new(spec.store.is_some()),
            ceilings,
            immediate: VecDeque::new(),
            waiting_for_sync: None,
            stamp_us: 0,
            clocks: ClockReading::default(),
            on_arrival: false,
            reported_view: None,
            has_reported: false,
            view_reported_at: now,
            output_reported_at: now,
        }
    }

    fn boot(&mut self, after_us: u64) -> io::Result<()> {
        let node = self.me.node;
        let image = marks::stripped(self.disk.durable().clone());
        self.raise(&self.me.ceilings.clone())?;
        let seed = crate::machine::random().random();
        self.read_clocks(after_us, false);
        self.handle(|host, clocks, effects| host.boot(node, clocks, seed, &image, effects))?;
        self.commit()
    }

    /// When there is something to do, even if nothing arrives.
    fn next(&self) -> Instant {
        let now = Instant::now();
        let timers = self.timers.next().into_iter().chain((!self.backlog.is_empty()).then_some(now));
        timers
            .chain(self.gateway.as_ref().and_then(|gateway| gateway.next(now)))
            .fold(now + REPORT_INTERVAL, Instant::min)
    }

    /// Runs one turn. Events are handled before timers: after a long sync, the heartbeat that a timer waits for may be
    /// among them.
    fn turn(&mut self, events: Vec<Event>) -> io::Result<()> {
        let node = self.me.node;
        let begun = Instant::now();
        let begun_us = self.timers.elapsed_us();
        events.into_iter().try_for_each(|event| self.take(event, begun))?;
        self.drive_clients()?;
        while let Some(frame) = self.backlog.pop() {
            self.deliver(frame)?;
            if begun.elapsed() > MAX_TURN_TIME {
                break;
            }
        }
        // One at a time, because a handler may cancel any other timer.
        for _ in 0..MAX_EVENTS_PER_TURN {
            let Some(timer) = self.timers.first_due(begun_us) else { break };
            self.timers.cancel(timer);
            self.read_clocks(0, false);
            self.handle(|host, clocks, effects| host.timer(node, timer, clocks, effects))?;
        }
        self.commit()
    }

    fn take(&mut self, event: Event, now: Instant) -> io::Result<()> {
        if let Event::Frame(Frame { ceilings, .. }) | Event::Order(Order::Raise(ceilings)) = &event {
            self.raise(ceilings)?;
        }
        match (event, &mut self.gateway) {
            (Event::Order(Order::Raise(_)), _) => {}
            (Event::Order(Order::Peer(node, port)), _) => self.links.set(node, port),
            (Event::Order(Order::Ask { request, after_us }), _) => return self.deliver_request(request, after_us),
            (Event::Order(Order::Lie { to, message, after_us }), _) => {
                self.read_clocks(after_us, false);
                self.send(to, Kind::Message, message);
            }
            (Event::Order(Order::Identify(_) | Order::Boot { .. }), _) => unreachable!("a process is one life"),
            (Event::Call(call), Some(gateway)) => gateway.call(call),
            (Event::Call(_), None) => unreachable!("only a store listens for calls"),
            // The port was another node's in an earlier incarnation.
            (Event::Frame(frame), _) if frame.to != self.me.node => {}
            (Event::Frame(Frame { kind: Kind::Answer, body, .. }), gateway) => {
                gateway.as_mut().expect("only stores forward").answer(&Bytes(body.0), now);
            }
            (Event::Frame(frame), _) => self.backlog.push(frame, now),
        }
        Ok(())
    }

    /// Takes note of request ids, before anything that depends on those requests is written or sent.
    fn raise(&mut self, ceilings: &Ceilings) -> io::Result<()> {
        if !self.ceilings.merge(ceilings) {
            return Ok(());
        }
        if let Some(gateway) = &mut self.gateway {
            gateway.skip_to(self.ceilings.get(Issuer::Gateway(self.me.node)));
            report(&Report::Raised(self.ceilings.clone()));
        }
        self.disk.write(self.ceilings.to_write())
    }

    fn deliver(&mut self, Frame { kind, from, to, sent_us, body, .. }: Frame) -> io::Result<()> {
        if kind == Kind::Request {
            return self.deliver_request(Bytes(body.0), sent_us);
        }
        if wall_us().saturating_sub(sent_us) > self.me.most_delay_us {
            return Ok(());
        }
        self.read_clocks(sent_us, true);
        if self.me.is_liar {
            self.report_fact(RealFact::Heard(from, Bytes(body.0.clone())));
        }
        self.handle(|host, clocks, effects| {
            let message = host.forge(Bytes(body.0));
            host.message(to, from, message, clocks, effects);
        })
    }

    fn deliver_request(&mut self, request: Bytes, after_us: u64) -> io::Result<()> {
        let node = self.me.node;
        self.read_clocks(after_us, false);
        if self.gateway.is_none() {
            self.report_fact(RealFact::Request(request.clone()));
        }
        self.handle(|host, clocks, effects| {
            let input = host.put_input(request);
            host.input(node, input, clocks, effects);
        })
    }

    fn drive_clients(&mut self) -> io::Result<()> {
        let Some(gateway) = &mut self.gateway else { return Ok(()) };
        let now = Instant::now();
        let writes = gateway.begin(now)?;
        let requests = gateway.due(now);
        let ceilings = Ceilings::single(Issuer::Gateway(self.me.node), gateway.ceiling());
        self.raise(&ceilings)?;
        for write in writes {
            self.disk.write(write)?;
            self.hold();
        }
        for (node, request) in requests {
            let frame = self.frame(node, Kind::Request, request);
            if node == self.me.node { self.backlog.push(frame, now) } else { self.emit(Outgoing::Frame(frame)) }
        }
        Ok(())
    }

    /// Reads the clocks for the next handler, whose cause happened at `after_us`.
    fn read_clocks(&mut self, after_us: u64, on_arrival: bool) {
        self.clocks = ClockReading { clock_us: wall_us(), elapsed_us: self.timers.elapsed_us() };
        self.stamp_us = self.clocks.clock_us.max(self.stamp_us + 1).max(after_us + 1);
        self.on_arrival = on_arrival;
    }

    /// Runs a handler, and then the handlers of everything that follows from it at once.
    fn handle(&mut self, handler: impl FnOnce(&mut Remote<Erased>, ClockReading, &mut Vec<Effect>)) -> io::Result<()> {
        if self.me.is_liar {
            return Ok(());
        }
        let node = self.me.node;
        let mut effects = Vec::new();
        handler(&mut self.host, self.clocks, &mut effects);
        loop {
            effects.drain(..).try_for_each(|effect| self.apply_effect(effect))?;
            self.report_view();
            self.on_arrival = false;
            match self.immediate.pop_front() {
                Some(Immediate::Message(message)) => self.host.message(node, node, message, self.clocks, &mut effects),
                Some(Immediate::Timer(timer)) => self.host.timer(node, timer, self.clocks, &mut effects),
                None => break,
            }
        }
        if std::mem::take(&mut self.has_reported) {
            report(&Report::Stepped);
        }
        Ok(())
    }

    fn apply_effect(&mut self, effect: Effect) -> io::Result<()> {
        match effect {
            Effect::Send { to, message } if to == self.me.node => self.immediate.push_back(Immediate::Message(message)),
            Effect::Send { to, message } => {
                let message = self.host.intercept(message);
                self.send(to, Kind::Message, message);
            }
            // A timer without delay must not overtake one that is overdue.
            Effect::SetTimer { timer, after_us: 0 } if self.timers.first_due(self.clocks.elapsed_us).is_none() => {
                self.immediate.push_back(Immediate::Timer(timer));
            }
            Effect::SetTimer { timer, after_us } => {
                self.timers.set(timer, self.clocks.elapsed_us.saturating_add(after_us))
            }
            Effect::CancelTimer { timer } => {
                self.timers.cancel(timer);
                self.immediate.retain(|other| *other != Immediate::Timer(timer));
            }
            Effect::Write(write) => self.disk.write(*write)?,
            Effect::Sync if self.gateway.is_some() => self.hold(),
            Effect::Sync => self.disk.sync()?,
            Effect::Output { output } => {
                let output = self.host.take_output(output);
                self.emit(Outgoing::Output(output));
            }
        }
        Ok(())
    }

    fn frame(&self, to: NodeId, kind: Kind, body: Bytes) -> Frame {
        let Identity { cluster, node: from, .. } = self.me;
        Frame { cluster, from, to, sent_us: self.stamp_us, ceilings: self.ceilings.clone(), kind, body: Blob(body.0) }
    }

    fn send(&mut self, to: NodeId, kind: Kind, body: Bytes) {
        self.emit(Outgoing::Frame(self.frame(to, kind, body)));
    }

    /// The only way out of the node.
    fn emit(&mut self, outgoing: Outgoing) {
        match (&mut self.waiting_for_sync, outgoing) {
            (Some(waiting_for_sync), outgoing) => waiting_for_sync.push(outgoing),
            (None, Outgoing::Frame(frame)) => self.links.send(frame),
            (None, Outgoing::Output(output)) => self.deliver_output(output),
        }
    }

    /// Nothing leaves until all that was written is synced.
    fn hold(&mut self) {
        self.waiting_for_sync.get_or_insert_default();
    }

    fn commit(&mut self) -> io::Result<()> {
        let Some(waiting_for_sync) = self.waiting_for_sync.take() else { return Ok(()) };
        self.disk.sync()?;
        waiting_for_sync.into_iter().for_each(|outgoing| self.emit(outgoing));
        Ok(())
    }

    fn deliver_output(&mut self, output: Bytes) {
        if self.gateway.is_none() || is_report_due(&mut self.output_reported_at) {
            self.reported_view = None;
            self.report_fact(RealFact::Output(output.clone()));
        }
        let Some(gateway) = &mut self.gateway else { return };
        match gateway.client_node(&output) {
            home if home == self.me.node => gateway.answer(&output, Instant::now()),
            home => self.send(home, Kind::Answer, output),
        }
    }

    fn report_view(&mut self) {
        if (self.gateway.is_none() || is_report_due(&mut self.view_reported_at))
            && let Some(view) = self.host.view(self.me.node).filter(|view| self.reported_view.as_ref() != Some(view))
        {
            self.reported_view = Some(view.clone());
            self.report_fact(RealFact::Shows(view));
        }
    }

    fn report_fact(&mut self, sight: RealFact) {
        self.has_reported = true;
        let at_us = self.stamp_us;
        let clock_ms = self.clocks.clock_us / 1_000;
        let on_arrival = self.on_arrival;
        report(&Report::Saw(TimedRealFact { at_us, clock_ms, on_arrival, node: self.me.node, sight }));
    }
}

/// Whether a [`REPORT_INTERVAL`] has passed since `last`. If so, sets `last` to now.
fn is_report_due(last: &mut Instant) -> bool {
    let is_time = last.elapsed() >= REPORT_INTERVAL;
    if is_time {
        *last = Instant::now();
    }
    is_time
}
