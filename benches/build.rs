//! Explains that madsim's flag is missing. Without this, the build shows a screenful of errors about missing madsim
//! items.

fn main() {
    if std::env::var_os("CARGO_CFG_MADSIM").is_none() {
        println!(
            "cargo::error=madsim is not a simulator without the flag in benches/.cargo/config.toml, and cargo has not \
             read that file. Start cargo inside benches/ (`cargo run --release`), and without RUSTFLAGS \
             in the environment: it replaces the flags in the file."
        );
    }
    println!("cargo::rerun-if-changed=build.rs");
}
