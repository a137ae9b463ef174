//! The problems under "Practice".

mod spellings;

use problems::{Answer, Edition, KINDS, Kind, Problem};
use serde_json::json;
use sim::Seed;
use testkit::browser::{Browser, key};

use crate::site::{text_folder, text_visited};

/// Gives this answer to the question with this number, counted from 1.
fn give(browser: &Browser, number: usize, answer: &Answer) {
    let inputs = format!("all('.practice .questions > :nth-child({number}) input')");
    let mark = |index: usize| drop(browser.value(&format!("{inputs}[{index}].checked || {inputs}[{index}].click()")));
    match answer {
        Answer::YesNo(is_yes) => mark(usize::from(!is_yes)),
        Answer::OneOf { correct, .. } => mark(*correct),
        Answer::SomeOf(options) => {
            // Any other box clears that for "none of them".
            mark(options.len());
            (0..options.len()).filter(|index| options[*index].1).for_each(mark);
        }
        Answer::Number { .. } | Answer::Numbers(_) => {
            browser.value(&format!("{inputs}[0].value = {}", json!(answer.to_string())));
        }
    }
}

/// A wrong answer. Those for 1 and 2 differ, unless the question has only two answers.
fn spoiled(answer: &Answer, by: usize) -> Answer {
    let mut answer = answer.clone();
    match &mut answer {
        Answer::YesNo(is_yes) => *is_yes ^= true,
        Answer::OneOf { options, correct } => *correct = (*correct + by.min(options.len() - 1)) % options.len(),
        Answer::SomeOf(options) => options[by - 1].1 ^= true,
        Answer::Number { scaled, .. } => *scaled += by as i64,
        Answer::Numbers(numbers) => numbers[0] += by as i64,
    }
    answer
}

/// The problem of the book with this index.
fn problem(kind: &Kind, index: u64) -> Problem {
    let seed = Seed::new(0).part("practice", index);
    kind.problem_in(Edition::LATEST, seed, seed).0
}

/// Calls `test` with the first problem of each kind on the screen. `folder` is the address of the book.
fn for_each_kind(browser: &Browser, folder: &str, test: impl Fn(&Kind)) {
    for kinds in KINDS.chunk_by(|one, next| one.chapter == next.chapter) {
        browser.open(&format!("{folder}ch{:02}.html", kinds[0].chapter));
        for (place, kind) in kinds.iter().enumerate() {
            let choose = format!("(it) => (it.selectedIndex = {place}, it.dispatchEvent(new Event('change')))");
            browser.value(&format!("all('.practice select').forEach({choose})"));
            test(kind);
        }
    }
    browser.has_no_errors();
}

fn press(browser: &Browser, button: &str) {
    browser.value(&format!("all('.practice [name={button}]')[0].click()"));
}

/// Answers every question with what `change` makes of its right answer, and checks.
fn check(browser: &Browser, problem: &Problem, change: impl Fn(&Answer) -> Answer) {
    (1..).zip(&problem.questions).for_each(|(number, it)| give(browser, number, &change(&it.answer)));
    press(browser, "check");
}

/// Whether the working and the answers are shown. It is all of them or none.
fn is_revealed(browser: &Browser) -> bool {
    let is_revealed = browser.text(".practice").contains("The working is shown above.");
    let others = if is_revealed { ".working[hidden]" } else { ".working:not([hidden])" };
    assert_eq!(browser.count(others), 0, "{}", browser.text(".practice"));
    is_revealed
}

/// Asserts that this many verdicts have this class, and that their words are nowhere else.
fn assert_verdicts(browser: &Browser, class: &str, words: &str, count: usize) {
    let text = browser.text(".practice");
    assert_eq!(browser.count(&format!(".verdict.{class}")), count as u64, "{text}");
    assert_eq!(text.matches(words).count(), count, "{text}");
}

#[test]
#[ignore = "full tier: needs Chromium"]
fn every_kind_tells_right_answers_from_wrong_ones_on_a_phone_without_a_server() {
    let (_, browser) = text_visited();
    browser.be_narrow_and_dark(360);
    for_each_kind(&browser, &format!("file://{}/", text_folder().display()), |kind| {
        let fits = || browser.value("all('.practice').every((it) => it.scrollWidth <= it.clientWidth)") == true;
        let count = problem(kind, 0).questions.len();
        check(&browser, &problem(kind, 0), Answer::clone);
        assert_verdicts(&browser, "correct", "Correct.", count);
        assert!(is_revealed(&browser) && fits(), "{}", kind.id);
        browser.click(".practice [name=another]");

        check(&browser, &problem(kind, 1), |answer| spoiled(answer, 1));
        assert_verdicts(&browser, "incorrect", "Not correct.", count);
        browser.click(".practice [name=reveal]");
        assert!(is_revealed(&browser) && fits(), "{}", kind.id);
        assert!(!browser.text(".practice").contains("second try"), "{}", kind.id);
    });
}

#[test]
#[ignore = "full tier: needs Chromium"]
fn every_kind_keeps_its_working_back_until_a_wrong_answer_has_had_a_second_try() {
    let (site, browser) = text_visited();
    for_each_kind(&browser, site, |kind| {
        let first = problem(kind, 0);
        for _ in 0..3 {
            check(&browser, &first, |answer| spoiled(answer, 1));
            assert_verdicts(&browser, "incorrect", "second try", first.questions.len());
            assert!(!is_revealed(&browser), "{}", kind.id);
        }
        // The second try at a yes or a no can only be right.
        check(&browser, &first, |it| if matches!(it, Answer::YesNo(_)) { it.clone() } else { spoiled(it, 2) });
        assert!(is_revealed(&browser), "{}", kind.id);
        press(&browser, "another");

        // Tries are counted for each question: two at the first leave the second try at the last.
        let second = problem(kind, 1);
        let last = second.questions.len();
        (1..).zip(&second.questions).for_each(|(number, question)| give(&browser, number, &question.answer));
        give(&browser, last, &spoiled(&second.questions[last - 1].answer, 1));
        for by in [1, 2] {
            give(&browser, 1, &spoiled(&second.questions[0].answer, by));
            press(&browser, "check");
            assert!(!is_revealed(&browser), "{}", kind.id);
        }
        give(&browser, last, &second.questions[last - 1].answer);
        press(&browser, "check");
        assert_verdicts(&browser, "correct", "Correct.", last - 1);
        assert!(is_revealed(&browser), "{}", kind.id);
    });
}

/// Types this as the answer to the question with this number, checks, and returns the verdict.
fn verdict_on(browser: &Browser, number: usize, text: &str) -> String {
    let question = format!("all('.practice .questions > :nth-child({number})')[0]");
    let steps = format!("input.value = {}, input.form.requestSubmit()", json!(text));
    let verdict = browser.value(&format!(
        "((input) => ({steps}, {question}.querySelector('.verdict').innerText))({question}.querySelector('input'))"
    ));
    verdict.as_str().expect("it is text").to_owned()
}

#[test]
#[ignore = "push tier: needs Chromium"]
fn a_near_miss_says_why_and_like_a_respelled_answer_uses_no_try() {
    let (site, browser) = text_visited();
    browser.open(&format!("{site}ch01.html"));
    let first = problem(&KINDS[0], 0);
    (1..).zip(&first.questions).for_each(|(number, question)| give(&browser, number, &question.answer));
    assert_eq!(first.questions[2].answer.to_string(), "65.41 %");
    for (text, words) in [
        ("65.4", "needs 2 decimal places"),
        ("65 %", "needs 2 decimal places"),
        ("0.6541", "as a percentage"),
        ("0,65", "as a percentage"),
        ("65.6", "You have a second try."),
        ("65,60 %", "the same answer as before"),
        ("65,4 %", "needs 2 decimal places"),
    ] {
        let verdict = verdict_on(&browser, 3, text);
        assert!(verdict.contains(words) && !verdict.contains("65.41"), "{text}: {verdict}");
        assert!(browser.count(".verdict.incorrect") == 1 && !is_revealed(&browser), "{text}");
    }
    browser.sees(".practice [role=status]", "You have 2 of 3 right. Go back to (c)");
    assert_eq!(verdict_on(&browser, 3, "0.5"), "Not correct.");
    assert!(is_revealed(&browser));
}

#[test]
#[ignore = "push tier: needs Chromium"]
fn an_unreadable_or_empty_answer_is_not_marked_wrong_and_reveals_nothing() {
    let (site, browser) = text_visited();
    browser.open(&format!("{site}ch01.html#practice"));
    browser.tab_to(".practice [type=text]");
    browser.press(&format!("six?{}{}", key::LEFT, key::ENTER));
    browser.sees(".practice .verdict", "This can't be read.");
    browser.sees(".practice .verdict", "You have not answered this yet.");
    assert_eq!(browser.count(".incorrect, .working:not([hidden])"), 0);
    browser.tab_to(".practice [name=reveal]");
    browser.press(key::ENTER);
    assert_eq!(browser.count(".working[hidden]"), 0);
    browser.press(&format!("{}{}", key::TAB, key::ENTER));
    browser.sees(".practice :focus", "problem 2 of");
}

#[test]
#[ignore = "push tier: needs Chromium"]
fn where_no_option_applies_only_the_box_for_none_is_an_answer() {
    let (site, browser) = text_visited();
    browser.open(&format!("{site}ch05.html"));
    let kind = KINDS.iter().find(|kind| kind.chapter == 5).unwrap();
    let has_none = |index: &u64| problem(kind, *index).questions[0].answer.to_string() == "none of them";
    let index = (0..30).find(has_none).expect("some history allows no result");
    (0..index).for_each(|_| press(&browser, "another"));
    press(&browser, "check");
    browser.sees(".practice .questions > :first-child .verdict", "You have not answered this yet.");
    check(&browser, &problem(kind, index), Answer::clone);
    assert_verdicts(&browser, "correct", "Correct.", 2);
}
