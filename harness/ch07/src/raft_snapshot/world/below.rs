//! Lets a node of this exercise serve as the log of any replica.

use std::marker::PhantomData;

use harness::{Context, NodeId, Process};
use shared_log::played::LogValue;
use shared_log::{Ask, Group, Standing, Told};
use sim::codec;

use super::super::contract::{Bytes, RaftSnapshot};

/// A log for replicas with entries `E` and snapshots `S`. The underlying node sees both as bytes.
#[derive(Clone, Hash)]
pub struct Below<L, E, S> {
    log: L,
    words: PhantomData<fn() -> (E, S)>,
}

fn read<T: LogValue>(bytes: &Bytes) -> T {
    codec::load(&bytes.0).expect("a log gives back what it was given")
}

/// Lets the node take a step, and passes its outputs to its replica. In its exercise all nodes keep the log, so here it
/// sees only the nodes that do.
fn step<L: RaftSnapshot, E: LogValue, S: LogValue>(
    context: &mut Context<'_, Below<L, E, S>>,
    step: impl FnOnce(&mut Context<'_, L>),
) {
    let group = context.config();
    let config = Group { members: (0..group.members.len()).map(NodeId::new).collect(), ..group.clone() };
    for told in context.among(&group.members, &config, |message| message, |timer| timer, step) {
        context.output(match told {
            Told::Proposed(index) => Told::Proposed(index),
            Told::Entry(index, entry) => Told::Entry(index, entry.as_ref().map(read)),
            Told::State(index, state) => Told::State(index, read(&state)),
            Told::Standing(standing) => Told::Standing(Standing {
                leader: standing.leader.map(|leader| group.members[leader.index()]),
                ..standing
            }),
        });
    }
}

impl<L: RaftSnapshot, E: LogValue, S: LogValue> Process for Below<L, E, S> {
    type Message = L::Message;
    type Timer = L::Timer;
    type Config = Group;
    type Input = Ask<E, S>;
    type Output = Told<E, S>;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        let mut log = None;
        step(context, |context| log = Some(L::boot(context)));
        Below { log: log.expect("it has just been booted"), words: PhantomData }
    }

    fn on_message(&mut self, from: NodeId, message: L::Message, context: &mut Context<'_, Self>) {
        let Some(from) = context.config().members.iter().position(|member| *member == from) else { return };
        step(context, |context| self.log.on_message(NodeId::new(from), message, context));
    }

    fn on_timer(&mut self, timer: L::Timer, context: &mut Context<'_, Self>) {
        step(context, |context| self.log.on_timer(timer, context));
    }

    fn on_input(&mut self, ask: Ask<E, S>, context: &mut Context<'_, Self>) {
        let ask = match ask {
            Ask::Propose(entry) => Ask::Propose(Bytes(codec::save(&entry))),
            Ask::Keep(index, state) => Ask::Keep(index, Bytes(codec::save(&state))),
        };
        step(context, |context| self.log.on_input(ask, context));
    }
}
#[cfg(test)]
mod tests {
    use harness::processes::Nodes;
    use shared_log::{Config, Context as ReplicaContext, Index, Node, Replica};
    use sim::{Choice, Local, Protocol, Setup, What, World};

    use super::*;
    use crate::raft::{Role, Term};
    use crate::raft_snapshot::contract::Entry;

    /// The only node of a log: what it is asked for is committed at once, and each state is handed back.
    #[derive(Clone, Hash)]
    struct Alone(Index);

    impl Process for Alone {
        type Message = ();
        type Timer = ();
        type Config = Group;
        type Input = Ask<Bytes, Bytes>;
        type Output = Told<Bytes, Bytes>;

        fn boot(context: &mut Context<'_, Self>) -> Self {
            context.output(Told::Standing(Standing { leader: Some(context.me()), ..Standing::default() }));
            Alone(0)
        }

        fn on_message(&mut self, _: NodeId, (): (), _: &mut Context<'_, Self>) {}

        fn on_timer(&mut self, (): (), _: &mut Context<'_, Self>) {}

        fn on_input(&mut self, ask: Ask<Bytes, Bytes>, context: &mut Context<'_, Self>) {
            match ask {
                Ask::Propose(entry) => {
                    self.0 += 1;
                    context.output(Told::Proposed(self.0));
                    context.output(Told::Entry(self.0, Some(entry)));
                }
                Ask::Keep(index, state) => context.output(Told::State(index, state)),
            }
        }
    }

    impl RaftSnapshot for Alone {
        fn role(&self) -> Role {
            Role::Leader
        }

        fn term(&self) -> Term {
            1
        }

        fn vote(&self) -> Option<NodeId> {
            None
        }

        fn state(&self) -> (Index, Term) {
            (0, 0)
        }

        fn entry(&self, _: Index) -> Option<Entry> {
            None
        }
    }

    /// Adds up numbers, and doubles the sum whenever it is handed back as a state.
    #[derive(Clone, Hash)]
    struct Sum(u64);

    impl Replica for Sum {
        type Entry = u64;
        type State = (u64, String);
        type Message = ();
        type Timer = ();
        type Config = ();
        type Input = u64;
        type Output = u64;

        fn boot(_: &mut ReplicaContext<'_, Self>) -> Self {
            Sum(0)
        }

        fn on_entry(&mut self, index: Index, entry: Option<u64>, context: &mut ReplicaContext<'_, Self>) {
            self.0 += entry.unwrap_or(0);
            context.keep(index, (self.0, "the sum".to_owned()));
        }

        fn on_state(&mut self, _: Index, (sum, words): (u64, String), context: &mut ReplicaContext<'_, Self>) {
            assert_eq!((sum, words.as_str()), (self.0, "the sum"));
            self.0 = 2 * sum;
            context.output(self.0);
        }

        fn on_input(&mut self, input: u64, context: &mut ReplicaContext<'_, Self>) {
            assert!(context.propose(input).is_some());
        }
    }

    struct Adding;

    impl Protocol for Adding {
        type Config = Config<()>;
        type Input = u64;
        type Output = u64;
        type View = ();
        type Wire = ();
    }

    #[test]
    fn a_replica_stands_on_a_log_of_bytes() {
        // The second takes itself for n1, since nobody else keeps its log.
        let config = |node| {
            let group = Group { members: vec![NodeId::new(node)], keeper: None, lag_ms: 0, slack_ms: 0 };
            Config { group, replica: Some(()) }
        };
        let nodes: Nodes<Adding> =
            |configs| Box::new(Local::<Adding, Node<Below<Alone, _, _>, Sum>>::new(configs, |_| ()));
        let host = nodes(vec![config(0), config(1)]);
        let setup = Setup::of(Choice::new(1), 2);
        let mut world = World::<Adding>::new(setup, host);
        world.input_at_ms(10, NodeId::new(1), 3, None);
        world.input_at_ms(20, NodeId::new(1), 4, None);
        let mut told = Vec::new();
        while let Some(happening) = world.next(100) {
            if let What::Output(sum) = happening.what {
                told.push(sum);
            }
        }
        assert_eq!(told, [6, 20]);
    }
}
