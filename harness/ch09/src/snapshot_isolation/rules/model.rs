//! A reference model of a shard. It gets the same calls in the same order, and each answer of the real shard is
//! compared with the model's.
//!
//! A transaction is *old* after [`LOCK_MS`], and *forgotten* once it has been garbage collected.
//!
//! The model is as lenient as the contract. In any call, a shard may abort a transaction whose coordinator has been
//! silent for too long. It may apply a decision at one of its keys to all of them. And it may use the fact that a
//! transaction that gets a lock commits later than all earlier requests. In these cases the model follows the shard's
//! answer.
//!
//! The term *primary* is defined in `snapshot_isolation/mod.rs`.

use std::collections::BTreeMap;

use explore::{Verdict, Violation};
use harness::NodeId;
use harness::processes::{Fact, Monitor, Seen};

use super::causes::{subject, with_changes};
use super::titles::{
    CONFLICTS, ENDED_NO_LOCK, LOCK_IS_HELD, LOCK_IS_MET, NO_NEEDLESS_WAIT, NOT_REFUSED, OLD_ABORTED, READS,
    STAYS_ABORTED, TRUE_STATUS, YOUNG_SPARED,
};
use crate::snapshot_isolation::contract::{LOCK_MS, Lock, Status, Time};
use crate::snapshot_isolation::world::Store;
use crate::snapshot_isolation::world::messages::{Answer, Call, Request};

/// The kind of a wrong answer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum WrongAnswer {
    /// A reader gets the wrong string, or does not wait.
    Read,
    /// A reader waits without a reason.
    Waits,
    /// A lock or commit that is allowed is refused.
    Refused,
    /// A lock or commit that is not allowed is granted.
    Granted,
    /// The reported status of a transaction is wrong.
    Status,
}

/// All kinds of wrong answers.
pub const ALL_WRONG_ANSWERS: &[WrongAnswer] =
    &[WrongAnswer::Read, WrongAnswer::Waits, WrongAnswer::Refused, WrongAnswer::Granted, WrongAnswer::Status];

/// The description of a wrong answer.
struct Flaw {
    kind: WrongAnswer,
    /// The sentence of the contract that the answer breaks.
    title: &'static str,
    /// The right answer, and the reason for it.
    expected: String,
}

/// The right answer to a request, and how any other answer is reported.
struct Expected {
    answer: Answer,
    /// A clause that gives the reason.
    why: String,
    kind: WrongAnswer,
    title: &'static str,
}

/// How the model knows of an abort.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Abort {
    /// It was requested, or reported as a status.
    Explicit,
    /// An answer was right only if the shard had aborted the transaction by itself.
    Inferred,
}

/// The transactions that a shard may resolve by itself during a call.
#[derive(Clone, Copy, PartialEq)]
enum Resolved {
    LockHolder,
    Requester,
    Both,
}

/// The state of one key.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct Row {
    /// The versions by commit time: the transaction that wrote each, and its value.
    versions: BTreeMap<Time, (Time, String)>,
    lock: Option<Locked>,
    /// The aborted transactions.
    aborted: BTreeMap<Time, Abort>,
}

/// A lock of a transaction that is about to write.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Locked {
    lock: Lock,
    value: String,
    /// The transaction is committed later than this, if at all.
    commits_after: Time,
}

/// The model of one shard.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct Shard {
    rows: BTreeMap<String, Row>,
    /// Transactions that began before this time are forgotten.
    forgotten: Time,
    /// The latest time that the shard has heard of in a call that could change its state.
    now: Time,
}

/// The rule that no shard gives a wrong answer.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct ModelMonitor {
    forbidden: &'static [WrongAnswer],
    /// The model of each shard. Nothing is known of a shard that crashed during a call: its last request may or may not
    /// have taken effect.
    shards: BTreeMap<NodeId, Option<Shard>>,
}

impl ModelMonitor {
    /// A rule that judges only these kinds of wrong answers.
    pub fn forbidding(forbidden: &'static [WrongAnswer]) -> Self {
        ModelMonitor { forbidden, shards: BTreeMap::new() }
    }
}

impl Monitor<Store> for ModelMonitor {
    fn see(&mut self, node: NodeId, fact: &Fact<Store>) -> Verdict {
        match fact {
            Fact::Interrupted => drop(self.shards.insert(node, None)),
            Fact::Shows(Some(Call { request, answer, .. })) => {
                let Some(shard) = self.shards.entry(node).or_insert_with(|| Some(Shard::default())) else {
                    return Ok(());
                };
                if let Some(Flaw { kind, title, expected }) = shard.record_call(request, answer)
                    && self.forbidden.contains(&kind)
                {
                    let what = format!("{node} gave the wrong reply to the request `{request:?}`");
                    return Err(Violation::of(title, what, expected, format!("`{answer:?}`")));
                }
            }
            _ => {}
        }
        Ok(())
    }

    fn explain(violation: Violation, history: &[Seen<'_, Store>]) -> Violation {
        let [earlier @ .., Seen { fact: Fact::Shows(Some(call)), .. }] = history else { return violation };
        let Some(subject) = subject(&call.request) else { return violation };
        with_changes(violation, subject, earlier)
    }
}

impl Row {
    fn commit_time(&self, start: Time) -> Option<Time> {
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

    fn abort(&mut self, start: Time, source: Abort) {
        self.lock.take_if(|locked| locked.lock.start == start);
        self.aborted.entry(start).or_insert(source);
    }

    /// If this transaction was aborted here, the clause that says so in a report.
    fn abort_reason(&self, start: Time) -> Option<String> {
        self.aborted.get(&start).map(|source| match source {
            Abort::Inferred => format!(", since an earlier reply implied that {start} was aborted"),
            Abort::Explicit => format!(", since {start} was aborted at this key"),
        })
    }

    /// The right answer to a read. `None` if `answer` rightly ignores a lock: its transaction can only commit after
    /// `at`, so the shard may return the value without making the reader wait.
    fn expected_read(&self, at: Time, answer: &Answer) -> Option<Expected> {
        let latest = self.versions.range(..=at).next_back();
        let value = Answer::Value(latest.map_or_else(String::new, |(_, (_, value))| value.clone()));
        if let Some(Locked { lock, commits_after, .. }) = &self.lock {
            if at <= *commits_after && value == *answer {
                return None;
            }
            if lock.start < at {
                let why = format!(", since {} began earlier and may still be committed before {at}", lock.start);
                return Some(Expected {
                    answer: Answer::Locked(lock.clone()),
                    why,
                    kind: WrongAnswer::Read,
                    title: LOCK_IS_MET,
                });
            }
        }
        let (kind, title) = match answer {
            Answer::Locked(lock) if lock.start >= at => (WrongAnswer::Waits, NO_NEEDLESS_WAIT),
            Answer::Locked(_) => (WrongAnswer::Waits, LOCK_IS_HELD),
            _ => (WrongAnswer::Read, READS),
        };
        let why = match latest {
            Some((at, (writer, _))) => format!(", which {writer} wrote and committed at {at}"),
            None => ", since no write to this key had been committed by then".to_owned(),
        };
        Some(Expected { answer: value, why, kind, title })
    }

    /// A lock is granted unless there is a reason to refuse it.
    fn expected_lock(&self, start: Time) -> Expected {
        let later = self.versions.keys().next_back().filter(|at| **at > start);
        let reason = match &self.lock {
            Some(Locked { lock, .. }) if lock.start == start => None,
            Some(Locked { lock, .. }) => Some(format!(", since {} holds the lock", lock.start)),
            None => self
                .abort_reason(start)
                .or(later.map(|at| format!(", since the key has a newer version, committed at {at}"))),
        };
        let has_ended = self.aborted.contains_key(&start) || self.commit_time(start).is_some();
        let (kind, title) = match reason {
            None => (WrongAnswer::Refused, NOT_REFUSED),
            Some(_) if has_ended && self.lock.is_none() => (WrongAnswer::Granted, ENDED_NO_LOCK),
            Some(_) => (WrongAnswer::Granted, CONFLICTS),
        };
        let why = if self.has_lock(start) {
            ", since this transaction already holds the lock"
        } else {
            ", since the key is not locked and has no newer version, and this transaction was not aborted at it"
        };
        Expected {
            answer: Answer::Whether(reason.is_none()),
            why: reason.unwrap_or_else(|| why.to_owned()),
            kind,
            title,
        }
    }

    /// The right answer to a commit. `None` if this key knows nothing of the transaction, so that any answer is
    /// accepted.
    fn expected_commit(&self, start: Time) -> Option<Expected> {
        if self.has_lock(start) || self.commit_time(start).is_some() {
            let why = format!(", since {start} was not aborted");
            return Some(Expected {
                answer: Answer::Whether(true),
                why,
                kind: WrongAnswer::Refused,
                title: NOT_REFUSED,
            });
        }
        let why = self.abort_reason(start)?;
        Some(Expected { answer: Answer::Whether(false), why, kind: WrongAnswer::Granted, title: STAYS_ABORTED })
    }

    fn expected_status(&self, start: Time, now: Time, answer: &Answer) -> Expected {
        let (status, why) = match (self.commit_time(start), self.abort_reason(start)) {
            (Some(at), _) => (Status::Committed(at), String::new()),
            (None, Some(why)) => (Status::Aborted, why),
            _ if now.0 >= start.0 + LOCK_MS => {
                (Status::Aborted, format!(", since it is undecided and at least {LOCK_MS} ms old"))
            }
            _ => (Status::Alive, format!(", since it is undecided and only {} ms old", now.0.saturating_sub(start.0))),
        };
        let title = match (status, answer) {
            (Status::Aborted, Answer::Status(Status::Alive)) if !self.aborted.contains_key(&start) => OLD_ABORTED,
            (Status::Alive, Answer::Status(Status::Aborted)) => YOUNG_SPARED,
            _ => TRUE_STATUS,
        };
        Expected { answer: Answer::Status(status), why, kind: WrongAnswer::Status, title }
    }
}

impl Shard {
    /// Records a call. If the answer is wrong, returns its flaw.
    fn record_call(&mut self, request: &Request, answer: &Answer) -> Option<Flaw> {
        self.now = self.now.max(match request {
            Request::Read(..) | Request::Abort(..) => Time(0),
            Request::Lock(_, _, Lock { start: time, .. })
            | Request::Commit(_, _, time)
            | Request::Status(_, _, time)
            | Request::Forget(time) => *time,
        });
        let mut flaw = self.flaw(request, answer);
        if flaw.is_some() {
            // The answer is still right if it fits a state that the shard may have reached by itself.
            let alternatives = [Resolved::LockHolder, Resolved::Requester, Resolved::Both]
                .map(|who| self.after_resolving(request, who));
            if let Some(other) = alternatives.into_iter().find(|other| other.flaw(request, answer).is_none()) {
                *self = other;
                flaw = None;
            }
        }
        self.apply(request, answer);
        flaw
    }

    /// This shard's state if it has treated the lock holder, or the transaction of the request, as decided. The
    /// contract's fine print *Clearing a lock* allows that.
    fn after_resolving(&self, request: &Request, who: Resolved) -> Self {
        let mut shard = self.clone();
        let Some((key, start)) = subject(request) else { return shard };
        let is_old = |start: Time| self.now.0 >= start.0 + LOCK_MS;
        let is_aborted = |start: Time| self.rows.values().any(|row| row.aborted.contains_key(&start));
        let row = shard.rows.entry(key.to_owned()).or_default();
        if who != Resolved::Requester
            && let Some(Lock { start, primary }) = row.lock.as_ref().map(|locked| locked.lock.clone())
        {
            if let Some(at) = self.rows.values().find_map(|row| row.commit_time(start)) {
                row.commit(start, at);
            } else if is_aborted(start) {
                row.abort(start, Abort::Inferred);
            } else if is_old(start) && self.rows.get(&primary).is_some_and(|row| row.has_lock(start)) {
                // The shard of the primary decides, whichever of its keys is asked for.
                row.abort(start, Abort::Inferred);
                shard.rows.entry(primary).or_default().abort(start, Abort::Inferred);
            }
        }
        let row = shard.rows.entry(key.to_owned()).or_default();
        let is_open = !row.has_lock(start) && row.commit_time(start).is_none();
        if who != Resolved::LockHolder && is_open && (is_old(start) || is_aborted(start)) {
            row.abort(start, Abort::Inferred);
        }
        shard
    }

    /// The flaw of this answer, if it is wrong. Answers to forgotten transactions do not matter.
    fn flaw(&self, request: &Request, answer: &Answer) -> Option<Flaw> {
        let nothing = Row::default();
        let row = |key: &String| self.rows.get(key).unwrap_or(&nothing);
        let Expected { answer: expected, why, kind, title } = match request {
            // A transaction never reads while it has locks. So a read that meets its own lock is a late copy.
            Request::Read(key, at) if *at >= self.forgotten && !row(key).has_lock(*at) => {
                row(key).expected_read(*at, answer)?
            }
            Request::Lock(key, _, Lock { start, .. }) if *start >= self.forgotten => row(key).expected_lock(*start),
            Request::Commit(key, start, _) if *start >= self.forgotten => row(key).expected_commit(*start)?,
            Request::Status(key, start, now) if *start >= self.forgotten => {
                row(key).expected_status(*start, *now, answer)
            }
            _ => return None,
        };
        (expected != *answer).then(|| Flaw { kind, title, expected: format!("`{expected:?}`{why}") })
    }

    /// Applies the effect of a call to the model.
    fn apply(&mut self, request: &Request, answer: &Answer) {
        match request {
            Request::Forget(before) => self.forgotten = self.forgotten.max(*before),
            Request::Lock(key, value, lock) if lock.start >= self.forgotten && *answer == Answer::Whether(true) => {
                let locked = Locked { lock: lock.clone(), value: value.clone(), commits_after: self.now };
                self.rows.entry(key.clone()).or_default().lock.get_or_insert(locked);
            }
            Request::Commit(key, start, at) => self.rows.entry(key.clone()).or_default().commit(*start, *at),
            Request::Abort(key, start) if *start >= self.forgotten => {
                self.rows.entry(key.clone()).or_default().abort(*start, Abort::Explicit);
            }
            Request::Status(key, start, _)
                if *start >= self.forgotten && *answer == Answer::Status(Status::Aborted) =>
            {
                self.rows.entry(key.clone()).or_default().abort(*start, Abort::Explicit);
            }
            _ => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn may_grant(shard: &mut Shard, key: &str, start: u64) -> bool {
        let lock = Lock { start: Time(start), primary: "x".to_owned() };
        shard.record_call(&Request::Lock(key.to_owned(), String::new(), lock), &Answer::Whether(true)).is_none()
    }

    #[test]
    fn only_the_shard_of_its_primary_may_take_the_locks_of_an_old_transaction() {
        let mut shard = Shard::default();
        assert!(may_grant(&mut shard, "y", 1));
        assert!(!may_grant(&mut shard.clone(), "y", 1 + LOCK_MS), "the primary may be elsewhere");
        assert!(may_grant(&mut shard, "x", 1));
        assert!(!may_grant(&mut shard.clone(), "y", LOCK_MS), "it is too young");
        assert!(may_grant(&mut shard, "y", 1 + LOCK_MS));
        let commit = Request::Commit("x".to_owned(), Time(1), Time(2 + LOCK_MS));
        assert!(shard.record_call(&commit, &Answer::Whether(true)).is_some(), "it was aborted at its primary too");
    }

    /// The title of this answer, if it is wrong at a shard at which `t5` has locked `x`.
    fn title(request: Request, answer: Answer) -> Option<&'static str> {
        let mut shard = Shard::default();
        assert!(may_grant(&mut shard, "x", 5));
        shard.record_call(&request, &answer).map(|flaw| flaw.title)
    }

    #[test]
    fn a_reader_must_wait_only_for_an_earlier_lock_at_its_key() {
        let read = |key: &str, at| title(Request::Read(key.to_owned(), Time(at)), Answer::Value("1".to_owned()));
        assert_eq!([read("x", 6), read("x", 4), read("y", 6)], [LOCK_IS_MET, READS, READS].map(Some));
    }

    #[test]
    fn a_wrong_status_has_the_title_of_the_sentence_that_it_breaks() {
        let status = |now, status| title(Request::Status("x".to_owned(), Time(5), Time(now)), Answer::Status(status));
        assert_eq!(status(6, Status::Alive), None);
        assert_eq!(status(6, Status::Aborted), Some(YOUNG_SPARED));
        assert_eq!(status(6, Status::Committed(Time(6))), Some(TRUE_STATUS));
        assert_eq!(status(5 + LOCK_MS, Status::Alive), Some(OLD_ABORTED));
    }
}
