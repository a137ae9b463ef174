//! Where reports go: standard output, files, folders.

use std::collections::BTreeMap;
use std::env;
use std::fs;
use std::io::{self, IsTerminal};
use std::path::{Path, PathBuf};
use std::time::SystemTime;

use ::gradebook::table::BYTE_ORDER_MARK;
use course::{Context, Course, stub};
use similarity::{Exercise, Options, Similarities};
use system::files::write_privately;
use system::stdout::print;
use system::{Failure, wrap};

use super::replaced::{KeptTable, keep_if_marks_are_lost};
use crate::backend::ReportData;
use crate::cli::Outputs;
use crate::formats::autograder::{self, File};
use crate::formats::classroom50::{self, RunnerEnvironment};
use crate::formats::github::{self, Token};
use crate::formats::gradebook::{self, Worksheet};
use crate::formats::{csv, feedback, gradescope, json, junit, plain, table};
use crate::model::Graded;
use crate::pages::{Audience, HANDOUT_LIST, OtherStudents, SimilarSources, Site};
use crate::submissions::{short_list, shown};
use crate::work::{CompleteSubmission, Source};

/// The most columns a table takes on a terminal.
const COLUMNS: usize = 200;

/// Prints and writes what was asked for. Files come first, because the user sees what is printed last.
pub(super) fn publish(context: &Context, published: ReportData<'_>, outputs: &Outputs) -> Result<(), Failure> {
    let report = published.report;
    let similar = outputs.similar.then(|| find_similar(context, published.class));
    if let Some(path) = &outputs.csv {
        write_table(path, &format!("{BYTE_ORDER_MARK}{}", csv::write(report)))?;
    }
    if let Some(path) = &outputs.gradebook {
        let worksheet = outputs.worksheet.as_deref().map(Worksheet::load).transpose()?;
        let platform = published.class.iter().find_map(|one| Some(one.origin.as_ref()?.platform));
        let book = gradebook::write(report, platform, worksheet.as_ref(), SystemTime::now());
        write_table(path, &book.text)?;
        book.notes.iter().for_each(|note| eprintln!("{}: {note}", path.display()));
    }
    if let Some(path) = &outputs.junit {
        write(path, &junit::write(report))?;
    }
    // These options imply a single submission. If it could not be graded, no platform gets a score.
    let one = report.submissions.first();
    if let (Some(path), Some(graded)) = (&outputs.gradescope, one) {
        write(path, &gradescope::write(graded, published.plan.visibility))?;
    }
    if let (Some(path), Some(not_graded)) = (&outputs.gradescope, report.not_graded.first()) {
        write(path, &gradescope::write_without_score(not_graded))?;
    }
    if let (Some(path), Some(graded)) = (&outputs.classroom50, one) {
        write(path, &classroom50(graded)?)?;
    }
    if let Some(folder) = &outputs.html {
        write_html(folder, published, similar.as_ref())?;
    }
    if let Some(folder) = &outputs.handout {
        write_handout(folder, published)?;
    }
    if outputs.json {
        print(&json::write(report));
    } else if outputs.github
        && let Some(graded) = one
    {
        print_for_github(context, graded)?;
    } else {
        // A file or a program has room for every column.
        let width = if io::stdout().is_terminal() { wrap::terminal_columns(COLUMNS) } else { usize::MAX };
        print(&table::write(report, context.paint, width));
    }
    if let Some(similar) = &similar {
        print_similar(similar, outputs);
    }
    Ok(())
}

fn write(path: &Path, text: &str) -> Result<(), Failure> {
    write_privately(path, text.as_bytes()).map_err(|error| cannot_write(path, &error))
}

/// Writes a table of marks, without losing the marks of others that the file has.
fn write_table(path: &Path, table: &str) -> Result<(), Failure> {
    let kept = keep_if_marks_are_lost(path, table).map_err(|error| cannot_write(path, &error))?;
    if let Some(KeptTable { path: copy, names }) = kept {
        let names = short_list(names.iter().map(|name| shown(name)));
        eprintln!(
            "{}: it had marks that this report lacks ({names}), so it is kept as {}.",
            path.display(),
            copy.display()
        );
    }
    write(path, table)
}

fn cannot_write(path: &Path, error: &io::Error) -> Failure {
    Failure::new(format!(
        "{} can't be written: {error}.\n\nThe results are kept: `cargo xtask grade merge RESULTS` makes reports of them without \
         grading again.",
        path.display()
    ))
}

fn classroom50(graded: &Graded) -> Result<String, Failure> {
    let now = SystemTime::now();
    classroom50::write(graded, &RunnerEnvironment::from_process_environment()?, now, now)
}

/// Annotations and the log on standard output, the summary in the file that the runner names.
fn print_for_github(context: &Context, graded: &Graded) -> Result<(), Failure> {
    let token = Token::random().map_err(|error| Failure::new(error.to_string()))?;
    let workspace = env::var_os("GITHUB_WORKSPACE").map_or_else(|| context.root.clone(), PathBuf::from);
    print(&github::log(graded, |exercise| file_in(&workspace, &context.course, exercise), &token));
    if let Some(path) = env::var_os("GITHUB_STEP_SUMMARY").filter(|path| !path.is_empty()) {
        let path = Path::new(&path);
        let there = fs::read(path).unwrap_or_default();
        let summary = github::summary(graded, github::SUMMARY_BYTES.saturating_sub(there.len()));
        let append = fs::File::options().append(true).create(true).open(path);
        let appended = append.and_then(|mut file| io::Write::write_all(&mut file, summary.as_bytes()));
        appended.map_err(|error| cannot_write(path, &error))?;
    }
    Ok(())
}

/// Where the file of an exercise is in a repository, if the repository is one of this course. GitHub shows an annotation beside
/// the code only if the path is right.
fn file_in(workspace: &Path, course: &Course, exercise: &str) -> Option<String> {
    let (chapter, _) = course.exercise(exercise)?;
    let path = format!("exercises/{}/src/{exercise}.rs", chapter.dir);
    workspace.join(&path).is_file().then_some(path)
}

fn write_html(folder: &Path, published: ReportData<'_>, similar: Option<&Similarities>) -> Result<(), Failure> {
    let texts: BTreeMap<(&str, &str), String> = texts(published.class).collect();
    let source = |name: &str, exercise: &str| texts.get(&(name, exercise)).cloned();
    let mut site = Site::new(published.report, Audience::Instructor).with_code(published.class);
    if let Some(found) = similar {
        site = site.with_similar(SimilarSources { found, source: &source });
    }
    write_pages(&site, folder, published.others)
}

/// Writes pages in place of those of earlier reports.
fn write_pages(site: &Site, folder: &Path, others: &OtherStudents) -> Result<(), Failure> {
    let swept = site.replace_pages(folder, others).map_err(|error| cannot_write(folder, &error))?;
    swept.notes().iter().for_each(|note| eprintln!("{}: {note}", folder.display()));
    Ok(())
}

/// Writes the pages for students.
fn write_handout(folder: &Path, published: ReportData<'_>) -> Result<(), Failure> {
    let ReportData { plan, class, report, others } = published;
    let site = Site::new(report, Audience::Learner).with_code(class).with_visibility(plan.visibility);
    write_pages(&site, folder, others)?;
    if let Some(feedback) = feedback::write(report, |graded| site.student(graded)) {
        let path = folder.join(feedback::FILE);
        write_privately(&path, &feedback.zip).map_err(|error| cannot_write(&path, &error))?;
        feedback.notes.iter().for_each(|note| eprintln!("{}: {note}", path.display()));
    }
    write(&folder.join(HANDOUT_LIST), &site.list())
}

/// Submission, exercise and text of everything that has a text, modules included.
fn texts(class: &[CompleteSubmission]) -> impl Iterator<Item = ((&str, &str), String)> {
    class.iter().flat_map(|whole| &whole.parts).filter_map(|part| match &part.source {
        Source::Text(code) => Some(((part.submission.as_str(), part.exercise.as_str()), code.joined())),
        Source::Missing | Source::Refused(_) => None,
    })
}

/// Finds similar submissions, ignoring the stubs that everybody was given.
fn find_similar(context: &Context, class: &[CompleteSubmission]) -> Similarities {
    let texts: Vec<_> = texts(class).collect();
    let mut exercises = Vec::new();
    for chapter in &context.course.chapters {
        // Layers are compared under their own exercises.
        for exercise in chapter.exercises.iter().filter(|exercise| exercise.has_a_file()) {
            let stub = fs::read_to_string(stub::path(&context.root, &chapter.id, &exercise.id)).ok();
            let sources =
                texts.iter().filter(|((_, id), _)| *id == exercise.id).map(|((name, _), text)| (*name, text.as_str()));
            exercises.push((exercise.id.as_str(), stub, sources.collect::<Vec<_>>()));
        }
    }
    let exercises: Vec<Exercise<'_>> = exercises
        .iter()
        .map(|(id, stub, sources)| Exercise {
            id,
            given: stub.as_deref().into_iter().collect(),
            sources: sources.clone(),
        })
        .collect();
    similarity::compare(&exercises, &Options::default())
}

/// Prints the similar pairs for a person. With JSON output, they go where they don't disturb it.
fn print_similar(similar: &Similarities, outputs: &Outputs) {
    let text = describe_similar(similar, outputs.html.as_deref());
    if outputs.json {
        eprint!("{text}");
    } else {
        print(&text);
    }
}

/// The most similar pairs, one per line, and where to find the others.
fn describe_similar(similar: &Similarities, pages: Option<&Path>) -> String {
    /// How many pairs are listed on a terminal. More would push the table off the screen.
    const MAX_LISTED_PAIRS: usize = 20;
    if similar.pairs.is_empty() {
        return "\nNo two submissions are alike.\n".to_owned();
    }
    let mut text = "\nAlike, for whatever reason:\n\n".to_owned();
    for pair in similar.pairs.iter().take(MAX_LISTED_PAIRS) {
        let exercises = pair.exercises.iter().map(|alike| format!("{} {:.0} %", alike.exercise, alike.share() * 100.0));
        let exercises: Vec<String> = exercises.collect();
        text.push_str(&format!(
            "{} and {}: {}\n",
            plain::line(&pair.one),
            plain::line(&pair.other),
            exercises.join(", ")
        ));
    }
    if let more @ 1.. = similar.pairs.len().saturating_sub(MAX_LISTED_PAIRS) + similar.more {
        text.push_str(&format!("and {more} more, none of them more alike than these\n"));
    }
    match pages {
        Some(folder) => text.push_str(&format!("\nSide by side: {}\n", folder.join("similar/index.html").display())),
        None => text.push_str("\n--html DIR shows them side by side.\n"),
    }
    text
}

/// Writes a folder that did not exist, or was empty, and a zip with the same contents beside it.
pub(super) fn folder(folder: &Path, files: &[File]) -> Result<(), Failure> {
    if fs::read_dir(folder).is_ok_and(|mut entries| entries.next().is_some()) {
        return Err(Failure::new(format!(
            "{} is not empty.\n\nName a folder that does not exist yet.",
            folder.display()
        )));
    }
    let cannot_write = |path: &Path, error: &io::Error| {
        Failure::new(format!("{} can't be written: {error}.\n\nName another folder.", path.display()))
    };
    for file in files {
        let path = folder.join(&file.path);
        write_privately(&path, &file.contents).map_err(|error| cannot_write(&path, &error))?;
        #[cfg(unix)]
        if file.executable {
            let mode = std::os::unix::fs::PermissionsExt::from_mode(0o700);
            fs::set_permissions(&path, mode).map_err(|error| cannot_write(&path, &error))?;
        }
    }
    let zip = folder.with_extension("zip");
    write_privately(&zip, &autograder::zip(files)).map_err(|error| cannot_write(&zip, &error))
}

#[cfg(test)]
mod tests {
    use testkit::Scratch;

    use super::*;
    use crate::formats::fixture;
    use crate::model::{Origin, Platform, Student};
    use similarity::{Alike, Pair, Share};

    fn hand_out(folder: &Path, report: &crate::model::ClassReport) {
        let published = ReportData { plan: &Default::default(), class: &[], report, others: &OtherStudents::Unknown };
        write_handout(folder, published).expect("the folder is writable");
    }

    #[test]
    fn what_is_handed_out_has_no_page_of_the_class() {
        let scratch = Scratch::new("handout");
        let report = fixture::class();
        hand_out(&scratch.0, &report);
        let names = |folder: &Path| fs::read_dir(folder).expect("it is there").count();
        assert_eq!((names(&scratch.0), names(&scratch.0.join("students"))), (2, report.submissions.len()));
    }

    #[test]
    fn a_list_beside_the_pages_says_who_gets_which() {
        let scratch = Scratch::new("handout-list");
        let mut report = fixture::class();
        let student = |name: &str| Student {
            name: name.to_owned(),
            id: Some("7".to_owned()),
            email: Some(format!("{name}@x.org")),
        };
        let students = vec![student("ada"), student("=bob")];
        report.submissions[4].origin = Some(Origin {
            platform: Platform::Gradescope,
            students,
            late: None,
            handed_in: None,
            tagged: None,
            due: None,
            extended_to: None,
        });
        hand_out(&scratch.0, &report);
        let mut list = ::csv::Reader::from_path(scratch.0.join(HANDOUT_LIST)).expect("there is a list");
        assert_eq!(list.headers().expect("it has some"), vec!["submission", "student", "id", "email", "page"]);
        let rows: Vec<_> = list.records().map(|row| row.expect("rows are even")).collect();
        assert_eq!(rows.len(), 6, "each member of a group has a row");
        for (row, at) in rows.iter().zip([0, 1, 2, 3, 4, 4]) {
            let graded = &report.submissions[at];
            assert_eq!(row[0].strip_prefix('\'').unwrap_or(&row[0]), graded.name);
            let page = fs::read_to_string(scratch.0.join(&row[4])).expect("the page is there");
            assert!(page.starts_with(&Site::new(&report, Audience::Learner).student(graded)));
        }
        assert_eq!((&rows[4][3], &rows[5][1], &rows[5][2]), ("ada@x.org", "'=bob", "7"));
    }

    #[test]
    fn an_annotation_names_the_file_as_it_lies_in_the_repository() {
        let scratch = Scratch::new("workspace");
        let course = crate::tests::course();
        assert_eq!(file_in(&scratch.0, &course, "third"), None);
        scratch.write("exercises/ch02-two/src/third.rs", "");
        assert_eq!(file_in(&scratch.0, &course, "third").as_deref(), Some("exercises/ch02-two/src/third.rs"));
        assert_eq!(file_in(&scratch.0, &course, "fourth"), None);
    }

    #[test]
    fn of_many_similar_pairs_a_terminal_gets_the_first_and_the_way_to_the_others() {
        let share = Share { fingerprints: 9, share: 1.0 };
        let exercise = "raft".to_owned();
        let regions = Vec::new();
        let alike = Alike { exercise, shared: 9, one: share, other: share, longest_run: 40, regions };
        let pair = |place| Pair { one: format!("a{place}"), other: "b".to_owned(), exercises: vec![alike.clone()] };
        let found = |count: usize| Similarities { pairs: (0..count).map(pair).collect(), ..Similarities::default() };
        let message = describe_similar(&found(23), Some(Path::new("p")));
        assert!(message.contains("a19 and b: raft 100 %\nand 3 more, none") && !message.contains("a20"), "{message}");
        assert!(message.ends_with("Side by side: p/similar/index.html\n"), "{message}");
        assert!(!describe_similar(&found(20), None).contains(" more, "));
        assert_eq!(describe_similar(&found(0), None), "\nNo two submissions are alike.\n");
    }
}
