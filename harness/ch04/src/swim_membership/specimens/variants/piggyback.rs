//! In the manner of memberlist: targets are drawn at random, and a probe carries only a few recent rumours.
//! Whole tables are exchanged once a second. The incarnation is on the disk, and there are no indirect probes.

use std::collections::{BTreeMap, BTreeSet};

use ch04::swim_membership::{Contact, Leave, Left, Membership};
use harness::{Context, NodeId, Process};
use rand::RngExt;
use rand::seq::IndexedRandom;
use serde::{Deserialize, Serialize};

const PERIOD_MS: u64 = 300;
const SYNC_MS: u64 = 1_000;
const SUSPICION_MS: u64 = 4_000;
const RUMOURS_A_MESSAGE: usize = 8;
const TIMES_TOLD: u32 = 10;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum State {
    Alive,
    Suspect,
    Gone,
}

type Rumour = (u32, State);

#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub enum Kind {
    Ping(u32),
    Ack(u32),
    Pull,
    Push,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    Probe,
    Sync,
    Expire(NodeId),
}

#[derive(Clone, Hash)]
pub struct Node {
    me: NodeId,
    /// The rumour about each node, and how often it has been told.
    known: BTreeMap<NodeId, (Rumour, u32)>,
    waiting: Option<(NodeId, u32)>,
    has_left: bool,
}

impl Node {
    fn others(&self, are_gone: bool) -> Vec<NodeId> {
        let others = self.known.iter().filter(|(node, _)| **node != self.me);
        others.filter(|(_, ((_, state), _))| (*state == State::Gone) == are_gone).map(|(node, _)| *node).collect()
    }

    fn send(&mut self, to: NodeId, kind: Kind, context: &mut Context<'_, Self>) {
        let mut nodes: Vec<NodeId> = self.known.keys().copied().collect();
        if matches!(kind, Kind::Ping(_) | Kind::Ack(_)) {
            nodes.retain(|node| self.known[node].1 < TIMES_TOLD);
            nodes.sort_by_key(|node| self.known[node].1);
            nodes.truncate(RUMOURS_A_MESSAGE);
            nodes.iter().for_each(|node| self.known.get_mut(node).expect("it is a key").1 += 1);
            nodes.extend([self.me, to]);
        }
        let rumours = nodes.into_iter().filter_map(|node| Some((node, self.known.get(&node)?.0))).collect();
        context.send(to, (kind, rumours));
    }

    fn be_born(&mut self, incarnation: u32, context: &mut Context<'_, Self>) {
        context.disk().write("incarnation", &incarnation);
        context.disk().sync();
        self.known.insert(self.me, ((incarnation, State::Alive), 0));
    }

    fn hear(&mut self, node: NodeId, rumour: Rumour, context: &mut Context<'_, Self>) {
        if self.known.get(&node).is_some_and(|(known, _)| rumour <= *known) {
            return;
        }
        if node == self.me {
            return self.be_born(rumour.0 + 1, context);
        }
        self.known.insert(node, (rumour, 0));
        if rumour.1 == State::Suspect {
            context.set_timer(Timer::Expire(node), SUSPICION_MS);
        } else {
            context.cancel_timer(&Timer::Expire(node));
        }
    }

    fn accuse(&mut self, node: NodeId, state: State, context: &mut Context<'_, Self>) {
        let ((incarnation, _), _) = self.known[&node];
        self.hear(node, (incarnation, state), context);
    }

    fn probe(&mut self, context: &mut Context<'_, Self>) {
        if let Some((node, _)) = self.waiting.take() {
            self.accuse(node, State::Suspect, context);
        }
        if let Some(&node) = self.others(false).choose(context.random()) {
            let nonce = context.random().random();
            self.waiting = Some((node, nonce));
            self.send(node, Kind::Ping(nonce), context);
        }
        context.set_timer(Timer::Probe, PERIOD_MS);
    }

    fn sync(&mut self, context: &mut Context<'_, Self>) {
        let (Contact(contact), members) = (*context.config(), self.others(false));
        let mut targets = BTreeSet::from_iter((!members.contains(&contact)).then_some(contact));
        targets.extend(members.choose(context.random()));
        let gone = self.others(true);
        targets.extend(gone.iter().cycle().nth((context.elapsed_ms() / SYNC_MS) as usize));
        targets.into_iter().for_each(|node| self.send(node, Kind::Pull, context));
        context.set_timer(Timer::Sync, SYNC_MS);
    }
}

impl Process for Node {
    type Message = (Kind, Vec<(NodeId, Rumour)>);
    type Timer = Timer;
    type Config = Contact;
    type Input = Leave;
    type Output = Left;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        let mut node = Node { me: context.me(), known: BTreeMap::new(), waiting: None, has_left: false };
        let incarnation = context.disk().read("incarnation").unwrap_or(0u32) + 1;
        node.be_born(incarnation, context);
        node.sync(context);
        node.probe(context);
        node
    }

    fn on_input(&mut self, _: Leave, context: &mut Context<'_, Self>) {
        let ((incarnation, _), _) = self.known[&self.me];
        self.known.insert(self.me, ((incarnation, State::Gone), 0));
        self.others(false).into_iter().for_each(|node| self.send(node, Kind::Push, context));
        self.has_left = true;
        context.output(Left);
    }

    fn on_message(&mut self, from: NodeId, (kind, rumours): Self::Message, context: &mut Context<'_, Self>) {
        if self.has_left {
            return;
        }
        rumours.into_iter().for_each(|(node, rumour)| self.hear(node, rumour, context));
        match kind {
            Kind::Ping(nonce) => self.send(from, Kind::Ack(nonce), context),
            Kind::Ack(nonce) if self.waiting == Some((from, nonce)) => self.waiting = None,
            Kind::Pull => self.send(from, Kind::Push, context),
            Kind::Ack(_) | Kind::Push => {}
        }
    }

    fn on_timer(&mut self, timer: Timer, context: &mut Context<'_, Self>) {
        match timer {
            _ if self.has_left => {}
            Timer::Probe => self.probe(context),
            Timer::Sync => self.sync(context),
            Timer::Expire(node) => self.accuse(node, State::Gone, context),
        }
    }
}

impl Membership for Node {
    fn members(&self) -> BTreeSet<NodeId> {
        self.others(false).into_iter().chain([self.me]).collect()
    }
}
