//! A moment with its offset from UTC, and how RFC 3339 writes it.

use std::cmp::Ordering;
use std::ops::{Add, Sub};

use jiff::civil::{DateTime, date};
use jiff::fmt::strtime::BrokenDownTime;
use jiff::tz::Offset;
use jiff::{SignedDuration, Unit};

const EPOCH: DateTime = date(1970, 1, 1).at(0, 0, 0, 0);

/// A moment, with the offset from UTC that it was written with. Comparisons ignore the offset.
///
/// jiff's own types for a moment end before 31 December 9999, which people write for "never".
#[derive(Clone, Copy, Debug)]
pub struct Time {
    /// What the clock and the calendar show.
    pub clock: DateTime,
    /// How far that clock is ahead of UTC.
    pub offset: Offset,
}

impl Time {
    /// The moment at which a clock in UTC shows this.
    pub fn utc(clock: DateTime) -> Time {
        Time { clock, offset: Offset::UTC }
    }

    /// The moment so many seconds after the start of 1970, in UTC.
    pub fn from_timestamp(seconds: i64) -> Time {
        Time::utc(EPOCH) + SignedDuration::from_secs(seconds)
    }

    /// Reads RFC 3339, and none of the other forms of ISO 8601.
    pub fn parse(text: &str) -> Option<Time> {
        let has_seconds = |clock: &str| clock.match_indices(':').map(|(at, _)| at).eq([13, 16]);
        let (clock, rest) = text.split_at_checked(19).filter(|(clock, _)| has_seconds(clock))?;
        let offset = rest.strip_prefix('.').map_or(rest, |rest| rest.trim_start_matches(|c: char| c.is_ascii_digit()));
        let fraction = rest.strip_suffix(offset)?;
        let offset = match offset {
            "Z" | "z" => Offset::UTC,
            _ => parse_offset(offset).filter(|_| offset.chars().skip(3).map(|c| c == ':').eq([true, false, false]))?,
        };
        Some(Time { clock: format!("{clock}{fraction:.10}").parse().ok()?, offset })
    }

    /// The whole seconds since the start of 1970.
    pub fn timestamp(self) -> i64 {
        (self.whole_seconds() - Time::utc(EPOCH)).as_secs()
    }

    /// The same moment on another clock.
    pub fn with_offset(self, offset: Offset) -> Time {
        Time { offset, ..self + offset.duration_since(self.offset) }
    }

    /// Without the parts of a second.
    pub fn whole_seconds(self) -> Time {
        self - SignedDuration::from_nanos(self.clock.subsec_nanosecond().into())
    }

    /// As `strftime` writes it.
    ///
    /// # Panics
    /// If `format` is not valid.
    pub fn format(self, format: &str) -> String {
        let mut fields = BrokenDownTime::from(self.clock);
        fields.set_offset(Some(self.offset));
        fields.to_string(format).expect("the format is valid")
    }

    /// As results store it: parts of a second in groups of three digits, and the offset in whole minutes.
    pub fn to_rfc3339(self) -> String {
        let fraction = match self.clock.subsec_nanosecond() {
            0 => "",
            nanos if nanos % 1_000_000 == 0 => "%.3f",
            nanos if nanos % 1_000 == 0 => "%.6f",
            _ => "%.9f",
        };
        let offset = self.offset.round(Unit::Minute).unwrap_or(self.offset);
        Time { offset, ..self }.format(&format!("%FT%T{fraction}%:z"))
    }
}

/// From `+01:00` or `+0100`.
pub(crate) fn parse_offset(text: &str) -> Option<Offset> {
    let text = text.replace('\u{2212}', "-");
    let (hours, rest) = text.split_at_checked("+01".len())?;
    let minutes = Some(rest.trim_start_matches(|c: char| c == ':' || c.is_whitespace())).filter(|it| it.len() == 2)?;
    let plain = format!("{hours}{minutes}");
    BrokenDownTime::parse("%z", plain).ok()?.offset().filter(|offset| offset.seconds().abs() < 24 * 60 * 60)
}

/// The fields with which a text begins, as `strptime` reads them, and what follows. Any kind of space is a space.
pub(crate) fn parse_prefix<'t>(format: &str, text: &'t str) -> Option<(BrokenDownTime, &'t str)> {
    let plain = |c: char| if c.is_whitespace() { " ".repeat(c.len_utf8()) } else { c.to_string() };
    let (fields, length) = BrokenDownTime::parse_prefix(format, text.chars().map(plain).collect::<String>()).ok()?;
    let is_below_nanos = |c: char| c.is_ascii_digit() && fields.subsec_nanosecond().is_some();
    let rest = text.get(length..)?.trim_start_matches(is_below_nanos);
    Some((fields, rest))
}

impl Add<SignedDuration> for Time {
    type Output = Time;

    fn add(self, duration: SignedDuration) -> Time {
        Time { clock: self.clock.saturating_add(duration), ..self }
    }
}

impl Sub<SignedDuration> for Time {
    type Output = Time;

    fn sub(self, duration: SignedDuration) -> Time {
        self + -duration
    }
}

impl Sub for Time {
    type Output = SignedDuration;

    fn sub(self, earlier: Time) -> SignedDuration {
        self.clock.duration_since(earlier.clock) - self.offset.duration_since(earlier.offset)
    }
}

impl Ord for Time {
    fn cmp(&self, other: &Time) -> Ordering {
        (*self - *other).cmp(&SignedDuration::ZERO)
    }
}

impl PartialOrd for Time {
    fn partial_cmp(&self, other: &Time) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl PartialEq for Time {
    fn eq(&self, other: &Time) -> bool {
        self.cmp(other).is_eq()
    }
}

impl Eq for Time {}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_stored_time_is_written_as_it_was_read() {
        for text in [
            "2026-11-20T23:59:59+00:00",
            "2026-11-20T23:59:59.500-03:30",
            "2026-11-20T23:59:59.000010+01:00",
            "9999-12-31T23:59:59-12:00",
        ] {
            assert_eq!(Time::parse(text).unwrap().to_rfc3339(), text);
        }
    }

    #[test]
    fn other_forms_of_iso_8601_are_not_read() {
        for text in [
            "2026-11-20T23:59:59",
            "2026-11-20T23:59+01:00",
            "2026-11-20T23:59:59+0100",
            "20261120T225900Z",
            "2026-11-20T23+01:00+01:00",
        ] {
            assert_eq!(Time::parse(text), None, "{text}");
        }
    }
}
