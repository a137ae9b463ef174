//! The fallback for systems on which the jail is not available.

use std::ffi::OsString;
use std::io;
use std::process::ExitCode;

/// The error message, with advice.
const LACK: &str = "This system has no sandbox: that needs Linux on x86-64, 64-bit Arm or RISC-V. Grade on such a \
    machine, in a virtual machine or in a container, or go on without a sandbox if you trust every submission.";

/// Always fails here: nothing keeps a process of this system from starting others.
///
/// # Errors
/// Always, of the kind `Unsupported`.
pub fn no_more_processes() -> io::Result<()> {
    Err(io::Error::new(io::ErrorKind::Unsupported, LACK))
}

/// Always fails here: nothing keeps a process of this system from starting threads.
///
/// # Errors
/// Always, of the kind `Unsupported`.
pub fn no_threads() -> io::Result<()> {
    no_more_processes()
}

/// Nothing to prepare here.
pub fn prepare() {}

/// The launcher on this system: it only says that there is no jail.
pub fn main(_arguments: impl IntoIterator<Item = OsString>) -> ExitCode {
    eprintln!("{LACK}");
    ExitCode::from(crate::NOT_STARTED as u8)
}
