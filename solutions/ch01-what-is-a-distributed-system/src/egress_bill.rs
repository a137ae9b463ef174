//! Fallacy 7: "Transport cost is zero." That is false: moving data costs money.
//!
//! Contract: `harness/ch01/src/egress_bill/contract.rs`. Lesson: `cargo xtask lesson egress_bill`.

// learner: begin
use std::collections::{BTreeMap, BTreeSet};
// learner: end
use std::sync::Arc;
// learner: begin
use std::time::Duration;
// learner: end

use async_trait::async_trait;
use ch01::egress_bill::{Catalog, Query, QueryError, QueryPlanner, Regions, Row};
// learner: begin
use ch01::egress_bill::{Aggregate, PartitionId, Region, Select, Subquery, Value};
use tokio::task::JoinSet;
use tokio::time::{Instant, timeout};
// learner: |
// learner: | // You will probably need these too.
// learner: | #[allow(unused_imports)]
// learner: | use ch01::egress_bill::{Aggregate, PartitionId, Region, Select, Subquery, Value};
// learner: end

/// Asks the regions that are cheap, and moves answers instead of data.
pub struct Planner {
    regions: Arc<dyn Regions>,
    catalog: Catalog,
}

#[async_trait]
impl QueryPlanner for Planner {
    fn new(regions: Arc<dyn Regions>, catalog: Catalog) -> Self {
        Planner { regions, catalog }
    }

    async fn run(&self, query: Query) -> Result<Vec<Row>, QueryError> {
        // learner: begin
        // learner: | let _ = (&self.regions, &self.catalog, query);
        // learner: | todo!("stage 1: ask one region for each partition, and collect the rows")
        let deadline = Instant::now() + Duration::from_millis(query.deadline_ms);
        let mut asked = Asked { deadline, from: BTreeMap::new(), failed: BTreeSet::new(), replies: JoinSet::new() };
        let mut rows = Vec::new();
        self.ask(&mut asked, &query, self.catalog.replicas.keys().copied())?;
        while !asked.from.is_empty() {
            let reply = asked.replies.join_next().await.expect("every partition has been asked for");
            let Reply { region, partitions, rows: came } = reply.expect("asking a region does not panic");
            match came {
                Some(came) => {
                    asked.from.retain(|partition, _| !partitions.contains(partition));
                    rows.extend(came);
                }
                None => {
                    asked.failed.insert(region);
                    let lost = asked.awaited_from(region);
                    self.ask(&mut asked, &query, lost)?;
                }
            }
        }
        Ok(match &query.select {
            Select::Rows(_) => rows,
            Select::Groups { by, of } => merge(rows, by.is_some(), of),
        })
        // learner: end
    }
}

// learner: begin
/// The outcome of asking a region. The rows are `None` if the region failed.
struct Reply {
    region: Region,
    partitions: Vec<PartitionId>,
    rows: Option<Vec<Row>>,
}

/// The subqueries in flight for a query. Dropping this gives up on all of them.
struct Asked {
    deadline: Instant,
    /// For each partition that has not arrived yet, the region that it is expected from.
    from: BTreeMap<PartitionId, Region>,
    failed: BTreeSet<Region>,
    replies: JoinSet<Reply>,
}

impl Asked {
    /// All partitions that a region still owes, from any subquery.
    fn awaited_from(&self, region: Region) -> Vec<PartitionId> {
        self.from.iter().filter(|(_, from)| **from == region).map(|(partition, _)| *partition).collect()
    }
}

impl Planner {
    /// Asks for these partitions: each region once, all at the same time.
    fn ask(
        &self,
        asked: &mut Asked,
        query: &Query,
        partitions: impl IntoIterator<Item = PartitionId>,
    ) -> Result<(), QueryError> {
        let mut plan: BTreeMap<Region, Vec<PartitionId>> = BTreeMap::new();
        for partition in partitions {
            let region = self.cheapest(partition, asked)?;
            asked.from.insert(partition, region);
            plan.entry(region).or_default().push(partition);
        }
        for (region, partitions) in plan {
            let filter = query.filter.clone();
            let subquery = Subquery { partitions: partitions.clone(), filter, select: pushed_down(&query.select) };
            let regions = self.regions.clone();
            let patience = self.answers_within(region);
            asked.replies.spawn(async move {
                let came = timeout(patience, regions.execute(region, subquery)).await;
                Reply { region, partitions, rows: came.ok().and_then(Result::ok) }
            });
        }
        Ok(())
    }

    /// The region to read a partition from: the cheapest one that can still answer in time. Home costs nothing.
    fn cheapest(&self, partition: PartitionId, asked: &Asked) -> Result<Region, QueryError> {
        let left = asked.deadline - Instant::now();
        let alive: Vec<Region> = self.catalog.replicas[&partition].difference(&asked.failed).copied().collect();
        if alive.is_empty() {
            return Err(QueryError::Unavailable(partition));
        }
        alive
            .into_iter()
            .filter(|region| self.answers_within(*region) <= left)
            .min_by_key(|region| self.catalog.price(*region, self.catalog.home))
            .ok_or(QueryError::TooLate(partition))
    }

    fn answers_within(&self, region: Region) -> Duration {
        Duration::from_millis(self.catalog.answers_within_ms[&region])
    }
}

/// The part of a select that a region computes. Partial averages can't be merged, but their sums and counts can.
fn pushed_down(select: &Select) -> Select {
    match select {
        Select::Rows(columns) => Select::Rows(columns.clone()),
        Select::Groups { by, of } => Select::Groups { by: *by, of: of.iter().flat_map(|of| parts(*of)).collect() },
    }
}

/// The parts that an aggregate is computed from.
fn parts(of: Aggregate) -> Vec<Aggregate> {
    match of {
        Aggregate::Average(column) => vec![Aggregate::Sum(column), Aggregate::Count],
        whole => vec![whole],
    }
}

/// Merges the groups of several regions: rows of the [`pushed_down`] select become rows of the query.
fn merge(rows: Vec<Row>, keyed: bool, of: &[Aggregate]) -> Vec<Row> {
    let parts: Vec<Aggregate> = of.iter().flat_map(|of| parts(*of)).collect();
    let nothing = || parts.iter().map(|part| (*part == Aggregate::Count).then_some(0)).collect();
    let mut groups: BTreeMap<Option<i128>, Vec<Option<i128>>> = BTreeMap::new();
    if !keyed {
        groups.insert(None, nothing());
    }
    for row in rows {
        let mut values = row.into_iter().map(int);
        let key = if keyed { values.next().flatten() } else { None };
        let group = groups.entry(key).or_insert_with(nothing);
        for ((part, so_far), value) in parts.iter().zip(group).zip(values) {
            *so_far = combine(*part, *so_far, value);
        }
    }
    let finish = |(key, group): (Option<i128>, Vec<Option<i128>>)| {
        let mut group = group.into_iter();
        let aggregates: Vec<Value> = of.iter().map(|of| finished(*of, &mut group)).collect();
        key.map(Value::Int).into_iter().chain(aggregates).collect()
    };
    groups.into_iter().map(finish).collect()
}

fn int(value: Value) -> Option<i128> {
    match value {
        Value::Int(value) => Some(value),
        Value::Null | Value::Float(_) => None,
    }
}

/// Merges two values of one part. A region without matching rows has no minimum, which is different from a minimum of
/// zero.
fn combine(part: Aggregate, one: Option<i128>, other: Option<i128>) -> Option<i128> {
    let (Some(a), Some(b)) = (one, other) else { return one.or(other) };
    Some(match part {
        Aggregate::Min(_) => a.min(b),
        Aggregate::Max(_) => a.max(b),
        Aggregate::Count | Aggregate::Sum(_) | Aggregate::Average(_) => a + b,
    })
}

/// Computes the value of one aggregate from the group's next parts.
fn finished(of: Aggregate, group: &mut impl Iterator<Item = Option<i128>>) -> Value {
    let mut next = || group.next().flatten();
    match of {
        Aggregate::Average(_) => match (next(), next()) {
            (Some(sum), Some(count)) => Value::Float(sum as f64 / count as f64),
            _ => Value::Null,
        },
        _ => next().map_or(Value::Null, Value::Int),
    }
}
// learner: end
