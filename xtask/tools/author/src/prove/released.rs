//! The correct code of the last release, read from git: `prove --released`.
//!
//! Code that keeps its contract has to keep passing. Without this, a check could be tightened and the solution mended
//! in one commit, and no test would notice. A program that differs from one of today's correct specimens only in
//! comments and indentation runs anyway, so only the others are added.

use std::collections::BTreeSet;
use std::path::Path;

use build::guest::Guest;
use course::Context;
use course::specimen::variant_in;
use course::version::{self, Version};
use system::git::Git;
use system::meter::Meter;
use system::{Failure, files};

use super::specimen::{Collection, Kind, Specimen};

/// The released commits, the oldest first. What users have stored with any of them is tested.
pub const COMMITS: [&str; 8] = [
    "6fc8994ca752f32547a2cab258f1fb562f0f5e24",
    "4fc2b0c855f7bd83ce76a7d54f39ece8b65b8d2b",
    "6746643e81986ec08ba2b01a234d3c6e31bb9c2e",
    "9f3676291ea00e304dc8d5c97d87f1d29fdc13a9",
    "b262d063992767f031d0f4adf66ea2e57e5f001b",
    "db5df60b5c5aa6781c9d9481368617741bcbbb63",
    "ac5188de809f08dd1311bc0ca2d994e7b63c60dd",
    "3e1e03e7f9d08ae45249b3bcbd8eb7bfb28eb75e",
];

/// The commit of the last release.
pub const LAST: &str = COMMITS[COMMITS.len() - 1];

/// The programs of the last release that need not pass, each as its exercise and its name, below the reason. Today's
/// programs of those names are corrected, so the list is emptied at each release.
const WRONG: &[(&str, &str)] = &[
    // It imports `LONGEST_CALL_MS` and `LONGEST_WAIT_MS`, which its contract does not show.
    ("warm_up", "patient"),
    // It says goodbye after a failure for which TLS has no alert, so the other end sees a complete conversation.
    ("secure_channel", "record_by_record"),
    // They accept a grant for an old copy of a request with no time left to renew it, so a duplicate costs them the lock.
    ("fenced_lock", SOLUTION),
    ("fenced_lock", "cautious"),
    ("fenced_lock", "journal"),
    // It resends entries only after 250 ms, which is too late if a link loses one message each way.
    ("raft_snapshot", "together"),
];

/// The name of a solution among the programs of its exercise.
const SOLUTION: &str = "solution";

/// What a release is called: the beginning of its commit's id.
pub fn name(commit: &str) -> &str {
    &commit[..8]
}

/// The repository at `root`, if it has this commit.
///
/// # Errors
/// A note that says why the release is skipped.
pub fn find<'a>(root: &'a Path, commit: &str) -> Result<Git<'a>, String> {
    Git::repository(root).filter(|git| git.commit(commit).is_some()).ok_or_else(|| {
        format!(
            "The release {} is skipped: this copy has no git history with it. In a shallow clone, `git fetch \
             --unshallow` brings it.",
            name(commit)
        )
    })
}

/// The released solutions and variants that these collections don't have, as variants.
pub(super) fn collect(
    context: &Context,
    collections: &[Collection<'_>],
    meter: &Meter,
) -> Result<Vec<Specimen>, Failure> {
    let Ok(git) = find(&context.root, LAST).inspect_err(|why| meter.note(why)) else { return Ok(Vec::new()) };
    let release = name(LAST);
    let unread =
        |why| Failure::new(format!("The release {release} can't be read: {why}\n\n`git fsck` tests the clone."));
    let files = version::of_commit(git, LAST).map_err(unread)?;
    let mut found = Vec::new();
    for Collection { exercise, specimens, .. } in collections {
        let Some(solution) = specimens.iter().find(|it| it.kind == Kind::Solution) else { continue };
        let correct = specimens.iter().filter(|it| matches!(it.kind, Kind::Solution | Kind::Variant(_)));
        let known = correct.map(Specimen::text).collect::<Result<_, _>>()?;
        for (title, text) in missing(&files, &exercise.id, &known).map_err(unread)? {
            if WRONG.contains(&(exercise.id.as_str(), title.as_str())) {
                continue;
            }
            let name = format!("{}__released_{release}_{title}", exercise.id);
            let file = context.scratch().join("specimens").join(&exercise.id).join(format!("{name}.rs"));
            files::write_if_changed(&file, &text).map_err(|error| files::cannot_write(&file, &error))?;
            let guest = Guest { name, file, ..solution.guest.clone() };
            found.push(Specimen { kind: Kind::Variant(format!("{release}:{title}")), guest, ..solution.clone() });
        }
    }
    let count = found.len();
    meter.note(&format!("Solutions and variants of {release} that differ from today's, and run too: {count}."));
    Ok(found)
}

/// The name and text of each correct program that a release has for an exercise, unless its code is `known`.
fn missing(files: &Version, id: &str, known: &BTreeSet<String>) -> Result<Vec<(String, String)>, String> {
    let Some(places) = version::exercises(files).remove(id) else { return Ok(Vec::new()) };
    let read = |path: &str| files.get(path).map(version::File::text).ok_or_else(|| format!("it has no {path}"));
    let solution = read(&places.work.replacen("exercises/", "solutions/", 1))?;
    let folder = places.stub.replace("stub.rs", "specimens/");
    let mut programs = vec![(SOLUTION.to_owned(), solution.clone())];
    for file in files.keys().filter_map(|path| path.strip_prefix(&folder)?.strip_prefix("variants/")) {
        if let Some((name, "rs" | "toml")) = file.rsplit_once('.') {
            let text = variant_in(|file| read(&format!("{folder}{file}")), name, &solution)?;
            programs.push((name.to_owned(), text));
        }
    }
    let known: Vec<Vec<&str>> = known.iter().map(|text| scan::code(text)).collect();
    programs.retain(|(_, text)| !known.contains(&scan::code(text)));
    Ok(programs)
}

#[cfg(test)]
mod tests {
    use testkit::Scratch;

    use super::*;

    fn missing_beside(id: &str, known: &[&str]) -> Vec<String> {
        let files = [
            ("exercises/ch01-one/Cargo.toml", ""),
            ("harness/ch01/src/first/stub.rs", ""),
            ("solutions/ch01-one/src/first.rs", "a + 1"),
            ("harness/ch01/src/first/specimens/variants/slow.toml", "[[edit]]\nreplace = '1'\nwith = '9'"),
            ("harness/ch01/src/first/specimens/variants/whole.rs", "b + 1"),
            ("harness/ch01/src/first/specimens/mutants/wrong.rs", "a - 1"),
        ];
        let files = files.map(|(path, text)| (path.to_owned(), version::File::new(text))).into();
        let found = missing(&files, id, &known.iter().map(ToString::to_string).collect()).unwrap();
        found.iter().map(|(name, text)| format!("{name}: {text}")).collect()
    }

    #[test]
    fn released_code_is_added_only_if_its_text_is_gone() {
        assert_eq!(missing_beside("first", &["a + 1", "a + 9", "b + 1"]), [""; 0]);
        assert_eq!(missing_beside("first", &["a + 1", "a + 9"]), ["whole: b + 1"]);
        assert_eq!(missing_beside("first", &["c + 1", "c + 9", "b + 1"]), ["solution: a + 1", "slow: a + 9"]);
        assert_eq!(missing_beside("first", &["// One more.\na + 1", "a + 9", "b\n    + 1 /* too */"]), [""; 0]);
        assert_eq!(missing_beside("newer", &[]), [""; 0]);
    }

    #[test]
    #[ignore = "needs the git history"]
    fn each_program_that_is_listed_as_wrong_is_one_of_the_last_release() {
        let Ok(git) = find(testkit::root(), LAST) else { testkit::skip_for_lack_of_history() };
        let files = version::of_commit(git, LAST).unwrap();
        for (exercise, program) in WRONG {
            let programs = missing(&files, exercise, &BTreeSet::new()).unwrap();
            assert!(programs.iter().any(|(name, _)| name == program), "{exercise} has no `{program}`");
        }
    }

    #[test]
    fn a_copy_without_the_history_is_told_that_a_release_is_skipped() {
        let scratch = Scratch::new("no-history");
        scratch.write("file", "");
        assert!(find(&scratch.0, COMMITS[0]).unwrap_err().contains("is skipped"));
        testkit::git::commit(&scratch.0);
        assert!(find(&scratch.0, COMMITS[0]).is_err() && find(&scratch.0, "HEAD").is_ok());
    }
}
