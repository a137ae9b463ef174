//! The judge's end of the remote runtime: proxies for the learner's objects, and turns.
//!
//! The terms *call*, *request* and *turn* are defined in `remote_runtime/mod.rs`.

use std::any::Any;
use std::cell::RefCell;
use std::collections::BTreeMap;
use std::future::{Future, pending, poll_fn};
use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::task::Poll;

use serde::Serialize;
use serde::de::DeserializeOwned;
use sim::Seed;
use sim::codec::{self, Blob};
use tokio::sync::{Notify, oneshot};
use tokio::task::AbortHandle;

use super::wire::{Command, Effect, RunInfo, Running, Start, TurnResult, Update};
use crate::remote::{self, Line, PanickedElsewhere, refuse};
use crate::virtual_time::clock;
use crate::virtual_time::record::{AsyncRun, tokio_seed};

/// Runs a request from an object to one of its mocks. `None` if the request could not be decoded.
type Mocks = Arc<dyn Fn(&[u8]) -> Option<Running> + Send + Sync>;

/// The connection between this thread's run and one of its workers. The worker is spawned when there is something for
/// it to do.
pub(crate) struct Bridge {
    run: AsyncRun,
    /// All that the worker learns of the seed of the run.
    seed: u64,
    /// Notified when a turn has produced effects.
    has_effects: Notify,
    state: Mutex<State>,
}

#[derive(Default)]
struct State {
    /// The connection to the worker, once it has been spawned.
    line: Option<Line>,
    /// The updates to send to the worker.
    updates: Vec<Update>,
    /// The worker's effects, kept until their time comes.
    pending_turn: Option<TurnResult>,
    /// The worker has no effects up to the end of this instant, unless it gets an update.
    idle_until_ms: Option<u64>,
    /// The mocks of each object, by its number.
    objects: Vec<Mocks>,
    calls: u64,
    /// The tasks that wait for the result of a call, by its id.
    callers: BTreeMap<u64, oneshot::Sender<Vec<u8>>>,
    request_count: u64,
    /// The tasks that answer the worker's requests, by the id of the request.
    mock_tasks: BTreeMap<u64, AbortHandle>,
    /// The tasks to notify when the worker has no more effects at this instant.
    idle_waiters: Vec<oneshot::Sender<()>>,
    /// The payload to unwind with when the run is over.
    failure: Option<Box<dyn Any + Send>>,
}

impl State {
    /// Wakes the tasks that wait for the worker to be idle.
    fn notify_idle(&mut self) {
        for waiting in self.idle_waiters.drain(..) {
            // The waiting task may have gone away.
            let _ = waiting.send(());
        }
    }
}

thread_local! {
    /// The bridges of this thread's run, in the order in which they were opened. Empty if the learner's code runs in
    /// this process.
    static OPEN: RefCell<Vec<Arc<Bridge>>> = const { RefCell::new(Vec::new()) };
}

/// The bridge for objects that are made now, if the learner's code runs in another process.
pub(crate) fn current() -> Option<Arc<Bridge>> {
    OPEN.with_borrow(|open| open.last().cloned())
}

/// Objects that are made from now on live in a new process, where no `static` can tell them about earlier objects. This
/// does nothing if the learner's code runs in the process that judges it.
///
/// The time of each process runs ahead independently. So nothing that an object does may ever reach an object of
/// another process. Every process takes its own turns, which is slow: use this only for a few schedules.
pub fn next_process() {
    if let Some(last) = current() {
        Bridge::open_with(last.run.clone(), last.seed.wrapping_add(1));
    }
}

/// Called before the judge's runtime parks its thread, when all tasks are waiting.
pub(crate) fn idle() {
    let open = OPEN.with_borrow(Clone::clone);
    for bridge in open {
        bridge.take_turn();
        // When one worker ends, all end, and only the first has a reason to report.
        if bridge.state().failure.is_some() {
            return;
        }
    }
}

/// Waits until neither end has anything left to do at this instant. Returns false at once if there is no worker.
pub(crate) async fn wait_for_idle_workers() -> bool {
    let subscribe = |bridge: &Arc<Bridge>| {
        let mut state = bridge.state();
        state.line.as_ref()?;
        let (sender, receiver) = oneshot::channel();
        state.idle_waiters.push(sender);
        Some(receiver)
    };
    let workers: Vec<_> = OPEN.with_borrow(|open| open.iter().filter_map(subscribe).collect());
    let mut has_worker = false;
    for worker in workers {
        // An error means that the run is over.
        has_worker = worker.await.is_ok();
    }
    has_worker
}

/// Releases the workers of this thread's run. Unwinds if a worker has panicked, is gone, or has sent something
/// invalid.
pub(crate) fn close() {
    let mut first = None;
    for bridge in OPEN.take() {
        let mut state = bridge.state();
        state.line = None;
        first = first.or(state.failure.take());
    }
    if let Some(failure) = first {
        resume_unwind(failure);
    }
}

impl Bridge {
    /// Opens the bridge for objects that are made on this thread, until it is [closed](close).
    pub fn open(run: AsyncRun, seed: Seed) {
        Bridge::open_with(run, tokio_seed(seed));
    }

    fn open_with(run: AsyncRun, seed: u64) {
        let bridge = Arc::new(Bridge { run, seed, has_effects: Notify::new(), state: Mutex::default() });
        OPEN.with_borrow_mut(|open| open.push(bridge.clone()));
        tokio::spawn(bridge.carry_out());
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Ends the run if `work` unwinds. The payload is stored, because other code might catch and swallow it on the way
    /// up.
    fn watch<T>(&self, work: impl FnOnce() -> T) -> Option<T> {
        match catch_unwind(AssertUnwindSafe(work)) {
            Ok(done) => Some(done),
            Err(failure) => {
                self.state().failure.get_or_insert(failure);
                self.run.stop();
                None
            }
        }
    }

    pub(super) fn run_info(&self) -> RunInfo {
        RunInfo { now_ms: self.run.now_ms(), seed: self.seed }
    }

    /// The number that the next call will get.
    pub(super) fn next_call_id(&self) -> u64 {
        self.state().calls
    }

    /// Says how the worker is to start this call. Returns false unless it is the call that has just been made.
    pub(super) fn set_start(&self, call: u64, how: Start) -> bool {
        let State { updates, calls, .. } = &mut *self.state();
        let Some(Update::Call { start, .. }) = updates.last_mut().filter(|_| *calls == call + 1) else { return false };
        *start = how;
        true
    }

    /// The objects that were dropped since the last turn, and that the worker does not need for a call.
    pub(super) fn dropped(&self) -> Vec<u32> {
        let state = self.state();
        let before_calls = state.updates.iter().take_while(|update| !matches!(update, Update::Call { .. }));
        before_calls
            .filter_map(|update| if let Update::Dropped { object } = update { Some(*object) } else { None })
            .collect()
    }

    /// Sends a command and returns its answer; `None` if the worker has failed.
    pub(super) fn send<R: DeserializeOwned>(&self, command: &Command) -> Option<R> {
        if self.state().failure.is_some() {
            return None;
        }
        self.watch(|| {
            // Don't hold the lock during the call, because unwinding from there takes the lock.
            let line = self.state().line.take();
            let mut line = line.unwrap_or_else(remote::spawn);
            let answer = line.ask(command);
            self.state().line = Some(line);
            answer
        })
    }

    /// Lets the worker's time run up to the next event at this end, if it hasn't yet.
    fn take_turn(&self) {
        let now_ms = self.run.now_ms();
        let mut state = self.state();
        // Something that another worker has started may wait for an instant that this worker has already passed.
        if state.pending_turn.as_ref().is_some_and(|pending_turn| pending_turn.now_ms > now_ms) {
            state.notify_idle();
        }
        if state.line.is_none() || state.pending_turn.is_some() || state.failure.is_some() {
            return;
        }
        let next_ms = clock::next_after(now_ms).expect("a play has a limit, and its end is waited for");
        // Within an instant the judge runs first, so the worker stops a millisecond before the judge's next timer. If a
        // task waits for the worker to be idle, it may act right afterwards, so no time may pass at all.
        let until_ms = if state.idle_waiters.is_empty() { next_ms - 1 } else { now_ms };
        // The worker's clock can't go back, so there must be no update for a time that it has already passed.
        let is_ahead = state.idle_until_ms.is_some_and(|idle_until_ms| now_ms < idle_until_ms);
        assert!(
            state.updates.is_empty() || !is_ahead,
            "the worker was affected by a wait earlier than the wait had declared"
        );
        if state.updates.is_empty() && state.idle_until_ms.is_some_and(|idle_until_ms| until_ms <= idle_until_ms) {
            state.notify_idle();
            return;
        }
        let updates = std::mem::take(&mut state.updates);
        drop(state);
        let Some(turn) = self.run_worker(now_ms, until_ms, updates) else { return };
        let mut state = self.state();
        state.idle_until_ms = Some(turn.now_ms);
        if turn.effects.is_empty() {
            state.notify_idle();
        } else {
            state.pending_turn = Some(turn);
            self.has_effects.notify_one();
        }
    }

    /// Lets the worker run until it has effects, or has reached `until_ms`. Code that wakes up often needs several turns.
    fn run_worker(&self, mut now_ms: u64, until_ms: u64, mut updates: Vec<Update>) -> Option<TurnResult> {
        loop {
            let updates = std::mem::take(&mut updates);
            let turn = self.send::<TurnResult>(&Command::Turn { now_ms, until_ms, updates })?;
            let is_over = !turn.effects.is_empty() || turn.now_ms == until_ms;
            // The worker is not trusted. An honest one stays within the turn, and does not stop early where it began.
            if !(now_ms..=until_ms).contains(&turn.now_ms) || !is_over && turn.now_ms == now_ms {
                return self.watch(|| refuse("the response has an invalid time"));
            }
            if is_over {
                return Some(turn);
            }
            now_ms = turn.now_ms;
            sim::heartbeat::beat_at_ms(now_ms);
        }
    }

    /// Carries out the effects of turns when their time comes.
    async fn carry_out(self: Arc<Self>) {
        loop {
            self.has_effects.notified().await;
            let Some(at_ms) = self.state().pending_turn.as_ref().map(|turn| turn.now_ms) else { continue };
            // The worker should not be told about this wait, because its own effects cause it.
            self.run.until_ms_unseen(at_ms).await;
            let Some(turn) = self.state().pending_turn.take() else { continue };
            for effect in turn.effects {
                self.carry_out_one(effect).await;
            }
        }
    }

    async fn carry_out_one(self: &Arc<Self>, effect: Effect) {
        match effect {
            Effect::Request { object, payload } => {
                let request_id = self.state().request_count;
                self.state().request_count += 1;
                let mocks = self.state().objects.get(object as usize).cloned();
                let begin = || {
                    let running = mocks.and_then(|mocks| mocks(&payload.0));
                    running.unwrap_or_else(|| refuse("the code called something that it was not given"))
                };
                if let Some(running) = self.watch(begin) {
                    self.start_mock_call(request_id, running).await;
                }
            }
            Effect::Cancelled { request_id } => {
                if let Some(task) = self.state().mock_tasks.remove(&request_id) {
                    task.abort();
                }
            }
            Effect::Result { call, payload } => {
                let caller = self.state().callers.remove(&call);
                // The caller may have gone away just now.
                let _ = caller.map(|caller| caller.send(payload.0));
            }
        }
    }

    /// Starts a call from the worker as it would start locally: at once, and it runs until it first has to wait.
    async fn start_mock_call(self: &Arc<Self>, request_id: u64, mut running: Running) {
        // `unconstrained` keeps tokio's cooperative budget from making a mock yield that could answer at once.
        let begun = poll_fn(|context| {
            Poll::Ready(self.watch(|| std::pin::pin!(tokio::task::unconstrained(running.as_mut())).poll(context)))
        });
        match begun.await {
            None => {}
            Some(Poll::Ready(payload)) => {
                self.state().updates.push(Update::Reply { request_id, payload: Blob(payload) })
            }
            Some(Poll::Pending) => {
                let bridge = self.clone();
                let task = tokio::spawn(async move {
                    let payload = Blob(running.await);
                    let mut state = bridge.state();
                    state.mock_tasks.remove(&request_id);
                    state.updates.push(Update::Reply { request_id, payload });
                });
                self.state().mock_tasks.insert(request_id, task.abort_handle());
            }
        }
    }
}

/// Makes an object of the learner's in the worker, by passing `from` to the exercise's [`Make`](super::Make). `mocks`
/// runs the calls that the object then makes. Also returns what the maker reports about the object.
///
/// # Panics
///
/// If called outside of a run. It also unwinds when the learner's code panics.
pub fn make<Q: DeserializeOwned, R: DeserializeOwned>(
    from: &impl Serialize,
    mocks: impl Fn(Q) -> Running + Send + Sync + 'static,
) -> (Object, R) {
    let bridge = current().expect("objects are made while a schedule is played");
    let command = Command::Make { run_info: bridge.run_info(), from: Blob(codec::save(from)) };
    let made = bridge.send::<Blob>(&command).and_then(|description| {
        bridge.watch(|| {
            codec::load(&description.0).unwrap_or_else(|| refuse("the description of an object could not be decoded"))
        })
    });
    let description = made.unwrap_or_else(|| resume_unwind(Box::new(PanickedElsewhere)));
    let mut state = bridge.state();
    let number = u32::try_from(state.objects.len()).expect("few objects");
    state.objects.push(Arc::new(move |payload| codec::load(payload).map(&mocks)));
    // The new object may have spawned a task.
    state.idle_until_ms = None;
    drop(state);
    (Object { bridge, number }, description)
}

/// A proxy for an object of the learner's in another process.
pub struct Object {
    bridge: Arc<Bridge>,
    number: u32,
}

impl Object {
    /// Calls a method, in the exercise's encoding, and waits for its result.
    pub async fn call<R: DeserializeOwned>(&self, payload: &impl Serialize) -> R {
        let bridge = &self.bridge;
        let payload = Blob(codec::save(payload));
        let (call, result) = {
            let (sender, receiver) = oneshot::channel();
            let mut state = bridge.state();
            let call = state.calls;
            state.calls += 1;
            state.callers.insert(call, sender);
            state.updates.push(Update::Call { object: self.number, payload, start: Start::Task });
            (call, receiver)
        };
        let _pending = PendingCall { bridge, call };
        if let Ok(result) = result.await
            && let Some(result) =
                bridge.watch(|| codec::load(&result).unwrap_or_else(|| refuse("a result could not be decoded")))
        {
            return result;
        }
        // The run is over.
        pending().await
    }
}

impl Drop for Object {
    fn drop(&mut self) {
        self.bridge.state().updates.push(Update::Dropped { object: self.number });
    }
}

/// A call that somebody waits for.
struct PendingCall<'a> {
    bridge: &'a Bridge,
    call: u64,
}

impl Drop for PendingCall<'_> {
    fn drop(&mut self) {
        let mut state = self.bridge.state();
        if state.callers.remove(&self.call).is_some() {
            state.updates.push(Update::Cancelled { call: self.call });
        }
    }
}
