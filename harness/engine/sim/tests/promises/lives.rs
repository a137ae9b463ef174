//! The rules for boots, crashes, pauses and slow nodes.

use std::collections::BTreeSet;

use proptest::{prop_assert, prop_assert_eq};
use sim::{Fault, NodeId, When};

use crate::probe::{Action, Cause, NODES};
use crate::record::{Call, Record};
use crate::{Judged, clocks, messages};

fn nodes() -> impl Iterator<Item = NodeId> {
    (0..NODES).map(NodeId::new)
}

pub fn a_node_knows_itself_and_gets_other_random_numbers_at_each_boot(record: &Record) -> Judged {
    let mut numbers = BTreeSet::new();
    for Call { seen, .. } in &record.calls {
        prop_assert!(seen.config == seen.node.index() as u64 && numbers.insert(seen.random), "{seen:?}");
        prop_assert!(seen.peers.iter().copied().eq(nodes().filter(|node| *node != seen.node)), "{seen:?}");
    }
    Ok(record.crashes.len())
}

pub fn a_paused_node_does_nothing(record: &Record) -> Judged {
    let mut judged = 0;
    for node in nodes() {
        for pause in record.pauses_us(node) {
            let call = record.calls_at(node).find(|(_, call)| pause.contains(&call.at_us));
            prop_assert!(call.is_none(), "{call:?} in {pause:?}");
            judged += 1;
        }
    }
    Ok(judged)
}

pub fn a_slow_node_needs_its_time(record: &Record) -> Judged {
    let mut judged = 0;
    for node in nodes() {
        let calls: Vec<&Call> = record.calls_at(node).map(|(_, call)| call).collect();
        for pair in calls.windows(2).filter(|pair| pair.iter().all(|call| call.seen.cause != Cause::Boot)) {
            let handler_us = record.handler_us(node, pair[0].at_us);
            prop_assert!(pair[1].at_us >= pair[0].at_us + handler_us, "{pair:?}");
            judged += usize::from(handler_us > 0);
        }
    }
    Ok(judged)
}

/// The time at which a message from another node becomes due is the engine's secret, so those are left out.
pub fn a_node_handles_its_events_in_the_order_in_which_they_became_due(record: &Record) -> Judged {
    let timers = clocks::timers(record).into_iter().filter_map(|timer| Some((timer.fired?, timer.due_us)));
    let own = messages::messages(record).into_iter().filter(|message| message.from == message.to);
    let own = own.filter_map(|message| Some((*message.arrivals.first()?, message.sent_us)));
    let requests = record.calls.iter().enumerate().filter_map(|(index, call)| match call.seen.cause {
        Cause::Request(number) => Some((index, record.plan.requests[number as usize].0 * 1_000)),
        _ => None,
    });
    let events: BTreeSet<(usize, u64)> = timers.chain(own).chain(requests).collect();
    for node in nodes() {
        let at_node: Vec<_> = events.iter().filter(|(index, _)| record.calls[*index].seen.node == node).collect();
        prop_assert!(at_node.is_sorted_by_key(|(_, due_us)| due_us), "{node}: {at_node:?}");
    }
    Ok(events.iter().filter(|(index, due_us)| record.calls[*index].at_us > *due_us).count())
}

pub fn a_request_is_handled_once_unless_its_node_is_down(record: &Record) -> Judged {
    for (number, &(at_ms, node)) in record.plan.requests.iter().enumerate() {
        let calls = record.calls_at(node).filter(|(_, call)| call.seen.cause == Cause::Request(number as u64));
        let handled_us: Vec<u64> = calls.map(|(_, call)| call.at_us).collect();
        let refused_us: Vec<u64> = record.refused.iter().filter(|it| it.1 == number).map(|it| it.0).collect();
        let due_us = at_ms * 1_000;
        let has_crashed = |by_us| record.crashes_of(node).any(|crash| (due_us + 1..by_us).contains(&crash.at_us));
        let is_right = match (&handled_us[..], &refused_us[..]) {
            ([at_us], []) => *at_us >= due_us && record.is_hindered(node, due_us, *at_us) && !has_crashed(*at_us),
            ([], [at_us]) => record.is_down_within(node, *at_us, *at_us) && record.is_hindered(node, due_us, *at_us),
            _ => false,
        };
        prop_assert!(is_right, "request {number} is handled at {handled_us:?}, and refused at {refused_us:?}");
    }
    Ok(record.refused.len())
}

/// A crash that the plan asks for.
#[derive(Debug)]
struct Planned {
    at_us: u64,
    restart_us: u64,
    /// Whether it is planned for a time, and not for a point in a handler.
    is_timed: bool,
    /// Whether it puts off the restart of a node that is down already.
    prolongs: bool,
}

fn planned_crashes(record: &Record, node: NodeId) -> Vec<Planned> {
    let heal_us = record.plan.heal_ms * 1_000;
    let planned = |at_us: u64, back_after_ms: Option<u64>, prolongs| {
        let restart_us = back_after_ms.map_or(u64::MAX, |after_ms| heal_us.min(at_us + after_ms * 1_000));
        Planned { at_us, restart_us, is_timed: true, prolongs }
    };
    let mut crashes = Vec::new();
    for fault in record.plan.faults.iter().filter(|fault| fault.victim() == Some(node)) {
        match *fault {
            Fault::Crash { when: When::At(at_ms), back_after_ms, .. } => {
                crashes.push(planned(at_ms * 1_000, back_after_ms, true));
            }
            Fault::Crash { when: When::Every(period_ms, span), back_after_ms, .. } => {
                let times_ms = (span.from_ms..span.until_ms).step_by(period_ms as usize);
                crashes.extend(times_ms.map(|at_ms| planned(at_ms * 1_000, back_after_ms, false)));
            }
            _ => {}
        }
    }
    let in_handler =
        |(_, call): (_, &Call)| Some(Planned { is_timed: false, ..planned(call.at_us, call.crash?, false) });
    crashes.extend(record.calls_at(node).filter_map(in_handler));
    crashes.retain(|crash| crash.at_us < heal_us);
    crashes.sort_by_key(|crash| crash.at_us);
    crashes
}

pub fn a_node_crashes_and_restarts_when_its_faults_say_so(record: &Record) -> Judged {
    for node in nodes() {
        let mut expected: Vec<(u64, u64)> = Vec::new();
        for crash in planned_crashes(record, node) {
            match expected.last_mut() {
                // What is planned for a time comes before a restart at that time, and a handler comes after it.
                Some((_, restart_us)) if crash.at_us <= *restart_us && crash.is_timed => {
                    *restart_us = if crash.prolongs { crash.restart_us.max(*restart_us) } else { *restart_us };
                }
                _ => expected.push((crash.at_us, crash.restart_us)),
            }
        }
        let actual = record.crashes_of(node).map(|crash| (crash.at_us, record.restart_us(crash).unwrap_or(u64::MAX)));
        prop_assert_eq!(actual.collect::<Vec<_>>(), expected, "{}", node);
        for (index, call) in record.calls_at(node).skip(1) {
            let previous = record.calls_at(node).take_while(|(it, _)| *it < index).last().map_or(0, |(it, _)| it);
            let has_crashed = record.crashes_of(node).any(|crash| (previous + 1..=index).contains(&crash.calls));
            prop_assert!(has_crashed == (call.seen.cause == Cause::Boot), "{call:?}");
        }
    }
    Ok(record.crashes.len())
}

pub fn effects_take_place_in_order_up_to_a_crash(record: &Record) -> Judged {
    let actions = record.calls.iter().flat_map(Call::actions);
    let outputs = actions.filter_map(|action| if let Action::Output(number) = action { Some(*number) } else { None });
    prop_assert_eq!(&outputs.collect::<Vec<_>>(), &record.outputs);
    for (index, call) in record.calls.iter().enumerate().filter(|(_, call)| call.crash.is_some()) {
        let crash = record.crashes_of(call.seen.node).find(|crash| crash.calls > index);
        let next = record.calls_at(call.seen.node).find(|(it, _)| *it > index);
        prop_assert!(crash.is_some_and(|crash| crash.at_us == call.at_us), "{call:?}");
        prop_assert!(next.is_none_or(|(_, next)| next.seen.cause == Cause::Boot), "{call:?} and then {next:?}");
    }
    Ok(record.calls.iter().filter(|call| call.applied < call.seen.actions.len()).count())
}
