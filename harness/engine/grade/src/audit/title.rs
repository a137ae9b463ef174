//! Rule 1: the title is the sentence that was broken.
//!
//! This is one of the rules for a story.

use sim::inspect::Changed;
use sim::trace::Event;
use sim::{Fault, Kind, Life, Tone};

use super::story::{AuditResult, Story};

/// A kind of fault that a title may be about.
#[derive(Clone, Copy, Debug)]
enum FaultKind {
    Any,
    Crash,
    Restart,
    PermanentLoss,
    LostDisk,
    LostMessage,
    Partition,
    Duplicate,
    Pause,
    WrongClock,
}

/// The phrases that make a title one about a kind of fault.
const PHRASES: [(FaultKind, &[&str]); 10] = [
    (
        FaultKind::Any,
        &[
            "the last fault",
            "all faults",
            "any faults",
            "through faults",
            "after faults",
            "whatever fails",
            "bad network",
        ],
    ),
    (FaultKind::Crash, &["crash", "torn "]),
    (FaultKind::Restart, &["restart"]),
    (FaultKind::PermanentLoss, &["permanent loss"]),
    (FaultKind::LostDisk, &["lost disk", "replaced disk"]),
    (FaultKind::LostMessage, &["lost request", "lost message", "lost reply", "what was lost"]),
    (FaultKind::Partition, &["a partition"]),
    (FaultKind::Duplicate, &["duplicate"]),
    (FaultKind::Pause, &["pause"]),
    (FaultKind::WrongClock, &["wrong clock", "drifting clock", "jumping clock", "stops or jumps"]),
];

pub(super) fn check(story: &Story) -> AuditResult {
    let Some(title) = &story.title else { return Ok(()) };
    let words = title.to_lowercase();
    let mut kinds =
        PHRASES.iter().filter(|(_, phrases)| phrases.iter().any(|phrase| words.contains(phrase))).peekable();
    // A title that lists several kinds, as in "delays and pauses", needs one of them.
    if let Some((kind, _)) = kinds.peek().copied()
        && !kinds.any(|(kind, _)| has(story, *kind))
    {
        return Err(format!("the title \"{title}\" is about a fault ({kind:?}) that the run does not have"));
    }
    match story.violation.promise {
        None => Err(format!("its violation names no sentence, so the title is \"{title}\" by default")),
        Some(_) => Ok(()),
    }
}

/// Whether the run has such a fault, up to the violation.
fn has(story: &Story, kind: FaultKind) -> bool {
    let Some(last) = story.last_event() else { return true };
    let events = &story.trace.events[..=last.0 as usize];
    let any_event = |is_it: fn(&Event) -> bool| events.iter().any(is_it);
    let mut effects = story.trace.fault_effects().to_vec();
    // A search and an async world record no faults. They have no word for some kinds, so any fault may be one of those.
    let has_no_log = effects.is_empty() && (story.trace.inspection.nodes == 0 || any_event(is_loss));
    effects.retain(|effect| effect.first_event().is_none_or(|first| first <= last));
    let any_fault = |is_it: fn(&Fault) -> bool| has_no_log || effects.iter().any(|effect| is_it(&effect.planned));
    let crash = events.iter().position(|event| matches!(event.kind, Kind::Life { state: Life::Down, .. }));
    match kind {
        FaultKind::Any => any_fault(|_| true) || crash.is_some() || any_event(is_fault) || has_duplicate(events),
        FaultKind::Crash => crash.is_some(),
        FaultKind::Restart => crash.is_some_and(|crash| events[crash..].iter().any(is_boot)),
        FaultKind::PermanentLoss => any_fault(|fault| matches!(fault, Fault::Crash { back_after_ms: None, .. })),
        FaultKind::LostDisk => {
            let mut changes = story.trace.inspection.changes.iter();
            changes.any(|change| matches!(change.what, Changed::DiskLost) && change.after <= Some(last))
        }
        FaultKind::LostMessage => any_event(is_loss),
        FaultKind::Partition => {
            any_fault(|fault| matches!(fault, Fault::Partition { .. } | Fault::OneWay { .. } | Fault::Flapping { .. }))
        }
        FaultKind::Duplicate => has_duplicate(events),
        FaultKind::Pause => any_event(|event| matches!(event.kind, Kind::Life { state: Life::Paused, .. })),
        FaultKind::WrongClock => any_fault(|fault| {
            matches!(fault, Fault::Offset { .. } | Fault::Jump { .. } | Fault::Freeze { .. } | Fault::Drift { .. })
        }),
    }
}

fn is_loss(event: &Event) -> bool {
    matches!(event.kind, Kind::Lost { .. })
}

fn is_boot(event: &Event) -> bool {
    matches!(event.kind, Kind::Life { state: Life::Up, .. })
}

fn is_fault(event: &Event) -> bool {
    matches!(event.kind, Kind::Note { tone: Tone::Fault, .. } | Kind::World { tone: Tone::Fault, .. })
}

fn has_duplicate(events: &[Event]) -> bool {
    let mut arrived = std::collections::BTreeSet::new();
    events.iter().any(|event| matches!(event.kind, Kind::Receive { message } if !arrived.insert(message)))
}
