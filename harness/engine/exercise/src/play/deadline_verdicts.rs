//! Judges the liveness promises of a play.
//!
//! Each move starts a [`Deadline`]. If that passes before the next move, the play is run again with only the moves so
//! far, and the promise's rule judges the shorter run.

use explore::{Verdict, Violation};
use report::play::{Act, Move};
use sim::{EventId, Lane};
use worlds::processes::deadline::{Deadline, heal_ms, last_us};
use worlds::processes::playable::Steered;

use super::prepared::{PreparedPlay, deadlines};

impl PreparedPlay<'_> {
    /// The run of this play, with the verdicts on its deadlines added. A promise that the moves have voided gets none,
    /// unless it was broken before.
    pub(super) fn with_deadlines(&self, mut steered: Steered, judging: &mut dyn FnMut()) -> Steered {
        if self.play.start.is_some() || steered.verdicts.is_empty() {
            return steered;
        }
        let moves = &self.play.moves;
        let first = steered.effects.iter().position(Result::is_ok).unwrap_or(moves.len());
        let judged_until_us = steered.excess.map_or(steered.until_us, |excess| excess.at_us);
        for (check, deadline) in deadlines(self.exercise) {
            let has_passed = |count: &usize| {
                let next_us = moves.get(*count).map_or(u64::MAX, |next| next.at_us);
                deadline.due_us(last_us(&moves[..*count])) <= next_us.min(judged_until_us)
            };
            let is_promised = |count: &usize| deadline.is_promised(&moves[..*count], &steered.effects);
            let mut counts = (first + 1..=moves.len()).filter(has_passed).filter(is_promised);
            let verdict =
                counts.try_for_each(|count| self.judge_at_deadline(check, &deadline, &moves[..count], judging));
            if verdict.is_err() || steered.excess.is_none() && is_promised(&moves.len()) {
                steered.verdicts.push((check, verdict));
            }
        }
        steered
    }

    /// Judges the run that has only these moves, at the deadline that the last of them has started.
    fn judge_at_deadline(
        &self,
        check: &str,
        deadline: &Deadline,
        moves: &[Move],
        judging: &mut dyn FnMut(),
    ) -> Verdict {
        let due_us = deadline.due_us(last_us(moves));
        let read = |(node, (_, menu)): (u16, (_, Vec<&str>))| {
            let label = deadline.read?;
            let item = menu.iter().position(|item| *item == label).expect("the read of a deadline is on the menu");
            Some(Move { at_us: due_us, act: Act::Ask { node, item: item as u32 } })
        };
        let reads = (0..).zip(self.start.nodes()).filter_map(read);
        let mut with_reads: Vec<Move> = moves.iter().cloned().chain(reads).collect();
        let quiet_period_us = heal_ms(last_us(moves)) * 1_000..=due_us;
        let judge = || self.start.judge_deadline(check, &mut with_reads, quiet_period_us, judging);
        sim::inspect::redirected(|_| {}, judge).map_err(|violation| {
            // The reads are no events of the play, so nothing may point to them.
            let (lane, words, because) = match (deadline.read, violation.remark.as_deref()) {
                (Some(_), _) => (Lane::WORLD, "the deadline has passed, and every node is read", Box::default()),
                (None, Some(remark)) => (remark.lane, remark.words.as_str(), violation.because.clone()),
                (None, None) => (Lane::WORLD, "the deadline has passed", violation.because.clone()),
            };
            Violation { focus: None, because, promise: None, ..violation.clone() }
                .with_remark_at_us(due_us, lane, words)
        })
    }

    /// The run, with an event for each deadline that it has missed. A page shows the violation there.
    pub(super) fn with_events_at_missed_deadlines(&self, mut steered: Steered) -> Steered {
        for (check, _) in deadlines(self.exercise) {
            let violation = steered.verdicts.iter_mut().find(|(name, _)| *name == check);
            let Some((_, Err(violation))) = violation else { continue };
            let remark = violation.remark.take().expect("a missed deadline has a remark");
            let EventId(added) = steered.trace.insert_missed_deadline(remark.by_us, remark.lane, remark.words);
            let shift = |event: &mut u32| *event += u32::from(*event >= added);
            steered.effects.iter_mut().flatten().for_each(shift);
            steered.cuts.iter_mut().map(|cuts| &mut cuts.event).for_each(shift);
            for (name, verdict) in &mut steered.verdicts {
                match verdict {
                    Err(violation) if *name == check => violation.focus = Some(EventId(added)),
                    Err(violation) => violation.focus.iter_mut().map(|event| &mut event.0).for_each(shift),
                    Ok(()) => {}
                }
            }
        }
        steered
    }
}
