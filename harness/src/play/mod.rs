//! Runs that a person steers: from a list of moves to the run, the verdicts and the token.
//!
//! - `playable`: what an exercise offers for a play ([`Playable`]).
//! - `allowed`: the moves that a contract allows; `prepared`: validates and runs a play; `replay`: does so for a token.
//! - `bounds`: the numbers of a contract beyond which a play is not judged ([`PlayBounds`]).
//! - `deadline`: the promises that something happens in time after the last move ([`Deadline`]).
//! - `deadline_verdicts`: judges a play by those.
//! - `answer`: everything that a page needs to show a play ([`answer()`]).
//! - `token`: a play as a short text; `kept`: the plays that a learner has kept as tests.
//! - `short`: the play that makes a [short run](crate::short_run).
//! - `released`: the digests in the tokens of version 0.2.0.
//! - `random`: random moves, under which correct code must keep every judged promise ([`random_plays`]).
//!
//! Nothing here depends on a protocol, so it is compiled once. The code that does is in `processes::steered`.
//!
//! A contract also has numbers that a player can exceed, such as the longest pause (`PlayBounds`). A play goes on
//! beyond them, so that a stored one keeps meaning the same run, but its verdicts are those of the instant before. A
//! test is judged to its end, and its story says that correct code may fail it.
//!
//! The token of a play spells out all its moves. A learner keeps such tokens in `exercises/CHAPTER/plays/ID.txt`. Only
//! their own `check` runs them. A folder that is given with `--root` has its own `plays/`.

mod allowed;
mod answer;
mod bounds;
mod deadline;
mod deadline_verdicts;
mod kept;
mod playable;
mod prepared;
mod random;
mod released;
mod replay;
mod short;
#[cfg(test)]
mod tests;
mod token;

pub(crate) use allowed::{Refusal, refusal};
pub use answer::answer;
pub(crate) use bounds::Excess;
pub use bounds::PlayBounds;
pub use deadline::Deadline;
pub(crate) use kept::KeptPlays;
pub use playable::{Aim, Playable, Start, Steered};
pub use random::random_plays;
pub(crate) use replay::{printable, replay, start_of, trace_of};
pub(crate) use short::token_of_short_run;
pub(crate) use token::is_play;
