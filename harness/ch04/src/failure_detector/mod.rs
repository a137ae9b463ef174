//! **Dead or slow?** Nodes that watch each other, and say which nodes they suspect to be dead.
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
use harness::exercise::table::{Runs, Spec, gathered, promise, runs, when};
use harness::processes::evidence::{CLOCK, CUT_OFF, DELIVERED, HELD_UP, RESTARTED};
use harness::processes::extremes::Counts;
use harness::processes::triggered::Schedules;
use harness::processes::{self, Clients, Nodes};
use harness::serve::Service;
use sim::Local;

use rules::{ALL_NOTICED, NOTICED, RETURNED, SUSPECTED_ALIVE, SUSPECTED_IN_PAUSE, every_promise, never_itself};
use scenarios::parts::{self, BRIEF, HALF_A_MINUTE, PASSING, VARIOUS, often_away};
use scenarios::recipe::Episode::{Partition, Pause, Restart};
use scenarios::{crashes, pauses, restarts, slow, trouble};
use world::{Detection, FEW, MANY};

pub use contract::{
    DETECT_MS, FailureDetector, LEARN_MS, MESSAGES_A_WINDOW, SETTLE_MS, SLIP_MS, SLOW_MS, START_MS, STILL_MS, TRUST_MS,
    WINDOW_MS,
};

/// The exercise, with `N` as the nodes.
pub fn exercise<N: FailureDetector>() -> Exercise {
    with(|configs| Box::new(nodes::<N>(configs)))
}

/// The exercise, with every node in its own process.
pub fn remote() -> Exercise {
    with(processes::remote)
}

/// What each remote process serves, with `N` as every node.
pub fn serve<N: FailureDetector>() -> Box<dyn Service> {
    processes::serve(nodes::<N>)
}

fn nodes<N: FailureDetector>(configs: Vec<()>) -> Local<Detection, N> {
    Local::new(configs, N::suspects)
}

fn with(nodes: Nodes<Detection>) -> Exercise {
    Exercise::from_node_table("ch04", "failure_detector", nodes, table(), world::playground())
}

// The promises that rules name, whichever check finds the breach.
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

// The checks under which scenarios of other promises count.
const LARGE: &str = "the_earlier_promises_hold_among_many_nodes";
const HARD: &str = "every_promise_holds_in_hard_runs";

/// These of a promise's `count` numbered runs. Higher indices repeat them in turn.
fn nth<const N: usize>(indices: [u64; N], count: u64) -> Runs {
    when(move |index| indices.contains(&(index % count)))
}

/// Every promise, with its rule, its evidence, and its scenarios. Nearly all have the same rule, which applies each
/// promise wherever its conditions are met. So they differ in their runs and in the evidence that they need.
///
/// A new scenario says how many `runs` it has. Tokens contain the indices of the `numbered` ones, so those never
/// change. A scenario with the faults of a later stage counts `under` that stage's check.
#[rustfmt::skip]
fn table() -> Vec<Spec<Clients<Detection>>> {
    let promise = promise::<Clients<Detection>>;
    vec![
        promise(CRASH_IS_NOTICED, every_promise, &[NOTICED])
            .numbered(15)
            .random("one", nth([0], 15), crashes::one)
            .random("two_together", nth([1], 15), crashes::two_together)
            .random("at_boot", nth([2], 15), crashes::at_boot)
            .random("two_of_30", nth([3], 15), crashes::two_of_30).under(LARGE)
            .scripted("after_minutes", nth([4], 15), crashes::after_minutes).under(HARD)
            .random("after_a_long_life", nth([5], 15), crashes::after_a_long_life).under(HARD)
            .random("far_apart_among_many", nth([6], 15), crashes::far_apart_among_many).under(LARGE)
            .random("any_time_apart", nth([7], 15), crashes::any_time_apart).under(HARD)
            .random("together_among_many", nth([8], 15), crashes::together_among_many).under(LARGE)
            .random("at_boot_among_many", nth([9], 15), crashes::at_boot_among_many).under(LARGE)
            .random("special_pair", 10.., |draw| crashes::special_pair(draw, draw.index as usize % 15 - 10))
                .under(LARGE)
            .random("after_a_while", runs(3), crashes::after_a_while)
            .random("one_after_another", runs(3), crashes::one_after_another),

        promise(SLOW_IS_NOT_DEAD, every_promise, &[DELIVERED, CLOCK])
            .numbered(5)
            .random("jitter", nth([0], 5), slow::jitter)
            .scripted("quiet_30", nth([1], 5), slow::quiet_30).under(LARGE)
            .scripted("jitter_for_minutes", nth([2], 5), slow::jitter_for_minutes).under(HARD)
            .random("slow_links", nth([3], 5), slow::links)
            .random("quiet_many", nth([4], 5), slow::quiet_many).under(LARGE),

        promise(STUTTER, every_promise, &[HELD_UP])
            .random("one_stutter", runs(2), slow::one_stutter)
            .random("then_crashes", runs(1), |draw| parts::after(draw, &[]))
            .numbered(5)
            .random("after_all_paused", nth([0], 5), slow::stutter_after_all_paused)
            .random("after_restarts", nth([1], 5), slow::stutter_after_restarts).under(HARD)
            .random("all_stutter", nth([2], 5), slow::all_stutter).under(HARD)
            .random("after_pauses", nth([3], 5), slow::stutter_after_pauses).under(HARD)
            .scripted("for_minutes", nth([4], 5), slow::stutter_for_minutes).under(HARD),

        promise(AFTER_A_PAUSE, every_promise, &[SUSPECTED_IN_PAUSE])
            .random("one_pause", runs(2), pauses::one)
            .numbered(3)
            .random("long_pauses", nth([0], 3), pauses::long)
            .scripted("often_paused", nth([1], 3), |draw| often_away(draw, &[Pause])).under(HARD)
            .random("among_faults", nth([2], 3), pauses::among_faults).under(HARD),

        promise(OWN_PAUSE, every_promise, &[HELD_UP])
            .random("one_pause", runs(2), pauses::one)
            .numbered(7)
            .random("long_pauses", nth([0], 7), pauses::long)
            .random("at_boot", nth([1], 7), |draw| pauses::at_boot(draw, parts::NOTICED))
            .random("brief_at_boot", nth([2], 7), |draw| pauses::at_boot(draw, BRIEF))
            .random("in_a_row", nth([3], 7), pauses::in_a_row)
            .random("longest_at_boot", nth([4], 7), |draw| pauses::at_boot(draw, HALF_A_MINUTE))
            .random("any_at_boot", nth([5], 7), |draw| pauses::at_boot(draw, VARIOUS))
            .random("after_a_restart", nth([6], 7), pauses::after_a_restart).under(HARD)
            .random("ever_longer", runs(4), pauses::ever_longer),

        promise(AFTER_A_CRASH, every_promise, &[RETURNED, RESTARTED])
            .random("one_restart", runs(2), restarts::one)
            .numbered(8)
            .random("torn", nth([0, 1], 8), restarts::torn)
            .random("unnoticed", nth([2], 8), restarts::unnoticed)
            .random("crash_loop", nth([3], 8), restarts::crash_loop).under(HARD)
            .random("down_for_minutes", nth([4], 8), restarts::down_for_minutes).under(HARD)
            .scripted("often_down", nth([5], 8), |draw| often_away(draw, &[Restart])).under(HARD)
            .scripted("after_11_minutes", nth([6], 8), restarts::after_11_minutes).under(HARD)
            .scripted("asleep", nth([7], 8), restarts::asleep),

        promise(ALL_IS_KNOWN, every_promise, &[SUSPECTED_ALIVE, NOTICED, CUT_OFF])
            .numbered(29)
            .scripted("longest_partition", nth([0], 29), trouble::longest_partition).under(HARD)
            .scripted("watcher_in_a_crash_loop", nth([1], 29), trouble::watcher_in_a_crash_loop).under(HARD)
            .scripted("many_partitions", nth([2], 29), trouble::many_partitions).under(HARD)
            .scripted("watcher_often_paused", nth([3], 29), trouble::watcher_often_paused).under(HARD)
            .random("many_episodes", nth([4], 29), trouble::many_episodes).under(HARD)
            .scripted("often_down", nth([5], 29), trouble::often_down)
            .scripted("back_only_to_die", nth([6], 29), trouble::back_only_to_die).under(HARD)
            .scripted("alone_for_minutes", nth([7], 29), trouble::alone_for_minutes).under(HARD)
            .random("survivors_restart", nth([8], 29), trouble::survivors_restart)
            .random("last_one_restarts", nth([9], 29), trouble::last_one_restarts)
            .scripted("stutterer_dies", nth([10], 29), trouble::stutterer_dies)
            .random("in_quick_succession", nth([11], 29), trouble::in_quick_succession)
            .scripted("all_others_paused", nth([12], 29), trouble::all_others_paused)
            .random("all_at_once", nth([13], 29), trouble::all_at_once)
            .random("after_a_death", nth([14], 29), |draw| trouble::after_a_death(draw, false))
            .scripted("after_an_old_death", nth([15], 29), |draw| trouble::after_a_death(draw, true)).under(HARD)
            .random("survivors_in_trouble", nth([16], 29), trouble::survivors_in_trouble)
            .random("back_for_a_moment", nth([17], 29), trouble::back_for_a_moment)
            .random("back_for_a_second", nth([18, 19], 29), trouble::back_for_a_second)
            .scripted("pause_in_the_wait", nth([20], 29), |draw| trouble::during_the_wait(draw, &[Pause], &[Pause]))
            .scripted("many_short_pauses", nth([21], 29), trouble::many_short_pauses).under(HARD)
            .random("old_boots_arrive_late", nth([22], 29), trouble::old_boots_arrive_late)
            .scripted("hidden_crash_loop", nth([23], 29), trouble::hidden_crash_loop).under(HARD)
            .random("storm", nth([24, 25], 29), trouble::storm)
            .scripted("restart_in_a_partition", nth([26], 29), trouble::restart_in_a_partition)
            .scripted("restart_among_sleepers", nth([27], 29), trouble::restart_among_sleepers)
            .random("fault_in_the_wait", nth([28], 29), |draw| {
                trouble::during_the_wait(draw, PASSING, &[Restart, Partition])
            })
            .extremes(&scenarios::allowed(), Counts::USUAL).under(HARD)
            .triggered(&scenarios::allowed(), 12, Schedules::Own).under(HARD),

        promise(NOT_ITSELF, never_itself, &[SUSPECTED_ALIVE])
            .numbered(3)
            .random("partition", nth([0], 3), pauses::partition)
            .random("barely_running", nth([1, 2], 3), pauses::barely_running)
            .played(),

        promise(FEW_MESSAGES, every_promise, &[ALL_NOTICED])
            .numbered(13)
            .random("one_of_30", nth([0], 13), |draw| crashes::one_of(draw, MANY..=MANY, &[(27_500, 27_500)]))
            .scripted("long_dead", nth([5], 13), |draw| crashes::one_of(draw, FEW..=FEW, &[(117_500, 117_500)]))
                .under(HARD)
            .random("one_of_many", nth([12], 13), |draw| crashes::one_of(draw, 14..=MANY - 1, &[(8_000, 8_000)]))
            .random("each_size", 1.., crashes::one_of_each_size),

        promise(AFTER_A_PARTITION, every_promise, &[SUSPECTED_ALIVE, CUT_OFF])
            .random("one_partition", runs(3), pauses::partition)
            .random("partitions", runs(3), pauses::partitions),

        promise(PATIENCE, every_promise, &[NOTICED])
            .random("mistakes_then_a_crash", runs(3), pauses::then_a_crash),

        gathered(LARGE, &[NOTICED]),
        gathered(HARD, &[NOTICED]),
    ]
}
