//! The parts that the commands use to read submissions, to grade, and to write reports.
//!
//! The commands see these parts only through a trait. So dividing, stopping, resuming and merging a class can be tested
//! with fake graders. Those do what no compiler does on demand: answer late, fail, or be killed in the middle.

use std::path::Path;

use system::Failure;

use crate::assignment::Plan;
use crate::cli::{AutograderArgs, GradeArgs, Outputs, PrepareArgs};
use crate::exit::Exit;
use crate::model::ClassReport;
use crate::pages::OtherStudents;
use crate::work::{CompleteSubmission, Grader, Submission};

/// The submissions, and the assignment.
pub struct Class {
    /// The name for the folder of results: that of the assignment's file or the submissions' folder, without its
    /// extension.
    pub name: String,
    /// The submissions, in any order, with different names.
    pub submissions: Vec<ListedSubmission>,
    /// The exercises that count, in the order of the course. Never empty.
    pub exercises: Vec<String>,
    /// What is needed to make a report on another machine, which may not have the assignment.
    pub plan: Plan,
    /// A fingerprint of the part of the assignment that verdicts depend on. See [`Identity`](crate::store::Identity).
    pub assignment: String,
    /// What was noticed about the folder, for the user who runs the command.
    pub notes: Vec<String>,
}

/// A submission that was found.
pub struct ListedSubmission {
    /// The name of the submission, unique in the class.
    pub name: String,
    /// Reads the submission. It is called only for the share that is graded. Any problem with the submission is part of
    /// the result.
    pub read: Box<dyn Fn() -> Submission>,
}

/// A grader that is ready.
pub struct PreparedGrader {
    /// The grader itself.
    pub grader: Box<dyn Grader>,
    /// A fingerprint of the harness as it was built, and of `course.toml`.
    pub course: String,
    /// Whether submissions are kept in a jail.
    pub jailed: bool,
}

/// A report with what it was made from.
#[derive(Clone, Copy, Debug)]
pub struct ReportData<'r> {
    /// See [`Class::plan`].
    pub plan: &'r Plan,
    /// The fully graded submissions, in the order of their names.
    pub class: &'r [CompleteSubmission],
    /// The report that was made from the plan and the class.
    pub report: &'r ClassReport,
    /// Who is in the class, but not in this report.
    pub others: &'r OtherStudents,
}

/// The parts that the commands use.
pub trait Backend {
    /// Lists the submissions and reads the assignment.
    ///
    /// # Errors
    /// If one of them can't be read.
    fn list(&self, args: &GradeArgs) -> Result<Class, Failure>;

    /// Builds the grader, and finds out how well this system can isolate submissions.
    ///
    /// # Errors
    /// If it can't be built, or if the system can't jail and `--allow-unsandboxed` was not given.
    fn prepare(&self, args: &GradeArgs, class: &Class) -> Result<PreparedGrader, Failure>;

    /// Builds the grader and finds out whether this system can jail submissions, compile them and start them.
    ///
    /// # Errors
    /// If it can't be built, if the system can't jail and that is not allowed, or if no program runs.
    fn self_test(&self, args: &PrepareArgs) -> Result<(), Failure>;

    /// Reads an assignment for existing results. Returns [`Class::plan`] and [`Class::assignment`].
    ///
    /// # Errors
    /// If it can't be read.
    fn plan(&self, assignment: &Path) -> Result<(Plan, String), Failure>;

    /// Makes the report. It depends on nothing but its arguments and the entries of the course.
    ///
    /// # Errors
    /// If the plan is not one that this version of the course wrote.
    fn report(&self, plan: &Plan, class: &[CompleteSubmission]) -> Result<ClassReport, Failure>;

    /// Prints and writes what was asked for.
    ///
    /// # Errors
    /// If a file can't be written.
    fn publish(&self, published: ReportData<'_>, outputs: &Outputs) -> Result<(), Failure>;

    /// Writes the sheets of an [oral check](crate::oral) of these submissions into `folder`.
    ///
    /// # Errors
    /// If there is nothing to ask about, the folder can't be used, or as for [`prepare`](Backend::prepare).
    fn oral(&self, args: &GradeArgs, class: &[Submission], folder: &Path) -> Result<Exit, Failure>;

    /// Writes the folder of a Gradescope autograder.
    ///
    /// # Errors
    /// If it can't be written.
    fn autograder(&self, args: &AutograderArgs) -> Result<(), Failure>;
}
