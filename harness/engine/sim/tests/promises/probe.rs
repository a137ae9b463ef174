//! Nodes that do random things, and write down each call of a handler.

use std::cell::RefCell;

use rand::RngExt;
use sim::host::Host;
use sim::remote::{Connection, NodeServer, Spawner};
use sim::{Context, Local, NodeId, Process, Protocol, Remote};

pub const NODES: usize = 3;

/// The size of a message on a narrow link.
pub const MESSAGE_BYTES: u64 = 8;

/// How often a node acts on a message or a timer between two requests. So every run comes to rest.
const MAX_REACTIONS: u32 = 6;

/// The name of the one value, and that of the one log.
const VALUE: &str = "value";
const LOG: &str = "log";

/// Why a handler is called. A message and a request are numbers that no other has.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Cause {
    Boot,
    Message { from: NodeId, number: u64 },
    Timer(u8),
    Request(u64),
}

/// A call of a method of the context.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Action {
    Send { to: NodeId, number: u64 },
    SetTimer { timer: u8, after_ms: u64 },
    CancelTimer(u8),
    Output(u64),
    Sync,
    Write(Write),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Write {
    Put(u64),
    Append(u64),
    Keep { from: usize, to: usize },
    RemoveValue,
    RemoveLog,
    MarkRecovered,
}

/// What a node can read of its disk. A torn record is `None`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Contents {
    pub value: Option<u64>,
    pub log: Vec<Option<u64>>,
    pub is_replaced: bool,
}

/// What a handler has seen and done.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Seen {
    pub node: NodeId,
    pub cause: Cause,
    pub config: u64,
    pub peers: Vec<NodeId>,
    pub clock_ms: u64,
    pub elapsed_ms: u64,
    pub random: u64,
    pub disk_before: Contents,
    pub actions: Vec<Action>,
    pub disk_after: Contents,
}

thread_local! {
    /// An output could not tell of a handler that a crash cuts short.
    static SEEN: RefCell<Vec<Seen>> = const { RefCell::new(Vec::new()) };
}

/// The calls of handlers since the last call of this function.
pub fn take_seen() -> Vec<Seen> {
    SEEN.take()
}

pub struct Probing;

impl Protocol for Probing {
    type Config = u64;
    type Input = u64;
    type Output = u64;
    type View = ();
    type Wire = ();
}

#[derive(Clone, Hash)]
pub struct Probe {
    reactions_left: u32,
}

impl Process for Probe {
    type Message = [u8; MESSAGE_BYTES as usize];
    type Timer = u8;
    type Config = u64;
    type Input = u64;
    type Output = u64;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        let mut probe = Probe { reactions_left: MAX_REACTIONS };
        probe.react(Cause::Boot, context);
        probe
    }

    fn on_message(&mut self, from: NodeId, message: Self::Message, context: &mut Context<'_, Self>) {
        self.react(Cause::Message { from, number: u64::from_le_bytes(message) }, context);
    }

    fn on_timer(&mut self, timer: u8, context: &mut Context<'_, Self>) {
        self.react(Cause::Timer(timer), context);
    }

    fn on_input(&mut self, number: u64, context: &mut Context<'_, Self>) {
        self.reactions_left = MAX_REACTIONS;
        self.react(Cause::Request(number), context);
    }
}

impl Probe {
    fn react(&mut self, cause: Cause, context: &mut Context<'_, Self>) {
        let random = context.random().random();
        let disk_before = contents(context);
        let count = if self.reactions_left > 0 { context.random().random_range(1..=6) } else { 0 };
        self.reactions_left = self.reactions_left.saturating_sub(1);
        let actions = (0..count).map(|_| act(context)).collect();
        let seen = Seen {
            node: context.me(),
            cause,
            config: *context.config(),
            peers: context.peers().collect(),
            clock_ms: context.clock_ms(),
            elapsed_ms: context.elapsed_ms(),
            random,
            disk_before,
            actions,
            disk_after: contents(context),
        };
        SEEN.with_borrow_mut(|all| all.push(seen));
    }
}

fn contents(context: &mut Context<'_, Probe>) -> Contents {
    let disk = context.disk();
    let log = disk.log(LOG).into_iter().map(Result::ok).collect();
    Contents { value: disk.read(VALUE), log, is_replaced: disk.is_replaced() }
}

/// Does one random thing.
fn act(context: &mut Context<'_, Probe>) -> Action {
    let is_replaced = context.disk().is_replaced();
    let random = context.random();
    let number = random.random();
    let timer = random.random_range(0..4);
    let action = match random.random_range(0..20) {
        0..5 => Action::Send { to: NodeId::new(random.random_range(0..NODES)), number },
        // Timers of whole tens often meet requests and faults at the same instant.
        5..8 => Action::SetTimer { timer, after_ms: 10 * random.random_range(0..10) },
        8..10 => Action::SetTimer { timer, after_ms: random.random_range(0..100) },
        10 => Action::CancelTimer(timer),
        11 => Action::Output(number),
        12..14 => Action::Sync,
        14 => Action::Write(Write::Put(number)),
        15..18 => Action::Write(Write::Append(number)),
        18 => Action::Write(Write::Keep { from: random.random_range(0..3), to: random.random_range(0..6) }),
        _ if is_replaced => Action::Write(Write::MarkRecovered),
        _ => Action::Write(if random.random() { Write::RemoveValue } else { Write::RemoveLog }),
    };
    match action {
        Action::Send { to, number } => context.send(to, number.to_le_bytes()),
        Action::SetTimer { timer, after_ms } => context.set_timer(timer, after_ms),
        Action::CancelTimer(timer) => context.cancel_timer(&timer),
        Action::Output(number) => context.output(number),
        Action::Sync => context.disk().sync(),
        Action::Write(Write::Put(number)) => context.disk().write(VALUE, &number),
        Action::Write(Write::Append(number)) => context.disk().append(LOG, &number),
        Action::Write(Write::Keep { from, to }) => context.disk().keep(LOG, from..to),
        Action::Write(Write::RemoveValue) => context.disk().remove(VALUE),
        Action::Write(Write::RemoveLog) => context.disk().remove(LOG),
        Action::Write(Write::MarkRecovered) => context.disk().mark_recovered(),
    }
    action
}

/// Each node has its index as its configuration.
fn configs() -> Vec<u64> {
    (0..NODES as u64).collect()
}

fn nodes(configs: Vec<u64>) -> Local<Probing, Probe> {
    Local::new(configs, |_| ())
}

/// The nodes as `check` has them.
pub fn local() -> Box<dyn Host<Probing>> {
    Box::new(nodes(configs()))
}

struct InProcess(NodeServer);

impl Connection for InProcess {
    fn call(&mut self, command: &[u8]) -> Vec<u8> {
        self.0.serve(command)
    }
}

/// The nodes as `grade` has them, behind the proxy.
pub fn remote() -> Box<dyn Host<Probing>> {
    let spawner = Spawner { spawn: || Box::new(InProcess(NodeServer::new(nodes))), refuse: |why| panic!("{why}") };
    Box::new(Remote::new(&configs(), spawner))
}
