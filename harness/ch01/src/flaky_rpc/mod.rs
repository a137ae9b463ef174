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

use harness::exercise::Exercise;
use harness::exercise::table::Check;
use harness::exercise::table::{check, promise, runs, with_released_runs};
use harness::serve::Service;

pub use contract::{
    Attempt, CallError, Charge, IdempotencyKey, KEY_BITS, LIFE_MINUTES, MAX_ATTEMPTS, MAX_BUDGET, MAX_CALLS,
    MAX_CLIENTS, MAX_POLICY_MS, Policy, Receipt, Reply, RpcClient, Transport, TransportError,
};
use rules::{answers::*, calls::*, retries::*, titles};
use scenarios::budget::Ending;
use scenarios::mixed::{mixed, relapse, relapse_of_a_crowd, scarce, wider_relapse};
use scenarios::{attempts, budget, keys, late, outages, waits};
use world::history::evidence::*;
use world::{Bank, proxy};

/// The exercise, with `C` as the client.
pub fn exercise<C: RpcClient>() -> Exercise {
    let table = with_released_runs(table(), include_str!("released_runs.txt"));
    Exercise::from_table("ch01", "flaky_rpc", world_with::<C>(), table)
}

/// The exercise, with the client in a process of its own.
pub fn remote() -> Exercise {
    exercise::<proxy::Proxy>()
}

/// The service that such a process runs, with `C` as the client.
pub fn serve<C: RpcClient>() -> Box<dyn Service> {
    proxy::serve::<C>()
}

/// The run of the lesson's example with this name, as JSON, with `C` as the client; `None` if there is no such example.
pub fn example<C: RpcClient>(name: &str) -> Option<String> {
    Some(crate::example::record(&world_with::<C>(), &scenarios::examples::schedule(name)?))
}

fn world_with<C: RpcClient>() -> Bank {
    Bank { make: |transport, policy, random| Arc::new(C::new(transport, policy, random)) }
}

/// The checks of this exercise. [`harness::exercise::table`] explains how to read them.
#[rustfmt::skip]
fn table() -> Vec<Check<Bank>> {
    let promise = promise::<Bank>;

    vec![
        promise(titles::LOST_REQUEST, every_call_succeeds, &[REQUEST_LOST])
            .random("losses", runs(30), attempts::losses),

        promise(titles::ATTEMPT_TIMEOUT, attempts_time_out, &[REQUEST_LOST])
            .random("hiccups", runs(12), attempts::hiccups)
            .random("losses", runs(8), attempts::losses),

        promise(titles::DEADLINE, deadline_holds, &[DEADLINE_MET])
            .random("silence", runs(20), attempts::silence)
            .random("busy_then_silent", runs(6), attempts::busy_then_silent),

        promise(titles::KEEPS_TRYING, keeps_trying, &[DEADLINE_MET])
            .random("silence", runs(16), attempts::silence)
            .random("hiccups", runs(4), attempts::hiccups),

        promise(titles::FINAL_ERRORS, final_errors, &[REJECTED, RETRIED])
            .random("refusals", runs(12), attempts::refusals),

        promise(titles::BACKOFF, waits_grow, &[UNREACHABLE, WAITED])
            .scripted("first_waits", runs(1), waits::first_waits)
            .scripted("busy", runs(1), waits::busy)
            .scripted("short_retry_after", runs(1), waits::short_retry_after)
            .scripted("low_cap", runs(1), waits::low_cap)
            .scripted("timeouts", runs(1), waits::timeouts)
            .scripted("late_replies", runs(1), waits::late_replies)
            .scripted("changing_faults", runs(1), waits::changing_faults)
            .scripted("long_retry_after", runs(1), waits::long_retry_after)
            .scripted("little_time", runs(1), waits::little_time)
            .scripted("told_to_the_end", runs(1), waits::told_to_the_end),

        promise(titles::SPREAD, retries_are_spread, &[REQUEST_LOST, CAME_BACK])
            .random("herd_in_an_outage", runs(5), waits::herd_in_an_outage)
            .random("herd_sent_away", runs(5), waits::herd_sent_away),

        promise(titles::ONCE, exactly_once, &[REPLY_LOST, RETRIED])
            .random("hiccups", runs(12), attempts::hiccups)
            .testing(titles::OWN_KEY)
                .random("lost_replies", runs(18), keys::lost_replies),

        promise(titles::OWN_KEY, keys_differ, &[ANSWERED])
            .random("twins", runs(8), keys::twins)
            .scripted("many_clients", runs(2), keys::many_clients),

        promise(titles::OWN_REPLY, own_receipt, &[LATE_REPLY])
            .random("after_the_attempt", runs(10), late::after_the_attempt)
            .random("after_the_call", runs(10), late::after_the_call)
            .scripted("one_listener", runs(10), late::one_listener),

        promise(titles::RETRY_BUDGET, within_budget, &[BUDGET_USED])
            .random("outage", runs(1), outages::outage)
            .random("sluggish", runs(1), budget::sluggish)
            .random("sent_away", runs(2), budget::sent_away)
            .random("after_a_lull", runs(3), budget::after_a_lull)
            .random("torrent", runs(3), budget::torrent_with_small_bursts)
            .random("trickle", runs(6), budget::trickle)
            .random("wasted", runs(3), budget::wasted_in_turn),

        promise(titles::RECOVERY, recovers, &[AFTER_OUTAGE, RETRIED])
            .random("outage", runs(3), outages::outage),

        promise(titles::RETRY_AFTER, honours_retry_after, &[RETRIED_LATER])
            .random("told_to_wait", runs(20), waits::told_to_wait),

        promise(titles::DROPPED_CALL, leaves_no_work, &[DROPPED, RETRIED])
            .random("callers_leave", runs(12), attempts::callers_leave),

        promise(titles::LAST_ERROR, last_error, &[ERROR_TO_REPORT])
            .random("silence", runs(20), attempts::silence),

        promise(titles::RECEIPT, returns_its_receipt, &[ANSWERED])
            .random("no_faults", runs(6), attempts::no_faults),

        check("a_late_reply_breaks_no_earlier_promise", &[LATE_REPLY])
            .testing(titles::KEEPS_TRYING)
                .random("slow_replies", runs(10), late::slow_replies)
            .testing(titles::LAST_ERROR)
                .random("late_after_an_error", runs(3), late::after_an_error),

        check("the_budget_breaks_no_earlier_promise", &[HELD_BACK])
            .testing(titles::DEADLINE)
                .random("tight", runs(4), budget::tight)
            .testing(titles::KEEPS_TRYING)
                .random("tight", runs(4), budget::tight)
                .scripted("unspent", runs(9), budget::unspent)
                .random("torrent", runs(2), budget::torrent_without_a_burst)
                .random("torrent_with_a_burst", runs(1), budget::torrent_with_a_burst)
                .random("trickle", runs(6), budget::trickle)
            .testing(titles::LAST_ERROR)
                .random("tight", runs(8), budget::tight),

        // Its own run comes first, and stops a client that retries without waiting. In the runs that last for minutes,
        // such a client would make millions of attempts before any rule could say so.
        promise("every_promise_holds_in_mixed_and_extreme_runs", waits_grow, &[RETRIED])
            .scripted("first_waits", runs(1), waits::first_waits)
            .testing(titles::ATTEMPT_TIMEOUT)
                .scripted("throng", runs(1), attempts::throng)
                .random("relapse", runs(3), relapse)
                .random("scarce", runs(10), scarce)
                .random("mixed", runs(38), mixed)
            .testing(titles::DEADLINE)
                .scripted("throng", runs(1), attempts::throng)
                .random("relapse", runs(3), relapse)
                .random("scarce", runs(10), scarce)
                .random("mixed", runs(46), mixed)
            .testing(titles::KEEPS_TRYING)
                .scripted("unanswered", runs(3), attempts::unanswered)
                .scripted("rested", runs(1), budget::rested)
                .scripted("marathon", runs(1), attempts::marathon)
                .random("relapse_of_a_crowd", runs(1), relapse_of_a_crowd)
                .random("scarce", runs(13), scarce)
                .random("relapse", runs(7), relapse)
                .random("mixed", runs(16), mixed)
            .testing(titles::FINAL_ERRORS)
                .random("mixed", runs(30), mixed)
                .random("scarce", runs(2), scarce)
                .random("relapse", runs(8), relapse)
            .testing(titles::BACKOFF)
                .scripted("many_retries", runs(1), waits::many_retries)
                .scripted("many_doublings", runs(1), waits::many_doublings)
            .testing(titles::ONCE)
                .random("mixed", runs(25), mixed)
                .random("scarce", runs(1), scarce)
                .random("relapse", runs(4), relapse)
            .testing(titles::OWN_KEY)
                .scripted("many_calls", runs(1), keys::many_calls)
                .random("same_charges", runs(24), keys::same_charges)
            .testing(titles::OWN_REPLY)
                .random("mixed", runs(10), mixed)
            .testing(titles::RETRY_BUDGET)
                .scripted("marathon", runs(1), attempts::marathon_of_two_calls)
                .scripted("sent_away_for_good", runs(1), |draw| budget::wasted(draw, Ending::SentAway))
                .random("relapse", runs(7), wider_relapse)
                .random("scarce", runs(8), scarce)
            .testing(titles::RECOVERY)
                .extreme("any_lengths", 4, |draw, _| outages::any_lengths(draw))
                .extreme("longest", 1, |draw, _| outages::longest(draw))
                .extreme("repeated", 1, |draw, _| outages::repeated(draw))
            .testing(titles::RETRY_AFTER)
                .scripted("told_to_stay_away", runs(1), waits::told_to_stay_away)
                .random("mixed", runs(40), mixed)
                .random("scarce", runs(5), scarce)
                .random("relapse", runs(15), relapse)
            .testing(titles::DROPPED_CALL)
                .random("mixed", runs(30), mixed)
                .random("scarce", runs(2), scarce)
                .random("relapse", runs(8), relapse)
            .testing(titles::LAST_ERROR)
                .random("few_retries", runs(10), scarce)
                .random("mixed", runs(29), mixed)
                .random("scarce", runs(4), scarce)
                .random("relapse", runs(14), relapse),
    ]
}
