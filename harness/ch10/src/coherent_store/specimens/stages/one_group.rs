//! Stage 1: whatever a leader is asked goes into the log, and is run there.

use std::collections::BTreeMap;

use ch10::coherent_store::{Answer, Cluster, CoherentStore, Context, Index, Replica, Request, Shard};
use ch10::coherent_store::{Operation, Outcome, RequestId, Task};

#[derive(Clone, Debug, Hash)]
pub struct Node {
    cluster: Cluster,
    lists: BTreeMap<String, Vec<u32>>,
}

impl Replica for Node {
    type Entry = (RequestId, Vec<Operation>);
    type State = ();
    type Message = ();
    type Timer = ();
    type Config = Cluster;
    type Input = Request;
    type Output = Answer;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        Node { cluster: context.config().clone(), lists: BTreeMap::new() }
    }

    fn on_input(&mut self, Request { id, task }: Request, context: &mut Context<'_, Self>) {
        let Task::Run(operations) = task else { todo!("stage 5: put the assignment into the log") };
        if context.leads() {
            context.propose((id, operations));
        } else {
            context.output(Answer { id, outcome: Outcome::Elsewhere(context.standing().leader) });
        }
    }

    fn on_entry(&mut self, _: Index, entry: Option<Self::Entry>, context: &mut Context<'_, Self>) {
        let Some((id, operations)) = entry else { return };
        let mut found = Vec::new();
        for operation in operations {
            match operation {
                Operation::Read { key } => found.push(self.list(&key)),
                Operation::Append { key, number } => self.lists.entry(key).or_default().push(number),
            }
        }
        context.output(Answer { id, outcome: Outcome::Done(found) });
    }

    fn on_state(&mut self, _: Index, (): (), _: &mut Context<'_, Self>) {
        todo!("stage 6: replace your state with this one")
    }
}

impl CoherentStore for Node {
    fn serves(&self, shard: Shard) -> bool {
        self.cluster.first.owner(shard) == self.cluster.own
    }

    fn list(&self, key: &str) -> Vec<u32> {
        self.lists.get(key).cloned().unwrap_or_default()
    }
}
