//! The promises: the schedules of each, its rules, and what must have happened for a verdict.

use harness::exercise::{Judge, Promise};
use harness::processes::Clients;

use super::rates::{self, OVERLOADED, PREFERRED};
use super::rules::{self, GIVEN_UP, HIDDEN, REFUSED, RETRIED, SERVED};
use super::schedules;
use super::workload::{History, Service};

/// Every promise of the contract.
pub fn all() -> Vec<Promise<Clients<Service>>> {
    let promise = |name, schedules, draw, judge: Judge<History>, needs| Promise { name, schedules, needs, draw, judge };
    vec![
        promise("light_load_is_served_promptly", 14, schedules::light, rules::prompt, &[SERVED]),
        promise("every_request_gets_one_true_answer", 21, schedules::mixed, rules::answers, &[SERVED, GIVEN_UP]),
        promise("the_gate_decides_quickly", 25, schedules::waits, rules::quick_decisions, &[SERVED, REFUSED]),
        promise("goodput_holds_under_overload", 15, schedules::overload, rates::goodput, &[OVERLOADED]),
        promise("important_requests_come_first", 15, schedules::important, rates::important_first, &[PREFERRED]),
        promise("a_greedy_client_starves_nobody", 15, schedules::greedy, rates::fairness, &[PREFERRED]),
        promise("a_single_failure_is_hidden", 40, schedules::hiccups, rules::hidden_failures, &[HIDDEN]),
        promise("retries_are_few_and_polite", 35, schedules::outages, rules::retries, &[SERVED, RETRIED]),
        promise("the_service_recovers_by_itself", 49, schedules::recovery, rules::prompt, &[SERVED]),
    ]
}
