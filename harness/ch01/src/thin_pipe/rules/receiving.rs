//! Checks the receiver against the history of one run: the results of `next`, how far it read ahead on the link, and
//! how much memory it held. `Evidence` counts the faults that really occurred in the run.

use explore::{Evidence, Verdict, Violation};

use super::super::contract::HEADER_BYTES;
use super::super::world::history::{Damage, History, NextCall, RECEIVER, describe_call, describe_nth_record, received};
use super::super::world::schedule::{Forgery, evidence};
use super::titles;

/// The receiver holds little memory, and reads at most four frames beyond the records that it has returned.
pub fn reads_no_further(history: &History, _: &mut Evidence) -> Verdict {
    little_memory(history)?;
    let allowed = 4 * (HEADER_BYTES + history.setup.policy.frame_bytes);
    // Each call is compared with the end of the frame that held the previous record, and the first call with 0.
    let ends = history.wire.records().map(|(frame, _)| frame.to);
    for (nth, (call, end)) in history.next_calls.iter().zip(std::iter::once(0).chain(ends)).enumerate() {
        let ahead = call.taken_before.saturating_sub(end);
        if ahead > allowed {
            return Err(Violation::of(
                if history.has_slow_reader { titles::BACKPRESSURE } else { titles::READS_LITTLE_AHEAD },
                format!("the receiver read {ahead} bytes further ahead than its caller had asked for"),
                format!("at most 4 frames ({allowed} bytes); the rest stays in the link, which makes the writer wait"),
                format!(
                    "{} bytes had been read from the link when the caller asked for record {nth}",
                    call.taken_before
                ),
            )
            .at(call.event));
        }
    }
    Ok(())
}

/// The records that were returned are the first records that were sent, followed by errors.
fn first_records(history: &History) -> Verdict {
    let records = received(history);
    let sent: Vec<Vec<u8>> = history.sent.iter().map(|sent| sent.record.clone()).collect();
    if !sent.starts_with(&records) {
        let nth = records.iter().zip(&sent).take_while(|(returned, sent)| returned == sent).count();
        let call = history.next_calls.iter().filter(|call| matches!(call.outcome, Some(Ok(Some(_))))).nth(nth);
        let event = call.expect("a record that was not sent was returned").event;
        let damage = history.damage.filter(|(_, shown)| *shown < event);
        let title = match damage.map(|(damage, _)| damage) {
            None => titles::RETURNS_RECORDS,
            Some(Damage::ChangedByte) => titles::CHANGED_BYTE,
            Some(_) => titles::FIRST_RECORDS,
        };
        let violation = Violation::of(
            title,
            format!("as record {nth}, the receiver returned something that was not sent at that position"),
            format!("an error, or record {nth}: {}", describe_nth_record(&sent, nth, "there is none")),
            describe_nth_record(&records, nth, "there is none"),
        );
        return Err(damage.into_iter().map(|(_, shown)| shown).fold(violation.at(event), Violation::because));
    }
    Ok(())
}

/// A damaged stream yields a prefix of its records, and after that only errors.
pub fn ends_in_an_error(history: &History, evidence: &mut Evidence) -> Verdict {
    first_records(history)?;
    let damaged = [evidence::FLIPPED, evidence::CUT, evidence::MISPLACED, evidence::FORGED];
    // No error is due if the damage never reached the receiver, or shrinking has removed it.
    if damaged.iter().all(|damage| evidence.of(damage) == 0) {
        return Ok(());
    }
    let first_error = history.next_calls.iter().position(|call| matches!(call.outcome, Some(Err(_))));
    let wrong = history.next_calls.iter().enumerate().find(|(nth, call)| match call.outcome {
        Some(Err(_)) => false,
        Some(Ok(Some(_))) => first_error.is_some_and(|first| *nth > first),
        Some(Ok(None)) | None => true,
    });
    let Some((nth, call)) = wrong else { return Ok(()) };
    let first_error = first_error.filter(|first| *first < nth);
    let title = match history.damage.map(|(damage, _)| damage) {
        _ if first_error.is_some() => titles::ERROR_IS_FINAL,
        Some(Damage::Cut) => titles::CUT_STREAM,
        Some(Damage::MisplacedFrame) => titles::OUT_OF_PLACE,
        Some(Damage::Forged(forgery)) => titles::of_forgery(forgery),
        _ => titles::DAMAGE_IS_AN_ERROR,
    };
    let after = first_error.map_or(String::new(), |first| format!(", after an error in call {first}"));
    let happened = format!("the stream was damaged, but call {nth} to `next` returned {}{after}", describe_call(call));
    let violation = Violation::of(title, happened, "an error, and only errors after that", describe_calls(history));
    // The damage may come to light only in a later call.
    let shown = history.damage.map(|(_, shown)| shown);
    let last = shown.map_or(call.event, |shown| shown.max(call.event));
    let earlier =
        [shown, first_error.map(|first| history.next_calls[first].event), Some(call.event)].into_iter().flatten();
    Err(earlier.filter(|event| *event < last).fold(violation.at(last), Violation::because))
}

/// The receiver never holds more than eight frames plus 256 KiB.
fn little_memory(history: &History) -> Verdict {
    let frame_bytes = history.setup.policy.frame_bytes;
    let allowed = 8 * frame_bytes + (256 << 10);
    // The caller keeps the records, so their memory is not the receiver's.
    let kept =
        received(history).iter().map(Vec::len).sum::<usize>() + history.next_calls.len() * CALL_BYTES + WORLD_BYTES;
    // After thousands of calls, `kept` is large enough to hide a lot. So also count the memory that was freed when the
    // receiver was dropped.
    let held = history.peak_bytes.saturating_sub(kept).max(history.left_bytes);
    if held > allowed {
        let has_false_length = matches!(
            history.damage,
            Some((Damage::Forged(Forgery::Frame { .. } | Forgery::Header { .. } | Forgery::Record { .. }), _))
        );
        let violation = Violation::of(
            if has_false_length { titles::HOSTILE_LENGTH } else { titles::LITTLE_MEMORY },
            format!("the receiver held {} KiB of memory", held >> 10),
            format!("at most {} KiB, whatever arrives: 8 frames of {frame_bytes} bytes + 256 KiB", allowed >> 10),
            format!(
                "{} KiB, with {} bytes on the wire; {} KiB were still held at the end",
                held >> 10,
                history.wire_bytes,
                history.left_bytes >> 10
            ),
        );
        // The fine print says that the inflater counts, which matters only close to the limit.
        let violation = if held - allowed <= INFLATER_BYTES { violation.by_fine_print("Memory") } else { violation };
        let last_ms = history.next_calls.last().map_or(0, |last| last.at_ms);
        return Err(violation.with_remark_at_ms(last_ms, RECEIVER, "has held too much memory").with_brief_diagram());
    }
    Ok(())
}

/// A hostile frame is refused at once, and within the memory limit.
pub fn fails_with_little_memory(history: &History, evidence: &mut Evidence) -> Verdict {
    little_memory(history)?;
    fails_in_time(history, evidence)
}

/// Checks that the stream ends in an error, and that the error does not wait for what follows a hostile frame.
pub fn fails_in_time(history: &History, evidence: &mut Evidence) -> Verdict {
    ends_in_an_error(history, evidence)?;
    let Some(error) = history.next_calls.iter().find(|call| matches!(call.outcome, Some(Err(_)))) else {
        return Ok(());
    };
    // Nothing is sent for seconds after a forged frame. An error that comes only after that has waited for more bytes.
    if history.silent_until_ms.is_some_and(|until_ms| error.at_ms >= until_ms) {
        return Err(Violation::of(
            titles::REFUSED_AT_ONCE,
            "the receiver did not refuse a hostile frame until more bytes had arrived",
            "an error as soon as the receiver can tell that the frame is hostile",
            format!("{} at {} ms", describe_call(error), error.at_ms),
        )
        .at(error.event));
    }
    Ok(())
}

/// An allowance for the memory that the simulation itself allocates in a run with little data. The measured peak may
/// include that memory, so both allowances are subtracted from it.
const WORLD_BYTES: usize = 64 << 10;

/// An allowance for the memory with which the simulation records one call and its frame.
const CALL_BYTES: usize = 1 << 10;

/// The memory of flate2's inflater, by the fine print "Memory".
const INFLATER_BYTES: usize = 80 << 10;

/// Describes what all calls of `next` returned. Consecutive records are counted together.
fn describe_calls(history: &History) -> String {
    let is_record = |call: &NextCall| matches!(call.outcome, Some(Ok(Some(_))));
    let runs = history.next_calls.chunk_by(|one, next| is_record(one) && is_record(next)).map(|run| match run {
        [call] if is_record(call) => "a record".to_owned(),
        [call] => describe_call(call),
        _ => format!("{} records", run.len()),
    });
    runs.collect::<Vec<_>>().join("; ")
}
