//! **A store that always takes a write.** Any two nodes answer, and concurrent values are kept side by side.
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
use harness::exercise::table::{Spec, gathered, promise, runs, when};
use harness::processes::evidence::{CUT_OFF, DELIVERED, DUPLICATED, RESTARTED};
use harness::processes::extremes::Counts;
use harness::processes::triggered::Schedules;
use harness::processes::{self, Clients, Nodes};
use harness::serve::Service;
use search::look;
use sim::Local;

use rules::{AT_HOME, AWAY, COVERED, Fitting, GONE, HANDED, Kept, REPLACING, SETTLED, SIBLINGS, STRANDED};
use rules::{at_home, concurrent, fitting, handed_over, kept, prompt, small_contexts};
use scenarios::{any, brief_contact, crowded, fault_free, growth, handover, loss, pairs, probed, racing, replacing};
use scenarios::{extreme_faults, short, small, without_crashes};
use world::Storing;

pub use contract::{Answer, CausalContext, Config, DynamoQuorum, Key, Operation, Outcome, Request, RequestId, Value};

/// The exercise, with `N` as the nodes.
pub fn exercise<N: DynamoQuorum>() -> Exercise {
    with(|configs| Box::new(nodes::<N>(configs)))
}

/// The exercise, with every node in its own process.
pub fn remote() -> Exercise {
    with(processes::remote)
}

/// What each remote process serves, with `N` as every node.
pub fn serve<N: DynamoQuorum>() -> Box<dyn Service> {
    processes::serve(nodes::<N>)
}

fn nodes<N: DynamoQuorum>(configs: Vec<Config>) -> Local<Storing, N> {
    Local::new(configs, |_| ())
}

fn with(nodes: Nodes<Storing>) -> Exercise {
    Exercise::from_node_table("ch05", "dynamo_quorum", nodes, table(nodes), world::playground())
}

// The checks under which scenarios of other promises count.
const BAD_NETWORK: &str = "the_earlier_promises_hold_on_a_bad_network";
const CRASHES: &str = "the_earlier_promises_hold_through_crashes";
const LIMITS: &str = "every_promise_holds_at_the_limits";

/// Every promise, with its rule, its evidence, and its scenarios and searches.
///
/// A new scenario says how many `runs` it has. The `numbered` ones share indices like the arms of a `match`: tokens
/// contain those, so they never change. A scenario with the faults of a later stage counts `under` that stage's check.
#[rustfmt::skip]
fn table(nodes: Nodes<Storing>) -> Vec<Spec<Clients<Storing>>> {
    let promise = promise::<Clients<Storing>>;
    vec![
        promise("answers_fit_their_requests", fitting, &[SIBLINGS, DELIVERED])
            .scripted("two_siblings", runs(2), short::siblings)
            .random("no_faults", runs(4), fault_free)
            .random("no_crashes", runs(10), |draw| without_crashes(any(draw))).under(BAD_NETWORK)
            .numbered(30)
            .random("any_faults", 0.., any).under(CRASHES)
            .search("resumed", look(nodes, small::resumed, Fitting::default)).under(CRASHES)
            .played(),

        promise("without_faults_a_get_covers_every_put", kept, &[COVERED, DELIVERED])
            .numbered(30)
            .random("racing", when(|index| matches!(index % 10, 5 | 8)), racing)
            .scripted("crowded", when(|index| index % 10 == 9), crowded).under(LIMITS)
            .random("no_faults", 0.., fault_free),

        promise("replaced_values_do_not_return", concurrent, &[SIBLINGS, REPLACING])
            .scripted("two_siblings", runs(4), short::siblings)
            .random("no_faults", runs(8), fault_free)
            .random("no_crashes", runs(16), |draw| without_crashes(replacing(draw))).under(BAD_NETWORK)
            .numbered(80)
            .scripted("crowded", when(|index| index % 12 == 11), crowded).under(LIMITS)
            .random("any_faults", 0.., replacing).under(CRASHES)
            .played(),

        promise("no_answered_put_is_lost", kept, &[COVERED, STRANDED, CUT_OFF])
            .scripted("two_stand_ins", runs(2), short::stand_ins)
            .scripted("busy_stand_ins", runs(1), short::busy_stand_ins)
            .scripted("long_partition", runs(1), short::long_partition)
            .random("no_crashes", runs(24), |draw| without_crashes(any(draw)))
            .numbered(160)
            .random("any_faults", 0.., any).under(CRASHES)
            .search("partitions", look(nodes, small::partitions, Kept::default))
            .search("crashes", look(nodes, small::crashes, Kept::default)).under(CRASHES)
            .extremes(&extreme_faults(), Counts::USUAL).under(LIMITS)
            .triggered(&extreme_faults(), 48, Schedules::Own).under(LIMITS),

        promise("a_put_outlives_any_one_node", kept, &[COVERED, GONE])
            .numbered(300)
            .random("brief_contact", when(|index| index % 5 == 4), brief_contact)
            .random("any_faults", 0.., loss),

        promise("every_home_gets_every_put", at_home, &[AT_HOME, STRANDED])
            .scripted("two_stand_ins", runs(3), short::stand_ins)
            .random("no_crashes", runs(24), |draw| without_crashes(probed(draw)))
            .numbered(200)
            .random("any_faults", 0.., probed).under(CRASHES)
            .triggered(&extreme_faults(), 32, Schedules::Own).under(LIMITS),

        promise("any_two_nodes_are_enough", prompt, &[AWAY])
            .scripted("two_stand_ins", runs(2), short::stand_ins)
            .random("no_crashes", runs(16), |draw| without_crashes(pairs(draw)))
            .scripted("backlog", runs(2), short::backlog)
            .numbered(80)
            .random("any_faults", 0.., pairs).under(CRASHES)
            .triggered(&extreme_faults(), 32, Schedules::Any(|_| contract::REPAIR_MS)).under(LIMITS),

        promise("other_nodes_hand_everything_over", handed_over, &[HANDED])
            .numbered(50)
            .random("any_faults", 0.., handover)
            .triggered(&extreme_faults(), 16, Schedules::Own).under(LIMITS),

        promise("contexts_stay_small", small_contexts, &[SETTLED, REPLACING])
            .numbered(24)
            .random("many_puts", 0.., growth),

        gathered(BAD_NETWORK, &[SIBLINGS, REPLACING, CUT_OFF]),
        gathered(CRASHES, &[COVERED, AT_HOME, AWAY, DUPLICATED, RESTARTED]),
        gathered(LIMITS, &[COVERED]),
    ]
}
