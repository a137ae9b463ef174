//! Tests the data types alone, with scripts of changes and joins.

use explore::{Breach, Evidence, Verdict};
use harness::NodeId;
use harness::exercise::{Check, Law};
use proptest::prelude::*;
use proptest::strategy::BoxedStrategy;

use super::contract::{By, GrowOnly, UpAndDown};
use crate::joins::{self, Outcome, Step, keeps_the_laws, name};

type Script = joins::Script<By>;
pub type Play = joins::Play<By, i64>;

/// Plays a script with a counter that only goes up.
pub fn play_growing<G: GrowOnly>(script: &Script) -> Outcome<i64> {
    let up = |copy: &mut G, replica, by: &By| copy.up(replica, by.0.unsigned_abs());
    joins::play(script, up, G::join, |copy| i64::try_from(copy.value()).unwrap_or(i64::MAX))
}

/// Plays a script with a counter that goes up and down.
pub fn play_both<P: UpAndDown>(script: &Script) -> Outcome<i64> {
    let change = |copy: &mut P, replica: NodeId, by: &By| match by.0 {
        ..0 => copy.down(replica, by.0.unsigned_abs()),
        0 if replica.index().is_multiple_of(2) => copy.down(replica, 0),
        _ => copy.up(replica, by.0.unsigned_abs()),
    };
    joins::play(script, change, P::join, P::value)
}

const CHANGED: &str = "a copy counts changes of more than one replica";

/// The laws of both types.
pub fn checks(growing: Play, both: Play) -> Vec<Check> {
    let law =
        |name, play: Play, draw, judge: Judge, needs| Check::law(play, Law { name, cases: 60, needs, draw, judge });
    vec![
        law("a_growing_counter_counts_what_it_knows", growing, upwards, counts_what_it_knows, &[CHANGED]),
        law("a_counter_counts_what_it_knows_up_and_down", both, both_ways, counts_what_it_knows, &[CHANGED]),
        Check::law(
            [growing, both],
            Law {
                name: "joining_keeps_its_three_laws",
                cases: 60,
                needs: &[joins::DIFFERENT],
                draw: both_ways_or_alike,
                judge: laws_of_both_types,
            },
        ),
    ]
}

type Judge = fn(&Play, &Script, &mut Evidence) -> Verdict;

/// A large change. A script has at most 25 steps that count, and 25 such changes fit in 63 bits, with room left for
/// small changes.
const LARGE: i64 = 1 << 58;

/// The number of the case that is a [long script](long).
const LONG: u64 = 30;

/// A replica is heard just before and just after a count of its changes would wrap around, at any width up to twelve
/// bits. A third replica hears it only after the first and the last of its 5,000 changes, whose sum needs all 63 bits.
fn long(sign: i64) -> BoxedStrategy<Script> {
    let count = |times| Step::Change { replica: 0, change: By(sign * (i64::MAX / 5_000)), times };
    let steps =
        [(1, 2), (4_094, 1), (1, 1), (904, 2)].map(|(times, into)| [count(times), Step::Join { into, from: 0 }]);
    Just(joins::Script(steps.concat())).boxed()
}

fn upwards(index: u64) -> BoxedStrategy<Script> {
    if index == LONG {
        return long(1);
    }
    // The first cases are the easiest to read without changes by zero.
    let least = i64::from(index < 8);
    joins::scripts(index, prop_oneof![8 => joins::often(index, (least..=9).prop_map(By)), 1 => Just((By(LARGE), 1))])
}

fn both_ways(index: u64) -> BoxedStrategy<Script> {
    if index == LONG || index == LONG + 1 {
        return long(if index == LONG { -1 } else { 1 });
    }
    let large = prop_oneof![Just(LARGE), Just(-LARGE)].prop_map(|by| (By(by), 1));
    joins::scripts(index, prop_oneof![4 => joins::often(index, (-9..=9_i64).prop_map(By)), 1 => large])
}

/// In some scripts two replicas independently change their copies by the same amount: the values are equal, the
/// counters are not. In others a replica undoes what it has counted.
fn both_ways_or_alike(index: u64) -> BoxedStrategy<Script> {
    let alike = |by| joins::Script([0, 1].map(|replica| Step::Change { replica, change: By(by), times: 1 }).to_vec());
    let taken_back =
        |by: i64| joins::Script([by, -by].map(|by| Step::Change { replica: 0, change: By(by), times: 1 }).to_vec());
    match index % 8 {
        0 if index % 16 == 8 => (-9..=-1_i64).prop_map(alike).boxed(),
        0 => (1..=9_i64).prop_map(alike).boxed(),
        4 => (1..=9_i64).prop_map(taken_back).boxed(),
        1 if index > 8 => nearly_equal(upwards(index), &[&[1], &[1 << 40]], index),
        5 | 6 if index > 8 && index != LONG => {
            let endings: &[&[i64]] = if index % 8 == 5 { &[&[1, -1]] } else { &[&[1], &[-1], &[-1 << 40]] };
            nearly_equal(both_ways(index), endings, index)
        }
        2 | 7 => upwards(index),
        _ => both_ways(index),
    }
}

/// After a script, n1 and n2 learn everything. Then some replica makes more changes, and only n1 hears of them.
/// The number of the case decides whether they are a round number, and whether n2 makes the same changes itself.
fn nearly_equal(
    scripts: BoxedStrategy<Script>,
    endings: &'static [&'static [i64]],
    index: u64,
) -> BoxedStrategy<Script> {
    let (times, is_crossed) = [(2_048, false), (1, false), (1, true)][index as usize / 8 % 3];
    let extend = move |(mut script, replica, ending): (Script, usize, &[i64])| {
        script.0.extend((1..joins::REPLICAS).map(|from| Step::Join { into: 0, from }));
        script.0.push(Step::Join { into: 1, from: 0 });
        for replica in [replica].into_iter().chain(is_crossed.then_some(1)) {
            script.0.extend(ending.iter().map(|by| Step::Change { replica, change: By(*by), times }));
        }
        script.0.push(Step::Join { into: 0, from: replica });
        script
    };
    (scripts, 2..joins::REPLICAS, prop::sample::select(endings)).prop_map(extend).boxed()
}

/// Judges the counter that goes up and down. If the script never counts down, it also judges the growing counter.
fn laws_of_both_types([growing, both]: &[Play; 2], script: &Script, evidence: &mut Evidence) -> Verdict {
    joins_and_equality(both, script, evidence)?;
    if script.0.iter().any(|step| matches!(step, Step::Change { change: By(..0), .. })) {
        return Ok(());
    }
    joins_and_equality(growing, script, &mut Evidence::default())
        .map_err(|breach| Breach { happened: format!("in the growing counter, {}", breach.happened), ..breach })
}

/// Copies are equal only if they know of the same changes. The laws cover the converse: copies that know the same are
/// equal.
fn joins_and_equality(play: &Play, script: &Script, evidence: &mut Evidence) -> Verdict {
    let (known, outcome) = (script.knowledge().known, play(script));
    // A change by zero may or may not count as a change.
    let changed = |place: &&usize| script.change(**place).1.0 != 0;
    let [first, second] = [0, 1].map(|replica: usize| known[replica].iter().filter(changed).collect::<Vec<_>>());
    if first != second && !outcome.apart {
        return Err(Breach::new(
            "n1 and n2 know of different changes, but their copies compare as equal",
            "two counters that are equal only if they know of the same changes".to_owned(),
            format!("equal, with the values {} and {}", outcome.values[0], outcome.values[1]),
        ));
    }
    keeps_the_laws(play, script, evidence)
}

/// The replica that counts in this step, and its total for the step.
fn all_of(script: &Script, place: usize) -> (usize, i64) {
    match &script.0[place] {
        Step::Change { replica, change, times } => (*replica, change.0 * *times as i64),
        Step::Join { .. } => unreachable!("nothing is counted by joining"),
    }
}

fn counts_what_it_knows(play: &Play, script: &Script, evidence: &mut Evidence) -> Verdict {
    let outcome = play(script);
    for (replica, known) in script.knowledge().known.iter().enumerate() {
        let changes: Vec<(usize, i64)> = known.iter().map(|place| all_of(script, *place)).collect();
        if changes.iter().any(|(changer, _)| *changer != replica) {
            evidence.count(CHANGED);
        }
        let expected: i64 = changes.iter().map(|(_, by)| by).sum();
        if outcome.values[replica] != expected {
            let told: Vec<String> =
                changes.iter().map(|(changer, by)| format!("{by:+} by {}", name(*changer))).collect();
            let told = if told.is_empty() { "nothing".to_owned() } else { told.join(", ") };
            return Err(Breach::new(
                format!("the copy of {} has the value {}", name(replica), outcome.values[replica]),
                format!("{expected}: it knows of {told}"),
                outcome.values[replica].to_string(),
            ));
        }
    }
    Ok(())
}
