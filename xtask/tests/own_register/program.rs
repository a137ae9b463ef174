//! One program with a test for each specimen.
//!
//! Cargo builds only `simulation`, as it does for a project, so the engine is the one that the workspace has compiled. A
//! package for the specimens would have to be a member of the workspace to share it, so rustc compiles them directly.

use std::fmt::Write as _;
use std::path::PathBuf;
use std::process::Command;
use std::{env, fs, thread};

use author::prove::specimen::Specimen;
use author::prove::together;
use build::compile;
use course::{Context, exercise_dir};
use system::meter::Meter;
use testkit::{Ran, Scratch};

/// The name of the crate, with which its tokens begin.
const CRATE: &str = "registers";

/// The libraries that the specimens use.
const LIBRARIES: [&str; 3] = ["simulation", "serde", "rand"];

/// Overflows and `debug_assert!` panic, as in a test of a project.
const CODEGEN_FLAGS: [&str; 3] = ["-Copt-level=1", "-Cdebug-assertions=on", "-Clto=off"];

/// The program, and the folder of its sources and stories.
pub struct Program {
    path: PathBuf,
    _folder: Scratch,
}

/// A file of the crate.
struct Module<'a> {
    code: String,
    /// Those that it has the code of. It is named after the first.
    specimens: Vec<&'a Specimen>,
}

impl Program {
    pub fn build(context: &Context, correct: &[&Specimen], mutants: &[&Specimen]) -> Program {
        let folder = Scratch::new("own-register");
        write_crate(context, &folder, &modules(correct, mutants));
        let path = folder.path(format!("{CRATE}{}", env::consts::EXE_SUFFIX));
        let mut rustc = Command::new(env::var_os("RUSTC").unwrap_or_else(|| "rustc".into()));
        // The root chooses the toolchain, which has to be that of the libraries.
        rustc.current_dir(&context.root).args(["--test", "--edition=2024", "--crate-name", CRATE]).args(CODEGEN_FLAGS);
        Ran::of(rustc.args(library_arguments(context)).arg(folder.path("lib.rs")).arg("-o").arg(&path)).exits(0);
        Program { path, _folder: folder }
    }

    /// Runs the test of each specimen, on all cores.
    pub fn test_all(&self, specimens: &[&Specimen]) -> Vec<Ran> {
        let cores = thread::available_parallelism().map_or(1, usize::from);
        thread::scope(|scope| {
            let shares = specimens.chunks(specimens.len().div_ceil(cores));
            let start = |share| scope.spawn(move || self.test_in_turn(share));
            Vec::from_iter(shares.map(start)).into_iter().flat_map(|thread| thread.join().unwrap()).collect()
        })
    }

    /// Each test has a process of its own, because its name among the arguments also selects the mutant.
    fn test_in_turn(&self, specimens: &[&Specimen]) -> Vec<Ran> {
        let test = |specimen: &&Specimen| {
            let mut command = Command::new(&self.path);
            command.args(["--exact", specimen.name()]).env("CARGO_PKG_NAME", CRATE).env("RUST_BACKTRACE", "0");
            Ran::of(command.env_remove("RUST_TEST_NOCAPTURE"))
        };
        specimens.iter().map(test).collect()
    }
}

/// The simulator's generic code is compiled once for each module. So a mutant [shares](together) that of the program
/// that it is an edit of, if it can.
fn modules<'a>(correct: &[&'a Specimen], mutants: &[&'a Specimen]) -> Vec<Module<'a>> {
    let mut modules = Vec::new();
    let mut left = mutants.to_vec();
    let mut originals = correct.iter().copied();
    while let Some(original) = originals.next().or_else(|| left.pop()) {
        let texts = Vec::from_iter(left.iter().map(|mutant| mutant.text().unwrap()));
        let named = Vec::from_iter(left.iter().zip(&texts).map(|(mutant, text)| (mutant.name(), text.as_str())));
        let (code, names) = together::merged(&original.text().unwrap(), &named);
        let merged = left.extract_if(.., |mutant| names.iter().any(|name| name == mutant.name()));
        modules.push(Module { code, specimens: [original].into_iter().chain(merged).collect() });
    }
    modules
}

/// The source with `Debug` on every type, and with the contract in its own crate.
fn as_own_code(source: &str) -> String {
    let with_debug =
        |line: &str| if line.contains("Debug") { line.to_owned() } else { line.replace("derive(", "derive(Debug, ") };
    let source = Vec::from_iter(source.lines().map(with_debug)).join("\n");
    source.replace("ch05::quorum_register", "crate::contract").replace("harness::", "simulation::")
}

fn write_crate(context: &Context, folder: &Scratch, modules: &[Module<'_>]) {
    let contract = context.root.join(exercise_dir("ch05", "quorum_register")).join("contract.rs");
    let contract = fs::read_to_string(contract).unwrap().replace("harness::", "simulation::");
    folder.write("contract.rs", Vec::from_iter(contract.lines().filter(|it| !it.starts_with("pub use "))).join("\n"));
    folder.write("glue.rs", include_str!("glue.rs"));
    let mut root = "#![allow(warnings)]\nmod contract;\nmod glue;\n".to_owned();
    for Module { code, specimens } in modules {
        let module = specimens[0].name();
        folder.write(format!("{module}.rs"), as_own_code(code));
        writeln!(root, "mod {module};").unwrap();
        for specimen in specimens {
            writeln!(root, "#[test]\nfn {}() {{ glue::check::<{module}::Node>() }}", specimen.name()).unwrap();
        }
    }
    folder.write("lib.rs", root);
}

/// Has cargo build the libraries, and returns the arguments that give them to rustc.
fn library_arguments(context: &Context) -> Vec<String> {
    // With `harness`, its features are those of all other builds in the workspace.
    let args = ["build", "-p", "harness", "-p", "simulation"].map(str::to_owned);
    let built = compile::cargo(context, &Meter::silent(), "", &args, &[]).unwrap();
    assert!(built.success, "{}", built.error_text());
    let rlib = |name: &str| {
        let mut files = built.artifacts.iter().filter(|it| it.target.name == name).flat_map(|it| &it.filenames);
        files.find(|file| file.extension().is_some_and(|it| it == "rlib")).expect("it is a library")
    };
    let dependencies = rlib("serde").parent().expect("it is in a folder");
    let named = LIBRARIES.map(|name| format!("--extern={name}={}", rlib(name).display()));
    named.into_iter().chain([format!("-Ldependency={}", dependencies.display())]).collect()
}
