//! The figures in gossip's `costs.toml` for clusters that are larger than the contract allows.

#![cfg(feature = "gossip_broadcast")]

#[path = "../../../harness/ch03/src/gossip_broadcast/costs.rs"]
mod costs;
#[path = "../../../harness/ch03/src/gossip_broadcast/specimens/variants/version_vectors.rs"]
mod direct;

use ch03::gossip_broadcast::Gossiping;
use ch03::gossip_broadcast::contract::{self, Aim, Gossip};
use ch03_solutions::gossip_broadcast as ours;
use harness::processes::Nodes;
use sim::Local;

/// The messages per value with 25, 50 and 250 nodes.
fn messages<N: Gossip>() -> [f64; 3] {
    let nodes: Nodes<Gossiping> = |configs| Box::new(Local::<Gossiping, N>::new(configs, |_| ()));
    let (_, small) = costs::measure(nodes).unwrap().into_iter().find(|(row, _)| *row == "frugal_messages").unwrap();
    let large = |size| costs::per_value(nodes, size, Aim::Frugal, costs::ORIGIN_STEP).unwrap().messages;
    [small, large(50), large(250)]
}

#[test]
fn the_lead_of_a_tree_grows_with_the_cluster_as_the_table_says() {
    let table: toml::Table = include_str!("../../../harness/ch03/src/gossip_broadcast/costs.toml").parse().unwrap();
    let stored = [0, 1].map(|design| {
        ["frugal_messages", "beyond_50_messages", "beyond_250_messages"]
            .map(|row| table["design"][design]["figures"][row].as_integer().unwrap() as f64)
    });
    let measured @ [tree, direct] = [messages::<ours::Node>(), messages::<direct::Node>()];
    assert_eq!(measured, stored);
    assert!(direct[1] > tree[1] && direct[2] > 2.0 * tree[2]);
}
