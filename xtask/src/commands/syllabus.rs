//! `syllabus`: chooses the syllabus that the other commands lead along, shows it, or drops it.

use course::Context;
use course::progress::Progress;
use course::syllabus::choice::ChosenSyllabus;
use course::syllabus::{self, Followed, Syllabus};
use system::words::counted;
use system::{Exit, Failure, stdout};

use crate::cli::SyllabusArgs;

/// The `syllabus` command.
///
/// # Errors
/// If there is no such syllabus or week, or the choice can't be written. The earlier choice stays then.
pub fn run(context: &Context, args: &SyllabusArgs) -> Result<Exit, Failure> {
    let is_change = args.drop || args.name.is_some();
    if is_change {
        // A shell completes the name of a folder with a slash.
        let name = args.name.as_deref().map(|name| name.trim_end_matches('/').to_owned());
        let choice = ChosenSyllabus { name, week: args.week };
        Followed::of(context, &choice)?;
        choice.keep(&context.root)?;
    }
    let (followed, note) = Followed::or_note(context);
    let (progress, progress_note) = Progress::load(&context.root);
    for note in note.into_iter().chain(progress_note) {
        eprintln!("{}", context.paint.fault(&note));
    }
    let state = match &followed {
        Some(followed) => format!("{}\n\n{}", chosen(followed), show::syllabus::way_on(context, followed, &progress)),
        None if args.drop => "You follow the whole course. Your work and points are kept.\n\
             `cargo xtask check` names the next thing to do.\n"
            .to_owned(),
        None => "You follow the whole course. No syllabus is chosen.\n".to_owned(),
    };
    stdout::print(&if is_change { state } else { state + &offers(context, followed.as_ref()) });
    Ok(Exit::Ok)
}

fn chosen(followed: &Followed<'_>) -> String {
    let syllabus = &followed.syllabus;
    let week = followed.first_week.map(|week| format!(", from {} {week} on", syllabus.unit())).unwrap_or_default();
    let by = if followed.is_preset { " Your instructor has chosen it." } else { "" };
    format!("You follow the syllabus `{}`{week}.{by}", syllabus.name)
}

/// All syllabuses, and how to change the choice.
fn offers(context: &Context, followed: Option<&Followed<'_>>) -> String {
    let names = syllabus::names(&context.root);
    let width = names.iter().map(|name| name.chars().count()).max().unwrap_or(0);
    let line = |name: &String| {
        let mark = if followed.is_some_and(|followed| followed.syllabus.name == *name) { '*' } else { ' ' };
        let about = Syllabus::load(context, name).map_or_else(|_| "can't be read".to_owned(), |it| size(&it));
        format!("{mark} {name:width$}  {about}\n")
    };
    let lines: String = names.iter().map(line).collect();
    if lines.is_empty() {
        return lines;
    }
    format!(
        "\n{lines}\nChoose one with `cargo xtask syllabus NAME`, or none with `--drop`.\n\
         Switching keeps your work and your points.\n"
    )
}

/// `The short way: 6 exercises in 6 steps`.
fn size(syllabus: &Syllabus<'_>) -> String {
    let weeks = counted(syllabus.weeks.len(), &syllabus.unit().to_string());
    format!("{}: {} in {weeks}", syllabus.title, counted(syllabus.exercise_count(), "exercise"))
}
