//! Stage 3: the coordinator retries for as long as it takes, and a guard has a note for each leg.

use std::collections::BTreeMap;
use std::convert::Infallible;

use ch09::saga::{Answer, GuardConfig, Leg, NotBooked, Outcome, SagaCoordinator, SagaGuard, Service, Trip};
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

/// How long the coordinator waits for a reply before it retries.
const RETRY_MS: u64 = 200;

/// The name of a leg: the id of its trip, and its index there.
type Name = (u64, usize);

/// What the coordinator and the guards send each other.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    Book(Leg),
    Booked(Name),
    Refused(Name),
    Cancel(Leg),
    Cancelled(Name),
}

/// What the coordinator waits for.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Waiting {
    Retry(u64),
}

/// What the coordinator is asking for, with the index of the leg.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
enum Step {
    Book(usize),
    Cancel(usize),
    Ended,
}

/// A trip, and how far it has come.
#[derive(Clone, Debug, Hash, Serialize, Deserialize)]
struct Saga {
    trip: Trip,
    step: Step,
}

/// The coordinator, which takes each trip forwards or backwards.
#[derive(Clone, Debug, Hash)]
pub struct Coordinator {
    sagas: BTreeMap<u64, Saga>,
}

impl SagaCoordinator for Coordinator {}

impl Process for Coordinator {
    type Message = Message;
    type Timer = Waiting;
    type Config = ();
    type Input = Trip;
    type Output = Answer;

    fn boot(_: &mut Context<'_, Self>) -> Self {
        Coordinator { sagas: BTreeMap::new() }
    }

    fn on_message(&mut self, _: NodeId, message: Message, context: &mut Context<'_, Self>) {
        match message {
            Message::Booked((id, index)) if self.is_at(id, Step::Book(index)) => {
                let Trip { legs, pivot, .. } = &self.sagas[&id].trip;
                let next = if index + 1 < legs.len() { Step::Book(index + 1) } else { Step::Ended };
                self.go(id, next, (index == *pivot).then_some(Outcome::Booked), context);
            }
            Message::Refused((id, index)) if self.is_at(id, Step::Book(index)) => {
                self.go(id, back_from(index), Some(Outcome::Cancelled), context);
            }
            Message::Cancelled((id, index)) if self.is_at(id, Step::Cancel(index)) => {
                self.go(id, back_from(index), None, context);
            }
            _ => {}
        }
    }

    fn on_timer(&mut self, timer: Waiting, context: &mut Context<'_, Self>) {
        match timer {
            Waiting::Retry(id) => self.ask(id, context),
        }
    }

    fn on_input(&mut self, trip: Trip, context: &mut Context<'_, Self>) {
        let id = trip.id;
        self.sagas.insert(id, Saga { trip, step: Step::Book(0) });
        self.ask(id, context);
    }
}

/// The step after a leg that is refused or cancelled.
fn back_from(index: usize) -> Step {
    index.checked_sub(1).map_or(Step::Ended, Step::Cancel)
}

impl Coordinator {
    /// Whether a trip is at this step. Replies to its other steps are late or duplicated.
    fn is_at(&self, id: u64, step: Step) -> bool {
        self.sagas.get(&id).is_some_and(|saga| saga.step == step)
    }

    /// Takes a trip to its next step, which may decide its outcome.
    fn go(&mut self, id: u64, step: Step, decided: Option<Outcome>, context: &mut Context<'_, Self>) {
        let Some(saga) = self.sagas.get_mut(&id) else { return };
        saga.step = step;
        if let Some(outcome) = decided {
            context.output(Answer { trip: id, outcome });
        }
        self.ask(id, context);
    }

    /// Sends the request of a trip's current step, now and again until it has a reply.
    fn ask(&self, id: u64, context: &mut Context<'_, Self>) {
        let Some(Saga { trip, step, .. }) = self.sagas.get(&id) else { return };
        let (index, request) = match *step {
            Step::Book(index) => (index, Message::Book(trip.legs[index])),
            Step::Cancel(index) => (index, Message::Cancel(trip.legs[index])),
            Step::Ended => return,
        };
        context.send(trip.legs[index].guard, request);
        context.set_timer(Waiting::Retry(id), RETRY_MS);
    }
}

/// What a guard remembers of a leg.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
enum Note {
    Booked,
    /// The leg was refused or cancelled, and must not be booked any more.
    Closed,
}

/// The guard, which protects its service from duplicated and late requests.
#[derive(Clone, Debug, Default, Hash, Serialize, Deserialize)]
pub struct Guard {
    service: Service,
    notes: BTreeMap<Name, Note>,
}

impl SagaGuard for Guard {
    fn service(&self) -> &Service {
        &self.service
    }
}

impl Process for Guard {
    type Message = Message;
    type Timer = ();
    type Config = GuardConfig;
    type Input = Infallible;
    type Output = Infallible;

    fn boot(_: &mut Context<'_, Self>) -> Self {
        Guard::default()
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        let reply = match message {
            Message::Book(leg) => self.book(leg, context),
            Message::Cancel(leg) => self.cancel(leg, context),
            _ => None,
        };
        if let Some(reply) = reply {
            context.send(from, reply);
        }
    }

    fn on_timer(&mut self, (): (), _: &mut Context<'_, Self>) {
        todo!("stage 6: forget")
    }

    fn on_input(&mut self, input: Infallible, _: &mut Context<'_, Self>) {
        match input {}
    }
}

impl Guard {
    /// Books a leg that has no note yet. If the service fails there is no reply, and the coordinator will retry.
    fn book(&mut self, leg: Leg, context: &mut Context<'_, Self>) -> Option<Message> {
        let name = (leg.trip, leg.index);
        if !self.notes.contains_key(&name) {
            match self.service.book(leg, context) {
                Ok(()) => drop(self.notes.insert(name, Note::Booked)),
                // A duplicate of this request must not get a seat that has become free since.
                Err(NotBooked::Refused) => drop(self.notes.insert(name, Note::Closed)),
                Err(NotBooked::Failed) => return None,
            }
        }
        match self.notes.get(&name)? {
            Note::Booked => Some(Message::Booked(name)),
            Note::Closed => Some(Message::Refused(name)),
        }
    }

    /// Cancels a leg if it is booked.
    fn cancel(&mut self, leg: Leg, context: &mut Context<'_, Self>) -> Option<Message> {
        let name = (leg.trip, leg.index);
        match self.notes.get(&name) {
            Some(Note::Booked) => {
                self.service.cancel(leg, context).ok()?;
                self.notes.insert(name, Note::Closed);
            }
            Some(Note::Closed) | None => {}
        }
        Some(Message::Cancelled(name))
    }
}
