//! What is promised, and how each promise is judged from what was seen.

use std::collections::BTreeSet;

use explore::{Breach, Evidence, Verdict};
use harness::exercise::{Judge, Promise};
use render::explain::plural;

use super::cloud::show;
use super::contract::*;
use super::optimum::{self, Best};
use super::plan::evidence::{CAME, CROSSED, DOWN, SILENT};
use super::plan::{Outcome, QuerySeen, Seen, SubquerySeen, due_ms};
use super::schedules;
use super::table::{self, Words};
use super::together::routed;
use super::world::Cloud;

/// A query may cost this many times the optimum: one factor while no region fails, and one after a failure.
pub const FACTOR: u64 = 2;
pub const FACTOR_AFTER_FAILURE: u64 = 4;

/// tokio rounds every wait up to whole milliseconds.
pub const GRAIN_MS: u64 = 1;

const DETOUR: &str = "a partition is asked for elsewhere after a region has failed";
const REFUSED: &str = "a query fails";
const HURRIED: &str = "a query is answered although there is no time for the cheap region";
const ANSWERED: &str = "a query's answer has the right number of rows";
const READ_AT_HOME: &str = "a partition is read at home";

/// Every promise of the contract.
pub fn all() -> Vec<Promise<Cloud>> {
    let promise = |name, schedules, draw, judge: Judge<Seen>, needs| Promise { name, schedules, needs, draw, judge };
    vec![
        promise("a_replica_at_home_is_read_at_home", 12, schedules::at_home, at_home, &[READ_AT_HOME]),
        promise("filters_run_where_the_data_is", 6, schedules::rows_from_afar, results_only, &[CROSSED]),
        promise("aggregates_run_where_the_data_is", 6, schedules::groups_from_afar, results_only, &[CROSSED]),
        promise("the_bill_is_at_most_twice_the_optimum", 44, schedules::cheap_and_dear, bill, &[CROSSED]),
        promise("the_answer_is_that_of_a_single_machine", 26, schedules::scattered, merged, &[CAME]),
        promise("an_average_is_that_of_all_rows", 16, schedules::averages, values, &[CAME, ANSWERED]),
        promise("what_is_missing_somewhere_spoils_no_answer", 32, schedules::gaps, answer, &[CAME]),
        promise("a_sum_may_outgrow_64_bits", 20, schedules::large_sums, values, &[CAME, ANSWERED]),
        promise("every_row_counts_once", 20, schedules::replicated, once, &[CAME, ANSWERED]),
        promise("regions_are_asked_at_the_same_time", 14, schedules::everywhere, at_once, &[CROSSED]),
        promise("a_region_too_slow_for_the_deadline_is_avoided", 16, schedules::in_a_hurry, in_time, &[HURRIED, CAME]),
        promise("a_dead_region_is_routed_around", 180, schedules::anything, routed, &[DOWN, SILENT, CAME]),
        promise("the_detour_begins_at_once", 18, schedules::early_failure, detours, &[DETOUR]),
        promise("the_detour_is_cheap_too", 20, schedules::detour_prices, detour_bill, &[DETOUR]),
        promise("the_deadline_holds_to_the_millisecond", 16, schedules::short_of_time, deadline, &[SILENT]),
        promise("no_answer_is_better_than_part_of_one", 36, schedules::alone, refused, &[REFUSED, CAME]),
    ]
}

/// What was asked, in words.
fn asked(query: &Query) -> String {
    format!("the query for {}", Words(&query.select, &query.filter))
}

/// The query, unless shrinking has removed the query or the table.
fn query(seen: &Seen) -> Option<&QuerySeen> {
    seen.query.as_ref().filter(|_| !seen.table.is_empty())
}

/// Checks that a partition is read at home, unless home has failed or is too slow.
pub fn at_home(seen: &Seen, counts: &mut Evidence) -> Verdict {
    let home = seen.catalog.home;
    let Some(query) = query(seen) else { return Ok(()) };
    for sub in &seen.subqueries {
        if sub.region == home && sub.reply.is_some() {
            counts.count(READ_AT_HOME);
        }
        let gone = failed_ms(seen, home).is_some_and(|ms| ms <= sub.at_ms);
        if gone || !in_reach(seen, home, query.query.deadline_ms.saturating_sub(sub.at_ms)) {
            continue;
        }
        let held = |id: &&PartitionId| seen.catalog.replicas.get(id).is_some_and(|held| held.contains(&home));
        let Some(partition) = sub.subquery.partitions.iter().find(held).filter(|_| sub.region != home) else {
            continue;
        };
        let price = seen.catalog.price(sub.region, home);
        let breach = Breach::new(
            format!("partition {} was read in {}, although {home} has it", partition.0, sub.region),
            format!("{home} is asked for partition {}, at no cost, and no other region is", partition.0),
            format!("{} was asked for {}, at {price} p$ per byte", sub.region, show(&sub.subquery.partitions)),
        );
        return Err(breach.at(came(sub).unwrap_or(query.ended)));
    }
    Ok(())
}

fn came(sub: &SubquerySeen) -> Option<sim::EventId> {
    sub.reply.and_then(|reply| reply.came)
}

/// Checks that no reply from another region holds more than the result.
pub fn results_only(seen: &Seen, _: &mut Evidence) -> Verdict {
    let Some(query) = query(seen) else { return Ok(()) };
    let select = &query.query.select;
    for sub in seen.subqueries.iter().filter(|sub| sub.region != seen.catalog.home) {
        let Some(reply) = sub.reply else { continue };
        let fits = |query: &Query| {
            let width = table::values_needed(&query.select);
            reply.rows <= result_size(seen, query, sub).0 && reply.values <= reply.rows * width
        };
        if !fits(&query.query) && !seen.beside().any(|(other, _)| fits(&other.query)) {
            let (allowed_rows, width) = (result_size(seen, &query.query, sub).0, table::values_needed(select));
            let why = match select {
                Select::Rows(_) => "because no more pass the filter",
                Select::Groups { .. } => "one for each group",
            };
            let words = Words(&sub.subquery.select, &sub.subquery.filter);
            let sent = format!("{} with {} in all", plural(reply.rows, "row"), plural(reply.values, "value"));
            let breach = Breach::new(
                format!("{} sent {sent} across the border for {}", sub.region, asked(&query.query)),
                format!("at most {}, {why}, with {} each", plural(allowed_rows, "row"), plural(width, "value")),
                format!("{sent}: it was asked for {words}"),
            );
            return Err(breach.at(came(sub).unwrap_or(query.ended)));
        }
    }
    Ok(())
}

/// How many rows and values the result of a subquery has, if only the result crosses the border.
fn result_size(seen: &Seen, query: &Query, sub: &SubquerySeen) -> (u64, u64) {
    let partitions: BTreeSet<&PartitionId> = sub.subquery.partitions.iter().collect();
    let rows = partitions.into_iter().filter_map(|id| seen.table.get(id)).flatten();
    let rows = table::answer(rows, &query.filter, &query.select).len() as u64;
    (rows, rows * table::values_needed(&query.select))
}

/// The cost of a reply. Another promise checks whether it holds more than the result.
fn cost(seen: &Seen, query: &Query, sub: &SubquerySeen) -> Option<(u64, u64)> {
    let (_, values) = result_size(seen, query, sub);
    let bytes = table::reply_bytes(1, values).min(sub.reply?.bytes);
    Some((bytes, bytes * seen.catalog.price(sub.region, seen.catalog.home)))
}

fn within_budget(seen: &Seen, best: &Best, factor: u64) -> Verdict {
    let Some(query) = query(seen) else { return Ok(()) };
    let costs = || seen.subqueries.iter().filter_map(|sub| Some((sub, cost(seen, &query.query, sub)?)));
    // If the average bill of several callers is too high, then so is the bill of one of them.
    let cost = costs().map(|(_, (_, picodollars))| picodollars).sum::<u64>() / u64::from(seen.callers);
    let each = if seen.callers > 1 { " per caller" } else { "" };
    if cost <= best.picodollars * factor {
        return Ok(());
    }
    let home = seen.catalog.home;
    let place = |(region, partitions): &(Region, Vec<PartitionId>)| format!("{region} once for {}", show(partitions));
    let placement: Vec<String> = best.placement.iter().map(place).collect();
    let prices: Vec<String> = Region::ALL
        .iter()
        .filter(|region| **region != home)
        .map(|region| format!("{} p$ from {region}", seen.catalog.price(*region, home)))
        .collect();
    let sent = costs().map(|(sub, (bytes, picodollars))| {
        format!("{} sent {bytes} bytes for {picodollars} p$ ({})", sub.region, show(&sub.subquery.partitions))
    });
    let breach = Breach::new(
        format!("{} cost {cost} p${each}, but {} p$ would have been enough", asked(&query.query), best.picodollars),
        format!(
            "at most {factor} times {} p$, the cost of asking {}; a byte to {home} costs {}",
            best.picodollars,
            placement.join(" and "),
            prices.join(" and ")
        ),
        format!("{cost} p${each}: {}", sent.collect::<Vec<_>>().join("; ")),
    );
    let dearest = seen.subqueries.iter().filter(|sub| came(sub).is_some());
    let dearest = dearest.max_by_key(|sub| sub.reply.map_or(0, |reply| reply.picodollars));
    Err(breach.at(dearest.and_then(came).unwrap_or(query.ended)))
}

fn in_reach(seen: &Seen, region: Region, deadline_ms: u64) -> bool {
    seen.catalog.answers_within_ms[&region] <= deadline_ms
}

/// Checks that the bill of a query in which no region failed is within its bound.
pub fn bill(seen: &Seen, _: &mut Evidence) -> Verdict {
    let Some(query) = query(seen) else { return Ok(()) };
    let usable = |region| in_reach(seen, region, query.query.deadline_ms);
    optimum::best(seen, &query.query, usable).map_or(Ok(()), |best| within_budget(seen, &best, FACTOR))
}

/// Checks that the bill of a query in which regions failed is within its bound.
pub fn detour_bill(seen: &Seen, counts: &mut Evidence) -> Verdict {
    let Some(query) = query(seen) else { return Ok(()) };
    count_detours(seen, counts);
    // The failures up to the end of the query, and the time of the last one.
    let failures = Region::ALL.iter().filter_map(|region| failed_ms(seen, *region)).filter(|ms| *ms <= query.took_ms);
    let asked_ms = failures.max().map_or(0, |ms| ms + GRAIN_MS);
    let usable = |region| {
        in_reach(seen, region, query.query.deadline_ms.saturating_sub(asked_ms)) && !seen.dead.contains(&region)
    };
    optimum::best(seen, &query.query, usable).map_or(Ok(()), |best| within_budget(seen, &best, FACTOR_AFTER_FAILURE))
}

/// When a region failed in this query: at the first failure of one of its subqueries.
fn failed_ms(seen: &Seen, region: Region) -> Option<u64> {
    seen.subqueries.iter().filter(|sub| sub.region == region).filter_map(|sub| sub.failed_ms).min()
}

fn count_detours(seen: &Seen, counts: &mut Evidence) {
    let failed_ms = Region::ALL.iter().filter_map(|region| failed_ms(seen, *region)).min();
    if seen.subqueries.iter().any(|sub| sub.reply.is_some() && failed_ms.is_some_and(|ms| sub.at_ms >= ms)) {
        counts.count(DETOUR);
    }
}

fn expected(seen: &Seen, query: &QuerySeen) -> Vec<Row> {
    table::answer(seen.table.values().flatten(), &query.query.filter, &query.query.select)
}

/// Checks the answer, even for a table without partitions: a single machine has an answer for that, too.
fn answer(seen: &Seen, _: &mut Evidence) -> Verdict {
    seen.query.as_ref().map_or(Ok(()), |query| answered(seen, query))
}

/// Checks that a query got the answer of a single machine.
pub fn answered(seen: &Seen, query: &QuerySeen) -> Verdict {
    let (expected, got) = (expected(seen, query), &query.outcome);
    if matches!(got, Outcome::Returned(Ok(rows)) if table::same(rows, &expected)) {
        return Ok(());
    }
    let happened = match got {
        Outcome::Returned(Ok(_)) => format!("{} got a wrong answer", asked(&query.query)),
        Outcome::Returned(Err(error)) => {
            format!("{} failed with {error:?}, although it could have been answered", asked(&query.query))
        }
        Outcome::Never => format!("{} got no answer", asked(&query.query)),
    };
    Err(Breach::new(happened, table::show(&expected), got.to_string()).at(query.ended))
}

/// Like [`answer`], but does not judge a query that failed when a region had failed.
fn merged(seen: &Seen, counts: &mut Evidence) -> Verdict {
    match &seen.query {
        Some(query) if failed_with_a_region(seen, query) => Ok(()),
        _ => answer(seen, counts),
    }
}

fn failed_with_a_region(seen: &Seen, query: &QuerySeen) -> bool {
    !seen.dead.is_empty() && matches!(query.outcome, Outcome::Returned(Err(_)) | Outcome::Never)
}

/// Like [`merged`], but also does not judge an answer with the wrong number of rows.
fn values(seen: &Seen, counts: &mut Evidence) -> Verdict {
    let Some(query) = query(seen) else { return Ok(()) };
    match &query.outcome {
        Outcome::Returned(Ok(rows)) if rows.len() != expected(seen, query).len() => Ok(()),
        _ if failed_with_a_region(seen, query) => Ok(()),
        _ => {
            counts.count(ANSWERED);
            answer(seen, counts)
        }
    }
}

/// How many rows of the table an answer covers: its number of rows, or the sum of its counts.
fn told_of(select: &Select, rows: &[Row]) -> i128 {
    let count = |row: &Row| if let Some(Value::Int(count)) = row.last() { *count } else { 0 };
    if matches!(select, Select::Rows(_)) { rows.len() as i128 } else { rows.iter().map(count).sum() }
}

fn once(seen: &Seen, counts: &mut Evidence) -> Verdict {
    let Some(query) = query(seen) else { return Ok(()) };
    let Outcome::Returned(Ok(rows)) = &query.outcome else { return Ok(()) };
    let expected = expected(seen, query);
    let (got, should) = (told_of(&query.query.select, rows), told_of(&query.query.select, &expected));
    if got == should {
        counts.count(ANSWERED);
        return Ok(());
    }
    let breach = Breach::new(
        format!("{} reported {got} rows, but {should} pass the filter", asked(&query.query)),
        table::show(&expected),
        table::show(rows),
    );
    Err(breach.at(query.ended))
}

/// Checks that every subquery is sent when a query begins or when a region fails.
pub fn at_once(seen: &Seen, _: &mut Evidence) -> Verdict {
    let Some(query) = query(seen) else { return Ok(()) };
    let causes = || seen.subqueries.iter().filter_map(|sub| sub.failed_ms).chain(seen.starts_ms.iter().copied());
    let prompt = |sub: &&SubquerySeen| causes().any(|ms| (ms..=ms + GRAIN_MS).contains(&sub.at_ms));
    let Some(late) = seen.subqueries.iter().find(|sub| !prompt(sub)) else { return Ok(()) };
    let first = &seen.subqueries[0];
    let breach = Breach::new(
        format!(
            "{} was asked {} ms after the query began, although no region had just failed",
            late.region, late.at_ms
        ),
        "all regions are asked when the query begins; it then takes as long as the slowest region, not the sum of all",
        format!("{} at {} ms and {} at {} ms", first.region, first.at_ms, late.region, late.at_ms),
    );
    Err(breach.at(came(late).unwrap_or(query.ended)))
}

fn in_time(seen: &Seen, counts: &mut Evidence) -> Verdict {
    let Some(query) = query(seen) else { return Ok(()) };
    let deadline_ms = query.query.deadline_ms;
    let slow: Vec<String> = seen
        .catalog
        .answers_within_ms
        .iter()
        .filter(|(_, within_ms)| **within_ms > deadline_ms)
        .map(|(region, within_ms)| format!("{region} may take {within_ms} ms"))
        .collect();
    if matches!(query.outcome, Outcome::Returned(Ok(_))) && query.took_ms <= deadline_ms {
        counts.count(HURRIED);
        return Ok(());
    }
    let breach = Breach::new(
        format!("{} had no answer after {deadline_ms} ms; {}", asked(&query.query), slow.join(", ")),
        format!("an answer within {deadline_ms} ms, from regions that are fast enough"),
        format!("{} after {} ms", query.outcome, query.took_ms),
    );
    Err(breach.at(query.overdue.unwrap_or(query.ended)))
}

/// Checks that all that a failed region owed is asked for elsewhere at once.
pub fn detours(seen: &Seen, counts: &mut Evidence) -> Verdict {
    let Some(query) = query(seen) else { return Ok(()) };
    count_detours(seen, counts);
    for sub in seen.subqueries.iter().filter(|sub| sub.reply.is_none()) {
        let Some(failed_ms) = failed_ms(seen, sub.region).filter(|ms| sub.at_ms <= *ms) else { continue };
        // A planner that has its answer, or a correct error, does not ask any more regions.
        if query.took_ms < failed_ms || error_fits(seen, query) && query.took_ms <= failed_ms + GRAIN_MS {
            continue;
        }
        for id in &sub.subquery.partitions {
            detour(seen, query, sub, failed_ms, *id)?;
        }
    }
    Ok(())
}

/// A partition that a region owed when it failed is asked for elsewhere, if a region is left for it.
fn detour(seen: &Seen, query: &QuerySeen, sub: &SubquerySeen, failed_ms: u64, id: PartitionId) -> Verdict {
    let alive = |region: Region, at_ms: u64| self::failed_ms(seen, region).is_none_or(|ms| ms >= at_ms);
    let fits = |region: &Region| {
        let answers_ms = failed_ms + GRAIN_MS + seen.catalog.answers_within_ms[region];
        *region != sub.region && alive(*region, failed_ms + 2 * GRAIN_MS) && answers_ms <= query.query.deadline_ms
    };
    let held = seen.catalog.replicas.get(&id).into_iter().flatten();
    let left: Vec<Region> = held.copied().filter(fits).collect();
    let elsewhere = |other: &&SubquerySeen| {
        other.region != sub.region && other.subquery.partitions.contains(&id) && alive(other.region, failed_ms)
    };
    let again = seen.subqueries.iter().filter(elsewhere).min_by_key(|other| other.at_ms);
    let again_ms = again.map(|other| other.at_ms);
    if left.is_empty() || again_ms.is_some_and(|ms| ms <= failed_ms + GRAIN_MS) {
        return Ok(());
    }
    let when = again_ms.map_or("never".to_owned(), |ms| format!("at {ms} ms"));
    let within_ms = seen.catalog.answers_within_ms[&sub.region];
    let breach = Breach::new(
        format!("{} had failed at {failed_ms} ms, and partition {} was asked for elsewhere {when}", sub.region, id.0),
        format!(
            "{} is asked for it at {failed_ms} ms, without waiting for other replies; silence means failure after \
             {within_ms} ms",
            left.iter().map(ToString::to_string).collect::<Vec<_>>().join(" or ")
        ),
        format!("asked for elsewhere {when}; the query ended at {} ms", query.took_ms),
    );
    Err(breach.at(again.and_then(came).unwrap_or(query.ended)))
}

/// Whether a partition has arrived in full. A planner may ask for it in several subqueries at the same time.
fn delivered(seen: &Seen, id: PartitionId) -> bool {
    let subs = || seen.subqueries.iter().filter(|sub| sub.subquery.partitions.contains(&id));
    subs().filter(|sub| came(sub).is_some()).any(|one| subs().all(|sub| sub.at_ms != one.at_ms || came(sub).is_some()))
}

/// Whether the query ended with an error that was true at that time.
fn error_fits(seen: &Seen, query: &QuerySeen) -> bool {
    let Outcome::Returned(Err(error)) = query.outcome else { return false };
    let (QueryError::Unavailable(id) | QueryError::TooLate(id)) = error;
    let Some(held) = seen.catalog.replicas.get(&id).filter(|_| !delivered(seen, id)) else { return false };
    let failed = |region: &Region, by_ms: u64| failed_ms(seen, *region).is_some_and(|ms| ms <= by_ms);
    match error {
        QueryError::Unavailable(_) => held.iter().all(|region| failed(region, query.took_ms + GRAIN_MS)),
        QueryError::TooLate(_) => {
            // When the last region that owed the partition failed. The other regions had the time that was left then.
            let owed = seen.subqueries.iter().filter(|sub| sub.subquery.partitions.contains(&id));
            let lost_ms = owed.clone().filter_map(|sub| failed_ms(seen, sub.region)).filter(|ms| *ms <= query.took_ms);
            let from_ms = lost_ms.max().map_or(0, |ms| query.took_ms.min(ms + GRAIN_MS));
            let in_time = |region: &Region| in_reach(seen, *region, query.query.deadline_ms.saturating_sub(from_ms));
            // A region that fails at this very moment may count as too slow, unless it owed the partition.
            let unnoticed_ms = |region| if owed.clone().any(|sub| sub.region == region) { 0 } else { 2 * GRAIN_MS };
            !held.iter().all(|region| failed(region, query.took_ms.saturating_sub(unnoticed_ms(*region))))
                && !held.iter().any(|region| !failed(region, query.took_ms) && in_time(region))
        }
    }
}

fn deadline(seen: &Seen, _: &mut Evidence) -> Verdict {
    query(seen).map_or(Ok(()), punctual)
}

/// Checks that a query ended by its deadline.
pub fn punctual(query: &QuerySeen) -> Verdict {
    let deadline_ms = due_ms(&query.query);
    if query.took_ms <= deadline_ms {
        return Ok(());
    }
    let breach = Breach::new(
        format!("{} was not over at its deadline", asked(&query.query)),
        format!("an answer or an error after at most {deadline_ms} ms"),
        format!("{} after {} ms", query.outcome, query.took_ms),
    );
    Err(breach.at(query.overdue.unwrap_or(query.ended)))
}

/// Checks that a query has a complete answer, or an error that is true.
pub fn refused(seen: &Seen, counts: &mut Evidence) -> Verdict {
    let Some(query) = query(seen) else { return Ok(()) };
    if error_fits(seen, query) {
        counts.count(REFUSED);
        return Ok(());
    }
    // Another promise checks the deadline.
    if query.took_ms > query.query.deadline_ms {
        return Ok(());
    }
    let arrived = |id| seen.subqueries.iter().any(|sub| came(sub).is_some() && sub.subquery.partitions.contains(&id));
    let missing = seen.catalog.replicas.keys().copied().find(|id| !arrived(*id));
    let (id, happened) = match (&query.outcome, missing) {
        (Outcome::Returned(Err(error)), _) => {
            let (QueryError::Unavailable(id) | QueryError::TooLate(id)) = error;
            (*id, format!("{} ended with {error:?}, which is not true", asked(&query.query)))
        }
        // A planner need not ask for what it can know, for example that no row can pass the filter.
        (Outcome::Returned(Ok(rows)), _) if table::same(rows, &expected(seen, query)) => return Ok(()),
        (_, Some(id)) => (id, format!("{} was answered without partition {}", asked(&query.query), id.0)),
        // Another promise checks answers that are wrong although all partitions arrived.
        _ => return Ok(()),
    };
    let held = seen.catalog.replicas.get(&id).into_iter().flatten();
    let states: Vec<String> = held.map(|region| state(seen, query, *region)).collect();
    let should = format!("a complete answer, or an error that is true: for partition {}, {}", id.0, states.join(", "));
    Err(Breach::new(happened, should, query.outcome.to_string()).at(query.ended))
}

/// What was known about a region when the query ended.
fn state(seen: &Seen, query: &QuerySeen, region: Region) -> String {
    let within_ms = seen.catalog.answers_within_ms[&region];
    match failed_ms(seen, region).filter(|ms| *ms <= query.took_ms) {
        Some(ms) => format!("{region} had failed at {ms} ms"),
        None => format!("{region} had not failed and answers within {within_ms} ms"),
    }
}
