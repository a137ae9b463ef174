//! Tracks which group serves which shard, and checks that a shard has at most one server, and in the end the right one.
//!
//! The monitors here read the facts of a run one by one: inputs (`Request`), answers (`Output`), and the shards that a
//! group serves after a handler (`Shows`). An `Input::News` tells a group of the controller's assignments.
//!
//! The term *assignment* is defined in `shard_migration/mod.rs`.

use std::collections::BTreeMap;

use check::objects::{Map, MapInput, MapOutput};
use explore::{Verdict, Violation};
use harness::NodeId;
use harness::processes::linearizable::LinearizableWorkload;
use harness::processes::{Fact, Monitor, Seen, TimedFact};
use render::explain::thousands;
use store::retrying::Answered;
use store::{Assignment, Operation, Request, RequestId, SHARDS, Shard, shard_of};

use super::{ANSWERED, OWNER_SERVES};
use crate::shard_migration::contract::{Answer, Input, Outcome, PATIENCE_MS};
use crate::shard_migration::world::{Moving, View};
use crate::shard_migration::{LINEARIZABLE, ONE_GROUP, SAYS_NOT_MINE};

impl LinearizableWorkload for Moving {
    type Object = Map;

    const IS_REPEATED: bool = true;
    const PROMISE: Option<&'static str> = Some(LINEARIZABLE);

    fn is_call(input: &Input) -> bool {
        matches!(input, Input::Request(_))
    }

    fn call(input: &Input) -> MapInput {
        let Input::Request(request) = input else { unreachable!("news is no call") };
        request.operation.call()
    }

    fn returned(input: &Input, answer: &Answer) -> Option<MapOutput> {
        let Input::Request(request) = input else { return None };
        match (&request.operation, &answer.outcome) {
            _ if request.id != answer.id => None,
            (Operation::Get { .. }, Outcome::Value(value)) => Some(MapOutput::Value(value.clone())),
            (Operation::Put { .. } | Operation::Append { .. }, Outcome::Done) => Some(MapOutput::Done),
            _ => None,
        }
    }
}

#[derive(Clone, PartialEq, Eq, Hash)]
struct OpenRequest {
    shard: Shard,
    /// Whether the group has served the shard at any moment since the request.
    was_served: bool,
}

/// No two groups serve a shard at once, and a group that answers has served the shard since it was asked.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub struct OneGroup {
    serves: BTreeMap<NodeId, View>,
    /// The requests that each group has not answered yet.
    open: BTreeMap<(NodeId, RequestId), OpenRequest>,
    /// Requests that a group answered without having served the shard. It may have begun to serve it in the same
    /// handler, so the verdict waits for the view after that handler.
    answered: BTreeMap<(NodeId, RequestId), Shard>,
}

impl Monitor<Moving> for OneGroup {
    fn see(&mut self, node: NodeId, fact: &Fact<Moving>) -> Verdict {
        let before = self.serves.get(&node).copied().unwrap_or_default();
        match fact {
            Fact::Request(Input::Request(Request { id, operation })) => {
                let shard = shard_of(operation.key());
                self.open.entry((node, *id)).or_insert(OpenRequest { shard, was_served: false }).was_served |=
                    before.serves(shard);
            }
            Fact::Output(Answer { id, outcome }) => {
                if let Some(OpenRequest { shard, was_served: false }) = self.open.remove(&(node, *id))
                    && !matches!(outcome, Outcome::NotMine(_))
                {
                    self.answered.insert((node, *id), shard);
                }
            }
            Fact::Shows(view) => self.see_view(node, view)?,
            Fact::Crashed | Fact::Interrupted => {
                self.serves.remove(&node);
                self.open.retain(|(other, _), _| *other != node);
                self.answered.retain(|(other, _), _| *other != node);
            }
            _ => {}
        }
        Ok(())
    }
}

impl OneGroup {
    fn see_view(&mut self, node: NodeId, view: &View) -> Verdict {
        self.serves.insert(node, *view);
        let open = self.open.iter_mut().filter(|((other, _), _)| *other == node);
        open.for_each(|(_, request)| request.was_served |= view.serves(request.shard));
        let both = |other: &NodeId, theirs: &View| {
            Shard::all().find(|shard| *other != node && theirs.serves(*shard) && view.serves(*shard))
        };
        if let Some((other, shard)) = self.serves.iter().find_map(|(other, theirs)| Some((other, both(other, theirs)?)))
        {
            return Err(Violation::of(
                ONE_GROUP,
                format!("{node} and {other} both serve {shard} at the same time"),
                "at most one group serves a shard at a time, or else their copies would diverge",
                format!("{other} and {node}"),
            )
            .about([node, *other]));
        }
        for ((_, id), shard) in self.answered.iter().filter(|((other, _), _)| *other == node) {
            if !view.serves(*shard) {
                return Err(Violation::of(
                    SAYS_NOT_MINE,
                    format!(
                        "{node} returned a result for request {id:?}, but has not served {shard} since that request"
                    ),
                    "`NotMine`, unless the group serves the shard",
                    "a result",
                )
                .about([node]));
            }
        }
        self.answered.retain(|(other, _), _| *other != node);
        Ok(())
    }
}

/// A group that is up.
#[derive(Clone, Copy, Default, PartialEq, Eq, Hash)]
pub struct GroupState {
    /// How many assignments it has been told of since its boot.
    pub known: usize,
    pub view: View,
}

/// The assignments and the states of all groups, at some point of a run.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub struct Groups {
    /// All assignments that any group was told of.
    pub assignments: Vec<Assignment<NodeId>>,
    /// The groups that are up.
    pub up: BTreeMap<NodeId, GroupState>,
    /// For each shard, the latest assignment under which its owner served it, counted from one.
    settled: [usize; SHARDS],
    /// For each shard, the assignments under which its last two owners began to serve it.
    began: [[usize; 2]; SHARDS],
    /// When the last fact was [recorded](Groups::record), in microseconds.
    pub now_us: u64,
}

impl Groups {
    /// Records a fact.
    pub fn see(&mut self, node: NodeId, fact: &Fact<Moving>) {
        match fact {
            Fact::Request(Input::News(assignments)) => {
                self.up.entry(node).or_default().known = assignments.len();
                if assignments.len() > self.assignments.len() {
                    self.assignments.clone_from(assignments);
                }
            }
            Fact::Shows(view) => self.up.entry(node).or_default().view = *view,
            Fact::Crashed | Fact::Interrupted => drop(self.up.remove(&node)),
            _ => {}
        }
    }

    /// Records a fact of a finished run. After all handlers of an instant, also records which group serves what under
    /// which assignment.
    pub fn record(&mut self, observed: &TimedFact<Moving>) {
        if observed.at_us > self.now_us {
            for (node, GroupState { known, view }) in &self.up {
                for (shard, (settled, began)) in Shard::all().zip(self.settled.iter_mut().zip(&mut self.began)) {
                    if view.serves(shard) && known > settled && self.assignments[known - 1].owner(shard) == *node {
                        if *settled == 0 || self.assignments[*settled - 1].owner(shard) != *node {
                            // The shard has a new owner, and not just a new assignment to the same one.
                            // If it has been the owner twice since then, it may hold the shard by the first of these.
                            let is_its = |assignment: &Assignment<NodeId>| assignment.owner(shard) == *node;
                            let others = self.assignments[began[1]..].iter().take_while(|it| !is_its(it)).count();
                            let first = began[1] + others;
                            let is_direct = self.assignments[first..*known].iter().all(is_its);
                            *began = [began[1], if is_direct { *known } else { first + 1 }];
                        }
                        *settled = *known;
                    }
                }
            }
        }
        self.now_us = observed.at_us;
        self.see(observed.node, &observed.fact);
    }

    /// The last owner that has served a shard and the groups that it was assigned to since, up to the assignment with this
    /// number. An owner that has got the shard back may still hold it by the earlier assignment, so the path begins there.
    pub fn path(&self, shard: Shard, known: usize) -> impl Iterator<Item = NodeId> {
        // Assignments are counted from one. The path of a shard that was never served begins with the first.
        let [_, began] = self.began[usize::from(shard.0)];
        let since = began.max(1) - 1;
        self.assignments[since.min(known)..known].iter().map(move |assignment| assignment.owner(shard))
    }

    /// A group that has a shard and knows an assignment, but does not serve the shard. Counts only if no group was told
    /// of another owner since the previous owner got the shard. Otherwise the group may rightly pass the shard on, by
    /// an assignment that it has yet to work through.
    pub fn wrongly_unserved(&self) -> Option<(NodeId, Shard)> {
        let stays = |node: NodeId, shard: Shard| {
            let index = usize::from(shard.0);
            let [previous_owner_began, _] = self.began[index];
            self.settled[index] > 0
                && self.assignments[previous_owner_began..].iter().all(|assignment| assignment.owner(shard) == node)
        };
        let neglected = |(node, GroupState { view, .. }): (&NodeId, &GroupState)| {
            let shard = Shard::all().find(|shard| !view.serves(*shard) && stays(*node, *shard))?;
            Some((*node, shard))
        };
        self.up.iter().filter(|(_, GroupState { known, .. })| *known > 0).find_map(neglected)
    }

    /// The owner by the latest assignment, if it does not serve the shard.
    pub fn owner_not_serving(&self, shard: Shard) -> Option<NodeId> {
        let owner = self.assignments.last()?.owner(shard);
        let serves = self.up.get(&owner).is_some_and(|GroupState { view, .. }| view.serves(shard));
        (!serves).then_some(owner)
    }
}

/// In the end every shard is at its owner, and every client is answered.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub struct Recovered {
    groups: Groups,
    answered: Answered,
}

impl Monitor<Moving> for Recovered {
    fn see(&mut self, node: NodeId, fact: &Fact<Moving>) -> Verdict {
        self.groups.see(node, fact);
        self.answered.see(node, fact)
    }

    fn settled(&self) -> Verdict {
        let ms = thousands(PATIENCE_MS);
        if let Some((shard, owner)) =
            Shard::all().find_map(|shard| Some((shard, self.groups.owner_not_serving(shard)?)))
        {
            let number = self.groups.assignments.len();
            return Err(Violation::of(
                OWNER_SERVES,
                format!("{owner} owns {shard} under assignment {number}, but still does not serve it"),
                format!("every shard is served by its owner after {ms} ms with no faults and no news of assignments"),
                "not served",
            )
            .about([owner]));
        }
        Monitor::<Moving>::settled(&self.answered).map_err(|violation| violation.of_promise(ANSWERED))
    }

    fn explain(violation: Violation, history: &[Seen<'_, Moving>]) -> Violation {
        let mut groups = Groups::default();
        history.iter().for_each(|observed| groups.see(observed.node, observed.fact));
        if Shard::all().any(|shard| groups.owner_not_serving(shard).is_some()) {
            violation
        } else {
            Answered::explain(violation, history)
        }
    }

    fn blamed(&self) -> Option<NodeId> {
        Shard::all().find_map(|shard| self.groups.owner_not_serving(shard))
    }
}

#[cfg(test)]
mod tests {
    use sim::EventId;

    use super::*;

    /// The path of a shard after each of these groups was assigned it, and the other has served it then.
    fn path_after(owners_and_servers: &[(usize, usize)]) -> Vec<NodeId> {
        let mut groups = Groups::default();
        let mut news = Vec::new();
        let mut at_us = 0;
        let mut record = |node: usize, fact| {
            at_us += 1;
            let node = NodeId::new(node);
            groups.record(&TimedFact { at_us, clock_ms: 0, on_arrival: false, node, event: EventId(0), fact });
        };
        for (number, &(owner, server)) in (1..).zip(owners_and_servers) {
            news.push(Assignment { number, owners: [NodeId::new(owner); SHARDS] });
            record(1 - server, Fact::Shows(View(0)));
            record(server, Fact::Request(Input::News(news.clone())));
            record(server, Fact::Shows(View(1)));
            record(server, Fact::Shows(View(1)));
        }
        groups.path(Shard(0), news.len()).collect()
    }

    #[test]
    fn the_path_of_a_shard_that_returns_has_the_group_in_between_unless_that_has_served_it() {
        assert_eq!(path_after(&[(0, 0), (1, 0), (0, 0)]), [0, 1, 0].map(NodeId::new));
        assert_eq!(path_after(&[(0, 0), (1, 1), (0, 0)]), [NodeId::new(0)]);
    }
}
