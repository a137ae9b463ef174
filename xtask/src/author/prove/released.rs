//! The correct code of earlier releases, read from git: `prove --released`.
//!
//! A contract never asks for more than it did, so this code has to pass today's checks. Without it, a check could be
//! tightened and the solution mended in one commit, and no test would notice. A program that differs from one of today's
//! correct specimens only in comments and indentation runs anyway, so only the others are added. One that several
//! releases share is added once, under the name of the oldest.

use std::collections::BTreeSet;
use std::path::Path;

use super::specimen::{Collection, Kind, Specimen};
use crate::build::guest::Guest;
use crate::course::scan;
use crate::course::specimen::variant_in;
use crate::course::version::{self, Version};
use crate::system::files;
use crate::system::git::Git;
use crate::system::meter::Meter;
use crate::{Context, Failure};

/// The released commits whose code and programs are tested, the oldest first. `.ci/api` reads the last one from
/// this text.
pub const COMMITS: [&str; 7] = [
    "6fc8994ca752f32547a2cab258f1fb562f0f5e24",
    "4fc2b0c855f7bd83ce76a7d54f39ece8b65b8d2b",
    "6746643e81986ec08ba2b01a234d3c6e31bb9c2e",
    "9f3676291ea00e304dc8d5c97d87f1d29fdc13a9",
    "b262d063992767f031d0f4adf66ea2e57e5f001b",
    "db5df60b5c5aa6781c9d9481368617741bcbbb63",
    "ac5188de809f08dd1311bc0ca2d994e7b63c60dd",
];

/// Released programs that break a sentence of the contract that they were released with, or that it allowed although they
/// are unsafe. A check may refuse them, and today's programs of those names are corrected.
const WRONG: [Wrong; 5] = [
    // After a late reply its interval is narrow for a moment and then widens too fast, so a commit can wait too long.
    Wrong { exercise: "clock_sync", programs: &["offset_and_error"], last_release: "b262d063" },
    // Among 30 nodes, gossip can take so long that a crashed node is not suspected within 3,500 ms.
    Wrong {
        exercise: "failure_detector",
        programs: &[SOLUTION, "ages", "beating", "doubles_to_the_pause", "probing"],
        last_release: "ac5188de",
    },
    // A burst of commands makes `ticks` exceed the limit on messages (fine print 7). After two split votes, `elects_late`
    // misses the deadline for a new leader.
    Wrong { exercise: "raft", programs: &["ticks", "elects_late"], last_release: "ac5188de" },
    // Both may draw the same instance twice, so the slower of two instances can get more than 0.6 times the mean.
    Wrong { exercise: "moving_targets", programs: &["latency_average", "two_choices_actor"], last_release: "ac5188de" },
    // It says goodbye after a failure for which TLS has no alert, so the other end sees a complete conversation.
    Wrong { exercise: "secure_channel", programs: &["record_by_record"], last_release: "ac5188de" },
];

/// The name of a solution among the programs of its exercise.
const SOLUTION: &str = "solution";

struct Wrong {
    exercise: &'static str,
    programs: &'static [&'static str],
    /// The [`name`] of the last release in which they are wrong. Those of later releases have to pass.
    last_release: &'static str,
}

/// Whether this program of a release is listed as [wrong](WRONG).
fn is_wrong(release: &str, exercise: &str, program: &str) -> bool {
    let age = |release: &str| COMMITS.iter().position(|commit| name(commit) == release).expect("it is a release");
    WRONG
        .iter()
        .any(|it| it.exercise == exercise && it.programs.contains(&program) && age(release) <= age(it.last_release))
}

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
    let mut found: Vec<Specimen> = Vec::new();
    for commit in COMMITS {
        let Ok(git) = find(&context.root, commit).inspect_err(|why| meter.note(why)) else { continue };
        let release = name(commit);
        let unread =
            |why| Failure::new(format!("The release {release} can't be read: {why}\n\n`git fsck` tests the clone."));
        let files = version::of_commit(git, commit).map_err(unread)?;
        for Collection { exercise, specimens, .. } in collections {
            let Some(solution) = specimens.iter().find(|it| it.kind == Kind::Solution) else { continue };
            let correct = specimens.iter().filter(|it| matches!(it.kind, Kind::Solution | Kind::Variant(_)));
            let of_older_releases = found.iter().filter(|it| it.guest.exercise == exercise.id);
            let known = correct.chain(of_older_releases).map(Specimen::text).collect::<Result<_, _>>()?;
            let programs = missing(&files, &exercise.id, &known).map_err(unread)?;
            for (title, text) in programs.into_iter().filter(|(title, _)| !is_wrong(release, &exercise.id, title)) {
                let name = format!("{}__released_{release}_{title}", exercise.id);
                let file = context.scratch().join("specimens").join(&exercise.id).join(format!("{name}.rs"));
                files::write_if_changed(&file, &text).map_err(|error| files::cannot_write(&file, &error))?;
                let guest = Guest { name, file, ..solution.guest.clone() };
                found.push(Specimen { kind: Kind::Variant(format!("{release}:{title}")), guest, ..solution.clone() });
            }
        }
        let count = found.iter().filter(|it| it.guest.name.contains(release)).count();
        meter.note(&format!(
            "Solutions and variants of {release} that differ from today's and older ones, and run too: {count}."
        ));
    }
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
    fn a_wrong_program_is_excused_only_until_the_release_that_has_corrected_it() {
        let releases = ["6fc8994c", "b262d063", "db5df60b"];
        assert_eq!(releases.map(|release| is_wrong(release, "clock_sync", "offset_and_error")), [true, true, false]);
        assert!(is_wrong("ac5188de", "failure_detector", SOLUTION) && !is_wrong("ac5188de", "raft", SOLUTION));
    }

    #[test]
    #[ignore = "needs the git history"]
    fn a_program_that_several_releases_share_runs_once() {
        let context = Context::load().unwrap();
        if COMMITS.iter().any(|commit| find(&context.root, commit).is_err()) {
            testkit::skip_for_lack_of_history();
        }
        let (chapter, exercise) = context.course.exercise("gossip_broadcast").unwrap();
        let collections = [super::super::specimen::collect(&context, chapter, exercise).unwrap()];
        let released = collect(&context, &collections, &Meter::silent()).unwrap();
        let texts = BTreeSet::from_iter(released.iter().map(|it| it.text().unwrap()));
        assert!(!texts.is_empty());
        assert_eq!(texts.len(), released.len());
    }

    #[test]
    fn a_copy_without_the_history_is_told_that_a_release_is_skipped() {
        let scratch = Scratch::new("no-history");
        scratch.write("file", "");
        assert!(find(&scratch.0, COMMITS[0]).unwrap_err().contains("is skipped"));
        crate::instructor::handout::tests::commit(&scratch.0);
        assert!(find(&scratch.0, COMMITS[0]).is_err() && find(&scratch.0, "HEAD").is_ok());
    }
}
