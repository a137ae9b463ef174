//! Finds the modules of a source among the files beside it.

use std::collections::BTreeMap;

use super::choose::{Text, text};
use super::gather::{Candidate, display_path};
use super::{Limits, Refusal};
use crate::modules::{self, ModuleFile};
use crate::work::Code;

/// A source with its modules.
pub(crate) struct Attached {
    pub code: Code,
    /// The paths of its modules in the submission.
    pub used: Vec<Vec<String>>,
    pub notes: Vec<String>,
}

/// The files that the source of an exercise asks for.
pub(crate) fn module_files_of(exercise: &str, source: &str) -> Vec<ModuleFile> {
    modules::module_files(source, &format!("{exercise}.rs"), exercise)
}

/// Finds among `files` the modules that `source` asks for, and their modules in turn. Missing files are left to the
/// compiler, which knows whether they are needed.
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
    let mut attached = Attached { code: Code::new(own.text), used: Vec::new(), notes: Vec::from_iter(own.note) };
    let mut bytes = attached.code.text.len();
    let mut open = module_files_of(exercise, &attached.code.text);
    while let Some(asked) = open.pop() {
        let Some((path, file, was_moved)) = find(&asked, &beside) else { continue };
        if attached.code.modules.contains_key(path) || path.eq_ignore_ascii_case(&format!("{exercise}.rs")) {
            continue;
        }
        let Text { text: module, note } = text(file)?;
        attached.notes.extend(note);
        bytes += module.len();
        if attached.used.len() == limits.modules || bytes as u64 > limits.source_bytes {
            return Err(too_large(source, limits));
        }
        attached.notes.extend(was_moved.then(|| format!("{} is graded as {path}.", display_path(&file.path))));
        open.extend(modules::module_files(&module, path, &asked.folder));
        attached.code.modules.insert(path.clone(), module);
        attached.used.push(file.path.clone());
    }
    Ok(attached)
}

/// The path that a module gets, its file, and whether that file was somewhere else. Most platforms don't accept
/// folders, so `raft/log.rs` arrives as `log.rs`.
fn find<'a, 'c>(
    asked: &'a ModuleFile,
    beside: &BTreeMap<String, &'c Candidate>,
) -> Option<(&'a String, &'c Candidate, bool)> {
    let mut paths = asked.paths.iter().filter(|path| modules::is_allowed_path(path));
    let in_place = paths.clone().find_map(|path| Some((path, *beside.get(&path.to_lowercase())?, false)));
    in_place.or_else(|| {
        let path = paths.next().filter(|_| asked.is_declared)?;
        Some((path, *beside.get(&path.rsplit('/').next()?.to_lowercase())?, true))
    })
}

fn too_large(source: &Candidate, limits: &Limits) -> Refusal {
    Refusal::new(format!(
        "{} is too large with its modules: at most {} modules and {} bytes in all are read.",
        display_path(&source.path),
        limits.modules,
        limits.source_bytes
    ))
}
