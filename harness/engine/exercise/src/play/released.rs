//! Accepts the tokens of plays from version 0.2.0. Each begins with a *digest*, a hash that identifies the version of
//! its exercise.
//!
//! That release hashed text: the names of all checks, the fault-free schedule and the labels of the menus. So its
//! digests can't be computed after a rewording, or with one more check, and are listed here.
//! `harness/sandbox/judge/src/draws.rs` makes sure that such a play still means the same run.

use crate::Exercise;

const DIGESTS: &[(&str, u64)] = &[
    ("lamport_clock", 0x30371),
    ("vector_clock", 0xf4e6f),
    ("hybrid_clock", 0xb9852),
    ("mutual_exclusion", 0x0a757),
    ("snapshot", 0x94d1d),
    ("unique_ids", 0x6df57),
    ("exactly_once", 0xabbbc),
    ("gossip_broadcast", 0x18d2b),
    ("causal_broadcast", 0x67b15),
    ("total_order", 0x8a58f),
    ("failure_detector", 0x1c0f7),
    ("swim_membership", 0xcbe1d),
    ("fenced_lock", 0xeeb18),
    ("primary_backup", 0x06916),
    ("quorum_register", 0x5c00a),
    ("dynamo_quorum", 0x7d59f),
    ("counters", 0x32418),
    ("or_set", 0x0aa64),
    ("merkle_sync", 0x23e0f),
    ("sequence_crdt", 0x97444),
    ("paxos", 0x338c3),
    ("raft", 0xfc69b),
    ("replicated_kv", 0x8ce83),
    ("raft_snapshot", 0x971b9),
    ("membership_change", 0x00524),
    ("shard_migration", 0x45b8b),
    ("two_phase_commit", 0x34103),
    ("saga", 0x700f7),
    ("snapshot_isolation", 0xa14d1),
    ("overload", 0x538d5),
    ("byzantine_broadcast", 0x6f157),
    ("coherent_store", 0x174b6),
];

/// Whether version 0.2.0 began the plays of this exercise with that digest. An instructor's exercise is not in the
/// list.
pub(super) fn fits(exercise: &Exercise, digest: u64) -> bool {
    DIGESTS.contains(&(exercise.id, digest))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_released_play_fits_its_exercise_whatever_its_words_and_checks_are() {
        let [clock, raft] = ["lamport_clock", "raft"].map(|id| Exercise::new("ch02", id, Vec::new()));
        let released = u64::from_str_radix("48dt", 36).unwrap();
        assert!(fits(&clock, released) && !fits(&raft, released));
    }
}
