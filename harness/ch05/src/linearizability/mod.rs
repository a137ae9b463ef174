//! **Did it look like one register?** Write the checker: given what clients saw, say whether a single register could
//! have given those answers.
//!
//! A *pending* operation never returns. The *width* of a history is the greatest number of its operations that are in
//! progress at once.
//!
//! - [`contract`]: what you implement ([`Checker`]), what a history is ([`Operation`]) and what it costs ([`Steps`]).
//! - `table`, below: what is checked.
//! - `rules`: what a checker's answers must be.
//! - `scenarios`: the histories.
//! - `ungraded`: judges the histories of the learner's own register.
//! - `world`: how a checker is asked, and how a history is drawn for people.

pub mod contract;
mod rules;
mod scenarios;
mod ungraded;
mod world;

use harness::exercise::Exercise;
use harness::exercise::value_table::{self, ValueCheck, promise, runs};
use harness::serve::Service;

use rules::{ACCEPTED, REFUSED, SHOWN, order_is_valid, verdict_is_right, within_steps};
use scenarios::bursts::bursts;
use scenarios::general::Style::{Any, Late, Repeated, Tight};
use scenarios::histories::{Kind, many_pending, random_histories};
use scenarios::long::{self, MEDIUM, SHORT, narrow_width, style};
use scenarios::patterns::Relay;
use scenarios::{by_hand, linearizable, one_trace};
use world::CallChecker;
use world::history::{Case, History};

pub use contract::{
    Action, Checker, MAX_AT_ONCE, MAX_AT_ONCE_IF_LONG, MAX_OPERATIONS, MAX_OPERATIONS_IF_WIDE, MIN_STEPS, Operation,
    OutOfSteps, Outcome, Return, Steps, Verdict,
};

/// The exercise, with `C` as the checker.
pub fn exercise<C: Checker>() -> Exercise {
    with(world::answer::<C>)
}

/// The exercise with every checker in its own process, for the grader.
pub fn remote() -> Exercise {
    with(world::ask)
}

/// The service that each of those processes runs.
pub fn serve<C: Checker>() -> Box<dyn Service> {
    Box::new(world::Served(world::answer::<C>))
}

fn with(checker: CallChecker) -> Exercise {
    let table = value_table::with_released_runs(table(checker), include_str!("released_runs.txt"));
    let table = value_table::with_shrinking(table, History::simpler);
    let table = value_table::with_shrinking(table, Case::simpler);
    Exercise::new("ch05", "linearizability", value_table::checks(table))
        .with_ungraded(move |request| ungraded::serve(checker, request))
}

/// The promise that a wrong order breaks, whichever check finds it.
const ORDER_EXPLAINS: &str = "the_order_that_is_shown_explains_the_history";

/// The checks of this exercise.
///
/// [`harness::exercise::table`] explains the notation.
///
/// A scenario takes the index of a run, and returns a generator of histories. The *width* of a history is the greatest
/// number of its operations that are in progress at once.
#[rustfmt::skip]
fn table(checker: CallChecker) -> Vec<ValueCheck> {
    const BOTH: &[&str] = &[ACCEPTED, REFUSED];
    const PLAIN: Kind = Kind::PLAIN;
    const SMALL_WIDTH: usize = 3;
    const BURST_OPERATIONS: usize = 8;
    vec![
        promise("a_sequence_of_operations_is_judged_right", checker, verdict_is_right, BOTH)
            .scripted("by_hand", runs(10), by_hand::sequences)
            // Operations take effect 10 units apart, and reach at most `spread` units to each side. So with 4 none
            // overlap, and with 24 only near neighbours do.
            .random("any", runs(70), |_| random_histories(Kind { spread: 4, cas_in_ten: 5, ..PLAIN })),

        promise("operations_that_overlap_may_come_in_either_order", checker, verdict_is_right, BOTH)
            .scripted("by_hand", runs(6), by_hand::overlaps)
            .random("any", runs(14), |_| random_histories(PLAIN)),

        promise("real_time_is_respected", checker, verdict_is_right, BOTH)
            .scripted("by_hand", runs(6), by_hand::real_time)
            .random("any", runs(14), |_| random_histories(Kind { spread: 24, ..PLAIN })),

        promise("the_first_order_that_fits_may_be_the_wrong_one", checker, verdict_is_right, BOTH)
            .scripted("last_of_many", runs(7), scenarios::last_of_many)
            .random("traps", runs(33), scenarios::traps),

        promise("a_pending_operation_may_have_taken_effect", checker, verdict_is_right, BOTH)
            .scripted("by_hand", runs(10), by_hand::pending_effects)
            .random("one_trace", runs(36), one_trace::every_shape)
            .random("unheard", runs(15), |_| many_pending())
            .random("any", runs(15), |_| {
                random_histories(Kind { pending_percent: 40, cas_in_ten: 6, values: 2, ..PLAIN })
            }),

        promise("a_pending_operation_need_not_have_taken_effect", checker, verdict_is_right, BOTH)
            .scripted("by_hand", runs(9), by_hand::pending_idle)
            .random("any", runs(11), |_| random_histories(Kind { pending_percent: 40, ..PLAIN })),

        promise("a_failed_compare_and_set_changes_nothing", checker, verdict_is_right, BOTH)
            .scripted("by_hand", runs(9), by_hand::swapping)
            .random("any", runs(11), |_| random_histories(Kind { cas_in_ten: 7, spread: 24, ..PLAIN })),

        promise("operations_that_touch_overlap", checker, verdict_is_right, BOTH)
            .scripted("by_hand", runs(8), by_hand::touching)
            .random("bursts", runs(16), |_| bursts(BURST_OPERATIONS, SMALL_WIDTH)),

        promise("small_histories_are_judged_as_trying_every_order_would", checker, order_is_valid, BOTH)
            .random("small", runs(160), scenarios::small)
            .random("bursts", runs(30), scenarios::in_bursts)
            .random("late", runs(40), scenarios::late)
            .random("any", runs(65), scenarios::any_short)
            .random("repeated", runs(35), scenarios::repeated),

        promise(ORDER_EXPLAINS, checker, order_is_valid, &[SHOWN])
            .scripted("shortest", runs(6), scenarios::shortest)
            .random("any", runs(50), |index| linearizable(index, MAX_OPERATIONS_IF_WIDE)),

        promise("long_histories_stay_within_the_steps", checker, within_steps, BOTH)
            .scripted("wide_relay", runs(1), |_| {
                long::relayed(Relay { writes: 40, width: MAX_AT_ONCE, back: MAX_AT_ONCE - 1 })
            })
            .random("narrow_bursts", runs(1), |_| long::most_bursts(MAX_AT_ONCE_IF_LONG))
            .scripted("relay_without_an_order", runs(1), |_| {
                long::relayed(Relay { writes: 10, width: MAX_AT_ONCE, back: MAX_AT_ONCE })
            })
            .scripted("longest_relay", runs(1), |_| {
                // The read is 256 writes stale, which looks right to a checker that numbers the values in a byte.
                long::relayed(Relay { writes: MAX_OPERATIONS - 1, width: 1, back: 1 << u8::BITS })
            })
            .scripted("one_client", runs(1), |_| long::plain(by_hand::one_client()))
            .scripted("far_cause", runs(2), long::far_cause)
            .random("wide_bursts", runs(1), |_| long::most_bursts(MAX_AT_ONCE))
            .random("widest", runs(1), |_| {
                long::any(MAX_OPERATIONS_IF_WIDE..=MAX_OPERATIONS_IF_WIDE, MAX_AT_ONCE, Tight)
            })
            .random("repeated", runs(1), |_| long::any(MEDIUM, MAX_AT_ONCE_IF_LONG, Repeated))
            .random("wide", runs(1), |index| long::any(30..=MAX_OPERATIONS_IF_WIDE, MAX_AT_ONCE - 1, style(index)))
            .scripted("most_situations", runs(1), long::most_situations)
            .random("longest", runs(2), |index| long::longest(MAX_AT_ONCE_IF_LONG, style(index)))
            .random("narrower", runs(5), |index| long::longest(narrow_width(index), style(index)))
            // `Late` needs a width of two: one long operation beside the short ones.
            .random("late", runs(2), |index| long::longest(narrow_width(index).max(2), Late))
            // In these short histories, the steps run out at many different points.
            .random("shortest", runs(2), long::shortest)
            .random("short", runs(1), |_| long::any(SHORT, SMALL_WIDTH, Any))
            .random("short_and_repeated", runs(1), |_| long::any(SHORT, SMALL_WIDTH, Repeated))
            .scripted("pairs", runs(2), long::pairs)
            .random("any", runs(3), |index| long::any(MEDIUM, MAX_AT_ONCE_IF_LONG, style(index))),
    ]
}
