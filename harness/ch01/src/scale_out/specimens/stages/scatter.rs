//! Each free worker gets the next task. Nothing may fail.

use std::sync::Arc;

use async_trait::async_trait;
use ch01::scale_out::{Cluster, Coordinator, JobError, Policy, Source, Tally, WorkerId};
use tokio::task::JoinSet;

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
        let mut free: Vec<WorkerId> = (0..self.policy.workers).map(WorkerId).collect();
        let mut executions = JoinSet::new();
        let mut tally = Tally::default();
        loop {
            while let Some(worker) = free.pop() {
                let Some(task) = self.source.next().await else { break };
                let cluster = self.cluster.clone();
                executions.spawn(async move { (worker, cluster.execute(worker, task).await) });
            }
            let Some(ended) = executions.join_next().await else { return Ok(tally) };
            let (worker, Ok(result)) = ended.unwrap() else { todo!("stage 2: execute a lost task again") };
            tally.add(result);
            free.push(worker);
        }
    }
}
