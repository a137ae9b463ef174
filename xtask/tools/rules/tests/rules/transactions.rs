//! Small transactions on two keys, and the test whether their results are those of a serial order.

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Operation {
    Read(usize),
    Write(usize),
}

use Operation::{Read, Write};

pub type Program = &'static [Operation];

/// A value is named by the transaction that wrote it.
pub type Value = Option<usize>;

/// An audit, a transfer, a blind write of both keys, and the two halves of a write skew. None reads its own write.
pub const PROGRAMS: [Program; 5] = [
    &[Read(0), Read(1)],
    &[Read(0), Read(1), Write(0), Write(1)],
    &[Write(1), Write(0)],
    &[Read(0), Write(1)],
    &[Read(1), Write(0)],
];

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Transaction {
    pub program: Program,
    pub position: usize,
    pub reads: Vec<Value>,
}

impl Transaction {
    pub fn new(program: Program) -> Transaction {
        Transaction { program, ..Transaction::default() }
    }

    pub fn next_operation(&self) -> Option<Operation> {
        self.program.get(self.position).copied()
    }
}

/// Whether the operations so far, run one transaction at a time in this order, read the same and leave the same store.
pub fn is_as_serial(transactions: &[Transaction], order: &[usize], store: [Value; 2]) -> bool {
    let mut serial = [None; 2];
    for &id in order {
        let transaction = &transactions[id];
        let mut reads = vec![];
        for &operation in &transaction.program[..transaction.position] {
            match operation {
                Read(key) => reads.push(serial[key]),
                Write(key) => serial[key] = Some(id),
            }
        }
        if reads != transaction.reads {
            return false;
        }
    }
    serial == store
}
