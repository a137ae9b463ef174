//! **One order for all.** Each multicast goes to some of the nodes, and all nodes deliver in one common order.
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

use harness::exercise::table::{Spec, gathered, promise, runs, when};
use harness::exercise::{Draw, Exercise};
use harness::processes::evidence::{DUPLICATED, HELD_UP, OVERTAKEN};
use harness::processes::extremes::{Allowed, Counts};
use harness::processes::triggered::Schedules;
use harness::processes::{self, Clients, Nodes};
use harness::serve::Service;
use search::look;
use sim::Local;

use contract::{LATE_MS, LONGEST_RUN_MS};
use rules::deliveries::{Everywhere, Once, OneOrder, SendersOrder};
use rules::{COMPLETE, DURING_PAUSE};
use scenarios::cases::{Case, Cases};
use scenarios::{LONG_MS, backlog, calm, delayed, duplicated, faulty, late_echo, small, watched, waves};
use world::Multicasting;

pub use contract::{Delivered, Multicast, TotalOrder};

/// The exercise, with `N` as the nodes.
pub fn exercise<N: TotalOrder>() -> Exercise {
    with(|configs| Box::new(nodes::<N>(configs)))
}

/// The exercise, with every node in a process of its own.
pub fn remote() -> Exercise {
    with(processes::remote)
}

/// The service that each process of the remote exercise runs, with `N` as every node.
pub fn serve<N: TotalOrder>() -> Box<dyn Service> {
    processes::serve(nodes::<N>)
}

fn nodes<N: TotalOrder>(configs: Vec<()>) -> Local<Multicasting, N> {
    Local::new(configs, |_| ())
}

fn with(nodes: Nodes<Multicasting>) -> Exercise {
    Exercise::from_node_table("ch03", "total_order", nodes, table(nodes), world::playground())
}

// The checks that the table names more than once.
const IN_TIME: &str = "every_addressee_delivers_in_time";
const ONCE: &str = "a_multicast_is_delivered_once";
const NOT_STUCK: &str = "nothing_is_stuck_after_faults";
const FAULTS: &str = "the_earlier_promises_hold_through_faults";
const LIMITS: &str = "every_promise_holds_at_the_limits";

/// Shapes of runs that go with any faults, or with none. The last one takes all indices that are left.
#[rustfmt::skip]
const SHAPES: &[Case] = &[
    Case::scripted("many_senders", |index| matches!(index, 21 | 41 | 61), scenarios::many_senders).under(LIMITS),
    Case::scripted("crowd", |index| index % 20 == 8, scenarios::crowd).under(LIMITS),
    Case::scripted("hundreds", |index| matches!(index, 9 | 29 | 49), scenarios::hundreds).under(LIMITS),
    Case::scripted("silence", |index| index % 20 == 13, scenarios::silence).under(LIMITS),
    Case::random("one_sender", |index| matches!(index % 20, 5 | 12 | 19), scenarios::one_sender),
    Case::random("few_of_many", |index| matches!(index % 20, 6 | 9 | 16), scenarios::few_of_many),
    Case::random("waves", |_| true, waves),
];

const SLOW_RING: Case =
    Case::scripted("slow_ring", |index| index % 20 == 2 && index < 80, |draw, _| scenarios::slow_ring(draw));
const LONG_PAUSE: Case = Case::random("long_pause", |index| index % 10 == 7, scenarios::long_pause);

/// Runs whose faults aim at a certain moment.
#[rustfmt::skip]
const AIMED: &[Case] = &[
    Case::scripted("hundreds_twice", |index| index == 9, scenarios::hundreds_twice).under(LIMITS),
    Case::scripted("hundreds_late", |index| index == 29, scenarios::hundreds_late).under(LIMITS),
    Case::scripted("hundreds_paused", |index| index == 49, scenarios::hundreds_paused).under(LIMITS),
    Case::scripted("many_senders_twice", |index| index == 21, scenarios::many_senders_twice).under(LIMITS),
    Case::scripted("afterthought", |index| index % 20 == 18 && index < 80, |draw, _| scenarios::afterthought(draw)),
    Case::random("straggler", |index| matches!(index % 20, 3 | 10 | 15), |draw, _| scenarios::straggler(draw)),
    SLOW_RING,
    LONG_PAUSE,
];

/// Every promise, with its rule, its evidence, and its scenarios and searches.
///
/// The `numbered` scenarios share indices like the arms of a `match`: tokens contain those, so they never change. A
/// new scenario says how many `runs` it has. A scenario with the faults of a later stage counts `under` that stage's
/// check.
#[rustfmt::skip]
fn table(nodes: Nodes<Multicasting>) -> Vec<Spec<Clients<Multicasting>>> {
    let promise = promise::<Clients<Multicasting>>;
    // The promises about the order have the same numbered runs.
    let ordered = |name, rule, count| promise(name, rule, &[COMPLETE])
        .numbered(count)
        .random("calm_waves", when(|index| index < 2 || index % 10 == 4), |draw| calm(draw, waves))
        .cases(AIMED, faulty, FAULTS)
        .cases(SHAPES, faulty, FAULTS)
        .played();
    let watched_after_faults = |draw: &mut Draw, shape| watched(faulty(draw, shape));
    let allowed = Allowed { loss: false, crashes: 0, delay_ms: LATE_MS, ..Allowed::within(LONGEST_RUN_MS) };
    vec![
        promise(IN_TIME, rules::in_time, &[COMPLETE])
            .numbered(40)
            .cases(SHAPES, calm, IN_TIME),

        promise(ONCE, rules::once, &[COMPLETE, DUPLICATED])
            .numbered(40)
            .scripted("late_echo", when(|index| index % 10 == 4), late_echo)
            .cases(&[SLOW_RING, LONG_PAUSE], faulty, ONCE)
            .cases(SHAPES, duplicated, ONCE)
            .search("duplicate", look(nodes, small::duplicate, Once::default))
            .played(),

        ordered("two_nodes_agree_on_the_order", rules::pairs_agree, 25)
            .random("delayed_waves", runs(16), |draw| delayed(draw, waves))
            .random("slow_link", runs(8), scenarios::slow_link)
            .search("shared", look(nodes, small::shared, OneOrder::pairwise)).under(FAULTS),

        ordered("the_orders_form_no_cycle", rules::no_cycle, 160)
            .random("rings", runs(16), |draw| delayed(draw, scenarios::rings))
            .random("delayed_waves", runs(16), |draw| delayed(draw, waves))
            .random("slow_link", runs(8), scenarios::slow_link)
            .scripted("two_slow_links", runs(2), scenarios::two_slow_links)
            .search("ring", look(nodes, small::ring, OneOrder::acyclic)).under(FAULTS),

        ordered("the_order_of_a_sender_is_kept", rules::senders_order, 60)
            .scripted("one_then_another", runs(6), scenarios::one_then_another)
            .random("delayed_series", runs(16), |draw| delayed(draw, scenarios::one_sender))
            .search("three_in_a_row", look(nodes, small::one_sender, SendersOrder::default)).under(FAULTS),

        promise(NOT_STUCK, rules::in_time, &[COMPLETE, DUPLICATED, HELD_UP])
            .numbered(60)
            .scripted("backlog", [24], |draw| faulty(draw, |draw, _| backlog(draw, 700))).under(LIMITS)
            .scripted("long_backlog", [44], |draw| faulty(draw, |draw, _| backlog(draw, LONG_MS))).under(LIMITS)
            .scripted("late_echo", when(|index| index % 10 == 4), |draw| faulty(draw, |draw, _| late_echo(draw)))
            .cases(AIMED, faulty, NOT_STUCK)
            .cases(SHAPES, faulty, NOT_STUCK)
            .search("recovery", look(nodes, small::recovery, Everywhere::default))
            .extremes(&allowed, Counts::USUAL).under(LIMITS)
            .triggered(&allowed, 80, Schedules::Any(|_| 2 * LATE_MS)).under(LIMITS),

        promise("only_participants_exchange_messages", rules::only_participants, &[COMPLETE])
            .numbered(24)
            .random("calm_and_sparse", when(|index| index % 4 == 0), scenarios::sparse)
            .scripted("calm_waves", [1], |draw| watched(calm(draw, waves)))
            .random("sparse", when(|index| index % 2 == 0), scenarios::sparse).under(FAULTS)
            .cases(AIMED, watched_after_faults, FAULTS)
            .cases(SHAPES, watched_after_faults, FAULTS),

        promise("a_pause_holds_up_no_other_group", rules::others_go_on, &[DURING_PAUSE])
            .numbered(20)
            .random("apart", 0.., scenarios::apart),

        gathered(FAULTS, &[COMPLETE, DUPLICATED, OVERTAKEN]),
        gathered(LIMITS, &[COMPLETE]),
    ]
}
