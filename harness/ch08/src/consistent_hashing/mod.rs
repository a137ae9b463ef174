//! **Who holds this key?** Place keys on the members of a fleet. Every node computes the same answer without asking,
//! every member gets its share, and a change of the fleet moves few keys.
//!
//! A *fleet* is the set of members on which keys are placed, each with a weight.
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

use harness::exercise::Exercise;
use harness::exercise::value_table::{self, ValueCheck, check, promise, runs};
use harness::serve::Service;
use proptest::prelude::Just;

use rules::evidence::{ELSEWHERE, FULL, JUDGED, MOVED, PLACED, SPREAD};
use rules::{agreement, bounded, lists, moves, shares};
use scenarios::building_blocks::Naming::{Any, Plain};
use scenarios::building_blocks::Shape::{Full, Heavy, Middle, Small};
use scenarios::{changes, fleets, histories, listed};
use world::{Make, Names, figure, on_own_machine, remote};

pub use contract::{
    FAIR_KEYS, MAX_CHANGES, MAX_KEY_BYTES, MAX_KEYS, MAX_MEMBERS, MAX_PERCENT, MAX_TOTAL_WEIGHT, MAX_WEIGHT,
    MIN_PERCENT, Member, Placement, bound, hash64,
};

/// The exercise, with `P` as the placement.
pub fn exercise<P: Placement>() -> Exercise {
    made_by(|| on_own_machine(|| Box::new(P::new())))
}

/// The exercise with every placement in a process of its own, for the grader.
pub fn remote() -> Exercise {
    made_by(|| on_own_machine(|| Box::new(remote::Remote::new())))
}

/// The service that runs in each process of the remote exercise.
pub fn serve<P: Placement>() -> Box<dyn Service> {
    Box::new(remote::Served::<P>::new())
}

fn made_by(make: Make) -> Exercise {
    let table = value_table::with_released_runs(table(make), include_str!("released_runs.txt"));
    let exercise = Exercise::new("ch08", "consistent_hashing", value_table::checks(table));
    exercise.with_figure(move || figure::draw(make))
}

// The promises that are named in more than one place.
const SAME_OWNER: &str = "all_agree_on_the_owner_of_a_key";
const SAME_PLACEMENT: &str = "every_instance_computes_the_same";
const EVEN_SPREAD: &str = "keys_spread_evenly";
const WEIGHTS: &str = "weights_are_honoured";
const JOIN: &str = "a_join_moves_keys_to_the_newcomer_only";
const LEAVE: &str = "a_leave_moves_the_keys_of_the_leaver_only";
const NEW_WEIGHT: &str = "a_new_weight_moves_no_key_between_others";
const REPLICAS_APART: &str = "replicas_live_on_different_members";
const SAME_BEGINNING: &str = "more_replicas_begin_with_the_same_ones";
const FEW_MEMBERS: &str = "few_members_or_none_are_enough";
const WITHIN_BOUND: &str = "nobody_is_assigned_more_than_its_bound";
const ONLY_OVERFLOW: &str = "only_what_overflows_goes_elsewhere";

/// The checks of this exercise.
///
/// [`harness::exercise::table`] explains how to read the table. `Plain` and `Any` say how members and keys are named,
/// and `Small` to `Full` are sizes of fleets.
#[rustfmt::skip]
fn table(make: Make) -> Vec<ValueCheck> {
    vec![
        promise(SAME_PLACEMENT, make, agreement::instances_agree, &[PLACED])
            .random("small_fleets", runs(3), fleets::never_shrunk)
            .scripted("most_keys", runs(1), fleets::most_keys)
            .random("middle_fleets", runs(1), fleets::middle),

        promise("the_order_of_joins_does_not_matter", make, rules::histories::leave_no_trace, &[PLACED])
            .scripted("coincidences", runs(10), histories::coincidence)
            .random("short_lives", runs(3), histories::short)
            .random("long_lives", runs(10), histories::long),

        promise(EVEN_SPREAD, make, shares::is_even, &[JUDGED, PLACED])
            .scripted("numbers", runs(4), listed(fleets::numbers))
            .scripted("wide_characters", runs(1), |_| Just(fleets::named(3, Names::Wide)))
            .scripted("equal_blocks", runs(1), |_| Just(fleets::named(2, Names::Twice)))
            .scripted("keys_alike", runs(1), fleets::keys_alike)
            .scripted("padded_keys", runs(10), listed(fleets::padded_keys))
            .scripted("hex_keys", runs(1), |_| Just(fleets::named(2, Names::Hex)))
            .scripted("leading_number", runs(1), |_| Just(fleets::named(2, Names::Leading)))
            .scripted("twenty_members", runs(1), fleets::twenty)
            .scripted("keys_like_points", runs(16), listed(fleets::keys_like_points))
            .scripted("most_judged", runs(1), fleets::most_judged),

        promise(WEIGHTS, make, shares::is_even, &[JUDGED, PLACED])
            .scripted("chosen_weights", runs(6), listed(fleets::chosen_weights)),

        promise(JOIN, make, moves::few_move, &[MOVED])
            .scripted("third_member", runs(1), changes::third_member)
            .scripted("heavy_newcomer", runs(1), changes::heavy_newcomer)
            .random("one_joins", runs(3), |_| changes::one_joins(Plain))
            .random("all_join", runs(2), |nth| changes::all_join(Plain, nth, &[Small, Heavy])),

        promise(LEAVE, make, moves::few_move, &[MOVED])
            .random("one_leaves", runs(2), |_| changes::one_leaves(Plain))
            .random("all_leave", runs(2), |nth| changes::all_leave(Plain, nth, &[Small, Heavy])),

        promise(NEW_WEIGHT, make, moves::few_move, &[PLACED])
            .random("one_weight", runs(3), |_| changes::one_weight(Plain))
            .random("many_weights", runs(1), |nth| changes::many_weights(Plain, nth, &[Small]))
            .testing(WEIGHTS)
                .scripted("changed_weights", runs(2), listed(fleets::changed_weights)),

        promise(REPLICAS_APART, make, lists::are_apart, &[SPREAD])
            .scripted("short_lists", runs(3), listed(fleets::short_lists))
            .random("small_fleets", runs(2), |_| fleets::any(Plain)),

        promise(SAME_BEGINNING, make, lists::begin_alike, &[SPREAD])
            .scripted("short_lists", runs(3), listed(fleets::short_lists))
            .random("small_fleets", runs(2), |_| fleets::any(Plain)),

        promise(FEW_MEMBERS, make, lists::few_are_enough, &[PLACED])
            .scripted("edges", runs(7), listed(fleets::few_or_none))
            .random("any_names", runs(0), |_| fleets::any(Any))
            .random("small_fleets", runs(1), |_| fleets::any(Plain)),

        promise(WITHIN_BOUND, make, bounded::is_kept, &[FULL])
            .scripted("no_slack", runs(4), listed(fleets::no_slack))
            .scripted("room_to_spare", runs(1), fleets::room_to_spare)
            .random("small_fleets", runs(2), |_| fleets::bounded(Plain)),

        promise(ONLY_OVERFLOW, make, bounded::moves_only_overflow, &[ELSEWHERE])
            .scripted("no_slack", runs(4), listed(fleets::no_slack))
            .scripted("room_to_spare", runs(1), fleets::room_to_spare)
            .random("small_fleets", runs(2), |_| fleets::bounded(Plain)),

        promise(SAME_OWNER, make, agreement::owners_agree, &[PLACED])
            .scripted("smallest", runs(3), listed(fleets::smallest))
            .random("small_fleets", runs(3), fleets::small),

        check("every_promise_holds_at_the_limits", &[JUDGED, MOVED, SPREAD, FULL])
            .testing(EVEN_SPREAD)
                .scripted("longest_keys", runs(4), listed(fleets::longest_keys))
                .scripted("every_bit_of_a_name", runs(1), fleets::every_bit_of_a_name)
                .scripted("swapped_blocks", runs(1), |_| Just(fleets::named(2, Names::Swapped)))
                .scripted("every_byte_of_a_key", runs(1), |_| Just(fleets::named(4, Names::Marked)))
                .random("any_names", runs(1), fleets::equal_weights)
            .testing(WEIGHTS)
                .scripted("greatest", runs(2), listed(fleets::greatest_fleets))
                .random("any_names", runs(1), fleets::weighted)
            .testing(JOIN)
                .random("any_names", runs(2), |_| changes::one_joins(Any))
                .random("every_shape", runs(4), |nth| changes::all_join(Any, nth, &[Small, Middle, Heavy, Full]))
            .testing(LEAVE)
                .random("any_names", runs(2), |_| changes::one_leaves(Any))
                .random("every_shape", runs(4), |nth| changes::all_leave(Any, nth, &[Small, Heavy, Middle, Full]))
            .testing(NEW_WEIGHT)
                .random("any_names", runs(3), |_| changes::one_weight(Any))
                .random("every_shape", runs(4), |nth| changes::many_weights(Any, nth, &[Small, Heavy, Middle, Full]))
            .testing(REPLICAS_APART)
                .scripted("largest_fleet", runs(1), fleets::longest_lists)
                .random("any_names", runs(1), |_| fleets::any(Any))
                .random("every_shape", runs(2), fleets::any_lists)
            .testing(SAME_BEGINNING)
                .scripted("largest_fleet", runs(1), fleets::longest_lists)
                .random("any_names", runs(1), |_| fleets::any(Any))
                .random("every_shape", runs(2), fleets::any_lists)
            .testing(FEW_MEMBERS)
                .scripted("far_apart", runs(1), fleets::far_apart)
            .testing(WITHIN_BOUND)
                .scripted("greatest", runs(5), listed(fleets::greatest_assignments))
                .random("any_names", runs(1), |_| fleets::bounded(Any))
                .random("every_shape", runs(3), fleets::any_bounded)
            .testing(ONLY_OVERFLOW)
                .scripted("greatest", runs(5), listed(fleets::greatest_assignments))
                .random("any_names", runs(1), |_| fleets::bounded(Any))
                .random("every_shape", runs(3), fleets::any_bounded),
    ]
}
