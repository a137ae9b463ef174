//! The rule that checks the whole contract at once, for runs with any faults and any number of queries.
//!
//! The history does not say which of several concurrent queries has sent a subquery. So their results are checked one
//! by one, but their bills only as a sum.
//! The `query` of a history is its main one. The `others` ran before it or at the same time.

use std::collections::BTreeSet;

use explore::{Evidence, Verdict, Violation};

use super::super::contract::*;
use super::super::world::cloud::show;
use super::super::world::history::{History, OtherQuery, Outcome, QueryRecord};
use super::{TOLERANCE_MS, answers::*, at_subquery, bills::*, describe_query, optimum, times::*, titles};

/// Checks that a planner keeps every promise, whichever regions are down.
pub fn every_promise_holds(history: &History, evidence: &mut Evidence) -> Verdict {
    for OtherQuery { record: query, dead } in &history.others {
        outcome_is_right(history, query, dead)?;
    }
    history.earlier.iter().try_for_each(|earlier| every_promise_holds(earlier, evidence))?;
    let Some(query) = &history.query else { return Ok(()) };
    outcome_is_right(history, query, &history.dead)?;
    [at_once, regions_are_eligible, results_only].iter().try_for_each(|rule| rule(history, evidence))?;
    let bill = if history.subqueries.iter().any(|sub| sub.failed_ms.is_some()) { detour_bill } else { bill };
    // With several callers, a subquery could belong to any of them, and they may learn of a failure at different times.
    if history.callers > 1 || history.starts_ms.len() > 1 {
        if history.starts_ms.len() > 1 { shared_bill(history, query) } else { bill(history, evidence) }?;
        // A query for which home is too slow or down may read elsewhere, and any subquery could be one of its own.
        let home_ms = history.catalog.answers_within_ms[&history.catalog.home];
        let is_home_fast_enough = history.concurrent_queries().all(|other| other.record.query.deadline_ms >= home_ms);
        return if is_home_fast_enough && !history.dead.contains(&history.catalog.home) {
            at_home(history, evidence)
        } else {
            Ok(())
        };
    }
    if matches!(query.outcome, Outcome::Returned(Err(_))) {
        refused(history, evidence)?;
    }
    [at_home, detours, bill].iter().try_for_each(|rule| rule(history, evidence))
}

/// Checks that queries that run at the same time cost no more than the sum of their bounds.
fn shared_bill(history: &History, main: &QueryRecord) -> Verdict {
    let within_ms = |region: &Region| history.catalog.answers_within_ms[region];
    let failed = history.subqueries.iter().any(|sub| sub.failed_ms.is_some());
    // It is not known which query saw which failure, so each bound assumes the latest possible failures: all dead
    // regions time out one after the other, and the first subquery and each failover are 1 ms late.
    let lost_ms = TOLERANCE_MS + history.dead.iter().map(|region| within_ms(region) + TOLERANCE_MS).sum::<u64>();
    let (factor, lost_ms) = if failed { (FACTOR_AFTER_FAILURE, lost_ms) } else { (FACTOR, 0) };
    let bound = |(QueryRecord { query, .. }, dead): (&QueryRecord, &BTreeSet<Region>)| {
        let usable = |region| !dead.contains(&region) && lost_ms + within_ms(&region) <= query.deadline_ms;
        Some(factor * optimum::best(history, query, usable)?.picodollars)
    };
    let queries = history.concurrent_queries().map(|other| (&other.record, &other.dead)).chain([(main, &history.dead)]);
    let cost: u64 = history.subqueries.iter().filter_map(|sub| Some(sub.reply?.picodollars)).sum();
    let Some(max_cost) = queries.map(bound).sum::<Option<u64>>().filter(|max_cost| cost > *max_cost) else {
        return Ok(());
    };
    let happened = format!("{} concurrent queries together cost more than allowed", history.starts_ms.len());
    let expected =
        format!("at most {max_cost} p$: {factor} times the cost of the best choice of replicas for each query");
    let title = if failed { titles::DETOUR_BILL } else { titles::BILL };
    Err(at_the_whole_bill(Violation::of(title, happened, expected, format!("{cost} p$")), history, main))
}

/// Whether a correct planner may return this error, if it has this deadline and the regions in `dead` are down.
fn may_be_true(history: &History, error: QueryError, deadline_ms: u64, dead: &BTreeSet<Region>) -> bool {
    let (QueryError::Unavailable(id) | QueryError::TooLate(id)) = error;
    let Some(holders) = history.catalog.replicas.get(&id) else { return false };
    let within_ms = |region| history.catalog.answers_within_ms[region];
    match error {
        // A region that is too slow to be asked cannot fail.
        QueryError::Unavailable(_) => {
            holders.is_subset(dead) && holders.iter().all(|region| within_ms(region) <= deadline_ms)
        }
        QueryError::TooLate(_) => {
            // At worst the planner waits for each replica that is down, one after the other.
            let lost_ms: u64 = holders.intersection(dead).map(|region| within_ms(region) + TOLERANCE_MS).sum();
            // The first subquery may have been sent late, too. That excuses nothing unless a replica is down (fine
            // print "Tolerance"), so the `min` makes it zero then.
            let too_slow = |region| lost_ms + lost_ms.min(TOLERANCE_MS) + within_ms(region) > deadline_ms;
            holders.iter().any(too_slow) && holders.difference(dead).all(too_slow)
        }
    }
}

/// Checks what a caller can see: the time, the answer, and an error that the regions in `dead` cannot explain.
fn outcome_is_right(history: &History, query: &QueryRecord, dead: &BTreeSet<Region>) -> Verdict {
    let explained = |error| may_be_true(history, error, query.query.deadline_ms, dead);
    let may_fail = || {
        history
            .catalog
            .replicas
            .keys()
            .any(|id| explained(QueryError::Unavailable(*id)) || explained(QueryError::TooLate(*id)))
    };
    match query.outcome {
        Outcome::Returned(Ok(_)) => answered(titles::ANSWER, history, query)?,
        Outcome::Returned(Err(error)) if explained(error) => {}
        Outcome::Returned(Err(error)) if may_fail() => {
            let happened =
                format!("{} failed with {error:?}, but that error does not apply", describe_query(&query.query));
            let expected = "a complete answer, or an accurate error";
            return Err(
                Violation::of(titles::NO_PARTIAL_ANSWER, happened, expected, query.outcome.to_string()).at(query.ended)
            );
        }
        // It owes an answer or an error, and has missed its deadline. That is reported below.
        Outcome::Never if may_fail() => {}
        _ => answered(if query.has_met_a_failure { titles::ROUTED_AROUND } else { titles::ANSWER }, history, query)?,
    }
    ends_by_its_deadline(query)
}

/// Checks that each subquery goes to a region that holds the partitions, has not failed, and answers in time.
fn regions_are_eligible(history: &History, _: &mut Evidence) -> Verdict {
    let Some(query) = &history.query else { return Ok(()) };
    // With several queries, a subquery may belong to any. So it is held only to the latest possible deadline, and may
    // go to a region that has failed, since a failure counts only for its own query.
    let is_only_query = history.callers == 1 && history.starts_ms.len() == 1;
    let last_start_ms = history.starts_ms.iter().copied().max().unwrap_or(0);
    let ends_ms =
        history.concurrent_queries().map(|other| other.record.query.deadline_ms.saturating_add(last_start_ms));
    let deadline_ms = ends_ms.fold(query.query.deadline_ms, u64::max);
    for sub in &history.subqueries {
        let region = sub.region;
        let ids = &sub.subquery.partitions;
        let within_ms = history.catalog.answers_within_ms[&region];
        // A planner may not have noticed a failure of this very moment, unless it reacts to that failure.
        let failed =
            history.subqueries.iter().filter(|other| is_only_query && other.region == region).find_map(|other| {
                let retry = other.subquery.partitions.iter().any(|id| ids.contains(id));
                other.failed_ms.filter(|ms| *ms + TOLERANCE_MS < sub.at_ms || retry && *ms <= sub.at_ms)
            });
        let missing =
            ids.iter().find(|id| !history.catalog.replicas.get(id).is_some_and(|holders| holders.contains(&region)));
        let (title, why) = match (failed, missing) {
            (Some(ms), _) => (titles::NOT_ASKED_AGAIN, format!("it had failed at {} ms", query.run_ms(ms))),
            (_, Some(id)) => (titles::REPLICAS_ONLY, format!("it has no replica of partition {}", id.0)),
            _ if !history.catalog.replicas.values().any(|holders| holders.contains(&region)) => {
                (titles::REPLICAS_ONLY, "it has no replica".to_owned())
            }
            _ if sub.at_ms + within_ms > deadline_ms => {
                let left_ms = deadline_ms.saturating_sub(sub.at_ms);
                (titles::TOO_SLOW, format!("it may take {within_ms} ms and only {left_ms} ms were left"))
            }
            _ => continue,
        };
        let deadline = match title {
            titles::TOO_SLOW => format!("; the deadline was at {} ms", query.run_ms(deadline_ms)),
            _ => String::new(),
        };
        let violation = Violation::of(
            title,
            format!("{region} was asked at {} ms, although {why}", query.run_ms(sub.at_ms)),
            "subqueries go only to regions that hold a replica, have not failed in this query, and can reply in time",
            format!("{region} was asked for {}{deadline}", show(ids)),
        );
        return Err(at_subquery(violation, query, sub));
    }
    Ok(())
}
