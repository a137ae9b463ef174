//! Mocks of the source of tasks and of the cluster of workers, which the coordinator under test calls.
//!
//! `workers` decides what happens to each execution. This file waits for those times, keeps the records for the rules,
//! and writes the trace from which diagrams are drawn, with one lane per participant. A task is *open* from when it is
//! taken until its first result arrives.

use std::collections::BTreeMap;
use std::future::pending;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use async_trait::async_trait;
use explore::Schedule;
use harness::async_run::AsyncRun;
use harness::remote_runtime::MemoryWatch;
use sim::{EventId, Lane, MessageId, Random, Seed, Tone};

use super::super::contract::*;
use super::history::evidence;
use super::records::{
    Execution, ExecutionKind, OpenTask, Poisoned, Records, Repeated, Return, TooManyTasks, extra_allowed,
    too_many_tasks,
};
use super::schedule::{Detail, Entry, Outage, Setup, id, tasks, worker_name};
use super::workers::{Answer, PlannedExecution, Workers};

/// How long it takes to read a task, in milliseconds.
const READ_MS: u64 = 2;

/// A coordinator may overlook a result that arrives this shortly before `give_up_ms` is over, and give up anyway. So a
/// wait that falls short by this much is still recorded as a reason to give up.
const SLACK_MS: u64 = 2;

/// The source and the workers.
pub struct Grid {
    async_run: AsyncRun,
    schedule: Schedule<Setup, Entry>,
    tasks: u64,
    pub workers: Workers,
    state: Mutex<State>,
    /// When the current read of a task will finish. One task is read at a time.
    reading: tokio::sync::Mutex<Option<u64>>,
}

struct State {
    latency: Random,
    open: BTreeMap<u64, OpenTask>,
    /// When each worker will be done with what it has been given.
    free_ms: BTreeMap<u32, u64>,
    /// The job has ended, or its caller has gone away.
    over: bool,
    /// Memory use since the current half of the job began.
    memory: MemoryWatch,
    records: Records,
}

/// The most bytes in use since the watch began.
fn peak_bytes(watch: &MemoryWatch) -> usize {
    watch.before_bytes().saturating_add(watch.peak_bytes())
}

impl Grid {
    /// Creates a source from which no task was taken yet, and idle workers.
    pub fn new(async_run: AsyncRun, schedule: Schedule<Setup, Entry>, seed: Seed) -> Self {
        let tasks = tasks(&schedule.entries);
        let workers = Workers::new(&schedule, seed);
        let state = State {
            latency: seed.stream("latency"),
            open: BTreeMap::new(),
            free_ms: BTreeMap::new(),
            over: false,
            memory: MemoryWatch::begin(),
            records: Records::default(),
        };
        Grid { async_run, schedule, tasks, workers, state: Mutex::new(state), reading: tokio::sync::Mutex::default() }
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Called when the job has ended, or its caller has gone away. Returns the records up to now.
    pub fn close(&self) -> Records {
        let now_ms = self.async_run.now_ms();
        let mut state = self.state();
        if state.records.taken * 2 > self.tasks {
            state.records.second_half_peak_bytes = peak_bytes(&state.memory);
        }
        state.over = true;
        state.records.left_open = state.open.keys().next().copied();
        state.records.unfinished = state.open.values().any(|open| open.may_answer_until_ms > now_ms);
        state.records.clone()
    }

    /// The records up to now, including what happened after the grid was closed.
    pub fn records(&self) -> Records {
        self.state().records.clone()
    }

    /// The job begins, and so does its first wait for a result.
    pub fn begin(&self) {
        self.state().records.last_result_ms = self.async_run.now_ms();
    }

    /// Records a call to the source or the workers if the job is already over.
    fn note_if_late(&self, what: impl Fn() -> String) {
        let mut state = self.state();
        if state.over {
            self.record_late_call(&mut state.records, what);
        }
    }

    fn record_late_call(&self, records: &mut Records, what: impl Fn() -> String) {
        records.late_calls += 1;
        let note = || self.async_run.note(self.async_run.lane("coordinator"), Tone::Bad, format!("still {}", what()));
        records.late_at.get_or_insert_with(note);
    }

    /// Shows the faults of workers and their returns in the trace, when they happen.
    pub fn announce_faults(self: &Arc<Self>) {
        for entry in &self.schedule.entries {
            if let Entry::Slow { worker, times } = *entry {
                self.async_run.note(
                    self.lane(worker),
                    Tone::Fault,
                    format!("worker {worker} is {times} times as slow"),
                );
            }
            let Some(Outage { worker, at_ms, back_ms }) = entry.outage() else { continue };
            let what = if matches!(entry, Entry::Dies { .. }) { "dies" } else { "begins to fail every task" };
            let grid = self.clone();
            tokio::spawn(async move {
                let lane = grid.lane(worker);
                grid.async_run.until_ms_unheard(at_ms, None).await;
                grid.async_run.note(lane, Tone::Fault, format!("worker {worker} {what}"));
                if let Some(back_ms) = back_ms {
                    grid.async_run.until_ms_unheard(back_ms, None).await;
                    let event = grid.async_run.note(lane, Tone::Good, format!("worker {worker} is back"));
                    grid.state().records.returns.push(Return { worker, at_ms: back_ms, event });
                }
            });
        }
    }

    fn records_events(&self) -> bool {
        self.schedule.setup.detail == Detail::Events
    }

    /// The worker's lane, or the coordinator's lane if workers have no lanes.
    fn lane(&self, worker: u32) -> Lane {
        if self.records_events() {
            self.async_run.lane(&worker_name(worker))
        } else {
            self.async_run.lane("coordinator")
        }
    }

    /// Sends an execution: decides what will happen to it, and records it. If events are recorded, its message
    /// comes with its index in the records.
    fn send(&self, worker: u32, task: u64) -> (PlannedExecution, Option<(MessageId, usize)>) {
        let now_ms = self.async_run.now_ms();
        let mut guard = self.state();
        let state = &mut *guard;
        let free_ms = state.free_ms.entry(worker).or_default();
        let planned = self.workers.plan_execution(now_ms, free_ms, &mut state.latency, worker, task);
        // An execution may still return a result until it ends or times out (fine print "Extra executions").
        let limit_ms = now_ms + self.schedule.setup.policy.timeout_ms;
        let until_ms = planned.answer.as_ref().map_or(limit_ms, |answer| limit_ms.min(answer.received_ms));
        let kind = state
            .open
            .get_mut(&task)
            .map_or(ExecutionKind::AFTER_THE_RESULT, |open| open.begin(worker, now_ms, until_ms));
        let message = self.records_events().then(|| {
            let how = match kind {
                ExecutionKind { extra: true, .. } => ", a second copy",
                ExecutionKind { again: true, .. } => " again",
                _ => "",
            };
            self.async_run.send(self.async_run.lane("coordinator"), self.lane(worker), format!("task {task}{how}"))
        });
        let happened = [
            (kind.elsewhere, evidence::TWICE),
            (kind.extra, evidence::EXTRA),
            (planned.in_vain, evidence::SENT_DURING_OUTAGE),
            (planned.dies_busy, evidence::DIED_BUSY),
            (self.workers.slowdown(worker) > 1, evidence::SLOW_USED),
        ];
        happened.into_iter().filter(|(happened, _)| *happened).for_each(|(_, what)| self.async_run.count(what));
        let index = state.records.executions.len();
        if self.schedule.setup.detail != Detail::Numbers {
            // `in_vain` means that the task finds its worker dead or broken. The contract counts a task when it is
            // given, so one that was already on its way when the outage began does not count.
            let outage_ms = self.workers.outage_began_ms(worker, now_ms).filter(|_| planned.in_vain);
            let fault = planned.fault;
            state.records.executions.push(Execution { worker, task, at_ms: now_ms, outage_ms, fault, arrival: None });
        }
        self.watch_bounds(&mut state.records, worker, task, kind.extra, planned.in_vain);
        (planned, message.map(|message| (message, index)))
    }

    /// Marks the event at which there were too many extra executions, or too many executions for a dead or broken
    /// worker.
    fn watch_bounds(&self, records: &mut Records, worker: u32, task: u64, extra: bool, in_vain: bool) {
        let bad = |text: String| self.async_run.note(self.async_run.lane("coordinator"), Tone::Bad, text);
        let policy = &self.schedule.setup.policy;
        if extra {
            records.extra += 1;
            if records.extra == extra_allowed(policy, self.tasks) + 1 {
                records.extra_at = Some(bad(format!("one copy too many: task {task}")));
            }
        }
        if in_vain && records.too_many_tasks.is_none() {
            records.too_many_tasks = too_many_tasks(&records.executions, worker, policy).map(|excess| TooManyTasks {
                event: bad(format!("one too many for worker {worker}: task {task}")),
                ..excess
            });
        }
    }

    /// Records that the coordinator has received an answer, with the event that shows it.
    fn record_answer(&self, worker: u32, task: u64, result: &Result<Tally, WorkerError>, event: Option<EventId>) {
        let now_ms = self.async_run.now_ms();
        let mut guard = self.state();
        let state = &mut *guard;
        match result {
            Ok(_) => {
                let since_ms = std::mem::replace(&mut state.records.last_result_ms, now_ms);
                let previous = std::mem::replace(&mut state.records.last_result, event);
                if now_ms + SLACK_MS >= since_ms + self.schedule.setup.policy.give_up_ms {
                    state.records.silences_ms.push((since_ms, now_ms, previous));
                }
                if state.open.remove(&task).is_some() {
                    state.records.done += 1;
                } else if self.schedule.setup.detail != Detail::Numbers {
                    let text = format!("the second result of task {task}");
                    let event = self.async_run.note(self.async_run.lane("coordinator"), Tone::Plain, text);
                    state.records.repeated.push(Repeated { task, event });
                    state.records.last_result = Some(event);
                }
            }
            Err(WorkerError::Failed { reason }) => {
                self.async_run.count(evidence::FAILED);
                let Some(open) = state.open.get_mut(&task) else { return };
                if !open.failed_on.contains(&worker) {
                    open.failed_on.push(worker);
                }
                // Failures in one millisecond have no order, so each of their reasons may count as the last.
                if open.last_failure_ms < now_ms {
                    open.last_failure_ms = now_ms;
                    open.last_reasons = Vec::new();
                }
                open.last_reasons.push(reason.clone());
                let to_blame = open.failed_on.len() >= self.schedule.setup.policy.poison_after as usize;
                match state.records.poisoned.iter_mut().find(|poisoned| poisoned.task == task) {
                    None if to_blame => {
                        let reasons = open.last_reasons.clone();
                        state.records.poisoned.push(Poisoned { task, reasons, at_ms: now_ms, event });
                    }
                    Some(poisoned) => poisoned.reasons.push(reason.clone()),
                    None => {}
                }
            }
            Err(WorkerError::Unreachable) => {}
        }
    }

    /// Waits for the outcome of an execution, and shows its steps in the trace.
    async fn await_outcome(&self, worker: u32, task: u64) -> Result<Tally, WorkerError> {
        let (planned, message) = self.send(worker, task);
        let PlannedExecution { arrives_ms, answer, in_vain, .. } = planned;
        let async_run = &self.async_run;
        let _wait =
            self.records_events().then(|| async_run.waiting(format!("worker {worker} to answer about task {task}")));
        if let Some((message, index)) = message {
            // The coordinator learns that the task has arrived only from the answer, if there is one.
            let heard_ms = answer.as_ref().map(|answer| answer.received_ms);
            async_run.until_ms_unheard(arrives_ms, heard_ms).await;
            let arrival = if in_vain && self.workers.is_dead(worker, arrives_ms) {
                async_run.lost(async_run.lane("coordinator"), message, "worker is dead")
            } else {
                async_run.receive(self.lane(worker), message)
            };
            self.state().records.executions[index].arrival = Some(arrival);
        }
        let Some(Answer { sent_ms, received_ms, result }) = answer else { return pending().await };
        let reply = match &result {
            Ok(_) => Some("done"),
            Err(WorkerError::Failed { .. }) => Some("failed"),
            Err(WorkerError::Unreachable) => None,
        };
        let mut received = None;
        if let Some(reply) = reply.filter(|_| self.records_events()) {
            async_run.until_ms_unheard(sent_ms, Some(received_ms)).await;
            let message =
                async_run.send(self.lane(worker), async_run.lane("coordinator"), format!("task {task} {reply}"));
            async_run.until_ms(received_ms).await;
            received = Some(async_run.receive(async_run.lane("coordinator"), message));
        }
        async_run.until_ms(received_ms).await;
        if reply.is_none() && self.records_events() {
            let text = format!("worker {worker} can't be reached (task {task})");
            async_run.note(async_run.lane("coordinator"), Tone::Fault, text);
        }
        self.record_answer(worker, task, &result, received);
        result
    }

    /// Hands out the task that has just been read.
    fn take(&self) -> Option<Task> {
        let now_ms = self.async_run.now_ms();
        let mut guard = self.state();
        let state = &mut *guard;
        let nth = state.records.taken;
        if nth == self.tasks {
            return None;
        }
        if nth * 2 == self.tasks {
            state.records.first_half_peak_bytes = peak_bytes(&state.memory);
            state.memory = MemoryWatch::begin();
        }
        state.records.taken += 1;
        state.records.last_taken_ms = now_ms;
        let id = id(&self.schedule.entries, nth);
        if state.over {
            self.record_late_call(&mut state.records, || format!("takes task {id}"));
        }
        if self.schedule.entries.contains(&Entry::Poison { task: id }) {
            let text = format!("takes task {id}, which fails on every worker");
            self.async_run.note(self.async_run.lane("coordinator"), Tone::Fault, text);
        }
        state.open.insert(id, OpenTask::default());
        let open = state.open.len() as u64;
        state.records.peak_open = state.records.peak_open.max(open);
        if open == u64::from(self.schedule.setup.policy.max_open) + 1 && state.records.peak_open_at.is_none() {
            let lane = self.async_run.lane("coordinator");
            state.records.peak_open_at =
                Some(self.async_run.note(lane, Tone::Bad, format!("takes task {id}: {open} tasks are open")));
        }
        Some(Task { id })
    }
}

#[async_trait]
impl Source for Grid {
    async fn next(&self) -> Option<Task> {
        self.note_if_late(|| "takes a task".to_owned());
        self.async_run.enter_read().await;
        let mut reading = self.reading.lock().await;
        if self.state().records.taken == self.tasks {
            self.async_run.count(evidence::SOURCE_EXHAUSTED);
            return None;
        }
        // The time stays in the mutex if this future is dropped, so the next call continues the same read.
        let read_ms = *reading.get_or_insert(self.async_run.now_ms() + READ_MS);
        self.async_run.until_ms(read_ms).await;
        *reading = None;
        self.take()
    }
}

#[async_trait]
impl Cluster for Grid {
    async fn execute(&self, worker: WorkerId, task: Task) -> Result<Tally, WorkerError> {
        self.async_run.enter().await;
        self.note_if_late(|| format!("sends task {} to worker {}", task.id, worker.0));
        let workers = self.schedule.setup.policy.workers;
        assert!(worker.0 < workers, "there is no worker {}: they are 0 to {}", worker.0, workers - 1);
        self.await_outcome(worker.0, task.id).await
    }
}
