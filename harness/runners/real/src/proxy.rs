//! A bad network between the nodes: all their frames come here first, and some are dropped and the others delayed.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::io;
use std::rc::Rc;
use std::time::Duration;

use rand::RngExt;
use sim::NodeId;
use tokio::task::JoinHandle;

use crate::links::{self, Links};

pub struct Proxy {
    /// The port to which nodes send all frames for other nodes.
    pub port: u16,
    links: Rc<RefCell<Links>>,
}

/// How the delays affect the order of the frames from one node to another.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum LinkOrder {
    /// Frames overtake each other.
    Any,
    /// A late frame holds back those behind it.
    Fifo,
}

impl Proxy {
    /// Starts the proxy. Each frame gets its own delay.
    pub async fn start(
        cluster: u64,
        loss_percent: u8,
        (min_ms, max_ms): (u64, u64),
        order: LinkOrder,
    ) -> io::Result<Proxy> {
        let (port, mut frames) = links::listen(cluster).await?;
        let links = Rc::new(RefCell::new(Links::default()));
        let onward = Rc::clone(&links);
        tokio::task::spawn_local(async move {
            let mut random = crate::machine::random();
            // The task that forwards the latest frame of each ordered link.
            let mut latest = BTreeMap::<(NodeId, NodeId), JoinHandle<()>>::new();
            while let Some(frame) = frames.recv().await {
                if random.random_range(0..100) < loss_percent {
                    continue;
                }
                let onward = Rc::clone(&onward);
                let delay = tokio::time::sleep(Duration::from_millis(random.random_range(min_ms..=max_ms)));
                let link = (frame.from, frame.to);
                let predecessor = latest.remove(&link);
                let task = tokio::task::spawn_local(async move {
                    delay.await;
                    if let Some(predecessor) = predecessor {
                        predecessor.await.ok();
                    }
                    onward.borrow().send(frame);
                });
                if order == LinkOrder::Fifo {
                    latest.insert(link, task);
                }
            }
        });
        Ok(Proxy { port, links })
    }

    /// From now on a node is reached at this port.
    pub fn set(&self, node: NodeId, port: u16) {
        self.links.borrow_mut().set(node, port);
    }
}

#[cfg(test)]
mod tests {
    use sim::codec::Blob;
    use tokio::time::Instant;

    use super::*;
    use crate::links::{Frame, Kind};

    #[tokio::test]
    async fn some_frames_are_lost_and_the_others_are_late() {
        let test = async {
            let node = NodeId::new(0);
            let mut links = Links::default();
            let (port, mut frames) = links::listen(7).await.unwrap();
            let proxy = Proxy::start(7, 50, (30, 30), LinkOrder::Any).await.unwrap();
            proxy.set(node, port);
            links.set(node, proxy.port);
            let begun = Instant::now();
            for sent_us in 0..500 {
                links.send(Frame {
                    cluster: 7,
                    from: node,
                    to: node,
                    sent_us,
                    ceilings: Default::default(),
                    kind: Kind::Message,
                    body: Blob(vec![]),
                });
            }
            let mut last = 0;
            for _ in 0..100 {
                last = last.max(frames.recv().await.unwrap().sent_us);
                assert!(begun.elapsed() >= Duration::from_millis(30));
            }
            assert!(last > 120, "a hundred have come of the first {last}");
        };
        tokio::task::LocalSet::new().run_until(test).await;
    }
}
