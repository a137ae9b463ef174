//! A task owns the state, and calls ask it over a channel. Uses equal jitter, numbered keys, and the generic cell rate
//! algorithm instead of a bucket. A call that may not retry yet waits until it may.

use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use harness::Random;
use ch01::flaky_rpc::{
    Attempt, CallError, Charge, IdempotencyKey, Policy, Receipt, RpcClient, Transport, TransportError,
};
use rand::RngExt;
use tokio::sync::{mpsc, oneshot};
use tokio::time::{Instant, sleep_until, timeout_at};

enum Ask {
    Key(oneshot::Sender<IdempotencyKey>),
    Backoff { retry: u32, wait: oneshot::Sender<Duration> },
    Permit { actor: mpsc::UnboundedSender<Ask>, to: oneshot::Sender<Result<Permit, Instant>> },
    Refund,
}

/// The right to one retry. If its call is dropped while it is on its way, it goes back to the budget.
struct Permit(Option<mpsc::UnboundedSender<Ask>>);

impl Permit {
    fn spend(mut self) {
        self.0 = None;
    }
}

impl Drop for Permit {
    fn drop(&mut self) {
        if let Some(actor) = &self.0 {
            let _ = actor.send(Ask::Refund);
        }
    }
}

pub struct Client {
    transport: Arc<dyn Transport>,
    policy: Policy,
    actor: mpsc::UnboundedSender<Ask>,
}

struct Actor {
    policy: Policy,
    random: Random,
    name: u64,
    keys: u64,
    /// When the last granted retry would have been due if all retries had kept to the rate.
    due: Instant,
}

impl Actor {
    async fn run(mut self, mut asked: mpsc::UnboundedReceiver<Ask>) {
        while let Some(ask) = asked.recv().await {
            match ask {
                Ask::Key(to) => {
                    self.keys += 1;
                    let _ = to.send(IdempotencyKey(format!("{:016x}-{}", self.name, self.keys)));
                }
                Ask::Backoff { retry, wait } => {
                    let _ = wait.send(self.backoff(retry));
                }
                Ask::Permit { actor, to } => {
                    let _ = to.send(self.permit().map(|()| Permit(Some(actor))));
                }
                Ask::Refund => self.due -= self.interval(),
            }
        }
    }

    fn backoff(&mut self, retry: u32) -> Duration {
        let longest_ms = self.policy.backoff_cap_ms.min(self.policy.backoff_base_ms << (retry - 1).min(20));
        Duration::from_millis(self.random.random_range(longest_ms / 2..=longest_ms))
    }

    fn interval(&self) -> Duration {
        Duration::from_secs(1) / self.policy.retries_per_s
    }

    /// Grants a retry now, or says when to ask again.
    fn permit(&mut self) -> Result<(), Instant> {
        let interval = self.interval();
        let ahead = interval * (self.policy.retry_burst - 1);
        let now = Instant::now();
        if self.due > now + ahead {
            return Err(self.due - ahead);
        }
        self.due = self.due.max(now) + interval;
        Ok(())
    }
}

impl Client {
    async fn ask<T>(&self, ask: impl FnOnce(oneshot::Sender<T>) -> Ask) -> T {
        let (to, answer) = oneshot::channel();
        assert!(self.actor.send(ask(to)).is_ok(), "the actor lives as long as its client");
        answer.await.expect("the actor answers")
    }
}

#[async_trait]
impl RpcClient for Client {
    fn new(transport: Arc<dyn Transport>, policy: Policy, mut random: Random) -> Self {
        let (actor, asked) = mpsc::unbounded_channel();
        let name = random.random();
        tokio::spawn(Actor { policy, random, name, keys: 0, due: Instant::now() }.run(asked));
        Client { transport, policy, actor }
    }

    async fn call(&self, charge: Charge) -> Result<Receipt, CallError> {
        let deadline = Instant::now() + Duration::from_millis(self.policy.deadline_ms);
        let key = self.ask(Ask::Key).await;
        let mut last = None;
        let mut retry = 0;
        loop {
            let attempt_ends = deadline.min(Instant::now() + Duration::from_millis(self.policy.attempt_timeout_ms));
            let attempt = Attempt { key: key.clone(), charge };
            let mut not_before_ms = 0;
            match timeout_at(attempt_ends, self.transport.send(attempt)).await {
                Ok(Ok(reply)) if reply.answers == key => return Ok(reply.receipt),
                Ok(Err(TransportError::Rejected { reason })) => return Err(CallError::Rejected { reason }),
                Ok(Err(error)) => {
                    if let TransportError::Overloaded { retry_after_ms } = error {
                        not_before_ms = retry_after_ms;
                    }
                    last = Some(error);
                }
                Ok(Ok(_)) | Err(_) => {}
            }
            retry += 1;
            let not_before = Instant::now() + Duration::from_millis(not_before_ms);
            let mut permit = Err(not_before + self.ask(|wait| Ask::Backoff { retry, wait }).await);
            while let Err(at) = permit {
                if at >= deadline {
                    return Err(CallError::DeadlineExceeded { last });
                }
                sleep_until(at).await;
                permit = self.ask(|to| Ask::Permit { actor: self.actor.clone(), to }).await.map(Permit::spend);
            }
        }
    }
}
