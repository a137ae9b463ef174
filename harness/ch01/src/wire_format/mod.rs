//! **The network is homogeneous.** Encode and decode a record so that any machine can read it, and read it from an
//! untrusted stream of bytes.
//!
//! - [`contract`]: what you implement ([`WireFormat`]) and the record ([`Reading`]).
//! - `peer`: an independent implementation of the same schema, made with prost.
//! - `craft`: bytes that no honest writer writes, and valid bytes that few writers write.
//! - `show`: how readings and inputs are shown to a learner.
//! - `values`, `inputs`, `mixed`, `faults`, `streams`: the test data for each promise.
//! - `promises`, `receiving`: what is checked.
//! - `end`, `remote`: the learner's code as the promises use it, in this process and in others.

pub mod contract;
mod craft;
mod end;
mod faults;
mod inputs;
mod mixed;
mod peer;
mod promises;
mod receiving;
mod remote;
mod show;
mod streams;
mod values;

use harness::exercise::Exercise;
use harness::serve::Service;

pub use contract::{
    BYTES_PER_INPUT_BYTE, DecodeError, DecodeFault, FrameError, MAX_DEPTH, MAX_PAYLOAD_BYTES, Reading, SLACK_BYTES,
    WireFormat, crc32c,
};

/// The exercise, with `C` as one end of a connection.
pub fn exercise<C: WireFormat>() -> Exercise {
    made_by(|| Box::new(C::new()), end::hold::<C>)
}

/// The exercise for the grader: every end of a connection runs in a process of its own.
pub fn remote() -> Exercise {
    made_by(|| Box::new(remote::Remote::new()), remote::hold)
}

/// What the process of one end serves.
pub fn serve<C: WireFormat>() -> Box<dyn Service> {
    Box::new(remote::Served::<C>::new())
}

fn made_by(make: end::Make, hold: end::Hold) -> Exercise {
    Exercise::new("ch01", "wire_format", promises::all(make, hold))
}
