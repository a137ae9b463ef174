//! `cargo xtask debug`: the learner's code beside each step of a failure.
//!
//! The failure is replayed twice. The learner's own build gives the verdict and the page. A copy with probes gives the
//! lines that ran, and these are put into that page if both runs are the same. The learner's files are only read.
//!
//! - `subject`: which failure is meant, and how its code is compiled.
//! - [`probes`]: inserts them into a text; [`copy`]: the files that get them, and what happens if one does not compile.
//! - `replay`: both replays.
//! - `listing`: the lines of a step; `excerpt`: the same for a terminal.
//!
//! Start at [`run`].

use std::collections::BTreeMap;
use std::fs;
use std::path::PathBuf;

use report::terminal::sanitize;
use report::trail::{CODE_SLOT, Recording};
use serde::Serialize;
use xtask::build::programs::Programs;
use xtask::build::sandbox;
use xtask::course::checkout;
use xtask::course::source::Source;
use xtask::system::files::{cannot_write, write_if_changed};
use xtask::system::lock::Lock;
use xtask::system::meter::Meter;
use xtask::system::stdout;
use xtask::{Context, Failure};

use copy::ProbedCopy;
use listing::{Lister, Listing};
use replay::{Probed, Replayed, Replayer};
use subject::{Code, Subject};

pub use subject::run_as_wrapper_of_rustc;

pub mod copy;
mod excerpt;
mod listing;
pub mod probes;
mod replay;
mod subject;

/// The listings of a page take at most this many bytes. The earliest steps go without.
const MAX_LISTED_BYTES: usize = 12_000_000;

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
    permission: xtask::cli::Permission,
    /// Print the path of the page without opening a browser
    #[arg(long)]
    no_open: bool,
}

/// Reads a number as a report writes it: `1,187`, also with a fraction or with `ms`.
fn step(text: &str) -> Result<u64, String> {
    let whole = text.trim().trim_end_matches("ms").trim_end().split('.').next().unwrap_or_default();
    whole.replace([',', '_'], "").parse().map_err(|_| "a step is a number, such as 7 or 1187".to_owned())
}

/// What a page gets. `code.js` of the crate `render` documents the JSON.
#[derive(Serialize)]
struct PageCode<'a> {
    note: Option<&'a str>,
    files: Vec<PageFile<'a>>,
    panic_line: Option<usize>,
    /// The number and the text of each call, if the run has no other steps.
    calls: Vec<(usize, &'a str)>,
    steps: BTreeMap<usize, Listing>,
}

#[derive(Serialize)]
struct PageFile<'a> {
    name: &'a str,
    lines: Vec<&'a str>,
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
    sandbox::enter(&context, &source, args.permission)?;
    let subject = Subject::find(&context, args.target.as_deref(), source, &meter)?;
    if let Code::Project(project) = &subject.code {
        project.refuse_options(&[("--root", args.root.is_some())])?;
    }
    let folder = context.scratch().join("debug").join(&subject.id);
    fs::create_dir_all(&folder).map_err(|error| cannot_write(&folder, &error))?;
    let _alone = Lock::take(&folder.join("lock"), || meter.begin_step("waiting for another `debug`"));
    let programs = Programs::new(&context);
    let replayer =
        Replayer { context: &context, subject: &subject, is_whole: args.whole, programs: &programs, meter: &meter };
    let mut copy = ProbedCopy::of(&context.root, &subject.originals(&context), folder.join("copy"));
    let original = replayer.original(&subject.stories(&context).unwrap_or_else(|| folder.join("pages")))?;
    let probed = replayer.probed(&mut copy, &original, &folder.join("probed"))?;
    meter.clear();
    if let Some(label) = args.at {
        stdout::print(&step_as_text(&painted, &copy, &probed, &original.recording, label)?);
        return Ok(());
    }
    add_code(&original, &copy, &probed)?;
    stdout::print(&format!("{}\n", checkout::relative(&context.root, &original.page)));
    probed.note.into_iter().for_each(|note| eprintln!("{note}"));
    if !args.no_open && open::that_detached(&original.page).is_err() {
        eprintln!("No browser could be started. Open that file in one, or print a step with --at.");
    }
    Ok(())
}

fn add_code(original: &Replayed, copy: &ProbedCopy, probed: &Probed) -> Result<(), Failure> {
    let page = &original.page;
    let (files, calls, steps) = Default::default();
    let mut code = PageCode { note: probed.note, files, panic_line: original.panic_line(copy), calls, steps };
    if let Some((map, recording)) = &probed.found {
        code.files.extend(copy.files.iter().map(|it| PageFile { name: &it.name, lines: it.text.lines().collect() }));
        let calls = recording.steps.iter().filter(|_| recording.is_of_calls);
        code.calls.extend(calls.map(|step| (step.number, step.title.as_str())));
        let mut lister = Lister::new(copy, map);
        let mut room_bytes = MAX_LISTED_BYTES;
        for (number, listing) in recording.steps.iter().rev().filter_map(|it| Some((it.number, lister.listing(it)?))) {
            let Some(left_bytes) = room_bytes.checked_sub(json(&listing).len()) else {
                code.note.get_or_insert("The run is long, so its earliest steps have no code.");
                break;
            };
            room_bytes = left_bytes;
            code.steps.insert(number, listing);
        }
    }
    let filled = CODE_SLOT.replace("null", &json(&code).replace('<', "\\u003c"));
    let written =
        fs::read_to_string(page).and_then(|html| write_if_changed(page, &html.replacen(CODE_SLOT, &filled, 1)));
    written.map(drop).map_err(|error| cannot_write(page, &error))
}

fn json(value: &impl Serialize) -> String {
    serde_json::to_string(value).expect("its keys are strings or numbers")
}

/// All steps with this label.
fn step_as_text(
    context: &Context,
    copy: &ProbedCopy,
    probed: &Probed,
    plain: &Recording,
    label: u64,
) -> Result<String, Failure> {
    let recording = probed.found.as_ref().map_or(plain, |(_, recording)| recording);
    let mut lister = probed.found.as_ref().map(|(map, _)| Lister::new(copy, map));
    let mut parts = Vec::new();
    for step in recording.steps.iter().filter(|step| step.label == Some(label)) {
        let code = lister.as_mut().map(|lister| match lister.listing(step) {
            Some(listing) => excerpt::text(context.paint, copy, lister, &listing),
            None => format!("{}\n", context.paint.dim("    None of your code ran in this step.")),
        });
        parts.push(format!("{}\n{}", context.paint.strong(&sanitize(&step.title)), code.unwrap_or_default()));
    }
    if parts.is_empty() {
        let labels = || recording.steps.iter().filter_map(|step| step.label);
        let nearest = [labels().filter(|it| *it < label).max(), labels().filter(|it| *it > label).min()];
        let nearest = Vec::from_iter(nearest.into_iter().flatten().map(|it| format!("`--at {it}`"))).join(" or ");
        let advice = if nearest.is_empty() {
            "It has no steps at all.".to_owned()
        } else {
            format!("The nearest is {nearest}.")
        };
        return Err(Failure::new(format!("This run has no step at {label}.\n\n{advice}")));
    }
    parts.extend(probed.note.map(|note| format!("{note}\n")));
    Ok(parts.join("\n"))
}
