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
use harness::exercise::table::{Spec, promise, when};
use harness::processes::evidence::{CUT_OFF, DUPLICATED, LOST, RESTARTED};
use harness::processes::extremes::Counts;
use harness::processes::{self, Clients, Nodes};
use harness::serve::Service;
use search::look;
use sim::Local;

use rules::{ANSWERED, CHARACTERS, EDITS, MERGED, ORDER, WORDS, agrees, is_cheap, keeps, survives, survives_in_play};
use scenarios::{anything, compactions, crashes, crowded, edits, handovers, long_texts, most_restarts, silence, words};
use scenarios::{extreme_faults, figure, small};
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

/// Every promise, with its rule, its evidence, and its scenarios and searches.
///
/// A new scenario says how many `runs` it has. The `numbered` ones share indices like the arms of a `match`: tokens
/// contain those, so they never change.
#[rustfmt::skip]
fn table(nodes: Nodes<Editing>) -> Vec<Spec<Clients<Editing>>> {
    let promise = promise::<Clients<Editing>>;
    vec![
        promise("an_edit_shows_at_once", keeps::<EDITS>, &[ANSWERED, CUT_OFF])
            .numbered(24)
            .random("most_edits", when(|index| index % 8 == 7), |draw| edits(draw, true))
            .random("bad_network", 0.., |draw| edits(draw, false))
            .played(),

        promise("no_character_is_lost_or_comes_back", keeps::<CHARACTERS>, &[MERGED, DUPLICATED])
            .numbered(16)
            .random("most_edits", when(|index| index % 8 == 7), |draw| edits(draw, true))
            .random("bad_network", 0.., |draw| edits(draw, false))
            .played(),

        // These runs are short, and a correct node may send nothing while a partition lasts.
        promise("characters_keep_their_order", keeps::<ORDER>, &[MERGED])
            .numbered(40)
            .random("bad_network", 0.., crowded)
            .search("around_a_deletion", look(nodes, small::around_a_deletion, small::rule::<ORDER, 3>))
            .played(),

        promise("words_are_not_mixed", keeps::<WORDS>, &[MERGED, CUT_OFF])
            .numbered(30)
            .random("most_edits", when(|index| index % 10 == 9), |draw| words(draw, true))
            .random("bad_network", 0.., |draw| words(draw, false))
            .search("two_words", look(nodes, small::two_words, small::rule::<WORDS, 2>))
            .played(),

        promise("a_crash_loses_nothing", survives, &[MERGED, RESTARTED])
            .numbered(90)
            .random("crashes", when(|index| index % 90 < 63), crashes)
            .scripted("compactions", when(|index| index % 90 < 66), compactions)
            .random("handovers", 0.., handovers)
            .search("crashes", look(nodes, small::crashes, small::rule::<ORDER, 2>))
            .played_by(survives_in_play),

        promise("all_texts_grow_together", agrees::<ORDER>, &[MERGED, LOST, CUT_OFF])
            .numbered(156)
            .random("any_faults", when(|index| index % 156 < 72), anything)
            // Short runs are cheap, and the order of arrival goes wrong most often in them.
            .random("crowded", when(|index| index % 156 < 114), crowded)
            .random("most_restarts", when(|index| index % 156 < 122), most_restarts)
            .random("handovers", when(|index| index % 156 < 144), handovers)
            .scripted("long_silence", 0.., silence)
            .search("late", look(nodes, small::late, small::rule::<ORDER, 2>))
            .extremes(&extreme_faults(), Counts::USUAL),

        promise("an_edit_costs_little", is_cheap, &[MERGED])
            .numbered(24)
            .random("long_texts", 0.., long_texts),
    ]
}
