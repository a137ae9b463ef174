//! Writes the modules for this crate's guests in the list that `FAULTLINES_GUESTS` names, and a table of these guests.
//!
//! A line of the list is `crate<TAB>name<TAB>file<TAB>log<TAB>exercise<TAB>names`. After the name come the absolute
//! path of the guest's file, the path of the file that implements its log (if any), the expression that makes the
//! exercise, and more names for it. The table has one line for each guest, so that a compiler error in it names one
//! guest. A line `crate<TAB>file` names a file with items for the root of that crate: the helpers of a guest.
//!
//! The term *guest* is defined in `src/main.rs`.

use std::env;
use std::fmt::Write as _;
use std::fs;
use std::path::Path;

const LIST: &str = "FAULTLINES_GUESTS";

/// A fingerprint of the list and of the files that it names. A changed file counts as new even if it has an earlier
/// date.
const TEXT: &str = "FAULTLINES_TEXT";

fn main() {
    println!("cargo:rerun-if-env-changed={LIST}");
    println!("cargo:rerun-if-env-changed={TEXT}");
    println!("cargo:rerun-if-changed=../build.rs");
    let package = env::var("CARGO_PKG_NAME").expect("cargo names the package");
    let list = env::var(LIST).unwrap_or_default();
    let text = if list.is_empty() {
        String::new()
    } else {
        println!("cargo:rerun-if-changed={list}");
        fs::read_to_string(&list).unwrap_or_else(|error| panic!("{list}: {error}"))
    };
    let out = Path::new(&env::var("OUT_DIR").expect("cargo names the folder")).join("guests.rs");
    fs::write(&out, guests(&text, &package)).unwrap_or_else(|error| panic!("{}: {error}", out.display()));
}

fn guests(list: &str, package: &str) -> String {
    let mut modules = String::new();
    let mut entries = String::new();
    for line in list.lines().filter_map(|line| line.strip_prefix(package)?.strip_prefix('\t')) {
        if !line.contains('\t') {
            let _ = writeln!(modules, "include!({line:?});");
            continue;
        }
        let [name, file, log, exercise, names] = line.split('\t').collect::<Vec<_>>()[..] else {
            panic!("`{line}` is not name, file, log, exercise, names");
        };
        modules.push_str(&module(name, Path::new(file)));
        if !log.is_empty() {
            modules.push_str(&module(&format!("{name}_log"), Path::new(log)));
        }
        let names = [name].into_iter().chain(names.split(',').filter(|name| !name.is_empty()));
        let _ = writeln!(entries, "    (&{:?}, || {exercise}),", names.collect::<Vec<_>>());
    }
    format!("{modules}\npub static GUESTS: &[(&[&str], fn() -> harness::exercise::Exercise)] = &[\n{entries}];\n")
}

/// If a file's name is an identifier, its submodules are in the folder of the same name next to it, as in the package
/// it comes from. That needs a wrapper module, because a `#[path]` on the module itself changes where its submodules
/// are looked up.
fn module(name: &str, file: &Path) -> String {
    let folder = file.parent().unwrap_or(Path::new("/"));
    let stem = file.file_stem().unwrap_or_default().to_string_lossy();
    let is_name =
        stem.chars().all(|c| c.is_ascii_alphanumeric() || c == '_') && !stem.starts_with(|c: char| c.is_ascii_digit());
    if is_name && file.extension().is_some_and(|extension| extension == "rs") {
        format!(
            "#[path = {folder:?}]\nmod {name}_at {{\n    use super::*;\n    pub mod {stem};\n}}\npub use {name}_at::{stem} as {name};\n"
        )
    } else {
        format!("#[path = {file:?}]\npub mod {name};\n")
    }
}
