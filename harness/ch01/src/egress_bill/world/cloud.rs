//! The regions, with their faults and what their replies cost.
//!
//! A region that was asked computes and sends its reply, even if nobody waits for it any more. Whatever was sent is
//! paid for.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use async_trait::async_trait;
use harness::async_run::{AsyncRun, sleep, sleep_unheard};
use rand::RngExt;
use rand::seq::SliceRandom;
use sim::{Lane, MessageId, Pick, Seed, Tone};
use tokio::sync::oneshot;

use super::super::contract::*;
use super::history::{ReplyRecord, SubqueryRecord, evidence};
use super::schedule::Fault;
use super::table::{self, QueryText, StoredRow};

/// The shortest time that a region takes, there and back.
pub const MIN_ROUND_TRIP_MS: u64 = 2;

/// All machines in all regions.
#[derive(Clone)]
pub struct Machines {
    shared: Arc<Shared>,
}

struct Shared {
    async_run: AsyncRun,
    seed: Seed,
    /// Whether regions may answer much sooner than the catalog says.
    uneven: bool,
    catalog: Catalog,
    table: BTreeMap<PartitionId, Vec<StoredRow>>,
    faults: Mutex<BTreeMap<Region, Fault>>,
    records: Mutex<Vec<SubqueryRecord>>,
}

/// The result of a subquery, with the message that carries it. A region that is down sends no message.
struct Response {
    message: Option<MessageId>,
    result: Result<Vec<Row>, RegionError>,
}

impl Machines {
    /// Machines that hold what the catalog says.
    pub fn new(
        async_run: AsyncRun,
        seed: Seed,
        uneven: bool,
        catalog: Catalog,
        table: BTreeMap<PartitionId, Vec<StoredRow>>,
    ) -> Self {
        let faults = Mutex::default();
        let records = Mutex::default();
        Machines { shared: Arc::new(Shared { async_run, seed, uneven, catalog, table, faults, records }) }
    }

    /// From now on these regions have faults, and no others.
    pub fn set_faults(&self, faults: BTreeMap<Region, Fault>) {
        *self.shared.faults() = faults;
    }

    /// How many subqueries have been sent.
    pub fn sent_count(&self) -> usize {
        self.shared.records().len()
    }

    /// Whether a subquery has failed after that time of the run.
    pub fn has_failed_since(&self, from_ms: u64) -> bool {
        self.shared.records().iter().any(|sub| sub.failed_ms.is_some_and(|ms| ms > from_ms))
    }

    /// All subqueries except the first `before`, with times counted from `began_ms`.
    pub fn records(&self, before: usize, began_ms: u64) -> Vec<SubqueryRecord> {
        let relative = |sub: &SubqueryRecord| SubqueryRecord {
            at_ms: sub.at_ms - began_ms,
            failed_ms: sub.failed_ms.map(|ms| ms - began_ms),
            replied_ms: sub.replied_ms.map(|ms| ms - began_ms),
            ..sub.clone()
        };
        self.shared.records()[before..].iter().map(relative).collect()
    }
}

impl Shared {
    fn records(&self) -> MutexGuard<'_, Vec<SubqueryRecord>> {
        self.records.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn faults(&self) -> MutexGuard<'_, BTreeMap<Region, Fault>> {
        self.faults.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Uses up and returns the fault that the next subquery to this region meets. `Fades` and `Stalls` treat the first
    /// subquery differently, so they are replaced here by the fault for all later ones.
    fn fault(&self, region: Region) -> Option<Fault> {
        let mut faults = self.faults();
        let fault = faults.get_mut(&region)?;
        let now_ms = self.async_run.now_ms();
        let within_ms = self.catalog.answers_within_ms[&region];
        match *fault {
            Fault::Fades { silent } => {
                // The error comes as late as it can, so it does not overtake the answer to the first subquery: a region
                // that has failed sends nothing more.
                *fault = if silent { Fault::Silent } else { Fault::RefusesAfter(within_ms - 1) };
                None
            }
            Fault::Stalls { refuses } => {
                *fault = if refuses {
                    Fault::RefusesAfter(MIN_ROUND_TRIP_MS)
                } else {
                    // The region has failed once its first subquery times out, and must answer nothing after that.
                    Fault::QuickUntil(now_ms + within_ms)
                };
                Some(Fault::Silent)
            }
            Fault::QuickUntil(ms) if now_ms + MIN_ROUND_TRIP_MS >= ms => Some(Fault::Silent),
            Fault::DownUntil { ms, silent } => (now_ms < ms).then_some(Fault::down(silent)),
            lasting => Some(lasting),
        }
    }

    /// Executes the `nth` subquery of the run in a region. The rows come back in a random order.
    fn compute(&self, nth: usize, region: Region, subquery: &Subquery) -> Result<Vec<Row>, RegionError> {
        let here = |id: &&PartitionId| self.catalog.replicas.get(id).is_some_and(|holders| holders.contains(&region));
        if let Some(absent) = subquery.partitions.iter().find(|id| !here(id)) {
            return Err(RegionError::NotHere(*absent));
        }
        let rows = subquery.partitions.iter().flat_map(|id| &self.table[id]);
        let mut rows = table::answer(rows, &subquery.filter, &subquery.select);
        rows.shuffle(&mut self.seed.part("order", nth as u64).stream("rows"));
        Ok(rows)
    }

    /// How long the region takes, there and back. The total is always less than the catalog says.
    fn takes_ms(&self, region: Region, nth: usize, fault: Option<Fault>) -> (u64, u64) {
        let within_ms = self.catalog.answers_within_ms[&region];
        let mut random = self.seed.part("takes", nth as u64).stream("ms");
        // Usually a region needs most of its time, so that a planner can't gamble on one that is too slow.
        let takes_ms = random.random_range(within_ms * 4 / 5..within_ms);
        let takes_ms = match fault {
            Some(Fault::RefusesAfter(ms)) => ms,
            Some(Fault::QuickUntil(_)) => MIN_ROUND_TRIP_MS,
            _ if self.uneven => random.pick(&[MIN_ROUND_TRIP_MS, within_ms / 2, takes_ms, within_ms - 1]),
            _ => takes_ms,
        };
        (takes_ms / 2, takes_ms - takes_ms / 2)
    }

    /// Carries a subquery to its region, and carries the reply back.
    async fn round_trip(self: Arc<Self>, flight: SubqueryInFlight, to: oneshot::Sender<Response>) {
        let SubqueryInFlight { nth, lane, message, region, subquery, fault } = flight;
        let async_run = &self.async_run;
        let (there_ms, back_ms) = self.takes_ms(region, nth, fault);
        if fault == Some(Fault::Silent) {
            async_run.lost(lane, message, "no answer");
            async_run.count(evidence::SILENT);
            let within_ms = self.catalog.answers_within_ms[&region];
            sleep(Duration::from_millis(within_ms)).await;
            self.records()[nth].failed_ms = Some(async_run.now_ms());
            async_run.note(lane, Tone::Fault, format!("{region}, silent for {within_ms} ms, has failed"));
            // Keeps the sender alive, so that the caller keeps waiting.
            std::future::pending::<()>().await;
        }
        sleep_unheard(Duration::from_millis(there_ms), Duration::from_millis(there_ms + back_ms)).await;
        if matches!(fault, Some(Fault::Refuses | Fault::RefusesAfter(_))) {
            async_run.lost(lane, message, "down");
            sleep(Duration::from_millis(back_ms)).await;
            self.records()[nth].failed_ms = Some(async_run.now_ms());
            async_run.count(evidence::DOWN);
            let _ = to.send(Response { message: None, result: Err(RegionError::Down) });
            return;
        }
        let region_lane = async_run.lane(&region.to_string());
        async_run.receive(region_lane, message);
        let result = self.compute(nth, region, &subquery);
        let message = match &result {
            Ok(rows) => {
                let reply = self.bill(region, rows);
                self.records()[nth].reply = Some(reply);
                let rows = table::brief(rows);
                async_run.send(region_lane, lane, format!("{rows}; {} bytes, {} p$", reply.bytes, reply.picodollars))
            }
            Err(error) => async_run.send(region_lane, lane, format!("{error:?}")),
        };
        sleep(Duration::from_millis(back_ms)).await;
        // The caller may be gone.
        let _ = to.send(Response { message: Some(message), result });
    }

    /// Works out the size and the cost of a reply, and counts it as evidence if it comes from another region.
    fn bill(&self, region: Region, rows: &[Row]) -> ReplyRecord {
        let values = rows.iter().map(|row| row.len() as u64).sum();
        let bytes = table::reply_bytes(1, values);
        if region != self.catalog.home {
            self.async_run.count(evidence::CROSSED);
        }
        let picodollars = bytes * self.catalog.price(region, self.catalog.home);
        ReplyRecord {
            rows: rows.len() as u64,
            values,
            bytes,
            picodollars,
            sent_ms: self.async_run.now_ms(),
            arrival: None,
        }
    }
}

/// A subquery on its way. `nth` is its position among all subqueries of the run.
struct SubqueryInFlight {
    nth: usize,
    lane: Lane,
    message: MessageId,
    region: Region,
    subquery: Subquery,
    fault: Option<Fault>,
}

#[async_trait]
impl Regions for Machines {
    async fn execute(&self, region: Region, subquery: Subquery) -> Result<Vec<Row>, RegionError> {
        let shared = &self.shared;
        let async_run = &self.shared.async_run;
        async_run.enter().await;
        let lane = async_run.lane("planner");
        let label = format!("{}: {}", show(&subquery.partitions), QueryText(&subquery.select, &subquery.filter));
        let message = async_run.send(lane, async_run.lane(&region.to_string()), label);
        let at_ms = async_run.now_ms();
        let fault = shared.fault(region);
        let nth = {
            let mut records = shared.records();
            records.push(SubqueryRecord {
                region,
                subquery: subquery.clone(),
                at_ms,
                failed_ms: None,
                replied_ms: None,
                reply: None,
            });
            records.len() - 1
        };
        let (sender, receiver) = oneshot::channel();
        tokio::spawn(
            shared.clone().round_trip(SubqueryInFlight { nth, lane, message, region, subquery, fault }, sender),
        );
        let mut guard = DropGuard { async_run, lane, region, has_ended: false };
        let response = receiver.await.expect("the way back keeps the sender until there is a reply");
        guard.has_ended = true;
        match response.message {
            Some(message) => {
                let arrival = async_run.receive(lane, message);
                let record = &mut shared.records()[nth];
                record.replied_ms = Some(async_run.now_ms());
                if let Some(reply) = &mut record.reply {
                    async_run.count(evidence::REPLIED);
                    reply.arrival = Some(arrival);
                }
            }
            None => {
                async_run.note(lane, Tone::Fault, format!("{region} is down"));
            }
        }
        response.result
    }
}

/// The partitions in words; only the first few if there are many.
pub fn show(partitions: &[PartitionId]) -> String {
    const SHOWN: usize = 12;
    let mut ids: Vec<String> = partitions.iter().take(SHOWN).map(|id| id.0.to_string()).collect();
    if partitions.len() > SHOWN {
        ids.push(format!("and {} more", partitions.len() - SHOWN));
    }
    format!("{} {}", if ids.len() == 1 { "partition" } else { "partitions" }, ids.join(", "))
}

/// Notices when the planner gives up on a subquery.
struct DropGuard<'a> {
    async_run: &'a AsyncRun,
    lane: Lane,
    region: Region,
    has_ended: bool,
}

impl Drop for DropGuard<'_> {
    fn drop(&mut self) {
        if !self.has_ended {
            self.async_run.note(self.lane, Tone::Plain, format!("gives up on {}", self.region));
        }
    }
}
