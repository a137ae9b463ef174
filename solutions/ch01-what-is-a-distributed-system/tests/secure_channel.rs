//! A client that sends, says goodbye and leaves: all of it may reach the server in one piece with the end of the handshake.

#![cfg(feature = "secure_channel")]

use std::sync::Arc;

use async_trait::async_trait;
use ch01::secure_channel::{Credentials, Limits, SecureChannel, Wire};
use ch01_solutions::secure_channel::Channel;
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, PrivatePkcs8KeyDer};
use tokio::sync::Mutex;
use tokio::sync::mpsc::{UnboundedReceiver, UnboundedSender, unbounded_channel};

macro_rules! pem {
    ($name:literal) => {
        include_str!(concat!("../../../harness/ch01/src/secure_channel/world/identities/", $name, ".pem"))
    };
}

fn certificates(pem: &str) -> Vec<Vec<u8>> {
    CertificateDer::pem_slice_iter(pem.as_bytes()).map(|certificate| certificate.unwrap().to_vec()).collect()
}

fn credentials(pem: &str) -> Credentials {
    let key = PrivatePkcs8KeyDer::from_pem_slice(pem.as_bytes()).unwrap().secret_pkcs8_der().to_vec();
    Credentials { chain: certificates(pem), key, authorities: certificates(pem!("authority")) }
}

/// One end of a wire. After the first piece, what comes is held back until there is no more, and then joined.
struct Joining {
    out: Mutex<Option<UnboundedSender<Vec<u8>>>>,
    arriving: Mutex<UnboundedReceiver<Vec<u8>>>,
    pieces_before: Mutex<u32>,
}

#[async_trait]
impl Wire for Joining {
    async fn send(&self, bytes: Vec<u8>) {
        if let Some(out) = &*self.out.lock().await {
            out.send(bytes).unwrap();
        }
    }

    async fn recv(&self) -> Option<Vec<u8>> {
        let mut arriving = self.arriving.lock().await;
        let mut bytes = arriving.recv().await?;
        let mut pieces_before = self.pieces_before.lock().await;
        if *pieces_before > 0 {
            *pieces_before -= 1;
            return Some(bytes);
        }
        while let Some(more) = arriving.recv().await {
            bytes.extend(more);
        }
        Some(bytes)
    }

    async fn finish(&self) {
        self.out.lock().await.take();
    }
}

fn end(out: UnboundedSender<Vec<u8>>, arriving: UnboundedReceiver<Vec<u8>>, pieces_before: u32) -> Arc<Joining> {
    Arc::new(Joining {
        out: Mutex::new(Some(out)),
        arriving: Mutex::new(arriving),
        pieces_before: Mutex::new(pieces_before),
    })
}

#[test]
fn a_goodbye_that_comes_with_the_end_of_the_handshake_is_no_failure_of_it() {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_time().build().unwrap();
    runtime.block_on(async {
        let (to_server, from_client) = unbounded_channel();
        let (to_client, from_server) = unbounded_channel();
        let limits = Limits { handshake_timeout_ms: 3_600_000, max_message_bytes: 100 };
        let name = "bank.example".to_owned();
        let client =
            Channel::connect(end(to_server, from_server, u32::MAX), credentials(pem!("till")), name, limits).unwrap();
        let server = Channel::accept(end(to_client, from_client, 1), credentials(pem!("bank")), limits).unwrap();
        let visit = async {
            client.open().await.unwrap();
            client.send(b"two coffees".to_vec()).await.unwrap();
            client.close().await.unwrap();
        };
        let ((), opened) = tokio::join!(visit, server.open());
        assert_eq!(opened, Ok(()));
        assert_eq!(server.receive().await, Ok(Some(b"two coffees".to_vec())));
        assert_eq!(server.receive().await, Ok(None));
    });
}
