//! The simulated environment of shard migration: clients, the controller, and the interactive playground.
//!
//! Each group is one node. A schedule lists only the changes of owners. This file derives the assignments from them,
//! and when each group gets them as an `Input::News`.
//!
//! The term *assignment* is defined in `shard_migration/mod.rs`.

use std::borrow::Cow;
use std::collections::BTreeSet;
use std::fmt;
use std::ops::Range;

use harness::NodeId;
use harness::processes::answer_kinds::{AnswerKinds, Id, Kind, Scope, Wanted};
use harness::processes::{
    Act, Aimed, Allow, Entry, Fact, History, Loss, Menu, Playground, Run, Schedule, Shrinking, Stages, Step, Who,
    Workload,
};
use render::explain::{list_in_words, thousands};
use serde::{Deserialize, Serialize};
use sim::picture::Part;
use sim::{Protocol, Tone};
use store::retrying::{self, RETRY_MS, Reply, RetryingWorkload};
use store::{Assignment, Operation, Request, RequestId, Shard, shard_of};

use super::contract::{Answer, Input, LATE_MS, Outcome, PATIENCE_MS, ShardMigration};

/// All keys, at least one in each shard. The first and the last key are in the same shard.
pub const KEYS: [&str; 9] = ["a", "b", "c", "d", "e", "f", "g", "h", "seats=12; row=3; of the late show on Saturday"];

/// How many keys the contract allows in a run.
pub const MAX_KEYS: usize = 100;

/// The observable state of a group: the shards that it serves, a bit for each.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct View(pub u8);

impl View {
    /// The view of this group.
    pub fn of<G: ShardMigration>(group: &G) -> Self {
        View(Shard::all().filter(|shard| group.serves(*shard)).fold(0, |all, shard| all | 1 << shard.0))
    }

    /// Whether the group serves this shard.
    pub fn serves(self, shard: Shard) -> bool {
        self.0 >> shard.0 & 1 == 1
    }

    /// All shards whose bit is set, in words.
    pub fn in_words(self) -> String {
        let shards: Vec<u8> = Shard::all().filter(|shard| self.serves(*shard)).map(|shard| shard.0).collect();
        format!("{} {}", if shards.len() == 1 { "shard" } else { "shards" }, list_in_words(&shards))
    }
}

/// Groups, their clients and the controller.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct Moving;

impl Protocol for Moving {
    type Config = ();
    type Input = Input;
    type Output = Answer;
    type View = View;
    type Wire = ();

    fn addressee(output: &Answer) -> Option<usize> {
        usize::from(output.id.client).checked_sub(1).filter(|client| *client < Moving::CLIENTS.len())
    }

    /// The changes between two views that a failure report mentions.
    fn news(before: Option<&View>, now: &View) -> Vec<(Tone, String)> {
        let before = before.copied().unwrap_or_default();
        let new = View(now.0 & !before.0);
        let gone = View(before.0 & !now.0);
        let new = (new.0 > 0).then(|| (Tone::Good, format!("serves {}", new.in_words())));
        let gone = (gone.0 > 0).then(|| (Tone::Plain, format!("no longer serves {}", gone.in_words())));
        new.into_iter().chain(gone).collect()
    }

    fn picture(view: &View) -> Vec<Part> {
        vec![Part::ring("serves", Shard::all().map(|shard| view.serves(shard)))]
    }
}

sim::codec!(Input, Answer, View);

/// A step of a client or the controller in a schedule. It concerns one group.
#[derive(Clone, Debug, Serialize)]
pub enum Event {
    /// A client sends the group a request.
    Ask(Request),
    /// A copy of an old request arrives, which was in flight all the time.
    Late(Request),
    /// The controller assigns this shard to the group. Shards that are assigned at the same time form one assignment.
    Own(Shard),
    /// All shards go to the group, and 15 ms later to the next group. This repeats the given number of times.
    Exchange(u64),
    /// This many assignments come that change nothing.
    Same(u32),
    /// The group hears nothing from the controller for this many milliseconds.
    Deaf(u64),
    /// The group is told what it should know by now: the assignments whose time has come, in milliseconds. This is
    /// implicit in every schedule.
    Hear {
        /// All assignments, with their times.
        all: Vec<(u64, Assignment<NodeId>)>,
        /// Whether the group is told again whenever it has forgotten them.
        again: bool,
    },
}

impl fmt::Display for Event {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Event::Ask(request) => request.fmt(out),
            Event::Late(request) => write!(out, "{request}, once more"),
            Event::Own(shard) => write!(out, "is assigned {shard}"),
            Event::Exchange(1) => out.write_str("is assigned all shards, and then the next group is,"),
            Event::Exchange(times) => {
                write!(out, "is assigned all shards, then the next group, and so on, {times} times,")
            }
            Event::Same(count) => {
                write!(
                    out,
                    "hears, like all groups, of {} assignments that change nothing,",
                    thousands(u64::from(*count))
                )
            }
            Event::Deaf(for_ms) => write!(out, "is cut off from the controller for {} ms", thousands(*for_ms)),
            Event::Hear { .. } => out.write_str("hears of all assignments"),
        }
    }
}

/// The first assignment: every group gets some shards.
pub fn first_assignment(groups: usize) -> Assignment<NodeId> {
    Assignment { number: 1, owners: std::array::from_fn(|shard| NodeId::new(shard % groups)) }
}

/// The time between two assignments of an [`Event::Exchange`]. It is a little more than a message takes, so a shard can
/// arrive before it has to leave again.
pub const EXCHANGE_INTERVAL_MS: u64 = 15;

/// A decision of the controller. Those with the same time are published together.
struct Change {
    at_ms: u64,
    new_owner: Option<(Shard, NodeId)>,
    /// How many assignments it takes.
    count: u32,
}

impl Change {
    fn of_owner(at_ms: u64, shard: Shard, owner: NodeId) -> Self {
        Change { at_ms, new_owner: Some((shard, owner)), count: 1 }
    }
}

/// All assignments of a schedule, and when each is published.
fn assignments(schedule: &Schedule<Moving>) -> Vec<(u64, Assignment<NodeId>)> {
    let mut changes: Vec<Change> = Vec::new();
    for entry in &schedule.entries {
        match entry {
            Entry::Ask { node, ask: Event::Own(shard), at_ms } => changes.push(Change::of_owner(*at_ms, *shard, *node)),
            Entry::Ask { node, ask: Event::Exchange(times), at_ms } => {
                let next = NodeId::new((node.index() + 1) % schedule.setup.nodes);
                for (turn, owner) in (0..2 * times).zip([*node, next].into_iter().cycle()) {
                    changes.extend(
                        Shard::all().map(|shard| Change::of_owner(at_ms + EXCHANGE_INTERVAL_MS * turn, shard, owner)),
                    );
                }
            }
            Entry::Ask { ask: Event::Same(count), at_ms, .. } => {
                changes.push(Change { at_ms: *at_ms, new_owner: None, count: *count })
            }
            _ => {}
        }
    }
    changes.sort_by_key(|change| change.at_ms);
    let mut all = vec![(0, first_assignment(schedule.setup.nodes))];
    for Change { at_ms, new_owner, count } in changes {
        let (last_ms, last) = all.last().expect("there is a first one").clone();
        if at_ms > last_ms {
            all.extend((1..=count).map(|more| (at_ms, Assignment { number: last.number + more, owners: last.owners })));
        }
        let (_, last) = all.last_mut().expect("there is a first one");
        if let Some((shard, node)) = new_owner {
            last.owners[usize::from(shard.0)] = node;
        }
    }
    all
}

/// When a group hears of an assignment that is published at the given time. Outages may follow each other, but the
/// contract limits the delay to [`LATE_MS`].
fn heard_ms(schedule: &Schedule<Moving>, group: NodeId, at_ms: u64) -> u64 {
    let outages = schedule.entries.iter().filter_map(|entry| match entry {
        Entry::Ask { node, ask: Event::Deaf(for_ms), at_ms } if *node == group => Some(*at_ms..at_ms + for_ms),
        _ => None,
    });
    let mut outages: Vec<_> = outages.collect();
    outages.sort_by_key(|span| span.start);
    outages.iter().fold(at_ms, |at_ms, span| if span.contains(&at_ms) { span.end } else { at_ms }).min(at_ms + LATE_MS)
}

/// The kind of answer that a request asks for.
fn wanted(request: &Input) -> Option<Wanted> {
    if let Input::Request(request) = request { Some(request.wanted()) } else { None }
}

/// The request that an answer names, and the kind of the answer.
fn given(answer: &Answer) -> Option<(Id, Kind)> {
    match answer.outcome {
        Outcome::Value(_) => Some(answer.id.answered_with_value()),
        Outcome::Done => Some(answer.id.answered_with_done()),
        Outcome::NotMine(_) => None,
    }
}

impl Workload for Moving {
    type Ask = Event;
    /// The time from which all groups are paused until the faults end, in milliseconds.
    type Extra = Option<u64>;

    harness::workload_defaults!(ASK_DATA, SOURCE, configs);

    const ANSWER_KINDS: Option<AnswerKinds<Self>> = Some(AnswerKinds::new(Scope::EveryAnswer, wanted, given));
    const SHRINKING: Shrinking = Shrinking::BASIC.fewer_repetitions();
    const DURABLE: &[&str] = &[super::DURABLE];
    const CLIENTS: &[&str] = &["c1", "c2", "c3", "c4", "c5", "c6", "c7", "c8", "c9"];

    fn replace_odd_values(asks: Vec<&mut Event>) {
        tell::plain_values::count_from_one(asks.into_iter().filter_map(|ask| match ask {
            Event::Ask(request) | Event::Late(request) => Some(&mut request.id.number),
            _ => None,
        }));
    }

    const SHORT_RUNS: Option<Stages> = Some(crate::stages_of::shard_migration());

    fn reworded(event: &Event) -> Option<String> {
        let words = "is assigned all shards, which are then reassigned to the next group, starting";
        matches!(event, Event::Exchange(1)).then(|| words.to_owned())
    }

    /// No message is lost or late before stage 4.
    fn allows_short_run(history: &History<Self>, stage: usize) -> bool {
        stage >= 4 && retrying::is_one_at_a_time(history) && has_news_in_time(history)
    }

    /// The number that may be lowered when a failing run is shrunk.
    fn count(event: &mut Event) -> Option<&mut u64> {
        if let Event::Exchange(times) = event { Some(times) } else { None }
    }

    /// Adds the entries that a schedule implies: each group hears of the assignments, and all groups may pause.
    fn with_implied_entries(schedule: &Schedule<Moving>) -> Cow<'_, Schedule<Moving>> {
        let mut expanded = schedule.clone();
        put_off_surplus_reads(&mut expanded);
        let published = assignments(schedule);
        for node in (0..schedule.setup.nodes).map(NodeId::new) {
            let heard = |(at_ms, assignment): &(u64, _)| (heard_ms(schedule, node, *at_ms), Clone::clone(assignment));
            let all: Vec<(u64, Assignment<NodeId>)> = published.iter().map(heard).collect();
            let hear = |at_ms, again| Entry::Ask { node, ask: Event::Hear { all: all.clone(), again }, at_ms };
            expanded.entries.push(hear(0, true));
            let mut times: Vec<u64> = all.iter().map(|(at_ms, _)| *at_ms).collect();
            times.dedup();
            expanded.entries.extend(times.into_iter().map(|at_ms| hear(at_ms, false)));
        }
        expanded.entries.extend(schedule.setup.extra.map(|at_ms| {
            let act = Act::Lose { loss: Loss::Pause, for_ms: schedule.setup.heal_ms - at_ms };
            Entry::Aimed(Aimed { at_ms, who: Who::Everybody, act })
        }));
        Cow::Owned(expanded)
    }

    fn step(event: &Event, first: NodeId, history: &History<Moving>) -> Step<Moving> {
        match event {
            Event::Own(_) | Event::Exchange(_) | Event::Same(_) | Event::Deaf(_) => Step::Skip,
            Event::Hear { all, again } => match pending_update(all, first, history) {
                Some((at_ms, request)) => Step::Repeat { at_ms, node: first, request },
                None if *again => Step::Wait,
                None => Step::Skip,
            },
            Event::Late(request) => retrying::late(&Input::Request(request.clone()), history),
            Event::Ask(request) => match retrying::ask(Input::Request(request.clone()), first, history) {
                Step::Repeat { at_ms, node, request } => {
                    // Two groups may name each other for a while. A client must not bounce between them at full speed.
                    let before_ms = Self::id(&request).and_then(|id| retrying::asked_ms(id, node, history));
                    let at_ms = before_ms.map_or(at_ms, |before_ms| at_ms.max(before_ms + RETRY_MS / 2));
                    // While all groups are paused, there is no group to ask.
                    let pause = history.run.extra.map(|from_ms| from_ms..history.run.heal_ms);
                    let at_ms = pause.filter(|pause| pause.contains(&at_ms)).map_or(at_ms, |pause| pause.end);
                    Step::Repeat { at_ms, node, request }
                }
                step => step,
            },
        }
    }

    fn client(input: &Input) -> Option<usize> {
        Self::id(input).and_then(|id| usize::from(id.client).checked_sub(1))
    }
}

/// Puts off a read of one of the [`KEYS`] until the run is over, if the entries before it name [`MAX_KEYS`] other keys.
///
/// The schedules of `full_shard` end with such reads. Other scenarios add triggered faults to those schedules, and
/// their tokens depend on how the schedules are drawn.
fn put_off_surplus_reads(schedule: &mut Schedule<Moving>) {
    let mut keys = BTreeSet::new();
    for entry in &mut schedule.entries {
        let Entry::Ask { ask: Event::Ask(Request { operation, .. }), at_ms, .. } = entry else { continue };
        let is_final_read = matches!(operation, Operation::Get { key } if KEYS.contains(&key.as_str()));
        if is_final_read && keys.len() == MAX_KEYS && !keys.contains(operation.key()) {
            *at_ms = schedule.setup.end_ms.saturating_add(1);
        } else {
            keys.insert(operation.key());
        }
    }
}

/// The assignments that a running group should get next, if any, and when. After a crash, the controller may take a
/// while to notice.
fn pending_update(all: &[(u64, Assignment<NodeId>)], group: NodeId, history: &History<Moving>) -> Option<(u64, Input)> {
    // A group that is down has no view, and can't be told anything.
    history.view(group, history.facts.len())?;
    let mut known = 0;
    let mut boot_ms = 0;
    for observed in history.facts.iter().rev().filter(|observed| observed.node == group) {
        match &observed.fact {
            Fact::Request(Input::News(update)) => {
                known = update.len();
                break;
            }
            Fact::Crashed => break,
            _ => boot_ms = observed.at_ms(),
        }
    }
    // The contract lets a message or a client reach a restarted group before the news does. The time of the boot stands
    // in for a random choice of the delay.
    const NOTICE_DELAYS_MS: [u64; 4] = [0, 10, 50, 100];
    let at_ms = if known == 0 { boot_ms + NOTICE_DELAYS_MS[boot_ms as usize % NOTICE_DELAYS_MS.len()] } else { 0 };
    let due = all.iter().rposition(|(at_ms, _)| *at_ms <= history.now_ms).map_or(0, |index| index + 1);
    let update = || Input::News(all[..due].iter().map(|(_, assignment)| assignment.clone()).collect());
    (known < due).then(|| (at_ms, update()))
}

impl RetryingWorkload for Moving {
    const PATIENCE_MS: u64 = PATIENCE_MS;

    fn id(input: &Input) -> Option<RequestId> {
        if let Input::Request(request) = input { Some(request.id) } else { None }
    }

    fn reply(answer: &Answer) -> (RequestId, Reply) {
        let reply = match answer.outcome {
            Outcome::NotMine(owner) => Reply::Elsewhere(owner),
            Outcome::Value(_) | Outcome::Done => Reply::Answer,
        };
        (answer.id, reply)
    }

    fn servers(_: &Input, _: NodeId, history: &History<Moving>) -> Range<usize> {
        0..history.run.nodes
    }
}

/// A playground with three groups. The table says which promises judge a play.
pub fn playground() -> Playground<Moving> {
    Playground {
        menu,
        allows: |_, _| Allow::ALL_BUT_TIMERS,
        limits: "No timer fires early: a group may rely on clocks that run at the right rate.",
        ..Playground::new(|| Schedule::<Moving> { setup: Run::of(3, 0, 0), entries: Vec::new() })
    }
}

fn menu(menu: &Menu<'_, Moving>) -> Vec<(&'static str, Event)> {
    let mut items = vec![("give it the shard of a", Event::Own(shard_of(KEYS[0])))];
    let client = |event: &Event| if let Event::Ask(request) = event { Some(request.id.client) } else { None };
    if let Some((client, number)) = menu.client(Moving::CLIENTS.len() as u16, client) {
        let ask = |operation| Event::Ask(Request { id: RequestId { client, number }, operation });
        let key = KEYS[0].to_owned();
        let value = format!("{} ", menu.fresh());
        items.push(("get a", ask(Operation::Get { key: key.clone() })));
        items.push(("append to a", ask(Operation::Append { key, value })));
    }
    items
}

/// No group acts without an assignment that another has known for more than [`LATE_MS`], unless it has crashed since
/// its last news.
fn has_news_in_time(history: &History<Moving>) -> bool {
    // When each assignment was first told, and how many assignments each group knows.
    let mut published_ms: Vec<u64> = Vec::new();
    let mut known: Vec<Option<usize>> = vec![Some(0); history.run.nodes];
    history.facts.iter().all(|observed| {
        let own = &mut known[observed.node.index()];
        match &observed.fact {
            Fact::Request(Input::News(news)) => {
                published_ms.resize(published_ms.len().max(news.len()), observed.at_ms());
                *own = Some(news.len());
            }
            Fact::Crashed => *own = None,
            _ => {}
        }
        let missed_ms = own.and_then(|count| published_ms.get(count).copied());
        missed_ms.is_none_or(|missed_ms| observed.at_ms() <= missed_ms + LATE_MS)
    })
}
