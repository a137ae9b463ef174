//! The schedules that test each promise.

use std::ops::Range;

use harness::exercise::Draw;
use harness::processes::Who;
use sim::{Fault, When};

use super::acts::{Theme, story};
use super::contract::Change;
use super::extremes::{self, MEETINGS};
use super::parting;
use super::scripts::{
    CHANGES, Entry, LONGEST_LIFE, Schedule, VISIT, any_faults, apart, busy_lives, change, crash_when_all_have_left,
    few, full_of_gaps, known_to_all, last_compaction, late_copies, long_life, longest_outage, never_read,
    oldest_message, removed_by_others, removed_twice, replies_to_earlier_lives, series, some_leave, torn_in_a_row,
    visit, watched, with_clocks_reset,
};
use crate::replicas::pairs::{self, last_changes, many_lives, old_replies};
use crate::replicas::schedules::{self, n};
use crate::replicas::{Ask, WATCH_MS, mixed};

/// Generators, each with the numbers of its cases. Cheap runs with short stories come first.
pub struct Programme(&'static [(Range<u64>, Generator)]);

type Generator = fn(&mut Draw) -> Schedule;

impl Programme {
    /// The number of schedules that it takes to draw every case once.
    pub fn cases(&self) -> u64 {
        self.0.iter().map(|(cases, _)| cases.end - cases.start).sum()
    }

    /// A deep check goes through all cases again and again.
    pub fn draw(&self, draw: &mut Draw) -> Schedule {
        let all = self.0.iter().flat_map(|(cases, generator)| cases.clone().map(move |case| (case, generator)));
        let (index, generator) = all.cycle().nth(draw.index as usize).expect("a programme has cases");
        generator(&mut Draw { index, random: draw.random.clone() })
    }
}

const ONCE: Range<u64> = 0..1;

/// Runs with a bad network.
pub const LINKS: Programme = Programme(&[
    (0..4, |draw| last_changes(draw, few, false, None)),
    (0..4, |draw| old_replies(draw, few, false)),
    (0..16, |draw| story(draw, Theme::Links)),
    (0..7, |draw| mixed::without_crashes(draw, &CHANGES)),
    (ONCE, known_to_all),
    (0..2, |draw| parting::crossing(draw, 1)),
    (ONCE, |_| parting::lookalikes(1, ",", false)),
    (0..2, |draw| parting::lookalikes(draw.index as usize, "", false)),
    (1..2, parting::one_against_four),
    (0..4, parting::all_have_news),
    (2..4, |draw| schedules::long_partition(draw, change)),
    (ONCE, |draw| schedules::slow_trouble(draw, change)),
    (0..MEETINGS, extremes::ordeals),
    (0..3, extremes::outages),
    (ONCE, longest_outage),
    (0..4, extremes::full_sets),
    (0..2, parting::new_house),
    (ONCE, |_| parting::after_many_additions(false)),
    (ONCE, full_of_gaps),
    (ONCE, parting::one_leaves_a_full_house),
    (0..5, extremes::agreement),
]);

/// Runs in which messages arrive after their changes have been undone.
pub const OLD_MESSAGES: Programme = Programme(&[
    (0..4, late_copies),
    (8..12, |draw| story(draw, Theme::Crashes)),
    (ONCE, known_to_all),
    (ONCE, |draw| schedules::slow_trouble(draw, change)),
    (ONCE, |_| removed_twice()),
    (0..2, oldest_message),
]);

/// Runs with crashes.
pub const CRASHES: Programme = Programme(&[
    (18..30, |draw| with_clocks_reset(last_changes(draw, few, true, None), draw.index)),
    (0..3, |draw| old_replies(draw, few, true)),
    (0..32, |draw| story(draw, Theme::Crashes)),
    (0..6, torn_in_a_row),
    (0..7, any_faults),
    (11..12, any_faults),
    (0..3, |draw| schedules::late_crash(draw, Change::add("ann"), Change::add("bob"))),
    (ONCE, removed_by_others),
    (0..2, |draw| parting::redundant_additions(draw, 2)),
    (1..2, |draw| parting::redundant_additions(draw, 5)),
    (ONCE, |_| parting::lookalikes(1, ",", true)),
    (0..2, parting::one_of_two_is_removed),
    (MEETINGS..2 * MEETINGS, extremes::ordeals),
    (16..17, |draw| last_changes(draw, few, true, Some(62_501))),
    (3..10, extremes::outages),
    (ONCE, |_| busy_lives()),
    (8..9, |draw| pairs::two_waves_of_restarts(draw, few)),
    (ONCE, |_| replies_to_earlier_lives(300, 1)),
    (ONCE, |_| replies_to_earlier_lives(1, 256)),
    (0..3, |draw| long_life([140, 300, LONGEST_LIFE][draw.index as usize])),
    (ONCE, |_| parting::after_a_long_life()),
    (ONCE, |_| parting::after_many_additions(true)),
    (ONCE, |draw| schedules::one_crash_after_another(draw, Change::add("ann"), Change::add("bob"))),
    (0..5, extremes::five_additions),
    (4..8, extremes::full_sets),
    (0..5, extremes::crashes),
]);

/// Runs that could leave something on a disk: guests who have left, repeated additions, or restarts.
pub const DISKS: Programme = Programme(&[
    (ONCE, |draw| apart(draw, series(Who::Everybody, 10, 200, "must add ann", |_, _| Change::add("ann")), 2)),
    (ONCE, |draw| apart(draw, series(Who::Everybody, 10, 350, VISIT, visit), 41)),
    (0..3, crash_when_all_have_left),
    (0..3, |draw| last_compaction([&[0, 1, 2][..], &[1], &[2]][draw.index as usize])),
    (0..8, extremes::ordeals),
    (MEETINGS..MEETINGS + 8, extremes::ordeals),
    (5..6, any_faults),
    (ONCE, |_| never_read()),
    (ONCE, removed_by_others),
    (ONCE, parting::one_against_four),
    (ONCE, |draw| parting::crossing(draw, 15)),
    (ONCE, |_| many_lives(Ask::Next(VISIT, visit))),
    (0..4, parting::house_has_left),
    (0..2, some_leave),
    (0..4, extremes::disks),
]);

/// Runs that end with an idle period.
pub const SILENCE: Programme = Programme(&[
    (0..2, |draw| mixed::then_idle(draw, &CHANGES)),
    (1..2, |draw| watched(parting::crossing(draw, 1), WATCH_MS)),
    (0..8, |draw| watched(story(draw, Theme::Crashes), WATCH_MS)),
    (0..4, |draw| watched(extremes::ordeals(draw), WATCH_MS)),
    (MEETINGS - 8..MEETINGS + 4, |draw| watched(extremes::ordeals(draw), WATCH_MS)),
    (ONCE, |_| pairs::idle_after_many_lives(Ask::Next(VISIT, visit))),
    (0..4, extremes::silence),
]);

/// Nodes are read when they restart, unless they do that hundreds of times.
pub fn crashes(draw: &mut Draw) -> Schedule {
    let mut schedule = CRASHES.draw(draw);
    if !schedule.entries.iter().any(|entry| matches!(entry, Entry::Fault(Fault::Crash { when: When::Every(..), .. }))) {
        let read = |node| Entry::Ask { node: n(node), ask: Ask::ReadAfterRestarts, at_ms: 0 };
        schedule.entries.extend((0..schedule.setup.nodes).map(read));
    }
    schedule
}

#[cfg(test)]
mod tests {
    use harness::processes::{Act, Aimed};
    use sim::Choice;

    use super::*;

    fn changes(entry: &Entry, nodes: usize) -> u64 {
        match entry {
            Entry::Ask { ask: Ask::Change(_) | Ask::Next(..), .. } => 1,
            Entry::Aimed(Aimed { who, act: Act::Ask { ask: Ask::Change(_) | Ask::Next(..), times, .. }, .. }) => {
                times * if matches!(who, Who::Everybody) { nodes as u64 } else { 1 }
            }
            _ => 0,
        }
    }

    fn crashes_of(victim: usize, entry: &Entry) -> u64 {
        match entry {
            Entry::Fault(Fault::Crash { node, when, .. }) if *node == n(victim) => match when {
                When::Every(ms, span) => (span.until_ms - span.from_ms).div_ceil(*ms),
                _ => 1,
            },
            _ => 0,
        }
    }

    #[test]
    fn no_schedule_goes_beyond_the_limits_of_the_contract() {
        for (nth, programme) in [LINKS, OLD_MESSAGES, CRASHES, DISKS, SILENCE].iter().enumerate() {
            for index in 0..50 * programme.cases() {
                let Schedule { setup, entries } =
                    programme.draw(&mut Draw { index, random: Choice::new(index).stream("limits") });
                let case = format!("case {} of programme {nth}", index % programme.cases());
                assert!((2..=5).contains(&setup.nodes), "{case}");
                assert!(setup.heal_ms <= 66_000 && setup.end_ms <= setup.heal_ms + 60_000, "{case}");
                assert!(entries.iter().map(|entry| changes(entry, setup.nodes)).sum::<u64>() <= 1_100, "{case}");
                for node in 0..setup.nodes {
                    assert!(entries.iter().map(|entry| crashes_of(node, entry)).sum::<u64>() <= 500, "{case}");
                }
            }
        }
    }
}
