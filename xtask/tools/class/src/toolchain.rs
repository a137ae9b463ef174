//! What submissions are compiled with: the course's own libraries, built once by cargo from sources that nobody handed in.
//!
//! Cargo builds them in the checkout, and they are copied to a folder that holds nothing else. The compiler that reads
//! a submission sees that folder. So it can't reach any solution, other submission or manifest.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::{self, File};
use std::io;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::Arc;
use std::time::UNIX_EPOCH;

use build::compile::{self, Artifact};
use build::programs::BuildLock;
use course::{Context, Course};
use fsync::{Access, IfBusy, Locking};
use serde::Deserialize;
use system::Failure;
use system::meter::Meter;

use crate::digest::Digest;

/// Everything a submission is compiled and judged with.
#[derive(Clone, Debug)]
pub struct Toolchain {
    /// The folder with the libraries. It holds nothing else except the two programs.
    pub libraries: PathBuf,
    /// Where rustc and the standard library are.
    pub sysroot: PathBuf,
    /// The compiler itself, not the proxy that chooses one.
    pub rustc: PathBuf,
    /// The judge program.
    pub judge: PathBuf,
    /// The launcher of the jail.
    pub jailer: PathBuf,
    /// By chapter: the crate names that its learners may use, each with its library. An exercise with layers has an entry
    /// of its own, with those of its layers' chapters.
    externs: BTreeMap<String, Vec<Extern>>,
    /// The worker library, for the program around a submission.
    worker: Extern,
    /// Keeps the libraries from being removed by another run.
    _in_use: Arc<File>,
}

/// A library under the name by which a crate knows it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Extern {
    /// The name.
    pub name: String,
    /// The library's code, and its metadata if that is in a file of its own.
    pub files: Vec<PathBuf>,
}

impl Extern {
    /// The arguments that give this library to rustc.
    pub(crate) fn args(&self) -> impl Iterator<Item = String> {
        self.files.iter().flat_map(|file| ["--extern".to_owned(), format!("{}={}", self.name, file.display())])
    }
}

/// The package that compiles submissions in process; what it may use, learners may use.
const PACKAGE: &str = "guests-even";

/// A file in the build folder, which says that all chapters have been built there.
const ALL_BUILT: &str = "all-chapters-built";

/// The chapters that can be graded with a toolchain. A chapter is built whole, because a submission may use all of it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Chapters {
    /// Those of the course.
    All,
    /// Those with these ids.
    Only(BTreeSet<String>),
}

impl Chapters {
    /// What to build in order to grade these exercises.
    pub fn for_exercises<'a>(course: &Course, ids: impl IntoIterator<Item = &'a str>) -> Chapters {
        let found = ids.into_iter().flat_map(|id| course.written_as(id));
        let chapters: BTreeSet<String> = found.map(|(chapter, _)| chapter.id.clone()).collect();
        if chapters.len() == course.chapters.len() { Chapters::All } else { Chapters::Only(chapters) }
    }

    /// These chapters, or all if they have been built here before, by `grade prepare` for example. Then that build serves
    /// every assignment.
    #[must_use]
    pub fn or_all_if_built(self, context: &Context) -> Chapters {
        if context.scratch().join(ALL_BUILT).exists() { Chapters::All } else { self }
    }

    fn ids<'a>(&'a self, course: &'a Course) -> Vec<&'a str> {
        match self {
            Chapters::All => course.chapters.iter().map(|chapter| chapter.id.as_str()).collect(),
            Chapters::Only(ids) => ids.iter().map(String::as_str).collect(),
        }
    }

    /// The arguments with which cargo builds the programs, and the libraries of these chapters.
    fn cargo_args(&self, course: &Course) -> Vec<String> {
        let ids = self.ids(course);
        let mut features: Vec<String> = ids.iter().map(|id| format!("{PACKAGE}/{id}")).collect();
        let mut args = vec!["build", "-p", "judge", "-p", "jail", "-p", "worker", "-p", PACKAGE];
        if matches!(self, Chapters::Only(_)) {
            args.push("--no-default-features");
            features.extend(ids.iter().map(|id| format!("judge/{id}")));
        }
        args.into_iter().chain(["--features", &features.join(",")]).map(str::to_owned).collect()
    }
}

#[derive(Deserialize)]
struct Manifest {
    features: BTreeMap<String, Vec<String>>,
    dependencies: BTreeMap<String, toml::Value>,
}

#[derive(Deserialize)]
struct Metadata {
    packages: Vec<Package>,
    resolve: Resolve,
}

#[derive(Deserialize)]
struct Package {
    id: String,
    name: String,
}

#[derive(Deserialize)]
struct Resolve {
    nodes: Vec<Node>,
}

#[derive(Deserialize)]
struct Node {
    id: String,
    deps: Vec<Dependency>,
}

#[derive(Deserialize)]
struct Dependency {
    name: String,
    pkg: String,
}

impl Toolchain {
    /// Builds what is not built yet, and copies the libraries out.
    ///
    /// # Errors
    ///
    /// If the course does not compile, or the build folder can't be written.
    pub fn build(context: &Context, meter: &Meter) -> Result<Toolchain, Failure> {
        Toolchain::build_for(context, meter, &Chapters::All)
    }

    /// Like [`Toolchain::build`], for these chapters.
    ///
    /// # Errors
    ///
    /// If the course does not compile, or the build folder can't be written.
    pub fn build_for(context: &Context, meter: &Meter, chapters: &Chapters) -> Result<Toolchain, Failure> {
        let _turn = BuildLock::take(context, meter);
        meter.begin_step("building the judge and the libraries that submissions are compiled with");
        let output = compile::cargo(context, meter, "judge", &chapters.cargo_args(&context.course), &[])?;
        if !output.success {
            return Err(output.failure(&context.root, "The grader does not compile"));
        }
        if *chapters == Chapters::All {
            // Without it, the next assignment only gets a build of its own.
            let _ = fs::write(context.scratch().join(ALL_BUILT), "");
        }
        let program = |name: &str| {
            let programs = output.artifacts.iter().filter(|artifact| artifact.target.name == name);
            programs.filter_map(|artifact| artifact.executable.clone()).next().ok_or_else(|| missing(name))
        };
        let judge = program("judge")?;
        let jailer = program("jail")?;
        let libraries = Libraries::of(&output.artifacts);
        // Copy the programs as well: a checkout may be rebuilt while a class is graded.
        let (folder, in_use) = libraries.copy_with([&judge, &jailer], &context.scratch().join("kits"))?;
        let judge = folder.join(file_name(&judge));
        let jailer = folder.join(file_name(&jailer));
        let known = PackageNames::read(context)?;
        let mut externs = BTreeMap::new();
        for chapter in chapters.ids(&context.course) {
            externs.insert(chapter.to_owned(), known.externs(chapter, &libraries, &folder)?);
        }
        for exercise in context.course.chapters.iter().flat_map(|it| &it.exercises).filter(|it| !it.has_a_file()) {
            let layers = context.course.written_as(&exercise.id);
            let all: BTreeSet<&Extern> = layers.iter().filter_map(|(it, _)| externs.get(&it.id)).flatten().collect();
            externs.insert(exercise.id.clone(), all.into_iter().cloned().collect());
        }
        let worker = libraries.by_name("worker").ok_or_else(|| missing("worker"))?.as_extern("worker", &folder);
        let sysroot = sysroot(context)?;
        let rustc = sysroot.join("bin").join(format!("rustc{}", std::env::consts::EXE_SUFFIX));
        Ok(Toolchain { libraries: folder, sysroot, rustc, judge, jailer, externs, worker, _in_use: Arc::new(in_use) })
    }

    /// The crates that a submission for this chapter may use.
    pub fn externs(&self, chapter: &str) -> &[Extern] {
        self.externs.get(chapter).map_or(&[], Vec::as_slice)
    }

    /// The crates that a submission for this exercise may use.
    pub(crate) fn externs_of_exercise(&self, chapter: &str, exercise: &str) -> &[Extern] {
        self.externs.get(exercise).map_or_else(|| self.externs(chapter), Vec::as_slice)
    }

    /// The crates that the program around a submission uses: the worker, and the chapter.
    pub fn program_externs(&self, chapter: &str) -> Vec<Extern> {
        let chapter = self.externs(chapter).iter().filter(|library| library.name == chapter).cloned();
        chapter.chain([self.worker.clone()]).collect()
    }
}

fn missing(name: &str) -> Failure {
    Failure::new(format!(
        "cargo did not list `{name}` among what it had built. Is the checkout complete? `git status` shows it."
    ))
}

/// A library that cargo has built.
struct Library<'a> {
    artifact: &'a Artifact,
    code: &'a Path,
    /// Cargo may leave the metadata out of the `.rlib`, so rustc needs this file as well. A procedural macro has none.
    metadata: Option<&'a Path>,
}

impl<'a> Library<'a> {
    fn of(artifact: &'a Artifact) -> Option<Self> {
        artifact.target.kind.iter().find(|kind| matches!(kind.as_str(), "lib" | "rlib" | "proc-macro"))?;
        let files = || artifact.filenames.iter().map(PathBuf::as_path);
        let is_metadata = |file: &&Path| file.extension().is_some_and(|extension| extension == "rmeta");
        Some(Library { artifact, code: files().find(|file| !is_metadata(file))?, metadata: files().find(is_metadata) })
    }

    /// Each file, with its name in a kit. rustc pairs code and metadata by their names, but cargo reports the code of
    /// a package that it was asked for without the hash in its name.
    fn files(&self) -> impl Iterator<Item = (&'a Path, PathBuf)> {
        let name = file_name(self.metadata.unwrap_or(self.code));
        let files = [self.code].into_iter().chain(self.metadata);
        files.map(|file| (file, name.with_extension(file.extension().unwrap_or_default())))
    }

    fn as_extern(&self, name: &str, kit: &Path) -> Extern {
        Extern { name: name.to_owned(), files: self.files().map(|(_, name)| kit.join(name)).collect() }
    }
}

/// The libraries that cargo has built.
struct Libraries<'a>(Vec<Library<'a>>);

impl<'a> Libraries<'a> {
    fn of(artifacts: &'a [Artifact]) -> Self {
        Libraries(artifacts.iter().filter_map(Library::of).collect())
    }

    fn by_name(&self, name: &str) -> Option<&Library<'a>> {
        self.0.iter().find(|library| library.artifact.target.name == name)
    }

    fn by_package(&self, package: &str) -> Option<&Library<'a>> {
        self.0.iter().find(|library| library.artifact.package_id == package)
    }

    /// Copies all libraries and these programs into a folder of their own, below `kits`, unless they are there already.
    /// Also returns a lock that marks them as in use.
    fn copy_with(&self, programs: [&Path; 2], kits: &Path) -> Result<(PathBuf, File), Failure> {
        let programs = programs.map(|program| (program, file_name(program).to_owned()));
        let files: BTreeMap<&Path, PathBuf> = self.0.iter().flat_map(Library::files).chain(programs).collect();
        let mut digest = Digest::new("faultlines kit 1");
        for file in files.keys() {
            digest.add(file.to_string_lossy().as_bytes());
            digest.add(stamp(file).map_err(|error| unreadable(file, &error))?.as_bytes());
        }
        let name = digest.finish();
        let folder = kits.join(&name);
        let unusable = |error: io::Error| {
            Failure::new(format!(
                "The libraries for submissions can't be copied to {}: {error}.\n\nThe build folder must be writable and the \
                 disk not full; CARGO_TARGET_DIR names another folder.",
                folder.display()
            ))
        };
        let in_use = fs::create_dir_all(kits).and_then(|()| use_kit(&folder)).map_err(unusable)?;
        if folder.is_dir() {
            return Ok((folder, in_use));
        }
        // Copy under a temporary name, so that a folder with its final name is always complete.
        let nascent = kits.join(format!("{name}.{}", std::process::id()));
        let copied = fs::create_dir_all(&nascent)
            .and_then(|()| files.iter().try_for_each(|(file, name)| copy(file, &nascent.join(name))))
            .and_then(|()| match fs::rename(&nascent, &folder) {
                // Another run was faster.
                Err(_) if folder.is_dir() => fs::remove_dir_all(&nascent),
                done => done,
            });
        copied.map_err(unusable)?;
        remove_old(kits);
        Ok((folder, in_use))
    }
}

/// Copies a file. The copy keeps its name only if it is complete. It is never a hard link, because cargo may rewrite
/// the original.
fn copy(from: &Path, to: &Path) -> io::Result<()> {
    fs::copy(from, to).map(drop)
}

/// The file whose lock says that a kit is in use.
fn lock_of(kit: &Path) -> PathBuf {
    kit.with_extension("lock")
}

/// Marks a kit as in use, for as long as the file is open. Waits if another run is removing it.
fn use_kit(kit: &Path) -> io::Result<File> {
    let lock = File::options().write(true).create(true).truncate(false).open(lock_of(kit))?;
    fsync::lock(&lock, Access::Shared, IfBusy::Wait);
    Ok(lock)
}

/// Removes kits of earlier builds that nobody uses. A run keeps its own kit if its checkout is rebuilt meanwhile.
fn remove_old(kits: &Path) {
    let folders = fs::read_dir(kits).into_iter().flatten().flatten().map(|entry| entry.path());
    for kit in folders.filter(|path| path.is_dir()) {
        // Whatever can't be removed is only clutter.
        let Ok(lock) = File::options().write(true).create(true).truncate(false).open(lock_of(&kit)) else { continue };
        if fsync::lock(&lock, Access::Exclusive, IfBusy::GiveUp) == Locking::Held {
            let _ = fs::remove_dir_all(&kit);
        }
    }
}

fn stamp(file: &Path) -> io::Result<String> {
    let metadata = file.metadata()?;
    let changed = metadata.modified()?.duration_since(UNIX_EPOCH).unwrap_or_default();
    Ok(format!("{} {}", metadata.len(), changed.as_nanos()))
}

fn unreadable(file: &Path, error: &io::Error) -> Failure {
    Failure::new(format!("{} has just been built and can't be read: {error}. Run the command again.", file.display()))
}

fn file_name(path: &Path) -> &Path {
    path.file_name().map_or(path, Path::new)
}

/// Which names mean which packages.
struct PackageNames {
    manifest: Manifest,
    packages: BTreeMap<String, String>,
}

impl PackageNames {
    fn read(context: &Context) -> Result<Self, Failure> {
        let path = context.root.join("harness/runners/guest/even/Cargo.toml");
        let broken = |why: String| Failure::new(format!("{} can't be used: {why}", path.display()));
        let text = fs::read_to_string(&path).map_err(|error| broken(error.to_string()))?;
        let manifest = toml::from_str(&text).map_err(|error| broken(error.to_string()))?;
        let mut cargo = compile::command(context, &Meter::silent());
        cargo.args(["metadata", "--format-version", "1", "--all-features"]);
        let metadata: Metadata =
            serde_json::from_slice(&stdout_of(&mut cargo)?).map_err(|error| broken(error.to_string()))?;
        let id = metadata.packages.iter().find(|package| package.name == PACKAGE).map(|package| &package.id);
        let node = metadata.resolve.nodes.iter().find(|node| Some(&node.id) == id);
        let packages = node.into_iter().flat_map(|node| &node.deps);
        let packages = packages.map(|dependency| (dependency.name.clone(), dependency.pkg.clone())).collect();
        Ok(PackageNames { manifest, packages })
    }

    /// The crates that learners of a chapter may use: those that the package always has, and those that the chapter
    /// adds.
    fn externs(&self, chapter: &str, libraries: &Libraries<'_>, folder: &Path) -> Result<Vec<Extern>, Failure> {
        let is_optional = |value: &toml::Value| value.get("optional").and_then(toml::Value::as_bool).unwrap_or(false);
        let always =
            self.manifest.dependencies.iter().filter(|(_, value)| !is_optional(value)).map(|(name, _)| name.as_str());
        let brought = self.manifest.features.get(chapter).into_iter().flatten();
        let brought = brought.filter_map(|feature| feature.strip_prefix("dep:"));
        let names: BTreeSet<String> = always.chain(brought).map(|name| name.replace('-', "_")).collect();
        let find = |name: String| {
            let library = self.packages.get(&name).and_then(|package| libraries.by_package(package));
            Ok(library.ok_or_else(|| missing(&name))?.as_extern(&name, folder))
        };
        names.into_iter().map(find).collect()
    }
}

fn sysroot(context: &Context) -> Result<PathBuf, Failure> {
    let mut rustc = Command::new(std::env::var_os("RUSTC").unwrap_or_else(|| "rustc".into()));
    rustc.current_dir(&context.root).args(["--print", "sysroot"]);
    Ok(PathBuf::from(String::from_utf8_lossy(&stdout_of(&mut rustc)?).trim()))
}

fn stdout_of(command: &mut Command) -> Result<Vec<u8>, Failure> {
    let name = command.get_program().to_string_lossy().into_owned();
    let output = command.output().map_err(|error| {
        Failure::new(format!("{name} can't be started: {error}. Is Rust installed? See https://rustup.rs."))
    })?;
    if !output.status.success() {
        return Err(Failure::new(format!("{name} failed:\n\n{}", String::from_utf8_lossy(&output.stderr))));
    }
    Ok(output.stdout)
}

#[cfg(test)]
mod tests;
