//! A cargo that shows its progress and its errors itself. The crate `toolchain` has this file as a module too.

use std::env;
use std::io::{self, IsTerminal, Read, Write};
use std::process::{Command, Output, Stdio};
use std::thread;

/// Cargo writes into a pipe, so it has to be told that a terminal is behind that. The bar fits a narrow one.
const FOR_A_TERMINAL: [(&str, &str); 3] =
    [("CARGO_TERM_COLOR", "always"), ("CARGO_TERM_PROGRESS_WHEN", "always"), ("CARGO_TERM_PROGRESS_WIDTH", "40")];

/// Like [`Command::output`], but standard error is also passed on as it arrives.
pub fn run(cargo: &mut Command) -> io::Result<Output> {
    if shows_colours() {
        cargo.envs(FOR_A_TERMINAL);
    }
    let mut child = cargo.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::piped()).spawn()?;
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

/// A console of Windows shows escape codes as they are, unless a program has switched them on.
fn shows_colours() -> bool {
    let is = |name, value: &str| env::var_os(name).is_some_and(|set| set == value);
    let is_refused = env::var_os("NO_COLOR").is_some() || is("TERM", "dumb") || is("CARGO_TERM_COLOR", "never");
    cfg!(unix) && io::stderr().is_terminal() && !is_refused
}

/// Whether cargo has shown an error with a place in Rust code. That of a download, a linker or a manifest has none.
///
/// A cargo that shows errors leaves them out of its JSON messages, so only its text has them.
pub fn has_error_in_code(stderr: &str) -> bool {
    let mut is_in_error = false;
    // The progress bar ends with a carriage return.
    stderr.split(['\n', '\r']).map(without_escape_codes).any(|line| {
        is_in_error = line.starts_with("error") || (is_in_error && !line.starts_with("warning"));
        is_in_error && line.trim_start().starts_with("--> ") && line.contains(".rs:")
    })
}

/// Each code ends with its first letter.
fn without_escape_codes(line: &str) -> String {
    let mut parts = line.split('\x1b');
    let start = parts.next();
    let rest = parts.filter_map(|part| Some(part.split_once(|letter: char| letter.is_ascii_alphabetic())?.1));
    start.into_iter().chain(rest).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_error_in_code_is_found_also_in_colour_and_after_a_progress_bar() {
        assert!(has_error_in_code("error[E0308]: mismatched types\n  --> xtask/src/lib.rs:25:30\n"));
        assert!(has_error_in_code(
            "  Building [=> ] 1/2\r\x1b[K\x1b[1m\x1b[91merror\x1b[0m: no\n \x1b[1m\x1b[94m--> \x1b[0msrc\\main.rs:1:1\n"
        ));
    }

    #[test]
    fn a_download_a_manifest_a_linker_and_a_warning_are_no_errors_in_code() {
        let warning = "warning: unused import\n --> src/main.rs:1:5\n";
        let linker = "error: linker `cc` not found\n";
        for stderr in [
            "error: failed to download `clap v4.6.7`\n",
            "error: key with no value, expected `=`\n --> Cargo.toml:3:5\n",
            &format!("{warning}{linker}"),
            &format!("{linker}{warning}"),
        ] {
            assert!(!has_error_in_code(stderr), "{stderr}");
        }
    }
}
