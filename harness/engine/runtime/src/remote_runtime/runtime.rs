//! The worker's end: the learner's objects of one run, and their runtime.
//!
//! The terms *call*, *request* and *turn* are defined in `remote_runtime/mod.rs`.

use std::collections::{BTreeMap, VecDeque};
use std::future::{Future, pending, poll_fn};
use std::pin::pin;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::task::{Poll, Waker};
use std::time::Duration;

use serde::Serialize;
use serde::de::DeserializeOwned;
use sim::codec::{self, Blob};
use tokio::runtime::Runtime;
use tokio::sync::{Notify, oneshot};
use tokio::task::AbortHandle;
use tokio::time::{Instant, advance, sleep_until};

use super::wire::{Command, Effect, MemoryQuery, RunInfo, Running, Start, TurnResult, Update};
use crate::memory;
use crate::serve::{self, Service};
use crate::virtual_time::record::{self, MAX_CALLS_PER_MS};

/// Runs a call of a method of an object.
type Methods = Box<dyn Fn(&[u8]) -> Running>;

/// The result of making an object.
pub struct Made {
    /// The encoded data that the proxy needs about the object.
    description: Vec<u8>,
    methods: Option<Methods>,
}

impl Made {
    /// An object; `methods` runs a call of one of its methods.
    pub fn object<A: DeserializeOwned>(methods: impl Fn(A) -> Running + 'static) -> Self {
        Made { description: Vec::new(), methods: Some(Box::new(move |payload| methods(serve::order(payload)))) }
    }

    /// No object.
    pub fn nothing() -> Self {
        Made { description: Vec::new(), methods: None }
    }

    /// Adds what the proxy needs to know about the object.
    pub fn saying(self, description: &impl Serialize) -> Self {
        Made { description: codec::save(description), ..self }
    }
}

/// Makes an object from the arguments that its proxy was made from. The object's dependencies call the judge through
/// the caller.
pub type Make = fn(&[u8], Caller) -> Made;

/// The service of a process that holds the learner's objects of one run.
pub fn serve(make: Make) -> Box<dyn Service> {
    Box::new(ObjectServer { make, objects: None, watch: None })
}

struct ObjectServer {
    make: Make,
    objects: Option<Objects>,
    watch: Option<memory::Watch>,
}

impl ObjectServer {
    fn objects(&mut self, run_info: RunInfo) -> &mut Objects {
        self.objects.get_or_insert_with(|| Objects::build(run_info))
    }

    /// Measures memory, in bytes.
    fn gauge(&mut self, query: MemoryQuery) -> usize {
        match query {
            MemoryQuery::Begin => {
                let held_bytes = memory::in_use_bytes();
                self.watch = Some(memory::Watch::begin());
                held_bytes
            }
            MemoryQuery::Peak => self.watch.as_ref().expect("the judge has begun").peak_bytes(),
        }
    }
}

impl Service for ObjectServer {
    fn serve(&mut self, command: &[u8]) -> Vec<u8> {
        match serve::order(command) {
            Command::Make { run_info, from } => {
                let make = self.make;
                codec::save(&Blob(self.objects(run_info).make(make, run_info.now_ms, &from.0)))
            }
            Command::Turn { now_ms, until_ms, updates } => {
                let objects = self.objects.as_mut().expect("the first order is to make something");
                codec::save(&objects.turn(now_ms, until_ms, updates))
            }
            Command::MemoryQuery { run_info, dropped, query } => {
                let objects = self.objects(run_info);
                dropped.into_iter().for_each(|object| objects.remove(run_info.now_ms, object));
                codec::save(&(self.gauge(query) as u64))
            }
        }
    }
}

/// Objects, their tasks, and their time.
struct Objects {
    // Dropped first, because values in the tasks may read the clock when they are dropped.
    objects: Vec<Option<Methods>>,
    calls: Calls,
    runtime: Runtime,
    origin: Instant,
    began_ms: u64,
    shared: Shared,
}

/// Calls in progress, by their number.
#[derive(Default)]
struct Calls {
    count: u64,
    tasks: BTreeMap<u64, AbortHandle>,
    /// A call that follows the next one.
    follow_up: Option<(u64, Running)>,
}

impl Calls {
    fn start(&mut self, mut running: Running, start: Start, shared: Shared) {
        let call = self.count;
        self.count += 1;
        let report_result =
            move |call, payload| shared.state().effects.push(Effect::Result { call, payload: Blob(payload) });
        match start {
            Start::AfterNext => self.follow_up = Some((call, running)),
            Start::Once => {
                tokio::spawn(poll_fn(move |context| {
                    if let Poll::Ready(payload) = running.as_mut().poll(context) {
                        report_result(call, payload);
                    }
                    Poll::Ready(())
                }));
            }
            Start::Task => {
                let next = self.follow_up.take();
                let numbers = [Some(call), next.as_ref().map(|(call, _)| *call)];
                let task = tokio::spawn(async move {
                    report_result(call, running.await);
                    if let Some((call, running)) = next {
                        report_result(call, running.await);
                    }
                });
                self.tasks.extend(numbers.into_iter().flatten().map(|call| (call, task.abort_handle())));
                self.tasks.retain(|_, task| !task.is_finished());
            }
        }
    }
}

/// The state that the objects' tasks share with the code that runs a turn.
#[derive(Clone, Default)]
struct Shared(Arc<Mutex<State>>);

/// After this many wake-ups a turn ends early, so that the judge sees that the code is not hanging.
const MAX_WAKE_UPS_IN_TURN: u64 = 1_000;

#[derive(Default)]
struct State {
    effects: Vec<Effect>,
    request_count: u64,
    /// The number of requests in this turn.
    requests_in_turn: u64,
    /// The tasks that wait for a reply, by the number of the request.
    waiting: BTreeMap<u64, oneshot::Sender<Vec<u8>>>,
    /// Where to put a reply that was already on its way when its request was cancelled.
    cancelled: BTreeMap<u64, Arc<Unread>>,
    /// When the turn is over, if nothing has happened before.
    until: Option<Instant>,
    /// The last instant of this turn at which all tasks waited, and how many such instants it has had.
    woke_up: Option<(Instant, u64)>,
    /// The clock was set, and timers that are due now have not been processed.
    has_due_timers: bool,
    is_turn_over: bool,
    /// Wakes the future that runs the turn.
    turn: Option<Waker>,
}

/// Replies that have not been read yet.
#[derive(Default)]
struct Unread {
    replies: Mutex<VecDeque<Vec<u8>>>,
    arrived: Notify,
}

impl Unread {
    fn push(&self, reply: Vec<u8>) {
        lock(&self.replies).push_back(reply);
        self.arrived.notify_waiters();
    }

    /// Takes the oldest reply, as soon as there is one.
    async fn next(&self) -> Vec<u8> {
        loop {
            let arrived = self.arrived.notified();
            if let Some(reply) = lock(&self.replies).pop_front() {
                return reply;
            }
            arrived.await;
        }
    }
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    // A panic of the learner's code can poison a lock between two events, never within one.
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

impl Shared {
    fn state(&self) -> MutexGuard<'_, State> {
        lock(&self.0)
    }

    /// Called before the runtime parks its thread, when all tasks are waiting. Ends the turn, or lets the clock advance
    /// to the next timer.
    fn idle(&self) {
        let mut state = self.state();
        let now = Instant::now();
        let wake_ups = state.woke_up.map_or(0, |(last, count)| count + u64::from(last != now));
        state.woke_up = Some((now, wake_ups));
        let due = state.until.is_some_and(|until| now >= until) || wake_ups >= MAX_WAKE_UPS_IN_TURN;
        if std::mem::take(&mut state.has_due_timers) {
            // Waking a task here keeps the clock where it is, and the timers are processed.
        } else if due || !state.effects.is_empty() {
            state.is_turn_over = true;
        } else {
            return;
        }
        if let Some(turn) = &state.turn {
            turn.wake_by_ref();
        }
    }
}

impl Objects {
    fn build(run_info: RunInfo) -> Self {
        let shared = Shared::default();
        let hook = shared.clone();
        let runtime = record::runtime(run_info.seed, move || hook.idle());
        let origin = runtime.block_on(async { Instant::now() });
        Objects { objects: Vec::new(), calls: Calls::default(), runtime, origin, began_ms: run_info.now_ms, shared }
    }

    fn at(&self, ms: u64) -> Instant {
        self.origin + Duration::from_millis(ms - self.began_ms)
    }

    fn make(&mut self, make: Make, now_ms: u64, from: &[u8]) -> Vec<u8> {
        let now = self.at(now_ms);
        let object = u32::try_from(self.objects.len()).expect("few objects");
        let caller = Caller { shared: self.shared.clone(), object };
        let made = self.runtime.block_on(async {
            self.shared.set_clock(now).await;
            make(from, caller)
        });
        self.objects.push(made.methods);
        made.description
    }

    /// Drops an object between two turns.
    fn remove(&mut self, now_ms: u64, object: u32) {
        let now = self.at(now_ms);
        self.runtime.block_on(async {
            self.shared.set_clock(now).await;
            self.objects[object as usize] = None;
        });
    }

    fn turn(&mut self, now_ms: u64, until_ms: u64, updates: Vec<Update>) -> TurnResult {
        let now = self.at(now_ms);
        let until = self.at(until_ms);
        let Objects { objects, calls, runtime, shared, .. } = self;
        {
            let mut state = shared.state();
            state.until = Some(until);
            state.is_turn_over = false;
            state.requests_in_turn = 0;
            state.woke_up = None;
        }
        let ended = runtime.block_on(async {
            shared.set_clock(now).await;
            for update in updates {
                shared.apply_update(update, objects, calls);
            }
            // A reply that has crossed its cancellation was among these updates. None can come later.
            shared.state().cancelled.clear();
            // This timer keeps the clock from advancing beyond the end of the turn.
            let mut end = pin!(sleep_until(until));
            poll_fn(|context| {
                let _ = end.as_mut().poll(context);
                let mut state = shared.state();
                state.turn = Some(context.waker().clone());
                if state.is_turn_over { Poll::Ready(()) } else { Poll::Pending }
            })
            .await;
            Instant::now()
        });
        let passed_ms = u64::try_from((ended - self.origin).as_millis()).unwrap_or(u64::MAX);
        let effects = std::mem::take(&mut self.shared.state().effects);
        // The learner's code could have moved the clock.
        TurnResult { now_ms: self.began_ms.saturating_add(passed_ms).clamp(now_ms, until_ms), effects }
    }
}

impl Shared {
    /// Sets the clock to `now`. What is done next happens before any timer that is due then.
    async fn set_clock(&self, now: Instant) {
        let behind = now.saturating_duration_since(Instant::now());
        if behind.is_zero() {
            return;
        }
        self.state().has_due_timers = true;
        // The first poll sets the clock. After that, the future only waits for the timers to be processed.
        let mut step = pin!(advance(behind));
        poll_fn(|context| {
            let _ = step.as_mut().poll(context);
            Poll::Ready(())
        })
        .await;
    }

    fn apply_update(&self, update: Update, objects: &mut [Option<Methods>], calls: &mut Calls) {
        match update {
            Update::Call { object, payload, start } => {
                let methods = objects[object as usize].as_ref().expect("the judge calls what it has");
                calls.start(methods(&payload.0), start, self.clone());
            }
            Update::Cancelled { call } => {
                if let Some(task) = calls.tasks.remove(&call) {
                    task.abort();
                }
            }
            Update::Dropped { object } => objects[object as usize] = None,
            Update::Reply { request_id, payload } => {
                let mut state = self.state();
                if let Some(waiting) = state.waiting.remove(&request_id) {
                    // The sender is removed as soon as nobody waits.
                    let _ = waiting.send(payload.0);
                } else if let Some(unread) = state.cancelled.remove(&request_id) {
                    unread.push(payload.0);
                }
            }
        }
    }

    /// Queues a request to a mock. Returns its id and the channel for its reply, or `None` if the turn has too many.
    fn begin(&self, object: u32, payload: Vec<u8>) -> Option<(u64, oneshot::Receiver<Vec<u8>>)> {
        let mut state = self.state();
        state.requests_in_turn += 1;
        // One request beyond the limit gets through, because the judge has to see it to report the endless loop.
        if state.requests_in_turn > MAX_CALLS_PER_MS + 1 {
            // The judge treats more calls than this as an endless loop, so stop them here.
            state.is_turn_over = true;
            if let Some(turn) = &state.turn {
                turn.wake_by_ref();
            }
            return None;
        }
        let request_id = state.request_count;
        state.request_count += 1;
        let (sender, receiver) = oneshot::channel();
        state.waiting.insert(request_id, sender);
        state.effects.push(Effect::Request { object, payload: Blob(payload) });
        Some((request_id, receiver))
    }
}

/// Lets an object call its dependencies, which are at the judge's end.
#[derive(Clone)]
pub struct Caller {
    shared: Shared,
    object: u32,
}

impl Caller {
    /// Calls a method, in the exercise's encoding, and waits for its result. The result is lost if this future is
    /// dropped.
    pub async fn ask<R: DeserializeOwned>(&self, payload: &impl Serialize) -> R {
        serve::order(&self.exchange(codec::save(payload), None).await)
    }

    /// A caller for one cancel-safe method: if its future is dropped, the next call gets the reply.
    pub fn cancel_safe(&self) -> CancelSafeCaller {
        CancelSafeCaller { caller: self.clone(), unread: Arc::default() }
    }

    async fn exchange(&self, payload: Vec<u8>, unread: Option<&Arc<Unread>>) -> Vec<u8> {
        let Some((request_id, reply)) = self.shared.begin(self.object, payload) else { return pending().await };
        let mut request = PendingRequest { shared: &self.shared, request_id, reply, unread };
        (&mut request.reply).await.expect("nobody else takes the sender away")
    }
}

/// See [`Caller::cancel_safe`]. A reply that arrived and was not read is kept for the next call.
pub struct CancelSafeCaller {
    caller: Caller,
    unread: Arc<Unread>,
}

impl CancelSafeCaller {
    /// Calls the method, in the exercise's encoding, and waits for its result.
    pub async fn ask<R: DeserializeOwned>(&self, payload: &impl Serialize) -> R {
        let reply = tokio::select! {
            // The reply to a request that was cancelled may arrive after this request has begun. It is older, so it
            // comes first.
            biased;
            reply = self.unread.next() => reply,
            reply = self.caller.exchange(codec::save(payload), Some(&self.unread)) => reply,
        };
        serve::order(&reply)
    }
}

/// A request that waits for its reply.
struct PendingRequest<'a> {
    shared: &'a Shared,
    request_id: u64,
    reply: oneshot::Receiver<Vec<u8>>,
    unread: Option<&'a Arc<Unread>>,
}

impl Drop for PendingRequest<'_> {
    fn drop(&mut self) {
        let mut state = self.shared.state();
        if state.waiting.remove(&self.request_id).is_some() {
            state.effects.push(Effect::Cancelled { request_id: self.request_id });
            if let Some(unread) = self.unread {
                state.cancelled.insert(self.request_id, unread.clone());
            }
        } else if let (Some(unread), Ok(reply)) = (self.unread, self.reply.try_recv()) {
            unread.push(reply);
        }
    }
}
