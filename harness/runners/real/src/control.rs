//! The messages between the cluster and a node: one per line, over the node's standard input and output.
//!
//! What a process has written into a pipe can still be read when it has been killed. The learner's `println!` goes into
//! the same pipe, so our messages follow a marker.

use std::path::PathBuf;

use harness::processes::real::{Bytes, TimedRealFact};
use runtime::panics::Panic;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use sim::{NodeId, codec};

use crate::journal::Unusable;
use crate::marks::Ceilings;

const MARK: &str = "\u{1e}faultlines ";

/// The identity and settings of a node.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Identity {
    /// Distinguishes the frames of this run from those of another run, which may have had the same ports.
    pub cluster: u64,
    pub node: NodeId,
    pub nodes: usize,
    pub config: Bytes,
    pub is_liar: bool,
    /// See [`slack_ms`](crate::machine::slack_ms).
    pub slack_ms: u64,
    /// The maximum age of a message, in microseconds. Older ones are dropped, because some contracts promise that.
    pub most_delay_us: u64,
    /// The folder that holds the folders of all nodes.
    pub folder: PathBuf,
    /// See [`Owner::cluster`](crate::marks::Owner::cluster).
    pub cluster_of_files: u64,
    /// The request ids that any journal, or any earlier incarnation in this run, knows of.
    pub ceilings: Ceilings,
    /// The reading of the node's monotonic clock at its boot, in microseconds.
    pub elapsed_at_boot_us: u64,
    /// The port for the Redis protocol, if the node speaks it; 0 for any port.
    pub redis_port: Option<u16>,
}

#[cfg(test)]
impl Identity {
    /// A node of a new cluster of three, whose messages may take a millisecond.
    pub fn among_three(node: NodeId, folder: &std::path::Path) -> Identity {
        Identity {
            cluster: 1,
            node,
            nodes: 3,
            config: Bytes::default(),
            is_liar: false,
            slack_ms: 0,
            most_delay_us: 1_000,
            folder: folder.to_owned(),
            cluster_of_files: 1,
            ceilings: Ceilings::default(),
            elapsed_at_boot_us: 0,
            redis_port: None,
        }
    }
}

/// An order from the cluster to a node.
#[derive(Debug, Serialize, Deserialize)]
pub enum Order {
    /// The first order: the node's identity.
    Identify(Identity),
    /// That node is reached at this port from now on.
    Peer(NodeId, u16),
    /// Boot. Everything that the node does from now on is later than this time.
    Boot { after_us: u64 },
    /// These ceilings cover the requests that follow.
    Raise(Ceilings),
    /// A request from a client that knows everything up to this time.
    Ask { request: Bytes, after_us: u64 },
    /// A liar sends this message.
    Lie { to: NodeId, message: Bytes, after_us: u64 },
}

/// A report from a node to the cluster.
#[derive(Debug, Serialize, Deserialize)]
pub enum Report {
    /// The node has dropped a torn end of so many bytes from its journal.
    Dropped(usize),
    /// The node has opened its file and its ports, and waits for the order to boot.
    Listens { port: u16, redis_port: Option<u16> },
    /// The learner's `boot` has returned.
    Booted,
    /// A store's node knows of these request ids.
    Raised(Ceilings),
    /// A fact.
    Saw(TimedRealFact),
    /// The handler that produced the last facts has finished.
    Stepped,
    /// The node has been busy with one thing for this many seconds.
    Stuck(u64),
    /// The node ends because its code has panicked.
    Panicked(Panic),
    /// The node ends because it has lost its journal.
    Refused(Unusable),
    /// The node ends because of a problem with the machine.
    Failed(String),
}

/// Encodes a value as a line, including the line break.
pub fn line(value: &impl Serialize) -> String {
    let digit = |half: u8| char::from(b"0123456789abcdef"[usize::from(half)]);
    let digits = codec::save(value).into_iter().flat_map(|byte| [digit(byte >> 4), digit(byte & 15)]);
    MARK.chars().chain(digits).chain(['\n']).collect()
}

/// Splits a line into what was printed at its beginning and the value after that. A line that a kill has cut short has
/// no value.
pub fn read<T: DeserializeOwned>(line: &str) -> (&str, Option<T>) {
    let Some((printed, digits)) = line.rsplit_once(MARK) else { return (line, None) };
    let byte = |index: usize| u8::from_str_radix(digits.get(index..index + 2)?, 16).ok();
    let bytes: Option<Vec<u8>> = (0..digits.len()).step_by(2).map(byte).collect();
    (printed, bytes.and_then(|bytes| codec::load(&bytes)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_report_is_found_behind_a_print_and_not_in_a_line_that_is_cut_short() {
        let line = format!("no end of line{}", line(&"report"));
        assert_eq!(read::<String>(line.trim_end()), ("no end of line", Some("report".to_owned())));
        for end in 0..line.len() - 1 {
            assert_eq!(read::<String>(&line[..end]).1, None);
        }
    }
}
