//! Which uploads of a student count.
//!
//! When a name is uploaded again, Canvas adds `-1` to `-7` to it, and after that a UUID. Students number their files
//! too, and `part-2.zip` is no later version of `part-1.zip`. The names can't tell. So an earlier archive is kept, for
//! the exercises that the later ones lack.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use super::names::Upload;
use crate::submissions::exports::is_number;
use crate::submissions::gather::first_notes;
use crate::submissions::shown;
use crate::submissions::tree::Tree;
use crate::submissions::walk::{Item, Location};
use crate::submissions::wanted::{ARCHIVES, ending};

/// How many earlier archives are opened. Each has the limits of a whole submission.
const EARLIER: usize = 9;

/// What one student has handed in.
pub(super) struct Work {
    pub location: Location,
    pub late: bool,
    pub notes: Vec<String>,
}

pub(super) fn work(class: &Tree, uploads: &[Upload<'_>]) -> Work {
    let mut by_time: Vec<&Upload<'_>> = uploads.iter().collect();
    by_time.sort_by_key(|upload| Reverse((upload.number, upload.late)));
    let mut latest = BTreeMap::<String, &Upload<'_>>::new();
    let mut earlier = Vec::new();
    let mut notes = Vec::new();
    for upload in by_time {
        let own = own_name(upload.file).to_lowercase();
        let is_kept = ending(&own, &ARCHIVES).is_some() && earlier.len() < EARLIER;
        let last = *latest.entry(own).or_insert(upload);
        let new = shown(last.whole);
        let old = shown(upload.whole);
        if last.whole == upload.whole {
            continue;
        }
        if is_kept && last.number != upload.number {
            notes.push(format!("{old} counts only for exercises that are not in {new}, which was handed in later."));
            earlier.push(upload);
        } else {
            notes.push(format!("{new} counts, because it was handed in after {old}."));
        }
    }
    let item = |upload: &Upload<'_>| {
        // Where several archives are read, their numbers show which one a file is from.
        let keeps_number = !earlier.is_empty() && ending(upload.file, &ARCHIVES).is_some();
        let alias = if keeps_number { upload.file.to_owned() } else { own_name(upload.file) };
        Item { name: upload.whole.into(), alias: Some(alias) }
    };
    let first = Location::Items(class.clone(), latest.values().map(|upload| item(upload)).collect());
    let others = earlier.iter().map(|upload| Location::Items(class.clone(), vec![item(upload)]));
    let location = Location::InTurn(std::iter::once(first).chain(others).collect());
    Work { location, late: latest.values().any(|upload| upload.late), notes: first_notes(notes) }
}

/// A name without what Canvas adds before an extension: `raft-1.rs`, `ann-UUID.tar.gz`, and in older versions
/// `ann.tar-1.gz`. A file that is downloaded and handed in again may get a second addition.
fn own_name(file: &str) -> String {
    file.split('.').map(without_additions).collect::<Vec<_>>().join(".")
}

fn without_additions(mut word: &str) -> &str {
    while let Some(shorter) = without_uuid(word).or_else(|| without_number(word)).filter(|it| !it.is_empty()) {
        word = shorter;
    }
    word
}

fn without_number(word: &str) -> Option<&str> {
    word.rsplit_once('-').filter(|(_, number)| is_number(number) && number.len() <= 2).map(|(rest, _)| rest)
}

fn without_uuid(word: &str) -> Option<&str> {
    [12, 4, 4, 4, 8].into_iter().try_fold(word, |word, digits| {
        let (rest, group) = word.rsplit_once('-')?;
        (group.len() == digits && group.bytes().all(|byte| byte.is_ascii_hexdigit())).then_some(rest)
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_canvas_adds_to_a_second_upload_is_taken_out_of_its_name() {
        const UUID: &str = "0b9e6c1a-52f3-4d7e-9a41-123456789012";
        for (start, end) in [("raft", ".rs"), ("ann", ".tar.gz"), ("ann.tar", ".gz"), ("raft", ""), ("hw-2026", ".zip")]
        {
            for added in ["", "-1", "-12", "-1-1", &format!("-{UUID}"), &format!("-{UUID}-1")] {
                assert_eq!(own_name(&format!("{start}{added}{end}")), format!("{start}{end}"));
            }
        }
        for own in ["raft-final.rs", "-1.rs", "raft-0b9e6c1a.rs", ""] {
            assert_eq!(own_name(own), own);
        }
    }
}
