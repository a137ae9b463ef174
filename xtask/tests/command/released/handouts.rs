//! Handouts and their listings. Most tests build a release's own command from git, to make a handout and to update it.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use author::prove::released;
use course::lineage::{Lineage, VersionId};
use course::version::{self, Listing, Version};
use report::Summary;
use system::git::Git;
use testkit::{Ran, recorded};

use crate::checkout::{Checkout, FLAKY_RPC, mirror, temporary};

const CLOCK: &str = "exercises/ch02-time-and-clocks/src/lamport_clock.rs";

/// What the learner of an update has written or stored, each with the folder and the name of its recording.
const WORK: [(&str, &str, &str); 4] = [
    (CLOCK, "programs", "work/lamport_clock.rs"),
    (FLAKY_RPC, "programs", "work/flaky_rpc.rs"),
    ("exercises/ch02-time-and-clocks/plays/lamport_clock.txt", "plays", "with_a_start.txt"),
    (".faultlines/progress.json", "progress", "progress.json"),
];

/// A clone of a released commit, with its command.
pub(super) struct Release {
    pub name: &'static str,
    pub root: PathBuf,
    pub program: PathBuf,
}

/// The released commits. The test is skipped unless git has all of them.
pub(super) fn commits() -> impl Iterator<Item = &'static str> {
    if released::COMMITS.iter().any(|commit| released::find(testkit::root(), commit).is_err()) {
        testkit::skip_for_lack_of_history();
    }
    released::COMMITS.into_iter()
}

impl Release {
    /// The clone is kept for the next test, and whoever has the `checkout` has it alone.
    pub fn build(commit: &'static str, checkout: &Checkout) -> Release {
        let name = released::name(commit);
        let root = temporary(name);
        let target = temporary(&format!("{name}-target"));
        fs::create_dir_all(&root).expect("the folder for tests is writable");
        let git = |args: &[&str]| Git::at(&root).text(args).unwrap_or_else(|why| panic!("git {args:?}: {why}"));
        git(&["init"]);
        git(&["fetch", "--depth=1", &testkit::root().to_string_lossy(), commit]);
        git(&["checkout", "--force", "--detach", commit]);
        git(&["clean", "--force", "-dx"]);
        // Like the checkout, it shares compiled dependencies with the original. See `Checkout::fresh` for both steps.
        if root.starts_with(testkit::root()) {
            fs::remove_dir_all(root.join(".cargo")).expect("our own folder");
        }
        let manifest = recorded::text(&root.join("Cargo.toml"));
        let manifest = manifest.replacen("\nversion = \"", &format!("\nversion = \"0.0.0-r{name}-"), 1);
        fs::write(root.join("Cargo.toml"), manifest).expect("the clone is writable");
        let mut cargo = checkout.program(env!("CARGO"), &["build", "--package", "xtask"]);
        Ran::from(cargo.current_dir(&root).env("CARGO_TARGET_DIR", &target).output().expect("cargo is there")).exits(0);
        Release { name, root, program: target.join(format!("debug/xtask{}", std::env::consts::EXE_SUFFIX)) }
    }

    /// The release's own recording, or else the shared one, or else that of the first release.
    fn recording(&self, format: &str, name: &str) -> PathBuf {
        let folders = [self.name, "", released::name(released::COMMITS[0])];
        let files = folders.map(|folder| recorded::path(format).join(folder).join(name));
        files.into_iter().find(|file| file.exists()).expect("it is recorded")
    }

    /// Puts the [`WORK`] into a learner's course.
    pub fn do_work(&self, learner: &Path) {
        WORK.iter().for_each(|(path, format, name)| recorded::copy(&self.recording(format, name), &learner.join(path)));
    }

    /// A handout in which a learner has done the [`WORK`].
    fn learner(&self) -> PathBuf {
        let folder = temporary(&format!("{}-learner", self.name));
        fs::remove_dir_all(&folder).ok();
        succeed(&self.program, &self.root, &["handout", &folder.to_string_lossy()]);
        self.do_work(&folder);
        folder
    }

    /// Fails unless the learner has their work, and apart from that the files of `new`.
    pub fn assert_updated(&self, learner: &Path, new: &Version) {
        for (path, format, name) in WORK {
            assert_eq!(recorded::text(&learner.join(path)), recorded::text(&self.recording(format, name)), "{path}");
        }
        let there = read(learner);
        let paths = new.keys().chain(there.keys()).filter(|path| WORK.iter().all(|(work, ..)| work != path));
        let differs = |path: &&String| !new.get(*path).zip(there.get(*path)).is_some_and(|(new, there)| new.is(there));
        let differing: Vec<_> = paths.filter(|path| *path != handout::LISTING).filter(differs).collect();
        assert!(differing.is_empty(), "these are not as in today's course: {differing:?}");
    }
}

#[track_caller]
pub(super) fn succeed(program: &Path, folder: &Path, args: &[&str]) {
    Ran::from(Command::new(program).args(args).current_dir(folder).output().expect("the program is there")).exits(0);
}

pub(super) fn read(folder: &Path) -> Version {
    version::of_folder(folder, |_| true).expect("our own folder")
}

/// Does an update, after which the course has to know that it comes after the version that it had. Before 0.4.0, a
/// listing named no version.
pub(super) fn assert_lineage_goes_on(listing: &Path, update: impl FnOnce()) {
    let lineage = || -> Option<Lineage> { Listing::load(listing).expect("the course has a listing").lineage };
    let before = lineage();
    update();
    let after = lineage();
    assert!(before.is_none_or(|before| after.is_some_and(|after| after.follows(&before))), "{}", listing.display());
}

/// Today's course. However little has changed since a release, an update has to remove a file, to renew an untouched
/// exercise, to leave an edited one alone, and to bring an instructor's choice of what is required.
pub(super) fn next_version() -> Checkout {
    let checkout = Checkout::apart();
    fs::remove_file(checkout.root.join("CONTRIBUTING.md")).expect("the copy is ours");
    let choice = checkout.root.join(course::required::FILE);
    fs::write(choice, "required = [\"thin_pipe\"]\n").expect("the copy is ours");
    for id in ["lamport_clock", "vector_clock"] {
        checkout.comment(&format!("harness/ch02/src/{id}/stub.rs"));
    }
    checkout
}

/// The tests take all releases through one copy of today's course, so that it is compiled once.
pub(super) fn releases(checkout: &Checkout) -> Vec<Release> {
    commits().map(|commit| Release::build(commit, checkout)).collect()
}

#[test]
#[ignore = "full tier: builds earlier releases"]
fn a_released_handout_updates_itself_to_todays_course_and_checks_the_same_work() {
    let checkout = next_version();
    let new = handout::cut(&read(&checkout.root));
    let update = ["update", &checkout.root.to_string_lossy()];
    let mut learners = Vec::new();
    for release in releases(&checkout) {
        let learner = release.learner();
        assert_lineage_goes_on(&learner.join(handout::LISTING), || succeed(&release.program, &learner, &update));
        // The release cuts the course by its own list of what students get, which has nothing that was added later.
        let mut known = new.clone();
        known.retain(|path, _| path.split('/').next().is_some_and(|top| release.root.join(top).exists()));
        // Nor does a release before 0.5.0 narrow what a plain `cargo test` covers.
        if ["6fc8994c", "4fc2b0c8", "6746643e"].contains(&release.name) {
            known.insert("Cargo.toml".to_owned(), version::File::new(checkout.read("Cargo.toml")));
        }
        // Releases since 0.7.0 take the lines about puzzles out of the README, and since 0.9.0 they adapt the rest too.
        let readme = checkout.read("README.md");
        if ["6fc8994c", "4fc2b0c8", "6746643e", "9f367629", "b262d063"].contains(&release.name) {
            known.insert("README.md".to_owned(), version::File::new(readme));
        } else if ["db5df60b", "ac5188de"].contains(&release.name) {
            let kept = readme.split_inclusive('\n').filter(|line| !line.contains("<!-- with puzzles -->"));
            known.insert("README.md".to_owned(), version::File::new(kept.collect::<String>()));
        }
        release.assert_updated(&learner, &known);
        succeed(Path::new(env!("CARGO_BIN_EXE_xtask")), &learner, &update);
        release.assert_updated(&learner, &new);
        learners.push(learner);
    }
    for learner in learners {
        // In the place of the checkout, the harness is compiled already.
        mirror(&learner, &checkout.root);
        let mut check = checkout.program(env!("CARGO"), &["xtask", "check", "lamport_clock", "--json"]);
        let summary = Ran::from(check.output().expect("cargo is there")).exits(0).json::<Summary>();
        assert_eq!(summary.exercises().next().expect("one was asked for").notes, [], "no kept play is skipped");
    }
}

#[test]
#[ignore = "full tier: builds earlier releases"]
fn a_release_and_todays_course_read_each_others_listing_of_a_handout() {
    let checkout = next_version();
    let new = handout::cut(&read(&checkout.root));
    let folder = temporary("handout");
    for release in releases(&checkout) {
        fs::remove_dir_all(&folder).ok();
        new.iter().for_each(|(path, file)| file.write(&folder.join(path)).expect("the folder for tests is writable"));
        for program in [&release.program, Path::new(env!("CARGO_BIN_EXE_xtask"))] {
            let learner = release.learner();
            succeed(program, &learner, &["update", &folder.to_string_lossy()]);
            release.assert_updated(&learner, &new);
        }
        // A handout is replaced only if its listing vouches for every file.
        succeed(&release.program, &release.root, &["handout", &folder.to_string_lossy()]);
    }
}

#[test]
#[ignore = "needs the git history"]
fn a_listing_keeps_its_lineage_and_todays_course_comes_after_it() {
    for file in recorded::all("handouts", "handout.json") {
        let listing = Listing::load(&file).unwrap_or_else(|| panic!("{} can't be read", file.display()));
        assert_eq!(recorded::parse(&listing.to_file().text()), recorded::json(&file), "{}", file.display());
        let lineage = listing.lineage.expect("it is recorded");
        assert!(lineage.follows(&Lineage::new(VersionId::new(released::COMMITS[0]))), "{}", file.display());
        let first = commits().next().expect("there are releases");
        let git = released::find(testkit::root(), first).expect("git has every release");
        assert!(Lineage::of_commit(git, "HEAD").is_some_and(|today| today.follows(&lineage)), "{}", file.display());
    }
}
