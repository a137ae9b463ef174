//! How a proof hands its problems to `ci` while it is still running.
//!
//! `ci` keeps the output of a program until that ends, which may take hours. So it sets [`VARIABLE`] for a proof. The
//! proof then writes each problem as one line of JSON as soon as it is found, and leaves it out of its summary.

use std::env;

use serde::{Deserialize, Serialize};
use system::stdout;

/// The variable by which `ci` asks for announcements.
pub const VARIABLE: &str = "FAULTLINES_ANNOUNCE";

#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Announcement {
    problem: String,
}

/// Whether problems are announced. If not, the summary has to list them.
pub fn is_wanted() -> bool {
    env::var_os(VARIABLE).is_some()
}

/// Announces these problems of an exercise, if that [is wanted](is_wanted).
pub fn problems(exercise: &str, problems: &[String]) {
    if is_wanted() {
        for problem in problems {
            stdout::print_json(&Announcement { problem: format!("{exercise}: {problem}") });
        }
    }
}

/// The problem that a line of output announces, with its exercise. It may have several lines.
pub(crate) fn read(line: &[u8]) -> Option<String> {
    serde_json::from_slice(line).ok().map(|Announcement { problem }| problem)
}
