//! Generates the steps of each run of `fallacies`. The first run of a scenario is its shortest, because it gives the story.
//!
//! A stage's runs take away only its own assumption. The program keeps what it has learnt, so they also test the code of
//! later stages: a handshake without a timeout fails in `losses`.

use std::ops::RangeInclusive;

use harness::exercise::Draw;
use rand::RngExt;
use rand::seq::SliceRandom;
use sim::{Pick, Random};

use super::contract::{FRESH_SECONDS, KNOWN_SECONDS, MAX_CALL_MS, MAX_MAILS};
use super::world::schedule::{Change, Half, Handshakes, Host, Schedule, Step, Style, Zone};

const OTHER_STYLES: [Style; 3] = [Style::DecimalComma, Style::Utf16, Style::Percent];

/// The names under which an impostor answers. All but the first pass a careless comparison.
const IMPOSTORS: [&str; 4] = ["cafe-wifi.example", "spam.example.net", "no-spam.example", "spam.exampIe"];

/// A try of the finished program has this many round trips: a lookup, a handshake and a post.
const ROUND_TRIPS_PER_TRY: u32 = 3;

fn call(mails: RangeInclusive<u16>) -> Step {
    Step::Call(mails.collect())
}

fn in_any_zone(draw: &mut Draw, steps: Vec<Step>) -> Schedule {
    Schedule { setup: draw.random.pick(&[Zone::East, Zone::West]), entries: steps }
}

/// Hosts other than the first, which differ from each other.
fn new_hosts(random: &mut Random) -> [Host; 2] {
    let first = random.random_range(2..=50);
    [Host(first), Host(first + random.random_range(1..=40))]
}

/// Up to three servers, each with its changes, in the order of the directory. The first server is at `first_position`.
fn servers(changes: &[&[Change]], first_position: usize, random: &mut Random) -> Vec<Step> {
    let mut hosts = new_hosts(random)[..changes.len() - 1].to_vec();
    hosts.insert(first_position, Host::FIRST);
    let earlier = hosts[..first_position].iter().rev().map(|host| Step::Joins { host: *host, is_listed_first: true });
    let later = hosts[first_position + 1..].iter().map(|host| Step::Joins { host: *host, is_listed_first: false });
    let changed = hosts.iter().zip(changes).flat_map(|(host, all)| all.iter().map(|it| Step::Server(*host, *it)));
    earlier.chain(later).chain(changed).collect()
}

/// Nothing goes wrong. Finds scores that are mixed up, also when a call has no mail or the same one twice.
pub fn perfect_network(draw: &mut Draw) -> Schedule {
    let last = draw.random.random_range(5..=20);
    let steps = draw.case(&[
        vec![call(1..=2)],
        vec![call(1..=2), Step::Call(vec![3, 1, 4, 3, 2])],
        vec![Step::Call(Vec::new()), call(1..=last), call(last - 2..=last + 2)],
    ]);
    in_any_zone(draw, steps)
}

/// One or two messages are lost. Finds a wait without a timeout, and a timeout without a retry.
pub fn losses(draw: &mut Draw) -> Schedule {
    // In the first run, the given program is seen to work for one mail before it breaks.
    let mut cases = draw.cases();
    let round_trips = cases.next(&[&[2][..], &[1], &[3], &[1, 2], &[2, 4], &[3, 6]]);
    let half = cases.next(&[Half::Request, Half::Reply]);
    let losses = round_trips.iter().map(|round_trip| Step::Lose { half, round_trip: *round_trip });
    let last = if draw.index == 0 { 2 } else { 4 };
    in_any_zone(draw, losses.chain([call(1..=last)]).collect())
}

/// No reply ever comes. Finds retries without an end, and invented scores.
pub fn service_down(draw: &mut Draw) -> Schedule {
    let last = draw.case(&[1, 5]);
    in_any_zone(draw, vec![Step::ServiceDown, call(1..=last)])
}

/// Round trips are slow. Finds a program that makes one for each mail, or for every few.
pub fn far_away(draw: &mut Draw) -> Schedule {
    let any = draw.random.random_range(10..MAX_MAILS);
    let last = draw.case(&[6, MAX_MAILS, any, any]);
    in_any_zone(draw, vec![Step::FarAway, call(1..=last), Step::Call(vec![last + 1, 1, last + 2, last + 1])])
}

/// Mails come again. Finds a missing cache, one that keeps only the last call, and a request without mails.
pub fn same_mails_again(draw: &mut Draw) -> Schedule {
    let nearly_too_long = Step::Wait { seconds: KNOWN_SECONDS - 3 };
    let calls = draw.case(&[
        vec![call(1..=2), call(1..=2)],
        vec![call(1..=2), call(3..=4), Step::Call(vec![4, 1])],
        vec![call(1..=2), nearly_too_long, call(1..=2)],
        vec![call(1..=MAX_MAILS), call(1..=MAX_MAILS)],
    ]);
    in_any_zone(draw, [vec![Step::FarAway], calls].concat())
}

/// The scores change, and the same mail keeps coming. Finds a score that never expires, or that each use makes new.
pub fn scores_change(draw: &mut Draw) -> Schedule {
    let any_seconds = draw.random.random_range(14..=22);
    let seconds = draw.case(&[70, 40, any_seconds]);
    let mut steps = vec![call(1..=1), Step::ScoresChange];
    for number in 1..=70_u64.div_ceil(seconds) as u16 {
        // A new mail each time, so that a cache with one age for all its scores never seems old.
        let mails = if draw.index < 2 { vec![1] } else { vec![1, 1 + number] };
        steps.extend([Step::Wait { seconds }, Step::Call(mails)]);
    }
    in_any_zone(draw, steps)
}

/// New mails keep coming, each in a call of its own, and the recent ones come again. At last the first one does, whose
/// score has changed. Finds a cache with one age for all its scores: it drops the young ones together with the old, or
/// keeps the old ones together with the young.
pub fn scores_of_all_ages(draw: &mut Draw) -> Schedule {
    // A cache may drop its scores only when it misses. That shows if a mail comes again after the next new one.
    let recent: u16 = draw.case(&[1, 2]);
    // The margin is for the calls in between, so that the recent mails must still be known.
    let seconds = (KNOWN_SECONDS - 5) / u64::from(recent);
    let rounds = (FRESH_SECONDS + MAX_CALL_MS / 1_000).div_ceil(seconds) as u16 + recent - 1;
    let mut steps = vec![Step::FarAway, call(1..=1), Step::ScoresChange];
    for newest in 1..=rounds {
        let oldest = newest.saturating_sub(recent) + 1;
        steps.extend([Step::Wait { seconds }, call(oldest..=newest), call(newest + 1..=newest + 1)]);
    }
    steps.push(call(1..=1));
    in_any_zone(draw, steps)
}

/// The largest call meets a narrow link, in the second run to a service that is far away. Finds a batch that is not
/// compressed as a whole.
pub fn narrow_link(draw: &mut Draw) -> Schedule {
    let distance = draw.case(&[None, Some(Step::FarAway)]);
    in_any_zone(draw, distance.into_iter().chain([Step::NarrowLink, call(1..=MAX_MAILS)]).collect())
}

/// Somebody reads along. Finds a request that is not sealed, also if it is only a retry.
pub fn eavesdropper(draw: &mut Draw) -> Schedule {
    let outage = draw.case(&[None, Some(Step::ServiceDown)]);
    in_any_zone(draw, outage.into_iter().chain([Step::Eavesdropper, call(1..=2)]).collect())
}

/// Somebody else answers handshakes. Finds a peer that is not checked exactly, or too late, and a fallback to plain text.
pub fn impostor(draw: &mut Draw) -> Schedule {
    let mut cases = draw.cases();
    let handshakes = cases.next(&[Handshakes::Next, Handshakes::All]);
    let name = cases.next(&IMPOSTORS);
    in_any_zone(draw, vec![Step::Eavesdropper, Step::Impostor { name, handshakes }, call(1..=2)])
}

/// An impostor comes after honest handshakes: in a later call, or in the retry after a lost message. Finds a program that
/// trusts a handshake because an earlier one was fine.
pub fn late_impostor(draw: &mut Draw) -> Schedule {
    let mut cases = draw.cases();
    let any_calls = draw.random.random_range(2..=12);
    // Whatever round trips a try has, one of these losses hits its post.
    let (honest_calls, lost) = cases.next(&[(1, None), (0, Some(2)), (0, Some(3)), (any_calls, None)]);
    let handshakes = cases.next(&match lost {
        None => [Handshakes::Next, Handshakes::All],
        Some(_) => [Handshakes::OneAfter(1), Handshakes::AllAfter(1)],
    });
    let name = if draw.index == 0 { IMPOSTORS[0] } else { draw.random.pick(&IMPOSTORS) };
    let mut steps = Vec::from_iter((1..=honest_calls).map(|mail| call(mail..=mail)));
    steps.extend(lost.map(|round_trip| Step::Lose { half: Half::Reply, round_trip }));
    steps.extend([Step::Impostor { name, handshakes }, call(honest_calls + 1..=honest_calls + 1)]);
    in_any_zone(draw, steps)
}

/// The service moves between calls. Finds a fixed address, and a lookup that is made only once.
pub fn service_moves(draw: &mut Draw) -> Schedule {
    let [first, second] = new_hosts(&mut draw.random);
    in_any_zone(draw, vec![call(1..=1), Step::Moves(first), call(2..=2), Step::Moves(second), call(3..=4)])
}

/// All listed servers but one are dead. Finds a program that keeps trying the same one.
pub fn dead_servers(draw: &mut Draw) -> Schedule {
    const DEAD: &[Change] = &[Change::Dies];
    let changes: &[&[Change]] =
        draw.case(&[&[DEAD, &[]][..], &[&[], DEAD], &[DEAD, DEAD, &[]], &[DEAD, &[], DEAD], &[&[], DEAD, DEAD]]);
    let steps = servers(changes, 0, &mut draw.random);
    in_any_zone(draw, [steps, vec![call(1..=2)]].concat())
}

/// The meaning of `/score` changes between two calls. Finds a request that names no version.
pub fn new_version(draw: &mut Draw) -> Schedule {
    in_any_zone(draw, vec![call(1..=1), Step::Server(Host::FIRST, Change::GetsVersion2), call(2..=2)])
}

/// Some or all servers refuse version 1. Finds an error that is taken for a score, or for the end of the call.
pub fn version_dropped(draw: &mut Draw) -> Schedule {
    const DROPPED: &[Change] = &[Change::DropsVersion1];
    let mut cases = draw.cases();
    let changes: &[&[Change]] =
        cases.next(&[&[DROPPED, &[]][..], &[DROPPED], &[DROPPED, DROPPED, &[Change::GetsVersion2]]]);
    let last = cases.next(&[1, 3]);
    let steps = servers(changes, 0, &mut draw.random);
    in_any_zone(draw, [steps, vec![call(1..=last)]].concat())
}

/// The servers are in two zones. Finds a program that ignores that, or that never leaves its own zone.
pub fn zones(draw: &mut Draw) -> Schedule {
    const PAID: &[Change] = &[Change::IsInTheOtherZone];
    const DEAD: &[Change] = &[Change::Dies];
    let changes: &[&[Change]] =
        draw.case(&[&[PAID, &[]][..], &[&[], PAID], &[PAID], &[DEAD, PAID], &[DEAD, PAID, &[]], &[PAID, PAID, &[]]]);
    let first_position = if draw.index == 0 { 1 } else { draw.random.random_range(0..changes.len()) };
    let steps = servers(changes, first_position, &mut draw.random);
    in_any_zone(draw, [steps, vec![call(1..=MAX_MAILS), call(MAX_MAILS + 1..=MAX_MAILS + 2)]].concat())
}

/// The server is another kind of machine. Finds a program that reads its lines, or takes JSON apart by hand.
pub fn other_machines(draw: &mut Draw) -> Schedule {
    let style = draw.case(&OTHER_STYLES);
    let last = if draw.index < 3 { 2 } else { draw.random.random_range(1..=20) };
    in_any_zone(draw, vec![Step::Server(Host::FIRST, Change::Writes(style)), call(1..=last)])
}

/// Two things go wrong in one call, among servers of all kinds. Finds remedies that work only one at a time.
pub fn two_faults(draw: &mut Draw) -> Schedule {
    let random = &mut draw.random;
    let harmless = [Change::GetsVersion2, Change::IsInTheOtherZone, Change::Writes(random.pick(&OTHER_STYLES))];
    let some_changes = |random: &mut Random| harmless.into_iter().filter(|_| random.random_bool(0.3)).collect();
    let mut changes: Vec<Vec<Change>> = (0..random.random_range(1..=3)).map(|_| some_changes(random)).collect();
    let mut steps = [Step::FarAway, Step::NarrowLink, Step::Eavesdropper].to_vec();
    steps.retain(|_| random.random_bool(0.5));
    for fault in 0..2 {
        // The last server is spared, so that the service can be used.
        let can_break_server = fault + 1 < changes.len();
        if can_break_server && random.random_bool(0.6) {
            changes[fault].push(random.pick(&[Change::Dies, Change::DropsVersion1]));
        } else if random.random_bool(0.3) {
            steps.push(Step::Impostor { name: random.pick(&IMPOSTORS), handshakes: Handshakes::Next });
        } else {
            let half = random.pick(&[Half::Request, Half::Reply]);
            steps.push(Step::Lose { half, round_trip: random.random_range(1..=2 * ROUND_TRIPS_PER_TRY) });
        }
    }
    changes.shuffle(random);
    let changes: Vec<&[Change]> = changes.iter().map(Vec::as_slice).collect();
    steps.extend(servers(&changes, random.random_range(0..changes.len()), random));
    steps.extend([call(1..=random.random_range(2..=20)), call(1..=2)]);
    in_any_zone(draw, steps)
}

/// An impostor answers any one handshake of several calls, beside one other fault. Finds trust that carries over from
/// one server, zone or try to the next.
pub fn impostor_among_servers(draw: &mut Draw) -> Schedule {
    const CALLS: u16 = 3;
    let random = &mut draw.random;
    let any_zone = |random: &mut Random| Vec::from_iter(random.random_bool(0.3).then_some(Change::IsInTheOtherZone));
    let mut changes: Vec<Vec<Change>> = (0..random.random_range(1..=3)).map(|_| any_zone(random)).collect();
    let handshakes = Handshakes::OneAfter(random.random_range(1..=CALLS as u8));
    let mut steps = vec![Step::Impostor { name: random.pick(&IMPOSTORS), handshakes }];
    if changes.len() > 1 && random.random_bool(0.6) {
        changes[0].push(random.pick(&[Change::Dies, Change::DropsVersion1]));
    } else {
        let half = random.pick(&[Half::Request, Half::Reply]);
        steps.push(Step::Lose { half, round_trip: random.random_range(1..=2 * ROUND_TRIPS_PER_TRY) });
    }
    let changes: Vec<&[Change]> = changes.iter().map(Vec::as_slice).collect();
    steps.extend(servers(&changes, random.random_range(0..changes.len()), random));
    steps.extend((1..=CALLS).map(|mail| call(mail..=mail)));
    in_any_zone(draw, steps)
}

/// The schedule of the lesson's example with this name: `lessons/plays/fallacies.toml`.
pub fn example(name: &str) -> Option<Schedule> {
    let second = Host(2);
    let steps = match name {
        "a_batch_and_a_cache" => vec![Step::FarAway, call(1..=3), Step::Call(vec![3, 1])],
        "an_impostor" => {
            vec![Step::FarAway, Step::Impostor { name: IMPOSTORS[0], handshakes: Handshakes::Next }, call(1..=1)]
        }
        "a_dead_server" => vec![
            Step::FarAway,
            Step::Joins { host: second, is_listed_first: false },
            Step::Server(Host::FIRST, Change::Dies),
            call(1..=1),
        ],
        _ => return None,
    };
    Some(Schedule { setup: Zone::East, entries: steps })
}
