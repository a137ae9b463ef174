//! The isolation levels by their definitions: some order of commits explains all reads (Crooks et al. 2017).

use check::history::{Operation, Outcome};
use check::transactions::Step;

use crate::{History, LEVELS, Level, State};

type Transaction = Operation<Vec<Step<usize, u32>>, Vec<Vec<u32>>>;

/// The strongest level that the history satisfies.
pub fn level(history: &History) -> Level {
    let possible: Vec<&Transaction> =
        history.operations().iter().filter(|one| one.outcome != Outcome::Failed).collect();
    let holds = |level: &Level| has_order(*level, &possible, &mut vec![State::default()]);
    LEVELS.into_iter().find(holds).expect("the weakest level allows everything")
}

/// Whether the `waiting` transactions can commit after those that led to `states`. One with an unknown outcome need not.
fn has_order(level: Level, waiting: &[&Transaction], states: &mut Vec<State>) -> bool {
    if waiting.iter().all(|one| one.output().is_none()) {
        return true;
    }
    waiting.iter().enumerate().any(|(index, next)| {
        let is_earlier = |other: &&Transaction| other.returned().is_some_and(|end| end.place < next.invoked.place);
        let overtakes = level == Level::StrictSerializable && waiting.iter().any(is_earlier);
        if overtakes || !may_commit(level, next, states) {
            return false;
        }
        states.push(after(&next.input, &states[states.len() - 1]));
        let is_found = has_order(level, &[&waiting[..index], &waiting[index + 1..]].concat(), states);
        states.pop();
        is_found
    })
}

/// Whether the level explains the reads of a transaction that commits after these states.
fn may_commit(level: Level, transaction: &Transaction, states: &[State]) -> bool {
    let Some(outputs) = transaction.output() else { return true };
    let steps = &transaction.input;
    let latest = &states[states.len() - 1];
    let keys = steps.iter().enumerate().filter_map(|(at, step)| match step {
        Step::Read(key) => Some((at, *key)),
        Step::Append(..) => None,
    });
    let reads: Vec<_> = keys.zip(outputs).collect();
    // Whether a read returns this state, with the transaction's earlier appends. A key that it has written by then
    // is locked, so nobody else may write it before the commit.
    let shows = |state: &State, &((at, key), list): &((usize, usize), &Vec<u32>)| {
        after(&steps[..at], state)[key] == *list && (!writes(&steps[..at], key) || state[key] == latest[key])
    };
    let has_conflict = |state: &State| (0..state.len()).any(|key| writes(steps, key) && state[key] != latest[key]);
    match level {
        Level::StrictSerializable | Level::Serializable => reads.iter().all(|read| shows(latest, read)),
        Level::Snapshot => {
            states.iter().any(|state| !has_conflict(state) && reads.iter().all(|read| shows(state, read)))
        }
        Level::ReadCommitted => reads.iter().all(|read| states.iter().any(|state| shows(state, read))),
        Level::Less => true,
    }
}

fn writes(steps: &[Step<usize, u32>], key: usize) -> bool {
    steps.iter().any(|step| matches!(step, Step::Append(to, _) if *to == key))
}

fn after(steps: &[Step<usize, u32>], state: &State) -> State {
    let mut state = state.clone();
    for step in steps {
        if let Step::Append(key, element) = step {
            state[*key].push(*element);
        }
    }
    state
}
