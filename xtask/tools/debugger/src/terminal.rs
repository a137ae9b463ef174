//! The steps of a failure without a browser.

use report::terminal::sanitize;
use report::trail::Recording;
use xtask::{Context, Failure};

use crate::copy::ProbedCopy;
use crate::excerpt;
use crate::listing::Lister;
use crate::replay::{Probed, Replayed};

pub fn print_json(_: &Context, _: usize, _: &ProbedCopy, _: &Probed, _: &Recording) {}

pub fn open_page_or_steps(
    _: &Context,
    _: &str,
    _: &ProbedCopy,
    _: &Probed,
    original: &Replayed,
) -> Result<(), Failure> {
    if open::that_detached(&original.page).is_err() {
        eprintln!("No browser could be started. Open that file in one, or print a step with --at.");
    }
    Ok(())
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
    let mut lister = probed.found.as_ref().map(|(map, _)| Lister::new(copy, map));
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
