//! **Dead or slow?** Nodes that watch each other, and say which nodes they suspect to be dead.
//!
//! A node *stutters* if it is paused for seconds again and again. The others must adapt to that by raising their
//! timeout for it.
//!
//! - [`contract`]: what you implement ([`FailureDetector`]), and the bounds.
//! - `table`, below: what is checked.
//! - `rules`: what must hold in a run.
//! - `scenarios`: the runs.
//! - `world`: how the nodes are run, and the playground.

pub mod contract;
mod rules;
mod scenarios;
mod world;

use harness::exercise::Exercise;
use harness::exercise::node_table::{Table, check, promise, runs, with_released_runs};
use harness::processes::Nodes;
use harness::processes::evidence::{CLOCK, CUT_OFF, DELIVERED, HELD_UP, RESTARTED};
use harness::processes::extremes::Counts;
use harness::processes::triggered::Schedules;

use rules::played;
use rules::{ALL_NOTICED, NOTICED, RETURNED, SUSPECTED_ALIVE, SUSPECTED_IN_PAUSE, every_promise, never_itself};
use scenarios::parts::{self, ANY_LENGTH, BRIEF, HALF_A_MINUTE, TRANSIENT_FAULTS, often_away};
use scenarios::recipe::Episode::{Partition, Pause, Restart};
use scenarios::{combined, crashes, pauses, restarts, slow};
use world::Detection;

pub use contract::{
    DETECT_MS, FailureDetector, LEARN_MS, MESSAGES_A_WINDOW, NEAR_MISS_MS, SETTLE_MS, SLIP_MS, SLOW_MS, START_MS,
    STILL_MS, TRUST_MS, WINDOW_MS,
};

harness::node_exercise! {
    workload: Detection,
    node: N,
    view: N::suspects,
    exercise: assemble,
    for<N> where N: FailureDetector
}

/// The type of a schedule's settings, for a test with [`sim()`].
pub mod schedule {
    pub use super::world::Extra;
}

fn assemble(nodes: Nodes<Detection>) -> Exercise {
    // The file fixes the indices of the runs, because replay tokens depend on them.
    let table = with_released_runs(table(), include_str!("released_runs.txt"));
    Exercise::from_node_table("ch04", "failure_detector", nodes, table, world::playground())
}

// The promises that are named in more than one place.
const CRASH_IS_NOTICED: &str = "a_crash_is_noticed_by_all";
const SLOW_IS_NOT_DEAD: &str = "slow_is_not_dead";
const STUTTER: &str = "who_stutters_gets_more_time";
const AFTER_A_PAUSE: &str = "who_goes_on_after_a_pause_is_trusted_again";
const OWN_PAUSE: &str = "its_own_pause_makes_nobody_suspicious";
const AFTER_A_CRASH: &str = "who_comes_back_after_a_crash_is_trusted_again";
const AFTER_A_PARTITION: &str = "who_was_cut_off_is_trusted_again";
const ALL_IS_KNOWN: &str = "when_all_trouble_is_over_all_is_known";
const NOT_ITSELF: &str = "nobody_suspects_itself";
const FEW_MESSAGES: &str = "few_messages_are_enough";
const PATIENCE: &str = "patience_has_a_limit";

/// Every check, with its rule, the evidence that it needs, and its scenarios. Nearly all promises have the same rule,
/// which applies each promise wherever its conditions are met. So they differ in their runs and in their evidence.
///
/// [`harness::exercise::table`] explains the notation.
#[rustfmt::skip]
fn table() -> Table<Detection> {
    vec![
        promise(CRASH_IS_NOTICED, every_promise, &[NOTICED])
            .holds_with_fewer_nodes()
            .eventually(played::AFTER_CRASHES, played::crashes_are_noticed)
            .random("one", runs(1), crashes::one)
            .random("two_together", runs(1), crashes::two_together)
            .random("at_boot", runs(1), crashes::at_boot)
            .random("after_a_while", runs(3), crashes::after_a_while)
            .random("one_after_another", runs(3), crashes::one_after_another)
            .extreme("before_the_last_boot", 2, |draw, _| crashes::before_the_last_boot(draw, &[3, 7]))
            .timed("after_a_heartbeat", 12, |draw, waits_in| crashes::after_a_heartbeat(draw, waits_in, &[7, 5])),

        promise(SLOW_IS_NOT_DEAD, every_promise, &[DELIVERED, CLOCK])
            .holds_with_fewer_nodes()
            .random("jitter", runs(1), slow::jitter)
            .random("slow_links", runs(1), slow::links),

        promise(STUTTER, every_promise, &[HELD_UP])
            .random("one_stutter", runs(2), slow::one_stutter)
            .random("then_crashes", runs(1), |draw| parts::main_stutters_after(draw, &[]))
            .random("after_all_paused", runs(1), slow::stutter_after_all_paused),

        promise(AFTER_A_PAUSE, every_promise, &[SUSPECTED_IN_PAUSE])
            .random("one_pause", runs(2), pauses::one)
            .random("long_pauses", runs(1), pauses::long),

        promise(OWN_PAUSE, every_promise, &[HELD_UP])
            .random("one_pause", runs(2), pauses::one)
            .random("long_pauses", runs(1), pauses::long)
            .random("at_boot", runs(1), |draw| pauses::at_boot(draw, parts::PAST_FIRST_TIMEOUT))
            .random("brief_at_boot", runs(1), |draw| pauses::at_boot(draw, BRIEF))
            .random("in_a_row", runs(1), pauses::in_a_row)
            .random("longest_at_boot", runs(1), |draw| pauses::at_boot(draw, HALF_A_MINUTE))
            .random("any_at_boot", runs(1), |draw| pauses::at_boot(draw, ANY_LENGTH))
            .random("ever_longer", runs(4), pauses::ever_longer)
            .scripted("then_another_crashes", runs(1), pauses::then_another_crashes),

        promise(AFTER_A_CRASH, every_promise, &[RETURNED, RESTARTED])
            .eventually(played::AFTER_A_RESTART, played::the_restarted_is_trusted)
            .random("one_restart", runs(2), restarts::one)
            .random("torn", runs(2), restarts::torn)
            .random("unnoticed", runs(1), restarts::unnoticed)
            .scripted("asleep", runs(1), restarts::asleep),

        promise(ALL_IS_KNOWN, every_promise, &[SUSPECTED_ALIVE, NOTICED, CUT_OFF])
            .eventually(played::AFTER_ANY_FAULTS, played::all_is_known)
            .scripted("often_down", runs(1), combined::often_down)
            .random("survivors_restart", runs(1), combined::survivors_restart)
            .random("last_one_restarts", runs(1), combined::last_one_restarts)
            .scripted("stutterer_dies", runs(1), combined::stutterer_dies)
            .random("in_quick_succession", runs(1), combined::in_quick_succession)
            .scripted("all_others_paused", runs(1), combined::all_others_paused)
            .random("all_at_once", runs(1), combined::all_at_once)
            .random("after_a_death", runs(1), combined::after_a_death)
            .random("survivors_in_trouble", runs(1), combined::survivors_in_trouble)
            .random("back_for_a_moment", runs(1), combined::back_for_a_moment)
            .random("back_for_a_second", runs(2), combined::back_for_a_second)
            .scripted("pause_in_the_wait", runs(1), |draw| combined::during_the_wait(draw, &[Pause], &[Pause]))
            .random("old_boots_arrive_late", runs(1), combined::old_boots_arrive_late)
            .random("storm", runs(2), combined::storm)
            .scripted("restart_in_a_partition", runs(1), combined::restart_in_a_partition)
            .scripted("restart_among_sleepers", runs(1), combined::restart_among_sleepers)
            .random("fault_in_the_wait", runs(1), |draw| {
                combined::during_the_wait(draw, TRANSIENT_FAULTS, &[Restart, Partition])
            }),

        promise(NOT_ITSELF, never_itself, &[SUSPECTED_ALIVE])
            .invariant()
            .random("partition", runs(1), pauses::partition)
            .random("barely_running", runs(2), pauses::barely_running),

        promise(FEW_MESSAGES, every_promise, &[ALL_NOTICED])
            .holds_with_fewer_nodes()
            .random("one_of_30", runs(1), crashes::one_of_30)
            .random("one_of_many", runs(1), crashes::one_of_many)
            .random("each_size", runs(10), crashes::one_of_each_size),

        promise(AFTER_A_PARTITION, every_promise, &[SUSPECTED_ALIVE, CUT_OFF])
            .eventually(played::AFTER_HEALING, played::all_are_trusted)
            .random("one_partition", runs(3), pauses::partition)
            .random("partitions", runs(3), pauses::partitions),

        promise(PATIENCE, every_promise, &[NOTICED])
            .random("mistakes_then_a_crash", runs(3), pauses::then_a_crash),

        check("the_earlier_promises_hold_among_many_nodes", &[NOTICED])
            .testing(CRASH_IS_NOTICED)
                .random("two_of_30", runs(1), crashes::two_of_30)
                .random("far_apart_among_many", runs(1), crashes::far_apart_among_many)
                .random("together_among_many", runs(1), crashes::together_among_many)
                .random("at_boot_among_many", runs(1), crashes::at_boot_among_many)
                .random("special_pair", runs(5), crashes::special_pair)
                .random("staggered_boots", runs(10), crashes::staggered_boots)
                .extreme("among_late_boots", 2, |draw, _| crashes::before_the_last_boot(draw, &[8, 30]))
                .timed("after_gossip", 3, |draw, waits_in| crashes::after_a_heartbeat(draw, waits_in, &[8, 12, 30]))
            .testing(SLOW_IS_NOT_DEAD)
                .scripted("quiet_30", runs(1), slow::quiet_30)
                .random("quiet_many", runs(1), slow::quiet_many)
                .extreme("scattered_boots", 2, |draw, _| crashes::scattered_boots(draw)),

        check("every_promise_holds_in_hard_runs", &[NOTICED])
            .testing(CRASH_IS_NOTICED)
                .scripted("after_minutes", runs(1), crashes::after_minutes)
                .random("after_a_long_life", runs(1), crashes::after_a_long_life)
                .random("any_time_apart", runs(1), crashes::any_time_apart)
            .testing(SLOW_IS_NOT_DEAD)
                .scripted("jitter_for_minutes", runs(1), slow::jitter_for_minutes)
            .testing(STUTTER)
                .random("after_restarts", runs(1), slow::stutter_after_restarts)
                .random("all_stutter", runs(1), slow::all_stutter)
                .random("after_pauses", runs(1), slow::stutter_after_pauses)
                .scripted("for_minutes", runs(1), slow::stutter_for_minutes)
            .testing(AFTER_A_PAUSE)
                .scripted("often_paused", runs(1), |draw| often_away(draw, &[Pause]))
                .random("among_faults", runs(1), pauses::among_faults)
            .testing(OWN_PAUSE)
                .random("after_a_restart", runs(1), pauses::after_a_restart)
            .testing(AFTER_A_CRASH)
                .random("crash_loop", runs(1), restarts::crash_loop)
                .random("down_for_minutes", runs(1), restarts::down_for_minutes)
                .scripted("often_down", runs(1), |draw| often_away(draw, &[Restart]))
                .scripted("after_11_minutes", runs(1), restarts::after_11_minutes)
            .testing(ALL_IS_KNOWN)
                .scripted("longest_partition", runs(1), combined::longest_partition)
                .scripted("watcher_in_a_crash_loop", runs(1), combined::watcher_in_a_crash_loop)
                .scripted("many_partitions", runs(1), combined::many_partitions)
                .scripted("watcher_often_paused", runs(1), combined::watcher_often_paused)
                .random("many_episodes", runs(1), combined::many_episodes)
                .scripted("back_only_to_die", runs(1), combined::back_only_to_die)
                .scripted("alone_for_minutes", runs(1), combined::alone_for_minutes)
                .scripted("after_an_old_death", runs(1), combined::after_an_old_death)
                .scripted("many_short_pauses", runs(1), combined::many_short_pauses)
                .scripted("hidden_crash_loop", runs(1), combined::hidden_crash_loop)
                .extremes(&scenarios::allowed(), Counts::USUAL)
                .triggered(&scenarios::allowed(), 12, Schedules::Own)
                .clock_resets(&scenarios::allowed(), 4, Schedules::Own)
                .restarts(&scenarios::allowed(), 2, Schedules::Own)
                .last_survivor(scenarios::ordinary::CRASHES, 2)
            .testing(FEW_MESSAGES)
                .scripted("long_dead", runs(1), crashes::long_dead),
    ]
}
