//! [`std::collections::hash_map`], with a map whose order follows from the seed.

mod entry;
mod iter;
mod traits;

use std::any::type_name;
use std::borrow::Borrow;
use std::collections::TryReserveError;
use std::hash::{BuildHasher, Hash};
use std::{mem, vec};

use sim::digest::digest;

pub use crate::hash::{DefaultHasher, RandomState};
pub use entry::{Entry, OccupiedEntry, VacantEntry};
pub use iter::{Drain, ExtractIf, IntoIter, IntoKeys, IntoValues, Iter, IterMut, Keys, Values, ValuesMut};

use super::index::{Index, Unvisited};

/// Like [`std::collections::HashMap`], except that the seed of a run decides its order, and that it implements `Hash`.
///
/// The order depends only on the keys and on the simulated process that iterates. It is not stored in the map, because
/// a map in a message must behave the same whether it was moved or decoded. With a hasher `S` of your own, the order is
/// the same in all processes.
#[derive(Clone)]
pub struct HashMap<K, V, S = RandomState> {
    table: Table<K, V>,
    /// Lookups don't use it, so that nothing depends on how it hashes.
    hasher: S,
}

/// The entries of a map. It does not wrap the standard library's map, which drops its entries in an order that depends on
/// the processor. Dropping a value may wake a task, so that order is part of a run.
#[derive(Clone)]
struct Table<K, V> {
    entries: Vec<(K, V)>,
    index: Index,
}

impl<K, V> Table<K, V> {
    fn find<Q: Eq + ?Sized>(&self, digest: u64, key: &Q) -> Option<usize>
    where
        K: Borrow<Q>,
    {
        self.index.find(digest, &|slot| self.entries[slot].0.borrow() == key)
    }

    /// Adds an entry whose key is new, and returns its slot.
    fn push(&mut self, digest: u64, key: K, value: V) -> usize {
        self.index.push(digest);
        self.entries.push((key, value));
        self.entries.len() - 1
    }

    fn remove(&mut self, slot: usize) -> (K, V) {
        self.index.swap_remove(slot);
        self.entries.swap_remove(slot)
    }
}

/// These items, one for each slot, in the order of iteration.
fn in_order<T>(mut items: Vec<T>, index: &Index, salt: u64) -> vec::IntoIter<T> {
    index.arrange(salt, &mut |one, other| items.swap(one, other));
    items.into_iter()
}

impl<K, V> HashMap<K, V, RandomState> {
    /// An empty map.
    #[must_use]
    pub fn new() -> Self {
        HashMap::with_hasher(RandomState::new())
    }

    /// An empty map with room for this many entries.
    #[must_use]
    pub fn with_capacity(capacity: usize) -> Self {
        HashMap::with_capacity_and_hasher(capacity, RandomState::new())
    }
}

impl<K, V, S> HashMap<K, V, S> {
    /// An empty map with this hasher.
    pub const fn with_hasher(hasher: S) -> Self {
        HashMap { table: Table { entries: Vec::new(), index: Index::new() }, hasher }
    }

    /// An empty map with this hasher, and with room for this many entries.
    pub fn with_capacity_and_hasher(capacity: usize, hasher: S) -> Self {
        HashMap { table: Table { entries: Vec::with_capacity(capacity), index: Index::new() }, hasher }
    }

    /// The map's hasher.
    pub fn hasher(&self) -> &S {
        &self.hasher
    }

    /// How many entries the map has room for.
    pub fn capacity(&self) -> usize {
        self.table.entries.capacity()
    }

    /// The number of entries.
    pub fn len(&self) -> usize {
        self.table.entries.len()
    }

    /// Whether there are no entries.
    pub fn is_empty(&self) -> bool {
        self.table.entries.is_empty()
    }

    /// Removes all entries.
    pub fn clear(&mut self) {
        self.table.index = Index::new();
        self.table.entries.clear();
    }

    /// Types are compared by name, because `S` need not be `'static`.
    fn salt() -> u64 {
        if type_name::<S>() == type_name::<RandomState>() { sim::hashing::salt() } else { 0 }
    }

    /// The entries, in arbitrary order.
    pub fn iter(&self) -> Iter<'_, K, V> {
        Iter { entries: &self.table.entries, slots: self.table.index.order(Self::salt()).into_iter() }
    }

    /// The entries with mutable values, in arbitrary order.
    pub fn iter_mut(&mut self) -> IterMut<'_, K, V> {
        IterMut { inner: in_order(self.table.entries.iter_mut().collect(), &self.table.index, Self::salt()) }
    }

    /// The keys, in arbitrary order.
    pub fn keys(&self) -> Keys<'_, K, V> {
        Keys { inner: self.iter() }
    }

    /// The values, in arbitrary order.
    pub fn values(&self) -> Values<'_, K, V> {
        Values { inner: self.iter() }
    }

    /// The values as mutable references, in arbitrary order.
    pub fn values_mut(&mut self) -> ValuesMut<'_, K, V> {
        ValuesMut { inner: self.iter_mut() }
    }

    /// Turns the map into its keys, in arbitrary order.
    pub fn into_keys(self) -> IntoKeys<K, V> {
        IntoKeys { inner: self.into_iter() }
    }

    /// Turns the map into its values, in arbitrary order.
    pub fn into_values(self) -> IntoValues<K, V> {
        IntoValues { inner: self.into_iter() }
    }

    /// Removes all entries, and returns them in arbitrary order.
    pub fn drain(&mut self) -> Drain<'_, K, V> {
        let index = mem::replace(&mut self.table.index, Index::new());
        // Unlike `mem::take`, this leaves the capacity with the map.
        let entries = self.table.entries.split_off(0);
        Drain::new(in_order(entries, &index, Self::salt()))
    }

    /// Removes and returns the entries that `is_extracted` accepts, as far as the iterator is advanced.
    pub fn extract_if<F: FnMut(&K, &mut V) -> bool>(&mut self, is_extracted: F) -> ExtractIf<'_, K, V, F> {
        ExtractIf { extraction: self.extraction(), is_extracted }
    }

    pub(super) fn extraction(&mut self) -> Extraction<'_, K, V> {
        Extraction { unvisited: Unvisited::new(self.table.index.order(Self::salt())), table: &mut self.table }
    }

    /// Keeps only the entries that `is_kept` accepts. It sees them in arbitrary order.
    pub fn retain<F: FnMut(&K, &mut V) -> bool>(&mut self, mut is_kept: F) {
        self.extract_if(|key, value| !is_kept(key, value)).for_each(drop);
    }
}

/// An iteration that removes some entries.
pub(super) struct Extraction<'a, K, V> {
    table: &'a mut Table<K, V>,
    unvisited: Unvisited,
}

impl<K, V> Extraction<'_, K, V> {
    /// Removes the next entry that `is_extracted` accepts.
    pub(super) fn next(&mut self, mut is_extracted: impl FnMut(&K, &mut V) -> bool) -> Option<(K, V)> {
        loop {
            let slot = self.unvisited.pop()?;
            let (key, value) = &mut self.table.entries[slot];
            if is_extracted(key, value) {
                self.unvisited.swap_remove(slot);
                return Some(self.table.remove(slot));
            }
        }
    }

    pub(super) fn size_hint(&self) -> (usize, Option<usize>) {
        (0, Some(self.unvisited.count()))
    }
}

impl<K: Eq + Hash, V, S: BuildHasher> HashMap<K, V, S> {
    /// Makes room for this many more entries.
    pub fn reserve(&mut self, additional: usize) {
        self.table.entries.reserve(additional);
    }

    /// Makes room for this many more entries.
    ///
    /// # Errors
    /// If there is not enough memory.
    pub fn try_reserve(&mut self, additional: usize) -> Result<(), TryReserveError> {
        self.table.entries.try_reserve(additional)
    }

    /// Frees the room that no entry uses.
    pub fn shrink_to_fit(&mut self) {
        self.shrink_to(0);
    }

    /// Frees unused room, down to this capacity.
    pub fn shrink_to(&mut self, min_capacity: usize) {
        self.table.entries.shrink_to(min_capacity);
    }

    fn slot<Q: Eq + Hash + ?Sized>(&self, key: &Q) -> Option<usize>
    where
        K: Borrow<Q>,
    {
        self.table.find(digest(&key), key)
    }

    /// The place of this key, whether it has a value or not.
    pub fn entry(&mut self, key: K) -> Entry<'_, K, V> {
        let digest = digest(&key);
        match self.table.find(digest, &key) {
            Some(slot) => Entry::Occupied(OccupiedEntry { table: &mut self.table, slot }),
            None => Entry::Vacant(VacantEntry { table: &mut self.table, digest, key }),
        }
    }

    /// Sets the value of this key, and returns the value that it had.
    pub fn insert(&mut self, key: K, value: V) -> Option<V> {
        match self.entry(key) {
            Entry::Occupied(mut entry) => Some(entry.insert(value)),
            Entry::Vacant(entry) => {
                entry.insert(value);
                None
            }
        }
    }

    /// The value of this key.
    pub fn get<Q: Eq + Hash + ?Sized>(&self, key: &Q) -> Option<&V>
    where
        K: Borrow<Q>,
    {
        Some(&self.table.entries[self.slot(key)?].1)
    }

    /// The value of this key, as a mutable reference.
    pub fn get_mut<Q: Eq + Hash + ?Sized>(&mut self, key: &Q) -> Option<&mut V>
    where
        K: Borrow<Q>,
    {
        let slot = self.slot(key)?;
        Some(&mut self.table.entries[slot].1)
    }

    /// The stored key that equals this one, and its value.
    pub fn get_key_value<Q: Eq + Hash + ?Sized>(&self, key: &Q) -> Option<(&K, &V)>
    where
        K: Borrow<Q>,
    {
        let (key, value) = &self.table.entries[self.slot(key)?];
        Some((key, value))
    }

    /// The values of several keys, as mutable references.
    ///
    /// # Panics
    /// If a key of the map is given twice.
    #[track_caller]
    pub fn get_disjoint_mut<Q: Eq + Hash + ?Sized, const N: usize>(&mut self, keys: [&Q; N]) -> [Option<&mut V>; N]
    where
        K: Borrow<Q>,
    {
        let slots = keys.map(|key| self.slot(key));
        let mut values = [const { None }; N];
        for (slot, (_, value)) in self.table.entries.iter_mut().enumerate() {
            let mut asking = (0..N).filter(|nth| slots[*nth] == Some(slot));
            if let Some(nth) = asking.next() {
                assert!(asking.next().is_none(), "duplicate keys found");
                values[nth] = Some(value);
            }
        }
        values
    }

    /// Whether this key has a value.
    pub fn contains_key<Q: Eq + Hash + ?Sized>(&self, key: &Q) -> bool
    where
        K: Borrow<Q>,
    {
        self.slot(key).is_some()
    }

    /// Removes this key, and returns its value.
    pub fn remove<Q: Eq + Hash + ?Sized>(&mut self, key: &Q) -> Option<V>
    where
        K: Borrow<Q>,
    {
        Some(self.remove_entry(key)?.1)
    }

    /// Removes this key, and returns the stored key and its value.
    pub fn remove_entry<Q: Eq + Hash + ?Sized>(&mut self, key: &Q) -> Option<(K, V)>
    where
        K: Borrow<Q>,
    {
        let slot = self.slot(key)?;
        Some(self.table.remove(slot))
    }
}
