//! Valid bytes that use all freedoms of the contract at once: order, repetition, padding, unknown fields and nesting.

use proptest::arbitrary::any;
use proptest::collection::vec;
use proptest::prelude::Just;
use proptest::prop_oneof;
use proptest::sample::select;
use proptest::strategy::{BoxedStrategy, Strategy};

use super::readings::{bits, odd_text};
use crate::wire_format::contract::MAX_DEPTH;
use crate::wire_format::world::craft::{padded, value, wire};

/// Field numbers that the schema does not know. Some become known numbers if they are truncated to fewer bits.
/// Schemas must not use the numbers from 19,000 to 19,999, but readers don't care.
pub const UNKNOWN: [u64; 11] =
    [14, 15, 17, 33, 65, 19_000, 19_999, (1 << 29) - 1, (1 << 8) + 1, (1 << 16) + 1, (1 << 28) + 1];

/// The least number of bytes that a varint takes.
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
    let of = |known: &'static [u64]| prop_oneof![3 => select(known), 1 => select(&UNKNOWN[..])];
    let varint = || (bits(), padding()).prop_map(|(bits, len)| padded(bits, len));
    let content = prop_oneof![
        4 => (of(&[1, 2, 3, 4, 11, 13]), Just(wire::VARINT), varint()),
        1 => (of(&[5, 7]), Just(wire::I32), bits().prop_map(|bits| value(wire::I32, bits))),
        1 => (of(&[6, 8]), Just(wire::I64), bits().prop_map(|bits| value(wire::I64, bits))),
        3 => (of(&[9, 10, 12]), Just(wire::LEN), odd_text().prop_map(String::into_bytes)),
        1 => (of(&[10]), Just(wire::LEN), vec(any::<u8>(), 0..4)),
        2 => (of(&[11]), Just(wire::LEN), vec(varint(), 0..4).prop_map(|gusts| gusts.concat())),
    ];
    let build = |((number, wire_type, content), least): ((u64, u8, Vec<u8>), _)| {
        padded_field(number, wire_type, &content, least)
    };
    (content, [padding(), padding()]).prop_map(build).boxed()
}

/// Valid surroundings for some fields.
#[derive(Clone, Debug)]
pub struct Setting {
    /// How deeply the fields are nested.
    pub levels: usize,
    /// The other fields before and after them, in the same reading.
    pub beside: [Vec<u8>; 2],
    /// The fields before and after `corrects`, in the outermost reading and in the one that holds the innermost.
    pub outside: [Vec<u8>; 2],
    /// The padding of the tag and the length of each `corrects`.
    pub least: [usize; 2],
}

impl Setting {
    /// A whole input with these fields in it, and their offset.
    pub fn around(&self, fields: &[u8]) -> (Vec<u8>, usize) {
        let mut bytes = [&self.beside[0], fields, &self.beside[1]].concat();
        let mut offset = self.beside[0].len();
        for level in 1..=self.levels {
            let field = padded_field(16, wire::LEN, &bytes, self.least);
            offset += field.len() - bytes.len();
            bytes = field;
            if level == 1 || level == self.levels {
                offset += self.outside[0].len();
                bytes = [&self.outside[0][..], &bytes, &self.outside[1]].concat();
            }
        }
        (bytes, offset)
    }
}

/// Surroundings that are nested at most `most` levels deep.
pub fn setting(most: usize) -> BoxedStrategy<Setting> {
    let fields = vec(field(), 0..4).prop_map(|fields| fields.concat()).boxed();
    let both = || [fields.clone(), fields.clone()];
    let levels = prop_oneof![4 => 0..=most.min(2), 1 => 0..=most, 1 => Just(most)];
    (levels, both(), both(), [padding(), padding()])
        .prop_map(|(levels, beside, outside, least)| Setting { levels, beside, outside, least })
        .boxed()
}

/// Any valid input. Several settings follow each other, so that readings are merged at every depth.
pub fn valid() -> BoxedStrategy<Vec<u8>> {
    let parts = vec(setting(2).prop_map(|inner| inner.around(&[]).0), 0..4);
    (setting(MAX_DEPTH - 2), parts).prop_map(|(outer, parts)| outer.around(&parts.concat()).0).boxed()
}
