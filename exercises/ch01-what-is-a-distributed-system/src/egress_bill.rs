//! Fallacy 7: "Transport cost is zero." That is false: moving data costs money.
//!
//! Contract: `harness/ch01/src/egress_bill/contract.rs`. Lesson: `cargo xtask lesson egress_bill`.

use std::sync::Arc;

use async_trait::async_trait;
use ch01::egress_bill::{Catalog, Query, QueryError, QueryPlanner, Regions, Row};

// You will probably need these too.
#[allow(unused_imports)]
use ch01::egress_bill::{Aggregate, PartitionId, Region, Select, Subquery, Value};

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
        let _ = (&self.regions, &self.catalog, query);
        todo!("stage 1: ask one region for each partition, and collect the rows")
    }
}
