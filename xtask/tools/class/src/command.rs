//! From the command line to an exit status.
//!
//! Standard output is for the report. All messages about the run go to standard error.

use std::collections::BTreeSet;
use std::fs;
use std::num::NonZeroUsize;
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::thread;

use clap::Parser;
use course::checkout;
use spreadsheet::text::CodePage;
use system::threads;
use system::{Failure, interrupt, shell};

use crate::backend::{Backend, Class, PreparedGrader, ReportData};
use crate::cli::{Cli, Command, GradeArgs, MergeArgs, Outputs};
use crate::destinations::{self, Inputs};
use crate::exit::Exit;
use crate::formats::classroom50::RunnerEnvironment;
use crate::formats::gradebook::{self, Worksheet};
use crate::merge::{Merged, check_one_assignment, merge, replan};
use crate::model::ClassReport;
use crate::overrides::{self, Overrides};
use crate::packaging;
use crate::pages::{HANDOUT_LIST, OtherStudents};
use crate::partition::Partition;
use crate::progress::{Progress, submissions};
use crate::replaced::{self, Marking};
use crate::roster::Roster;
use crate::run::{self, RunOutcome, Unit};
use crate::store::{self, EarlierResults, Entry, Header, Identity, LockedFolder};
use crate::withhold;
use crate::work::{Submission, Ungraded};
use crate::worksheet;

/// The whole of `cargo xtask grade`.
pub fn main(backend: &dyn Backend) -> ExitCode {
    interrupt::install();
    let exit = run(Cli::parse(), backend).unwrap_or_else(|failure| {
        eprintln!("{failure}");
        Exit::UsageError
    });
    ExitCode::from(exit as u8)
}

fn run(cli: Cli, backend: &dyn Backend) -> Result<Exit, Failure> {
    cli.encoding.into_iter().for_each(CodePage::assume);
    match (cli.command, cli.grade) {
        (Some(Command::Merge(args)), _) => merge_results(&args, backend),
        (Some(Command::Autograder(args)), _) => {
            destinations::check_autograder(&args)?;
            backend.autograder(&args).map(|()| Exit::Graded)
        }
        (Some(Command::Prepare(args)), _) => backend.self_test(&args).map(|()| Exit::Graded),
        (None, Some(args)) => match &args.oral {
            Some(folder) => oral(&args, folder, backend),
            None => grade(&args, &cli.outputs, backend),
        },
        (None, None) => Err(Failure::new("No submissions were named. `cargo xtask grade --help` shows the options.")),
    }
}

/// Grades a class, or a share of it.
///
/// # Errors
/// If the command can't run as given: the submissions or the assignment can't be read, or the folder for results can't
/// be used.
pub fn grade(args: &GradeArgs, outputs: &Outputs, backend: &dyn Backend) -> Result<Exit, Failure> {
    check_folder_exists(&args.submissions)?;
    warn_about_jobs(args.jobs);
    let mut class = backend.list(args)?;
    print_notes(&class.notes);
    let sheet = load_worksheet(outputs)?;
    check_outputs(class.submissions.len(), outputs)?;
    let names = sort_by_name(&mut class)?;
    let folder = match &args.out {
        Some(folder) => folder.clone(),
        None => default_results_folder(&class.name, args.partition)?,
    };
    destinations::check(outputs, &Inputs::of_grade(args, outputs, &folder))?;
    // Do this before anything is built: a user who forgot --resume should not have to wait for the error.
    let mut claim = LockedFolder::take(&folder, args.resume)?;
    let mut share = read_for_run(args, &class, sheet.as_ref(), &mut claim)?;
    // Read now for its errors, and again at the end: it may be edited while the class is graded.
    let overrides = |roster: &Roster| Overrides::load_for(std::slice::from_ref(&folder), roster, &class.plan);
    let decided = overrides(&everybody(&claim, &names, &share))?;
    share.iter_mut().for_each(|submission| claim.add_doubts(submission, |name| decided.marks_of(name)));
    // Whoever grades one submission wants to see how it does, and the message about a withheld score shows that.
    if share.len() > 1 {
        let marking =
            withhold::Marking { rule: class.plan.late.as_ref(), overrides: &decided, is_for_the_student: false };
        withhold::check_before_grading(&share, marking)?;
    }
    let ready = backend.prepare(args, &class)?;
    eprint!("{}", packaging::describe_submissions(&share));
    let header = header(args, &class, &ready, names.clone(), &share);
    // Only the built grader tells whether the earlier results can be kept, and so whom an override can name.
    let roster = Roster::of([&claim.header_after(&header)?]);
    overrides(&roster)?;
    let (store, kept) = claim.begin(header, &share)?;
    print_resume_summary(args, &folder, &kept, share.len() * class.exercises.len());
    let units = remaining_units(&share, &kept.verdicts);
    let progress = Progress::new(&units, share.len());
    progress.before_exit(resume_instructions(&folder));
    let jobs = args.jobs.or_else(|| thread::available_parallelism().ok()).unwrap_or(NonZeroUsize::MIN);
    let finished = run::run(&units, jobs, &*ready.grader, &store, &progress);
    if interrupt::is_interrupted() {
        // The code that kills the children ends this process as well; there is nothing to report until then.
        loop {
            thread::park();
        }
    }
    progress.clear();
    let results = match store.finish(&finished.errors) {
        Ok(results) => results,
        Err(error) => {
            eprintln!("\nThe results can't be put together: {error}.\n\n{}", resume_instructions(&folder));
            return Ok(Exit::NotGraded);
        }
    };
    print_grading_errors(&finished);
    // This run graded only its own share, so it can't say that other shares are missing.
    let mut merged = Merged { missing_shares: Vec::new(), ..merge(vec![(folder.clone(), results)])? };
    let overrides = overrides(&roster)?;
    replaced::report(&folder, &merged, &Marking { backend, overrides: &overrides })?;
    let is_single = is_single_submission(args, &names);
    if is_single || outputs.of_one().is_some() {
        leave_out_others(&mut merged, &names);
    }
    let others = if is_single { OtherStudents::Unknown } else { OtherStudents::among(&names, &merged) };
    let decisions = Decisions { overrides: &overrides, results: &folder, sheet: sheet.as_ref(), again: repeated(true) };
    let exit = publish(backend, &merged, &others, &decisions, outputs)?;
    eprintln!("\n{}", describe_output_paths(&folder, outputs));
    if !merged.ungraded.is_empty() {
        eprintln!("\n{}", resume_instructions(&folder));
    }
    Ok(exit)
}

/// Reads the submissions of this run, with what Moodle's worksheet says about them.
fn read_for_run(
    args: &GradeArgs,
    class: &Class,
    sheet: Option<&Worksheet>,
    claim: &mut LockedFolder,
) -> Result<Vec<Submission>, Failure> {
    let mut share = read_share(class, args.partition);
    let mut moved = read_moved(class, &share, claim.earlier());
    let rule = class.plan.late.as_ref();
    if let Some(sheet) = sheet {
        print_notes(&worksheet::add_all(sheet, &mut share, rule, args.worksheet_zone.as_ref())?);
        worksheet::add_all(sheet, &mut moved, rule, args.worksheet_zone.as_ref())?;
    } else if args.resume && rule.is_some() {
        worksheet::check_no_time_is_lost(claim.earlier(), &share)?;
    }
    claim.add_from_other_shares(moved);
    Ok(share)
}

fn load_worksheet(outputs: &Outputs) -> Result<Option<Worksheet>, Failure> {
    outputs.worksheet.as_deref().map(Worksheet::load).transpose()
}

/// The class that a run is given, and those who have results in its folder.
fn everybody(claim: &LockedFolder, names: &[String], share: &[Submission]) -> Roster {
    let mut roster = Roster::of(claim.earlier());
    roster.add_names(names);
    share.iter().for_each(|one| roster.add(&one.name, one.origin.as_ref()));
    roster
}

/// Reports on a single submission may go to its student, so they have nobody else whom the folder has results of.
fn leave_out_others(merged: &mut Merged, names: &[String]) {
    let before = merged.class.len() + merged.ungraded.len();
    merged.class.retain(|one| names.contains(&one.name));
    merged.ungraded.retain(|one| names.contains(&one.name));
    if merged.class.len() + merged.ungraded.len() < before {
        merged.notes.push("These reports are about one submission. `merge` makes those of the class.".to_owned());
    }
}

/// Writes the sheets of an oral check.
fn oral(args: &GradeArgs, folder: &Path, backend: &dyn Backend) -> Result<Exit, Failure> {
    check_folder_exists(&args.submissions)?;
    warn_about_jobs(args.jobs);
    let mut class = backend.list(args)?;
    print_notes(&class.notes);
    sort_by_name(&mut class)?;
    backend.oral(args, &read_share(&class, None), folder)
}

/// Joins results.
fn merge_results(args: &MergeArgs, backend: &dyn Backend) -> Result<Exit, Failure> {
    let load = |path: &PathBuf| store::load(path).map(|results| (path.clone(), results));
    let mut inputs: Vec<_> = args.results.iter().map(load).collect::<Result<_, _>>()?;
    check_one_assignment(&inputs)?;
    let sheet = load_worksheet(&args.outputs)?;
    if let Some(sheet) = &sheet {
        for (_, results) in &mut inputs {
            worksheet::add_to_stored(sheet, &mut results.header.submissions);
        }
    }
    if let Some(assignment) = &args.assignment {
        let (plan, seeds) = backend.plan(assignment)?;
        replan(&mut inputs, &plan, &seeds)?;
    }
    let names: Vec<String> = inputs.iter().flat_map(|(_, results)| results.header.class.clone()).collect();
    let roster = Roster::of(inputs.iter().map(|(_, results)| &results.header));
    let merged = merge(inputs)?;
    check_outputs(merged.class.len(), &args.outputs)?;
    destinations::check(&args.outputs, &Inputs::of_merge(args))?;
    let overrides = Overrides::load_for(&args.results, &roster, &merged.plan)?;
    let decisions =
        Decisions { overrides: &overrides, results: &args.results[0], sheet: sheet.as_ref(), again: repeated(false) };
    let exit = publish(backend, &merged, &OtherStudents::among(&names, &merged), &decisions, &args.outputs)?;
    describe_page_paths(&args.outputs).iter().for_each(|line| eprintln!("{line}"));
    if !merged.missing_shares.is_empty() {
        eprintln!(
            "\nThis is not the whole class: share {} was not given. Grade it with --partition and merge all shares again.",
            merged.missing_shares.join(", ")
        );
    }
    Ok(exit)
}

/// What the instructor has decided, here and in Moodle, and how they can decide more.
struct Decisions<'d> {
    overrides: &'d Overrides,
    /// The results beside which the instructor's decisions are kept.
    results: &'d Path,
    sheet: Option<&'d Worksheet>,
    /// The command that makes the same reports again.
    again: String,
}

/// Makes the report and all outputs from it, and says what is missing from it.
fn publish(
    backend: &dyn Backend,
    merged: &Merged,
    others: &OtherStudents,
    decisions: &Decisions<'_>,
    outputs: &Outputs,
) -> Result<Exit, Failure> {
    print_notes(&merged.notes);
    let mut report =
        ClassReport { not_graded: merged.ungraded.clone(), ..backend.report(&merged.plan, &merged.class)? };
    let mut overrides = decisions.overrides.clone();
    if let Some(option) = outputs.of_one().filter(|_| !overrides.members.is_empty()) {
        eprintln!("note: {option} has one score for a whole group, so overrides for its members are left out.");
        overrides.members.clear();
    }
    let rule = merged.plan.late.as_ref();
    let marking = withhold::Marking { rule, overrides: &overrides, is_for_the_student: outputs.of_one().is_some() };
    let file = overrides::path_for(decisions.results);
    let record = file.with_file_name(store::EXPORTED);
    let hand_grades = |report: &ClassReport| gradebook::hand_grades(report, decisions.sheet, &record);
    let outcome = withhold::final_marks(&mut report, &merged.class, marking, hand_grades);
    print_notes(&outcome.notes);
    backend.publish(ReportData { plan: &merged.plan, class: &merged.class, report: &report, others }, outputs)?;
    if let Some(sheet) = decisions.sheet.filter(|_| outputs.gradebook.is_some()) {
        print_notes(gradebook::record_export(&report, sheet, &record).as_slice());
    }
    if !merged.ungraded.is_empty() {
        let names: Vec<&str> = merged.ungraded.iter().map(|one| one.name.as_str()).collect();
        eprintln!("\n{} not graded to the end, and without a score: {}", submissions(names.len()), names.join(", "));
    }
    if !outcome.withheld.is_empty() {
        eprintln!("\n{}", withhold::describe(&outcome.withheld, &file, &decisions.again));
    }
    let is_whole = outcome.withheld.is_empty() && merged.ungraded.is_empty() && merged.missing_shares.is_empty();
    Ok(if is_whole { Exit::Graded } else { Exit::NotGraded })
}

/// Checks the requested reports first, rather than after hours of grading. Some are about one submission, and one needs
/// its runner.
fn check_outputs(submissions: usize, outputs: &Outputs) -> Result<(), Failure> {
    match outputs.of_one().filter(|_| submissions != 1) {
        None if outputs.classroom50.is_some() => RunnerEnvironment::from_process_environment().map(drop),
        None => Ok(()),
        Some(option) => Err(Failure::new(format!(
            "{option} reports on a single submission, but there are {submissions}.\n\nGrade one at a time: `cargo \
             xtask grade --one FOLDER {option} …`.",
        ))),
    }
}

/// Whether the user named one submission and not a class. Such a submission is called after its folder or archive.
fn is_single_submission(args: &GradeArgs, names: &[String]) -> bool {
    args.one
        || matches!(names, [name] if crate::submissions::one(&args.submissions).is_ok_and(|one| one.entries[0].name == *name))
}

/// Sorts the class by name, the order that everything else uses, and returns the names.
fn sort_by_name(class: &mut Class) -> Result<Vec<String>, Failure> {
    class.submissions.sort_by(|one, other| one.name.cmp(&other.name));
    if let Some(pair) = class.submissions.windows(2).find(|pair| pair[0].name == pair[1].name) {
        return Err(Failure::new(format!(
            "Two submissions are called `{}`: a folder and an archive, perhaps.\n\nRename one of them, or move it out of the folder.",
            pair[0].name
        )));
    }
    Ok(class.submissions.iter().map(|submission| submission.name.clone()).collect())
}

fn read_share(class: &Class, partition: Option<Partition>) -> Vec<Submission> {
    let mine = |index: usize| partition.is_none_or(|partition| partition.takes(index));
    class.submissions.iter().enumerate().filter(|(index, _)| mine(*index)).map(|(_, listed)| (listed.read)()).collect()
}

/// The submissions that the `earlier` run has graded, and that another share takes over.
fn read_moved(class: &Class, share: &[Submission], earlier: Option<&Header>) -> Vec<Submission> {
    let was_here = |name: &String| earlier.is_some_and(|earlier| earlier.submissions.iter().any(|it| it.name == *name));
    let has_moved = |name: &String| was_here(name) && share.iter().all(|one| one.name != *name);
    class.submissions.iter().filter(|listed| has_moved(&listed.name)).map(|listed| (listed.read)()).collect()
}

fn header(args: &GradeArgs, class: &Class, ready: &PreparedGrader, names: Vec<String>, share: &[Submission]) -> Header {
    Header {
        schema: store::SCHEMA.to_owned(),
        identity: Identity {
            course: ready.course.clone(),
            assignment: class.assignment.clone(),
            seed: args.seed,
            jailed: ready.jailed,
        },
        plan: class.plan.clone(),
        exercises: class.exercises.clone(),
        partition: args.partition,
        class: names,
        submissions: share.iter().map(Entry::of).collect(),
    }
}

/// What is still to grade.
fn remaining_units<'s>(share: &'s [Submission], kept: &BTreeSet<(String, String)>) -> Vec<Unit<'s>> {
    let all =
        share.iter().flat_map(|submission| submission.answers.iter().map(move |answer| Unit { submission, answer }));
    all.filter(|unit| !kept.contains(&(unit.submission.name.clone(), unit.answer.exercise.clone()))).collect()
}

/// The default folder for results. It is in the course, because nothing in the folder of submissions may change.
fn default_results_folder(name: &str, partition: Option<Partition>) -> Result<PathBuf, Failure> {
    let share = partition.map(|share| format!("-{}-of-{}", share.share(), share.of())).unwrap_or_default();
    Ok(checkout::root()?.join(".faultlines").join("grade").join(format!("{name}{share}")))
}

fn print_notes(notes: &[String]) {
    notes.iter().for_each(|note| eprintln!("note: {note}"));
}

fn print_grading_errors(finished: &RunOutcome) {
    /// How many failures are listed one by one.
    const MAX_LISTED: usize = 10;
    if let Some(why) = &finished.abandoned {
        eprintln!("\nGrading was abandoned: {why}.");
    }
    for Ungraded { submission, exercise, why } in finished.errors.iter().take(MAX_LISTED) {
        eprintln!("\n`{exercise}` of {submission} could not be graded, not even alone: {why}.");
    }
    if !finished.errors.is_empty() {
        eprintln!(
            "\nThe cause is usually this machine, so it costs nobody a point. If the same submission fails when you \
             grade again, look at what its code does."
        );
    }
    if let more @ 1.. = finished.errors.len().saturating_sub(MAX_LISTED) {
        eprintln!("\n{more} more could not be graded either.");
    }
}

fn print_resume_summary(args: &GradeArgs, folder: &Path, kept: &EarlierResults, of: usize) {
    print_notes(&kept.notes);
    if args.resume {
        let changed = match kept.outdated {
            0 => String::new(),
            count => format!("; {count} more were for files that have changed since"),
        };
        let there = kept.verdicts.len();
        eprintln!("Resuming {}: {there} of {of} results are there already{changed}.", folder.display());
    }
}

/// More jobs than cores make each of them slower, and nothing faster.
fn warn_about_jobs(jobs: Option<NonZeroUsize>) {
    let cores = threads::cores();
    if let Some(jobs) = jobs.filter(|jobs| jobs.get() > cores) {
        eprintln!(
            "note: {jobs} jobs on {cores} cores: each takes longer, and needs its memory for longer. --jobs {cores} is as fast."
        );
    }
}

/// A folder that is not there may be a command that was mistyped.
fn check_folder_exists(folder: &Path) -> Result<(), Failure> {
    if folder.exists() {
        return Ok(());
    }
    let last = |path: &Path| path.file_name().map_or_else(String::new, |name| name.to_string_lossy().into_owned());
    let name = last(folder);
    let typed = folder.display();
    // A user who typed a path didn't mean a command.
    let is_bare = folder.as_os_str() == name.as_str();
    let commands = ["merge", "autograder", "prepare"].into_iter().filter(|_| is_bare);
    let commands = commands.map(|command| (command.to_owned(), format!("the command `{command}`")));
    let above = folder.parent().filter(|above| !above.as_os_str().is_empty()).unwrap_or(Path::new("."));
    let neighbours = fs::read_dir(above).into_iter().flatten().flatten().filter(|entry| entry.path().is_dir());
    let neighbours = neighbours.map(|entry| {
        let path = folder.with_file_name(entry.file_name());
        (last(&path), format!("`{}`", path.display()))
    });
    let candidates: BTreeSet<(String, String)> = commands.chain(neighbours).collect();
    let likeness = |candidate: &str| strsim::jaro_winkler(&name, candidate);
    let close = candidates
        .iter()
        .map(|(candidate, text)| (likeness(candidate), text))
        .filter(|(likeness, _)| *likeness >= 0.85);
    let next = match close.max_by(|one, other| one.0.total_cmp(&other.0)) {
        Some((_, text)) => format!("Did you mean {text}?"),
        None => "SUBMISSIONS is the folder in which every submission is a folder or an archive.".to_owned(),
    };
    Err(Failure::new(format!("There is no folder {typed}.\n\n{next}")))
}

/// Says where results and pages are, and how to get other reports without grading again.
fn describe_output_paths(folder: &Path, outputs: &Outputs) -> String {
    let mut lines = vec![format!("Results: {}", folder.display())];
    lines.extend(describe_page_paths(outputs));
    lines.push(format!("To change a mark (docs/grading/marks.md): {}", overrides::path_for(folder).display()));
    if outputs.html.is_none() {
        let folder = shell::word(folder);
        lines.push(format!("Other reports, without grading again: cargo xtask grade merge {folder} --html DIR"));
    }
    lines.join("\n")
}

fn describe_page_paths(outputs: &Outputs) -> Vec<String> {
    let mut lines = Vec::new();
    if let Some(pages) = &outputs.html {
        lines.push(format!("Pages for you: {}", pages.join("index.html").display()));
    }
    if let Some(pages) = &outputs.handout {
        lines.push(format!("Pages to hand out: {}", pages.join("students").display()));
        lines.push(format!("Who gets which page (for you only): {}", pages.join(HANDOUT_LIST).display()));
    }
    lines
}

/// How to resume the run.
fn resume_instructions(folder: &Path) -> String {
    format!("What is graded so far is kept in {}. To resume:\n\n    {}", folder.display(), repeated(true))
}

/// The command that is running, to be typed again.
fn repeated(resumes: bool) -> String {
    let args: Vec<String> = std::env::args_os().skip(1).map(shell::word).collect();
    let resume = if resumes && args.iter().all(|arg| arg != "--resume") { "--resume " } else { "" };
    format!("cargo xtask grade {resume}{}", args.join(" "))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::assignment::Plan;
    use crate::backend::ListedSubmission;
    use crate::fakes::{EXERCISES, submission};

    fn listed(name: &str) -> ListedSubmission {
        let submission = submission(name);
        let name = name.to_owned();
        ListedSubmission { name, read: Box::new(move || submission.clone()) }
    }

    fn class(names: &[&str]) -> Class {
        Class {
            name: "homework".to_owned(),
            submissions: names.iter().map(|name| listed(name)).collect(),
            exercises: EXERCISES.map(str::to_owned).to_vec(),
            plan: Plan::default(),
            assignment: String::new(),
            notes: Vec::new(),
        }
    }

    #[test]
    fn a_class_is_put_in_the_order_of_names() {
        let mut class = class(&["bob", "ada", "Zoë"]);
        assert_eq!(sort_by_name(&mut class).expect("they have different names"), ["Zoë", "ada", "bob"]);
        assert_eq!(class.submissions[0].name, "Zoë");
    }

    #[test]
    fn two_submissions_of_one_name_are_refused() {
        let text = sort_by_name(&mut class(&["ada", "bob", "ada"])).expect_err("who is who?").to_string();
        assert!(text.starts_with("Two submissions are called `ada`"), "{text}");
    }

    #[test]
    fn only_the_share_that_is_graded_is_read() {
        let mut class = class(&["a", "b", "c", "d"]);
        for listed in class.submissions.iter_mut().filter(|listed| "bd".contains(&listed.name)) {
            listed.read = Box::new(|| panic!("it is another share's"));
        }
        let share = read_share(&class, Some("1/2".parse().expect("it is a share")));
        assert_eq!(share.iter().map(|one| one.name.as_str()).collect::<Vec<_>>(), ["a", "c"]);
    }

    #[test]
    fn the_last_lines_say_where_the_pages_are_or_how_to_get_some() {
        let text = |outputs: Outputs| describe_output_paths(Path::new("a b"), &outputs);
        let next = "Other reports, without grading again: cargo xtask grade merge \"a b\" --html DIR";
        let change = "To change a mark (docs/grading/marks.md): a b/overrides.toml";
        assert_eq!(text(Outputs::default()), format!("Results: a b\n{change}\n{next}"));
        let both = Outputs { html: Some("p".into()), handout: Some("h".into()), ..Outputs::default() };
        let handout = "Pages to hand out: h/students\nWho gets which page (for you only): h/pages.csv";
        assert_eq!(text(both), format!("Results: a b\nPages for you: p/index.html\n{handout}\n{change}"));
    }
}
