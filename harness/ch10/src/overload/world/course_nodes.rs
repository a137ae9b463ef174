//! The course's own nodes: the machine that does the jobs, two gates that test a learner's client, and a client that
//! tests a learner's gate.
//!
//! The term *gate* is defined in `overload/mod.rs`.

use std::collections::{BTreeMap, VecDeque};

use harness::{NodeId, Process};
use rand::RngExt;

use super::{Failure, Input, Output, Role, gate, machine};
use crate::overload::contract::{Answer, Job, Message, PATIENCE_MS, Request, SLOTS, Value};

type Context<'a> = harness::Context<'a, CourseNode>;

/// How long a rude client retries after it got a request, in milliseconds. A value for its last call can then still
/// come in time, even at half speed and after the longest wait at the gate.
const RUDE_MS: u64 = PATIENCE_MS / 2;

/// The progress of a job in one millisecond at full speed.
const FULL_PACE: u64 = 1_000_000;

/// A node of the course.
#[derive(Clone, Hash)]
pub enum CourseNode {
    /// The machine.
    Machine(Machine),
    /// A gate that queues every call.
    Naive { free: usize, queue: VecDeque<Job> },
    /// A gate that fails calls when it is told to.
    Unreliable(Unreliable),
    /// A client that retries at once.
    Rude(Rude),
}

/// The timers of the course's nodes.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    /// The machine finishes a job.
    JobDone,
    /// A stall, half speed or an outage ends.
    BackToNormal,
    /// The unreliable gate refuses the call that came at this time, or sends its value.
    Reply { called_ms: u64, job: Job, is_refused: bool },
    /// A rude client has waited for half of its patience for this request.
    Impatient(u64),
    /// A rude client gives up this request.
    GiveUp(u64),
}

impl Process for CourseNode {
    type Message = Message;
    type Timer = Timer;
    type Config = Role;
    type Input = Input;
    type Output = Output;

    fn boot(context: &mut Context<'_>) -> Self {
        match *context.config() {
            Role::Machine => CourseNode::Machine(Machine { percent: 100, ..Machine::default() }),
            Role::Naive { slots } => CourseNode::Naive { free: slots, queue: VecDeque::new() },
            Role::Unreliable { takes_ms } => CourseNode::Unreliable(Unreliable { takes_ms, ..Unreliable::default() }),
            Role::Rude { retries } => CourseNode::Rude(Rude { retries, open: BTreeMap::new() }),
            Role::Gate | Role::Client => unreachable!("these parts are the learner's"),
        }
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_>) {
        match (&mut *self, message) {
            (CourseNode::Machine(it), Message::Start(job)) if from == gate() => it.start(job, context),
            (CourseNode::Naive { queue, .. }, Message::Call(call)) => {
                queue.push_back(Job { client: from, id: call.id })
            }
            (CourseNode::Naive { free, .. }, Message::Finished(job, value)) if from == machine() => {
                *free += 1;
                context.send(job.client, Message::Done(job.id, value));
            }
            (CourseNode::Unreliable(it), Message::Call(call)) => it.take(Job { client: from, id: call.id }, context),
            (CourseNode::Rude(it), Message::Refused(id)) => it.refused(id, context),
            (CourseNode::Rude(it), Message::Done(id, value)) => it.answer(id, Some(value), context),
            _ => {}
        }
        if let CourseNode::Naive { free: free @ 1.., queue } = self
            && let Some(job) = queue.pop_front()
        {
            *free -= 1;
            context.send(machine(), Message::Start(job));
        }
    }

    fn on_timer(&mut self, timer: Timer, context: &mut Context<'_>) {
        match (self, timer) {
            (CourseNode::Machine(it), Timer::JobDone) => it.run_at(it.percent, context),
            (CourseNode::Machine(it), Timer::BackToNormal) => it.run_at(100, context),
            (CourseNode::Unreliable(it), Timer::BackToNormal) => it.outage = None,
            (_, Timer::Reply { job, is_refused: true, .. }) => context.send(job.client, Message::Refused(job.id)),
            (_, Timer::Reply { job, .. }) => compute(job, job.client, |value| Message::Done(job.id, value), context),
            (CourseNode::Rude(it), Timer::Impatient(id)) => it.impatient(id, context),
            (CourseNode::Rude(it), Timer::GiveUp(id)) => it.answer(id, None, context),
            _ => unreachable!("a node's timers are of its own kind"),
        }
    }

    fn on_input(&mut self, input: Input, context: &mut Context<'_>) {
        match (self, input) {
            (CourseNode::Machine(it), Input::Slow { percent, .. }) => it.run_at(percent, context),
            (CourseNode::Unreliable(it), Input::Outage { how, percent, .. }) => it.outage = Some((how, percent)),
            (CourseNode::Unreliable(it), Input::Hiccup(how)) => it.next_failure = Some(how),
            (CourseNode::Rude(it), Input::Request(request)) => it.ask(request, context),
            _ => unreachable!("a schedule tells a node only what its kind is told"),
        }
        if let Input::Slow { for_ms, .. } | Input::Outage { for_ms, .. } = input {
            context.set_timer(Timer::BackToNormal, for_ms);
        }
    }
}

/// Computes the value of a job, reports it, and sends it in a message.
fn compute(job: Job, to: NodeId, message: impl Fn(Value) -> Message, context: &mut Context<'_>) {
    let value = Value(context.random().random_range(0..1_000));
    context.output(Output::Computed(job, value));
    context.send(to, message(value));
}

/// A machine that shares its time equally among its jobs. So all jobs advance at one pace, and one counter is enough.
#[derive(Clone, Default, Hash)]
pub struct Machine {
    /// The speed, as a percentage of the full speed.
    percent: u64,
    /// How far a job would have advanced if it had run since the boot.
    progress: u64,
    /// When `progress` was last updated.
    updated_ms: u64,
    /// The running jobs, sorted by the progress at which each is done.
    jobs: VecDeque<(u64, Job)>,
}

/// The progress of each job in one millisecond at full speed, with this many jobs at once.
fn pace(jobs: usize) -> u64 {
    let slots = SLOTS as u64;
    let jobs = jobs.max(SLOTS) as u64;
    // The jobs share the slots, and thrashing leaves 16 / (12 + jobs) of the capacity: all of it with 4 jobs, and a
    // quarter from 52 on. A pace of at least 2 keeps jobs moving at half speed.
    (FULL_PACE * slots * 16 / (jobs * (12 + jobs).min(64))).max(2)
}

impl Machine {
    fn start(&mut self, job: Job, context: &mut Context<'_>) {
        self.advance(context);
        // The contract says 30 to 50 ms. Timers have whole milliseconds, which may add or save one.
        let done = self.progress + FULL_PACE * context.random().random_range(31..=49);
        self.jobs.insert(self.jobs.partition_point(|(other, _)| *other <= done), (done, job));
        self.run_at(self.percent, context);
    }

    /// Goes on at this speed, until the next job is done.
    fn run_at(&mut self, percent: u64, context: &mut Context<'_>) {
        self.advance(context);
        self.percent = percent;
        let pace = pace(self.jobs.len()) * percent / 100;
        match self.jobs.front().filter(|_| percent > 0) {
            Some((done, ..)) => context.set_timer(Timer::JobDone, (done - self.progress).div_ceil(pace)),
            None => context.cancel_timer(&Timer::JobDone),
        }
    }

    /// Accounts for the time since the last update, and finishes the jobs that are done.
    fn advance(&mut self, context: &mut Context<'_>) {
        self.progress += (context.elapsed_ms() - self.updated_ms) * (pace(self.jobs.len()) * self.percent / 100);
        self.updated_ms = context.elapsed_ms();
        while let Some(&(_, job)) = self.jobs.front().filter(|(done, ..)| *done <= self.progress) {
            self.jobs.pop_front();
            compute(job, gate(), |value| Message::Finished(job, value), context);
        }
    }
}

/// A gate that needs no machine, so that a client sees only the failures that the schedule names.
#[derive(Clone, Default, Hash)]
pub struct Unreliable {
    takes_ms: u64,
    /// How calls fail now, and which percentage of them.
    outage: Option<(Option<Failure>, u32)>,
    /// How the next call fails.
    next_failure: Option<Failure>,
}

impl Unreliable {
    fn take(&mut self, job: Job, context: &mut Context<'_>) {
        let struck = self.outage.filter(|(_, percent)| context.random().random_ratio(*percent, 100));
        let failure =
            self.next_failure.take().or(struck.map(|(how, _)| how.unwrap_or_else(|| Failure::any(context.random()))));
        if let Some(how) = failure {
            context.output(Output::Failed(job, how));
        }
        let (after_ms, is_refused) = match failure {
            Some(Failure::Ignore) => return,
            Some(Failure::Refuse(after_ms)) => (after_ms, true),
            Some(Failure::Late(after_ms)) => (after_ms, false),
            None => (self.takes_ms, false),
        };
        context.set_timer(Timer::Reply { called_ms: context.elapsed_ms(), job, is_refused }, after_ms);
    }
}

/// A client without backoff and without a budget.
#[derive(Clone, Hash)]
pub struct Rude {
    retries: u8,
    /// The open requests, each with the number of retries that it has left.
    open: BTreeMap<u64, (Request, u8)>,
}

impl Rude {
    fn ask(&mut self, request: Request, context: &mut Context<'_>) {
        self.open.insert(request.id, (request, self.retries));
        context.send(gate(), Message::Call(request));
        context.set_timer(Timer::Impatient(request.id), RUDE_MS);
    }

    fn refused(&mut self, id: u64, context: &mut Context<'_>) {
        match self.open.get_mut(&id) {
            Some((request, left @ 1..)) => {
                *left -= 1;
                context.send(gate(), Message::Call(*request));
            }
            _ => self.answer(id, None, context),
        }
    }

    fn impatient(&mut self, id: u64, context: &mut Context<'_>) {
        let Some((request, left)) = self.open.get_mut(&id) else { return };
        let has_heard_nothing = *left == self.retries;
        if has_heard_nothing && *left > 0 {
            context.send(gate(), Message::Call(*request));
        }
        *left = 0;
        context.set_timer(Timer::GiveUp(id), PATIENCE_MS - RUDE_MS);
    }

    fn answer(&mut self, id: u64, value: Option<Value>, context: &mut Context<'_>) {
        if self.open.remove(&id).is_some() {
            context.cancel_timer(&Timer::Impatient(id));
            context.cancel_timer(&Timer::GiveUp(id));
            context.output(Output::Answer(Answer { id, value }));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_machine_finishes_as_many_jobs_as_the_contract_says() {
        let per_s = |jobs: usize| ((pace(jobs) * jobs as u64) as f64 / FULL_PACE as f64 * 1_000.0 / 40.0).round();
        assert_eq!([1, 4, 8, 20, 52, 500].map(per_s), [25.0, 100.0, 80.0, 50.0, 25.0, 25.0]);
    }
}
