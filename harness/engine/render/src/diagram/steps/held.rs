//! The state of the node that has broken a promise. A bug is often a change that was left out, and no step shows that.

use sim::inspect::{Changed, Memory};
use sim::{Lane, Trace};

use crate::diagram::changes::{leaves, shown};

/// What a node holds at the end.
pub(super) struct Held {
    /// A clause for each field that has changed in the run.
    pub fields: Vec<String>,
    /// The same for the other fields.
    pub unchanged: Vec<String>,
}

/// `None` if the node is down, or its state is not known.
pub(super) fn of(trace: &Trace, node: Lane) -> Option<Held> {
    let own: Vec<_> = trace.inspection.changes.iter().filter(|change| Lane::from(change.node) == node).collect();
    let last = own.iter().rfind(|change| matches!(change.what, Changed::Memory(_) | Changed::Crashed { .. }))?;
    let Changed::Memory(Memory::Whole(_)) = last.what else { return None };
    let states: Vec<Vec<(String, &str)>> = (own.iter())
        .filter_map(|change| match &change.what {
            Changed::Memory(Memory::Whole(text)) => Some(leaves("", text)),
            _ => None,
        })
        .collect();
    let (unchanged, fields): (Vec<_>, Vec<_>) =
        states.last()?.iter().partition(|field| states.iter().all(|state| state.contains(field)));
    let clause = |(path, value): &(String, &str)| {
        if path.is_empty() { shown(value) } else { format!("{path}: {}", shown(value)) }
    };
    Some(Held {
        fields: fields.into_iter().map(clause).collect(),
        unchanged: unchanged.into_iter().map(clause).collect(),
    })
}
