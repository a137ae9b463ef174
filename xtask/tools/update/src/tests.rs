//! A course of twelve exercises in three versions, and a learner who has edited ten of them.

use std::process::Command;

use testkit::Scratch;
use testkit::git::{commit, git};

use super::*;

mod changes;
mod deleted;
mod editors;
#[cfg(unix)]
mod links;
mod order;
mod taken_back;

const MANIFEST: &str = "exercises/ch01-one/Cargo.toml";

fn work(number: usize) -> String {
    format!("exercises/ch01-one/src/e{number}.rs")
}

/// From version to version the contract of e0 changes, the stubs of e1 and e10, and the manifest; and an exercise is added.
/// In version 2 a file becomes a folder. In version 3 the chapter of `late` has another folder, and e11 is gone.
fn course(version: usize) -> Version {
    let mut files = vec![
        ("course.toml".to_owned(), format!("only_version_{version}_knows_this = true\n")),
        (".gitignore".to_owned(), "/.faultlines\n".to_owned()),
        ("README.md".to_owned(), "the same\n".to_owned()),
        ("lessons/one.md".to_owned(), format!("lesson {version}\n")),
        (format!("harness/ch01/src/world{}", if version == 1 { "" } else { "/mod.rs" }), "world\n".to_owned()),
        (MANIFEST.to_owned(), format!("[features]\nv{version} = []\n\n[dependencies]\nserde = \"1\"\n")),
        ("solutions/ch01-one/src/e0.rs".to_owned(), format!("answer {version}\n")),
    ];
    let late = if version < 3 { "ch02-two" } else { "ch02-second" };
    files.push((format!("exercises/{late}/Cargo.toml"), "[package]\n".to_owned()));
    files.extend(
        [format!("exercises/{late}/src/late.rs"), "harness/ch02/src/late/stub.rs".to_owned()]
            .map(|it| (it, "late\n".to_owned())),
    );
    for number in (0..11 + version).filter(|number| (*number, version) != (11, 3)) {
        let stub = format!("stub {number} of {}\n", if [1, 10].contains(&number) { version } else { 1 });
        let contract = format!("trait T {{\n    fn of_{}();\n}}\n", if number == 0 { version } else { 1 });
        let room = format!("harness/ch01/src/e{number}");
        files.extend([
            (work(number), stub.clone()),
            (format!("{room}/stub.rs"), stub),
            (format!("{room}/contract.rs"), contract),
        ]);
    }
    files.into_iter().map(|(path, text)| (path, File::new(text))).collect()
}

/// Makes a folder hold this version and nothing else.
fn lay(folder: &Path, version: &Version) {
    fs::create_dir_all(folder).unwrap();
    read(folder).keys().for_each(|path| version::remove(folder, path).unwrap());
    version.iter().for_each(|(path, file)| file.write(&folder.join(path)).unwrap());
}

fn with(mut version: Version, files: &[(&str, &str)]) -> Version {
    version.extend(files.iter().map(|(path, text)| ((*path).to_owned(), File::new(*text))));
    version
}

fn write(root: &Path, files: &[(&str, &str)]) {
    files.iter().for_each(|(path, text)| File::new(*text).write(&root.join(path)).unwrap());
}

/// Ten exercises, one of which is no text; a module, notes, a course file, and a crate in the manifest.
fn edits(version: usize) -> Version {
    let mut edits: Version = (0..9).map(|number| (work(number), File::new(format!("my work {number}\r\n")))).collect();
    let late = if version < 3 { "ch02-two" } else { "ch02-second" };
    edits.insert(format!("exercises/{late}/src/late.rs"), File::new(&b"not \xff text"[..]));
    edits.insert(format!("exercises/{late}/src/late/part.rs"), File::new("my module"));
    edits.insert("lessons/notes.md".to_owned(), File::new("my notes"));
    edits.insert("README.md".to_owned(), File::new("my name"));
    edits.insert(MANIFEST.to_owned(), File::new(course(version)[MANIFEST].text() + "mine = \"1\"\n"));
    edits
}

fn edit(root: &Path) {
    edits(1).iter().for_each(|(path, file)| file.write(&root.join(path)).unwrap());
}

fn args(from: Option<&Path>) -> UpdateArgs {
    UpdateArgs { from: from.map(Path::to_owned), ..UpdateArgs::default() }
}

fn update(root: &Path, from: Option<&Path>) -> String {
    let update = Update::prepare(root, &args(from)).unwrap_or_else(|failure| panic!("{failure}"));
    update.map_or("merged before".to_owned(), |update| update.carry_out().unwrap())
}

fn replace(root: &Path, from: &Path) -> String {
    let update = Update::prepare(root, &UpdateArgs { replace: true, ..args(Some(from)) }).unwrap();
    update.expect("there is something to do").carry_out().unwrap()
}

#[track_caller]
fn refusal(root: &Path, from: Option<&Path>) -> String {
    let before = read(root);
    let refusal = run(root, &args(from)).expect_err("it is refused").to_string();
    assert_eq!(read(root), before);
    assert!(!root.join(WORK).exists());
    refusal
}

/// The report that an update has named.
fn report(root: &Path, told: &str) -> String {
    let path = told.split_whitespace().find(|word| word.ends_with("/report.txt")).expect(told);
    fs::read_to_string(root.join(path)).unwrap()
}

/// The disk has exactly this version with the learner's edits, and they were told what is new.
fn assert_updated(root: &Path, mut expected: Version, version: usize, told: &str) {
    expected.extend(edits(version));
    let texts = |files: &Version| {
        files.iter().map(|(path, file)| (path.clone(), file.bytes.escape_ascii().to_string())).collect::<Vec<_>>()
    };
    assert_eq!(texts(&read(root)), texts(&expected), "{told}");
    assert!(told.contains("The contract or the stub of 2 of them has changed") && told.lines().count() <= 21, "{told}");
    let report = report(root, told);
    assert!(!told.contains("was replaced by") && !told.contains("not committed"), "{told}");
    let named = |end: &str| {
        fs::read_to_string(root.join(report.split_whitespace().find(|word| word.ends_with(end)).unwrap())).unwrap()
    };
    assert_eq!(named("Z/e0.rs"), "my work 0\r\n");
    assert!(named("Z/e0.diff").contains(&format!("-    fn of_{}();", version - 1)));
    assert!(named("Z/e1.diff").contains(&format!("+stub 1 of {version}\n")));
    assert!(!root.join(WORK).exists());
    assert_eq!(root.join("exercises/ch02-two").exists(), version < 3);
}

/// The course's repository, and the learner's clone of version 1 with the edits.
fn cloned(scratch: &Scratch) -> (PathBuf, PathBuf) {
    let theirs = scratch.0.join("theirs");
    let mine = scratch.0.join("mine");
    lay(&theirs, &course(1));
    commit(&theirs);
    git(&scratch.0, "-c core.autocrlf=false clone --quiet theirs mine");
    edit(&mine);
    (theirs, mine)
}

/// The learner's handout of version 1 with the edits, and a folder with that of version 2.
fn handed_out(scratch: &Scratch) -> (PathBuf, PathBuf) {
    let theirs = scratch.0.join("theirs");
    let mine = scratch.0.join("mine");
    lay(&mine, &handout::cut(&course(1)));
    edit(&mine);
    lay(&theirs, &handout::cut(&course(2)));
    (theirs, mine)
}

#[test]
fn from_git_work_that_is_not_committed_stays_and_is_all_that_git_shows() {
    let scratch = Scratch::new("update-git");
    let (theirs, mine) = cloned(&scratch);
    for version in [2, 3] {
        lay(&theirs, &course(version));
        commit(&theirs);
        assert_updated(&mine, course(version), version, &update(&mine, None));
        assert_eq!(git(&mine, "rev-parse HEAD"), git(&theirs, "rev-parse HEAD"));
        assert_eq!(git(&mine, "status --porcelain -uall").lines().count(), edits(version).len());
    }
    assert_eq!(update(&mine, None), "merged before");
}

#[test]
fn from_git_work_that_is_committed_stays_and_a_pull_has_nothing_left_to_do() {
    let scratch = Scratch::new("update-commits");
    let (theirs, mine) = cloned(&scratch);
    commit(&mine);
    for (version, name) in [(2, "origin/main"), (3, "v3")] {
        lay(&theirs, &course(version));
        commit(&theirs);
        git(&theirs, &format!("tag v{version}"));
        let before = git(&mine, "rev-parse HEAD");
        assert_updated(&mine, course(version), version, &update(&mine, Some(Path::new(name))));
        assert_eq!(git(&mine, "log -1 --format=%P"), format!("{before} {}", git(&theirs, "rev-parse HEAD")));
        assert_eq!(git(&mine, "status --porcelain").lines().find(|line| !line.contains("ch02-")), None);
    }
}

#[test]
fn a_handout_in_a_repository_with_another_history_is_updated_from_git() {
    let scratch = Scratch::new("update-template");
    let (theirs, mine) = handed_out(&scratch);
    commit(&theirs);
    commit(&mine);
    git(&mine, "remote add course ../theirs");
    assert_updated(&mine, handout::cut(&course(2)), 2, &update(&mine, Some(Path::new("course/main"))));
    assert_eq!(git(&mine, "status --porcelain"), "");
}

#[test]
fn a_handout_is_updated_from_a_folder_and_then_from_an_archive() {
    let scratch = Scratch::new("update-archive");
    let (theirs, mine) = handed_out(&scratch);
    let told = update(&mine, Some(&theirs));
    assert!(told.contains("updated: e10\n") && told.contains("New: e12\n"), "{told}");
    assert_updated(&mine, handout::cut(&course(2)), 2, &told);
    // The whole course, of which a handout takes no solutions.
    lay(&theirs, &course(3));
    assert!(
        Command::new("tar").args(["-czf", "3.tar.gz", "theirs"]).current_dir(&scratch.0).status().unwrap().success()
    );
    let archive = scratch.0.join("3.tar.gz");
    let told = update(&mine, Some(&archive));
    let mut expected = handout::cut(&course(3));
    let listing = Listing::load(&mine.join(handout::LISTING)).unwrap();
    assert_eq!(Listing { lineage: None, ..listing.clone() }.to_file(), expected[handout::LISTING]);
    expected.insert(handout::LISTING.to_owned(), listing.to_file());
    assert_updated(&mine, expected, 3, &told);
    assert_eq!(update(&mine, Some(&archive)), "You have this version of the course already.\n");
}

#[test]
fn an_update_that_is_stopped_after_any_step_is_finished_by_the_next() {
    for version in [2, 3] {
        for count in 0.. {
            let scratch = Scratch::new("update-stopped");
            let (theirs, mine) = handed_out(&scratch);
            if version == 3 {
                update(&mine, Some(&theirs));
                lay(&theirs, &handout::cut(&course(3)));
            }
            let first = Update::prepare(&mine, &args(Some(&theirs))).unwrap().unwrap();
            first.take_steps(count).unwrap();
            assert_updated(&mine, handout::cut(&course(version)), version, &update(&mine, None));
            if count == first.plan.steps.len() {
                break;
            }
        }
    }
}

#[test]
fn the_run_that_finishes_a_stopped_update_says_what_one_run_would_have_said() {
    let changelog = "## 9.0.0\n\n### If you are a learner\n\n- Check your otters.\n";
    let mut in_one_go = None;
    for count in 0.. {
        let scratch = Scratch::new("update-news");
        let (theirs, mine) = handed_out(&scratch);
        lay(&theirs, &handout::cut(&with(course(2), &[(news::CHANGELOG, changelog)])));
        version::remove(&mine, "lessons/one.md").unwrap();
        let first = Update::prepare(&mine, &args(Some(&theirs))).unwrap().unwrap();
        first.take_steps(count).unwrap();
        let told = update(&mine, None);
        assert!(told.contains("9.0.0: Check your otters.") && told.contains("New: e12\n"), "{told}");
        let (said, _folders) = told.split_once("All details").unwrap();
        assert_eq!(said, in_one_go.get_or_insert_with(|| said.to_owned()), "after {count} steps");
        if count == first.plan.steps.len() {
            break;
        }
    }
}

#[test]
fn what_both_have_changed_is_refused_or_on_request_replaced_and_the_learners_is_kept() {
    let scratch = Scratch::new("update-both");
    let (theirs, mine) = handed_out(&scratch);
    let both = ["lessons/one.md", MANIFEST, "harness/ch01/src/world"];
    both.iter().for_each(|path| File::new("mine").write(&mine.join(path)).unwrap());
    let refusal = refusal(&mine, Some(&theirs));
    assert!(both.iter().all(|path| refusal.contains(path)) && refusal.contains("theirs --replace\n"), "{refusal}");
    let told = report(&mine, &replace(&mine, &theirs));
    for path in both {
        let kept = told.split_whitespace().find(|word| word.ends_with(&format!("Z/{path}"))).expect(path);
        assert_eq!(fs::read_to_string(mine.join(kept)).unwrap(), "mine");
        assert_eq!(read(&mine).get(path), course(2).get(path));
    }
}

#[test]
fn a_copy_that_does_not_know_its_version_loses_nothing_and_gets_no_solutions_back() {
    let scratch = Scratch::new("update-unknown");
    let theirs = scratch.0.join("theirs");
    let mine = scratch.0.join("mine");
    lay(&mine, &course(1));
    edit(&mine);
    fs::remove_dir_all(mine.join("solutions")).unwrap();
    File::new("stub 10 of 1\r\n").write(&mine.join(work(10))).unwrap();
    File::new("mine").write(&mine.join(work(11))).unwrap();
    lay(&theirs, &course(3));
    let told = update(&mine, Some(&theirs));
    let now = read(&mine);
    let kept = read(&mine.join(told.split_whitespace().last().unwrap()));
    for (path, file) in edits(1) {
        assert!(now.get(&path) == Some(&file) || kept.get(&path) == Some(&file), "{path}");
    }
    assert_eq!([0, 10, 11].map(|it| now[&work(it)].text()), ["my work 0\n", "stub 10 of 3\n", "mine"]);
    assert!(report(&mine, &told).contains("e11.rs\n  is no longer an exercise"), "{told}");
    assert!(!mine.join("solutions").exists());
}

#[test]
fn a_commit_with_solved_exercises_is_not_called_merged() {
    let scratch = Scratch::new("update-solved");
    let (theirs, mine) = cloned(&scratch);
    File::new("work from another machine").write(&theirs.join(work(10))).unwrap();
    commit(&theirs);
    let before = git(&mine, "rev-parse HEAD");
    assert!(update(&mine, None).contains("that commit has solved exercises"));
    assert_eq!(git(&mine, "rev-parse HEAD"), before);
}

#[test]
fn what_is_no_course_changes_nothing() {
    let scratch = Scratch::new("update-refused");
    let (_, mine) = handed_out(&scratch);
    scratch.write("other/course.toml", "");
    scratch.write("broken.tar.gz", "half a download");
    let before = read(&mine);
    for (from, says) in
        [("other", "no course in it"), ("broken.tar.gz", "can't be unpacked"), ("gone", "not a file or folder")]
    {
        let told = Update::prepare(&mine, &args(Some(&scratch.0.join(from)))).err().unwrap().to_string();
        assert!(told.contains(says) && told.contains("Name the new version"), "{told}");
    }
    assert!(Update::prepare(&mine, &args(None)).err().unwrap().to_string().contains("tracks no git branch"));
    assert_eq!(read(&mine), before);
}

#[test]
fn the_choice_of_what_is_required_comes_and_goes_with_a_handout_and_outlasts_any_other_version() {
    let scratch = Scratch::new("update-required");
    let (theirs, mine) = handed_out(&scratch);
    let choice_after = |new: &Version| {
        lay(&theirs, new);
        update(&mine, Some(&theirs));
        fs::read_to_string(mine.join(required::FILE)).ok()
    };
    for text in ["a choice", "another choice"] {
        let mut chosen = course(2);
        chosen.insert(required::FILE.to_owned(), File::new(text));
        assert_eq!(choice_after(&handout::cut(&chosen)).as_deref(), Some(text));
    }
    assert_eq!(choice_after(&course(3)).as_deref(), Some("another choice"));
    assert_eq!(choice_after(&handout::cut(&course(3))), None);
}

#[test]
fn an_instructor_keeps_the_choice_of_what_is_required_and_their_own_lectures() {
    const PLAN: &str = "lessons/src/lectures/mine.md";
    for is_from_git in [true, false] {
        let scratch = Scratch::new("update-chosen");
        let (theirs, mine) = cloned(&scratch);
        File::new("my choice").write(&mine.join(required::FILE)).unwrap();
        File::new("my plan").write(&mine.join(PLAN)).unwrap();
        commit(&mine);
        lay(&theirs, &course(2));
        commit(&theirs);
        update(&mine, (!is_from_git).then_some(theirs.as_path()));
        assert_eq!(
            [required::FILE, PLAN, "lessons/one.md"].map(|path| read(&mine)[path].text()),
            ["my choice", "my plan", "lesson 2\n"]
        );
    }
}

fn read(folder: &Path) -> Version {
    version::of_folder(folder, |_| true).unwrap()
}
