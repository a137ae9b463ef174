//! What `watch` does next, without a terminal, a disk or a clock.
//!
//! Keys, saves and finished runs come in any order and at any moment, which is where such a command goes wrong. So the
//! decisions are one function from an event to actions, and the tests feed it the orders that are hard to type.

/// How long after the last sign of a save a run begins, in milliseconds. Editors write a file in several steps.
pub const DEBOUNCE_MS: u64 = 20;

/// What happened.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Event {
    /// A key was pressed.
    Key(Key),
    /// Files of the exercises at these indices changed.
    Saved(Vec<usize>),
    /// Time passed.
    Tick,
    /// The terminal was resized.
    Resized,
    /// The run ended: every exercise that was graded, and whether it passes. None if there is no result.
    Finished(Option<Vec<(String, bool)>>),
}

/// A key with a meaning.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Key {
    /// The next exercise.
    Next,
    /// Check the current exercise again.
    Check,
    /// One more hint.
    Hint,
    /// Show or hide the list.
    List,
    /// A run of the whole course.
    All,
    /// Restore the stub, after a question.
    Reset,
    /// Yes to that question.
    Yes,
    /// The solution, where the exercise passes.
    Solution,
    /// Leave; in a question it means no.
    Quit,
    /// Up or down through a long page.
    Scroll(Scroll),
    /// Ctrl-C: leave, whatever is on the screen.
    Interrupt,
    /// Any other key.
    Other,
}

/// How to move through a page.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Scroll {
    /// One line up.
    Up,
    /// One line down.
    Down,
    /// A screen up.
    PageUp,
    /// A screen down.
    PageDown,
}

/// What to grade.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Scope {
    /// The current exercise.
    One,
    /// The course.
    All,
}

/// What to do in response to an event, in this order.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Action {
    /// Start a run.
    Start(Scope),
    /// Cancel the current run; its end will still be reported.
    Cancel,
    /// Keep the result of the run that ended and show it.
    Accept,
    /// Keep the result of the run that ended, and say with the next one that its exercise passes.
    Pass,
    /// Switch to another exercise.
    Follow,
    /// Take the next hint.
    Hint,
    /// Put the stub back.
    Reset,
    /// Move through the page.
    Scroll(Scroll),
    /// Draw the screen.
    Draw,
    /// Leave.
    Quit,
}

/// What the screen shows below its head.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum View {
    /// The last result.
    Result,
    /// The last result and a hint.
    Hint,
    /// All exercises.
    List,
    /// The reference beside the learner's.
    Solution,
    /// The question whether to really restore the stub.
    Question,
}

#[derive(Clone, Copy, Debug)]
struct Run {
    scope: Scope,
    cancelled: bool,
}

/// The state of `watch`.
#[derive(Clone, Debug)]
pub struct Model {
    /// Ids of all exercises, and whether each passed its last run.
    exercises: Vec<(String, bool)>,
    /// The indices of those that no chapter needs.
    optional: Vec<usize>,
    /// The indices of those that a syllabus still asks for, in its order; none without a syllabus.
    way: Option<Vec<usize>>,
    current: usize,
    view: View,
    run: Option<Run>,
    /// What to run when the cancelled run has ended.
    queued: Option<Scope>,
    due_ms: Option<u64>,
    /// Still looking for the first exercise that does not pass.
    opening: bool,
}

impl Model {
    /// A model that starts at exercise `current`. If that was not `chosen` by the learner and turns out to pass, the
    /// search goes on.
    ///
    /// # Panics
    ///
    /// When there are no exercises.
    pub fn new(exercises: Vec<(String, bool)>, current: usize, chosen: bool) -> Self {
        assert!(current < exercises.len(), "there is an exercise to watch");
        let view = View::Result;
        let run = None;
        let queued = None;
        let due_ms = None;
        Model { exercises, optional: Vec::new(), way: None, current, view, run, queued, due_ms, opening: !chosen }
    }

    /// Says that no chapter needs the exercises at these indices. They are the next one only if all others pass.
    pub fn with_optional(self, optional: Vec<usize>) -> Self {
        Model { optional, ..self }
    }

    /// Says which exercises a syllabus still asks for, in its order. Only these can be the next one.
    pub fn lead_along<'i>(&mut self, ids: impl IntoIterator<Item = &'i str>) {
        let way = self.way.insert(Vec::new());
        for id in ids {
            let index = self.exercises.iter().position(|(known, _)| known == id);
            way.extend(index.filter(|index| !way.contains(index)));
        }
    }

    /// Whether there is a next exercise. At the end of a syllabus there is none.
    pub fn has_next(&self) -> bool {
        self.way.as_ref().is_none_or(|way| !way.is_empty())
    }

    /// The exercise of the syllabus to go on with. Whoever leaves one that does not pass gets the one after it.
    fn next_on_the_way(&self) -> Option<usize> {
        let way = self.way.as_ref()?;
        let skipped = way.iter().position(|index| *index == self.current).filter(|_| !self.passes());
        skipped.and_then(|place| way.get(place + 1)).or(way.first()).copied()
    }

    /// The first actions.
    pub fn open(&mut self) -> Vec<Action> {
        let mut actions = vec![Action::Follow];
        actions.extend(self.request(Scope::One));
        actions
    }

    /// The current exercise.
    pub fn exercise(&self) -> &str {
        &self.exercises[self.current].0
    }

    /// The index of the current exercise.
    pub fn current_index(&self) -> usize {
        self.current
    }

    /// Whether the current exercise passed its last run.
    pub fn passes(&self) -> bool {
        self.exercises[self.current].1
    }

    /// What the screen shows.
    pub fn view(&self) -> View {
        self.view
    }

    /// What is being graded or is about to be, if anything. The last result may then be about an older text.
    pub fn running(&self) -> Option<Scope> {
        self.due_ms.map(|_| Scope::One).or(self.queued).or(self.run.map(|run| run.scope))
    }

    /// When the next [`Event::Tick`] is needed, at the latest.
    pub fn due_ms(&self) -> Option<u64> {
        self.due_ms
    }

    /// Handles an event at the time `now_ms`, which may count from anywhere.
    pub fn handle(&mut self, event: Event, now_ms: u64) -> Vec<Action> {
        match event {
            Event::Key(key) => self.key(key),
            Event::Saved(places) => self.saved(&places, now_ms),
            Event::Tick if self.due_ms.is_some_and(|due_ms| due_ms <= now_ms) => {
                self.due_ms = None;
                self.request(Scope::One)
            }
            Event::Tick if self.run.is_some() => vec![Action::Draw],
            Event::Tick => Vec::new(),
            Event::Resized => vec![Action::Draw],
            Event::Finished(results) => self.finished(results),
        }
    }

    fn saved(&mut self, places: &[usize], now_ms: u64) -> Vec<Action> {
        self.due_ms = Some(now_ms + DEBOUNCE_MS);
        self.view = View::Result;
        self.opening = false;
        match places {
            // Many changes at once come from a checkout or an update, not from an editor.
            [index] if *index != self.current => {
                self.current = *index;
                vec![Action::Follow, Action::Draw]
            }
            _ => vec![Action::Draw],
        }
    }

    fn key(&mut self, key: Key) -> Vec<Action> {
        if key == Key::Interrupt {
            return vec![Action::Quit];
        }
        if self.view == View::Question {
            self.view = View::Result;
            return if key == Key::Yes { vec![Action::Reset, Action::Draw] } else { vec![Action::Draw] };
        }
        match key {
            Key::Next if self.has_next() => {
                self.opening = false;
                self.go_on()
            }
            Key::Hint => {
                self.view = View::Hint;
                vec![Action::Hint, Action::Draw]
            }
            Key::List => self.toggle(View::List),
            Key::Solution if self.passes() => self.toggle(View::Solution),
            Key::Reset => self.toggle(View::Question),
            Key::Check | Key::All => {
                self.opening = false;
                self.view = View::Result;
                self.request(if key == Key::All { Scope::All } else { Scope::One })
            }
            Key::Quit => vec![Action::Quit],
            Key::Scroll(scroll) => vec![Action::Scroll(scroll), Action::Draw],
            Key::Next | Key::Yes | Key::Solution | Key::Interrupt | Key::Other => Vec::new(),
        }
    }

    fn toggle(&mut self, view: View) -> Vec<Action> {
        self.view = if self.view == view { View::Result } else { view };
        vec![Action::Draw]
    }

    /// Goes to the next exercise that does not pass, or to the next one if all others do.
    fn go_on(&mut self) -> Vec<Action> {
        let total = self.exercises.len();
        let later = |step: usize| (self.current + step) % total;
        let open = (1..total)
            .map(later)
            .filter(|index| !self.exercises[*index].1)
            .min_by_key(|index| self.optional.contains(index));
        self.current = self.next_on_the_way().or(open).unwrap_or_else(|| later(1));
        self.view = View::Result;
        // A save of the exercise that is left behind starts nothing here.
        self.due_ms = None;
        let mut actions = vec![Action::Follow];
        actions.extend(self.request(Scope::One));
        actions
    }

    fn request(&mut self, scope: Scope) -> Vec<Action> {
        match &mut self.run {
            None => {
                self.run = Some(Run { scope, cancelled: false });
                vec![Action::Start(scope), Action::Draw]
            }
            Some(run) => {
                self.queued = Some(scope);
                if std::mem::replace(&mut run.cancelled, true) {
                    vec![Action::Draw]
                } else {
                    vec![Action::Cancel, Action::Draw]
                }
            }
        }
    }

    fn finished(&mut self, results: Option<Vec<(String, bool)>>) -> Vec<Action> {
        let Some(run) = self.run.take() else { return Vec::new() };
        if run.cancelled {
            let scope = self.queued.take().unwrap_or(run.scope);
            return self.request(scope);
        }
        if self.due_ms.is_some() {
            // The result is about a text that is no longer there.
            return Vec::new();
        }
        for (id, passes) in results.iter().flatten() {
            if let Some(known) = self.exercises.iter_mut().find(|(known, _)| known == id) {
                known.1 = *passes;
            }
        }
        let all_pass = self.exercises.iter().all(|(_, passes)| *passes);
        if self.opening && self.passes() && !all_pass && self.has_next() {
            return [vec![Action::Pass], self.go_on()].concat();
        }
        self.opening = false;
        vec![Action::Accept, Action::Draw]
    }
}

#[cfg(test)]
mod tests {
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
    fn the_next_exercise_is_one_that_a_chapter_needs() {
        let exercises = ["a", "further", "b"].map(|id| (id.to_owned(), false)).to_vec();
        let mut model = Model::new(exercises, 0, true).with_optional(vec![1]);
        model.handle(Event::Key(Key::Next), 0);
        assert_eq!(model.exercise(), "b");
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
}
