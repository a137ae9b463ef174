//! How long a client is kept waiting for the store. The gateway goes on asking after that.
//!
//! Some libraries have a timeout of their own by default, and then send the command again, so that an append is done
//! twice. They have to get their error first.

use std::time::Duration;

use tokio::time::Instant;

use super::resp::Reply;

/// A time to wait, and what it is counted from.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ClientTimeout {
    ForCommand(Duration),
    /// For all commands that were sent together.
    ForPipeline(Duration),
}

impl Default for ClientTimeout {
    fn default() -> Self {
        ClientTimeout::ForCommand(Duration::from_secs(10))
    }
}

impl ClientTimeout {
    /// The timeout of the library that gives this name in `CLIENT SETINFO`. Details may follow a name, in brackets.
    pub fn of(library: &[u8]) -> ClientTimeout {
        if library.starts_with(b"redis-py") {
            // It waits 5 s for each reply.
            ClientTimeout::ForCommand(Duration::from_secs(4))
        } else if library.starts_with(b"go-redis") {
            // It waits 3 s or 5 s, depending on its version, for all replies to a pipeline.
            ClientTimeout::ForPipeline(Duration::from_millis(2_500))
        } else {
            ClientTimeout::default()
        }
    }

    /// Whether the client is known to have a timeout of its own, after which it sends its commands again.
    pub fn is_of_client(self) -> bool {
        self != ClientTimeout::default()
    }

    /// When to give up on a command that begins now, and is part of a pipeline that arrived at this time.
    pub fn deadline(self, arrived: Instant) -> Instant {
        match self {
            ClientTimeout::ForCommand(time) => Instant::now() + time,
            ClientTimeout::ForPipeline(time) => arrived + time,
        }
    }

    /// The reply to a command whose outcome is unknown. Clients send a command again after `CLUSTERDOWN`, `TRYAGAIN`,
    /// `LOADING` and the like, with which Redis says that nothing was done. After a plain `ERR` they don't.
    pub fn unanswered(self) -> Reply {
        Reply::Error(format!("ERR no answer within {} s; the command may still take effect", self.seconds()))
    }

    /// The reply to a command whose deadline has passed before its turn.
    pub fn not_begun(self) -> Reply {
        Reply::Error(format!("ERR not done: its pipeline has taken more than {} s. Send it again", self.seconds()))
    }

    fn seconds(self) -> f64 {
        let (ClientTimeout::ForCommand(time) | ClientTimeout::ForPipeline(time)) = self;
        time.as_secs_f64()
    }
}
