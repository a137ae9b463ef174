//! Jails a program of the course that has somebody else's code in it, or the compiler of that code: `--root`.
//!
//! `cargo xtask` does not link this crate, which would lengthen a learner's first build, and cargo can give a wrapper of
//! rustc no arguments. So the order comes in the environment. The launcher turns it into a cell, and starts itself again.
//! `xtask/libraries/build/src/sandbox.rs` is the other side.

use std::env;
use std::ffi::{OsStr, OsString};
use std::os::unix::ffi::OsStrExt;
use std::os::unix::process::{CommandExt, parent_id};
use std::path::{Path, PathBuf};
use std::process::Command;

use crate::{Cell, Conduct, LOADER, Limits, arguments, present};

/// What is started: `check`, `cluster`, or `rustc`.
const KIND_ENV: &str = "FAULTLINES_JAIL";
/// Lists of paths, each followed by [`SEPARATOR`].
const READS_ENV: &str = "FAULTLINES_JAIL_READS";
const WRITES_ENV: &str = "FAULTLINES_JAIL_WRITES";
const SEPARATOR: u8 = 0x1f;

/// The crates in which rustc reads that code. It compiles all others as usual.
const GUEST_CRATES: [&str; 2] = ["guests_even", "guests_odd"];

/// The beginnings of the variables that stay. Any other may hold a secret of the user's.
const KEPT_VARIABLES: [&str; 9] = [
    "FAULTLINES_",
    "CARGO_PKG_",
    "CARGO_CRATE_NAME",
    "CARGO_MANIFEST_",
    "OUT_DIR",
    "RUST_BACKTRACE",
    "COLUMNS",
    "NO_COLOR",
    "TERM",
];

/// The supervisor limits time and memory as it does without a jail, so that verdicts are the same.
const LIMITS: Limits = Limits { cpu_s: u64::MAX, memory_bytes: u64::MAX, file_bytes: 4 << 30, open_files: 16_384 };

/// Becomes the program, if there is such an order. Otherwise returns `Ok`.
pub(super) fn start_if_ordered(program: &[OsString]) -> Result<(), String> {
    let (Some(kind), [program, options @ ..]) = (env::var_os(KIND_ENV), program) else { return Ok(()) };
    let mut program = PathBuf::from(program);
    let mut cell = Cell {
        reads: paths(READS_ENV),
        executes: present(LOADER),
        writes: paths(WRITES_ENV),
        limits: LIMITS,
        conduct: Conduct::Supervised,
    };
    match kind.to_str() {
        Some("check") => {}
        Some("cluster") => cell.conduct = Conduct::Cluster,
        Some("rustc") if env::var("CARGO_CRATE_NAME").is_ok_and(|name| GUEST_CRATES.contains(&name.as_str())) => {
            // The proxy of rustup would want to read its settings.
            let sysroot = sysroot(&program)?;
            program = sysroot.join("bin/rustc");
            cell.executes.push(sysroot);
            cell.reads.extend(present(["CARGO_MANIFEST_DIR", "OUT_DIR"].into_iter().filter_map(env::var_os)));
            // That folder has the libraries, and the files of incremental compilation.
            let out = options.iter().skip_while(|option| *option != "--out-dir").nth(1);
            cell.writes.extend(out.and_then(|out| Path::new(out).parent()).map(Path::to_owned));
        }
        Some("rustc") => return Err(become_program(Command::new(program).args(options))),
        _ => return Err(format!("{KIND_ENV} is check, cluster or rustc, not `{}`", kind.display())),
    }
    let is_kept = |name: &str| !name.starts_with(KIND_ENV) && KEPT_VARIABLES.iter().any(|kept| name.starts_with(kept));
    let mut again = Command::new(env::current_exe().map_err(|error| format!("can't find the launcher: {error}"))?);
    again.env_clear().envs(env::vars_os().filter(|(name, _)| name.to_str().is_some_and(is_kept)));
    Err(become_program(again.args(arguments::write(&cell, parent_id())).arg(program).args(options)))
}

fn paths(variable: &str) -> Vec<PathBuf> {
    present(
        env::var_os(variable).unwrap_or_default().as_bytes().split(|byte| *byte == SEPARATOR).map(OsStr::from_bytes),
    )
}

fn sysroot(rustc: &Path) -> Result<PathBuf, String> {
    let said = Command::new(rustc).args(["--print", "sysroot"]).output();
    let said = said.map_err(|error| format!("can't start {}: {error}", rustc.display()))?;
    Ok(OsStr::from_bytes(said.stdout.trim_ascii_end()).into())
}

/// Returns only if it fails, with the reason.
fn become_program(command: &mut Command) -> String {
    let error = command.exec();
    format!("can't start {}: {error}", command.get_program().display())
}
