//! The random runs. One generator makes them all, and each promise chooses the ingredients.
//!
//! A run has a few *moments*. Edits, crashes and the borders of partitions all gather around them, so they meet often,
//! however long the run is.

use harness::NodeId;
use harness::exercise::Draw;
use harness::processes::variety::{any_network, wrong_clocks};
use harness::processes::{self, Act, Aimed, Entry, Run, Who};
use rand::RngExt;
use rand::seq::SliceRandom;
use sim::disk::Keep;
use sim::swarm::Kind;
use sim::{Fault, Pick, Random, Span, Swarm, When};

use super::contract::{AGREED_MS, Editing, LONGEST_MS, MOST_CRASHES, MOST_REQUESTS};
use super::workload::{Alphabet, Ask, LETTERS, Place};

type Schedule = processes::Schedule<Editing>;

/// Letters in both orders, and characters of 1 to 4 bytes, of which some look like "no character".
const ALPHABETS: [Alphabet; 4] = [LETTERS, LETTERS, "zyxwvutsrqponmlkjihgfedcba", "é€𝑥\0 aA\n\u{10FFFF}𝑦,ßÿ"];

/// Characters that code for ordinary text trims, escapes, normalizes, or counts as one with a neighbour.
const SPECIAL: Alphabet = "\u{FEFF}\r\ne\u{301}🇩🇪👩\u{200D}💻\u{FFFD}\u{FFFF}\u{7F}\u{8}\\\"\0\t ";

/// The time of the last request that leaves time to agree.
const LAST_MS: u64 = LONGEST_MS - AGREED_MS - 2;

/// The longest extra delay of a message. Its usual latency and a duplicate's lag come on top.
const LATE_MS: u64 = 1_950;

/// The longest time in which faults begin and end.
const LONG_MS: u64 = LAST_MS - LATE_MS - 100;

/// A schedule while it is drawn.
struct Draft<'a> {
    random: &'a mut Random,
    nodes: Vec<NodeId>,
    /// The times at which things happen, in order.
    moments: Vec<u64>,
    /// The share of bursts that delete.
    deleting: f64,
    /// Whether the run gets as many requests as the contract allows.
    is_large: bool,
    heal_ms: u64,
    last_request_ms: u64,
    requests: u64,
    entries: Vec<Entry<Ask>>,
}

impl<'a> Draft<'a> {
    /// A run without entries, whose moments lie within one of these times.
    fn new(draw: &'a mut Draw, busy_ms: &[u64], is_large: bool) -> Self {
        let busy_ms = busy_ms[draw.index as usize % busy_ms.len()];
        let random = &mut draw.random;
        // Most large or long runs have few nodes, because they are expensive to play.
        let sizes: &[usize] = if is_large || busy_ms > 10_000 { &[2, 2, 2, 3, 3, 3, 5] } else { &[2, 3, 3, 4, 5] };
        let nodes = (0..random.pick(sizes)).map(NodeId::new).collect();
        let early_ms = random.pick(&[busy_ms, busy_ms.min(1_500)]);
        let mut moments = vec![1, busy_ms - 30];
        moments.extend((0..random.random_range(1..=4)).map(|_| random.random_range(1..early_ms - 30)));
        moments.sort_unstable();
        let (deleting, entries) = (random.pick(&[0.15, 0.3, 0.45]), Vec::new());
        Draft { random, nodes, moments, deleting, is_large, heal_ms: 0, last_request_ms: 0, requests: 0, entries }
    }

    /// A run of this many nodes in a random order, which make a few edits in the first 100 ms.
    fn begun(draw: &'a mut Draw, sizes: &[usize]) -> Self {
        let mut draft = Draft::new(draw, &[100], false);
        draft.nodes = (0..draft.random.pick(sizes)).map(NodeId::new).collect();
        draft.nodes.shuffle(draft.random);
        draft.repeat(draft.nodes[0], Ask::Type(Place::End), 0, 3, 0);
        draft.short_bursts(2);
        draft
    }

    fn node(&mut self) -> NodeId {
        self.random.pick(&self.nodes)
    }

    /// A time at or just after a moment.
    fn time_ms(&mut self) -> u64 {
        self.random.pick(&self.moments) + self.random.pick(&[0, 1, 1]) * self.random.random_range(0..25)
    }

    /// The end of the time in which the moments lie.
    fn busy_ms(&self) -> u64 {
        self.moments[self.moments.len() - 1] + 30
    }

    fn place(&mut self) -> Place {
        let (within, beyond) = (self.random.random_range(0..100), self.random.pick(&[1, 2, usize::MAX]));
        match self.random.random_range(0..16) {
            0..4 => Place::Start,
            4..7 => Place::End,
            7..9 => Place::Cursor,
            9 => Place::Backwards,
            10 if within < 40 => Place::Far,
            10 => Place::Beyond(beyond),
            11..13 => Place::Percent(50),
            _ => Place::Percent(within),
        }
    }

    /// A node gets the same kind of request several times, as far as the limits of a run allow.
    fn repeat(&mut self, node: NodeId, ask: Ask, at_ms: u64, times: u64, every_ms: u64) {
        let at_ms = at_ms.min(LAST_MS);
        let times = times.min(u64::from(MOST_REQUESTS) - self.requests).min(1 + (LAST_MS - at_ms) / every_ms.max(1));
        self.requests += times;
        self.last_request_ms = self.last_request_ms.max(at_ms + times.saturating_sub(1) * every_ms);
        if times > 8 {
            let act = Act::Ask { ask, times, every_ms };
            self.entries.push(Entry::Aimed(Aimed { at_ms, who: Who::Node(node), act }));
        } else {
            self.entries.extend((0..times).map(|nth| Entry::Ask { node, ask, at_ms: at_ms + nth * every_ms }));
        }
    }

    /// A node goes to a place, and types or deletes there: forwards, backwards, or at that place again and again.
    fn burst(&mut self, node: NodeId, place: Place, at_ms: u64, (length, every_ms): (u64, u64), deletes: bool) {
        let verb = if deletes { Ask::Delete } else { Ask::Type };
        let then = self.random.pick(&[Place::Cursor, Place::Cursor, Place::Cursor, Place::Backwards, place]);
        self.repeat(node, verb(place), at_ms, 1, 0);
        self.repeat(node, verb(then), at_ms + every_ms, length - 1, every_ms);
    }

    /// About this many edits in short bursts. Often several nodes go to the same place at the same time.
    fn short_bursts(&mut self, count: u64) {
        let goal = (self.requests + count).min(MOST_REQUESTS.into());
        while self.requests < goal {
            let (place, at_ms) = (self.place(), self.time_ms());
            for _ in 0..self.random.pick(&[1, 1, 2, 3]) {
                let pace = (self.random.pick(&[1, 1, 1, 2, 2, 3, 5]), self.random.pick(&[0, 1, 1, 6, 40]));
                let (node, deletes) = (self.node(), self.random.random_bool(self.deleting));
                self.burst(node, place, at_ms, pace, deletes);
            }
        }
    }

    /// A long word, from this time on. Sometimes a node deletes much of the text afterwards.
    fn long_burst(&mut self, at_ms: u64, paces_ms: &[u64]) {
        let (node, place, every_ms) = (self.node(), self.place(), self.random.pick(paces_ms));
        let length = if self.is_large { self.random.pick(&[140, 270, 285]) } else { 70 };
        self.burst(node, place, at_ms, (length, every_ms), false);
        if length <= 140 && self.deleting > 0.0 {
            let (node, place) = (self.random.pick(&[node, self.nodes[0]]), self.place());
            let at_ms = at_ms + length * every_ms + self.random.pick(&[1, 300]);
            self.burst(node, place, at_ms, (length, every_ms.min(1)), true);
        }
    }

    /// The edits of a run: mostly a few dozen.
    fn edits(&mut self) {
        if self.is_large && self.random.random_bool(0.8) || self.random.random_bool(0.04) {
            let at_ms = self.moments[self.random.random_range(0..2)];
            self.long_burst(at_ms, &[0, 1, 2]);
        }
        let count = if self.is_large { MOST_REQUESTS.into() } else { self.random.pick(&[5, 12, 25, 40]) };
        self.short_bursts(count);
    }

    fn fault(&mut self, fault: Fault) {
        self.entries.push(fault.into());
    }

    /// From one moment to a later one, or to the end of all faults.
    fn span(&mut self) -> Span {
        let from_ms = self.random.pick(&self.moments[..self.moments.len() - 1]) - 1;
        let until_ms = self.time_ms();
        Span::new(from_ms, if until_ms > from_ms && self.random.random_bool(0.5) { until_ms } else { self.heal_ms })
    }

    /// Some nodes can't reach some others. If only one link fails, an edit may arrive before the edit that it builds on.
    fn partition(&mut self) {
        let mut side = self.nodes.clone();
        side.shuffle(self.random);
        let (others, span) = (side.split_off(self.random.random_range(1..side.len())), self.span());
        let fault = match self.random.random_range(0..8) {
            0..3 => Fault::OneWay { from: vec![side[0]], to: vec![others[0]], span },
            3 => Fault::OneWay { from: side, to: others, span },
            _ => Fault::Partition { side, span },
        };
        self.fault(fault);
    }

    /// Faults of the network and of wall clocks. Their end is the end of all faults.
    fn network(&mut self) {
        let late_ms = self.random.pick(&[0, 0, 0, 30, 300, LATE_MS]);
        self.heal_ms = self.busy_ms().max(self.last_request_ms + 1).min(LONG_MS);
        let span = Span::new(0, self.heal_ms);
        if late_ms > 0 {
            self.heal_ms += late_ms + 50;
            self.fault(Fault::Jittery { up_to_ms: late_ms, span });
            self.fault(Fault::Duplicating { percent: 30, span });
        }
        for _ in 0..self.random.pick(&[0, 1, 1, 2, 2, 3]) {
            self.partition();
        }
        let mut faults = match self.random.random_range(0..4) {
            0 => vec![Fault::Lossy { percent: self.random.pick(&[20, 50, 90]), span }],
            1 => Swarm::of(self.nodes.len(), &[Kind::Loss, Kind::Flapping], span.until_ms).draw(self.random),
            _ => Vec::new(),
        };
        if self.random.random_bool(0.7) {
            faults.extend(wrong_clocks(&self.nodes, &self.moments, self.random));
        }
        self.entries.extend(faults.into_iter().map(Entry::Fault));
    }

    fn crash(&mut self, node: NodeId, when: When, back_after_ms: Option<u64>) {
        let (first, torn) = (Keep::First(self.random.random_range(1..=2)), Keep::FirstThenTorn);
        let keep =
            self.random.pick(&[Keep::Nothing, Keep::Nothing, Keep::Everything, first, torn(0), torn(0), torn(1)]);
        self.fault(Fault::Crash { node, when, back_after_ms, keep });
    }

    /// Crashes between any two effects, mostly of one node. In the end, restarts show what is on the disks.
    fn crashes(&mut self) {
        let (victim, most) = (self.node(), (self.requests as u32 / 2).max(3));
        for _ in 0..self.random.random_range(1..=5) {
            let (nth, at_ms, other) = (self.random.random_range(1..=most), self.time_ms(), self.node());
            let counted = [When::BeforeSync, When::BeforeSync, When::AfterSync, When::BeforeSend, When::Unsynced];
            let counted = self.random.pick(&counted)(nth);
            let when = self.random.pick(&[counted, counted, counted, When::At(at_ms), When::Halfway(at_ms)]);
            let (node, down_ms) =
                (self.random.pick(&[victim, victim, other]), self.random.pick(&[1, 1, 1, 20, LONG_MS]));
            self.crash(node, when, Some(down_ms));
        }
        for node in self.nodes.clone() {
            // This hits a node while it compacts its disk, however rarely it does that.
            for _ in 0..if self.is_large { 3 } else { 0 } {
                let at_ms = self.time_ms();
                self.crash(node, When::Halfway(at_ms), Some(1));
            }
            if self.random.random_bool(0.6) {
                self.crash(node, When::At(self.heal_ms - 2), Some(1));
            }
        }
    }

    /// Some nodes stay down, and at least two are left.
    fn deaths(&mut self) {
        for _ in 0..self.random.random_range(1..=3).min(self.nodes.len() - 2) {
            let (node, at_ms) = (self.node(), self.time_ms());
            let at_ms = self.random.pick(&[at_ms, self.heal_ms - 3]);
            self.crash(node, When::At(at_ms), None);
        }
    }

    /// A few single edits, this long after the last fault and the last request.
    fn afterwards(&mut self, after_ms: u64) {
        let from_ms = self.heal_ms.max(self.last_request_ms) + after_ms;
        for nth in 0..self.random.random_range(1..=3) {
            let (node, place, deletes) = (self.node(), self.place(), self.random.random_bool(self.deleting));
            self.burst(node, place, from_ms + nth * 450, (1, 0), deletes);
        }
    }

    /// The schedule. It ends `idle_ms` after all texts have to be equal.
    fn finish(mut self, idle_ms: u64) -> Schedule {
        // A story lists the entries in this order.
        self.entries.sort_by_key(|entry| match entry {
            Entry::Ask { at_ms, .. } | Entry::Aimed(Aimed { at_ms, .. }) => *at_ms,
            Entry::Fault(_) => u64::MAX,
        });
        let end_ms = LONGEST_MS.min(self.heal_ms.max(self.last_request_ms) + AGREED_MS + 2 + idle_ms);
        let run = Run::with(self.nodes.len(), self.heal_ms, end_ms, self.random.pick(&ALPHABETS));
        Schedule { setup: any_network(run, self.random), entries: self.entries }
    }
}

/// Edits on a bad network.
pub fn edits(draw: &mut Draw) -> Schedule {
    let is_special = draw.index % 8 == 6;
    let mut draft = Draft::new(draw, &[100, 600, 2_000, 600, 8_000], draw.index % 16 == 11);
    if is_special {
        draft.repeat(draft.nodes[0], Ask::Type(Place::End), 0, SPECIAL.chars().count() as u64, 0);
    }
    draft.edits();
    draft.short_bursts(25);
    draft.network();
    let mut schedule = draft.finish(0);
    if is_special {
        schedule.setup.extra = SPECIAL;
    }
    schedule
}

/// Many edits in a short text, so that most of them are next to each other and to deleted characters.
pub fn crowded(draw: &mut Draw) -> Schedule {
    let mut draft = Draft::new(draw, &[60, 600, 2_500], false);
    draft.short_bursts(30);
    draft.network();
    draft.finish(0)
}

/// Nodes only type.
pub fn words(draw: &mut Draw) -> Schedule {
    let mut draft = Draft::new(draw, &[60, 600, 2_500, 600, 60, 2_500, 12_000], draw.index % 20 == 19);
    draft.deleting = 0.0;
    draft.edits();
    draft.network();
    draft.finish(0)
}

/// Edits pass along a chain of nodes. Each node reaches only the next one, and then stays down.
///
/// Nodes crash when they first leave a write unsynced, and often restart before they can pass an edit on.
fn handovers(draw: &mut Draw) -> Schedule {
    let mut draft = Draft::begun(draw, &[3, 4, 4, 5, 5]);
    let (nodes, turn_ms) = (draft.nodes.clone(), draft.random.pick(&[800, 1_500, AGREED_MS]));
    let (hops, mut at_ms) = ((nodes.len() - draft.random.pick(&[2, 2, 2, 3])).max(1), turn_ms);
    for hop in 0..hops {
        draft.fault(Fault::Partition { side: nodes[..hop + 2].to_vec(), span: Span::new(at_ms, at_ms + turn_ms) });
        if hop == 0 || draft.random.random_bool(0.3) {
            let (place, length) = (draft.random.pick(&[Place::Start, Place::End]), draft.random.pick(&[1, 1, 3]));
            let deletes = draft.random.random_bool(0.5);
            draft.burst(nodes[hop], place, at_ms + 1, (length, 1), deletes);
        }
        at_ms += turn_ms;
        draft.crash(nodes[hop], When::At(at_ms - 30), None);
        if draft.random.random_bool(0.5) {
            draft.crash(nodes[hop + 1], When::At(at_ms - 10), Some(1));
        }
    }
    // If the chain has brought nothing, the nodes that are left should still have something to repair.
    let times = draft.random.pick(&[0, 1, 1]);
    draft.repeat(nodes[hops], Ask::Type(Place::End), at_ms - 20, times, 0);
    for &node in &nodes {
        draft.fault(Fault::Crash { node, when: When::Unsynced(1), back_after_ms: Some(1), keep: Keep::Nothing });
    }
    // Often the last node stays partitioned, so that the others have long been silent when it has to catch up.
    draft.heal_ms = at_ms + draft.random.pick(&[1, AGREED_MS, AGREED_MS]);
    draft.fault(Fault::Partition { side: nodes[..=hops].to_vec(), span: Span::new(at_ms, draft.heal_ms) });
    draft.finish(0)
}

/// After a long silence, the first messages about an edit are lost.
fn silence(draw: &mut Draw) -> Schedule {
    let mut draft = Draft::begun(draw, &[3, 5]);
    // Restarts make the timers of the nodes fire at different times.
    for node in draft.nodes.clone().split_off(2) {
        let at_ms = draft.random.random_range(200..4_000);
        draft.crash(node, When::At(at_ms), Some(1));
    }
    let (node, at_ms) = (draft.node(), LAST_MS - draft.random.random_range(100..5_000));
    let ask = draft.random.pick(&[Ask::Type(Place::End), Ask::Delete(Place::End)]);
    draft.repeat(node, ask, at_ms + 1, 1, 0);
    draft.heal_ms = at_ms + draft.random.pick(&[5, 100]);
    draft.fault(Fault::Partition { side: vec![node], span: Span::new(at_ms, draft.heal_ms) });
    draft.finish(0)
}

/// Edits arrive one by one, so that several writes before one sync probably are a compaction. Each node crashes in it,
/// and keeps a different number of those writes.
fn compactions(draw: &mut Draw) -> Schedule {
    let mut draft = Draft::begun(draw, &[3]);
    let from_ms = draft.random.pick(&[1_000, 1_000, 2_800]);
    draft.repeat(draft.nodes[0], Ask::Type(Place::End), 1_000, MOST_REQUESTS.into(), 12);
    for (index, node) in draft.nodes.clone().into_iter().enumerate() {
        for nth in 0..3 {
            let keep = Keep::First(1 + (index + nth) % 3);
            draft.fault(Fault::Crash { node, when: When::Halfway(from_ms), back_after_ms: Some(1), keep });
        }
    }
    draft.heal_ms = draft.last_request_ms + 50;
    draft.finish(0)
}

/// One node or all of them restart as often as a run allows, and type after each restart.
fn restarts(draw: &mut Draw) -> Schedule {
    // One node restarts quickly, or three do it slowly enough for their timers to fire.
    let (victims, every_ms) = if draw.index % 2 == 1 { (1, 15) } else { (3, 900) };
    let mut draft = Draft::begun(draw, &[3]);
    let times = MOST_CRASHES / victims as u64;
    for index in 0..victims {
        // The nodes take turns, so that the others remember each boot.
        let from_ms = 500 + 300 * index as u64;
        let span = Span::new(from_ms, from_ms + times * every_ms);
        draft.crash(draft.nodes[index], When::Every(every_ms, span), Some(1));
        draft.repeat(draft.nodes[index], Ask::Type(Place::Cursor), from_ms + 3, times, every_ms);
        draft.heal_ms = span.until_ms;
    }
    draft.afterwards(2 * AGREED_MS + 100);
    draft.finish(AGREED_MS + 1_000)
}

/// A node deletes a character after each that it types, which leaves as many separate deletions as a run can have.
fn churn(draw: &mut Draw) -> Schedule {
    let mut draft = Draft::begun(draw, &[2, 3]);
    let (node, times) = (draft.node(), (u64::from(MOST_REQUESTS) - draft.requests) / 2);
    draft.repeat(node, Ask::Type(Place::End), 500, times, 12);
    draft.repeat(node, Ask::Delete(Place::Start), 506, times, 12);
    draft.finish(2 * AGREED_MS)
}

/// Nodes crash on a bad network, and go on editing.
pub fn crashes(draw: &mut Draw) -> Schedule {
    match draw.index % 90 {
        60..63 => return compactions(draw),
        63 => return restarts(draw),
        64.. => return handovers(draw),
        _ => {}
    }
    let mut draft = Draft::new(draw, &[100, 600, 2_000, 600, 100, 2_000, 9_000], draw.index % 15 == 14);
    draft.deleting *= draft.random.pick(&[0.0, 1.0, 1.0, 1.0]);
    draft.edits();
    draft.network();
    draft.crashes();
    draft.afterwards(0);
    draft.finish(0)
}

/// Any faults or none, for a short time or for a whole run. Sometimes the typing never pauses after the last fault.
pub fn anything(draw: &mut Draw) -> Schedule {
    match draw.index % 156 {
        // Short runs are cheap, and the order of arrival goes wrong most often in them.
        60..120 => return crowded(draw),
        120..142 => return handovers(draw),
        142.. => return silence(draw),
        _ => {}
    }
    let kind = draw.index % 12;
    let mut draft = Draft::new(draw, &[100, 2_000, 600, 7_000, LONG_MS], matches!(kind, 7 | 11));
    if kind == 11 {
        draft.short_bursts(10);
    } else {
        draft.edits();
    }
    if kind != 10 {
        draft.network();
    }
    match kind {
        1 | 4 | 8 => draft.deaths(),
        2 | 5 => draft.crashes(),
        11 => draft.long_burst(draft.heal_ms, &[12, 24]),
        _ => {}
    }
    if draft.random.random_bool(0.4) {
        let after_ms = draft.random.pick(&[0, 0, 3_500, 3_500, LONG_MS]);
        draft.afterwards(after_ms);
    }
    draft.finish(0)
}

/// A long text is typed, with faults or without. Then come a few single edits, and a long silence.
pub fn long_texts(draw: &mut Draw) -> Schedule {
    let kind = draw.index % 15;
    match kind {
        12 => return churn(draw),
        13.. => return restarts(draw),
        _ => {}
    }
    let mut draft = Draft::new(draw, &[600, 2_000], kind % 4 != 1);
    if kind % 3 == 0 {
        draft.long_burst(1, &[0, 1, 10]);
    }
    let count = if draft.is_large { 290_u64.saturating_sub(draft.requests) } else { 40 };
    draft.short_bursts(count);
    if kind % 2 == 1 {
        draft.network();
        draft.crashes();
    }
    draft.afterwards(2 * AGREED_MS + 100);
    draft.finish(if kind < 2 { LONGEST_MS } else { AGREED_MS })
}
