//! Collects the hits of the probes that `cargo xtask debug` inserts into a copy of the learner's code.
//!
//! A probe has no access to the run. So its hits wait in a thread-local, and the trace [takes](take) them from there:
//! when a handler ends, or in async code at the next event. The calls, results and prints of code without nodes take the
//! same way, even if it has no probes. [`report::trail`] defines the terms.

mod instants;
#[cfg(test)]
mod tests;

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::fmt::{Debug, Write as _};
use std::panic::Location;
use std::sync::atomic::AtomicBool;
use std::sync::atomic::Ordering::Relaxed;

use report::Place;
use report::trail::{Call, CallSite, EffectKind, Hit, Side, Stop, Stretch};

use crate::describe::{BoundedText, is_describing, run_describing};

/// The most bytes of one value's text.
const MAX_VALUE_BYTES: usize = 400;

/// The most bytes of one call's text.
const MAX_CALL_BYTES: usize = 1_000;

/// Of the values of one probe in one stretch, this many of the first and of the last are kept.
const KEPT_VALUES: usize = 3;

/// A probe that is reached more often than this in one stretch is only counted from then on.
const MAX_DESCRIBED_HITS: u32 = 500;

/// Of the stretches that wait to be taken, this many of the first and of the last are kept.
const KEPT_STRETCHES: usize = 100;

/// The most effects of one stretch.
const MAX_EFFECTS: usize = 1_000;

/// The most bytes that are kept of the prints of one stretch, and of all in one run.
const MAX_PRINTED_BYTES: usize = 4_000;
const MAX_PRINTED_BYTES_PER_RUN: usize = 20_000_000;

/// The text of an `Instant` shrinks by up to this factor when it becomes a time of the run.
const INSTANT_FACTOR: usize = 5;

/// Stands for the values that are left out.
const GAP: &str = "…";

/// When async code is running: the virtual time in milliseconds, and a number for its task.
pub type Moment = (u64, u64);

/// The virtual clock of async code. Outside an async run, both functions return `None`.
#[derive(Clone, Copy)]
pub struct Clock {
    /// Tells the moment.
    pub moment: fn() -> Option<Moment>,
    /// The `Debug` text of the `Instant` at which the run began.
    pub origin: fn() -> Option<String>,
}

/// Tells a call of a plain function from others, so that a verdict can [name](crate::narration::name_last_call) it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CallName(u64);

impl CallName {
    /// The name for these facts about a call, such as its arguments and its result.
    pub fn of(facts: &impl std::hash::Hash) -> Self {
        CallName(crate::digest::digest(facts))
    }
}

/// What the probes had recorded when a handler asked for an effect.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Checkpoint {
    /// The index of the stretch among those of its step, and that of the effect in the stretch.
    stretch: usize,
    effect: usize,
    hits: Vec<Hit>,
    last_probe: Option<u32>,
}

static IS_ENABLED: AtomicBool = AtomicBool::new(false);

thread_local! {
    static IS_ON: Cell<bool> = const { Cell::new(false) };
    static RECORDER: RefCell<Recorder> = RefCell::default();
}

#[derive(Default)]
struct Recorder {
    stretches: Vec<Stretch>,
    /// Whether the last stretch goes on, and where its probes are among its hits.
    is_open: bool,
    places: BTreeMap<u32, usize>,
    clock: Option<Clock>,
    moment: Option<Moment>,
    last_probe: Option<u32>,
    calls: usize,
    /// The name of the call that the verdict is about.
    wanted: Option<CallName>,
    /// Whether the last print did not end its line.
    is_in_line: bool,
    printed_bytes: usize,
    earlier_printed_bytes: usize,
}

impl Recorder {
    fn begin(&mut self) -> &mut Stretch {
        if self.stretches.len() >= 2 * KEPT_STRETCHES {
            let is_named = self.stretches[KEPT_STRETCHES].call.as_ref().is_some_and(|call| call.is_named);
            self.stretches.remove(KEPT_STRETCHES + usize::from(is_named));
        }
        self.is_open = true;
        self.is_in_line = false;
        self.earlier_printed_bytes += std::mem::take(&mut self.printed_bytes).min(MAX_PRINTED_BYTES);
        self.last_probe = None;
        self.places.clear();
        self.stretches.push(Stretch::default());
        self.last()
    }

    fn last(&mut self) -> &mut Stretch {
        self.stretches.last_mut().expect("a stretch has begun")
    }

    fn current(&mut self) -> &mut Stretch {
        let moment = self.clock.and_then(|clock| (clock.moment)());
        if std::mem::replace(&mut self.moment, moment) != moment || !self.is_open {
            self.begin().at_ms = moment.map(|(at_ms, _)| at_ms);
        }
        self.last()
    }

    fn hit(&mut self, probe: u32) -> &mut Hit {
        let next = self.current().hits.len();
        self.last_probe = Some(probe);
        let place = *self.places.entry(probe).or_insert(next);
        let hits = &mut self.last().hits;
        if place == next {
            hits.push(Hit::default());
            hits[place].probe = probe;
        }
        &mut hits[place]
    }

    fn print(&mut self, text: &str) {
        self.current();
        for piece in text.split_inclusive('\n') {
            let room_bytes = MAX_PRINTED_BYTES.saturating_sub(self.printed_bytes);
            if room_bytes == 0 {
                return;
            }
            if self.earlier_printed_bytes >= MAX_PRINTED_BYTES_PER_RUN {
                self.printed_bytes = MAX_PRINTED_BYTES;
                return self.last().prints.push(format!("{GAP} (the run prints too much for more to be kept)"));
            }
            self.printed_bytes += piece.len();
            let is_new_line = !std::mem::replace(&mut self.is_in_line, !piece.ends_with('\n'));
            let prints = &mut self.last().prints;
            prints.extend(is_new_line.then(String::new));
            *prints.last_mut().expect("a line has begun") += &clipped(piece.trim_end_matches('\n'), room_bytes);
            if piece.len() >= room_bytes {
                prints.push(format!("{GAP} (only {MAX_PRINTED_BYTES} bytes are kept per step)"));
            }
        }
    }
}

/// Lets the runs of this process record their probes when they are [inspected](crate::inspect).
pub fn enable() {
    IS_ENABLED.store(true, Relaxed);
}

/// Whether [`enable`] was called.
#[inline]
pub fn is_enabled() -> bool {
    IS_ENABLED.load(Relaxed)
}

/// Records all of `work`, which runs async code or plain functions. Also returns the stretches that no trace has taken.
/// However many calls there are, the last one with the `wanted` name is among them.
pub fn during<T>(clock: Clock, wanted: Option<CallName>, work: impl FnOnce() -> T) -> (T, Vec<Stretch>) {
    RECORDER.set(Recorder { clock: Some(clock), wanted, ..Recorder::default() });
    IS_ON.set(true);
    let result = work();
    IS_ON.set(false);
    (result, RECORDER.take().stretches)
}

/// Begins or ends the recording of a handler.
pub(crate) fn set_on(is_on: bool) {
    if is_enabled() {
        IS_ON.set(is_on);
        RECORDER.with_borrow_mut(|recorder| recorder.is_open = false);
    }
}

/// Whether probes are recorded. The learner's `Debug` has probes too, but is no part of the run.
pub(crate) fn is_on() -> bool {
    IS_ON.get() && !is_describing()
}

/// Ends the current stretch, and returns all that have not been taken.
pub(crate) fn take() -> Vec<Stretch> {
    RECORDER.with_borrow_mut(|recorder| {
        recorder.is_open = false;
        std::mem::take(&mut recorder.stretches)
    })
}

/// Makes a call of a plain function a stretch of its own.
pub(crate) fn call<T: Debug>(text: &str, call: impl FnOnce() -> T) -> T {
    begin_call(text);
    let result = call();
    end_call(&result);
    result
}

fn begin_call(text: &str) {
    RECORDER.with_borrow_mut(|recorder| {
        recorder.calls += 1;
        let mut call = Call::default();
        call.number = recorder.calls;
        call.text = clipped(text, MAX_CALL_BYTES);
        recorder.begin().call = Some(call);
    });
}

fn end_call(result: &dyn Debug) {
    let returned = Some(describe(result)).filter(|text| text != "()");
    RECORDER.with_borrow_mut(|recorder| {
        recorder.is_open = false;
        if let Some(call) = &mut recorder.last().call {
            call.returned = returned;
        }
    });
}

/// The call that was made last has this name.
pub(crate) fn name_last_call(name: CallName) {
    RECORDER.with_borrow_mut(|recorder| {
        if recorder.wanted == Some(name) {
            let calls = recorder.stretches.iter_mut().rev().filter_map(|stretch| stretch.call.as_mut());
            calls.enumerate().for_each(|(from_the_end, call)| call.is_named = from_the_end == 0);
        }
    });
}

/// Async code or a plain function prints this.
pub(crate) fn print(text: &str) {
    let text = origin().map_or_else(|| text.to_owned(), |origin| instants::in_run_time(text, &origin));
    RECORDER.with_borrow_mut(|recorder| recorder.print(&text));
}

/// The code panics at this place.
pub(crate) fn panic(place: Option<&Place>) {
    RECORDER.with(|recorder| {
        // The recorder itself may be what panics.
        let Ok(mut recorder) = recorder.try_borrow_mut() else { return };
        recorder.current();
        let last_probe = recorder.last_probe;
        recorder.last().stop.get_or_insert_with(|| Stop::Panic { place: place.cloned(), last_probe });
    });
}

/// A handler asks its context for an effect. Of very many, only the first get a checkpoint.
pub(crate) fn effect(kind: EffectKind, place: &Location<'_>) -> Option<Checkpoint> {
    if !is_on() {
        return None;
    }
    RECORDER.with_borrow_mut(|recorder| {
        let effect = recorder.current().effects.len();
        if effect >= MAX_EFFECTS {
            return None;
        }
        recorder.last().effects.push(CallSite::new(kind, place.file(), place.line()));
        // Only the first stretches keep their indices.
        let stretch = recorder.stretches.len() - 1;
        let last_probe = recorder.last_probe;
        (stretch < KEPT_STRETCHES).then(|| Checkpoint {
            stretch,
            effect,
            hits: recorder.last().hits.clone(),
            last_probe,
        })
    })
}

impl Checkpoint {
    /// The index of its stretch among those of its step.
    pub(crate) fn stretch(&self) -> usize {
        self.stretch
    }

    /// Ends that stretch with a crash on this side of the effect. Without a side, the crash comes at some later point.
    pub(crate) fn crash(&self, stretch: &mut Stretch, side: Option<Side>) {
        let at = side.map(|side| (side, stretch.effects[self.effect].clone()));
        let prevented = stretch.effects.split_off(self.effect + usize::from(side != Some(Side::Before)));
        let hits_without_it = std::mem::replace(&mut stretch.hits, self.hits.clone());
        stretch.stop = Some(Stop::Crash { at, last_probe: self.last_probe, hits_without_it, prevented });
    }
}

/// A probe is reached.
pub fn ran(probe: u32) {
    if is_on() {
        count(probe);
    }
}

/// A condition is evaluated. Returns its result.
pub fn test(probe: u32, holds: bool) -> bool {
    if is_on() {
        count(probe);
        RECORDER.with_borrow_mut(|recorder| add_result(recorder.hit(probe), if holds { "true" } else { "false" }));
    }
    holds
}

/// Equal results in a row take one place, so a result that is rare is kept however long a loop is.
fn add_result(hit: &mut Hit, result: &str) {
    if let Some(repeats) = hit.repeats.last_mut()
        && hit.values.last().is_some_and(|last| last == result)
    {
        *repeats = repeats.saturating_add(1);
        return;
    }
    hit.repeats.push(1);
    if add_value(&mut hit.values, result.to_owned()) {
        hit.repeats.remove(KEPT_VALUES);
        hit.repeats[KEPT_VALUES] = 0;
    }
}

/// Returns whether an earlier value had to go.
fn add_value(values: &mut Vec<String>, text: String) -> bool {
    values.push(text);
    let is_full = values.len() > 2 * KEPT_VALUES + 1;
    if is_full {
        values.remove(KEPT_VALUES);
        GAP.clone_into(&mut values[KEPT_VALUES]);
    }
    is_full
}

fn count(probe: u32) -> u32 {
    RECORDER.with_borrow_mut(|recorder| {
        let hit = recorder.hit(probe);
        hit.count = hit.count.saturating_add(1);
        hit.count
    })
}

fn value(probe: u32, value: &dyn Debug) {
    if !is_on() {
        return;
    }
    let text = match count(probe) {
        count if count <= MAX_DESCRIBED_HITS => describe(value),
        count if count == MAX_DESCRIBED_HITS + 1 => GAP.to_owned(),
        _ => return,
    };
    RECORDER.with_borrow_mut(|recorder| add_value(&mut recorder.hit(probe).values, text));
}

fn describe(value: &dyn Debug) -> String {
    let origin = origin();
    let mut text = BoundedText::new(MAX_VALUE_BYTES * if origin.is_some() { INSTANT_FACTOR } else { 1 });
    match (run_describing(|| write!(text, "{value:?}")), origin) {
        (written, _) if written != Some(Ok(())) && !text.is_cut() => "(its Debug panics or fails)".to_owned(),
        (_, Some(origin)) => clipped(&instants::in_run_time(&text.finish(), &origin), MAX_VALUE_BYTES),
        (_, None) => text.finish(),
    }
}

fn origin() -> Option<String> {
    (RECORDER.with_borrow(|recorder| recorder.clock)?.origin)()
}

fn clipped(text: &str, max_bytes: usize) -> String {
    let mut bounded = BoundedText::new(max_bytes);
    let _ = bounded.write_str(text);
    bounded.finish()
}

/// A value that a probe reports if it is `Debug`. An inherent method takes priority over a trait method, but only where
/// its bounds hold.
pub struct Shown<'a, T: ?Sized>(pub &'a T);

impl<T: Debug + ?Sized> Shown<'_, T> {
    /// Reports the value.
    pub fn report(self, probe: u32) {
        value(probe, &self.0);
    }
}

/// The fallback for a [`Shown`] value that is not `Debug`.
pub trait NotShown: Sized {
    /// Reports only that the probe is reached.
    fn report(self, probe: u32) {
        ran(probe);
    }
}

impl<T: ?Sized> NotShown for Shown<'_, T> {}
