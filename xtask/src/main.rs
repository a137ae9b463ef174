//! `cargo xtask`: see [`xtask::dispatch`].

fn main() -> std::process::ExitCode {
    xtask::dispatch::main()
}
