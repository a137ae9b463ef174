//! Rules about the result of a query. It is the answer that a single machine with the whole table would give, or an
//! error that is true when it is returned.
//!
//! A run may have several queries. The rules judge its `main_query`, and count times from the start of that.

use std::collections::BTreeSet;

use explore::{Evidence, Verdict, Violation};
use render::explain::plural;

use super::super::contract::*;
use super::super::world::history::{History, Outcome, QueryRecord};
use super::super::world::table::{self, QueryText};
use super::{ANSWERED, REFUSED, TOLERANCE_MS, arrival, describe_query, failed_ms, is_fast_enough, main_query, titles};

/// The fine print that allows a table without partitions or rows, and a query that selects nothing.
const LIMITS_OF_THE_DATA: &str = "Limits of the data";

/// The correct answer to a query.
fn expected(history: &History, query: &QueryRecord) -> Vec<Row> {
    table::answer(history.table.values().flatten(), &query.query.filter, &query.query.select)
}

/// Checks the answer, even for a table without partitions: a single machine has an answer for that, too.
pub fn answer(history: &History, _: &mut Evidence) -> Verdict {
    let Some(query) = &history.query else { return Ok(()) };
    // A partition in which no row passes the filter. It only decides the title of the report.
    let has_a_gap = history
        .table
        .values()
        .any(|rows| table::answer(rows, &query.query.filter, &Select::Rows(Vec::new())).is_empty());
    answered(if has_a_gap { titles::GAPS } else { titles::ANSWER }, history, query)
}

/// Checks that a query got the answer of a single machine.
pub fn answered(title: &'static str, history: &History, query: &QueryRecord) -> Verdict {
    let expected = expected(history, query);
    let got = &query.outcome;
    if matches!(got, Outcome::Returned(Ok(rows)) if table::same(rows, &expected)) {
        return Ok(());
    }
    let (wanted, actual) = match got {
        Outcome::Returned(Ok(rows)) => describe_difference(&expected, rows),
        _ => (table::brief(&expected), got.to_string()),
    };
    let what = match got {
        Outcome::Returned(Ok(_)) => "returned a wrong answer".to_owned(),
        Outcome::Returned(Err(error)) => format!("failed with {error:?}, although it could have been answered"),
        Outcome::Never => "never returned".to_owned(),
    };
    let select = &query.query.select;
    let violation = if history.table.values().all(Vec::is_empty) {
        let lacking = if history.table.is_empty() { "partitions" } else { "rows" };
        // Without rows the answer does not depend on the filter, so the sentence leaves it out.
        let happened = format!("the table has no {lacking}, and the query for `{}` {what}", QueryText(select, &[]));
        let why = match select {
            Select::Groups { by: None, .. } => ": without `by` there is always one group, even if there are no rows",
            _ => "",
        };
        Violation::of(title, happened, wanted + why, actual).by_fine_print(LIMITS_OF_THE_DATA)
    } else {
        let violation = Violation::of(title, format!("{} {what}", describe_query(&query.query)), wanted, actual);
        if selects_nothing(select) { violation.by_fine_print(LIMITS_OF_THE_DATA) } else { violation }
    };
    Err(violation.at(query.ended))
}

/// Whether a query has no columns, or no aggregates.
fn selects_nothing(select: &Select) -> bool {
    match select {
        Select::Rows(columns) => columns.is_empty(),
        Select::Groups { of, .. } => of.is_empty(),
    }
}

/// Two answers in words. Of long ones, only the rows at which they begin to differ are shown.
fn describe_difference(expected: &[Row], actual: &[Row]) -> (String, String) {
    const SHOWN: usize = 3;
    let expected = table::sorted(expected);
    let actual = table::sorted(actual);
    let equal = expected.chunks(1).zip(actual.chunks(1)).take_while(|(one, other)| table::same(one, other)).count();
    let describe = |rows: &[Row]| {
        if expected.len().max(actual.len()) <= SHOWN {
            return table::show(rows);
        }
        let some = table::show(&rows[equal..rows.len().min(equal + SHOWN)]);
        format!("{}; in sorted order, starting at row {}: {some}", plural(rows.len() as u64, "row"), equal + 1)
    };
    (describe(&expected), describe(&actual))
}

/// Like [`answer`], but does not judge a query that failed when a region had failed. Failover has checks of its own.
pub fn answer_unless_a_region_failed(history: &History, _: &mut Evidence) -> Verdict {
    match &history.query {
        Some(query) if !failed_with_a_region(history, query) => answered(titles::ANSWER, history, query),
        _ => Ok(()),
    }
}

fn failed_with_a_region(history: &History, query: &QueryRecord) -> bool {
    !history.dead.is_empty() && matches!(query.outcome, Outcome::Returned(Err(_)) | Outcome::Never)
}

/// Like [`answer_unless_a_region_failed`], but also does not judge an answer with the wrong number of rows. The checks
/// of averages and large sums use it, and should not fail for a mistake that another check names.
pub fn values_are_right(history: &History, evidence: &mut Evidence) -> Verdict {
    let Some(query) = main_query(history) else { return Ok(()) };
    match &query.outcome {
        Outcome::Returned(Ok(rows)) if rows.len() != expected(history, query).len() => Ok(()),
        _ if failed_with_a_region(history, query) => Ok(()),
        _ => {
            evidence.count(ANSWERED);
            answered(title_of_wrong_values(history, query), history, query)
        }
    }
}

/// The title of the violation for an answer with the right number of rows, by the values that are wrong in it.
fn title_of_wrong_values(history: &History, query: &QueryRecord) -> &'static str {
    let Outcome::Returned(Ok(rows)) = &query.outcome else { return titles::ANSWER };
    let [expected, got] = [&expected(history, query), rows].map(|rows| table::sorted(rows).concat());
    let wrong = expected.iter().zip(&got).filter(|(one, other)| !table::same(&[vec![**one]], &[vec![**other]]));
    let wrong = Vec::from_iter(wrong.map(|(expected, _)| *expected));
    if expected.len() != got.len() {
        titles::ANSWER
    } else if wrong.iter().any(|value| matches!(value, Value::Int(sum) if i64::try_from(*sum).is_err())) {
        titles::LARGE_SUM
    } else if wrong.iter().any(|value| matches!(value, Value::Float(_))) {
        titles::AVERAGE
    } else {
        titles::ANSWER
    }
}

/// How many rows of the table an answer covers: its number of rows, or the sum of its counts. In the scenarios of
/// [`rows_count_once`], the count is the last value of a group.
fn rows_covered(select: &Select, rows: &[Row]) -> i128 {
    let count = |row: &Row| if let Some(Value::Int(count)) = row.last() { *count } else { 0 };
    if matches!(select, Select::Rows(_)) { rows.len() as i128 } else { rows.iter().map(count).sum() }
}

/// Checks that an answer covers as many rows as pass the filter, however many replicas they have.
pub fn rows_count_once(history: &History, evidence: &mut Evidence) -> Verdict {
    let Some(query) = main_query(history) else { return Ok(()) };
    let Outcome::Returned(Ok(rows)) = &query.outcome else { return Ok(()) };
    let expected = expected(history, query);
    let got = rows_covered(&query.query.select, rows);
    let wanted = rows_covered(&query.query.select, &expected);
    if got == wanted {
        evidence.count(ANSWERED);
        return Ok(());
    }
    let happened =
        format!("the answer to {} covers {got} rows, but {wanted} pass the filter", describe_query(&query.query));
    let (expected, actual) = describe_difference(&expected, rows);
    Err(Violation::of(titles::EACH_ROW_ONCE, happened, expected, actual).at(query.ended))
}

/// Whether a partition has arrived in full. A planner may ask for it in several subqueries at the same time.
fn delivered(history: &History, id: PartitionId) -> bool {
    let requests = || history.subqueries.iter().filter(|sub| sub.subquery.partitions.contains(&id));
    requests()
        .filter(|sub| arrival(sub).is_some())
        .any(|one| requests().all(|sub| sub.at_ms != one.at_ms || arrival(sub).is_some()))
}

/// Whether the query ended with an error that was true at that time.
pub fn error_is_true(history: &History, query: &QueryRecord) -> bool {
    let Outcome::Returned(Err(error)) = query.outcome else { return false };
    let (QueryError::Unavailable(id) | QueryError::TooLate(id)) = error;
    let Some(holders) = history.catalog.replicas.get(&id) else { return false };
    if delivered(history, id) {
        return false;
    }
    let failed = |region: &Region, by_ms: u64| failed_ms(history, *region).is_some_and(|ms| ms <= by_ms);
    match error {
        QueryError::Unavailable(_) => holders.iter().all(|region| failed(region, query.took_ms + TOLERANCE_MS)),
        QueryError::TooLate(_) => is_too_late(history, query, id, holders),
    }
}

/// Whether `TooLate` is true of a partition: some of its replicas have not failed, and none of those is fast enough.
fn is_too_late(history: &History, query: &QueryRecord, id: PartitionId, holders: &BTreeSet<Region>) -> bool {
    let has_failed_by = |region, by_ms: u64| failed_ms(history, region).is_some_and(|ms| ms <= by_ms);
    let requests = || history.subqueries.iter().filter(|sub| sub.subquery.partitions.contains(&id));
    // The other replicas had the time that was left after the last failure of a region that was asked for it.
    let failures_ms = requests().filter_map(|sub| failed_ms(history, sub.region)).filter(|ms| *ms <= query.took_ms);
    let failover_ms = failures_ms.max().map_or(0, |ms| query.took_ms.min(ms + TOLERANCE_MS));
    let left_ms = query.query.deadline_ms.saturating_sub(failover_ms);
    let is_usable =
        |&region: &Region| !has_failed_by(region, query.took_ms) && is_fast_enough(history, region, left_ms);
    let is_known_to_have_failed = |&region: &Region| {
        // A region that has only just failed may count as too slow, unless it was asked for the partition. The planner
        // may overlook a failure for 1 ms (fine print "Tolerance"), so only one from 2 ms ago is certainly known.
        let unnoticed_ms = if requests().any(|sub| sub.region == region) { 0 } else { 2 * TOLERANCE_MS };
        has_failed_by(region, query.took_ms.saturating_sub(unnoticed_ms))
    };
    !holders.iter().all(is_known_to_have_failed) && !holders.iter().any(is_usable)
}

/// Checks that a query has a complete answer, or an error that is true.
pub fn refused(history: &History, evidence: &mut Evidence) -> Verdict {
    complete_or_refused(titles::NO_PARTIAL_ANSWER, history, evidence)
}

/// Checks what [`refused`] does. `too_slow_title` is the title if the answer lacks a partition with only slow replicas.
pub fn complete_or_refused(too_slow_title: &'static str, history: &History, evidence: &mut Evidence) -> Verdict {
    let Some(query) = main_query(history) else { return Ok(()) };
    if error_is_true(history, query) {
        evidence.count(REFUSED);
        return Ok(());
    }
    // Another rule checks the deadline.
    if query.took_ms > query.query.deadline_ms {
        return Ok(());
    }
    let arrived =
        |id| history.subqueries.iter().any(|sub| arrival(sub).is_some() && sub.subquery.partitions.contains(&id));
    let missing = history.catalog.replicas.keys().copied().find(|id| !arrived(*id));
    let (id, happened) = match (&query.outcome, missing) {
        (Outcome::Returned(Err(error)), _) => {
            let (QueryError::Unavailable(id) | QueryError::TooLate(id)) = error;
            (*id, format!("{} failed with {error:?}, but that error does not apply", describe_query(&query.query)))
        }
        // A planner need not ask for what it can know, for example that no row can pass the filter.
        (Outcome::Returned(Ok(rows)), _) if table::same(rows, &expected(history, query)) => return Ok(()),
        (Outcome::Never, Some(id)) => (id, format!("{} never returned", describe_query(&query.query))),
        (_, Some(id)) => {
            (id, format!("{} returned an answer without partition {}", describe_query(&query.query), id.0))
        }
        // Another rule checks answers that are wrong although all partitions arrived.
        _ => return Ok(()),
    };
    let holders = history.catalog.replicas.get(&id).into_iter().flatten();
    let is_too_slow = holders.clone().all(|region| !is_fast_enough(history, *region, query.query.deadline_ms));
    let is_answered = matches!(query.outcome, Outcome::Returned(Ok(_)));
    let title = if is_answered && is_too_slow { too_slow_title } else { titles::NO_PARTIAL_ANSWER };
    let states: Vec<String> = holders.map(|region| describe_region(history, query, *region)).collect();
    let states = if states.is_empty() { "no region has a replica".to_owned() } else { states.join(", ") };
    let wanted = format!("a complete answer, or an accurate error (partition {}: {states})", id.0);
    Err(Violation::of(title, happened, wanted, query.outcome.to_string()).at(query.ended))
}

/// Describes the state of a region when the query ended.
fn describe_region(history: &History, query: &QueryRecord, region: Region) -> String {
    let within_ms = history.catalog.answers_within_ms[&region];
    match failed_ms(history, region).filter(|ms| *ms <= query.took_ms) {
        Some(ms) => format!("{region} had failed at {} ms", query.run_ms(ms)),
        None => format!("{region} had not failed and replies within {within_ms} ms"),
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use sim::EventId;

    use super::super::super::world::table::StoredRow;
    use super::*;

    /// The violation of a planner that answers a count with no row, over a table with these partitions.
    fn no_row_for_a_count(partitions: Vec<Vec<StoredRow>>) -> Violation {
        let filter = vec![Condition { column: Column::Items, is: Comparison::AtMost, value: 1 }];
        let select = Select::Groups { by: None, of: vec![Aggregate::Count] };
        let query = QueryRecord {
            query: Query { filter, select, deadline_ms: 0 },
            began_ms: 0,
            took_ms: 0,
            has_met_a_failure: false,
            ended: EventId(0),
            overdue: None,
            outcome: Outcome::Returned(Ok(Vec::new())),
        };
        let history = History {
            catalog: Catalog {
                home: Region::ALL[0],
                replicas: BTreeMap::new(),
                answers_within_ms: BTreeMap::new(),
                prices: Vec::new(),
            },
            table: (0..).map(PartitionId).zip(partitions).collect(),
            dead: BTreeSet::new(),
            query: Some(query),
            callers: 1,
            others: Vec::new(),
            starts_ms: vec![0],
            subqueries: Vec::new(),
            earlier: Vec::new(),
        };
        answer(&history, &mut Evidence::default()).expect_err("a count has a row")
    }

    #[test]
    fn an_empty_table_is_named_with_the_fine_print_that_allows_it() {
        for (partitions, lacking) in [(Vec::new(), "partitions"), (vec![Vec::new()], "rows")] {
            let violation = no_row_for_a_count(partitions);
            let happened = format!("the table has no {lacking}, and the query for `count` returned a wrong answer");
            assert_eq!(violation.happened, happened);
            assert_eq!(violation.fine_print, Some("Limits of the data"));
        }
    }

    #[test]
    fn over_a_table_with_rows_the_filter_is_named_and_no_fine_print() {
        let violation = no_row_for_a_count(vec![vec![StoredRow::default()]]);
        assert_eq!(violation.happened, "the query for `count where items <= 1` returned a wrong answer");
        assert_eq!(violation.fine_print, None);
    }
}
