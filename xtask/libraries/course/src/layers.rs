//! Exercises without a file of their own: they run a learner's store on that learner's log.
//!
//! Their `exercise.toml` names the two exercises that are the [`Layers`]. A learner's layers are compiled from their
//! own files. A specimen is one text with both: see [`joined`].

use std::fs;
use std::path::Path;

use system::Failure;
use system::words::counted;

use crate::load::Mistake;
use crate::source::{Source, Unit};
use crate::{Chapter, Context, Course, Exercise, Layers, checkout, stub, unwritten};

impl Course {
    /// The exercises whose files have the code of this one: its log and its store, or else itself.
    pub fn written_as(&self, id: &str) -> Vec<(&Chapter, &Exercise)> {
        match self.exercise(id) {
            Some((_, Exercise { layers: Some(Layers { log, store }), .. })) => {
                [log, store].into_iter().filter_map(|id| self.exercise(id)).collect()
            }
            itself => Vec::from_iter(itself),
        }
    }

    /// Whether there is such an exercise, and it [has a file](Exercise::has_a_file).
    pub fn has_a_file(&self, id: &str) -> bool {
        self.exercise(id).is_some_and(|(_, exercise)| exercise.has_a_file())
    }

    /// Each layer is an exercise with a file and one type.
    pub(super) fn layers_are_consistent(&self, exercise: &Exercise) -> Result<(), Mistake> {
        for id in exercise.layers.iter().flat_map(|layers| [&layers.log, &layers.store]) {
            let wrong = |what: &str, remedy: &str| {
                let advice = format!("A layer is an exercise with a file of its own and exactly one type. {remedy}");
                Err(Mistake::new(format!("the layer `{id}` of `{}` {what}.", exercise.id), advice))
            };
            match self.exercise(id) {
                None => wrong("is not an exercise of the course", "Correct `layers`."),
                Some((_, layer)) if !layer.has_a_file() => wrong("has no file of its own", "Correct `layers`."),
                Some((_, layer)) if layer.types.len() != 1 => wrong(
                    &format!("has {}", counted(layer.types.len(), "type")),
                    &format!("Correct `layers`, or the `types` of `{id}`."),
                ),
                Some(_) => Ok(()),
            }?;
        }
        Ok(())
    }
}

impl Exercise {
    /// Whether it has a file, a stub and a solution of its own.
    pub fn has_a_file(&self) -> bool {
        self.layers.is_none()
    }

    /// Refuses a command that is about the exercise's own file, if it has none.
    ///
    /// # Errors
    /// If the exercise has layers. The message names them.
    pub fn need_a_file(&self, command: &str) -> Result<(), Failure> {
        let Some(Layers { log, store }) = &self.layers else { return Ok(()) };
        Err(Failure::new(format!(
            "`{}` has no file of its own: it runs your `{store}` on your `{log}`.\n\nUse `{command}` with one of those.",
            self.id
        )))
    }
}

impl Source {
    /// The files that have the code of an exercise: its own, or those of its log and its store. A folder may have one
    /// [joined] file in place of the two.
    pub fn units(&self, root: &Path, course: &Course, id: &str) -> Vec<Unit> {
        let own = course.exercise(id).map(|(chapter, _)| self.unit(root, chapter, id));
        match own.filter(|unit| matches!(self, Source::Folder(_)) && unit.file.exists()) {
            Some(own) => vec![own],
            None => course.written_as(id).iter().map(|(chapter, it)| self.unit(root, chapter, &it.id)).collect(),
        }
    }

    /// The paths of those files, for a message.
    pub fn file_names(&self, context: &Context, id: &str) -> Vec<String> {
        let units = self.units(&context.root, &context.course, id);
        units.iter().map(|unit| checkout::relative(&context.root, &unit.file)).collect()
    }
}

/// The layers of an exercise that are not written yet: missing, still the stub, or with a `todo!()` left.
pub fn unwritten_layers(context: &Context, source: &Source, id: &str) -> Vec<String> {
    let is_written = |(chapter, layer): &(&Chapter, &Exercise)| {
        let text = fs::read(source.unit(&context.root, chapter, &layer.id).file).unwrap_or_default();
        let text = String::from_utf8_lossy(&text);
        !text.is_empty() && stub::is_begun(&context.root, chapter, &layer.id, &text) && unwritten::count(&text) == 0
    };
    let layers = context.course.written_as(id);
    layers.iter().filter(|layer| !is_written(layer)).map(|(_, layer)| layer.id.clone()).collect()
}

/// The lines that offer the types of an exercise with layers. `parent` is the module that has a module for each layer.
pub fn reexports(course: &Course, exercise: &Exercise, parent: &str) -> String {
    let line = |((_, layer), name): (&(&Chapter, &Exercise), &String)| {
        format!("pub use {parent}::{}::{} as {name};\n", layer.id, layer.types[0])
    };
    course.written_as(&exercise.id).iter().zip(&exercise.types).map(line).collect()
}

/// The code of an exercise as one text. `text` gives that of an exercise with a file; each layer becomes a module.
///
/// # Errors
/// Those of `text`.
pub fn joined<E>(
    course: &Course,
    exercise: &Exercise,
    mut text: impl FnMut(&Chapter, &Exercise) -> Result<String, E>,
) -> Result<String, E> {
    let mut all = String::new();
    for (chapter, layer) in course.written_as(&exercise.id) {
        let code = text(chapter, layer)?;
        if exercise.has_a_file() {
            return Ok(code);
        }
        // Mutants that are compiled together call a function at the top of their file.
        all += &format!("pub mod {} {{\n{code}\n#[allow(unused_imports)]\nuse super::*;\n}}\n\n", layer.id);
    }
    Ok(all + &reexports(course, exercise, "self"))
}

#[cfg(test)]
mod tests {
    use testkit::Scratch;

    use super::*;

    #[test]
    fn the_layers_are_written_when_neither_is_a_stub_or_has_a_todo() {
        let context = Context::load().unwrap();
        let scratch = Scratch::new("layers");
        let unwritten = || unwritten_layers(&context, &Source::Folder(scratch.0.clone()), "own_store");
        assert_eq!(unwritten(), ["raft_snapshot", "coherent_store"]);
        fs::write(scratch.0.join("raft_snapshot.rs"), "pub struct Node;").unwrap();
        fs::write(scratch.0.join("coherent_store.rs"), "fn boot() { todo!() }").unwrap();
        assert_eq!(unwritten(), ["coherent_store"]);
        fs::write(scratch.0.join("coherent_store.rs"), "fn boot() {} // No todo!() is left.").unwrap();
        assert_eq!(unwritten(), [""; 0]);
    }

    #[test]
    fn a_layer_has_to_be_an_exercise_with_a_file() {
        let course = Context::load().unwrap().course;
        let mut exercise = course.exercise("own_store").unwrap().1.clone();
        assert_eq!(course.layers_are_consistent(&exercise), Ok(()));
        exercise.layers.as_mut().unwrap().store = "own_kv".to_owned();
        assert!(
            course.layers_are_consistent(&exercise).unwrap_err().what.starts_with("the layer `own_kv` of `own_store`")
        );
    }
}
