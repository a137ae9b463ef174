//! The worker's end of its pipes.

use std::io::{self, Read, Write};
use std::time::Duration;

use runtime::memory::{self, STACK_BYTES};
use runtime::serve::{self, Service};

use super::{MARK, MEMORY_ENV};

/// How often a worker looks whether its judge is still there.
const PROBE_EVERY: Duration = Duration::from_millis(500);

/// Serves orders until the judge hangs up or is gone, even if the learner's code hangs.
#[expect(clippy::disallowed_methods, reason = "it waits for real time, in which no check takes part")]
pub(super) fn serve_and_exit(service: fn() -> Box<dyn Service>) -> ! {
    if let Some(mib) = std::env::var(MEMORY_ENV).ok().and_then(|mib| mib.parse().ok()) {
        memory::limit_mib(mib);
    }
    let work = move || {
        serve::run(&mut Pipes, Box::leak(service()));
        std::process::exit(0)
    };
    let thread = std::thread::Builder::new().name("checks".to_owned()).stack_size(STACK_BYTES).spawn(work);
    thread.expect("a process can start one thread");
    loop {
        std::thread::sleep(PROBE_EVERY);
        // An empty answer says nothing. It is not allocated, because a check may be measuring memory.
        if send(&[MARK, 0, 0, 0, 0]).is_err() {
            std::process::exit(0);
        }
    }
}

fn send(bytes: &[u8]) -> io::Result<()> {
    let mut out = io::stdout().lock();
    out.write_all(bytes)?;
    out.flush()
}

struct Pipes;

impl Read for Pipes {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        io::stdin().read(buffer)
    }
}

impl Write for Pipes {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        let length = u32::try_from(bytes.len()).map_err(io::Error::other)?;
        send(&[&[MARK][..], &length.to_le_bytes(), bytes].concat())?;
        Ok(bytes.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}
