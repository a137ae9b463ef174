//! What a shard has to answer: another one that hears of every call, in the order in which they were made.
//!
//! It is as lenient as the contract. A shard may abort somebody whose coordinator has been silent for too long in any call, take what is
//! decided at one of its keys for decided at all of them, and know that whoever gets a lock is committed later than all that was asked
//! before. There the answer decides.

use std::collections::BTreeMap;

use explore::{Breach, Verdict};
use harness::NodeId;
use harness::processes::{Fact, Rule};

use super::contract::{LOCK_MS, Lock, Status, Time};
use super::messages::{Answer, Call, Request};
use super::workload::Store;

/// What a wrong answer is about.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Flaw {
    /// Who reads gets another string, or does not wait.
    Read,
    /// Who reads waits for nothing.
    Waits,
    /// Who may have a lock or be committed is refused.
    Refused,
    /// Who may not gets it.
    Granted,
    /// What has become of somebody is not what is said.
    Status,
}

/// All of them.
pub const ANY: &[Flaw] = &[Flaw::Read, Flaw::Waits, Flaw::Refused, Flaw::Granted, Flaw::Status];

/// What there is under a key.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct Row {
    /// By the time of the commit: who has written it, and what.
    versions: BTreeMap<Time, (Time, String)>,
    lock: Option<Locked>,
    /// Who was aborted, and whether that only follows from an answer.
    aborted: BTreeMap<Time, bool>,
}

/// Somebody is about to write.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Locked {
    lock: Lock,
    value: String,
    /// It is committed later than this, if at all.
    after: Time,
}

/// What a shard knows if it has heard every call.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct Shard {
    rows: BTreeMap<String, Row>,
    forgotten: Time,
    /// The latest time that it has heard of when it could change something.
    now: Time,
}

/// No shard answers like this.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Shards {
    flaws: &'static [Flaw],
    /// Nothing is known of one that was interrupted: what it was asked last may be done or not.
    shards: BTreeMap<NodeId, Option<Shard>>,
}

impl Shards {
    /// Judges what is about one of these.
    pub fn without(flaws: &'static [Flaw]) -> Self {
        Shards { flaws, shards: BTreeMap::new() }
    }
}

impl Rule<Store> for Shards {
    fn see(&mut self, node: NodeId, fact: &Fact<Store>) -> Verdict {
        match fact {
            Fact::Interrupted => drop(self.shards.insert(node, None)),
            Fact::Shows(Some(Call { request, answer, .. })) => {
                let Some(shard) = self.shards.entry(node).or_insert_with(|| Some(Shard::default())) else {
                    return Ok(());
                };
                if let Some((flaw, expected)) = shard.hear(request, answer)
                    && self.flaws.contains(&flaw)
                {
                    let what = format!("{node} is asked: {request:?}. The answer: {answer:?}");
                    return Err(Breach::new(what, expected, format!("{answer:?}")));
                }
            }
            _ => {}
        }
        Ok(())
    }
}

impl Row {
    fn committed(&self, start: Time) -> Option<Time> {
        self.versions.iter().find(|(_, (writer, _))| *writer == start).map(|(at, _)| *at)
    }

    fn has_lock(&self, start: Time) -> bool {
        self.lock.as_ref().is_some_and(|locked| locked.lock.start == start)
    }

    fn commit(&mut self, start: Time, at: Time) {
        if let Some(Locked { value, .. }) = self.lock.take_if(|locked| locked.lock.start == start) {
            self.versions.insert(at, (start, value));
        }
    }

    fn abort(&mut self, start: Time, follows: bool) {
        self.lock.take_if(|locked| locked.lock.start == start);
        self.aborted.entry(start).or_insert(follows);
    }

    /// Why this one is over here, if it was aborted.
    fn end(&self, start: Time) -> Option<String> {
        self.aborted.get(&start).map(|follows| match follows {
            true => format!(", since an answer before was right only if {start} was aborted"),
            false => format!(", since {start} was aborted there"),
        })
    }
}

impl Shard {
    /// Takes note of a call. If the answer is wrong: what it is about, and what is right.
    fn hear(&mut self, request: &Request, answer: &Answer) -> Option<(Flaw, String)> {
        self.now = self.now.max(match request {
            Request::Read(..) | Request::Abort(..) => Time(0),
            Request::Lock(_, _, Lock { start: time, .. })
            | Request::Commit(_, _, time)
            | Request::Status(_, _, time)
            | Request::Forget(time) => *time,
        });
        let mut wrong = self.wrong(request, answer);
        if wrong.is_some() {
            let others = [(true, false), (false, true), (true, true)].map(|who| self.settled(request, who));
            if let Some(other) = others.into_iter().find(|other| other.wrong(request, answer).is_none()) {
                (*self, wrong) = (other, None);
            }
        }
        self.take(request, answer);
        wrong
    }

    /// This shard as it is if it has taken the one that has the lock for decided, or the one that the request is about.
    fn settled(&self, request: &Request, (holder, other): (bool, bool)) -> Self {
        let mut shard = self.clone();
        let (Request::Read(key, start)
        | Request::Lock(key, _, Lock { start, .. })
        | Request::Commit(key, start, _)
        | Request::Status(key, start, _)
        | Request::Abort(key, start)) = request
        else {
            return shard;
        };
        let is_old = |start: Time| self.now.0 >= start.0 + LOCK_MS;
        let is_aborted = |start: Time| self.rows.values().any(|row| row.aborted.contains_key(&start));
        let row = shard.rows.entry(key.clone()).or_default();
        if holder && let Some(Lock { start, primary }) = row.lock.as_ref().map(|locked| locked.lock.clone()) {
            if let Some(at) = self.rows.values().find_map(|row| row.committed(start)) {
                row.commit(start, at);
            } else if is_aborted(start) || (primary == *key && is_old(start)) {
                row.abort(start, true);
            }
        }
        let is_open = !row.has_lock(*start) && row.committed(*start).is_none();
        if other && is_open && (is_old(*start) || is_aborted(*start)) {
            row.abort(*start, true);
        }
        shard
    }

    /// What would be right, if this answer is not. What is asked in the name of somebody who is forgotten matters to nobody.
    fn wrong(&self, request: &Request, answer: &Answer) -> Option<(Flaw, String)> {
        let nothing = Row::default();
        let row = |key: &String| self.rows.get(key).unwrap_or(&nothing);
        let (flaw, expected, why) = match request {
            Request::Read(key, at) if *at >= self.forgotten && !row(key).has_lock(*at) => {
                let row = row(key);
                let latest = row.versions.range(..=at).next_back();
                let value = Answer::Value(latest.map_or_else(String::new, |(_, (_, value))| value.clone()));
                match &row.lock {
                    Some(Locked { after, .. }) if at <= after && value == *answer => return None,
                    Some(Locked { lock, .. }) if lock.start < *at => {
                        let why = format!(", since {} began earlier and may yet be committed before {at}", lock.start);
                        (Flaw::Read, Answer::Locked(lock.clone()), why)
                    }
                    _ => {
                        let flaw = if matches!(answer, Answer::Locked(_)) { Flaw::Waits } else { Flaw::Read };
                        let why = match latest {
                            Some((at, (writer, _))) => format!(", which {writer} has written as of {at}"),
                            None => ", since nobody had written anything by then".to_owned(),
                        };
                        (flaw, value, why)
                    }
                }
            }
            Request::Lock(key, _, Lock { start, .. }) if *start >= self.forgotten => {
                let row = row(key);
                let later = row.versions.keys().next_back().filter(|at| *at > start);
                let reason = match &row.lock {
                    Some(Locked { lock, .. }) if lock.start == *start => None,
                    Some(Locked { lock, .. }) => Some(format!(", since {} has the lock", lock.start)),
                    None => row.end(*start).or(later.map(|at| format!(", since there is a version of {at}"))),
                };
                let flaw = if reason.is_some() { Flaw::Granted } else { Flaw::Refused };
                let why = ", since nobody else has the lock or has written later, and it was not aborted there";
                (flaw, Answer::Whether(reason.is_none()), reason.unwrap_or_else(|| why.to_owned()))
            }
            Request::Commit(key, start, _) if *start >= self.forgotten => {
                let row = row(key);
                if row.has_lock(*start) || row.committed(*start).is_some() {
                    (Flaw::Refused, Answer::Whether(true), format!(", since {start} was not aborted"))
                } else {
                    (Flaw::Granted, Answer::Whether(false), row.end(*start)?)
                }
            }
            Request::Status(key, start, now) if *start >= self.forgotten => {
                let row = row(key);
                let (status, why) = match (row.committed(*start), row.end(*start)) {
                    (Some(at), _) => (Status::Committed(at), String::new()),
                    (None, Some(why)) => (Status::Aborted, why),
                    _ if now.0 >= start.0 + LOCK_MS => (Status::Aborted, format!(", from {LOCK_MS} ms on")),
                    _ => (Status::Alive, format!(", at an age of {} ms", now.0.saturating_sub(start.0))),
                };
                (Flaw::Status, Answer::Status(status), why)
            }
            _ => return None,
        };
        (expected != *answer).then(|| (flaw, format!("{expected:?}{why}")))
    }

    fn take(&mut self, request: &Request, answer: &Answer) {
        match request {
            Request::Forget(before) => self.forgotten = self.forgotten.max(*before),
            Request::Lock(key, value, lock) if lock.start >= self.forgotten && *answer == Answer::Whether(true) => {
                let locked = Locked { lock: lock.clone(), value: value.clone(), after: self.now };
                self.rows.entry(key.clone()).or_default().lock.get_or_insert(locked);
            }
            Request::Commit(key, start, at) => self.rows.entry(key.clone()).or_default().commit(*start, *at),
            Request::Abort(key, start) if *start >= self.forgotten => {
                self.rows.entry(key.clone()).or_default().abort(*start, false);
            }
            Request::Status(key, start, _)
                if *start >= self.forgotten && *answer == Answer::Status(Status::Aborted) =>
            {
                self.rows.entry(key.clone()).or_default().abort(*start, false);
            }
            _ => {}
        }
    }
}
