//! `watch`: checks the current exercise again on every save.
//!
//! Three things talk at once: the keyboard, the files, and the run that is going on. Keyboard and run have a thread each
//! that only sends; one loop takes the messages in order, looks at the files before each, asks [`model`] what to do, and does it.
//!
//! - [`model`]: what happens next, without any terminal; `content`: what a view shows.
//! - `keys`: what the last line offers.
//! - `result`: the last result as text; `reader`: the lessons; `question`: the one that ends an exercise.
//! - `syllabus`: what is checked, and what comes next, with or without one.
//! - `debugger`: the failure that is shown; `first_look`: that run again, after a save.
//! - `background`: the deep check after a pass. A bug that it finds replaces the result.

use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::sync::Arc;
use std::sync::mpsc::{Receiver, RecvTimeoutError, Sender, channel};
use std::thread;
use std::time::{Duration, Instant};

use course::progress::{self, Progress, Sources, Standing};
use course::route::Route;
use course::saves::{self, Saves};
use course::source::Source;
use course::syllabus::{Followed, Guide};
use course::{Chapter, Context, Exercise, checkout, lookup, paths, stories, target};
use report::{ExerciseResult, ExerciseStatus, Summary};
use show::guide::Pointer;
use show::{steps_screen, terminal};
use supervise::grade::{self, Request};
use supervise::prepare::Preparer;
use system::meter::Meter;
use system::{Exit, Failure, interrupt};

use crate::cli::WatchArgs;
use crate::commands::{habits, hint, list, reset};

use background::Background;
use debugger::Debugger;
use first_look::FirstLook;
use model::{Action, Event, Model, Scope, Scroll, View};
use question::Asking;
use reader::Reader;
use result::Shown;

mod background;
mod content;
mod debugger;
mod first_look;
mod keys;
pub mod model;
mod question;
mod reader;
mod result;
mod syllabus;

/// How often the seconds of a long run are drawn.
const SECOND_MS: u64 = 1000;

/// The result of a run.
type Graded = Result<grade::Graded, Failure>;

enum Message {
    Event(Event),
    /// A run ended; or panicked, which is a bug of ours.
    Ended(thread::Result<Box<Graded>>),
    /// Nobody can press a key any more.
    TerminalGone,
}

/// The `watch` command.
///
/// # Errors
///
/// Without a terminal, when there is no such exercise, or none to watch.
pub fn run(context: &Context, args: &WatchArgs) -> Result<Exit, Failure> {
    if !terminal::is_there() {
        return Err(Failure::new(
            "`watch` needs a terminal that can redraw its screen, and this is not one.\n\n\
             In a script or a pipe use `cargo xtask check`, with an exercise if you like.",
        ));
    }
    let (progress, note) = Progress::load(&context.root);
    let (followed, syllabus_note) = Followed::or_note(context);
    let named = args.exercise.as_deref();
    let sources = Sources::now(&context.root, &context.course);
    let model = model(context, &Route::new(&context.course, followed.as_ref(), &progress, &sources), named)?;
    let refused = |error: std::io::Error| Failure::new(format!("The terminal can't be used for `watch`: {error}."));
    let raw_mode = terminal::RawMode::take().map_err(refused)?;
    interrupt::before_exit(terminal::restore);
    let (sender, messages) = channel();
    let keys = sender.clone();
    thread::spawn(move || {
        while let Some(event) = terminal::next().map(Event::from) {
            if keys.send(Message::Event(event)).is_err() {
                return;
            }
        }
        let _ = keys.send(Message::TerminalGone);
    });
    let mut watch = Watch {
        context: Arc::new(context.clone()),
        followed,
        course_guide: Guide::of_course(context),
        reader: Reader::default(),
        asking: Asking::default(),
        named_stage: named.filter(|target| target.contains('/')).map(str::to_owned),
        model,
        recorded_sources: sources.clone(),
        progress,
        terminal: raw_mode,
        sender,
        saves: saves(context),
        preparer: Preparer::default(),
        background: Background::default(),
        debugger: Debugger::default(),
        first_look: FirstLook::default(),
        menu: list::Menu::default(),
        goes_deep: !args.no_deep,
        has_solutions: checkout::need_solutions(&context.root).is_ok(),
        started: Instant::now(),
        meter: Arc::new(Meter::silent()),
        scope: Scope::One,
        sources,
        ended: None,
        result: Shown::default(),
        known: String::new(),
        hint: String::new(),
        notes: note.iter().chain(&syllabus_note).map(|note| context.paint.fault(note)).collect(),
        scroll: None,
        top: 0,
        window: 1,
    };
    let last = watch.until_quit(&messages);
    watch.background.stop();
    interrupt::end_children();
    drop(watch);
    last.map(|()| Exit::Ok)
}

fn model(context: &Context, route: &Route<'_>, named: Option<&str>) -> Result<Model, Failure> {
    let all = || context.course.chapters.iter().flat_map(|chapter| &chapter.exercises);
    let exercises: Vec<(String, bool)> = all().map(|it| (it.id.clone(), route.passes(&it.id))).collect();
    let last_task = || route.followed()?.previous(route.progress()).map(|position| position.task.exercise);
    let first = match named {
        Some(target) => Some(lookup::stage(&context.course, &paths::name(context, target)?)?.0),
        None => route.next().map(|next| next.exercise).or_else(last_task).or_else(|| all().next()),
    };
    let first = first.ok_or_else(|| Failure::new("This course has no exercises yet, so there is nothing to watch."))?;
    let index = all().position(|it| it.id == first.id).expect("an exercise of the course is in its list");
    let mut model = Model::new(exercises, index, named.is_some() || route.followed().is_some());
    model.offer_browser(steps_screen::has_a_browser());
    Ok(model)
}

fn saves(context: &Context) -> Saves {
    let exercises = context.course.chapters.iter().flat_map(|chapter| &chapter.exercises);
    Saves::of_units(exercises.map(|exercise| Source::Exercises.units(&context.root, &context.course, &exercise.id)))
}

struct Watch<'c> {
    context: Arc<Context>,
    followed: Option<Followed<'c>>,
    /// The guide for a learner who follows no syllabus.
    course_guide: Guide,
    reader: Reader,
    asking: Asking,
    /// The target on the command line, if it names a stage. That stage is checked even if the syllabus stops before it.
    named_stage: Option<String>,
    model: Model,
    progress: Progress,
    /// The sources as of the last result, so that the score does not dip while a save is checked.
    recorded_sources: Sources,
    terminal: terminal::RawMode,
    sender: Sender<Message>,
    saves: Saves,
    preparer: Preparer,
    background: Background,
    debugger: Debugger,
    first_look: FirstLook,
    /// The list, as of when it was opened.
    menu: list::Menu,
    /// Whether a pass is followed by a deep check.
    goes_deep: bool,
    /// False in a handout.
    has_solutions: bool,
    /// When the current run, or the last one, began.
    started: Instant,
    /// What that run is doing.
    meter: Arc<Meter>,
    scope: Scope,
    /// The sources that the run uses.
    sources: Sources,
    /// The result of the run, until the model says whether it counts.
    ended: Option<Graded>,
    result: Shown,
    /// What the text that is being checked says for sure.
    known: String,
    hint: String,
    /// Things to say once, above the next result; in their colours.
    notes: Vec<String>,
    /// The row to which the learner has scrolled; none while the page is where it opens.
    scroll: Option<usize>,
    /// The top row, and the number of rows, of the body that was drawn last.
    top: usize,
    window: usize,
}

impl Watch<'_> {
    fn until_quit(&mut self, messages: &Receiver<Message>) -> Result<(), Failure> {
        let began = Instant::now();
        let now_ms = || u64::try_from(began.elapsed().as_millis()).unwrap_or(u64::MAX);
        let first = self.model.open();
        self.act(first)?;
        let mut ticked_ms = 0;
        loop {
            let due_in_ms = self.model.due_ms().map_or(u64::MAX, |due_ms| due_ms.saturating_sub(now_ms()));
            let message = messages.recv_timeout(Duration::from_millis(due_in_ms.min(saves::POLL_MS)));
            // First, so that a run which has just ended is not taken for one on the new text.
            let saved = self.saves.poll(self.model.current_index(), now_ms());
            if !saved.is_empty() {
                self.background.stop();
                self.first_look.forget_news();
                self.started = Instant::now();
                let actions = self.model.handle(Event::Saved(saved), now_ms());
                self.act(actions)?;
            }
            self.follow_background(now_ms())?;
            if self.debugger.poll() {
                self.draw()?;
            }
            let event = match message {
                Ok(Message::Event(event)) => event,
                Ok(Message::Ended(Ok(ended))) => {
                    let ended = self.ended.insert(*ended);
                    Event::Finished(ended.as_ref().ok().map(|graded| passes(&graded.summary)))
                }
                Ok(Message::Ended(Err(panic))) => resume_unwind(panic),
                Ok(Message::TerminalGone) | Err(RecvTimeoutError::Disconnected) => return Ok(()),
                Err(RecvTimeoutError::Timeout)
                    if self.model.due_ms().is_some() || now_ms() >= ticked_ms + SECOND_MS =>
                {
                    ticked_ms = now_ms();
                    self.prepare();
                    Event::Tick
                }
                Err(RecvTimeoutError::Timeout) => continue,
            };
            let actions = self.model.handle(event, now_ms());
            if self.act(actions)? {
                return Ok(());
            }
        }
    }

    /// Does what the model says. Returns whether to quit.
    fn act(&mut self, actions: Vec<Action>) -> Result<bool, Failure> {
        for action in actions {
            match action {
                Action::Start(scope) => self.start(scope),
                Action::Cancel => interrupt::stop_graders(),
                Action::Accept => self.accept(),
                Action::Pass => self.pass(),
                Action::Follow => self.follow(),
                Action::Turn => {
                    self.note_answer();
                    self.turn();
                }
                Action::Hint => self.next_hint(),
                Action::Debug => self.debugger.open_page(),
                Action::Step(wanted) => self.debugger.stepper_mut().into_iter().for_each(|it| it.make(wanted)),
                Action::Choose => {
                    let actions = self.model.choose(self.menu.selected());
                    self.act(actions)?;
                }
                Action::Reset => self.reset(),
                Action::Scroll(scroll) => self.scroll(scroll),
                Action::Draw => self.draw()?,
                Action::Quit => return Ok(true),
            }
        }
        Ok(false)
    }

    fn follow(&mut self) {
        self.result = Shown::default();
        self.debugger.follow(None);
        self.first_look = FirstLook::default();
        self.hint.clear();
        self.load_question();
        self.enter();
        self.lead();
    }

    fn start(&mut self, scope: Scope) {
        self.background.stop();
        interrupt::let_graders_start();
        self.started = Instant::now();
        self.scope = scope;
        self.sources = Sources::now(&self.context.root, &self.context.course);
        self.ended = None;
        self.scroll_to_result();
        let context = Arc::clone(&self.context);
        let sender = self.sender.clone();
        let targets = self.targets(scope);
        let earlier = self.progress.clone();
        let known = request(&context, &targets).map(|it| habits::edited_solutions(&context, &it));
        self.known = known.iter().flatten().map(|note| show::note(context.paint, note)).collect();
        self.meter = Arc::new(Meter::silent());
        let meter = Arc::clone(&self.meter);
        let first_look = self.first_look.begin();
        self.debugger.follow(None);
        thread::spawn(move || {
            let ended = catch_unwind(AssertUnwindSafe(|| {
                let request = request(&context, &targets)?;
                let mut work = grade::Work::read(&context, &request);
                if let (Scope::One, Some((failure, replayed))) = (scope, first_look) {
                    let sender = sender.clone();
                    work = work.replaying_first(failure, move |result| {
                        let _ = replayed.set(result);
                        let _ = sender.send(Message::Event(Event::Tick));
                    });
                }
                work.grade_and_go_on(&context, &meter, Some(&earlier))
            }));
            // Nobody listens any more when the learner has left.
            let _ = sender.send(Message::Ended(ended.map(Box::new)));
        });
    }

    /// Only after a pause, so that stepping through the exercises compiles none of them.
    fn prepare(&mut self) {
        let is_reading = self.model.running().is_none() && self.started.elapsed() >= Duration::from_millis(SECOND_MS);
        if is_reading && self.progress.status(self.model.exercise()) == ExerciseStatus::NotStarted {
            self.preparer.start(&self.context, self.model.exercise());
        }
    }

    fn accept(&mut self) {
        let took = format!("{:.1} s", self.started.elapsed().as_secs_f64());
        match self.ended.take() {
            Some(Ok(grade::Graded { summary, ungraded, deep })) => {
                if let (Scope::One, Some(only)) = (self.scope, summary.exercises().next()) {
                    self.debugger.follow(show::check_to_explain(only));
                    self.first_look.follow(only);
                }
                let earlier = self.progress.clone();
                let standing = Standing { earlier, ungraded, ..self.record(&summary) };
                self.result = self.shown(&summary, &standing, &took);
                if let Some(deep) = deep.filter(|_| self.goes_deep && self.scope == Scope::One) {
                    let id = self.model.exercise();
                    let source = self.sources.get(id).unwrap_or_default();
                    self.background.start(&self.context, (id.to_owned(), source.to_owned()), deep);
                }
            }
            Some(Err(failure)) => {
                let status = self.context.paint.bad("The check could not be run.");
                self.result = Shown::new(status, failure.to_string());
            }
            None => {}
        }
        let details = (!self.result.details.is_empty()).then_some(View::Details);
        self.model.offer_behind(if self.debugger.has_a_failure() { Some(View::Steps) } else { details });
        // The notes are shown with this result, and disappear with it.
        self.result.body.above.insert_str(0, &self.notes_text());
        self.scroll_to_result();
        if !std::mem::take(&mut self.notes).is_empty() {
            self.scroll.get_or_insert(0);
        }
    }

    fn pass(&mut self) {
        let Some(Ok(grade::Graded { summary, .. })) = self.ended.take() else { return };
        self.record(&summary);
        for pair in summary.exercises().filter_map(|result| self.context.course.exercise(&result.id)) {
            let passes = self.context.paint.good(&format!("✓ {} passes. Well done!", pair.1.id));
            // It is read beside the next exercise, whose lesson the key shows.
            let question = show::question::after_a_pass(&self.context, &pair.1.id);
            let note = format!("{passes}\n\n{question}{}", self.achieved(pair, Pointer::Command));
            self.notes.push(note.trim_end().to_owned());
        }
    }

    fn record(&mut self, summary: &Summary) -> Standing {
        let summary = self.for_record(summary).only_judged();
        let shown = show::failures_to_explain(&summary);
        let (standing, notes) =
            progress::record(&self.context.root, &self.context.course, &self.sources, &summary, &shown);
        self.progress = standing.now.clone();
        self.recorded_sources = standing.sources.clone();
        self.leave_first_stage();
        self.lead();
        self.warn(notes);
        standing
    }

    fn warn(&mut self, notes: impl IntoIterator<Item = String>) {
        let paint = self.context.paint;
        for note in notes.into_iter().map(|note| paint.fault(&note)) {
            if !self.notes.contains(&note) {
                self.notes.push(note);
            }
        }
    }

    fn notes_text(&self) -> String {
        self.notes.iter().map(|note| format!("{note}\n\n")).collect()
    }

    fn route(&self) -> Route<'_> {
        Route::new(&self.context.course, self.followed.as_ref(), &self.progress, &self.recorded_sources)
    }

    fn pair(&self) -> (&Chapter, &Exercise) {
        self.context.course.exercise(self.model.exercise()).expect("the model knows only exercises of the course")
    }

    fn next_hint(&mut self) {
        let followed = self.followed.as_ref().filter(|_| self.named_stage.is_none());
        let (hint, progress, notes) = hint::give(&self.context, followed, self.pair().1, None, "press h");
        self.hint = hint;
        self.progress = progress;
        self.warn(notes);
        self.scroll = Some(0);
    }

    fn reset(&mut self) {
        let (chapter, exercise) = self.pair();
        let told = reset::restore_stub(&self.context, chapter, exercise);
        self.warn([told.map_or_else(|failure| failure.to_string(), |told| told.join("\n"))]);
        self.progress = Progress::load(&self.context.root).0;
    }

    fn scroll(&mut self, scroll: Scroll) {
        // The names of the lanes and the line that counts the rest take rows too.
        let page = self.window.saturating_sub(3).max(1);
        match self.model.view() {
            View::List => self.menu.select(|selected| scroll.applied_to(selected, page / 2)),
            _ => self.scroll = Some(scroll.applied_to(self.top, page)),
        }
    }
}

fn passes(summary: &Summary) -> Vec<(String, bool)> {
    let passed = |exercise: &ExerciseResult| exercise.status == ExerciseStatus::Passed;
    summary.exercises().map(|exercise| (exercise.id.clone(), passed(exercise))).collect()
}

fn request<'c>(context: &'c Context, targets: &[String]) -> Result<Request<'c>, Failure> {
    let selection = target::select(&context.course, targets)?;
    let stories = stories::folder(context, &Source::Exercises, None);
    Ok(Request {
        whole: false,
        selection,
        source: Source::Exercises,
        deep: false,
        stops: true,
        seed: None,
        own_log: false,
        replay: None,
        stories,
        width: Some(grade::drawing_width(context)),
    })
}
