//! The contract of `warm_up`: what you implement, and what you are given.

use async_trait::async_trait;

/// How long to wait for the reply to one request.
pub const TIMEOUT_MS: u64 = 100;

/// How many requests a call sends before it gives up.
pub const TRIES: usize = 3;

/// The longest that a call may wait after a request that gets no reply.
pub const MAX_WAIT_MS: u64 = 200;

/// The longest that a whole call may take.
pub const MAX_CALL_MS: u64 = 1_000;

/// A weather server on another machine.
#[async_trait]
pub trait Server: Send + Sync {
    /// Sends one request, and waits for the reply: the temperature in that city, in degrees Celsius. If the request or
    /// the reply is lost, it waits forever.
    // ANCHOR: ask
    async fn ask(&self, city: &str) -> i32;
    // ANCHOR_END: ask
}

/// A client that asks a [`Server`] for the temperature in a city.
///
/// # Stage 1: Call
///
/// Ask the server about `city`. Return its reply, wrapped in `Some`.
///
/// # Stage 2: Time out
///
/// The server may be slow, or down. A reply arrives in less than [`TIMEOUT_MS`] ms, or never.
///
/// - Wait [`TIMEOUT_MS`] ms for the reply to a request. Then give up on that request.
/// - If you get no reply, return `None`.
///
/// # Stage 3: Try again
///
/// The network may lose a request or a reply.
///
/// - When you give up on a request, send another, up to [`TRIES`] requests in all. Only then return `None`.
/// - Once you have a reply, send no more requests.
///
/// # Fine print
///
/// 1. **Waits.** After a request that gets no reply, you must send the next request or return `None` between
///    [`TIMEOUT_MS`] and [`MAX_WAIT_MS`] ms later.
/// 2. **The whole call.** A call must return within [`MAX_CALL_MS`] ms.
#[async_trait]
pub trait Weather: 'static {
    /// The temperature in `city`, in degrees Celsius, or `None` if the server does not reply.
    async fn temperature(server: &dyn Server, city: &str) -> Option<i32>;
}
