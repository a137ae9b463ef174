//! **There is one administrator.** Evolve a message that is shared by teams who deploy on different days. Three
//! versions of its schema are in use at the same time, and each version reads and rewrites what the others have
//! written.
//!
//! - [`contract`]: what you implement ([`OrderSchema`]), the message ([`Order`]), how it may change ([`Change`]), and
//!   what is sent and stored ([`Value`]).
//! - `table`, below: what is checked.
//! - `rules`: what must hold for a value.
//! - `scenarios`: the orders, documents and changes that are generated.
//! - `world`: how the learner's code is called, and a model of what it has to do.

pub mod contract;
mod rules;
mod scenarios;
mod world;

use std::fmt::{Debug, Display};

use harness::exercise::Exercise;
use harness::exercise::value_table::{self, ValueCheck, check, runs, with_released_runs};
use harness::serve::Service;

use rules::evidence::{AGREED, APART, CHANGED, READ, REFUSED, SURVIVED, WRITTEN};
use rules::titles::*;
use rules::{Rule, meeting, reading, rewriting};
use scenarios::batch::Oddity::{NamesThatDiffer, Numbers, OneName, States, Texts, UnknownFields};
use scenarios::batch::{Draw, many, mixed, mixed_from, one, plain, with_the_largest};
use scenarios::ordinary::{ChangeKind, from_the_future};
use scenarios::{faults, meetings, mixing};
use world::narrated::Narrated;
use world::values::Both;
use world::{Make, remote};

pub use contract::{
    Change, Delivery, Item, MAX_CHARACTERS, MAX_ENTRIES, MAX_EXACT, MAX_LEVELS, MAX_TEXT_LENGTH, MAX_VALUES,
    NoSharedVersion, Order, OrderSchema, Presence, Record, SchemaError, State, Value, Version, Versions,
};

/// The exercise, with `S` as the programs of every version.
pub fn exercise<S: OrderSchema>() -> Exercise {
    let table = with_released_runs(table(|| Box::new(Narrated::<S>::new())), include_str!("released_runs.txt"));
    Exercise::new("ch01", "schema_drift", value_table::checks(table))
}

/// The exercise for the grader: the programs run in a process of their own for every test case.
pub fn remote() -> Exercise {
    exercise::<remote::Remote>()
}

/// The service of the programs' process.
pub fn serve<S: OrderSchema>() -> Box<dyn Service> {
    Box::new(remote::Served::<S>::new())
}

/// A promise whose rule judges each value of a batch.
fn promise<V: Debug + Display + 'static>(
    name: &'static str,
    make: Make,
    rule: Rule<V>,
    needs: &'static [&'static str],
) -> ValueCheck {
    value_table::promise(name, (make, rule), rules::for_each, needs)
}

/// The checks of this exercise. [`harness::exercise::table`] explains how to read them.
///
/// Each run tests a batch of generated values. `plain` and `one` make a batch of one value, and `many` a larger one,
/// with the listed unusual features. `mixed` makes a batch of the given size, with random features. Generators take
/// their cases in turn, so the batches of a scenario must together be large enough for all cases. Beyond that, only
/// replay tokens depend on the sizes.
///
/// Values are numbered across batches, and number 250 is the largest document, which is expensive. `OLD_READERS` and
/// `WRONG_TYPE` meet it only in the last check: `released_runs.txt`, which fixes the numbers of runs for replay tokens,
/// gives their `mixed` scenarios the batches 0, 2, 3 and 0, 1, 3. `mixed_from` covers the values around it instead: 128
/// to 247, and 200 to 300 without 250.
#[rustfmt::skip]
fn table(make: Make) -> Vec<ValueCheck> {
    const EVERY_WAY: &[&str] = &[READ, WRITTEN, CHANGED];
    let buyer_or_item: Draw<Both> = |source| mixing::both(source, [ChangeKind::Buyer, ChangeKind::AddItem]);
    let note_or_buyer: Draw<Both> = |source| mixing::both(source, [ChangeKind::Note, ChangeKind::Buyer]);
    let note_or_item: Draw<Both> = |source| mixing::both(source, [ChangeKind::Note, ChangeKind::AddItem]);
    let quantity_or_item: Draw<Both> = |source| mixing::both(source, [ChangeKind::Quantity, ChangeKind::AddItem]);
    vec![
        promise(NEW_READERS, make, reading::reads_old_data, &[READ])
            .random("one", runs(12), one(&[], mixing::old_data))
            .random("many", runs(4), many(&[], mixing::old_data)),

        promise(OLD_READERS, make, reading::is_read_correctly, &[READ])
            .random("one", runs(12), one(&[UnknownFields], mixing::read))
            .random("mixed", runs(3), mixed(128, mixing::read))
            .random("more_mixed", runs(1), mixed_from(&[128], 120, mixing::read)),

        promise(EVERY_FIELD, make, reading::is_written, &[WRITTEN])
            .random("plain", runs(12), plain(mixing::written))
            .random("mixed", runs(4), mixed(96, mixing::written)),

        promise(ABSENT_CURRENCY, make, reading::reads_currency, &[READ])
            .random("one", runs(12), one(&[], mixing::no_currency))
            .random("many", runs(4), many(&[], mixing::no_currency)),

        promise(OLD_NAME_IS_READ, make, reading::reads_renamed_fields, &[READ])
            .random("one", runs(12), one(&[OneName, Texts], mixing::read))
            .random("many", runs(4), many(&[OneName, Texts], mixing::read)),

        promise(BOTH_NAMES, make, rewriting::writes_both_names, &[WRITTEN, CHANGED])
            .random("one", runs(12), one(&[OneName], buyer_or_item))
            .random("many", runs(4), many(&[OneName], buyer_or_item)),

        promise(OLD_NAME_WINS, make, reading::reads_renamed_fields, &[READ])
            .random("one", runs(12), one(&[NamesThatDiffer, Texts], mixing::read))
            .random("many", runs(4), many(&[NamesThatDiffer, Texts], mixing::read)),

        promise(STATE_DOES_NOT_FAIL, make, reading::reads_state, &[READ])
            .random("one", runs(12), one(&[States], mixing::read))
            .random("many", runs(4), many(&[States], mixing::read)),

        promise(STATE_SURVIVES, make, rewriting::keeps_state, EVERY_WAY)
            .random("one", runs(12), one(&[States], note_or_buyer))
            .random("many", runs(4), many(&[States], note_or_buyer)),

        promise(TAKES_EFFECT, make, rewriting::takes_effect, &[CHANGED])
            .random("plain", runs(12), plain(mixing::rewrite))
            .random("mixed", runs(4), mixed(108, mixing::rewrite)),

        promise(NOTHING_ELSE, make, rewriting::touches_nothing_else, &[CHANGED])
            .random("plain", runs(12), plain(mixing::rewrite))
            .random("mixed", runs(4), mixed(108, mixing::rewrite)),

        promise(UNKNOWN_SURVIVES, make, rewriting::keeps_unknown, &[SURVIVED])
            .random("from_the_future", runs(12), from_the_future)
            .random("mixed", runs(4), mixed(72, mixing::rewrite)),

        promise(UNKNOWN_SURVIVES_INSIDE, make, rewriting::keeps_nested_unknown, &[SURVIVED])
            .random("from_the_future", runs(12), from_the_future)
            .random("mixed", runs(4), mixed(72, mixing::rewrite)),

        promise(MISSING_FIELD, make, reading::is_read_correctly, &[REFUSED])
            .random("plain", runs(12), plain(faults::missing))
            .random("mixed", runs(4), mixed(56, faults::missing)),

        promise(WRONG_TYPE, make, reading::is_read_correctly, &[REFUSED])
            .random("plain", runs(12), plain(faults::wrong_type))
            .random("mixed", runs(3), mixed(100, faults::wrong_type))
            .random("around_the_largest", runs(2), mixed_from(&[200, 251], 50, faults::wrong_type)),

        promise(NOT_REWRITTEN, make, rewriting::is_refused, &[REFUSED, CHANGED])
            .random("plain", runs(12), plain(faults::unreadable))
            .random("mixed", runs(4), mixed(96, faults::unreadable)),

        promise(PRESENCE, make, rewriting::keeps_presence, EVERY_WAY)
            .random("one", runs(12), one(&[Texts], note_or_item))
            .random("many", runs(4), many(&[Texts], note_or_item)),

        promise(LARGE_NUMBERS, make, rewriting::keeps_numbers, EVERY_WAY)
            .random("one", runs(12), one(&[Numbers], quantity_or_item))
            .random("many", runs(4), many(&[Numbers], quantity_or_item)),

        promise(ROUNDED_NUMBER, make, reading::reads_numbers, &[READ, REFUSED])
            .random("one", runs(12), one(&[], faults::floats))
            .random("many", runs(4), many(&[], faults::floats)),

        promise(AGREEMENT, make, meeting::agrees, &[AGREED])
            .random("plain", runs(12), plain(meetings::overlapping))
            .random("mixed", runs(4), mixed(64, meetings::overlapping)),

        promise(BOTH_RANGES, make, meeting::agrees, &[APART])
            .random("plain", runs(12), plain(meetings::apart))
            .random("mixed", runs(4), mixed(64, meetings::apart)),

        check("every_promise_holds_at_the_limits", &[READ, REFUSED])
            .testing(OLD_READERS)
                .random("with_the_largest", runs(1), with_the_largest(128, mixing::read))
            .testing(WRONG_TYPE)
                .random("with_the_largest", runs(1), with_the_largest(100, faults::wrong_type)),
    ]
}
