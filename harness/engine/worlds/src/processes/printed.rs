//! Prints a run as the Rust statements of a test that makes the same run with a `steering::Sim`.
//!
//! Each entry of the schedule becomes `sim.at_ms(…).verb(…)`, and each move that a player has made becomes
//! `sim.verb(…)`.
//!
//! The term *verb* is defined in the crate `steering`.

use std::fmt::Error;

use report::play::{Act, Move};
use sim::disk::Keep;
use sim::{Fault, NodeId, Span, When};

use super::source::{Printer, literal};
use crate::processes::{self, Aimed, Entry, Loss, NEVER_MS, Run, Schedule, Who, Workload};

/// A run whose requests and settings are Rust source.
pub struct Printed {
    /// Has printed the requests and settings, so it knows the names that the test has to import.
    pub printer: Printer,
    seed: u64,
    setup: Run<String>,
    /// The set-up that a test has unless it says otherwise.
    usual: Run<String>,
    has_usual_entries: bool,
    entries: Vec<Entry<String>>,
    /// The request of each move that is an [`Act::Ask`].
    asks: Vec<String>,
}

impl Printed {
    /// `None` if the exercise can't print one of its values.
    pub(crate) fn of<X: Workload>(
        seed: u64,
        schedule: &Schedule<X>,
        usual: &Schedule<X>,
        asks: &[X::Ask],
    ) -> Option<Self> {
        let source = X::SOURCE?;
        let printer = Printer::default();
        let setup = |printer: &Printer, run: &Run<X::Extra>| {
            let extra = (source.settings)(printer, &run.extra).ok()?;
            let longer_us = run.longer_us.clone();
            Some(Run { latency_us: run.latency_us, longer_us, ..Run::with(run.nodes, run.heal_ms, run.end_ms, extra) })
        };
        let has_usual_entries = !usual.entries.is_empty();
        let usual = setup(&Printer::default(), &usual.setup)?;
        let mut own = setup(&Printer::default(), &schedule.setup)?;
        if own.extra != usual.extra {
            own = setup(&printer, &schedule.setup)?;
        }
        let ask = |ask: &X::Ask| (source.ask)(&printer, ask).ok();
        let entry = |entry: &Entry<X::Ask>| {
            Some(match entry {
                Entry::Ask { node, ask: asked, at_ms } => Entry::Ask { node: *node, ask: ask(asked)?, at_ms: *at_ms },
                Entry::Aimed(Aimed { at_ms, who, act }) => {
                    let act = match act {
                        processes::Act::Ask { ask: asked, times, every_ms } => {
                            processes::Act::Ask { ask: ask(asked)?, times: *times, every_ms: *every_ms }
                        }
                        processes::Act::Lose { loss, for_ms } => processes::Act::Lose { loss: *loss, for_ms: *for_ms },
                    };
                    Entry::Aimed(Aimed { at_ms: *at_ms, who: *who, act })
                }
                Entry::Fault(fault) => Entry::Fault(fault.clone()),
            })
        };
        let entries = schedule.entries.iter().map(entry).collect::<Option<_>>()?;
        let asks = asks.iter().map(ask).collect::<Option<_>>()?;
        Some(Printed { printer, seed, setup: own, usual, has_usual_entries, entries, asks })
    }

    /// The statement that makes the cluster. `sim` is the exercise's function, with the learner's types.
    pub fn cluster(&self, sim: &str, is_play: bool) -> Result<String, Error> {
        let Printed { printer, seed, setup, usual, .. } = self;
        let mut calls = vec![format!("let mut sim = {sim}({})", setup.nodes)];
        calls.extend((*seed != report::DEFAULT_SEED).then(|| format!(".with_seed({seed})")));
        if setup.latency_us != usual.latency_us {
            calls.push(format!(".with_latency_us({}, {})", literal(setup.latency_us.0), literal(setup.latency_us.1)));
        }
        let added_links = setup.longer_us.strip_prefix(&usual.longer_us[..]);
        calls.extend(added_links.is_none().then(|| ".with_equal_links()".to_owned()));
        for link in added_links.unwrap_or(&setup.longer_us) {
            calls.push(format!(".with_extra_latency_us{}", printer.print(link)?));
        }
        calls.extend((setup.extra != usual.extra).then(|| format!(".with_settings({})", setup.extra)));
        calls.extend(self.has_usual_entries.then(|| ".with_empty_schedule()".to_owned()));
        // Once the bug is fixed, the run is different, and a move may miss its message.
        calls.extend(is_play.then(|| ".with_optional_moves()".to_owned()));
        Ok(calls.join(if calls.len() > 2 { "\n        " } else { "" }) + ";")
    }

    /// The statements that plan the schedule.
    pub fn planned(&self) -> Result<Vec<String>, Error> {
        let Run { heal_ms, end_ms, .. } = self.setup;
        let mut verbs = self.entries.iter().map(|entry| verb(&self.printer, entry)).collect::<Result<Vec<_>, _>>()?;
        if !verbs.is_empty() || (heal_ms, end_ms) != (self.usual.heal_ms, self.usual.end_ms) {
            let mut ends = [(heal_ms, "end_faults()".to_owned()), (end_ms, "end_run()".to_owned())];
            ends.sort_by_key(|(at_ms, _)| *at_ms);
            // A test that plans anything has no end of its faults, unless it says so.
            verbs.extend(ends.into_iter().filter(|(at_ms, _)| *at_ms < NEVER_MS));
        }
        Ok(verbs.into_iter().map(|(at_ms, verb)| format!("sim.at_ms({}).{verb};", literal(at_ms))).collect())
    }

    /// The statements that make the moves of a play, and let time pass between them.
    pub fn moves(&self, moves: &[Move], until_us: u64) -> Result<Vec<String>, Error> {
        let mut asks = self.asks.iter();
        let mut lines = Vec::new();
        let mut now_us = 0;
        for made in moves {
            if std::mem::replace(&mut now_us, made.at_us) < made.at_us {
                lines.push(format!("sim.run_until_us({});", literal(now_us)));
            }
            lines.push(format!("sim.{};", move_verb(&self.printer, &made.act, &mut asks)?));
        }
        lines.push(format!("sim.run_until_us({});", literal(until_us)));
        Ok(lines)
    }
}

/// The time at which an entry is planned, and its verb with the arguments.
pub fn verb(printer: &Printer, entry: &Entry<String>) -> Result<(u64, String), Error> {
    let Aimed { at_ms, who, act } = match entry {
        Entry::Ask { node, ask, at_ms } => return Ok((*at_ms, format!("ask({}, {ask})", printer.print(node)?))),
        Entry::Fault(fault) => return fault_verb(printer, fault),
        Entry::Aimed(aimed) => aimed,
    };
    let target = match who {
        Who::Node(node) => format!("{}::Node({})", printer.import("Who"), printer.print(node)?),
        role => format!("{}::{role:?}", printer.import("Who")),
    };
    let verb = match act {
        processes::Act::Ask { ask, times: 1, .. } => format!("ask({target}, {ask})"),
        processes::Act::Ask { ask, times, every_ms } => format!("ask_repeatedly({target}, {ask}, {times}, {every_ms})"),
        processes::Act::Lose { loss, for_ms } => {
            let for_ms = literal(*for_ms);
            match loss {
                Loss::CutOff(0) => format!("isolate_for({target}, {for_ms})"),
                Loss::CutOff(others) => format!("isolate_with_others_for({target}, {others}, {for_ms})"),
                Loss::Mute => format!("block_outgoing_for({target}, {for_ms})"),
                Loss::Crash(Keep::DiskLost) => format!("lose_disk_for({target}, {for_ms})"),
                Loss::Crash(keep) => format!("{}crash_for({target}, {for_ms})", keeping(printer, *keep)?),
                Loss::Pause => format!("pause_for({target}, {for_ms})"),
                Loss::Behind(by_ms) => format!("delay_incoming_for({target}, {}, {for_ms})", literal(*by_ms)),
            }
        }
    };
    Ok((*at_ms, verb))
}

fn keeping(printer: &Printer, keep: Keep) -> Result<String, Error> {
    Ok(if keep == Keep::Nothing { String::new() } else { format!("keeping({}).", printer.print(&keep)?) })
}

fn message(printer: &Printer, from: NodeId, to: NodeId, nth: u32) -> Result<String, Error> {
    Ok(format!("{}{}", printer.import("message"), printer.print(&(from, to, nth))?))
}

fn fault_verb(printer: &Printer, fault: &Fault) -> Result<(u64, String), Error> {
    let length_ms = |span: &Span| span.until_ms.checked_sub(span.from_ms).ok_or(Error);
    // A call with these arguments.
    macro_rules! call {
        ($verb:literal $(, $argument:expr)+) => {
            format!("{}({})", $verb, [$(printer.print(&$argument)?),+].join(", "))
        };
    }
    // A call whose last argument is the length of the span.
    macro_rules! lasting {
        ($verb:literal, $span:ident $(, $argument:expr)*) => {
            ($span.from_ms, call!($verb $(, $argument)*, length_ms($span)?))
        };
    }
    Ok(match fault {
        Fault::Lose { from, to, nth } => (0, format!("lose({})", message(printer, *from, *to, *nth)?)),
        Fault::Duplicate { from, to, nth, after_ms } => {
            (0, format!("duplicate({}, {})", message(printer, *from, *to, *nth)?, literal(*after_ms)))
        }
        Fault::Delay { from, to, nth, by_ms } => {
            (0, format!("delay({}, {})", message(printer, *from, *to, *nth)?, literal(*by_ms)))
        }
        Fault::Lossy { percent, span } => lasting!("lose_messages_for", span, percent),
        Fault::Duplicating { percent, span } => lasting!("duplicate_messages_for", span, percent),
        Fault::Jittery { up_to_ms, span } => lasting!("reorder_messages_for", span, up_to_ms),
        Fault::SlowLink { from, to, by_ms, span } => lasting!("delay_link_for", span, from, to, by_ms),
        Fault::Partition { side, span } if side.len() == 1 => lasting!("isolate_for", span, side[0]),
        Fault::Partition { side, span } => lasting!("partition_for", span, side[..]),
        Fault::OneWay { from, to, span } => lasting!("block_for", span, from[..], to[..]),
        Fault::Flapping { a, b, period_ms, span } => lasting!("flap_link_for", span, a, b, period_ms),
        Fault::Narrow { node, bytes_per_s, span } => lasting!("limit_bandwidth_for", span, node, bytes_per_s),
        Fault::Crash { node, when: When::At(at_ms), back_after_ms: Some(for_ms), keep: Keep::DiskLost } => {
            (*at_ms, call!("lose_disk_for", node, for_ms))
        }
        Fault::Crash { node, when, back_after_ms, keep } => {
            let (at_ms, crash) = match (when, back_after_ms) {
                (When::At(at_ms), None) => (*at_ms, call!("crash", node)),
                (When::At(at_ms), Some(for_ms)) => (*at_ms, call!("crash_for", node, for_ms)),
                _ => (0, call!("crash_when", node, when, back_after_ms)),
            };
            (at_ms, keeping(printer, *keep)? + &crash)
        }
        Fault::Pause { node, span } => lasting!("pause_for", span, node),
        Fault::Stutter { node, still_ms, going_ms, span } => lasting!("stutter_for", span, node, still_ms, going_ms),
        Fault::SlowNode { node, by_ms, span } => lasting!("slow_down_for", span, node, by_ms),
        Fault::Offset { node, by_ms } => (0, call!("offset_clock", node, by_ms)),
        Fault::Jump { node, at_ms, by_ms } => (*at_ms, call!("jump_clock", node, by_ms)),
        Fault::Freeze { node, span } => lasting!("freeze_clock_for", span, node),
        Fault::Drift { node, ppm } => (0, call!("drift_clock", node, ppm)),
    })
}

/// The time at which a test plans this entry, in milliseconds.
pub(crate) fn planned_ms<A>(entry: &Entry<A>) -> u64 {
    match entry {
        Entry::Ask { at_ms, .. } | Entry::Aimed(Aimed { at_ms, .. }) => *at_ms,
        Entry::Fault(fault) => fault_verb(&Printer::default(), fault).map_or(0, |(at_ms, _)| at_ms),
    }
}

fn move_verb<'a>(printer: &Printer, act: &Act, asks: &mut impl Iterator<Item = &'a String>) -> Result<String, Error> {
    let id = |node: &u16| NodeId::new((*node).into());
    let node = |node: &u16| printer.print(&id(node));
    let of_message = |verb, from, to, nth: &u32| Ok(format!("{verb}({})", message(printer, id(from), id(to), *nth)?));
    Ok(match act {
        Act::Crash { node: it } => format!("crash({})", node(it)?),
        Act::LoseDisk { node: it } => format!("lose_disk({})", node(it)?),
        Act::Restart { node: it } => format!("restart({})", node(it)?),
        Act::Pause { node: it } => format!("pause({})", node(it)?),
        Act::Resume { node: it } => format!("resume({})", node(it)?),
        Act::Cut { a, b } => format!("cut_link({}, {})", node(a)?, node(b)?),
        Act::Mend { a, b } => format!("repair_link({}, {})", node(a)?, node(b)?),
        Act::Partition { side } if side.len() == 1 => format!("isolate({})", node(&side[0])?),
        Act::Partition { side } => {
            format!("partition({})", printer.print(&side.iter().map(id).collect::<Vec<_>>()[..])?)
        }
        Act::Heal => "heal()".to_owned(),
        Act::Hold { from, to, nth } => of_message("hold", from, to, nth)?,
        Act::Release { from, to, nth } => of_message("release", from, to, nth)?,
        Act::Duplicate { from, to, nth } => of_message("duplicate", from, to, nth)?,
        Act::Lose { from, to, nth } => of_message("lose", from, to, nth)?,
        Act::Timer { node: it, id } => format!("fire_timer_with_id({}, {id})", node(it)?),
        Act::Ask { node: it, .. } => format!("ask({}, {})", node(it)?, asks.next().ok_or(Error)?),
    })
}
