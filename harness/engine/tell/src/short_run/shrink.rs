//! Leaves calls out of a script for as long as it fails, and tidies what is left.
//!
//! This is delta debugging on the calls of handlers, as in Scott et al., *Minimizing Faulty Executions of Distributed
//! Systems* (NSDI 2016). A call that has become impossible, such as the arrival of a message that nobody has sent, goes
//! with the one that is left out.

use std::collections::BTreeSet;

use explore::Detail;
use sim::NodeId;
use sim::calls::{Call, Cause};

use super::edits::{
    MAX_CHOSEN_NODES, gather_ticks, hurry, is_alike, is_followed_by_its_like, keep_first_repetitions,
    remove_early_ticks, senders, timer_name, with_nodes,
};
use super::script::{CallList, RunScript, is_first_boot};

/// The most calls of all attempts together. It keeps the time to some tenths of a second.
const MAX_CALLS: usize = 60_000;

/// A run is cut into at most this many parts. Smaller ones cost more attempts than they save.
const MAX_PARTS: usize = 20;

/// How often routine calls are looked for. Leaving out some makes others needless.
const ROUTINE_ROUNDS: usize = 2;

/// A script that fails, and is made shorter.
struct Shrinker<'a> {
    script: CallList,
    run: RunScript<'a>,
    calls_left: usize,
}

/// The script without any call that can be left out, in the smallest of these sizes of a cluster in which it fails.
/// `None` if it does not fail, or if shrinking takes too long.
pub(super) fn shrink(script: CallList, sizes: &[usize], run: RunScript<'_>) -> Option<CallList> {
    let calls = run(&script, Detail::Verdict)?.calls;
    let mut shrinker = Shrinker { script: script.with_calls(calls), run, calls_left: MAX_CALLS };
    shrinker.remove_routine();
    shrinker.remove_large_parts();
    if shrinker.remove_waits() {
        shrinker.remove_routine();
        shrinker.remove_large_parts();
    }
    shrinker.remove_single_calls();
    if shrinker.remove_waits() | shrinker.remove_interruptions() {
        shrinker.remove_single_calls();
    }
    let shortest = Some(shrinker.script.clone()).filter(|_| shrinker.calls_left > 0)?;
    shrinker.remove_nodes(sizes);
    shrinker.gather();
    shrinker.attempt(CallList { is_renumbered: true, ..shrinker.script.clone() }, 0);
    shrinker.remove_single_calls();
    Some(if shrinker.calls_left > 0 { shrinker.script } else { shortest })
}

impl Shrinker<'_> {
    /// Goes on with this script if it fails, and takes at least `saved` calls fewer for that.
    fn attempt(&mut self, script: CallList, saved: usize) -> bool {
        self.calls_left = self.calls_left.saturating_sub(script.calls.len());
        let breach = (self.calls_left > 0).then(|| (self.run)(&script, Detail::Verdict)).flatten();
        let shorter = breach.filter(|breach| breach.calls.len() + saved <= self.script.calls.len());
        shorter.map(|breach| self.script = CallList { calls: breach.calls, ..script }).is_some()
    }

    fn attempt_edit(&mut self, saved: usize, edit: impl FnOnce(&mut Vec<Call>)) -> bool {
        let mut script = self.script.clone();
        edit(&mut script.calls);
        self.attempt(script, saved)
    }

    /// Leaves out what makes up most of a long run: heartbeats and retries, and the timers that send them.
    fn remove_routine(&mut self) {
        self.attempt_edit(1, |calls| {
            calls.retain(|call| !matches!(call.cause, Cause::Timer(_)));
            calls.iter_mut().for_each(hurry);
        });
        for _ in 0..ROUTINE_ROUNDS {
            for kept in [1, 3] {
                self.attempt_edit(1, |calls| keep_first_repetitions(calls, kept));
            }
            let timers = self.script.calls.iter().filter_map(timer_name);
            for name in BTreeSet::from_iter(timers.map(str::to_owned)) {
                self.attempt_edit(1, |calls| {
                    let heard = senders(calls);
                    calls.retain(|call| timer_name(call) != Some(&name) || heard.contains(&call.id));
                });
            }
            // A clock that ticks is often only read, so its last tick is enough.
            self.attempt_edit(1, remove_early_ticks);
        }
    }

    /// Leaves out all that one node does, then halves, quarters and so on.
    fn remove_large_parts(&mut self) {
        for node in (0..self.script.nodes.len()).rev().map(NodeId::new) {
            self.attempt_edit(1, |calls| calls.retain(|call| call.node != node || is_first_boot(call)));
        }
        let mut length = self.script.calls.len() / 2;
        while length > 1.max(self.script.calls.len() / MAX_PARTS) {
            self.remove_stretches(length);
            length = length.min(self.script.calls.len()) / 2;
        }
    }

    fn remove_single_calls(&mut self) {
        while self.remove_stretches(1) {}
    }

    /// Tries without each stretch of this many calls, from the last to the first. Returns whether any has gone.
    fn remove_stretches(&mut self, length: usize) -> bool {
        let first = self.script.first_boots();
        let before = self.script.calls.len();
        let mut end = before;
        while end > first && self.calls_left > 0 {
            let start = end.saturating_sub(length).max(first);
            // Of ticks that follow each other, it is enough to try the last.
            if length > 1 || !is_followed_by_its_like(&self.script.calls, start) {
                self.attempt_edit(1, |calls| drop(calls.drain(start..end)));
            }
            end = start.min(self.script.calls.len());
        }
        self.script.calls.len() < before
    }

    /// Makes each call as early as it can be. Returns whether that has changed anything.
    fn remove_waits(&mut self) -> bool {
        self.script.calls.iter().any(|call| call.at_us > 1)
            && self.attempt_edit(0, |calls| calls.iter_mut().for_each(hurry))
    }

    /// Lets handlers finish in which a node has crashed. Returns whether any does.
    fn remove_interruptions(&mut self) -> bool {
        let interrupted: Vec<Call> = self.script.calls.iter().filter(|it| it.interruption.is_some()).cloned().collect();
        let finish =
            |id, calls: &mut Vec<Call>| calls.iter_mut().filter(|it| it.id == id).for_each(|it| it.interruption = None);
        interrupted.iter().filter(|call| self.attempt_edit(0, |calls| finish(call.id, calls))).count() > 0
    }

    /// Tries each choice of fewer nodes, and the smallest size first.
    fn remove_nodes(&mut self, sizes: &[usize]) {
        let nodes = self.script.nodes.len();
        let mut choices: Vec<u32> = (0..1 << nodes.min(MAX_CHOSEN_NODES)).collect();
        choices.retain(|kept| sizes.contains(&(kept.count_ones() as usize)) && (kept.count_ones() as usize) < nodes);
        choices.sort_by_key(|kept| kept.count_ones());
        if choices.into_iter().any(|kept| self.attempt(with_nodes(&self.script, kept), 1)) {
            self.remove_single_calls();
        }
    }

    /// Brings equal timers together, and moves each arrival up behind an equal one, so that they can share a step.
    fn gather(&mut self) {
        self.attempt_edit(0, gather_ticks);
        let mut index = self.script.first_boots();
        while let Some(call) = self.script.calls.get(index).cloned() {
            index += 1;
            let alike: Vec<usize> =
                (index..self.script.calls.len()).filter(|it| is_alike(&call, &self.script.calls[*it])).collect();
            if alike.first() != Some(&index) {
                _ = alike.into_iter().any(|later| self.attempt_edit(0, |calls| calls[index..=later].rotate_right(1)));
            }
        }
    }
}
