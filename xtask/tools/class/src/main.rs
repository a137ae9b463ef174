//! `cargo xtask grade`: see [`class::command`].

fn main() -> std::process::ExitCode {
    match xtask::Context::load() {
        Ok(context) => {
            let context = xtask::Context { course: context.course.for_a_class(), ..context };
            class::command::main(&class::course::ThisCourse(context))
        }
        Err(failure) => {
            eprintln!("{failure}");
            xtask::Exit::BadQuestion.into()
        }
    }
}
