//! The promises, and how each is checked against the history of a run.

use explore::{Evidence, Verdict};
use harness::exercise::{Judge, Promise};
use harness::processes::{self, Clients, Fact, evidence};

use super::contract::{Edit, Editing};
use super::rules::{CHARACTERS, EDITS, ORDER, UpTo, WORDS};
use super::schedules;
use super::timing::{answers_at_once, costs_little, grow_together, text_at};

type History = processes::History<Editing>;

const ANSWERED: &str = "an edit is answered";
const MERGED: &str = "all nodes end with one text that has characters from several of them";

/// Every promise of the contract.
pub fn all() -> Vec<Promise<Clients<Editing>>> {
    use evidence::{CUT_OFF, DUPLICATED, LOST, RESTARTED};
    let promise = |name, schedules, draw, judge: Judge<History>, needs| Promise { name, schedules, needs, draw, judge };
    vec![
        promise("an_edit_shows_at_once", 24, schedules::edits, keeps::<EDITS>, &[ANSWERED, CUT_OFF]),
        promise("no_character_is_lost_or_comes_back", 16, schedules::edits, keeps::<CHARACTERS>, &[MERGED, DUPLICATED]),
        // These runs are short, and a correct node may send nothing while a partition lasts.
        promise("characters_keep_their_order", 40, schedules::crowded, keeps::<ORDER>, &[MERGED]),
        promise("words_are_not_mixed", 30, schedules::words, keeps::<WORDS>, &[MERGED, CUT_OFF]),
        promise("a_crash_loses_nothing", 90, schedules::crashes, survives, &[MERGED, RESTARTED]),
        promise("all_texts_grow_together", 156, schedules::anything, agrees::<ORDER>, &[MERGED, LOST, CUT_OFF]),
        promise("an_edit_costs_little", 24, schedules::long_texts, is_cheap, &[MERGED]),
    ]
}

/// Counts the evidence that a run provides. Nodes that never talk keep most promises easily.
fn count(seen: &History, evidence: &mut Evidence) {
    evidence.count_many(ANSWERED, seen.answers().next().is_some().into());
    let texts: Vec<_> = seen.nodes().map(|node| text_at(seen, node, u64::MAX)).collect();
    let is_there = |edit| matches!(edit, Edit::Insert { character, .. } if texts[0].contains(&character));
    let mut writers = seen.requests().filter(|(.., request)| is_there(request.edit)).map(|(_, asked, _)| asked.node);
    let are_several = writers.next().is_some_and(|first| writers.any(|other| other != first));
    evidence.count_many(MERGED, (are_several && texts.iter().all(|text| *text == texts[0])).into());
}

/// Every request is answered, and every text keeps the rules up to this level.
pub fn keeps<const LEVEL: u8>(seen: &History, evidence: &mut Evidence) -> Verdict {
    count(seen, evidence);
    answers_at_once(seen)?;
    seen.keeps(UpTo::<LEVEL>::among(seen.run.nodes))
}

/// The texts keep the rules up to this level, and agree in time.
fn agrees<const LEVEL: u8>(seen: &History, evidence: &mut Evidence) -> Verdict {
    keeps::<LEVEL>(seen, evidence)?;
    grow_together(seen)
}

/// Whether a node crashes in the run.
pub fn has_crash(seen: &History) -> bool {
    seen.facts.iter().any(|noted| matches!(noted.fact, Fact::Crashed))
}

/// A run with a crash keeps all promises about texts. Other checks report what goes wrong without one.
fn survives(seen: &History, evidence: &mut Evidence) -> Verdict {
    if has_crash(seen) { agrees::<WORDS>(seen, evidence) } else { Ok(()) }
}

fn is_cheap(seen: &History, evidence: &mut Evidence) -> Verdict {
    count(seen, evidence);
    costs_little(seen)
}
