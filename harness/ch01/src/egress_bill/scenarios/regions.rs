//! Builds a schedule: three regions with their prices and latencies, the partitions that they hold, and a query.
//!
//! Of the two regions away from home, one is always cheap and slow, and the other is expensive and fast. In the
//! direction away from home, the prices are the other way round. In a third of the runs both regions cost almost
//! nothing, but one still costs many times as much as the other. In another third, the expensive region's price does
//! not fit into 32 bits.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;

use harness::exercise::Draw;
use rand::RngExt;
use rand::seq::{IndexedRandom, SliceRandom};
use sim::{Pick, Random};

use super::super::contract::*;
use super::super::world::schedule::{Entry, Fault, Replica, Setup};
use super::super::world::table::StoredRow;
use super::{MAX_PARTITIONS, Schedule};

/// Any three numbers would do, in ascending order.
pub(super) const COUNTRIES: [i64; 3] = [33, 49, 61];
pub(super) const COLUMNS: [Column; 5] =
    [Column::Order, Column::Customer, Column::Country, Column::Items, Column::Cents];

/// The first order number of partitions that are added in bulk. It is above those of all single partitions.
pub(super) const FIRST_BULK_ORDER: i64 = 100_000;

/// A query that the planner gets first. It resembles the main query, with which the schedule is finished.
pub(super) struct EarlierQuery {
    pub deadline_ms: u64,
    /// A region that is down only during this query.
    pub down: Option<Region>,
}

/// A schedule that is being built: the regions and their roles.
pub(super) struct RegionsBuilder<'a> {
    pub random: &'a mut Random,
    pub home: Region,
    pub cheap: Region,
    pub expensive: Region,
    pub setup: Setup,
    pub entries: Vec<Entry>,
    /// Partition numbers start after this number.
    pub id_base: u32,
    /// The distance from one partition number to the next.
    pub id_step: u32,
    pub earlier: Vec<EarlierQuery>,
}

impl<'a> RegionsBuilder<'a> {
    /// Gives each region a role at random, and draws prices and latencies that fit the roles.
    pub fn new(draw: &'a mut Draw) -> Self {
        let random = &mut draw.random;
        let mut regions = Region::ALL;
        regions.rotate_left(random.random_range(0..Region::ALL.len()));
        let [home, second, third] = regions;
        let [cheap, expensive] = random.pick(&[[second, third], [third, second]]);
        // The high price is at least five times the low one, which exceeds both factors that the contract allows for a
        // bill. Truncated to 32 bits, the last high price is below its low one.
        let low_and_high_prices = [(1..=1, 6..=9), (5..=20, 100..=180), (5..=20, 1 << 32..=(1 << 32) + 4)];
        let (low, high) = random.pick(&low_and_high_prices);
        let mut draw_price = |prices: &RangeInclusive<u64>| random.random_range(prices.clone());
        let from_cheap = draw_price(&low);
        let to_expensive = draw_price(&low);
        let from_expensive = draw_price(&high);
        let to_cheap = draw_price(&high);
        let between = random.random_range(5..=180);
        let price = |from, to, picodollars| Price { from, to, picodollars };
        let prices = vec![
            price(cheap, home, from_cheap),
            price(expensive, home, from_expensive),
            price(home, cheap, to_cheap),
            price(home, expensive, to_expensive),
            price(cheap, expensive, between),
            price(expensive, cheap, between),
        ];
        // The ranges are so far apart that the expensive region answers before the cheap one, even after a failover
        // from home. The deadlines of several scenarios rely on them.
        let answers_within_ms = BTreeMap::from([
            (home, random.random_range(6..=10)),
            (expensive, random.random_range(60..=100)),
            (cheap, random.random_range(150..=250)),
        ]);
        let setup = Setup { home, prices, answers_within_ms };
        // Sometimes the numbers are as high as the largest table permits, which finds a planner that uses them as
        // indices.
        let id_base = if random.random_bool(0.1) { u32::MAX - MAX_PARTITIONS } else { 0 };
        RegionsBuilder {
            random,
            home,
            cheap,
            expensive,
            setup,
            entries: Vec::new(),
            id_base,
            id_step: 1,
            earlier: Vec::new(),
        }
    }

    /// The upper bound on a region's latency, as the catalog states it.
    pub fn within_ms(&self, region: Region) -> u64 {
        self.setup.answers_within_ms[&region]
    }

    /// Adds a partition with these replicas. `rows` gets the first order number that it may use.
    pub fn add_partition(&mut self, holders: &[Region], rows: impl FnOnce(&mut Random, i64) -> Vec<StoredRow>) {
        let nth = self.entries.iter().filter(|entry| matches!(entry, Entry::Partition { .. })).count() as u32 + 1;
        let mut replicas: Vec<Replica> = holders.iter().map(|region| self.replica(*region)).collect();
        replicas.sort_by_key(|replica| replica.region);
        // A partition has at most 300 rows, so order numbers stay unique.
        let rows = rows(self.random, i64::from(nth) * 1_000);
        self.entries.push(Entry::Partition {
            id: PartitionId(self.id_base.wrapping_add(nth * self.id_step)),
            rows,
            replicas,
        });
    }

    /// Adds a random number of partitions, all with these replicas.
    pub fn add_partitions(&mut self, counts: RangeInclusive<u32>, holders: &[Region]) {
        (0..self.random.random_range(counts)).for_each(|_| self.add_partition(holders, typical_rows));
    }

    /// A replica in this region, with the region's price and latency.
    pub fn replica(&self, region: Region) -> Replica {
        let price = self.setup.prices.iter().find(|price| (price.from, price.to) == (region, self.home));
        Replica { region, picodollars: price.map(|price| price.picodollars), within_ms: self.within_ms(region) }
    }

    /// A random region; all three are equally likely.
    pub fn any_region(&mut self) -> Region {
        self.random.pick(&[self.home, self.cheap, self.expensive])
    }

    /// Gives a region a fault, from the beginning of the main query.
    pub fn fail(&mut self, region: Region, fault: Fault) {
        self.entries.push(Entry::Faulty(region, fault));
    }

    /// Takes a region down. Whether it is silent is chosen at random.
    pub fn take_down(&mut self, region: Region) {
        let silent = self.random.random_bool(0.5);
        self.fail(region, Fault::down(silent));
    }

    /// The rows of all partitions that were added one by one.
    pub fn rows(&self) -> Vec<StoredRow> {
        let rows = |entry: &Entry| if let Entry::Partition { rows, .. } = entry { rows.clone() } else { Vec::new() };
        self.entries.iter().flat_map(rows).collect()
    }

    /// Finishes the schedule with its earlier queries and this main query.
    pub fn finish_with_query(self, filter: Vec<Condition>, select: Select, deadline_ms: u64) -> Schedule {
        let RegionsBuilder { random, home, setup, mut entries, earlier, .. } = self;
        let query = Query { filter, select, deadline_ms };
        for EarlierQuery { deadline_ms, down } in earlier {
            let filter = if random.random_bool(0.5) { query.filter.clone() } else { Vec::new() };
            let times = random.weighted(&[(2, 1), (1, 3), (1, 10)]);
            let down = Vec::from_iter(down.map(|region| (region, random.random_bool(0.5))));
            let query = Query { filter, deadline_ms, ..query.clone() };
            entries.push(Entry::Earlier { query, times, down, quick: random.random_bool(0.8) });
        }
        entries.push(Entry::Ask { home, query });
        explore::Schedule { setup, entries }
    }

    /// Asks for rows or for groups, chosen at random.
    pub fn finish_with_random_query(self, deadline_ms: u64) -> Schedule {
        let select = if self.random.random_bool(0.5) {
            random_columns(self.random)
        } else {
            random_groups(self.random, &SIMPLE_AGGREGATES)
        };
        let filter = random_filter(self.random);
        self.finish_with_query(filter, select, deadline_ms)
    }
}

/// Rows of every country, some of them large orders, so that nothing that the queries look for is missing.
pub(super) fn typical_rows(random: &mut Random, first_order: i64) -> Vec<StoredRow> {
    let count = random.random_range(9..=18);
    let row = |nth: i64| {
        // Each of the three countries has an order of nine items, which passes every bound on items in `random_filter`.
        let items = if nth < 3 { 9 } else { random.random_range(1..=9) };
        let country = COUNTRIES[nth as usize % 3];
        let customer = random.random_range(1..=40);
        let cents = random.random_range(100..=9_999);
        [first_order + nth, customer, country, items, cents]
    };
    (0..count).map(row).collect()
}

/// A filter that the second country's large orders pass, and small orders don't. A column has one or several
/// conditions.
pub(super) fn random_filter(random: &mut Random) -> Vec<Condition> {
    let is = |column, is, value| Condition { column, is, value };
    let more = [
        is(Column::Items, Comparison::AtLeast, 2),
        is(Column::Items, Comparison::AtMost, 9),
        is(Column::Items, Comparison::Equal, 9),
        is(Column::Country, Comparison::Equal, COUNTRIES[1]),
        is(Column::Country, Comparison::AtMost, COUNTRIES[1]),
        is(Column::Country, Comparison::AtLeast, COUNTRIES[0]),
    ];
    let count = random.weighted(&[(2, 0), (2, 1), (1, 2), (1, 3)]);
    let mut filter: Vec<Condition> = more.sample(random, count).copied().collect();
    filter.push(is(Column::Items, Comparison::AtLeast, random.random_range(3..=8)));
    filter.shuffle(random);
    filter
}

/// Conditions on one column, at and next to a value that the column has. Sometimes no row can meet all of them.
pub(super) fn narrow_filter(random: &mut Random, rows: &[StoredRow]) -> Vec<Condition> {
    let column = random.pick(&[Column::Items, Column::Country, Column::Cents]);
    let value = rows.choose(random).map_or(0, |row| row[column as usize]);
    let comparisons = [Comparison::AtLeast, Comparison::AtMost, Comparison::Equal];
    let mut compare_with = |value| Condition { column, is: random.pick(&comparisons), value };
    let neighbours = [value.saturating_sub(1), value.saturating_add(1)].map(&mut compare_with);
    let comparison = if random.random_bool(0.5) { Comparison::Equal } else { Comparison::AtLeast };
    let mut filter = vec![Condition { column, is: comparison, value }];
    filter.extend(neighbours.choose(random));
    filter.shuffle(random);
    filter
}

/// The order number and up to three more columns, which may be duplicates.
pub(super) fn random_columns(random: &mut Random) -> Select {
    let mut columns = vec![Column::Order];
    columns.extend((0..random.random_range(0..=3)).filter_map(|_| COLUMNS.choose(random)));
    columns.shuffle(random);
    Select::Rows(columns)
}

/// Aggregates that can be merged from one value per region, unlike an average.
pub(super) const SIMPLE_AGGREGATES: [Aggregate; 4] =
    [Aggregate::Count, Aggregate::Sum(Column::Cents), Aggregate::Min(Column::Cents), Aggregate::Max(Column::Items)];

/// One to three of these aggregates, by country or over all rows. Sometimes one aggregate appears twice.
pub(super) fn random_groups(random: &mut Random, aggregates: &[Aggregate]) -> Select {
    let mut of = aggregates.to_vec();
    of.shuffle(random);
    of.truncate(random.random_range(1..=3));
    if random.random_bool(0.2) {
        of.push(of[0]);
    }
    let by = if random.random_bool(0.6) { Some(Column::Country) } else { None };
    Select::Groups { by, of }
}
