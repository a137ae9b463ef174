//! The sign that the command is being rebuilt, for which builds in the background give way.
//!
//! The command says that with a file lock. The oldest supported Rust has none, and a crate for them would delay the
//! first sign of progress. So this sign is the date of a file, which is renewed while the build lasts. It runs out by
//! itself, however the build ends.

use std::fs::File;
use std::path::Path;
use std::sync::mpsc::{self, RecvTimeoutError};
use std::thread;
use std::time::{Duration, SystemTime};

/// The name of the file, in the folder of the command's locks.
const FILE: &str = "rebuilding";

const RENEWAL_INTERVAL: Duration = Duration::from_millis(200);

/// How long a date counts. In this time the new command also starts, and takes the build lock.
const LIFETIME: Duration = Duration::from_secs(2);

/// Shows the sign in `folder` while `build` runs. Where there is no such folder, nothing builds in the background.
pub fn announce<T>(folder: &Path, build: impl FnOnce() -> T) -> T {
    // The date is set by our own clock, because that of a network drive may differ.
    let renew = || drop(File::create(folder.join(FILE)).and_then(|file| file.set_modified(SystemTime::now())));
    renew();
    thread::scope(|scope| {
        let (_is_building, end_of_build) = mpsc::channel::<()>();
        scope.spawn(move || {
            while end_of_build.recv_timeout(RENEWAL_INTERVAL) == Err(RecvTimeoutError::Timeout) {
                renew();
            }
        });
        build()
    })
}

/// Whether the sign is shown in `folder`. A date far in the future is from before the clock was set back.
pub fn is_announced(folder: &Path) -> bool {
    let date = folder.join(FILE).metadata().and_then(|metadata| metadata.modified());
    date.is_ok_and(|date| date.elapsed().unwrap_or_else(|ahead| ahead.duration()) < LIFETIME)
}
