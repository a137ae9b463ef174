//! The simplest [stories](super::acts), of two nodes and two acts. They are not drawn but listed, so every seed has each
//! combination of changes, links and restarts.

use harness::exercise::Draw;
use sim::disk::Keep;
use sim::{Fault, Pick, Span, When};

use super::contract::Change;
use super::schedules::{Entry, SETTLED_MS, Schedule, one_way, restart};
use crate::replicas::schedules::{change, n, until};

/// What happens to a guest. The first node adds it in the first act, and if `true` the other node does too. Then come
/// the additions (`+`) and removals (`-`) of each node in the second act. `b` adds another guest.
type Plot = (bool, [&'static str; 2]);

/// Each of these has runs of its own, because a change of another guest could repair a mistake.
const PLOTS: [Plot; 13] = [
    (false, ["-", ""]),
    (false, ["", "-"]),
    (false, ["+", ""]),
    (false, ["", "+"]),
    (false, ["+", "-"]),
    (false, ["-", "+"]),
    (false, ["-", "-"]),
    (false, ["-+", "-"]),
    (false, ["b", "-"]),
    (false, ["-b", ""]),
    (true, ["-", ""]),
    (true, ["-", "-"]),
    (true, ["+-", ""]),
];

#[derive(Clone, Copy, PartialEq, Eq)]
enum Links {
    Work,
    Lose,
    /// Messages arrive after the second act.
    Hold,
    /// The first node hears nothing.
    OneWay,
}

/// The links in the two acts.
const LINKS: [[Links; 2]; 5] = [
    [Links::Work, Links::Work],
    [Links::Work, Links::Lose],
    [Links::Lose, Links::Work],
    [Links::Hold, Links::Work],
    [Links::OneWay, Links::OneWay],
];

/// The number of duets without restarts. They come first.
pub const PLAIN: u64 = (PLOTS.len() * LINKS.len()) as u64;

/// The number of duets with restarts.
pub const WITH_RESTARTS: u64 = 4 * PLAIN;

/// The duet with this number.
pub fn duet(draw: &mut Draw, number: u64) -> Schedule {
    let (both_add, deeds) = PLOTS[number as usize % PLOTS.len()];
    let links = LINKS[number as usize / PLOTS.len() % LINKS.len()];
    let nodes @ [one, other] = draw.random.pick(&[[0, 1], [1, 0]]);
    let [first_ms, second_ms] = links.map(|it| if it == Links::Lose { 50 } else { 1_100 });
    // After two calm seconds it is certain what a removal knows.
    let first_ms = if links[0] == Links::Work { SETTLED_MS } else { first_ms };
    let end_ms = first_ms + second_ms;
    let mut entries = vec![change(one, Change::add("ann"), 3)];
    entries.extend(both_add.then(|| change(other, Change::add("ann"), 3)));
    for (node, deeds) in nodes.into_iter().zip(deeds) {
        let changes = deeds.chars().map(|deed| match deed {
            '+' => Change::add("ann"),
            '-' => Change::remove("ann"),
            _ => Change::add("bob"),
        });
        entries.extend(changes.zip((first_ms + 1..).step_by(11)).map(|(what, at_ms)| change(node, what, at_ms)));
    }
    for (links, span) in links.into_iter().zip([Span::new(0, first_ms), Span::new(first_ms, end_ms)]) {
        let hold = |from, to| Entry::Fault(Fault::SlowLink { from: n(from), to: n(to), by_ms: end_ms, span });
        match links {
            Links::Work => {}
            Links::Lose => entries.push(Entry::Fault(Fault::Partition { side: vec![n(0)], span })),
            Links::Hold => entries.extend([hold(one, other), hold(other, one)]),
            Links::OneWay => entries.push(one_way(other, one, span)),
        }
    }
    // A node that restarts often sends everything again, which repairs the other. So they also restart alone.
    let (victims, at_ms) = match number / PLAIN {
        0 => (&nodes[..0], 0),
        1 => (&nodes[..], first_ms - 1),
        2 => (&nodes[..], first_ms + 25),
        3 => (&nodes[..1], end_ms - 2),
        _ => (&nodes[1..], end_ms - 2),
    };
    entries.extend(victims.iter().map(|node| restart(*node, When::At(at_ms), Keep::Nothing)));
    if links[0] != Links::Hold {
        return until(end_ms, 2, entries);
    }
    // No new message undoes the harm of the old ones before the nodes are read.
    let span = Span::new(end_ms - 2, end_ms + first_ms + 11);
    entries.push(Entry::Fault(Fault::Lossy { percent: 100, span }));
    until(span.until_ms, 2, entries)
}
