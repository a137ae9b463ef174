//! The simulated environment of `egress_bill`. It sets up the table, asks the main query of a schedule, and records the
//! result.
//!
//! - `table`: the table, and what a single machine would answer.
//! - `schedule`: the partitions, queries and faults that a run can have.
//! - `history`: the record of a run, which the rules read.
//! - `cloud`: the regions, with their faults and what their replies cost.
//! - `proxy`: the planner in another process.
//!
//! The term *main query* is defined in `egress_bill/mod.rs`.

pub mod cloud;
pub mod history;
pub mod proxy;
pub mod schedule;
pub mod table;

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use explore::{Resolved, Schedule};
use harness::async_run::{AsyncRun, Played, play, sleep, timeout};
use harness::exercise::World;
use sim::{EventId, Lane, Seed, Tone, Trace};
use tokio::task::JoinSet;

use self::cloud::Machines;
use self::history::{History, OVERTIME_MS, OtherQuery, Outcome, QueryRecord};
use self::schedule::{Entry, Fault, Setup, due_ms};
use self::table::{QueryText, StoredRow};
use super::contract::*;

/// Creates the planner under test.
pub type Constructor = fn(Arc<dyn Regions>, Catalog) -> Arc<dyn QueryPlanner>;

/// Runs schedules against the code under test, in virtual time.
pub struct Cloud {
    /// The code under test.
    pub make: Constructor,
}

/// The longest quiet time after a query, for replies that nobody waits for any more. It is one millisecond more than
/// the largest `answers_within_ms` of the contract.
const MAX_QUIET_PERIOD_MS: u64 = 60_001;

impl World for Cloud {
    type Setup = Setup;
    type Entry = Entry;
    type History = History;

    fn play(&self, seed: Seed, schedule: &Schedule<Setup, Entry>) -> Played<History> {
        let schedule = schedule.clone();
        let regions = Region::ALL.iter().map(ToString::to_string);
        let trace = Trace::new(std::iter::once("planner".to_owned()).chain(regions));
        let lasts_ms = |entry: &Entry| match entry {
            Entry::Ask { query, .. } => due_ms(query) + OVERTIME_MS,
            Entry::Earlier { query, times, .. } => {
                (due_ms(query) + OVERTIME_MS) * u64::from(*times) + MAX_QUIET_PERIOD_MS
            }
            Entry::Beside { query, after_ms } => after_ms + due_ms(query) + OVERTIME_MS,
            Entry::Idle { until_ms } => *until_ms,
            _ => 0,
        };
        let limit_ms = schedule.entries.iter().map(lasts_ms).sum::<u64>() + MAX_QUIET_PERIOD_MS + 1_000;
        play(seed, limit_ms, trace, |async_run| run_schedule(self.make, seed, schedule, async_run))
    }

    /// Gives a failure report the more readable text of an entry, if it has one.
    fn resolved(&self, entry: &Entry, _: &Trace) -> Option<Resolved> {
        let text = format!("{entry:#}");
        let at_ms = match entry {
            // Shrinking treats an entry at 0 ms like one without a time, so these words have no effect on a token.
            Entry::Ask { query, .. } | Entry::Earlier { query, .. } if query.deadline_ms == 0 => 0,
            // No entry says when it begins, so this one keeps its place among the steps.
            _ => u64::MAX,
        };
        (text != entry.to_string()).then_some(Resolved::Fired { at_ms, text, is_ignored: false })
    }
}

/// Creates the planner, runs the earlier queries, then the main query and those beside it, and collects the history.
async fn run_schedule(make: Constructor, seed: Seed, schedule: Schedule<Setup, Entry>, async_run: AsyncRun) -> History {
    let (catalog, table) = catalog_and_table(&schedule);
    let uneven = schedule.entries.contains(&Entry::Uneven);
    let machines = Arc::new(Machines::new(async_run.clone(), seed, uneven, catalog.clone(), table.clone()));
    let planner = async_run.keep(make(machines.clone(), catalog.clone()));
    let quiet_period = Duration::from_millis(catalog.answers_within_ms.values().max().map_or(0, |ms| ms + 1));
    let mut faults = BTreeMap::new();
    let mut others = Vec::new();
    let mut beside = Vec::new();
    let mut callers = 1;
    let mut main = None;
    let mut spans = Vec::new();
    for entry in &schedule.entries {
        match *entry {
            Entry::Ask { ref query, .. } => main = Some(query),
            Entry::Faulty(region, fault) => drop(faults.insert(region, fault)),
            Entry::Beside { ref query, after_ms } => beside.push((query.clone(), after_ms)),
            Entry::Idle { until_ms } => async_run.until_step_at_ms(until_ms).await,
            Entry::Crowd { others } => callers += others,
            Entry::Earlier { ref query, times, ref down, quick } => {
                machines.set_faults(earlier_faults(down, quick));
                for _ in 0..times {
                    let sent_before = machines.sent_count();
                    let record =
                        run_query(async_run.clone(), machines.clone(), planner.clone(), query.clone(), 0).await;
                    spans.push(sent_before..machines.sent_count());
                    others.push(OtherQuery { record, dead: down.iter().map(|(region, _)| *region).collect() });
                }
                wait_for_subqueries(&machines, others.last(), quiet_period).await;
            }
            _ => {}
        }
    }
    let dead: BTreeSet<Region> = faults.keys().copied().collect();
    // The scenarios end a `DownUntil` before the concurrent queries begin, so it excuses no error of theirs.
    let mut still_dead = dead.clone();
    still_dead.retain(|region| !matches!(faults[region], Fault::DownUntil { .. }));
    machines.set_faults(faults);
    let sent_before = machines.sent_count();
    let began_ms = async_run.now_ms();
    let starts_ms = std::iter::once(0).chain(beside.iter().map(|(_, after_ms)| *after_ms)).collect();
    let call = |(query, after_ms)| run_query(async_run.clone(), machines.clone(), planner.clone(), query, after_ms);
    let main: JoinSet<QueryRecord> = (0..callers).filter_map(|_| Some(call((main?.clone(), 0)))).collect();
    let beside: JoinSet<QueryRecord> = beside.into_iter().map(call).collect();
    let mut calls = main.join_all().await;
    calls.sort_by_key(|record| record.took_ms);
    let query = calls.pop();
    calls.extend(beside.join_all().await);
    others.extend(calls.into_iter().map(|record| OtherQuery { record, dead: still_dead.clone() }));
    sleep(quiet_period).await;
    let subqueries = machines.records(sent_before, began_ms);
    let history = History { catalog, table, dead, query, callers, others, starts_ms, subqueries, earlier: Vec::new() };
    History { earlier: earlier_histories(&history, &machines, &spans), ..history }
}

/// The faults during an [`Entry::Earlier`] with these fields.
fn earlier_faults(down: &[(Region, bool)], quick: bool) -> BTreeMap<Region, Fault> {
    let mut faults = BTreeMap::new();
    if quick {
        faults.extend(Region::ALL.map(|region| (region, Fault::QuickUntil(u64::MAX))));
    }
    faults.extend(down.iter().map(|&(region, silent)| (region, Fault::down(silent))));
    faults
}

/// Waits until the subqueries of earlier queries can't affect the next query.
async fn wait_for_subqueries(machines: &Machines, last: Option<&OtherQuery>, quiet_period: Duration) {
    let is_pending = || machines.records(0, 0).iter().any(|sub| sub.reply.is_none() && sub.failed_ms.is_none());
    // A task of a failed query may be about to send a subquery, which must not count for the next query.
    if !is_pending() && last.is_some_and(|last| matches!(last.record.outcome, Outcome::Returned(Err(_)))) {
        sleep(Duration::from_millis(1)).await;
    }
    // A region recovers only when no subquery can fail any more.
    if is_pending() {
        sleep(quiet_period).await;
    }
}

/// The earlier queries as runs of their own. `spans` has the indices of each query's subqueries.
fn earlier_histories(history: &History, machines: &Machines, spans: &[Range<usize>]) -> Vec<History> {
    // A query that has failed may still send a subquery, which would seem to belong to the next query.
    let answered = |nth: usize| matches!(history.others[nth].record.outcome, Outcome::Returned(Ok(_)));
    let history_of = |nth: usize| {
        let OtherQuery { record, dead } = history.others[nth].clone();
        let mut subqueries = machines.records(spans[nth].start, record.began_ms);
        subqueries.truncate(spans[nth].len());
        History {
            catalog: history.catalog.clone(),
            table: history.table.clone(),
            dead,
            query: Some(record),
            callers: 1,
            others: Vec::new(),
            starts_ms: vec![0],
            subqueries,
            earlier: Vec::new(),
        }
    };
    (0..spans.len()).filter(|nth| answered(*nth) && answered(nth.saturating_sub(1))).map(history_of).collect()
}

/// The catalog and the rows of a schedule.
fn catalog_and_table(schedule: &Schedule<Setup, Entry>) -> (Catalog, BTreeMap<PartitionId, Vec<StoredRow>>) {
    let mut replicas = BTreeMap::new();
    let mut table = BTreeMap::new();
    for entry in &schedule.entries {
        let (first, count, rows, holders) = match entry {
            Entry::Partition { id, rows, replicas } => (id, 1, rows, replicas),
            Entry::Alike { first, count, rows, replicas } => (first, *count, rows, replicas),
            _ => continue,
        };
        for nth in 0..count {
            let id = PartitionId(first.0 + nth);
            let mut rows = rows.clone();
            // Order numbers must be unique. Any step above the 300 rows of a partition would do.
            rows.iter_mut().for_each(|row| row[Column::Order as usize] += i64::from(nth) * 1_000);
            replicas.insert(id, holders.iter().map(|replica| replica.region).collect());
            table.insert(id, rows);
        }
    }
    let Setup { home, prices, answers_within_ms } = schedule.setup.clone();
    (Catalog { home, replicas, answers_within_ms, prices }, table)
}

/// Gives the planner a query after this delay, and records how and when it ends.
async fn run_query(
    async_run: AsyncRun,
    machines: Arc<Machines>,
    planner: Arc<dyn QueryPlanner>,
    query: Query,
    after_ms: u64,
) -> QueryRecord {
    if after_ms > 0 {
        sleep(Duration::from_millis(after_ms)).await;
    }
    let lane = async_run.lane("planner");
    let began_ms = async_run.now_ms();
    let description = QueryText(&query.select, &query.filter).to_string();
    async_run.note(lane, Tone::Plain, format!("query: {description}"));
    let wait = async_run.waiting(format!("the query for {description}"));
    let overdue = Arc::new(Mutex::new(None));
    let watch = tokio::spawn(note_deadline(async_run.clone(), lane, began_ms, due_ms(&query), overdue.clone()));
    let limit = Duration::from_millis(due_ms(&query) + OVERTIME_MS);
    let result = timeout(limit, planner.run(query.clone())).await;
    let took_ms = async_run.now_ms() - began_ms;
    drop(wait);
    watch.abort();
    let (outcome, tone, text) = match result {
        Ok(Ok(rows)) => {
            let text = format!("answer: {}", table::brief(&rows));
            (Outcome::Returned(Ok(rows)), Tone::Good, text)
        }
        Ok(Err(error)) => (Outcome::Returned(Err(error)), Tone::Plain, format!("error: {error:?}")),
        Err(_) => (Outcome::Never, Tone::Bad, "still no answer".to_owned()),
    };
    let ended = async_run.note(lane, tone, text);
    let overdue = overdue.lock().unwrap_or_else(PoisonError::into_inner).take();
    QueryRecord {
        query,
        began_ms,
        took_ms,
        has_met_a_failure: machines.has_failed_since(began_ms),
        ended,
        overdue,
        outcome,
    }
}

/// Marks the first millisecond after the deadline, if the query is still running then.
async fn note_deadline(
    async_run: AsyncRun,
    lane: Lane,
    began_ms: u64,
    deadline_ms: u64,
    overdue: Arc<Mutex<Option<EventId>>>,
) {
    async_run.until_ms(began_ms + deadline_ms + 1).await;
    let event = async_run.note(lane, Tone::Bad, format!("{deadline_ms} ms have passed"));
    *overdue.lock().unwrap_or_else(PoisonError::into_inner) = Some(event);
}
