//! What changes a mark after its checks: an override, extra credit, a late penalty.

use serde::{Deserialize, Serialize};

use crate::assignment::late::{self, Time};
use crate::plain;

/// Points that an instructor gives for an exercise.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Override {
    /// The points, from 0 to what the exercise is worth, rounded to hundredths.
    pub points: f64,
    /// The reason, for the student to read.
    pub reason: String,
}

// Its points are never NaN.
impl Eq for Override {}

impl Override {
    /// The override in words, for an exercise that is worth `max_score`.
    pub fn describe(&self, max_score: f64) -> String {
        let points = plain::points(self.points);
        let most = plain::points(max_score);
        format!("The instructor gives {points} of {most} points. Reason: {}", self.reason)
    }
}

/// Points that an instructor adds to an exercise. With them it can earn more than it is worth.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct ExtraCredit {
    /// The points, rounded to hundredths.
    pub points: f64,
    /// The reason, for the student to read.
    pub reason: String,
}

impl ExtraCredit {
    /// The extra credit in words.
    pub fn describe(&self) -> String {
        let unit = if self.points == 1.0 { "point" } else { "points" };
        format!("The instructor adds {} {unit} of extra credit. Reason: {}", plain::points(self.points), self.reason)
    }
}

/// The late penalty of an exercise. Its times are the same for every exercise, so the JSON has them once, in a note.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Penalty {
    /// How late the submission is; a day that has begun counts, and so does a free one.
    pub days: u32,
    /// The percentage of the earned points that is deducted, from 0 to 100.
    pub percent: f64,
    /// The deduction in points, rounded down to hundredths.
    pub points: f64,
    /// The deadline of this submission, extensions included, if it is known.
    #[serde(skip)]
    pub due: Option<Time>,
    /// When it was handed in, if that is known.
    #[serde(skip)]
    pub handed_in: Option<Time>,
    /// The grace period, if it has saved a day; otherwise 0.
    #[serde(skip)]
    pub grace_minutes: u32,
    /// How many of the `days` are free.
    #[serde(skip)]
    pub free_days: u32,
}

impl Penalty {
    /// Whether the work is late, but the grace period or the free days make that cost nothing.
    pub(crate) fn is_forgiven(&self) -> bool {
        self.percent == 0.0 && (self.grace_minutes > 0 || self.free_days > 0)
    }

    /// The penalty in words. They are the same for every exercise of a submission.
    pub fn describe(&self) -> String {
        let times = match (self.due.map(late::format_time), self.handed_in.map(late::format_time)) {
            (Some(due), Some(time)) => format!("Due {due}, handed in {time}. "),
            (Some(due), None) => format!("Due {due}; the time of handing in is not known. "),
            (None, Some(time)) => format!("Handed in {time}. "),
            (None, None) => String::new(),
        };
        let counted = |count: u32, unit: &str| report::text::plural(count.into(), unit);
        let grace = match self.grace_minutes {
            0 => String::new(),
            minutes => format!(" with the grace period of {}", counted(minutes, "minute")),
        };
        let late = counted(self.days, "day");
        let percent = plain::points(self.percent);
        let free = counted(self.free_days, "free late day");
        match (self.days.saturating_sub(self.free_days), self.free_days) {
            (0, 0) => format!("{times}Counted as on time{grace}."),
            (_, 0) => format!("{times}Counted as {late} late{grace}, which costs {percent} % of the points earned."),
            (0, _) => format!("{times}Counted as {late} late{grace}. That uses {free}, and costs nothing."),
            (rest, _) => format!(
                "{times}Counted as {late} late{grace}. That uses {free} and leaves {}, which costs {percent} % of the \
                 points earned.",
                counted(rest, "day")
            ),
        }
    }
}
