//! The contract of `flaky_rpc`.
//!
//! All times are milliseconds of tokio's clock.

use std::sync::Arc;

use async_trait::async_trait;
use harness::Random;
use serde::{Deserialize, Serialize};

/// The minimum number of random bits in a key.
pub const KEY_BITS: u32 = 64;
/// The most clients in a run.
pub const MAX_CLIENTS: u32 = 300;
/// The longest that a client is used, in minutes.
pub const LIFE_MINUTES: u64 = 20;
/// The most calls that one client makes.
pub const MAX_CALLS: u32 = 600;
/// The most attempts that a call needs.
pub const MAX_ATTEMPTS: u64 = 1_000;
/// The longest duration in a [`Policy`], in milliseconds.
pub const MAX_POLICY_MS: u64 = 600_000;
/// The largest burst and the largest rate of a retry budget.
pub const MAX_BUDGET: u32 = 1_000;

// ANCHOR: client
/// A client that charges accounts at a bank. A *call* is what your caller asks for. An *attempt* is one message to the
/// bank.
///
/// # Stage 1: Ask once
///
/// - Send the first attempt at once, and return the receipt in its reply.
/// - Give each call its own [`IdempotencyKey`]: two calls must never share one. Clients can't coordinate their keys, so
///   put at least [`KEY_BITS`] random bits into each key.
///
/// # Stage 2: Ask again
///
/// - If an attempt has no result after [`Policy::attempt_timeout_ms`], abandon it and retry.
/// - Also retry after [`TransportError::Unreachable`] and after [`TransportError::Overloaded`].
/// - A call must have only one attempt in progress at a time.
/// - All of a call's attempts must carry the same key, so that the bank charges only once.
///
/// # Stage 3: Know when to stop
///
/// - Return a receipt or an error no later than [`Policy::deadline_ms`] after the call began. Until then, keep trying.
/// - [`TransportError::Rejected`] is final. Never retry it: return [`CallError::Rejected`] with its reason.
/// - If the deadline comes first, return [`CallError::DeadlineExceeded`]. It must carry the call's last transport
///   error, or `None` if there was none.
/// - Once a call has returned, or its future is dropped, it must abandon its attempt and send nothing more.
///
/// # Stage 4: Whose answer is it?
///
/// A client's calls share one connection, so an attempt may receive a late reply that belongs to another call.
///
/// - Never return a [`Reply`] that answers another key.
/// - An attempt that receives such a reply has failed, so retry. The reply does not count as a transport error.
///
/// # Stage 5: Wait before you ask again
///
/// - Before retry *k* (counted from 1), wait for a *backoff*: a random time from 0 to the *ceiling*,
///   `min(backoff_cap_ms, backoff_base_ms * 2^(k-1))`. That way, clients that fail together don't retry together.
/// - After [`TransportError::Overloaded`], first wait `retry_after_ms`, and then the backoff.
/// - The deadline still applies. If the wait would not end before the deadline, you must not retry.
///
/// # Stage 6: Don't make an outage worse
///
/// - All of a client's calls share a *budget*: in any `t` seconds, they must make at most
///   `retry_burst + retries_per_s * t` retries. A retry counts at the time it is sent.
/// - If the budget doesn't allow a retry, the call must either fail with [`CallError::Unavailable`] or wait until a
///   retry is allowed. While the budget allows a retry, the call must keep trying.
/// - Once the bank responds again, new calls must succeed, unless replies to other calls use up the budget.
/// - Every promise must also hold when all faults are combined, and with extreme numbers. A call may need
///   [`MAX_ATTEMPTS`] attempts, and `retry_after_ms` may be [`u64::MAX`].
///
/// # Fine print
///
/// 1. **Keys.** Other clients run on other machines, so a `static` is not shared with them. One client's keys may share
///    their random bits.
/// 2. **Attempts.** Each attempt must get its full timeout, unless the deadline comes first.
/// 3. **Tolerance.** Timeouts and backoffs may end 1 ms late. A call must not end late: its deadline is exact to the
///    millisecond.
/// 4. **Giving up.** A call must not give up early. It must wait for an attempt that could still get a reply in time.
///    It must retry as long as the retry would start before the deadline and the budget allows it.
/// 5. **Replies to other calls.** You must not return such a reply. What else you do with it is up to you.
/// 6. **Backoffs.** A backoff must not exceed its ceiling. Any distribution will do, as long as the average backoff
///    over many calls is at least a quarter of the ceiling, even if the ceiling is 1 ms. This also applies near the
///    deadline: a backoff that does not fit counts in full, and no retry may follow it. Clients need to retry at
///    different times only if they were created with different random numbers.
/// 7. **Overloaded.** The backoff begins once `retry_after_ms` has passed. The next attempt must come no sooner than
///    that moment, and no later than that moment plus the ceiling. If that is past the deadline, the call may fail at
///    once.
/// 8. **A stricter budget.** Your budget may be stricter, like a circuit breaker. But it must allow the first
///    `retry_burst` retries. It must also allow a retry when none has been sent for `2 * retry_burst / retries_per_s`
///    seconds, or for one second if that is longer.
/// 9. **Limits.** There are at most [`MAX_CLIENTS`] clients. A client is used for at most [`LIFE_MINUTES`] minutes and
///    [`MAX_CALLS`] calls, which may all be in progress at once. No call needs more than [`MAX_ATTEMPTS`] attempts.
///    Every number in a [`Policy`] is at least 1. Its durations are at most [`MAX_POLICY_MS`] ms, and its two budget
///    numbers are at most [`MAX_BUDGET`]. All times are milliseconds of tokio's clock.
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
/// One connection to the bank, shared by all of a client's calls.
#[async_trait]
pub trait Transport: Send + Sync {
    /// Sends one attempt and waits for the next reply on the connection. May wait forever.
    ///
    /// The connection is reused, and giving up on an attempt (dropping this future) does not take its reply off the
    /// wire. The next reply may therefore be a late reply to an abandoned attempt. Compare [`Reply::answers`] with the
    /// key that was sent.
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

/// One of a call's attempts.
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

// ANCHOR: errors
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
// ANCHOR_END: errors

/// A client's timeouts, backoff and retry budget. Every number is at least 1. Durations are at most [`MAX_POLICY_MS`],
/// and the two budget numbers are at most [`MAX_BUDGET`].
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
    /// How many retries may be made at once after a quiet period, across all of the client's calls.
    pub retry_burst: u32,
    /// How many more retries are allowed per second, on top of the burst.
    pub retries_per_s: u32,
}
