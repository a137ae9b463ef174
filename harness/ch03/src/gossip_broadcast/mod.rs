//! **Tell everybody.** Nodes that get every value to every node: soon, with few messages, and in spite of faults.
//!
//! A client *hands in* a value when it asks a node, the origin of the value, to broadcast it.
//!
//! - [`contract`]: what you implement ([`Gossip`]), its configuration, its requests and its answers.
//! - `table`, below: what is checked.
//! - `rules`: what must hold in a run.
//! - `scenarios`: the runs, and the small clusters that are searched.
//! - `costs`: what a design costs.
//! - `world`: how the nodes are run, and the playground.

pub mod contract;
mod costs;
mod rules;
mod scenarios;
mod world;

use harness::exercise::Exercise;
use harness::exercise::node_table::{Table, check, promise, runs, with_released_runs};
use harness::processes::Nodes;
use harness::processes::evidence::{CRASHED, CUT_OFF, DUPLICATED, LOST, RESTARTED};
use harness::processes::extremes::{Allowed, Counts};
use harness::processes::triggered::Schedules;
use harness::simulation::n;
use search::{About, exhaustive};

use rules::deliveries::{Everywhere, Once};
use rules::{REACHED, falls_silent, keeps_bounds, once, reaches_all, repaired};
use scenarios::crashes::{Cluster, MANY_VALUES, MAX_NEW_VALUES};
use scenarios::losses::{Blackout, Crashes, Outage, backlog, nothing_arrives};
use scenarios::parts::{LATEST_HEAL_MS, QUIET_MS, Restarts};
use scenarios::permanent_crash::{BEFORE_IDLE_MS, EARLY_MS, LAST_MS, MIDWAY_MS, down_at_ms};
use scenarios::separation::{GroupRestart, separated};
use scenarios::{crashes, fault_free, idle, losses, ordinary, permanent_crash, random, separation, slow_spread, small};
// A test of the solutions measures the costs in larger clusters.
#[doc(hidden)]
pub use world::Gossiping;

pub use contract::{
    Aim, Answer, Config, FAULTS_MS, Gossip, IDLE_MESSAGES, IDLE_MS, LATE_MS, MAX_CRASHES, MAX_DELIVERIES, MAX_MESSAGES,
    MAX_NODES, MAX_RUN_MS, MAX_VALUES, REPAIR_MS, Request,
};

harness::node_exercise! {
    workload: Gossiping,
    node: N,
    view: |_| (),
    exercise: assemble,
    for<N> where N: Gossip
}

/// The types that a schedule of this exercise contains, for a test with [`sim()`].
pub mod schedule {
    pub use super::contract::Aim;
    pub use super::world::Ask;
}

fn assemble(nodes: Nodes<Gossiping>) -> Exercise {
    // The file fixes the indices of the runs, because replay tokens depend on them.
    let table = with_released_runs(table(nodes), include_str!("released_runs.txt"));
    Exercise::from_node_table("ch03", "gossip_broadcast", nodes, table, world::playground())
        .with_ungraded(move |request| harness::costs::serve(request, || costs::measure(nodes)))
}

// The promises that are named in more than one place.
const REACHES_ALL: &str = "every_value_reaches_every_node";
const ONCE: &str = "a_value_is_delivered_once";
const REPAIR: &str = "what_was_lost_is_repaired";
const NO_SINGLE_NODE: &str = "no_single_node_is_needed";
const VALUES_SURVIVE: &str = "a_crash_takes_no_value_back";
const SILENCE: &str = "there_is_silence_when_all_is_said";
const FAST: &str = "fast_and_not_too_many_messages";
const FRUGAL: &str = "few_messages_and_not_too_slow";

/// The checks of this exercise. [`harness::exercise::table`] explains how to read them.
///
/// As the last argument of a scenario, `REPAIR_MS` or `QUIET_MS` is how long its run goes on after the faults: until
/// all values are due, or until the messages of idle nodes have been counted too.
#[rustfmt::skip]
fn table(nodes: Nodes<Gossiping>) -> Table<Gossiping> {
    const ONE_VALUE: u64 = 1;
    const FEW_NODES: usize = 4;
    const LARGEST_BLACKOUT: Blackout = Blackout { nodes: MAX_NODES, crashes: 0 };
    let everywhere = |small| exhaustive(nodes, small, || Everywhere::within(REPAIR_MS));
    let allowed = Allowed { until_ms: FAULTS_MS, ..Allowed::within(MAX_RUN_MS) };
    vec![
        promise(REACHES_ALL, reaches_all, &[REACHED])
            .scripted("a_few_values", runs(fault_free::SIZES.len() as u64), fault_free::a_few_values)
            .random("every_size", runs(42), fault_free::every_size)
            .scripted("dozens_of_values", runs(3), fault_free::dozens_of_values)
            .search("five_nodes", exhaustive(nodes, small::fault_free, || Everywhere::within(Aim::Fast.reach_ms()))),

        promise(ONCE, once, &[REACHED, DUPLICATED])
            .partial_invariant(|history, _| history.keeps(Once::default()))
            .scripted("all_twice", runs(2), losses::all_twice)
            .random("late_copies", runs(6), random::late_copies)
            .search("partitions", exhaustive(nodes, || small::read(About::Partitions), Once::default)),

        promise(REPAIR, repaired, &[REACHED, LOST, CUT_OFF])
            .eventually(rules::DEADLINE, rules::repaired_in_a_play)
            .random("long_partition", runs(2), losses::long_partition)
            .scripted("clocks_jump", runs(1), losses::clocks_jump)
            .scripted("late_answers", runs(4), |draw| losses::late_answers(draw, Restarts::Nobody))
            .random("short_troubles", runs(8), random::short_troubles)
            .random("values_during_the_repair", runs(4), losses::values_during_the_repair)
            .search("three_nodes", everywhere(small::partitions))
            .search("halves", everywhere(small::halves))
            .in_turn(&ordinary::before_crashes(), 4, ordinary::one_value)
            .requests_before_timers(ordinary::DURING_A_REPAIR, 24)
            .timed("one_left_out", MAX_NODES as u64, slow_spread::one_left_out)
            .repeated_if(rules::CLOSE_CALL, "luck", 600, slow_spread::race),

        promise(NO_SINGLE_NODE, repaired, &[REACHED, CRASHED])
            .scripted("each_of_eight", runs(8), permanent_crash::each_of_eight)
            // One run for each size from 3 to 25 nodes, and then one for every second size.
            .scripted("first_node", runs(23), permanent_crash::first_node)
            .scripted("other_hubs", runs(12), permanent_crash::other_hubs)
            .search("without_n1", everywhere(|| small::without(n(1))))
            .search("without_n2", everywhere(|| small::without(n(2))))
            .search("without_n3", everywhere(|| small::without(n(3)))),

        promise(VALUES_SURVIVE, repaired, &[REACHED, RESTARTED])
            .scripted("alone", runs(1), |draw| crashes::alone(draw, ONE_VALUE, REPAIR_MS))
            .scripted("alone_with_many_values", runs(1), |draw| crashes::alone(draw, MANY_VALUES, REPAIR_MS))
            .scripted("stranded", runs(4), |draw| crashes::stranded(draw, REPAIR_MS))
            .scripted("overheard", runs(2), crashes::overheard)
            .random("comeback", runs(12), |draw| crashes::comeback(draw, Cluster::Small))
            .scripted("listener", runs(14), crashes::listener)
            .random("comeback_in_a_pair", runs(24), |draw| crashes::comeback(draw, Cluster::Pair))
            .scripted("late_answers", runs(4), |draw| losses::late_answers(draw, Restarts::OneNode))
            .scripted("handover", runs(8), crashes::handover)
            .scripted("overtaken", runs(4), crashes::overtaken)
            .scripted("rolling_restarts", runs(6), |draw| crashes::rolling_restarts(draw, REPAIR_MS))
            .scripted("one_gone_one_back", runs(2), |draw| down_at_ms(draw, EARLY_MS, Restarts::OneNode, REPAIR_MS))
            .random("short_crashes", runs(8), random::short_crashes)
            .search("two_nodes", everywhere(small::crashes))
            .triggered(&allowed, 56, Schedules::Own)
            .outages_until_timers(&allowed, 6, Schedules::Own)
            .restarts(&allowed, 4, Schedules::Own),

        promise(SILENCE, falls_silent, &[REACHED])
            .scripted("alone", runs(1), |draw| crashes::alone(draw, MANY_VALUES, QUIET_MS))
            .scripted("unfinished", runs(1), |draw| idle::unfinished(draw, FEW_NODES))
            .scripted("unfinished_among_most", runs(1), |draw| idle::unfinished(draw, MAX_NODES))
            .scripted("stranded", runs(1), |draw| crashes::stranded(draw, QUIET_MS))
            .scripted("long_idle", runs(2), idle::long_idle)
            .scripted("deserted", runs(5), idle::deserted)
            .scripted("rolling_restarts", runs(2), |draw| crashes::rolling_restarts(draw, QUIET_MS))
            .scripted("long_fault", runs(11), idle::long_fault)
            .scripted("late_answers", runs(1), |draw| idle::idle_after(losses::late_answers(draw, Restarts::OneNode)))
            .scripted("overtaken", runs(1), |draw| idle::idle_after(crashes::overtaken(draw)))
            .scripted("handover", runs(1), |draw| idle::idle_after(crashes::handover(draw)))
            .scripted("estranged", runs(3), idle::after_a_separation)
            .scripted("gone_late", runs(1), |draw| down_at_ms(draw, BEFORE_IDLE_MS, Restarts::Nobody, QUIET_MS))
            .scripted("gone_early", runs(4), permanent_crash::idle_after_an_early_crash)
            .random("any_faults", runs(4), random::idle_after_any_faults)
            .triggered(&allowed, 8, Schedules::Own),

        promise(FAST, keeps_bounds, &[REACHED])
            .random("flow", runs(1), |draw| fault_free::flow(draw, Aim::Fast)),

        promise(FRUGAL, keeps_bounds, &[REACHED])
            .random("flow", runs(1), |draw| fault_free::flow(draw, Aim::Frugal)),

        check("the_earlier_promises_hold_through_crashes", &[REACHED, RESTARTED])
            .testing(ONCE)
                .scripted("read_while_crashing", runs(1), crashes::read_while_crashing)
                .random("repetition", runs(7), random::repetition)
                .search("anything", exhaustive(nodes, || small::read(About::Anything), Once::default)),

        check("every_promise_holds_at_the_limits", &[REACHED])
            .testing(REACHES_ALL)
                .scripted("steady_series", runs(2), fault_free::steady_series)
                .scripted("burst", runs(4), fault_free::burst)
                // `released_runs.txt` gives this line the indices at which `every_size` goes to the limits.
                .random("most_values_or_time", runs(12), fault_free::every_size)
                .steady_stream(ordinary::REQUESTS, 2)
            .testing(REPAIR)
                .scripted("longest_partition", runs(1), losses::longest_partition)
                .scripted("backlog", runs(2), losses::backlog_at_the_first_two)
                .scripted("backlog_at_the_third", runs(1), |draw| backlog(draw, n(3), Crashes::None))
                .scripted("backlog_at_the_last", runs(1), |draw| backlog(draw, n(4), Crashes::None))
                .scripted("interrupted", runs(2), losses::interrupted)
                .scripted("all_paused", runs(6), |draw| losses::outage(draw, Outage::Pause))
                .scripted("nothing_arrives", runs(1), |draw| nothing_arrives(draw, LARGEST_BLACKOUT))
                .scripted("estranged", runs(5), |draw| separated(draw, GroupRestart::Never, LATEST_HEAL_MS))
                .random("bad_network", runs(6), random::bad_network)
            .testing(NO_SINGLE_NODE)
                .scripted("long_gone", runs(6), permanent_crash::long_gone)
                .scripted("backlog_without_the_first", runs(1), |draw| backlog(draw, n(2), Crashes::Permanent(n(1))))
                .scripted("backlog_without_the_last", runs(1), |draw| backlog(draw, n(3), Crashes::Permanent(n(4))))
                .scripted("gone_after_14_s", runs(2), |draw| down_at_ms(draw, MIDWAY_MS, Restarts::Nobody, REPAIR_MS))
                .scripted("gone_at_the_end", runs(4), |draw| down_at_ms(draw, LAST_MS, Restarts::Nobody, REPAIR_MS))
                .random("bad_network", runs(2), random::one_stays_down)
            .testing(VALUES_SURVIVE)
                .scripted("alone_with_most_values", runs(1), |draw| crashes::alone(draw, MAX_NEW_VALUES, REPAIR_MS))
                .scripted("unheard_restart", runs(2), |draw| nothing_arrives(draw, Blackout { nodes: 2, crashes: 1 }))
                .scripted("unheard_restarts", runs(2), |draw| nothing_arrives(draw, Blackout { nodes: 2, crashes: 64 }))
                .scripted("backlog", runs(1), |draw| backlog(draw, n(2), Crashes::AllRestart))
                .scripted("backlog_at_the_third", runs(1), |draw| backlog(draw, n(3), Crashes::AllRestart))
                .scripted("estranged", runs(6), |draw| separated(draw, GroupRestart::AllButOne, LATEST_HEAL_MS))
                .scripted("crash_loop", runs(2), crashes::crash_loop)
                .scripted("all_down", runs(4), |draw| losses::outage(draw, Outage::Crash))
                .scripted("estranged_in_other_ways", runs(15), separation::separated_with_any_restart)
                .random("any_faults", runs(9), random::any_faults)
                .extremes(&allowed, Counts::USUAL)
                .clock_resets(&allowed, 8, Schedules::Own)
                .in_turn(&allowed, 6, ordinary::one_value)
                .timed("turns_line_up", 4, slow_spread::turns_line_up)
            .testing(SILENCE)
                .scripted("longest_fault", runs(3), idle::longest_fault),
    ]
}
