//! The times in a platform's tables: those in cells that a spreadsheet may have rewritten, and Classroom 50's tags.

use std::fmt;

use chrono::{DateTime, Datelike, FixedOffset, NaiveDate, NaiveDateTime, NaiveTime, SecondsFormat};

pub(crate) type Time = DateTime<FixedOffset>;

/// No spelling of a time is longer.
const MAX_LENGTH: usize = 64;

/// What comes first in a date such as `03/04/2026`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Order {
    Day,
    Month,
}

/// The time in a cell.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Read {
    pub time: Time,
    /// If not, it was read as UTC.
    pub has_zone: bool,
}

/// Why a cell is not read. It is displayed as the rest of a sentence that begins with the cell.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Unclear {
    NoTime,
    DayOrMonth,
}

impl fmt::Display for Unclear {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str(match self {
            Unclear::NoTime => "is not a time with year, month, day, hour and minute",
            Unclear::DayOrMonth => "may begin with the day or with the month",
        })
    }
}

impl Order {
    /// The order in a column, if a date in it shows one and none shows the other.
    pub(crate) fn of<'c>(cells: impl Iterator<Item = &'c str>) -> Option<Order> {
        let mut shown = cells.filter_map(|cell| match readings(parts(cell)?.0) {
            [Some(_), None] => Some(Order::Day),
            [None, Some(_)] => Some(Order::Month),
            _ => None,
        });
        shown.next().filter(|first| shown.all(|other| other == *first))
    }
}

/// As RFC 3339 writes it, and Classroom 50 does.
pub(crate) fn written(time: Time) -> String {
    time.to_rfc3339_opts(SecondsFormat::AutoSi, true)
}

/// The time in `submit/2026-11-22T10-11-12Z-1f2e3d4`, or in `submit/20261122T101112Z`, which courses tell students to
/// make by hand.
pub(crate) fn of_tag(tag: &str) -> Option<Time> {
    let stamp = tag.strip_prefix("submit/")?;
    let read = |format| NaiveDateTime::parse_and_remainder(stamp, format).ok();
    let (time, _) = ["%Y-%m-%dT%H-%M-%SZ", "%Y%m%dT%H%M%SZ"].into_iter().find_map(read)?;
    Some(time.and_utc().fixed_offset())
}

/// The time in a cell of a column that has this order.
pub(crate) fn of_cell(cell: &str, order: Option<Order>) -> Result<Read, Unclear> {
    if let Ok(time) = DateTime::parse_from_rfc3339(cell) {
        return Ok(Read { time, has_zone: true });
    }
    let (date, rest) = parts(cell).ok_or(Unclear::NoTime)?;
    let (clock, zone) = clock(rest).ok_or(Unclear::NoTime)?;
    let date = match (readings(date), order) {
        ([Some(day), Some(month)], None) if day != month => return Err(Unclear::DayOrMonth),
        ([_, Some(month)], Some(Order::Month)) => month,
        ([day, month], _) => day.or(month).ok_or(Unclear::NoTime)?,
    };
    let time = date.and_time(clock);
    let time = zone.map_or(Some(time.and_utc().fixed_offset()), |zone| time.and_local_timezone(zone).single());
    Ok(Read { time: time.ok_or(Unclear::NoTime)?, has_zone: zone.is_some() })
}

/// The date, and what follows it.
fn parts(cell: &str) -> Option<(&str, &str)> {
    let (date, rest) = cell.split_once([' ', 'T']).filter(|_| cell.len() <= MAX_LENGTH)?;
    Some((date.trim_end_matches(','), rest.trim_start()))
}

/// The date if the day comes before the month, and if it comes after it. Where there is only one custom, both are the same.
fn readings(date: &str) -> [Option<NaiveDate>; 2] {
    // `%Y` also takes a year of two digits, which could be any of the three numbers.
    let read = |formats: &[&str]| {
        formats.iter().filter_map(|format| NaiveDate::parse_from_str(date, format).ok()).find(|date| date.year() > 999)
    };
    match read(&["%Y-%m-%d", "%Y/%m/%d", "%d.%m.%Y", "%d-%b-%Y"]) {
        Some(date) => [Some(date); 2],
        None => [read(&["%d/%m/%Y", "%d-%m-%Y"]), read(&["%m/%d/%Y", "%m-%d-%Y"])],
    }
}

/// The time of day, and the zone if there is one.
fn clock(text: &str) -> Option<(NaiveTime, Option<FixedOffset>)> {
    let read = |format| NaiveTime::parse_and_remainder(text, format).ok();
    let (time, rest) = ["%I:%M:%S %p", "%I:%M %p", "%H:%M:%S%.f", "%H:%M"].into_iter().find_map(read)?;
    let zone = match rest.trim() {
        "" => return Some((time, None)),
        "Z" | "UTC" | "GMT" => "+00:00",
        zone if zone.len() <= "+00:00".len() => zone,
        _ => return None,
    };
    Some((time, Some(zone.parse().ok()?)))
}
