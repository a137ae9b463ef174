//! Tests that the *playground* of an exercise, which declares the faults that a player may cause, keeps to its contract.

use harness::processes::Allow;

/// The contracts that set no bound on the rate of timers.
const WITH_ANY_DRIFT: [&str; 10] = [
    "lamport_clock",
    "vector_clock",
    "hybrid_clock",
    "unique_ids",
    "gossip_broadcast",
    "primary_backup",
    "counters",
    "or_set",
    "merkle_sync",
    "sequence_crdt",
];

/// These tell the player that an early timer goes beyond the contract.
const WITH_A_WARNING: [&str; 2] = ["raft", "membership_change"];

#[test]
fn a_timer_may_fire_early_only_where_correct_code_cannot_rely_on_it() {
    let recorded = include_str!("draws.txt");
    let mut offering = Vec::new();
    // An instructor's own exercise has no recorded playground.
    for (id, make) in crate::exercises().into_iter().filter(|(id, _)| recorded.contains(&format!("\n{id} play "))) {
        let playable = make().playable.unwrap();
        if playable.start(None).unwrap().nodes().iter().any(|(allowed, _)| allowed.contains(&Allow::EarlyTimer)) {
            assert_eq!(playable.limits().contains("may fire a timer early"), WITH_A_WARNING.contains(&id), "{id}");
            offering.push(id);
        }
    }
    let mut expected = [&WITH_ANY_DRIFT[..], &WITH_A_WARNING].concat();
    expected.sort_unstable();
    offering.sort_unstable();
    assert_eq!(offering, expected);
}
