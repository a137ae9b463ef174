//! The judge's end: starts workers, and separates their answers from their prints.

use std::collections::BTreeMap;
use std::io::{self, BufRead, BufReader, PipeReader, Read, Write};
use std::process::{Child, ChildStdin, Command, Stdio};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use runtime::memory;
use runtime::panics::WorkerGone;
use runtime::remote::{self, Line, MAX_PRINTED_BYTES, WorkerPool, explain_exit};

use super::{EXERCISE_ENV, MARK, MEMORY_ENV};

/// The exercise that new workers serve.
static EXERCISE: Mutex<&str> = Mutex::new("");

/// From now on, runs the learner's code in workers that serve this exercise.
pub(super) fn serve(exercise: &'static str) {
    *EXERCISE.lock().unwrap_or_else(PoisonError::into_inner) = exercise;
    if !remote::is_remote() {
        remote::set_worker_pool(Box::new(Pool { memory_mib: memory::current_limit_mib(), shared: Shared::default() }));
    }
}

/// Starts this program as a worker.
struct Pool {
    memory_mib: u64,
    shared: Shared,
}

#[derive(Clone, Default)]
struct Shared(Arc<Mutex<Workers>>);

#[derive(Default)]
struct Workers {
    /// By process id.
    running: BTreeMap<u32, Child>,
    printed: Vec<u8>,
}

impl Shared {
    fn lock(&self) -> MutexGuard<'_, Workers> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl WorkerPool for Pool {
    fn spawn(&mut self, keeps_prints: bool) -> io::Result<Line> {
        let (output, writer) = io::pipe()?;
        let mut command = Command::new(std::env::current_exe()?);
        let exercise = *EXERCISE.lock().unwrap_or_else(PoisonError::into_inner);
        command.env(EXERCISE_ENV, exercise).env(MEMORY_ENV, self.memory_mib.to_string());
        let mut child = command.stdin(Stdio::piped()).stderr(writer.try_clone()?).stdout(writer).spawn()?;
        let orders = child.stdin.take().expect("it is a pipe");
        let id = child.id();
        self.shared.lock().running.insert(id, child);
        let output = BufReader::new(output);
        let worker = Worker { id, orders, output, unread_bytes: 0, keeps_prints, shared: self.shared.clone() };
        Ok(Line::new(Box::new(worker), id))
    }

    fn heard(&mut self) -> Vec<u8> {
        std::mem::take(&mut self.shared.lock().printed)
    }

    fn exit_status(&mut self, id: u32) -> WorkerGone {
        let child = self.shared.lock().running.remove(&id);
        match child.and_then(|mut child| child.wait().ok()) {
            Some(status) => explain_exit(status, self.memory_mib),
            None => WorkerGone::Fault("the process that the code ran in is gone".to_owned()),
        }
    }
}

/// The connection to one worker, which is killed when this is dropped.
struct Worker {
    id: u32,
    orders: ChildStdin,
    output: BufReader<PipeReader>,
    /// What is left of the current answer.
    unread_bytes: usize,
    keeps_prints: bool,
    shared: Shared,
}

impl Worker {
    /// Reads up to the next answer, and returns its length in bytes.
    fn skip_prints(&mut self) -> io::Result<usize> {
        loop {
            let arrived = self.output.fill_buf()?;
            let printed = arrived.split(|byte| *byte == MARK).next().unwrap_or_default();
            if printed.is_empty() {
                break;
            }
            let kept = &mut self.shared.lock().printed;
            if self.keeps_prints && kept.len() < MAX_PRINTED_BYTES {
                kept.extend(printed);
            }
            let length = printed.len();
            self.output.consume(length);
        }
        let mut head = [0; 5];
        self.output.read_exact(&mut head)?;
        let [_, length @ ..] = head;
        Ok(u32::from_le_bytes(length) as usize)
    }
}

impl Read for Worker {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        while self.unread_bytes == 0 {
            self.unread_bytes = self.skip_prints()?;
        }
        let room = buffer.len().min(self.unread_bytes);
        let read = self.output.read(&mut buffer[..room])?;
        self.unread_bytes -= read;
        Ok(read)
    }
}

impl Write for Worker {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.orders.write(bytes)
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

impl Drop for Worker {
    fn drop(&mut self) {
        if let Some(mut child) = self.shared.lock().running.remove(&self.id) {
            // These fail only if it has ended already.
            let _ = child.kill();
            let _ = child.wait();
        }
    }
}
