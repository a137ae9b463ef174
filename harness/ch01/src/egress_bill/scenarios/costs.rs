//! Scenarios for the cost of a query: which replicas are read, and how many bytes leave their region.
//!
//! The planner runs in the region `home`, where reading is free. Of the two other regions, `cheap` is slow and
//! `expensive` is fast.

use harness::exercise::Draw;
use rand::RngExt;
use sim::{Pick, Random};

use super::super::contract::*;
use super::super::world::schedule::Entry;
use super::regions::{
    COLUMNS, EarlierQuery, FIRST_BULK_ORDER, RegionsBuilder, SIMPLE_AGGREGATES, random_columns, random_filter,
    random_groups, typical_rows,
};
use super::{GENEROUS_DEADLINE_MS, Home, MAX_OTHER_QUERIES, MAX_PARTITIONS, Schedule};

/// Who asks the query of [`replicas_at_home`].
#[derive(Clone, Copy, PartialEq)]
pub enum Callers {
    /// A single caller. The home region was often down in earlier queries.
    One,
    /// The most callers, at the same time.
    Crowd,
}

/// Like [`replicas_at_home`]. Finds a planner that pays for data that it has at home.
pub fn replicas_at_home_of_any_size(draw: &mut Draw) -> Schedule {
    // The index that `released_runs.txt` gives the scenario `crowd`. Only a deep check reaches it here, and the table
    // wraps this scenario in `fault_free`, which removes the crowd. It stays because it changes what the run draws.
    const RUN_WITH_A_CROWD: u64 = 11;
    let callers = if draw.index == RUN_WITH_A_CROWD { Callers::Crowd } else { Callers::One };
    replicas_at_home(draw, callers)
}

/// Partitions with a replica at home, among others. Finds a planner that pays for data that it has at home, for example
/// because it remembers an old failure.
pub fn replicas_at_home(draw: &mut Draw, callers: Callers) -> Schedule {
    let mut builder = RegionsBuilder::new(draw);
    let RegionsBuilder { home, cheap, expensive, .. } = builder;
    for _ in 0..builder.random.random_range(2..=4) {
        let placements: [&[Region]; 4] = [&[home, cheap], &[home, expensive], &[home, cheap, expensive], &[cheap]];
        let holders = builder.random.pick(&placements);
        builder.add_partition(holders, typical_rows);
    }
    builder.add_partition(&[home, cheap], typical_rows);
    if callers == Callers::Crowd {
        builder.entries.push(Entry::Crowd { others: MAX_OTHER_QUERIES });
    } else if builder.random.random_bool(0.6) {
        builder.earlier.push(EarlierQuery { deadline_ms: GENEROUS_DEADLINE_MS, down: Some(home) });
    }
    builder.finish_with_random_query(GENEROUS_DEADLINE_MS)
}

/// Rows from other regions, of which a filter leaves a few. Finds a planner that does not push the filter and the
/// projection down to the regions.
pub fn rows_from_afar(draw: &mut Draw) -> Schedule {
    remote_partitions(draw, random_columns)
}

/// Groups from other regions, including averages. Finds a planner that fetches rows and aggregates them at home.
pub fn groups_from_afar(draw: &mut Draw) -> Schedule {
    remote_partitions(draw, |random| {
        random_groups(random, &[&SIMPLE_AGGREGATES[..], &[Aggregate::Average(Column::Cents)]].concat())
    })
}

/// Partitions with a single replica, which is not at home.
fn remote_partitions(draw: &mut Draw, select: fn(&mut Random) -> Select) -> Schedule {
    let mut builder = RegionsBuilder::new(draw);
    for _ in 0..builder.random.random_range(2..=4) {
        let holders = if builder.random.random_bool(0.5) { builder.cheap } else { builder.expensive };
        builder.add_partition(&[holders], typical_rows);
    }
    let select = select(builder.random);
    let filter = random_filter(builder.random);
    builder.finish_with_query(filter, select, GENEROUS_DEADLINE_MS)
}

/// The dimension that is large in a schedule of [`cheap_and_expensive`].
#[derive(Clone, Copy, PartialEq)]
pub enum Size {
    /// Nothing is. The deadline is often tight.
    Usual,
    /// Hundreds of other partitions have only one replica.
    ManyPartitions,
    /// The most callers ask at the same time.
    Crowd,
}

/// Like [`cheap_and_expensive`]. Finds a planner that ignores prices, or asks for each partition separately.
pub fn cheap_and_expensive_of_any_size(draw: &mut Draw) -> Schedule {
    // The indices that `released_runs.txt` gives the scenarios `many_partitions` and `crowd`. Only a deep check reaches
    // them here. The table's `fault_free` removes the crowd, so 13 only changes what that run draws.
    let size = match draw.index {
        7 => Size::ManyPartitions,
        13 => Size::Crowd,
        _ => Size::Usual,
    };
    cheap_and_expensive(draw, size)
}

/// Partitions with replicas in both the cheap region and the expensive region. Sometimes an earlier query had a tight
/// deadline. Finds a planner that ignores prices, or asks for each partition separately.
pub fn cheap_and_expensive(draw: &mut Draw, size: Size) -> Schedule {
    let has_many_partitions = size == Size::ManyPartitions;
    let mut builder = RegionsBuilder::new(draw);
    let cheap = builder.cheap;
    let expensive = builder.expensive;
    builder.add_partitions(4..=6, &[cheap, expensive]);
    if size == Size::Crowd {
        builder.entries.push(Entry::Crowd { others: MAX_OTHER_QUERIES });
        return builder.finish_with_random_query(GENEROUS_DEADLINE_MS);
    }
    if builder.random.random_bool(0.5) && !has_many_partitions {
        let holders = if builder.random.random_bool(0.3) { cheap } else { expensive };
        builder.add_partition(&[holders], typical_rows);
    }
    let within_ms = builder.within_ms(cheap);
    if builder.random.random_bool(0.3) {
        builder.earlier.push(EarlierQuery { deadline_ms: within_ms - 1, down: None });
    }
    if has_many_partitions {
        // Ten numbers are left for the partitions above, of which there are at most six.
        let first = PartitionId(builder.id_base + 10);
        let rows = typical_rows(builder.random, FIRST_BULK_ORDER);
        let replicas = vec![builder.replica(cheap)];
        builder.entries.push(Entry::Alike { first, count: MAX_PARTITIONS - 10, rows: rows[..1].to_vec(), replicas });
        let select = random_groups(builder.random, &SIMPLE_AGGREGATES);
        return builder.finish_with_query(Vec::new(), select, GENEROUS_DEADLINE_MS);
    }
    // Some deadlines leave just enough time for the cheap region, and some leave a millisecond less.
    let deadline_ms = builder.random.pick(&[GENEROUS_DEADLINE_MS, within_ms, within_ms - 1]);
    builder.finish_with_random_query(deadline_ms)
}

/// The expensive region is needed for a small reply, and the cheap region could send much more. No two rows share a
/// value, so no group comes along for free. Six runs ask for groups by each column, and for rows. If home is down, it
/// fails before or after the small reply, and the expensive region may be needed again. Finds a planner that asks a
/// region for everything because it has to ask it anyway.
pub fn lopsided(draw: &mut Draw, home: Home) -> Schedule {
    let case = draw.index as usize % (COLUMNS.len() + 1);
    let group_by = COLUMNS.get(case);
    // The six runs have to include both values of each flag. Only replay tokens depend on which run has which.
    let is_home_fast = case % 3 == 1;
    let needs_expensive_again = home == Home::Down && case != 3;
    let is_home_down = home == Home::Down;
    let mut builder = RegionsBuilder::new(draw);
    let RegionsBuilder { home, cheap, expensive, .. } = builder;
    let distinct_rows =
        |count: i64| move |_: &mut Random, from: i64| (from..from + count).map(|value| [value; 5]).collect();
    // Less or more than the 60 to 100 ms of the expensive region.
    builder.setup.answers_within_ms.insert(home, if is_home_fast { 8 } else { 300 });
    builder.add_partition(&[expensive], distinct_rows(1));
    if needs_expensive_again {
        builder.add_partition(&[home, expensive], distinct_rows(0));
    }
    let partitions = builder.random.weighted(&[(2, 1), (1, 4)]);
    let holders: &[Region] = if is_home_down { &[home, cheap, expensive] } else { &[cheap, expensive] };
    for _ in 0..partitions {
        builder.add_partition(holders, distinct_rows(60 / partitions));
    }
    if is_home_down {
        builder.take_down(home);
    }
    let select = match group_by {
        Some(by) => Select::Groups { by: Some(*by), of: SIMPLE_AGGREGATES.to_vec() },
        None => Select::Rows(COLUMNS.to_vec()),
    };
    builder.finish_with_query(Vec::new(), select, GENEROUS_DEADLINE_MS)
}
