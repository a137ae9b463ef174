//! Rules about time: when regions are asked, and when a query ends.
//!
//! A region *owes* the partitions that it was asked for and has not sent. When it fails, the planner must fail over to
//! other replicas. The times of subqueries are counted from the start of their query. A run may have several queries,
//! and the rules judge the one that `main_query` returns.
//!
//! The term *detour* is defined in `egress_bill/mod.rs`.

use explore::{Evidence, Verdict, Violation};

use super::super::contract::*;
use super::super::world::history::{History, Outcome, QueryRecord, SubqueryRecord};
use super::super::world::schedule::due_ms;
use super::answers::{complete_or_refused, error_is_true};
use super::{
    HURRIED, PLANNER, TOLERANCE_MS, at_subquery, count_detours, describe_query, failed_ms, is_fast_enough, main_query,
    titles,
};

/// Whether the reply to one subquery could narrow another, or make it needless. Order numbers are unique, so one region
/// may have all that a filter on them lets through. And a minimum, a maximum or a group that one region has found need
/// not be found again. Any other query needs every matching row of every partition.
fn may_build_on_a_reply(query: &Query) -> bool {
    let is_extreme = |of: &Aggregate| matches!(of, Aggregate::Min(_) | Aggregate::Max(_));
    query.filter.iter().any(|condition| condition.column == Column::Order)
        || matches!(&query.select, Select::Groups { of, .. } if of.iter().all(is_extreme))
}

/// Checks that every subquery is sent when a query begins, when a region fails, or when a reply arrives that was worth
/// waiting for.
pub fn at_once(history: &History, _: &mut Evidence) -> Verdict {
    let Some(query) = main_query(history) else { return Ok(()) };
    // A subquery may belong to any of the queries that run at the same time.
    let mut queries = history.concurrent_queries().map(|other| &other.record).chain([query]);
    let may_wait = queries.any(|record| may_build_on_a_reply(&record.query));
    let ended_ms = |sub: &SubqueryRecord| if may_wait { sub.failed_ms.or(sub.replied_ms) } else { sub.failed_ms };
    let occasions_ms = || history.subqueries.iter().filter_map(ended_ms).chain(history.starts_ms.iter().copied());
    let is_prompt = |sub: &&SubqueryRecord| occasions_ms().any(|ms| (ms..=ms + TOLERANCE_MS).contains(&sub.at_ms));
    let Some(late) = history.subqueries.iter().find(|sub| !is_prompt(sub)) else { return Ok(()) };
    let before = history.subqueries.iter().rfind(|sub| sub.at_ms < late.at_ms).map_or(String::new(), |sub| {
        let within_ms = history.catalog.answers_within_ms[&sub.region];
        format!("; {} was asked at {} ms, and may take {within_ms} ms", sub.region, query.run_ms(sub.at_ms))
    });
    let has_owed = |sub: &SubqueryRecord| {
        let is_the_same = sub.subquery.partitions.iter().any(|id| late.subquery.partitions.contains(id));
        is_the_same && sub.region != late.region && sub.failed_ms.is_some_and(|ms| ms <= late.at_ms)
    };
    let title = if history.subqueries.iter().any(has_owed) {
        titles::DETOUR_AT_ONCE
    } else if history.subqueries.iter().any(|sub| sub.at_ms < late.at_ms && sub.region != late.region) {
        titles::SAME_TIME
    } else {
        titles::AT_ONCE
    };
    let violation = Violation::of(
        title,
        format!(
            "{} was asked {} ms after the query began, although no region had just failed",
            late.region, late.at_ms
        ),
        if may_wait {
            "every subquery is sent when the query begins, or right after a region replies or fails"
        } else {
            "every subquery is sent when the query begins, or right after a region fails"
        },
        format!("a subquery at {} ms{before}", query.run_ms(late.at_ms)),
    );
    Err(at_subquery(violation, query, late))
}

/// Checks that a query is answered by its deadline, in runs in which a replica of each partition is fast enough.
pub fn in_time(history: &History, evidence: &mut Evidence) -> Verdict {
    let Some(query) = main_query(history) else { return Ok(()) };
    let deadline_ms = query.query.deadline_ms;
    let slow: Vec<String> = history
        .catalog
        .answers_within_ms
        .iter()
        .filter(|(_, within_ms)| **within_ms > deadline_ms)
        .map(|(region, within_ms)| format!("{region} may take {within_ms} ms"))
        .collect();
    if matches!(query.outcome, Outcome::Returned(Ok(_))) && query.took_ms <= deadline_ms {
        // Evidence that this rule was tested: its scenario always has a region that is too slow for the deadline.
        evidence.count(HURRIED);
        return Ok(());
    }
    let too_slow = if slow.is_empty() { String::new() } else { format!(" ({})", slow.join(", ")) };
    let title = if history.subqueries.iter().any(|sub| !is_fast_enough(history, sub.region, deadline_ms)) {
        titles::TOO_SLOW
    } else if query.took_ms > deadline_ms {
        titles::DEADLINE
    } else {
        titles::ANSWER
    };
    let violation = Violation::of(
        title,
        format!("{} was not answered within its deadline of {deadline_ms} ms", describe_query(&query.query)),
        format!("an answer in time, from regions that are fast enough{too_slow}"),
        format!("{} after {} ms", query.outcome, query.took_ms),
    );
    Err(violation.at(query.overdue.unwrap_or(query.ended)))
}

/// Checks that all that a failed region owed is asked for elsewhere at once.
pub fn detours(history: &History, evidence: &mut Evidence) -> Verdict {
    let Some(query) = main_query(history) else { return Ok(()) };
    count_detours(history, evidence);
    for sub in history.subqueries.iter().filter(|sub| sub.reply.is_none()) {
        let Some(failed_ms) = failed_ms(history, sub.region).filter(|ms| sub.at_ms <= *ms) else { continue };
        // A planner that has its answer, or a correct error, does not ask any more regions.
        if query.took_ms < failed_ms || error_is_true(history, query) && query.took_ms <= failed_ms + TOLERANCE_MS {
            continue;
        }
        for id in &sub.subquery.partitions {
            detour(history, query, sub, failed_ms, *id)?;
        }
    }
    Ok(())
}

/// A partition that a region owed when it failed is asked for elsewhere, if a region is left for it.
fn detour(history: &History, query: &QueryRecord, sub: &SubqueryRecord, failed_ms: u64, id: PartitionId) -> Verdict {
    let alive = |region: Region, at_ms: u64| self::failed_ms(history, region).is_none_or(|ms| ms >= at_ms);
    // The detour may be sent 1 ms late. So a region must still be fast enough then, and must not fail before the
    // millisecond after that.
    let can_take_over = |region: &Region| {
        let answers_ms = failed_ms + TOLERANCE_MS + history.catalog.answers_within_ms[region];
        *region != sub.region && alive(*region, failed_ms + 2 * TOLERANCE_MS) && answers_ms <= query.query.deadline_ms
    };
    let holders = history.catalog.replicas.get(&id).into_iter().flatten();
    let candidates: Vec<Region> = holders.copied().filter(can_take_over).collect();
    let elsewhere = |other: &&SubqueryRecord| {
        other.region != sub.region && other.subquery.partitions.contains(&id) && alive(other.region, failed_ms)
    };
    let failover = history.subqueries.iter().filter(elsewhere).min_by_key(|other| other.at_ms);
    let failover_ms = failover.map(|other| other.at_ms);
    if candidates.is_empty() || failover_ms.is_some_and(|ms| ms <= failed_ms + TOLERANCE_MS) {
        return Ok(());
    }
    let asked = match failover_ms {
        Some(ms) => format!("not requested from another region until {} ms", query.run_ms(ms)),
        None => "never requested from another region".to_owned(),
    };
    let within_ms = history.catalog.answers_within_ms[&sub.region];
    let failed_ms = query.run_ms(failed_ms);
    let violation = Violation::of(
        titles::DETOUR_AT_ONCE,
        format!("{} failed at {failed_ms} ms, but partition {} was {asked}", sub.region, id.0),
        format!(
            "a subquery to {} at {failed_ms} ms; {} counts as failed after an error or {within_ms} ms of silence",
            candidates.iter().map(ToString::to_string).collect::<Vec<_>>().join(" or "),
            sub.region
        ),
        format!("no such subquery in time; the query ended at {} ms", query.run_ms(query.took_ms)),
    );
    Err(match failover {
        Some(failover) => at_subquery(violation, query, failover),
        None => violation.with_remark_at_ms(
            failed_ms + TOLERANCE_MS,
            PLANNER,
            format!("has not asked elsewhere for partition {}", id.0),
        ),
    })
}

/// Checks that the main query ended by its deadline.
pub fn deadline(history: &History, _: &mut Evidence) -> Verdict {
    main_query(history).map_or(Ok(()), ends_by_its_deadline)
}

/// Checks that a query has a complete answer or a true error by its deadline.
pub fn refused_in_time(history: &History, evidence: &mut Evidence) -> Verdict {
    deadline(history, evidence)?;
    complete_or_refused(titles::NOT_ENOUGH_TIME, history, evidence)
}

/// Checks that a query ended by its deadline.
pub fn ends_by_its_deadline(query: &QueryRecord) -> Verdict {
    let deadline_ms = due_ms(&query.query);
    if query.took_ms <= deadline_ms {
        return Ok(());
    }
    let (title, when) = match deadline_ms == query.query.deadline_ms {
        true => (titles::DEADLINE, "by its deadline".to_owned()),
        false => (titles::ENDS, format!("within {deadline_ms} ms")),
    };
    let violation = Violation::of(
        title,
        format!("{} did not return {when}", describe_query(&query.query)),
        format!("an answer or an error within {deadline_ms} ms"),
        format!("{} after {} ms", query.outcome, query.took_ms),
    );
    Err(violation.at(query.overdue.unwrap_or(query.ended)))
}

#[cfg(test)]
mod tests {
    use std::collections::{BTreeMap, BTreeSet};

    use sim::EventId;

    use super::*;

    /// Whether a count with a condition on this column may ask Sydney at that time, if home has replied at 10 ms.
    fn may_ask_later(column: Column, at_ms: u64) -> bool {
        let filter = vec![Condition { column, is: Comparison::Equal, value: 1 }];
        let select = Select::Groups { by: None, of: vec![Aggregate::Count] };
        let asked = |region, at_ms| {
            let subquery = Subquery { partitions: Vec::new(), filter: filter.clone(), select: select.clone() };
            SubqueryRecord { region, subquery, at_ms, failed_ms: None, replied_ms: Some(at_ms + 10), reply: None }
        };
        let answers_within_ms = BTreeMap::from(Region::ALL.map(|region| (region, 20)));
        let history = History {
            catalog: Catalog {
                home: Region::Frankfurt,
                replicas: BTreeMap::new(),
                answers_within_ms,
                prices: Vec::new(),
            },
            table: BTreeMap::from([(PartitionId(1), Vec::new())]),
            dead: BTreeSet::new(),
            subqueries: vec![asked(Region::Frankfurt, 0), asked(Region::Sydney, at_ms)],
            query: Some(QueryRecord {
                query: Query { filter, select, deadline_ms: 100 },
                began_ms: 0,
                took_ms: at_ms + 10,
                has_met_a_failure: false,
                ended: EventId(0),
                overdue: None,
                outcome: Outcome::Never,
            }),
            callers: 1,
            others: Vec::new(),
            starts_ms: vec![0],
            earlier: Vec::new(),
        };
        at_once(&history, &mut Evidence::default()).is_ok()
    }

    #[test]
    fn a_subquery_may_wait_only_for_a_reply_that_could_make_it_needless() {
        assert!(may_ask_later(Column::Order, 10));
        assert!(!may_ask_later(Column::Order, 15));
        assert!(!may_ask_later(Column::Customer, 10));
    }
}
