//! Helpers for failure reports: they describe the results of an end in words, and link a violation to the events of the
//! trace that caused it.
//!
//! The term *end* is defined in `secure_channel/mod.rs`.

use std::collections::BTreeSet;

use explore::Violation;
use runtime::hex;
use sim::EventId;

use super::super::contract::ChannelError;
use super::super::world::history::SideHistory;
pub use super::super::world::lane;

/// More messages than this are not listed one by one.
const MAX_LISTED: usize = 8;

/// Lists messages for a report, by their length and their beginning: as text if it is text, and otherwise in hex.
pub fn describe_messages(messages: &[impl AsRef<[u8]>]) -> String {
    if messages.is_empty() {
        return "nothing".to_owned();
    }
    if messages.len() > MAX_LISTED {
        return format!("{} messages", messages.len());
    }
    let one = |message: &[u8]| {
        let start = &message[..message.len().min(9)];
        if start.iter().all(|byte| byte.is_ascii_graphic() || *byte == b' ') {
            return format!("{} bytes ({:?}…)", message.len(), String::from_utf8_lossy(start));
        }
        format!("{} bytes (hex {}…)", message.len(), hex::inline(start))
    };
    messages.iter().map(|message| one(message.as_ref())).collect::<Vec<_>>().join(", ")
}

/// The result of a call, in words. `success` is the text for success.
pub fn outcome(result: &Option<Result<(), ChannelError>>, success: &str) -> String {
    match result {
        None => "no result".to_owned(),
        Some(Ok(())) => success.to_owned(),
        Some(Err(error)) => format!("{error:?}"),
    }
}

/// The messages that an end received, and the result of its last `receive`.
pub fn describe_received(side: &SideHistory) -> String {
    format!("received {}; then {}", describe_messages(&side.received), describe_last_receive(side))
}

/// Marks the latest of these events, and names the others as its causes.
pub fn with_events<const N: usize>(violation: Violation, events: [Option<EventId>; N]) -> Violation {
    let mut events = BTreeSet::from_iter(events.into_iter().flatten());
    let Some(last) = events.pop_last() else { return violation };
    events.into_iter().fold(violation.at(last), Violation::because)
}

/// Names an earlier event as a cause of the violation, if there is one.
pub fn after(event: Option<EventId>, violation: Violation) -> Violation {
    event.into_iter().fold(violation, Violation::because)
}

/// The result of `open`, in words.
pub fn describe_open(side: &SideHistory) -> String {
    outcome(&side.opened, "Ok(())")
}

/// The result of the last `receive`, in words.
pub fn describe_last_receive(side: &SideHistory) -> String {
    outcome(&side.end, "None (a clean end)")
}
