//! Random transfers between the branches of a bank.
//!
//! Consecutive transfers form *groups* that use the same accounts at the same branches, so that an account is part of
//! several transfers at once.
//!
//! The term *posting* is defined in `two_phase_commit/mod.rs`.

use harness::NodeId;
use rand::RngExt;
use rand::seq::IndexedRandom;
use sim::{Pick, Random};

use crate::two_phase_commit::contract::Transfer;
use crate::two_phase_commit::scenarios::building_blocks::{Bank, CENTS};
use crate::two_phase_commit::world::frozen;

/// The largest power of two with which a balance still fits an `i64` if one branch pays it to 19 others.
const MAX_CENTS: i64 = 1 << 58;
const TOO_LARGE_FOR_32_BITS: i64 = 5_000_000_000;
const TOO_PRECISE_FOR_A_FLOAT: i64 = (1 << 57) + 1;

/// The more transfers a run has, the fewer branches each involves, to stay near this number of postings.
const POSTINGS_BUDGET: usize = 160;

/// Draws a style for the run, and then this many transfers in that style.
pub fn random_transfers(bank: &Bank, count: usize, random: &mut Random) -> Vec<Transfer> {
    let style = Style::random(count, random);
    let max_involved = (POSTINGS_BUDGET / count).clamp(2, bank.branches.len());
    let mut transfers = Vec::new();
    for group_start in (0..count).step_by(style.group_size) {
        // More than half of the groups get the maximum.
        let involved = random.random_range(2..=2 * max_involved).min(max_involved);
        let branches: Vec<NodeId> = bank.branches.sample(random, involved).copied().collect();
        for nth in (group_start..count).take(style.group_size) {
            transfers.push(style.nth_transfer(nth, &branches, random));
        }
    }
    transfers
}

/// The amounts of the transfers in a group.
#[derive(Clone, Copy)]
enum Amounts {
    /// Each transfer moves ten times as much as the one before it, so the digits of a balance show which were applied.
    PowersOfTen { first_cents: i64 },
    /// Each transfer moves one of these amounts, so different transfers may look alike or cancel each other out.
    OneOf(&'static [i64]),
}

/// How many amounts of the series `first_cents`, 10 × `first_cents`, … are at most [`MAX_CENTS`].
fn fitting_powers_of_ten(first_cents: i64) -> usize {
    1 + (MAX_CENTS / first_cents).ilog10() as usize
}

/// The properties that all transfers of a run have in common.
struct Style {
    amounts: Amounts,
    group_size: usize,
    /// The account of the first group. Each further group takes the next number.
    first_account: u32,
    /// The difference between the account numbers of a transfer's consecutive postings.
    account_stride: u32,
    refusal_probability: f64,
    clients: u16,
}

impl Style {
    fn random(transfers: usize, random: &mut Random) -> Self {
        let first_cents = random.pick(&[1, CENTS, TOO_LARGE_FOR_32_BITS, TOO_PRECISE_FOR_A_FLOAT]);
        let amounts = random.weighted(&[
            (6, Amounts::PowersOfTen { first_cents }),
            (1, Amounts::OneOf(&[CENTS])),
            (1, Amounts::OneOf(&[CENTS, -CENTS, 0])),
        ]);
        let group_size = match amounts {
            Amounts::PowersOfTen { .. } => random.weighted(&[(1, 1), (2, 12)]).min(fitting_powers_of_ten(first_cents)),
            Amounts::OneOf(_) => random.pick(&[4, transfers]),
        };
        Style {
            amounts,
            group_size,
            // The last two need more than 16 bits, and all 32. The margin fits 19 strides and 300 groups.
            first_account: random.pick(&[0, 100, 1 << 16, u32::MAX - 9_000]),
            // A run has at most 300 groups, so with this stride no two of them share an account.
            account_stride: random.pick(&[0, 400]),
            refusal_probability: random.weighted(&[(2, 0.0), (1, 0.2), (1, 0.6)]),
            clients: random.weighted(&[(1, 1), (2, 2)]),
        }
    }

    fn nth_transfer(&self, nth: usize, branches: &[NodeId], random: &mut Random) -> Transfer {
        let group = (nth / self.group_size) as u32;
        let position_in_group = (nth % self.group_size) as u32;
        let cents = match self.amounts {
            Amounts::PowersOfTen { first_cents } => first_cents * 10_i64.pow(position_in_group),
            Amounts::OneOf(amounts) => random.pick(amounts),
        };
        let client = random.random_range(0..self.clients);
        let mut transfer = Transfer::over(client, self.first_account + group, cents, branches);
        for (index, posting) in transfer.postings.iter_mut().enumerate() {
            posting.account += index as u32 * self.account_stride;
            if self.has_extreme_amounts() {
                let in_rotation = [posting.cents, i64::MIN, i64::MAX];
                posting.cents = in_rotation[(nth + index) % in_rotation.len()];
            }
        }
        if random.random_bool(self.refusal_probability) {
            // A branch votes no on a frozen account.
            let posting = &mut transfer.postings[random.random_range(0..branches.len())];
            posting.account = random.pick(&frozen(posting.branch));
        }
        transfer
    }

    /// If only one power of ten fits, no two transfers share an account. Then any amount fits a balance.
    fn has_extreme_amounts(&self) -> bool {
        matches!(self.amounts, Amounts::PowersOfTen { first_cents } if fitting_powers_of_ten(first_cents) == 1)
    }
}
