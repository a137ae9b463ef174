//! The program that plays, which is built again on every save.

use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;
use std::{process, thread};

use course::lesson_picture::Picture;
use course::playable::PlayTarget;
use course::project::Project;
use course::saves::{POLL_MS, Saves};
use course::source::Source;
use course::{Context, checkout, kept_plays};
use report::play::{Answer, Request};
use serde::Serialize;
use supervise::play::Program;
use system::Failure;
use system::meter::Meter;

/// One save is often several changes of the file. It is over when there was no change for this long.
const DEBOUNCE: Duration = Duration::from_millis(80);

/// The status that the page polls.
#[derive(Clone, Debug, Default, Serialize)]
pub struct Status {
    exercise: String,
    title: String,
    /// The file whose code runs.
    file: String,
    /// The token to start from.
    token: Option<String>,
    /// The options that other commands need to refer to the same code: ` --solutions`, ` --root DIR`, or nothing.
    options: String,
    /// How the lesson draws the nodes, if the code is ours.
    picture: Option<Picture>,
    /// Whether the code is a project, which has neither `check` nor `replay`.
    is_project: bool,
    is_building: bool,
    /// A name for the last program that compiled. It is unique, even across servers.
    program: Option<String>,
    /// Why the text on disk does not compile.
    errors: Option<String>,
}

/// Builds one exercise, and plays with the last program that compiled.
#[derive(Debug)]
pub struct Builder {
    context: Context,
    source: Source,
    /// The code whose tests the kept plays become.
    tested: Source,
    exercise: String,
    /// The project, if that is what `exercise` names.
    project: Option<Project>,
    /// The token of a failure that is opened as its short run.
    shortened: Option<String>,
    latest: Mutex<Latest>,
}

#[derive(Debug)]
struct Latest {
    status: Status,
    program: Option<Arc<Program>>,
}

impl Builder {
    /// A builder that has built nothing yet.
    pub fn new(context: Context, source: Source, PlayTarget { exercise, token }: PlayTarget) -> Builder {
        let project = Project::find(&context, &exercise);
        let title = context.course.exercise(&exercise).map_or("Your project", |(_, entry)| &entry.title);
        let file = match &project {
            Some(project) => checkout::relative(&context.root, &project.folder.join("src")),
            None => source.file_names(&context, &exercise).join(" and "),
        };
        let status = Status {
            exercise: exercise.clone(),
            title: title.to_owned(),
            file,
            is_project: project.is_some(),
            token,
            options: options(&source),
            is_building: true,
            ..Status::default()
        };
        let shortened = status.token.clone();
        let latest = Mutex::new(Latest { status, program: None });
        Builder { context, tested: source.clone(), source, exercise, project, shortened, latest }
    }

    /// The same, but a failure is opened as its check has made it.
    pub fn with_whole_runs(self) -> Builder {
        Builder { shortened: None, ..self }
    }

    /// The same for code of ours: a play with it is kept as a test for the learner's work.
    pub fn keeping_plays_in_exercises(self) -> Builder {
        Builder { tested: Source::Exercises, ..self }
    }

    /// The same for nodes whose fields the lesson knows.
    pub fn drawn_as(self, picture: Option<Picture>) -> Builder {
        self.latest().status.picture = picture;
        self
    }

    /// Builds now and after every save, in a thread of its own.
    pub fn start(self: &Arc<Self>) {
        let builder = Arc::clone(self);
        thread::spawn(move || {
            // Before the first build, so that a save during that one is not missed.
            let mut saves = builder.saves();
            let mut is_saved_within = |time| {
                thread::sleep(time);
                !saves.poll(0, 0).is_empty()
            };
            for number in 1..=u64::MAX {
                builder.build(number);
                while !is_saved_within(Duration::from_millis(POLL_MS)) {}
                while is_saved_within(DEBOUNCE) {}
            }
        });
    }

    fn saves(&self) -> Saves {
        if let Some(project) = &self.project {
            return Saves::of([(project.folder.clone(), "src".to_owned())].into_iter());
        }
        Saves::of_units([self.source.units(&self.context.root, &self.context.course, &self.exercise)].into_iter())
    }

    fn build(&self, number: u64) {
        self.latest().status.is_building = true;
        let built = Program::build(&self.context, &self.source, &self.exercise, &Meter::new());
        let Latest { status, program } = &mut *self.latest();
        status.is_building = false;
        match built.unwrap_or_else(|failure| Err(failure.to_string())) {
            Ok(new) => {
                *program = Some(Arc::new(new));
                status.program = Some(format!("{}-{number}", process::id()));
                status.errors = None;
            }
            Err(errors) => status.errors = Some(errors),
        }
    }

    /// The current status.
    pub fn status(&self) -> Status {
        self.latest().status.clone()
    }

    /// Plays a request, and waits for it.
    ///
    /// # Errors
    /// A message for the player, if there is no run to show.
    pub fn play(&self, request: &Request) -> Result<Answer, Failure> {
        let program = self.latest().program.clone();
        let program = program.ok_or_else(|| Failure::new("There is nothing to play until the code compiles."))?;
        let is_shortened = request.token.is_some() && request.token == self.shortened && request.moves.is_empty();
        if is_shortened { program.play_short_run(request) } else { program.play(request) }
    }

    /// Keeps a request as a test. Returns the file that it is in.
    ///
    /// # Errors
    /// If it can't be played, or the file can't be written.
    pub fn keep(&self, request: &Request) -> Result<String, Failure> {
        kept_plays::keep(&self.context, &self.tested, &self.play(request)?)
    }

    fn latest(&self) -> MutexGuard<'_, Latest> {
        self.latest.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

fn options(source: &Source) -> String {
    match source {
        Source::Exercises => String::new(),
        Source::Solutions => " --solutions".to_owned(),
        Source::Folder(folder) => format!(" --root {}", checkout::quoted(folder)),
    }
}
