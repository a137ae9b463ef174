//! The handle through which the mocks of an async exercise read the virtual clock, and record events for the diagram of
//! a failure.

use std::collections::BTreeMap;
use std::future::pending;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError, Weak};
use std::time::Duration;

use explore::{Evidence, Violation};
use sim::{EventId, Lane, MessageId, Seed, Tone, Trace};
use tokio::runtime::Runtime;
use tokio::sync::Notify;
use tokio::time::Instant;

use crate::BOUNDED_WORK;
use crate::virtual_time::clock;

/// How many calls into the world the code under test may make within one millisecond of virtual time.
pub const MAX_CALLS_PER_MS: u64 = 10_000;

/// How many calls into the world the code under test may make in one run.
pub const MAX_CALLS: u64 = 1_000_000;

/// At how many instants in a row reads are dropped before a story says so. A correct `select!` drops a few.
const DROPPED_READS: usize = 5;

/// One run of an async exercise: its clock, and what its world records. Cheap to clone; all clones are the same run.
#[derive(Clone)]
pub struct AsyncRun {
    pub(crate) shared: Arc<Shared>,
}

pub(crate) struct Shared {
    pub origin: Instant,
    pub stopped: Notify,
    record: Mutex<Record>,
    /// See [`AsyncRun::keep`].
    kept: Mutex<Vec<Box<dyn Send>>>,
}

#[derive(Default)]
pub(crate) struct Record {
    pub trace: Trace,
    pub evidence: Evidence,
    pub waiting: BTreeMap<u64, Wait>,
    waits: u64,
    calls: u64,
    /// The time of the last call, and the number of calls in that millisecond.
    last_call_ms: u64,
    calls_in_that_ms: u64,
    /// The instants at which reads have begun since one last had its turn.
    unanswered_ms: Vec<u64>,
    drops_reads: bool,
    /// The violation, once the code has made too many calls.
    pub flood: Option<Violation>,
}

pub(crate) struct Wait {
    pub what: String,
    pub since_ms: u64,
}

/// Records that a task waits for something. The wait is reported in a hang, and forgotten when this is dropped.
#[must_use = "the wait is over when this is dropped"]
pub struct Waiting {
    run: AsyncRun,
    id: u64,
}

impl Drop for Waiting {
    fn drop(&mut self) {
        self.run.record().waiting.remove(&self.id);
    }
}

/// The run that was begun last, on any thread.
static CURRENT: Mutex<Weak<Shared>> = Mutex::new(Weak::new());

/// Shows the trace of the current run to another thread, without waiting. This is only for a program that makes one run at
/// a time.
pub fn peek_at_current_trace(look: impl FnOnce(&Trace)) {
    let Some(shared) = CURRENT.try_lock().ok().and_then(|current| current.upgrade()) else { return };
    if let Ok(record) = shared.record.try_lock() {
        look(&record.trace);
    }
}

/// The clock of the async code on this thread, for its [probes](sim::trail).
pub const CLOCK: sim::trail::Clock = sim::trail::Clock { moment, origin };

fn current_run() -> Option<AsyncRun> {
    tokio::runtime::Handle::try_current().ok()?;
    Some(AsyncRun { shared: CURRENT.lock().ok()?.upgrade()? })
}

fn moment() -> Option<sim::trail::Moment> {
    use std::hash::{BuildHasher as _, BuildHasherDefault, DefaultHasher};
    let now_ms = current_run()?.now_ms();
    Some((now_ms, BuildHasherDefault::<DefaultHasher>::default().hash_one(tokio::task::try_id())))
}

fn origin() -> Option<String> {
    Some(format!("{:?}", current_run()?.shared.origin))
}

impl AsyncRun {
    pub(crate) fn new(trace: Trace) -> Self {
        // What ran after the end of the previous run belongs to none.
        Trace::default().take_stretches();
        let record = Mutex::new(Record { trace, ..Record::default() });
        let shared = Shared { origin: Instant::now(), stopped: Notify::new(), record, kept: Mutex::default() };
        let shared = Arc::new(shared);
        *CURRENT.lock().unwrap_or_else(PoisonError::into_inner) = Arc::downgrade(&shared);
        AsyncRun { shared }
    }

    /// Keeps an object of the code under test until the run is over, and returns it. Otherwise the end of the script
    /// would drop it, and a panic in its `Drop` would count here, but not in a jail.
    pub fn keep<T: Send + Sync + ?Sized + 'static>(&self, object: Arc<T>) -> Arc<T> {
        self.shared.kept.lock().unwrap_or_else(PoisonError::into_inner).push(Box::new(object.clone()));
        object
    }

    /// Drops the kept objects one by one, because a second panic during the first would abort the process.
    pub(crate) fn drop_kept(&self) {
        let kept = std::mem::take(&mut *self.shared.kept.lock().unwrap_or_else(PoisonError::into_inner));
        kept.into_iter().for_each(|object| drop(catch_unwind(AssertUnwindSafe(|| drop(object)))));
    }

    pub(crate) fn close(&self) -> Record {
        let mut record = std::mem::take(&mut *self.record());
        record.trace.take_stretches();
        record
    }

    fn record(&self) -> MutexGuard<'_, Record> {
        // A panic of the learner's code can poison the lock between two events, never within one.
        self.shared.record.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Virtual milliseconds since the run began.
    pub fn now_ms(&self) -> u64 {
        u64::try_from(self.shared.origin.elapsed().as_millis()).expect("a run lasts less than half a billion years")
    }

    /// Waits until that time of the run. Returns at once if the time has passed.
    pub async fn until_ms(&self, at_ms: u64) {
        clock::sleep_until(self.shared.origin + Duration::from_millis(at_ms)).await;
    }

    /// Waits for a step of the schedule, which the run can't end without. Unlike [`until_ms`](Self::until_ms), this lets
    /// `check` say how far a slow run still has to go.
    pub async fn until_step_at_ms(&self, at_ms: u64) {
        sim::heartbeat::lasts_until_ms(at_ms);
        self.until_ms(at_ms).await;
    }

    /// Waits until that time of the run. The consequences reach the code under test no sooner than `heard_ms`, or
    /// never.
    pub async fn until_ms_unheard(&self, at_ms: u64, heard_ms: Option<u64>) {
        let at = |ms| self.shared.origin + Duration::from_millis(ms);
        clock::sleep_until_unheard(at(at_ms), heard_ms.map(at)).await;
    }

    /// Waits until that time of the run for something that the code under test, in another process, knows is coming.
    pub(crate) async fn until_ms_unseen(&self, at_ms: u64) {
        tokio::time::sleep_until(self.shared.origin + Duration::from_millis(at_ms)).await;
    }

    /// Ends the run now.
    pub(crate) fn stop(&self) {
        self.shared.stopped.notify_one();
    }

    /// Every call of the code under test into the world begins with this. It ends the run if there are too many calls.
    pub async fn enter(&self) {
        sim::heartbeat::beat();
        if self.count_call() {
            self.stop();
            pending::<()>().await;
        }
    }

    /// Begins a call that takes something out of the world, such as the next bytes of a stream. It does what
    /// [`enter`](Self::enter) does, and then waits until all tasks wait, because code in a jail is answered no sooner.
    pub async fn enter_read(&self) {
        self.enter().await;
        self.count_read();
        super::reads::turn().await;
        self.record().unanswered_ms.clear();
    }

    /// Notes, once in a run, that code keeps dropping its reads. Otherwise its story would only show that nothing
    /// arrives.
    fn count_read(&self) {
        let now_ms = self.now_ms();
        let mut record = self.record();
        if record.drops_reads || record.unanswered_ms.last() == Some(&now_ms) {
            return;
        }
        record.unanswered_ms.push(now_ms);
        if record.unanswered_ms.len() > DROPPED_READS {
            record.drops_reads = true;
            let text = "your code polls for input and drops the call without waiting, so it gets nothing";
            record.trace.note(now_ms * 1000, Lane::WORLD, Tone::Fault, text);
        }
    }

    /// Counts a call, and returns whether the run has had too many.
    fn count_call(&self) -> bool {
        let now_ms = self.now_ms();
        let mut record = self.record();
        record.calls += 1;
        record.calls_in_that_ms = if record.last_call_ms == now_ms { record.calls_in_that_ms + 1 } else { 1 };
        record.last_call_ms = now_ms;
        let at_once = record.calls_in_that_ms > MAX_CALLS_PER_MS;
        if at_once || record.calls > MAX_CALLS {
            let (calls, span) =
                if at_once { (MAX_CALLS_PER_MS, "within one millisecond") } else { (MAX_CALLS, "in all") };
            record.flood.get_or_insert_with(|| {
                Violation::of(
                    BOUNDED_WORK,
                    format!("your code had made {calls} calls {span} at {now_ms} ms and was still going"),
                    "termination: every loop waits for something, or gives up",
                    format!("more than {calls} calls {span}"),
                )
                .with_remark_at_ms(now_ms, Lane::WORLD, format!("more than {calls} calls {span}"))
            });
        }
        record.flood.is_some()
    }

    /// The lane with that name.
    pub fn lane(&self, name: &str) -> Lane {
        self.record().trace.lane(name)
    }

    /// A message leaves now.
    pub fn send(&self, from: Lane, to: Lane, label: impl Into<String>) -> MessageId {
        let at_us = self.now_ms() * 1000;
        self.record().trace.send(at_us, from, to, label)
    }

    /// A message arrives now.
    pub fn receive(&self, lane: Lane, message: MessageId) -> EventId {
        let at_us = self.now_ms() * 1000;
        self.record().trace.receive(at_us, lane, message)
    }

    /// A message that `from` sent gets lost now.
    pub fn lost(&self, from: Lane, message: MessageId, why: impl Into<String>) -> EventId {
        let at_us = self.now_ms() * 1000;
        self.record().trace.lost(at_us, from, message, why)
    }

    /// Something else happens now.
    pub fn note(&self, lane: Lane, tone: Tone, text: impl Into<String>) -> EventId {
        let at_us = self.now_ms() * 1000;
        self.record().trace.note(at_us, lane, tone, text)
    }

    /// Counts evidence.
    pub fn count(&self, what: &'static str) {
        self.record().evidence.count(what);
    }

    /// Records the start of a wait for `what`.
    pub fn waiting(&self, what: impl Into<String>) -> Waiting {
        let since_ms = self.now_ms();
        let mut record = self.record();
        record.waits += 1;
        let id = record.waits;
        record.waiting.insert(id, Wait { what: what.into(), since_ms });
        Waiting { run: self.clone(), id }
    }
}

/// The seed for tokio's own random choices.
pub(crate) fn tokio_seed(seed: Seed) -> u64 {
    seed.part("tokio", 0).seed()
}

/// A runtime with one thread, and a clock that jumps to the next timer whenever all tasks wait. `idle` is called just
/// before each jump.
pub(crate) fn runtime(seed: u64, idle: impl Fn() + Send + Sync + 'static) -> Runtime {
    let mut builder = tokio::runtime::Builder::new_current_thread();
    builder.enable_time().start_paused(true).on_thread_park(idle);
    #[cfg(tokio_unstable)]
    builder.rng_seed(tokio::runtime::RngSeed::from_bytes(&seed.to_le_bytes()));
    #[cfg(not(tokio_unstable))]
    let _ = seed;
    builder.build().expect("a runtime without I/O needs nothing from the operating system")
}
