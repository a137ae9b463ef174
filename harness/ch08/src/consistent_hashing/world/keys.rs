//! Families of keys for testing a hash-based placement. Most are designed so that a weak hash function, or code that
//! normalises or shortens a key, maps many of them to one member.

use std::fmt;

use render::explain::thousands;
use serde::{Deserialize, Serialize};

use crate::consistent_hashing::contract::{MAX_KEY_BYTES, Member};

/// Keys that are numbered from `first` on, as keys often are.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct Keys {
    pub first: u32,
    pub count: u32,
    pub names: Names,
}

/// How keys are named.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub enum Names {
    /// `user:12`.
    Short,
    /// `user:12` in full-width characters of three bytes each, so that few byte positions are character boundaries.
    Wide,
    /// [`PATH`] is repeated this many times before and after the number. That is more bytes than a learner might think
    /// are enough to hash.
    Long { before: usize, behind: usize },
    /// Only digits: `base` plus the number times 2 to the power of `zeros`.
    Number { base: u64, zeros: u32 },
    /// [`FAMILY`] names for each pair of [`ALIKE`]: the low bits of the number, written with that pair for 0 and 1.
    Alike,
    /// `user:0012` and up to seven zero bytes. Eight names are equal if they are padded to whole words.
    Zeros,
    /// `user:12` twice, each time padded to 256 bytes. Equal blocks cancel each other in a hash that uses XOR.
    Twice,
    /// `7` and more and more copies of this character: before the `7` for even numbers, and after it for odd numbers.
    Padded(char),
    /// The low 9 bits of the number, each as the order of two blocks of 64 bytes. All names have the same blocks,
    /// and the same fields between any one of the [`SEPARATORS`].
    Swapped,
    /// Text of the greatest length with one byte changed, at seven times the number. Every part of a key must count.
    Marked,
    /// The number in 32 hexadecimal digits. It looks like a hash, but it is not one.
    Hex,
    /// `12:user@example.com`.
    Leading,
    /// `1-12` or `n1:12`: the name of the first member and a number, as code may name that member's points.
    LikePoints { style: MemberStyle, separator: char },
    /// `user:12,` and `user:13`, or if `early`, `user:12` and `,user:13`. Both lists give the same text when they are
    /// joined, with the separator or without it.
    Cut { separator: char, early: bool },
    /// First the empty text, then a name of the greatest length, then names that are easily taken for each other.
    Mixed,
}

/// How a member is written as text.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub enum MemberStyle {
    /// `1`.
    Number,
    /// `n1`.
    Display,
    /// `Member(1)`.
    Debug,
}

/// The common part of long names. It has characters that are special to some software, but not here.
const PATH: &str = "/thumbnails/{customers}/north?size=small#top";

/// How often [`PATH`] fits into a key of the greatest length, beside a number of up to six digits.
pub const MAX_PATHS: usize = (MAX_KEY_BYTES - "/user:999999".len()) / PATH.len();

/// Characters at which code may split a key into fields.
const SEPARATORS: &str = ":/.,;-_|&=?#@+\\ \t\n\0";

/// Pairs of texts that code may treat as equal. It may ignore case, keep only the low bytes or only ASCII, stop at a
/// zero byte, undo escapes, or clean up white space, accents, quotes, paths and separators.
pub const ALIKE: [[&str; 2]; 16] = [
    ["a", "A"],
    ["丰", "估"],
    ["𐐀", "𠐀"],
    ["\0", "\u{1}"],
    [" ", "\n"],
    ["/", "."],
    ["/", "\\"],
    ["-", "_"],
    [":", "%3A"],
    ["\n", "\r\n"],
    ["é", "e\u{301}"],
    [" ", "\t"],
    [" ", "+"],
    ["x/", "x/./"],
    ["'", "\""],
    ["\"", "\\\""],
];

/// How many names are made from one pair of [`ALIKE`]. That is too many for a member with the least fair share that is
/// judged, so code that confuses the two texts of any one pair fails. Such a member may own 150 % of 150 keys, which is
/// 225.
pub const FAMILY: u32 = 256;

/// If a name is longer than this, a failure report shows only its ends.
const SHOWN_BYTES: usize = 200;

impl Keys {
    /// `user:0`, `user:1` and so on.
    pub fn users(count: u32) -> Self {
        Keys { first: 0, count, names: Names::Short }
    }

    /// The first keys of these, up to this many.
    pub fn at_most(self, count: u32) -> Self {
        Keys { count: self.count.min(count), ..self }
    }

    /// The keys as a message shows them.
    pub fn labels(self) -> impl Iterator<Item = String> {
        (0..self.count as usize).map(move |nth| self.label(nth))
    }

    /// The key at this position as a message shows it.
    pub fn label(self, nth: usize) -> String {
        self.shown(self.first + nth as u32)
    }

    /// The key with this number, as the code gets it.
    pub(super) fn name(self, number: u32) -> String {
        let short = format!("user:{number}");
        match self.names {
            Names::Short => short,
            // The full-width form of an ASCII character is 0xfee0 above it.
            Names::Wide => short.chars().filter_map(|char| char::from_u32(u32::from(char) + 0xfee0)).collect(),
            Names::Long { before, behind } => format!("{}/{short}{}", PATH.repeat(before), PATH.repeat(behind)),
            Names::Number { base, zeros } => (u128::from(base) + (u128::from(number) << zeros)).to_string(),
            Names::Alike => {
                let pair = ALIKE[(number / FAMILY) as usize % ALIKE.len()];
                let digits = (0..FAMILY.ilog2()).rev().map(|bit| pair[(number >> bit) as usize % 2]);
                // Two pairs may share a text, so each name begins with its whole pair.
                pair.into_iter().chain(digits).collect()
            }
            Names::Zeros => format!("user:{:04}{}", number / 8, "\0".repeat(number as usize % 8)),
            Names::Twice => format!("{short:.<256}").repeat(2),
            Names::Padded(pad) => {
                let padding = pad.to_string().repeat(number as usize / 2 + 1);
                if number.is_multiple_of(2) { format!("{padding}7") } else { format!("7{padding}") }
            }
            Names::Swapped => {
                let blocks = [format!("{SEPARATORS:a<64}"), format!("{SEPARATORS:b<64}"), format!("{SEPARATORS:c<64}")];
                // Each of the 9 bits gives two blocks: `a` and `b` for a zero, or `b` and `a` for a one.
                let order = (0..18).map(|nth| ((number >> (nth / 2)) ^ nth) as usize % 2);
                order.chain([2]).map(|nth| blocks[nth].as_str()).collect()
            }
            Names::Marked => {
                // This spreads the changed byte of 600 keys over nearly all of the 4,500 bytes.
                let before = 7 * number as usize;
                format!("{}b{}", "a".repeat(before), "a".repeat(MAX_KEY_BYTES - 1 - before))
            }
            Names::Hex => format!("{number:032x}"),
            Names::Leading => format!("{number}:user@example.com"),
            Names::LikePoints { style: MemberStyle::Number, separator } => format!("1{separator}{number}"),
            Names::LikePoints { style: MemberStyle::Display, separator } => format!("{}{separator}{number}", Member(1)),
            Names::LikePoints { style: MemberStyle::Debug, separator } => format!("{:?}{separator}{number}", Member(1)),
            Names::Cut { separator, early } => match (early, number % 2) {
                (false, 0) => format!("{short}{separator}"),
                (true, 1) => format!("{separator}{short}"),
                _ => short,
            },
            Names::Mixed => match number - self.first {
                0 => String::new(),
                1 => Keys { names: Names::Long { before: MAX_PATHS, behind: 0 }, ..self }.name(number),
                // Seven consecutive keys have the same number in place of the `#`.
                nth => ["#", "0#", "é#", "É#", "é# ", "é#\n", "é#/"][nth as usize % 7]
                    .replace('#', &(number - nth % 7).to_string()),
            },
        }
    }

    fn shown(self, number: u32) -> String {
        let name = self.name(number);
        let visible = |text: &str| match text.is_empty() || text.contains(' ') || text.escape_debug().ne(text.chars()) {
            true => format!("{text:?}"),
            false => text.to_owned(),
        };
        match name.len() {
            ..=SHOWN_BYTES => visible(&name),
            bytes => {
                let boundary = |most: usize| (0..=most).rfind(|at| name.is_char_boundary(*at)).unwrap_or(0);
                let head = boundary(40);
                let tail = boundary(bytes - 40);
                format!("{}… ({} bytes) …{}", visible(&name[..head]), thousands(bytes as u64), visible(&name[tail..]))
            }
        }
    }
}

impl fmt::Display for Keys {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let last = self.first + self.count.max(1) - 1;
        match self.count {
            0 => out.write_str("no keys"),
            1 => write!(out, "the key {}", self.shown(last)),
            count => {
                let first = self.shown(self.first);
                let last = self.shown(last);
                write!(out, "the {} keys {first} to {last}", thousands(u64::from(count)))
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_longest_keys_are_as_long_as_the_contract_allows() {
        let bytes = |names, first, number| Keys { first, count: 600, names }.name(number).len();
        assert_eq!(bytes(Names::Long { before: MAX_PATHS, behind: 0 }, 999_400, 999_999), MAX_KEY_BYTES);
        assert_eq!(bytes(Names::Mixed, 900_000, 900_001), MAX_KEY_BYTES);
        assert_eq!(bytes(Names::Marked, 0, 599), MAX_KEY_BYTES);
    }
}
