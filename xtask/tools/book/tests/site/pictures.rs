//! The picture of running nodes, in a puzzle and in the whole run of an example. `examples.rs` tests the examples' own pictures.

use std::collections::BTreeSet;

use course::lessons::Lesson;
use serde_json::{Value, json};
use testkit::browser::Browser;

use crate::puzzles::press_button;
use crate::site::Site;

/// Goes through the open walkthrough of a puzzle, and returns the ids of nodes that its texts have.
const STEP_THROUGH: &str = include_str!("step_through.js");

fn texts(list: &Value) -> impl Iterator<Item = String> {
    list.as_array().expect("it is a list").iter().map(|text| text.as_str().expect("it is text").to_owned())
}

/// A browser that shows every message of an example.
fn whole_run(id: &str, name: &str) -> Browser {
    let (site, browser) = Site::visited();
    browser.reduce_motion();
    browser.open(&site.address(&format!("nodes/index.html?exercise={id}&example={name}&step=1")));
    browser.finds(".disc");
    browser.settle();
    browser
}

#[test]
#[ignore = "full tier: builds the site, and needs Chromium"]
fn a_demonstration_runs_by_itself_and_survives_a_crash_of_its_leader() {
    let (site, browser) = Site::visited();
    browser.open(&site.address("nodes/index.html?exercise=raft&demo"));
    browser.finds(".node.picture-gold");
    browser.click(".node.picture-gold [data-key=crash]");
    browser.finds(".node.down");
    browser.sees(".node.picture-gold", "Leader");
}

#[test]
#[ignore = "full tier: builds the site, and needs Chromium"]
fn a_page_requests_no_frames_while_its_time_stands_still() {
    let (site, browser) = Site::visited();
    browser.open(&site.address("nodes/index.html?exercise=raft&demo"));
    browser.finds(".node.picture-gold");
    browser.value("import(new URL('player.js', location.href)).then(({ commands }) => commands.goToTime(0))");
    browser.settle();
    let requests_in_three_frames = "(async (request) => {
        let count = 0;
        window.requestAnimationFrame = (callback) => (count++, request(callback));
        for (let frame = 0; frame < 3; frame++) await new Promise(request);
        return count;
    })(requestAnimationFrame.bind(window))";
    assert_eq!(browser.value(requests_in_three_frames), 0);
}

/// The ids of nodes, such as n3, that the puzzles of a lesson show or speak of, each with the name of its puzzle.
fn ids_in(site: &Site, browser: &Browser, Lesson { id, plays, .. }: &Lesson) -> Vec<(String, String)> {
    let mut ids = Vec::new();
    for puzzle in &plays.puzzles {
        browser.open(&site.address(&format!("nodes/index.html?exercise={id}&puzzle={}", puzzle.name)));
        browser.finds("[data-key=hint]");
        press_button(browser, "hint");
        press_button(browser, "way");
        browser.finds("[data-key=walkthrough-next]");
        browser.settle();
        ids.extend(texts(&browser.value(STEP_THROUGH)).map(|id| (id, puzzle.name.clone())));
        let sentences = [&puzzle.title, &puzzle.bug, &puzzle.hint, &puzzle.right].into_iter().chain(&puzzle.goal);
        let words = sentences.flat_map(|sentence| sentence.split(|letter: char| !letter.is_alphanumeric()));
        ids.extend(words.filter(|word| word.starts_with('n')).map(|word| (word.to_owned(), puzzle.name.clone())));
    }
    ids
}

#[test]
#[ignore = "full tier: builds the site, and needs Chromium"]
fn a_node_that_has_a_name_is_never_called_by_its_id() {
    let (site, browser) = Site::visited();
    browser.reduce_motion();
    let mut named_lessons = Vec::new();
    let mut faults = BTreeSet::new();
    for lesson in &site.lessons {
        let names = lesson.plays.picture.iter().flat_map(|picture| &picture.names);
        let pairs = names.zip(1..).map(|(name, number)| (name, format!("n{number}")));
        let replaced: Vec<_> = pairs.filter(|(name, id)| !name.is_empty() && *name != id).map(|(_, id)| id).collect();
        if replaced.is_empty() {
            continue;
        }
        named_lessons.push(lesson.id.as_str());
        let bare = ids_in(site, &browser, lesson).into_iter().filter(|(id, _)| replaced.contains(id));
        faults.extend(bare.map(|(id, play)| format!("{}/{play} has {id}", lesson.id)));
    }
    assert!(named_lessons.contains(&"saga") && named_lessons.contains(&"change_feed"), "{named_lessons:?}");
    assert!(faults.is_empty(), "{faults:#?}");
    browser.has_no_errors();
}

#[test]
#[ignore = "full tier: builds the site, and needs Chromium"]
fn names_keep_groups_and_liars_and_are_left_out_of_a_run_that_they_may_not_fit() {
    let browser = whole_run("saga", "sold_out");
    let lanes = ["n1 coord.", "n2 (g1)", "n3 (g1)", "n4 (liar)", "c1"];
    let run = json!({ "lanes": lanes, "first": 0, "events": [], "messages": [], "nodes": [], "prints": [] });
    let named = |names: &[&str], start: Option<&str>, expression: &str| {
        let arguments = format!("{}, {}", json!({ "run": run, "start": start }), json!({ "names": names }));
        browser.value(&format!(
            "import('./names.js').then((names) => {{ const run = names.loadRun({arguments}); return {expression}; }})"
        ))
    };
    let all = ["bank", "Ann", "", "Eve"];
    assert_eq!(named(&all, Some("token"), "run.lanes"), json!(["bank", "Ann (g1)", "n3 (g1)", "Eve (liar)", "c1"]));
    assert_eq!(named(&all[..1], None, "run.lanes.slice(0, 2)"), json!(["bank", "n2 (g1)"]));
    assert_eq!(named(&all[..3], Some("token"), "run.lanes"), json!(lanes));
    assert_eq!(named(&["a", "b", "c", "d", "e"], None, "run.lanes"), json!(lanes));
    let sentence = named(&all, None, "names.namedSentence(run, 'n1 coord. tells n2 of {n1, n3} and n12')");
    assert_eq!(sentence, "the bank tells Ann of {bank, n3} and n12");

    let of_clients = format!(
        "import('./names.js').then((names) => {{ const run = names.loadRun({}, {{ clients: ['Ada'] }}); \
         return [run.lanes[4], names.namedSentence(run, 'n1 answers (c1#2), and c12')]; }})",
        json!({ "run": run })
    );
    assert_eq!(browser.value(&of_clients), json!(["Ada", "n1 answers (Ada), and c12"]));
}

#[test]
#[ignore = "full tier: builds the site, and needs Chromium"]
fn a_card_says_once_what_its_node_is() {
    let browser = whole_run("saga", "sold_out");
    assert_eq!(
        browser.value("all('.disc').map((it) => it.textContent)"),
        json!(["coordinator", "flight", "hotel", "car"])
    );
    assert_eq!(browser.count("#cards .picture-role"), 0);
    let title = "import('./scene.js').then(({ titleOf }) => titleOf({ id: 'n1', name: 'n1 coord.', role: { text: 'Coordinator' } }))";
    assert_eq!(browser.value(title), json!({ "name": "n1", "role": { "text": "Coordinator" } }));
}
