//! The stored results of a class that nobody taught.
//!
//! Whatever is handled student by student is a fixed part of the class: failures, late work, overrides, and submissions
//! without code. So any of them shows in the ratio if it costs more than its share.

use std::error::Error;
use std::fs;
use std::path::{Path, PathBuf};

use class::assignment::{AssignedExercise, Assignment, Plan};
use class::model::{Origin, Platform, Student, Trust};
use class::overrides;
use class::partition::Partition;
use class::run::VerdictSink;
use class::store::{self, Entry, Header, Identity, LockedFolder};
use class::work::{Source, Verdict, VerdictRecord};
use course::Course;
use report::{CheckResult, CheckStatus};

use crate::a_class;

const SHARES: usize = 4;

const HOMEWORK: &str = "title = \"Homework 3\"\n\
    [[exercise]]\nid = \"flaky_rpc\"\n[[exercise]]\nid = \"lamport_clock\"\n\
    [hidden]\nseeds = [7]\n\
    [late]\ndue = 2026-11-20T00:00:00Z\npercent_per_day = 10\n";

/// The folders of results of a class.
pub fn shares(folder: &Path) -> impl Iterator<Item = PathBuf> {
    (1..=SHARES).map(move |share| folder.join(format!("share-{share}")))
}

/// Stores the results of a class of that size, as if several machines had graded it.
pub fn store(folder: &Path, size: usize, course: &Course) -> Result<(), Box<dyn Error>> {
    let assignment = Assignment::parse("homework.toml", HOMEWORK, course)?;
    for (share, folder) in (1..).zip(shares(folder)) {
        let partition: Partition = format!("{share}/{SHARES}").parse()?;
        let students: Vec<usize> = (0..size).filter(|student| partition.takes(*student)).collect();
        let header = Header {
            schema: store::SCHEMA.to_owned(),
            identity: Identity {
                course: String::new(),
                assignment: assignment.fingerprint(),
                seed: None,
                jailed: true,
            },
            plan: Plan::of(&assignment),
            exercises: assignment.exercises.iter().map(|set| set.id.clone()).collect(),
            partition: Some(partition),
            class: (0..size).map(name).collect(),
            submissions: students.iter().copied().map(entry).collect(),
        };
        let (store, _) = LockedFolder::take(&folder, false)?.begin(header, &[])?;
        for student in &students {
            assignment.exercises.iter().try_for_each(|set| store.keep(&part(*student, set)))?;
        }
        store.finish(&[])?;
        let decided: String = students.iter().filter(|student| student.is_multiple_of(10)).map(decision).collect();
        fs::write(overrides::path_for(&folder), decided)?;
    }
    Ok(())
}

fn name(student: usize) -> String {
    format!("student-{student:06}")
}

fn entry(student: usize) -> Entry {
    let students = vec![Student { name: name(student), id: Some(student.to_string()), email: None }];
    let handed_in = Some(format!("2026-11-{}T10:00:00Z", 15 + student % 7));
    let origin = Origin {
        platform: Platform::Gradescope,
        students,
        late: None,
        handed_in,
        tagged: None,
        due: None,
        extended_to: None,
    };
    Entry { name: name(student), origin: Some(origin), notes: Vec::new() }
}

fn decision(student: &usize) -> String {
    format!(
        "[[override]]\nstudent = \"{}\"\nexercise = \"flaky_rpc\"\npoints = 1\nreason = \"Read.\"\n",
        name(*student)
    )
}

fn part(student: usize, set: &AssignedExercise) -> VerdictRecord {
    let line = |number| format!("fn step_{number}(clock: u64) -> u64 {{ clock.max({student}) + {number} }}\n");
    let source = if student % 10 == 5 { Source::Missing } else { Source::text((0..100).map(line).collect::<String>()) };
    let checks = set.checks.iter().enumerate().map(|(index, check)| match (student + index) % 8 {
        0 => a_class::broken(&check.name),
        _ => CheckResult::new(&check.name, CheckStatus::Holds, ""),
    });
    let result = a_class::exercise(&set.id, &set.id, checks.collect(), String::new());
    let verdict = Verdict::new(Trust::Isolated, vec![result; 2]);
    VerdictRecord { submission: name(student), exercise: set.id.clone(), source, verdict }
}
