//! A fault as a sentence, for a schedule or for a trace.

use std::fmt;

use super::links::Links;
use super::{Fault, Span, When};
use crate::disk::Keep;
use crate::node_id::NodeId;

/// From which point of view the span of a network fault is described.
#[derive(Clone, Copy)]
pub(crate) enum Phase {
    /// In a schedule, with both its times.
    Scheduled,
    /// In a trace, at the moment when the fault begins.
    Begins,
    /// In a trace, at the moment when the fault ends.
    Ends,
}

/// A fault as a sentence.
pub(crate) struct FaultText<'a>(pub &'a Fault, pub Phase);

impl fmt::Display for Fault {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        FaultText(self, Phase::Scheduled).fmt(out)
    }
}

impl fmt::Display for FaultText<'_> {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.write_on(&Links::of(self.0), out)
    }
}

impl FaultText<'_> {
    /// Writes the sentence about these links, in place of those that the fault names.
    pub fn write_on(&self, links: &Links, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let FaultText(fault, phase) = *self;
        let from = EachOf(&links.from);
        let to = EachOf(&links.to);
        // The fate of a message is decided when it is sent, so the text puts the span next to the sending. Messages
        // that are already in flight still arrive.
        let when_sent = |span: &Span| match phase {
            Phase::Scheduled => format!(" {span}"),
            Phase::Begins => " from now on".to_owned(),
            Phase::Ends => String::new(),
        };
        let during = |span: &Span| match phase {
            Phase::Scheduled => format!(" {span}"),
            Phase::Begins | Phase::Ends => String::new(),
        };
        if matches!(phase, Phase::Ends) {
            out.write_str("no longer: ")?;
        }
        match fault {
            Fault::Lose { nth, .. } => write!(out, "the {} message from {from} to {to} is lost", Ordinal(*nth)),
            Fault::Duplicate { nth, after_ms, .. } => {
                write!(out, "the {} message from {from} to {to} arrives again {after_ms} ms later", Ordinal(*nth))
            }
            Fault::Delay { nth, by_ms, .. } => {
                write!(out, "the {} message from {from} to {to} is delayed by {by_ms} ms", Ordinal(*nth))
            }
            Fault::Lossy { percent, span } => {
                write!(out, "{percent} % of the messages sent{} are lost", when_sent(span))
            }
            Fault::Duplicating { percent, span } => {
                write!(out, "{percent} % of the messages sent{} arrive twice", when_sent(span))
            }
            Fault::Jittery { up_to_ms, span } => {
                write!(out, "messages sent{} are delayed by up to {up_to_ms} ms and reordered", when_sent(span))
            }
            Fault::SlowLink { by_ms, span, .. } => {
                let from = AnyOf(&links.from);
                let to = AnyOf(&links.to);
                write!(out, "messages that {from} sends to {to}{} are delayed by {by_ms} ms", when_sent(span))
            }
            Fault::Partition { side, span } => {
                write!(out, "{} {} partitioned from the others{}", AllOf(side), is_or_are(side), during(span))
            }
            Fault::OneWay { span, .. } => {
                write!(
                    out,
                    "everything that {} sends to {}{} is lost",
                    AnyOf(&links.from),
                    AnyOf(&links.to),
                    when_sent(span)
                )
            }
            Fault::Flapping { period_ms, span, .. } if span.from_ms.saturating_add(*period_ms) >= span.until_ms => {
                write!(out, "the link between {from} and {to} is down{}", during(span))
            }
            Fault::Flapping { period_ms, span, .. } => {
                let during = during(span);
                write!(
                    out,
                    "the link between {from} and {to} is alternately down and up for {period_ms} ms each{during}"
                )
            }
            Fault::Narrow { bytes_per_s, span, .. } => {
                write!(out, "{from} can send only {bytes_per_s} bytes a second over each link{}", during(span))
            }
            Fault::Crash { node, when, back_after_ms, keep } => {
                write!(out, "{node} crashes {when}")?;
                match keep {
                    Keep::Nothing => {}
                    Keep::DiskLost => out.write_str(", loses its disk,")?,
                    Keep::Everything => out.write_str(" (its disk keeps all unsynced writes)")?,
                    Keep::First(1) => out.write_str(" (its disk keeps the first unsynced write)")?,
                    Keep::First(count) => {
                        write!(out, " (its disk keeps the first {count} unsynced writes)")?;
                    }
                    Keep::FirstThenTorn(0) => out.write_str(" (the first unsynced record is torn)")?,
                    Keep::FirstThenTorn(1) => {
                        out.write_str(" (its disk keeps 1 unsynced write, and the next record is torn)")?
                    }
                    Keep::FirstThenTorn(count) => {
                        write!(out, " (its disk keeps {count} unsynced writes, and the next record is torn)")?;
                    }
                }
                match back_after_ms {
                    Some(back) => write!(out, " and restarts {back} ms later"),
                    None => out.write_str(" and never restarts"),
                }
            }
            Fault::Pause { node, span } => write!(out, "{node} is paused {span}"),
            Fault::Stutter { node, still_ms, going_ms, span } => {
                write!(out, "{node} alternately pauses for {still_ms} ms and runs for {going_ms} ms {span}")
            }
            Fault::SlowNode { node, by_ms, span } => {
                write!(out, "{node} needs {by_ms} ms for everything it does {span}")
            }
            Fault::Offset { by_ms, .. } if matches!(phase, Phase::Begins) => {
                write!(out, "its wall clock is {}", ClockOffset(*by_ms))
            }
            Fault::Offset { node, by_ms } => write!(out, "the wall clock of {node} is {}", ClockOffset(*by_ms)),
            Fault::Jump { node, at_ms, by_ms } => {
                let way = if *by_ms < 0 { "back" } else { "ahead" };
                write!(out, "the wall clock of {node} jumps {way} by {} ms at {at_ms} ms", by_ms.unsigned_abs())
            }
            Fault::Freeze { node, span } => write!(out, "the wall clock of {node} is stopped {span}"),
            Fault::Drift { node, ppm } => {
                let way = if *ppm < 0 { "slow" } else { "fast" };
                let percent = f64::from(ppm.unsigned_abs()) / 10_000.0;
                match phase {
                    Phase::Begins => write!(out, "its clocks run {percent} % {way}"),
                    _ => write!(out, "the clocks of {node} run {percent} % {way}"),
                }
            }
        }
    }
}

impl fmt::Display for When {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            When::At(at_ms) => write!(out, "at {at_ms} ms"),
            When::Every(period_ms, span) => write!(out, "every {period_ms} ms {span}"),
            When::BeforeSend(nth) => write!(out, "just before it sends its {} message", Ordinal(*nth)),
            When::BeforeSync(nth) => write!(out, "just before its {} sync", Ordinal(*nth)),
            When::Halfway(from_ms) => {
                write!(out, "the first time from {from_ms} ms on that it is about to sync one of several writes")
            }
            When::AfterSync(nth) => write!(out, "right after its {} sync", Ordinal(*nth)),
            When::BeforeOutput(nth) => write!(out, "just before it gives its {} answer", Ordinal(*nth)),
            When::Unsynced(nth) => write!(out, "the {} time that it leaves a write unsynced", Ordinal(*nth)),
        }
    }
}

pub(crate) struct Ordinal(pub u32);

impl fmt::Display for Ordinal {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let ending = match (self.0 % 10, self.0 % 100) {
            (1, tens) if tens != 11 => "st",
            (2, tens) if tens != 12 => "nd",
            (3, tens) if tens != 13 => "rd",
            _ => "th",
        };
        write!(out, "{}{ending}", self.0)
    }
}

pub(crate) struct AllOf<'a>(pub &'a [NodeId]);

impl fmt::Display for AllOf<'_> {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write_list(self.0, "and", out)
    }
}

/// `n1`, or `each of n1, n2 and n3`.
struct EachOf<'a>(&'a [NodeId]);

impl fmt::Display for EachOf<'_> {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "{}{}", if self.0.len() > 1 { "each of " } else { "" }, AllOf(self.0))
    }
}

struct AnyOf<'a>(&'a [NodeId]);

impl fmt::Display for AnyOf<'_> {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write_list(self.0, "or", out)
    }
}

fn write_list(nodes: &[NodeId], last: &str, out: &mut fmt::Formatter<'_>) -> fmt::Result {
    for (index, node) in nodes.iter().enumerate() {
        match nodes.len() - index {
            _ if index == 0 => {}
            1 => write!(out, " {last} ")?,
            _ => out.write_str(", ")?,
        }
        write!(out, "{node}")?;
    }
    Ok(())
}

pub(crate) fn is_or_are(nodes: &[NodeId]) -> &'static str {
    if nodes.len() == 1 { "is" } else { "are" }
}

struct ClockOffset(i64);

impl fmt::Display for ClockOffset {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let way = if self.0 < 0 { "behind" } else { "ahead" };
        write!(out, "{} ms {way}", self.0.unsigned_abs())
    }
}
