//! Tests one promise: draws the schedule with a given index, runs it in the simulated world, and applies the promise's
//! rule to the history. The *usual* runs are those of its ordinary scenarios; the *extreme* ones go to the limits of
//! the contract.

use std::collections::BTreeSet;
use std::sync::Arc;

use explore::{
    Detail, Evidence, Experiment, Finding, Lowered, Options, Quantity, Resolved, RunProgress, Schedule, Token,
    TokenError, Trial, Verdict,
};
use rand::{RngExt, SeedableRng};
use runtime::panics;
use sim::crash_point::CrashPoint;
use sim::{Random, Seed, Trace};
use tell::plain_values;

use super::numbering::{Generated, Numbering, Row};
use super::released::Released;
use super::runs::{PromiseRuns, ScenarioProbe};
use super::scenario::{Draw, Scenario, WaitsIn};
use super::world::{DynRule, World};

/// The numbers of a failing schedule that shrinking may lower under any rule.
pub const ALWAYS_LOWERABLE: [Quantity; 2] = [Quantity::Count, Quantity::Values];

/// How many runs of a scenario decide whether its further ones (`exercise::table::Check::repeated_if`) are made.
const PILOT_RUNS: u64 = 16;

/// A scenario at the limits of the contract. Its runs come last.
type Extreme<W> = Scenario<<W as World>::Setup, <W as World>::Entry>;

/// The function with which a scenario draws a schedule.
pub type Generator<W> = dyn Fn(&mut Draw) -> Schedule<<W as World>::Setup, <W as World>::Entry> + Send + Sync;

/// A promise and its scenarios, as the table of an exercise declares them.
pub struct PromiseDefinition<W: World> {
    /// The name of the promise.
    pub name: &'static str,
    /// Judges the history of each run.
    pub rule: DynRule<W::History>,
    /// The evidence without which the check has no verdict.
    pub needs: &'static [&'static str],
    /// The usual scenarios, each with the function that draws its schedules.
    pub scenarios: Vec<(Row, Box<Generator<W>>)>,
    /// The scenarios at the limits of the contract, whose runs come last.
    pub extremes: Vec<Extreme<W>>,
    /// The indices that its runs had in earlier releases.
    pub released: Released,
    /// The numbers that shrinking may lower.
    pub lowerable: Vec<Quantity>,
}

/// A promise, together with the world in which its schedules are run.
pub struct PromiseTest<W: World> {
    /// The world, which all promises of the exercise share.
    pub world: Arc<W>,
    /// The name of the promise.
    pub name: &'static str,
    /// Judges the history of each run.
    pub rule: DynRule<W::History>,
    needs: &'static [&'static str],
    numbering: Numbering,
    /// The generator of each row.
    draws: Vec<Box<Generator<W>>>,
    extremes: Vec<Extreme<W>>,
    /// The numbers that shrinking may lower.
    lowerable: Vec<Quantity>,
    /// The rules of other promises that judge these runs too.
    pub invariants: Option<Invariants<W>>,
}

/// The rules of other promises that judge the runs of a test too.
pub struct Invariants<W: World> {
    /// Each with the name of its promise.
    pub rules: Vec<(&'static str, DynRule<W::History>)>,
    /// Whether they don't apply to a schedule with this entry.
    pub is_exempt: fn(&W::Entry) -> bool,
}

impl<W: World> PromiseTest<W> {
    /// The runs of a promise. Its searches are left out.
    ///
    /// # Panics
    ///
    /// If two scenarios have the same indices.
    pub fn new(world: Arc<W>, definition: PromiseDefinition<W>) -> Self {
        let PromiseDefinition { name, rule, needs, scenarios, extremes, released, lowerable } = definition;
        let (rows, draws) = scenarios.into_iter().unzip();
        let others: Vec<_> = extremes.iter().map(|it| (it.name, it.first_index())).collect();
        PromiseTest {
            world,
            name,
            rule,
            needs,
            numbering: Numbering::new(name, rows, released, &others),
            draws,
            extremes,
            lowerable,
            invariants: None,
        }
    }

    fn extreme_at(&self, index: u64) -> Option<(&Extreme<W>, u64)> {
        self.extremes.iter().find_map(|extreme| Some((extreme, extreme.run_at(index)?)))
    }

    /// An error unless some scenario draws the run that a token names.
    pub fn validate_token(&self, token: &Token) -> Result<(), TokenError> {
        match token.schedule {
            explore::RunId::Drawn { index, .. } if !self.has_run(index) => Err(TokenError::OtherVersion),
            _ => Ok(()),
        }
    }

    /// Whether some scenario draws the run that a token names.
    pub fn has_run_of(&self, token: &Token) -> bool {
        matches!(token.schedule, explore::RunId::Drawn { index, .. } if self.has_run(index))
    }

    /// Whether a scenario, usual or extreme, draws a run with this index.
    pub fn has_run(&self, index: u64) -> bool {
        self.extreme_at(index).is_some() || self.numbering.scenario_at(index).is_some()
    }

    /// The runs that plays and extreme scenarios begin with.
    pub fn usual(&self) -> Vec<u64> {
        self.numbering.usual()
    }

    /// Picks one of the [usual](Self::usual) runs at random, and draws its schedule with a new seed.
    pub fn draw_usual(&self, random: &mut Random) -> Schedule<W::Setup, W::Entry> {
        let usual = self.usual();
        let index = usual[random.random_range(0..usual.len() as u64) as usize];
        let (position, index) = self.numbering.scenario_at(index).expect("a usual run has a row");
        self.draws[position](&mut Draw { index, random: Random::seed_from_u64(random.random()) })
    }

    fn draw_with(
        &self,
        seed: Seed,
        index: u64,
        waits_in: WaitsIn<'_, W::Setup, W::Entry>,
    ) -> Schedule<W::Setup, W::Entry> {
        let random = Random::seed_from_u64(seed.part("schedule", 0).seed());
        if let Some((extreme, index)) = self.extreme_at(index) {
            return (extreme.draw)(&mut Draw { index, random }, &|random| self.draw_usual(random), waits_in);
        }
        let (position, index) =
            self.numbering.scenario_at(index).expect("only runs that the promise knows are asked for");
        self.draws[position](&mut Draw { index, random })
    }

    /// The schedules of its runs, in all checks that they count for.
    pub fn all_schedules(&self, options: Options) -> impl Iterator<Item = Schedule<W::Setup, W::Entry>> {
        let checks: BTreeSet<&str> = self.numbering.checks().collect();
        let usual = checks.into_iter().flat_map(move |check| self.numbering.runs_of(check, options));
        let extreme = self.extremes.iter().flat_map(move |it| it.indices(it.max_runs(options)));
        usual.chain(extreme).map(move |index| self.draw(Seed::new(options.seed).part(self.name, index), index))
    }

    /// Applies the promise's rule, and then its invariants.
    pub fn judge(&self, entries: &[W::Entry], history: &W::History, evidence: &mut Evidence) -> Verdict {
        (self.rule)(history, evidence)?;
        let invariants = self.invariants.iter().filter(|it| !entries.iter().any(it.is_exempt));
        let mut rules = invariants.flat_map(|it| &it.rules);
        // As in a play, a checker may give up on many pending requests. Then its rule has no verdict.
        let mut verdict =
            |rule: &DynRule<W::History>| panics::unless_given_up(|| rule(history, evidence)).unwrap_or(Ok(()));
        rules.try_for_each(|(name, rule)| verdict(rule).map_err(|violation| violation.of_promise(name)))
    }

    /// How many runs the scenario has for the code under test. If that depends on its first runs, it makes those.
    fn runs_of_extreme(&self, extreme: &Extreme<W>, options: Options, on_progress: &mut dyn FnMut(RunProgress)) -> u64 {
        let max_runs = extreme.max_runs(options);
        let Some(needed) = extreme.only_if else { return max_runs };
        let pilot_runs = PILOT_RUNS.min(max_runs);
        let indices: Vec<u64> = extreme.indices(pilot_runs).collect();
        let has_follow_ups = false;
        let seed = extreme.seed(options.seed);
        let (_, evidence) = explore::probe(self, self.name, seed, &indices, has_follow_ups, on_progress);
        if evidence.of(needed) > 0 { max_runs } else { pilot_runs }
    }

    fn extremes_of<'a>(&'a self, check: &'a str) -> impl Iterator<Item = &'a Extreme<W>> {
        self.extremes.iter().filter(move |extreme| extreme.check == check)
    }
}

impl<W: World> Experiment for PromiseTest<W> {
    type Entry = W::Entry;
    type Setup = W::Setup;

    fn draw(&self, seed: Seed, index: u64) -> Schedule<W::Setup, W::Entry> {
        self.draw_with(seed, index, &|_| Vec::new())
    }

    fn draw_for_the_code(&self, seed: Seed, index: u64) -> Schedule<W::Setup, W::Entry> {
        self.draw_with(seed, index, &|schedule| self.world.waits(seed, schedule))
    }

    fn run(&self, seed: Seed, schedule: &Schedule<W::Setup, W::Entry>, detail: Detail) -> Trial {
        let played = match detail {
            Detail::Verdict => self.world.play_quietly(seed, schedule),
            Detail::Story => self.world.play(seed, schedule),
        };
        played.judge(|history, evidence| self.judge(&schedule.entries, history, evidence))
    }

    fn schedules(&self) -> u64 {
        self.numbering.released_count()
    }

    fn needs(&self) -> &[&'static str] {
        self.needs
    }

    fn crash(&self, schedule: &Schedule<W::Setup, W::Entry>, point: CrashPoint) -> Option<W::Entry> {
        self.world.crash(self.name, schedule, point)
    }

    fn lowered(
        &self,
        schedule: &Schedule<W::Setup, W::Entry>,
        number: Lowered,
    ) -> Option<Schedule<W::Setup, W::Entry>> {
        self.lowerable.contains(&number.what).then(|| self.world.lowered(schedule, number)).flatten()
    }

    fn place_of(&self, entry: &W::Entry, trace: &Trace) -> Option<(u64, sim::Lane)> {
        self.world.place_of(entry, trace)
    }

    fn start_ms(&self, entry: &W::Entry) -> Option<u64> {
        self.world.start_ms(entry)
    }

    fn resolved(&self, entry: &W::Entry, trace: &Trace) -> Option<Resolved> {
        self.world.resolved(entry, trace)
    }

    fn implied_faults(&self, entries: &[W::Entry], trace: &Trace) -> Vec<(u64, String)> {
        self.world.implied_faults(entries, trace)
    }

    fn is_good_example(&self, violation: &explore::Violation) -> bool {
        // That is how `Debug` prints a control character.
        self.world.shows_harm(violation) && !violation.happened.contains("\\u{")
    }

    fn with_faults_over(
        &self,
        schedule: &Schedule<W::Setup, W::Entry>,
        at_ms: u64,
    ) -> Option<Schedule<W::Setup, W::Entry>> {
        self.world.with_faults_over(schedule, at_ms)
    }

    fn digest(&self, schedule: &Schedule<W::Setup, W::Entry>) -> u32 {
        self.world.digest(schedule)
    }
}

impl<W: World> PromiseRuns for PromiseTest<W> {
    fn numbering(&self) -> &Numbering {
        &self.numbering
    }

    fn examine(
        &self,
        seed: u64,
        indices: &[u64],
        evidence: &mut Evidence,
        on_progress: &mut dyn FnMut(RunProgress),
    ) -> (Finding, u64) {
        explore::examine_schedules(self, self.name, seed, indices, evidence, on_progress)
    }

    fn examine_one(&self, seed: u64, index: u64, on_progress: &mut dyn FnMut(RunProgress)) -> Finding {
        if self.extreme_at(index).is_some() {
            return explore::examine_without_follow_ups(self, self.name, [(seed, index)].into_iter(), on_progress).0;
        }
        self.examine(seed, &[index], &mut Evidence::default(), on_progress).0
    }

    fn examine_extremes(
        &self,
        check: &str,
        options: Options,
        on_progress: &mut dyn FnMut(RunProgress),
    ) -> (Finding, u64) {
        let mut runs = Vec::new();
        for extreme in self.extremes_of(check) {
            let indices = extreme.indices(self.runs_of_extreme(extreme, options, on_progress));
            runs.extend(indices.map(|index| (extreme.seed(options.seed), index)));
        }
        explore::examine_without_follow_ups(self, self.name, runs.into_iter(), on_progress)
    }

    fn needs(&self) -> &[&'static str] {
        self.needs
    }

    fn check_of(&self, index: u64) -> Option<&'static str> {
        self.extreme_at(index).map(|(extreme, _)| extreme.check).or_else(|| self.numbering.check_of(index))
    }

    fn checks(&self) -> Vec<&'static str> {
        self.numbering.checks().chain(self.extremes.iter().map(|extreme| extreme.check)).collect()
    }

    fn probe(&self, check: &str, seed: u64, on_progress: &mut dyn FnMut(RunProgress)) -> Vec<ScenarioProbe> {
        let rows = self.numbering.scenarios_of(check).into_iter().map(|(name, indices)| (name, indices, true));
        let extremes = self.extremes_of(check).map(|it| (it.name, it.indices(it.runs).collect(), false));
        let probed = |(scenario, indices, is_usual): (_, Vec<u64>, bool)| {
            let (fails, evidence) = explore::probe(self, self.name, seed, &indices, is_usual, on_progress);
            ScenarioProbe {
                scenario,
                runs: indices.len() as u64,
                fails,
                evidence: if is_usual { evidence } else { Evidence::default() },
            }
        };
        rows.chain(extremes).map(probed).collect()
    }

    fn replay(&self, token: &Token, on_progress: &mut dyn FnMut(RunProgress)) -> Result<Finding, TokenError> {
        self.validate_token(token)?;
        if plain_values::are_wanted() {
            let edit = |entries: &mut [W::Entry]| self.world.replace_odd_values(entries.iter_mut().collect());
            return explore::replay_edited(self, token, edit, on_progress);
        }
        explore::replay(self, token, on_progress)
    }

    fn is_surely_kept(&self, token: &Token) -> bool {
        self.validate_token(token).is_ok() && explore::is_kept(self, token)
    }

    fn trace(&self, token: &Token) -> Option<Trace> {
        self.validate_token(token).ok()?;
        let (seed, schedule) = explore::plan_of(self, token).ok()?;
        Some(self.run(seed, &schedule, Detail::Story).trace)
    }

    fn generated(&self) -> Vec<Generated> {
        let extremes =
            self.extremes.iter().map(|it| Generated { scenario: Some(it.name), indices: it.indices(it.runs) });
        self.numbering.generated().into_iter().chain(extremes).collect()
    }

    fn digest(&self, seed: u64, index: u64) -> u32 {
        if self.has_run(index) { explore::digest_of(self, self.name, seed, index) } else { 0 }
    }
}
