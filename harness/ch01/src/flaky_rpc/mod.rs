//! **The network is reliable.** Wrap an unreliable transport in a client whose calls always end by their deadline: with
//! the answer, or with an error that says why.
//!
//! - [`contract`]: what you implement ([`RpcClient`]) and what you are given ([`Transport`], [`Policy`]).
//! - `world`: the bank and the network, and how a schedule is played in them.
//! - `scenarios`: the schedules.
//! - `rules`: what is checked.
//!
//! The table in this file gives each promise its rule, its evidence and its scenarios.

pub mod contract;
mod rules;
mod scenarios;
mod world;

use std::sync::Arc;

use harness::exercise::table::{gathered, promise, runs, when};
use harness::exercise::{Exercise, Spec};
use harness::serve::Service;

use contract::MOST_CALLS;
pub use contract::{
    Attempt, CallError, Charge, IdempotencyKey, Policy, Receipt, Reply, RpcClient, Transport, TransportError,
};
use rules::{answers::*, calls::*, retries::*};
use scenarios::mixed::{mixed, relapse, scarce};
use scenarios::{attempts, budget, keys, late, outages, waits};
use world::plan::evidence::*;
use world::{Bank, proxy};

/// The exercise, with `C` as the client.
pub fn exercise<C: RpcClient>() -> Exercise {
    let make: world::Make = |transport, policy, random| Arc::new(C::new(transport, policy, random));
    Exercise::from_table("ch01", "flaky_rpc", Bank { make }, table())
}

/// The exercise, with the client in a process of its own.
pub fn remote() -> Exercise {
    exercise::<proxy::Proxy>()
}

/// The service that such a process runs, with `C` as the client.
pub fn serve<C: RpcClient>() -> Box<dyn Service> {
    proxy::serve::<C>()
}

// The checks that runs of other promises count for. Each belongs to the stage that deals with the faults of those runs.
const ONCE: &str = "a_charge_is_applied_exactly_once";
const LATE: &str = "a_late_reply_breaks_no_earlier_promise";
const BUDGET: &str = "the_budget_breaks_no_earlier_promise";
const EXTREMES: &str = "every_promise_holds_in_mixed_and_extreme_runs";

/// A promise that the rule about backoffs may find broken, too.
const RETRY_AFTER: &str = "retry_after_is_honoured";

/// Every promise of the contract.
#[rustfmt::skip]
fn table() -> Vec<Spec<Bank>> {
    let promise = promise::<Bank>;
    vec![
        promise("a_lost_request_is_retried", every_call_succeeds, &[REQUEST_LOST]).numbered(30)
            .random("losses", 0.., attempts::losses),
        promise("every_attempt_has_its_own_time_out", attempts_time_out, &[REQUEST_LOST]).numbered(60)
            .random("hiccups", runs(12), attempts::hiccups)
            .random("losses", 0..8, attempts::losses)
            .any_deadlines(),
        promise("the_deadline_holds_to_the_millisecond", deadline_holds, &[DEADLINE_MET]).numbered(60)
            .random("silence", runs(20), attempts::silence)
            .random("busy_then_silent", runs(6), attempts::busy_then_silent)
            .random("tight", runs(4), budget::tight).under(BUDGET)
            .any_deadlines(),
        promise("a_call_tries_until_its_deadline", tries_on, &[DEADLINE_MET]).numbered(60)
            .random("silence", runs(16), attempts::silence)
            .random("hiccups", runs(4), attempts::hiccups)
            .random("slow_replies", runs(10), late::slow_replies).under(LATE)
            .random("tight", runs(4), budget::tight).under(BUDGET)
            .scripted("unanswered", [0, 1, 3], attempts::unanswered).under(EXTREMES)
            .scripted("rested", [20], budget::rested).under(EXTREMES)
            .scripted("marathon", [24], |_| attempts::marathon(1)).under(EXTREMES)
            .random("relapse_of_a_crowd", [27], |draw| relapse(&mut draw.random, MOST_CALLS - 4)).under(EXTREMES)
            .random("scarce", when(|i| i % 60 >= 30 && (i % 3 == 0 || i % 8 == 0)), scarce).under(EXTREMES)
            .random("relapse", when(|i| i % 60 >= 30 && i % 2 == 0), |draw| relapse(&mut draw.random, 3))
                .under(EXTREMES)
            .scripted("unspent", when(|i| i % 60 < 30 && i % 3 == 1), budget::unspent).under(BUDGET)
            .random("torrent", when(|i| i % 60 < 30 && i % 27 == 2), |draw| budget::torrent(draw, 1)).under(BUDGET)
            .random("torrent_with_a_burst", when(|i| i % 60 < 30 && i % 9 == 2), |draw| budget::torrent(draw, 12))
                .under(BUDGET)
            .random("trickle", when(|i| i % 60 < 30 && i % 3 == 2), budget::trickle).under(BUDGET)
            .random("mixed", 0.., mixed).under(EXTREMES),
        promise("final_errors_are_not_retried", final_errors, &[REJECTED, RETRIED]).numbered(40)
            .random("refusals", runs(12), attempts::refusals)
            .any_faults(),
        promise("waits_grow_exponentially_up_to_a_cap", waits_grow, &[UNREACHABLE, WAITED]).numbered(11)
            .scripted("first_waits", runs(1), waits::first_waits)
            .scripted("busy", when(|i| i % 11 == 0), waits::busy)
            .scripted("short_retry_after", when(|i| i % 11 == 1), waits::short_retry_after)
            .scripted("low_cap", when(|i| i % 11 == 2), waits::low_cap)
            .scripted("many_retries", when(|i| i % 11 == 3), waits::many_retries).under(EXTREMES)
            .scripted("many_doublings", when(|i| i % 11 == 4), waits::many_doublings).under(EXTREMES)
            .scripted("timeouts", when(|i| i % 11 == 5), waits::timeouts)
            .scripted("late_replies", when(|i| i % 11 == 6), waits::late_replies)
            .scripted("changing_faults", when(|i| i % 11 == 7), waits::changing_faults)
            .scripted("long_retry_after", when(|i| i % 11 == 8), waits::long_retry_after)
            .scripted("little_time", when(|i| i % 11 == 9), waits::little_time)
            .scripted("told_to_the_end", 0.., waits::told_to_the_end),
        promise("clients_that_fail_together_come_back_apart", come_back_apart, &[REQUEST_LOST, CAME_BACK]).numbered(10)
            .random("herd_in_an_outage", when(|i| i % 2 == 0), waits::herd_in_an_outage)
            .random("herd_sent_away", 0.., waits::herd_sent_away),
        promise(ONCE, exactly_once, &[REPLY_LOST, RETRIED]).numbered(30)
            .random("hiccups", runs(12), attempts::hiccups)
            .any_faults(),
        promise("two_calls_never_share_a_key", keys_differ, &[ANSWERED]).numbered(45)
            .random("twins", runs(8), keys::twins)
            .scripted("many_clients", when(|i| matches!(i % 60, 9 | 29)), keys::many_clients)
            .scripted("many_calls", when(|i| i % 60 == 19), keys::many_calls).under(EXTREMES)
            .random("same_charges", when(|i| i % 60 >= 20), keys::same_charges).under(EXTREMES)
            .random("lost_replies", 0.., keys::lost_replies).under(ONCE),
        promise("a_late_reply_answers_no_other_call", own_receipt, &[STRAY]).numbered(40)
            .random("mixed", when(|i| i % 60 >= 30), mixed).under(EXTREMES)
            .random("after_the_attempt", when(|i| i % 3 == 0), late::after_the_attempt)
            .random("after_the_call", when(|i| i % 3 == 1), late::after_the_call)
            .scripted("one_listener", 0.., late::one_listener),
        promise("an_outage_costs_a_bounded_number_of_retries", within_budget, &[BUDGET_USED]).numbered(36)
            .random("outage", [0], outages::outage)
            .random("sluggish", [1], budget::sluggish)
            .random("sent_away", [2, 3], budget::sent_away)
            .random("after_a_lull", 4..=6, budget::after_a_lull)
            .random("torrent", 7..=9, |draw| budget::torrent(draw, [1, 2, 5][draw.index as usize % 3]))
            .random("trickle", 10..=15, budget::trickle)
            .scripted("marathon", [16], |_| attempts::marathon(2)).under(EXTREMES)
            .random("wasted", [17, 18, 20], budget::wasted)
            .scripted("sent_away_for_good", [19], budget::wasted).under(EXTREMES)
            .random("relapse", 29..=35, |draw| relapse(&mut draw.random, 6)).under(EXTREMES)
            .random("scarce", 0.., scarce).under(EXTREMES),
        promise("calls_succeed_again_after_an_outage", recovers, &[AFTER_OUTAGE, RETRIED]).numbered(3)
            .random("outage", 0.., outages::outage)
            .extreme("any_lengths", 4, |draw, _| outages::any_lengths(draw)).under(EXTREMES)
            .extreme("longest", 1, |draw, _| outages::longest(draw)).under(EXTREMES)
            .extreme("repeated", 1, |draw, _| outages::repeated(draw)).under(EXTREMES),
        promise(RETRY_AFTER, comes_back_later, &[RETRIED_LATER]).numbered(60)
            .random("told_to_wait", runs(20), waits::told_to_wait)
            .scripted("told_to_stay_away", runs(1), waits::told_to_stay_away).under(EXTREMES)
            .any_faults(),
        promise("a_dropped_call_stops_its_work", stops, &[DROPPED, RETRIED]).numbered(40)
            .random("callers_leave", runs(12), attempts::callers_leave)
            .any_faults(),
        promise("the_last_error_is_reported", last_error, &[TOLD]).numbered(60)
            .random("silence", runs(20), attempts::silence)
            .random("tight", runs(8), budget::tight).under(BUDGET)
            .random("late_after_an_error", when(|i| i % 20 == 4), late::after_an_error).under(LATE)
            .random("few_retries", when(|i| i % 6 == 5), scarce).under(EXTREMES)
            .any_faults(),
        promise("a_call_returns_its_receipt", returns_its_receipt, &[ANSWERED])
            .random("no_faults", runs(6), attempts::no_faults),
        gathered(LATE, &[STRAY]),
        gathered(BUDGET, &[HELD_BACK]),
        // Its own run comes first, and stops a client that retries without waiting. In the runs that last for minutes,
        // such a client would make millions of attempts before any rule could say so.
        promise(EXTREMES, waits_grow, &[RETRIED])
            .scripted("first_waits", runs(1), waits::first_waits),
    ]
}

/// Rows that several promises end with. They take all numbered runs that are left, and have the faults of all stages.
trait Shared {
    /// Calls under every kind of deadline: a few, more than the budget has retries for, or as many as are allowed.
    fn any_deadlines(self) -> Self;

    /// Any random schedule. After the first twenty, every second one uses up the budget.
    fn any_faults(self) -> Self;
}

#[rustfmt::skip]
impl Shared for Spec<Bank> {
    fn any_deadlines(self) -> Self {
        self.scripted("throng", when(|i| i % 60 == 19), attempts::throng).under(EXTREMES)
            .random("relapse", when(|i| matches!(i % 60, 47..50)), |draw| relapse(&mut draw.random, 3)).under(EXTREMES)
            .random("scarce", when(|i| i % 60 >= 50), scarce).under(EXTREMES)
            .random("mixed", 0.., mixed).under(EXTREMES)
    }

    fn any_faults(self) -> Self {
        self.random("mixed", when(|i| i < 20 || i % 2 == 1), mixed).under(EXTREMES)
            .random("scarce", when(|i| i % 8 == 0), scarce).under(EXTREMES)
            .random("relapse", 0.., |draw| relapse(&mut draw.random, 3)).under(EXTREMES)
    }
}
