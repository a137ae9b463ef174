//! Rule 2: the node that the text blames has a lane and the mark, and the events that the text mentions are drawn.
//! The marked row has no other size than the text.
//!
//! This is one of the rules for a story. The diagram has a *mark* on the row of the violation.

use explore::Finding;
use sim::{EventId, Kind, Lane};

use super::reading;
use super::story::{AuditResult, Story};

pub(super) fn check(story: &Story) -> AuditResult {
    let Some(last) = story.last_event() else { return Ok(()) };
    let text = &story.violation.happened;
    let name = |lane: &Lane| &story.trace.lanes[usize::from(lane.0)];
    let named = reading::nodes(text, story.trace);
    for drawing in story.all_drawings() {
        let marked = drawing.marked.as_ref().ok_or("no row carries the mark")?;
        if let Some(missing) = named.iter().find(|lane| !drawing.lanes.contains(lane)) {
            return Err(format!("the text names {}, which has no lane", name(missing)));
        }
        // If something has failed to happen, the text blames the first node that it names. Otherwise it may describe a
        // conflict between nodes, and the mark may be on any of them.
        let blamed = if story.violation.remark.is_some() { &named[..named.len().min(1)] } else { &named[..] };
        // A mark on the whole run is fine, unless the text names only one node and begins with it.
        let is_about_all = marked.is_empty() && !matches!(&named[..], [only] if text.starts_with(&name(only)[..2]));
        if !blamed.is_empty() && !is_about_all && !blamed.iter().any(|lane| marked.contains(lane)) {
            let marked = marked.first().map_or("the whole run", |lane| name(lane));
            return Err(format!("the text blames {}, and the mark is on {marked}", name(&blamed[0])));
        }
    }
    has_the_size_of_the_text(story, last)?;
    // The diagram of a missed deadline ends at that deadline.
    let end = if tell::is_missed_deadline(story.violation) { last.0 } else { story.trace.len() };
    let mut earlier = story.violation.because.iter().filter(|event| event.0 < end);
    if let Some(hidden) = earlier.find(|event| !story.always_shows_one_of(&[**event])) {
        return Err(format!("an event that the rule has named is not drawn: {}", story.describe(*hidden)));
    }
    // A diagram of steps leaves the requests to the "given" list.
    let of_the_verdict = reading::events_of_a_story(text, &[], story.trace, last).into_iter();
    let mut given = reading::events_of_a_story("", story.steps, story.trace, last).into_iter();
    let mut hidden = of_the_verdict.filter(|(_, events)| !story.always_shows_one_of(events));
    match hidden.next().or_else(|| given.find(|(_, events)| !story.timelines_show_one_of(events))) {
        Some((at_ms, _)) => Err(format!("the text mentions {at_ms} ms, and what happened then is not drawn")),
        None => Ok(()),
    }
}

/// `reworded` is the finding of the same run, with other texts in every violation.
pub(super) fn is_the_same_in_other_words(story: &Story, reworded: Option<Finding>, width: usize) -> AuditResult {
    let Some(Finding::Broken(violation, failure)) = reworded else {
        return Err("in other words, the run breaks no promise".to_owned());
    };
    let blamed = |story: &Story| {
        let shown = story.all_drawings().map(|it| (it.events.clone(), it.lanes.clone(), it.marked.clone()));
        let it = story.violation;
        (it.promise, it.fine_print, it.focus, it.because.clone(), it.nodes.clone(), Vec::from_iter(shown))
    };
    if blamed(story) != blamed(&Story::new(&violation, &failure, width)) {
        return Err("in other words, it blames other nodes or events".to_owned());
    }
    Ok(())
}

/// A node's marked note that gives a size has to give one of the verdict. Other units are not compared: a time or a
/// count of requests in a row is often rightly another than that of the verdict.
fn has_the_size_of_the_text(story: &Story, marked: EventId) -> AuditResult {
    let Some(Kind::Note { text, .. }) = story.trace.events.get(marked.0 as usize).map(|event| &event.kind) else {
        return Ok(());
    };
    let violation = story.violation;
    let told: Vec<u64> = [&violation.happened, &violation.actual].into_iter().flat_map(|it| sizes_bytes(it)).collect();
    let shown = sizes_bytes(text);
    // In an async run, a note is about one piece of a stream, and the verdict about their sum.
    let are_comparable = story.trace.inspection.nodes > 0 && !told.is_empty() && !shown.is_empty();
    if are_comparable && !shown.iter().any(|size| told.contains(size)) {
        return Err(format!("the text speaks of {} bytes, and the marked row says \"{text}\"", told[0]));
    }
    Ok(())
}

/// The numbers that stand before "byte" or "bytes".
fn sizes_bytes(text: &str) -> Vec<u64> {
    let words: Vec<&str> = text.split_whitespace().collect();
    let sizes = words.windows(2).filter(|pair| pair[1].starts_with("byte"));
    sizes.filter_map(|pair| pair[0].replace([',', '('], "").parse().ok()).collect()
}
