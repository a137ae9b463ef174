//! The servers link the libraries of the command, and the simulator. If cargo gave a library of those other features here, `book` and `play`
//! would compile them once more, which takes longer than mdBook does. The same holds for the other tools, and
//! for the quick tests.

use std::collections::BTreeSet;
use std::process::Command;

/// Each library in the build of a package: its name and version, and its features.
fn libraries(package: &str) -> BTreeSet<(String, String)> {
    libraries_in(&["--edges", "normal,no-proc-macro", "-p", package])
}

fn libraries_in(selection: &[&str]) -> BTreeSet<(String, String)> {
    let tree = ["tree", "--offline", "--prefix", "none", "--format", "{p}|{f}|"];
    let output = Command::new(env!("CARGO")).args(tree).args(selection).output().expect("cargo starts");
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    let library = |line: &str| line.split('|').map(str::to_owned).take(2).collect::<Vec<_>>().try_into().ok();
    String::from_utf8_lossy(&output.stdout)
        .lines()
        .filter_map(library)
        .map(|[name, features]: [_; 2]| (name, features))
        .collect()
}

#[test]
fn the_servers_use_the_libraries_that_the_command_and_the_harness_have_compiled() {
    // Only the harness has tokio's paused clock.
    let may_differ = |name: &str| name.starts_with("tokio ");
    let compiled = [libraries("xtask"), libraries("harness")];
    for server in ["book", "play"] {
        let needed = libraries(server);
        assert!(needed.iter().any(|(name, _)| name.starts_with("serde_json ")));
        for (name, features) in compiled.iter().flatten().filter(|(name, _)| !may_differ(name)) {
            let other = needed.iter().find(|(its_name, its_features)| its_name == name && its_features != features);
            assert_eq!(other, None, "`{server}` has other features than {features}; add them to `unify` or `system`");
        }
    }
}

#[test]
fn the_quick_tests_and_the_other_tools_use_the_command_as_it_was_compiled() {
    let tests = libraries_in(&["--edges", "normal,dev,no-proc-macro", "-p", "xtask", "-p", "harness", "-p", "check"]);
    let compiled = libraries("xtask");
    let tools = ["author", "class", "debugger", "handout", "sheet", "update"].map(|tool| (tool, libraries(tool)));
    for (user, needed) in [("test", tests)].into_iter().chain(tools) {
        assert!(needed.iter().any(|(name, _)| name.starts_with("course ")), "{user}");
        let is_needed = |name: &String| needed.iter().any(|(its_name, _)| its_name == name);
        let differing = Vec::from_iter(compiled.difference(&needed).filter(|(name, _)| is_needed(name)));
        assert!(differing.is_empty(), "`{user}` has other features for {differing:?}; add them to `unify` or `system`");
    }
}

#[test]
fn run_links_the_chapter_that_check_has_compiled() {
    let of = |package, features| {
        libraries_in(&["--edges=normal,no-proc-macro", "--no-default-features", "-p", package, "--features", features])
    };
    let of_run = of("guest", "real,ch07,ch07/raft,ch07/replicated_kv");
    let of_check = of("ch07-exercises", "replicated_kv");
    let differing = Vec::from_iter(of_check.difference(&of_run).filter(|(name, _)| !name.starts_with("ch07-")));
    assert!(differing.is_empty(), "`run` has other features for {differing:?}; add them to `runtime` or `unify`");
}
