//! A world whose schedules have [triggers](sim::trigger) beside their usual entries.

use std::fmt;
use std::sync::Arc;

use explore::{Detail, Lowered, Plan, Quantity, Resolved};
use sim::trigger::Trigger;
use sim::{Choice, Trace};

use super::world::World;
use crate::stage::Played;

/// An entry of such a schedule.
#[derive(Clone)]
pub(crate) enum Item<E> {
    Usual(E),
    Trigger(Trigger),
}

impl<E: fmt::Display> fmt::Display for Item<E> {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Item::Usual(entry) => entry.fmt(out),
            Item::Trigger(trigger) => trigger.fmt(out),
        }
    }
}

/// A schedule with these triggers. They come last, so the other entries keep their places.
pub(crate) fn join<S, E>(Plan { setup, entries }: Plan<S, E>, triggers: Vec<Trigger>) -> Plan<S, Item<E>> {
    let entries = entries.into_iter().map(Item::Usual).chain(triggers.into_iter().map(Item::Trigger));
    Plan { setup, entries: entries.collect() }
}

/// A schedule without its triggers, and those.
pub(crate) fn split<S: Clone, E: Clone>(plan: &Plan<S, Item<E>>) -> (Plan<S, E>, Vec<Trigger>) {
    let (mut entries, mut triggers) = (Vec::new(), Vec::new());
    for item in plan.entries.iter().cloned() {
        match item {
            Item::Usual(entry) => entries.push(entry),
            Item::Trigger(trigger) => triggers.push(trigger),
        }
    }
    (Plan { setup: plan.setup.clone(), entries }, triggers)
}

type Schedule<W> = Plan<<W as World>::Setup, <W as World>::Entry>;

/// Plays a schedule of a world with triggers.
pub(crate) type Play<W> = fn(&W, Choice, &Schedule<W>, Vec<Trigger>, Detail) -> Played<<W as World>::Seen>;

/// The world `W`, with triggers.
pub(crate) struct Triggering<W: World> {
    pub world: Arc<W>,
    pub play: Play<W>,
}

impl<W: World> Triggering<W> {
    fn play_with(&self, choice: Choice, plan: &Schedule<Self>, detail: Detail) -> Played<W::Seen> {
        let (plan, triggers) = split(plan);
        (self.play)(&self.world, choice, &plan, triggers, detail)
    }
}

impl<W: World> World for Triggering<W> {
    type Setup = W::Setup;
    type Entry = Item<W::Entry>;
    type Seen = W::Seen;

    fn play(&self, choice: Choice, plan: &Schedule<Self>) -> Played<W::Seen> {
        self.play_with(choice, plan, Detail::Story)
    }

    fn play_quietly(&self, choice: Choice, plan: &Schedule<Self>) -> Played<W::Seen> {
        self.play_with(choice, plan, Detail::Verdict)
    }

    /// A trigger names its targets, so their number stays.
    fn lowered(&self, plan: &Schedule<Self>, number: Lowered) -> Option<Schedule<Self>> {
        let (plan, triggers) = split(plan);
        let lowered =
            self.world.lowered(&plan, number).filter(|_| number.what != Quantity::Nodes || triggers.is_empty());
        Some(join(lowered?, triggers))
    }

    fn start_ms(&self, item: &Self::Entry) -> Option<u64> {
        if let Item::Usual(entry) = item { self.world.start_ms(entry) } else { None }
    }

    fn resolved(&self, item: &Self::Entry, trace: &Trace) -> Option<Resolved> {
        let Item::Trigger(trigger) = item else { return None };
        Some(trace.fired.iter().find(|fired| fired.trigger == *trigger).map_or(Resolved::NeverFired, |fired| {
            Resolved::Fired { at_ms: fired.at_ms, text: fired.to_string(), is_ignored: fired.is_ignored }
        }))
    }

    fn digest(&self, plan: &Schedule<Self>) -> u32 {
        let (plan, triggers) = split(plan);
        explore::data::digest(&(self.world.digest(&plan), triggers))
    }
}
