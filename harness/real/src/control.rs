//! What the cluster and a node tell each other: a line each, over the node's standard input and output.
//!
//! What a process has written into a pipe can still be read when it has been killed. The learner's `println!` goes into the same pipe,
//! so what is ours stands behind a mark.

use std::path::PathBuf;

use harness::panics::Panic;
use harness::real::{Bytes, Sighting};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use sim::{NodeId, codec};

const MARK: &str = "\u{1e}faultlines ";

/// Who a node is.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Identity {
    /// Tells the frames of this run from those of another one, which may have had the same ports.
    pub cluster: u64,
    pub node: NodeId,
    pub nodes: usize,
    pub config: Bytes,
    pub is_liar: bool,
    /// See [`slack_ms`](crate::slack_ms).
    pub slack_ms: u64,
    /// A message that is older than this is lost, in microseconds: some contracts promise it.
    pub most_delay_us: u64,
    pub folder: PathBuf,
    /// Where it speaks the protocol of Redis, if it does; 0 for any port.
    pub redis_port: Option<u16>,
}

/// What a node is told.
#[derive(Debug, Serialize, Deserialize)]
pub enum Order {
    /// The first order.
    Be(Identity),
    /// That node is reached at this port from now on.
    Peer(NodeId, u16),
    /// All that it does from now on is later than this time.
    Boot { after_us: u64 },
    /// A client that knows of all up to this time asks for something.
    Ask { request: Bytes, after_us: u64 },
    /// A liar sends this message.
    Lie { to: NodeId, message: Bytes, after_us: u64 },
}

/// What a node says.
#[derive(Debug, Serialize, Deserialize)]
pub enum Report {
    /// It has its file and its ports, and waits for the order to boot.
    Listens { port: u16, redis_port: Option<u16> },
    /// The learner's `boot` is through.
    Booted,
    /// A fact.
    Saw(Sighting),
    /// The handler is through that the last facts were of.
    Stepped,
    /// It has been busy with one thing for so many seconds.
    Stuck(u64),
    /// It ends, because its code has panicked.
    Panicked(Panic),
    /// It ends, because the machine is in the way.
    Failed(String),
}

/// A value as a line, with its end.
pub fn line(value: &impl Serialize) -> String {
    let digit = |half: u8| char::from(b"0123456789abcdef"[usize::from(half)]);
    let digits = codec::save(value).into_iter().flat_map(|byte| [digit(byte >> 4), digit(byte & 15)]);
    MARK.chars().chain(digits).chain(['\n']).collect()
}

/// What was printed at the beginning of a line, and the value behind it. A line that a kill has cut short has no value.
pub fn read<T: DeserializeOwned>(line: &str) -> (&str, Option<T>) {
    let Some((printed, digits)) = line.rsplit_once(MARK) else { return (line, None) };
    let byte = |place: usize| u8::from_str_radix(digits.get(place..place + 2)?, 16).ok();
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
