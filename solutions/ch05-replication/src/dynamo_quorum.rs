//! A store that always takes a write.
//!
//! Contract: `harness/ch05/src/dynamo_quorum/contract.rs`. Lesson: `cargo xtask lesson dynamo_quorum`.

// learner: begin
use std::collections::{BTreeMap, BTreeSet};
// learner: end

use ch05::dynamo_quorum::{Answer, Config, DynamoQuorum, Request};
// learner: begin
use ch05::dynamo_quorum::{CausalContext, Key, Operation, Outcome, RequestId, Value};
// learner: end
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};
// learner: begin
// learner: |
// learner: | // You will probably need these too.
// learner: | #[allow(unused_imports)]
// learner: | use ch05::dynamo_quorum::{CausalContext, Key, Operation, Outcome, RequestId, Value};

/// How long a request waits before it asks every node, and between its retries, in milliseconds.
const RETRY_MS: u64 = 100;

/// The interval between two offers of a copy to the homes, in milliseconds.
const OFFER_MS: u64 = 400;

/// The name of a put: the node that was asked, and that node's count of puts of this key.
pub type Dot = (NodeId, u64);

/// A set of dots. Without gaps it is a version vector.
#[derive(Clone, Debug, Default, PartialEq, Hash, Serialize, Deserialize)]
pub struct Dots {
    /// For each node, all its dots up to this count are in the set.
    up_to: BTreeMap<NodeId, u64>,
    /// The dots that come after a gap. Gaps arise because a stand-in forgets what it has handed over.
    beyond: BTreeSet<Dot>,
}

impl Dots {
    /// Whether this dot is in the set.
    fn has(&self, dot: &Dot) -> bool {
        self.up_to.get(&dot.0).is_some_and(|count| dot.1 <= *count) || self.beyond.contains(dot)
    }

    /// Whether all dots of the other set are in this one.
    fn includes(&self, other: &Dots) -> bool {
        other.up_to.iter().all(|(node, count)| self.up_to.get(node) >= Some(count))
            && other.beyond.iter().all(|dot| self.has(dot))
    }

    /// Adds the dots of the other set, and closes the gaps that they fill.
    fn join(&mut self, other: &Dots) {
        for (node, count) in &other.up_to {
            let own = self.up_to.entry(*node).or_default();
            *own = (*own).max(*count);
        }
        self.beyond.extend(&other.beyond);
        self.beyond.retain(|(node, count)| {
            let own = self.up_to.get(node).copied().unwrap_or(0);
            if *count == own + 1 {
                self.up_to.insert(*node, *count);
            }
            *count > own + 1
        });
    }
}

/// What a node holds of one key.
#[derive(Clone, Debug, Default, PartialEq, Hash, Serialize, Deserialize)]
pub struct Copy {
    /// The values that nothing here replaces.
    values: Vec<(Dot, Value)>,
    /// The dots of these values, and of all that they replace.
    seen: Dots,
}

impl Copy {
    /// Merges another copy into this one. A value goes if one side has seen it and no longer has it.
    fn merge(&mut self, other: &Copy) {
        self.values.retain(|entry| !other.seen.has(&entry.0) || other.values.binary_search(entry).is_ok());
        self.values.extend(other.values.iter().filter(|(dot, _)| !self.seen.has(dot)));
        self.values.sort_unstable();
        self.seen.join(&other.seen);
    }
}
// learner: end

/// What nodes send each other.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    // learner: begin
    // learner: | // Stage 1: what does a node ask the homes, and what do they answer?
    /// Send me your copy.
    Read { id: RequestId, key: Key },
    /// This is my copy.
    Found { id: RequestId, copy: Copy },
    /// Merge this copy into yours.
    Keep { key: Key, copy: Copy },
    /// The copy on my disk has seen these dots.
    Kept { key: Key, seen: Dots },
    // learner: end
}

/// The node's timers.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    // learner: begin
    // learner: | // Stage 3: what if the homes don't answer? Stage 4: how do they catch up later?
    /// This request still has too few answers.
    Retry(RequestId),
    /// Some home may lack a part of this node's copy of the key.
    Offer(Key),
    // learner: end
}

// learner: begin
/// A request in progress.
#[derive(Clone, Debug, Hash)]
struct Task {
    key: Key,
    goal: Goal,
    /// The nodes that have answered, this one included.
    answered: BTreeSet<NodeId>,
    /// Whether the homes have had their time, so that any node counts.
    is_sloppy: bool,
}

/// What a request waits for.
#[derive(Clone, Debug, Hash)]
enum Goal {
    /// Copies. This is the merge of those that have arrived.
    Get(Copy),
    /// Nodes that have stored this put: its value, with the dots that it replaces.
    Put(Dot, Copy),
}
// learner: end

/// A node's state. It is lost in a crash.
#[derive(Clone, Debug, Hash)]
pub struct Node {
    // learner: begin
    // learner: | // Its copy of each key, and what does it know of each open request?
    /// This node's copy of each key, always the same as on the disk.
    copies: Vec<Copy>,
    /// For each key whose [`Timer::Offer`] runs, the homes that have not acknowledged the present copy.
    behind: BTreeMap<Key, Vec<NodeId>>,
    tasks: BTreeMap<RequestId, Task>,
    // learner: end
}

impl Process for Node {
    type Message = Message;
    type Timer = Timer;
    type Config = Config;
    type Input = Request;
    type Output = Answer;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        // learner: begin
        // learner: | let _ = context;
        // learner: | todo!("stage 1: start with empty copies; stage 5: restart from the disk")
        let keys = 0..context.config().homes.len();
        let copies = keys.clone().map(|key| context.disk().read(&format!("copy {key}")).unwrap_or_default()).collect();
        let mut node = Node { copies, behind: BTreeMap::new(), tasks: BTreeMap::new() };
        for key in keys {
            if !node.copies[key].values.is_empty() {
                node.owe(key, context);
            }
        }
        node
        // learner: end
    }

    fn on_input(&mut self, request: Request, context: &mut Context<'_, Self>) {
        // learner: begin
        // learner: | let _ = (request, &context);
        // learner: | todo!("stage 1: ask the homes of the key; the answer comes later")
        let Request { id, key, operation } = request;
        let goal = match operation {
            Operation::Get => Goal::Get(self.copies[key].clone()),
            Operation::Put { value, after } => {
                let dot = next_dot(key, context);
                let mut seen: Dots = after.map(|(_, read)| read.read()).unwrap_or_default();
                seen.join(&Dots { beyond: BTreeSet::from([dot]), ..Dots::default() });
                let put = Copy { values: vec![(dot, value)], seen };
                self.keep(key, &put, context);
                Goal::Put(dot, put)
            }
        };
        self.tasks.insert(id, Task { key, goal, answered: BTreeSet::from([context.me()]), is_sloppy: false });
        self.ask(id, context);
        // learner: end
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        // learner: begin
        // learner: | let _ = (from, &context);
        // learner: | match message {}
        match message {
            Message::Read { id, key } => context.send(from, Message::Found { id, copy: self.copies[key].clone() }),
            Message::Found { id, copy } => {
                if let Some(Task { goal: Goal::Get(found), .. }) = self.tasks.get_mut(&id) {
                    found.merge(&copy);
                    self.count(id, from, context);
                }
            }
            Message::Keep { key, copy } => {
                self.keep(key, &copy, context);
                context.send(from, Message::Kept { key, seen: self.copies[key].seen.clone() });
            }
            Message::Kept { key, seen } => {
                let is_kept = |task: &Task| task.key == key && matches!(&task.goal, Goal::Put(dot, _) if seen.has(dot));
                let puts: Vec<_> = self.tasks.iter().filter(|(_, task)| is_kept(task)).map(|(id, _)| *id).collect();
                for id in puts {
                    self.count(id, from, context);
                }
                if seen.includes(&self.copies[key].seen) {
                    self.behind.entry(key).and_modify(|homes| homes.retain(|home| *home != from));
                }
            }
        }
        // learner: end
    }

    fn on_timer(&mut self, timer: Timer, context: &mut Context<'_, Self>) {
        // learner: begin
        // learner: | let _ = context;
        // learner: | match timer {}
        match timer {
            Timer::Retry(id) => {
                let Some(task) = self.tasks.get_mut(&id) else { return };
                task.is_sloppy = true;
                self.ask(id, context);
                self.count(id, context.me(), context);
            }
            Timer::Offer(key) => self.offer(key, context),
        }
        // learner: end
    }
}

// learner: begin
/// Takes a new dot. The count is not a part of the copy, because it must outlive a handoff.
fn next_dot(key: Key, context: &mut Context<'_, Node>) -> Dot {
    let name = format!("count {key}");
    let count = context.disk().read(&name).unwrap_or(0) + 1;
    context.disk().write(&name, &count);
    (context.me(), count)
}

impl Node {
    /// Sends a request's message to the nodes that count and have not answered.
    fn ask(&self, id: RequestId, context: &mut Context<'_, Self>) {
        let Task { key, goal, answered, is_sloppy } = &self.tasks[&id];
        let message = match goal {
            Goal::Get(_) => Message::Read { id, key: *key },
            Goal::Put(_, put) => Message::Keep { key: *key, copy: put.clone() },
        };
        let homes = context.config().homes[*key];
        for node in context.nodes().filter(|node| !answered.contains(node) && (*is_sloppy || homes.contains(node))) {
            context.send(node, message.clone());
        }
        context.set_timer(Timer::Retry(id), RETRY_MS);
    }

    /// Counts a node's answer. Two homes complete a request, or any two nodes once it is sloppy.
    fn count(&mut self, id: RequestId, from: NodeId, context: &mut Context<'_, Self>) {
        let task = self.tasks.get_mut(&id).expect("the request is in progress");
        task.answered.insert(from);
        let homes = context.config().homes[task.key];
        if task.answered.iter().filter(|node| task.is_sloppy || homes.contains(node)).count() < 2 {
            return;
        }
        let outcome = match &task.goal {
            Goal::Get(Copy { values, seen }) => {
                let values = values.iter().map(|(_, value)| *value).collect();
                Outcome::Found { values, context: CausalContext::of(seen) }
            }
            Goal::Put(..) => Outcome::Stored,
        };
        self.tasks.remove(&id);
        context.cancel_timer(&Timer::Retry(id));
        context.output(Answer { id, outcome });
    }

    /// Merges a copy into this node's own, and syncs it before anybody hears of it.
    fn keep(&mut self, key: Key, copy: &Copy, context: &mut Context<'_, Self>) {
        if self.copies[key].seen.includes(&copy.seen) {
            return;
        }
        self.copies[key].merge(copy);
        context.disk().write(&format!("copy {key}"), &self.copies[key]);
        context.disk().sync();
        self.owe(key, context);
    }

    /// Notes that every other home may lack a part of this node's copy.
    fn owe(&mut self, key: Key, context: &mut Context<'_, Self>) {
        let homes = context.config().homes[key].into_iter().filter(|home| *home != context.me()).collect();
        // A timer that was reset by every change would never fire on a busy node.
        if self.behind.insert(key, homes).is_none() {
            context.set_timer(Timer::Offer(key), OFFER_MS);
        }
    }

    /// Offers the copy to the homes that are behind. When all homes have it, a stand-in deletes it.
    fn offer(&mut self, key: Key, context: &mut Context<'_, Self>) {
        for home in &self.behind[&key] {
            context.send(*home, Message::Keep { key, copy: self.copies[key].clone() });
        }
        if !self.behind[&key].is_empty() {
            return context.set_timer(Timer::Offer(key), OFFER_MS);
        }
        self.behind.remove(&key);
        if !context.config().homes[key].contains(&context.me()) {
            self.copies[key] = Copy::default();
            context.disk().remove(&format!("copy {key}"));
        }
    }
}
// learner: end

impl DynamoQuorum for Node {}
