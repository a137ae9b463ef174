//! **Did it know?** Stamps that tell whether one event could have influenced another, and also when neither could.
//!
//! - [`contract`]: what you implement ([`VectorClock`]), what you are asked ([`Request`]) and what you answer
//!   ([`Answer`]).
//! - this file: the table of promises, each with its rule, its evidence, its scenarios and its searches.
//! - `rules`: what must hold for the history of a run.
//! - `scenarios`: the runs that the table names. The small clusters of the searches are in `crate::small`.
//! - `world`: how the nodes run in the simulated world, and what a player may do.

pub mod contract;
mod rules;
mod scenarios;
mod world;

use harness::exercise::table::{gathered, promise, runs, when};
use harness::exercise::{Draw, Exercise, Judge, Spec};
use harness::processes::evidence::{DUPLICATED, LOST, OVERTAKEN, RESTARTED};
use harness::processes::extremes::Counts;
use harness::processes::triggered::Schedules;
use harness::processes::{self, Clients, History, Nodes};
use harness::serve::Service;
use search::{Runs, look};
use sim::Local;

use crate::small::{self, AllStamped, Stamps};
use crate::traffic::{self, Ask, Crashes, MIXED, SIMPLE, Traffic, n};
pub use contract::{Answer, Event, Order, Request, Vector, VectorClock};
use contract::{MOST_CRASHES, MOST_ENTRIES};
use rules::{AFTER_CRASH, CAUSE, CONCURRENT, EACH_ORDER, MERGED, NEWCOMER};
use scenarios::questions::{Pairs, Question, about, with_a_past};
use scenarios::{Also, HOP_MS, QUICK_HOP_MS, far_relays, many_lives, mixed, near_relays, overtaken, troubled};
use world::Vectors;

type World = Clients<Vectors>;
type Rule = Judge<History<Vectors>>;

/// All runs of a small cluster, searched once for several promises.
type Search = Runs<Vectors, Stamps<Vector>>;

/// The exercise, with `N` as the nodes.
pub fn exercise<N: VectorClock>() -> Exercise {
    with(|configs| Box::new(nodes::<N>(configs)))
}

/// The exercise, with every node in its own process.
pub fn remote() -> Exercise {
    with(processes::remote)
}

/// What each remote process serves, with `N` as every node.
pub fn serve<N: VectorClock>() -> Box<dyn Service> {
    processes::serve(nodes::<N>)
}

fn nodes<N: VectorClock>(configs: Vec<()>) -> Local<Vectors, N> {
    Local::new(configs, |_| ())
}

// The promises that rules name, whichever check finds the breach.
const SMALLER: &str = "what_happened_before_is_smaller";

/// The last check. It has the runs that mix in the requests or faults of a later stage, and those at the limits.
const HARD: &str = "every_promise_holds_in_hard_runs";

fn with(nodes: Nodes<Vectors>) -> Exercise {
    let late = Runs::new(nodes, small::late, || Stamps::judged_by(rules::causality));
    let crashes = Runs::new(nodes, small::crashes, || Stamps::judged_by(rules::after_crashes));
    let table = vec![
        stamps(nodes),
        causes(&late),
        concurrency(&late),
        names(&late, &crashes),
        questions(promise("comparing_is_right_for_all_vectors", rules::compares, &EACH_ORDER), Request::Compare),
        questions(promise("merging_gives_the_least_upper_bound", rules::merges, &[MERGED]), Request::Merge),
        restarts(&crashes),
        gathered(HARD, &[AFTER_CRASH]),
    ];
    Exercise::from_node_table("ch02", "vector_clock", nodes, table, world::playground())
}

#[rustfmt::skip]
fn stamps(nodes: Nodes<Vectors>) -> Spec<World> {
    promise::<World>(traffic::STAMPED, |seen, _| traffic::all_are_stamped(seen), &[DUPLICATED])
        .numbered(30)
        .scripted("outlived", [9], |_| scenarios::outlived(4)).under(HARD)
        .scripted("jumping_senders", [10], |_| scenarios::jumping_senders())
        .scripted("long_conversation", [11], |_| scenarios::ring(2, 200)).under(HARD)
        .scripted("similar_numbers", [12], |it| scenarios::similar_numbers(&mut it.random))
        .scripted("overtaken_after_events", [13], |_| overtaken(Ask::Happen, 1_590, 0)).under(HARD)
        .scripted("flood_to_itself", [14], |_| scenarios::flood(1, 70)).under(HARD)
        .random("unhurried", [15, 19], scenarios::unhurried).under(HARD)
        .scripted("overtaken_by_a_flood", [16], |_| overtaken(Ask::Tell(n(1)), 398, 0)).under(HARD)
        .scripted("crashing_sender", [17], |it| scenarios::crashing_sender(&mut it.random)).under(HARD)
        .scripted("outlived_often", [18], |_| scenarios::outlived(MOST_CRASHES)).under(HARD)
        .scripted("far_copies", [21], |_| scenarios::far_copies()).under(HARD)
        // A sender that waits for a pause between requests is late.
        .scripted("never_idle", [24], |_| overtaken(Ask::Tell(n(1)), 300, 4)).under(HARD)
        .scripted("restarting_crowd", [28], scenarios::restarting_crowd).under(HARD)
        .random("mixed", when(|index| index >= MIXED && index % 4 == 0), |it| mixed(it, Crashes::Never)).under(HARD)
        .random("mixed_with_crashes", MIXED.., |it| mixed(it, Crashes::Anywhere)).under(HARD)
        .random("random_crashes", when(|index| index % 3 == 2), scenarios::random_crashes).under(HARD)
        .random("calm", 0.., scenarios::calm)
        .search("calm_at_last", look(nodes, small::calm, AllStamped::default)).under(HARD)
        .played_by(|seen, _| traffic::requests_are_stamped(seen))
}

#[rustfmt::skip]
fn causes(late: &Search) -> Spec<World> {
    let needs = &[CAUSE, LOST, OVERTAKEN, DUPLICATED];
    let rule: Rule = |seen, found| rules::causes_are_smaller(&Traffic::of(seen), found);
    let own = promise::<World>(SMALLER, rule, needs)
        .numbered(30)
        .scripted("long_conversation", [13], |_| scenarios::ring(2, 200)).under(HARD)
        .scripted("restarting_crowd", [16], scenarios::restarting_crowd).under(HARD)
        .scripted("wide_ring", [17], |_| scenarios::ring(70, 72))
        .scripted("overtaken_by_a_flood", [18], |_| overtaken(Ask::Tell(n(1)), 130, 0))
        .scripted("two_crowds", [19], |_| scenarios::two_crowds(140)).under(HARD);
    on_a_bad_network(own).search("late", late.about(|| Stamps::judged_by(rules::causes_are_smaller))).played()
}

#[rustfmt::skip]
fn concurrency(late: &Search) -> Spec<World> {
    let needs = &[CONCURRENT, LOST, OVERTAKEN, DUPLICATED];
    let rule: Rule = |seen, found| rules::smaller_are_causes(&Traffic::of(seen), found);
    let own = promise::<World>("what_is_smaller_happened_before", rule, needs)
        .numbered(30)
        .scripted("two_crowds", [19], |_| scenarios::two_crowds(40)).under(HARD)
        .scripted("flood", [24], |_| scenarios::flood(2, 70)).under(HARD)
        .random("wrong_clocks", [13, 16], |it| troubled(it, Also::WrongClocks));
    on_a_bad_network(own)
        .search("late", late.about(|| Stamps::judged_by(rules::smaller_are_causes)))
        .played_by(|seen, found| rules::smaller_are_causes(&Traffic::complete(seen), found))
}

/// The scenarios that both promises about causality have.
#[rustfmt::skip]
fn on_a_bad_network(promise: Spec<World>) -> Spec<World> {
    promise
        .scripted("far_names", [9], scenarios::among_far_names).under(HARD)
        .scripted("unheard", [10], |_| scenarios::unheard()).under(HARD)
        .scripted("similar_numbers", [12], |it| scenarios::similar_numbers(&mut it.random))
        .random("unhurried", [14, 15], scenarios::unhurried).under(HARD)
        .scripted("jumping_senders", [28], |_| scenarios::jumping_senders())
        .random("mixed", when(|index| index >= MIXED && index % 4 == 0), |it| mixed(it, Crashes::Never)).under(HARD)
        .random("mixed_with_restarts", MIXED.., |it| mixed(it, Crashes::BetweenHandlers)).under(HARD)
        .random("troubled_with_restarts", SIMPLE.., |it| troubled(it, Also::Restarts)).under(HARD)
        .random("troubled", 0.., |it| troubled(it, Also::Nothing))
        .scripted("overtaken_and_lost", runs(1), |_| scenarios::overtaken_and_lost())
        .random("troubled_in_one_life", runs(12), |it| troubled(it, Also::WrongClocks))
}

#[rustfmt::skip]
fn names(late: &Search, crashes: &Search) -> Spec<World> {
    let named = || Stamps::judged_by(|traffic, found| rules::names_only_known(traffic, None, found));
    promise::<World>("a_vector_names_only_those_it_knows", rules::names_in_a_run, &[NEWCOMER])
        .numbered(30)
        .scripted("two_crowds", [16], |_| scenarios::two_crowds(40)).under(HARD)
        .scripted("compaction_with_a_gap", [17], |_| scenarios::compaction_with_a_gap()).under(HARD)
        .scripted("many_lives", [18], |it| many_lives(QUICK_HOP_MS, &mut it.random)).under(HARD)
        .scripted("far_relays", [19], |it| far_relays(QUICK_HOP_MS, &mut it.random)).under(HARD)
        .random("unhurried", [MIXED], scenarios::unhurried).under(HARD)
        .random("mixed", when(|at| at >= MIXED && at % 4 != 0), |it| mixed(it, Crashes::BetweenHandlers)).under(HARD)
        .random("newcomers", 0.., scenarios::newcomers)
        .search("late", late.about(named))
        .search("crashes", crashes.about(named)).under(HARD)
        .played_by(|seen, found| rules::names_only_known(&Traffic::of(seen), None, found))
}

/// The scenarios of comparing, and of merging.
#[rustfmt::skip]
fn questions(promise: Spec<World>, question: Question) -> Spec<World> {
    let long = |entries| move |it: &mut Draw| about(it, question, Pairs::Long(entries));
    promise
        .numbered(30)
        .random("3_entries", [9], long(3))
        .scripted("16_entries", [12], long(16))
        .scripted("32_entries", [13], long(32))
        .scripted("70_entries", [14], long(70))
        .scripted("64_entries", [18], long(64))
        .scripted("300_entries", [19], long(300))
        .scripted("128_entries", [23], long(128))
        .scripted("256_entries", [24], long(256))
        .scripted("most_questions", [28], move |it| about(it, question, Pairs::Many)).under(HARD)
        .scripted("most_entries", [29], long(MOST_ENTRIES))
        .random("with_a_past", when(|at| at >= SIMPLE && at % 5 < 2), move |it| with_a_past(it, question)).under(HARD)
        .random("short_vectors", 0.., move |it| about(it, question, Pairs::Few))
}

#[rustfmt::skip]
fn restarts(crashes: &Search) -> Spec<World> {
    let rule: Rule = |seen, found| rules::goes_on_after_crashes(&Traffic::of(seen), found);
    promise::<World>("a_crash_forgets_nothing", rule, &[AFTER_CRASH, RESTARTED])
        .numbered(30)
        .random("many_lives", [4, 16], |it| many_lives(QUICK_HOP_MS, &mut it.random))
        .random("relays", [6, 8, 10], |it| near_relays(QUICK_HOP_MS, &mut it.random))
        .scripted("long_life", [9], |_| scenarios::long_life()).under(HARD)
        .scripted("round_lives", [12], |_| scenarios::round_lives()).under(HARD)
        .scripted("long_life_with_a_torn_end", [13], |_| scenarios::long_life_with_a_torn_end()).under(HARD)
        .scripted("renewals", [14], |_| scenarios::renewals()).under(HARD)
        .scripted("far_ahead", [15], |_| scenarios::far_ahead()).under(HARD)
        .scripted("far_relays", [17], |it| far_relays(QUICK_HOP_MS, &mut it.random)).under(HARD)
        .scripted("slow_far_relays", [18], |it| far_relays(HOP_MS, &mut it.random)).under(HARD)
        .scripted("block_lives", [19], |_| scenarios::block_lives()).under(HARD)
        .scripted("flood", [22], |_| scenarios::flood(2, 270)).under(HARD)
        .scripted("slow_relays", [24], |it| near_relays(HOP_MS, &mut it.random))
        .scripted("many_slow_lives", [26], |it| many_lives(HOP_MS, &mut it.random))
        .scripted("alone", [27], |_| scenarios::flood(1, 3))
        .scripted("crashing_crowd", [28], scenarios::crashing_crowd).under(HARD)
        .random("mixed_with_crashes", MIXED.., |it| mixed(it, Crashes::Anywhere)).under(HARD)
        .random("random_crashes", 0.., scenarios::random_crashes)
        .search("crashes", crashes.about(|| Stamps::judged_by(rules::goes_on_after_crashes)))
        .extremes(&world::allowed(), Counts::USUAL).under(HARD)
        .triggered(&world::allowed(), 20, Schedules::Own).under(HARD)
        .played_by(|seen, found| rules::not_forgotten(&Traffic::of(seen), found))
}
