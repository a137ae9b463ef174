//! The history of a run, which the rules read: the queries, the subqueries that the planner sent, and their replies.
//!
//! A history is about the main query only.
//!
//! The term *main query* is defined in `egress_bill/mod.rs`.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use sim::EventId;

use super::super::contract::*;
use super::table::{self, StoredRow};

/// Everything that was observed in a run.
pub struct History {
    pub catalog: Catalog,
    pub table: BTreeMap<PartitionId, Vec<StoredRow>>,
    /// Regions that are down, or will be.
    pub dead: BTreeSet<Region>,
    /// The query, or `None` if no query was asked. If several callers asked it, this is the slowest call.
    pub query: Option<QueryRecord>,
    /// How many callers asked the query.
    pub callers: u32,
    /// All other queries: the earlier ones, then the other callers of the main query, then the concurrent ones.
    pub others: Vec<OtherQuery>,
    /// When this query and the queries beside it began.
    pub starts_ms: Vec<u64>,
    /// The subqueries since this query began. All times are counted from that moment.
    pub subqueries: Vec<SubqueryRecord>,
    /// The earlier queries whose subqueries are known for certain, each as a run of its own.
    pub earlier: Vec<History>,
}

impl History {
    /// The different queries that ran beside the main query, each with the regions that were down for it.
    // They come last in `others`, and `starts_ms` has one entry for each of them and one for the main query.
    pub fn concurrent_queries(&self) -> impl Iterator<Item = &OtherQuery> {
        self.others.iter().rev().take(self.starts_ms.len() - 1)
    }
}

/// A query that ran before the main query, or concurrently with it.
#[derive(Clone)]
pub struct OtherQuery {
    pub record: QueryRecord,
    /// The regions that were down while it ran.
    pub dead: BTreeSet<Region>,
}

/// The query, as its caller saw it.
#[derive(Clone, Debug)]
pub struct QueryRecord {
    pub query: Query,
    /// When the query began, in the time of the run.
    pub began_ms: u64,
    pub took_ms: u64,
    /// Whether a region failed while the query ran.
    pub has_met_a_failure: bool,
    /// The event at which the query ended.
    pub ended: EventId,
    /// The first event after the deadline, if the query was still running then.
    pub overdue: Option<EventId>,
    pub outcome: Outcome,
}

impl QueryRecord {
    /// The time of the run, as a failure report shows it, at which the query was this old.
    pub fn run_ms(&self, age_ms: u64) -> u64 {
        self.began_ms + age_ms
    }
}

/// How a query ended.
#[derive(Clone, Debug, PartialEq)]
pub enum Outcome {
    Returned(Result<Vec<Row>, QueryError>),
    /// The query had still not returned long after its deadline.
    Never,
}

impl fmt::Display for Outcome {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Outcome::Returned(Ok(rows)) => out.write_str(&table::show(rows)),
            Outcome::Returned(Err(error)) => write!(out, "the error {error:?}"),
            Outcome::Never => write!(out, "no result {OVERTIME_MS} ms after it was due"),
        }
    }
}

/// A subquery, as the region saw it.
#[derive(Clone, Debug)]
pub struct SubqueryRecord {
    pub region: Region,
    pub subquery: Subquery,
    pub at_ms: u64,
    /// When the planner first knew that the region had failed, or would have known if it had waited long enough.
    pub failed_ms: Option<u64>,
    /// When the planner received the reply, if it was waiting for it.
    pub replied_ms: Option<u64>,
    /// The region's reply, if it sent one.
    pub reply: Option<ReplyRecord>,
}

/// The size and the cost of a region's reply.
#[derive(Clone, Copy, Debug)]
pub struct ReplyRecord {
    pub rows: u64,
    /// The number of values in all rows together.
    pub values: u64,
    pub bytes: u64,
    pub picodollars: u64,
    /// When the region sent the reply, in the time of the run.
    pub sent_ms: u64,
    /// The event at which the reply arrived, if the planner was waiting for it.
    pub arrival: Option<EventId>,
}

/// Events that are counted in each run. A check passes only if the events that it names have occurred.
pub mod evidence {
    pub const REPLIED: &str = "a region replies";
    pub const CROSSED: &str = "a result crosses a border";
    pub const DOWN: &str = "a region that is down returns an error";
    pub const SILENT: &str = "a region that is asked stays silent";
}

/// How long the checker still waits for a query after its deadline. The query has broken the contract by then; the wait
/// only lets a report tell a late result from none.
pub const OVERTIME_MS: u64 = 2_000;
