//! What groups tell each other is lost, slow, or comes again.

use harness::NodeId;
use harness::exercise::Draw;
use harness::processes::Entry;
use rand::RngExt;
use rand::seq::{IndexedRandom, SliceRandom};
use sim::{Fault, Span};
use store::RequestId;

use super::moves::moves;
use super::{LED_MS, Mix, Schedule, append_and_read, layout, once_more, owned, schedule, transactions};
use crate::coherent_store::workload::Wish;

/// For so long a group does not hear what another one says, from a moment on at which they have much to do together: whoever takes it for dead, and what
/// it had under way for void, is wrong.
pub fn long_silence(draw: &mut Draw, mix: &Mix, assignments: u32, for_ms: u64) -> Schedule {
    let layout = layout(draw, true, mix.replicas);
    let mut entries = transactions(draw, layout, mix);
    entries.extend(moves(draw, layout, assignments));
    let random = &mut draw.random;
    let begin_ms = random.random_range(2 * LED_MS..600);
    let from = random.random_range(0..layout.groups);
    let to = (from + random.random_range(1..layout.groups)) % layout.groups;
    for client in mix.clients + 1..=mix.clients + 4 {
        let keys = [from, to].map(|group| *owned(layout, group).choose(random).expect("each group has keys"));
        let ask = Wish::Ask(append_and_read(RequestId { client, number: 1 }, &keys));
        let node = NodeId::new(random.random_range(0..layout.servers()));
        entries.push(Entry::Ask { node, ask, at_ms: begin_ms - random.random_range(0..=60) });
    }
    let span = Span::new(begin_ms, begin_ms + for_ms);
    entries.push(Fault::OneWay { from: layout.members(from).collect(), to: layout.members(to).collect(), span }.into());
    schedule(layout, entries, span.until_ms, true)
}

/// Again and again one of two groups does not hear for a moment what the other one says, when a transaction of both is nearly over. Some clients go on meanwhile, with
/// other keys of the same shards; others want nothing any more.
pub fn going_on(draw: &mut Draw, mix: &Mix) -> Schedule {
    let layout = layout(draw, true, mix.replicas);
    let mut entries = transactions(draw, layout, mix);
    let heal_ms = 2_800;
    for (client, begin_ms) in (mix.clients + 1..).zip((2 * LED_MS..heal_ms - 200).step_by(200)) {
        let random = &mut draw.random;
        let mut pairs = [["ann", "dan"], ["cat", "leo"]];
        pairs.iter_mut().for_each(|pair| pair.shuffle(random));
        let [[one, other], [far, next]] = pairs;
        let (at_ms, count) = (begin_ms - random.random_range(25..=75), *[1, 3].choose(random).expect("there are some"));
        for (number, keys) in (1..).zip([vec![one, far], vec![other], vec![next]]).take(count) {
            let id = RequestId { client, number };
            let ask = Wish::Ask(append_and_read(id, &keys));
            entries.push(Entry::Ask { node: NodeId::new(0), ask, at_ms });
        }
        let mut sides = [0, 1].map(|group| layout.members(group).collect());
        sides.shuffle(random);
        let ([from, to], span) = (sides, Span::new(begin_ms, begin_ms + 150));
        entries.push(Fault::OneWay { from, to, span }.into());
    }
    once_more(schedule(layout, entries, heal_ms, true))
}
