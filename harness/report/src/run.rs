//! What `cargo xtask run` asks of the program that runs a real cluster.
//!
//! That program is started as `PROGRAM cluster OPTIONS`, with [`Options`] as JSON. It reads what the learner types from its standard input, and
//! ends when that is closed. Each line of its standard output is a [`Text`](crate::Text) as JSON. Its exit status is the command's.

use std::path::PathBuf;

use serde::{Deserialize, Serialize};

/// What is to run, and how.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Options {
    /// The id of the exercise.
    pub exercise: String,
    /// Where the files of the nodes are.
    pub folder: PathBuf,
    /// A fingerprint of the code, to notice files that other code has written.
    pub code: String,
    /// Whether the nodes begin with empty disks.
    pub fresh: bool,
    /// How many nodes there are; nothing for as many as is usual for the exercise.
    pub nodes: Option<usize>,
    /// The port at which the first node of a store speaks the protocol of Redis. The others follow it.
    pub port: Option<u16>,
    /// How many of a hundred messages between nodes are lost.
    pub loss_percent: u8,
    /// The least and the greatest time that a message between nodes is held, in milliseconds.
    pub delay_ms: (u64, u64),
    /// What clients do; nothing if a person is the client.
    pub load: Option<Load>,
}

/// Clients that ask all the time, while nodes are killed.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub struct Load {
    /// For how long. It takes longer if the nodes need longer to come back from their kills.
    pub seconds: u64,
    /// How often `kill -9` strikes.
    pub kills: u64,
    /// How many clients a store has.
    pub clients: u64,
}
