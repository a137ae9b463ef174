//! The source of an exercise with layers, made of the sources of those layers.

use course::submission::ROOT;
use course::{Course, Exercise, layers};

use super::read::Sources;
use super::{Refusal, Source};
use crate::work::Code;

/// Each layer is a module beside the exercise's own few lines, so messages name the student's files. `None` if a layer
/// was not handed in.
pub(super) fn source(course: &Course, exercise: &Exercise, found: &Sources) -> Option<Result<Source, Refusal>> {
    let mut code = Code::new(layers::reexports(course, exercise, "crate"));
    let mut paths = Vec::new();
    for (_, layer) in course.written_as(&exercise.id) {
        let source = match found.get(&layer.id)? {
            Ok(source) => source,
            Err(refusal) => return Some(Err(refusal.clone())),
        };
        paths.push(source.path.as_str());
        for (path, text) in source.code.files(&layer.id) {
            let earlier = code.modules.entry(path.clone()).or_insert_with(|| text.to_owned());
            if earlier != text && path == ROOT {
                // Each layer has brought what it needs of its own chapter's root.
                earlier.push_str(text);
            } else if earlier != text {
                let why = format!("Both layers have a module {path}, and the two differ. Rename one of them.");
                return Some(Err(Refusal::new(why)));
            }
        }
    }
    Some(Ok(Source { path: paths.join(" and "), code }))
}

/// A note that names the files of the layers that were not handed in. They may belong to an earlier assignment, so they
/// are easy to forget. A submission without any assigned file has a note already.
pub(super) fn missing_note(course: &Course, exercise: &Exercise, found: &Sources) -> Option<String> {
    let layers = course.written_as(&exercise.id).into_iter().map(|(_, layer)| &layer.id);
    let files: Vec<String> = layers.filter(|id| !found.contains_key(*id)).map(|id| format!("{id}.rs")).collect();
    let verb = if files.len() == 1 { "is" } else { "are" };
    (!files.is_empty() && !found.is_empty())
        .then(|| format!("{} needs {}, which {verb} missing.", exercise.id, files.join(" and ")))
}

#[cfg(test)]
mod tests {
    use course::Context;

    use super::*;

    #[test]
    fn the_layers_become_modules_unless_one_is_missing_or_their_modules_collide() {
        let course = Context::load().unwrap().course;
        let (_, exercise) = course.exercise("own_store").unwrap();
        let layer = |id: &str, helper: &str| {
            let code = Code { text: id.to_owned(), modules: [("util.rs".to_owned(), helper.to_owned())].into() };
            (id.to_owned(), Ok(Source { path: format!("{id}.rs"), code }))
        };
        let made = |layers: Vec<_>| source(&course, exercise, &layers.into_iter().collect());

        let both = made(vec![layer("raft_snapshot", "a"), layer("coherent_store", "a")]).unwrap().unwrap();
        assert_eq!(Vec::from_iter(both.code.modules.keys()), ["coherent_store.rs", "raft_snapshot.rs", "util.rs"]);
        assert!(both.code.text.contains("pub use crate::raft_snapshot::Node as Log;"));
        assert_eq!(made(vec![layer("coherent_store", "a")]), None);
        let refusal = made(vec![layer("raft_snapshot", "a"), layer("coherent_store", "b")]).unwrap().unwrap_err();
        assert!(refusal.reason.contains("util.rs"));

        let with_root = |id: &str, own: &str| {
            let code = Code { text: String::new(), modules: [(ROOT.to_owned(), own.to_owned())].into() };
            (id.to_owned(), Ok(Source { path: format!("{id}.rs"), code }))
        };
        let both = made(vec![with_root("raft_snapshot", "a\n"), with_root("coherent_store", "b\n")]).unwrap().unwrap();
        assert_eq!(both.code.modules[ROOT], "a\nb\n");
    }
}
