//! The program that `cargo xtask run` starts.

fn main() -> std::process::ExitCode {
    real::main(|name| Some(simulation::tools::for_run(name, ticket_shops::simulation())))
}
