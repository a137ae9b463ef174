//! Stage 3: the gate starts important calls first, and lets clients take turns. The client only passes things on.

use std::collections::BTreeMap;
use std::convert::Infallible;

use ch10::overload::{Answer, Client, Config, Gate, Job, Message, Request, SLOTS};
use harness::{Context, NodeId, Process};

/// How long a call may wait at the gate, in milliseconds.
const WAIT_MS: u64 = 100;

/// The gate: decides which calls reach the machine.
#[derive(Clone, Debug, Default, Hash)]
pub struct Doorman {
    /// How many jobs are in the machine.
    running: usize,
    /// How many calls have arrived. Each call has its number as a ticket.
    calls: u64,
    /// The calls that wait, by ticket.
    waiting: BTreeMap<u64, (NodeId, Request)>,
    /// How many jobs have been started.
    turns: u64,
    /// For each client, the number of the last job that was started for it.
    last_turn: BTreeMap<NodeId, u64>,
}

/// The gate's timers.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum GateTimer {
    /// The call with this ticket has waited long enough.
    Expire(u64),
}

impl Process for Doorman {
    type Message = Message;
    type Timer = GateTimer;
    type Config = Config;
    type Input = Infallible;
    type Output = Infallible;

    fn boot(_: &mut Context<'_, Self>) -> Self {
        Doorman::default()
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        match message {
            Message::Call(request) => {
                self.calls += 1;
                self.waiting.insert(self.calls, (from, request));
                context.set_timer(GateTimer::Expire(self.calls), WAIT_MS);
            }
            Message::Finished(job, value) => {
                self.running -= 1;
                context.send(job.client, Message::Done(job.id, value));
            }
            _ => {}
        }
        self.fill_slots(context);
    }

    fn on_timer(&mut self, timer: GateTimer, context: &mut Context<'_, Self>) {
        let GateTimer::Expire(ticket) = timer;
        if let Some((client, request)) = self.waiting.remove(&ticket) {
            context.send(client, Message::Refused(request.id));
        }
    }

    fn on_input(&mut self, never: Infallible, _: &mut Context<'_, Self>) {
        match never {}
    }
}

impl Doorman {
    /// Starts waiting calls while the machine has room.
    fn fill_slots(&mut self, context: &mut Context<'_, Self>) {
        while self.running < SLOTS {
            let Some(ticket) = self.next() else { return };
            let (client, request) = self.waiting.remove(&ticket).expect("the next call is waiting");
            context.cancel_timer(&GateTimer::Expire(ticket));
            self.running += 1;
            self.turns += 1;
            self.last_turn.insert(client, self.turns);
            context.send(context.config().machine, Message::Start(Job { client, id: request.id }));
        }
    }

    /// The ticket of the call to start next: important calls first, then clients in turn, then the oldest call.
    fn next(&self) -> Option<u64> {
        let rank = |(ticket, (client, request)): (&u64, &(NodeId, Request))| {
            (!request.important, self.last_turn.get(client), *ticket)
        };
        self.waiting.iter().map(rank).min().map(|(_, _, ticket)| ticket)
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
