//! **Adding and removing apart.** A set that several nodes change without asking each other. An addition wins over a
//! removal that did not know of it. A removed element stays removed, and leaves nothing behind.
//!
//! - [`contract`]: what you implement: a data type ([`ObservedRemove`]) and the nodes that keep it ([`GuestList`]).
//! - `data_type_table` and `node_table`, below: what is checked.
//! - `rules`: what must hold after a script, in a run and in a walk.
//! - `scenarios`: the scripts, the runs, and the small clusters that are searched.
//! - `world`: how the data type and the nodes are run, and the playground.

pub mod contract;
mod rules;
mod scenarios;
#[cfg(test)]
mod tests;
mod world;

use harness::exercise::Exercise;
use harness::exercise::node_table::{Table, check, promise, runs, with_released_runs};
use harness::exercise::value_table::{self, ValueCheck};
use harness::processes::evidence::{CUT_OFF, DUPLICATED, LOST, RESTARTED, SYNCED};
use harness::processes::extremes::{Allowed, Counts};
use harness::processes::triggered::Schedules;
use harness::processes::{self, Nodes};
use harness::serve::Service;
use harness::simulation::Sim;
use search::{RandomWalks, exhaustive};
use sim::Local;

use crate::joins::{DIFFERENT, JOIN_LAWS};
use crate::luck::{self, CLOSE_CALL};
use crate::remote;
use crate::replicas::pairs::{self, last_changes, old_replies};
use crate::replicas::promises::{ALONE, ANSWERS, AnswersAlone, IDLE, SILENCE, answers_alone, is_answered};
use crate::replicas::schedules::{Faults, late_crash, long_partition, one_crash_after_another, race, slow_trouble};
use crate::replicas::small::values;
use crate::replicas::{WATCH_MS, mixed};

use rules::laws::{ADDED_AGAIN, ADDITION_WINS, STAYS_REMOVED};
use rules::ledger::{self, AGREE, CRASH, DISK, STALE_MESSAGE};
use rules::{AGREED, CorrectSets, GONE, MANY, NoRemovedElement, SURVIVED, laws};
use scenarios::guests::{ADD_THEN_REMOVE, CHANGES, any_change, four_changes};
use scenarios::modifiers::{then_idle, with_clocks_reset, with_reads};
use scenarios::rounds::any_rounds;
use scenarios::{crashes, disks, late_changes, limits, network, scripts, small, walks};
use world::{Change, Listing, Play, StepList};

pub use contract::{
    Answer, DISK_PER_ELEMENT_BYTES, DISK_PER_NODE_BYTES, GuestList, LAST_FAULT_MS, MAX_CHANGES, MAX_CRASHES,
    ObservedRemove, Request,
};

/// The exercise, with `S` as the data type and `N` as the nodes.
pub fn exercise<S: ObservedRemove, N: GuestList>() -> Exercise {
    with(world::play::<S>, |configs| Box::new(nodes::<N>(configs)))
}

/// This many nodes in a simulated world, for a [test with faults](harness::simulation).
pub fn sim<S: ObservedRemove, N: GuestList>(nodes: usize) -> Sim<Listing, N> {
    Sim::new(exercise::<S, N>(), nodes)
}

/// The types of the requests in a schedule, for a test with [`sim()`].
pub mod schedule {
    pub use super::world::Change;
    pub use crate::replicas::Ask;
}

/// The exercise for sandboxed grading: every node, and every script for the data type, runs in a process of its own.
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
    let released = include_str!("released_runs.txt");
    let laws = value_table::with_shrinking(data_type_table(play), StepList::simpler);
    let laws = value_table::checks(value_table::with_released_runs(laws, released));
    let table = with_released_runs(node_table(nodes), released);
    Exercise::from_node_table("ch06", "or_set", nodes, table, world::playground()).beginning_with(laws)
}

/// The check that both tables contribute to.
const LIMITS: &str = "every_promise_holds_at_the_limits";

/// The length of the longest run with extreme faults: `LAST_FAULT_MS`, two seconds to agree, and four idle seconds.
const MAX_RUN_MS: u64 = 72_000;

// The ends of the partitions that hide the last change of a run. They outlast timeouts of ten seconds and of a minute,
// and end just after a round time, when a periodic timer has just fired.
const LONG_PARTITION_MS: u64 = 12_001;
const MAX_PARTITION_MS: u64 = 62_501;

/// The evidence of [`LIMITS`], which is one check with runs in both tables.
const AT_THE_LIMITS: &[&str] = &[AGREED, RESTARTED];

/// The checks of the data type, in the notation of [`node_table`].
#[rustfmt::skip]
fn data_type_table(play: Play) -> Vec<ValueCheck> {
    vec![
        value_table::promise(ADDITION_WINS, play, laws::addition_wins, &[laws::CONCURRENT])
            .scripted("shortest", runs(8), scripts::shortest)
            .random("any_script", runs(70), scripts::any),

        value_table::promise(ADDED_AGAIN, play, laws::can_come_back, &[laws::AGAIN])
            .scripted("shortest", runs(8), scripts::shortest)
            .random("any_script", runs(70), scripts::any),

        value_table::promise(STAYS_REMOVED, play, laws::is_gone, &[laws::GONE])
            .scripted("shortest", runs(8), scripts::shortest)
            .random("any_script", runs(70), scripts::any),

        value_table::promise(JOIN_LAWS, play, laws::joins_and_compares, &[DIFFERENT])
            .scripted("shortest", runs(8), scripts::shortest)
            .random("any_script", runs(70), scripts::any),

        value_table::check(LIMITS, AT_THE_LIMITS)
            .testing(ADDITION_WINS)
                .scripted("longest_and_fullest", runs(18), scripts::longest_and_fullest)
            .testing(ADDED_AGAIN)
                .scripted("longest_and_fullest", runs(18), scripts::longest_and_fullest)
            .testing(STAYS_REMOVED)
                .scripted("longest_and_fullest", runs(18), scripts::longest_and_fullest)
            .testing(JOIN_LAWS)
                .scripted("longest_and_fullest", runs(18), scripts::longest_and_fullest),
    ]
}

/// The checks of the nodes.
///
/// [`harness::exercise::table`] explains the notation.
///
/// `stories` are short random runs, and `ordeals` use up a limit of the contract. `walks` pick one random event after
/// another, without a schedule.
#[rustfmt::skip]
fn node_table(nodes: Nodes<Listing>) -> Table<Listing> {
    let allowed = Allowed { until_ms: LAST_FAULT_MS, pause_ms: 0, ..Allowed::within(MAX_RUN_MS) };
    // Two checks share the results of each set of walks. They run in the same process, so no walk is made twice.
    let network_walks = RandomWalks::new(nodes, ledger::requests, walks::WITHOUT_CRASHES);
    let crash_walks = RandomWalks::new(nodes, ledger::requests, walks::WITH_CRASHES);
    vec![
        promise(ANSWERS, answers_alone, &[ALONE])
            .partial_invariant(|history, _| is_answered(history))
            .random("any_network", runs(3), |draw| mixed::without_crashes(draw, &CHANGES)),

        promise(AGREE, rules::all_agree, &[AGREED, LOST, DUPLICATED, CUT_OFF])
            .eventually(rules::DEADLINE, rules::all_agree_in_a_play)
            .scripted("last_changes", runs(4), |draw| last_changes(draw, four_changes, Faults::Network, None))
            .scripted("old_replies", runs(4), |draw| old_replies(draw, four_changes, Faults::Network))
            .random("stories", runs(16), |draw| any_rounds(draw, Faults::Network))
            .random("any_network", runs(7), |draw| mixed::without_crashes(draw, &CHANGES))
            .scripted("known_to_all", runs(1), network::known_to_all)
            .scripted("crossing", runs(2), late_changes::crossing)
            .scripted("lookalikes_with_commas", runs(1), |_| late_changes::lookalikes_with_commas(Faults::Network))
            .scripted("lookalikes", runs(2), late_changes::lookalikes)
            .scripted("one_against_four", runs(1), late_changes::one_against_four)
            .scripted("all_have_news", runs(4), late_changes::all_have_an_update)
            .random("long_partition", runs(2), |draw| long_partition(draw, any_change))
            .random("slow_trouble", runs(1), |draw| slow_trouble(draw, any_change))
            .scripted("unread_after_a_partition", runs(1), |draw| {
                last_changes(draw, four_changes, Faults::Network, Some(LONG_PARTITION_MS))
            })
            .search("partitions", values::<_, CorrectSets>(nodes, small::partitions))
            .search("walks", network_walks.about(&[AGREE]))
            .repeated_if(CLOSE_CALL, "luck", luck::RUNS, |_| race(|node| Change::add(node.to_string()))),

        promise(STALE_MESSAGE, rules::nothing_comes_back, &[GONE, DUPLICATED])
            .partial_invariant(rules::nothing_comes_back_in_a_play)
            .random("late_copies", runs(4), network::late_copies)
            .scripted("known_to_all", runs(1), network::known_to_all)
            .random("slow_trouble", runs(1), |draw| slow_trouble(draw, any_change))
            .search("late", values::<_, NoRemovedElement>(nodes, small::late))
            .search("walks", network_walks.about(&[STALE_MESSAGE])),

        promise(CRASH, rules::nothing_is_lost, &[SURVIVED, RESTARTED])
            .partial_invariant(rules::nothing_is_lost_in_a_play)
            .scripted("last_changes", runs(12), with_reads(|draw| {
                with_clocks_reset(last_changes(draw, four_changes, Faults::Crashes, None), draw)
            }))
            .scripted("old_replies", runs(3), with_reads(|draw| old_replies(draw, four_changes, Faults::Crashes)))
            .random("stories", runs(32), with_reads(|draw| any_rounds(draw, Faults::Crashes)))
            .scripted("torn_in_a_row", runs(6), with_reads(crashes::torn_in_a_row))
            .random("any_faults", runs(7), with_reads(crashes::any_faults))
            .scripted("late_crash", runs(3),
                with_reads(|draw| late_crash(draw, Change::add("ann"), Change::add("bob"))))
            .scripted("removed_by_others", runs(1), with_reads(crashes::removed_by_others))
            .scripted("two_add_the_same", runs(2), with_reads(late_changes::two_add_the_same))
            .scripted("five_add_the_same", runs(1), with_reads(late_changes::five_add_the_same))
            .scripted("lookalikes", runs(1), with_reads(|_| late_changes::lookalikes_with_commas(Faults::Crashes)))
            .scripted("one_of_two_is_removed", runs(2), with_reads(late_changes::one_of_two_is_removed))
            .scripted("five_additions", runs(5), with_reads(limits::five_additions))
            .search("crashes", values::<_, CorrectSets>(nodes, small::crashes))
            .search("removed_by_another", values::<_, CorrectSets>(nodes, small::removed_by_another))
            .search("long_life", values::<_, CorrectSets>(nodes, small::long_life))
            // A wrong set fails this check even if it needs no crash. No other check sees these walks' sets.
            .search("walks", crash_walks.about(&[CRASH, AGREE, STALE_MESSAGE]))
            .testing(ANSWERS)
                .random("any_faults", runs(3), crashes::any_faults)
                .search("crashes", exhaustive(nodes, small::crashes, AnswersAlone::default))
            .testing(STALE_MESSAGE)
                .random("stories", runs(4), |draw| any_rounds(draw, Faults::Crashes))
                .scripted("removed_twice", runs(1), crashes::removed_twice),

        promise(DISK, rules::leaves_nothing_behind, &[MANY, SYNCED])
            .scripted("same_guest", runs(1), disks::same_guest)
            .scripted("visits", runs(1), disks::visits)
            .scripted("crash_when_all_have_left", runs(3), disks::crash_when_all_have_left)
            .scripted("last_compaction", runs(3), disks::last_compaction)
            .random("any_faults", runs(1), crashes::any_faults)
            .scripted("never_read", runs(1), disks::never_read)
            .scripted("removed_by_others", runs(1), crashes::removed_by_others)
            .scripted("one_against_four", runs(1), late_changes::one_against_four)
            .scripted("crossing", runs(1), late_changes::many_crossing)
            .scripted("all_leave_at_once", runs(4), disks::all_leave_at_once)
            .scripted("some_leave", runs(2), disks::some_leave)
            .search("walks", crash_walks.about(&[DISK]))
            .extreme("few_and_many_visits", 1, |_, _| disks::few_and_many_visits()),

        promise(SILENCE, rules::is_silent, &[IDLE])
            .random("any_faults", runs(2), |draw| mixed::then_idle(draw, &CHANGES))
            .scripted("crossing", runs(1), |draw| then_idle(late_changes::crossing(draw), WATCH_MS))
            .random("stories", runs(8), |draw| then_idle(any_rounds(draw, Faults::Crashes), WATCH_MS)),

        check(LIMITS, AT_THE_LIMITS)
            .testing(AGREE)
                .random("ordeals", runs(32), |draw| limits::stresses(draw, Faults::Network))
                .scripted("outages", runs(3), limits::outages)
                .scripted("longest_outage", runs(1), network::longest_outage)
                .scripted("full_sets", runs(4), |draw| limits::full_sets(draw, Faults::Network))
                .scripted("all_are_replaced", runs(2), late_changes::all_are_replaced)
                .scripted("most_additions", runs(1), |_| late_changes::after_many_additions(Faults::Network))
                .scripted("full_of_gaps", runs(1), network::full_of_gaps)
                .scripted("one_leaves_a_full_set", runs(1), late_changes::one_leaves_a_full_set)
                .random("large_states", runs(5), limits::agreement)
                .steady_stream(scenarios::ordinary::REQUESTS, 2)
                .second_key(scenarios::ordinary::REQUESTS, 3)
                .alternating_keys(scenarios::ordinary::REQUESTS, 2)
            .testing(STALE_MESSAGE)
                .scripted("oldest_message", runs(2), network::oldest_message)
            .testing(CRASH)
                .random("any_faults_for_a_minute", runs(1), with_reads(crashes::any_faults_for_a_minute))
                .random("ordeals", runs(32), with_reads(|draw| limits::stresses(draw, Faults::Crashes)))
                .scripted("longest_partition", runs(1),
                    with_reads(|draw| last_changes(draw, four_changes, Faults::Crashes, Some(MAX_PARTITION_MS))))
                .scripted("outages", runs(7), with_reads(limits::outages_with_crashes))
                .scripted("busy_lives", runs(1), with_reads(crashes::busy_lives))
                .scripted("two_waves_of_restarts", runs(1),
                    with_reads(|draw| pairs::two_waves_of_restarts(draw, four_changes)))
                .scripted("replies_to_a_late_life", runs(1), with_reads(crashes::replies_to_a_late_life))
                .scripted("replies_many_lives_later", runs(1), with_reads(crashes::replies_many_lives_later))
                .scripted("long_life", runs(3), with_reads(crashes::long_life))
                .scripted("after_a_long_life", runs(1), with_reads(late_changes::after_a_long_life))
                .scripted("most_additions", runs(1),
                    with_reads(|_| late_changes::after_many_additions(Faults::Crashes)))
                .scripted("most_crashes", runs(1),
                    with_reads(|draw| one_crash_after_another(draw, Change::add("ann"), Change::add("bob"))))
                .scripted("full_sets", runs(4), with_reads(|draw| limits::full_sets(draw, Faults::Crashes)))
                .random("large_states", runs(5), with_reads(limits::crashes))
                .extremes(&allowed, Counts::USUAL)
                .triggered(&allowed, 100, Schedules::Own)
                .outages_until_timers(&allowed, 12, Schedules::Own)
                .clock_resets(&allowed, 8, Schedules::Own)
                .restarts(&allowed, 4, Schedules::Own)
            .testing(DISK)
                .random("ordeals", runs(8), |draw| limits::stresses(draw, Faults::Network))
                .random("ordeals_with_crashes", runs(8), |draw| limits::stresses(draw, Faults::Crashes))
                .scripted("most_restarts", runs(1), |_| pairs::many_lives(ADD_THEN_REMOVE))
                .random("large_states", runs(4), limits::disks)
                .clock_resets(&allowed, 8, Schedules::Own)
                .restarts(&allowed, 4, Schedules::Own)
            .testing(SILENCE)
                .random("ordeals", runs(4), |draw| then_idle(limits::stresses(draw, Faults::Network), WATCH_MS))
                .random("more_ordeals", runs(12), |draw| then_idle(limits::any_stresses(draw), WATCH_MS))
                .scripted("most_restarts", runs(1), |_| pairs::idle_after_many_lives(ADD_THEN_REMOVE))
                .random("large_states", runs(4), limits::silence)
                .triggered(&allowed, 20, Schedules::Own),
    ]
}
