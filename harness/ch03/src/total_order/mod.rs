//! **One order for all.** Each multicast goes to some of the nodes, and all nodes deliver in one common order.
//!
//! A *wave* is a group of concurrent random multicasts, with the run's faults placed around it. A node has a
//! *head start*, or is *ahead*, if it has multicast to itself and so advanced its logical clock.
//!
//! - [`contract`]: what you implement ([`TotalOrder`]), the request ([`Multicast`]) and your output ([`Delivered`]).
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
use harness::exercise::table::Check;
use harness::processes::evidence::{DUPLICATED, HELD_UP, OVERTAKEN};
use harness::processes::extremes::{Allowed, Counts};
use harness::processes::triggered::Schedules;
use harness::processes::{Clients, Nodes};
use search::exhaustive;

use rules::deliveries::{Everywhere, Once, OneOrder, SendersOrder};
use rules::{ALL_DELIVERED, DURING_PAUSE};
use scenarios::builder::{LONG_MS, MEDIUM_PAUSE_MS};
use scenarios::generators::{delayed, duplicated, fault_free, faulty, own_faults, then_idle};
use scenarios::{general, limits, ordinary, pauses, slow_links, small};
use world::Multicasting;

pub use contract::{
    APART_MS, DELIVERY_MS, Delivered, LATE_MS, MAX_MESSAGES, MAX_NODES, MAX_RUN_MS, MESSAGE_MS, Multicast, TALK_MS,
    TotalOrder,
};

harness::node_exercise! {
    workload: Multicasting,
    node: N,
    view: |_| (),
    exercise: assemble,
    for<N> where N: TotalOrder
}

/// The types that a schedule of this exercise contains, for a test with [`sim()`].
pub mod schedule {
    pub use super::contract::Multicast;
    pub use super::world::Ask;
}

fn assemble(nodes: Nodes<Multicasting>) -> Exercise {
    // The file fixes the indices of the runs, because replay tokens depend on them.
    let table = with_released_runs(table(nodes), include_str!("released_runs.txt"));
    Exercise::from_node_table("ch03", "total_order", nodes, table, world::playground())
}

// The promises that are named in more than one place.
const IN_TIME: &str = "every_addressee_delivers_in_time";
const ONCE: &str = "a_multicast_is_delivered_once";
const PAIRS_AGREE: &str = "two_nodes_agree_on_the_order";
const NO_CYCLE: &str = "the_orders_form_no_cycle";
const SENDERS_ORDER: &str = "the_order_of_a_sender_is_kept";
const NOT_STUCK: &str = "nothing_is_stuck_after_faults";
const ONLY_PARTICIPANTS: &str = "only_participants_exchange_messages";
const OTHERS_GO_ON: &str = "a_pause_holds_up_no_other_group";

/// The checks of this exercise. [`harness::exercise::table`] explains how to read them.
///
/// `fault_free`, `delayed`, `duplicated` and `faulty` choose the faults of a scenario, and `own_faults` leaves that to
/// the scenario. `then_idle` extends the runs of small clusters to a minute.
#[rustfmt::skip]
fn table(nodes: Nodes<Multicasting>) -> Table<Multicasting> {
    vec![
        promise(IN_TIME, rules::in_time, &[ALL_DELIVERED])
            .random("one_sender", runs(6), fault_free(general::one_sender))
            .random("few_of_many", runs(4), general::fault_free_few_of_many)
            .random("waves", runs(23), fault_free(general::waves))
            .steady_stream(ordinary::REQUESTS, 13),

        promise(ONCE, rules::once, &[ALL_DELIVERED, DUPLICATED])
            .invariant()
            .scripted("late_echo", runs(4), pauses::late_duplicates)
            .scripted("slow_ring", runs(2), own_faults(pauses::slow_ring))
            .random("long_pause", runs(4), faulty(pauses::long_pause))
            .random("one_sender", runs(6), duplicated(general::one_sender))
            .random("few_of_many", runs(4), duplicated(general::few_of_many))
            .random("waves", runs(13), duplicated(general::waves))
            .search("duplicate", exhaustive(nodes, small::duplicate, Once::default)),

        promise(PAIRS_AGREE, rules::pairs_agree, &[ALL_DELIVERED])
            .invariant()
            .random("calm_waves", runs(5), fault_free(general::waves))
            .random("delayed_waves", runs(16), delayed(general::waves))
            .random("slow_link", runs(8), slow_links::slow_link),

        promise(NO_CYCLE, rules::no_cycle, &[ALL_DELIVERED])
            .invariant()
            .random("calm_waves", runs(18), fault_free(general::waves))
            .random("rings", runs(16), delayed(general::rings))
            .random("delayed_waves", runs(16), delayed(general::waves))
            .random("slow_link", runs(8), slow_links::slow_link)
            .scripted("two_slow_links", runs(2), slow_links::two_slow_links),

        promise(SENDERS_ORDER, rules::senders_order, &[ALL_DELIVERED])
            .invariant()
            .random("calm_waves", runs(8), fault_free(general::waves))
            .scripted("one_then_another", runs(6), slow_links::follow_up)
            .random("delayed_series", runs(16), delayed(general::one_sender)),

        promise(NOT_STUCK, rules::in_time, &[ALL_DELIVERED, DUPLICATED, HELD_UP])
            .scripted("late_echo", runs(4), own_faults(pauses::late_duplicates))
            .scripted("afterthought", runs(3), own_faults(slow_links::follow_up))
            .random("straggler", runs(9), own_faults(slow_links::straggler))
            .scripted("slow_ring", runs(3), own_faults(pauses::slow_ring))
            .random("long_pause", runs(6), faulty(pauses::long_pause))
            .random("one_sender", runs(9), faulty(general::one_sender))
            .random("few_of_many", runs(6), faulty(general::few_of_many))
            .random("waves", runs(7), faulty(general::waves))
            .search("recovery", exhaustive(nodes, small::recovery, Everywhere::default)),

        promise(ONLY_PARTICIPANTS, rules::only_participants, &[ALL_DELIVERED])
            .random("calm_and_sparse", runs(6), fault_free(general::sparse))
            .scripted("calm_waves", runs(1), then_idle(fault_free(general::waves))),

        promise(OTHERS_GO_ON, rules::others_go_on, &[DURING_PAUSE])
            .random("apart", runs(20), pauses::separate_groups),

        through_faults(nodes),
        at_the_limits(),
    ]
}

/// The check that tests the earlier promises with duplicates and pauses as well as delays.
#[rustfmt::skip]
fn through_faults(nodes: Nodes<Multicasting>) -> Check<Clients<Multicasting>> {
    check("the_earlier_promises_hold_through_faults", &[ALL_DELIVERED, DUPLICATED, OVERTAKEN])
        .testing(PAIRS_AGREE)
            .scripted("afterthought", runs(1), own_faults(slow_links::follow_up))
            .random("straggler", runs(4), own_faults(slow_links::straggler))
            .scripted("slow_ring", runs(2), own_faults(pauses::slow_ring))
            .random("long_pause", runs(2), faulty(pauses::long_pause))
            .random("one_sender", runs(3), faulty(general::one_sender))
            .random("few_of_many", runs(2), faulty(general::few_of_many))
            .random("waves", runs(2), faulty(general::waves))
            .search("shared", exhaustive(nodes, small::shared, OneOrder::pairwise))
        .testing(NO_CYCLE)
            .scripted("afterthought", runs(4), own_faults(slow_links::follow_up))
            .random("straggler", runs(24), own_faults(slow_links::straggler))
            .scripted("slow_ring", runs(4), own_faults(pauses::slow_ring))
            .random("long_pause", runs(16), faulty(pauses::long_pause))
            .random("one_sender", runs(24), faulty(general::one_sender))
            .random("few_of_many", runs(21), faulty(general::few_of_many))
            .random("waves", runs(27), faulty(general::waves))
            .search("ring", exhaustive(nodes, small::ring, OneOrder::acyclic))
        .testing(SENDERS_ORDER)
            .scripted("afterthought", runs(3), own_faults(slow_links::follow_up))
            .random("straggler", runs(9), own_faults(slow_links::straggler))
            .scripted("slow_ring", runs(3), own_faults(pauses::slow_ring))
            .random("long_pause", runs(6), faulty(pauses::long_pause))
            .random("one_sender", runs(9), faulty(general::one_sender))
            .random("few_of_many", runs(6), faulty(general::few_of_many))
            .random("waves", runs(5), faulty(general::waves))
            .search("three_in_a_row", exhaustive(nodes, small::one_sender, SendersOrder::default))
        .testing(ONLY_PARTICIPANTS)
            .random("sparse", runs(6), general::sparse_with_faults)
            .random("straggler", runs(3), then_idle(own_faults(slow_links::straggler)))
            .random("long_pause", runs(2), then_idle(faulty(pauses::long_pause)))
            .random("one_sender", runs(2), then_idle(faulty(general::one_sender)))
            .random("few_of_many", runs(0), then_idle(faulty(general::few_of_many)))
            .random("waves", runs(1), then_idle(faulty(general::waves)))
}

/// The check that tests the promises with the most nodes, the most multicasts and the longest silences.
#[rustfmt::skip]
fn at_the_limits() -> Check<Clients<Multicasting>> {
    let allowed = Allowed { loss: false, crashes: 0, delay_ms: LATE_MS, ..Allowed::within(MAX_RUN_MS) };
    check("every_promise_holds_at_the_limits", &[ALL_DELIVERED])
        .testing(IN_TIME)
            .scripted("many_senders", runs(1), fault_free(limits::many_senders))
            .scripted("crowd", runs(2), fault_free(limits::crowd))
            .scripted("hundreds", runs(2), limits::fault_free_hundreds)
            .scripted("silence", runs(2), fault_free(general::silence))
        .testing(ONCE)
            .scripted("many_senders", runs(1), duplicated(limits::many_senders))
            .scripted("crowd", runs(2), duplicated(limits::crowd))
            .scripted("hundreds", runs(2), duplicated(limits::hundreds))
            .scripted("silence", runs(2), duplicated(general::silence))
        .testing(PAIRS_AGREE)
            .scripted("hundreds_twice", runs(1), own_faults(limits::hundreds_twice))
            .scripted("hundreds_late", runs(0), own_faults(limits::hundreds_late))
            .scripted("hundreds_paused", runs(0), own_faults(limits::hundreds_paused))
            .scripted("many_senders_twice", runs(1), own_faults(limits::many_senders_twice))
            .scripted("many_senders", runs(0), faulty(limits::many_senders))
            .scripted("crowd", runs(1), faulty(limits::crowd))
            .scripted("silence", runs(1), faulty(general::silence))
        .testing(NO_CYCLE)
            .scripted("hundreds_twice", runs(1), own_faults(limits::hundreds_twice))
            .scripted("hundreds_late", runs(1), own_faults(limits::hundreds_late))
            .scripted("hundreds_paused", runs(1), own_faults(limits::hundreds_paused))
            .scripted("many_senders_twice", runs(1), own_faults(limits::many_senders_twice))
            .scripted("many_senders", runs(2), faulty(limits::many_senders))
            .scripted("crowd", runs(3), faulty(limits::crowd))
            .scripted("silence", runs(3), faulty(general::silence))
            .second_key(ordinary::REQUESTS, 4)
            .alternating_keys(ordinary::REQUESTS, 2)
        .testing(SENDERS_ORDER)
            .scripted("hundreds_twice", runs(1), own_faults(limits::hundreds_twice))
            .scripted("hundreds_late", runs(1), own_faults(limits::hundreds_late))
            .scripted("hundreds_paused", runs(1), own_faults(limits::hundreds_paused))
            .scripted("many_senders_twice", runs(1), own_faults(limits::many_senders_twice))
            .scripted("many_senders", runs(1), faulty(limits::many_senders))
            .scripted("crowd", runs(3), faulty(limits::crowd))
            .scripted("silence", runs(3), faulty(general::silence))
        .testing(NOT_STUCK)
            .scripted("backlog", runs(1), own_faults(|draw| pauses::backlog(draw, MEDIUM_PAUSE_MS)))
            .scripted("long_backlog", runs(1), own_faults(|draw| pauses::backlog(draw, LONG_MS)))
            .scripted("hundreds_twice", runs(1), own_faults(limits::hundreds_twice))
            .scripted("hundreds_late", runs(1), own_faults(limits::hundreds_late))
            .scripted("hundreds_paused", runs(1), own_faults(limits::hundreds_paused))
            .scripted("many_senders_twice", runs(1), own_faults(limits::many_senders_twice))
            .scripted("many_senders", runs(1), faulty(limits::many_senders))
            .scripted("crowd", runs(3), faulty(limits::crowd))
            .scripted("silence", runs(3), faulty(general::silence))
            .extremes(&allowed, Counts::USUAL)
            // 80 runs. Each outlasts its last fault by more than `LATE_MS + DELIVERY_MS`, when deliveries are due.
            .triggered(&allowed, 80, Schedules::Any(|_| 2 * LATE_MS))
        .testing(ONLY_PARTICIPANTS)
            .scripted("hundreds_twice", runs(1), then_idle(own_faults(limits::hundreds_twice)))
            .scripted("hundreds_late", runs(0), then_idle(own_faults(limits::hundreds_late)))
            .scripted("hundreds_paused", runs(0), then_idle(own_faults(limits::hundreds_paused)))
            .scripted("many_senders_twice", runs(1), then_idle(own_faults(limits::many_senders_twice)))
            .scripted("many_senders", runs(0), then_idle(faulty(limits::many_senders)))
            .scripted("silence", runs(1), then_idle(faulty(general::silence)))
}
