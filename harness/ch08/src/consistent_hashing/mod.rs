//! **Who holds this key?** Place keys on the members of a fleet. Every node computes the same answer without asking,
//! every member gets its share, and a change of the fleet moves few keys.
//!
//! - [`contract`]: what you implement ([`Placement`]) and what you are given ([`hash64`], [`bound`]).
//! - `fleets`, `histories`: the inputs that test the promises.
//! - `promises`, `bounded`, `changes`, `questions`: what is checked.
//! - `figure`: how many keys a join moves, measured and drawn.
//! - `instance`, `remote`: the learner's code as the promises use it, in this process and in others.

mod bounded;
mod changes;
pub mod contract;
mod figure;
mod fleets;
mod histories;
mod instance;
mod promises;
mod questions;
mod remote;

use harness::exercise::Exercise;
use harness::serve::Service;

pub use contract::{FAIR_KEYS, LEAST_PERCENT, MOST_PERCENT, Member, Placement, bound, hash64};

/// The exercise, with `P` as the placement.
pub fn exercise<P: Placement>() -> Exercise {
    made_by(|| Box::new(P::new()))
}

/// The exercise with every placement in a process of its own, for the grader.
pub fn remote() -> Exercise {
    made_by(|| Box::new(remote::Remote::new()))
}

/// The service that runs in each process of the remote exercise.
pub fn serve<P: Placement>() -> Box<dyn Service> {
    Box::new(remote::Served::<P>::new())
}

fn made_by(make: instance::Make) -> Exercise {
    let exercise = Exercise::new("ch08", "consistent_hashing", promises::all(make));
    exercise.with_figure(move || figure::draw(make))
}
