//! Rule 4: a run of few rows is shown whole. In a longer one, rows without an effect are folded first. A row that
//! stands for many events is true of them. The upkeep of the course's own log may be left out of any run.
//!
//! This is one of the rules for a story. The diagram has a row for each event, and *folds* (hides) rows if it lacks
//! room.

use std::collections::BTreeSet;

use render::diagram::{Claim, MAX_WHOLE_EVENTS, WHOLE_ROWS, log_upkeep, rows_up_to};
use sim::{EventId, Kind, MessageId, Trace};

use super::story::{AuditResult, Story};

pub(super) fn check(story: &Story) -> AuditResult {
    let Some(last) = story.last_event() else { return Ok(()) };
    // A loop is drawn once, however short the run is.
    if story.drawings.iter().all(|drawing| drawing.claims.is_empty()) {
        check_short_run(story, last)?;
    }
    if story.drawings.iter().any(|drawing| drawing.prefers_idle_rows) {
        return Err("a row without an effect is drawn, while rows with one are folded".to_owned());
    }
    let arrived = story.trace.events.iter().filter_map(|event| match event.kind {
        Kind::Receive { message } => Some(message),
        _ => None,
    });
    let arrived = arrived.collect();
    let mut claims = story.all_drawings().flat_map(|drawing| &drawing.claims);
    claims.try_for_each(|claim| is_true(claim, story.trace, &arrived))
}

fn check_short_run(story: &Story, last: EventId) -> AuditResult {
    // Counting the rows of a long run takes as long as drawing it.
    let rows = (last.0 < MAX_WHOLE_EVENTS).then(|| rows_up_to(story.trace, last));
    let Some(rows) = rows.filter(|rows| *rows <= WHOLE_ROWS) else { return Ok(()) };
    let upkeep = log_upkeep::events(story.trace);
    let is_hidden = |event: &EventId| !upkeep.contains(event) && !story.timelines_show_one_of(&[*event]);
    let Some(hidden) = (0..=last.0).map(EventId).find(is_hidden) else { return Ok(()) };
    Err(format!("the run has only {rows} rows, and this is not drawn: {}", story.describe(hidden)))
}

fn is_true(claim: &Claim, trace: &Trace, arrived: &BTreeSet<MessageId>) -> AuditResult {
    match claim {
        Claim::Repeats { during_us, .. } if during_us.start() >= during_us.end() => {
            Err(format!("a row says that something repeats, and no time passes at {} ms", during_us.start() / 1_000))
        }
        Claim::Repeats { lane, during_us, max_gap_us } => {
            let own = trace.events.iter().filter(|event| event.lane == *lane && during_us.contains(&event.at_us));
            let actions = own.filter(|event| matches!(event.kind, Kind::Send { .. } | Kind::Note { .. }));
            let mut times_us: Vec<u64> =
                actions.map(|it| it.at_us).chain([*during_us.start(), *during_us.end()]).collect();
            times_us.sort_unstable();
            let Some(gap) = times_us.windows(2).find(|pair| pair[1] - pair[0] > *max_gap_us) else { return Ok(()) };
            Err(format!(
                "a row says that {} repeats something, and it does nothing from {} ms to {} ms",
                trace.lanes[usize::from(lane.0)],
                gap[0] / 1_000,
                gap[1] / 1_000
            ))
        }
        Claim::Lost(messages) if messages.iter().any(|message| arrived.contains(message)) => {
            Err("a row says that messages are lost, and one of them arrives".to_owned())
        }
        Claim::Arrived(messages) if !messages.iter().all(|message| arrived.contains(message)) => {
            Err("a row says that messages arrive, and one of them does not".to_owned())
        }
        _ => Ok(()),
    }
}
