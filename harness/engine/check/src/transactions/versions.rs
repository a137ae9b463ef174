//! Infers the dependencies between list-append transactions, as Elle does. The longest read of a list gives the order
//! of its writers, and each other read shows which of those writes its transaction saw.
//!
//! Transactions, lists and appends are identified by their indices.

use std::collections::HashMap;
use std::hash::Hash;
use std::iter::successors;

use super::graph::Edge;
use super::{Ambiguous, Anomaly, Because, Kind, Step, Transactions};
use crate::history::{OperationId, Outcome};
use crate::linearizability::intern::{Hashing, Interner};

/// All that follows from the lists.
pub(super) struct Versions {
    /// The anomalies that need no cycle.
    pub anomalies: Vec<Anomaly>,
    /// Which transaction must have come before which, and why.
    pub before: Vec<Edge>,
    /// For each list whose order is not fully known, the transactions with elements that nobody has read.
    pub unordered: Vec<Vec<u32>>,
}

/// A step that appends.
struct Append {
    transaction: u32,
    list: u32,
    /// The position of the element, from 1; 0 if nobody has seen it.
    index: u32,
    /// The previous append to the same list in the history, by any transaction.
    before: Option<u32>,
    /// Whether its transaction appends nothing more to that list.
    is_last: bool,
    /// How its transaction ended, copied here to avoid a lookup in the history.
    has_returned: bool,
    has_failed: bool,
}

/// A step that has read.
struct Read {
    transaction: u32,
    list: u32,
    /// How many elements it has seen.
    length: u32,
    /// How many appends come before it in the history.
    appended: u32,
    /// What it shows about its transaction, compared with the earlier steps.
    anomaly: Option<Kind>,
}

/// Everything that the history reveals about the list under one key.
struct List<'a, E> {
    /// The longest value of the list that was read, and its reader.
    longest: &'a [E],
    reader: u32,
    /// The last step in the history that appends to it. From there [`Append::before`] leads to all others.
    latest: Option<u32>,
    /// By position: the transaction that appended the element, and whether that was its last append to this list.
    writers: Vec<(u32, bool)>,
    /// The transactions whose elements have taken effect and were never seen. Those elements come after all others.
    unseen: Vec<u32>,
    /// The transactions in `unseen` that had read the whole list before.
    updates: Vec<u32>,
}

impl Versions {
    pub fn of<K, E>(history: &Transactions<K, E>) -> Result<Versions, Ambiguous>
    where
        K: Clone + Eq + Hash,
        E: Clone + Eq + Hash,
    {
        let mut analysis = ListAnalysis::new(history);
        let elements = analysis.steps();
        analysis.order(elements)?;
        analysis.check_order_of_own_appends();
        analysis.find_unseen_writes();
        analysis.find_readers();
        let unordered = analysis.lists.into_iter().map(|list| list.unseen).filter(|unseen| unseen.len() > 1).collect();
        Ok(Versions { unordered, ..analysis.found })
    }
}

/// The lists of a history, while they are being looked at.
struct ListAnalysis<'a, K, E> {
    history: &'a Transactions<K, E>,
    keys: Interner<K>,
    lists: Vec<List<'a, E>>,
    /// Appends and reads are in the order of the history. The history is traversed only once, because it is large and
    /// scattered in memory.
    appends: Vec<Append>,
    reads: Vec<Read>,
    found: Versions,
}

impl<'a, K: Clone + Eq + Hash, E: Clone + Eq + Hash> ListAnalysis<'a, K, E> {
    fn new(history: &'a Transactions<K, E>) -> Self {
        let found = Versions { anomalies: Vec::new(), before: Vec::new(), unordered: Vec::new() };
        ListAnalysis {
            history,
            keys: Interner::new(),
            lists: Vec::new(),
            appends: Vec::new(),
            reads: Vec::new(),
            found,
        }
    }

    fn report_anomaly(&mut self, kind: Kind, transactions: &[u32]) {
        // One of each kind is enough.
        if self.found.anomalies.iter().all(|anomaly| anomaly.kind != kind) {
            let transactions = transactions.iter().map(|one| (OperationId(*one as usize), None)).collect();
            self.found.anomalies.push(Anomaly { kind, transactions, is_strict: false });
        }
    }

    fn list(&mut self, key: &K) -> u32 {
        let number = self.keys.number_of(key);
        if number as usize == self.lists.len() {
            let writers = Vec::new();
            let unseen = Vec::new();
            let updates = Vec::new();
            self.lists.push(List { longest: &[], reader: 0, latest: None, writers, unseen, updates });
        }
        number
    }

    /// Collects the appends, the reads, and the longest list of each key. Returns a copy of each append's element,
    /// contiguous in memory.
    fn steps(&mut self) -> Vec<E> {
        let mut elements = Vec::new();
        for (transaction, operation) in (0..).zip(self.history.operations()) {
            let mut reads = operation.output().into_iter().flatten();
            for (index, step) in operation.input.iter().enumerate() {
                match (step, operation.output()) {
                    (Step::Append(key, element), _) => {
                        self.append(transaction, key, &operation.outcome);
                        elements.push(element.clone());
                    }
                    (Step::Read(key), Some(outputs)) => {
                        let observed = reads.next().expect("a transaction has an output for each read");
                        let list = self.list(key);
                        self.longest(transaction, list, observed);
                        let anomaly = anomaly_of_read(&operation.input[..index], outputs, key, observed);
                        let length = observed.len() as u32;
                        let appended = self.appends.len() as u32;
                        self.reads.push(Read { transaction, list, length, appended, anomaly });
                    }
                    (Step::Read(_), None) => {}
                }
            }
        }
        elements
    }

    /// Records an append under a key, by a transaction with this outcome.
    fn append(&mut self, transaction: u32, key: &K, outcome: &Outcome<Vec<Vec<E>>>) {
        let list = self.list(key);
        let before = self.lists[list as usize].latest.replace(self.appends.len() as u32);
        if let Some(before) = before {
            let before = &mut self.appends[before as usize];
            before.is_last = before.transaction != transaction;
        }
        let has_returned = matches!(outcome, Outcome::Returned { .. });
        let has_failed = matches!(outcome, Outcome::Failed);
        self.appends.push(Append { transaction, list, index: 0, before, is_last: true, has_returned, has_failed });
    }

    /// Compares what a transaction has seen with the longest read of the list so far.
    fn longest(&mut self, transaction: u32, list: u32, observed: &'a [E]) {
        let List { longest, reader, .. } = self.lists[list as usize];
        let common = observed.len().min(longest.len());
        if observed[..common] != longest[..common] {
            self.report_anomaly(Kind::TwoOrders, &[reader, transaction]);
        } else if observed.len() > longest.len() {
            self.lists[list as usize].longest = observed;
            self.lists[list as usize].reader = transaction;
        }
    }

    /// Finds the order of the writers of each list.
    fn order(&mut self, elements: Vec<E>) -> Result<(), Ambiguous> {
        // A table for one list at a time stays in the processor's cache. One table for all lists would miss the cache
        // at each element.
        let mut of_element = HashMap::default();
        // The steps that append an element a second time, each with the earlier step that appended it.
        let mut repeated = Vec::new();
        for list in 0..self.lists.len() {
            // Clearing the table takes time in proportion to its size. One long list must not make that slow for all
            // other lists.
            let room = of_element.len();
            of_element.clear();
            of_element.shrink_to(2 * room);
            let before = |number: &u32| self.appends[*number as usize].before;
            for number in successors(self.lists[list].latest, before) {
                if let Some(later) = of_element.insert(&elements[number as usize], number) {
                    repeated.push((later, number));
                }
            }
            self.find_writers(list, &of_element);
        }
        let transaction = |number: u32| OperationId(self.appends[number as usize].transaction as usize);
        repeated
            .into_iter()
            .min()
            .map_or(Ok(()), |(later, earlier)| Err(Ambiguous(transaction(earlier), transaction(later))))
    }

    /// Finds the writers of one list, given which step has appended each element.
    fn find_writers(&mut self, list: usize, of_element: &HashMap<&E, u32, Hashing>) {
        let List { longest, reader, .. } = self.lists[list];
        let mut writers = Vec::with_capacity(longest.len());
        for element in longest {
            let Some(number) = of_element.get(element) else {
                self.report_anomaly(Kind::Garbage, &[reader]);
                writers.push((reader, true));
                continue;
            };
            let Append { transaction, index, is_last, has_failed, .. } = self.appends[*number as usize];
            writers.push((transaction, is_last));
            self.appends[*number as usize].index = writers.len() as u32;
            if index > 0 {
                self.report_anomaly(Kind::Garbage, &[reader]);
            }
            if has_failed {
                self.report_anomaly(Kind::AbortedRead, &[transaction, reader]);
            }
        }
        let one_after_another = writers.windows(2).map(|pair| (pair[0].0, pair[1].0)).filter(|(one, next)| one != next);
        self.found.before.extend(one_after_another.map(|(one, next)| (one, next, Because::Appended)));
        self.lists[list].writers = writers;
    }

    /// Checks that what one transaction appends to a list stays in its order, and that nothing is left out.
    fn check_order_of_own_appends(&mut self) {
        let is_misplaced = |append: &&Append| {
            let before = append.before.map(|before| &self.appends[before as usize]);
            let own = before.filter(|before| before.transaction == append.transaction);
            append.index > 0 && own.is_some_and(|own| own.index == 0 || own.index > append.index)
        };
        let Some(&Append { transaction, list, .. }) = self.appends.iter().find(is_misplaced) else { return };
        let mut involved = vec![transaction, self.lists[list as usize].reader];
        involved.dedup();
        self.report_anomaly(Kind::Internal, &involved);
    }

    /// Finds the committed transactions whose elements are missing from the lists.
    fn find_unseen_writes(&mut self) {
        // A transaction with an unknown outcome has committed too, if any of its elements was read.
        let shows_commit = |append: &Append| append.has_returned || (append.index > 0 && !append.has_failed);
        let by_transaction = self.appends.chunk_by(|one, next| one.transaction == next.transaction);
        let committed = by_transaction.filter(|appends| appends.iter().any(shows_commit));
        for append in committed.flatten().filter(|append| append.index == 0) {
            self.lists[append.list as usize].unseen.push(append.transaction);
        }
        for list in &mut self.lists {
            list.unseen.dedup();
            if let Some((last, _)) = list.writers.last() {
                let later = list.unseen.iter().filter(|unseen| *unseen != last);
                self.found.before.extend(later.map(|unseen| (*last, *unseen, Because::Appended)));
            }
        }
    }

    /// Finds which transaction has read which writes.
    fn find_readers(&mut self) {
        for Read { transaction, list, length, appended, anomaly } in std::mem::take(&mut self.reads) {
            if let Some(kind) = anomaly {
                self.report_anomaly(kind, &[transaction]);
            }
            self.read(transaction, list, length as usize);
            self.update(transaction, list, appended as usize, length as usize);
        }
        for list in 0..self.lists.len() {
            // Whichever of the two came second has not seen what the first one did.
            if let [one, other, ..] = self.lists[list].updates[..] {
                self.lost_update(one, other);
            }
        }
    }

    /// Records that a transaction has read `length` elements of a list.
    fn read(&mut self, transaction: u32, list: u32, length: usize) {
        let List { writers, unseen, .. } = &self.lists[list as usize];
        let before = &mut self.found.before;
        match writers.get(length) {
            Some((next, _)) if *next != transaction => before.push((transaction, *next, Because::DidNotSee)),
            Some(_) => {}
            None => {
                before.extend(
                    unseen
                        .iter()
                        .filter(|next| **next != transaction)
                        .map(|next| (transaction, *next, Because::DidNotSee)),
                );
            }
        }
        let last = length.checked_sub(1).and_then(|last| writers.get(last)).copied();
        if let Some((writer, is_last)) = last.filter(|(writer, _)| *writer != transaction) {
            before.push((writer, transaction, Because::WasRead));
            if !is_last {
                self.report_anomaly(Kind::IntermediateRead, &[writer, transaction]);
            }
        }
    }

    /// Checks for a lost update, if the transaction appends to the list that it has read. Its read came after the first
    /// `appended` appends of the history.
    fn update(&mut self, transaction: u32, list: u32, appended: usize, length: usize) {
        let mut later = self.appends[appended..].iter().take_while(|append| append.transaction == transaction);
        let Some(&Append { index, .. }) = later.find(|append| append.list == list) else { return };
        if index > 0 && index as usize <= length {
            return self.report_anomaly(Kind::Internal, &[transaction]);
        }
        match self.lists[list as usize].writers.get(length) {
            Some((next, _)) if *next != transaction && index as usize != length + 1 => {
                self.lost_update(transaction, *next)
            }
            // It may have read the list more than once.
            None if index == 0 && self.lists[list as usize].updates.last() != Some(&transaction) => {
                self.lists[list as usize].updates.push(transaction);
            }
            _ => {}
        }
    }

    fn lost_update(&mut self, reader: u32, writer: u32) {
        if self.found.anomalies.iter().all(|anomaly| anomaly.kind != Kind::LostUpdate) {
            let id = |one: u32| OperationId(one as usize);
            let transactions = vec![(id(reader), Some(Because::DidNotSee)), (id(writer), Some(Because::Appended))];
            self.found.anomalies.push(Anomaly { kind: Kind::LostUpdate, transactions, is_strict: false });
        }
    }
}

/// Compares a transaction's read of a key with the steps `before` it. At every isolation level, the list must end with
/// the transaction's own appends. If the rest has changed since its last read, the read is only non-repeatable, which
/// read committed allows.
fn anomaly_of_read<K: Eq, E: Eq>(before: &[Step<K, E>], outputs: &[Vec<E>], key: &K, observed: &[E]) -> Option<Kind> {
    let mut rest = observed;
    let mut reads = before.iter().filter(|step| matches!(step, Step::Read(_))).count();
    let mut has_changed = None;
    for step in before.iter().rev() {
        match step {
            Step::Append(other, element) if other == key => match rest.split_last() {
                Some((last, others)) if last == element => rest = others,
                _ => return Some(Kind::Internal),
            },
            Step::Append(..) => {}
            Step::Read(other) => {
                reads -= 1;
                if other == key {
                    has_changed.get_or_insert_with(|| outputs[reads] != rest);
                }
            }
        }
    }
    (has_changed == Some(true)).then_some(Kind::ReadSkew)
}
