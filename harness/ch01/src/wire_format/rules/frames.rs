//! Checks how the learner's codec writes frames (length, payload, checksum) and reads them from a stream of bytes.
//!
//! Each public function runs one test case, and counts in `evidence` that the case tested something. Other checks cover
//! the encoding of a payload, so here a reading that comes out of a stream is compared with the result of the same
//! codec's `decode`.
//!
//! The term *reading* is defined in `wire_format/mod.rs`.

use std::collections::BTreeMap;

use explore::{Evidence, Verdict, Violation};
use render::explain::plural;
use runtime::hex;

use super::evidence::{BAD, CLEAN, FRAMED, RECEIVED};
use super::titles;
use crate::wire_format::contract::{FrameError, MAX_PAYLOAD_BYTES, SLACK_BYTES};
use crate::wire_format::world::end::{End, MeasureMemory, NewCodec, Next, NextCall, broken_by, ended_with_none};
use crate::wire_format::world::schema::SEQUENCE_TAG;
use crate::wire_format::world::stream::{Frame, Stream};
use crate::wire_format::world::values::{Expected, Value};
use crate::wire_format::world::{craft, peer};

/// A frame has the length, the payload and the checksum.
pub fn is_framed(make: &NewCodec, Value(reading): &Value, evidence: &mut Evidence) -> Verdict {
    let codec = make();
    let payload = codec.encode(reading);
    let frame = codec.frame(reading);
    let expected = craft::frame(&payload);
    if let Some(differs) = hex::first_difference(&frame, &expected) {
        return Err(Violation::of(
            titles::FRAME_LAYOUT,
            format!("your frame differs from the contract's format, starting at offset {differs}"),
            format!("length, {} bytes of payload, checksum:\n{}", payload.len(), hex::dump(&expected, Some(differs))),
            hex::dump(&frame, Some(differs)),
        ));
    }
    if !payload.is_empty() {
        evidence.count(FRAMED);
    }
    Ok(())
}

/// Whether a result matches the expected result for a payload. The contract allows a range of offsets for a faulty
/// field, and sometimes several errors. So `next` need not choose the same as `decode`.
fn same(actual: &Next, expected: &Next, frame: &Frame) -> bool {
    match (actual, expected) {
        (Ok(left), Ok(right)) => peer::same(left, right),
        (Err(FrameError::Payload(left)), Err(FrameError::Payload(right))) => {
            left == right
                || match &frame.fault {
                    Some(Expected::Fault { any_of, from, to }) => {
                        any_of.contains(&left.fault) && (*from..=*to).contains(&left.offset)
                    }
                    _ => left.fault == right.fault && left.offset <= frame.payload.len(),
                }
        }
        (Err(left), Err(right)) => left == right,
        _ => false,
    }
}

fn describe(next: Option<&Next>) -> String {
    match next {
        None => "nothing".to_owned(),
        Some(Ok(reading)) => reading.to_string(),
        Some(Err(error)) => format!("the error {error}"),
    }
}

/// The outcome of feeding a stream to a new codec.
struct Received {
    codec: Box<dyn End>,
    /// The readings and errors that `next` returned.
    outputs: Vec<Next>,
    /// A violation for the first result that was too late, too early or wrong.
    verdict: Verdict,
}

/// Feeds a stream to a new codec, up to the first final error.
fn receive(make: &NewCodec, stream: &Stream) -> Received {
    let mut codec = make();
    let mut decoded = BTreeMap::new();
    for (Frame { payload, .. }, _) in &stream.whole {
        decoded.entry(&payload[..]).or_insert_with(|| codec.decode(payload).map_err(FrameError::Payload));
    }
    let pieces: Vec<&[u8]> = stream.arrivals().collect();
    let calls = stream.calls_after_pieces();
    let results_by_piece = codec.receive(&pieces, &calls, stream.whole.len());
    let mut outputs = Vec::new();
    let mut arrived = 0;
    let mut verdict = Ok(());
    for (index, ((piece, calls), results)) in pieces.iter().zip(&calls).zip(results_by_piece).enumerate() {
        arrived += piece.len();
        // A `None` is checked too, because it is wrong if a complete frame was waiting.
        let final_none = ended_with_none(&results, *calls).then_some(None);
        for (nth, actual) in results.iter().map(Some).chain(final_none).enumerate() {
            let at_this_call = |violation: Violation| violation.at_call(&NextCall { piece: index, nth });
            let judge = |()| compare(actual, outputs.len() + nth, &decoded, stream, arrived).map_err(at_this_call);
            verdict = verdict.and_then(judge);
        }
        outputs.extend(results);
    }
    Received { codec, outputs, verdict }
}

/// Judges what `next` returns after `nth` earlier results, when `arrived` bytes have arrived.
fn compare(
    actual: Option<&Next>,
    nth: usize,
    decoded: &BTreeMap<&[u8], Next>,
    stream: &Stream,
    arrived: usize,
) -> Verdict {
    let refusal: Next;
    let (right, expected) = match (stream.whole.get(nth), stream.error) {
        (Some((frame, end)), _) if *end <= arrived => {
            let expected = &decoded[&frame.payload[..]];
            (actual.is_some_and(|actual| same(actual, expected, frame)), Some(expected))
        }
        (None, Some((error, due))) if arrived > stream.whole.last().map_or(0, |(_, end)| *end) => {
            // A receiver may notice the fault before all of the bad frame has arrived.
            refusal = Err(error);
            (actual.map_or(arrived < due, |actual| *actual == refusal), Some(&refusal))
        }
        _ => (actual.is_none(), None),
    };
    if right {
        return Ok(());
    }
    let why = match (stream.whole.get(nth), stream.error) {
        (Some((_, end)), _) => format!("; frame {} is complete after {end} bytes", nth + 1),
        (None, Some((_, due))) => format!("; the error for frame {} is due after {due} bytes", nth + 1),
        (None, None) => String::new(),
    };
    let what = match (actual, expected) {
        (None, _) => "nothing, although a result was due",
        (Some(_), None) => "a result, although none was due",
        (Some(_), Some(_)) => "the wrong result",
    };
    let violation = Violation::of(
        title_of_result(actual, expected, nth, stream),
        format!(
            "after {} of the stream and {}, `next` returned {what}",
            plural(arrived as u64, "byte"),
            plural(nth as u64, "earlier result")
        ),
        describe(expected) + &why,
        describe(actual),
    );
    let waits_after_a_bad_length = actual.is_none() && matches!(expected, Some(Err(FrameError::BadLength)));
    Err(if waits_after_a_bad_length { violation.by_fine_print("At once") } else { violation })
}

/// The headline of the report if result number `nth`, counted from 0, is not the expected one.
fn title_of_result(actual: Option<&Next>, expected: Option<&Next>, nth: usize, stream: &Stream) -> &'static str {
    let earlier = &stream.whole[..nth.min(stream.whole.len())];
    match (expected, actual) {
        (None, _) => titles::INCOMPLETE_FRAME,
        (Some(Err(FrameError::Payload(_))), _) => titles::PAYLOAD_ERROR,
        (Some(Err(_)), Some(Err(_))) => titles::RIGHT_ERROR,
        (Some(Err(FrameError::BadLength)), _) => {
            titles::of_bad_length(&stream.bytes[earlier.last().map_or(0, |(_, end)| *end)..])
        }
        (Some(Err(_)), _) => titles::BAD_CHECKSUM,
        (Some(Ok(_)), _) if earlier.iter().any(|(frame, _)| frame.fault.is_some()) => titles::BAD_PAYLOAD,
        (Some(Ok(_)), _) if stream.arrivals().count() > 1 => titles::ANY_PIECES,
        (Some(Ok(_)), _) => titles::COMPLETE_FRAME,
    }
}

/// Each reading comes out as soon as its frame is complete.
pub fn arrives(make: &NewCodec, stream: &Stream, evidence: &mut Evidence) -> Verdict {
    let Received { outputs, verdict, .. } = receive(make, stream);
    verdict?;
    if outputs.iter().any(|next| next.as_ref().is_ok_and(|reading| !peer::encode(reading).is_empty())) {
        evidence.count(RECEIVED);
    }
    Ok(())
}

/// A payload that is easy to read.
const GOOD: [u8; 2] = [SEQUENCE_TAG, 1];

/// Whether the code accepts any frame at all. Code that refuses everything has kept no promise about bad frames.
fn accepts_a_frame(make: &NewCodec) -> bool {
    let mut codec = make();
    codec.push(&craft::frame(&GOOD));
    matches!(codec.next(), Ok(Some(_)))
}

/// The complete frames before the bad one come out, and then the error.
pub fn reports_the_bad_frame(make: &NewCodec, stream: &Stream, evidence: &mut Evidence) -> Verdict {
    receive(make, stream).verdict?;
    if accepts_a_frame(make) {
        evidence.count(BAD);
    }
    Ok(())
}

/// A final error is returned again, whatever arrives after it.
pub fn stays_broken(make: &NewCodec, stream: &Stream, evidence: &mut Evidence) -> Verdict {
    let Received { mut codec, outputs, .. } = receive(make, stream);
    // A missing error is reported by `reports_the_bad_frame`.
    let Some(error) = broken_by(&outputs) else { return Ok(()) };
    if accepts_a_frame(make) {
        evidence.count(BAD);
    }
    // Neither a good frame nor another fault may replace the error.
    let good = craft::frame(&GOOD);
    // An empty frame with a checksum of zero, and a varint that is longer than ten bytes.
    let bad_checksum = [0; 5];
    let bad_length = [0xff; 11];
    for piece in [&[][..], &good, &bad_checksum, &bad_length, &[], &good] {
        if !piece.is_empty() {
            codec.push(piece);
        }
        let next = codec.next();
        if next != Err(error) {
            let title = if matches!(next, Ok(Some(_))) { titles::STAYS_BROKEN } else { titles::FINAL_ERROR };
            let next = next.map(|reading| reading.map_or("nothing".to_owned(), |reading| reading.to_string()));
            let actual = next.unwrap_or_else(|error| format!("the error {error}"));
            return Err(Violation::of(
                title,
                "`next` returned a final error, but a later call returned something else",
                format!("the error {error} again, because the receiver can no longer tell where a frame begins"),
                actual,
            ));
        }
    }
    Ok(())
}

/// The frames after an invalid payload come out, and the stream ends cleanly.
pub fn skips_bad_payloads(make: &NewCodec, stream: &Stream, evidence: &mut Evidence) -> Verdict {
    let Received { codec, outputs, verdict } = receive(make, stream);
    verdict?;
    let end = codec.finish();
    if end != Ok(()) {
        let after =
            if outputs.iter().any(Result::is_err) { ", after a payload that was not a valid reading" } else { "" };
        return Err(Violation::of(
            titles::CLEAN_END,
            format!("the connection ended between two frames{after}, but `finish` returned an error"),
            "Ok(())",
            format!("{end:?}"),
        ));
    }
    for next in &outputs {
        evidence.count(if next.is_ok() { RECEIVED } else { BAD });
    }
    Ok(())
}

/// `finish` tells an end inside a frame from an end between two.
pub fn reports_a_cut_stream(make: &NewCodec, stream: &Stream, evidence: &mut Evidence) -> Verdict {
    let Received { codec, verdict, .. } = receive(make, stream);
    verdict?;
    let end = codec.finish();
    if end != Err(FrameError::Unfinished) {
        return Err(Violation::of(
            if end.is_ok() { titles::CUT_STREAM } else { titles::RIGHT_ERROR },
            "the connection ended in the middle of a frame, but `finish` did not return `Unfinished`",
            format!("{:?}", Err::<(), _>(FrameError::Unfinished)),
            format!("{end:?}"),
        ));
    }
    evidence.count(BAD);
    // The same stream without its unfinished frame must end cleanly, or a `finish` that always fails would pass.
    let begun = stream.whole.last().map_or(0, |(_, end)| *end);
    let Received { codec, .. } = receive(make, &Stream { bytes: stream.bytes[..begun].to_vec(), ..stream.clone() });
    let end = codec.finish();
    if end != Ok(()) {
        return Err(Violation::of(
            titles::CLEAN_END,
            format!("the connection ended after {begun} bytes, between two frames, but `finish` returned an error"),
            "Ok(())",
            format!("{end:?}"),
        ));
    }
    evidence.count(CLEAN);
    Ok(())
}

/// The maximum memory that a receiver may hold between two arrivals.
const HELD_BYTES: usize = MAX_PAYLOAD_BYTES + SLACK_BYTES;

/// A receiver with nothing to return holds little memory.
pub fn holds_little(hold: &MeasureMemory, stream: &Stream, evidence: &mut Evidence) -> Verdict {
    let pieces: Vec<&[u8]> = stream.arrivals().collect();
    let frames = stream.whole.len();
    let mut arrived = 0;
    let mut received = 0;
    for (piece, held) in pieces.iter().zip(hold(&pieces, &stream.calls_after_pieces(), frames, HELD_BYTES)) {
        arrived += piece.len();
        received = held.received;
        if received > frames {
            // The receiver returns the same frame again and again. Another promise checks that.
            return Ok(());
        }
        if held.held_bytes > HELD_BYTES {
            let held_kib = held.held_bytes.div_ceil(1024);
            return Err(Violation::of(
                titles::HOLDS_LITTLE,
                format!(
                    "after {} of a stream, with nothing left to return, the receiver held {held_kib} KiB",
                    plural(arrived as u64, "byte")
                ),
                format!("at most {} KiB ({HELD_BYTES} bytes)", HELD_BYTES / 1024),
                format!("{held_kib} KiB"),
            ));
        }
    }
    if received == frames {
        evidence.count(RECEIVED);
    }
    Ok(())
}
