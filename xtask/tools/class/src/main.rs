//! `cargo xtask grade`: see [`class::command`].

fn main() -> std::process::ExitCode {
    match course::Context::load() {
        Ok(context) => {
            let context = course::Context { course: context.course.for_a_class(), ..context };
            class::command::main(&class::course_backend::ThisCourse(context))
        }
        Err(failure) => {
            eprintln!("{failure}");
            system::Exit::BadQuestion.into()
        }
    }
}
