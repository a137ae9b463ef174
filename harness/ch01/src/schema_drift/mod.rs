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

use harness::exercise::table::{ValueSpec, property, runs};
use harness::exercise::{Check, Exercise};
use harness::serve::Service;

use rules::evidence::{AGREED, APART, CHANGED, READ, REFUSED, SURVIVED, WRITTEN};
use rules::{Rule, meeting, reading, rewriting};
use scenarios::batch::Oddity::{NamesThatDiffer, Numbers, OneName, States, Texts, UnknownFields};
use scenarios::batch::{Draw, SINGLES, many, mixed, mixed_from, one, plain};
use scenarios::ordinary::{ChangeKind, from_the_future};
use scenarios::{faults, meetings, mixing};
use world::values::{Batch, Both};
use world::{Make, remote};

pub use contract::{
    Change, Delivery, Item, MAX_EXACT, NoSharedVersion, Order, OrderSchema, Presence, Record, SchemaError, State,
    Value, Version, Versions,
};

#[doc(hidden)]
pub mod document {
    pub use super::contract::{Record, Value};
}

/// The exercise, with `S` as the programs of every version.
pub fn exercise<S: OrderSchema>() -> Exercise {
    Exercise::new("ch01", "schema_drift", table(|| Box::new(S::new())))
}

/// The exercise for the grader: the programs run in a process of their own for every test case.
pub fn remote() -> Exercise {
    exercise::<remote::Remote>()
}

/// What the programs' process serves.
pub fn serve<S: OrderSchema>() -> Box<dyn Service> {
    Box::new(remote::Served::<S>::new())
}

const LIMITS: &str = "every_promise_holds_at_the_limits";

/// A promise that was released with single values, and four batches after them.
fn promise<V: Debug + Display + 'static>(
    name: &'static str,
    make: Make,
    rule: Rule<V>,
    needs: &'static [&'static str],
) -> ValueSpec<(Make, Rule<V>), Batch<V>> {
    property(name, (make, rule), rules::for_each, needs).numbered(SINGLES + 4)
}

/// For each promise its rule and its evidence, and which values it is tested with.
#[rustfmt::skip]
fn table(make: Make) -> Vec<Check> {
    const EVERY_WAY: &[&str] = &[READ, WRITTEN, CHANGED];
    let buyer_or_item: Draw<Both> = |source| mixing::both(source, [ChangeKind::Buyer, ChangeKind::AddItem]);
    let note_or_buyer: Draw<Both> = |source| mixing::both(source, [ChangeKind::Note, ChangeKind::Buyer]);
    let note_or_item: Draw<Both> = |source| mixing::both(source, [ChangeKind::Note, ChangeKind::AddItem]);
    let quantity_or_item: Draw<Both> = |source| mixing::both(source, [ChangeKind::Quantity, ChangeKind::AddItem]);
    vec![
        promise("new_readers_take_old_data", make, reading::is_old_seen, &[READ])
            .random("one", 0..SINGLES, one(&[], mixing::old_data))
            .random("many", SINGLES.., many(&[], mixing::old_data))
            .check(),
        promise("old_readers_take_new_data", make, reading::is_seen, &[READ])
            .random("one", 0..SINGLES, one(&[UnknownFields], mixing::read))
            .random("with_the_largest", [13], mixed(128, mixing::read)).under(LIMITS)
            .random("mixed", SINGLES.., mixed(128, mixing::read))
            .random("more_mixed", runs(1), mixed_from(&[128], 120, mixing::read))
            .check(),
        promise("every_field_of_the_version_is_written", make, reading::is_written, &[WRITTEN])
            .random("plain", 0..SINGLES, plain(mixing::written))
            .random("mixed", SINGLES.., mixed(96, mixing::written))
            .check(),
        promise("an_absent_currency_means_what_it_always_meant", make, reading::sees_currency, &[READ])
            .random("one", 0..SINGLES, one(&[], mixing::no_currency))
            .random("many", SINGLES.., many(&[], mixing::no_currency))
            .check(),
        promise("a_rename_keeps_reading_the_old_name", make, reading::sees_renamed, &[READ])
            .random("one", 0..SINGLES, one(&[OneName, Texts], mixing::read))
            .random("many", SINGLES.., many(&[OneName, Texts], mixing::read))
            .check(),
        promise("a_renamed_field_is_written_under_both_names", make, rewriting::has_both, &[WRITTEN, CHANGED])
            .random("one", 0..SINGLES, one(&[OneName], buyer_or_item))
            .random("many", SINGLES.., many(&[OneName], buyer_or_item))
            .check(),
        promise("a_change_under_the_old_name_counts", make, reading::sees_renamed, &[READ])
            .random("one", 0..SINGLES, one(&[NamesThatDiffer, Texts], mixing::read))
            .random("many", SINGLES.., many(&[NamesThatDiffer, Texts], mixing::read))
            .check(),
        promise("an_unknown_state_does_not_fail_the_message", make, reading::sees_state, &[READ])
            .random("one", 0..SINGLES, one(&[States], mixing::read))
            .random("many", SINGLES.., many(&[States], mixing::read))
            .check(),
        promise("an_unknown_state_survives_rewriting", make, rewriting::keeps_state, EVERY_WAY)
            .random("one", 0..SINGLES, one(&[States], note_or_buyer))
            .random("many", SINGLES.., many(&[States], note_or_buyer))
            .check(),
        promise("a_change_takes_effect", make, rewriting::takes_effect, &[CHANGED])
            .random("plain", 0..SINGLES, plain(mixing::rewrite))
            .random("mixed", SINGLES.., mixed(108, mixing::rewrite))
            .check(),
        promise("a_change_touches_nothing_else", make, rewriting::is_narrow, &[CHANGED])
            .random("plain", 0..SINGLES, plain(mixing::rewrite))
            .random("mixed", SINGLES.., mixed(108, mixing::rewrite))
            .check(),
        promise("unknown_fields_survive_a_change", make, rewriting::keeps_unknown, &[SURVIVED])
            .random("from_the_future", 0..SINGLES, from_the_future)
            .random("mixed", SINGLES.., mixed(72, mixing::rewrite))
            .check(),
        promise("unknown_fields_survive_deep_inside", make, rewriting::keeps_inside, &[SURVIVED])
            .random("from_the_future", 0..SINGLES, from_the_future)
            .random("mixed", SINGLES.., mixed(72, mixing::rewrite))
            .check(),
        promise("a_missing_required_field_is_named", make, reading::is_seen, &[REFUSED])
            .random("plain", 0..SINGLES, plain(faults::missing))
            .random("mixed", SINGLES.., mixed(56, faults::missing))
            .check(),
        promise("a_value_of_another_type_is_located", make, reading::is_seen, &[REFUSED])
            .random("plain", 0..SINGLES, plain(faults::wrong_type))
            .random("with_the_largest", [14], mixed(100, faults::wrong_type)).under(LIMITS)
            .random("mixed", SINGLES.., mixed(100, faults::wrong_type))
            .random("around_the_largest", runs(2), mixed_from(&[200, 251], 50, faults::wrong_type))
            .check(),
        promise("what_cannot_be_read_is_not_rewritten", make, rewriting::is_refused, &[REFUSED, CHANGED])
            .random("plain", 0..SINGLES, plain(faults::unreadable))
            .random("mixed", SINGLES.., mixed(96, faults::unreadable))
            .check(),
        promise("absent_null_and_empty_stay_distinct", make, rewriting::keeps_presence, EVERY_WAY)
            .random("one", 0..SINGLES, one(&[Texts], note_or_item))
            .random("many", SINGLES.., many(&[Texts], note_or_item))
            .check(),
        promise("numbers_above_2_to_the_53_survive", make, rewriting::keeps_numbers, EVERY_WAY)
            .random("one", 0..SINGLES, one(&[Numbers], quantity_or_item))
            .random("many", SINGLES.., many(&[Numbers], quantity_or_item))
            .check(),
        promise("a_number_that_was_rounded_is_not_taken", make, reading::sees_numbers, &[READ, REFUSED])
            .random("one", 0..SINGLES, one(&[], faults::floats))
            .random("many", SINGLES.., many(&[], faults::floats))
            .check(),
        promise("two_ranges_agree_on_the_newest_they_share", make, meeting::agrees, &[AGREED])
            .random("plain", 0..SINGLES, plain(meetings::overlapping))
            .random("mixed", SINGLES.., mixed(64, meetings::overlapping))
            .check(),
        promise("a_version_nobody_shares_is_refused_with_both_ranges", make, meeting::agrees, &[APART])
            .random("plain", 0..SINGLES, plain(meetings::apart))
            .random("mixed", SINGLES.., mixed(64, meetings::apart))
            .check(),
        Check::gathered(LIMITS, &[READ, REFUSED]),
    ]
}
