//! The learner's end of a [`Connection`](super::Connection).
//!
//! Code that is generic over the learner's types is compiled with each submission, and is not optimised. So only
//! [`Code`] is generic, and it does only the work that needs these types. The code that reads commands and writes
//! answers is compiled once, here.

use super::{BatchResult, Command, CommandBatch, Fingerprints, RemoteEffect};
use crate::codec::{self, Blob, Codec};
use crate::disk::Image;
use crate::host::{ClockReading, Effect, Handle, Host, Protocol, RawHost, TimerId};
use crate::local::Local;
use crate::node_id::NodeId;
use crate::process::Process;
use crate::upkeep::LogMessage;

/// A node that serves commands.
pub struct NodeServer {
    make: Make,
    running: Option<Running>,
    /// Empty between two commands; its allocation is reused.
    effects: Vec<Effect>,
}

/// Makes the code from the bytes of a configuration and the number of nodes.
type Make = Box<dyn Fn(&[u8], usize) -> Box<dyn Code>>;

struct Running {
    code: Box<dyn Code>,
    node: NodeId,
    wants_text: bool,
}

impl NodeServer {
    /// Makes a server. Nothing runs until it is told to boot. `make` makes the contract's processes.
    pub fn new<X, P>(make: fn(Vec<X::Config>) -> Local<X, P>) -> Self
    where
        X: Protocol,
        P: Process<Config = X::Config, Input = X::Input, Output = X::Output>,
    {
        NodeServer::from_closure(make)
    }

    /// As [`new`](NodeServer::new), with a closure.
    pub fn from_closure<X, P>(make: impl Fn(Vec<X::Config>) -> Local<X, P> + 'static) -> Self
    where
        X: Protocol,
        P: Process<Config = X::Config, Input = X::Input, Output = X::Output>,
    {
        let make = move |config: &[u8], nodes: usize| -> Box<dyn Code> {
            let config = X::Config::from_bytes(config).expect("configurations come from the judge");
            Box::new(make(vec![config; nodes]))
        };
        NodeServer { make: Box::new(make), running: None, effects: Vec::new() }
    }

    /// Does what a command of [`Remote`](super::Remote) says.
    ///
    /// # Panics
    ///
    /// When the learner's code panics, and when a message can't be read back from its bytes.
    pub fn serve(&mut self, command: &[u8]) -> Vec<u8> {
        let CommandBatch { commands, wants_view, fingerprints, is_hash_hand_written } =
            codec::load(command).expect("orders come from the judge");
        crate::digest::set_hash_is_hand_written(is_hash_hand_written);
        // Take the effects out, so that a handler that panics leaves none behind for the next handler.
        let mut collected = std::mem::take(&mut self.effects);
        for command in commands {
            self.execute(command, &mut collected);
        }
        let running = self.running.as_mut().expect("the first order is to boot");
        let effects = collected.drain(..).map(|effect| running.remote_effect(effect)).collect();
        self.effects = collected;
        let Running { code, node, .. } = running;
        let view = if wants_view { code.view(*node).map(Blob) } else { None };
        codec::save(&BatchResult { effects, view, fingerprints: fingerprints.then(|| code.fingerprints(*node)) })
    }

    fn execute(&mut self, command: Command, effects: &mut Vec<Effect>) {
        if let Command::Boot { node, nodes, moment, seed, disk, config, wants_text } = command {
            let make = || Running { code: (self.make)(&config.0, nodes), node, wants_text };
            return self.running.get_or_insert_with(make).code.boot(node, moment, seed, &disk, effects);
        }
        let Running { code, node, .. } = self.running.as_mut().expect("the first order is to boot");
        match command {
            Command::Boot { .. } => unreachable!("it has just been executed"),
            Command::Message { from, message, moment } => code.message(*node, from, &message.0, moment, effects),
            Command::Timer { timer, moment } => code.timer(*node, timer, moment, effects),
            Command::Input { input, moment } => code.input(*node, &input.0, moment, effects),
            Command::SaveState => code.put_aside(*node),
            Command::RestoreState { copy } => code.recall(*node, copy),
        }
    }
}

impl Running {
    fn remote_effect(&mut self, effect: Effect) -> RemoteEffect {
        let Running { code, node, wants_text } = self;
        match effect {
            Effect::Send { to, message } => {
                let text = if *wants_text { code.describe_message(message) } else { String::new() };
                let purpose = code.as_log_message(message);
                RemoteEffect::Send { to, message: Blob(code.take_message(message)), text, purpose }
            }
            Effect::SetTimer { timer, after_us } => {
                let text = if *wants_text { code.describe_timer(*node, timer) } else { String::new() };
                RemoteEffect::SetTimer { timer, after_us, text, is_upkeep: code.is_log_upkeep(*node, timer) }
            }
            Effect::CancelTimer { timer } => RemoteEffect::CancelTimer { timer },
            Effect::Write(write) => RemoteEffect::Write(*write),
            Effect::Sync => RemoteEffect::Sync,
            Effect::Output { output } => RemoteEffect::Output(Blob(code.take_output(output))),
        }
    }
}

/// The methods that a server needs of a [`Host`], with bytes instead of types. It is not a [`RawHost`], because then
/// all methods of that trait would be compiled with each submission.
trait Code {
    fn boot(&mut self, node: NodeId, moment: ClockReading, seed: u64, disk: &Image, effects: &mut Vec<Effect>);
    fn message(&mut self, node: NodeId, from: NodeId, message: &[u8], moment: ClockReading, effects: &mut Vec<Effect>);
    fn timer(&mut self, node: NodeId, timer: TimerId, moment: ClockReading, effects: &mut Vec<Effect>);
    fn input(&mut self, node: NodeId, input: &[u8], moment: ClockReading, effects: &mut Vec<Effect>);
    fn put_aside(&mut self, node: NodeId);
    fn recall(&mut self, node: NodeId, copy: u32);
    fn take_message(&mut self, message: Handle) -> Vec<u8>;
    fn take_output(&mut self, output: Handle) -> Vec<u8>;
    fn describe_message(&self, message: Handle) -> String;
    fn describe_timer(&self, node: NodeId, timer: TimerId) -> String;
    fn as_log_message(&self, message: Handle) -> Option<LogMessage>;
    fn is_log_upkeep(&self, node: NodeId, timer: TimerId) -> bool;
    fn view(&self, node: NodeId) -> Option<Vec<u8>>;
    fn fingerprints(&self, node: NodeId) -> Fingerprints;
}

impl<X, P> Code for Local<X, P>
where
    X: Protocol,
    P: Process<Config = X::Config, Input = X::Input, Output = X::Output>,
{
    fn boot(&mut self, node: NodeId, moment: ClockReading, seed: u64, disk: &Image, effects: &mut Vec<Effect>) {
        RawHost::boot(self, node, moment, seed, disk, effects);
    }

    fn message(&mut self, node: NodeId, from: NodeId, message: &[u8], moment: ClockReading, effects: &mut Vec<Effect>) {
        let message = self.put_bytes(message);
        RawHost::message(self, node, from, message, moment, effects);
    }

    fn timer(&mut self, node: NodeId, timer: TimerId, moment: ClockReading, effects: &mut Vec<Effect>) {
        RawHost::timer(self, node, timer, moment, effects);
    }

    fn input(&mut self, node: NodeId, input: &[u8], moment: ClockReading, effects: &mut Vec<Effect>) {
        let input = self.put_input(X::Input::from_bytes(input).expect("requests come from the judge"));
        RawHost::input(self, node, input, moment, effects);
    }

    fn put_aside(&mut self, node: NodeId) {
        RawHost::put_aside(self, node);
    }

    fn recall(&mut self, node: NodeId, copy: u32) {
        RawHost::recall(self, node, copy);
    }

    fn take_message(&mut self, message: Handle) -> Vec<u8> {
        self.take_bytes(message)
    }

    fn take_output(&mut self, output: Handle) -> Vec<u8> {
        Host::take_output(self, output).to_bytes()
    }

    fn describe_message(&self, message: Handle) -> String {
        RawHost::describe_message(self, message)
    }

    fn describe_timer(&self, node: NodeId, timer: TimerId) -> String {
        RawHost::describe_timer(self, node, timer)
    }

    fn as_log_message(&self, message: Handle) -> Option<LogMessage> {
        RawHost::as_log_message(self, message)
    }

    fn is_log_upkeep(&self, node: NodeId, timer: TimerId) -> bool {
        RawHost::is_log_upkeep(self, node, timer)
    }

    fn view(&self, node: NodeId) -> Option<Vec<u8>> {
        Host::view(self, node).map(|view| view.to_bytes())
    }

    fn fingerprints(&self, node: NodeId) -> Fingerprints {
        Local::fingerprints(self, node)
    }
}
