//! Why we build distributed systems.
//!
//! Contract: `harness/ch01/src/scale_out/contract.rs`. Lesson: `cargo xtask lesson scale_out`.

use std::sync::Arc;

use async_trait::async_trait;
use ch01::scale_out::{Cluster, Coordinator, JobError, Policy, Source, Tally};

// You will probably need these too.
#[allow(unused_imports)]
use ch01::scale_out::{Task, WorkerError, WorkerId};

/// Hands out the tasks of a job, and gathers the results.
pub struct Scatter {
    source: Arc<dyn Source>,
    cluster: Arc<dyn Cluster>,
    policy: Policy,
}

#[async_trait]
impl Coordinator for Scatter {
    fn new(source: Arc<dyn Source>, cluster: Arc<dyn Cluster>, policy: Policy) -> Self {
        Scatter { source, cluster, policy }
    }

    async fn run(&self) -> Result<Tally, JobError> {
        let _ = (&self.source, &self.cluster, &self.policy);
        todo!("stage 1: give every free worker a task, and add up what comes back")
    }
}
