//! **One moment for each reader.** A shard of a store whose transactions read the state of one moment, even while
//! others write, are slow or die.
//!
//! - [`contract`]: what you implement ([`SnapshotIsolation`]).
//! - `table`, below: what is checked.
//! - `rules`: what must hold for all that clients are told, and what shards have to answer.
//! - `scenarios`: the transactions and the faults, and the small stores that are searched.
//! - `world`: the callers, which are the coordinators and the oracle; their messages; and the playground.

pub mod contract;
mod rules;
mod scenarios;
mod world;

use harness::Either;
use harness::exercise::Exercise;
use harness::exercise::table::{Spec, gathered, promise, runs, when};
use harness::processes::evidence::{DUPLICATED, RESTARTED};
use harness::processes::extremes::Counts;
use harness::processes::triggered::Schedules;
use harness::processes::{self, Clients, Nodes};
use harness::serve::Service;
use search::{About, look};
use sim::swarm::Kind::{Crash, Delay, Duplication, Loss, OneWay, Partition, Pause, SlowNode};
use sim::{Local, Pair};

use contract::PATIENCE_MS;
use rules::{ABORTED, ALL, Isolated, MET, READ, SWEPT};
use scenarios::late::{self, Life};
use scenarios::{HEALTHY, MORTAL, Mix, calm, small, trouble, turns, without_sweeps};
use world::Store;
use world::clients::Odd;
use world::coordinators::{Config, Coordinators};
use world::messages::{Call, Shard};

pub use contract::{LOCK_MS, Lock, SnapshotIsolation, Status, Time};

/// The exercise, with `S` as the shards.
pub fn exercise<S: SnapshotIsolation>() -> Exercise {
    with(|configs| Box::new(nodes::<S>(configs)))
}

/// The exercise, with every node in a process of its own.
pub fn remote() -> Exercise {
    with(processes::remote)
}

/// The service that runs in each process of the remote exercise, with `S` as every shard.
pub fn serve<S: SnapshotIsolation>() -> Box<dyn Service> {
    processes::serve(nodes::<S>)
}

fn nodes<S: SnapshotIsolation>(configs: Vec<Either<Config, bool>>) -> Local<Store, Pair<Coordinators, Shard<S>>> {
    Local::new(configs, last_call)
}

fn last_call<S: SnapshotIsolation>(node: &Pair<Coordinators, Shard<S>>) -> Option<Call> {
    if let Pair::Second(shard) = node { shard.call() } else { None }
}

fn with(nodes: Nodes<Store>) -> Exercise {
    Exercise::from_node_table("ch09", "snapshot_isolation", nodes, table(nodes), world::playground())
}

// The checks under which scenarios of other promises count.
const WHOLE: &str = "nobody_sees_half_a_transaction";
const DEATHS: &str = "the_earlier_promises_hold_whoever_dies";
const HARD: &str = "every_promise_holds_in_hard_runs";

/// Every promise, with its rule, its evidence, and its scenarios and searches.
///
/// A new scenario says how many `runs` it has. The `numbered` ones share indices like the arms of a `match`: tokens
/// contain those, so they never change. A scenario with the faults of a later stage counts `under` that stage's check.
#[rustfmt::skip]
fn table(nodes: Nodes<Store>) -> Vec<Spec<Clients<Store>>> {
    let promise = promise::<Clients<Store>>;
    let isolated = |small| look(nodes, small, || Isolated::from(ALL, &[Odd::Back]));
    let decided_once = |small| look(nodes, small, || Isolated::from(&[], &[Odd::Revived]));
    let writers = |keys| Mix { keys, readers: 20, ..HEALTHY };
    let slow = Mix { sleeping: (40, 50, 400), ..HEALTHY };
    let some_die = Mix { dying: 10, sleeping: (15, 400, 900), ..HEALTHY };
    let many_die = Mix { sleeping: (30, 400, 900), ..MORTAL };
    let swept = Mix { sweeps: 15, sleeping: (20, 50, 400), ..HEALTHY };
    let any_faults = &[Crash, Delay, Duplication, Loss, OneWay, Partition, Pause, SlowNode];
    vec![
        promise(rules::READS, rules::all_of_it, &[READ])
            .random("no_lock_is_met", runs(4), turns::no_lock_is_met)
            .numbered(10)
            .scripted("similar_keys", [9], turns::called_alike).under(HARD)
            .random("one_after_another", 0.., |draw| turns::one_after_another(draw, 0..1)).under(DEATHS),

        promise(rules::NOT_REFUSED, rules::not_refused, &[READ])
            .random("rivals", runs(4), move |draw| calm(draw, 24, &writers(2)))
            .random("locks_at_once", runs(8), |draw| without_sweeps(turns::all_at_once(draw, 200)))
            .numbered(24)
            .scripted("similar_keys", [10, 22], turns::called_alike).under(HARD)
            .scripted("after_many_aborts", [11, 23], turns::after_many)
            .random("one_after_another", when(|index| index % 3 == 0), |draw| turns::one_after_another(draw, 0..300))
                .under(DEATHS)
            .random("all_at_once", 0.., |draw| turns::all_at_once(draw, 300)).under(HARD)
            .played().timed(),

        promise(rules::NO_LOST_UPDATE, rules::no_lost_update, &[READ, ABORTED])
            .random("locks_at_once", runs(8), |draw| without_sweeps(turns::all_at_once(draw, 200)))
            .numbered(36)
            .random("writers_of_one_key", when(|index| index % 6 == 0), move |draw| calm(draw, 24, &writers(1)))
            .random("writers_of_two_keys", when(|index| index % 6 == 3), move |draw| calm(draw, 24, &writers(2)))
            .random("a_minute_apart", when(|index| index % 6 == 5), |draw| turns::all_at_once(draw, 60 * PATIENCE_MS))
                .under(HARD)
            .random("all_at_once", 0.., |draw| turns::all_at_once(draw, 1_500)).under(HARD)
            .search("two_writers", isolated(small::two_writers)).under(HARD)
            .played(),

        promise(WHOLE, rules::one_moment, &[READ])
            .random("one_writer_at_a_time", runs(6), turns::one_writer_at_a_time)
            .numbered(30)
            .random("all_at_once", when(|index| index % 3 == 2), |draw| turns::all_at_once(draw, 1_000)).under(HARD)
            .random("some_die", 0.., move |draw| calm(draw, 24, &some_die)).under(DEATHS)
            .search("write_and_read", isolated(|| small::write_and_read(About::Partitions))).under(HARD)
            .played(),

        promise("what_is_aborted_stays_aborted", rules::stays_aborted, &[READ, ABORTED])
            .random("deaths", runs(12), move |draw| without_sweeps(calm(draw, 24, &many_die)))
            .numbered(30)
            .random("deaths_and_sweeps", 0.., move |draw| calm(draw, 24, &many_die)).under(HARD)
            .search("slow_writer", decided_once(small::slow_writer)).under(HARD)
            .played(),

        promise("readers_wait_only_for_who_began_earlier", rules::no_needless_wait, &[READ, MET])
            .random("one_writer_at_a_time", runs(4), turns::one_writer_at_a_time)
            .numbered(10)
            .random("slow_coordinators", 0.., move |draw| calm(draw, 30, &slow)).under(DEATHS)
            .played().timed(),

        promise("the_living_are_left_alone", rules::young_are_spared, &[READ, MET])
            .numbered(20)
            .random("nearly_too_slow", 0.., |draw| turns::one_after_another(draw, 300..440))
            .played().timed(),

        promise("the_dead_stop_nobody", rules::nobody_waits_long, &[READ, MET])
            // This rule judges each status, by which a reader commits or aborts the other half.
            .random("one_writer_at_a_time", runs(2), turns::one_writer_at_a_time).under(WHOLE)
            .numbered(20)
            .random("many_die", 0.., |draw| calm(draw, 24, &Mix { dying: 30, ..HEALTHY }))
            .played_by(rules::old_are_aborted).timed(),

        promise("a_crash_loses_nothing", rules::all_of_it, &[READ, RESTARTED])
            .random("crashes", runs(16), move |draw| without_sweeps(trouble(draw, &swept, &[Crash, Crash, Delay])))
            .numbered(40)
            .random("crashes_and_sweeps", 0.., move |draw| trouble(draw, &swept, &[Crash, Crash, Delay])).under(HARD)
            .search("write_and_read", isolated(|| small::write_and_read(About::Crashes)))
            .search("crash_in_a_sweep", isolated(small::crash_in_a_sweep)).under(HARD),

        promise("late_copies_change_nothing", rules::nothing_comes_back, &[READ, ABORTED, DUPLICATED])
            .random("copies", runs(12), |draw| without_sweeps(late::latecomers(draw)))
            .numbered(40)
            .scripted("status_of_the_forgotten", when(|index| index % 8 == 3), late::asked_late).under(HARD)
            .scripted("a_day_later", when(|index| index % 8 == 5), late::a_day_later).under(HARD)
            .random("copies_and_sweeps", 0.., late::latecomers).under(HARD)
            .search("late_lock", decided_once(small::late_lock)).under(HARD)
            .search("lock_after_abort", decided_once(small::lock_after_abort))
            .search("lock_after_crash", decided_once(small::lock_after_crash)).under(HARD)
            .search("lock_after_sweep", look(nodes, small::lock_after_sweep, || Isolated::from(&[], &[Odd::Forgotten])))
                .under(HARD),

        promise("what_is_old_is_forgotten", rules::nothing_old, &[READ, SWEPT])
            .numbered(6)
            .scripted("long_read", [1], |draw| late::for_years(draw, Life::LongRead))
            .scripted("many_keys", [4], |draw| late::for_years(draw, Life::ManyKeys))
            .scripted("only_aborts", when(|index| index % 3 == 2), |draw| late::for_years(draw, Life::InVain))
            .random("many_transactions", 0.., |draw| late::for_years(draw, Life::Mixed)),

        promise(rules::ISOLATED, rules::isolated_and_answered, &[READ, ABORTED, RESTARTED])
            .numbered(60)
            .random("any_faults", 0.., |draw| trouble(draw, &MORTAL, any_faults))
            .extremes(&scenarios::allowed(), Counts::USUAL).under(HARD)
            .triggered(&scenarios::allowed(), 52, Schedules::Own).under(HARD)
            .played_by(rules::all_of_it),

        gathered(DEATHS, &[READ]),
        gathered(HARD, &[READ, ABORTED, SWEPT, DUPLICATED, RESTARTED]),
    ]
}
