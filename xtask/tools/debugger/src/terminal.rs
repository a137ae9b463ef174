//! The steps of a failure without a browser.

use std::collections::BTreeMap;

use course::Context;
use report::terminal::sanitize;
use report::trail::Recording;
use show::screen::Size;
use show::steps::{Debugged, Stepper, code_columns};
use show::{steps_screen, terminal};
use system::{Failure, Paint, stdout};

use crate::copy::ProbedCopy;
use crate::excerpt;
use crate::listing::Lister;
use crate::replay::{Probed, Replayed};

/// Prints the steps for `watch`, with their code in this many columns.
pub fn print_json(context: &Context, columns: usize, copy: &ProbedCopy, probed: &Probed, plain: &Recording) {
    stdout::print_json(&with_code(context.paint.within(columns), copy, probed, plain));
}

/// Opens the page in a browser. Without one, the terminal shows the steps.
pub fn open_page_or_steps(
    context: &Context,
    id: &str,
    copy: &ProbedCopy,
    probed: &Probed,
    original: &Replayed,
) -> Result<(), Failure> {
    if steps_screen::has_a_browser() && open::that_detached(&original.page).is_ok() {
        return Ok(());
    }
    if !terminal::is_there() {
        eprintln!("No browser could be started. Open that file in one, or print a step with --at.");
        return Ok(());
    }
    let paint = context.paint.within(code_columns(Size::of_the_terminal().columns));
    let mut stepper = Stepper::new(Recording::default());
    stepper.add_code(Ok(with_code(paint, copy, probed, &original.recording)));
    steps_screen::browse(context.paint, id, stepper)
}

fn with_code(paint: Paint, copy: &ProbedCopy, probed: &Probed, plain: &Recording) -> Debugged {
    let note = probed.note.map(|note| note.to_string());
    let Some((map, recording)) = &probed.found else {
        return Debugged { recording: plain.clone(), code: BTreeMap::new(), note };
    };
    let mut lister = Lister::new(copy, map, recording);
    let mut recording = recording.clone();
    let mut code = BTreeMap::new();
    for step in &mut recording.steps {
        let listing = lister.listing(step);
        code.extend(listing.map(|listing| (step.number, excerpt::text(paint, copy, &lister, &listing))));
        step.stretches.clear();
    }
    Debugged { recording, code, note }
}

/// All steps with this label.
pub fn step_as_text(
    context: &Context,
    copy: &ProbedCopy,
    probed: &Probed,
    plain: &Recording,
    label: u64,
) -> Result<String, Failure> {
    let recording = probed.found.as_ref().map_or(plain, |(_, recording)| recording);
    let mut lister = probed.found.as_ref().map(|(map, _)| Lister::new(copy, map, recording));
    let mut parts = Vec::new();
    for step in recording.steps.iter().filter(|step| step.label == Some(label)) {
        let code = lister.as_mut().map(|lister| match lister.listing(step) {
            Some(listing) => excerpt::text(context.paint, copy, lister, &listing),
            None => format!("{}\n", context.paint.dim("    None of your code ran in this step.")),
        });
        parts.push(format!("{}\n{}", context.paint.strong(&sanitize(&step.title)), code.unwrap_or_default()));
    }
    if parts.is_empty() {
        let labels = || recording.steps.iter().filter_map(|step| step.label);
        let nearest = [labels().filter(|it| *it < label).max(), labels().filter(|it| *it > label).min()];
        let nearest = Vec::from_iter(nearest.into_iter().flatten().map(|it| format!("`--at {it}`"))).join(" or ");
        let advice = if nearest.is_empty() {
            "It has no steps at all.".to_owned()
        } else {
            format!("The nearest is {nearest}.")
        };
        return Err(Failure::new(format!("This run has no step at {label}.\n\n{advice}")));
    }
    parts.extend(probed.note.map(|note| format!("{note}\n")));
    Ok(parts.join("\n"))
}
