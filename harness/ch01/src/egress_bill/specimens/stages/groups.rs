//! Merges partial aggregates. It still asks the first replica of each partition, one after the other.

use std::collections::BTreeMap;
use std::sync::Arc;

use async_trait::async_trait;
use ch01::egress_bill::{Aggregate, Catalog, Query, QueryError, QueryPlanner, Regions, Row, Select, Subquery, Value};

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
        let mut rows = Vec::new();
        for (partition, held) in &self.catalog.replicas {
            let (filter, select) = (query.filter.clone(), pushed_down(&query.select));
            let subquery = Subquery { partitions: vec![*partition], filter, select };
            rows.extend(self.regions.execute(*held.first().unwrap(), subquery).await.unwrap());
        }
        Ok(match &query.select {
            Select::Rows(_) => rows,
            Select::Groups { by, of } => merge(rows, by.is_some(), of),
        })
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
