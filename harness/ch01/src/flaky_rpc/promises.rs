//! Each promise: its schedules, its rule, and what must have happened for a verdict.

use harness::exercise::{Judge, Promise};

use super::mixed::varied;
use super::plan::{Seen, evidence::*};
use super::rules::{answers::*, calls::*, retries::*};
use super::schedules::*;
use super::world::Bank;

/// Every promise of the contract.
pub fn all() -> Vec<Promise<Bank>> {
    let promise = |name, schedules, draw, judge: Judge<Seen>, needs| Promise { name, schedules, needs, draw, judge };
    vec![
        promise("a_lost_request_is_retried", 30, losses, every_call_succeeds, &[REQUEST_LOST]),
        promise("every_attempt_has_its_own_time_out", 60, silences, attempts_time_out, &[REQUEST_LOST]),
        promise("the_deadline_holds_to_the_millisecond", 60, deadlines, deadline_holds, &[DEADLINE_MET]),
        promise("a_call_tries_until_its_deadline", 60, persistence, tries_on, &[DEADLINE_MET]),
        promise("final_errors_are_not_retried", 40, varied, final_errors, &[REJECTED, RETRIED]),
        promise("waits_grow_exponentially_up_to_a_cap", 11, long_refusal, waits_grow, &[UNREACHABLE, WAITED]),
        promise("clients_that_fail_together_come_back_apart", 10, herd, come_back_apart, &[REQUEST_LOST, CAME_BACK]),
        promise("a_charge_is_applied_exactly_once", 30, varied, exactly_once, &[REPLY_LOST, RETRIED]),
        promise("two_calls_never_share_a_key", 45, look_alikes, keys_differ, &[ANSWERED]),
        promise("a_late_reply_answers_no_other_call", 40, late_replies, own_receipt, &[STRAY]),
        promise("an_outage_costs_a_bounded_number_of_retries", 36, pressure, within_budget, &[BUDGET_USED]),
        promise("calls_succeed_again_after_an_outage", 3, outage, recovers, &[AFTER_OUTAGE, RETRIED]),
        promise("retry_after_is_honoured", 60, varied, comes_back_later, &[RETRIED_LATER]),
        promise("a_dropped_call_stops_its_work", 40, varied, stops, &[DROPPED, RETRIED]),
        promise("the_last_error_is_reported", 60, errors, last_error, &[TOLD]),
    ]
}
