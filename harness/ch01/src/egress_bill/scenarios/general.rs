//! Random scenarios, and generators for random tables and queries. Each dimension is drawn independently, often at a
//! limit of the contract. Lists of plain numbers are a spread from small to large.
//!
//! The planner runs in the region `home`. The two other regions are called `cheap` and `expensive`.
//!
//! The term *main query* is defined in `egress_bill/mod.rs`.

use harness::exercise::Draw;
use rand::RngExt;
use sim::{Pick, Random};

use super::super::contract::{Aggregate::*, Column::*, Comparison::*, *};
use super::super::world::schedule::{Entry, Fault, MAX_QUERY_MS};
use super::super::world::table::StoredRow;
use super::regions::{COLUMNS, FIRST_BULK_ORDER, RegionsBuilder};
use super::{
    Home, MAX_IDLE_MS, MAX_LATENCY_MS, MAX_OTHER_QUERIES, MAX_PARTITION_ROWS, MAX_PARTITIONS, MAX_PRICE,
    MIN_LATENCY_MS, Schedule,
};

/// Ages of a planner at which a 32-bit clock of microseconds or milliseconds is about to overflow, or has long done so.
pub(super) const AGES_MS: [u64; 5] = [(1 << 31) / 1_000, (1 << 32) / 1_000, (1 << 31) - 1, (1 << 32) - 1, MAX_IDLE_MS];

/// The size of a random table.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum TableSize {
    /// Up to eight partitions of a few rows.
    Small,
    /// As many partitions as the contract allows, one of them with as many rows as it allows.
    Largest,
}

/// When the planner gets queries other than the main one.
#[derive(Clone, Copy)]
enum OtherQueries {
    Earlier,
    Concurrent,
    Never,
}

/// Any table, faults and queries within the limits. Finds bugs that need a combination of them. The extremes that are
/// slow to run are chosen by index, so that every seed has the same number of them.
pub fn anything(draw: &mut Draw) -> Schedule {
    // Each modulus says how rare a case is. The remainders are arbitrary, but replay tokens depend on them.
    let has_no_partitions = draw.index % 18 == 15;
    let has_quick_replies = draw.index.is_multiple_of(4);
    let earlier_outages = 1 + draw.index as usize / 2 % Region::ALL.len();
    let size = if draw.index % 11 == 5 { TableSize::Largest } else { TableSize::Small };
    let is_crowded = draw.index % 43 == 20;
    let mut builder = table_and_faults(draw, size);
    let mut main_query = random_query(&mut builder);
    if has_no_partitions {
        builder.entries.retain(|entry| !matches!(entry, Entry::Partition { .. }));
    }
    if size == TableSize::Largest && builder.random.random_bool(0.6) {
        // The longest answers have a row or a group for each order.
        main_query.filter.clear();
        if let Select::Groups { by, .. } = &mut main_query.select {
            *by = Some(Order);
        }
    }
    let mut earlier_count = 0;
    let mut concurrent_count = 0;
    match builder.random.weighted(&[
        (2, OtherQueries::Earlier),
        (2, OtherQueries::Concurrent),
        (4, OtherQueries::Never),
    ]) {
        _ if is_crowded => concurrent_count = MAX_OTHER_QUERIES,
        OtherQueries::Earlier => earlier_count = builder.random.pick(&[1, 2, 5]),
        OtherQueries::Concurrent => {
            earlier_count = builder.random.weighted(&[(2, 0), (1, 1)]);
            concurrent_count = builder.random.pick(&[1, 2, 3]);
        }
        OtherQueries::Never => {}
    }
    if earlier_count > 0 {
        add_earlier_queries(&mut builder, &mut main_query, earlier_count, earlier_outages, has_quick_replies);
    }
    for _ in 0..concurrent_count {
        let region = builder.any_region();
        let within_ms = builder.within_ms(region);
        let after_ms = if is_crowded { 0 } else { builder.random.pick(&[0, 2, within_ms / 2, within_ms]) };
        let query = similar_query(&mut builder, &main_query);
        builder.entries.push(Entry::Beside { query, after_ms });
    }
    let until_ms = builder.random.pick(&AGES_MS);
    builder.entries.extend(builder.random.random_bool(0.25).then_some(Entry::Idle { until_ms }));
    builder.finish_with_query(main_query.filter, main_query.select, main_query.deadline_ms)
}

/// Asks a similar query several times before the main one. Usually `outages` regions are down then. With `quick`, the
/// others answer at once.
fn add_earlier_queries(
    builder: &mut RegionsBuilder<'_>,
    main_query: &mut Query,
    times: u32,
    outages: usize,
    quick: bool,
) {
    let first_down = builder.any_region() as usize;
    let silent = builder.random.random_bool(0.5);
    let outages = if builder.random.random_bool(0.7) { outages } else { 0 };
    let down = Region::ALL.into_iter().cycle().skip(first_down).take(outages).map(|region| (region, silent)).collect();
    let mut query = similar_query(builder, main_query);
    if quick {
        // A planner can learn from quick replies only if there is time to ask.
        query.deadline_ms = MAX_QUERY_MS;
        main_query.deadline_ms = MAX_QUERY_MS;
    }
    builder.entries.push(Entry::Earlier { query, times, down, quick });
}

/// The faster region costs just over `factor` times as much as the other, at the lowest or the highest prices. Finds a
/// planner that rounds prices, or trades them against latency.
pub fn close_prices(draw: &mut Draw, factor: u64, home: Home) -> Schedule {
    let is_home_down = home == Home::Down;
    let mut cases = draw.cases();
    // The second is the highest for which the other price, `factor * low_price + 1`, is within the limit.
    let low_price = cases.next(&[1, MAX_PRICE / factor - 1]);
    // A planner that sees a tie may take the first region or the last.
    let cheap_sorts_first = cases.next(&[false, true]);
    let mut builder = RegionsBuilder::new(draw);
    let mut remote = [builder.cheap, builder.expensive];
    remote.sort();
    if !cheap_sorts_first {
        remote.reverse();
    }
    let [cheap, expensive] = remote;
    // No gain in time is worth the higher price.
    builder.setup.answers_within_ms.extend([(cheap, MAX_LATENCY_MS), (expensive, MIN_LATENCY_MS)]);
    for price in &mut builder.setup.prices {
        price.picodollars = if price.from == expensive { factor * low_price + 1 } else { low_price };
    }
    let holders: &[Region] = if is_home_down { &[builder.home, cheap, expensive] } else { &remote };
    builder.add_partitions(1..=2, holders);
    builder.entries.extend(is_home_down.then_some(Entry::Faulty(builder.home, Fault::Refuses)));
    builder.finish_with_random_query(MAX_QUERY_MS)
}

/// Any small table and any faults, with a single query. Finds untrue errors and costly failovers.
pub fn single_query(draw: &mut Draw) -> Schedule {
    let mut builder = table_and_faults(draw, TableSize::Small);
    let main_query = random_query(&mut builder);
    builder.finish_with_query(main_query.filter, main_query.select, main_query.deadline_ms)
}

/// No faults and plenty of time. Most partitions leave a choice, and the more expensive region may be needed anyway.
/// Finds a choice of replicas that costs more than the contract allows.
pub fn shopping(draw: &mut Draw) -> Schedule {
    let mut builder = random_regions(draw);
    let remote = [builder.cheap, builder.expensive];
    let only_expensive = [builder.expensive];
    add_random_table(&mut builder, &[(2, &remote), (1, &only_expensive)], TableSize::Small);
    let mut main_query = random_query(&mut builder);
    if let Select::Groups { by: Some(by), .. } = &mut main_query.select {
        // Partitions share no groups of this column, so each partition adds to a reply.
        *by = builder.random.pick(&[*by, Order]);
    }
    builder.finish_with_query(main_query.filter, main_query.select, MAX_QUERY_MS)
}

/// The direction whose price the catalog lists first, in the order in which [`RegionsBuilder::new`] lists them. It
/// varies to find a planner that takes the first price that mentions a region.
#[derive(Clone, Copy)]
pub(super) enum FirstPrice {
    CheapToHome,
    ExpensiveToHome,
    HomeToCheap,
    HomeToExpensive,
    CheapToExpensive,
    ExpensiveToCheap,
}

/// Regions with any prices and latencies. Each price comes first in the catalog in turn.
fn random_regions(draw: &mut Draw) -> RegionsBuilder<'_> {
    use FirstPrice::*;
    let first =
        draw.case(&[CheapToHome, ExpensiveToHome, HomeToCheap, HomeToExpensive, CheapToExpensive, ExpensiveToCheap]);
    regions_with_first_price(draw, first)
}

/// Regions with any prices and latencies, so the cheap region need not be the slow one.
pub(super) fn regions_with_first_price(draw: &mut Draw, first: FirstPrice) -> RegionsBuilder<'_> {
    let mut builder = RegionsBuilder::new(draw);
    // The higher multiples of the last three units overflow 8, 16 and 32 bits.
    let unit = builder.random.weighted(&[(3, 1), (1, 50), (1, 13_108), (1, 1 << 30)]);
    for price in &mut builder.setup.prices {
        price.picodollars = builder.random.pick(&[1, unit, 2 * unit, 3 * unit, 5 * unit, 9 * unit, MAX_PRICE]);
    }
    builder.setup.prices.rotate_left(first as usize);
    if builder.replica(builder.cheap).picodollars > builder.replica(builder.expensive).picodollars {
        std::mem::swap(&mut builder.cheap, &mut builder.expensive);
    }
    let max_ms = builder.random.weighted(&[(1, 12), (3, 300), (1, 3_000), (1, MAX_LATENCY_MS)]);
    for within_ms in builder.setup.answers_within_ms.values_mut() {
        let any_ms = builder.random.random_range(MIN_LATENCY_MS..=max_ms);
        *within_ms = builder.random.weighted(&[(1, MIN_LATENCY_MS), (2, any_ms), (1, max_ms / 2), (1, max_ms)]);
    }
    builder
}

/// Regions, a table and faults. In most tables every partition has several replicas, so that detours are possible.
fn table_and_faults(draw: &mut Draw, size: TableSize) -> RegionsBuilder<'_> {
    // In a cascade, home fails, and the region that takes over *fades*: it has answered once, and then fails too.
    let is_cascade = draw.index % 6 == 1;
    // A region that *stalls* never answers its first subquery. The three remainders never select the same run.
    let remote_regions_stall = draw.index.is_multiple_of(3);
    // Home fades only for a planner that sends it several subqueries.
    let home_fades = draw.index % 18 == 11;
    let mut builder = random_regions(draw);
    let RegionsBuilder { home, cheap, expensive, .. } = builder;
    let all = [home, cheap, expensive];
    if is_cascade {
        add_random_table(&mut builder, &[(2, &all), (1, &[cheap, expensive]), (1, &[cheap])], size);
    } else {
        let in_both_remote: &Placements = &[(2, &all), (2, &[cheap, expensive])];
        let in_one_remote: &Placements = &[(1, &[home, cheap]), (1, &[home, expensive])];
        let unreplicated: &Placements = &[(1, &[cheap]), (1, &[expensive]), (1, &[home])];
        let placements = builder.random.weighted(&[
            (1, in_both_remote.to_vec()),
            (2, [in_both_remote, in_one_remote].concat()),
            (2, [in_both_remote, in_one_remote, unreplicated].concat()),
        ]);
        add_random_table(&mut builder, &placements, size);
    }
    let failure_probabilities = if is_cascade {
        [(home, 1.0), (cheap, 1.0), (expensive, 0.1)]
    } else {
        [(home, 0.6), (cheap, 0.35), (expensive, 0.25)]
    };
    let fade_probability = if is_cascade { 1.0 } else { 0.3 };
    for (region, failure_probability) in failure_probabilities {
        let silent = builder.random.random_bool(0.5);
        if !builder.random.random_bool(failure_probability) {
            continue;
        }
        let fault = if region == home {
            if home_fades { Fault::Fades { silent: true } } else { Fault::down(silent) }
        } else if builder.random.random_bool(fade_probability) {
            Fault::Fades { silent }
        } else if remote_regions_stall {
            Fault::Stalls { refuses: !silent }
        } else {
            Fault::down(silent)
        };
        builder.fail(region, fault);
    }
    if builder.random.random_bool(0.6) {
        builder.entries.push(Entry::Uneven);
    }
    builder
}

/// The sets of regions in which a partition may have its replicas, as pairs of a weight and a set.
type Placements<'a> = [(u32, &'a [Region])];

/// The values that one column of a table draws from.
fn column_values(random: &mut Random) -> Vec<i64> {
    #[derive(Clone, Copy)]
    enum Values {
        Constant,
        Extreme,
        AroundZero,
        EqualInNarrowTypes,
        Ordinary,
    }
    use Values::*;
    match random.weighted(&[(1, Constant), (1, Extreme), (1, AroundZero), (1, EqualInNarrowTypes), (2, Ordinary)]) {
        Constant => vec![random.pick(&[0, -1, 7, i64::MIN, i64::MAX])],
        Extreme => vec![i64::MIN, i64::MIN + 1, -1, 0, 1, i64::MAX - 1, i64::MAX],
        AroundZero => vec![-2, -1, 0, 1, 2],
        EqualInNarrowTypes => vec![1, 257, 65_537, (1 << 32) + 1, 1 << 60, (1 << 60) + 1],
        Ordinary => (0..40).map(|_| random.random_range(-999..=9_999)).collect(),
    }
}

/// Partitions of different sizes, each with one of the sets of replicas in `placements`.
pub(super) fn add_random_table(builder: &mut RegionsBuilder<'_>, placements: &Placements, size: TableSize) {
    let is_largest = size == TableSize::Largest;
    // A table uses fewer than a million order numbers, so they don't overflow.
    let first_order = builder.random.pick(&[0, i64::MIN, i64::MAX - 1_000_000]);
    let values = COLUMNS.map(|_| column_values(builder.random));
    let rows = |random: &mut Random, from: i64, count: i64| -> Vec<StoredRow> {
        let row = |nth| {
            std::array::from_fn(|column| {
                if column == Order as usize { first_order + from + nth } else { random.pick(&values[column]) }
            })
        };
        (0..count).map(row).collect()
    };
    // Partition numbers begin near zero, cross the limit of 16 bits, or end at the largest `u32`.
    builder.id_base = builder.random.pick(&[u32::MAX, 0, 65_533, u32::MAX - MAX_PARTITIONS]);
    if !is_largest {
        // Partition numbers may be equal in their low bits, and the first one may be the largest or smallest number.
        builder.id_step = builder.random.pick(&[1, 1 << 16, 1 << 28]);
        builder.id_base = builder.id_base.wrapping_sub(builder.id_step);
    }
    let count = builder.random.pick(&[1, 2, 3, 4, 5, 6, 8]);
    for nth in 0..count {
        let holders = builder.random.weighted(placements);
        let row_count = builder.random.pick(&[0, 1, 2, 5, 9, 30]);
        let row_count = if is_largest && nth == 0 { MAX_PARTITION_ROWS } else { row_count };
        builder.add_partition(holders, |random, from| rows(random, from, row_count));
    }
    if is_largest {
        let count = builder.entries.iter().filter(|entry| matches!(entry, Entry::Partition { .. })).count() as u32;
        let replicas = builder.random.weighted(placements).iter().map(|region| builder.replica(*region)).collect();
        let first = PartitionId(builder.id_base.wrapping_add(count + 1));
        // With three rows each, the table stays within the contract's 1,400 rows.
        let row_count = 3;
        let rows = rows(builder.random, FIRST_BULK_ORDER, row_count);
        builder.entries.push(Entry::Alike { first, count: MAX_PARTITIONS - count, rows, replicas });
    }
}

/// A deadline that is often just enough, or not quite enough, for one, two or three regions in a row.
fn random_deadline_ms(builder: &mut RegionsBuilder<'_>) -> u64 {
    let home_ms = builder.within_ms(builder.home);
    let cheap_ms = builder.within_ms(builder.cheap);
    let expensive_ms = builder.within_ms(builder.expensive);
    let all_ms = home_ms + cheap_ms + expensive_ms;
    let random = &mut *builder.random;
    let needed_ms = random.pick(&[
        home_ms,
        cheap_ms,
        expensive_ms,
        home_ms + cheap_ms,
        home_ms + expensive_ms,
        cheap_ms + expensive_ms,
        all_ms,
    ]);
    let tight_ms = random.weighted(&[(1, needed_ms - 1), (2, needed_ms), (1, needed_ms + 1), (1, needed_ms + 2)]);
    let extreme_ms = random.pick(&[0, 1, 1 << 32, 1 << 63, u64::MAX - 1, u64::MAX]);
    // `all_ms + 3` is enough for all three regions, even if each is asked 1 ms late.
    random.weighted(&[(3, tight_ms), (1, all_ms + 3), (1, MAX_QUERY_MS), (1, extreme_ms)])
}

/// A condition that this row almost always meets, so that long filters leave something.
fn condition_around(random: &mut Random, row: &StoredRow) -> Condition {
    let column = random.pick(&COLUMNS);
    let (is, direction) = random.pick(&[(AtLeast, -1), (AtMost, 1), (Equal, 0)]);
    let margin = random.weighted(&[(2, 0), (1, 1), (1, 500), (1, i64::MAX - 1)]);
    let off_by_one = i64::from(random.random_bool(0.05));
    Condition { column, is, value: row[column as usize].saturating_add(direction * margin + off_by_one) }
}

/// Any query over the table that has been built so far.
pub(super) fn random_query(builder: &mut RegionsBuilder<'_>) -> Query {
    let deadline_ms = random_deadline_ms(builder);
    let rows = builder.rows();
    let random = &mut *builder.random;
    let sample = if rows.is_empty() { StoredRow::default() } else { random.pick(&rows) };
    let condition_count = random.weighted(&[(3, 0), (2, 1), (1, 2), (1, 3), (1, 10)]);
    let column_count = random.pick(&[0, 1, 2, 3, 4, 6, 10]);
    let filter = (0..condition_count).map(|_| condition_around(random, &sample)).collect();
    let columns: Vec<Column> = (0..column_count).map(|_| random.pick(&COLUMNS)).collect();
    if random.random_bool(0.3) {
        return Query { filter, select: Select::Rows(columns), deadline_ms };
    }
    let by = random.random_bool(0.65).then(|| random.pick(&COLUMNS));
    let aggregate = |of| random.pick(&[Count, Sum(of), Min(of), Max(of), Average(of)]);
    Query { filter, select: Select::Groups { by, of: columns.into_iter().map(aggregate).collect() }, deadline_ms }
}

/// A query that shares some parts with `main_query`, so that a planner could confuse the two.
pub(super) fn similar_query(builder: &mut RegionsBuilder<'_>, main_query: &Query) -> Query {
    let other = random_query(builder);
    Query {
        filter: builder.random.pick(&[&main_query.filter, &other.filter]).clone(),
        select: builder.random.pick(&[&main_query.select, &other.select]).clone(),
        deadline_ms: other.deadline_ms,
    }
}
