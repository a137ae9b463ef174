//! Adds the learner's code to the page of a failure.

use std::collections::BTreeMap;
use std::fs;

use report::trail::CODE_SLOT;
use serde::Serialize;
use system::Failure;
use system::files::{cannot_write, write_if_changed};

use crate::copy::ProbedCopy;
use crate::listing::{Lister, Listing};
use crate::replay::{Probed, Replayed};

/// The listings of a page take at most this many bytes. The earliest steps go without.
const MAX_LISTED_BYTES: usize = 12_000_000;

/// What a page gets. `code.js` of the crate `render` documents the JSON.
#[derive(Serialize)]
struct PageCode<'a> {
    note: Option<&'a str>,
    files: Vec<PageFile<'a>>,
    panic_line: Option<usize>,
    steps: BTreeMap<usize, Listing>,
}

#[derive(Serialize)]
struct PageFile<'a> {
    name: &'a str,
    lines: Vec<&'a str>,
}

/// Fills the slot that the page of the `original` has for the code.
pub fn add_code(original: &Replayed, copy: &ProbedCopy, probed: &Probed) -> Result<(), Failure> {
    let page = &original.page;
    let panic_line = original.panic_line(copy);
    let mut code = PageCode { note: probed.note, files: Vec::new(), panic_line, steps: BTreeMap::new() };
    if let Some((map, recording)) = &probed.found {
        code.files.extend(copy.files.iter().map(|it| PageFile { name: &it.name, lines: it.text.lines().collect() }));
        let mut lister = Lister::new(copy, map, recording);
        let mut room_bytes = MAX_LISTED_BYTES;
        for (number, listing) in recording.steps.iter().rev().filter_map(|it| Some((it.number, lister.listing(it)?))) {
            let Some(left_bytes) = room_bytes.checked_sub(json(&listing).len()) else {
                code.note.get_or_insert("The run is long, so its earliest steps have no code.");
                break;
            };
            room_bytes = left_bytes;
            code.steps.insert(number, listing);
        }
    }
    let filled = CODE_SLOT.replace("null", &json(&code).replace('<', "\\u003c"));
    let written =
        fs::read_to_string(page).and_then(|html| write_if_changed(page, &html.replacen(CODE_SLOT, &filled, 1)));
    written.map(drop).map_err(|error| cannot_write(page, &error))
}

fn json(value: &impl Serialize) -> String {
    serde_json::to_string(value).expect("its keys are strings or numbers")
}
