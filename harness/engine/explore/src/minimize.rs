//! Shrinks a failing schedule, so that its story is short. First it removes entries. Then it lowers numbers, such as
//! the count of nodes or the length of a fault.
//!
//! A number is lowered only to a round value, so that few runs are needed and a story is easy to read. Which numbers
//! may change at all is up to the experiment, because right code has to pass the smaller schedule too.
//!
//! Last, the end of all faults moves up to the end of the last one that is left. In a token, that is the start of one
//! more entry, after those of the schedule.
//!
//! Times and nodes are changed only under an invariant, because other rules may rely on them. A token spells out each
//! lowered number in its fifth part: `c3_10` says that entry 3 happens 10 times. So the meaning of these letters must
//! never change. Shrinking has a budget of events, so a very long run may stay longer than it needs to be.

use report::token::{Lowered, Quantity};
use sim::Seed;

use crate::shrink::shrink;
use crate::trial::{Detail, Experiment, Outcome, Resolved, RunProgress, Trial};

/// The total cost allowed for the runs of one shrinking, in simulation steps. It matters when runs are very long, or
/// endless. The reported schedule may then not be minimal.
const SHRINKING_BUDGET: u64 = 300_000;

/// The part of the budget that is always left for lowering numbers.
const LOWERING_BUDGET: u64 = 100_000;

/// With more entries than this, their numbers are not what makes a story long.
const FEW_ENTRIES: usize = 24;

type Schedule<X> = crate::Schedule<<X as Experiment>::Setup, <X as Experiment>::Entry>;

/// A smaller version of a generated schedule: the entries that remain, and the numbers that were lowered.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Reduction {
    /// The indices of the entries that count.
    pub kept: Vec<usize>,
    pub lowered: Vec<Lowered>,
}

impl Reduction {
    pub fn all(entries: usize) -> Self {
        Reduction { kept: (0..entries).collect(), lowered: Vec::new() }
    }

    /// The reduced schedule; `None` if the schedule lacks one of its entries or numbers.
    pub fn of<X: Experiment>(&self, experiment: &X, original: &Schedule<X>) -> Option<Schedule<X>> {
        let entries = self.kept.iter().map(|index| original.entries.get(*index).cloned()).collect::<Option<_>>()?;
        let kept = crate::Schedule { setup: original.setup.clone(), entries };
        self.lowered.iter().try_fold(kept, |plan, number| match *number {
            // The index after the last entry stands for the end of all faults.
            Lowered { what: Quantity::Start, place, to } if place == original.entries.len() => {
                experiment.with_faults_over(&plan, to)
            }
            number => experiment.lowered(&plan, self.reindex(number)?),
        })
    }

    /// The number with the index that its entry has among the kept ones.
    fn reindex(&self, number: Lowered) -> Option<Lowered> {
        if !number.what.is_of_an_entry() {
            return Some(number);
        }
        Some(Lowered { place: self.kept.iter().position(|index| *index == number.place)?, ..number })
    }

    /// Some of its entries, by their indices among the kept ones.
    fn subset(&self, some: &[usize]) -> Reduction {
        let mut reduction = Reduction { kept: some.iter().map(|nth| self.kept[*nth]).collect(), lowered: Vec::new() };
        reduction.lowered = self.lowered.iter().copied().filter(|it| reduction.reindex(*it).is_some()).collect();
        reduction
    }

    fn with_lowered(&self, number: Lowered) -> Reduction {
        Reduction { kept: self.kept.clone(), lowered: [&self.lowered[..], &[number]].concat() }
    }
}

/// The smallest reduction of a schedule that fails in the way of `failed`, the trial of the whole.
pub(crate) fn minimize<X: Experiment>(
    experiment: &X,
    seed: Seed,
    original: &Schedule<X>,
    failed: &Trial,
    on_progress: &mut dyn FnMut(RunProgress),
) -> Reduction {
    let reduction = Reduction::all(original.entries.len());
    let events = events_to_the_violation(failed);
    let mut minimizer =
        Minimizer { experiment, seed, original, outcome: &failed.outcome, on_progress, spent: 0, reduction, events };
    minimizer.remove_idle_entries(failed);
    minimizer.remove_entries();
    minimizer.spent = minimizer.spent.min(SHRINKING_BUDGET - LOWERING_BUDGET);
    let has_few_entries = minimizer.reduction.kept.len() <= FEW_ENTRIES;
    Quantity::ALL
        .into_iter()
        .filter(|what| has_few_entries || !what.is_of_an_entry())
        .for_each(|what| minimizer.lower_each(what));
    // An entry may have been needed only for the larger numbers.
    if !minimizer.reduction.lowered.is_empty() {
        minimizer.remove_entries();
    }
    minimizer.finish();
    minimizer.reduction
}

struct Minimizer<'a, X: Experiment> {
    experiment: &'a X,
    seed: Seed,
    original: &'a Schedule<X>,
    outcome: &'a Outcome,
    on_progress: &'a mut dyn FnMut(RunProgress),
    spent: u64,
    /// The smallest reduction that is known to fail, and how many events it has up to the violation.
    reduction: Reduction,
    events: u32,
}

impl<X: Experiment> Minimizer<'_, X> {
    /// Runs a reduction and charges it to the budget. Returns how many events it has up to its violation; `None` if it
    /// does not fail as the whole does, or if the budget is spent.
    fn events_if_failing(&mut self, reduction: &Reduction) -> Option<u32> {
        if self.spent > SHRINKING_BUDGET {
            return None;
        }
        let trial = self.experiment.run(self.seed, &reduction.of(self.experiment, self.original)?, Detail::Verdict);
        self.spent += trial.cost;
        (self.on_progress)(RunProgress::Aside);
        let is_worse = trial.outcome.is_poor_example(self.experiment) && !self.outcome.is_poor_example(self.experiment);
        (trial.outcome.same_kind(self.outcome) && !is_worse).then(|| events_to_the_violation(&trial))
    }

    /// Removes in one go all entries that did nothing before the violation of the `failed` run, because a schedule may
    /// have hundreds that wait for a message which never comes. The first try also removes those that the code seems to
    /// have ignored. A try counts only if the run still fails. Returns whether any entry was removed.
    fn remove_idle_entries(&mut self, failed: &Trial) -> bool {
        let before = self.reduction.clone();
        let plan = before.of(self.experiment, self.original).expect("this part has been run");
        let resolved = Vec::from_iter(plan.entries.iter().map(|it| self.experiment.resolved(it, &failed.trace)));
        let end_ms = failed.trace.events.get(events_to_the_violation(failed) as usize).map(|event| event.at_us / 1_000);
        let is_in_time = |at_ms: u64| end_ms.is_none_or(|end_ms| at_ms <= end_ms);
        let mut tried = before.clone();
        for keeps_ignored in [false, true] {
            let is_kept = |index: &usize| match resolved[*index] {
                Some(Resolved::NeverFired) => false,
                Some(Resolved::Fired { at_ms, is_ignored, .. }) => is_in_time(at_ms) && (keeps_ignored || !is_ignored),
                None => self.experiment.start_ms(&plan.entries[*index]).is_none_or(is_in_time),
            };
            let reduction = before.subset(&Vec::from_iter((0..resolved.len()).filter(is_kept)));
            if reduction == before || reduction == tried {
                continue;
            }
            tried = reduction.clone();
            if let Some(events) = self.events_if_failing(&reduction) {
                self.reduction = reduction;
                self.events = events;
                return true;
            }
        }
        false
    }

    /// The run of the reduction with all its events, which tell what each fault has done.
    fn described_run(&mut self) -> Trial {
        let plan = self.reduction.of(self.experiment, self.original).expect("this part has been run");
        let trial = self.experiment.run(self.seed, &plan, Detail::Story);
        (self.on_progress)(RunProgress::Aside);
        trial
    }

    /// Removes entries that did nothing, and the idle time after the last fault. Both would mislead a reader, so these
    /// few runs are made even if the budget is spent.
    fn finish(&mut self) {
        let is_spent = self.spent > SHRINKING_BUDGET;
        let plan = self.reduction.of(self.experiment, self.original).expect("this part has been run");
        if !is_spent && self.experiment.with_faults_over(&plan, 0).is_none() {
            return;
        }
        self.spent = 0;
        let mut trial = self.described_run();
        if is_spent && self.remove_idle_entries(&trial) {
            trial = self.described_run();
        }
        self.spent = 0;
        self.end_faults_sooner(&trial);
    }

    /// Moves the planned end of all faults to the time at which the last one was over in this run, if it still fails
    /// then.
    fn end_faults_sooner(&mut self, trial: &Trial) {
        let Some(over_us) = trial.trace.faults_over_us() else { return };
        let end =
            Lowered { what: Quantity::Start, place: self.original.entries.len(), to: over_us.div_ceil(1_000).max(1) };
        let sooner = self.reduction.with_lowered(end);
        // The story must not get longer. If no fault has taken any time, it has to get shorter.
        let events_limit = self.events + u32::from(over_us > 0);
        // If the violation comes before the end of all faults, the story has no idle time to remove.
        let has_ended = trial.trace.faults.heal_event.is_none_or(|heal| heal.0 < events_to_the_violation(trial));
        if has_ended && self.events_if_failing(&sooner).is_some_and(|events| events < events_limit) {
            self.reduction = sooner;
        }
    }

    fn remove_entries(&mut self) {
        let before = self.reduction.clone();
        let kept = shrink(before.kept.len(), |some| {
            self.events_if_failing(&before.subset(some)).inspect(|events| self.events = *events).is_some()
        });
        self.reduction = before.subset(&kept);
    }

    fn lower_each(&mut self, what: Quantity) {
        let mut indices = if what.is_of_an_entry() { self.reduction.kept.clone() } else { vec![0] };
        // An entry can move up only after those before it have.
        indices
            .sort_by_key(|index| self.original.entries.get(*index).and_then(|entry| self.experiment.start_ms(entry)));
        indices.into_iter().for_each(|index| self.lower(what, index));
    }

    /// A binary search among the round values that the number can have.
    fn lower(&mut self, what: Quantity, index: usize) {
        let before = self.reduction.clone();
        let plan = before.of(self.experiment, self.original).expect("this part has been run");
        let is_possible = |number: &Lowered| {
            before.reindex(*number).and_then(|number| self.experiment.lowered(&plan, number)).is_some()
        };
        let mut numbers: Vec<Lowered> =
            round_values(what).map(|to| Lowered { what, place: index, to }).filter(is_possible).collect();
        // A lower time is accepted only if it leaves fewer events before the violation.
        let is_a_time = matches!(what, Quantity::Start | Quantity::Length);
        let max_events = if is_a_time { self.events } else { u32::MAX };
        while !numbers.is_empty() {
            let middle = numbers.len() / 2;
            let reduction = before.with_lowered(numbers[middle]);
            match self.events_if_failing(&reduction).filter(|events| *events <= max_events) {
                Some(events) => {
                    if !is_a_time || events < self.events {
                        self.reduction = reduction;
                        self.events = events;
                    }
                    numbers.truncate(middle);
                }
                None => drop(numbers.drain(..=middle)),
            }
        }
    }
}

/// The length of a story: the number of events before the one that shows the violation (its `focus`), or else of all.
fn events_to_the_violation(trial: &Trial) -> u32 {
    let Outcome::Broken(violation) = &trial.outcome else { return trial.trace.len() };
    violation.focus.map_or(trial.trace.len(), |event| event.0)
}

/// The values that are tried, in ascending order: 1, 2, 3, 5, 10, 20 and so on.
fn round_values(what: Quantity) -> impl Iterator<Item = u64> {
    let (digits, powers): (&[u64], u32) = match what {
        Quantity::Nodes => (&[1, 2, 3, 4, 5, 6, 7, 8, 10, 12, 15, 20], 1),
        // Values are replaced by their ranks, and this number is the first rank.
        Quantity::Values => (&[1], 1),
        Quantity::Count | Quantity::Start | Quantity::Length => (&[1, 2, 3, 5], 7),
    };
    (0..powers).flat_map(move |power| digits.iter().map(move |digit| digit * 10_u64.pow(power)))
}

#[cfg(test)]
mod tests {
    use sim::{Lane, Tone, Trace};

    use super::*;
    use crate::examine::{Finding, Options, examine, replay};
    use crate::token::{Token, TokenError};
    use crate::trial::{Evidence, Violation};

    /// Each entry makes some calls. The promise breaks if one makes more than 7.
    struct Calls;

    impl Experiment for Calls {
        type Entry = u64;
        type Setup = ();
        fn draw(&self, _: Seed, _: u64) -> crate::Schedule<(), u64> {
            crate::Schedule { setup: (), entries: vec![0, 599, 4] }
        }
        fn run(&self, _: Seed, plan: &crate::Schedule<(), u64>, _: Detail) -> Trial {
            let mut trace = Trace::new(["toy"]);
            trace.note(0, Lane(0), Tone::Plain, format!("{:?}", plan.entries));
            let is_broken = plan.entries.iter().any(|calls| *calls > 7);
            let outcome = if is_broken { Outcome::Broken(Violation::default()) } else { Outcome::Kept };
            Trial { outcome, evidence: Evidence::default(), trace, cost: 0 }
        }
        fn schedules(&self) -> u64 {
            1
        }
        fn needs(&self) -> &[&'static str] {
            &[]
        }
        fn lowered(&self, plan: &crate::Schedule<(), u64>, number: Lowered) -> Option<crate::Schedule<(), u64>> {
            let mut plan = plan.clone();
            number.set(plan.entries.get_mut(number.place).filter(|_| number.what == Quantity::Count)?, 1)?;
            Some(plan)
        }
    }

    /// Entry 7 breaks the promise. The others wait for something, and a run is too costly to try many.
    struct Waiting;

    impl Experiment for Waiting {
        type Entry = u64;
        type Setup = ();
        fn draw(&self, _: Seed, _: u64) -> crate::Schedule<(), u64> {
            crate::Schedule { setup: (), entries: (0..200).collect() }
        }
        fn run(&self, seed: Seed, plan: &crate::Schedule<(), u64>, detail: Detail) -> Trial {
            let calls = crate::Schedule { setup: (), entries: vec![if plan.entries.contains(&7) { 8 } else { 0 }] };
            Trial { cost: SHRINKING_BUDGET + 1, ..Calls.run(seed, &calls, detail) }
        }
        fn schedules(&self) -> u64 {
            1
        }
        fn needs(&self) -> &[&'static str] {
            &[]
        }
        fn resolved(&self, entry: &u64, _: &Trace) -> Option<Resolved> {
            let fired = Resolved::Fired { at_ms: 0, text: format!("{entry} has fired"), is_ignored: *entry != 7 };
            Some(if *entry < 100 { fired } else { Resolved::NeverFired })
        }
    }

    #[test]
    fn entries_that_did_nothing_go_in_one_step_and_the_others_say_what_they_did() {
        let (Finding::Broken(_, failure), _) = examine(&Waiting, "b", Options::default(), |_| {}) else {
            panic!("kept")
        };
        assert_eq!(failure.entries, ["7 has fired"]);
    }

    fn replayed(token: &str) -> Result<Vec<String>, TokenError> {
        match replay(&Calls, &token.parse()?, |_| {})? {
            Finding::Broken(_, failure) => Ok(failure.entries),
            _ => Ok(Vec::new()),
        }
    }

    #[test]
    fn a_count_becomes_the_least_round_one_that_fails_and_its_token_says_so() {
        let (Finding::Broken(_, failure), _) = examine(&Calls, "b", Options::default(), |_| {}) else { panic!("kept") };
        assert_eq!(failure.entries, ["10"]);
        // `c1_10` says that the count of entry 1 is lowered to 10.
        let token = Token { exercise: "a".into(), check: "b".into(), schedule: failure.schedule }.to_string();
        assert!(token.starts_with("a/b@1.0.1.") && token.ends_with(".c1_10"), "{token}");
        assert_eq!(replayed(&token), Ok(vec!["10".to_owned()]));
        assert_eq!(replayed(&token.replace(".c1_10", "")), Ok(vec!["599".to_owned()]));
        for foreign in [".c1_600", ".c0_1", ".t1_10"] {
            assert_eq!(replayed(&token.replace(".c1_10", foreign)), Err(TokenError::OtherVersion), "{foreign}");
        }
    }
}
