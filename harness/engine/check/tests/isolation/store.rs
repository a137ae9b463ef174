//! A store with random flaws, which runs a few random transactions at a time and records their history.

use check::transactions::Step;
use check::{Client, OperationId};

use crate::{History, KEYS, State};

const MAX_TRANSACTIONS: usize = 5;
const MAX_STEPS: usize = 4;

/// SplitMix64 (Steele et al. 2014).
struct Random(u64);

impl Random {
    fn below(&mut self, bound: usize) -> usize {
        self.0 = self.0.wrapping_add(0x9E37_79B9_7F4A_7C15);
        let bits = (self.0 ^ (self.0 >> 30)).wrapping_mul(0xBF58_476D_1CE4_E5B9);
        let bits = (bits ^ (bits >> 27)).wrapping_mul(0x94D0_49BB_1331_11EB);
        ((bits ^ (bits >> 31)) % bound as u64) as usize
    }

    fn one_in(&mut self, count: usize) -> bool {
        self.below(count) == 0
    }

    fn pick<T: Copy>(&mut self, choices: &[T]) -> T {
        choices[self.below(choices.len())]
    }
}

/// Which state a read returns.
#[derive(Clone, Copy)]
enum Reads {
    Snapshot,
    OldSnapshot,
    Latest,
    AnyState,
}

#[derive(Clone, Copy, PartialEq)]
enum Flaw {
    None,
    /// An append takes effect at once, before its transaction ends.
    DirtyWrites,
    /// Some appends of a transaction take effect and others don't, whatever its client is told.
    PartialCommits,
    /// Some reads lose an element, get one, or come in reverse.
    DamagedReads,
}

struct Running {
    id: OperationId,
    next_step: usize,
    /// The position of its snapshot among the store's states.
    snapshot: usize,
    appends: Vec<(usize, u32)>,
    outputs: Vec<Vec<u32>>,
}

struct Store {
    random: Random,
    keys: usize,
    reads: Reads,
    flaw: Flaw,
    /// Every state so far. The last one is the current one.
    states: Vec<State>,
    last_element: u32,
    history: History,
}

/// The history for a seed. It ends with one read of all keys, with a read for each key, or with neither.
pub fn random_history(seed: u64) -> History {
    let mut store = Store::new(Random(seed));
    let count = 1 + store.random.below(MAX_TRANSACTIONS);
    let mut running = Vec::new();
    while store.history.len() < count || !running.is_empty() {
        if store.history.len() < count && (running.is_empty() || store.random.one_in(3)) {
            running.push(store.begin());
        } else {
            let transaction = running.swap_remove(store.random.below(running.len()));
            running.extend(store.advance(transaction));
        }
    }
    let keys: Vec<usize> = (0..store.keys).collect();
    match store.random.below(4) {
        0 => {}
        1 => keys.iter().for_each(|key| store.read_at_the_end(&[*key])),
        _ => store.read_at_the_end(&keys),
    }
    store.history
}

impl Store {
    fn new(mut random: Random) -> Store {
        let keys = 1 + random.below(KEYS);
        let reads = random.pick(&[Reads::Snapshot, Reads::OldSnapshot, Reads::Latest, Reads::AnyState]);
        let flaw = random.pick(&[Flaw::None, Flaw::DirtyWrites, Flaw::PartialCommits, Flaw::DamagedReads]);
        Store { random, keys, reads, flaw, states: vec![State::default()], last_element: 0, history: History::new() }
    }

    fn begin(&mut self) -> Running {
        let steps = (0..=self.random.below(MAX_STEPS)).map(|_| self.random_step()).collect();
        let id = self.history.invoke(0, Client(self.history.len() as u64), steps);
        let snapshot = match self.reads {
            Reads::OldSnapshot => self.random.below(self.states.len()),
            _ => self.states.len() - 1,
        };
        Running { id, next_step: 0, snapshot, appends: Vec::new(), outputs: Vec::new() }
    }

    fn random_step(&mut self) -> Step<usize, u32> {
        let key = self.random.below(self.keys);
        if self.random.one_in(2) {
            return Step::Read(key);
        }
        self.last_element += 1;
        Step::Append(key, self.last_element)
    }

    /// Runs the transaction's next step and returns the transaction, or ends it.
    fn advance(&mut self, mut transaction: Running) -> Option<Running> {
        match self.history.operation(transaction.id).input.get(transaction.next_step) {
            Some(&Step::Append(key, element)) if self.flaw == Flaw::DirtyWrites => self.apply(&[(key, element)]),
            Some(&Step::Append(key, element)) => transaction.appends.push((key, element)),
            Some(&Step::Read(key)) => transaction.outputs.push(self.read(&transaction, key)),
            None => {
                self.end(transaction);
                return None;
            }
        }
        transaction.next_step += 1;
        Some(transaction)
    }

    fn read(&mut self, transaction: &Running, key: usize) -> Vec<u32> {
        let state = match self.reads {
            Reads::Snapshot | Reads::OldSnapshot => transaction.snapshot,
            Reads::Latest => self.states.len() - 1,
            Reads::AnyState => self.random.below(self.states.len()),
        };
        let mut list = self.states[state][key].clone();
        list.extend(transaction.appends.iter().filter(|(to, _)| *to == key).map(|(_, element)| element));
        if self.flaw == Flaw::DamagedReads {
            match self.random.below(12) {
                0 if !list.is_empty() => drop(list.remove(self.random.below(list.len()))),
                1 => list.push(self.random.below(self.last_element as usize + 1) as u32),
                2 => list.reverse(),
                _ => {}
            }
        }
        list
    }

    fn end(&mut self, mut transaction: Running) {
        let is_committed = !self.random.one_in(6);
        if self.flaw == Flaw::PartialCommits && self.random.one_in(2) {
            transaction.appends.retain(|_| self.random.one_in(2));
        } else if !is_committed {
            transaction.appends.clear();
        }
        self.apply(&transaction.appends);
        let is_unknown = self.random.one_in(4);
        match (is_unknown, is_committed) {
            (true, _) => {}
            (false, true) => self.history.complete(0, transaction.id, transaction.outputs),
            (false, false) => self.history.fail(transaction.id),
        }
    }

    fn apply(&mut self, appends: &[(usize, u32)]) {
        let mut state = self.states[self.states.len() - 1].clone();
        appends.iter().for_each(|(key, element)| state[*key].push(*element));
        self.states.push(state);
    }

    fn read_at_the_end(&mut self, keys: &[usize]) {
        let id = self.history.invoke(0, Client(u64::MAX), keys.iter().copied().map(Step::Read).collect());
        let latest = &self.states[self.states.len() - 1];
        self.history.complete(0, id, keys.iter().map(|key| latest[*key].clone()).collect());
    }
}
