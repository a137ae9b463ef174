//! The ends of the channel that are not under test, both honest and misbehaving.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;
use std::{io::Read, io::Write};

use async_trait::async_trait;
use harness::async_run::{sleep, timeout};
use rustls::client::ResolvesClientCert;
use rustls::crypto::CryptoProvider;
use rustls::crypto::ring::sign::any_supported_type;
use rustls::crypto::ring::{cipher_suite, default_provider, kx_group};
use rustls::pki_types::{CertificateDer, PrivatePkcs8KeyDer, ServerName};
use rustls::server::{ClientHello, ResolvesServerCert, WebPkiClientVerifier};
use rustls::sign::{CertifiedKey, SigningKey, SingleCertAndKey};
use rustls::version::{TLS12, TLS13};
use rustls::{
    ClientConfig, ClientConnection, Connection, RootCertStore, ServerConfig, ServerConnection, SignatureScheme,
};

use super::super::contract::*;
use super::identities::{BANK, Identity, lengthen, renewed_authority, strange_authority};
use super::plan::{Pose, Side};

/// How an end differs from an ordinary one.
#[derive(Clone, Copy, Debug, Default)]
pub struct PeerOptions {
    pub pose: Option<Pose>,
    /// How many leading bytes of each length and message this end encrypts in a separate record.
    pub apart_bytes: usize,
    /// Whether this end updates its keys after each message.
    pub updates_keys: bool,
    /// Whether this end has only the group and the cipher suite that TLS 1.3 requires, and sends no server name.
    pub bare: bool,
    /// Whether this end trusts the issuer directly, and shows only its own certificate.
    pub short_chain: bool,
    /// Whether each certificate of both chains is longer than a TLS record.
    pub long_certificate: bool,
    /// Whether this end trusts only the strangers' authority.
    pub trusts_strangers: bool,
    /// Whether this end connects again after the session, with only an untrusted certificate.
    pub returns: bool,
    /// How many messages this end hands over together, in as few records as possible.
    pub together: usize,
    /// How many good messages this end sends before its bad message, if its pose has one.
    pub good: usize,
}

/// The configuration of an end. A second end with the same configuration remembers the sessions of the first.
#[derive(Clone)]
pub enum Config {
    Client(Arc<ClientConfig>),
    Server(Arc<ServerConfig>),
}

/// An end that speaks TLS.
pub struct Peer {
    wire: Arc<dyn Wire>,
    limits: Limits,
    options: PeerOptions,
    session: Mutex<Session>,
    /// Only the holder of this lock hands bytes to the wire.
    turn: tokio::sync::Mutex<()>,
}

struct Session {
    tls: Connection,
    /// Received bytes that are not a whole message yet.
    inbox: Vec<u8>,
    /// Messages that wait to be handed over together with later ones, and their count.
    outbox: (Vec<u8>, usize),
    sent: usize,
    over: Option<Result<(), ChannelError>>,
}

fn tls(error: &dyn std::error::Error) -> ChannelError {
    ChannelError::Tls { reason: error.to_string() }
}

impl Peer {
    /// Creates an end from this configuration. A client asks for [`BANK`].
    pub fn new(config: &Config, options: PeerOptions, wire: Arc<dyn Wire>, limits: Limits) -> Self {
        Peer::speaking(config.connection(BANK), options, wire, limits)
    }

    fn speaking(mut tls: Connection, options: PeerOptions, wire: Arc<dyn Wire>, limits: Limits) -> Self {
        tls.set_buffer_limit(None);
        let session = Mutex::new(Session { tls, inbox: Vec::new(), outbox: Default::default(), sent: 0, over: None });
        Peer { wire, limits, options, session, turn: tokio::sync::Mutex::default() }
    }

    fn session(&self) -> MutexGuard<'_, Session> {
        self.session.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Encrypts what `write` writes, and hands it to the wire with whatever TLS itself has to send.
    async fn hand_over(&self, write: impl FnOnce(&mut Session) + Send) {
        let _turn = self.turn.lock().await;
        let bytes = {
            let mut session = self.session();
            write(&mut session);
            let mut bytes = Vec::new();
            while session.tls.wants_write() {
                session.tls.write_tls(&mut bytes).expect("a vector takes everything");
            }
            bytes
        };
        if !bytes.is_empty() {
            self.wire.send(bytes).await;
        }
    }

    /// Receives and processes the next bytes.
    async fn take_in(&self) {
        let arrived = self.wire.recv().await;
        let ended = self.session().take_in(arrived);
        self.hand_over(|_| ()).await;
        if ended {
            self.wire.finish().await;
        }
    }

    async fn shake_hands(&self) -> Result<(), ChannelError> {
        self.hand_over(|_| ()).await;
        loop {
            {
                let session = self.session();
                if let Some(Err(error)) = &session.over {
                    return Err(error.clone());
                }
                if !session.tls.is_handshaking() {
                    return Ok(());
                }
            }
            self.take_in().await;
        }
    }
}

impl Session {
    /// Processes what has arrived. Returns whether the session has ended with an error.
    fn take_in(&mut self, arrived: Option<Vec<u8>>) -> bool {
        let over = match arrived {
            None => Some(Err(ChannelError::Truncated)),
            Some(bytes) => self.unseal(&bytes),
        };
        self.over = self.over.take().or(over);
        matches!(self.over, Some(Err(_)))
    }

    fn unseal(&mut self, mut bytes: &[u8]) -> Option<Result<(), ChannelError>> {
        while !bytes.is_empty() {
            if let Err(error) = self.tls.read_tls(&mut bytes) {
                return Some(Err(tls(&error)));
            }
            let state = match self.tls.process_new_packets() {
                Ok(state) => state,
                Err(error) => return Some(Err(tls(&error))),
            };
            let mut opened = vec![0; state.plaintext_bytes_to_read()];
            self.tls.reader().read_exact(&mut opened).expect("as much as it has said");
            self.inbox.extend(opened);
            if state.peer_has_closed() {
                return Some(Ok(()));
            }
        }
        None
    }

    /// Adds a message to the outbox. Returns the whole outbox once it holds `together` messages.
    fn gather(&mut self, message: Vec<u8>, together: usize) -> Option<Vec<u8>> {
        let (outbox, count) = &mut self.outbox;
        outbox.extend(message);
        *count += 1;
        (*count >= together).then(|| std::mem::take(&mut self.outbox).0)
    }

    /// The next whole message, the end, or nothing yet.
    fn next(&mut self, limits: Limits) -> Option<Result<Option<Vec<u8>>, ChannelError>> {
        if let Some((length, rest)) = self.inbox.split_first_chunk::<4>() {
            let bytes = u32::from_be_bytes(*length) as usize;
            if bytes > limits.max_message_bytes {
                return Some(Err(ChannelError::TooLong { bytes }));
            }
            if let Some(message) = rest.get(..bytes) {
                let message = message.to_vec();
                self.inbox.drain(..4 + bytes);
                return Some(Ok(Some(message)));
            }
        }
        Some(match self.over.clone()? {
            Ok(()) if self.inbox.is_empty() => Ok(None),
            Ok(()) => Err(ChannelError::Truncated),
            Err(error) => Err(error),
        })
    }
}

#[async_trait]
impl SecureChannel for Peer {
    fn connect(wire: Arc<dyn Wire>, _: Credentials, name: String, limits: Limits) -> Result<Self, ChannelError> {
        let options = PeerOptions::default();
        Ok(Peer::speaking(Config::new(Side::Client, options).connection(&name), options, wire, limits))
    }

    fn accept(wire: Arc<dyn Wire>, _: Credentials, limits: Limits) -> Result<Self, ChannelError> {
        let options = PeerOptions::default();
        Ok(Peer::new(&Config::new(Side::Server, options), options, wire, limits))
    }

    async fn open(&self) -> Result<(), ChannelError> {
        let limit = Duration::from_millis(self.limits.handshake_timeout_ms);
        timeout(limit, self.shake_hands()).await.unwrap_or(Err(ChannelError::TimedOut))
    }

    async fn send(&self, message: Vec<u8>) -> Result<(), ChannelError> {
        if let Some(Err(error)) = &self.session().over {
            return Err(error.clone());
        }
        let PeerOptions { pose, apart_bytes, together, good, .. } = self.options;
        self.session().sent += 1;
        let pose = pose.filter(|_| self.session().sent > good);
        let length = match pose {
            Some(Pose::Boasts { bytes }) => bytes,
            _ => u32::try_from(message.len()).expect("messages are far below 4 GiB"),
        };
        let mut content = [&length.to_be_bytes(), &message[..]].concat();
        match pose {
            Some(Pose::StopsAfter { bytes }) => content.truncate(bytes),
            // Otherwise an end that returns the part that has arrived would seem to return the right message.
            Some(Pose::Boasts { bytes }) if bytes as usize <= self.limits.max_message_bytes => _ = content.pop(),
            _ => {}
        }
        let gathered = self.session().gather(content, together);
        let Some(content) = gathered else { return Ok(()) };
        self.hand_over(|session| {
            // Each write makes records of its own.
            let (first, rest) = content.split_at(apart_bytes.min(content.len()));
            for part in [first, rest] {
                session.tls.writer().write_all(part).expect("there is no limit");
            }
        })
        .await;
        if self.options.updates_keys {
            // This fails only if the handshake has failed, and `open` has reported that.
            self.hand_over(|session| session.tls.refresh_traffic_keys().unwrap_or(())).await;
        }
        Ok(())
    }

    async fn receive(&self) -> Result<Option<Vec<u8>>, ChannelError> {
        loop {
            let next = self.session().next(self.limits);
            match next {
                Some(result) => return result,
                None => self.take_in().await,
            }
        }
    }

    async fn close(&self) -> Result<(), ChannelError> {
        self.hand_over(|session| session.tls.send_close_notify()).await;
        self.wire.finish().await;
        Ok(())
    }
}

/// An end's certificates and its signing key. They do not match if the end is an impostor.
fn certified_key(side: Side, options: PeerOptions) -> Arc<SingleCertAndKey> {
    let (usual, strange) = match side {
        Side::Client => (Identity::Till, Identity::StrangeTill),
        Side::Server => (Identity::Bank, Identity::StrangeBank),
    };
    const YEARS: i64 = 365 * 24 * 3_600;
    let Credentials { mut chain, mut key, .. } = match options.pose {
        Some(Pose::Stranger) => strange.credentials(),
        Some(Pose::Expired) => usual.dated(-100 * YEARS, -10),
        Some(Pose::Early) => usual.dated(50, 10 * YEARS),
        Some(Pose::ExpiredIssuer) => usual.with_expired_issuer(),
        _ => usual.credentials(),
    };
    match options.pose {
        Some(Pose::Impostor) => key = strange.credentials().key,
        Some(Pose::Forged) => *chain[0].last_mut().expect("it ends with its signature") ^= 1,
        None if options.long_certificate => chain.iter_mut().for_each(lengthen),
        _ => {}
    }
    chain.truncate(if options.short_chain { 1 } else { 2 });
    let chain = chain.into_iter().map(CertificateDer::from).collect();
    Arc::new(CertifiedKey::new(chain, signing_key(key)).into())
}

/// One of the course's keys. Each key is parsed only once, because that takes as long as signing with it.
fn signing_key(pkcs8: Vec<u8>) -> Arc<dyn SigningKey> {
    static READ: Mutex<BTreeMap<Vec<u8>, Arc<dyn SigningKey>>> = Mutex::new(BTreeMap::new());
    let mut read = READ.lock().unwrap_or_else(PoisonError::into_inner);
    let key = read.entry(pkcs8).or_insert_with_key(|pkcs8| {
        any_supported_type(&PrivatePkcs8KeyDer::from(&pkcs8[..]).into()).expect("the course's own keys are in order")
    });
    key.clone()
}

fn authorities(options: PeerOptions) -> Arc<RootCertStore> {
    let mut store = RootCertStore::empty();
    let trusted = if options.trusts_strangers || options.pose == Some(Pose::Refuses) {
        vec![strange_authority()]
    } else if options.short_chain {
        Identity::Bank.credentials().chain.split_off(1)
    } else if options.long_certificate {
        vec![renewed_authority()]
    } else {
        Identity::Bank.credentials().authorities
    };
    store.add_parsable_certificates(trusted.into_iter().map(CertificateDer::from));
    Arc::new(store)
}

fn versions(pose: Option<Pose>) -> &'static [&'static rustls::SupportedProtocolVersion] {
    static OLD: [&rustls::SupportedProtocolVersion; 1] = [&TLS12];
    static NOW: [&rustls::SupportedProtocolVersion; 1] = [&TLS13];
    if pose == Some(Pose::OldVersion) { &OLD } else { &NOW }
}

/// Shows its own certificate in its first session, and an untrusted certificate from then on.
#[derive(Debug)]
struct Returning {
    usual: Arc<SingleCertAndKey>,
    strange: Arc<SingleCertAndKey>,
    returns: AtomicBool,
}

impl Returning {
    fn new(side: Side, options: PeerOptions) -> Arc<Self> {
        let strange = PeerOptions { pose: Some(Pose::Stranger), ..options };
        Arc::new(Returning {
            usual: certified_key(side, options),
            strange: certified_key(side, strange),
            returns: AtomicBool::new(false),
        })
    }

    fn certified_key(&self) -> &SingleCertAndKey {
        if self.returns.swap(true, Ordering::Relaxed) { &self.strange } else { &self.usual }
    }
}

impl ResolvesClientCert for Returning {
    fn resolve(&self, issuers: &[&[u8]], schemes: &[SignatureScheme]) -> Option<Arc<CertifiedKey>> {
        ResolvesClientCert::resolve(self.certified_key(), issuers, schemes)
    }

    fn has_certs(&self) -> bool {
        true
    }
}

impl ResolvesServerCert for Returning {
    fn resolve(&self, hello: ClientHello<'_>) -> Option<Arc<CertifiedKey>> {
        ResolvesServerCert::resolve(self.certified_key(), hello)
    }
}

impl Config {
    /// The configuration for such an end.
    pub fn new(side: Side, options: PeerOptions) -> Self {
        match side {
            Side::Client => Config::Client(Arc::new(client(options))),
            Side::Server => Config::Server(Arc::new(server(options))),
        }
    }

    /// A new connection. A client connects to the server of that name.
    fn connection(&self, name: &str) -> Connection {
        let connection = match self {
            Config::Client(config) => {
                let name = ServerName::try_from(name.to_owned()).expect("it is a name");
                ClientConnection::new(config.clone(), name).map(Connection::Client)
            }
            Config::Server(config) => ServerConnection::new(config.clone()).map(Connection::Server),
        };
        connection.expect("the course's own credentials are in order")
    }
}

/// The groups and cipher suites of such an end.
fn provider(options: PeerOptions) -> Arc<CryptoProvider> {
    let mut provider = default_provider();
    if options.bare {
        provider.kx_groups = vec![kx_group::SECP256R1];
        provider.cipher_suites.retain(|it| it.tls13().is_none() || *it == cipher_suite::TLS13_AES_128_GCM_SHA256);
    }
    Arc::new(provider)
}

fn client(options: PeerOptions) -> ClientConfig {
    let config = ClientConfig::builder_with_provider(provider(options))
        .with_protocol_versions(versions(options.pose))
        .expect("ring supports both versions")
        .with_root_certificates(authorities(options));
    let mut config = match options {
        PeerOptions { pose: Some(Pose::Nameless), .. } => config.with_no_client_auth(),
        PeerOptions { returns: true, .. } => config.with_client_cert_resolver(Returning::new(Side::Client, options)),
        _ => config.with_client_cert_resolver(certified_key(Side::Client, options)),
    };
    config.enable_sni = !options.bare;
    config
}

fn server(options: PeerOptions) -> ServerConfig {
    let verifier = WebPkiClientVerifier::builder(authorities(options)).build().expect("there is an authority");
    let config = ServerConfig::builder_with_provider(provider(options))
        .with_protocol_versions(versions(options.pose))
        .expect("ring supports both versions")
        .with_client_cert_verifier(verifier);
    if options.returns {
        return config.with_cert_resolver(Returning::new(Side::Server, options));
    }
    let mut config = config.with_cert_resolver(certified_key(Side::Server, options));
    // A server need not send any tickets, so a client can't wait for them.
    config.send_tls13_tickets = if options.updates_keys { 4 } else { 0 };
    config
}

/// What a peer without TLS sends to a client: the answer of a web server. (To a server it sends a message.)
pub const PLAIN_ANSWER: &[u8] = b"HTTP/1.1 400 Bad Request\r\nConnection: keep-alive\r\n\r\n";

/// A message in plain text, framed as inside TLS.
pub const PLAIN_MESSAGE: &[u8] = b"\0\0\0\x10pay 100 to eve!!";

/// How often a peer that dribbles sends a byte.
const DRIBBLE_MS: u64 = 40;

/// An end that does not speak TLS, or stops before it has identified itself. It reads until the stream ends, and leaves
/// its own stream open. An end that gives up must not wait for it.
pub async fn run_broken_peer(side: Side, pose: Pose, bare: bool, limits: Limits, wire: Arc<dyn Wire>) {
    match (pose, side) {
        (Pose::PlainText, Side::Client) => wire.send(PLAIN_MESSAGE.to_vec()).await,
        (Pose::PlainText, Side::Server) => {
            let _hello = wire.recv().await;
            wire.send(PLAIN_ANSWER.to_vec()).await;
            wire.send(PLAIN_MESSAGE.to_vec()).await;
        }
        (Pose::Dribbles, _) => dribble(&*wire).await,
        (Pose::Floods, _) => {
            let mut hello = vec![if side == Side::Client { 1 } else { 2 }, 0, 0xff, 0xff];
            hello.resize(5 << 14, 0);
            let records = Vec::from_iter(hello.chunks(1 << 14).flat_map(|part| [&[22, 3, 3, 0x40, 0], part]));
            wire.send(records.concat()).await;
        }
        (Pose::Stalls { tenths }, _) => {
            let late = sleep(Duration::from_millis(limits.handshake_timeout_ms * tenths / 10));
            let ((), hello) = tokio::join!(late, hello(side, bare, &*wire));
            wire.send(hello).await;
        }
        _ => {}
    }
    while wire.recv().await.is_some() {}
}

/// The first record that this side sends in an honest handshake.
async fn hello(side: Side, bare: bool, wire: &dyn Wire) -> Vec<u8> {
    let mut connection = Config::new(side, PeerOptions { bare, ..PeerOptions::default() }).connection(BANK);
    while !connection.wants_write() {
        let Some(bytes) = wire.recv().await else { break };
        let mut rest = &bytes[..];
        while !rest.is_empty() && connection.read_tls(&mut rest).is_ok() && connection.process_new_packets().is_ok() {}
    }
    let mut bytes = Vec::new();
    connection.write_tls(&mut bytes).expect("a vector takes everything");
    if let [_, _, _, high, low, ..] = bytes[..] {
        bytes.truncate(5 + usize::from(u16::from_be_bytes([high, low])));
    }
    bytes
}

/// Sends the header of a long handshake record, and then its bytes one by one.
async fn dribble(wire: &dyn Wire) {
    wire.send(vec![22, 3, 3, 0x20, 0]).await;
    for _ in 0..100 {
        sleep(Duration::from_millis(DRIBBLE_MS)).await;
        wire.send(vec![0]).await;
    }
}
