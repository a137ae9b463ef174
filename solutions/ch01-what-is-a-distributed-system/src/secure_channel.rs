//! Fallacy 4: "The network is secure." That is false: others can read and change what you send.
//!
//! Contract: `harness/ch01/src/secure_channel/contract.rs`. Lesson: `cargo xtask lesson secure_channel`.

use std::sync::Arc;
// learner: begin
use std::io::{Read, Write};
use std::sync::Mutex;
use std::time::Duration;
// learner: end

use async_trait::async_trait;
use ch01::secure_channel::{ChannelError, Credentials, Limits, SecureChannel, Wire};
// learner: begin
use rustls::pki_types::{CertificateDer, PrivateKeyDer, PrivatePkcs8KeyDer, ServerName};
use rustls::server::WebPkiClientVerifier;
use rustls::version::TLS13;
use rustls::{ClientConfig, ClientConnection, Connection, RootCertStore, ServerConfig, ServerConnection};
use tokio::time::timeout;
// learner: end

/// One end of a channel, the client's or the server's.
pub struct Channel {
    // learner: begin
    // learner: | // What do both ends have to keep between their calls? rustls has a type for either: `rustls::Connection`.
    wire: Arc<dyn Wire>,
    limits: Limits,
    /// Never locked across an await.
    session: Mutex<Session>,
    /// Held from encrypting bytes until the wire has them. TLS numbers its records, so they must be sent in that order.
    turn: Arc<tokio::sync::Mutex<()>>,
    // learner: end
}

#[async_trait]
impl SecureChannel for Channel {
    fn connect(
        wire: Arc<dyn Wire>,
        credentials: Credentials,
        server_name: String,
        limits: Limits,
    ) -> Result<Self, ChannelError> {
        // learner: begin
        // learner: | let _ = (wire, credentials, server_name, limits);
        // learner: | todo!("stage 1: a rustls::ClientConfig, then a ClientConnection to that name")
        let (chain, key) = identity(&credentials);
        let config = ClientConfig::builder_with_protocol_versions(&[&TLS13])
            .with_root_certificates(authorities(&credentials)?)
            .with_client_auth_cert(chain, key)
            .map_err(tls_error)?;
        let name = ServerName::try_from(server_name).map_err(tls_error)?;
        let connection = ClientConnection::new(Arc::new(config), name).map_err(tls_error)?;
        Ok(Channel::new(wire, limits, connection.into()))
        // learner: end
    }

    fn accept(wire: Arc<dyn Wire>, credentials: Credentials, limits: Limits) -> Result<Self, ChannelError> {
        // learner: begin
        // learner: | let _ = (wire, credentials, limits);
        // learner: | todo!("stage 1: a rustls::ServerConfig that asks for a certificate, then a ServerConnection")
        let (chain, key) = identity(&credentials);
        let verifier = WebPkiClientVerifier::builder(authorities(&credentials)?).build().map_err(tls_error)?;
        let config = ServerConfig::builder_with_protocol_versions(&[&TLS13])
            .with_client_cert_verifier(verifier)
            .with_single_cert(chain, key)
            .map_err(tls_error)?;
        let connection = ServerConnection::new(Arc::new(config)).map_err(tls_error)?;
        Ok(Channel::new(wire, limits, connection.into()))
        // learner: end
    }

    async fn open(&self) -> Result<(), ChannelError> {
        // learner: begin
        // learner: | todo!("stage 1: carry bytes between connection and wire until the handshake is over")
        let limit = Duration::from_millis(self.limits.handshake_timeout_ms);
        match timeout(limit, self.shake_hands()).await {
            Ok(result) => result,
            Err(_) => self.fail(ChannelError::TimedOut).await,
        }
        // learner: end
    }

    async fn send(&self, message: Vec<u8>) -> Result<(), ChannelError> {
        // learner: begin
        // learner: | let _ = message;
        // learner: | todo!("stage 2: encrypt the length and the message, and hand them to the wire")
        let bytes = message.len();
        if bytes > self.limits.max_message_bytes {
            return Err(ChannelError::TooLong { bytes });
        }
        let length = u32::try_from(bytes).map_err(|_| ChannelError::TooLong { bytes })?.to_be_bytes();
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
        // learner: end
    }

    async fn receive(&self) -> Result<Option<Vec<u8>>, ChannelError> {
        // learner: begin
        // learner: | todo!("stage 2: feed the connection from the wire until a message is whole")
        loop {
            let next = self.session.lock().unwrap().next_message(self.limits.max_message_bytes);
            match next {
                Ok(Some(next)) => return Ok(next),
                Ok(None) => self.take_in().await,
                Err(error) => return self.fail(error).await,
            }
        }
        // learner: end
    }

    async fn close(&self) -> Result<(), ChannelError> {
        // learner: begin
        // learner: | todo!("stage 2: say goodbye, and finish the wire")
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
        // learner: end
    }
}

// learner: begin
impl Channel {
    fn new(wire: Arc<dyn Wire>, limits: Limits, mut connection: Connection) -> Self {
        // A message is written whole and sent at once, so the message limit already bounds the buffer.
        connection.set_buffer_limit(None);
        let session = Session { connection, inbox: Vec::new(), incoming: Incoming::Open, failed: None, closed: false };
        Channel { wire, limits, session: Mutex::new(session), turn: Arc::default() }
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
        // The first error counts: the handshake may time out while that error is being sent to the other end.
        let error = self.session.lock().unwrap().failed.get_or_insert(error).clone();
        let turn = self.turn.clone().lock_owned().await;
        let alert = self.session.lock().unwrap().sealed();
        let wire = self.wire.clone();
        // A task of its own, so that the alert is still sent if this `receive` is dropped.
        let farewell = tokio::spawn(async move {
            let _turn = turn;
            if !alert.is_empty() {
                wire.send(alert).await;
            }
            wire.finish().await;
        });
        let _ = farewell.await;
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
    fn next_message(&mut self, max_bytes: usize) -> Result<Option<Option<Vec<u8>>>, ChannelError> {
        if let Some(error) = &self.failed {
            return Err(error.clone());
        }
        if let Some((length, rest)) = self.inbox.split_first_chunk::<4>() {
            let bytes = u32::from_be_bytes(*length) as usize;
            if bytes > max_bytes {
                return Err(ChannelError::TooLong { bytes });
            }
            if let Some(message) = rest.get(..bytes) {
                let message = message.to_vec();
                self.inbox.drain(..4 + bytes);
                return Ok(Some(Some(message)));
            }
        }
        match &self.incoming {
            Incoming::Open => Ok(None),
            Incoming::Closed if self.inbox.is_empty() => Ok(Some(None)),
            Incoming::Closed => Err(ChannelError::Truncated),
            Incoming::Broken(error) => Err(error.clone()),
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
// learner: end
