//! Prints a value as a Rust expression, through its `Serialize`.
//!
//! `cargo xtask replay --as-test` turns a failed run into the source of a `#[test]`, and needs its requests and
//! settings as code. `Debug` would not do, because its text lacks the names of enums, `vec!` and `.into()`.

use std::any::type_name;
use std::cell::RefCell;
use std::collections::BTreeSet;
use std::convert::Infallible;
use std::fmt::{self, Display};

use serde::Serialize;
use serde::ser::{self, Serializer};
use sim::Either;

/// How the requests and the settings of an exercise are written in a [printed test](super). `A` is the type of a
/// request, and `E` that of the settings.
///
/// Every type that they consist of derives `Serialize`, has public fields, and is exported by the exercise's module
/// `schedule`. A value whose `Serialize` fails has no source, and its test replays the run from its token, the short
/// text that names it, instead.
pub struct Source<A, E> {
    pub(crate) ask: fn(&Printer, &A) -> Result<String, fmt::Error>,
    pub(crate) settings: fn(&Printer, &E) -> Result<String, fmt::Error>,
}

impl<A: Serialize, E: Serialize> Source<A, E> {
    /// The value of [`Workload::SOURCE`](crate::processes::Workload::SOURCE) for such types.
    pub const BY_SERDE: Option<Self> = Some(Source { ask: Printer::print, settings: Printer::print });
}

impl<E: Serialize> Source<Infallible, E> {
    /// As [`BY_SERDE`](Source::BY_SERDE), for nodes that get no requests.
    pub const WITHOUT_REQUESTS: Option<Self> = Some(Source { ask: |_, ask| match *ask {}, settings: Printer::print });
}

impl<A: Serialize, E: Serialize> Source<Either<Infallible, A>, E> {
    /// As [`BY_SERDE`](Source::BY_SERDE), where the first kind of node gets no requests.
    pub const BY_SERDE_OF_SECOND: Option<Self> = Some(Source {
        ask: |printer, ask| match ask {
            Either::First(never) => match *never {},
            Either::Second(ask) => printer.print(&Either::<(), _>::Second(ask)),
        },
        settings: Printer::print,
    });
}

/// Prints values, and remembers the names that they need to have imported.
#[derive(Default)]
pub struct Printer {
    /// The names to import, for everything that was printed so far.
    pub names: RefCell<BTreeSet<&'static str>>,
}

impl Printer {
    /// The value as a Rust expression.
    pub fn print<T: Serialize + ?Sized>(&self, value: &T) -> Result<String, fmt::Error> {
        value.serialize(Value { printer: self, rust_type: type_name::<T>().trim_start_matches('&') })
    }

    /// Notes that the test has to import this name, and returns it.
    pub fn import(&self, name: &'static str) -> &'static str {
        self.names.borrow_mut().insert(name);
        name
    }
}

/// A number as a literal, with its digits in groups.
pub(crate) fn literal(number: impl Into<i128>) -> String {
    let number = number.into();
    let sign = if number < 0 { "-" } else { "" };
    match u64::try_from(number.unsigned_abs()) {
        Ok(size) => format!("{sign}{}", render::explain::thousands(size).replace(',', "_")),
        Err(_) => number.to_string(),
    }
}

/// The serializer of one value. Serde does not tell a `Vec` from a set, or an array from a tuple; the type's name does.
struct Value<'a> {
    printer: &'a Printer,
    rust_type: &'static str,
}

/// A compound value that is being printed, such as a struct or a list: its elements so far, and the text around and
/// between them.
struct Parts<'a> {
    printer: &'a Printer,
    open: String,
    between: &'static str,
    close: &'static str,
    has_field_names: bool,
    parts: Vec<String>,
}

impl<'a> Value<'a> {
    fn parts(self, open: impl Display, close: &'static str) -> Result<Parts<'a>, fmt::Error> {
        let open = open.to_string();
        Ok(Parts { printer: self.printer, open, between: ", ", close, has_field_names: true, parts: Vec::new() })
    }

    fn variant(&self, name: &'static str, variant: &str) -> String {
        format!("{}::{variant}", self.printer.import(name))
    }
}

macro_rules! integers {
    ($($method:ident: $type:ty),+) => {$(
        fn $method(self, value: $type) -> Result<String, fmt::Error> {
            Ok(literal(value))
        }
    )+};
}

/// Defines methods that print a value with this format string.
macro_rules! as_debug {
    ($($method:ident: $type:ty = $format:literal),+) => {$(
        fn $method(self, value: $type) -> Result<String, fmt::Error> {
            Ok(format!($format, value))
        }
    )+};
}

impl<'a> Serializer for Value<'a> {
    type Ok = String;
    type Error = fmt::Error;
    type SerializeSeq = Parts<'a>;
    type SerializeTuple = Parts<'a>;
    type SerializeTupleStruct = Parts<'a>;
    type SerializeTupleVariant = Parts<'a>;
    type SerializeMap = Parts<'a>;
    type SerializeStruct = Parts<'a>;
    type SerializeStructVariant = Parts<'a>;

    integers!(serialize_i8: i8, serialize_i16: i16, serialize_i32: i32, serialize_i64: i64);
    integers!(serialize_u8: u8, serialize_u16: u16, serialize_u32: u32);
    as_debug!(serialize_bool: bool = "{:?}", serialize_char: char = "{:?}");
    as_debug!(serialize_f32: f32 = "{:?}", serialize_f64: f64 = "{:?}");
    as_debug!(serialize_str: &str = "{:?}.into()", serialize_bytes: &[u8] = "vec!{:?}");

    fn serialize_u64(self, value: u64) -> Result<String, fmt::Error> {
        // Nobody recognises the greatest value by its twenty digits. Serde passes a `usize` as a `u64`.
        Ok(match value {
            u64::MAX if self.rust_type == type_name::<usize>() => "usize::MAX".to_owned(),
            u64::MAX => "u64::MAX".to_owned(),
            _ => literal(value),
        })
    }

    fn serialize_none(self) -> Result<String, fmt::Error> {
        Ok("None".to_owned())
    }

    fn serialize_some<T: Serialize + ?Sized>(self, value: &T) -> Result<String, fmt::Error> {
        Ok(format!("Some({})", self.printer.print(value)?))
    }

    fn serialize_unit(self) -> Result<String, fmt::Error> {
        Ok("()".to_owned())
    }

    fn serialize_unit_struct(self, name: &'static str) -> Result<String, fmt::Error> {
        Ok(self.printer.import(name).to_owned())
    }

    fn serialize_unit_variant(self, name: &'static str, _: u32, variant: &'static str) -> Result<String, fmt::Error> {
        Ok(self.variant(name, variant))
    }

    fn serialize_newtype_struct<T: Serialize + ?Sized>(
        self,
        name: &'static str,
        value: &T,
    ) -> Result<String, fmt::Error> {
        // A test writes a node as `n(1)`, counted from 1. The inner value is generic here, so its number is read by
        // encoding and decoding it.
        if self.rust_type == type_name::<sim::NodeId>() {
            let index: u16 = sim::codec::load(&sim::codec::save(&value)).ok_or(fmt::Error)?;
            return Ok(format!("{}({})", self.printer.import("n"), u32::from(index) + 1));
        }
        Ok(format!("{}({})", self.printer.import(name), self.printer.print(value)?))
    }

    fn serialize_newtype_variant<T: Serialize + ?Sized>(
        self,
        name: &'static str,
        _: u32,
        variant: &'static str,
        value: &T,
    ) -> Result<String, fmt::Error> {
        Ok(format!("{}({})", self.variant(name, variant), self.printer.print(value)?))
    }

    fn serialize_seq(self, _: Option<usize>) -> Result<Parts<'a>, fmt::Error> {
        match self.rust_type {
            slice if slice.starts_with('[') => self.parts("&[", "]"),
            vec if vec.starts_with("alloc::vec::Vec<") => self.parts("vec![", "]"),
            _ => self.parts("[", "].into()"),
        }
    }

    fn serialize_tuple(self, _: usize) -> Result<Parts<'a>, fmt::Error> {
        if self.rust_type.starts_with('[') { self.parts("[", "]") } else { self.parts("(", ")") }
    }

    fn serialize_tuple_struct(self, name: &'static str, _: usize) -> Result<Parts<'a>, fmt::Error> {
        let open = format!("{}(", self.printer.import(name));
        self.parts(open, ")")
    }

    fn serialize_tuple_variant(
        self,
        name: &'static str,
        _: u32,
        variant: &'static str,
        _: usize,
    ) -> Result<Parts<'a>, fmt::Error> {
        let open = format!("{}(", self.variant(name, variant));
        self.parts(open, ")")
    }

    fn serialize_map(self, _: Option<usize>) -> Result<Parts<'a>, fmt::Error> {
        self.parts("[", "].into()")
    }

    fn serialize_struct(self, name: &'static str, _: usize) -> Result<Parts<'a>, fmt::Error> {
        // Serde presents a range as a struct with two fields. It is printed as `start..end`.
        if self.rust_type.starts_with("core::ops::range::Range<") {
            return Ok(Parts { between: "..", has_field_names: false, ..self.parts("", "")? });
        }
        let open = format!("{} {{ ", self.printer.import(name));
        self.parts(open, " }")
    }

    fn serialize_struct_variant(
        self,
        name: &'static str,
        _: u32,
        variant: &'static str,
        _: usize,
    ) -> Result<Parts<'a>, fmt::Error> {
        let open = format!("{} {{ ", self.variant(name, variant));
        self.parts(open, " }")
    }
}

impl Parts<'_> {
    fn add<T: Serialize + ?Sized>(&mut self, field: Option<&str>, value: &T) -> fmt::Result {
        let field = field.filter(|_| self.has_field_names).map(|name| format!("{name}: ")).unwrap_or_default();
        self.parts.push(field + &self.printer.print(value)?);
        Ok(())
    }

    fn finish(self) -> Result<String, fmt::Error> {
        Ok(format!("{}{}{}", self.open, self.parts.join(self.between), self.close))
    }
}

/// Implements serde's traits for compound values. Only those for structs pass the name of a field.
macro_rules! parts {
    ($($trait:ident::$method:ident($($field:ident)?)),+) => {$(
        impl ser::$trait for Parts<'_> {
            type Ok = String;
            type Error = fmt::Error;

            fn $method<T: Serialize + ?Sized>(&mut self, $($field: &'static str,)? value: &T) -> fmt::Result {
                // The first argument is `Some(field)` if the method has that parameter, and otherwise `None`.
                self.add(None$(.or(Some($field)))?, value)
            }

            fn end(self) -> Result<String, fmt::Error> {
                self.finish()
            }
        }
    )+};
}

parts!(SerializeSeq::serialize_element(), SerializeTuple::serialize_element());
parts!(SerializeTupleStruct::serialize_field(), SerializeTupleVariant::serialize_field());
parts!(SerializeStruct::serialize_field(field), SerializeStructVariant::serialize_field(field));

impl ser::SerializeMap for Parts<'_> {
    type Ok = String;
    type Error = fmt::Error;

    fn serialize_key<T: Serialize + ?Sized>(&mut self, key: &T) -> fmt::Result {
        self.add(None, key)
    }

    fn serialize_value<T: Serialize + ?Sized>(&mut self, value: &T) -> fmt::Result {
        let key = self.parts.pop().expect("a value follows its key");
        self.parts.push(format!("({key}, {})", self.printer.print(value)?));
        Ok(())
    }

    fn end(self) -> Result<String, fmt::Error> {
        self.finish()
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use super::*;

    #[derive(Serialize)]
    enum Ask {
        Put {
            key: String,
            to: Option<sim::NodeId>,
        },
        Many(Vec<i64>, BTreeSet<u8>, [u8; 2], (bool, char), std::ops::Range<u64>, BTreeMap<u8, Unit>),
        #[serde(skip)]
        Computed,
    }

    #[derive(Serialize)]
    struct Unit;

    #[test]
    fn a_value_is_printed_as_the_expression_that_makes_it() {
        let printer = Printer::default();
        let put = Ask::Put { key: "a\"b".into(), to: Some(sim::NodeId::new(1)) };
        assert_eq!(printer.print(&put).unwrap(), r#"Ask::Put { key: "a\"b".into(), to: Some(n(2)) }"#);
        let many = Ask::Many(vec![-12_000], [1, 2].into(), [3, 4], (true, 'x'), 5..6, [(7, Unit)].into());
        let source = "Ask::Many(vec![-12_000], [1, 2].into(), [3, 4], (true, 'x'), 5..6, [(7, Unit)].into())";
        assert_eq!(printer.print(&many).unwrap(), source);
        assert_eq!(printer.names.take(), ["Ask", "Unit", "n"].into());
        assert!(printer.print(&Ask::Computed).is_err());
    }

    #[test]
    fn the_greatest_number_is_printed_by_its_name() {
        assert_eq!(
            Printer::default().print(&(u64::MAX, usize::MAX, 1_000_u64)).unwrap(),
            "(u64::MAX, usize::MAX, 1_000)"
        );
    }
}
