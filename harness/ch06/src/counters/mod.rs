//! **Counting apart.** Counters that several nodes change without asking each other, and that still end up correct.
//!
//! - [`contract`]: what you implement: two data types ([`GrowOnly`], [`UpAndDown`]) and the nodes that keep one of them
//!   ([`Counters`]).
//! - `table`, below: what is checked.
//! - `rules`: what must hold after a script, and in a run.
//! - `scenarios`: the scripts, the runs, and the small clusters that are searched.
//! - `world`: how the data types and the nodes are run, and the playground.

pub mod contract;
mod rules;
mod scenarios;
mod world;

use harness::exercise::table::{Spec, gathered, promise, property, runs, when};
use harness::exercise::{Check, Exercise};
use harness::processes::evidence::{CUT_OFF, DUPLICATED, LOST, RESTARTED};
use harness::processes::extremes::{Allowed, Counts};
use harness::processes::triggered::Schedules;
use harness::processes::{self, Clients, Nodes};
use harness::serve::Service;
use search::look;
use sim::{Local, Pick};

use crate::joins::DIFFERENT;
use crate::remote;
use crate::replicas::Seen;
use crate::replicas::pairs::{last_changes, old_replies};
use crate::replicas::promises::{ALONE, ANSWERS, AnswersAlone, IDLE, answers_alone, is_answered, judged};
use crate::replicas::schedules::{late_crash, long_partition, slow_trouble};
use crate::replicas::small::values;

use contract::{LAST_FAULT_MS, LONGEST_RUN_MS};
use rules::laws::{CHANGED, counts_what_it_knows, laws_of_both_types};
use rules::{AGREED, Agreed, Kept, Possible, READ, SURVIVED, all_agree, is_possible, nothing_is_lost, rests};
use scenarios::scripts::{both_ways, nearly_equal, upwards};
use scenarios::{change, crashes, few, idle, larger, limits, network, scripts, small};
use world::{By, Counting, Play};

pub use contract::{Answer, Counters, GrowOnly, Request, UpAndDown};

/// The exercise, with `G` and `P` as the data types and `N` as the nodes.
pub fn exercise<G: GrowOnly, P: UpAndDown, N: Counters>() -> Exercise {
    with([world::play_growing::<G>, world::play_both::<P>], |configs| Box::new(nodes::<N>(configs)))
}

/// The exercise for a judge: every node, and every script for a data type, runs in a process of its own.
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

fn with(plays: [Play; 2], nodes: Nodes<Counting>) -> Exercise {
    let (laws, promises) = table(plays, nodes);
    Exercise::from_node_table("ch06", "counters", nodes, promises, world::playground()).beginning_with(laws)
}

// The checks under which scenarios of other promises count.
const CRASHES: &str = "a_crash_loses_nothing";
const LIMITS: &str = "every_promise_holds_at_the_limits";

/// Every check: the laws of the data types, and then the promises of the nodes with their scenarios and searches.
///
/// A new scenario says how many `runs` it has. The `numbered` ones share indices like the arms of a `match`: tokens
/// contain those, so they never change. A scenario with the faults of a later stage counts `under` that stage's check.
#[rustfmt::skip]
fn table([growing, both]: [Play; 2], nodes: Nodes<Counting>) -> (Vec<Check>, Vec<Spec<Clients<Counting>>>) {
    let promise = promise::<Clients<Counting>>;
    let allowed = Allowed { until_ms: LAST_FAULT_MS, pause_ms: 0, ..Allowed::within(LONGEST_RUN_MS) };
    let every_eighth = |first: u64| when(move |index| index >= first && index % 8 == first % 8);
    let laws = vec![
        property("a_growing_counter_counts_what_it_knows", growing, counts_what_it_knows, &[CHANGED])
            .numbered(60)
            .scripted("most_changes", [30], |_| scripts::long(1)).under(LIMITS)
            .random("upwards", 0.., upwards)
            .check(),

        property("a_counter_counts_what_it_knows_up_and_down", both, counts_what_it_knows, &[CHANGED])
            .numbered(60)
            .scripted("most_changes_down", [30], |_| scripts::long(-1)).under(LIMITS)
            .scripted("most_changes_up", [31], |_| scripts::long(1)).under(LIMITS)
            .random("both_ways", 0.., both_ways)
            .check(),

        property("joining_keeps_its_three_laws", [growing, both], laws_of_both_types, &[DIFFERENT])
            .numbered(60)
            .scripted("most_changes", [30], |_| scripts::long(-1)).under(LIMITS)
            .scripted("alike_downwards", when(|index| index % 16 == 8), |_| scripts::alike(-9..=-1))
            .scripted("alike_upwards", every_eighth(0), |_| scripts::alike(1..=9))
            .scripted("taken_back", every_eighth(4), scripts::taken_back)
            .random("a_little_more", every_eighth(9), |index| nearly_equal(upwards(index), &[&[1], &[1 << 40]], index))
            .random("up_and_down_again", every_eighth(13), |index| nearly_equal(both_ways(index), &[&[1, -1]], index))
            .random("a_little_more_or_less", every_eighth(14), |index| {
                nearly_equal(both_ways(index), &[&[1], &[-1], &[-1 << 40]], index)
            })
            .random("upwards", when(|index| matches!(index % 8, 2 | 7)), upwards)
            .random("both_ways", 0.., both_ways)
            .check(),
    ];
    let promises = vec![
        promise(ANSWERS, answers_alone, &[ALONE])
            .random("cut_off", runs(1), network::cut_off)
            .random("any_network", runs(3), network::any_faults)
            .numbered(3)
            .random("any_faults", 0.., crashes::any_faults).under(CRASHES)
            .search("partitions", look(nodes, small::partitions, AnswersAlone::default))
            .search("crashes", look(nodes, small::crashes, AnswersAlone::default)).under(CRASHES)
            .played_by(|seen, _| is_answered(seen)),

        promise(rules::POSSIBLE, is_possible, &[READ, DUPLICATED])
            .random("cut_off", runs(3), network::cut_off).under(ANSWERS)
            .numbered(3)
            .random("slow_trouble", [1], |draw| slow_trouble(draw, change))
            .random("any_network", 0.., network::any_faults)
            .search("late", values::<_, Possible>(nodes, small::late))
            .played_by(|seen, _| judged::<_, Possible>(&Seen::of(seen))),

        promise(rules::AGREE, all_agree, &[AGREED, LOST, DUPLICATED, CUT_OFF])
            .numbered(27)
            .scripted("overtaken", [4, 8, 9, 10], |draw| network::overtaken(draw, 0, false))
            .random("long_partition", [12], |draw| long_partition(draw, change))
            .scripted("old_replies", [14], |draw| old_replies(draw, few, false))
            .random("slow_trouble", [15], |draw| slow_trouble(draw, change))
            .scripted("last_changes", 16..24, |draw| last_changes(draw, few, false, None))
            .scripted("backlog_in_disorder", [3], limits::backlog_in_disorder).under(LIMITS)
            .scripted("round_number_of_changes", [5], |draw| limits::round_number(false, &mut draw.random))
                .under(LIMITS)
            .scripted("overtaken_after_a_minute", [6], |draw| network::overtaken(draw, 65_680, false)).under(LIMITS)
            .scripted("backlog_overtaken", [7], limits::backlog_overtaken).under(LIMITS)
            .scripted("backlogs_among_reads", [11], |draw| limits::backlogs_among_reads(draw.random.pick(&[1, -1])))
                .under(LIMITS)
            .scripted("longest_partition", [13], |draw| last_changes(draw, few, false, Some(LAST_FAULT_MS)))
                .under(LIMITS)
            .scripted("backlog_with_a_pause", [24], |draw| limits::backlog_with_a_pause(&mut draw.random))
                .under(LIMITS)
            .scripted("too_small_for_a_float", [25], |draw| limits::hard_to_see(1, &mut draw.random)).under(LIMITS)
            .scripted("too_large_for_32_bits", [26], |draw| limits::hard_to_see(1 << 40, &mut draw.random))
                .under(LIMITS)
            .random("any_network", 0.., network::any_faults)
            .scripted("unread_after_a_partition", runs(1), |draw| last_changes(draw, few, false, Some(12_001)))
            .random("any_size", runs(1), |draw| network::any_faults(&mut larger(draw))).under(LIMITS)
            .search("partitions", values::<_, Agreed>(nodes, small::partitions)),

        promise(CRASHES, nothing_is_lost, &[SURVIVED, RESTARTED])
            .numbered(53)
            .scripted("five_streams", [3], crashes::five_streams)
            .scripted("three_cross", [7, 14], |draw| crashes::crossing(draw, 3, 900))
            .scripted("overtaken", [8, 9, 10, 13], |draw| network::overtaken(draw, 0, true))
            .scripted("last_changes", 17..30, |draw| last_changes(draw, few, true, None))
            .scripted("unheard_at_a_restart", 30..34, crashes::unheard_at_a_restart)
            .scripted("old_replies", [35, 38], |draw| old_replies(draw, few, true))
            .scripted("torn_twice", [37], |_| crashes::torn_twice())
            .scripted("two_cross", 39..43, |draw| crashes::crossing(draw, 2, 900))
            .scripted("late_replies", 43..50, |draw| {
                crashes::replies_across_restarts(draw.index - 43, &mut draw.random)
            })
            .scripted("late_crash", 50..53, |draw| late_crash(draw, By(5), By(-2)))
            .scripted("round_number_of_restarts", [4], |draw| limits::round_number(true, &mut draw.random))
                .under(LIMITS)
            .scripted("restart_after_a_minute", [5], |draw| crashes::crossing(draw, 2, 64_600)).under(LIMITS)
            .scripted("longest_stream", [6], limits::longest_stream).under(LIMITS)
            .random("any_faults_for_a_minute", [11], crashes::any_faults).under(LIMITS)
            .scripted("backlog_with_a_torn_record", [12], limits::backlog_with_a_torn_record).under(LIMITS)
            .scripted("most_restarts", [15], |draw| limits::restarts_with_a_pause(&mut draw.random)).under(LIMITS)
            .scripted("longest_partition", [16], |draw| last_changes(draw, few, true, Some(62_501))).under(LIMITS)
            .scripted("blackout", [34], |draw| limits::blackout(&mut draw.random)).under(LIMITS)
            .scripted("torn_often", [36], |draw| limits::torn_often(&mut draw.random)).under(LIMITS)
            .random("any_faults", 0.., crashes::any_faults)
            .scripted("clock_set_back", runs(1), crashes::clock_set_back)
            .random("any_size", runs(1), |draw| crashes::any_faults(&mut larger(draw))).under(LIMITS)
            .search("crashes", values::<_, Kept>(nodes, small::crashes))
            .search("taken_back", values::<_, Kept>(nodes, small::taken_back))
            .search("long_life", values::<_, Kept>(nodes, small::long_life))
            .extremes(&allowed, Counts::USUAL).under(LIMITS)
            .triggered(&allowed, 12, Schedules::Own).under(LIMITS),

        promise("there_is_silence_when_there_is_nothing_to_say", rests, &[IDLE])
            .numbered(8)
            .scripted("five_cross", [2], idle::after_crossing)
            .scripted("at_zero", [3], idle::at_zero)
            .scripted("late_replies", [6], idle::after_late_replies)
            .scripted("long_outage", [1], idle::after_a_long_outage).under(LIMITS)
            .scripted("slow_restarts", [4], idle::after_slow_restarts).under(LIMITS)
            .scripted("most_restarts", [5], idle::after_most_restarts).under(LIMITS)
            .scripted("burst", [7], idle::after_a_burst).under(LIMITS)
            .random("any_faults", 0.., idle::after_any_faults)
            .triggered(&allowed, 4, Schedules::Own).under(LIMITS),

        gathered(LIMITS, &[AGREED, RESTARTED]),
    ];
    (laws, promises)
}
