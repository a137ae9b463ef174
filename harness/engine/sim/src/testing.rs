//! Unit tests for a [`Process`]: you call the handlers, one at a time, and look at what they do.
//!
//! `cargo xtask check` chooses the faults for you. In a [`Cluster`] nothing happens unless your test says so: a message
//! stays in flight until you deliver it, and time stands still until you advance it.
//!
//! ```
//! # use sim::{Context, NodeId, Process, testing::Cluster};
//! # #[derive(Clone, Hash)]
//! # struct Echo;
//! # impl Process for Echo {
//! #     type Message = u32;
//! #     type Timer = ();
//! #     type Config = ();
//! #     type Input = u32;
//! #     type Output = u32;
//! #     fn boot(_: &mut Context<'_, Self>) -> Self { Echo }
//! #     fn on_input(&mut self, number: u32, context: &mut Context<'_, Self>) { context.broadcast(number) }
//! #     fn on_message(&mut self, _: NodeId, number: u32, context: &mut Context<'_, Self>) { context.output(number) }
//! #     fn on_timer(&mut self, _: (), _: &mut Context<'_, Self>) {}
//! # }
//! // An `Echo` sends each request to its peers, and they output it.
//! let (mut cluster, [n1, n2, n3]) = Cluster::<Echo>::boot([(); 3]);
//! assert_eq!(cluster.request(n1, 7).sent, [(n2, 7), (n3, 7)]);
//! cluster.lose(n1, n2);
//! assert_eq!(cluster.deliver(n1, n3).outputs, [7]);
//! ```
//!
//! For two kinds of node, use `Cluster<Pair<Server, Client>>`. A node's config says which kind it is: [`Either::First`]
//! or [`Either::Second`]. Its requests, outputs and timers are wrapped in the same way.

use std::collections::VecDeque;
use std::fmt;

use crate::choice::{Random, Seed};
use crate::clock::WALL_START_US;
use crate::disk::{self, Keep};
pub use crate::either::Either;
use crate::hashing::Hashing;
use crate::host::{ClockReading, Effect, TimerId};
use crate::node_id::NodeId;
pub use crate::pair::Pair;
use crate::process::{self, Context, Process, Torn};
use crate::slab::{Slab, Timers};

/// How many handlers one call may run. More than this is taken for a loop without an end.
const MAX_STEPS: usize = 100_000;

/// Nodes that run your process, and the messages in flight between them.
pub struct Cluster<P: Process> {
    nodes: Vec<Node<P>>,
    in_flight: VecDeque<Envelope<P::Message>>,
    now_ms: u64,
}

/// A message that was sent, and not yet delivered or lost.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Envelope<M> {
    /// The sender.
    pub from: NodeId,
    /// The receiver.
    pub to: NodeId,
    /// The message.
    pub message: M,
}

/// The effects of one handler.
pub struct Step<P: Process> {
    /// The node at which the handler ran.
    pub node: NodeId,
    /// The messages that it sent, in order, each with its receiver. They are now [in flight](Cluster::in_flight).
    pub sent: Vec<(NodeId, P::Message)>,
    /// The values that it passed to [`Context::output`], in order.
    pub outputs: Vec<P::Output>,
    /// The names of the values and logs that it changed on the disk, in order.
    pub written: Vec<String>,
    /// Whether every write was synced before a message or an output left. If not, a crash can lose what others already
    /// know.
    pub synced_first: bool,
}

impl<P: Process<Output: fmt::Debug>> fmt::Debug for Step<P> {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut out = out.debug_struct("Step");
        out.field("node", &self.node).field("sent", &self.sent).field("outputs", &self.outputs);
        out.field("written", &self.written).field("synced_first", &self.synced_first).finish()
    }
}

struct Node<P: Process> {
    /// `None` only before the first boot.
    state: Option<P>,
    config: P::Config,
    disk: disk::Disk,
    random: Random,
    hashing: Hashing,
    timers: Timers<P::Timer>,
    /// When each running timer fires, in the order in which they were set.
    deadlines_ms: Vec<(TimerId, u64)>,
    booted_ms: u64,
    boots: u64,
    clock_ms: u64,
}

impl<P: Process> Cluster<P> {
    /// Boots one node for each config, with an empty disk. Returns the cluster and the ids of the nodes, n1 first.
    ///
    /// Messages that the nodes send while they boot are in flight afterwards.
    pub fn boot<const N: usize>(configs: [P::Config; N]) -> (Self, [NodeId; N]) {
        let node = |config| Node {
            state: None,
            config,
            disk: disk::Disk::default(),
            random: Seed::new(0).stream("boot"),
            hashing: Hashing::default(),
            timers: Timers::new(),
            deadlines_ms: Vec::new(),
            booted_ms: 0,
            boots: 0,
            clock_ms: WALL_START_US / 1000,
        };
        let mut cluster = Cluster { nodes: configs.map(node).into(), in_flight: VecDeque::new(), now_ms: 0 };
        let ids = std::array::from_fn(NodeId::new);
        for id in ids {
            cluster.restart(id);
        }
        (cluster, ids)
    }

    /// Hands a node a client's request.
    pub fn request(&mut self, node: NodeId, input: P::Input) -> Step<P> {
        self.handle(node, |state, context| state.on_input(input, context))
    }

    /// Hands a node any message: one that you made, or a duplicate of one that was sent.
    pub fn receive(&mut self, from: NodeId, to: NodeId, message: P::Message) -> Step<P> {
        self.handle(to, |state, context| state.on_message(from, message, context))
    }

    /// Delivers the oldest message in flight on a link. A node's messages to itself wait for this, too.
    ///
    /// # Panics
    ///
    /// If no message is in flight on that link.
    #[track_caller]
    pub fn deliver(&mut self, from: NodeId, to: NodeId) -> Step<P> {
        let message = self.lose(from, to);
        self.receive(from, to, message)
    }

    /// Takes the oldest message in flight on a link out of the network. To delay it, pass it to
    /// [`receive`](Cluster::receive) later.
    ///
    /// # Panics
    ///
    /// If no message is in flight on that link.
    #[track_caller]
    pub fn lose(&mut self, from: NodeId, to: NodeId) -> P::Message {
        let index = self.in_flight.iter().position(|envelope| (envelope.from, envelope.to) == (from, to));
        match index.and_then(|index| self.in_flight.remove(index)) {
            Some(envelope) => envelope.message,
            None => panic!("no message is in flight from {from} to {to}. These are in flight: {:?}", self.in_flight),
        }
    }

    /// Delivers messages, oldest first, until none is in flight. Time does not pass. Returns the steps in order.
    ///
    /// # Panics
    ///
    /// If the nodes never stop sending.
    #[track_caller]
    pub fn deliver_all(&mut self) -> Vec<Step<P>> {
        let mut steps = Vec::new();
        while let Some(Envelope { from, to, message }) = self.in_flight.pop_front() {
            assert!(steps.len() < MAX_STEPS, "the nodes are still sending after {MAX_STEPS} messages");
            steps.push(self.receive(from, to, message));
        }
        steps
    }

    /// Fires a running timer now. Time does not pass.
    ///
    /// # Panics
    ///
    /// If that timer is not running.
    #[track_caller]
    pub fn fire(&mut self, node: NodeId, timer: P::Timer) -> Step<P> {
        match self.nodes[node.index()].timers.running.iter().find(|(_, running)| *running == timer) {
            Some((id, _)) => self.expire(node, *id),
            None => panic!("the timer {timer:?} is not running at {node}. These are running: {:?}", self.timers(node)),
        }
    }

    /// Lets time pass on all clocks, and fires the timers that become due. No message is delivered. Returns the steps
    /// in order.
    ///
    /// # Panics
    ///
    /// If timers never stop firing.
    #[track_caller]
    pub fn advance(&mut self, by_ms: u64) -> Vec<Step<P>> {
        let until_ms = self.now_ms + by_ms;
        let mut steps = Vec::new();
        while let Some((due_ms, node, timer)) = self.next_timer().filter(|(due_ms, ..)| *due_ms <= until_ms) {
            assert!(steps.len() < MAX_STEPS, "timers are still firing after {MAX_STEPS} of them, at {due_ms} ms");
            self.move_to(due_ms);
            steps.push(self.expire(node, timer));
        }
        self.move_to(until_ms);
        steps
    }

    /// Sets a node's wall clock, which [`Context::clock_ms`] shows. Its timers and its monotonic clock do not change.
    pub fn set_clock(&mut self, node: NodeId, clock_ms: u64) {
        self.nodes[node.index()].clock_ms = clock_ms;
    }

    /// Crashes a node and boots it again. It loses its state, its timers, and every write that was not synced.
    pub fn restart(&mut self, id: NodeId) -> Step<P> {
        self.restart_keeping(id, Keep::Nothing)
    }

    /// Crashes a node, and boots it again with an empty disk that [has replaced](crate::Disk::is_replaced) its own.
    pub fn restart_with_lost_disk(&mut self, id: NodeId) -> Step<P> {
        self.restart_keeping(id, Keep::DiskLost)
    }

    fn restart_keeping(&mut self, id: NodeId, keep: Keep) -> Step<P> {
        let node = &mut self.nodes[id.index()];
        node.disk.crash(keep);
        node.timers = Timers::new();
        node.deadlines_ms = Vec::new();
        node.booted_ms = self.now_ms;
        node.boots += 1;
        let seed = Seed::new(node.boots).part("node", id.index() as u64);
        node.random = seed.stream("boot");
        node.hashing = Hashing::new(seed);
        self.step(id, |state, context| *state = Some(P::boot(context)))
    }

    /// The state of a node. A test in the same file can read its private fields.
    pub fn state(&self, node: NodeId) -> &P {
        self.nodes[node.index()].state.as_ref().expect("every node has booted")
    }

    /// The messages in flight, oldest first.
    pub fn in_flight(&self) -> Vec<Envelope<P::Message>> {
        self.in_flight.iter().cloned().collect()
    }

    /// The running timers of a node, each with the milliseconds until it fires. The next to fire comes first.
    pub fn timers(&self, node: NodeId) -> Vec<(P::Timer, u64)> {
        let node = &self.nodes[node.index()];
        let value = |id| node.timers.running.iter().find(|(running, _)| *running == id).map(|(_, timer)| timer.clone());
        let left = |&(id, due_ms): &(TimerId, u64)| Some((value(id)?, due_ms - self.now_ms));
        let mut timers: Vec<_> = node.deadlines_ms.iter().filter_map(left).collect();
        timers.sort_by_key(|(_, left_ms)| *left_ms);
        timers
    }

    /// The value of this name that a node has synced to its disk, if there is one.
    ///
    /// # Panics
    ///
    /// If it was written as another type.
    #[track_caller]
    pub fn synced<T: serde::de::DeserializeOwned>(&self, node: NodeId, name: &str) -> Option<T> {
        process::read(self.nodes[node.index()].disk.durable(), name)
    }

    /// The records that a node has synced to its log of this name, in order.
    ///
    /// # Panics
    ///
    /// If a record was written as another type.
    #[track_caller]
    pub fn synced_log<T: serde::de::DeserializeOwned>(&self, node: NodeId, log: &str) -> Vec<T> {
        let records = process::records(self.nodes[node.index()].disk.durable(), log);
        records.into_iter().collect::<Result<_, Torn>>().expect("a restart here tears no record")
    }

    fn next_timer(&self) -> Option<(u64, NodeId, TimerId)> {
        let nodes = self.nodes.iter().enumerate();
        let all = nodes.flat_map(|(index, node)| node.deadlines_ms.iter().map(move |deadline| (index, deadline)));
        all.map(|(index, (id, due_ms))| (*due_ms, NodeId::new(index), *id)).min_by_key(|(due_ms, ..)| *due_ms)
    }

    fn move_to(&mut self, now_ms: u64) {
        self.nodes.iter_mut().for_each(|node| node.clock_ms += now_ms - self.now_ms);
        self.now_ms = now_ms;
    }

    fn expire(&mut self, id: NodeId, timer: TimerId) -> Step<P> {
        let node = &mut self.nodes[id.index()];
        node.deadlines_ms.retain(|(running, _)| *running != timer);
        let timer = node.timers.expire(timer);
        self.handle(id, |state, context| state.on_timer(timer, context))
    }

    fn handle(&mut self, id: NodeId, handler: impl FnOnce(&mut P, &mut Context<'_, P>)) -> Step<P> {
        self.step(id, |state, context| handler(state.as_mut().expect("every node has booted"), context))
    }

    /// Runs a handler, then carries out its effects in order.
    fn step(&mut self, id: NodeId, handler: impl FnOnce(&mut Option<P>, &mut Context<'_, P>)) -> Step<P> {
        let nodes = self.nodes.len();
        let node = &mut self.nodes[id.index()];
        let mut messages = Slab::new();
        let mut outputs = Vec::new();
        let mut effects = Vec::new();
        let clock_us = node.clock_ms.saturating_mul(1000);
        let elapsed_us = (self.now_ms - node.booted_ms) * 1000;
        let mut context = Context {
            node: id,
            nodes,
            config: &node.config,
            moment: ClockReading { clock_us, elapsed_us },
            random: &mut node.random,
            image: &mut node.disk.written(),
            messages: &mut messages,
            outputs: &mut outputs,
            timers: &mut node.timers,
            effects: &mut effects,
        };
        let entered = node.hashing.enter();
        handler(&mut node.state, &mut context);
        drop(entered);
        let mut step = Step { node: id, sent: Vec::new(), outputs, written: Vec::new(), synced_first: true };
        for effect in effects {
            if matches!(effect, Effect::Send { .. } | Effect::Output { .. }) {
                step.synced_first &= node.disk.unsynced() == 0;
            }
            match effect {
                Effect::Send { to, message } => {
                    let message: P::Message = messages.take_or_clone(message);
                    self.in_flight.push_back(Envelope { from: id, to, message: message.clone() });
                    step.sent.push((to, message));
                }
                Effect::SetTimer { timer, after_us } => node.deadlines_ms.push((timer, self.now_ms + after_us / 1000)),
                Effect::CancelTimer { timer } => node.deadlines_ms.retain(|(running, _)| *running != timer),
                Effect::Write(write) => {
                    step.written.push(write.name().to_owned());
                    node.disk.write(*write);
                }
                Effect::Sync => node.disk.sync(),
                Effect::Output { .. } => {}
            }
        }
        step
    }
}

#[cfg(test)]
mod tests {
    use rand::RngExt;

    use super::*;

    /// A node whose requests are functions, which it runs on its context. It outputs each message and timer, and
    /// answers a number above 0 with the next lower one.
    #[derive(Clone, Hash)]
    struct Obedient {
        count: u32,
        drawn: u64,
    }

    type Order = fn(&mut Context<'_, Obedient>);

    impl Process for Obedient {
        type Message = u32;
        type Timer = char;
        type Config = ();
        type Input = Order;
        type Output = String;

        fn boot(context: &mut Context<'_, Self>) -> Self {
            Obedient { count: context.disk().read("count").unwrap_or(0), drawn: context.random().random() }
        }

        fn on_input(&mut self, order: Order, context: &mut Context<'_, Self>) {
            order(context);
        }

        fn on_message(&mut self, from: NodeId, hops: u32, context: &mut Context<'_, Self>) {
            context.output(format!("{hops} from {from}"));
            if hops > 0 {
                context.send(from, hops - 1);
            }
        }

        fn on_timer(&mut self, timer: char, context: &mut Context<'_, Self>) {
            context.output(format!("{timer} at {}", context.elapsed_ms()));
        }
    }

    fn outputs(steps: Vec<Step<Obedient>>) -> Vec<String> {
        steps.into_iter().flat_map(|step| step.outputs).collect()
    }

    #[test]
    fn messages_wait_until_they_are_delivered_or_lost() {
        let (mut cluster, [n1, n2, n3]) = Cluster::<Obedient>::boot([(); 3]);
        assert_eq!(cluster.request(n1, |context| context.broadcast(2)).sent, [(n2, 2), (n3, 2)]);
        cluster.request(n1, |context| context.broadcast(0));
        assert_eq!(cluster.lose(n1, n3), 2);
        assert_eq!(cluster.deliver(n1, n3).outputs, ["0 from n1"]);
        assert_eq!(cluster.in_flight()[0], Envelope { from: n1, to: n2, message: 2 });
        assert_eq!(outputs(cluster.deliver_all()), ["2 from n1", "0 from n1", "1 from n2", "0 from n1"]);
    }

    #[test]
    #[should_panic = "no message is in flight from n2 to n1. These are in flight: [Envelope { from: n1, to: n2, message: 5 }]"]
    fn a_message_that_was_not_sent_is_not_delivered() {
        let (mut cluster, [n1, n2]) = Cluster::<Obedient>::boot([(); 2]);
        cluster.request(n1, |context| context.broadcast(5));
        cluster.deliver(n2, n1);
    }

    #[test]
    fn timers_fire_in_the_order_of_their_deadlines_unless_they_are_replaced_or_cancelled() {
        let (mut cluster, [n1]) = Cluster::<Obedient>::boot([()]);
        cluster.request(n1, |context| {
            for (timer, after_ms) in [('a', 5), ('b', 20), ('c', 10), ('d', 90), ('e', 99), ('a', 30)] {
                context.set_timer(timer, after_ms);
            }
            context.cancel_timer(&'c');
        });
        assert_eq!(outputs(cluster.advance(30)), ["b at 20", "a at 30"]);
        assert_eq!(cluster.timers(n1), [('d', 60), ('e', 69)]);
        assert_eq!(cluster.fire(n1, 'e').outputs, ["e at 30"]);
        assert_eq!(cluster.timers(n1), [('d', 60)]);
    }

    #[test]
    fn a_restart_loses_timers_and_what_was_not_synced() {
        let (mut cluster, [n1, n2]) = Cluster::<Obedient>::boot([(); 2]);
        let drawn = cluster.state(n1).drawn;
        let step = cluster.request(n1, |context| {
            context.disk().write("count", &1u32);
            context.disk().append("log", &'x');
            context.disk().sync();
            context.broadcast(0);
            context.disk().write("count", &2u32);
            context.set_timer('a', 10);
        });
        assert!(step.synced_first && step.written == ["count", "log", "count"]);
        assert!(!cluster.request(n1, |context| context.output(String::new())).synced_first);
        assert_eq!((cluster.synced(n1, "count"), cluster.synced_log(n1, "log")), (Some(1u32), vec!['x']));
        cluster.restart(n1);
        assert_eq!((cluster.state(n1).count, cluster.timers(n1)), (1, vec![]));
        assert!(cluster.state(n1).drawn != drawn && cluster.state(n2).drawn != drawn);
    }

    #[test]
    fn a_node_knows_that_its_disk_was_replaced_until_it_has_synced_its_recovery() {
        let (mut cluster, [n1]) = Cluster::<Obedient>::boot([()]);
        let is_replaced = |cluster: &mut Cluster<Obedient>| {
            let step = cluster.request(n1, |context| {
                let is_replaced = context.disk().is_replaced();
                context.output(is_replaced.to_string());
            });
            step.outputs == ["true"]
        };
        cluster.request(n1, |context| context.disk().write("count", &1u32));
        cluster.request(n1, |context| context.disk().sync());
        assert!(!is_replaced(&mut cluster));
        cluster.restart_with_lost_disk(n1);
        assert!(is_replaced(&mut cluster) && cluster.state(n1).count == 0);
        cluster.request(n1, |context| context.disk().mark_recovered());
        assert!(!is_replaced(&mut cluster));
        cluster.restart(n1);
        assert!(is_replaced(&mut cluster));
        cluster.request(n1, |context| context.disk().mark_recovered());
        cluster.request(n1, |context| context.disk().sync());
        cluster.restart(n1);
        assert!(!is_replaced(&mut cluster));
    }

    #[test]
    fn two_kinds_of_node_talk_to_each_other() {
        let (mut cluster, [n1, _]) = Cluster::<Pair<Obedient, Obedient>>::boot([Either::First(()), Either::Second(())]);
        cluster.request(n1, Either::First(|context| context.broadcast(0)));
        let steps = cluster.deliver_all();
        assert_eq!(steps[0].outputs, [Either::Second("0 from n1".to_owned())]);
        assert!(format!("{steps:?}").starts_with("[Step { node: n2, sent: [], outputs: [\"0 from n1\"]"));
    }

    #[test]
    fn the_wall_clock_can_be_set_and_the_monotonic_clock_starts_at_each_boot() {
        let (mut cluster, [n1]) = Cluster::<Obedient>::boot([()]);
        cluster.advance(100);
        cluster.restart(n1);
        cluster.set_clock(n1, 5000);
        cluster.advance(7);
        let clocks: Order = |context| context.output(format!("{} {}", context.clock_ms(), context.elapsed_ms()));
        assert_eq!(cluster.request(n1, clocks).outputs, ["5007 7"]);
    }
}
