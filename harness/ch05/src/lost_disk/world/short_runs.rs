//! Which [short runs](tell::short_run) each stage of the contract allows.

use harness::processes::{History, TimedFact};

use super::Recovering;

/// Whether this stage allows the run.
pub fn allows(history: &History<Recovering>, stage: usize) -> bool {
    match stage {
        // In stages 1 and 2 no message is late, so none outlives a disk.
        ..=2 => false,
        // In stage 3, only a node of three may lose its disk at any moment.
        3 => history.run.nodes == 3 || !history.disk_losses().any(|loss| is_during_a_request_elsewhere(loss, history)),
        _ => true,
    }
}

/// Whether another node has an open request when this disk is lost.
fn is_during_a_request_elsewhere(loss: &TimedFact<Recovering>, history: &History<Recovering>) -> bool {
    let mut earlier = history.requests().filter(|(_, asked, _)| asked.node != loss.node && asked.event < loss.event);
    earlier.any(|(index, _, request)| {
        history.end_of(index, |answer| answer.id == request.id).is_none_or(|end| end.event > loss.event)
    })
}
