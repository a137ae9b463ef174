//! Bytes for testing a reader.

use explore::property::chosen_first;
use proptest::arbitrary::any;
use proptest::collection::vec;
use proptest::prelude::Just;
use proptest::prop_oneof;
use proptest::sample::select;
use proptest::strategy::{BoxedStrategy, Strategy};

use super::contract::{MAX_DEPTH, Reading};
use super::craft::{field, nested, padded, planted, tag, value, varint, wire};
use super::show::{Expected, Input, Value};
use super::values::{MOST_BYTES, any_value, ordinary};
use super::{mixed, peer};

/// Bytes that have to be read as prost reads them.
fn good(what: impl Into<String>, bytes: Vec<u8>, mark: Option<usize>) -> Input {
    let reading = peer::decode(&bytes).expect("prost reads what a reader has to read");
    Input { what: what.into(), bytes, mark, expected: Expected::Reading(Box::new(reading)) }
}

/// A reading with an ordinary value in every field.
pub fn sample() -> Input {
    let varints = [1, 2, 3, 4, 11, 13].map(|number| field(number, wire::VARINT, &[1]));
    let fixed = [(5, wire::I32), (6, wire::I64), (7, wire::I32), (8, wire::I64)];
    let fixed = fixed.map(|(number, wire_type)| field(number, wire_type, &value(wire_type, 0x3f80_0001)));
    let texts = [9, 10, 12, 16].map(|number| field(number, wire::LEN, b"\x08\x01"));
    let reading = peer::decode(&[&varints[..], &fixed, &texts].concat().concat()).expect("the fields are valid");
    good("that prost wrote", peer::encode(&reading), None)
}

/// Bytes that prost wrote.
pub fn of_prost(index: u64) -> BoxedStrategy<Input> {
    let written = |Value(reading)| good("that prost wrote", peer::encode(&reading), None);
    chosen_first(index, vec![sample()], || any_value(index).prop_map(written).boxed())
}

/// The fields of a reading in random order. Elements of a list keep their order.
pub fn any_order(_: u64) -> BoxedStrategy<Input> {
    let shuffled = |(reading, ranks): (Reading, Vec<u8>)| {
        let mut fields = peer::fields(&peer::encode(&reading));
        fields.sort_by_key(|(number, _)| ranks[*number as usize]);
        let order: Vec<String> = fields.iter().map(|(number, _)| number.to_string()).collect();
        let bytes: Vec<u8> = fields.into_iter().flat_map(|(_, field)| field).collect();
        good(format!("with the fields in the order {}", order.join(", ")), bytes, None)
    };
    (ordinary(1), vec(any::<u8>(), 17)).prop_map(shuffled).boxed()
}

/// Fields in two versions, each with its number. The second version is zero or empty.
fn zero_last() -> Vec<(u64, [Vec<u8>; 2])> {
    let number = |(number, wire_type, first): (u64, u8, u64)| {
        (number, [first, 0].map(|content| field(number, wire_type, &value(wire_type, content))))
    };
    let varints = [1, 2, 3, 4, 13].map(|field| (field, wire::VARINT, 7));
    let fixed = [(5, wire::I32, 7), (6, wire::I64, 7), (7, wire::I32, 7), (8, wire::I64, 7)];
    let texts = [9, 10].map(|number| (number, [&b"old"[..], b""].map(|content| field(number, wire::LEN, content))));
    varints.into_iter().chain(fixed).map(number).chain(texts).collect()
}

/// Single-valued fields that come twice.
pub fn twice(index: u64) -> BoxedStrategy<Input> {
    let piece = |(number, parts): (u64, [Vec<u8>; 2])| {
        let what = format!("in which field {number} comes twice, the second time zero or empty");
        good(what, parts.concat(), Some(parts[0].len()))
    };
    let pieces = zero_last().into_iter().map(piece).collect();
    let flat = || ordinary(0).prop_map(|reading| Reading { gusts: vec![], tags: vec![], ..reading });
    let joined = |(first, second): (Reading, Reading)| {
        let mut fields = peer::fields(&[peer::encode(&first), peer::encode(&second)].concat());
        fields.sort_by_key(|(number, _)| *number);
        let bytes = fields.into_iter().flat_map(|(_, field)| field).collect();
        good("in which some fields come twice", bytes, None)
    };
    chosen_first(index, pieces, || (flat(), flat()).prop_map(joined).boxed())
}

/// A `corrects` in two parts, and so is the `corrects` inside it; no single-valued field is in both parts. Or two
/// complete `corrects` fields.
pub fn merged(index: u64) -> BoxedStrategy<Input> {
    // So often that it would be too deep if the copies were nested.
    let often = |depth: usize, times: usize| {
        let what = format!("in which {depth} nested readings come {times} times, one after the other");
        good(what, [nested(depth), field(16, wire::LEN, &[8, 1])].concat().repeat(times), None)
    };
    let split = |(reading, second): (Reading, Vec<bool>)| {
        let [first, second] = in_two(&reading, &mut second.into_iter().cycle()).map(|part| field(16, wire::LEN, &part));
        let mark = first.len();
        good("in which `corrects` (field 16) comes in two parts", [first, second].concat(), Some(mark))
    };
    let two = |what: String, parts: [Vec<u8>; 2]| {
        let [first, second] = parts.map(|part| field(16, wire::LEN, &part));
        let mark = first.len();
        good(what, [first, second].concat(), Some(mark))
    };
    let mut pieces = vec![often(1, MAX_DEPTH + 1), often(MAX_DEPTH, 2)];
    pieces.extend(zero_last().into_iter().map(|(number, parts)| {
        two(
            format!("in which `corrects` (field 16) comes twice, the second time with field {number} zero or empty"),
            parts,
        )
    }));
    let whole = move |(first, second)| {
        let parts = [first, second].map(|reading| peer::encode(&reading));
        two("in which `corrects` (field 16) comes twice".to_owned(), parts)
    };
    let drawn = move || {
        let split = (ordinary(2), vec(any::<bool>(), 1..20)).prop_map(split);
        prop_oneof![split, (ordinary(1), ordinary(1)).prop_map(whole)].boxed()
    };
    chosen_first(index, pieces, drawn)
}

/// Splits the fields of a reading, and of the readings inside it, into two parts.
fn in_two(reading: &Reading, second: &mut impl Iterator<Item = bool>) -> [Vec<u8>; 2] {
    let mut parts = [Vec::new(), Vec::new()];
    for (_, bytes) in peer::fields(&peer::encode(&Reading { corrects: None, ..reading.clone() })) {
        parts[usize::from(second.next() == Some(true))].extend(bytes);
    }
    if let Some(inner) = &reading.corrects {
        let inner = in_two(inner, second);
        parts.iter_mut().zip(inner).for_each(|(part, inner)| part.extend(field(16, wire::LEN, &inner)));
    }
    parts
}

/// `gusts` packed, not packed, and mixed.
pub fn packed_or_not(index: u64) -> BoxedStrategy<Input> {
    let build = |parts: Vec<(bool, Vec<i32>)>| {
        let mut bytes = Vec::new();
        for (packed, gusts) in &parts {
            let numbers = gusts.iter().map(|gust| varint(u64::from((*gust as u32) << 1 ^ (*gust >> 31) as u32)));
            if *packed {
                bytes.extend(field(11, wire::LEN, &numbers.collect::<Vec<_>>().concat()));
            } else {
                bytes.extend(numbers.flat_map(|number| field(11, wire::VARINT, &number)));
            }
        }
        good("with `gusts` (field 11) in several parts, packed (tag 5a) or not (tag 58)", bytes, None)
    };
    let pieces = vec![
        build(vec![(false, vec![1, -1])]),
        build(vec![(true, vec![1]), (true, vec![])]),
        build(vec![(true, vec![1]), (true, vec![2])]),
    ];
    chosen_first(index, pieces, || vec((any::<bool>(), vec(-3_000..3_000, 0..4)), 1..4).prop_map(build).boxed())
}

/// Field numbers that the schema does not know. Some become known numbers if they are truncated to fewer bits.
/// Schemas must not use the numbers from 19,000 to 19,999, but readers don't care.
pub const UNKNOWN: [u64; 11] =
    [14, 15, 17, 33, 65, 19_000, 19_999, (1 << 29) - 1, (1 << 8) + 1, (1 << 16) + 1, (1 << 28) + 1];

/// Fields that the schema does not know: first each alone, then random ones among other fields.
pub fn unknown(index: u64) -> BoxedStrategy<Input> {
    let build = |(reading, levels, (number, wire_type, drawn)): (Reading, usize, (u64, u8, u64))| {
        let odd = field(number, wire_type, &value(wire_type, drawn));
        let (bytes, offset) = planted(&reading, number, &odd, levels);
        good(format!("with an unknown field, number {number}, wire type {wire_type}"), bytes, Some(offset))
    };
    let alone = UNKNOWN.map(|number| build((Reading::default(), 0, (number, wire::VARINT, 1)))).to_vec();
    let number = prop_oneof![select(&UNKNOWN[..]), 17u64..1 << 11, 17u64..1 << 29];
    let odd = (number, select(&wire::SKIPPED[..]), any::<u64>());
    chosen_first(index, alone, || (ordinary(1), 0usize..2, odd).prop_map(build).boxed())
}

/// Varints that are longer than they have to be, and values with more bits than their field.
pub fn long_varints(index: u64) -> BoxedStrategy<Input> {
    let one = |number: u64, tag_len, value, len, what: &str| {
        let tag = padded(number << 3, tag_len);
        let mark = if tag_len > 1 { 0 } else { tag.len() };
        good(what, [tag, padded(value, len)].concat(), Some(mark))
    };
    let long_length = |number, len, content: &[u8]| {
        let tag = tag(number, wire::LEN);
        let bytes = [&tag[..], &padded(content.len() as u64, len), content].concat();
        good(format!("in which the length of field {number} takes {len} bytes"), bytes, Some(tag.len()))
    };
    let pieces = vec![
        one(1, 1, 5, 2, "in which the value 5 takes two bytes"),
        one(1, 1, 5, 10, "in which the value 5 takes ten bytes"),
        one(1, 5, 5, 1, "in which the tag takes five bytes"),
        long_length(9, 5, b"hi"),
        long_length(11, 5, &[2]),
        // A writer that leaves room for a length before it knows the length writes this.
        long_length(16, 10, &[8, 1]),
        one(4, 1, 1 << 32, 1, "in which a bool is 2^32"),
        one(13, 1, (1 << 32) + 5, 1, "in which a uint32 is 2^32 + 5"),
        one(2, 1, (1 << 40) + 3, 1, "in which a sint32 has a bit beyond the 32nd"),
        one(3, 1, u64::MAX, 1, "in which an int64 is -1"),
        one(11, 1, (1 << 32) + 2, 1, "in which a gust that is not packed has a bit beyond the 32nd"),
        good("in which a packed gust has a bit beyond the 32nd", field(11, wire::LEN, &varint((1 << 32) + 2)), Some(2)),
    ];
    let drawn = (select(&[1u64, 2, 3, 4, 11, 13][..]), 1usize..=10, any::<u64>(), 0u32..64, 1usize..=10);
    let build = move |(number, tag_len, value, shift, len)| {
        one(number, tag_len, value >> shift, len, "with varints of unusual length, or more bits than the field has")
    };
    chosen_first(index, pieces, || drawn.prop_map(build).boxed())
}

/// Any valid bytes, often with a few bytes overwritten, or random bytes. prost decides whether they are a reading.
pub fn random_bytes() -> BoxedStrategy<Input> {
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
        6 => mixed::valid().prop_map(|bytes| good("that are valid, but unusual in several ways", bytes, None)),
        2 => (mixed::valid(), vec((any::<usize>(), any::<u8>()), 1..3)).prop_map(damaged),
        1 => vec(any::<u8>(), 0..12).prop_map(move |bytes| input("drawn at random", bytes)),
    ]
    .boxed()
}

/// How many inputs [`costly`] knows.
pub const COSTLY: usize = 10;

/// Long, valid input in which every byte costs memory.
pub fn costly(which: usize) -> Input {
    // The last field shows that the reader has not stopped early.
    let full = |field: Vec<u8>| [field.repeat((MOST_BYTES - 2) / field.len()), vec![8, 7]].concat();
    let (what, bytes) = match which {
        // Just over a power of two, where a growing list wastes the most room.
        0 => ("of 2,049 empty tags", field(12, wire::LEN, b"").repeat(2_049)),
        1 => ("of 4,097 gusts in one field", field(11, wire::LEN, &[1; 4_097])),
        2 => ("of gusts, not packed", full(field(11, wire::VARINT, &[1]))),
        3 => ("of nested readings", nested(MAX_DEPTH)),
        4 => ("of nested readings, with a little of everything in each and a long text in the last", crowded()),
        5 => ("of unknown fields", full(field(15, wire::VARINT, &[1]))),
        6 => ("of one long unknown field", full(field(15, wire::LEN, &vec![0xff; MOST_BYTES - 6]))),
        7 => ("in which `corrects` comes again and again", full(field(16, wire::LEN, &[8, 1]))),
        8 => ("of gusts, each packed alone", full(field(11, wire::LEN, &[1]))),
        _ => ("in which field 1 comes again and again", full(vec![8, 1])),
    };
    good(what, bytes, None)
}

/// Nested readings around a long text. A decoder that reserves room for all remaining input in each reading does so a
/// hundred times.
fn crowded() -> Vec<u8> {
    let little =
        [field(9, wire::LEN, b"a"), field(10, wire::LEN, b"a"), field(11, wire::LEN, &[1]), field(12, wire::LEN, b"")];
    let innermost = [little.concat(), field(15, wire::LEN, b""), field(9, wire::LEN, &[b'a'; 10_000])].concat();
    (0..MAX_DEPTH).fold(innermost, |inner, _| [little.concat(), field(16, wire::LEN, &inner)].concat())
}

/// A scripted schedule.
pub fn only(input: Input) -> BoxedStrategy<Input> {
    Just(input).boxed()
}

#[cfg(test)]
mod tests {
    use super::*;
    use explore::property::value;
    use sim::Choice;

    #[test]
    fn fields_do_come_out_of_order() {
        let bytes = |index| value(&any_order(index), Choice::new(index)).bytes;
        let ascends = |bytes: &[u8]| peer::fields(bytes).is_sorted_by_key(|(number, _)| *number);
        assert!((0..40).filter(|index| !ascends(&bytes(*index))).count() > 20);
    }

    #[test]
    fn a_nested_reading_in_two_parts_is_the_whole() {
        for index in 0..40 {
            let input = value(&merged(index), Choice::new(index));
            let Expected::Reading(reading) = &input.expected else { panic!("{input}") };
            assert!(peer::encode(reading).len() < input.bytes.len(), "one tag and length instead of two: {input}");
        }
    }
}
