//! `handout`: the copy of the course that students get.
//!
//! It is made from the last commit, so it has no uncommitted files of the instructor's, and it has no git history.
//! [`cut`] says what is left out. Then [`leaks`] searches what remains for the text of solutions, wherever it may have
//! been pasted.

#[macro_use]
extern crate system;

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::Path;

use course::cargo_lock::sections;
use course::lineage::Lineage;
use course::syllabus::Followed;
use course::syllabus::choice::{self, ChosenSyllabus};
use course::version::{self, File, Listing, Version};
use course::{Context, Course, SYLLABUSES, project, repository, required, stub};
use system::git::Git;
use system::web_address::{SiteAddress, WebAddress};
use system::{Exit, Failure, Paint, wrap};

use crate::cli::HandoutArgs;

pub mod cli;
mod nodes;
mod readme;
mod secrets;

pub use course::checkout::need_solutions;

/// The [`Listing`] of a handout, at its top. It also marks a copy as a handout.
pub const LISTING: &str = course::checkout::HANDOUT_LISTING;

/// What students get, except for [`is_for_authors`]. A list of what is given, not of what is withheld: an instructor's
/// repository may hold an assignment with hidden seeds, or last year's submissions.
///
/// A release cuts the whole course by its own list. So a new entry reaches its handouts only with a second `update`,
/// and the course must work without it.
const GIVEN: [&str; 22] = [
    ".cargo",
    ".devcontainer",
    ".gitattributes",
    ".gitignore",
    ".vscode",
    "ARCHITECTURE.md",
    "CHANGELOG.md",
    "CONTRIBUTING.md",
    "Cargo.lock",
    "Cargo.toml",
    "LICENSE-APACHE",
    "LICENSE-MIT",
    "README.md",
    "clippy.toml",
    "course.toml",
    "docs",
    "harness",
    "lessons",
    "rust-analyzer.toml",
    "rust-toolchain.toml",
    "rustfmt.toml",
    "xtask",
];

/// Folders that hold answers, or that need them. The last one is in version 0.2.0, whose `update` has this list too: so
/// any other answers below `xtask/` have to be in a folder `specimens`.
const FOR_AUTHORS: [&str; 8] =
    [".ci/", ".config/", ".github/", "benches/", "published/", "solutions/", "xtask/examples/", "xtask/class/hostile/"];

/// A page whose example solves `lamport_clock`.
const PAGE_WITH_AN_ANSWER: &str = "docs/your-own-crate.md";

/// This many equal lines in a row count as a copy. Fewer may be code that a judge and a solution both need, such as the
/// names of fields.
const COPIED_LINES: usize = 8;

/// Compiles the nodes of the lessons, as files of a handout.
pub type CompileNodes<'a> = &'a dyn Fn() -> Result<Version, Failure>;

/// What an instructor adds to the copy.
#[derive(Default)]
struct Additions<'a> {
    repository: Option<&'a WebAddress>,
    site: Option<&'a SiteAddress>,
    preset: ChosenSyllabus,
    nodes: Option<CompileNodes<'a>>,
}

/// The `handout` command.
///
/// # Errors
/// If git can't say what was committed, the choice of what is [`required`] is not committed, an answer or a hidden seed
/// would be given away, there is no such syllabus or week, the nodes can't be compiled, or the folder is in use or can't
/// be written.
pub fn run(context: &Context, args: &HandoutArgs, compile_nodes: CompileNodes<'_>) -> Result<Exit, Failure> {
    let preset = ChosenSyllabus { name: args.syllabus.clone(), week: args.week };
    Followed::of(context, &preset)?;
    let nodes = args.nodes.then_some(compile_nodes);
    let additions = Additions { repository: args.repository.as_ref(), site: args.site.as_ref(), preset, nodes };
    print!("{}", make_with(&context.root, &args.folder, &additions)?);
    Ok(Exit::Ok)
}

/// Writes the copy, with no other addition than the address of its repository.
///
/// # Errors
/// Those of [`run`].
pub fn make(root: &Path, folder: &Path, repository: Option<&WebAddress>) -> Result<String, Failure> {
    make_with(root, folder, &Additions { repository, ..Additions::default() })
}

/// Writes the copy. Returns the message for the instructor.
fn make_with(root: &Path, folder: &Path, additions: &Additions<'_>) -> Result<String, Failure> {
    let preset = &additions.preset;
    let git = Git::repository(root).ok_or_else(|| "this folder is not a git repository".to_owned());
    let mut course = git.and_then(|git| version::of_commit(git, "HEAD")).map_err(|reason| {
        Failure::new(format!(
            "The course can't be copied: {reason}.\n\nA handout is made from the last commit. If the course came as an \
             archive, run\n`git init`, `git add .` and `git commit` in it first."
        ))
    })?;
    if let Some(address) = additions.repository {
        repository::set(&mut course, address);
    }
    if let Some(site) = additions.site {
        repository::set_site(&mut course, site);
    }
    add_preset(&mut course, preset)?;
    let mut copy = cut(&course);
    choice_is_committed(root, &copy)?;
    if let Some((path, what)) = secrets::find(&copy) {
        return Err(Failure::new(format!(
            "No handout was made: {path} has {what}.\n\nStudents would get that file. Keep it outside the course, and use \
             it from there.\nRemove it here or take out what is secret, commit, and run this again."
        )));
    }
    if let Some((path, source)) = leaks(&course, &copy, COPIED_LINES).first_key_value() {
        return Err(Failure::new(format!(
            "No handout was made: {path} has {COPIED_LINES} or more lines in a row from {source}.\n\n\
             Students would get them. Take them out of that file, commit, and run this again."
        )));
    }
    if let Some(compile) = additions.nodes {
        nodes::code_is_committed(root)?;
        course.extend(compile()?);
        copy = cut(&course);
    }
    let goes_back = add_lineage(root, folder, &mut copy);
    let had_preset = folder.join(choice::PRESET).exists();
    clear(folder)?;
    // The listing is written first, so that a second run knows the files of an interrupted one.
    for (path, file) in copy.get_key_value(LISTING).into_iter().chain(&copy) {
        let path = folder.join(path);
        file.write(&path).map_err(|error| Failure::new(format!("{} can't be written: {error}.", path.display())))?;
    }
    let count = version::exercises(&copy).len();
    let mut told =
        format!("{} is the course for students: {count} exercises as stubs, no solutions.\n", folder.display());
    if copy.contains_key(required::FILE) {
        told += &format!("Its chapters pass with the exercises that you chose in {}.\n", required::FILE);
    }
    if let Some(name) = &preset.name {
        let week = preset.week.map(|week| format!(", from assignment {week} on")).unwrap_or_default();
        told += &format!("Its commands follow the syllabus `{name}`{week}.\n");
    } else if had_preset && !copy.contains_key(choice::PRESET) {
        told += "Unlike the handout that it replaces, it follows no syllabus. `--syllabus NAME` presets one.\n";
    }
    if let Some(url) = repository::address(folder) {
        told += &format!("Its messages and its site name {url} as its repository.\n");
    }
    told += &nodes::describe(&copy, repository::site(folder).as_ref());
    for note in notes(root, folder) {
        told += &format!("\n{}", wrap::paragraphs(&note, "", wrap::terminal_columns(80)));
    }
    if goes_back {
        told += "\nIt is older than the handout that it replaces, so `update` refuses it for students who have that one.\n\
                 To take a change back, use `git revert`, and make the handout from that commit.\n";
    }
    let unknown = course.keys().filter(|path| !copy.contains_key(*path) && !is_for_authors(path));
    let unknown: BTreeSet<&str> = unknown.map(|path| shortened(path)).collect();
    if !unknown.is_empty() {
        told += "\nThese are not part of the course, and were left out:\n";
        told.extend(unknown.iter().flat_map(|path| ["  ", path, "\n"]));
    }
    if Git::at(root).text(&["status", "--porcelain"]).is_ok_and(|changes| !changes.is_empty()) {
        told += "\nIt is made from your last commit. What you have not committed is not in it.\n";
    }
    Ok(told
        + "\nPublish it as an archive, or as a repository of its own. Do not publish it as a\n\
               branch or fork of this one: the git history has the solutions.\n")
}

/// What may surprise the class that gets the handout in `folder`, or the book that is built in `root`.
fn notes(root: &Path, folder: &Path) -> Vec<String> {
    let mut notes = Vec::from_iter(repository::address(folder).and_then(|address| repository::warning(root, &address)));
    notes.extend(Course::load(root).ok().as_ref().and_then(required::note_on_routes));
    let Ok(course) = Course::load(folder) else { return notes };
    let students = Context { root: folder.to_owned(), course, paint: Paint::plain() };
    let preset = ChosenSyllabus::read(folder, choice::PRESET).ok().flatten().unwrap_or_default();
    if let Ok(Some(Followed { syllabus, .. })) = Followed::of(&students, &preset) {
        notes.extend(syllabus.warning(&students.course, required::FILE));
        let passed = syllabus.chapters_passed(&students.course);
        let all = students.course.chapters.len();
        if passed < all {
            notes.push(format!("At the end of the syllabus, students will see `{passed} of {all} chapters passed`."));
        }
    }
    notes
}

/// Adds the file that presets a syllabus, if `preset` names one.
fn add_preset(course: &mut Version, preset: &ChosenSyllabus) -> Result<(), Failure> {
    let Some(name) = &preset.name else { return Ok(()) };
    let folder = format!("{SYLLABUSES}/{name}/");
    if !course.keys().any(|path| path.starts_with(&folder)) {
        return Err(Failure::new(format!(
            "No handout was made: {folder} is not in your last commit.\n\nStudents would not get that syllabus. \
             Commit it, and run this again."
        )));
    }
    course.insert(choice::PRESET.to_owned(), File::new(preset.to_text()));
    Ok(())
}

/// Records in the listing of `copy` that it is the last commit of `root`, and follows the handout in `folder`: that one
/// is not in the history if its commit was amended or rebased. Returns whether it is older than that handout instead.
fn add_lineage(root: &Path, folder: &Path, copy: &mut Version) -> bool {
    let Some(mut lineage) = Lineage::of_commit(Git::at(root), "HEAD") else { return false };
    let replaced = Listing::load(&folder.join(LISTING)).map(|listing| listing.lineage_or_fingerprint());
    let goes_back = replaced.as_ref().is_some_and(|replaced| replaced.follows(&lineage));
    if let Some(replaced) = replaced.filter(|_| !goes_back) {
        lineage.replace(&replaced);
    }
    copy.remove(LISTING);
    let listing = Listing { lineage: Some(lineage), ..Listing::of(copy) };
    copy.insert(LISTING.to_owned(), listing.to_file());
    goes_back
}

/// The instructor's `grade` goes by the choice on the disk, and the students' `check` by the one in the handout.
fn choice_is_committed(root: &Path, copy: &Version) -> Result<(), Failure> {
    let on_disk = fs::read(root.join(required::FILE)).ok().map(File::new);
    if on_disk.as_ref().map(File::fingerprint) == copy.get(required::FILE).map(File::fingerprint) {
        return Ok(());
    }
    Err(Failure::new(format!(
        "No handout was made: {0} is not as in your last commit.\n\nYou and your students would disagree on when a \
         chapter passes. Commit it, and run this again:\n  git add {0}\n  git commit",
        required::FILE
    )))
}

/// The folder at the top that a path is in; in `exercises/`, the path itself.
fn shortened(path: &str) -> &str {
    path.split_inclusive('/').next().filter(|top| *top != "exercises/").unwrap_or(path)
}

/// Makes room: an earlier handout is removed, so that one repository can carry version after version. Nothing else is
/// ever removed.
fn clear(folder: &Path) -> Result<(), Failure> {
    if !folder.exists() {
        return Ok(());
    }
    let refused = |reason: String| {
        Failure::new(format!(
            "No handout was made: {reason}.\n\nName a new folder, an empty one, or an earlier handout that nobody has changed."
        ))
    };
    let earlier = Listing::load(&folder.join(LISTING)).unwrap_or_default();
    // An earlier handout may also hold files that the instructor has added for the class: a syllabus, a workflow.
    let is_added = |path: &str| {
        !earlier.files.is_empty()
            && !is_given(path)
            && !path.starts_with("exercises/")
            && !path.starts_with("solutions/")
    };
    // The files are written through links, so what is behind one counts.
    let is_followed = |path: &str| !is_added(&format!("{path}/"));
    let there = version::of_folder_with_links(folder, |_| true, is_followed).map_err(refused)?;
    let there: Vec<_> = there.iter().filter(|(path, _)| !is_added(path)).collect();
    if let Some((path, _)) = there.iter().find(|(path, file)| !earlier.has(path, file)) {
        return Err(refused(format!("{} is not an unchanged file of a handout", folder.join(path).display())));
    }
    for (path, _) in there {
        version::remove(folder, path).map_err(|error| refused(format!("{path} can't be removed: {error}")))?;
    }
    Ok(())
}

/// What students get of a version of the course, with its [`LISTING`].
pub fn cut(course: &Version) -> Version {
    let given = course.iter().filter(|(path, _)| is_given(path) && !is_for_authors(path));
    let mut copy: Version = given.map(|(path, file)| (path.clone(), file.clone())).collect();
    version::put_stubs(&mut copy);
    for (path, file) in &mut copy {
        if path == "Cargo.lock" {
            let is_solution = |table: &str| {
                table.lines().any(|line| line.starts_with("name = \"ch") && line.ends_with("-solutions\""))
            };
            *file = without_tables(&File::new(project::lock::without_projects(file.bytes.clone())), is_solution);
        } else if path == "Cargo.toml" {
            *file = with_only_exercises_by_default(file);
        } else if path.ends_with("/Cargo.toml") && !version::is_of_a_package(path) {
            // Cargo refuses a manifest that names a test which is not there.
            *file = without_tables(file, |table| table.starts_with("[[test]]"));
        } else if path == PAGE_WITH_AN_ANSWER {
            *file = without_example(file);
        }
    }
    nodes::promise_no_missing_puzzles(&mut copy);
    readme::adapt(&mut copy);
    let listing = Listing::of(&copy).to_file();
    copy.insert(LISTING.to_owned(), listing);
    copy
}

/// Whether a path is in the list of what students get. [`cut`] leaves out some of these.
pub fn is_given(path: &str) -> bool {
    path.split('/').next().is_some_and(|top| GIVEN.contains(&top)) || version::is_of_a_package(path)
}

/// Whether a file is an answer, or a test of the course: those have right and wrong solutions in them, and snapshots of their failures.
pub fn is_for_authors(path: &str) -> bool {
    let package = path.split("/src/").next().unwrap_or(path);
    let is_test = package.contains("/tests/") || (path.starts_with("xtask/") && package.contains("/examples/"));
    FOR_AUTHORS.iter().any(|folder| path.starts_with(folder))
        || path.contains("/specimens/")
        || (is_test && !path.starts_with("exercises/"))
}

/// A TOML file without some of its tables, each of which goes from its heading to the next blank line.
fn without_tables(file: &File, goes: impl Fn(&str) -> bool) -> File {
    let stays = |table: &String| !goes(&table[table.find("[[").unwrap_or(0)..]);
    File::new(Vec::from_iter(sections(&file.text()).into_iter().filter(stays)).join("\n\n") + "\n")
}

/// The workspace's manifest, in which a plain `cargo test` covers only the exercises. The unit tests of the course need
/// its solutions and specimens.
fn with_only_exercises_by_default(manifest: &File) -> File {
    const BEGIN: &str = "\ndefault-members = [\n";
    let text = manifest.text();
    let Some((before, rest)) = text.split_once(BEGIN) else { return manifest.clone() };
    let Some((members, after)) = rest.split_once("\n]") else { return manifest.clone() };
    let members: Vec<&str> = members.lines().filter(|member| member.contains("\"exercises/")).collect();
    File::new(format!("{before}{BEGIN}{}\n]{after}", members.join("\n")))
}

fn without_example(page: &File) -> File {
    let text = page.text();
    let parts = text.split_once("```rust\n").and_then(|(before, rest)| Some((before, rest.split_once("```\n")?.1)));
    parts.map_or(page.clone(), |(before, after)| {
        File::new(format!("{before}*The example solves an exercise, so this copy does not have it.*\n{after}"))
    })
}

/// The files of `copy` that have this many `lines` in a row from a solution or a specimen of `course`, each with where
/// they are from. What the stubs have does not count.
fn leaks(course: &Version, copy: &Version, lines: usize) -> BTreeMap<String, String> {
    let is_solution =
        |path: &str| path.starts_with("solutions/") && path.contains("/src/") && !path.ends_with("/lib.rs");
    let is_specimen = |path: &str| path.starts_with("harness/") && path.contains("/specimens/variants/");
    let mut secret = BTreeMap::new();
    for (path, file) in course.iter().filter(|(path, _)| is_solution(path) || is_specimen(path)) {
        secret.extend(runs(&stub::without_markers(&file.text()), lines).into_iter().map(|run| (run, path)));
    }
    // Cut the stubs again, because somebody may have written into a stored stub.
    for (_, file) in course.iter().filter(|(path, _)| is_solution(path) && path.matches('/').count() == 3) {
        for run in runs(&stub::cut(&file.text()).unwrap_or_default(), lines) {
            secret.remove(&run);
        }
    }
    let source = |file: &File| runs(&stub::without_markers(&file.text()), lines).iter().find_map(|run| secret.get(run));
    copy.iter().filter_map(|(path, file)| Some((path.clone(), source(file)?.to_string()))).collect()
}

/// All runs of this many lines, without indentation, and without the lines that any Rust file has.
fn runs(text: &str, lines: usize) -> Vec<String> {
    let says_something =
        |line: &&str| line.len() >= 12 && !["use ", "#[", "//", "type "].iter().any(|start| line.starts_with(start));
    let text: Vec<&str> = text.lines().map(str::trim).filter(says_something).collect();
    text.windows(lines).map(|run| run.join("\n")).collect()
}

#[cfg(test)]
mod tests;
