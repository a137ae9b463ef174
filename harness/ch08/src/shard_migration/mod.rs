//! **Shards that move.** Groups share the shards of a store, and hand them over while clients keep sending requests.
//!
//! An *assignment* says which group owns which shard. A controller moves shards by publishing assignments.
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
use harness::exercise::node_table::{Table, check, promise, runs, with_released_runs};
use harness::processes::Nodes;
use harness::processes::evidence::{DUPLICATED, LOST, RESTARTED};
use harness::processes::extremes::Counts;
use harness::processes::linearizable::Linearizable;
use harness::processes::triggered::Schedules;
use search::exhaustive;
use sim::swarm::Kind::{self, Crash, Delay, Duplication, Loss, OneWay, Partition, Pause, SlowNode};

use rules::{MOVED, OneGroup, READ, REDIRECTED, REPEATED, Recovered};
use scenarios::faults::{self, with_faults};
use scenarios::{Pace, fault_free, searches};
use world::{Moving, View};

pub use contract::{
    ANSWER_MS, Answer, Input, LATE_MS, MESSAGES_EACH, MOVE_MS, Outcome, PATIENCE_MS, SPARE_BYTES, ShardMigration,
    TURN_MS,
};
pub use store::{Assignment, Operation, Request, RequestId, Shard, shard_of};

harness::node_exercise! {
    workload: Moving,
    node: G,
    view: View::of,
    exercise: assemble,
    for<G> where G: ShardMigration
}

/// The types of a schedule's requests and settings, for a test with [`sim()`].
pub mod schedule {
    pub use super::world::Event;
    pub use store::{Assignment, Operation, Request, RequestId, Shard};
}

fn assemble(nodes: Nodes<Moving>) -> Exercise {
    let table = with_released_runs(table(nodes), include_str!("released_runs.txt"));
    // The contract allows only 2 or 3 groups, so the exercise is never run with five nodes.
    Exercise::from_node_table("ch08", "shard_migration", nodes, table, world::playground()).never_five()
}

// The promises that are named in more than one place.
const SAYS_NOT_MINE: &str = "who_does_not_serve_says_so";
const MOVE_LOSES_NOTHING: &str = "a_move_loses_nothing";
const ONCE: &str = "a_request_takes_effect_once";
const ONE_GROUP: &str = "a_shard_has_one_group";
const DURABLE: &str = "a_crash_loses_nothing";
const LATE_COPIES: &str = "late_copies_change_nothing";
const STAYS: &str = "what_stays_is_not_disturbed";
const QUICK_MOVE: &str = "a_move_is_quick";
const LINEARIZABLE: &str = "every_history_is_linearizable";
const FEW_MESSAGES: &str = "a_move_takes_few_messages";
const NOTHING_LEFT: &str = "nothing_is_left_behind";
const RECOVERS: &str = "all_comes_right_after_the_last_fault";

/// Every check, with its rule, the evidence that it needs, its scenarios and its searches.
///
/// [`harness::exercise::table`] explains how to read the table.
#[rustfmt::skip]
fn table(nodes: Nodes<Moving>) -> Table<Moving> {
    let linearizable = |cluster| exhaustive(nodes, cluster, Linearizable::default);
    let one_group = |cluster| exhaustive(nodes, cluster, OneGroup::default);
    let recovery = |cluster| exhaustive(nodes, cluster, Recovered::default);
    vec![
        promise("a_read_returns_what_was_written", rules::linearizable, &[READ])
            .random("no_moves", runs(8), fault_free::no_moves),

        promise(SAYS_NOT_MINE, rules::redirects_correctly, &[READ, REDIRECTED])
            .random("first_news_is_late", runs(3), fault_free::first_assignment_is_late),

        promise(MOVE_LOSES_NOTHING, rules::nothing_lost, &[READ, MOVED])
            .random("moves", runs(20), |draw| fault_free::moving(draw, Pace::Any)),

        promise(ONCE, rules::linearizable, &[READ, MOVED, REPEATED])
            .random("one_move_at_a_time", runs(6), fault_free::one_move_at_a_time),

        promise(ONE_GROUP, rules::one_group, &[READ, MOVED])
            .invariant()
            .random("one_move_at_a_time", runs(6), fault_free::one_move_at_a_time),

        promise(DURABLE, rules::nothing_lost, &[READ, MOVED, RESTARTED])
            .scripted("crash_in_a_compaction", runs(3), faults::crash_in_a_compaction)
            .random("crashes", runs(37), |draw| with_faults(draw, &[Crash]))
            .search("crash_in_a_move", linearizable(searches::crash))
            .search("retry_after_a_crash", linearizable(searches::retry_after_a_crash))
            .search("delayed_writes", linearizable(searches::delayed_writes))
            .search("put_that_changes_nothing", linearizable(searches::put_that_changes_nothing))
            .search("recovery", recovery(|| searches::recovery(searches::ONE_CRASH)))
            .extreme("crash_on_return", 4, |draw, _| faults::crash_on_return(draw)),

        promise(LATE_COPIES, rules::unchanged, &[READ, MOVED, DUPLICATED])
            .random("back_and_forth", runs(6), faults::back_again)
            .random("copies_and_delays", runs(22), |draw| with_faults(draw, &[Duplication, Delay]))
            .search("there_and_back", linearizable(|| searches::there_and_back(searches::LATE_MESSAGES))),

        promise(LINEARIZABLE, rules::linearizable, &[READ, MOVED, REPEATED, RESTARTED])
            .invariant()
            .random("any_faults", runs(24), |draw| with_faults(draw, &Kind::ANY)),

        promise(STAYS, rules::undisturbed, &[READ, MOVED])
            .random("slow_moves", runs(4), |draw| fault_free::moving(draw, Pace::Slow))
            .scripted("one_group_hears_late", runs(2), fault_free::one_group_hears_late),

        promise(QUICK_MOVE, rules::quick, &[READ, MOVED])
            .random("slow_moves", runs(3), |draw| fault_free::moving(draw, Pace::Slow))
            .scripted("much_news_at_once", runs(3), fault_free::many_assignments_at_once),

        promise(FEW_MESSAGES, rules::few_messages, &[READ, MOVED])
            .scripted("one_group_hears_late", runs(2), fault_free::one_group_hears_late)
            .scripted("full_shard", runs(0), fault_free::full_shard)
            .scripted("most_keys", runs(2), fault_free::most_keys)
            .random("one_by_one", runs(4), fault_free::one_by_one),

        promise(NOTHING_LEFT, rules::nothing_left, &[READ, MOVED])
            .scripted("many_moves", runs(1), fault_free::many_moves)
            .random("much_data", runs(2), faults::much_data)
            .extreme("long_history", 3, |draw, _| fault_free::long_history(draw)),

        promise(RECOVERS, rules::recovers, &[READ, MOVED])
            .random("any_faults", runs(29), |draw| {
                with_faults(draw, &[Crash, Pause, Partition, OneWay, Loss, Duplication])
            })
            .search("recovery", recovery(|| searches::recovery(searches::ANY_FAULTS))),

        check("the_earlier_promises_hold_on_any_network", &[READ, MOVED, LOST])
            .testing(SAYS_NOT_MINE)
                .random("slow_moves", runs(2), |draw| fault_free::moving(draw, Pace::Slow))
            .testing(MOVE_LOSES_NOTHING)
                .search("there_and_back", linearizable(|| searches::there_and_back(searches::ONE_PARTITION)))
            .testing(ONCE)
                .random("lost_messages", runs(29), |draw| with_faults(draw, &[Loss, OneWay, Pause, SlowNode]))
                .search("retry_at_the_new_owner", linearizable(searches::retry_at_the_new_owner))
                .search("write_while_it_leaves", linearizable(searches::write_while_it_leaves))
            .testing(ONE_GROUP)
                .random("moves_on_a_bad_network", runs(6), |draw| with_faults(draw, &[Delay, Loss, Partition]))
            .testing(RECOVERS)
                .random("lost_messages", runs(10), |draw| with_faults(draw, &[Loss, OneWay, Partition]))
                .requests_before_timers(scenarios::ordinary::DURING_A_MOVE, 12),

        check("the_earlier_promises_hold_through_crashes", &[READ, MOVED, RESTARTED])
            .testing(SAYS_NOT_MINE)
                .scripted("long_way", runs(2), faults::long_way)
                .random("groups_are_down", runs(4), faults::groups_are_down)
            .testing(ONE_GROUP)
                .random("crashes_and_delays", runs(30), |draw| with_faults(draw, &[Crash, Delay, Loss, Partition]))
                .search("round_trip", one_group(searches::round_trip))
                .search("third_group", one_group(searches::third_group))
                .search("crash_in_a_move", one_group(searches::crash))
            .testing(STAYS)
                .random("groups_are_down", runs(10), faults::groups_are_down)
            .testing(QUICK_MOVE)
                .scripted("long_way", runs(4), faults::long_way)
                .random("groups_are_down", runs(12), faults::groups_are_down),

        check("every_promise_holds_at_the_limits", &[READ, MOVED])
            .testing(MOVE_LOSES_NOTHING)
                .scripted("full_shard", runs(0), fault_free::full_shard)
                .scripted("most_keys", runs(4), fault_free::most_keys)
                .second_key(scenarios::ordinary::REQUESTS, 2)
                .alternating_keys(scenarios::ordinary::REQUESTS, 2)
            .testing(QUICK_MOVE)
                .steady_stream(scenarios::ordinary::REQUESTS, 2)
            .testing(ONCE)
                .scripted("long_silence", runs(1), faults::long_silence)
            .testing(LATE_COPIES)
                .scripted("a_day_later", runs(2), faults::a_day_later)
                .old_request(scenarios::ordinary::REQUESTS, 2)
            .testing(RECOVERS)
                .scripted("down_for_30_s", runs(1), faults::down_for_30_s)
                .extremes(&scenarios::allowed(), Counts::USUAL)
                // After its last fault, a run goes on for the latest news, the deadline of the recovery, and as long
                // again as a margin.
                .triggered(&scenarios::allowed(), 60, Schedules::Any(|_| LATE_MS + 2 * PATIENCE_MS))
                .outages_until_timers(&scenarios::allowed(), 6, Schedules::Any(|_| LATE_MS + 2 * PATIENCE_MS))
                .restarts(&scenarios::allowed(), 3, Schedules::Any(|_| LATE_MS + 2 * PATIENCE_MS))
                .late_duplicates(&scenarios::allowed(), 8, Schedules::Any(|_| LATE_MS + 2 * PATIENCE_MS)),
    ]
}
