//! Checks the learner's `encode` and `decode` of the Protocol Buffers message [`Reading`] against prost (`peer`).
//!
//! Each public function creates a codec with `make`, runs one test case, and returns a violation if the result is
//! wrong. It counts in `evidence` that the case tested something, so that a codec which does nothing can't pass.

use explore::{Evidence, Verdict, Violation};
use runtime::hex;

use super::evidence::{READ, READ_TOO, REFUSED, WRITTEN};
use super::titles;
use crate::wire_format::contract::{BYTES_PER_INPUT_BYTE, DecodeError, Reading, SLACK_BYTES};
use crate::wire_format::world::end::{End, NewCodec};
use crate::wire_format::world::schema::SEQUENCE_TAG;
use crate::wire_format::world::values::{Expected, Input, Value};
use crate::wire_format::world::{peer, samples};

/// The result of decoding bytes, in words.
fn describe(result: &Result<Reading, DecodeError>) -> String {
    match result {
        Ok(reading) => reading.to_string(),
        Err(error) => format!("the error {error}"),
    }
}

fn is_empty(reading: &Reading) -> bool {
    peer::encode(reading).is_empty()
}

/// The code reads what it has written.
pub fn survives_the_round_trip(make: &NewCodec, Value(reading): &Value, evidence: &mut Evidence) -> Verdict {
    let codec = make();
    let bytes = codec.encode(reading);
    let read = codec.decode(&bytes);
    if !read.as_ref().is_ok_and(|read| peer::same(read, reading)) {
        let wrote = format!("{}\ndecoded from these bytes:\n{}", describe(&read), hex::dump(&bytes, None));
        return Err(Violation::of(
            titles::ROUND_TRIP,
            "encoding a reading and then decoding it did not give the same reading back",
            reading.to_string(),
            wrote,
        ));
    }
    if !is_empty(reading) {
        evidence.count(READ);
    }
    Ok(())
}

/// prost reads what the code has written.
pub fn peer_reads(make: &NewCodec, Value(reading): &Value, evidence: &mut Evidence) -> Verdict {
    let codec = make();
    // Nothing of an earlier, similar reading may be left over.
    codec.encode(&Reading { sequence: reading.sequence, place: "earlier".into(), ..Reading::default() });
    let bytes = codec.encode(reading);
    let read = peer::decode(&bytes);
    if !read.as_ref().is_ok_and(|read| peer::same(read, reading)) {
        let actual = match &read {
            Ok(read) => format!("prost reads {read}"),
            Err(reason) => format!("prost refuses the bytes: {reason}"),
        };
        let prost = peer::encode(reading);
        let differs = hex::first_difference(&bytes, &prost);
        return Err(Violation::of(
            titles::PEER_READS,
            "prost, another implementation of Protocol Buffers, did not decode your bytes to the original reading",
            format!("{reading}\nwhich prost writes as:\n{}", hex::dump(&prost, differs)),
            format!("{actual}\nYou wrote:\n{}", hex::dump(&bytes, differs)),
        ));
    }
    if !is_empty(reading) {
        evidence.count(WRITTEN);
    }
    Ok(())
}

/// The code writes the bytes that prost writes.
pub fn is_exact(make: &NewCodec, Value(reading): &Value, evidence: &mut Evidence) -> Verdict {
    let bytes = make().encode(reading);
    let prost = peer::encode(reading);
    if let Some(differs) = hex::first_difference(&bytes, &prost) {
        let has_the_meaning = peer::decode(&bytes).is_ok_and(|read| peer::same(&read, reading));
        return Err(Violation::of(
            if has_the_meaning { titles::ONE_ENCODING } else { titles::VARINTS },
            format!("your bytes differ from the contract's encoding, starting at offset {differs}"),
            hex::dump(&prost, Some(differs)),
            hex::dump(&bytes, Some(differs)),
        ));
    }
    if !is_empty(reading) {
        evidence.count(WRITTEN);
    }
    Ok(())
}

/// Bytes with the right meaning are the bytes that prost writes.
pub fn is_canonical(make: &NewCodec, Value(reading): &Value, evidence: &mut Evidence) -> Verdict {
    let bytes = make().encode(reading);
    // Bytes with a wrong meaning are reported by `peer_reads`.
    if !peer::decode(&bytes).is_ok_and(|read| peer::same(&read, reading)) {
        return Ok(());
    }
    let prost = peer::encode(reading);
    if let Some(differs) = hex::first_difference(&bytes, &prost) {
        return Err(Violation::of(
            titles::ONE_ENCODING,
            format!(
                "your bytes decode correctly, but differ from the contract's encoding, starting at offset {differs}"
            ),
            hex::dump(&prost, Some(differs)),
            hex::dump(&bytes, Some(differs)),
        ));
    }
    if !is_empty(reading) {
        evidence.count(WRITTEN);
    }
    Ok(())
}

/// The code reads valid bytes as prost does.
pub fn is_read(make: &NewCodec, input: &Input, evidence: &mut Evidence) -> Verdict {
    is_read_by(&*make(), input, evidence)
}

fn is_read_by(codec: &dyn End, input: &Input, evidence: &mut Evidence) -> Verdict {
    let Expected::Reading(reading) = &input.expected else { unreachable!("these inputs are good") };
    let read = codec.decode(&input.bytes);
    if !read.as_ref().is_ok_and(|read| peer::same(read, reading)) {
        let happened = match &read {
            Ok(_) => "`decode` returned the wrong reading for valid bytes",
            Err(_) => "`decode` refused valid bytes",
        };
        return Err(Violation::of(titles::of_misread(&input.bytes), happened, reading.to_string(), describe(&read)));
    }
    if !is_empty(reading) {
        evidence.count(READ);
    }
    Ok(())
}

/// The code reads an unusual encoding, unless it cannot read an ordinary reading either. `is_read` reports that, and
/// this check then gets no evidence.
pub fn unusual_encoding_is_read(make: &NewCodec, input: &Input, evidence: &mut Evidence) -> Verdict {
    let Expected::Reading(reading) = &input.expected else { unreachable!("these inputs are good") };
    let codec = make();
    if is_read_by(&*codec, &samples::every_field(), &mut Evidence::default()).is_err() {
        return Ok(());
    }
    if !is_empty(reading) {
        evidence.count(READ_TOO);
    }
    is_read_by(&*codec, input, evidence)
}

/// Whether the code reads anything at all. Code that refuses everything has kept no promise about bad bytes.
fn reads_anything(codec: &dyn End) -> bool {
    codec.decode(&[SEQUENCE_TAG, 1]) == Ok(Reading { sequence: 1, ..Reading::default() })
}

/// Bad bytes are refused for the right reason.
pub fn is_refused(make: &NewCodec, input: &Input, evidence: &mut Evidence) -> Verdict {
    is_refused_by(&*make(), input, evidence)
}

fn is_refused_by(codec: &dyn End, input: &Input, evidence: &mut Evidence) -> Verdict {
    let Expected::Fault { any_of, from, .. } = &input.expected else { unreachable!("these inputs are bad") };
    let read = codec.decode(&input.bytes);
    if !read.as_ref().is_err_and(|error| any_of.contains(&error.fault)) {
        let (title, happened) = match &read {
            Ok(_) => (titles::of_accepted(any_of[0]), "`decode` accepted invalid bytes"),
            Err(_) => (titles::RIGHT_ERROR, "`decode` refused invalid bytes, but with the wrong error"),
        };
        let names: Vec<String> = any_of.iter().map(|fault| format!("{fault:?}")).collect();
        return Err(Violation::of(
            title,
            happened,
            format!("the error {}, for the field at offset {from}", names.join(" or ")),
            describe(&read),
        ));
    }
    if reads_anything(codec) {
        evidence.count(REFUSED);
    }
    // Code whose offsets are wrong in general fails only the check for offsets.
    let sample = samples::nested_fault();
    match located(&read, input) {
        Err(violation) if located(&codec.decode(&sample.bytes), &sample).is_ok() => Err(violation),
        _ => Ok(()),
    }
}

/// Any bytes take little memory, and get the right result.
pub fn is_harmless(make: &NewCodec, input: &Input, evidence: &mut Evidence) -> Verdict {
    let codec = make();
    // An earlier error must leave nothing behind.
    let _ = codec.decode(&samples::nested_fault().bytes);
    let (peak_bytes, read) = codec.decode_measured(&input.bytes);
    let allowed_bytes = input.bytes.len() * BYTES_PER_INPUT_BYTE + SLACK_BYTES;
    if peak_bytes > allowed_bytes {
        // Rounded, because a violation must have the same text when it is replayed.
        let peak_kib = peak_bytes.div_ceil(1024);
        return Err(Violation::of(
            titles::HARMLESS,
            format!("decoding {} bytes took {peak_kib} KiB of memory", input.bytes.len()),
            format!(
                "at most {} KiB: {BYTES_PER_INPUT_BYTE} bytes for each byte of input, plus 16 KiB",
                allowed_bytes / 1024
            ),
            format!("{peak_kib} KiB, and then {}", if read.is_ok() { "a reading".to_owned() } else { describe(&read) }),
        ));
    }
    match (&input.expected, read) {
        (Expected::Reading(_), _) => is_read_by(&*codec, input, evidence),
        (Expected::Fault { .. }, _) => is_refused_by(&*codec, input, evidence),
        (Expected::Refusal, Ok(read)) => {
            Err(Violation::of(titles::BAD_BYTES, "`decode` accepted invalid bytes", "an error", read.to_string()))
        }
        (Expected::Refusal, Err(_)) => Ok(()),
    }
}

/// An error has the right offset.
pub fn is_located(make: &NewCodec, input: &Input, evidence: &mut Evidence) -> Verdict {
    let codec = make();
    let read = codec.decode(&input.bytes);
    if read.is_err() && reads_anything(&*codec) {
        evidence.count(REFUSED);
    }
    located(&read, input)
}

/// If the result is the expected fault, its offset is at the faulty field.
fn located(read: &Result<Reading, DecodeError>, input: &Input) -> Verdict {
    let Expected::Fault { any_of, from, to } = &input.expected else { unreachable!("these inputs are bad") };
    match read {
        Err(error) if any_of.contains(&error.fault) && !(*from..=*to).contains(&error.offset) => Err(Violation::of(
            titles::LOCATED,
            format!("`decode` returned the right error, {:?}, but with the wrong offset", error.fault),
            format!("an offset from {from} to {to}, where the faulty field is, counted from the start of the input"),
            format!("offset {}", error.offset),
        )),
        _ => Ok(()),
    }
}
