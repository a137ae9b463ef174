//! The main loop of a worker, which forks on the judge's orders, and the set-up of each forked process.

use std::io::{self, Read, Write};
use std::os::fd::OwnedFd;
use std::process::ExitCode;

use fork::Fork;
use harness::serve::{self, Service};
use runtime::memory::STACK_BYTES;
use rustix::io::retry_on_intr;
use rustix::process::{Pid, Signal, WaitOptions, getpid, kill_current_process_group, waitpid};

use crate::orders::{Order, Status};
use crate::pipes::Pipes;

/// The argument that says that there is a jail, so every forked process must lock itself in.
pub const JAILED: &str = "--jailed";

/// The argument that says that a process must be killed if it starts a thread. It needs a jail.
pub const NO_THREADS: &str = "--no-threads";

/// The main function of a worker program. It forks, and each fork serves what `service` makes. `--memory-mib N` bounds
/// what each fork may allocate.
pub fn main(service: fn() -> Box<dyn Service>) -> ExitCode {
    let mut args = std::env::args().skip_while(|arg| arg != "--memory-mib").skip(1);
    if let Some(mib) = args.next() {
        runtime::memory::limit_mib(mib.parse().expect("--memory-mib is a number"));
    }
    if is_given(JAILED) {
        jail::prepare();
    }
    // A fork continues on the thread that forked. On this thread, the stack overflows at the same depth as in a check
    // that shares the process with its judge.
    let thread = std::thread::Builder::new().name("checks".to_owned()).stack_size(STACK_BYTES);
    let forks = thread.spawn(move || follow_orders(service)).expect("a process can start one thread");
    match forks.join() {
        Ok(Ok(())) => ExitCode::SUCCESS,
        _ => ExitCode::FAILURE,
    }
}

fn follow_orders(service: fn() -> Box<dyn Service>) -> io::Result<()> {
    if is_given(NO_THREADS) {
        jail::no_threads()?;
    }
    let jailed = is_given(JAILED);
    let control = rustix::stdio::stdin();
    while let Some((order, fds)) = Order::receive(control)? {
        match order {
            Order::Fork => {
                let mut fds = fds.into_iter();
                let mut pipes = Pipes::from_fds(&mut fds).expect("the judge sends pipes along");
                match fork::fork() {
                    Ok(Fork::Child) => serve_and_leave(pipes, fds.next(), jailed, service),
                    Ok(Fork::Parent(_)) => {}
                    Err(error) => pipes.greet(Err(error)),
                }
            }
            Order::Reap(pid) => drop(reap(pid)?),
            Order::ExitStatus(pid) => drop(rustix::io::write(control, &reap(pid)?.to_bytes())?),
        }
    }
    // The judge is gone, perhaps because a fork never answered it. In a jail, the forks end with this thread.
    let _ = kill_current_process_group(Signal::KILL);
    Ok(())
}

pub(crate) fn reap(pid: Pid) -> io::Result<Status> {
    let (_, status) = retry_on_intr(|| waitpid(Some(pid), WaitOptions::empty()))?.expect("it waits until there is one");
    // It either exited or was signalled: we did not ask to hear of stopped processes.
    let signal = || Status::Signaled(status.terminating_signal().unwrap_or(0));
    Ok(status.exit_status().map_or_else(signal, Status::Exited))
}

fn serve_and_leave(mut pipes: Pipes, prints: Option<OwnedFd>, jailed: bool, service: fn() -> Box<dyn Service>) -> ! {
    let captures_output = prints.is_some();
    if let Err(error) = prepare(prints, jailed) {
        pipes.greet(Err(error));
        std::process::exit(1);
    }
    pipes.greet(Ok(getpid()));
    let service = Box::leak(service());
    if captures_output {
        serve::run(&mut Flushing(pipes), service);
    } else {
        serve::run(&mut pipes, service);
    }
    std::process::exit(0);
}

/// The pipes of a process whose output is wanted. They flush that output, because the process may be killed after any
/// answer, and an unfinished line would still be in a buffer.
struct Flushing(Pipes);

impl Read for Flushing {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        self.0.read(buffer)
    }
}

impl Write for Flushing {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        let _ = io::stdout().flush();
        self.0.write(bytes)
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

/// Takes away everything that the learner's code must not have.
pub(crate) fn prepare(prints: Option<OwnedFd>, jailed: bool) -> io::Result<()> {
    if let Some(prints) = prints {
        rustix::stdio::dup2_stdout(&prints)?;
        rustix::stdio::dup2_stderr(&prints)?;
    }
    // Replace the judge's orders with the worker's own output, which goes nowhere.
    let nowhere = rustix::io::dup(rustix::stdio::stdout())?;
    rustix::stdio::dup2_stdin(&nowhere)?;
    if jailed { jail::no_more_processes() } else { Ok(()) }
}

pub(crate) fn is_given(argument: &str) -> bool {
    std::env::args().any(|given| given == argument)
}
