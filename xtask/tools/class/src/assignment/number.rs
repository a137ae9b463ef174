//! Numbers in a file that an instructor wrote, with or without quotes around them.

use std::fmt;
use std::marker::PhantomData;
use std::str::FromStr;

use intake::plain_spaces;
use serde::de::{Deserialize, Deserializer, Error, Unexpected, Visitor};

/// `10` or `"10"`.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Number<T>(pub T);

/// A type that a [`Number`] can hold.
pub(crate) trait Numeric: FromStr {
    /// What to write.
    const EXPECTED: &str = "a whole number that is not negative, such as 2";
}

impl Numeric for u32 {}
impl Numeric for u64 {}
impl Numeric for f64 {
    const EXPECTED: &str = "a number such as 10 or 7.5";
}

impl<'de, T: Numeric> Deserialize<'de> for Number<T> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_any(NumberVisitor(PhantomData))
    }
}

struct NumberVisitor<T>(PhantomData<T>);

impl<T: Numeric> NumberVisitor<T> {
    fn parse<E: Error>(&self, digits: &str, written: Unexpected<'_>) -> Result<Number<T>, E> {
        digits.parse().map(Number).map_err(|_| E::invalid_value(written, self))
    }
}

impl<T: Numeric> Visitor<'_> for NumberVisitor<T> {
    type Value = Number<T>;

    fn expecting(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str(T::EXPECTED)
    }

    fn visit_i64<E: Error>(self, number: i64) -> Result<Number<T>, E> {
        self.parse(&number.to_string(), Unexpected::Signed(number))
    }

    fn visit_u64<E: Error>(self, number: u64) -> Result<Number<T>, E> {
        self.parse(&number.to_string(), Unexpected::Unsigned(number))
    }

    fn visit_f64<E: Error>(self, number: f64) -> Result<Number<T>, E> {
        // This form keeps its point. So it is never taken for a seed, whose last digits it may have lost.
        self.parse(&format!("{number:?}"), Unexpected::Float(number))
    }

    fn visit_str<E: Error>(self, text: &str) -> Result<Number<T>, E> {
        self.parse(plain_spaces(text).trim(), Unexpected::Str(text))
    }
}
