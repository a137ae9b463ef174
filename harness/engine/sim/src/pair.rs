//! Two kinds of processes in one world, such as clients and a server.
//!
//! A world holds one type of process. If a contract has two types, a [`Pair`] is that one type. A node's configuration
//! decides which kind it is, and the two kinds share the message type. Nested pairs allow three kinds.

use std::any::Any;
use std::convert::identity;
use std::fmt;
use std::hash::Hash;

use crate::either::Either;
use crate::node_id::NodeId;
use crate::process::{Context, Process};
use crate::slab::Wrapping;
use crate::upkeep::LogMessage;

/// A process that is either an `A` or a `B`.
#[derive(Clone, Hash)]
pub enum Pair<A, B> {
    /// An `A`.
    First(A),
    /// A `B`.
    Second(B),
}

impl<A: fmt::Debug, B: fmt::Debug> fmt::Debug for Pair<A, B> {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Pair::First(one) => one.fmt(out),
            Pair::Second(other) => other.fmt(out),
        }
    }
}

impl<A, B> Process for Pair<A, B>
where
    A: Process,
    B: Process<Message = A::Message>,
{
    type Message = A::Message;
    type Timer = Either<A::Timer, B::Timer>;
    type Config = Either<A::Config, B::Config>;
    type Input = Either<A::Input, B::Input>;
    type Output = Either<A::Output, B::Output>;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        match context.config {
            Either::First(_) => Pair::First(first(context, A::boot)),
            Either::Second(_) => Pair::Second(second(context, B::boot)),
        }
    }

    fn on_message(&mut self, from: NodeId, message: A::Message, context: &mut Context<'_, Self>) {
        match self {
            Pair::First(one) => first(context, |context| one.on_message(from, message, context)),
            Pair::Second(other) => second(context, |context| other.on_message(from, message, context)),
        }
    }

    fn on_timer(&mut self, timer: Self::Timer, context: &mut Context<'_, Self>) {
        match (self, timer) {
            (Pair::First(one), Either::First(timer)) => first(context, |context| one.on_timer(timer, context)),
            (Pair::Second(other), Either::Second(timer)) => second(context, |context| other.on_timer(timer, context)),
            _ => unreachable!("a node's timers are of its own kind"),
        }
    }

    fn on_input(&mut self, input: Self::Input, context: &mut Context<'_, Self>) {
        match (self, input) {
            (Pair::First(one), Either::First(input)) => first(context, |context| one.on_input(input, context)),
            (Pair::Second(other), Either::Second(input)) => second(context, |context| other.on_input(input, context)),
            _ => unreachable!("the world asks a node only what its kind is asked"),
        }
    }

    fn show_state_parts(&self, show: &mut dyn FnMut(&dyn Any)) {
        match self {
            Pair::First(one) => one.show_state_parts(show),
            Pair::Second(other) => other.show_state_parts(show),
        }
    }

    fn as_log_message(message: &Self::Message) -> Option<LogMessage> {
        A::as_log_message(message).or_else(|| B::as_log_message(message))
    }

    fn is_log_upkeep(timer: &Self::Timer) -> bool {
        match timer {
            Either::First(timer) => A::is_log_upkeep(timer),
            Either::Second(timer) => B::is_log_upkeep(timer),
        }
    }
}

/// Calls a handler of an `A` with its own view of the context.
fn first<A, B, R>(context: &mut Context<'_, Pair<A, B>>, handler: impl FnOnce(&mut Context<'_, A>) -> R) -> R
where
    A: Process,
    B: Process<Message = A::Message>,
{
    let Either::First(config) = context.config else { unreachable!("a node's configuration is of its own kind") };
    with_inner_context(context, config, identity, Either::First, Either::First, handler)
}

/// Calls a handler of a `B` with its own view of the context.
fn second<A, B, R>(context: &mut Context<'_, Pair<A, B>>, handler: impl FnOnce(&mut Context<'_, B>) -> R) -> R
where
    A: Process,
    B: Process<Message = A::Message>,
{
    let Either::Second(config) = context.config else { unreachable!("a node's configuration is of its own kind") };
    with_inner_context(context, config, identity, Either::Second, Either::Second, handler)
}

/// Calls a handler of a process that another one wraps. Unlike [`Context::within`], it keeps outputs in their place among
/// the effects.
#[doc(hidden)]
pub fn with_inner_context<P, Q, R>(
    context: &mut Context<'_, P>,
    config: &Q::Config,
    message: fn(Q::Message) -> P::Message,
    timer: fn(Q::Timer) -> P::Timer,
    output: fn(Q::Output) -> P::Output,
    handler: impl FnOnce(&mut Context<'_, Q>) -> R,
) -> R
where
    P: Process,
    Q: Process,
{
    handler(&mut Context {
        node: context.node,
        nodes: context.nodes,
        config,
        moment: context.moment,
        random: context.random,
        image: context.image,
        messages: &mut Wrapping(&mut *context.messages, message),
        outputs: &mut Wrapping(&mut *context.outputs, output),
        timers: &mut Wrapping(&mut *context.timers, timer),
        effects: context.effects,
    })
}
