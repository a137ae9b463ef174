//! Runs some code in steps: either its copy with probes, or the original under rustc's coverage counters.
//!
//! The tests make each of the two modules from a file in `drivers`, which calls the code in its submodule `subject`.

#![allow(warnings)]

extern crate self as prints;

#[cfg(coverage)]
mod original;
mod probed;

use std::cell::{Cell, RefCell};
use std::collections::BTreeSet;

thread_local! {
    static HITS: RefCell<BTreeSet<usize>> = RefCell::default();
    static STEPS: Cell<usize> = Cell::new(0);
}

pub mod trail {
    pub fn ran(probe: usize) {
        crate::HITS.with_borrow_mut(|hits| hits.insert(probe));
    }

    pub fn test(probe: usize, holds: bool) -> bool {
        ran(probe);
        holds
    }
}

#[macro_export]
macro_rules! __show {
    ($probe:literal, $place:expr) => {{
        let _ = &$place;
        $crate::trail::ran($probe);
    }};
}

#[cfg(coverage)]
unsafe extern "C" {
    fn __llvm_profile_set_filename(name: *const std::ffi::c_char);
    fn __llvm_profile_write_file() -> i32;
    fn __llvm_profile_reset_counters();
}

fn is_original() -> bool {
    std::env::args().any(|argument| argument == "original")
}

/// Prints the probes that were hit since the last step, and saves the counters of the original in `STEP.profraw`.
pub fn end_step() {
    let step = STEPS.replace(STEPS.get() + 1);
    println!("{:?}", Vec::from_iter(HITS.take()));
    #[cfg(coverage)]
    if is_original() {
        unsafe {
            __llvm_profile_set_filename(std::ffi::CString::new(format!("{step}.profraw")).unwrap().into_raw());
            assert_eq!(__llvm_profile_write_file(), 0);
            __llvm_profile_reset_counters();
            // The program writes its counters once more when it exits.
            __llvm_profile_set_filename(c"rest.profraw".as_ptr());
        }
    }
}

pub fn step<T>(work: impl FnOnce() -> T) {
    let _ = std::panic::catch_unwind(std::panic::AssertUnwindSafe(work));
    end_step();
}

/// Each poll is a step.
pub fn steps(future: impl Future) {
    let mut future = std::pin::pin!(future);
    let mut is_done = false;
    while !is_done {
        is_done = future.as_mut().poll(&mut std::task::Context::from_waker(std::task::Waker::noop())).is_ready();
        end_step();
    }
}

/// Gives a value after this many polls.
pub fn after<T: Copy>(mut polls: u32, value: T) -> impl Future<Output = T> {
    std::future::poll_fn(move |_| match polls.checked_sub(1) {
        Some(left) => {
            polls = left;
            std::task::Poll::Pending
        }
        None => std::task::Poll::Ready(value),
    })
}

fn main() {
    #[cfg(coverage)]
    if is_original() {
        return original::drive();
    }
    probed::drive();
}
