//! Scenarios in which the planner has other queries besides the main query. They run before it (`Entry::Earlier`) or
//! concurrently with it (`Entry::Beside`), and find state that leaks from one query into another, such as cached plans
//! or failures.
//!
//! The planner runs in the region `home`. Of the two other regions, `cheap` is slow and `expensive` is fast.
//!
//! The terms *main query* and *detour* are defined in `egress_bill/mod.rs`.

use harness::exercise::Draw;
use harness::processes::extremes::any_length;
use rand::RngExt;
use sim::Pick;

use super::super::contract::{Aggregate::*, Column::*, Comparison::*, *};
use super::super::world::cloud::MIN_ROUND_TRIP_MS;
use super::super::world::schedule::{Entry, Fault, MAX_QUERY_MS, due_ms};
use super::general::{
    FirstPrice, TableSize, add_random_table, random_query, regions_with_first_price, similar_query, single_query,
};
use super::regions::{COLUMNS, RegionsBuilder};
use super::{MAX_IDLE_MS, MAX_LATENCY_MS, MAX_OTHER_QUERIES, Schedule};

/// The cases of [`outage`].
#[derive(PartialEq)]
enum Outage {
    OfHomeEarlier,
    OfLastReplicaEarlier,
    UnderConcurrentQueries,
}

/// A region is down for as many queries as possible: earlier ones that differ, or equal ones at the same time.
/// Sometimes no other region can replace it, so that all earlier queries fail. Finds a planner that avoids a region
/// after many failures.
pub fn outage(draw: &mut Draw) -> Schedule {
    // `released_runs.txt` gives this scenario the indices 0, 2 and 3, so each case gets one run.
    let case = match draw.index % 4 {
        0 => Outage::OfHomeEarlier,
        2 => Outage::OfLastReplicaEarlier,
        _ => Outage::UnderConcurrentQueries,
    };
    let mut builder = RegionsBuilder::new(draw);
    let region = if case == Outage::OfHomeEarlier { builder.home } else { builder.cheap };
    builder.add_partitions(3..=4, &[region, builder.expensive]);
    builder.add_partition(&[builder.expensive], |_, _| Vec::new());
    let query = Query { filter: Vec::new(), select: Select::Rows(vec![Order, Cents]), deadline_ms: MAX_QUERY_MS };
    if case == Outage::UnderConcurrentQueries {
        builder.take_down(region);
        builder.entries.push(Entry::Crowd { others: MAX_OTHER_QUERIES });
        return builder.finish_with_random_query(query.deadline_ms);
    }
    if case == Outage::OfLastReplicaEarlier {
        builder.add_partition(&[region], |_, _| Vec::new());
    }
    let nth_filter = |nth: u32| vec![Condition { column: Cents, is: AtLeast, value: 100 * i64::from(nth) }];
    for nth in 0..MAX_OTHER_QUERIES {
        let silent = nth >= MAX_OTHER_QUERIES / 2;
        let query = Query { filter: nth_filter(nth), ..query.clone() };
        builder.entries.push(Entry::Earlier { query, times: 1, down: vec![(region, silent)], quick: true });
    }
    builder.finish_with_query(nth_filter(0), query.select, query.deadline_ms)
}

/// Queries that differ from the main query in a single detail, before it or at the same time. Finds a cache of answers
/// whose key leaves out that detail.
pub fn twins(draw: &mut Draw) -> Schedule {
    let is_concurrent = draw.case(&[false, true]);
    let mut builder = regions_with_first_price(draw, FirstPrice::HomeToCheap);
    builder.add_partitions(1..=2, &[builder.cheap]);
    let query_with = |condition, by, aggregates: [Aggregate; 2]| Query {
        filter: vec![Condition { column: Cents, is: AtLeast, value: 0 }, condition],
        select: Select::Groups { by: Some(by), of: aggregates.to_vec() },
        deadline_ms: MAX_QUERY_MS,
    };
    // 49 is the middle one of the three countries, so each change of this condition selects other rows.
    let condition = Condition { column: Country, is: AtMost, value: 49 };
    let aggregates = [Count, Sum(Cents)];
    let main_query = query_with(condition, Items, aggregates);
    let twins = [
        query_with(Condition { column: Order, ..condition }, Items, aggregates),
        query_with(Condition { is: AtLeast, ..condition }, Items, aggregates),
        query_with(Condition { value: condition.value + (1 << 32), ..condition }, Items, aggregates),
        query_with(condition, Items, [Sum(Cents), Count]),
        query_with(condition, Items, [Count, Sum(Items)]),
        query_with(condition, Items, [Count, Average(Cents)]),
        query_with(condition, Country, aggregates),
    ];
    for query in twins {
        builder.entries.push(if is_concurrent {
            Entry::Beside { query, after_ms: 0 }
        } else {
            Entry::Earlier { query, times: 1, down: Vec::new(), quick: false }
        });
    }
    builder.finish_with_query(main_query.filter, main_query.select, main_query.deadline_ms)
}

/// Of two queries, only one has a tight deadline, so they need different regions, at the start or for a detour. They
/// run in turn or together. Finds a planner that reuses a choice of replicas under another deadline.
pub fn other_deadline(draw: &mut Draw) -> Schedule {
    let mut cases = draw.cases();
    let is_main_hurried = cases.next(&[false, true]);
    let is_concurrent = cases.next(&[false, true]);
    let is_home_down = cases.next(&[false, true]);
    let mut builder = RegionsBuilder::new(draw);
    let RegionsBuilder { home, cheap, expensive, .. } = builder;
    let holders: &[Region] = if is_home_down { &[home, cheap, expensive] } else { &[cheap, expensive] };
    builder.add_partitions(4..=5, holders);
    let down = is_home_down.then(|| (builder.home, builder.random.random_bool(0.5)));
    builder.entries.extend(down.map(|(region, silent)| Entry::Faulty(region, Fault::down(silent))));
    // Enough for home to time out and the expensive region to answer, with a margin for subqueries that are 1 ms late.
    // That is at most 113 ms, and the cheap region needs at least 150 ms.
    let tight_ms = builder.within_ms(builder.home) + builder.within_ms(builder.expensive) + 3;
    let main_deadline_ms = if is_main_hurried { tight_ms } else { MAX_QUERY_MS };
    let deadline_ms = if is_main_hurried { MAX_QUERY_MS } else { tight_ms };
    let query = Query { filter: Vec::new(), select: Select::Rows(COLUMNS.to_vec()), deadline_ms };
    // Queries that run together share a bill. A small answer leaves the other query no room to waste money.
    let beside = Entry::Beside { query: Query { select: Select::Rows(Vec::new()), ..query.clone() }, after_ms: 2 };
    builder.entries.push(if is_concurrent {
        beside
    } else {
        Entry::Earlier { query, times: 1, down: Vec::from_iter(down), quick: false }
    });
    builder.finish_with_query(Vec::new(), Select::Rows(COLUMNS.to_vec()), main_deadline_ms)
}

/// The failure in which the two queries of [`other_luck`] differ. A brief outage hits only the main query.
#[derive(Clone, Copy, PartialEq)]
enum Difference {
    /// Home is silent in one query, and returns an error in the other.
    HomeFailsDifferently,
    HomeBrieflyDown,
    CheapBrieflyDown,
    OnlyReplicaBrieflyDown,
}

/// Two queries have the same deadline, but a region fails in only one of them, or fails later in one of them. Finds a
/// planner that applies the failure or the detour of one query to another.
pub fn other_luck(draw: &mut Draw) -> Schedule {
    use Difference::*;
    let mut cases = draw.cases();
    let silent = cases.next(&[false, true]);
    let difference = cases.next(&[HomeFailsDifferently, HomeBrieflyDown, CheapBrieflyDown, OnlyReplicaBrieflyDown]);
    let mut builder = RegionsBuilder::new(draw);
    let RegionsBuilder { home, cheap, expensive, .. } = builder;
    let holders = match difference {
        HomeFailsDifferently | HomeBrieflyDown => vec![home, cheap, expensive],
        CheapBrieflyDown => vec![cheap, expensive],
        OnlyReplicaBrieflyDown => vec![cheap],
    };
    builder.add_partitions(4..=5, &holders);
    let failing = holders[0];
    let within_ms = builder.within_ms(failing);
    let all_columns = Select::Rows(COLUMNS.to_vec());
    if difference == HomeFailsDifferently {
        // With this deadline, the cheap region is in time after an error from home, but not after its silence.
        let deadline_ms = within_ms + builder.within_ms(cheap) - 1;
        let query = Query { filter: Vec::new(), select: all_columns.clone(), deadline_ms };
        builder.entries.push(Entry::Earlier { query, times: 1, down: vec![(home, !silent)], quick: false });
        builder.fail(home, if silent { Fault::Silent } else { Fault::RefusesAfter(MIN_ROUND_TRIP_MS) });
        return builder.finish_with_query(Vec::new(), all_columns, deadline_ms);
    }
    let has_detour = difference != OnlyReplicaBrieflyDown;
    let query = Query { filter: Vec::new(), select: all_columns.clone(), deadline_ms: MAX_QUERY_MS };
    // The outage meets only the first subqueries, even if they are sent 1 ms late. If there is a detour, the other
    // query begins just after that has begun at the latest.
    builder.fail(failing, Fault::DownUntil { ms: MIN_ROUND_TRIP_MS, silent });
    builder.entries.push(Entry::Beside { query, after_ms: if has_detour { within_ms + 2 } else { MIN_ROUND_TRIP_MS } });
    // Queries that run together share a bill, so the query with the detour has a small answer.
    builder.finish_with_query(Vec::new(), if has_detour { Select::Rows(Vec::new()) } else { all_columns }, MAX_QUERY_MS)
}

/// A region fails in one query, and is up for the queries that begin during it. They need it when home fails, too.
/// Finds a set of failed regions that is shared between queries.
pub fn blip(draw: &mut Draw) -> Schedule {
    let mut builder = regions_with_first_price(draw, FirstPrice::CheapToExpensive);
    let home = builder.home;
    let region = builder.random.pick(&[builder.cheap, builder.expensive]);
    let within_ms = builder.within_ms(region);
    builder
        .setup
        .answers_within_ms
        .insert(home, builder.random.pick(&[within_ms, (2 * within_ms).min(MAX_LATENCY_MS)]));
    add_random_table(&mut builder, &[(2, &[home, region]), (1, &[region])], TableSize::Small);
    builder.take_down(home);
    builder.entries.push(Entry::Faulty(
        region,
        Fault::DownUntil { ms: MIN_ROUND_TRIP_MS, silent: builder.random.random_bool(0.5) },
    ));
    let main_query = random_query(&mut builder);
    let query = Query { deadline_ms: MAX_QUERY_MS, ..similar_query(&mut builder, &main_query) };
    builder.entries.push(Entry::Beside { query, after_ms: builder.random.pick(&[MIN_ROUND_TRIP_MS, within_ms / 2]) });
    // The first query has no time to ask the region again, so it never hears from a region that has failed.
    builder.finish_with_query(main_query.filter, main_query.select, within_ms)
}

/// A region is down for any number of queries. The last query comes after any pause, and meets any faults. Finds a
/// planner that remembers failures for some time.
pub fn any_lengths(draw: &mut Draw) -> Schedule {
    let mut schedule = single_query(draw);
    let random = &mut draw.random;
    let Some(Entry::Ask { home, query }) = schedule.entries.pop() else { unreachable!("the query comes last") };
    let times = any_length(random, 4, MAX_OTHER_QUERIES.into()) as u32;
    let down = vec![(random.pick(&Region::ALL), random.random())];
    // The pause outlasts every earlier subquery, which could otherwise seem to belong to the last query.
    let until_ms = u64::from(times) * due_ms(&query) + any_length(random, MAX_LATENCY_MS + 1_000, MAX_IDLE_MS);
    schedule.entries.extend([
        Entry::Earlier { query: query.clone(), times, down, quick: false },
        Entry::Idle { until_ms },
        Entry::Ask { home, query },
    ]);
    schedule
}
