//! Work behind a link is work.

use std::os::unix::fs::symlink;

use super::*;

/// Moves something out of the course, and leaves a link to it. Returns where it is.
fn link(scratch: &Scratch, path: &str) -> PathBuf {
    let outside = scratch.path("outside");
    fs::rename(scratch.path("mine").join(path), &outside).unwrap();
    symlink(&outside, scratch.path("mine").join(path)).unwrap();
    outside
}

fn read_through(root: &Path) -> Version {
    version::of_folder_with_links(root, |_| true, |_| true).unwrap()
}

#[test]
fn work_behind_a_link_stays_and_what_is_untouched_there_is_renewed() {
    for path in [&work(1), &work(10), "exercises/ch01-one/src", "exercises/ch01-one", "exercises", "harness"] {
        let scratch = Scratch::new("links-work");
        let (theirs, mine) = handed_out(&scratch);
        course(1)[MANIFEST].write(&mine.join(MANIFEST)).unwrap();
        link(&scratch, path);
        symlink("..", mine.join("exercises/ch01-one/src/up")).unwrap();
        update(&mine, Some(&theirs));
        let work = edits(1).into_iter().filter(|(path, _)| path != MANIFEST);
        fs::remove_file(mine.join("exercises/ch01-one/src/up")).unwrap();
        assert_eq!(read_through(&mine), read(&theirs).into_iter().chain(work).collect(), "{path}");
        assert!(mine.join(path).is_symlink(), "{path}");
    }
}

#[test]
fn what_the_user_has_written_behind_a_link_is_neither_merged_nor_replaced_nor_moved() {
    for (path, version) in [(MANIFEST, 2), ("exercises", 2), ("exercises/ch02-two/src", 3)] {
        let scratch = Scratch::new("links-written");
        let (theirs, mine) = handed_out(&scratch);
        lay(&theirs, &handout::cut(&course(version)));
        link(&scratch, path);
        let before = read_through(&mine);
        assert!(refusal(&mine, Some(&theirs)).contains(&format!("through the link {path}.")));
        assert!(run(&mine, &UpdateArgs { replace: true, ..args(Some(&theirs)) }).is_err());
        assert_eq!(read_through(&mine), before);
    }
}

#[test]
fn a_link_that_leads_nowhere_stays() {
    for path in [&work(1), "exercises/ch01-one/src", "exercises"] {
        let scratch = Scratch::new("links-dangling");
        let (theirs, mine) = handed_out(&scratch);
        let outside = link(&scratch, path);
        fs::rename(&outside, scratch.path("unmounted")).unwrap();
        assert!(refusal(&mine, Some(&theirs)).contains(&format!("{path}\n  It is a broken link")));
        assert!(mine.join(path).is_symlink() && !outside.exists());
    }
}

#[test]
fn the_other_name_of_a_hard_link_is_never_written() {
    for path in [&work(1), &work(10), MANIFEST] {
        let scratch = Scratch::new("links-hard");
        let (theirs, mine) = handed_out(&scratch);
        fs::hard_link(mine.join(path), scratch.path("outside")).unwrap();
        let before = scratch.read("outside");
        assert_updated(&mine, read(&theirs), 2, &update(&mine, Some(&theirs)));
        assert_eq!(scratch.read("outside"), before);
    }
}

#[test]
fn a_handout_is_not_written_over_work_behind_a_link() {
    for path in [&work(1), "exercises/ch01-one/src", "exercises"] {
        let scratch = Scratch::new("links-handout");
        let [theirs, mine] = ["theirs", "mine"].map(|name| scratch.path(name));
        lay(&theirs, &course(1));
        commit(&theirs);
        handout::make(&theirs, &mine, None).unwrap();
        File::new("my work").write(&mine.join(work(1))).unwrap();
        link(&scratch, path);
        let refusal = handout::make(&theirs, &mine, None).unwrap_err().to_string();
        assert!(refusal.contains("e1.rs is not an unchanged file"), "{refusal}");
        assert_eq!(fs::read_to_string(mine.join(work(1))).unwrap(), "my work");
    }
}
