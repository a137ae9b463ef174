//! Tests the worker's side of the remote runtime. Each test acts as the judge, and writes its commands by hand.
//!
//! Calls and requests are each numbered from zero.
//!
//! The terms *call*, *request* and *turn* are defined in `remote_runtime/mod.rs`.

use std::ops::RangeInclusive;
use std::sync::Arc;
use std::time::Duration;

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use sim::codec::{self, Blob};

use super::wire::{Command, Effect, MemoryQuery, RunInfo, Start, TurnResult, Update};
use super::{Caller, CancelSafeCaller, Made, running, serve};
use crate::async_run::MAX_CALLS_PER_MS;
use crate::serve::Service;
use Method::{Allocate, CancelSafeRequest, DelayedRequest, EndlessRequests, Request, RequestInBackground};
use Observed::{Cancelled, Requested, Returned};

/// Arbitrary values that are sent to the object's constructor, and back from it.
const ARGUMENTS: &[u8] = b"arguments";
const DESCRIPTION: u64 = 7;

/// The methods of the object under test. Each returns the mock's reply, if it has got one.
#[derive(Serialize, Deserialize)]
enum Method {
    /// Sleeps, and then makes a request.
    DelayedRequest { delay_ms: u64 },
    /// Makes a request, and cancels it at the timeout.
    Request { timeout_ms: u64 },
    /// The same, but the reply to a cancelled request is kept for the next call.
    CancelSafeRequest { timeout_ms: u64 },
    /// Makes requests forever, without waiting for replies.
    EndlessRequests,
    /// Allocates memory, frees it, and returns at once.
    Allocate { bytes: usize },
    /// Spawns a task that makes a request, and returns at once.
    RequestInBackground,
}

async fn run_method(method: Method, caller: Caller, cancel_safe: Arc<CancelSafeCaller>) -> Option<u32> {
    match method {
        DelayedRequest { delay_ms } => {
            tokio::time::sleep(Duration::from_millis(delay_ms)).await;
            Some(caller.ask(&()).await)
        }
        Request { timeout_ms } => with_timeout(timeout_ms, caller.ask(&())).await,
        CancelSafeRequest { timeout_ms } => with_timeout(timeout_ms, cancel_safe.ask(&())).await,
        EndlessRequests => loop {
            spawn_request(caller.clone());
            tokio::task::yield_now().await;
        },
        RequestInBackground => {
            spawn_request(caller);
            None
        }
        Allocate { bytes } => {
            drop(std::hint::black_box(vec![1_u8; bytes]));
            None
        }
    }
}

async fn with_timeout(timeout_ms: u64, request: impl Future<Output = u32>) -> Option<u32> {
    tokio::time::timeout(Duration::from_millis(timeout_ms), request).await.ok()
}

fn spawn_request(caller: Caller) {
    tokio::spawn(async move { caller.ask::<u32>(&()).await });
}

/// An [`Effect`] of the worker, decoded.
#[derive(Debug, PartialEq)]
enum Observed {
    Requested,
    Cancelled { request_id: u64 },
    Returned { call: u64, value: Option<u32> },
}

/// The outcome of a turn.
struct Turn {
    end_ms: u64,
    effects: Vec<Observed>,
}

impl Turn {
    #[track_caller]
    fn assert_ends_at_ms(self, end_ms: u64, effects: &[Observed]) {
        assert_eq!((self.end_ms, &self.effects[..]), (end_ms, effects));
    }
}

/// A worker with one object.
struct Worker(Box<dyn Service>);

impl Worker {
    fn start_at_ms(now_ms: u64) -> Self {
        let mut worker = Worker(serve(|arguments, caller| {
            assert_eq!(arguments, ARGUMENTS);
            let cancel_safe = Arc::new(caller.cancel_safe());
            let methods = move |method| running(run_method(method, caller.clone(), cancel_safe.clone()));
            Made::object(methods).saying(&DESCRIPTION)
        }));
        let run_info = RunInfo { now_ms, seed: 1 };
        let description: Blob = worker.send(&Command::Make { run_info, from: Blob(ARGUMENTS.to_vec()) });
        assert_eq!(codec::load(&description.0), Some(DESCRIPTION));
        worker
    }

    fn send<R: DeserializeOwned>(&mut self, command: &Command) -> R {
        codec::load(&self.0.serve(&codec::save(command))).unwrap()
    }

    /// Delivers the updates at the start of this span of time, and lets the worker run at most to its end.
    fn turn(&mut self, span_ms: RangeInclusive<u64>, updates: impl Into<Vec<Update>>) -> Turn {
        let (now_ms, until_ms) = span_ms.into_inner();
        let result: TurnResult = self.send(&Command::Turn { now_ms, until_ms, updates: updates.into() });
        let effects = result.effects.into_iter().map(|effect| match effect {
            Effect::Request { object, .. } => {
                assert_eq!(object, 0);
                Requested
            }
            Effect::Cancelled { request_id } => Cancelled { request_id },
            Effect::Result { call, payload } => Returned { call, value: codec::load(&payload.0).unwrap() },
        });
        Turn { end_ms: result.now_ms, effects: effects.collect() }
    }
}

fn call(method: Method) -> Update {
    call_with(Start::Task, method)
}

fn call_with(start: Start, method: Method) -> Update {
    Update::Call { object: 0, payload: Blob(codec::save(&method)), start }
}

fn reply(request_id: u64, value: u32) -> Update {
    Update::Reply { request_id, payload: Blob(codec::save(&value)) }
}

#[test]
fn a_turn_ends_at_the_first_instant_with_an_effect() {
    let mut worker = Worker::start_at_ms(100);
    worker
        .turn(100..=500, [call(DelayedRequest { delay_ms: 30 }), call(DelayedRequest { delay_ms: 70 })])
        .assert_ends_at_ms(130, &[Requested]);
    worker.turn(130..=500, []).assert_ends_at_ms(170, &[Requested]);
    worker.turn(170..=500, [reply(1, 5)]).assert_ends_at_ms(170, &[Returned { call: 1, value: Some(5) }]);
}

#[test]
fn a_turn_never_goes_beyond_its_time_limit() {
    let mut worker = Worker::start_at_ms(0);
    worker.turn(0..=29, [call(DelayedRequest { delay_ms: 30 })]).assert_ends_at_ms(29, &[]);
    worker.turn(30..=30, []).assert_ends_at_ms(30, &[Requested]);
    worker.turn(30..=99, [reply(0, 1)]).assert_ends_at_ms(30, &[Returned { call: 0, value: Some(1) }]);
    worker.turn(30..=99, []).assert_ends_at_ms(99, &[]);
}

#[test]
fn a_reply_comes_before_a_timeout_of_the_same_instant() {
    let mut worker = Worker::start_at_ms(0);
    worker.turn(0..=29, [call(Request { timeout_ms: 30 })]).assert_ends_at_ms(0, &[Requested]);
    worker.turn(0..=29, []).assert_ends_at_ms(29, &[]);
    worker.turn(30..=99, [reply(0, 4)]).assert_ends_at_ms(30, &[Returned { call: 0, value: Some(4) }]);
}

#[test]
fn a_cancelled_request_is_reported_and_its_reply_is_ignored() {
    let mut worker = Worker::start_at_ms(0);
    worker.turn(0..=29, [call(Request { timeout_ms: 30 })]).assert_ends_at_ms(0, &[Requested]);
    worker.turn(0..=99, []).assert_ends_at_ms(30, &[Cancelled { request_id: 0 }, Returned { call: 0, value: None }]);
    worker.turn(30..=99, [reply(0, 4)]).assert_ends_at_ms(99, &[]);
}

#[test]
fn a_cancelled_call_has_no_further_effects() {
    let mut worker = Worker::start_at_ms(0);
    worker.turn(0..=4, [call(DelayedRequest { delay_ms: 30 })]).assert_ends_at_ms(4, &[]);
    worker.turn(5..=99, [Update::Cancelled { call: 0 }]).assert_ends_at_ms(99, &[]);
}

#[test]
fn a_cancel_safe_method_keeps_the_reply_to_a_cancelled_request_for_the_next_call() {
    let mut worker = Worker::start_at_ms(0);
    worker
        .turn(0..=99, [call(CancelSafeRequest { timeout_ms: 0 })])
        .assert_ends_at_ms(0, &[Requested, Cancelled { request_id: 0 }, Returned { call: 0, value: None }]);
    // The mock has replied before it has learned of the cancellation.
    worker.turn(0..=0, [reply(0, 6)]).assert_ends_at_ms(0, &[]);
    worker
        .turn(1..=99, [call(CancelSafeRequest { timeout_ms: 50 })])
        .assert_ends_at_ms(1, &[Returned { call: 1, value: Some(6) }]);
    // The kept reply is used up, so the third call makes a request.
    worker.turn(1..=99, [call(CancelSafeRequest { timeout_ms: 50 })]).assert_ends_at_ms(1, &[Requested]);
}

/// The worker has cancelled request 0 and made request 1 within one turn, as a loop around `select!` does.
fn worker_with_a_cancelled_and_an_open_request() -> Worker {
    let mut worker = Worker::start_at_ms(0);
    worker
        .turn(0..=99, [call(CancelSafeRequest { timeout_ms: 0 }), call(CancelSafeRequest { timeout_ms: 50 })])
        .assert_ends_at_ms(0, &[Requested, Cancelled { request_id: 0 }, Returned { call: 0, value: None }, Requested]);
    worker
}

#[test]
fn the_reply_to_a_cancelled_request_reaches_a_call_that_is_already_waiting() {
    let mut worker = worker_with_a_cancelled_and_an_open_request();
    worker
        .turn(0..=99, [reply(0, 6)])
        .assert_ends_at_ms(0, &[Cancelled { request_id: 1 }, Returned { call: 1, value: Some(6) }]);
}

#[test]
fn no_later_reply_overtakes_the_reply_to_a_cancelled_request() {
    let mut worker = worker_with_a_cancelled_and_an_open_request();
    worker.turn(0..=99, [reply(0, 6), reply(1, 7)]).assert_ends_at_ms(0, &[Returned { call: 1, value: Some(6) }]);
    worker
        .turn(0..=99, [call(CancelSafeRequest { timeout_ms: 50 })])
        .assert_ends_at_ms(0, &[Returned { call: 2, value: Some(7) }]);
}

#[test]
fn a_call_that_is_polled_once_has_a_result_only_if_it_is_ready() {
    let poll_once = |method| Worker::start_at_ms(0).turn(0..=99, [call_with(Start::Once, method)]);
    poll_once(Allocate { bytes: 0 }).assert_ends_at_ms(0, &[Returned { call: 0, value: None }]);
    poll_once(Request { timeout_ms: 30 }).assert_ends_at_ms(0, &[Requested, Cancelled { request_id: 0 }]);
}

#[test]
fn no_background_task_runs_between_two_calls_that_are_made_back_to_back() {
    let mut worker = Worker::start_at_ms(0);
    let second = call_with(Start::AfterNext, Allocate { bytes: 0 });
    let first = call(RequestInBackground);
    worker
        .turn(0..=99, [second, first])
        .assert_ends_at_ms(0, &[Returned { call: 1, value: None }, Returned { call: 0, value: None }, Requested]);
}

#[test]
fn an_endless_loop_of_requests_ends_the_turn() {
    let turn = Worker::start_at_ms(0).turn(0..=99, [call(EndlessRequests)]);
    assert_eq!((turn.end_ms, turn.effects.len() as u64), (0, MAX_CALLS_PER_MS + 1));
}

#[test]
fn the_peak_includes_memory_that_was_freed_again() {
    crate::memory::tests::alone(|| {
        let mut worker = Worker::start_at_ms(0);
        let run_info = RunInfo { now_ms: 0, seed: 1 };
        let measure = |query| Command::MemoryQuery { run_info, dropped: Vec::new(), query };
        let before_bytes: u64 = worker.send(&measure(MemoryQuery::Begin));
        assert!(before_bytes > 0);
        worker.turn(0..=9, [call(Allocate { bytes: 3_000_000 })]);
        let peak_bytes: u64 = worker.send(&measure(MemoryQuery::Peak));
        assert!(peak_bytes >= 3_000_000, "{peak_bytes}");
    });
}
