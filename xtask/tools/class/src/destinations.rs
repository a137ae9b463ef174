//! Checks the paths of reports before anything is graded: no report may replace an input of the run, or another report.
//!
//! Files are compared by their identity, so a link to a file or another spelling of its path is that file.

use std::collections::HashMap;
use std::fmt;
use std::path::{Path, PathBuf};

use course::checkout;
use system::Failure;
use system::files::{ResolvedPath, is_standard_output};

use crate::cli::{AutograderArgs, GradeArgs, MergeArgs, Outputs};
use crate::formats::feedback;
use crate::pages::{HANDOUT_LIST, pages_in};
use crate::submissions::autograded;
use crate::submissions::handed_in::is_handed_in;
use crate::{overrides, store};

/// What tells a file or folder from all others.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
enum FileId {
    #[cfg(unix)]
    Inode { device: u64, number: u64 },
    /// The path without links, if nothing is there yet or the system has no inodes.
    Path(PathBuf),
}

impl FileId {
    fn of(path: &Path) -> FileId {
        let end = ResolvedPath::of(path).map_or_else(|_| path.to_owned(), |route| route.end);
        #[cfg(unix)]
        if let Ok(there) = end.metadata() {
            use std::os::unix::fs::MetadataExt;
            return FileId::Inode { device: there.dev(), number: there.ino() };
        }
        FileId::Path(end.canonicalize().unwrap_or(end))
    }

    /// Whether `path`, which has no link in it, is this file or lies in this folder.
    fn holds(&self, path: &Path) -> bool {
        path.ancestors().any(|above| FileId::of(above) == *self)
    }
}

/// What a run reads.
#[derive(Debug, Default)]
pub(crate) struct Inputs {
    /// Files and whole folders, each with what it is: `the assignment`.
    named: HashMap<FileId, &'static str>,
    /// The folder or archive of submissions.
    submissions: Option<FileId>,
}

impl Inputs {
    /// What `grade` reads, if it keeps its results in `results`.
    pub(crate) fn of_grade(args: &GradeArgs, outputs: &Outputs, results: &Path) -> Inputs {
        let mut inputs = Inputs { submissions: Some(FileId::of(&args.submissions)), ..Inputs::default() };
        inputs.add_results(results);
        // Gradescope's file has the name of our file of all results, and grading never reads that one.
        if let Some(path) =
            outputs.gradescope.as_ref().filter(|path| path.ends_with("results.json") && !path.is_symlink())
        {
            inputs.named.remove(&FileId::of(path));
        }
        inputs.add("the assignment", &args.assignment);
        inputs.add("the worksheet", &outputs.worksheet);
        inputs.add("Gradescope's metadata", args.one.then(|| autograded::beside(&args.submissions)));
        inputs
    }

    /// What `merge` reads.
    pub(crate) fn of_merge(args: &MergeArgs) -> Inputs {
        let mut inputs = Inputs::default();
        args.results.iter().for_each(|results| inputs.add_results(results));
        inputs.add("the assignment", &args.assignment);
        inputs.add("the worksheet", &args.outputs.worksheet);
        inputs
    }

    fn add_results(&mut self, results: &Path) {
        if results.is_file() {
            self.add("the results", [results]);
        } else {
            self.add("the results", store::paths_in(results));
        }
        self.add("the overrides", [overrides::path_for(results)]);
    }

    fn add(&mut self, what: &'static str, paths: impl IntoIterator<Item = impl AsRef<Path>>) {
        self.named.extend(paths.into_iter().map(|path| (FileId::of(path.as_ref()), what)));
    }

    /// What would be lost if the plain file `end` were written.
    fn overwritten_input(&self, end: &Path) -> Option<&'static str> {
        let named = end.ancestors().find_map(|above| self.named.get(&FileId::of(above)).copied());
        let is_submitted = || self.is_among_submissions(end) && end.is_file() && is_handed_in(end);
        named
            .or_else(|| is_submitted().then_some("a file of the submissions"))
            .or_else(|| is_of_the_course(end).then_some("a file of the course"))
    }

    fn is_among_submissions(&self, path: &Path) -> bool {
        self.submissions.as_ref().is_some_and(|submissions| submissions.holds(path))
    }
}

/// Whether that is one of the files that the grader is built from.
fn is_of_the_course(end: &Path) -> bool {
    let is_source = end.extension().is_some_and(|its| ["rs", "toml", "lock"].iter().any(|source| its == *source));
    is_source && end.is_file() && checkout::root().is_ok_and(|root| FileId::of(&root).holds(end))
}

/// A file that an option writes.
struct Destination {
    option: &'static str,
    path: PathBuf,
}

impl fmt::Display for Destination {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "{} ({})", self.path.display(), self.option)
    }
}

impl Destination {
    /// Checks that it can be written without harm to an input. Returns the plain file that it leads to, if any.
    fn check(&self, inputs: &Inputs) -> Result<Option<PathBuf>, Failure> {
        let refused = |why: String| {
            Failure::new(format!("{self} {why}\n\nNothing was written. Give {} another path.", self.option))
        };
        let route =
            ResolvedPath::to_file(&self.path).map_err(|error| refused(format!("can't be written: {error}.")))?;
        // A student could hand in a link with the name of the report, and so choose which of your files is replaced.
        let is_submitted =
            |link: &&PathBuf| !link.is_dir() && link.parent().is_some_and(|home| inputs.is_among_submissions(home));
        if let Some(link) = route.links.iter().find(is_submitted) {
            return Err(refused(format!(
                "leads through the link {}. No link among the submissions is followed.",
                link.display()
            )));
        }
        if route.is_stream {
            return Ok(None);
        }
        match inputs.overwritten_input(&route.end) {
            Some(what) => Err(refused(format!("would be written over {what}."))),
            None => Ok(Some(route.end)),
        }
    }
}

/// Checks the paths of all reports.
///
/// # Errors
/// If a report would replace an input or another report, or if its path can't be that of a file.
pub(crate) fn check(outputs: &Outputs, inputs: &Inputs) -> Result<(), Failure> {
    check_handout(outputs)?;
    let mut taken: HashMap<FileId, Destination> = HashMap::new();
    let shared = |one: &Destination, other: &str| {
        Failure::new(format!(
            "{one} is also written by {other}.\n\nNothing was written. Give each report a file of its own."
        ))
    };
    let printed = [(outputs.json, "--json"), (outputs.github, "--github")].into_iter().find(|(asked, _)| *asked);
    for destination in destinations(outputs) {
        let Some(end) = destination.check(inputs)? else { continue };
        if let Some((_, option)) = printed.filter(|_| is_standard_output(&end)) {
            return Err(shared(&destination, option));
        }
        let identity = FileId::of(&end);
        let other = taken.get(&identity).map(|other| other.option);
        if let Some(other) = other.or_else(|| page_at(&end, outputs).filter(|other| *other != destination.option)) {
            return Err(shared(&destination, other));
        }
        taken.insert(identity, destination);
    }
    Ok(())
}

/// Checks that the zip of an autograder is not its assignment.
///
/// # Errors
/// If it is, or if its path can't be that of a file.
pub(crate) fn check_autograder(args: &AutograderArgs) -> Result<(), Failure> {
    let mut inputs = Inputs::default();
    inputs.add("the assignment", &args.assignment);
    Destination { option: "the autograder", path: args.folder.with_extension("zip") }.check(&inputs).map(drop)
}

/// The files that are written. Of the pages, whose names are not known yet, only the links are listed: no other page
/// can end up outside of its folder.
fn destinations(outputs: &Outputs) -> Vec<Destination> {
    let files = [
        ("--html", outputs.html.as_ref().map(|folder| folder.join("index.html"))),
        ("--handout", outputs.handout.as_ref().map(|folder| folder.join(HANDOUT_LIST))),
        ("--handout", outputs.handout.as_ref().map(|folder| folder.join(feedback::FILE))),
        ("--csv", outputs.csv.clone()),
        ("--gradebook", outputs.gradebook.clone()),
        ("--junit", outputs.junit.clone()),
        ("--gradescope", outputs.gradescope.clone()),
        ("--classroom50", outputs.classroom50.clone()),
    ];
    let files = files.into_iter().filter_map(|(option, path)| Some((option, path?)));
    let links = folders_of_pages(outputs).flat_map(|(option, folder)| {
        pages_in(&folder).into_iter().filter(|page| page.is_symlink()).map(move |page| (option, page))
    });
    files.chain(links).map(|(option, path)| Destination { option, path }).collect()
}

fn folders_of_pages(outputs: &Outputs) -> impl Iterator<Item = (&'static str, PathBuf)> {
    let folders = [
        ("--html", &outputs.html, "students"),
        ("--html", &outputs.html, "similar"),
        ("--handout", &outputs.handout, "students"),
    ];
    folders.into_iter().filter_map(|(option, folder, inner)| Some((option, folder.as_ref()?.join(inner))))
}

/// The option that may write a page to `end`.
fn page_at(end: &Path, outputs: &Outputs) -> Option<&'static str> {
    let home = FileId::of(end.parent().filter(|_| end.extension().is_some_and(|its| its == "html"))?);
    folders_of_pages(outputs).find(|(_, folder)| FileId::of(folder) == home).map(|(option, _)| option)
}

/// Checks that the instructor's pages and those for students stay apart.
fn check_handout(outputs: &Outputs) -> Result<(), Failure> {
    let Some(handout) = &outputs.handout else { return Ok(()) };
    let students = |folder: &Path| FileId::of(&folder.join("students"));
    if outputs.html.as_ref().is_some_and(|html| students(html) == students(handout)) {
        return Err(Failure::new(
            "--html and --handout name the same folder.\n\nYour pages hold what hidden seeds found; give those for students a \
             folder of their own.",
        ));
    }
    if handout.join("index.html").exists() {
        return Err(Failure::new(format!(
            "{} holds pages that are not for students.\n\nGive --handout a folder of its own.",
            handout.display()
        )));
    }
    Ok(())
}
