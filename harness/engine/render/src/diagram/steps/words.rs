//! What a row says: the cause of its steps, and then their effects.

use std::collections::BTreeSet;

use report::Style;
use sim::{EventId, Lane, Life, Tone};

use super::disk::Writes;
use super::rows::{Numbering, Row, Sheet};
use super::subject::{MIN_POSTPONEMENTS, time};
use crate::diagram::changes::{is_cut, message};
use crate::diagram::lane_names::{short_name, with_ranges};
use crate::diagram::summary::message_kind;
use crate::explain::{list_in_words, plural, thousands};
use crate::steps::{Arrival, Cause, Effect, Sent, Step};

/// A row has at most this many clauses of each kind: changes, messages, timers and outputs.
const MAX_CHANGES: usize = 8;
const MAX_OTHERS: usize = 3;

/// A message to the node itself is shown whole if it has at most this many characters.
const MAX_OWN_MESSAGE_CHARS: usize = 20;

/// A timer that fires at least this long after it was due is said to be late.
const MIN_LATE_US: u64 = 5_000;

/// A part of a row that begins a line.
pub(super) struct Line {
    pub symbol: Symbol,
    pub clauses: Vec<(Style, String)>,
    pub mark: Option<Mark>,
}

/// What a line has on the lifelines.
pub(super) enum Symbol {
    None,
    OnNodes(char),
    /// Arrows from these lanes to the row's nodes, or from its node to this lane.
    From(Vec<Lane>),
    To(Lane),
    /// The words stand in place of the lifelines.
    World,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Mark {
    Focus,
    Breach,
}

impl Sheet<'_> {
    /// The lines of a row. Its words have to name every sender unless it `has_arrows`.
    pub fn lines(&self, row: &Row, has_arrows: bool) -> Vec<Line> {
        let index = row[row.len() - 1];
        let step = &self.run.steps[index];
        let mut lines = vec![self.head(row, has_arrows)];
        let (outputs, own_lines) = self.outputs(step);
        if step.runs_code {
            let clauses = [self.changed(row), self.sent(index), self.timers(row), outputs].concat();
            let mark = step.sends().find_map(|sent| self.mark_of(sent.event));
            lines.extend((!clauses.is_empty()).then_some(Line { symbol: Symbol::None, clauses, mark }));
        } else {
            lines[0].clauses.extend(outputs);
        }
        lines.extend(own_lines);
        if let Some(Effect::Crash(text)) = step.effects.last() {
            let clauses = vec![(Style::Fault, format!("in the middle of this handler, it {text}"))];
            lines.push(Line { symbol: Symbol::OnNodes('╳'), clauses, mark: None });
        }
        // Any other marked event is the cause of the step, or has no words of its own.
        for (mark, event) in [(Mark::Breach, self.breach), (Mark::Focus, self.focus)] {
            if self.has(index, event) && lines.iter().all(|line| line.mark != Some(mark)) {
                let is_the_cause =
                    event.as_ref() <= step.events.first() || step.arrival().map(|it| it.sending) == event;
                let line = if is_the_cause { 0 } else { lines.len() - 1 };
                lines[line].mark = Some(mark);
            }
        }
        self.add_time(&mut lines, index);
        lines
    }

    /// A numbered row gets its time if the verdict may speak of it, or if a timer fires in it.
    fn add_time(&self, lines: &mut [Line], index: usize) {
        let step = &self.run.steps[index];
        let is_a_timer = matches!(step.cause, Cause::Timer { .. });
        let marked = lines.iter().position(|line| line.mark.is_some());
        let line = if is_a_timer { Some(0) } else { marked.or(self.mentioned.contains(&index).then_some(0)) };
        if let Some(line) = line.filter(|_| self.numbering != Numbering::Times) {
            let clause = if is_a_timer { lines[line].clauses.first_mut() } else { lines[line].clauses.last_mut() };
            clause.expect("a line has words").1 += &format!(", at {}", time(step.at_us));
        }
    }

    fn mark_of(&self, event: EventId) -> Option<Mark> {
        let marks = [(Mark::Focus, self.focus), (Mark::Breach, self.breach)];
        marks.into_iter().find(|(_, marked)| *marked == Some(event)).map(|(mark, _)| mark)
    }

    fn name(&self, lane: Lane) -> &str {
        &self.run.trace.lanes[usize::from(lane.0)]
    }

    fn names(&self, lanes: impl IntoIterator<Item = Lane>) -> String {
        let lanes = BTreeSet::from_iter(lanes);
        list_in_words(&with_ranges(&Vec::from_iter(lanes.into_iter().map(|lane| short_name(self.name(lane))))))
    }

    fn label(&self, text: &str) -> String {
        message(text, self.run.trace.inspection.nodes)
    }

    fn head(&self, row: &Row, has_arrows: bool) -> Line {
        let steps = Vec::from_iter(row.iter().map(|index| &self.run.steps[*index]));
        let step = steps[0];
        let is_one_node = steps.iter().all(|other| other.lane == step.lane);
        let nodes = match step.lane {
            Lane::WORLD => String::new(),
            _ => self.names(steps.iter().map(|step| step.lane)),
        };
        let line = |symbol, style, words| Line { symbol, clauses: vec![(style, words)], mark: None };
        let on_node = |symbol, style, words: &str| line(Symbol::OnNodes(symbol), style, format!("{nodes}: {words}"));
        let mut head = match step.cause {
            Cause::FirstBoot => on_node('▲', Style::Plain, "boots"),
            Cause::Message(_) => {
                self.arrivals(row, format!("{nodes} {}", if is_one_node { "gets" } else { "get" }), has_arrows)
            }
            Cause::Request { client: None, label } => on_node('●', Style::Plain, label),
            Cause::Request { client: Some(client), label } => {
                let words = format!("{nodes}: {label}{}", self.client_unless_named("from", client, label));
                line(Symbol::From(vec![client]), Style::Plain, words)
            }
            Cause::Timer { late_us, .. } => {
                let mut head = on_node('●', Style::Plain, &self.fired_timers(&steps));
                let is_late = late_us >= MIN_LATE_US && row.len() == 1;
                head.clauses.extend(is_late.then(|| (Style::Plain, format!("it was due {} earlier", time(late_us)))));
                head
            }
            Cause::Life(Life::Up, text) => on_node(if step.runs_code { '▲' } else { '╨' }, Style::Plain, text),
            Cause::Life(Life::Down, text) => {
                let has_run = self.run.steps[..row[0]].iter().any(|other| other.lane == step.lane && other.runs_code);
                on_node(if has_run || step.at_us > 0 { '╳' } else { '○' }, Style::Fault, text)
            }
            Cause::Life(Life::Paused, text) => on_node('╥', Style::Fault, text),
            Cause::Note(tone, text) if step.lane == Lane::WORLD => {
                let merged = self.run.trace.merged_fault_events().into_iter().find(|(ids, _)| ids[0] == step.events[0]);
                line(Symbol::World, style_of(tone), merged.map_or_else(|| text.to_owned(), |(_, text)| text))
            }
            Cause::Note(tone, text) => on_node('●', style_of(tone), text),
        };
        if self.is_repeated(row[0]) {
            head.clauses[0].1.insert_str(0, "↺ ");
        }
        head
    }

    /// Each timer once, with how often it fires.
    fn fired_timers(&self, steps: &[&Step]) -> String {
        let label =
            |step: &&Step| if let Cause::Timer { label, .. } = step.cause { self.label(label) } else { String::new() };
        let labels = Vec::from_iter(steps.iter().map(label));
        let firsts = labels.iter().enumerate().filter(|(index, label)| !labels[..*index].contains(label));
        let with_count = |(_, label): (_, &String)| match labels.iter().filter(|other| *other == label).count() {
            1 => label.clone(),
            times => format!("{label} ×{times}"),
        };
        list_in_words(&Vec::from_iter(firsts.map(with_count)))
    }

    fn arrivals(&self, row: &Row, subject: String, has_arrows: bool) -> Line {
        let step = &self.run.steps[row[0]];
        let arrivals = Vec::from_iter(row.iter().filter_map(|index| self.run.steps[*index].arrival()));
        let senders = BTreeSet::from_iter(arrivals.iter().map(|arrival| arrival.from));
        let arrival = arrivals[0];
        let from = match arrival.sender {
            _ if senders.len() > 1 => format!(" from {}", self.names(senders.iter().copied())),
            Some(_) if has_arrows && arrival.from != step.lane => String::new(),
            Some(_) => format!(" from {}", self.names([arrival.from])),
            None => format!(" from {}", self.name(arrival.from)),
        };
        let words = format!("{subject} {}{from}{}", self.label(arrival.label), self.origin(row[0], &arrivals));
        let mut clauses = vec![(Style::Plain, words)];
        let has_crashed = |lane: Lane| {
            let between = &self.run.steps[arrival.sender.unwrap_or(row[0])..row[0]];
            between.iter().any(|step| step.lane == lane && step.life() == Some(Life::Down))
        };
        let crashed = [step.lane, arrival.from].into_iter().find(|lane| has_crashed(*lane));
        clauses.extend(crashed.map(|lane| (Style::Plain, format!("{} has crashed since", self.names([lane])))));
        clauses.extend(self.mishap(arrival, step.at_us).map(|mishap| (Style::Fault, mishap)));
        Line { symbol: Symbol::From(senders.into_iter().collect()), clauses, mark: None }
    }

    /// What the network has done to a message that arrives at this time.
    pub fn mishap(&self, arrival: &Arrival, at_us: u64) -> Option<String> {
        let in_flight_us = at_us - arrival.sent_us;
        match arrival.is_duplicate {
            true => Some("a duplicate".to_owned()),
            false => (in_flight_us > self.max_latency_us).then(|| format!("delayed by {}", time(in_flight_us))),
        }
    }

    /// Says where the messages of a step come from, unless that is the row before, or of no interest.
    fn origin(&self, index: usize, arrivals: &[&Arrival]) -> String {
        let row = self.row_of(index).expect("the step is shown");
        let rows = BTreeSet::from_iter(arrivals.iter().filter_map(|arrival| self.row_of(arrival.sender?)));
        let is_of_a_first_boot = |sender: usize| matches!(self.run.steps[sender].cause, Cause::FirstBoot);
        let numbers = Vec::from_iter(rows.iter().map(|row| row + 1));
        match &numbers[..] {
            [only] if *only == row => String::new(),
            _ if self.numbering == Numbering::Times => {
                // A reader would take the sender's last row for the one that has sent it.
                let is_of_the_sender = |row: &&Row| self.run.steps[row[0]].lane == arrivals[0].from;
                let last = self.rows[..row].iter().rfind(is_of_the_sender);
                let is_misleading = last.is_some_and(|last| arrivals[0].sender < Some(last[0]));
                match arrivals[0] {
                    Arrival { is_overtaken: true, sent_us, .. } if self.run.steps[index].has_changes() => {
                        format!(", sent at {} and overtaken", time(*sent_us))
                    }
                    Arrival { sent_us, .. } if is_misleading => format!(", sent at {}", time(*sent_us)),
                    _ => String::new(),
                }
            }
            [] if arrivals[0].sender.is_some_and(is_of_a_first_boot) => ", sent at the start".to_owned(),
            [] => String::new(),
            [only] => format!(", sent in step {only}"),
            _ => format!(", sent in steps {}", list_in_words(&numbers)),
        }
    }

    /// Names the client of a request or an answer, if neither its lane nor its label does.
    fn client_unless_named(&self, preposition: &str, client: Lane, label: &str) -> String {
        let name = self.name(client);
        let is_unclear = self.clients().len() > 1 && !label.contains(name);
        if is_unclear { format!(" ({preposition} {name})") } else { String::new() }
    }

    /// The lanes of the clients that occur in the rows.
    pub fn clients(&self) -> BTreeSet<Lane> {
        let of_step = |step: &Step| {
            let answered = step.effects.iter().filter_map(|effect| match effect {
                Effect::Output { client, .. } => *client,
                _ => None,
            });
            let asking = if let Cause::Request { client, .. } = step.cause { client } else { None };
            Vec::from_iter(answered.chain(asking).chain([step.lane]))
        };
        let lanes = self.rows.iter().flatten().flat_map(|index| of_step(&self.run.steps[*index]));
        lanes.filter(|lane| !self.run.is_node(*lane) && *lane != Lane::WORLD).collect()
    }

    /// The node's own messages, the changes of its memory, and its writes.
    fn changed(&self, row: &Row) -> Vec<(Style, String)> {
        let index = row[row.len() - 1];
        let step = &self.run.steps[index];
        let own = step.effects.iter().filter_map(|effect| match effect {
            Effect::OwnMessage(label) if label.chars().count() > MAX_OWN_MESSAGE_CHARS => Some(message_kind(label)),
            Effect::OwnMessage(label) => Some((*label).to_owned()),
            _ => None,
        });
        let own = at_most(own.collect(), MAX_OTHERS, "message");
        let mut clauses = Vec::from_iter((!own.is_empty()).then(|| format!("gets its own {}", list_in_words(&own))));
        let first = if self.run.steps[row[0]].lane == step.lane { row[0] } else { index };
        let mut changes = at_most(self.changes(first, index), MAX_CHANGES, "change");
        let writes = Writes::among(&step.effects).filter(|_| self.shows_writes(index));
        changes.extend(writes.iter().flat_map(Writes::clauses));
        let is_known = step.states.is_some_and(|(before, after)| before == after && !is_cut(after));
        if changes.is_empty() && is_known && !self.has_panicked(index) && !self.follows_an_interruption(index) {
            changes.push("no change".to_owned());
        }
        clauses.extend(changes);
        clauses.into_iter().map(|clause| (Style::Dim, clause)).collect()
    }

    /// Whether a crash has interrupted the node's previous handler. Its restart may then undo changes that are not known.
    fn follows_an_interruption(&self, index: usize) -> bool {
        let lane = self.run.steps[index].lane;
        let previous = self.run.steps[..index].iter().rfind(|step| step.lane == lane && step.runs_code);
        previous.is_some_and(|step| step.life() == Some(Life::Down))
    }

    fn has_panicked(&self, index: usize) -> bool {
        let lane = self.run.steps[index].lane;
        let is_its_last = || self.run.steps[index + 1..].iter().all(|step| step.lane != lane || !step.runs_code);
        self.run.trace.inspection.panicked.is_some_and(|handler| Lane::from(handler.node) == lane) && is_its_last()
    }

    /// The messages of a step. One whose arrival is shown needs only its kind.
    fn sent(&self, index: usize) -> Vec<(Style, String)> {
        let step = &self.run.steps[index];
        if step.sends().next().is_none() {
            let is_silent = !step.has_outputs() && step.life() != Some(Life::Down) && !self.has_panicked(index);
            return Vec::from_iter(is_silent.then(|| (Style::Dim, "sends nothing".to_owned())));
        }
        let is_shown = |sent: &Sent| sent.receiver.is_some_and(|step| self.row_of(step).is_some());
        let has_all_rows = self.numbering != Numbering::Times;
        let text = |sent: &Sent| {
            let is_marked = self.mark_of(sent.event).is_some();
            let needs_no_fields =
                has_all_rows || step.sends().any(|other| other.label == sent.label && is_shown(other));
            let is_structured = sent.label.starts_with(char::is_uppercase);
            if needs_no_fields && is_structured && !is_marked {
                message_kind(sent.label)
            } else {
                self.label(sent.label)
            }
        };
        let mut groups: Vec<(String, Vec<&Sent>)> = Vec::new();
        for sent in step.sends().filter(|sent| !self.is_effect_of_upkeep(&Effect::Send(**sent))) {
            let text = text(sent);
            match groups.iter_mut().find(|(other, _)| *other == text) {
                Some((_, alike)) => alike.push(sent),
                None => groups.push((text, vec![sent])),
            }
        }
        let is_important = |sent: &&Sent| self.needed.contains(&sent.event) || self.named_lanes.contains(&sent.to);
        if groups.len() > MAX_OTHERS {
            groups.sort_by_key(|(_, alike)| !alike.iter().any(is_important));
        }
        let others: usize = groups.iter().skip(MAX_OTHERS).map(|(_, alike)| alike.len()).sum();
        let mut clauses =
            Vec::from_iter(groups.iter().take(MAX_OTHERS).map(|(text, alike)| self.sends(step, text, alike)));
        clauses.extend((others > 0).then(|| (Style::Dim, format!("sends {}", plural(others as u64, "more message")))));
        clauses
    }

    fn sends(&self, step: &Step, text: &str, alike: &[&Sent]) -> (Style, String) {
        let receivers = BTreeSet::from_iter(alike.iter().map(|sent| sent.to));
        let times = if alike.len() > receivers.len() { format!(" ({} messages)", alike.len()) } else { String::new() };
        let is_a_reply = step.arrival().is_some_and(|arrival| receivers == [arrival.from].into());
        let words = match is_a_reply {
            true => format!("replies {text}{times}"),
            false => format!("sends {text} to {}{times}", self.names(receivers)),
        };
        let lost = Vec::from_iter(alike.iter().filter(|sent| sent.why_lost.is_some()));
        let Some(why) = lost.first().and_then(|sent| sent.why_lost) else { return (Style::Dim, words) };
        let is_one_reason = lost.iter().all(|sent| sent.why_lost == Some(why));
        let why = if why.starts_with("lost") || !is_one_reason { String::new() } else { format!(": {why}") };
        let to = if lost.len() < alike.len() {
            format!(" to {}", self.names(lost.iter().map(|it| it.to)))
        } else {
            String::new()
        };
        (Style::Fault, format!("{words} (lost{to}{why})"))
    }

    fn timers(&self, row: &Row) -> Vec<(Style, String)> {
        let index = row[row.len() - 1];
        let step = &self.run.steps[index];
        let is_of_one_node = self.run.steps[row[0]].lane == step.lane;
        let is_set_in_a_later_row = |label: &str| {
            let later = self.rows[self.row_of(index).expect("it is shown") + 1..].iter().flatten();
            let mut effects =
                later.map(|index| &self.run.steps[*index]).filter(|it| it.lane == step.lane).flat_map(|it| &it.effects);
            effects.any(|it| matches!(it, Effect::SetTimer { label: other, postponements: MIN_POSTPONEMENTS.., .. } if *other == label))
        };
        let clause = |effect: &Effect| match *effect {
            Effect::SetTimer { label, .. } if !is_of_one_node => Some(format!("sets timer {}", self.label(label))),
            Effect::SetTimer { label, after_us, postponements } => {
                let mut words = format!("sets timer {} to {}", self.label(label), time(after_us));
                if postponements >= MIN_POSTPONEMENTS && !is_set_in_a_later_row(label) {
                    words += &format!(" ({} times without firing)", thousands(u64::from(postponements) + 1));
                }
                Some(words)
            }
            Effect::CancelTimer(label) => Some(format!("cancels timer {}", self.label(label))),
            _ => None,
        };
        let clauses = step.effects.iter().filter(|effect| !self.is_effect_of_upkeep(effect)).filter_map(clause);
        at_most(clauses.collect(), MAX_OTHERS, "timer").into_iter().map(|clause| (Style::Dim, clause)).collect()
    }

    /// The outputs of a step that are clauses among its other effects, and those that get a line.
    fn outputs(&self, step: &Step) -> (Vec<(Style, String)>, Vec<Line>) {
        let outputs = Vec::from_iter(step.effects.iter().filter(|effect| matches!(effect, Effect::Output { .. })));
        let mut lines: Vec<Line> = Vec::new();
        let mut clauses = Vec::new();
        let mut left_out = 0;
        for (nth, effect) in outputs.iter().enumerate() {
            let Effect::Output { event, client, tone, label } = **effect else { continue };
            let mark = self.mark_of(event).or(client.and_then(|_| self.mark_of(EventId(event.0 + 1))));
            let is_needed = mark.is_some() || self.needed.contains(&event);
            if !is_needed && outputs.len() > MAX_OTHERS && nth > 0 && nth + 1 < outputs.len() {
                left_out += 1;
                continue;
            }
            let words = client.map_or_else(String::new, |client| self.client_unless_named("to", client, label));
            let more = (left_out > 0).then(|| (Style::Dim, plural(std::mem::take(&mut left_out), "more output")));
            let clause = (style_of(tone), format!("{label}{words}"));
            if lines.last().is_some_and(|line| line.mark.is_some())
                && (more.is_some() || mark.is_none() && client.is_none())
            {
                lines.push(Line { symbol: Symbol::None, clauses: Vec::new(), mark: None });
            }
            let last = lines.last_mut().map_or(&mut clauses, |line| &mut line.clauses);
            last.extend(more);
            match client {
                None if mark.is_none() => last.push(clause),
                _ => lines.push(Line {
                    symbol: client.map_or(Symbol::OnNodes('●'), Symbol::To),
                    clauses: vec![clause],
                    mark,
                }),
            }
        }
        (clauses, lines)
    }
}

/// The first of these clauses, and how many more things of this kind there are.
fn at_most(mut clauses: Vec<String>, max: usize, kind: &str) -> Vec<String> {
    if clauses.len() > max + 1 {
        let more = clauses.split_off(max).len() as u64;
        clauses.push(plural(more, &format!("more {kind}")));
    }
    clauses
}

fn style_of(tone: Tone) -> Style {
    match tone {
        Tone::Plain => Style::Plain,
        Tone::Good => Style::Good,
        Tone::Fault => Style::Fault,
        Tone::Bad => Style::Bad,
    }
}
