//! Three transactions under strict two-phase locking. Each takes two locks, and then ends.

use crate::search::arrays;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Lock {
    Shared(char),
    Exclusive(char),
}

use Lock::{Exclusive, Shared};

impl Lock {
    fn key(self) -> char {
        let (Shared(key) | Exclusive(key)) = self;
        key
    }
}

/// These can make cycles of two and of three, and a wait for several holders.
const PLANS: [[Lock; 2]; 5] = [
    [Exclusive('x'), Exclusive('y')],
    [Exclusive('y'), Shared('x')],
    [Exclusive('y'), Exclusive('z')],
    [Exclusive('z'), Exclusive('x')],
    [Shared('x'), Exclusive('x')],
];

/// The first transaction waits for the second.
pub type Edge = (usize, usize);

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct LockTable {
    plans: [[Lock; 2]; 3],
    held: [u8; 3],
    is_asking: [bool; 3],
    has_ended: [bool; 3],
}

impl LockTable {
    /// One for each way to give plans to the transactions.
    pub fn all() -> impl Iterator<Item = LockTable> {
        arrays(&PLANS).into_iter().map(|plans| LockTable {
            plans,
            held: [0; 3],
            is_asking: [false; 3],
            has_ended: [false; 3],
        })
    }

    /// Enough of them for rules that treat all transactions alike.
    pub fn without_permutations() -> impl Iterator<Item = LockTable> {
        LockTable::all().filter(|table| table.plans.is_sorted())
    }

    pub fn waits_for(&self, waiter: usize, holder: usize) -> bool {
        let conflicts = |&held: &Lock| match (self.plans[waiter][usize::from(self.held[waiter])], held) {
            (Shared(_), Shared(_)) => false,
            (Shared(one) | Exclusive(one), Shared(other) | Exclusive(other)) => one == other,
        };
        waiter != holder
            && self.is_asking[waiter]
            && self.plans[holder][..usize::from(self.held[holder])].iter().any(conflicts)
    }

    pub fn edges(&self) -> Vec<Edge> {
        (0..9).map(|pair| (pair / 3, pair % 3)).filter(|&(waiter, holder)| self.waits_for(waiter, holder)).collect()
    }

    /// The keys of a transaction's two locks, in the order in which it takes them.
    pub fn keys(&self, id: usize) -> [char; 2] {
        self.plans[id].map(Lock::key)
    }

    /// The keys of the locks that it has yet to take.
    pub fn missing_keys(&self, id: usize) -> Vec<char> {
        self.keys(id)[usize::from(self.held[id])..].to_vec()
    }

    fn waits(&self, id: usize) -> bool {
        (0..3).any(|holder| self.waits_for(id, holder))
    }

    pub fn runnable(&self) -> impl Iterator<Item = usize> {
        (0..3).filter(|&id| !self.has_ended[id] && !self.waits(id))
    }

    pub fn advance(&mut self, id: usize) {
        if self.held[id] == 2 {
            return self.end(id);
        }
        self.is_asking[id] = true;
        if !self.waits(id) {
            self.is_asking[id] = false;
            self.held[id] += 1;
        }
    }

    pub fn begin_again(&mut self, id: usize) {
        self.held[id] = 0;
        self.is_asking[id] = false;
    }

    pub fn end(&mut self, id: usize) {
        self.begin_again(id);
        self.has_ended[id] = true;
    }

    pub fn have_all_ended(&self) -> bool {
        self.has_ended == [true; 3]
    }
}
