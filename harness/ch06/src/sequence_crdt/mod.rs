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
use harness::exercise::node_table::{Table, check, promise, runs, with_released_runs};
use harness::processes::evidence::{CUT_OFF, DUPLICATED, LOST, RESTARTED};
use harness::processes::extremes::Counts;
use harness::processes::triggered::Schedules;
use harness::processes::{Clients, Nodes};
use search::exhaustive;

use crate::luck::{self, CLOSE_CALL};
use rules::{ANSWERED, CHARACTERS, EDITS, MERGED, ORDER, WORDS, agrees, is_cheap, keeps, survives, survives_in_play};
use scenarios::{Size, extreme_faults, figure, lasting_faults, no_faults, small, without_crashes};
use scenarios::{anything, compactions, crashes, crowded, edits, handovers, long_texts, most_restarts, silence, words};
use world::{Editing, Text};

pub use contract::{
    AGREED_MS, Done, EDIT_BYTES, Edit, IDLE_BYTES, MAX_CRASHES, MAX_DELAY_MS, MAX_REQUESTS, MAX_RUN_MS, Request,
    SharedText,
};

harness::node_exercise! {
    workload: Editing,
    node: N,
    view: |node| Text(node.text()),
    exercise: assemble,
    for<N> where N: SharedText
}

/// The types of the requests in a schedule, for a test with [`sim()`].
pub mod schedule {
    pub use super::world::{Ask, Place};
}

fn assemble(nodes: Nodes<Editing>) -> Exercise {
    let table = with_released_runs(table(nodes), include_str!("released_runs.txt"));
    Exercise::from_node_table("ch06", "sequence_crdt", nodes, table, world::playground())
        .with_figure(move || figure::draw(&Clients { nodes }))
}

/// The checks of this exercise.
///
/// [`harness::exercise::table`] explains the notation.
///
/// `keeps::<LEVEL>` checks the promises about texts up to that one. The number in `small::rule` is the size of the
/// cluster that is searched.
#[rustfmt::skip]
fn table(nodes: Nodes<Editing>) -> Table<Editing> {
    vec![
        promise(rules::AT_ONCE, keeps::<EDITS>, &[ANSWERED])
            .invariant()
            .random("no_faults", runs(20), |draw| no_faults::with_edit_count(draw, 12))
            .scripted("special_characters", runs(1), no_faults::special_characters),

        promise(rules::NONE_LOST, keeps::<CHARACTERS>, &[MERGED])
            .invariant()
            .scripted("taking_turns", runs(3), no_faults::taking_turns)
            .random("no_faults", runs(16), |draw| no_faults::with_edit_count(draw, 25)),

        promise(rules::IN_ORDER, keeps::<ORDER>, &[MERGED])
            .invariant()
            .random("no_faults", runs(16), |draw| no_faults::with_edit_count(draw, 30))
            .random("all_at_once", runs(16), no_faults::all_at_once)
            .scripted("long_words", runs(1), no_faults::long_words),

        promise(rules::NOT_MIXED, keeps::<WORDS>, &[MERGED])
            .invariant()
            .random("no_faults", runs(12), no_faults::words),

        promise("a_crash_loses_nothing", survives, &[MERGED, RESTARTED])
            .partial_invariant(survives_in_play)
            .random("crashes", runs(63), crashes)
            .scripted("compactions", runs(3), compactions)
            .random("handovers", runs(24), handovers)
            .search("crashes", exhaustive(nodes, small::crashes, small::rule::<ORDER, 2>)),

        promise(rules::TOGETHER, agrees::<ORDER>, &[MERGED, LOST, CUT_OFF])
            .eventually(rules::DEADLINE, rules::agrees_in_play)
            .scripted("lasting_faults", runs(2), lasting_faults)
            .random("crowded", runs(42), crowded)
            .random("no_crashes", runs(12), |draw| without_crashes(anything(draw)))
            .search("late", exhaustive(nodes, small::late, small::rule::<ORDER, 2>))
            .repeated_if(CLOSE_CALL, "luck", luck::RUNS, |_| scenarios::race()),

        promise(rules::CHEAP, is_cheap, &[MERGED])
            .random("long_texts", runs(24), long_texts),

        check("the_earlier_promises_hold_on_a_bad_network", &[MERGED, CUT_OFF, DUPLICATED])
            .testing(rules::AT_ONCE)
                .random("bad_network", runs(21), |draw| edits(draw, Size::Usual))
            .testing(rules::NONE_LOST)
                .random("bad_network", runs(14), |draw| edits(draw, Size::Usual))
            .testing(rules::IN_ORDER)
                .random("bad_network", runs(40), crowded)
                .search("around_a_deletion", exhaustive(nodes, small::around_a_deletion, small::rule::<ORDER, 3>))
            .testing(rules::NOT_MIXED)
                .random("bad_network", runs(27), |draw| words(draw, Size::Usual))
                .search("two_words", exhaustive(nodes, small::two_words, small::rule::<WORDS, 2>)),

        check("all_texts_grow_together_after_crashes", &[MERGED, RESTARTED])
            .testing(rules::TOGETHER)
                .random("any_faults", runs(72), anything)
                .random("handovers", runs(22), handovers),

        check("every_promise_holds_at_the_limits", &[MERGED])
            .testing(rules::AT_ONCE)
                .random("most_edits", runs(3), |draw| edits(draw, Size::Large))
            .testing(rules::NONE_LOST)
                .random("most_edits", runs(2), |draw| edits(draw, Size::Large))
            .testing(rules::NOT_MIXED)
                .random("most_edits", runs(3), |draw| words(draw, Size::Large))
            .testing(rules::TOGETHER)
                .random("most_restarts", runs(8), most_restarts)
                .scripted("long_silence", runs(12), silence)
                .extremes(&extreme_faults(), Counts::USUAL)
                .triggered(&extreme_faults(), 52, Schedules::Own)
                .outages_until_timers(&extreme_faults(), 6, Schedules::Own)
                .clock_resets(&extreme_faults(), 8, Schedules::Own)
                .restarts(&extreme_faults(), 4, Schedules::Own)
                .steady_stream(scenarios::ordinary::REQUESTS, 2)
                .last_survivor(scenarios::ordinary::CRASHES, 2),
    ]
}
