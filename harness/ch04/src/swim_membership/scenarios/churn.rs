//! Adds random churn to a schedule: members stop, and may restart.
//!
//! A scenario draws random settings with `any_churn`, overrides those that it cares about, and passes them to `churn`.
//!
//! The term *stop* is defined in `swim_membership/mod.rs`.

use harness::NodeId;
use rand::RngExt;
use sim::Pick;

use super::super::contract::*;
use super::super::world::NEVER;
use super::group::Group;

/// The settings for a series of stops.
#[derive(Clone, Copy)]
pub struct Churn {
    /// How many stops there are, if there is time for all.
    pub stops: usize,
    /// The time of the first stop, or a little before it.
    pub from_ms: u64,
    /// No node stops or restarts after this time.
    pub until_ms: u64,
    /// The probability that a stop is a request to leave, and not a crash.
    pub leave_probability: f64,
    /// The probability that a node restarts after its stop.
    pub restart_probability: f64,
    /// Whether the last stop is permanent.
    pub ends_down: bool,
    /// Whether the first node that stops stays down for long, so that it misses the other stops.
    pub has_long_absence: bool,
    /// The only node that stops, if there is only one.
    pub victim: Option<NodeId>,
    /// Whether at most [`MAX_STOPS`] members stop within [`CRASH_MS`], as the contract's short deadlines assume.
    pub is_steady: bool,
}

impl Churn {
    /// The same churn, but any nodes may stop, and none restarts.
    pub fn without_restarts(self) -> Churn {
        Churn { restart_probability: 0.0, has_long_absence: false, victim: None, ..self }
    }

    /// The settings for one stop of the series, counted from 1.
    fn for_stop(self, nth: usize) -> Churn {
        let has_long_absence = self.has_long_absence && nth == 1 && self.stops > 1 && self.victim.is_none();
        let restart_probability = if has_long_absence {
            1.0
        } else if self.ends_down && nth == self.stops {
            0.0
        } else {
            self.restart_probability
        };
        Churn { restart_probability, has_long_absence, ..self }
    }
}

impl Group<'_> {
    /// Random settings for churn that is over by `until_ms`.
    pub fn any_churn(&mut self, until_ms: u64) -> Churn {
        const SEVERAL_VICTIMS_PROBABILITY: f64 = 0.7;
        // A node that restarts as often as it may can stop `MAX_RESTARTS + 1` times.
        let stops = self.random.weighted(&[(1, 1), (1, 2), (2, MAX_STOPS), (1, MAX_RESTARTS + 1), (1, MAX_NODES)]);
        let any_ms = self.random_time_ms(1, until_ms);
        let formed_ms = self.soon_after_forming_ms();
        let churn = Churn {
            stops,
            from_ms: self.random.weighted(&[(2, any_ms), (1, formed_ms)]),
            until_ms,
            leave_probability: self.random.pick(&[0.0, 0.5, 1.0]),
            restart_probability: self.random.pick(&[0.0, 0.5, 1.0]),
            ends_down: self.random.random_bool(0.5),
            has_long_absence: self.random.random_bool(0.5),
            victim: None,
            is_steady: true,
        };
        if self.random.random_bool(SEVERAL_VICTIMS_PROBABILITY) {
            return churn;
        }
        // One node stops again and again. Many stops fit into the run only if they begin early.
        let victim = Some(self.random.pick(&self.nodes));
        let stops = self.random.pick(&[2, 4, MAX_RESTARTS + 1]);
        let from_ms = if stops > 2 { churn.from_ms.min(formed_ms) } else { churn.from_ms };
        Churn { stops, from_ms, restart_probability: 1.0, victim, ..churn }
    }

    /// Members stop: together, one after another, or the same one again and again.
    pub fn churn(&mut self, churn: Churn) {
        let mut stops_ms = Vec::new();
        let mut at_ms = churn.from_ms;
        let mut victim = self.nodes[1];
        let max_gap_ms = self.random.weighted(&[(1, 0), (1, 500), (2, RUN_MS)]);
        for nth in 1..=churn.stops {
            if churn.is_steady && stops_ms.len() >= MAX_STOPS {
                at_ms = at_ms.max(stops_ms[stops_ms.len() - MAX_STOPS] + CRASH_MS + 1);
            }
            // Only a node that is up can stop, so this may have to wait for a boot.
            let mut candidates = churn.victim.map_or_else(|| self.nodes.clone(), |victim| vec![victim]);
            let first_up_ms = candidates.iter().map(|node| self.up_ms[node.index()]).min().unwrap_or(NEVER);
            if first_up_ms >= at_ms {
                at_ms = first_up_ms + self.random_gap_ms().max(1);
            }
            if at_ms > churn.until_ms {
                return;
            }
            candidates.retain(|node| self.up_ms[node.index()] < at_ms);
            victim = self.next_victim(&candidates, victim);
            self.stop(victim, at_ms, churn.for_stop(nth));
            stops_ms.push(at_ms);
            at_ms += self.random_gap_ms().min(max_gap_ms);
        }
    }

    /// Prefers the nodes on which a design may rely: the contact of the previous victim, and the first node.
    fn next_victim(&mut self, candidates: &[NodeId], previous: NodeId) -> NodeId {
        const PREFERRED_PROBABILITY: f64 = 0.4;
        let preferred = self.random.pick(&[self.starts.contact(previous), candidates[0]]);
        if candidates.contains(&preferred) && self.random.random_bool(PREFERRED_PROBABILITY) {
            preferred
        } else {
            self.random.pick(candidates)
        }
    }

    /// A member crashes or leaves. A node that leaves crashes during its goodbye, crashes later, or keeps running.
    pub fn stop(&mut self, node: NodeId, at_ms: u64, churn: Churn) {
        let mut crash_ms = at_ms;
        let restarts = self.restarts[node.index()] < MAX_RESTARTS && self.random.random_bool(churn.restart_probability);
        if self.random.random_bool(churn.leave_probability) {
            self.leave(node, at_ms);
            let at_once_ms = 1;
            let during_ms = self.random.random_range(1..=FAREWELL_MS);
            let after_ms = FAREWELL_MS + 1;
            let later_ms = if restarts { after_ms + self.random_gap_ms() } else { NEVER };
            crash_ms += self.random.weighted(&[(1, at_once_ms), (1, during_ms), (2, after_ms), (3, later_ms)]);
        }
        if crash_ms > churn.until_ms {
            return;
        }
        // If there is time, a long absence lasts well beyond `CRASH_MS`, by when the others must remove the node.
        let back_ms = if churn.has_long_absence {
            self.random_time_ms((crash_ms + CRASH_MS + JOIN_MS).min(churn.until_ms), churn.until_ms)
        } else {
            crash_ms + self.random_gap_ms().max(1)
        };
        // A restart that would come too late is dropped if nodes may stay down, and is moved earlier otherwise.
        let back_ms = if churn.ends_down { back_ms } else { back_ms.min(churn.until_ms) };
        let is_in_time = (crash_ms + 1..=churn.until_ms).contains(&back_ms);
        self.crash_with_random_damage(node, crash_ms, (restarts && is_in_time).then_some(back_ms));
    }
}
