//! The client side of the store: the timestamp oracle, and a coordinator for each transaction. They run on one node
//! that never fails, but each coordinator can pause or die as its [`Fate`] says.
//!
//! A coordinator that meets a lock asks for the status of its holder, and then commits or aborts that key on the
//! holder's behalf. The node also reports answers that contradict earlier ones, as `Report::Odd`.
//!
//! The terms *primary* and *sweep* are defined in `snapshot_isolation/mod.rs`.

use std::collections::BTreeMap;

use harness::{Context, NodeId, Process};
use rand::RngExt;
use serde::{Deserialize, Serialize};

use super::clients::{ClientRequest, Fate, ForbiddenAnswer, Report, key_index};
use super::messages::{Answer, Message, Request};
use super::values::appended;
use crate::snapshot_isolation::contract::{LOCK_MS, Lock, Status, Time};

/// The configuration of the coordinators' node.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Config {
    /// How many shards there are: the first nodes.
    pub shards: usize,
    /// The oracle's first time is later than this.
    pub epoch: u64,
    /// How soon a request is retried, in milliseconds.
    pub again_ms: u64,
    /// Whether late copies of earlier requests are sent: one whenever a transaction begins, and all of them when
    /// something is forgotten.
    pub copies: bool,
}

/// The phase of a transaction or sweep. A phase ends when no request is open any more.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
enum Phase {
    Reading,
    /// The transaction has read everything, and its coordinator is paused.
    WaitingToLock,
    Locking,
    /// The coordinator is paused.
    Paused,
    /// The primary is being committed, as of this time.
    Committing(Time),
    /// The transaction is decided, and its locks are being released.
    Ending,
    /// Dead transactions that began before this time are being cleaned up.
    Clearing(Time),
    /// The shards are being told to forget everything before this time.
    Forgetting(Time),
}

/// A transaction or sweep that is running.
#[derive(Clone, Hash)]
struct Running {
    phase: Phase,
    reads: Vec<String>,
    writes: Vec<String>,
    /// Whether it appends its start to the values that it writes.
    adds: bool,
    fate: Fate,
    /// The values that it has read.
    values: Vec<String>,
    /// The key at which another transaction's lock is in the way.
    blocked_at: Option<String>,
    /// How many requests it has sent.
    sent: u8,
}

impl Running {
    /// If the fate has a pause before locking, begins it and removes it from the fate. Returns whether it did.
    fn pauses_before_locking(&mut self, owner: Time, context: &mut NodeContext<'_>) -> bool {
        let Fate::Thinks(for_ms, before_commit_ms) = self.fate else { return false };
        self.fate = Fate::Sleeps(before_commit_ms);
        self.phase = Phase::WaitingToLock;
        context.set_timer(Timer::Awake(owner), for_ms);
        true
    }

    /// Begins the pause of [`Fate::Sleeps`], if that is still to come. Returns whether it did.
    fn pauses_once(&mut self, owner: Time, context: &mut NodeContext<'_>) -> bool {
        let Fate::Sleeps(for_ms) = self.fate else { return false };
        self.fate = Fate::Lives;
        self.phase = Phase::Paused;
        context.set_timer(Timer::Awake(owner), for_ms);
        true
    }
}

/// A request without an answer.
#[derive(Clone, Hash)]
struct OpenRequest {
    /// The transaction or sweep that made the request.
    owner: Time,
    shard: NodeId,
    request: Request,
    /// The value of [`Coordinators::forgotten`] when the request was made.
    forgotten: Time,
    /// Whether this is a status request that was answered. The transaction was alive, so the request will be made
    /// again.
    is_answered: bool,
}

/// The owner of late copies of requests. No transaction waits for their answers.
const NO_OWNER: Time = Time(0);

/// The state of the oracle and of all coordinators.
#[derive(Clone, Default, Hash)]
pub struct Coordinators {
    /// The last time that the oracle handed out.
    last_issued: Time,
    /// All shards have confirmed that they forgot everything before this time.
    forgotten: Time,
    /// The shards have been told to forget everything before this time, and may have done so.
    forgetting: Time,
    /// The running transactions, by start.
    running: BTreeMap<Time, Running>,
    /// The dead transactions, by start: the primary, and the keys that may still be locked.
    dead: BTreeMap<Time, (String, Vec<String>)>,
    /// The transactions that were reported as decided, with the decision and the number of requests made by then. Only
    /// a request with a higher number was surely handled after the decision, and has to agree with it.
    decided: BTreeMap<Time, (Status, u32)>,
    /// The keys at which a transaction has ended, with the number of requests made by then. An answer to an earlier
    /// request may still show its lock.
    ended: BTreeMap<(String, Time), u32>,
    /// Requests that may be duplicated later.
    copyable: Vec<(NodeId, Request)>,
    /// The open requests, by number.
    open: BTreeMap<u32, OpenRequest>,
    /// How many requests were made.
    requests: u32,
}

/// The timers of the coordinators.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    /// This transaction's requests may have been lost.
    Again(Time),
    /// This transaction's pause is over.
    Awake(Time),
}

type NodeContext<'a> = Context<'a, Coordinators>;

impl Process for Coordinators {
    type Message = Message;
    type Timer = Timer;
    type Config = Config;
    type Input = ClientRequest;
    type Output = Report;

    fn boot(context: &mut NodeContext<'_>) -> Self {
        Coordinators { last_issued: Time(context.config().epoch), ..Coordinators::default() }
    }

    fn on_input(&mut self, request: ClientRequest, context: &mut NodeContext<'_>) {
        let start = self.issue_timestamp(context);
        if request != ClientRequest::Sweep {
            context.output(Report::Began(start, request.clone()));
        }
        let (phase, reads, writes, adds, fate) = match request {
            ClientRequest::Transaction { reads, writes, adds, fate } => (Phase::Reading, reads, writes, adds, fate),
            ClientRequest::Sweep => {
                // No running transaction may be forgotten, so a sweep stops at the oldest.
                let before = self.running.keys().next().copied().unwrap_or(start);
                (Phase::Clearing(before), Vec::new(), Vec::new(), false, Fate::Lives)
            }
        };
        let running = Running { phase, reads, writes, adds, fate, values: Vec::new(), blocked_at: None, sent: 0 };
        self.running.insert(start, running);
        self.next_step(start, context);
        if !self.copyable.is_empty() {
            let index = context.random().random_range(0..self.copyable.len());
            let (shard, request) = self.copyable[index].clone();
            self.send(NO_OWNER, shard, request, context);
        }
    }

    fn on_message(&mut self, _from: NodeId, message: Message, context: &mut NodeContext<'_>) {
        let Message::Answer(number, answer) = message else { unreachable!("nobody asks a coordinator") };
        // If the request is not open, it was answered before, or its coordinator is dead.
        let Some(open) = self.open.get_mut(&number) else { return };
        if let (Request::Status(key, start, now), Answer::Status(Status::Alive)) = (&open.request, &answer) {
            let owner = open.owner;
            let start = *start;
            let now = *now;
            let key = key.clone();
            open.is_answered = true;
            self.check_answer(number, &answer, context);
            // A shard that may have forgotten the transaction is not held to its true status.
            if now.0 >= start.0 + LOCK_MS && start >= self.forgetting {
                context.output(Report::Odd(ForbiddenAnswer::Spared, start, now, key));
            } else if owner != NO_OWNER {
                // Asks again at the very moment when the transaction has to be aborted.
                let after_ms = (start.0 + LOCK_MS).saturating_sub(now.0).max(1).min(context.config().again_ms);
                context.set_timer(Timer::Again(owner), after_ms);
            }
            return;
        }
        self.check_answer(number, &answer, context);
        let open = self.open.remove(&number).expect("it was there just now");
        let owner = open.owner;
        if owner != NO_OWNER {
            self.on_answer(open, answer, context);
            if self.open.values().all(|open| open.owner != owner) {
                self.next_step(owner, context);
            }
        }
    }

    fn on_timer(&mut self, timer: Timer, context: &mut NodeContext<'_>) {
        match timer {
            Timer::Awake(start) => match self.running.get_mut(&start) {
                Some(running) if running.writes.is_empty() => {
                    running.phase = Phase::Reading;
                    self.next_step(start, context);
                }
                Some(running) if running.phase == Phase::WaitingToLock => self.lock(start, context),
                _ => self.commit(start, context),
            },
            Timer::Again(start) => self.retry(start, context),
        }
    }
}

impl Coordinators {
    /// The oracle's current time.
    fn now(&self, context: &NodeContext<'_>) -> Time {
        self.last_issued.max(Time(context.config().epoch + context.elapsed_ms()))
    }

    /// A timestamp that is later than all earlier ones.
    fn issue_timestamp(&mut self, context: &NodeContext<'_>) -> Time {
        self.last_issued = self.now(context).max(Time(self.last_issued.0 + 1));
        self.last_issued
    }

    /// Asks the shard that has this key, unless the coordinator is dead by then.
    fn request_at_key(&mut self, owner: Time, key: &str, request: Request, context: &mut NodeContext<'_>) {
        self.request_at_shard(owner, NodeId::new(key_index(key) % context.config().shards), request, context);
    }

    /// Sends a request and sets the timer for its retry. If it is the coordinator's fate to die here, it dies instead.
    fn request_at_shard(&mut self, owner: Time, shard: NodeId, request: Request, context: &mut NodeContext<'_>) {
        let Some(running) = self.running.get_mut(&owner) else { return };
        if running.fate == Fate::Dies(running.sent) {
            self.open.retain(|_, open| open.owner != owner);
            let writes = self.running.remove(&owner).map_or_else(Vec::new, |running| running.writes);
            self.dead.extend(writes.first().cloned().map(|primary| (owner, (primary, writes))));
            return;
        }
        running.sent += 1;
        if context.config().copies && !matches!(request, Request::Read(..) | Request::Commit(..)) {
            self.copyable.push((shard, request.clone()));
        }
        self.send(owner, shard, request, context);
        context.set_timer(Timer::Again(owner), context.config().again_ms);
    }

    fn send(&mut self, owner: Time, shard: NodeId, request: Request, context: &mut NodeContext<'_>) {
        self.requests += 1;
        let message = if owner == NO_OWNER { Message::Again } else { Message::Ask };
        context.send(shard, message(self.requests, request.clone()));
        let open = OpenRequest { owner, shard, request, forgotten: self.forgotten, is_answered: false };
        self.open.insert(self.requests, open);
    }

    /// Sends the open requests of a transaction again.
    fn retry(&mut self, start: Time, context: &mut NodeContext<'_>) {
        let now = self.now(context);
        let again_ms = context.config().again_ms;
        let mut status = None;
        for (number, open) in self.open.iter().filter(|(_, open)| open.owner == start) {
            context.set_timer(Timer::Again(start), again_ms);
            match &open.request {
                // This is a new request, since it has a new time.
                Request::Status(key, other, _) => {
                    status = Some((open.shard, Request::Status(key.clone(), *other, now)));
                }
                request => context.send(open.shard, Message::Ask(*number, request.clone())),
            }
        }
        self.open.retain(|_, open| open.owner != start || !open.is_answered);
        if let Some((shard, request)) = status {
            self.send(start, shard, request, context);
        }
    }

    /// Checks an answer against what was known when the request was made.
    fn check_answer(&mut self, number: u32, answer: &Answer, context: &mut NodeContext<'_>) {
        let now = self.now(context);
        let requests = self.requests;
        let OpenRequest { request, forgotten, .. } = &self.open[&number];
        let had_ended =
            |key: &String, start| self.ended.get(&(key.clone(), start)).is_some_and(|before| *before < number);
        match (request, answer) {
            (Request::Read(key, _), Answer::Locked(Lock { start, .. }))
            | (Request::Lock(key, _, Lock { start, .. }), Answer::Whether(true)) => {
                let forbidden =
                    if matches!(answer, Answer::Locked(_)) { ForbiddenAnswer::Back } else { ForbiddenAnswer::Granted };
                if start < forgotten {
                    context.output(Report::Odd(ForbiddenAnswer::Forgotten, *start, *forgotten, key.clone()));
                } else if had_ended(key, *start) {
                    context.output(Report::Odd(forbidden, *start, now, key.clone()));
                }
            }
            (Request::Status(key, start, _), Answer::Status(status)) if *start >= self.forgetting => {
                match self.decided.get(start) {
                    Some((decision, before)) if *before < number && decision != status => {
                        context.output(Report::Odd(ForbiddenAnswer::Revived, *start, now, key.clone()));
                    }
                    None if *status != Status::Alive => drop(self.decided.insert(*start, (*status, requests))),
                    _ => {}
                }
            }
            (Request::Commit(key, start, _), Answer::Whether(true)) | (Request::Abort(key, start), _) => {
                self.ended.entry((key.clone(), *start)).or_insert(requests);
            }
            _ => {}
        }
    }

    /// Handles the answer to a request of a running transaction or sweep.
    fn on_answer(
        &mut self,
        OpenRequest { owner, request, .. }: OpenRequest,
        answer: Answer,
        context: &mut NodeContext<'_>,
    ) {
        let now = self.now(context);
        let running = self.running.get_mut(&owner).expect("nothing is open that a dead coordinator has asked");
        match (request, answer) {
            (Request::Read(..), Answer::Value(value)) => running.values.push(value),
            (Request::Read(key, at), Answer::Locked(lock)) => {
                running.blocked_at = Some(key);
                if lock.start > at {
                    context.output(Report::Odd(ForbiddenAnswer::Later, lock.start, at, lock.primary.clone()));
                }
                self.request_at_key(
                    owner,
                    &lock.primary,
                    Request::Status(lock.primary.clone(), lock.start, now),
                    context,
                );
            }
            (Request::Status(_, other, _), Answer::Status(status)) => {
                let key = running.blocked_at.clone().expect("only a blocked coordinator asks for a status");
                // A coordinator in `Ending` may have aborted the transaction itself, and one in `Reading` has no locks.
                let is_undecided = |other: &Running| !matches!(other.phase, Phase::Reading | Phase::Ending);
                let age_ms = now.0.saturating_sub(other.0);
                if status == Status::Aborted && age_ms < LOCK_MS && self.running.get(&other).is_some_and(is_undecided) {
                    context.output(Report::Odd(ForbiddenAnswer::Young, other, now, key.clone()));
                }
                let request = match status {
                    Status::Committed(at) => Request::Commit(key.clone(), other, at),
                    _ => Request::Abort(key.clone(), other),
                };
                // The status may have been asked for more than once.
                self.open.retain(|_, open| open.owner != owner);
                self.request_at_key(owner, &key, request, context);
            }
            // The request was about another transaction's lock.
            (Request::Commit(key, start, _) | Request::Abort(key, start), _) if running.blocked_at.is_some() => {
                running.blocked_at = None;
                self.dead.entry(start).and_modify(|(_, keys)| keys.retain(|other| *other != key));
            }
            (_, Answer::Whether(false)) if running.phase != Phase::Ending => self.abort(owner, context),
            _ => {}
        }
    }

    /// Takes the next step, since no request is open any more.
    fn next_step(&mut self, owner: Time, context: &mut NodeContext<'_>) {
        let Some(running) = self.running.get_mut(&owner) else { return };
        match running.phase {
            Phase::Reading => {
                let next = running.reads.iter().chain(&running.writes).nth(running.values.len()).cloned();
                let is_between_reads = running.writes.is_empty() && running.values.len() == 1;
                match next {
                    Some(_) if is_between_reads && running.pauses_once(owner, context) => {}
                    Some(key) => self.request_at_key(owner, &key, Request::Read(key.clone(), owner), context),
                    None if running.writes.is_empty() => self.on_committed(owner, context),
                    None if running.pauses_before_locking(owner, context) => {}
                    None => self.lock(owner, context),
                }
            }
            Phase::Locking => {
                if !running.pauses_once(owner, context) {
                    self.commit(owner, context);
                }
            }
            Phase::WaitingToLock | Phase::Paused => {}
            Phase::Committing(_) => self.on_committed(owner, context),
            Phase::Ending => drop(self.running.remove(&owner)),
            Phase::Clearing(before) => self.continue_sweep(owner, before, context),
            Phase::Forgetting(before) => self.finish_sweep(owner, before, context),
        }
    }

    /// Requests the locks of all keys that the transaction writes.
    fn lock(&mut self, owner: Time, context: &mut NodeContext<'_>) {
        let Some(running) = self.running.get_mut(&owner) else { return };
        running.phase = Phase::Locking;
        let values = running.values[running.reads.len()..].to_vec();
        let writes = running.writes.clone();
        let primary = running.writes[0].clone();
        let adds = running.adds;
        for (key, value) in writes.iter().zip(values) {
            let value = if adds { appended(&value, owner, context.config().epoch) } else { value };
            let lock = Lock { start: owner, primary: primary.clone() };
            self.request_at_key(owner, key, Request::Lock(key.clone(), value, lock), context);
        }
    }

    /// Takes a commit timestamp, and asks the shard of the primary to commit.
    fn commit(&mut self, owner: Time, context: &mut NodeContext<'_>) {
        let at = self.issue_timestamp(context);
        let Some(running) = self.running.get_mut(&owner) else { return };
        running.phase = Phase::Committing(at);
        let primary = running.writes[0].clone();
        self.request_at_key(owner, &primary, Request::Commit(primary.clone(), owner, at), context);
    }

    /// The transaction is committed. Only the locks at the other keys are left.
    fn on_committed(&mut self, owner: Time, context: &mut NodeContext<'_>) {
        let Some(running) = self.running.get_mut(&owner) else { return };
        context.output(Report::Committed(owner, running.values.clone()));
        if let Some((Status::Aborted, _)) = self.decided.get(&owner) {
            let primary = running.writes.first().cloned().unwrap_or_default();
            context.output(Report::Odd(ForbiddenAnswer::Revived, owner, self.last_issued, primary));
        }
        let others = running.writes.iter().skip(1).cloned().collect();
        match std::mem::replace(&mut running.phase, Phase::Ending) {
            Phase::Committing(at) => self.release_locks(owner, others, |key| Request::Commit(key, owner, at), context),
            // The transaction has written nothing.
            _ => drop(self.running.remove(&owner)),
        }
    }

    /// Gives the transaction up after a refusal.
    fn abort(&mut self, owner: Time, context: &mut NodeContext<'_>) {
        let Some(running) = self.running.get_mut(&owner) else { return };
        context.output(Report::Aborted(owner));
        running.phase = Phase::Ending;
        let writes = running.writes.clone();
        self.open.retain(|_, open| open.owner != owner);
        self.release_locks(owner, writes, |key| Request::Abort(key, owner), context);
    }

    /// Sends the decision to each of these keys.
    fn release_locks(
        &mut self,
        owner: Time,
        keys: Vec<String>,
        request: impl Fn(String) -> Request,
        context: &mut NodeContext<'_>,
    ) {
        if keys.is_empty() {
            self.running.remove(&owner);
        }
        keys.into_iter().for_each(|key| self.request_at_key(owner, &key, request(key.clone()), context));
    }

    /// Resolves one dead transaction at one of its keys. When no dead transaction is left, tells the shards to forget.
    fn continue_sweep(&mut self, owner: Time, before: Time, context: &mut NodeContext<'_>) {
        let now = self.now(context);
        let Some(running) = self.running.get_mut(&owner) else { return };
        self.dead.retain(|_, (_, keys)| !keys.is_empty());
        let Some((start, (primary, keys))) = self.dead.range(..before).next() else {
            running.phase = Phase::Forgetting(before);
            self.forgetting = self.forgetting.max(before);
            let shards = (0..context.config().shards).map(NodeId::new);
            return shards.for_each(|shard| self.request_at_shard(owner, shard, Request::Forget(before), context));
        };
        running.blocked_at = keys.last().cloned();
        let primary = primary.clone();
        self.request_at_key(owner, &primary, Request::Status(primary.clone(), *start, now), context);
    }

    /// All shards have forgotten everything before this time.
    fn finish_sweep(&mut self, owner: Time, before: Time, context: &mut NodeContext<'_>) {
        self.running.remove(&owner);
        self.forgotten = self.forgotten.max(before);
        context.output(Report::Swept(before));
        // Copies of all requests that are old enough to be forgotten may arrive now.
        let (forgets, others): (Vec<_>, Vec<_>) =
            self.copyable.iter().cloned().partition(|(_, request)| matches!(request, Request::Forget(_)));
        // Copies of `Forget` clean up what the other copies may leave behind, so they are not always sent.
        let forgets = if context.random().random_bool(0.3) { forgets } else { Vec::new() };
        forgets.into_iter().chain(others).for_each(|(shard, request)| self.send(NO_OWNER, shard, request, context));
    }
}
