//! Searches for counterexamples to the chapters' blocks of rules that no solution runs.
//!
//! `blocks` ties each block to the file with its transcription. `search` is the search, and `network`, `lock_table` and
//! `transactions` are parts of several models. Nodes count from 0. The program needs only `std`, so
//! `rustc --edition 2024 --test` compiles it too; run that build in the root of the course.

mod blocks;
mod lock_table;
mod network;
mod search;
mod transactions;

mod afs;
mod bully;
mod central_lock;
mod chain_replication;
mod chord;
mod deadlock_prevention;
mod edge_chasing;
mod flooding;
mod flush;
mod lamport_order;
mod maekawa;
mod nfs;
mod optimistic;
mod oral_messages;
mod order_from_consensus;
mod recovery_line;
mod ring_election;
mod three_phase_commit;
mod timestamp_ordering;
mod token_ring;
mod uniform_broadcast;
