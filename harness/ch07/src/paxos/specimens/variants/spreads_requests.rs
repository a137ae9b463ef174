//! Requests spread like rumours, so every node proposes. Each repeats its state until it decides, also to a paused node.

use ch07::paxos::{Decided, Paxos, Propose, Value};
use harness::{Context, NodeId, Process};
use rand::RngExt as _;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

type Ballot = (u64, usize);

#[derive(Clone, Copy, Debug, Hash, Default, PartialEq, Serialize, Deserialize)]
pub struct State {
    promised: Ballot,
    vote: Option<(Ballot, Value)>,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Message {
    state: State,
    want: Option<Value>,
    done: Option<Value>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    Tick,
    Lead,
}

#[derive(Clone, Debug, Hash, Default)]
pub struct Node {
    state: State,
    want: Option<Value>,
    done: Option<Value>,
    view: BTreeMap<NodeId, State>,
    leading: Option<Ballot>,
}

impl Node {
    fn save(&self, context: &mut Context<'_, Self>) {
        context.disk().write("state", &self.state);
        context.disk().sync();
    }

    fn message(&self) -> Message {
        Message { state: self.state, want: self.want, done: self.done }
    }

    fn wait(&self, context: &mut Context<'_, Self>) {
        let wait_ms = context.random().random_range(400..800);
        context.set_timer(Timer::Lead, wait_ms);
    }

    fn lead(&mut self, context: &mut Context<'_, Self>) {
        self.state.promised = (self.state.promised.0 + 1, context.me().index());
        self.leading = Some(self.state.promised);
        self.save(context);
        context.broadcast(self.message());
        self.wait(context);
    }

    fn learn(&mut self, value: Value, context: &mut Context<'_, Self>) {
        self.done = Some(value);
        context.output(Decided(value));
        context.broadcast(self.message());
    }
}

impl Process for Node {
    type Message = Message;
    type Timer = Timer;
    type Config = ();
    type Input = Propose;
    type Output = Decided;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        Node { state: context.disk().read("state").unwrap_or_default(), ..Node::default() }
    }

    fn on_input(&mut self, Propose(value): Propose, context: &mut Context<'_, Self>) {
        if let Some(value) = self.done {
            return self.learn(value, context);
        }
        if self.want.is_none() {
            self.want = Some(value);
            self.lead(context);
            context.set_timer(Timer::Tick, 60);
        }
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        if self.done.is_some() {
            if message.done.is_none() {
                context.send(from, self.message());
            }
            return;
        }
        if let Some(value) = message.done {
            return self.learn(value, context);
        }
        if self.want.is_none() {
            self.want = message.want;
            context.set_timer(Timer::Tick, 1);
            self.wait(context);
        }
        let (old, half) = (self.state, context.node_count() / 2);
        if message.state.promised > self.state.promised {
            self.state.promised = message.state.promised;
            self.wait(context);
        }
        if message.state.vote.is_some_and(|vote| vote.0 >= self.state.promised) {
            self.state.vote = message.state.vote;
        }
        self.view.insert(from, message.state);
        let ballot = self.state.promised;
        if self.leading == Some(ballot) && self.view.values().filter(|peer| peer.promised == ballot).count() >= half {
            let best = self.view.values().filter_map(|peer| peer.vote).chain(self.state.vote).max();
            self.state.vote = Some((ballot, best.map(|vote| vote.1).or(self.want).unwrap()));
            self.leading = None;
        }
        if self.state != old {
            self.save(context);
        }
        if let Some(vote) = self.state.vote {
            if self.view.values().filter(|peer| peer.vote == Some(vote)).count() >= half {
                self.learn(vote.1, context);
            }
        }
    }

    fn on_timer(&mut self, timer: Timer, context: &mut Context<'_, Self>) {
        if self.done.is_some() {
            return;
        }
        match timer {
            Timer::Tick => {
                context.broadcast(self.message());
                context.set_timer(timer, 60);
            }
            Timer::Lead => self.lead(context),
        }
    }
}

impl Paxos for Node {}
