//! [`std::collections`], with hash tables whose order follows from the seed.
//!
//! The tables have the methods and the bounds of the standard library's, so code compiles with either.

pub use std::collections::*;

pub use hash_map::HashMap;
pub use hash_set::HashSet;

/// Implements the traits of an iterator for a struct with the field `inner`, whose items the closure converts.
macro_rules! iterator {
    (without_default $name:ident<$($parameter:tt),+>, $item:ty, $convert:expr) => {
        impl<$($parameter),+> Iterator for $name<$($parameter),+> {
            type Item = $item;

            fn next(&mut self) -> Option<$item> {
                self.inner.next().map($convert)
            }

            fn size_hint(&self) -> (usize, Option<usize>) {
                self.inner.size_hint()
            }
        }

        impl<$($parameter),+> ExactSizeIterator for $name<$($parameter),+> {}

        impl<$($parameter),+> std::iter::FusedIterator for $name<$($parameter),+> {}
    };
    ($name:ident<$($parameter:tt),+>, $item:ty, $convert:expr) => {
        iterator!(without_default $name<$($parameter),+>, $item, $convert);

        impl<$($parameter),+> Default for $name<$($parameter),+> {
            fn default() -> Self {
                $name { inner: Default::default() }
            }
        }
    };
}

pub mod hash_map;
pub mod hash_set;
mod index;
