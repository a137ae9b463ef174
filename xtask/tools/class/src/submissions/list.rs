//! Finds the submissions in a folder or a zip.
//!
//! A folder is the export of a platform if it has the shape of one. Otherwise it is a class, and every folder and
//! archive in it is a submission. But if it looks like the work of one learner, it is graded as one submission. So
//! learners can see for their own folder what an instructor would see.

use std::collections::{BTreeMap, BTreeSet};
use std::ffi::{OsStr, OsString};
use std::path::Path;

use course::Course;
use system::Failure;

use super::exports::{self, ClassFolder, Export};
use super::found::Found;
use super::gather::Gatherer;
use super::walk::Location;
use super::wanted::{ARCHIVES, OTHER_ARCHIVES, Wanted, ending, is_exercises_folder, is_skipped};
use super::{Entry, Limits, Refusal, dated, names, short_list, shown};
use crate::disk::{Kind, LINK};
use crate::doubt::Doubt;
use crate::submissions::archive;
use crate::submissions::tree::Tree;

/// How many names of a folder are examined to decide what kind of folder it is.
const SAMPLED_NAMES: usize = 10_000;

/// The submissions that were found.
#[derive(Clone, Debug)]
pub struct Listing {
    /// The submissions, in the order of their names.
    pub entries: Vec<Entry>,
    /// Notes for the instructor: entries that are not submissions, and how the folder was interpreted if that may
    /// surprise.
    pub notes: Vec<String>,
}

/// Lists the submissions in `path`, a folder or an archive, without reading them.
///
/// - The export of a platform holds a submission for each student, even if the export is in a subfolder.
/// - A folder is one submission if the folder of a chapter is directly in it or in its `exercises`. It is also one
///   submission if a file of an exercise is directly in it or in its `src`, unless it holds the work of several people
///   too.
/// - In any other folder, every folder and every archive is a submission, named after it without the archive's
///   extension. Links and archives of other kinds are submissions that will be refused. Names that begin with a dot are
///   skipped.
/// - A zip is such a class if it holds the work of several people. Any other archive is one submission.
///
/// # Errors
///
/// When there is no such folder or archive, or no submission in it.
pub fn entries(path: &Path, course: &Course) -> Result<Listing, Failure> {
    let shown_path = path.display();
    let wanted = Wanted::all(course);
    // Links in the user's own path are followed; links below it are not.
    let real = path.canonicalize().map_err(|error| unreadable(path, &error))?;
    if !real.is_dir() {
        return class_in_zip(path, &real, &wanted)?.map_or_else(|| one(path), Ok);
    }
    let class_folder = Tree::disk(&real).and_then(|tree| ClassFolder::open(tree, name_of(&real)));
    let class_folder = class_folder.map_err(|error| unreadable(path, &error))?;
    let checkout = find_marker(&class_folder, is_exercises_folder, |tree, name| {
        wanted.is_chapter(name) && tree.has(name, Kind::Folder)
    });
    if checkout.is_none() {
        for class_folder in std::iter::once(class_folder.clone()).chain(class_folder.only_folder()) {
            if let Some(export) = exports::recognise(&class_folder)? {
                return Ok(class(path, &class_folder, Some(export)));
            }
        }
    }
    let is_source = |tree: &Tree, name: &str| wanted.exercise(name).is_some() && tree.has(name, Kind::File);
    let loose = || find_marker(&class_folder, is_src, is_source).filter(|_| !holds_several(&class_folder, &wanted));
    if let Some(sign) = checkout.or_else(loose) {
        let note = format!("{shown_path} is graded as one submission, because {sign} is in it.");
        return Ok(Listing { notes: vec![note], ..one(path)? });
    }
    refuse_loose_work(path, &class_folder, &wanted)?;
    let listing = class(path, &class_folder, None);
    if listing.entries.is_empty() {
        let seen = listing.notes.iter().map(|note| format!("{note}\n\n")).collect::<String>();
        let example = course.chapters.iter().flat_map(|chapter| &chapter.exercises).next();
        return Err(Failure::new(format!(
            "There is no submission in {shown_path}.\n\n{seen}\
             Name what you downloaded from your platform, a folder that holds a folder or an archive ({}) for every \
             student, or the folder of one learner with files such as {}.",
            ARCHIVES.join(", "),
            example.map_or_else(String::new, |exercise| format!("{}.rs", exercise.id))
        )));
    }
    Ok(listing)
}

/// Lists `path`, a folder or an archive, as one submission, whatever is in it.
///
/// # Errors
///
/// When there is no such folder or archive.
pub fn one(path: &Path) -> Result<Listing, Failure> {
    let real = path.canonicalize().map_err(|error| unreadable(path, &error))?;
    let open = |folder: &Path| Tree::disk(folder).map_err(|error| unreadable(path, &error));
    let name = name_of(&real);
    let found = match (real.parent(), real.file_name(), ending(&name, &ARCHIVES)) {
        _ if real.is_dir() => Found::plain(&name, "", Location::Itself(open(&real)?)),
        (Some(home), Some(file), Some(end)) => {
            Found::plain(&name, end, Location::Archive(open(home)?, file.to_owned()))
        }
        _ => {
            return Err(Failure::new(format!(
                "{} is neither a folder nor an archive that is read ({}).\n\nName the folder that holds the submissions.",
                path.display(),
                ARCHIVES.join(", ")
            )));
        }
    };
    Ok(Listing { entries: with_unique_names(vec![found]), notes: Vec::new() })
}

fn name_of(real: &Path) -> String {
    real.file_name().map_or_else(|| "submission".to_owned(), |name| name.to_string_lossy().into_owned())
}

fn unreadable(path: &Path, error: &std::io::Error) -> Failure {
    let shown_path = path.display();
    Failure::new(format!("{shown_path} can't be read: {error}.\n\nName the folder that holds the submissions."))
}

/// The class in the file that the user named, if it is a zip and holds one.
fn class_in_zip(path: &Path, real: &Path, wanted: &Wanted) -> Result<Option<Listing>, Failure> {
    let Some((tree, left_out)) = ending(&name_of(real), &[".zip"]).and_then(|_| Tree::zip(real)) else {
        return Ok(None);
    };
    let name = real.file_stem().unwrap_or_default().to_string_lossy().into_owned();
    let class_folder = ClassFolder::open(tree, name).map_err(|error| unreadable(path, &error))?;
    let class_folder = match class_folder.only_folder() {
        // The zip may be the export of a single student, or have everything in one folder.
        Some(inner) if exports::recognise(&class_folder)?.is_none() => inner,
        _ => class_folder,
    };
    if find_marker(&class_folder, is_exercises_folder, |tree, name| {
        wanted.is_chapter(name) && tree.has(name, Kind::Folder)
    })
    .is_some()
    {
        return Ok(None);
    }
    let export = exports::recognise(&class_folder)?;
    let is_export = export.is_some();
    if !is_export {
        refuse_loose_work(path, &class_folder, wanted)?;
        if !holds_several(&class_folder, wanted) {
            return Ok(None);
        }
    }
    let mut listing = class(path, &class_folder, export);
    if !is_export {
        let shown_path = path.display();
        let count = listing.entries.len();
        listing
            .notes
            .push(format!("{shown_path} is graded as a class of {count}. If it is one student's work, add --one."));
    }
    if !left_out.is_empty() {
        let paths = short_list(left_out.iter().map(|path| shown(path)));
        listing.notes.push(format!("Not read, because their paths lead out of the zip or are in it twice: {paths}."));
    }
    Ok(Some(listing))
}

/// Refuses a download whose students have no folders, if it is not of a known platform. Nothing says which part of a file's
/// name is the student's, so it would be taken for one submission, or some students would be left out.
fn refuse_loose_work(path: &Path, class_folder: &ClassFolder, wanted: &Wanted) -> Result<(), Failure> {
    let is_source = |name: &&str| ending(name, &[".rs"]).is_some() && class_folder.tree.has(name, Kind::File);
    let sources: Vec<&str> = class_folder.texts().filter(is_source).collect();
    if sources.iter().any(|name| wanted.exercise(name).is_some()) {
        return Ok(());
    }
    let mut counts = BTreeMap::<&str, usize>::new();
    sources.iter().filter_map(|name| wanted.named_in(name)).for_each(|id| *counts.entry(id).or_default() += 1);
    let has_several_uploads = BTreeSet::from_iter(class_folder.texts().filter_map(dated::stem)).len() > 1;
    let is_of_a_class = |name: &&&str| {
        wanted.named_in(name).is_some_and(|id| counts[id] > 1) || has_several_uploads && dated::stem(name).is_some()
    };
    match short_list(sources.iter().filter(is_of_a_class).map(|name| shown(name))) {
        names if names.is_empty() => Ok(()),
        names => Err(Failure::new(format!(
            "{} seems to hold the files of several students side by side, and it is not known whose each is: {names}.\n\nMake \
             one folder for each student, named after them, and move their files into it. The files can keep their names. \
             Then grade the folder that holds these folders. If this is one student's work, add --one.",
            path.display()
        ))),
    }
}

fn is_src(name: &str) -> bool {
    name.eq_ignore_ascii_case("src")
}

/// The path of an entry that passes `is_marker`, directly in a folder or in its subfolder that passes `is_inner`.
fn find_marker(
    class_folder: &ClassFolder,
    is_inner: fn(&str) -> bool,
    is_marker: impl Fn(&Tree, &str) -> bool,
) -> Option<String> {
    let find = |tree: &Tree, names: &[OsString]| {
        names.iter().filter_map(|name| name.to_str()).find(|name| is_marker(tree, name)).map(shown)
    };
    find(&class_folder.tree, &class_folder.names).or_else(|| {
        class_folder.texts().filter(|name| is_inner(name)).find_map(|name| {
            let inner = class_folder.tree.folder(OsStr::new(name)).ok()?;
            Some(format!("{}/{}", shown(name), find(&inner, &inner.names(SAMPLED_NAMES).ok()??)?))
        })
    })
}

/// Whether at least two things in a folder look like somebody's work. One may be a learner's own backup.
fn holds_several(class_folder: &ClassFolder, wanted: &Wanted) -> bool {
    let is_work = |name: &&str| {
        if !class_folder.tree.has(name, Kind::Folder) {
            return ending(name, &ARCHIVES).is_some();
        }
        let limits = Limits::default();
        let mut gatherer = Gatherer::new(wanted, &limits);
        // Even a folder that is refused has shown enough of its files by then.
        let _ = Location::folder(&class_folder.tree, OsStr::new(name)).gather(&mut gatherer);
        let mut names = gatherer.files.iter().filter_map(|path| path.last());
        names.any(|name| wanted.named_in(name).is_some()) || gatherer.archives().next().is_some()
    };
    // A learner may have a folder for each exercise, too.
    let is_own = |name: &str| is_src(name) || is_skipped(name) || wanted.exercise(&format!("{name}.rs")).is_some();
    class_folder.texts().filter(|name| !is_own(name)).filter(is_work).nth(1).is_some()
}

/// The submissions of a class: those of the export, if there is one, and every other folder and archive.
fn class(path: &Path, class_folder: &ClassFolder, export: Option<Export>) -> Listing {
    let mut found = Vec::new();
    let mut notes = Vec::new();
    let mut others = Vec::new();
    let taken = export.map(|export| {
        notes.push(format!("{} is an export of {}.", path.display(), export.platform.name()));
        notes.extend(export.notes);
        found = export.found;
        export.taken
    });
    let mut unknown = Vec::new();
    for name in class_folder.names.iter().filter(|name| !taken.as_ref().is_some_and(|taken| taken.contains(*name))) {
        match submission(&class_folder.tree, name) {
            Some(one) => unknown.push(one),
            None => others.push(shown(&name.to_string_lossy())),
        }
    }
    found.extend(dated::join_uploads(unknown));
    if !others.is_empty() {
        let others = short_list(others);
        notes.push(format!("Not graded, because they are neither folders nor archives of submissions: {others}."));
    }
    Listing { entries: with_unique_names(found), notes }
}

fn submission(class: &Tree, name: &OsStr) -> Option<Found> {
    let text = name.to_string_lossy();
    let read = ending(&text, &ARCHIVES);
    let other = ending(&text, &OTHER_ARCHIVES);
    let (end, location) = match class.kind(name).ok().filter(|_| !is_skipped(&text))? {
        Kind::Folder => (None, Location::folder(class, name)),
        Kind::Link => (read.or(other), Location::Refused(Refusal::new(format!("It {LINK}")))),
        Kind::File | Kind::Special(_) if read.is_some() => (read, Location::Archive(class.clone(), name.to_owned())),
        Kind::File => (other, Location::Refused(archive::other(&format!("an archive of another kind ({})", other?)))),
        Kind::Special(_) => return None,
    };
    Some(Found::plain(&text, end.unwrap_or_default(), location))
}

/// Gives every submission a unique name. Namesakes are in doubt, unless the platform tells all of them apart.
fn with_unique_names(found: Vec<Found>) -> Vec<Entry> {
    let wishes: Vec<(String, String)> = found.iter().map(|one| (one.name.clone(), one.full_name.clone())).collect();
    let names = names::unique(&wishes);
    let unknown = names.iter().zip(&found).filter(|(_, found)| found.origin.is_none());
    let open: BTreeSet<String> = unknown.filter_map(|((_, clash), _)| clash.clone()).collect();
    let entry = |((name, clash), mut found): ((String, Option<String>), Found)| {
        found.doubts.extend(clash.filter(|clash| open.contains(clash)).map(Doubt::owner));
        Entry { name, origin: found.origin, doubts: found.doubts, location: found.location, notes: found.notes }
    };
    let mut entries: Vec<Entry> = names.into_iter().zip(found).map(entry).collect();
    entries.sort_by(|one, other| one.name.cmp(&other.name));
    entries
}
