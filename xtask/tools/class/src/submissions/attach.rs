//! Finds the modules of a source among the files beside it.

use std::collections::BTreeMap;

use course::submission::{self, MaxSize, ModuleFile, refusal};

use super::choose::text;
use super::gather::{Candidate, display_path};
use super::{Limits, Refusal};
use crate::work::Code;

/// A source with its modules.
pub(crate) struct Attached {
    pub code: Code,
    /// The paths of its modules in the submission.
    pub used: Vec<Vec<String>>,
    pub notes: Vec<String>,
}

/// Finds among `files` the modules that `source` asks for, their modules in turn, and what it needs of `lib.rs`.
/// Missing files are left to the compiler, which knows whether they are needed.
///
/// # Errors
/// If a module can't be read, or they are too many or too large.
pub(crate) fn attach(
    exercise: &str,
    source: &Candidate,
    files: &[Candidate],
    limits: &Limits,
) -> Result<Attached, Refusal> {
    let folder = &source.path[..source.path.len() - 1];
    let others = files.iter().filter(|file| file.path != source.path);
    // Case is ignored on the learner's Mac or Windows.
    let beside: BTreeMap<String, &Candidate> =
        others.filter_map(|file| Some((file.path.strip_prefix(folder)?.join("/").to_lowercase(), file))).collect();
    let own = text(source)?;
    let mut found = BTreeMap::new();
    let mut read = |asked: &ModuleFile| {
        let (path, file, was_moved) = find(asked, &beside)?;
        found.insert(path.clone(), (file, was_moved));
        // A file that can't be read is refused below, if it is needed.
        Some((path.clone(), text(file).map(|read| read.text).unwrap_or_default()))
    };
    let max = MaxSize { modules: limits.modules, bytes: limits.source_bytes };
    let modules = submission::modules_of(exercise, &own.text, max, &mut read);
    if modules.is_too_large {
        return Err(Refusal::new(format!("{} {}", display_path(&source.path), refusal::too_large(max))));
    }
    let mut used = Vec::new();
    let mut notes = Vec::from_iter(own.note);
    for path in modules.texts.keys() {
        let (file, was_moved) = found[path];
        notes.extend(text(file)?.note);
        notes.extend(was_moved.then(|| format!("{} is graded as {path}.", display_path(&file.path))));
        used.push(file.path.clone());
    }
    Ok(Attached { code: Code { text: own.text, modules: modules.texts }, used, notes })
}

/// The path that a module gets, its file, and whether that file was somewhere else. Most platforms don't accept
/// folders, so `raft/log.rs` arrives as `log.rs`.
fn find<'a, 'c>(
    asked: &'a ModuleFile,
    beside: &BTreeMap<String, &'c Candidate>,
) -> Option<(&'a String, &'c Candidate, bool)> {
    let mut paths = asked.paths.iter();
    let in_place = paths.clone().find_map(|path| Some((path, *beside.get(&path.to_lowercase())?, false)));
    in_place.or_else(|| {
        let path = if asked.is_declared() { paths.next()? } else { return None };
        Some((path, *beside.get(&path.rsplit('/').next()?.to_lowercase())?, true))
    })
}
