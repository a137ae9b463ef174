//! Makes an exercise of a system.
//!
//! Two checks make the runs, one for safety and one for liveness, so that a run is made once for many conditions. Each
//! condition is also a promise without runs, under whose name it judges plays, scripts and real processes.

use std::sync::{Arc, LazyLock};

use harness::exercise::table::{self, DynRule, dyn_promise, promise, runs};
use harness::exercise::{Draw, Exercise};
use harness::processes::extremes::{Allowed, Counts};
use harness::processes::ordinary::{self, Load, Shape};
use harness::processes::triggered::Schedules;
use harness::processes::{Allow, Clients, DynPlayground, History, Menu, Run, Schedule};
use harness::serve::Service;
use send_wrapper::SendWrapper;
use sim::{NodeId, Seed};

use crate::refusals;
use crate::rules::{self, Safety};
use crate::scenarios::probe::Habits;
use crate::scenarios::scales::{self, SCALES};
use crate::scenarios::{
    self, Draft, Ending, MAX_FAULT_MS, echoes, majorities, minorities, rounds, small, starts, turns,
};
use crate::searched::Followed;
use crate::system::{Expectation, Faults, Handle, LINEARIZABLE, Mode, Own, System};
use crate::workload::{Ask, LIVENESS, SAFETY};

/// Makes the node of a real cluster.
type MakeNode = fn(&Handle) -> Box<dyn Service>;

/// Adds the requests and faults of one kind of run.
type Scenario<'a> = &'a dyn Fn(&mut Draft);

type Check = table::Check<Clients<Own>>;

/// The numbers of nodes for which the shared scenarios with extreme and triggered faults are made.
const SHARED_SIZES: std::ops::RangeInclusive<usize> = 2..=7;

/// How many times fewer runs liveness has than safety. Each of them is several times as long.
const SAFETY_RUNS_PER_LIVENESS_RUN: u64 = 4;

/// The exercise of a system. Its tokens begin with `id`.
pub(crate) fn exercise(id: &str, system: &Handle, node: Option<MakeNode>) -> Exercise {
    let mut safety = with_runs(promise(SAFETY, rules::safety, &[]), system, system.effort.runs, Ending::Brief);
    if system.size() <= small::MAX_NODES {
        let cluster = bound(system, small::cluster);
        let search =
            search::dyn_exhaustive(system.code.nodes, cluster, bound(system, Safety::new), small::settings(system));
        safety = safety.search("small", Followed::new(search, system));
    }
    let count = system.effort.runs.div_ceil(SAFETY_RUNS_PER_LIVENESS_RUN);
    let mut table =
        vec![safety, with_runs(promise(LIVENESS, rules::liveness, &[]), system, count, Ending::AfterRecovery)];
    let mut names = vec![SAFETY, LIVENESS];
    for (title, rule) in promises(system) {
        let mut name = as_name(title);
        if name.is_empty() || names.contains(&name.as_str()) {
            name = as_name(&format!("{title} promise {}", names.len() - 1));
        }
        let name: &str = name.leak();
        names.push(name);
        let idle = bound(system, idle);
        table.push(dyn_promise(name, rule, &[]).invariant().scripted("idle", runs(0), move |_| idle()));
    }
    let mut playground = DynPlayground::new(bound(system, idle));
    playground.menu = menu;
    playground.allows = allows;
    playground.limits = if system.has_ordered_links { refusals::ORDERED_LIMITS } else { refusals::LIMITS };
    playground.advice = refusals::advice;
    playground.node = node.map(|node| Arc::new(bound(system, node)) as _);
    Exercise::from_dyn_node_table("project", as_name(id).leak(), system.code.nodes, table, playground).never_five()
}

/// A function of a system as a closure for the engine. That wants one that is `Send`, but calls it only on this thread.
fn bound<T>(system: &Handle, function: fn(&Handle) -> T) -> impl Fn() -> T + Send + Sync + use<T> {
    let system = SendWrapper::new(system.clone());
    move || function(&system)
}

/// The title and the rule of each promise.
fn promises(system: &System) -> Vec<(&'static str, DynRule<History<Own>>)> {
    let rule_at = |position| -> DynRule<History<Own>> {
        Arc::new(move |history, evidence| rules::only_condition(position, history, evidence))
    };
    // One run need not have what only has to happen sometimes. But a real run is the only one of its kind.
    let is_promise = |expectation| expectation != Expectation::Sometimes || system.mode == Mode::RealProcesses;
    let conditions = system.conditions.iter().enumerate().filter(|(_, it)| is_promise(it.expectation));
    let mut promises = Vec::from_iter(conditions.map(|(position, it)| (it.name, rule_at(position))));
    if system.specification.is_some() {
        promises.push((LINEARIZABLE, Arc::new(rules::only_linearizability)));
    }
    if promises.is_empty() {
        promises.push(("No node panics", Arc::new(|_, _| Ok(()))));
    }
    promises
}

/// A text with only the characters that a token may have.
fn as_name(text: &str) -> String {
    let words =
        text.split(|letter: char| !letter.is_ascii_alphanumeric() && letter != '_').filter(|word| !word.is_empty());
    Vec::from_iter(words).join("_").to_ascii_lowercase()
}

/// Adds about this many runs.
fn with_runs(check: Check, system: &Handle, count: u64, ending: Ending) -> Check {
    /// A scenario's name, whether the system can meet it, and its runs if 1,000 are asked for.
    type Row = (&'static str, bool, u64, fn(&mut Draft));
    let has_partitions = system.faults.partitions && system.size() > 1;
    let has_minorities = has_partitions && system.size() > 2;
    let has_delays = system.faults.late_messages && system.size() > 1;
    let usual: [Row; 8] = [
        ("no_faults", true, 20, scenarios::no_faults),
        // Fewer requests come first, for a shorter story.
        ("last_of_few", ending == Ending::AfterRecovery, 400, |draft| rounds::last_request(draft, 1..=4)),
        ("last_of_many", ending == Ending::AfterRecovery, 200, |draft| rounds::last_request(draft, 5..=8)),
        ("permanent_crashes", system.faults.max_permanent_crashes > 0, 300, scenarios::permanent_crashes),
        ("any_faults", true, 120, scenarios::any_faults),
        ("rounds", true, 350, rounds::few),
        ("majorities", has_minorities, 300, majorities::few),
        ("echoes", has_delays, 60, echoes::near),
    ];
    // These come last, because their stories are long.
    let long: [Row; 8] = [
        ("brief_minorities", has_minorities, 50, minorities::brief),
        ("majority_restarts", has_minorities && system.faults.crashes, 150, majorities::with_restarts),
        ("long_minority", has_minorities, 24, minorities::long),
        ("long_partition", has_partitions, 10, scenarios::long_partition),
        ("far_echoes", has_delays, 16, echoes::far),
        ("many_requests", true, 2, scenarios::many_requests),
        ("many_rounds", true, 2, rounds::many),
        ("many_majorities", has_minorities, 2, majorities::many),
    ];
    let per_mille = |share: u64| (count * share).div_ceil(1_000);
    let mut check = check.holds_with_shorter_times();
    for (name, _, share, scenario) in usual.into_iter().filter(|(_, is_possible, ..)| *is_possible) {
        let generator = generator(system, ending);
        check = check.random(name, runs(per_mille(share)), move |draw| generator(draw, &scenario));
    }
    for (name, _, share, scenario) in long.into_iter().filter(|(_, is_possible, ..)| *is_possible) {
        let generator = generator(system, ending);
        check = check.extreme(name, per_mille(share), move |draw, _| generator(draw, &scenario));
    }
    let check = with_shared_faults(with_ordinary_load(check, system, ending, per_mille(4)), system, per_mille(80));
    with_fitted_runs(check, system, ending, count)
}

/// Adds the runs whose numbers depend on what the nodes do. A scenario without runs is added too, so that its
/// tokens replay.
///
/// They are extreme, because the shared scenarios draw from all usual ones, and one more would change their tokens.
fn with_fitted_runs(check: Check, system: &Handle, ending: Ending, count: u64) -> Check {
    let Faults { partitions, late_messages, crashes, pauses, max_permanent_crashes, .. } = system.faults;
    let has_faults = partitions || late_messages || crashes || pauses || max_permanent_crashes > 0;
    // Only a check makes runs, so nothing else needs a probe.
    let count = if system.mode == Mode::Check && has_faults { count } else { 0 };
    let habits = if count > 0 { Habits::of(system) } else { Habits::default() };
    // Nodes that fall silent may decide only once, and their starts cost little.
    let starts = if habits.fall_silent { count * 6 } else { count }.div_ceil(10);
    let turns = if habits.fall_silent { count * 5 } else { count * 9 }.div_ceil(10);
    let generate = generator(system, ending);
    let check = check.extreme("rough_start", starts, move |draw, _| {
        let index = draw.index;
        generate(draw, &|draft| starts::rough(draft, index))
    });
    let shares = scales::share_out(turns, &habits, system.size(), system.effort.run_length_ms);
    SCALES.into_iter().zip(shares).fold(check, |check, ((name, timeout_ms), share)| {
        let generate = generator(system, ending);
        check.extreme(name, share, move |draw, _| {
            let index = draw.index;
            generate(draw, &|draft| turns::at_scale(draft, index, timeout_ms))
        })
    })
}

/// Adds so many runs of each ordinary situation that the system can meet.
fn with_ordinary_load(check: Check, system: &Handle, ending: Ending, count: u64) -> Check {
    const MAX_REQUESTS: u64 = 200;
    if system.requests.is_empty() {
        return check;
    }
    let nodes = vec![system.size()].leak();
    let deadline_ms = system.effort.run_length_ms;
    let load = Load { nodes, from_ms: 0, until_ms: 5 * deadline_ms, max_requests: MAX_REQUESTS, deadline_ms };
    let shapes: [(&str, bool, Shape); 4] = [
        ("steady_stream", true, ordinary::steady_stream),
        ("second_key", true, ordinary::second_key),
        ("alternating_keys", true, ordinary::alternating_keys),
        ("old_request", system.retry_ms.is_some(), ordinary::old_request),
    ];
    shapes.into_iter().filter(|(_, is_possible, _)| *is_possible).fold(check, |check, (name, _, shape)| {
        let generator = generator(system, ending);
        check.extreme(name, count, move |draw, _| {
            let (_, turns) = ordinary::turns(&load, draw, shape);
            generator(draw, &|draft| scenarios::ordinary(draft, &turns))
        })
    })
}

/// Draws the schedules of a system, each with a scenario.
fn generator(
    system: &Handle,
    ending: Ending,
) -> impl Fn(&mut Draw, Scenario<'_>) -> Schedule<Own> + Send + Sync + use<> {
    let system = bound(system, Handle::clone);
    move |draw, scenario| {
        let system = system();
        let mut draft = Draft::new(&system, &mut draw.random);
        scenario(&mut draft);
        draft.finish(ending)
    }
}

/// Adds the extreme faults that all exercises share, and about so many runs with faults that wait for a message.
fn with_shared_faults(check: Check, system: &System, count: u64) -> Check {
    let faults = &system.faults;
    if !SHARED_SIZES.contains(&system.size())
        || !(faults.partitions || faults.late_messages || faults.crashes || faults.pauses)
    {
        return check;
    }
    let limit = |is_allowed| if is_allowed { u64::MAX } else { 0 };
    let allowed = Allowed {
        loss: faults.partitions,
        duplication: system.has_duplicates(),
        delay_ms: limit(faults.late_messages),
        pause_ms: limit(faults.pauses),
        crashes: limit(faults.crashes),
        ..Allowed::within(MAX_FAULT_MS / 4 + 2 * system.effort.run_length_ms + system.effort.recovery_ms)
    };
    let few = count.div_ceil(16);
    let bad_network = if faults.partitions || faults.late_messages { few } else { 0 };
    let counts = Counts { repeated: few, longest: few, any_lengths: few, bad_network };
    let check = check.extremes(&allowed, counts).triggered(&allowed, count, Schedules::Own);
    if faults.crashes { check.restarts(&allowed, few, Schedules::Own) } else { check }
}

fn idle(system: &Handle) -> Schedule<Own> {
    Schedule::<Own> { setup: Run::with(system.size(), 0, 0, system.clone()), entries: Vec::new() }
}

fn menu(menu: &Menu<'_, Own>) -> Vec<(&'static str, Ask)> {
    let system = &menu.start.setup.extra;
    let number = menu.fresh().into();
    let random = &mut Seed::new(number).stream("menu");
    let kinds = system.requests.iter().enumerate().filter(|(_, kind)| kind.nodes.contains(&menu.node));
    kinds.map(|(position, kind)| (kind.name, Ask::of(system.request(position, number, random)))).collect()
}

fn allows(schedule: &Schedule<Own>, node: NodeId) -> &'static [Allow] {
    /// The playground asks for a static list. Each bit of an index here stands for one of [`Allow::ALL`].
    static SUBSETS: LazyLock<Vec<Vec<Allow>>> = LazyLock::new(|| {
        let subset =
            |bits: usize| (0..).zip(Allow::ALL).filter(|(bit, _)| bits >> bit & 1 == 1).map(|(_, it)| *it).collect();
        (0..1 << Allow::ALL.len()).map(subset).collect()
    });
    let system = &schedule.setup.extra;
    let faults = &system.faults;
    // A load restarts each real process that it kills.
    let may_stay_down = faults.max_permanent_crashes > 0 && system.mode != Mode::RealProcesses;
    let is_allowed = |allow: &Allow| match allow {
        Allow::Loss => faults.partitions,
        Allow::Delay => faults.late_messages,
        Allow::Duplication => system.has_duplicates(),
        Allow::Crash => (faults.crashes || may_stay_down) && !faults.never_crashing.contains(&node),
        Allow::Pause => faults.pauses,
        // Otherwise monotonic clocks keep pace with each other, so that a lease can be correct.
        Allow::EarlyTimer => faults.early_timers.get(),
        _ => false,
    };
    &SUBSETS[(0..).zip(Allow::ALL).map(|(bit, allow)| usize::from(is_allowed(allow)) << bit).sum::<usize>()]
}
