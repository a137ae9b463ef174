use async_trait::async_trait;
use ch01::fallacies::*;
use std::collections::BTreeMap;
use tokio::time::{Instant, timeout};

#[derive(Default)]
pub struct Client {
    known: BTreeMap<String, (f64, Instant)>,
}

#[async_trait]
impl Filter for Client {
    fn new() -> Self {
        Client::default()
    }

    async fn scores(&mut self, net: &dyn Net, mails: &[String]) -> Option<Vec<f64>> {
        
        let mut new = mails.to_vec();
        new.retain(|mail| !self.known.contains_key(mail));
        if !new.is_empty() {
            let scores = ask(net, &new.join("\n")).await?;
            for (mail, score) in new.into_iter().zip(scores) {
                self.known.insert(mail, (score, Instant::now()));
            }
        }
        Some(mails.iter().map(|mail| self.known[mail].0).collect())
    }
}

async fn ask(net: &dyn Net, text: &str) -> Option<Vec<f64>> {
    for attempt in 0..TRIES {
        let Ok(mut servers) = timeout(TIMEOUT, net.lookup(SERVICE)).await else { continue };
        servers.sort_by_key(|server| server.zone != net.zone());
        let address = &servers[attempt % servers.len()].address;
        let Ok(tunnel) = timeout(TIMEOUT, net.handshake(address)).await else { continue };
        if tunnel.peer != SERVICE {
            continue;
        }
        let body = tunnel.seal(&compress(text.as_bytes()));
        let Ok(reply) = timeout(TIMEOUT, net.post(address, "/v1/score.json", body)).await else { continue };
        if reply.status != 200 {
            continue;
        }
        return decode(&tunnel.open(&reply.body)?);
    }
    None
}

fn decode(body: &[u8]) -> Option<Vec<f64>> {
    from_json(body)
}
