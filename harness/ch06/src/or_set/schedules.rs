//! The schedules that test each promise.

use harness::NodeId;
use harness::exercise::Draw;
use harness::processes::{Act, Aimed, Run, Who, variety};
use rand::RngExt;
use sim::disk::Keep;
use sim::{Fault, Pick, Random, Span, When};

use super::acts::{Theme, story};
use super::contract::{Change, ODD_NAMES};
use super::{extremes, parting};
use crate::replicas::mixed::{self, Changes};
use crate::replicas::pairs::{self, last_changes, many_lives, old_replies};
use crate::replicas::schedules::{self, BUSY_MS, n, until};
use crate::replicas::{AGREED_MS, Ask, WATCH_MS};

/// A schedule for nodes that keep a set.
pub type Schedule = schedules::Schedule<Change>;
/// A request to a node that keeps a set, or a fault.
pub type Entry = schedules::Entry<Change>;

const CHANGES: Changes<Change> = Changes { single: change, series: any_series };

fn guest(random: &mut Random) -> &'static str {
    match random.random_range(0..13) {
        0..5 => "ann",
        5..7 => "bob",
        7 => "anna",
        _ => random.pick(&ODD_NAMES),
    }
}

fn change(random: &mut Random) -> Change {
    let guest = guest(random);
    if random.random_bool(0.6) { Change::add(guest) } else { Change::remove(guest) }
}

/// The changes of a short run. The third repeats the first, undoes it, or removes the other node's guest. The last adds
/// a new guest, or reverses what has happened to the first guest.
fn few(index: u64, random: &mut Random) -> [Change; 4] {
    let (comes, leaves) = (Change::add("ann"), Change::remove("ann"));
    let (third, reverse) = match index % 3 {
        0 => (comes.clone(), leaves),
        1 => (leaves, comes.clone()),
        _ => (Change::remove("bob"), leaves),
    };
    [comes, Change::add("bob"), third, random.pick(&[Change::add("cleo"), reverse])]
}

/// A node is asked to add a guest.
pub fn add(node: usize, guest: &str, at_ms: u64) -> Entry {
    schedules::change(node, Change::add(guest), at_ms)
}

/// A node crashes and restarts at once.
pub fn restart(node: usize, when: When, keep: Keep) -> Entry {
    Entry::Fault(Fault::Crash { node: n(node), when, back_after_ms: Some(1), keep })
}

/// All messages from one node to another are lost.
pub fn one_way(from: usize, to: usize, span: Span) -> Entry {
    Entry::Fault(Fault::OneWay { from: vec![n(from)], to: vec![n(to)], span })
}

/// `WAVE` guests come, and then the same guests leave, again and again.
fn in_waves<const WAVE: usize>(_: NodeId, earlier: usize) -> Change {
    let guest = guest_by_number((earlier / (2 * WAVE) * WAVE + earlier % WAVE) % GUESTS);
    if (earlier / WAVE).is_multiple_of(2) { Change::add(guest) } else { Change::remove(guest) }
}

/// Many guests come, or come and leave again in waves, or one guest comes and leaves all the time.
fn any_series(random: &mut Random) -> Ask<Change> {
    random.pick(&[
        Ask::Next("must add another guest", |_, earlier| Change::add(guest_by_number(earlier % GUESTS))),
        Ask::Next("must add or remove a guest, in waves of 10", in_waves::<10>),
        Ask::Next("must add or remove a guest, in waves of 130", in_waves::<GUESTS>),
        Ask::Next("must add or remove cleo", |_, earlier| {
            if earlier % 3 == 2 { Change::remove("cleo") } else { Change::add("cleo") }
        }),
    ])
}

pub fn any_faults(draw: &mut Draw) -> Schedule {
    mixed::with_crashes(draw, &CHANGES)
}

pub fn bad_network(draw: &mut Draw) -> Schedule {
    match draw.index {
        0 => parting::new_house(),
        4 | 8 | 10 | 51 => old_replies(draw, few, false),
        7 => parting::after_many_additions(false),
        1..12 => mixed::without_crashes(draw, &CHANGES),
        13 => longest_outage(draw),
        12 | 14 => schedules::long_partition(draw, change),
        18 | 23 => parting::crossing(draw, 1),
        15 => schedules::slow_trouble(draw, change),
        16 => known_to_all(draw),
        17 => parting::lookalikes(1, ",", false),
        19 => parting::lookalikes(1, "", false),
        22 => parting::lookalikes(0, "", false),
        21 => parting::one_against_four(draw),
        20 => backlog(draw, false),
        28..32 => parting::all_have_news(draw),
        32 => full_of_gaps(draw),
        49 => parting::one_of_many_leaves(),
        50 => parting::one_leaves_a_full_house(draw),
        52..=54 => extremes::AGREEMENT[draw.index as usize - 52](&mut draw.random),
        33..49 | 56.. => story(draw, Theme::Links),
        _ => last_changes(draw, few, false, None),
    }
}

/// Three nodes stop hearing each other for over a minute, and each makes a change. Their outages begin at different
/// times. So if the pauses between retries grow too long, they don't all end in time by luck.
fn longest_outage(draw: &mut Draw) -> Schedule {
    let (heal_ms, mut entries) = (draw.random.random_range(65_000..=66_000), Vec::new());
    for (node, guest) in ["ann", "bob", "cleo"].into_iter().enumerate() {
        let from_ms = SETTLED_MS + 800 * node as u64;
        entries.extend([1, 2].map(|next| one_way((node + next) % 3, node, Span::new(from_ms, heal_ms))));
        entries.push(add(node, guest, 1_610 + from_ms));
    }
    // No early read may remind a node of its work.
    schedules::read_until(heal_ms, 3, entries, 1)
}

/// Most messages about a burst of additions are lost, so what the other node hears has many gaps. Some guests are added
/// only once, and no later addition repairs their loss.
fn full_of_gaps(draw: &mut Draw) -> Schedule {
    const TIMES: u64 = 900;
    let comes = |_, nth: usize| Change::add(guest_by_number(if nth.is_multiple_of(50) { nth } else { nth % 3 }));
    let loss = Fault::Lossy { percent: draw.random.random_range(70..=80), span: Span::new(0, TIMES + 10) };
    until(TIMES + 10, 2, vec![series(Who::Node(n(0)), 5, TIMES, "must add a guest", comes), Entry::Fault(loss)])
}

/// The time by which even slow nodes have heard of the changes at the start of a run, in milliseconds.
pub const SETTLED_MS: u64 = AGREED_MS + 200;

/// The wall clocks of all nodes jump back, after the nodes have had time to base deadlines on them.
fn clocks_jump_back(random: &mut Random, count: usize) -> impl Iterator<Item = Entry> + use<> {
    let by_ms = random.pick(&[-60_000, variety::BACK_MS]);
    (0..count).map(move |node| Entry::Fault(Fault::Jump { node: n(node), at_ms: SETTLED_MS, by_ms }))
}

/// Two nodes agree. Then, during a partition, one of them makes exactly as many changes as a byte can count, or
/// restarts that often and makes one change. A counter that wraps around is back at the value that the other node
/// knows.
fn backlog(draw: &mut Draw, with_restarts: bool) -> Schedule {
    const ROUND: u64 = 256;
    let (from_ms, heal_ms) = (SETTLED_MS + 2, SETTLED_MS + 2 * ROUND + 20);
    let partition = Fault::Partition { side: vec![n(0)], span: Span::new(SETTLED_MS, heal_ms) };
    let mut entries = vec![add(0, "ann", 3), add(1, "bob", 4), Entry::Fault(partition)];
    if with_restarts {
        entries.push(restart(0, When::Every(2, Span::new(from_ms, from_ms + 2 * ROUND)), Keep::Nothing));
        entries.push(add(0, "cleo", heal_ms - 5));
    } else {
        let what = "must add or remove a guest, in waves of 20";
        entries.push(series(Who::Node(n(0)), from_ms, ROUND, what, in_waves::<20>));
    }
    entries.extend(clocks_jump_back(&mut draw.random, 2));
    until(heal_ms, 2, entries)
}

/// After a quiet period all nodes know of every addition, even of redundant ones. So one node can remove them all. That
/// node is then cut off, and the others keep the removed elements for seconds.
fn known_to_all(draw: &mut Draw) -> Schedule {
    let (count, node) = (draw.random.random_range(2..=3), n(0));
    let calm_ms = BUSY_MS + AGREED_MS;
    let mut entries = Vec::new();
    for place in 0..draw.random.random_range(1..=3) {
        let guest = guest(&mut draw.random);
        let act = Act::Ask { ask: Ask::Change(Change::add(guest)), times: 1, every_ms: 0 };
        entries.push(Entry::Aimed(Aimed { at_ms: 10 + place * 100, who: Who::Everybody, act }));
        entries.push(Entry::Ask { node, ask: Ask::Change(Change::remove(guest)), at_ms: calm_ms + place });
    }
    let heal_ms = calm_ms + draw.random.random_range(2_000..=7_000);
    entries.push(Entry::Fault(Fault::Partition { side: vec![node], span: Span::new(calm_ms, heal_ms) }));
    until(heal_ms, count, entries)
}

/// Early messages arrive, or arrive again, after their changes have been undone: a little later, or a minute later.
pub fn old_messages(draw: &mut Draw) -> Schedule {
    match draw.index {
        8.. => return story(draw, Theme::Crashes),
        4 => return schedules::slow_trouble(draw, change),
        3 => return known_to_all(draw),
        6 => return removed_twice(),
        7 => {
            let slow = Fault::SlowLink { from: n(0), to: n(1), by_ms: 63_500, span: Span::new(0, SETTLED_MS) };
            let removal = schedules::change(0, Change::remove("ann"), SETTLED_MS);
            return until(63_520 + SETTLED_MS, 2, vec![add(0, "ann", 3), removal, Entry::Fault(slow)]);
        }
        _ => {}
    }
    let by_ms = [900, 900, 3_000][draw.random.random_range(0..3)];
    let count = draw.random.random_range(2..=4);
    let mut entries = schedules::work(draw, count, 10, change);
    entries.extend((0..4).map(|place| Entry::Ask {
        node: n(place % count),
        ask: Ask::Read,
        at_ms: 700 + by_ms * place as u64 / 4,
    }));
    for _ in 0..6 {
        let from = draw.random.random_range(0..count);
        let to = (from + draw.random.random_range(1..count)) % count;
        let after_ms = draw.random.random_range(300..=by_ms);
        let nth = draw.random.random_range(1..=8);
        entries.push(Entry::Fault(Fault::Duplicate { from: n(from), to: n(to), nth, after_ms }));
    }
    entries.push(Entry::Fault(Fault::Jittery { up_to_ms: by_ms, span: Span::new(0, 500) }));
    until(by_ms + 700, count, entries)
}

/// One node removes all guests. The other node is asked to remove them too, one by one, and crashes after each. At some
/// point it has only just heard that the guest is gone, and its own removal must last all the same.
fn removed_twice() -> Schedule {
    const TURNS: usize = 40;
    let (times, every_ms, from_ms) = (TURNS as u64, 50, SETTLED_MS + 15);
    let (go, heal_ms) = ("must remove a guest", from_ms + times * every_ms);
    let leaves = Ask::Next(go, |_, earlier| Change::remove(guest_by_number(earlier.saturating_sub(TURNS))));
    let mut entries = vec![
        series(Who::Node(n(0)), 10, times, "must add another guest", newcomer),
        series(Who::Node(n(1)), SETTLED_MS, times, go, |_, earlier| Change::remove(guest_by_number(earlier))),
        restart(0, When::Every(every_ms, Span::new(from_ms + 1, heal_ms)), Keep::Nothing),
    ];
    for (ask, at_ms) in [(leaves, from_ms), (Ask::Read, from_ms + 4)] {
        entries.push(Entry::Aimed(Aimed { at_ms, who: Who::Node(n(0)), act: Act::Ask { ask, times, every_ms } }));
    }
    until(heal_ms, 2, entries)
}

/// Nodes are read when they restart, unless they do that hundreds of times.
pub fn crashes(draw: &mut Draw) -> Schedule {
    let mut schedule = with_crashes(draw);
    if !schedule.entries.iter().any(|entry| matches!(entry, Entry::Fault(Fault::Crash { when: When::Every(..), .. }))) {
        let read = |node| Entry::Ask { node: n(node), ask: Ask::ReadAfterRestarts, at_ms: 0 };
        schedule.entries.extend((0..schedule.setup.nodes).map(read));
    }
    schedule
}

fn with_crashes(draw: &mut Draw) -> Schedule {
    match draw.index {
        4 => busy_lives(),
        7 => parting::after_many_additions(true),
        8 => pairs::two_waves_of_restarts(draw, few),
        10 | 17 | 75 => old_replies(draw, few, true),
        0..12 => any_faults(draw),
        12 => {
            let first = Change::add(draw.random.pick(&ODD_NAMES));
            schedules::one_crash_after_another(draw, first, Change::add("bob"))
        }
        13 => schedules::late_crash(draw, Change::add("ann"), Change::add("bob")),
        14 => removed_by_others(draw),
        15 | 30 => parting::redundant_additions(draw, 2),
        31 => parting::redundant_additions(draw, 5),
        16 => last_changes(draw, few, true, Some(62_501)),
        32 => parting::lookalikes(1, ",", true),
        33 => replies_to_earlier_lives(300, 1),
        34 => replies_to_earlier_lives(1, 256),
        35 => backlog(draw, true),
        36 | 37 => parting::one_of_two_is_removed(draw),
        38 => long_life(140),
        39 => long_life(300),
        72 => long_life(LONGEST_LIFE),
        73 => parting::after_a_long_life(),
        76..79 => extremes::CRASHES[draw.index as usize - 76](&mut draw.random),
        40.. => story(draw, Theme::Crashes),
        _ => with_clocks_reset(last_changes(draw, few, true, None), draw.index),
    }
}

/// A node makes two changes in each of more lives than a byte can count. Shortly before such a count wraps around, it
/// lives long enough to be heard. Some guests of its last lives stay.
fn busy_lives() -> Schedule {
    let (mut entries, heal_ms) = (Vec::new(), 1_800 + SETTLED_MS);
    for (from_ms, lives) in [(0, 250), (1_500 + SETTLED_MS, 49)] {
        let ask = Ask::Next("must add or remove a guest, in waves of 3", in_waves::<3>);
        let act = Act::Ask { ask, times: 2 * lives, every_ms: 3 };
        entries.push(Entry::Aimed(Aimed { at_ms: from_ms + 2, who: Who::Node(n(0)), act }));
        entries.push(restart(0, When::Every(6, Span::new(from_ms + 6, from_ms + 6 * lives)), Keep::Nothing));
    }
    until(heal_ms, 2, entries)
}

/// Adds a guest, or removes one that was added a little earlier. A few stay. So the set is small, and yet
/// the loss of any change shows.
pub fn passes_through(_: NodeId, nth: usize) -> Change {
    let guest = |nth| guest_by_number(nth / 2);
    match nth.checked_sub(13) {
        Some(earlier) if nth % 2 == 1 && earlier % 256 > 0 => Change::remove(guest(earlier)),
        _ => Change::add(guest(nth)),
    }
}

/// Almost all the changes that a run may have.
pub const LONGEST_LIFE: u64 = 1_090;

/// A node makes many changes that nobody hears of, and then restarts. This is a cheap run in which to follow up a
/// compaction that waits for many records.
fn long_life(times: u64) -> Schedule {
    let entries = vec![
        series(Who::Node(n(0)), 1, times, "must add a guest or remove an earlier one", passes_through),
        Entry::Fault(Fault::Partition { side: vec![n(0)], span: Span::new(0, times + 10) }),
        restart(0, When::At(times + 2), Keep::Nothing),
    ];
    until(times + 10, 2, entries)
}

/// In two runs of three, a wall clock jumps as far as it may when its node crashes at a fixed time: forward, or back.
fn with_clocks_reset(mut schedule: Schedule, index: u64) -> Schedule {
    let (by_ms, mut faults) = (variety::FORWARD_MS, Vec::new());
    for entry in &schedule.entries {
        let &Entry::Fault(Fault::Crash { node, when: When::At(at_ms), .. }) = entry else { continue };
        match index % 3 {
            0 => faults.extend([Fault::Offset { node, by_ms }, Fault::Jump { node, at_ms, by_ms: -by_ms }]),
            1 => faults.push(Fault::Jump { node, at_ms, by_ms }),
            _ => {}
        }
    }
    schedule.entries.extend(faults.into_iter().map(Entry::Fault));
    schedule
}

/// A node restarts `before` times, makes changes, and restarts `between` times. The replies to those changes arrive
/// after its last change, whose messages are lost.
fn replies_to_earlier_lives(before: u64, between: u64) -> Schedule {
    let (first_ms, mute_ms, last_ms, heal_ms) = (620, 1_700, 2_250, 4_100);
    let restarts =
        |from_ms, times: u64| restart(0, When::Every(2, Span::new(from_ms, from_ms + 2 * times)), Keep::Nothing);
    let slow = Fault::SlowLink { from: n(1), to: n(0), by_ms: 2_300, span: Span::new(0, mute_ms + 20) };
    let mut entries = vec![add(0, "ann", first_ms), add(0, "bob", first_ms + 1), add(0, "cleo", last_ms)];
    entries.extend([restarts(2, before), restarts(mute_ms, between), Entry::Fault(slow)]);
    entries.push(one_way(0, 1, Span::new(mute_ms, heal_ms)));
    until(heal_ms, 2, entries)
}

/// Repeatedly, a node removes a guest that another node has added, and crashes soon after. The other node crashes
/// between its writes, also while it hears of the removal.
fn removed_by_others(draw: &mut Draw) -> Schedule {
    const TURN_MS: u64 = 400;
    const TURNS: u64 = 8;
    let random = &mut draw.random;
    let (adds, removes) = (n(0), n(1));
    let mut entries = Vec::new();
    let mut crash = |node, when, keep| {
        Entry::Fault(Fault::Crash { node, when, back_after_ms: Some(random.random_range(1..=20)), keep })
    };
    entries.extend([2, 3, 5, 8, 11].map(|nth| crash(adds, When::BeforeSync(nth), Keep::First(1))));
    for turn in 0..TURNS {
        let (from_ms, guest) = (turn * TURN_MS, format!("guest {turn}"));
        let asked = [
            (adds, Ask::Change(Change::add(&guest)), 1),
            (removes, Ask::Read, 250),
            (removes, Ask::Change(Change::remove(&guest)), 251),
        ];
        entries.extend(asked.map(|(node, ask, after_ms)| Entry::Ask { node, ask, at_ms: from_ms + after_ms }));
        if turn % 2 == 1 {
            entries.push(crash(removes, When::At(from_ms + 252), Keep::Nothing));
        }
    }
    until(TURNS * TURN_MS, 2, entries)
}

/// A series of `times` changes, one every millisecond.
pub fn series(who: Who, at_ms: u64, times: u64, what: &'static str, change: fn(NodeId, usize) -> Change) -> Entry {
    Entry::Aimed(Aimed { at_ms, who, act: Act::Ask { ask: Ask::Next(what, change), times, every_ms: 1 } })
}

/// The maximum number of elements in a set.
pub const FULL: usize = 150;

/// The maximum number of numbered guests in a run that has other guests too.
pub const GUESTS: usize = 130;

/// The guest with this number. Its name has the maximum length.
pub fn guest_by_number(number: usize) -> String {
    format!("guest by number {:04}", 1 + number)
}

/// Adds a new guest with each request.
pub fn newcomer(_: NodeId, earlier: usize) -> Change {
    Change::add(guest_by_number(earlier))
}

/// The guest with this number whose name takes the most space if it is escaped.
pub fn costly_guest(number: usize) -> String {
    format!("{number:\u{1f}>20}")
}

/// Adds a guest after an even number of requests, and removes that guest with the next request.
fn visit(node: NodeId, earlier: usize) -> Change {
    let guest = format!("guest {}", 1 + node.index() * 1_000 + earlier / 2);
    if earlier.is_multiple_of(2) { Change::add(guest) } else { Change::remove(guest) }
}

/// The description of a series of [`visit`]s.
const VISIT: &str = "must add a guest or remove the last";

/// Runs that could leave something on a disk: guests who have left, repeated additions, or restarts.
pub fn comings_and_goings(draw: &mut Draw) -> Schedule {
    match draw.index {
        0 => many_lives(Ask::Next(VISIT, visit)),
        1 => apart(draw, series(Who::Everybody, 10, 200, "must add ann", |_, _| Change::add("ann")), 2),
        2 => apart(draw, series(Who::Everybody, 10, 350, VISIT, visit), 41),
        3 | 4 => some_leave(draw),
        5 => any_faults(draw),
        6 => never_read(),
        7 => removed_by_others(draw),
        11 => parting::one_against_four(draw),
        12 => parting::crossing(draw, 15),
        13 => last_compaction(&[0, 1, 2]),
        14 => last_compaction(&[1]),
        15 => last_compaction(&[2]),
        16..20 => parting::house_has_left(draw),
        20..23 => extremes::DISKS[draw.index as usize - 20](&mut draw.random),
        _ => crash_when_all_have_left(draw),
    }
}

/// Most of these changes are made during a partition. One more guest comes and stays. Then all nodes are read `reads`
/// times, which must not postpone a compaction.
fn apart(draw: &mut Draw, changes: Entry, reads: u64) -> Schedule {
    let partition = Fault::Partition { side: vec![n(0)], span: Span::new(100, BUSY_MS) };
    let entries = vec![changes, add(0, "cleo", 400), Entry::Fault(partition)];
    schedules::read_until(BUSY_MS, draw.random.random_range(2..=3), entries, reads)
}

/// The longest idle period, in milliseconds.
pub const IDLE_MS: u64 = 60_000;

/// All guests leave, some are removed who never came, and the longest idle period follows. No read reminds a node to
/// compact its disk. The wall clocks are far ahead, so a stored time takes the most space.
fn never_read() -> Schedule {
    let strangers = series(Who::Node(n(1)), 10, 23, "must remove a guest", |_, nth| Change::remove(costly_guest(nth)));
    let mut entries = vec![series(Who::Node(n(0)), 10, 46, VISIT, visit), strangers];
    entries.extend((0..2).map(|node| Entry::Fault(Fault::Offset { node: n(node), by_ms: variety::FORWARD_MS })));
    Schedule { setup: Run::of(2, BUSY_MS, BUSY_MS + IDLE_MS), entries }
}

/// Guests come and leave, and all nodes crash soon after. No later change reminds them to compact their disks. A third
/// node may hear of the removals first, and an earlier crash may interrupt a compaction or tear a record.
fn crash_when_all_have_left(draw: &mut Draw) -> Schedule {
    // A prime number, so that the last change does not fill a log of a round size.
    const CROWD: usize = 47;
    let after_ms = if draw.index == 9 { draw.random.random_range(100..=500) } else { 1 };
    let (remover, crash_ms) = (usize::from(draw.index > 8), 409 + CROWD as u64 + after_ms);
    let leaves = |_, earlier| Change::remove(guest_by_number(earlier % CROWD));
    let mut entries = vec![
        series(Who::Node(n(0)), 10, CROWD as u64, "must add another guest", newcomer),
        series(Who::Node(n(remover)), 410, CROWD as u64, "must remove a guest", leaves),
        one_way(0, 2, Span::new(0, crash_ms)),
    ];
    entries.extend((0..3).map(|node| restart(node, When::At(crash_ms), Keep::Nothing)));
    entries.extend((draw.index > 9).then(|| restart(0, When::Halfway(30), Keep::First(1))));
    entries.extend((draw.index == 9).then(|| restart(1, When::BeforeSync(CROWD as u32), Keep::FirstThenTorn(0))));
    until(crash_ms + 5, 3, entries)
}

/// The first nodes crash in the compaction that follows their last change, and keep this many of its writes. If only
/// one node makes changes, it never hears news. Then only the restart can remind it to finish that work.
fn last_compaction(kept: &[usize]) -> Schedule {
    const TIMES: u64 = 94;
    let mut entries = Vec::new();
    for (node, &writes) in kept.iter().enumerate() {
        entries.push(series(Who::Node(n(node)), 1, TIMES, VISIT, visit));
        entries.push(restart(node, When::Halfway(TIMES + 1), Keep::First(writes)));
    }
    until(SETTLED_MS, kept.len().max(2), entries)
}

/// One node adds guests with long names, or all nodes add the same guests. There are enough of them that the bytes per
/// guest add up. The other nodes make their last changes while the guests are there. Then the clocks jump and all
/// guests leave, or a few guests leave a full house.
fn some_leave(draw: &mut Draw) -> Schedule {
    let (who, count, guests, leave, leave_ms) = match draw.index {
        3 => (Who::Node(n(0)), draw.random.random_range(2..=3), 30, 30, SETTLED_MS + 1),
        _ => (Who::Everybody, 5, FULL as u64 - 1, draw.random.random_range(0..=5), 450),
    };
    let (come, go) = ("must add another guest", "must remove a guest");
    let mut entries = vec![
        series(who, 10, guests, come, |_, earlier| Change::add(costly_guest(earlier))),
        series(Who::Node(n(0)), leave_ms, leave, go, |_, earlier| Change::remove(costly_guest(earlier % 30))),
    ];
    entries.extend((1..count).map(|node| add(node, "cleo", draw.random.random_range(300..450))));
    if leave_ms > SETTLED_MS {
        entries.extend(clocks_jump_back(&mut draw.random, count));
    } else {
        // No addition replaces another, and some expensive joins of full sets are saved.
        entries.push(Entry::Fault(Fault::Lossy { percent: 100, span: Span::new(0, 350) }));
    }
    until(leave_ms + leave + 1, count, entries)
}

/// A backlog, followed by the longest idle period, in which even rare work is due. At first a node is read very often,
/// and then for long enough that a few extra messages a second add up.
fn long_idle(draw: &mut Draw) -> Schedule {
    let (mut schedule, node) = (backlog(draw, false), n(draw.random.random_range(0..2)));
    for (after_ms, every_ms) in [(1, 5), (2_000, 19)] {
        let (at_ms, act) = (schedule.setup.end_ms + after_ms, Act::Ask { ask: Ask::Read, times: 220, every_ms });
        schedule.entries.push(Entry::Aimed(Aimed { at_ms, who: Who::Node(node), act }));
    }
    schedule.setup.end_ms = schedule.setup.heal_ms + IDLE_MS;
    schedule
}

/// Any run, followed by an idle period.
pub fn idle(draw: &mut Draw) -> Schedule {
    match draw.index {
        1 => pairs::idle_after_many_lives(Ask::Next(VISIT, visit)),
        2 => {
            let guests = series(Who::Node(n(0)), 10, FULL as u64, "must add another guest", newcomer);
            Schedule { setup: Run::of(2, BUSY_MS, BUSY_MS + AGREED_MS + 2 + WATCH_MS), entries: vec![guests] }
        }
        3 => long_idle(draw),
        18..20 => extremes::SILENCE[draw.index as usize - 18](&mut draw.random),
        5.. => {
            let mut schedule = if draw.index == 5 { parting::crossing(draw, 1) } else { story(draw, Theme::Crashes) };
            schedule.setup.end_ms += WATCH_MS;
            schedule
        }
        _ => mixed::then_idle(draw, &CHANGES),
    }
}
