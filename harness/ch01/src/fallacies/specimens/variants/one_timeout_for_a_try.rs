//! Looks the servers up once in a call, and has one timeout for the handshake and the post together.

use std::collections::BTreeMap;

use async_trait::async_trait;
use ch01::fallacies::{FRESH, Filter, Net, SERVICE, Server, TIMEOUT, TRIES, compress, from_json};
use tokio::time::{Instant, timeout};

pub struct Client(BTreeMap<String, (f64, Instant)>);

#[async_trait]
impl Filter for Client {
    fn new() -> Self {
        Client(BTreeMap::new())
    }

    async fn scores(&mut self, net: &dyn Net, mails: &[String]) -> Option<Vec<f64>> {
        let is_fresh = |mail: &str| self.0.get(mail).is_some_and(|(_, since)| since.elapsed() <= FRESH);
        let mut missing: Vec<&str> = mails.iter().map(String::as_str).filter(|mail| !is_fresh(mail)).collect();
        missing.sort_unstable();
        missing.dedup();
        if !missing.is_empty() {
            let scores = ask_any(net, &compress(missing.join("\n").as_bytes())).await?;
            self.0.extend(missing.iter().zip(scores).map(|(mail, score)| ((*mail).to_owned(), (score, Instant::now()))));
        }
        Some(mails.iter().map(|mail| self.0[mail].0).collect())
    }
}

async fn ask_any(net: &dyn Net, body: &[u8]) -> Option<Vec<f64>> {
    let mut servers = loop {
        if let Ok(servers) = timeout(TIMEOUT, net.lookup(SERVICE)).await {
            break servers;
        }
    };
    servers.sort_by_key(|server| (server.zone != net.zone(), server.address.clone()));
    for server in servers.iter().cycle().take(TRIES) {
        if let Ok(Some(scores)) = timeout(2 * TIMEOUT, ask(net, server, body)).await {
            return Some(scores);
        }
    }
    None
}

async fn ask(net: &dyn Net, server: &Server, body: &[u8]) -> Option<Vec<f64>> {
    let tunnel = Some(net.handshake(&server.address).await).filter(|tunnel| tunnel.peer == SERVICE)?;
    let reply = net.post(&server.address, "/v1/score.json", tunnel.seal(body)).await;
    from_json(&tunnel.open(&reply.body)?).filter(|_| reply.status == 200)
}
