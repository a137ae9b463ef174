//! A world whose schedules have [triggers](sim::trigger) beside their usual entries.

use std::fmt;
use std::sync::Arc;

use explore::{Detail, Lowered, Quantity, Resolved};
use runtime::async_run::Played;
use sim::trigger::Trigger;
use sim::wait::Wait;
use sim::{Seed, Trace};

use super::world::World;

/// An entry of such a schedule.
#[derive(Clone, Debug)]
pub enum EntryOrTrigger<E> {
    /// A request or a fault of the underlying world.
    Entry(E),
    /// A fault that waits for a message.
    Trigger(Trigger),
}

impl<E: fmt::Display> fmt::Display for EntryOrTrigger<E> {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            EntryOrTrigger::Entry(entry) => entry.fmt(out),
            EntryOrTrigger::Trigger(trigger) => trigger.fmt(out),
        }
    }
}

/// A schedule with these triggers. They come last, so the other entries keep their indices.
pub fn with_triggers<S, E>(
    explore::Schedule { setup, entries }: explore::Schedule<S, E>,
    triggers: Vec<Trigger>,
) -> explore::Schedule<S, EntryOrTrigger<E>> {
    let entries =
        entries.into_iter().map(EntryOrTrigger::Entry).chain(triggers.into_iter().map(EntryOrTrigger::Trigger));
    explore::Schedule { setup, entries: entries.collect() }
}

/// A schedule without its triggers, and those.
pub fn split_triggers<S: Clone, E: Clone>(
    schedule: &explore::Schedule<S, EntryOrTrigger<E>>,
) -> (explore::Schedule<S, E>, Vec<Trigger>) {
    let mut entries = Vec::new();
    let mut triggers = Vec::new();
    for item in schedule.entries.iter().cloned() {
        match item {
            EntryOrTrigger::Entry(entry) => entries.push(entry),
            EntryOrTrigger::Trigger(trigger) => triggers.push(trigger),
        }
    }
    (explore::Schedule { setup: schedule.setup.clone(), entries }, triggers)
}

type Schedule<W> = explore::Schedule<<W as World>::Setup, <W as World>::Entry>;

/// Plays a schedule of a world with triggers.
pub type PlayWithTriggers<W> = fn(&W, Seed, &Schedule<W>, Vec<Trigger>, Detail) -> Played<<W as World>::History>;

/// The world `W`, with triggers.
pub struct TriggerWorld<W: World> {
    /// The underlying world.
    pub world: Arc<W>,
    /// Plays a schedule in it, with the triggers given separately.
    pub play: PlayWithTriggers<W>,
}

impl<W: World> TriggerWorld<W> {
    fn play_with(&self, seed: Seed, schedule: &Schedule<Self>, detail: Detail) -> Played<W::History> {
        let (schedule, triggers) = split_triggers(schedule);
        (self.play)(&self.world, seed, &schedule, triggers, detail)
    }
}

impl<W: World> World for TriggerWorld<W> {
    type Setup = W::Setup;
    type Entry = EntryOrTrigger<W::Entry>;
    type History = W::History;

    fn play(&self, seed: Seed, schedule: &Schedule<Self>) -> Played<W::History> {
        self.play_with(seed, schedule, Detail::Story)
    }

    fn play_quietly(&self, seed: Seed, schedule: &Schedule<Self>) -> Played<W::History> {
        self.play_with(seed, schedule, Detail::Verdict)
    }

    fn waits(&self, seed: Seed, schedule: &Schedule<Self>) -> Vec<Wait> {
        self.world.waits(seed, &split_triggers(schedule).0)
    }

    /// A trigger names its targets, so their number stays.
    fn lowered(&self, schedule: &Schedule<Self>, number: Lowered) -> Option<Schedule<Self>> {
        let (schedule, triggers) = split_triggers(schedule);
        let lowered =
            self.world.lowered(&schedule, number).filter(|_| number.what != Quantity::Nodes || triggers.is_empty());
        Some(with_triggers(lowered?, triggers))
    }

    fn place_of(&self, item: &Self::Entry, trace: &Trace) -> Option<(u64, sim::Lane)> {
        if let EntryOrTrigger::Entry(entry) = item { self.world.place_of(entry, trace) } else { None }
    }

    fn start_ms(&self, item: &Self::Entry) -> Option<u64> {
        if let EntryOrTrigger::Entry(entry) = item { self.world.start_ms(entry) } else { None }
    }

    fn resolved(&self, item: &Self::Entry, trace: &Trace) -> Option<Resolved> {
        let trigger = match item {
            EntryOrTrigger::Entry(entry) => return self.world.resolved(entry, trace),
            EntryOrTrigger::Trigger(trigger) => trigger,
        };
        Some(trace.fired.iter().find(|fired| fired.trigger == *trigger).map_or(Resolved::NeverFired, |fired| {
            Resolved::Fired { at_ms: fired.at_ms, text: fired.to_string(), is_ignored: fired.is_ignored }
        }))
    }

    fn implied_faults(&self, items: &[Self::Entry], trace: &Trace) -> Vec<(u64, String)> {
        let (explore::Schedule { entries, .. }, _) =
            split_triggers(&explore::Schedule { setup: (), entries: items.to_vec() });
        self.world.implied_faults(&entries, trace)
    }

    /// The end of all faults also ends those of triggers.
    fn with_faults_over(&self, schedule: &Schedule<Self>, at_ms: u64) -> Option<Schedule<Self>> {
        let (schedule, triggers) = split_triggers(schedule);
        Some(with_triggers(self.world.with_faults_over(&schedule, at_ms)?, triggers))
    }

    fn digest(&self, schedule: &Schedule<Self>) -> u32 {
        let (schedule, triggers) = split_triggers(schedule);
        explore::data::digest(&(self.world.digest(&schedule), triggers))
    }

    fn replace_odd_values(&self, items: Vec<&mut Self::Entry>) {
        let entries = items.into_iter().filter_map(|item| match item {
            EntryOrTrigger::Entry(entry) => Some(entry),
            EntryOrTrigger::Trigger(_) => None,
        });
        self.world.replace_odd_values(entries.collect());
    }
}
