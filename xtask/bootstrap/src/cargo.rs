//! The cargo that builds the command.

use std::env;
use std::path::{Path, PathBuf};
use std::process::{self, Command};

use toolchain::{allocators, old_rust, out_of_memory, shown_build};

use crate::CARGO_FAILED;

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
    allocators::tune(&mut cargo);
    let output =
        shown_build::run(cargo.current_dir(root)).map_err(|error| format!("cargo can't be started: {error}."))?;
    if !output.status.success() {
        let said = String::from_utf8_lossy(&output.stderr);
        if out_of_memory::was_killed(output.status) || out_of_memory::sign_in(&said).is_some() {
            return Err(format!("\n{}", out_of_memory::ADVICE));
        }
        if shown_build::has_error_in_code(&said) {
            return Err(format!("\n{}", old_rust::advice(root, old_rust::rustc_of_cargo())));
        }
        process::exit(output.status.code().unwrap_or(CARGO_FAILED));
    }
    last_program(&String::from_utf8_lossy(&output.stdout)).ok_or_else(|| {
        "cargo did not say where it has put the course's command.\n\nUse `cargo run --package xtask --` instead.".into()
    })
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
