//! Runs that a person steers: from a list of moves to the run, the verdicts and the token.
//!
//! An exercise offers a [`Playable`]. It names the [`PlayBounds`] beyond which a play is not judged, and a [`Deadline`] for
//! each promise that something happens in time after the last move.
//!
//! - `allowed`: the moves that a contract allows; `prepared`: validates and runs a play; `replay`: does so for a token.
//! - `deadline_verdicts`: judges a play by its deadlines.
//! - `answer`: everything that a page needs to show a play ([`answer()`]).
//! - `token`: a play as a short text.
//! - `short`: the play that makes a [short run](tell::short_run).
//! - `released`: the digests in the tokens of version 0.2.0.
//! - `random`: random moves, under which correct code must keep every judged promise ([`random_plays`]).
//!
//! Nothing here depends on a protocol, so it is compiled once. The code that does is in `worlds::processes::steered`.
//!
//! A contract also has numbers that a player can exceed, such as the longest pause (`PlayBounds`). A play goes on
//! beyond them, so that a stored one keeps meaning the same run, but its verdicts are those of the instant before. A
//! test is judged to its end, and its story says that correct code may fail it.
//!
//! The token of a play spells out all its moves. A learner keeps such tokens in `exercises/CHAPTER/plays/ID.txt`. Only
//! their own `check` runs them. A folder that is given with `--root` has its own `plays/`.

mod allowed;
mod answer;
mod deadline_verdicts;
mod prepared;
mod random;
mod released;
mod replay;
mod short;
#[cfg(test)]
mod tests;
mod token;

pub use allowed::{Refusal, refusal};
pub use answer::answer;
pub(crate) use prepared::is_judged;
pub use random::random_plays;
pub use replay::{printable, replay, start_of, trace_of};
pub use short::token_of_short_run;
pub use token::is_play;
pub use worlds::processes::deadline::Deadline;
pub use worlds::processes::play_bounds::PlayBounds;
pub use worlds::processes::playable::{Aim, Playable, Start, Steered};
