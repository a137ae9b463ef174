//! The test cases for `encode` ([`Value`]) and `decode` ([`Input`]), and how a failure report prints them. A
//! [`Reading`] is the exercise's Protocol Buffers message. Its field `corrects` holds a nested reading.

use std::fmt;

use render::explain::plural;
use runtime::hex;

use super::peer;
use crate::wire_format::contract::{DecodeFault, MAX_DEPTH, Reading};

/// How deeply readings are nested in the deepest input. It only has to be far beyond the limit, while the input stays
/// within the contract's size.
pub const DEEPEST: usize = MAX_DEPTH + 4_900;

/// A list or a signature with more values than this is shortened.
const MAX_SHOWN: usize = 40;

/// Shows only the fields that are not zero, so that a shrunk reading is short. Numbers that are NaN show their bits.
impl fmt::Display for Reading {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut parts = own_parts(self);
        if let Some(corrects) = &self.corrects {
            parts.push(format!("corrects: {}", nested(corrects)));
        }
        let all = if parts.is_empty() { " all zero ".to_owned() } else { format!(" {} ", parts.join(", ")) };
        write!(out, "Reading {{{all}}}")
    }
}

/// A reading's own fields, without the reading inside it.
fn own_parts(reading: &Reading) -> Vec<String> {
    let mut parts = Vec::new();
    let mut part = |shown: bool, name: &str, value: String| {
        if shown {
            parts.push(format!("{name}: {value}"));
        }
    };
    part(reading.sequence != 0, "sequence", reading.sequence.to_string());
    part(reading.altitude_m != 0, "altitude_m", reading.altitude_m.to_string());
    part(reading.taken_at_ms != 0, "taken_at_ms", reading.taken_at_ms.to_string());
    part(reading.indoors, "indoors", reading.indoors.to_string());
    part(reading.station != 0, "station", format!("{:#010x}", reading.station));
    part(reading.key != 0, "key", format!("{:#018x}", reading.key));
    let bits = reading.humidity.to_bits();
    part(bits != 0, "humidity", float(reading.humidity.into(), format!("{bits:#010x}")));
    let bits = reading.temperature_c.to_bits();
    part(bits != 0, "temperature_c", float(reading.temperature_c, format!("{bits:#018x}")));
    part(!reading.place.is_empty(), "place", text(&reading.place));
    part(!reading.signature.is_empty(), "signature", signature(&reading.signature));
    part(!reading.gusts.is_empty(), "gusts", list(&reading.gusts, |gusts| format!("{gusts:?}")));
    let texts = |tags: &[String]| format!("[{}]", tags.iter().map(|tag| text(tag)).collect::<Vec<_>>().join(", "));
    part(!reading.tags.is_empty(), "tags", list(&reading.tags, texts));
    if let Some(percent) = &reading.battery_percent {
        part(true, "battery_percent", format!("Some({percent})"));
    }
    parts
}

/// A text in quotes; only its beginning if it is long.
fn text(text: &str) -> String {
    let first: String = text.chars().take(200).collect();
    if first == text { format!("{text:?}") } else { format!("{first:?} and so on, {} bytes in all", text.len()) }
}

/// The length of a signature, and its bytes as a dump shows them; only the first few if it is long.
fn signature(bytes: &[u8]) -> String {
    let (shown, more) = if bytes.len() > MAX_SHOWN { (&bytes[..MAX_SHOWN / 4], "…") } else { (bytes, "") };
    format!("{} (hex {}{more})", plural(bytes.len() as u64, "byte"), hex::inline(shown))
}

/// A list in words; only the first few values if it is long.
fn list<T>(values: &[T], describe: impl Fn(&[T]) -> String) -> String {
    match values.get(..MAX_SHOWN / 4) {
        Some(first) if values.len() > MAX_SHOWN => format!("{} and so on, {} in all", describe(first), values.len()),
        _ => describe(values),
    }
}

/// Shows nested readings. A long chain of readings that hold only the next reading is shown as its length.
fn nested(outermost: &Reading) -> String {
    let mut innermost = outermost;
    let mut levels = 0;
    while let Some(inner) = innermost.corrects.as_deref().filter(|_| own_parts(innermost).is_empty()) {
        innermost = inner;
        levels += 1;
    }
    if levels < 3 {
        format!("Some({outermost})")
    } else {
        format!("({levels} levels with nothing else) Some({innermost})")
    }
}

fn float(value: f64, bits: String) -> String {
    if value.is_nan() { format!("NaN with the bits {bits}") } else { format!("{value:?}") }
}

/// A reading to be written.
#[derive(Clone, Debug)]
pub struct Value(pub Reading);

impl fmt::Display for Value {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "the value {}", self.0)
    }
}

/// Bytes to be read, and what is right or wrong about them.
#[derive(Clone)]
pub struct Input {
    /// A description that completes a sentence which begins with "bytes ".
    pub what: String,
    /// The bytes.
    pub bytes: Vec<u8>,
    /// The offset of the special part.
    pub mark: Option<usize>,
    /// The expected result of reading the bytes.
    pub expected: Expected,
}

// Replay tokens contain a hash of this output. It omits the description, so that rewording keeps them valid.
impl fmt::Debug for Input {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Input { what: _, bytes, mark, expected } = self;
        (bytes, mark, expected).fmt(out)
    }
}

/// The expected result of reading an input.
#[derive(Clone, Debug)]
pub enum Expected {
    /// A reading.
    Reading(Box<Reading>),
    /// One of these faults. `from..=to` covers the bytes of the faulty field and the byte after it.
    Fault { any_of: Vec<DecodeFault>, from: usize, to: usize },
    /// Any error, because several things may be wrong.
    Refusal,
}

impl fmt::Display for Input {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "{} bytes {}\n{}", self.bytes.len(), self.what, hex::dump(&self.bytes, self.mark))
    }
}

/// Bytes that have to be read as prost reads them.
pub fn valid_input(what: impl Into<String>, bytes: Vec<u8>, mark: Option<usize>) -> Input {
    let reading = peer::decode(&bytes).expect("prost reads what a reader has to read");
    Input { what: what.into(), bytes, mark, expected: Expected::Reading(Box::new(reading)) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_reading_shows_what_is_not_zero() {
        assert_eq!(Reading::default().to_string(), "Reading { all zero }");
        let reading = Reading { altitude_m: -3, humidity: -0.0, battery_percent: Some(0), ..Reading::default() };
        assert_eq!(reading.to_string(), "Reading { altitude_m: -3, humidity: -0.0, battery_percent: Some(0) }");
        let broken = Reading { humidity: f32::from_bits(0x7fc0_0001), ..Reading::default() };
        assert_eq!(broken.to_string(), "Reading { humidity: NaN with the bits 0x7fc00001 }");
    }

    #[test]
    fn many_readings_inside_one_another_are_counted() {
        let within = |depth: usize| {
            let innermost = Reading { sequence: 7, ..Reading::default() };
            (0..depth)
                .fold(innermost, |inner, _| Reading { corrects: Some(inner.into()), ..Reading::default() })
                .to_string()
        };
        assert_eq!(within(1), "Reading { corrects: Some(Reading { sequence: 7 }) }");
        assert_eq!(within(100), "Reading { corrects: (99 levels with nothing else) Some(Reading { sequence: 7 }) }");
    }

    #[test]
    fn a_signature_shows_its_length_and_says_that_it_is_in_hex() {
        let signed = |signature| Reading { signature, ..Reading::default() }.to_string();
        assert_eq!(signed(vec![0x10, 0xff]), "Reading { signature: 2 bytes (hex 10 ff) }");
        assert_eq!(signed(vec![1; 128]), "Reading { signature: 128 bytes (hex 01 01 01 01 01 01 01 01 01 01…) }");
    }
}
