//! Finds the pauses that a short run needs. A step that is left out may be a timer, which is then overdue, and no other
//! step shows that.

use std::collections::BTreeMap;

use explore::Detail;
use render::explain::thousands;
use sim::NodeId;
use sim::inspect::Changed;

use super::script::{Breach, CallList, RunScript};

/// The run would not fail if the timers of this node fired on time.
#[derive(Clone, Debug)]
pub struct Pause {
    node: NodeId,
    /// The timer that is overdue for longest.
    timer: String,
    due_us: u64,
    /// When it fires or is stopped, or else when the run ends.
    until_us: u64,
}

/// The pauses without which the script of this inspected run does not fail.
pub(super) fn needed(script: &CallList, breach: &Breach, run: RunScript<'_>) -> Vec<Pause> {
    let mut pauses: Vec<Pause> =
        (0..script.nodes.len()).filter_map(|node| longest(breach, NodeId::new(node))).collect();
    for index in (0..pauses.len()).rev() {
        let pause = pauses.remove(index);
        if run(&only(&pauses, script), Detail::Verdict).is_none() {
            pauses.insert(index, pause);
        }
    }
    pauses
}

/// The script without any pause but these.
pub fn only(pauses: &[Pause], script: &CallList) -> CallList {
    let is_punctual = |node: &NodeId| pauses.iter().all(|pause| pause.node != *node);
    CallList { punctual: (0..script.nodes.len()).map(NodeId::new).filter(is_punctual).collect(), ..script.clone() }
}

/// The pauses as a story lists them. Where the contract lets a timer fire at any time, a late one is no fault.
pub(super) fn in_words(pauses: &[Pause], breach: &Breach) -> Vec<String> {
    if breach.terms.has_free_timers {
        return Vec::new();
    }
    let in_words = |Pause { node, timer, due_us, until_us }: &Pause| {
        let (from_ms, until_ms) = (thousands(due_us / 1_000), thousands(until_us.div_ceil(1_000)));
        format!("{node} is paused from {from_ms} ms to {until_ms} ms, so its timer {timer} is late")
    };
    pauses.iter().map(in_words).collect()
}

/// The longest time for which a timer of the node is overdue, if one ever is.
fn longest(breach: &Breach, node: NodeId) -> Option<Pause> {
    let events = &breach.trace.events;
    let mut running = BTreeMap::new();
    let mut ended = Vec::new();
    for change in breach.trace.inspection.changes.iter().filter(|change| change.node == node) {
        let now_us = change.after.map_or(0, |event| events[event.0 as usize].at_us);
        let at_now = |timer| (timer, now_us);
        match &change.what {
            Changed::TimerSet { timer, words, due_us } => {
                ended.extend(running.insert(timer.0, (words, *due_us)).map(at_now))
            }
            Changed::TimerEnded(timer) => ended.extend(running.remove(&timer.0).map(at_now)),
            Changed::Crashed { .. } => ended.extend(std::mem::take(&mut running).into_values().map(at_now)),
            _ => {}
        }
    }
    let end_us = events.last()?.at_us;
    ended.extend(running.into_values().map(|timer| (timer, end_us)));
    let late = ended.into_iter().filter(|((_, due_us), until_us)| due_us < until_us);
    let ((timer, due_us), until_us) = late.max_by_key(|((_, due_us), until_us)| until_us - due_us)?;
    Some(Pause { node, timer: timer.clone(), due_us, until_us })
}
