//! What the checks are tried on: all [specimens](course::specimen) of an exercise, ready to be compiled.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

use build::guest::Guest;
use course::source::Source;
pub use course::specimen::{Edit, Mutant, code, edit, edited, folder, mutants};
use course::specimen::{joined_variant, read, text_of, variant};
use course::{Chapter, Context, Exercise, checkout, exercise_dir, layers, stub};
use scan::is_snake_case;
use supervise::Outcome;
use system::{Failure, files};

/// What kind of code a specimen is.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Kind {
    /// Passes everything.
    Solution,
    /// Reaches a `todo!()` in every check.
    Stub,
    /// Fails the check that it names.
    Mutant(Box<Mutant>),
    /// Passes everything, by another design.
    Variant(String),
    /// Does the stages up to the one of this name, and no more: `stages/NAME.rs`.
    Stage(String),
    /// Compiles, does nothing useful, passes nothing.
    Null,
}

/// Code whose verdict is known beforehand.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Specimen {
    /// See [`Kind`].
    pub kind: Kind,
    /// How the specimen is compiled.
    pub guest: Guest,
    /// The checks of its exercise.
    pub checks: Vec<String>,
}

impl Specimen {
    /// Whether another seed may lead to another outcome. Code that does nothing does so with any seed. The search is
    /// also the same with every seed, so a mutant that it caught is caught again.
    pub fn may_depend_on_seed(&self, outcome: Option<&Outcome>) -> bool {
        match &self.kind {
            Kind::Stub | Kind::Null => false,
            Kind::Solution | Kind::Variant(_) | Kind::Stage(_) => true,
            Kind::Mutant(mutant) => {
                let checks = outcome.map_or(&[][..], |outcome| &outcome.checks);
                let token =
                    checks.iter().find(|check| check.name == mutant.caught_by).and_then(|it| it.replay.as_ref());
                !token.is_some_and(|token| course::target::is_spelled_out(token))
            }
        }
    }

    /// The specimen's source, with Unix line breaks.
    ///
    /// # Errors
    /// If its file can't be read.
    pub fn text(&self) -> Result<String, Failure> {
        let file = &self.guest.file;
        text_of(file).map_err(|refused| Failure::new(format!("{} {refused}", file.display())))
    }

    /// A number for sampling specimens. It stays the same when other specimens come and go.
    pub fn sampling_key(&self) -> u64 {
        self.guest.name.bytes().fold(0, |sampling_key, byte| (sampling_key * 31 + u64::from(byte)) % 1_000_003)
    }

    /// The mutant's entry, if the specimen is a mutant.
    pub fn mutant(&self) -> Option<&Mutant> {
        match &self.kind {
            Kind::Mutant(mutant) => Some(mutant),
            _ => None,
        }
    }

    /// Whether this specimen is correct code where `other` is wrong: then it must keep the promise in each schedule
    /// that catches `other`.
    pub fn is_witness_for(&self, other: &Specimen) -> bool {
        matches!(self.kind, Kind::Solution | Kind::Variant(_))
            && matches!(other.kind, Kind::Mutant(_))
            && self.guest.exercise == other.guest.exercise
    }

    /// The specimen's name within its exercise, such as `solution` or `mutant_no_timeout`.
    pub fn name(&self) -> &str {
        self.guest.name.strip_prefix(&format!("{}__", self.guest.exercise)).unwrap_or(&self.guest.name)
    }

    /// The specimen's name in messages.
    pub fn title(&self) -> String {
        match &self.kind {
            Kind::Solution => "the solution".to_owned(),
            Kind::Stub => "the stub".to_owned(),
            Kind::Mutant(mutant) => format!("mutant `{}`", mutant.name),
            Kind::Variant(name) => format!("variant `{name}`"),
            Kind::Stage(name) => format!("the specimen of stage `{name}`"),
            Kind::Null => "the null implementation".to_owned(),
        }
    }
}

/// All specimens of an exercise, and what is wrong before any of them runs.
#[derive(Clone, Debug)]
pub struct Collection<'c> {
    /// The exercise's chapter.
    pub chapter: &'c Chapter,
    /// The exercise.
    pub exercise: &'c Exercise,
    /// Solution, stub, null implementation, variants, mutants, and the specimens of stages.
    pub specimens: Vec<Specimen>,
    /// Files missing or not as they should be.
    pub problems: Vec<String>,
}

impl Collection<'_> {
    /// The mutants, in the order of their file.
    pub fn mutants(&self) -> impl Iterator<Item = (&Specimen, &Mutant)> {
        self.specimens.iter().filter_map(|specimen| Some((specimen, specimen.mutant()?)))
    }

    /// How many variants there are.
    pub fn variants(&self) -> usize {
        self.specimens.iter().filter(|specimen| matches!(specimen.kind, Kind::Variant(_))).count()
    }
}

struct Collector<'c> {
    context: &'c Context,
    chapter: &'c Chapter,
    collection: Collection<'c>,
}

/// Finds the specimens of an exercise and writes the generated ones.
///
/// # Errors
/// If the generated files can't be written.
pub fn collect<'c>(
    context: &'c Context,
    chapter: &'c Chapter,
    exercise: &'c Exercise,
) -> Result<Collection<'c>, Failure> {
    let collection = Collection { chapter, exercise, specimens: Vec::new(), problems: Vec::new() };
    let mut collector = Collector { context, chapter, collection };
    if !exercise.has_a_file() {
        collector.with_layers()?;
        return Ok(collector.collection);
    }
    let solution = Source::Solutions.unit(&context.root, chapter, &exercise.id).file;
    if let Some(text) = collector.read(&solution) {
        collector.add(Kind::Solution, "solution", solution);
        collector.stub(&text)?;
        collector.mutants(&text)?;
        collector.variants(&text)?;
    }
    let null = collector.folder().join("null.rs");
    if collector.read(&null).is_some() {
        collector.add(Kind::Null, "null", null);
    }
    for (name, file) in exercise.staged().filter_map(|it| Some((&it.stage.name, it.code_file(&chapter.id)?))) {
        let file = context.root.join(file);
        if collector.read(&file).is_some() {
            collector.add(Kind::Stage(name.clone()), &format!("stage_{name}"), file);
        }
    }
    Ok(collector.collection)
}

impl Collector<'_> {
    fn id(&self) -> &str {
        &self.collection.exercise.id
    }

    fn folder(&self) -> PathBuf {
        folder(&self.context.root, &self.chapter.id, self.id())
    }

    fn problem(&mut self, problem: String) {
        self.collection.problems.push(problem);
    }

    fn name(&self, path: &Path) -> String {
        checkout::relative(&self.context.root, path)
    }

    fn read(&mut self, path: &Path) -> Option<String> {
        text_of(path).inspect_err(|refused| self.problem(format!("{} {refused}", self.name(path)))).ok()
    }

    fn add(&mut self, kind: Kind, suffix: &str, file: PathBuf) {
        let exercise = self.collection.exercise;
        let guest = Guest {
            name: format!("{}__{suffix}", exercise.id),
            chapter: self.chapter.id.clone(),
            exercise: exercise.id.clone(),
            file,
            ..Guest::default()
        };
        let checks = exercise.checks.iter().map(|check| check.name.clone()).collect();
        self.collection.specimens.push(Specimen { kind, guest, checks });
    }

    fn made(&self, name: &str, text: &str) -> Result<PathBuf, Failure> {
        let path = self.context.scratch().join("specimens").join(self.id()).join(format!("{name}.rs"));
        files::write_if_changed(&path, text).map_err(|error| files::cannot_write(&path, &error))?;
        Ok(path)
    }

    /// The specimens of an exercise with layers are joined from those of its layers. Its variants and the specimens of its
    /// stages are files like `variants/NAME.toml`.
    fn with_layers(&mut self) -> Result<(), Failure> {
        let context = self.context;
        let exercise = self.collection.exercise;
        let own_folder = self.folder();
        let joined = |file: &str| {
            let text = |chapter: &Chapter, layer: &Exercise| {
                read(&context.root.join(exercise_dir(&chapter.id, &layer.id)), file)
            };
            layers::joined(&context.course, exercise, text)
        };
        let solution = code(context, &exercise.id, None)?;
        let mut specimens = vec![
            (Kind::Solution, "solution".to_owned(), Ok(solution.clone())),
            (Kind::Stub, "stub".to_owned(), joined("stub.rs")),
            (Kind::Null, "null".to_owned(), joined("specimens/null.rs")),
        ];
        let edited = |file: String| joined_variant(context, exercise, &read(&own_folder, &file)?);
        let variants = fs::read_dir(own_folder.join("variants")).into_iter().flatten().flatten();
        let names: BTreeSet<String> =
            variants.filter_map(|it| Some(it.path().file_stem()?.to_str()?.to_owned())).collect();
        for name in names {
            specimens.push((
                Kind::Variant(name.clone()),
                format!("variant_{name}"),
                edited(format!("variants/{name}.toml")),
            ));
        }
        for name in exercise.staged().filter(|stage| stage.next().is_some()).map(|it| &it.stage.name) {
            specimens.push((Kind::Stage(name.clone()), format!("stage_{name}"), edited(format!("stages/{name}.toml"))));
        }
        for (kind, suffix, text) in specimens {
            match text {
                Ok(text) => self.add(kind, &suffix, self.made(&suffix, &text)?),
                Err(why) => self.problem(format!("specimen `{suffix}`: {why}")),
            }
        }
        self.mutants(&solution)
    }

    fn stub(&mut self, solution: &str) -> Result<(), Failure> {
        let cut = match stub::cut(solution) {
            Ok(cut) => cut,
            Err(error) => {
                self.problem(format!("no stub can be cut from the solution: {error}"));
                return Ok(());
            }
        };
        let path = stub::path(&self.context.root, &self.chapter.id, self.id());
        if self.read(&path).is_some_and(|stub| !stub::same_text(&stub, &cut)) {
            let name = self.name(&path);
            self.problem(format!("{name} is not what `cargo xtask stubs` cuts from the solution"));
        }
        let file = self.made("stub", &cut)?;
        self.add(Kind::Stub, "stub", file);
        Ok(())
    }

    fn mutants(&mut self, solution: &str) -> Result<(), Failure> {
        let folder = self.folder();
        let mutants = match mutants(&folder) {
            Ok(mutants) => mutants,
            Err(error) => {
                let name = self.name(&folder);
                self.problem(format!("{name}/mutants.toml can't be used: {error}"));
                return Ok(());
            }
        };
        for mutant in mutants {
            match mutant.text(&folder, solution) {
                Ok(text) => {
                    let file = self.made(&format!("mutant_{}", mutant.name), &text)?;
                    self.add(Kind::Mutant(Box::new(mutant.clone())), &format!("mutant_{}", mutant.name), file);
                }
                Err(why) => self.problem(format!("mutant `{}`: {why}", mutant.name)),
            }
        }
        Ok(())
    }

    fn variants(&mut self, solution: &str) -> Result<(), Failure> {
        let folder = self.folder();
        let entries = fs::read_dir(folder.join("variants")).into_iter().flatten().flatten();
        let mut files: Vec<PathBuf> = entries.map(|entry| entry.path()).collect();
        files.retain(|path| path.extension().is_some_and(|ext| ext == "rs" || ext == "toml"));
        files.sort();
        for mut file in files {
            let stem = file.file_stem().unwrap_or_default().to_string_lossy().into_owned();
            let name = self.name(&file);
            if !is_snake_case(&stem) {
                self.problem(format!("{name}: the name of a variant must be in snake_case"));
                continue;
            }
            let suffix = format!("variant_{stem}");
            if file.extension().is_some_and(|ext| ext == "toml") {
                match variant(&folder, &stem, solution) {
                    Ok(text) => file = self.made(&suffix, &text)?,
                    Err(why) => {
                        self.problem(format!("variant `{stem}`: {why}"));
                        continue;
                    }
                }
            }
            self.add(Kind::Variant(stem), &suffix, file);
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use report::{CheckResult, CheckStatus};

    use super::*;

    #[test]
    fn what_a_search_has_caught_needs_no_other_seed() {
        let name = "m".into();
        let chapter = "ch01".into();
        let exercise = "e".into();
        let guest = Guest { name, chapter, exercise, file: PathBuf::new(), ..Guest::default() };
        let mutant = toml::from_str("name = 'm'\nbug = 'b'\ncaught_by = 'c'").unwrap();
        let specimen = Specimen { guest, checks: vec!["c".into()], kind: Kind::Mutant(mutant) };
        let caught = |token: &str| {
            let mut result = CheckResult::new("c", CheckStatus::Violated, "why");
            result.replay = Some(token.to_owned());
            specimen.may_depend_on_seed(Some(&Outcome { checks: vec![result], ..Outcome::default() }))
        };
        assert!(!caught("e/c@=0q0g7r1") && caught("e/c@1.2.all.00ff") && specimen.may_depend_on_seed(None));
    }
}
