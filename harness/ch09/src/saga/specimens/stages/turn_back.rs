//! Stage 2: after a refusal, the earlier legs are cancelled in reverse. Every message is expected to arrive once.

use std::collections::BTreeMap;
use std::convert::Infallible;

use ch09::saga::{Answer, GuardConfig, Leg, NotBooked, Outcome, SagaCoordinator, SagaGuard, Service, Trip};
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    Book(Leg),
    Booked(Leg),
    Cancel(Leg),
    /// The leg was refused or cancelled.
    Undone(Leg),
}

#[derive(Clone, Debug, Default, Hash)]
pub struct Coordinator {
    trips: BTreeMap<u64, Trip>,
}

impl SagaCoordinator for Coordinator {}

impl Process for Coordinator {
    type Message = Message;
    type Timer = ();
    type Config = ();
    type Input = Trip;
    type Output = Answer;

    fn boot(_: &mut Context<'_, Self>) -> Self {
        Coordinator::default()
    }

    fn on_message(&mut self, _: NodeId, message: Message, context: &mut Context<'_, Self>) {
        match message {
            Message::Booked(leg) => match self.trips[&leg.trip].legs.get(leg.index + 1) {
                Some(next) => context.send(next.guard, Message::Book(*next)),
                None => context.output(Answer { trip: leg.trip, outcome: Outcome::Booked }),
            },
            Message::Undone(leg) => match self.trips[&leg.trip].legs[..leg.index].last() {
                Some(earlier) => context.send(earlier.guard, Message::Cancel(*earlier)),
                None => context.output(Answer { trip: leg.trip, outcome: Outcome::Cancelled }),
            },
            _ => {}
        }
    }

    fn on_timer(&mut self, (): (), _: &mut Context<'_, Self>) {
        todo!("stage 3: ask again")
    }

    fn on_input(&mut self, trip: Trip, context: &mut Context<'_, Self>) {
        context.send(trip.legs[0].guard, Message::Book(trip.legs[0]));
        self.trips.insert(trip.id, trip);
    }
}

#[derive(Clone, Debug, Default, Hash)]
pub struct Guard {
    service: Service,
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
        match message {
            Message::Book(leg) => match self.service.book(leg, context) {
                Ok(()) => context.send(from, Message::Booked(leg)),
                Err(NotBooked::Refused) => context.send(from, Message::Undone(leg)),
                Err(NotBooked::Failed) => todo!("stage 3: a service fails"),
            },
            Message::Cancel(leg) => match self.service.cancel(leg, context) {
                Ok(()) => context.send(from, Message::Undone(leg)),
                Err(_) => todo!("stage 3: a service fails"),
            },
            _ => {}
        }
    }

    fn on_timer(&mut self, (): (), _: &mut Context<'_, Self>) {
        todo!("stage 6: forget")
    }

    fn on_input(&mut self, input: Infallible, _: &mut Context<'_, Self>) {
        match input {}
    }
}
