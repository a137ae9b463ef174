//! Only one of three nodes is heard at a time, so the network sets the pace of a ballot.
//!
//! Short steps suit nodes that answer at once. Long steps suit nodes that repeat their state on a timer.

use harness::NodeId;
use sim::{Fault, Random, Span};

use super::general::{HOP_MS, in_hops, one_way, with_values};
use super::schedules::{Entries, Schedule, crash};
use Step::{Ask, Late, Restart, Say};

/// The lengths of a step. The long one has room for a tick of 100 ms.
const STEPS_MS: [u64; 2] = [HOP_MS, 100 + 2 * HOP_MS];

// Nodes first propose in the order of their names. So their ballots rise even if each begins with round 1.
const N1: usize = 0;
const N2: usize = 1;
const N3: usize = 2;

/// What happens in one step. All other messages are lost.
#[derive(Clone, Copy)]
enum Step {
    /// A node gets a request, and these nodes hear it.
    Ask(usize, &'static [usize]),
    /// The second node hears the first.
    Say(usize, usize),
    /// The second node hears the first, this many steps late.
    Late(usize, usize, u64),
    /// A node crashes and comes back.
    Restart(usize),
}

/// Only n1 accepts its value.
const LONE_VOTE: [Step; 3] = [Ask(N1, &[N2, N3]), Say(N3, N1), Restart(N1)];

/// n2's accept reaches n1 after n1 has made a promise to n3 and has restarted. It may have accepted a value before.
pub fn broken_promise(nth: usize, random: &mut Random) -> Schedule {
    let mut steps = if nth < 4 { LONE_VOTE.to_vec() } else { Vec::new() };
    steps.extend([Ask(N2, &[N1, N3]), Say(N3, N2), Late(N2, N1, 3), Ask(N3, &[N1]), Say(N1, N3), Restart(N1)]);
    // The first to decide is the proposer or the acceptor, depending on the design. That node dies.
    let dead = [N2, N1][nth / 2 % 2];
    steps.extend((dead == N2).then_some(Say(N1, N2)));
    play(&steps, STEPS_MS[nth % 2], dead, random)
}

/// n1 accepts its value again, and restarts. n2's value has a ballot between the two. Only n3 may know the decision.
pub fn second_vote(nth: usize, random: &mut Random) -> Schedule {
    let rival = [Ask(N2, &[N1, N3]), Say(N3, N2), Restart(N2)];
    let again = [Ask(N1, &[N3]), Say(N3, N1), Say(N1, N3)];
    play(&[&LONE_VOTE[..], &rival, &again, &[Restart(N1)]].concat(), STEPS_MS[nth % 2], N3, random)
}

/// Plays the steps. Then one node dies, and the last of the others is asked.
fn play(steps: &[Step], step_ms: u64, dead: usize, random: &mut Random) -> Schedule {
    let nodes = [N1, N2, N3].map(NodeId::new);
    let (mut entries, mut asks, mut open, mut at_ms) = (Entries::new(), Vec::new(), Vec::new(), 10);
    for &step in steps {
        let span = Span::new(at_ms, at_ms + step_ms);
        match step {
            Ask(from, hearers) => {
                // A node that has just heard a rival may wait for it. A restart makes it forget.
                entries.push(crash(nodes[from], at_ms - 2, Some(1)));
                asks.push((at_ms, nodes[from]));
                open.extend(hearers.iter().map(|&to| ((from, to), span)));
            }
            Say(from, to) => open.push(((from, to), span)),
            Late(from, to, by) => {
                entries.push(Fault::SlowLink { from: nodes[from], to: nodes[to], by_ms: by * step_ms, span }.into());
                open.push(((from, to), span));
            }
            Restart(node) => entries.push(crash(nodes[node], at_ms + 1, Some(1))),
        }
        at_ms = span.until_ms;
    }
    let heal_ms = at_ms + 2 * HOP_MS;
    for (from, to) in [(N1, N2), (N1, N3), (N2, N1), (N2, N3), (N3, N1), (N3, N2)] {
        let spans = open.iter().filter(|(link, _)| *link == (from, to)).map(|(_, span)| span);
        let starts = [0].into_iter().chain(spans.clone().map(|span| span.until_ms));
        let gaps = starts.zip(spans.map(|span| span.from_ms).chain([heal_ms]));
        entries.extend(gaps.map(|(start, end)| one_way(&[nodes[from]], &[nodes[to]], Span::new(start, end)).into()));
    }
    entries.push(crash(nodes[dead], heal_ms - 1, None));
    asks.push((heal_ms + 1, nodes[if dead == N3 { N2 } else { N3 }]));
    entries.extend(with_values(asks, random));
    in_hops(nodes.len(), heal_ms, entries)
}
