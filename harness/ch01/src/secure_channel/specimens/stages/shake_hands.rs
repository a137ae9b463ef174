//! Stage 1: two honest ends shake hands.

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
    wire: Arc<dyn Wire>,
    connection: Mutex<Connection>,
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
        Ok(Channel { wire, connection: Mutex::new(connection.into()) })
    }

    fn accept(wire: Arc<dyn Wire>, credentials: Credentials, _: Limits) -> Result<Self, ChannelError> {
        let (chain, key) = identity(&credentials);
        let verifier = WebPkiClientVerifier::builder(authorities(&credentials)?).build().map_err(tls_error)?;
        let config = ServerConfig::builder_with_protocol_versions(&[&TLS13])
            .with_client_cert_verifier(verifier)
            .with_single_cert(chain, key)
            .map_err(tls_error)?;
        let connection = ServerConnection::new(Arc::new(config)).map_err(tls_error)?;
        Ok(Channel { wire, connection: Mutex::new(connection.into()) })
    }

    async fn open(&self) -> Result<(), ChannelError> {
        let mut connection = self.connection.lock().await;
        loop {
            while connection.wants_write() {
                let mut bytes = Vec::new();
                connection.write_tls(&mut bytes).map_err(tls_error)?;
                self.wire.send(bytes).await;
            }
            if !connection.is_handshaking() {
                return Ok(());
            }
            let arrived = self.wire.recv().await.ok_or(ChannelError::Truncated)?;
            let mut rest = &arrived[..];
            while !rest.is_empty() {
                connection.read_tls(&mut rest).map_err(tls_error)?;
                connection.process_new_packets().map_err(tls_error)?;
            }
        }
    }

    async fn send(&self, _: Vec<u8>) -> Result<(), ChannelError> {
        todo!("stage 2: send")
    }

    async fn receive(&self) -> Result<Option<Vec<u8>>, ChannelError> {
        todo!("stage 2: receive")
    }

    async fn close(&self) -> Result<(), ChannelError> {
        todo!("stage 2: say goodbye")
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
