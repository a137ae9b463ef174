//! A token of each form shows the run that it showed.

use std::fs;

use course::version::File;
use serde::Deserialize;
use testkit::recorded;

use super::corrections::corrected_text;
use crate::checkout::Checkout;

/// So many events of a run are spelled out. The rest is a count and a fingerprint.
const SPELLED: usize = 24;

/// What `replay` says if it has not found the run of a token.
const WHOLE_CHECK: &str = "Its whole check was run instead, with seed";

#[derive(Deserialize)]
struct Tokens {
    replay: Vec<Replay>,
}

/// A token, and what the release showed for it.
#[derive(Deserialize)]
struct Replay {
    form: String,
    /// The file of a wrong program.
    program: String,
    /// The file of a correct program for the other layer, if the exercise has layers.
    layer: Option<String>,
    token: String,
    /// The [`events`] of the run. A generated value has none.
    #[serde(default)]
    events: String,
    /// The [`numbers`] in the story of a generated value.
    #[serde(default)]
    numbers: String,
}

/// The messages, crashes and restarts in a story's JSON lines, without any words. Notes are left out: they explain a
/// run, and may be added or moved.
pub(super) fn events(lines: &str) -> Vec<String> {
    let events = lines.lines().map(recorded::parse).filter(|event| event["kind"] != "note" && event["kind"] != "world");
    let line = |event: serde_json::Value| {
        let fields = ["at_us", "lane", "kind", "message", "state"].into_iter().filter_map(|name| event.get(name));
        fields.map(|field| field.to_string().replace('"', "")).collect::<Vec<_>>().join(" ")
    };
    let mut events: Vec<String> = events.map(line).collect();
    if events.len() > SPELLED {
        let rest = events.split_off(SPELLED);
        events.push(format!("{} more: {}", rest.len(), File::new(rest.join("\n")).fingerprint()));
    }
    events
}

/// The numbers in a story, without the words between them.
fn numbers(story: &str) -> String {
    story.split(|letter: char| !letter.is_ascii_digit()).filter(|it| !it.is_empty()).collect::<Vec<_>>().join(" ")
}

/// Whether a story has the numbers that were recorded: those of what is given, alone or after those of the verdict. Of
/// a verdict, only the actual result is compared, because the wording of its sentence is free.
fn has_recorded_numbers(story: &str, recorded: &str) -> bool {
    let part = |label: &str| story.split_once(label).and_then(|(_, rest)| rest.split("\n\n").next()).expect(label);
    let given = numbers(part("\ngiven: "));
    // Below the results of a join stand its operands, which no release has recorded.
    let actual = part("\n  actual ").split("before the join").next().unwrap_or_default();
    recorded == given || recorded.ends_with(&format!("{} {given}", numbers(actual)))
}

/// The parts of a drawn token, except the fourth. The digest of a token that is printed today may be another one.
fn without_digest(token: &str) -> Vec<&str> {
    token.split('.').enumerate().filter(|(index, _)| *index != 3).map(|(_, part)| part).collect()
}

#[test]
#[ignore = "push tier: compiles a copy of the course"]
fn a_token_of_each_form_shows_its_run() {
    let checkout = Checkout::fresh();
    let stories = checkout.root.join(".faultlines/stories");
    for file in recorded::all("tokens", "tokens.toml") {
        let tokens: Tokens = toml::from_str(&corrected_text(&file)).expect("it is well-formed");
        for Replay { form, program, layer, token, events: released, numbers: values } in tokens.replay {
            assert!(!released.is_empty() || !values.is_empty(), "{form}: nothing is recorded");
            for program in layer.iter().chain([&program]) {
                checkout.hand_in(&recorded::program(&file, program));
            }
            fs::remove_dir_all(&stories).ok();
            // A short run has numbers of its own.
            let whole = if values.is_empty() { &[][..] } else { &["--whole"] };
            let said = checkout.run(&[&["replay", &token], whole].concat()).exits(1).stdout;
            let (check, _) = token.split_once('@').expect("it is a token");
            let lines = fs::read_to_string(stories.join(format!("{check}.jsonl"))).unwrap_or_default();
            assert_eq!(events(&lines), released.lines().collect::<Vec<_>>(), "{form}: {token}\n{said}");
            assert!(values.is_empty() || has_recorded_numbers(&said, &values), "{form}: {values}\n{said}");
            // A whole check finds most of these failures too.
            assert!(!said.contains(WHOLE_CHECK), "{form}: {token}\n{said}");
            checkout.run(&["replay", &token, "--solutions"]).exits(0);
            if !token.contains("@=") {
                let mut printed = said.split("replay ").skip(1).filter_map(|rest| rest.split_whitespace().next());
                assert!(printed.any(|it| without_digest(it) == without_digest(&token)), "{form}: {token}\n{said}");
            }
        }
    }
}

#[test]
#[ignore = "push tier: compiles a copy of the course"]
fn a_token_whose_run_is_gone_shows_the_failure_that_its_check_finds() {
    let checkout = Checkout::fresh();
    checkout.hand_in(&recorded::path("programs/c841401/wrong/lamport_clock.no_tick.rs"));
    let token = recorded::text(&recorded::path("tokens/c841401/token.txt"));
    let said = checkout.run(&["replay", &token]).exits(1).stdout;
    assert!(said.starts_with("This token was made by another version") && said.contains(" steps are needed"), "{said}");
    let mended = checkout.run(&["replay", &token, "--solutions"]).exits(0).stdout;
    assert!(mended.contains(WHOLE_CHECK) && mended.contains("Every run of the check keeps"), "{mended}");
}
