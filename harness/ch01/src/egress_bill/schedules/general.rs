//! The general generator. It draws each dimension independently, often at the contract's limits.

use harness::exercise::Draw;
use rand::RngExt;
use sim::{Pick, Random};

use super::super::cloud::{Fault, QUICK_MS};
use super::super::contract::{Aggregate::*, Column::*, Comparison::*, *};
use super::super::plan::Entry;
use super::super::table::Stored;
use super::Schedule;
use super::regions::{COLUMNS, World, full};

/// Ages of a planner at which a 32-bit clock of microseconds or milliseconds is about to overflow, or has long done so.
const AGES_MS: [u64; 5] = [(1 << 31) / 1_000, (1 << 32) / 1_000, (1 << 31) - 1, (1 << 32) - 1, 99 * 86_400_000];

/// Any run within the limits. The expensive extremes come by index, so that every seed has the same number of them.
pub fn anything(draw: &mut Draw) -> Schedule {
    match draw.index % 36 {
        _ if draw.index % 180 >= 172 => return other_luck(draw),
        _ if draw.index % 180 >= 170 => return sieve(draw),
        _ if draw.index % 180 >= 162 => return other_deadline(draw),
        4 | 22 => return blip(draw),
        8 | 10 | 26 | 28 => return last_resort(draw),
        14 => return twins(draw),
        17 | 35 => return stranded(draw),
        _ if draw.index % 54 == 33 => return costly_detour(draw),
        _ if draw.index % 43 == 20 && draw.index % 180 != 63 => return outage(draw),
        16 | 34 => return two_failures(draw),
        31 => return old_news(draw),
        _ if draw.index % 180 == 93 => return burst(draw),
        _ => {}
    }
    let (empty, quick) = (draw.index % 18 == 15, draw.index.is_multiple_of(4));
    let outages = 1 + draw.index as usize / 2 % 3;
    let (large, queries) = (draw.index % 11 == 5, if draw.index % 43 == 20 { 79 } else { 0 });
    let mut world = single(draw, large);
    let mut asked = query(&mut world);
    world.entries.retain(|entry| !(empty && matches!(entry, Entry::Partition { .. })));
    if large && world.random.random_bool(0.6) {
        // The longest answers have a row or a group for each order.
        asked.filter.clear();
        if let Select::Groups { by, .. } = &mut asked.select {
            *by = Some(Order);
        }
    }
    let (before, beside) = match world.random.random_range(0..8) {
        _ if queries > 0 => (0, queries),
        0 | 1 => (world.random.pick(&[1, 2, 5]), 0),
        2 | 3 => (world.random.pick(&[0, 0, 1]), world.random.pick(&[1, 2, 3])),
        _ => (0, 0),
    };
    if before > 0 {
        let (first, silent) = (world.any() as usize, world.random.random_bool(0.5));
        let outages = if world.random.random_bool(0.7) { outages } else { 0 };
        let down = (0..outages).map(|nth| (Region::ALL[(first + nth) % 3], silent)).collect();
        let mut query = similar(&mut world, &asked);
        if quick {
            // A planner can learn from quick replies only if there is time to ask.
            (query.deadline_ms, asked.deadline_ms) = (200_000, 200_000);
        }
        world.entries.push(Entry::Earlier { query, times: before, down, quick });
    }
    for _ in 0..beside {
        let region = world.any();
        let within_ms = world.within_ms(region);
        let after_ms = if queries > 0 { 0 } else { world.random.pick(&[0, 2, within_ms / 2, within_ms]) };
        let query = similar(&mut world, &asked);
        world.entries.push(Entry::Beside { query, after_ms });
    }
    let until_ms = world.random.pick(&AGES_MS);
    world.entries.extend(world.random.random_bool(0.25).then_some(Entry::Idle { until_ms }));
    world.ask(asked.filter, asked.select, asked.deadline_ms)
}

/// A region is down for as many queries as possible: earlier ones that differ, or equal ones at the same time.
/// Sometimes no other region can replace it, so that all earlier queries fail.
fn outage(draw: &mut Draw) -> Schedule {
    let (round, mut world) = (draw.index / 43, World::new(draw));
    let region = if round % 4 == 0 { world.home } else { world.cheap };
    world.partitions(3..=4, &[region, world.dear]);
    world.partition(&[world.dear], |_, _| Vec::new());
    let query = Query { filter: Vec::new(), select: Select::Rows(vec![Order, Cents]), deadline_ms: 200_000 };
    if round % 2 == 1 {
        world.down(region);
        world.entries.push(Entry::Crowd { others: 79 });
        return world.ask_anything(query.deadline_ms);
    }
    if round % 4 == 2 {
        world.partition(&[region], |_, _| Vec::new());
    }
    let filter = |nth: i64| vec![Condition { column: Cents, is: AtLeast, value: 100 * nth }];
    for nth in 0..79 {
        let query = Query { filter: filter(nth), ..query.clone() };
        world.entries.push(Entry::Earlier { query, times: 1, down: vec![(region, nth >= 39)], quick: true });
    }
    world.ask(filter(0), query.select, query.deadline_ms)
}

/// Home fails, and the other replica is just too slow. Its region may fail later, while the third region is still busy.
fn stranded(draw: &mut Draw) -> Schedule {
    let (round, mut world) = (draw.index as usize / 18, regions(draw));
    let (home, slow, busy) = (world.home, world.cheap, world.dear);
    let slow_ms = world.within_ms(home).max(20);
    world.setup.answers_within_ms.extend([(slow, slow_ms), (busy, slow_ms)]);
    [&[home, slow][..], &[slow], &[busy]].into_iter().for_each(|held| world.partition(held, full));
    world.entries.push(Entry::Faulty(home, Fault::RefusesAfter(QUICK_MS)));
    world.entries.extend((round % 3 != 2).then_some(Entry::Faulty(slow, Fault::RefusesAfter(slow_ms / 2))));
    world.entries.push(Entry::Idle { until_ms: AGES_MS[round % AGES_MS.len()] });
    world.ask_anything(slow_ms + round as u64 % 2)
}

/// The worst case for the bill. Two regions with almost the same price may each reply before and after home fails,
/// although one reply would have been enough. A fifth reply is too much.
fn costly_detour(draw: &mut Draw) -> Schedule {
    let mut world = World::new(draw);
    let (home, cheap, dear) = (world.home, world.cheap, world.dear);
    world.setup.prices.iter_mut().for_each(|price| price.picodollars = 100 + u64::from(price.from == dear));
    for held in [&[cheap, dear][..], &[dear], &[home, dear]] {
        world.partition(held, |random, from| full(random, from)[..1].to_vec());
    }
    table(&mut world, &[&[home, cheap, dear]], true);
    world.down(home);
    world.ask(Vec::new(), Select::Groups { by: None, of: vec![Count] }, 200_000)
}

/// Home fails, then the cheap region. The last region has just enough time or just too little, or all regions are as
/// slow as they may be. Sometimes the last region fails too, exactly at the deadline.
fn last_resort(draw: &mut Draw) -> Schedule {
    let (round, doomed, mut world) = (draw.index / 9, draw.index / 9 % 12 == 2, regions(draw));
    let (slow, large, all) = (round % 3 == 0, round % 9 == 1, [world.home, world.cheap, world.dear]);
    world.setup.answers_within_ms.values_mut().filter(|_| slow).for_each(|ms| *ms = 60_000);
    table(&mut world, &[&all], large);
    let mut needed_ms = world.within_ms(world.dear);
    for region in [world.home, world.cheap] {
        let silent = slow || world.random.random_bool(0.5);
        needed_ms += if silent { world.within_ms(region) } else { QUICK_MS };
        world.entries.push(Entry::Faulty(region, if silent { Fault::Silent } else { Fault::RefusesAfter(QUICK_MS) }));
    }
    let Query { filter, select, .. } = query(&mut world);
    // Every needless reply shows in the bill if the result is a single row.
    let select = if large { Select::Groups { by: None, of: vec![Count] } } else { select };
    let spare_ms = if large { 4 } else { world.random.pick(&[1, 1, 0, 3]) };
    let deadline_ms = if doomed { needed_ms } else { needed_ms - 1 + spare_ms };
    world.entries.extend(doomed.then_some(Entry::Faulty(world.dear, Fault::Silent)));
    world.ask(filter, select, if slow && round % 2 == 0 { u64::MAX } else { deadline_ms })
}

/// Home and another region fail at most 2 ms apart, and each owes partitions. They may have failed in earlier queries
/// too, in either order, so that the same failures left other partitions to ask for.
fn two_failures(draw: &mut Draw) -> Schedule {
    let (round, mut world) = (draw.index as usize / 18, World::new(draw));
    let (home, cheap, dear) = (world.home, world.cheap, world.dear);
    let pair = if round % 2 == 0 { [home, cheap] } else { [cheap, home] };
    let (first_ms, gap_ms) = (world.random.random_range(30..=200), [1, 0, 1, 1, 2][round % 5]);
    for (region, ms) in pair.into_iter().zip([first_ms, first_ms + gap_ms]) {
        let (fault, within_ms) = world.random.pick(&[(Fault::Silent, ms), (Fault::RefusesAfter(ms), ms + 1)]);
        world.setup.answers_within_ms.insert(region, within_ms);
        world.entries.push(Entry::Faulty(region, fault));
    }
    for held in [&[home, dear][..], &[cheap, dear], &[home, cheap, dear]] {
        world.partition(held, |random, from| full(random, from)[..2].to_vec());
    }
    let query = Query { filter: Vec::new(), select: Select::Rows(vec![Order]), deadline_ms: 200_000 };
    if round % 3 == 1 {
        for silent in pair {
            let down = pair.map(|region| (region, region == silent)).to_vec();
            world.entries.push(Entry::Earlier { query: query.clone(), times: 1, down, quick: false });
        }
    }
    world.ask(query.filter, query.select, query.deadline_ms)
}

/// The cheap region owes two subqueries, and the second fails while the detour for both is under way. By then it is
/// often too late to ask again. Otherwise a needless subquery may overtake the detour.
fn old_news(draw: &mut Draw) -> Schedule {
    let (round, mut world) = (draw.index as usize / 36, World::new(draw));
    let all = [world.home, world.cheap, world.dear];
    let [home_ms, cheap_ms, dear_ms] = [world.random.random_range(6..=20), world.random.random_range(30..=60), 100];
    world.setup.answers_within_ms.extend(all.into_iter().zip([home_ms, cheap_ms, dear_ms]));
    world.partitions(1..=2, &all);
    world.partitions(1..=2, &all[1..]);
    world.dead(world.home, true);
    let (fault, failed_ms) = match round % 3 {
        0 => (Fault::Silent, cheap_ms),
        1 => (Fault::RefusesAfter(cheap_ms - 1), cheap_ms - 1),
        _ => (Fault::Stalls { refuses: true }, home_ms + QUICK_MS),
    };
    let patient = round % 5 >= 3;
    world.entries.push(Entry::Faulty(world.cheap, fault));
    world.entries.extend(patient.then_some(Entry::Uneven));
    world.ask_anything(if patient { 200_000 } else { failed_ms + dear_ms + 3 })
}

/// Home has the largest table, and is so quick that all its replies arrive in the same millisecond. They are free, so
/// a planner may have asked for each partition by itself.
fn burst(draw: &mut Draw) -> Schedule {
    let mut world = World::new(draw);
    let home = world.home;
    world.setup.answers_within_ms.insert(home, 5);
    table(&mut world, &[&[home]], true);
    world.ask(Vec::new(), Select::Groups { by: None, of: vec![Count, Sum(Order)] }, 200_000)
}

/// Queries that differ from the main query in a single detail, before it or at the same time.
fn twins(draw: &mut Draw) -> Schedule {
    let (at_once, mut world) = (draw.index / 36 % 2 == 1, regions(draw));
    world.partitions(1..=2, &[world.cheap]);
    let ask = |(column, is, value), by, of: [Aggregate; 2]| Query {
        filter: vec![Condition { column: Cents, is: AtLeast, value: 0 }, Condition { column, is, value }],
        select: Select::Groups { by, of: of.to_vec() },
        deadline_ms: 200_000,
    };
    let (last, by, of) = ((Country, AtMost, 49), Some(Items), [Count, Sum(Cents)]);
    let filters = [(Order, AtMost, 49), (Country, AtLeast, 49), (Country, AtMost, 49 + (1 << 32))];
    let aggregates = [[Sum(Cents), Count], [Count, Sum(Items)], [Count, Average(Cents)]];
    let twins = filters.map(|last| ask(last, by, of)).into_iter().chain(aggregates.map(|of| ask(last, by, of)));
    for query in twins.chain([ask(last, Some(Country), of)]) {
        let earlier = Entry::Earlier { query: query.clone(), times: 1, down: Vec::new(), quick: false };
        world.entries.push(if at_once { Entry::Beside { query, after_ms: 0 } } else { earlier });
    }
    let asked = ask(last, by, of);
    world.ask(asked.filter, asked.select, asked.deadline_ms)
}

/// A hurried and a patient query need different regions, at the start or for a detour. They run in turn or together.
fn other_deadline(draw: &mut Draw) -> Schedule {
    let ([hurried, at_once, detour], mut world) = ([1, 2, 4].map(|bit| draw.index & bit != 0), World::new(draw));
    let all = [world.home, world.cheap, world.dear];
    world.partitions(4..=5, &all[usize::from(!detour)..]);
    let down = detour.then(|| (world.home, world.random.random_bool(0.5)));
    world.entries.extend(down.map(|(region, silent)| Entry::Faulty(region, Fault::down(silent))));
    let tight_ms = world.within_ms(world.home) + world.within_ms(world.dear) + 3;
    let [deadline_ms, asked_ms] = if hurried { [200_000, tight_ms] } else { [tight_ms, 200_000] };
    let query = Query { filter: Vec::new(), select: Select::Rows(COLUMNS.to_vec()), deadline_ms };
    // Queries that run together share a bill. A small answer leaves the other query no room to waste money.
    let beside = Entry::Beside { query: Query { select: Select::Rows(Vec::new()), ..query.clone() }, after_ms: 2 };
    world.entries.push(if at_once {
        beside
    } else {
        Entry::Earlier { query, times: 1, down: Vec::from_iter(down), quick: false }
    });
    world.ask(Vec::new(), Select::Rows(COLUMNS.to_vec()), asked_ms)
}

/// Two queries have the same deadline, but a region fails in only one of them, or fails later in one of them.
fn other_luck(draw: &mut Draw) -> Schedule {
    let (kind, silent, mut world) = (draw.index / 2 % 4, draw.index % 2 == 1, World::new(draw));
    let all = [world.home, world.cheap, world.dear];
    let held = [&all[..], &all, &all[1..], &all[1..2]][kind as usize];
    world.partitions(4..=5, held);
    let (region, within_ms) = (held[0], world.within_ms(held[0]));
    // With this deadline, the cheap region is in time after an error from home, but not after its silence.
    let deadline_ms = if kind == 0 { within_ms + world.within_ms(world.cheap) - 1 } else { 200_000 };
    let query = Query { filter: Vec::new(), select: Select::Rows(COLUMNS.to_vec()), deadline_ms };
    // Queries that run together share a bill, so the query with the detour has a small answer.
    let select = if matches!(kind, 1 | 2) { Select::Rows(Vec::new()) } else { query.select.clone() };
    let after_ms = if kind == 3 { QUICK_MS } else { within_ms + 2 };
    world.entries.extend(if kind == 0 {
        let fault = if silent { Fault::Silent } else { Fault::RefusesAfter(QUICK_MS) };
        [Entry::Earlier { query, times: 1, down: vec![(region, !silent)], quick: false }, Entry::Faulty(region, fault)]
    } else {
        [Entry::Faulty(region, Fault::DownUntil { ms: QUICK_MS, silent }), Entry::Beside { query, after_ms }]
    });
    world.ask(Vec::new(), select, deadline_ms)
}

/// The faster region costs just over `factor` times as much as the other, at the lowest or the highest prices.
pub fn close_prices(draw: &mut Draw, factor: u64, detour: bool) -> Schedule {
    let low = if draw.index & 1 == 0 { 1 } else { 10_000_000_000 / factor - 1 };
    let (swapped, mut world) = (draw.index & 2 == 0, World::new(draw));
    // A planner that sees a tie may take the first region or the last.
    let (a, b) = (world.cheap, world.dear);
    let (cheap, dear) = if swapped == (a < b) { (b, a) } else { (a, b) };
    // No gain in time is worth the higher price.
    world.setup.answers_within_ms.extend([(cheap, 60_000), (dear, 5)]);
    for price in &mut world.setup.prices {
        price.picodollars = if price.from == dear { factor * low + 1 } else { low };
    }
    world.partitions(1..=2, &[world.home, cheap, dear][usize::from(!detour)..]);
    world.entries.extend(detour.then_some(Entry::Faulty(world.home, Fault::Refuses)));
    world.ask_anything(200_000)
}

/// Every comparison with every extreme value, alone and in pairs. Then ten conditions, none of which can be left out.
fn sieve(draw: &mut Draw) -> Schedule {
    let (grouped, mut world) = (draw.index % 2 == 1, World::new(draw));
    let (edges, column) = ([i64::MIN, i64::MIN + 1, -1, 0, i64::MAX - 1, i64::MAX], world.random.pick(&COLUMNS));
    let bounds = |column| [(AtLeast, -99), (AtMost, 99)].map(|(is, value)| Condition { column, is, value });
    let mut filter = COLUMNS.map(bounds).concat();
    let outside = |(nth, bound): (i64, &Condition)| {
        COLUMNS.map(|column| if column == bound.column { bound.value + bound.value.signum() } else { nth })
    };
    let rows = (1..).zip(&filter).map(outside).chain(edges.map(|edge| [edge; 5])).collect();
    world.partition(&[world.cheap], |_, _| rows);
    let all = edges.map(|value| [AtLeast, AtMost, Equal].map(|is| Condition { column, is, value })).concat();
    let averages = Select::Groups { by: Some(column), of: COLUMNS.map(Average).repeat(2) };
    let select = if grouped { averages } else { Select::Rows(vec![Order]) };
    for condition in &all {
        let filter = std::iter::once(*condition).chain(grouped.then(|| world.random.pick(&all))).collect();
        let query = Query { filter, select: select.clone(), deadline_ms: 200_000 };
        world.entries.push(Entry::Earlier { query, times: 1, down: Vec::new(), quick: true });
    }
    filter.rotate_left(world.random.random_range(0..10));
    world.ask(filter, select, 200_000)
}

/// A region fails in one query, and is up for the queries that begin during it. They need it when home fails, too.
fn blip(draw: &mut Draw) -> Schedule {
    let mut world = regions(draw);
    let (home, region) = (world.home, world.random.pick(&[world.cheap, world.dear]));
    let within_ms = world.within_ms(region);
    world.setup.answers_within_ms.insert(home, world.random.pick(&[within_ms, (2 * within_ms).min(60_000)]));
    table(&mut world, &[&[home, region], &[home, region], &[region]], false);
    world.down(home);
    world.entries.push(Entry::Faulty(region, Fault::DownUntil { ms: QUICK_MS, silent: world.random.random_bool(0.5) }));
    let asked = query(&mut world);
    let query = Query { deadline_ms: 200_000, ..similar(&mut world, &asked) };
    world.entries.push(Entry::Beside { query, after_ms: world.random.pick(&[QUICK_MS, within_ms / 2]) });
    // The first query has no time to ask the region again, so it never hears from a region that has failed.
    world.ask(asked.filter, asked.select, within_ms)
}

/// Any small table and any faults, with a single query.
pub fn alone(draw: &mut Draw) -> Schedule {
    let mut world = single(draw, false);
    let asked = query(&mut world);
    world.ask(asked.filter, asked.select, asked.deadline_ms)
}

/// No faults and plenty of time. Most partitions leave a choice, and the more expensive region may be needed anyway.
pub fn shopping(draw: &mut Draw) -> Schedule {
    let mut world = regions(draw);
    let abroad = [world.cheap, world.dear];
    table(&mut world, &[&abroad, &abroad, &abroad[1..]], false);
    let mut asked = query(&mut world);
    if let Select::Groups { by: Some(by), .. } = &mut asked.select {
        // Partitions share no groups of this column, so each partition adds to a reply.
        *by = world.random.pick(&[*by, Order]);
    }
    world.ask(asked.filter, asked.select, 200_000)
}

/// Regions with any prices and times. Any price may come first in the catalog.
fn regions(draw: &mut Draw) -> World<'_> {
    let (first, mut world) = (draw.index as usize % 6, World::new(draw));
    let unit = world.random.pick(&[1, 1, 1, 50, 13_108, 1 << 30]);
    for price in &mut world.setup.prices {
        price.picodollars = world.random.pick(&[1, unit, 2 * unit, 3 * unit, 5 * unit, 9 * unit, 10_000_000_000]);
    }
    world.setup.prices.rotate_left(first);
    if world.replica(world.cheap).picodollars > world.replica(world.dear).picodollars {
        std::mem::swap(&mut world.cheap, &mut world.dear);
    }
    let longest_ms = world.random.pick(&[12, 300, 300, 300, 3_000, 60_000]);
    for within_ms in world.setup.answers_within_ms.values_mut() {
        let any_ms = world.random.random_range(5..=longest_ms);
        *within_ms = world.random.pick(&[5, any_ms, any_ms, longest_ms / 2, longest_ms]);
    }
    world
}

/// Regions, a table and faults. In most tables every partition has several replicas, so that detours are possible.
fn single(draw: &mut Draw, large: bool) -> World<'_> {
    let (cascade, stalls) = (draw.index % 6 == 1, draw.index.is_multiple_of(3));
    // Home fades only for a planner that sends it several subqueries.
    let (home_fades, mut world) = (draw.index % 18 == 11, regions(draw));
    let (home, one, other) = (world.home, world.cheap, world.dear);
    let (all, abroad) = ([home, one, other], [one, other]);
    let places: [&[Region]; 9] =
        [&all, &all, &abroad, &abroad, &[home, one], &[home, other], &[one], &[other], &[home]];
    let places =
        if cascade { &[&all[..], &all, &abroad, &[one]] } else { &places[..world.random.pick(&[4, 6, 6, 9, 9])] };
    table(&mut world, places, large);
    // In a cascade, the region that takes over from home has answered already, and fails now.
    let ([at_home, first, second], fading) = if cascade { ([1.0, 1.0, 0.1], 1.0) } else { ([0.6, 0.35, 0.25], 0.3) };
    for (region, often) in [(home, at_home), (one, first), (other, second)] {
        let silent = world.random.random_bool(0.5);
        if world.random.random_bool(often) {
            let fades = region != home && world.random.random_bool(fading);
            let down = if stalls && region != home { Fault::Stalls { refuses: !silent } } else { Fault::down(silent) };
            let down = if home_fades && region == home { Fault::Fades { silent: true } } else { down };
            world.entries.push(Entry::Faulty(region, if fades { Fault::Fades { silent } } else { down }));
        }
    }
    if world.random.random_bool(0.6) {
        world.entries.push(Entry::Uneven);
    }
    world
}

/// Partitions of different sizes, each with one of the sets of replicas in `places`.
fn table(world: &mut World<'_>, places: &[&[Region]], large: bool) {
    let first_order = world.random.pick(&[0, i64::MIN, i64::MAX - 1_000_000]);
    let values = COLUMNS.map(|_| match world.random.random_range(0..6) {
        0 => vec![world.random.pick(&[0, -1, 7, i64::MIN, i64::MAX])],
        1 => vec![i64::MIN, i64::MIN + 1, -1, 0, 1, i64::MAX - 1, i64::MAX],
        2 => vec![-2, -1, 0, 1, 2],
        3 => vec![1, 257, 65_537, (1 << 32) + 1, 1 << 60, (1 << 60) + 1],
        _ => (0..40).map(|_| world.random.random_range(-999..=9_999)).collect(),
    });
    let rows = |random: &mut Random, from: i64, count: i64| -> Vec<Stored> {
        let row =
            |nth| std::array::from_fn(|at| if at == 0 { first_order + from + nth } else { random.pick(&values[at]) });
        (0..count).map(row).collect()
    };
    world.first = world.random.pick(&[u32::MAX, 0, 65_533, u32::MAX - 300]);
    if !large {
        // Partition numbers may be equal in their low bits, and the first one may be the largest or smallest number.
        world.step = world.random.pick(&[1, 1 << 16, 1 << 28]);
        world.first = world.first.wrapping_sub(world.step);
    }
    let count = world.random.pick(&[1, 2, 3, 4, 5, 6, 8]);
    for nth in 0..count {
        let (held, size) = (world.random.pick(places), world.random.pick(&[0, 1, 2, 5, 9, 30]));
        let size = if large && nth == 0 { 300 } else { size };
        world.partition(held, |random, from| rows(random, from, size));
    }
    if large {
        let count = world.entries.iter().filter(|entry| matches!(entry, Entry::Partition { .. })).count() as u32;
        let replicas = world.random.pick(places).iter().map(|region| world.replica(*region)).collect();
        let (first, rows) = (PartitionId(world.first.wrapping_add(count + 1)), rows(world.random, 100_000, 3));
        world.entries.push(Entry::Alike { first, count: 300 - count, rows, replicas });
    }
}

/// Any query. Its deadline is often just enough, or not quite enough, for one, two or three regions in a row.
fn query(world: &mut World<'_>) -> Query {
    let [home, one, other] = [world.home, world.cheap, world.dear].map(|region| world.within_ms(region));
    let (rows, random) = (world.rows(), &mut *world.random);
    let all = home + one + other;
    let sum = random.pick(&[home, one, other, home + one, home + other, one + other, all]);
    let tight = sum - 1 + random.pick(&[0, 1, 1, 2, 3]);
    let rare = random.pick(&[0, 1, 1 << 32, 1 << 63, u64::MAX - 1, u64::MAX]);
    let deadline_ms = random.pick(&[tight, tight, tight, all + 3, 200_000, rare]);
    let sample = if rows.is_empty() { [0; 5] } else { random.pick(&rows) };
    let (conditions, width) = (random.pick(&[0, 0, 0, 1, 1, 2, 3, 10]), random.pick(&[0, 1, 2, 3, 4, 6, 10]));
    // Most conditions let the sample row pass, so that long filters leave something.
    let condition = |_| {
        let column = random.pick(&COLUMNS);
        let (is, step) = random.pick(&[(AtLeast, -1), (AtMost, 1), (Equal, 0)]);
        let by = step * random.pick(&[0, 0, 1, 500, i64::MAX - 1]) + i64::from(random.random_bool(0.05));
        Condition { column, is, value: sample[column as usize].saturating_add(by) }
    };
    let filter = (0..conditions).map(condition).collect();
    let columns: Vec<Column> = (0..width).map(|_| random.pick(&COLUMNS)).collect();
    if random.random_bool(0.3) {
        return Query { filter, select: Select::Rows(columns), deadline_ms };
    }
    let by = random.random_bool(0.65).then(|| random.pick(&COLUMNS));
    let aggregate = |of| random.pick(&[Count, Sum(of), Min(of), Max(of), Average(of)]);
    Query { filter, select: Select::Groups { by, of: columns.into_iter().map(aggregate).collect() }, deadline_ms }
}

/// A query that shares some parts with `asked`, so that a planner could confuse the two.
fn similar(world: &mut World<'_>, asked: &Query) -> Query {
    let other = query(world);
    Query {
        filter: world.random.pick(&[&asked.filter, &other.filter]).clone(),
        select: world.random.pick(&[&asked.select, &other.select]).clone(),
        deadline_ms: other.deadline_ms,
    }
}
