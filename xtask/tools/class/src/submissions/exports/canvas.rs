//! Canvas, "Download Submissions": one flat folder of `NAME[_LATE]_USER_FILE_what they called it`.
//!
//! [`names`] reads those names, and [`uploads`] says which files of a student count. See `lib/content_zipper.rb` and
//! `Attachment.make_unique_filename` in <https://github.com/instructure/canvas-lms>.

use std::collections::{BTreeMap, BTreeSet};

use super::{ClassFolder, Export, student};
use crate::model::Platform;
use crate::submissions::wanted::ending;

use names::{Owner, Upload};

mod names;
mod uploads;

pub(super) fn recognise(class_folder: &ClassFolder) -> Option<Export> {
    let (uploads, notes) = names::read(&class_folder.texts().collect::<Vec<_>>());
    let count = uploads.len();
    let mut students: BTreeMap<Owner<'_>, Vec<Upload<'_>>> = BTreeMap::new();
    for upload in uploads {
        students.entry(upload.owner).or_default().push(upload);
    }
    // `ann_2026_11_hw.zip` and `ben_2026_11_hw.zip` have the shape too, but their ids are not distinct.
    let ids: BTreeSet<&str> = students.keys().map(|owner| owner.id.unwrap_or(owner.name)).collect();
    let files = class_folder.texts().filter(|name| ending(name, &[".csv", ".toml"]).is_none()).count();
    if count * 2 <= files || ids.len() * 2 <= students.len() {
        return None;
    }
    let mut export = Export::new(Platform::Canvas);
    export.notes = notes;
    for (owner, uploads) in &students {
        export.taken.extend(uploads.iter().map(|upload| upload.whole.into()));
        let work = uploads::work(&class_folder.tree, uploads);
        let students = vec![student(owner.name, owner.id.unwrap_or_default(), "")];
        export.add(students, work.location, Some(work.late), None).notes = work.notes;
    }
    Some(export)
}
