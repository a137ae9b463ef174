//! Stage 1: every call goes straight to the machine.

use std::convert::Infallible;

use ch10::overload::{Answer, Client, Config, Gate, Job, Message, Request};
use harness::{Context, NodeId, Process};

#[derive(Clone, Debug, Hash)]
pub struct Doorman;

impl Process for Doorman {
    type Message = Message;
    type Timer = ();
    type Config = Config;
    type Input = Infallible;
    type Output = Infallible;

    fn boot(_: &mut Context<'_, Self>) -> Self {
        Doorman
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        match message {
            Message::Call(request) => {
                context.send(context.config().machine, Message::Start(Job { client: from, id: request.id }));
            }
            Message::Finished(job, value) => context.send(job.client, Message::Done(job.id, value)),
            _ => {}
        }
    }

    fn on_timer(&mut self, (): (), _: &mut Context<'_, Self>) {
        todo!("stage 2: refuse the call that has waited too long")
    }

    fn on_input(&mut self, never: Infallible, _: &mut Context<'_, Self>) {
        match never {}
    }
}

impl Gate for Doorman {}

#[derive(Clone, Debug, Hash)]
pub struct Caller;

impl Process for Caller {
    type Message = Message;
    type Timer = ();
    type Config = Config;
    type Input = Request;
    type Output = Answer;

    fn boot(_: &mut Context<'_, Self>) -> Self {
        Caller
    }

    fn on_input(&mut self, request: Request, context: &mut Context<'_, Self>) {
        context.send(context.config().gate, Message::Call(request));
    }

    fn on_message(&mut self, _: NodeId, message: Message, context: &mut Context<'_, Self>) {
        if let Message::Done(id, value) = message {
            context.output(Answer { id, value: Some(value) });
        }
    }

    fn on_timer(&mut self, (): (), _: &mut Context<'_, Self>) {
        todo!("stage 4: give up")
    }
}

impl Client for Caller {}
