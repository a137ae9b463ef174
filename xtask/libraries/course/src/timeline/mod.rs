//! The picture of an example: a line for each actor, and a row for each thing that matters. Time runs down.
//!
//! The author's [script](super::lesson_plays::script) names the actors and picks the rows. Each row is looked up in the
//! recorded [`run`], which decides the order of the rows, and whether and when a message arrives. Crashes, pauses and
//! partitions come from the run alone. So a picture can leave things out and rename them, but it can't show a message
//! that was never sent.
//!
//! `lessons/web/timeline.js` draws the result.

use std::path::Path;

use serde::Serialize;

use crate::lesson_plays::Example;
use crate::lesson_plays::script::{Actor, Colour, Inset, Value};
use crate::recorded_runs;
use crate::recordings::Recordings;

mod faults;
mod rows;
pub mod run;
#[cfg(test)]
mod tests;

use run::{EventId, Lane, Life, Run};

/// The index of an actor, from the left.
type Column = usize;

/// The whole picture.
#[derive(Debug, Serialize)]
pub struct Timeline {
    actors: Vec<Actor>,
    /// The lane of each actor, if that is a node's.
    nodes: Vec<Option<Lane>>,
    values: Vec<Value>,
    /// The first event that is drawn, apart from states. The run before it only sets the scene.
    first_event: EventId,
    steps: Vec<Step>,
}

#[derive(Debug, Serialize)]
struct Step {
    /// When it ends, unless the example hides the times.
    at_ms: Option<u64>,
    marks: Vec<Mark>,
    inset: Option<Inset>,
}

/// One row.
#[derive(Debug, Serialize)]
#[serde(tag = "kind", rename_all = "snake_case")]
enum Mark {
    Message {
        id: usize,
        from: Column,
        to: Column,
        says: String,
        fate: Fate,
        #[serde(flatten)]
        look: Look,
    },
    /// A message of an earlier row arrives, or a second copy of it.
    Arrival {
        of: usize,
        is_copy: bool,
    },
    /// Something that an actor does, or its new state, or both.
    Event {
        at: Column,
        says: Option<String>,
        is_on_cut: bool,
        #[serde(flatten)]
        look: Look,
    },
    Life {
        at: Column,
        life: Life,
        says: String,
    },
    /// From here on, these gaps between the lines are torn. A gap has the index of the actor on its left.
    Links {
        torn: Vec<Column>,
        says: String,
    },
    Remark {
        says: String,
    },
}

impl Mark {
    fn is_only_a_state(&self) -> bool {
        matches!(self, Mark::Event { says: None, look: Look { flag: None, .. }, .. })
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
enum Fate {
    /// It arrives in its own row.
    Arrives,
    /// It arrives in a later row.
    Late,
    Lost,
    /// It is still on its way when the example ends.
    InFlight,
}

#[derive(Debug, Serialize)]
struct Look {
    colour: Option<Colour>,
    flag: Option<String>,
    state: Option<String>,
    holds: bool,
}

/// A mark with its place in the run.
#[derive(Debug)]
struct Placed {
    step: usize,
    event: EventId,
    mark: Mark,
}

/// An example's actors in its run.
struct Cast<'a> {
    run: &'a Run,
    actors: Vec<Actor>,
    lanes: Vec<Option<Lane>>,
    /// For each step, the number of events up to its end.
    ends: Vec<usize>,
}

impl Cast<'_> {
    /// The step in which an event happens, unless it comes after the last.
    fn step_of(&self, event: EventId) -> Option<usize> {
        self.ends.iter().position(|end| event < *end)
    }
}

impl Timeline {
    /// The picture of an example of the exercise `id`; `None` if it has no current recording.
    ///
    /// # Errors
    /// What does not fit the recording.
    pub fn load(root: &Path, id: &str, example: &Example) -> Result<Option<Timeline>, String> {
        let run = match intake::read(&root.join(recorded_runs::path(id, &example.name)), intake::PLAYS) {
            Ok(json) => Run::parse(&json, &[])?,
            Err(_) => match Recordings::load(root, id)?.answer_to(example) {
                Some(answer) => Run::parse(&answer.run, &answer.cuts)?,
                None => return Ok(None),
            },
        };
        Timeline::of(example, &run).map(Some)
    }

    /// The picture of an example in this run. If the example names no actors, it shows the first messages of each step.
    ///
    /// # Errors
    /// What does not fit the run.
    pub fn of(example: &Example, run: &Run) -> Result<Timeline, String> {
        let is_scripted = !example.actors.is_empty();
        let of_lane = |name: &String| Actor { name: name.clone(), lane: None, colour: None };
        let actors = if is_scripted { example.actors.clone() } else { run.lanes.iter().map(of_lane).collect() };
        let lane = |actor: &Actor| match &actor.lane {
            Some(lane) => run.lane(lane).map(Some).ok_or_else(|| format!("there is no lane `{lane}`: {:?}", run.lanes)),
            None => Ok(run.lane(&actor.name)),
        };
        let lanes = actors.iter().map(lane).collect::<Result<_, _>>()?;
        let ends = example.steps.iter().map(|step| run.events_until(step.at_us)).collect();
        let cast = Cast { run, actors, lanes, ends };
        let mut placed = faults::of(&cast);
        let script =
            |index: usize| if is_scripted { example.steps[index].rows.clone() } else { rows::usual(&cast, index) };
        placed.extend(rows::place(&cast, (0..example.steps.len()).map(script))?);
        placed.sort_by_key(|it| (it.step, it.event));
        let first_event = placed.iter().find(|it| !it.mark.is_only_a_state()).map_or(0, |it| it.event);
        let step = |step: &super::lesson_plays::Step| Step {
            at_ms: (!example.hides_times).then_some(step.at_us / 1_000),
            marks: Vec::new(),
            inset: step.inset.clone(),
        };
        let mut steps = Vec::from_iter(example.steps.iter().map(step));
        placed.into_iter().for_each(|Placed { step, mark, .. }| steps[step].marks.push(mark));
        let nodes = cast.lanes.iter().map(|lane| lane.filter(|lane| run.is_node(*lane))).collect();
        Ok(Timeline { actors: cast.actors, nodes, values: example.values.clone(), first_event, steps })
    }
}
