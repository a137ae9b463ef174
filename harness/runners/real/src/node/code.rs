//! Hosts the learner's node in this process behind an interface of bytes, and reports its panics and hangs to the
//! cluster.
//!
//! A *turn* is one iteration of the node's event loop.

use std::cell::RefCell;
use std::io::Write as _;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use harness::processes::real::{Bytes, RealRunSpec};
use harness::serve::Service;
use runtime::panics::Panic;
use sim::host::RawHost;
use sim::remote::{Connection, Spawner};
use sim::{Protocol, Remote};

use crate::control::{self, Report};

/// After this many seconds in one turn, the learner is warned. Nothing is stopped: the machine may just be busy.
const STUCK_S: u64 = 5;

/// Any protocol, without its types.
pub struct Erased;

impl Protocol for Erased {
    type Config = Bytes;
    type Input = Bytes;
    type Output = Bytes;
    type View = Bytes;
    type Wire = Bytes;
}

struct InProcess(Box<dyn Service>);

impl Connection for InProcess {
    fn call(&mut self, order: &[u8]) -> Vec<u8> {
        self.0.serve(order)
    }
}

/// A host for the node. It uses the same protocol as the grading of sandboxed code, but calls the node directly.
pub fn host(spec: &RealRunSpec, config: &Bytes, nodes: usize) -> Remote<Erased> {
    type Make = Box<dyn Fn() -> Option<Box<dyn Service>>>;
    thread_local! {
        /// A `Spawner` captures nothing. A process has one node, which stays on this thread.
        static MAKE: RefCell<Make> = RefCell::new(Box::new(|| None));
    }
    MAKE.set(spec.node_maker());
    let spawner = Spawner {
        spawn: || {
            let mut service = MAKE.with_borrow(|make| make()).expect("the program has the learner's node");
            service.be_node();
            Box::new(InProcess(service))
        },
        refuse: |what| panic!("invalid response from the node: {what}"),
    };
    let mut host = Remote::new(&vec![config.clone(); nodes], spawner);
    host.expect_words(false);
    host
}

/// Sends a report to the cluster. Once this returns, a kill can't lose it.
pub fn report(report: &Report) {
    let mut out = std::io::stdout().lock();
    // If nobody listens, this process is about to end.
    out.write_all(control::line(report).as_bytes()).and_then(|()| out.flush()).ok();
}

/// From now on a panic is reported, and ends the process.
pub fn report_panics() {
    std::panic::set_hook(Box::new(|info| {
        report(&Report::Panicked(Panic::of(info)));
        std::process::exit(101);
    }));
}

/// Counts the starts and ends of turns, so it is odd during a turn.
static TURNS: AtomicU64 = AtomicU64::new(0);

/// Runs a turn, which should not take long.
pub fn with_watchdog<T>(turn: impl FnOnce() -> T) -> T {
    TURNS.fetch_add(1, Ordering::Relaxed);
    let result = turn();
    TURNS.fetch_add(1, Ordering::Relaxed);
    result
}

/// From now on, a turn that runs [`with_watchdog`] and does not end is reported.
pub fn report_hangs() {
    std::thread::spawn(|| {
        let mut before = 0;
        let mut seconds = 0;
        loop {
            std::thread::sleep(Duration::from_secs(1));
            let turn = TURNS.load(Ordering::Relaxed);
            seconds = if turn == before && turn % 2 == 1 { seconds + 1 } else { 0 };
            before = turn;
            if seconds == STUCK_S {
                report(&Report::Stuck(STUCK_S));
            }
        }
    });
}
