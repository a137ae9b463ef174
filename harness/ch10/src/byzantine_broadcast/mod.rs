//! **One word among liars.** If one correct node delivers a value, all correct nodes deliver it, whatever fewer than a
//! third of the nodes say. This is Bracha's reliable broadcast.
//!
//! - [`contract`]: what you implement ([`ByzantineBroadcast`]), what nodes say ([`Message`]), what you are asked
//!   ([`Ask`]) and what you answer ([`Deliver`]).
//! - `table`, below: what is checked.
//! - `rules`: what must hold in a run.
//! - `scenarios`: the runs, the small clusters that are searched, and the figure.
//! - `world`: how the nodes are run, what liars can do, and the playground.

pub mod contract;
mod rules;
mod scenarios;
mod world;

use harness::NodeId;
use harness::exercise::Exercise;
use harness::exercise::node_table::{Table, check, promise, runs, with_released_runs};
use harness::processes::evidence::{DUPLICATED, HELD_UP, OVERTAKEN};
use harness::processes::extremes::Counts;
use harness::processes::triggered::Schedules;
use harness::processes::{Clients, Nodes};
use search::exhaustive;

use rules::{Agreement, CONTRADICTED, DELIVERED, DeliveredOnce, Delivery, NoForgery, OneVote};
use scenarios::attacks::{
    LARGE_FLOOD, LARGEST_FLOOD, flood, late_support, late_support_after_flood, outsider, straggler,
};
use scenarios::decoys::{self, any_distracted_node, framed, near_miss_votes};
use scenarios::loads::{self, latecomer};
use scenarios::mixed::any_lies;
use scenarios::searches::{self, CORRECT};
use scenarios::thresholds::{self, changing_votes, exposed_liars};
use scenarios::variations::{changed, duplicated, no_copies_to_liars, often_duplicated, silenced};
use scenarios::{Origin, figure, short};
use world::Broadcasting;

pub use contract::{Ask, Broadcast, ByzantineBroadcast, Config, Deliver, Message, PAUSE_MS, SOON_MS, Value};

harness::node_exercise! {
    workload: Broadcasting,
    node: N,
    view: |_| (),
    wire: (|message| message, |message| message),
    exercise: assemble,
    for<N> where N: ByzantineBroadcast
}

/// The types of a schedule's requests and settings, for a test with [`sim()`].
pub mod schedule {
    pub use super::contract::{Ask, Broadcast, Message, Value};
    pub use super::world::Action;
}

fn assemble(nodes: Nodes<Broadcasting>) -> Exercise {
    let table = with_released_runs(table(nodes), include_str!("released_runs.txt"));
    // The violations are not typed: they name liars, which run no handlers and so have no step that a rule could cite.
    Exercise::from_node_table("ch10", "byzantine_broadcast", nodes, table, world::playground())
        .with_figure(move || figure::draw(&Clients { nodes }))
}

// The promises that are named in more than one place.
const VALIDITY: &str = "what_a_correct_node_broadcasts_is_delivered";
const SILENT_NODES: &str = "silent_nodes_stop_nothing";
const AGREEMENT: &str = "no_two_correct_nodes_deliver_different_values";
const TOTALITY: &str = "if_one_correct_node_delivers_all_do";
const NO_FORGERY: &str = "nothing_is_delivered_in_a_false_name";
const DELIVERED_ONCE: &str = "nothing_is_delivered_twice";
const VOTES_ONCE: &str = "a_correct_node_votes_once";

/// The checks of this exercise.
///
/// [`harness::exercise::table`] explains how to read the table. Replay tokens depend on the names of scenarios, so some
/// names differ from those of their functions.
#[rustfmt::skip]
fn table(nodes: Nodes<Broadcasting>) -> Table<Broadcasting> {
    // In a search, the first `CORRECT` nodes are correct, and the one after them lies.
    let delivery = || Delivery::among(CORRECT);
    let no_forgery = || NoForgery::despite(&[NodeId::new(CORRECT)]);
    const ALL_FAULTS: &[&str] = &[DELIVERED, OVERTAKEN, DUPLICATED, HELD_UP];
    vec![
        promise(VALIDITY, rules::validity, ALL_FAULTS)
            .random("no_liars", runs(3), short::no_liars)
            .scripted("disorder", runs(1), short::disorder)
            .random("slow_network", runs(12), short::slow_network),

        promise(SILENT_NODES, rules::validity, &[DELIVERED])
            .random("four_nodes", runs(4), changed(silenced, short::rumours))
            .random("slow_network", runs(12), short::slow_network_with_silent_nodes),

        promise(AGREEMENT, rules::agreement, &[CONTRADICTED])
            .invariant()
            .random("slow_rumours", runs(6), short::slow_rumours)
            .random("rumours", runs(13), short::rumours)
            .scripted("threshold", runs(6), thresholds::large_clusters)
            .search("late", exhaustive(nodes, searches::late, Agreement::default))
            .search("two_faces", exhaustive(nodes, searches::two_faces, Agreement::default)),

        promise(TOTALITY, rules::totality, &[CONTRADICTED])
            .random("slow_rumours", runs(6), short::slow_rumours)
            .random("rumours", runs(13), short::rumours)
            .scripted("threshold", runs(14), thresholds::large_clusters)
            .search("half_truths", exhaustive(nodes, searches::half_truths, delivery))
            .search("two_faces", exhaustive(nodes, searches::two_faces, delivery))
            .extreme("no_echoes_left", 16, |draw, _| thresholds::no_echoes_left(draw)),

        promise(NO_FORGERY, rules::no_forgery, &[CONTRADICTED])
            .invariant()
            .random("slow_rumours", runs(6), short::slow_rumours)
            .random("rumours", runs(13), short::rumours)
            .scripted("threshold", runs(3), thresholds::large_clusters)
            .search("false_names", exhaustive(nodes, searches::false_names, no_forgery))
            .search("unheard_of", exhaustive(nodes, searches::unheard_of, no_forgery)),

        promise(DELIVERED_ONCE, rules::keeps::<DeliveredOnce>, &[DELIVERED, DUPLICATED])
            .invariant()
            .scripted("disorder", runs(1), short::disorder)
            .random("slow_network", runs(8), short::slow_network_with_duplicates),

        promise(VOTES_ONCE, rules::keeps::<OneVote>, &[CONTRADICTED])
            .partial_invariant(rules::one_vote_in_play)
            .random("rumours", runs(12), changed(no_copies_to_liars, short::rumours)),

        check("the_earlier_promises_hold_among_liars", &[DELIVERED])
            .testing(VALIDITY)
                .random("half_hearted", runs(13), short::half_hearted)
                .random("rumours", runs(8), short::slow_rumours)
                .random("more_half_hearted", runs(40), short::half_hearted)
                .search("false_names", exhaustive(nodes, searches::false_names, delivery))
                .extreme("ready_before_any_reason_to_echo", 3, |draw, _| thresholds::ready_before_any_reason_to_echo(draw))
            .testing(DELIVERED_ONCE)
                .random("rumours", runs(8), changed(duplicated, short::rumours))
                .search("half_truths", exhaustive(nodes, searches::half_truths, DeliveredOnce::default)),

        check("every_promise_holds_at_the_limits", &[DELIVERED])
            .testing(VALIDITY)
                .scripted("no_rest", runs(1), loads::no_rest)
                .scripted("backlog", runs(1), loads::backlog)
                .scripted("rush", runs(1), loads::flood_then_requests)
                .scripted("latecomer", runs(1), |draw| latecomer(draw, Origin::Correct))
                .scripted("largest_flood", runs(1), |draw| flood(draw, Origin::Correct, LARGEST_FLOOD))
                .scripted("ambush_of_four", runs(1), decoys::unfinished_among_four)
                .scripted("ambush_of_seven", runs(1), decoys::unfinished_among_seven)
                .scripted("framed", runs(2), framed)
                .scripted("ambush", runs(4), any_distracted_node)
                .scripted("relapse", runs(2), late_support)
                .random("outsider", runs(16), outsider)
                .random("any_lies", runs(43), any_lies)
                // This, `extremes` and `triggered` add scenarios that all exercises share. Their numbers count runs.
                .second_key(scenarios::ordinary::REQUESTS, 3)
                .alternating_keys(scenarios::ordinary::REQUESTS, 2)
            .testing(SILENT_NODES)
                .scripted("straggler", runs(2), straggler)
                .scripted("stream", runs(1), loads::stream)
                .scripted("framed", runs(0), changed(silenced, framed))
                .scripted("ambush", runs(0), changed(silenced, any_distracted_node))
                .scripted("relapse", runs(0), changed(silenced, late_support))
                .random("outsider", runs(0), changed(silenced, outsider))
                .random("any_lies", runs(29), changed(silenced, any_lies))
            .testing(AGREEMENT)
                .scripted("twins", runs(9), decoys::similar_value_pairs)
                .scripted("turncoats", runs(5), changing_votes)
                .scripted("exposed", runs(6), exposed_liars)
                .scripted("siege", runs(2), near_miss_votes)
                .scripted("flood", runs(1), |draw| flood(draw, Origin::Correct, LARGE_FLOOD))
                .scripted("framed", runs(2), framed)
                .scripted("ambush", runs(6), any_distracted_node)
                .scripted("relapse", runs(2), late_support)
                .random("outsider", runs(16), outsider)
                .random("any_lies", runs(16), any_lies)
            .testing(TOTALITY)
                .scripted("nagged", runs(1), |_| thresholds::constant_votes())
                .scripted("latecomer", runs(1), |draw| latecomer(draw, Origin::Liar))
                .scripted("babel", runs(4), decoys::conflicting_values)
                .scripted("largest_flood", runs(1), |draw| flood(draw, Origin::Liar, LARGEST_FLOOD))
                .scripted("turncoats", runs(5), changing_votes)
                .scripted("exposed", runs(5), exposed_liars)
                .scripted("siege", runs(2), near_miss_votes)
                .scripted("framed", runs(2), framed)
                .scripted("ambush", runs(6), any_distracted_node)
                .scripted("relapse", runs(2), late_support)
                .random("outsider", runs(16), outsider)
                .random("any_lies", runs(12), any_lies)
                .extremes(&scenarios::allowed(), Counts::USUAL)
                .triggered(&scenarios::allowed(), 80, Schedules::Own)
            .testing(NO_FORGERY)
                .random("impostors", runs(12), decoys::impostors)
                .scripted("straggler", runs(1), straggler)
                .scripted("turncoats", runs(5), changing_votes)
                .scripted("exposed", runs(5), exposed_liars)
                .scripted("siege", runs(2), near_miss_votes)
                .scripted("flood", runs(1), |draw| flood(draw, Origin::Correct, LARGE_FLOOD))
                .scripted("framed", runs(2), framed)
                .scripted("ambush", runs(6), any_distracted_node)
                .scripted("relapse", runs(2), late_support)
                .random("outsider", runs(4), outsider)
                .random("any_lies", runs(16), any_lies)
            .testing(DELIVERED_ONCE)
                .scripted("crowded", runs(1), changed(often_duplicated, loads::crowded))
                .scripted("siege", runs(1), changed(often_duplicated, near_miss_votes))
                .scripted("turncoats", runs(5), changed(often_duplicated, changing_votes))
                .scripted("straggler", runs(2), changed(often_duplicated, straggler))
                .scripted("relapse_after_a_flood", runs(1), changed(often_duplicated, late_support_after_flood))
                .scripted("framed", runs(2), changed(often_duplicated, framed))
                .scripted("ambush", runs(6), changed(often_duplicated, any_distracted_node))
                .scripted("relapse", runs(2), changed(often_duplicated, late_support))
                .random("outsider", runs(16), changed(often_duplicated, outsider))
                .random("any_lies", runs(46), changed(often_duplicated, any_lies))
            .testing(VOTES_ONCE)
                .scripted("crowded", runs(1), changed(no_copies_to_liars, loads::crowded))
                .scripted("siege", runs(1), changed(no_copies_to_liars, near_miss_votes))
                .scripted("turncoats", runs(5), changed(no_copies_to_liars, changing_votes))
                .scripted("straggler", runs(2), changed(no_copies_to_liars, straggler))
                .scripted("relapse_after_a_flood", runs(1), changed(no_copies_to_liars, late_support_after_flood))
                .scripted("framed", runs(2), changed(no_copies_to_liars, framed))
                .scripted("ambush", runs(6), changed(no_copies_to_liars, any_distracted_node))
                .scripted("relapse", runs(2), changed(no_copies_to_liars, late_support))
                .random("outsider", runs(16), changed(no_copies_to_liars, outsider))
                .random("any_lies", runs(42), changed(no_copies_to_liars, any_lies)),
    ]
}
