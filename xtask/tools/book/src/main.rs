//! `cargo xtask book`: serves the lessons; or builds them into `lessons/book`, prints them to a PDF, or checks them.
//!
//! With `--check` the book is built into a folder that is thrown away, and any problem is an error: exit status 1.
//! Otherwise the problems are shown and the book is there to look at, which is what one wants while writing.

use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::sync::Arc;
use std::thread;

use book::nodes::{self, NodeServer};
use book::pdf::{self, Edition};
use book::{Problem, check, mdbook, serve};
use build::modules::Optimised;
use clap::Parser;
use course::lessons::NodeCode;
use course::{Context, repository, required};
use supervise::prepare::Preparer;
use system::meter::Meter;
use system::{Exit, Failure, files, interrupt, wrap};

/// The page of the tour, without its extension.
const TOUR: &str = "tour";

/// A browser keeps its theme and its open puzzles apart for each port. The dev container forwards this one.
const USUAL_PORT: u16 = 4000;

/// Open the lessons in a browser, with interactive examples and your progress
#[derive(Parser)]
#[command(name = "cargo xtask book", bin_name = "cargo xtask book")]
#[command(mut_arg("port", |port| {
    port.help(format!("Port to listen on at 127.0.0.1 (default: {USUAL_PORT}, or any free port if that is taken)"))
}))]
struct Arguments {
    #[command(flatten)]
    serving: loopback::Options,
    /// Open the tour: ten puzzles that take you from a lost reply to Raft, with no code to write
    #[arg(long, conflicts_with_all = ["build", "pdf", "check"])]
    tour: bool,
    /// Instead of serving the book, write it to lessons/book as a static site, including the interactive examples
    #[arg(long, conflicts_with_all = ["port", "no_open", "allow_host", "check"])]
    build: bool,
    /// Instead of serving the book, save it as a PDF; needs Chromium, Chrome or Edge (default:
    /// target/faultlines/book.pdf)
    #[arg(long, value_name = "FILE", conflicts_with_all = ["port", "no_open", "allow_host", "check", "build", "quick"])]
    pdf: Option<Option<PathBuf>>,
    /// With --pdf, include only the chapters, their answers and the glossary (default file:
    /// target/faultlines/chapters.pdf)
    #[arg(long, requires = "pdf", conflicts_with_all = ["port", "no_open", "allow_host", "check", "build", "quick", "tour"])]
    chapters: bool,
    /// Authors: make --build compile faster; the resulting nodes are too large and slow to publish
    #[arg(long, requires = "build")]
    quick: bool,
    /// Authors: check the lessons for broken references instead of serving them, and fail if there are any
    #[arg(long, conflicts_with_all = ["port", "no_open", "allow_host"])]
    check: bool,
}

fn main() -> ExitCode {
    interrupt::install();
    system::exit_code(run(&command_line::parse()))
}

fn run(arguments: &Arguments) -> Result<Exit, Failure> {
    let context = Context::load()?.plain();
    let lessons = context.root.join("lessons");
    if arguments.build {
        let optimised = if arguments.quick { Optimised::Engine } else { Optimised::All };
        return Ok(build_site(&context, &lessons, optimised));
    }
    if let Some(file) = &arguments.pdf {
        let (edition, name) =
            if arguments.chapters { (Edition::Chapters, "chapters.pdf") } else { (Edition::WholeBook, "book.pdf") };
        let file = file.clone().unwrap_or_else(|| context.scratch().join(name));
        return write_pdf(&context, &lessons, edition, &file).map(|()| Exit::Ok);
    }
    if arguments.check {
        let is_ok = build_and_report(&lessons, temporary_folder()?.path());
        if is_ok {
            println!("the book has no problems");
        }
        return Ok(Exit::passed(is_ok));
    }
    serve_book(context, lessons, arguments).map(|()| Exit::Ok)
}

/// Serves the text as soon as it is built. Its check and its nodes follow in the background.
fn serve_book(context: Context, lessons: PathBuf, arguments: &Arguments) -> Result<(), Failure> {
    let nodes = node_server(&context);
    let mut preparer = Preparer::default();
    if arguments.tour {
        // The compiler starts while the text is being built.
        if let Some(id) = nodes::first_puzzle_of(&lessons, TOUR) {
            nodes.await_now(&id);
        }
    } else {
        preparer.start_current(&context);
    }
    let files = book_files(
        &context,
        |folder| report(&mdbook::build(&lessons, Some(folder.to_owned()))),
        |folder| nodes::add_for_serving(&context, folder, &nodes),
    )?;
    thread::spawn(move || report(&check::check(&lessons)));
    match (NodeCode::of(&context.root), repository::site(&context.root)) {
        (NodeCode::Missing, Some(site)) => {
            eprintln!("The examples in this copy are recordings. The puzzles run at {site}.")
        }
        (NodeCode::Missing, None) => {
            eprintln!("The examples are recordings, and the puzzles do not run.\n{}", nodes::NO_SOLUTIONS)
        }
        (_, Some(site)) => eprintln!("The book is also published at {site}."),
        (_, None) => {}
    }
    let (what, page) = if arguments.tour { ("The tour", format!("{TOUR}.html")) } else { ("The book", String::new()) };
    loopback::serve_page(&arguments.serving, what, &page, Some(USUAL_PORT), || serve::router(context, files, &nodes))
}

/// A slip in a file of plays is shown, and leaves the book without nodes.
fn node_server(context: &Context) -> Arc<NodeServer> {
    NodeServer::start(context).unwrap_or_else(|failure| {
        eprintln!("{failure}");
        NodeServer::empty(context)
    })
}

/// The text that `build` writes into a folder, with the recorded examples and what `add_nodes` adds. The folder is gone
/// afterwards, so Ctrl-C can't leave it behind.
fn book_files(
    context: &Context,
    build: impl FnOnce(&Path),
    add_nodes: impl FnOnce(&Path) -> Result<(), Failure>,
) -> Result<serve::Files, Failure> {
    let folder = temporary_folder()?;
    build(folder.path());
    add_recorded(context, folder.path());
    if let Err(failure) = add_nodes(folder.path()) {
        eprintln!("{failure}");
    }
    serve::Files::read(folder.path())
}

fn temporary_folder() -> Result<tempfile::TempDir, Failure> {
    tempfile::tempdir().map_err(|error| {
        Failure::new(format!("There is no temporary folder to build the book in: {error}.\n\nIs the disk full?"))
    })
}

/// Prints an edition of the book to `file`, and says what it lacks.
fn write_pdf(context: &Context, lessons: &Path, edition: Edition, file: &Path) -> Result<(), Failure> {
    if file.is_dir() {
        let example = file.join("faultlines.pdf");
        return Err(Failure::new(format!(
            "{} is a folder.\n\nName a file, such as {}.",
            file.display(),
            example.display()
        )));
    }
    let browser = pdf::Browser::find()?;
    let book = book_files(context, |folder| _ = build_and_report(lessons, folder), |_| Ok(()))?;
    let meter = Meter::new();
    let printed = pdf::print(&browser, book, edition, &context.scratch(), &meter);
    meter.clear();
    let printed = printed?;
    files::write_through(file, &printed.bytes).map_err(|error| {
        Failure::new(format!("{} can't be written: {error}.\n\nName another file after --pdf.", file.display()))
    })?;
    printed.warnings.iter().for_each(|warning| eprintln!("{warning}"));
    eprint!("{}", what_readers_are_told(context));
    // The file may be standard output.
    eprintln!("wrote {}", file.display());
    Ok(())
}

/// Writes the book with its nodes, or says why it has none.
fn build_site(context: &Context, lessons: &Path, optimised: Optimised) -> Exit {
    let site = lessons.join("book");
    build_and_report(lessons, &site);
    let index = site.join("index.html");
    if !index.is_file() {
        return Exit::NotPassed;
    }
    add_recorded(context, &site);
    match nodes::add_modules(context, &site, optimised) {
        Ok(()) => eprintln!("The nodes run when any web server has the folder."),
        Err(why) => eprintln!("{why}"),
    }
    eprint!("{}", what_readers_are_told(context));
    println!("built {}", index.display());
    Exit::Ok
}

/// What to know before the book is published: where it sends its readers, and whether it suits a class.
fn what_readers_are_told(context: &Context) -> String {
    let mut notes = Vec::new();
    match repository::address(&context.root) {
        Some(address) => {
            notes.push(format!("The book tells its readers to clone {address}."));
            notes.extend(repository::warning(&context.root, &address));
        }
        None => notes.push(
            "The book does not say where to get the course. To name an address, such as that of your handout, set \
             `repository` in course.toml."
                .to_owned(),
        ),
    }
    notes.extend(required::note_on_routes(&context.course));
    format!("\n{}\n", wrap::paragraphs(&notes.join("\n\n"), "", wrap::terminal_columns(80)))
}

/// Adds the recorded examples, or says why the book has none.
fn add_recorded(context: &Context, book: &Path) {
    if let Err(failure) = nodes::add_recorded(context, book) {
        eprintln!("{failure}");
    }
}

/// Builds the book and shows its problems. Returns whether it has none.
fn build_and_report(lessons: &Path, into: &Path) -> bool {
    let problems: Vec<Problem> = [check::check(lessons), mdbook::build(lessons, Some(into.to_owned()))].concat();
    report(&problems);
    problems.is_empty()
}

fn report(problems: &[Problem]) {
    problems.iter().for_each(|problem| eprintln!("{problem}"));
    if !problems.is_empty() {
        eprintln!("the book has {} problem{}", problems.len(), if problems.len() == 1 { "" } else { "s" });
    }
}
