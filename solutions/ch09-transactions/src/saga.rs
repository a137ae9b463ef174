//! There and back again.
//!
//! Contract: `harness/ch09/src/saga/contract.rs`. Lesson: `cargo xtask lesson saga`.

// learner: begin
use std::collections::BTreeMap;
// learner: end
use std::convert::Infallible;

use ch09::saga::{Answer, GuardConfig, SagaCoordinator, SagaGuard, Service, Trip};
// learner: begin
use ch09::saga::{ANSWER_MS, Leg, MESSAGE_LIFE_MS, NotBooked, Outcome};
// learner: end
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};
// learner: begin
// learner: |
// learner: | // You will probably need these too.
// learner: | #[allow(unused_imports)]
// learner: | use {
// learner: |     ch09::saga::{ANSWER_MS, Leg, MESSAGE_LIFE_MS, NotBooked, Outcome},
// learner: |     std::collections::BTreeMap,
// learner: | };

/// How long the coordinator waits for a reply before it retries.
const RETRY_MS: u64 = 200;

/// How long the coordinator tries to reach the pivot.
const PATIENCE_MS: u64 = ANSWER_MS / 2;

/// The name of a node's state on its disk.
const STATE: &str = "state";

/// The name of a leg: the id of its trip, and its index there.
type Name = (u64, usize);
// learner: end

/// What the coordinator and the guards send each other.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    // learner: begin
    // learner: | // Stage 1 needs a request to book a leg, and its reply. Later stages add more.
    Book(Leg),
    Booked(Name),
    Refused(Name),
    Cancel(Leg),
    Cancelled(Name),
    /// The trip has ended, so the coordinator will not ask to book or cancel this leg again.
    Forget(Name),
    WillForget(Name),
    // learner: end
}

/// What the coordinator waits for.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Waiting {
    // learner: begin
    // learner: | // One timer runs for each value. Stage 3: when does a trip retry? Stage 4: when does it give up?
    Retry(u64),
    Patience(u64),
    // learner: end
}

/// What a guard waits for.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Alarm {
    // learner: begin
    // learner: | // Stage 6: how long can an old message still arrive?
    /// No request to book or cancel this leg is in flight any more.
    Quiet(Name),
    // learner: end
}
// learner: begin

/// What the coordinator is asking for, with the index of the leg.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
enum Step {
    Book(usize),
    Cancel(usize),
    Forget(usize),
}

/// A trip, and how far it has come.
#[derive(Clone, Debug, Hash, Serialize, Deserialize)]
struct Saga {
    trip: Trip,
    step: Step,
    outcome: Option<Outcome>,
}
// learner: end

/// The coordinator, which takes each trip forwards or backwards.
#[derive(Clone, Debug, Hash)]
pub struct Coordinator {
    // learner: begin
    // learner: | // How far has each trip come?
    sagas: BTreeMap<u64, Saga>,
    // learner: end
}

impl SagaCoordinator for Coordinator {}

impl Process for Coordinator {
    type Message = Message;
    type Timer = Waiting;
    type Config = ();
    type Input = Trip;
    type Output = Answer;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        // learner: begin
        // learner: | let _ = context;
        // learner: | todo!("stage 1: start with no trips; stage 5: go on with those on the disk")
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
        // learner: end
    }

    fn on_message(&mut self, _: NodeId, message: Message, context: &mut Context<'_, Self>) {
        // learner: begin
        // learner: | let _ = (message, &context);
        // learner: | todo!("stage 1: ask for the next leg, or answer the client")
        match message {
            Message::Booked((id, index)) if self.is_at(id, Step::Book(index)) => {
                let Trip { legs, pivot, .. } = &self.sagas[&id].trip;
                let next = if index + 1 < legs.len() { Step::Book(index + 1) } else { Step::Forget(0) };
                self.go(id, next, (index == *pivot).then_some(Outcome::Booked), context);
            }
            Message::Refused((id, index)) if self.is_at(id, Step::Book(index)) => {
                self.go(id, back_from(index), Some(Outcome::Cancelled), context);
            }
            Message::Cancelled((id, index)) if self.is_at(id, Step::Cancel(index)) => {
                self.go(id, back_from(index), None, context);
            }
            Message::WillForget((id, index)) if self.is_at(id, Step::Forget(index)) => {
                if index + 1 < self.sagas[&id].trip.legs.len() {
                    self.go(id, Step::Forget(index + 1), None, context);
                } else {
                    self.finish(id, context);
                }
            }
            _ => {}
        }
        // learner: end
    }

    fn on_timer(&mut self, timer: Waiting, context: &mut Context<'_, Self>) {
        // learner: begin
        // learner: | let _ = (timer, &context);
        // learner: | todo!("stage 3: send the request again; stage 4: give up")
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
        // learner: end
    }

    fn on_input(&mut self, trip: Trip, context: &mut Context<'_, Self>) {
        // learner: begin
        // learner: | let _ = (trip, &context);
        // learner: | todo!("stage 1: ask for the first leg")
        let id = trip.id;
        self.sagas.insert(id, Saga { trip, step: Step::Book(0), outcome: None });
        self.save(context);
        self.ask(id, context);
        context.set_timer(Waiting::Patience(id), PATIENCE_MS);
        // learner: end
    }
}
// learner: begin

/// The step after a leg that is refused or cancelled.
fn back_from(index: usize) -> Step {
    index.checked_sub(1).map_or(Step::Forget(0), Step::Cancel)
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
            Step::Forget(index) => (index, Message::Forget((id, index))),
        };
        context.send(trip.legs[index].guard, request);
        context.set_timer(Waiting::Retry(id), RETRY_MS);
    }

    /// Drops a trip whose guards all know that it has ended.
    fn finish(&mut self, id: u64, context: &mut Context<'_, Self>) {
        self.sagas.remove(&id);
        self.save(context);
        context.cancel_timer(&Waiting::Retry(id));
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
    /// The trip has ended. The note stays only until the last old request has arrived.
    Ended,
}
// learner: end

/// The guard, which protects its service from duplicated and late requests.
#[derive(Clone, Debug, Default, Hash, Serialize, Deserialize)]
pub struct Guard {
    service: Service,
    // learner: begin
    // learner: | // Stage 3: what has it done with each leg?
    notes: BTreeMap<Name, Note>,
    // learner: end
}

impl SagaGuard for Guard {
    fn service(&self) -> &Service {
        &self.service
    }
}

impl Process for Guard {
    type Message = Message;
    type Timer = Alarm;
    type Config = GuardConfig;
    type Input = Infallible;
    type Output = Infallible;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        // learner: begin
        // learner: | let _ = context;
        // learner: | todo!("stage 1: start as `Guard::default()`; stage 5: read it from the disk")
        let guard: Guard = context.disk().read(STATE).unwrap_or_default();
        // No clock says reliably how long the guard was down, so each wait begins again.
        for (name, _) in guard.notes.iter().filter(|(_, note)| **note == Note::Ended) {
            context.set_timer(Alarm::Quiet(*name), MESSAGE_LIFE_MS);
        }
        guard
        // learner: end
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        // learner: begin
        // learner: | let _ = (from, message, &context);
        // learner: | todo!("stage 1: call `self.service.book(leg, context)`, and reply")
        let reply = match message {
            Message::Book(leg) => self.book(leg, context),
            Message::Cancel(leg) => self.cancel(leg, context),
            Message::Forget(name) => Some(self.forget(name, context)),
            _ => None,
        };
        if let Some(reply) = reply {
            context.send(from, reply);
        }
        // learner: end
    }

    fn on_timer(&mut self, timer: Alarm, context: &mut Context<'_, Self>) {
        // learner: begin
        // learner: | let _ = (timer, &context);
        // learner: | todo!("stage 6: drop the note that has waited long enough")
        let Alarm::Quiet(name) = timer;
        self.notes.remove(&name);
        self.save(context);
        // learner: end
    }

    fn on_input(&mut self, input: Infallible, _: &mut Context<'_, Self>) {
        match input {}
    }
}
// learner: begin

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
            Note::Ended => None,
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
            Some(Note::Closed | Note::Ended) => {}
        }
        Some(Message::Cancelled(name))
    }

    /// Begins the wait after which a leg's note is dropped. A leg without a note was never asked for.
    fn forget(&mut self, name: Name, context: &mut Context<'_, Self>) -> Message {
        if self.notes.get(&name).is_some_and(|note| *note != Note::Ended) {
            self.note(name, Note::Ended, context);
            context.set_timer(Alarm::Quiet(name), MESSAGE_LIFE_MS);
        }
        Message::WillForget(name)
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
// learner: end
