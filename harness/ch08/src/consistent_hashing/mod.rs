//! **Who holds this key?** Place keys on the members of a fleet. Every node computes the same answer without asking,
//! every member gets its share, and a change of the fleet moves few keys.
//!
//! - [`contract`]: what you implement ([`Placement`]) and what you are given ([`hash64`], [`bound`]).
//! - `table`, below: what is checked.
//! - `rules`: what must hold for a value.
//! - `scenarios`: the fleets, changes and histories that are generated.
//! - `world`: how the learner's code is called, and the figure.

pub mod contract;
mod rules;
mod scenarios;
mod world;

use harness::exercise::table::{property, runs};
use harness::exercise::{Check, Exercise};
use harness::serve::Service;
use proptest::prelude::Just;

use rules::evidence::{ELSEWHERE, FULL, JUDGED, MOVED, PLACED, SPREAD};
use rules::{agreement, bounded, lists, moves, shares};
use scenarios::fleets::Naming::{Any, Plain};
use scenarios::fleets::Shape::{Full, Heavy, Middle, Small};
use scenarios::{changes, fleets, histories, listed};
use world::{Make, Names, figure, remote};

pub use contract::{FAIR_KEYS, LEAST_PERCENT, MOST_PERCENT, Member, Placement, bound, hash64};

/// The exercise, with `P` as the placement.
pub fn exercise<P: Placement>() -> Exercise {
    made_by(|| Box::new(P::new()))
}

/// The exercise with every placement in a process of its own, for the grader.
pub fn remote() -> Exercise {
    made_by(|| Box::new(remote::Remote::new()))
}

/// The service that runs in each process of the remote exercise.
pub fn serve<P: Placement>() -> Box<dyn Service> {
    Box::new(remote::Served::<P>::new())
}

fn made_by(make: Make) -> Exercise {
    let exercise = Exercise::new("ch08", "consistent_hashing", table(make));
    exercise.with_figure(move || figure::draw(make))
}

const LIMITS: &str = "every_promise_holds_at_the_limits";

/// For each promise its rule and its evidence, and which values it is tested with.
#[rustfmt::skip]
fn table(make: Make) -> Vec<Check> {
    let of_lists = |name, rule| property(name, make, rule, &[SPREAD]).numbered(7)
        .scripted("short_lists", 0..3, listed(0, fleets::short_lists))
        .scripted("largest_fleet", [3], fleets::longest_lists).under(LIMITS)
        .random("any_names", [4], |_| fleets::any(Any)).under(LIMITS)
        .random("every_shape", 5.., |index| fleets::any_lists(index - 5)).under(LIMITS)
        .random("small_fleets", runs(2), |_| fleets::any(Plain))
        .check();
    let of_bounds = |name, rule, needs| property(name, make, rule, needs).numbered(13)
        .scripted("no_slack", [0, 5, 7, 8], listed(0, fleets::chosen_slacks))
        .scripted("greatest", [1, 2, 3, 4, 6], listed(0, fleets::chosen_slacks)).under(LIMITS)
        .random("any_names", [9], |_| fleets::bounded(Any)).under(LIMITS)
        .random("every_shape", 10.., |index| fleets::any_bounded(index - 10)).under(LIMITS)
        .scripted("room_to_spare", runs(1), fleets::room_to_spare)
        .random("small_fleets", runs(2), |_| fleets::bounded(Plain))
        .check();
    vec![
        property("every_instance_computes_the_same", make, agreement::instances_agree, &[PLACED]).numbered(5)
            .random("small_fleets", 0..3, fleets::never_shrunk)
            .scripted("most_keys", [4], fleets::most_keys)
            .random("middle_fleets", 3.., |index| fleets::middle(index - 3))
            .check(),
        property("the_order_of_joins_does_not_matter", make, rules::histories::leave_no_trace, &[PLACED]).numbered(23)
            .scripted("coincidences", 0..10, histories::coincidence)
            .random("short_lives", 10..13, histories::short)
            .random("long_lives", 13.., |index| histories::life(index - 13))
            .check(),
        property("keys_spread_evenly", make, shares::is_even, &[JUDGED, PLACED]).numbered(27)
            .scripted("longest_keys", 0..4, listed(0, fleets::longest_keys)).under(LIMITS)
            .scripted("numbers", 4..8, listed(4, fleets::numbers))
            .scripted("wide_characters", [8], |_| Just(fleets::named(3, Names::Wide)))
            .scripted("equal_blocks", [9], |_| Just(fleets::named(2, Names::Twice)))
            .scripted("every_bit_of_a_name", [10], fleets::every_bit_of_a_name).under(LIMITS)
            .scripted("keys_alike", [11], fleets::keys_alike)
            .scripted("padded_keys", 12..22, listed(12, fleets::padded_keys))
            .scripted("swapped_blocks", [22], |_| Just(fleets::named(2, Names::Swapped))).under(LIMITS)
            .scripted("hex_keys", [23], |_| Just(fleets::named(2, Names::Hex)))
            .scripted("leading_number", [24], |_| Just(fleets::named(2, Names::Leading)))
            .scripted("every_byte_of_a_key", [25], |_| Just(fleets::named(4, Names::Marked))).under(LIMITS)
            .random("any_names", 26.., fleets::equal_weights).under(LIMITS)
            .scripted("twenty_members", runs(1), fleets::twenty)
            .check(),
        property("weights_are_honoured", make, shares::is_even, &[JUDGED, PLACED]).numbered(9)
            .scripted("chosen_weights", [0, 1, 2, 3, 5, 6], listed(0, fleets::chosen_weights))
            .scripted("greatest", [4, 7], listed(0, fleets::chosen_weights)).under(LIMITS)
            .random("any_names", 8.., fleets::weighted).under(LIMITS)
            .check(),
        property("a_join_moves_keys_to_the_newcomer_only", make, moves::few_move, &[MOVED]).numbered(7)
            .scripted("third_member", [0], changes::third_member)
            .random("any_names", 1..3, |_| changes::one_joins(Any)).under(LIMITS)
            .random("every_shape", 3.., |index| changes::all_join(Any, index - 3, &[Small, Middle, Heavy, Full]))
            .under(LIMITS)
            .scripted("heavy_newcomer", runs(1), changes::heavy_newcomer)
            .random("one_joins", runs(3), |_| changes::one_joins(Plain))
            .random("all_join", runs(2), |nth| changes::all_join(Plain, nth, &[Small, Heavy]))
            .check(),
        property("a_leave_moves_the_keys_of_the_leaver_only", make, moves::few_move, &[MOVED]).numbered(6)
            .random("any_names", 0..2, |_| changes::one_leaves(Any)).under(LIMITS)
            .random("every_shape", 2.., |index| changes::all_leave(Any, index - 2, &[Small, Heavy, Middle, Full]))
            .under(LIMITS)
            .random("one_leaves", runs(2), |_| changes::one_leaves(Plain))
            .random("all_leave", runs(2), |nth| changes::all_leave(Plain, nth, &[Small, Heavy]))
            .check(),
        property("a_new_weight_moves_no_key_between_others", make, moves::few_move, &[PLACED]).numbered(7)
            .random("any_names", 0..3, |_| changes::one_weight(Any)).under(LIMITS)
            .random("every_shape", 3.., |index| changes::many_weights(Any, index - 3, &[Small, Heavy, Middle, Full]))
            .under(LIMITS)
            .random("one_weight", runs(3), |_| changes::one_weight(Plain))
            .random("many_weights", runs(1), |nth| changes::many_weights(Plain, nth, &[Small]))
            .check(),
        of_lists("replicas_live_on_different_members", lists::are_apart),
        of_lists("more_replicas_begin_with_the_same_ones", lists::begin_alike),
        property("few_members_or_none_are_enough", make, lists::few_are_enough, &[PLACED]).numbered(8)
            .scripted("edges", [0, 1, 2, 3, 4, 5, 7], listed(0, fleets::few_or_none))
            .scripted("far_apart", [6], listed(0, fleets::few_or_none)).under(LIMITS)
            // No check draws these, but a token of a deep check may name one.
            .random("any_names", 8.., |_| fleets::any(Any))
            .random("small_fleets", runs(1), |_| fleets::any(Plain))
            .check(),
        of_bounds("nobody_is_assigned_more_than_its_bound", bounded::is_kept, &[FULL]),
        of_bounds("only_what_overflows_goes_elsewhere", bounded::is_least, &[ELSEWHERE]),
        property("all_agree_on_the_owner_of_a_key", make, agreement::owners_agree, &[PLACED]).numbered(6)
            .scripted("smallest", 0..3, listed(0, fleets::smallest))
            .random("small_fleets", 3.., fleets::small)
            .check(),
        Check::gathered(LIMITS, &[JUDGED, MOVED, SPREAD, FULL]),
    ]
}
