//! The contract of `saga`.
//!
//! All times are milliseconds of the simulated world. While there are no faults, a message takes 1 to 10 ms.

use std::convert::Infallible;

use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};
use sim::codec::Blob;

use super::calls::{Action, Outage};

/// How long a client waits for a trip that meets no fault, and for the legs before the pivot, in milliseconds.
pub const ANSWER_MS: u64 = 1_000;

/// How soon a trip has ended after its request, or after the last fault if that is later, in milliseconds.
pub const END_MS: u64 = 2_000;

/// How soon every disk is small again after the last fault and the last request, in milliseconds.
pub const SETTLE_MS: u64 = 7_000;

/// No message, and no duplicate of it, arrives later than this after it was sent, in milliseconds.
pub const MESSAGE_LIFE_MS: u64 = 2_000;

/// The last fault is over at most this long after the start of a run, in milliseconds.
pub const FAULTS_END_MS: u64 = 10_000;

/// The last request comes at most this long after the start of a run, in milliseconds.
pub const REQUESTS_END_MS: u64 = 12_000;

/// How many guards an agency may have.
pub const GUARDS: usize = 3;

/// How many trips a run may have. All of them may be open at once.
pub const TRIPS: usize = 12;

/// How many trips a run without faults may have in stage 6, in place of [`TRIPS`].
pub const LONG_RUN_TRIPS: usize = 600;

/// How many legs a trip may have.
pub const LEGS: usize = 4;

/// How often each node may crash in a run.
pub const CRASHES: usize = 12;

/// How many records all logs on a small disk may have together, including torn ones.
pub const SETTLED_RECORDS: usize = 8;

/// How many bytes a small disk may hold, besides one copy of its guard's [`Service`]. Only synced data counts,
/// including the names of values and logs.
pub const SETTLED_BYTES: usize = 64;

// ANCHOR: coordinator
/// The coordinator of a travel agency. It runs on `n1`, and each of the other 1 to [`GUARDS`] nodes is a
/// [`SagaGuard`]. They keep the promises together. Each promise also holds in the stages after its own.
///
/// # Stage 1: Leg by leg
///
/// A client asks the coordinator for a [`Trip`]. No service refuses, and there are no faults. Only wall clocks may be
/// wrong.
///
/// - **Once.** A leg is booked at most once, at its own service.
/// - **In order.** A leg is booked only while all earlier legs of its trip are booked and not cancelled.
/// - **A true answer.** The [`Answer`] says `Booked` only when the [pivot](Trip::pivot) is booked.
/// - **In time.** Without faults and refusals, the trip is answered and all its legs are booked within [`ANSWER_MS`]
///   of the request.
///
/// # Stage 2: Compensate
///
/// Clients ask for up to [`TRIPS`] trips, and all may be open at once. A service may refuse a leg, but never one after
/// the pivot.
///
/// - **In reverse.** A leg is cancelled only when every later leg that was booked is cancelled.
/// - **A true answer.** It says `Cancelled` only if the pivot is never booked.
/// - **All or nothing.** A trip has *ended* when it is answered, and either all its legs are booked or every booked
///   leg is cancelled. Without faults, it has ended within [`ANSWER_MS`] of its request, and it is booked unless a
///   service refuses one of its legs.
///
/// # Stage 3: Ask again
///
/// Messages may be lost, duplicated, reordered, and delayed up to [`MESSAGE_LIFE_MS`]. A service may fail for a while.
/// Each fault may last until [`FAULTS_END_MS`] after the start of the run. A trip that meets a fault may be cancelled.
///
/// - **Once.** A leg is still booked at most once. It is cancelled at most once, and only after it was booked.
/// - **The end.** Each trip has ended [`END_MS`] after its request or the last fault, whichever is later. After that
///   deadline, nothing is booked or cancelled for it.
///
/// # Stage 4: Give up
///
/// - **Giving up.** Suppose that a leg before the pivot has not been booked [`ANSWER_MS`] after the request. Then the
///   client has been told `Cancelled` by that time, unless the coordinator has crashed meanwhile.
/// - **The pivot.** If the pivot is booked, no leg of the trip is ever cancelled.
/// - **No waiting.** A trip that meets no fault has ended within [`ANSWER_MS`] of its request, whatever happens to
///   other trips. It is booked unless a service refuses one of its legs.
///
/// # Stage 5: Restarts
///
/// Any node may crash at any point, up to [`CRASHES`] times, and restarts from its disk.
///
/// - **A service forgets nothing.** A call that a guard's service has shown is shown forever, also after a crash. So a
///   change must be synced by the end of the handler in which it is first shown.
/// - **Trips still end.** The client still listens after a restart, but it does not ask again. One exception: a trip
///   needs no answer if the coordinator has crashed since the request, and no leg is ever booked.
///
/// # Stage 6: Forget
///
/// - **Small disks.** [`SETTLE_MS`] after the last fault and the last request, every disk is small again. It has at
///   most [`SETTLED_RECORDS`] records, and at most [`SETTLED_BYTES`] besides one copy of its guard's [`Service`].
/// - **Finished trips are deleted.** Disks become that small even after a long run with [`LONG_RUN_TRIPS`] trips.
/// - **Every promise holds under all faults.** The runs reach every limit of the stages before. Two small agencies with
///   one trip are also searched for runs in which up to three things go wrong.
///
/// # Fine print
///
/// 1. **Requests.** Clients ask for each trip only once, at any time until [`REQUESTS_END_MS`] after the start of the
///    run. A trip has 1 to [`LEGS`] legs.
/// 2. **Answers.** An answer may come before the trip has ended, and may be repeated.
/// 3. **No fault.** A trip *meets no fault* if, for [`ANSWER_MS`] from its request on, the coordinator and the trip's
///    guards are up, the messages that they send each other have no faults, and no call for the trip fails. A message
///    without faults takes 1 to 10 ms.
/// 4. **Shown calls.** A guard's [service](SagaGuard::service) is looked at after every handler. A leg counts as
///    booked or cancelled from the moment when this service shows the call. It must show that call forever.
/// 5. **Old messages.** No message, and no duplicate of it, arrives later than [`MESSAGE_LIFE_MS`] after it was sent.
/// 6. **Clocks.** Wall clocks may be wrong and may jump. Timers and monotonic clocks are correct. Only in the small
///    agencies that are searched may a timer fire late. *Giving up* and *No waiting* are not judged there, nor is what
///    stages 1 and 2 promise without faults.
/// 7. **Bytes.** Only synced data counts, including the names of values and logs. The records of all logs on a disk
///    count together, including torn ones.
/// 8. **Your design.** The messages are yours to design, and any node may send to any other. Retries 50 ms apart are
///    never too many.
/// 9. **Long runs.** Only a run without faults may have more than [`TRIPS`] trips. Its requests may go on for a minute,
///    and at most [`TRIPS`] of them come within any [`ANSWER_MS`].
pub trait SagaCoordinator: Process<Config = (), Input = Trip, Output = Answer> {}
// ANCHOR_END: coordinator

// ANCHOR: guard
/// The guard in front of one service. The service does whatever it is told, as often as it is told. So the guard
/// decides which calls to make.
pub trait SagaGuard: Process<Config = GuardConfig, Input = Infallible, Output = Infallible> {
    /// The guard's service. A leg counts as booked or cancelled when this service shows the call.
    fn service(&self) -> &Service;
}
// ANCHOR_END: guard

// ANCHOR: service
/// An airline, a hotel or a car rental. It is a value that begins as `Service::default()`, and that its guard stores on
/// the disk like any other value. It can't be asked what it has booked. Calls may fail, so repeating old calls does not
/// rebuild it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Service(pub(super) Journal);

impl Service {
    /// Books a leg, even if it has booked that leg before.
    ///
    /// # Errors
    ///
    /// If the service refuses the leg, or fails. Then nothing has changed.
    pub fn book<G: SagaGuard>(&mut self, leg: Leg, context: &Context<'_, G>) -> Result<(), NotBooked> {
        if context.config().fails(Action::Book, context.clock_ms()) {
            return Err(NotBooked::Failed);
        }
        if self.0.is_sold_out(leg.item) {
            return Err(NotBooked::Refused);
        }
        self.0.0.push((Action::Book, leg));
        Ok(())
    }

    /// Cancels a leg and puts its item back on sale, even if it has never booked that leg.
    ///
    /// # Errors
    ///
    /// If the service fails. Then nothing has changed.
    pub fn cancel<G: SagaGuard>(&mut self, leg: Leg, context: &Context<'_, G>) -> Result<(), Failed> {
        if context.config().fails(Action::Cancel, context.clock_ms()) {
            return Err(Failed);
        }
        self.0.0.push((Action::Cancel, leg));
        Ok(())
    }
}

/// Why a service has not booked a leg.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NotBooked {
    /// The item is sold out. This is not a fault. The same call may succeed later, when another leg has been cancelled.
    /// A leg after the pivot is never refused.
    Refused,
    /// The service is out of order for a while. This is a fault.
    Failed,
}

/// A service has not cancelled a leg, because it is out of order for a while. This is a fault.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Failed;
// ANCHOR_END: service

/// What a guard is told at boot; the same at every boot.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct GuardConfig {
    /// Where the coordinator runs.
    pub coordinator: NodeId,
    /// When the service fails. Only the service reads this.
    pub(super) outages: Vec<Outage>,
}

// ANCHOR: types
/// What a client asks of the coordinator.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Trip {
    /// Any number that no other trip has, before or after a crash. Trips come in no particular order of their ids.
    pub id: u64,
    /// What to book, in this order: 1 to [`LEGS`] legs. Several legs may have the same guard, and the same item too.
    pub legs: Vec<Leg>,
    /// The index of the leg of no return, such as a ticket without a refund. It may be any of the legs.
    pub pivot: usize,
}

/// One booking of a trip.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Leg {
    /// The id of the leg's trip.
    pub trip: u64,
    /// The leg's index in [`Trip::legs`], counted from zero.
    pub index: usize,
    /// The guard of the service that sells the item.
    pub guard: NodeId,
    /// The flight, room or car to book.
    pub item: u32,
}

/// What the coordinator tells a client.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Answer {
    /// The id of the client's trip.
    pub trip: u64,
    /// How the trip ends.
    pub outcome: Outcome,
}

/// How a trip ends.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Outcome {
    /// Every leg is booked, or will be.
    Booked,
    /// No leg stays booked.
    Cancelled,
}
// ANCHOR_END: types

impl GuardConfig {
    /// The configuration of a guard whose service never fails.
    pub fn new(coordinator: NodeId) -> Self {
        GuardConfig { coordinator, outages: Vec::new() }
    }
}

/// The calls that a service has carried out, in order. They are encoded here and not in generic code, because a guard
/// writes them at every call, and a learner's crate is not optimised.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(into = "Blob", try_from = "Blob")]
pub(super) struct Journal(pub Vec<(Action, Leg)>);
