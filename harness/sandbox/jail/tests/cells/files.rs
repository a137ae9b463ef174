//! Tests that a jailed program can use only the files that its cell lists.
//!
//! `inside` runs the probe in a cell. `forbidden` asserts that an action works without the sandbox and fails in the
//! cell.
//!
//! The terms *cell* and *conduct* are defined in `jail/src/lib.rs`.

use std::fs;

use crate::support::{BOTH, Folder, cell, forbidden, inside};

#[test]
fn nothing_outside_the_cell_can_be_read_or_listed() {
    let folder = Folder::new();
    let file = folder.file("secret");
    for conduct in BOTH {
        let cell = cell(conduct);
        forbidden(&cell, "read", &[&file]);
        forbidden(&cell, "read", &["/etc/passwd"]);
        forbidden(&cell, "read", &["/proc/self/environ"]);
        forbidden(&cell, "read", &["/proc/self/cmdline"]);
        forbidden(&cell, "list", &["/"]);
        forbidden(&cell, "list", &["/proc/self/fd"]);
        forbidden(&cell, "list", &[folder.path().to_str().unwrap()]);
    }
}

#[test]
fn a_symbolic_link_leads_out_of_no_folder() {
    let inner = Folder::new();
    let outer = Folder::new();
    std::os::unix::fs::symlink(outer.file("secret"), inner.at("link")).unwrap();
    for conduct in BOTH {
        let cell = jail::Cell { writes: vec![inner.path().into()], ..cell(conduct) };
        forbidden(&cell, "read", &[&inner.at("link")]);
        forbidden(&cell, "write", &[&inner.at("link")]);
    }
}

#[test]
fn nothing_outside_the_cell_can_be_made_or_changed() {
    let folder = Folder::new();
    for conduct in BOTH {
        let cell = cell(conduct);
        for action in ["write", "append", "empty", "empty while reading", "empty with neither", "change the mode"] {
            forbidden(&cell, action, &[&folder.file("file")]);
        }
        for action in ["change the owner", "change the times"] {
            forbidden(&cell, action, &[&folder.file("file")]);
        }
        for action in ["create", "make a folder", "make a pipe"] {
            forbidden_anew(&folder, &cell, action);
        }
    }
}

/// Like `forbidden`, for an action that creates a path. The path is removed between the two attempts.
#[track_caller]
fn forbidden_anew(folder: &Folder, cell: &jail::Cell, action: &str) {
    let path = folder.at("new");
    assert_eq!(crate::support::outside(action, &[&path]), Ok("it worked".to_owned()));
    let _ = fs::remove_file(&path).or_else(|_| fs::remove_dir(&path));
    inside(cell, action, &[&path]).expect_err(action);
    assert!(!fs::exists(&path).unwrap(), "`{action}` left something in a cell of {:?}", cell.conduct);
}

#[test]
fn what_may_only_be_read_stays_as_it_is() {
    let folder = Folder::new();
    for conduct in BOTH {
        let cell = jail::Cell { reads: [cell(conduct).reads, vec![folder.path().into()]].concat(), ..cell(conduct) };
        assert_eq!(inside(&cell, "read", &[&folder.file("file")]), Ok("what the file says".to_owned()));
        let acts = ["write", "append", "empty", "empty while reading", "empty with neither", "remove"];
        for action in acts.into_iter().chain(["change the mode", "change the owner", "change the times"]) {
            forbidden(&cell, action, &[&folder.file("file")]);
            let path = folder.file("file");
            let modified = fs::metadata(&path).unwrap().modified().unwrap();
            inside(&cell, action, &[&path]).expect_err(action);
            assert_eq!(fs::read_to_string(&path).unwrap(), "what the file says", "`{action}` changed it");
            assert_eq!(fs::metadata(&path).unwrap().modified().unwrap(), modified, "`{action}` changed its time");
        }
        for action in ["move", "link", "link softly"] {
            let from = folder.file("file");
            let to = folder.at("elsewhere");
            assert!(crate::support::outside(action, &[&from, &to]).is_ok());
            fs::remove_file(&to).unwrap();
            inside(&cell, action, &[&folder.file("file"), &to]).expect_err(action);
        }
        forbidden_anew(&folder, &cell, "create");
    }
}

#[test]
fn a_compiler_may_write_create_move_and_remove_where_it_is_told_to_and_run_nothing_there() {
    let folder = Folder::new();
    let cell = jail::Cell { writes: vec![folder.path().into()], ..cell(jail::Conduct::Compiler) };
    let worked = Ok("it worked".to_owned());
    fs::create_dir(folder.at("deep")).unwrap();
    assert_eq!(inside(&cell, "create", &[&folder.at("a")]), worked);
    assert_eq!(inside(&cell, "append", &[&folder.at("a")]), worked);
    assert_eq!(fs::read_to_string(folder.at("a")).unwrap(), "madechanged");
    assert_eq!(inside(&cell, "move", &[&folder.at("a"), &folder.at("deep/b")]), worked);
    assert_eq!(inside(&cell, "remove", &[&folder.at("deep/b")]), worked);
    assert_eq!(inside(&cell, "make a folder", &[&folder.at("deep/c")]), worked);
    assert!(fs::exists(folder.at("deep/c")).unwrap() && !fs::exists(folder.at("deep/b")).unwrap());
    // A program that reads the folder later must find no way out of it.
    inside(&cell, "link softly", &["/etc/passwd", &folder.at("way-out")]).unwrap_err();
    inside(&cell, "make a pipe", &[&folder.at("pipe")]).unwrap_err();

    let program = folder.at("program");
    fs::copy(std::env::current_exe().unwrap(), &program).unwrap();
    forbidden(&cell, "run", &[&program]);
}

#[test]
fn a_worker_can_neither_lock_nor_watch_what_it_may_read() {
    let folder = Folder::new();
    let file = folder.file("file");
    let cell = cell(jail::Conduct::Worker);
    let cell = jail::Cell { reads: [cell.reads.clone(), vec![folder.path().into()]].concat(), ..cell };
    forbidden(&cell, "lock", &[&file]);
    forbidden(&cell, "watch", &[folder.path().to_str().unwrap()]);
}

#[test]
fn a_path_that_does_not_exist_is_named_unless_it_was_left_out_as_optional() {
    let mut cell = cell(jail::Conduct::Worker);
    cell.reads.push("/nowhere/at/all".into());
    let output = inside(&cell, "compute", &[]).unwrap_err();
    assert!(output.contains("/nowhere/at/all") && output.contains("only on systems where it exists"), "{output}");
    cell.reads = jail::present(cell.reads);
    inside(&cell, "compute", &[]).unwrap();
}
