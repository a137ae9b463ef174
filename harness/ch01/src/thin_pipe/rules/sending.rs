//! Checks the sender against the history of one run: the results of its calls, and its writes to the link.
//!
//! A record is *taken* when `send` has accepted it, and *held* from then until its frame is written. It may wait
//! `linger_ms` for other records to share its frame. `by_fine_print` names the paragraph of the contract that a failure
//! report quotes.

use std::collections::VecDeque;

use explore::{Evidence, Verdict, Violation};
use render::explain::plural;

use super::super::contract::{FrameKind, LENGTH_BYTES, Policy, SendError};
use super::super::world::history::{
    CALL_TIMEOUT_MS, Finish, History, Moment, SENDER, Sent, outcome, taken, written_ms,
};
use super::super::world::peer;
use super::titles;
use crate::story;

/// tokio rounds every wait up to whole milliseconds.
const TIMER_RESOLUTION_MS: u64 = 1;

// Events that the rules count as evidence. A check passes only if those that it names occurred in some run.
pub const ALL_SENT: &str = "all records of a stream are on the wire";
pub const SHARED: &str = "small records share a frame";
pub const ALONE: &str = "a record comes when no other is waiting";
pub const WINDOW_FULL: &str = "a sender makes its caller wait";
pub const ROOM_LEFT: &str = "a record that found room gets onto the wire";
pub const LEFT_TO_WRITE: &str = "finish has something left to write";
pub const REFUSED: &str = "a record is too large";
pub const GOOD_RECORD: &str = "a record that fits is sent";

/// The number of the write that carries this byte.
fn write_of(history: &History, byte: usize) -> Option<usize> {
    history.writes.iter().position(|write| (write.from..write.to).contains(&byte))
}

/// When the write that carries the last byte of this frame returned.
fn written(history: &History, frame: &peer::Frame) -> Option<Moment> {
    history.writes[write_of(history, frame.to - 1)?].ended
}

/// Writing the records takes at most twice as long as in full, deflated frames, plus the linger time and 10 ms. The
/// bound is from stage 5 of the contract. Its scenarios begin to send at 0 ms.
pub fn near_ideal(history: &History, evidence: &mut Evidence) -> Verdict {
    let records: Vec<Vec<u8>> = history.wire.records().map(|(_, record)| record.clone()).collect();
    let Some(last) = history.wire.frames.last() else { return Ok(()) };
    evidence.count(ALL_SENT);
    let ideal_bytes = peer::ideal_bytes(&records, history.setup.policy.frame_bytes);
    let ideal_ms = (ideal_bytes as u64).div_ceil(history.setup.bytes_per_ms);
    let allowed_ms = 2 * ideal_ms + history.setup.policy.linger_ms + 10;
    let done = written(history, last);
    let took_ms = done.map_or(CALL_TIMEOUT_MS, |moment| moment.at_ms);
    if took_ms > allowed_ms {
        let raw_bytes: usize = records.iter().map(Vec::len).sum();
        let deflated = history.wire.frames.iter().filter(|frame| frame.kind == FrameKind::Deflated as u8).count();
        let frames = format!("{} ({deflated} deflated)", plural(history.wire.frames.len() as u64, "frame"));
        let idle_ms = history.writes.iter().filter(|write| write.from < last.to).fold(took_ms, |idle_ms, write| {
            idle_ms.saturating_sub(write.ended.map_or(took_ms, |ended| ended.at_ms).saturating_sub(write.began_ms))
        });
        let Policy { frame_bytes, linger_ms, .. } = history.setup.policy;
        if done.is_none() {
            let violation = Violation::of(
                titles::COMPRESSIBLE,
                format!("the sender's last write of records never returned ({raw_bytes} bytes of records in total)"),
                format!("all records are written within {allowed_ms} ms"),
                format!("{} bytes on the wire in {frames}", history.wire_bytes),
            );
            return Err(violation.with_remark_at_ms(
                written_ms(history, last.to - 1),
                SENDER,
                "this write never returns",
            ));
        }
        return Err(Violation::of(
            titles::COMPRESSIBLE,
            format!(
                "{raw_bytes} bytes of records took {took_ms} ms at {} bytes per millisecond, although they deflate to \
                 {ideal_bytes} bytes in full frames of {frame_bytes} bytes",
                history.setup.bytes_per_ms
            ),
            format!("at most {allowed_ms} ms: twice the ideal {ideal_ms} ms + {linger_ms} ms of linger + 10 ms"),
            format!("{} bytes on the wire in {frames}; no write was in progress for {idle_ms} ms", history.wire_bytes),
        )
        .by_fine_print("The ideal time")
        .with_remark_at_ms(
            written_ms(history, last.to - 1),
            SENDER,
            format!("the records have taken {took_ms} ms"),
        ));
    }
    Ok(())
}

/// No deflated body is longer than its content.
pub fn never_expands(history: &History, evidence: &mut Evidence) -> Verdict {
    if !history.wire.frames.is_empty() {
        evidence.count(ALL_SENT);
    }
    for (number, frame) in history.wire.frames.iter().enumerate() {
        if frame.kind == FrameKind::Deflated as u8 && frame.body_bytes() > frame.content_bytes {
            return Err(Violation::of(
                titles::INCOMPRESSIBLE,
                format!("the sender deflated frame {number}, although that made it longer"),
                format!("a stored (uncompressed) body of {} bytes", frame.content_bytes),
                format!("a deflated body of {} bytes", frame.body_bytes()),
            )
            .with_remark_at_ms(
                written_ms(history, frame.to - 1),
                SENDER,
                format!("deflating has made frame {number} longer"),
            ));
        }
    }
    Ok(())
}

/// There are no more frames than expired linger times and half-full frames account for, plus two. This is the formula
/// of the contract's fine print "Sharing".
pub fn share_frames(history: &History, evidence: &mut Evidence) -> Verdict {
    let Some(Finish { began_ms, .. }) = history.finish else { return Ok(()) };
    if history.wire.frames.iter().any(|frame| frame.records.len() > 1) {
        evidence.count(SHARED);
    }
    let policy = history.setup.policy;
    let content = history.wire.frames.iter().map(|frame| frame.content_bytes as u64).sum::<u64>();
    let duration_ms = began_ms - history.sent.first().map_or(began_ms, |sent| sent.began.at_ms);
    // Round only once, at the end: the fractions may add up to a frame.
    let linger_ms = policy.linger_ms;
    let frame_bytes = policy.frame_bytes as u64;
    let allowed = 2 + (duration_ms * frame_bytes + 2 * content * linger_ms) / (linger_ms * frame_bytes);
    let frames = history.wire.frames.len() as u64;
    if frames > allowed {
        let fullest = history.wire.frames.iter().map(|frame| (frame.content_bytes, frame.records.len() as u64)).max();
        let (bytes, records) = fullest.unwrap_or_default();
        return Err(Violation::of(
            titles::BATCHING,
            format!(
                "the sender used {frames} frames for {} records that were sent {}",
                taken(history).count(),
                story::within(duration_ms)
            ),
            format!(
                "at most {allowed} frames: 2 + {duration_ms} ms / {linger_ms} ms of linger + 2 * {content} bytes / \
                 {frame_bytes} bytes per frame"
            ),
            format!("{frames} frames; the fullest has {} and {} bytes of content", plural(records, "record"), bytes),
        )
        .by_fine_print("Sharing")
        .with_remark_at_ms(
            written_ms(history, usize::MAX),
            SENDER,
            format!("{frames} frames, {allowed} allowed"),
        ));
    }
    Ok(())
}

/// A record's write begins within the linger time, or as soon as the previous write has returned.
pub fn not_held_back(history: &History, evidence: &mut Evidence) -> Verdict {
    let linger_ms = history.setup.policy.linger_ms;
    // After a missing record, the later records can't be matched up.
    let known =
        history.wire.records().zip(taken(history)).take_while(|((_, record), (_, sent))| **record == sent.record);
    for ((frame, _), (nth, sent)) in known {
        let Some(write) = write_of(history, frame.from) else { continue };
        let began_ms = history.writes[write].began_ms;
        let free_ms = history.writes[..write].last().and_then(|before| before.ended).map_or(0, |ended| ended.at_ms);
        evidence.count(ALONE);
        let taken_ms = sent.ended.at_ms;
        let latest_ms = (taken_ms + linger_ms).max(free_ms);
        if began_ms > latest_ms {
            let records = plural(frame.records.len() as u64, "record");
            let frame_bytes = history.setup.policy.frame_bytes;
            let content = format!("{records} and {} of {frame_bytes} bytes", frame.content_bytes);
            let violation = Violation::of(
                if frame.records.len() == 1 { titles::LONE_RECORD } else { titles::NOT_HELD_BACK },
                format!("the sender took record {nth} at {taken_ms} ms, but held it back until {began_ms} ms"),
                format!(
                    "a write by {latest_ms} ms: after {linger_ms} ms (`linger_ms`), or when the previous write returns"
                ),
                format!("a write after {} ms, in a frame with {content}", began_ms - taken_ms),
            );
            let words = format!("record {nth} goes out {} ms late", began_ms - latest_ms);
            return Err(sent
                .event
                .into_iter()
                .fold(violation, Violation::because)
                .with_remark_at_ms(began_ms, SENDER, words));
        }
    }
    Ok(())
}

/// Tracks what the sender holds, from event to event: the sizes of records that were taken and are not on the wire yet.
struct Held<'a> {
    /// When each frame was on the wire, and how many bytes that freed.
    frees: VecDeque<(Moment, usize)>,
    taken: VecDeque<&'a Sent>,
    /// The number of bytes that is added to the length of each record.
    overhead_bytes: usize,
    bytes: usize,
}

impl<'a> Held<'a> {
    fn new(history: &'a History, overhead_bytes: usize) -> Self {
        let size = |frame: &peer::Frame| frame.records.iter().map(|record| overhead_bytes + record.len()).sum();
        let frees = history.wire.frames.iter().filter_map(|frame| Some((written(history, frame)?, size(frame))));
        Held { frees: frees.collect(), taken: taken(history).map(|(_, sent)| sent).collect(), overhead_bytes, bytes: 0 }
    }

    /// Advances to that moment, and returns the bytes held then. Moments must be passed in order.
    fn at(&mut self, moment: Moment) -> usize {
        while self.taken.front().is_some_and(|sent| sent.ended.nth <= moment.nth) {
            self.bytes += self.taken.pop_front().map_or(0, |sent| self.overhead_bytes + sent.record.len());
        }
        while self.frees.front().is_some_and(|(freed, _)| freed.nth < moment.nth) {
            self.bytes = self.bytes.saturating_sub(self.frees.pop_front().map_or(0, |(_, bytes)| bytes));
        }
        self.bytes
    }
}

/// The records that the sender holds never exceed `window_bytes`.
pub fn within_window(history: &History, evidence: &mut Evidence) -> Verdict {
    let read_bytes = history.wire.ended_at.or(history.wire.frames.last().map(|frame| frame.to)).unwrap_or(0);
    if read_bytes < history.wire_bytes {
        // Records that were sent in unreadable frames would wrongly count as held.
        return Ok(());
    }
    let window_bytes = history.setup.policy.window_bytes;
    // A sender may count the length prefixes or not (fine print, "Holding"), so only the records count against it.
    let mut held = Held::new(history, 0);
    for (nth, sent) in taken(history) {
        if sent.ended.at_ms > sent.began.at_ms {
            evidence.count(WINDOW_FULL);
        }
        let held_bytes = held.at(sent.ended);
        if held_bytes > window_bytes {
            let how = if sent.given_up {
                format!("kept record {nth}, whose `send` was given up,")
            } else {
                format!("took record {nth}")
            };
            let is_writing = |frame: &&peer::Frame| {
                write_of(history, frame.from).is_some_and(|write| history.writes[write].began_ms <= sent.ended.at_ms)
                    && written(history, frame).is_none_or(|written| written.nth >= sent.ended.nth)
            };
            let writing: usize =
                history.wire.frames.iter().filter(is_writing).flat_map(|it| &it.records).map(Vec::len).sum();
            let violation = Violation::of(
                titles::WINDOW,
                format!(
                    "at {} ms, the sender {how} and then held {held_bytes} bytes, more than its window",
                    sent.ended.at_ms
                ),
                format!("at most {window_bytes} bytes of records: `send` must wait until some are on the wire"),
                format!("{held_bytes} bytes (not counting length prefixes), {writing} of them in frames being written"),
            );
            // The fine print matters only if the window is exceeded by records whose write has begun.
            let is_by_writing = held_bytes.saturating_sub(writing) <= window_bytes;
            let violation = if is_by_writing { violation.by_fine_print("Holding") } else { violation };
            return Err(sent.ending_the_report_of(violation));
        }
    }
    Ok(())
}

/// `send` does not wait if its record and all held records fit into one frame.
pub fn taken_at_once(history: &History, evidence: &mut Evidence) -> Verdict {
    let frame_bytes = history.setup.policy.frame_bytes;
    // Here the length prefixes count, because they take room in a frame.
    let mut held = Held::new(history, LENGTH_BYTES);
    for (nth, sent) in history.sent.iter().enumerate() {
        let together = held.at(sent.began) + LENGTH_BYTES + sent.record.len();
        if together > frame_bytes {
            continue;
        }
        if !history.wire.frames.is_empty() {
            evidence.count(ROOM_LEFT);
        }
        let waited_ms = sent.lasted_ms();
        if waited_ms > TIMER_RESOLUTION_MS || sent.outcome.is_none() {
            let violation = Violation::of(
                titles::TAKEN_AT_ONCE,
                format!("`send` waited, although there was room for record {nth}"),
                format!(
                    "it returns at once: this record and all held ones fit into a frame ({together} of {frame_bytes} \
                     bytes)"
                ),
                outcome(sent.outcome.as_ref(), waited_ms),
            );
            return Err(sent.ending_the_report_of(violation));
        }
    }
    Ok(())
}

/// `finish` succeeds, and only after the end frame has been written.
pub fn finish_waits(history: &History, evidence: &mut Evidence) -> Verdict {
    // `finish` is not called after a `send` that hangs, which other rules report.
    let Some(finish) = &history.finish else { return Ok(()) };
    let end = history.wire.ended_at.unwrap_or(usize::MAX);
    if finish.wire_before < history.wire_bytes {
        evidence.count(LEFT_TO_WRITE);
    }
    let on_the_wire: usize = history
        .writes
        .iter()
        .filter(|write| write.ended.is_some_and(|ended| ended.nth <= finish.ended.nth))
        .map(|write| write.to)
        .max()
        .unwrap_or(0);
    if finish.outcome != Some(Ok(())) || on_the_wire < end {
        let missing = history.wire_bytes.saturating_sub(on_the_wire);
        let actual = if history.wire.ended_at.is_some() {
            format!("{missing} bytes of the stream were not on the wire by then")
        } else {
            format!("{on_the_wire} bytes on the wire, but no end frame")
        };
        let (title, what) = match finish.outcome {
            Some(Ok(())) => (titles::FINISH, "`finish` returned before the whole stream was on the wire"),
            _ => (titles::FINISH_SUCCEEDS, "`finish` did not succeed, although no write had failed"),
        };
        return Err(Violation::of(
            title,
            what,
            "Ok(()), once the end frame and everything before it are on the wire",
            format!("{}; {actual}", outcome(finish.outcome.as_ref(), finish.lasted_ms())),
        )
        .with_remark_at_ms(finish.ended.at_ms, SENDER, "finish has not completed the stream"));
    }
    Ok(())
}

/// Finds a record that was waiting when the link broke, and was then taken. Nothing had made room for it: the only
/// write in progress was the one that failed.
fn taken_despite_the_break(history: &History) -> Option<(usize, &Sent)> {
    let (write, broke) = history.broke?;
    // If the write failed at once, the one before it may have made room in the same millisecond.
    if history.writes[write].began_ms == broke.at_ms {
        return None;
    }
    let waited = |sent: &Sent| sent.began.at_ms < broke.at_ms && sent.ended.nth > broke.nth;
    history.sent.iter().enumerate().find(|(_, sent)| waited(sent) && sent.outcome == Some(Ok(())))
}

/// After a write has failed, `send` and `finish` return `Broken` without waiting.
pub fn break_is_reported(history: &History, _: &mut Evidence) -> Verdict {
    let Some((_, broke)) = history.broke else { return Ok(()) };
    waiting_sends_fail(history, broke.at_ms)?;
    later_sends_fail(history, broke.at_ms)?;
    match &history.finish {
        Some(finish)
            if finish.outcome != Some(Err(SendError::Broken))
                || waited_after(broke.at_ms, finish.began_ms, finish.ended) =>
        {
            Err(after_the_break(history, unreported_by(finish, broke)))
        }
        _ => Ok(()),
    }
}

/// Whether a call kept waiting after the link had broken.
fn waited_after(broke_ms: u64, began_ms: u64, ended: Moment) -> bool {
    ended.at_ms > began_ms.max(broke_ms) + TIMER_RESOLUTION_MS
}

/// A `send` that waits for room fails as soon as the link is broken.
fn waiting_sends_fail(history: &History, broke_ms: u64) -> Verdict {
    if let Some((nth, sent)) =
        history.sent.iter().enumerate().find(|(_, sent)| waited_after(broke_ms, sent.began.at_ms, sent.ended))
    {
        let is_reported = sent.outcome == Some(Err(SendError::Broken));
        let violation = Violation::of(
            if is_reported { titles::NO_WAIT_WHEN_BROKEN } else { titles::BROKEN_LINK },
            format!("the `send` of record {nth} kept waiting after a write had failed at {broke_ms} ms"),
            "Err(Broken) at once, because there will never be room",
            outcome(sent.outcome.as_ref(), sent.lasted_ms()),
        );
        return Err(sent.ending_the_report_of(after_the_break(history, violation)));
    }
    if let Some((nth, sent)) = taken_despite_the_break(history) {
        let violation = Violation::of(
            titles::BROKEN_LINK,
            format!("`send` took record {nth}, although the link had broken while it waited for room"),
            "Err(Broken), because a write had already failed",
            outcome(sent.outcome.as_ref(), sent.lasted_ms()),
        )
        .by_fine_print("A broken link");
        return Err(sent.ending_the_report_of(after_the_break(history, violation)));
    }
    Ok(())
}

/// No `send` succeeds after the break, and none reports the break as `TooLarge`.
fn later_sends_fail(history: &History, broke_ms: u64) -> Verdict {
    let fits = |sent: &&Sent| LENGTH_BYTES + sent.record.len() <= history.setup.policy.frame_bytes;
    if let Some(sent) = history.sent.iter().filter(fits).find(|sent| sent.outcome == Some(Err(SendError::TooLarge))) {
        let happened = format!(
            "`send` refused a record of {} bytes as too large, although it fits into a frame",
            sent.record.len()
        );
        return Err(sent.ending_the_report_of(Violation::of(
            titles::FITTING_RECORD,
            happened,
            "Ok(()), or Err(Broken) once the link is broken",
            "Err(TooLarge)",
        )));
    }
    // In the millisecond of the failure, the task that writes may not have told `send` yet.
    let known = |sent: &Sent| sent.began.at_ms > broke_ms;
    if let Some((nth, sent)) =
        history.sent.iter().enumerate().find(|(_, sent)| known(sent) && sent.outcome == Some(Ok(())))
    {
        let violation = Violation::of(
            titles::BROKEN_LINK,
            format!("`send` took record {nth} at {} ms, after a write had failed on the broken link", sent.ended.at_ms),
            "Err(Broken), because a write had already failed",
            outcome(sent.outcome.as_ref(), sent.lasted_ms()),
        );
        return Err(sent.ending_the_report_of(after_the_break(history, violation)));
    }
    Ok(())
}

/// Names the failed write as a cause of the violation.
fn after_the_break(history: &History, violation: Violation) -> Violation {
    history.damage.into_iter().map(|(_, event)| event).fold(violation, Violation::because)
}

/// The violation for a `finish` that has not reported, or not at once, the write that failed at that moment.
fn unreported_by(finish: &Finish, broke: Moment) -> Violation {
    let ended_ms = finish.ended.at_ms;
    let broke_ms = broke.at_ms;
    let actual = outcome(finish.outcome.as_ref(), finish.lasted_ms());
    let violation = if finish.outcome == Some(Ok(())) && finish.ended.nth < broke.nth {
        let happened = format!("`finish` returned Ok(()) at {ended_ms} ms, but a write then failed at {broke_ms} ms");
        Violation::of(titles::FINISH, happened, "Err(Broken), once the write has failed", actual)
    } else {
        let is_reported = finish.outcome == Some(Err(SendError::Broken));
        let title = if is_reported { titles::NO_WAIT_WHEN_BROKEN } else { titles::BROKEN_LINK };
        let happened = format!("a write failed at {broke_ms} ms, but `finish` did not report that at once");
        Violation::of(title, happened, "Err(Broken), without further waiting", actual)
    };
    violation.with_remark_at_ms(ended_ms.max(broke_ms), SENDER, "finish does not report the broken link")
}

/// `send` returns `TooLarge` exactly for the records that fit into no frame, and does not write them.
pub fn oversize_is_refused(history: &History, evidence: &mut Evidence) -> Verdict {
    let limit = history.setup.policy.frame_bytes - LENGTH_BYTES;
    for (nth, sent) in history.sent.iter().enumerate() {
        let bytes = sent.record.len();
        let expected = if bytes > limit { Err(SendError::TooLarge) } else { Ok(()) };
        if sent.outcome.as_ref() != Some(&expected) {
            let (title, did) = match expected {
                Ok(()) => (titles::FITTING_RECORD, "did not take"),
                Err(_) => (titles::TOO_LARGE, "did not return `TooLarge` for"),
            };
            return Err(sent.ending_the_report_of(Violation::of(
                title,
                format!(
                    "`send` {did} a record of {bytes} bytes, with frames of {} bytes",
                    history.setup.policy.frame_bytes
                ),
                format!("{expected:?}, because a record may have up to {limit} bytes"),
                outcome(sent.outcome.as_ref(), sent.lasted_ms()),
            )));
        }
        if expected.is_err() && history.wire.records().any(|(_, record)| *record == sent.record) {
            let violation = Violation::of(
                titles::REFUSAL_CHANGES_NOTHING,
                format!("`send` refused record {nth} ({bytes} bytes), but it was still written to the wire"),
                "a refused record is never written",
                format!("{} records on the wire, including this one", history.wire.records().count()),
            );
            return Err(sent.event.into_iter().fold(violation, Violation::because).with_remark_at_ms(
                written_ms(history, usize::MAX).max(sent.ended.at_ms),
                SENDER,
                format!("record {nth} is on the wire"),
            ));
        }
        evidence.count(if expected.is_ok() { GOOD_RECORD } else { REFUSED });
    }
    Ok(())
}
