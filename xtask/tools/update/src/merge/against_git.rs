//! The merge and `git merge-file`, on random edits of real files.

use std::ops::Range;
use std::process::Command;

use testkit::{Scratch, recorded};

use super::{Texts, cleanly};

/// Files of releases, because they never change. So a seed keeps its meaning.
const FILES: [&str; 6] = [
    "programs/right/clock_sync.rs",
    "programs/right/raft.rs",
    "printed-tests/6746643e/tests/lamport_clock.moves.rs",
    "printed-tests/6746643e/tests/lamport_clock.planned.rs",
    "tokens/6fc8994c/tokens.toml",
    "projects/b262d063/ticket_shops/src/lib.rs",
];

const SEEDS: u64 = 1000;

/// Knuth's linear congruential generator.
struct Random(u64);

impl Random {
    fn below(&mut self, limit: usize) -> usize {
        self.0 = self.0.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
        usize::try_from(self.0 >> 33).unwrap() % limit
    }
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Author {
    User,
    Course,
    Both,
}

struct Edit {
    author: Author,
    range: Range<usize>,
    text: String,
}

/// An edit that begins at the line `at`.
fn edit(random: &mut Random, lines: &[&str], at: usize) -> Edit {
    let author = [Author::User, Author::Course, Author::Both][random.below(3)];
    let own = format!("own line {at}\n");
    let paragraph = lines[at..].iter().position(|line| *line == "\n").map_or(lines.len(), |length| at + length + 1);
    let few = lines.len().min(at + 1 + random.below(4));
    let (end, text) = match random.below(5) {
        0 => (at, own),
        1 => (few, own),
        2 => (few, String::new()),
        3 => (paragraph, String::new()),
        // As a new test does, it begins and ends like its neighbour.
        _ => {
            let mut copy = lines[at..paragraph].to_vec();
            copy[random.below(paragraph - at)] = &own;
            (at, copy.concat())
        }
    };
    Edit { author, range: at..end, text }
}

/// Edits that don't overlap, in order. Some are close to each other.
fn edits(random: &mut Random, lines: &[&str]) -> Vec<Edit> {
    let mut edits = Vec::new();
    let mut at = random.below(lines.len() / 2);
    while at < lines.len() && edits.len() < 4 {
        let edit = edit(random, lines, at);
        let max_distance = [8, 40][random.below(2)];
        at = edit.range.end + random.below(max_distance);
        edits.push(edit);
    }
    edits
}

fn edited(lines: &[&str], edits: &[Edit], without: Option<Author>) -> String {
    let mut lines = lines.to_vec();
    for edit in edits.iter().rev().filter(|edit| Some(edit.author) != without) {
        lines.splice(edit.range.clone(), [edit.text.as_str()]);
    }
    lines.concat()
}

/// Git's result, if nothing conflicts.
fn by_git(scratch: &Scratch, texts: Texts<'_>) -> Option<String> {
    for (name, text) in [("mine", texts.mine), ("base", texts.base), ("new", texts.new)] {
        scratch.write(name, text);
    }
    let mut git = Command::new("git");
    let said = git.args(["merge-file", "--stdout", "mine", "base", "new"]).current_dir(&scratch.0).output().unwrap();
    assert!(said.stderr.is_empty(), "{said:?}");
    said.status.success().then(|| String::from_utf8(said.stdout).unwrap())
}

/// Equally short diffs can differ by more than a slide, so the two need not agree on every conflict.
#[test]
fn a_merge_has_each_edit_once_or_is_that_of_git_and_seldom_conflicts_where_git_does_not() {
    let scratch = Scratch::new("merge-against-git");
    let files = FILES.map(|name| recorded::text(&recorded::path(name)).replace("\r\n", "\n"));
    let mut wrong = Vec::new();
    let mut refused = Vec::new();
    let mut merged_by_both = 0;
    for seed in 0..SEEDS {
        let random = &mut Random(seed);
        let base = &files[random.below(files.len())];
        let lines: Vec<&str> = base.split_inclusive('\n').collect();
        let edits = edits(random, &lines);
        let [mine, new, meant] = [Some(Author::Course), Some(Author::User), None].map(|it| edited(&lines, &edits, it));
        let texts = Texts { base, mine: &mine, new: &new };
        match (cleanly("file.txt", texts), by_git(&scratch, texts)) {
            (Some(ours), of_git) if ours != meant && Some(&ours) != of_git.as_ref() => wrong.push(seed),
            (Some(_), Some(_)) => merged_by_both += 1,
            (None, Some(_)) => refused.push(seed),
            (_, None) => {}
        }
    }
    assert!(wrong.is_empty(), "these seeds are merged wrongly: {wrong:?}");
    assert!(refused.len() * 100 <= merged_by_both, "only git merges these seeds: {refused:?}");
    assert!(merged_by_both > 700, "only {merged_by_both} seeds have no conflict");
}
