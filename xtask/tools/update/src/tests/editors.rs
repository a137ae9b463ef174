//! The course's settings for editors reach every copy, except where a user has their own.

use super::*;

const SETTINGS: [&str; 2] = [".vscode/settings.json", "rust-analyzer.toml"];

#[test]
fn settings_for_editors_arrive_and_are_renewed_and_a_users_own_stay() {
    let [own, untouched] = SETTINGS;
    let scratch = Scratch::new("update-editors");
    let [theirs, mine] = ["theirs", "mine"].map(|name| scratch.path(name));
    lay(&theirs, &course(1));
    commit(&theirs);
    git(&scratch.0, "-c core.autocrlf=false clone --quiet theirs mine");
    write(&mine, &[(own, "mine")]);
    for (version, text) in [(2, "ours"), (3, "ours, changed")] {
        lay(&theirs, &with(course(version), &SETTINGS.map(|path| (path, text))));
        commit(&theirs);
        let told = update(&mine, None);
        assert_eq!([own, untouched].map(|path| read(&mine)[path].text()), ["mine", text], "{told}");
    }
}

#[test]
fn a_handout_has_the_settings_for_editors() {
    let copy = handout::cut(&with(course(1), &SETTINGS.map(|path| (path, "ours"))));
    assert!(SETTINGS.iter().all(|path| copy.contains_key(*path)));
}
