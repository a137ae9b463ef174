//! Goes through the folders and files of a submission.

use std::ffi::{OsStr, OsString};

use super::gather::{Gatherer, display_path, too_many_entries};
use super::wanted::is_skipped;
use super::{Refusal, shown};
use crate::disk::{Kind, LINK, special};
use crate::submissions::archive;
use crate::submissions::tree::Tree;

/// A file or folder that somebody handed in.
#[derive(Clone, Debug)]
pub(crate) struct Item {
    /// The item's name in the folder of the class.
    pub name: OsString,
    /// What a file is called in the submission. None for a folder, whose contents are the submission.
    pub alias: Option<String>,
}

/// Where a submission is.
#[derive(Clone, Debug)]
pub(crate) enum Location {
    /// The folder that the user named.
    Itself(Tree),
    /// Folders and files in the folder of the class.
    Items(Tree, Vec<Item>),
    /// An archive in the folder of the class.
    Archive(Tree, OsString),
    /// Places that are read in turn, each for the exercises that those before it lack.
    InTurn(Vec<Location>),
    /// Something that is refused without being read.
    Refused(Refusal),
}

impl Location {
    /// One folder in the folder of the class.
    pub(crate) fn folder(class: &Tree, name: &OsStr) -> Location {
        Location::Items(class.clone(), vec![Item { name: name.to_owned(), alias: None }])
    }

    /// The places that are read one after the other.
    pub(crate) fn turns(&self) -> &[Location] {
        match self {
            Location::InTurn(places) => places,
            one => std::slice::from_ref(one),
        }
    }

    /// Goes through the whole submission, but not into the archives in it.
    ///
    /// # Errors
    /// When it can't be read, or holds more than a submission may.
    pub(crate) fn gather(&self, gatherer: &mut Gatherer<'_>) -> Result<(), Refusal> {
        match self {
            Location::Itself(folder) => step(folder, &mut Vec::new(), gatherer),
            Location::Items(class, items) => items.iter().try_for_each(|item| match &item.alias {
                Some(alias) => {
                    gatherer.count().and_then(|()| visit(class, &item.name, &mut vec![alias.clone()], gatherer))
                }
                None => step(&class.folder(&item.name).map_err(unreadable)?, &mut Vec::new(), gatherer),
            }),
            Location::Archive(class, name) => archive::gather(&packed(class, name, gatherer)?, gatherer),
            Location::InTurn(places) => places.iter().try_for_each(|location| location.gather(gatherer)),
            Location::Refused(refusal) => Err(refusal.clone()),
        }
    }

    /// Goes through the archive that [`Location::gather`] has seen at `path`.
    ///
    /// # Errors
    /// When it can't be read, or holds more than a submission may.
    pub(crate) fn gather_archive(&self, path: &[String], gatherer: &mut Gatherer<'_>) -> Result<(), Refusal> {
        let (folder, name) =
            self.locate(path).ok_or_else(|| Refusal::new(format!("{} is gone.", display_path(path))))?;
        let bytes = packed(&folder, &name, gatherer)?;
        gatherer.inside = path.to_vec();
        archive::gather(&bytes, gatherer).map_err(|refusal| Refusal::new(format!("{}: {refusal}", display_path(path))))
    }

    /// The folder in which a file of the submission is, and its name there.
    fn locate(&self, path: &[String]) -> Option<(Tree, OsString)> {
        let (name, folders) = path.split_last()?;
        let below = |root: Tree| {
            let folder = folders.iter().try_fold(root, |folder, name| folder.folder(OsStr::new(name)).ok())?;
            folder.kind(OsStr::new(name)).is_ok().then(|| (folder, name.into()))
        };
        match self {
            Location::Itself(folder) => below(folder.clone()),
            Location::Items(class, items) => items.iter().find_map(|item| match &item.alias {
                Some(alias) => (folders.is_empty() && alias == name).then(|| (class.clone(), item.name.clone())),
                None => below(class.folder(&item.name).ok()?),
            }),
            Location::InTurn(places) => places.iter().find_map(|location| location.locate(path)),
            Location::Archive(..) | Location::Refused(_) => None,
        }
    }
}

fn unreadable(error: std::io::Error) -> Refusal {
    Refusal::new(format!("It can't be read: {error}."))
}

fn packed(folder: &Tree, name: &OsStr, gatherer: &Gatherer<'_>) -> Result<Vec<u8>, Refusal> {
    let bytes = folder.read(name, gatherer.limits.archive_bytes);
    bytes.map_err(|reason| Refusal::new(format!("{} {reason}", shown(&name.to_string_lossy()))))
}

fn step(folder: &Tree, path: &mut Vec<String>, gatherer: &mut Gatherer<'_>) -> Result<(), Refusal> {
    let names = match folder.names(gatherer.entries_left()) {
        Ok(Some(names)) => names,
        Ok(None) => return Err(too_many_entries(gatherer.limits.entries)),
        Err(error) if path.is_empty() => return Err(Refusal::new(format!("Its folder can't be read: {error}."))),
        Err(error) => {
            gatherer.note(format!("The folder {} can't be read: {error}.", display_path(path)));
            return Ok(());
        }
    };
    for name in names {
        gatherer.count()?;
        path.push(name.to_string_lossy().into_owned());
        match name.to_str() {
            None => gatherer.note(format!("Its name is not UTF-8, so it is skipped: {}", display_path(path))),
            Some(text) if is_skipped(text) => {}
            Some(_) => visit(folder, &name, path, gatherer)?,
        }
        path.pop();
    }
    Ok(())
}

/// Visits one entry, whose path ends in its name.
fn visit(folder: &Tree, name: &OsStr, path: &mut Vec<String>, gatherer: &mut Gatherer<'_>) -> Result<(), Refusal> {
    // The entry may be gone or locked. Reading it will show whether that matters.
    let kind = folder.kind(name).unwrap_or(Kind::File);
    if kind == Kind::Folder {
        if !gatherer.folder(path) {
            return Ok(());
        }
        return match folder.folder(name) {
            Ok(inner) => step(&inner, path, gatherer),
            Err(error) => {
                gatherer.note(format!("The folder {} can't be read: {error}.", display_path(path)));
                Ok(())
            }
        };
    }
    if kind == Kind::Link {
        gatherer.note(format!("A link is not followed: {}", display_path(path)));
    }
    let Some(role) = gatherer.file(path) else { return Ok(()) };
    let most = gatherer.limits.source_bytes;
    let content = match kind {
        Kind::File => folder.read(name, most),
        Kind::Special(what) => Err(special(what)),
        Kind::Link | Kind::Folder => Err(LINK.to_owned()),
    };
    // A read that failed may have unpacked as much as it was allowed to.
    gatherer.charge(content.as_ref().map_or(most, |bytes| bytes.len() as u64))?;
    gatherer.keep(role, path, content);
    Ok(())
}
