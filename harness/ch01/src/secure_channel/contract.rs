//! The contract of `secure_channel`.
//!
//! Times are milliseconds of tokio's clock, sizes are bytes.

use std::sync::Arc;

use async_trait::async_trait;
use serde::{Deserialize, Serialize};

// ANCHOR: channel
/// One end of an authenticated, encrypted channel over a wire that anybody may read and change. Each promise also holds
/// in the stages after its own.
///
/// # Stage 1: The handshake
///
/// Both ends are honest, and only [`open`](Self::open) is called. The wire may split the bytes into pieces.
///
/// - **TLS 1.3.** The channel speaks TLS 1.3 and nothing older. Both ends show their certificates.
/// - **A channel opens.** `open` succeeds when an honest end has proven who it is in time, and not before. It returns
///   within 10 ms after the last byte that it needs has arrived.
///
/// # Stage 2: Whole messages
///
/// An end sends first, and receives afterwards. Inside TLS, each message is preceded by its length: four bytes, most
/// significant first. Nothing else is sent as application data.
///
/// - **Whole messages.** Messages of up to [`Limits::max_message_bytes`] arrive unchanged and in order, however the
///   wire splits or joins the bytes, and however long they take. `receive` returns within 10 ms after the last byte
///   that it needs has arrived.
/// - **Secrecy.** No part of a message is ever readable on the wire.
/// - **Goodbye.** [`close`](Self::close) says goodbye (`close_notify`) and finishes the wire, without waiting for an
///   answer. After the other end's messages and its goodbye, `receive` returns `None`.
///
/// # Stage 3: Both ways at once
///
/// - **No direction waits.** A `receive` that waits does not hold up a `send`: both wait only for the network.
/// - **Several tasks** may send at the same time. Their messages come in any order, but whole.
/// - **Nothing is lost** if a `receive` is dropped before it returns: the next `receive` carries on. No other call is
///   dropped. Once `send` has returned `Ok`, dropping the channel does not lose that message, even without a `close`.
/// - **A close ends one direction.** After `close`, `send` returns [`ChannelError::Closed`]. Messages that the other
///   end still sends can be received.
///
/// # Stage 4: Authenticate
///
/// The other end may be anybody, and may do anything.
///
/// - **Authentication.** `open` succeeds only if the other end proves, in this session, that it holds the key of a
///   certificate. That certificate and the rest of its chain must be valid now, and an authority in
///   [`Credentials::authorities`] must vouch for it. A server's certificate must be for exactly the name that the
///   client asked for.
/// - **A handshake ends.** `open` takes [`Limits::handshake_timeout_ms`] at most.
/// - **A failure is final.** Once `open` has failed, every later call fails, too. The other end gets the TLS alert for
///   the failure, if TLS has one, and the end of the stream, but no goodbye. They are sent within 10 ms.
///
/// # Stage 5: An attacker on the wire
///
/// - **Integrity.** If a message is changed, removed or duplicated on the way, `receive` fails.
/// - **A clean end.** `receive` returns `None` only after the other end's goodbye, and only if the goodbye does not
///   come in the middle of a message. A stream that just ends is [`ChannelError::Truncated`].
/// - **The limit.** A message that is longer than [`Limits::max_message_bytes`] is not sent, and the channel stays
///   usable. If the other end announces a longer message, `receive` fails without waiting for it.
/// - **A failure is final.** A failed `receive` ends the session just as a failed `open` does. It must not say
///   goodbye, because the other end would take half a conversation for a whole one.
///
/// # Stage 6: Report failures
///
/// - **An end that fails reports the failure.** It reports it to the other end within 10 ms. This holds even if the
///   channel is dropped at once. A `receive` that is dropped does not lose the report.
/// - **Every promise holds in mixed and extreme runs.** Attacks meet an end that is busy. A session may have thousands
///   of messages, hundreds of tasks, a message of more than a megabyte, and a day of silence.
///
/// # Fine print
///
/// 1. **The other end.** It may update its keys after any message. It may support only the group `secp256r1` and the
///    cipher suite `TLS_AES_128_GCM_SHA256`. A server may ask for a second hello, and a client need not send the
///    server's name. The defaults of rustls support all of this.
/// 2. **At once.** The 10 ms of `open` and `receive` begin when the last byte has arrived, whether or not it was read
///    from the wire. If messages arrive together, the 10 ms are for all of them. Time in which the network is accepting
///    this end's bytes does not count, so one task may read and write in turn.
/// 3. **The timeout.** It holds whatever the other end does. `open` does not time out more than 10 ms earlier.
/// 4. **Failures.** If TLS has no alert for a failure, it is enough to finish the wire. Messages that were already
///    passed to `send` may be sent before the report. Messages that came before the failure may be received first, or
///    be lost. After `close`, `send` may also return `TooLong` for a message beyond the limit, or any error after a
///    failure.
/// 5. **A refused client.** In TLS 1.3, a client's `open` may succeed before the server has checked the client's
///    certificate. If the server refuses the certificate, `receive` fails.
/// 6. **After the goodbye.** Bytes after the goodbye are ignored, or make `receive` fail.
/// 7. **Messages.** A message may contain any bytes. In a session, your end sends at most 1,100 messages, from at most
///    400 tasks at a time, and receives at most 4,100. Each direction carries at most 1,200,000 bytes of messages,
///    perhaps as one message. An announced length is at most 20,000,000 bytes, unless it is beyond the limit. The wire
///    splits a handshake or a message into at most 3,000 pieces.
/// 8. **Times.** The handshake timeout is 0 to 100,000,000 ms. A session may be silent for about that long, and a
///    message may stop halfway for a tenth of that time.
/// 9. **Certificates.** They are judged by the system's clock. One with wrong dates expired at least 10 s ago, or
///    becomes valid in about 50 s. An end trusts at most two authorities, and a chain has at most two certificates. A
///    certificate has an Ed25519 key and at most 20,000 bytes. A server's name is never an IP address, and no
///    certificate has a wildcard.
#[async_trait]
pub trait SecureChannel: Send + Sync + 'static {
    /// The client's end of a channel to the server of that name.
    ///
    /// # Errors
    ///
    /// When the credentials or the name can't be used.
    fn connect(
        wire: Arc<dyn Wire>,
        credentials: Credentials,
        server_name: String,
        limits: Limits,
    ) -> Result<Self, ChannelError>
    where
        Self: Sized;

    /// The server's end.
    ///
    /// # Errors
    ///
    /// When the credentials can't be used.
    fn accept(wire: Arc<dyn Wire>, credentials: Credentials, limits: Limits) -> Result<Self, ChannelError>
    where
        Self: Sized;

    /// Performs the handshake. It is called once, and nothing else is called until it has returned.
    ///
    /// # Errors
    ///
    /// When the other end has not proven its identity, or not in time.
    async fn open(&self) -> Result<(), ChannelError>;

    /// Hands a message to the wire.
    ///
    /// # Errors
    ///
    /// [`ChannelError::TooLong`]; [`ChannelError::Closed`] after `close`; any error when the session has failed.
    async fn send(&self, message: Vec<u8>) -> Result<(), ChannelError>;

    /// The next message, or `None` at the end. It is not called again after `None`. Called by one task at a time.
    ///
    /// # Errors
    ///
    /// When the session has failed.
    async fn receive(&self) -> Result<Option<Vec<u8>>, ChannelError>;

    /// Tells the other end that nothing more will come. Called once, while no `send` is in progress.
    ///
    /// # Errors
    ///
    /// When the session has failed.
    async fn close(&self) -> Result<(), ChannelError>;
}
// ANCHOR_END: channel

// ANCHOR: wire
/// One end of a byte stream between two machines. The stream passes everybody in between.
///
/// Unless somebody interferes, the bytes come out at the other end in order, but split into different pieces.
#[async_trait]
pub trait Wire: Send + Sync {
    /// Hands bytes to the network. The network may need up to 3 ms to accept them, and anything that has to wait for
    /// this may be that much later. Concurrent calls may overtake each other, and so may `finish`. A call that is
    /// dropped may have sent nothing.
    async fn send(&self, bytes: Vec<u8>);

    /// The next bytes, one or more; `None` if the stream has ended, for whatever reason. Dropping this future loses nothing.
    /// It answers only when all your tasks wait, even if bytes are there. So wait for it: polling or yielding is not enough.
    async fn recv(&self) -> Option<Vec<u8>>;

    /// Ends this direction of the stream: the other end gets what was sent before, and then `None`.
    async fn finish(&self);
}
// ANCHOR_END: wire

// ANCHOR: credentials
/// An end's identity, and the authorities that it trusts. Everything is in DER, as rustls expects.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Credentials {
    /// This end's certificate, then the certificates that lead to an authority that the other end trusts. This end need
    /// not trust that authority.
    pub chain: Vec<Vec<u8>>,
    /// The private key of this end's certificate, as PKCS #8.
    pub key: Vec<u8>,
    /// The certificates of the authorities that this end trusts.
    pub authorities: Vec<Vec<u8>>,
}
// ANCHOR_END: credentials

// ANCHOR: failures
/// The time and size limits of an end.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Limits {
    /// How long a handshake may take, in milliseconds.
    pub handshake_timeout_ms: u64,
    /// The length of the longest message in either direction, in bytes: 0 to `u32::MAX`.
    pub max_message_bytes: usize,
}

/// Why a channel could not be opened, or can no longer be used.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ChannelError {
    /// TLS reported an error, at this end or the other.
    Tls {
        /// The TLS error, for a person to read.
        reason: String,
    },
    /// The handshake took too long.
    TimedOut,
    /// The stream ended without a goodbye, or in the middle of a message.
    Truncated,
    /// A message is longer than the limit.
    TooLong {
        /// The actual or announced length of the message, in bytes.
        bytes: usize,
    },
    /// This end has closed the channel.
    Closed,
}
// ANCHOR_END: failures
