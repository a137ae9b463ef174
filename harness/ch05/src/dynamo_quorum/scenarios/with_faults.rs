//! Random runs of the Dynamo-style store: some phases with faults, and then an ending that shows what the store has
//! kept.
//!
//! The store is *healthy* once it has had [`REPAIR_MS`] without a fault.
//!
//! The terms *home* and *stand-in* are defined in `dynamo_quorum/mod.rs`.
//! The terms *writer* and *partner* are defined in `scenarios/mod.rs`.

use harness::exercise::Draw;
use rand::RngExt;
use rand::seq::SliceRandom;
use sim::disk::Keep;
use sim::{Fault, Pick, When};

use super::builder::{ANSWER_MS, DynamoRun, MIN_PHASE_MS, PAIR, Schedule, TRIO, WRITER_ALONE};
use super::endings::{heal_and_read, poll_during_repairs, probe_homes, wait_for_repairs};
use super::phases::AtMost;
use crate::dynamo_quorum::contract::{REPAIR_MS, RESTARTS, RUN_MS};

/// The time for the repairs and for one round of gets, in milliseconds. It also has room for the few shortest phases
/// that scenarios add even if no time is left, such as those in which a node is lost.
const ENDING_MS: u64 = 4 * MIN_PHASE_MS + REPAIR_MS + ANSWER_MS;

/// Any faults, and then a healthy store. Finds puts that are lost in a handoff or in a crash.
pub fn any(draw: &mut Draw) -> Schedule {
    let mut builder = DynamoRun::with_ending(draw, ENDING_MS);
    builder.random_phases(AtMost(5));
    heal_and_read(builder)
}

/// Puts that replace each other, then any faults, and then a healthy store.
/// Finds replaced values that come back from a node which has missed a put.
pub fn replacing(draw: &mut Draw) -> Schedule {
    let mut builder = DynamoRun::with_ending(draw, ENDING_MS);
    builder.chain();
    builder.random_phases(AtMost(3));
    heal_and_read(builder)
}

/// Any faults, after which a node never returns. Then the store is healthy.
/// Finds puts that are acknowledged before two different nodes have them on their disks.
pub fn node_loss(draw: &mut Draw) -> Schedule {
    let mut builder = DynamoRun::with_ending(draw, ENDING_MS);
    builder.random_phases(AtMost(1));
    lose_a_node(&mut builder);
    let has_later_partition = builder.random.random_bool(0.2) && builder.left_ms() > REPAIR_MS;
    if has_later_partition {
        builder.choose_writer();
        let span = builder.any_span();
        builder.random_isolation(PAIR, span);
        builder.traffic(span);
    }
    heal_and_read(builder)
}

/// Puts wait at a writer that is alone. It reaches one partner for a moment, and then it never returns. A value may
/// arrive first in a repair or a read, and only then in a retry. The partner restarts soon after it has acknowledged.
///
/// Finds a node that acknowledges a put without a sync, because it has the value in memory already.
pub fn brief_contact(draw: &mut Draw) -> Schedule {
    let mut builder = DynamoRun::with_ending(draw, ENDING_MS);
    let writer = builder.writer();
    let key = builder.main_key;
    let partner_is_a_home = builder.random.random_bool(0.8);
    if partner_is_a_home {
        builder.nodes[1..].sort_by_key(|node| !builder.homes[key].contains(node));
    }
    // Timers tend to have round periods, so a contact that begins just before a round time begins with a repair.
    let any_ms = builder.random.random_range(150..1_000);
    let until_ms = builder.random.weighted(&[(2, any_ms), (1, 395), (1, 595), (1, 995)]);
    let apart = builder.advance(until_ms - builder.now_ms);
    builder.fault(Fault::Partition { side: vec![writer], span: apart });
    for _ in 0..builder.random.pick(&[1, 3, 6]) {
        let at_ms = builder.random.random_range(apart.from_ms..apart.until_ms);
        builder.put(writer, key, None, at_ms);
    }
    let partner = builder.nodes[1];
    let for_ms = builder.random.weighted(&[(1, 40), (1, 80), (2, 130), (1, 190), (1, ANSWER_MS)]);
    let span = builder.advance(for_ms);
    builder.fault(Fault::Partition { side: vec![writer, partner], span });
    builder.maybe_message_faults(span);
    let has_read = builder.random.random_bool(0.4);
    if has_read {
        let reader = builder.random.weighted(&[(1, writer), (2, partner)]);
        builder.get(reader, key, span.from_ms);
    }
    builder.restart_at_end_of_phase(&[partner]);
    // The writer is lost while its partner is down for that restart, so it can't send the value again.
    builder.crash_within_limit(writer, When::At(builder.now_ms - 3), None, Keep::Nothing);
    builder.advance(2);
    heal_and_read(builder)
}

/// Any faults and time for the repairs. Then each home shows what it holds, or gets at all nodes show whether they
/// agree.
///
/// Finds anti-entropy that is missing, is too slow, is put off by requests, or is not resumed after a restart.
pub fn probed(draw: &mut Draw) -> Schedule {
    const LAST_PUTS_PROBABILITY: f64 = 0.8;
    let mut builder = DynamoRun::with_ending(draw, ENDING_MS);
    builder.random_phases(AtMost(2));
    let loses_a_node = builder.random.random_bool(0.2);
    if loses_a_node {
        lose_a_node(&mut builder);
    } else if builder.is_long || builder.random.random_bool(LAST_PUTS_PROBABILITY) {
        puts_at_few_nodes(&mut builder, PAIR);
    }
    let compares_all_nodes = builder.random.random_bool(0.25);
    if compares_all_nodes {
        return heal_and_read(builder);
    }
    let is_polled = builder.random.random_bool(0.2);
    if is_polled {
        poll_during_repairs(&mut builder)
    } else {
        wait_for_repairs(&mut builder)
    }
    builder.advance(MIN_PHASE_MS);
    let all_restart = builder.random.random_bool(0.7);
    if all_restart {
        builder.restart_at_end_of_phase(&builder.nodes.clone());
    }
    probe_homes(&mut builder);
    let heal_ms = builder.now_ms;
    builder.finish(heal_ms)
}

/// Any faults, in which requests may have to wait. Then two nodes have only each other, and more requests come.
/// Finds nodes that insist on the homes, and retries that come too late.
pub fn pairs(draw: &mut Draw) -> Schedule {
    let mut builder = DynamoRun::with_ending(draw, 2 * MIN_PHASE_MS + ANSWER_MS);
    builder.reserved_requests = 0;
    let has_backlog = !builder.is_simple && !builder.is_long && builder.random.random_bool(0.2);
    if has_backlog {
        builder.backlog();
    } else {
        builder.random_phases(AtMost(2));
        let writer_waits = builder.random.random_bool(0.7);
        if writer_waits {
            isolate_writer(&mut builder);
        }
    }
    builder.nodes[1..].shuffle(builder.random);
    builder.limit_ms = RUN_MS;
    let for_ms = builder.random.weighted(&[(1, ANSWER_MS), (2, 700)]).min(builder.left_ms());
    let span = builder.advance(for_ms);
    builder.random_isolation(PAIR, span);
    builder.traffic(span);
    builder.finish(span.until_ms)
}

/// A phase in which the writer is alone, so its requests have to wait.
fn isolate_writer(builder: &mut DynamoRun<'_>) {
    const MAX_SPREAD_MS: u64 = 400;
    let span = builder.any_span();
    builder.random_isolation(WRITER_ALONE, span);
    // Requests of different ages, so that a retry that slows down is late for one of them.
    for _ in 0..builder.random.pick(&[0, 4]) {
        let at_ms = builder.random.random_range(span.from_ms..span.until_ms.min(span.from_ms + MAX_SPREAD_MS));
        builder.put(builder.writer(), builder.main_key, None, at_ms);
        builder.get(builder.writer(), builder.main_key, at_ms);
    }
    let is_burst = builder.random.random_bool(0.25);
    if is_burst { builder.burst(span) } else { builder.traffic(span) }
}

/// Stand-ins take more data than they may keep in the end, under any faults. Then nothing happens for a while.
///
/// Finds hints that stay on the disk or come back with a late duplicate, and records that grow with each boot.
pub fn handover(draw: &mut Draw) -> Schedule {
    const MANY_HANDOFFS_PROBABILITY: f64 = 0.3;
    const BURST_MS: u64 = 350;
    // A third of the runs end with reads, and a different sixth has late duplicates. Reads need a second `REPAIR_MS`,
    // because disks are judged only that long after the last request.
    let has_final_reads = draw.index.is_multiple_of(3);
    let is_replayed = draw.index % 6 == 5;

    let mut builder = DynamoRun::with_ending(draw, MIN_PHASE_MS + REPAIR_MS * if has_final_reads { 2 } else { 1 });
    // The stand-ins come first, so the writer is one of them.
    builder.nodes.sort_by_key(|node| builder.homes[builder.main_key].contains(node));
    if is_replayed {
        builder.replayed_puts();
    } else if builder.random.random_bool(MANY_HANDOFFS_PROBABILITY) {
        builder.rounds();
    } else {
        let span = if builder.is_long { builder.any_span() } else { builder.advance(BURST_MS) };
        let group_size = builder.random.weighted(&[(1, WRITER_ALONE), (2, PAIR), (1, TRIO)]);
        builder.random_isolation(group_size, span);
        builder.burst(span);
        builder.maybe_restart();
    }
    if !is_replayed && builder.left_ms() > 2 * ANSWER_MS {
        builder.random_phases(AtMost(2));
    }
    let has_crash_loop = builder.random.random_bool(0.25);
    if has_crash_loop {
        for _ in 0..(builder.left_ms() / MIN_PHASE_MS).min(RESTARTS as u64) {
            builder.advance(MIN_PHASE_MS);
            builder.restart_at_end_of_phase(&[builder.writer()]);
        }
    }
    let heal_ms = builder.advance(REPAIR_MS).from_ms;
    if has_final_reads {
        // These gets show that the values have arrived. They may also leave copies behind.
        builder.reserved_requests = 0;
        builder.read_all(builder.now_ms);
        builder.advance(REPAIR_MS);
    }
    builder.finish(heal_ms)
}

/// Many puts, with which a context may grow: one after another, side by side, across restarts, or across handoffs.
/// Finds contexts that list every put instead of compressing them into a version vector.
pub fn growth(draw: &mut Draw) -> Schedule {
    let mut builder = DynamoRun::with_ending(draw, ENDING_MS);
    let has_rounds = builder.random.random_bool(0.6);
    if has_rounds {
        builder.rounds();
    }
    let span = builder.any_span();
    builder.maybe_message_faults(span);
    builder.burst(span);
    heal_and_read(builder)
}

/// A phase in which the first `group_size` nodes take puts, mostly on their own. They may restart at its end.
fn puts_at_few_nodes(builder: &mut DynamoRun<'_>, group_size: usize) {
    let span = builder.any_span();
    let is_isolated = builder.random.random_bool(0.8);
    if is_isolated {
        builder.random_isolation(group_size, span);
    }
    builder.maybe_message_faults(span);
    let is_single_put = builder.random.random_bool(0.4);
    if is_single_put {
        let after = builder.earlier_get(builder.main_key, span.from_ms);
        builder.put(builder.writer(), builder.main_key, after, span.from_ms + 1);
    } else {
        builder.traffic(span);
    }
    builder.maybe_restart();
}

/// A few nodes take puts that no other node has. Then one of them crashes and never returns.
fn lose_a_node(builder: &mut DynamoRun<'_>) {
    let group_size = builder.random.weighted(&[(2, WRITER_ALONE), (2, PAIR), (1, TRIO)]);
    // `late_answers` takes up to 2,800 ms. `REPAIR_MS` only serves as a bound above that.
    let has_late_answers = builder.random.random_bool(0.3) && builder.left_ms() > REPAIR_MS;
    if has_late_answers {
        builder.late_answers(group_size);
    } else {
        puts_at_few_nodes(builder, group_size);
    }
    let has_last_put = builder.random.random_bool(0.4);
    if has_last_put {
        // The partition is over, but only the last put has time to get out.
        builder.put(builder.writer(), builder.main_key, None, builder.now_ms + 1);
        let for_ms = builder.random.pick(&[MIN_PHASE_MS, 12, 27, 50]).min(builder.left_ms()).max(MIN_PHASE_MS);
        builder.advance(for_ms);
        builder.maybe_restart();
    }
    let all_restart = builder.random.random_bool(0.5);
    if all_restart {
        builder.restart_at_end_of_phase(&builder.nodes.clone());
    }
    let candidates = [builder.writer(), builder.nodes[group_size - 1]];
    let node = builder.random.pick(&candidates);
    builder.crash_within_limit(node, When::At(builder.now_ms - 1), None, Keep::Nothing);
    builder.advance(2);
}
