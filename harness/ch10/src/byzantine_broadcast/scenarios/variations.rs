//! Changes that adapt a scenario of Byzantine broadcast to one promise, so that several promises can share it.
//! `setup.extra` lists the liars.

use harness::exercise::Draw;
use harness::processes::Entry;
use harness::simulation::at;
use sim::Fault;

use super::building_blocks::{FAULTS_END_MS, STABLE_FROM_MS, Schedule};
use crate::byzantine_broadcast::world::Action;

/// A change to the schedule that a scenario has drawn.
pub type Change = fn(Schedule, &Draw) -> Schedule;

/// The scenario with this change.
pub fn changed(change: Change, scenario: fn(&mut Draw) -> Schedule) -> impl Fn(&mut Draw) -> Schedule {
    move |draw| change(scenario(draw), draw)
}

/// The liars say nothing.
pub fn silenced(mut schedule: Schedule, _: &Draw) -> Schedule {
    schedule.entries.retain(|entry| !matches!(entry, Entry::Ask { ask: Action::Lie(..) | Action::Babble { .. }, .. }));
    schedule
}

/// Every message is duplicated.
pub fn duplicated(mut schedule: Schedule, _: &Draw) -> Schedule {
    schedule.entries.push(at(0).duplicate_messages_for(100, FAULTS_END_MS));
    schedule.setup.heal_ms = schedule.setup.heal_ms.max(STABLE_FROM_MS);
    schedule
}

/// In every second run, every message is duplicated.
pub fn often_duplicated(schedule: Schedule, draw: &Draw) -> Schedule {
    if draw.index % 2 == 1 { duplicated(schedule, draw) } else { schedule }
}

/// No message to a liar is duplicated. Votes are counted there, and a duplicate would look like a second vote.
pub fn no_copies_to_liars(Schedule { setup, mut entries }: Schedule, _: &Draw) -> Schedule {
    entries.retain(|entry| match entry {
        Entry::Fault(Fault::Duplicate { to, .. }) => !setup.extra.contains(to),
        _ => !matches!(entry, Entry::Fault(Fault::Duplicating { .. })),
    });
    Schedule { setup, entries }
}
