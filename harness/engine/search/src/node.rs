//! A node in a search: its timers, its disk and its clock. The state of its process is behind the [`host`](sim::host).
//!
//! A search knows nothing of a design's timeouts. So there are several ways to let time pass at one node, which fire
//! its timers until it does something that other nodes would notice.

use std::collections::VecDeque;

use sim::disk::{Disk, Write};
use sim::host::{ClockReading, Effect, Handle, RawHost, TimerId};
use sim::{Limits, NodeId, Seed, Stop, WALL_START_US, heartbeat};

/// A step in which a node sends itself up to this many messages counts as one handler call in the budgets.
const FREE_TO_ITSELF: u64 = 100;

/// A timer is not reached if the timers before it have more than this many effects.
pub(crate) const MAX_EFFECTS_BEFORE_TIMER: usize = 100;

/// At most this many timers fire in a row while the node sends and outputs nothing. It ends the wait for a node that
/// ticks forever, and still lets a tick of 1 ms count up to a timeout of a second.
const MAX_TICKS: u32 = 1_000;

/// How long a node that only repeats itself is given to begin something new, in microseconds.
const LONG_WAIT_US: u64 = 2_000_000;

/// The longest [rest](Node::rest), in microseconds. It is just under the 2 s within which the replicas of a walk have
/// to agree, so it covers nearly every gossip period that a correct design can have.
const REST_US: u64 = 1_900_000;

/// An event that runs a handler.
pub(crate) enum Event {
    Boot,
    Request(Handle),
    Message {
        from: NodeId,
        message: Handle,
    },
    /// The node's first timer fires.
    Timer,
}

/// The limits that a node has met in its latest steps.
#[derive(Clone, Copy, Default)]
pub(crate) struct Overrun {
    /// Why the simulator would have stopped the run. The node takes no further step.
    pub stop: Option<Stop>,
    /// How many messages the node has sent to itself beyond [`FREE_TO_ITSELF`] in a step.
    pub extra_messages: u64,
    /// Whether a timer was not reached because of [`MAX_EFFECTS_BEFORE_TIMER`].
    pub missed_timer: bool,
}

/// A node between two handlers.
#[derive(Clone, Default)]
pub(crate) struct Node {
    /// The deadline, in microseconds, and the id of each timer, in firing order.
    pub timers: Vec<(u64, TimerId)>,
    pub disk: Disk,
    pub now_us: u64,
    pub boots: u32,
    /// Whoever makes the node take steps takes this afterwards.
    pub overrun: Overrun,
    booted_us: u64,
    /// Whether a write is left out if the value is there already. No crash can tell the difference.
    skips_rewrites: bool,
}

impl Node {
    /// A node that stays in the same state when it saves the same value again.
    pub fn without_rewrites() -> Self {
        Node { skips_rewrites: true, ..Node::default() }
    }

    /// Handles the event, and then the messages that the node has sent to itself. Returns the effects that concern
    /// other nodes or the disk, in order. Beyond the simulator's [`Limits`], the node is [stopped](Overrun::stop).
    pub fn step(&mut self, host: &mut dyn RawHost, me: NodeId, event: Event) -> Vec<Effect> {
        // As in the simulator, a boot does not count as an event.
        let first_events = u64::from(!matches!(event, Event::Boot));
        let limits = Limits::default();
        let mut effects = self.handle(host, me, event);
        let mut performed = Vec::new();
        let mut to_itself = VecDeque::new();
        for nth in 1.. {
            for effect in effects.drain(..) {
                match effect {
                    Effect::Send { to, message } if to == me => to_itself.push_back(message),
                    effect => performed.extend(self.perform(effect)),
                }
            }
            if to_itself.len() > limits.in_flight {
                self.overrun.stop = Some(Stop::Flood(me, limits.in_flight));
            } else if !to_itself.is_empty() && first_events + nth > limits.at_once {
                self.overrun.stop = Some(Stop::Rush(me, limits.at_once));
            }
            if self.is_stopped() {
                break;
            }
            let Some(message) = to_itself.pop_front() else { break };
            self.overrun.extra_messages += u64::from(nth > FREE_TO_ITSELF);
            heartbeat::beat();
            host.message(me, me, message, self.moment(), &mut effects);
        }
        to_itself.into_iter().for_each(|message| host.release(message));
        performed
    }

    /// Runs the handler of the event, and returns its effects.
    fn handle(&mut self, host: &mut dyn RawHost, me: NodeId, event: Event) -> Vec<Effect> {
        let mut effects = Vec::new();
        match event {
            Event::Boot => {
                self.timers.clear();
                self.boots += 1;
                self.booted_us = self.now_us;
                let seed = Seed::new(me.index() as u64).part("life", u64::from(self.boots)).seed();
                host.boot(me, self.moment(), seed, self.disk.durable(), &mut effects);
            }
            Event::Request(input) => host.input(me, input, self.moment(), &mut effects),
            Event::Message { from, message } => host.message(me, from, message, self.moment(), &mut effects),
            Event::Timer => {
                let (due_us, timer) = self.timers.remove(0);
                self.now_us = self.now_us.max(due_us);
                host.timer(me, timer, self.moment(), &mut effects);
            }
        }
        effects
    }

    /// Applies an effect to the node's timers and disk. Returns it if it concerns other nodes or the disk.
    fn perform(&mut self, effect: Effect) -> Option<Effect> {
        match &effect {
            Effect::SetTimer { timer, after_us } => self.set_timer(*timer, *after_us),
            Effect::CancelTimer { timer } => self.timers.retain(|(_, running)| running != timer),
            Effect::Write(write) if self.skips_rewrites && self.is_rewrite(write) => return None,
            Effect::Write(write) => self.disk.write((**write).clone()),
            Effect::Sync => self.disk.sync(),
            Effect::Send { .. } | Effect::Output { .. } => {}
        }
        (!matches!(effect, Effect::SetTimer { .. } | Effect::CancelTimer { .. })).then_some(effect)
    }

    fn is_stopped(&self) -> bool {
        self.overrun.stop.is_some()
    }

    /// The deadline and the id of the timer that fires next.
    fn next_timer(&self) -> Option<(u64, TimerId)> {
        self.timers.first().copied().filter(|_| !self.is_stopped())
    }

    /// Fires the timer at this position. A node's own timers keep their order, so the earlier timers fire first, and
    /// the messages that they send are lost. With `until_noticed`, later timers fire too until others notice something,
    /// because in some nodes most timers only count ticks. `on_timer` is called with each timer and its time.
    pub fn fire_timers_up_to(
        &mut self,
        host: &mut dyn RawHost,
        me: NodeId,
        index: usize,
        until_noticed: bool,
        on_timer: &mut dyn FnMut(&dyn RawHost, TimerId, u64),
    ) -> Vec<Effect> {
        let mut performed = Vec::new();
        let Some((_, wanted)) = self.timers.get(index).copied() else { return performed };
        let max_at_once = Limits::default().at_once;
        let mut at_once = 0;
        while let Some((due_us, next)) = self.next_timer() {
            // An earlier timer may have cancelled the wanted one, or may keep setting another timer.
            if !self.timers.iter().any(|(_, timer)| *timer == wanted) {
                break;
            }
            if performed.len() > MAX_EFFECTS_BEFORE_TIMER {
                self.overrun.missed_timer = true;
                break;
            }
            at_once = if due_us > self.now_us { 1 } else { at_once + 1 };
            if at_once > max_at_once {
                self.overrun.stop = Some(Stop::Rush(me, max_at_once));
                break;
            }
            performed.retain(|effect| !matches!(effect, Effect::Send { .. }));
            on_timer(host, next, self.now_us.max(due_us));
            performed.extend(self.step(host, me, Event::Timer));
            if next == wanted {
                break;
            }
        }
        for _ in 0..MAX_TICKS {
            let is_noticed = |effect: &Effect| matches!(effect, Effect::Send { .. } | Effect::Output { .. });
            let Some((due_us, next)) = self.next_timer() else { break };
            if !until_noticed || performed.iter().any(is_noticed) {
                break;
            }
            on_timer(host, next, self.now_us.max(due_us));
            performed.extend(self.step(host, me, Event::Timer));
        }
        performed
    }

    /// Fires timers until others notice something. A `long` wait goes on until the node has written something too,
    /// because it may repeat itself many times before it begins anew. Those repetitions are lost.
    pub fn wait(
        &mut self,
        host: &mut dyn RawHost,
        me: NodeId,
        long: bool,
        on_timer: &mut dyn FnMut(&dyn RawHost, TimerId, u64),
    ) -> Vec<Effect> {
        let until_us = self.now_us.saturating_add(LONG_WAIT_US);
        let mut performed = self.fire_timers_up_to(host, me, 0, true, on_timer);
        for _ in 0..MAX_TICKS {
            let repeats = performed.iter().all(|effect| matches!(effect, Effect::Send { .. }));
            if !long || !repeats || self.next_timer().is_none() || self.now_us >= until_us {
                break;
            }
            performed = self.fire_timers_up_to(host, me, 0, true, on_timer);
        }
        performed
    }

    /// Fires timers until the node has sent or written something. With `all`, each timer that is running now gets its
    /// turn too. Of equal messages, all but the first are lost.
    pub fn rest(
        &mut self,
        host: &mut dyn RawHost,
        me: NodeId,
        all: bool,
        on_timer: &mut dyn FnMut(&dyn RawHost, TimerId, u64),
    ) -> Vec<Effect> {
        let until_us = self.now_us.saturating_add(REST_US);
        let last_us = self.timers.iter().map(|(due_us, _)| *due_us).rfind(|due_us| all && *due_us <= until_us);
        let mut performed = Vec::new();
        let mut sent = Vec::new();
        for _ in 0..MAX_TICKS {
            // After the first effect, only `all` goes on, up to the last timer that was running at the start.
            let end_us = if performed.is_empty() { until_us } else { last_us.unwrap_or(0) };
            let Some((due_us, next)) = self.next_timer().filter(|(due_us, _)| *due_us <= end_us) else { break };
            on_timer(host, next, self.now_us.max(due_us));
            performed.extend(self.step(host, me, Event::Timer));
        }
        performed.retain(|effect| {
            let Effect::Send { to, message } = *effect else { return true };
            let key = (to, host.message_bytes(message));
            let is_new = !sent.contains(&key);
            if is_new {
                sent.push(key)
            } else {
                host.release(message)
            }
            is_new
        });
        performed
    }

    fn is_rewrite(&self, write: &Write) -> bool {
        let Write::Put { name, bytes } = write else { return false };
        let latest = self.disk.unsynced_writes().iter().rfind(|other| other.name() == name);
        latest.map_or_else(|| self.disk.durable().value(name) == Some(bytes), |latest| latest == write)
    }

    /// The node after a restart, with the disk that a crash has left.
    pub fn restarted(&self, disk: Disk) -> Node {
        Node { disk, timers: Vec::new(), overrun: Overrun::default(), ..self.clone() }
    }

    fn set_timer(&mut self, timer: TimerId, after_us: u64) {
        let due_us = self.now_us.saturating_add(after_us);
        let index = self.timers.partition_point(|(other_us, _)| *other_us <= due_us);
        self.timers.insert(index, (due_us, timer));
    }

    fn moment(&self) -> ClockReading {
        ClockReading { clock_us: WALL_START_US + self.now_us, elapsed_us: self.now_us - self.booted_us }
    }
}
