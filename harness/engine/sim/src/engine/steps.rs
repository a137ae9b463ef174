//! Runs the handlers of nodes, and applies their effects.
//!
//! A *step* is one call of a handler, for a message, a timer or a request. The handler only collects effects, such as
//! sends and writes. They are applied afterwards, one at a time, so that a fault can crash the node between any two.

use report::trail::Side;

use super::{Arrival, Engine, Event, RawHappeningKind, lane};
use crate::calls::is_visible;
use crate::fault::{When, duration_us};
use crate::host::{Effect, Handle, RawHost, TimerId};
use crate::inspect::CrashPlace;
use crate::invariant::assert_invariant;
use crate::network::{Delivery, Loss};
use crate::node_id::NodeId;
use crate::trace::{EventId, Life, Tone};

/// A crash in the middle of a handler, relative to one of its effects. `fault` is the index of the fault that asks for
/// it.
#[derive(Clone, Copy)]
pub(super) enum Interruption {
    BeforeEffect { fault: u32 },
    AfterEffect { fault: u32 },
}

impl Engine {
    /// Boots a node that is down, unless it has booted again since its boot count was `boots`.
    pub(super) fn boot(&mut self, host: &mut dyn RawHost, node: NodeId, boots: u32) {
        let slot = &mut self.nodes[node.index()];
        if slot.state != Life::Down || slot.boots != boots {
            return;
        }
        assert_invariant(slot.disk.unsynced() == 0, "a node boots with no unsynced writes");
        slot.state = Life::Up;
        slot.boots += 1;
        slot.timers.clear();
        slot.downtime = None;
        slot.clock.boot(self.now_us);
        let event = if self.now_us == 0 {
            EventId(self.trace.len())
        } else {
            let text = if slot.boots > 1 { "restarts" } else { "joins" };
            self.trace.life(self.now_us, lane(node), Life::Up, text)
        };
        let slot = &self.nodes[node.index()];
        self.counts.restarts += u64::from(slot.boots > 1);
        if !slot.scripted {
            let drawn = self.seed.part("node", node.index() as u64).part("boot", u64::from(slot.boots)).seed();
            let seed = self.script.as_ref().map_or(drawn, |script| script.boot_seed);
            let moment = slot.clock.moment(self.now_us);
            let mut effects = std::mem::take(&mut self.effects);
            self.trace.begin_step(self.now_us, node);
            host.boot(node, moment, seed, self.nodes[node.index()].disk.durable(), &mut effects);
            self.apply_effects(host, node, effects);
        }
        self.notify_driver(node, event, RawHappeningKind::Booted);
    }

    pub(super) fn step(&mut self, host: &mut dyn RawHost, event: Event) {
        match event {
            Event::Deliver(arrival) => self.deliver_message(host, arrival),
            Event::Timer { node, timer, .. } => self.fire_timer(host, node, timer),
            Event::Input { node, input, client } => self.deliver_request(host, node, input, client),
            _ => unreachable!("only what reaches a node is a step of it"),
        }
    }

    fn deliver_message(&mut self, host: &mut dyn RawHost, arrival: Arrival) {
        let Arrival { from, to, nth, message, id, is_duplicate } = arrival;
        self.in_flight -= 1;
        self.nodes[from.index()].in_flight -= 1;
        if self.nodes[to.index()].state == Life::Down {
            self.counts.at_the_dead += 1;
            let why = self.text_unless_quiet(|| format!("{to} is down"));
            self.trace.lost(self.now_us, lane(from), id, why);
            host.release(message);
            return;
        }
        if self.triggers.is_some() && from != to && self.lose_if_partitioned(host, from, id, message) {
            return;
        }
        if let Some(triggers) = &mut self.triggers {
            triggers.record_delivery(from, to, message);
        }
        let overtaken = self.network.arrive(from, to, nth);
        self.counts.overtaken += u64::from(overtaken && !is_duplicate);
        self.counts.duplicated += u64::from(is_duplicate);
        self.counts.delivered += u64::from(from != to);
        let event_id = self.trace.receive(self.now_us, lane(to), id);
        if self.nodes[to.index()].scripted {
            self.notify_driver(to, event_id, RawHappeningKind::Intercepted { from, message });
            return;
        }
        let moment = self.nodes[to.index()].clock.moment(self.now_us);
        let mut effects = std::mem::take(&mut self.effects);
        let probe = if is_duplicate { self.before_probe(host, to, id) } else { None };
        self.trace.begin_step(self.now_us, to);
        host.message(to, from, message, moment, &mut effects);
        if let Some(probe) = probe {
            self.after_probe(host, probe, &effects);
        }
        self.finish_step(host, to, event_id, effects);
    }

    fn fire_timer(&mut self, host: &mut dyn RawHost, node: NodeId, timer: TimerId) {
        let slot = &mut self.nodes[node.index()];
        slot.timers[timer.0 as usize] = false;
        let moment = slot.clock.moment(self.now_us);
        self.counts.timers += 1;
        crate::heartbeat::set_timers(self.counts.timers);
        let text = self.text_unless_quiet(|| host.describe_timer(node, timer));
        let event_id = self.trace.timer_fired(self.now_us, lane(node), &text);
        self.trace.mark_timer(event_id, || host.is_log_upkeep(node, timer));
        let mut effects = std::mem::take(&mut self.effects);
        self.trace.timer_ended(node, timer);
        self.trace.begin_step(self.now_us, node);
        host.timer(node, timer, moment, &mut effects);
        self.finish_step(host, node, event_id, effects);
    }

    fn deliver_request(&mut self, host: &mut dyn RawHost, node: NodeId, input: Handle, client: Option<u16>) {
        let event_id = self.trace_input(host, node, input, client);
        if self.nodes[node.index()].state == Life::Down {
            self.counts.refused += 1;
            if !self.trace.is_quiet() {
                self.trace.faults.missed_requests.push((self.now_us / 1_000, node));
            }
            self.notify_driver(node, event_id, RawHappeningKind::Refused(input));
            return;
        }
        if !self.trace.is_quiet() {
            self.handled_inputs.push((input, event_id));
        }
        let moment = self.nodes[node.index()].clock.moment(self.now_us);
        let mut effects = std::mem::take(&mut self.effects);
        self.trace.begin_step(self.now_us, node);
        host.input(node, input, moment, &mut effects);
        self.finish_step(host, node, event_id, effects);
    }

    fn finish_step(&mut self, host: &mut dyn RawHost, node: NodeId, event_id: EventId, effects: Vec<Effect>) {
        self.apply_effects(host, node, effects);
        self.notify_driver(node, event_id, RawHappeningKind::Stepped);
        self.crash_if_unsynced(node);
    }

    /// Crashes the node if a fault asks for it. What the node shows now may rest on unsynced writes that a crash loses.
    fn crash_if_unsynced(&mut self, node: NodeId) {
        let slot = &mut self.nodes[node.index()];
        if slot.state == Life::Down || slot.disk.unsynced() == 0 {
            return;
        }
        slot.unsynced += 1;
        let wanted = When::Unsynced(slot.unsynced);
        if let Some((_, fault)) = slot.crash_conditions.iter().find(|(when, _)| *when == wanted).copied() {
            self.due_crash = Some(fault);
        }
    }

    fn trace_input(&mut self, host: &dyn RawHost, node: NodeId, input: Handle, client: Option<u16>) -> EventId {
        let text = self.text_unless_quiet(|| host.describe_input(input));
        let up = self.nodes[node.index()].state != Life::Down;
        match client {
            None if up => self.trace.note(self.now_us, lane(node), Tone::Plain, text),
            None => {
                let text = self.text_unless_quiet(|| format!("is down, and misses a request ({text})"));
                self.trace.note(self.now_us, lane(node), Tone::Plain, text)
            }
            Some(client) => {
                let client = self.client_lane(client);
                let id = self.trace.send(self.now_us, client, lane(node), text);
                if up {
                    self.trace.receive(self.now_us, lane(node), id)
                } else {
                    let why = self.text_unless_quiet(|| format!("{node} is down"));
                    self.trace.lost(self.now_us, client, id, why)
                }
            }
        }
    }

    fn trace_output(&mut self, host: &dyn RawHost, node: NodeId, output: Handle) -> EventId {
        let text = self.text_unless_quiet(|| host.describe_output(output));
        match host.addressee(output) {
            None => {
                let event = self.trace.note(self.now_us, lane(node), Tone::Plain, text);
                if self.trace.is_inspected() {
                    self.trace.inspection.figures.extend(host.figures(output).into_iter().map(|it| (event, it)));
                }
                event
            }
            Some(client) => {
                let client = self.client_lane(client as u16);
                let id = self.trace.send(self.now_us, lane(node), client, text);
                self.trace.receive(self.now_us, client, id)
            }
        }
    }

    /// Applies the effects of a handler one after another, up to a crash between two of them.
    fn apply_effects(&mut self, host: &mut dyn RawHost, node: NodeId, mut effects: Vec<Effect>) {
        crate::heartbeat::beat_at_ms(self.now_us / 1_000);
        self.trace.end_step(host);
        let slot = &mut self.nodes[node.index()];
        assert_invariant(slot.state != Life::Down, "a node that is down runs no handler");
        slot.written = slot.disk.unsynced();
        let mut crash = None;
        let mut prevented = 0;
        let mut discard = |host: &mut dyn RawHost, effect| {
            prevented += usize::from(is_visible(&effect, node));
            discard_effect(host, effect);
        };
        let mut rest = effects.drain(..);
        while let Some(effect) = rest.next() {
            crash = self.crash_at_effect(node, &effect);
            if let Some(crash) = crash {
                let side = if let Interruption::BeforeEffect { .. } = crash { Side::Before } else { Side::After };
                let later = rest.as_slice();
                self.trace.place_crash(CrashPlace { node, at_us: self.now_us, effect: &effect, side, later });
            }
            if let Some(Interruption::BeforeEffect { .. }) = crash {
                discard(host, effect);
                break;
            }
            self.apply_effect(host, node, effect);
            if crash.is_some() {
                break;
            }
        }
        rest.for_each(|effect| discard(host, effect));
        self.effects = effects;
        self.trace.end_effects();
        if let Some(Interruption::BeforeEffect { fault } | Interruption::AfterEffect { fault }) = crash {
            self.nodes[node.index()].crash_conditions.retain(|(_, other)| *other != fault);
            self.trace.interrupt(prevented);
            self.crash(host, fault);
        }
    }

    /// Counts this effect, and returns the crash that waits for it, if there is one.
    fn crash_at_effect(&mut self, node: NodeId, effect: &Effect) -> Option<Interruption> {
        if let Some(script) = &mut self.script {
            return is_visible(effect, node).then(|| script.count_effect()).flatten();
        }
        let slot = &mut self.nodes[node.index()];
        let (before, after) = match effect {
            Effect::Send { .. } => {
                slot.sends += 1;
                (When::BeforeSend(slot.sends), None)
            }
            Effect::Sync => {
                slot.syncs += 1;
                (When::BeforeSync(slot.syncs), Some(When::AfterSync(slot.syncs)))
            }
            Effect::Output { .. } => {
                slot.outputs += 1;
                (When::BeforeOutput(slot.outputs), None)
            }
            Effect::SetTimer { .. } | Effect::CancelTimer { .. } | Effect::Write(_) => return None,
        };
        if slot.crash_conditions.is_empty() {
            return None;
        }
        let crash_for =
            |wanted: When| slot.crash_conditions.iter().find(|(when, _)| *when == wanted).map(|(_, fault)| *fault);
        // With several writes, a crash before the sync can leave an operation half done. `When::Halfway` waits for
        // that.
        let is_halfway = matches!(effect, Effect::Sync) && slot.written > 1;
        let is_due = |when: &When| matches!(when, When::Halfway(from_ms) if duration_us(*from_ms) <= self.now_us);
        let halfway =
            || slot.crash_conditions.iter().find(|(when, _)| is_halfway && is_due(when)).map(|(_, fault)| *fault);
        if let Some(fault) = crash_for(before).or_else(halfway) {
            return Some(Interruption::BeforeEffect { fault });
        }
        after.and_then(crash_for).map(|fault| Interruption::AfterEffect { fault })
    }

    fn apply_effect(&mut self, host: &mut dyn RawHost, node: NodeId, effect: Effect) {
        match effect {
            Effect::Send { to, message } => self.send(host, node, to, message),
            Effect::SetTimer { timer, after_us } => {
                let slot = &mut self.nodes[node.index()];
                slot.timers.resize(timer.0 as usize + 1, false);
                slot.timers[timer.0 as usize] = true;
                let boot = slot.boots;
                let due_us = slot.clock.deadline_us(self.now_us, after_us);
                let after_us = due_us - self.now_us;
                self.trace.add_to_fingerprint(after_us);
                if let Some(triggers) = &mut self.triggers {
                    triggers.record_timer(after_us);
                }
                if let Some(waits) = &mut self.waits {
                    waits.record(node, self.now_us, due_us);
                }
                self.trace.timer_set(host, node, timer, due_us);
                let event = Event::Timer { node, boot, timer };
                match &mut self.script {
                    Some(script) => script.keep_timer(due_us, event),
                    None => self.push(due_us, event),
                }
            }
            Effect::CancelTimer { timer } => {
                self.nodes[node.index()].timers[timer.0 as usize] = false;
                self.trace.timer_ended(node, timer);
            }
            Effect::Write(write) => {
                self.trace.wrote(node, &write);
                let slot = &mut self.nodes[node.index()];
                slot.written += 1;
                slot.disk.write(*write);
            }
            Effect::Sync => {
                self.counts.syncs += 1;
                let slot = &mut self.nodes[node.index()];
                self.writing_syncs += u64::from(slot.disk.unsynced() > 0);
                if !self.healed {
                    self.crash_points.before_sync(node, slot.syncs, &slot.disk);
                }
                slot.disk.sync();
                self.trace.synced(node);
            }
            Effect::Output { output } => {
                self.crash_points.record_output(node);
                let event = self.trace_output(host, node, output);
                self.notify_driver(node, event, RawHappeningKind::Output(output));
            }
        }
    }

    pub fn send(&mut self, host: &mut dyn RawHost, from: NodeId, to: NodeId, message: Handle) {
        let outgoing = if self.triggers.is_some() { self.before_send(host, from, to, message) } else { None };
        let size_bytes = if self.network.needs_size(from, to) { host.size_bytes(message) } else { 0 };
        let (nth, delivery) = self.network.send(self.now_us, from, to, size_bytes);
        let text = self.text_unless_quiet(|| host.describe_message(message));
        let id = self.trace.send(self.now_us, lane(from), lane(to), text);
        self.trace.mark_message(id, || host.as_log_message(message));
        self.counts.sent += u64::from(from != to);
        if let Some(waits) = &mut self.waits
            && from != to
        {
            waits.record_message(from, self.now_us);
        }
        if let Some(script) = self.script.as_mut().filter(|_| from != to) {
            let arrival = Arrival { from, to, nth, message, id, is_duplicate: false };
            return script.keep_message(self.now_us, arrival, host.message_bytes(message));
        }
        match delivery {
            Delivery::Lost(loss) => {
                let why = match loss {
                    Loss::Network => "lost",
                    Loss::Cut if self.network.is_cut(to, from) => "partitioned",
                    Loss::Cut => "link down one way",
                };
                self.counts.lost += u64::from(loss == Loss::Network);
                self.counts.cut_off += u64::from(loss == Loss::Cut);
                let why = self.text_unless_quiet(|| why.to_owned());
                self.trace.lost(self.now_us, lane(from), id, why);
                host.release(message);
            }
            Delivery::Arrives { after_us, .. } if self.order.is_some() => {
                self.send_in_order(self.now_us + after_us, Arrival { from, to, nth, message, id, is_duplicate: false });
            }
            Delivery::Arrives { after_us, duplicate_after_us } => {
                let arrival = Arrival { from, to, nth, message, id, is_duplicate: false };
                self.put_in_flight(self.now_us + after_us, arrival);
                if let Some(duplicate_after_us) = duplicate_after_us {
                    host.retain(message);
                    self.put_in_flight(self.now_us + duplicate_after_us, Arrival { is_duplicate: true, ..arrival });
                } else if let Some(outgoing) = outgoing {
                    self.keep_old_message(host, outgoing, nth, message, id, self.now_us + after_us);
                }
            }
        }
    }

    /// Schedules the arrival of a message, and counts it against the limit on messages in flight.
    pub(super) fn put_in_flight(&mut self, due_us: u64, arrival: Arrival) {
        let Arrival { from, id, .. } = arrival;
        self.push(due_us, Event::Deliver(arrival));
        self.trace.due(from, id, due_us);
        self.count_in_flight(from);
    }

    pub(super) fn count_in_flight(&mut self, from: NodeId) {
        self.in_flight += 1;
        self.nodes[from.index()].in_flight += 1;
        self.stop_if_flooded();
    }
}

/// Releases the handle of an effect that will never take place.
fn discard_effect(host: &mut dyn RawHost, effect: Effect) {
    match effect {
        Effect::Send { message, .. } => host.release(message),
        Effect::Output { output } => host.drop_output(output),
        Effect::SetTimer { .. } | Effect::CancelTimer { .. } | Effect::Write(_) | Effect::Sync => {}
    }
}
