//! In the manner of SWIM: probes one node after another, directly and then through others, and piggybacks the news on
//! the probes. An opinion about a node carries an incarnation, which only that node may raise, to refute it. The
//! incarnation comes from the wall clock at boot, so it needs no disk. If the wall clock has gone back, the node hears
//! of a greater incarnation of itself and continues from there. Only timers measure time, so a pause of this node
//! changes nothing.

use std::collections::{BTreeMap, BTreeSet};
use std::convert::Infallible;

use ch04::failure_detector::FailureDetector;
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

/// An opinion about a node. The greater incarnation wins; if they are equal, the worse opinion wins.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Opinion {
    incarnation: u64,
    dead: bool,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Kind {
    Ping(u32),
    Ack(u32),
    PleasePing(NodeId, u32),
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Message {
    kind: Kind,
    news: Vec<(NodeId, Opinion)>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    Probe,
    AskOthers(NodeId, u32),
    GiveUp(NodeId, u32),
}

const PERIOD_MS: u64 = 330;
/// How often a piece of news is passed on.
const REPEATS: u32 = 12;

#[derive(Clone, Hash)]
pub struct Node {
    opinions: BTreeMap<NodeId, Opinion>,
    /// News, with how often it will still be passed on.
    news: BTreeMap<NodeId, u32>,
    round: u32,
    /// Unanswered probes, and their targets.
    open: BTreeMap<u32, NodeId>,
    /// Probes made for other nodes. Maps our probe number to the node that asked and its probe number.
    errands: BTreeMap<u32, (NodeId, u32)>,
    patience_ms: BTreeMap<NodeId, u64>,
    turn: usize,
    probes_from_afar: usize,
}

impl Node {
    fn send(&mut self, to: NodeId, kind: Kind, context: &mut Context<'_, Self>) {
        // A node that is thought dead should hear of that first. Deaths come next, or the news of 30 boots would crowd
        // them out.
        let mut chosen: Vec<NodeId> = self.news.keys().copied().collect();
        chosen.sort_by_key(|node| (*node != to, !self.opinions[node].dead, std::cmp::Reverse(self.news[node]), *node));
        let mut news = Vec::new();
        let me = context.me();
        news.push((me, self.opinions[&me]));
        if self.opinions[&to].dead {
            news.push((to, self.opinions[&to]));
        }
        for node in chosen.into_iter().filter(|node| *node != to && *node != me).take(8) {
            news.push((node, self.opinions[&node]));
            let left = self.news.get_mut(&node).expect("it was just listed");
            *left -= 1;
            if *left == 0 {
                self.news.remove(&node);
            }
        }
        context.send(to, Message { kind, news });
    }

    fn learn(&mut self, node: NodeId, opinion: Opinion, me: NodeId) {
        let known = self.opinions.get_mut(&node).expect("everybody is known");
        if opinion <= *known {
            return;
        }
        let was_mistaken = known.dead && !opinion.dead;
        if opinion.incarnation > known.incarnation {
            // The node has been alive since it was probed, even if it was down when the probe came.
            self.open.retain(|_, target| *target != node);
        }
        *known = opinion;
        if node == me && opinion.dead {
            *known = Opinion { incarnation: opinion.incarnation + 1, dead: false };
        }
        self.news.insert(node, REPEATS);
        if was_mistaken && node != me {
            let patience = self.patience_ms.entry(node).or_insert(600);
            *patience = (*patience * 3).min(5_500);
        }
    }
}

impl Process for Node {
    type Message = Message;
    type Timer = Timer;
    type Config = ();
    type Input = Infallible;
    type Output = Infallible;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        let mut opinions: BTreeMap<NodeId, Opinion> = context.nodes().map(|node| (node, Opinion::default())).collect();
        let me = context.me();
        opinions.insert(me, Opinion { incarnation: context.clock_ms(), dead: false });
        context.set_timer(Timer::Probe, PERIOD_MS);
        Node {
            opinions,
            news: BTreeMap::from([(me, REPEATS)]),
            round: 0,
            open: BTreeMap::new(),
            errands: BTreeMap::new(),
            patience_ms: BTreeMap::new(),
            turn: 0,
            probes_from_afar: 0,
        }
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        for (node, opinion) in message.news {
            self.learn(node, opinion, context.me());
        }
        match message.kind {
            Kind::Ping(round) => self.send(from, Kind::Ack(round), context),
            Kind::PleasePing(target, theirs) => {
                self.round += 1;
                self.errands.insert(self.round, (from, theirs));
                let round = self.round;
                self.send(target, Kind::Ping(round), context);
            }
            Kind::Ack(round) => {
                if let Some((asked_by, theirs)) = self.errands.remove(&round) {
                    self.send(asked_by, Kind::Ack(theirs), context);
                } else if let Some(target) = self.open.remove(&round) {
                    context.cancel_timer(&Timer::AskOthers(target, round));
                    context.cancel_timer(&Timer::GiveUp(target, round));
                }
            }
        }
        // The sender is alive, so probes that were lost in a partition must not count against it later.
        self.open.retain(|_, target| *target != from);
    }

    fn on_timer(&mut self, timer: Timer, context: &mut Context<'_, Self>) {
        let peers: Vec<NodeId> = context.peers().collect();
        match timer {
            Timer::Probe => {
                // All nodes use the same distance in a round, so that no node is probed by all at once. The powers of 3
                // modulo 31 are all distances in a scattered order, which spreads news faster than counting up.
                let powers = std::iter::successors(Some(1), |power| Some(power * 3 % 31));
                let mut distances = powers.filter(|distance| *distance <= peers.len());
                let offset = distances.nth(self.turn % peers.len()).expect("the powers go on for ever");
                self.turn += 1;
                let target = NodeId::new((context.me().index() + offset) % context.node_count());
                self.round += 1;
                let round = self.round;
                self.open.insert(round, target);
                let patience_ms = self.patience_ms.get(&target).copied().unwrap_or(600);
                // In a large cluster no node is slow, and the news of a crash needs most of the deadline to spread.
                let (ask_ms, give_up_ms) =
                    if context.node_count() > 7 { (200, 300) } else { (patience_ms / 2, patience_ms + 700) };
                context.set_timer(Timer::AskOthers(target, round), ask_ms);
                context.set_timer(Timer::GiveUp(target, round), give_up_ms);
                self.send(target, Kind::Ping(round), context);
                context.set_timer(Timer::Probe, PERIOD_MS);
            }
            Timer::AskOthers(target, round) => {
                let candidates: Vec<NodeId> =
                    peers.into_iter().filter(|peer| *peer != target && !self.opinions[peer].dead).collect();
                if self.open.contains_key(&round) && !self.opinions[&target].dead {
                    for place in 0..candidates.len().min(2) {
                        self.probes_from_afar += 1;
                        let helper = candidates[(self.probes_from_afar + place * 3) % candidates.len()];
                        self.send(helper, Kind::PleasePing(target, round), context);
                    }
                }
            }
            Timer::GiveUp(target, round) => {
                let is_open = self.open.remove(&round).is_some();
                let known = self.opinions[&target];
                if is_open && !known.dead {
                    self.learn(target, Opinion { dead: true, ..known }, context.me());
                }
            }
        }
    }

    fn on_input(&mut self, input: Infallible, _: &mut Context<'_, Self>) {
        match input {}
    }
}

impl FailureDetector for Node {
    fn suspects(&self) -> BTreeSet<NodeId> {
        self.opinions.iter().filter(|(_, opinion)| opinion.dead).map(|(node, _)| *node).collect()
    }
}
