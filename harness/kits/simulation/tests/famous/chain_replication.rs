//! Chain replication of one register, on three servers, with a master that removes those that have failed.
//!
//! Source: R. van Renesse and F. B. Schneider, *Chain Replication for Supporting High Throughput and Availability*,
//! OSDI 2004, section 3. The bugs are planted: the paper has none of them.
//!
//! Assumptions:
//! - Links are reliable and FIFO, the master never fails, and one server survives. No server is added.
//! - Servers are fail-stop, so the master is never wrong about a failure. Here it relies on heartbeats, which are that
//!   accurate only without pauses and late messages. So the runs have neither, though the paper allows delays.
//! - The paper's master asks the new successor which updates it lacks. Here that server skips those that it has.
//!
//! This file is model-written.

use serde::{Deserialize, Serialize};
use simulation::*;

const SERVERS: usize = 3;
const HEARTBEAT_MS: u64 = 50;
/// Longer than a heartbeat's period and its way, so that only a server that is down is removed.
const SILENCE_MS: u64 = 120;
const RETRY_MS: u64 = 50;

#[derive(Clone, Copy, Debug, PartialEq, Hash, Serialize, Deserialize)]
pub enum Bug {
    MiddleAnswersReads,
    NoResend,
    ResentUpdatesApplyTwice,
}

/// A write stores its own id, so that a read shows which write it has seen.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Request {
    Write { id: u64 },
    Read { id: u64 },
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Reply {
    Written { id: u64 },
    Value { id: u64, value: Option<u64> },
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    Update(u64),
    Ack(u64),
    Heartbeat,
    Chain(Vec<NodeId>),
}

#[derive(Clone, Debug, Hash)]
pub struct Server {
    chain: Vec<NodeId>,
    /// The paper's `Hist`. Its last write is the register's value.
    history: Vec<u64>,
    /// The paper's `Sent`: the updates that the tail may lack.
    sent: Vec<u64>,
}

impl Process for Server {
    type Message = Message;
    type Timer = ();
    type Config = Option<Bug>;
    type Input = Request;
    type Output = Reply;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        context.set_timer((), HEARTBEAT_MS);
        Server { chain: first_chain(), history: Vec::new(), sent: Vec::new() }
    }

    fn on_input(&mut self, request: Request, context: &mut Context<'_, Self>) {
        let is_head = self.predecessor(context.me()).is_none();
        let is_tail = self.successor(context.me()).is_none();
        let answers_reads = is_tail || (!is_head && *context.config() == Some(Bug::MiddleAnswersReads));
        match request {
            Request::Read { id } if answers_reads => {
                context.output(Reply::Value { id, value: self.history.last().copied() });
            }
            // A retry must not take effect twice.
            Request::Write { id } if is_head && !self.history.contains(&id) => self.apply(id, context),
            // The client tries the next server.
            _ => {}
        }
    }

    fn on_message(&mut self, _: NodeId, message: Message, context: &mut Context<'_, Self>) {
        match message {
            Message::Update(id) => {
                if !self.history.contains(&id) || *context.config() == Some(Bug::ResentUpdatesApplyTwice) {
                    self.apply(id, context);
                }
            }
            Message::Ack(id) => self.acknowledge(id, context),
            Message::Chain(chain) => self.adopt(chain, context),
            Message::Heartbeat => unreachable!("only the master gets heartbeats"),
        }
    }

    fn on_timer(&mut self, _: (), context: &mut Context<'_, Self>) {
        context.send(master(), Message::Heartbeat);
        context.set_timer((), HEARTBEAT_MS);
    }
}

impl Server {
    fn predecessor(&self, me: NodeId) -> Option<NodeId> {
        self.chain.windows(2).find(|pair| pair[1] == me).map(|pair| pair[0])
    }

    fn successor(&self, me: NodeId) -> Option<NodeId> {
        self.chain.windows(2).find(|pair| pair[0] == me).map(|pair| pair[1])
    }

    fn apply(&mut self, id: u64, context: &mut Context<'_, Self>) {
        self.history.push(id);
        self.sent.push(id);
        self.pass_on(id, context);
    }

    fn pass_on(&mut self, id: u64, context: &mut Context<'_, Self>) {
        if let Some(successor) = self.successor(context.me()) {
            context.send(successor, Message::Update(id));
        } else {
            context.output(Reply::Written { id });
            self.acknowledge(id, context);
        }
    }

    fn acknowledge(&mut self, id: u64, context: &mut Context<'_, Self>) {
        self.sent.retain(|sent| *sent != id);
        if let Some(predecessor) = self.predecessor(context.me()) {
            context.send(predecessor, Message::Ack(id));
        }
    }

    fn adopt(&mut self, chain: Vec<NodeId>, context: &mut Context<'_, Self>) {
        let old_successor = self.successor(context.me());
        self.chain = chain;
        let successor = self.successor(context.me());
        let forgets = successor.is_some() && *context.config() == Some(Bug::NoResend);
        if successor != old_successor && !forgets {
            // The old successor may have taken these with it. A new tail answers them itself.
            for id in self.sent.clone() {
                self.pass_on(id, context);
            }
        }
    }
}

#[derive(Clone, Debug, Hash)]
pub struct Master {
    chain: Vec<NodeId>,
}

impl Process for Master {
    type Message = Message;
    /// The server that has been silent.
    type Timer = NodeId;
    type Config = ();
    type Input = ();
    type Output = ();

    fn boot(context: &mut Context<'_, Self>) -> Self {
        for server in first_chain() {
            context.set_timer(server, SILENCE_MS);
        }
        Master { chain: first_chain() }
    }

    fn on_input(&mut self, _: (), _: &mut Context<'_, Self>) {}

    fn on_message(&mut self, from: NodeId, _: Message, context: &mut Context<'_, Self>) {
        context.set_timer(from, SILENCE_MS);
    }

    fn on_timer(&mut self, silent: NodeId, context: &mut Context<'_, Self>) {
        self.chain.retain(|server| *server != silent);
        for server in &self.chain {
            context.send(*server, Message::Chain(self.chain.clone()));
        }
    }
}

fn first_chain() -> Vec<NodeId> {
    vec![n(1), n(2), n(3)]
}

fn master() -> NodeId {
    n(4)
}

fn answers(request: &Either<Request, ()>, reply: &Either<Reply, ()>) -> bool {
    match (request, reply) {
        (Either::First(Request::Write { id }), Either::First(Reply::Written { id: answered }))
        | (Either::First(Request::Read { id }), Either::First(Reply::Value { id: answered, .. })) => id == answered,
        _ => false,
    }
}

fn register(value: &mut Option<u64>, request: &Either<Request, ()>) -> Either<Reply, ()> {
    match *request {
        Either::First(Request::Write { id }) => {
            *value = Some(id);
            Either::First(Reply::Written { id })
        }
        Either::First(Request::Read { id }) => Either::First(Reply::Value { id, value: *value }),
        Either::Second(()) => unreachable!("the master gets no requests"),
    }
}

fn chain(bug: Option<Bug>) -> Simulation<Pair<Server, Master>> {
    Simulation::of_two_kinds([bug; SERVERS], [()])
        .request("write", |id, _| Either::First(Request::Write { id }))
        .request("read", |id, _| Either::First(Request::Read { id }))
        .answers(answers)
        .retry_after_ms(RETRY_MS)
        .ordered_links()
        .permanent_crashes(SERVERS - 1)
        .never_crashing(&[master()])
        .linearizable(None, register)
        .eventually("Every request is answered", |state| state.unanswered().next().is_none())
}

pub fn corrected() -> Simulation<Pair<Server, Master>> {
    chain(None)
}

/// A read sees a write that the tail lacks, and a later read at the tail does not.
pub fn middle_answers_reads() -> Simulation<Pair<Server, Master>> {
    chain(Some(Bug::MiddleAnswersReads))
}

/// The updates that a failed middle server has not passed on never reach the tail.
pub fn no_resend() -> Simulation<Pair<Server, Master>> {
    chain(Some(Bug::NoResend))
}

/// The tail applies a resent update that it has already, which brings an old value back.
pub fn resent_updates_apply_twice() -> Simulation<Pair<Server, Master>> {
    chain(Some(Bug::ResentUpdatesApplyTwice))
}

pub const CASE: crate::Case = crate::Case {
    name: "chain_replication::double_update",
    check: |has_bug, seed| chain(has_bug.then_some(Bug::ResentUpdatesApplyTwice)).with_seed(seed).check(),
};

#[test]
#[ignore = "not a test: it fails if the bug is found, to show its story"]
fn double_update() {
    resent_updates_apply_twice().check();
}

#[test]
#[should_panic(expected = "no valid order of the operations gives that result")]
fn a_middle_server_that_answers_reads_is_found() {
    middle_answers_reads().check();
}

#[test]
#[should_panic(expected = "\"Every request is answered\" is false")]
fn a_predecessor_that_does_not_resend_is_found() {
    no_resend().check();
}

/// The middle server fails before it has passed on two acknowledgements, and a read falls between the two resent updates.
fn read_during_the_repair(sim: &mut Script<Pair<Server, Master>>) {
    sim.request(n(1), Either::First(Request::Write { id: 1 }));
    sim.request(n(1), Either::First(Request::Write { id: 2 }));
    while sim.outputs(n(3)).len() < 2 {
        sim.run_for_ms(1);
    }
    sim.crash(n(2));
    for id in 3..SILENCE_MS + HEARTBEAT_MS {
        sim.request(n(3), Either::First(Request::Read { id }));
        sim.run_for_ms(1);
    }
}

#[test]
fn the_corrected_chain_can_be_read_during_a_repair() {
    corrected().script().check_seeds(10, read_during_the_repair);
}

/// `check()` misses this bug with the default settings, so a script shows that it does harm.
#[test]
#[should_panic(expected = "no valid order of the operations gives that result")]
fn a_script_finds_resent_updates_that_apply_twice() {
    resent_updates_apply_twice().script().check_seeds(10, read_during_the_repair);
}
