//! Tests of the page of a failure: its text, its steps, and its size. The crate `debugger` tests it in a browser.

use report::UNDECIDED;
use report::trail::Outcome;
use serde_json::{Value, json};
use sim::{Fault, Lane, Life, NodeId, Tone, inspect};

use super::track::text_at;
use super::*;
use crate::specimens::{cluster, random, voting, voting_with};

const RUN: &str = r#"<script type="application/json" id="run">"#;

/// A story about a run, in words that are easily found again.
fn story(trace: &Trace, focus: Option<EventId>) -> Story<'_> {
    Story {
        exercise: "flaky_rpc",
        promise: "A lost request is retried",
        verdict: "broken",
        happened: "the call failed",
        expected: "a receipt",
        actual: "an error",
        schedule: &[],
        entries_before: 0,
        replay: "cargo xtask replay flaky_rpc/a_lost_request_is_retried@1.0.all.00",
        lesson: "cargo xtask lesson ch01#flaky_rpc",
        intervals: None,
        exports: &[],
        trace,
        focus,
        because: &[],
    }
}

/// A request whose reply is lost.
fn retried() -> (Trace, EventId) {
    let mut trace = Trace::new(["client", "bank"]);
    let client = Lane(0);
    let bank = Lane(1);
    let request = trace.send(0, client, bank, "charge");
    trace.receive(5_000, bank, request);
    let reply = trace.send(5_000, bank, client, "receipt");
    trace.lost(5_000, bank, reply, "lost");
    let focus = trace.note(150_000, client, Tone::Bad, "gives up");
    trace.note(160_000, bank, Tone::Plain, "idle");
    (trace, focus)
}

/// Twenty-five nodes that tell each other things, for so many messages.
fn long(messages: u32, label: &str) -> (Trace, EventId) {
    let mut trace = Trace::new((1..=25).map(|n| format!("n{n}")));
    for n in 0..messages {
        let at_us = u64::from(n) * 700;
        let from = Lane((n * 7 % 25) as u16);
        let to = Lane((n * 11 % 24) as u16);
        let message = trace.send(at_us, from, to, label);
        trace.receive(at_us + 600, to, message);
    }
    let focus = trace.note(u64::from(messages) * 700, Lane(0), Tone::Bad, "breaks");
    (trace, focus)
}

fn run_of(page: &str) -> Value {
    let (_, rest) = page.split_once(RUN).expect("there is a run");
    serde_json::from_str(&rest[..rest.find("</script>").unwrap()]).expect("it is JSON")
}

/// One field of each step.
fn column(run: &Value, pointer: &str) -> Value {
    run["steps"].as_array().unwrap().iter().map(|step| step.pointer(pointer).cloned().unwrap_or_default()).collect()
}

#[test]
fn the_verdict_can_be_read_without_scripts() {
    let (trace, focus) = retried();
    let schedule = ["the reply is lost".to_owned()];
    let exports = [("JSON lines", "x.jsonl".to_owned())];
    let page = page(
        &Story { schedule: &schedule, entries_before: 7, exports: &exports, ..story(&trace, Some(focus)) },
        &Report::default(),
    );
    let (markup, _) = page.split_once(RUN).unwrap();
    let verdict = ["<h1>A lost request is retried", "the call failed", "a receipt", "an error", "the reply is lost"];
    for words in verdict.iter().chain(&["had 7 entries", "xtask replay", "xtask lesson", "href=\"x.jsonl\""]) {
        assert!(markup.contains(words), "{words}");
    }
    assert!(
        super::page(&Story { verdict: "undecided", ..story(&trace, None) }, &Report::default()).contains(UNDECIDED)
    );
}

#[test]
fn each_event_of_async_code_is_a_step_and_a_message_links_both_of_its_ends() {
    let (trace, focus) = retried();
    let run = run_of(&page(&story(&trace, Some(focus)), &Report::default()));
    assert_eq!(column(&run, "/cause/kind"), json!(["send", "message", "send", "note", "note"]));
    assert_eq!(
        [&run["steps"][0]["effects"][0]["other"], &run["steps"][1]["cause"]["other"]],
        [&json!([2, 5_000]), &json!([1, 0])]
    );
    assert_eq!(run["steps"][2]["effects"][0]["why_lost"], "lost");
    assert_eq!(column(&run, "/has_led_there")[4], false);
    assert_eq!([&run["focus"], &run["opening"]], [4, 1], "it opens at the client's last send");
    assert_eq!((column(&run, "/number"), &run["last"]), (json!([1, 2, 3, 4, 5]), &json!(5)), "a loss takes no number");
}

#[test]
fn a_page_opens_at_a_step_of_the_report_in_which_code_has_run() {
    let mut trace = inspect::during(voting);
    let deadline = trace.insert_missed_deadline(2_000_000, Lane(1), "time is up");
    let arrival = trace.events.iter().position(|event| matches!(event.kind, sim::Kind::Receive { .. })).unwrap();
    let report = Report { events: [EventId(arrival as u32)].into(), has_a_remark: true, ..Report::default() };
    let run = run_of(&page(&story(&trace, Some(deadline)), &report));
    let opening = &run["steps"][run["opening"].as_u64().unwrap() as usize - 1];
    assert_eq!([&opening["runs_code"], &opening["is_reported"]], [true, true]);
    assert_eq!(opening["cause"]["kind"], "message");
    let fields = text_at(&run["nodes"][0]["memory"], trace.len().into());
    assert!(fields.starts_with("value\t") && !fields.contains('{'), "{fields}");
}

#[test]
fn no_band_is_drawn_where_messages_still_cross() {
    let partition = Fault::Partition { side: vec![sim::NodeId::new(1)], span: sim::fault::Span::new(1, 40) };
    let trace = inspect::during(|| voting_with(3, &[partition]));
    let links = column(&run_of(&page(&story(&trace, None), &Report::default())), "/links");
    let first = links.as_array().unwrap().iter().find(|it| !it.is_null());
    assert_eq!(first, Some(&json!({ "torn": [], "says": "all links down except: n1–n3" })));
}

#[test]
fn calls_are_steps_with_their_results_and_prints_and_the_named_one_is_the_focus() {
    let work = || {
        for number in 1..=3 {
            let twice = || {
                inspect::print(inspect::Stream::Out, format_args!("at {number}"), "\n");
                2 * number
            };
            sim::narration::call(|| format!("twice({number})"), twice);
            sim::narration::name_last_call(&number);
        }
    };
    let clock = sim::trail::Clock { moment: || None, origin: || None };
    let (_, stretches) = sim::trail::during(clock, Some(sim::trail::CallName::of(&2)), work);
    let mut trace = Trace::default();
    trace.inspection.stretches.extend(stretches.into_iter().map(|it| (inspect::Anchor::Before(EventId(0)), it)));
    let recording = recording(&story(&trace, None), &Report::default());
    assert_eq!((recording.is_of_calls, recording.opening, recording.focus), (true, 2, Some(2)));
    let step = &recording.steps[1];
    assert_eq!((step.title.as_str(), step.label, step.at_ms), ("twice(2)", Some(2), None));
    assert_eq!(step.outcomes, [Outcome::Effect("returns 4".to_owned()), Outcome::Print("at 2".to_owned())]);
}

#[test]
fn a_partition_tears_the_gap_between_its_sides() {
    let partition = Fault::Partition { side: vec![sim::NodeId::new(0)], span: sim::fault::Span::new(1, 40) };
    let trace = inspect::during(|| voting_with(3, &[partition]));
    let links = column(&run_of(&page(&story(&trace, None), &Report::default())), "/links");
    let links = Vec::from_iter(links.as_array().unwrap().iter().filter(|it| !it.is_null()));
    assert_eq!(links, [&json!({ "torn": [0], "says": "partition" }), &json!({ "torn": [], "says": "heals" })]);
}

#[test]
fn nothing_that_a_learners_code_says_becomes_html() {
    let evil = "</title><script>alert(1)</script><img src=\"x\" onerror='alert(2)'>&\u{0}";
    let mut trace = Trace::new([evil, "n2"]);
    let message = trace.send(0, Lane(0), Lane(1), evil);
    trace.receive(10, Lane(1), message);
    let lost = trace.send(20, Lane(0), Lane(1), evil);
    trace.lost(20, Lane(0), lost, evil);
    trace.life(30, Lane(0), Life::Down, evil);
    trace.world(40, Tone::Fault, evil);
    let focus = trace.note(50, Lane(1), Tone::Bad, evil);
    let schedule = [evil.to_owned()];
    let intervals = Text::plain(evil);
    let exports = [(evil, evil.to_owned())];
    let content = Story {
        exercise: evil,
        promise: evil,
        verdict: evil,
        happened: evil,
        expected: evil,
        actual: evil,
        schedule: &schedule,
        entries_before: 2,
        replay: evil,
        lesson: evil,
        intervals: Some(&intervals),
        exports: &exports,
        trace: &trace,
        focus: Some(focus),
        because: &[],
    };
    let page = page(&content, &Report::default());
    assert_eq!(run_of(&page)["lanes"][0], evil);
    // Only a `<` could end the element of the JSON.
    let (markup, scripts) = page.split_once(RUN).expect("there is a run");
    assert!(!scripts[..scripts.find("</script>").unwrap()].contains('<'));
    for bad in ["<script", "<img", "\u{0}", "onerror='"] {
        assert!(!markup.contains(bad), "{bad}");
    }
    assert!(markup.matches("&lt;script&gt;").count() > 10);
}

#[test]
fn a_page_needs_nothing_from_elsewhere() {
    let (trace, focus) = cluster(5);
    let page = page(&story(&trace, Some(focus)), &Report::default());
    // The name of SVG's namespace is no address.
    let page = page.replace("http://www.w3.org/2000/svg", "");
    for from_elsewhere in ["http:", "https:", "src=", "fetch(", "<link", "@import", "url("] {
        assert!(!page.contains(from_elsewhere), "{from_elsewhere}");
    }
    assert!(page.contains("default-src 'none'"));
    assert!(page.contains("prefers-color-scheme: dark"));
}

#[test]
fn whatever_happens_gives_a_page() {
    for seed in 0..150 {
        let trace = random(seed);
        let focus = (seed % 2 == 0).then_some(EventId(trace.events.len() as u32 / 2));
        let page = page(&story(&trace, focus), &Report::default());
        assert_eq!(run_of(&page)["focus"].is_number(), focus.is_some(), "seed {seed}");
        assert_eq!(
            page,
            super::page(&story(&trace, focus), &Report::default()),
            "seed {seed}: the same run, the same page"
        );
    }
    assert_eq!(run_of(&page(&story(&Trace::default(), Some(EventId(0))), &Report::default()))["steps"], json!([]));
}

#[test]
fn two_thousand_events_of_twenty_five_nodes_are_all_there() {
    let (trace, focus) = long(1_000, "gossip about something");
    assert_eq!(
        run_of(&page(&story(&trace, Some(focus)), &Report::default()))["steps"].as_array().unwrap().len(),
        2_001
    );
}

#[test]
fn a_page_that_would_be_too_large_keeps_its_end_and_the_steps_of_the_report() {
    let (trace, focus) = long(20_000, &"words ".repeat(60));
    let page = page(&Story { because: &[EventId(4)], ..story(&trace, Some(focus)) }, &Report::default());
    assert!(page.len() < MAX_BYTES, "{} bytes", page.len());
    let run = run_of(&page);
    let numbers = column(&run, "/number");
    assert_eq!([&numbers[0], numbers.as_array().unwrap().last().unwrap()], [5, 40_001]);
    assert!(numbers[1].as_u64() > Some(30_000) && run["first_state_at"].as_i64() > Some(0));
}

#[test]
fn a_page_of_large_states_has_fewer_events() {
    let first_state_at = |bytes: usize| {
        let (mut trace, focus) = long(1_000, "gossip");
        let what = inspect::Changed::Memory(inspect::Memory::Whole("x".repeat(bytes)));
        let change = |event| inspect::Change { after: Some(EventId(event)), node: NodeId::new(0), what: what.clone() };
        trace.inspection.changes = (0..2_000).map(change).collect();
        run_of(&page(&story(&trace, Some(focus)), &Report::default()))["first_state_at"].clone()
    };
    assert_eq!([first_state_at(1_000), first_state_at(10_000)], [-1, 1_625]);
}
