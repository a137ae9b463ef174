//! `cargo xtask play`: a learner's nodes in a browser, steered by hand.
//!
//! The page has the moves, and the server has the program. For each move the page sends all moves, [`supervise::play`] plays the whole run
//! again, and the page goes back and forth in what comes back.
//!
//! - `builder`: compiles the exercise, and again on every save.
//! - `server`: the page's files, and the three things that the page can ask.
//! - [`page`]: plain JavaScript and CSS, most of which the book uses too; `player.js` has an overview.
//!
//! Start at [`run`].

use std::path::PathBuf;
use std::sync::Arc;

use build::sandbox;
use course::lesson_plays::LessonPlays;
use course::project::Project;
use course::source::Source;
use course::{Context, specimen};
use system::{Failure, files};

use builder::Builder;

mod builder;
pub mod page;
mod server;

/// Run your nodes in a browser, where you can crash them, cut links and delay messages.
#[derive(Debug, clap::Parser)]
#[command(name = "cargo xtask play", bin_name = "cargo xtask play")]
pub struct Args {
    /// What to open: a project, an exercise with nodes (such as raft), or the token of a failed or saved run
    #[arg(value_name = "ID|TOKEN")]
    target: String,
    /// Play with the reference solution instead of your work
    #[arg(long, conflicts_with = "root")]
    solutions: bool,
    /// Play with the code in DIR, which must have the same layout as exercises/, in a sandbox
    #[arg(long, value_name = "DIR")]
    root: Option<PathBuf>,
    /// Whether that code may run without a sandbox.
    #[command(flatten)]
    permission: command_line::Permission,
    /// Play with the reference solution plus one planted bug (the lesson's puzzle gives its name)
    #[arg(long, value_name = "NAME", conflicts_with_all = ["root", "solutions"])]
    mutant: Option<String>,
    /// Open the full run of a failure, even if a minimised one can be played
    #[arg(long)]
    whole: bool,
    #[command(flatten)]
    serving: loopback::Options,
}

/// Serves the page until Ctrl-C. Its address is the first line of standard output.
///
/// # Errors
/// If there is nothing of that name to play, or the port can't be bound.
pub fn run(args: &Args) -> Result<(), Failure> {
    // rustc's messages go to a page, where the colours of a terminal mean nothing.
    let context = Context::load()?.plain();
    let asked = course::playable::parse_target(&context, &args.target)?;
    if let Some(project) = Project::find(&context, &asked.exercise) {
        project.refuse_options(&[
            ("--solutions", args.solutions),
            ("--root", args.root.is_some()),
            ("--mutant", args.mutant.is_some()),
        ])?;
    }
    let source = match &args.mutant {
        Some(name) => write_mutant(&context, &asked.exercise, name)?,
        None => Source::from_options(args.root.as_deref(), args.solutions)?,
    };
    if args.root.is_some() {
        sandbox::enter(&context, &source, args.permission.allow_unsandboxed)?;
    }
    let is_ours = args.solutions || args.mutant.is_some();
    let plays = is_ours.then(|| LessonPlays::load(&context.root, &asked.exercise)).transpose().map_err(Failure::new)?;
    loopback::serve(&args.serving, &format!("The page for `{}`", asked.exercise), || {
        let builder = Builder::new(context, source, asked).drawn_as(plays.and_then(|plays| plays.picture));
        let builder = if args.whole { builder.with_whole_runs() } else { builder };
        let builder = Arc::new(if args.mutant.is_some() { builder.keeping_plays_in_exercises() } else { builder });
        builder.start();
        server::router(builder)
    })
}

/// Writes a mutant into a folder of its own.
fn write_mutant(context: &Context, id: &str, name: &str) -> Result<Source, Failure> {
    let code = specimen::code(context, id, Some(name))?;
    let folder = context.scratch().join("mutants").join(id).join(name);
    let file = folder.join(format!("{id}.rs"));
    files::write_if_changed(&file, &code).map_err(|error| files::cannot_write(&file, &error))?;
    Ok(Source::Folder(folder))
}
