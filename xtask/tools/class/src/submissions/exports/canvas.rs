//! Canvas, "Download Submissions": one flat folder of `NAME[_LATE]_USER_FILE_what they called it`.
//!
//! [`names`] reads those names, and [`uploads`] says which files of a student count. See `lib/content_zipper.rb` and
//! `Attachment.make_unique_filename` in <https://github.com/instructure/canvas-lms>.

use std::collections::{BTreeMap, BTreeSet};

use super::{ClassFolder, Export, student};
use crate::doubt::Doubt;
use crate::model::Platform;
use crate::submissions::wanted::ending;
use crate::submissions::{dated, shown};

use names::{Names, Owner, Upload};

mod names;
mod uploads;

pub(super) fn recognise(class_folder: &ClassFolder) -> Option<Export> {
    let Names { uploads, unclear, notes } = names::read(&class_folder.texts().collect::<Vec<_>>());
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
    // So has `Lab_2_20451_attempt_2027-02-05-20-14-03_raft.rs`, which would make one student of a class.
    if students.len() == 1 && count > 1 && students.values().flatten().all(|upload| dated::stem(upload.file).is_some())
    {
        return None;
    }
    let mut export = Export::new(Platform::Canvas);
    export.notes = notes;
    for (owner, uploads) in &students {
        export.taken.extend(uploads.iter().map(|upload| upload.whole.into()));
        let work = uploads::work(&class_folder.tree, uploads);
        let students = vec![student(owner.name, owner.id.unwrap_or_default(), "")];
        let found = export.add(students, work.location, Some(work.late), None);
        found.notes = work.notes;
        found.doubts.extend(uploads.iter().find(|upload| unclear.contains(upload.whole)).map(|upload| {
            Doubt::owner(format!(
                "{} does not show where the student's name ends and the id begins. It is read as {} with id {}. If that is \
                 wrong, rename the file: write `team1` for `team_1`, or put a letter before the student's own file name.",
                shown(upload.whole),
                shown(owner.name),
                owner.id.unwrap_or_default()
            ))
        }));
    }
    export.doubt_shared_ids();
    Some(export)
}
