//! Chooses at boot between the two replicated logs, and forwards every event to the chosen one.
//!
//! In the simulated log ([`Played`]), one infallible node, the *keeper*, orders the entries. In the [`Real`] log, the
//! replicas run a consensus protocol.

use std::fmt;

use serde::{Deserialize, Serialize};
use sim::upkeep::LogMessage;
use sim::{Context, NodeId, Process};

use crate::node::{Ask, Group, Told};
use crate::played::{self, LogValue, Played};
use crate::real::{self, Real};

/// A node's part in a log. The log is [simulated](Played) if the group has a keeper, and [real](Real) if not.
#[derive(Clone, Hash)]
pub enum Either<E, S> {
    /// The group has a keeper.
    Played(Played<E, S>),
    /// The group has no keeper.
    Real(Real<E, S>),
}

/// The messages between nodes.
#[derive(Clone, Serialize, Deserialize)]
pub enum Message<E, S> {
    /// A message of a log with a keeper.
    Played(played::Message<E, S>),
    /// A message of a log without a keeper.
    Real(real::Message<E, S>),
}

impl<E: fmt::Debug, S: fmt::Debug> fmt::Debug for Message<E, S> {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Message::Played(message) => message.fmt(out),
            Message::Real(message) => message.fmt(out),
        }
    }
}

/// The timers of a node.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub enum Timer {
    /// A timer of a log with a keeper.
    Played(played::Timer),
    /// A timer of a log without a keeper.
    Real(real::Timer),
}

impl fmt::Debug for Timer {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Timer::Played(timer) => timer.fmt(out),
            Timer::Real(timer) => timer.fmt(out),
        }
    }
}

type Host<'a, E, S> = Context<'a, Either<E, S>>;

fn played<E: LogValue, S: LogValue>(context: &mut Host<'_, E, S>, step: impl FnOnce(&mut Context<'_, Played<E, S>>)) {
    let outputs = context.within(context.config(), Message::Played, Timer::Played, step);
    outputs.into_iter().for_each(|output| context.output(output));
}

fn real<E: LogValue, S: LogValue>(context: &mut Host<'_, E, S>, step: impl FnOnce(&mut Context<'_, Real<E, S>>)) {
    let outputs = context.within(context.config(), Message::Real, Timer::Real, step);
    outputs.into_iter().for_each(|output| context.output(output));
}

impl<E: LogValue, S: LogValue> Process for Either<E, S> {
    type Message = Message<E, S>;
    type Timer = Timer;
    type Config = Group;
    type Input = Ask<E, S>;
    type Output = Told<E, S>;

    fn boot(context: &mut Host<'_, E, S>) -> Self {
        let mut log = None;
        if context.config().keeper.is_some() {
            played(context, |context| log = Some(Either::Played(Played::boot(context))));
        } else {
            real(context, |context| log = Some(Either::Real(Real::boot(context))));
        }
        log.expect("it has just been booted")
    }

    fn on_message(&mut self, from: NodeId, message: Message<E, S>, context: &mut Host<'_, E, S>) {
        match (self, message) {
            (Either::Played(log), Message::Played(message)) => {
                played(context, |context| log.on_message(from, message, context));
            }
            (Either::Real(log), Message::Real(message)) => {
                real(context, |context| log.on_message(from, message, context));
            }
            _ => unreachable!("all nodes of a group have the same log"),
        }
    }

    fn on_timer(&mut self, timer: Timer, context: &mut Host<'_, E, S>) {
        match (self, timer) {
            (Either::Played(log), Timer::Played(timer)) => played(context, |context| log.on_timer(timer, context)),
            (Either::Real(log), Timer::Real(timer)) => real(context, |context| log.on_timer(timer, context)),
            _ => unreachable!("a log's timers are its own"),
        }
    }

    fn on_input(&mut self, request: Ask<E, S>, context: &mut Host<'_, E, S>) {
        match self {
            Either::Played(log) => played(context, |context| log.on_input(request, context)),
            Either::Real(log) => real(context, |context| log.on_input(request, context)),
        }
    }

    fn as_log_message(message: &Message<E, S>) -> Option<LogMessage> {
        match message {
            Message::Played(message) => Played::as_log_message(message),
            Message::Real(message) => Real::as_log_message(message),
        }
    }

    fn is_log_upkeep(timer: &Timer) -> bool {
        matches!(timer, Timer::Played(timer) if Played::<E, S>::is_log_upkeep(timer))
    }
}
