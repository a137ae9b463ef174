//! Whether the records on the wire, and those that the receiver returned, are the ones that were sent.
//!
//! The functions read the history of one run. A record is *taken* when `send` has accepted it, and `Under` says which
//! ends of the link are under test.

use explore::{Evidence, Verdict, Violation};
use render::explain::plural;

use super::super::contract::LENGTH_BYTES;
use super::super::world::history::{
    History, LinkWrite, SENDER, Sent, describe_call, describe_nth_record, outcome, received, taken, written_ms,
};
use super::super::world::schedule::Under;
use super::sending::ALL_SENT;
use super::titles::{EXACT_RECORDS, FITTING_RECORD, FORMAT, NONE_AT_THE_END, RETURNS_RECORDS};

/// Checks that the actual records are exactly the records that were taken.
fn same_records(title: &'static str, expected: &[Vec<u8>], actual: &[Vec<u8>], whose: &str) -> Verdict {
    if expected == actual {
        return Ok(());
    }
    let nth = expected.iter().zip(actual).take_while(|(expected, actual)| expected == actual).count();
    let what = match (expected.get(nth), actual.get(nth)) {
        (_, None) => "is missing".to_owned(),
        (None, _) => "was never sent".to_owned(),
        (Some(sent), Some(returned)) => match expected.iter().position(|other| other == returned) {
            Some(other) => format!("is not the one that was sent: it has the bytes of record {other}"),
            None => {
                let byte = sent.iter().zip(returned).take_while(|(sent, returned)| sent == returned).count();
                format!("differs from the one that was sent, starting at byte {byte}")
            }
        },
    };
    Err(Violation::of(
        title,
        format!("record {nth} {whose} {what}"),
        format!("{} records; record {nth}: {}", expected.len(), describe_nth_record(expected, nth, "there is none")),
        format!("{} records; record {nth}: {}", actual.len(), describe_nth_record(actual, nth, "there is none")),
    ))
}

/// A remark about a write that was dropped with a part of its bytes on the wire, if there is such a write.
fn torn_write(history: &History) -> String {
    let is_torn = |pair: &&[LinkWrite]| pair[0].ended.is_none() && pair[1].from > pair[0].from;
    history.writes.windows(2).find(is_torn).map_or(String::new(), |pair| {
        let bytes = pair[1].from - pair[0].from;
        format!("; the write that began at {} ms was dropped with {bytes} bytes on the wire", pair[0].began_ms)
    })
}

/// The sender takes every record that fits, and writes exactly those, in the right format. The receiver returns them.
pub fn exact(history: &History, evidence: &mut Evidence) -> Verdict {
    if history.setup.under != Under::Receiver {
        let fits = |sent: &&Sent| LENGTH_BYTES + sent.record.len() <= history.setup.policy.frame_bytes;
        if let Some(stuck) =
            history.sent.iter().filter(fits).find(|sent| !sent.given_up && sent.outcome != Some(Ok(())))
        {
            return Err(stuck.ending_the_report_of(Violation::of(
                FITTING_RECORD,
                "`send` did not take a record, although it fits into a frame",
                "Ok(()), as soon as there is room",
                outcome(stuck.outcome.as_ref(), stuck.lasted_ms()),
            )));
        }
        if let Some((expected, actual)) = &history.wire.fault {
            let happened = "the bytes that the sender put on the wire do not follow the format";
            let at_ms = written_ms(
                history,
                history.wire.ended_at.or(history.wire.frames.last().map(|last| last.to)).unwrap_or(0),
            );
            return Err(Violation::of(FORMAT, happened, expected.clone(), format!("{actual}{}", torn_write(history)))
                .with_remark_at_ms(at_ms, SENDER, "the bytes on the wire break the format"));
        }
        all_written(history)?;
        if taken(history).next().is_some() {
            evidence.count(ALL_SENT);
        }
    }
    if history.setup.under != Under::Sender {
        all_returned(history)?;
    }
    Ok(())
}

/// Checks that the wire has exactly the records that were taken.
pub fn all_written(history: &History) -> Verdict {
    let sent: Vec<Vec<u8>> = taken(history).map(|(_, sent)| sent.record.clone()).collect();
    let wire: Vec<Vec<u8>> = history.wire.records().map(|(_, record)| record.clone()).collect();
    same_records(EXACT_RECORDS, &sent, &wire, "on the wire").map_err(|violation| {
        let nth = sent.iter().zip(&wire).take_while(|(sent, written)| sent == written).count();
        let byte = history.wire.records().nth(nth).map_or(usize::MAX, |(frame, _)| frame.to - 1);
        let (number, sent) = taken(history).nth(nth).unzip();
        let violation = Violation { happened: violation.happened + &describe_shift(nth, number), ..violation };
        // The last write may be over before a missing record is taken.
        let at_ms = written_ms(history, byte).max(sent.map_or(0, |sent| sent.ended.at_ms));
        let violation = sent.and_then(|sent| sent.event).into_iter().fold(violation, Violation::because);
        violation.with_remark_at_ms(at_ms, SENDER, format!("record {nth} on the wire is wrong or missing"))
    })
}

/// Explains why the record at a position on the wire has another number in the diagram, which counts every `send`. It
/// is empty if the two numbers agree.
fn describe_shift(position: usize, number: Option<usize>) -> String {
    number.filter(|number| *number != position).map_or(String::new(), |number| {
        let left_out = plural((number - position) as u64, "earlier record");
        format!("; the caller's record {number} belongs there, because `send` did not take {left_out}")
    })
}

/// Checks that the calls of `next` on an intact stream returned its records, and after them `None`.
pub fn all_returned(history: &History) -> Verdict {
    // The caller may stop before the end of the stream.
    let sent: Vec<Vec<u8>> =
        taken(history).take(history.next_calls.len()).map(|(_, sent)| sent.record.clone()).collect();
    let records = received(history);
    same_records(RETURNS_RECORDS, &sent, &records, "from the receiver").map_err(|violation| {
        let nth = sent.iter().zip(&records).take_while(|(sent, returned)| sent == returned).count();
        let wrong = history.next_calls.get(nth).or(history.next_calls.last());
        let ended = history.next_calls.iter().find(|call| !matches!(call.outcome, Some(Ok(Some(_)))));
        let ended = ended.map_or(String::new(), |call| format!(", and then {}", describe_call(call)));
        Violation { actual: violation.actual + &ended, focus: wrong.map(|call| call.event), ..violation }
    })?;
    if let Some((nth, wrong)) =
        history.next_calls.iter().enumerate().skip(records.len()).find(|(_, call)| call.outcome != Some(Ok(None)))
    {
        let mut early = history.next_calls.iter().enumerate().take(records.len());
        if let Some((nth, call)) = early.find(|(_, call)| !matches!(call.outcome, Some(Ok(Some(_))))) {
            let happened = format!("call {nth} to `next` returned no record, although one was left");
            return Err(
                Violation::of(RETURNS_RECORDS, happened, format!("record {nth}"), describe_call(call)).at(call.event)
            );
        }
        let happened = format!("call {nth} to `next` did not return None, although no record was left");
        let expected =
            format!("None, every time: the stream is intact, and has {}", plural(records.len() as u64, "record"));
        return Err(Violation::of(NONE_AT_THE_END, happened, expected, describe_call(wrong)).at(wrong.event));
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_record_whose_place_on_the_wire_is_not_its_number_gets_both() {
        assert_eq!([describe_shift(2, Some(2)), describe_shift(2, None)], ["", ""]);
        assert_eq!(
            describe_shift(2, Some(3)),
            "; the caller's record 3 belongs there, because `send` did not take 1 earlier record"
        );
    }
}
