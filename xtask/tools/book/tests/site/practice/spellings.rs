//! The ways in which an answer may be typed. The book and `problems::reading`, with which `sheet` marks, must agree.

use problems::reading::{self, Verdict};
use problems::{Answer, Block, Edition, KINDS, Kind, Notation, Problem};
use serde_json::{Value, json};
use sim::Seed;
use testkit::browser::Browser;

use super::{for_each_kind, press, verdict_on};
use crate::site::text_visited;

/// For each question that is answered by typing: its kind, its number, the spellings that are accepted, and some in
/// words that mean something else. `$0` is the answer's first number, and `$*` all of them.
#[rustfmt::skip]
const SPELLINGS: &[(&str, usize, &[&str], &[&str])] = &[
    ("availability", 1, &["$0%", "web tier: $0 percent"], &["database: $0", "$0 ms"]),
    ("availability", 2, &["database = $0 %"], &["web tier: $0"]),
    ("availability", 3, &["availability ≈ $0", "about $0%", "A = $0%", "I think it's roughly $0 %."],
        &["$0x", "not $0", "at least $0", "about $0 or 1"]),
    ("amdahl", 1, &["$0×", "speed-up = $0", "S = $0", "$0 times faster"], &["$0 %", "$0 workers"]),
    ("amdahl", 2, &["$0 times", "limit: $0"], &["$0 s"]),
    ("amdahl", 3, &["n = $0", "$0 workers", "at least $0"], &["at most $0", "n = -$0", "$0x"]),
    ("ntp", 1, &["δ = $0 ms", "delay $0", "d=$0", "the delay is $0"], &["θ = $0", "$0 s"]),
    ("ntp", 2, &["θ=$0"], &["δ = $0", "θ = −$0"]),
    ("ntp", 3,
        &["$0-$1", "$0 $1", "$0 – $1 ms", "$0ms-$1ms", "$0..$1", "from $0 to $1", "between $0 and $1", "$0 ≤ θ ≤ $1",
            "θ ∈ [$0, $1]", "max $1, min $0", "$0.0, $1.00", "$0.0-$1.0"],
        &["$0.5, $1", "$0.000, $1", "$1-$0", "-$0-$1", "$0, -$1", "$0 to -$1", "$0--$1", "$0 > θ > $1", "max $0, min $1"]),
    ("timestamps", 1, &["Lamport timestamp $0"], &["n$0", "L(a) = $0"]),
    ("timestamps", 2, &["<$*>", "n1: $0, n2: $1, n3: $2", "n3=$2 n1=$0 n2=$1", "$2 at n3, $0 at n1, $1 at n2"],
        &["n$0, n$1, n$2", "n1: $0, n1: $1, n3: $2"]),
    ("cuts", 2, &["x = $0, y = $1, z = $2", "z=$2, y=$1, x=$0", "n1: $0, n2: $1, n3: $2"], &["n$0, n$1, n$2"]),
    ("causal_delivery", 2,
        &["m$0, m$1, m$2, m$3, m$4, m$5", "M$0 → M$1 -> m$2-m$3 then m$4 < m$5"],
        &["n$0, n$1, n$2, n$3, n$4, n$5", "m$0, m$1, m$2, m$3, m$4", "m$0 > m$1 > m$2 > m$3 > m$4 > m$5"]),
    ("leases", 1, &["until $0 ms"], &["$0 s", "$0.5"]),
    ("quorums", 3, &["A: $0, B: $1, C: $2, D: $3, E: $4", "store E $4; store D $3; C$2 B$1 A$0"],
        &["n$0, n$1, n$2, n$3, n$4", "A: $0, B: $1, C: $2, D: $3, F: $4"]),
    ("crdt_merge", 1, &["step 8: $0, step 9: $1", "after step 9: $1, after step 8: $0"],
        &["step 7: $0, step 8: $1", "$0-$1"]),
    ("paxos", 1,
        &["ballot 1: $0, ballot 2: $1, ballot 3: $2, ballot 4: $3, ballot 5: $4",
            "(1, $0), (2, $1), (3, $2), (4, $3), (5, $4)"],
        &["ballot $0, ballot $1, ballot $2, ballot $3, ballot $4"]),
    ("raft_commit", 1, &["A: $0, B: $1, C: $2, D: $3, reply E: index $4"], &["n1: $0, n2: $1, n3: $2, n4: $3, n5: $4"]),
    ("raft_commit", 2, &["n5: $4, n1: $0, n2: $1, n3: $2, n4: $3 entries"], &["A: $0, B: $1, C: $2, D: $3, E: $4"]),
    ("ring", 1, &["n$0, n$1, n$2, n$3, n$4, n$5"], &["m$0, m$1, m$2, m$3, m$4, m$5", "key $0, $1, $2, $3, $4, $5"]),
    ("ring", 2, &["n$0 n$1 n$2", "node $0, node $1 and N$2"], &["T$0, T$1, T$2", "n$1, n$0, n$2", "n$0, n$1, n-$2"]),
    ("byzantine_quorums", 1, &["message $0", "#$0", "the $0th"], &["n$0", "q = $0"]),
    ("byzantine_quorums", 2, &["position $0"], &["Ready($0)"]),
    ("byzantine_quorums", 3, &["q = $0", "$0 nodes"], &["n$0", "f = $0", "message $0"]),
    ("byzantine_quorums", 4, &["message $0"], &["q = $0"]),
    ("bully_election", 1, &["n$0", "node $0 wins"], &["T$0", "$0 messages"]),
    ("bully_election", 2,
        &["Election: $0, Answer: $1, Coordinator: $2", "OK $1, Coordinator $2, Election $0",
            "$0 election, $1 answer, $2 coordinator"],
        &["$0 answer, $1 election, $2 coordinator", "$0 election, answer $1, $2 coordinator",
            "Answer: $0, Election: $1, Coordinator: $2"]),
    ("bully_election", 3, &["n$0, then n$1"], &["T$0, T$1"]),
    ("ring_election", 1, &["ids $*", "Election($0), Election($1), $2, $3, $4"], &["Elected($0), $1, $2, $3, $4"]),
    ("ring_election", 2, &["$0 messages in all"], &["$0 Election messages"]),
    ("ring_election", 3, &["$0 Election messages"], &["$0 Elected messages"]),
    ("deadlock", 3, &["T$0", "abort transaction $0"], &["n$0"]),
];

/// The numbers of an answer as it is printed. One with options has none.
fn numbers_of(answer: &Answer) -> Vec<String> {
    match *answer {
        Answer::Number { scaled, places, .. } => vec![Answer::Number { scaled, places, unit: "" }.to_string()],
        Answer::Numbers(ref numbers) => numbers.iter().map(i64::to_string).collect(),
        _ => Vec::new(),
    }
}

fn spell(template: &str, answer: &Answer) -> String {
    let numbers = numbers_of(answer);
    let text = template.replace("$*", &numbers.join(", "));
    numbers.iter().enumerate().fold(text, |text, (at, number)| text.replace(&format!("${at}"), number))
}

/// Asserts whether a text is the right answer to the question with this number.
type AssertJudged<'a> = &'a dyn Fn(usize, &str, bool);

#[test]
fn marking_accepts_each_kinds_own_words_for_the_right_answer_and_for_no_other() {
    for kind in KINDS {
        (0..3).for_each(|index| try_spellings(kind, index, None));
    }
}

#[test]
#[ignore = "full tier: needs Chromium"]
fn every_kind_accepts_its_own_words_for_the_right_answer_and_for_no_other() {
    let (site, browser) = text_visited();
    for_each_kind(&browser, site, |kind| {
        for index in 0..3 {
            try_spellings(kind, index, Some(&browser));
            press(&browser, "another");
        }
    });
}

/// Tries the book's problem with this index, also in a browser that shows it.
fn try_spellings(kind: &Kind, index: u64, browser: Option<&Browser>) {
    let seed = Seed::new(0).part("practice", index);
    let (problem, notations) = kind.problem_in(Edition::LATEST, seed, seed);
    let assert_judged = |number: usize, text: &str, is_right: bool| {
        let verdict = reading::judge(text, &problem.questions[number - 1].answer, &notations[number - 1]);
        assert_eq!(verdict == Verdict::Right, is_right, "{} {number}, `{text}`: {verdict:?}", kind.id);
        if let Some(browser) = browser {
            let shown = verdict_on(browser, number, text);
            assert_eq!(shown == "Correct.", is_right, "`{text}`: {shown}\n{}", browser.text(".practice"));
            assert_eq!(shown.contains("can't be read"), matches!(verdict, Verdict::Unreadable(_)), "`{text}`: {shown}");
        }
    };
    let answers = (1..).zip(problem.questions.iter().map(|question| &question.answer));
    for (number, answer) in answers.filter(|(_, answer)| !numbers_of(answer).is_empty()) {
        let row = SPELLINGS.iter().find(|row| (row.0, row.1) == (kind.id, number));
        let (_, _, own, foreign) = row.unwrap_or_else(|| panic!("SPELLINGS lacks {} {number}", kind.id));
        for template in *own {
            assert_judged(number, &spell(template, answer), true);
            assert_judged(number, &spell(template, &super::spoiled(answer, 1)), false);
        }
        foreign.iter().for_each(|template| assert_judged(number, &spell(template, answer), false));
    }
    match kind.id {
        "timestamps" => events_label_their_timestamps(&assert_judged, &problem),
        "cuts" => events_give_a_cut(&assert_judged, &problem),
        "ring" => keys_label_their_owners(&assert_judged, &problem),
        "byzantine_quorums" => a_message_is_named_unless_it_arrives_twice(&assert_judged, &problem),
        _ => {}
    }
}

/// What the reader sees between two phrases of this text.
fn between<'a>(text: &'a str, before: &str, after: &str) -> &'a str {
    let (_, rest) = text.split_once(before).expect("the text has the first phrase");
    rest.split_once(after).expect("the text has the second phrase").0
}

fn events_label_their_timestamps(assert_judged: AssertJudged<'_>, problem: &Problem) {
    for (at, clock, end) in [(0, "L", "?"), (1, "V", ",")] {
        let question = &problem.questions[at];
        let event = between(&question.text, " of ", end);
        assert_judged(at + 1, &format!("{clock}({event}) = [{}]", question.answer), true);
    }
}

fn events_give_a_cut(assert_judged: AssertJudged<'_>, problem: &Problem) {
    let figure = problems::html::blocks(&problem.statement).0;
    let events = [1, 2, 3].map(|node| between(&figure, &format!("n{node} has the events "), "."));
    let events = events.map(|list| list.split(", ").collect::<Vec<_>>());
    let Answer::Numbers(counts) = &problem.questions[1].answer else { panic!("a cut is three numbers") };
    let cut = [0, 1, 2].map(|node| &events[node][..counts[node] as usize]);
    let last_events = |shift: usize| {
        let labelled = (0..3).filter_map(|node| Some(format!("n{}: {}", (node + shift) % 3 + 1, cut[node].last()?)));
        labelled.collect::<Vec<_>>().join(", ")
    };
    assert_judged(2, &format!("{{{}}}", cut.concat().join(", ")), true);
    assert_judged(2, &last_events(0), true);
    assert_judged(2, &last_events(1), false);
    assert_judged(2, &events.concat().join(", "), false);
    if let Some(long) = cut.iter().find(|events| events.len() > 2) {
        let with_a_gap: Vec<_> = cut.concat().into_iter().filter(|event| *event != long[0]).collect();
        assert_judged(2, &with_a_gap.join(", "), false);
    }
}

fn keys_label_their_owners(assert_judged: AssertJudged<'_>, problem: &Problem) {
    let question = &problem.questions[0];
    let keys = between(&question.text, "keys at ", "?").split(", ");
    let pairs = keys.zip(numbers_of(&question.answer)).map(|(key, owner)| format!("{key} → n{owner}"));
    let mut pairs: Vec<_> = pairs.collect();
    pairs.reverse();
    assert_judged(1, &pairs.join(", "), true);
    assert_judged(1, &pairs[1..].join(", "), false);
}

fn a_message_is_named_unless_it_arrives_twice(assert_judged: AssertJudged<'_>, problem: &Problem) {
    let Block::Steps(messages) = &problem.statement[1] else { panic!("the messages are a list") };
    for (position, message) in (1..).zip(messages) {
        let is_unique = messages.iter().filter(|other| *other == message).count() == 1;
        let is_meant = problem.questions[1].answer == Answer::integer(position, "");
        assert_judged(2, message, is_unique && is_meant);
    }
}

#[test]
#[ignore = "push tier: needs Chromium"]
fn numbers_are_read_as_people_type_them() {
    let (site, browser) = text_visited();
    browser.open(&format!("{site}ch01.html"));
    try_numbers(|text, answer, notation| {
        let function = if matches!(answer, Answer::Numbers(_)) { "judgeNumbers" } else { "judgeNumber" };
        let arguments = format!("{}, {}.value, {}", json!(text), json!(answer), json!(notation));
        browser.value(&format!("Typed.{function}({arguments}).isRight ?? null"))
    });
    // `sheet mark` accepts this too, but as a second reading, with a note to the instructor.
    let arguments = format!("'19.985', {}.value, {}", json!(Answer::integer(19_985, "ms")), json!(Notation::default()));
    assert_eq!(browser.value(&format!("Typed.judgeNumber({arguments}).isRight")), true);
}

#[test]
fn marking_reads_numbers_as_people_type_them() {
    try_numbers(|text, answer, notation| match reading::judge(text, answer, notation) {
        Verdict::Unreadable(_) => Value::Null,
        verdict => json!(verdict == Verdict::Right),
    });
}

/// `is_right` gives null for a text that it can't read.
fn try_numbers(is_right: impl Fn(&str, &Answer, &Notation) -> Value) {
    let assert_all = |answer: &Answer, texts: &[&str], expected: Value| {
        let words = vec!["worker".to_owned(), "ms".to_owned()];
        let notation = Notation { words, is_range: numbers_of(answer).len() == 2, ..Notation::default() };
        for text in texts {
            assert_eq!(is_right(text, answer, &notation), expected, "`{text}` for {answer}");
        }
    };
    let range = Answer::Numbers(vec![-30, -10]);
    assert_all(&range, &["-30 -10", "-30--10", "−30 – −10", "-30..-10", "(-30)-(-10)", "-30 ms -10 ms"], json!(true));
    assert_all(&range, &["-30-10", "-30 - 10"], json!(false));
    assert_all(&range, &["-30.0, -10.0", "-30.0 -10.0"], json!(true));
    let offset = Answer::rounded(-7.5, 1, "ms");
    assert_all(&offset, &["-7.5", " − 7,5 ms ", "(-7.50MS)", "–7.52", "= -7.5."], json!(true));
    assert_all(&offset, &["7.5", "-75", "-7.6"], json!(false));
    assert_all(&offset, &["-7.5 s", "7 5", "-", "ms", "1.2.3", "-15/2", "< -7.5"], Value::Null);
    let workers = Answer::integer(1200, "workers");
    assert_all(&workers, &["1200", "1,200", "1 200 workers", "+1200.0"], json!(true));
    assert_all(&workers, &["1200.3", "1 worker"], json!(false));
    let vector = Answer::Numbers(vec![2, 0, -1]);
    assert_all(&vector, &["2 0 -1", "2ms, 0 ms and -1 ms", "[2,0,−1]", "⟨ 2; 0; -1 ⟩"], json!(true));
    assert_all(&vector, &["0, 2, -1", "2, 0"], json!(false));
    assert_all(&vector, &["2, x, 1", "[]", "2, 0 - 1", "2, 0-1", "2: 0, -1"], Value::Null);
}
