//! The rules for the writes that clients send to the storage: only a holder writes, its answers are true and in time,
//! and the storage accepts (*takes*) writes in the order of their fencing tokens.

use explore::{Verdict, Violation};

use super::super::contract::{Answer, WRITE_MS};
use super::super::world::holders::{ClientWrite, crashes_during, fault_free_from_ms, taken_writes, writes};
use super::super::world::nodes::{History, of_storage, storage};
use super::super::{HOLDER_WRITES, NO_LATE_WRITE, WRITES_IN_ORDER};
use super::violations::{WRITE_IS_ANSWERED, end_at_deadline};

/// The title of a sentence of the contract that has no check of its own.
const TRULY_WRITTEN: &str = "A client outputs `Written` only if the storage has accepted the value";

/// Nothing is written for a client that is not the holder when it is asked.
pub fn only_holders_write(history: &History) -> Verdict {
    let taken = taken_writes(history);
    let late = taken.iter().find(|(_, write)| write.held_until_us.is_none());
    late.map_or(Ok(()), |(observed, write)| Err(late_write_violation(write).at(observed.event)))
}

/// The violation when the storage has taken a write that a client was asked for while it was not the holder.
pub fn late_write_violation(ClientWrite { client, value, event, .. }: &ClientWrite) -> Violation {
    Violation::of(
        NO_LATE_WRITE,
        format!(
            "{client} was asked to write value {value} when it was not the holder by its own clock, but the storage \
             ({}) accepted the write",
            storage()
        ),
        "the client outputs `Failed`, and never sends the write",
        format!("the storage holds value {value}"),
    )
    .about([*client, storage()])
    .because(*event)
}

/// No write is answered as written unless the storage has taken it.
pub fn truly_written(history: &History) -> Verdict {
    let taken = taken_writes(history);
    for ClientWrite { client, value, at_us, answered_us, answer, event, .. } in writes(history) {
        let is_written = matches!(answer, Some(Answer::Written(_)));
        // A storage that crashes in the handler in which it answers shows the value only after its restart.
        let is_in_time = |shown_us| shown_us <= answered_us || crashes_during(history, storage(), at_us..=answered_us);
        if is_written && !taken.iter().any(|(observed, taken)| taken.value == value && is_in_time(observed.at_us)) {
            let happened = format!(
                "the storage ({}) has not accepted value {value}, but {client} reports it as written",
                storage()
            );
            let violation = Violation::of(
                TRULY_WRITTEN,
                happened,
                "`Written` only after the storage has accepted the value",
                format!("`Written({value})`"),
            );
            return Err(end_at_deadline(
                violation.about([storage(), client]).because(event),
                answered_us,
                storage(),
                format!("has not taken {value}"),
            ));
        }
    }
    Ok(())
}

/// A holder's write is written if nothing fails, and a write from before the last fault gets an answer.
pub fn writes_succeed(history: &History) -> Verdict {
    for write in writes(history) {
        let ClientWrite { client, token, at_us, held_until_us, answered_us, answer, .. } = write;
        let at_ms = at_us / 1_000;
        let answered_ms = answered_us / 1_000;
        // A client that has met a fault may give up, but it must say so. The fine print "Answers to writes" gives it
        // 2,000 ms after the last fault, which is `2 * WRITE_MS`.
        let is_fault_free = fault_free_from_ms(history, at_ms, WRITE_MS) == at_ms;
        let due_ms = if is_fault_free {
            at_ms + WRITE_MS
        } else {
            fault_free_from_ms(history, at_ms, 2 * WRITE_MS) + 2 * WRITE_MS
        };
        // The storage may refuse the holder's write because of a write that the harness handed directly to it.
        let is_fenced = history.requests().any(|(_, asked, request)| {
            let of_storage!(input) = request else { return false };
            asked.at_us <= answered_us && (input.token > token || (input.token == token && input.holder != client))
        });
        let has_failed = is_fault_free && !is_fenced && matches!(answer, Some(Answer::Failed(_)));
        // These deadlines bind only a holder. If the lease ends first, `writes_answered` judges the answer.
        let is_held = held_until_us.is_some_and(|until_us| until_us > answered_us.min(due_ms * 1_000));
        if is_held && (answered_ms > due_ms || has_failed) {
            return Err(unsuccessful_write_violation(history, &write, due_ms, is_fault_free));
        }
    }
    Ok(())
}

/// The violation when a holder's write has no answer by `due_ms`, or has failed without a reason.
fn unsuccessful_write_violation(history: &History, write: &ClientWrite, due_ms: u64, is_fault_free: bool) -> Violation {
    let ClientWrite { client, value, token, at_us, answered_us, event, .. } = *write;
    let at_ms = at_us / 1_000;
    let is_late = answered_us / 1_000 > due_ms;
    let (expected, missing) = match is_fault_free {
        true => (format!("`Written` within {WRITE_MS} ms, by {due_ms} ms, because nothing failed"), "written"),
        false => {
            (format!("`Written` or `Failed` by {due_ms} ms, after {} ms without a fault", 2 * WRITE_MS), "answered")
        }
    };
    let outcome = if is_late { "did not respond in time" } else { "reported that the write failed" };
    let happened = format!(
        "{client} was asked to write value {value} at {at_ms} ms while holding the lock ({token}), but {outcome}"
    );
    let by_us = if is_late { due_ms * 1_000 } else { answered_us };
    let shown =
        taken_writes(history).into_iter().find(|(observed, write)| write.value == value && observed.at_us <= by_us);
    let stored = shown.map_or("had not been seen to hold the value".to_owned(), |(observed, _)| {
        format!("accepted the value at {} ms", observed.at_ms())
    });
    let said = if is_late { "no response by" } else { "`Failed` at" };
    let actual = format!("{said} {} ms; the storage {stored}", by_us / 1_000);
    let title = if is_fault_free { HOLDER_WRITES } else { WRITE_IS_ANSWERED };
    let violation = Violation::of(title, happened, expected, actual).about([client]).because(event);
    let violation = if is_fault_free { violation } else { violation.by_fine_print("Answers to writes") };
    end_at_deadline(violation, by_us, client, format!("{value} is not {missing}, though it holds the lock"))
}

/// The storage takes writes in the order of the acquisitions under which they were requested.
pub fn in_order(history: &History) -> Verdict {
    let taken = taken_writes(history);
    for (index, (observed, late)) in taken.iter().enumerate() {
        // A crash may undo a write that was not answered.
        let newer = taken[..index].iter().filter(|(_, newer)| newer.token > late.token).find(|(shown, newer)| {
            let is_answered = matches!(newer.answer, Some(Answer::Written(_))) && newer.answered_us <= observed.at_us;
            is_answered || !crashes_during(history, storage(), shown.at_us..=observed.at_us)
        });
        let Some((shown, newer)) = newer else { continue };
        return Err(out_of_order_violation(late, newer).at(observed.event).because(shown.event));
    }
    Ok(())
}

/// The violation when the storage has taken a write of an earlier acquisition after a write of a later one.
pub fn out_of_order_violation(late: &ClientWrite, newer: &ClientWrite) -> Violation {
    let write = format!("value {} ({})", late.value, late.token);
    let before = format!("value {} ({})", newer.value, newer.token);
    Violation::of(
        WRITES_IN_ORDER,
        format!(
            "the storage ({}) accepted {}'s write of {write} after it had accepted {before}",
            storage(),
            late.client
        ),
        format!("once it has accepted a write with {}, it refuses writes from earlier acquisitions", newer.token),
        format!("it accepted a write that was requested under {}", late.token),
    )
    .about([storage(), late.client])
    .because(late.event)
}
