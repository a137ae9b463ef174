//! What the evidence about a submission leaves open.
//!
//! Code that reads a submission never guesses. It records a [`Doubt`], which is stored with the results, and `withhold`
//! decides whether the score may be reported all the same.

use serde::{Deserialize, Serialize};

use crate::adjustments::Override;
use crate::times::Time;

/// Something that the evidence about a submission leaves open.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Doubt {
    /// What is open.
    pub about: About,
    /// The cause, in whole sentences. The student may read them.
    pub why: String,
}

/// What a [`Doubt`] leaves open.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum About {
    /// When it was handed in.
    Time {
        /// The earliest possible time, in seconds since 1970, if there is one.
        earliest_s: Option<i64>,
        /// The latest possible time.
        latest_s: Option<i64>,
    },
    /// Whether work counts that the student has never submitted.
    Draft,
    /// Whose work it is, or whether it is the one of theirs that counts.
    Owner,
    /// What the exercises would earn whose files were refused.
    RefusedFiles,
    /// Whether this exercise still counts. It has earned points in an earlier submission, and this one lacks it.
    LeftOut(String),
    /// Whether an override still applies. It was written for other code.
    OutdatedOverride {
        /// The exercise whose code has changed.
        exercise: String,
        /// The override as it was then.
        given: Override,
    },
}

impl Doubt {
    pub(crate) fn time(earliest: Option<Time>, latest: Option<Time>, why: impl Into<String>) -> Doubt {
        let [earliest_s, latest_s] = [earliest, latest].map(|time| time.as_ref().map(Time::timestamp));
        Doubt { about: About::Time { earliest_s, latest_s }, why: why.into() }
    }

    pub(crate) fn owner(why: impl Into<String>) -> Doubt {
        Doubt { about: About::Owner, why: why.into() }
    }
}
