//! The lesson's chart of goodput against load, with the learner's gate and without it. The clients retry at once, and
//! nothing fails.
//!
//! The term *gate* is defined in `overload/mod.rs`.

use harness::exercise::World;
use harness::processes::{Clients, Entry};
use render::chart::{Chart, Series};
use sim::{Seed, Span};

use crate::overload::contract::CAPACITY_PER_S;
use crate::overload::rules::Ledger;
use crate::overload::world::{Ask, Role, Service, Stream, client, empty_schedule};

/// The loads that are measured, in requests per second.
const LOADS_PER_S: [u64; 11] = [0, 25, 50, 75, 90, 105, 120, 150, 200, 250, 300];

/// How many clients share the load.
const CLIENTS: usize = 10;

/// When goodput is measured. By then overload has had time to build up.
const MEASURED: Span = Span { from_ms: 4_000, until_ms: 8_000 };

/// Takes the measurements and draws the chart.
///
/// # Errors
///
/// When a run does not end, or the code panics. The error says what happened.
pub fn draw(cluster: &Clients<Service>) -> Result<Chart, String> {
    let curve = |gate| -> Result<Vec<(f64, f64)>, String> {
        LOADS_PER_S.iter().map(|load| Ok((*load as f64, goodput(cluster, gate, *load)?))).collect()
    };
    let without_gate = curve(Role::Naive { slots: usize::MAX })?;
    let with_gate = curve(Role::Gate)?;
    let last = LOADS_PER_S.len() - 1;
    let (max_load, with) = with_gate[last];
    let (_, without) = without_gate[last];
    let capacity = CAPACITY_PER_S as f64;
    Ok(Chart {
        title: "Goodput by load, with and without the gate".to_owned(),
        description: format!(
            "Of {max_load} requests a second, {with:.0} are served in time with the gate, and {without:.0} without it."
        ),
        x_title: "requests made per second".to_owned(),
        y_title: "requests served per second".to_owned(),
        series: vec![
            Series::ideal("ideal", vec![(0.0, 0.0), (capacity, capacity), (max_load, capacity)]),
            Series::measured("without the gate", without_gate),
            Series::measured("with the gate", with_gate),
        ],
    })
}

/// The requests per second that are served with this gate at this load.
fn goodput(cluster: &Clients<Service>, gate: Role, per_s: u64) -> Result<f64, String> {
    let mut schedule = empty_schedule(gate, Role::Rude { retries: 3 }, &[5; CLIENTS]);
    let stream = Stream::even(CLIENTS, per_s, MEASURED.until_ms, false);
    schedule.entries.push(Entry::Ask { node: client(0), ask: Ask::Stream(stream), at_ms: 0 });
    schedule.setup.end_ms = MEASURED.until_ms;
    let history = cluster.play_quietly(Seed::new(1).part("figure", per_s), &schedule).into_seen()?;
    Ok(Ledger::of(&history).served_in(MEASURED) as f64 * 1_000.0 / (MEASURED.until_ms - MEASURED.from_ms) as f64)
}
