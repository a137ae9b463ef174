use super::*;
use Action::*;

fn model(chosen: bool) -> Model {
    let mut model = Model::new(["a", "b", "c"].map(|id| (id.to_owned(), false)).to_vec(), 0, chosen);
    assert_eq!(model.open(), [Follow, Start(Scope::One), Draw]);
    model
}

fn ended(id: &str, passes: bool) -> Event {
    Event::Finished(Some(vec![(id.to_owned(), passes)]))
}

fn idle() -> Model {
    let mut model = model(true);
    assert_eq!(model.handle(ended("a", false), 0), [Accept, Draw]);
    model
}

fn press(model: &mut Model, key: Key) -> Vec<Action> {
    model.handle(Event::Key(key), 0)
}

#[test]
fn a_syllabus_gives_the_order_and_may_lead_to_more_of_an_exercise_that_passes() {
    let mut model = idle();
    model.lead_along(["a", "c", "a", "b"]);
    let mut next = |passes| {
        press(&mut model, Key::Next);
        let id = model.exercise().to_owned();
        model.handle(ended(&id, passes), 0);
        id
    };
    assert_eq!([next(false), next(false), next(true), next(true)], ["c", "b", "a", "a"]);
}

#[test]
fn at_the_end_of_a_syllabus_there_is_no_next_exercise() {
    let mut model = idle();
    let last = model.exercise().to_owned();
    model.lead_along([]);
    assert_eq!(model.handle(Event::Key(Key::Next), 0), []);
    assert_eq!(model.exercise(), last);
}

#[test]
fn without_a_browser_the_key_for_the_page_opens_the_steps_and_does_nothing_else() {
    let mut model = idle();
    model.offer_behind(Some(View::Steps));
    assert_eq!(press(&mut model, Key::Debug), [Turn, Draw]);
    assert_eq!((press(&mut model, Key::Debug), model.view()), (vec![], View::Steps));
    press(&mut model, Key::List);
    assert_eq!((press(&mut model, Key::Debug), model.view()), (vec![], View::List));
    model.offer_browser(true);
    assert_eq!(press(&mut model, Key::Debug), [Debug, Draw]);
}

#[test]
fn the_signs_of_one_save_start_one_run() {
    let mut model = idle();
    for at_ms in [1000, 1010, 1025] {
        assert_eq!(model.handle(Event::Saved(vec![model.current_index()]), at_ms), [Draw]);
    }
    assert_eq!(model.due_ms(), Some(1045));
    assert!(model.handle(Event::Tick, 1044).is_empty());
    assert_eq!(model.handle(Event::Tick, 1045), [Start(Scope::One), Draw]);
    assert_eq!(model.due_ms(), None);
}

#[test]
fn a_save_during_a_run_ends_it_and_starts_another() {
    let mut model = model(true);
    model.handle(Event::Saved(vec![model.current_index()]), 0);
    assert_eq!(model.handle(Event::Tick, 60), [Cancel, Draw]);
    model.handle(Event::Saved(vec![model.current_index()]), 70);
    assert_eq!(model.handle(Event::Tick, 130), [Draw], "it is cancelled only once");
    assert_eq!(model.handle(ended("a", true), 140), [Start(Scope::One), Draw], "its result is not taken");
    assert!(!model.passes());
    assert_eq!(model.handle(ended("a", true), 150), [Accept, Draw]);
    assert!(model.passes());
}

#[test]
fn next_goes_to_what_does_not_pass_and_round_the_end() {
    let mut model = idle();
    model.handle(Event::Key(Key::All), 0);
    let results = [("a", false), ("b", true), ("c", false)].map(|(id, passes)| (id.to_owned(), passes));
    model.handle(Event::Finished(Some(results.to_vec())), 0);
    assert_eq!(press(&mut model, Key::Next), [Follow, Start(Scope::One), Draw]);
    assert_eq!(model.exercise(), "c");
    model.handle(ended("c", true), 0);
    press(&mut model, Key::Next);
    assert_eq!(model.exercise(), "a");
    model.handle(ended("a", true), 0);
    press(&mut model, Key::Next);
    assert_eq!(model.exercise(), "b", "when all pass it is simply the next one");
}

#[test]
fn next_during_a_run_waits_for_its_end_and_drops_a_save_of_the_old_one() {
    let mut model = model(true);
    model.handle(Event::Saved(vec![model.current_index()]), 0);
    assert_eq!(press(&mut model, Key::Next), [Follow, Cancel, Draw]);
    assert_eq!(model.due_ms(), None);
    assert_eq!(model.handle(Event::Finished(None), 5), [Start(Scope::One), Draw]);
    assert_eq!(model.exercise(), "b");
}

#[test]
fn opening_goes_on_to_the_first_that_does_not_pass() {
    let mut model = model(false);
    assert_eq!(model.handle(ended("a", true), 0), [Pass, Follow, Start(Scope::One), Draw]);
    assert_eq!(model.handle(ended("b", false), 0), [Accept, Draw]);
    assert_eq!(model.exercise(), "b");
    model.handle(Event::Saved(vec![model.current_index()]), 10);
    model.handle(Event::Tick, 70);
    assert_eq!(model.handle(ended("b", true), 80), [Accept, Draw], "a pass one works for is to be seen");
}

#[test]
fn opening_on_a_finished_course_stays_where_it_is() {
    let mut model = Model::new(vec![("a".to_owned(), true), ("b".to_owned(), true)], 0, false);
    model.open();
    assert_eq!(model.handle(ended("a", true), 0), [Accept, Draw]);
}

#[test]
fn an_exercise_that_was_named_is_not_left_by_itself() {
    let mut model = model(true);
    assert_eq!(model.handle(ended("a", true), 0), [Accept, Draw]);
    assert_eq!(model.exercise(), "a");
}

#[test]
fn no_verdict_is_shown_on_a_text_that_has_changed_since() {
    let mut model = idle();
    model.handle(Event::Saved(vec![0]), 0);
    assert_eq!(model.running(), Some(Scope::One), "the last result leaves the screen at once");
    model.handle(Event::Tick, 60);
    model.handle(Event::Saved(vec![0]), 100);
    assert!(model.handle(ended("a", true), 110).is_empty() && !model.passes());
    assert_eq!(model.handle(Event::Tick, 160), [Start(Scope::One), Draw]);
}

#[test]
fn a_save_of_another_exercise_is_followed_and_one_of_many_is_not() {
    let mut model = idle();
    assert_eq!(model.handle(Event::Saved(vec![1, 2]), 0), [Draw]);
    assert_eq!(model.handle(Event::Saved(vec![2]), 0), [Follow, Draw]);
    assert_eq!(model.handle(Event::Tick, 60), [Start(Scope::One), Draw]);
    assert_eq!(model.exercise(), "c");
}

#[test]
fn one_key_checks_again() {
    assert_eq!(press(&mut idle(), Key::Check), [Start(Scope::One), Draw]);
}

#[test]
fn a_reset_needs_a_yes() {
    let mut model = idle();
    assert_eq!(press(&mut model, Key::Reset), [Draw]);
    assert_eq!(model.view(), View::Question);
    for no in [Key::Quit, Key::Other, Key::Reset, Key::Next] {
        assert_eq!(press(&mut model, no), [Draw]);
        assert_eq!(model.view(), View::Result);
        press(&mut model, Key::Reset);
    }
    assert_eq!(press(&mut model, Key::Yes), [Reset, Draw]);
    assert!(press(&mut model, Key::Yes).is_empty(), "without a question it means nothing");
}

#[test]
fn a_run_that_ends_does_not_answer_the_question() {
    let mut model = model(true);
    press(&mut model, Key::Reset);
    assert_eq!(model.handle(ended("a", false), 0), [Accept, Draw]);
    assert_eq!(model.view(), View::Question);
}

#[test]
fn ctrl_c_leaves_from_anywhere() {
    let mut model = idle();
    press(&mut model, Key::Reset);
    assert_eq!(press(&mut model, Key::Interrupt), [Quit]);
    assert_eq!(press(&mut idle(), Key::Quit), [Quit]);
}

#[test]
fn the_solution_is_there_only_after_a_pass() {
    let mut model = idle();
    assert!(press(&mut model, Key::Solution).is_empty());
    press(&mut model, Key::All);
    model.handle(ended("a", true), 0);
    assert_eq!(press(&mut model, Key::Solution), [Draw]);
    assert_eq!(model.view(), View::Solution);
}

#[test]
fn the_list_comes_and_goes_and_a_save_brings_the_result_back() {
    let mut model = idle();
    press(&mut model, Key::List);
    assert_eq!(model.view(), View::List);
    press(&mut model, Key::List);
    assert_eq!(model.view(), View::Result);
    press(&mut model, Key::List);
    model.handle(Event::Saved(vec![model.current_index()]), 0);
    model.handle(Event::Tick, 60);
    assert_eq!(model.view(), View::Result);
}

#[test]
fn time_alone_draws_only_while_something_runs() {
    assert!(idle().handle(Event::Tick, 9).is_empty());
    assert_eq!(model(true).handle(Event::Tick, 9), [Draw]);
}

#[test]
fn a_run_without_a_result_leaves_the_states_alone() {
    let mut model = model(false);
    assert_eq!(model.handle(Event::Finished(None), 0), [Accept, Draw]);
    assert!(model.handle(Event::Finished(None), 0).is_empty(), "nothing was running");
}

#[test]
fn one_key_turns_the_pages_of_the_lesson_and_a_run_that_ends_leaves_them_open() {
    let mut model = model(true);
    model.offer_pages(2);
    assert_eq!(press(&mut model, Key::Lesson), [Turn, Draw]);
    model.handle(ended("a", false), 0);
    assert_eq!(model.view(), View::Lesson(0));
    for view in [View::Lesson(1), View::Result] {
        assert_eq!(press(&mut model, Key::Lesson), [Turn, Draw]);
        assert_eq!(model.view(), view);
    }
}

#[test]
fn the_key_of_the_lesson_skips_no_text() {
    let mut model = idle();
    model.offer_pages(2);
    model.show_text_below(true);
    assert_eq!(press(&mut model, Key::Lesson), [Turn, Draw], "a long result does not keep the lesson closed");
    assert_eq!(press(&mut model, Key::Lesson), [Action::Scroll(super::Scroll::PageDown), Draw]);
    assert_eq!(model.view(), View::Lesson(0));
    model.show_text_below(false);
    press(&mut model, Key::Lesson);
    assert_eq!(model.view(), View::Lesson(1));
}

#[test]
fn a_detour_comes_before_the_next_required_exercise() {
    let mut model = idle();
    model.detour_to(Some("c"));
    press(&mut model, Key::Next);
    assert_eq!(model.exercise(), "c");
}

#[test]
fn a_digit_answers_the_question_of_an_exercise_that_passes_and_the_question_can_be_skipped() {
    let mut model = idle();
    model.offer_choices(3);
    assert!(press(&mut model, Key::Choice(0)).is_empty(), "it does not pass yet");
    press(&mut model, Key::Check);
    model.handle(ended("a", true), 0);
    assert!(press(&mut model, Key::Choice(3)).is_empty());
    assert_eq!((press(&mut model, Key::Choice(2)), model.view()), (vec![Turn, Draw], View::Answer(2)));
    press(&mut model, Key::Next);
    assert_eq!((model.exercise(), model.view()), ("b", View::Result));
}
