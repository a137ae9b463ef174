//! The late penalty of an assignment: its table `[late]`.

use chrono::{DateTime, TimeDelta};
use serde::{Deserialize, Serialize};
use system::Failure;
use toml::{Spanned, Value};

use super::file::TomlFile;
use super::number::Number;
pub use super::zone::Time;
use super::zone::Zone;

const DAY_S: i64 = 24 * 60 * 60;

/// What it costs to hand in late.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct LateRule {
    /// The deadline, as RFC 3339 writes it. Without one, the platform says who is late.
    pub due: Option<String>,
    /// The percentage of the earned points that each day costs, from 0 to 100.
    pub percent_per_day: f64,
    /// The highest percentage that all days together cost, from 0 to 100.
    pub max_percent: f64,
    /// The name of the [`Zone`] whose calendar counts the days. Without one, a day is 24 hours.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub time_zone: Option<String>,
    /// How long after the deadline, and after the end of each day late, work still counts as handed in before it.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub grace_minutes: u32,
    /// How many days late cost nothing.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub free_days: u32,
    /// What happens if the evidence allows several penalties.
    #[serde(default = "IfUnclear::of_earlier_results")]
    pub if_unclear: IfUnclear,
}

/// What happens if the evidence allows several penalties.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum IfUnclear {
    /// The submission has no score until the instructor decides.
    #[default]
    Withhold,
    /// The evidence is taken at face value.
    Assume,
    /// The same, for results of 0.9.0 and before. They keep the scores that were reported for them, also with `merge
    /// --assignment`.
    AsReleased,
}

impl IfUnclear {
    fn of_earlier_results() -> IfUnclear {
        IfUnclear::AsReleased
    }
}

fn is_zero(count: &u32) -> bool {
    *count == 0
}

impl LateRule {
    /// The deadline, if there is one.
    pub fn due(&self) -> Option<Time> {
        DateTime::parse_from_rfc3339(self.due.as_ref()?).ok()
    }

    /// The time zone, if there is one.
    pub fn zone(&self) -> Option<Zone> {
        Zone::named(self.time_zone.as_ref()?)
    }

    /// The time from which the days late are counted, for work that was handed in at this time.
    pub fn less_grace(&self, handed_in: Time) -> Time {
        handed_in - TimeDelta::minutes(self.grace_minutes.into())
    }

    /// The percentage of the earned points that it costs to be `days` days late, the free ones included.
    pub fn percent(&self, days: u32) -> f64 {
        let percent = (self.percent_per_day * f64::from(days.saturating_sub(self.free_days))).min(self.max_percent);
        (percent * 100.0).round() / 100.0
    }
}

/// How many periods of 24 hours have begun after the deadline. Parts of a second don't count.
pub fn days_late(handed_in: Time, deadline: Time) -> u32 {
    let late_s = (handed_in - deadline).num_seconds().max(0);
    u32::try_from((late_s + DAY_S - 1) / DAY_S).unwrap_or(u32::MAX)
}

/// How many days of the calendar of `zone` have begun after the deadline. Each begins at the deadline's time of day.
pub fn days_in(zone: &Zone, handed_in: Time, deadline: Time) -> u32 {
    let periods = days_late(handed_in, deadline);
    let is_within = |days: &u32| zone.days_after(deadline, *days).is_none_or(|end| days_late(handed_in, end) == 0);
    // Changes of clocks move the count by at most one, and never decide whether something is late at all.
    let fewest = periods.saturating_sub(1).max(1);
    if periods == 0 { 0 } else { (fewest..=periods).find(is_within).unwrap_or(periods.saturating_add(1)) }
}

/// A moment for people: `20 November 2026 at 23:59:59 (UTC+01:00)`.
pub fn format_time(time: Time) -> String {
    let offset = if time.offset().local_minus_utc() == 0 { String::new() } else { time.offset().to_string() };
    format!("{} (UTC{offset})", time.format("%-d %B %Y at %H:%M:%S"))
}

/// The table as it is written.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct WrittenLate {
    due: Option<Spanned<Value>>,
    #[serde(alias = "timezone")]
    time_zone: Option<Spanned<String>>,
    percent_per_day: Spanned<Number<f64>>,
    max_percent: Option<Spanned<Number<f64>>>,
    grace_minutes: Option<Number<u32>>,
    free_days: Option<Number<u32>>,
    if_unclear: Option<WrittenIfUnclear>,
}

#[derive(Clone, Copy, Deserialize)]
#[serde(rename_all = "snake_case")]
enum WrittenIfUnclear {
    Withhold,
    Assume,
}

impl WrittenLate {
    pub(super) fn rule(&self, file: TomlFile<'_>) -> Result<LateRule, Failure> {
        let percent = |written: &Spanned<Number<f64>>| match written.as_ref().0 {
            percent if (0.0..=100.0).contains(&percent) => Ok(percent),
            other => {
                let what = format!("a penalty can't be {other} percent.\n\nWrite a number from 0 to 100.");
                Err(file.error_at(written.span(), &what))
            }
        };
        let zone =
            |name: &Spanned<String>| Zone::from_input(name.as_ref()).map_err(|what| file.error_at(name.span(), &what));
        let zone = self.time_zone.as_ref().map(zone).transpose()?;
        let due = self.due.as_ref().map(|due| file.deadline(due, zone.as_ref())).transpose()?;
        Ok(LateRule {
            due: due.as_ref().map(|due| due.time.to_rfc3339()),
            time_zone: zone.or_else(|| due?.zone).map(|zone| zone.name().to_owned()),
            percent_per_day: percent(&self.percent_per_day)?,
            max_percent: self.max_percent.as_ref().map_or(Ok(100.0), percent)?,
            grace_minutes: self.grace_minutes.map_or(0, |minutes| minutes.0),
            free_days: self.free_days.map_or(0, |days| days.0),
            if_unclear: match self.if_unclear {
                None | Some(WrittenIfUnclear::Withhold) => IfUnclear::Withhold,
                Some(WrittenIfUnclear::Assume) => IfUnclear::Assume,
            },
        })
    }
}
