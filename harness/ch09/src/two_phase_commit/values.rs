//! Schedules with accounts and amounts that tempt a node to take a shortcut.

use std::collections::BTreeMap;

use harness::{NodeId, exercise::Draw, processes::Entry};
use rand::{RngExt, seq::SliceRandom};
use sim::Pick;

use super::contract::{Ask, Transfer, coordinator, frozen};
use super::schedules::{Schedule, first, schedule};

/// Each frozen account of a branch, and accounts that differ from it in one bit. Every amount comes at every position.
pub fn odd_values(Draw { random, .. }: &mut Draw) -> Schedule {
    let (mut all, mut entries) = (first(3), Vec::new());
    all.shuffle(random);
    for (nth, bit) in (0..).zip([0, 0, 0, 0, 0, 1, 1 << 8, 1 << 16, 1 << 24, 1 << 31].repeat(3)) {
        let (mut transfer, turn) = (Transfer::over(0, 1_000 + nth as u32, 0, &all), nth / 10);
        for (shift, posting) in (nth..).zip(&mut transfer.postings) {
            posting.cents = [0, 100, i64::MIN, -1, i64::MAX][shift % 5];
        }
        transfer.postings[turn].account = frozen(all[turn])[turn] ^ bit;
        entries.push(Entry::Ask { node: coordinator(), ask: Ask(transfer), at_ms: 5 + 7 * nth as u64 });
    }
    schedule(all.len(), 0, entries)
}

/// Sets every amount at the given branch, if there is one, to 0. The branch still has to vote and to wait.
pub fn with_zero(mut schedule: Schedule, branch: Option<NodeId>) -> Schedule {
    for entry in &mut schedule.entries {
        let Entry::Ask { ask: Ask(transfer), .. } = entry else { continue };
        transfer.postings.iter_mut().filter(|it| Some(it.branch) == branch).for_each(|it| it.cents = 0);
    }
    schedule
}

/// Half of the schedules of a generator get extreme amounts, so that they meet its faults. Only accounts
/// with a single posting get a new amount, so every balance still fits.
pub fn with_extremes(generator: fn(&mut Draw) -> Schedule, draw: &mut Draw) -> Schedule {
    let (mut schedule, mut accounts) = (generator(draw), BTreeMap::<_, Vec<_>>::new());
    let is_extreme = draw.random.random_bool(0.5);
    for entry in schedule.entries.iter_mut().filter(|_| is_extreme) {
        let Entry::Ask { ask: Ask(transfer), .. } = entry else { continue };
        transfer.postings.iter_mut().for_each(|it| accounts.entry((it.branch, it.account)).or_default().push(it));
    }
    for posting in accounts.into_values().filter(|all| all.len() == 1).flatten() {
        posting.cents = draw.random.pick(&[-1, i64::MIN, i64::MIN + 1, i64::MAX - 1, i64::MAX]);
    }
    schedule
}
