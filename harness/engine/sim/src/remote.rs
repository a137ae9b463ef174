//! Nodes that run as operating system processes, one for every boot of a node.
//!
//! [`Remote`] is the world's end of a [`Connection`]. [`NodeServer`] is the other end, around the learner's code.
//! Everything that a world owns stays with the world, as bytes: messages in flight, disks, answers. The far side has
//! only the state of one node since its last boot. So a crash is the end of a process, and nodes share nothing, not
//! even a `static`. A node that lies about what it did can do no more than another program in its place could have
//! done.
//!
//! A *fingerprint* is a hash of a node's whole state.

mod server;
#[cfg(test)]
mod tests;

use std::cell::RefCell;

use serde::{Deserialize, Serialize};

use crate::codec::{self, Blob, Codec};
use crate::describe::truncate_label;
use crate::digest::{fingerprint, is_hash_hand_written};
use crate::disk::{Image, Write};
use crate::host::{ClockReading, Effect, Fingerprints, Handle, Host, Protocol, RawHost, TimerId};
use crate::node_id::NodeId;
use crate::slab::Slab;
use crate::upkeep::LogMessage;

pub use server::NodeServer;

/// A connection to a process that serves commands.
pub trait Connection {
    /// Sends a command and waits for the answer. Does not return if the process panics or ends.
    fn call(&mut self, command: &[u8]) -> Vec<u8>;
}

/// Where processes come from.
#[derive(Clone, Copy)]
pub struct Spawner {
    /// Starts a process.
    pub spawn: fn() -> Box<dyn Connection>,
    /// Ends the run for this reason: a process has sent something that an honest process never sends.
    pub refuse: fn(&str) -> !,
}

/// A batch of commands for a node, and what it should report afterwards. A round trip costs more than most handlers do.
#[derive(Debug, Serialize, Deserialize)]
struct CommandBatch {
    commands: Vec<Command>,
    wants_view: bool,
    fingerprints: bool,
    is_hash_hand_written: bool,
}

#[derive(Debug, Serialize, Deserialize)]
enum Command {
    Boot { node: NodeId, nodes: usize, moment: ClockReading, seed: u64, disk: Image, config: Blob, wants_text: bool },
    Message { from: NodeId, message: Blob, moment: ClockReading },
    Timer { timer: TimerId, moment: ClockReading },
    Input { input: Blob, moment: ClockReading },
    SaveState,
    RestoreState { copy: u32 },
}

/// The result of a batch of commands.
#[derive(Debug, Default, Serialize, Deserialize)]
struct BatchResult {
    effects: Vec<RemoteEffect>,
    view: Option<Blob>,
    fingerprints: Option<Fingerprints>,
}

/// An effect, with all its data instead of handles.
#[derive(Debug, Serialize, Deserialize)]
enum RemoteEffect {
    Send { to: NodeId, message: Blob, text: String, purpose: Option<LogMessage> },
    SetTimer { timer: TimerId, after_us: u64, text: String, is_upkeep: bool },
    CancelTimer { timer: TimerId },
    Write(Write),
    Sync,
    Output(Blob),
}

struct Message {
    bytes: Vec<u8>,
    text: String,
    purpose: Option<LogMessage>,
}

struct RunningTimer {
    id: TimerId,
    text: String,
    is_upkeep: bool,
}

#[derive(Default)]
struct Node {
    config: Vec<u8>,
    connection: Option<Box<dyn Connection>>,
    timers: Vec<RunningTimer>,
    view: Option<Vec<u8>>,
    fingerprints: Option<Fingerprints>,
    /// Whether the node was viewed or compared since its last step. If so, that is likely to happen after the next step
    /// too.
    was_viewed: bool,
    was_compared: bool,
    /// Commands to send before the next command. Nobody waits for their results.
    deferred: Vec<Command>,
}

impl Node {
    fn send_commands(
        &mut self,
        command: Option<Command>,
        wants_view: bool,
        fingerprints: bool,
        spawner: Spawner,
    ) -> Vec<RemoteEffect> {
        let connection = self.connection.as_mut().expect("the world turns only to nodes that are up");
        let mut commands = CommandBatch {
            commands: std::mem::take(&mut self.deferred),
            wants_view,
            fingerprints,
            is_hash_hand_written: is_hash_hand_written(),
        };
        commands.commands.extend(command);
        let answer = connection.call(&codec::save(&commands));
        // Reuse the allocation.
        self.deferred = commands.commands;
        self.deferred.clear();
        let result: BatchResult =
            codec::load(&answer).unwrap_or_else(|| (spawner.refuse)("the response could not be decoded"));
        self.view = result.view.map(|view| view.0);
        self.fingerprints = result.fingerprints;
        result.effects
    }

    /// The current fingerprints.
    fn current_fingerprints(&mut self, spawner: Spawner) -> &Fingerprints {
        if self.fingerprints.is_none() {
            self.send_commands(None, false, true, spawner);
        }
        self.fingerprints.get_or_insert_with(|| (spawner.refuse)("no fingerprint"))
    }
}

/// The world's end of the connections to the nodes.
pub struct Remote<X: Protocol> {
    spawner: Spawner,
    nodes: Vec<RefCell<Node>>,
    messages: Slab<Message>,
    inputs: Slab<X::Input>,
    outputs: Slab<X::Output>,
    wants_text: bool,
}

impl<X: Protocol> Remote<X> {
    /// A process for each of the configurations.
    pub fn new(configs: &[X::Config], spawner: Spawner) -> Self {
        let node = |config: &X::Config| RefCell::new(Node { config: config.to_bytes(), ..Node::default() });
        Remote {
            spawner,
            nodes: configs.iter().map(node).collect(),
            messages: Slab::new(),
            inputs: Slab::new(),
            outputs: Slab::new(),
            wants_text: true,
        }
    }

    fn step(&mut self, node: NodeId, command: Command, effects: &mut Vec<Effect>) {
        let nodes = self.nodes.len();
        let spawner = self.spawner;
        let node = self.nodes[node.index()].get_mut();
        let wants_view = std::mem::take(&mut node.was_viewed);
        let compare = std::mem::take(&mut node.was_compared);
        for effect in node.send_commands(Some(command), wants_view, compare, spawner) {
            let effect = match effect {
                RemoteEffect::Send { to, .. } if to.index() >= nodes => {
                    (spawner.refuse)("a message was sent to a node that does not exist")
                }
                RemoteEffect::Send { to, message, text, purpose } => {
                    let message = self.messages.put(Message { bytes: message.0, text: truncate_label(text), purpose });
                    Effect::Send { to, message }
                }
                RemoteEffect::SetTimer { timer, after_us, text, is_upkeep } => {
                    node.timers.push(RunningTimer { id: timer, text: truncate_label(text), is_upkeep });
                    Effect::SetTimer { timer, after_us }
                }
                RemoteEffect::CancelTimer { timer } => {
                    node.timers.retain(|running| running.id != timer);
                    Effect::CancelTimer { timer }
                }
                RemoteEffect::Write(write) => Effect::Write(Box::new(write)),
                RemoteEffect::Sync => Effect::Sync,
                RemoteEffect::Output(output) => match X::Output::from_bytes(&output.0) {
                    Some(output) => Effect::Output { output: self.outputs.put(output) },
                    None => (spawner.refuse)("an output could not be decoded"),
                },
            };
            effects.push(effect);
        }
    }
}

impl<X: Protocol> RawHost for Remote<X> {
    fn expect_words(&mut self, wanted: bool) {
        self.wants_text = wanted;
    }

    fn boot(&mut self, node: NodeId, moment: ClockReading, seed: u64, disk: &Image, effects: &mut Vec<Effect>) {
        let nodes = self.nodes.len();
        let wants_text = self.wants_text;
        let spawn = self.spawner.spawn;
        let slot = self.nodes[node.index()].get_mut();
        // Only a search boots a node that has not crashed before. All its boots share one process, which holds the
        // saved copies.
        slot.connection.get_or_insert_with(spawn);
        slot.timers.clear();
        let disk = disk.clone();
        let config = Blob(slot.config.clone());
        self.step(node, Command::Boot { node, nodes, moment, seed, disk, config, wants_text }, effects);
    }

    fn message(
        &mut self,
        node: NodeId,
        from: NodeId,
        message: Handle,
        moment: ClockReading,
        effects: &mut Vec<Effect>,
    ) {
        let bytes = Blob(self.messages.get(message).bytes.clone());
        self.release(message);
        self.step(node, Command::Message { from, message: bytes, moment }, effects);
    }

    fn timer(&mut self, node: NodeId, timer: TimerId, moment: ClockReading, effects: &mut Vec<Effect>) {
        self.nodes[node.index()].get_mut().timers.retain(|running| running.id != timer);
        self.step(node, Command::Timer { timer, moment }, effects);
    }

    fn input(&mut self, node: NodeId, input: Handle, moment: ClockReading, effects: &mut Vec<Effect>) {
        let input = Blob(self.inputs.take(input).expect("a request is made once").to_bytes());
        self.step(node, Command::Input { input, moment }, effects);
    }

    fn crash(&mut self, node: NodeId) {
        let node = self.nodes[node.index()].get_mut();
        *node = Node { config: std::mem::take(&mut node.config), ..Node::default() };
    }

    fn retain(&mut self, message: Handle) {
        self.messages.retain(message);
    }

    fn release(&mut self, message: Handle) {
        self.messages.take(message);
    }

    fn drop_input(&mut self, input: Handle) {
        self.inputs.take(input);
    }

    fn drop_output(&mut self, output: Handle) {
        self.outputs.take(output);
    }

    fn describe_message(&self, message: Handle) -> String {
        self.messages.get(message).text.clone()
    }

    fn describe_timer(&self, node: NodeId, timer: TimerId) -> String {
        let node = self.nodes[node.index()].borrow();
        node.timers.iter().find(|running| running.id == timer).map_or_else(String::new, |running| running.text.clone())
    }

    fn as_log_message(&self, message: Handle) -> Option<LogMessage> {
        self.messages.get(message).purpose
    }

    fn is_log_upkeep(&self, node: NodeId, timer: TimerId) -> bool {
        self.nodes[node.index()].borrow().timers.iter().any(|running| running.id == timer && running.is_upkeep)
    }

    fn describe_input(&self, input: Handle) -> String {
        truncate_label(self.inputs.get(input).to_string())
    }

    fn describe_output(&self, output: Handle) -> String {
        truncate_label(self.outputs.get(output).to_string())
    }

    fn addressee(&self, output: Handle) -> Option<usize> {
        X::addressee(self.outputs.get(output))
    }

    fn size_bytes(&self, message: Handle) -> usize {
        self.messages.get(message).bytes.len()
    }

    fn message_bytes(&self, message: Handle) -> Vec<u8> {
        self.messages.get(message).bytes.clone()
    }

    fn fingerprint(&self, node: NodeId) -> u64 {
        let mut node = self.nodes[node.index()].borrow_mut();
        if node.connection.is_none() { 0 } else { node.current_fingerprints(self.spawner).state }
    }

    fn message_fingerprint(&self, message: Handle) -> u64 {
        fingerprint(&self.messages.get(message).bytes)
    }

    fn memory_fingerprint(&self, node: NodeId, timers: &[TimerId]) -> u64 {
        let mut node = self.nodes[node.index()].borrow_mut();
        node.was_compared = true;
        let Fingerprints { state, text, timers: known } = node.current_fingerprints(self.spawner);
        let value = |wanted: &TimerId| known.iter().find(|(id, _)| id == wanted).map(|(_, value)| *value);
        fingerprint(&(*state, *text, timers.iter().map(value).collect::<Vec<_>>()))
    }

    fn put_aside(&mut self, node: NodeId) {
        self.nodes[node.index()].get_mut().deferred.push(Command::SaveState);
    }

    fn recall(&mut self, node: NodeId, copy: u32) {
        let node = self.nodes[node.index()].get_mut();
        node.view = None;
        node.fingerprints = None;
        node.deferred.push(Command::RestoreState { copy });
    }
}

impl<X: Protocol> Host<X> for Remote<X> {
    fn put_input(&mut self, input: X::Input) -> Handle {
        self.inputs.put(input)
    }

    fn take_output(&mut self, output: Handle) -> X::Output {
        self.outputs.take(output).expect("an answer is taken once")
    }

    fn view(&self, node: NodeId) -> Option<X::View> {
        let mut node = self.nodes[node.index()].borrow_mut();
        node.connection.as_ref()?;
        node.was_viewed = true;
        if node.view.is_none() {
            node.send_commands(None, true, false, self.spawner);
        }
        let view = node.view.as_deref().and_then(X::View::from_bytes);
        Some(view.unwrap_or_else(|| (self.spawner.refuse)("a view could not be decoded")))
    }

    fn forge(&mut self, message: X::Wire) -> Handle {
        let text = if self.wants_text { truncate_label(format!("{message:?}")) } else { String::new() };
        self.messages.put(Message { bytes: message.to_bytes(), text, purpose: None })
    }

    fn intercept(&mut self, message: Handle) -> X::Wire {
        let wire = X::Wire::from_bytes(&self.messages.get(message).bytes);
        self.messages.take(message);
        wire.unwrap_or_else(|| (self.spawner.refuse)("a message could not be decoded"))
    }
}
