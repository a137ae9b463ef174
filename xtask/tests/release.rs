//! What the repository must have right before anybody clones it.

mod readme;

use std::fs;
use std::path::Path;

use author::prove::released;
use course::lineage::Number;
use course::version;
use system::git::Git;

fn root() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR")).parent().expect("xtask is a folder of the course")
}

#[test]
fn the_version_heads_the_changelog_and_is_higher_than_that_of_every_release() {
    let changelog = fs::read_to_string(root().join("CHANGELOG.md")).unwrap();
    let headings: Vec<&str> = changelog.lines().filter_map(|line| line.strip_prefix("## ")).collect();
    let numbers: Vec<Number> =
        headings.iter().map(|it| Number::parse(it.split(' ').next().unwrap()).unwrap()).collect();
    assert_eq!(Some(numbers[0]), Number::parse(env!("CARGO_PKG_VERSION")));
    assert!(numbers.is_sorted_by(|later, earlier| later > earlier), "{headings:?}");
    for commit in released::COMMITS.map(released::name) {
        let is_listed = headings[1..].iter().any(|heading| heading.contains(commit));
        assert!(is_listed, "the release {commit} needs a heading of its own, and the course a higher version");
    }
}

/// `stubs --check` can't say this: it allows for work in `exercises/` that is not committed.
#[test]
fn the_committed_exercises_are_their_stubs() {
    let Some(git) = Git::repository(root()).filter(|git| git.commit("HEAD").is_some()) else {
        testkit::skip("a commit of the course", "run `git init`, `git add .` and `git commit`")
    };
    let committed = version::of_commit(git, "HEAD").unwrap();
    let mut expected = committed.clone();
    expected.retain(|path, _| !path.starts_with("exercises/") || version::is_of_a_package(path));
    version::put_stubs(&mut expected);
    let differs = |path: &&String| !committed.get(*path).zip(expected.get(*path)).is_some_and(|(it, stub)| it.is(stub));
    let different: std::collections::BTreeSet<_> = committed.keys().chain(expected.keys()).filter(differs).collect();
    assert!(different.is_empty(), "a clone would begin with {different:?}; `cargo xtask reset ID` brings a stub back");
    assert!(!version::exercises(&committed).is_empty());
}
