//! Writes the modules for every other guest in the list that `FAULTLINES_GUESTS` names, and the table of them.
//!
//! A line of the list is `name<TAB>file<TAB>log<TAB>exercise<TAB>names`: the absolute path of its file, and of the one that keeps its log if there
//! is one, the expression that makes the exercise, and more names for it. The table has one line for each guest, so that a compiler error in
//! it names one guest.

use std::env;
use std::fmt::Write as _;
use std::fs;
use std::path::Path;

const LIST: &str = "FAULTLINES_GUESTS";

/// A fingerprint of the list and of what it names: a file that comes back with an earlier date is new all the same.
const TEXT: &str = "FAULTLINES_TEXT";

fn main() {
    println!("cargo:rerun-if-env-changed={LIST}");
    println!("cargo:rerun-if-env-changed={TEXT}");
    println!("cargo:rerun-if-changed=../build.rs");
    let odd = env::var("CARGO_PKG_NAME").is_ok_and(|name| name.ends_with("odd"));
    let list = env::var(LIST).unwrap_or_default();
    let text = if list.is_empty() {
        String::new()
    } else {
        println!("cargo:rerun-if-changed={list}");
        fs::read_to_string(&list).unwrap_or_else(|error| panic!("{list}: {error}"))
    };
    let out = Path::new(&env::var("OUT_DIR").expect("cargo names the folder")).join("guests.rs");
    fs::write(&out, guests(&text, usize::from(odd))).unwrap_or_else(|error| panic!("{}: {error}", out.display()));
}

fn guests(list: &str, first: usize) -> String {
    let (mut modules, mut entries) = (String::new(), String::new());
    for line in list.lines().skip(first).step_by(2) {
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

/// A file whose name is an identifier keeps its submodules in the folder beside it that is called like it, as in the
/// package it comes from; that takes a module around it, because a `#[path]` on a module itself moves them.
fn module(name: &str, file: &Path) -> String {
    let folder = file.parent().unwrap_or(Path::new("/"));
    let stem = file.file_stem().unwrap_or_default().to_string_lossy();
    let is_name =
        stem.chars().all(|c| c.is_ascii_alphanumeric() || c == '_') && !stem.starts_with(|c: char| c.is_ascii_digit());
    if is_name && file.extension().is_some_and(|extension| extension == "rs") {
        format!(
            "#[path = {folder:?}]\nmod {name}_at {{\n    pub mod {stem};\n}}\npub use {name}_at::{stem} as {name};\n"
        )
    } else {
        format!("#[path = {file:?}]\npub mod {name};\n")
    }
}
