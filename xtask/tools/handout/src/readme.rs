//! The README of a copy for students, which describes that copy.

use course::repository::README;
use course::required;
use course::version::{File, Version};

/// What stands between these is true only of the full course.
const MARKERS: [&str; 2] = ["<!-- not in a handout: begin -->", "<!-- not in a handout: end -->"];

/// The heading of the table in which the optional exercises are in italics.
const TABLE: &str = "| Chapter | Exercises |\n";

/// Takes out what is not true of `copy`, and marks the exercises that are optional for its class.
pub(super) fn adapt(copy: &mut Version) {
    let Some(text) = copy.get(README).map(File::text) else { return };
    let adapted = with_italics(&without_marked_text(&text), copy);
    if adapted != text {
        copy.insert(README.to_owned(), File::new(adapted));
    }
}

fn without_marked_text(text: &str) -> String {
    let [begin, end] = MARKERS;
    let parts = text.split_once(begin).and_then(|(before, rest)| Some((before, rest.split_once(end)?.1)));
    parts.map_or_else(|| text.to_owned(), |(before, after)| before.to_owned() + &without_marked_text(after))
}

fn with_italics(text: &str, copy: &Version) -> String {
    let Some((before, rest)) = text.split_once(TABLE) else { return text.to_owned() };
    let (table, after) = rest.split_at(rest.find("\n\n").unwrap_or(rest.len()));
    let marked = |word: &str| {
        let id = word.trim_matches('*').strip_prefix('`')?.strip_suffix('`')?;
        Some(if is_required(copy, id)? { format!("`{id}`") } else { format!("*`{id}`*") })
    };
    let words: Vec<String> = table.split(' ').map(|word| marked(word).unwrap_or_else(|| word.to_owned())).collect();
    format!("{before}{TABLE}{}{after}", words.join(" "))
}

/// Whether a class with this version must pass the exercise `id`; none if the version has no such exercise. This is the
/// rule of [`course::Course::load`] for a version that may be newer than this program, and may have keys that it refuses.
fn is_required(version: &Version, id: &str) -> Option<bool> {
    let ending = format!("/src/{id}/exercise.toml");
    let (_, file) = version.iter().find(|(path, _)| path.starts_with("harness/") && path.ends_with(&ending))?;
    let is_optional = file.table()?.get("further").and_then(toml::Value::as_bool).unwrap_or(false);
    let choice = version.get(required::FILE).and_then(File::table).unwrap_or_default();
    let is_named = |list| {
        choice.get(list).and_then(toml::Value::as_array).is_some_and(|ids| ids.iter().any(|it| it.as_str() == Some(id)))
    };
    Some(is_named("required") || !(is_optional || is_named("optional")))
}
