//! A lost task is executed again, and its worker gets no other.

use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use ch01::scale_out::{Cluster, Coordinator, JobError, Policy, Source, Tally, WorkerId};
use tokio::task::JoinSet;
use tokio::time::timeout;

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
        let mut lost = Vec::new();
        let mut tally = Tally::default();
        loop {
            while let Some(&worker) = free.last() {
                let mut task = lost.pop();
                if task.is_none() && executions.len() < self.policy.max_open as usize {
                    task = self.source.next().await;
                }
                let Some(task) = task else { break };
                free.pop();
                let (cluster, limit) = (self.cluster.clone(), Duration::from_millis(self.policy.timeout_ms));
                executions.spawn(async move { (worker, task, timeout(limit, cluster.execute(worker, task)).await) });
            }
            let Some(ended) = executions.join_next().await else { return Ok(tally) };
            match ended.unwrap() {
                (worker, _, Ok(Ok(result))) => {
                    tally.add(result);
                    free.push(worker);
                }
                (_, task, _) => lost.push(task),
            }
        }
    }
}
