//! Gives each message of a terminal diagram one row, and lets equal messages share one.
//!
//! A message is drawn where it arrives, right above what its handler does. Its row has the time at which it was sent,
//! too. One that never arrives is drawn where it was sent.
//!
//! The term *silence* is defined in `diagram/mod.rs`.

use std::collections::{BTreeMap, BTreeSet};

use sim::{Life, MessageId};

use super::rows::{Direction, MessagePart, Row, RowKind};
use super::summary::loss_reason;
use super::time_span::TimeSpan;

/// A silence keeps its row if it lasts at least the diagram's total time divided by this.
const LONG_SILENCE_DIVISOR: u64 = 4;

/// These rows without short silences, with one row for each message, and with equal messages in one row.
pub(super) fn densify(mut rows: Vec<Row>) -> Vec<Row> {
    let total_us =
        rows.first().zip(rows.last()).map_or(0, |(first, last)| last.at_us.end.saturating_sub(first.at_us.start));
    rows.retain(
        |row| !matches!(row.kind, RowKind::Silence { duration_us } if duration_us < total_us / LONG_SILENCE_DIVISOR),
    );
    merge_equal_messages(join_ends(rows))
}

/// Joins the departure of each message with its first arrival or loss.
fn join_ends(rows: Vec<Row>) -> Vec<Row> {
    let mut joined: Vec<Option<Row>> = Vec::with_capacity(rows.len());
    // The index of the departure of each message that is in flight.
    let mut departures: BTreeMap<MessageId, usize> = BTreeMap::new();
    let mut orphans: BTreeSet<MessageId> = BTreeSet::new();
    for mut row in rows {
        if row.changes_lane_state {
            let is_down = |departure: &Row| row.lane_states[departure.columns()[0]] == Life::Down;
            let of_crashed_nodes = departures.iter().filter(|(_, index)| joined[**index].as_ref().is_some_and(is_down));
            orphans.extend(of_crashed_nodes.map(|(message, _)| *message));
        }
        let mut place = joined.len();
        match row.messages.first().copied() {
            Some(message) if row.is_departure && !row.focus => drop(departures.insert(message, place)),
            Some(message) if !row.is_departure => {
                make_whole(&mut row);
                let is_lost = loss_reason(&row).is_some();
                if let Some(index) = departures.remove(&message) {
                    let departure = joined[index].take().expect("a departure is joined only once");
                    row.events += departure.events;
                    row.ids.extend(departure.ids);
                    row.explains_focus |= departure.explains_focus;
                    if is_lost && !row.focus {
                        place = index;
                        row = Row { at_us: departure.at_us, lane_states: departure.lane_states, ..row };
                    }
                }
                row.has_outlived_its_sender = !is_lost && orphans.contains(&message);
            }
            _ => {}
        }
        match joined.get_mut(place) {
            Some(slot) => *slot = Some(row),
            None => joined.push(Some(row)),
        }
    }
    joined.into_iter().flatten().collect()
}

/// Lets the row for the end of a message stand for all of it.
fn make_whole(row: &mut Row) {
    if let RowKind::Message { part, .. } = &mut row.kind {
        *part = match std::mem::replace(part, MessagePart::Whole) {
            MessagePart::Lost { why } | MessagePart::WholeLost { why } => MessagePart::WholeLost { why },
            _ => MessagePart::Whole,
        };
    }
}

/// Merges equal messages into one row, if they leave one lane at one instant and share their fate, or arrive at one lane
/// one after another.
fn merge_equal_messages(rows: Vec<Row>) -> Vec<Row> {
    let mut merged: Vec<Row> = Vec::new();
    for row in rows {
        if let Some(last) = merged.last_mut()
            && let Some(kind) = merged_kind(last, &row)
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
fn merged_kind(row: &Row, next: &Row) -> Option<RowKind> {
    let remarks = |row: &Row| (row.is_copy, row.has_outlived_its_sender);
    if row.focus || next.focus || remarks(row) != remarks(next) || !matches!(next.kind, RowKind::Message { .. }) {
        return None;
    }
    let sent_us = |row: &Row| row.time_us.map(|time_us| time_us.start);
    let merged = |(one, other): (Bundle, Bundle)| {
        let together = one.direction == Direction::Arrive || sent_us(row) == sent_us(next);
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
            RowKind::Message { from, to, label, part } => match part.direction() {
                Direction::Leave if !at_the_sender => (to, vec![*from], label, Direction::Arrive),
                direction => (from, vec![*to], label, direction),
            },
            _ => return None,
        };
        Some(Bundle { lane: *lane, others, label, direction })
    }
}
