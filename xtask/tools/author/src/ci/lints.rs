//! rustfmt and clippy. Only these steps fail on a warning, so that a new release of Rust stops nothing else.

use std::ffi::OsString;
use std::io::{BufRead, BufReader};
use std::process::Stdio;
use std::time::Duration;

use build::programs::BuildLock;
use build::{compile, modules};
use course::Context;
use system::interrupt::Guarded;
use system::meter::Meter;
use system::{Failure, stdout};

use super::builds::{whole_course, words};
use crate::prove;

/// How long cargo may take to exit once its output is closed.
const LEAVE: Duration = Duration::from_secs(60);

/// The arguments of the cargo commands that take seconds.
pub(super) fn quick(context: &Context) -> Vec<String> {
    let lints = [
        "fmt --all --check",
        // Workspaces of their own, because of what they depend on.
        "fmt --manifest-path benches/Cargo.toml --check",
        "fmt --manifest-path published/Cargo.toml --check",
        // One of its own, too: see its manifest.
        "fmt --manifest-path xtask/launcher/Cargo.toml --check",
        "clippy --manifest-path xtask/launcher/Cargo.toml --all-targets -- -D warnings",
    ];
    lints.into_iter().map(str::to_owned).chain(other_platforms(context)).collect()
}

/// Commands that check whether platform-specific code compiles, for each platform whose standard library is installed.
fn other_platforms(context: &Context) -> Vec<String> {
    // `book`, `judge` and chapter 1 need a C compiler for that platform as well.
    let tools = ["xtask", "bootstrap", "class", "debugger", "play", "sheet", "real", "jail", "worker"].as_slice();
    let platforms = [
        ("x86_64-unknown-linux-gnu", tools),
        ("aarch64-apple-darwin", tools),
        ("x86_64-pc-windows-msvc", tools),
        // Only the full tier runs programs for these two, under Wine and in a browser.
        ("x86_64-pc-windows-gnu", &["xtask", "bootstrap", "harness"]),
        (modules::TARGET, &["web"]),
    ];
    let own = std::env::consts::OS.replace("macos", "darwin");
    let is_wanted = |target: &str| !target.contains(&own) && compile::has_target(context, "rustc", target);
    let wanted = platforms.into_iter().filter(|(target, _)| is_wanted(target));
    wanted.map(|(target, packages)| format!("check --target {target} -p {}", packages.join(" -p "))).collect()
}

/// Runs clippy, on the specimens too: of them it asks only that the oldest supported Rust has what they use.
pub(super) fn clippy(context: &Context) -> Result<bool, Failure> {
    let build_lock = BuildLock::take(context, &Meter::silent());
    let specimens = prove::env_with_all_specimens(context, &build_lock)?;
    let written = context.course.chapters.iter().filter(|chapter| !chapter.exercises.is_empty());
    let features = written.map(|chapter| format!("guest/{}", chapter.id)).collect::<Vec<_>>().join(",");
    let packages = whole_course(context);
    let line = format!("clippy {packages} --features {features} --all-targets --keep-going -- -D warnings");
    cargo(context, &line, &specimens)
}

/// Runs cargo and shows what it prints. Returns whether it succeeds.
pub(super) fn cargo(context: &Context, line: &str, env: &[(&str, OsString)]) -> Result<bool, Failure> {
    let mut command = compile::command(context, &Meter::silent());
    command.args(words(line)).envs(env.iter().cloned());
    let child = Guarded::spawn(command.stdin(Stdio::null()).stdout(Stdio::piped())).map_err(|error| {
        let program = command.get_program().to_string_lossy();
        Failure::new(format!("{program} can't be started: {error}\n\nIs it installed and on the PATH?"))
    })?;
    for line in child.stdout().into_iter().flat_map(|pipe| BufReader::new(pipe).split(b'\n')).map_while(Result::ok) {
        stdout::print(&format!("{}\n", String::from_utf8_lossy(&line)));
    }
    let status = child.wait(LEAVE).ok().flatten();
    Ok(status.is_some_and(|status| status.success()))
}
