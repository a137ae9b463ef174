//! Which kinds of problems the command line names.

use course::Course;
use course::target::near_misses;
use problems::{Edition, KINDS, Kind};
use system::Failure;

/// The kinds of a sheet.
pub struct Selection {
    /// In the order in which they are named, each once.
    pub kinds: Vec<Kind>,
    /// A paragraph about the kinds that are left out, or nothing.
    pub note: String,
}

/// A chapter stands for its kinds, except those of optional sections. No target at all means every kind of the edition.
pub fn select(course: &Course, targets: &[String], edition: Edition) -> Result<Selection, Failure> {
    let is_wanted = |kind: &Kind| targets.iter().any(|target| target.trim_end_matches('/') == kind.id);
    let (present, later): (Vec<Kind>, Vec<Kind>) =
        named(course, targets)?.into_iter().partition(|kind| kind.since() <= edition);
    if let Some(kind) = later.into_iter().find(is_wanted) {
        return Err(Failure::new(format!(
            "`{}` is not in edition {edition} of the problems, which this seed uses.\n\n\
             Choose `--edition {}`. That changes the other problems of the seed too.",
            kind.id,
            kind.since()
        )));
    }
    let (kinds, left_out): (Vec<Kind>, Vec<Kind>) =
        present.into_iter().partition(|kind| targets.is_empty() || !kind.is_optional() || is_wanted(kind));
    let ids = Vec::from_iter(left_out.iter().map(|kind| kind.id)).join(", ");
    let note = format!("Kinds for optional sections are left out unless you name them: {ids}.\n\n");
    Ok(Selection { kinds, note: if left_out.is_empty() { String::new() } else { note } })
}

fn named(course: &Course, targets: &[String]) -> Result<Vec<Kind>, Failure> {
    if targets.is_empty() {
        return Ok(KINDS.to_vec());
    }
    let mut selected: Vec<Kind> = Vec::new();
    for target in targets {
        let name = target.trim_end_matches('/');
        let named: Vec<&Kind> = KINDS.iter().filter(|kind| kind.id == name || chapter_id(kind) == name).collect();
        if named.is_empty() {
            let advice = "`cargo xtask sheet --list` shows the chapters and their kinds of problems.";
            return Err(Failure::new(format!("{}\n\n{advice}", why_unknown(course, name))));
        }
        for kind in named {
            if selected.iter().all(|earlier| earlier.id != kind.id) {
                selected.push(*kind);
            }
        }
    }
    Ok(selected)
}

/// A line for each kind, also for the optional ones.
pub fn list(course: &Course, targets: &[String], edition: Edition) -> Result<String, Failure> {
    let kinds = Vec::from_iter(named(course, targets)?.into_iter().filter(|kind| kind.since() <= edition));
    let width = kinds.iter().map(|kind| kind.id.len()).max().unwrap_or(0);
    let line = |kind: &Kind| {
        let optional = if kind.is_optional() { " (optional)" } else { "" };
        format!("{}  {:<width$}  {}{optional}\n", chapter_id(kind), kind.id, kind.title)
    };
    Ok(kinds.iter().map(line).collect())
}

fn chapter_id(kind: &Kind) -> String {
    format!("ch{:02}", kind.chapter)
}

fn why_unknown(course: &Course, name: &str) -> String {
    if course.chapter(name).is_some() {
        return format!("The chapter `{name}` has no problems for a sheet.");
    }
    if let Some((chapter, _)) = course.exercise(name) {
        return format!("`{name}` is an exercise, not a kind of problem. Its chapter is `{}`.", chapter.id);
    }
    let number = name.trim_start_matches(char::is_alphabetic).parse::<u8>().ok();
    let chapter = KINDS.iter().find(|kind| Some(kind.chapter) == number).map(chapter_id);
    let ids: Vec<String> = KINDS.iter().map(|kind| kind.id.to_owned()).collect();
    let nearest = chapter.as_deref().or_else(|| near_misses(name, &ids).first().copied());
    let question = nearest.map(|id| format!(" Did you mean `{id}`?")).unwrap_or_default();
    format!("There is no chapter or kind of problem called `{}`.{question}", intake::excerpt(name))
}
