//! Scripts of additions, removals and joins, which test the data type alone.

use proptest::prelude::*;
use proptest::strategy::BoxedStrategy;

use super::scripted::FULL;
use crate::joins::{self, Step};
use crate::or_set::world::{Change, ODD_NAMES, Script};

/// A few elements are enough to show every bug, and the fewer there are, the more often a bug shows.
pub fn any(index: u64) -> BoxedStrategy<Script> {
    let element = prop_oneof![9 => Just("ann"), 2 => Just("anna"), 2 => prop::sample::select(&ODD_NAMES[..])];
    let change = (prop::bool::weighted(0.6), element);
    let change = change.prop_map(|(add, element)| if add { Change::add(element) } else { Change::remove(element) });
    joins::scripts(index, joins::often(index, change))
}

/// One of the [`scripted`] ones.
pub fn written_out(index: u64) -> Just<Script> {
    Just(scripted().swap_remove(index as usize))
}

/// The shortest scripts in which two replicas know different things, and then each of them at each limit.
fn scripted() -> Vec<Script> {
    let step = |replica, change| Step::Change { replica, change, times: 1 };
    let ann = |replica| step(replica, Change::add("ann"));
    let no_ann = |replica| step(replica, Change::remove("ann"));
    let join = |into, from| Step::Join { into, from };
    // What may follow when n1 has added ann, and n2 has heard of it.
    let sequels = [
        // Removed here while it is added again there.
        vec![no_ann(0), ann(1)],
        vec![no_ann(1), ann(0)],
        // Removed by somebody else, or by the replica that has added it.
        vec![no_ann(1), step(2, Change::add("bob"))],
        vec![no_ann(0)],
        // Added again when all have heard of the removal.
        vec![no_ann(0), join(1, 0), ann(0)],
    ];
    let often = |guest, times| Step::Change { replica: 0, change: Change::add(guest), times };
    let crowd_of =
        |name, change: fn(String) -> Change| (0..FULL).map(move |it| step(0, change(format!("{name} {it}"))));
    let openings = [
        vec![ann(0), join(1, 0)],
        // The next addition wraps a counter of up to twelve bits around.
        vec![often("ann", (1 << 12) - 1), join(1, 0)],
        // The addition is as old as it can be, and the other replica is as far behind.
        vec![ann(0), join(1, 0), often("bob", 4_997)],
        crowd_of("guest", Change::Add).skip(2).chain([often("bob", 1), ann(0), join(1, 0)]).collect(),
    ];
    // Each of the two copies is joined into the other as it was.
    let exchange = [join(2, 0), join(0, 1), join(1, 2)];
    let others_leave = (0..4).flat_map(|other| [no_ann(other), join(4, other)]);
    let turnover = |old, new| {
        let replaced = crowd_of(old, Change::Remove).chain(crowd_of(new, Change::Add));
        crowd_of(old, Change::Add).chain([join(1, 0)]).chain(replaced).chain([join(2, 1), join(2, 0)]).collect()
    };
    let others = [
        // Added by all replicas at once, and removed by all but the last.
        (0..5).map(ann).chain((0..4).map(|other| join(4, other))).chain(others_leave).collect(),
        // Two copies of the same size that know of the same additions, and of different removals.
        vec![ann(0), often("bob", 1), join(1, 0), no_ann(0), step(1, Change::remove("bob")), join(0, 1)],
        // Removed where it never was.
        vec![no_ann(0)],
        // Removed concurrently with the very last addition.
        vec![often("ann", 4_999), join(1, 0), no_ann(1), ann(0), join(1, 0)],
        // Two full copies with nothing in common, in both orders of their names.
        turnover("guest", "visitor"),
        turnover("visitor", "guest"),
    ];
    let all =
        openings.iter().flat_map(|opening| sequels.iter().map(|sequel| [&opening[..], sequel, &exchange].concat()));
    // Scripts are not shrunk, and most learners fail the first. So it has only the join that it needs.
    let first = [&openings[0][..], &sequels[0], &[join(0, 1)]].concat();
    [first].into_iter().chain(all.skip(1)).chain(others).map(joins::Script).collect()
}
