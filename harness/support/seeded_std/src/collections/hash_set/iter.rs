//! The iterators of a set.

use std::fmt::{self, Debug};
use std::iter::FusedIterator;
use std::marker::PhantomData;
use std::vec;

use super::HashSet;
use crate::collections::hash_map::{self, Extraction};

/// The values of a set. See [`HashSet::iter`].
pub struct Iter<'a, T> {
    pub(super) inner: hash_map::Keys<'a, T, ()>,
}

iterator!(Iter<'a, T>, &'a T, |value| value);

impl<T> Clone for Iter<'_, T> {
    fn clone(&self) -> Self {
        Iter { inner: self.inner.clone() }
    }
}

impl<T: Debug> Debug for Iter<'_, T> {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.inner.fmt(out)
    }
}

/// The values of a set that has been consumed.
pub struct IntoIter<T> {
    inner: hash_map::IntoKeys<T, ()>,
}

iterator!(IntoIter<T>, T, |value| value);

impl<T: Debug> Debug for IntoIter<T> {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.inner.fmt(out)
    }
}

/// The values that were removed from a set. See [`HashSet::drain`].
pub struct Drain<'a, T> {
    pub(super) inner: hash_map::Drain<'a, T, ()>,
}

iterator!(without_default Drain<'a, T>, T, |(value, ())| value);

impl<T: Debug> Debug for Drain<'_, T> {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.debug_list().entries(self.inner.as_slice().iter().map(|(value, ())| value)).finish()
    }
}

/// Removes some values from a set. See [`HashSet::extract_if`].
#[must_use = "iterators are lazy and do nothing unless consumed"]
pub struct ExtractIf<'a, T, F> {
    pub(super) extraction: Extraction<'a, T, ()>,
    pub(super) is_extracted: F,
}

impl<T, F: FnMut(&T) -> bool> Iterator for ExtractIf<'_, T, F> {
    type Item = T;

    fn next(&mut self) -> Option<T> {
        Some(self.extraction.next(|value, ()| (self.is_extracted)(value))?.0)
    }

    fn size_hint(&self) -> (usize, Option<usize>) {
        self.extraction.size_hint()
    }
}

impl<T, F: FnMut(&T) -> bool> FusedIterator for ExtractIf<'_, T, F> {}

impl<T, F> Debug for ExtractIf<'_, T, F> {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.debug_struct("ExtractIf").finish_non_exhaustive()
    }
}

/// Defines the iterator that a method returns which combines two sets.
macro_rules! combination {
    ($name:ident, $method:ident) => {
        #[doc = concat!("Values of two sets. See [`HashSet::", stringify!($method), "`].")]
        #[must_use = "this returns the values as an iterator, without changing either set"]
        pub struct $name<'a, T, S> {
            inner: vec::IntoIter<&'a T>,
            hasher: PhantomData<&'a S>,
        }

        impl<'a, T, S> $name<'a, T, S> {
            pub(super) fn of(values: impl Iterator<Item = &'a T>) -> Self {
                $name { inner: Vec::from_iter(values).into_iter(), hasher: PhantomData }
            }
        }

        iterator!(without_default $name<'a, T, S>, &'a T, |value| value);

        impl<T, S> Clone for $name<'_, T, S> {
            fn clone(&self) -> Self {
                $name { inner: self.inner.clone(), hasher: PhantomData }
            }
        }

        impl<T: Debug, S> Debug for $name<'_, T, S> {
            fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
                self.inner.as_slice().fmt(out)
            }
        }
    };
}

combination!(Difference, difference);
combination!(SymmetricDifference, symmetric_difference);
combination!(Intersection, intersection);
combination!(Union, union);

impl<T, S> IntoIterator for HashSet<T, S> {
    type Item = T;
    type IntoIter = IntoIter<T>;

    fn into_iter(self) -> IntoIter<T> {
        IntoIter { inner: self.map.into_keys() }
    }
}

impl<'a, T, S> IntoIterator for &'a HashSet<T, S> {
    type Item = &'a T;
    type IntoIter = Iter<'a, T>;

    fn into_iter(self) -> Iter<'a, T> {
        self.iter()
    }
}
