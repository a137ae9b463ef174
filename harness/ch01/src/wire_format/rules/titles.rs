//! The headlines of failure reports. Each is the name of a promise, or a sentence of the
//! contract that has no check of its own.
//!
//! Shrinking a failing input may remove what was special about it. So the headline is derived from the remaining bytes,
//! by scanning them for *liberties*: valid deviations from the canonical Protocol Buffers encoding.

use std::collections::BTreeSet;

use crate::wire_format::contract::DecodeFault;
use crate::wire_format::world::craft::wire;
use crate::wire_format::world::schema::{BATTERY_PERCENT, CORRECTS, GUSTS, TAGS};

pub const ROUND_TRIP: &str = "every_value_survives_the_round_trip";
pub const PEER_READS: &str = "another_implementation_reads_what_you_write";
pub const ONE_ENCODING: &str = "every_value_has_one_encoding";
pub const PEER_WRITES: &str = "you_read_what_another_implementation_writes";
pub const TRUNCATED_INPUT: &str = "truncated_input_is_refused";
pub const ANY_PIECES: &str = "bytes_may_arrive_one_by_one";
pub const BAD_CHECKSUM: &str = "a_bad_checksum_is_an_error";
pub const STAYS_BROKEN: &str = "nothing_comes_out_after_a_broken_frame";
pub const BAD_PAYLOAD: &str = "a_payload_that_is_no_reading_costs_only_itself";
pub const LENGTH_LIMIT: &str = "a_length_beyond_the_limit_is_refused_at_once";
pub const CUT_STREAM: &str = "a_cut_stream_is_not_a_clean_end";
pub const VARINTS: &str = "whole_numbers_are_written_as_varints";
pub const HARMLESS: &str = "hostile_bytes_cost_no_panic_and_no_memory";
pub const LOCATED: &str = "an_error_says_where_it_is";
pub const FRAME_LAYOUT: &str = "frames_have_length_payload_and_checksum";
pub const HOLDS_LITTLE: &str = "a_receiver_holds_little_more_than_one_frame";
pub const ANY_ORDER: &str = "fields_may_come_in_any_order";
pub const LAST_WINS: &str = "the_last_one_of_a_field_wins";
pub const MERGED: &str = "nested_readings_are_merged";
pub const PACKED_OR_NOT: &str = "numbers_of_a_list_may_be_packed_or_not";
pub const UNKNOWN_FIELDS: &str = "unknown_fields_are_skipped";
pub const PADDED_VARINTS: &str = "varints_may_be_longer_than_they_have_to_be";
pub const LONG_VARINTS: &str = "varints_that_are_too_long_are_refused";
pub const INVALID_TAGS: &str = "field_numbers_that_do_not_exist_are_refused";
pub const UNSUPPORTED_TYPES: &str = "groups_and_unknown_wire_types_are_refused";
pub const WRONG_TYPES: &str = "a_field_of_another_type_is_refused";
pub const TOO_DEEP: &str = "nesting_that_is_too_deep_is_refused";
pub const NOT_UTF8: &str = "text_that_is_not_utf8_is_refused";

pub const BAD_BYTES: &str = "Bytes that are not a valid reading are refused";
pub const RIGHT_ERROR: &str = "An error says what is wrong";
pub const COMPLETE_FRAME: &str = "A reading is returned as soon as its frame is complete";
pub const INCOMPLETE_FRAME: &str = "A receiver returns nothing until a frame is complete";
pub const PAYLOAD_ERROR: &str = "An invalid payload is reported with its decoding error";
pub const FINAL_ERROR: &str = "A final error is returned again by every later call";
pub const CLEAN_END: &str = "A stream that ends between two frames ends without an error";
const INVALID_LENGTH: &str = "A length that is not a valid varint is refused at once";

/// The title for accepting bytes that have this fault.
pub fn of_accepted(fault: DecodeFault) -> &'static str {
    match fault {
        DecodeFault::Truncated => TRUNCATED_INPUT,
        DecodeFault::VarintTooLong => LONG_VARINTS,
        DecodeFault::InvalidTag => INVALID_TAGS,
        DecodeFault::UnsupportedWireType => UNSUPPORTED_TYPES,
        DecodeFault::WrongWireType => WRONG_TYPES,
        DecodeFault::TooDeep => TOO_DEEP,
        DecodeFault::InvalidUtf8 => NOT_UTF8,
    }
}

/// The title for overlooking the bad length with which this frame begins.
pub fn of_bad_length(mut frame: &[u8]) -> &'static str {
    if take_varint(&mut frame, &mut Liberties::new()).is_some() { LENGTH_LIMIT } else { INVALID_LENGTH }
}

/// The title for misreading these valid bytes. If they take exactly one liberty, it is the promise about that.
pub fn of_misread(bytes: &[u8]) -> &'static str {
    let mut liberties = Liberties::new();
    let is_understood = scan(bytes, &mut liberties).is_some();
    // The other liberties can hardly be taken without changing the order.
    if liberties.len() > 1 {
        liberties.remove(ANY_ORDER);
    }
    liberties.first().copied().filter(|_| is_understood && liberties.len() == 1).unwrap_or(PEER_WRITES)
}

/// The ways in which an encoding differs from the contract's, each by the name of the promise that allows it.
type Liberties = BTreeSet<&'static str>;

/// Collects the liberties that the encoding of a reading takes. Returns `None` if it is invalid.
fn scan(mut bytes: &[u8], liberties: &mut Liberties) -> Option<()> {
    let mut numbers = BTreeSet::new();
    while !bytes.is_empty() {
        let tag = take_varint(&mut bytes, liberties)?;
        let number = tag >> 3;
        let wire_type = (tag & 7) as u8;
        let length = match wire_type {
            wire::VARINT => take_varint(&mut bytes, liberties).map(|_| 0)?,
            wire::I64 => 8,
            wire::LEN => usize::try_from(take_varint(&mut bytes, liberties)?).ok()?,
            wire::I32 => 4,
            _ => return None,
        };
        let mut value = bytes.split_off(..length)?;
        if numbers.last().is_some_and(|highest| number < *highest) {
            liberties.insert(ANY_ORDER);
        }
        let is_repeated = !numbers.insert(number);
        liberties.extend(match number {
            GUSTS => (is_repeated || wire_type == wire::VARINT).then_some(PACKED_OR_NOT),
            TAGS => None,
            CORRECTS => is_repeated.then_some(MERGED),
            // All other fields of the schema have a single value.
            ..=BATTERY_PERCENT => is_repeated.then_some(LAST_WINS),
            _ => Some(UNKNOWN_FIELDS),
        });
        if number == CORRECTS {
            scan(value, liberties)?;
        }
        while number == GUSTS && !value.is_empty() {
            take_varint(&mut value, liberties)?;
        }
    }
    Some(())
}

/// Takes a valid varint from the front of the bytes, and notes whether it is padded.
fn take_varint(bytes: &mut &[u8], liberties: &mut Liberties) -> Option<u64> {
    let last = bytes.iter().take(10).position(|byte| byte & 0x80 == 0)?;
    let varint = bytes.split_off(..=last)?;
    if last > 0 && varint[last] == 0 {
        liberties.insert(PADDED_VARINTS);
    }
    varint.iter().rev().try_fold(0_u64, |value, byte| Some(value.checked_mul(0x80)? | u64::from(byte & 0x7f)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn bytes_that_take_one_liberty_get_the_title_of_its_promise() {
        assert_eq!(of_misread(&[0x10, 2, 0x08, 1]), ANY_ORDER);
        assert_eq!(of_misread(&[0x08, 1, 0x10, 2, 0x08, 3]), LAST_WINS);
        assert_eq!(of_misread(&[0x82, 1, 0, 0x82, 1, 2, 0x08, 1]), MERGED);
        assert_eq!(of_misread(&[0x58, 1]), PACKED_OR_NOT);
        assert_eq!(of_misread(&[0x70, 1, 0x08, 1]), UNKNOWN_FIELDS);
        assert_eq!(of_misread(&[0x82, 1, 4, 0x5a, 2, 0x81, 0]), PADDED_VARINTS);
    }

    #[test]
    fn bytes_that_take_no_liberty_or_several_get_the_general_title() {
        assert_eq!(of_misread(&[0x08, 1, 0x10, 2]), PEER_WRITES);
        assert_eq!(of_misread(&[0x70, 1, 0x08, 0x81, 0]), PEER_WRITES);
    }

    #[test]
    fn a_length_is_too_large_or_no_varint() {
        assert_eq!(of_bad_length(&[0x81, 0x20]), LENGTH_LIMIT);
        assert_eq!(of_bad_length(&[0x80; 11]), INVALID_LENGTH);
        assert_eq!(of_bad_length(&[0x80, 0x80, 0x80, 0x80, 0x80, 0x80, 0x80, 0x80, 0x80, 2]), INVALID_LENGTH);
    }
}
