//! Time zones, such as `Europe/Berlin`.
//!
//! The rules are those of the IANA database that `jiff` bundles, never those of the machine. So `Cargo.lock` fixes
//! them, and a mark is the same everywhere.

use std::sync::LazyLock;

use chrono::{DateTime, FixedOffset, MappedLocalTime, NaiveDateTime, TimeDelta};
use jiff::Timestamp;
use jiff::tz::{AmbiguousOffset, Offset, TimeZone, TimeZoneDatabase};

/// The rules by which the clocks of a place are set.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Zone(TimeZone);

impl Zone {
    /// The zone of that name. Case is ignored.
    pub fn named(name: &str) -> Option<Zone> {
        TimeZoneDatabase::bundled().get(name).ok().filter(|rules| !rules.is_unknown()).map(Zone)
    }

    /// Every zone.
    pub fn all() -> &'static [Zone] {
        static ALL: LazyLock<Vec<Zone>> = LazyLock::new(|| {
            TimeZoneDatabase::bundled().available().filter_map(|name| Zone::named(name.as_str())).collect()
        });
        &ALL
    }

    /// The zone of a place, as an instructor has typed it.
    ///
    /// # Errors
    /// What is wrong with the name, and what to write.
    pub(crate) fn from_input(name: &str) -> Result<Zone, String> {
        let name = intake::excerpt(intake::plain_spaces(name).trim()).replace(' ', "_");
        // The database also has `EST`, which is never on summer time. Few who write it mean that.
        let is_place = name.contains('/') || name.eq_ignore_ascii_case("UTC");
        Zone::named(&name).filter(|_| is_place).ok_or_else(|| {
            let typed = name.to_lowercase();
            let is_like = |known: &&str| {
                let known = known.to_lowercase();
                known.ends_with(&format!("/{typed}")) || strsim::damerau_levenshtein(&known, &typed) <= 2
            };
            let advice = match Zone::all().iter().map(Zone::name).filter(|known| known.contains('/')).find(is_like) {
                Some(known) => format!("Did you mean `{known}`?"),
                None => "Name it by its region and city, such as `Europe/Berlin` or `America/New_York`.".to_owned(),
            };
            format!("`{name}` is not the time zone of a place.\n\n{advice}")
        })
    }

    /// Its name in the database.
    pub fn name(&self) -> &str {
        self.0.iana_name().unwrap_or_default()
    }

    /// The same moment, as the clocks of this zone show it.
    pub fn to_local(&self, time: Time) -> Time {
        time.with_timezone(&fixed(self.0.to_offset(nearest_timestamp(time.timestamp()))))
    }

    /// What its time is called at that moment: `CET` or `CEST`.
    pub fn abbreviation(&self, time: Time) -> String {
        self.0.to_offset_info(nearest_timestamp(time.timestamp())).abbreviation().to_owned()
    }

    /// When its clocks show this: never if a change of clocks skips it, and twice if one repeats it.
    pub fn moments(&self, clock: NaiveDateTime) -> MappedLocalTime<Time> {
        let at = |offset| clock.and_local_timezone(fixed(offset));
        match self.offsets(clock) {
            AmbiguousOffset::Unambiguous { offset } => at(offset),
            AmbiguousOffset::Fold { before, after } => (at(before).single().zip(at(after).single()))
                .map_or(MappedLocalTime::None, |(first, second)| MappedLocalTime::Ambiguous(first, second)),
            AmbiguousOffset::Gap { .. } => MappedLocalTime::None,
        }
    }

    /// The same time of day, `days` days of the calendar later. If that is skipped or repeated, the later reading counts.
    pub fn days_after(&self, time: Time, days: u32) -> Option<Time> {
        let clock = self.to_local(time).naive_local().checked_add_signed(TimeDelta::days(days.into()))?;
        let (AmbiguousOffset::Unambiguous { offset }
        | AmbiguousOffset::Fold { after: offset, .. }
        | AmbiguousOffset::Gap { before: offset, .. }) = self.offsets(clock);
        clock.and_local_timezone(fixed(offset)).single()
    }

    fn offsets(&self, clock: NaiveDateTime) -> AmbiguousOffset {
        let clock = Offset::UTC.to_datetime(nearest_timestamp(clock.and_utc().timestamp()));
        self.0.to_ambiguous_timestamp(clock).offset()
    }
}

/// A moment, with the offset from UTC that it was written with. It is chrono's type, because those of jiff end before
/// 31 December 9999, which people write for "never".
pub type Time = DateTime<FixedOffset>;

fn nearest_timestamp(seconds: i64) -> Timestamp {
    Timestamp::from_second(seconds).unwrap_or(if seconds < 0 { Timestamp::MIN } else { Timestamp::MAX })
}

fn fixed(offset: Offset) -> FixedOffset {
    FixedOffset::east_opt(offset.seconds()).expect("no zone is a day away from UTC")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_zone_of_the_database_can_be_read() {
        assert_eq!(Zone::all().len(), TimeZoneDatabase::bundled().available().count());
    }

    #[test]
    fn a_name_that_is_no_place_is_told_with_what_may_be_meant() {
        assert_eq!(Zone::from_input("america/new york").unwrap().name(), "America/New_York");
        for typed in ["Berlin", "Europe/Berlim"] {
            assert!(Zone::from_input(typed).unwrap_err().ends_with("Did you mean `Europe/Berlin`?"), "{typed}");
        }
        assert!(Zone::from_input("EST").unwrap_err().contains("by its region and city"));
    }
}
