//! A primary and its backup.
//!
//! Contract: `harness/ch05/src/primary_backup/contract.rs`. Lesson: `cargo xtask lesson primary_backup`.

// learner: begin
use std::collections::{BTreeMap, VecDeque};
// learner: end

use ch05::primary_backup::{Answer, Input, PrimaryBackup};
// learner: begin
use ch05::primary_backup::{Operation, Outcome, Request, View};
// learner: end
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};
// learner: begin
// learner: |
// learner: | // You will probably need these too.
// learner: | #[allow(unused_imports)]
// learner: | use ch05::primary_backup::{Operation, Outcome, Request, RequestId, View};
// learner: end

/// What servers send each other.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    // learner: begin
    // learner: | // Stage 2: what does the backup need for each request? Stage 3: what does a new backup need?
    /// The primary's store, after `count` requests of this view.
    Copy { view: u64, store: Store, count: usize },
    /// The requests that follow after the `first` requests of this view.
    Apply { view: u64, first: usize, requests: Vec<Request> },
    /// I am still the backup of this view, and I have the store after `count` of its requests.
    Ack { view: u64, count: usize },
    // learner: end
}

/// The timers that a server can set.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    // learner: begin
    // learner: | // Stage 3: what if the backup does not answer?
    /// The backup may have missed something.
    Resend,
    // learner: end
}

/// What a server remembers until it crashes.
#[derive(Clone, Debug, Hash)]
pub struct Node {
    // learner: begin
    // learner: | // Its view, the strings, and what does it know of each client?
    /// The latest view that the view service has told this server.
    view: Option<View>,
    store: Store,
    role: Role,
    // learner: end
}

// learner: begin
/// What a server does in its view. Nothing of it outlasts the view.
#[derive(Clone, Debug, Hash)]
enum Role {
    /// Neither the primary nor the backup.
    Idle,
    /// A primary without a backup.
    Alone,
    /// A primary with a backup.
    Primary(Link),
    /// The backup, and how many requests of the view it has; `None` until the copy has come.
    Backup { applied: Option<usize> },
}

/// What a primary knows of its backup.
#[derive(Clone, Debug, Hash)]
struct Link {
    view: u64,
    backup: NodeId,
    /// Whether the backup has acknowledged a copy of the store.
    has_copy: bool,
    /// How many requests of this view the backup has acknowledged.
    confirmed: usize,
    /// The requests after those. They are applied here, but their outcomes are held back.
    waiting: VecDeque<(Request, Outcome)>,
}

/// All that a backup needs in order to take over.
#[derive(Clone, Debug, Default, Hash, Serialize, Deserialize)]
pub struct Store {
    strings: BTreeMap<String, String>,
    /// The number of the last write of each client.
    written: BTreeMap<u16, u32>,
}

/// The retry interval. A message and its answer take up to 20 ms.
const RESEND_MS: u64 = 50;
// learner: end

impl Process for Node {
    type Message = Message;
    type Timer = Timer;
    type Config = ();
    type Input = Input;
    type Output = Answer;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        let _ = context;
        // learner: begin
        // learner: | todo!("stage 1: start without a view and without data")
        Node { view: None, store: Store::default(), role: Role::Idle }
        // learner: end
    }

    fn on_input(&mut self, input: Input, context: &mut Context<'_, Self>) {
        // learner: begin
        // learner: | let _ = context;
        // learner: | match input {
        // learner: |     Input::View(view) => todo!("stage 1: remember {view:?}"),
        // learner: |     Input::Request(request) => todo!("stage 1: if you are the primary, apply and answer {request:?}"),
        // learner: | }
        match input {
            Input::View(view) if self.view.is_none_or(|known| known.number < view.number) => self.enter(view, context),
            Input::View(_) => {}
            Input::Request(request) => self.serve(request, context),
        }
        // learner: end
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        // learner: begin
        // learner: | let _ = (from, &context);
        // learner: | match message {}
        let (Message::Copy { view, .. } | Message::Apply { view, .. } | Message::Ack { view, .. }) = message;
        // This is what stops a primary that has been replaced: its backup no longer acknowledges anything.
        if self.view.is_none_or(|known| known.number != view) {
            return;
        }
        match (message, &mut self.role) {
            (Message::Copy { store, count, .. }, Role::Backup { applied }) => {
                // A second copy may be older than what is here by now.
                if applied.is_none() {
                    (self.store, *applied) = (store, Some(count));
                }
                context.send(from, Message::Ack { view, count: applied.unwrap_or(count) });
            }
            (Message::Apply { first, requests, .. }, Role::Backup { applied: Some(applied) }) => {
                // There is no gap, because the primary begins with the first request that is not acknowledged.
                for request in requests.iter().skip(*applied - first) {
                    self.store.apply(request);
                    *applied += 1;
                }
                context.send(from, Message::Ack { view, count: *applied });
            }
            (Message::Ack { count, .. }, Role::Primary(link)) => link.confirm(count, context),
            _ => {}
        }
        // learner: end
    }

    fn on_timer(&mut self, timer: Timer, context: &mut Context<'_, Self>) {
        // learner: begin
        // learner: | let _ = context;
        // learner: | match timer {}
        let Timer::Resend = timer;
        self.send(context);
        // learner: end
    }
}

impl PrimaryBackup for Node {
    fn ready(&self) -> Option<u64> {
        // learner: begin
        // learner: | // Stage 2: when may the backup take over?
        // learner: | None
        match &self.role {
            Role::Primary(link) if link.has_copy => Some(link.view),
            _ => None,
        }
        // learner: end
    }
}
// learner: begin

impl Node {
    /// Takes up this server's role in a new view. Clients retry the requests that were still waiting.
    fn enter(&mut self, view: View, context: &mut Context<'_, Self>) {
        let me = context.me();
        self.role = match view.backup {
            None if view.primary == me => Role::Alone,
            // Even the same backup gets a copy. It may have restarted, or missed a view.
            Some(backup) if view.primary == me => Role::Primary(Link::new(view.number, backup)),
            Some(backup) if backup == me => Role::Backup { applied: None },
            _ => Role::Idle,
        };
        self.view = Some(view);
        self.send(context);
    }

    /// Handles a client's request, if this server is the primary of its view.
    fn serve(&mut self, request: Request, context: &mut Context<'_, Self>) {
        match &mut self.role {
            Role::Alone => context.output(Answer { id: request.id, outcome: self.store.apply(&request) }),
            Role::Primary(link) if link.waiting.iter().all(|(other, _)| other.id != request.id) => {
                // A get waits for the backup too: only the backup knows whether it has taken over.
                let outcome = self.store.apply(&request);
                link.waiting.push_back((request, outcome));
                if link.has_copy {
                    self.send(context);
                }
            }
            _ => {}
        }
    }

    /// Sends the backup what it has not acknowledged, if there is anything.
    fn send(&self, context: &mut Context<'_, Self>) {
        let Role::Primary(link) = &self.role else { return };
        let message = if !link.has_copy {
            Message::Copy { view: link.view, store: self.store.clone(), count: link.waiting.len() }
        } else if !link.waiting.is_empty() {
            let requests = link.waiting.iter().map(|(request, _)| request.clone()).collect();
            Message::Apply { view: link.view, first: link.confirmed, requests }
        } else {
            return;
        };
        context.send(link.backup, message);
        context.set_timer(Timer::Resend, RESEND_MS);
    }
}

impl Link {
    /// The link to a backup that has nothing yet.
    fn new(view: u64, backup: NodeId) -> Self {
        Link { view, backup, has_copy: false, confirmed: 0, waiting: VecDeque::new() }
    }

    /// Answers the requests that the backup has, which are the first `count` of this view.
    fn confirm(&mut self, count: usize, context: &mut Context<'_, Node>) {
        self.has_copy = true;
        while self.confirmed < count
            && let Some((request, outcome)) = self.waiting.pop_front()
        {
            self.confirmed += 1;
            context.output(Answer { id: request.id, outcome });
        }
    }
}

impl Store {
    /// Applies a request, unless it is a write that has been applied before.
    fn apply(&mut self, Request { id, operation }: &Request) -> Outcome {
        let is_new = self.written.get(&id.client).is_none_or(|last| *last < id.number);
        match operation {
            Operation::Get { key } => return Outcome::Value(self.strings.get(key).cloned().unwrap_or_default()),
            _ if !is_new => return Outcome::Done,
            Operation::Put { key, value } => drop(self.strings.insert(key.clone(), value.clone())),
            Operation::Append { key, value } => self.strings.entry(key.clone()).or_default().push_str(value),
        }
        self.written.insert(id.client, id.number);
        Outcome::Done
    }
}
// learner: end
