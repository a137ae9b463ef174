//! The contract of `flaky_rpc`.
//!
//! All times are milliseconds of tokio's clock.

use std::sync::Arc;

use async_trait::async_trait;
use harness::Random;
use serde::{Deserialize, Serialize};

/// The most clients in a run.
pub const MOST_CLIENTS: u32 = 300;
/// The longest time for which a client is used, in minutes.
pub const LIFE_MINUTES: u64 = 20;
/// The most calls of one client.
pub const MOST_CALLS: u32 = 600;
/// The most attempts that a call needs.
pub const MOST_ATTEMPTS: u64 = 1_000;
/// The longest time in a [`Policy`], in milliseconds.
pub const LONGEST_MS: u64 = 600_000;
/// The largest burst and the largest rate of a retry budget.
pub const MOST_BUDGET: u32 = 1_000;

// ANCHOR: client
/// A client that charges accounts over an unreliable network. Other clients run on other machines: a `static` is not
/// shared with them.
///
/// # What is promised
///
/// - A call returns the receipt, or an error, no later than [`Policy::deadline_ms`] after it began, to the millisecond.
///   It does not give up early. It waits for an attempt that could still be answered in time. It retries as long as the
///   retry would start before the deadline and the retry budget allows it.
/// - A call sends its first attempt at once, and has one attempt in progress at a time. An attempt that has no result
///   after [`Policy::attempt_timeout_ms`] is given up and retried. Each attempt gets that full time, unless the
///   deadline comes first.
/// - Before retry *k* (counted from 1), a call waits for a random backoff of at most
///   `min(backoff_cap_ms, backoff_base_ms * 2^(k-1))`. On average over many calls, it waits at least a quarter of that,
///   even of 1 ms. This also holds near the deadline: a backoff that does not fit counts in full, and no retry follows
///   it. Clients that were created with different random numbers and fail together don't retry together.
/// - [`TransportError::Rejected`] is final and never retried. Everything else is retried.
/// - After [`TransportError::Overloaded`], the backoff for this retry begins when `retry_after_ms` have passed. The
///   next attempt comes no sooner than that moment, and no later than that moment plus the longest backoff for this
///   retry. If that is past the deadline, the call may fail at once.
/// - Every attempt of one call carries the same [`IdempotencyKey`], and two calls never share one. Clients can't
///   agree on their keys, so every key contains at least 64 random bits. The keys of one client may share those bits.
/// - A [`Reply`] that answers another key is never returned. The attempt that received it has failed. What else you do
///   with the reply is up to you.
/// - In any `t` seconds, all calls of one client together make at most `retry_burst + retries_per_s * t` retries. A
///   retry counts at the time it is sent. A call that may not retry fails with [`CallError::Unavailable`], or waits
///   until it may. The budget may be stricter, as a circuit breaker is. But it allows the first `retry_burst`
///   retries. And it allows a retry when none was sent for `2 * retry_burst / retries_per_s` seconds, or for one second
///   if that is longer.
/// - Once the server answers again, new calls succeed.
/// - A call that has returned, or whose future is dropped, gives up its attempt and sends nothing any more.
///
/// # Limits
///
/// There are at most 300 clients. A client is used for at most 20 minutes and 600 calls, which may all be in progress
/// at once. No call needs more than 1,000 attempts. Timeouts and backoffs may end 1 ms late, but a call may not.
#[async_trait]
pub trait RpcClient: Send + Sync + 'static {
    /// Creates a client on this transport. `random` is yours alone; every client gets different numbers.
    fn new(transport: Arc<dyn Transport>, policy: Policy, random: Random) -> Self
    where
        Self: Sized;

    /// Charges an account once.
    ///
    /// # Errors
    ///
    /// See [`CallError`]. After an error other than [`CallError::Rejected`], the charge may or may not have been
    /// applied.
    async fn call(&self, charge: Charge) -> Result<Receipt, CallError>;
}
// ANCHOR_END: client

// ANCHOR: transport
/// One connection to the bank. Calls of one client share it.
#[async_trait]
pub trait Transport: Send + Sync {
    /// Sends one attempt and waits for the next reply on the connection. May wait forever.
    ///
    /// The connection is reused, and giving up on an attempt (dropping this future) does not take its reply off the
    /// wire. So the reply that comes may be a late reply to an attempt that was given up. Compare [`Reply::answers`]
    /// with the key that was sent.
    ///
    /// # Errors
    ///
    /// See [`TransportError`].
    async fn send(&self, attempt: Attempt) -> Result<Reply, TransportError>;
}
// ANCHOR_END: transport

/// Identifies a call, so that the bank recognises a retry. Its length is up to you.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct IdempotencyKey(pub String);

/// What a call asks for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Charge {
    /// The account to charge.
    pub account: u32,
    /// The amount, in cents.
    pub cents: u32,
}

/// One attempt of a call.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Attempt {
    /// The idempotency key of the call.
    pub key: IdempotencyKey,
    /// What the call asks for.
    pub charge: Charge,
}

/// The bank's reply to an attempt.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Reply {
    /// The key of the attempt that this answers.
    pub answers: IdempotencyKey,
    /// Proof of the charge.
    pub receipt: Receipt,
}

/// Proof that a charge was applied.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Receipt {
    /// Unique for every charge that was applied.
    pub number: u32,
}

/// Why an attempt failed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum TransportError {
    /// Nobody is listening at the other end just now. A retry may succeed.
    Unreachable,
    /// The server is busy and says when to retry.
    Overloaded {
        /// How long to wait from now, in milliseconds. It may be any number, up to [`u64::MAX`] from a server that
        /// wants no retries.
        retry_after_ms: u64,
    },
    /// The bank refuses this charge and always will. That says nothing about other charges.
    Rejected {
        /// Why the bank refuses the charge.
        reason: String,
    },
}

/// Why a call failed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum CallError {
    /// The bank refused the charge.
    Rejected {
        /// The reason that the bank gave.
        reason: String,
    },
    /// The deadline came first.
    DeadlineExceeded {
        /// The last transport error in this call; `None` if there was no such error.
        last: Option<TransportError>,
    },
    /// The retry budget is used up.
    Unavailable {
        /// The last transport error in this call; `None` if there was no such error.
        last: Option<TransportError>,
    },
}

/// A client's timeouts, backoff and retry budget. Every number is at least 1. Times are at most 600,000 ms, and the
/// two numbers of the budget are at most 1,000.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Policy {
    /// How long one attempt may take, in milliseconds.
    pub attempt_timeout_ms: u64,
    /// How long a call may take in total, in milliseconds.
    pub deadline_ms: u64,
    /// The longest backoff before the first retry, in milliseconds.
    pub backoff_base_ms: u64,
    /// The longest backoff before any retry, in milliseconds.
    pub backoff_cap_ms: u64,
    /// How many retries may be made at once after a quiet time, over all calls of the client.
    pub retry_burst: u32,
    /// How many more retries are allowed per second, on top of the burst.
    pub retries_per_s: u32,
}
