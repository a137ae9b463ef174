//! [`std::collections::hash_set`], with a set whose order follows from the seed.

mod iter;
mod traits;

use std::borrow::Borrow;
use std::collections::TryReserveError;
use std::hash::{BuildHasher, Hash};

pub use iter::{Difference, Drain, ExtractIf, Intersection, IntoIter, Iter, SymmetricDifference, Union};

use super::HashMap;
use crate::hash::RandomState;

/// Like [`std::collections::HashSet`], except that the seed of a run decides its order, and that it implements `Hash`.
///
/// Its order is that of a [`HashMap`] with the same keys.
#[derive(Clone)]
pub struct HashSet<T, S = RandomState> {
    map: HashMap<T, (), S>,
}

impl<T> HashSet<T, RandomState> {
    /// An empty set.
    #[must_use]
    pub fn new() -> Self {
        HashSet { map: HashMap::new() }
    }

    /// An empty set with room for this many values.
    #[must_use]
    pub fn with_capacity(capacity: usize) -> Self {
        HashSet { map: HashMap::with_capacity(capacity) }
    }
}

impl<T, S> HashSet<T, S> {
    /// An empty set with this hasher.
    pub const fn with_hasher(hasher: S) -> Self {
        HashSet { map: HashMap::with_hasher(hasher) }
    }

    /// An empty set with this hasher, and with room for this many values.
    pub fn with_capacity_and_hasher(capacity: usize, hasher: S) -> Self {
        HashSet { map: HashMap::with_capacity_and_hasher(capacity, hasher) }
    }

    /// The set's hasher.
    pub fn hasher(&self) -> &S {
        self.map.hasher()
    }

    /// How many values the set has room for.
    pub fn capacity(&self) -> usize {
        self.map.capacity()
    }

    /// The number of values.
    pub fn len(&self) -> usize {
        self.map.len()
    }

    /// Whether there are no values.
    pub fn is_empty(&self) -> bool {
        self.map.is_empty()
    }

    /// Removes all values.
    pub fn clear(&mut self) {
        self.map.clear();
    }

    /// The values, in arbitrary order.
    pub fn iter(&self) -> Iter<'_, T> {
        Iter { inner: self.map.keys() }
    }

    /// Removes all values, and returns them in arbitrary order.
    pub fn drain(&mut self) -> Drain<'_, T> {
        Drain { inner: self.map.drain() }
    }

    /// Removes and returns the values that `is_extracted` accepts, as far as the iterator is advanced.
    pub fn extract_if<F: FnMut(&T) -> bool>(&mut self, is_extracted: F) -> ExtractIf<'_, T, F> {
        ExtractIf { extraction: self.map.extraction(), is_extracted }
    }

    /// Keeps only the values that `is_kept` accepts. It sees them in arbitrary order.
    pub fn retain<F: FnMut(&T) -> bool>(&mut self, mut is_kept: F) {
        self.map.retain(|value, ()| is_kept(value));
    }
}

impl<T: Eq + Hash, S: BuildHasher> HashSet<T, S> {
    /// Makes room for this many more values.
    pub fn reserve(&mut self, additional: usize) {
        self.map.reserve(additional);
    }

    /// Makes room for this many more values.
    ///
    /// # Errors
    /// If there is not enough memory.
    pub fn try_reserve(&mut self, additional: usize) -> Result<(), TryReserveError> {
        self.map.try_reserve(additional)
    }

    /// Frees the room that no value uses.
    pub fn shrink_to_fit(&mut self) {
        self.map.shrink_to_fit();
    }

    /// Frees unused room, down to this capacity.
    pub fn shrink_to(&mut self, min_capacity: usize) {
        self.map.shrink_to(min_capacity);
    }

    /// Adds a value, and returns whether it is new.
    pub fn insert(&mut self, value: T) -> bool {
        self.map.insert(value, ()).is_none()
    }

    /// Adds a value in place of an equal one, and returns that.
    pub fn replace(&mut self, value: T) -> Option<T> {
        let old = self.take(&value);
        self.insert(value);
        old
    }

    /// Whether the set has this value.
    pub fn contains<Q: Eq + Hash + ?Sized>(&self, value: &Q) -> bool
    where
        T: Borrow<Q>,
    {
        self.map.contains_key(value)
    }

    /// The stored value that equals this one.
    pub fn get<Q: Eq + Hash + ?Sized>(&self, value: &Q) -> Option<&T>
    where
        T: Borrow<Q>,
    {
        Some(self.map.get_key_value(value)?.0)
    }

    /// Removes a value, and returns whether the set had it.
    pub fn remove<Q: Eq + Hash + ?Sized>(&mut self, value: &Q) -> bool
    where
        T: Borrow<Q>,
    {
        self.map.remove(value).is_some()
    }

    /// Removes and returns the stored value that equals this one.
    pub fn take<Q: Eq + Hash + ?Sized>(&mut self, value: &Q) -> Option<T>
    where
        T: Borrow<Q>,
    {
        Some(self.map.remove_entry(value)?.0)
    }

    /// The values that are in this set, but not in the other.
    pub fn difference<'a>(&'a self, other: &'a Self) -> Difference<'a, T, S> {
        Difference::of(self.iter().filter(|value| !other.contains(*value)))
    }

    /// The values that are in exactly one of the two sets.
    pub fn symmetric_difference<'a>(&'a self, other: &'a Self) -> SymmetricDifference<'a, T, S> {
        SymmetricDifference::of(self.difference(other).chain(other.difference(self)))
    }

    /// The values that are in both sets.
    pub fn intersection<'a>(&'a self, other: &'a Self) -> Intersection<'a, T, S> {
        let [smaller, larger] = if self.len() <= other.len() { [self, other] } else { [other, self] };
        Intersection::of(smaller.iter().filter(|value| larger.contains(*value)))
    }

    /// The values that are in either set.
    pub fn union<'a>(&'a self, other: &'a Self) -> Union<'a, T, S> {
        Union::of(self.iter().chain(other.difference(self)))
    }

    /// Whether no value is in both sets.
    pub fn is_disjoint(&self, other: &Self) -> bool {
        self.intersection(other).next().is_none()
    }

    /// Whether the other set has every value of this one.
    pub fn is_subset(&self, other: &Self) -> bool {
        self.len() <= other.len() && self.iter().all(|value| other.contains(value))
    }

    /// Whether this set has every value of the other.
    pub fn is_superset(&self, other: &Self) -> bool {
        other.is_subset(self)
    }
}
