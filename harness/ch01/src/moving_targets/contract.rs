//! The contract of `moving_targets`.
//!
//! All times are milliseconds of tokio's clock.

use std::fmt;
use std::sync::Arc;

use async_trait::async_trait;
use harness::Random;
use serde::{Deserialize, Serialize};

/// The time limit for anything that must be done at once, in milliseconds.
pub const AT_ONCE_MS: u64 = 10;
/// Load is counted over this many calls per instance that is up.
pub const SAMPLE_CALLS: usize = 100;
/// An instance that is due for an attempt gets one within this many calls per instance that is up.
pub const PATIENCE_CALLS: usize = 20;
/// The most calls that begin together.
pub const MAX_CALLS_TOGETHER: u64 = 330;
/// The most instances that are up at a time.
pub const MAX_INSTANCES: u32 = 12;
/// The most instances that are announced in a run.
pub const MAX_ANNOUNCED: u32 = 26;
/// The highest [`Policy::eject_after`].
pub const MAX_FAILURES: u32 = 200;
/// The longest [`Policy::eject_ms`], in milliseconds.
pub const MAX_EJECTION_MS: u64 = 65_000;
/// The most times that one instance is ejected.
pub const MAX_EJECTIONS: u32 = 100;
/// The most registry events in a run.
pub const MAX_NEWS: u32 = 300;
/// The most calls in a run.
pub const MAX_CALLS: u64 = 1_300;
/// The longest run, in minutes.
pub const LIFE_MINUTES: u64 = 5;

// ANCHOR: balancer
/// A balancer sends each call to one of the instances that a registry announces. An *attempt* is one request to one
/// instance.
///
/// # Stage 1: Follow the registry
///
/// - An instance *is up* if the newest registry event about it says [`Status::Up`]. An event must take effect within
///   [`AT_ONCE_MS`].
/// - Send a call's first attempt within [`AT_ONCE_MS`], whatever else is going on. Return the outcome of its last
///   attempt just as fast.
/// - A call may fail without an attempt, with [`CallError::NoInstances`], only if no instance is up.
/// - You must not send an attempt to an instance that is draining or has departed.
/// - A draining instance may finish the attempts that it already has. Their calls must return those replies.
///
/// # Stage 2: Spread the load
///
/// An *even share* is between 0.5 and 1.5 times the mean number of attempts.
///
/// - Equally fast instances must get even shares, both when calls come one at a time and under heavy load.
/// - An instance that is new, or is up again, must get an even share from that announcement onwards.
/// - Under heavy load, an instance may begin to take ten times as long as the others. From then on it must get at most
///   0.6 times the mean.
/// - A call whose future is dropped must leave no trace: its instance must not count as busier, worse or better than it
///   is.
///
/// # Stage 3: Stale events and outages
///
/// Events may arrive late, twice, or out of order. The registry may be down.
///
/// - The newest event about an instance is the one with the highest [`Event::version`]. Ignore an event unless its
///   version is higher than every version you have seen for that instance.
/// - A stale event must not bring back an instance that has departed, or remove one that has come back.
/// - While the registry is down, use the last known set of instances.
/// - After [`Registry::next_event`] has returned an error, wait and call it again. The wait must be between half of
///   [`Policy::registry_retry_ms`] and all of it.
///
/// # Stage 4: Try another instance
///
/// An instance *may get calls* if it is up. Stages 5 and 6 add exceptions.
///
/// - If a call's first attempt fails, make one more within [`AT_ONCE_MS`], at *another* instance that may get calls. If
///   there is none, the call must fail.
/// - You must not make a second attempt before the first has failed.
/// - You must not make a third attempt: the second attempt's outcome is the call's result.
/// - The earlier promises apply to second attempts too.
///
/// # Stage 5: Eject what fails
///
/// - When [`Policy::eject_after`] attempts in a row have failed at an instance, it is *ejected*. It must not get
///   calls for the next [`Policy::eject_ms`].
/// - Count attempts in the order in which they end. An attempt whose caller has gone is neither a failure nor a
///   success.
/// - Fewer failures in a row must change nothing. The instance must get an attempt *soon*: within the next
///   [`PATIENCE_CALLS`] calls per instance that is up.
/// - If these rules exclude every instance that is up, then all of those instances may get calls. This is the *last
///   resort*.
///
/// # Stage 6: Probe with one call
///
/// - When an instance's ejection is over, it must soon get an attempt: a *probe*.
/// - Until an attempt succeeds there, the instance must get only one attempt at a time, except as a last resort.
/// - While it has no attempt in flight, it may get calls, so a call's second attempt can be the probe.
/// - A failed probe must eject the instance at once, for another [`Policy::eject_ms`].
/// - After a successful probe, the instance must get an even share again.
/// - A probe whose caller goes away decides nothing. Another probe must follow soon.
/// - Every promise must also hold when all faults are combined, and with extreme numbers.
///
/// # Fine print
///
/// 1. **Your choice.** How you choose among the instances that may get calls is up to you. The promises are only about
///    the outcome.
/// 2. **Reading news.** The [`AT_ONCE_MS`] limit for an event starts when [`Registry::next_event`] could return it. The
///    registry responds only when all your tasks are waiting, so polling or yielding is not enough. If you drop the
///    future of a call to the registry, that call has returned nothing, so you may repeat it at once.
/// 3. **No instances.** While no instance is up, a call may wait for the first event before it fails. How long it waits
///    is up to you.
/// 4. **Dropping an attempt.** The balancer must not drop an attempt whose caller is still waiting, unless the instance
///    has departed. If you do drop an attempt at a departed instance, its call must treat it as failed, with either
///    [`NetworkError`].
/// 5. **Counting load.** Load is counted over [`SAMPLE_CALLS`] calls per instance that is up, while all these instances
///    reply and the set does not change. Heavy load is two to ten calls in flight per instance. Equally fast instances
///    need even shares only if none was slow before.
/// 6. **Attempts from before an ejection.** Such an attempt may end during the ejection. It is up to you whether its
///    success shortens the ejection, and whether its failure restarts it.
/// 7. **The last resort.** It applies while every instance that is up is ejected or being probed. How failures count
///    while all instances are ejected is up to you.
/// 8. **Up again.** A higher version may say that an instance is up, even if it was up before. The instance may then
///    start fresh. Or it may keep any of these: its earlier failures, its ejection, and its probe in flight. An
///    instance that was ejected before it left therefore need not get an even share from the new announcement onwards.
/// 9. **No ejection is forever.** Whatever you choose in the three items above, an instance that was ejected must get
///    another attempt, no later than when a probe would be due.
/// 10. **Limits of calls.** A run lasts at most [`LIFE_MINUTES`] minutes. It has at most [`MAX_CALLS`] calls, with ids
///     that count from 1, and at most [`MAX_CALLS_TOGETHER`] begin together. A reply takes 2 to 299 ms. All times are
///     milliseconds of tokio's clock.
/// 11. **Limits of instances.** At most [`MAX_INSTANCES`] instances are up at a time, and at most [`MAX_ANNOUNCED`]
///     are ever announced. Any `u32` may name an instance. An instance is ejected at most [`MAX_EJECTIONS`] times.
///     `eject_after` is from 2 to [`MAX_FAILURES`]. `eject_ms` is more than [`SEND_TIMEOUT_MS`], and at most
///     [`MAX_EJECTION_MS`].
/// 12. **Limits of the registry.** There are at most [`MAX_NEWS`] events, and any number of them may arrive together.
///     Any `u64` may be a version. `registry_retry_ms` is even, from 20 to 60,000. The registry may be down several
///     times, including at the start. Each outage lasts at most 200 s and at most 150 times `registry_retry_ms`.
#[async_trait]
pub trait LoadBalancer: Send + Sync + 'static {
    /// Creates a balancer that doesn't know of any instances yet. Called within a tokio runtime, so it may spawn tasks.
    /// `random` is for your own use.
    fn new(registry: Arc<dyn Registry>, network: Arc<dyn Network>, policy: Policy, random: Random) -> Self
    where
        Self: Sized;

    /// Gets a reply to the request from one of the instances.
    ///
    /// # Errors
    ///
    /// See [`CallError`].
    async fn call(&self, request: Request) -> Result<Reply, CallError>;
}
// ANCHOR_END: balancer

// ANCHOR: registry
/// Where instances are announced.
#[async_trait]
pub trait Registry: Send + Sync {
    /// Returns the next event, waiting forever if necessary. Dropping the future loses nothing. The registry responds
    /// only when all your tasks are waiting, even if an event is ready, so you have to await it: polling or yielding is
    /// not enough.
    ///
    /// Events may be delayed, duplicated and reordered. Nothing is lost: events that could not be read while the
    /// registry was down can be read afterwards.
    ///
    /// # Errors
    ///
    /// [`RegistryError`] while the registry is down, and also if it goes down while this call waits.
    async fn next_event(&self) -> Result<Event, RegistryError>;
}
// ANCHOR_END: registry

// ANCHOR: network
/// The network that connects the balancer to the instances.
#[async_trait]
pub trait Network: Send + Sync {
    /// Sends a request to an instance and waits for its reply, for at most [`SEND_TIMEOUT_MS`].
    ///
    /// # Errors
    ///
    /// See [`NetworkError`].
    async fn send(&self, instance: InstanceId, request: Request) -> Result<Reply, NetworkError>;
}
// ANCHOR_END: network

/// News about one instance.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Event {
    /// The instance that the event is about.
    pub instance: InstanceId,
    /// The event's version. It grows with every change to this instance, and says nothing about other instances.
    pub version: u64,
    /// The new status of the instance.
    pub status: Status,
}

/// What the registry says about an instance.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Status {
    /// The instance takes calls. It may be new, or it may have come back.
    Up,
    /// The instance wants no new calls and finishes the calls that it has.
    Draining,
    /// The instance is gone.
    Departed,
}

/// How long [`Network::send`] waits for a reply, in milliseconds.
pub const SEND_TIMEOUT_MS: u64 = 300;

/// The permanent name of an instance: an instance that comes back has the same name as before.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct InstanceId(pub u32);

impl fmt::Display for InstanceId {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "i{}", self.0)
    }
}

/// What a call asks for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Request {
    /// The id of the request. Every call has its own id.
    pub id: u64,
}

/// The reply of an instance.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Reply {
    /// The request's id.
    pub answers: u64,
    /// The instance that answered the request.
    pub served_by: InstanceId,
}

// ANCHOR: network_error
/// Why an attempt failed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum NetworkError {
    /// Nothing is listening at that instance. This error comes after 2 ms.
    Refused,
    /// No reply within [`SEND_TIMEOUT_MS`].
    TimedOut,
}
// ANCHOR_END: network_error

/// The registry cannot be reached.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RegistryError;

/// Why a call failed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum CallError {
    /// No instance is known to be up. How long a call waits for the first event before it returns this error is up to
    /// you.
    NoInstances,
    /// The call's last attempt failed.
    Failed {
        /// The error of the last attempt.
        last: NetworkError,
    },
}

/// When the balancer stops trusting an instance, and how long it waits after failures.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Policy {
    /// How many failures in a row eject an instance. At least 2.
    pub eject_after: u32,
    /// How long an ejected instance gets no calls, in milliseconds. Longer than [`SEND_TIMEOUT_MS`].
    pub eject_ms: u64,
    /// How long to wait before the registry is asked again after an error, in milliseconds.
    pub registry_retry_ms: u64,
}
