//! Three-phase commit with three participants that vote either way. Any nodes may crash between any two messages. The
//! system is synchronous, so a message and its answer are one step. So are TakeOver and the start of the new coordinator.
//! A participant that never hears of the transaction counts as having aborted.

use crate::search::{Model, Next, Verdict, arrays, expect};

const PARTICIPANTS: usize = 3;
const FIRST_COORDINATOR: usize = 3;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
enum State {
    #[default]
    Initial,
    InDoubt,
    Precommitted,
    Committed,
    Aborted,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Message {
    Prepare,
    PreCommit,
    Commit,
    Abort,
    GetState,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
enum Change {
    #[default]
    None,
    Partition,
    NoPreCommit,
    SuccessorCommitsAtOnce,
    NoTermination,
    /// Nobody sends TakeOver. The lowest participant takes over by itself, if it knows of the transaction.
    NoTakeOverMessage,
}

/// A coordinator's message to all. A vote is recorded as the state that it leaves its participant in.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Round {
    message: Message,
    is_sent: [bool; PARTICIPANTS],
    answers: [Option<State>; PARTICIPANTS],
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct System {
    change: Change,
    states: [State; PARTICIPANTS],
    rounds: [Option<Round>; 4],
    has_crashed: [bool; 4],
    sides: [bool; 4],
}

impl System {
    fn new(change: Change) -> System {
        let mut system = System { change, ..System::default() };
        system.begin(FIRST_COORDINATOR, Message::Prepare);
        system
    }

    fn begin(&mut self, node: usize, message: Message) {
        self.rounds[node] = Some(Round { message, is_sent: [false; PARTICIPANTS], answers: [None; PARTICIPANTS] });
    }

    fn reaches(&self, node: usize, other: usize) -> bool {
        !self.has_crashed[other] && self.sides[node] == self.sides[other]
    }

    fn is_waiting(&self, participant: usize) -> bool {
        !self.has_crashed[participant] && matches!(self.states[participant], State::InDoubt | State::Precommitted)
    }

    fn takes_over(&self, node: usize) -> bool {
        let is_next = !(0..node).chain([FIRST_COORDINATOR]).any(|other| self.reaches(node, other));
        match self.change {
            Change::NoTermination => false,
            Change::NoTakeOverMessage => is_next && self.states[node] != State::Initial,
            _ => is_next && (0..PARTICIPANTS).any(|sender| self.is_waiting(sender) && self.reaches(sender, node)),
        }
    }

    fn send(&mut self, from: usize, to: usize, vote: State) {
        let round = self.rounds[from].as_mut().unwrap();
        round.is_sent[to] = true;
        self.states[to] = match (round.message, self.states[to]) {
            (Message::Prepare, State::Initial) => vote,
            (Message::PreCommit, State::InDoubt) => State::Precommitted,
            (Message::Commit, _) => State::Committed,
            (Message::Abort, _) | (Message::GetState, State::Initial) => State::Aborted,
            (_, state) => state,
        };
        round.answers[to] = Some(self.states[to]);
    }

    fn message_after(&self, round: &Round) -> Option<Message> {
        let has = |state| round.answers.contains(&Some(state));
        let finish_unless = |change| if self.change == change { Message::Commit } else { Message::PreCommit };
        Some(match round.message {
            Message::Prepare if round.answers == [Some(State::InDoubt); PARTICIPANTS] => {
                finish_unless(Change::NoPreCommit)
            }
            Message::PreCommit => Message::Commit,
            Message::GetState if has(State::Aborted) => Message::Abort,
            Message::GetState if has(State::Committed) => Message::Commit,
            Message::GetState if has(State::Precommitted) => finish_unless(Change::SuccessorCommitsAtOnce),
            Message::Prepare | Message::GetState => Message::Abort,
            Message::Commit | Message::Abort => return None,
        })
    }

    fn coordinate(&self, node: usize, round: &Round, next: &mut Next<'_, Self>) {
        let missing: Vec<_> = (0..PARTICIPANTS).filter(|&to| !round.is_sent[to] && self.reaches(node, to)).collect();
        for &to in &missing {
            next.step(|system| system.send(node, to, State::InDoubt));
            if round.message == Message::Prepare {
                next.step(|system| system.send(node, to, State::Aborted));
            }
        }
        if let Some(message) = self.message_after(round).filter(|_| missing.is_empty()) {
            next.step(|system| system.begin(node, message));
        }
    }
}

impl Model for System {
    fn next(&self, next: &mut Next<'_, Self>) {
        for node in (0..4).filter(|&node| !self.has_crashed[node]) {
            match &self.rounds[node] {
                Some(round) => self.coordinate(node, round, next),
                None if self.takes_over(node) => next.step(|system| system.begin(node, Message::GetState)),
                None => {}
            }
            if self.change != Change::Partition {
                next.fault(|system| {
                    system.has_crashed[node] = true;
                    system.rounds[node] = None;
                });
            }
        }
        if self.change == Change::Partition && self.sides == [false; 4] {
            for [first, second, third] in arrays(&[false, true]) {
                next.fault(|system| system.sides = [first, second, third, false]);
            }
        }
    }

    fn is_safe(&self) -> bool {
        !self.states.contains(&State::Committed)
            || !self.states.iter().any(|state| matches!(state, State::Initial | State::Aborted))
    }

    fn is_done(&self) -> bool {
        !(0..PARTICIPANTS).any(|node| self.is_waiting(node))
    }
}

#[test]
fn all_participants_agree_and_those_that_run_and_have_voted_decide_whoever_crashes() {
    let ends = expect(Verdict::Holds, [System::new(Change::None)]);
    assert!(ends.iter().any(|end| end.states == [State::Committed; PARTICIPANTS]));
}

#[test]
fn a_partition_breaks_agreement_without_any_crash() {
    expect(Verdict::Unsafe, [System::new(Change::Partition)]);
}

#[test]
fn with_two_phases_the_termination_rule_breaks_agreement() {
    expect(Verdict::Unsafe, [System::new(Change::NoPreCommit)]);
}

#[test]
fn a_new_coordinator_that_skips_precommit_breaks_agreement() {
    expect(Verdict::Unsafe, [System::new(Change::SuccessorCommitsAtOnce)]);
}

#[test]
fn without_the_termination_rule_a_crash_blocks() {
    expect(Verdict::Stuck, [System::new(Change::NoTermination)]);
}

#[test]
fn without_take_over_the_others_wait_for_a_successor_that_never_got_prepare() {
    expect(Verdict::Stuck, [System::new(Change::NoTakeOverMessage)]);
}

#[test]
fn a_successor_that_got_prepare_needs_no_take_over() {
    let mut system = System::new(Change::NoTakeOverMessage);
    (0..PARTICIPANTS).for_each(|to| system.send(FIRST_COORDINATOR, to, State::InDoubt));
    expect(Verdict::Holds, [system]);
}
