//! **Adding and removing apart.** A set that several nodes change without asking each other. An addition wins over a
//! removal that did not know of it. A removed element stays removed, and leaves nothing behind.
//!
//! - [`contract`]: what you implement: a data type ([`ObservedRemove`]) and the nodes that keep it ([`GuestList`]).
//! - `table`, below: what is checked.
//! - `rules`: what must hold after a script, in a run and in a walk.
//! - `scenarios`: the scripts, the runs, and the small clusters that are searched.
//! - `world`: how the data type and the nodes are run, and the playground.

pub mod contract;
mod rules;
mod scenarios;
mod world;

use harness::exercise::table::{Spec, gathered, promise, property, runs};
use harness::exercise::{Check, Exercise};
use harness::processes::evidence::{CUT_OFF, DUPLICATED, LOST, RESTARTED, SYNCED};
use harness::processes::extremes::{Allowed, Counts};
use harness::processes::triggered::Schedules;
use harness::processes::{self, Clients, Nodes};
use harness::serve::Service;
use search::{RandomWalks, look};
use sim::Local;

use crate::joins::DIFFERENT;
use crate::remote;
use crate::replicas::pairs::{self, last_changes, old_replies};
use crate::replicas::promises::{ALONE, ANSWERS, AnswersAlone, IDLE, answers_alone, is_answered};
use crate::replicas::schedules::{Faults, late_crash, long_partition, one_crash_after_another, slow_trouble};
use crate::replicas::small::values;
use crate::replicas::{Ask, WATCH_MS, mixed};

use contract::LAST_FAULT_MS;
use rules::ledger::{self, AGREE, CRASH, DISK, OLD};
use rules::{AGREED, GONE, MANY, NobodyComesBack, Right, SURVIVED, laws};
use scenarios::cases::{Cases, ONCE};
use scenarios::limits::{self, MEETINGS};
use scenarios::scripted::{self, CHANGES, LONGEST_LIFE, VISIT, change, few, visit, watched, with_clocks_reset};
use scenarios::stories::{Theme, story};
use scenarios::{late_changes, scripts, small, walks};
use world::{Change, Listing, Play};

pub use contract::{Answer, GuestList, ObservedRemove, Request};

/// The exercise, with `S` as the data type and `N` as the nodes.
pub fn exercise<S: ObservedRemove, N: GuestList>() -> Exercise {
    with(world::play::<S>, |configs| Box::new(nodes::<N>(configs)))
}

/// The exercise for a judge: every node, and every script for the data type, runs in a process of its own.
pub fn remote() -> Exercise {
    with(remote::play::<0, _, _>, remote::nodes)
}

/// The service that each process of the remote exercise runs.
pub fn serve<S: ObservedRemove, N: GuestList>() -> Box<dyn Service> {
    let plays: Vec<Play> = vec![world::play::<S>];
    Box::new(remote::Served::new(plays, processes::serve(nodes::<N>)))
}

fn nodes<N: GuestList>(configs: Vec<()>) -> Local<Listing, N> {
    Local::new(configs, |_| ())
}

fn with(play: Play, nodes: Nodes<Listing>) -> Exercise {
    let (laws, promises) = table(play, nodes);
    Exercise::from_node_table("ch06", "or_set", nodes, promises, world::playground()).beginning_with(laws)
}

const LIMITS: &str = "every_promise_holds_at_the_limits";

/// Every check: the laws of the data type, and then the promises of the nodes with their scenarios and searches.
///
/// The scenarios among [`Cases`] take the released indices one after another: tokens contain those, so their order and
/// their cases never change. A new scenario comes after `end`, and says how many `runs` it has. A scenario with
/// the faults of a later stage counts `under` that stage's check.
#[rustfmt::skip]
fn table(play: Play, nodes: Nodes<Listing>) -> (Vec<Check>, Vec<Spec<Clients<Listing>>>) {
    let promise = promise::<Clients<Listing>>;
    let law = |name, rule, needs| {
        property(name, play, rule, needs)
            .numbered(96)
            .scripted("shortest", [0, 1, 2, 3, 4, 20, 21, 22], scripts::written_out)
            .scripted("longest_and_fullest", 5..26, scripts::written_out).under(LIMITS)
            .random("any_script", 26.., scripts::any)
            .check()
    };
    let allowed = Allowed { until_ms: LAST_FAULT_MS, pause_ms: 0, ..Allowed::within(72_000) };
    // Two processes share the checks. Both checks of each of these are in one of them, so no walk is made twice.
    let [links, disks] = [walks::OF_LINKS, walks::OF_DISKS].map(|tours| RandomWalks::new(nodes, ledger::requests, tours));
    let laws = vec![
        law("an_addition_wins_over_a_removal_that_did_not_know_it", laws::addition_wins, &[laws::CONCURRENT]),
        law("what_was_removed_can_be_added_again", laws::can_come_back, &[laws::AGAIN]),
        law("what_is_removed_is_gone_from_every_copy_that_hears_of_it", laws::is_gone, &[laws::GONE]),
        law("joining_keeps_its_three_laws", laws::joins_and_compares, &[DIFFERENT]),
    ];
    let promises = vec![
        promise(ANSWERS, answers_alone, &[ALONE])
            .random("any_network", runs(3), |draw| mixed::without_crashes(draw, &CHANGES))
            .numbered(3)
            .random("any_faults", 0.., scripted::any_faults).under(CRASH)
            .search("crashes", look(nodes, small::crashes, AnswersAlone::default)).under(CRASH)
            .played_by(|seen, _| is_answered(seen)),

        Cases::of(promise(AGREE, rules::all_agree, &[AGREED, LOST, DUPLICATED, CUT_OFF]), 95)
            .scripted("last_changes", 0..4, |draw| last_changes(draw, few, Faults::Network, None))
            .scripted("old_replies", 0..4, |draw| old_replies(draw, few, Faults::Network))
            .random("stories", 0..16, |draw| story(draw, Theme::Links))
            .random("any_network", 0..7, |draw| mixed::without_crashes(draw, &CHANGES))
            .scripted("known_to_all", ONCE, scripted::known_to_all)
            .scripted("crossing", 0..2, |draw| late_changes::crossing(draw, 1))
            .scripted("lookalikes_with_commas", ONCE, |_| late_changes::lookalikes(1, ",", false))
            .scripted("lookalikes", 0..2, |draw| late_changes::lookalikes(draw.index as usize, "", false))
            .scripted("one_against_four", 1..2, late_changes::one_against_four)
            .scripted("all_have_news", 0..4, late_changes::all_have_news)
            .random("long_partition", 2..4, |draw| long_partition(draw, change))
            .random("slow_trouble", ONCE, |draw| slow_trouble(draw, change))
            .random("ordeals", 0..MEETINGS, limits::ordeals).under(LIMITS)
            .scripted("outages", 0..3, limits::outages).under(LIMITS)
            .scripted("longest_outage", ONCE, scripted::longest_outage).under(LIMITS)
            .scripted("full_sets", 0..4, limits::full_sets).under(LIMITS)
            .scripted("all_are_replaced", 0..2, late_changes::new_house).under(LIMITS)
            .scripted("most_additions", ONCE, |_| late_changes::after_many_additions(false)).under(LIMITS)
            .scripted("full_of_gaps", ONCE, scripted::full_of_gaps).under(LIMITS)
            .scripted("one_leaves_a_full_set", ONCE, late_changes::one_leaves_a_full_house).under(LIMITS)
            .random("large_states", 0..5, limits::agreement).under(LIMITS)
            .end()
            .scripted("unread_after_a_partition", runs(1), |draw| last_changes(draw, few, Faults::Network, Some(12_001)))
            .search("partitions", values::<_, Right>(nodes, small::partitions))
            .search("walks", links.about(&[AGREE])),

        Cases::of(promise(OLD, rules::nothing_comes_back, &[GONE, DUPLICATED]), 13)
            .random("late_copies", 0..4, scripted::late_copies)
            .random("stories", 8..12, |draw| story(draw, Theme::Crashes)).under(CRASH)
            .scripted("known_to_all", ONCE, scripted::known_to_all)
            .random("slow_trouble", ONCE, |draw| slow_trouble(draw, change))
            .scripted("removed_twice", ONCE, |_| scripted::removed_twice()).under(CRASH)
            .scripted("oldest_message", 0..2, scripted::oldest_message).under(LIMITS)
            .end()
            .search("late", values::<_, NobodyComesBack>(nodes, small::late))
            .search("walks", links.about(&[OLD]))
            .played_by(rules::nothing_comes_back_in_a_play),

        Cases::of(promise(CRASH, rules::nothing_is_lost, &[SURVIVED, RESTARTED]), 135)
            .each(scripted::read_after_restarts)
            .scripted("last_changes", 18..30, |draw| {
                with_clocks_reset(last_changes(draw, few, Faults::Crashes, None), draw.index)
            })
            .scripted("old_replies", 0..3, |draw| old_replies(draw, few, Faults::Crashes))
            .random("stories", 0..32, |draw| story(draw, Theme::Crashes))
            .scripted("torn_in_a_row", 0..6, scripted::torn_in_a_row)
            .random("any_faults", 0..7, scripted::any_faults)
            .random("any_faults_for_a_minute", 11..12, scripted::any_faults).under(LIMITS)
            .scripted("late_crash", 0..3, |draw| late_crash(draw, Change::add("ann"), Change::add("bob")))
            .scripted("removed_by_others", ONCE, scripted::removed_by_others)
            .scripted("two_add_the_same", 0..2, |draw| late_changes::redundant_additions(draw, 2))
            .scripted("five_add_the_same", 1..2, |draw| late_changes::redundant_additions(draw, 5))
            .scripted("lookalikes", ONCE, |_| late_changes::lookalikes(1, ",", true))
            .scripted("one_of_two_is_removed", 0..2, late_changes::one_of_two_is_removed)
            .random("ordeals", MEETINGS..2 * MEETINGS, limits::ordeals).under(LIMITS)
            .scripted("longest_partition", 16..17, |draw| last_changes(draw, few, Faults::Crashes, Some(62_501)))
                .under(LIMITS)
            .scripted("outages", 3..10, limits::outages).under(LIMITS)
            .scripted("busy_lives", ONCE, |_| scripted::busy_lives()).under(LIMITS)
            .scripted("two_waves_of_restarts", 8..9, |draw| pairs::two_waves_of_restarts(draw, few)).under(LIMITS)
            .scripted("replies_to_a_late_life", ONCE, |_| scripted::replies_to_earlier_lives(300, 1)).under(LIMITS)
            .scripted("replies_many_lives_later", ONCE, |_| scripted::replies_to_earlier_lives(1, 256)).under(LIMITS)
            .scripted("long_life", 0..3, |draw| scripted::long_life([140, 300, LONGEST_LIFE][draw.index as usize]))
                .under(LIMITS)
            .scripted("after_a_long_life", ONCE, |_| late_changes::after_a_long_life()).under(LIMITS)
            .scripted("most_additions", ONCE, |_| late_changes::after_many_additions(true)).under(LIMITS)
            .scripted("most_crashes", ONCE, |draw| {
                one_crash_after_another(draw, Change::add("ann"), Change::add("bob"))
            }).under(LIMITS)
            .scripted("five_additions", 0..5, limits::five_additions)
            .scripted("full_sets", 4..8, limits::full_sets).under(LIMITS)
            .random("large_states", 0..5, limits::crashes).under(LIMITS)
            .end()
            .search("crashes", values::<_, Right>(nodes, small::crashes))
            .search("removed_by_another", values::<_, Right>(nodes, small::removed_by_another))
            .search("long_life", values::<_, Right>(nodes, small::long_life))
            // A wrong set fails this check even if it needs no crash. No other check sees these walks' sets.
            .search("walks", disks.about(&[CRASH, AGREE, OLD]))
            .extremes(&allowed, Counts::USUAL).under(LIMITS)
            .triggered(&allowed, 100, Schedules::Own).under(LIMITS)
            .played_by(rules::nothing_is_lost_in_a_play),

        Cases::of(promise(DISK, rules::leaves_nothing_behind, &[MANY, SYNCED]), 40)
            .scripted("same_guest", ONCE, scripted::same_guest)
            .scripted("visits", ONCE, scripted::visits)
            .scripted("crash_when_all_have_left", 0..3, scripted::crash_when_all_have_left)
            .scripted("last_compaction", 0..3, |draw| {
                scripted::last_compaction([&[0, 1, 2][..], &[1], &[2]][draw.index as usize])
            })
            .random("ordeals", 0..8, limits::ordeals).under(LIMITS)
            .random("ordeals_with_crashes", MEETINGS..MEETINGS + 8, limits::ordeals).under(LIMITS)
            .random("any_faults", 5..6, scripted::any_faults)
            .scripted("never_read", ONCE, |_| scripted::never_read())
            .scripted("removed_by_others", ONCE, scripted::removed_by_others)
            .scripted("one_against_four", ONCE, late_changes::one_against_four)
            .scripted("crossing", ONCE, |draw| late_changes::crossing(draw, 15))
            .scripted("most_restarts", ONCE, |_| pairs::many_lives(Ask::Next(VISIT, visit))).under(LIMITS)
            .scripted("all_leave_at_once", 0..4, late_changes::house_has_left)
            .scripted("some_leave", 0..2, scripted::some_leave)
            .random("large_states", 0..4, limits::disks).under(LIMITS)
            .end()
            .search("walks", disks.about(&[DISK])),

        Cases::of(promise("there_is_silence_when_there_is_nothing_to_say", rules::is_silent, &[IDLE]), 32)
            .random("any_faults", 0..2, |draw| mixed::then_idle(draw, &CHANGES))
            .scripted("crossing", 1..2, |draw| watched(late_changes::crossing(draw, 1), WATCH_MS))
            .random("stories", 0..8, |draw| watched(story(draw, Theme::Crashes), WATCH_MS))
            .random("ordeals", 0..4, |draw| watched(limits::ordeals(draw), WATCH_MS)).under(LIMITS)
            .random("more_ordeals", MEETINGS - 8..MEETINGS + 4, |draw| watched(limits::ordeals(draw), WATCH_MS))
                .under(LIMITS)
            .scripted("most_restarts", ONCE, |_| pairs::idle_after_many_lives(Ask::Next(VISIT, visit))).under(LIMITS)
            .random("large_states", 0..4, limits::silence).under(LIMITS)
            .end()
            .triggered(&allowed, 20, Schedules::Own).under(LIMITS),

        gathered(LIMITS, &[AGREED, RESTARTED]),
    ];
    (laws, promises)
}
