//! Schedules about a node that mostly listens. What it hears has gaps, comes twice, or changes nothing that it shows.
//!
//! Successive runs go through all cases of a generator, because a drawn story seldom has all that it takes.

use harness::exercise::Draw;
use harness::processes::Who;
use rand::RngExt;
use sim::disk::Keep;
use sim::{Fault, Span, When};

use super::contract::Change;
use super::schedules::{Entry, Schedule, add, guest_by_number, newcomer, one_way, restart, series};
use crate::replicas::Ask;
use crate::replicas::schedules::{change, n, until};

/// Long enough for most designs to send or store their news, in milliseconds.
const STEP_MS: u64 = 600;

/// n2 misses one addition, hears of the next ones, and removes one of those. It may restart, at once or when it has had
/// time to compact its disk. Then it hears from n1 again, which knows nothing of the removal. There are four cases.
pub fn beyond_a_gap(draw: &mut Draw, with_restart: bool) -> Schedule {
    // The link works only for what is sent at once, or also for what is sent in batches.
    let (open_ms, wait_ms) = [(15, 5), (15, 2 * STEP_MS), (120, 5), (120, 2 * STEP_MS)][draw.index as usize % 4];
    // Between the round times at which a timer is likely to fill the gap.
    let from_ms = draw.random.random_range(215..=225);
    let (cut_ms, removal_ms) = (from_ms + open_ms, from_ms + open_ms + 12);
    let (back_ms, heal_ms) = (removal_ms + wait_ms, removal_ms + wait_ms + 2 * STEP_MS);
    let mut entries = vec![
        add(0, "bob", 30),
        add(0, "ann", from_ms + 1),
        add(0, "cleo", from_ms + 2),
        Entry::Ask { node: n(1), ask: Ask::Read, at_ms: removal_ms - 1 },
        change(1, Change::remove("ann"), removal_ms),
        one_way(0, 1, Span::new(25, from_ms)),
        one_way(0, 1, Span::new(cut_ms, back_ms)),
        one_way(1, 0, Span::new(from_ms, heal_ms)),
    ];
    entries.extend(with_restart.then(|| restart(1, When::At(back_ms), Keep::Nothing)));
    until(heal_ms, 2, entries)
}

/// Two nodes that can't reach each other add ann, and remove her one after the other. A third node shows the same set
/// after the first removal as before. It restarts then, or after the second removal. There are four cases.
pub fn witness(draw: &mut Draw) -> Schedule {
    let (first, second, crash_step) = [(0, 1, 2), (1, 0, 2), (0, 1, 3), (1, 0, 3)][draw.index as usize % 4];
    let heal_ms = 3 * STEP_MS + 5;
    let mut entries = vec![restart(2, When::At(crash_step * STEP_MS), Keep::Nothing)];
    for (node, other, removal_ms) in [(first, second, STEP_MS), (second, first, 2 * STEP_MS + 5)] {
        entries.extend([add(node, "ann", 3), change(node, Change::remove("ann"), removal_ms)]);
        entries.extend([one_way(other, node, Span::new(0, heal_ms)), one_way(2, node, Span::new(0, removal_ms + 1))]);
    }
    until(heal_ms, 3, entries)
}

/// n2 has a crowd on its disk, and then hears all at once that the crowd has left. It hears that twice, or it crashes
/// and keeps only its first writes. No later news reminds it to free the space. There are four cases.
///
/// A large crowd may be stored in many pieces. Then the crash comes when only some of them are freed.
pub fn crowd_has_left<const CROWD: usize>(draw: &mut Draw) -> Schedule {
    let (who, times, news_ms) = (Who::Node(n(0)), CROWD as u64, STEP_MS + CROWD as u64 + 27);
    let (leaves, heal_ms) = (|_, earlier| Change::remove(guest_by_number(earlier % CROWD)), news_ms + STEP_MS);
    let trouble = match draw.index as usize % 4 {
        0 => Entry::Fault(Fault::Duplicating { percent: 100, span: Span::new(news_ms, heal_ms) }),
        case if CROWD > 100 => restart(1, When::Halfway(news_ms), Keep::First(case + 1)),
        3 => restart(1, When::Halfway(news_ms), Keep::First(1)),
        writes => restart(1, When::At(heal_ms - 5), Keep::First(writes)),
    };
    let entries = vec![
        series(who, 3, times, "must add another guest", newcomer),
        // A change of its own makes n2 sync what it has heard.
        add(1, "cleo", STEP_MS - 10),
        series(who, STEP_MS + 1, times, "must remove a guest", leaves),
        one_way(0, 1, Span::new(STEP_MS, news_ms)),
        trouble,
    ];
    until(heal_ms, 2, entries)
}
