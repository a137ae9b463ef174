//! **One register on many nodes.** Keep a value on several machines so that it looks like one place in memory, and survives
//! the loss of any minority of them.
//!
//! - [`contract`]: what you implement ([`QuorumRegister`]), its requests ([`Request`]) and its answers ([`Answer`]).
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
use harness::processes::evidence::{AT_THE_DEAD, CUT_OFF, DELIVERED, DUPLICATED, LOST, OVERTAKEN, RESTARTED};
use harness::processes::extremes::{Allowed, Counts};
use harness::processes::linearizable::Linearizable;
use harness::processes::triggered::Schedules;
use harness::processes::{self, Clients, Nodes};
use harness::serve::Service;
use search::look;
use sim::Local;
use sim::swarm::Kind::{self, Clock, Crash, Delay, Duplication, Loss, OneWay, Partition};

use contract::{LONGEST_OUTAGE_MS, MOST_WAITING};
use rules::{Answered, AnsweredOnce, OVERLAPPING, READ, WAITED};
use rules::{answered_in_time, answered_once, cheap, linearizable, one_answer_in_time};
use scenarios::general::{anything, crowd, echoes, is_extreme, sized};
use scenarios::outages::{BUSY, LONG, LONGEST, MEDIUM, SHORT, SLOW, STREAM, outage, without_restarts};
use scenarios::{WRITES, calm, extreme_faults, has_few_writes, lasting, trouble};
use scenarios::{costs, crashes, one_write, outages, small, writers};
use world::Registering;

pub use contract::{Answer, Config, Operation, Outcome, QuorumRegister, Request, RequestId};

/// The exercise, with `N` as the nodes.
pub fn exercise<N: QuorumRegister>() -> Exercise {
    with(|configs| Box::new(nodes::<N>(configs)))
}

/// The exercise, with every node in its own process.
pub fn remote() -> Exercise {
    with(processes::remote)
}

/// What each remote process serves, with `N` as every node.
pub fn serve<N: QuorumRegister>() -> Box<dyn Service> {
    processes::serve(nodes::<N>)
}

fn nodes<N: QuorumRegister>(configs: Vec<Config>) -> Local<Registering, N> {
    Local::new(configs, |_| ())
}

fn with(nodes: Nodes<Registering>) -> Exercise {
    Exercise::from_node_table("ch05", "quorum_register", nodes, table(nodes), world::playground())
}

// The checks under which scenarios of other promises count.
const READERS: &str = "what_one_reader_saw_no_later_reader_unsees";
const MANY_WRITES: &str = "the_earlier_promises_hold_with_many_writes";
const CRASHES: &str = "the_earlier_promises_hold_through_crashes";
const ANY_HISTORY: &str = "every_history_is_linearizable";
const LIMITS: &str = "every_promise_holds_at_the_limits";

/// Every promise, with its rule, its evidence, and its scenarios and searches.
///
/// Most promises have the same rule: the history is linearizable. They differ in their scenarios, so the name of the
/// broken promise says where to look.
///
/// A new scenario says how many `runs` it has. The `numbered` ones share indices like the arms of a `match`: tokens
/// contain those, so they never change. A scenario with the faults of a later stage counts `under` that stage's check.
#[rustfmt::skip]
fn table(nodes: Nodes<Registering>) -> Vec<Spec<Clients<Registering>>> {
    let promise = promise::<Clients<Registering>>;
    let order = |small| look(nodes, small, Linearizable::default);
    let once = |small| look(nodes, small, AnsweredOnce::default);
    let is_even = |index| index % 2 == 0;
    vec![
        promise("a_read_returns_what_was_written_last", linearizable, &[READ, DELIVERED])
            .random("one_write_and_one_read", runs(8), one_write::one_read)
            .numbered(12)
            .random("no_faults", 0.., |draw| calm(draw, 20, 1_000)).under(MANY_WRITES)
            .search("write_and_read", order(small::write_and_read)),

        promise("writes_at_the_same_time_are_told_apart", linearizable, &[READ, OVERLAPPING])
            .numbered(12)
            .random("no_faults", when(is_even), |draw| calm(draw, 6, 20))
            .random("two_writers", 0.., writers::two_writers)
            .search("two_writers", order(small::two_writers)),

        promise("a_write_comes_after_all_that_were_over", linearizable, &[READ, CUT_OFF])
            .numbered(13)
            .scripted("lasting_faults", [12], lasting)
            .random("wrong_clocks", when(is_even), |draw| trouble(draw, &[Clock, Partition]))
            .random("stale_writer", 0.., writers::stale_writer)
            .search("stale_writer", order(small::stale_writer)),

        promise(READERS, linearizable, &[READ, CUT_OFF])
            .random("half_written", runs(12), one_write::half_written)
            .scripted("one_write_in_lasting_faults", runs(2), |draw| one_write::only(lasting(draw)))
            .numbered(13)
            .scripted("lasting_faults", [12], lasting).under(MANY_WRITES)
            .random("partitions", 0.., |draw| trouble(draw, &[OneWay, Partition])).under(MANY_WRITES)
            .search("two_readers", order(small::two_readers))
            .search("writer_reads", order(small::writer_reads)),

        promise("an_older_write_never_wins", linearizable, &[READ, CUT_OFF, OVERTAKEN])
            .numbered(13)
            .scripted("lasting_faults", [12], lasting)
            .random("delays", 0.., |draw| trouble(draw, &[Delay, Partition]))
            .search("late_write", order(small::late_write)),

        promise("less_than_a_majority_decides_nothing", linearizable, &[READ, CUT_OFF])
            .scripted("no_faults", runs(1), one_write::one_read)
            .random("two_sides", runs(9), one_write::two_sides)
            .numbered(24)
            .random("partitions", when(|index| index % 3 == 0), |draw| trouble(draw, &[Partition])).under(MANY_WRITES)
            .random("two_writers", when(|index| index % 3 == 1), writers::two_writers).under(MANY_WRITES)
            .random("long_outage", 0..=18, |draw| sized(draw, 16, 12_000, WRITES)).under(ANY_HISTORY)
            .random("longest_outage", 19.., |draw| sized(draw, 6, LONGEST_OUTAGE_MS, WRITES)).under(LIMITS)
            .search("two_halves", order(small::two_halves)),

        promise("a_replica_counts_once", linearizable, &[READ, CUT_OFF, DUPLICATED])
            .random("one_write", runs(6), |draw| one_write::only(trouble(draw, &[Duplication, Partition])))
            .scripted("one_write_in_lasting_faults", runs(2), |draw| one_write::only(lasting(draw)))
            .numbered(13)
            .scripted("lasting_faults", [12], lasting).under(MANY_WRITES)
            .random("duplicates", 0.., |draw| trouble(draw, &[Duplication, Partition])).under(MANY_WRITES)
            .search("repeated_answers", order(small::repeated_answers)),

        promise("an_answer_counts_for_its_own_question_only", linearizable, &[READ, OVERTAKEN, RESTARTED])
            // A node that starts late sends nothing during short faults, so it needs this run to reorder two messages.
            .scripted("lasting_faults", runs(2), lasting)
            .numbered(12)
            .scripted("echoes_of_many_lives", [10], |draw| echoes(draw, 100, 1)).under(LIMITS)
            .scripted("echoes_of_a_long_life", [11], |draw| echoes(draw, 300, 300)).under(LIMITS)
            .random("late_answers", when(is_even), |draw| trouble(draw, &[Delay, Duplication, Crash]))
            .random("two_lives", 0.., crashes::two_lives)
            .search("two_lives", order(small::two_lives)),

        promise("what_was_acknowledged_survives_crashes", linearizable, &[READ, RESTARTED])
            .numbered(39)
            .random("crashes", 0..12, |draw| trouble(draw, &[Crash]))
            .random("moving_majorities", 12..36, |draw| crashes::moving_majorities(draw, 25))
            .scripted("worn_disks", 36.., |draw| crashes::moving_majorities(draw, crashes::MOST_TURNS)).under(LIMITS)
            .search("any_crash", order(small::any_crash))
            .search("forgotten_write", order(small::forgotten_write))
            .search("same_value_again", order(small::same_value_again)),

        promise("a_write_takes_effect_once", linearizable, &[READ, CUT_OFF])
            .scripted("lasting_faults", runs(1), lasting)
            .numbered(28)
            .random("losses_and_crashes", 0..8, |draw| trouble(draw, &[Loss, OneWay, Crash])).under(CRASHES)
            .random("writer_crashes", 8..12, crashes::writer_crashes).under(CRASHES)
            .random("half_done", 12.., writers::half_done)
            .search("replaced_write", order(small::replaced_write)),

        promise(ANY_HISTORY, linearizable, &[READ, OVERLAPPING, LOST, DUPLICATED, CUT_OFF, RESTARTED])
            .numbered(81)
            .scripted("crowd", [70], |draw| crowd(draw, 4)).under(LIMITS)
            .scripted("lasting_faults", [79], lasting)
            .scripted("echoes_of_the_longest_life", [80], |draw| echoes(draw, 700, u64::MAX)).under(LIMITS)
            .random("forgotten_write", when(|index| index % 3 == 2), crashes::forgotten_write)
            .random("short_faults", 0..24, |draw| trouble(draw, &Kind::ANY))
            .scripted("longest_or_busiest", when(is_extreme), |draw| anything(draw, WRITES)).under(LIMITS)
            .random("any_faults", 24.., |draw| anything(draw, WRITES))
            .search("another_reads", order(small::another_reads)).under(READERS)
            .search("value_comes_back", order(small::value_comes_back)).under(MANY_WRITES)
            .extremes(&Allowed { fits: has_few_writes, ..extreme_faults() }, Counts::USUAL).under(LIMITS)
            .played_by(|seen, _| seen.is_linearizable()),

        promise("a_request_is_answered_once", answered_once, &[READ, DUPLICATED, LOST])
            .random("bad_messages", runs(6), |draw| trouble(draw, &[Duplication, Delay, Loss]))
            .numbered(21)
            .random("crashes", 0..6, |draw| trouble(draw, &[Duplication, Delay, Loss, Crash])).under(CRASHES)
            .scripted("crowd", [6], |draw| crowd(draw, MOST_WAITING / 2)).under(LIMITS)
            .random("any_faults", 7..19, |draw| anything(draw, usize::MAX)).under(LIMITS)
            .scripted("echoes_of_many_lives", [19], |draw| echoes(draw, 100, 1)).under(LIMITS)
            .scripted("lasting_faults", 20.., lasting)
            .search("late_answers", once(small::late_answers))
            .search("resumed_write", once(small::resumed_write)).under(CRASHES)
            .search("resumed_read", once(small::resumed_read)).under(CRASHES)
            .played_by(|seen, _| seen.keeps(AnsweredOnce::default())),

        promise("a_majority_is_enough", answered_in_time, &[WAITED, CUT_OFF, AT_THE_DEAD])
            .random("short_without_restarts", runs(4), |draw| without_restarts(draw, SHORT))
            .random("medium_without_restarts", runs(4), |draw| without_restarts(draw, MEDIUM))
            .random("slow_without_restarts", runs(2), |draw| without_restarts(draw, SLOW))
            .numbered(41)
            .scripted("crowd", [0], |draw| crowd(draw, MOST_WAITING / 2)).under(LIMITS)
            .scripted("longest_outage", [1], |draw| outage(draw, LONGEST)).under(LIMITS)
            .random("long_outage", [2], |draw| outage(draw, LONG)).under(CRASHES)
            .random("long_power_failure", [3, 13], |draw| outage(draw, LONG.with_power_failure())).under(CRASHES)
            .random("medium_outage", [4, 14], |draw| outage(draw, MEDIUM)).under(CRASHES)
            .random("slow_network", [5, 15], |draw| outage(draw, SLOW)).under(CRASHES)
            .scripted("stream_of_requests", [6], |draw| outage(draw, STREAM)).under(LIMITS)
            .random("short_outage", [7, 9], |draw| outage(draw, SHORT)).under(CRASHES)
            .random("short_power_failure", [8], |draw| outage(draw, SHORT.with_power_failure())).under(CRASHES)
            .scripted("lonely_and_busy", [10], |draw| outage(draw, BUSY.lonely())).under(LIMITS)
            .scripted("lonely_for_a_minute", [11], |draw| outage(draw, LONGEST.lonely())).under(LIMITS)
            .scripted("lonely", [12], |draw| outage(draw, LONG.lonely()))
            .scripted("crowd_of_readers", [22], |draw| crowd(draw, 0)).under(LIMITS)
            .scripted("crowd_of_writers", [38], |draw| crowd(draw, MOST_WAITING)).under(LIMITS)
            .scripted("echoes_of_many_lives", [39], |draw| echoes(draw, 100, 1)).under(LIMITS)
            .scripted("most_requests", [40], |draw| outages::most_requests(draw, 60_000)).under(LIMITS)
            .random("any_faults", 16.., |draw| anything(draw, usize::MAX)).under(LIMITS)
            .search("calm", look(nodes, small::calm, Answered::default)).under(CRASHES)
            .extremes(&extreme_faults(), Counts::USUAL).under(LIMITS)
            .triggered(&scenarios::faults_among_few_writes(), 130, Schedules::Any(|_| contract::PROMPT_MS + 100)).under(LIMITS),

        promise("the_number_of_messages_stays_small", cheap, &[READ])
            .numbered(14)
            .scripted("busy", [0, 4, 8], costs::busy)
            .scripted("longest_outage", [1], |draw| costs::outage(draw, LONGEST)).under(LIMITS)
            .scripted("idle", [2, 6], costs::idle)
            .scripted("one_node_down", [3], costs::one_node_down)
            .scripted("slow_network", [5], |draw| costs::outage(draw, SLOW)).under(CRASHES)
            .scripted("most_requests", [7], costs::most_requests).under(LIMITS)
            .scripted("echoes_of_many_lives", [12], |draw| echoes(draw, 100, 1)).under(LIMITS)
            .scripted("longest_without_crashes", [13], costs::no_crashes).under(LIMITS)
            .random("no_crashes", 9.., costs::no_crashes),

        promise("without_faults_each_request_gets_one_answer", one_answer_in_time, &[READ])
            .random("one_write_and_one_read", runs(8), one_write::one_read),

        gathered(MANY_WRITES, &[READ, OVERLAPPING, CUT_OFF]),
        gathered(CRASHES, &[READ, RESTARTED]),
        gathered(LIMITS, &[READ, WAITED]),
    ]
}
