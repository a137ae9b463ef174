//! The rules for a play. They are weaker forms of the rules for writes, which hold whatever the player does.
//!
//! An *input* is a write that is handed directly to the storage. The storage *takes* a write if it accepts it.

use explore::{Verdict, Violation};
use harness::processes::Fact;
use sim::EventId;

use super::super::contract::{self, Write};
use super::super::world::holders::{holds, taken_writes, writes};
use super::super::world::nodes::{History, View, of_storage, storage};
use super::super::{EQUAL_TOKEN, OLDER_TOKEN};
use super::writes::{late_write_violation, out_of_order_violation};

/// No write is taken from a client that was not the holder at any time since the request. A paused client sees a
/// request later.
pub fn only_holders_write(history: &History) -> Verdict {
    let holds = holds(history);
    let mut taken = taken_writes(history).into_iter();
    let late = taken.find(|(observed, write)| {
        let since = holds.iter().filter(|hold| hold.until_us >= write.at_us && hold.from_us <= observed.at_us);
        since.map(|hold| hold.client).all(|holder| holder != write.client)
    });
    late.map_or(Ok(()), |(observed, write)| Err(late_write_violation(&write).at(observed.event)))
}

/// No handler of the storage goes back to an earlier acquisition. A crash may, if it loses a write that was not
/// answered.
pub fn in_order(history: &History) -> Verdict {
    let writes = writes(history);
    // An input of the storage may have the value of a client's write. Then it is unknown which of them is shown.
    let is_input =
        |value| history.requests().any(|(_, _, request)| matches!(request, of_storage!(input) if input.value == value));
    let write = |view: &View| {
        let shown = writes.iter().find(|write| *view == View::Storage { value: Some(write.value) });
        shown.filter(|write| !is_input(write.value))
    };
    for (index, observed) in history.facts.iter().enumerate() {
        if let Fact::Shows(view) = &observed.fact
            && let Some((late, newer)) = write(view).zip(history.view(storage(), index).and_then(write))
            && newer.token > late.token
        {
            return Err(out_of_order_violation(late, newer).at(observed.event));
        }
    }
    Ok(())
}

/// The storage takes no input with a smaller token than the one that it took before.
pub fn older_token_is_refused(history: &History) -> Verdict {
    fenced(history, OLDER_TOKEN, |write, last| write.token < last.token)
}

/// The storage takes no input with the token that it took before, if it is from another holder.
pub fn equal_token_is_refused(history: &History) -> Verdict {
    fenced(history, EQUAL_TOKEN, |write, last| write.token == last.token && write.holder != last.holder)
}

/// Compares each input that the storage says it has taken with the one before it.
fn fenced(history: &History, title: &'static str, must_be_refused: fn(&Write, &Write) -> bool) -> Verdict {
    let mut before: Option<(Write, EventId)> = None;
    for (index, observed) in history.facts.iter().enumerate() {
        let Fact::Output(of_storage!(contract::Verdict::Taken(value))) = observed.fact else { continue };
        // Schedules may write one value several times. Then it is unknown which write this is.
        let mut asked = history.facts[..index].iter().filter_map(|observed| match observed.fact {
            Fact::Request(of_storage!(write)) if write.value == value => Some(write),
            _ => None,
        });
        let (Some(write), None) = (asked.next(), asked.next()) else { continue };
        let is_behind = |(last, _): &(Write, EventId)| must_be_refused(&write, last);
        if let Some((Write { holder, token, .. }, earlier)) = before.replace((write, observed.event)).filter(is_behind)
        {
            let happened = format!(
                "the storage ({}) accepted value {} from {} with {}, after a write from {holder} with {token}",
                storage(),
                write.value,
                write.holder,
                write.token
            );
            let violation = Violation::of(title, happened, "`Refused`", "`Taken`");
            return Err(violation.about([storage(), write.holder, holder]).at(observed.event).because(earlier));
        }
    }
    Ok(())
}
