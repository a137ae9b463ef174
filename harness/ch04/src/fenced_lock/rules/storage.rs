//! The rules for the storage: it refuses exactly the writes that are behind its fence, and a crash undoes no answered
//! write.
//!
//! The *fence* is the token and the holder of the last write that the storage has accepted (*taken*). An *input* is a
//! write that the harness hands directly to it. In a history, `Shows` has the stored value.

use explore::{Verdict, Violation};
use harness::NodeId;
use harness::processes::{Fact, TimedFact};
use sim::{EventId, Fault, When};

use super::super::contract::{self, Answer, STORAGE_MS, Write};
use super::super::world::holders::{taken_writes, writes};
use super::super::world::nodes::{History, Locks, View, of_client, of_storage, storage};
use super::super::{EQUAL_TOKEN, OLDER_TOKEN};
use super::violations::end_at_deadline;

// The titles of sentences of the contract that have no check of their own.
const STORAGE_ANSWERS: &str = "The storage responds to each write in time, with that write's value";
const SAME_HOLDER: &str = "A holder may write again with the same token";
const VALUE_IS_SHOWN: &str = "The storage holds the last value that it accepted";
const VALUE_IS_DURABLE: &str = "After a crash, the storage remembers what it has acknowledged";

/// The outcome of an input write.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Outcome {
    Taken,
    Refused,
    /// The answer names another value than that of the write.
    WrongValue,
    /// The run ended without an answer.
    Unanswered,
    /// The storage crashed before it answered. It may have taken the write all the same.
    Crashed,
}

impl Outcome {
    /// Describes this outcome for a failure report: what the storage did with the write, and what it output.
    fn in_words(self, is_late: bool) -> (&'static str, &'static str) {
        match self {
            Outcome::Taken | Outcome::Refused | Outcome::Crashed if is_late => {
                ("did not respond in time to", "no response in that time")
            }
            Outcome::Taken => ("accepted", "`Taken`"),
            Outcome::Refused => ("refused", "`Refused`"),
            Outcome::WrongValue => ("gave a wrong response to", "a response with another value"),
            Outcome::Unanswered => ("did not respond to", "no response"),
            Outcome::Crashed => ("accepted", "no response, but it holds that value after a crash"),
        }
    }
}

/// The storage answers input writes correctly: tokens never go back, and no two holders have the same token.
pub fn fenced(history: &History) -> Verdict {
    let mut fence: Option<Fence> = None;
    // The writes that a crash has lost since the fence moved. Their tokens may or may not have reached the disk.
    let mut forgotten: Vec<Write> = Vec::new();
    let from_clients = taken_writes(history);
    for (index, asked, request) in history.requests() {
        let of_storage!(write) = *request else { continue };
        // A client's write sets the fence too. No scenario has one between two inputs, so it only matters as the first.
        if let Some((shown, last)) = from_clients.iter().rfind(|(shown, _)| shown.at_us < asked.at_us) {
            let write = Write { holder: last.client, token: last.token, value: last.value };
            fence = fence.or(Some(Fence { write, event: shown.event }));
        }
        let input = Input { write, asked, end: history.end_of(index, |_| true) };
        let outcome = input.outcome();
        let is_taken = outcome == Outcome::Taken || (outcome == Outcome::Crashed && input.has_survived(history, fence));
        let must_be_refused = fence.is_some_and(|fence| input.is_behind(&fence.write));
        let may_be_refused = must_be_refused || forgotten.iter().any(|earlier| input.is_behind(earlier));
        let is_wrongly_taken = must_be_refused && is_taken;
        let is_wrongly_refused = !may_be_refused && outcome == Outcome::Refused;
        if input.is_late() || outcome == Outcome::WrongValue || is_wrongly_taken || is_wrongly_refused {
            return Err(input.locate(input.violation(fence), history));
        }
        if is_taken {
            fence = Some(Fence { write, event: asked.event });
            forgotten.clear();
        } else if outcome == Outcome::Crashed {
            forgotten.push(write);
        }
    }
    Ok(())
}

/// The last write that the storage has taken, and the event that a report shows for it.
#[derive(Clone, Copy)]
struct Fence {
    write: Write,
    event: EventId,
}

/// An input write in the history.
struct Input<'a> {
    write: Write,
    asked: &'a TimedFact<Locks>,
    /// The answer, or the crash that came first.
    end: Option<&'a TimedFact<Locks>>,
}

impl Input<'_> {
    fn outcome(&self) -> Outcome {
        use contract::Verdict::{Refused, Taken};
        match self.end.map(|end| &end.fact) {
            None => Outcome::Unanswered,
            Some(Fact::Output(of_storage!(Taken(value)))) if *value == self.write.value => Outcome::Taken,
            Some(Fact::Output(of_storage!(Refused(value)))) if *value == self.write.value => Outcome::Refused,
            Some(Fact::Output(_)) => Outcome::WrongValue,
            Some(_) => Outcome::Crashed,
        }
    }

    fn is_late(&self) -> bool {
        self.end.is_none_or(|end| end.at_ms() > self.asked.at_ms() + STORAGE_MS)
    }

    /// Whether a storage that has taken the `earlier` write must refuse this one.
    fn is_behind(&self, earlier: &Write) -> bool {
        self.write.token < earlier.token || (self.write.token == earlier.token && self.write.holder != earlier.holder)
    }

    /// Whether the value after the restart proves that this interrupted write was taken. It proves nothing if the same
    /// value was there before.
    fn has_survived(&self, history: &History, fence: Option<Fence>) -> bool {
        let is_new = fence.is_none_or(|fence| fence.write.value != self.write.value);
        let after_restart = self.end.and_then(|crash| shown_after(history, crash.at_us));
        is_new && after_restart.is_some_and(|(_, value)| value == Some(self.write.value))
    }

    /// The violation when the storage has treated this write wrongly.
    fn violation(&self, fence: Option<Fence>) -> Violation {
        let Input { write, asked, .. } = *self;
        let is_equal = fence.is_some_and(|fence| fence.write.token == write.token);
        let is_behind = fence.is_some_and(|fence| self.is_behind(&fence.write));
        let title = match (is_equal, is_behind) {
            _ if self.is_late() || self.outcome() == Outcome::WrongValue => STORAGE_ANSWERS,
            (true, true) => EQUAL_TOKEN,
            (true, false) => SAME_HOLDER,
            (false, _) => OLDER_TOKEN,
        };
        let last = fence.map_or("it had accepted no write before".to_owned(), |it| {
            format!("the last write that it had accepted was from {} with {}", it.write.holder, it.write.token)
        });
        let (action, actual) = self.outcome().in_words(self.is_late());
        let Write { holder, token, value } = write;
        let node = asked.node;
        let at_ms = asked.at_ms();
        let verdict = if is_behind { "Refused" } else { "Taken" };
        let violation = Violation::of(
            title,
            format!(
                "the storage ({node}) {action} the write at {at_ms} ms (value {value} from {holder}, with {token})"
            ),
            format!("`{verdict}` within {STORAGE_MS} ms: {last}"),
            actual,
        )
        .about([node, holder]);
        fence.map(|fence| fence.event).into_iter().chain([asked.event]).fold(violation, Violation::because)
    }

    /// Points the violation to the moment at which the mistake shows.
    fn locate(&self, violation: Violation, history: &History) -> Violation {
        match self.end.filter(|_| !self.is_late()) {
            // Only the value after the restart shows that the write was taken.
            Some(end) if self.outcome() == Outcome::Crashed => {
                violation.at(shown_after(history, end.at_us).map_or(end.event, |(event, _)| event))
            }
            Some(end) => violation.at(end.event),
            None => {
                let due_ms = history.run.end_ms.min(self.asked.at_ms() + STORAGE_MS);
                // An answer anywhere in the deadline's millisecond would have been in time.
                end_at_deadline(violation, due_ms * 1_000 + 999, storage(), "has not answered")
            }
        }
    }
}

/// The value of the storage is that of the last input that it has taken, also after a crash. It may also be the value
/// of a client's write that the fence of this input lets through.
pub fn value_is_durable(history: &History) -> Verdict {
    let mut taken = None;
    let mut pending = None;
    let mut has_restarted = false;
    let mut from_clients = writes(history);
    let mut input = None;
    let mut answered = None;
    for observed in history.facts.iter().filter(|observed| observed.node == storage()) {
        match observed.fact {
            Fact::Request(of_storage!(write)) => {
                pending = Some(write.value);
                input = Some(write);
            }
            Fact::Output(of_storage!(verdict)) => {
                pending = None;
                if let (contract::Verdict::Taken(value), Some(Write { holder, token, .. })) = (verdict, input) {
                    taken = Some(value);
                    answered = Some(observed.event);
                    // The clients' writes that are behind this input must never show up again.
                    from_clients.retain(|write| write.token > token || (write.token, write.client) == (token, holder));
                }
            }
            Fact::Crashed => has_restarted = true,
            Fact::Shows(View::Storage { value }) if from_clients.iter().all(|write| Some(write.value) != value) => {
                // A write that is not answered may or may not have been taken.
                if value != taken && (pending.is_none() || value != pending) {
                    return Err(wrong_value_violation(taken, answered, value, has_restarted).at(observed.event));
                }
                if std::mem::take(&mut has_restarted) {
                    // The restart has settled what became of the pending write.
                    taken = value;
                    pending = None;
                }
            }
            _ => {}
        }
    }
    Ok(())
}

/// A crash of the storage undoes no write that a client has answered as written.
pub fn stays_written(history: &History) -> Verdict {
    let is_crash_at_a_fixed_time = |at_ms| {
        let is_match = |node: &NodeId, when: &When| *node == storage() && *when == When::At(at_ms);
        history.faults.iter().any(|fault| matches!(fault, Fault::Crash { node, when, .. } if is_match(node, when)))
    };
    let mut shown = Vec::new();
    let mut written = None;
    let mut crashed_ms = None;
    let mut answered = None;
    for observed in &history.facts {
        match observed.fact {
            Fact::Output(of_client!(Answer::Written(value))) => {
                written = Some(value);
                answered = Some(observed.event);
            }
            Fact::Crashed if observed.node == storage() => crashed_ms = crashed_ms.or(Some(observed.at_ms())),
            Fact::Shows(View::Storage { value }) => {
                // A handler that a crash interrupts may have taken one more value, which was never shown. So only
                // crashes at a fixed time are judged, which fall between handlers.
                let is_between_handlers = crashed_ms.take().is_some_and(is_crash_at_a_fixed_time);
                // After the restart, the value must be the last one that was answered as written, or a later one.
                let since = shown.iter().position(|shown| *shown == written);
                if is_between_handlers && since.is_some_and(|since| !shown[since..].contains(&value)) {
                    return Err(wrong_value_violation(written, answered, value, true).at(observed.event));
                }
                shown.push(value);
            }
            _ => {}
        }
    }
    Ok(())
}

/// The violation when the storage shows another value than it has taken. `answered` is the answer to that write.
fn wrong_value_violation(
    taken: Option<u64>,
    answered: Option<EventId>,
    value: Option<u64>,
    is_after_crash: bool,
) -> Violation {
    let [taken, value] =
        [taken, value].map(|value| value.map_or("no value".to_owned(), |value| format!("value {value}")));
    let (title, when) = if is_after_crash { (VALUE_IS_DURABLE, "after a crash") } else { (VALUE_IS_SHOWN, "now") };
    let happened = format!("the storage had accepted {taken}, but {when} it holds {value}");
    let violation = Violation::of(title, happened, taken, value);
    answered.into_iter().fold(violation, Violation::because)
}

/// The first value that the storage shows after a crash, and the event at which it does.
fn shown_after(history: &History, crashed_us: u64) -> Option<(EventId, Option<u64>)> {
    let later = history.facts.iter().filter(|observed| observed.at_us > crashed_us);
    let mut values = later.filter_map(|observed| match observed.fact {
        Fact::Shows(View::Storage { value }) => Some((observed.event, value)),
        _ => None,
    });
    values.next()
}
