//! Generates the faults for each run of `warm_up`. A run is one call, which asks for the temperature in one city.

use explore::Schedule;
use harness::exercise::Draw;
use rand::RngExt;
use sim::Pick;

use super::contract::{TIMEOUT_MS, TRIES};
use super::world::{City, Fault};

const CITIES: [City; 6] = ["Oslo", "Lima", "Cairo", "Hanoi", "Nuuk", "Perth"];

fn in_any_city(draw: &mut Draw, faults: Vec<Fault>) -> Schedule<City, Fault> {
    Schedule { setup: draw.random.pick(&CITIES), entries: faults }
}

/// Nothing goes wrong. Finds a client that asks about the wrong city, or does not return the server's answer.
pub fn no_fault(draw: &mut Draw) -> Schedule<City, Fault> {
    in_any_city(draw, Vec::new())
}

/// The server answers slowly but in time, in the first run at the last moment. Finds a timeout that is too short.
pub fn slow(draw: &mut Draw) -> Schedule<City, Fault> {
    let answer_ms = if draw.index == 0 { TIMEOUT_MS - 1 } else { draw.random.random_range(TIMEOUT_MS / 2..TIMEOUT_MS) };
    in_any_city(draw, vec![Fault::Slow { answer_ms }])
}

/// The server never answers. Finds a client that waits forever, or makes the wrong number of tries.
pub fn down(draw: &mut Draw) -> Schedule<City, Fault> {
    in_any_city(draw, vec![Fault::Down])
}

/// The first one, two or all tries fail, by turns. In every second round the server is slow as well. Finds a client
/// that gives up too early, or keeps asking after an answer.
pub fn losses(draw: &mut Draw) -> Schedule<City, Fault> {
    let mut cases = draw.cases();
    let failures = cases.next(&Vec::from_iter(1..=TRIES));
    let slowness = cases.next(&[None, Some(Fault::Slow { answer_ms: TIMEOUT_MS - 1 })]);
    let loss = |request| match draw.random.random_bool(0.5) {
        true => Fault::RequestLost { request },
        false => Fault::AnswerLost { request },
    };
    let mut faults: Vec<Fault> = (1..=failures).map(loss).collect();
    faults.extend(slowness);
    in_any_city(draw, faults)
}
