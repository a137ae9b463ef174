//! Basic timestamp ordering, for every three of `PROGRAMS`. A transaction's number is its timestamp. The rules say
//! nothing of undoing writes, so a transaction that aborts only stops.

use crate::search::{Model, Next, Verdict, arrays, expect};
use crate::transactions::{Operation, PROGRAMS, Transaction, Value, is_as_serial};

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
enum Change {
    #[default]
    None,
    ThomasWriteRule,
    ReadsAreNotTested,
    WritesIgnoreReads,
    WritesIgnoreWrites,
}

/// A stored value is also the write timestamp of its key.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct System {
    change: Change,
    transactions: [Transaction; 3],
    read_timestamps: [Option<usize>; 2],
    store: [Value; 2],
}

impl System {
    fn allowed_operation(&self, id: usize) -> Option<Operation> {
        self.transactions[id].next_operation().filter(|&operation| match operation {
            Operation::Read(key) => Some(id) >= self.store[key] || self.change == Change::ReadsAreNotTested,
            Operation::Write(key)
                if Some(id) < self.read_timestamps[key] && self.change != Change::WritesIgnoreReads =>
            {
                false
            }
            Operation::Write(key) => {
                Some(id) >= self.store[key]
                    || matches!(self.change, Change::ThomasWriteRule | Change::WritesIgnoreWrites)
            }
        })
    }

    fn run(&mut self, id: usize, operation: Operation) {
        self.transactions[id].position += 1;
        match operation {
            Operation::Read(key) => {
                self.transactions[id].reads.push(self.store[key]);
                self.read_timestamps[key] = self.read_timestamps[key].max(Some(id));
            }
            Operation::Write(key) if self.change == Change::ThomasWriteRule && Some(id) < self.store[key] => {}
            Operation::Write(key) => self.store[key] = Some(id),
        }
    }
}

impl Model for System {
    fn next(&self, next: &mut Next<'_, Self>) {
        for id in 0..3 {
            if let Some(operation) = self.allowed_operation(id) {
                next.step(|system| system.run(id, operation));
            }
        }
    }

    fn is_safe(&self) -> bool {
        is_as_serial(&self.transactions, &[0, 1, 2], self.store)
    }

    fn is_done(&self) -> bool {
        self.transactions[2].next_operation().is_none()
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
fn the_timestamps_give_a_serial_order_and_the_latest_transaction_never_aborts() {
    expect(Verdict::Holds, starts(Change::None));
}

#[test]
fn the_thomas_write_rule_keeps_that_order() {
    expect(Verdict::Holds, starts(Change::ThomasWriteRule));
}

#[test]
fn each_of_the_three_tests_is_needed() {
    for change in [Change::ReadsAreNotTested, Change::WritesIgnoreReads, Change::WritesIgnoreWrites] {
        expect(Verdict::Unsafe, starts(change));
    }
}
