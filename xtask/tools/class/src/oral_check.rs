//! The [oral check](crate::oral) of a class: from its submissions to a folder of sheets.

use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicUsize, Ordering};
use std::{fs, io, thread};

use course::{Context, playable, target};
use system::files::{cannot_write, create_private_folder, write_privately};
use system::meter::Meter;
use system::printed::sanitize;
use system::threads;
use system::{Failure, interrupt};

use crate::assignment::{AssignedExercise, Assignment};
use crate::cli::GradeArgs;
use crate::exit::Exit;
use crate::grader::Judges;
use crate::oral::rng::HashRng;
use crate::oral::{NoQuestion, find_question};
use crate::pages::oral::{self as pages, ANSWERS, QUESTIONS, STUDENTS, Sheet, Student};
use crate::progress::submissions;
use crate::work::{Answer, Submission};

/// How many characters of a reason the terminal gets. The page of answers has more.
const MAX_REASON_CHARS: usize = 400;

/// An oral check that can be made.
pub(crate) struct Check {
    title: String,
    exercises: Vec<AssignedExercise>,
    /// Without them, a student could compute their own question at home.
    seeds: Vec<u64>,
    /// The seed that was drawn because the instructor has given none.
    drawn: Option<u64>,
    folder: PathBuf,
}

impl Check {
    /// Finds the exercises, and makes the folder. This comes before anything is built.
    pub fn new(context: &Context, args: &GradeArgs, assignment: &Assignment, folder: &Path) -> Result<Check, Failure> {
        let ids = exercises(context, &args.oral_exercises, assignment)?;
        let exercises = assignment.exercises.iter().filter(|set| ids.contains(&set.id)).cloned().collect();
        create_empty_folder(folder)?;
        let mut seeds: Vec<u64> = args.seed.iter().chain(&assignment.hidden.seeds).copied().collect();
        let drawn = seeds.is_empty().then(getrandom::u64).transpose().map_err(|error| {
            Failure::new(format!("This system gives no random numbers: {error}.\n\nGive --seed a large secret number."))
        })?;
        seeds.extend(drawn);
        let title = assignment.title.clone().unwrap_or_else(|| "Faultlines".to_owned());
        Ok(Check { title, exercises, seeds, drawn, folder: folder.to_owned() })
    }

    /// Plays the code of all students, `workers` at a time, and writes the sheets.
    pub fn write(&self, judges: &Judges, class: &[Submission], workers: usize) -> Result<Exit, Failure> {
        let meter = Meter::new();
        let done = AtomicUsize::new(0);
        meter.begin_step(&format!("playing the code of {}", submissions(class.len())));
        let students = threads::parallel(workers, class, |submission| {
            let student = self.student(judges, submission);
            meter.detail(format!("{} done", done.fetch_add(1, Ordering::Relaxed) + 1));
            student
        });
        // Programs that Ctrl-C has killed would look like broken code. It ends this process too.
        while interrupt::is_interrupted() {
            thread::park();
        }
        meter.clear();
        println!("{}", summary(&students));
        if students.iter().any(Student::has_question) {
            for page in pages::all(&self.title, &students, self.drawn) {
                let path = self.folder.join(page.path);
                write_privately(&path, page.html.as_bytes()).map_err(|error| cannot_write(&path, &error))?;
            }
            eprintln!("\n{}", self.describe_sheet_paths());
        }
        let mut sheets = students.iter().flat_map(|student| &student.sheets);
        let is_troubled = sheets.any(|it| matches!(it.asked, Err(NoQuestion::MachineError(_) | NoQuestion::OutOfTime)));
        Ok(if is_troubled { Exit::NotGraded } else { Exit::Graded })
    }

    fn student(&self, judges: &Judges, submission: &Submission) -> Student {
        let sheet = |Answer { exercise, source, .. }: &Answer| {
            let set = self.exercises.iter().find(|set| set.id == *exercise)?;
            let mut rng = HashRng::new(&self.seeds, &submission.name, exercise);
            let asked =
                judges.player(exercise, source).and_then(|mut player| find_question(&mut player, set, &mut rng));
            Some(Sheet { exercise: exercise.clone(), asked })
        };
        Student { name: submission.name.clone(), sheets: submission.answers.iter().filter_map(sheet).collect() }
    }

    fn describe_sheet_paths(&self) -> String {
        let [questions, students, answers] = [QUESTIONS, STUDENTS, ANSWERS].map(|name| self.folder.join(name));
        format!(
            "Questions, to print: {}\nThe same, a file for each student: {}\nAnswers (for you only): {}",
            questions.display(),
            students.display(),
            answers.display()
        )
    }
}

/// Who gets no question and why, and how many get one.
fn summary(students: &[Student]) -> String {
    let mut lines: Vec<String> = Vec::new();
    for student in students {
        for why in student.without_question() {
            let line = sanitize(&format!("{}: no question on {why}", student.name));
            lines.push(line.replace('\n', " ").chars().take(MAX_REASON_CHARS).collect());
        }
    }
    let asked = students.iter().filter(|student| student.has_question()).count();
    lines.push(format!("There are questions for {asked} of {}.", submissions(students.len())));
    lines.join("\n")
}

/// The exercises to ask about: the `named` ones, or all assigned ones with nodes.
fn exercises(context: &Context, named: &[String], assignment: &Assignment) -> Result<Vec<String>, Failure> {
    let assigned = assignment.exercises.iter().map(|set| set.id.clone());
    let possible: Vec<String> =
        assigned.filter(|id| context.course.has_a_file(id) && playable::has_nodes(context, id)).collect();
    if possible.is_empty() {
        return Err(Failure::new(
            "No exercise of this assignment has nodes, so there is no run to ask about.\n\nExercises with nodes begin \
             in chapter 2. docs/grading/language-models.md has other ways to ask.",
        ));
    }
    let Some(id) = named.iter().find(|id| !possible.contains(id)) else {
        return Ok(if named.is_empty() { possible } else { named.to_vec() });
    };
    target::select(&context.course, std::slice::from_ref(id))?;
    context.course.exercise(id).map_or(Ok(()), |(_, exercise)| exercise.need_a_file("--exercise"))?;
    let why =
        if playable::has_nodes(context, id) { "is not in the assignment" } else { "is not an exercise with nodes" };
    Err(Failure::new(format!("`{id}` {why}.\n\n--exercise takes one of these: {}.", possible.join(", "))))
}

/// Makes the folder. One that holds anything is refused: old questions would lie beside new answers.
fn create_empty_folder(folder: &Path) -> Result<(), Failure> {
    let is_empty = || -> io::Result<bool> {
        create_private_folder(folder)?;
        Ok(fs::read_dir(folder)?.next().is_none())
    };
    if is_empty().map_err(|error| cannot_write(folder, &error))? {
        return Ok(());
    }
    Err(Failure::new(format!(
        "{} is not empty, and questions that you have printed need the answers that were made with them.\n\nNothing \
         was written. Give --oral a new folder.",
        folder.display()
    )))
}
