//! Corner cases of failover and filtering that random scenarios seldom reach.
//!
//! The planner runs in the region `home`. The two other regions are called `cheap` and `expensive`. A region *owes* the
//! partitions that it was asked for and has not sent.
//!
//! The term *detour* is defined in `egress_bill/mod.rs`.

use harness::exercise::Draw;
use rand::RngExt;
use sim::Pick;

use super::super::contract::{Aggregate::*, Column::*, Comparison::*, *};
use super::super::world::cloud::MIN_ROUND_TRIP_MS;
use super::super::world::schedule::{Entry, Fault, MAX_QUERY_MS};
use super::general::{AGES_MS, FirstPrice, TableSize, add_random_table, random_query, regions_with_first_price};
use super::regions::{COLUMNS, RegionsBuilder, typical_rows};
use super::{MAX_LATENCY_MS, MIN_LATENCY_MS, Schedule};

/// Home fails, and the other replica is just too slow. Its region may fail later, while the third region is still busy.
/// Finds an error that has stopped being true by the time it is returned.
pub fn stranded(draw: &mut Draw) -> Schedule {
    let slow_region_fails = draw.index % 3 != 2;
    let age_ms = draw.case(&AGES_MS);
    // Home fails after 2 ms, so with less than that to spare, the other replica is too slow for the detour.
    let spare_ms = draw.case(&[0, 1]);
    let mut builder = regions_with_first_price(draw, FirstPrice::ExpensiveToCheap);
    let home = builder.home;
    let slow = builder.cheap;
    let busy = builder.expensive;
    // All regions are fast enough at the start. The minimum puts the second failure well after that of home.
    let slow_ms = builder.within_ms(home).max(20);
    builder.setup.answers_within_ms.extend([(slow, slow_ms), (busy, slow_ms)]);
    builder.add_partition(&[home, slow], typical_rows);
    builder.add_partition(&[slow], typical_rows);
    builder.add_partition(&[busy], typical_rows);
    builder.fail(home, Fault::RefusesAfter(MIN_ROUND_TRIP_MS));
    builder.entries.extend(slow_region_fails.then_some(Entry::Faulty(slow, Fault::RefusesAfter(slow_ms / 2))));
    builder.entries.push(Entry::Idle { until_ms: age_ms });
    builder.finish_with_random_query(slow_ms + spare_ms)
}

/// The worst case for the bill. Two regions with almost the same price may each reply before and after home fails,
/// although one reply would have been enough. The contract allows four times the best cost, so a fifth reply is too
/// much. Finds a planner that splits a detour into more subqueries than it needs.
pub fn costly_detour(draw: &mut Draw) -> Schedule {
    let mut builder = RegionsBuilder::new(draw);
    let RegionsBuilder { home, cheap, expensive, .. } = builder;
    builder.setup.prices.iter_mut().for_each(|price| price.picodollars = 100 + u64::from(price.from == expensive));
    for holders in [&[cheap, expensive][..], &[expensive], &[home, expensive]] {
        builder.add_partition(holders, |random, first_order| typical_rows(random, first_order)[..1].to_vec());
    }
    add_random_table(&mut builder, &[(1, &[home, cheap, expensive])], TableSize::Largest);
    builder.take_down(home);
    builder.finish_with_query(Vec::new(), Select::Groups { by: None, of: vec![Count] }, MAX_QUERY_MS)
}

/// Home fails, then the cheap region. The last region has just enough time or just too little, or all regions are as
/// slow as they may be. Sometimes the last region fails too, exactly at the deadline. Finds a planner that fails over
/// only once, or miscalculates the time that is left.
pub fn last_resort(draw: &mut Draw) -> Schedule {
    // A normal check has the indices 0 to 17. The remainders keep the cases apart: all regions fail in runs 2 and 14,
    // the table is large in runs 1 and 10, and only every second run with slow regions has no deadline.
    let all_fail = draw.index % 12 == 2;
    let are_all_slow = draw.index.is_multiple_of(3);
    let has_no_deadline = draw.index.is_multiple_of(6);
    let is_large = draw.index % 9 == 1;
    let first_price = draw.case(&[FirstPrice::HomeToCheap, FirstPrice::CheapToExpensive]);
    let mut builder = regions_with_first_price(draw, first_price);
    let all = [builder.home, builder.cheap, builder.expensive];
    if are_all_slow {
        builder.setup.answers_within_ms.extend(all.map(|region| (region, MAX_LATENCY_MS)));
    }
    add_random_table(&mut builder, &[(1, &all)], if is_large { TableSize::Largest } else { TableSize::Small });
    let mut needed_ms = builder.within_ms(builder.expensive);
    for region in [builder.home, builder.cheap] {
        let silent = are_all_slow || builder.random.random_bool(0.5);
        needed_ms += if silent { builder.within_ms(region) } else { MIN_ROUND_TRIP_MS };
        builder.fail(region, if silent { Fault::Silent } else { Fault::RefusesAfter(MIN_ROUND_TRIP_MS) });
    }
    let Query { filter, select, .. } = random_query(&mut builder);
    // Every needless reply shows in the bill if the result is a single row.
    let select = if is_large { Select::Groups { by: None, of: vec![Count] } } else { select };
    // Each of the three subqueries in a row may be sent 1 ms late. So only with 3 ms to spare does every correct
    // planner reach the last region, which the large runs need for their bill.
    let tight_deadlines_ms = [(2, needed_ms), (1, needed_ms - 1), (1, needed_ms + 2)];
    let deadline_ms = if is_large { needed_ms + 3 } else { builder.random.weighted(&tight_deadlines_ms) };
    let deadline_ms = if all_fail { needed_ms } else { deadline_ms };
    builder.entries.extend(all_fail.then_some(Entry::Faulty(builder.expensive, Fault::Silent)));
    builder.finish_with_query(filter, select, if has_no_deadline { u64::MAX } else { deadline_ms })
}

/// The time between the failures in successive runs of [`two_failures`]. Most are in adjacent milliseconds.
const FAILURE_GAPS_MS: [u64; 5] = [1, 0, 1, 1, 2];

/// Home and another region fail at most 2 ms apart, and each owes partitions. They may have failed in earlier queries
/// too, in either order, so that the same failures left other partitions to ask for. Finds a planner that loses
/// partitions when failures coincide.
pub fn two_failures(draw: &mut Draw) -> Schedule {
    let home_fails_first = draw.case(&[true, false]);
    let has_earlier_failures = draw.index % 3 == 1;
    let gap_ms = draw.case(&FAILURE_GAPS_MS);
    let mut builder = RegionsBuilder::new(draw);
    let RegionsBuilder { home, cheap, expensive, .. } = builder;
    let failing = if home_fails_first { [home, cheap] } else { [cheap, home] };
    let first_ms = builder.random.random_range(30..=200);
    for (region, fails_ms) in failing.into_iter().zip([first_ms, first_ms + gap_ms]) {
        let (fault, within_ms) =
            builder.random.pick(&[(Fault::Silent, fails_ms), (Fault::RefusesAfter(fails_ms), fails_ms + 1)]);
        builder.setup.answers_within_ms.insert(region, within_ms);
        builder.fail(region, fault);
    }
    for holders in [&[home, expensive][..], &[cheap, expensive], &[home, cheap, expensive]] {
        builder.add_partition(holders, |random, first_order| typical_rows(random, first_order)[..2].to_vec());
    }
    let query = Query { filter: Vec::new(), select: Select::Rows(vec![Order]), deadline_ms: MAX_QUERY_MS };
    if has_earlier_failures {
        for silent_region in failing {
            let down = failing.map(|region| (region, region == silent_region)).to_vec();
            builder.entries.push(Entry::Earlier { query: query.clone(), times: 1, down, quick: false });
        }
    }
    builder.finish_with_query(query.filter, query.select, query.deadline_ms)
}

/// How the cheap region fails in [`late_second_failure`].
#[derive(Clone, Copy)]
enum Failure {
    Silence,
    LateErrors,
    ErrorForSecondSubquery,
}

/// The cheap region owes two subqueries, and the second fails while the detour for both is under way. By then it is
/// often too late to ask again. Otherwise a needless subquery may overtake the detour. Finds a planner that reacts
/// twice to the failure of one region.
pub fn late_second_failure(draw: &mut Draw) -> Schedule {
    let failure = draw.case(&[Failure::Silence, Failure::LateErrors, Failure::ErrorForSecondSubquery]);
    // Of the four runs of a normal check, only the last has time to ask again.
    let has_time = draw.index % 5 >= 3;
    let mut builder = RegionsBuilder::new(draw);
    let all = [builder.home, builder.cheap, builder.expensive];
    // Home times out well before the cheap region, which thus gets a second subquery. The detour outlasts both.
    let home_ms = builder.random.random_range(6..=20);
    let cheap_ms = builder.random.random_range(30..=60);
    let expensive_ms = 100;
    builder.setup.answers_within_ms.extend(all.into_iter().zip([home_ms, cheap_ms, expensive_ms]));
    builder.add_partitions(1..=2, &all);
    builder.add_partitions(1..=2, &[builder.cheap, builder.expensive]);
    builder.fail(builder.home, Fault::Silent);
    let (fault, failed_ms) = match failure {
        Failure::Silence => (Fault::Silent, cheap_ms),
        Failure::LateErrors => (Fault::RefusesAfter(cheap_ms - 1), cheap_ms - 1),
        Failure::ErrorForSecondSubquery => (Fault::Stalls { refuses: true }, home_ms + MIN_ROUND_TRIP_MS),
    };
    builder.fail(builder.cheap, fault);
    builder.entries.extend(has_time.then_some(Entry::Uneven));
    // Just enough for the detour, if each of three subqueries in a row is sent 1 ms late.
    builder.finish_with_random_query(if has_time { MAX_QUERY_MS } else { failed_ms + expensive_ms + 3 })
}

/// Home has the largest table, and is so quick that all its replies arrive in the same millisecond. They are free, so a
/// planner may have asked for each partition by itself. Finds a planner that loses some of these replies.
pub fn burst(draw: &mut Draw) -> Schedule {
    let mut builder = RegionsBuilder::new(draw);
    let home = builder.home;
    builder.setup.answers_within_ms.insert(home, MIN_LATENCY_MS);
    add_random_table(&mut builder, &[(1, &[home])], TableSize::Largest);
    builder.finish_with_query(Vec::new(), Select::Groups { by: None, of: vec![Count, Sum(Order)] }, MAX_QUERY_MS)
}

/// Every comparison with every extreme value, alone and in pairs. Then ten conditions, none of which can be left out.
/// Finds a planner that simplifies or shortens filters incorrectly.
pub fn sieve(draw: &mut Draw) -> Schedule {
    let grouped = draw.case(&[false, true]);
    let mut builder = RegionsBuilder::new(draw);
    let extremes = [i64::MIN, i64::MIN + 1, -1, 0, i64::MAX - 1, i64::MAX];
    let column = builder.random.pick(&COLUMNS);
    // Two bounds on each of five columns are the ten conditions that the contract allows. The bounds only have to admit
    // the values 1 to 10 below.
    let bounds = |column| [(AtLeast, -99), (AtMost, 99)].map(|(is, value)| Condition { column, is, value });
    let mut filter = COLUMNS.map(bounds).concat();
    // For each condition there is a row that only this condition rejects.
    let row_just_outside = |(nth, bound): (i64, &Condition)| {
        COLUMNS.map(|column| if column == bound.column { bound.value + bound.value.signum() } else { nth })
    };
    let rows = (1..).zip(&filter).map(row_just_outside).chain(extremes.map(|extreme| [extreme; 5])).collect();
    builder.add_partition(&[builder.cheap], |_, _| rows);
    let extreme_conditions =
        extremes.map(|value| [AtLeast, AtMost, Equal].map(|is| Condition { column, is, value })).concat();
    let averages = Select::Groups { by: Some(column), of: COLUMNS.map(Average).repeat(2) };
    let select = if grouped { averages } else { Select::Rows(vec![Order]) };
    for condition in &extreme_conditions {
        let filter =
            std::iter::once(*condition).chain(grouped.then(|| builder.random.pick(&extreme_conditions))).collect();
        let query = Query { filter, select: select.clone(), deadline_ms: MAX_QUERY_MS };
        builder.entries.push(Entry::Earlier { query, times: 1, down: Vec::new(), quick: true });
    }
    filter.rotate_left(builder.random.random_range(0..10));
    builder.finish_with_query(filter, select, MAX_QUERY_MS)
}
