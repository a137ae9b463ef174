//! Runs without faults. Edits are concurrent only because messages take time.

use harness::exercise::Draw;
use rand::RngExt;
use sim::Pick;

use super::super::world::{Ask, Place};
use super::builder::{Builder, Schedule, Size};

/// About this many edits in a short text, often at one place and time. Two more are beyond the end of the text.
pub fn edits(draw: &mut Draw, count: u64) -> Schedule {
    let mut run = Builder::new(draw, &[60, 250], Size::Usual);
    run.short_bursts(count);
    run.beyond_the_end();
    run.finish(0)
}

/// A few edits among characters that code for ordinary text gets wrong.
pub fn special_characters(draw: &mut Draw) -> Schedule {
    let mut run = Builder::new(draw, &[60], Size::Usual);
    run.is_plain = false;
    run.special_characters();
    run.short_bursts(5);
    run.finish(0)
}

/// Each node types two characters and deletes one, with so much time between edits that a message arrives meanwhile.
pub fn taking_turns(draw: &mut Draw) -> Schedule {
    let mut run = Builder::new(draw, &[60], Size::Usual);
    for (turn, node) in (0..).zip(run.nodes.clone()) {
        run.repeat(node, Ask::Type(Place::End), 300 * turn + 30, 2, 100);
        run.repeat(node, Ask::Delete(Place::End), 300 * turn + 230, 1, 0);
    }
    run.finish(0)
}

/// In each of a few rounds, all nodes make several edits at one instant. The text stays short, so most edits are next to
/// each other and to deleted characters.
pub fn all_at_once(draw: &mut Draw) -> Schedule {
    let mut run = Builder::new(draw, &[60], Size::Usual);
    for at_ms in (1..=5).map(|round| 12 * round) {
        for node in run.nodes.clone() {
            for _ in 0..4 {
                let place = run.random.pick(&[Place::Start, Place::Start, Place::Cursor, Place::End]);
                let ask = if run.random.random_bool(0.4) { Ask::Delete(place) } else { Ask::Type(place) };
                run.repeat(node, ask, at_ms, 1, 0);
            }
        }
    }
    run.finish(0)
}

/// Nodes only type, often at one place and time.
pub fn words(draw: &mut Draw) -> Schedule {
    let mut run = Builder::new(draw, &[60, 250], Size::Usual);
    run.deleting = 0.0;
    run.short_bursts(25);
    run.finish(0)
}

/// One node types a long word backwards, and another one forwards. Each character goes into a narrower gap.
pub fn long_words(draw: &mut Draw) -> Schedule {
    let mut run = Builder::new(draw, &[60], Size::Usual);
    run.repeat(run.nodes[0], Ask::Type(Place::Start), 0, 70, 1);
    run.repeat(run.nodes[1], Ask::Type(Place::Cursor), 0, 70, 1);
    run.finish(0)
}
