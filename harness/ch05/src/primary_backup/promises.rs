//! What is promised, and how each promise is judged from what was seen.

use std::collections::BTreeMap;

use explore::{Evidence, Verdict};
use harness::exercise::{Draw, Judge, Promise};
use harness::processes::evidence::{CUT_OFF, DUPLICATED, OVERTAKEN, RESTARTED};
use harness::processes::{self, Clients, Fact};

use super::contract::{Answer, Input, Outcome};
use super::extremes::{oldest_copies, outage};
use super::plan::Schedule;
use super::rules::{self, Fitting};
use super::schedules::Pace::{self, Any, Busy, Long, Unhurried};
use super::schedules::Trouble::{self, Behind, Crash, Echo, Late, Lost, Replaced, Slow};
use super::schedules::{alone, narrow, replaced, rounds, steady};
use super::service::ViewService;
use super::workload::Replicating;

const READ: &str = "a read returns what was written";
const TAKEN_OVER: &str = "a read returns what was written, after a backup has taken over";
const REPLACED: &str = "a primary is asked that has not heard that it is replaced";
const RETRIED: &str = "a request reaches a second server";
const ALONE: &str = "a primary without a backup answers in time";
const PAIRED: &str = "a primary with a backup answers in time";

type History = processes::History<Replicating>;

/// Every promise of the contract.
pub fn all() -> Vec<Promise<Clients<Replicating>>> {
    let promise = |name, schedules, draw, judge: Judge<History>, needs| Promise { name, schedules, needs, draw, judge };
    vec![
        promise("a_primary_without_a_backup_serves_alone", 12, alone, serves, &[READ, ALONE]),
        promise("a_primary_with_a_backup_serves", 30, steady, serves, &[READ, PAIRED]),
        promise(
            "a_new_view_serves_in_time",
            40,
            |draw| rounds(draw, Unhurried, &[], &[Crash, Behind, Echo, Replaced]),
            serves,
            &[TAKEN_OVER, PAIRED],
        ),
        promise(
            "a_takeover_loses_nothing",
            100,
            |draw| in_turn(draw, &[Any, Busy], &[Lost], &[Crash, Late, Behind]),
            linearizable,
            &[TAKEN_OVER, RESTARTED, CUT_OFF],
        ),
        promise(
            "a_replaced_primary_gives_no_wrong_answer",
            120,
            |draw| match draw.index % 2 {
                0 => replaced(draw),
                _ => in_turn(draw, &[Any, Unhurried, Any], &[Replaced], &[Crash, Lost, Late, Echo, Slow]),
            },
            linearizable,
            &[TAKEN_OVER, REPLACED],
        ),
        promise(
            "retries_and_late_copies_change_nothing",
            90,
            |draw| match draw.index % 90 {
                ..60 => in_turn(draw, &[Any, Any, Busy, Any, Long], &[Echo], &[Lost, Late, Behind]),
                _ => oldest_copies(draw),
            },
            linearizable,
            &[TAKEN_OVER, RETRIED, DUPLICATED, OVERTAKEN],
        ),
        promise(
            "every_history_is_linearizable",
            90,
            |draw| match draw.index % 3 {
                2 => rounds(draw, Busy, &[Lost], &[Late, Echo]),
                _ => rounds(draw, Any, &[], &[Crash, Lost, Late, Echo, Behind, Replaced, Slow]),
            },
            linearizable,
            &[TAKEN_OVER, REPLACED, RESTARTED],
        ),
        promise("a_request_does_not_cost_the_whole_store", 28, narrow, serves, &[TAKEN_OVER, PAIRED]),
        promise(
            "it_serves_again_after_the_last_fault",
            120,
            |draw| match draw.index % 120 {
                ..80 => in_turn(draw, &[Any, Long, Any, Any, Busy], &[Lost], &[Crash, Late, Echo, Behind, Replaced]),
                _ => outage(draw),
            },
            serves,
            &[TAKEN_OVER, PAIRED, CUT_OFF],
        ),
    ]
}

/// Rounds at each of these paces in turn.
fn in_turn(draw: &mut Draw, paces: &[Pace], often: &[Trouble], others: &[Trouble]) -> Schedule {
    rounds(draw, paces[draw.index as usize % paces.len()], often, others)
}

fn linearizable(seen: &History, evidence: &mut Evidence) -> Verdict {
    count(seen, evidence);
    seen.keeps(Fitting::default())?;
    seen.is_linearizable()
}

fn in_time(seen: &History, evidence: &mut Evidence) -> Verdict {
    count(seen, evidence);
    for view in rules::in_time(seen)? {
        evidence.count(if view.backup.is_some() { PAIRED } else { ALONE });
    }
    Ok(())
}

/// The answers are right, and come in time.
fn serves(seen: &History, evidence: &mut Evidence) -> Verdict {
    linearizable(seen, evidence)?;
    in_time(seen, evidence)
}

/// Counts the evidence that a run provides.
fn count(seen: &History, evidence: &mut Evidence) {
    let (mut service, mut first_asked) = (ViewService::default(), BTreeMap::new());
    for noted in &seen.facts {
        service.see(noted.node, &noted.fact);
        let Some(primary) = service.latest().map(|view| view.primary) else { continue };
        match &noted.fact {
            Fact::Asked(Input::Request(request)) => {
                let believes = service.heard(noted.node).is_some_and(|view| view.primary == noted.node);
                evidence.count_many(REPLACED, (believes && noted.node != primary).into());
                let first = *first_asked.entry(request.id).or_insert(noted.node);
                evidence.count_many(RETRIED, (first != noted.node).into());
            }
            Fact::Told(Answer { outcome: Outcome::Value(value), .. }) if !value.is_empty() => {
                evidence.count(READ);
                evidence.count_many(TAKEN_OVER, (primary != service.views[0].primary).into());
            }
            _ => {}
        }
    }
}
