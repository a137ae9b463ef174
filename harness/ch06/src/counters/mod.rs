//! **Counting apart.** Counters that several nodes change without asking each other, and that still end up correct.
//!
//! - [`contract`]: what you implement: two data types ([`GrowOnly`], [`UpAndDown`]) and the nodes that keep one of them
//!   ([`Counters`]).
//! - `data_type_table` and `node_table`, below: what is checked.
//! - `rules`: what must hold after a script, and in a run.
//! - `scenarios`: the scripts, the runs, and the small clusters that are searched.
//! - `world`: how the data types and the nodes are run, and the playground.

pub mod contract;
mod rules;
mod scenarios;
mod world;

use harness::exercise::Exercise;
use harness::exercise::node_table::{Table, check, promise, runs, with_released_runs};
use harness::exercise::value_table::{self, ValueCheck};
use harness::processes::evidence::{CUT_OFF, DUPLICATED, LOST, RESTARTED};
use harness::processes::extremes::{Allowed, Counts};
use harness::processes::triggered::Schedules;
use harness::processes::{self, Nodes};
use harness::serve::Service;
use harness::simulation::Sim;
use search::exhaustive;
use sim::Local;

use crate::joins::{DIFFERENT, JOIN_LAWS};
use crate::luck::{self, CLOSE_CALL};
use crate::remote;
use crate::replicas::Seen;
use crate::replicas::pairs::{last_changes, old_replies};
use crate::replicas::promises::{
    ALONE, ANSWERS, AnswersAlone, CRASH, IDLE, SILENCE, answers_alone, check_values, is_answered,
};
use crate::replicas::schedules::{Faults, late_crash, long_partition, slow_trouble};
use crate::replicas::small::values;

use rules::laws::{CHANGED, UP_AND_DOWN, counts_what_it_knows, laws_of_both_types};
use rules::{AGREED, Agreed, Kept, Possible, READ, SURVIVED, all_agree, is_possible, nothing_is_lost, stays_idle};
use scenarios::amounts::{BEYOND_32_BITS, any_change, four_changes};
use scenarios::crashes::{self, ConcurrentChanges, concurrent_changes};
use scenarios::limits::{self, Hidden};
use scenarios::scripts::{Direction, both_ways, nearly_equal, upwards};
use scenarios::{idle, network, scripts, small};
use world::{By, Counting, Play, StepList};

pub use contract::{
    Answer, Counters, GrowOnly, LAST_FAULT_MS, MAX_CHANGES, MAX_CRASHES, MAX_RUN_MS, Request, UpAndDown,
};

/// The exercise, with `G` and `P` as the data types and `N` as the nodes.
pub fn exercise<G: GrowOnly, P: UpAndDown, N: Counters>() -> Exercise {
    with([world::play_growing::<G>, world::play_both::<P>], |configs| Box::new(nodes::<N>(configs)))
}

/// This many nodes in a simulated world, for a [test with faults](harness::simulation).
pub fn sim<G: GrowOnly, P: UpAndDown, N: Counters>(nodes: usize) -> Sim<Counting, N> {
    Sim::new(exercise::<G, P, N>(), nodes)
}

/// The types of the requests in a schedule, for a test with [`sim()`].
pub mod schedule {
    pub use super::world::By;
    pub use crate::replicas::Ask;
}

/// The exercise for sandboxed grading: every node, and every script for a data type, runs in a process of its own.
pub fn remote() -> Exercise {
    with([remote::play::<0, _, _>, remote::play::<1, _, _>], remote::nodes)
}

/// The service that each process of the remote exercise runs.
pub fn serve<G: GrowOnly, P: UpAndDown, N: Counters>() -> Box<dyn Service> {
    let plays: Vec<Play> = vec![world::play_growing::<G>, world::play_both::<P>];
    Box::new(remote::Served::new(plays, processes::serve(nodes::<N>)))
}

fn nodes<N: Counters>(configs: Vec<()>) -> Local<Counting, N> {
    Local::new(configs, |_| ())
}

/// Assembles the exercise. `plays` run a script on the growing counter and on the one that goes up and down.
fn with(plays: [Play; 2], nodes: Nodes<Counting>) -> Exercise {
    let released = include_str!("released_runs.txt");
    let laws = value_table::with_shrinking(data_type_table(plays), StepList::simpler);
    let laws = value_table::checks(value_table::with_released_runs(laws, released));
    let table = with_released_runs(node_table(nodes), released);
    Exercise::from_node_table("ch06", "counters", nodes, table, world::playground()).beginning_with(laws)
}

// The promises and checks that are named in more than one place.
const GROWING: &str = "a_growing_counter_counts_what_it_knows";
const LIMITS: &str = "every_promise_holds_at_the_limits";

/// The evidence of [`LIMITS`], which is one check with runs in both tables.
const AT_THE_LIMITS: &[&str] = &[AGREED, RESTARTED, CHANGED];

/// The checks of the data types, in the notation of [`node_table`]. Each promise also names the types that it tests.
#[rustfmt::skip]
fn data_type_table([growing, both]: [Play; 2]) -> Vec<ValueCheck> {
    vec![
        value_table::promise(GROWING, growing, counts_what_it_knows, &[CHANGED])
            .random("upwards", runs(59), upwards),

        value_table::promise(UP_AND_DOWN, both, counts_what_it_knows, &[CHANGED])
            .random("both_ways", runs(58), both_ways),

        value_table::promise(JOIN_LAWS, [growing, both], laws_of_both_types, &[DIFFERENT])
            .scripted("alike_downwards", runs(4), |_| scripts::alike(-9..=-1))
            .scripted("alike_upwards", runs(4), |_| scripts::alike(1..=9))
            .scripted("taken_back", runs(7), scripts::taken_back)
            .random("a_little_more", runs(7), |index| {
                nearly_equal(upwards(index), &[&[1], &[BEYOND_32_BITS]], index)
            })
            .random("up_and_down_again", runs(6), |index| nearly_equal(both_ways(index), &[&[1, -1]], index))
            .random("a_little_more_or_less", runs(5), |index| {
                nearly_equal(both_ways(index), &[&[1], &[-1], &[-BEYOND_32_BITS]], index)
            })
            .random("upwards", runs(15), upwards)
            .random("both_ways", runs(11), both_ways),

        value_table::check(LIMITS, AT_THE_LIMITS)
            .testing(GROWING)
                .scripted("most_changes", runs(1), |_| scripts::most_changes(Direction::Up))
            .testing(UP_AND_DOWN)
                .scripted("most_changes_down", runs(1), |_| scripts::most_changes(Direction::Down))
                .scripted("most_changes_up", runs(1), |_| scripts::most_changes(Direction::Up))
            .testing(JOIN_LAWS)
                .scripted("most_changes", runs(1), |_| scripts::most_changes(Direction::Down)),
    ]
}

/// The checks of the nodes.
///
/// [`harness::exercise::table`] explains the notation.
#[rustfmt::skip]
fn node_table(nodes: Nodes<Counting>) -> Table<Counting> {
    let allowed = Allowed { until_ms: LAST_FAULT_MS, pause_ms: 0, ..Allowed::within(MAX_RUN_MS) };
    vec![
        promise(ANSWERS, answers_alone, &[ALONE])
            .partial_invariant(|history, _| is_answered(history))
            .random("cut_off", runs(1), network::cut_off)
            .random("any_network", runs(3), network::any_faults)
            .search("partitions", exhaustive(nodes, small::partitions, AnswersAlone::default))
            .testing(rules::POSSIBLE)
                .random("cut_off", runs(3), network::cut_off),

        promise(rules::POSSIBLE, is_possible, &[READ, DUPLICATED])
            .partial_invariant(|history, _| check_values::<_, Possible>(&Seen::of(history)))
            .random("slow_trouble", runs(1), |draw| slow_trouble(draw, any_change))
            .random("any_network", runs(2), network::any_faults)
            .search("late", values::<_, Possible>(nodes, small::late)),

        promise(rules::AGREE, all_agree, &[AGREED, LOST, DUPLICATED, CUT_OFF])
            .eventually(rules::DEADLINE, rules::all_agree_in_a_play)
            .scripted("overtaken", runs(4), |draw| network::overtaken(draw, Faults::Network))
            .random("long_partition", runs(1), |draw| long_partition(draw, any_change))
            .scripted("old_replies", runs(1), |draw| old_replies(draw, four_changes, Faults::Network))
            .random("slow_trouble", runs(1), |draw| slow_trouble(draw, any_change))
            .scripted("last_changes", runs(8), |draw| last_changes(draw, four_changes, Faults::Network, None))
            .random("any_network", runs(3), network::any_faults)
            .scripted("unread_after_a_partition", runs(1), |draw| {
                // Any long partition would do. It ends just after a full second, when a periodic timer has just fired.
                let partition_until_ms = Some(12_001);
                last_changes(draw, four_changes, Faults::Network, partition_until_ms)
            })
            .search("partitions", values::<_, Agreed>(nodes, small::partitions))
            .repeated_if(CLOSE_CALL, "luck", luck::RUNS, |_| network::race())
            .timed("loss_until_a_timer", 2, network::loss_until_a_timer),

        promise(CRASH, nothing_is_lost, &[SURVIVED, RESTARTED])
            .scripted("five_streams", runs(1), crashes::five_streams)
            .scripted("three_cross", runs(2), |draw| {
                concurrent_changes(draw, ConcurrentChanges { nodes: 3, restart_at_ms: 900 })
            })
            .scripted("overtaken", runs(4), |draw| network::overtaken(draw, Faults::Crashes))
            .scripted("last_changes", runs(13), |draw| last_changes(draw, four_changes, Faults::Crashes, None))
            .scripted("unheard_at_a_restart", runs(4), crashes::unheard_at_a_restart)
            .scripted("old_replies", runs(2), |draw| old_replies(draw, four_changes, Faults::Crashes))
            .scripted("torn_twice", runs(1), crashes::torn_twice)
            .scripted("two_cross", runs(4), |draw| {
                concurrent_changes(draw, ConcurrentChanges { nodes: 2, restart_at_ms: 900 })
            })
            .scripted("late_replies", runs(7), crashes::late_replies)
            .scripted("late_crash", runs(3), |draw| late_crash(draw, By(5), By(-2)))
            .random("any_faults", runs(3), crashes::any_faults)
            .scripted("clock_set_back", runs(1), crashes::clock_set_back)
            .search("crashes", values::<_, Kept>(nodes, small::crashes))
            .search("taken_back", values::<_, Kept>(nodes, small::taken_back))
            .search("long_life", values::<_, Kept>(nodes, small::long_life))
            .extreme("zeros_before_a_restart", 4, |draw, _| crashes::zeros_before_a_restart(draw))
            .testing(ANSWERS)
                .random("any_faults", runs(3), crashes::any_faults)
                .search("crashes", exhaustive(nodes, small::crashes, AnswersAlone::default)),

        promise(SILENCE, stays_idle, &[IDLE])
            .scripted("five_cross", runs(1), idle::after_concurrent_changes)
            .scripted("at_zero", runs(1), idle::at_zero)
            .scripted("late_replies", runs(1), idle::after_late_replies)
            .random("any_faults", runs(1), idle::after_any_faults),

        check(LIMITS, AT_THE_LIMITS)
            .testing(rules::AGREE)
                .scripted("backlog_in_disorder", runs(1), limits::backlog_in_disorder)
                .scripted("round_number_of_changes", runs(1), |draw| limits::round_number(draw, Hidden::Changes))
                .scripted("overtaken_after_a_minute", runs(1), network::overtaken_after_a_minute)
                .scripted("backlog_overtaken", runs(1), limits::backlog_overtaken)
                .scripted("backlogs_among_reads", runs(1), limits::backlogs_among_reads)
                .scripted("longest_partition", runs(1), |draw| {
                    last_changes(draw, four_changes, Faults::Network, Some(LAST_FAULT_MS))
                })
                .scripted("backlog_with_a_pause", runs(1), limits::backlog_with_a_pause)
                .scripted("too_small_for_a_float", runs(1), limits::too_small_for_a_float)
                .scripted("too_large_for_32_bits", runs(1), limits::too_large_for_32_bits)
                .random("any_size", runs(1), network::any_size)
                .steady_stream(scenarios::ordinary::REQUESTS, 2)
            .testing(CRASH)
                .scripted("round_number_of_restarts", runs(1), |draw| limits::round_number(draw, Hidden::Restarts))
                .scripted("restart_after_a_minute", runs(1), |draw| {
                    // The partition after the restart lasts up to 1,300 ms, and must end by `LAST_FAULT_MS`.
                    concurrent_changes(draw, ConcurrentChanges { nodes: 2, restart_at_ms: 64_600 })
                })
                .scripted("longest_stream", runs(1), limits::longest_stream)
                .random("any_faults_for_a_minute", runs(1), crashes::any_faults_for_a_minute)
                .scripted("backlog_with_a_torn_record", runs(1), limits::backlog_with_a_torn_record)
                .scripted("most_restarts", runs(1), limits::restarts_with_a_pause)
                .scripted("longest_partition", runs(1), |draw| {
                    // Longer than a timeout of a minute, and within `LAST_FAULT_MS`.
                    let partition_until_ms = Some(62_501);
                    last_changes(draw, four_changes, Faults::Crashes, partition_until_ms)
                })
                .scripted("blackout", runs(1), limits::blackout)
                .scripted("torn_often", runs(1), limits::torn_often)
                .random("any_size", runs(1), crashes::any_size)
                .extremes(&allowed, Counts { any_lengths: 4, ..Counts::USUAL })
                .triggered(&allowed, 12, Schedules::Own)
                .outages_until_timers(&allowed, 12, Schedules::Own)
                .clock_resets(&allowed, 8, Schedules::Own)
                .restarts(&allowed, 3, Schedules::Own)
            .testing(SILENCE)
                .scripted("long_outage", runs(1), idle::after_a_long_outage)
                .scripted("slow_restarts", runs(1), idle::after_slow_restarts)
                .scripted("most_restarts", runs(1), idle::after_most_restarts)
                .scripted("burst", runs(1), idle::after_a_burst)
                .triggered(&allowed, 4, Schedules::Own),
    ]
}
