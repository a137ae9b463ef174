//! The state of the node that has broken a promise, with the age of each value. A bug is often a change that was left
//! out, and no step shows that.

use report::debug_text::collection;
use sim::inspect::{Changed, Memory};
use sim::{Kind, Lane, Life, Trace};

use super::changes::{below, fields_of, listed, shown};
use super::rows::{Step, number_of, roles};

/// What a node holds at the end.
pub(super) struct Held {
    /// A line for each field that has changed in the run.
    pub fields: Vec<String>,
    /// The same for the other fields.
    pub unchanged: Vec<String>,
    /// What the mark on old values means, if a value has it.
    pub footnote: Option<String>,
}

/// The mark on a value from before the last change of role or restart.
const OLD: &str = "*";

/// The innermost fields of a state, each with its path.
fn leaves<'a>(path: &str, text: &'a str) -> Vec<(String, &'a str)> {
    match fields_of(text).filter(|(_, fields)| !fields.is_empty()) {
        Some((_, fields)) => fields.into_iter().flat_map(|(name, value)| leaves(&below(path, name), value)).collect(),
        None => vec![(path.to_owned(), text)],
    }
}

/// The step in which a node has last restarted or changed its role, and that as a clause.
fn last_turn(trace: &Trace, steps: &[Step], node: Lane) -> Option<(usize, String)> {
    let is_boot =
        |event: &sim::trace::Event| event.lane == node && matches!(event.kind, Kind::Life { state: Life::Up, .. });
    let restart =
        trace.events.iter().rposition(is_boot).map(|index| (Some(sim::EventId(index as u32)), "restarted".into()));
    let role = roles(trace, node).into_iter().skip(1).last().map(|(after, role)| (after, format!("became {role}")));
    let numbered = role.into_iter().chain(restart).map(|(after, clause)| (number_of(steps, after), clause));
    numbered.filter(|(number, _)| *number > 0).max_by_key(|(number, _)| *number)
}

/// `None` if the node is down, or its state is not known.
pub(super) fn of(trace: &Trace, steps: &[Step], node: Lane) -> Option<Held> {
    let own: Vec<_> = trace.inspection.changes.iter().filter(|change| Lane::from(change.node) == node).collect();
    let last = own.iter().rfind(|change| matches!(change.what, Changed::Memory(_) | Changed::Crashed { .. }))?;
    let Changed::Memory(Memory::Whole(_)) = last.what else { return None };
    let state = |change: &&'_ sim::inspect::Change| number_of(steps, change.after);
    let states: Vec<(usize, Vec<(String, &str)>)> = (own.iter())
        .filter_map(|change| match &change.what {
            Changed::Memory(Memory::Whole(text)) => Some((state(change), leaves("", text))),
            _ => None,
        })
        .collect();
    let turn = last_turn(trace, steps, node);
    let mut has_old = false;
    let mut field = |(path, value): &(String, &str)| {
        // The step since which every state has had such a value.
        let since = |is_such: &dyn Fn(&str) -> bool| {
            let has = |(_, fields): &&(usize, Vec<(String, &str)>)| fields.iter().any(|(p, v)| p == path && is_such(v));
            states.iter().rev().take_while(has).last().map_or(0, |(number, _)| *number)
        };
        let mut aged = |text: String, number: usize| {
            let is_old = number > 0 && turn.as_ref().is_some_and(|(turn, _)| number < *turn);
            has_old |= is_old;
            if number == 0 { text } else { format!("{text} ({number}{})", if is_old { OLD } else { "" }) }
        };
        let whole = since(&|other| other == *value);
        let text = match collection(value).filter(|items| !items.is_empty()) {
            _ if whole == 0 => shown(value),
            None => aged(shown(value), whole),
            Some(items) => {
                let item = |(index, item): (usize, &&str)| {
                    let is_in = |others: Vec<&str>| match value.starts_with('[') {
                        true => others.get(index) == Some(item),
                        false => others.contains(item),
                    };
                    aged(shown(item), since(&|other| collection(other).is_some_and(is_in)))
                };
                let (open, close) = (&value[..1], &value[value.len() - 1..]);
                format!("{open}{}{close}", listed(items.iter().enumerate().map(item)))
            }
        };
        (whole > 0, if path.is_empty() { text } else { format!("{path}: {text}") })
    };
    let all: Vec<(bool, String)> = states.last()?.1.iter().map(&mut field).collect();
    let [fields, unchanged] =
        [true, false].map(|wanted| Vec::from_iter(all.iter().filter(|it| it.0 == wanted).map(|it| it.1.clone())));
    let footnote =
        turn.filter(|_| has_old).map(|(number, clause)| format!("{OLD} from before it {clause}, in step {number}"));
    Some(Held { fields, unchanged, footnote })
}
