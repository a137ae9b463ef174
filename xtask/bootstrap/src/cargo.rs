//! The cargo that builds the command.

use std::env;
use std::io::{self, IsTerminal, Read, Write};
use std::path::{Path, PathBuf};
use std::process::{self, Command, Output, Stdio};
use std::thread;

use crate::{CARGO_FAILED, out_of_memory};

/// Cargo writes into a pipe, so it has to be told that a terminal is behind that. The bar fits a narrow one.
const FOR_A_TERMINAL: [(&str, &str); 3] =
    [("CARGO_TERM_COLOR", "always"), ("CARGO_TERM_PROGRESS_WHEN", "always"), ("CARGO_TERM_PROGRESS_WIDTH", "40")];

/// The command, as cargo reports it.
#[derive(Debug, PartialEq, Eq)]
pub struct Built {
    /// Where cargo has put it. A configuration may have chosen any folder.
    pub program: PathBuf,
    /// Whether cargo has found it there, and has not compiled it.
    pub is_reused: bool,
}

/// Builds the command. Cargo shows its progress and its errors.
pub fn build(root: &Path) -> Result<Built, String> {
    let mut cargo = Command::new(env::var_os("CARGO").unwrap_or_else(|| "cargo".into()));
    cargo.args(["build", "--package", "xtask", "--bin", "xtask", "--message-format=json-render-diagnostics"]);
    // A new warning of Rust must not stop the command, whatever somebody's configuration says.
    cargo.env("CARGO_BUILD_WARNINGS", "warn");
    if shows_colours() {
        cargo.envs(FOR_A_TERMINAL);
    }
    let output = run_and_show(cargo.current_dir(root)).map_err(|error| format!("cargo can't be started: {error}."))?;
    if !output.status.success() {
        let said = String::from_utf8_lossy(&output.stderr);
        if out_of_memory::was_killed(output.status) || out_of_memory::sign_in(&said).is_some() {
            return Err(format!("\n{}", out_of_memory::ADVICE));
        }
        process::exit(output.status.code().unwrap_or(CARGO_FAILED));
    }
    last_program(&String::from_utf8_lossy(&output.stdout)).ok_or_else(|| {
        "cargo did not say where it has put the course's command.\n\nUse `cargo run --package xtask --` instead.".into()
    })
}

/// A console of Windows shows escape codes as they are, unless a program has switched them on.
fn shows_colours() -> bool {
    let is = |name, value: &str| env::var_os(name).is_some_and(|set| set == value);
    let is_refused = env::var_os("NO_COLOR").is_some() || is("TERM", "dumb") || is("CARGO_TERM_COLOR", "never");
    cfg!(unix) && io::stderr().is_terminal() && !is_refused
}

/// Like [`Command::output`], but standard error is also passed on as it arrives.
fn run_and_show(command: &mut Command) -> io::Result<Output> {
    let mut child = command.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::piped()).spawn()?;
    let mut pipe = child.stderr.take().expect("it is piped");
    let shown = thread::spawn(move || {
        let mut all = Vec::new();
        let mut buffer = [0; 4096];
        while let Ok(count @ 1..) = pipe.read(&mut buffer) {
            let _ = io::stderr().write_all(&buffer[..count]);
            all.extend_from_slice(&buffer[..count]);
        }
        all
    });
    let output = child.wait_with_output()?;
    Ok(Output { stderr: shown.join().expect("copying bytes does not panic"), ..output })
}

/// The last program that cargo's JSON messages name.
fn last_program(messages: &str) -> Option<Built> {
    const KEY: &str = "\"executable\":\"";
    let message = messages.lines().rfind(|line| line.contains(KEY))?;
    let mut letters = message.rsplit_once(KEY)?.1.chars();
    let mut path = String::new();
    loop {
        match letters.next()? {
            '"' => return Some(Built { program: path.into(), is_reused: message.contains("\"fresh\":true") }),
            '\\' => path.push(letters.next().filter(|letter| ['\\', '"'].contains(letter))?),
            letter => path.push(letter),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_program_is_read_from_cargos_messages_also_with_the_paths_of_windows() {
        let messages = r#"{"executable":null,"fresh":true}
            {"executable":"C:\\my \"kurs\"\\ü.exe","fresh":false}
            {"success":true}"#;
        assert_eq!(last_program(messages), Some(Built { program: r#"C:\my "kurs"\ü.exe"#.into(), is_reused: false }));
        assert_eq!(last_program(r#"{"executable":null}"#), None);
    }
}
