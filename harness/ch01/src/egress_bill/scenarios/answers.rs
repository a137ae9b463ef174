//! Scenarios for the correctness of an answer that is merged from the replies of several regions.
//!
//! The planner runs in the region `home`. Of the two other regions, `cheap` is slow and `expensive` is fast.

use harness::exercise::Draw;
use rand::RngExt;
use sim::{Pick, Random};

use super::super::contract::*;
use super::super::world::schedule::Fault;
use super::super::world::table::StoredRow;
use super::regions::{
    COUNTRIES, EarlierQuery, RegionsBuilder, SIMPLE_AGGREGATES, narrow_filter, random_columns, random_filter,
    random_groups, typical_rows,
};
use super::{GENEROUS_DEADLINE_MS, Home, Schedule};

/// The query of a run of [`scattered`].
#[derive(Clone, Copy, PartialEq)]
enum ScatteredQuery {
    /// Groups by customers whose numbers an `f64` can't tell apart, without any aggregate.
    CustomersOnly,
    /// The same groups with aggregates, one of which is named twice.
    CustomersWithAggregates,
    NoColumns,
    Any,
}

impl ScatteredQuery {
    /// Each special query gets one run in eight. Only replay tokens depend on which one.
    fn of_run(index: u64) -> Self {
        match index % 8 {
            1 => Self::CustomersOnly,
            3 => Self::NoColumns,
            5 => Self::CustomersWithAggregates,
            _ => Self::Any,
        }
    }
}

/// The form of an answer.
#[derive(Clone, Copy)]
enum Shape {
    Totals,
    Groups,
    Rows,
}

/// Each partition has one replica that is up. Sometimes home also has everything and is down, or a region was down
/// during an earlier query. Finds mistakes in merging rows and groups, and in passing a filter on.
pub fn scattered(draw: &mut Draw) -> Schedule {
    use ScatteredQuery::*;
    let kind = ScatteredQuery::of_run(draw.index);
    let is_home_down = draw.index.is_multiple_of(5);
    let by_customer = matches!(kind, CustomersOnly | CustomersWithAggregates);
    let mut builder = RegionsBuilder::new(draw);
    for nth in 0..builder.random.random_range(2..=5) {
        let holders = if is_home_down {
            vec![builder.home, [builder.cheap, builder.expensive][nth % 2]]
        } else {
            vec![builder.any_region()]
        };
        builder.add_partition(&holders, if by_customer { rows_with_huge_customer_numbers } else { typical_rows });
    }
    if is_home_down {
        builder.take_down(builder.home);
    }
    let deadline_ms = if builder.random.random_bool(0.2) { u64::MAX } else { GENEROUS_DEADLINE_MS };
    // The largest deadline is never in the first query: adding it to the elapsed time overflows only if some time has
    // passed.
    if deadline_ms > GENEROUS_DEADLINE_MS || builder.random.random_bool(0.25) {
        let region = builder.any_region();
        builder.earlier.push(EarlierQuery { deadline_ms: GENEROUS_DEADLINE_MS, down: Some(region) });
    }
    if by_customer {
        let aggregates = vec![Aggregate::Count, Aggregate::Min(Column::Cents), Aggregate::Count];
        let of = if kind == CustomersOnly { Vec::new() } else { aggregates };
        return builder.finish_with_query(Vec::new(), Select::Groups { by: Some(Column::Customer), of }, deadline_ms);
    }
    let select = match builder.random.weighted(&[(1, Shape::Totals), (1, Shape::Groups), (2, Shape::Rows)]) {
        _ if kind == NoColumns => Select::Rows(Vec::new()),
        Shape::Totals => Select::Groups { by: None, of: SIMPLE_AGGREGATES.to_vec() },
        Shape::Groups => random_groups(builder.random, &SIMPLE_AGGREGATES),
        Shape::Rows => random_columns(builder.random),
    };
    let rows = builder.rows();
    let filter = if builder.random.random_bool(0.7) {
        narrow_filter(builder.random, &rows)
    } else {
        random_filter(builder.random)
    };
    builder.finish_with_query(filter, select, deadline_ms)
}

/// Rows of three customers, whose numbers are equal as an `f64`.
fn rows_with_huge_customer_numbers(random: &mut Random, first_order: i64) -> Vec<StoredRow> {
    let mut rows = typical_rows(random, first_order);
    for row in &mut rows {
        let customer = &mut row[Column::Customer as usize];
        *customer = (1 << 60) + *customer % 3;
    }
    rows
}

/// Averages over partitions of different sizes and price levels. Sometimes home has all partitions and is down, so that
/// two regions share what one region was asked for. Finds a planner that takes the average of averages.
pub fn averages(draw: &mut Draw) -> Schedule {
    let mut builder = RegionsBuilder::new(draw);
    let RegionsBuilder { home, cheap, expensive, .. } = builder;
    let is_home_down = builder.random.random_bool(0.3);
    for nth in 0..builder.random.random_range(2..=4) {
        let holders = if is_home_down {
            vec![home, [cheap, expensive][nth % 2]]
        } else {
            vec![[home, cheap, expensive][nth % 3]]
        };
        let price_factor = builder.random.random_range(1..=50);
        builder.add_partition(&holders, |random, first_order| {
            let mut rows = typical_rows(random, first_order);
            let kept = random.random_range(3..=rows.len());
            rows.truncate(kept);
            rows.iter_mut().for_each(|row| row[Column::Cents as usize] *= price_factor);
            rows
        });
    }
    let average = [Aggregate::Average(Column::Cents), Aggregate::Average(Column::Items)];
    let mut select = random_groups(builder.random, &average);
    if let Select::Groups { of, .. } = &mut select {
        of.extend(builder.random.random_bool(0.3).then_some(Aggregate::Max(Column::Cents)));
    }
    if is_home_down {
        builder.take_down(home);
    }
    let filter = random_filter(builder.random);
    builder.finish_with_query(filter, select, GENEROUS_DEADLINE_MS)
}

/// The edge case in a run of [`gaps`].
#[derive(Clone, Copy, PartialEq)]
enum Gap {
    NoRowPasses,
    NoPartitions,
    ZeroAmounts,
    LargestAmounts,
    SmallestAmounts,
    OrdinaryAmounts,
}

impl Gap {
    /// The number of runs after which the cases repeat.
    const CYCLE: u64 = 8;

    /// Every case comes up in each cycle. Only replay tokens depend on their order.
    fn of_run(index: u64) -> Self {
        match index % Self::CYCLE {
            0 => Gap::NoRowPasses,
            1 | 5 => Gap::ZeroAmounts,
            2 => Gap::LargestAmounts,
            4 => Gap::NoPartitions,
            6 => Gap::SmallestAmounts,
            _ => Gap::OrdinaryAmounts,
        }
    }

    /// The function that replaces the amount of each order.
    fn amounts(self, random: &mut Random) -> fn(i64) -> i64 {
        match self {
            Gap::ZeroAmounts => |_| 0,
            Gap::LargestAmounts => |_| i64::MAX,
            Gap::SmallestAmounts => |_| i64::MIN,
            _ if random.random_bool(0.5) => |cents| -cents,
            _ => |cents| cents,
        }
    }
}

/// Edge cases: partitions in which no row, or no row of one country, passes the filter; refunds, with negative amounts;
/// gifts, which cost nothing; the largest and smallest possible amounts; and a table that has no partitions yet. Finds
/// a merge that confuses `Null` with zero, or with an extreme value.
pub fn gaps(draw: &mut Draw) -> Schedule {
    let gap = Gap::of_run(draw.index);
    // From cycle to cycle, a filter that nothing passes gets zero, one or two `Equal` conditions. Two contradict each
    // other, and a planner that notices that may forget the single group over no rows.
    let equalities = (draw.index / Gap::CYCLE % 3) as usize;
    let all_empty = matches!(gap, Gap::NoRowPasses | Gap::NoPartitions);
    let partitions = if gap == Gap::NoPartitions { 0 } else { draw.random.random_range(2..=4) };
    let mut builder = RegionsBuilder::new(draw);
    let amount = gap.amounts(builder.random);
    for nth in 0..partitions {
        let holders = [builder.cheap, builder.home, builder.expensive][nth % 3];
        let empty = all_empty || nth % 2 == 0;
        builder.add_partition(&[holders], |random, first_order| {
            let mut rows = typical_rows(random, first_order);
            let missing = random.pick(&COUNTRIES);
            for row in &mut rows {
                row[Column::Cents as usize] = amount(row[Column::Cents as usize]);
                if empty || row[Column::Country as usize] == missing {
                    // The filter rejects orders of a single item.
                    row[Column::Items as usize] = 1;
                }
            }
            rows
        });
    }
    let min = Aggregate::Min(Column::Cents);
    let max = Aggregate::Max(Column::Cents);
    let average = Aggregate::Average(Column::Cents);
    let aggregates = match gap {
        // Sums of these amounts are left to `large_sums`.
        Gap::LargestAmounts | Gap::SmallestAmounts => vec![min, max],
        _ => vec![Aggregate::Count, Aggregate::Sum(Column::Cents), min, max, average],
    };
    let mut select = random_groups(builder.random, &aggregates);
    if let Select::Groups { by, of } = &mut select
        && all_empty
    {
        // A missing value shows up in the single group over no rows.
        *by = None;
        of.retain(|of| *of != average);
        of.push(average);
    }
    let mut filter = random_filter(builder.random);
    if all_empty {
        // With this condition, not even the large orders pass the filter.
        let index = builder.random.random_range(0..=filter.len());
        filter.insert(index, Condition { column: Column::Items, is: Comparison::AtMost, value: 1 });
        let equal = [1, 9].map(|value| Condition { column: Column::Items, is: Comparison::Equal, value });
        filter.extend(&equal[..equalities]);
    }
    // A table without partitions needs no time.
    builder.finish_with_query(filter, select, if partitions == 0 { 0 } else { GENEROUS_DEADLINE_MS })
}

/// Every shape of query, with and without values, over no partition or an empty one. Only the shape says whether the
/// answer has a row. Finds a planner that drops the single group over no rows, or invents one.
pub fn no_rows(draw: &mut Draw) -> Schedule {
    let shape = draw.case(&[Shape::Totals, Shape::Groups, Shape::Rows]);
    let mut cases = draw.cases();
    let selects_nothing = cases.next(&[false, true]);
    let has_a_partition = cases.next(&[false, true]);
    let mut builder = RegionsBuilder::new(draw);
    if has_a_partition {
        let holders = builder.any_region();
        builder.add_partition(&[holders], |_, _| Vec::new());
    }
    let of = if selects_nothing { Vec::new() } else { SIMPLE_AGGREGATES.to_vec() };
    let select = match shape {
        Shape::Totals => Select::Groups { by: None, of },
        Shape::Groups => Select::Groups { by: Some(Column::Country), of },
        Shape::Rows if selects_nothing => Select::Rows(Vec::new()),
        Shape::Rows => random_columns(builder.random),
    };
    builder.finish_with_query(Vec::new(), select, GENEROUS_DEADLINE_MS)
}

/// Amounts so large that the sum of two does not fit into 64 bits. Sometimes refunds cancel nearly all of the sum.
/// Finds a sum that is merged in an `i64` or an `f64`.
pub fn large_sums(draw: &mut Draw) -> Schedule {
    let mut builder = RegionsBuilder::new(draw);
    let refunds = builder.random.random_bool(0.4);
    let partitions = if refunds { 2 } else { builder.random.random_range(2..=3) };
    for nth in 0..partitions {
        let holders = [builder.home, builder.cheap, builder.expensive][nth % 3];
        let sign = if refunds && nth == 1 { -1 } else { 1 };
        builder.add_partition(&[holders], |random, first_order| {
            let mut rows = typical_rows(random, first_order);
            // `typical_rows` makes at least nine. With equally many rows, the large parts of the amounts cancel
            // exactly.
            rows.truncate(9);
            rows.iter_mut()
                .for_each(|row| row[Column::Cents as usize] = (row[Column::Cents as usize] + i64::MAX / 4 * 3) * sign);
            rows
        });
    }
    let by = if builder.random.random_bool(0.5) { Some(Column::Country) } else { None };
    let amount = if builder.random.random_bool(0.5) { Aggregate::Average } else { Aggregate::Sum };
    builder.finish_with_query(
        Vec::new(),
        Select::Groups { by, of: vec![amount(Column::Cents), Aggregate::Count] },
        GENEROUS_DEADLINE_MS,
    )
}

/// Every partition has two or three replicas. Some queries leave out the order number, so that rows are equal. If home
/// is down, its partitions go to a region that may have answered before and may fail now. Finds a partition that is
/// counted twice.
pub fn replicated(draw: &mut Draw, home: Home) -> Schedule {
    let mut builder = RegionsBuilder::new(draw);
    let all = [builder.home, builder.cheap, builder.expensive];
    if home == Home::Down {
        builder.add_partition(&[builder.cheap, builder.expensive], typical_rows);
        builder.add_partition(&all, typical_rows);
        builder.take_down(builder.home);
        if builder.random.random_bool(0.6) {
            builder.fail(builder.cheap, Fault::Fades { silent: true });
        }
    } else {
        for _ in 0..builder.random.random_range(2..=4) {
            let left_out =
                builder.random.pick(&[Some(builder.home), Some(builder.cheap), Some(builder.expensive), None]);
            let holders: Vec<Region> = all.into_iter().filter(|region| Some(*region) != left_out).collect();
            builder.add_partition(&holders, typical_rows);
        }
    }
    let selects: [fn(&mut Random) -> Select; 4] = [
        random_columns,
        |_| Select::Rows(vec![Column::Country, Column::Items, Column::Country]),
        |_| Select::Groups { by: None, of: vec![Aggregate::Count] },
        |_| Select::Groups { by: Some(Column::Country), of: vec![Aggregate::Count] },
    ];
    let draw_select = builder.random.pick(&selects);
    let select = draw_select(builder.random);
    let filter = random_filter(builder.random);
    builder.finish_with_query(filter, select, GENEROUS_DEADLINE_MS)
}

/// Rows of partitions that have one to three replicas. Every second query leaves out the order number, so that rows are
/// equal. Finds a planner that reads every replica, or removes equal rows.
pub fn replicated_rows(draw: &mut Draw) -> Schedule {
    let equal_rows = draw.case(&[false, true]);
    let mut builder = RegionsBuilder::new(draw);
    let all = [builder.home, builder.cheap, builder.expensive];
    for _ in 0..builder.random.random_range(2..=4) {
        let placements: [&[Region]; 4] =
            [&all, &[builder.home, builder.cheap], &[builder.cheap, builder.expensive], &[builder.expensive]];
        let holders = builder.random.pick(&placements);
        builder.add_partition(holders, typical_rows);
    }
    let select =
        if equal_rows { Select::Rows(vec![Column::Country, Column::Items]) } else { random_columns(builder.random) };
    let filter = random_filter(builder.random);
    builder.finish_with_query(filter, select, GENEROUS_DEADLINE_MS)
}
