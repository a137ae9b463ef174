//! The iterators of a map.

use std::fmt::{self, Debug};
use std::iter::FusedIterator;
use std::marker::PhantomData;
use std::vec;

use super::{Extraction, HashMap, in_order};

/// The entries of a map. See [`HashMap::iter`].
pub struct Iter<'a, K, V> {
    pub(super) entries: &'a [(K, V)],
    pub(super) slots: vec::IntoIter<usize>,
}

impl<'a, K, V> Iterator for Iter<'a, K, V> {
    type Item = (&'a K, &'a V);

    fn next(&mut self) -> Option<Self::Item> {
        let (key, value) = &self.entries[self.slots.next()?];
        Some((key, value))
    }

    fn size_hint(&self) -> (usize, Option<usize>) {
        self.slots.size_hint()
    }
}

impl<K, V> ExactSizeIterator for Iter<'_, K, V> {}

impl<K, V> FusedIterator for Iter<'_, K, V> {}

impl<K, V> Default for Iter<'_, K, V> {
    fn default() -> Self {
        Iter { entries: &[], slots: vec::IntoIter::default() }
    }
}

impl<K, V> Clone for Iter<'_, K, V> {
    fn clone(&self) -> Self {
        Iter { entries: self.entries, slots: self.slots.clone() }
    }
}

impl<K: Debug, V: Debug> Debug for Iter<'_, K, V> {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.debug_list().entries(self.clone()).finish()
    }
}

/// The keys of a map. See [`HashMap::keys`].
pub struct Keys<'a, K, V> {
    pub(super) inner: Iter<'a, K, V>,
}

iterator!(Keys<'a, K, V>, &'a K, |(key, _)| key);

impl<K, V> Clone for Keys<'_, K, V> {
    fn clone(&self) -> Self {
        Keys { inner: self.inner.clone() }
    }
}

impl<K: Debug, V> Debug for Keys<'_, K, V> {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.debug_list().entries(self.clone()).finish()
    }
}

/// The values of a map. See [`HashMap::values`].
pub struct Values<'a, K, V> {
    pub(super) inner: Iter<'a, K, V>,
}

iterator!(Values<'a, K, V>, &'a V, |(_, value)| value);

impl<K, V> Clone for Values<'_, K, V> {
    fn clone(&self) -> Self {
        Values { inner: self.inner.clone() }
    }
}

impl<K, V: Debug> Debug for Values<'_, K, V> {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.debug_list().entries(self.clone()).finish()
    }
}

/// The entries of a map, with mutable values. See [`HashMap::iter_mut`].
pub struct IterMut<'a, K, V> {
    pub(super) inner: vec::IntoIter<&'a mut (K, V)>,
}

iterator!(IterMut<'a, K, V>, (&'a K, &'a mut V), |(key, value)| (&*key, value));

impl<K: Debug, V: Debug> Debug for IterMut<'_, K, V> {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.inner.as_slice().fmt(out)
    }
}

/// The values of a map, as mutable references. See [`HashMap::values_mut`].
pub struct ValuesMut<'a, K, V> {
    pub(super) inner: IterMut<'a, K, V>,
}

iterator!(ValuesMut<'a, K, V>, &'a mut V, |(_, value)| value);

impl<K, V: Debug> Debug for ValuesMut<'_, K, V> {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.debug_list().entries(self.inner.inner.as_slice().iter().map(|(_, value)| value)).finish()
    }
}

/// The entries of a map that has been consumed.
pub struct IntoIter<K, V> {
    inner: vec::IntoIter<(K, V)>,
}

iterator!(IntoIter<K, V>, (K, V), |entry| entry);

impl<K: Debug, V: Debug> Debug for IntoIter<K, V> {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.inner.as_slice().fmt(out)
    }
}

/// The keys of a map that has been consumed. See [`HashMap::into_keys`].
pub struct IntoKeys<K, V> {
    pub(super) inner: IntoIter<K, V>,
}

iterator!(IntoKeys<K, V>, K, |(key, _)| key);

impl<K: Debug, V> Debug for IntoKeys<K, V> {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.debug_list().entries(self.inner.inner.as_slice().iter().map(|(key, _)| key)).finish()
    }
}

/// The values of a map that has been consumed. See [`HashMap::into_values`].
pub struct IntoValues<K, V> {
    pub(super) inner: IntoIter<K, V>,
}

iterator!(IntoValues<K, V>, V, |(_, value)| value);

impl<K, V: Debug> Debug for IntoValues<K, V> {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.debug_list().entries(self.inner.inner.as_slice().iter().map(|(_, value)| value)).finish()
    }
}

/// The entries that were removed from a map. See [`HashMap::drain`].
pub struct Drain<'a, K, V> {
    inner: IntoIter<K, V>,
    map: PhantomData<&'a ()>,
}

impl<K, V> Drain<'_, K, V> {
    pub(super) fn new(entries: vec::IntoIter<(K, V)>) -> Self {
        Drain { inner: IntoIter { inner: entries }, map: PhantomData }
    }

    /// The entries that are left.
    pub(in crate::collections) fn as_slice(&self) -> &[(K, V)] {
        self.inner.inner.as_slice()
    }
}

iterator!(without_default Drain<'a, K, V>, (K, V), |entry| entry);

impl<K: Debug, V: Debug> Debug for Drain<'_, K, V> {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.inner.fmt(out)
    }
}

/// Removes some entries from a map. See [`HashMap::extract_if`].
#[must_use = "iterators are lazy and do nothing unless consumed"]
pub struct ExtractIf<'a, K, V, F> {
    pub(super) extraction: Extraction<'a, K, V>,
    pub(super) is_extracted: F,
}

impl<K, V, F: FnMut(&K, &mut V) -> bool> Iterator for ExtractIf<'_, K, V, F> {
    type Item = (K, V);

    fn next(&mut self) -> Option<(K, V)> {
        self.extraction.next(&mut self.is_extracted)
    }

    fn size_hint(&self) -> (usize, Option<usize>) {
        self.extraction.size_hint()
    }
}

impl<K, V, F: FnMut(&K, &mut V) -> bool> FusedIterator for ExtractIf<'_, K, V, F> {}

impl<K, V, F> Debug for ExtractIf<'_, K, V, F> {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.debug_struct("ExtractIf").finish_non_exhaustive()
    }
}

impl<K, V, S> IntoIterator for HashMap<K, V, S> {
    type Item = (K, V);
    type IntoIter = IntoIter<K, V>;

    fn into_iter(self) -> IntoIter<K, V> {
        IntoIter { inner: in_order(self.table.entries, &self.table.index, Self::salt()) }
    }
}

impl<'a, K, V, S> IntoIterator for &'a HashMap<K, V, S> {
    type Item = (&'a K, &'a V);
    type IntoIter = Iter<'a, K, V>;

    fn into_iter(self) -> Iter<'a, K, V> {
        self.iter()
    }
}

impl<'a, K, V, S> IntoIterator for &'a mut HashMap<K, V, S> {
    type Item = (&'a K, &'a mut V);
    type IntoIter = IterMut<'a, K, V>;

    fn into_iter(self) -> IterMut<'a, K, V> {
        self.iter_mut()
    }
}
