//! Optimistic concurrency control, for every pair of `PROGRAMS`. Each read and each stored value is a step of its own,
//! and a transaction that aborts begins again.

use crate::search::{Model, Next, Verdict, arrays, expect};
use crate::transactions::{Operation, PROGRAMS, Transaction, Value, is_as_serial};

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
enum Change {
    #[default]
    None,
    CommitsBeforeItsWrites,
    ValidatesDuringOtherWrites,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
enum Phase {
    #[default]
    New,
    Reading,
    Writing,
    Ended,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct System {
    change: Change,
    transactions: [Transaction; 2],
    phases: [Phase; 2],
    /// How many had committed when each began.
    began_after: [usize; 2],
    committed: Vec<usize>,
    store: [Value; 2],
}

impl System {
    fn validate(&mut self, id: usize) {
        let program = self.transactions[id].program;
        let mut others =
            self.committed[self.began_after[id]..].iter().flat_map(|&other| self.transactions[other].program);
        if others.any(|other| matches!(other, &Operation::Write(key) if program.contains(&Operation::Read(key)))) {
            self.transactions[id] = Transaction::new(program);
            self.phases[id] = Phase::New;
        } else {
            self.phases[id] = Phase::Writing;
            if self.change == Change::CommitsBeforeItsWrites {
                self.committed.push(id);
            }
        }
    }

    fn advance(&mut self, id: usize) {
        let may_validate = !self.phases.contains(&Phase::Writing) || self.change == Change::ValidatesDuringOtherWrites;
        let transaction = &mut self.transactions[id];
        match (self.phases[id], transaction.next_operation()) {
            (Phase::New, _) => {
                self.began_after[id] = self.committed.len();
                self.phases[id] = Phase::Reading;
            }
            (Phase::Reading, Some(Operation::Read(key))) => {
                transaction.reads.push(self.store[key]);
                transaction.position += 1;
            }
            (Phase::Reading, _) if may_validate => self.validate(id),
            (Phase::Writing, Some(Operation::Write(key))) => {
                self.store[key] = Some(id);
                transaction.position += 1;
            }
            (Phase::Writing, None) => {
                self.phases[id] = Phase::Ended;
                if self.change != Change::CommitsBeforeItsWrites {
                    self.committed.push(id);
                }
            }
            _ => {}
        }
    }
}

impl Model for System {
    fn next(&self, next: &mut Next<'_, Self>) {
        (0..2).for_each(|id| next.step(|system| system.advance(id)));
    }

    fn is_safe(&self) -> bool {
        !self.is_done() || [[0, 1], [1, 0]].iter().any(|order| is_as_serial(&self.transactions, order, self.store))
    }

    fn is_done(&self) -> bool {
        self.phases == [Phase::Ended; 2]
    }
}

fn starts(change: Change) -> impl Iterator<Item = System> {
    arrays(&PROGRAMS).into_iter().map(move |programs| System {
        change,
        transactions: programs.map(Transaction::new),
        ..System::default()
    })
}

#[test]
fn the_order_of_the_commits_is_a_serial_order() {
    let ends = expect(Verdict::Holds, starts(Change::None));
    assert!(ends.iter().all(|end| is_as_serial(&end.transactions, &end.committed, end.store)));
}

#[test]
fn a_commit_before_the_writes_lets_a_reader_see_half_of_them() {
    expect(Verdict::Unsafe, starts(Change::CommitsBeforeItsWrites));
}

#[test]
fn two_transactions_in_the_last_phases_are_not_serializable() {
    expect(Verdict::Unsafe, starts(Change::ValidatesDuringOtherWrites));
}
