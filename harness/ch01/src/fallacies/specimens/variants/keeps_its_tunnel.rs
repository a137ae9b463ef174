//! Keeps a tunnel to a server of its own zone from one call to the next, forgets scores as soon as it may, and tries
//! until a deadline instead of counting.

use std::collections::BTreeMap;
use std::time::Duration;

use async_trait::async_trait;
use ch01::fallacies::contract::{KNOWN_SECONDS, MAX_CALL_MS};
use ch01::fallacies::{Filter, Net, SERVICE, Server, TIMEOUT, Tunnel, compress, from_json};
use tokio::time::{Instant, timeout};

#[derive(Default)]
pub struct Client {
    scores: BTreeMap<String, (Instant, f64)>,
    connection: Option<(Server, Tunnel)>,
}

#[async_trait]
impl Filter for Client {
    fn new() -> Self {
        Client::default()
    }

    async fn scores(&mut self, net: &dyn Net, mails: &[String]) -> Option<Vec<f64>> {
        let now = Instant::now();
        let is_known = |mail: &String| self.scores.get(mail).is_some_and(|(expiry, _)| now < *expiry);
        if !mails.iter().all(is_known) {
            let text = mails.iter().map(|mail| format!("{mail}\n")).collect::<String>();
            let scores = timeout(Duration::from_millis(MAX_CALL_MS - 1), self.insist(net, &text)).await.ok()?;
            let expiry = Instant::now() + Duration::from_secs(KNOWN_SECONDS);
            self.scores.extend(mails.iter().cloned().zip(scores.into_iter().map(|score| (expiry, score))));
        }
        mails.iter().map(|mail| Some(self.scores.get(mail)?.1)).collect()
    }
}

impl Client {
    async fn insist(&mut self, net: &dyn Net, text: &str) -> Vec<f64> {
        let mut connections = 0;
        loop {
            let (server, tunnel) = match self.connection.take() {
                Some(kept) => kept,
                None => {
                    connections += 1;
                    let Some(new) = connect(net, connections - 1).await else { continue };
                    new
                }
            };
            let post = net.post(&server.address, "/v1/score.json", tunnel.seal(&compress(text.as_bytes())));
            let reply = timeout(TIMEOUT, post).await.ok().filter(|reply| reply.status == 200);
            if let Some(scores) = reply.and_then(|reply| from_json(&tunnel.open(&reply.body)?)) {
                self.connection = (server.zone == net.zone()).then_some((server, tunnel));
                return scores;
            }
        }
    }
}

async fn connect(net: &dyn Net, turn: usize) -> Option<(Server, Tunnel)> {
    let servers = timeout(TIMEOUT, net.lookup(SERVICE)).await.ok()?;
    let (own, other): (Vec<Server>, Vec<Server>) = servers.into_iter().partition(|server| server.zone == net.zone());
    let server = own.into_iter().rev().chain(other).cycle().nth(turn)?;
    let tunnel = timeout(TIMEOUT, net.handshake(&server.address)).await.ok()?;
    (tunnel.peer == SERVICE).then_some((server, tunnel))
}
