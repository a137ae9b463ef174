//! The commands of a connection that wait for their turn.
//!
//! A library sends a whole pipeline before it reads a reply. If its sending blocks for too long, it connects again and
//! repeats all of it. So a connection is read while earlier commands are still being answered, as in Redis.

use std::collections::VecDeque;
use std::io;
use std::pin::pin;

use tokio::io::{AsyncRead, AsyncReadExt};
use tokio::time::Instant;

use super::requests::{Malformed, Requests, Words};

/// How much memory the waiting commands of one connection may take.
pub const MAX_WAITING_BYTES: usize = 64 << 20;

/// About how much memory a command, and each of its words, takes besides its bytes.
const OVERHEAD_BYTES: usize = 64;

/// The next item to answer.
pub enum Next {
    /// A command with at least one word, and when its pipeline began to arrive.
    Command(Words, Instant),
    /// A command for which there was no room.
    Refused,
    /// Bytes that can never become a command. Nothing follows.
    Malformed(Malformed),
}

/// The policy for when there is no room for more commands.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum WhenFull {
    /// Nothing is read, so the client has to wait.
    Wait,
    /// Commands are still read, but only counted.
    Refuse,
}

pub struct Pipeline<R> {
    stream: R,
    buffer: Vec<u8>,
    requests: Requests,
    waiting: VecDeque<(Words, Instant)>,
    waiting_bytes: usize,
    /// How many refused commands follow the waiting ones.
    refused: u64,
    /// Whether the last command was refused, and whether it was between `MULTI` and `EXEC`.
    is_refusing: bool,
    is_in_transaction: bool,
    malformed: Option<Malformed>,
    has_ended: bool,
    /// When the current pipeline began to arrive.
    arrived: Instant,
}

impl<R: AsyncRead + Unpin> Pipeline<R> {
    pub fn new(stream: R) -> Self {
        Pipeline {
            stream,
            buffer: vec![0; 1 << 14],
            requests: Requests::default(),
            waiting: VecDeque::new(),
            waiting_bytes: 0,
            refused: 0,
            is_refusing: false,
            is_in_transaction: false,
            malformed: None,
            has_ended: false,
            arrived: Instant::now(),
        }
    }

    /// Waits for something to answer; `None` if the client sends no more.
    pub async fn next(&mut self) -> Option<Next> {
        loop {
            if let Some((words, arrived)) = self.waiting.pop_front() {
                self.waiting_bytes -= size_bytes(&words);
                return Some(Next::Command(words, arrived));
            }
            if self.refused > 0 {
                self.refused -= 1;
                return Some(Next::Refused);
            }
            if self.malformed.is_some() || self.has_ended {
                return self.malformed.map(Next::Malformed);
            }
            let read = self.stream.read(&mut self.buffer).await;
            // What completes a command belongs to the pipeline before it.
            if self.requests.is_empty() {
                self.arrived = Instant::now();
            }
            self.take_in(read, WhenFull::Wait);
        }
    }

    /// Reads ahead until a command is answered.
    pub async fn read_while(&mut self, when_full: WhenFull, answering: impl Future<Output = ()>) {
        let mut answering = pin!(answering);
        loop {
            let may_read = !self.has_ended && (!self.is_full() || when_full == WhenFull::Refuse);
            tokio::select! {
                biased;
                () = &mut answering => return,
                read = self.stream.read(&mut self.buffer), if may_read => self.take_in(read, when_full),
            }
        }
    }

    /// Reads and drops all that the client still sends.
    pub async fn drain(mut self) -> io::Result<u64> {
        tokio::io::copy(&mut self.stream, &mut tokio::io::sink()).await
    }

    fn is_full(&self) -> bool {
        self.waiting_bytes >= MAX_WAITING_BYTES
    }

    /// Takes in the bytes that a read has put into the buffer. A read of none is the end of the stream, and so is an
    /// error: a client that closes without reading its replies resets the connection.
    fn take_in(&mut self, read: io::Result<usize>, when_full: WhenFull) {
        let length = read.unwrap_or(0);
        self.has_ended = length == 0;
        if self.malformed.is_none() {
            self.requests.push(&self.buffer[..length]);
        }
        while self.malformed.is_none() {
            match self.requests.pop() {
                Ok(Some(words)) => self.push(words, when_full),
                Ok(None) => break,
                Err(why) => self.malformed = Some(why),
            }
        }
    }

    fn push(&mut self, words: Words, when_full: WhenFull) {
        let Some(name) = words.first() else { return };
        // Replies keep the order of their commands, and the rest of a refused transaction must not be done without it.
        let follows_refusal = self.refused > 0 || (self.is_refusing && self.is_in_transaction);
        self.is_refusing = follows_refusal || (self.is_full() && when_full == WhenFull::Refuse);
        let is = |command: &str| name.eq_ignore_ascii_case(command.as_bytes());
        self.is_in_transaction = is("multi") || (self.is_in_transaction && !is("exec") && !is("discard"));
        if self.is_refusing {
            self.refused += 1;
        } else {
            self.waiting_bytes += size_bytes(&words);
            self.waiting.push_back((words, self.arrived));
        }
    }
}

fn size_bytes(words: &Words) -> usize {
    OVERHEAD_BYTES + words.iter().map(|word| OVERHEAD_BYTES + word.len()).sum::<usize>()
}
