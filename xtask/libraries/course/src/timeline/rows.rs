//! Finds the rows of a script in the run.

use std::collections::BTreeSet;
use std::ops::Range;

use super::run::{EventId, Kind, Lane, Life, Message};
use super::{Cast, Column, Fate, Look, Mark, Placed};
use crate::lesson_plays::script::Row;

/// How many messages a step shows, and how many characters of each, if its example has no script.
const USUAL_ROWS: usize = 10;
const USUAL_LABEL_CHARS: usize = 24;

/// The rows of a step in an example without a script.
pub(super) fn usual(cast: &Cast<'_>, step: usize) -> Vec<Row> {
    let events = events_of(cast, step);
    let name = |lane: Lane| Some(cast.actors[lane].name.clone());
    let row = |message: &Message| {
        let kind = message.label.split(" {").next().unwrap_or_default();
        let says = Some(kind.chars().take(USUAL_LABEL_CHARS).collect());
        Row { from: name(message.from), to: name(message.to), says, ..Row::default() }
    };
    let sent = || cast.run.messages.iter().filter(|it| events.contains(&it.sent) && it.from != it.to);
    let more = sent().count().checked_sub(USUAL_ROWS).filter(|more| *more > 0);
    let remark = more.map(|more| Row { says: Some(format!("and {more} more")), ..Row::default() });
    sent().take(USUAL_ROWS).map(row).chain(remark).collect()
}

fn events_of(cast: &Cast<'_>, step: usize) -> Range<EventId> {
    step.checked_sub(1).map_or(0, |before| cast.ends[before])..cast.ends[step]
}

/// The marks of the rows of all steps.
pub(super) fn place(cast: &Cast<'_>, steps: impl Iterator<Item = Vec<Row>>) -> Result<Vec<Placed>, String> {
    let mut finder = Finder { cast, used: BTreeSet::new(), placed: Vec::new(), flights: Vec::new() };
    for (step, rows) in steps.enumerate() {
        let mut last = events_of(cast, step).start;
        for (number, row) in (1..).zip(&rows) {
            let found = finder.find(step, row).map_err(|why| format!("step {}, row {number}: {why}", step + 1))?;
            // A row that is not tied to an event stays behind the one before it.
            last = found.event.unwrap_or(last);
            finder.placed.push(Placed { step, event: last, mark: found.mark });
        }
    }
    Ok(finder.with_arrivals())
}

struct Found {
    event: Option<EventId>,
    mark: Mark,
}

/// A recorded message that is drawn.
struct Flight<'a> {
    /// Its index among the marks.
    index: usize,
    message: &'a Message,
    to: Column,
    is_late: bool,
}

struct Finder<'a> {
    cast: &'a Cast<'a>,
    /// The events for which an arrow is drawn already.
    used: BTreeSet<EventId>,
    placed: Vec<Placed>,
    flights: Vec<Flight<'a>>,
}

impl<'a> Finder<'a> {
    fn find(&mut self, step: usize, row: &Row) -> Result<Found, String> {
        let column = |name: &Option<String>| {
            let column = |name: &String| {
                let column = self.cast.actors.iter().position(|actor| actor.name == *name);
                column.ok_or_else(|| format!("`{name}` is not among the actors"))
            };
            name.as_ref().map(column).transpose()
        };
        let look = Look { colour: row.colour, flag: row.flag.clone(), state: row.state.clone(), holds: row.holds };
        let events = events_of(self.cast, step);
        let (event, mark) = match (column(&row.from)?, column(&row.to)?, column(&row.at)?, row.says.clone()) {
            (Some(from), Some(to), None, Some(says)) if from != to => {
                let (event, fate) = self.message((from, to), row, &events)?;
                (Some(event), Mark::Message { id: self.placed.len(), from, to, says, fate, look })
            }
            (None, None, Some(at), says) if row.crashes => {
                let says = says.unwrap_or_else(|| "crashes".to_owned());
                (self.event(at, row, &events)?, Mark::Life { at, life: Life::Down, says })
            }
            (None, None, Some(at), says) if says.is_some() || row.state.is_some() => {
                (self.event(at, row, &events)?, Mark::Event { at, says, is_on_cut: row.cut, look })
            }
            (None, None, None, Some(says)) => (None, Mark::Remark { says }),
            _ => return Err("a row has two different actors `from` and `to`, or `at`, or only `says`".to_owned()),
        };
        Ok(Found { event, mark })
    }

    /// The event at which a message is sent. It is sent in the step, or else arrives in it. The request of a client
    /// without a lane, and the response, are notes of the node.
    fn message(
        &mut self,
        (from, to): (Column, Column),
        row: &Row,
        events: &Range<EventId>,
    ) -> Result<(EventId, Fate), String> {
        let Cast { run, lanes, .. } = self.cast;
        let part = row.is.as_deref().unwrap_or_default();
        let is_on_link = |it: &&Message| (Some(it.from), Some(it.to)) == (lanes[from], lanes[to]);
        let fitting = || {
            run.messages.iter().filter(is_on_link).filter(|it| it.label.contains(part) && !self.used.contains(&it.sent))
        };
        let arrives_now =
            |it: &&Message| it.sent < events.start && it.ends.iter().any(|(end, ..)| events.contains(end));
        if let Some(message) =
            fitting().filter(|it| events.contains(&it.sent)).chain(fitting().filter(arrives_now)).nth(row.skip)
        {
            self.used.insert(message.sent);
            self.flights.push(Flight { index: self.placed.len(), message, to, is_late: row.late });
            return Ok((message.sent, Fate::Arrives));
        }
        let is_note = |id: &EventId| {
            let event = &run.events[*id];
            let is_theirs = event.lane.is_some() && [lanes[from], lanes[to]].contains(&event.lane);
            event.kind == Kind::Note && is_theirs && event.text.contains(part) && !self.used.contains(id)
        };
        let is_client = |column: Column| lanes[column].is_none_or(|lane| !run.is_node(lane));
        let may_be_a_note = !part.is_empty() && (is_client(from) || is_client(to) || lanes[from] == lanes[to]);
        let note = events.clone().filter(|_| may_be_a_note).filter(is_note).nth(row.skip).ok_or_else(|| {
            let [from, to] = [from, to].map(|column| &self.cast.actors[column].name);
            format!("in this step, the run has no further message from {from} to {to} with `is = \"{part}\"`")
        })?;
        self.used.insert(note);
        Ok((note, Fate::Arrives))
    }

    /// The event that a row on one line names: one of that lane, or else the one after which its state has the text.
    fn event(&self, at: Column, row: &Row, events: &Range<EventId>) -> Result<Option<EventId>, String> {
        let Some(part) = &row.is else { return Ok(None) };
        let Cast { run, lanes, actors, .. } = self.cast;
        let is_it = |id: &EventId| {
            lanes[at].is_none_or(|lane| run.events[*id].lane == Some(lane)) && run.words(*id).contains(part)
        };
        let event = events.clone().filter(is_it).nth(row.skip).or_else(|| run.state_with(lanes[at]?, part, events));
        event.map(Some).ok_or_else(|| format!("in this step, no event or state of {} has `{part}`", actors[at].name))
    }

    /// Gives each message its fate. An arrival gets a row of its own if the script asks for that, or if the addressee is
    /// seen to act while the message is on its way: otherwise the message would look like the cause of that act.
    fn with_arrivals(mut self) -> Vec<Placed> {
        let mut arrivals = Vec::new();
        for Flight { index, message, to, is_late } in &self.flights {
            let sent_in = self.placed[*index].step;
            let mut ends = message.ends.iter().filter(|(.., arrives)| *arrives).map(|(event, ..)| *event);
            let mut arrive = |event: EventId, is_copy| {
                let step = self.cast.step_of(event)?.max(sent_in);
                arrivals.push(Placed { step, event, mark: Mark::Arrival { of: *index, is_copy } });
                Some(Fate::Late)
            };
            let acts_before = |arrival: EventId| {
                let is_between = |it: &&Placed| (it.step, it.event) > (sent_in, message.sent) && it.event < arrival;
                let acts = |it: &Placed| matches!(it.mark, Mark::Message { from: at, .. } | Mark::Event { at, .. } if at == *to);
                self.placed.iter().filter(is_between).any(acts)
            };
            let found = match ends.next() {
                None if message.ends.is_empty() => Fate::InFlight,
                None => Fate::Lost,
                Some(arrival) if *is_late || acts_before(arrival) => arrive(arrival, false).unwrap_or(Fate::InFlight),
                Some(_) => Fate::Arrives,
            };
            ends.for_each(|copy| _ = arrive(copy, true));
            if let Mark::Message { fate, .. } = &mut self.placed[*index].mark {
                *fate = found;
            }
        }
        // Of two marks at one event, the arrival comes first, because it causes the other.
        arrivals.into_iter().chain(self.placed).collect()
    }
}
