//! Faults that differ only in their links, told in one sentence.
//!
//! A schedule delays all that a node sends with one fault for each receiver. To a reader, that is one fault.

use std::fmt;

use crate::fault::links::{Links, split};
use crate::fault::{Fault, FaultText, Phase};
use crate::fault_log::{FaultEffect, Source};
use crate::node_id::NodeId;
use crate::trace::Trace;
use crate::{EventId, Kind};

/// Faults of a run that differ only in their links. `Display` tells them in one sentence.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct MergedFault<'a> {
    /// The faults, of which there are at least two.
    pub effects: Vec<&'a FaultEffect>,
    source: Source,
    pattern: Fault,
    links: Links,
}

impl fmt::Display for MergedFault<'_> {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        InPhase(self, Phase::Scheduled).fmt(out)
    }
}

struct InPhase<'a>(&'a MergedFault<'a>, Phase);

impl fmt::Display for InPhase<'_> {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        FaultText(&self.0.pattern, self.1).write_on(&self.0.links, out)
    }
}

impl MergedFault<'_> {
    /// The events of this phase, in order; `None` unless each fault has one that says no more than its sentence.
    fn events(&self, phase: Phase, trace: &Trace) -> Option<Vec<EventId>> {
        let event = |effect: &&FaultEffect| {
            let event = if matches!(phase, Phase::Ends) { effect.end? } else { *effect.beginnings.first()? };
            let Kind::World { text, .. } = &trace.events.get(event.0 as usize)?.kind else { return None };
            (*text == FaultText(&effect.happened, phase).to_string()).then_some(event)
        };
        let mut events: Vec<EventId> = self.effects.iter().map(event).collect::<Option<_>>()?;
        events.sort_unstable();
        Some(events)
    }
}

impl Trace {
    /// The faults that have happened alike on several links. A sentence names only links that have had its fault.
    pub fn merged_faults(&self) -> Vec<MergedFault<'_>> {
        merged(self.fault_effects())
    }

    /// The events at which [merged faults](Trace::merged_faults) begin, and those at which they end, each group with
    /// the one sentence that tells it.
    pub fn merged_fault_events(&self) -> Vec<(Vec<EventId>, String)> {
        let faults = self.merged_faults();
        let phases = faults.iter().flat_map(|fault| [(fault, Phase::Begins), (fault, Phase::Ends)]);
        phases
            .filter_map(|(fault, phase)| Some((fault.events(phase, self)?, InPhase(fault, phase).to_string())))
            .collect()
    }
}

fn merged(effects: &[FaultEffect]) -> Vec<MergedFault<'_>> {
    let singles = effects.iter().filter(|effect| effect.first_event().is_some()).filter_map(|effect| {
        let (pattern, links) = split(&effect.happened)?;
        Some(MergedFault { effects: vec![effect], source: effect.source, pattern, links })
    });
    let by_senders = join(singles, |links| &links.from);
    let mut all = join(by_senders, |links| &links.to);
    all.retain(|merged| merged.effects.len() > 1);
    all
}

/// Joins the faults that are alike, and whose links have the same nodes at this end.
fn join<'a>(faults: impl IntoIterator<Item = MergedFault<'a>>, end: fn(&Links) -> &[NodeId]) -> Vec<MergedFault<'a>> {
    let mut joined: Vec<MergedFault> = Vec::new();
    for fault in faults {
        let is_alike = |other: &&mut MergedFault| {
            other.source == fault.source && other.pattern == fault.pattern && end(&other.links) == end(&fault.links)
        };
        let Some(other) = joined.iter_mut().find(is_alike) else {
            joined.push(fault);
            continue;
        };
        other.effects.extend(fault.effects);
        for (nodes, more) in [(&mut other.links.from, fault.links.from), (&mut other.links.to, fault.links.to)] {
            nodes.extend(more);
            nodes.sort_unstable();
            nodes.dedup();
        }
    }
    joined
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Span;
    use crate::tests::n;

    const SPAN: Span = Span { from_ms: 10, until_ms: 20 };

    fn effect(fault: Fault) -> FaultEffect {
        FaultEffect {
            planned: fault.clone(),
            happened: fault,
            source: Source::Entry,
            beginnings: vec![EventId(0)],
            end: None,
            first_hit: None,
            over_us: None,
        }
    }

    fn lines(effects: &[FaultEffect]) -> Vec<String> {
        merged(effects).iter().map(ToString::to_string).collect()
    }

    fn slow(from: NodeId, to: NodeId, by_ms: u64) -> FaultEffect {
        effect(Fault::SlowLink { from, to, by_ms, span: SPAN })
    }

    #[test]
    fn every_kind_of_link_fault_is_merged() {
        let line = |fault: fn(NodeId) -> Fault| lines(&[n(3), n(2)].map(fault).map(effect)).join("\n");
        assert_eq!(
            line(|to| Fault::SlowLink { from: n(1), to, by_ms: 5, span: SPAN }),
            "messages that n1 sends to n2 or n3 from 10 ms to 20 ms are delayed by 5 ms"
        );
        assert_eq!(
            line(|to| Fault::Lose { from: n(1), to, nth: 2 }),
            "the 2nd message from n1 to each of n2 and n3 is lost"
        );
        assert_eq!(
            line(|from| Fault::Delay { from, to: n(1), nth: 1, by_ms: 5 }),
            "the 1st message from each of n2 and n3 to n1 is delayed by 5 ms"
        );
        assert_eq!(
            line(|to| Fault::Duplicate { from: n(1), to, nth: 1, after_ms: 5 }),
            "the 1st message from n1 to each of n2 and n3 arrives again 5 ms later"
        );
        assert_eq!(
            line(|from| Fault::OneWay { from: vec![from], to: vec![n(1), n(4)], span: SPAN }),
            "everything that n2 or n3 sends to n1 or n4 from 10 ms to 20 ms is lost"
        );
        assert_eq!(
            line(|b| Fault::Flapping { a: n(1), b, period_ms: 10, span: SPAN }),
            "the link between n1 and each of n2 and n3 is down from 10 ms to 20 ms"
        );
        assert_eq!(
            line(|node| Fault::Narrow { node, bytes_per_s: 5, span: SPAN }),
            "each of n2 and n3 can send only 5 bytes a second over each link from 10 ms to 20 ms"
        );
    }

    #[test]
    fn a_sentence_names_no_link_that_has_not_had_its_fault() {
        let idle = FaultEffect { beginnings: Vec::new(), ..slow(n(1), n(5), 5) };
        let effects = [slow(n(1), n(2), 5), slow(n(1), n(3), 5), slow(n(4), n(2), 5), slow(n(1), n(4), 6), idle];
        assert_eq!(lines(&effects), ["messages that n1 sends to n2 or n3 from 10 ms to 20 ms are delayed by 5 ms"]);
    }
}
