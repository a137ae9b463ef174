//! Ties the chapters' blocks of rules to what runs them, so that no block is added or changed unnoticed.

use std::fs;
use std::path::{Path, PathBuf};

#[derive(Clone, Copy)]
enum Kind {
    /// The module that transcribes the rules, and their digest.
    Transcribed(&'static str, u32),
    /// The exercise whose solution runs the algorithm, and the digest of the rules.
    Solved(&'static str, u32),
    /// An example, a proof or a list of properties.
    NoRules,
}

use Kind::{NoRules, Solved, Transcribed};

/// A chapter, a phrase that only one of its blocks has, and what that block is.
const BLOCKS: &[(u8, &str, Kind)] = &[
    (1, "1. The client sends", NoRules),
    (1, "1. **\"The network is reliable.\"**", NoRules),
    (2, "earliest time T + d", NoRules),
    (2, "network delay δ =", NoRules),
    (2, "time = max(time, t) + 1", Solved("lamport_clock", 0xcbc0efac)),
    (2, "V[n] = max(V[n], W[n])", Solved("vector_clock", 0x9c1f7f6f)),
    (2, "to tick:", Solved("hybrid_clock", 0xab4cc8a6)),
    (2, "send Request to the server", Transcribed("central_lock", 0xa101e11e)),
    (2, "when Token arrives", Transcribed("token_ring", 0x2884201f)),
    (2, "when Inquire arrives", Transcribed("maekawa", 0xa76f0e4f)),
    (2, "choose the last checkpoint", Transcribed("recovery_line", 0xf51d70bf)),
    (3, "add p to holders", Transcribed("uniform_broadcast", 0x67f56259)),
    (3, "latest[p] =", Transcribed("lamport_order", 0xb42d8e1e)),
    (3, "for round =", Transcribed("order_from_consensus", 0x8a44421e)),
    (4, "send Flush(kept)", Transcribed("flush", 0xe769b72b)),
    (4, "when Answer arrives", Transcribed("bully", 0xf8251502)),
    (4, "when Elected(i) arrives", Transcribed("ring_election", 0xaa83d017)),
    (5, "**The head fails.**", Transcribed("chain_replication", 0x0896ae36)),
    (5, "*duplicate request cache*", Transcribed("nfs", 0x244430e7)),
    (5, "to validate:", Transcribed("nfs", 0x1562f75b)),
    (5, "when Fetch arrives", Transcribed("afs", 0x6a455e87)),
    (6, "1. The broadcast is reliable", NoRules),
    (7, "decide the minimum", Transcribed("flooding", 0xc962df25)),
    (7, "1. **Prepare.**", Solved("paxos", 0xcfb0128d)),
    (7, "1. The majority that promised", NoRules),
    (7, "PROPOSER", Solved("paxos", 0x1f65f908)),
    (7, "1. **Election Safety", NoRules),
    (7, "REPLICATION", Solved("raft", 0x400f670e)),
    (8, "lookup(key)", Transcribed("chord", 0x8bc6a5ad)),
    (8, "1. The successor of node", NoRules),
    (9, "1. **Voting.**", Solved("two_phase_commit", 0xc45a5d5e)),
    (9, "when Ask(T) arrives", Solved("two_phase_commit", 0x94875e86)),
    (9, "when PreCommit arrives", Transcribed("three_phase_commit", 0xbcf98d74)),
    (9, "when Probe(path) arrives", Transcribed("edge_chasing", 0xb4b814ef)),
    (9, "| *wait-die* |", Transcribed("deadlock_prevention", 0x444cb35d)),
    (9, "The rule is applied again", Transcribed("deadlock_prevention", 0x2ca3429a)),
    (9, "Each node applies the rule alone", Transcribed("deadlock_prevention", 0x7ae259d3)),
    (9, "must pass the wound on", Transcribed("deadlock_prevention", 0x1a7f3011)),
    (9, "**Validate.**", Transcribed("optimistic", 0xbd9cfb77)),
    (9, "in phases 2 and 3", Transcribed("optimistic", 0x6767e1bf)),
    (9, "write_ts[x]", Transcribed("timestamp_ordering", 0xabc9e47f)),
    (10, "OM(m), for a commander", Transcribed("oral_messages", 0x41811287)),
    (10, "1. **The client gives the request an id.**", NoRules),
    (10, "1. **The network is reliable.**", NoRules),
    (10, "- When a node has", Solved("byzantine_broadcast", 0x5fe23489)),
];

const FENCE: &str = "```";

fn lessons() -> PathBuf {
    Path::new(option_env!("CARGO_MANIFEST_DIR").unwrap_or("xtask/tools/rules")).join("../../../lessons/src")
}

fn page(chapter: u8) -> String {
    fs::read_to_string(lessons().join(format!("ch{chapter:02}.md"))).expect("a chapter's page").replace('\r', "")
}

fn on_one_line(text: &str) -> String {
    text.split_whitespace().collect::<Vec<_>>().join(" ")
}

/// The code blocks and paragraphs above the exercises. Only code keeps its layout, because indentation matters.
fn blocks(page: &str) -> Vec<String> {
    let teaching = page.split_once("\n## Exercises").map_or(page, |(above, _)| above);
    let parts = teaching.split(FENCE).zip([false, true].into_iter().cycle());
    let split = |(part, is_code): (&str, bool)| {
        if is_code { vec![format!("{FENCE}{part}")] } else { part.split("\n\n").map(on_one_line).collect() }
    };
    parts.flat_map(split).collect()
}

/// Histories are left out, because the tests of the checkers judge them. So are strips of pictures.
fn must_be_listed(block: &str) -> bool {
    let is_list = block.starts_with("1. ") && !block.starts_with("1. ![");
    is_list || (block.starts_with(FENCE) && !block.contains("client  operation"))
}

/// FNV-1a, because the hasher of `std` may differ between versions of Rust.
fn digest(block: &str) -> u32 {
    block.bytes().fold(0x811c_9dc5, |hash, byte| (hash ^ u32::from(byte)).wrapping_mul(0x0100_0193))
}

fn problems(chapter: u8, page: &str) -> Vec<String> {
    let mut unlisted: Vec<_> = blocks(page).into_iter().map(|block| (on_one_line(&block), block)).collect();
    let mut problems = vec![];
    for &(_, phrase, kind) in BLOCKS.iter().filter(|entry| entry.0 == chapter) {
        let found: Vec<_> = unlisted.extract_if(.., |(line, _)| line.contains(phrase)).collect();
        let [(_, block)] = found.as_slice() else {
            problems.push(format!(
                "Chapter {chapter} has {} blocks with `{phrase}`. Give BLOCKS a phrase of exactly one.",
                found.len()
            ));
            continue;
        };
        let actual = digest(block);
        let code = match kind {
            Transcribed(module, known) if known != actual => format!("{module}.rs"),
            Solved(exercise, known) if known != actual => format!("the solution of {exercise}"),
            _ => continue,
        };
        problems.push(format!(
            "The rules with `{phrase}` in chapter {chapter} have changed. Compare them with {code}, \
             and then enter {actual:#010x} in BLOCKS."
        ));
    }
    for (_, block) in unlisted.iter().filter(|(_, block)| must_be_listed(block)) {
        problems
            .push(format!("Chapter {chapter} has a new block. Transcribe any rules, and add it to BLOCKS:\n{block}"));
    }
    problems
}

#[test]
fn every_block_of_rules_is_as_it_was_when_it_was_compared_with_its_code() {
    let problems: Vec<_> = (1..=10).flat_map(|chapter| problems(chapter, &page(chapter))).collect();
    assert!(problems.is_empty(), "{}", problems.join("\n\n"));
}

#[test]
fn every_listed_transcription_and_exercise_exists() {
    for &(chapter, _, kind) in BLOCKS {
        match kind {
            Transcribed(module, _) => assert!(include_str!("main.rs").contains(&format!("mod {module};")), "{module}"),
            Solved(id, _) => assert!(lessons().join(format!("ch{chapter:02}/{id}.md")).is_file(), "{id}"),
            NoRules => {}
        }
    }
}

#[test]
fn a_changed_a_removed_and_a_new_block_are_noticed() {
    let page = page(9);
    for (edited, complaint) in [
        (page.replace("t < read_ts", "t > read_ts"), "timestamp_ordering.rs"),
        (page.replace("Only one transaction at a time", "Any transaction"), "optimistic.rs"),
        (page.replace("write_ts", "written"), "has 0 blocks"),
        (format!("```text\n always: commit\n```\n\n{page}"), "a new block"),
        (format!("1. Commit.\n2. Vote.\n\n{page}"), "a new block"),
    ] {
        assert!(problems(9, &edited).concat().contains(complaint), "{complaint}");
    }
}
