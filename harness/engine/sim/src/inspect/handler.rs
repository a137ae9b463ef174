//! The handler that is running on this thread, while its actions are being recorded.
//!
//! A print or a write in the learner's code has no access to the trace. So its text is collected in a thread-local, and
//! the trace takes it from there when the handler ends.

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::fmt;
use std::panic::Location;

use report::Panic;
use report::trail::EffectKind;

use super::interruption::Progress;
use crate::calls::{Handled, Reason};
use crate::describe::{BoundedText, run_describing};
use crate::digest::digest;
use crate::disk::Write;
use crate::host::Effect;
use crate::node_id::NodeId;
use crate::running::HandlerKind;
use crate::trail;

/// How many bytes of one handler's prints are recorded.
const MAX_PRINTED_BYTES: usize = 4_000;

/// No more than this is held back from the terminal, so that the prints of an endless loop are seen.
const MAX_HELD_BYTES: usize = 64_000;

/// The prints and writes of a handler so far.
pub(crate) struct Handler {
    node: NodeId,
    at_us: u64,
    is_inspected: bool,
    /// Whether the last print did not end its line.
    is_in_line: bool,
    remaining_bytes: usize,
    /// The printed lines, each with its time.
    pub printed: Vec<(u64, String)>,
    /// What it has printed since its first effect. The terminal gets that once it is known that no crash prevents it.
    pub held: String,
    /// How far it had come at each of its effects, without those that stop a timer.
    pub progress: Vec<Progress>,
    /// The values that the handler wrote, as text, by the digests of their writes.
    pub written: BTreeMap<u64, String>,
    /// The handlers of this step. One that has panicked has no effects.
    pub handled: Vec<Handled>,
    /// The last of them, until it has returned.
    pub unfinished: Option<HandlerKind>,
}

thread_local! {
    static HANDLER: RefCell<Option<Handler>> = const { RefCell::new(None) };
    /// The maximum length of a value's text. Zero while no text is wanted; a quiet run checks only this.
    static VALUE_BYTES: Cell<usize> = const { Cell::new(0) };
    /// Whether the running handler is one of an inspected run.
    static IS_INSPECTED: Cell<bool> = const { Cell::new(false) };
    /// Where prints go instead of the terminal.
    static SINK: Cell<Option<Sink>> = const { Cell::new(None) };
}

/// A handler begins. If the previous handler has not [ended](end), the two are one step.
pub(crate) fn begin(node: NodeId, at_us: u64, is_inspected: bool, value_bytes: usize) {
    VALUE_BYTES.set(value_bytes);
    IS_INSPECTED.set(is_inspected);
    let printed = Vec::new();
    let written = BTreeMap::new();
    let remaining_bytes = MAX_PRINTED_BYTES;
    let first = Handler {
        node,
        at_us,
        is_inspected,
        is_in_line: false,
        remaining_bytes,
        printed,
        held: String::new(),
        progress: Vec::new(),
        written,
        handled: Vec::new(),
        unfinished: None,
    };
    HANDLER.with_borrow_mut(|handler| handler.get_or_insert(first).at_us = at_us);
}

/// The handler has returned or panicked. Returns its node, and what it did.
pub(crate) fn end() -> Option<(NodeId, Handler)> {
    VALUE_BYTES.set(0);
    IS_INSPECTED.set(false);
    let mut handler = HANDLER.take()?;
    if handler.is_in_line {
        handler.held.push('\n');
    }
    Some((handler.node, handler))
}

/// Ends a handler that no trace has ended, because it has panicked.
pub(crate) fn abandon() {
    if let Some((_, handler)) = end() {
        show(&handler.held);
    }
}

/// Hands the prints of a handler to the terminal. They all use one stream, or an unfinished line could not be ended.
pub(crate) fn show(text: &str) {
    if !text.is_empty() {
        emit(Stream::Out, format_args!("{text}"));
    }
}

/// For a panic hook: the code under test panics. No crash can interrupt it any more, so its prints have happened.
pub fn record_panic(panic: &Panic) {
    // A `todo!()` is either forgiven, or ends the check without a story.
    if trail::is_on() && !panic.is_todo() {
        trail::panic(panic.place.as_ref());
    }
    let held = HANDLER.try_with(|handler| Some(handler.try_borrow_mut().ok()?.as_mut()?.release()));
    show(&held.ok().flatten().unwrap_or_default());
}

/// The caller asks its context for an effect.
#[track_caller]
pub(crate) fn ask_for(kind: EffectKind) {
    if IS_INSPECTED.get() {
        record_progress(kind, Location::caller());
    }
}

#[cold]
fn record_progress(kind: EffectKind, place: &Location<'_>) {
    let checkpoint = trail::effect(kind, place);
    HANDLER.with_borrow_mut(|handler| {
        if let Some(handler) = handler
            && kind != EffectKind::CancelTimer
        {
            let last_bytes = handler.printed.last().map_or(0, |(_, line)| line.len());
            handler.progress.push(Progress {
                kind,
                lines: handler.printed.len(),
                unfinished_bytes: handler.is_in_line.then_some(last_bytes),
                held_bytes: handler.held.len(),
                checkpoint,
            });
        }
    });
}

/// How many effects the running handler has [asked for](ask_for), if it is inspected.
pub(crate) fn count_asked() -> Option<usize> {
    if IS_INSPECTED.get() { HANDLER.with_borrow(|handler| Some(handler.as_ref()?.progress.len())) } else { None }
}

/// The effects of these kinds since that [count](count_asked) stay within the node, so no crash comes at one of them.
pub(crate) fn forget_asked(since: Option<usize>, kinds: &[EffectKind]) {
    let Some(since) = since else { return };
    HANDLER.with_borrow_mut(|handler| {
        if let Some(Handler { progress, .. }) = handler {
            let later = progress.split_off(since);
            progress.extend(later.into_iter().filter(|it| !kinds.contains(&it.kind)));
        }
    });
}

/// Whether a host has to [record](record_call) the handler that it is about to call.
#[inline]
pub(crate) fn is_recording_calls() -> bool {
    IS_INSPECTED.get()
}

/// Whether the state after the running handler is recorded.
pub(crate) fn is_recording_states() -> bool {
    IS_INSPECTED.get() && VALUE_BYTES.get() == crate::describe::MAX_TEXT_BYTES
}

/// A handler is called for this reason.
pub(crate) fn record_call(kind: HandlerKind, reason: Reason) {
    HANDLER.with_borrow_mut(|handler| {
        if let Some(handler) = handler {
            handler.unfinished = Some(kind);
            handler.handled.push(Handled { at_us: handler.at_us, reason, effects: Vec::new() });
        }
    });
}

/// The handler that was [called](record_call) last has returned with these effects.
pub(crate) fn record_effects(effects: &[Effect]) {
    HANDLER.with_borrow_mut(|handler| {
        let Some(handler) = handler else { return };
        handler.unfinished = None;
        if let Some(handled) = handler.handled.last_mut() {
            handled.effects = effects.to_vec();
        }
    });
}

/// Describes the value of a write, if a description is wanted. A disk has only bytes, and only the writer knows their
/// type.
pub(crate) fn describe_write(write: &Write, value: &dyn Fn(&mut BoundedText) -> fmt::Result) {
    let remaining_bytes = VALUE_BYTES.get();
    if remaining_bytes == 0 {
        return;
    }
    let mut words = BoundedText::new(remaining_bytes);
    if run_describing(|| value(&mut words)) == Some(Ok(())) || words.is_cut() {
        HANDLER.with_borrow_mut(|handler| handler.as_mut().map(|it| it.written.insert(digest(write), words.finish())));
    }
}

/// Where a print goes.
#[derive(Clone, Copy, Debug)]
pub enum Stream {
    /// Standard output.
    Out,
    /// Standard error.
    Error,
}

/// Prints `text` and then `end`. In a handler of an inspected run each line begins with the node and the time, and is
/// recorded.
pub fn print(stream: Stream, text: fmt::Arguments<'_>, end: &str) {
    if HANDLER.with_borrow(|handler| handler.as_ref().is_some_and(|handler| handler.is_inspected)) {
        // Format before the handler is borrowed, because formatting may print too.
        let text = format!("{text}{end}");
        let shown =
            HANDLER.with_borrow_mut(|handler| handler.as_mut().map(|it| it.record_print(&text))).unwrap_or(text);
        return show(&shown);
    }
    if trail::is_on() {
        let text = format!("{text}{end}");
        trail::print(&text);
        return emit(stream, format_args!("{text}"));
    }
    emit(stream, format_args!("{text}{end}"));
}

/// Runs `work`. What it [prints](print()) on this thread goes to `sink`, piece by piece, and not to the terminal.
pub fn redirected<T>(sink: fn(&str), work: impl FnOnce() -> T) -> T {
    /// Restores the earlier sink, also when `work` panics.
    struct Restore(Option<Sink>);
    impl Drop for Restore {
        fn drop(&mut self) {
            SINK.set(self.0);
        }
    }
    let _restore = Restore(SINK.replace(Some(Sink(sink))));
    work()
}

#[derive(Clone, Copy)]
struct Sink(fn(&str));

impl fmt::Write for Sink {
    fn write_str(&mut self, piece: &str) -> fmt::Result {
        (self.0)(piece);
        Ok(())
    }
}

/// The text is formatted even for a sink that drops it, so that a `Debug` that panics does so in every run.
fn emit(stream: Stream, text: fmt::Arguments<'_>) {
    match (SINK.get(), stream) {
        (Some(mut sink), _) => fmt::write(&mut sink, text).expect("a formatting trait returns no error of its own"),
        (None, Stream::Out) => print!("{text}"),
        (None, Stream::Error) => eprint!("{text}"),
    }
}

/// What stands before each line that a handler prints.
pub(crate) fn prefix(node: NodeId, at_us: u64) -> String {
    format!("{node} at {}.{} ms: ", at_us / 1_000, at_us % 1_000 / 100)
}

impl Handler {
    /// Records a print, and returns what the terminal is to show now.
    fn record_print(&mut self, text: &str) -> String {
        for piece in text.split_inclusive('\n') {
            if !self.is_in_line {
                self.held += &prefix(self.node, self.at_us);
            }
            self.held += piece;
            self.record(piece);
            self.is_in_line = !piece.ends_with('\n');
        }
        if self.progress.is_empty() || self.held.len() > MAX_HELD_BYTES { self.release() } else { String::new() }
    }

    fn release(&mut self) -> String {
        self.progress.iter_mut().for_each(|progress| progress.held_bytes = 0);
        std::mem::take(&mut self.held)
    }

    fn record(&mut self, piece: &str) {
        if self.remaining_bytes == 0 {
            return;
        }
        if !self.is_in_line {
            self.printed.push((self.at_us, String::new()));
        }
        let mut words = BoundedText::new(self.remaining_bytes - 1);
        let _ = fmt::Write::write_str(&mut words, piece.trim_end_matches('\n'));
        self.remaining_bytes = self.remaining_bytes.saturating_sub(piece.len());
        self.printed.last_mut().expect("a line has begun").1 += &words.finish();
        if self.remaining_bytes == 0 {
            self.printed.push((self.at_us, format!("… (only {MAX_PRINTED_BYTES} bytes are kept per step)")));
        }
    }
}
