//! Code whose kinship is known: the reference solutions of this course, their mutants, and solutions of another design.

#![allow(dead_code, reason = "each of those who share this file needs a part of it")]

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

use author::prove::specimen;
use course::{Chapter, Course, Exercise};
use similarity::fingerprint::{grams, winnow};
use similarity::tokens::Tokens;

/// All code of an exercise.
pub struct Specimens {
    pub exercise: String,
    pub stub: String,
    pub contract: String,
    pub solution: String,
    /// The solution with one passage changed, each.
    pub mutants: Vec<(String, String)>,
    /// Solutions that were written for another design.
    pub variants: Vec<(String, String)>,
}

/// The specimens of every exercise of this course. The ten lines of a warm-up are too few to tell a copy by.
pub fn of_the_course() -> Vec<Specimens> {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../..");
    let course = Course::load(&root).expect("these tests stand in the course's checkout");
    let exercises = course.chapters.iter().flat_map(|chapter| chapter.exercises.iter().map(move |e| (chapter, e)));
    exercises
        .filter(|(_, exercise)| !exercise.warm_up && exercise.has_a_file())
        .map(|(chapter, exercise)| of_the_exercise(&root, chapter, exercise))
        .collect()
}

fn of_the_exercise(root: &Path, chapter: &Chapter, exercise: &Exercise) -> Specimens {
    let (chapter_id, id) = (&chapter.id, &exercise.id);
    let solution = read(&root.join("solutions").join(&chapter.dir).join("src").join(format!("{id}.rs")));
    let folder = specimen::folder(root, chapter_id, id);
    let mutants = specimen::mutants(&folder).expect("the mutants are well-formed");
    let mutants = mutants.iter().filter(|mutant| mutant.is_of_the_solution()).map(|mutant| {
        let text = mutant.text(&folder, &solution).expect("a mutant fits its solution");
        (mutant.name.clone(), text)
    });
    let mut variants: Vec<PathBuf> = fs::read_dir(folder.join("variants"))
        .expect("every exercise has variants")
        .map(|entry| entry.expect("the folder can be read").path())
        .filter(|path| path.extension().is_some_and(|extension| extension == "rs"))
        .collect();
    variants.sort();
    let name = |path: &Path| path.file_stem().expect("a file has a name").to_string_lossy().into_owned();
    Specimens {
        exercise: id.clone(),
        stub: read(&root.join("exercises").join(&chapter.dir).join("src").join(format!("{id}.rs"))),
        contract: read(&root.join(format!("harness/{chapter_id}/src/{id}/contract.rs"))),
        mutants: mutants.collect(),
        variants: variants.iter().map(|path| (name(path), read(path))).collect(),
        solution,
    }
}

fn read(path: &Path) -> String {
    fs::read_to_string(path).unwrap_or_else(|error| panic!("{}: {error}", path.display()))
}

/// How alike two texts are, as [`similarity::Alike::share`] has it, without a threshold.
fn share(one: &BTreeSet<u64>, other: &BTreeSet<u64>) -> f64 {
    one.intersection(other).count() as f64 / one.len().min(other.len()).max(1) as f64
}

impl Specimens {
    /// The fingerprints of the solution, and then of these texts, each with its name.
    fn fingerprints<'a>(&'a self, texts: &'a [(String, String)]) -> Vec<(&'a str, BTreeSet<u64>)> {
        let given = [&self.stub, &self.contract].into_iter().flat_map(|text| grams(&Tokens::of(text))).collect();
        let set = |text: &str| winnow(&grams(&Tokens::of(text)), &given).iter().map(|chosen| chosen.hash).collect();
        let others = texts.iter().map(|(name, text)| (name.as_str(), set(text)));
        [("solution", set(&self.solution))].into_iter().chain(others).collect()
    }

    /// Each mutant against the solution it was made of.
    pub fn copies(&self) -> Vec<(String, f64)> {
        let all = self.fingerprints(&self.mutants);
        all[1..].iter().map(|(name, copy)| ((*name).to_owned(), share(&all[0].1, copy))).collect()
    }

    /// Each two of the solution and the variants.
    pub fn designs(&self) -> Vec<(String, f64)> {
        let (all, mut shares) = (self.fingerprints(&self.variants), Vec::new());
        for (nth, (one, one_set)) in all.iter().enumerate() {
            for (other, other_set) in &all[nth + 1..] {
                shares.push((format!("{one} and {other}"), share(one_set, other_set)));
            }
        }
        shares
    }
}
