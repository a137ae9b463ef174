//! Does nothing. Cargo warns of a build dependency that no build script uses.

use syn as _;

fn main() {
    println!("cargo::rerun-if-changed=build.rs");
}
