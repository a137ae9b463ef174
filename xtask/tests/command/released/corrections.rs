//! Reads a recorded file without the wrong results that a release has put into it.

use std::path::Path;

use serde::Deserialize;
use testkit::recorded;

#[derive(Deserialize)]
struct Corrections {
    correction: Vec<Correction>,
}

#[derive(Deserialize)]
struct Correction {
    why: String,
    file: String,
    recorded: String,
    corrected: String,
}

/// The text of a recorded file, with its entries of `corrections.toml` applied.
pub fn corrected_text(path: &Path) -> String {
    let list = recorded::text(&recorded::path("corrections.toml"));
    let Corrections { correction: all } = toml::from_str(&list).expect("it is well-formed");
    let apply = |text: String, correction: Correction| {
        assert_eq!(text.matches(&correction.recorded).count(), 1, "{}: {}", correction.file, correction.why);
        text.replace(&correction.recorded, &correction.corrected)
    };
    all.into_iter().filter(|correction| recorded::path(&correction.file) == path).fold(recorded::text(path), apply)
}
