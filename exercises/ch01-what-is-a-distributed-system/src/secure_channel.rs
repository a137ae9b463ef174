//! Fallacy 4: "The network is secure." That is false: others can read and change what you send.
//!
//! Contract: `harness/ch01/src/secure_channel/contract.rs`. Lesson: `cargo xtask lesson secure_channel`.

use std::sync::Arc;

use async_trait::async_trait;
use ch01::secure_channel::{ChannelError, Credentials, Limits, SecureChannel, Wire};

/// One end of a channel, the client's or the server's.
pub struct Channel {
    // What do both ends have to keep between their calls? rustls has a type for either: `rustls::Connection`.
}

#[async_trait]
impl SecureChannel for Channel {
    fn connect(
        wire: Arc<dyn Wire>,
        credentials: Credentials,
        server_name: String,
        limits: Limits,
    ) -> Result<Self, ChannelError> {
        let _ = (wire, credentials, server_name, limits);
        todo!("stage 1: a rustls::ClientConfig, then a ClientConnection to that name")
    }

    fn accept(wire: Arc<dyn Wire>, credentials: Credentials, limits: Limits) -> Result<Self, ChannelError> {
        let _ = (wire, credentials, limits);
        todo!("stage 1: a rustls::ServerConfig that asks for a certificate, then a ServerConnection")
    }

    async fn open(&self) -> Result<(), ChannelError> {
        todo!("stage 1: carry bytes between connection and wire until the handshake is over")
    }

    async fn send(&self, message: Vec<u8>) -> Result<(), ChannelError> {
        let _ = message;
        todo!("stage 2: encrypt the length and the message, and hand them to the wire")
    }

    async fn receive(&self) -> Result<Option<Vec<u8>>, ChannelError> {
        todo!("stage 2: feed the connection from the wire until a message is whole")
    }

    async fn close(&self) -> Result<(), ChannelError> {
        todo!("stage 2: say goodbye, and finish the wire")
    }
}
