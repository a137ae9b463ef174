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

use harness::exercise::Exercise;
use harness::exercise::value_table::{self, ValueCheck, check, promise, runs, with_released_runs};
use harness::serve::Service;
use proptest::prelude::Just;

use rules::evidence::{BAD, CLEAN, FRAMED, READ, READ_TOO, RECEIVED, REFUSED, WRITTEN};
use rules::frames::{
    arrives, holds_little, is_framed, reports_a_cut_stream, reports_the_bad_frame, skips_bad_payloads, stays_broken,
};
use rules::readings::{
    is_canonical, is_exact, is_harmless, is_located, is_read, is_refused, peer_reads, survives_the_round_trip,
    unusual_encoding_is_read,
};
use scenarios::faults::{self, among_others, each};
use scenarios::inputs::{self, of_prost};
use scenarios::streams::{self, Length};
use scenarios::{hostile, listed, readings};
use world::{end, remote};

pub use contract::{
    BYTES_PER_INPUT_BYTE, DecodeError, DecodeFault, FrameError, MAX_DEPTH, MAX_PAYLOAD_BYTES, Reading, SLACK_BYTES,
    WireFormat, crc32c,
};

/// The exercise, with `C` as one end of a connection.
pub fn exercise<C: WireFormat>() -> Exercise {
    exercise_with(|| Box::new(C::new()), end::hold::<C>)
}

/// The exercise for the grader: every end of a connection runs in a process of its own.
pub fn remote() -> Exercise {
    exercise_with(|| Box::new(remote::Remote::new()), remote::hold)
}

/// What the process of one end serves.
pub fn serve<C: WireFormat>() -> Box<dyn Service> {
    Box::new(remote::Served::<C>::new())
}

fn exercise_with(make: end::Make, hold: end::MeasureMemory) -> Exercise {
    let table = with_released_runs(table(make, hold), include_str!("released_runs.txt"));
    Exercise::new("ch01", "wire_format", value_table::checks(table))
}

// The promises that are named in more than one place.
const ROUND_TRIP: &str = "every_value_survives_the_round_trip";
const PEER_READS: &str = "another_implementation_reads_what_you_write";
const ONE_ENCODING: &str = "every_value_has_one_encoding";
const PEER_WRITES: &str = "you_read_what_another_implementation_writes";
const TRUNCATED_INPUT: &str = "truncated_input_is_refused";
const ANY_PIECES: &str = "bytes_may_arrive_one_by_one";
const BAD_CHECKSUM: &str = "a_bad_checksum_is_an_error";
const STAYS_BROKEN: &str = "nothing_comes_out_after_a_broken_frame";
const BAD_PAYLOAD: &str = "a_payload_that_is_no_reading_costs_only_itself";
const LENGTH_LIMIT: &str = "a_length_beyond_the_limit_is_refused_at_once";
const CUT_STREAM: &str = "a_cut_stream_is_not_a_clean_end";

/// Every check, with its rule, the evidence that it needs, and its scenarios.
#[rustfmt::skip]
fn table(make: end::Make, hold: end::MeasureMemory) -> Vec<ValueCheck> {
    let reads = |name| promise(name, make, unusual_encoding_is_read, &[READ_TOO]);
    let refuses = |name| promise(name, make, is_refused, &[REFUSED]);
    vec![
        promise(ROUND_TRIP, make, survives_the_round_trip, &[READ])
            .scripted("edges", runs(17), listed(readings::edges))
            .random("extreme", runs(14), readings::extreme),

        promise(PEER_READS, make, peer_reads, &[WRITTEN])
            .random("everyday", runs(8), readings::everyday)
            .scripted("edges", runs(17), listed(readings::edges)),

        promise(ONE_ENCODING, make, is_canonical, &[WRITTEN])
            .scripted("edges", runs(17), listed(readings::edges))
            .random("extreme", runs(14), readings::extreme),

        promise(PEER_WRITES, make, is_read, &[READ])
            .scripted("one_field", runs(14), of_prost(listed(readings::one_field)))
            .scripted("every_field", runs(1), |_| Just(inputs::sample()))
            .random("everyday", runs(7), of_prost(readings::everyday))
            .scripted("edges", runs(17), of_prost(listed(readings::edges))),

        reads("fields_may_come_in_any_order")
            .random("shuffled", runs(24), inputs::any_order),

        reads("the_last_one_of_a_field_wins")
            .scripted("zero_wins", runs(11), listed(inputs::zero_wins))
            .random("twice", runs(13), inputs::twice),

        reads("nested_readings_are_merged")
            .scripted("two_fields", runs(1), inputs::two_fields_merged)
            .scripted("often", runs(2), listed(inputs::merged_often))
            .scripted("zero_wins", runs(11), listed(inputs::zero_wins_inside))
            .random("two_parts", runs(11), inputs::merged),

        reads("numbers_of_a_list_may_be_packed_or_not")
            .scripted("few_gusts", runs(3), listed(inputs::few_gusts))
            .random("mixed", runs(21), inputs::packed_or_not),

        reads("unknown_fields_are_skipped")
            .scripted("alone", runs(11), listed(inputs::unknown_alone))
            .random("among_others", runs(13), inputs::unknown),

        reads("varints_may_be_longer_than_they_have_to_be")
            .scripted("one_varint", runs(12), listed(inputs::one_long_varint))
            .random("any_length", runs(12), inputs::long_varints)
            .scripted("padded_inside", runs(6), listed(inputs::padded_inside)),

        refuses("varints_that_are_too_long_are_refused")
            .scripted("each", runs(45), each(faults::long_varint))
            .random("among_others", runs(5), among_others(faults::long_varint)),

        refuses("field_numbers_that_do_not_exist_are_refused")
            .scripted("each", runs(21), each(faults::invalid_tag))
            .random("among_others", runs(3), among_others(faults::invalid_tag)),

        refuses("groups_and_unknown_wire_types_are_refused")
            .scripted("each", runs(32), each(faults::unsupported))
            .random("among_others", runs(4), among_others(faults::unsupported)),

        refuses("a_field_of_another_type_is_refused")
            .scripted("each", runs(41), each(faults::wrong_type))
            .random("among_others", runs(4), among_others(faults::wrong_type)),

        refuses("text_that_is_not_utf8_is_refused")
            .scripted("each", runs(21), each(faults::not_utf8))
            .random("among_others", runs(4), among_others(faults::not_utf8)),

        refuses(TRUNCATED_INPUT)
            .scripted("early_ends", runs(5), listed(faults::early_ends))
            .random("unknown_fields", runs(9), faults::cut_unknown)
            .random("known_fields", runs(25), faults::cut_known),

        refuses("nesting_that_is_too_deep_is_refused")
            .scripted("ever_deeper", runs(5), faults::too_deep)
            .random("one_too_deep", runs(3), faults::one_too_deep),

        promise("hostile_bytes_cost_no_panic_and_no_memory", make, is_harmless, &[READ, REFUSED])
            .scripted("claims", runs(42), hostile::claim)
            .scripted("costly", runs(10), hostile::costly)
            .random("every_fault", runs(50), faults::any_fault)
            .random("random_bytes", runs(100), hostile::random_bytes),

        promise("an_error_says_where_it_is", make, is_located, &[REFUSED])
            .scripted("nested", runs(1), |_| Just(faults::sample()))
            .random("every_fault", runs(47), faults::any_fault),

        promise("frames_have_length_payload_and_checksum", make, is_framed, &[FRAMED])
            .scripted("sized", runs(6), listed(readings::sized))
            .random("extreme", runs(14), readings::fitting),

        promise(ANY_PIECES, make, arrives, &[RECEIVED])
            .scripted("two_frames", runs(2), listed(streams::two_frames))
            .scripted("never_idle", runs(1), streams::never_idle)
            .scripted("longest_frame", runs(1), streams::longest_frame)
            .random("short", runs(17), |index| streams::calm(index, Length::Short)),

        promise(BAD_CHECKSUM, make, reports_the_bad_frame, &[BAD])
            .random("short", runs(20), |index| streams::damaged(index, Length::Short)),

        promise(STAYS_BROKEN, make, stays_broken, &[BAD])
            .random("bad_checksum", runs(10), |index| streams::damaged(index, Length::Short))
            .random("bad_length", runs(10), |index| streams::too_long(index, Length::Short)),

        promise(BAD_PAYLOAD, make, skips_bad_payloads, &[BAD, RECEIVED])
            .random("short", runs(19), |index| streams::unreadable(index, Length::Short)),

        promise(LENGTH_LIMIT, make, reports_the_bad_frame, &[BAD])
            .random("short", runs(20), |index| streams::too_long(index, Length::Short)),

        promise(CUT_STREAM, make, reports_a_cut_stream, &[BAD, CLEAN])
            .scripted("empty_frame", runs(2), streams::cut_empty)
            .random("short", runs(18), |index| streams::cut(index, Length::Short)),

        promise("a_receiver_holds_little_more_than_one_frame", hold, holds_little, &[RECEIVED])
            .scripted("growing_pieces", runs(3), streams::growing_pieces)
            .scripted("bursts", runs(3), streams::bursts)
            .scripted("costly", runs(4), streams::costly),

        promise("whole_numbers_are_written_as_varints", make, is_exact, &[WRITTEN])
            .scripted("chosen", runs(9), listed(readings::chosen_varints))
            .random("any_bits", runs(12), readings::varints),

        check("every_promise_holds_at_the_limits", &[READ, WRITTEN, RECEIVED])
            .testing(ROUND_TRIP)
                .scripted("largest", runs(5), listed(readings::largest))
            .testing(PEER_READS)
                .scripted("largest", runs(5), listed(readings::largest))
                .random("extreme", runs(18), readings::extreme)
            .testing(ONE_ENCODING)
                .scripted("largest", runs(5), listed(readings::largest))
            .testing(PEER_WRITES)
                .scripted("largest", runs(5), of_prost(listed(readings::largest)))
                .random("extreme", runs(18), of_prost(readings::extreme))
            .testing(TRUNCATED_INPUT)
                .scripted("end_of_the_largest", runs(1), |_| Just(faults::end_of_the_largest()))
            .testing(ANY_PIECES)
                .scripted("fullest", runs(2), listed(streams::fullest))
                .random("long", runs(4), |index| streams::calm(index, Length::Long))
            .testing(BAD_CHECKSUM)
                .random("long", runs(4), |index| streams::damaged(index, Length::Long))
            .testing(STAYS_BROKEN)
                .random("long_checksum", runs(2), |index| streams::damaged(index, Length::Long))
                .random("long_length", runs(2), |index| streams::too_long(index, Length::Long))
            .testing(BAD_PAYLOAD)
                .scripted("nearly_all", runs(1), streams::nearly_all_unreadable)
                .random("long", runs(4), |index| streams::unreadable(index, Length::Long))
            .testing(LENGTH_LIMIT)
                .random("long", runs(4), |index| streams::too_long(index, Length::Long))
            .testing(CUT_STREAM)
                .random("long", runs(4), |index| streams::cut(index, Length::Long)),
    ]
}
