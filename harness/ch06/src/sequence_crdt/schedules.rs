//! The random runs. Each promise chooses its ingredients from the generator.

use harness::exercise::Draw;
use rand::RngExt;
use sim::disk::Keep;
use sim::{Fault, Pick, Span, When};

use super::contract::{AGREED_MS, LONGEST_MS, MOST_REQUESTS};
use super::draft::{Draft, LARGE, LAST_MS, LONG_MS, Schedule};
use super::workload::{Ask, Place};

/// Edits on a bad network. Some of them are beyond the end of the text.
pub fn edits(draw: &mut Draw) -> Schedule {
    let mut draft = Draft::new(draw, &[100, 600, 2_000, 600, 8_000], draw.index % 8 == 7);
    draft.edits();
    for verb in [Ask::Type, Ask::Delete] {
        let (node, at_ms) = (draft.node(), draft.time_ms());
        let place = draft.random.pick(&[Place::Beyond(1), Place::Beyond(usize::MAX), Place::Far]);
        draft.repeat(node, verb(place), at_ms, 1, 0);
    }
    draft.short_bursts(25);
    draft.network();
    draft.finish(0)
}

/// Many edits in a short text, so that most of them are next to each other and to deleted characters.
pub fn crowded(draw: &mut Draw) -> Schedule {
    let mut draft = Draft::new(draw, &[60, 600, 2_500], false);
    draft.short_bursts(30);
    draft.network();
    draft.finish(0)
}

/// Nodes only type. Sometimes they delete in the end, before all words have met.
pub fn words(draw: &mut Draw) -> Schedule {
    let mut draft = Draft::new(draw, &[60, 600, 2_500, 600, 60, 2_500, 12_000], draw.index % 10 == 9);
    draft.deleting = 0.0;
    draft.edits();
    for _ in 0..draft.random.pick(&[0, 0, 4]) {
        let (node, place) = (draft.node(), draft.place());
        draft.burst(node, place, draft.last_request_ms + 1, (2, 0), true);
    }
    draft.network();
    draft.finish(0)
}

/// Edits pass along a chain of nodes. Each node reaches only the next one, and then stays down.
///
/// Nodes crash when they first leave a write unsynced, and often restart before they can pass an edit on.
fn handovers(draw: &mut Draw) -> Schedule {
    let mut draft = Draft::begun(draw, &[3, 4, 4, 5, 5]);
    let (nodes, turn_ms) = (draft.nodes.clone(), draft.random.pick(&[800, 1_500, AGREED_MS]));
    let (hops, mut at_ms) = ((nodes.len() - draft.random.pick(&[2, 2, 2, 3])).max(1), turn_ms);
    for hop in 0..hops {
        draft.fault(Fault::Partition { side: nodes[..hop + 2].to_vec(), span: Span::new(at_ms, at_ms + turn_ms) });
        if hop == 0 || draft.random.random_bool(0.3) {
            let (place, deletes) = (draft.random.pick(&[Place::Start, Place::End]), draft.random.random_bool(0.5));
            let length = draft.random.pick(&[1, 1, 1, 3, if deletes { 3 } else { LARGE }]);
            draft.burst(nodes[hop], place, at_ms + 1, (length, 0), deletes);
        }
        at_ms += turn_ms;
        draft.crash(nodes[hop], When::At(at_ms - 30), None);
        if draft.random.random_bool(0.5) {
            draft.crash(nodes[hop + 1], When::At(at_ms - 10), Some(1));
        }
    }
    // If the chain has brought nothing, the nodes that are left should still have something to repair.
    let times = draft.random.pick(&[0, 1, 1]);
    draft.repeat(nodes[hops], Ask::Type(Place::End), at_ms - 20, times, 0);
    for &node in &nodes {
        draft.crash_keeping(node, When::Unsynced(1), Some(1), Keep::Nothing);
    }
    // Often the last node stays partitioned, so that the others have long been silent when it has to catch up.
    draft.heal_ms = at_ms + draft.random.pick(&[1, AGREED_MS, AGREED_MS]);
    draft.fault(Fault::Partition { side: nodes[..=hops].to_vec(), span: Span::new(at_ms, draft.heal_ms) });
    draft.finish(0)
}

/// After a long silence, the first messages about an edit are lost.
fn silence(draw: &mut Draw) -> Schedule {
    let mut draft = Draft::begun(draw, &[3, 5]);
    // Restarts make the timers of the nodes fire at different times.
    for node in draft.nodes.clone().split_off(2) {
        let at_ms = draft.random.random_range(200..4_000);
        draft.crash(node, When::At(at_ms), Some(1));
    }
    let (node, at_ms) = (draft.node(), LAST_MS - draft.random.random_range(100..3_000));
    let ask = draft.random.pick(&[Ask::Type(Place::End), Ask::Delete(Place::End)]);
    draft.repeat(node, ask, at_ms + 1, 1, 0);
    draft.heal_ms = at_ms + draft.random.pick(&[5, 100]);
    draft.fault(Fault::Partition { side: vec![node], span: Span::new(at_ms, draft.heal_ms) });
    draft.finish(0)
}

/// Edits arrive one by one, so that several writes before one sync probably are a compaction. Each node crashes in it,
/// and keeps a different number of those writes.
fn compactions(draw: &mut Draw) -> Schedule {
    let mut draft = Draft::begun(draw, &[3]);
    let from_ms = draft.random.pick(&[1_000, 1_000, 2_200]);
    draft.repeat(draft.nodes[0], Ask::Type(Place::End), 1_000, MOST_REQUESTS.into(), 12);
    for (index, node) in draft.nodes.clone().into_iter().enumerate() {
        for nth in 0..3 {
            let keep = Keep::First(1 + (index + nth) % 3);
            draft.crash_keeping(node, When::Halfway(from_ms), Some(1), keep);
        }
    }
    draft.heal_ms = draft.last_request_ms + 50;
    draft.finish(0)
}

/// One node restarts as often as a run allows, within one of these times. Then there is something to repair.
fn restarts<'a>(draw: &'a mut Draw, busy_ms: &[u64]) -> Draft<'a> {
    let mut draft = Draft::new(draw, busy_ms, false);
    draft.edits();
    draft.network();
    let victim = draft.node();
    draft.many_crashes(victim, false);
    draft.unheard_edits();
    draft
}

/// Nodes crash on a bad network, and go on editing.
pub fn crashes(draw: &mut Draw) -> Schedule {
    match draw.index % 90 {
        63..66 => return compactions(draw),
        66.. => return handovers(draw),
        _ => {}
    }
    let mut draft = Draft::new(draw, &[100, 600, 2_000, 600, 100, 2_000, LONG_MS], draw.index % 4 == 3);
    draft.deleting *= draft.random.pick(&[0.0, 1.0, 1.0, 1.0]);
    draft.edits();
    draft.faults(0.1, 1.0);
    draft.afterwards(0);
    draft.finish(0)
}

/// Any faults or none, for a short time or for a whole run. Sometimes the typing never pauses after the last fault.
pub fn anything(draw: &mut Draw) -> Schedule {
    match draw.index % 156 {
        // Short runs are cheap, and the order of arrival goes wrong most often in them.
        72..114 => return crowded(draw),
        114..122 => return restarts(draw, &[LONG_MS]).finish(0),
        122..144 => return handovers(draw),
        144.. => return silence(draw),
        _ => {}
    }
    let never_pauses = draw.index % 12 == 11;
    let mut draft = Draft::new(draw, &[100, 2_000, 600, 7_000, LONG_MS], draw.index % 4 == 3);
    if never_pauses {
        draft.short_bursts(10);
    } else {
        draft.edits();
    }
    if draft.random.random_bool(0.92) {
        draft.faults(0.3, 0.35);
    }
    if never_pauses {
        let (node, every_ms) = (draft.node(), draft.random.pick(&[20, 40]));
        draft.repeat(node, Ask::Type(Place::Cursor), draft.heal_ms, LARGE, every_ms);
    } else if draft.random.random_bool(0.4) {
        let after_ms = draft.random.pick(&[0, 0, 3_500, 3_500, LONG_MS]);
        draft.afterwards(after_ms);
    }
    draft.finish(0)
}

/// A long text is typed, with faults or without. Then come a few single edits, and a long silence.
pub fn long_texts(draw: &mut Draw) -> Schedule {
    let kind = draw.index % 6;
    let busy_ms = [600, 2_000, 100, 600, 7_000];
    let mut draft = if kind == 5 { restarts(draw, &busy_ms) } else { Draft::new(draw, &busy_ms, true) };
    match kind {
        0..4 => draft.edits(),
        // With slow typing, the start of the text no longer counts for the budget of its end.
        4 => {
            draft.bulk(1, 50);
            draft.short_bursts(5);
        }
        _ => {}
    }
    if matches!(kind, 1 | 3) {
        draft.faults(0.0, 0.7);
    }
    draft.afterwards(2 * AGREED_MS + 100);
    draft.finish(if kind < 2 { LONGEST_MS } else { AGREED_MS })
}
