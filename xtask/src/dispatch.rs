//! From the command line to an exit status.

use std::path::Path;
use std::process::{self, ExitCode};
use std::{env, thread};

use build::{fresh, handover};
use course::{Context, checkout};
use system::{Exit, Failure, Paint, interrupt};

use crate::cli::{Cli, Command, PassedOn};
use crate::commands::{
    check, habits, hint, lesson, list, project, question, real, replay, reset, solution, syllabus, watch,
};
use crate::help;

/// The whole of `cargo xtask`.
pub fn main() -> ExitCode {
    interrupt::install();
    if let Some(page) = stored_help() {
        print!("{}", help::painted(page, Paint::detect()));
        return Exit::Ok.into();
    }
    let command = env::args_os().nth(1).unwrap_or_default();
    let status =
        habits::refuse_other_name_for_check(&command.to_string_lossy()).and_then(|()| run(command_line::parse()));
    system::exit_code(status)
}

/// The page of help that is asked for, if it is that of a program which would have to be compiled first.
fn stored_help() -> Option<&'static str> {
    let args: Vec<String> = env::args_os().skip(1).map(|arg| arg.to_string_lossy().into_owned()).collect();
    help::page(&args.iter().map(String::as_str).collect::<Vec<_>>())
}

fn run(cli: Cli) -> Result<ExitCode, Failure> {
    let bare = Context::without_course(checkout::root()?);
    // Both read many files, and every check waits for them.
    let (context, is_outdated) = thread::scope(|scope| {
        let scan = scope.spawn(|| cli.command.compiles() && fresh::touch_changed_files(&bare));
        // During an update, `course.toml` may be half way between two versions.
        let context = if matches!(cli.command, Command::Update(_)) { Ok(bare.clone()) } else { Context::load() };
        (context, scan.join().expect("the scan does not panic"))
    });
    let context = context?;
    if cli.command.needs_solutions() {
        checkout::need_solutions(&context.root)?;
    }
    if is_outdated {
        return rebuild_and_rerun(&context);
    }
    // The programs that we hand over to have their own exit statuses.
    let hand_over = |tool, passed: &PassedOn| handover::run(&context.root, tool, &passed.args);
    let hand_over_all = |tool| handover::run(&context.root, tool, &Vec::from_iter(env::args_os().skip(1)));
    let exit = match cli.command {
        Command::Check(args) => check::run(&context, &args),
        Command::Watch(args) => watch::run(&context, &args),
        Command::List(args) => list::run(&context, &args),
        Command::Syllabus(args) => syllabus::run(&context, &args),
        Command::Hint(args) => hint::run(&context, &args),
        Command::Lesson(args) => lesson::run(&context, &args),
        Command::Question(args) => question::run(&context, &args),
        Command::Reset(args) => reset::run(&context, &args),
        Command::Solution(args) => solution::run(&context, &args),
        Command::Replay(args) => replay::run(&context, &args),
        Command::Run(args) => real::run(&context, &args),
        Command::Project(args) => project::run(&context, &args),
        Command::Book(args) => return hand_over(handover::BOOK, &args),
        Command::Debug(args) => return hand_over(handover::DEBUGGER, &args),
        Command::Play(args) => return hand_over(handover::PLAY, &args),
        Command::Sheet(args) => return hand_over(handover::SHEET, &args),
        Command::Grade(args) => return hand_over(handover::CLASS, &args),
        Command::Update(_) => return hand_over_all(handover::UPDATE),
        Command::Handout(_) => return hand_over_all(handover::HANDOUT),
        Command::New(_) | Command::Stubs(_) | Command::Prove(_) | Command::Test(_) | Command::Ci(_) => {
            return hand_over_all(handover::AUTHOR);
        }
    };
    exit.map(ExitCode::from)
}

/// Makes cargo rebuild this program, whose changed sources have an earlier date than the binary, and runs the new one
/// instead.
fn rebuild_and_rerun(context: &Context) -> Result<ExitCode, Failure> {
    const CHANGED: &str = "The course was changed, and this command with it";
    // On Windows a running program can't be replaced. `cargo xtask` runs a copy, but an older launcher does not.
    let is_a_copy = env::var_os("CARGO_MANIFEST_DIR").is_some_and(|it| Path::new(&it).ends_with("xtask/bootstrap"));
    if cfg!(windows) && !is_a_copy {
        return Err(Failure::new(format!("{CHANGED}.\n\nRun the same command again: cargo now rebuilds it.")));
    }
    eprintln!("{CHANGED}; it is being rebuilt.");
    let mut cargo = process::Command::new(env::var_os("CARGO").unwrap_or_else(|| "cargo".into()));
    // The alias `xtask` is not known outside the course.
    cargo.args(["run", "--quiet", "--profile", "bootstrap", "--package", "bootstrap", "--manifest-path"]);
    handover::exec(cargo.arg(context.root.join("Cargo.toml")).arg("--").args(env::args_os().skip(1)))
}
