//! Generators of valid Protocol Buffers bytes that are unusual in several ways at once: field order, repeated fields,
//! padded varints, unknown fields and nesting. The field `corrects` of a reading holds a nested one.
//!
//! The term *reading* is defined in `wire_format/mod.rs`.

use proptest::arbitrary::any;
use proptest::collection::vec;
use proptest::prelude::Just;
use proptest::prop_oneof;
use proptest::sample::select;
use proptest::strategy::{BoxedStrategy, Strategy};

use super::readings::{bits, odd_text};
use crate::wire_format::contract::MAX_DEPTH;
use crate::wire_format::world::craft::{padded, value, wire};
use crate::wire_format::world::schema::{
    CORRECTS, GUSTS, HUMIDITY, KEY, MAX_FIELD_NUMBER, PLACE, SIGNATURE, STATION, TAGS, TEMPERATURE, VARINT_FIELDS,
};

/// Field numbers that the schema does not know. Some become known numbers if they are truncated to fewer bits.
/// Schemas must not use the numbers from 19,000 to 19,999, but readers don't care.
pub const UNKNOWN: [u64; 11] =
    [14, 15, 17, 33, 65, 19_000, 19_999, MAX_FIELD_NUMBER, (1 << 8) + 1, (1 << 16) + 1, (1 << 28) + 1];

/// The size in bytes to which a varint is padded. Usually it is 1, which means no padding.
pub fn padding() -> BoxedStrategy<usize> {
    prop_oneof![4 => Just(1), 2 => 2usize..10, 1 => Just(10)].boxed()
}

/// A field whose tag, and whose length if it has one, take at least these numbers of bytes.
fn padded_field(number: u64, wire_type: u8, content: &[u8], [tag, length]: [usize; 2]) -> Vec<u8> {
    let length = if wire_type == wire::LEN { padded(content.len() as u64, length) } else { Vec::new() };
    [&padded(number << 3 | u64::from(wire_type), tag), &length, content].concat()
}

/// Any valid field except `corrects`.
pub fn field() -> BoxedStrategy<Vec<u8>> {
    let number_from = |known: &'static [u64]| prop_oneof![3 => select(known), 1 => select(&UNKNOWN[..])];
    let varint = || (bits(), padding()).prop_map(|(bits, len)| padded(bits, len));
    let content = prop_oneof![
        4 => (number_from(&VARINT_FIELDS), Just(wire::VARINT), varint()),
        1 => (number_from(&[STATION, HUMIDITY]), Just(wire::I32), bits().prop_map(|bits| value(wire::I32, bits))),
        1 => (number_from(&[KEY, TEMPERATURE]), Just(wire::I64), bits().prop_map(|bits| value(wire::I64, bits))),
        3 => (number_from(&[PLACE, SIGNATURE, TAGS]), Just(wire::LEN), odd_text().prop_map(String::into_bytes)),
        1 => (number_from(&[SIGNATURE]), Just(wire::LEN), vec(any::<u8>(), 0..4)),
        2 => (number_from(&[GUSTS]), Just(wire::LEN), vec(varint(), 0..4).prop_map(|gusts| gusts.concat())),
    ];
    let build = |((number, wire_type, content), padded_bytes): ((u64, u8, Vec<u8>), _)| {
        padded_field(number, wire_type, &content, padded_bytes)
    };
    (content, [padding(), padding()]).prop_map(build).boxed()
}

/// The encoded fields on either side of a position in a message.
#[derive(Clone, Debug)]
pub struct Siblings {
    pub before: Vec<u8>,
    pub after: Vec<u8>,
}

/// Valid surroundings for some fields.
#[derive(Clone, Debug)]
pub struct Surroundings {
    /// How deeply the fields are nested.
    pub levels: usize,
    /// The other fields before and after them, in the same reading.
    pub beside: Siblings,
    /// The fields before and after `corrects`, in the outermost reading and in the one that holds the innermost.
    pub outside: Siblings,
    /// The padding of the tag and the length of each `corrects`.
    pub padded_bytes: [usize; 2],
}

impl Surroundings {
    /// A whole input with these fields in it, and their offset.
    pub fn around(&self, fields: &[u8]) -> (Vec<u8>, usize) {
        let mut bytes = [&self.beside.before, fields, &self.beside.after].concat();
        let mut offset = self.beside.before.len();
        for level in 1..=self.levels {
            let field = padded_field(CORRECTS, wire::LEN, &bytes, self.padded_bytes);
            offset += field.len() - bytes.len();
            bytes = field;
            if level == 1 || level == self.levels {
                offset += self.outside.before.len();
                bytes = [&self.outside.before[..], &bytes, &self.outside.after].concat();
            }
        }
        (bytes, offset)
    }
}

/// Surroundings that are nested at most `max_levels` levels deep.
pub fn surroundings(max_levels: usize) -> BoxedStrategy<Surroundings> {
    let fields = vec(field(), 0..4).prop_map(|fields| fields.concat()).boxed();
    let both = || [fields.clone(), fields.clone()].prop_map(|[before, after]| Siblings { before, after });
    let levels = prop_oneof![4 => 0..=max_levels.min(2), 1 => 0..=max_levels, 1 => Just(max_levels)];
    (levels, both(), both(), [padding(), padding()])
        .prop_map(|(levels, beside, outside, padded_bytes)| Surroundings { levels, beside, outside, padded_bytes })
        .boxed()
}

/// Any valid input. Several encodings follow each other, so that readings are merged at every depth.
pub fn valid() -> BoxedStrategy<Vec<u8>> {
    const INNER_LEVELS: usize = 2;
    let parts = vec(surroundings(INNER_LEVELS).prop_map(|inner| inner.around(&[]).0), 0..4);
    (surroundings(MAX_DEPTH - INNER_LEVELS), parts).prop_map(|(outer, parts)| outer.around(&parts.concat()).0).boxed()
}
