//! Exercises from elsewhere, compiled into one program: another folder, mutants, variants.
//!
//! The package `guest` compiles whatever a list names, so a submission needs no manifest and brings none, and a hundred
//! mutants cost one build. The list and whatever is generated are in the target folder.

use std::collections::BTreeSet;
use std::ffi::OsString;
use std::path::{Path, PathBuf};

use course::source::{Source, Unit};
use course::{Chapter, Context, Exercise, submission};
use system::Failure;
use system::files::{cannot_write, write_if_changed};
use system::meter::Meter;

use crate::compile::{self, BuildResult};
use crate::programs::BuildLock;
use crate::{fresh, sandbox};

/// The environment variable that names the list.
const LIST_ENV: &str = "FAULTLINES_GUESTS";

/// If this variable is set, code is compiled with all worlds of its chapter. `test` and `ci` set it, because they have built every
/// chapter whole, and would otherwise optimise each selection of its worlds once more.
pub const WHOLE_CHAPTERS_ENV: &str = "FAULTLINES_WHOLE_CHAPTERS";

/// A file that implements an exercise.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Guest {
    /// A Rust identifier, unique in its list; the grading program knows the exercise by it.
    pub name: String,
    /// The chapter's id, such as `ch01`.
    pub chapter: String,
    /// The exercise's id, such as `flaky_rpc`.
    pub exercise: String,
    /// The absolute path of the file.
    pub file: PathBuf,
    /// The log that the guest builds on, if it isn't the one that its chapter provides.
    pub log: Option<OwnLog>,
    /// More names by which the program knows the guest. The code may ask which of them it was called by.
    pub names: Vec<String>,
    /// Whether it is optimised. If any guest is, one of the two crates of guests holds those, and the other the rest.
    pub is_optimised: bool,
    /// Whether a grading program runs each of its nodes in a process of its own.
    pub is_isolated: bool,
}

/// The code of an exercise that keeps the log of another one.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OwnLog {
    /// The absolute path of the log's file.
    pub file: PathBuf,
    /// The type of the log's node.
    pub node: String,
    /// The type of the replica that builds on the log.
    pub replica: String,
    /// What the log is, and how it is joined with the replica.
    pub kind: LogKind,
}

/// The ways in which a replica runs on a log of its author's.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LogKind {
    /// The log is a `raft_snapshot`, and the guest's exercise has the two as its layers.
    Layer,
    /// The log is a `raft_snapshot`, and the guest's exercise is the replica's own.
    BelowTheExercise,
    /// The log is made of a `raft`. The guest's exercise is `replicated_kv` for a cluster, and `own_kv` for checks.
    Raft,
}

/// Compiles `guests` into one program; those that do not compile are left out. `list` names the list, and `options` are
/// cargo's.
///
/// The list and the program are the same files every time, so commands take turns at this.
///
/// # Errors
/// If the list can't be written, or the course itself does not compile.
pub fn build(
    context: &Context,
    meter: &Meter,
    _build_lock: &BuildLock,
    list: &str,
    guests: Vec<Guest>,
    options: &[String],
) -> Result<BuildResult, Failure> {
    build_program(context, meter, Program::Grader, list, guests, options)
}

/// Compiles a guest into the program that runs it as a real cluster. See [`build`].
///
/// # Errors
/// If the list can't be written, or the course itself does not compile.
pub fn build_cluster(
    context: &Context,
    meter: &Meter,
    _build_lock: &BuildLock,
    guest: Guest,
    options: &[String],
) -> Result<BuildResult, Failure> {
    build_program(context, meter, Program::Cluster, "cluster", vec![guest], options)
}

/// Compiles the `#[test]`s of guests into one program. See [`build`].
///
/// # Errors
/// If the list can't be written, or the course itself does not compile.
pub fn build_tests(
    context: &Context,
    meter: &Meter,
    _build_lock: &BuildLock,
    guests: Vec<Guest>,
) -> Result<BuildResult, Failure> {
    let options = compile::for_packages(compile::GUESTS, &["incremental=false"]);
    build_program(context, meter, Program::Tests, "tests", guests, &options)
}

/// The programs of the package.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Program {
    Grader,
    Cluster,
    /// The unit tests of the first crate of guests.
    Tests,
}

fn build_program(
    context: &Context,
    meter: &Meter,
    program: Program,
    list: &str,
    guests: Vec<Guest>,
    options: &[String],
) -> Result<BuildResult, Failure> {
    let path = context.scratch().join(format!("{list}.guests"));
    let units = guests.iter().flat_map(Guest::units).collect();
    compile::build_what_compiles(&context.root, units, |units| {
        let is_included = |guest: &&Guest| units.iter().any(|unit| unit.name == guest.name);
        let included: Vec<&Guest> = guests.iter().filter(is_included).collect();
        let mut env = Vec::from(write_list(&path, &included, program)?);
        let folders =
            included.iter().flat_map(|guest| guest.units()).filter_map(|unit| Some(unit.file.parent()?.to_owned()));
        env.extend(sandbox::compiler_variables(context, folders.chain([path.with_extension("roots")]).collect()));
        let world = |chapter: &str, exercise: &str| [chapter.to_owned(), format!("{chapter}/{exercise}")];
        let with_logs =
            included.iter().map(|guest| guest.log.as_ref().map_or(&guest.exercise[..], |log| log.exercise()));
        let layers = with_logs.flat_map(|id| context.course.written_as(id));
        let logs = layers.flat_map(|(chapter, layer)| world(&chapter.id, &layer.id));
        let worlds = included.iter().flat_map(|guest| world(&guest.chapter, &guest.exercise));
        let mut worlds: BTreeSet<String> = worlds.chain(logs).collect();
        worlds.extend(whole_chapters(context, &worlds));
        worlds.extend(default_features(&context.course.chapters, &worlds));
        worlds.extend((program == Program::Cluster).then(|| "real".to_owned()));
        let (name, what): (_, &[&str]) = match program {
            Program::Grader => ("guest", &["build", "--bin", "guest"]),
            Program::Cluster => ("cluster", &["build", "--bin", "cluster"]),
            Program::Tests => ("guests_even", &["test", "--no-run", "--lib", "-p", compile::GUESTS[0]]),
        };
        let worlds = Vec::from_iter(worlds).join(",");
        let args: Vec<String> =
            what.iter().chain(&["-p", "guest", "--features", &worlds]).map(ToString::to_string).collect();
        let odd = included.iter().any(|guest| guest.is_optimised).then_some(compile::GUESTS[1]);
        let args = [&args[..], options, &compile::for_packages(odd, &["opt-level=2", "codegen-units=4"])].concat();
        compile::cargo(context, meter, name, &args, &env)
    })
}

/// The environment in which cargo compiles the guests of a list.
pub type BuildEnv = [(&'static str, OsString); 2];

/// Writes a list of guests for a cargo command of the caller's own, which has to ask for their chapters' features.
///
/// # Errors
/// If the list can't be written.
pub fn list(context: &Context, _build_lock: &BuildLock, list: &str, guests: &[Guest]) -> Result<BuildEnv, Failure> {
    write_list(&context.scratch().join(format!("{list}.guests")), &Vec::from_iter(guests), Program::Grader)
}

fn write_list(list: &Path, guests: &[&Guest], program: Program) -> Result<BuildEnv, Failure> {
    let mut roots = String::new();
    let mut helpers = Vec::new();
    for (guest, package) in guests.iter().zip(packages(guests, program)) {
        let root = submission::root_for_guests(&guest.modules());
        if !root.is_empty() {
            let path = list.with_extension("roots").join(&guest.name).join(submission::ROOT);
            write_if_changed(&path, &root).map_err(|error| cannot_write(&path, &error))?;
            roots += &format!("{package}\t{}\n", path.display());
            helpers.extend(guest.modules().iter().flat_map(|(unit, _)| submission::helper_files(unit)));
        }
    }
    let lines = roots + &lines(guests, program);
    write_if_changed(list, &lines).map_err(|error| cannot_write(list, &error))?;
    let files = guests.iter().flat_map(|guest| guest.units()).flat_map(|unit| [unit.file, unit.folder]);
    Ok([(LIST_ENV, list.into()), (fresh::TEXT_ENV, fresh::fingerprint(files.chain(helpers), &lines).into())])
}

/// The features that [`WHOLE_CHAPTERS_ENV`] adds to the chapters which `wanted` names; none if it is not set.
pub fn whole_chapters(context: &Context, wanted: &BTreeSet<String>) -> Vec<String> {
    if std::env::var_os(WHOLE_CHAPTERS_ENV).is_none() {
        return Vec::new();
    }
    let chapters = &context.course.chapters;
    let siblings = sibling_features(chapters, wanted);
    let defaults = default_features(chapters, &wanted.iter().chain(&siblings).cloned().collect());
    [siblings, defaults].concat()
}

/// All worlds of the chapters that are wanted.
fn sibling_features(chapters: &[Chapter], worlds: &BTreeSet<String>) -> Vec<String> {
    let wanted = chapters.iter().filter(|chapter| worlds.contains(&chapter.id));
    let all = wanted.flat_map(|chapter| chapter.exercises.iter().map(move |it| (chapter, it)));
    all.map(|(chapter, it)| format!("{}/{}", chapter.id, it.id)).collect()
}

/// The features of chapters whose worlds are all wanted: other commands have compiled them under that name.
fn default_features(chapters: &[Chapter], worlds: &BTreeSet<String>) -> Vec<String> {
    let is_wanted =
        |chapter: &Chapter, exercise: &Exercise| worlds.contains(&format!("{}/{}", chapter.id, exercise.id));
    let is_whole = |chapter: &&Chapter| {
        worlds.contains(&chapter.id) && chapter.exercises.iter().all(|exercise| is_wanted(chapter, exercise))
    };
    chapters.iter().filter(is_whole).map(|chapter| format!("{}/default", chapter.id)).collect()
}

/// The list of guests. Each line begins with the crate that compiles the guest.
fn lines(guests: &[&Guest], program: Program) -> String {
    let each = guests.iter().zip(packages(guests, program));
    each.map(|(guest, package)| format!("{package}\t{}", guest.line(program))).collect()
}

/// The crate that compiles each guest.
fn packages(guests: &[&Guest], program: Program) -> Vec<&'static str> {
    let by_turns = program != Program::Tests && guests.iter().all(|guest| !guest.is_optimised);
    let package = |(index, guest): (usize, &&Guest)| {
        let is_odd = if by_turns { index % 2 == 1 } else { guest.is_optimised };
        compile::GUESTS[usize::from(is_odd)]
    };
    guests.iter().enumerate().map(package).collect()
}

impl OwnLog {
    fn exercise(&self) -> &'static str {
        if self.kind == LogKind::Raft { RAFT } else { LOG }
    }
}

impl Guest {
    /// The guest's files, under its name: its own, and that of its log.
    fn units(&self) -> Vec<Unit> {
        let files = [&self.file].into_iter().chain(self.log.iter().map(|log| &log.file));
        files
            .map(|file| Unit { name: self.name.clone(), file: file.clone(), folder: file.with_extension("") })
            .collect()
    }

    /// The guest's files under their own names, each with the name of its module.
    fn modules(&self) -> Vec<(Unit, String)> {
        let log = self.log.iter().map(|log| (&log.file, format!("{}_log", self.name)));
        let unit = |file: &Path| Some(Unit::in_folder(file.parent()?, file.file_stem()?.to_str()?));
        log.chain([(&self.file, self.name.clone())]).filter_map(|(file, name)| Some((unit(file)?, name))).collect()
    }

    /// Whether it takes helpers from the root of its crate. They could collide with those of another guest.
    pub fn has_helpers(&self) -> bool {
        self.modules().iter().any(|(unit, _)| !submission::helper_files(unit).is_empty())
    }

    fn line(&self, program: Program) -> String {
        let Guest { name, chapter, exercise, file, log, names, .. } = self;
        let module = format!("{chapter}::{exercise}");
        let is_served = program == Program::Cluster || self.is_isolated;
        // Of the learner's code only the node is compiled, and nothing that would simulate it.
        let served = |node: String| match program {
            Program::Cluster => format!("{module}::remote().with_node({node})"),
            Program::Grader | Program::Tests => {
                format!("harness::grade::isolation::isolate({name:?}, {module}::remote, {node})")
            }
        };
        let (log, made) = match log {
            None if is_served => (String::new(), served(format!("{chapter}::serve!({exercise}, crate::{name})"))),
            None => (String::new(), format!("{chapter}::exercise!({exercise}, crate::{name})")),
            Some(OwnLog { file, node, replica, kind: kind @ (LogKind::Layer | LogKind::Raft) }) => {
                let types = format!("crate::{name}_log::{node}, crate::{name}::{replica}");
                let [serve, check] =
                    if *kind == LogKind::Raft { ["serve_on_raft", "on_raft"] } else { ["serve", "exercise"] };
                let made = if is_served {
                    served(format!("{module}::{serve}::<{types}>"))
                } else {
                    format!(
                        "{{ harness::show_memory_of!(crate::{name}_log::{node}); \
                         harness::show_memory_of!(crate::{name}::{replica}); {module}::{check}::<{types}>() }}"
                    )
                };
                (file.display().to_string(), made)
            }
            Some(OwnLog { file, node, replica, kind: LogKind::BelowTheExercise }) => {
                let log = format!("ch07::raft_snapshot::Below<crate::{name}_log::{node}, _, _>");
                let made = format!("{chapter}::{exercise}::on_log::<{log}, crate::{name}::{replica}>()");
                let made = format!("{{ harness::show_memory_of!(crate::{name}::{replica}); {made} }}");
                (file.display().to_string(), made)
            }
        };
        format!("{name}\t{}\t{log}\t({made}).with_titles({chapter}::TITLES)\t{}\n", file.display(), names.join(","))
    }
}

/// The exercise in which one writes a log.
pub const LOG: &str = "raft_snapshot";

/// The author's own log for an exercise; `None` if the exercise builds on no log.
pub fn own_log(context: &Context, source: &Source, exercise: &str) -> Option<OwnLog> {
    let (_, above) = context.course.exercise(exercise)?;
    let (chapter, log) = context.course.exercise(LOG)?;
    above.on_logs.as_ref()?;
    let file = source.unit(&context.root, chapter, LOG).file;
    let kind = LogKind::BelowTheExercise;
    Some(OwnLog { file, node: log.types.first()?.clone(), replica: above.types.first()?.clone(), kind })
}

/// The exercise whose code can be [made into a log](LogKind::Raft).
pub const RAFT: &str = "raft";

/// The store that can run on that log.
pub const STORE: &str = "replicated_kv";

/// The guest for the store of a source on the Raft of that source; `None` if the course lacks one of the two exercises.
pub fn store_on_raft(context: &Context, source: &Source) -> Option<Guest> {
    let (chapter, store) = context.course.exercise(STORE)?;
    let (rafts_chapter, raft) = context.course.exercise(RAFT)?;
    let file = source.unit(&context.root, rafts_chapter, RAFT).file;
    let log =
        OwnLog { file, node: raft.types.first()?.clone(), replica: store.types.first()?.clone(), kind: LogKind::Raft };
    Some(Guest { log: Some(log), ..of_exercise(context, source, chapter, STORE) })
}

/// The guest for an exercise of a source, under the exercise's id.
pub fn of_exercise(context: &Context, source: &Source, chapter: &Chapter, id: &str) -> Guest {
    let mut units = source.units(&context.root, &context.course, id);
    let file = units.pop().expect("an exercise of the course has code").file;
    let log = match (units.pop(), &context.course.written_as(id)[..]) {
        (Some(Unit { file, .. }), [(_, log), (_, store)]) => {
            Some(OwnLog { file, node: log.types[0].clone(), replica: store.types[0].clone(), kind: LogKind::Layer })
        }
        _ => None,
    };
    Guest { name: id.to_owned(), chapter: chapter.id.clone(), exercise: id.to_owned(), file, log, ..Guest::default() }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn with_its_neighbours_a_world_makes_its_own_chapter_whole_and_no_other() {
        let chapters = Context::load().unwrap().course.chapters;
        let mut worlds = BTreeSet::from(["ch07", "ch07/raft"].map(String::from));
        assert_eq!(default_features(&chapters, &worlds), [""; 0]);
        worlds.extend(sibling_features(&chapters, &worlds));
        assert_eq!(default_features(&chapters, &worlds), ["ch07/default"]);
    }

    #[test]
    fn a_guest_shares_its_crate_only_with_guests_that_are_compiled_alike() {
        let crates = |optimised: [bool; 3]| {
            let guests = optimised.map(|is_optimised| Guest { is_optimised, ..Guest::default() });
            let list = lines(&guests.each_ref(), Program::Grader);
            list.lines().filter_map(|line| line.split('\t').next()).collect::<Vec<_>>().join(" ")
        };
        assert_eq!(crates([false; 3]), "guests-even guests-odd guests-even");
        assert_eq!(crates([true, false, true]), "guests-odd guests-even guests-odd");
    }
}
