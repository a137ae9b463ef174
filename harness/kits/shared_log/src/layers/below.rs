//! An adapter between a learner's replicated log, which carries bytes, and a replica with typed entries and snapshots.
//!
//! It adds a checksum to each value, and checks each output of the log before the replica gets it. So a bug of the log
//! is not blamed on the replica. The replica on top of the log sends it an [`Ask`], and gets its outputs as [`Told`].
//! The [`Standing`] is a node's knowledge of the leader and of the commit index.

use std::any::Any;
use std::marker::PhantomData;

use serde::{Deserialize, Serialize};
use sim::upkeep::LogMessage;
use sim::{Context, NodeId, Process, codec};

use crate::played::LogValue;
use crate::{Ask, Group, Index, Standing, Told};

/// A log whose commands and snapshots are bytes, such as a node of `raft_snapshot`.
pub trait ByteLog:
    Process<
        Config = Group,
        Input = Ask<<Self as ByteLog>::Bytes, <Self as ByteLog>::Bytes>,
        Output = Told<<Self as ByteLog>::Bytes, <Self as ByteLog>::Bytes>,
    >
{
    /// The type of a command or a snapshot.
    type Bytes: From<Vec<u8>> + AsRef<[u8]>;
}

impl<L, B> ByteLog for L
where
    L: Process<Config = Group, Input = Ask<B, B>, Output = Told<B, B>>,
    B: From<Vec<u8>> + AsRef<[u8]>,
{
    type Bytes = B;
}

/// A promise that a log has broken at one node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum LogFault {
    /// The entry at this index is not the next one.
    OutOfOrder(Index),
    /// The command at this index has bytes that no replica has proposed.
    ChangedCommand(Index),
    /// The snapshot at this index goes no further than what the replica has been told.
    OldSnapshot(Index),
    /// No replica has handed over these bytes as its snapshot at this index.
    ChangedSnapshot(Index),
    /// The replica was told of this index, which is beyond `committed`.
    NotCommitted(Index),
    /// The leader's `since` is this index, but the entry there has a command.
    NotBlank(Index),
}

/// A summary of a log's outputs since the boot.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct LogView {
    /// The first promise that the log has broken at this node. After that, the replica is told nothing.
    pub fault: Option<LogFault>,
    /// The last index that the replica was told of, as an entry or by a snapshot.
    pub told: Index,
    /// The entries that followed the last message or timer, each with the checksum of its command.
    pub entries: Vec<(Index, Option<u32>)>,
    /// The index of the last snapshot that the replica was told or has handed over, or 0.
    pub snapshot: Index,
    /// The index of the last proposal that the log has accepted, or 0.
    pub proposed: Index,
    /// If the node leads: the index at which its term begins.
    pub leads_since: Option<Index>,
    /// If the node leads: its `confirmed_ms`, and how many milliseconds ago that was when the replica was told.
    pub confirmed: Option<(u64, i64)>,
}

/// A log for replicas with entries `E` and snapshots `S`. The underlying node sees both as bytes.
#[derive(Clone, Hash)]
pub struct Below<L, E, S> {
    log: L,
    watcher: Watcher,
    values: PhantomData<fn() -> (E, S)>,
}

impl<L, E, S> Below<L, E, S> {
    /// The summary of the log's outputs since the boot.
    pub fn view(&self) -> &LogView {
        &self.watcher.view
    }

    /// The log that carries the bytes.
    pub fn log(&self) -> &L {
        &self.log
    }
}

/// No UTF-8 text begins with this byte. So the report of a failure shows such a value as `bytes`, and a log that takes
/// it for text fails.
const NOT_TEXT: u8 = 0xff;

/// Stands for the index in the checksum of a command, which has none when it is proposed.
const NO_INDEX: Index = 0;

/// FNV-1a of the bytes, and of the index that they belong to.
fn checksum(index: Index, bytes: &[u8]) -> u32 {
    let step = |hash: u32, byte: &u8| (hash ^ u32::from(*byte)).wrapping_mul(0x0100_0193);
    index.to_le_bytes().iter().chain(bytes).fold(0x811c_9dc5, step)
}

/// A value as bytes that carry their checksum. `index` is that of a snapshot, or [`NO_INDEX`].
fn encode<B: From<Vec<u8>>>(index: Index, value: &impl LogValue) -> B {
    let bytes = codec::save(value);
    [&[NOT_TEXT][..], &checksum(index, &bytes).to_le_bytes(), &bytes].concat().into()
}

/// The value and its checksum; `None` unless [`encode`] has made these bytes with this index.
fn decode<T: LogValue>(index: Index, bytes: &[u8]) -> Option<(T, u32)> {
    let (sum, bytes) = bytes.strip_prefix(&[NOT_TEXT])?.split_first_chunk()?;
    let sum = Some(u32::from_le_bytes(*sum)).filter(|sum| *sum == checksum(index, bytes))?;
    Some((codec::load(bytes)?, sum))
}

/// Sees everything that the log tells its replica.
#[derive(Clone, Default, Hash)]
struct Watcher {
    view: LogView,
    committed: Index,
}

impl Watcher {
    /// Lets the log take a step, and passes its outputs on. The log knows its group as the nodes n1, n2, and so on.
    fn step<L: ByteLog, E: LogValue, S: LogValue>(
        &mut self,
        context: &mut Context<'_, Below<L, E, S>>,
        step: impl FnOnce(&mut Context<'_, L>),
    ) {
        let group = context.config();
        let config = Group { members: (0..group.members.len()).map(NodeId::new).collect(), ..group.clone() };
        let outputs = context.among(&group.members, &config, |message| message, |timer| timer, step);
        if self.view.fault.is_some() {
            return;
        }
        let check_output = |output| self.check_output(output, &group.members, context.me(), context.elapsed_ms());
        let outputs: Result<Vec<Told<E, S>>, LogFault> = outputs.into_iter().map(check_output).collect();
        match outputs.and_then(|outputs| self.check_standing().map(|()| outputs)) {
            Ok(outputs) => outputs.into_iter().for_each(|output| context.output(output)),
            Err(fault) => self.view.fault = Some(fault),
        }
    }

    /// Checks one output, and translates it for the replica.
    fn check_output<B: AsRef<[u8]>, E: LogValue, S: LogValue>(
        &mut self,
        output: Told<B, B>,
        members: &[NodeId],
        me: NodeId,
        now_ms: u64,
    ) -> Result<Told<E, S>, LogFault> {
        let view = &mut self.view;
        Ok(match output {
            Told::Proposed(index) => {
                view.proposed = index;
                Told::Proposed(index)
            }
            Told::Entry(index, _) if index != view.told + 1 => return Err(LogFault::OutOfOrder(index)),
            Told::Entry(index, command) => {
                let decoded =
                    command.map(|bytes| decode(NO_INDEX, bytes.as_ref()).ok_or(LogFault::ChangedCommand(index)));
                let (entry, sum) = decoded.transpose()?.unzip();
                view.told = index;
                view.entries.push((index, sum));
                Told::Entry(index, entry)
            }
            Told::State(index, _) if index <= view.told => return Err(LogFault::OldSnapshot(index)),
            Told::State(index, bytes) => {
                let (state, _) = decode(index, bytes.as_ref()).ok_or(LogFault::ChangedSnapshot(index))?;
                view.told = index;
                view.snapshot = index;
                Told::State(index, state)
            }
            Told::Standing(standing) => {
                let leader = standing.leader.and_then(|leader| members.get(leader.index()).copied());
                self.committed = standing.committed;
                view.leads_since = (leader == Some(me)).then_some(standing.since);
                view.confirmed = view.leads_since.and(standing.confirmed_ms).map(|at_ms| {
                    // An unchanged `confirmed_ms` keeps its first age, or the rules would take it for a renewal.
                    let known = view.confirmed.filter(|(known_ms, _)| *known_ms == at_ms);
                    known.unwrap_or((at_ms, now_ms.wrapping_sub(at_ms) as i64))
                });
                Told::Standing(Standing { leader, ..standing })
            }
        })
    }

    /// The order of outputs is free, so the standing has to be true only at the end of a step.
    fn check_standing(&self) -> Result<(), LogFault> {
        let LogView { told, entries, leads_since, .. } = &self.view;
        if *told > self.committed {
            return Err(LogFault::NotCommitted(*told));
        }
        let command = entries.iter().find(|(index, sum)| Some(*index) == *leads_since && sum.is_some());
        command.map_or(Ok(()), |(index, _)| Err(LogFault::NotBlank(*index)))
    }
}

impl<L: ByteLog, E: LogValue, S: LogValue> Process for Below<L, E, S> {
    type Message = L::Message;
    type Timer = L::Timer;
    type Config = Group;
    type Input = Ask<E, S>;
    type Output = Told<E, S>;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        let mut log = None;
        let mut watcher = Watcher::default();
        watcher.step(context, |context| log = Some(L::boot(context)));
        Below { log: log.expect("it has just been booted"), watcher, values: PhantomData }
    }

    fn on_message(&mut self, from: NodeId, message: L::Message, context: &mut Context<'_, Self>) {
        let Some(from) = context.config().members.iter().position(|member| *member == from) else { return };
        self.watcher.view.entries.clear();
        self.watcher.step(context, |context| self.log.on_message(NodeId::new(from), message, context));
    }

    fn on_timer(&mut self, timer: L::Timer, context: &mut Context<'_, Self>) {
        self.watcher.view.entries.clear();
        self.watcher.step(context, |context| self.log.on_timer(timer, context));
    }

    fn on_input(&mut self, request: Ask<E, S>, context: &mut Context<'_, Self>) {
        let request = match request {
            Ask::Propose(entry) => Ask::Propose(encode(NO_INDEX, &entry)),
            Ask::Keep(index, state) => {
                self.watcher.view.snapshot = self.watcher.view.snapshot.max(index);
                Ask::Keep(index, encode(index, &state))
            }
        };
        self.watcher.step(context, |context| self.log.on_input(request, context));
    }

    fn show_state_parts(&self, show: &mut dyn FnMut(&dyn Any)) {
        self.log.show_state_parts(show);
    }

    fn as_log_message(message: &L::Message) -> Option<LogMessage> {
        L::as_log_message(message)
    }

    fn is_log_upkeep(timer: &L::Timer) -> bool {
        L::is_log_upkeep(timer)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    type Output = Told<Vec<u8>, Vec<u8>>;

    /// Checks and translates the outputs of one step, as the watcher at n5 does. Its group is n4 to n6.
    fn watched(outputs: Vec<Output>) -> Result<Vec<Told<u64, String>>, LogFault> {
        let mut watcher = Watcher::default();
        let members = [3, 4, 5].map(NodeId::new);
        let translated = outputs.into_iter().map(|output| watcher.check_output(output, &members, members[1], 100));
        let translated = translated.collect::<Result<_, _>>()?;
        watcher.check_standing().map(|()| translated)
    }

    fn standing(leader: usize, since: Index, committed: Index) -> Output {
        Told::Standing(Standing { leader: Some(NodeId::new(leader)), since, committed, confirmed_ms: None })
    }

    fn command(index: Index) -> Output {
        Told::Entry(index, Some(encode(NO_INDEX, &7_u64)))
    }

    fn snapshot(index: Index) -> Vec<u8> {
        encode(index, &"state".to_owned())
    }

    #[test]
    fn values_come_back_and_the_leader_gets_its_name_in_the_cluster() {
        let translated = watched(vec![Told::State(4, snapshot(4)), command(5), standing(2, 1, 5)]).unwrap();
        let [Told::State(4, state), Told::Entry(5, Some(7)), Told::Standing(standing)] = &translated[..] else {
            panic!("{translated:?}")
        };
        assert_eq!((state.as_str(), standing.leader), ("state", Some(NodeId::new(5))));
    }

    #[test]
    fn each_broken_promise_is_named() {
        let cut = Told::Entry(1, Some(encode::<Vec<u8>>(NO_INDEX, &u64::MAX)[..8].to_vec()));
        let cases = [
            (vec![command(2)], LogFault::OutOfOrder(2)),
            (vec![command(1), command(1)], LogFault::OutOfOrder(1)),
            (vec![cut], LogFault::ChangedCommand(1)),
            (vec![command(1), Told::State(1, snapshot(1))], LogFault::OldSnapshot(1)),
            (vec![Told::State(5, snapshot(4))], LogFault::ChangedSnapshot(5)),
            (vec![command(1), standing(0, 0, 0)], LogFault::NotCommitted(1)),
            (vec![command(1), standing(1, 1, 1)], LogFault::NotBlank(1)),
        ];
        for (outputs, fault) in cases {
            assert_eq!(watched(outputs).err(), Some(fault));
        }
    }
}
