//! An update goes forward, whatever git's history says, and waits for the end of a merge.

use super::*;

fn lesson(root: &Path) -> String {
    read(root)["lessons/one.md"].text()
}

fn downgrade(root: &Path, from: &Path) -> String {
    let update = Update::prepare(root, &UpdateArgs { downgrade: true, ..args(Some(from)) }).unwrap();
    update.expect("there is something to do").carry_out().unwrap()
}

/// The instructor commits this version, and hands it out into these folders.
fn hand_out(scratch: &Scratch, version: usize, folders: &[&str]) {
    let theirs = scratch.0.join("theirs");
    lay(&theirs, &course(version));
    commit(&theirs);
    folders.iter().for_each(|folder| drop(handout::make(&theirs, &scratch.0.join(folder), None).unwrap()));
}

#[test]
fn an_older_handout_in_the_learners_own_repository_is_refused() {
    let scratch = Scratch::new("order-own-remote");
    let [class, own, mine] = ["class", "own", "mine"].map(|name| scratch.0.join(name));
    hand_out(&scratch, 1, &["own"]);
    commit(&own);
    git(&scratch.0, "clone --quiet --config user.name=Ann --config user.email=ann@example.org own mine");
    hand_out(&scratch, 2, &["class"]);
    commit(&class);
    git(&mine, "remote add course ../class");
    update(&mine, Some(Path::new("course/main")));
    assert_eq!(update(&mine, None), "merged before");

    File::new("work from another computer").write(&own.join(work(0))).unwrap();
    commit(&own);
    let refusal = refusal(&mine, None);
    assert!(refusal.contains("is older than yours") && refusal.contains("`git pull`"), "{refusal}");
    assert_eq!(lesson(&mine), "lesson 2\n");

    assert!(downgrade(&mine, Path::new("origin/main")).contains("not committed"));
    assert_eq!(lesson(&mine), "lesson 1\n");
    // Git has merged this commit before.
    update(&mine, Some(Path::new("course/main")));
    assert_eq!(lesson(&mine), "lesson 2\n");
}

#[test]
fn handouts_are_ordered_without_git_and_going_back_keeps_the_work() {
    let scratch = Scratch::new("order-folders");
    let [first, second, mine] = ["first", "second", "mine"].map(|name| scratch.0.join(name));
    hand_out(&scratch, 1, &["first", "mine"]);
    hand_out(&scratch, 2, &["second"]);
    edit(&mine);
    update(&mine, Some(&second));
    assert!(refusal(&mine, Some(&first)).ends_with("first --downgrade"));
    downgrade(&mine, &first);
    assert_eq!(read(&mine), read(&first).into_iter().chain(edits(1)).collect());
    assert_updated(&mine, read(&second), 2, &update(&mine, Some(&second)));
}

#[test]
fn a_handout_follows_the_one_that_it_replaces_also_after_a_rewritten_history() {
    let scratch = Scratch::new("order-rewritten");
    let [theirs, class, first, mine] = ["theirs", "class", "first", "mine"].map(|name| scratch.0.join(name));
    hand_out(&scratch, 1, &["class", "first", "mine"]);
    fs::remove_dir_all(theirs.join(".git")).unwrap();
    hand_out(&scratch, 2, &["class"]);
    update(&mine, Some(&class));
    assert!(refusal(&mine, Some(&first)).contains("is older than yours"));

    hand_out(&scratch, 3, &["class"]);
    git(&theirs, "reset --quiet --hard HEAD~");
    assert!(handout::make(&theirs, &class, None).unwrap().contains("older than the handout that it replaces"));
}

#[test]
fn a_copy_without_a_history_goes_by_the_number_and_by_what_it_has_had() {
    let scratch = Scratch::new("order-numbers");
    let mine = scratch.0.join("mine");
    let archive = |version: usize, number: &str| {
        let folder = scratch.0.join(format!("{version}-{number}"));
        let mut files = course(version);
        files.insert("Cargo.toml".to_owned(), File::new(format!("[workspace.package]\nversion = \"{number}\"\n")));
        lay(&folder, &files);
        folder
    };
    fs::rename(archive(1, "0.10.0"), &mine).unwrap();
    assert!(refusal(&mine, Some(&archive(2, "0.9.0"))).contains("It has version 0.9.0, and yours has 0.10.0."));
    update(&mine, Some(&archive(2, "0.10.0")));
    update(&mine, Some(&archive(3, "0.10.0")));
    assert!(refusal(&mine, Some(&archive(2, "0.10.0"))).contains("is older than yours"));
}

#[test]
fn a_clone_goes_back_to_a_commit_only_when_asked_and_then_forward_again() {
    let scratch = Scratch::new("order-clone");
    let (theirs, mine) = cloned(&scratch);
    git(&mine, "tag first");
    lay(&theirs, &course(2));
    commit(&theirs);
    update(&mine, None);
    assert_eq!(update(&mine, Some(Path::new("first"))), "merged before");
    downgrade(&mine, Path::new("first"));
    assert_eq!([lesson(&mine), read(&mine)[&work(0)].text()], ["lesson 1\n", "my work 0\n"]);
    update(&mine, None);
    assert_eq!(lesson(&mine), "lesson 2\n");
    assert_eq!(git(&mine, "status --porcelain lessons/one.md"), "");
}

#[test]
fn in_the_middle_of_a_pull_with_conflicts_an_update_names_the_way_out() {
    for (pull, way_out) in [("--no-rebase", "merge --continue"), ("--rebase", "rebase --continue")] {
        let scratch = Scratch::new("order-conflicts");
        let (theirs, mine) = cloned(&scratch);
        commit(&mine);
        lay(&theirs, &course(2));
        commit(&theirs);
        assert!(system::git::Git::at(&mine).text(&["pull", pull]).is_err());
        let refusal = refusal(&mine, None);
        assert!(refusal.contains(&format!("git {way_out}\n")) && refusal.contains(&work(1)), "{refusal}");
        edits(2).iter().for_each(|(path, file)| file.write(&mine.join(path)).unwrap());
        git(&mine, "add .");
        // In the place of `--continue`, which may open an editor.
        git(&mine, "commit --quiet --message=resolved");
        if pull == "--rebase" {
            git(&mine, way_out);
        }
        assert_eq!(update(&mine, None), "merged before");
        assert_eq!([lesson(&mine), read(&mine)[&work(1)].text()], ["lesson 2\n", "my work 1\n"]);
    }
}

#[test]
fn the_address_of_a_handout_outlasts_an_update_from_the_whole_course() {
    let scratch = Scratch::new("order-address");
    let [theirs, mine] = ["theirs", "mine"].map(|name| scratch.0.join(name));
    hand_out(&scratch, 1, &[]);
    handout::make(&theirs, &mine, "git@example.org:class.git".parse().ok().as_ref()).unwrap();
    hand_out(&scratch, 2, &[]);
    update(&mine, Some(&theirs));
    assert_eq!(lesson(&mine), "lesson 2\n");
    assert!(refusal(&mine, None).contains("git remote add course https://example.org/class\n"));
}

#[test]
fn an_update_from_the_learners_own_repository_keeps_the_listing_of_the_course() {
    for has_own_commit in [false, true] {
        let scratch = Scratch::new("order-own-listing");
        let [own, mine] = ["own", "mine"].map(|name| scratch.0.join(name));
        lay(&own, &course(1));
        commit(&own);
        Listing::of(&course(1)).to_file().write(&own.join(LISTING)).unwrap();
        git(&own, &format!("add --force {LISTING}"));
        commit(&own);
        git(&scratch.0, "-c core.autocrlf=false clone --quiet own mine");
        if has_own_commit {
            edit(&mine);
            commit(&mine);
        }
        File::new("from another computer").write(&own.join("notes.md")).unwrap();
        commit(&own);
        update(&mine, None);
        assert_eq!(Listing::load(&mine.join(LISTING)), Some(Listing::of(&course(1))));
        assert_eq!(git(&mine, "status --porcelain"), "");
        assert_eq!(git(&mine, "ls-files notes.md .faultlines"), format!("{LISTING}\nnotes.md"));
    }
}
