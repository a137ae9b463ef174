//! **The network is homogeneous.** Encode and decode a record so that any machine can read it, and read it from an
//! untrusted stream of bytes.
//!
//! - [`contract`]: what you implement ([`WireFormat`]) and the record ([`Reading`]).
//! - `table`, below: what is checked.
//! - `rules`: what must hold for a value.
//! - `scenarios`: the readings, bytes and streams that are generated.
//! - `world`: how the learner's code is called, and another implementation to compare it with.

pub mod contract;
mod rules;
mod scenarios;
mod world;

use harness::exercise::table::{property, runs, when};
use harness::exercise::{Check, Exercise};
use harness::serve::Service;
use proptest::prelude::Just;

use rules::evidence::{BAD, CLEAN, FRAMED, READ, READ_TOO, RECEIVED, REFUSED, WRITTEN};
use rules::frames::{arrives, goes_on, holds_little, is_framed, notices, notices_the_end, stays_broken};
use rules::readings::{
    is_canonical, is_exact, is_harmless, is_located, is_read, is_read_too, is_refused, peer_reads, survives,
};
use scenarios::faults::{self, among_others, each};
use scenarios::inputs::{self, of_prost};
use scenarios::streams::{self, is_long};
use scenarios::{hostile, listed, readings};
use world::{end, remote};

pub use contract::{
    BYTES_PER_INPUT_BYTE, DecodeError, DecodeFault, FrameError, MAX_DEPTH, MAX_PAYLOAD_BYTES, Reading, SLACK_BYTES,
    WireFormat, crc32c,
};

/// The exercise, with `C` as one end of a connection.
pub fn exercise<C: WireFormat>() -> Exercise {
    made_by(|| Box::new(C::new()), end::hold::<C>)
}

/// The exercise for the grader: every end of a connection runs in a process of its own.
pub fn remote() -> Exercise {
    made_by(|| Box::new(remote::Remote::new()), remote::hold)
}

/// What the process of one end serves.
pub fn serve<C: WireFormat>() -> Box<dyn Service> {
    Box::new(remote::Served::<C>::new())
}

fn made_by(make: end::Make, hold: end::Hold) -> Exercise {
    Exercise::new("ch01", "wire_format", table(make, hold))
}

const LIMITS: &str = "every_promise_holds_at_the_limits";

/// For each promise its rule and its evidence, and which values it is tested with.
#[rustfmt::skip]
fn table(make: end::Make, hold: end::Hold) -> Vec<Check> {
    let reads = |name| property(name, make, is_read_too, &[READ_TOO]).numbered(24);
    let refuses = |name, count| property(name, make, is_refused, &[REFUSED]).numbered(count);
    vec![
        property("every_value_survives_the_round_trip", make, survives, &[READ]).numbered(36)
            .scripted("edges", 0..17, listed(0, readings::edges))
            .scripted("largest", 17..22, listed(17, readings::largest)).under(LIMITS)
            .random("extreme", 22.., readings::extreme)
            .check(),
        property("another_implementation_reads_what_you_write", make, peer_reads, &[WRITTEN]).numbered(48)
            .random("everyday", 0..8, readings::everyday)
            .scripted("edges", 8..25, listed(8, readings::edges))
            .scripted("largest", 25..30, listed(25, readings::largest)).under(LIMITS)
            .random("extreme", 30.., readings::extreme).under(LIMITS)
            .check(),
        property("every_value_has_one_encoding", make, is_canonical, &[WRITTEN]).numbered(36)
            .scripted("edges", 0..17, listed(0, readings::edges))
            .scripted("largest", 17..22, listed(17, readings::largest)).under(LIMITS)
            .random("extreme", 22.., readings::extreme)
            .check(),
        property("you_read_what_another_implementation_writes", make, is_read, &[READ]).numbered(48)
            .scripted("one_field", runs(14), of_prost(listed(0, readings::one_field)))
            .scripted("every_field", [0], |_| Just(inputs::sample()))
            .random("everyday", 1..8, of_prost(readings::everyday))
            .scripted("edges", 8..25, of_prost(listed(8, readings::edges)))
            .scripted("largest", 25..30, of_prost(listed(25, readings::largest))).under(LIMITS)
            .random("extreme", 30.., of_prost(readings::extreme)).under(LIMITS)
            .check(),
        reads("fields_may_come_in_any_order")
            .random("shuffled", 0.., inputs::any_order)
            .check(),
        reads("the_last_one_of_a_field_wins")
            .scripted("zero_wins", 0..11, listed(0, inputs::zero_wins))
            .random("twice", 11.., inputs::twice)
            .check(),
        reads("nested_readings_are_merged")
            .scripted("two_fields", runs(1), inputs::two_fields_merged)
            .scripted("often", 0..2, listed(0, inputs::merged_often))
            .scripted("zero_wins", 2..13, listed(2, inputs::zero_wins_inside))
            .random("two_parts", 13.., inputs::merged)
            .check(),
        reads("numbers_of_a_list_may_be_packed_or_not")
            .scripted("few_gusts", 0..3, listed(0, inputs::few_gusts))
            .random("mixed", 3.., inputs::packed_or_not)
            .check(),
        reads("unknown_fields_are_skipped")
            .scripted("alone", 0..11, listed(0, inputs::unknown_alone))
            .random("among_others", 11.., inputs::unknown)
            .check(),
        reads("varints_may_be_longer_than_they_have_to_be")
            .scripted("one_varint", 0..12, listed(0, inputs::one_long_varint))
            .random("any_length", 12.., inputs::long_varints)
            .scripted("padded_inside", runs(6), listed(0, inputs::padded_inside))
            .check(),
        refuses("varints_that_are_too_long_are_refused", 50)
            .scripted("each", 0..45, each(faults::long_varint))
            .random("among_others", 45.., among_others(faults::long_varint))
            .check(),
        refuses("field_numbers_that_do_not_exist_are_refused", 24)
            .scripted("each", 0..21, each(faults::invalid_tag))
            .random("among_others", 21.., among_others(faults::invalid_tag))
            .check(),
        refuses("groups_and_unknown_wire_types_are_refused", 36)
            .scripted("each", 0..32, each(faults::unsupported))
            .random("among_others", 32.., among_others(faults::unsupported))
            .check(),
        refuses("a_field_of_another_type_is_refused", 45)
            .scripted("each", 0..41, each(faults::wrong_type))
            .random("among_others", 41.., among_others(faults::wrong_type))
            .check(),
        refuses("text_that_is_not_utf8_is_refused", 25)
            .scripted("each", 0..21, each(faults::not_utf8))
            .random("among_others", 21.., among_others(faults::not_utf8))
            .check(),
        refuses("truncated_input_is_refused", 40)
            .scripted("early_ends", [0, 1, 2, 3, 5], listed(0, faults::early_ends))
            .scripted("end_of_the_largest", [4], listed(0, faults::early_ends)).under(LIMITS)
            .random("unknown_fields", when(|index| index % 4 == 3), |index| faults::cut_unknown(index / 4))
            .random("known_fields", 6.., faults::cut_known)
            .check(),
        refuses("nesting_that_is_too_deep_is_refused", 8)
            .scripted("ever_deeper", 0..5, faults::too_deep)
            .random("one_too_deep", 5.., faults::one_too_deep)
            .check(),
        property("hostile_bytes_cost_no_panic_and_no_memory", make, is_harmless, &[READ, REFUSED]).numbered(202)
            .scripted("claims", 0..42, hostile::claim)
            .scripted("costly", 42..52, hostile::costly)
            .random("every_fault", when(|index| index.is_multiple_of(3)), |index| faults::any_fault(index / 3))
            .random("random_bytes", 52.., hostile::random_bytes)
            .check(),
        property("an_error_says_where_it_is", make, is_located, &[REFUSED]).numbered(48)
            .scripted("nested", [0], |_| Just(faults::sample()))
            .random("every_fault", 1.., faults::any_fault)
            .check(),
        property("frames_have_length_payload_and_checksum", make, is_framed, &[FRAMED]).numbered(20)
            .scripted("sized", 0..6, listed(0, readings::sized))
            .random("extreme", 6.., readings::fitting)
            .check(),
        property("bytes_may_arrive_one_by_one", make, arrives, &[RECEIVED]).numbered(24)
            .scripted("two_frames", runs(2), listed(0, streams::two_frames))
            .scripted("never_idle", runs(1), streams::never_idle)
            .scripted("longest_frame", [0], streams::longest_frame)
            .scripted("fullest", 1..3, listed(1, streams::fullest)).under(LIMITS)
            .random("long", when(is_long), streams::calm).under(LIMITS)
            .random("short", 3.., streams::calm)
            .check(),
        property("a_bad_checksum_is_an_error", make, notices, &[BAD]).numbered(24)
            .random("long", when(is_long), streams::damaged).under(LIMITS)
            .random("short", 0.., streams::damaged)
            .check(),
        property("nothing_comes_out_after_a_broken_frame", make, stays_broken, &[BAD]).numbered(24)
            .random("long_checksum", when(|index| index % 12 == 10), |index| streams::damaged(index / 2)).under(LIMITS)
            .random("long_length", when(|index| index % 12 == 11), |index| streams::too_long(index / 2)).under(LIMITS)
            .random("bad_checksum", when(|index| index.is_multiple_of(2)), |index| streams::damaged(index / 2))
            .random("bad_length", 0.., |index| streams::too_long(index / 2))
            .check(),
        property("a_payload_that_is_no_reading_costs_only_itself", make, goes_on, &[BAD, RECEIVED]).numbered(24)
            .scripted("nearly_all", [0], streams::nearly_all_unreadable).under(LIMITS)
            .random("long", when(is_long), streams::unreadable).under(LIMITS)
            .random("short", 1.., streams::unreadable)
            .check(),
        property("a_length_beyond_the_limit_is_refused_at_once", make, notices, &[BAD]).numbered(24)
            .random("long", when(is_long), streams::too_long).under(LIMITS)
            .random("short", 0.., streams::too_long)
            .check(),
        property("a_cut_stream_is_not_a_clean_end", make, notices_the_end, &[BAD, CLEAN]).numbered(24)
            .scripted("empty_frame", 0..2, streams::cut_empty)
            .random("long", when(is_long), streams::cut).under(LIMITS)
            .random("short", 2.., streams::cut)
            .check(),
        property("a_receiver_holds_little_more_than_one_frame", hold, holds_little, &[RECEIVED]).numbered(10)
            .scripted("growing_pieces", when(|index| index % 10 < 3), |index| streams::growing_pieces(index % 10))
            .scripted("bursts", when(|index| index % 10 < 6), |index| streams::bursts(index % 10 - 3))
            .scripted("costly", 6.., |index| streams::costly(index % 10 - 6))
            .check(),
        property("whole_numbers_are_written_as_varints", make, is_exact, &[WRITTEN])
            .scripted("chosen", runs(9), listed(0, readings::chosen_varints))
            .random("any_bits", runs(12), readings::varints)
            .check(),
        Check::gathered(LIMITS, &[READ, WRITTEN, RECEIVED]),
    ]
}
