//! Moodle, "Download all submissions": a folder `NAME_ID_assignsubmission_KIND` for each student and kind of
//! submission. In an export without folders, each file has such a name, followed by `_` and its own name.
//!
//! The id is that of a participant in this one assignment, or of a group. See `mod/assign/classes/downloader.php` in
//! <https://github.com/moodle/moodle>.

use std::collections::BTreeMap;

use super::{ClassFolder, Export, is_number, student};
use crate::disk::Kind;
use crate::model::Platform;
use crate::submissions::walk::{Item, Location};

/// What follows the name and the id.
pub(super) const SEPARATOR: &str = "_assignsubmission_";

pub(super) fn recognise(class_folder: &ClassFolder) -> Option<Export> {
    let mut students: BTreeMap<(&str, &str), Vec<Item>> = BTreeMap::new();
    for whole in class_folder.texts() {
        // Moodle writes no `_` into a student's name, so the first match is Moodle's own separator.
        let Some((who, rest)) = whole.split_once(SEPARATOR) else { continue };
        let who = who.rsplit_once('_').filter(|(_, id)| is_number(id)).unwrap_or((who, ""));
        let file = rest.split_once('_').map_or(rest, |(_, file)| file);
        let alias = (!class_folder.tree.has(whole, Kind::Folder)).then(|| file.to_owned());
        students.entry(who).or_default().push(Item { name: whole.into(), alias });
    }
    let mut export = Export::new(Platform::Moodle);
    for ((name, id), items) in students {
        export.add(vec![student(name, id, "")], Location::Items(class_folder.tree.clone(), items), None, None);
    }
    (!export.found.is_empty()).then_some(export)
}
