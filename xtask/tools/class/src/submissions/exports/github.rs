//! Clones of students' repositories, each called `PREFIX-USERNAME`.
//!
//! - GitHub Classroom: in a folder `PREFIX-submissions`, as `gh classroom clone student-repos` makes it. See
//!   <https://github.com/github/gh-classroom>.
//! - Classroom 50, `gh teacher download`: in a folder `PREFIX_submissions_TIME` or of any name, beside a `scores.csv` with a
//!   row for every time that somebody handed in. A team's repository is `PREFIX-group-N`, and each member has its rows.
//!   See <https://github.com/foundation50/classroom50>.

use std::collections::BTreeMap;
use std::ffi::OsStr;

use system::Failure;

use super::{ClassFolder, Export, is_number, student};
use crate::disk::Kind;
use crate::doubt::Doubt;
use crate::model::Platform;
use crate::submissions::walk::Location;
use crate::submissions::{short_list, shown};
use crate::times;

use scores::{Scores, StudentRows};

mod head;
mod scores;

pub(super) fn classroom(class_folder: &ClassFolder) -> Option<Export> {
    let prefix = class_folder.name.strip_suffix("submissions").filter(|prefix| prefix.ends_with('-'))?;
    let export = clones(class_folder, Platform::GithubClassroom, prefix, &Scores::default());
    let is_clone = |name: &OsStr| class_folder.tree.folder(name).is_ok_and(|clone| clone.has(".git", Kind::Folder));
    export.taken.iter().any(|name| is_clone(name)).then_some(export)
}

pub(super) fn classroom50(class_folder: &ClassFolder) -> Result<Option<Export>, Failure> {
    let scores = Scores::read(class_folder)?;
    let by_name = class_folder.name.split_once("_submissions_").map(|(prefix, _)| format!("{prefix}-"));
    let Some(prefix) = by_name.or_else(|| prefix(class_folder, scores.as_ref()?)) else { return Ok(None) };
    let mut export =
        clones(class_folder, Platform::Classroom50, &prefix, scores.as_ref().unwrap_or(&Scores::default()));
    if scores.is_some() {
        export.taken.insert(scores::FILE.into());
    }
    export.doubt_shared_ids();
    Ok((!export.found.is_empty()).then_some(export))
}

fn clones(class_folder: &ClassFolder, platform: Platform, prefix: &str, scores: &Scores) -> Export {
    let mut export = Export::new(platform);
    let owned = class_folder.folders().filter_map(|folder| Some((folder, folder.strip_prefix(prefix)?)));
    let owned: Vec<(&str, &str)> = owned.filter(|(_, user)| !user.is_empty()).collect();
    let twins = duplicate_repositories(&owned, scores);
    for (folder, user) in owned {
        let members = scores.members(folder);
        let known = scores.of_repository(folder).or(scores.of(user)).cloned().unwrap_or_default();
        let student = |user: &str| student(user, user, scores.of(user).map_or("", |rows| &rows.email));
        let students = if members.len() > 1 || scores.of(user).is_none() && !members.is_empty() {
            members.into_iter().map(student).collect()
        } else {
            vec![student(user)]
        };
        let location = Location::folder(&class_folder.tree, OsStr::new(folder));
        let found = export.add(students, location, known.late, known.committed.map(times::written));
        (found.name, found.full_name) = (user.to_owned(), folder.to_owned());
        if let Some(origin) = &mut found.origin {
            origin.tagged = known.tagged.map(times::written);
        }
        let head = head::commit(&class_folder.tree, folder);
        found.doubts.extend(known.doubts().into_iter().chain(head.and_then(|head| other_commit(&head, &known))));
        found.doubts.extend(twins.get(folder).map(Doubt::owner));
    }
    export
}

/// The doubt, if the clone is not at the commit that was handed in last. A second download keeps old clones, but writes
/// `scores.csv` anew.
fn other_commit(head: &str, rows: &StudentRows) -> Option<Doubt> {
    let is_head = |commit: &&String| head.starts_with(commit.as_str());
    let last = rows.commits.values().next_back().filter(|last| !is_head(last))?;
    Some(if rows.commits.values().any(|commit| is_head(&commit)) {
        Doubt::owner(format!("The clone is older than {last}, which was handed in last. Download into a new folder."))
    } else {
        Doubt::time(
            None,
            None,
            format!("The clone is not at {last}, which was handed in last, so its files have no time."),
        )
    })
}

/// By folder, the repositories that may be one student's. If the name of a repository is taken, GitHub
/// Classroom appends `-1`. But `ann-1` is a valid user name too, so only a roster can tell.
fn duplicate_repositories<'s>(owned: &[(&'s str, &str)], scores: &Scores) -> BTreeMap<&'s str, String> {
    let mut families: BTreeMap<String, Vec<&str>> =
        owned.iter().map(|(folder, user)| (user.to_lowercase(), vec![*folder])).collect();
    for (folder, user) in
        owned.iter().filter(|(folder, user)| scores.of(user).or(scores.of_repository(folder)).is_none())
    {
        let first = user.rsplit_once('-').filter(|(_, number)| is_number(number));
        if let Some(family) = first.and_then(|(first, _)| families.get_mut(&first.to_lowercase())) {
            family.push(folder);
        }
    }
    let mut notes = BTreeMap::new();
    for family in families.into_values().filter(|family| family.len() > 1) {
        let all = short_list(family.iter().map(|folder| shown(folder)));
        let note = format!("These repositories may be one student's: {all}.");
        notes.extend(family.into_iter().map(|folder| (folder, note.clone())));
    }
    notes
}

/// The text before the user name in most of the folder names.
fn prefix(class_folder: &ClassFolder, scores: &Scores) -> Option<String> {
    let mut votes: BTreeMap<&str, usize> = BTreeMap::new();
    for folder in class_folder.folders() {
        let splits = folder.match_indices('-').map(|(at, _)| folder.split_at(at + 1));
        let is_team =
            |name: &str| name.strip_prefix("group-").is_some_and(is_number) && scores.of_repository(folder).is_some();
        for (prefix, _) in splits.filter(|(_, user)| scores.of(user).is_some() || is_team(user)) {
            *votes.entry(prefix).or_default() += 1;
        }
    }
    let best = votes.into_iter().max_by_key(|(prefix, votes)| (*votes, std::cmp::Reverse(prefix.len())));
    best.map(|(prefix, _)| prefix.to_owned())
}

#[cfg(test)]
mod tests;
