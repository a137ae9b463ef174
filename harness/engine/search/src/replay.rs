//! Replays one run that a search has found, to confirm it and to record its trace.
//!
//! A search merges states that only look alike, and has no common time. Here every handler really runs, and all nodes
//! share one clock. A run is a list of exchanges.

mod describe;
mod ordered;

use std::collections::VecDeque;

use explore::Violation;
use report::trail::Side;
use sim::disk::{Disk, Keep};
use sim::host::{Effect, Handle, RawHost, TimerId};
use sim::inspect::CrashPlace;
use sim::trace::{EventId, Lane, Life, MessageId, Tone, Trace};
use sim::{NodeId, Stop};
use worlds::processes::violation_of_stop;

use crate::exchange::{Cause, CrashPoint, Exchange, kept_writes};
use crate::model::{Model, ObservedFact};
use crate::node::{Event, Node, Overrun};
use crate::node_set::{contains, set_of};
use crate::settings::Settings;
use crate::small::Bounds;

/// From the end of one exchange to the beginning of the next, in microseconds.
const BETWEEN_EXCHANGES_US: u64 = 100_000;

/// How long a message takes, in microseconds.
const ROUND_US: u64 = 5_000;

/// The record of a run, for its report.
pub(crate) struct RunRecord {
    /// The choices made in the run, as text.
    pub entries: Vec<String>,
    /// The events. They have no text if the trace is quiet.
    pub trace: Trace,
    /// The facts that the rule has read, in order.
    pub history: Vec<ObservedFact>,
    pub violation: Option<Violation>,
    /// Whether the violation is that a node was [stopped](Overrun::stop).
    pub is_stopped: bool,
}

impl RunRecord {
    pub fn new(nodes: usize, roles: &[&str]) -> Self {
        let name =
            |node: usize| [&NodeId::new(node).to_string(), roles.get(node).copied().unwrap_or_default()].join(" ");
        let trace = Trace::new((0..nodes).map(|node| name(node).trim_end().to_owned())).of_nodes(nodes);
        RunRecord { entries: Vec::new(), trace, history: Vec::new(), violation: None, is_stopped: false }
    }
}

/// A message that was sent.
#[derive(Clone, Copy)]
pub(crate) struct Message {
    pub from: u8,
    pub to: u8,
    pub handle: Handle,
    pub id: MessageId,
    sent_us: u64,
    pub arrived: bool,
}

/// Plays one run as it would really go. It holds the nodes and the state of the rule.
pub(crate) struct Replayer<'a> {
    pub model: &'a mut dyn Model,
    pub record: &'a mut RunRecord,
    pub nodes: Vec<Node>,
    pub now_us: u64,
    /// When the first handler of the current exchange finished.
    began_us: u64,
    pub rule_state: u32,
    /// The message that an earlier exchange has set aside, to arrive late or a second time.
    late: Option<Message>,
    /// For each node, the fact that holds its latest view since its last crash.
    views: Vec<Option<u32>>,
    /// The messages of the current exchange.
    pub sent: Vec<Message>,
    /// The nodes that are liars, a bit for each.
    pub liars: u8,
    /// The nodes that are permanently down, a bit for each.
    pub down: u8,
    /// The sum of all [extra messages](Overrun::extra_messages) that nodes have sent to themselves.
    pub extra_messages: u64,
    /// How many events the fault-free phase has had.
    pub recovery_events: u64,
    /// Whether a fault-free phase was ended early because it had many events.
    pub has_cut_recovery_short: bool,
    /// Whether the next timer fires too when a timer has no visible effect.
    until_noticed: bool,
    settings: Settings,
}

/// The run ends here: the promise is broken, or the next step is impossible.
pub(crate) struct RunEnded;

/// Plays the run up to the fact that breaks the promise, if there is one, or up to a step that is impossible within
/// these bounds.
pub(crate) fn replay(
    model: &mut dyn Model,
    path: &[Exchange],
    bounds: Bounds,
    settings: Settings,
    record: &mut RunRecord,
) {
    let nodes = vec![Node::default(); record.trace.lanes.len()];
    let _ = Replayer { settings, ..Replayer::new(model, record, nodes, 0) }.play(path, bounds);
}

impl<'a> Replayer<'a> {
    /// A replayer with these nodes and this rule state. Its time is that of the node whose clock is furthest ahead.
    pub fn new(model: &'a mut dyn Model, record: &'a mut RunRecord, nodes: Vec<Node>, rule_state: u32) -> Self {
        let now_us = nodes.iter().map(|node| node.now_us).max().unwrap_or(0);
        let liars = set_of(&model.liars());
        let down = model.down();
        Replayer {
            model,
            record,
            views: vec![None; nodes.len()],
            nodes,
            now_us,
            began_us: 0,
            rule_state,
            late: None,
            sent: Vec::new(),
            liars,
            down,
            extra_messages: 0,
            recovery_events: 0,
            has_cut_recovery_short: false,
            until_noticed: false,
            settings: Settings::default(),
        }
    }

    fn play(&mut self, path: &[Exchange], bounds: Bounds) -> Result<(), RunEnded> {
        self.until_noticed = bounds.long_run_reductions();
        for node in 0..self.nodes.len() as u8 {
            if contains(self.down, node) {
                self.record.trace.life(self.now_us, lane(node), Life::Down, "permanently down");
            } else if !contains(self.liars, node) {
                self.boot(node)?;
            }
        }
        if self.settings.has_no_gaps(bounds) {
            self.deliver_boot_messages()?;
        }
        for exchange in path {
            if self.settings.has_no_gaps(bounds) && self.sent.iter().any(|message| !message.arrived) {
                return Err(RunEnded);
            }
            // The search may have assumed that a node has heard nothing for `silence_ms`, so at least that much time
            // passes.
            self.now_us += BETWEEN_EXCHANGES_US.max(bounds.silence_ms() * 1_000);
            self.sent.clear();
            let is_in_flight = |late: &Message| (self.now_us - late.sent_us) / 1_000 <= bounds.max_delay_ms();
            self.late = self.late.filter(is_in_flight);
            match exchange.cause {
                Cause::Recovery => return self.settle(),
                _ if !self.is_running(exchange.node) => return Err(RunEnded),
                Cause::Late if self.late.is_some_and(|late| !self.is_running(late.to)) => return Err(RunEnded),
                Cause::Timer(index) if !self.may_fire_timer(exchange.node, index, bounds.max_pause_ms()) => {
                    return Err(RunEnded);
                }
                _ => self.play_exchange(exchange)?,
            }
        }
        Ok(())
    }

    /// Whether the node runs code. No search lets anything happen at another one, but a mistyped token may.
    pub fn is_running(&self, node: u8) -> bool {
        !contains(self.liars | self.down, node)
    }

    fn play_exchange(&mut self, exchange: &Exchange) -> Result<(), RunEnded> {
        let position = self.record.entries.len();
        self.record.entries.push(String::new());
        let crash_point = |step| exchange.crash_point.filter(|crash_point| crash_point.step == step);
        let mut result = self.begin_exchange(exchange, position, crash_point(0));
        self.began_us = self.now_us;
        let mut crashed_node = crash_point(0).filter(|_| exchange.cause != Cause::Crash).map(|_| exchange.node);
        let mut pending: VecDeque<(u8, usize)> = (0..self.sent.len()).map(|index| (1, index)).collect();
        let mut step = 0;
        let mut lost = false;
        while let (Ok(()), Some((round, index))) = (&result, pending.pop_front()) {
            let Message { from, to, .. } = self.sent[index];
            if contains(self.liars, to) && round <= exchange.rounds {
                self.deliver_to_liar(index, round);
                continue;
            }
            if !exchange.delivers(round, from, to) {
                lost = true;
                continue;
            }
            if !self.is_running(to) {
                return Err(RunEnded);
            }
            step += 1;
            self.now_us = self.now_us.max(self.began_us + u64::from(round) * ROUND_US);
            crashed_node = crashed_node.or(crash_point(step).map(|_| to));
            let before = self.sent.len();
            result = self.deliver(index, crash_point(step));
            pending.extend((before..self.sent.len()).map(|index| (round + 1, index)));
        }
        self.describe_exchange(exchange, position, crashed_node, lost);
        result?;
        self.drop_undelivered(exchange);
        Ok(())
    }

    /// Delivers a message to a liar. That does not change what the liar says.
    fn deliver_to_liar(&mut self, index: usize, round: u8) {
        self.now_us = self.now_us.max(self.began_us + u64::from(round) * ROUND_US);
        self.sent[index].arrived = true;
        let Message { to, id, .. } = self.sent[index];
        self.record.trace.receive(self.now_us, lane(to), id);
    }

    /// Whether this timer is due at most `max_pause_ms` after the earliest timer of any node. Firing it holds up that
    /// earlier timer as a pause would, and `max_pause_ms` is the longest pause that is allowed.
    fn may_fire_timer(&self, node: u8, index: u8, max_pause_ms: u64) -> bool {
        let due_us = |node: &Node, index: u8| node.timers.get(usize::from(index)).map(|(due_us, _)| *due_us);
        let then_us = due_us(&self.nodes[usize::from(node)], index).unwrap_or(0);
        let first_us = self.nodes.iter().filter_map(|node| due_us(node, 0)).min().unwrap_or(then_us);
        then_us.saturating_sub(first_us) / 1_000 <= max_pause_ms
    }

    /// The first handler of an exchange.
    fn begin_exchange(
        &mut self,
        exchange: &Exchange,
        index: usize,
        crash_point: Option<CrashPoint>,
    ) -> Result<(), RunEnded> {
        let node = exchange.node;
        let me = NodeId::new(exchange.node.into());
        match exchange.cause {
            Cause::Request(which) => self.send_request(node, which, crash_point, Some(index)),
            Cause::Timer(timer) => self.begin_with_timer(node, timer, index, crash_point),
            Cause::Crash => {
                self.record.entries[index] = format!("{me} crashes and restarts at once");
                self.crash(node, crash_point)
            }
            Cause::DiskLoss => {
                self.record.entries[index] = format!("{me} loses its disk and restarts at once");
                let disk = self.catch_up(node).disk.clone();
                self.crash_and_restart(node, disk, Keep::DiskLost, 0)
            }
            Cause::Late => {
                // The late message may not exist either.
                let Some(message) = self.late.take() else { return Ok(()) };
                let text = self.model.host().describe_message(message.handle);
                let again = if message.arrived { "once more" } else { "only now" };
                self.record.entries[index] =
                    format!("{text}, from {} to {me}, arrives {again}", NodeId::new(message.from.into()));
                self.record.trace.receive(self.now_us, lane(node), message.id);
                self.run_message_handler(message, crash_point)
            }
            Cause::Lie(which) => {
                let from = self.model.liars()[usize::from(which)];
                let message = self.model.lie(which);
                let text = self.describe(|host| host.describe_message(message));
                self.record.entries[index] = format!("{} tells {me}: {text}", NodeId::new(from.into()));
                let id = self.record.trace.send(self.now_us, lane(from), lane(node), text);
                self.now_us += ROUND_US;
                self.record.trace.receive(self.now_us, lane(node), id);
                self.run_message_handler(
                    Message { from, to: node, handle: message, id, sent_us: self.now_us, arrived: true },
                    crash_point,
                )
            }
            Cause::Recovery => unreachable!("that is no exchange"),
        }
    }

    /// Fires the timer at this position among the node's timers, and describes it in the entry with this index.
    fn begin_with_timer(
        &mut self,
        node: u8,
        timer: u8,
        index: usize,
        crash_point: Option<CrashPoint>,
    ) -> Result<(), RunEnded> {
        let me = NodeId::new(node.into());
        // The timer may not exist if the code has changed since the token was made.
        let Some((_, wanted)) = self.nodes[usize::from(node)].timers.get(usize::from(timer)).copied() else {
            return Ok(());
        };
        let text = self.model.host().describe_timer(me, wanted);
        self.record.entries[index] = format!("{me}: timer {text} fires");
        let until_noticed = self.until_noticed;
        self.step(node, crash_point, |local, host, trace| {
            let mut timers = Vec::new();
            let effects = local.fire_timers_up_to(host, me, timer.into(), until_noticed, &mut |host, timer, at_us| {
                trace.begin_step(at_us, me);
                timers.push((at_us, host.describe_timer(me, timer), host.is_log_upkeep(me, timer)));
            });
            // Ticks are not worth showing.
            let skipped = if until_noticed { timers.len().saturating_sub(1) } else { 0 };
            for (at_us, text, is_upkeep) in timers.into_iter().skip(skipped) {
                let event = trace.timer_fired(at_us, lane(node), &text);
                trace.mark_timer(event, || is_upkeep);
            }
            effects
        })
    }

    /// Makes a request, and describes it in the entry with this index, if one is given.
    pub fn send_request(
        &mut self,
        node: u8,
        which: u8,
        crash_point: Option<CrashPoint>,
        index: Option<usize>,
    ) -> Result<(), RunEnded> {
        let request = self.model.request(which);
        let me = NodeId::new(node.into());
        let text = self.describe(|host| host.describe_input(request));
        if let Some(index) = index {
            self.record.entries[index] = format!("{me}: {text}");
        }
        let event = self.record.trace.note(self.now_us, lane(node), Tone::Plain, text);
        let fact = self.model.request_fact(which);
        self.apply_fact(node, fact, event)?;
        self.step(node, crash_point, |local, host, _| local.step(host, me, Event::Request(request)))
    }

    /// The text that `find` returns, or an empty text if nobody will read it.
    pub fn describe(&mut self, find: impl FnOnce(&dyn RawHost) -> String) -> String {
        if self.record.trace.is_quiet() { String::new() } else { find(self.model.host()) }
    }

    pub fn deliver(&mut self, index: usize, crash_point: Option<CrashPoint>) -> Result<(), RunEnded> {
        self.sent[index].arrived = true;
        let message = self.sent[index];
        self.lose_if_overtaken(message);
        self.record.trace.receive(self.now_us, lane(message.to), message.id);
        self.run_message_handler(message, crash_point)
    }

    /// Delivers a message. It takes one extra hold on the message, because the message may arrive again.
    fn run_message_handler(&mut self, message: Message, crash_point: Option<CrashPoint>) -> Result<(), RunEnded> {
        let from = NodeId::new(message.from.into());
        let me = NodeId::new(message.to.into());
        self.model.host().retain(message.handle);
        let event = Event::Message { from, message: message.handle };
        self.step(message.to, crash_point, |local, host, _| local.step(host, me, event))
    }

    /// A crash between two handlers, and the restart.
    pub fn crash(&mut self, node: u8, crash_point: Option<CrashPoint>) -> Result<(), RunEnded> {
        let disk = self.catch_up(node).disk.clone();
        self.finish_handler(node, crash_point, disk, Vec::new())
    }

    pub fn boot(&mut self, node: u8) -> Result<(), RunEnded> {
        self.step(node, None, |local, host, _| local.step(host, NodeId::new(node.into()), Event::Boot))
    }

    /// Runs a handler. If a crash interrupts it, the node then restarts.
    pub fn step(
        &mut self,
        node: u8,
        crash_point: Option<CrashPoint>,
        run: impl FnOnce(&mut Node, &mut dyn RawHost, &mut Trace) -> Vec<Effect>,
    ) -> Result<(), RunEnded> {
        let disk = self.catch_up(node).disk.clone();
        let local = &mut self.nodes[usize::from(node)];
        let trace = &mut self.record.trace;
        let timers = trace.is_inspected().then(|| local.timers.clone());
        trace.begin_step(local.now_us, NodeId::new(node.into()));
        let effects = run(local, self.model.host(), trace);
        trace.end_step(self.model.host());
        self.now_us = local.now_us;
        let Overrun { stop, extra_messages, .. } = std::mem::take(&mut local.overrun);
        self.extra_messages += extra_messages;
        if let Some(before) = timers {
            self.record_timers(node, &before, crash_point.is_some());
        }
        if let Some(crash_point) = crash_point {
            self.place_crash(node, crash_point.after.into(), &effects);
        }
        self.record.trace.end_effects();
        self.finish_handler(node, crash_point, disk, effects)?;
        // A crash ends the node's work before it reaches the limit.
        stop.filter(|_| crash_point.is_none()).map_or(Ok(()), |stop| Err(self.end_with_stop(node, stop)))
    }

    /// Records that a crash comes after so many of a handler's effects.
    fn place_crash(&mut self, node: u8, done: usize, effects: &[Effect]) {
        let side = if done == 0 { Side::Before } else { Side::After };
        if let [effect, later @ ..] = &effects[done.min(effects.len()).saturating_sub(1)..] {
            let node = NodeId::new(node.into());
            self.record.trace.place_crash(CrashPlace { node, at_us: self.now_us, effect, side, later });
        }
    }

    /// Ends a run that the simulator would stop, with the same violation.
    fn end_with_stop(&mut self, node: u8, stop: Stop) -> RunEnded {
        let event = self.record.trace.note(self.now_us, lane(node), Tone::Bad, "the run is stopped here");
        self.record.violation = Some(violation_of_stop(stop).at(event));
        self.record.is_stopped = true;
        RunEnded
    }

    /// Advances a node's clock to the common clock, unless it is ahead, and returns the node.
    fn catch_up(&mut self, node: u8) -> &Node {
        let local = &mut self.nodes[usize::from(node)];
        local.now_us = local.now_us.max(self.now_us);
        self.now_us = local.now_us;
        local
    }

    /// If a crash interrupts a handler, it is not known which timers the handler had set.
    fn record_timers(&mut self, node: u8, before: &[(u64, TimerId)], is_interrupted: bool) {
        let now = &self.nodes[usize::from(node)].timers;
        let me = NodeId::new(node.into());
        for (_, timer) in before.iter().filter(|timer| !now.contains(timer)) {
            self.record.trace.timer_ended(me, *timer);
        }
        for (due_us, timer) in now.iter().filter(|timer| !is_interrupted && !before.contains(timer)) {
            self.record.trace.timer_set(self.model.host(), me, *timer, *due_us);
        }
    }

    /// Applies the effects of a handler, up to the crash if there is one. `disk` is the node's disk from before the
    /// handler.
    fn finish_handler(
        &mut self,
        node: u8,
        crash_point: Option<CrashPoint>,
        mut disk: Disk,
        mut effects: Vec<Effect>,
    ) -> Result<(), RunEnded> {
        let Some(crash_point) = crash_point else {
            self.apply_effects(node, effects)?;
            return self.observe_view(node);
        };
        if !effects.is_empty() {
            self.record.trace.interrupt(effects.len().saturating_sub(crash_point.after.into()));
        }
        effects.truncate(crash_point.after.into());
        for effect in &effects {
            match effect {
                Effect::Write(write) => disk.write((**write).clone()),
                Effect::Sync => disk.sync(),
                _ => {}
            }
        }
        self.apply_effects(node, effects)?;
        self.crash_and_restart(node, disk, kept_writes(crash_point.keep), crash_point.after)
    }

    /// Crashes a node that has this disk, after this many effects of its current handler.
    fn crash_and_restart(&mut self, node: u8, mut disk: Disk, keep: Keep, effects_done: u8) -> Result<(), RunEnded> {
        let me = NodeId::new(node.into());
        let event = self.record.trace.crash(self.now_us, me, keep, &disk.crash(keep));
        self.model.host().crash(me);
        self.views[usize::from(node)] = None;
        let fact = self.model.crash_fact();
        self.apply_fact(node, fact, event)?;
        // A crash before the first effect can't be told from one between two handlers.
        if effects_done > 0 {
            let fact = self.model.interruption_fact();
            self.apply_fact(node, fact, event)?;
        }
        // The node restarts "at once", which is a millisecond later.
        self.now_us += 1_000;
        self.record.trace.life(self.now_us, lane(node), Life::Up, "restarts");
        let local = &mut self.nodes[usize::from(node)];
        *local = local.restarted(disk);
        self.boot(node)
    }

    fn apply_effects(&mut self, node: u8, effects: Vec<Effect>) -> Result<(), RunEnded> {
        for effect in effects {
            match effect {
                Effect::Send { to, message } => {
                    let text = self.describe(|host| host.describe_message(message));
                    let to = to.index() as u8;
                    let sent_us = self.now_us;
                    let id = self.record.trace.send(sent_us, lane(node), lane(to), text);
                    self.record.trace.mark_message(id, || self.model.host().as_log_message(message));
                    self.sent.push(Message { from: node, to, handle: message, id, sent_us, arrived: false });
                }
                Effect::Output { output } => {
                    let text = self.describe(|host| host.describe_output(output));
                    let event = self.record.trace.note(self.now_us, lane(node), Tone::Plain, text);
                    let fact = self.model.output_fact(output);
                    self.apply_fact(node, fact, event)?;
                }
                Effect::Write(write) => self.record.trace.wrote(NodeId::new(node.into()), &write),
                Effect::Sync => self.record.trace.synced(NodeId::new(node.into())),
                Effect::SetTimer { .. } | Effect::CancelTimer { .. } => {}
            }
        }
        Ok(())
    }

    fn observe_view(&mut self, node: u8) -> Result<(), RunEnded> {
        let Some(fact) = self.model.view_fact(NodeId::new(node.into())) else { return Ok(()) };
        let before = self.views[usize::from(node)].replace(fact);
        let mut latest = EventId(self.record.trace.len().saturating_sub(1));
        if !self.record.trace.is_quiet() && before != Some(fact) {
            for (tone, text) in self.model.view_notes(before, fact) {
                latest = self.record.trace.note(self.now_us, lane(node), tone, text);
            }
        }
        self.apply_fact(node, fact, latest)
    }

    fn apply_fact(&mut self, node: u8, fact: u32, event: EventId) -> Result<(), RunEnded> {
        let node = NodeId::new(node.into());
        self.record.history.push(ObservedFact { at_us: self.now_us, node, event, fact });
        match self.model.apply_fact(self.rule_state, node, fact) {
            Ok(rule_state) => {
                self.rule_state = rule_state;
                Ok(())
            }
            Err(violation) => Err(self.end_with_violation(violation.at(event))),
        }
    }

    pub fn end_with_violation(&mut self, violation: Violation) -> RunEnded {
        let is_reported = !self.record.trace.is_quiet();
        self.record.violation =
            Some(if is_reported { self.model.explain(violation, &self.record.history) } else { violation });
        RunEnded
    }

    /// Loses all messages that have not arrived, except the one that arrives late.
    fn drop_undelivered(&mut self, exchange: &Exchange) {
        for (index, message) in self.sent.iter().enumerate() {
            let may_be_late = !(self.settings.has_ordered_links && message.arrived);
            if may_be_late && exchange.late_message.map(usize::from) == Some(index) {
                self.late = Some(*message);
            } else if !message.arrived {
                self.record.trace.lost(self.now_us, lane(message.from), message.id, "lost");
            }
        }
    }
}

pub(crate) fn lane(node: u8) -> Lane {
    Lane(node.into())
}
