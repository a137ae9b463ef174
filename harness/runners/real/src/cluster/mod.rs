//! Supervises the processes of a real cluster: starts, kills and restarts them, and tells them each other's ports. A
//! node that was killed is restarted. A node that failed by itself is not, because it would fail again.
//!
//! The term *store* is defined in `real/src/lib.rs`.

mod process;

use std::io;
use std::net::{Ipv4Addr, TcpListener};
use std::process::ExitStatus;
use std::time::Duration;

use harness::processes::Allow;
use harness::processes::real::{Due, Place, RealFact, TimedRealFact};
use rand::RngExt;
use render::explain::plural;
use report::run::Options;
use report::{Style, Text};
use runtime::panics::Panic;
use sim::{NodeId, Tone};
use tokio::sync::mpsc::{Receiver, Sender, channel};
use tokio::time::Instant;

use self::process::{NodeProcess, ProcessEvent};
use crate::control::{Identity, Order, Report};
use crate::error::RunError;
use crate::files::{self, Files, Members};
use crate::journal::Unusable;
use crate::machine::wall_us;
use crate::proxy::{LinkOrder, Proxy};
use crate::screen::Log;

/// How long a node stays down after it was killed from outside: long enough to see the others go on without it.
pub const DOWN_TIME: Duration = Duration::from_secs(1);

/// The first port of a store, unless it is taken.
const FIRST_PORT: u16 = 7001;

pub struct Cluster {
    exercise: String,
    id: u64,
    slack_ms: u64,
    pub files: Files,
    pub log: Log,
    /// Whether each death and each boot gets a line.
    logs_restarts: bool,
    slots: Vec<Slot>,
    proxy: Option<Proxy>,
    /// The channel for events from the processes. Each process gets a copy of this sender.
    event_sender: Sender<(NodeId, ProcessEvent)>,
    events: Receiver<(NodeId, ProcessEvent)>,
    /// Whether the first boot has been ordered. It waits for the ports of all nodes that are started, so that a
    /// fault-free network loses nothing.
    has_begun: bool,
    /// When the run began on the wall clock, and the latest time that any node has reported.
    begun_us: u64,
    latest_us: u64,
    /// Whether the client and its time go on from an earlier run.
    is_continued: bool,
}

/// The supervisor's record of one node, which outlives the node's processes.
struct Slot {
    /// The node's role and configuration, and the faults that the exercise allows for it.
    place: Place,
    /// See [`Identity::redis_port`].
    wanted_port: Option<u16>,
    process: Option<NodeProcess>,
    /// The ports of this incarnation: one for other nodes, and one for Redis clients.
    ports: Option<(u16, Option<u16>)>,
    is_up: bool,
    /// Whether this incarnation began after the run did, and whether the node has not booted since it was given an
    /// empty disk.
    is_restarted: bool,
    is_reset: bool,
    /// The time of the handler that the node is running, as far as is known.
    handler_us: Option<u64>,
    /// When the node is to be restarted.
    restart_at: Option<Instant>,
    /// Why the node is about to end, if it has said so.
    failure: Option<Event>,
    /// The last two lines that the node has printed.
    printed: [String; 2],
}

/// An event that the cluster reports to its caller.
pub enum Event {
    /// A fact. Its time counts from the beginning of the run.
    Fact(TimedRealFact),
    /// A node has failed by itself, and stays down.
    Failed(RunError),
    /// A node can't use its journal, and stays down.
    Refused(NodeId, Unusable),
}

impl Cluster {
    /// Starts all processes. They boot while the caller polls [`next`](Cluster::next).
    pub async fn start(
        options: &Options,
        places: Vec<Place>,
        members: &Members,
        order: LinkOrder,
    ) -> Result<Cluster, RunError> {
        let id = crate::machine::random().random();
        let nodes = places.len();
        let first_port = if members.is_store { Some(first_port(options, nodes)?) } else { None };
        let proxy = match (options.loss_percent, options.delay_ms) {
            (0, (0, 0)) => None,
            (loss_percent, delay_ms) => {
                Some(Proxy::start(id, loss_percent, delay_ms, order).await.map_err(cannot_start)?)
            }
        };
        let slot = |(node, place): (u16, Place)| Slot {
            place,
            wanted_port: first_port.map(|first| if first == 0 { 0 } else { first + node }),
            process: None,
            ports: None,
            is_up: false,
            is_restarted: false,
            is_reset: false,
            handler_us: None,
            restart_at: (!members.stopped.contains(&NodeId::new(node.into()))).then(Instant::now),
            failure: None,
            printed: Default::default(),
        };
        let (event_sender, events) = channel(256);
        Ok(Cluster {
            exercise: options.exercise.clone(),
            id,
            slack_ms: crate::machine::slack_ms(options),
            files: files::prepare(options, members)?,
            log: Log::new(nodes),
            logs_restarts: options.load.is_none(),
            slots: (0..).zip(places).map(slot).collect(),
            proxy,
            event_sender,
            events,
            has_begun: false,
            begun_us: wall_us(),
            latest_us: 0,
            is_continued: false,
        })
    }

    /// Counts the time from when an earlier run began, by the wall clock.
    pub fn continue_from(&mut self, begun_us: u64) {
        self.begun_us = begun_us;
        self.is_continued = true;
    }

    /// The nodes that have lost their memory since the earlier run, although their contract allows no crash.
    pub fn restarted_against_the_contract(&self) -> Vec<NodeId> {
        self.nodes().filter(|node| self.is_continued && !self.place(*node).allows.contains(&Allow::Crash)).collect()
    }

    pub fn nodes(&self) -> impl Iterator<Item = NodeId> + use<> {
        (0..self.slots.len()).map(NodeId::new)
    }

    pub fn place(&self, node: NodeId) -> &Place {
        &self.slots[node.index()].place
    }

    /// Whether a node has booted, and is not known to be dead.
    pub fn is_up(&self, node: NodeId) -> bool {
        self.slots[node.index()].is_up
    }

    /// Whether a node has no process, and will not be restarted.
    pub fn stays_down(&self, node: NodeId) -> bool {
        let slot = &self.slots[node.index()];
        slot.process.is_none() && slot.restart_at.is_none()
    }

    /// Where the nodes that are up speak the protocol of Redis.
    pub fn redis_ports(&self) -> Vec<u16> {
        self.slots.iter().filter(|slot| slot.is_up).filter_map(|slot| slot.ports?.1).collect()
    }

    /// The time since the run began, on the clock of its facts.
    pub fn now_us(&self) -> u64 {
        wall_us().max(self.latest_us).saturating_sub(self.begun_us)
    }

    /// Kills a node if it is running. It is restarted after the time `down`, or never.
    pub fn kill(&mut self, node: NodeId, down: Option<Duration>) {
        let slot = &mut self.slots[node.index()];
        slot.is_up = false;
        slot.restart_at = down.map(|down| Instant::now() + down);
        slot.process.iter_mut().for_each(NodeProcess::kill);
    }

    /// Starts a node that [stays down](Cluster::stays_down) with an empty disk. Its old files are moved aside.
    pub fn reset(&mut self, node: NodeId) -> io::Result<()> {
        if let Some(aside) = self.files.reset(node)? {
            self.log.line(node, Style::Plain, &format!("has its old files in {}", aside.display()));
        }
        self.slots[node.index()].is_reset = true;
        self.kill(node, Some(Duration::ZERO));
        Ok(())
    }

    /// Makes a client's request, if the node is up.
    pub fn send_request(&self, due: Due) {
        let after_us = self.latest_us;
        let (node, order) = match due {
            Due::Ask(node, request) => (node, Order::Ask { request, after_us }),
            Due::Lie(liar, to, message) => (liar, Order::Lie { to, message, after_us }),
            Due::Skip(_) => return,
        };
        if self.is_up(node) {
            self.send_order(node, &Order::Raise(self.files.ceilings.clone()));
            self.send_order(node, &order);
        }
    }

    /// The next event, if one happens before `until`. Cancelling this call loses no event.
    pub async fn next(&mut self, until: Instant) -> Option<Event> {
        // Otherwise a node that prints endlessly would keep this loop from ever timing out.
        while Instant::now() < until {
            let is_due = |slot: &Slot| {
                slot.process.is_none() && slot.restart_at.is_some_and(|restart_at| restart_at <= Instant::now())
            };
            if let Some(node) = self.slots.iter().position(is_due)
                && let Err(error) = self.spawn(NodeId::new(node))
            {
                return Some(Event::Failed(cannot_start(error)));
            }
            let restart_at = self.slots.iter().filter(|slot| slot.process.is_none()).filter_map(|slot| slot.restart_at);
            let received = tokio::time::timeout_at(restart_at.fold(until, Instant::min), self.events.recv()).await;
            if let Some(event) =
                received.ok().flatten().and_then(|(node, event)| self.handle_process_event(node, event))
            {
                return Some(event);
            }
        }
        self.log.report_dropped_lines();
        None
    }

    /// Which nodes are up, and where.
    pub fn status(&self) -> Text {
        let mut text = Text::default();
        let width = self.slots.iter().map(|slot| slot.place.role.len()).max().unwrap_or(0);
        for (node, slot) in self.nodes().zip(&self.slots) {
            let role = if slot.place.is_liar { "  a liar: you say what it sends" } else { "" };
            text.line().push(Style::Strong, format!("  {node} {:width$}  ", slot.place.role));
            match slot.is_up {
                true => text.push(Style::Good, "up    ").push(Style::Plain, slot.pid_and_ports() + role),
                false => text.push(Style::Fault, "down"),
            };
        }
        text
    }

    fn send_order(&self, node: NodeId, order: &Order) {
        self.slots[node.index()].process.iter().for_each(|process| process.send_order(order));
    }

    fn spawn(&mut self, node: NodeId) -> io::Result<()> {
        let nodes = self.slots.len();
        // A node that must never crash may make ids from its monotonic clock, as an oracle of timestamps does.
        let keeps_its_clock = (self.is_continued || self.has_begun) && !self.place(node).allows.contains(&Allow::Crash);
        let elapsed_at_boot_us = if keeps_its_clock { self.now_us() } else { 0 };
        let slot = &mut self.slots[node.index()];
        slot.restart_at = None;
        let process = NodeProcess::start(&self.exercise, node, self.event_sender.clone())?;
        let config = slot.place.config.clone();
        let is_liar = slot.place.is_liar;
        let folder = self.files.folder.clone();
        let redis_port = slot.wanted_port;
        let slack_ms = self.slack_ms;
        process.send_order(&Order::Identify(Identity {
            cluster: self.id,
            node,
            nodes,
            config,
            is_liar,
            slack_ms,
            most_delay_us: Allow::most_delay_us(slot.place.allows),
            folder,
            cluster_of_files: self.files.cluster,
            ceilings: self.files.ceilings.clone(),
            elapsed_at_boot_us,
            redis_port,
        }));
        slot.process = Some(process);
        slot.is_restarted = self.has_begun;
        Ok(())
    }

    fn handle_process_event(&mut self, node: NodeId, event: ProcessEvent) -> Option<Event> {
        let slot = &mut self.slots[node.index()];
        match event {
            ProcessEvent::Printed(line) => {
                self.log.line_rate_limited(node, Tone::Plain, &format!("prints: {line}"));
                slot.printed = [std::mem::take(&mut slot.printed[1]), line];
            }
            ProcessEvent::Report(Report::Listens { port, redis_port }) => {
                slot.ports = Some((port, redis_port));
                self.exchange_ports(node, port);
            }
            ProcessEvent::Report(Report::Dropped(bytes)) => {
                let size = plural(bytes as u64, "byte");
                let words =
                    format!("has dropped {size} at the end of its journal: a torn record, as a crash leaves it");
                self.log.line(node, Style::Fault, &words);
            }
            ProcessEvent::Report(Report::Booted) => self.handle_boot(node),
            ProcessEvent::Report(Report::Raised(ceilings)) => drop(self.files.ceilings.merge(&ceilings)),
            ProcessEvent::Report(Report::Stepped) => slot.handler_us = None,
            ProcessEvent::Report(Report::Saw(fact)) => {
                slot.handler_us = Some(fact.at_us);
                self.latest_us = self.latest_us.max(fact.at_us);
                return Some(Event::Fact(TimedRealFact { at_us: fact.at_us.saturating_sub(self.begun_us), ..fact }));
            }
            ProcessEvent::Report(Report::Stuck(seconds)) => {
                let words = format!(
                    "has been busy with one thing for {seconds} s: an endless loop in a handler, endless messages to \
                     itself, or a very slow machine"
                );
                self.log.line(node, Style::Bad, &words);
            }
            ProcessEvent::Report(Report::Panicked(panic)) => {
                let words = describe_panic(node, &panic, self.files.are_of_other_code);
                slot.failure = Some(Event::Failed(RunError::Code(words)));
            }
            ProcessEvent::Report(Report::Failed(why)) => {
                slot.failure = Some(Event::Failed(RunError::Setup(format!("{node} has ended. {why}"))))
            }
            ProcessEvent::Report(Report::Refused(why)) => slot.failure = Some(Event::Refused(node, why)),
            ProcessEvent::Ended(status) => return self.handle_exit(node, status),
        }
        None
    }

    fn handle_boot(&mut self, node: NodeId) {
        let slot = &mut self.slots[node.index()];
        slot.is_up = slot.process.as_ref().is_some_and(|process| !process.is_killed());
        let how =
            if std::mem::take(&mut slot.is_reset) { "begins with an empty disk" } else { "is back from its files" };
        if self.logs_restarts && slot.is_up && slot.is_restarted {
            self.log.line(node, Style::Good, &format!("{how}: {}", slot.pid_and_ports()));
        }
    }

    /// Tells the others where a node is, and the node where they are.
    fn exchange_ports(&mut self, node: NodeId, port: u16) {
        self.proxy.iter().for_each(|proxy| proxy.set(node, port));
        let reached = |port| self.proxy.as_ref().map_or(port, |proxy| proxy.port);
        for (other, slot) in self.nodes().zip(&self.slots).filter(|(other, _)| *other != node) {
            if let Some((its_port, _)) = slot.ports {
                self.send_order(other, &Order::Peer(node, reached(port)));
                self.send_order(node, &Order::Peer(other, reached(its_port)));
            }
        }
        let boot = Order::Boot { after_us: self.latest_us };
        if self.has_begun {
            self.send_order(node, &boot);
        } else if self.nodes().all(|node| self.slots[node.index()].ports.is_some() || self.stays_down(node)) {
            self.has_begun = true;
            self.nodes().for_each(|node| self.send_order(node, &boot));
        }
    }

    fn handle_exit(&mut self, node: NodeId, status: io::Result<ExitStatus>) -> Option<Event> {
        let slot = &mut self.slots[node.index()];
        let was_killed_by_us = slot.process.take().is_some_and(|process| process.is_killed());
        let has_booted = slot.ports.take().is_some() && self.has_begun;
        let handler_us = slot.handler_us.take();
        slot.is_up = false;
        let printed = std::mem::take(&mut slot.printed).join("\n  ");
        let own_fault = status.ok().filter(|status| !was_killed_by_us && process::has_failed_by_itself(*status));
        let own_fault =
            own_fault.map(|status| RunError::Code(format!("{node} has ended by itself ({status}).\n  {printed}")));
        if let Some(failure) = slot.failure.take().or(own_fault.map(Event::Failed)) {
            slot.restart_at = None;
            return Some(failure);
        }
        if !was_killed_by_us {
            slot.restart_at = Some(Instant::now() + DOWN_TIME);
        }
        if self.logs_restarts || !was_killed_by_us {
            let then = if slot.restart_at.is_some() { "" } else { ", and stays down" };
            self.log.line(node, Style::Fault, &format!("was killed{then}"));
        }
        self.latest_us = wall_us().max(self.latest_us + 1);
        // For the checks a handler takes no time, so a crash in the middle of a handler gets the handler's time.
        let at_us = handler_us.unwrap_or(self.latest_us).saturating_sub(self.begun_us);
        let clock_ms = wall_us() / 1_000;
        has_booted.then_some(Event::Fact(TimedRealFact {
            at_us,
            clock_ms,
            on_arrival: false,
            node,
            sight: RealFact::Crashed,
        }))
    }
}

impl Slot {
    fn pid_and_ports(&self) -> String {
        let pid = self.process.as_ref().map_or(0, |process| process.pid);
        match self.ports.unwrap_or_default() {
            (port, Some(redis_port)) => format!("pid {pid}, port {port} for nodes, redis-cli -p {redis_port}"),
            (port, None) => format!("pid {pid}, port {port}"),
        }
    }
}

fn describe_panic(node: NodeId, panic: &Panic, files_are_of_other_code: bool) -> String {
    let here = std::env::current_dir().unwrap_or_default().join("").display().to_string();
    let message = &panic.message;
    let location = panic.location();
    let place = location.strip_prefix(&here).unwrap_or(&location);
    if panic.is_todo() {
        return format!("{node} has reached code that is not written yet: `{message}` at {place}");
    }
    let advice = match files_are_of_other_code {
        true => {
            "\nIts files were written by other code. If a type on the disk has changed since, start over with --fresh."
        }
        false => "",
    };
    format!("{node} has panicked: `{message}` at {place}{advice}")
}

fn cannot_start(error: io::Error) -> RunError {
    RunError::Setup(format!(
        "The cluster can't be started: {error}.\n\nHas this machine run out of processes or open files?"
    ))
}

/// The port of the first node of a store. Only a person needs a fixed port; for a load it is 0, which means any.
fn first_port(options: &Options, nodes: usize) -> Result<u16, RunError> {
    let is_free = |port| u16::try_from(port).is_ok_and(|port| TcpListener::bind((Ipv4Addr::LOCALHOST, port)).is_ok());
    let taken = |first: u16| (usize::from(first)..).take(nodes).find(|port| !is_free(*port));
    match options.port {
        None if options.load.is_some() => Ok(0),
        None => Ok((FIRST_PORT..).step_by(10).take(100).find(|first| taken(*first).is_none()).unwrap_or(0)),
        Some(first) => taken(first).map_or(Ok(first), |port| {
            Err(RunError::Setup(format!(
                "Port {port} is in use, or not available.\n\nThe {nodes} nodes need one port each, from {first} on. \
                 Choose another with --port, or leave that option out to get free ports."
            )))
        }),
    }
}
