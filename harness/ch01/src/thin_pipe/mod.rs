//! **Bandwidth is infinite.** Send telemetry over a slow link into a small buffer: compressed, in frames that reveal
//! damage, and never faster than the other end takes it.
//!
//! - [`contract`]: what you implement ([`TelemetrySender`], [`TelemetryReceiver`]), the format on the wire, and what
//!   you are given ([`LinkWriter`], [`LinkReader`], [`Policy`]).
//! - `world`: the link, the harness's own ends, and how a schedule is played.
//! - `scenarios`: the schedules.
//! - `rules`: what is checked.
//!
//! The table in this file gives each promise its rule, its evidence and its scenarios.

pub mod contract;
mod rules;
mod scenarios;
mod world;

use std::sync::Arc;

use harness::exercise::table::{gathered, promise, runs, when};
use harness::exercise::{Exercise, Spec};
use harness::serve::Service;

pub use contract::{
    FrameKind, HEADER_BYTES, LENGTH_BYTES, LinkBroken, LinkReader, LinkWriter, Policy, ReceiveError, SendError,
    TelemetryReceiver, TelemetrySender,
};
use rules::{fast, paced, receiving::*, records::exact, sending::*, shared};
use scenarios::{borrowed, extremes, receiver, sender, streams};
use world::plan::{Under, evidence::*};
use world::{Pipe, proxy};

/// The exercise, with `S` and `R` as the two ends.
pub fn exercise<S: TelemetrySender, R: TelemetryReceiver>() -> Exercise {
    let ends = world::Ends {
        sender: |link, policy| Arc::new(S::new(link, policy)),
        receiver: |link, frame_bytes| Box::new(R::new(link, frame_bytes)),
    };
    Exercise::from_table("ch01", "thin_pipe", Pipe { ends }, table())
}

/// The exercise, with the two ends in a process of their own.
pub fn remote() -> Exercise {
    exercise::<proxy::Sender, proxy::Receiver>()
}

/// The service that such a process runs, with `S` and `R` as the two ends.
pub fn serve<S: TelemetrySender, R: TelemetryReceiver>() -> Box<dyn Service> {
    proxy::serve::<S, R>()
}

// The checks that runs of other promises count for. Each belongs to the stage that deals with what those runs contain.
const READ: &str = "the_receiver_returns_what_was_sent";
const EXTREMES: &str = "every_promise_holds_in_mixed_and_extreme_runs";

/// A promise that the rules of others may find broken, too.
const EXACT: &str = "records_arrive_in_order_exactly_as_sent";

/// Nothing is promised of a stream that its own caller has torn, so such a run is no evidence either.
macro_rules! unless_torn {
    ($rule:ident) => {
        |seen, counts| if seen.caller_tore_a_write() { Ok(()) } else { $rule(seen, counts) }
    };
}

/// Every promise of the contract.
#[rustfmt::skip]
fn table() -> Vec<Spec<Pipe>> {
    let promise = promise::<Pipe>;
    vec![
        promise(EXACT, unless_torn!(exact), &[ALL_SENT]).numbered(44)
            .scripted("long_stall", [9, 19], streams::long_stall).under(EXTREMES)
            .random("impatient_caller", [12], streams::impatient).under(EXTREMES)
            .scripted("given_up_often", [22], streams::given_up_often).under(EXTREMES)
            .scripted("long_silence", [14], streams::long_silence).under(EXTREMES)
            .scripted("last_caller_gives_up", [17], streams::given_up_at_last).under(EXTREMES)
            .scripted("unusual", [4, 7, 16, 25], receiver::unusual).under(EXTREMES)
            .scripted("long_records", [24], streams::long_records).under(EXTREMES)
            .scripted("many_frames", [29], streams::many_frames).under(EXTREMES)
            .random("sender", when(|i| i < 30 && i % 3 == 0), |draw| streams::intact(draw, Under::Sender))
            .random("receiver", when(|i| i < 30 && i % 3 == 1), |draw| streams::intact(draw, Under::Receiver))
                .under(READ)
            .random("both", 0..30, |draw| streams::intact(draw, Under::Both)).under(READ)
            .of_other_promises(30)
            .extreme("any_lengths", 6, |draw, _| extremes::any_lengths(draw)).under(EXTREMES)
            .extreme("repeated", 1, |draw, _| extremes::repeated(draw)).under(EXTREMES),
        promise("compressible_data_arrives_near_the_ideal_time", fast, &[ALL_SENT]).numbered(8)
            .random("telemetry", when(|i| i % 8 == 0), sender::telemetry)
            .scripted("after_much_noise", when(|i| i % 8 == 1), sender::after_much_noise).under(EXTREMES)
            .scripted("keyed", when(|i| i % 8 == 2), sender::keyed)
            .random("long_linger", when(|i| i % 8 == 3), sender::long_linger)
            .random("short_frames", when(|i| i % 8 == 4), sender::short_frames)
            .scripted("long_frame", when(|i| i % 8 == 5), sender::long_frame).under(EXTREMES)
            .scripted("after_noise", when(|i| i % 8 == 6), sender::after_noise)
            .scripted("echoes", 0.., sender::echoes),
        promise("incompressible_data_costs_little_more_than_itself", unless_torn!(costs_little), &[ALL_SENT])
            .numbered(6)
            .random("noise", [0], sender::noise)
            .scripted("long_noise", [1], sender::long_noise)
            .scripted("tiny_contents", [2], sender::tiny_contents)
            .random("anything", 3.., sender::anything).under(EXTREMES),
        promise("small_records_travel_together", unless_torn!(shared), &[SHARED]).numbered(22)
            .random("long_trickle", [0], sender::long_trickle)
            .random("trickle", [1], sender::trickle)
            .scripted("most_records", [2], sender::crowd).under(EXTREMES)
            .scripted("patient_trickle", [3], sender::patient_trickle).under(EXTREMES)
            .random("crowd", [4, 5], sender::crowd)
            .random("steady_trickle", [6], sender::steady_trickle)
            .random("after_a_jam", [7], sender::trickle_after_a_jam).under(EXTREMES)
            .of_other_promises(8),
        promise("a_lone_record_is_not_held_back", unless_torn!(not_held_back), &[ALONE]).numbered(30)
            .random("lone_records", 0..16, sender::lone)
            .of_other_promises(16),
        promise("the_sender_holds_no_more_than_its_window", unless_torn!(within_window), &[WINDOW_FULL]).numbered(26)
            .random("nobody_reads", 0..12, sender::jams)
            .of_other_promises(12),
        promise("a_record_is_taken_at_once_while_there_is_room", unless_torn!(taken_at_once), &[ROOM_LEFT]).numbered(26)
            .random("lone_records", [0, 2, 4, 6], sender::lone)
            .random("nobody_reads", [1, 3, 7], sender::stalls)
            .random("behind_a_stuck_frame", [5, 9], sender::behind_a_stuck_frame)
            .scripted("long_life", [8], sender::long_life)
            .scripted("largest_window", [10], sender::largest_window).under(EXTREMES)
            .scripted("most_records", [11], sender::behind_a_stuck_frame).under(EXTREMES)
            .of_other_promises(12),
        promise("finish_waits_until_everything_is_on_the_wire", unless_torn!(finish_waits), &[LEFT_TO_WRITE])
            .numbered(22)
            .random("few_records", 0..8, sender::short)
            .of_other_promises(8),
        promise("a_broken_link_is_reported", unless_torn!(reported), &[BROKEN]).numbered(26)
            .random("anywhere", 16.., sender::break_anywhere)
            .random("in_the_end_frame", [9, 12, 13], sender::break_in_the_end_frame)
            .random("while_idle", when(|i| i % 4 == 3), sender::break_while_idle)
            .random("while_finishing", [2, 10], sender::break_while_finishing)
            .random("with_a_full_window", 0.., sender::break_with_a_full_window),
        promise("a_record_too_large_is_refused", refused, &[REFUSED, GOOD_RECORD]).numbered(10)
            .random("oversize", 0.., sender::oversize),
        promise("a_slow_reader_slows_the_writer", paced, &[RECEIVED, WRITER_WAITS]).numbered(8)
            .random("slow_reader", when(|i| i % 8 < 3), receiver::slow_reader)
            .scripted("large_frames", when(|i| i % 8 == 3), receiver::large_frames).under(EXTREMES)
            .scripted("countless_reads", when(|i| i % 8 == 4), receiver::countless_reads).under(EXTREMES)
            .random("long_stream", when(|i| i % 8 == 5), receiver::long_stream)
            .scripted("countless_frames", when(|i| i % 8 == 6), receiver::countless_frames).under(EXTREMES)
            .scripted("dense_stream", 0.., receiver::dense_stream).under(EXTREMES),
        promise("a_changed_byte_is_never_taken_for_data", ends_in_an_error, &[FLIPPED]).numbered(52)
            .scripted("late", 50.., receiver::late_flip).under(EXTREMES)
            .random("in_the_last_length", [42], |draw| receiver::flip_in_the_end_frame(draw, 5)).under(EXTREMES)
            .random("in_the_end_frame", 37..50, |draw| receiver::flip_in_the_end_frame(draw, draw.index - 37))
            .random("in_a_header", when(|i| i >= 13 && i % 2 == 1), receiver::flip_in_a_header)
            .random("anywhere", 0.., receiver::flip),
        promise("a_cut_is_never_a_clean_end", ends_in_an_error, &[CUT]).numbered(16)
            .scripted("between_frames", [2], receiver::cut_between_frames)
            .scripted("in_the_end_frame", 3..=6, receiver::cut_in_the_end_frame)
            .scripted("late", [14, 15], receiver::late_cut).under(EXTREMES)
            .random("anywhere", 0.., receiver::cut),
        promise("a_frame_out_of_place_is_an_error", fails_in_time, &[MISPLACED]).numbered(30)
            .random("unknown_kind", when(|i| i % 4 == 3), receiver::unknown_kind)
            .random("misplaced", 0.., receiver::misplaced),
        promise("a_hostile_length_reserves_no_memory", no_memory, &[FORGED]).numbered(21)
            .random("just_too_long", when(|i| i % 4 == 2), receiver::just_too_long)
            .random("torn_record", when(|i| i % 8 == 3), receiver::torn_record)
            .random("huge_length", 0.., receiver::huge_length),
        promise("a_decompression_bomb_is_refused", no_memory, &[FORGED]).numbered(12)
            .scripted("empty_records", when(|i| i % 8 == 7), receiver::empty_records)
            .scripted("crumbs", when(|i| i % 4 == 3), receiver::crumbs).under(EXTREMES)
            .random("bomb", 0.., receiver::bomb),
        promise(READ, exact, &[RECEIVED])
            .random("intact", runs(8), |draw| streams::intact(draw, Under::Receiver)),
        gathered(EXTREMES, &[ALL_SENT, RECEIVED]),
    ]
}

/// Rows that several promises end with.
trait Shared {
    /// The numbered runs from `first` on: one of each kind that was made for another promise about the sender, and then
    /// some in which everything is random.
    fn of_other_promises(self, first: u64) -> Self;
}

#[rustfmt::skip]
impl Shared for Spec<Pipe> {
    fn of_other_promises(self, first: u64) -> Self {
        self.scripted("given_up_at_last", [first], borrowed(streams::given_up_at_last)).under(EXTREMES)
            .random("oversize", [first + 1], borrowed(sender::oversize)).under(EXTREMES)
            .random("lone", [first + 2], borrowed(sender::lone)).under(EXTREMES)
            .random("trickle_after_a_jam", [first + 3], borrowed(sender::trickle_after_a_jam)).under(EXTREMES)
            .random("jams", [first + 4], borrowed(sender::jams)).under(EXTREMES)
            .random("short", [first + 5], borrowed(sender::short)).under(EXTREMES)
            .random("impatient", [first + 6], borrowed(streams::impatient)).under(EXTREMES)
            .random("stalls", [first + 7], borrowed(sender::stalls)).under(EXTREMES)
            .random("anything", first + 8.., borrowed(sender::anything)).under(EXTREMES)
    }
}
