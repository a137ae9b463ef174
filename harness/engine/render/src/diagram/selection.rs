//! Selects the events and the lanes that a space-time diagram shows.
//!
//! The events in `because` are earlier ones that are needed to understand it.
//!
//! With a focus, we draw its causal past (Lamport 1978, "happened before"): what happened earlier on its lane, the
//! sending of every message received there, and so on. That relation alone would hide the commonest cause of trouble, a
//! message that did *not* come. So whatever was lost on its way to the lane of the focus, or was still in flight to it,
//! counts as a cause too, with its own past. For the same reason the crashes and restarts of every lane that is drawn
//! belong to it, and what happened to the network as a whole: a partition is nobody's event and everybody's cause.

use std::collections::{BTreeMap, BTreeSet};

use sim::trace::Event;
use sim::{EventId, Kind, Lane, Life, MessageId, Tone, Trace};

use crate::run::ByMessage;

/// A diagram with at most this many lanes also keeps the lanes in which nothing happens.
const FEW_LANES: usize = 3;

/// The events of faults that differ only in their links, each group with its sentence.
pub(crate) type MergedFaults = Vec<(Vec<EventId>, String)>;

/// The sending of a message.
#[derive(Clone, Copy)]
pub(crate) struct Sent<'a> {
    pub at_us: u64,
    pub from: Lane,
    pub to: Lane,
    pub label: &'a str,
}

/// The part of a trace that is drawn.
#[derive(Clone)]
pub(crate) struct Selection<'a> {
    /// The shown events, in the order of the trace, with their index in it.
    pub events: Vec<(EventId, &'a Event)>,
    /// All messages of the trace, shown or not.
    pub sent: ByMessage<Sent<'a>>,
    /// The messages of the trace that arrive.
    pub arrived: BTreeSet<MessageId>,
    /// The events at which a message that has already ended arrives or is lost, because the network has copied it.
    pub copies: BTreeSet<EventId>,
    /// How many lanes the trace has, drawn or not.
    pub lane_count: usize,
    /// Names of the lanes that are drawn, from left to right.
    pub lanes: Vec<&'a str>,
    /// Every crash, boot, pause and resumption on the lanes that are drawn, shown or not.
    pub state_changes: Vec<(EventId, Lane, Life)>,
    /// The lanes that are down when the run begins.
    pub down_at_first: BTreeSet<Lane>,
    /// The events of the trace at which a timer fires.
    pub timer_events: &'a BTreeSet<EventId>,
    /// The faults that share a row.
    pub merged_faults: MergedFaults,
    /// The lanes that stay, even if nothing is shown in them.
    pub named_lanes: BTreeSet<Lane>,
    /// How many events the run has beyond those of the trace, if that is an [excerpt](super::excerpt).
    pub left_out: usize,
    columns: BTreeMap<Lane, usize>,
}

impl<'a> Selection<'a> {
    /// The causal past of the focus and of `because`; without a focus, the whole trace.
    pub fn of(trace: &'a Trace, focus: Option<EventId>, because: &[EventId]) -> Self {
        Selection::with(trace, focus, focus.map(|focus| causal_past(trace, focus.0 as usize, because)))
    }

    /// All events up to the focus, on any lane, except these.
    pub fn without(trace: &'a Trace, focus: EventId, left_out: &BTreeSet<EventId>) -> Self {
        let mut is_kept = vec![false; trace.events.len()];
        is_kept[..=focus.0 as usize].fill(true);
        left_out.range(..=focus).for_each(|id| is_kept[id.0 as usize] = false);
        Selection::with(trace, Some(focus), Some(is_kept))
    }

    /// `causal_past` says for each event whether it is selected.
    fn with(trace: &'a Trace, focus: Option<EventId>, causal_past: Option<Vec<bool>>) -> Self {
        let mut sent = ByMessage::default();
        trace.events.iter().filter_map(sending).for_each(|(message, sending)| _ = sent.insert(message, sending));
        let numbered = || (0..).map(EventId).zip(&trace.events);
        let in_past = |id: EventId| causal_past.as_ref().is_none_or(|causal_past| causal_past[id.0 as usize]);

        let mut used = BTreeSet::new();
        for (_, event) in numbered().filter(|(id, _)| in_past(*id)) {
            used.insert(event.lane);
            if let Some(sent) = message_of(&event.kind).and_then(|message| sent.get(message)) {
                used.extend([sent.from, sent.to]);
            }
        }
        used.remove(&Lane::WORLD);
        // Something that happens to the world alone happens to all.
        if focus.is_none() || used.is_empty() || trace.lanes.len() <= FEW_LANES {
            used.extend((0..trace.lanes.len()).map(|lane| Lane(lane as u16)));
        }
        let is_background = |id: EventId, event: &Event| {
            let before = focus.is_none_or(|focus| id < focus);
            before
                && (matches!(event.kind, Kind::World { .. }) || changes_lane_state(event) && used.contains(&event.lane))
        };
        let events = numbered().filter(|(id, event)| in_past(*id) || is_background(*id, event)).collect();
        let (lanes, state_changes, columns) = Default::default();
        let down_at_first = down_at_first(trace);
        let timer_events = &trace.timer_events;
        let mut selection = Selection {
            events,
            sent,
            arrived: arrived_messages(trace),
            copies: copies(trace),
            lane_count: trace.lanes.len(),
            lanes,
            state_changes,
            down_at_first,
            timer_events,
            merged_faults: Vec::new(),
            named_lanes: BTreeSet::new(),
            left_out: 0,
            columns,
        };
        selection.set_lanes(trace, &used);
        selection
    }

    /// The selection with these lanes too, which the text beside the diagram names.
    pub fn with_lanes(mut self, trace: &'a Trace, named: &BTreeSet<Lane>) -> Self {
        self.set_lanes(trace, &self.columns.keys().chain(named).copied().collect());
        Selection { named_lanes: named.clone(), ..self }
    }

    /// The selection with one row for each group of these faults. The drawn trace may be a copy with remarks, so
    /// `moved` says where an event of a fault is in it.
    pub fn with_faults(self, faults: &MergedFaults, moved: impl Fn(EventId) -> EventId) -> Self {
        let group =
            |(events, text): &(Vec<EventId>, String)| (events.iter().copied().map(&moved).collect(), text.clone());
        Selection { merged_faults: faults.iter().map(group).collect(), ..self }
    }

    /// The selection from an excerpt of a run that has this many more events.
    pub fn of_a_run_with_more(self, left_out: usize) -> Self {
        Selection { left_out, ..self }
    }

    fn set_lanes(&mut self, trace: &'a Trace, used: &BTreeSet<Lane>) {
        let name = |lane: &Lane| trace.lanes.get(usize::from(lane.0)).expect("an event happens on a lane of its trace");
        let state_change = |(id, event): (EventId, &Event)| match event.kind {
            Kind::Life { state, .. } if used.contains(&event.lane) => Some((id, event.lane, state)),
            _ => None,
        };
        self.lanes = used.iter().map(|lane| name(lane).as_str()).collect();
        self.state_changes = (0..).map(EventId).zip(&trace.events).filter_map(state_change).collect();
        self.columns = used.iter().copied().zip(0..).collect();
    }

    /// Removes the lanes that are not in `columns`, and renumbers the rest.
    pub fn keep_lanes(&mut self, columns: &BTreeSet<usize>) {
        let kept = |column: &usize| columns.contains(column);
        self.lanes = self.lanes.iter().zip(0..).filter(|(_, column)| kept(column)).map(|(lane, _)| *lane).collect();
        let left = self.columns.iter().filter(|(_, column)| kept(column)).map(|(lane, _)| *lane);
        self.columns = left.zip(0..).collect();
    }

    /// The lanes that are drawn, from left to right.
    pub fn drawn_lanes(&self) -> Vec<Lane> {
        self.columns.keys().copied().collect()
    }

    /// The index of a lane among the drawn lanes.
    pub fn column(&self, lane: Lane) -> usize {
        self.columns[&lane]
    }
}

/// The lanes that are down at the start: those whose first event is a boot, and those that are marked as down at the
/// very beginning. All others are up.
pub(crate) fn down_at_first(trace: &Trace) -> BTreeSet<Lane> {
    let mut down = BTreeMap::new();
    for event in &trace.events {
        if let Kind::Life { state, .. } = event.kind {
            down.entry(event.lane).or_insert(state == Life::Up || state == Life::Down && event.at_us == 0);
        }
    }
    down.into_iter().filter(|(_, down)| *down).map(|(lane, _)| lane).collect()
}

/// The messages that arrive at least once.
pub(super) fn arrived_messages(trace: &Trace) -> BTreeSet<MessageId> {
    let arrivals = trace.events.iter().filter(|event| matches!(event.kind, Kind::Receive { .. }));
    arrivals.filter_map(|event| message_of(&event.kind)).collect()
}

fn copies(trace: &Trace) -> BTreeSet<EventId> {
    let mut ended = ByMessage::default();
    let mut is_a_copy = |kind: &Kind| matches!(kind, Kind::Receive { message } | Kind::Lost { message, .. } if ended.insert(*message, ()).is_some());
    (0..).map(EventId).zip(&trace.events).filter(|(_, event)| is_a_copy(&event.kind)).map(|(id, _)| id).collect()
}

fn changes_lane_state(event: &Event) -> bool {
    matches!(event.kind, Kind::Life { .. })
}

/// The message that an event is about.
pub(crate) fn message_of(kind: &Kind) -> Option<MessageId> {
    match kind {
        Kind::Send { message, .. } | Kind::Receive { message } | Kind::Lost { message, .. } => Some(*message),
        Kind::Note { .. } | Kind::Life { .. } | Kind::World { .. } => None,
    }
}

/// The arrival of the message that the lane of an event was handling then.
pub(crate) fn handled_arrival(trace: &Trace, id: EventId) -> Option<EventId> {
    let event = &trace.events[id.0 as usize];
    let earlier = (0..id.0 + 1).rev().map(|index| (EventId(index), &trace.events[index as usize]));
    let mut same_instant = earlier.take_while(|(_, other)| other.at_us == event.at_us);
    same_instant
        .find(|(_, other)| other.lane == event.lane && matches!(other.kind, Kind::Receive { .. }))
        .map(|(id, _)| id)
}

/// The messages that set off these events: the one that was being handled, the one that was being handled when that
/// was sent, and so on. Each has the number of messages between it and the event.
pub(crate) fn causes(trace: &Trace, events: impl Iterator<Item = EventId>) -> BTreeMap<MessageId, u32> {
    const MAX_CHAIN_LENGTH: u32 = 6;
    let handled_at = |event: EventId| {
        let arrival = handled_arrival(trace, event)?.0 as usize;
        let message = message_of(&trace.events[arrival].kind)?;
        let sent = trace.events[..arrival].iter().rposition(|it| sending(it).is_some_and(|(id, _)| id == message))?;
        Some((message, EventId(sent as u32)))
    };
    let mut causes = BTreeMap::new();
    for event in events {
        let chain = std::iter::successors(handled_at(event), |(_, sent)| handled_at(*sent));
        for (links, (message, _)) in (0..MAX_CHAIN_LENGTH).zip(chain) {
            causes.entry(message).and_modify(|known: &mut u32| *known = links.min(*known)).or_insert(links);
        }
    }
    causes
}

fn sending(event: &Event) -> Option<(MessageId, Sent<'_>)> {
    match &event.kind {
        Kind::Send { message, to, label } => {
            Some((*message, Sent { at_us: event.at_us, from: event.lane, to: *to, label }))
        }
        _ => None,
    }
}

/// For each event, whether it is drawn: the focus, other violations at its instant, the events in `because`, the past of
/// all these, and the ends of the messages in that past that were lost or came too late.
fn causal_past(trace: &Trace, focus: usize, because: &[EventId]) -> Vec<bool> {
    assert!(focus < trace.events.len(), "the focus is an event of the trace");
    // A violation of the run as a whole, such as a panic, may have its cause on any lane.
    if matches!(trace.events[focus].kind, Kind::World { tone: Tone::Bad, .. }) {
        return (0..trace.events.len()).map(|index| index <= focus).collect();
    }
    let missed_messages = missed_messages(trace, focus);
    let mut needed = ByMessage::default();
    missed_messages.iter().for_each(|message| _ = needed.insert(*message, ()));
    let mut shown_sends = ByMessage::default();
    let mut lanes_in_past = BTreeSet::new();
    let mut keep = vec![false; trace.events.len()];
    let mut roots = violations_at_focus(trace, focus);
    roots.extend(because.iter().map(|event| event.0 as usize).chain([focus]));
    let last = *roots.last().expect("the focus is one of them");
    for (index, event) in trace.events.iter().enumerate().take(last + 1).rev() {
        let sends_needed_message = matches!(&event.kind, Kind::Send { message, .. } if needed.contains(*message));
        if !sends_needed_message && !lanes_in_past.contains(&event.lane) && !roots.contains(&index) {
            continue;
        }
        keep[index] = true;
        lanes_in_past.insert(event.lane);
        match event.kind {
            Kind::Receive { message } => _ = needed.insert(message, ()),
            Kind::Send { message, .. } => _ = shown_sends.insert(message, ()),
            _ => {}
        }
    }
    for (index, event) in trace.events.iter().enumerate() {
        let ends_a_shown_message = match event.kind {
            Kind::Lost { message, .. } => shown_sends.contains(message),
            Kind::Receive { message } => index > focus && missed_messages.contains(&message),
            _ => false,
        };
        keep[index] |= ends_a_shown_message;
    }
    keep
}

/// The events that are marked as wrong at the instant of the focus, on any lane. Where two nodes are wrong only
/// together, the pasts of both belong to the story.
pub(super) fn violations_at_focus(trace: &Trace, focus: usize) -> BTreeSet<usize> {
    let at_us = trace.events[focus].at_us;
    let events = trace.events.iter().enumerate();
    events
        .filter(|(_, event)| event.at_us == at_us && matches!(event.kind, Kind::Note { tone: Tone::Bad, .. }))
        .map(|(index, _)| index)
        .collect()
}

/// The messages that were sent to the lane of the focus before it and had not arrived by then.
fn missed_messages(trace: &Trace, focus: usize) -> BTreeSet<MessageId> {
    let lane = trace.events[focus].lane;
    let mut missed_messages = BTreeSet::new();
    for event in &trace.events[..=focus] {
        match event.kind {
            Kind::Send { message, to, .. } if to == lane => {
                missed_messages.insert(message);
            }
            Kind::Receive { message } => {
                missed_messages.remove(&message);
            }
            _ => {}
        }
    }
    missed_messages
}
