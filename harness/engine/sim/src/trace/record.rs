//! The calls with which a world records an [`Inspection`].
//!
//! There are three levels of detail. The trace of a quiet run records nothing. An ordinary trace records writes, syncs
//! and crashes. An *inspected* trace also records the states, timers and prints of the nodes.
//!
//! The term *quiet* is defined in `sim/src/lib.rs`.

use report::picture::Part;

use super::{Event, EventId, Kind, Lane, Life, MessageId, Trace};
use crate::describe::{MAX_TEXT_BYTES, Memory, run_describing, truncate_label};
use crate::digest::digest;
use crate::disk::{Damage, Keep, Write};
use crate::host::{RawHost, TimerId};
use crate::inspect::interruption::{Interruptible, Progress};
use crate::inspect::{Anchor, Change, Changed, CrashPlace, Inspection, Interrupted, Picture, RECORDED_EVENTS, handler};
use crate::node_id::NodeId;
use crate::running::Running;
use crate::trail;

/// How many bytes of text are recorded for a value on a disk, when states are not recorded.
const SHORT_BYTES: usize = 160;

/// After this much text in one run, states and prints are no longer recorded.
const MAX_RUN_BYTES: usize = 24_000_000;

/// What a print counts besides its text. `size_of` would give another number in a browser, and so another record.
const PRINT_OVERHEAD_BYTES: usize = 64;

impl Trace {
    /// Declares that the first lanes are nodes. The trace is inspected if it is not quiet and this is called
    /// [`during`](super::during) an inspection.
    pub fn of_nodes(mut self, nodes: usize) -> Self {
        // A handler that panicked may never have been ended.
        handler::abandon();
        let events = RECORDED_EVENTS.get().filter(|_| !self.is_quiet()).map(|(from, until)| from..until);
        self.inspection = Inspection { nodes, events, ..Inspection::default() };
        self
    }

    /// Whether more than the disks of the nodes is recorded.
    #[inline]
    pub fn is_inspected(&self) -> bool {
        self.inspection.events.is_some()
    }

    /// Whether so much text was recorded that later states are missing.
    pub fn has_run_out_of_room(&self) -> bool {
        self.inspection.spent_bytes >= MAX_RUN_BYTES
    }

    /// A handler is about to run. Several handlers that begin before one [`end_step`](Trace::end_step) are one step.
    #[inline]
    pub fn begin_step(&mut self, at_us: u64, node: NodeId) {
        if !self.is_quiet() {
            let value_bytes = if self.records_states() { MAX_TEXT_BYTES } else { SHORT_BYTES };
            handler::begin(node, at_us, self.is_inspected(), value_bytes);
        }
    }

    /// The handler has returned, and none of its effects has taken place yet.
    #[inline]
    pub fn end_step(&mut self, host: &dyn RawHost) {
        if !self.is_quiet()
            && let Some(node) = self.end_handler()
        {
            // The first state after a boot is recorded even outside the chosen events, so that later ones can be
            // compared with it. That stops at an eighth of the budget, to leave most of it for the chosen events.
            let Inspection { memories, spent_bytes, .. } = &self.inspection;
            let is_wanted = self.records_states() || !memories.contains_key(&node) && *spent_bytes < MAX_RUN_BYTES / 8;
            self.record_state(node, if is_wanted { host.describe_memory(node) } else { Memory::Unrecorded });
            let parts = self.records_states().then(|| run_describing(|| host.picture(node))).flatten();
            self.record_picture(node, parts.unwrap_or_default());
        }
    }

    /// The run is over. If that is because a handler has panicked, what it printed is kept.
    pub fn end_run(&mut self) {
        self.end_handler();
        self.end_effects();
    }

    /// No crash can interrupt the last handler any more, so the terminal gets its prints.
    #[inline]
    pub fn end_effects(&mut self) {
        if self.is_inspected()
            && let Some(step) = self.inspection.interruptible.take()
        {
            handler::show(&step.held);
        }
    }

    /// A crash interrupts the last handler here. What it has printed and run after that place has not happened.
    #[cold]
    pub fn place_crash(&mut self, CrashPlace { node, at_us, effect, side, later }: CrashPlace<'_>) {
        let Some(step) = self.inspection.interruptible.take() else { return };
        let Some(index) = step.index_of(effect, later) else { return handler::show(&step.held) };
        let progress = &step.progress[index];
        let (before, after) = step.held.split_at(progress.held_bytes);
        handler::show(before);
        if !after.is_empty() {
            let end = if progress.unfinished_bytes.is_some() { "\n" } else { "" };
            handler::show(&format!("{end}{}(crashes before it prints more)\n", handler::prefix(node, at_us)));
        }
        let prevented_prints = self.take_back_prints(step.change, progress);
        self.inspection.interrupted.push(Interrupted { change: step.change, prevented_prints });
        if let Some(checkpoint) = step.progress[..=index].iter().rev().find_map(|it| it.checkpoint.as_ref()) {
            let stretches = &mut self.inspection.stretches;
            stretches.truncate(step.first_stretch + checkpoint.stretch() + 1);
            let (_, stretch) = stretches.last_mut().expect("a checkpoint is in a stretch");
            checkpoint.crash(stretch, progress.checkpoint.is_some().then_some(side));
        }
    }

    /// Removes and returns what the handler with this change has printed after that point. The indices of its later changes
    /// move, which is harmless because the crash forgets its state.
    fn take_back_prints(&mut self, change: usize, progress: &Progress) -> Vec<String> {
        let changes = &mut self.inspection.changes;
        let count = changes[change + 1..].iter().take_while(|it| matches!(it.what, Changed::Printed { .. })).count();
        let kept = progress.lines.min(count);
        let mut prevented = Vec::new();
        if let Some(length_bytes) = progress.unfinished_bytes
            && let Changed::Printed { text, .. } = &mut changes[change + kept].what
            && length_bytes < text.len()
        {
            prevented.push(text.split_off(length_bytes));
        }
        for removed in changes.drain(change + 1 + kept..change + 1 + count) {
            if let Changed::Printed { text, .. } = removed.what {
                prevented.push(text);
            }
        }
        prevented
    }

    /// Takes what the [probes](trail) in async code have recorded since the last event.
    pub fn take_stretches(&mut self) {
        if trail::is_on() {
            let anchor = Anchor::Before(EventId(self.events.len() as u32));
            self.inspection.stretches.extend(trail::take().into_iter().map(|stretch| (anchor, stretch)));
        }
    }

    /// A write takes place.
    #[inline]
    pub fn wrote(&mut self, node: NodeId, write: &Write) {
        if !self.is_quiet() {
            let write = self.with_value_as_text(write);
            self.push_change(node, Changed::Wrote(write));
        }
    }

    /// A sync takes place.
    #[inline]
    pub fn synced(&mut self, node: NodeId) {
        if !self.is_quiet() {
            self.push_change(node, Changed::Synced);
        }
    }

    /// The next [crash](Trace::crash) interrupts the last handler, and prevents this many of its
    /// [visible](crate::calls::is_visible) effects.
    pub fn interrupt(&mut self, prevented: usize) {
        if self.is_inspected() {
            self.inspection.calls.interrupt(prevented);
        }
    }

    /// A node crashes. This records the event, and what the crash has done to the disk.
    pub fn crash(&mut self, at_us: u64, node: NodeId, keep: Keep, damage: &Damage) -> EventId {
        let text = match keep {
            _ if self.is_quiet() => String::new(),
            Keep::DiskLost => "crashes and loses its disk".to_owned(),
            _ => damage.to_string(),
        };
        let event = self.life(at_us, Lane::from(node), Life::Down, text);
        if self.is_inspected() {
            self.inspection.calls.record_crash(node, at_us, keep);
        }
        self.crashed(node, damage);
        if keep == Keep::DiskLost && !self.is_quiet() {
            self.push_change(node, Changed::DiskLost);
        }
        event
    }

    /// The node has crashed, and the event for that is recorded.
    pub fn crashed(&mut self, node: NodeId, damage: &Damage) {
        if !self.is_quiet() {
            self.inspection.memories.remove(&node);
            self.push_change(node, Changed::Crashed { lost: damage.lost.len(), torn: damage.torn });
        }
    }

    /// A timer is started.
    #[inline]
    pub fn timer_set(&mut self, host: &dyn RawHost, node: NodeId, timer: TimerId, due_us: u64) {
        if self.is_inspected() {
            let words =
                run_describing(|| host.describe_timer(node, timer)).map_or_else(|| "?".to_owned(), truncate_label);
            // There is no text for a timer that the same handler has stopped again.
            if !words.is_empty() {
                self.push_change(node, Changed::TimerSet { timer, words, due_us });
            }
        }
    }

    /// A timer has fired, or is stopped.
    #[inline]
    pub fn timer_ended(&mut self, node: NodeId, timer: TimerId) {
        if self.is_inspected() {
            self.push_change(node, Changed::TimerEnded(timer));
        }
    }

    /// A message is to arrive at that time.
    #[inline]
    pub fn due(&mut self, from: NodeId, message: MessageId, at_us: u64) {
        if self.is_inspected() {
            self.push_change(from, Changed::Due { message, at_us });
        }
    }

    /// A message is held back.
    pub fn held(&mut self, from: NodeId, message: MessageId) {
        if self.is_inspected() {
            self.push_change(from, Changed::Held(message));
        }
    }

    fn records_states(&self) -> bool {
        self.inspection.events.as_ref().is_some_and(|events| events.contains(&self.len()))
            && !self.has_run_out_of_room()
    }

    /// Returns the node of the handler, if there was a handler and the run is inspected.
    fn end_handler(&mut self) -> Option<NodeId> {
        let (node, handler) = handler::end()?;
        self.inspection.written = handler.written;
        self.inspection.events.as_ref()?;
        self.end_effects();
        let Inspection { changes, stretches, interruptible, .. } = &mut self.inspection;
        *interruptible =
            Some(Interruptible::new(changes.len(), stretches.len(), handler.held, handler.progress, &handler.handled));
        if trail::is_enabled() {
            // A handler that has panicked is still being recorded.
            trail::set_on(false);
            let anchor = Anchor::Handler(self.inspection.changes.len());
            self.inspection.stretches.extend(trail::take().into_iter().map(|stretch| (anchor, stretch)));
        }
        self.push_change(node, Changed::Stepped);
        self.inspection.panicked = handler.unfinished.map(|kind| Running { node, kind });
        handler.handled.into_iter().for_each(|handled| self.inspection.calls.record(node, handled));
        for (at_us, text) in handler.printed {
            if self.records_states() {
                self.inspection.spent_bytes += text.len() + PRINT_OVERHEAD_BYTES;
                self.push_change(node, Changed::Printed { at_us, text });
            }
        }
        Some(node)
    }

    fn record_state(&mut self, node: NodeId, memory: Memory) {
        let Inspection { changes, memories, spent_bytes, .. } = &mut self.inspection;
        let size_bytes = if let Memory::Whole(text) | Memory::Cut(text) = &memory { text.len() } else { 0 };
        let memory = Changed::Memory(memory);
        if memories.get(&node).is_none_or(|last| changes[*last].what != memory) {
            *spent_bytes += size_bytes;
            memories.insert(node, changes.len());
            self.push_change(node, memory);
        }
    }

    fn record_picture(&mut self, node: NodeId, parts: Vec<Part>) {
        let last = self.inspection.pictures.iter().rfind(|picture| picture.node == node);
        if last.map_or(&[][..], |last| &last.parts) != parts {
            self.inspection.spent_bytes += parts.iter().map(Part::size_bytes).sum::<usize>();
            self.inspection.pictures.push(Picture { after: self.last_event_of(node), node, parts });
        }
    }

    /// For a node in another process, only the size of a value is known.
    fn with_value_as_text(&mut self, write: &Write) -> Write {
        let Inspection { written, spent_bytes, .. } = &mut self.inspection;
        let mut words = |bytes: &[u8]| {
            let size = || format!("<{} byte{}>", bytes.len(), if bytes.len() == 1 { "" } else { "s" });
            let words = written.get(&digest(write)).cloned().unwrap_or_else(size);
            *spent_bytes += words.len();
            words.into_bytes()
        };
        match write {
            Write::Put { name, bytes } => Write::Put { name: name.clone(), bytes: words(bytes) },
            Write::Append { log, bytes } => Write::Append { log: log.clone(), bytes: words(bytes) },
            Write::Keep { .. } | Write::Remove { .. } => write.clone(),
        }
    }

    fn push_change(&mut self, node: NodeId, what: Changed) {
        self.inspection.changes.push(Change { after: self.last_event_of(node), node, what });
    }

    fn last_event_of(&self, node: NodeId) -> Option<EventId> {
        // A loss is shown on the sender's lane, but is not an action of the sender.
        let is_own =
            |event: &Event| usize::from(event.lane.0) == node.index() && !matches!(event.kind, Kind::Lost { .. });
        self.events.iter().rposition(is_own).map(|index| EventId(index as u32))
    }
}
