//! **Tell everybody.** Nodes that get every value to every node: soon, with few messages, and in spite of faults.
//!
//! - [`contract`]: what you implement ([`Gossip`]), its configuration, its requests and its answers.
//! - `table`, below: what is checked.
//! - `rules`: what must hold in a run.
//! - `scenarios`: the runs, and the small clusters that are searched.
//! - `world`: how the nodes are run, and the playground.

pub mod contract;
mod rules;
mod scenarios;
mod world;

use harness::exercise::Exercise;
use harness::exercise::table::{Spec, gathered, promise, runs, when};
use harness::processes::evidence::{CRASHED, CUT_OFF, DUPLICATED, LOST, RESTARTED};
use harness::processes::extremes::{Allowed, Counts};
use harness::processes::triggered::Schedules;
use harness::processes::{self, Clients, Nodes};
use harness::serve::Service;
use search::{About, look};
use sim::Local;

use contract::{FAULTS_MS, LONGEST_MS, MOST_NODES, MOST_VALUES, REPAIR_MS};
use rules::deliveries::{Everywhere, Once};
use rules::{REACHED, falls_silent, keeps_bounds, once, reaches_all, repaired};
use scenarios::{LATEST_MS, QUIET_MS, calm, crashes, gone, idle, losses, random, small};
use world::Gossiping;

pub use contract::{Aim, Answer, Config, Gossip, Request};

/// The exercise, with `N` as the nodes.
pub fn exercise<N: Gossip>() -> Exercise {
    with(|configs| Box::new(nodes::<N>(configs)))
}

/// The exercise, with every node in its own process.
pub fn remote() -> Exercise {
    with(processes::remote)
}

/// What each remote process serves, with `N` as every node.
pub fn serve<N: Gossip>() -> Box<dyn Service> {
    processes::serve(nodes::<N>)
}

fn nodes<N: Gossip>(configs: Vec<Config>) -> Local<Gossiping, N> {
    Local::new(configs, |_| ())
}

fn with(nodes: Nodes<Gossiping>) -> Exercise {
    Exercise::from_node_table("ch03", "gossip_broadcast", nodes, table(nodes), world::playground())
}

// The promises that rules name, whichever check finds the breach.
const REACHES_ALL: &str = "every_value_reaches_every_node";
const ONCE: &str = "a_value_is_delivered_once";

// The checks under which scenarios of other promises count.
const CRASHES: &str = "the_earlier_promises_hold_through_crashes";
const LIMITS: &str = "every_promise_holds_at_the_limits";

/// Every promise, with its rule, its evidence, and its scenarios and searches.
///
/// A new scenario says how many `runs` it has. The `numbered` ones share indices like the arms of a `match`: tokens
/// contain those, so they never change. A scenario with the faults of a later stage counts `under` that stage's check.
#[rustfmt::skip]
fn table(nodes: Nodes<Gossiping>) -> Vec<Spec<Clients<Gossiping>>> {
    let promise = promise::<Clients<Gossiping>>;
    let everywhere = |small| look(nodes, small, || Everywhere::within(REPAIR_MS));
    let allowed = Allowed { until_ms: FAULTS_MS, ..Allowed::within(LONGEST_MS) };
    vec![
        promise(REACHES_ALL, reaches_all, &[REACHED])
            .scripted("a_few_values", runs(calm::SIZES.len() as u64), calm::a_few_values)
            .numbered(60)
            .scripted("steady_series", when(|index| matches!(index % 64, 52 | 53)), calm::steady).under(LIMITS)
            .scripted("burst", when(|index| matches!(index % 64, 56..60)), calm::burst).under(LIMITS)
            .random("most_values_or_time", [0, 1, 2, 34, 42, 43, 46, 47, 50, 51, 54, 55], calm::every_size)
                .under(LIMITS)
            .random("every_size", 0.., calm::every_size)
            .search("five_nodes", look(nodes, small::calm, || Everywhere::within(Aim::Fast.reach_ms()))),

        promise(ONCE, once, &[REACHED, DUPLICATED])
            .scripted("all_twice", runs(2), losses::all_twice)
            .random("late_copies", runs(6), random::late_copies)
            .numbered(8)
            .scripted("read_while_crashing", [2], crashes::read_while_crashing).under(CRASHES)
            .random("repetition", 0.., random::repetition).under(CRASHES)
            .search("partitions", look(nodes, || small::read(About::Partitions), Once::default))
            .search("anything", look(nodes, || small::read(About::Anything), Once::default)).under(CRASHES)
            .played_by(|seen, _| seen.keeps(Once::default())),

        promise("what_was_lost_is_repaired", repaired, &[REACHED, LOST, CUT_OFF])
            .numbered(32)
            .random("long_partition", [0, 12], losses::long_cut)
            .scripted("longest_partition", [9], losses::long_cut).under(LIMITS)
            .scripted("backlog", [7, 8], |draw| losses::backlog(draw, draw.index as usize - 7, None)).under(LIMITS)
            .scripted("backlog_at_the_third", [10], |draw| losses::backlog(draw, 2, None)).under(LIMITS)
            .scripted("backlog_at_the_last", [15], |draw| losses::backlog(draw, 3, None)).under(LIMITS)
            .scripted("clocks_jump", [11], losses::restless)
            .scripted("interrupted", [16, 17], losses::interrupted).under(LIMITS)
            .scripted("all_paused", [13, 14, 18, 19, 20, 21], |draw| losses::outage(draw, false)).under(LIMITS)
            .scripted("late_answers", 22..26, |draw| losses::crossed(draw, false))
            .scripted("nothing_arrives", [26], |draw| losses::unheard(draw, MOST_NODES, 0)).under(LIMITS)
            .scripted("estranged", 27..32, |draw| losses::estranged(draw, draw.index - 5, LATEST_MS)).under(LIMITS)
            .random("bad_network", 0.., random::bad_network).under(LIMITS)
            .random("short_troubles", runs(8), random::short_troubles)
            .search("three_nodes", everywhere(small::partitions))
            .search("halves", everywhere(small::halves)),

        promise("no_single_node_is_needed", repaired, &[REACHED, CRASHED])
            .numbered(59)
            .scripted("each_of_eight", 0..8, gone::each_of_eight)
            .scripted("long_gone", [10, 11, 37, 38, 39, 40], gone::long_gone).under(LIMITS)
            .scripted("backlog_without_the_first", [12], |draw| losses::backlog(draw, 1, Some((0..1, None))))
                .under(LIMITS)
            .scripted("backlog_without_the_last", [13], |draw| losses::backlog(draw, 2, Some((3..4, None))))
                .under(LIMITS)
            .scripted("first_node", 14..37, |draw| gone::first_node(draw, draw.index - 14))
            .scripted("other_hubs", 41..53, |draw| gone::other_hub(draw, draw.index - 41))
            .scripted("gone_after_14_s", [53, 56], |draw| gone::bereft(draw, 14_000, false, REPAIR_MS)).under(LIMITS)
            .scripted("gone_at_the_end", 53..59, |draw| gone::bereft(draw, 25_900, false, REPAIR_MS)).under(LIMITS)
            .random("bad_network", 0.., random::one_is_lost).under(LIMITS)
            .search("without_n1", everywhere(|| small::without(0)))
            .search("without_n2", everywhere(|| small::without(1)))
            .search("without_n3", everywhere(|| small::without(2))),

        promise("a_crash_takes_no_value_back", repaired, &[REACHED, RESTARTED])
            .numbered(125)
            .scripted("alone", [1], |draw| crashes::alone(draw, 1, REPAIR_MS))
            .scripted("alone_with_many_values", [5], |draw| crashes::alone(draw, 80, REPAIR_MS))
            .scripted("alone_with_most_values", [10], |draw| crashes::alone(draw, MOST_VALUES - 3, REPAIR_MS))
                .under(LIMITS)
            .scripted("unheard_restart", [9, 11], |draw| losses::unheard(draw, 2, 1)).under(LIMITS)
            .scripted("unheard_restarts", [96, 98], |draw| losses::unheard(draw, 2, 64)).under(LIMITS)
            .scripted("backlog", [14], |draw| losses::backlog(draw, 1, Some((0..4, Some(5))))).under(LIMITS)
            .scripted("backlog_at_the_third", [15], |draw| losses::backlog(draw, 2, Some((0..4, Some(5)))))
                .under(LIMITS)
            .scripted("stranded", 16..20, |draw| crashes::stranded(draw, REPAIR_MS))
            .scripted("overheard", [20, 21], crashes::overheard)
            .random("comeback", 22..34, |draw| crashes::comeback(draw, false))
            .scripted("estranged", 34..40, |draw| losses::estranged(draw, draw.index - 34, LATEST_MS)).under(LIMITS)
            .scripted("crash_loop", [40, 41], crashes::crash_loop).under(LIMITS)
            .scripted("listener", when(|index| matches!(index, 42..46 | 74..84)), crashes::listener)
            .random("comeback_in_a_pair", 46..70, |draw| crashes::comeback(draw, true))
            .scripted("all_down", 70..74, |draw| losses::outage(draw, true)).under(LIMITS)
            .scripted("late_answers", 84..88, |draw| losses::crossed(draw, true))
            .scripted("handover", 88..96, crashes::handover)
            .scripted("overtaken", 97..102, crashes::overtaken)
            .scripted("rolling_restarts", 102..108, |draw| crashes::rolling(draw, REPAIR_MS))
            .scripted("estranged_in_other_ways", 108..123, |draw| losses::estranged(draw, draw.index - 102, LATEST_MS))
                .under(LIMITS)
            .scripted("one_gone_one_back", 123..125, |draw| gone::bereft(draw, 4_500, true, REPAIR_MS))
            .random("any_faults", 0.., random::any_faults).under(LIMITS)
            .random("short_crashes", runs(8), random::short_crashes)
            .search("two_nodes", everywhere(small::crashes))
            .extremes(&allowed, Counts::USUAL).under(LIMITS)
            .triggered(&allowed, 70, Schedules::Own).under(LIMITS),

        promise("there_is_silence_when_all_is_said", falls_silent, &[REACHED])
            .numbered(40)
            .scripted("alone", [4], |draw| crashes::alone(draw, 80, QUIET_MS))
            .scripted("unfinished", [7], |draw| idle::unfinished(draw, 4))
            .scripted("unfinished_among_most", [8], |draw| idle::unfinished(draw, MOST_NODES))
            .scripted("stranded", [9], |draw| crashes::stranded(draw, QUIET_MS))
            .scripted("deserted", 10..15, idle::deserted)
            .scripted("rolling_restarts", [15, 16], |draw| crashes::rolling(draw, QUIET_MS))
            .scripted("long_fault", when(|index| matches!(index, 3 | 6 | 17..26)), idle::lingering)
            .scripted("late_answers", [26], |draw| idle::idle_after(losses::crossed(draw, true)))
            .scripted("overtaken", [27], |draw| idle::idle_after(crashes::overtaken(draw)))
            .scripted("handover", [28], |draw| idle::idle_after(crashes::handover(draw)))
            .scripted("estranged", 29..32, |draw| idle::idle_after(losses::estranged(draw, draw.index - 21, 15_500)))
            .scripted("longest_fault", 32..35, idle::lingering).under(LIMITS)
            .scripted("gone_late", [36], |draw| gone::bereft(draw, 15_500, false, QUIET_MS))
            .scripted("gone_early", 35..40, |draw| gone::bereft(draw, 4_500, draw.index >= 38, QUIET_MS))
            .random("any_faults", 0.., random::idle_after_any_faults)
            .triggered(&allowed, 12, Schedules::Own).under(LIMITS),

        promise("fast_and_not_too_many_messages", keeps_bounds, &[REACHED])
            .numbered(1)
            .random("flow", 0.., |draw| calm::flow(draw, Aim::Fast)),

        promise("few_messages_and_not_too_slow", keeps_bounds, &[REACHED])
            .numbered(1)
            .random("flow", 0.., |draw| calm::flow(draw, Aim::Frugal)),

        gathered(CRASHES, &[REACHED, RESTARTED]),
        gathered(LIMITS, &[REACHED]),
    ]
}
