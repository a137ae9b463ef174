//! The call that the code under test is in, with its arguments, for the report of a hang and for the debugger.
//!
//! Describing every call would slow each check down. So a check that has hung is started again with narration
//! [enabled](enable), and another thread reads the [`current_call`] when it hangs again.

use std::fmt::Debug;
use std::hash::Hash;
use std::sync::atomic::AtomicBool;
use std::sync::atomic::Ordering::Relaxed;
use std::sync::{Mutex, PoisonError};

use crate::trail::{self, CallName};

static IS_ENABLED: AtomicBool = AtomicBool::new(false);
static CALL: Slot<String> = Slot::new();

/// Turns narration on, for the whole process. This is only for a program that makes one run at a time.
pub fn enable() {
    IS_ENABLED.store(true, Relaxed);
}

/// Whether narration is on.
#[inline]
pub fn is_enabled() -> bool {
    IS_ENABLED.load(Relaxed)
}

/// Makes a call into the code under test. `describe` gives it as source code: `replicas("a", 5)`.
#[inline]
pub fn call<T: Debug>(describe: impl FnOnce() -> String, call: impl FnOnce() -> T) -> T {
    if trail::is_on() {
        return trail::call(&describe(), call);
    }
    let _told = CALL.tell(describe);
    call()
}

/// Names the [`call`] that was made last by some facts about it. A violation that has the same facts is about that call,
/// so its page opens there. Of several calls with one name, the last is meant.
#[inline]
pub fn name_last_call(facts: &impl Hash) {
    if trail::is_on() {
        trail::name_last_call(CallName::of(facts));
    }
}

/// For a call that consumes its arguments: it is the current one until the result is dropped.
#[inline]
pub(crate) fn begin_call(describe: impl FnOnce() -> String) -> Option<Told<String>> {
    CALL.tell(describe)
}

/// The call that has not returned.
pub fn current_call() -> Option<String> {
    CALL.current()
}

/// Something that the thread of the checks is busy with, for another thread to read.
#[derive(Debug, Default)]
pub struct Slot<T>(Mutex<Option<T>>);

impl<T: Clone> Slot<T> {
    /// An empty slot.
    pub const fn new() -> Self {
        Slot(Mutex::new(None))
    }

    /// If narration is on, fills the slot until the result is dropped.
    #[inline]
    #[must_use]
    pub fn tell(&'static self, describe: impl FnOnce() -> T) -> Option<Told<T>> {
        is_enabled().then(|| {
            self.set(Some(describe()));
            Told(self)
        })
    }

    /// What the slot holds.
    pub fn current(&self) -> Option<T> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }

    fn set(&self, value: Option<T>) {
        *self.0.lock().unwrap_or_else(PoisonError::into_inner) = value;
    }
}

/// Empties a [`Slot`] when it is dropped.
#[derive(Debug)]
pub struct Told<T: Clone + 'static>(&'static Slot<T>);

impl<T: Clone> Drop for Told<T> {
    fn drop(&mut self) {
        self.0.set(None);
    }
}
