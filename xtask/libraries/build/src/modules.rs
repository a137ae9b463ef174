//! The nodes of each lesson as a module of WebAssembly, for the static site and for `handout --nodes`.
//!
//! A package is written into the target folder, with one program for each exercise: its solution, the mutants of its
//! plays, and `harness/runners/web`. Cargo builds them side by side, and again only what has changed.

use std::collections::BTreeSet;
use std::ffi::OsString;
use std::fmt::Write as _;
use std::path::{Path, PathBuf};
use std::{env, fs};

use course::lessons::{self, Lesson};
use course::version::{File, Version};
use course::{Context, library, specimen};
use system::meter::Meter;
use system::{Failure, files};

use crate::{broken, compile};

/// The target that the modules are compiled for.
pub const TARGET: &str = "wasm32-unknown-unknown";

/// The environment variable that names a `rustc` with that target, if the usual one lacks it.
pub const RUSTC_ENV: &str = "FAULTLINES_WASM_RUSTC";

/// An overflow panics, as in a check. Link-time optimisation would take longer than all the rest.
const PROFILE: &str = "[profile.release]\nopt-level = \"s\"\noverflow-checks = true\ncodegen-units = 1\nstrip = true\n";

/// Which code of the modules is optimised.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Optimised {
    /// All of it, as a published site needs.
    All,
    /// Only what the modules share. The chapters and solutions compile several times as fast, and are larger and slower.
    Engine,
}

impl Optimised {
    /// Cargo's arguments. The engine is the same either way, so it is compiled once.
    fn args(self, lessons: &[Lesson]) -> Vec<String> {
        let packages: BTreeSet<&str> =
            lessons.iter().map(|lesson| lesson.chapter.as_str()).chain(["modules"]).collect();
        let left_out = packages.into_iter().filter(|_| self == Optimised::Engine);
        left_out.map(|package| format!("--config=profile.release.package.{package}.opt-level=0")).collect()
    }
}

fn other_rustc() -> Option<OsString> {
    env::var_os(RUSTC_ENV).filter(|path| !path.is_empty())
}

/// Whether the compiler has the standard library of [`TARGET`].
///
/// # Errors
/// If it has not, with the command that installs it.
pub fn need_target(context: &Context) -> Result<(), Failure> {
    let rustc = other_rustc().or_else(|| env::var_os("RUSTC")).unwrap_or_else(|| "rustc".into());
    if compile::has_target(context, rustc, TARGET) {
        return Ok(());
    }
    Err(Failure::new(format!(
        "Nodes that run in a browser need Rust's WebAssembly target. Install it, and run this again:\n  rustup target add {TARGET}"
    )))
}

fn package(context: &Context) -> PathBuf {
    context.scratch().join("web")
}

fn module(context: &Context, id: &str) -> PathBuf {
    package(context).join("target").join(TARGET).join("release").join(format!("{id}.wasm"))
}

/// The files of a lesson's program, each with its text.
fn sources(context: &Context, Lesson { id, chapter, plays, .. }: &Lesson) -> Result<Vec<(PathBuf, String)>, Failure> {
    let folder = package(context).join("src").join(id);
    let mut sources = Vec::new();
    let mut modules = String::new();
    let mut codes = String::new();
    for mutant in [None].into_iter().chain(plays.mutants().into_iter().map(Some)) {
        let name = mutant.map_or("solution".to_owned(), |name| format!("mutant_{name}"));
        sources.push((folder.join(format!("{name}.rs")), specimen::code(context, id, mutant)?));
        let _ = writeln!(modules, "mod {name};");
        let _ = writeln!(codes, "    ({mutant:?}, || {chapter}::exercise!({id}, crate::{name})),");
    }
    let top = "#![no_main]\n#![allow(warnings)]\n#[macro_use]\nextern crate prints;\n";
    sources.push((folder.join("main.rs"), format!("{top}{modules}web::export!(\n{codes});\n")));
    Ok(sources)
}

fn manifest(context: &Context, lessons: &[Lesson]) -> String {
    let mut text = "[workspace]\n\n[package]\nname = \"modules\"\nedition = \"2024\"\n\n[dependencies]\n".to_owned();
    // The lock file has their versions, and the harness asks for their features.
    text += "rand = { version = \"*\", default-features = false }\nserde = \"*\"\n";
    let chapters: BTreeSet<&str> = lessons.iter().map(|lesson| lesson.chapter.as_str()).collect();
    let libraries = ["prints", "web"].into_iter().chain(chapters).map(|name| (name, library::folder(name)));
    // A string of JSON is one of TOML, too.
    let path = |folder: String| serde_json::Value::from(context.root.join(folder).to_string_lossy());
    for (name, folder) in libraries.chain([("harness", "harness".to_owned())]) {
        let _ = writeln!(text, "{name} = {{ path = {} }}", path(folder));
    }
    let _ = writeln!(text, "std = {{ package = \"seeded_std\", path = {} }}", path(library::folder("seeded_std")));
    for Lesson { id, .. } in lessons {
        let _ = write!(text, "\n[[bin]]\nname = \"{id}\"\npath = \"src/{id}/main.rs\"\n");
    }
    format!("{text}\n{PROFILE}")
}

/// Cargo's argument that keeps the author's folders out of the modules, where the place of each panic is named.
fn remap_paths_argument(context: &Context) -> String {
    let folders = env::home_dir().into_iter().chain([context.root.clone()]);
    let flags: Vec<String> = folders.map(|folder| format!("--remap-path-prefix={}=", folder.display())).collect();
    format!("--config=target.{TARGET}.rustflags={}", serde_json::Value::from(flags))
}

/// Returns the compiler's messages about the modules that don't compile, and what to do.
fn build(
    context: &Context,
    lessons: &[Lesson],
    optimised: Optimised,
    meter: &Meter,
) -> Result<Option<String>, Failure> {
    let write = |path: &Path, text: &str| {
        files::write_if_changed(path, text).map_err(|error| files::cannot_write(path, &error))
    };
    let package = package(context);
    for lesson in lessons {
        // Cargo puts it back at once if nothing has changed. If the build fails, no old module is left.
        let _ = fs::remove_file(module(context, &lesson.id));
    }
    for lesson in lessons {
        sources(context, lesson)?.iter().try_for_each(|(path, text)| write(path, text))?;
    }
    let manifest_path = package.join("Cargo.toml");
    let lock = package.join("Cargo.lock");
    write(&manifest_path, &manifest(context, lessons))?;
    fs::copy(context.root.join("Cargo.lock"), &lock).map_err(|error| files::cannot_write(&lock, &error))?;
    meter.begin_step(&format!("compiling the nodes of {} lessons, which takes minutes the first time", lessons.len()));
    let mut args = ["build", "--release", "--bins", "--keep-going", "--target", TARGET].map(str::to_owned).to_vec();
    args.push(format!("--manifest-path={}", manifest_path.display()));
    args.push(format!("--target-dir={}", package.join("target").display()));
    args.push(remap_paths_argument(context));
    args.extend(optimised.args(lessons));
    let output = compile::cargo(context, meter, "", &args, other_rustc().map(|path| ("RUSTC", path)).as_slice())?;
    meter.clear();
    let advice = || broken::advice(&context.root, &output.diagnostics, other_rustc());
    Ok((!output.success).then(|| format!("{}\n\n{}", output.error_text(), advice())))
}

/// Compiles the modules of these lessons. Returns an error for those that don't compile; the others are [`built`].
///
/// # Errors
/// Also if a solution or a mutant is missing, or a write fails.
pub fn compile(context: &Context, lessons: &[Lesson], optimised: Optimised, meter: &Meter) -> Result<(), Failure> {
    let Some(errors) = build(context, lessons, optimised, meter)? else { return Ok(()) };
    let lacking: Vec<&str> = lessons.iter().filter(|it| built(context, it).is_none()).map(|it| &*it.id).collect();
    Err(Failure::new(format!(
        "These lessons have no nodes, because their code does not compile for {TARGET}: {}.\n\n{errors}",
        lacking.join(", ")
    )))
}

/// The module that the last build has left for a lesson.
pub fn built(context: &Context, lesson: &Lesson) -> Option<PathBuf> {
    Some(module(context, &lesson.id)).filter(|module| module.is_file())
}

/// The modules of all lessons, as files of a handout.
///
/// # Errors
/// If the target is missing, or a lesson gets no module.
pub fn for_handout(context: &Context) -> Result<Version, Failure> {
    need_target(context)?;
    let lessons = lessons::with_nodes(context)?;
    let optimised = if env::var_os(compile::UNOPTIMISED_ENV).is_some() { Optimised::Engine } else { Optimised::All };
    compile(context, &lessons, optimised, &Meter::new())?;
    let read = |lesson: &Lesson| {
        let path = module(context, &lesson.id);
        let bytes =
            fs::read(&path).map_err(|error| Failure::new(format!("{} can't be read: {error}.", path.display())))?;
        Ok((lessons::carried_module(&lesson.id), File::new(bytes)))
    };
    lessons.iter().map(read).collect()
}
