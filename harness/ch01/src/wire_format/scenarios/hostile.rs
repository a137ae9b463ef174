//! Protocol Buffers bytes that try to make the learner's decoder panic or allocate too much. `tags` and `gusts` are the
//! lists of a reading, and `corrects` holds a nested reading.
//!
//! The term *reading* is defined in `wire_format/mod.rs`.

use proptest::arbitrary::any;
use proptest::collection::vec;
use proptest::prelude::Just;
use proptest::prop_oneof;
use proptest::strategy::{BoxedStrategy, Strategy};

use super::{case, mixed};
use crate::wire_format::contract::{DecodeFault, MAX_BYTES, MAX_DEPTH};
use crate::wire_format::world::craft::{field, nested, tag, varint, wire};
use crate::wire_format::world::peer;
use crate::wire_format::world::schema::{
    CORRECTS, GUSTS, LENGTH_FIELDS, PLACE, SEQUENCE, SEQUENCE_TAG, SIGNATURE, TAGS, UNASSIGNED,
};
use crate::wire_format::world::values::{Expected, Input, valid_input};

/// The lengths that fields claim. They ascend, so that a reader that trusts a length fails the check while the machine
/// can still allocate that much. The first is already far above the memory limit. The last four become negative, shrink
/// to 1, or overflow in careless arithmetic.
const CLAIMS: [u64; 7] = [1 << 18, 1 << 20, 1 << 24, 1 << 31, (1 << 32) + 1, 1 << 63, u64::MAX];

/// A length that claims bytes that are not there: each claim in each field, from large to absurd. Finds a decoder that
/// allocates before it checks the length.
pub fn claim(index: u64) -> Just<Input> {
    let claim = CLAIMS[index as usize / LENGTH_FIELDS.len()];
    let number = case(index, &LENGTH_FIELDS);
    let valid_field = field(SEQUENCE, wire::VARINT, &[1]);
    let from = valid_field.len();
    let bytes = [valid_field, tag(number, wire::LEN), varint(claim), b"\x08\x01".to_vec()].concat();
    let expected = Expected::Fault { any_of: vec![DecodeFault::Truncated], from, to: bytes.len() };
    Just(Input {
        what: format!("in which field {number} claims to be {claim} bytes long"),
        bytes,
        mark: Some(from),
        expected,
    })
}

/// Any valid bytes, often with a few bytes overwritten, or random bytes. prost decides whether they are a reading.
/// Finds panics, and any disagreement with prost.
pub fn random_bytes(_: u64) -> BoxedStrategy<Input> {
    let input = |what: &str, bytes: Vec<u8>| {
        let expected = peer::decode(&bytes).map_or(Expected::Refusal, |reading| Expected::Reading(reading.into()));
        Input { what: what.to_owned(), bytes, mark: None, expected }
    };
    let damaged = move |(mut bytes, changes): (Vec<u8>, Vec<(usize, u8)>)| {
        for (place, byte) in changes {
            let len = bytes.len().max(1);
            if let Some(changed) = bytes.get_mut(place % len) {
                *changed = byte;
            }
        }
        input("of a reading, some of them overwritten", bytes)
    };
    prop_oneof![
        6 => mixed::valid().prop_map(|bytes| valid_input("that are valid, but unusual in several ways", bytes, None)),
        2 => (mixed::valid(), vec((any::<usize>(), any::<u8>()), 1..3)).prop_map(damaged),
        1 => vec(any::<u8>(), 0..12).prop_map(move |bytes| input("drawn at random", bytes)),
    ]
    .boxed()
}

/// Long, valid input in which every byte costs memory. There are ten, in turn. Finds a decoder whose memory grows
/// faster than the contract allows.
pub fn costly(index: u64) -> Just<Input> {
    // The last field shows that the reader has not stopped early.
    let full = |field: Vec<u8>| [field.repeat((MAX_BYTES - 2) / field.len()), vec![SEQUENCE_TAG, 7]].concat();
    let inputs = [
        // Just over a power of two, where a growing list wastes the most room.
        ("of 2,049 empty tags", field(TAGS, wire::LEN, b"").repeat(2_049)),
        ("of 4,097 gusts in one field", field(GUSTS, wire::LEN, &[1; 4_097])),
        ("of gusts, not packed", full(field(GUSTS, wire::VARINT, &[1]))),
        ("of nested readings", nested(MAX_DEPTH)),
        ("of nested readings, with a little of everything in each and a long text in the last", crowded()),
        ("of unknown fields", full(field(UNASSIGNED, wire::VARINT, &[1]))),
        // The tag takes one byte, the length three, and the last field two.
        ("of one long unknown field", full(field(UNASSIGNED, wire::LEN, &vec![0xff; MAX_BYTES - 6]))),
        ("in which `corrects` comes again and again", full(field(CORRECTS, wire::LEN, &[SEQUENCE_TAG, 1]))),
        ("of gusts, each packed alone", full(field(GUSTS, wire::LEN, &[1]))),
        ("in which field 1 comes again and again", full(vec![SEQUENCE_TAG, 1])),
    ];
    let (what, bytes) = case(index, &inputs);
    Just(valid_input(what, bytes, None))
}

/// Nested readings around a long text. A decoder that reserves room for all remaining input in each reading does so a
/// hundred times.
fn crowded() -> Vec<u8> {
    let little = [
        field(PLACE, wire::LEN, b"a"),
        field(SIGNATURE, wire::LEN, b"a"),
        field(GUSTS, wire::LEN, &[1]),
        field(TAGS, wire::LEN, b""),
    ];
    let innermost =
        [little.concat(), field(UNASSIGNED, wire::LEN, b""), field(PLACE, wire::LEN, &[b'a'; 10_000])].concat();
    (0..MAX_DEPTH).fold(innermost, |inner, _| [little.concat(), field(CORRECTS, wire::LEN, &inner)].concat())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn claimed_lengths_ascend_from_one_that_exceeds_the_memory_limit() {
        assert!(CLAIMS.is_sorted());
        assert!(
            CLAIMS[0] as usize > 2 * crate::wire_format::contract::SLACK_BYTES,
            "the first is noticed in the memory used"
        );
    }
}
