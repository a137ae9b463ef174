//! `sheet --bank`: many variants of each problem, from which Moodle or Canvas draws one and marks it.
//!
//! - [`pools`]: the variants.
//! - [`markup`]: their text and figures, as both platforms take them.
//! - [`spellings`]: the ways to type an answer, for a field that compares text.
//! - [`emoticons`]: keeps Moodle from turning text into pictures.
//! - [`cloze`], [`moodle`]: Moodle's fields, and its XML.
//! - [`blanks`], [`canvas`]: the blanks of Canvas, and its package of QTI 1.2.

mod blanks;
mod canvas;
mod cloze;
mod emoticons;
mod markup;
mod moodle;
mod pools;
mod spellings;

use std::path::{Path, PathBuf};

use system::Failure;

use crate::folder::{self, File};
use crate::sheet::Sheet;

use pools::Bank;

const MOODLE: &str = "moodle.xml";
const CANVAS: &str = "canvas.zip";
const SEED: &str = "seed.txt";

/// Writes the bank to `out`, or else to a folder of its own in `sheets`. Returns the text for the terminal.
pub fn write(sheet: &Sheet, variants: usize, out: Option<PathBuf>, sheets: &Path) -> Result<String, Failure> {
    let bank = Bank::draw(sheet, variants);
    let files = [
        File::private(SEED, format!("cargo xtask sheet {} --bank {variants}\n", sheet.arguments())),
        File::private(MOODLE, moodle::xml(&bank)),
        File::private(CANVAS, canvas::package(&bank)),
    ];
    let folder = out.unwrap_or_else(|| sheets.join(format!("bank-{}", bank.code)));
    folder::write(&folder, &files)?;

    let mut text = String::new();
    for pool in &bank.pools {
        let count = pool.variants.len();
        text += &format!("{}: {count} {}\n", pool.name, if count == 1 { "variant" } else { "variants" });
    }
    text += "\n";
    text += &folder::listing(&folder, &[("Moodle", MOODLE), ("Canvas", CANVAS)]);
    text += &format!("{:<9} {}\n\n", "seed", sheet.seed);
    text += "In Moodle, add one random question from each category to a quiz, and give it the marks above.\n\
             In Canvas, the import makes the quiz. There, the parts of a problem count equally.\n\
             Both files contain the answers. The guide is docs/marking.md.\n";
    Ok(text + &sheet.seed.warnings())
}
