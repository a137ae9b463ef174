//! Puts the course where the program includes it from.
//!
//! A package brings the course packed. In the repository only a release build packs it, which is what `cargo install`
//! makes. So an edit of a lesson is no reason to build or lint this crate again.

use std::path::{Path, PathBuf};
use std::{env, fs};

#[path = "src/gather.rs"]
mod gather;

fn main() {
    println!("cargo::rerun-if-changed=build.rs");
    let folder = |name| PathBuf::from(env::var_os(name).expect("cargo sets it"));
    let into = folder("OUT_DIR").join(gather::PACK);
    let written = course(&folder("CARGO_MANIFEST_DIR")).and_then(|pack| {
        fs::write(&into, pack).map_err(|error| format!("{} can't be written: {error}.", into.display()))
    });
    if let Err(reason) = written {
        println!("cargo::error={reason}");
    }
}

/// The packed course for the crate in the folder `here`.
fn course(here: &Path) -> Result<Vec<u8>, String> {
    let packed = here.join(gather::PACK);
    if packed.exists() {
        println!("cargo::rerun-if-changed={}", gather::PACK);
        return gather::read(&packed);
    }
    let root = here.ancestors().nth(2).filter(|root| root.join("course.toml").is_file()).ok_or(
        "This package has no course in it: `cargo package` alone leaves it out. \
         In xtask/launcher of the repository, run `cargo run --example package`.",
    )?;
    if env::var_os("PROFILE").is_none_or(|profile| profile != "release") {
        return Ok(Vec::new());
    }
    // The log of HEAD grows with each commit.
    let commits = Some(".git/logs/HEAD").filter(|log| root.join(log).exists());
    for path in gather::tops(root).chain(commits) {
        println!("cargo::rerun-if-changed={}", root.join(path).display());
    }
    gather::pack(root)
}
