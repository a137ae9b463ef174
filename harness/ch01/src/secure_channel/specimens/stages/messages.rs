//! Stage 2: each call holds one lock from its beginning to its end, so a `receive` that waits holds up a `send`.

use std::io::{Read, Write};
use std::sync::Arc;

use async_trait::async_trait;
use ch01::secure_channel::{ChannelError, Credentials, Limits, SecureChannel, Wire};
use rustls::pki_types::{CertificateDer, PrivateKeyDer, PrivatePkcs8KeyDer, ServerName};
use rustls::server::WebPkiClientVerifier;
use rustls::version::TLS13;
use rustls::{ClientConfig, ClientConnection, Connection, RootCertStore, ServerConfig, ServerConnection};
use tokio::sync::Mutex;

/// One end of a channel, the client's or the server's.
pub struct Channel {
    session: Mutex<Session>,
}

#[async_trait]
impl SecureChannel for Channel {
    fn connect(
        wire: Arc<dyn Wire>,
        credentials: Credentials,
        server_name: String,
        _: Limits,
    ) -> Result<Self, ChannelError> {
        let (chain, key) = identity(&credentials);
        let config = ClientConfig::builder_with_protocol_versions(&[&TLS13])
            .with_root_certificates(authorities(&credentials)?)
            .with_client_auth_cert(chain, key)
            .map_err(tls_error)?;
        let name = ServerName::try_from(server_name).map_err(tls_error)?;
        let connection = ClientConnection::new(Arc::new(config), name).map_err(tls_error)?;
        Ok(Channel::new(wire, connection.into()))
    }

    fn accept(wire: Arc<dyn Wire>, credentials: Credentials, _: Limits) -> Result<Self, ChannelError> {
        let (chain, key) = identity(&credentials);
        let verifier = WebPkiClientVerifier::builder(authorities(&credentials)?).build().map_err(tls_error)?;
        let config = ServerConfig::builder_with_protocol_versions(&[&TLS13])
            .with_client_cert_verifier(verifier)
            .with_single_cert(chain, key)
            .map_err(tls_error)?;
        let connection = ServerConnection::new(Arc::new(config)).map_err(tls_error)?;
        Ok(Channel::new(wire, connection.into()))
    }

    async fn open(&self) -> Result<(), ChannelError> {
        let mut session = self.session.lock().await;
        session.connection.set_buffer_limit(None);
        session.flush().await?;
        while session.connection.is_handshaking() {
            session.take_in().await?;
            session.flush().await?;
        }
        Ok(())
    }

    async fn send(&self, message: Vec<u8>) -> Result<(), ChannelError> {
        let mut session = self.session.lock().await;
        let length = u32::try_from(message.len()).unwrap().to_be_bytes();
        session.connection.writer().write_all(&[&length[..], &message].concat()).map_err(tls_error)?;
        session.flush().await
    }

    async fn receive(&self) -> Result<Option<Vec<u8>>, ChannelError> {
        let mut session = self.session.lock().await;
        loop {
            if let Some((length, rest)) = session.inbox.split_first_chunk::<4>()
                && let Some(message) = rest.get(..u32::from_be_bytes(*length) as usize)
            {
                let message = message.to_vec();
                session.inbox.drain(..4 + message.len());
                return Ok(Some(message));
            }
            if session.has_ended {
                return Ok(None);
            }
            session.take_in().await?;
        }
    }

    async fn close(&self) -> Result<(), ChannelError> {
        let mut session = self.session.lock().await;
        session.connection.send_close_notify();
        session.flush().await?;
        session.wire.finish().await;
        Ok(())
    }
}

impl Channel {
    fn new(wire: Arc<dyn Wire>, connection: Connection) -> Self {
        Channel { session: Mutex::new(Session { wire, connection, inbox: Vec::new(), has_ended: false }) }
    }
}

struct Session {
    wire: Arc<dyn Wire>,
    connection: Connection,
    /// Decrypted bytes that are not a whole message yet.
    inbox: Vec<u8>,
    /// The other end has closed the channel.
    has_ended: bool,
}

impl Session {
    async fn flush(&mut self) -> Result<(), ChannelError> {
        while self.connection.wants_write() {
            let mut bytes = Vec::new();
            self.connection.write_tls(&mut bytes).map_err(tls_error)?;
            self.wire.send(bytes).await;
        }
        Ok(())
    }

    async fn take_in(&mut self) -> Result<(), ChannelError> {
        let arrived = self.wire.recv().await.ok_or(ChannelError::Truncated)?;
        let mut rest = &arrived[..];
        while !rest.is_empty() && !self.has_ended {
            self.connection.read_tls(&mut rest).map_err(tls_error)?;
            let state = self.connection.process_new_packets().map_err(tls_error)?;
            let start = self.inbox.len();
            self.inbox.resize(start + state.plaintext_bytes_to_read(), 0);
            self.connection.reader().read_exact(&mut self.inbox[start..]).map_err(tls_error)?;
            self.has_ended = state.peer_has_closed();
        }
        Ok(())
    }
}

/// The certificates to show, and the key to the first of them.
fn identity(credentials: &Credentials) -> (Vec<CertificateDer<'static>>, PrivateKeyDer<'static>) {
    let chain = credentials.chain.iter().cloned().map(CertificateDer::from).collect();
    (chain, PrivatePkcs8KeyDer::from(credentials.key.clone()).into())
}

/// Only the given authorities, not the ones that the operating system trusts.
fn authorities(credentials: &Credentials) -> Result<Arc<RootCertStore>, ChannelError> {
    let mut store = RootCertStore::empty();
    for authority in &credentials.authorities {
        store.add(CertificateDer::from(authority.clone())).map_err(tls_error)?;
    }
    Ok(Arc::new(store))
}

fn tls_error(error: impl std::fmt::Display) -> ChannelError {
    ChannelError::Tls { reason: error.to_string() }
}
