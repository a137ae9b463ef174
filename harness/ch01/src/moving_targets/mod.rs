//! **Topology doesn't change.** Route calls to instances that join, leave, drain, fail and come back.
//!
//! - [`contract`]: what you implement ([`LoadBalancer`]) and what you are given ([`Registry`], [`Network`],
//!   [`Policy`]).
//! - `world`: the registry and the instances, and how a schedule is played among them.
//! - `scenarios`: the schedules.
//! - `rules`: what is checked.
//!
//! The table in this file gives each check its rule, its evidence and its scenarios.

pub mod contract;
mod rules;
mod scenarios;
mod world;

use std::sync::Arc;

use harness::exercise::Exercise;
use harness::exercise::table::{Check, check, promise, runs, with_released_runs};
use harness::serve::Service;

use contract::Status::{Departed, Draining};
pub use contract::{
    AT_ONCE_MS, CallError, Event, InstanceId, LIFE_MINUTES, LoadBalancer, MAX_ANNOUNCED, MAX_CALLS, MAX_CALLS_TOGETHER,
    MAX_EJECTION_MS, MAX_EJECTIONS, MAX_FAILURES, MAX_INSTANCES, MAX_NEWS, Network, NetworkError, PATIENCE_CALLS,
    Policy, Registry, RegistryError, Reply, Request, SAMPLE_CALLS, SEND_TIMEOUT_MS, Status,
};
use rules::titles::*;
use rules::{calls, discovery, health, load};
use scenarios::failures::{self, FirstInstance, Loss, OlderAttempt, failing_crowd, interrupted, last_one, restless};
use scenarios::leaving::{self, Departure, Others, departures, drains};
use scenarios::registry::{self, OldNews, old_departures, then_a_sample};
use scenarios::shares::{self, Arrival, GivenUp, arrival, given_up};
use scenarios::{attempts, far_apart, mixed, probes};
use world::{Fleet, proxy};

/// The exercise, with `B` as the load balancer.
pub fn exercise<B: LoadBalancer>() -> Exercise {
    let table = with_released_runs(table(), include_str!("released_runs.txt"));
    Exercise::from_table("ch01", "moving_targets", world_with::<B>(), table)
}

/// The exercise, with the load balancer in a process of its own.
pub fn remote() -> Exercise {
    exercise::<proxy::Proxy>()
}

/// The service of the load balancer's process, with `B` as the load balancer.
pub fn serve<B: LoadBalancer>() -> Box<dyn Service> {
    proxy::serve::<B>()
}

/// The run of the lesson's example with this name, as JSON, with `B` as the load balancer; `None` if there is no such
/// example.
pub fn example<B: LoadBalancer>(name: &str) -> Option<String> {
    Some(crate::example::record(&world_with::<B>(), &scenarios::examples::schedule(name)?))
}

fn world_with<B: LoadBalancer>() -> Fleet {
    Fleet { make: |registry, network, policy, random| Arc::new(B::new(registry, network, policy, random)) }
}

/// The checks of this exercise. [`harness::exercise::table`] explains how to read them.
///
/// `far_apart` spreads the ids of the instances.
#[rustfmt::skip]
fn table() -> Vec<Check<Fleet>> {
    let promise = promise::<Fleet>;
    vec![
        promise(AT_ONCE, calls::at_once, &[calls::TOGETHER])
            .scripted("two_calls", runs(1), attempts::two_calls)
            .random("depart_in_turn", runs(2), |draw| leaving::in_turn(draw, Departed))
            .random("crowds", runs(4), far_apart(attempts::crowds)),

        promise(SECOND_ATTEMPT, calls::tried_once_more, &[calls::TRIED_TWICE, calls::NOWHERE_ELSE])
            .random("single_failures", runs(4), far_apart(attempts::single_failures))
            .scripted("late_second_answer", runs(1), far_apart(attempts::late_second_answer))
            .scripted("two_kinds_of_failure", runs(1), far_apart(attempts::two_kinds_of_failure))
            .scripted("drains_meanwhile", runs(1), leaving::during_a_first_attempt),

        promise(DEPARTED, discovery::departed, &[discovery::GONE])
            .random("depart_in_turn", runs(3), |draw| leaving::in_turn(draw, Departed)),

        promise(DRAINING, discovery::draining, &[discovery::DRAINING])
            .random("drain_in_turn", runs(3), |draw| leaving::in_turn(draw, Draining))
            .random("drains", runs(4), far_apart(|draw| drains(draw, Others::Answer))),

        promise(FINISHES, discovery::finishes, &[discovery::FINISHES])
            .random("drain_in_turn", runs(2), |draw| leaving::in_turn(draw, Draining))
            .random("drains", runs(2), far_apart(|draw| drains(draw, Others::Answer))),

        promise(NEW_SHARE, load::new_share, &[load::NEW])
            .random("joins_under_load", runs(1), shares::joins_under_load)
            .random("joins_or_returns", runs(2), shares::joins_or_returns),

        promise(EQUAL_LOAD, load::equal, &[load::EQUAL])
            .random("even", runs(3), far_apart(shares::even))
            .scripted("restless", runs(1), |draw| restless(draw, FirstInstance::Answers)),

        promise(SLOW_GETS_LESS, load::slow, &[load::SLOW])
            .random("slow", runs(3), shares::slow)
            .scripted("each_is_slow", runs(3), shares::each_is_slow),

        promise(NO_TRACE, load::no_trace, &[load::GIVEN_UP])
            .random("slow_answers", runs(1), |draw| given_up(draw, GivenUp::SlowAnswers))
            .scripted("given_up_early", runs(1), shares::given_up_early)
            .extreme("given_up_at_once", 1, |draw, _| shares::given_up_at_once(draw)),

        promise(EJECTION, health::ejected, &[health::EJECTED])
            .random("failing", runs(7), far_apart(failures::failing))
            .scripted("timeout_and_refusals", runs(1), failures::timeout_and_refusals)
            .scripted("briefly_interrupted", runs(2), |draw| failures::briefly_interrupted(draw, OlderAttempt::GivenUp))
            .scripted("nobody_left", runs(1), failures::nobody_left),

        promise(NO_EARLY_EJECTION, health::not_ejected_early, &[health::FORGIVEN])
            .random("few_failures", runs(2), far_apart(failures::few_failures))
            .scripted("briefly_interrupted", runs(4),
                |draw| failures::briefly_interrupted(draw, OlderAttempt::Answered)),

        promise(PROBING, health::probed, &[health::PROBED])
            .random("failing", runs(3), far_apart(failures::failing))
            .scripted("restless", runs(1), |draw| restless(draw, FirstInstance::Hangs))
            .scripted("probe_given_up", runs(1), |draw| last_one(draw, Loss::TimesOut)),

        promise(ONE_PROBE, health::one_at_a_time, &[health::PROBED])
            .random("mending", runs(6), far_apart(probes::mending))
            .scripted("restless", runs(1), |draw| restless(draw, FirstInstance::Hangs)),

        promise(FAILED_PROBE, health::ejected_again, &[health::EJECTED_AGAIN])
            .random("failing", runs(3), far_apart(failures::failing))
            .scripted("second_attempt", runs(1), |draw| last_one(draw, Loss::Retried { recovered: false })),

        promise(RECOVERED_SHARE, load::recovered, &[load::RECOVERED])
            .random("recovering", runs(4), probes::recovering),

        promise(LAST_RESORT, health::still_tries, &[health::ALL_FAILING, health::BACK])
            .scripted("last_one_drains", runs(1), |draw| last_one(draw, Loss::Leaves(Draining)))
            .scripted("last_one_departs", runs(1), |draw| last_one(draw, Loss::Leaves(Departed)))
            .random("everybody_fails", runs(4), failures::everybody_fails),

        promise(STAYS_DEPARTED, discovery::stays_departed, &[discovery::STALE_AFTER_DEPARTURE])
            .scripted("overtaken", runs(2), registry::overtaken)
            .random("old_departures", runs(5), |draw| old_departures(draw, OldNews::Soon)),

        promise(STAYS_IN_USE, discovery::stays_in_use, &[discovery::STALE_AFTER_RETURN])
            .random("old_returns", runs(0), registry::old_returns)
            .random("sample_after_old_returns", runs(4), then_a_sample(registry::old_returns)),

        promise(LAST_KNOWN_SET, discovery::last_known, &[discovery::DURING_OUTAGE])
            .random("registry_down", runs(2), registry::registry_down),

        promise(FOLLOWS_AGAIN, discovery::followed_again, &[discovery::BACK])
            .random("registry_down", runs(0), registry::registry_down)
            .random("sample_after_an_outage", runs(2), then_a_sample(registry::registry_down)),

        promise(NOT_HAMMERED, discovery::not_hammered, &[discovery::ASKED])
            .random("registry_down", runs(1), far_apart(registry::registry_down)),

        check("a_failed_attempt_breaks_no_earlier_promise", &[calls::TRIED_TWICE])
            .testing(DEPARTED)
                .random("between_attempts", runs(2), |draw| leaving::between_attempts(draw, Departed))
            .testing(DRAINING)
                .random("between_attempts", runs(2), |draw| leaving::between_attempts(draw, Draining))
            .testing(NO_TRACE)
                .random("second_attempts", runs(1), |draw| given_up(draw, GivenUp::SecondAttempts))
            .testing(STAYS_DEPARTED)
                .scripted("busy_departures", runs(1), registry::busy_departures),

        check("an_ejection_breaks_no_earlier_promise", &[health::EJECTED])
            .testing(SECOND_ATTEMPT)
                .scripted("ejected_one_by_one", runs(2), attempts::ejected_one_by_one)
            .testing(DEPARTED)
                .scripted("during_an_ejection", runs(1), |draw| leaving::during_an_ejection(draw, Departed))
                .random("departures", runs(7), far_apart(|draw| departures(draw, Departure::Plain)))
            .testing(DRAINING)
                .scripted("during_an_ejection", runs(1), |draw| leaving::during_an_ejection(draw, Draining))
                .random("all_others_fail", runs(1), far_apart(|draw| drains(draw, Others::Refuse)))
            .testing(NEW_SHARE)
                .random("soon_back", runs(1), |draw| arrival(draw, Arrival::SoonBack)),

        check("a_probe_breaks_no_earlier_promise", &[health::PROBED])
            .testing(SECOND_ATTEMPT)
                .scripted("probed_one_by_one", runs(3), far_apart(attempts::probed_one_by_one))
                .scripted("restless", runs(1), |draw| restless(draw, FirstInstance::Hangs))
                .scripted("last_one_is_ejected", runs(1), |draw| last_one(draw, Loss::Ejected))
            .testing(NO_TRACE)
                .random("probes", runs(1), |draw| given_up(draw, GivenUp::Probes))
            .testing(NO_EARLY_EJECTION)
                .random("after_a_probe", runs(2), far_apart(failures::few_failures_after_a_probe))
                .scripted("after_a_second_attempt", runs(1), |draw| last_one(draw, Loss::Retried { recovered: true }))
            .testing(LAST_RESORT)
                .random("everybody_is_probed", runs(4), failures::everybody_is_probed),

        check("every_promise_holds_in_mixed_and_extreme_runs", &[calls::TRIED_TWICE, health::EJECTED, health::PROBED])
            .testing(AT_ONCE)
                .scripted("crowd_at_one_instance", runs(1), far_apart(attempts::crowd_at_one_instance))
                .random("mixed", runs(11), mixed::safety)
            .testing(SECOND_ATTEMPT)
                .scripted("failing_crowd", runs(1), far_apart(|draw| failing_crowd(draw, MAX_INSTANCES - 1)))
                .random("mixed", runs(11), mixed::safety)
            .testing(DEPARTED)
                .random("highest_version", runs(2), far_apart(|draw| departures(draw, Departure::HighestVersion)))
                .random("much_news", runs(0), far_apart(|draw| departures(draw, Departure::AfterMuchNews)))
                .random("most_news", runs(1), far_apart(|draw| departures(draw, Departure::AfterMostNews)))
                .scripted("nobody_left", runs(1), failures::nobody_left)
                .random("mixed", runs(5), mixed::safety)
            .testing(DRAINING)
                .random("mixed", runs(6), mixed::safety)
            .testing(FINISHES)
                .random("mixed", runs(3), mixed::safety)
            .testing(NEW_SHARE)
                .scripted("joins_before_a_burst", runs(1), |draw| arrival(draw, Arrival::BeforeABurst))
            .testing(EQUAL_LOAD)
                .scripted("all_replaced", runs(1), far_apart(shares::all_replaced))
                .random("mixed", runs(2), mixed::shares)
            .testing(SLOW_GETS_LESS)
                .random("slow_later", runs(2), mixed::slow_later)
            .testing(NO_TRACE)
                .scripted("probes_after_a_burst", runs(1), |draw| given_up(draw, GivenUp::ProbesAfterABurst))
            .testing(EJECTION)
                .scripted("failing_crowd", runs(1), |draw| failing_crowd(draw, 1))
                .scripted("most_failures", runs(1), failures::most_failures)
                .scripted("interrupted", runs(1), |draw| interrupted(draw, OlderAttempt::GivenUp))
                .random("mixed", runs(8), mixed::safety)
            .testing(NO_EARLY_EJECTION)
                .scripted("interrupted", runs(4), far_apart(|draw| interrupted(draw, OlderAttempt::Answered)))
                .scripted("most_failures", runs(1), failures::most_failures)
                .random("mixed", runs(2), mixed::progress)
            .testing(PROBING)
                .scripted("most_ejections", runs(1), failures::most_ejections)
                .scripted("probed_together", runs(1), probes::probed_together)
                .random("mixed", runs(5), mixed::progress)
                .extreme("any_lengths", 4, |draw, _| probes::any_lengths(draw))
            .testing(ONE_PROBE)
                .random("mixed", runs(7), mixed::safety)
            .testing(FAILED_PROBE)
                .scripted("most_ejections", runs(1), failures::most_ejections)
                .random("mixed", runs(7), mixed::safety)
            .testing(STAYS_DEPARTED)
                .random("after_many_others", runs(3), |draw| old_departures(draw, OldNews::AfterManyOthers))
                .random("long_ago", runs(2), |draw| old_departures(draw, OldNews::MinutesLater))
            .testing(LAST_KNOWN_SET)
                .random("registry_long_down", runs(1), registry::registry_long_down)
            .testing(FOLLOWS_AGAIN)
                .random("registry_long_down", runs(0), registry::registry_long_down)
                .random("sample_after_a_long_outage", runs(1), then_a_sample(registry::registry_long_down))
            .testing(NOT_HAMMERED)
                .random("mixed", runs(10), mixed::safety),
    ]
}
