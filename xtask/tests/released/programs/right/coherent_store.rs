//! Correct.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use ch10::coherent_store::{Answer, Cluster, CoherentStore, Context, Index, Replica, Request, Shard};
use ch10::coherent_store::{Assignment, Group, NodeId, Operation, Outcome, RequestId, Task, shard_of};
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, Hash, Serialize, Deserialize)]
pub enum Entry {
    Visit(Journey),
    Over(RequestId, Vec<Vec<u32>>),
    Assigned(Assignment),
    Arrived(Parcel),
    Delivered(Shard, u32),
}

#[derive(Clone, Hash, Serialize, Deserialize)]
pub struct Journey {
    id: RequestId,
    operations: Vec<Operation>,
    ahead: BTreeSet<Shard>,
    found: BTreeMap<usize, Vec<u32>>,
    stops: BTreeSet<Group>,
}

#[derive(Clone, Hash, Serialize, Deserialize)]
pub struct Parcel {
    shard: Shard,
    content: Content,
    moves: u32,
    to: Group,
    assignment: Assignment,
}

#[derive(Clone, Debug, Default, Hash, Serialize, Deserialize)]
struct Content {
    lists: BTreeMap<String, Vec<u32>>,
    over: BTreeMap<u16, (u32, Vec<Vec<u32>>)>,
}

#[derive(Clone, Debug, Hash, Serialize, Deserialize)]
pub struct State {
    own: Group,
    assignment: Assignment,
    shards: BTreeMap<Shard, Content>,
    moves: BTreeMap<Shard, u32>,
    parcels: BTreeMap<Shard, Parcel>,
    journeys: Vec<Journey>,
}

#[derive(Clone, Debug, Hash)]
pub struct Node {
    state: State,
    kept: Index,
}

const KEEP_EVERY: Index = 64;

const AGAIN_MS: u64 = 100;

enum News {
    Tell(Group, Entry),
    Answer(RequestId, Vec<Vec<u32>>),
}

impl Replica for Node {
    type Entry = Entry;
    type State = State;
    type Message = Entry;
    type Timer = ();
    type Config = Cluster;
    type Input = Request;
    type Output = Answer;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        context.set_timer((), AGAIN_MS);
        Node { state: State::first(context.config()), kept: 0 }
    }

    fn on_input(&mut self, Request { id, task }: Request, context: &mut Context<'_, Self>) {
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
            _ => return,
        };
        context.output(Answer { id, outcome });
    }

    fn on_entry(&mut self, index: Index, entry: Option<Entry>, context: &mut Context<'_, Self>) {
        let news = entry.map(|entry| self.state.apply(entry)).unwrap_or_default();
        self.spread(news, context);
        if index >= self.kept + KEEP_EVERY {
            self.kept = index;
            context.keep(index, self.state.clone());
        }
    }

    fn on_state(&mut self, index: Index, state: State, context: &mut Context<'_, Self>) {
        let _ = context;
        (self.state, self.kept) = (state, index);
    }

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

    fn on_timer(&mut self, (): (), context: &mut Context<'_, Self>) {
        self.spread(self.state.open(), context);
        context.set_timer((), AGAIN_MS);
    }
}

impl CoherentStore for Node {
    fn serves(&self, shard: Shard) -> bool {
        self.state.serves(shard)
    }

    fn list(&self, key: &str) -> Vec<u32> {
        let content = self.state.shards.get(&shard_of(key));
        content.and_then(|content| content.lists.get(key)).cloned().unwrap_or_default()
    }
}

impl Node {
    fn spread(&self, news: Vec<News>, context: &mut Context<'_, Self>) {
        if !context.leads() {
            return;
        }
        for news in news {
            match news {
                News::Answer(id, answer) => context.output(Answer { id, outcome: Outcome::Done(answer) }),
                News::Tell(group, entry) => {
                    let replicas = context.config().replicas(group).to_vec();
                    replicas.into_iter().for_each(|replica| context.send(replica, entry.clone()));
                }
            }
        }
    }
}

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

    fn next(&self) -> Option<Shard> {
        self.ahead.first().copied()
    }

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

    fn held<'a>(&'a self, journey: &'a Journey) -> impl Iterator<Item = &'a str> {
        journey.keys(|shard| self.shards.contains_key(&shard) && !journey.ahead.contains(&shard))
    }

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

    fn reply(&self, entry: &Entry) -> Option<Entry> {
        match entry {
            Entry::Visit(journey) => match self.answer(journey) {
                Some(answer) => Some(Entry::Over(journey.id, answer)),
                None if journey.next().is_some_and(|next| self.assignment.owner(next) == self.own) => None,
                None => Some(Entry::Assigned(self.assignment.clone())),
            },
            Entry::Assigned(assignment) if assignment.number == self.assignment.number => None,
            Entry::Assigned(_) => Some(Entry::Assigned(self.assignment.clone())),
            Entry::Arrived(parcel) => Some(Entry::Delivered(parcel.shard, parcel.moves)),
            Entry::Over(..) | Entry::Delivered(..) => None,
        }
    }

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
                if assignment.number > self.assignment.number {
                    self.assignment = assignment;
                }
            }
            Entry::Delivered(shard, _) => drop(self.parcels.remove(&shard)),
        }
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

    fn ready(&self) -> Option<usize> {
        let mut taken: BTreeSet<&str> = self.journeys.iter().flat_map(|journey| self.held(journey)).collect();
        self.journeys.iter().position(|journey| {
            let Some(next) = journey.next().filter(|next| self.serves(*next)) else { return false };
            let is_free = !journey.keys(|shard| shard == next).any(|key| taken.contains(key));
            taken.extend(journey.keys(|shard| shard == next));
            is_free
        })
    }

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

    fn finish(&mut self, id: RequestId, answer: &[Vec<u32>]) {
        let place = self.journeys.iter().position(|journey| journey.id == id).expect("it is on its way");
        for operation in self.journeys.remove(place).operations {
            let Some(content) = self.shards.get_mut(&shard_of(operation.key())) else { continue };
            let last = content.over.entry(id.client).or_default();
            if last.0 < id.number {
                *last = (id.number, answer.to_vec());
            }
        }
    }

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
        let journeys = std::mem::take(&mut self.journeys);
        let stays = |journey: &Journey| {
            self.held(journey).next().is_some() || journey.next().is_some_and(|next| self.serves(next))
        };
        self.journeys = journeys.into_iter().filter(stays).collect();
    }

    fn open(&self) -> Vec<News> {
        let parcels = self.parcels.values().map(|parcel| News::Tell(parcel.to, Entry::Arrived(parcel.clone())));
        let journeys = self.journeys.iter().filter_map(|journey| {
            let owner = self.assignment.owner(journey.next()?);
            (owner != self.own).then(|| News::Tell(owner, Entry::Visit(journey.clone())))
        });
        parcels.chain(journeys).collect()
    }
}
