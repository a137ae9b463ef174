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
use harness::exercise::table::{Spec, gathered, promise, runs};
use harness::processes::evidence::{CRASHED, CUT_OFF, DUPLICATED, LOST, OVERTAKEN};
use harness::processes::extremes::{Allowed, Counts};
use harness::processes::triggered::Schedules;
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

// The promises that rules name, whichever check finds the breach.
const BUDGET: &str = "packets_stay_within_the_budget";

// The checks under which scenarios of other promises count.
const CRASHES: &str = "the_earlier_promises_hold_through_crashes";
const LIMITS: &str = "every_promise_holds_at_the_limits";

// The scenarios that the promises share.
const CHAIN: Kind = Kind::random("chain", scenarios::chain);
const TROUBLE: Kind = Kind::random("trouble", scenarios::trouble).under(CRASHES);
const BLINK: Kind = Kind::scripted("blink", scenarios::blink);
const FAULT_FREE: Kind = Kind::scripted("fault_free", scenarios::fault_free);
const STUCK: Kind = Kind::random("stuck", scenarios::stuck).under(CRASHES);
const HEIRS: Kind = Kind::random("heirs", scenarios::heirs).under(CRASHES);
const ECHOES: Kind = Kind::random("echoes", scenarios::echoes);
const LONG_CUT: Kind = Kind::scripted("long_cut", scenarios::long_cut);
const HALFWAY: Kind = Kind::scripted("halfway", scenarios::halfway).under(CRASHES);
const ALONE: Kind = Kind::scripted("alone", scenarios::alone).under(CRASHES);
const CROWD: Kind = Kind::scripted("crowd", scenarios::crowd).under(LIMITS);
const STRAGGLER: Kind = Kind::scripted("straggler", scenarios::straggler).under(LIMITS);
const BUSY: Kind = Kind::scripted("busy", scenarios::busy).under(CRASHES);
const LONG_LIFE: Kind = Kind::scripted("long_life", scenarios::long_life).under(LIMITS);
const BURST: Kind = Kind::scripted("burst", scenarios::burst).under(LIMITS);
const LAG: Kind = Kind::scripted("lag", scenarios::lag).under(LIMITS);
const BACKLOG: Kind = Kind::scripted("backlog", scenarios::backlog).under(LIMITS);
const LAST_WITNESS: Kind = Kind::scripted("last_witness", scenarios::last_witness).under(LIMITS);
const LONG_DEBT: Kind = Kind::scripted("long_debt", scenarios::long_debt).under(LIMITS);
const BLACKOUT: Kind = Kind::scripted("blackout", scenarios::blackout);
const HALVES: Kind = Kind::scripted("halves", scenarios::halves).under(LIMITS);

/// The kinds of runs that every promise gets, the simple ones first.
#[rustfmt::skip]
const CHEAP: &[Kind] = &[
    CHAIN, TROUBLE, BLINK, FAULT_FREE, STUCK, HEIRS, ECHOES, LONG_CUT,
    HALFWAY, ALONE, CROWD, STRAGGLER, BUSY, LONG_LIFE,
];

/// Every promise, with its rule, its evidence, and its scenarios and searches.
///
/// Tokens contain the indices of the runs that are made `in_turns`, so those lists never change. A new scenario says
/// how many `runs` it has. A scenario with the faults of a later stage counts `under` that stage's check.
#[rustfmt::skip]
fn table(nodes: Nodes<Broadcasting>) -> Vec<Spec<Clients<Broadcasting>>> {
    let promise = promise::<Clients<Broadcasting>>;
    let mostly = |favourites, expensive| Turns { cheap: CHEAP, favourites, expensive, keeps: None };
    let late = Runs::new(nodes, small::late, || Deliveries::of(Part::All));
    // A node that crashes never restarts, so a crash has no length.
    let allowed = Allowed { delay_ms: MOST_DELAY_MS, pause_ms: 0, crashes: 0, ..Allowed::within(LONGEST_RUN_MS) };
    vec![
        promise("the_origin_delivers_at_once", rules::at_once, &[REACHED])
            .in_turns(14, mostly(&[], &[]))
            .search("two_requests", look(nodes, small::requests, AtOnce::default)),

        promise("a_message_is_delivered_once", rules::once, &[REACHED, DUPLICATED])
            .in_turns(40, mostly(&[ECHOES, TROUBLE, CHAIN, ECHOES, HEIRS, LONG_CUT, ECHOES, LONG_LIFE], &[BACKLOG]))
            .random("bad_links", runs(3), scenarios::bad_links)
            .search("late", late.about(|| Deliveries::of(Part::Once)))
            .played(),

        promise("messages_of_one_origin_keep_their_order", rules::in_order, &[SECOND, OVERTAKEN])
            .scripted("overtaken", runs(3), scenarios::overtaken)
            .in_turns(14, mostly(&[], &[]))
            .random("bad_links", runs(3), scenarios::bad_links)
            .search("late", late.about(|| Deliveries::of(Part::SameOrigin)))
            .played(),

        promise("no_answer_comes_before_its_question", rules::causes_first, &[ANSWER, OVERTAKEN, CUT_OFF])
            .in_turns(56, mostly(&[CHAIN, TROUBLE, STUCK, CHAIN, HEIRS, TROUBLE, CHAIN, ECHOES], &[BURST, BACKLOG]))
            .random("held_back", runs(3), scenarios::held_back)
            .random("bad_links", runs(4), scenarios::bad_links)
            .search("late", late.about(|| Deliveries::of(Part::Causes)))
            .played(),

        promise("a_message_waits_only_for_its_causes", rules::no_other_waiting, &[ANSWER, CUT_OFF])
            .in_turns(56, mostly(
                &[FAULT_FREE, CHAIN, STUCK, CHAIN, TROUBLE, STUCK, CHAIN, LONG_CUT],
                &[BURST, LAG, BACKLOG],
            ))
            .random("held_back", runs(6), scenarios::held_back)
            .random("bad_links", runs(3), scenarios::bad_links),

        promise("what_was_lost_is_repaired", rules::repaired, &[REPAIRED, LOST])
            .in_turns(64, mostly(
                &[BLINK, LONG_CUT, TROUBLE, ALONE, STUCK, STRAGGLER, BUSY, ALONE],
                &[BACKLOG, LAST_WITNESS],
            ))
            .scripted("unheard", runs(7), scenarios::unheard)
            .scripted("steady_talk", runs(1), scenarios::steady_talk)
            .random("bad_links", runs(4), scenarios::bad_links)
            .extremes(&allowed, Counts::USUAL).under(LIMITS)
            .triggered(&allowed, 120, Schedules::Any(|_| contract::REPAIR_MS + 100)).under(LIMITS),

        promise("all_survivors_deliver_or_none", rules::all_or_none, &[ORPHAN, CRASHED])
            .in_turns(90, Turns {
                keeps: Some(CRASHES),
                ..mostly(&[HALFWAY, HEIRS, STUCK, HEIRS, STRAGGLER], &[BACKLOG, LAST_WITNESS])
            })
            .scripted("left_out", runs(2), scenarios::left_out),

        promise(BUDGET, rules::within_budget, &[REPAIRED])
            .in_turns(34, mostly(&[FAULT_FREE, ALONE], &[LONG_DEBT, BLACKOUT, HALVES]))
            .scripted("unheard", runs(4), scenarios::unheard)
            .random("bad_links", runs(2), scenarios::bad_links)
            .scripted("long_silence", runs(1), scenarios::long_silence).under(LIMITS),

        gathered(CRASHES, &[REACHED, CRASHED]),
        gathered(LIMITS, &[REACHED]),
    ]
}

#[test]
fn every_schedule_keeps_the_limits_that_the_contract_names() {
    let expensive = [BURST, LAG, BACKLOG, LAST_WITNESS, LONG_DEBT, BLACKOUT, HALVES];
    let counted = [
        Kind::scripted("overtaken", scenarios::overtaken),
        Kind::random("bad_links", scenarios::bad_links),
        Kind::random("held_back", scenarios::held_back),
        Kind::scripted("unheard", scenarios::unheard),
        Kind::scripted("steady_talk", scenarios::steady_talk),
        Kind::scripted("left_out", scenarios::left_out),
        Kind::scripted("long_silence", scenarios::long_silence),
    ];
    CHEAP.iter().copied().chain(expensive).chain(counted).for_each(Kind::assert_within_limits);
}
