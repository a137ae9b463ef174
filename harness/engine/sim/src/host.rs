//! The interface between a world and the processes in it.
//!
//! The world reaches processes only through [`RawHost`]. It boots them, makes them take a step, reads what can be
//! observed, and takes a fingerprint of their state. Only plain data and handles cross this interface. Messages, timers
//! and requests stay on the side of the processes, and the world moves their handles. That keeps the event loop free of
//! generics, so it is compiled once and not in every learner's crate. It needs no serialization while both sides share
//! a process, and little when they don't.

use std::any::Any;

use report::picture::Part;
use serde::{Deserialize, Serialize};

use crate::codec::Codec;
use crate::describe::Memory;
use crate::disk::{Image, Write};
use crate::event::Tone;
use crate::figure::Figure;
use crate::node_id::NodeId;
use crate::upkeep::LogMessage;

/// Refers to a value that stays with the processes: a message, a request, an answer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Handle(pub u32);

/// A timer of a node; unique among those that run at that node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct TimerId(pub u32);

/// The readings of a node's clocks when a handler is called.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ClockReading {
    /// The wall clock, in microseconds.
    pub clock_us: u64,
    /// Time since the boot on the monotonic clock, in microseconds.
    pub elapsed_us: u64,
}

/// An action that a handler asks for.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Effect {
    /// A message is sent.
    Send {
        /// The receiver.
        to: NodeId,
        /// The message to send.
        message: Handle,
    },
    /// A timer is started.
    SetTimer {
        /// The timer to start.
        timer: TimerId,
        /// How long until it fires, in microseconds of the node's own time.
        after_us: u64,
    },
    /// A timer is stopped.
    CancelTimer {
        /// The timer to stop.
        timer: TimerId,
    },
    /// Something is written, but is not yet durable.
    Write(Box<Write>),
    /// Everything written so far becomes durable.
    Sync,
    /// An output is sent to clients.
    Output {
        /// The output to send.
        output: Handle,
    },
}

/// The calls from the world to the processes. Each step appends its effects.
pub trait RawHost {
    /// Says, before any other call, whether descriptions will be asked for. A quiet run needs none.
    fn expect_words(&mut self, _wanted: bool) {}

    /// A node starts from its disk, with random numbers from `seed`.
    fn boot(&mut self, node: NodeId, moment: ClockReading, seed: u64, disk: &Image, effects: &mut Vec<Effect>);

    /// A message reaches a node. The world gives up one reference to the message.
    fn message(&mut self, node: NodeId, from: NodeId, message: Handle, moment: ClockReading, effects: &mut Vec<Effect>);

    /// A timer of a node fires.
    fn timer(&mut self, node: NodeId, timer: TimerId, moment: ClockReading, effects: &mut Vec<Effect>);

    /// A client's request reaches a node.
    fn input(&mut self, node: NodeId, input: Handle, moment: ClockReading, effects: &mut Vec<Effect>);

    /// A node crashes and loses its in-memory state.
    fn crash(&mut self, node: NodeId);

    /// The message will be delivered one more time.
    fn retain(&mut self, message: Handle);

    /// The message will be delivered one time fewer.
    fn release(&mut self, message: Handle);

    /// The request will never be made.
    fn drop_input(&mut self, input: Handle);

    /// The answer will never be asked for.
    fn drop_output(&mut self, output: Handle);

    /// Describes a message.
    fn describe_message(&self, message: Handle) -> String;

    /// Describes a running timer.
    fn describe_timer(&self, node: NodeId, timer: TimerId) -> String;

    /// What a message is for, if it belongs to the course's own log.
    fn as_log_message(&self, _message: Handle) -> Option<LogMessage> {
        None
    }

    /// Whether a running timer only repeats messages of the course's own log.
    fn is_log_upkeep(&self, _node: NodeId, _timer: TimerId) -> bool {
        false
    }

    /// Describes the state of a node that is up, if a description is available.
    fn describe_memory(&self, _node: NodeId) -> Memory {
        Memory::Unrecorded
    }

    /// The [picture](Protocol::picture) of a node that is up.
    fn picture(&self, _node: NodeId) -> Vec<Part> {
        Vec::new()
    }

    /// Shows the parts of a node's state, if it is up and runs in this process.
    fn show_state(&self, _node: NodeId, _show: &mut dyn FnMut(&dyn Any)) {}

    /// A message as its own type, if the nodes run in this process.
    fn message_value(&self, _message: Handle) -> Option<&dyn Any> {
        None
    }

    /// Describes a request.
    fn describe_input(&self, input: Handle) -> String;

    /// Describes an answer.
    fn describe_output(&self, output: Handle) -> String;

    /// The [figures](Protocol::figures) of an answer.
    fn figures(&self, _output: Handle) -> Vec<Figure> {
        Vec::new()
    }

    /// The client that an answer is for, if any; see [`Protocol::addressee`].
    fn addressee(&self, output: Handle) -> Option<usize>;

    /// The size of a message on the wire.
    fn size_bytes(&self, message: Handle) -> usize;

    /// A message as it is on the wire. Without it, [triggers](crate::trigger) can't tell messages apart.
    fn message_bytes(&self, _message: Handle) -> Vec<u8> {
        Vec::new()
    }

    /// A hash of a node's state: equal states have equal hashes. Zero while the node is down.
    fn fingerprint(&self, node: NodeId) -> u64;

    /// A hash of a message: equal messages have equal hashes.
    fn message_fingerprint(&self, message: Handle) -> u64;

    /// A hash of a node's state and its running timers, in this order. Equal states with equal timers have equal
    /// hashes.
    fn memory_fingerprint(&self, node: NodeId, timers: &[TimerId]) -> u64;

    /// Saves a copy of a node's whole state, for a search that continues from it more than once. The copies of a node
    /// are numbered from zero.
    fn put_aside(&mut self, node: NodeId);

    /// Restores the node's state from that copy. The copy is kept.
    fn recall(&mut self, node: NodeId, copy: u32);
}

/// The types of one protocol, as its contract fixes them.
pub trait Protocol: 'static {
    /// The configuration that a node gets at boot.
    type Config: Codec + Clone + std::fmt::Debug + 'static;
    /// A client's request. Its `Display` is shown in diagrams.
    type Input: Codec + std::fmt::Display + 'static;
    /// A node's output to its clients. Its `Display` is shown in diagrams.
    type Output: Codec + std::fmt::Display + 'static;
    /// The state of a node that is visible from outside.
    type View: Codec + 'static;
    /// The message type, if the contract fixes it. Then the world can send messages of its own. `()` if the learner is
    /// free to choose.
    type Wire: Codec + std::fmt::Debug + 'static;

    /// The client that an answer is for, as an index into the world's clients. If there is one, the answer is drawn as
    /// an arrow to that client's lane, and otherwise as a note.
    fn addressee(_output: &Self::Output) -> Option<usize> {
        None
    }

    /// The notes in a diagram for a node whose view has changed. The earlier view is given if it is known.
    fn news(_before: Option<&Self::View>, _now: &Self::View) -> Vec<(Tone, String)> {
        Vec::new()
    }

    /// The notes for a node that has just restarted with this view. A view that is not worth a note at the first boot,
    /// such as an empty one, may be worth one then.
    fn news_after_restart(now: &Self::View) -> Vec<(Tone, String)> {
        Self::news(None, now)
    }

    /// The numbers in an output that a page draws, so that its script need not look for them in the output's text.
    fn figures(_output: &Self::Output) -> Vec<Figure> {
        Vec::new()
    }

    /// How a page draws a node with this view, beside the node's own fields.
    fn picture(_view: &Self::View) -> Vec<Part> {
        Vec::new()
    }
}

/// The host for the processes of one protocol, with typed access to what crosses the interface.
pub trait Host<X: Protocol>: RawHost {
    /// Stores a request and returns its handle for [`RawHost::input`].
    fn put_input(&mut self, input: X::Input) -> Handle;

    /// Takes an answer out of the host.
    fn take_output(&mut self, output: Handle) -> X::Output;

    /// The visible state of a node; `None` while it is down.
    fn view(&self, node: NodeId) -> Option<X::View>;

    /// Stores a forged message, which no process has made.
    fn forge(&mut self, message: X::Wire) -> Handle;

    /// Takes out a message whose receiver runs no process.
    fn intercept(&mut self, message: Handle) -> X::Wire;
}

/// The fingerprints of a state and of each running timer.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct Fingerprints {
    pub state: u64,
    /// Of its `Debug` text, if its [`Hash` is hand-written](crate::digest::set_hash_is_hand_written).
    pub text: Option<u64>,
    pub timers: Vec<(TimerId, u64)>,
}
