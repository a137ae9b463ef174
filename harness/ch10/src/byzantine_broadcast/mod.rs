//! **One word among liars.** If one correct node delivers a value, all correct nodes deliver it, whatever fewer than a
//! third of the nodes say.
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
use harness::exercise::table::{Spec, gathered, promise, runs, when};
use harness::processes::evidence::{DUPLICATED, HELD_UP, OVERTAKEN};
use harness::processes::extremes::Counts;
use harness::processes::triggered::Schedules;
use harness::processes::{self, Clients, Nodes};
use harness::serve::Service;
use search::look;
use sim::Local;

use rules::{Agreement, CONTRADICTED, DELIVERED, Delivery, NoForgery, Once, OneVote};
use scenarios::attacks::{general, outsider, relapse, turncoats};
use scenarios::decoys::{self, ambush, latecomer, siege, straggler, threshold};
use scenarios::small::{self, CORRECT};
use scenarios::{Change, LATEST_MS, among, any_cluster, as_drawn, changed, duplicated, silenced, watched};
use scenarios::{figure, loads, short};
use world::Broadcasting;

pub use contract::{Ask, Broadcast, ByzantineBroadcast, Config, Deliver, Message, Value};

/// The exercise, with `N` as the correct nodes.
pub fn exercise<N: ByzantineBroadcast>() -> Exercise {
    with(|configs| Box::new(nodes::<N>(configs)))
}

/// The exercise, with every node in a process of its own.
pub fn remote() -> Exercise {
    with(processes::remote)
}

/// The service that runs in each process of the remote exercise, with `N` as every node.
pub fn serve<N: ByzantineBroadcast>() -> Box<dyn Service> {
    processes::serve(nodes::<N>)
}

fn nodes<N: ByzantineBroadcast>(configs: Vec<Config>) -> Local<Broadcasting, N> {
    Local::new(configs, |_| ()).with_wire(|message| message, |message| message)
}

fn with(nodes: Nodes<Broadcasting>) -> Exercise {
    Exercise::from_node_table("ch10", "byzantine_broadcast", nodes, table(nodes), world::playground())
        .with_figure(move || figure::draw(&Clients { nodes }))
}

// The checks under which scenarios of other promises count.
const VOTES_ONCE: &str = "a_correct_node_votes_once";
const LIARS: &str = "the_earlier_promises_hold_among_liars";
const LIMITS: &str = "every_promise_holds_at_the_limits";

/// Every promise, with its rule, its evidence, and its scenarios and searches.
///
/// The `numbered` scenarios share indices like the arms of a `match`: tokens contain those, so they never change.
/// Several promises end with the same ones, which are [`Shared`].
/// A new scenario says how many `runs` it has. One with the faults of a later stage counts `under` that stage's check.
#[rustfmt::skip]
fn table(nodes: Nodes<Broadcasting>) -> Vec<Spec<Clients<Broadcasting>>> {
    let promise = promise::<Clients<Broadcasting>>;
    let delivery = || Delivery::among(CORRECT);
    let no_forgery = || NoForgery::despite(&[NodeId::new(CORRECT)]);
    const ALL_FAULTS: &[&str] = &[DELIVERED, OVERTAKEN, DUPLICATED, HELD_UP];
    const TWINS: [u64; 9] = [21, 22, 23, 26, 27, 28, 31, 32, 33];
    vec![
        promise("what_a_correct_node_broadcasts_is_delivered", rules::validity, ALL_FAULTS)
            .numbered(90)
            .random("no_liars", 0..3, short::no_liars)
            .scripted("disorder", runs(1), short::disorder)
            .random("slow_network", runs(12), |draw| short::slow_network(draw, false))
            .random("rumours", runs(8), short::slow_rumours).under(LIARS)
            .random("more_half_hearted", runs(40), short::half_hearted).under(LIARS)
            .scripted("no_rest", [5], loads::no_rest).under(LIMITS)
            .scripted("backlog", [34], loads::backlog).under(LIMITS)
            .scripted("rush", [37], loads::rush).under(LIMITS)
            .scripted("latecomer", [66], |draw| latecomer(&mut draw.random, false)).under(LIMITS)
            .scripted("largest_flood", [67], |draw| outsider(draw, false, 1_290)).under(LIMITS)
            .scripted("ambush_of_four", [69], |draw| ambush(among(1, 1), &mut draw.random, 329, 60)).under(LIMITS)
            .scripted("ambush_of_seven", [73], |draw| ambush(among(2, 2), &mut draw.random, 199, 60)).under(LIMITS)
            .random("half_hearted", when(|index| (21..74).contains(&index) && index % 4 == 0), short::half_hearted)
                .under(LIARS)
            .general(as_drawn)
            .search("false_names", look(nodes, small::false_names, delivery)).under(LIARS),

        promise("silent_nodes_stop_nothing", rules::validity, &[DELIVERED])
            .numbered(36)
            .random("four_nodes", 0..4, changed(silenced, short::rumours))
            .random("slow_network", runs(12), |draw| short::slow_network(draw, true))
            .scripted("straggler", [32, 33], |draw| straggler(&mut draw.random, draw.index as usize - 31)).under(LIMITS)
            .scripted("stream", [34], |draw| decoys::stream(&mut draw.random)).under(LIMITS)
            .general(silenced),

        promise("no_two_correct_nodes_deliver_different_values", rules::agreement, &[CONTRADICTED])
            .numbered(90)
            .scripted("twins", TWINS,
                |draw| decoys::twins(&mut draw.random, TWINS.partition_point(|index| *index < draw.index)))
                .under(LIMITS)
            .lying()
            .search("late", look(nodes, small::late, Agreement::default))
            .search("two_faces", look(nodes, small::two_faces, Agreement::default))
            .played(),

        promise("if_one_correct_node_delivers_all_do", rules::totality, &[CONTRADICTED])
            .numbered(90)
            .scripted("nagged", [28], |_| decoys::nagged()).under(LIMITS)
            .scripted("latecomer", [34], |draw| latecomer(&mut draw.random, true)).under(LIMITS)
            .scripted("babel", 44..48, |draw| decoys::babel(&mut draw.random, draw.index as usize - 43)).under(LIMITS)
            .scripted("largest_flood", [66], |draw| outsider(draw, true, 1_290)).under(LIMITS)
            .lying()
            .extremes(&scenarios::allowed(), Counts::USUAL).under(LIMITS)
            .triggered(&scenarios::allowed(), 80, Schedules::Own).under(LIMITS)
            .search("half_truths", look(nodes, small::half_truths, delivery))
            .search("two_faces", look(nodes, small::two_faces, delivery)),

        promise("nothing_is_delivered_in_a_false_name", rules::no_forgery, &[CONTRADICTED])
            .numbered(78)
            // They replace the thresholds in which the origin is a liar.
            .random("impostors", when(|index| (19..33).contains(&index) && index % 5 != 3), |draw| {
                decoys::impostors(any_cluster(&mut draw.random, 1 + draw.index as usize % 4), &mut draw.random)
            }).under(LIMITS)
            .scripted("straggler", [53], |draw| straggler(&mut draw.random, 1)).under(LIMITS)
            .lying()
            .search("false_names", look(nodes, small::false_names, no_forgery))
            .search("unheard_of", look(nodes, small::unheard_of, no_forgery))
            .played(),

        promise("nothing_is_delivered_twice", rules::keeps::<Once>, &[DELIVERED, DUPLICATED])
            .scripted("disorder", runs(1), short::disorder)
            .random("slow_network", runs(8), changed(duplicated, |draw| short::slow_network(draw, false)))
            .numbered(90)
            .random("rumours", 0..8, changed(duplicated, short::rumours)).under(LIARS)
            .repeating(duplicated)
            .search("half_truths", look(nodes, small::half_truths, Once::default)).under(LIARS)
            .played(),

        promise(VOTES_ONCE, rules::keeps::<OneVote>, &[CONTRADICTED])
            .numbered(90)
            .random("rumours", 0..12, changed(watched, short::rumours))
            .repeating(watched)
            .played_by(rules::one_vote_in_play),

        gathered(LIARS, &[DELIVERED]),
        gathered(LIMITS, &[DELIVERED]),
    ]
}

/// Scenarios that several promises have. Each method takes all indices that are left.
trait Shared {
    /// Liars tell different nodes different things, convince some and leave others in the dark.
    fn lying(self) -> Self;
    /// Liars try to make something happen twice.
    fn repeating(self, change: Change) -> Self;
    /// Any cluster, any lies and any faults.
    fn general(self, change: Change) -> Self;
}

#[rustfmt::skip]
impl Shared for Spec<Clients<Broadcasting>> {
    fn lying(self) -> Self {
        self.random("slow_rumours", when(|index| index <= 18 && index % 3 == 2), short::slow_rumours)
            .random("rumours", 0..=18, short::rumours)
            .scripted("threshold", 19..=33, |draw| {
                let nth = draw.index as usize - 19;
                threshold(2 + nth / 5, nth % 5)
            })
            .scripted("turncoats", 48..=52, turncoats).under(LIMITS)
            .scripted("exposed", [34, 53, 54, 55, 56, 57], |draw| {
                let index = draw.index as usize;
                decoys::exposed(&mut draw.random, threshold(1 + index % 2, 2 * (index % 3)), true)
            }).under(LIMITS)
            .scripted("siege", [35, 36], |draw| siege(&mut draw.random, draw.index == 36)).under(LIMITS)
            .scripted("flood", [66], |draw| outsider(draw, false, 300)).under(LIMITS)
            .general(as_drawn)
    }

    fn repeating(self, change: Change) -> Self {
        self.scripted("crowded", [34], changed(change, loads::crowded)).under(LIMITS)
            .scripted("siege", [35], changed(change, |draw| siege(&mut draw.random, false))).under(LIMITS)
            .scripted("turncoats", 48..=52, changed(change, turncoats)).under(LIMITS)
            .scripted("straggler", [53, 54],
                changed(change, |draw| straggler(&mut draw.random, draw.index as usize - 52)))
                .under(LIMITS)
            .scripted("relapse_after_a_flood", [66], changed(change, |draw| relapse(draw, 1, 1_250))).under(LIMITS)
            .general(change)
    }

    fn general(self, change: Change) -> Self {
        self.scripted("framed", [58, 59], changed(change, |draw| decoys::framed(&mut draw.random, draw.index == 59)))
                .under(LIMITS)
            .scripted("ambush", 60..66, changed(change, |draw| {
                let at_ms = if draw.index < 64 { 60 } else { LATEST_MS };
                ambush(any_cluster(&mut draw.random, 1 + draw.index as usize % 4), &mut draw.random, 0, at_ms)
            })).under(LIMITS)
            .scripted("relapse", [70, 71], changed(change, |draw| relapse(draw, draw.index as usize - 69, 0)))
                .under(LIMITS)
            .random("outsider", 74.., changed(change, |draw| {
                outsider(draw, draw.index % 4 >= 2, if draw.index.is_multiple_of(5) { 80 } else { 0 })
            })).under(LIMITS)
            .random("any_lies", 0.., changed(change, general)).under(LIMITS)
    }
}
