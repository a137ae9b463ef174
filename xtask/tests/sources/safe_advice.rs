//! No message and no page may advise a command that destroys work. Whoever is stuck types what they are told.

use std::fs;
use std::path::{Path, PathBuf};

/// Where the texts are that users read. A handout does not have all of them.
const TEXTS: [&str; 8] = [
    "README.md",
    "docs",
    "lessons/src",
    "xtask/libraries",
    "xtask/src",
    "xtask/bootstrap/src",
    "xtask/launcher/src",
    "xtask/tools",
];

/// Each can remove what is in no commit, without asking.
const COMMANDS: [&str; 16] = [
    "git checkout",
    "git restore",
    "git reset",
    "git clean",
    "git rm",
    "git stash drop",
    "git stash clear",
    "git branch -D",
    "--abort",
    "--discard-changes",
    "push --force",
    "push -f",
    "rm -r",
    "rm -f",
    "rmdir /s",
    "Remove-Item",
];

/// The same in words. Only the messages of a learner's commands are held to these: a lesson deletes keys and records.
const WORDS: [&str; 8] = [
    "or delete it",
    "or remove it",
    "or remove that",
    "delete the folder",
    "delete that folder",
    "remove the folder",
    "remove that folder",
    "remove what was",
];

/// The code and the pages at a path, without tests and their data.
fn files(path: PathBuf) -> Vec<PathBuf> {
    if ["tests", "specimens", "safe_advice"].iter().any(|name| path.file_stem().is_some_and(|stem| stem == *name)) {
        return Vec::new();
    }
    match fs::read_dir(&path) {
        Ok(entries) => entries.flatten().flat_map(|entry| files(entry.path())).collect(),
        Err(_) => path.extension().is_some_and(|it| it == "rs" || it == "md").then_some(path).into_iter().collect(),
    }
}

fn destroys_work(line: &str, is_for_learners: bool) -> bool {
    // "A git checkout" is a folder.
    let line = line.replace("a git checkout", "");
    let is_in_words = is_for_learners && WORDS.iter().any(|words| line.to_lowercase().contains(words));
    !line.trim_start().starts_with("//") && (is_in_words || COMMANDS.iter().any(|command| line.contains(command)))
}

#[test]
fn advice_that_destroys_work_is_told_from_advice_that_keeps_it() {
    assert!(destroys_work("`git checkout PATH` brings it back", false) && destroys_work("Fix it, or delete it.", true));
    assert!(!destroys_work("`git stash push -- PATH` brings it back, in a git checkout", true));
}

#[test]
fn no_message_and_no_page_advises_a_command_that_destroys_work() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).parent().unwrap();
    let all: Vec<PathBuf> = TEXTS.iter().flat_map(|path| files(root.join(path))).collect();
    assert!(all.iter().any(|file| file.ends_with("xtask/libraries/build/src/compile.rs")));
    let mut found = Vec::new();
    for file in all {
        let text = fs::read_to_string(&file).unwrap_or_default();
        let of_learners = [
            "xtask/src",
            "xtask/libraries",
            "xtask/tools/author",
            "xtask/tools/handout",
            "xtask/tools/update",
            "xtask/bootstrap",
            "xtask/launcher",
            "docs/updating.md",
            "docs/troubleshooting.md",
        ];
        let is_for_learners = of_learners.iter().any(|path| file.starts_with(root.join(path)));
        let lines = text.lines().take_while(|line| !line.ends_with("mod tests {"));
        let lines = lines.filter(|line| destroys_work(line, is_for_learners));
        found.extend(lines.map(|line| format!("{}: {}", file.display(), line.trim())));
    }
    assert!(found.is_empty(), "advise something that keeps the user's files:\n{}", found.join("\n"));
}
