use std::collections::{BTreeMap, BTreeSet};

use ch05::lost_disk::{Answer, Config, LostDisk, Request};
use ch05::lost_disk::{Operation, Outcome, RequestId};
use harness::{Context, NodeId, Process};
use rand::RngExt;
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    Ask { round: Round, known: Recoveries },
    Keep { round: Round, copy: Copy, known: Recoveries },
    Done { round: Round, copy: Copy, known: Recoveries },
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    Again(Round),
}

pub type Incarnation = u32;

pub type Round = (Incarnation, u64);

pub type Recoveries = BTreeSet<(NodeId, Incarnation)>;

pub type Stamp = (u64, RequestId);

#[derive(Clone, Copy, Debug, Default, Hash, Serialize, Deserialize)]
pub struct Copy {
    value: Option<u32>,
    stamp: Option<Stamp>,
}

#[derive(Clone, Debug, Hash)]
struct Task {
    phase: Phase,
    answered: BTreeSet<NodeId>,
    newest: Copy,
}

#[derive(Clone, Copy, Debug, Hash)]
enum Phase {
    Recover,
    Ask(Request),
    Keep(Copy, Answer),
}

#[derive(Clone, Debug, Hash)]
pub struct Node {
    copy: Copy,
    known: Recoveries,
    recovering: bool,
    waiting: Vec<Request>,
    incarnation: Incarnation,
    rounds: u64,
    tasks: BTreeMap<Round, Task>,
}

impl Process for Node {
    type Message = Message;
    type Timer = Timer;
    type Config = Config;
    type Input = Request;
    type Output = Answer;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        let incarnation = context.random().random();
        let mut node = Node {
            copy: context.disk().read("copy").unwrap_or_default(),
            known: context.disk().read("known").unwrap_or_default(),
            recovering: false,
            waiting: Vec::new(),
            incarnation,
            rounds: 0,
            tasks: BTreeMap::new(),
        };
        if node.recovering {
            node.learn(&Recoveries::from([(context.me(), incarnation)]), context);
            node.begin(Phase::Recover, context);
        }
        node
    }

    fn on_input(&mut self, request: Request, context: &mut Context<'_, Self>) {
        if self.recovering {
            self.waiting.push(request);
        } else {
            self.begin(Phase::Ask(request), context);
        }
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        let (Message::Ask { known, .. } | Message::Keep { known, .. } | Message::Done { known, .. }) = &message;
        self.learn(known, context);
        let is_outdated = self.known.difference(known).any(|(node, _)| *node == from);
        match message {
            Message::Done { .. } if is_outdated => {}
            Message::Done { round, copy, .. } => self.count(from, round, copy, context),
            _ if self.recovering => {}
            Message::Ask { round, .. } => self.reply(from, round, context),
            Message::Keep { round, copy, .. } => {
                self.keep(copy, context);
                self.reply(from, round, context);
            }
        }
    }

    fn on_timer(&mut self, timer: Timer, context: &mut Context<'_, Self>) {
        let Timer::Again(round) = timer;
        self.send(round, context);
    }
}

impl Node {
    fn begin(&mut self, phase: Phase, context: &mut Context<'_, Self>) {
        self.rounds += 1;
        let round = (self.incarnation, self.rounds);
        self.tasks.insert(round, Task { phase, answered: BTreeSet::new(), newest: self.copy });
        self.send(round, context);
        if !self.recovering {
            self.count(context.me(), round, self.copy, context);
        }
    }

    fn send(&mut self, round: Round, context: &mut Context<'_, Self>) {
        let Some(task) = self.tasks.get(&round) else { return };
        let message = match task.phase {
            Phase::Recover | Phase::Ask(_) => Message::Ask { round, known: self.known.clone() },
            Phase::Keep(copy, _) => Message::Keep { round, copy, known: self.known.clone() },
        };
        for peer in context.peers().filter(|peer| !task.answered.contains(peer)) {
            context.send(peer, message.clone());
        }
        context.set_timer(Timer::Again(round), 2 * context.config().round_trip_ms);
    }

    fn reply(&self, to: NodeId, round: Round, context: &mut Context<'_, Self>) {
        context.send(to, Message::Done { round, copy: self.copy, known: self.known.clone() });
    }

    fn learn(&mut self, recoveries: &Recoveries, context: &mut Context<'_, Self>) {
        if recoveries.is_subset(&self.known) {
            return;
        }
        for (node, _) in recoveries.difference(&self.known).filter(|(node, _)| *node != context.me()) {
            for task in self.tasks.values_mut() {
                task.answered.remove(node);
            }
        }
        self.known.extend(recoveries);
        context.disk().write("known", &self.known);
        context.disk().sync();
    }

    fn keep(&mut self, copy: Copy, context: &mut Context<'_, Self>) {
        if copy.stamp > self.copy.stamp {
            self.copy = copy;
            context.disk().write("copy", &copy);
            context.disk().sync();
        }
    }

    fn count(&mut self, from: NodeId, round: Round, copy: Copy, context: &mut Context<'_, Self>) {
        let Some(task) = self.tasks.get_mut(&round) else { return };
        task.answered.insert(from);
        if copy.stamp > task.newest.stamp {
            task.newest = copy;
        }
        if task.answered.len() <= context.node_count() / 2 {
            return;
        }
        let Task { phase, newest, .. } = *task;
        self.tasks.remove(&round);
        context.cancel_timer(&Timer::Again(round));
        match phase {
            Phase::Recover => self.end_recovery(newest, context),
            Phase::Ask(request) => self.spread(request, newest, context),
            Phase::Keep(_, answer) => context.output(answer),
        }
    }

    fn end_recovery(&mut self, newest: Copy, context: &mut Context<'_, Self>) {
        self.keep(newest, context);
        context.disk().mark_recovered();
        context.disk().sync();
        self.recovering = false;
        for request in std::mem::take(&mut self.waiting) {
            self.begin(Phase::Ask(request), context);
        }
    }

    fn spread(&mut self, Request { id, operation }: Request, newest: Copy, context: &mut Context<'_, Self>) {
        let (copy, outcome) = match operation {
            Operation::Read => (newest, Outcome::Value(newest.value)),
            Operation::Write(value) => {
                let count = newest.stamp.map_or(0, |(count, _)| count);
                (Copy { value: Some(value), stamp: Some((count + 1, id)) }, Outcome::Written)
            }
        };
        self.keep(copy, context);
        self.begin(Phase::Keep(copy, Answer { id, outcome }), context);
    }
}

impl LostDisk for Node {}
