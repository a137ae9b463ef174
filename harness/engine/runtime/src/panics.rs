//! Catches panics of the code under test, including those that nobody looks at.
//!
//! A panic inside a spawned task ends in a `JoinError` that can be dropped unseen. The hook sees every panic, so a
//! check asks here instead of trusting return values.
//!
//! A hook belongs to the whole process, and nothing says which thread has started another. So a panic counts only for
//! its own thread, unless the program has said that it [makes one run at a time](watch_all_threads).

use std::cell::{Cell, RefCell};
use std::io::Write;
use std::panic::{self, AssertUnwindSafe, PanicHookInfo};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Mutex, Once, PoisonError};

use explore::{Evidence, Outcome, Trial};
use report::CheckStatus;
pub use report::Panic;
use report::terminal::sanitize;
use sim::Trace;
use sim::invariant::BrokenInvariant;
use tokio::time::Instant;

thread_local! {
    /// When the async run on this thread began. `None` outside of a run, and after its first panic.
    pub(crate) static BEGAN: Cell<Option<Instant>> = const { Cell::new(None) };
    /// The virtual time of the run's first panic.
    pub(crate) static PANICKED_MS: Cell<Option<u64>> = const { Cell::new(None) };
}

/// Records the time of a panic, if it is the first of a run. The other tasks go on, so the trace does not show it.
fn time_panic() {
    if let Some(began) = BEGAN.take() {
        PANICKED_MS.set(u64::try_from(began.elapsed().as_millis()).ok());
    }
}

/// The reason why a worker has ended or could not be started, so that the run can't be judged. This value unwinds from
/// wherever a worker was needed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum WorkerGone {
    /// The learner's code has ended the worker.
    Ended {
        /// The resulting status of the check.
        status: CheckStatus,
        /// The explanation for the learner.
        message: String,
    },
    /// The system has ended the worker or would not start it, for this reason. The check gets no status from that.
    Fault(String),
}

impl WorkerGone {
    /// Ends the run.
    pub fn unwind(self) -> ! {
        panic::resume_unwind(Box::new(self))
    }
}

static HOOK: Once = Once::new();
static WATCHES_ALL_THREADS: AtomicBool = AtomicBool::new(false);
/// The panics of all threads, in their order, after [`watch_all_threads`].
static OF_ALL_THREADS: Mutex<Vec<Panic>> = Mutex::new(Vec::new());

thread_local! {
    static OF_THIS_THREAD: RefCell<Vec<Panic>> = const { RefCell::new(Vec::new()) };
    static WATCHED: Cell<bool> = const { Cell::new(false) };
    static HAS_STRICT_RULES: Cell<bool> = const { Cell::new(false) };
}

/// From now on, a [`watch`] sees the panics of all threads. This is for the `main` of a program that makes one run at a
/// time: there, any other thread that panics was started by the code under test. In a program of `#[test]`s, it may be
/// another test.
pub fn watch_all_threads() {
    WATCHES_ALL_THREADS.store(true, Ordering::Relaxed);
}

/// Calls `work` with the recorded panics that count for this thread.
fn with_recorded<T>(mut work: impl FnMut(&mut Vec<Panic>) -> T) -> T {
    if WATCHES_ALL_THREADS.load(Ordering::Relaxed) {
        return work(&mut OF_ALL_THREADS.lock().unwrap_or_else(PoisonError::into_inner));
    }
    // A thread that is ending may have dropped its list.
    OF_THIS_THREAD.try_with(|recorded| work(&mut recorded.borrow_mut())).unwrap_or_else(|_| work(&mut Vec::new()))
}

/// Runs `work`. Returns its result, or `None` if it panicked, and every panic of this thread in between. After
/// [`watch_all_threads`], those of other threads are included. A panic within a nested watch belongs to that watch.
pub fn watch<T>(work: impl FnOnce() -> T) -> (Option<T>, Vec<Panic>) {
    HOOK.call_once(|| {
        let before = panic::take_hook();
        panic::set_hook(Box::new(move |info| record(info, &*before)));
    });
    let is_nested = WATCHED.replace(true);
    let earlier = with_recorded(std::mem::take);
    let result = panic::catch_unwind(AssertUnwindSafe(work));
    WATCHED.set(is_nested);
    let mut earlier = if is_nested { earlier } else { Vec::new() };
    let panics = with_recorded(|recorded| std::mem::replace(recorded, std::mem::take(&mut earlier)));
    match result {
        Ok(result) => (Some(result), panics),
        // That is not the learner's panic: it ends the whole check.
        Err(payload) if payload.is::<WorkerGone>() || payload.is::<BrokenInvariant>() => panic::resume_unwind(payload),
        // Any test can replace the hook, and `resume_unwind` does not call it.
        Err(payload) if panics.is_empty() => (None, vec![Panic::of_payload(&*payload)]),
        Err(_) => (None, panics),
    }
}

/// How many panics the current [`watch`] has seen so far.
pub(crate) fn count() -> usize {
    with_recorded(|recorded| recorded.len())
}

/// For tests: asserts that `work` has a panic with this text.
#[track_caller]
pub fn assert_panics(expected: &str, work: impl FnOnce()) {
    let (_, panics) = watch(work);
    assert!(panics.iter().any(|panic| panic.message.contains(expected)), "{panics:?}");
}

/// The result of `work`, or `None` if it reaches a `todo!()`, which then does not count as a panic. This is for an
/// accessor that is called in every run, although the first stages don't need it. Other panics go on.
pub fn unless_todo<T>(work: impl FnOnce() -> T) -> Option<T> {
    let payload = match panic::catch_unwind(AssertUnwindSafe(work)) {
        Ok(result) => return Some(result),
        Err(payload) => payload,
    };
    if !Panic::of_payload(&*payload).is_todo() {
        panic::resume_unwind(payload);
    }
    with_recorded(|recorded| recorded.pop_if(|last| last.is_todo()));
    None
}

/// The payload with which a checker unwinds when it has reached its limits.
struct GivenUp;

/// Ends a rule whose checker has reached its limits. It is a panic like any other, except to [`unless_given_up`].
#[track_caller]
pub fn give_up(why: &str) -> ! {
    let location = panic::Location::caller();
    // Only a panic with a text is reported with its message, and only a payload of its own can be recognised.
    let _ = panic::catch_unwind(|| panic!("a checker has given up at {location}: {why}"));
    panic::resume_unwind(Box::new(GivenUp))
}

/// The result of a rule, or `None` if its checker [gives up](give_up).
///
/// # Panics
///
/// If the rule panics for another reason, which is a bug of the rule.
pub fn unless_given_up<T>(rule: impl FnOnce() -> T) -> Option<T> {
    let (result, panics) = watch(|| match panic::catch_unwind(AssertUnwindSafe(rule)) {
        Ok(result) => Some(result),
        Err(payload) if payload.is::<GivenUp>() => None,
        Err(payload) => panic::resume_unwind(payload),
    });
    result.unwrap_or_else(|| panic!("a rule has panicked: {}", panics.last().map(Panic::to_string).unwrap_or_default()))
}

/// The result of a rule in a play, or `None` if it panics. A player keeps to no scenario, and a rule may rely on
/// invariants that the code has broken, so the play goes on without that verdict.
///
/// # Panics
///
/// Within [`with_strict_rules`], as [`unless_given_up`] does.
pub fn unless_rule_panics<T>(rule: impl FnOnce() -> T) -> Option<T> {
    if HAS_STRICT_RULES.get() { unless_given_up(rule) } else { watch(rule).0 }
}

/// Runs `work` so that the panic of a rule propagates even in a play. Otherwise a test would pass without a verdict.
pub fn with_strict_rules<T>(work: impl FnOnce() -> T) -> T {
    let before = HAS_STRICT_RULES.replace(true);
    let result = panic::catch_unwind(AssertUnwindSafe(work));
    HAS_STRICT_RULES.set(before);
    result.unwrap_or_else(|payload| panic::resume_unwind(payload))
}

/// Records a panic of the learner's code in another process.
pub fn record_elsewhere(panic: Panic) {
    with_recorded(|recorded| recorded.push(panic.clone()));
    time_panic();
}

/// Watches the run of a property: a panic becomes its outcome.
pub fn trial(work: &mut dyn FnMut() -> Trial) -> Trial {
    let (trial, panics) = watch(work);
    let outcome = match panics.first() {
        None => return trial.expect("what did not panic has returned"),
        Some(panic) => Outcome::of_panic(panic.clone()),
    };
    Trial { outcome, evidence: Evidence::default(), trace: Trace::default(), cost: 0 }
}

fn record(info: &PanicHookInfo<'_>, before: &dyn Fn(&PanicHookInfo<'_>)) {
    // A `Debug` that panics only leaves a value missing on the page. It does not affect the run.
    if sim::inspect::is_describing() {
        return;
    }
    let panic = Panic::of(info);
    sim::inspect::record_panic(&panic);
    with_recorded(|recorded| recorded.push(panic.clone()));
    time_panic();
    if WATCHED.get() {
        return;
    }
    if !WATCHES_ALL_THREADS.load(Ordering::Relaxed) {
        // The thread belongs to some test, and nobody else would report its panic.
        return before(info);
    }
    let thread = std::thread::current();
    let name = thread.name().unwrap_or("<unnamed>");
    if name == "tokio-rt-worker" {
        return;
    }
    // The standard library's hook can print a backtrace, but it prints the name and the message as they are.
    let text = format!("\nthread '{name}' {info}");
    match sanitize(&text) {
        safe if safe == text => before(info),
        safe => drop(writeln!(std::io::stderr(), "{safe}")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::memory::tests::alone;

    /// Panics on another thread, and returns when that has ended.
    fn panic_on_another_thread() {
        std::thread::scope(|scope| scope.spawn(|| panic!("elsewhere")).join()).expect_err("it has panicked");
    }

    fn messages(panics: &[Panic]) -> Vec<&str> {
        panics.iter().map(|panic| panic.message.as_str()).collect()
    }

    #[test]
    fn the_panic_of_another_test_does_not_count() {
        assert_eq!(watch(panic_on_another_thread), (Some(()), vec![]));
    }

    #[test]
    fn a_program_that_makes_one_run_at_a_time_sees_the_panics_of_all_threads_in_their_order() {
        alone(|| {
            watch_all_threads();
            let (_, panics) = watch(|| {
                panic_on_another_thread();
                panic!("here")
            });
            assert_eq!(messages(&panics), ["elsewhere", "here"]);
        });
    }

    #[test]
    fn a_nested_watch_leaves_the_earlier_panics_to_the_outer_one() {
        let (inner, outer) = watch(|| {
            panic::catch_unwind(|| panic!("outer")).expect_err("it has panicked");
            watch(|| panic!("inner")).1
        });
        assert_eq!((messages(&inner.unwrap()), messages(&outer)), (vec!["inner"], vec!["outer"]));
    }

    #[test]
    fn a_test_that_replaces_the_hook_changes_no_verdict_of_another() {
        alone(|| {
            watch(|| ());
            panic::set_hook(Box::new(|_| {}));
            assert_eq!(watch(|| unless_todo::<u8>(|| todo!())), (Some(None), vec![]));
            assert_eq!(messages(&watch(|| panic!("no luck")).1), ["no luck"]);
        });
    }

    #[test]
    fn the_description_of_a_panic_has_no_escape_codes() {
        let place = report::Place { file: "\u{202e}a.rs\u{7}".to_owned(), line: 1, column: 2 };
        let panic = Panic { message: "\u{1b}[31mred\u{1b}]".to_owned(), place: Some(place) };
        assert_eq!(panic.to_string(), "`red` at \u{fffd}a.rs\u{fffd}:1:2");
    }

    #[test]
    fn only_a_todo_can_be_forgiven() {
        assert_eq!(
            watch(|| (unless_todo(|| 7), unless_todo::<u8>(|| todo!("later")))),
            (Some((Some(7), None)), vec![])
        );
        let (result, panics) = watch(|| unless_todo::<u8>(|| panic!("no luck")));
        assert_eq!((result, panics.len()), (None, 1));
    }

    #[test]
    fn a_panic_is_told_with_its_message_and_place() {
        let (result, panics) = watch(|| panic!("no {}", "luck"));
        assert_eq!(result, None::<()>);
        assert_eq!(panics.len(), 1);
        assert_eq!(panics[0].message, "no luck");
        assert!(panics[0].location().contains("panics.rs:"), "{}", panics[0]);
        assert!(!panics[0].is_todo());
    }

    #[test]
    fn a_checker_that_gives_up_has_no_result_and_a_bug_of_a_rule_is_not_hidden() {
        assert_eq!(unless_given_up(|| 7), Some(7));
        assert_eq!(unless_given_up::<u8>(|| give_up("too many steps")), None);
        let (result, panics) = watch(|| unless_given_up::<u8>(|| panic!("a bug")));
        assert_eq!(result, None);
        assert!(panics.iter().any(|it| it.message.starts_with("a rule has panicked: `a bug` at ")), "{panics:?}");
    }

    #[test]
    fn a_broken_invariant_is_no_panic_of_the_code_under_test() {
        let watched = panic::catch_unwind(|| watch(|| sim::invariant::assert_invariant(false, "time never goes back")));
        assert!(watched.expect_err("it ends the check").is::<BrokenInvariant>());
    }

    #[test]
    fn a_todo_is_recognised() {
        let (_, panics) = watch(|| todo!("the retry"));
        assert!(panics[0].is_todo());
    }
}
