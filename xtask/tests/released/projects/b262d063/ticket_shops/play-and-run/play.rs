//! The program that `cargo xtask play` starts.

const NAME: &str = env!("CARGO_PKG_NAME");

fn main() -> std::process::ExitCode {
    harness::grade::supervised(vec![(NAME, || simulation::tools::for_play(NAME, ticket_shops::simulation()))])
}
