//! Invariants that compare the states of replicas: within a group, and between the groups of the sharded store.
//!
//! Each is a monitor, which reads the facts of a run one by one. `Fact::Shows` has the state of a replica after a
//! handler, and `handed` in it is the last log index that the replica has applied.

use std::collections::BTreeMap;

use explore::{Verdict, Violation};
use harness::NodeId;
use harness::processes::{Fact, Monitor};
use render::explain::plural;
use shared_log::Index;
use store::{SHARDS, Shard};

use super::EXCLUSIVE;
use crate::coherent_store::ALIKE;
use crate::coherent_store::contract::Group;
use crate::coherent_store::world::{KEYS, Serving, View};

/// The replica that speaks for its group, and the shards that it serves.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct Representative {
    applied: Index,
    node: NodeId,
    serves: [bool; SHARDS],
}

/// Two groups never serve the same shard. Each group is represented by the replica that has shown the most applied
/// entries.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct Exclusive {
    /// How many replicas there are in a group.
    pub replicas: usize,
    /// For each group, the replica that has applied the most.
    pub latest: BTreeMap<usize, Representative>,
}

impl Monitor<Serving> for Exclusive {
    fn see(&mut self, node: NodeId, fact: &Fact<Serving>) -> Verdict {
        let Fact::Shows(View { handed, serves, .. }) = fact else { return Ok(()) };
        let group = node.index() / self.replicas;
        if self.latest.get(&group).is_some_and(|latest| latest.applied > *handed) {
            return Ok(());
        }
        self.latest.insert(group, Representative { applied: *handed, node, serves: *serves });
        for shard in Shard::all().filter(|shard| serves[usize::from(shard.0)]) {
            let mut other_groups = self.latest.iter().filter(|(other, _)| **other != group);
            if let Some((other, rival)) = other_groups.find(|(_, replica)| replica.serves[usize::from(shard.0)]) {
                let rival = rival.node;
                let group = Group(group as u8);
                let other = Group(*other as u8);
                return Err(Violation::of(
                    EXCLUSIVE,
                    format!("{node} (in {group}) serves {shard}, while {rival} (in {other}) still serves it too"),
                    "at most one group serves a shard at a time",
                    format!("{group} and {other}"),
                )
                .about([node, rival]));
            }
        }
        Ok(())
    }
}

/// The state of a group at some log index, as the first replica to get there has shown it.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct FirstState {
    node: NodeId,
    lists: Vec<Vec<u32>>,
    serves: [bool; SHARDS],
}

/// Replicas of a group that have applied the same entries hold the same state.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct Alike {
    /// How many replicas there are in a group.
    pub replicas: usize,
    /// The states so far, by group and log index.
    pub known: BTreeMap<(usize, Index), FirstState>,
}

impl Monitor<Serving> for Alike {
    fn see(&mut self, node: NodeId, fact: &Fact<Serving>) -> Verdict {
        let Fact::Shows(View { handed: handed @ 1.., lists, serves, .. }) = fact else { return Ok(()) };
        let index = (node.index() / self.replicas, *handed);
        let FirstState { node: other, lists: known, serves: served } =
            self.known.entry(index).or_insert_with(|| FirstState { node, lists: lists.clone(), serves: *serves });
        if lists != known {
            let key_index = lists.iter().zip(known.iter()).position(|(a, b)| a != b).expect("they differ");
            let own = &lists[key_index];
            let theirs = &known[key_index];
            let common_prefix = own.iter().zip(theirs).take_while(|(a, b)| a == b).count();
            let [own, theirs] =
                [own, theirs].map(|list| list.get(common_prefix).map_or("nothing".to_owned(), u32::to_string));
            return Err(Violation::of(
                ALIKE,
                format!(
                    "after entry {handed}, {node}'s list for key {} differs from the one that {other} had",
                    KEYS[key_index]
                ),
                "the same lists at all replicas of a group that have applied the same entries, even across restarts",
                format!(
                    "after {} in common, {node} has {own} where {other} had {theirs}",
                    plural(common_prefix as u64, "number")
                ),
            )
            .about([node, *other]));
        }
        let Some(shard) = serves.iter().zip(served.iter()).position(|(a, b)| a != b) else { return Ok(()) };
        Err(Violation::of(
            ALIKE,
            format!("after entry {handed}, {node} and {other} disagree on whether their group serves shard {shard}"),
            "the same shards at all replicas of a group that have applied the same entries, even across restarts",
            format!("`serves` is {} at {node}, and was {} at {other}", serves[shard], served[shard]),
        )
        .about([node, *other]))
    }
}
