//! Takes a deadline apart, as people write it: `2026-11-20 23:59`, `Fri, Nov 20th 2026 at 11:59 pm EST`.
//!
//! Nothing is guessed. A spelling with two meanings is refused, and so is a word that is not understood.

use chrono::{Datelike, FixedOffset, Month, NaiveDate, NaiveDateTime, NaiveTime, TimeDelta, Weekday};

/// What is written, before any time zone is looked up.
#[derive(Debug)]
pub(super) struct ParsedDeadline {
    /// What the clock and the calendar show.
    pub clock: NaiveDateTime,
    /// `+01:00`, `Z`, `UTC-5`.
    pub offset: Option<FixedOffset>,
    /// `Europe/Berlin`.
    pub place: Option<String>,
    /// `CET`, in capitals.
    pub abbreviation: Option<String>,
}

const NO_DATE: &str = "is not a date with a time.\n\n\
    Write the year, the month, the day and the time, such as 2026-11-20T23:59:59+01:00";

/// # Errors
/// The rest of a sentence that begins with the text, and what to write.
pub(super) fn read(text: &str) -> Result<ParsedDeadline, String> {
    let mut parts = Parts::default();
    words(text).iter().try_for_each(|word| parts.add(word)).ok_or(NO_DATE)?;
    let date = parts.date()?;
    if parts.weekday.is_some_and(|weekday| weekday != date.weekday()) {
        return Err(format!("names the wrong day: {date} is a {}.\n\nCorrect one of the two.", date.format("%A")));
    }
    let ends = format!("Write {date}T23:59:59 for the end of that day, or {date}T00:00:00 for its start.");
    let since_midnight = match parts.time {
        Some(TimeOfDay::After(time)) => time,
        Some(TimeOfDay::Midnight) => return Err(format!("can be either of two midnights.\n\n{ends}")),
        None => return Err(format!("has no time of day.\n\n{ends}")),
    };
    let Parts { offset, place, abbreviation, .. } = parts;
    Ok(ParsedDeadline { clock: date.and_time(NaiveTime::MIN) + since_midnight, offset, place, abbreviation })
}

/// The words, in small letters. `am` and `pm` are joined to their time.
fn words(text: &str) -> Vec<String> {
    let text = text.to_lowercase().replace("a.m.", "am").replace("p.m.", "pm").replace('\u{2212}', "-");
    let bytes = text.as_bytes();
    let is_digit = |at: usize| bytes.get(at).is_some_and(u8::is_ascii_digit);
    let spaced = text.char_indices().map(|(at, c)| match c {
        't' if at > 0 && is_digit(at - 1) && is_digit(at + 1) => ' ',
        ',' | '(' | ')' | '[' | ']' | '@' => ' ',
        c => c,
    });
    let mut words: Vec<String> = Vec::new();
    for word in spaced.collect::<String>().split_whitespace() {
        match words.last_mut() {
            Some(time) if matches!(word, "am" | "pm") => time.push_str(word),
            Some(utc) if matches!(utc.as_str(), "utc" | "gmt") && word.starts_with(['+', '-']) => utc.push_str(word),
            _ => words.push(word.to_owned()),
        }
    }
    words
}

#[derive(Clone, Copy)]
enum TimeOfDay {
    /// So long after the start of the day; at most 24 hours.
    After(TimeDelta),
    /// `midnight` or `12 am`. People mean the start of the day by it, or its end.
    Midnight,
}

#[derive(Default)]
struct Parts {
    /// The numbers of the date, as they are written.
    numbers: Vec<String>,
    month: Option<Month>,
    weekday: Option<Weekday>,
    time: Option<TimeOfDay>,
    offset: Option<FixedOffset>,
    place: Option<String>,
    abbreviation: Option<String>,
}

/// Fills a slot. None if it was full.
fn once<T>(slot: &mut Option<T>, value: T) -> Option<()> {
    slot.replace(value).is_none().then_some(())
}

fn number(text: &str) -> Option<u32> {
    text.parse().ok().filter(|_| text.bytes().all(|byte| byte.is_ascii_digit()))
}

impl Parts {
    /// None if the word is not understood, or says something a second time.
    fn add(&mut self, word: &str) -> Option<()> {
        let (digits, rest) =
            word.split_at(word.find(|c: char| !matches!(c, '0'..='9' | ':' | '.')).unwrap_or(word.len()));
        let half = ["am", "pm"].into_iter().find(|half| !digits.is_empty() && rest.starts_with(half));
        if digits.contains(':') || half.is_some() {
            once(&mut self.time, time_of_day(digits, half)?)?;
            return self.add(&rest[half.map_or(0, str::len)..]);
        }
        if let Some(offset) = offset(word) {
            return once(&mut self.offset, offset);
        }
        match word {
            "" | "-" | "at" | "on" | "of" | "the" => Some(()),
            "noon" => once(&mut self.time, TimeOfDay::After(TimeDelta::hours(12))),
            "midnight" => once(&mut self.time, TimeOfDay::Midnight),
            _ if word.starts_with(['+', '-']) => None,
            _ if word.contains('/') && !word.contains(|c: char| c.is_ascii_digit()) => {
                once(&mut self.place, word.to_owned())
            }
            _ => {
                word.split(['-', '/', '.']).filter(|part| !part.is_empty()).try_for_each(|part| self.add_to_date(part))
            }
        }
    }

    fn add_to_date(&mut self, part: &str) -> Option<()> {
        let digits = ["st", "nd", "rd", "th"].into_iter().find_map(|end| part.strip_suffix(end)).unwrap_or(part);
        if number(digits).is_some() {
            self.numbers.push(digits.to_owned());
            Some(())
        } else if let Ok(month) = (if part == "sept" { "sep" } else { part }).parse() {
            once(&mut self.month, month)
        } else if let Ok(weekday) = part.parse() {
            once(&mut self.weekday, weekday)
        } else if self.time.is_some() && part.len() <= 4 && part.bytes().all(|byte| byte.is_ascii_alphabetic()) {
            once(&mut self.abbreviation, part.to_uppercase())
        } else {
            None
        }
    }

    fn date(&self) -> Result<NaiveDate, String> {
        let date = |year: &str, month: Option<u32>, day: &str| {
            NaiveDate::from_ymd_opt(year.parse().ok().filter(|_| year.len() == 4)?, month?, number(day)?)
        };
        let month = self.month.map(|month| month.number_from_month());
        let readings = match (&self.numbers[..], month) {
            ([one, other], Some(_)) => [date(one, month, other), date(other, month, one)],
            ([year, month, day], None) if year.len() == 4 => [date(year, number(month), day), None],
            ([one, other, year], None) => [date(year, number(other), one), date(year, number(one), other)],
            _ => [None, None],
        };
        match readings {
            [Some(one), Some(other)] if one != other => Err(format!(
                "can be {} or {}.\n\nWrite the year first: {one} or {other}.",
                one.format("%-d %B"),
                other.format("%-d %B")
            )),
            [Some(date), _] | [_, Some(date)] => Ok(date),
            [None, None] => Err(NO_DATE.to_owned()),
        }
    }
}

/// From `23:59`, `23:59:59.5` or `24:00`; with `am` or `pm`, also from `11`.
fn time_of_day(digits: &str, half: Option<&str>) -> Option<TimeOfDay> {
    // Parts of a second don't count.
    let whole = digits.split_once('.').filter(|(whole, _)| whole.split(':').count() == 3).map_or(digits, |it| it.0);
    let mut fields = whole.split(':');
    let hour = number(fields.next()?)?;
    let mut sixtieths = || fields.next().map_or(Some(0), |it| number(it).filter(|value| it.len() == 2 && *value < 60));
    let rest_s = sixtieths()? * 60 + sixtieths()?;
    let hour = match (hour, half) {
        _ if fields.next().is_some() => return None,
        (12, Some("am")) if rest_s == 0 => return Some(TimeOfDay::Midnight),
        (1..=12, Some("am")) => hour % 12,
        (1..=12, Some(_)) => hour % 12 + 12,
        (0..=23, None) => hour,
        (24, None) if rest_s == 0 => hour,
        _ => return None,
    };
    Some(TimeOfDay::After(TimeDelta::seconds((hour * 3600 + rest_s).into())))
}

/// From `z`, `utc`, `+01:00`, `+0100`, `gmt+1`, or `aoe`: anywhere on Earth.
fn offset(word: &str) -> Option<FixedOffset> {
    let signed = match word {
        "z" | "utc" | "gmt" => "+0",
        "aoe" => "-12",
        _ => word.strip_prefix("utc").or_else(|| word.strip_prefix("gmt")).unwrap_or(word),
    };
    let (sign, digits) = signed.split_at_checked(1)?;
    let joined = || digits.split_at_checked(2).filter(|_| digits.len() == 4);
    let (hours, minutes) = digits.split_once(':').or_else(joined).unwrap_or((digits, "0"));
    let hours = number(hours).filter(|it| *it <= 14)?;
    let minutes = number(minutes).filter(|it| *it < 60)?;
    let seconds = i32::try_from(hours * 3600 + minutes * 60).ok()?;
    match sign {
        "+" => FixedOffset::east_opt(seconds),
        "-" => FixedOffset::west_opt(seconds),
        _ => None,
    }
}
