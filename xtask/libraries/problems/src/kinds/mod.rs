//! The kinds of problems.

mod amdahl;
mod availability;
mod bully_election;
mod byzantine_quorums;
mod causal_delivery;
mod crdt_merge;
mod cuts;
mod deadlock;
mod leases;
mod linearizability;
mod ntp;
mod paxos;
mod quorums;
mod raft_commit;
mod raft_election;
mod ring;
mod ring_election;
mod schedules;
mod timestamps;
mod two_phase_commit;

// What several kinds share.
mod circle;
mod parts;
mod raft_logs;
mod space_time;

#[cfg(test)]
mod tests;

use crate::kind::Kind;

/// All kinds, in the order of the book, except that the optional kinds of a chapter come last.
#[rustfmt::skip]
pub const KINDS: &[Kind] = &[
    Kind::of::<availability::Service>(1, "availability", "Availability", "why-we-build-them-anyway"),
    Kind::of::<amdahl::Job>(1, "amdahl", "Amdahl's law", "ideal-and-measured"),
    Kind::of::<ntp::Exchanges>(2, "ntp", "Clock offsets with NTP", "ntp"),
    Kind::of::<timestamps::Clocks>(2, "timestamps", "Lamport and vector timestamps", "logical-clocks"),
    Kind::of::<cuts::Cuts>(2, "cuts", "Consistent cuts", "consistent-snapshots"),
    Kind::of::<causal_delivery::Broadcasts>(3, "causal_delivery", "Causal delivery", "broadcast-order"),
    Kind::of::<leases::Lease>(4, "leases", "Leases and fencing tokens", "leases"),
    Kind::added::<bully_election::Group>(4, "bully_election", "The bully algorithm", "the-bully-algorithm").optional(),
    Kind::added::<ring_election::Ring>(4, "ring_election", "Election on a ring", "election-on-a-ring").optional(),
    Kind::of::<linearizability::Histories>(5, "linearizability", "Linearizability", "linearizability-defined"),
    Kind::of::<quorums::Stores>(5, "quorums", "Quorums", "abd"),
    Kind::of::<crdt_merge::Merges>(6, "crdt_merge", "Merging counters and sets", "joins"),
    Kind::of::<paxos::Runs>(7, "paxos", "What Paxos chooses", "paxos-rules"),
    Kind::of::<raft_election::Election>(7, "raft_election", "Elections in Raft", "raft-rules"),
    Kind::of::<raft_commit::Term>(7, "raft_commit", "Commitment in Raft", "raft-rules"),
    Kind::of::<ring::Ring>(8, "ring", "Keys on a ring", "consistent-hashing"),
    Kind::of::<two_phase_commit::Logs>(9, "two_phase_commit", "Recovery in two-phase commit", "two-phase-commit-rules"),
    Kind::of::<schedules::Schedules>(9, "schedules", "Conflicts and anomalies", "conflict-graph"),
    Kind::added::<deadlock::Locks>(9, "deadlock", "Distributed deadlock", "distributed-deadlock").optional(),
    Kind::of::<byzantine_quorums::Tallies>(10, "byzantine_quorums", "Byzantine quorums", "byzantine-reliable-broadcast"),
];
