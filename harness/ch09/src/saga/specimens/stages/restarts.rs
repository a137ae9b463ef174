//! Stage 5: every step is on a disk before anybody hears of it. Nothing is ever forgotten.

use std::collections::BTreeMap;
use std::convert::Infallible;

use ch09::saga::{ANSWER_MS, Answer, GuardConfig, Leg, NotBooked, Outcome, SagaCoordinator, SagaGuard, Service, Trip};
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

/// How long the coordinator waits for a reply before it retries.
const RETRY_MS: u64 = 200;

/// How long the coordinator tries to reach the pivot.
const PATIENCE_MS: u64 = ANSWER_MS / 2;

/// The name of a node's state on its disk.
const STATE: &str = "state";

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
    Patience(u64),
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
    outcome: Option<Outcome>,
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

    fn boot(context: &mut Context<'_, Self>) -> Self {
        let coordinator = Coordinator { sagas: context.disk().read(STATE).unwrap_or_default() };
        for (&trip, saga) in &coordinator.sagas {
            // The crash may have come between the decision and the answer.
            match saga.outcome {
                Some(outcome) => context.output(Answer { trip, outcome }),
                None => context.set_timer(Waiting::Patience(trip), PATIENCE_MS),
            }
            coordinator.ask(trip, context);
        }
        coordinator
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
            Waiting::Patience(id) => {
                let Some(Saga { trip, step: Step::Book(index), .. }) = self.sagas.get(&id) else { return };
                // The silent leg may be booked. So it is cancelled too, which is not possible for the pivot.
                if *index < trip.pivot {
                    self.go(id, Step::Cancel(*index), Some(Outcome::Cancelled), context);
                }
            }
        }
    }

    fn on_input(&mut self, trip: Trip, context: &mut Context<'_, Self>) {
        let id = trip.id;
        self.sagas.insert(id, Saga { trip, step: Step::Book(0), outcome: None });
        self.save(context);
        self.ask(id, context);
        context.set_timer(Waiting::Patience(id), PATIENCE_MS);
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

    /// Takes a trip to its next step, which may decide its outcome. Both are on the disk before anybody hears of them.
    fn go(&mut self, id: u64, step: Step, decided: Option<Outcome>, context: &mut Context<'_, Self>) {
        let Some(saga) = self.sagas.get_mut(&id) else { return };
        saga.step = step;
        saga.outcome = saga.outcome.or(decided);
        self.save(context);
        if let Some(outcome) = decided {
            context.cancel_timer(&Waiting::Patience(id));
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

    fn save(&self, context: &mut Context<'_, Self>) {
        context.disk().write(STATE, &self.sagas);
        context.disk().sync();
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

    fn boot(context: &mut Context<'_, Self>) -> Self {
        context.disk().read(STATE).unwrap_or_default()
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
                Ok(()) => self.note(name, Note::Booked, context),
                // A duplicate of this request must not get a seat that has become free since.
                Err(NotBooked::Refused) => self.note(name, Note::Closed, context),
                Err(NotBooked::Failed) => return None,
            }
        }
        match self.notes.get(&name)? {
            Note::Booked => Some(Message::Booked(name)),
            Note::Closed => Some(Message::Refused(name)),
        }
    }

    /// Cancels a leg if it is booked, and makes sure that it is not booked later.
    fn cancel(&mut self, leg: Leg, context: &mut Context<'_, Self>) -> Option<Message> {
        let name = (leg.trip, leg.index);
        match self.notes.get(&name) {
            Some(Note::Booked) => {
                self.service.cancel(leg, context).ok()?;
                self.note(name, Note::Closed, context);
            }
            // The request to book may still be on its way.
            None => self.note(name, Note::Closed, context),
            Some(Note::Closed) => {}
        }
        Some(Message::Cancelled(name))
    }

    fn note(&mut self, name: Name, note: Note, context: &mut Context<'_, Self>) {
        self.notes.insert(name, note);
        self.save(context);
    }

    /// Stores the service and the notes in one write, so that no crash keeps one without the other.
    fn save(&self, context: &mut Context<'_, Self>) {
        context.disk().write(STATE, self);
        context.disk().sync();
    }
}
