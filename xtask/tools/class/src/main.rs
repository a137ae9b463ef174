//! `cargo xtask grade`: see [`class::command`].

fn main() -> std::process::ExitCode {
    match xtask::Context::load() {
        Ok(context) => class::command::main(&class::course::ThisCourse(context)),
        Err(failure) => {
            eprintln!("{failure}");
            xtask::Exit::BadQuestion.into()
        }
    }
}
