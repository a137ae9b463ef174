//! The lecturer's marks, instructions and questions, from a TOML file.

mod question;

use std::collections::BTreeMap;
use std::path::Path;

use intake::{Limit, excerpt};
use problems::{Block, Edition, Kind};
use serde::Deserialize;
use system::Failure;
use system::settings::{self, Settings};
use toml::{Spanned, Value};

use crate::marks::Marks;
use crate::paper::Section;

use question::{Question, paragraphs, text_of};

const LIMIT: Limit = Limit { what: "a marking scheme", size_mib: 1 };

#[derive(Default)]
pub struct Scheme {
    /// The file as it was read, for the record.
    pub text: String,
    pub instructions: Vec<Block>,
    /// For the id of a kind, the marks of each of its parts.
    pub marks: BTreeMap<String, Vec<Marks>>,
    pub questions: Vec<Section>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Written {
    #[serde(default)]
    instructions: String,
    #[serde(default)]
    marks: BTreeMap<String, Spanned<Value>>,
    #[serde(default)]
    question: Vec<Spanned<Question>>,
}

impl Scheme {
    pub fn load(path: &Path, kinds: &[Kind], edition: Edition) -> Result<Scheme, Failure> {
        let text = spreadsheet::text::read(path, LIMIT).map_err(|refused| format!("{refused}."));
        text.and_then(|text| Scheme::parse(&text, kinds, edition)).map_err(|why| {
            Failure::new(format!("{} {why}\n\ndocs/sheets.md has an example of a file for --scheme.", path.display()))
        })
    }

    /// An error is the rest of a sentence that begins with the name of the file.
    pub fn parse(text: &str, kinds: &[Kind], edition: Edition) -> Result<Scheme, String> {
        let Settings { value, text } = settings::of_text::<Written>(text).map_err(|why| why.to_string())?;
        let at = |byte: usize, why: String| format!("can't be used: line {}: {why}.", settings::line_of(&text, byte));
        let mut marks = BTreeMap::new();
        for (id, written) in value.marks {
            let of_parts =
                marks_of_kind(&id, written.get_ref(), kinds, edition).map_err(|why| at(written.span().start, why))?;
            marks.insert(id, of_parts);
        }
        let section = |it: &Spanned<Question>| it.get_ref().section(&text).map_err(|why| at(it.span().start, why));
        let questions = value.question.iter().map(section).collect::<Result<_, _>>()?;
        Ok(Scheme { instructions: paragraphs(&value.instructions), marks, questions, text })
    }
}

fn marks_of_kind(id: &str, written: &Value, kinds: &[Kind], edition: Edition) -> Result<Vec<Marks>, String> {
    let Some(kind) = kinds.iter().find(|kind| kind.id == id) else {
        let ids = Vec::from_iter(kinds.iter().map(|kind| kind.id)).join(", ");
        return Err(format!("[marks] names `{}`, but the kinds of this sheet are {ids}", excerpt(id)));
    };
    // Within an edition, all problems of a kind have the same parts.
    let parts = kind.problem_in(edition, sim::Seed::new(0), sim::Seed::new(0)).0.questions.len();
    match written.as_array().filter(|list| list.len() == parts) {
        Some(list) => list.iter().map(|marks| text_of(marks).parse()).collect(),
        None => Err(format!("`{id}` has {parts} parts, so give the marks of each: {id} = {:?}", vec![2; parts])),
    }
}
