//! The `Debug` of a node's state, where it has one.
//!
//! A [`Process`](crate::Process) need not be `Debug`, and generic code can't ask whether it is. A macro that names the learner's type can
//! ([`show_memory_of!`](crate::show_memory_of)), and leaves the answer here under the type's id.

use std::any::{Any, TypeId, type_name};
use std::collections::BTreeMap;
use std::fmt::{Debug, Write as _};
use std::hash::Hash;
use std::marker::PhantomData;
use std::sync::{Mutex, PoisonError};

use super::{MAX_TEXT_BYTES, Words, look};

/// What is known of the memory of a node.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Memory {
    /// Its `Debug`.
    Whole(String),
    /// The first [`MAX_TEXT_BYTES`] of its `Debug`.
    Cut(String),
    /// The type of this name has no `Debug`.
    NoDebug(&'static str),
    /// Its `Debug` panics, or fails.
    Failed,
    /// None of the learner's types is in it.
    Given,
    /// Nobody has looked.
    Unrecorded,
}

/// How a value is seen as `Debug`, or the name of a type that is none.
type Known = Result<fn(&dyn Any) -> &dyn Debug, &'static str>;

static KNOWN: Mutex<BTreeMap<TypeId, Known>> = Mutex::new(BTreeMap::new());

/// Makes a type of the learner's known, so that an inspected run shows its values if it is `Debug`, and says so if it is not.
#[macro_export]
macro_rules! show_memory_of {
    ($type:ty) => {{
        #[allow(unused_imports)]
        use $crate::inspect::WithoutDebug as _;
        $crate::inspect::Probe::<$type>(::std::marker::PhantomData).register()
    }};
}

/// A type, asked whether it is `Debug`: a method of its own goes before that of a trait, but only where its bounds hold.
#[doc(hidden)]
pub struct Probe<T>(pub PhantomData<T>);

// What is not `Hash` is no state of a node, and nobody should wait for its `Debug` to be compiled.
impl<T: Any + Debug + Hash> Probe<T> {
    /// It is.
    pub fn register(self) {
        register(TypeId::of::<T>(), Ok(|value| value.downcast_ref::<T>().expect("it was found by its type")));
    }
}

/// What is left for a [`Probe`] of a type that is not `Debug`.
#[doc(hidden)]
pub trait WithoutDebug {
    /// It is not.
    fn register(self);
}

impl<T: Any> WithoutDebug for Probe<T> {
    fn register(self) {
        register(TypeId::of::<T>(), Err(type_name::<T>()));
    }
}

fn register(id: TypeId, known: Known) {
    KNOWN.lock().unwrap_or_else(PoisonError::into_inner).insert(id, known);
}

/// Shows the parts of a state one after another.
type Parts<'a> = &'a dyn Fn(&mut dyn FnMut(&dyn Any));

/// The first of the parts that is of a type of the learner's.
pub(crate) fn describe_memory(parts: Parts<'_>) -> Memory {
    let mut memory = Memory::Given;
    parts(&mut |part| {
        let known = KNOWN.lock().unwrap_or_else(PoisonError::into_inner).get(&Any::type_id(part)).copied();
        if let (Memory::Given, Some(known)) = (&memory, known) {
            memory = known.map_or_else(Memory::NoDebug, |as_debug| described(as_debug(part)));
        }
    });
    memory
}

fn described(value: &dyn Debug) -> Memory {
    let mut words = Words::new(MAX_TEXT_BYTES);
    match look(|| write!(words, "{value:?}")) {
        _ if words.is_cut() => Memory::Cut(words.finish()),
        Some(Ok(())) => Memory::Whole(words.finish()),
        Some(Err(_)) | None => Memory::Failed,
    }
}
