//! Stage 3: a transaction visits its shards in order. Each message is sent once.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use ch10::coherent_store::{Answer, Cluster, CoherentStore, Context, Index, Replica, Request, Shard};
use ch10::coherent_store::{Assignment, Group, NodeId, Operation, Outcome, RequestId, Task, shard_of};
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, Hash, Serialize, Deserialize)]
pub enum Entry {
    Visit(Journey),
    Over(RequestId, Vec<Vec<u32>>),
}

#[derive(Clone, Hash, Serialize, Deserialize)]
pub struct Journey {
    id: RequestId,
    operations: Vec<Operation>,
    ahead: BTreeSet<Shard>,
    found: BTreeMap<usize, Vec<u32>>,
    stops: BTreeSet<Group>,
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
    journeys: Vec<Journey>,
}

#[derive(Clone, Debug, Hash)]
pub struct Node {
    state: State,
}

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
        Node { state: State::first(context.config()) }
    }

    fn on_input(&mut self, Request { id, task }: Request, context: &mut Context<'_, Self>) {
        let Task::Run(operations) = task else { todo!("stage 5: put the assignment into the log") };
        let journey = Journey::new(id, operations);
        let owner = self.state.assignment.owner(journey.next().expect("a transaction has operations"));
        let outcome = match self.state.answer(&journey) {
            _ if owner != self.state.own => Outcome::Elsewhere(context.config().replicas(owner).first().copied()),
            _ if !context.leads() => Outcome::Elsewhere(context.standing().leader),
            Some(answer) => Outcome::Done(answer),
            None => {
                let entry = Entry::Visit(journey);
                if self.state.is_new(&entry) {
                    context.propose(entry);
                }
                return;
            }
        };
        context.output(Answer { id, outcome });
    }

    fn on_entry(&mut self, _: Index, entry: Option<Entry>, context: &mut Context<'_, Self>) {
        let news = entry.map(|entry| self.state.apply(entry)).unwrap_or_default();
        self.spread(news, context);
    }

    fn on_state(&mut self, _: Index, _: State, _: &mut Context<'_, Self>) {
        todo!("stage 6: replace your state with this one")
    }

    fn on_message(&mut self, _: NodeId, entry: Entry, context: &mut Context<'_, Self>) {
        if context.leads() {
            context.propose(entry);
        }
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
        State { own, assignment, shards, journeys: Vec::new() }
    }

    fn serves(&self, shard: Shard) -> bool {
        self.shards.contains_key(&shard)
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
        }
        while let Some(place) = self.ready() {
            self.visit(place, &mut news);
        }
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
}
