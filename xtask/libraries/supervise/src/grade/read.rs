//! The first step: the text of each exercise.

use std::path::PathBuf;

use course::source::Unit;
use course::target::{Part, Wanted};
use course::{Context, layers, stories, stub, submission};

use super::request::Request;

/// An exercise on its way to a result.
pub(super) struct Entry<'c> {
    pub(super) wanted: &'c Wanted<'c>,
    /// Where the exercise's files are.
    pub(super) unit: Unit,
    /// Where its code is: in that same place, or in its layers.
    pub(super) units: Vec<Unit>,
    /// The exercise's source, or why there is none.
    pub(super) source: Result<String, String>,
    /// The fingerprint of that code, for the stamps of its stories; `None` if the request keeps none.
    pub(super) fingerprint: Option<String>,
    /// rustc's messages if it does not compile.
    pub(super) compiler: String,
    /// What the course can say about rustc's warnings, and then a note with these warnings.
    pub(super) warnings: Vec<report::Note>,
    pub(super) program: Option<PathBuf>,
    /// Whether the source is more than the stub.
    pub(super) begun: bool,
    /// Whether the source is still the stub, and is therefore not compiled.
    pub(super) untouched: bool,
    /// Whether its nodes need processes of their own, because of a `static`.
    pub(super) is_isolated: bool,
    /// Whether a search can't rely on its `Hash`.
    pub(super) has_hand_written_hash: bool,
    /// If the exercise has layers: those that are not written yet. It is not begun until there are none.
    pub(super) unwritten_layers: Vec<String>,
}

impl Entry<'_> {
    /// The exercise's source; empty if there is none.
    pub(super) fn text(&self) -> &str {
        self.source.as_deref().unwrap_or_default()
    }

    /// Whether there is something to compile.
    pub(super) fn is_compiled(&self) -> bool {
        self.source.is_ok() && !self.untouched
    }
}

/// The entries of each chapter in which something was asked for.
pub(super) type Chapters<'c> = Vec<(&'c Part<'c>, Vec<Entry<'c>>)>;

/// Reads the exercises that were asked for, and removes the stories of their earlier versions.
///
/// With `skip_stubs`, an exercise that is still the stub is not compiled. Its verdict is known: every check of a stub meets a
/// `todo!()`, which `prove` verifies. So the first check of a fresh clone compiles nothing, and nobody waits for other exercises' worlds.
pub(super) fn read<'c>(context: &Context, request: &'c Request<'c>, skip_stubs: bool) -> Chapters<'c> {
    let entry = |part: &Part<'_>, wanted: &'c Wanted<'c>| {
        let unit = request.source.unit(&context.root, part.chapter, &wanted.exercise.id);
        let units = request.source.units(&context.root, &context.course, &unit.name);
        let fingerprint = request.stories.as_ref().map(|folder| {
            let fingerprint = stories::fingerprint(&units);
            stories::remove_outdated(context, folder, &unit.name, &fingerprint);
            fingerprint
        });
        let (source, unwritten_layers) = match &units[..] {
            [own] => (request.source.read(context, own), Vec::new()),
            // Notes on the text of a layer belong to that layer's exercise.
            layers => (
                layers.iter().try_for_each(|it| request.source.read(context, it).map(drop)).map(|()| String::new()),
                layers::unwritten_layers(context, &request.source, &unit.name),
            ),
        };
        // A file that can't be read doesn't compile, and the reason replaces rustc's messages.
        let compiler = source.as_ref().err().cloned().unwrap_or_default();
        let text = source.as_deref().unwrap_or_default();
        let is_waiting = !unwritten_layers.is_empty();
        let begun = !is_waiting && stub::is_begun(&context.root, part.chapter, &unit.name, text);
        let untouched = skip_stubs && (is_waiting || stub::is_untouched(&context.root, part.chapter, &unit.name, text));
        let warnings = Vec::new();
        let program = None;
        let code = if untouched { String::new() } else { submission::compiled_text(&units) };
        let is_isolated = scan::has_changing_static(&code);
        let has_hand_written_hash = scan::has_hand_written_hash(&code);
        Entry {
            wanted,
            unit,
            units,
            source,
            fingerprint,
            compiler,
            warnings,
            program,
            begun,
            untouched,
            is_isolated,
            has_hand_written_hash,
            unwritten_layers,
        }
    };
    let chapter = |part: &'c Part<'c>| (part, part.exercises.iter().map(|wanted| entry(part, wanted)).collect());
    request.selection.chapters.iter().map(chapter).collect()
}
