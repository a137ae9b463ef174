//! Stage 4: a handshake that fails or takes too long ends the session. After it, the wire is trusted.

use std::io::{Read, Write};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use async_trait::async_trait;
use ch01::secure_channel::{ChannelError, Credentials, Limits, SecureChannel, Wire};
use rustls::pki_types::{CertificateDer, PrivateKeyDer, PrivatePkcs8KeyDer, ServerName};
use rustls::server::WebPkiClientVerifier;
use rustls::version::TLS13;
use rustls::{ClientConfig, ClientConnection, Connection, RootCertStore, ServerConfig, ServerConnection};
use tokio::time::timeout;

/// One end of a channel, the client's or the server's.
pub struct Channel {
    wire: Arc<dyn Wire>,
    limits: Limits,
    /// Never locked across an await.
    session: Mutex<Session>,
    /// Held from encrypting bytes until the wire has them. TLS numbers its records, so they must be sent in that order.
    turn: tokio::sync::Mutex<()>,
}

#[async_trait]
impl SecureChannel for Channel {
    fn connect(
        wire: Arc<dyn Wire>,
        credentials: Credentials,
        server_name: String,
        limits: Limits,
    ) -> Result<Self, ChannelError> {
        let (chain, key) = identity(&credentials);
        let config = ClientConfig::builder_with_protocol_versions(&[&TLS13])
            .with_root_certificates(authorities(&credentials)?)
            .with_client_auth_cert(chain, key)
            .map_err(tls_error)?;
        let name = ServerName::try_from(server_name).map_err(tls_error)?;
        let connection = ClientConnection::new(Arc::new(config), name).map_err(tls_error)?;
        Ok(Channel::new(wire, limits, connection.into()))
    }

    fn accept(wire: Arc<dyn Wire>, credentials: Credentials, limits: Limits) -> Result<Self, ChannelError> {
        let (chain, key) = identity(&credentials);
        let verifier = WebPkiClientVerifier::builder(authorities(&credentials)?).build().map_err(tls_error)?;
        let config = ServerConfig::builder_with_protocol_versions(&[&TLS13])
            .with_client_cert_verifier(verifier)
            .with_single_cert(chain, key)
            .map_err(tls_error)?;
        let connection = ServerConnection::new(Arc::new(config)).map_err(tls_error)?;
        Ok(Channel::new(wire, limits, connection.into()))
    }

    async fn open(&self) -> Result<(), ChannelError> {
        let limit = Duration::from_millis(self.limits.handshake_timeout_ms);
        match timeout(limit, self.shake_hands()).await {
            Ok(result) => result,
            Err(_) => self.fail(ChannelError::TimedOut).await,
        }
    }

    async fn send(&self, message: Vec<u8>) -> Result<(), ChannelError> {
        let length = u32::try_from(message.len()).unwrap().to_be_bytes();
        let _turn = self.turn.lock().await;
        let sealed = {
            let mut session = self.session.lock().unwrap();
            session.may_send()?;
            let mut writer = session.connection.writer();
            writer.write_all(&length).and_then(|()| writer.write_all(&message)).map_err(tls_error)?;
            session.sealed()
        };
        self.wire.send(sealed).await;
        Ok(())
    }

    async fn receive(&self) -> Result<Option<Vec<u8>>, ChannelError> {
        loop {
            let next = self.session.lock().unwrap().next_message();
            match next {
                Ok(Some(next)) => return Ok(next),
                Ok(None) => self.take_in().await,
                Err(error) => return Err(error),
            }
        }
    }

    async fn close(&self) -> Result<(), ChannelError> {
        let _turn = self.turn.lock().await;
        let sealed = {
            let mut session = self.session.lock().unwrap();
            session.may_send()?;
            session.connection.send_close_notify();
            session.closed = true;
            session.sealed()
        };
        self.wire.send(sealed).await;
        self.wire.finish().await;
        Ok(())
    }
}

impl Channel {
    fn new(wire: Arc<dyn Wire>, limits: Limits, mut connection: Connection) -> Self {
        // A message is written whole and sent at once, so the message limit already bounds the buffer.
        connection.set_buffer_limit(None);
        let session = Session { connection, inbox: Vec::new(), incoming: Incoming::Open, failed: None, closed: false };
        Channel { wire, limits, session: Mutex::new(session), turn: tokio::sync::Mutex::new(()) }
    }

    async fn shake_hands(&self) -> Result<(), ChannelError> {
        loop {
            let state = self.session.lock().unwrap().handshake();
            let is_over = match state {
                Ok(is_over) => is_over,
                Err(error) => return self.fail(error).await,
            };
            self.flush().await;
            if is_over {
                return Ok(());
            }
            self.take_in().await;
        }
    }

    /// Processes the next bytes from the wire. There is no await between the wire and the session, so nothing is lost
    /// if this future is dropped.
    async fn take_in(&self) {
        let arrived = self.wire.recv().await;
        self.session.lock().unwrap().take_in(arrived);
    }

    /// Hands over what TLS itself wants to send.
    async fn flush(&self) {
        let _turn = self.turn.lock().await;
        let sealed = self.session.lock().unwrap().sealed();
        if !sealed.is_empty() {
            self.wire.send(sealed).await;
        }
    }

    /// Ends the session permanently. An alert tells the other end, if TLS has one.
    async fn fail<T>(&self, error: ChannelError) -> Result<T, ChannelError> {
        self.session.lock().unwrap().failed = Some(error.clone());
        self.flush().await;
        self.wire.finish().await;
        Err(error)
    }
}

struct Session {
    connection: Connection,
    /// Decrypted bytes that are not a whole message yet.
    inbox: Vec<u8>,
    incoming: Incoming,
    /// The error that ended the session.
    failed: Option<ChannelError>,
    /// This end has closed the channel.
    closed: bool,
}

/// The state of the incoming direction.
enum Incoming {
    Open,
    /// The other end has closed the channel.
    Closed,
    /// Nothing more can come, or nothing that could be trusted.
    Broken(ChannelError),
}

impl Session {
    fn may_send(&self) -> Result<(), ChannelError> {
        match &self.failed {
            Some(error) => Err(error.clone()),
            None if self.closed => Err(ChannelError::Closed),
            None => Ok(()),
        }
    }

    /// Whether the handshake is over.
    fn handshake(&self) -> Result<bool, ChannelError> {
        match &self.incoming {
            // Anything that arrived with the end of the handshake, even a goodbye, is for `receive`.
            _ if !self.connection.is_handshaking() => Ok(true),
            Incoming::Open => Ok(false),
            Incoming::Closed => Err(ChannelError::Truncated),
            Incoming::Broken(error) => Err(error.clone()),
        }
    }

    /// Everything that TLS has ready for the wire.
    fn sealed(&mut self) -> Vec<u8> {
        let mut bytes = Vec::new();
        while self.connection.wants_write() {
            self.connection.write_tls(&mut bytes).expect("a Vec takes everything");
        }
        bytes
    }

    fn take_in(&mut self, arrived: Option<Vec<u8>>) {
        match arrived {
            None => self.incoming = Incoming::Broken(ChannelError::Truncated),
            Some(bytes) => {
                if let Err(error) = self.open_records(&bytes) {
                    self.incoming = Incoming::Broken(error);
                }
            }
        }
    }

    /// Decrypts records. One call of `read_tls` may take only part of the bytes, so this loops until all are taken.
    fn open_records(&mut self, mut bytes: &[u8]) -> Result<(), ChannelError> {
        while !bytes.is_empty() {
            self.connection.read_tls(&mut bytes).map_err(tls_error)?;
            let state = self.connection.process_new_packets().map_err(tls_error)?;
            let start = self.inbox.len();
            self.inbox.resize(start + state.plaintext_bytes_to_read(), 0);
            self.connection.reader().read_exact(&mut self.inbox[start..]).map_err(tls_error)?;
            if state.peer_has_closed() {
                self.incoming = Incoming::Closed;
                break;
            }
        }
        Ok(())
    }

    /// `Some(message)`, or `Some(None)` at the end of the channel, or `None` while more bytes are needed.
    fn next_message(&mut self) -> Result<Option<Option<Vec<u8>>>, ChannelError> {
        if let Some(error) = &self.failed {
            return Err(error.clone());
        }
        if let Some((length, rest)) = self.inbox.split_first_chunk::<4>() {
            let bytes = u32::from_be_bytes(*length) as usize;
            if let Some(message) = rest.get(..bytes) {
                let message = message.to_vec();
                self.inbox.drain(..4 + bytes);
                return Ok(Some(Some(message)));
            }
        }
        match &self.incoming {
            Incoming::Open => Ok(None),
            Incoming::Closed => Ok(Some(None)),
            Incoming::Broken(_) => todo!("stage 5: end the session"),
        }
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
