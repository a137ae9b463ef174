//! What the examples draw, and whether a puzzle fits a screen.

use std::collections::BTreeSet;

use serde_json::{Value, json};
use xtask::course::lesson_picture::{Look, Shape};
use xtask::course::lessons::{self, Lesson};

use crate::site::Site;
use testkit::browser::{Browser, key};

/// Goes through the open example. Returns the labels and the ids of nodes in its pictures, and its faults: a text that
/// is cut off or is Rust syntax, a message that changes its colour, and a label that is not needed or covers an arrow.
const STEP_THROUGH: &str = include_str!("step_through.js");

const PUZZLES: &str = "figure.nodes:not([data-example]) iframe";

/// The width of a lesson's column on a laptop, and on a phone.
const COLUMNS: [u32; 2] = [748, 343];

fn texts(list: &Value) -> impl Iterator<Item = String> {
    list.as_array().expect("it is a list").iter().map(|text| text.as_str().expect("it is text").to_owned())
}

/// The label of a look that some step of an example must show.
fn required_label(look: &Look) -> Option<&str> {
    let may_be_missing = look.optional || matches!(look.shape, Shape::Role { .. } | Shape::Table { with: Some(_), .. });
    let field = look.of.rsplit('.').find(|key| key.parse::<usize>().is_err());
    look.label.as_deref().or(field).filter(|_| !may_be_missing)
}

fn open_example(site: &Site, browser: &Browser, id: &str, name: &str) {
    browser.open(&site.address(&format!("nodes/index.html?exercise={id}&example={name}")));
    browser.finds("#diagram svg");
    browser.settle();
}

#[test]
#[ignore = "full tier: builds the site, and needs Chromium"]
fn no_step_of_any_example_cuts_a_text_off_and_each_field_of_a_picture_exists() {
    let (site, browser) = Site::visited();
    browser.reduce_motion();
    let recorded = lessons::recorded(&site.context).unwrap();
    let mut faults = Vec::new();
    for Lesson { id, plays, .. } in site.lessons.iter().chain(&recorded) {
        let mut labels = BTreeSet::new();
        for (index, example) in plays.examples.iter().enumerate() {
            // The first example of each lesson is also read on a phone.
            for width in &COLUMNS[..if index == 0 { 2 } else { 1 }] {
                browser.resize(*width, 800);
                open_example(site, &browser, id, &example.name);
                let seen = browser.value(STEP_THROUGH);
                assert_eq!(seen["steps"], example.steps.len(), "{id}/{}", example.name);
                labels.extend(texts(&seen["labels"]));
                faults.extend(
                    texts(&seen["faults"]).map(|fault| format!("{id}/{} at {width} px: {fault}", example.name)),
                );
            }
        }
        let required = plays.picture.iter().flat_map(|picture| &picture.nodes).filter_map(required_label);
        faults.extend(
            required.filter(|label| !labels.contains(*label)).map(|label| format!("{id} never shows `{label}`")),
        );
    }
    assert!(faults.is_empty(), "{}", faults.join("\n"));
    browser.has_no_errors();
}

#[test]
#[ignore = "full tier: builds the site, and needs Chromium"]
fn a_step_shows_the_log_as_cells_and_marks_what_its_sentence_speaks_of() {
    let (site, browser) = Site::visited();
    browser.reduce_motion();
    open_example(site, &browser, "raft", "figure_8");
    let arrows = browser.count("#diagram .flight");
    browser.press(&key::RIGHT.repeat(6));
    browser.sees("#guide", "Step 7 of 11");
    assert_eq!(browser.text("[data-key=node-0] .picture-gold"), "Leader");
    assert_eq!(browser.text("[data-key=node-0] .picture-open"), "term 1\nA", "it is not committed");
    assert_eq!(browser.text(".node.down .picture-entry"), "term 2\nB", "it is on the disk");
    assert_eq!(browser.text(".picture-spoken"), "commit\n0");
    assert!(browser.text("#diagram .label").starts_with("Appended"));
    assert!(browser.count("#diagram .flight") > arrows);
    browser.reload();
    browser.sees("#guide", "Step 7 of 11");
}

#[test]
#[ignore = "full tier: builds the site, and needs Chromium"]
fn the_rings_of_the_groups_show_that_nobody_serves_a_shard_while_it_moves() {
    let (site, browser) = Site::visited();
    browser.reduce_motion();
    open_example(site, &browser, "shard_migration", "a_shard_moves");
    let serves_4 = |lane| browser.text(&format!("[data-key=node-{lane}] .picture-own")).contains('4');
    assert_eq!((browser.count("#cards .picture-own"), [1, 2].map(serves_4)), (8, [true, false]));
    browser.press(&key::RIGHT.repeat(2));
    browser.sees("#guide", "nobody serves shard 4");
    assert_eq!([1, 2].map(serves_4), [false, false]);
    assert_eq!(browser.text("#cards .picture-slice.picture-new"), "4");
    browser.press(key::RIGHT);
    browser.sees("#guide", "The shard arrives");
    assert_eq!([1, 2].map(serves_4), [false, true]);
}

#[test]
#[ignore = "full tier: builds the site, and needs Chromium"]
fn a_puzzle_is_solved_without_scrolling_on_a_laptop_and_on_a_phone() {
    let site = Site::built();
    for (width, height) in [(1280, 800), (375, 667)] {
        let browser = Browser::start();
        browser.resize(width, height);
        browser.open(&site.address("ch07/raft.html"));
        browser.enter(PUZZLES);
        browser.value("frameElement.parentElement.scrollIntoView()");
        assert!(browser.is_in_sight("#guide"), "{width} px");
        for button in ["forward", "disc-1", "timer-0"] {
            browser.click_in_sight(&format!("[data-key={button}]"));
        }
        browser.click_in_sight(".pill");
        browser.click_in_sight("[data-key=pill-close]");
        let is_solved = (0..12).any(|_| {
            browser.click_in_sight("[data-key=forward]");
            browser.count("#guide .solved") == 1
        });
        assert!(is_solved, "{width} px");
        for part in ["#guide .solved", "#guide .verdict", "#ring", ".disc.blamed", ".node.blamed"] {
            assert!(browser.is_in_sight(part), "{part} at {width} px");
        }
        assert_eq!(browser.value("all('.solved')[0].offsetHeight < 50"), true, "it has one line at {width} px");
    }
}

#[test]
#[ignore = "full tier: builds the site, and needs Chromium"]
fn the_cluster_of_the_first_page_runs_by_itself_and_survives_a_crash_of_its_leader() {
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

/// A browser in which an example is open at this step, counted from 1.
fn at_step(id: &str, name: &str, step: usize) -> Browser {
    let (site, browser) = Site::visited();
    browser.reduce_motion();
    browser.resize(COLUMNS[0], 800);
    open_example(site, &browser, id, name);
    browser.press(&key::RIGHT.repeat(step - 1));
    browser.sees("#guide", &format!("Step {step} of"));
    browser
}

/// Where the left or right edge of each of these elements is, in pixels.
fn edges(browser: &Browser, selector: &str, side: &str) -> Vec<f64> {
    let edges = browser.value(&format!("all('{selector}').map((it) => it.getBoundingClientRect().{side})"));
    serde_json::from_value(edges).expect("they are numbers")
}

#[test]
#[ignore = "full tier: builds the site, and needs Chromium"]
fn an_interval_is_drawn_around_the_true_time_and_widens_without_the_server() {
    let browser = at_step("clock_sync", "the_interval_widens", 3);
    browser.sees(".answer:last-child", "true time 5,100");
    let [lefts, rights] = ["left", "right"].map(|side| edges(&browser, ".interval", side));
    let true_time = edges(&browser, ".true-time", "left")[1];
    assert!(lefts[1] < true_time && true_time < rights[1]);
    let growth = (rights[1] - lefts[1]) / (rights[0] - lefts[0]);
    assert!((growth - 117.0 / 16.0).abs() < 0.1, "{growth}");
}

#[test]
#[ignore = "full tier: builds the site, and needs Chromium"]
fn two_trees_differ_on_one_path_until_the_missing_entry_has_arrived() {
    let browser = at_step("merkle_sync", "down_the_tree", 6);
    let counts = [".level", ".branch", ".branch.differs", ".branch.sent.differs"].map(|part| browser.count(part));
    assert_eq!(counts, [4, 25, 4, 1]);
    browser.press(key::RIGHT);
    browser.sees("#guide", "n1 takes it");
    assert_eq!([".branch", ".branch.differs"].map(|part| browser.count(part)), [25, 0]);
}

#[test]
#[ignore = "full tier: builds the site, and needs Chromium"]
fn the_tallies_show_two_of_three_echoes_for_each_value_and_which_is_the_liars() {
    let browser = at_step("byzantine_broadcast", "the_double_payment", 3);
    let count = |part| browser.count(&format!("[data-key=node-0] .echoes {part}"));
    assert_eq!([".tally", ".round", ".vote", ".missing", ".of-liar"].map(count), [2, 1, 6, 2, 1]);
    browser.sees("[data-key=node-0] .echoes .round", "for 7");
    browser.sees(".disc.picture-black", "Liar");
}

#[test]
#[ignore = "full tier: builds the site, and needs Chromium"]
fn a_reader_is_seen_to_wait_for_a_lock_and_the_example_fits_a_laptop() {
    let browser = at_step("coherent_store", "somebody_waits", 4);
    browser.sees("[data-key=node-1] .lock", "ann is locked by c1#1");
    browser.sees("[data-key=node-1] .waiter", "c2#1 waits");
    assert!(browser.is_in_sight("#guide") && browser.is_in_sight("#diagram"));
    browser.press(key::RIGHT);
    browser.sees("[data-key=node-1] .lock", "ann is locked by c2#1");
}

#[test]
#[ignore = "full tier: builds the site, and needs Chromium"]
fn a_picture_has_the_words_of_its_sentence() {
    for (id, name, step, part, words) in [
        ("fenced_lock", "a_stale_lease", 4, ".node.paused", "Held"),
        ("saga", "sold_out", 3, "#diagram", "car"),
        ("two_phase_commit", "in_doubt", 8, "[data-key=node-1]", "balances"),
        ("chatty_reads", "a_cached_answer", 4, "#diagram", "v1"),
        ("raft", "a_first_election", 4, "#diagram", "heartbeat"),
    ] {
        at_step(id, name, step).sees(part, words);
    }
}

#[test]
#[ignore = "full tier: builds the site, and needs Chromium"]
fn the_logs_line_up_across_the_cards_and_only_the_named_message_has_a_label() {
    let browser = at_step("raft", "figure_8", 7);
    let lefts = edges(&browser, "#cards .picture-entry", "left");
    assert_eq!(lefts, [lefts[0]; 3]);
    assert_eq!(browser.count("#diagram .label"), 1);
}

/// The ids of nodes, such as n3, that the examples and puzzles of a lesson show or speak of, each with the name of its play.
fn ids_in(site: &Site, browser: &Browser, Lesson { id, plays, .. }: &Lesson) -> Vec<(String, String)> {
    let mut ids = Vec::new();
    for example in &plays.examples {
        open_example(site, browser, id, &example.name);
        ids.extend(texts(&browser.value(STEP_THROUGH)["ids"]).map(|id| (id, example.name.clone())));
    }
    for puzzle in &plays.puzzles {
        browser.open(&site.address(&format!("nodes/index.html?exercise={id}&puzzle={}", puzzle.name)));
        browser.finds("[data-key=way]");
        browser.click("[data-key=way]");
        browser.finds("[data-key=walkthrough-next]");
        browser.settle();
        ids.extend(texts(&browser.value(STEP_THROUGH)["ids"]).map(|id| (id, puzzle.name.clone())));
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
    let recorded = lessons::recorded(&site.context).unwrap();
    let mut named_lessons = Vec::new();
    let mut faults = BTreeSet::new();
    for lesson in site.lessons.iter().chain(&recorded) {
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
    let browser = at_step("saga", "sold_out", 1);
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
    let browser = at_step("saga", "sold_out", 1);
    assert_eq!(
        browser.value("all('.disc').map((it) => it.textContent)"),
        json!(["coordinator", "flight", "hotel", "car"])
    );
    assert_eq!(browser.count("#cards .picture-role"), 0);
    let title = "import('./scene.js').then(({ titleOf }) => titleOf({ id: 'n1', name: 'n1 coord.', role: { text: 'Coordinator' } }))";
    assert_eq!(browser.value(title), json!({ "name": "n1", "role": { "text": "Coordinator" } }));
}

#[test]
#[ignore = "full tier: builds the site, and needs Chromium"]
fn an_offset_moves_along_the_log_and_a_restart_forgets_it() {
    let browser = at_step("change_feed", "one_number_is_enough", 3);
    let is_at_revision = |revision: usize| {
        edges(&browser, "[data-key=feed-2] .offset", "right")
            == [edges(&browser, ".feed .number", "right")[revision - 1]]
    };
    let lengths = [4, 0, 1].map(|lane| browser.count(&format!("[data-key=feed-{lane}] .revision")));
    assert_eq!(lengths, [2, 1, 2], "n1 is cut off from the log");
    browser.sees("[data-key=feed-4]", "put a/x");
    assert!(is_at_revision(2));
    browser.press(&key::RIGHT.repeat(2));
    browser.sees("[data-key=feed-2]", "no offset");
    assert_eq!(browser.count("[data-key=feed-2] .offset, [data-key=node-2] .said"), 0);
    browser.sees("[data-key=node-4] .timer", "timer “no heartbeat” in 150 ms");
    browser.press(key::RIGHT);
    browser.sees("[data-key=feed-2]", "offset 3");
    assert!(is_at_revision(3));
    let ticks = browser.value("all('[data-key=feed-2] .progress').map((it) => it.textContent)");
    assert_eq!(ticks, json!(["", "✓", "✓", "", ""]), "each change is delivered once");
}

#[test]
#[ignore = "full tier: builds the site, and needs Chromium"]
fn in_a_busy_diagram_only_the_messages_of_the_story_stand_out() {
    let browser = at_step("coherent_store", "somebody_waits", 4);
    assert!(browser.count(".flight.faint") > 20);
    assert_eq!([".strong[data-kind=Over]", ".told[data-kind=Visit]"].map(|part| browser.count(part)), [3, 3]);
    assert_eq!(at_step("saga", "sold_out", 6).count(".flight.faint"), 0);
}

#[test]
#[ignore = "full tier: builds the site, and needs Chromium"]
fn a_transaction_in_the_log_outlives_its_leader_and_every_step_fits_a_laptop() {
    let browser = at_step("own_store", "down_into_the_log", 1);
    // For each step, the lengths of the logs of g1, and how many of its stores have appended.
    let states = [([2, 1, 1], 0), ([2, 2, 2], 0), ([2, 2, 2], 0), ([2, 3, 2], 0), ([2, 3, 3], 1), ([2, 3, 3], 1)];
    for (state, step) in states.into_iter().zip(1..) {
        browser.sees("#guide", &format!("Step {step} of"));
        let logs = [0, 1, 2].map(|lane| browser.count(&format!("[data-key=node-{lane}] .picture-entry")));
        assert_eq!((logs, browser.count("#cards .picture-row")), state, "step {step}");
        assert_eq!(browser.count(".node.down"), u64::from(step >= 3));
        assert!(browser.is_in_sight("#guide") && browser.is_in_sight("#diagram"), "step {step}");
        browser.press(key::RIGHT);
    }
    browser.sees("[data-key=node-1] .picture-role", "Leader");
    browser.sees("#diagram", "done");
}

#[test]
#[ignore = "full tier: builds the site, and needs Chromium"]
fn money_in_transit_crosses_the_cut() {
    let browser = at_step("snapshot", "money_in_transit", 4);
    let [cut, money] = [".snapshot-cut path", ".flight[data-kind=Money] line"]
        .map(|part| ["left", "right"].map(|side| edges(&browser, part, side)[0]));
    // n1 records first, and the sender n2 last.
    assert!(cut[0] < money[0] && money[0] < cut[1] && cut[1] < money[1], "{cut:?} {money:?}");
    assert_eq!(browser.count(".snapshot-cut"), 1);
}

#[test]
#[ignore = "full tier: builds the site, and needs Chromium"]
fn a_dead_member_does_not_look_like_a_living_one() {
    let browser = at_step("swim_membership", "back_from_the_dead", 2);
    assert_eq!(browser.text("[data-key=node-0] .picture-item.picture-black"), "n3 Dead 0");
    let colours = "all('[data-key=node-0] .picture-item').map((it) => getComputedStyle(it).backgroundColor)";
    let colours: Vec<_> = texts(&browser.value(colours)).collect();
    assert_eq!(colours.iter().map(|colour| *colour == colours[0]).collect::<Vec<_>>(), [true, true, false, true]);
}
