//! Valid Protocol Buffers bytes for the learner's decoder, mostly in forms that the learner's own encoder never writes.
//!
//! The message is a [`Reading`]. Its field `corrects` holds a nested reading, and `gusts` is a list of numbers. prost
//! (`peer`) provides the expected result. Each input has a description, and may have an offset that a report
//! highlights.

use proptest::arbitrary::any;
use proptest::collection::vec;
use proptest::prelude::Just;
use proptest::prop_oneof;
use proptest::sample::select;
use proptest::strategy::{BoxedStrategy, Strategy};

use super::mixed::UNKNOWN;
use super::readings::ordinary;
use crate::wire_format::contract::{MAX_DEPTH, Reading};
use crate::wire_format::world::craft::{field, nested, padded, tag, value, varint, wire, with_field_inserted};
use crate::wire_format::world::peer;
use crate::wire_format::world::schema::{
    ALTITUDE, BATTERY_PERCENT, CORRECTS, GUSTS, HUMIDITY, INDOORS, KEY, LENGTH_FIELDS, PLACE, SEQUENCE, SEQUENCE_TAG,
    SIGNATURE, STATION, TAKEN_AT, TEMPERATURE, UNASSIGNED, VARINT_FIELDS,
};
use crate::wire_format::world::values::{Input, Value, valid_input};

/// The bytes that prost writes for the readings of a scenario.
pub fn of_prost<S: Strategy<Value = Value> + 'static>(draw: impl Fn(u64) -> S) -> impl Fn(u64) -> BoxedStrategy<Input> {
    move |index| {
        draw(index).prop_map(|Value(reading)| valid_input("that prost wrote", peer::encode(&reading), None)).boxed()
    }
}

/// The fields of a reading in random order. Elements of a list keep their order. Finds a decoder that expects ascending
/// field numbers.
pub fn any_order(_: u64) -> BoxedStrategy<Input> {
    let shuffled = |(reading, ranks): (Reading, Vec<u8>)| {
        let mut fields = peer::fields(&peer::encode(&reading));
        fields.sort_by_key(|(number, _)| ranks[*number as usize]);
        let order: Vec<String> = fields.iter().map(|(number, _)| number.to_string()).collect();
        let bytes: Vec<u8> = fields.into_iter().flat_map(|(_, field)| field).collect();
        valid_input(format!("with the fields in the order {}", order.join(", ")), bytes, None)
    };
    (ordinary(1), vec(any::<u8>(), CORRECTS as usize + 1)).prop_map(shuffled).boxed()
}

/// Fields in two versions, each with its number. The second version is zero or empty.
fn zero_last() -> Vec<(u64, [Vec<u8>; 2])> {
    let versions =
        |(number, wire_type)| (number, [7, 0].map(|content| field(number, wire_type, &value(wire_type, content))));
    let varints = [SEQUENCE, ALTITUDE, TAKEN_AT, INDOORS, BATTERY_PERCENT].map(|number| (number, wire::VARINT));
    let fixed = [(STATION, wire::I32), (KEY, wire::I64), (HUMIDITY, wire::I32), (TEMPERATURE, wire::I64)];
    let texts =
        [PLACE, SIGNATURE].map(|number| (number, [&b"old"[..], b""].map(|content| field(number, wire::LEN, content))));
    varints.into_iter().chain(fixed).map(versions).chain(texts).collect()
}

/// Each single-valued field twice, the second time zero or empty. Finds a decoder that does not let a default value
/// overwrite an earlier one.
pub fn zero_wins() -> Vec<Input> {
    let piece = |(number, parts): (u64, [Vec<u8>; 2])| {
        let what = format!("in which field {number} comes twice, the second time zero or empty");
        valid_input(what, parts.concat(), Some(parts[0].len()))
    };
    zero_last().into_iter().map(piece).collect()
}

/// Single-valued fields that come twice. Finds a decoder that keeps the first value, or joins the two.
pub fn twice(_: u64) -> BoxedStrategy<Input> {
    let flat = || ordinary(0).prop_map(|reading| Reading { gusts: vec![], tags: vec![], ..reading });
    let joined = |(first, second): (Reading, Reading)| {
        let mut fields = peer::fields(&[peer::encode(&first), peer::encode(&second)].concat());
        fields.sort_by_key(|(number, _)| *number);
        let bytes = fields.into_iter().flat_map(|(_, field)| field).collect();
        valid_input("in which some fields come twice", bytes, None)
    };
    (flat(), flat()).prop_map(joined).boxed()
}

/// A `corrects` that comes so often that it would be too deep if the copies were nested. Finds a depth counter that is
/// never decremented.
pub fn merged_often() -> Vec<Input> {
    let often = |depth: usize, times: usize| {
        let what = format!("in which {depth} nested readings come {times} times, one after the other");
        valid_input(what, [nested(depth), field(CORRECTS, wire::LEN, &[SEQUENCE_TAG, 1])].concat().repeat(times), None)
    };
    vec![often(1, MAX_DEPTH + 1), often(MAX_DEPTH, 2)]
}

/// Two `corrects` fields with these contents.
fn corrects_twice(what: impl Into<String>, parts: [Vec<u8>; 2]) -> Input {
    let [first, second] = parts.map(|part| field(CORRECTS, wire::LEN, &part));
    let mark = first.len();
    valid_input(what, [first, second].concat(), Some(mark))
}

/// A `corrects` that comes twice, each time with another field. Finds a decoder that replaces a nested message instead
/// of merging it.
pub fn two_fields_merged(_: u64) -> Just<Input> {
    let parts = [SEQUENCE, INDOORS].map(|number| field(number, wire::VARINT, &[1]));
    Just(corrects_twice("in which `corrects` (field 16) comes in two parts", parts))
}

/// A `corrects` that comes twice, the second time with a field that is zero or empty. Finds a merge that can't tell an
/// explicit zero from a missing field.
pub fn zero_wins_inside() -> Vec<Input> {
    let what = |number| {
        format!("in which `corrects` (field 16) comes twice, the second time with field {number} zero or empty")
    };
    zero_last().into_iter().map(|(number, parts)| corrects_twice(what(number), parts)).collect()
}

/// A `corrects` in two parts, and so is the `corrects` inside it; no single-valued field is in both parts. Or two
/// complete `corrects` fields. Finds a merge that is not recursive.
pub fn merged(_: u64) -> BoxedStrategy<Input> {
    let split = |(reading, second): (Reading, Vec<bool>)| {
        let parts = in_two(&reading, &mut second.into_iter().cycle());
        corrects_twice("in which `corrects` (field 16) comes in two parts", parts)
    };
    let whole = |(first, second)| {
        let parts = [first, second].map(|reading| peer::encode(&reading));
        corrects_twice("in which `corrects` (field 16) comes twice", parts)
    };
    let split = (ordinary(2), vec(any::<bool>(), 1..20)).prop_map(split);
    prop_oneof![split, (ordinary(1), ordinary(1)).prop_map(whole)].boxed()
}

/// Splits the fields of a reading, and of the readings inside it, into two parts.
fn in_two(reading: &Reading, second: &mut impl Iterator<Item = bool>) -> [Vec<u8>; 2] {
    let mut parts = [Vec::new(), Vec::new()];
    for (_, bytes) in peer::fields(&peer::encode(&Reading { corrects: None, ..reading.clone() })) {
        parts[usize::from(second.next() == Some(true))].extend(bytes);
    }
    if let Some(inner) = &reading.corrects {
        let inner = in_two(inner, second);
        parts.iter_mut().zip(inner).for_each(|(part, inner)| part.extend(field(CORRECTS, wire::LEN, &inner)));
    }
    parts
}

/// `gusts` in these parts, each of them packed or not.
fn gusts_in(parts: Vec<(bool, Vec<i32>)>) -> Input {
    let mut bytes = Vec::new();
    for (packed, gusts) in &parts {
        let zigzag = |gust: i32| (gust as u32) << 1 ^ (gust >> 31) as u32;
        let numbers = gusts.iter().map(|gust| varint(zigzag(*gust).into()));
        if *packed {
            bytes.extend(field(GUSTS, wire::LEN, &numbers.collect::<Vec<_>>().concat()));
        } else {
            bytes.extend(numbers.flat_map(|number| field(GUSTS, wire::VARINT, &number)));
        }
    }
    valid_input("with `gusts` (field 11) in several parts, packed (tag 5a) or not (tag 58)", bytes, None)
}

/// One or two gusts that are not in one packed field. Finds a decoder that accepts only the packed form, or replaces
/// the list.
pub fn few_gusts() -> Vec<Input> {
    const PACKED: bool = true;
    const UNPACKED: bool = false;
    vec![
        gusts_in(vec![(UNPACKED, vec![1, -1])]),
        gusts_in(vec![(PACKED, vec![1]), (PACKED, vec![])]),
        gusts_in(vec![(PACKED, vec![1]), (PACKED, vec![2])]),
    ]
}

/// `gusts` packed, not packed, and mixed. Finds a decoder that loses or reorders elements.
pub fn packed_or_not(_: u64) -> BoxedStrategy<Input> {
    vec((any::<bool>(), vec(-3_000..3_000, 0..4)), 1..4).prop_map(gusts_in).boxed()
}

/// A reading inside `levels` others, with one more field that the schema does not know.
fn with_unknown((reading, levels, (number, wire_type, drawn)): (Reading, usize, (u64, u8, u64))) -> Input {
    let unknown_field = field(number, wire_type, &value(wire_type, drawn));
    let (bytes, offset) = with_field_inserted(&reading, number, &unknown_field, levels);
    valid_input(format!("with an unknown field, number {number}, wire type {wire_type}"), bytes, Some(offset))
}

/// Each field number that the schema does not know, alone. Finds a decoder that refuses it, or truncates it to a known
/// number.
pub fn unknown_alone() -> Vec<Input> {
    UNKNOWN.map(|number| with_unknown((Reading::default(), 0, (number, wire::VARINT, 1)))).into()
}

/// An unknown field among others. Finds a decoder that skips the wrong number of bytes.
pub fn unknown(_: u64) -> BoxedStrategy<Input> {
    // The schema ends at 16. Numbers below 2^11 have a tag of two bytes, and those below 2^29 are valid.
    let number = prop_oneof![select(&UNKNOWN[..]), 17u64..1 << 11, 17u64..1 << 29];
    let unknown_field = (number, select(&wire::SKIPPED[..]), any::<u64>());
    (ordinary(1), 0usize..2, unknown_field).prop_map(with_unknown).boxed()
}

/// One varint field, whose tag and value are padded to these sizes.
struct VarintField {
    number: u64,
    value: u64,
    tag_bytes: usize,
    value_bytes: usize,
}

impl VarintField {
    fn unpadded(number: u64, value: u64) -> Self {
        VarintField { number, value, tag_bytes: 1, value_bytes: 1 }
    }

    fn input(self, what: &str) -> Input {
        let tag = padded(self.number << 3, self.tag_bytes);
        let mark = if self.tag_bytes > 1 { 0 } else { tag.len() };
        valid_input(what, [tag, padded(self.value, self.value_bytes)].concat(), Some(mark))
    }
}

/// One varint that is longer than it has to be, or has more bits than its field. Finds a decoder that refuses it, or
/// truncates it wrongly.
pub fn one_long_varint() -> Vec<Input> {
    let long_length = |number, len, content: &[u8]| {
        let tag = tag(number, wire::LEN);
        let bytes = [&tag[..], &padded(content.len() as u64, len), content].concat();
        valid_input(format!("in which the length of field {number} takes {len} bytes"), bytes, Some(tag.len()))
    };
    let five = VarintField::unpadded(SEQUENCE, 5);
    vec![
        VarintField { value_bytes: 2, ..five }.input("in which the value 5 takes two bytes"),
        VarintField { value_bytes: 10, ..five }.input("in which the value 5 takes ten bytes"),
        VarintField { tag_bytes: 5, ..five }.input("in which the tag takes five bytes"),
        long_length(PLACE, 5, b"hi"),
        long_length(GUSTS, 5, &[2]),
        // A writer that leaves room for a length before it knows the length writes this.
        long_length(CORRECTS, 10, &[SEQUENCE_TAG, 1]),
        VarintField::unpadded(INDOORS, 1 << 32).input("in which a bool is 2^32"),
        VarintField::unpadded(BATTERY_PERCENT, (1 << 32) + 5).input("in which a uint32 is 2^32 + 5"),
        VarintField::unpadded(ALTITUDE, (1 << 40) + 3).input("in which a sint32 has a bit beyond the 32nd"),
        VarintField::unpadded(TAKEN_AT, u64::MAX).input("in which an int64 is -1"),
        VarintField::unpadded(GUSTS, (1 << 32) + 2)
            .input("in which a gust that is not packed has a bit beyond the 32nd"),
        valid_input(
            "in which a packed gust has a bit beyond the 32nd",
            field(GUSTS, wire::LEN, &varint((1 << 32) + 2)),
            Some(2),
        ),
    ]
}

/// Each field that has a length, and an unknown one, inside a `corrects` and with a padded tag and length. Finds a
/// decoder that computes positions from the shortest encoding.
pub fn padded_inside() -> Vec<Input> {
    let input = |number: u64| {
        let inner = [padded(number << 3 | u64::from(wire::LEN), 3), padded(2, 3), vec![SEQUENCE_TAG, 1]].concat();
        let what =
            format!("in which the tag and the length of field {number} take three bytes each, inside `corrects`");
        valid_input(what, field(CORRECTS, wire::LEN, &inner), Some(3))
    };
    LENGTH_FIELDS.map(input).into()
}

/// Each kind of field, known or not, with ten bytes for every varint in it: the tag, the length, the value, and each
/// element of a packed list. Finds a decoder that allows fewer bytes in one of these places.
pub fn padded_everywhere() -> Vec<Input> {
    let longest = |value| padded(value, 10);
    let varints = VARINT_FIELDS.into_iter().chain([UNASSIGNED]).map(|number| (number, wire::VARINT, longest(1)));
    let fixed = [(STATION, wire::I32), (KEY, wire::I64), (HUMIDITY, wire::I32), (TEMPERATURE, wire::I64)]
        .map(|(number, wire_type)| (number, wire_type, value(wire_type, 1)));
    let delimited = LENGTH_FIELDS.map(|number| {
        let content = if number == GUSTS { [longest(2), longest(u64::MAX)].concat() } else { vec![SEQUENCE_TAG, 1] };
        (number, wire::LEN, [longest(content.len() as u64), content].concat())
    });
    let input = |(number, wire_type, rest): (u64, u8, Vec<u8>)| {
        let bytes = [longest(number << 3 | u64::from(wire_type)), rest].concat();
        valid_input(format!("in which every varint of field {number} takes ten bytes"), bytes, None)
    };
    varints.chain(fixed).chain(delimited).map(input).collect()
}

/// Varints that are longer than they have to be, and values with more bits than their field. This is the random
/// counterpart of [`one_long_varint`].
pub fn long_varints(_: u64) -> BoxedStrategy<Input> {
    let drawn = (select(&VARINT_FIELDS[..]), 1usize..=10, any::<u64>(), 0u32..64, 1usize..=10);
    let build = |(number, tag_bytes, value, shift, value_bytes)| {
        VarintField { number, value: value >> shift, tag_bytes, value_bytes }
            .input("with varints of unusual length, or more bits than the field has")
    };
    drawn.prop_map(build).boxed()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::wire_format::world::values::Expected;
    use explore::property::value;
    use sim::Seed;

    #[test]
    fn fields_do_come_out_of_order() {
        let bytes = |index| value(&any_order(index), Seed::new(index)).bytes;
        let ascends = |bytes: &[u8]| peer::fields(bytes).is_sorted_by_key(|(number, _)| *number);
        assert!((0..40).filter(|index| !ascends(&bytes(*index))).count() > 20);
    }

    #[test]
    fn a_nested_reading_in_two_parts_is_the_whole() {
        let drawn = (13..40).map(|index| value(&merged(index), Seed::new(index)));
        for input in merged_often().into_iter().chain(zero_wins_inside()).chain(drawn) {
            let Expected::Reading(reading) = &input.expected else { panic!("{input}") };
            assert!(peer::encode(reading).len() < input.bytes.len(), "one tag and length instead of two: {input}");
        }
    }
}
