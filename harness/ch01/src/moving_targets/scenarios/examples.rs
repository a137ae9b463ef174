//! The schedules of the lesson's examples: `lessons/plays/moving_targets.toml`.

use super::super::contract::{InstanceId, NetworkError, Policy, Status};
use super::super::world::schedule::{Entry, FOR_EVER_MS, Setup};
use super::{Schedule, announce, calls};

const POLICY: Policy = Policy { eject_after: 2, eject_ms: 310, registry_retry_ms: 100 };

const I1: InstanceId = InstanceId(1);
const I2: InstanceId = InstanceId(2);

/// The schedule of the example with this name.
pub fn schedule(name: &str) -> Option<Schedule> {
    match name {
        "a_release" => Some(a_release()),
        "a_slow_instance" => Some(a_slow_instance()),
        "an_ejection" => Some(an_ejection()),
        _ => None,
    }
}

/// Two fast instances.
const SETUP: Setup = Setup { policy: POLICY, instances: 2, apart: 1, answers_after_ms: 10 };

/// A rolling release: a new instance joins, and the old one drains, finishes its call and departs.
fn a_release() -> Schedule {
    let entries = vec![
        calls(1).starting_at_ms(10),
        announce(I2, Status::Up).version(1).at_ms(20),
        announce(I1, Status::Draining).version(2).at_ms(30),
        calls(1).starting_at_ms(40),
        announce(I1, Status::Departed).version(3).at_ms(70),
        calls(1).starting_at_ms(100),
    ];
    explore::Schedule { setup: Setup { instances: 1, answers_after_ms: 45, ..SETUP }, entries }
}

/// One of two instances takes ten times as long as the other.
fn a_slow_instance() -> Schedule {
    let slow = Entry::Slow { instance: I1, from_ms: 0, to_ms: FOR_EVER_MS, answers_after_ms: 100 };
    explore::Schedule { setup: SETUP, entries: vec![slow, calls(5).every_ms(20).starting_at_ms(20)] }
}

/// An instance refuses calls until it is ejected, and has recovered when it is probed.
fn an_ejection() -> Schedule {
    let crashed = Entry::Fails { instance: I1, from_ms: 0, to_ms: 200, how: NetworkError::Refused };
    let entries = vec![
        crashed,
        calls(3).every_ms(50).starting_at_ms(30),
        calls(4).every_ms(35).starting_at_ms(335),
        calls(1).starting_at_ms(545),
    ];
    explore::Schedule { setup: Setup { answers_after_ms: 120, ..SETUP }, entries }
}
