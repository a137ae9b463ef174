//! Git takes back an update, or a part of it, and leaves the listing. The next update goes by the files.

use super::*;

const LESSON: &str = "lessons/long.md";
const MINE: [(&str, &str); 2] = [("exercises/ch01-one/src/e0.rs", "my work"), ("lessons/notes.md", "my notes")];

/// Only version 2 changes the lesson, and adds a page that nothing needs.
fn version(number: usize) -> Version {
    match number {
        1 => with(course(1), &[(LESSON, "old\nb\nc\n")]),
        _ => with(course(number), &[(LESSON, "new\nb\nc\n"), ("docs/page.md", "a page")]),
    }
}

/// A version with the work of [`MINE`], and another last line in the lesson.
fn with_mine(version: Version) -> Version {
    let lesson = version[LESSON].text().replace("c\n", "mine\n");
    with(with(version, &MINE), &[(LESSON, &lesson)])
}

/// The course's repository at version 2, and a clone of version 1 with committed work, updated from an archive.
fn updated(scratch: &Scratch) -> [PathBuf; 3] {
    let [theirs, mine, archive] = ["theirs", "mine", "archive"].map(|name| scratch.path(name));
    lay(&theirs, &version(1));
    commit(&theirs);
    git(&scratch.0, "clone --quiet --config core.autocrlf=false theirs mine");
    lay(&mine, &with_mine(version(1)));
    commit(&mine);
    lay(&theirs, &version(2));
    commit(&theirs);
    lay(&archive, &version(2));
    update(&mine, Some(&archive));
    assert_eq!(read(&mine), with_mine(version(2)));
    [theirs, mine, archive]
}

/// Commands of git. `commit` commits everything.
const WAYS_BACK: [&[&str]; 8] = [
    &["restore ."],
    &["stash --quiet --include-untracked"],
    &["reset --quiet --hard"],
    &["restore lessons"],
    &["restore exercises"],
    &["commit", "reset --quiet --hard HEAD~"],
    &["commit", "revert --no-edit HEAD"],
    &["commit", "checkout --quiet HEAD~ -- lessons"],
];

fn take_back(mine: &Path, way: &[&str]) {
    for line in way {
        if *line == "commit" { commit(mine) } else { drop(git(mine, line)) }
    }
}

#[test]
fn an_update_that_git_has_taken_back_is_made_again_from_any_source_and_by_a_later_version() {
    for way in WAYS_BACK {
        for (number, is_from_git) in [(2, false), (2, true), (3, false), (3, true)] {
            let scratch = Scratch::new("back-ways");
            let [theirs, mine, archive] = updated(&scratch);
            take_back(&mine, way);
            lay(&archive, &version(number));
            if number == 3 {
                lay(&theirs, &version(3));
                commit(&theirs);
            }
            let told = update(&mine, (!is_from_git).then_some(archive.as_path()));
            let context = format!("{way:?}, then {number}, from git: {is_from_git}\n{told}");
            assert_same(&mine, &with_mine(version(number)), &context);
            assert!(told.contains("Reverted, updated again: ") && told.contains("work stays: e0\n"), "{context}");
        }
    }
}

#[track_caller]
fn assert_same(root: &Path, expected: &Version, context: &str) {
    let found = read(root);
    let differing =
        Vec::from_iter(found.keys().chain(expected.keys()).filter(|it| found.get(*it) != expected.get(*it)));
    assert!(differing.is_empty(), "{differing:?} after {context}");
}

#[test]
fn an_old_commit_is_not_taken_for_newer_than_the_version_that_follows_it() {
    let scratch = Scratch::new("back-checkout");
    let [_, mine, archive] = updated(&scratch);
    commit(&mine);
    lay(&scratch.path("third"), &version(3));
    update(&mine, Some(&scratch.path("third")));
    commit(&mine);
    git(&mine, "checkout --quiet HEAD~2");
    let told = update(&mine, Some(&archive));
    assert_same(&mine, &with_mine(version(2)), &told);
}

#[test]
fn a_pull_after_the_update_was_taken_back_is_not_taken_for_the_users_work() {
    let scratch = Scratch::new("back-pull");
    let [theirs, mine, _] = updated(&scratch);
    git(&mine, "stash --quiet --include-untracked");
    for text in ["pulled", "latest"] {
        git(&mine, "pull --quiet --no-rebase --no-edit");
        write(&theirs, &[("lessons/one.md", text)]);
        commit(&theirs);
    }
    let told = update(&mine, None);
    assert_same(&mine, &with(with_mine(version(2)), &[("lessons/one.md", "latest")]), &told);
    assert_eq!(git(&mine, "status --porcelain"), "");
}

#[test]
fn a_handout_is_updated_again_whichever_part_was_taken_back() {
    for part in [".", "lessons", "harness/ch01/src/e1", handout::LISTING] {
        let scratch = Scratch::new("back-handout");
        let (theirs, mine) = handed_out(&scratch);
        commit(&mine);
        update(&mine, Some(&theirs));
        git(&mine, &format!("restore {part}"));
        lay(&theirs, &handout::cut(&course(3)));
        let told = update(&mine, Some(&theirs));
        assert_same(&mine, &read(&theirs).into_iter().chain(edits(3)).collect(), &format!("{part}\n{told}"));
    }
}

#[test]
fn a_stopped_update_still_knows_what_was_taken_back() {
    for count in 0.. {
        let scratch = Scratch::new("back-stopped");
        let [_, mine, archive] = updated(&scratch);
        git(&mine, "restore lessons course.toml");
        lay(&archive, &with(version(2), &[("README.md", "later")]));
        write(&mine, &[("lessons/one.md", "lesson 2\n")]);
        let first = Update::prepare(&mine, &args(Some(&archive))).unwrap().unwrap();
        first.take_steps(count).unwrap();
        let told = update(&mine, None);
        assert_same(&mine, &with_mine(read(&archive)), &told);
        if count == first.plan.steps.len() {
            break;
        }
    }
}

#[test]
fn a_change_that_a_guess_took_for_the_courses_is_replaced_at_most_once_more() {
    let scratch = Scratch::new("back-guess");
    let [mine, archive] = ["mine", "archive"].map(|name| scratch.path(name));
    let own = [("README.md", "my name")];
    lay(&mine, &with(version(1), &own));
    commit(&mine);
    for (page, says) in [("first", "version was unknown"), ("second", "again: README.md\n"), ("third", "is updated")] {
        write(&mine, &own);
        lay(&archive, &with(version(2), &[("docs/page.md", page)]));
        let told = update(&mine, Some(&archive));
        assert!(told.contains(says), "{told}");
    }
    assert_eq!(read(&mine), with(read(&archive), &own));
}

#[test]
fn an_old_text_that_the_user_has_committed_or_edited_is_their_change() {
    for (path, text) in [("lessons/one.md", "lesson 1\n"), (LESSON, "old\nb\nmine\n")] {
        let scratch = Scratch::new("back-meant");
        let [_, mine, archive] = updated(&scratch);
        commit(&mine);
        write(&mine, &[(path, text)]);
        commit(&mine);
        lay(&archive, &with(version(2), &[("README.md", "later")]));
        let told = update(&mine, Some(&archive));
        assert_same(&mine, &with(with_mine(read(&archive)), &[(path, text)]), &told);
    }
}
