//! Every correct program of the course compiles with probes, and a mutant of every exercise replays to its verdict.

use author::prove::specimen::{self, Kind};
use build::guest::{self, Guest};
use build::programs::BuildLock;
use course::Context;
use debugger::copy::{Level, ProbedCopy};
use system::meter::Meter;

use crate::Planted;

#[test]
#[ignore = "full tier: compiles every solution and variant"]
fn every_solution_and_variant_compiles_with_its_values() {
    let context = Context::load().unwrap().plain();
    let mut open: Vec<(Guest, ProbedCopy)> = Vec::new();
    for (chapter, exercise) in
        context.course.chapters.iter().flat_map(|it| it.exercises.iter().map(move |one| (it, one)))
    {
        let specimens = specimen::collect(&context, chapter, exercise).unwrap().specimens;
        let correct = specimens.into_iter().filter(|it| matches!(it.kind, Kind::Solution | Kind::Variant(_)));
        for specimen in correct.filter(|_| exercise.has_a_file()) {
            let Guest { name, file, .. } = &specimen.guest;
            let copy = ProbedCopy::of(
                &context.root,
                &[file.clone(), file.with_extension("")],
                context.scratch().join("probed").join(name),
            );
            open.push((Guest { file: copy.files[0].copy.clone(), is_optimised: false, ..specimen.guest }, copy));
        }
    }
    assert!(open.len() > 200, "{}", open.len());
    let meter = Meter::silent();
    for _ in 0..4 {
        let maps = Vec::from_iter(open.iter().map(|(_, copy)| copy.write().unwrap()));
        assert!(maps.iter().all(|map| !map.probes.is_empty()));
        let guests = open.iter().map(|(guest, _)| guest.clone()).collect();
        let built = guest::build(&context, &meter, &BuildLock::take(&context, &meter), "probed", guests, &[]).unwrap();
        let repair = |((guest, mut copy), map): ((Guest, ProbedCopy), _)| {
            let messages = built.refused.get(&guest.name)?;
            assert!(copy.give_way_to(messages, &map) && copy.level == Level::Values, "{}:\n{messages}", guest.name);
            Some((guest, copy))
        };
        open = open.into_iter().zip(maps).filter_map(repair).collect();
        if open.is_empty() {
            return;
        }
    }
    panic!("{:?}", Vec::from_iter(open.iter().map(|(guest, _)| &guest.name)));
}

#[test]
#[ignore = "full tier: compiles a mutant of every exercise twice"]
fn the_first_mutant_of_every_exercise_has_code_on_its_page() {
    let context = Context::load().unwrap().plain();
    let mut problems = Vec::new();
    for (chapter, exercise) in
        context.course.chapters.iter().flat_map(|it| it.exercises.iter().map(move |one| (it, one)))
    {
        let specimens = specimen::collect(&context, chapter, exercise).unwrap();
        let (specimen, mutant) = specimens.mutants().next().expect("every exercise has mutants");
        let text = specimen.text().unwrap();
        // A specimen with layers has a module for each, where a learner has a file.
        let layers = context.course.written_as(&exercise.id);
        let file = |id: &str| match text.split_once(&format!("pub mod {id} {{\n")) {
            Some((_, rest)) if !exercise.has_a_file() => rest.split("#[allow(unused_imports)]\nuse super::*;").next(),
            _ => Some(&text[..]),
        };
        let planted = Planted::with("debug-mutant", &layers[0].1.id, file(&layers[0].1.id).unwrap());
        for (_, layer) in &layers[1..] {
            planted.folder.write(format!("{}.rs", layer.id), file(&layer.id).unwrap());
        }
        let code = planted.code_of(&format!("{}/{}", exercise.id, mutant.caught_by));
        let is_whole = code["note"]
            .as_str()
            .is_none_or(|note| note.starts_with("A few values") || note.starts_with("The run is long"));
        if !is_whole
            || code["steps"].as_object().unwrap().is_empty()
            || code["files"].as_array().unwrap().len() != layers.len()
        {
            problems.push(format!("{}: {}", exercise.id, code["note"]));
        }
    }
    assert_eq!(problems, [""; 0]);
}
