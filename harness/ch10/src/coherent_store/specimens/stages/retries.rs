//! Stage 2: a group remembers its last answers, and takes only transactions of its own keys.

use std::collections::BTreeMap;

use ch10::coherent_store::{Answer, Cluster, CoherentStore, Context, Index, Replica, Request, Shard};
use ch10::coherent_store::{Operation, Outcome, RequestId, Task, shard_of};

#[derive(Clone, Debug, Hash)]
pub struct Node {
    cluster: Cluster,
    lists: BTreeMap<String, Vec<u32>>,
    last: BTreeMap<u16, (u32, Vec<Vec<u32>>)>,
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
        Node { cluster: context.config().clone(), lists: BTreeMap::new(), last: BTreeMap::new() }
    }

    fn on_input(&mut self, Request { id, task }: Request, context: &mut Context<'_, Self>) {
        let Task::Run(operations) = task else { todo!("stage 5: put the assignment into the log") };
        let owner = self.cluster.first.owner(shard_of(operations[0].key()));
        if owner != self.cluster.own {
            context.output(Answer { id, outcome: Outcome::Elsewhere(Some(self.cluster.replicas(owner)[0])) });
        } else if operations.iter().any(|operation| !self.serves(shard_of(operation.key()))) {
            todo!("stage 3: run a transaction of several groups")
        } else if context.leads() {
            context.propose((id, operations));
        } else {
            context.output(Answer { id, outcome: Outcome::Elsewhere(context.standing().leader) });
        }
    }

    fn on_entry(&mut self, _: Index, entry: Option<Self::Entry>, context: &mut Context<'_, Self>) {
        let Some((id, operations)) = entry else { return };
        if self.last.get(&id.client).is_none_or(|(number, _)| *number < id.number) {
            let mut found = Vec::new();
            for operation in operations {
                match operation {
                    Operation::Read { key } => found.push(self.list(&key)),
                    Operation::Append { key, number } => self.lists.entry(key).or_default().push(number),
                }
            }
            self.last.insert(id.client, (id.number, found));
        }
        if let Some((_, found)) = self.last.get(&id.client).filter(|(number, _)| *number == id.number) {
            context.output(Answer { id, outcome: Outcome::Done(found.clone()) });
        }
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
