//! One subquery after the other, each to the first replica of a partition.

use std::sync::Arc;

use async_trait::async_trait;
use ch01::egress_bill::{Catalog, Query, QueryError, QueryPlanner, Regions, Row, Select, Subquery};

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
            let (filter, select) = (query.filter.clone(), query.select.clone());
            let subquery = Subquery { partitions: vec![*partition], filter, select };
            rows.extend(self.regions.execute(*held.first().unwrap(), subquery).await.unwrap());
        }
        match query.select {
            Select::Rows(_) => Ok(rows),
            Select::Groups { .. } => todo!("stage 2: merge the groups of all replies"),
        }
    }
}
