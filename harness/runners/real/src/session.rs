//! The one small client of all exercises that are not stores. It turns the chosen menu items into requests, and
//! receives the nodes' outputs.

use harness::real::{Client, Due, RealFact, TimedRealFact};
use report::Style;

use crate::cluster::Cluster;

pub struct Session {
    pub client: Box<dyn Client>,
}

impl Session {
    /// Makes the requests that are due.
    pub fn send_due_requests(&mut self, cluster: &Cluster, is_shown: bool) {
        for due in self.client.due(cluster.now_us() / 1_000, &|node| cluster.is_up(node)) {
            match due {
                Due::Skip(node) if is_shown => {
                    cluster.log.line(
                        node,
                        Style::Dim,
                        "is not asked: in the current state, no client would ask for that",
                    );
                }
                Due::Lie(liar, to, _) if is_shown => cluster.log.line(liar, Style::Fault, &format!("lies to {to}")),
                _ => {}
            }
            cluster.send_request(due);
        }
    }

    /// The client knows of its requests from the moment it makes them, and need not hear that they have arrived.
    pub fn observe(&mut self, sighting: &TimedRealFact) {
        if !matches!(sighting.sight, RealFact::Asked(_)) {
            self.client.see(sighting);
        }
    }
}
