//! The rules about latency and about the number of messages. Their bounds depend on the `Aim` of the run (`run.extra`).
//!
//! A rule reads the history of a run, in which `Fact::Request` is a request and `Fact::Output` is an output. `Evidence`
//! counts the situations that a check has reached.
//!
//! The term *hand in* is defined in `gossip_broadcast/mod.rs`.

use std::collections::BTreeMap;

use explore::{Evidence, Verdict, Violation};
use harness::processes::Sends;
use render::explain::plural;
use sim::{EventId, Lane};

use super::super::contract::{Aim, Answer, IDLE_MESSAGES, IDLE_MS, REPAIR_MS};
use super::super::{FAST, FRUGAL, REACHES_ALL, SILENCE};
use super::history::{History, count_evidence, handed_in, settled_ms};
use super::repair::nothing_is_missing;
use super::safety::is_safe;
use super::titles;
use crate::a_few;

/// Whether every value reaches every node in time, in a run without faults.
pub fn reaches_all(history: &History, evidence: &mut Evidence) -> Verdict {
    count_evidence(history, evidence);
    history.check_message_limit()?;
    let aim = history.run.extra;
    let reach_ms = history.run.extra.reach_ms();
    delivery_times(
        history,
        titles::IN_TIME,
        reach_ms,
        &format!("within {reach_ms} ms, the limit for `Aim::{aim:?}` in a fault-free network"),
    )?;
    is_safe(history)
}

/// How long each value took to reach each other node, in milliseconds, with the delivery event. The shortest comes
/// first.
///
/// There are no faults, so it is a violation if any delivery took longer than allowed. `late_title` is the title for a
/// delivery that comes, but too late.
fn delivery_times(
    history: &History,
    late_title: &'static str,
    within_ms: u64,
    in_time: &str,
) -> Result<Vec<(u64, EventId)>, Violation> {
    let mut first_deliveries = BTreeMap::new();
    for (output, answer) in history.answers() {
        if let Answer::Delivered(value) = answer {
            first_deliveries.entry((output.node, *value)).or_insert(output);
        }
    }
    let mut deliveries = Vec::new();
    for (_, requested, value) in handed_in(history) {
        for node in history.nodes().filter(|node| *node != requested.node) {
            let delivery = first_deliveries.get(&(node, value));
            let took_ms = delivery.map(|output| output.at_ms().saturating_sub(requested.at_ms()));
            if let (Some(output), Some(took_ms)) = (delivery, took_ms.filter(|took_ms| *took_ms <= within_ms)) {
                deliveries.push((took_ms, output.event));
                continue;
            }
            let at_ms = requested.at_ms();
            let due_ms = requested.at_ms() + within_ms;
            let title = if delivery.is_some() { late_title } else { REACHES_ALL };
            let violation = |actual| {
                let happened = format!(
                    "{node} had not delivered value {value} by {due_ms} ms, although {} was asked to broadcast it at \
                     {at_ms} ms",
                    requested.node
                );
                Violation::of(title, happened, format!("{node} delivers it {in_time}"), actual)
                    .about([node, requested.node])
                    .because(requested.event)
            };
            return Err(match delivery {
                Some(late) => violation(format!("a delivery at {} ms", late.at_ms())).at(late.event),
                None => {
                    let others = a_few(history.nodes().filter(|node| first_deliveries.contains_key(&(*node, value))));
                    let words = format!("has not delivered {value}");
                    violation(format!("no delivery at {node}; {others} delivered it")).with_remark_at_ms(
                        due_ms.min(history.run.end_ms),
                        Lane::from(node),
                        words,
                    )
                }
            });
        }
    }
    deliveries.sort_unstable();
    Ok(deliveries)
}

/// Whether idle nodes send few messages, and have all values.
pub fn falls_silent(history: &History, evidence: &mut Evidence) -> Verdict {
    count_evidence(history, evidence);
    history.check_message_limit()?;
    // The nodes count as idle from `REPAIR_MS` after the last value and the last fault.
    let settled_ms = settled_ms(history);
    let sends = &history.sends[history.sends.partition_point(|sends| sends.at_us / 1_000 <= settled_ms)..];
    let worst = busiest_window(sends);
    let idle_messages: u64 = worst.iter().map(|sends| sends.count).sum();
    let up = history.up.iter().filter(|up| **up).count() as u64;
    if idle_messages <= IDLE_MESSAGES * up {
        // Nodes that are silent because they have given up don't keep this promise.
        nothing_is_missing(history)?;
        return is_safe(history);
    }
    let nodes = plural(up, "node");
    let messages = plural(idle_messages, "message");
    let from_ms = worst[0].at_us / 1_000;
    let last = worst[worst.len() - 1];
    Err(Violation::of(
        SILENCE,
        format!(
            "{nodes} sent {messages} within {IDLE_MS} ms, although there had been no new value and no fault for \
             {REPAIR_MS} ms"
        ),
        format!("at most {} messages: {IDLE_MESSAGES} for each node", IDLE_MESSAGES * up),
        format!("{idle_messages}, starting at {from_ms} ms; {}", busiest_link(worst)),
    )
    .with_remark_at_us(last.at_us, Lane::from(last.from), "still sends"))
}

/// The first interval of [`IDLE_MS`] that has the most messages, found with a sliding window.
fn busiest_window(sends: &[Sends]) -> &[Sends] {
    let mut busiest = &sends[..0];
    let mut max_count = 0;
    let mut count = 0;
    let mut oldest = 0;
    for (index, newest) in sends.iter().enumerate() {
        count += newest.count;
        while sends[oldest].at_us + IDLE_MS * 1_000 <= newest.at_us {
            count -= sends[oldest].count;
            oldest += 1;
        }
        if count > max_count {
            max_count = count;
            busiest = &sends[oldest..=index];
        }
    }
    busiest
}

/// Says which node sent the most of these messages to which other.
fn busiest_link(sends: &[Sends]) -> String {
    let mut links = BTreeMap::new();
    sends.iter().for_each(|sends| *links.entry((sends.from, sends.to)).or_insert(0) += sends.count);
    let busiest = links.into_iter().max_by_key(|(_, count)| *count);
    busiest.map_or(String::new(), |((from, to), count)| format!("the busiest link, {from} to {to}, carried {count}"))
}

/// Whether the messages per value and the times of the deliveries stay within the bounds of the run's aim.
pub fn keeps_bounds(history: &History, evidence: &mut Evidence) -> Verdict {
    count_evidence(history, evidence);
    let title = match history.run.extra {
        Aim::Fast => FAST,
        Aim::Frugal => FRUGAL,
    };
    let (max_messages, median_ms, max_ms) = history.run.extra.bounds();
    let values = history.requests().count() as u64;
    let sent = history.sent();
    if values > 0 && sent >= max_messages * values {
        let violation = Violation::of(
            title,
            format!(
                "{} were sent for {} within {} ms",
                plural(sent, "message"),
                plural(values, "value"),
                history.run.end_ms
            ),
            format!("fewer than {max_messages} messages per value, counting all kinds of messages"),
            format!(
                "{}.{} messages per value; {}",
                sent / values,
                sent * 10 / values % 10,
                busiest_link(&history.sends)
            ),
        );
        // The fine print says for how long messages count. That matters only if those after the last request decide.
        let last_us = history.requests().last().map_or(0, |(_, requested, _)| requested.at_us);
        let early: u64 = history.sends.iter().filter(|sends| sends.at_us <= last_us).map(|sends| sends.count).sum();
        let violation =
            if early < max_messages * values { violation.by_fine_print("The measurement") } else { violation };
        return Err(violation
            .with_remark_at_ms(history.run.end_ms, Lane::WORLD, "the measurement ends, with too many messages")
            .with_brief_diagram());
    }
    // The contract's bound is exclusive, and that of `delivery_times` is inclusive.
    let deliveries = delivery_times(history, title, max_ms - 1, &format!("in less than {max_ms} ms"))?;
    match deliveries.get(deliveries.len().saturating_sub(1) / 2) {
        Some((actual_median_ms, event)) if *actual_median_ms >= median_ms => Err(Violation::of(
            title,
            format!("half of all deliveries took {actual_median_ms} ms or longer"),
            format!("a median of less than {median_ms} ms"),
            format!("a median of {actual_median_ms} ms; the slowest took {} ms", deliveries[deliveries.len() - 1].0),
        )
        .at(*event)),
        _ => is_safe(history),
    }
}
