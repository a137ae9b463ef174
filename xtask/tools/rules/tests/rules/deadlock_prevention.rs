//! Wait-die and wound-wait among the transactions of `lock_table`. A transaction's number is its timestamp.
//!
//! Each key has a node of its own, and a transaction commits when the nodes of its keys have voted yes. It asks for one
//! lock at a time, also during Prepare. No coordinator times out, and a decision reaches all nodes in one step.

use std::collections::BTreeSet;

use crate::lock_table::{Edge, LockTable};
use crate::search::{Model, Next, Verdict, expect};

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Rule {
    WaitDie,
    /// A node that has voted yes for a holder lets the older transaction wait.
    WoundWait,
    /// Such a node also passes the wound on to the holder's coordinator.
    WoundWaitWithCoordinator,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Locking {
    BeforePrepare,
    /// A node may vote as soon as the transaction has its locks there.
    DuringPrepare,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct System {
    rule: Rule,
    locking: Locking,
    ignores_new_holders: bool,
    table: LockTable,
    /// For each transaction, the keys whose nodes have voted yes.
    votes: [BTreeSet<char>; 3],
    is_wound_in_flight: [bool; 3],
    has_aborted_the_oldest: bool,
}

impl System {
    fn may_vote(&self, id: usize, key: char) -> bool {
        let missing = self.table.missing_keys(id);
        match self.locking {
            Locking::BeforePrepare => missing.is_empty(),
            Locking::DuringPrepare => !missing.contains(&key),
        }
    }

    fn has_all_votes(&self, id: usize) -> bool {
        self.table.keys(id).iter().all(|key| self.votes[id].contains(key))
    }

    /// A wound that arrives after the decision has no effect.
    fn forget_attempt(&mut self, id: usize) {
        self.votes[id].clear();
        self.is_wound_in_flight[id] = false;
    }

    fn abort(&mut self, id: usize) {
        self.has_aborted_the_oldest |= id == 0;
        self.table.begin_again(id);
        self.forget_attempt(id);
    }

    fn apply_rule(&mut self, (waiter, holder): Edge) {
        let has_voted = self.votes[holder].contains(&self.table.missing_keys(waiter)[0]);
        match self.rule {
            Rule::WaitDie if waiter > holder => self.abort(waiter),
            Rule::WoundWait | Rule::WoundWaitWithCoordinator if waiter < holder && !has_voted => self.abort(holder),
            Rule::WoundWaitWithCoordinator if waiter < holder => self.is_wound_in_flight[holder] = true,
            _ => {}
        }
    }

    fn ask_for_lock(&mut self, id: usize) {
        self.table.advance(id);
        let mut edges = self.table.edges();
        edges.retain(|&(waiter, _)| waiter == id || !self.ignores_new_holders);
        edges.into_iter().for_each(|edge| self.apply_rule(edge));
    }

    fn commit(&mut self, id: usize) {
        self.table.end(id);
        self.forget_attempt(id);
    }
}

impl Model for System {
    fn next(&self, next: &mut Next<'_, Self>) {
        for id in self.table.runnable() {
            if self.has_all_votes(id) {
                next.step(|system| system.commit(id));
            } else if !self.table.missing_keys(id).is_empty() {
                next.step(|system| system.ask_for_lock(id));
            }
        }
        for id in 0..3 {
            for key in self.table.keys(id).into_iter().filter(|&key| self.may_vote(id, key)) {
                next.step(|system| system.votes[id].extend([key]));
            }
            if self.is_wound_in_flight[id] {
                next.step(|system| system.abort(id));
            }
        }
    }

    fn is_safe(&self) -> bool {
        !self.has_aborted_the_oldest
    }

    fn is_done(&self) -> bool {
        self.table.have_all_ended()
    }
}

fn starts(rule: Rule, locking: Locking) -> impl Iterator<Item = System> {
    LockTable::all().map(move |table| System {
        rule,
        locking,
        ignores_new_holders: false,
        table,
        votes: Default::default(),
        is_wound_in_flight: [false; 3],
        has_aborted_the_oldest: false,
    })
}

#[test]
fn with_all_locks_before_prepare_neither_rule_deadlocks_or_aborts_the_oldest_transaction() {
    expect(Verdict::Holds, starts(Rule::WaitDie, Locking::BeforePrepare));
    expect(Verdict::Holds, starts(Rule::WoundWait, Locking::BeforePrepare));
}

#[test]
fn a_rule_that_is_not_applied_again_to_a_new_holder_deadlocks() {
    let starts = starts(Rule::WoundWait, Locking::BeforePrepare);
    expect(Verdict::Stuck, starts.map(|system| System { ignores_new_holders: true, ..system }));
}

#[test]
fn with_locks_during_prepare_waiting_for_a_holder_in_doubt_deadlocks() {
    expect(Verdict::Stuck, starts(Rule::WoundWait, Locking::DuringPrepare));
}

#[test]
fn a_wound_that_reaches_the_coordinator_prevents_that_deadlock() {
    expect(Verdict::Holds, starts(Rule::WoundWaitWithCoordinator, Locking::DuringPrepare));
}

#[test]
fn wait_die_needs_no_change_for_locks_during_prepare() {
    expect(Verdict::Holds, starts(Rule::WaitDie, Locking::DuringPrepare));
}
