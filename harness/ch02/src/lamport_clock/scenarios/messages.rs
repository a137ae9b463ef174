//! Scenarios about the events and messages of Lamport clocks. They find missing timestamps, and effects whose time is
//! not greater than that of their cause.
//!
//! `Ask::Happen` requests a local event, `Ask::Tell` a message, and `Ask::AboutNews` a sort of the latest timestamps.
//! A sender may hold a message back for a second. All times are in milliseconds.

use harness::exercise::Draw;
use harness::processes::Run;
use harness::processes::variety::FORWARD_MS;
use harness::simulation::{at, message, n};
use harness::{NodeId, Random};
use rand::RngExt;
use rand::seq::SliceRandom;
use sim::disk::Keep;
use sim::{Fault, Span, WALL_START_US, When};

use super::super::contract::{MAX_CRASHES, MAX_LISTS, MAX_NODES, Request, Stamp};
use super::setup::{Schedule, short_run};
use crate::traffic::entries::{Repeat, ask_at, first_nodes, restarts_in_a_row};
use crate::traffic::{self, Ask, BUSY_MS, Crashes, Entry, SIMPLE_RUNS, wrong_clocks};

/// The end of the faults in runs that are nearly as long as the contract allows.
const LONG_RUN_MS: u64 = 119_000;

/// No message is lost and no node crashes. Messages may arrive twice, and in later schedules wall clocks are wrong.
/// Finds events without a stamp or without a tick.
pub fn calm(draw: &mut Draw) -> Schedule {
    const RANDOM_EVENTS: u32 = 12;
    let has_wrong_clocks = draw.index >= SIMPLE_RUNS;
    let nodes = draw.random.random_range(2..=4);
    let mut entries = traffic::calm_steps(draw, nodes, RANDOM_EVENTS);
    if has_wrong_clocks {
        entries.extend(wrong_clocks(draw, nodes));
    }
    short_run(nodes, entries)
}

/// Two nodes have events and exchange messages. The wall clock of one is as far ahead as it may be. Finds nodes that
/// rely on their wall clocks.
pub fn one_clock_ahead(draw: &mut Draw) -> Schedule {
    const NODES: usize = 2;
    const RANDOM_EVENTS: u32 = 12;
    let mut entries = traffic::steps(draw, NODES, RANDOM_EVENTS);
    entries.push(at(0).offset_clock(draw.case(&[n(1), n(2)]), FORWARD_MS));
    short_run(NODES, entries)
}

/// `base`, and numbers that differ from it in one bit or by a power of ten, in random order.
fn similar_numbers(base: u32, random: &mut Random) -> Vec<u32> {
    let digits = (1..10).map(|power| base.wrapping_sub(10_u32.pow(power)));
    let mut numbers: Vec<u32> = (0..32).map(|bit| base ^ (1 << bit)).chain(digits).chain([base]).collect();
    numbers.shuffle(random);
    numbers
}

/// The kind of all requests in a run of [`similar_requests`].
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum RequestKind {
    MessagesToItself,
    Messages,
    LocalEvents,
}

/// The first of 1 or 5 nodes gets requests with [`similar_numbers`], all at once. Finds nodes that truncate the number
/// of a request, and confuse two of them.
pub fn similar_requests(asked: RequestKind, random: &mut Random) -> Schedule {
    let (nodes, base) =
        if asked == RequestKind::MessagesToItself { (1, 0) } else { (MAX_NODES, random.random::<u32>()) };
    let numbers = similar_numbers(base, random);
    let request = |number| {
        if asked == RequestKind::LocalEvents {
            Ask::HappenAs(number)
        } else {
            Ask::TellAs(number, NodeId::new(nodes - 1))
        }
    };
    short_run(nodes, numbers.into_iter().map(|number| at(4).ask(n(1), request(number))).collect())
}

/// The first node has an event before each of its messages to the second, so the receiver needs the time of every one.
/// They have [`similar_numbers`], and are 12 ms apart to arrive in order. Finds receivers that take a new message for a
/// duplicate.
pub fn always_ahead(random: &mut Random) -> Schedule {
    const NODES: usize = 2;
    // The high bits keep these numbers apart from those of the local events.
    let numbers = similar_numbers(random.random::<u32>() | 0xc000_0000, random);
    let round = |(nth, number): (u32, u32)| {
        let requests = [Ask::HappenAs(nth), Ask::TellAs(number, n(2))];
        requests.map(|request| at(12 * u64::from(nth)).ask(n(1), request))
    };
    short_run(NODES, (1..).zip(numbers).flat_map(round).collect())
}

/// All kinds of faults meet, wall clocks are often wrong, and a node sorts the greatest time that there is. Finds
/// mistakes that need several faults at once.
pub fn mixed(draw: &mut Draw, crashes: Crashes) -> Schedule {
    let (setup, mut entries) = traffic::mixed(draw, MAX_NODES, crashes, ());
    if draw.random.random_bool(0.7) {
        entries.extend(wrong_clocks(draw, setup.nodes));
    }
    let request =
        Ask::Question(Request::Sort(vec![Stamp { time: u64::MAX, node: n(2) }, Stamp { time: 0, node: n(1) }]));
    entries.push(at(draw.random.random_range(1..BUSY_MS)).ask(n(1), request));
    Schedule { setup, entries }
}

/// Three nodes have a few requests over a whole run: at random times, and around round times, where a count of
/// milliseconds may overflow or a cleanup may run. The low 32 bits of the wall clocks overflow at one of these times.
pub fn sparse(random: &mut Random) -> Schedule {
    const NODES: usize = 3;
    const OVERFLOW_AT_MS: i64 = 1 << 16;
    let offset_ms = (1 << 32) - OVERFLOW_AT_MS - (WALL_START_US / 1_000) as i64;
    let mut entries: Vec<_> = first_nodes(3).map(|node| at(0).offset_clock(node, offset_ms)).collect();
    for round_ms in [1 << 12, 10_000, 30_000, 1 << 15, 60_000, 1 << 16, 100_000] {
        entries.extend([
            ask_at(round_ms - 1).tell(n(1), n(2)),
            ask_at(round_ms).tell(n(2), n(1)),
            ask_at(round_ms + 1).event(n(1)),
        ]);
    }
    // Each node sorts once, and sends one message to each node.
    for nth in 0..12 {
        let request = if nth % 4 == 0 { Ask::AboutNews(random.random()) } else { Ask::Tell(NodeId::new(nth / 4)) };
        entries.push(at(random.random_range(1..117_000)).ask(NodeId::new(nth % 3), request));
    }
    Schedule { setup: Run::of(NODES, LONG_RUN_MS, LONG_RUN_MS + 20), entries }
}

/// A [`sparse`] run in which one node is down for most of the time, one starts as late, and one restarts at random.
/// Early messages arrive after their receiver is back, or while their sender is still down. Finds nodes that discard
/// old messages or an old saved time.
pub fn long_outages(random: &mut Random) -> Schedule {
    const OUTAGE_MS: u64 = 110_000;
    let mut schedule = sparse(random);
    schedule.entries.extend([
        at(1_400).crash_for(n(2), OUTAGE_MS),
        at(0).crash_for(n(3), OUTAGE_MS),
        at(random.random_range(66_000..100_000)).crash_for(n(1), 1),
    ]);
    // The second node goes down with a time that its wall clock has not reached when it is back.
    schedule.entries.extend([at(50).jump_clock(n(2), FORWARD_MS / 2), at(200).jump_clock(n(2), -FORWARD_MS / 2)]);
    schedule.entries.push(at(1_200).ask_repeatedly(n(2), Ask::Happen, 2, OUTAGE_MS + 300));
    for (from, to, by_ms) in [(n(1), n(2), 112_000), (n(1), n(3), 112_000), (n(2), n(1), 105_000)] {
        let slow = at(0).delay_link_for(from, to, by_ms, 1_300);
        schedule.entries.extend([ask_at(100).once(from, Ask::Tell(to)), slow]);
    }
    schedule
}

/// A few messages all arrive twice, up to almost a whole run apart. Finds receivers that give a duplicate no new stamp.
pub fn copies_far_apart() -> Schedule {
    let messages = 8;
    with_late_copies(messages, Vec::new())
}

/// This many messages all arrive twice, some seconds or almost a whole run apart. `entries` says what else happens.
fn with_late_copies(messages: u64, mut entries: Vec<Entry<Request>>) -> Schedule {
    const NODES: usize = 2;
    let late = |nth, after_ms| at(0).duplicate(message(n(1), n(2), nth), after_ms);
    let twice = at(0).duplicate_messages_for(100, LONG_RUN_MS);
    entries.extend([at(0).ask_repeatedly(n(1), Ask::Tell(n(2)), messages, 4), twice, late(1, 110_000), late(3, 5_000)]);
    Schedule { setup: Run::of(NODES, LONG_RUN_MS, LONG_RUN_MS + 20), entries }
}

/// Between the two copies of a message, both nodes restart as often as they may, and a newer message arrives. Finds
/// receivers that drop a message from many incarnations ago.
pub fn copies_lives_apart() -> Schedule {
    let mut entries: Vec<_> = restarts_in_a_row(n(1), 2_000, MAX_CRASHES).collect();
    entries.extend(restarts_in_a_row(n(2), 4_000, MAX_CRASHES));
    entries.push(ask_at(4_500).once(n(1), Ask::Tell(n(2))));
    let messages = 4;
    with_late_copies(messages, entries)
}

/// Work keeps coming for longer than a message may wait at its sender. The first node keeps sending to the second,
/// which keeps receiving from all others and sorting. Early messages of both to other receivers must still leave. Finds
/// senders that wait for a pause.
pub fn never_idle() -> Schedule {
    const NODES: usize = 5;
    // At one every 4 ms, these last for over a second. With the 4 + 3 × 22 below, they are the 350 that are allowed.
    const STREAM_MESSAGES: u64 = 280;
    let mut entries = Vec::new();
    for (from, to) in [(n(1), n(1)), (n(1), n(5)), (n(2), n(2)), (n(2), n(1))] {
        entries.push(ask_at(60).once(from, Ask::Tell(to)));
    }
    // Senders take turns, so the second node has no pause even if each sender collects its messages.
    for (from, at_ms) in [(n(3), 0), (n(4), 18), (n(5), 36)] {
        entries.push(at(at_ms).ask_repeatedly(from, Ask::Tell(n(2)), 22, 54));
    }
    // A sender that times its messages by the wall clock is now late. The contract allows these 8 minutes.
    entries.extend([n(1), n(2)].map(|node| at(61).jump_clock(node, -480_000)));
    entries.push(at(58).ask_repeatedly(n(2), Ask::AboutNews(0), MAX_LISTS, 22));
    Schedule { setup: Run::of(NODES, LONG_RUN_MS, LONG_RUN_MS + 20), ..with_late_copies(STREAM_MESSAGES, entries) }
}

/// The parameters of [`restarts_on_the_way`].
pub struct InFlight {
    pub delay_ms: u64,
    pub restarts: u64,
}

/// Messages on all links are delayed. Meanwhile, n1 and n3 restart and newer messages arrive. n1 sends a message after
/// each of its restarts. Finds receivers that drop messages from an earlier incarnation.
pub fn restarts_on_the_way(InFlight { delay_ms, restarts }: InFlight) -> Schedule {
    const NODES: usize = 3;
    let slow = Span::new(1_200, 2_400);
    let mut entries: Vec<_> = restarts_in_a_row(n(1), slow.until_ms + 4, restarts).collect();
    entries.extend(restarts_in_a_row(n(3), slow.until_ms + 4, restarts + 1));
    entries.push(at(slow.until_ms + 6).ask_repeatedly(n(1), Ask::Tell(n(2)), restarts, 4));
    for from in first_nodes(3) {
        for to in first_nodes(3).filter(|to| *to != from) {
            // Only the second of these three messages is delayed.
            entries.push(at(10).ask_repeatedly(from, Ask::Tell(to), 3, 1_300));
            entries.push(Fault::SlowLink { from, to, by_ms: delay_ms, span: slow }.into());
        }
    }
    Schedule { setup: Run::of(NODES, delay_ms + 2_500, delay_ms + 2_520), entries }
}

/// Nodes crash while or just after they send to the first node. When they restart, it is too late for that message.
/// Finds nodes that stamp or send a message twice after a restart.
pub fn senders_stay_down() -> Schedule {
    const NODES: usize = 5;
    let crash_points =
        [(n(2), When::At(11)), (n(3), When::BeforeSend(1)), (n(4), When::BeforeOutput(1)), (n(5), When::AfterSync(1))];
    let mut entries = Vec::new();
    for (node, when) in crash_points {
        entries.push(at(10).ask_repeatedly(node, Ask::Tell(n(1)), 2, 1_300));
        entries.push(at(0).keeping(Keep::Everything).crash_when(node, when, Some(1_200)));
    }
    short_run(NODES, entries)
}

/// The fault that a run has beside those of the network.
#[derive(Clone, Copy)]
enum ExtraFault {
    Nothing,
    Restarts,
    WrongClocks,
    OneNodeBehind,
}

impl ExtraFault {
    /// The faults take turns. The first `SIMPLE_RUNS` have at most a node that is behind, so that their failures are
    /// easy to read.
    fn of_run(draw: &Draw) -> Self {
        match draw.case(&[Self::Restarts, Self::WrongClocks, Self::OneNodeBehind]) {
            Self::Restarts | Self::WrongClocks if draw.index < SIMPLE_RUNS => Self::Nothing,
            fault => fault,
        }
    }

    fn entries(self, draw: &mut Draw, nodes: usize) -> Vec<Entry<Request>> {
        match self {
            Self::Nothing => Vec::new(),
            Self::Restarts => {
                first_nodes(nodes).map(|node| at(draw.random.random_range(1..BUSY_MS)).crash_for(node, 1)).collect()
            }
            Self::WrongClocks => wrong_clocks(draw, nodes).collect(),
            Self::OneNodeBehind => clocks_behind(NodeId::new(draw.random.random_range(0..nodes))).into(),
        }
    }
}

/// Messages are lost, delayed, duplicated and reordered, and nodes sort new stamps. In every third schedule the clocks
/// disagree as well. Later schedules also have clocks that are years apart, or restarts. Finds nodes that rely on a
/// reliable, ordered network.
pub fn troubled(draw: &mut Draw) -> Schedule {
    const RANDOM_EVENTS: u32 = 20;
    let extra_fault = ExtraFault::of_run(draw);
    // One of the simple runs has a burst. Only replay tokens depend on which one it is.
    let has_burst = draw.index == 4;
    let nodes = draw.random.random_range(2..=MAX_NODES);
    let mut entries = traffic::steps_on_a_bad_network(draw, nodes, RANDOM_EVENTS);
    entries.extend(has_burst.then(|| traffic::large_burst(draw, nodes)));
    entries.extend(extra_fault.entries(draw, nodes));
    short_run(nodes, entries)
}

/// As [`troubled`], but nothing is sorted and no node restarts. Finds clocks that rely on a reliable, ordered network.
pub fn troubled_events(draw: &mut Draw) -> Schedule {
    const RANDOM_EVENTS: u32 = 20;
    let extra_fault = match ExtraFault::of_run(draw) {
        ExtraFault::Restarts => ExtraFault::WrongClocks,
        fault => fault,
    };
    let nodes = draw.random.random_range(2..=MAX_NODES);
    let mut entries = traffic::steps_on_a_bad_network(draw, nodes, RANDOM_EVENTS);
    entries.retain(|step| !matches!(step, Entry::Ask { ask: Ask::AboutNews(_), .. }));
    entries.extend(extra_fault.entries(draw, nodes));
    short_run(nodes, entries)
}

/// A node has more events than fit into a signed byte, and then tells a node that has had none. Finds times that are
/// truncated in a message.
pub fn far_ahead() -> Schedule {
    const NODES: usize = 2;
    short_run(NODES, vec![ask_at(1).events(n(1), 200), ask_at(10).once(n(1), Ask::Tell(n(2)))])
}

/// The first of three messages is overtaken by the second, and the third is lost. The others arrive twice. They are so
/// far apart that this happens however long a sender waits. So every design meets each of these faults at least once.
pub fn overtaken_and_lost() -> Schedule {
    const NODES: usize = 2;
    let faults = [
        // The first message leaves between 10 and 1,010 ms, and the third between 2,210 and 3,210 ms.
        at(0).delay_link_for(n(1), n(2), 3_000, 1_050),
        at(2_150).lose_messages_for(100, 1_100),
        at(0).duplicate_messages_for(100, 4_100),
    ];
    let requests =
        [at(5).ask_repeatedly(n(1), Ask::Happen, 3, 1_100), at(10).ask_repeatedly(n(1), Ask::Tell(n(2)), 3, 1_100)];
    Schedule {
        setup: Run::of(NODES, 4_100, 4_120),
        entries: requests.into_iter().chain(faults.map(Entry::Fault)).collect(),
    }
}

/// The wall clock and, by a late start, the monotonic clock of a node are behind the others' clocks, by more than a
/// message takes. Clocks that agree would put causes before effects with no help from the messages.
fn clocks_behind(node: NodeId) -> [Entry<Request>; 2] {
    let starts_late = at(0).crash_for(node, 50);
    [at(0).offset_clock(node, -60_000), starts_late]
}

/// Two nodes answer each other many times, without faults. Finds a receipt that adds the two times, which overflows.
pub fn long_exchange() -> Schedule {
    // A time that doubles in each turn needs more than 64 bits.
    const TURNS: Repeat = Repeat { times: 66, every_ms: 24 };
    let entries = vec![
        at(10).ask_repeatedly(n(1), Ask::Tell(n(2)), TURNS.times, TURNS.every_ms),
        at(22).ask_repeatedly(n(2), Ask::Tell(n(1)), TURNS.times, TURNS.every_ms),
    ];
    Schedule { setup: Run::of(2, 3_000, 3_020), entries }
}
