//! Fixed histories of a register, some linearizable and some not. They are tried first, because they are the easiest
//! to read. Each scenario takes the index of a run, and returns that entry of its list.
//!
//! `read(1, 10..=15)` is called at time 10, and returns 1 at time 15. `swap(1, 2, ..)` is a compare-and-set from 1 to 2
//! that succeeds. The last argument of a pending operation is only the time of its call.
//!
//! The term *pending* is defined in `linearizability/mod.rs`.

use proptest::strategy::Just;

use super::operations::{failed_swap, pending, read, swap, write};
use crate::linearizability::contract::{Action, MAX_AT_ONCE, MAX_OPERATIONS, Operation};
use crate::linearizability::world::history::History;

const NIL: Option<u32> = None;

fn one_of(index: u64, mut histories: Vec<Vec<Operation>>) -> Just<History> {
    Just(History::of(histories.swap_remove(index as usize)))
}

fn pending_write(value: u32, called: u64) -> Operation {
    pending(Action::Write(value), called)
}

fn pending_swap(from: u32, to: u32, called: u64) -> Operation {
    pending(Action::Cas { from, to }, called)
}

/// One operation after another.
/// Finds a wrong model of the register, such as an initial value of 0, or results that are not compared.
pub fn sequences(index: u64) -> Just<History> {
    one_of(
        index,
        vec![
            vec![read(NIL, 0..=5)],
            vec![read(1, 0..=5)],
            vec![read(0, 0..=5)],
            vec![write(u32::MAX, 0..=5), read(NIL, 10..=15)],
            vec![write(1, 0..=5), read(1, 10..=15)],
            vec![write(1, 0..=5), read(2, 10..=15)],
            vec![write(1, 0..=5), read(NIL, 10..=15)],
            vec![write(1, 0..=5), swap(1, 2, 10..=15), read(2, 20..=25)],
            vec![write(1, 0..=5), swap(1, 2, 10..=15), read(1, 20..=25)],
            vec![],
        ],
    )
}

/// Writes and reads overlap.
/// Finds checkers that try only the order of the calls, or only that of the returns.
pub fn overlaps(index: u64) -> Just<History> {
    one_of(
        index,
        vec![
            vec![write(1, 0..=20), read(NIL, 5..=15)],
            vec![write(1, 0..=20), read(1, 5..=15)],
            vec![write(1, 0..=20), read(2, 5..=15)],
            vec![write(1, 0..=10), write(2, 5..=15), read(1, 20..=25)],
            vec![write(1, 0..=10), write(2, 5..=15), read(2, 20..=25)],
            vec![write(1, 0..=10), write(2, 5..=15), read(1, 20..=25), read(2, 30..=35)],
        ],
    )
}

/// Operations that are over before others begin.
/// Finds checkers that ignore real time, or take overlap to be transitive.
pub fn real_time(index: u64) -> Just<History> {
    one_of(
        index,
        vec![
            vec![write(1, 0..=40), write(2, 5..=10), read(1, 15..=20), read(2, 25..=30)],
            vec![write(1, 0..=5), write(2, 10..=15), read(1, 20..=25)],
            vec![write(1, 0..=5), write(2, 10..=15), read(2, 20..=25)],
            vec![write(1, 0..=40), read(1, 5..=10), read(NIL, 15..=20)],
            vec![read(1, 0..=5), write(1, 10..=15)],
            vec![write(1, 0..=5), write(2, 10..=30), read(1, 15..=20), read(2, 22..=25), read(1, 35..=40)],
        ],
    )
}

/// A client sees the effect of a pending operation.
/// Finds checkers that leave pending operations out.
pub fn pending_effects(index: u64) -> Just<History> {
    one_of(
        index,
        vec![
            vec![pending_write(1, 0), read(1, 10..=15)],
            vec![pending_write(1, 0), read(NIL, 10..=15), read(1, 20..=25)],
            vec![read(1, 0..=5), pending_write(1, 10)],
            vec![write(1, 0..=5), pending_swap(1, 2, 10), read(2, 20..=25)],
            vec![write(1, 0..=5), pending_swap(1, 2, 10), read(1, 20..=25), read(2, 30..=35)],
            vec![write(1, 0..=5), pending_swap(3, 2, 10), read(2, 20..=25)],
            vec![pending_write(1, 0), write(2, 5..=10), read(2, 15..=20), read(1, 25..=30), read(1, 35..=40)],
            // Nobody reads the pending value, but it is the reason why a swap succeeds or fails.
            vec![pending_write(1, 0), swap(1, 2, 10..=15)],
            vec![write(1, 0..=5), pending_write(2, 10), failed_swap(1, 3, 20..=25)],
            vec![write(1, 0..=5), pending_swap(1, 2, 10), failed_swap(1, 3, 20..=25), swap(1, 3, 30..=35)],
        ],
    )
}

/// A pending operation has not taken effect, or not yet, or would have to take effect twice.
/// Finds checkers that apply every pending operation, or apply one repeatedly.
pub fn pending_idle(index: u64) -> Just<History> {
    one_of(
        index,
        vec![
            vec![pending_write(1, 0)],
            vec![pending_write(1, 0), read(NIL, 10..=15)],
            vec![pending_write(1, 0), read(NIL, 10..=15), read(NIL, 20..=25)],
            vec![pending_write(1, 0), read(1, 10..=15), read(NIL, 20..=25)],
            vec![write(1, 0..=5), pending_write(2, 10), read(1, 20..=25), swap(1, 3, 30..=35), read(3, 40..=45)],
            vec![pending_write(1, 0), read(1, 10..=15), write(2, 20..=25), read(2, 30..=35), read(1, 40..=45)],
            vec![write(1, 0..=5), pending_swap(1, 2, 10), read(1, 20..=25)],
            vec![pending(Action::Read, 0), write(1, 10..=15), read(1, 20..=25)],
            (1..=MAX_AT_ONCE as u32).map(|value| pending_write(value, 0)).collect(),
        ],
    )
}

/// Compare-and-sets, many of which fail.
/// Finds checkers in which a failed one changes the value.
pub fn swapping(index: u64) -> Just<History> {
    one_of(
        index,
        vec![
            vec![write(1, 0..=5), failed_swap(2, 3, 10..=15), read(1, 20..=25)],
            vec![write(1, 0..=5), failed_swap(2, 3, 10..=15), read(3, 20..=25)],
            vec![write(1, 0..=5), failed_swap(1, 3, 10..=15)],
            vec![write(1, 0..=5), swap(2, 3, 10..=15)],
            vec![failed_swap(1, 2, 0..=5), read(NIL, 10..=15)],
            vec![failed_swap(1, 2, 0..=5), swap(2, 3, 10..=15)],
            vec![write(1, 0..=5), swap(1, 2, 10..=20), swap(1, 3, 11..=21)],
            vec![write(1, 0..=5), swap(1, 2, 10..=20), failed_swap(1, 3, 11..=21), read(2, 30..=35)],
            vec![write(1, 0..=5), swap(1, 2, 10..=20), failed_swap(1, 3, 11..=21), read(3, 30..=35)],
        ],
    )
}

/// A return and a call at the same time.
/// Finds checkers for which two such operations do not overlap.
pub fn touching(index: u64) -> Just<History> {
    one_of(
        index,
        vec![
            vec![write(1, 0..=10), read(NIL, 10..=20)],
            vec![write(1, 0..=10), read(NIL, 11..=20)],
            vec![read(1, 0..=10), write(1, 10..=20)],
            vec![read(1, 0..=9), write(1, 10..=20)],
            vec![write(1, 0..=10), write(2, 10..=20), read(1, 20..=30), read(1, 31..=40)],
            vec![write(1, 0..=10), write(2, 11..=20), read(1, 20..=30), read(1, 31..=40)],
            vec![write(1, 0..=5), failed_swap(1, 3, 6..=10), write(2, 10..=20)],
            vec![read(1, 0..=u64::MAX), pending_write(1, u64::MAX)],
        ],
    )
}

/// One client repeats the same two operations, so that only its progress distinguishes the states of a search.
/// Finds checkers that keep a client's progress in one byte.
pub fn one_client() -> History {
    let round = |at: u64| [write(1, at..=at + 5), swap(1, 2, at + 10..=at + 15)];
    History::of((0..).step_by(20).flat_map(round).take(MAX_OPERATIONS).collect())
}
