//! What a sheet's folder keeps for marking: all that is needed to draw the papers again.

use std::path::Path;

use intake::Limit;
use problems::{Answer, KINDS, Kind};
use serde::{Deserialize, Serialize};
use system::Failure;

use crate::paper::Paper;
use crate::scheme::Scheme;
use crate::seed::Seed;
use crate::sheet::{MAX_COUNT, Sheet};
use crate::students::Student;

pub const FILE: &str = "sheet.json";

const VERSION: u32 = 1;
const LIMIT: Limit = Limit { what: "the record of a sheet", size_mib: 64 };

#[derive(Deserialize)]
struct Versioned {
    version: u32,
}

#[derive(Serialize, Deserialize)]
struct Record {
    version: u32,
    title: String,
    seed: String,
    kinds: Vec<String>,
    count: usize,
    scheme: String,
    /// Shows that the papers that are drawn again have the answers and the marks of those that were printed.
    digest: String,
    students: Vec<Student>,
}

pub fn text(sheet: &Sheet, papers: &[Paper]) -> String {
    let record = Record {
        version: VERSION,
        title: sheet.title.clone(),
        seed: sheet.seed.to_string(),
        kinds: sheet.kinds.iter().map(|kind| kind.id.to_owned()).collect(),
        count: sheet.count,
        scheme: sheet.scheme.text.clone(),
        digest: digest(sheet, papers),
        students: papers.iter().filter_map(|paper| paper.student.clone()).collect(),
    };
    serde_json::to_string_pretty(&record).expect("a record has only texts and numbers") + "\n"
}

/// The sheet that was written to this folder, and its papers.
pub fn load(folder: &Path) -> Result<(Sheet, Vec<Paper>), Failure> {
    let path = folder.join(FILE);
    let text = intake::read(&path, LIMIT).map_err(|refused| format!("{refused}."));
    text.and_then(|text| draw_again(&text)).map_err(|why| {
        Failure::new(format!(
            "{} {why}\n\n`cargo xtask sheet mark DIR TABLE` needs the folder to which the sheet was written. If that has \
             no usable {FILE},\nrun the command on the first page of answers.html with a new folder for --out, and mark \
             that folder.",
            path.display()
        ))
    })
}

/// An error is the rest of a sentence that begins with the name of the file.
fn draw_again(text: &str) -> Result<(Sheet, Vec<Paper>), String> {
    const LATER: &str = "was written by a later version of the course. Mark it with that version.";
    let damaged = |why: &dyn std::fmt::Display| format!("is damaged: {}.", intake::excerpt(&why.to_string()));
    if serde_json::from_str::<Versioned>(text).map_err(|why| damaged(&why))?.version > VERSION {
        return Err(LATER.to_owned());
    }
    let record: Record = serde_json::from_str(text).map_err(|why| damaged(&why))?;
    let kind = |id: &String| KINDS.iter().copied().find(|kind| kind.id == id);
    let kinds: Vec<Kind> = record.kinds.iter().map(kind).collect::<Option<_>>().ok_or(LATER)?;
    if !(1..=MAX_COUNT).contains(&record.count) {
        return Err(damaged(&"its count is out of range"));
    }
    let seed: Seed = record.seed.parse().map_err(|why| damaged(&why))?;
    let scheme = Scheme::parse(&record.scheme, &kinds, seed.edition())?;
    let sheet = Sheet { title: record.title, seed, kinds, count: record.count, scheme };
    let papers = sheet.papers(&record.students);
    if digest(&sheet, &papers) != record.digest {
        return Err("gives other answers or marks than when it was written. It may have been edited.".to_owned());
    }
    Ok((sheet, papers))
}

/// It covers no words, because a later version may word a problem differently.
fn digest(sheet: &Sheet, papers: &[Paper]) -> String {
    let values = |answer: &Answer| match answer {
        Answer::YesNo(is_yes) => vec![i64::from(*is_yes)],
        Answer::Number { scaled, places, .. } => vec![*scaled, i64::from(*places)],
        Answer::Numbers(numbers) => numbers.clone(),
        Answer::OneOf { correct, .. } => vec![*correct as i64],
        Answer::SomeOf(options) => options.iter().map(|(_, applies)| i64::from(*applies)).collect(),
    };
    let parts = papers.iter().flat_map(Paper::parts);
    let all = Vec::from_iter(parts.map(|(_, part)| (part.marks.to_string(), part.answer.as_ref().map(values))));
    format!("{:016x}", sheet.seed.derive(&[&serde_json::json!(all).to_string()]))
}
