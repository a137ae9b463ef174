//! Plays the nodes of an exercise as WebAssembly, in a page of the book.
//!
//! A module has one exercise, with the solution and the mutants that its lesson shows. It imports nothing. Text goes
//! in and out through one buffer:
//!
//! | export | what it does |
//! |---|---|
//! | `buffer(bytes)` | resizes the buffer, and returns its address |
//! | `play()` | reads the JSON `[mutant or null, request]`; writes `{"Ok": answer}` or `{"Err": message}` |
//! | `written()` | the length of the buffer |
//!
//! A panic can't be caught on this target. It ends the instance, and leaves its message in the buffer.
//!
//! The glossary in `ARCHITECTURE.md` defines the terms that the crates share.

use std::cell::RefCell;

use harness::exercise::Exercise;
use report::play::{Answer, Request};
use runtime::panics::{self, Panic};

/// Code that a module can play: the name of a mutant, or `None` for the solution; and the exercise with that code.
pub type Code = (Option<&'static str>, fn() -> Exercise);

thread_local! {
    static BUFFER: RefCell<Vec<u8>> = const { RefCell::new(Vec::new()) };
}

/// Makes the exports of a module that plays these [`Code`]s.
#[macro_export]
macro_rules! export {
    ($($code:expr),+ $(,)?) => {
        #[unsafe(no_mangle)]
        extern "C" fn buffer(bytes: usize) -> *mut u8 {
            $crate::buffer(bytes)
        }

        #[unsafe(no_mangle)]
        extern "C" fn play() {
            $crate::play(&[$($code),+]);
        }

        #[unsafe(no_mangle)]
        extern "C" fn written() -> usize {
            $crate::written()
        }
    };
}

/// Resizes the buffer, and returns its address.
pub fn buffer(bytes: usize) -> *mut u8 {
    BUFFER.with_borrow_mut(|buffer| {
        buffer.resize(bytes, 0);
        buffer.as_mut_ptr()
    })
}

/// The length of the buffer, in bytes.
pub fn written() -> usize {
    BUFFER.with_borrow(Vec::len)
}

/// Replaces the request in the buffer with its answer.
pub fn play(codes: &[Code]) {
    // The first watch sets a hook of its own, which would replace ours.
    panics::watch(|| ());
    std::panic::set_hook(Box::new(|info| BUFFER.set(Panic::of(info).message.into_bytes())));
    let answer = answer(codes, &BUFFER.take());
    BUFFER.set(serde_json::to_vec(&answer).expect("an answer has only string keys"));
}

fn answer(codes: &[Code], json: &[u8]) -> Result<Answer, String> {
    let (mutant, request): (Option<String>, Request) =
        serde_json::from_slice(json).map_err(|error| format!("That can't be played: {error}."))?;
    let (_, exercise) = (codes.iter().find(|(name, _)| *name == mutant.as_deref()))
        .ok_or("These nodes are not in this version of the book. Open their lesson, and begin there.")?;
    harness::play::answer(&exercise(), &request, &mut || {})
}
