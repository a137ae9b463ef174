use serde_json::json;
use tempfile::TempDir;

use super::*;

/// Compiles the crate `name` in `folder`.
fn rustc(folder: &Path, name: &str, source: &str) -> Command {
    fs::create_dir_all(folder).and_then(|()| fs::write(folder.join("root.rs"), source)).expect("the folder is ours");
    let mut rustc = Command::new("rustc");
    rustc.current_dir(folder).args(["--edition=2024", "root.rs", "--crate-name", name]);
    rustc
}

fn succeed(command: &mut Command) -> String {
    String::from_utf8_lossy(&stdout_of(command).unwrap_or_else(|failure| panic!("{failure}"))).into_owned()
}

/// Builds a library as a cargo does that keeps metadata out of `.rlib` files, and gives each crate a folder. It is one
/// of the packages that cargo was asked for, so its `.rlib` is reported in another place and without the hash.
fn build(target: &Path, name: &str, source: &str, args: &[&str]) -> Artifact {
    let is_stable = succeed(Command::new("rustc").args(["-C", "help"])).contains("embed-metadata");
    let out = target.join(name);
    let mut rustc = rustc(&out, name, source);
    rustc.args(["--crate-type=rlib", "--emit=metadata,link", "-Cextra-filename=-0123"]).args(args);
    // The variable lets a stable compiler take an unstable option.
    rustc.env("RUSTC_BOOTSTRAP", name).arg(if is_stable { "-Cembed-metadata=no" } else { "-Zembed-metadata=no" });
    succeed(&mut rustc);
    let code = target.join(format!("lib{name}.rlib"));
    fs::copy(out.join(format!("lib{name}-0123.rlib")), &code).expect("rustc has written it");
    let filenames = [code, out.join(format!("lib{name}-0123.rmeta"))];
    let artifact = json!({ "package_id": name, "target": { "name": name, "kind": ["lib"] }, "filenames": filenames });
    serde_json::from_value(artifact).expect("it is what cargo reports")
}

#[test]
fn a_program_links_with_a_kit_of_libraries_whose_metadata_is_in_files_of_its_own() {
    let scratch = TempDir::new().expect("a temporary folder");
    let target = scratch.path().join("target");
    let artifacts = [
        build(&target, "inner", "pub fn one() -> u8 { 1 }", &[]),
        build(&target, "outer", "pub use inner::one;", &["--extern=inner=../inner/libinner-0123.rmeta"]),
    ];
    let libraries = Libraries::of(&artifacts);
    let program = target.join("inner/root.rs");
    let (kit, _in_use) = libraries.copy_with([&program; 2], &scratch.path().join("kits")).expect("it is writable");
    fs::remove_dir_all(&target).expect("it is ours");

    let outer = libraries.by_name("outer").expect("it was built").as_extern("outer", &kit);
    let job = scratch.path().join("job");
    let mut rustc = rustc(&job, "program", "fn main() { print!(\"{}\", outer::one()) }");
    succeed(rustc.args(outer.args()).arg(format!("-Ldependency={}", kit.display())));
    assert_eq!(succeed(&mut Command::new(job.join("program"))), "1");
}
