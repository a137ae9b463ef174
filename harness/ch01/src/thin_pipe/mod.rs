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

use harness::exercise::Exercise;
use harness::exercise::table::{Check, check, promise, runs, with_released_runs};
use harness::serve::Service;

pub use contract::{
    FrameKind, HEADER_BYTES, LENGTH_BYTES, LinkBroken, LinkReader, LinkWriter, MAX_RECORDS, Policy, ReceiveError,
    SendError, TelemetryReceiver, TelemetrySender,
};
use rules::{applies_backpressure, batches_records, compresses_well, receiving::*, records::exact, sending::*, titles};
use scenarios::{borrowed, broken_link, compression, extremes, hostile, receiver, sender, streams};
use world::schedule::{Under, evidence::*};
use world::{Pipe, proxy};

/// The exercise, with `S` and `R` as the two ends.
pub fn exercise<S: TelemetrySender, R: TelemetryReceiver>() -> Exercise {
    let ends = world::Ends {
        sender: |link, policy| Arc::new(S::new(link, policy)),
        receiver: |link, frame_bytes| Box::new(R::new(link, frame_bytes)),
    };
    let table = with_released_runs(table(), include_str!("released_runs.txt"));
    Exercise::from_table("ch01", "thin_pipe", Pipe { ends }, table)
}

/// The exercise, with the two ends in a process of their own.
pub fn remote() -> Exercise {
    exercise::<proxy::Sender, proxy::Receiver>()
}

/// The service that such a process runs, with `S` and `R` as the two ends.
pub fn serve<S: TelemetrySender, R: TelemetryReceiver>() -> Box<dyn Service> {
    proxy::serve::<S, R>()
}

/// Skips a rule if the caller cancelled a `send` in the middle of a write. The contract promises nothing after that.
macro_rules! unless_write_cancelled {
    ($rule:ident) => {
        |history, evidence| if history.caller_cancelled_a_write() { Ok(()) } else { $rule(history, evidence) }
    };
}

/// The checks of this exercise. [`harness::exercise::table`] explains how to read them.
#[rustfmt::skip]
fn table() -> Vec<Check<Pipe>> {
    let promise = promise::<Pipe>;
    vec![
        promise(titles::EXACT_RECORDS, unless_write_cancelled!(exact), &[ALL_SENT])
            .random("sender", runs(7), |draw| streams::intact(draw, Under::Sender)),

        promise(titles::COMPRESSIBLE, compresses_well, &[ALL_SENT])
            .random("telemetry", runs(1), compression::telemetry)
            .scripted("keyed", runs(1), compression::keyed)
            .random("long_linger", runs(1), compression::long_linger)
            .random("short_frames", runs(1), compression::short_frames)
            .scripted("after_noise", runs(1), compression::after_noise)
            .scripted("echoes", runs(1), compression::echoes),

        promise(titles::INCOMPRESSIBLE, unless_write_cancelled!(never_expands), &[ALL_SENT])
            .random("noise", runs(1), compression::noise)
            .scripted("long_noise", runs(1), compression::long_noise)
            .scripted("tiny_contents", runs(1), compression::tiny_contents),

        promise(titles::BATCHING, unless_write_cancelled!(batches_records), &[SHARED])
            .random("long_trickle", runs(1), sender::long_trickle)
            .random("trickle", runs(1), sender::trickle)
            .random("crowd", runs(2), sender::crowd)
            .random("steady_trickle", runs(1), sender::steady_trickle),

        promise(titles::LONE_RECORD, unless_write_cancelled!(not_held_back), &[ALONE])
            .random("lone_records", runs(16), sender::lone),

        promise(titles::WINDOW, unless_write_cancelled!(within_window), &[WINDOW_FULL])
            .random("nobody_reads", runs(12), sender::jams),

        promise(titles::TAKEN_AT_ONCE, unless_write_cancelled!(taken_at_once), &[ROOM_LEFT])
            .random("lone_records", runs(4), sender::lone)
            .random("nobody_reads", runs(3), sender::stalls)
            .random("behind_a_stuck_frame", runs(2), sender::behind_a_stuck_frame)
            .scripted("long_life", runs(1), sender::long_life),

        promise(titles::FINISH, unless_write_cancelled!(finish_waits), &[LEFT_TO_WRITE])
            .random("few_records", runs(8), sender::short),

        promise(titles::BROKEN_LINK, unless_write_cancelled!(break_is_reported), &[BROKEN])
            .random("anywhere", runs(10), broken_link::break_anywhere)
            .random("in_the_end_frame", runs(3), broken_link::break_in_the_end_frame)
            .random("while_idle", runs(4), broken_link::break_while_idle)
            .random("while_finishing", runs(2), broken_link::break_while_finishing)
            .random("with_a_full_window", runs(7), broken_link::break_with_a_full_window),

        promise(titles::TOO_LARGE, oversize_is_refused, &[REFUSED, GOOD_RECORD])
            .random("oversize", runs(10), sender::oversize),

        promise(titles::BACKPRESSURE, applies_backpressure, &[RECEIVED, WRITER_WAITS])
            .random("slow_reader", runs(3), receiver::slow_reader)
            .random("long_stream", runs(1), receiver::long_stream),

        promise(titles::CHANGED_BYTE, ends_in_an_error, &[FLIPPED])
            .random("in_the_end_frame", runs(12), receiver::flip_in_the_end_frame)
            .random("in_a_header", runs(12), receiver::flip_in_a_header)
            .random("anywhere", runs(25), receiver::flip),

        promise(titles::CUT_STREAM, ends_in_an_error, &[CUT])
            .scripted("between_frames", runs(1), receiver::cut_between_frames)
            .scripted("in_the_end_frame", runs(4), receiver::cut_in_the_end_frame)
            .random("anywhere", runs(9), receiver::cut),

        promise(titles::OUT_OF_PLACE, fails_in_time, &[MISPLACED])
            .random("unknown_kind", runs(7), hostile::unknown_kind)
            .random("misplaced", runs(23), receiver::misplaced),

        promise(titles::HOSTILE_LENGTH, fails_with_little_memory, &[FORGED])
            .random("just_too_long", runs(5), hostile::just_too_long)
            .random("torn_record", runs(3), hostile::torn_record)
            .random("huge_length", runs(13), hostile::huge_length)
            .random("any_header", runs(8), hostile::any_header),

        promise(titles::BOMB, fails_with_little_memory, &[FORGED])
            .scripted("empty_records", runs(1), hostile::empty_records)
            .random("bomb", runs(9), hostile::bomb),

        promise(titles::RETURNS_RECORDS, exact, &[RECEIVED])
            .random("intact", runs(8), |draw| streams::intact(draw, Under::Receiver))
            .testing(titles::EXACT_RECORDS)
                .random("receiver", runs(4), |draw| streams::intact(draw, Under::Receiver))
                .random("both", runs(7), |draw| streams::intact(draw, Under::Both)),

        mixed_and_extreme_runs(),
    ]
}

/// The last check, which has no rule of its own and tests the earlier promises again. An `.extreme` scenario, with its
/// bare number of runs, comes last and gives no evidence.
#[rustfmt::skip]
fn mixed_and_extreme_runs() -> Check<Pipe> {
    let check = check::<Pipe>("every_promise_holds_in_mixed_and_extreme_runs", &[ALL_SENT, RECEIVED])
        .testing(titles::EXACT_RECORDS)
            .scripted("long_stall", runs(2), streams::long_stall)
            .random("impatient_caller", runs(1), streams::impatient)
            .scripted("given_up_often", runs(1), streams::given_up_often)
            .scripted("long_silence", runs(1), streams::long_silence)
            .scripted("last_caller_gives_up", runs(1), streams::given_up_at_last)
            .scripted("unusual", runs(4), receiver::unusual)
            .scripted("long_records", runs(1), streams::long_records)
            .scripted("many_frames", runs(1), streams::many_frames)
            .extreme("any_lengths", 6, |draw, _| extremes::any_lengths(draw))
            .extreme("repeated", 1, |draw, _| extremes::repeated(draw))
        .testing(titles::COMPRESSIBLE)
            .scripted("after_much_noise", runs(1), compression::after_much_noise)
            .scripted("long_frame", runs(1), compression::long_frame)
        .testing(titles::INCOMPRESSIBLE)
            .random("anything", runs(3), sender::anything)
        .testing(titles::BATCHING)
            .scripted("most_records", runs(1), sender::most_records)
            .scripted("patient_trickle", runs(1), sender::patient_trickle)
            .random("after_a_jam", runs(1), sender::trickle_after_a_jam)
        .testing(titles::TAKEN_AT_ONCE)
            .scripted("largest_window", runs(1), sender::largest_window)
            .scripted("most_records", runs(1), sender::most_behind_a_stuck_frame)
        .testing(titles::BROKEN_LINK)
            .extreme("late", 2, |draw, _| broken_link::break_late(draw))
        .testing(titles::BACKPRESSURE)
            .scripted("large_frames", runs(1), receiver::large_frames)
            .scripted("countless_reads", runs(1), receiver::countless_reads)
            .scripted("countless_frames", runs(1), receiver::countless_frames)
            .scripted("dense_stream", runs(1), receiver::dense_stream)
        .testing(titles::CHANGED_BYTE)
            .scripted("late", runs(2), receiver::late_flip)
            .random("in_the_last_length", runs(1), receiver::flip_in_the_last_length)
        .testing(titles::CUT_STREAM)
            .scripted("late", runs(2), receiver::late_cut)
        .testing(titles::BOMB)
            .scripted("crumbs", runs(2), hostile::crumbs);
    let sender_promises = [
        titles::EXACT_RECORDS, titles::BATCHING, titles::LONE_RECORD,
        titles::WINDOW, titles::TAKEN_AT_ONCE, titles::FINISH,
    ];
    sender_promises.into_iter().fold(check, with_borrowed_scenarios)
}

/// Tests a promise about the sender with scenarios that were written for the other ones, and then with runs in which
/// everything is random. `borrowed` picks one of a scenario's cases at random.
#[rustfmt::skip]
fn with_borrowed_scenarios(check: Check<Pipe>, promise: &'static str) -> Check<Pipe> {
    check.testing(promise)
        .scripted("given_up_at_last", runs(1), borrowed(streams::given_up_at_last))
        .random("oversize", runs(1), borrowed(sender::oversize))
        .random("lone", runs(1), borrowed(sender::lone))
        .random("trickle_after_a_jam", runs(1), borrowed(sender::trickle_after_a_jam))
        .random("jams", runs(1), borrowed(sender::jams))
        .random("short", runs(1), borrowed(sender::short))
        .random("impatient", runs(1), borrowed(streams::impatient))
        .random("stalls", runs(1), borrowed(sender::stalls))
        .random("anything", runs(6), borrowed(sender::anything))
}
