//! What to do if the compiler refuses the course's own code.
//!
//! The crate `toolchain` has this file as a module too, so the bootstrap and the command say the same.

use std::env;
use std::ffi::OsString;
use std::path::Path;
use std::process::Command;

/// The compiler that cargo uses, as far as the environment names it.
pub fn rustc_of_cargo() -> OsString {
    let mut named = ["RUSTC", "CARGO_BUILD_RUSTC"].into_iter().filter_map(env::var_os);
    named.find(|path| !path.is_empty()).unwrap_or_else(|| "rustc".into())
}

/// The likely causes, and the remedy. `rustc` is asked in `root`, because rustup chooses a toolchain by the folder.
pub fn advice(root: &Path, rustc: OsString) -> String {
    let output = Command::new(rustc).arg("--version").current_dir(root).output();
    let stdout = output.ok().filter(|output| output.status.success()).map(|output| output.stdout).unwrap_or_default();
    let version = match String::from_utf8_lossy(&stdout).trim() {
        "" => "`rustc --version` shows which Rust you have".to_owned(),
        version => format!("You have {version}"),
    };
    format!(
        "The compiler has refused code of the course itself. `git status` shows whether\n\
         that code was changed. If it was not, your Rust may be too old for it.\n\
         {version}.\n\
         Run `rustup update`, and try again."
    )
}
