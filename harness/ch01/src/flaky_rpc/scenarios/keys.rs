//! Scenarios with calls that look the same, and still need different idempotency keys.

use super::*;

/// The amount that every call charges.
const CENTS: u32 = 500;

/// Picks the time between the calls of a client: they come at the same moment, or one after the other.
fn pace_ms(draw: &mut Draw) -> u64 {
    draw.random.pick(&[0, 1, 40, NO_OVERLAP_MS])
}

/// Calls that all charge the same amount.
fn equal_calls(Calls { client, from_ms, count, every_ms, .. }: Calls) -> Entry {
    Entry::Calls { client, from_ms, count, every_ms, cents: CENTS, same: true }
}

/// As many calls of one client as the contract allows. Finds a counter in the key that wraps around.
pub fn many_calls(draw: &mut Draw) -> Schedule {
    one_client(GENEROUS_POLICY, vec![equal_calls(Calls { count: MAX_CALLS, every_ms: pace_ms(draw), ..ONE_CALL })])
}

/// As many clients as the contract allows make one call each. Finds keys with too few random bits.
pub fn many_clients(draw: &mut Draw) -> Schedule {
    let setup = Setup { policy: GENEROUS_POLICY, clients: MAX_CLIENTS };
    let every_ms = pace_ms(draw);
    explore::Schedule {
        setup,
        entries: (1..=MAX_CLIENTS).map(|client| equal_calls(Calls { client, every_ms, ..ONE_CALL })).collect(),
    }
}

/// A few calls of each of two clients.
fn of_two_clients(draw: &mut Draw) -> Vec<Entry> {
    let every_ms = pace_ms(draw);
    vec![
        equal_calls(Calls { count: draw.random.random_range(2..=3), every_ms, ..ONE_CALL }),
        equal_calls(Calls { client: 2, count: draw.random.random_range(1..=3), every_ms, ..ONE_CALL }),
    ]
}

/// Two clients make the same calls, and nothing goes wrong. Finds keys that are made only of the charge, the time or a
/// counter.
pub fn twins(draw: &mut Draw) -> Schedule {
    explore::Schedule { setup: Setup { policy: GENEROUS_POLICY, clients: 2 }, entries: of_two_clients(draw) }
}

/// Two clients make the same calls, and some replies are lost. Finds keys that are shared between calls when attempts
/// are retried.
pub fn lost_replies(draw: &mut Draw) -> Schedule {
    let mut entries = of_two_clients(draw);
    entries.extend(
        (1..=3).filter(|_| draw.random.random_bool(0.5)).map(|attempt| fault_on_attempt(attempt, Fate::ReplyLost)),
    );
    entries.extend(separate_processes(draw));
    explore::Schedule { setup: Setup { policy: random_patient_policy(draw), clients: 2 }, entries }
}

/// Calls for the same amount, after calls that succeeded, failed or were dropped. The bank refuses no charge, because a
/// client may remember a refusal. Finds a client that reuses the key of an earlier call.
pub fn same_charges(draw: &mut Draw) -> Schedule {
    // The value is unused, but without this draw the runs that users have recorded would change.
    pace_ms(draw);
    let mut schedule = mixed::mixed(draw);
    for entry in &mut schedule.entries {
        match entry {
            Entry::Calls { cents, same, .. } => {
                *cents = CENTS;
                *same = true;
            }
            Entry::Dropped { cents, .. } => *cents = CENTS,
            Entry::Fate { fate: fate @ Fate::Rejected, .. } => *fate = Fate::ReplyLost,
            _ => {}
        }
    }
    schedule
}
