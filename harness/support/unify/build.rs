//! Does nothing. Cargo warns of a build dependency in a package that has no build script.

fn main() {
    println!("cargo::rerun-if-changed=build.rs");
}
