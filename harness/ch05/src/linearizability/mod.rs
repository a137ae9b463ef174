//! **Did it look like one register?** Write the checker: given what clients saw, say whether a single register could
//! have given those answers.
//!
//! - [`contract`]: what you implement ([`Checker`]), what a history is ([`Operation`]) and what it costs ([`Steps`]).
//! - `table`, below: what is checked.
//! - `rules`: what a checker's answers must be.
//! - `scenarios`: the histories.
//! - `world`: how a checker is asked, and how a history is drawn for people.

pub mod contract;
mod rules;
mod scenarios;
mod world;

use harness::exercise::table::{property, when};
use harness::exercise::{Check, Exercise};
use harness::serve::Service;

use contract::{MOST_AT_ONCE, MOST_AT_ONCE_IF_LONG, MOST_IF_WIDE, MOST_OPERATIONS};
use rules::{ACCEPTED, REFUSED, SHOWN, is_cheap, is_proven, is_right};
use scenarios::general::Style::{Any, Late, Repeated, Tight};
use scenarios::general::{bursts, one_trace};
use scenarios::histories::{Kind, drawn, pairs, unheard};
use scenarios::long::{self, narrow, style};
use scenarios::{by_hand, linearizable};
use world::Ask;

pub use contract::{Action, Checker, Operation, OutOfSteps, Outcome, Return, Steps, Verdict};

/// The exercise, with `C` as the checker.
pub fn exercise<C: Checker>() -> Exercise {
    with(world::answer::<C>)
}

/// The exercise with every checker in its own process, for the grader.
pub fn remote() -> Exercise {
    with(world::ask)
}

/// What each remote process serves.
pub fn serve<C: Checker>() -> Box<dyn Service> {
    Box::new(world::Served(world::answer::<C>))
}

fn with(ask: Ask) -> Exercise {
    Exercise::new("ch05", "linearizability", table(ask))
}

/// The promise that a wrong order breaks, whichever check finds it.
const ORDER_EXPLAINS: &str = "the_order_that_is_shown_explains_the_history";

/// Every promise, with its rule, its evidence and its scenarios.
///
/// The `numbered` scenarios share indices like the arms of a `match`. Tokens contain those, so they never change.
#[rustfmt::skip]
fn table(ask: Ask) -> Vec<Check> {
    const BOTH: &[&str] = &[ACCEPTED, REFUSED];
    const PLAIN: Kind = Kind::PLAIN;
    let verdict = |name, count| property(name, ask, is_right, BOTH).numbered(count);
    let of_thirty = |places: &'static [u64]| when(move |index| places.contains(&(index % 30)));
    vec![
        verdict("a_sequence_of_operations_is_judged_right", 80)
            .scripted("by_hand", 0..10, by_hand::sequences)
            .random("any", 10.., |_| drawn(Kind { spread: 4, cas: 5, ..PLAIN }))
            .check(),

        verdict("operations_that_overlap_may_come_in_either_order", 20)
            .scripted("by_hand", 0..6, by_hand::overlaps)
            .random("any", 6.., |_| drawn(PLAIN))
            .check(),

        verdict("real_time_is_respected", 20)
            .scripted("by_hand", 0..6, by_hand::real_time)
            .random("any", 6.., |_| drawn(Kind { spread: 24, ..PLAIN }))
            .check(),

        verdict("the_first_order_that_fits_may_be_the_wrong_one", 40)
            .scripted("last_of_many", 33..40, |index| scenarios::last_of_many(index - 33))
            .random("traps", 0.., scenarios::traps)
            .check(),

        verdict("a_pending_operation_may_have_taken_effect", 76)
            .scripted("by_hand", 0..10, by_hand::pending_effects)
            .random("one_trace", 40.., |index| one_trace(index, index % 5 / 2))
            .random("unheard", when(|index| index % 2 == 0), |_| unheard())
            .random("any", 10.., |_| drawn(Kind { pending: 40, cas: 6, values: 2, ..PLAIN }))
            .check(),

        verdict("a_pending_operation_need_not_have_taken_effect", 20)
            .scripted("by_hand", 0..9, by_hand::pending_idle)
            .random("any", 9.., |_| drawn(Kind { pending: 40, ..PLAIN }))
            .check(),

        verdict("a_failed_compare_and_set_changes_nothing", 20)
            .scripted("by_hand", 0..9, by_hand::swapping)
            .random("any", 9.., |_| drawn(Kind { cas: 7, spread: 24, ..PLAIN }))
            .check(),

        verdict("operations_that_touch_overlap", 24)
            .scripted("by_hand", 0..8, by_hand::touching)
            .random("bursts", 8.., |_| bursts(8, 3))
            .check(),

        property("small_histories_are_judged_as_trying_every_order_would", ask, is_proven, BOTH)
            .numbered(330)
            .random("small", 0..160, scenarios::small)
            .random("bursts", 160..190, scenarios::in_bursts)
            .random("late", 190..230, scenarios::late)
            .random("any", 230..295, scenarios::any_short)
            .random("repeated", 295.., scenarios::repeated)
            .check(),

        property(ORDER_EXPLAINS, ask, is_proven, &[SHOWN])
            .numbered(56)
            .scripted("shortest", 0..6, |index| linearizable(index, index as usize / 2))
            .random("any", 6.., |index| linearizable(index, MOST_IF_WIDE))
            .check(),

        property("long_histories_stay_within_the_steps", ask, is_cheap, BOTH)
            .numbered(30)
            .scripted("wide_relay", of_thirty(&[1]), |_| long::relayed(40, MOST_AT_ONCE, MOST_AT_ONCE - 1))
            .random("narrow_bursts", of_thirty(&[2]), |_| long::most_bursts(MOST_AT_ONCE_IF_LONG))
            .scripted("relay_without_an_order", of_thirty(&[3]), |_| long::relayed(10, MOST_AT_ONCE, MOST_AT_ONCE))
            .scripted("longest_relay", of_thirty(&[5]), |_| long::relayed(MOST_OPERATIONS - 1, 1, 256))
            .scripted("one_client", of_thirty(&[7]), |_| long::plain(by_hand::alone()))
            .scripted("far_cause", of_thirty(&[8, 18]), long::far_cause)
            .random("wide_bursts", of_thirty(&[9]), |_| long::most_bursts(MOST_AT_ONCE))
            .random("widest", of_thirty(&[10]), |_| long::any(MOST_IF_WIDE..=MOST_IF_WIDE, MOST_AT_ONCE, Tight))
            .random("repeated", of_thirty(&[12]), |_| long::any(65..=140, MOST_AT_ONCE_IF_LONG, Repeated))
            .random("wide", of_thirty(&[14]), |index| long::any(30..=MOST_IF_WIDE, MOST_AT_ONCE - 1, style(index)))
            .scripted("most_situations", of_thirty(&[19]), long::most_situations)
            .random("longest", of_thirty(&[11, 15]), |index| long::longest(MOST_AT_ONCE_IF_LONG, style(index)))
            .random("narrower", of_thirty(&[13, 16, 21, 22, 23]), |index| long::longest(narrow(index), style(index)))
            .random("late", of_thirty(&[17, 20]), |index| long::longest(narrow(index).max(2), Late))
            // In these short histories, the steps run out at many different points.
            .random("shortest", of_thirty(&[24, 25]), |index| long::any(1..=1, 2 + index as usize % 2, Late))
            .random("short", of_thirty(&[26]), |_| long::any(4..=6, 3, Any))
            .random("short_and_repeated", of_thirty(&[27]), |_| long::any(4..=6, 3, Repeated))
            .scripted("pairs", of_thirty(&[28, 29]), |index| long::plain(pairs(index % 2 == 0)))
            .random("any", 0.., |index| long::any(65..=140, MOST_AT_ONCE_IF_LONG, style(index)))
            .check(),
    ]
}
