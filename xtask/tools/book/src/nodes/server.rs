//! Runs the nodes of the lessons in place of their modules, and compiles them in the background as they are wanted.

use std::collections::BTreeMap;
use std::sync::{Arc, Condvar, Mutex, MutexGuard, PoisonError};
use std::thread;

use course::Context;
use course::lessons::{self, Lesson, NodeCode};
use report::play::{Answer, Request};
use serde::Serialize;
use system::Failure;
use system::meter::Meter;

use super::program::Program;
use super::queue::{Job, Queue};

/// The nodes of all lessons, if the course has solutions, and otherwise of none.
#[derive(Debug)]
pub struct NodeServer {
    context: Context,
    lessons: Vec<Lesson>,
    builds: Mutex<Builds>,
    has_work: Condvar,
}

#[derive(Debug, Default)]
struct Builds {
    queue: Queue,
    running: Option<(Job, Arc<Meter>)>,
    /// By lesson: its program, or why it has none.
    finished: BTreeMap<String, Result<Program, String>>,
}

/// How far the nodes of a lesson are.
#[derive(Debug, Serialize)]
#[serde(tag = "state", rename_all = "snake_case")]
pub(super) enum Status {
    /// They are not compiled, and nobody has asked for them.
    Idle,
    /// They are being compiled, or will be. `activity` is what the compiler is doing.
    Building {
        activity: String,
    },
    Ready,
    Failed {
        why: String,
    },
}

impl NodeServer {
    /// Starts the thread that compiles. It does nothing until a lesson is wanted.
    ///
    /// # Errors
    /// If a file of plays can't be used.
    pub fn start(context: &Context) -> Result<Arc<NodeServer>, Failure> {
        let has_solutions = NodeCode::of(&context.root) == NodeCode::Solutions;
        let server = NodeServer::new(context, if has_solutions { lessons::with_nodes(context)? } else { Vec::new() });
        let worker = Arc::clone(&server);
        thread::spawn(move || {
            loop {
                worker.build_next();
            }
        });
        Ok(server)
    }

    /// A server without lessons.
    pub fn empty(context: &Context) -> Arc<NodeServer> {
        NodeServer::new(context, Vec::new())
    }

    fn new(context: &Context, lessons: Vec<Lesson>) -> Arc<NodeServer> {
        Arc::new(NodeServer { context: context.clone(), lessons, builds: Mutex::default(), has_work: Condvar::new() })
    }

    pub(super) fn lessons(&self) -> &[Lesson] {
        &self.lessons
    }

    pub(super) fn lesson(&self, id: &str) -> Option<&Lesson> {
        self.lessons.iter().find(|lesson| lesson.id == id)
    }

    /// Compiles a lesson before all others, unless it is ready. A build that has failed is tried again.
    pub fn await_now(&self, id: &str) {
        let mut builds = self.builds();
        if self.lesson(id).is_none() || builds.program(id).is_some() {
            return;
        }
        builds.finished.remove(id);
        builds.queue.await_now(id);
        if let Some((_, meter)) = builds.running.as_ref().filter(|(job, _)| builds.queue.displaces(job)) {
            meter.cancel();
        }
        self.has_work.notify_one();
    }

    /// Compiles these lessons with the processor time that is left over. Unknown ones, and those whose build is over,
    /// are skipped.
    pub(super) fn prepare(&self, ids: &[String]) {
        let Builds { queue, finished, .. } = &mut *self.builds();
        queue.prepare(
            ids.iter().map(String::as_str).filter(|id| self.lesson(id).is_some() && !finished.contains_key(*id)),
        );
        self.has_work.notify_one();
    }

    /// Takes over the program that an earlier start of the book has left, if nobody has asked for this lesson yet.
    fn find_kept(&self, lesson: &Lesson) {
        let is_idle = self.builds().is_idle(&lesson.id);
        if is_idle && let Some(program) = Program::kept(&self.context, lesson) {
            self.builds().finished.insert(lesson.id.clone(), Ok(program));
        }
    }

    pub(super) fn status(&self, lesson: &Lesson) -> Status {
        self.find_kept(lesson);
        let builds = self.builds();
        match builds.finished.get(&lesson.id) {
            Some(Ok(_)) => Status::Ready,
            Some(Err(why)) => Status::Failed { why: why.clone() },
            None if builds.is_idle(&lesson.id) => Status::Idle,
            None => Status::Building {
                activity: builds.running.as_ref().map(|(_, meter)| meter.message()).unwrap_or_default(),
            },
        }
    }

    /// Plays a request, and waits for it.
    pub(super) fn play(&self, lesson: &Lesson, mutant: Option<&str>, request: &Request) -> Result<Answer, Failure> {
        if mutant.is_some_and(|name| !lesson.plays.mutants().contains(name)) {
            return Err(Failure::new(
                "These nodes are not in this version of the book. Open their lesson, and begin there.",
            ));
        }
        self.find_kept(lesson);
        let program = self.builds().program(&lesson.id);
        let program = program.ok_or_else(|| Failure::new("These nodes have to be compiled again. Reload the page."))?;
        program.play(&self.context, mutant, request)
    }

    /// Waits for a job, and runs it. A job that is cancelled stays in the queue.
    fn build_next(&self) {
        let idle = self.has_work.wait_while(self.builds(), |builds| builds.queue.first().is_none());
        let mut builds = idle.unwrap_or_else(PoisonError::into_inner);
        let job = builds.queue.first().expect("the queue is not empty");
        let meter = Arc::new(Meter::in_background(job.priority));
        builds.running = Some((job.clone(), Arc::clone(&meter)));
        drop(builds);

        let lesson = self.lesson(&job.id).expect("only lessons are queued");
        let built = Program::of(&self.context, lesson, &meter);

        let mut builds = self.builds();
        builds.running = None;
        if let Some(built) = built {
            builds.queue.remove(&job.id);
            builds.finished.insert(job.id, built.map_err(|failure| failure.to_string()));
        }
    }

    fn builds(&self) -> MutexGuard<'_, Builds> {
        self.builds.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Builds {
    fn is_idle(&self, id: &str) -> bool {
        !self.finished.contains_key(id) && !self.queue.has(id)
    }

    fn program(&self, id: &str) -> Option<Program> {
        self.finished.get(id)?.as_ref().ok().filter(|program| program.exists()).cloned()
    }
}
