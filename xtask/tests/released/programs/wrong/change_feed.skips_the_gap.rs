use std::collections::BTreeMap;
use std::convert::Infallible;

use ch07::change_feed::{Command, Config, Event, FeedStore, FeedWatcher, Replica, Request, Revision, StoreContext};
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

use ch07::change_feed::Change;

const BATCH_REVISIONS: u64 = 16;

const PATIENCE_MS: u64 = 200;

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    Fetch { prefix: String, after: Revision },
    Batch { after: Revision, through: Revision, changes: Vec<(Revision, Change)> },
    Gap { through: Revision },
}

#[derive(Clone, Debug, Default, Hash, Serialize, Deserialize)]
pub struct History {
    compacted: Revision,
    revisions: Vec<Option<Change>>,
}

#[derive(Clone, Debug, Hash, Serialize, Deserialize)]
pub struct Store {
    history: History,
    waiting: BTreeMap<NodeId, (String, Revision)>,
}

impl Replica for Store {
    type Entry = Command;
    type State = History;
    type Message = Message;
    type Timer = ();
    type Config = ();
    type Input = Infallible;
    type Output = Infallible;

    fn boot(_context: &mut StoreContext<'_, Self>) -> Self {
        Store { history: History::default(), waiting: BTreeMap::new() }
    }

    fn on_entry(&mut self, revision: Revision, entry: Option<Command>, context: &mut StoreContext<'_, Self>) {
        match entry {
            Some(Command::Write(change)) => self.history.revisions.push(Some(change)),
            Some(Command::Compact { through }) if through > self.history.compacted => {
                self.history.revisions.push(None);
                self.history.compact(through);
                context.keep(revision, self.history.clone());
            }
            _ => self.history.revisions.push(None),
        }
        self.serve(context);
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut StoreContext<'_, Self>) {
        if let Message::Fetch { prefix, after } = message {
            self.waiting.insert(from, (prefix, after));
            self.serve(context);
        }
    }

    fn on_state(&mut self, _revision: Revision, history: History, context: &mut StoreContext<'_, Self>) {
        self.history = history;
        self.serve(context);
    }

    fn on_input(&mut self, input: Infallible, _context: &mut StoreContext<'_, Self>) {
        match input {}
    }
}

impl FeedStore for Store {}

impl Store {
    fn serve(&mut self, context: &mut StoreContext<'_, Self>) {
        self.waiting.retain(|watcher, (prefix, after)| {
            let Some(answer) = self.history.read(prefix, *after) else { return true };
            context.send(*watcher, answer);
            false
        });
    }
}

impl History {
    fn last(&self) -> Revision {
        self.compacted + self.revisions.len() as Revision
    }

    fn compact(&mut self, through: Revision) {
        self.revisions.drain(..(through - self.compacted) as usize);
        self.compacted = through;
    }

    fn read(&self, prefix: &str, after: Revision) -> Option<Message> {
                let through = self.last().min(after + BATCH_REVISIONS);
        let wanted = |revision| {
            let change = self.revisions[(revision - self.compacted - 1) as usize].as_ref()?;
            change.key.starts_with(prefix).then(|| (revision, change.clone()))
        };
        let changes = (after.max(self.compacted) + 1..=through).filter_map(wanted).collect();
        (through > after).then_some(Message::Batch { after, through, changes })
    }
}

#[derive(Clone, Debug, Hash, Serialize, Deserialize)]
struct Watch {
    prefix: String,
    offset: Revision,
    credit: u64,
}

#[derive(Clone, Debug, Hash, Serialize, Deserialize)]
pub struct Watcher {
    watch: Option<Watch>,
    replica: usize,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    NoNews,
}

impl Process for Watcher {
    type Message = Message;
    type Timer = Timer;
    type Config = Config;
    type Input = Request;
    type Output = Event;

    fn boot(_context: &mut Context<'_, Self>) -> Self {
        Watcher { watch: None, replica: 0 }
    }

    fn on_input(&mut self, request: Request, context: &mut Context<'_, Self>) {
        match request {
            Request::Watch { prefix, after, credit } => self.watch = Some(Watch { prefix, offset: after, credit }),
            Request::Grant(credit) => {
                let Some(watch) = &mut self.watch else { return };
                let is_fetching = watch.credit > 0;
                watch.credit += credit;
                if is_fetching {
                    return;
                }
            }
        }
        self.fetch(context);
    }

    fn on_message(&mut self, _from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        let Some(watch) = &mut self.watch else { return };
        match message {
            Message::Batch { after, through, changes } if after == watch.offset => {
                watch.deliver(through, changes, context);
                self.fetch(context);
            }
            Message::Gap { through } if through > watch.offset => {
                context.output(Event::Compacted(through));
                self.watch = None;
            }
            _ => {}
        }
    }

    fn on_timer(&mut self, _timer: Timer, context: &mut Context<'_, Self>) {
        self.replica = (self.replica + 1) % context.config().replicas.len();
        self.fetch(context);
    }
}

impl FeedWatcher for Watcher {}

impl Watcher {
    fn fetch(&self, context: &mut Context<'_, Self>) {
        let Some(watch) = self.watch.as_ref().filter(|watch| watch.credit > 0) else { return };
        let replica = context.config().replicas[self.replica];
        context.send(replica, Message::Fetch { prefix: watch.prefix.clone(), after: watch.offset });
        context.set_timer(Timer::NoNews, PATIENCE_MS);
    }
}

impl Watch {
    fn deliver(&mut self, through: Revision, changes: Vec<(Revision, Change)>, context: &mut Context<'_, Watcher>) {
        for (revision, change) in changes {
            if self.credit == 0 {
                return;
            }
            self.credit -= 1;
            self.offset = revision;
            context.output(Event::Changed(revision, change));
        }
        if through > self.offset {
            context.output(Event::Progress(through));
        }
        self.offset = through;
    }
}
