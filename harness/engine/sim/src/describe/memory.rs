//! The `Debug` text of a node's state, if it has one.
//!
//! A [`Process`](crate::Process) need not be `Debug`, and generic code can't ask whether it is. A macro that names the
//! learner's type can ask ([`show_memory_of!`](crate::show_memory_of)). It stores the answer here under the type's id.

use std::any::{Any, TypeId, type_name};
use std::collections::BTreeMap;
use std::fmt::{Debug, Write as _};
use std::hash::Hash;
use std::marker::PhantomData;
use std::sync::{Mutex, PoisonError};

use super::{BoundedText, MAX_TEXT_BYTES, run_describing};

/// The state of a node as text, or the reason why there is none.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Memory {
    /// The whole `Debug` text of the state.
    Whole(String),
    /// The first [`MAX_TEXT_BYTES`] of the state's `Debug` text.
    Cut(String),
    /// The type with this name is not `Debug`.
    NoDebug(&'static str),
    /// The state's `Debug` panics, or fails.
    Failed,
    /// The state contains none of the learner's types.
    Given,
    /// The state was not recorded.
    Unrecorded,
}

/// A function that casts a value to `Debug`, or the name of a type that is not `Debug`.
type DebugCast = Result<fn(&dyn Any) -> &dyn Debug, &'static str>;

static DEBUG_CASTS: Mutex<BTreeMap<TypeId, DebugCast>> = Mutex::new(BTreeMap::new());

/// Registers a type of the learner's. An inspected run then shows its values if it is `Debug`, and otherwise says that
/// it is not.
#[macro_export]
macro_rules! show_memory_of {
    ($type:ty) => {{
        #[allow(unused_imports)]
        use $crate::inspect::WithoutDebug as _;
        $crate::inspect::Probe::<$type>(::std::marker::PhantomData).register()
    }};
}

/// Finds out whether a type is `Debug`. An inherent method takes priority over a trait method, but only where its
/// bounds hold.
#[doc(hidden)]
pub struct Probe<T>(pub PhantomData<T>);

// A type that is not `Hash` can't be a node's state, so don't spend time compiling its `Debug`.
impl<T: Any + Debug + Hash> Probe<T> {
    /// Registers the type as `Debug`.
    pub fn register(self) {
        register(TypeId::of::<T>(), Ok(|value| value.downcast_ref::<T>().expect("it was found by its type")));
    }
}

/// The fallback for a [`Probe`] of a type that is not `Debug`.
#[doc(hidden)]
pub trait WithoutDebug {
    /// Registers the type as not `Debug`.
    fn register(self);
}

impl<T: Any> WithoutDebug for Probe<T> {
    fn register(self) {
        register(TypeId::of::<T>(), Err(type_name::<T>()));
    }
}

fn register(id: TypeId, known: DebugCast) {
    DEBUG_CASTS.lock().unwrap_or_else(PoisonError::into_inner).insert(id, known);
}

/// Shows the parts of a state one after another.
type Parts<'a> = &'a dyn Fn(&mut dyn FnMut(&dyn Any));

/// Describes the first part that has one of the learner's types.
pub(crate) fn describe_memory(parts: Parts<'_>) -> Memory {
    let mut memory = Memory::Given;
    parts(&mut |part| {
        let known = DEBUG_CASTS.lock().unwrap_or_else(PoisonError::into_inner).get(&Any::type_id(part)).copied();
        if let (Memory::Given, Some(known)) = (&memory, known) {
            memory = known.map_or_else(Memory::NoDebug, |as_debug| debug_text(as_debug(part)));
        }
    });
    memory
}

fn debug_text(value: &dyn Debug) -> Memory {
    let mut text = BoundedText::new(MAX_TEXT_BYTES);
    match run_describing(|| write!(text, "{value:?}")) {
        _ if text.is_cut() => Memory::Cut(text.finish()),
        Some(Ok(())) => Memory::Whole(text.finish()),
        Some(Err(_)) | None => Memory::Failed,
    }
}
