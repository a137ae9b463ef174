use report::play::DownLinks;
use serde_json::{Value, json};

use super::*;
use crate::Context;
use crate::lesson_plays::LessonPlays;

/// n1 is asked to write, and sends "put" to n2 and to n3. The one to n3 is lost. n2 sends "get" while "put" is on its way.
/// Then n3 crashes.
fn run() -> Run {
    let event = |at_us: u64, lane: u8, kind: &str| json!({ "at_us": at_us, "lane": lane, "kind": kind });
    let mut events = [
        event(1, 0, "note"),
        event(1, 0, "send"),
        event(1, 0, "send"),
        event(1, 0, "lost"),
        event(2, 1, "send"),
        event(3, 1, "receive"),
        event(4, 0, "receive"),
        event(9, 2, "life"),
    ];
    events[0]["text"] = json!("is asked: write 7");
    events[7]["text"] = json!("crashes, 1 unsynced writes are lost");
    events[7]["state"] = json!("down");
    let message = |id: u8, from: u8, to: u8, label: &str, sent: u8, end: Value| json!({ "id": id, "from": from, "to": to, "label": label, "sent": sent, "ends": [end] });
    let messages = [
        message(0, 0, 1, "Put { value: 7 }", 1, json!([5, 3, true])),
        message(1, 0, 2, "Put { value: 7 }", 2, json!([3, 1, false])),
        message(2, 1, 0, "Get", 4, json!([6, 4, true])),
    ];
    let node = json!({ "memory": [[-1, ["value: 0"]], [5, [7, -1, "7"]]], "picture": [], "disk": [] });
    let run =
        json!({ "lanes": ["n1", "n2", "n3"], "events": events, "messages": messages, "nodes": [node, node, node] });
    Run::parse(&run.to_string(), &[DownLinks { event: 0, links: vec![(0, 2), (1, 2), (2, 0), (2, 1)] }]).unwrap()
}

const ACTORS: &str = "actors = [{ name = 'Ada' }, { name = 'n1' }, { name = 'backup', lane = 'n2' }, { name = 'n3' }]";

/// The marks of an example with one step.
fn marks(actors: &str, rows: &str) -> Result<Vec<Value>, String> {
    let text = format!("name = 'a'\ntitle = ''\n{actors}\n[[step]]\nat_us = 9\nsays = ''\nrows = [{rows}]");
    let timeline = Timeline::of(&toml::from_str(&text).unwrap(), &run())?;
    Ok(timeline.steps[0].marks.iter().map(|mark| serde_json::to_value(mark).unwrap()).collect())
}

fn field(marks: &[Value], name: &str) -> String {
    Vec::from_iter(marks.iter().filter_map(|mark| mark[name].as_str())).join(", ")
}

#[test]
fn the_run_decides_the_order_the_losses_and_the_faults() {
    let rows = "{ from = 'n1', to = 'n3', says = 'put' }, { from = 'Ada', to = 'n1', says = 'write', is = 'write 7' }";
    let marks = marks(ACTORS, rows).unwrap();
    assert_eq!(field(&marks, "says"), "partition, write, put, crashes");
    assert_eq!(field(&marks, "fate"), "arrives, lost");
    assert_eq!(marks[0]["torn"], json!([2]));
}

#[test]
fn an_example_begins_with_its_first_row_that_is_more_than_a_state() {
    let rows = "{ at = 'n1', state = 'idle' }, { from = 'n2', to = 'n1', says = 'get' }";
    let actors = "actors = [{ name = 'n1' }, { name = 'n2' }]";
    let text = format!("name = 'a'\ntitle = ''\n{actors}\n[[step]]\nat_us = 9\nsays = ''\nrows = [{rows}]");
    assert_eq!(Timeline::of(&toml::from_str(&text).unwrap(), &run()).unwrap().first_event, 4);
}

#[test]
fn a_message_does_not_look_like_the_cause_of_what_was_sent_before_it_arrived() {
    let put = "{ from = 'n1', to = 'backup', says = 'put' }";
    assert_eq!(field(&marks(ACTORS, put).unwrap(), "fate"), "arrives");
    let rows = format!(
        "{put}, {{ from = 'backup', to = 'n1', says = 'get' }}, {{ at = 'backup', state = '7', is = 'value: 7' }}"
    );
    let marks = marks(ACTORS, &rows).unwrap();
    assert_eq!(field(&marks, "fate"), "late, arrives");
    assert!(field(&marks, "kind").starts_with("links, message, message,"), "{marks:?}");
}

#[test]
fn a_row_that_the_run_does_not_have_is_refused_with_its_place() {
    for (row, complaint) in [
        ("{ from = 'n3', to = 'n1', says = 'ok' }", "no further message from n3 to n1"),
        ("{ from = 'n1', to = 'backup', says = 'put', is = 'value: 8' }", "`is = \"value: 8\"`"),
        ("{ from = 'n1', to = 'n3', says = 'put', is = 'write 7' }", "no further message"),
        ("{ at = 'n1', state = '8', is = 'value: 8' }", "no event or state of n1"),
        ("{ at = 'Grace', says = 'reads' }", "`Grace` is not among the actors"),
        ("{ from = 'n1', says = 'put' }", "a row has"),
    ] {
        let told = marks(ACTORS, row).unwrap_err();
        assert!(told.starts_with("step 1, row 1: ") && told.contains(complaint), "{told}");
    }
    let twice = "{ from = 'n1', to = 'n3', says = 'put' }, { from = 'n1', to = 'n3', says = 'put' }";
    assert!(marks(ACTORS, twice).unwrap_err().starts_with("step 1, row 2: "));
}

#[test]
fn an_example_without_a_script_shows_its_messages() {
    assert_eq!(field(&marks("", "").unwrap(), "says"), "partition, Put, Put, Get, crashes");
}

#[test]
fn each_of_our_examples_has_a_question_an_answer_short_captions_and_a_picture_that_fits_its_run() {
    const MAX_CAPTION_CHARS: usize = 130;
    let Context { root, course, .. } = Context::load().unwrap();
    for exercise in course.chapters.iter().flat_map(|chapter| &chapter.exercises) {
        for example in LessonPlays::load(&root, &exercise.id).unwrap().examples {
            let name = format!("{}/{}", exercise.id, example.name);
            assert!(example.question.is_some() && example.answer.is_some() && !example.actors.is_empty(), "{name}");
            let timeline = Timeline::load(&root, &exercise.id, &example).unwrap_or_else(|why| panic!("{name}: {why}"));
            for (step, drawn) in example.steps.iter().zip(timeline.expect("it is recorded").steps) {
                assert!(step.says.chars().count() <= MAX_CAPTION_CHARS, "{name}: {}", step.says);
                assert!(!drawn.marks.is_empty() || drawn.inset.is_some(), "{name} draws nothing for: {}", step.says);
            }
        }
    }
}
