//! Processes that run inside this operating system process: the learner's code behind the [`host`](crate::host).

use std::any::Any;

use rand::SeedableRng;
use report::picture::Part;

use crate::calls::Reason;
use crate::choice::{Random, Seed};
use crate::codec::Codec;
use crate::describe::{self, truncate_label};
use crate::digest::{fingerprint, is_hash_hand_written};
use crate::disk::Image;
use crate::hashing::Hashing;
use crate::host::{ClockReading, Effect, Fingerprints, Handle, Host, Protocol, RawHost, TimerId};
use crate::inspect;
use crate::narration;
use crate::node_id::NodeId;
use crate::process::{Context, Process};
use crate::running::{self, HandlerKind};
use crate::slab::{Slab, Timers};
use crate::trail;
use crate::upkeep::LogMessage;

struct Node<P: Process> {
    config: P::Config,
    memory: Memory<P>,
    saved_copies: Vec<Memory<P>>,
}

/// The whole state of a node, and what it sees on its disk.
#[derive(Clone)]
struct Memory<P: Process> {
    process: Option<P>,
    timers: Timers<P::Timer>,
    random: Random,
    hashing: Hashing,
    image: Image,
}

impl<P: Process> Memory<P> {
    fn before_boot(seed: u64, image: Image) -> Self {
        let random = Random::seed_from_u64(seed);
        Memory { process: None, timers: Timers::new(), random, hashing: Hashing::new(Seed::new(seed)), image }
    }

    fn empty() -> Self {
        Memory::before_boot(0, Image::default())
    }
}

/// A node is dropped when it crashes, when a search goes back, and after the run. No real machine runs a destructor at
/// any of these, so a panic in one is not a failure.
impl<P: Process> Drop for Memory<P> {
    fn drop(&mut self) {
        if let Some(process) = self.process.take() {
            describe::run_describing(|| drop(process));
        }
    }
}

/// The learner's processes, one for each node.
pub struct Local<X: Protocol, P: Process> {
    nodes: Vec<Node<P>>,
    messages: Slab<P::Message>,
    inputs: Slab<P::Input>,
    outputs: Slab<P::Output>,
    view: fn(&P) -> X::View,
    forge: fn(X::Wire) -> P::Message,
    intercept: fn(P::Message) -> X::Wire,
}

impl<X, P> Local<X, P>
where
    X: Protocol,
    P: Process<Config = X::Config, Input = X::Input, Output = X::Output>,
{
    /// A process for each of the configurations. `view` reads what can be observed.
    pub fn new(configs: Vec<X::Config>, view: fn(&P) -> X::View) -> Self {
        let node = |config| Node { config, memory: Memory::empty(), saved_copies: Vec::new() };
        Local {
            nodes: configs.into_iter().map(node).collect(),
            messages: Slab::new(),
            inputs: Slab::new(),
            outputs: Slab::new(),
            view,
            forge: |_| unreachable!("the contract leaves the messages free, so the world sends none"),
            intercept: |_| unreachable!("the contract leaves the messages free, so the world receives none"),
        }
    }

    /// Lets the world send and receive messages itself, if the contract fixes the message type.
    pub fn with_wire(self, forge: fn(X::Wire) -> P::Message, intercept: fn(P::Message) -> X::Wire) -> Self {
        Local { forge, intercept, ..self }
    }

    /// Stores a message that was made elsewhere.
    ///
    /// # Panics
    ///
    /// If the message can't be decoded. That means that its type can't read what it writes.
    pub(crate) fn put_bytes(&mut self, bytes: &[u8]) -> Handle {
        match postcard::from_bytes(bytes) {
            Ok(message) => self.messages.put(message),
            Err(error) => panic!(
                "a message can't be read back from its bytes as {}: {error}. The serde attributes `untagged`, `tag`, \
                 `flatten`, `skip` and the like don't work with the wire format, which is not self-describing",
                std::any::type_name::<P::Message>()
            ),
        }
    }

    /// Takes a message out, as bytes.
    ///
    /// # Panics
    ///
    /// If the message can't be encoded.
    pub(crate) fn take_bytes(&mut self, message: Handle) -> Vec<u8> {
        let message = self.messages.take_or_clone(message);
        match postcard::to_allocvec(&message) {
            Ok(bytes) => bytes,
            Err(error) => {
                panic!("a message of type {} can't be written: {error}", std::any::type_name::<P::Message>())
            }
        }
    }

    /// The fingerprints of a node's whole state, in pieces that can be compared elsewhere.
    pub(crate) fn fingerprints(&self, node: NodeId) -> Fingerprints {
        let timers = &self.nodes[node.index()].memory.timers.running;
        let timers = timers.iter().map(|(id, timer)| (*id, fingerprint(timer))).collect();
        Fingerprints { state: self.fingerprint(node), text: self.text_fingerprint(node), timers }
    }

    /// A hash of the `Debug` text of a node's state, if its own hash may leave something out.
    fn text_fingerprint(&self, node: NodeId) -> Option<u64> {
        if !is_hash_hand_written() || self.nodes[node.index()].memory.process.is_none() {
            return None;
        }
        match self.describe_memory(node) {
            inspect::Memory::Whole(text) | inspect::Memory::Cut(text) => Some(fingerprint(&text)),
            _ => None,
        }
    }

    fn step(
        &mut self,
        node: NodeId,
        moment: ClockReading,
        (kind, reason): (HandlerKind, Option<Reason>),
        effects: &mut Vec<Effect>,
        handler: impl FnOnce(&mut Option<P>, &mut Context<'_, P>),
    ) {
        let earlier_effects = effects.len();
        let nodes = self.nodes.len();
        let Node { config, memory, .. } = &mut self.nodes[node.index()];
        let Memory { process, timers, random, hashing, image } = memory;
        let mut context = Context {
            node,
            nodes,
            config,
            moment,
            random,
            image,
            messages: &mut self.messages,
            outputs: &mut self.outputs,
            timers,
            effects,
        };
        // The call is recorded first, because the handler may panic.
        let is_recorded = reason.map(|reason| inspect::record_call(kind, reason)).is_some();
        if is_recorded && trail::is_enabled() {
            trail::set_on(inspect::is_recording_states());
        }
        running::begin(node, kind);
        let entered = hashing.enter();
        handler(process, &mut context);
        drop(entered);
        running::end();
        if is_recorded {
            trail::set_on(false);
            inspect::record_effects(&effects[earlier_effects..]);
        }
    }
}

impl<X, P> RawHost for Local<X, P>
where
    X: Protocol,
    P: Process<Config = X::Config, Input = X::Input, Output = X::Output>,
{
    fn boot(&mut self, node: NodeId, moment: ClockReading, seed: u64, disk: &Image, effects: &mut Vec<Effect>) {
        self.nodes[node.index()].memory = Memory::before_boot(seed, disk.clone());
        let config = &self.nodes[node.index()].config;
        let reason = inspect::is_recording_calls().then(|| Reason::Boot { seed, config: config.to_bytes() });
        self.step(node, moment, (HandlerKind::Boot, reason), effects, |process, context| {
            *process = Some(P::boot(context))
        });
    }

    fn message(
        &mut self,
        node: NodeId,
        from: NodeId,
        message: Handle,
        moment: ClockReading,
        effects: &mut Vec<Effect>,
    ) {
        let reason = inspect::is_recording_calls().then(|| Reason::Message {
            from,
            message,
            bytes: self.message_bytes(message),
        });
        let _call = narration::begin_call(|| format!("{} from {from}", self.describe_message(message)));
        let message = self.messages.take_or_clone(message);
        self.step(node, moment, (HandlerKind::Message, reason), effects, |process, context| {
            let process = process.as_mut().expect("the world delivers only to nodes that are up");
            process.on_message(from, message, context);
        });
    }

    fn timer(&mut self, node: NodeId, timer: TimerId, moment: ClockReading, effects: &mut Vec<Effect>) {
        let reason = inspect::is_recording_calls().then(|| Reason::Timer(self.describe_timer(node, timer)));
        let _call = narration::begin_call(|| format!("the timer {}", self.describe_timer(node, timer)));
        let timer = self.nodes[node.index()].memory.timers.expire(timer);
        self.step(node, moment, (HandlerKind::Timer, reason), effects, |process, context| {
            let process = process.as_mut().expect("a node that is down has no timers");
            process.on_timer(timer, context);
        });
    }

    fn input(&mut self, node: NodeId, input: Handle, moment: ClockReading, effects: &mut Vec<Effect>) {
        let _call = narration::begin_call(|| format!("the request \"{}\"", self.describe_input(input)));
        let input = self.inputs.take(input).expect("a request is made once");
        let reason = inspect::is_recording_calls().then(|| Reason::Request(input.to_bytes()));
        self.step(node, moment, (HandlerKind::Input, reason), effects, |process, context| {
            let process = process.as_mut().expect("the world hands requests only to nodes that are up");
            process.on_input(input, context);
        });
    }

    fn crash(&mut self, node: NodeId) {
        self.nodes[node.index()].memory = Memory::empty();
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
        truncate_label(format!("{:?}", self.messages.get(message)))
    }

    fn describe_timer(&self, node: NodeId, timer: TimerId) -> String {
        let running = &self.nodes[node.index()].memory.timers.running;
        running.iter().find(|(id, _)| *id == timer).map_or_else(String::new, |(_, timer)| format!("{timer:?}"))
    }

    fn as_log_message(&self, message: Handle) -> Option<LogMessage> {
        P::as_log_message(self.messages.get(message))
    }

    fn is_log_upkeep(&self, node: NodeId, timer: TimerId) -> bool {
        let running = &self.nodes[node.index()].memory.timers.running;
        running.iter().any(|(id, value)| *id == timer && P::is_log_upkeep(value))
    }

    fn describe_memory(&self, node: NodeId) -> inspect::Memory {
        let process = self.nodes[node.index()].memory.process.as_ref().expect("only a node that is up has a memory");
        describe::describe_memory(&|show| process.show_state_parts(show))
    }

    fn picture(&self, node: NodeId) -> Vec<Part> {
        self.view(node).map_or_else(Vec::new, |view| X::picture(&view))
    }

    fn show_state(&self, node: NodeId, show: &mut dyn FnMut(&dyn Any)) {
        self.nodes[node.index()].memory.process.iter().for_each(|process| process.show_state_parts(show));
    }

    fn message_value(&self, message: Handle) -> Option<&dyn Any> {
        Some(self.messages.get(message))
    }

    fn describe_input(&self, input: Handle) -> String {
        truncate_label(self.inputs.get(input).to_string())
    }

    fn describe_output(&self, output: Handle) -> String {
        truncate_label(self.outputs.get(output).to_string())
    }

    fn figures(&self, output: Handle) -> Vec<inspect::Figure> {
        X::figures(self.outputs.get(output))
    }

    fn addressee(&self, output: Handle) -> Option<usize> {
        X::addressee(self.outputs.get(output))
    }

    fn size_bytes(&self, message: Handle) -> usize {
        postcard::experimental::serialized_size(self.messages.get(message)).unwrap_or_default()
    }

    fn message_bytes(&self, message: Handle) -> Vec<u8> {
        postcard::to_allocvec(self.messages.get(message)).unwrap_or_default()
    }

    fn fingerprint(&self, node: NodeId) -> u64 {
        self.nodes[node.index()].memory.process.as_ref().map_or(0, fingerprint)
    }

    fn message_fingerprint(&self, message: Handle) -> u64 {
        fingerprint(&self.message_bytes(message))
    }

    fn memory_fingerprint(&self, node: NodeId, timers: &[TimerId]) -> u64 {
        let Memory { process, timers: known, .. } = &self.nodes[node.index()].memory;
        let value = |wanted: &TimerId| known.running.iter().find(|(id, _)| id == wanted).map(|(_, value)| value);
        let timers: Vec<Option<&P::Timer>> = timers.iter().map(value).collect();
        fingerprint(&(process, timers, self.text_fingerprint(node)))
    }

    fn put_aside(&mut self, node: NodeId) {
        let Node { memory, saved_copies, .. } = &mut self.nodes[node.index()];
        saved_copies.push(memory.clone());
    }

    fn recall(&mut self, node: NodeId, copy: u32) {
        let node = &mut self.nodes[node.index()];
        node.memory.clone_from(&node.saved_copies[copy as usize]);
    }
}

impl<X, P> Host<X> for Local<X, P>
where
    X: Protocol,
    P: Process<Config = X::Config, Input = X::Input, Output = X::Output>,
{
    fn put_input(&mut self, input: X::Input) -> Handle {
        self.inputs.put(input)
    }

    fn take_output(&mut self, output: Handle) -> X::Output {
        self.outputs.take(output).expect("an answer is taken once")
    }

    fn view(&self, node: NodeId) -> Option<X::View> {
        let memory = &self.nodes[node.index()].memory;
        // A copy, because looking at a node must not change it.
        let mut hashing = memory.hashing;
        let _entered = hashing.enter();
        memory.process.as_ref().map(self.view)
    }

    fn forge(&mut self, message: X::Wire) -> Handle {
        self.messages.put((self.forge)(message))
    }

    fn intercept(&mut self, message: Handle) -> X::Wire {
        (self.intercept)(self.messages.take_or_clone(message))
    }
}
