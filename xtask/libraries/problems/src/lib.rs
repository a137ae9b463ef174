//! Problems for pen and paper, drawn from a seed, with worked answers.
//!
//! `cargo xtask sheet` prints them, and each chapter of the book has them under "Practice".
//!
//! - [`figure`]: drawings, as SVG.
//! - [`problem`]: a problem as data: its statement, its questions, and their answers with the working.
//! - [`notation`]: the words in which a reader of the book may type an answer.
//! - [`reading`]: compares a typed answer with the right one.
//! - [`html`]: the parts of a problem as HTML, for a sheet and for the book.
//! - [`edition`]: the ways to draw problems from a seed.
//! - `instance`: what a kind of problem has to provide; [`kind`]: draws its problems from a seed.
//! - `rules`: the rules that the answers of a kind need, and draws that need all of them.
//! - [`kinds`]: the kinds, a module each, and the list [`KINDS`].
//!
//! Start at `kinds/amdahl.rs`, which is the smallest kind. `README.md` says how to add one.

pub mod edition;
pub mod figure;
pub mod html;
mod instance;
pub mod kind;
pub mod kinds;
pub mod notation;
pub mod problem;
pub mod reading;
mod rules;

pub use edition::Edition;
pub use kind::Kind;
pub use kinds::KINDS;
pub use notation::Notation;
pub use problem::{Answer, Block, Problem, Question};
