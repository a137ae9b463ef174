//! Stage 1: each leg is asked for when the one before it is booked. There is no way back.

use std::collections::BTreeMap;
use std::convert::Infallible;

use ch09::saga::{Answer, GuardConfig, Leg, Outcome, SagaCoordinator, SagaGuard, Service, Trip};
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    Book(Leg),
    Booked(Leg),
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
        let Message::Booked(leg) = message else { return };
        match self.trips[&leg.trip].legs.get(leg.index + 1) {
            Some(next) => context.send(next.guard, Message::Book(*next)),
            None => context.output(Answer { trip: leg.trip, outcome: Outcome::Booked }),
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
        let Message::Book(leg) = message else { return };
        match self.service.book(leg, context) {
            Ok(()) => context.send(from, Message::Booked(leg)),
            Err(_) => todo!("stage 2: turn back"),
        }
    }

    fn on_timer(&mut self, (): (), _: &mut Context<'_, Self>) {
        todo!("stage 6: forget")
    }

    fn on_input(&mut self, input: Infallible, _: &mut Context<'_, Self>) {
        match input {}
    }
}
