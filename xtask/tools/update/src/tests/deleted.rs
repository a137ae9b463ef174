//! A file that the user has deleted stays so if it can, and the update names it either way.

use super::*;

/// Answers, a workflow, a specimen and a whole chapter's solutions.
const SPARE: [&str; 6] = [
    ".github/workflows/book.yml",
    "harness/ch01/src/e0/specimens/right.rs",
    "solutions/ch02-two/Cargo.toml",
    "solutions/ch02-two/src/late.rs",
    "solutions/paper/answers.md",
    "solutions/paper/exam.md",
];

const NEEDED: [&str; 2] = ["harness/ch01/src/lib.rs", "solutions/ch01-one/src/e1.rs"];

fn larger(version: usize) -> Version {
    with(course(version), &Vec::from_iter(SPARE.iter().chain(&NEEDED).map(|path| (*path, "the same"))))
}

/// The course's repository, and a clone of version 1 that has committed the deletion of these files.
fn without(scratch: &Scratch, paths: &[&str]) -> (PathBuf, PathBuf) {
    let [theirs, mine] = ["theirs", "mine"].map(|name| scratch.path(name));
    lay(&theirs, &larger(1));
    commit(&theirs);
    git(&scratch.0, "-c core.autocrlf=false clone --quiet theirs mine");
    paths.iter().for_each(|path| version::remove(&mine, path).unwrap());
    commit(&mine);
    (theirs, mine)
}

#[test]
fn what_the_course_has_not_changed_and_does_not_need_stays_deleted_in_one_update_after_another() {
    for is_from_git in [true, false] {
        let scratch = Scratch::new("deleted-spare");
        let (theirs, mine) = without(&scratch, &SPARE);
        for version in [2, 3] {
            lay(&theirs, &larger(version));
            commit(&theirs);
            let told = update(&mine, (!is_from_git).then_some(theirs.as_path()));
            let mut expected = larger(version);
            expected.retain(|path, _| !SPARE.contains(&path.as_str()));
            assert_eq!(read(&mine), expected, "{told}");
            assert!(told.contains("Stays deleted: .github/") && told.contains("solutions/ch02-two/"), "{told}");
            assert!(SPARE.iter().all(|path| report(&mine, &told).contains(path)), "{told}");
            assert_eq!(git(&mine, "status --porcelain").is_empty(), is_from_git);
        }
    }
}

#[test]
fn what_is_needed_or_has_changed_comes_back_and_is_named() {
    let scratch = Scratch::new("deleted-needed");
    let paths = [NEEDED[0], NEEDED[1], "lessons/one.md"];
    let (theirs, mine) = without(&scratch, &paths);
    lay(&theirs, &larger(2));
    commit(&theirs);
    let told = update(&mine, None);
    assert_eq!(read(&mine), larger(2));
    let (_, list) = told.split_once("Restored (needed").expect(&told);
    assert!(paths.iter().all(|path| list.contains(path)), "{told}");
}

#[test]
fn a_file_that_the_last_update_has_added_can_be_deleted_for_good() {
    for is_committed in [true, false] {
        let scratch = Scratch::new("deleted-added");
        let (theirs, mine) = without(&scratch, &SPARE[..1]);
        let added = [("docs/added.md", "new")];
        lay(&theirs, &with(larger(2), &added));
        commit(&theirs);
        update(&mine, Some(&theirs));
        if is_committed {
            commit(&mine);
        }
        version::remove(&mine, added[0].0).unwrap();
        lay(&theirs, &with(larger(3), &added));
        commit(&theirs);
        assert!(update(&mine, Some(&theirs)).contains("book.yml, docs/added.md\n"));
        assert!(!mine.join(added[0].0).exists());
    }
}
