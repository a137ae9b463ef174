//! **Shards that move.** Groups share the shards of a store, and hand them over while clients keep sending requests.
//!
//! - [`contract`]: what you implement ([`ShardMigration`]), hear ([`Input`]) and answer ([`Answer`]).
//! - `table`, below: what is checked.
//! - `rules`: what must hold in a run.
//! - `scenarios`: the requests, the moves and the faults, and the small clusters that are searched.
//! - `world`: what clients and the controller do, what can be seen of a group, and the playground.

pub mod contract;
mod rules;
mod scenarios;
mod world;

use harness::exercise::Exercise;
use harness::exercise::table::{Spec, gathered, promise, runs, when};
use harness::processes::evidence::{DUPLICATED, LOST, RESTARTED};
use harness::processes::extremes::Counts;
use harness::processes::linearizable::Linearizable;
use harness::processes::triggered::Schedules;
use harness::processes::{self, Clients, Nodes};
use harness::serve::Service;
use search::{About, look};
use sim::Local;
use sim::swarm::Kind::{self, Crash, Delay, Duplication, Loss, OneWay, Partition, Pause, SlowNode};

use rules::{MOVED, OneGroup, READ, REDIRECTED, REPEATED, Recovered};
use scenarios::faults::{self, trouble};
use scenarios::{Pace, calm, small};
use world::{Moving, View};

pub use contract::{Answer, Input, Outcome, ShardMigration};
pub use store::{Assignment, Operation, Request, RequestId, Shard, shard_of};

/// The exercise, with `G` as the groups.
pub fn exercise<G: ShardMigration>() -> Exercise {
    with(|configs| Box::new(nodes::<G>(configs)))
}

/// The exercise, with every node in a process of its own.
pub fn remote() -> Exercise {
    with(processes::remote)
}

/// The service that runs in each process of the remote exercise, with `G` as every group.
pub fn serve<G: ShardMigration>() -> Box<dyn Service> {
    processes::serve(nodes::<G>)
}

fn nodes<G: ShardMigration>(configs: Vec<()>) -> Local<Moving, G> {
    Local::new(configs, View::of)
}

fn with(nodes: Nodes<Moving>) -> Exercise {
    Exercise::from_node_table("ch08", "shard_migration", nodes, table(nodes), world::playground()).never_five()
}

// The checks under which scenarios of other promises count.
const NETWORK: &str = "the_earlier_promises_hold_on_any_network";
const CRASHES: &str = "the_earlier_promises_hold_through_crashes";
const LIMITS: &str = "every_promise_holds_at_the_limits";

// The promises that a breach may name, whichever check has found it.
const STAYS: &str = "what_stays_is_not_disturbed";
const RECOVERS: &str = "all_comes_right_after_the_last_fault";

/// Every promise, with its rule, its evidence, and its scenarios and searches.
///
/// A new scenario says how many `runs` it has. The `numbered` ones share indices like the arms of a `match`: tokens
/// contain those, so they never change. A scenario with the faults of a later stage counts `under` that stage's check.
#[rustfmt::skip]
fn table(nodes: Nodes<Moving>) -> Vec<Spec<Clients<Moving>>> {
    let promise = promise::<Clients<Moving>>;
    let order = |small| look(nodes, small, Linearizable::default);
    let one_group = |small| look(nodes, small, OneGroup::default);
    let recovery = |small| look(nodes, small, Recovered::default);
    vec![
        promise("a_read_returns_what_was_written", rules::linearizable, &[READ])
            .numbered(8)
            .random("no_moves", 0.., calm::still),

        promise("who_does_not_serve_says_so", rules::says_so, &[READ, REDIRECTED])
            .random("first_news_is_late", runs(3), calm::first_news_is_late)
            .numbered(8)
            .random("slow_moves", when(|index| index % 4 == 0), |draw| calm::moving(draw, Pace::Slow)).under(NETWORK)
            .scripted("long_way", when(|index| index % 4 == 1), faults::long_way).under(CRASHES)
            .random("groups_are_down", 0.., faults::down).under(CRASHES),

        promise("a_move_loses_nothing", rules::nothing_lost, &[READ, MOVED])
            .numbered(24)
            .scripted("full_shard", when(|index| index % 6 == 5), calm::full).under(LIMITS)
            .random("moves", 0.., |draw| calm::moving(draw, Pace::Any))
            .search("there_and_back", order(|| small::there_and_back(About::Partitions, 1))).under(NETWORK),

        promise("a_request_takes_effect_once", rules::linearizable, &[READ, MOVED, REPEATED])
            .random("one_move_at_a_time", runs(6), calm::one_move_at_a_time)
            .numbered(30)
            .scripted("long_silence", [9], faults::long_silent).under(LIMITS)
            .random("lost_messages", 0.., |draw| trouble(draw, &[Loss, OneWay, Pause, SlowNode])).under(NETWORK)
            .search("retry_at_the_new_owner", order(small::once)).under(NETWORK)
            .search("write_while_it_leaves", order(small::meanwhile)).under(NETWORK),

        promise("a_shard_has_one_group", rules::one_group, &[READ, MOVED])
            .random("one_move_at_a_time", runs(6), calm::one_move_at_a_time)
            .random("moves_on_a_bad_network", runs(6), |draw| trouble(draw, &[Delay, Loss, Partition])).under(NETWORK)
            .numbered(30)
            .random("crashes_and_delays", 0.., |draw| trouble(draw, &[Crash, Delay, Loss, Partition])).under(CRASHES)
            .search("round_trip", one_group(small::round_trip)).under(CRASHES)
            .search("third_group", one_group(small::further)).under(CRASHES)
            .search("crash_in_a_move", one_group(small::crash)).under(CRASHES)
            .played(),

        promise("a_crash_loses_nothing", rules::nothing_lost, &[READ, MOVED, RESTARTED])
            .numbered(40)
            // At these indices all clients append in turn, so no put hides an operation that was applied twice.
            .scripted("crash_in_a_compaction", when(|index| index % 12 == 5), faults::long_life)
            .random("crashes", 0.., |draw| trouble(draw, &[Crash]))
            .search("crash_in_a_move", order(small::crash))
            .search("retry_after_a_crash", order(small::again))
            .search("delayed_writes", order(small::soon))
            .search("put_that_changes_nothing", order(small::unchanged))
            .search("recovery", recovery(|| small::calm(About::Crashes, 1))),

        promise("late_copies_change_nothing", rules::unchanged, &[READ, MOVED, DUPLICATED])
            .numbered(30)
            // At these indices all clients append in turn.
            .scripted("a_day_later", [11, 23], faults::a_day_later).under(LIMITS)
            .random("back_and_forth", when(|index| index % 5 == 4), faults::back_again)
            .random("copies_and_delays", 0.., |draw| trouble(draw, &[Duplication, Delay]))
            .search("there_and_back", order(|| small::there_and_back(About::Late, 2))),

        promise("every_history_is_linearizable", rules::linearizable, &[READ, MOVED, REPEATED, RESTARTED])
            .numbered(24)
            .random("any_faults", 0.., |draw| trouble(draw, &Kind::ANY))
            .played(),

        promise(STAYS, rules::undisturbed, &[READ, MOVED])
            .random("slow_moves", runs(4), |draw| calm::moving(draw, Pace::Slow))
            .numbered(12)
            .scripted("one_group_hears_late", when(|index| index % 8 > 5), calm::half_known)
            .random("groups_are_down", 0.., faults::down).under(CRASHES),

        promise("a_move_is_quick", rules::quick, &[READ, MOVED])
            .random("slow_moves", runs(3), |draw| calm::moving(draw, Pace::Slow))
            .scripted("much_news_at_once", runs(3), calm::much_news_at_once)
            .numbered(16)
            .scripted("long_way", when(|index| index % 4 == 3), faults::long_way).under(CRASHES)
            .random("groups_are_down", 0.., faults::down).under(CRASHES),

        promise("a_move_takes_few_messages", rules::few_messages, &[READ, MOVED])
            .numbered(8)
            .scripted("one_group_hears_late", when(|index| index % 4 == 1), calm::half_known)
            .scripted("full_shard", when(|index| index % 4 == 3), calm::full)
            .random("one_by_one", 0.., calm::one_by_one),

        promise("nothing_is_left_behind", rules::nothing_left, &[READ, MOVED])
            .numbered(3)
            .scripted("many_moves", [2], calm::restless)
            .random("much_data", 0.., faults::heavy),

        promise(RECOVERS, rules::recovers, &[READ, MOVED])
            .random("lost_messages", runs(10), |draw| trouble(draw, &[Loss, OneWay, Partition])).under(NETWORK)
            .numbered(30)
            .scripted("down_for_30_s", [9], faults::long_gone).under(LIMITS)
            .random("any_faults", 0.., |draw| trouble(draw, &[Crash, Pause, Partition, OneWay, Loss, Duplication]))
            .search("recovery", recovery(|| small::calm(About::Anything, 2)))
            .extremes(&scenarios::allowed(), Counts::USUAL).under(LIMITS)
            .triggered(&scenarios::allowed(), 60, Schedules::Any(|_| contract::LATE_MS + 2 * contract::PATIENCE_MS)).under(LIMITS),

        gathered(NETWORK, &[READ, MOVED, LOST]),
        gathered(CRASHES, &[READ, MOVED, RESTARTED]),
        gathered(LIMITS, &[READ, MOVED]),
    ]
}
