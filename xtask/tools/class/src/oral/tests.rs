use std::collections::BTreeSet;

use report::play::{Act, Node, PromiseViolation};
use serde_json::{Value, json};

use super::question::QuestionAndKey;
use super::run::{GIVEN, Run};
use super::step::{Suitability, choose};
use super::*;
use crate::pages::oral::{self as pages, Sheet, Student};
use report::debug_text::fields;

/// A run of two nodes and a client, written step by step.
#[derive(Clone, Default)]
struct WrittenRun {
    events: Vec<Value>,
    messages: Vec<Value>,
    memories: [Vec<Value>; 2],
    is_n2_given: bool,
}

const CLIENT: u16 = 2;

impl WrittenRun {
    fn message(&mut self, from: u16, to: u16, label: &str) -> usize {
        let id = self.messages.len();
        self.messages.push(json!({ "id": id, "from": from, "to": to, "nth": 1, "label": label, "sent_us": 0 }));
        id
    }

    /// `node` gets a message. Its handler sets its memory and sends a reply, if these are not empty.
    fn step(mut self, (from, node): (u16, u16), label: &str, memory: &str, reply: &str) -> Self {
        let step = self.events.len();
        let message = self.message(from, node, label);
        self.events.push(json!({ "at_us": step, "lane": node, "kind": "receive", "message": message, "step": step }));
        if !memory.is_empty() {
            self.memories[usize::from(node)].push(json!([step, [memory]]));
        }
        if !reply.is_empty() {
            let message = self.message(node, from, reply);
            self.events.push(json!({ "at_us": step, "lane": node, "kind": "send", "message": message, "step": step }));
        }
        self
    }

    fn json(&self) -> String {
        let remark = if self.is_n2_given { json!([[-1, [GIVEN]]]) } else { json!([]) };
        let nodes = json!([{ "memory": self.memories[0] }, { "memory": self.memories[1], "remark": remark }]);
        json!({ "lanes": ["n1", "n2", "c"], "events": self.events, "messages": self.messages, "nodes": nodes })
            .to_string()
    }

    fn run(&self) -> Run {
        serde_json::from_str(&self.json()).expect("it is a run")
    }

    /// The messages of the steps that are chosen for many students.
    fn chosen(&self, fault_free: &WrittenRun, from: usize) -> BTreeSet<(Suitability, String)> {
        let run = self.run();
        let fault_free = fault_free.run();
        let label = |first: usize| run.message_of(&run.events[first]).expect("a message").label.clone();
        let chosen =
            (0..30).filter_map(|seed| choose(&run, &fault_free, from, &mut HashRng::new(&[seed], "ada", "raft")));
        chosen.map(|(rating, step)| (rating.suitability, label(step.first))).collect()
    }
}

fn only(suitability: Suitability, label: &str) -> BTreeSet<(Suitability, String)> {
    [(suitability, label.to_owned())].into()
}

#[test]
fn the_step_comes_after_the_fault_and_does_something() {
    let before = WrittenRun::default().step((0, 1), "early", "1", "yes");
    let ignored = before.clone().step((0, 1), "ignored", "", "");
    assert_eq!(ignored.chosen(&before, 2), BTreeSet::new());
    assert_eq!(ignored.step((0, 1), "late", "", "yes").chosen(&before, 2), only(Suitability::Consequence, "late"));
}

#[test]
fn a_consequence_of_the_fault_goes_before_routine_and_that_before_a_request() {
    let request = WrittenRun::default().step((CLIENT, 0), "request", "1", "yes");
    let fault_free = request.clone().step((0, 1), "routine", "3", "yes");
    let faulty = fault_free.clone().step((1, 0), "consequence", "9", "");
    assert_eq!(request.chosen(&fault_free, 0), only(Suitability::Request, "request"));
    assert_eq!(fault_free.chosen(&fault_free, 0), only(Suitability::Routine, "routine"));
    assert_eq!(faulty.chosen(&fault_free, 0), only(Suitability::Consequence, "consequence"));
}

/// n1 boots with the first state and has the second after a request. n2 then sends it a message for each of the others.
fn after_a_request(states: &[(&str, &str)]) -> WrittenRun {
    let mut script = WrittenRun::default();
    script.memories[0].push(json!([-1, [states[0].1]]));
    let script = script.step((CLIENT, 0), states[1].0, states[1].1, "");
    states[2..].iter().fold(script, |script, (label, state)| script.step((1, 0), label, state, ""))
}

#[test]
fn a_message_that_changes_the_state_as_a_request_does_is_passed_over_in_any_design() {
    for states in [
        ["Node { time: 0 }", "Node { time: 1 }", "Node { time: 2 }", "Node { time: 8 }"],
        ["Clock(0)", "Clock(1000)", "Clock(2000)", "Clock(2001)"],
        ["Node { v: {} }", "Node { v: {n1: 1} }", "Node { v: {n1: 2} }", "Node { v: {n1: 3, n2: 1} }"],
        ["N { t: 0, seen: [] }", "N { t: 1, seen: [] }", "N { t: 2, seen: [5] }", "N { t: 8, seen: [5, 6] }"],
        ["N { t: 0, is: A }", "N { t: 1, is: A }", "N { t: 2, is: A }", "N { t: 3, is: B }"],
    ] {
        let script = after_a_request(&Vec::from_iter(["boot", "request", "behind", "ahead"].into_iter().zip(states)));
        assert_eq!(script.chosen(&WrittenRun::default(), 0), only(Suitability::Consequence, "ahead"), "{states:?}");
        assert_eq!(script.chosen(&script, 0), only(Suitability::Routine, "ahead"), "{states:?}");
    }
}

#[test]
fn where_the_state_follows_a_clock_the_new_time_comes_from_the_message() {
    let script = after_a_request(&[("boot", "at 0"), ("request", "at 130")]).step((CLIENT, 0), "request", "at 175", "");
    let script = script.step((1, 0), "id 240 at 150", "at 240", "").step((1, 0), "at 900", "at 900", "");
    assert_eq!(script.chosen(&WrittenRun::default(), 0), only(Suitability::Consequence, "at 900"));
}

#[test]
fn a_merge_is_not_generic_even_if_it_adds_as_much_as_a_request() {
    for (label, states) in
        [("{n2: 4}", ["{n1: 0, n2: 3}", "{n1: 1, n2: 3}", "{n1: 1, n2: 4}"]), ("5", ["[]", "[5]", "[5, 5]"])]
    {
        let script = after_a_request(&Vec::from_iter(["boot", "request", label].into_iter().zip(states)));
        assert_eq!(script.chosen(&WrittenRun::default(), 0), only(Suitability::Consequence, label));
    }
}

#[test]
fn a_generic_step_is_asked_about_only_if_there_is_no_other() {
    let generic = after_a_request(&[("boot", "0"), ("request", "1"), ("behind", "2")]);
    assert_eq!(generic.chosen(&WrittenRun::default(), 0), only(Suitability::Generic, "behind"));
    let to_itself = WrittenRun::default().step((0, 0), "to itself", "7", "yes");
    assert_eq!(to_itself.chosen(&WrittenRun::default(), 0), only(Suitability::FromItself, "to itself"));
    for script in [generic, to_itself] {
        let script = script.step((1, 0), "rejected", "", "no");
        assert_eq!(script.chosen(&script, 0), only(Suitability::Routine, "rejected"));
    }
}

#[test]
fn a_step_that_decides_something_goes_before_a_heartbeat() {
    let mut script = WrittenRun::default().step((0, 1), "heartbeat", "", "yes").step((0, 1), "vote", "1", "yes");
    script.events.push(json!({ "at_us": 2, "lane": 1, "kind": "note", "text": "follows", "step": 2 }));
    assert_eq!(script.chosen(&WrittenRun::default(), 0), only(Suitability::Consequence, "vote"));
}

#[test]
fn a_step_is_not_asked_about_if_the_sheet_would_show_its_twin() {
    let script = WrittenRun::default().step((0, 1), "again", "1", "yes").step((0, 1), "again", "2", "yes");
    let run = script.run();
    let fault_free = WrittenRun::default().run();
    let first = |seed| choose(&run, &fault_free, 0, &mut HashRng::new(&[seed], "", "")).map(|(_, step)| step.first);
    assert!((0..30).all(|seed| first(seed) == Some(0)));
}

#[test]
fn nobody_is_asked_about_the_code_of_the_course() {
    let script = WrittenRun::default().step((0, 1), "to the server", "1", "yes").step((1, 0), "own", "", "yes");
    let script = WrittenRun { is_n2_given: true, ..script };
    assert_eq!(script.chosen(&WrittenRun::default(), 0), only(Suitability::Consequence, "own"));
    let held = concat!(env!("CARGO_MANIFEST_DIR"), "/../../../harness/engine/render/src/page/held.rs");
    assert!(std::fs::read_to_string(held).expect("it is there").contains(GIVEN), "the remark has other words");
}

#[test]
fn the_sheet_of_a_student_does_not_depend_on_what_the_step_does() {
    let sheets = |memory: &str, reply: &str, token: &str| {
        let script = WrittenRun::default().step((0, 1), "<i>first", "<u>old", "").step((0, 1), "second", memory, reply);
        let run = script.step((0, 1), reply, "", "").run();
        let (_, step) =
            choose(&run, &WrittenRun::default().run(), 1, &mut HashRng::new(&[], "", "")).expect("it has a step");
        let answer = Answer { token: token.to_owned(), ..Answer::default() };
        let asked = Ok(QuestionAndKey::new(&answer, &run, &step, &set(PART)));
        let student = Student { name: "<b>ada".to_owned(), sheets: vec![Sheet { exercise: "raft".to_owned(), asked }] };
        let (answers, questions): (Vec<_>, Vec<_>) =
            pages::all("Homework", &[student], None).into_iter().partition(|page| page.path == pages::ANSWERS);
        (questions, answers[0].html.clone())
    };
    let (questions, answers) = sheets("<s>new", "<q>reply", "the-token");
    assert_eq!(questions, sheets("other", "no", "another").0);
    assert_eq!(questions.len(), 2);
    for text in ["&lt;b&gt;ada", "&lt;i&gt;first", "&lt;u&gt;old", "second"] {
        assert!(questions.iter().all(|page| page.html.contains(text)), "{text}");
    }
    assert!(answers.contains("may go beyond") && questions.iter().all(|page| !page.html.contains("may go beyond")));
    for text in ["&lt;u&gt;old", "&lt;s&gt;new", "&lt;q&gt;reply", "cargo xtask play the-token"] {
        assert!(answers.contains(text), "{text}");
    }
}

/// Stage 1 has `a_term_has_one_leader`, and stage 2 has `entries_stay`.
const PART: &str = "up_to = \"elect\"";

fn set(lines: &str) -> AssignedExercise {
    crate::tests::part(lines).exercises.remove(0)
}

/// Code that gives these results, one for each try. The last one repeats.
struct Scripted {
    tries: Vec<Result<Answer, NoQuestion>>,
    done: usize,
}

impl Player for Scripted {
    fn play_with_judge(&mut self, _: &Request) -> Result<Answer, NoQuestion> {
        self.tries[self.done.min(self.tries.len() - 1)].clone()
    }

    fn play_without_judge(&mut self, request: &Request) -> Result<Vec<u8>, NoQuestion> {
        let run = self.play_with_judge(request)?.run;
        self.done += 1;
        Ok(run.into_bytes())
    }
}

fn key(tries: &[Result<Answer, NoQuestion>], set: &AssignedExercise) -> Result<question::Key, NoQuestion> {
    find_question(&mut Scripted { tries: tries.to_vec(), done: 0 }, set, &mut HashRng::new(&[], "", ""))
        .map(|asked| asked.key)
}

/// A run with one step, in which these promises break.
fn breaking(token: &str, promises: &[&str]) -> Answer {
    let [happened, expected, actual] = Default::default();
    let broken = Some(PromiseViolation { happened, expected, actual, event: 0, token: String::new() });
    let judged =
        |name: &&str| PromiseResult { name: (*name).to_owned(), words: (*name).to_owned(), broken: broken.clone() };
    let run = WrittenRun::default().step((0, 1), "ask", "1", "yes").json();
    Answer { run, token: token.to_owned(), promises: promises.iter().map(judged).collect(), ..Answer::default() }
}

#[test]
fn more_runs_are_tried_while_no_message_has_mattered() {
    let answer = |token: &str, state| {
        let run = after_a_request(&[("boot", "0"), ("request", "1"), ("message", state)]).json();
        Ok(Answer { run, token: token.to_owned(), ..Answer::default() })
    };
    let tries = [vec![answer("behind", "2"); TRIES + 3], vec![answer("ahead", "8")]].concat();
    assert_eq!(key(&tries, &set("")).expect("it has steps").token, "ahead");
}

#[test]
fn for_a_part_a_run_within_its_stages_goes_first() {
    let todo = Answer { end: Some(End { kind: EndKind::Todo, words: String::new() }), ..breaking("beyond", &[]) };
    for beyond in [breaking("beyond", &["entries_stay"]), todo] {
        let tries = [Ok(beyond), Ok(breaking("within", &["a_term_has_one_leader"]))];
        assert_eq!(key(&tries, &set(PART)).expect("a question").token, "within");
        assert_eq!(key(&tries, &set("")).expect("a question").token, "beyond");
    }
}

#[test]
fn only_assigned_promises_are_named() {
    let tries = [Ok(breaking("", &["entries_stay", "a_term_has_one_leader"]))];
    let [part, whole] = [PART, ""].map(|lines| key(&tries, &set(lines)).expect("a question"));
    assert_eq!(part.flaws, ["This promise is broken: a_term_has_one_leader. "]);
    assert_eq!((whole.flaws.len(), whole.notes.len()), (2, 0));
}

#[test]
fn a_question_stays_if_a_later_run_hangs() {
    let hangs = NoQuestion::Stops("no answer".to_owned());
    let kept = key(&[Ok(breaking("first", &[])), Err(hangs.clone())], &set("")).expect("a question");
    assert!(kept.token == "first" && kept.notes[0].contains("it hangs"), "{kept:?}");
    let idle = Answer { run: WrittenRun::default().json(), ..Answer::default() };
    assert_eq!(key(&[Ok(idle), Err(hangs.clone())], &set("")).err(), Some(hangs));
}

#[test]
fn states_count_only_if_the_events_are_those_of_the_judge() {
    let script = |memory: &str, reply: &str| WrittenRun::default().step((0, 1), "ask", memory, reply);
    let with = |said: &str| script("", "yes").run().with_states(said.as_bytes());
    let run = with(&script("seen", "forged").json()).expect("it is the same run");
    assert_eq!((run.nodes[1].memory.before(1), run.messages[1].label.as_str()), ("seen".to_owned(), "yes"));
    assert!(with(&script("seen", "").json()).is_none() && with("{").is_none());
}

#[test]
fn a_text_is_put_together_from_its_edits() {
    let track: run::Track = serde_json::from_value(json!([[-1, ["🦀 1 a"]], [4, [3, -1, "22", 2]]])).expect("a track");
    assert_eq!([track.before(4), track.before(5)], ["🦀 1 a", "🦀 22 a"]);
    assert!(track.changes_in(4..=4) && !track.changes_in(0..=3) && !track.changes_in(5..=9));
}

#[test]
fn a_state_is_split_into_its_fields() {
    assert_eq!(fields(r#"Node { a: [1, 2], b: "x, \"(", c: C { d: 1, e: 2 } }"#).len(), 3);
    assert_eq!(fields("Node { a: 1, b: (2, 3) }"), ["a: 1", "b: (2, 3)"]);
    assert_eq!(fields("Up(Node { a: 1, b: 2 })"), ["Up(Node { a: 1, b: 2 })"]);
}

#[test]
fn moves_are_allowed_and_in_order_and_depend_on_student_and_seed_only() {
    let node =
        |acts: &[&str]| Node { acts: acts.iter().map(|act| (*act).to_owned()).collect(), menu: vec!["x".into()] };
    let nodes = [node(&["crash", "restart", "partition", "heal", "ask"]), node(&["ask"])];
    let moves = |seed: u64, student: &str| {
        let rng = &mut HashRng::new(&[seed], student, "raft");
        let (request, fault) =
            moves::fault_free(&nodes, true, rng).with_fault(&nodes, &WrittenRun::default().run(), rng);
        assert_eq!(request.moves[fault.expect("n1 may crash")].act, Act::Crash { node: 0 });
        assert_eq!(report::play::validate_moves(&request.moves), Ok(()));
        request.to_json()
    };
    assert_eq!(moves(1, "ada"), moves(1, "ada"));
    let all: BTreeSet<String> = (0..20).flat_map(|seed| [moves(seed, "ada"), moves(seed, "bo")]).collect();
    assert_eq!(all.len(), 40);
}
