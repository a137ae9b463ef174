//! The schedules that test each promise, in banks that are larger or live longer than the small ones.

use harness::NodeId;
use harness::exercise::Draw;
use harness::processes::{self, Entry, Run, variety};
use rand::RngExt;
use rand::seq::{IndexedRandom, SliceRandom};
use sim::disk::Keep;
use sim::swarm::Kind;
use sim::{Fault, Pick, Random, Span, Swarm, When};

use super::contract::{ANSWER_MS, Ask, Banking, MESSAGE_LIFE_MS, SETTLE_MS, Transfer, coordinator, frozen};
use super::leftovers::{backlog, echoes, one_after_another, piled_doubts, returns, short_contacts, wide_backlog};
use super::values::{largest_burst, odd_values, there_and_back, with_zero};

/// A run of a bank, with its transfers and faults.
pub type Schedule = processes::Schedule<Banking>;
type Entries = Vec<Entry<Ask>>;

/// When faults end, in milliseconds, unless a schedule says otherwise.
const HEAL_MS: u64 = 3_000;

/// When faults end at the latest, in milliseconds.
pub const LAST_HEAL_MS: u64 = 61_000;

/// How many branches there are at most.
pub const MOST_BRANCHES: usize = 20;

/// A schedule that ends exactly when everything must be settled.
pub fn schedule(branches: usize, heal_ms: u64, entries: Entries) -> Schedule {
    let asked_ms = entries.iter().map(|entry| if let Entry::Ask { at_ms, .. } = entry { *at_ms } else { 0 });
    let faults = entries.iter().filter_map(|it| if let Entry::Fault(fault) = it { Some(fault.clone()) } else { None });
    let calm_ms = calm_ms(&faults.collect::<Vec<_>>(), heal_ms);
    let end_ms = asked_ms.map(|at_ms| at_ms + ANSWER_MS).fold(calm_ms, u64::max) + SETTLE_MS;
    Schedule { setup: Run::of(branches + 1, heal_ms, end_ms), entries }
}

/// All branches of a bank of this size.
pub fn first(branches: usize) -> Vec<NodeId> {
    (1..=branches).map(NodeId::new).collect()
}

/// A random branch.
fn one_of(draw: &mut Draw, branches: usize) -> NodeId {
    NodeId::new(draw.random.random_range(1..=branches))
}

/// A client asks for a transfer over these branches. If each transfer has its own account, the balances show which were
/// applied.
pub fn transfer(client: u16, account: u32, at_ms: u64, branches: &[NodeId]) -> Entry<Ask> {
    Entry::Ask { node: coordinator(), ask: Ask(Transfer::over(client, account, 100, branches)), at_ms }
}

/// The given number of transfers over both branches, on four accounts in turn.
fn transfers(client: u16, count: u32, from_ms: u64, every_ms: u64) -> impl Iterator<Item = Entry<Ask>> {
    // Account 3 is frozen at one of the branches.
    let account = move |nth| [101, 102, 103, 3][nth as usize % 4] + 100 * u32::from(client);
    (0..count).map(move |nth| transfer(client, account(nth), from_ms + u64::from(nth) * every_ms, &first(2)))
}

/// A node crashes, and restarts after this many milliseconds.
pub fn crash(node: NodeId, when: When, back_after_ms: u64, keep: Keep) -> Entry<Ask> {
    Fault::Crash { node, when, back_after_ms: Some(back_after_ms), keep }.into()
}

/// Messages in one direction of a link are lost between two times, in milliseconds.
pub fn one_way(from: NodeId, to: NodeId, from_ms: u64, until_ms: u64) -> Entry<Ask> {
    Fault::OneWay { from: vec![from], to: vec![to], span: Span::new(from_ms, until_ms) }.into()
}

/// Nothing goes wrong, and some transfers are refused.
pub fn calm(draw: &mut Draw) -> Schedule {
    match draw.index {
        6 => odd_values(draw),
        10 => largest_burst(),
        _ => bank(draw, 0),
    }
}

/// Any kind of fault may happen.
pub fn anything(draw: &mut Draw) -> Schedule {
    let faults = draw.random.random_range(1..=5);
    bank(draw, faults)
}

/// A bank of any size, with any transfers and this many faults. Some transfers may come after the last fault. The run
/// ends exactly when everything must be settled.
fn bank(Draw { index, random }: &mut Draw, faults: usize) -> Schedule {
    let count = [2, 4, 1, 8, 70, 3, 20, 4, 8, 2, 40, if faults == 0 { 300 } else { 12 }][*index as usize % 12];
    let branches = random.pick(&[2, 2, 3, 4, 9, MOST_BRANCHES]);
    let mut run = variety::any_network(Run::of(branches + 1, 0, 0), random);
    if random.random_bool(0.2) {
        (run.latency_us, run.longer_us) = ((1_000, 1_000), Vec::new());
    }
    let later = if faults == 0 { 0 } else { random.pick(&[0, 0, 1, 3]) };
    let transfers = workload(random, branches, (count + later).min(300));
    let early = transfers.len() - later;
    let every_ms = if count > 70 { 7 } else { random.pick(&[0, 0, 7, 40, 400, 2_100]).min(20_000 / count as u64) };
    let first_ms = random.pick(&[5, 50, 50, 10_000]);
    let mut asked: Vec<_> = (0..).map(|nth| first_ms + nth * every_ms).zip(transfers).collect();
    let faults = troubles(random, &mut run, &asked[..early], faults);
    let calm_ms = calm_ms(&faults, run.heal_ms);
    let later_ms = calm_ms.max(asked[early - 1].0 + 500);
    asked[early..].iter_mut().for_each(|(at_ms, _)| *at_ms = later_ms);
    run.end_ms = calm_ms.max(asked[asked.len() - 1].0 + ANSWER_MS) + SETTLE_MS;
    let asks = asked.into_iter().map(|(at_ms, transfer)| Entry::Ask { node: coordinator(), ask: Ask(transfer), at_ms });
    Schedule { setup: run, entries: asks.chain(faults.into_iter().map(Entry::Fault)).collect() }
}

/// The time at which all faults are over and every delayed message has arrived, in milliseconds.
pub fn calm_ms(faults: &[Fault], heal_ms: u64) -> u64 {
    let late_ms = |fault: &Fault| match *fault {
        Fault::Delay { by_ms, .. } | Fault::SlowLink { by_ms, .. } => by_ms,
        Fault::Duplicate { after_ms: by_ms, .. } | Fault::Jittery { up_to_ms: by_ms, .. } => by_ms,
        _ => 0,
    };
    faults.iter().map(|fault| heal_ms + late_ms(fault) + 31).max().unwrap_or(0)
}

/// Transfers in groups that share their accounts. Mostly each moves ten times as much as the previous one of its group,
/// so that a balance shows which were applied. In other runs, amounts are equal, opposite, 0 or extreme.
fn workload(random: &mut Random, branches: usize, count: usize) -> Vec<Transfer> {
    let unit: i64 = random.pick(&[1, 100, 5_000_000_000, (1 << 57) + 1]);
    let equal = random.pick::<&[i64]>(&[&[], &[], &[], &[], &[], &[], &[100], &[100, -100, 0]]);
    let fitting = 1 + ((1 << 58) / unit).ilog10() as usize;
    let group = if equal.is_empty() { random.pick(&[1, 12, 12]).min(fitting) } else { random.pick(&[4, count]) };
    let (base, apart) = (random.pick(&[0, 100, 65_536, u32::MAX - 9_000]), random.pick(&[0, 400]));
    let (refused, clients) = (random.pick(&[0.0, 0.0, 0.2, 0.6]), random.pick(&[1, 2, 2]));
    let (widest, mut involved) = ((160 / count).clamp(2, branches), Vec::new());
    let transfer = |nth: usize| {
        if nth.is_multiple_of(group) {
            let width = random.random_range(2..=2 * widest).min(widest);
            involved = first(branches).sample(random, width).copied().collect();
        }
        let cents = if equal.is_empty() { unit * 10_i64.pow((nth % group) as u32) } else { random.pick(equal) };
        let mut transfer =
            Transfer::over(random.random_range(0..clients), base + (nth / group) as u32, cents, &involved);
        (0..).zip(&mut transfer.postings).for_each(|(place, posting)| posting.account += place * apart);
        if fitting == 1 && equal.is_empty() {
            // No other transfer uses these accounts, so any amount fits.
            for (turn, posting) in (nth..).zip(&mut transfer.postings) {
                posting.cents = [posting.cents, i64::MIN, i64::MAX][turn % 3];
            }
        }
        if random.random_bool(refused) {
            let posting = &mut transfer.postings[random.random_range(0..involved.len())];
            posting.account = random.pick(&frozen(posting.branch));
        }
        transfer
    };
    (0..count).map(transfer).collect()
}

/// Faults that hit the nodes of a transfer while they vote, decide or clean up. Sets the time at which they are over.
fn troubles(random: &mut Random, run: &mut Run, asked: &[(u64, Transfer)], count: usize) -> Vec<Fault> {
    // Every open posting causes retries while a fault lasts, so long faults are only for small runs.
    let postings: usize = asked.iter().map(|(_, transfer)| transfer.postings.len()).sum();
    let longest_ms = if postings <= 16 { 60_000 } else { 600_000 / postings.max(100) as u64 };
    let (focus, mut faults) = (random.pick(asked), Vec::new());
    let (mut may_delay, mut may_loop) = (true, true);
    if count > 0 && random.random_bool(0.4) {
        // A branch hears the request to vote and then nothing. So the other faults find it in doubt.
        let span = Span::new(focus.0 + 1, focus.0 + longest_ms);
        faults.push(Fault::OneWay { from: vec![coordinator()], to: vec![random.pick(&focus.1.postings).branch], span });
        run.heal_ms = span.until_ms.min(LAST_HEAL_MS);
    }
    for _ in 0..count {
        let (asked_ms, transfer) = if random.random_bool(0.7) { focus.clone() } else { random.pick(asked) };
        let after_ms = random.pick(&[0..4, 0..25, 8..22, 8..22, 25..2_000, 2_000..2_500]);
        let at_ms = asked_ms + random.random_range(after_ms);
        let for_ms = random.pick(&[1, 30, 300, 900, 2_500, 6_000, 60_000, 60_000]).min(longest_ms);
        let (mut span, branch) = (Span::new(at_ms, at_ms + for_ms), random.pick(&transfer.postings).branch);
        let (node, to) = random.pick(&[(coordinator(), branch), (branch, coordinator())]);
        let keep = random.pick(&[Keep::Nothing, Keep::First(1), Keep::FirstThenTorn(0), Keep::FirstThenTorn(1)]);
        let keep = random.pick(&[keep, keep, keep, Keep::Everything]);
        let crash = |node, when, for_ms| Fault::Crash { node, when, back_after_ms: Some(for_ms), keep };
        match random.random_range(0..14) {
            0 => faults.extend((0..run.nodes).map(|node| crash(NodeId::new(node), When::At(at_ms), for_ms))),
            1..3 => faults.push(crash(node, When::At(at_ms), for_ms)),
            3..6 => {
                let nth = random.random_range(1..=2 * asked.len() as u32 + 2);
                let step = random.pick::<fn(u32) -> When>(&[When::BeforeSync, When::AfterSync, When::BeforeSend]);
                let when = random.pick(&[step(nth), step(nth), When::Halfway(at_ms), When::Halfway(at_ms + 100)]);
                faults.push(crash(node, when, for_ms));
                span.until_ms += 2_600;
            }
            6 if std::mem::take(&mut may_loop) => {
                let period_ms = random.pick(&[10, 150, 1_500]).min(longest_ms / 20);
                span.until_ms = at_ms + period_ms * random.pick(&[2, 4, 20]);
                faults.push(crash(node, When::Every(period_ms, span), 1));
            }
            kind if (7..=9).contains(&kind) && std::mem::take(&mut may_delay) => {
                faults.extend(delays(random, run, (node, to), span, postings))
            }
            6..=8 => faults.push(Fault::Partition { side: vec![node], span }),
            9..=12 => faults.push(Fault::OneWay { from: vec![node], to: vec![to], span }),
            _ => faults.push(Fault::Lossy { percent: random.pick(&[10, 50, 90]), span }),
        }
        run.heal_ms = run.heal_ms.max(span.until_ms).min(LAST_HEAL_MS);
    }
    faults
}

/// Messages are delayed or duplicated, often until the end of their life. Delays add up, so call this once for a run.
fn delays(random: &mut Random, run: &Run, (from, to): (NodeId, NodeId), span: Span, postings: usize) -> Vec<Fault> {
    let most_ms = MESSAGE_LIFE_MS - 1 - if run.longer_us.is_empty() { run.latency_us.1 / 1_000 } else { 10 };
    let by_ms = random.pick(&[30, 250, 950, most_ms - 20]).min(if postings <= 16 { most_ms } else { 250 });
    let (kind, twice) = (random.random_range(0..6), Fault::Duplicating { percent: 100, span });
    let mut late_ms = || random.random_range(0..2 * most_ms).min(most_ms);
    let early = 1..=postings.min(70) as u32;
    match kind {
        0 => vec![Fault::SlowLink { from, to, by_ms, span }, twice],
        1 => vec![Fault::Jittery { up_to_ms: by_ms, span }, twice],
        2 => early.step_by(3).map(|nth| Fault::Delay { from, to, nth, by_ms: late_ms() }).collect(),
        _ => early.map(|nth| Fault::Duplicate { from, to, nth, after_ms: late_ms() }).collect(),
    }
}

/// A branch is down, or partitioned.
fn away(draw: &mut Draw, branch: NodeId, from_ms: u64, for_ms: u64) -> Entry<Ask> {
    match draw.random.random_bool(0.5) {
        true => crash(branch, When::At(from_ms), for_ms, Keep::Nothing),
        false => Fault::Partition { side: vec![branch], span: Span::new(from_ms, from_ms + for_ms) }.into(),
    }
}

/// Schedules in which a branch may hear of a transfer again after it has applied it.
pub fn duplicates(draw: &mut Draw) -> Schedule {
    match draw.index {
        0..11 => anything(draw),
        11..40 => old_copies(draw),
        _ => replayed(draw),
    }
}

/// The first messages to a branch all arrive again at the end of their life, in the same order.
fn with_replay(mut schedule: Schedule, to: NodeId) -> Schedule {
    let replay = |nth| Fault::Duplicate { from: coordinator(), to, nth, after_ms: MESSAGE_LIFE_MS - 20 }.into();
    schedule.entries.extend((1..=8).map(replay));
    schedule.setup.end_ms = schedule.setup.heal_ms + MESSAGE_LIFE_MS + SETTLE_MS;
    schedule
}

/// A transfer is replayed to a branch. Its first vote may be lost, so that it is asked again. Before the replay, either
/// node may restart, and there is a newer transfer. In later schedules the other branch can't acknowledge, so the
/// coordinator still knows of the commit when the replay arrives.
fn replayed(draw: &mut Draw) -> Schedule {
    let (branch, at_ms) = (one_of(draw, 2), draw.random.random_range(1_100..1_900));
    let mut entries = vec![transfer(0, 101, 100, &first(2)), transfer(0, 102, at_ms + 50, &first(2))];
    entries.extend((draw.index & 1 != 0).then(|| Fault::Lose { from: branch, to: coordinator(), nth: 1 }.into()));
    for (bit, node) in [(2, coordinator()), (4, branch)] {
        entries.extend((draw.index & bit != 0).then(|| crash(node, When::At(at_ms), 10, Keep::Nothing)));
    }
    // So many transfers come in between that a node may compact its log because of its length.
    let between = if draw.index == 46 { 130 } else { 0 };
    entries.extend((0..between).map(|nth| transfer(1, 201, 150 + 7 * nth, &first(2))));
    if draw.index < 48 {
        return with_replay(schedule(2, 2_000, entries), branch);
    }
    entries.push(one_way(coordinator(), NodeId::new(3 - branch.index()), 101, 4_000));
    with_replay(schedule(2, 4_000, entries), branch)
}

/// One of many branches votes and then hears nothing, up to the longest outage. Meanwhile the coordinator restarts up
/// to twice, in one schedule just after its decision. Earlier schedules are random.
pub fn unheard_commits(draw: &mut Draw) -> Schedule {
    let earlier = if draw.index == 4 { wide_backlog } else { anything };
    let Some(turn) = (draw.index as usize).checked_sub(11) else { return earlier(draw) };
    let branch = if turn < 3 { NodeId::new(MOST_BRANCHES) } else { one_of(draw, MOST_BRANCHES) };
    let heal_ms = [LAST_HEAL_MS, HEAL_MS][turn % 2];
    let restarts = [if turn == 1 { 30 } else { 1_100 }, 2_900]
        .map(|at_ms| crash(coordinator(), When::At(at_ms), 10, Keep::Nothing));
    let entries = [transfer(0, 101, 5, &first(MOST_BRANCHES)), one_way(coordinator(), branch, 6, heal_ms)].into_iter();
    schedule(MOST_BRANCHES, heal_ms, entries.chain(restarts.into_iter().take(turn % 3)).collect())
}

/// A branch has done its part of some transfers, and may have crashed since. Then duplicates of old messages about them
/// arrive. Another branch has not heard of the last commit, or can't acknowledge it.
fn old_copies(draw: &mut Draw) -> Schedule {
    let random = &mut draw.random;
    let (branches, count) = (random.random_range(2..=3), random.random_range(1..=4));
    let every_ms = if random.random_bool(0.5) { 0 } else { random.random_range(100..=500) };
    let mut others = first(branches);
    others.shuffle(random);
    let transfers = (0..count).map(|nth| transfer(0, 101 + nth, 100 + every_ms * u64::from(nth), &first(branches)));
    let mut entries: Entries = transfers.collect();
    for nth in 1..=2 * count {
        // The duplicate may arrive at the last possible moment.
        let latest_ms = MESSAGE_LIFE_MS - 20;
        let after_ms = if random.random_bool(0.5) { latest_ms } else { random.random_range(0..latest_ms) };
        entries.push(Fault::Duplicate { from: coordinator(), to: others[0], nth, after_ms }.into());
    }
    let last_ms = 100 + every_ms * u64::from(count - 1);
    if random.random_bool(0.8) {
        // Half of the crashes come just after the branch may forget the first transfer.
        let at_ms = last_ms + random.random_range(50..=1_900);
        let when = When::At(random.pick(&[at_ms, 140 + MESSAGE_LIFE_MS]));
        entries.push(crash(others[0], when, 10, Keep::Nothing));
    }
    let silent_ms = last_ms + random.random_range(4..=20);
    entries.push(away(draw, others[1], silent_ms, 2_500));
    schedule(branches, last_ms + 3_000, entries)
}

/// A branch is down or partitioned when it is asked for its vote. The others are slow, with different delays, and every
/// message is duplicated. In some runs its amount is 0, or more transfers arrive while the coordinator waits.
pub fn missing_votes(draw: &mut Draw) -> Schedule {
    let random = &mut draw.random;
    let branches = [2, 3, MOST_BRANCHES][random.random_range(0..3)];
    let mut others = first(branches);
    others.shuffle(random);
    let span = Span::new(0, 2_500);
    let is_zero = draw.index % 3 == 2;
    let slowest_ms = if random.random_bool(0.5) && !is_zero { ANSWER_MS } else { 200 };
    let (count, every_ms) = match random.random_bool(0.5) {
        true => (random.random_range(1..=4), 0),
        false => (8, random.random_range(150..=250)),
    };
    let mut entries: Entries =
        (0..count).map(|nth| transfer(0, 101 + nth, 100 + every_ms * u64::from(nth), &first(branches))).collect();
    entries.push(Fault::Duplicating { percent: 100, span }.into());
    for branch in &others[1..] {
        let by_ms = random.random_range(0..slowest_ms);
        entries.push(Fault::SlowLink { from: *branch, to: coordinator(), by_ms, span }.into());
    }
    entries.push(away(draw, others[0], 50, 2_450));
    with_zero(schedule(branches, HEAL_MS, entries), is_zero.then_some(others[0]))
}

/// The coordinator crashes early, at any step. There are more transfers when it is back, and it may crash again after
/// the first of them. In one schedule it crashes after 130 transfers, which the branches still remember. In another it
/// crashes 25 times, with a transfer in each life. The last schedules are [`echoes`].
pub fn new_lives(draw: &mut Draw) -> Schedule {
    if (12..20).contains(&draw.index) {
        return echoes(draw);
    }
    if draw.index == 10 {
        let asks = (0..26).map(|nth| transfer(0, 101 + nth, 50 + 60 * u64::from(nth), &first(2)));
        let crashes = (0..25).map(|nth| crash(coordinator(), When::At(90 + 60 * nth), 10, Keep::Nothing));
        return schedule(2, HEAL_MS, asks.chain(crashes).collect());
    }
    if draw.index == 11 {
        let asks = (0..130).chain(160..163).map(|nth| transfer(0, 101 + nth, 50 + 7 * u64::from(nth), &first(2)));
        return schedule(2, HEAL_MS, asks.chain([crash(coordinator(), When::At(1_000), 10, Keep::Nothing)]).collect());
    }
    let branches = draw.random.random_range(2..=4);
    let mortal = Swarm { mortal: vec![coordinator()], ..Swarm::of(branches + 1, &[Kind::Crash], 300) };
    let crash = mortal.one(Kind::Crash, &mut draw.random).into();
    let at_ms = [&[100; 3][draw.random.random_range(0..3)..], &[1_000, 1_900]].concat();
    let transfers = (101..).zip(at_ms).map(|(account, at_ms)| transfer(0, account, at_ms, &first(branches)));
    let again = When::At(1_000 + draw.random.random_range(4..=400));
    let again = draw.random.random_bool(0.5).then(|| self::crash(coordinator(), again, 10, Keep::Nothing));
    schedule(branches, HEAL_MS, transfers.chain([crash]).chain(again).collect())
}

/// The coordinator crashes after it has asked for votes, and stays down for a long time. A branch may restart, too:
/// soon after its vote, and later. Some runs have three equal transfers.
pub fn long_absences(draw: &mut Draw) -> Schedule {
    let (branches, away_ms) = (draw.random.random_range(2..=3), [60_000, 3_000, 3_000, 3_000][draw.index as usize % 4]);
    let when = match draw.index.checked_sub(12) {
        None => When::At(draw.random.random_range(102..=112)),
        // A coordinator may ask late, so the last schedules count its messages. Each allows for one more of another kind.
        Some(others) => When::BeforeSend(branches as u32 + 1 + others as u32),
    };
    let mut entries = vec![transfer(0, 101, 100, &first(branches)), crash(coordinator(), when, away_ms, Keep::Nothing)];
    let branch = one_of(draw, branches);
    let restarts = if draw.index % 3 == 2 { 2 } else { draw.random.random_range(0..2) };
    entries.extend([1_500, 200][..restarts].iter().map(|at_ms| crash(branch, When::At(*at_ms), 10, Keep::Nothing)));
    entries.extend((0..2).filter(|_| matches!(draw.index, 5..8)).map(|_| transfer(1, 101, 100, &first(branches))));
    with_zero(schedule(branches, away_ms, entries), (draw.index % 3 == 2).then_some(branch))
}

/// Random faults, and in the last schedule long doubts about aborted transfers.
pub fn long_doubts(draw: &mut Draw) -> Schedule {
    if draw.index < 11 { anything(draw) } else { one_after_another(false, 1, LAST_HEAL_MS) }
}

/// A crash tears a record. When all is quiet again there is another transfer. Then the same node crashes again, and has
/// to read past the torn record. If that node is the coordinator, a branch may not have heard of the commit.
/// Later schedules have many crashes, and the last ones are [`returns`].
pub fn torn_records(draw: &mut Draw) -> Schedule {
    if draw.index >= 24 {
        return if draw.index < 42 { many_lives(draw) } else { returns(draw) };
    }
    let branch = one_of(draw, 2);
    let torn = if draw.index.is_multiple_of(2) { branch } else { coordinator() };
    let nth = 1 + (draw.index / 2 % 4) as u32;
    let again = When::At(draw.random.random_range(3_600..=4_400));
    let mut entries = vec![
        transfer(0, 101, 100, &first(2)),
        crash(torn, When::BeforeSync(nth), 10, Keep::FirstThenTorn(0)),
        transfer(1, 201, 3_200, &first(2)),
        crash(torn, again, 100, Keep::Everything),
    ];
    if torn == coordinator() {
        entries.push(one_way(torn, branch, draw.random.random_range(3_208..=3_216), 5_000));
    }
    // The next sync may repair the log. One or two of its writes survive.
    let keep = Keep::First(1 + draw.index as usize / 8 % 2);
    entries.extend((draw.index >= 8).then(|| crash(torn, When::BeforeSync(nth + 1), 10, keep)));
    schedule(2, 5_500, entries)
}

/// Of each transfer, a branch hears only the request to vote, or it can send only its vote. So open transfers pile up.
/// Meanwhile it, the coordinator or both crash up to 25 times. Two more transfers follow the last fault.
fn many_lives(Draw { index, random }: &mut Draw) -> Schedule {
    let (mut all, count, every_ms) = (first(3), random.pick(&[6, 12, 24]), random.pick(&[60, 60, 200]));
    all.shuffle(random);
    let (first_ms, is_deaf) = (random.pick(&[100, 100, 55_000]), random.random_bool(0.8));
    let (at_ms, branch, mut entries) = (|nth| first_ms + every_ms * u64::from(nth), all[0], Vec::new());
    for nth in 0..count + 2 {
        // Two amounts with opposite signs fit a balance, whichever are committed, and in any order.
        let extreme = (u32::MAX - nth / 2, [i64::MAX, i64::MIN + 1, i64::MAX - 1, i64::MIN][nth as usize % 4]);
        let (account, cents) = [(101 + nth, 100), (u32::MAX, 100), extreme][*index as usize % 3];
        let mut ask = Ask(Transfer::over(random.random_range(0..2), account, 0, &all[..2 + nth as usize / 2 % 2]));
        ask.0.postings.iter_mut().for_each(|posting| posting.cents = cents);
        entries.push(Entry::Ask { node: coordinator(), ask, at_ms: at_ms(nth + u32::from(nth >= count)) });
    }
    let (from, to, after_ms) = if is_deaf { (coordinator(), branch, 1) } else { (branch, coordinator(), 11) };
    entries.extend((0..count).map(|nth| one_way(from, to, at_ms(nth) + after_ms, at_ms(nth + 1))));
    for &node in [&[coordinator()][..], &[coordinator(), branch], &[branch]][*index as usize / 4 % 3] {
        let mut syncs = 1;
        for nth in 1..=count {
            // After a step of 1, the crash hits the sync in which the node may repair its log.
            syncs += random.pick(&[1, 1, 2, 3, 4]);
            let when =
                if *index % 4 == 1 { When::At(at_ms(nth) - random.pick(&[12, 45])) } else { When::BeforeSync(syncs) };
            let keep = random.pick(&[Keep::First(1), Keep::First(2), Keep::FirstThenTorn(1)]);
            entries.push(crash(node, when, 10, random.pick(&[Keep::FirstThenTorn(0), keep])));
        }
        entries.push(crash(node, When::At(at_ms(count) - 1), 1, Keep::Nothing));
    }
    let schedule = schedule(all.len(), at_ms(count), entries);
    if random.random_bool(0.2) { with_replay(schedule, branch) } else { schedule }
}

/// Many transfers, and faults that get in the way of cleaning up the disks. Later schedules are random.
pub fn many(draw: &mut Draw) -> Schedule {
    let branch = one_of(draw, 2);
    match draw.index {
        // All transfers use one account. A branch hears the first ones again, and restarts after the last one.
        0 => {
            let asks = (0..300).map(|nth| transfer(0, 101, 10_000 + 7 * nth, &first(2)));
            let restart = crash(branch, When::At(12_200), 10, Keep::Nothing);
            with_replay(schedule(2, 12_300, asks.chain([restart]).collect()), branch)
        }
        11 => piled_doubts(branch),
        // A branch's votes are lost while transfers keep coming. It restarts after two bursts, whose accounts see only
        // an abort.
        23 => {
            let at_ms = |nth: u64| if nth < 140 { 50 + nth / 70 * 20 } else { 100 + 7 * nth };
            let ask = |nth: u32| transfer(0, (1 << 31) + nth.min(140), at_ms(nth.into()), &first(2));
            let faults = [one_way(branch, coordinator(), 0, 2_150), crash(branch, When::At(85), 1, Keep::Everything)];
            schedule(2, 2_150, (0..300).map(ask).chain(faults).collect())
        }
        // All transfers are refused. No later transfer cleans up the disk as a side effect.
        2 => schedule(2, 0, (1..=12).map(|nth| transfer(0, 3, 100 * nth, &first(2))).collect()),
        // All transfers come at once. A branch crashes while it remembers them, or is in doubt about all of them.
        3..5 => {
            let restart = crash(branch, When::At(10_000 + draw.random.random_range(100..=1_900)), 100, Keep::Nothing);
            let absence = (draw.index == 4).then(|| crash(coordinator(), When::At(10_001), 2_000, Keep::Nothing));
            schedule(2, 12_000, transfers(0, 60, 10_000, 0).chain([restart]).chain(absence).collect())
        }
        // A branch does its part of some commits, and can't acknowledge them until no message about them is in flight.
        // More transfers follow.
        1 => {
            let from_ms = 50 + draw.random.random_range(10..=12);
            let mute = one_way(branch, coordinator(), from_ms, from_ms + MESSAGE_LIFE_MS + 500);
            let transfers = transfers(0, 4, 50, 0).chain(transfers(1, 40, 100, 120));
            schedule(2, 6_000, transfers.chain([mute]).collect())
        }
        // A node crashes again and again in the middle of writing, each time or every few times.
        5..11 => {
            // A coordinator decides as soon as it is back. A branch is not asked again until the wait for the last vote
            // is over.
            let (node, heal_ms) = if draw.index.is_multiple_of(2) { (branch, 6_000) } else { (coordinator(), 600) };
            let every = 1 + draw.index as u32 / 2 % 3;
            let torn = |nth| crash(node, When::BeforeSync(nth * every), 10, Keep::FirstThenTorn(0));
            schedule(2, heal_ms, transfers(0, 12, 50, heal_ms / 15).chain((1..=12).map(torn)).collect())
        }
        // A branch does not hear of the first commit. All other transfers go past it, and then every node restarts.
        // Before that, crashes interrupt the compaction of a short log and of a long log.
        29 => {
            let all = first(3);
            let ask = |nth: u32| transfer(0, !400 + nth, 5 + 7 * u64::from(nth), &all[nth.min(1) as usize..][..2]);
            let times = || [When::Halfway(100), When::Halfway(1_700), When::At(2_900)];
            let crashes = (0..4).flat_map(|node| times().map(|when| crash(NodeId::new(node), when, 1, Keep::First(1))));
            let deaf = one_way(coordinator(), all[0], 6, HEAL_MS);
            schedule(3, HEAL_MS, (0..300).map(ask).chain([deaf]).chain(crashes).collect())
        }
        30 => one_after_another(true, 1, LAST_HEAL_MS),
        // Each branch has enough records that it must still cut its log after the last retry.
        19 | 21 => one_after_another(draw.index == 19, 9, 11_000),
        24..29 | 33 => many_lives(draw),
        16 | 36 => backlog(draw.index == 36),
        18 | 20 | 22 => there_and_back(draw),
        37.. => short_contacts(draw),
        31.. => [new_lives, old_copies, replayed, missing_votes][draw.index as usize % 4](draw),
        _ => anything(draw),
    }
}
