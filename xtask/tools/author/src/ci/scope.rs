//! Which of the course's tests a run has: those of some tiers, or those that a change can reach.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

use course::{Context, Course, cargo_lock};
use system::Failure;
use system::git::Git;

use super::tier::Tier;
use crate::cli::CiArgs;

/// The folders of the slow tests and of their inputs.
const OF_SLOW_TESTS: [&str; 6] = [
    "xtask/tools/book/tests/site",
    "xtask/tests/command",
    "xtask/tests/installed",
    "xtask/tests/released",
    "xtask/tools/class/specimens",
    "xtask/tools/class/tests/hostile",
];

/// Files in these folders that list every exercise. Quick tests hold the names in them.
const LISTS: [&str; 6] = ["boxes.txt", "exercises.txt", "links.txt", "pages.txt", "stages.txt", "storage.json"];

/// What a run does, besides building the tests.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Scope {
    pub first_tier: FirstTier,
    /// The slow tests run up to this tier.
    pub last_tier: Tier,
    /// Whether only a sample of the mutants is proven, and none in the jail.
    pub is_sampled: bool,
    /// Whether rustfmt and clippy run.
    pub lints: bool,
    /// Whose specimens are proven, also in the jail.
    pub proven: Exercises,
    pub deep: bool,
}

/// How much of the first tier runs. With its tests come the stubs, the book and the solutions.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) enum FirstTier {
    Included,
    /// Only what `cargo xtask test` may have left out.
    WithoutQuickTests,
    Omitted,
}

/// Some of the course's exercises.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) enum Exercises {
    None,
    /// At least one, by id.
    These(BTreeSet<String>),
    All,
}

impl Exercises {
    /// The arguments by which `prove` gets them; `None` if it has nothing to do.
    pub fn as_arguments(&self) -> Option<Vec<&str>> {
        match self {
            Exercises::None => None,
            Exercises::These(ids) => Some(ids.iter().map(String::as_str).collect()),
            Exercises::All => Some(Vec::new()),
        }
    }
}

impl Scope {
    pub fn of_test() -> Scope {
        let proven = Exercises::None;
        Scope {
            first_tier: FirstTier::Included,
            last_tier: Tier::First,
            is_sampled: false,
            lints: false,
            proven,
            deep: false,
        }
    }

    pub fn of_ci(args: &CiArgs) -> Scope {
        Scope {
            first_tier: if args.rest { FirstTier::WithoutQuickTests } else { FirstTier::Included },
            last_tier: if args.push { Tier::Push } else { Tier::Full },
            is_sampled: args.push,
            lints: true,
            proven: Exercises::All,
            deep: args.deep,
        }
    }

    /// This scope once `cargo xtask test` has passed the whole first tier.
    pub fn after_first_tier(self) -> Scope {
        match self.first_tier {
            FirstTier::WithoutQuickTests => Scope { first_tier: FirstTier::Omitted, ..self },
            FirstTier::Included | FirstTier::Omitted => self,
        }
    }

    /// The options of `cargo xtask prove`. An exercise that is named has changed, so all its mutants get the earlier stages.
    pub fn options_of_prove(&self) -> &'static [&'static str] {
        match self.proven {
            _ if self.deep => &["--seeds", "3"],
            _ if self.is_sampled => &["--seeds", "1", "--quick", "--sample"],
            Exercises::All => &["--seeds", "1", "--quick"],
            Exercises::These(_) | Exercises::None => &["--seeds", "1"],
        }
    }

    /// The options of the proof in the jail; `None` if it does not run. The tests of the full tier grade the solutions of
    /// the syllabuses there, with all checks.
    pub fn options_of_the_jail(&self) -> Option<&'static [&'static str]> {
        match self.last_tier {
            _ if self.is_sampled => None,
            _ if self.deep => Some(&["--deep"]),
            Tier::Full => Some(&["--beside-syllabuses"]),
            Tier::First | Tier::Push => Some(&[]),
        }
    }

    /// Leaves out the slow tests and the specimens that no change since this commit can reach. Returns a line that says
    /// what remains.
    ///
    /// # Errors
    /// If git can't say what has changed.
    pub fn narrow(&mut self, context: &Context, since: Option<&str>) -> Result<String, Failure> {
        let (base, paths) = changes(&context.root, since)?;
        let mut ids = BTreeSet::new();
        for path in &paths {
            let Some(reached) = reach(&context.course, path) else {
                return Ok(format!("Everything is proven: {path} has changed since {base}.\n"));
            };
            ids.extend(reached);
        }
        let has_slow_tests = OF_SLOW_TESTS.iter().any(|folder| names_any(&context.root.join(folder), &ids));
        if !has_slow_tests {
            self.last_tier = Tier::First;
        }
        let told = if ids.is_empty() { "no exercise".to_owned() } else { Vec::from_iter(ids.clone()).join(", ") };
        self.proven = if ids.is_empty() { Exercises::None } else { Exercises::These(ids) };
        let slow = if has_slow_tests { "The slow tests run too" } else { "The slow tests are left out" };
        Ok(format!("The changes since {base} reach {told}. {slow}.\n"))
    }
}

/// The commit that is compared with, and the paths that differ from it: committed, uncommitted or untracked. Without a
/// name, it is where this branch has left its upstream, or else the last commit.
pub(super) fn changes(root: &Path, since: Option<&str>) -> Result<(String, Vec<String>), Failure> {
    let failed = |why: String| {
        Failure::new(format!(
            "git can't say what has changed: {why}\n\nName a commit or a branch, as in `--changed main`, or leave \
             --changed out."
        ))
    };
    let git = Git::repository(root).ok_or_else(|| failed("this folder is not a repository".to_owned()))?;
    let other = since.map(str::to_owned).or_else(|| git.commit("@{upstream}")).unwrap_or_else(|| "HEAD".to_owned());
    let base = git.text(&["merge-base", "--end-of-options", &other, "HEAD"]).map_err(failed)?;
    let changed = git.text(&["diff", "--name-only", "--no-renames", "-z", &base, "--"]).map_err(failed)?;
    let new = git.text(&["ls-files", "--others", "--exclude-standard", "-z"]).map_err(failed)?;
    let paths = changed.split('\0').chain(new.split('\0')).filter(|path| !path.is_empty());
    let counts = |path: &&str| {
        let versions =
            || git.text(&["show", &format!("{base}:{path}")]).ok().zip(fs::read_to_string(root.join(path)).ok());
        *path != "Cargo.lock" || !versions().is_some_and(|(old, new)| only_adds_or_removes_packages(&old, &new))
    };
    Ok((base.chars().take(8).collect(), paths.filter(counts).map(str::to_owned).collect()))
}

/// Whether one of two lock files has all packages of the other unchanged, as when a learner has made or deleted a project.
/// Then the crates that both have are built as before.
fn only_adds_or_removes_packages(old: &str, new: &str) -> bool {
    let [old, new] = [old, new].map(|lock| BTreeSet::from_iter(cargo_lock::sections(lock)));
    old.is_subset(&new) || new.is_subset(&old)
}

/// The exercises whose proof this file can change; `None` if it may change anything.
fn reach(course: &Course, path: &str) -> Option<Vec<String>> {
    // An exercise, and those that have it as a layer.
    let one = |id: &str| {
        let all = course.chapters.iter().flat_map(|chapter| &chapter.exercises).map(|exercise| exercise.id.clone());
        let uses_it = |other: &String| other == id || course.written_as(other).iter().any(|(_, it)| it.id == id);
        course.exercise(id).map(|_| all.filter(uses_it).collect())
    };
    match path.split('/').collect::<Vec<_>>()[..] {
        // Quick tests read these.
        ["docs", ..] | ["lessons", "src" | "problems" | "rules", ..] | ["solutions", "paper", ..] => Some(Vec::new()),
        // A learner's own.
        ["projects", ..] => Some(Vec::new()),
        ["lessons", "plays", file] => one(file.strip_suffix(".toml")?),
        ["lessons", "plays", "recorded", id, _] => one(id),
        [page] if page.ends_with(".md") => Some(Vec::new()),
        ["harness", _, "src", id, "specimens", ..] => one(id),
        // The exercises of a chapter may use each other's code. No chapter uses another.
        ["harness", chapter, "src", _, ..] => {
            Some(course.chapter(chapter)?.exercises.iter().map(|exercise| exercise.id.clone()).collect())
        }
        ["solutions" | "exercises", _, "src", file] => one(file.strip_suffix(".rs")?),
        _ => None,
    }
}

/// Whether a file in this folder has one of these ids in its name or text.
fn names_any(path: &Path, ids: &BTreeSet<String>) -> bool {
    if path.is_dir() {
        return fs::read_dir(path).into_iter().flatten().flatten().any(|entry| names_any(&entry.path(), ids));
    }
    let name = path.file_name().unwrap_or_default().to_string_lossy();
    let text = format!("{name} {}", String::from_utf8_lossy(&fs::read(path).unwrap_or_default()));
    !LISTS.contains(&&*name) && ids.iter().any(|id| text.contains(id))
}

#[cfg(test)]
mod tests {
    use testkit::Scratch;

    use super::*;

    #[test]
    fn each_test_is_in_test_or_in_the_rest_and_not_in_both() {
        let tiers = |scope: Scope| (scope.first_tier != FirstTier::Omitted, scope.last_tier);
        let rest = Scope::of_ci(&CiArgs { rest: true, ..CiArgs::default() });
        assert_eq!(rest.first_tier, FirstTier::WithoutQuickTests);
        let of_ci = |rest, push| tiers(Scope::of_ci(&CiArgs { rest, push, ..CiArgs::default() }).after_first_tier());
        assert_eq!(tiers(Scope::of_test()), (true, Tier::First));
        assert_eq!([of_ci(true, true), of_ci(true, false)], [(false, Tier::Push), (false, Tier::Full)]);
        assert_eq!([of_ci(false, true), of_ci(false, false)], [(true, Tier::Push), (true, Tier::Full)]);
    }

    #[test]
    fn what_a_run_leaves_to_others_is_not_left_out_of_a_deep_one_or_a_narrow_one() {
        let options =
            |scope: &Scope| [scope.options_of_prove(), scope.options_of_the_jail().unwrap()].concat().join(" ");
        let usual = Scope::of_ci(&CiArgs::default());
        assert_eq!(options(&usual), "--seeds 1 --quick --beside-syllabuses");
        assert_eq!(options(&Scope { deep: true, ..usual.clone() }), "--seeds 3 --deep");
        let proven = Exercises::These(["raft".to_owned()].into());
        assert_eq!(options(&Scope { proven, last_tier: Tier::First, ..usual }), "--seeds 1");
        let push = Scope::of_ci(&CiArgs { push: true, ..CiArgs::default() });
        assert_eq!((push.options_of_prove().last(), push.options_of_the_jail()), (Some(&"--sample"), None));
    }

    #[test]
    fn a_path_reaches_its_exercise_its_chapter_nothing_or_everything() {
        let course = Context::load().unwrap().course;
        let reached = |path| reach(&course, path).map(|ids| ids.join(" "));
        assert_eq!(reached("harness/ch09/src/saga/specimens/mutants.toml").as_deref(), Some("saga"));
        assert_eq!(reached("solutions/ch09-transactions/src/saga.rs").as_deref(), Some("saga"));
        assert_eq!(reached("lessons/plays/saga.toml").as_deref(), Some("saga"));
        assert_eq!(reached("lessons/plays/recorded/flaky_rpc/a_run.json").as_deref(), Some("flaky_rpc"));
        assert!(reached("harness/ch09/src/saga/rules/mod.rs").unwrap().starts_with("two_phase_commit saga "));
        for path in ["README.md", "docs/run.md", "lessons/src/ch09/saga.md", "projects/mine/src/lib.rs"] {
            assert_eq!(reached(path).as_deref(), Some(""), "{path}");
        }
        let unknown = ["Cargo.lock", "harness/src/lib.rs", "harness/engine/src/x.rs", "xtask/tools/book/src/lib.rs"];
        for path in unknown.into_iter().chain(["solutions/ch09-transactions/src/lib.rs", "harness/ch09/Cargo.toml"]) {
            assert_eq!(reached(path), None, "{path}");
        }
    }

    #[test]
    fn no_chapter_depends_on_another() {
        let Context { root, course, .. } = Context::load().unwrap();
        for chapter in course.chapters.iter().filter(|chapter| !chapter.exercises.is_empty()) {
            let manifest = fs::read_to_string(root.join("harness").join(&chapter.id).join("Cargo.toml")).unwrap();
            let is_used = |id: &str| manifest.lines().any(|line| line.starts_with(id));
            assert!(!course.chapters.iter().any(|other| is_used(&other.id)), "{}: see `reach`", chapter.id);
        }
    }

    #[test]
    fn committed_edited_and_new_files_all_count_as_changed() {
        let scratch = Scratch::new("changed");
        let git = |line: &str| {
            let args = ["-c", "user.name=A", "-c", "user.email=a@example.org", "-c", "commit.gpgsign=false"];
            Git::at(&scratch.0).text(&args.into_iter().chain(line.split(' ')).collect::<Vec<_>>()).unwrap()
        };
        let context = Context { root: scratch.0.clone(), ..Context::load().unwrap() };
        let narrowed = |since| {
            let mut scope = Scope::of_ci(&CiArgs::default());
            scope
                .narrow(&context, since)
                .map(|_| (scope.proven.as_arguments().map(|ids| ids.join(" ")), scope.last_tier > Tier::First))
        };
        scratch.write("xtask/tests/command/one.rs", "raft");
        scratch.write("xtask/tests/released/exercises.txt", "saga");
        let lock = |packages: &[&str]| {
            scratch.write(
                "Cargo.lock",
                Vec::from_iter(packages.iter().map(|it| format!("[[package]]\n{it}\n"))).join("\n"),
            );
        };
        lock(&["rand 1", "sim"]);
        ["init", "add .", "commit -m one", "tag one"].into_iter().for_each(|line| drop(git(line)));
        assert_eq!(narrowed(None).unwrap(), (None, false));

        lock(&["rand 2", "sim"]);
        assert_eq!(narrowed(None).unwrap(), (Some(String::new()), true), "everything");
        lock(&["my_project", "rand 1", "sim"]);
        assert_eq!(narrowed(None).unwrap(), (None, false));

        scratch.write("solutions/a/src/saga.rs", "");
        assert_eq!(narrowed(None).unwrap(), (Some("saga".to_owned()), false));
        ["add .", "commit -m two"].into_iter().for_each(|line| drop(git(line)));
        scratch.write("solutions/a/src/raft.rs", "");
        assert_eq!(narrowed(Some("one")).unwrap(), (Some("raft saga".to_owned()), true));

        scratch.write("xtask/tests/command/one.rs", "edited");
        assert_eq!(narrowed(None).unwrap(), (Some(String::new()), true), "everything");
        assert!(narrowed(Some("nowhere")).unwrap_err().to_string().contains("Name a commit or a branch"));
    }
}
