//! The promises, and how each one is checked against the history of a run.
//!
//! Several promises ask the same question: do two clients consider themselves the holder at once? Each uses schedules
//! that provoke this in a different way, which its name tells. Some promises also apply other safety rules.

use explore::Evidence;
use harness::exercise::Promise;
use harness::processes::evidence::{CLOCK, CUT_OFF, DUPLICATED, HELD_UP, OVERTAKEN, RESTARTED};
use harness::processes::{Clients, Fact};
use sim::Either::Second;

use super::contract::Verdict;
use super::holders::{holds, taken, writes};
use super::rules::*;
use super::schedules;
use super::workload::{History, Locks};

const PASSED_ON: &str = "the lock goes from one client to another";
const KEPT: &str = "a client holds the lock for longer than two leases";
const CRASHED: &str = "a node crashes while a client holds the lock";
const RELEASED: &str = "a client releases the lock, and somebody wants it";
const WRITTEN: &str = "the storage takes a value from a client";
const TOO_LATE: &str = "a client is asked to write when its lease is over";
const REFUSED: &str = "the storage refuses a write that comes as an input";

/// A table of promises. Each has a name, its schedules, its rules and the evidence that it needs.
macro_rules! promises {
    ($($name:literal: $draw:expr, [$($rule:ident),+], $needs:expr;)+) => {
        vec![$(Promise {
            name: $name,
            schedules: 40,
            needs: &$needs,
            draw: $draw,
            judge: |seen, counts| {
                count(seen, counts);
                $($rule(seen)?;)+
                Ok(())
            },
        }),+]
    };
}

/// Draws this many schedules that aim at one promise, and all others from the general generators.
macro_rules! first {
    ($count:literal, $aimed:ident, $clocks:ident) => {
        |draw| if draw.index < $count { $aimed(draw) } else { mixed(draw, Clocks::$clocks) }
    };
}

/// Every promise of the contract.
pub fn all() -> Vec<Promise<Clients<Locks>>> {
    use schedules::*;
    promises! {
        "two_clients_never_hold_the_lock_at_once":
            storms, [one_holder, tokens_grow, true_answers], [PASSED_ON, CUT_OFF, HELD_UP];
        "a_slow_answer_lengthens_no_lease": slow_answers, [one_holder], [PASSED_ON, OVERTAKEN];
        "a_drifting_clock_lengthens_no_lease": first!(12, drifts, Drifting), [one_holder], [PASSED_ON];
        "a_jumping_clock_lengthens_no_lease": first!(12, jumps, Jumping), [one_holder], [PASSED_ON, CLOCK];
        "a_restart_of_the_service_frees_no_lock": first!(28, restarts, Any), [one_holder], [PASSED_ON, CRASHED];
        "tokens_only_grow": first!(28, many_acquisitions, Any), [tokens_grow, one_holder], [PASSED_ON, RESTARTED];
        "a_living_holder_keeps_the_lock": long_holds, [kept, true_answers, one_holder, tokens_grow], [KEPT];
        "a_late_message_takes_the_lock_from_nobody":
            late_messages, [one_holder, kept, tokens_grow, true_answers], [PASSED_ON, DUPLICATED];
        "the_lock_is_free_again_when_its_holder_dies":
            first!(24, deaths, Right), [free_again, tokens_grow, true_answers, one_holder], [PASSED_ON, CRASHED];
        "a_released_lock_is_handed_over":
            calm, [handed_over, one_holder, kept, tokens_grow, true_answers], [PASSED_ON, RELEASED];
        "clients_know_when_the_lock_is_lost":
            first!(32, cuts, Any),
            [true_answers, losses_told, answered, only_holders_write, one_holder], [WRITTEN, HELD_UP];
        "no_write_begins_when_the_lease_is_over":
            first!(24, cuts, Any), [only_holders_write, answered, true_answers, losses_told, one_holder],
            [WRITTEN, TOO_LATE];
        "a_holder_can_write":
            first!(24, lost_writes, Right),
            [truly_written, written, true_answers, stays_written, answered, only_holders_write, in_order, kept],
            [WRITTEN];
        "writes_of_two_holders_never_interleave":
            first!(20, late_writes, Any),
            [only_holders_write, in_order, truly_written, stays_written, answered, true_answers], [WRITTEN, PASSED_ON];
        "the_storage_takes_newer_tokens_and_refuses_older_ones":
            |draw| writers(draw, 1), [fenced, remembered, truly_written, written, kept, true_answers], [REFUSED];
        "an_equal_token_of_another_holder_is_refused":
            |draw| writers(draw, 2), [fenced, remembered, truly_written, written, kept, true_answers], [REFUSED];
    }
}

/// Counts the evidence in a run.
fn count(seen: &History, counts: &mut Evidence) {
    let holds = holds(seen);
    let died = seen.facts.iter().filter(|noted| {
        let is_held = holds.iter().any(|hold| (hold.from_us + 1..=hold.until_us).contains(&noted.at_us));
        matches!(noted.fact, Fact::Crashed) && is_held
    });
    let refused = seen.answers().filter(|(_, answer)| matches!(answer, Second(Second(Verdict::Refused(_)))));
    let lease_us = seen.run.extra.lease_ms * 1_000;
    let counted = [
        (PASSED_ON, holds.windows(2).filter(|pair| pair[0].client != pair[1].client).count()),
        (KEPT, holds.iter().filter(|hold| hold.until_us - hold.from_us > 2 * lease_us).count()),
        (CRASHED, died.count()),
        (RELEASED, handovers(seen, &holds).len()),
        (WRITTEN, taken(seen).len()),
        (TOO_LATE, writes(seen).iter().filter(|write| write.held_until_us.is_none()).count()),
        (REFUSED, refused.count()),
    ];
    counted.into_iter().for_each(|(what, count)| counts.count_many(what, count as u64));
}
