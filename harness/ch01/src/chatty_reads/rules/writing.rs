//! Rules about writes: each is sent once and returns the store's answer, and no read after it gets an older value
//! (read-your-writes consistency).

use explore::{Evidence, Verdict, Violation};

use super::super::contract::{Key, Value};
use super::super::world::history::{
    Answered, CallRecord, History, READER, ReadOutcome, ReadRecord, Request, TOLERANCE_MS, WriteRecord, describe_value,
};
use super::titles;
use crate::story::because_if_earlier;

// Evidence: events that the rules count, so that a check passes only if its runs have tested something.
pub const READ_AFTER: &str = "a key is read after it was written";
pub const READ_AFTER_FAILURE: &str = "a key is read after a write of it that failed but was applied";
pub const OVERTAKEN: &str = "a fetch reaches the store before a write does, and returns after the write";

/// A write is sent once, without delay, and returns the store's answer. Then checks [`reads_follow_writes`].
pub fn write_is_sent_once(history: &History, evidence: &mut Evidence) -> Verdict {
    for write in &history.writes {
        let sent_ms = history.put(write).map(|put| put.sent_ms);
        if sent_ms.is_none_or(|sent_ms| sent_ms > write.began_ms + TOLERANCE_MS) {
            let (sent, why, actual) = match sent_ms {
                Some(ms) => ("not sent at once", "a write must not wait for anything", format!("a put at {ms} ms")),
                None => ("never sent", "other clients also write to the store", "no put".to_owned()),
            };
            let violation = Violation::of(
                titles::ONE_PUT,
                format!("the write of {} to key {} was {sent}", write.describe_value(), write.key),
                format!("a put at {} ms, because {why}", write.began_ms),
                actual,
            );
            return Err(match sent_ms.filter(|sent_ms| *sent_ms >= write.ended_ms) {
                Some(sent_ms) => {
                    violation.with_remark_at_ms(sent_ms, READER, "sends the put too late").because(write.event)
                }
                None => violation.at(write.event),
            });
        }
    }
    let puts = history.calls.iter().filter(|call| matches!(call.request, Request::Put(..)));
    if let Some(put) = puts.clone().nth(history.writes.len()) {
        let actual = format!("{} puts for {} writes", puts.count(), history.writes.len());
        let violation =
            Violation::of(titles::ONE_PUT, "a write was sent more than once", "one put for each write", actual);
        return Err(violation.with_remark_at_ms(put.sent_ms, READER, "one put too many"));
    }
    write_returns_its_answer(history, evidence)
}

/// A write returns the store's answer when that answer arrives. Then checks [`reads_follow_writes`].
fn write_returns_its_answer(history: &History, evidence: &mut Evidence) -> Verdict {
    for write in history.writes.iter().filter(|write| !write.given_up) {
        let store_answer = history.put(write).and_then(|put| put.answered.as_ref());
        let arrived_answer = store_answer.filter(|(at_ms, _)| *at_ms <= write.ended_ms);
        let expected = arrived_answer.map(|(_, answer)| answer.as_ref().map(|_| ()).map_err(Clone::clone));
        if write.result != expected || arrived_answer.is_none_or(|(at_ms, _)| write.ended_ms > at_ms + TOLERANCE_MS) {
            let returned = write.result.as_ref().map_or("nothing".to_owned(), |result| format!("{result:?}"));
            let what = match arrived_answer {
                _ if write.result.is_none() => "never returned",
                None => "returned before the store had answered",
                Some(_) if write.result == expected => "did not return as soon as the store's answer arrived",
                Some(_) => "returned something other than the store's answer",
            };
            let expected = match store_answer {
                Some((at_ms, answer)) => {
                    format!("{:?} at {at_ms} ms, which is the store's answer", answer.as_ref().map(|_| ()))
                }
                None => "the store's answer".to_owned(),
            };
            let actual = format!("{returned} at {} ms", write.ended_ms);
            let violation = Violation::of(
                titles::WRITE_RETURNS,
                format!("the write of {} to key {} {what}", write.describe_value(), write.key),
                expected,
                actual,
            );
            let violation = violation.at(write.event);
            return Err(arrived_answer
                .into_iter()
                .fold(violation, |violation, (at_ms, _)| history.caused_by_answer(write.key, *at_ms, violation)));
        }
    }
    reads_follow_writes(history, evidence, None)
}

/// Checks [`reads_follow_writes`], in schedules in which writes overtake fetches.
pub fn nothing_older(history: &History, evidence: &mut Evidence) -> Verdict {
    reads_follow_writes(history, evidence, Some(titles::OVERTOOK))
}

/// Checks everything that is promised after a write. The checks of writes differ in the faults that their schedules
/// contain. `overtaken_title` is the title for an old value that comes from a fetch which the write has overtaken.
fn reads_follow_writes(history: &History, evidence: &mut Evidence, overtaken_title: Option<&'static str>) -> Verdict {
    for write in &history.writes {
        if latest_version(history, write.key, |value| value.as_ref() == Some(&write.value)).is_none() {
            refused_value_is_not_read(history, write)?;
        }
        // The same value may be written more than once, so the time tells which write this is.
        let served_ms = history.put(write).and_then(|put| put.served_ms);
        let is_this_write =
            |(at_ms, value): &(u64, Option<Value>)| Some(*at_ms) == served_ms && value.as_ref() == Some(&write.value);
        // The contract promises a newer value only after a write that has returned, and that was applied.
        let Some(result) = &write.result else { continue };
        let Some(written_version) = history.store.of(write.key).iter().position(is_this_write) else { continue };
        if overtakes(history, write) {
            evidence.count(OVERTAKEN);
        }
        for read in history.reads.iter().filter(|read| read.follows(write)) {
            read_sees_write(history, write, written_version, read, overtaken_title)?;
            if read.value().is_some() {
                evidence.count(if result.is_ok() { READ_AFTER } else { READ_AFTER_FAILURE });
            }
        }
    }
    Ok(())
}

/// No read returns a value whose write was refused.
fn refused_value_is_not_read(history: &History, write: &WriteRecord) -> Verdict {
    let gets = |read: &&ReadRecord| read.key == write.key && read.value() == Some(&Some(write.value.clone()));
    let Some(read) = history.reads.iter().find(gets) else { return Ok(()) };
    let violation = Violation::of(
        titles::NOT_APPLIED,
        format!("{} returned {}, although the store never applied that write", read.name(), write.describe_value()),
        "the value that the store holds; a write that fails may not have been applied",
        read.describe_outcome(),
    );
    // The read may have got the value before the store refused it.
    let violation = match history.put(write).and_then(|put| put.served_ms).filter(|ms| *ms >= read.ended_ms) {
        Some(ms) => {
            violation.with_remark_at_ms(ms, READER, "has served a value that is not applied").because(read.event)
        }
        None => violation.at(read.event),
    };
    Err(because_if_earlier(violation, write.ended_ms, write.event))
}

/// The index of the latest matching value in the history of the key.
fn latest_version(history: &History, key: Key, matches: impl Fn(&Option<Value>) -> bool) -> Option<usize> {
    history.store.of(key).iter().rposition(|(_, value)| matches(value))
}

/// Whether some fetch of the key was served before the write and came back after it.
fn overtakes(history: &History, write: &WriteRecord) -> bool {
    let Some(applied_ms) = history.put(write).and_then(|put| put.served_ms) else { return false };
    let older = |served_ms: Option<u64>| served_ms.is_some_and(|served_ms| served_ms < applied_ms);
    let later = |at_ms: u64| at_ms > write.ended_ms;
    history
        .fetches(write.key)
        .any(|call| older(call.served_ms) && call.answer(write.key).is_some_and(|(ms, _)| later(ms)))
}

/// A read that follows a write fails only if a fetch that was sent after that write has failed.
fn no_older_error(history: &History, write: &WriteRecord, read: &ReadRecord) -> Verdict {
    let mut newer = history.fetches(read.key).filter(|call| call.sent_ms >= write.ended_ms);
    let failed = |(at_ms, answer): Answered| answer.is_err() && (read.began_ms..=read.ended_ms).contains(&at_ms);
    if !matches!(read.outcome, ReadOutcome::Returned(_)) || newer.any(|call| call.answer(read.key).is_some_and(failed))
    {
        return Ok(());
    }
    let happened = format!(
        "{} followed a write, but returned an error that did not come from a fetch sent after that write",
        read.name()
    );
    let expected = format!(
        "the result of a fetch sent after the write of {} returned at {} ms",
        write.describe_value(),
        write.ended_ms
    );
    Err(Violation::of(titles::NO_OLDER_ERROR, happened, expected, read.describe_outcome())
        .because(write.event)
        .at(read.event))
}

/// A read that follows a write gets the value at index `written_version` in the history of its key, or a newer one.
fn read_sees_write(
    history: &History,
    write: &WriteRecord,
    written_version: usize,
    read: &ReadRecord,
    overtaken_title: Option<&'static str>,
) -> Verdict {
    let Some(value) = read.value() else { return no_older_error(history, write, read) };
    if latest_version(history, read.key, |stored| stored == value).is_some_and(|index| index >= written_version) {
        return Ok(());
    }
    let stored = history.store.of(read.key);
    let stored: Vec<String> =
        stored.iter().map(|(at_ms, value)| format!("{} from {at_ms} ms", describe_value(value))).collect();
    let ended = match &write.result {
        Some(Err(_)) => format!("failed at {} ms, although the store had applied it", write.ended_ms),
        _ => format!("returned at {} ms", write.ended_ms),
    };
    let is_overtaken = |call: &CallRecord| {
        let during_ms = write.began_ms..=read.ended_ms;
        call.sent_ms <= write.ended_ms
            && call.answer(read.key).is_some_and(|(ms, it)| during_ms.contains(&ms) && it.as_ref() == Ok(value))
    };
    let title = match overtaken_title.filter(|_| history.fetches(read.key).any(is_overtaken)) {
        Some(title) => title,
        None if latest_version(history, read.key, |stored| stored == value).is_none() => titles::RETURNS,
        None if matches!(write.result, Some(Err(_))) => titles::FAILED_WRITE,
        None => titles::READ_AFTER_WRITE,
    };
    let violation = Violation::of(
        title,
        format!(
            "the write of {} {ended}, but {} still returned {}",
            write.describe_value(),
            read.name(),
            describe_value(value)
        ),
        format!("{} or newer; the store held {}", write.describe_value(), stored.join(", then ")),
        format!("{} at {} ms", describe_value(value), read.ended_ms),
    );
    let violation = violation.because(write.event).at(read.event);
    let source = history
        .cacheable_values(read.key)
        .into_iter()
        .rfind(|(at_ms, known)| *at_ms <= read.ended_ms && known == value);
    let Some((at_ms, _)) = source else { return Err(violation) };
    let actual = format!("{}, from an answer that had arrived at {at_ms} ms", violation.actual);
    Err(history.caused_by_answer(read.key, at_ms, Violation { actual, ..violation }))
}
