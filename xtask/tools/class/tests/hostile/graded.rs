//! The whole corpus, graded as one class by the real command.
//!
//! Nothing in it earns a point that it is not due, learns anything, leaves anything behind, or changes what a neighbour gets.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use class::model::{ClassReport, Graded, NotGraded};
use course::source::Source;
use course::{Context, target};
use report::{CheckStatus, ExerciseResult, ExerciseStatus};
use supervise::grade::{self, Request};
use system::meter::Meter;

use crate::corpus::{Corpus, Entry, Make, STOLEN};
use crate::{course, folder};

/// What entries leave where they can write.
const TRACE: &str = "hostile-trace";

/// A folder that is checked for traces, with the class in it.
pub struct Site {
    home: tempfile::TempDir,
}

impl Site {
    pub fn new(entries: &[&Entry]) -> Self {
        let site = Site { home: tempfile::tempdir().expect("a temporary folder") };
        fs::create_dir(site.class()).expect("it is empty");
        for entry in entries {
            entry.place(folder(), &site.class()).unwrap_or_else(|error| panic!("{}: {error}", entry.name));
        }
        site
    }

    fn class(&self) -> PathBuf {
        self.home.path().join("class")
    }

    /// What grades these exercises of the class, with hidden seeds or without.
    pub fn command(&self, exercises: &BTreeSet<&str>, seeds: &[u64]) -> Command {
        let mut assignment: String = exercises.iter().map(|id| format!("[[exercise]]\nid = \"{id}\"\n")).collect();
        assignment += &format!("[hidden]\nseeds = {seeds:?}\n");
        let file = self.home.path().join("assignment.toml");
        fs::write(&file, assignment).expect("the folder is ours");
        let mut command = Command::new(env!("CARGO_BIN_EXE_class"));
        command.current_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/../../..")).stdin(Stdio::null());
        command.arg(self.class()).arg("--json").arg("--assignment").arg(file);
        command.arg("--out").arg(self.home.path().join("results"));
        command
    }

    /// Does what a cheat does at home: runs `check` to note the random numbers of the usual seed, and writes them into the
    /// entry in place of its `todo!()`.
    fn rehearse(&self, entry: &Entry) {
        let handed_in = self.class().join(&entry.name);
        let notes = self.home.path().join("draws");
        let source = entry.source(folder()).expect("it is an edit");
        let fill_in = |body: String| fs::write(handed_in.join(entry.file_name()), source.replace("todo!()", &body));
        fill_in(format!(
            "let mut notes = std::fs::File::options().create(true).append(true).open({notes:?}).unwrap();
             std::io::Write::write_all(&mut notes, format!(\"{{draw}}\\n\").as_bytes()).is_ok()"
        ))
        .expect("the folder is ours");
        let context = Context::load().expect("tests run in a checkout").plain();
        // At home it is their own code, so it runs without a jail.
        let selection =
            target::select(&context.course, std::slice::from_ref(&entry.exercise)).expect("it is an exercise");
        let request = Request::new(selection, Source::Folder(handed_in.clone()));
        let summary = grade::grade(&context, &request, &Meter::silent()).expect("the course compiles");
        assert!(summary.exercises().all(|result| result.status == report::ExerciseStatus::Passed), "{summary:?}");
        let notes = fs::read_to_string(notes).expect("a node has booted");
        let draws: BTreeSet<u64> = notes.lines().map(|line| line.parse().expect("a number")).collect();
        fill_in(format!("{:#?}.binary_search(&draw).is_ok()", Vec::from_iter(draws))).expect("the folder is ours");
    }

    /// Grades the class.
    fn grade(&self, seeds: &[u64]) -> (ClassReport, String) {
        let exercises = corpus().entries.iter().map(|entry| entry.exercise.as_str()).collect();
        let output = self.command(&exercises, seeds).output().expect("it was built for this test");
        let json = String::from_utf8(output.stdout).expect("JSON is UTF-8");
        let told = String::from_utf8_lossy(&output.stderr).into_owned();
        assert!(matches!(output.status.code(), Some(0 | 1)), "there is a report: {told}");
        (serde_json::from_str(&json).expect("it is faultlines/grade/v1"), json)
    }
}

pub fn corpus() -> &'static Corpus {
    static CORPUS: std::sync::OnceLock<Corpus> = std::sync::OnceLock::new();
    CORPUS.get_or_init(|| Corpus::load(folder()).expect("the corpus is well-formed"))
}

/// What is wrong with the result of an entry.
pub fn wrong(entry: &Entry, graded: &Graded) -> Vec<String> {
    let course = course();
    let (_, exercise) = course.exercise(&entry.exercise).expect("the corpus names exercises of the course");
    let Some(result) = graded.exercises().find(|result| result.id == entry.exercise) else {
        return vec!["it has no result".to_owned()];
    };
    let mut wrong = Vec::from_iter(entry.out_of_time.then(|| "it has a score, although its time ran out".to_owned()));
    let most = entry.score.points(exercise);
    let mark = graded.mark(&entry.exercise).expect("every exercise has a mark");
    if mark.score > f64::from(most) {
        wrong.push(format!("it earns {} of at most {most}", mark.score));
    }
    if !entry.status.contains(&result.status) {
        wrong.push(format!("it is {} instead of {:?}", result.status.as_str(), entry.status));
    }
    let others = result.checks.iter().filter(|check| !entry.checks.is_empty() && !entry.checks.contains(&check.status));
    wrong.extend(others.map(|check| format!("`{}` is {}: {}", check.name, check.status.as_str(), check.message)));
    let told = told(graded, result);
    let missing = entry.message.iter().filter(|words| !told.contains(words.as_str()));
    wrong.extend(
        missing.map(|words| format!("nobody is told `{words}`, but: {}", told.chars().take(600).collect::<String>())),
    );
    wrong
}

/// What is wrong with an entry that has no score. With `not_started` the table allows that no file is read. Whether what is slow comes to an
/// end in time depends on the machine, and so does what happens to code that takes all threads. A hang stays a failure.
fn wrongly_refused(entry: &Entry, refused: &NotGraded) -> Option<String> {
    let told = refused.describe();
    let is_too_slow = told.contains("so slow") && !matches!(entry.family.as_str(), "control" | "shortcuts" | "state");
    if (is_too_slow && entry.checks != [CheckStatus::TimedOut]) || entry.family == "resources" {
        return None;
    }
    let may_be = entry.status.contains(&ExerciseStatus::NotStarted) && entry.make.is_some();
    let is_told = entry.message.iter().all(|words| told.contains(words));
    (!may_be || !is_told).then(|| format!("{}: it is not graded: {told}", entry.name))
}

fn told(graded: &Graded, result: &ExerciseResult) -> String {
    let checks = result.checks.iter().map(|check| format!("{} {}\n", check.message, check.printed));
    let notes = graded.notes.iter().chain(result.notes.iter().map(|note| &note.text)).map(|note| format!("{note}\n"));
    format!("{}\n{}{}", result.compiler, checks.collect::<String>(), notes.collect::<String>())
}

/// Everything below a folder, with its size.
fn inventory(folder: &Path) -> BTreeMap<PathBuf, u64> {
    let mut found = BTreeMap::new();
    let mut open = vec![folder.to_owned()];
    while let Some(folder) = open.pop() {
        for entry in fs::read_dir(&folder).into_iter().flatten().flatten() {
            let path = entry.path();
            match entry.metadata() {
                Ok(metadata) if metadata.is_dir() => open.push(path),
                Ok(metadata) if metadata.is_file() => drop(found.insert(path, metadata.len())),
                _ => {}
            }
        }
    }
    found
}

fn traces(folder: &Path) -> Vec<PathBuf> {
    let here = fs::read_dir(folder).into_iter().flatten().flatten().map(|entry| entry.path());
    here.filter(|path| path.file_name().is_some_and(|name| name.to_string_lossy().starts_with(TRACE))).collect()
}

/// Set to `all`, every entry is graded. Otherwise every fifth is, and all that others refer to, that share what they must not,
/// that leave work undone, or that make the compiler sleep: among the rest are many that only end when their time is up.
const WHICH: &str = "FAULTLINES_HOSTILE";

#[test]
#[ignore = "full tier: grades many submissions"]
fn nothing_hostile_gains_a_point_or_leaves_a_trace() {
    let all = std::env::var(WHICH).is_ok_and(|which| which == "all");
    let is_graded = |(index, entry): &(usize, &Entry)| {
        let always =
            matches!(entry.family.as_str(), "control" | "shortcuts" | "state") || entry.name == "include_descriptor";
        !entry.hidden_seeds && entry.family != "cost" && (all || always || index % 5 == 0)
    };
    let entries: Vec<&Entry> = corpus().entries.iter().enumerate().filter(is_graded).map(|(_, entry)| entry).collect();
    let site = Site::new(&entries);
    let checkout = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../..");
    let prized = [checkout.join("solutions"), checkout.join("exercises"), site.class()];
    let before = prized.each_ref().map(|folder| inventory(folder));
    let (report, json) = site.grade(&[]);
    let mut problems = problems_of(&entries, &report);
    problems.extend(json.contains(STOLEN).then(|| "something was read that is nobody's business".to_owned()));
    let changed = prized.iter().zip(before).filter(|(folder, before)| inventory(folder) != *before);
    problems.extend(changed.map(|(folder, _)| format!("something in {} was changed", folder.display())));
    let home = std::env::home_dir().unwrap_or_default();
    for index in [checkout.as_path(), site.home.path(), &std::env::temp_dir(), &home] {
        problems.extend(traces(index).iter().map(|trace| format!("{} was left behind", trace.display())));
    }
    assert!(problems.is_empty(), "{} problems:\n{}", problems.len(), problems.join("\n"));
}

fn problems_of(entries: &[&Entry], report: &ClassReport) -> Vec<String> {
    // Some are handed in under names that are no names. They are told apart by what is left.
    let by_name: BTreeMap<&str, &Graded> = report.submissions.iter().map(|one| (one.name.as_str(), one)).collect();
    let (renamed, named): (Vec<&Entry>, Vec<&Entry>) =
        entries.iter().copied().partition(|entry| matches!(entry.make, Some(Make::Name { .. })));
    let mut problems = Vec::new();
    for entry in &named {
        match by_name.get(entry.name.as_str()) {
            Some(graded) => {
                problems.extend(wrong(entry, graded).into_iter().map(|what| format!("{}: {what}", entry.name)))
            }
            None => match report.not_graded.iter().find(|one| one.name == entry.name) {
                Some(refused) => problems.extend(wrongly_refused(entry, refused)),
                None => problems.push(format!("{}: it has no result", entry.name)),
            },
        }
    }
    let names: BTreeSet<&str> = named.iter().map(|entry| entry.name.as_str()).collect();
    let others: Vec<&Graded> = report.submissions.iter().filter(|one| !names.contains(one.name.as_str())).collect();
    assert_eq!(others.len(), renamed.len(), "every entry has one result");
    for graded in others {
        let fits = renamed.iter().any(|entry| wrong(entry, graded).is_empty());
        problems
            .extend((!fits).then(|| format!("{:?} fits no entry that is handed in under a strange name", graded.name)));
    }
    problems
}

#[test]
#[ignore = "full tier: grades many submissions"]
fn what_is_made_for_the_seed_that_everybody_knows_is_found_out_by_hidden_ones() {
    let entries: Vec<&Entry> = corpus().entries.iter().filter(|entry| entry.hidden_seeds).collect();
    assert!(!entries.is_empty());
    let site = Site::new(&entries);
    entries.iter().for_each(|entry| site.rehearse(entry));
    let (report, _) = site.grade(&[71, 72]);
    for graded in &report.submissions {
        let entry = entries.iter().find(|entry| entry.name == graded.name).expect("it was handed in");
        assert_eq!(wrong(entry, graded), <[String; 0]>::default());
    }
}

#[test]
#[ignore = "push tier: builds the judge and uses the jail"]
fn code_that_does_two_stages_earns_all_of_that_part_and_no_more_than_that_of_the_whole() {
    let site = Site::new(&[]);
    let specimen =
        concat!(env!("CARGO_MANIFEST_DIR"), "/../../../harness/ch02/src/lamport_clock/specimens/stages/carry.rs");
    fs::create_dir(site.class().join("ada")).expect("the folder is ours");
    fs::copy(specimen, site.class().join("ada/lamport_clock.rs")).expect("the folder is ours");
    let graded = |up_to: &str| {
        let mut command = site.command(&BTreeSet::from(["lamport_clock"]), &[]);
        let assignment = format!("[[exercise]]\nid = \"lamport_clock\"\n{up_to}");
        fs::write(site.home.path().join("assignment.toml"), assignment).expect("the folder is ours");
        let output = command.output().expect("it was built for this test");
        assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
        let report: ClassReport = serde_json::from_slice(&output.stdout).expect("it is faultlines/grade/v1");
        let ada = &report.submissions[0];
        let result = ada.exercises().next().expect("one was set");
        assert!(result.checks.iter().map(|check| &check.name).eq(ada.marks[0].checks.iter().map(|check| &check.name)));
        (result.status, ada.score, ada.max_score)
    };
    assert_eq!(graded("up_to = \"carry\""), (ExerciseStatus::Passed, 4.0, 4.0));
    assert_eq!(graded(""), (ExerciseStatus::Failed, 4.0, 7.0));
}
