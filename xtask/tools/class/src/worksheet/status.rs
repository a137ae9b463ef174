//! The column "Status": `Submitted for grading - 2 days 3 hours late - Extension granted until: …`, in any language.

use chrono::TimeDelta;

/// Moodle states a delay in two neighbouring units, such as days and hours. These are the pairs, in seconds.
const UNITS_S: [(i64, i64); 4] = [(86_400, 3_600), (3_600, 60), (60, 1), (1, 1)];

/// The other states in which Moodle has files that were not submitted, in English.
const UNSUBMITTED: [&str; 2] = ["Reopened", "No submission"];

/// The parts of a status.
#[derive(Default)]
pub(super) struct Status<'w> {
    /// The state, if it is not that of submitted work.
    pub unsubmitted: Option<&'w str>,
    /// The one or two numbers that say how late it is. Empty if Moodle does not call it late.
    delay: Vec<i64>,
    pub extension: Option<&'w str>,
}

impl<'w> Status<'w> {
    pub fn of(cell: &'w str) -> Status<'w> {
        let mut parts = cell.split(" - ");
        // The language packs write `Draft (not submitted)` with brackets, and no other state.
        let is_unsubmitted = |state: &&str| state.contains(['(', '（']) || UNSUBMITTED.contains(state);
        let mut status =
            Status { unsubmitted: parts.next().map(str::trim).filter(is_unsubmitted), ..Status::default() };
        for part in parts {
            let numbers: Vec<&str> = part.split(|c: char| !c.is_numeric()).filter(|it| !it.is_empty()).collect();
            match numbers.len() {
                0 => {}
                1 | 2 => status.delay = numbers.iter().filter_map(|it| it.parse::<u16>().ok()).map(i64::from).collect(),
                _ => status.extension = Some(part.trim_end_matches([' ', '-'])),
            }
        }
        status
    }

    /// Whether Moodle calls the work late. Of a draft it only says how long it is overdue.
    pub fn is_late(&self) -> Option<bool> {
        self.unsubmitted.is_none().then_some(!self.delay.is_empty())
    }

    /// The shortest and the longest delay of each reading. The units are words of any language, so each pair is one.
    pub fn delays(&self) -> impl Iterator<Item = [TimeDelta; 2]> {
        let second = self.delay.get(1).copied().unwrap_or(0);
        self.delay.first().copied().into_iter().flat_map(move |first| {
            UNITS_S.map(|(large_s, small_s)| {
                let shortest_s = first * large_s + second * small_s;
                [shortest_s, shortest_s + small_s - 1].map(TimeDelta::seconds)
            })
        })
    }
}
