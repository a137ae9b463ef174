//! The judge's end of the connection to learner's code that runs in separate processes.
//!
//! The judge keeps none of the learner's code in its own process. Where an exercise would make an object of the
//! learner's, the judge [spawns](spawn) a worker instead: a fresh process in a jail. It talks to the worker in frames
//! over a [channel](Channel): an order out, an answer back, one at a time. Whatever the worker does instead of
//! answering (panic, exit, lie, say too much) ends the run with a verdict that earns nothing. If a worker never
//! answers, the judge keeps waiting, and the watcher of this process sees that it hangs.
//!
//! Frames to a worker are a length and bytes. Frames from a worker are a length, a kind and bytes. Their length is
//! checked against a limit before anything is read. Lengths are 32 bits, little endian. Before its first frame, a
//! worker gets the [`Hashing`] that the code would have had in the judge's process.

use std::io::{self, BufRead, BufReader, Read, Write};
use std::panic::resume_unwind;
use std::process::ExitStatus;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Mutex, OnceLock, PoisonError};

use report::CheckStatus;
use serde::Serialize;
use serde::de::DeserializeOwned;
use sim::codec;
use sim::hashing::Hashing;
use sim::remote::Spawner;

use crate::panics::{self, Panic, WorkerGone};

/// How long an answer may be, in bytes.
pub const MAX_ANSWER_BYTES: usize = 16 << 20;

/// How much of the workers' prints is kept, in bytes.
pub const MAX_PRINTED_BYTES: usize = 1 << 20;

/// How much is read at once, on both ends: most orders and answers are shorter.
pub(crate) const AT_ONCE_BYTES: usize = 2048;

/// How many panics one answer may report.
const MAX_PANICS: usize = 16;

/// How many bytes of a panic's message and location are kept.
const MAX_PANIC_BYTES: usize = 4096;

/// The tag before the bytes of an answer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(u8)]
pub enum Kind {
    /// The answer.
    Answer = 0,
    /// The panics that happened instead of an answer.
    Panicked = 1,
}

/// One end of a two-way byte stream.
pub trait Channel: Read + Write + Send {}

impl<C: Read + Write + Send> Channel for C {}

/// Spawns workers, and knows their exit status.
pub trait WorkerPool: Send {
    /// Spawns a fresh worker. An error is the judge's fault, not the learner's. What the worker prints is kept if
    /// `heard`.
    fn spawn(&mut self, heard: bool) -> io::Result<Line>;

    /// The text that was printed since the last call, by the workers whose prints are kept.
    fn heard(&mut self) -> Vec<u8>;

    /// The exit status of the worker with this number, which has hung up. No worker is left afterwards.
    fn exit_status(&mut self, number: u32) -> WorkerGone;
}

static POOL: OnceLock<Mutex<Box<dyn WorkerPool>>> = OnceLock::new();
static KEEPS_PRINTS: AtomicBool = AtomicBool::new(false);

/// Uses `pool` to spawn workers from now on.
pub fn set_worker_pool(pool: Box<dyn WorkerPool>) {
    assert!(POOL.set(Mutex::new(pool)).is_ok(), "a judge has one pool of workers");
}

/// Whether the learner's code runs in other processes.
pub fn is_remote() -> bool {
    POOL.get().is_some()
}

fn pool<T>(ask: impl FnOnce(&mut dyn WorkerPool) -> T) -> T {
    let pool = POOL.get().expect("a judge has workers before it grades");
    ask(&mut **pool.lock().unwrap_or_else(PoisonError::into_inner))
}

/// Sets whether the prints of workers are kept from now on. Of the many runs of a check, only the reported run needs
/// them.
pub fn keep_prints(is_on: bool) {
    KEEPS_PRINTS.store(is_on, Ordering::Relaxed);
}

/// The kept prints of workers since the last call. Empty if there are no workers.
pub fn take_prints() -> Vec<u8> {
    if is_remote() { pool(|pool| pool.heard()) } else { Vec::new() }
}

/// The unwinding payload for a panic in a worker, which has been [recorded](panics::record_elsewhere).
pub struct PanickedElsewhere;

/// The connection to one worker.
pub struct Line {
    channel: BufReader<Box<dyn Channel>>,
    number: u32,
    /// To be sent with the first order.
    hashing: Option<Hashing>,
}

/// Spawns a worker.
pub fn spawn() -> Line {
    match pool(|pool| pool.spawn(KEEPS_PRINTS.load(Ordering::Relaxed))) {
        Ok(line) => line,
        Err(error) => WorkerGone::Fault(format!("no process could be started for the code: {error}")).unwind(),
    }
}

/// Where the nodes of a simulated world come from.
pub const SPAWNER: Spawner = Spawner { spawn: || Box::new(spawn()), refuse };

/// Ends the run of a worker that has sent something that an honest worker never sends.
pub fn refuse(why: &str) -> ! {
    WorkerGone::Ended {
        status: CheckStatus::Aborted,
        message: format!("your code wrote to the pipe that only the grader may write to: {why}"),
    }
    .unwind()
}

/// Explains why a worker with this limit on memory has ended, and whether the learner's code is to blame.
pub fn explain_exit(status: ExitStatus, memory_mib: u64) -> WorkerGone {
    const ABRT: i32 = 6;
    const SEGV: i32 = 11;
    const XFSZ: i32 = 25;
    const SYS: i32 = 31;
    /// HUP, INT, KILL, TERM, and XCPU for a limit that the user has set. The code can't send a signal to any process,
    /// not even to itself.
    const FROM_OUTSIDE: [i32; 5] = [1, 2, 9, 15, 24];
    #[cfg(unix)]
    let signal = std::os::unix::process::ExitStatusExt::signal(&status);
    // Windows has a negative exit status for a program that is aborted, or whose stack overflows.
    #[cfg(not(unix))]
    let signal = status.code().is_some_and(i32::is_negative).then_some(ABRT);
    let how = match signal {
        Some(signal) if FROM_OUTSIDE.contains(&signal) => {
            return WorkerGone::Fault(format!(
                "signal {signal} ended the process that the code ran in; somebody may have killed it by hand, or the \
                 system ran out of memory"
            ));
        }
        None => {
            let code = status.code().unwrap_or_default();
            format!("it ended itself with exit status {code}, as `std::process::exit` does")
        }
        Some(ABRT) => format!(
            "it was aborted. Usual causes: an endless recursion, more than {memory_mib} MiB of memory, a panic while \
             panicking, `std::process::abort`"
        ),
        Some(SEGV) => "it touched memory that is not its own (signal 11)".to_owned(),
        Some(XFSZ) => "it wrote a file that is too long (signal 25)".to_owned(),
        Some(SYS) => "it made a system call that is not allowed (signal 31)".to_owned(),
        Some(signal) => format!("signal {signal} ended it"),
    };
    let message = format!("the process that your code ran in is gone: {how}");
    WorkerGone::Ended { status: CheckStatus::Aborted, message }
}

fn too_long(bytes: usize, max_bytes: usize) -> ! {
    WorkerGone::Ended {
        status: CheckStatus::Aborted,
        message: format!("your code answered with {bytes} bytes; the limit is {max_bytes}"),
    }
    .unwind()
}

impl Line {
    /// A worker that listens to this channel, with its number in its pool.
    pub fn new(channel: Box<dyn Channel>, number: u32) -> Self {
        let channel = BufReader::with_capacity(AT_ONCE_BYTES, channel);
        Line { channel, number, hashing: Some(Hashing::hand_over()) }
    }

    /// Sends an order and reads its answer.
    pub fn ask<A: Serialize, R: DeserializeOwned>(&mut self, order: &A) -> R {
        self.ask_for(order, MAX_ANSWER_BYTES)
    }

    /// Sends an order and reads its answer, which is refused if it has more than `max_bytes`. A decoded value may take
    /// about thirty times the memory of its bytes, so this limit also bounds memory.
    pub fn ask_for<A: Serialize, R: DeserializeOwned>(&mut self, order: &A, max_bytes: usize) -> R {
        let answer = sim::remote::Connection::call(self, &codec::save(order));
        // The code has returned control. Many quick calls in a row must not look like one that hangs.
        sim::heartbeat::beat();
        if answer.len() > max_bytes {
            too_long(answer.len(), max_bytes)
        }
        codec::load(&answer).unwrap_or_else(|| refuse("the response could not be decoded"))
    }

    fn exchange(&mut self, order: &[u8]) -> io::Result<(u8, Vec<u8>)> {
        let mut frame = Vec::with_capacity(order.len() + 4);
        if let Some(hashing) = self.hashing.take() {
            frame.extend(hashing.to_bytes().as_flattened());
        }
        frame.extend(u32::try_from(order.len()).map_err(io::Error::other)?.to_le_bytes());
        frame.extend(order);
        self.channel.get_mut().write_all(&frame)?;
        let mut head = [0; 5];
        self.channel.read_exact(&mut head)?;
        let [a, b, c, d, kind] = head;
        let length = u32::from_le_bytes([a, b, c, d]) as usize;
        if length > MAX_ANSWER_BYTES {
            too_long(length, MAX_ANSWER_BYTES)
        }
        // Most answers arrive together with their header.
        if let Some(bytes) = self.channel.buffer().get(..length).map(<[u8]>::to_vec) {
            self.channel.consume(length);
            return Ok((kind, bytes));
        }
        // The buffer grows with what arrives, not with the announced length.
        let mut bytes = Vec::new();
        (&mut self.channel).take(length as u64).read_to_end(&mut bytes)?;
        if bytes.len() < length {
            return Err(io::ErrorKind::UnexpectedEof.into());
        }
        Ok((kind, bytes))
    }
}

impl sim::remote::Connection for Line {
    fn call(&mut self, order: &[u8]) -> Vec<u8> {
        match self.exchange(order) {
            Ok((kind, bytes)) if kind == Kind::Answer as u8 => bytes,
            Ok((kind, bytes)) if kind == Kind::Panicked as u8 => panicked(&bytes),
            Ok(_) => refuse("a frame has an unknown kind"),
            Err(_) => pool(|pool| pool.exit_status(self.number)).unwind(),
        }
    }
}

fn panicked(bytes: &[u8]) -> ! {
    let Some(panics) = codec::load::<Vec<Panic>>(bytes).filter(|panics| !panics.is_empty()) else {
        refuse("a panic report could not be decoded")
    };
    for mut panic in panics.into_iter().take(MAX_PANICS) {
        panic.shorten(MAX_PANIC_BYTES);
        panics::record_elsewhere(panic);
    }
    resume_unwind(Box::new(PanickedElsewhere))
}
