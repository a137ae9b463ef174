//! What `watch` does next, without a terminal, a disk or a clock.
//!
//! Keys, saves and finished runs come in any order and at any moment, which is where such a command goes wrong. So the
//! decisions are one function from an event to actions, and the tests feed it the orders that are hard to type.

mod terms;

pub use show::keys::{Key, Scroll};
pub use terms::{Action, Event, Scope, View};

/// How long after the last sign of a save a run begins, in milliseconds. Editors write a file in several steps.
pub const DEBOUNCE_MS: u64 = 20;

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
    /// The indices of those that a syllabus still asks for, in its order; none without a syllabus.
    way: Option<Vec<usize>>,
    /// The index of the exercise that follows the current one, without a syllabus.
    detour: Option<usize>,
    /// How many pages there are to read.
    pages: usize,
    /// How many choices the question of the current exercise has; 0 if none is due.
    choices: usize,
    /// Whether the text on the screen goes on below it.
    has_text_below: bool,
    /// What [`Key::Open`] shows of the last result.
    behind: Option<View>,
    has_browser: bool,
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
        Model {
            exercises,
            way: None,
            detour: None,
            pages: 1,
            choices: 0,
            has_text_below: false,
            behind: None,
            has_browser: false,
            current,
            view,
            run,
            queued,
            due_ms,
            opening: !chosen,
        }
    }

    /// Says which exercises a syllabus still asks for, in its order. Only these can be the next one.
    pub fn lead_along<'i>(&mut self, ids: impl IntoIterator<Item = &'i str>) {
        let way = self.way.insert(Vec::new());
        for id in ids {
            let index = self.exercises.iter().position(|(known, _)| known == id);
            way.extend(index.filter(|index| !way.contains(index)));
        }
    }

    /// Says which exercise follows the current one without a syllabus. With none, that is the next one that is open.
    pub fn detour_to(&mut self, id: Option<&str>) {
        self.detour = self.exercises.iter().position(|(known, _)| Some(known.as_str()) == id);
    }

    /// Says how many pages there are to read.
    pub fn offer_pages(&mut self, pages: usize) {
        self.pages = pages;
    }

    /// Says how many choices the question of the current exercise has.
    pub(crate) fn offer_choices(&mut self, choices: usize) {
        self.choices = choices;
    }

    /// Says whether the text that was drawn last goes on below the screen.
    pub fn show_text_below(&mut self, has_text_below: bool) {
        self.has_text_below = has_text_below;
    }

    /// Says what lies behind the last result.
    pub fn offer_behind(&mut self, view: Option<View>) {
        self.behind = view;
    }

    /// What [`Key::Open`] shows of the result that is on the screen.
    pub fn behind(&self) -> Option<View> {
        if self.running().is_none() { self.behind } else { None }
    }

    /// Says whether a page that is opened would appear in front of the learner.
    pub(crate) fn offer_browser(&mut self, has_browser: bool) {
        self.has_browser = has_browser;
    }

    /// Whether [`Key::Debug`] opens a page. Without a browser it opens the steps.
    pub(crate) fn can_open_page(&self) -> bool {
        self.has_browser && self.behind() == Some(View::Steps)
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

    /// Says that the current exercise does not pass after all, and closes what only a pass opens.
    pub fn refute(&mut self) {
        self.exercises[self.current].1 = false;
        if matches!(self.view, View::Solution | View::Answer(_) | View::Details) {
            self.view = View::Result;
        }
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
        if let (View::Steps, Some(wanted)) = (self.view, key.among_steps()) {
            return vec![Action::Step(wanted), Action::Draw];
        }
        match key {
            Key::Open => match (self.view, self.behind()) {
                (View::List, _) => vec![Action::Choose],
                (View::Steps | View::Details, _) => self.turn_to(View::Result),
                (View::Result | View::Hint, Some(behind)) => self.turn_to(behind),
                _ => Vec::new(),
            },
            Key::Next if self.has_next() => {
                self.opening = false;
                self.go_to(self.next_index())
            }
            Key::Debug if self.can_open_page() => vec![Action::Debug, Action::Draw],
            Key::Debug => match (self.view, self.behind()) {
                (View::Result | View::Hint, Some(View::Steps)) => self.turn_to(View::Steps),
                _ => Vec::new(),
            },
            Key::Hint => {
                self.view = View::Hint;
                vec![Action::Hint, Action::Draw]
            }
            Key::Lesson if self.has_text_below && matches!(self.view, View::Lesson(_)) => {
                vec![Action::Scroll(Scroll::PageDown), Action::Draw]
            }
            Key::Lesson => self.turn_to(match self.view {
                View::Lesson(page) if page + 1 < self.pages => View::Lesson(page + 1),
                View::Lesson(_) => View::Result,
                _ => View::Lesson(0),
            }),
            Key::FinePrint => self.turn_to(if self.view == View::FinePrint { View::Result } else { View::FinePrint }),
            Key::List => self.turn_to(if self.view == View::List { View::Result } else { View::List }),
            Key::Solution if self.passes() => self.toggle(View::Solution),
            Key::Choice(index) if self.passes() && index < self.choices => self.turn_to(View::Answer(index)),
            Key::Reset => self.toggle(View::Question),
            Key::Check | Key::All => {
                self.opening = false;
                self.view = View::Result;
                self.request(if key == Key::All { Scope::All } else { Scope::One })
            }
            Key::Quit if !matches!(self.view, View::Result | View::Hint) => self.turn_to(View::Result),
            Key::Quit => vec![Action::Quit],
            Key::Scroll(scroll) => vec![Action::Scroll(scroll), Action::Draw],
            Key::Next | Key::Sender | Key::Yes | Key::Solution | Key::Choice(_) | Key::Interrupt | Key::Other => {
                Vec::new()
            }
        }
    }

    fn turn_to(&mut self, view: View) -> Vec<Action> {
        self.view = view;
        vec![Action::Turn, Action::Draw]
    }

    fn toggle(&mut self, view: View) -> Vec<Action> {
        self.view = if self.view == view { View::Result } else { view };
        vec![Action::Draw]
    }

    /// The exercise that [`Key::Next`] leads to.
    pub fn next_exercise(&self) -> &str {
        &self.exercises[self.next_index()].0
    }

    /// The next exercise that does not pass, or the next one if all others do.
    fn next_index(&self) -> usize {
        let total = self.exercises.len();
        let later = |step: usize| (self.current + step) % total;
        let open = (1..total).map(later).find(|index| !self.exercises[*index].1);
        self.next_on_the_way().or(self.detour).or(open).unwrap_or_else(|| later(1))
    }

    /// Goes to an exercise that the learner has chosen.
    pub fn choose(&mut self, id: &str) -> Vec<Action> {
        self.opening = false;
        self.go_to(self.exercises.iter().position(|(known, _)| known == id).unwrap_or(self.current))
    }

    fn go_to(&mut self, index: usize) -> Vec<Action> {
        self.current = index;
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
            return [vec![Action::Pass], self.go_to(self.next_index())].concat();
        }
        self.opening = false;
        vec![Action::Accept, Action::Draw]
    }
}

#[cfg(test)]
mod tests;
