//! **Typing apart.** Nodes edit one text without asking each other, and every character keeps its place.
//!
//! - [`contract`]: what you implement ([`SharedText`]), its requests and its answers.
//! - `table`, below: what is checked.
//! - `rules`: what must hold in a run.
//! - `scenarios`: the runs, the small clusters that are searched, and the figure.
//! - `world`: how the nodes are run, and the playground.

pub mod contract;
mod rules;
mod scenarios;
mod world;

use harness::exercise::Exercise;
use harness::exercise::table::{Spec, gathered, promise, runs, when};
use harness::processes::evidence::{CUT_OFF, DUPLICATED, LOST, RESTARTED};
use harness::processes::extremes::Counts;
use harness::processes::triggered::Schedules;
use harness::processes::{self, Clients, Nodes};
use harness::serve::Service;
use search::look;
use sim::Local;

use rules::{ANSWERED, CHARACTERS, EDITS, MERGED, ORDER, WORDS, agrees, is_cheap, keeps, survives, survives_in_play};
use scenarios::{anything, compactions, crashes, crowded, edits, handovers, long_texts, most_restarts, silence, words};
use scenarios::{calm, extreme_faults, figure, lasting, small, without_crashes};
use world::{Editing, Text};

pub use contract::{Done, Edit, Request, SharedText};

/// The exercise, with `N` as the nodes.
pub fn exercise<N: SharedText>() -> Exercise {
    with(|configs| Box::new(nodes::<N>(configs)))
}

/// The exercise, with every node in a process of its own.
pub fn remote() -> Exercise {
    with(processes::remote)
}

/// The service that each process of the remote exercise runs, with `N` as every node.
pub fn serve<N: SharedText>() -> Box<dyn Service> {
    processes::serve(nodes::<N>)
}

fn nodes<N: SharedText>(configs: Vec<()>) -> Local<Editing, N> {
    Local::new(configs, |node| Text(node.text()))
}

fn with(nodes: Nodes<Editing>) -> Exercise {
    Exercise::from_node_table("ch06", "sequence_crdt", nodes, table(nodes), world::playground())
        .with_figure(move || figure::draw(&Clients { nodes }))
}

// The checks under which scenarios of other promises count.
const BAD_NETWORK: &str = "the_earlier_promises_hold_on_a_bad_network";
const AFTER_CRASHES: &str = "all_texts_grow_together_after_crashes";
const LIMITS: &str = "every_promise_holds_at_the_limits";

/// Every promise, with its rule, its evidence, and its scenarios and searches.
///
/// A new scenario says how many `runs` it has. The `numbered` ones share indices like the arms of a `match`: tokens
/// contain those, so they never change. A scenario with the faults of a later stage counts `under` that stage's check.
#[rustfmt::skip]
fn table(nodes: Nodes<Editing>) -> Vec<Spec<Clients<Editing>>> {
    let promise = promise::<Clients<Editing>>;
    vec![
        promise(rules::AT_ONCE, keeps::<EDITS>, &[ANSWERED])
            .random("no_faults", runs(20), |draw| calm::edits(draw, 12))
            .scripted("special_characters", runs(1), calm::special_characters)
            .numbered(24)
            .random("most_edits", when(|index| index % 8 == 7), |draw| edits(draw, true)).under(LIMITS)
            .random("bad_network", 0.., |draw| edits(draw, false)).under(BAD_NETWORK)
            .played(),

        promise(rules::NONE_LOST, keeps::<CHARACTERS>, &[MERGED])
            .scripted("taking_turns", runs(3), calm::taking_turns)
            .random("no_faults", runs(16), |draw| calm::edits(draw, 25))
            .numbered(16)
            .random("most_edits", when(|index| index % 8 == 7), |draw| edits(draw, true)).under(LIMITS)
            .random("bad_network", 0.., |draw| edits(draw, false)).under(BAD_NETWORK)
            .played(),

        promise(rules::IN_ORDER, keeps::<ORDER>, &[MERGED])
            .random("no_faults", runs(16), |draw| calm::edits(draw, 30))
            .random("all_at_once", runs(16), calm::all_at_once)
            .scripted("long_words", runs(1), calm::long_words)
            .numbered(40)
            .random("bad_network", 0.., crowded).under(BAD_NETWORK)
            .search("around_a_deletion", look(nodes, small::around_a_deletion, small::rule::<ORDER, 3>))
            .under(BAD_NETWORK)
            .played(),

        promise(rules::NOT_MIXED, keeps::<WORDS>, &[MERGED])
            .random("no_faults", runs(12), calm::words)
            .numbered(30)
            .random("most_edits", when(|index| index % 10 == 9), |draw| words(draw, true)).under(LIMITS)
            .random("bad_network", 0.., |draw| words(draw, false)).under(BAD_NETWORK)
            .search("two_words", look(nodes, small::two_words, small::rule::<WORDS, 2>)).under(BAD_NETWORK)
            .played(),

        promise("a_crash_loses_nothing", survives, &[MERGED, RESTARTED])
            .numbered(90)
            .random("crashes", when(|index| index % 90 < 63), crashes)
            .scripted("compactions", when(|index| index % 90 < 66), compactions)
            .random("handovers", 0.., handovers)
            .search("crashes", look(nodes, small::crashes, small::rule::<ORDER, 2>))
            .played_by(survives_in_play),

        promise(rules::TOGETHER, agrees::<ORDER>, &[MERGED, LOST, CUT_OFF])
            .scripted("lasting_faults", runs(2), lasting)
            .numbered(156)
            .random("any_faults", when(|index| index % 156 < 72), anything).under(AFTER_CRASHES)
            // Short runs are cheap, and the order of arrival goes wrong most often in them.
            .random("crowded", when(|index| index % 156 < 114), crowded)
            .random("most_restarts", when(|index| index % 156 < 122), most_restarts).under(LIMITS)
            .random("handovers", when(|index| index % 156 < 144), handovers).under(AFTER_CRASHES)
            .scripted("long_silence", 0.., silence).under(LIMITS)
            .random("no_crashes", runs(12), |draw| without_crashes(anything(draw)))
            .search("late", look(nodes, small::late, small::rule::<ORDER, 2>))
            .extremes(&extreme_faults(), Counts::USUAL).under(LIMITS)
            .triggered(&extreme_faults(), 64, Schedules::Own).under(LIMITS),

        promise("an_edit_costs_little", is_cheap, &[MERGED])
            .numbered(24)
            .random("long_texts", 0.., long_texts),

        gathered(BAD_NETWORK, &[MERGED, CUT_OFF, DUPLICATED]),
        gathered(AFTER_CRASHES, &[MERGED, RESTARTED]),
        gathered(LIMITS, &[MERGED]),
    ]
}
