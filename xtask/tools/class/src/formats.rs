//! What a graded class looks like to people and to their tools.
//!
//! | module | who reads it | how much of the class |
//! |---|---|---|
//! | [`table`] | an instructor, on a terminal | all |
//! | [`json`] | programs: `faultlines/grade/v1` | all |
//! | [`csv`] | scripts and spreadsheets | all |
//! | [`gradebook`] | the platform that the class came from | all |
//! | [`feedback`] | Moodle: the pages for students, in a zip | all |
//! | [`junit`] | build servers | all |
//! | [`gradescope`] | Gradescope: `results.json` | one submission |
//! | [`autograder`] | Gradescope: the folder that makes it grade | none, it comes before |
//! | [`classroom50`] | Classroom 50: `result.json` | one submission |
//! | [`github`] | GitHub Actions: annotations, log, step summary | one submission |
//!
//! Each format is a pure function from the report to text; the caller decides where the text goes. So each can be
//! tested with its consumer: a schema, a parser, the runner's own rules.
//!
//! [`items`] presents a submission to tools that know only tests.
//!
//! Nearly all text here comes from somebody who may want to harm the reader's tools: names, what their code printed,
//! what the compiler quotes of it. [`plain`] removes what no reader needs. Each module then escapes for its own reader,
//! in one place, and its test reads the hostile class back.

pub mod autograder;
pub mod classroom50;
pub mod csv;
pub mod feedback;
pub mod github;
pub mod gradebook;
pub mod gradescope;
pub mod items;
pub mod json;
pub mod junit;
pub mod table;

pub use crate::plain;

#[cfg(test)]
pub(crate) mod fixture;

#[cfg(test)]
mod tests {
    use super::*;
    use crate::model::{ClassReport, NotGraded};
    use crate::pages::{Audience, Site};

    #[test]
    fn a_submission_that_could_not_be_graded_is_in_every_report_and_has_no_score_in_any() {
        let reasons = vec!["raft: no process could be started".to_owned()];
        let not_graded = vec![NotGraded { name: "ada".to_owned(), reasons }];
        for class in [fixture::class(), ClassReport::new(None, Vec::new())] {
            let report = ClassReport { not_graded: not_graded.clone(), ..class };
            let table = table::write(&report, system::Paint::plain(), 100);
            assert!(table.lines().any(|line| line.starts_with("ada ") && line.ends_with(" not graded")), "{table}");
            assert!(table.ends_with("\nada is not graded: raft: no process could be started\n"), "{table}");
            let csv = csv::write(&report);
            assert!(csv.lines().last().is_some_and(|line| line.starts_with("ada,,,not_graded")), "{csv}");
            let junit = junit::write(&report);
            assert!(junit.contains("type=\"not_graded\"") && junit.contains("errors=\"1\""), "{junit}");
            assert!(json::write(&report).contains(r#""not_graded":[{"name":"ada","reasons":["raft: no process"#));
            let page = Site::new(&report, Audience::Instructor).pages().next().expect("there is a page of the class");
            assert!(
                page.html.contains("1 submission not graded.") && page.html.contains("no process could be started")
            );
        }
    }
}
