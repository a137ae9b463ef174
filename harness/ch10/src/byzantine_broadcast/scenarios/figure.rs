//! A figure: what happens to the promises when more nodes lie than are allowed to.
//!
//! Nodes that are built for two liars among seven run with zero to four liars. With up to two the promises hold, and
//! the curves lie on the axis. With three or more, no code could keep all promises.

use explore::Schedule;
use harness::NodeId;
use harness::exercise::World;
use harness::processes::{Clients, Entry, History};
use harness::simulation::n;
use render::chart::{Chart, Series};
use sim::{Pick, Seed};

use super::building_blocks::cluster_of;
use super::lies::{Lie, RIVAL, VALUE, lies_about_first};
use crate::byzantine_broadcast::contract::{Ask, Value};
use crate::byzantine_broadcast::rules::{Agreement, Delivery};
use crate::byzantine_broadcast::world::{Action, Broadcasting, correct};

/// The number of liars that the nodes are built for.
const FAULTS: usize = 2;

/// The greatest number of liars.
const MAX_LIARS: usize = 4;

/// How many runs are measured for each point.
const RUNS: u64 = 200;

/// Takes the measurements and draws the chart.
///
/// # Errors
///
/// When a run does not end, or the code panics. The error says what happened.
pub fn draw(cluster: &Clients<Broadcasting>) -> Result<Chart, String> {
    let mut split = Vec::new();
    let mut stuck = Vec::new();
    for liars in 0..=MAX_LIARS {
        let mut disagreements = 0_u32;
        let mut stalls = 0_u32;
        for run in 0..RUNS {
            let history = attack(cluster, liars, run)?;
            disagreements += u32::from(history.keeps(Agreement::default()).is_err());
            stalls += u32::from(history.settles(Delivery::among(correct(&history.run).count())).is_err());
        }
        let share = |count: u32| 100.0 * f64::from(count) / RUNS as f64;
        split.push((liars as f64, share(disagreements)));
        stuck.push((liars as f64, share(stalls)));
    }
    Ok(Chart {
        title: "Broken promises by number of liars among seven nodes".to_owned(),
        description: describe(&split, &stuck),
        x_title: "liars among seven nodes built for two".to_owned(),
        y_title: "% of runs".to_owned(),
        series: vec![
            Series::measured("two correct nodes deliver different values", split),
            Series::measured("a correct node waits forever", stuck),
        ],
    })
}

/// n1 broadcasts, and no liar helps. The last node tells each of the others one of two values, or nothing. The other
/// liars support whatever it says.
fn attack(cluster: &Clients<Broadcasting>, liars: usize, run: u64) -> Result<History<Broadcasting>, String> {
    let seed = Seed::new(1).part("figure", run);
    let mut random = seed.stream("sides");
    let setup = cluster_of(FAULTS, liars);
    let lies: Vec<_> =
        correct(&setup).map(|_| random.pick(&[Lie::AllKinds(VALUE), Lie::AllKinds(RIVAL), Lie::Nothing])).collect();
    let ask = Action::Ask(Ask { number: 1, value: Value(9) });
    let mut entries = vec![Entry::Ask { node: n(1), ask, at_ms: 10 }];
    entries.extend(lies_about_first(&setup, NodeId::new(3 * FAULTS), &lies, 10));
    cluster.play_quietly(seed, &Schedule { setup, entries }).into_seen()
}

fn describe(split: &[(f64, f64)], stuck: &[(f64, f64)]) -> String {
    let percentages = |points: &[(f64, f64)]| {
        let shares: Vec<String> = points.iter().map(|(_, share)| format!("{share:.0} %")).collect();
        shares.join(", ")
    };
    format!(
        "With 0, 1, 2, 3 and 4 liars two correct nodes deliver different values in {} of the runs, and a correct node waits \
         forever in {}.",
        percentages(split),
        percentages(stuck)
    )
}
