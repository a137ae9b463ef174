//! The loop that forks, and what a fork does.

use std::collections::BTreeMap;
use std::io::{self, Write};
use std::os::fd::OwnedFd;
use std::process::ExitCode;
use std::time::Duration;

use fork::Fork;
use harness::grade::STACK_BYTES;
use harness::serve::{self, Service};
use rustix::process::{Signal, WaitOptions, WaitStatus, getpid, kill_current_process_group, kill_process, wait};

use crate::orders::{Order, Status};
use crate::pipes::Pipes;

/// How many ends of processes are remembered, those not counted that left in order.
const REMEMBERED: usize = 1024;

/// How far apart a process is looked for that has hung up and is on its way out.
const LOOK_EVERY: Duration = Duration::from_millis(1);

/// The argument that says that there is a jail, which every process is to close behind itself.
pub const JAILED: &str = "--jailed";

/// What a worker program is: forks, each of which serves what `service` makes. `--memory-mib N` bounds what each may allocate.
pub fn main(service: fn() -> Box<dyn Service>) -> ExitCode {
    let mut args = std::env::args().skip_while(|arg| arg != "--memory-mib").skip(1);
    if let Some(mib) = args.next() {
        harness::memory::limit_mib(mib.parse().expect("--memory-mib is a number"));
    }
    if is_jailed() {
        jail::prepare();
    }
    // Forks go on with the thread that forks. On this one an overflow of the stack comes at the same depth as in a check
    // that shares the process with its judge.
    let thread = std::thread::Builder::new().name("checks".to_owned()).stack_size(STACK_BYTES);
    let forks = thread.spawn(move || Forks::default().run(service)).expect("a process can start one thread");
    match forks.join() {
        Ok(Ok(())) => ExitCode::SUCCESS,
        _ => ExitCode::FAILURE,
    }
}

#[derive(Default)]
struct Forks {
    count: u32,
    running: BTreeMap<i32, u32>,
    ended: BTreeMap<u32, Status>,
}

impl Forks {
    fn run(mut self, service: fn() -> Box<dyn Service>) -> io::Result<()> {
        let control = rustix::stdio::stdin();
        while let Some((order, fds)) = Order::receive(control)? {
            match order {
                Order::Fork => {
                    match fork::fork() {
                        Ok(Fork::Child) => serve_and_leave(fds, service),
                        Ok(Fork::Parent(pid)) => drop(self.running.insert(pid, self.count)),
                        // The judge sees its pipes close, and asks.
                        Err(error) => self.remember(self.count, Status::NotStarted(error.raw_os_error().unwrap_or(0))),
                    }
                    self.count += 1;
                    self.reap();
                }
                Order::ExitStatus(number) => {
                    let status = self.look_for(number);
                    rustix::io::write(rustix::stdio::stdin(), &status.to_bytes())?;
                }
            }
        }
        // The judge is gone, perhaps because one of these never answered it. In a jail they end with this thread.
        let _ = kill_current_process_group(Signal::KILL);
        Ok(())
    }

    fn remember(&mut self, number: u32, status: Status) {
        if status == Status::Exited(0) {
            return;
        }
        self.ended.insert(number, status);
        if self.ended.len() > REMEMBERED {
            self.ended.pop_first();
        }
    }

    fn reap(&mut self) {
        while let Ok(Some((pid, status))) = wait(WaitOptions::NOHANG) {
            if let Some(number) = self.running.remove(&pid.as_raw_nonzero().get()) {
                self.remember(number, read_status(status));
            }
        }
    }

    #[expect(
        clippy::disallowed_methods,
        reason = "no code of a learner's runs here, and what it waits for is a real process"
    )]
    fn look_for(&mut self, number: u32) -> Status {
        loop {
            self.reap();
            if !self.running.values().any(|running| *running == number) {
                return self.ended.get(&number).copied().unwrap_or(Status::Exited(0));
            }
            std::thread::sleep(LOOK_EVERY);
        }
    }
}

fn read_status(status: WaitStatus) -> Status {
    // One or the other: nobody asked to be told of those that are stopped.
    let signal = || Status::Signaled(status.terminating_signal().unwrap_or(0));
    status.exit_status().map_or_else(signal, Status::Exited)
}

fn serve_and_leave(fds: Vec<OwnedFd>, service: fn() -> Box<dyn Service>) -> ! {
    let mut fds = fds.into_iter();
    let mut channel = Pipes::from_fds(&mut fds).expect("the judge sends pipes along");
    if prepare(fds.next()).is_err() {
        // The one end that nobody takes for the learner's doing, none of whose code has run.
        let _ = kill_process(getpid(), Signal::KILL);
        std::process::exit(1);
    }
    // Never dropped: nobody listens any more, and a destructor of the learner's could keep the process from leaving.
    serve::run(&mut channel, Box::leak(service()));
    // What was printed without a line break is still in a buffer.
    let _ = io::stdout().flush();
    std::process::exit(0);
}

/// Takes away what the learner's code has no business with.
fn prepare(prints: Option<OwnedFd>) -> io::Result<()> {
    if let Some(prints) = prints {
        rustix::stdio::dup2_stdout(&prints)?;
        rustix::stdio::dup2_stderr(&prints)?;
    }
    // In the place of the judge's orders: what the worker itself prints into, which is nowhere.
    let nowhere = rustix::io::dup(rustix::stdio::stdout())?;
    rustix::stdio::dup2_stdin(&nowhere)?;
    if is_jailed() { jail::no_more_processes() } else { Ok(()) }
}

fn is_jailed() -> bool {
    std::env::args().any(|arg| arg == JAILED)
}
