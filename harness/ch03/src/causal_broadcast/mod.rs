//! **No answer before its question.** Nodes that deliver each message after its causes, and wait for nothing else.
//!
//! - [`contract`]: what you implement ([`CausalBroadcast`]), the request ([`Broadcast`]) and your output
//!   ([`Delivered`]).
//! - `table`, below: what is checked.
//! - `rules`: what must hold in a run.
//! - `scenarios`: the runs, and the small clusters that are searched.
//! - `world`: how the nodes are run, and the playground.

pub mod contract;
mod rules;
mod scenarios;
mod world;

use harness::exercise::Exercise;
use harness::exercise::table::{Spec, promise};
use harness::processes::evidence::{CRASHED, CUT_OFF, DUPLICATED, LOST, OVERTAKEN};
use harness::processes::extremes::{Allowed, Counts};
use harness::processes::{self, Clients, Nodes};
use harness::serve::Service;
use search::{Runs, look};
use sim::Local;

use contract::{LONGEST_RUN_MS, MOST_DELAY_MS};
use rules::deliveries::{AtOnce, Deliveries, Part};
use rules::{ANSWER, ORPHAN, REACHED, REPAIRED, SECOND};
use scenarios::kinds::{InTurns, Kind, Turns};
use scenarios::small;
use world::Broadcasting;

pub use contract::{Broadcast, CausalBroadcast, Delivered};

/// The exercise, with `N` as the nodes.
pub fn exercise<N: CausalBroadcast>() -> Exercise {
    with(|configs| Box::new(nodes::<N>(configs)))
}

/// The exercise, with every node in its own process.
pub fn remote() -> Exercise {
    with(processes::remote)
}

/// What each remote process serves, with `N` as every node.
pub fn serve<N: CausalBroadcast>() -> Box<dyn Service> {
    processes::serve(nodes::<N>)
}

fn nodes<N: CausalBroadcast>(configs: Vec<()>) -> Local<Broadcasting, N> {
    Local::new(configs, |_| ())
}

fn with(nodes: Nodes<Broadcasting>) -> Exercise {
    Exercise::from_node_table("ch03", "causal_broadcast", nodes, table(nodes), world::playground())
}

// The scenarios that the promises share.
const CHAIN: Kind = Kind::random("chain", scenarios::chain);
const TROUBLE: Kind = Kind::random("trouble", scenarios::trouble);
const BLINK: Kind = Kind::scripted("blink", scenarios::blink);
const FAULT_FREE: Kind = Kind::scripted("fault_free", scenarios::fault_free);
const STUCK: Kind = Kind::random("stuck", scenarios::stuck);
const HEIRS: Kind = Kind::random("heirs", scenarios::heirs);
const ECHOES: Kind = Kind::random("echoes", scenarios::echoes);
const LONG_CUT: Kind = Kind::scripted("long_cut", scenarios::long_cut);
const HALFWAY: Kind = Kind::scripted("halfway", scenarios::halfway);
const ALONE: Kind = Kind::scripted("alone", scenarios::alone);
const CROWD: Kind = Kind::scripted("crowd", scenarios::crowd);
const STRAGGLER: Kind = Kind::scripted("straggler", scenarios::straggler);
const BUSY: Kind = Kind::scripted("busy", scenarios::busy);
const LONG_LIFE: Kind = Kind::scripted("long_life", scenarios::long_life);
const BURST: Kind = Kind::scripted("burst", scenarios::burst);
const LAG: Kind = Kind::scripted("lag", scenarios::lag);
const BACKLOG: Kind = Kind::scripted("backlog", scenarios::backlog);
const LAST_WITNESS: Kind = Kind::scripted("last_witness", scenarios::last_witness);
const LONG_DEBT: Kind = Kind::scripted("long_debt", scenarios::long_debt);
const BLACKOUT: Kind = Kind::scripted("blackout", scenarios::blackout);
const HALVES: Kind = Kind::scripted("halves", scenarios::halves);

/// The kinds of runs that every promise gets, the simple ones first.
#[rustfmt::skip]
const CHEAP: &[Kind] = &[
    CHAIN, TROUBLE, BLINK, FAULT_FREE, STUCK, HEIRS, ECHOES, LONG_CUT,
    HALFWAY, ALONE, CROWD, STRAGGLER, BUSY, LONG_LIFE,
];

/// Every promise, with its rule, its evidence, and its scenarios and searches.
///
/// Tokens contain the indices of the runs that are made `in_turns`, so those lists never change.
#[rustfmt::skip]
fn table(nodes: Nodes<Broadcasting>) -> Vec<Spec<Clients<Broadcasting>>> {
    let promise = promise::<Clients<Broadcasting>>;
    let mostly = |favourites, expensive| Turns { cheap: CHEAP, favourites, expensive };
    let late = Runs::new(nodes, small::late, || Deliveries::of(Part::All));
    // A node that crashes never restarts, so a crash has no length.
    let allowed = Allowed { delay_ms: MOST_DELAY_MS, pause_ms: 0, crashes: 0, ..Allowed::within(LONGEST_RUN_MS) };
    vec![
        promise("the_origin_delivers_at_once", rules::at_once, &[REACHED])
            .in_turns(14, mostly(&[], &[]))
            .search("two_requests", look(nodes, small::requests, AtOnce::default)),

        promise("a_message_is_delivered_once", rules::once, &[REACHED, DUPLICATED])
            .in_turns(40, mostly(&[ECHOES, TROUBLE, CHAIN, ECHOES, HEIRS, LONG_CUT, ECHOES, LONG_LIFE], &[BACKLOG]))
            .search("late", late.about(|| Deliveries::of(Part::Once)))
            .played(),

        promise("messages_of_one_origin_keep_their_order", rules::in_order, &[SECOND, OVERTAKEN])
            .in_turns(14, mostly(&[], &[]))
            .search("late", late.about(|| Deliveries::of(Part::SameOrigin)))
            .played(),

        promise("no_answer_comes_before_its_question", rules::causes_first, &[ANSWER, OVERTAKEN, CUT_OFF])
            .in_turns(56, mostly(&[CHAIN, TROUBLE, STUCK, CHAIN, HEIRS, TROUBLE, CHAIN, ECHOES], &[BURST, BACKLOG]))
            .search("late", late.about(|| Deliveries::of(Part::Causes)))
            .played(),

        promise("a_message_waits_only_for_its_causes", rules::no_other_waiting, &[ANSWER, CUT_OFF])
            .in_turns(56, mostly(
                &[FAULT_FREE, CHAIN, STUCK, CHAIN, TROUBLE, STUCK, CHAIN, LONG_CUT],
                &[BURST, LAG, BACKLOG],
            )),

        promise("what_was_lost_is_repaired", rules::repaired, &[REPAIRED, LOST])
            .in_turns(64, mostly(
                &[BLINK, LONG_CUT, TROUBLE, ALONE, STUCK, STRAGGLER, BUSY, ALONE],
                &[BACKLOG, LAST_WITNESS],
            ))
            .extremes(&allowed, Counts::USUAL),

        promise("all_survivors_deliver_or_none", rules::all_or_none, &[ORPHAN, CRASHED])
            .in_turns(90, mostly(&[HALFWAY, HEIRS, STUCK, HEIRS, STRAGGLER], &[BACKLOG, LAST_WITNESS])),

        promise("packets_stay_within_the_budget", rules::within_budget, &[REPAIRED, CRASHED])
            .in_turns(34, mostly(&[FAULT_FREE, ALONE], &[LONG_DEBT, BLACKOUT, HALVES])),
    ]
}

#[test]
fn every_schedule_keeps_the_limits_that_the_contract_names() {
    let expensive = [BURST, LAG, BACKLOG, LAST_WITNESS, LONG_DEBT, BLACKOUT, HALVES];
    CHEAP.iter().copied().chain(expensive).for_each(Kind::assert_within_limits);
}
