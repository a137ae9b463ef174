//! The client of a real cluster, for all exercises that are not key-value stores. It sends the requests that a person
//! or a load test has chosen, and observes the nodes' outputs.

use harness::processes::real::{Client, Due, RealFact, TimedRealFact};
use report::Style;
use sim::NodeId;

use crate::cluster::Cluster;
use crate::error::RunError;
use crate::marks::{Ceilings, Issuer};
use crate::transcript::{Record, Transcript};

pub struct Session {
    pub client: Box<dyn Client>,
    transcript: Option<Transcript>,
}

impl Session {
    /// A session that ends with this run.
    pub fn unrecorded(client: Box<dyn Client>) -> Session {
        Session { client, transcript: None }
    }

    /// A session that goes on from the last run, and from which the next run can go on. No node may have started yet.
    pub fn recorded(mut client: Box<dyn Client>, cluster: &mut Cluster) -> Result<Session, RunError> {
        let transcript = Transcript::open(&cluster.files, &mut *client)?;
        let continued_from_us = transcript.continued_from_us;
        let mut session = Session { client, transcript: Some(transcript) };
        if let Some(begun_us) = continued_from_us {
            cluster.continue_from(begun_us);
            let at_us = cluster.now_us();
            for node in cluster.nodes() {
                session.observe(&TimedRealFact {
                    at_us,
                    clock_ms: 0,
                    on_arrival: false,
                    node,
                    sight: RealFact::Crashed,
                });
            }
        }
        Ok(session)
    }

    /// Chooses the item at this index of a node's menu.
    pub fn choose(&mut self, node: NodeId, item: usize, now_ms: u64) {
        self.record(Record::Chose { node, item: self.client.menu(node)[item].to_owned(), now_ms });
        self.client.choose(node, item, now_ms);
    }

    /// Makes the requests that are due. They are in the transcript before any node gets them.
    pub fn send_due_requests(&mut self, cluster: &mut Cluster, is_shown: bool) -> Result<(), RunError> {
        let now_ms = cluster.now_us() / 1_000;
        let all = self.client.due(now_ms, &|node| cluster.is_up(node));
        match &mut self.transcript {
            None => {}
            Some(transcript) if all.is_empty() => transcript.write()?,
            Some(transcript) => {
                let up = cluster.nodes().filter(|node| cluster.is_up(*node)).collect();
                transcript.push(Record::Sent { now_ms, up });
                cluster.files.ceilings.merge(&Ceilings::single(Issuer::Console, transcript.sync()?));
            }
        }
        for due in all {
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
        Ok(())
    }

    /// The client knows of its requests from the moment it makes them, and need not hear that they have arrived.
    pub fn observe(&mut self, fact: &TimedRealFact) {
        if !matches!(fact.sight, RealFact::Request(_)) {
            self.record(Record::Saw(fact.clone()));
            self.client.see(fact);
        }
    }

    fn record(&mut self, record: Record) {
        if let Some(transcript) = &mut self.transcript {
            transcript.push(record);
        }
    }
}
