//! An update keeps what the user has added to the course or changed in it, or else changes nothing.

use super::*;

const LESSON: &str = "lessons/long.md";
const OWN_STUB: &str = "harness/ch01/src/own/stub.rs";
const OWN_WORK: &str = "exercises/ch01-one/src/own.rs";

/// A course in which each version changes the first line of a lesson, and appends to the list in `course.toml`.
fn growing(version: usize) -> Version {
    let list: String = (1..=version).map(|number| format!("  \"v{number}\",\n")).collect();
    with(course(1), &[(LESSON, &format!("{version}\nb\nc\n")), ("course.toml", &format!("ids = [\n{list}]\n"))])
}

/// An instructor's exercise, a chapter, an assignment and a change of a lesson, all in version 1.
const OWN: [(&str, &str); 6] = [
    ("course.toml", "ids = [\n  \"v1\",\n  \"own\",\n]\n"),
    (LESSON, "1\nb\nmine\n"),
    (OWN_STUB, "stub"),
    (OWN_WORK, "stub"),
    ("exercises/ch11-mine/Cargo.toml", "[package]\n"),
    ("lessons/week-01.toml", "mine"),
];

#[track_caller]
fn assert_merged(root: &Path, version: usize) {
    let list = growing(version)["course.toml"].text().replace("]\n", "  \"own\",\n]\n");
    let lesson = format!("{version}\nb\nmine\n");
    assert_eq!(read(root), with(with(growing(version), &OWN), &[("course.toml", &list), (LESSON, &lesson)]));
}

/// The course's repository at version 2, and a clone of version 1 with the [`OWN`] files, which are not committed.
fn instructor(scratch: &Scratch) -> (PathBuf, PathBuf) {
    let [theirs, mine] = ["theirs", "mine"].map(|name| scratch.path(name));
    lay(&theirs, &growing(1));
    commit(&theirs);
    git(&scratch.0, "-c core.autocrlf=false clone --quiet -c user.name=Ann -c user.email=a@example.org theirs mine");
    write(&mine, &OWN);
    lay(&theirs, &growing(2));
    commit(&theirs);
    (theirs, mine)
}

#[test]
fn own_changes_are_merged_from_git_a_clone_and_an_archive_in_one_update_after_another() {
    for source in ["git", "clone", "archive"] {
        let scratch = Scratch::new("changes-sources");
        let (theirs, mine) = instructor(&scratch);
        commit(&mine);
        for version in [2, 3] {
            if version == 3 {
                lay(&theirs, &growing(3));
                commit(&theirs);
            }
            lay(&scratch.path("archive"), &growing(version));
            let from = [("clone", &theirs), ("archive", &scratch.path("archive"))].map(|(it, at)| (it, at.clone()));
            let told = update(&mine, from.iter().find(|(it, _)| *it == source).map(|(_, at)| at.as_path()));
            assert!(told.contains("Merged with your changes: course.toml, lessons/long.md\n"), "{source}: {told}");
            assert_merged(&mine, version);
            assert_eq!(git(&mine, "status --porcelain").is_empty(), source == "git");
        }
    }
}

#[test]
fn a_commit_that_may_have_the_users_work_vouches_for_no_removal() {
    let scratch = Scratch::new("changes-guessed");
    let [theirs, mine] = ["theirs", "mine"].map(|name| scratch.path(name));
    let notes = [("lessons/notes.md", "mine"), ("exercises/ch01-one/src/e0/part.rs", "mine")];
    lay(&mine, &with(growing(1), &notes));
    commit(&mine);
    lay(&theirs, &growing(2));
    assert!(update(&mine, Some(&theirs)).contains("Your copy's version was unknown"));
    assert_eq!(read(&mine), with(growing(2), &notes));
}

#[test]
fn the_merge_commit_has_no_change_that_was_not_committed() {
    let scratch = Scratch::new("changes-uncommitted");
    let (_, mine) = instructor(&scratch);
    git(&mine, &format!("commit --quiet --no-gpg-sign --message=lesson {LESSON}"));
    update(&mine, None);
    assert_merged(&mine, 2);
    assert_eq!(git(&mine, &format!("show HEAD:{LESSON}")), "2\nb\nmine");
    assert_eq!(git(&mine, "show HEAD:course.toml"), growing(2)["course.toml"].text().trim_end());
}

#[test]
fn a_stopped_update_merges_nothing_twice() {
    for count in 0..=2 {
        let scratch = Scratch::new("changes-stopped");
        let (_, mine) = instructor(&scratch);
        Update::prepare(&mine, &args(None)).unwrap().unwrap().take_steps(count).unwrap();
        update(&mine, None);
        assert_merged(&mine, 2);
    }
}

#[test]
fn a_listing_without_the_texts_needs_the_git_history() {
    let scratch = Scratch::new("changes-listed");
    let [theirs, mine] = ["theirs", "mine"].map(|name| scratch.path(name));
    lay(&mine, &growing(1));
    Listing::of(&growing(1)).to_file().write(&mine.join(LISTING)).unwrap();
    commit(&mine);
    write(&mine, &OWN);
    lay(&theirs, &growing(2));
    fs::rename(mine.join(".git"), scratch.path("history")).unwrap();
    assert!(
        refusal(&mine, Some(&theirs)).contains("course.toml\n  You and the update both changed it, and git has no")
    );
    fs::rename(scratch.path("history"), mine.join(".git")).unwrap();
    for version in [2, 3] {
        lay(&theirs, &growing(version));
        update(&mine, Some(&theirs));
        assert_merged(&mine, version);
    }
}

#[test]
fn a_conflict_changes_nothing_and_replacing_it_keeps_the_other_entries_of_a_list() {
    let scratch = Scratch::new("changes-conflict");
    let (theirs, mine) = instructor(&scratch);
    write(&theirs, &[("course.toml", "ids = [\n  \"first\",\n]\n")]);
    write(&mine, &[("course.toml", "ids = [\n  \"one\",\n]\nmine = 1\n")]);
    assert!(
        refusal(&mine, Some(&theirs))
            .contains("course.toml\n  Your changes and the update touch the same lines, at line 2.")
    );
    replace(&mine, &theirs);
    assert_eq!(read(&mine)["course.toml"].text(), "ids = [\n  \"first\",\n]\nmine = 1\n");
}

#[test]
fn a_key_stays_in_its_table_or_the_update_stops_also_in_a_file_from_windows() {
    let scratch = Scratch::new("changes-table");
    let (theirs, mine) = instructor(&scratch);
    let own = growing(1)["course.toml"].text() + "mine = 1\n";
    write(&mine, &[("course.toml", &format!("\u{feff}{}", own.replace('\n', "\r\n")))]);
    write(&theirs, &[("course.toml", "[all]\nids = [\n  \"v1\",\n]\n")]);
    let refused = refusal(&mine, Some(&theirs));
    assert!(
        refused.contains("course.toml\n  Merging it with the course's changes would move or change `mine`."),
        "{refused}"
    );
    write(&theirs, &[("course.toml", "# Two\nids = [\n  \"v1\",\n]\n[budget]\n")]);
    update(&mine, Some(&theirs));
    assert_eq!(read(&mine)["course.toml"].text(), format!("\u{feff}# Two\n{own}[budget]\n"));
}

#[test]
fn an_exercise_is_not_removed_by_a_version_that_may_never_have_had_it() {
    let scratch = Scratch::new("changes-exercise");
    let [theirs, class, unlisted, student] = ["theirs", "class", "unlisted", "student"].map(|name| scratch.path(name));
    lay(&theirs, &growing(2));
    lay(&unlisted, &with(growing(1), &OWN));
    lay(&student, &handout::cut(&with(growing(1), &OWN)));
    write(&student, &[(OWN_WORK, "solved")]);
    for root in [&unlisted, &student] {
        assert!(refusal(root, Some(&theirs)).contains("own\n  The new version does not have this exercise"));
    }
    let next = handout::cut(&with(course(2), &OWN));
    lay(&class, &next);
    update(&student, Some(&class));
    assert_eq!(read(&student), with(next, &[(OWN_WORK, "solved")]));
}

#[test]
fn an_untouched_exercise_keeps_the_stub_that_its_instructor_has_changed() {
    let scratch = Scratch::new("changes-stub");
    let (_, mine) = instructor(&scratch);
    write(&mine, &[("harness/ch01/src/e2/stub.rs", "easier"), (&work(2), "easier")]);
    update(&mine, None);
    assert_eq!(read(&mine)[&work(2)].text(), "easier");
}

#[test]
fn a_copy_of_a_chapters_folder_is_not_taken_for_the_chapter() {
    let scratch = Scratch::new("changes-copy");
    let (theirs, mine) = handed_out(&scratch);
    let copy = [("exercises/ch01-one 2/Cargo.toml", "copy"), ("exercises/ch01-one 2/src/e10.rs", "an attempt")];
    write(&mine, &copy);
    assert_updated(&mine, with(read(&theirs), &copy), 2, &update(&mine, Some(&theirs)));
}

/// A workspace in which the package `b` may ask for features of `a`.
fn packages(features_of_a: &str, features_of_b: &str) -> Version {
    let manifest = |name, features| format!("[package]\nname = '{name}'\nedition = '2024'\n[features]\n{features}\n");
    let of_b = manifest("b", features_of_b) + "[dependencies]\na = { path = '../a' }\n";
    let files = [
        ("Cargo.toml", "[workspace]\nresolver = '3'\nmembers = ['harness/a', 'harness/b']\n"),
        ("harness/a/Cargo.toml", &manifest("a", features_of_a)),
        ("harness/a/src/lib.rs", ""),
        ("harness/b/Cargo.toml", &of_b),
        ("harness/b/src/lib.rs", ""),
    ];
    with(course(1), &files)
}

#[test]
fn an_update_after_which_cargo_could_not_read_the_workspace_is_undone() {
    let scratch = Scratch::new("changes-workspace");
    let [theirs, mine] = ["theirs", "mine"].map(|name| scratch.path(name));
    lay(&mine, &packages("old = []", "mine = ['a/old']"));
    Listing::of(&packages("old = []", "")).to_file().write(&mine.join(LISTING)).unwrap();
    lay(&theirs, &with(packages("", ""), &[("lessons/new/page.md", "new")]));
    let refused = refusal(&mine, Some(&theirs));
    assert!(refused.contains("`b` needs the feature `old` of `a`") && refused.contains("--replace"), "{refused}");
    assert!(!mine.join("lessons/new").exists());
    assert!(replace(&mine, &theirs).contains("harness/b/Cargo.toml\n  was replaced"));
    assert_eq!(read(&mine), read(&theirs));

    write(&theirs, &[("harness/a/Cargo.toml", "[package")]);
    assert!(refusal(&mine, Some(&theirs)).contains("cargo could not read your course"));
}

#[test]
fn an_update_names_the_week_or_the_syllabus_to_which_it_moves_the_class() {
    let scratch = Scratch::new("changes-week");
    let (theirs, mine) = handed_out(&scratch);
    let steps = ("docs/syllabuses/short/step-01.toml", "");
    for (preset, says) in [
        ("name = 'term'\nweek = 2", "Your class is at week 2 of the syllabus `term`.\n"),
        ("name = 'term'\nweek = 3", "Your class is at week 3 of the syllabus `term`.\n"),
        ("name = 'short'\nweek = 1", "Your class is at step 1 of the syllabus `short`.\n"),
        ("", "Your class follows the whole course"),
        ("name = 'term'", "Your class follows the syllabus `term`.\n"),
    ] {
        lay(&theirs, &handout::cut(&with(course(2), &[(choice::PRESET, preset), steps])));
        let told = update(&mine, Some(&theirs));
        assert!(told.contains(says) && report(&mine, &told).contains(says) && !told.contains("CHANGELOG"), "{told}");
    }
    lay(&theirs, &course(3));
    assert!(!update(&mine, Some(&theirs)).contains("Your class"));
    assert_eq!(read(&mine)[choice::PRESET].text(), "name = 'term'", "the whole course takes no preset back");
}

#[test]
fn what_a_class_repository_has_sent_without_a_new_listing_is_not_taken_for_the_learners() {
    let scratch = Scratch::new("update-unlisted");
    let theirs = scratch.0.join("theirs");
    let mine = scratch.0.join("mine");
    lay(&theirs, &handout::cut(&growing(1)));
    commit(&theirs);
    git(&scratch.0, "-c core.autocrlf=false clone --quiet theirs mine");
    for week in ["week 1\n", "week 2\n", "week 3\n"] {
        write(&theirs, &[("news.md", week), (LESSON, week)]);
        commit(&theirs);
        update(&mine, None);
        assert_eq!(["news.md", LESSON].map(|path| fs::read_to_string(mine.join(path)).unwrap()), [week; 2]);
    }
    write(&mine, &[("news.md", "my notes\n")]);
    write(&theirs, &[("news.md", "week 4\n")]);
    commit(&theirs);
    assert!(refusal(&mine, None).contains("news.md"));
}
