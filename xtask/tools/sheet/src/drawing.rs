//! The command that writes a sheet.

use std::path::Path;

use course::{Context, progress};
use problems::Edition;
use system::{Failure, shell};

use crate::cli::DrawArgs;
use crate::folder::{self, File};
use crate::paper::Paper;
use crate::scheme::Scheme;
use crate::seed::Seed;
use crate::sheet::Sheet;
use crate::students::Class;
use crate::{answer_pages, bank, pages, record, selection, tables};

/// Returns the text for the terminal.
pub fn run(args: DrawArgs) -> Result<String, Failure> {
    let context = Context::load()?;
    if args.list {
        return selection::list(&context.course, &args.targets, args.edition.unwrap_or(Edition::LATEST));
    }
    let is_new = args.seed.is_none();
    let seed = Seed::choose(args.seed, args.edition)?;
    let selection = selection::select(&context.course, &args.targets, seed.edition())?;
    let columns = args.columns.unwrap_or_default();
    let class = args.students.map(|path| Class::load(&path, &columns, seed.edition())).transpose()?;
    // With a seed, this may be the list from which sheets were handed out.
    if let Some(why) = class.as_ref().and_then(Class::damaged_ids).filter(|_| is_new) {
        return Err(Failure::new(format!(
            "Nothing was written: {why}\n\nDownload the list again. Don't save it with a spreadsheet, or import its ids as text."
        )));
    }
    let scheme =
        args.scheme.map(|path| Scheme::load(&path, &selection.kinds, seed.edition())).transpose()?.unwrap_or_default();
    let sheet = Sheet { title: args.title, seed, kinds: selection.kinds, count: args.count.into(), scheme };
    // Git ignores this folder.
    let sheets = context.root.join(progress::FOLDER).join("sheets");
    if let Some(variants) = args.bank {
        return Ok(selection.note + &bank::write(&sheet, variants.into(), args.out, &sheets)?);
    }
    let papers = sheet.papers(class.as_ref().map_or(&[], |class| &class.students));
    let files = files(&sheet, &papers);
    let folder = args.out.unwrap_or_else(|| sheets.join(folder_name(&sheet, &files)));
    folder::write(&folder, &files)?;
    let summary = class.as_ref().map(Class::summary).unwrap_or_default();
    Ok(summary + &selection.note + &report(&sheet, &folder, &papers[0]))
}

/// The problems come last, so that a full disk leaves no problems without their answers.
fn files(sheet: &Sheet, papers: &[Paper]) -> Vec<File> {
    let mut files = vec![
        File::private(pages::ANSWERS, pages::answers(sheet, papers)),
        File::private(record::FILE, record::text(sheet, papers)),
        File::private(tables::KEY, tables::key(papers)),
        File::to_fill_in(tables::RESPONSES, tables::responses(papers)),
    ];
    if papers[0].student.is_some() {
        files.push(File::private(pages::KEY, pages::key(sheet, papers)));
        let own = papers.chunks(1).map(|alone| pages::problems(sheet, alone));
        files.extend(pages::own_files(papers).into_iter().zip(own).map(|(name, page)| File::public(name, page)));
    }
    files.push(File::public(answer_pages::FILE, answer_pages::html(sheet, papers)));
    files.push(File::public(pages::PROBLEMS, pages::problems(sheet, papers)));
    files
}

/// A name that no other files get. It hides the seed, because browsers print the path.
fn folder_name(sheet: &Sheet, files: &[File]) -> String {
    let contents: Vec<&str> = files.iter().filter_map(|file| std::str::from_utf8(&file.contents).ok()).collect();
    format!("{}-{:06x}", sheet.code(), sheet.seed.derive(&contents) >> 40)
}

fn report(sheet: &Sheet, folder: &Path, paper: &Paper) -> String {
    let is_for_a_class = paper.student.is_some();
    let mut text = folder::listing(folder, &[("problems", pages::PROBLEMS), ("answers", pages::ANSWERS)]);
    if is_for_a_class {
        let further = [("key", pages::KEY), ("students", pages::STUDENTS), ("responses", tables::RESPONSES)];
        text += &folder::listing(folder, &further);
    }
    text += &folder::listing(folder, &[("hand-in", answer_pages::FILE)]);
    text += &format!("{:<9} {}\n\nOpen the pages in a browser to print them.\n", "seed", sheet.seed);
    text += &answer_pages::note(paper);
    if is_for_a_class {
        text += &format!("To mark, fill in the responses and run: cargo xtask sheet mark {}\n", shell::word(folder));
    }
    text + &sheet.seed.warnings()
}
