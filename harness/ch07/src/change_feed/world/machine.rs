//! The three kinds of nodes as one process: the learner's replicas and watchers, and the course's log.
//!
//! The log outputs each entry that it commits, so the rules know the truth without asking the learner's code.

use std::any::Any;

use harness::{Context, NodeId, Process};
use serde::Serialize;
use serde::de::DeserializeOwned;
use shared_log::played::{self, Played};
use shared_log::{Message, Node, Replica, Timer};
use sim::upkeep::LogMessage;
use sim::{Either, codec};

use super::super::contract::{Command, Event, FeedStore, FeedWatcher, Revision};
use super::protocol::{Input, Output, Place, View};

/// How many of its last changes the picture of a watcher shows.
const SHOWN_CHANGES: usize = 8;

type Log<S> = Played<Command, <S as Replica>::State>;

/// A node of any kind.
#[derive(Clone, Hash)]
pub enum Machine<S: FeedStore, W> {
    Replica(Node<Log<S>, S>),
    /// A watcher, and the revisions of the last changes that it has output.
    Watcher(W, Vec<Revision>),
    Log(Log<S>),
}

impl<S: FeedStore, W: FeedWatcher<Message = S::Message>> Machine<S, W> {
    /// What can be seen of the node.
    pub fn view(&self) -> View {
        match self {
            Machine::Replica(node) => View::Replica { handed: node.handed() },
            Machine::Watcher(_, delivered) => View::Watcher { delivered: delivered.clone() },
            Machine::Log(log) => View::Log { last: Self::last(log) },
        }
    }

    fn last(log: &Log<S>) -> Revision {
        let Played::Keeper(keeper) = log else { unreachable!("the last node keeps the log") };
        keeper.last()
    }

    fn as_replica(context: &mut Context<'_, Self>, step: impl FnOnce(&mut Context<'_, Node<Log<S>, S>>)) {
        let Place::Replica(config) = context.config() else { unreachable!("a node keeps its kind") };
        context.within(config, |message| message, Either::First, step);
    }

    fn as_watcher(
        delivered: &mut Vec<Revision>,
        context: &mut Context<'_, Self>,
        step: impl FnOnce(&mut Context<'_, W>),
    ) {
        let Place::Watcher(config) = context.config() else { unreachable!("a node keeps its kind") };
        for event in context.within(config, Message::Replica, Either::Second, step) {
            if let Event::Changed(revision, _) = event {
                delivered.push(revision);
            }
            context.output(Output::Event(event));
        }
        delivered.drain(..delivered.len().saturating_sub(SHOWN_CHANGES));
    }

    fn as_log(context: &mut Context<'_, Self>, step: impl FnOnce(&mut Context<'_, Log<S>>)) {
        let Place::Log(group) = context.config() else { unreachable!("a node keeps its kind") };
        context.within(group, Message::Log, |timer| Either::First(Timer::Log(timer)), step);
    }

    /// Runs a handler of the log. Whatever that commits is the blank entry of a new leader.
    fn step_log(
        log: &mut Log<S>,
        context: &mut Context<'_, Self>,
        step: impl FnOnce(&mut Log<S>, &mut Context<'_, Log<S>>),
    ) {
        let before = Self::last(log);
        Self::as_log(context, |context| step(log, context));
        (before + 1..=Self::last(log)).for_each(|revision| context.output(Output::Committed(revision, None)));
    }
}

/// The serialized size of a value. It is replaced by what is read back, so it can't hide anything that it needs.
fn measure<T: Serialize + DeserializeOwned>(value: &mut T) -> usize {
    let bytes = codec::save(value);
    *value = codec::load(&bytes).expect("a replica or a watcher can be read back from its serialized form");
    bytes.len()
}

impl<S: FeedStore, W: FeedWatcher<Message = S::Message>> Process for Machine<S, W> {
    type Message = Message<played::Message<Command, S::State>, S::Message>;
    type Timer = Either<Timer<played::Timer, S::Timer>, W::Timer>;
    type Config = Place;
    type Input = Input;
    type Output = Output;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        let mut machine = None;
        match context.config() {
            Place::Replica(_) => Self::as_replica(context, |it| machine = Some(Machine::Replica(Node::boot(it)))),
            Place::Watcher(_) => {
                Self::as_watcher(&mut Vec::new(), context, |it| machine = Some(Machine::Watcher(W::boot(it), vec![])));
            }
            Place::Log(_) => Self::as_log(context, |it| machine = Some(Machine::Log(Played::boot(it)))),
        }
        machine.expect("it has just been booted")
    }

    fn on_message(&mut self, from: NodeId, message: Self::Message, context: &mut Context<'_, Self>) {
        match (self, message) {
            (Machine::Replica(node), message) => Self::as_replica(context, |it| node.on_message(from, message, it)),
            (Machine::Watcher(watcher, delivered), Message::Replica(message)) => {
                Self::as_watcher(delivered, context, |it| watcher.on_message(from, message, it));
            }
            // Only clients write to the log. Otherwise a replica could excuse a gap with a compaction of its own.
            (Machine::Log(_), Message::Log(played::Message::Propose(..))) => {}
            (Machine::Log(log), Message::Log(message)) => {
                Self::step_log(log, context, |log, it| log.on_message(from, message, it));
            }
            (Machine::Log(_), Message::Replica(_)) | (Machine::Watcher(..), Message::Log(_)) => {}
        }
    }

    fn on_timer(&mut self, timer: Self::Timer, context: &mut Context<'_, Self>) {
        match (self, timer) {
            (Machine::Replica(node), Either::First(timer)) => Self::as_replica(context, |it| node.on_timer(timer, it)),
            (Machine::Watcher(watcher, delivered), Either::Second(timer)) => {
                Self::as_watcher(delivered, context, |it| watcher.on_timer(timer, it));
            }
            (Machine::Log(log), Either::First(Timer::Log(timer))) => {
                Self::step_log(log, context, |log, it| log.on_timer(timer, it));
            }
            _ => unreachable!("a node's timers are of its own kind"),
        }
    }

    fn on_input(&mut self, input: Input, context: &mut Context<'_, Self>) {
        match (self, input) {
            (Machine::Log(Played::Keeper(keeper)), Input::Commit(command)) => {
                context.output(Output::Committed(keeper.last() + 1, Some(command.clone())));
                Self::as_log(context, |it| keeper.append(command, it));
            }
            (Machine::Watcher(watcher, delivered), Input::Request(request)) => {
                Self::as_watcher(delivered, context, |it| watcher.on_input(request, it));
            }
            (Machine::Watcher(watcher, _), Input::Measure) => {
                context.output(Output::WatcherSize { bytes: measure(watcher) });
            }
            (Machine::Replica(node), Input::Measure) => {
                let bytes = node.replica_mut().map_or(0, measure);
                let (snapshot, snapshot_bytes) = node.kept();
                context.output(Output::ReplicaSize { bytes, snapshot, snapshot_bytes });
            }
            (_, input) => panic!("{} {input}, but commands are for the log, and requests for watchers", context.me()),
        }
    }

    fn show_state_parts(&self, show: &mut dyn FnMut(&dyn Any)) {
        match self {
            Machine::Replica(node) => node.show_state_parts(show),
            Machine::Watcher(watcher, _) => watcher.show_state_parts(show),
            Machine::Log(log) => log.show_state_parts(show),
        }
    }

    fn as_log_message(message: &Self::Message) -> Option<LogMessage> {
        Node::<Log<S>, S>::as_log_message(message)
    }

    fn is_log_upkeep(timer: &Self::Timer) -> bool {
        matches!(timer, Either::First(timer) if Node::<Log<S>, S>::is_log_upkeep(timer))
    }
}
