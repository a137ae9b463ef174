//! The learner's codec behind an object-safe trait, [`End`] (one end of a connection). It encodes and decodes the
//! message [`Reading`].
//!
//! The trait adds memory measurements, and a method that feeds in a whole stream. So a codec in another process needs
//! one request per stream, not two per byte.

use runtime::memory;
use sim::narration;

use crate::wire_format::contract::{DecodeError, FrameError, Reading, WireFormat};

/// Creates one end of a connection.
pub type NewCodec = fn() -> Box<dyn End>;

/// Measures what a new end holds; see [`hold`].
pub type MeasureMemory = fn(&[&[u8]], &[usize], usize, usize) -> Vec<Held>;

/// The next reading or error that a connection returns.
pub type Next = Result<Reading, FrameError>;

/// One end of a connection. See [`WireFormat`] for the methods with the same names.
pub trait End {
    fn encode(&self, reading: &Reading) -> Vec<u8>;
    fn decode(&self, bytes: &[u8]) -> Result<Reading, DecodeError>;
    fn frame(&self, reading: &Reading) -> Vec<u8>;
    fn push(&mut self, bytes: &[u8]);
    fn next(&mut self) -> Result<Option<Reading>, FrameError>;
    fn finish(&self) -> Result<(), FrameError>;

    /// The result of `decode`, and the peak number of bytes that it held in addition to what was held before.
    fn decode_measured(&self, bytes: &[u8]) -> (usize, Result<Reading, DecodeError>);

    /// Feeds in the pieces one after another, until [it is over](is_over). Returns what comes out after each piece, up
    /// to the first final error. After each piece it calls `next` at most as often as `calls` says for that piece.
    fn receive(&mut self, pieces: &[&[u8]], calls: &[usize], max_results: usize) -> Vec<Vec<Next>>;
}

impl<C: WireFormat> End for C {
    fn encode(&self, reading: &Reading) -> Vec<u8> {
        WireFormat::encode(self, reading)
    }

    fn decode(&self, bytes: &[u8]) -> Result<Reading, DecodeError> {
        WireFormat::decode(self, bytes)
    }

    fn frame(&self, reading: &Reading) -> Vec<u8> {
        WireFormat::frame(self, reading)
    }

    fn push(&mut self, bytes: &[u8]) {
        WireFormat::push(self, bytes);
    }

    fn next(&mut self) -> Result<Option<Reading>, FrameError> {
        WireFormat::next(self)
    }

    fn finish(&self) -> Result<(), FrameError> {
        WireFormat::finish(self)
    }

    fn decode_measured(&self, bytes: &[u8]) -> (usize, Result<Reading, DecodeError>) {
        memory::peak_bytes(|| WireFormat::decode(self, bytes))
    }

    fn receive(&mut self, pieces: &[&[u8]], calls: &[usize], max_results: usize) -> Vec<Vec<Next>> {
        let mut out = Vec::new();
        let mut count = 0;
        for (index, (piece, calls)) in pieces.iter().zip(calls).enumerate() {
            WireFormat::push(self, piece);
            let results = drain(self, index, *calls);
            count += results.len();
            let over = count > max_results || broken_by(&results).is_some();
            out.push(results);
            if over {
                break;
            }
        }
        out
    }
}

/// Whether there is no point in going on: more than `max_results` results have come out, or a final error.
pub fn is_over(out: &[Vec<Next>], max_results: usize) -> bool {
    out.iter().map(Vec::len).sum::<usize>() > max_results || out.last().is_some_and(|last| broken_by(last).is_some())
}

/// The final error with which these results end, if any. Every error is final except that of an invalid payload.
pub fn broken_by(out: &[Next]) -> Option<FrameError> {
    out.last()?.as_ref().err().copied().filter(|error| !matches!(error, FrameError::Payload(_)))
}

/// Whether `next` has returned `None`, if at most `calls` calls had these results.
pub fn ended_with_none(results: &[Next], calls: usize) -> bool {
    results.len() < calls && broken_by(results).is_none()
}

/// The call of `next` that a violation names: the `nth` after the piece with this index, both counted from 0.
#[derive(Hash)]
pub struct NextCall {
    pub piece: usize,
    pub nth: usize,
}

/// Calls `next` until it returns `None` or a final error, but at most `max_results` times. `piece` is the index
/// of the piece that was pushed last.
fn drain(codec: &mut impl WireFormat, piece: usize, max_results: usize) -> Vec<Next> {
    let mut out = Vec::new();
    while out.len() < max_results && broken_by(&out).is_none() {
        let next = codec.next();
        narration::name_last_call(&NextCall { piece, nth: out.len() });
        match next.transpose() {
            Some(next) => out.push(next),
            None => break,
        }
    }
    out
}

/// The memory that a receiver holds between two arrivals.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Held {
    /// How many readings have come out by then.
    pub received: usize,
    /// The bytes held, in addition to what was held before the connection began. It is 0 if `next` has not returned
    /// `None`, because the contract sets no limit then.
    pub held_bytes: usize,
}

impl Held {
    /// Whether one of the limits is exceeded, so that the measurement can stop.
    pub fn is_over(self, max_results: usize, max_bytes: usize) -> bool {
        self.received > max_results || self.held_bytes > max_bytes
    }
}

/// Feeds the pieces to a new end. Returns what the end holds after each piece and at most `calls` calls of `next`.
/// Stops when that is more than `max_bytes`, or when more than `max_results` readings have come out.
pub fn hold<C: WireFormat>(pieces: &[&[u8]], calls: &[usize], max_results: usize, max_bytes: usize) -> Vec<Held> {
    let mut all = Vec::with_capacity(pieces.len());
    let before_bytes = memory::in_use_bytes();
    let mut codec = C::new();
    let mut received = 0;
    for (index, (piece, calls)) in pieces.iter().zip(calls).enumerate() {
        codec.push(piece);
        let results = drain(&mut codec, index, *calls);
        received += results.iter().filter(|next| next.is_ok()).count();
        let idle = ended_with_none(&results, *calls);
        drop(results);
        let held_bytes = if idle { memory::in_use_bytes().saturating_sub(before_bytes) } else { 0 };
        let held = Held { received, held_bytes };
        all.push(held);
        if held.is_over(max_results, max_bytes) {
            break;
        }
    }
    all
}
