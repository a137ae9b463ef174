//! The playground: what a player may do, and which promises are judged.

use harness::NodeId;
use harness::processes::{Allow, Menu, Playground, Run, Schedule, Workload, as_in_check, no_verdict};
use sim::Fault;

use super::contract::{Action, Ask, Broadcast, Broadcasting, Message, Value};
use super::promises;
use super::rules::OneVote;

/// Three correct nodes, and a liar that the player speaks for.
pub fn playground() -> Playground<Broadcasting> {
    let names = [
        "no_two_correct_nodes_deliver_different_values",
        "nothing_is_delivered_in_a_false_name",
        "nothing_is_delivered_twice",
    ];
    let mut promises = as_in_check(&promises::all(), &names);
    // Votes are counted where liars receive them, and a duplicate would look like a second vote.
    promises.push(("a_correct_node_votes_once", |seen, counts| {
        let copies = |fault: &Fault| matches!(fault, Fault::Duplicate { .. } | Fault::Duplicating { .. });
        if seen.faults.iter().any(copies) { no_verdict(counts) } else { seen.keeps(OneVote::default()) }
    }));
    Playground {
        start: || Schedule::<Broadcasting> { setup: Run::with(4, 0, 0, vec![NodeId::new(3)]), entries: Vec::new() },
        menu,
        allows: |start, node| match Broadcasting::is_liar(start, node) {
            true => &[Allow::Delay],
            false => &[Allow::Delay, Allow::Duplication, Allow::Pause],
        },
        limits: "Links are reliable and correct nodes do not crash. A liar says what you choose from its menu, as often as you like.",
        promises,
    }
}

/// A liar sends all messages in support of a value, for a broadcast of its own or in the name of n1.
fn menu(menu: &Menu<'_, Broadcasting>) -> Vec<(&'static str, Action)> {
    if !Broadcasting::is_liar(menu.start, menu.node) {
        return vec![("broadcast", Action::Ask(Ask { number: menu.fresh(), value: Value(10) }))];
    }
    let lie = |to, origin, value| {
        Action::Lie(NodeId::new(to), Message::all(Broadcast { origin, number: 1 }, Value(value)).to_vec())
    };
    let words = [
        ["tell n1 it is 7", "tell n1 it is 8", "tell n1 that n1 said 9"],
        ["tell n2 it is 7", "tell n2 it is 8", "tell n2 that n1 said 9"],
        ["tell n3 it is 7", "tell n3 it is 8", "tell n3 that n1 said 9"],
    ];
    let lies = |to| [lie(to, menu.node, 7), lie(to, menu.node, 8), lie(to, NodeId::new(0), 9)];
    let words = words.into_iter().zip(0..).filter(|(_, to)| !Broadcasting::is_liar(menu.start, NodeId::new(*to)));
    words.flat_map(|(words, to)| words.into_iter().zip(lies(to))).collect()
}
