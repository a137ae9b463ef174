//! `cargo xtask debug`: the learner's code beside each step of a failure.
//!
//! The failure is replayed twice. The learner's own build gives the verdict and the page. A copy with probes gives the
//! lines that ran, and these are put into that page if both runs are the same. All of that happens in the build folder.
//! Only a finished page is copied to the learner's stories, and the learner's code is only read.
//!
//! - `subject`: which failure is meant, and how its code is compiled.
//! - [`probes`]: inserts them into a text; [`copy`]: the files that get them, and what happens if one does not compile.
//! - `replay`: both replays.
//! - `marks`: which lines ran; `listing`: the lines of a step; `excerpt`: the same as text.
//! - `page`: adds the code to the page; `terminal`: shows steps without a browser.
//!
//! Start at [`run`].

use std::fs;
use std::path::PathBuf;

use build::sandbox;
use course::source::Source;
use course::{Context, checkout, stories};
use system::files::cannot_write;
use system::lock::Lock;
use system::meter::Meter;
use system::{Failure, stdout};

use copy::ProbedCopy;
use replay::Replayer;
use subject::{Code, Subject};

pub use subject::run_as_wrapper_of_rustc;

pub mod copy;
mod excerpt;
mod listing;
pub mod marks;
mod notes;
mod page;
pub mod probes;
mod replay;
mod subject;
mod terminal;

/// Step through a failure in your browser, with the lines of your code that ran in each step.
#[derive(Debug, clap::Parser)]
#[command(name = "cargo xtask debug", bin_name = "cargo xtask debug")]
pub struct Args {
    /// An exercise, or the token of a failure (default: the exercise that you are working on)
    #[arg(value_name = "ID|TOKEN")]
    target: Option<String>,
    /// Print one step instead of opening the page. STEP is what the first column of the report has for it: its number in
    /// a short run, or else its time in ms. In an exercise with plain functions it is the number of a call
    #[arg(long, value_name = "STEP", value_parser = step)]
    at: Option<u64>,
    /// Debug the full run, even if a minimised one exists
    #[arg(long)]
    whole: bool,
    /// Debug the code in DIR, which must have the same layout as exercises/, in a sandbox
    #[arg(long, value_name = "DIR")]
    root: Option<PathBuf>,
    /// Whether that code may run without a sandbox.
    #[command(flatten)]
    permission: command_line::Permission,
    /// Print the path of the page without opening a browser
    #[arg(long)]
    no_open: bool,
    /// For `watch`: print the steps as JSON, with their code as text for a terminal of this width.
    #[arg(long, value_name = "COLUMNS", hide = true)]
    steps_json: Option<usize>,
}

/// Reads a number as a report writes it: `1,187`, also with a fraction or with `ms`.
fn step(text: &str) -> Result<u64, String> {
    let whole = text.trim().trim_end_matches("ms").trim_end().split('.').next().unwrap_or_default();
    whole.replace([',', '_'], "").parse().map_err(|_| "a step is a number, such as 7 or 1187".to_owned())
}

/// Replays a failure with probes, and opens its page or prints one of its steps.
///
/// # Errors
/// If there is no such failure or step, or the page can't be written.
pub fn run(args: &Args) -> Result<(), Failure> {
    let painted = Context::load()?;
    // rustc's messages about the copy are read, which colours would hinder.
    let context = painted.clone().plain();
    let meter = Meter::new();
    let source = Source::from_options(args.root.as_deref(), false)?;
    sandbox::enter(&context, &source, args.permission.allow_unsandboxed)?;
    let wants_a_page = args.at.is_none() && args.steps_json.is_none();
    let subject = Subject::find(&context, args.target.as_deref(), source, wants_a_page, &meter)?;
    if let Code::Project(project) = &subject.code {
        project.refuse_options(&[("--root", args.root.is_some())])?;
    }
    let folder = subject::scratch(&context, &subject.id);
    fs::create_dir_all(&folder).map_err(|error| cannot_write(&folder, &error))?;
    let _alone = Lock::take(&folder.join("lock"), || meter.begin_step("waiting for another `debug`"));
    let replayer = Replayer { context: &context, subject: &subject, is_whole: args.whole, meter: &meter };
    let mut copy = ProbedCopy::of(&context.root, &subject.originals(&context), folder.join("copy"));
    let (mut original, probed) = replayer.replay(&mut copy, &folder)?;
    meter.clear();
    subject.refuse_if_changed(&context)?;
    if let Some(label) = args.at {
        stdout::print(&terminal::step_as_text(&painted, &copy, &probed, &original.recording, label)?);
        return Ok(());
    }
    if let Some(columns) = args.steps_json {
        terminal::print_json(&painted, columns, &copy, &probed, &original.recording);
        return Ok(());
    }
    page::add_code(&original, &copy, &probed)?;
    if let Some(pages) = &subject.pages {
        original.page = stories::copy(&original.page, pages, &subject.id).map_err(|error| {
            let folder = checkout::relative(&context.root, pages);
            Failure::new(format!(
                "The page can't be written to {folder}: {error}.\n\nCheck that the folder is writable and the disk isn't \
                 full. `--at STEP` prints a step without a page."
            ))
        })?;
    }
    stdout::print(&format!("{}\n", checkout::relative(&context.root, &original.page)));
    probed.note.into_iter().for_each(|note| eprintln!("{note}"));
    if args.no_open { Ok(()) } else { terminal::open_page_or_steps(&painted, &subject.id, &copy, &probed, &original) }
}
