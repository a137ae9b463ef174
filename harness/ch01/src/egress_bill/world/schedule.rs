//! The contents of a schedule, which is the input of a run: regions, partitions, queries and faults.
//!
//! The table's partitions are entries of the schedule, each with its rows, so that shrinking leaves only the partitions
//! that matter.
//!
//! The term *main query* is defined in `egress_bill/mod.rs`.

use std::collections::BTreeMap;
use std::fmt;

use render::explain::plural;

use super::super::contract::*;
use super::table::{QueryText, StoredRow};
use crate::story;

/// The time within which every query must end. It is enough for all regions to time out, one after the other.
pub const MAX_QUERY_MS: u64 = 200_000;

/// How long a query may take: until its deadline, but no longer than [`MAX_QUERY_MS`].
pub fn due_ms(query: &Query) -> u64 {
    query.deadline_ms.min(MAX_QUERY_MS)
}

/// The fixed settings of a schedule.
#[derive(Clone, Debug)]
pub struct Setup {
    pub home: Region,
    /// The prices and the latencies are those that the planner finds in its catalog.
    pub prices: Vec<Price>,
    pub answers_within_ms: BTreeMap<Region, u64>,
}

/// A step of the workload, a part of the table, or a fault.
#[derive(Clone, Debug, PartialEq)]
pub enum Entry {
    /// A partition, with its rows and replicas.
    Partition { id: PartitionId, rows: Vec<StoredRow>, replicas: Vec<Replica> },
    /// `count` partitions, numbered from `first`, that differ only in their order numbers.
    Alike { first: PartitionId, count: u32, rows: Vec<StoredRow>, replicas: Vec<Replica> },
    /// The query.
    Ask { home: Region, query: Query },
    /// A region has this fault from the beginning of the main query.
    Faulty(Region, Fault),
    /// Regions may answer much sooner than the catalog says.
    Uneven,
    /// Another caller asks a query, this long after the main query began.
    Beside { query: Query, after_ms: u64 },
    /// The planner had an earlier query, sometimes many times. Regions may have been down then. With `quick`,
    /// the other regions answered at once. `down` says for each of its regions whether it was silent.
    Earlier { query: Query, times: u32, down: Vec<(Region, bool)>, quick: bool },
    /// The planner has nothing to do until this time of the run.
    Idle { until_ms: u64 },
    /// This many other callers ask the same query at the same time.
    Crowd { others: u32 },
}

/// How a region departs from its usual behavior.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fault {
    /// The region returns errors.
    Refuses,
    /// The region returns errors after this many milliseconds, which decides whether they overtake an earlier subquery.
    RefusesAfter(u64),
    /// The region never answers.
    Silent,
    /// The region answers the first subquery, and is down from then on.
    Fades { silent: bool },
    /// The region never answers the first subquery. It refuses later subqueries, or answers them until it has failed.
    Stalls { refuses: bool },
    /// The region answers at once, if the reply arrives before this time. Otherwise it is silent.
    QuickUntil(u64),
    /// The region is down for the subqueries that are sent before this time of the run.
    DownUntil { ms: u64, silent: bool },
}

impl Fault {
    /// The fault of a region that is down for a while.
    pub fn down(silent: bool) -> Self {
        if silent { Fault::Silent } else { Fault::Refuses }
    }
}

/// A replica, with the price and the latency of its region, so that a failure report can show them.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Replica {
    pub region: Region,
    /// Picodollars per byte from this region to home; `None` for home itself.
    pub picodollars: Option<u64>,
    pub within_ms: u64,
}

impl fmt::Display for Replica {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Replica { region, picodollars, within_ms } = self;
        match picodollars {
            Some(price) => write!(out, "{region} ({price} p$ a byte, {within_ms} ms)"),
            None => write!(out, "{region} (at home, {within_ms} ms)"),
        }
    }
}

/// Failure reports use the alternate form, `{:#}`. The plain form must not change: replay tokens hold a digest of it.
impl fmt::Display for Entry {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let how = |silent: &bool| if *silent { "silent" } else { "down" };
        match self {
            Entry::Partition { id, rows, replicas } => {
                let replicas: Vec<String> = replicas.iter().map(ToString::to_string).collect();
                write!(out, "partition {} has {} in {}", id.0, plural(rows.len() as u64, "row"), replicas.join(" and "))
            }
            Entry::Alike { first, count, rows, replicas } => {
                let replicas: Vec<String> = replicas.iter().map(ToString::to_string).collect();
                let rows = plural(rows.len() as u64, "row");
                write!(out, "{count} partitions, from {} on, have {rows} each in {}", first.0, replicas.join(" and "))
            }
            Entry::Ask { home, query } => {
                let within = within(out, query.deadline_ms);
                write!(out, "{home} asks for {}, {within}", QueryText(&query.select, &query.filter))
            }
            Entry::Faulty(region, fault) => match fault {
                Fault::Silent => write!(out, "{region} is down and does not answer at all"),
                Fault::Refuses | Fault::RefusesAfter(_) => write!(out, "{region} is down and answers with an error"),
                Fault::Fades { silent } => write!(out, "{region} answers one subquery, and is then {}", how(silent)),
                Fault::Stalls { refuses: true } => write!(out, "{region} ignores one subquery, and refuses the others"),
                Fault::Stalls { refuses: false } => write!(out, "{region} ignores one subquery, and answers the next"),
                Fault::QuickUntil(ms) if out.alternate() => {
                    write!(out, "{region} answers at once until {ms} ms, and is then silent")
                }
                Fault::QuickUntil(ms) => write!(out, "{region} answers at once until {ms} ms"),
                Fault::DownUntil { ms, silent } => write!(out, "{region} is {} until {ms} ms", how(silent)),
            },
            Entry::Uneven => out.write_str("regions sometimes answer much sooner than the catalog says"),
            Entry::Beside { query, after_ms } => {
                let words = QueryText(&query.select, &query.filter);
                let within = within(out, query.deadline_ms);
                let when = match after_ms {
                    _ if !out.alternate() => format!("at {after_ms} ms"),
                    0 => "at the same time".to_owned(),
                    _ => format!("{after_ms} ms after the query begins"),
                };
                write!(out, "{when}, another caller asks for {words}, {within}")
            }
            Entry::Earlier { query, times, down, quick } => {
                let words = QueryText(&query.select, &query.filter);
                let times = plural(u64::from(*times), "time");
                let within = within(out, query.deadline_ms);
                write!(out, "before that, the planner was asked for {words}, {times}, {within}")?;
                out.write_str(if *quick { ", with quick replies" } else { "" })?;
                let down: Vec<String> =
                    down.iter().map(|(region, silent)| format!("{region} was {}", how(silent))).collect();
                let recovered = match down.len() {
                    0 => return Ok(()),
                    1 => "it has",
                    _ => "they have",
                };
                write!(out, ", when {}; {recovered} recovered since", down.join(" and "))
            }
            Entry::Idle { until_ms } => write!(out, "the planner has nothing to do until it is {until_ms} ms old"),
            Entry::Crowd { others } => {
                write!(out, "{} ask the same query at the same time", plural(u64::from(*others), "other caller"))
            }
        }
    }
}

/// A deadline in words.
fn within(out: &fmt::Formatter<'_>, deadline_ms: u64) -> String {
    if deadline_ms == u64::MAX {
        "however long it takes".to_owned()
    } else if deadline_ms == 0 && out.alternate() {
        "with no time to wait (`deadline_ms` is 0)".to_owned()
    } else {
        format!("within {} ms", story::number_for(out, deadline_ms))
    }
}
