//! Says where the code under test is when it does not return control, as with a lock that is taken twice.
//!
//! The thread of the checks is stuck then, so the thread of the heartbeats looks. It must not allocate, unless the
//! run is [narrated](sim::narration) and so gives no verdict.

use std::fmt::{self, Write as _};

use explore::Token;
use report::frame::{CodeKind, Stuck};
use runtime::virtual_time::record;
use sim::trace::Event;
use sim::{Kind, Lane, Trace};

/// The room for a whole description.
pub(super) const MAX_BYTES: usize = 2_000;

/// How many events of an async run are named, and how many characters each has at most.
const EVENTS: usize = 3;
const MAX_CHARS: usize = 100;

/// Replaces `out` with the description, which is empty if nothing is known.
pub(super) fn describe(out: &mut String) {
    out.clear();
    if let Some(handler) = sim::running::current() {
        let _ = write!(out, "It is stuck in {handler}, which was called at {} ms.", sim::heartbeat::now_ms());
    } else {
        record::peek_at_current_trace(|trace| _ = write_last_events(trace, out));
    }
}

/// The place in a narrated run of this exercise.
pub(super) fn narrate(exercise: &str) -> Stuck {
    let run = explore::narration::current_run();
    let call = sim::narration::current_call().map(|call| shortened(&call, 3 * MAX_CHARS));
    let value = run.as_ref().and_then(|run| run.value.as_deref());
    let (code, place) = match (sim::running::current(), value) {
        (Some(handler), _) => {
            let input = call.map_or_else(String::new, |input| format!(" with {input}"));
            let at_ms = sim::heartbeat::now_ms();
            (CodeKind::Handler, format!("It is stuck in {handler}, which was called at {at_ms} ms{input}."))
        }
        (None, Some(value)) => {
            let call = call.map_or_else(String::new, |call| format!("`{call}` did not return.\n\n"));
            (CodeKind::Function, format!("{call}The test case: {}", shortened(value, 6 * MAX_CHARS)))
        }
        (None, None) => {
            let mut place = String::new();
            describe(&mut place);
            (CodeKind::Other, place)
        }
    };
    let token = run.map(|run| Token { exercise: exercise.to_owned(), check: run.check, schedule: run.schedule });
    Stuck::new(code, place, token.map(|token| token.to_string()))
}

/// The text up to the last word that ends within `max_chars`.
fn shortened(text: &str, max_chars: usize) -> String {
    let Some((end, _)) = text.char_indices().nth(max_chars) else { return text.to_owned() };
    format!("{} …", text[..end].rsplit_once(char::is_whitespace).map_or(&text[..end], |(start, _)| start))
}

fn write_last_events(trace: &Trace, out: &mut String) -> fmt::Result {
    let shown = || trace.events.iter().filter(|event| !matches!(event.kind, Kind::Lost { .. }));
    let first = shown().count().saturating_sub(EVENTS);
    // The last note is most often the call that has not returned.
    let last_note = shown().enumerate().filter(|(_, event)| matches!(event.kind, Kind::Note { .. })).last();
    let earlier = last_note.filter(|(index, _)| *index < first).map(|(_, event)| event);
    for (index, event) in earlier.into_iter().chain(shown().skip(first)).enumerate() {
        out.push_str(if index == 0 { "It got stuck after these events:" } else { "" });
        write!(out, "\n  at {} ms, ", event.at_us / 1_000)?;
        write_event(trace, event, out)?;
    }
    Ok(())
}

fn write_event(trace: &Trace, event: &Event, out: &mut String) -> fmt::Result {
    let name = |lane: Lane| trace.lanes.get(usize::from(lane.0)).map_or("", String::as_str);
    let label_of = |wanted| {
        trace.events.iter().rev().find_map(|event| match &event.kind {
            Kind::Send { message, label, .. } if *message == wanted => Some(label.as_str()),
            _ => None,
        })
    };
    let lane = name(event.lane);
    match &event.kind {
        Kind::Send { to, label, .. } => write!(out, "{lane} sends to {}: {label:.MAX_CHARS$}", name(*to)),
        Kind::Receive { message } => write!(out, "{lane} gets: {:.MAX_CHARS$}", label_of(*message).unwrap_or("")),
        Kind::Note { text, .. } | Kind::Life { text, .. } => write!(out, "{lane}: {text:.MAX_CHARS$}"),
        Kind::World { text, .. } | Kind::Lost { why: text, .. } => write!(out, "{text:.MAX_CHARS$}"),
    }
}

#[cfg(test)]
mod tests {
    use sim::Tone;

    use super::*;

    #[test]
    fn the_last_events_name_the_call_and_what_has_arrived_and_fit_their_room() {
        let mut trace = Trace::new(["client", "bank"]);
        trace.note(0, Lane(0), Tone::Plain, "starts");
        trace.note(1_000, Lane(0), Tone::Plain, "call: charge 5 cents");
        trace.send(1_000, Lane(0), Lane(1), "charge");
        let reply = trace.send(2_000, Lane(1), Lane(0), "é".repeat(5_000));
        trace.receive(3_000, Lane(0), reply);
        let mut out = String::new();
        write_last_events(&trace, &mut out).unwrap();
        assert!(
            out.contains("at 1 ms, client: call: charge 5 cents") && out.contains("at 3 ms, client gets: éé"),
            "{out}"
        );
        assert!(!out.contains("starts") && out.len() <= MAX_BYTES, "{out}");
    }
}
