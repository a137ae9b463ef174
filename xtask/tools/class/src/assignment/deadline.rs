//! The moment that a written deadline means. It never depends on the time zone of the machine.

use chrono::{DateTime, MappedLocalTime, NaiveDateTime, TimeDelta};

use super::spelling::{self, ParsedDeadline};
use super::zone::{Time, Zone};

/// Abbreviations with one usual meaning, each with a zone that uses it. `CST`, `IST` and `BST` have several.
const ABBREVIATIONS: [(&[&str], &str); 9] = [
    (&["WET", "WEST"], "Europe/Lisbon"),
    (&["CET", "CEST"], "Europe/Berlin"),
    (&["EET", "EEST"], "Europe/Athens"),
    (&["EST", "EDT", "ET"], "America/New_York"),
    (&["CDT", "CT"], "America/Chicago"),
    (&["MST", "MDT", "MT"], "America/Denver"),
    (&["PST", "PDT", "PT"], "America/Los_Angeles"),
    (&["JST"], "Asia/Tokyo"),
    (&["AEST", "AEDT"], "Australia/Sydney"),
];

const NAME_A_ZONE: &str = "Or name the zone in the assignment's table [late]: time_zone = \"Europe/Berlin\"";

/// A deadline.
#[derive(Debug)]
pub(crate) struct Deadline {
    pub time: Time,
    /// The zone that its text names, or else that of the assignment.
    pub zone: Option<Zone>,
}

/// Reads a deadline. `zone` is that of the assignment.
///
/// # Errors
/// If it is no time, or could be more than one. The error has the text, and what to write.
pub(super) fn read(text: &str, zone: Option<&Zone>) -> Result<Deadline, String> {
    let text = intake::excerpt(text.trim());
    let wrong = |why: String| format!("`{text}` {why}");
    let standard = DateTime::parse_from_rfc3339(&text).or_else(|_| DateTime::parse_from_str(&text, "%Y%m%dT%H%M%S%#z"));
    let spelled = match standard {
        Ok(time) => {
            ParsedDeadline { clock: time.naive_local(), offset: Some(*time.offset()), place: None, abbreviation: None }
        }
        Err(_) => spelling::read(&text).map_err(wrong)?,
    };
    let zone = spelled.place.as_deref().map(Zone::from_input).transpose()?.or_else(|| zone.cloned());
    Ok(Deadline { time: moment(&spelled, zone.as_ref()).map_err(wrong)?, zone })
}

fn moment(spelled: &ParsedDeadline, zone: Option<&Zone>) -> Result<Time, String> {
    let clock = spelled.clock;
    let exact = spelled.offset.and_then(|offset| clock.and_local_timezone(offset).single());
    match (exact, &spelled.abbreviation, zone) {
        (Some(time), Some(word), _) => match abbreviated(clock, word, zone)? {
            other if other == time => Ok(time),
            _ => Err("has two time zones that differ.\n\nLeave one of the two out.".to_owned()),
        },
        (Some(time), None, Some(zone)) => check_season(time, zone),
        (Some(time), None, None) => Ok(time),
        (None, Some(word), _) => abbreviated(clock, word, zone),
        (None, None, Some(zone)) => local(clock, zone),
        (None, None, None) => Err(format!("has no time zone.\n\n{}", missing_zone_message(clock))),
    }
}

fn missing_zone_message(clock: NaiveDateTime) -> String {
    format!("End it with your offset from UTC, as in {}+01:00. {NAME_A_ZONE}", clock.format("%Y-%m-%dT%H:%M:%S"))
}

fn local(clock: NaiveDateTime, zone: &Zone) -> Result<Time, String> {
    let name = zone.name();
    match zone.moments(clock) {
        MappedLocalTime::Single(time) => Ok(time),
        MappedLocalTime::Ambiguous(first, second) => Err(format!(
            "comes twice in {name}, because the clocks go back.\n\nWrite {} for the first, or {} for the second.",
            first.to_rfc3339(),
            second.to_rfc3339()
        )),
        MappedLocalTime::None => Err(format!(
            "does not exist in {name}, because the clocks go forward.\n\nWrite a time before or after the change."
        )),
    }
}

/// Refuses the offset of summer in winter, and the other way round: it was copied from another term's file.
fn check_season(time: Time, zone: &Zone) -> Result<Time, String> {
    let offset_after = |days| *zone.to_local(time + TimeDelta::days(days)).offset();
    let written = *time.offset();
    let right = offset_after(0);
    if written != right && written.local_minus_utc() != 0 && [91, 182, 273].map(offset_after).contains(&written) {
        let name = zone.name();
        return Err(format!("has the offset {written}, but {name} has {right} at that time.\n\nLeave the offset out."));
    }
    Ok(time)
}

/// People write `EST` in summer too, and mean what their clocks show. So an abbreviation has to fit the season.
fn abbreviated(clock: NaiveDateTime, word: &str, zone: Option<&Zone>) -> Result<Time, String> {
    let called_so = |zone: &Zone| {
        let moments = zone.moments(clock);
        [moments.earliest(), moments.latest()].into_iter().flatten().find(|time| zone.abbreviation(*time) == word)
    };
    if let Some(time) = zone.and_then(called_so) {
        return Ok(time);
    }
    let usual = ABBREVIATIONS.iter().find(|(words, _)| words.contains(&word)).and_then(|(_, name)| Zone::named(name));
    let Some(usual) = usual else {
        return Err(format!("has `{word}`, which does not name one time zone.\n\n{}", missing_zone_message(clock)));
    };
    if let Some(time) = called_so(&usual) {
        return Ok(time);
    }
    let time = local(clock, &usual)?;
    // `ET` and its like stand for both seasons.
    if word.len() == 2 {
        return Ok(time);
    }
    let name = usual.name();
    let right = usual.abbreviation(time);
    Err(format!("has `{word}`, but {name} has {right} on that day.\n\nWrite {right}, or the offset from UTC."))
}

#[cfg(test)]
mod tests;
