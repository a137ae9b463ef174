//! Formats a value like a derived `Debug`, with a bounded length, using only its `Serialize`.
//!
//! Generic code here is compiled with the learner's code at every save. So each generic method only calls a non-generic
//! one.

use std::fmt::{self, Write as _};

use serde::ser::{self, Serialize, Serializer};

use crate::choice::Fnv;
use crate::node_id::{self, NodeId};

/// Text with a maximum length. A write beyond it fails, which stops the writer.
pub(crate) struct BoundedText {
    text: String,
    remaining_bytes: usize,
    is_cut: bool,
    /// The closing bracket for each open bracket.
    closers: Vec<&'static str>,
    /// Whether the innermost open bracket is still empty.
    is_first: bool,
    /// Whether the next number is a [`NodeId`].
    is_node: bool,
    /// The length of the last list that was opened.
    list_len: usize,
    /// The items so far of a list of bytes. They are described together, when the list ends.
    bytes: Vec<u8>,
}

/// A shorter list of `u8` is shown as numbers.
const MIN_BYTES: usize = 8;

/// How many characters are shown of bytes that are text.
const MAX_TEXT_CHARS: usize = 24;

/// `8 bytes: "state 17"`. Bytes that are no text get a short hash, so that a reader sees when they change.
fn describe_bytes(bytes: &[u8]) -> String {
    let mut hash = Fnv::new();
    hash.bytes(bytes);
    match std::str::from_utf8(bytes).ok().filter(|text| !text.contains(char::is_control)) {
        Some(text) if text.chars().count() <= MAX_TEXT_CHARS => format!("{} bytes: {text:?}", bytes.len()),
        Some(text) => {
            let start: String = text.chars().take(MAX_TEXT_CHARS / 2).collect();
            format!("{} bytes from {start:?} on #{:04x}", bytes.len(), hash.finish() as u16)
        }
        None => format!("{} bytes #{:04x}", bytes.len(), hash.finish() as u16),
    }
}

impl BoundedText {
    pub fn new(remaining_bytes: usize) -> Self {
        BoundedText {
            text: String::new(),
            remaining_bytes,
            is_cut: false,
            closers: Vec::new(),
            is_first: true,
            is_node: false,
            list_len: 0,
            bytes: Vec::new(),
        }
    }

    pub fn is_cut(&self) -> bool {
        self.is_cut
    }

    /// The text; it ends in `…` if there was more.
    pub fn finish(self) -> String {
        if self.is_cut { self.text + "…" } else { self.text }
    }

    fn plain(&mut self, value: &dyn fmt::Debug) -> fmt::Result {
        write!(self, "{value:?}")
    }

    fn open(&mut self, name: &str, opener: &str, closer: &'static str) -> Result<&mut Self, fmt::Error> {
        write!(self, "{name}{opener}")?;
        self.closers.push(closer);
        self.is_first = true;
        Ok(self)
    }

    /// Writes what comes before an item: a comma, and its name if it has one.
    fn item(&mut self, name: &str) -> Result<&mut Self, fmt::Error> {
        if !self.bytes.is_empty() {
            return Ok(self);
        }
        let comma = if std::mem::take(&mut self.is_first) { "" } else { ", " };
        write!(self, "{comma}{name}{}", if name.is_empty() { "" } else { ": " })?;
        Ok(self)
    }

    fn close(&mut self) -> fmt::Result {
        self.is_first = false;
        let bytes = std::mem::take(&mut self.bytes);
        if !bytes.is_empty() {
            self.write_str(&describe_bytes(&bytes))?;
        }
        let closer = self.closers.pop().ok_or(fmt::Error)?;
        self.write_str(closer)
    }

    fn open_newtype(&mut self, name: &str) -> Result<&mut Self, fmt::Error> {
        self.is_node = name == node_id::SERDE_NAME;
        if self.is_node { self.open("", "", "") } else { self.open(name, "(", ")") }
    }
}

impl fmt::Write for BoundedText {
    fn write_str(&mut self, text: &str) -> fmt::Result {
        let fits =
            (0..=text.len().min(self.remaining_bytes)).rev().find(|end| text.is_char_boundary(*end)).unwrap_or(0);
        self.text.push_str(&text[..fits]);
        self.is_cut |= fits < text.len();
        self.remaining_bytes = if self.is_cut { 0 } else { self.remaining_bytes - fits };
        if self.is_cut { Err(fmt::Error) } else { Ok(()) }
    }
}

macro_rules! plain {
    ($($method:ident: $type:ty),+) => {$(
        fn $method(self, value: $type) -> fmt::Result {
            self.plain(&value)
        }
    )+};
}

impl Serializer for &mut BoundedText {
    type Ok = ();
    type Error = fmt::Error;
    type SerializeSeq = Self;
    type SerializeTuple = Self;
    type SerializeTupleStruct = Self;
    type SerializeTupleVariant = Self;
    type SerializeMap = Self;
    type SerializeStruct = Self;
    type SerializeStructVariant = Self;

    plain!(serialize_i8: i8, serialize_i16: i16, serialize_i32: i32, serialize_i64: i64, serialize_i128: i128);
    plain!(serialize_u32: u32, serialize_u64: u64, serialize_u128: u128);
    plain!(serialize_bool: bool, serialize_f32: f32, serialize_f64: f64);
    plain!(serialize_char: char, serialize_str: &str);

    fn serialize_u8(self, value: u8) -> fmt::Result {
        if self.closers.last() != Some(&"]") || self.list_len < MIN_BYTES {
            return self.plain(&value);
        }
        self.bytes.push(value);
        Ok(())
    }

    fn serialize_bytes(self, bytes: &[u8]) -> fmt::Result {
        self.collect_seq(bytes)
    }

    fn serialize_u16(self, value: u16) -> fmt::Result {
        if std::mem::take(&mut self.is_node) { self.plain(&NodeId::new(value.into())) } else { self.plain(&value) }
    }

    fn serialize_none(self) -> fmt::Result {
        self.write_str("None")
    }

    fn serialize_some<T: Serialize + ?Sized>(self, value: &T) -> fmt::Result {
        self.serialize_newtype_struct("Some", value)
    }

    fn serialize_unit(self) -> fmt::Result {
        self.write_str("()")
    }

    fn serialize_unit_struct(self, name: &'static str) -> fmt::Result {
        self.write_str(name)
    }

    fn serialize_unit_variant(self, _: &'static str, _: u32, variant: &'static str) -> fmt::Result {
        self.write_str(variant)
    }

    fn serialize_newtype_struct<T: Serialize + ?Sized>(self, name: &'static str, value: &T) -> fmt::Result {
        value.serialize(self.open_newtype(name)?)?;
        self.close()
    }

    fn serialize_newtype_variant<T: Serialize + ?Sized>(
        self,
        _: &'static str,
        _: u32,
        variant: &'static str,
        value: &T,
    ) -> fmt::Result {
        self.serialize_newtype_struct(variant, value)
    }

    fn serialize_seq(self, len: Option<usize>) -> Result<Self, fmt::Error> {
        self.list_len = len.unwrap_or(0);
        self.open("", "[", "]")
    }

    fn serialize_tuple(self, _: usize) -> Result<Self, fmt::Error> {
        self.open("", "(", ")")
    }

    fn serialize_tuple_struct(self, name: &'static str, _: usize) -> Result<Self, fmt::Error> {
        self.open(name, "(", ")")
    }

    fn serialize_tuple_variant(
        self,
        _: &'static str,
        _: u32,
        name: &'static str,
        _: usize,
    ) -> Result<Self, fmt::Error> {
        self.open(name, "(", ")")
    }

    fn serialize_map(self, _: Option<usize>) -> Result<Self, fmt::Error> {
        self.open("", "{", "}")
    }

    fn serialize_struct(self, name: &'static str, _: usize) -> Result<Self, fmt::Error> {
        self.open(name, " { ", " }")
    }

    fn serialize_struct_variant(
        self,
        _: &'static str,
        _: u32,
        name: &'static str,
        _: usize,
    ) -> Result<Self, fmt::Error> {
        self.open(name, " { ", " }")
    }

    /// Answers like the disk format, so that the text shows the value that was written.
    fn is_human_readable(&self) -> bool {
        false
    }
}

macro_rules! compound {
    ($($trait:ident::$method:ident($($name:ident)?)),+) => {$(
        impl ser::$trait for &mut BoundedText {
            type Ok = ();
            type Error = fmt::Error;

            fn $method<T: Serialize + ?Sized>(&mut self, $($name: &'static str,)? value: &T) -> fmt::Result {
                // The array yields the field's name if the method has one, and otherwise "".
                value.serialize(self.item([$($name,)? ""][0])?)
            }

            fn end(self) -> fmt::Result {
                self.close()
            }
        }
    )+};
}

compound!(SerializeSeq::serialize_element(), SerializeTuple::serialize_element());
compound!(SerializeTupleStruct::serialize_field(), SerializeTupleVariant::serialize_field());
compound!(SerializeStruct::serialize_field(name), SerializeStructVariant::serialize_field(name));

impl ser::SerializeMap for &mut BoundedText {
    type Ok = ();
    type Error = fmt::Error;

    fn serialize_key<T: Serialize + ?Sized>(&mut self, key: &T) -> fmt::Result {
        key.serialize(self.item("")?)
    }

    fn serialize_value<T: Serialize + ?Sized>(&mut self, value: &T) -> fmt::Result {
        self.write_str(": ")?;
        value.serialize(&mut **self)
    }

    fn end(self) -> fmt::Result {
        self.close()
    }
}

/// How many characters of a message's `Debug` a trace keeps.
const MAX_LABEL_CHARS: usize = 320;

/// The text, cut to what a trace keeps.
pub(crate) fn truncate_label(text: String) -> String {
    match text.char_indices().nth(MAX_LABEL_CHARS) {
        Some((end, _)) => format!("{}…", &text[..end]),
        None => text,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn text(value: impl Serialize) -> String {
        let mut text = BoundedText::new(200);
        value.serialize(&mut text).unwrap();
        text.finish()
    }

    #[test]
    fn a_long_list_of_bytes_is_described_and_not_listed() {
        assert_eq!(text((b"state 20".to_vec(), vec![1_u8, 2], 7_u8)), "([8 bytes: \"state 20\"], [1, 2], 7)");
        assert!(text(vec![0_u8; 5_000]).starts_with("[5000 bytes #"));
        assert_ne!(text(vec![0_u8; 9]), text(vec![1_u8; 9]));
        assert_eq!(text(vec![0_u16; 8]), "[0, 0, 0, 0, 0, 0, 0, 0]");
    }
}
