//! How a judge's workers are started, and how they end.
//!
//! A process is killed when the judge has no more use for it, and is gone before the next one starts. So a submission never has more
//! processes than its world has nodes, whatever its code does.

use std::collections::BTreeSet;
use std::fs::File;
use std::io::{self, Read, Write};
use std::os::fd::{AsFd, OwnedFd};
use std::os::unix::net::UnixStream;
use std::os::unix::process::ExitStatusExt;
use std::path::PathBuf;
use std::process::{Command, ExitStatus, Stdio};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::thread::JoinHandle;

use jail::{Cell, Conduct, Jailer, Limits, Run};
use runtime::panics::WorkerGone;
use runtime::remote::{Line, MAX_PRINTED_BYTES, WorkerPool, explain_exit};
use rustix::process::{Pid, Signal, kill_process};
use worker::{Order, Pipes, Status};

/// The resource limits of a worker's process, apart from its heap. The process that watches the judge bounds the time,
/// for all processes together.
const CPU_S: u64 = u32::MAX as u64;
const BESIDE_HEAP_BYTES: u64 = 512 << 20;
const OPEN_FILES: u64 = 64;

/// The limits of a worker that is started only to see why it can't be. It gets no order, so it ends at once.
const WITHOUT_ORDERS: Run = Run { wall_ms: 2_000, output_bytes: 1 << 10 };

/// The signal by which a filter for system calls ends a process.
const SYS: i32 = 31;

/// The reason for a missing verdict when code starts a thread although it may not.
const STARTS_THREADS: &str = "it starts threads, which it may do only while nothing else is graded";

/// Starts workers of one program.
pub struct Workers {
    program: PathBuf,
    jailer: Jailer,
    jailed: bool,
    threads: bool,
    groups: Option<PathBuf>,
    memory_mib: u64,
    worker: Option<Arc<Worker>>,
    output: Option<Output>,
}

/// The process that forks. It ends with the judge.
struct Worker {
    control: UnixStream,
    /// The forks that the worker has not been told to reap.
    forks: Mutex<BTreeSet<u32>>,
}

/// The connection to one fork, which is killed when this is dropped.
struct Fork {
    pipes: Pipes,
    number: u32,
    worker: Arc<Worker>,
}

impl Workers {
    /// Takes the arguments that are for the workers, and returns the others.
    pub fn from_args(args: impl Iterator<Item = String>) -> (Self, Vec<String>) {
        let mut workers = Workers {
            program: PathBuf::new(),
            jailer: Jailer::unsandboxed(),
            jailed: false,
            threads: true,
            groups: None,
            memory_mib: 300,
            worker: None,
            output: None,
        };
        let mut others = Vec::new();
        let mut args = args;
        while let Some(arg) = args.next() {
            let mut value = || args.next().unwrap_or_else(|| panic!("{arg} has a value"));
            match arg.as_str() {
                "--worker" => workers.program = value().into(),
                "--jailer" => {
                    workers.jailer = Jailer::new(value());
                    workers.jailed = true;
                }
                worker::NO_THREADS => workers.threads = false,
                "--groups" => workers.groups = Some(value().into()),
                "--memory-mib" => {
                    let mib = value();
                    workers.memory_mib = mib.parse().expect("--memory-mib is a number");
                    others.extend([arg, mib]);
                }
                _ => others.push(arg),
            }
        }
        (workers, others)
    }

    /// The command that starts a worker that takes its orders from `control`.
    fn command(&self, control: UnixStream) -> Command {
        let cell = Cell {
            reads: Vec::new(),
            executes: jail::present(jail::LOADER),
            writes: Vec::new(),
            limits: Limits {
                cpu_s: CPU_S,
                memory_bytes: (self.memory_mib << 20) + BESIDE_HEAP_BYTES,
                file_bytes: 0,
                open_files: OPEN_FILES,
            },
            conduct: Conduct::Worker,
        };
        let mut command = self.jailer.command(&cell, &self.program);
        command.args(["--memory-mib", &self.memory_mib.to_string()]);
        command.args(self.jailed.then_some(worker::JAILED)).args((!self.threads).then_some(worker::NO_THREADS));
        command.stdin(OwnedFd::from(control));
        command
    }

    /// Adds to the error of a worker that does not answer what the launcher or the loader says about it.
    ///
    /// A worker's standard error goes nowhere, because the learner's code could flood it. So another one is started,
    /// which gets no order and therefore runs none of that code.
    fn with_cause(&self, error: io::Error) -> io::Error {
        let ended = UnixStream::pair().and_then(|(ours, theirs)| {
            drop(ours);
            jail::run(self.command(theirs), &WITHOUT_ORDERS)
        });
        let Ok(ended) = ended else { return error };
        let Some(status) = ended.status.filter(|status| !status.success() && !ended.timed_out) else { return error };
        match String::from_utf8_lossy(&ended.stderr).trim() {
            "" => io::Error::other(format!("its program ends at once, with {status}")),
            stderr => io::Error::other(stderr.trim_end_matches('.').to_owned()),
        }
    }

    fn worker(&mut self) -> io::Result<Arc<Worker>> {
        if let Some(worker) = &self.worker {
            return Ok(Arc::clone(worker));
        }
        let (control, theirs) = UnixStream::pair()?;
        let mut command = self.command(theirs);
        command.stdout(Stdio::null()).stderr(Stdio::null());
        // Never waited for, so its id can't be reused until the process that inherits it has cleaned up.
        let group = command.spawn()?.id();
        if let Some(groups) = &self.groups {
            File::options().create(true).append(true).open(groups)?.write_all(format!("{group}\n").as_bytes())?;
        }
        Ok(Arc::clone(self.worker.insert(Arc::new(Worker { control, forks: Mutex::default() }))))
    }
}

impl WorkerPool for Workers {
    fn spawn(&mut self, captures_output: bool) -> io::Result<Line> {
        let writer = if captures_output {
            if self.output.is_none() {
                self.output = Some(Output::open()?);
            }
            self.output.as_ref().map(|output| output.writer.try_clone()).transpose()?
        } else {
            None
        };
        let worker = self.worker()?;
        let (mut pipes, theirs) = Pipes::pair()?;
        let fds: Vec<_> = theirs.fds().into_iter().chain(writer.as_ref().map(AsFd::as_fd)).collect();
        Order::Fork.send(&worker.control, &fds).map_err(|error| self.with_cause(error))?;
        drop(theirs);
        let number = pipes.greeting().map_err(|error| self.with_cause(error))?.as_raw_nonzero().get().unsigned_abs();
        lock(&worker.forks).insert(number);
        Ok(Line::new(Box::new(Fork { pipes, number, worker }), number))
    }

    fn heard(&mut self) -> Vec<u8> {
        self.output.take().map(Output::close).unwrap_or_default()
    }

    fn exit_status(&mut self, number: u32) -> WorkerGone {
        let worker = self.worker.as_ref().expect("it has forked the process that has hung up");
        match worker.exit_status(number) {
            Ok(Status::Signaled(SYS)) if !self.threads => WorkerGone::Fault(STARTS_THREADS.to_owned()),
            Ok(Status::Exited(code)) => explain_exit(ExitStatus::from_raw(code << 8), self.memory_mib),
            Ok(Status::Signaled(signal)) => explain_exit(ExitStatus::from_raw(signal), self.memory_mib),
            Err(_) => WorkerGone::Fault("the process that forks the code's processes is gone".to_owned()),
        }
    }
}

impl Worker {
    /// How a fork has ended. This also kills the other forks.
    fn exit_status(&self, number: u32) -> io::Result<Status> {
        let mut forks = std::mem::take(&mut *lock(&self.forks));
        let is_left = forks.remove(&number);
        forks.into_iter().for_each(|other| self.kill(other));
        if !is_left {
            // An earlier call killed it as one of the other forks.
            return Ok(Status::Signaled(Signal::KILL.as_raw()));
        }
        Order::ExitStatus(pid(number)).send(&self.control, &[])?;
        Status::read(&self.control)
    }

    fn kill(&self, number: u32) {
        // These fail only if the worker is gone, and then its forks are too.
        let _ = kill_process(pid(number), Signal::KILL);
        let _ = Order::Reap(pid(number)).send(&self.control, &[]);
    }
}

fn pid(number: u32) -> Pid {
    i32::try_from(number).ok().and_then(Pid::from_raw).expect("it is the number of a process")
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

impl Read for Fork {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        self.pipes.read(buffer)
    }
}

impl Write for Fork {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.pipes.write(bytes)
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

impl Drop for Fork {
    fn drop(&mut self) {
        if lock(&self.worker.forks).remove(&self.number) {
            self.worker.kill(self.number);
        }
    }
}

/// Collects what workers print.
struct Output {
    writer: OwnedFd,
    kept: Arc<Mutex<Vec<u8>>>,
    thread: JoinHandle<()>,
}

impl Output {
    #[expect(clippy::disallowed_methods, reason = "the thread takes no part in a check, it only empties a pipe")]
    fn open() -> io::Result<Self> {
        let (mut pipe, writer) = io::pipe()?;
        let kept = Arc::new(Mutex::new(Vec::<u8>::new()));
        let keeps = kept.clone();
        let thread = std::thread::spawn(move || {
            let mut buffer = [0; 4096];
            while let Ok(length @ 1..) = pipe.read(&mut buffer) {
                let mut kept = lock(&keeps);
                let room = MAX_PRINTED_BYTES - kept.len();
                kept.extend(&buffer[..length.min(room)]);
            }
        });
        Ok(Output { writer: writer.into(), kept, thread })
    }

    /// Returns all output, once every process that could print is gone.
    fn close(self) -> Vec<u8> {
        drop(self.writer);
        // A thread that only reads does not panic.
        let _ = self.thread.join();
        std::mem::take(&mut *lock(&self.kept))
    }
}
