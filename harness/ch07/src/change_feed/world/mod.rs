//! The clients that write to the log, the applications that watch it, and the playground.
//!
//! The first nodes of a run are its replicas. Then come the watchers, and the last node is the log.
//!
//! - `protocol`: the inputs, outputs and views of the nodes.
//! - `machine`: the process that runs a node of any kind.
//! - `feed`: the checker's copy of the log and the watches.
//! - `short_runs`: which shortened runs the contract allows.

pub mod feed;
pub mod machine;
pub mod protocol;
mod short_runs;

use std::collections::BTreeMap;
use std::fmt;

use harness::NodeId;
use harness::processes::{
    Allow, Entry, Fact, History, Menu, Playground, Run, Schedule, Shrinking, Stages, Step, Tally, TimedFact, Workload,
};
use harness::simulation::{Timeline, n};
use protocol::{AMPLE_CREDIT, Input, Output, Place, View, describe_watch};
use serde::Serialize;
use shared_log::Group;
use sim::Protocol;
use sim::choice::mix;
use sim::picture::{Cell, Colour, Part};

use super::contract::{Change, Command, Config, Event, Request, Revision};

/// The length of a value that a story can show.
pub const SHORT_BYTES: usize = 2;

/// The types of this contract.
pub struct Watching;

impl Protocol for Watching {
    type Config = Place;
    type Input = Input;
    type Output = Output;
    type View = View;
    type Wire = ();

    fn picture(view: &View) -> Vec<Part> {
        let cell = |revision: &Revision| Cell { text: format!("r{revision}"), term: None };
        match view {
            View::Replica { handed } => vec![Part::role("Replica", Colour::Blue), Part::value("revision", handed)],
            View::Watcher { delivered } => {
                vec![Part::role("Watcher", Colour::Violet), Part::cells("delivered", 0, delivered, cell)]
            }
            View::Log { last } => vec![Part::role("Log", Colour::Gold), Part::value("revision", last)],
        }
    }
}

/// The kind of a node.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Role {
    Replica,
    Watcher,
    Log,
}

impl Role {
    pub fn of(node: NodeId, run: &Run<usize>) -> Role {
        match node.index() {
            index if index + 1 == run.nodes => Role::Log,
            index if index < run.extra => Role::Replica,
            _ => Role::Watcher,
        }
    }
}

/// Which offset an application stores, and so where it resumes after a crash.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub enum Stores {
    /// That of each change. It ignores progress notices.
    Changes,
    /// That of each event.
    Events,
    /// None, so it gets the same changes again.
    Nothing,
}

/// An entry of a schedule that is no fault.
#[derive(Clone, Debug, Serialize)]
pub enum Ask {
    /// At the log: a client puts a value of this many bytes under this key.
    Put(String, usize),
    /// At the log: a client deletes this key.
    Delete(String),
    /// At the log: a client compacts all but this many revisions.
    Compact(u64),
    /// At a watcher: its application begins a watch, and another whenever a crash or a gap has ended the last.
    Watch {
        /// The prefix of each watch.
        prefix: String,
        /// Where the first watch begins.
        after: Revision,
        /// The credit with which each watch begins.
        credit: u64,
        /// Where a watch begins after a crash.
        stores: Stores,
    },
    /// At a watcher: its application grants this much credit.
    Grant(u64),
    /// At a replica or a watcher: its size is measured.
    Measure,
    /// At a replica: for the whole run, it is handed entries up to this many milliseconds late.
    Lag(u64),
}

impl fmt::Display for Ask {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Ask::Put(key, SHORT_BYTES) => write!(out, "is asked to put {key}"),
            Ask::Put(key, bytes) => write!(out, "is asked to put {bytes} bytes under {key}"),
            Ask::Delete(key) => write!(out, "is asked to delete {key}"),
            Ask::Compact(0) => out.write_str("is asked to compact all revisions"),
            Ask::Compact(left) => write!(out, "is asked to compact all revisions but the last {left}"),
            Ask::Watch { prefix, after, credit, .. } => describe_watch(prefix, *after, *credit).fmt(out),
            Ask::Grant(credit) => Input::Request(Request::Grant(*credit)).fmt(out),
            Ask::Measure => Input::Measure.fmt(out),
            Ask::Lag(ms) => write!(out, "is handed entries up to {ms} ms after it knows that they are committed,"),
        }
    }
}

/// What the clients and the applications know.
#[derive(Default)]
struct Clients {
    last: Revision,
    commands: u64,
    applications: BTreeMap<NodeId, Application>,
}

/// The application of one watcher. Its offsets survive a crash.
#[derive(Clone, Copy, Default)]
struct Application {
    is_down: bool,
    is_watching: bool,
    last_change: Revision,
    last_notice: Revision,
    last_gap: Revision,
}

impl Application {
    fn offset(self, stores: Stores) -> Revision {
        self.last_gap.max(match stores {
            Stores::Changes => self.last_change,
            Stores::Events => self.last_change.max(self.last_notice),
            Stores::Nothing => 0,
        })
    }
}

impl Tally<Watching> for Clients {
    fn see(&mut self, observed: &TimedFact<Watching>) {
        let application = self.applications.entry(observed.node).or_default();
        match observed.fact {
            Fact::Request(Input::Commit(_)) => self.commands += 1,
            Fact::Request(Input::Request(Request::Watch { .. })) => application.is_watching = true,
            Fact::Output(Output::Committed(revision, _)) => self.last = revision,
            Fact::Output(Output::Event(Event::Changed(revision, _))) => application.last_change = revision,
            Fact::Output(Output::Event(Event::Progress(revision))) => application.last_notice = revision,
            Fact::Output(Output::Event(Event::Compacted(last_gap))) => {
                // A gap that is false for certain ends nothing, or the same two events could repeat at one instant.
                let is_watching = last_gap <= application.last_gap || last_gap > self.last;
                *application = Application { is_watching, last_gap, ..*application };
            }
            Fact::Crashed => *application = Application { is_down: true, is_watching: false, ..*application },
            Fact::Shows(_) => application.is_down = false,
            _ => {}
        }
    }
}

/// A letter of the value that the command with this number writes. Tokens depend on these values, so this has
/// arithmetic of its own.
fn letter_of_value(command: u64, position: u64) -> char {
    const MULTIPLIER: u64 = 0x517c_c1b7_2722_0a95;
    let hash = (command.wrapping_mul(MULTIPLIER).rotate_left(5) ^ position).wrapping_mul(MULTIPLIER);
    char::from(b'a' + (mix(hash) % 26) as u8)
}

impl Clients {
    fn step(&self, ask: &Ask, node: NodeId, role: Role) -> Step<Watching> {
        let application = self.applications.get(&node).copied().unwrap_or_default();
        let commit = |command| Step::Ask(Input::Commit(command));
        match (role, ask.clone()) {
            (Role::Log, Ask::Put(key, bytes)) => {
                let letter = |position| letter_of_value(self.commands, position);
                commit(Command::Write(Change { key, value: Some((0..bytes as u64).map(letter).collect()) }))
            }
            (Role::Log, Ask::Delete(key)) => commit(Command::Write(Change { key, value: None })),
            (Role::Log, Ask::Compact(left)) if left < self.last => {
                commit(Command::Compact { through: self.last - left })
            }
            (Role::Watcher, Ask::Watch { .. }) if application.is_down || application.is_watching => Step::Wait,
            (Role::Watcher, Ask::Watch { prefix, after, credit, stores }) => {
                let after = after.max(application.offset(stores));
                Step::Repeat { at_ms: 0, node, request: Input::Request(Request::Watch { prefix, after, credit }) }
            }
            (Role::Watcher, Ask::Grant(credit)) => Step::Ask(Input::Request(Request::Grant(credit))),
            (Role::Replica | Role::Watcher, Ask::Measure) => Step::Ask(Input::Measure),
            _ => Step::Skip,
        }
    }
}

impl Workload for Watching {
    type Ask = Ask;
    /// The number of replicas.
    type Extra = usize;

    harness::workload_defaults!(ASK_DATA, SOURCE);

    const SHRINKING: Shrinking = Shrinking::BASIC.fewer_repetitions().shorter_faults();

    fn weighs_messages(_: &harness::processes::Run<Self::Extra>) -> bool {
        true
    }

    const SHORT_RUNS: Option<Stages> = Some(crate::stages_of::change_feed());

    fn allows_short_run(history: &History<Self>, stage: usize) -> bool {
        short_runs::allows(history, stage)
    }

    fn max_events(_: &Run<usize>) -> u64 {
        // The contract allows about 70,000 messages in the longest run. Each may arrive twice, and have a timer.
        300_000
    }

    fn step(ask: &Ask, node: NodeId, history: &History<Watching>) -> Step<Watching> {
        history.tally(|clients: &Clients| clients.step(ask, node, Role::of(node, &history.run)))
    }

    fn configs(schedule: &Schedule<Watching>) -> Vec<Place> {
        let run = &schedule.setup;
        let replicas: Vec<NodeId> = (0..run.extra).map(NodeId::new).collect();
        let group =
            Group { members: replicas.clone(), keeper: Some(NodeId::new(run.nodes - 1)), lag_ms: 0, slack_ms: 0 };
        let place = |node| match Role::of(node, run) {
            Role::Replica => Place::Replica(shared_log::Config { group: group.clone(), replica: Some(()) }),
            Role::Watcher => Place::Watcher(Config { replicas: replicas.clone() }),
            Role::Log => Place::Log(group.clone()),
        };
        let mut places: Vec<Place> = (0..run.nodes).map(NodeId::new).map(place).collect();
        for entry in &schedule.entries {
            if let Entry::Ask { node, ask: Ask::Lag(lag_ms), .. } = entry
                && let Place::Replica(config) = &mut places[node.index()]
            {
                config.group.lag_ms = *lag_ms;
            }
        }
        places
    }

    fn role(schedule: &Schedule<Watching>, node: NodeId) -> &'static str {
        match Role::of(node, &schedule.setup) {
            Role::Replica => "",
            Role::Watcher => "watcher",
            Role::Log => "(log)",
        }
    }
}

/// A playground with two replicas. n3 watches `a/`. n4 watches all keys, but its application is slow.
pub fn playground() -> Playground<Watching> {
    Playground {
        menu,
        allows: |start, node| match Role::of(node, &start.setup) {
            Role::Replica | Role::Watcher => Allow::ALL_BUT_TIMERS,
            Role::Log => Allow::NETWORK,
        },
        limits: "The node that keeps the log never fails. No timer fires early, because the log's leader has a lease.",
        ..Playground::new(playground_start)
    }
}

fn playground_start() -> Schedule<Watching> {
    let replicas = 2;
    let watch = |prefix: &str, credit| Ask::Watch { prefix: prefix.into(), after: 0, credit, stores: Stores::Events };
    let mut timeline = Timeline::<Watching>::new(5, replicas);
    timeline.at_ms(1).ask(n(3), watch("a/", AMPLE_CREDIT));
    timeline.at_ms(1).ask(n(4), watch("", 1));
    timeline.at_ms(0).end_faults();
    timeline.end_at_ms(0)
}

fn menu(menu: &Menu<'_, Watching>) -> Vec<(&'static str, Ask)> {
    match Role::of(menu.node, &menu.start.setup) {
        Role::Replica => Vec::new(),
        Role::Watcher => vec![("grant a credit of 2", Ask::Grant(2))],
        Role::Log => vec![
            ("put a/x", Ask::Put("a/x".into(), SHORT_BYTES)),
            ("put b/y", Ask::Put("b/y".into(), SHORT_BYTES)),
            ("delete a/x", Ask::Delete("a/x".into())),
            ("compact all but the last revision", Ask::Compact(1)),
        ],
    }
}
