//! A counter with a fixed leader, whose followers reject requests. Each request adds its own number.

use serde::{Deserialize, Serialize};
use simulation::*;

use crate::runner::{after, run};
use crate::{RUNS, assert_fails, failure};

#[derive(Clone, Debug, Serialize, Deserialize)]
struct Count {
    id: u64,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
enum Reply {
    Counted { id: u64, value: u64 },
    NotLeader { id: u64 },
}

#[derive(Clone, Debug, Serialize, Deserialize)]
enum Message {
    Forward(u64),
    Reply(Reply),
    /// The leader answers when n2 has sent this back.
    Commit(u64),
}

/// What a follower does with a request.
#[derive(Clone, Copy, Debug, PartialEq)]
enum Follower {
    Ignores,
    Rejects,
    /// It forwards the request, and passes on the reply. The leader rejects what n3 forwards.
    Forwards,
    /// A bug: the leader carries out the rejected request, and tells nobody.
    RejectsAndForwards,
    /// A bug: it rejects a forwarded request if the leader is slow, and then drops the reply.
    RejectsAfterATimeout,
    /// A bug: it passes on the leader's reply after its own rejection.
    RejectsAndAnswers,
}

const TIMEOUT_MS: u64 = 50;

#[derive(Clone, Debug, Default, Hash)]
struct Node {
    counted: Vec<u64>,
    waiting: Vec<u64>,
}

impl Node {
    fn count(&mut self, id: u64) -> Reply {
        if !self.counted.contains(&id) {
            self.counted.push(id);
        }
        Reply::Counted { id, value: self.counted.iter().take_while(|it| **it != id).sum::<u64>() + id }
    }
}

impl Process for Node {
    type Message = Message;
    type Timer = u64;
    type Config = Follower;
    type Input = Count;
    type Output = Reply;

    fn boot(_: &mut Context<'_, Self>) -> Self {
        Node::default()
    }

    fn on_input(&mut self, Count { id }: Count, context: &mut Context<'_, Self>) {
        if context.me() == n(1) {
            self.count(id);
            return context.send(n(2), Message::Commit(id));
        }
        let follower = *context.config();
        if matches!(follower, Follower::Rejects | Follower::RejectsAndForwards | Follower::RejectsAndAnswers) {
            context.output(Reply::NotLeader { id });
        }
        if !matches!(follower, Follower::Ignores | Follower::Rejects) {
            context.send(n(1), Message::Forward(id));
        }
        if follower == Follower::RejectsAfterATimeout {
            self.waiting.push(id);
            context.set_timer(id, TIMEOUT_MS);
        }
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        match (message, *context.config()) {
            (Message::Commit(id), _) if context.me() == n(1) => context.output(self.count(id)),
            (Message::Commit(id), _) => context.send(from, Message::Commit(id)),
            (Message::Forward(id), Follower::Forwards) if from == n(3) => {
                context.send(from, Message::Reply(Reply::NotLeader { id }));
            }
            (Message::Forward(id), _) => context.send(from, Message::Reply(self.count(id))),
            (Message::Reply(_), Follower::RejectsAndForwards) => {}
            (Message::Reply(reply), Follower::RejectsAfterATimeout) => {
                if self.waiting.contains(&id_of(&reply)) {
                    self.waiting.retain(|id| *id != id_of(&reply));
                    context.output(reply);
                }
            }
            (Message::Reply(reply), _) => context.output(reply),
        }
    }

    fn on_timer(&mut self, id: u64, context: &mut Context<'_, Self>) {
        if self.waiting.contains(&id) {
            self.waiting.retain(|it| *it != id);
            context.output(Reply::NotLeader { id });
        }
    }
}

fn id_of(reply: &Reply) -> u64 {
    let (Reply::Counted { id, .. } | Reply::NotLeader { id }) = reply;
    *id
}

fn is_rejection(reply: &Reply) -> bool {
    matches!(reply, Reply::NotLeader { .. })
}

fn without_requests(follower: Follower) -> Simulation<Node> {
    Simulation::<Node>::with_configs([follower; 3])
        .answers(|request, reply| request.id == id_of(reply))
        .linearizable(0, |value, &Count { id }| {
            *value += id;
            Reply::Counted { id, value: *value }
        })
        .runs(RUNS)
}

fn without_rejections(follower: Follower) -> Simulation<Node> {
    without_requests(follower).request("count", |id, _| Count { id })
}

fn counter(follower: Follower) -> Simulation<Node> {
    without_rejections(follower).rejections(is_rejection)
}

/// Every message takes 10 ms.
fn script(simulation: Simulation<Node>) -> Script<Node> {
    simulation.late_messages().script().with_latency_us(10_000, 10_000)
}

/// The text on one line, however it was wrapped.
fn unwrapped(text: &str) -> String {
    Vec::from_iter(text.split_whitespace()).join(" ")
}

#[track_caller]
fn assert_says(text: &str, parts: &[&str]) {
    for part in parts {
        assert!(unwrapped(text).contains(part), "`{part}` is not in:\n{text}");
    }
}

#[test]
#[ignore = "not a test: the other tests start it"]
fn ignoring() {
    without_rejections(Follower::Ignores).partitions().check();
}

#[test]
#[ignore = "not a test: the other tests start it"]
fn rejecting() {
    counter(Follower::Rejects).partitions().check();
}

#[test]
#[ignore = "not a test: the other tests start it"]
fn unmatched() {
    counter(Follower::Rejects).answers(|request, reply| request.id == id_of(reply) && !is_rejection(reply)).check();
}

#[test]
fn ignored_requests_leave_runs_unjudged_and_rejected_ones_do_not() {
    let (has_passed, text) = run("--ignored --exact rejections::ignoring");
    assert!(has_passed && after("  not judged:", &text).contains("too many open requests"), "{text}");
    assert_says(&text, &["`.rejections(…)`"]);
    let (has_passed, text) = run("--ignored --exact rejections::rejecting");
    assert!(has_passed && !text.contains("not judged") && !text.contains("warning"), "{text}");
}

#[test]
fn a_rejection_that_matches_no_request_gets_a_warning() {
    let (has_passed, text) = run("--ignored --exact rejections::unmatched");
    assert!(has_passed && after("  warning:", &text).contains("the rejection NotLeader"), "{text}");
}

#[test]
fn a_rejection_is_an_ordinary_answer_unless_the_simulation_names_it() {
    assert_fails(without_rejections(Follower::Rejects), &["Every history is linearizable", "NotLeader"]);
}

#[test]
fn rejecting_every_request_is_no_pass() {
    let simulation = without_requests(Follower::Rejects).request_at(&[n(2)], "count", |id, _| Count { id });
    assert_fails(simulation.rejections(is_rejection), &["undecided", "was answered, except with a rejection"]);
}

#[test]
fn a_rejection_is_the_answer_of_a_client_that_does_not_retry() {
    counter(Follower::Rejects).eventually("All are answered", |state| state.unanswered().count() == 0).check();
}

#[test]
fn a_client_retries_after_a_rejection_and_an_open_attempt_may_still_take_effect() {
    for follower in [Follower::Rejects, Follower::Forwards] {
        counter(follower)
            .retry_after_ms(5)
            .partitions()
            .late_messages()
            .one_answer()
            .eventually("All are answered", |state| state.unanswered().count() == 0)
            .eventually("All are counted", |state| state.node(n(1)).unwrap().counted.len() == state.requests().count())
            .check();
    }
}

#[test]
fn a_duplicate_of_a_rejection_does_not_reject_the_next_attempt() {
    let mut sim = script(counter(Follower::Forwards).retry_after_ms(100));
    sim.request(n(3), Count { id: 1 });
    sim.run_for_ms(15);
    sim.hold(message(n(1), n(3), 1));
    sim.duplicate(message(n(1), n(3), 1));
    sim.run_for_ms(15);
    assert_eq!(sim.outputs(n(3)).len(), 1);
    sim.request(n(1), Count { id: 1 });
    sim.release(message(n(1), n(3), 1));
    sim.run_for_ms(5);
    assert_eq!(sim.outputs(n(3)).len(), 2);
    sim.run_for_ms(20);
    assert_eq!(sim.outputs(n(1)), [Reply::Counted { id: 1, value: 1 }]);
    sim.assert_promises();
}

#[test]
fn a_rejected_request_whose_effect_is_seen_is_named() {
    for simulation in [counter(Follower::RejectsAndForwards), counter(Follower::RejectsAndForwards).retry_after_ms(100)]
    {
        let text = failure(|| simulation.check());
        assert_says(&text, &["Every history is linearizable", "had taken effect, but n", "rejected c", "NotLeader"]);
    }
}

/// The few random runs of this seed miss the bug, and the token shows that the search has found it.
#[test]
fn the_search_finds_that_a_timeout_is_no_reason_to_reject() {
    let text = failure(|| counter(Follower::RejectsAfterATimeout).runs(1).with_seed(3).partitions().check());
    assert_says(&text, &["had taken effect, but n", "outputs NotLeader", "safety@="]);
}

#[test]
fn a_story_goes_on_to_a_rejection_that_comes_after_the_effect_was_seen() {
    let mut sim = script(counter(Follower::RejectsAfterATimeout));
    sim.request(n(3), Count { id: 1 });
    sim.run_for_ms(15);
    sim.hold(message(n(1), n(3), 1));
    sim.request(n(1), Count { id: 2 });
    sim.run_for_ms(25);
    assert_eq!(sim.outputs(n(1)), [Reply::Counted { id: 2, value: 3 }]);
    sim.assert_promises();
    let text = failure(|| {
        sim.run_for_ms(TIMEOUT_MS);
        sim.assert_promises();
    });
    assert_says(&text, &["if c1's `Count { id: 1 }` had taken effect, but n3 rejected", "outputs NotLeader"]);
}

#[test]
fn a_rejected_request_that_is_answered_is_named() {
    let text = failure(|| counter(Follower::RejectsAndAnswers).check());
    assert_says(&text, &["although n", "a rejected request is never carried out"]);
}

#[test]
fn rejections_need_answers() {
    let simulation = Simulation::<Node>::with_configs([Follower::Rejects]).rejections(is_rejection);
    assert!(failure(|| simulation.check()).contains("add `.answers(…)`"));
}
