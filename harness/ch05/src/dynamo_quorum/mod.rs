//! **A store that always takes a write.** Any two nodes answer, and concurrent values are kept side by side.
//!
//! Each key has three *homes*, which are its replicas. Any other node is a *stand-in* for that key, and may take a put
//! for the homes, as in Dynamo's sloppy quorums and hinted handoff. A get *covers* a put if it returns its value, or
//! one that replaces it.
//!
//! - [`contract`]: what you implement ([`DynamoQuorum`]), its requests ([`Request`]) and its answers ([`Answer`]).
//! - `table`, below: what is checked.
//! - `rules`: what must hold in a run.
//! - `scenarios`: the runs, and the small clusters that are searched.
//! - `world`: how the nodes are run, and the playground.

pub mod contract;
mod rules;
mod scenarios;
mod world;

use harness::exercise::Exercise;
use harness::exercise::node_table::{Table, check, promise, runs, with_released_runs};
use harness::processes::Nodes;
use harness::processes::evidence::{CUT_OFF, DELIVERED, DUPLICATED, RESTARTED};
use harness::processes::extremes::Counts;
use harness::processes::triggered::Schedules;
use search::exhaustive;

use rules::{AT_HOME, AWAY, AnswersFit, COVERED, GONE, HANDED, NoPutLost, REPLACING, SETTLED, SIBLINGS, STRANDED};
use rules::{answered_in_time, answers_fit, handed_over, homes_get_puts, no_put_lost, small_contexts, stays_replaced};
use scenarios::no_faults::{crowded, fault_free, get_during_a_handoff, racing};
use scenarios::with_faults::{any, brief_contact, growth, handover, node_loss, pairs, probed, replacing};
use scenarios::{extreme_faults, short, small, without_crashes};
use world::Storing;

pub use contract::{
    Answer, CONTEXT_BYTES_PER_NODE, CausalContext, Config, DELAY_MS, DISK_BYTES, DISK_BYTES_PER_KEY, DynamoQuorum, Key,
    Operation, Outcome, PROMPT_MS, PUTS, REPAIR_MS, REQUESTS, RESTARTS, RUN_MS, Request, RequestId, Value,
};

harness::node_exercise! {
    workload: Storing,
    node: N,
    view: |_| (),
    exercise: assemble,
    for<N> where N: DynamoQuorum
}

/// The types of the requests and the settings in a schedule, for a test with [`sim()`].
pub mod schedule {
    pub use super::contract::RequestId;
    pub use super::world::{Ask, Layout};
}

fn assemble(nodes: Nodes<Storing>) -> Exercise {
    let table = with_released_runs(table(nodes), include_str!("released_runs.txt"));
    Exercise::from_node_table("ch05", "dynamo_quorum", nodes, table, world::playground())
}

// The promises that are named in more than one place.
const ANSWERS_FIT: &str = "answers_fit_their_requests";
const GET_COVERS_PUTS: &str = "without_faults_a_get_covers_every_put";
const STAYS_REPLACED: &str = "replaced_values_do_not_return";
const NO_PUT_LOST: &str = "no_answered_put_is_lost";
const HOMES_GET_PUTS: &str = "every_home_gets_every_put";
const TWO_ARE_ENOUGH: &str = "any_two_nodes_are_enough";
const HANDOVER: &str = "other_nodes_hand_everything_over";
const OUTLIVES_A_NODE: &str = "a_put_outlives_any_one_node";
const SMALL_CONTEXTS: &str = "contexts_stay_small";

/// The checks of this exercise.
///
/// [`harness::exercise::table`] explains the notation.
#[rustfmt::skip]
fn table(nodes: Nodes<Storing>) -> Table<Storing> {
    vec![
        promise(ANSWERS_FIT, answers_fit, &[SIBLINGS, DELIVERED])
            .invariant()
            .scripted("two_siblings", runs(2), short::siblings)
            .random("no_faults", runs(4), fault_free),

        promise(GET_COVERS_PUTS, no_put_lost, &[COVERED, DELIVERED])
            .random("racing", runs(6), racing)
            .random("no_faults", runs(21), fault_free),

        promise(STAYS_REPLACED, stays_replaced, &[SIBLINGS, REPLACING])
            .invariant()
            .scripted("two_siblings", runs(4), short::siblings)
            .random("no_faults", runs(8), fault_free),

        promise(NO_PUT_LOST, no_put_lost, &[COVERED, STRANDED, CUT_OFF])
            .scripted("two_stand_ins", runs(2), short::stand_ins)
            .scripted("busy_stand_ins", runs(1), short::busy_stand_ins)
            .scripted("long_partition", runs(1), short::long_partition)
            .random("no_crashes", runs(24), |draw| without_crashes(any(draw)))
            .search("partitions", exhaustive(nodes, small::partitions, NoPutLost::default)),

        promise(OUTLIVES_A_NODE, no_put_lost, &[COVERED, GONE])
            .random("brief_contact", runs(60), brief_contact)
            .random("any_faults", runs(240), node_loss),

        promise(HOMES_GET_PUTS, homes_get_puts, &[AT_HOME, STRANDED])
            .scripted("two_stand_ins", runs(3), short::stand_ins)
            .random("no_crashes", runs(24), |draw| without_crashes(probed(draw)))
            .extreme("busy_homes", 2, |draw, _| short::busy_homes(draw)),

        promise(TWO_ARE_ENOUGH, answered_in_time, &[AWAY])
            .scripted("two_stand_ins", runs(2), short::stand_ins)
            .random("no_crashes", runs(16), |draw| without_crashes(pairs(draw)))
            .scripted("backlog", runs(2), short::backlog)
            .requests_before_timers(scenarios::ordinary::REQUESTS, 12),

        promise(HANDOVER, handed_over, &[HANDED])
            .random("any_faults", runs(50), handover),

        promise(SMALL_CONTEXTS, small_contexts, &[SETTLED, REPLACING])
            .random("many_puts", runs(24), growth)
            .second_key(scenarios::ordinary::REQUESTS, 4)
            .alternating_keys(scenarios::ordinary::REQUESTS, 4),

        check("the_earlier_promises_hold_on_a_bad_network", &[SIBLINGS, REPLACING, CUT_OFF])
            .testing(ANSWERS_FIT)
                .random("no_crashes", runs(10), |draw| without_crashes(any(draw)))
            .testing(STAYS_REPLACED)
                .random("no_crashes", runs(16), |draw| without_crashes(replacing(draw))),

        check("the_earlier_promises_hold_through_crashes", &[COVERED, AT_HOME, AWAY, DUPLICATED, RESTARTED])
            .testing(ANSWERS_FIT)
                .random("any_faults", runs(30), any)
                .search("resumed", exhaustive(nodes, small::resumed, AnswersFit::default))
            .testing(STAYS_REPLACED)
                .random("any_faults", runs(74), replacing)
            .testing(NO_PUT_LOST)
                .random("any_faults", runs(160), any)
                .search("crashes", exhaustive(nodes, small::crashes, NoPutLost::default))
            .testing(HOMES_GET_PUTS)
                .random("any_faults", runs(200), probed)
            .testing(TWO_ARE_ENOUGH)
                .random("any_faults", runs(80), pairs),

        check("every_promise_holds_at_the_limits", &[COVERED])
            .testing(GET_COVERS_PUTS)
                .scripted("crowded", runs(3), crowded)
                .second_key(scenarios::ordinary::REQUESTS, 2)
                .extreme("get_during_a_handoff", 3, |draw, _| get_during_a_handoff(draw))
            .testing(STAYS_REPLACED)
                .scripted("crowded", runs(6), crowded)
            .testing(NO_PUT_LOST)
                .extremes(&extreme_faults(), Counts::USUAL)
                .triggered(&extreme_faults(), 36, Schedules::Own)
                .restarts(&extreme_faults(), 4, Schedules::Own)
                .late_duplicates(&extreme_faults(), 8, Schedules::Own)
            .testing(HOMES_GET_PUTS)
                .triggered(&extreme_faults(), 24, Schedules::Own)
                .outages_until_timers(&extreme_faults(), 6, Schedules::Own)
                .restarts(&extreme_faults(), 4, Schedules::Own)
            .testing(TWO_ARE_ENOUGH)
                .triggered(&extreme_faults(), 25, Schedules::Any(|_| contract::REPAIR_MS))
                .outages_until_timers(&extreme_faults(), 6, Schedules::Any(|_| contract::REPAIR_MS))
                .steady_stream(scenarios::ordinary::REQUESTS, 4)
            .testing(HANDOVER)
                .triggered(&extreme_faults(), 16, Schedules::Own)
                .outages_until_timers(&extreme_faults(), 6, Schedules::Own)
                .late_duplicates(&extreme_faults(), 8, Schedules::Own),
    ]
}
