//! Tests of the HTML page of a failure: its content, escaping and size, and the layout of its diagram.
//!
//! A [`Story`] is the content of a page.
//!
//! The term *decisive* is defined in `page/mod.rs`.

use std::collections::BTreeMap;

use sim::Life;

use super::strip::Strip;
use super::*;
use crate::run::numbered;
use crate::specimens::{cluster, random};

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

/// The part of a page between two texts, from the first on.
fn between<'p>(page: &'p str, from: &str, to: &str) -> &'p str {
    let from = page.find(from).unwrap_or_else(|| panic!("{from} is on the page"));
    let length = page[from..].find(to).unwrap_or_else(|| panic!("{to} comes after {from}"));
    &page[from..from + length]
}

/// The page without the script that is the same in all of them.
fn without_own_script(page: &str) -> String {
    page.replace(&format!("<script>\n{INSPECTOR_JS}{}</script>", include_str!("story.js")), "")
}

/// Fails unless every element that is opened is closed again, in order.
fn assert_well_formed(page: &str) {
    const EMPTY: [&str; 4] = ["meta", "input", "link", "br"];
    let page = without_own_script(page);
    let body = &page[page.find("<html").expect("it is HTML")..];
    let mut open: Vec<&str> = Vec::new();
    let mut rest = body;
    while let Some(at) = rest.find('<') {
        rest = &rest[at + 1..];
        let end = rest.find('>').expect("a tag ends");
        let tag = &rest[..end];
        let after = &rest[end + 1..];
        rest = after;
        let name = tag.trim_start_matches('/').split([' ', '/']).next().unwrap_or_default();
        if tag.starts_with('/') {
            assert_eq!(open.pop(), Some(name), "before {}", &after[..after.len().min(80)]);
        } else if !tag.ends_with('/') && !EMPTY.contains(&name) {
            open.push(name);
        }
        assert_eq!(tag.matches('"').count() % 2, 0, "{tag}");
    }
    assert!(open.is_empty(), "{open:?}");
}

#[test]
fn a_page_tells_the_whole_story() {
    let (trace, focus) = retried();
    let schedule = ["the reply to attempt 1 is lost".to_owned()];
    let mut intervals = Text::plain("c1 ├─ write 1 ─┤");
    intervals.line().push(Style::Bad, "c2 read → 0");
    let exports = [("JSON lines", "x.jsonl".to_owned())];
    let content = Story {
        schedule: &schedule,
        entries_before: 7,
        intervals: Some(&intervals),
        exports: &exports,
        ..story(&trace, Some(focus))
    };
    let page = page(&content);
    assert_well_formed(&page);
    for expected in [
        "<title>A lost request is retried</title>",
        "<h1>A lost request is retried<span class=\"badge\">broken</span></h1>",
        "the call failed",
        "<dt>expected</dt><dd>a receipt</dd>",
        "<dt>actual</dt><dd>an error</dd>",
        "<li>the reply to attempt 1 is lost</li>",
        "The schedule had 7 entries; this one is enough",
        "c1 ├─ write 1 ─┤\n<span class=\"bad\">c2 read → 0</span></pre>",
        "cargo xtask replay flaky_rpc/a_lost_request_is_retried@1.0.all.00",
        "cargo xtask lesson ch01#flaky_rpc",
        "<a href=\"x.jsonl\">x.jsonl</a> (JSON lines)",
    ] {
        assert!(page.contains(expected), "{expected}\n{page}");
    }
}

#[test]
fn the_word_undecided_is_explained_where_it_stands() {
    let (trace, _) = retried();
    assert!(page(&Story { verdict: "undecided", ..story(&trace, None) }).contains(UNDECIDED));
    assert!(!page(&story(&trace, None)).contains(UNDECIDED));
}

#[test]
fn every_event_of_the_run_can_be_read_by_resting_the_pointer_on_it() {
    let (trace, focus) = retried();
    let page = page(&story(&trace, Some(focus)));
    let whole = between(&page, "view of-whole", "legend");
    for title in [
        "<title>0 ms  client: sends charge to bank; arrives at 5 ms</title>",
        "<title>5 ms  bank: sends receipt to client; never arrives: lost (5 ms)</title>",
        "<title>150 ms  client: gives up</title>",
        "<title>160 ms  bank: idle</title>",
    ] {
        assert!(whole.contains(title), "{title}\n{whole}");
    }
}

#[test]
fn what_led_there_leaves_the_rest_out_and_the_whole_run_fades_it() {
    let (trace, focus) = retried();
    let page = page(&story(&trace, Some(focus)));
    let past = between(&page, "view of-past", "view of-whole");
    let whole = between(&page, "view of-whole", "legend");
    assert!(past.contains("gives up") && !past.contains("idle"), "{past}");
    assert!(past.contains("Not in this view: 1 of 6 events."), "{past}");
    assert!(whole.contains("<g class=\"rest\"><title>160 ms  bank: idle"), "{whole}");
    assert!(whole.contains("<g class=\"focus bad\"><title>150 ms  client: gives up"), "{whole}");
    assert_eq!(whole.matches("\"rest\"").count(), 1, "only what did not lead there is faded: {whole}");
}

#[test]
fn without_a_focus_there_is_one_view_and_nothing_is_faded() {
    let (trace, _) = retried();
    let page = page(&story(&trace, None));
    assert_well_formed(&page);
    let body = between(&page, "<body>", "</body>");
    assert!(body.contains("class=\"view of-whole only\""));
    assert!(!body.contains("of-past") && !body.contains("type=\"radio") && !body.contains("\"rest\""), "{body}");
}

#[test]
fn a_run_that_led_there_as_a_whole_has_one_view() {
    let mut trace = Trace::new(["client"]);
    trace.note(0, Lane(0), Tone::Plain, "waits");
    let focus = trace.note(10, Lane(0), Tone::Bad, "gives up");
    let page = page(&story(&trace, Some(focus)));
    assert_well_formed(&page);
    let body = between(&page, "<body>", "</body>");
    assert!(
        body.contains("view of-whole only") && body.contains("class=\"band\"") && !body.contains("type=\"radio"),
        "{body}"
    );
}

#[test]
fn a_run_without_events_is_told_without_a_drawing() {
    let trace = Trace::new(["client"]);
    let page = page(&story(&trace, None));
    assert_well_formed(&page);
    assert!(!page.contains("<svg"));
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
    let page = page(&content);
    assert_well_formed(&page);
    // In the run for the script it is a string of JSON, which only a `<` could end.
    let json = between(&page, "{\"lanes\"", "</script>");
    assert!(
        !json.contains('<') && serde_json::from_str::<serde_json::Value>(json).is_ok_and(|run| run["lanes"][0] == evil)
    );
    let page = without_own_script(&page).replace(&format!("<script type=\"application/json\" id=\"run\">{json}"), "");
    for bad in ["<script", "<img", "\u{0}", "onerror='"] {
        assert!(!page.contains(bad), "{bad}");
    }
    assert!(page.matches("&lt;script&gt;").count() > 10);
}

#[test]
fn a_page_needs_nothing_from_elsewhere() {
    let (trace, focus) = cluster(5);
    let page = page(&story(&trace, Some(focus)));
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
        let page = page(&story(&trace, focus));
        assert_well_formed(&page);
        assert_eq!(page.contains("class=\"band\""), focus.is_some(), "seed {seed}: the focus has its band");
        assert_eq!(page, super::page(&story(&trace, focus)), "seed {seed}: the same run, the same page");
    }
}

#[test]
fn a_time_that_goes_back_is_drawn_and_exported_all_the_same() {
    let mut trace = Trace::new(["client"]);
    trace.note(5_000, Lane(0), Tone::Plain, "late");
    let focus = trace.note(3_000, Lane(0), Tone::Bad, "early");
    assert_well_formed(&page(&story(&trace, Some(focus))));
    let exported = crate::export::chrome_trace(&trace);
    assert!(exported.find("late") < exported.find("early"), "{exported}");
}

/// The places of a run's events, all of them shown.
fn layout(trace: &Trace) -> (IndexedTrace<'_>, Layout) {
    let run = IndexedTrace::of(trace);
    let all: BTreeSet<EventId> = numbered(trace).map(|(id, _)| id).collect();
    let shown = select_events(&story(trace, None), &Vec::from_iter(all.iter().copied()), &all, usize::MAX / 4);
    let layout = Layout::of(&run, &lanes(&run, &shown, true), &shown);
    (run, layout)
}

#[test]
fn time_runs_downwards_and_no_message_upwards() {
    for trace in (0..150).map(random).chain([cluster(5).0, cluster(25).0]) {
        let (run, layout) = layout(&trace);
        let mut deepest: BTreeMap<u64, (i32, i32)> = BTreeMap::new();
        for (id, event) in numbered(&trace) {
            let y = layout.y[&id];
            let instant = deepest.entry(event.at_us).or_insert((y, y));
            *instant = (instant.0.min(y), instant.1.max(y));
            if let Kind::Receive { message } = event.kind
                && let Some(sending) = run.sending(message)
            {
                assert!(layout.y[&sending.id] < y);
            }
        }
        let instants: Vec<(i32, i32)> = deepest.into_values().collect();
        assert!(instants.windows(2).all(|pair| pair[0].1 <= pair[1].0), "{instants:?}");
    }
}

#[test]
fn texts_at_a_lane_do_not_lie_on_one_another() {
    for trace in (0..150).map(random).chain([cluster(5).0]) {
        let (_, layout) = layout(&trace);
        let mut below: BTreeMap<Lane, i32> = BTreeMap::new();
        for (id, event) in numbered(&trace) {
            let (Kind::Note { text, .. } | Kind::Life { text, .. }) = &event.kind else { continue };
            let y = layout.y[&id];
            assert!(below.get(&event.lane).is_none_or(|below| *below <= y));
            below.insert(event.lane, y + layout.lines(text).len() as i32 * layout::LINE);
        }
    }
}

#[test]
fn a_long_silence_takes_no_more_room_than_its_sign() {
    let (trace, _) = cluster(5);
    let (_, layout) = layout(&trace);
    assert!(layout.gaps.iter().any(|gap| gap.label == "144 ms"), "between the pause and the next election");
    assert!(layout.gaps.iter().all(|gap| gap.bottom - gap.top < 60));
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

#[test]
fn two_thousand_events_of_twenty_five_nodes_are_all_there() {
    let (trace, focus) = long(1_000, "gossip about something");
    let page = page(&story(&trace, Some(focus)));
    assert!(page.len() < MAX_BYTES, "{} bytes", page.len());
    let whole = between(&page, "view of-whole", "legend");
    assert_eq!(whole.matches("sends gossip").count(), 1_000);
    assert!(!whole.contains("Not in this view:"));
}

#[test]
fn a_page_that_would_be_too_large_begins_later_and_says_so() {
    let (trace, focus) = long(20_000, &"words ".repeat(60));
    let page = page(&Story { exports: &[("JSON lines", "x.jsonl".to_owned())], ..story(&trace, Some(focus)) });
    assert!(page.len() < MAX_BYTES, "{} bytes", page.len());
    assert_well_formed(&page);
    let whole = between(&page, "view of-whole", "legend");
    assert!(whole.contains("breaks") && whole.contains("The files below have them all."), "the last events are kept");
}

/// The arrows of a run whose events are all shown.
fn arrows_of(trace: &Trace, key_events: &[EventId]) -> Vec<arrows::Arrow> {
    let (run, layout) = layout(trace);
    let all: BTreeSet<EventId> = numbered(trace).map(|(id, _)| id).collect();
    let shown = select_events(&story(trace, None), &Vec::from_iter(all.iter().copied()), &all, usize::MAX / 4);
    arrows::arrows(&run, &layout, &shown, key_events, &mut labels::OccupiedAreas::default())
        .into_values()
        .flatten()
        .collect()
}

#[test]
fn most_arrows_have_a_label_and_none_lies_across_an_arrow() {
    let arrows = arrows_of(&cluster(3).0, &[]);
    let labels: Vec<_> = arrows.iter().filter_map(|arrow| arrow.label.as_ref()).collect();
    assert!(labels.len() * 10 > arrows.len() * 9, "{} of {}", labels.len(), arrows.len());
    for arrows in (0..50).map(random).chain([cluster(5).0]).map(|trace| arrows_of(&trace, &[])) {
        for label in arrows.iter().filter_map(|arrow| arrow.label.as_ref()) {
            assert!(!arrows.iter().any(|arrow| arrow.route.strip().overlaps(&label.strip)), "{}", label.words);
        }
    }
}

#[test]
fn the_decisive_message_has_its_label_however_crowded_it_is() {
    let mut trace = Trace::new((1..=12).map(|n| format!("n{n}")));
    let sent: Vec<_> = (0..40).map(|n| trace.send(0, Lane(0), Lane(1), format!("vote {n}"))).collect();
    let arrivals: Vec<_> = sent.into_iter().map(|message| trace.receive(1_000, Lane(1), message)).collect();
    let note = trace.note(1_000, Lane(1), Tone::Bad, "counts the last one");
    let without = arrows_of(&trace, &[]).iter().position(|arrow| arrow.label.is_none()).expect("it is crowded");
    let label = arrows_of(&trace, &[arrivals[without]]).swap_remove(without).label;
    assert_eq!(label.map(|label| label.words), Some(format!("vote {without}")));
    assert_eq!(arrows_of(&trace, &[note]).iter().position(|arrow| arrow.is_decisive), Some(39));
}

#[test]
fn the_decisive_message_is_written_out_even_if_it_is_longer_than_its_arrow() {
    let mut trace = Trace::new((1..=5).map(|n| format!("n{n}")));
    let text = "Append { term: 2, prev_index: 1, prev_term: 1, entries: [Entry { term: 2, command: 7 }], commit: 1 }";
    let sent = trace.send(0, Lane(3), Lane(4), text);
    let arrival = trace.receive(1_000, Lane(4), sent);
    let label = arrows_of(&trace, &[arrival]).swap_remove(0).label.unwrap();
    assert_eq!(label.words, text);
    assert!(label.strip.left >= 0.0 && label.strip.right <= f64::from(layout(&trace).1.width));
}

#[test]
fn a_long_decisive_label_stands_beside_its_arrow_if_other_arrows_would_cross_it() {
    let text = "Append { term: 5, prev_index: 0, prev_term: 0, entries: [c0/1, c0/2], commit: 0 }";
    for (lanes, lines) in [((0, 1), 1), ((1, 2), 2)] {
        let mut trace = Trace::new((1..=4).map(|n| format!("n{n}")));
        let mut arrivals = Vec::new();
        for (at_us, (from, to)) in (0..9).zip([lanes, (lanes.1, lanes.0)].into_iter().cycle()) {
            let sent = trace.send(at_us, Lane(from), Lane(to), text);
            arrivals.push(trace.receive(at_us + 1, Lane(to), sent));
        }
        let arrows = arrows_of(&trace, &arrivals[5..6]);
        let label = arrows[5].label.as_ref().unwrap();
        assert!(arrows.iter().all(|arrow| !label.strip.overlaps(&Strip::line(arrow.route.from, arrow.route.to))));
        assert_eq!((label.words.replace('\n', " "), label.lines().count()), (text.to_owned(), lines));
    }
}

#[test]
fn the_slider_of_a_long_run_has_the_events_around_the_violation_and_the_page_says_so() {
    let (mut trace, _) = long(2_000, "gossip");
    trace.inspection.events = Some(1_000..2_800);
    let content = story(&trace, Some(EventId(2_500)));
    assert_eq!(slider_range(&content, MAX_WHOLE_EVENTS), 1_000..2_800);
    assert_eq!(slider_range(&content, 100), 2_426..2_526);
    assert!(page(&content).contains("The run is long: the slider goes from 350 to 979.9 ms of it."));
}

#[test]
fn no_label_touches_the_cross_of_a_lost_message() {
    let lost = arrows_of(&retried().0, &[]).pop().expect("the reply");
    assert!(lost.label.is_some_and(|label| label.words == "receipt ✕ lost"));
    for arrows in (0..50).map(random).map(|trace| arrows_of(&trace, &[])) {
        for cross in arrows.iter().filter_map(|arrow| arrow.route.cross()) {
            assert!(!arrows.iter().flat_map(|arrow| &arrow.label).any(|label| label.strip.overlaps(&cross)));
        }
    }
}

#[test]
fn a_label_that_is_cut_shows_that_the_name_of_its_message_is_whole() {
    let mut trace = Trace::new((1..=5).map(|n| format!("n{n}")));
    let pairs = (0..5).flat_map(|from| (0..5).map(move |to| (Lane(from), Lane(to))));
    let sent: Vec<_> = pairs.map(|(from, to)| (to, trace.send(0, from, to, "Accept { ballot: 1.n1 }"))).collect();
    for (to, message) in sent {
        trace.receive(5_000, to, message);
    }
    let words: Vec<String> = arrows_of(&trace, &[]).into_iter().filter_map(|arrow| Some(arrow.label?.words)).collect();
    assert!(words.contains(&"Accept …".to_owned()) && !words.contains(&"Accept…".to_owned()), "{words:?}");
}

#[test]
fn the_words_of_a_fault_stand_where_no_arrow_crosses_them() {
    let mut trace = Trace::new(["n1", "n2", "n3"]);
    let message = trace.send(0, Lane(1), Lane(0), "vote");
    trace.world(3_000, Tone::Fault, "n1 is cut off from the others");
    trace.receive(5_000, Lane(0), message);
    let page = page(&story(&trace, None));
    let group = between(&page, "<g class=\"fault\">", "</g>");
    let x: i32 =
        between(group, "<text x=", " y=").trim_matches(|c: char| !c.is_ascii_digit()).parse().expect("a number");
    let words = Strip::text(x, layout(&trace).1.y[&EventId(1)], layout::px("n1 is cut off from the others"));
    assert!(!arrows_of(&trace, &[])[0].route.strip().overlaps(&words));
}
