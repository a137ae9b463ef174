//! `run`: the nodes of an exercise or a project as real processes.
//!
//! The work is done by a program that is built for it from the learner's file and the crate `real`; [`report::run`]
//! says how the two talk. This side compiles it, makes sure that an exercise has only one run at a time, and lends it
//! the terminal.

use std::io::{self, BufRead, BufReader, Write};
use std::path::{Path, PathBuf};
use std::process::{ChildStdin, Stdio};
use std::thread;
use std::time::Duration;

use build::guest::{self, Guest, RAFT, STORE};
use build::programs::Programs;
use build::project::{self, Purpose};
use build::sandbox::{self, Needs};
use build::{cluster, fresh};
use course::progress::{self, Progress};
use course::project::Project;
use course::source::Source;
use course::{Context, lookup, playable};
use report::Text;
use report::run::{Load, Options};
use report::terminal::sanitize;
use supervise::grade::PIPE_COLUMNS;
use system::files::cannot_write;
use system::interrupt::Guarded;
use system::lock::{self, Lock};
use system::meter::Meter;
use system::{Exit, Failure, fold, invocation, stdout};

use crate::cli::{LogExercise, RunArgs};

/// The stage of `raft` from which on its log survives crashes.
const RAFT_STAGE: &str = "crashes";

/// Runs the cluster until it is ended, or its load is over.
///
/// # Errors
/// If the exercise has no nodes or runs already, or the course does not compile.
pub fn run(context: &Context, args: &RunArgs) -> Result<Exit, Failure> {
    let id = &args.exercise;
    if let Some(project) = Project::find(context, id) {
        return run_project(context, &project, args);
    }
    let source = Source::from_options(args.root.as_deref(), args.solutions)?;
    let (chapter, _) = lookup::exercise(&context.course, id)?;
    if !playable::has_nodes(context, id) {
        return Err(no_nodes(context, id));
    }
    sandbox::enter(context, &source, args.permission.allow_unsandboxed)?;
    let (guest, folder) = match args.log {
        None => (guest::of_exercise(context, &source, chapter, id), id.clone()),
        // The two logs write different files.
        Some(LogExercise::Raft) => (store_on_raft(context, &source, id)?, format!("{id}-on-{RAFT}")),
    };
    let (folder, _alone) = lock_folder(context, id, &folder)?;
    let ids = args.log.map(|LogExercise::Raft| RAFT).into_iter().chain([id.as_str()]);
    let units = Vec::from_iter(ids.flat_map(|id| source.units(&context.root, &context.course, id)));
    units.iter().try_for_each(|unit| source.read(context, unit).map(drop)).map_err(Failure::new)?;
    let code = fresh::fingerprint(units.into_iter().flat_map(|unit| [unit.file, unit.folder]), "");
    let programs = Programs::new(context);
    match cluster::build(context, guest, &programs, &Meter::new())? {
        Ok(program) => {
            if args.log.is_some() {
                show(context, &about_raft(context, &source));
            }
            relay(context, &program, &options(args, folder, code))
        }
        Err(messages) => {
            let messages = source
                .with_relative_paths(messages.trim_end())
                .replace(&context.root.join("").display().to_string(), "");
            let what = if args.log.is_some() { format!("`{RAFT}` or `{id}`") } else { format!("`{id}`") };
            Ok(does_not_compile(&what, &messages))
        }
    }
}

fn run_project(context: &Context, project: &Project, args: &RunArgs) -> Result<Exit, Failure> {
    project.refuse_options(&[
        ("--solutions", args.solutions),
        ("--root", args.root.is_some()),
        ("--log", args.log.is_some()),
    ])?;
    let name = &project.name;
    let (folder, _alone) = lock_folder(context, name, name)?;
    let options = Options { exercise: name.clone(), ..options(args, folder, project::fingerprint(project)) };
    let programs = Programs::new(context);
    match project::build(context, project, Purpose::Run, &programs, &Meter::new())? {
        Ok(program) => relay(context, &program, &options),
        Err(messages) => Ok(does_not_compile(&format!("`{name}`"), &messages)),
    }
}

/// The folder of a cluster's files, from the root, and the lock that keeps a second cluster out of it.
fn lock_folder(context: &Context, id: &str, folder: &str) -> Result<(PathBuf, Lock), Failure> {
    let folder = Path::new(progress::FOLDER).join("run").join(folder);
    let no_locks = || eprintln!("note: {}", lock::describe_no_locks(&folder));
    let Some(alone) = Lock::take_unless_busy(&context.root.join(&folder).join("lock"), no_locks) else {
        return Err(Failure::new(format!(
            "`{id}` is already running.\n\nTwo clusters would write the same files in {}. Stop the other one first \
             with Ctrl-C in its terminal.",
            folder.display()
        )));
    };
    Ok((folder, alone))
}

fn does_not_compile(what: &str, messages: &str) -> Exit {
    stdout::print(&format!("{messages}\n\n{what} does not compile, so nothing was started.\n"));
    Exit::NotPassed
}

fn store_on_raft(context: &Context, source: &Source, id: &str) -> Result<Guest, Failure> {
    if id != STORE {
        return Err(Failure::new(format!(
            "`{id}` can't run on `{RAFT}`.\n\nOnly the store of `{STORE}` can: `cargo xtask run {STORE} --log {RAFT}`."
        )));
    }
    guest::store_on_raft(context, source).ok_or_else(|| {
        Failure::new(format!(
            "This copy of the course has no exercise `{RAFT}`.\n\nLeave out --log to use the course's log."
        ))
    })
}

/// Which files run, and what a log that is made of Raft can't do.
fn about_raft(context: &Context, source: &Source) -> String {
    let [store, raft] = [STORE, RAFT].map(|id| source.file_names(context, id).concat());
    let mut words = format!(
        "\nThe store is {store}\nIts log is {raft}\n\nThis log has no snapshots. It keeps every entry, and applies all of \
         them again after a restart. `--fresh` begins with an empty log.\n"
    );
    let progress = Progress::load(&context.root).0;
    let needed = context.course.exercise(RAFT).and_then(|(_, raft)| raft.stage(RAFT_STAGE));
    if let Some(stage) = needed.filter(|stage| *source == Source::Exercises && !progress.passed_up_to(*stage)) {
        let warning = format!("Your {RAFT} has not passed stage {} yet, so it may lose writes.", stage.number);
        words += &format!("\n{} `cargo xtask check {RAFT}` shows what is missing.\n", context.paint.fault(&warning));
    }
    words
}

/// Prints lines. On a terminal, one that is too long is broken between words.
fn show(context: &Context, lines: &str) {
    let Some(width) = context.paint.columns() else { return stdout::print(lines) };
    let lines = invocation::as_typed(lines);
    stdout::print(
        &lines.lines().flat_map(|line| fold::between_words(line, width)).map(|row| row + "\n").collect::<String>(),
    );
}

fn no_nodes(context: &Context, id: &str) -> Failure {
    let others = playable::with_nodes(context);
    Failure::new(format!("`{id}` has no nodes to run as processes.\n\nThese can be run: {}.", others.join(", ")))
}

fn options(args: &RunArgs, folder: PathBuf, code: String) -> Options {
    let kills = args.kills.unwrap_or(args.seconds.unwrap_or(10));
    let seconds = args.seconds.unwrap_or(kills.max(10));
    let clients = args.clients.unwrap_or(8);
    Options {
        exercise: args.exercise.clone(),
        folder,
        code,
        fresh: args.fresh,
        without: args.without.clone(),
        nodes: args.nodes,
        port: args.port,
        loss_percent: args.loss.unwrap_or(0),
        delay_ms: args.delay.unwrap_or((0, 0)),
        load: args.load.then_some(Load { seconds, kills, clients }),
    }
}

/// Shows what the program says, and passes on what is typed. When this process ends, in whatever way, the program's
/// input closes, and then the program ends too.
fn relay(context: &Context, program: &Path, options: &Options) -> Result<Exit, Failure> {
    let folder = context.root.join(&options.folder);
    let mut command =
        sandbox::command(program, Needs::Cluster(&folder)).map_err(|error| cannot_write(&folder, &error))?;
    command.arg("cluster").arg(serde_json::to_string(options).expect("the folder is named in ASCII"));
    command.env("COLUMNS", context.paint.columns().unwrap_or(PIPE_COLUMNS).to_string());
    let child = Guarded::spawn(command.current_dir(&context.root).stdin(Stdio::piped()).stdout(Stdio::piped()))
        .map_err(|error| Failure::new(format!("{} can't be started: {error}.", program.display())))?;
    let mut input = child.stdin();
    if let Some(input) = input.take_if(|_| options.load.is_none()) {
        thread::spawn(|| pass_on(input));
    }
    for line in child.stdout().into_iter().flat_map(|pipe| BufReader::new(pipe).lines()).map_while(Result::ok) {
        show(context, &context.paint.text(&text_of(&line), ""));
    }
    match child.wait(Duration::from_secs(60)).ok().flatten().and_then(|status| status.code()) {
        Some(0) => Ok(Exit::Ok),
        Some(1) => Ok(Exit::NotPassed),
        Some(2) => Ok(Exit::BadQuestion),
        _ => Err(Failure::new(
            "The process that manages the nodes was killed, so the nodes have stopped too. Their files are kept.",
        )),
    }
}

fn pass_on(mut input: ChildStdin) {
    for line in io::stdin().lock().split(b'\n').map_while(Result::ok) {
        input.write_all(&[&line[..], b"\n"].concat()).ok();
    }
    // The end of our input does not end a cluster: it may run in the background.
    std::mem::forget(input);
}

/// What a line of the cluster shows. It may quote the learner's code, so it is made safe for a terminal.
fn text_of(line: &str) -> Text {
    let mut text: Text = serde_json::from_str(line).unwrap_or_else(|_| Text::plain(line));
    for span in text.lines.iter_mut().flatten() {
        span.text = sanitize(&span.text);
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_line_of_a_cluster_can_steer_the_terminal() {
        let raw = "boom \u{1b}[2Jhere";
        for line in [raw.to_owned(), serde_json::to_string(&Text::plain(raw)).unwrap()] {
            assert_eq!(text_of(&line), Text::plain("boom here"));
        }
    }
}
