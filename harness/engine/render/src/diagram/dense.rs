//! Compacts the rows of a terminal diagram that has no room for separate rows for sending and receiving a message.
//!
//! A message is drawn once, where it ends: there it stands right above what its handler does. Its row has the time at
//! which it was sent, too.
//!
//! The term *silence* is defined in `diagram/mod.rs`.

use std::collections::{BTreeMap, BTreeSet};

use sim::{Life, MessageId};

use super::rows::{Direction, MessagePart, Row, RowKind};
use super::time_span::TimeSpan;

/// A silence keeps its row if it lasts at least the diagram's total time divided by this.
const LONG_SILENCE_DIVISOR: u64 = 4;

/// These rows without short silences and most departures, and with equal messages in one row.
pub(super) fn densify(rows: Vec<Row>) -> Vec<Row> {
    let total_us =
        rows.first().zip(rows.last()).map_or(0, |(first, last)| last.at_us.end.saturating_sub(first.at_us.start));
    let single_row_messages = messages_without_departure_row(&rows);
    let has_single_row = |row: &Row| row.messages.first().is_some_and(|message| single_row_messages.contains(message));
    // A message that arrives twice has left once.
    let mut departures = BTreeMap::new();
    let ends = rows.into_iter().filter_map(|mut row| match row.kind {
        RowKind::Silence { duration_us } if duration_us < total_us / LONG_SILENCE_DIVISOR => None,
        RowKind::Message { part: MessagePart::Departure, .. } if has_single_row(&row) => {
            departures.insert(row.messages[0], row.ids[0]);
            None
        }
        _ => {
            let departure = row.messages.first().and_then(|message| departures.remove(message));
            row.events += usize::from(departure.is_some());
            row.ids.extend(departure);
            Some(row)
        }
    });
    let mut rows = merge_equal_messages(ends, &single_row_messages);
    for row in rows.iter_mut().filter(|row| has_single_row(row)) {
        if let RowKind::Message { part, .. } = &mut row.kind {
            *part = match std::mem::replace(part, MessagePart::Whole) {
                MessagePart::Lost { why } => MessagePart::WholeLost { why },
                _ => MessagePart::Whole,
            };
        }
    }
    rows
}

/// The messages whose departure needs no row of its own. A departure keeps its row if it is or explains the focus, or
/// if the sender crashes before the message ends, because then the order of its sends and writes matters.
fn messages_without_departure_row(rows: &[Row]) -> BTreeSet<MessageId> {
    let mut in_flight = BTreeMap::<usize, BTreeSet<MessageId>>::new();
    let mut single_row_messages = BTreeSet::new();
    for row in rows {
        match (&row.kind, row.messages.first()) {
            (RowKind::Message { part: MessagePart::Departure, from, .. }, Some(message))
                if !row.focus && !row.explains_focus =>
            {
                in_flight.entry(*from).or_default().insert(*message);
            }
            (RowKind::Message { from, .. }, Some(message)) => {
                single_row_messages.extend(in_flight.get_mut(from).and_then(|sent| sent.take(message)))
            }
            _ if row.changes_lane_state => in_flight.retain(|sender, _| row.lane_states[*sender] != Life::Down),
            _ => {}
        }
    }
    single_row_messages
}

/// Merges equal messages into one row, if they leave one lane at one instant and share their fate, or arrive at one lane
/// one after another.
fn merge_equal_messages(rows: impl Iterator<Item = Row>, single_row_messages: &BTreeSet<MessageId>) -> Vec<Row> {
    let mut merged: Vec<Row> = Vec::new();
    for row in rows {
        if let Some(last) = merged.last_mut()
            && let Some(kind) = merged_kind(last, &row, single_row_messages)
        {
            let times = [last.time_us, row.time_us].into_iter().flatten();
            last.time_us = times.reduce(TimeSpan::union);
            last.kind = kind;
            last.explains_focus |= row.explains_focus;
            last.events += row.events;
            last.at_us.end = row.at_us.end;
            last.ids.extend(row.ids);
            last.messages.extend(row.messages);
            continue;
        }
        merged.push(row);
    }
    merged
}

/// The content of `row` with the message of `next` merged into it; `None` if they can't share a row.
fn merged_kind(row: &Row, next: &Row, single_row_messages: &BTreeSet<MessageId>) -> Option<RowKind> {
    if row.focus || next.focus || row.is_copy != next.is_copy || !matches!(next.kind, RowKind::Message { .. }) {
        return None;
    }
    let sent_us = |row: &Row| row.time_us.map(|time_us| time_us.start);
    let shows_departure = |row: &Row| sent_us(row) == Some(row.at_us.start);
    // A message whose departure has a row does not leave again.
    let may_show_departure = [row, next].iter().all(|row| match row.kind {
        RowKind::Message { part: MessagePart::Arrival | MessagePart::Lost { .. }, .. } => {
            single_row_messages.contains(&row.messages[0])
        }
        _ => true,
    });
    let merged = |(one, other): (Bundle, Bundle)| {
        // Departures go with departures, and the ends of a broadcast with its other ends.
        let together = match one.direction {
            Direction::Arrive => true,
            Direction::Leave => {
                may_show_departure && sent_us(row) == sent_us(next) && shows_departure(row) == shows_departure(next)
            }
            Direction::Lost(_) => may_show_departure && sent_us(row) == sent_us(next),
        };
        let alike = (one.lane, one.label, &one.direction) == (other.lane, other.label, &other.direction);
        (together && alike && !one.others.contains(&other.others[0])).then(|| RowKind::Many {
            lane: one.lane,
            others: [one.others, other.others].concat(),
            label: one.label.to_owned(),
            direction: one.direction,
        })
    };
    [true, false].into_iter().find_map(|at_the_sender| {
        merged(Bundle::of(&row.kind, at_the_sender).zip(Bundle::of(&next.kind, at_the_sender))?)
    })
}

/// The messages of a row, seen from the lane that they have in common.
struct Bundle<'a> {
    lane: usize,
    others: Vec<usize>,
    label: &'a str,
    direction: Direction,
}

impl<'a> Bundle<'a> {
    fn of(kind: &'a RowKind, at_the_sender: bool) -> Option<Self> {
        let (lane, others, label, direction) = match kind {
            RowKind::Many { lane, others, label, direction } => (lane, others.clone(), label, direction.clone()),
            RowKind::Message { from, to, label, part: MessagePart::Arrival } if !at_the_sender => {
                (to, vec![*from], label, Direction::Arrive)
            }
            RowKind::Message { from, to, label, part: MessagePart::Departure | MessagePart::Arrival } => {
                (from, vec![*to], label, Direction::Leave)
            }
            RowKind::Message { from, to, label, part: MessagePart::WholeLost { why } | MessagePart::Lost { why } } => {
                (from, vec![*to], label, Direction::Lost(why.clone()))
            }
            _ => return None,
        };
        Some(Bundle { lane: *lane, others, label, direction })
    }
}
