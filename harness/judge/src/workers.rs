//! Where a judge's workers come from.

use std::io::{self, Read};
use std::os::fd::{AsFd, OwnedFd};
use std::os::unix::net::UnixStream;
use std::path::PathBuf;
use std::process::{Child, Command, Stdio};
use std::sync::{Arc, Mutex, PoisonError};
use std::thread::JoinHandle;

use harness::panics::Gone;
use harness::remote::{Line, WorkerPool};
use jail::{Cell, Conduct, Jailer, Limits};
use report::CheckStatus;
use rustix::process::{Pid, Signal, kill_process_group};
use rustix::thread::{CpuSet, sched_getaffinity, sched_setaffinity};
use worker::{Order, Pipes, Status};

/// How much is kept of what workers print, in bytes.
const HEARD_BYTES: usize = 1 << 20;

/// What a process of a worker may use up beside its heap. The time is that of one process: one schedule, one node.
const CPU_S: u64 = 10;
const BESIDE_HEAP_BYTES: u64 = 512 << 20;
const OPEN_FILES: u64 = 64;

/// Where the loader is, and the libraries that every program is started with.
const LOADER: [&str; 5] = ["/lib", "/lib64", "/usr/lib", "/usr/lib64", "/etc/ld.so.cache"];

/// Starts workers of one program.
pub struct Workers {
    program: PathBuf,
    jailer: Jailer,
    jailed: bool,
    memory_mib: u64,
    worker: Option<Worker>,
    output: Option<Output>,
}

/// The process that forks.
struct Worker {
    child: Child,
    control: UnixStream,
    forks: u32,
}

impl Workers {
    /// Takes the arguments that are for the workers, and gives back the others.
    pub fn from_args(args: impl Iterator<Item = String>) -> (Self, Vec<String>) {
        let mut workers = Workers {
            program: PathBuf::new(),
            jailer: Jailer::unsandboxed(),
            jailed: false,
            memory_mib: 300,
            worker: None,
            output: None,
        };
        let (mut others, mut args) = (Vec::new(), args);
        while let Some(arg) = args.next() {
            let mut value = || args.next().unwrap_or_else(|| panic!("{arg} has a value"));
            match arg.as_str() {
                "--worker" => workers.program = value().into(),
                "--jailer" => (workers.jailer, workers.jailed) = (Jailer::new(value()), true),
                "--core" => stay_on(value().parse().expect("--core is a number")),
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

    fn command(&self) -> Command {
        let cell = Cell {
            reads: Vec::new(),
            executes: jail::present(LOADER),
            writes: Vec::new(),
            limits: Limits {
                cpu_s: CPU_S,
                memory_bytes: (self.memory_mib << 20) + BESIDE_HEAP_BYTES,
                file_bytes: 0,
                open_files: OPEN_FILES,
            },
            conduct: Conduct::Worker,
        };
        self.jailer.command(&cell, &self.program)
    }

    fn worker(&mut self) -> io::Result<&mut Worker> {
        if self.worker.is_none() {
            let (control, theirs) = UnixStream::pair()?;
            let mut command = self.command();
            command.args(["--memory-mib", &self.memory_mib.to_string()]);
            if self.jailed {
                command.arg(worker::JAILED);
            }
            command.stdin(OwnedFd::from(theirs)).stdout(Stdio::null()).stderr(Stdio::null());
            self.worker = Some(Worker { child: command.spawn()?, control, forks: 0 });
        }
        Ok(self.worker.as_mut().expect("it has just been started"))
    }
}

impl WorkerPool for Workers {
    fn spawn(&mut self, heard: bool) -> io::Result<Line> {
        let writer = if heard {
            if self.output.is_none() {
                self.output = Some(Output::open()?);
            }
            self.output.as_ref().map(|output| output.writer.try_clone()).transpose()?
        } else {
            None
        };
        let worker = self.worker()?;
        let (ours, theirs) = Pipes::pair()?;
        let fds: Vec<_> = theirs.fds().into_iter().chain(writer.as_ref().map(AsFd::as_fd)).collect();
        Order::Fork.send(&worker.control, &fds)?;
        worker.forks += 1;
        Ok(Line::new(Box::new(ours), worker.forks - 1))
    }

    fn heard(&mut self) -> Vec<u8> {
        self.output.take().map(Output::close).unwrap_or_default()
    }

    fn exit_status(&mut self, number: u32) -> Gone {
        // Whatever else it has left behind goes with it.
        let status = self.worker.take().map(|mut worker| {
            Order::ExitStatus(number).send(&worker.control, &[])?;
            Status::read(&mut worker.control)
        });
        match status {
            Some(Ok(status)) => told(status, self.memory_mib),
            _ => Gone::Fault("the process that starts others for the code is gone".to_owned()),
        }
    }
}

impl Drop for Worker {
    fn drop(&mut self) {
        // Everything that it has forked is in its group. It may be gone already.
        if let Ok(pid) = i32::try_from(self.child.id()) {
            let _ = Pid::from_raw(pid).map(|pid| kill_process_group(pid, Signal::KILL));
        }
        let _ = self.child.wait();
    }
}

/// Hears what workers print.
struct Output {
    writer: OwnedFd,
    kept: Arc<Mutex<Vec<u8>>>,
    thread: JoinHandle<()>,
}

impl Output {
    #[expect(clippy::disallowed_methods, reason = "the thread takes no part in a check, it only empties a pipe")]
    fn open() -> io::Result<Self> {
        let (mut pipe, writer) = io::pipe()?;
        let kept = Arc::new(Mutex::new(Vec::new()));
        let keeps = kept.clone();
        let thread = std::thread::spawn(move || {
            let mut buffer = [0; 4096];
            while let Ok(length @ 1..) = pipe.read(&mut buffer) {
                let mut kept: std::sync::MutexGuard<'_, Vec<u8>> = keeps.lock().unwrap_or_else(PoisonError::into_inner);
                let room = HEARD_BYTES - kept.len();
                kept.extend(&buffer[..length.min(room)]);
            }
        });
        Ok(Output { writer: writer.into(), kept, thread })
    }

    /// Everything, when all who could print are gone.
    fn close(self) -> Vec<u8> {
        drop(self.writer);
        // A thread that only reads does not panic.
        let _ = self.thread.join();
        std::mem::take(&mut *self.kept.lock().unwrap_or_else(PoisonError::into_inner))
    }
}

fn told(status: Status, memory_mib: u64) -> Gone {
    const ABRT: i32 = 6;
    const SEGV: i32 = 11;
    const XCPU: i32 = 24;
    const XFSZ: i32 = 25;
    const SYS: i32 = 31;
    /// HUP, INT, KILL and TERM. The code can send nobody a signal, itself included.
    const FROM_OUTSIDE: [i32; 4] = [1, 2, 9, 15];
    let how = match status {
        Status::Signaled(XCPU) => {
            let message = "your code did not come to an end: an endless loop, or work that grows without end";
            return Gone::Ended { status: CheckStatus::TimedOut, message: message.to_owned() };
        }
        Status::Signaled(signal) if FROM_OUTSIDE.contains(&signal) => {
            return Gone::Fault(format!(
                "signal {signal} ended the process that the code ran in, as somebody does by hand, or the system when it \
                 runs out of memory"
            ));
        }
        Status::NotStarted(error) => {
            let error = io::Error::from_raw_os_error(error);
            return Gone::Fault(format!("no process could be started for the code: {error}"));
        }
        Status::Exited(code) => format!("it ended itself with exit status {code}, as `std::process::exit` does"),
        Status::Signaled(ABRT) => format!(
            "it was aborted. Usual causes: an endless recursion, more than {memory_mib} MiB of memory, a panic while \
             panicking, `std::process::abort`"
        ),
        Status::Signaled(SEGV) => "it touched memory that is not its own (signal 11)".to_owned(),
        Status::Signaled(XFSZ) => "it wrote a file that is too long (signal 25)".to_owned(),
        Status::Signaled(SYS) => "it asked the operating system for what it may not do (signal 31)".to_owned(),
        Status::Signaled(signal) => format!("signal {signal} ended it"),
    };
    let message = format!("the process that your code ran in is gone: {how}");
    Gone::Ended { status: CheckStatus::Aborted, message }
}

/// Keeps this process, and those it starts, on one of the processors that it may use.
fn stay_on(core: usize) {
    let Ok(may) = sched_getaffinity(None) else { return };
    let cores: Vec<usize> = (0..CpuSet::MAX_CPU).filter(|core| may.is_set(*core)).collect();
    if let Some(core) = cores.get(core % cores.len().max(1)) {
        let mut only = CpuSet::new();
        only.set(*core);
        // Where that is not allowed everything is slower, and right.
        let _ = sched_setaffinity(None, &only);
    }
}
