//! One coherent store.
//!
//! Contract: `harness/ch10/src/coherent_store/contract.rs`. Lesson: `cargo xtask lesson coherent_store`.
// learner: begin
//!
//! A transaction travels. It visits its shards in the order of their numbers. At each one it waits until no other
//! transaction holds its keys, does its work, and takes along what it has read. The keys stay locked until it has
//! visited all its shards. Since all transactions go in the same order, no two can wait for each other, so nothing ever
//! has to be rolled back.
//!
//! A message from one group to another is an entry for the other group's log. Nothing is done before the entry is in
//! that log. The leader resends it until the state shows that it has arrived.
// learner: end

// learner: begin
use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
// learner: end

use ch10::coherent_store::{Answer, Cluster, CoherentStore, Context, Index, Replica, Request, Shard};
// learner: begin
use ch10::coherent_store::{Assignment, Group, NodeId, Operation, Outcome, RequestId, Task, shard_of};
// learner: end
use serde::{Deserialize, Serialize};
// learner: begin
// learner: |
// learner: | // You will probably need these too.
// learner: | #[allow(unused_imports)]
// learner: | use ch10::coherent_store::{Assignment, Group, NodeId, Operation, Outcome, RequestId, Standing, Task, shard_of};
// learner: end

/// An entry in the log of a group.
#[derive(Clone, Debug, Hash, Serialize, Deserialize)]
pub enum Entry {
    // learner: begin
    // learner: | // Stage 1: a whole transaction, with its id. Stages 3 and 5 add what groups tell each other.
    /// A transaction has come this far, and its next shard is here.
    Visit(Journey),
    /// A transaction has visited all its shards, and this is its answer.
    Over(RequestId, Vec<Vec<u32>>),
    /// Shards belong to other groups from now on.
    Assigned(Assignment),
    /// Another group hands over a shard.
    Arrived(Parcel),
    /// The receiver confirms that it has a shard, for the move with this number.
    Delivered(Shard, u32),
    // learner: end
}

// learner: begin
/// A transaction on its way.
#[derive(Clone, Hash, Serialize, Deserialize)]
pub struct Journey {
    id: RequestId,
    operations: Vec<Operation>,
    /// The shards that it has not visited yet.
    ahead: BTreeSet<Shard>,
    /// What its reads have found so far, by their index among the operations.
    found: BTreeMap<usize, Vec<u32>>,
    /// The groups that hold keys for it.
    stops: BTreeSet<Group>,
}

/// A shard on its way.
#[derive(Clone, Hash, Serialize, Deserialize)]
pub struct Parcel {
    shard: Shard,
    content: Content,
    /// The number of this move. Of two parcels with the same shard, the later one has the greater number.
    moves: u32,
    to: Group,
    /// The assignment that caused the move.
    assignment: Assignment,
}

/// What is in a shard.
#[derive(Clone, Debug, Default, Hash, Serialize, Deserialize)]
struct Content {
    lists: BTreeMap<String, Vec<u32>>,
    /// The last transaction of each client that has been here and is over, with its answer.
    over: BTreeMap<u16, (u32, Vec<Vec<u32>>)>,
}
// learner: end

/// The state that results from a group's log so far.
#[derive(Clone, Debug, Hash, Serialize, Deserialize)]
pub struct State {
    // learner: begin
    // learner: | // Stage 1: the lists. Stage 2: the last answer to each client.
    own: Group,
    assignment: Assignment,
    shards: BTreeMap<Shard, Content>,
    /// How many times each shard had moved when it last arrived here.
    moves: BTreeMap<Shard, u32>,
    /// What this group has sent away and the receiver has not confirmed yet.
    parcels: BTreeMap<Shard, Parcel>,
    /// Transactions that wait here or hold keys here, in the order in which they came.
    journeys: Vec<Journey>,
    // learner: end
}

/// The in-memory state of a replica.
#[derive(Clone, Debug, Hash)]
pub struct Node {
    // learner: begin
    // learner: | // Stage 1: the state that the entries have led to.
    state: State,
    /// The index of the last kept state.
    kept: Index,
    // learner: end
}

// learner: begin
/// How many entries are applied from one kept state to the next.
const KEEP_EVERY: Index = 64;

/// How soon a message that may have been lost is sent again, in milliseconds.
const AGAIN_MS: u64 = 100;

/// A message or an answer that a step causes.
enum News {
    /// A message for the replicas of a group.
    Tell(Group, Entry),
    /// An answer for the client.
    Answer(RequestId, Vec<Vec<u32>>),
}
// learner: end

impl Replica for Node {
    type Entry = Entry;
    type State = State;
    // learner: begin
    // learner: | // Stage 3: what groups send each other. Messages go to `on_message`, and timers to `on_timer`.
    // learner: | type Message = ();
    type Message = Entry;
    // learner: end
    type Timer = ();
    type Config = Cluster;
    type Input = Request;
    type Output = Answer;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        // learner: begin
        // learner: | let _ = context;
        // learner: | todo!("stage 1: begin with empty lists; the log supplies the rest")
        context.set_timer((), AGAIN_MS);
        Node { state: State::first(context.config()), kept: 0 }
        // learner: end
    }

    fn on_input(&mut self, Request { id, task }: Request, context: &mut Context<'_, Self>) {
        // learner: begin
        // learner: | let _ = (id, task, &context);
        // learner: | todo!("stage 1: propose the transaction, or name the leader")
        let entry = match task {
            _ if !context.leads() => {
                let outcome = Outcome::Elsewhere(context.standing().leader);
                return context.output(Answer { id, outcome });
            }
            Task::Assign(assignment) => Entry::Assigned(assignment),
            Task::Run(operations) => Entry::Visit(Journey::new(id, operations)),
        };
        if self.state.is_new(&entry) {
            context.propose(entry);
            return;
        }
        let outcome = match (self.state.reply(&entry), entry) {
            (Some(Entry::Over(_, answer)), _) => Outcome::Done(answer),
            (_, Entry::Assigned(_)) => Outcome::Done(Vec::new()),
            (Some(Entry::Assigned(assignment)), Entry::Visit(journey)) => {
                let owner = assignment.owner(journey.next().expect("a transaction has operations"));
                Outcome::Elsewhere(context.config().replicas(owner).first().copied())
            }
            // The transaction is in progress.
            _ => return,
        };
        context.output(Answer { id, outcome });
        // learner: end
    }

    fn on_entry(&mut self, index: Index, entry: Option<Entry>, context: &mut Context<'_, Self>) {
        // learner: begin
        // learner: | let _ = (index, entry, &context);
        // learner: | todo!("stage 1: run the transaction, and answer")
        let news = entry.map(|entry| self.state.apply(entry)).unwrap_or_default();
        self.spread(news, context);
        if index >= self.kept + KEEP_EVERY {
            self.kept = index;
            context.keep(index, self.state.clone());
        }
        // learner: end
    }

    fn on_state(&mut self, index: Index, state: State, context: &mut Context<'_, Self>) {
        // learner: begin
        // learner: | let _ = (index, state, &context);
        // learner: | todo!("stage 6: replace your state with this one")
        let _ = context;
        (self.state, self.kept) = (state, index);
        // learner: end
    }
    // learner: begin

    fn on_message(&mut self, from: NodeId, entry: Entry, context: &mut Context<'_, Self>) {
        if !context.leads() {
            return;
        }
        if self.state.is_new(&entry) {
            context.propose(entry);
        } else if let Some(reply) = self.state.reply(&entry) {
            context.send(from, reply);
        }
    }

    /// The leader resends everything that has not been confirmed.
    fn on_timer(&mut self, (): (), context: &mut Context<'_, Self>) {
        self.spread(self.state.open(), context);
        context.set_timer((), AGAIN_MS);
    }
    // learner: end
}

impl CoherentStore for Node {
    fn serves(&self, shard: Shard) -> bool {
        // learner: begin
        // learner: | let _ = shard;
        // learner: | todo!("stage 1: whether the first assignment gives this shard to your group")
        self.state.serves(shard)
        // learner: end
    }

    fn list(&self, key: &str) -> Vec<u32> {
        // learner: begin
        // learner: | let _ = key;
        // learner: | todo!("stage 1: the list under this key, or an empty one")
        let content = self.state.shards.get(&shard_of(key));
        content.and_then(|content| content.lists.get(key)).cloned().unwrap_or_default()
        // learner: end
    }
}

// learner: begin
impl Node {
    fn spread(&self, news: Vec<News>, context: &mut Context<'_, Self>) {
        if !context.leads() {
            return;
        }
        for news in news {
            match news {
                News::Answer(id, answer) => context.output(Answer { id, outcome: Outcome::Done(answer) }),
                // The leader of that group takes it.
                News::Tell(group, entry) => {
                    let replicas = context.config().replicas(group).to_vec();
                    replicas.into_iter().for_each(|replica| context.send(replica, entry.clone()));
                }
            }
        }
    }
}

/// Short, since diagrams show what is sent.
impl fmt::Debug for Journey {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "{:?} to {:?}", self.id, self.ahead)
    }
}

impl fmt::Debug for Parcel {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "{:?} to {}, move {}", self.shard, self.to, self.moves)
    }
}

impl Journey {
    fn new(id: RequestId, operations: Vec<Operation>) -> Self {
        let ahead = operations.iter().map(|operation| shard_of(operation.key())).collect();
        Journey { id, operations, ahead, found: BTreeMap::new(), stops: BTreeSet::new() }
    }

    /// The shard that the transaction visits next.
    fn next(&self) -> Option<Shard> {
        self.ahead.first().copied()
    }

    /// The transaction's keys in these shards.
    fn keys(&self, is_there: impl Fn(Shard) -> bool) -> impl Iterator<Item = &str> {
        self.operations.iter().map(Operation::key).filter(move |key| is_there(shard_of(key)))
    }
}

impl State {
    fn first(cluster: &Cluster) -> Self {
        let (own, assignment) = (cluster.own, cluster.first.clone());
        let shards = Shard::all().filter(|shard| assignment.owner(*shard) == own);
        let shards = shards.map(|shard| (shard, Content::default())).collect();
        State { own, assignment, shards, moves: BTreeMap::new(), parcels: BTreeMap::new(), journeys: Vec::new() }
    }

    fn serves(&self, shard: Shard) -> bool {
        self.shards.contains_key(&shard) && self.assignment.owner(shard) == self.own
    }

    fn moves(&self, shard: Shard) -> u32 {
        self.moves.get(&shard).copied().unwrap_or(0)
    }

    /// The keys that a transaction holds here. A shard with a held key does not leave, so the shards that the
    /// transaction has visited here are still here.
    fn held<'a>(&'a self, journey: &'a Journey) -> impl Iterator<Item = &'a str> {
        journey.keys(|shard| self.shards.contains_key(&shard) && !journey.ahead.contains(&shard))
    }

    /// Whether an entry says something that this group does not know.
    fn is_new(&self, entry: &Entry) -> bool {
        match entry {
            Entry::Visit(journey) => match self.journeys.iter().find(|known| known.id == journey.id) {
                Some(known) => journey.ahead.len() < known.ahead.len(),
                None => journey.next().is_some_and(|next| self.serves(next)) && self.answer(journey).is_none(),
            },
            Entry::Over(id, _) => self.journeys.iter().any(|journey| journey.id == *id),
            Entry::Assigned(assignment) => assignment.number > self.assignment.number,
            Entry::Arrived(parcel) => parcel.moves > self.moves(parcel.shard),
            Entry::Delivered(shard, moves) => self.parcels.get(shard).is_some_and(|parcel| parcel.moves == *moves),
        }
    }

    /// The reply to an entry that is not new.
    fn reply(&self, entry: &Entry) -> Option<Entry> {
        match entry {
            Entry::Visit(journey) => match self.answer(journey) {
                Some(answer) => Some(Entry::Over(journey.id, answer)),
                None if journey.next().is_some_and(|next| self.assignment.owner(next) == self.own) => None,
                None => Some(Entry::Assigned(self.assignment.clone())),
            },
            // A sender with the same assignment needs no reply, or the two would never stop replying.
            Entry::Assigned(assignment) if assignment.number == self.assignment.number => None,
            Entry::Assigned(_) => Some(Entry::Assigned(self.assignment.clone())),
            Entry::Arrived(parcel) => Some(Entry::Delivered(parcel.shard, parcel.moves)),
            Entry::Over(..) | Entry::Delivered(..) => None,
        }
    }

    /// The answer to a transaction that is over. For one before the client's last, the answer no longer matters.
    fn answer(&self, journey: &Journey) -> Option<Vec<Vec<u32>>> {
        let (last, answer) = self.shards.get(&journey.next()?)?.over.get(&journey.id.client)?;
        (*last >= journey.id.number).then(|| if *last == journey.id.number { answer.clone() } else { Vec::new() })
    }

    fn apply(&mut self, entry: Entry) -> Vec<News> {
        let mut news = Vec::new();
        if !self.is_new(&entry) {
            return news;
        }
        match entry {
            Entry::Visit(journey) => match self.journeys.iter_mut().find(|known| known.id == journey.id) {
                Some(known) => *known = journey,
                None => self.journeys.push(journey),
            },
            Entry::Over(id, answer) => self.finish(id, &answer),
            Entry::Assigned(assignment) => self.assignment = assignment,
            Entry::Arrived(Parcel { shard, content, moves, assignment, .. }) => {
                self.moves.insert(shard, moves);
                self.shards.insert(shard, content);
                // Otherwise the shard would be sent back.
                if assignment.number > self.assignment.number {
                    self.assignment = assignment;
                }
            }
            Entry::Delivered(shard, _) => drop(self.parcels.remove(&shard)),
        }
        // A shard that has just arrived may know that a transaction waiting for it here is already over.
        while let Some((id, answer)) =
            self.journeys.iter().find_map(|journey| Some((journey.id, self.answer(journey)?)))
        {
            self.finish(id, &answer);
        }
        while let Some(place) = self.ready() {
            self.visit(place, &mut news);
        }
        self.send_away(&mut news);
        news
    }

    /// The first transaction whose next shard is here and whose keys are free. Later transactions wait behind earlier
    /// ones.
    fn ready(&self) -> Option<usize> {
        let mut taken: BTreeSet<&str> = self.journeys.iter().flat_map(|journey| self.held(journey)).collect();
        self.journeys.iter().position(|journey| {
            let Some(next) = journey.next().filter(|next| self.serves(*next)) else { return false };
            let is_free = !journey.keys(|shard| shard == next).any(|key| taken.contains(key));
            taken.extend(journey.keys(|shard| shard == next));
            is_free
        })
    }

    /// A transaction does its work in the next shard.
    fn visit(&mut self, place: usize, news: &mut Vec<News>) {
        let journey = &mut self.journeys[place];
        let shard = journey.ahead.pop_first().expect("it has somewhere to go");
        let lists = &mut self.shards.get_mut(&shard).expect("the shard is here").lists;
        journey.stops.insert(self.own);
        for (place, operation) in journey.operations.iter().enumerate() {
            match operation {
                _ if shard_of(operation.key()) != shard => {}
                Operation::Read { key } => {
                    journey.found.insert(place, lists.get(key).cloned().unwrap_or_default());
                }
                Operation::Append { key, number } => lists.entry(key.clone()).or_default().push(*number),
            }
        }
        let journey = journey.clone();
        match journey.next().map(|next| self.assignment.owner(next)) {
            Some(owner) if owner == self.own => {}
            Some(owner) => news.push(News::Tell(owner, Entry::Visit(journey))),
            None => {
                let answer: Vec<Vec<u32>> = journey.found.into_values().collect();
                let others = journey.stops.into_iter().filter(|group| *group != self.own);
                news.extend(others.map(|group| News::Tell(group, Entry::Over(journey.id, answer.clone()))));
                self.finish(journey.id, &answer);
                news.push(News::Answer(journey.id, answer));
            }
        }
    }

    /// A transaction is over: its keys are free, and its shards remember it.
    fn finish(&mut self, id: RequestId, answer: &[Vec<u32>]) {
        let place = self.journeys.iter().position(|journey| journey.id == id).expect("it is on its way");
        for operation in self.journeys.remove(place).operations {
            let Some(content) = self.shards.get_mut(&shard_of(operation.key())) else { continue };
            // A shard that has arrived meanwhile may know of a later transaction.
            let last = content.over.entry(id.client).or_default();
            if last.0 < id.number {
                *last = (id.number, answer.to_vec());
            }
        }
    }

    /// Shards that belong to other groups leave as soon as no transaction holds a key in them.
    fn send_away(&mut self, news: &mut Vec<News>) {
        let held: BTreeSet<Shard> = self.journeys.iter().flat_map(|journey| self.held(journey)).map(shard_of).collect();
        let leaves = |shard: &Shard| self.assignment.owner(*shard) != self.own && !held.contains(shard);
        let leaving: Vec<Shard> = self.shards.keys().copied().filter(leaves).collect();
        for shard in leaving {
            let content = self.shards.remove(&shard).expect("it is here");
            let (to, moves) = (self.assignment.owner(shard), self.moves(shard) + 1);
            let parcel = Parcel { shard, content, moves, to, assignment: self.assignment.clone() };
            news.push(News::Tell(to, Entry::Arrived(parcel.clone())));
            self.parcels.insert(shard, parcel);
        }
        // A transaction that has only waited here is dropped. Its sender will send it to the new owner.
        let journeys = std::mem::take(&mut self.journeys);
        let stays = |journey: &Journey| {
            self.held(journey).next().is_some() || journey.next().is_some_and(|next| self.serves(next))
        };
        self.journeys = journeys.into_iter().filter(stays).collect();
    }

    /// The messages that other groups may not have received yet.
    fn open(&self) -> Vec<News> {
        let parcels = self.parcels.values().map(|parcel| News::Tell(parcel.to, Entry::Arrived(parcel.clone())));
        let journeys = self.journeys.iter().filter_map(|journey| {
            let owner = self.assignment.owner(journey.next()?);
            (owner != self.own).then(|| News::Tell(owner, Entry::Visit(journey.clone())))
        });
        parcels.chain(journeys).collect()
    }
}
// learner: end
