//! Runs the learner's codec in a sandboxed worker process, where its memory use is measured too. [`Remote`] is the
//! grader's RPC client, and [`Served`] is the worker's server. A [`Reading`] is the message that the codec encodes.
//!
//! A reading is sent as a flat list: its own bytes, as prost writes them, then the bytes of the reading inside it, and
//! so on. The receiver of an untrusted list sees the depth at once, before it builds anything that only recursion can
//! take apart again.

use std::cell::RefCell;

use harness::serve::{self, Service};
use runtime::remote::{Line, refuse, spawn};
use serde::{Deserialize, Serialize};
use sim::codec::Blob;

use super::end::{self, End, Held, Next};
use super::peer;
use super::values::DEEPEST;
use crate::wire_format::contract::{DecodeError, FrameError, MAX_DEPTH, Reading, WireFormat};

/// The maximum length of an answer, in bytes. The largest inputs have 100,000 bytes.
const MAX_BYTES: usize = 1 << 20;

/// How deeply readings may be nested in an answer: as deeply as in the deepest input. A decoder without a depth limit
/// returns such a reading, and the rules have to see it to report that mistake.
const MAX_NESTING: usize = DEEPEST;

/// How many of the nested readings may hold other fields. No input has that many.
const MAX_NESTED_WITH_FIELDS: usize = 2 * MAX_DEPTH;

/// A request to one end of a connection.
#[derive(Debug, Serialize, Deserialize)]
enum Call {
    Encode(FlatReading),
    Decode(Blob),
    DecodeMeasured(Blob),
    Frame(FlatReading),
    Push(Blob),
    Next,
    Finish,
    Receive { pieces: Vec<Blob>, calls: Vec<usize>, max_results: usize },
    Hold { pieces: Vec<Blob>, calls: Vec<usize>, max_results: usize, max_bytes: usize },
}

/// A reading as a flat list, from the outermost to the innermost.
#[derive(Debug, Serialize, Deserialize)]
struct FlatReading(Vec<Blob>);

impl FlatReading {
    fn of(mut reading: Reading) -> Self {
        let mut flat = Vec::new();
        loop {
            let inner = reading.corrects.take();
            flat.push(Blob(peer::encode(&reading)));
            match inner {
                Some(inner) => reading = *inner,
                None => return FlatReading(flat),
            }
        }
    }

    /// Rebuilds the reading. `None` if the list is not a reading, or is nested more deeply than any honest reading.
    fn reading(self) -> Option<Reading> {
        let full = self.0.iter().filter(|bytes| !bytes.0.is_empty()).count();
        // The outermost reading is in the list, but does not count as nested.
        if self.0.len() > MAX_NESTING + 1 || full > MAX_NESTED_WITH_FIELDS {
            return None;
        }
        let mut outer = None;
        for bytes in self.0.iter().rev() {
            let reading = peer::decode(&bytes.0).ok().filter(|reading| reading.corrects.is_none())?;
            outer = Some(Reading { corrects: outer.map(Box::new), ..reading });
        }
        outer
    }
}

fn reading(flat: FlatReading) -> Reading {
    flat.reading().unwrap_or_else(|| {
        refuse("a reading that could not be decoded, or that has more nested readings than were ever sent")
    })
}

fn next(next: Result<FlatReading, FrameError>) -> Next {
    next.map(reading)
}

/// The checker's end of the connection to the worker.
pub struct Remote(RefCell<Line>);

impl Remote {
    pub fn new() -> Self {
        Remote(RefCell::new(spawn()))
    }

    fn ask<A: serde::de::DeserializeOwned>(&self, call: &Call) -> A {
        self.0.borrow_mut().ask_for(call, MAX_BYTES)
    }
}

fn blobs(pieces: &[&[u8]]) -> Vec<Blob> {
    pieces.iter().map(|piece| Blob(piece.to_vec())).collect()
}

impl End for Remote {
    fn encode(&self, reading: &Reading) -> Vec<u8> {
        let Blob(bytes) = self.ask(&Call::Encode(FlatReading::of(reading.clone())));
        bytes
    }

    fn decode(&self, bytes: &[u8]) -> Result<Reading, DecodeError> {
        let read: Result<FlatReading, DecodeError> = self.ask(&Call::Decode(Blob(bytes.to_vec())));
        read.map(reading)
    }

    fn frame(&self, reading: &Reading) -> Vec<u8> {
        let Blob(bytes) = self.ask(&Call::Frame(FlatReading::of(reading.clone())));
        bytes
    }

    fn push(&mut self, bytes: &[u8]) {
        self.ask(&Call::Push(Blob(bytes.to_vec())))
    }

    fn next(&mut self) -> Result<Option<Reading>, FrameError> {
        let next: Result<Option<FlatReading>, FrameError> = self.ask(&Call::Next);
        next.map(|flat| flat.map(reading))
    }

    fn finish(&self) -> Result<(), FrameError> {
        self.ask(&Call::Finish)
    }

    fn decode_measured(&self, bytes: &[u8]) -> (usize, Result<Reading, DecodeError>) {
        let (peak_bytes, read): (usize, Result<FlatReading, DecodeError>) =
            self.ask(&Call::DecodeMeasured(Blob(bytes.to_vec())));
        (peak_bytes, read.map(reading))
    }

    fn receive(&mut self, pieces: &[&[u8]], calls: &[usize], max_results: usize) -> Vec<Vec<Next>> {
        let out: Vec<Vec<Result<FlatReading, FrameError>>> =
            self.ask(&Call::Receive { pieces: blobs(pieces), calls: calls.to_vec(), max_results });
        let out: Vec<Vec<Next>> = out.into_iter().map(|out| out.into_iter().map(next).collect()).collect();
        let whole = out.len() == pieces.len() || out.len() < pieces.len() && end::is_over(&out, max_results);
        if !whole || out.iter().zip(calls).any(|(out, calls)| out.len() > *calls) {
            refuse("results that do not match the stream that was sent");
        }
        out
    }
}

/// The memory that a new end holds in a process of its own; see [`end::hold`].
pub fn hold(pieces: &[&[u8]], calls: &[usize], max_results: usize, max_bytes: usize) -> Vec<Held> {
    let held: Vec<(usize, usize)> = spawn()
        .ask_for(&Call::Hold { pieces: blobs(pieces), calls: calls.to_vec(), max_results, max_bytes }, MAX_BYTES);
    let held: Vec<Held> = held.into_iter().map(|(received, held_bytes)| Held { received, held_bytes }).collect();
    let over = held.last().is_some_and(|last| last.is_over(max_results, max_bytes));
    if held.len() != pieces.len() && !(held.len() < pieces.len() && over) {
        refuse("memory measurements that do not match the stream that was sent");
    }
    held
}

/// The worker's end of the connection. The learner's object is created during the first call, so a panic in its
/// constructor is a panic of that call.
pub struct Served<C>(Option<C>);

impl<C> Served<C> {
    pub fn new() -> Self {
        Served(None)
    }
}

fn slices(pieces: &[Blob]) -> Vec<&[u8]> {
    pieces.iter().map(|piece| &piece.0[..]).collect()
}

fn flat(read: Result<Reading, DecodeError>) -> Result<FlatReading, DecodeError> {
    read.map(FlatReading::of)
}

fn held<C: WireFormat>(pieces: &[Blob], calls: &[usize], max_results: usize, max_bytes: usize) -> Vec<u8> {
    let held = end::hold::<C>(&slices(pieces), calls, max_results, max_bytes);
    serve::answer(&held.iter().map(|held| (held.received, held.held_bytes)).collect::<Vec<_>>())
}

impl<C: WireFormat> Service for Served<C> {
    fn serve(&mut self, call: &[u8]) -> Vec<u8> {
        let call = serve::order(call);
        if let Call::Hold { pieces, calls, max_results, max_bytes } = call {
            return held::<C>(&pieces, &calls, max_results, max_bytes);
        }
        dispatch(self.0.get_or_insert_with(C::new), call)
    }
}

fn dispatch(end: &mut dyn End, call: Call) -> Vec<u8> {
    match call {
        Call::Encode(flat) => serve::answer(&Blob(end.encode(&reading(flat)))),
        Call::Decode(bytes) => serve::answer(&flat(end.decode(&bytes.0))),
        Call::DecodeMeasured(bytes) => {
            let (peak_bytes, read) = end.decode_measured(&bytes.0);
            serve::answer(&(peak_bytes, flat(read)))
        }
        Call::Frame(flat) => serve::answer(&Blob(end.frame(&reading(flat)))),
        Call::Push(bytes) => serve::answer(&end.push(&bytes.0)),
        Call::Next => serve::answer(&end.next().map(|next| next.map(FlatReading::of))),
        Call::Finish => serve::answer(&end.finish()),
        Call::Receive { pieces, calls, max_results } => {
            let out = end.receive(&slices(&pieces), &calls, max_results).into_iter();
            let rows = out.map(|out| out.into_iter().map(|next| next.map(FlatReading::of)).collect());
            serve::answer(&rows.collect::<Vec<Vec<_>>>())
        }
        Call::Hold { .. } => unreachable!("that takes an end of its own"),
    }
}

#[cfg(test)]
mod tests {
    use runtime::memory::STACK_BYTES;

    use super::*;

    fn full() -> Reading {
        let text = "ß".repeat(50);
        Reading { sequence: 1, place: text.clone(), tags: vec![text; 3], humidity: f32::NAN, ..Reading::default() }
    }

    /// A flat reading with `inside` nested readings. `filled` of them, evenly spread, have other fields.
    fn flat(inside: usize, filled: usize) -> FlatReading {
        let every = (inside + 1) / filled.max(1);
        let is_full = |index: usize| filled > 0 && index.is_multiple_of(every) && index / every < filled;
        let bytes = |place| if is_full(place) { peer::encode(&full()) } else { Vec::new() };
        FlatReading((0..=inside).map(|place| Blob(bytes(place))).collect())
    }

    #[test]
    fn a_reading_is_the_same_after_flattening_and_rebuilding() {
        let inserted = Reading { battery_percent: Some(0), temperature_c: -0.0, gusts: vec![0, -1], ..full() };
        let empty = Reading { corrects: Some(Box::new(inserted)), ..Reading::default() };
        let outer = Reading { corrects: Some(Box::new(empty)), ..full() };
        let back = FlatReading::of(outer.clone()).reading().expect("it is an honest one");
        assert!(peer::same(&back, &outer));
    }

    #[test]
    fn rows_that_are_no_reading_are_refused() {
        let two = peer::encode(&Reading { corrects: Some(Box::default()), ..Reading::default() });
        for flat in [vec![], vec![Blob(two)], vec![Blob(vec![0x08])], vec![Blob(vec![]), Blob(vec![0, 0])]] {
            assert!(FlatReading(flat).reading().is_none());
        }
    }

    #[test]
    fn a_reading_that_is_too_deep_is_refused_before_it_is_built() {
        assert!(flat(MAX_NESTING + 1, 0).reading().is_none());
        assert!(flat(MAX_NESTED_WITH_FIELDS, MAX_NESTED_WITH_FIELDS + 1).reading().is_none());
        assert!(flat(1_000_000, 0).reading().is_none());
    }

    #[test]
    fn the_deepest_reading_fits_the_stack_of_the_checks() {
        let work = || {
            for flat in [
                flat(MAX_NESTING, 0),
                flat(MAX_NESTING, MAX_NESTED_WITH_FIELDS),
                flat(MAX_NESTED_WITH_FIELDS - 1, MAX_NESTED_WITH_FIELDS),
            ] {
                let reading = flat.reading().expect("it is as deep as one may be");
                assert!(peer::same(&reading, &reading.clone()));
                assert!(reading.to_string().contains("Reading"));
            }
        };
        let thread = std::thread::Builder::new().stack_size(STACK_BYTES).spawn(work);
        thread.expect("a process can start a thread").join().expect("the stack suffices");
    }
}
