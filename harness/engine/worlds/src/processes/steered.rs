//! Plays the schedules of [`Clients`] with a player's moves. The code that needs no protocol types is in
//! `exercise::play`.

use std::collections::BTreeSet;
use std::ops::RangeInclusive;
use std::sync::Arc;

use explore::data::{self, AsData};
use explore::{Detail, Evidence, Token, TokenError, Trial, Verdict};
use report::play::{Act, DownLinks, Move};
use runtime::panics;
use sim::codec::Codec;
use sim::trigger::Trigger;
use sim::{NodeId, Seed, World};
use tell::short_run::Stages;
use tell::short_run::script::{Breach, CallList};

use super::clients::Clients;
use super::cluster::{self, Cluster};
use super::deadline::Deadline;
use super::move_recorder::{MoveRecorder, request_entry};
use super::play_bounds::PlayBounds;
use super::playable::{Aim, Playable, Start, Steered};
use super::playground::{Allow, DynPlayground, Menu, verdict_of};
use super::printed::{self, Printed};
use super::schedule::Entry;
use super::scripted::Scripted;
use super::steps;
use super::workload::{History, Schedule, Step, Workload};
use crate::promise::promise_test::PromiseTest;
use crate::promise::trigger_world::{self, TriggerWorld};
use crate::promise::world::Rule;

/// Everything that a play needs of an exercise: its nodes, its promises, and the moves that it allows.
pub struct Steerable<X: Workload> {
    /// The world in which the moves are played.
    pub clients: Clients<X>,
    /// The promises of the exercise, each with its rule and its runs.
    pub tests: Vec<Arc<PromiseTest<Clients<X>>>>,
    /// The runs with triggered faults of some of those promises.
    pub triggered: Vec<Arc<PromiseTest<TriggerWorld<Clients<X>>>>>,
    /// How a play starts, what a player may do, and what is judged then.
    pub playground: DynPlayground<X>,
    /// The promises that something happens in time after the last move, by name.
    pub deadlines: Vec<(&'static str, DeadlineRule<X>)>,
}

/// A deadline, and the rule that is applied then.
type DeadlineRule<X> = (Deadline, Rule<History<X>>);

impl<X: Workload> Steerable<X> {
    fn test(&self, promise: &str) -> Option<&PromiseTest<Clients<X>>> {
        self.tests.iter().find(|test| test.name == promise).map(Arc::as_ref)
    }
}

impl<X: Workload> Playable for Steerable<X> {
    fn start(&self, token: Option<&Token>) -> Result<Box<dyn Start + '_>, TokenError> {
        let Some(token) = token else {
            let seed = Seed::new(report::DEFAULT_SEED);
            let schedule = (self.playground.start)();
            return Ok(Box::new(StartSchedule {
                of: self,
                seed,
                schedule,
                triggers: Vec::new(),
                has_triggered_rules: false,
                rule: None,
            }));
        };
        if let Some(test) = self.triggered.iter().find(|test| test.name == token.check && test.has_run_of(token)) {
            let (seed, with_triggers) = explore::plan_of(&**test, token)?;
            let (schedule, triggers) = trigger_world::split_triggers(&with_triggers);
            let rule: BoxedRule<'_, X> =
                Box::new(move |history, evidence| test.judge(&with_triggers.entries, history, evidence));
            return Ok(Box::new(StartSchedule {
                of: self,
                seed,
                schedule,
                triggers,
                has_triggered_rules: true,
                rule: Some(rule),
            }));
        }
        let test = self.test(&token.check).ok_or(TokenError::NoNodes)?;
        test.validate_token(token)?;
        let (seed, schedule) = explore::plan_of(test, token)?;
        Ok(Box::new(StartSchedule {
            of: self,
            seed,
            schedule,
            triggers: Vec::new(),
            has_triggered_rules: false,
            rule: Some(Box::new(&*test.rule)),
        }))
    }

    fn promises(&self) -> Vec<(&'static str, u64)> {
        self.tests.iter().map(|test| (test.name, test.usual().len() as u64)).filter(|(_, runs)| *runs > 0).collect()
    }

    fn drawn(&self, promise: &str, seed: u64, index: u64) -> (explore::RunId, usize) {
        let test = self.test(promise).expect("it is one of the promises");
        explore::run_id_of(test, promise, seed, test.usual()[index as usize])
    }

    fn judged(&self) -> Vec<&'static str> {
        self.playground.promises.iter().map(|(name, _)| *name).collect()
    }

    fn deadlines(&self) -> Vec<(&'static str, Deadline)> {
        self.deadlines.iter().map(|(name, (deadline, _))| (*name, *deadline)).collect()
    }

    fn short_runs(&self) -> Option<(Stages, &'static [usize])> {
        Some((X::SHORT_RUNS?, X::SHRINKING.cluster_sizes))
    }

    fn limits(&self) -> &'static str {
        self.playground.limits
    }

    fn is_project(&self) -> bool {
        X::IS_PROJECT
    }
}

/// A schedule that a play begins with.
struct StartSchedule<'a, X: Workload> {
    of: &'a Steerable<X>,
    seed: Seed,
    schedule: Schedule<X>,
    triggers: Vec<Trigger>,
    /// Whether it is one of the runs with triggered faults, which more rules judge.
    has_triggered_rules: bool,
    /// The rule that judges the schedule in the check that has generated it.
    rule: Option<BoxedRule<'a, X>>,
}

type BoxedRule<'a, X> = Box<dyn Fn(&History<X>, &mut Evidence) -> Verdict + 'a>;

impl<X: Workload> StartSchedule<'_, X> {
    /// Nodes get the configuration that they would get without moves, so no move changes the beginning.
    fn world(&self) -> World<X> {
        let clients = &self.of.clients;
        let mut world = World::new(clients.setup(&self.schedule, self.seed), clients.host(&self.schedule));
        self.triggers.iter().for_each(|trigger| world.arm(trigger.clone()));
        // The first call starts the recording of the links that are down.
        world.cuts();
        world
    }

    fn menu(&self, node: NodeId, earlier: &[X::Ask]) -> Vec<(&'static str, X::Ask)> {
        (self.of.playground.menu)(&Menu { start: &self.schedule, node, earlier })
    }

    /// An entry for each request among the moves.
    fn requests(&self, moves: &[Move]) -> Vec<Entry<X::Ask>> {
        let mut asks = Vec::new();
        let mut entries = Vec::new();
        for Move { at_us, act } in moves {
            let Act::Ask { node, item } = *act else { continue };
            let node = NodeId::new(node.into());
            let (_, ask) = self.menu(node, &asks).swap_remove(item as usize);
            asks.push(ask.clone());
            entries.push(request_entry(node, ask, *at_us));
        }
        entries
    }

    fn asks(&self, moves: &[Move]) -> Vec<X::Ask> {
        let ask = |entry| if let Entry::Ask { ask, .. } = entry { Some(ask) } else { None };
        self.requests(moves).into_iter().filter_map(ask).collect()
    }

    /// Makes each move at its time, and records its result. That is the index of its first event, or why it had no
    /// effect. `aim` may rewrite a move just before it is made, given the acts that are possible then.
    fn record(
        &self,
        requests: &[Entry<X::Ask>],
        (moves, until_us, mut aim): (&mut [Move], u64, Option<Aim<'_>>),
        world: &mut World<X>,
        effects: &mut Vec<Result<u32, String>>,
    ) -> History<X> {
        let mut recorder = MoveRecorder::begin(&self.of.playground, &self.schedule, requests.iter().cloned(), world);
        let mut last_move_us = None;
        for Move { at_us, act } in moves.iter_mut().take_while(|made| made.at_us <= until_us) {
            recorder.run_until(*at_us, world, |_| false);
            if world.stopped().is_some() {
                break;
            }
            if let Some(aim) = &mut aim {
                aim(act, world.possible_acts());
            }
            last_move_us = last_move_us.max(Some(*at_us));
            // Record this before the move is made, because the code may panic at once.
            effects.push(Ok(world.events()));
            let result = match act {
                Act::Ask { .. } => recorder.make_next_request(world),
                act => recorder.act(act, world),
            };
            if let (Err(why), Some(effect)) = (result, effects.last_mut()) {
                *effect = Err(why);
            }
        }
        recorder.run_until(until_us, world, |_| false);
        recorder.finish(last_move_us, world)
    }
}

/// The index of the text that shares the most words with `wanted`, and has the fewest others.
fn most_like(wanted: &str, texts: Vec<String>) -> Option<u32> {
    let words = |text: &str| -> BTreeSet<String> { text.split(|c: char| !c.is_alphabetic()).map(Into::into).collect() };
    let wanted = words(wanted);
    (0..).zip(texts).min_by_key(|(_, text)| words(text).symmetric_difference(&wanted).count()).map(|(item, _)| item)
}

impl<X: Workload> Start for StartSchedule<'_, X> {
    fn entries(&self) -> Vec<String> {
        let triggers = self.triggers.iter().map(ToString::to_string);
        self.schedule.entries.iter().map(|entry| steps::planned(entry, X::reworded)).chain(triggers).collect()
    }

    fn digest(&self) -> u32 {
        let item = |(_, ask): &(_, X::Ask)| data::digest(&AsData(ask, X::ASK_DATA));
        let menu = |node| self.menu(NodeId::new(node), &[]).iter().map(item).collect();
        let menus: Vec<Vec<u32>> = (0..self.schedule.setup.nodes).map(menu).collect();
        data::digest(&(self.of.clients.digest(&self.schedule), menus))
    }

    fn end_ms(&self) -> u64 {
        self.schedule.setup.end_ms
    }

    fn nodes(&self) -> Vec<(&'static [Allow], Vec<&'static str>)> {
        let node = |node| {
            let menu = self.menu(node, &[]).into_iter().map(|(words, _)| words).collect();
            ((self.of.playground.allows)(&self.schedule, node), menu)
        };
        (0..self.schedule.setup.nodes).map(NodeId::new).map(node).collect()
    }

    fn advice(&self, act: &Act, node: NodeId) -> Option<String> {
        (self.of.playground.advice)(&self.schedule, act, node)
    }

    fn bounds(&self) -> PlayBounds {
        X::PLAY_BOUNDS
    }

    fn max_crashes(&self, node: NodeId) -> u64 {
        X::most_crashes(&self.schedule.setup, node)
    }

    fn printed(&self, moves: &[Move]) -> Option<Printed> {
        explore::not_in_a_browser!();
        if self.has_triggered_rules {
            return None;
        }
        let asks = self.asks(moves);
        let mut sorted = self.schedule.clone();
        sorted.entries.sort_by_key(printed::planned_ms);
        // The order of the entries decides which of two events at the same instant comes first.
        let run = |schedule| cluster::play(&self.of.clients, self.seed, schedule, Vec::new(), Detail::Story);
        let fingerprint = |schedule| run(schedule).judge(|_, _| Ok(())).trace.fingerprint();
        let is_the_same = fingerprint(&sorted) == fingerprint(&self.schedule);
        let schedule = if is_the_same { &sorted } else { &self.schedule };
        Printed::of::<X>(self.seed.seed(), schedule, &(self.of.playground.start)(), &asks)
    }

    fn run_script(&self, script: &CallList, detail: Detail) -> Option<Breach> {
        explore::not_in_a_browser!();
        let Steerable { clients, playground, .. } = self.of;
        Scripted { clients, playground, schedule: &self.schedule }.run(script, detail)
    }

    fn item_like(&self, earlier: &[Move], node: NodeId, request: &[u8]) -> Option<u32> {
        let wanted = X::Input::from_bytes(request)?.to_string();
        let history = History::new(self.schedule.setup.clone());
        let text = |(_, ask): (_, X::Ask)| match X::step(&ask, node, &history) {
            Step::Ask(request) | Step::At(_, request) | Step::Repeat { request, .. } => request.to_string(),
            Step::Lie(_) | Step::Wait | Step::Skip => String::new(),
        };
        most_like(&wanted, self.menu(node, &self.asks(earlier)).into_iter().map(text).collect())
    }

    fn check(&self) -> (Trial, Vec<DownLinks>) {
        let mut world = self.world();
        let played = cluster::play_in(&self.of.clients, &self.schedule, &mut world);
        (played.judge(self.rule.as_ref().expect("a check has drawn it")), world.cuts().to_vec())
    }

    fn run(&self, moves: &mut [Move], until_us: u64, aim: Option<Aim<'_>>, judging: &mut dyn FnMut()) -> Steered {
        let requests = self.requests(moves);
        let mut world = self.world();
        let mut effects = Vec::new();
        let (history, panics) =
            panics::watch(|| self.record(&requests, (&mut *moves, until_us, aim), &mut world, &mut effects));
        judging();
        let stopped = world.stopped().map(|stop| cluster::violation_of_stop(stop).happened);
        let mut verdicts = Vec::new();
        if let Some(history) = history.filter(|_| stopped.is_none() && panics.is_empty()) {
            for (name, rule) in &self.of.playground.promises {
                // A player can have more requests pending at once than a checker can handle. Then there is no verdict.
                let verdict = panics::unless_rule_panics(|| verdict_of(rule, &history)).flatten();
                verdicts.extend(verdict.map(|verdict| (*name, verdict)));
            }
        }
        let mut requests = requests.iter();
        let words = moves.iter().map(|made| match &made.act {
            Act::Ask { .. } => steps::without_time(requests.next().expect("each request has an entry"), X::reworded),
            act => sim::describe_act(act),
        });
        Steered {
            words: words.collect(),
            effects,
            cuts: world.cuts().to_vec(),
            until_us: world.now_us(),
            trace: world.take_trace_without_states(),
            panic: panics.into_iter().next(),
            stopped,
            verdicts,
            excess: None,
        }
    }

    fn judge_deadline(
        &self,
        check: &str,
        moves: &mut [Move],
        quiet_period_us: RangeInclusive<u64>,
        judging: &mut dyn FnMut(),
    ) -> Verdict {
        let (_, (_, rule)) = self.of.deadlines.iter().find(|(name, _)| *name == check).expect("it has a deadline");
        let requests = self.requests(moves);
        let mut world = self.world();
        let (history, panics) = panics::watch(|| {
            self.record(&requests, (moves, *quiet_period_us.end(), None), &mut world, &mut Vec::new())
        });
        judging();
        // No deadline applies while a link is down or a node is paused, nor to a run that was cut short.
        let is_cut = world.cuts().last().is_some_and(|down| !down.links.is_empty());
        let is_paused = world.possible_acts().iter().any(|act| matches!(act, Act::Resume { .. }));
        let is_stable = !is_cut && !is_paused && panics.is_empty() && world.stopped().is_none();
        let Some(mut history) = history.filter(|_| is_stable) else { return Ok(()) };
        history.run.heal_ms = quiet_period_us.start() / 1_000;
        history.is_steered = true;
        // A rule may rely on invariants that the code has broken. The violation of those is the verdict then.
        panics::unless_rule_panics(|| rule(&history, &mut Evidence::default())).unwrap_or(Ok(()))
    }
}
