//! How a story lists and draws the [late copies](Trace::record_late_copies) that an exercise's own nodes send.

use sim::{EventId, NodeId, Trace};

/// With more copies than this, a story counts them.
const FEW_COPIES: usize = 3;

/// The arrivals that have a row: all of a few copies, or the first and the last of many.
pub(crate) fn shown(trace: &Trace) -> Vec<EventId> {
    match &trace.faults.late_copies[..] {
        all @ [first, .., last] if all.len() > FEW_COPIES => vec![*first, *last],
        all => all.to_vec(),
    }
}

/// The lines for the list of faults, each with its time in milliseconds.
pub fn steps(trace: &Trace) -> Vec<(u64, String)> {
    let at_ms = |arrival: &EventId| trace.events[arrival.0 as usize].at_us / 1_000;
    let step = |arrival: &EventId| {
        let node = NodeId::new(trace.events[arrival.0 as usize].lane.0.into());
        (at_ms(arrival), format!("a late copy of an earlier request reaches {node} at {} ms", at_ms(arrival)))
    };
    match &trace.faults.late_copies[..] {
        all @ [first, .., last] if all.len() > FEW_COPIES => {
            let span = format!("from {} ms to {} ms", at_ms(first), at_ms(last));
            vec![(at_ms(first), format!("{} late copies of earlier requests arrive {span}", all.len()))]
        }
        all => all.iter().map(step).collect(),
    }
}

#[cfg(test)]
mod tests {
    use explore::{Evidence, Violation};
    use runtime::async_run::Played;
    use sim::Lane;

    use super::*;

    /// A run in which a copy arrives every 10 ms, and the one with this index breaks a promise.
    fn broken_by(index: usize) -> Trace {
        let mut trace = Trace::new(["n1", "n2"]).of_nodes(2);
        for at_us in (1..=9).map(|nth| nth * 10_000) {
            let copy = trace.send(at_us, Lane(0), Lane(1), "again: lock");
            trace.receive(at_us, Lane(1), copy);
        }
        trace.record_late_copies("again: ");
        let violation = Violation::default().at(trace.faults.late_copies[index]);
        Played::ended(Some(()), None, None, trace, Evidence::default()).judge(|(), _| Err(violation)).trace
    }

    #[test]
    fn a_copy_after_the_violation_is_not_listed() {
        assert_eq!(steps(&broken_by(0)), [(10, "a late copy of an earlier request reaches n2 at 10 ms".to_owned())]);
    }

    #[test]
    fn many_copies_are_counted_and_the_first_and_the_last_are_drawn() {
        let trace = broken_by(4);
        assert_eq!(steps(&trace), [(10, "5 late copies of earlier requests arrive from 10 ms to 50 ms".to_owned())]);
        assert_eq!(shown(&trace), [EventId(1), EventId(9)]);
    }
}
