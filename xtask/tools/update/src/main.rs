//! `update`: a new version of the course, keeping the learner's work.
//!
//! [`origin`] fetches the version, [`guard`] refuses one that is older, [`plan`] decides what becomes of each file, and
//! this module carries it out. [`message`] says what has happened.
//!
//! A file that both the user and the course have changed is [`merge`]d from its [`base`]. Where that fails, an
//! [`obstacle`] stops the update before it writes. If cargo can't read the resulting [`workspace`], the update is undone.
//!
//! The listing that names the base is checked against the files, which git may have taken back to an [`earlier`] version.
//!
//! Three rules make it safe to stop at any moment: a file is kept before it is replaced;
//! exercises are renewed before the stubs by which they are known to be untouched; and the listing of the version is
//! written last. So a second run finds what is left to do.

#[macro_use]
extern crate system;

use std::collections::BTreeMap;
use std::env;
use std::fs;
use std::io::{self, Write};
use std::path::{Path, PathBuf};
use std::process::ExitCode;

use course::checkout::relative;
use course::lineage::{Identity, Lineage, Number, Order};
use course::syllabus::choice;
use course::version::{self, File, Listing, Version};
use course::{repository, required};
use system::lock::Lock;
use system::{Exit, Failure, files, interrupt};

use crate::cli::UpdateArgs;

mod archive;
mod base;
mod class;
mod cli;
mod deleted;
mod earlier;
mod effects;
mod guard;
mod merge;
mod message;
mod news;
mod obstacle;
mod origin;
mod plan;
mod unfinished;
mod workspace;

use base::{Base, Earlier};
use message::Message;
use origin::{Bases, Origin, Source};
use plan::{OnConflict, Plan, Request, Step};
use unfinished::{UNFINISHED, Unfinished};

/// What an update needs while it runs. It is there until the update is finished.
const WORK: &str = ".faultlines/update";

/// The listing of the version that the last update brought, where neither a handout's nor git says it.
const LISTING: &str = ".faultlines/version.json";

/// It has the version number.
const MANIFEST: &str = "Cargo.toml";

fn main() -> ExitCode {
    interrupt::install();
    let cli::Cli::Update(args) = command_line::parse();
    system::exit_code(course::checkout::root().and_then(|root| run(&root, &args)))
}

/// The `update` command. It does not read `course.toml`, which may be half way between two versions.
///
/// # Errors
/// If git has conflicts, the new version can't be fetched or is older, the user's changes can't be kept, or a write fails.
/// Nothing is lost then, and the command can be run again.
fn run(root: &Path, args: &UpdateArgs) -> Result<Exit, Failure> {
    let _alone = Lock::take(&root.join(".faultlines/update.lock"), || eprintln!("Waiting for another update."));
    let ended = attempt(root, args);
    if !root.join(UNFINISHED).exists() {
        // A launcher may have written its course there.
        let _ = fs::remove_dir_all(root.join(WORK));
    }
    ended
}

fn attempt(root: &Path, args: &UpdateArgs) -> Result<Exit, Failure> {
    let Some(update) = Update::prepare(root, args)? else {
        println!("You have this version of the course already, or a later one.");
        if args.from.is_some() {
            println!("To go back to an earlier one, add --downgrade.");
        }
        return Ok(Exit::Ok);
    };
    if !update.plan.steps.is_empty()
        && let Ok(program) = keep_this_program(root)
    {
        eprintln!("Updating. If this is interrupted, finish it with:\n  {} update\n", program.display());
    }
    interrupt::defer_during(|| update.carry_out().map(|told| print!("{told}")))?;
    // It could not be read before either, or an interrupted update could not be undone.
    let Some(problem) = workspace::problem(root) else { return Ok(Exit::Ok) };
    eprintln!("\nCargo can't read the course, so no command works until you correct this:\n\n{problem}");
    Ok(Exit::NotPassed)
}

/// `cargo xtask` compiles this program from files that are about to change, and half of each version may not compile.
fn keep_this_program(root: &Path) -> io::Result<PathBuf> {
    let this = env::current_exe()?;
    let copy = root.join(WORK).join(format!("xtask{}", env::consts::EXE_SUFFIX));
    if copy.canonicalize().ok() != Some(this.canonicalize()?) {
        fs::create_dir_all(root.join(WORK))?;
        fs::copy(this, &copy)?;
    }
    Ok(copy)
}

/// An update that knows what it will do, and has changed nothing yet.
struct Update<'a> {
    root: &'a Path,
    args: UpdateArgs,
    on_conflict: OnConflict,
    origin: Origin,
    new: Version,
    /// Whether the new version is taken as it came, so that git may call it merged.
    is_whole: bool,
    /// The folder for everything that is replaced, relative to the root.
    kept: String,
    plan: Plan,
    records: Records,
    unfinished: Unfinished,
}

/// What is recorded once all steps are taken, for git and for the next update.
struct Records {
    /// The listing of the new version, and its path.
    listing: (&'static str, File),
    bases: Bases,
    /// The versions that the copy has had.
    known: Vec<Earlier>,
}

impl Records {
    fn new(listing: (&'static str, File), base: Option<&Base<'_>>, plan: &Plan) -> Self {
        let bases = plan.merged.keys().map(|path| (path.clone(), base.and_then(|base| base.text(path)))).collect();
        Records { listing, bases, known: base.map(|base| base.known.clone()).unwrap_or_default() }
    }
}

impl<'a> Update<'a> {
    /// Plans an update; `None` if the learner has the version, or a later one, and nothing is left to do.
    fn prepare(root: &'a Path, args: &UpdateArgs) -> Result<Option<Self>, Failure> {
        Update::prepare_to(if args.replace { OnConflict::Replace } else { OnConflict::Refuse }, root, args)
    }

    fn prepare_to(on_conflict: OnConflict, root: &'a Path, args: &UpdateArgs) -> Result<Option<Self>, Failure> {
        guard::no_conflicts(root)?;
        let stopped = Unfinished::load(root);
        let from = args.from.as_deref().or(stopped.as_ref().and_then(|stopped| stopped.from.as_deref()));
        let origin = Origin::find(root, from)?;
        let Source { files: mut new, lineage } = origin.read(root)?;
        let is_handout = new.contains_key(handout::LISTING);
        let is_whole = adapt_to_copy(root, &mut new);
        let listing = Listing::of(&new);
        let version = listing.to_file().fingerprint();
        let mut lineage = lineage.unwrap_or_else(|| listing.lineage_or_fingerprint());
        let theirs = identity(new.get(MANIFEST).map(File::text), Some(lineage.clone()));
        let was_taken_back = stopped.as_ref().is_some_and(|stopped| !stopped.effects.taken_back.is_empty());
        let listed = earlier::checked_base(root, &origin, &new, &lineage, was_taken_back);
        let my_lineage = listed.as_ref().map(|base| base.lineage.clone()).or_else(|| origin::lineage_in(root));
        let mine = identity(fs::read_to_string(root.join(MANIFEST)).ok(), my_lineage);
        let order = theirs.compared_to(&mine);
        if stopped.is_none() && order != Order::Newer && !args.downgrade && origin.is_merged(root) {
            return Ok(None);
        }

        let resumed = stopped.as_ref().filter(|stopped| stopped.version == version);
        let goes_back = resumed.map_or(order == Order::Older, |stopped| stopped.goes_back);
        // After half an update to yet another version, no listing says what is on the disk.
        let is_mixed = stopped.is_some() && resumed.is_none();
        // Measured from an earlier commit, all that the course has changed since would look like the learner's work.
        let in_history = || Base::in_history(root, &origin, &new, &lineage).filter(|_| !goes_back);
        let base = listed.or_else(in_history).filter(|_| !is_mixed);
        let base = base.as_ref();
        let kept = unused_folder(root);
        let may_lack_exercises =
            !is_handout && (base.is_none_or(|base| base.is_guessed) || root.join(handout::LISTING).exists());
        let merged_before = &resumed.map(|stopped| stopped.merged.clone()).unwrap_or_default();
        let mut plan =
            plan::plan(Request { root, base, new: &new, kept: &kept, on_conflict, may_lack_exercises, merged_before })?;
        match resumed {
            None if !plan.steps.is_empty() => guard::goes_forward(&origin, &theirs, &mine, args)?,
            None if goes_back && !args.downgrade => return Ok(None),
            _ => {}
        }
        obstacle::refuse(&plan.obstacles, &guard::command(&origin, args))?;
        let unfinished = stopped.unwrap_or_default().go_on(&mut plan, &origin, version, goes_back);

        if let Some(mine) = mine.lineage.filter(|_| !goes_back) {
            lineage.replace(&mine);
        }
        let texts = texts_to_remember(&new, base, &plan);
        let listing =
            tracked_listing(root, &origin, &new).unwrap_or_else(|| listing_of(&new, is_handout, lineage, texts));
        let records = Records::new(listing, base, &plan);
        let args = args.clone();
        Ok(Some(Update { root, args, on_conflict, origin, new, is_whole, kept, plan, records, unfinished }))
    }

    /// Carries out the update, unless that leaves a workspace which cargo can't read. Returns the message for the learner.
    fn carry_out(&self) -> Result<String, Failure> {
        let can_be_undone = !self.root.join(UNFINISHED).exists() && workspace::problem(self.root).is_none();
        let replaced = self.take_steps(self.plan.steps.len())?;
        let Some(problem) = can_be_undone.then(|| workspace::problem(self.root)).flatten() else {
            return self.finish();
        };
        self.undo(&replaced)?;
        let advice = match self.on_conflict {
            OnConflict::Refuse => obstacle::ways_on(&guard::command(&self.origin, &self.args)),
            OnConflict::Replace => match Update::prepare_to(OnConflict::ReplaceLists, self.root, &self.args)? {
                Some(update) => return update.carry_out(),
                None => "Run the update again.".to_owned(),
            },
            OnConflict::ReplaceLists => {
                "Move the crates that you have added out of the course, or run `rustup update` if\n\
                                         your Rust is too old. Then run the update again."
                    .to_owned()
            }
        };
        Err(Failure::new(format!(
            "Nothing was changed: cargo could not read your course with the new version.\n\n{problem}\n\n{advice}"
        )))
    }

    /// Records the new version, once all steps are taken. Returns the message for the learner.
    fn finish(&self) -> Result<String, Failure> {
        let Records { listing: (path, listing), bases, known } = &self.records;
        // A launcher lays out the same listing differently, and git would show a change.
        if Listing::load(&self.root.join(path)).is_none_or(|there| Some(there) != Listing::parse(&listing.text())) {
            listing.write(&self.root.join(path)).map_err(|error| stopped(path, &error))?;
        }
        earlier::record(self.root, known).map_err(|error| stopped(earlier::RECORD, &error))?;
        let merged = match self.origin {
            Origin::Commit(_) if self.unfinished.goes_back => Err("git can't merge an older version.".to_owned()),
            _ => self.origin.merge(self.root, &self.new, bases, self.is_whole),
        };
        if merged == Ok(true) && self.origin.tracked_listing(self.root).is_none() {
            // Git knows the version now, and still does after a `git pull`.
            let _ = fs::remove_file(self.root.join(LISTING));
        }
        let message =
            Message { plan: &self.plan, new: &self.new, kept: &self.kept, goes_back: self.unfinished.goes_back };
        if let Some((path, report)) = message.report() {
            File::new(report).write(&self.root.join(&path)).map_err(|error| stopped(&path, &error))?;
        }
        fs::remove_file(self.root.join(UNFINISHED)).map_err(|error| stopped(WORK, &error))?;
        // Windows can't remove a program that runs.
        let _ = fs::remove_dir_all(self.root.join(WORK));
        let mut told = message.summary();
        if let Err(reason) = merged {
            told += &format!("\nThe update is not committed: {reason}\nCommit the changed files yourself.\n");
        }
        Ok(told)
    }

    /// Takes the first `count` steps. Returns what each has replaced.
    fn take_steps(&self, count: usize) -> Result<Vec<Option<File>>, Failure> {
        for (path, file) in &self.plan.attachments {
            file.write(&self.root.join(path)).map_err(|error| stopped(path, &error))?;
        }
        self.unfinished.save(self.root).map_err(|error| stopped(WORK, &error))?;
        let take = |Step { path, file }: &Step| {
            let done = self.keep(path).and_then(|replaced| self.put(path, file.as_ref()).map(|()| replaced));
            done.map_err(|error| stopped(path, &error))
        };
        self.plan.steps[..count].iter().map(take).collect()
    }

    /// Takes back all steps, given what each has replaced.
    fn undo(&self, replaced: &[Option<File>]) -> Result<(), Failure> {
        for (Step { path, .. }, file) in self.plan.steps.iter().zip(replaced).rev() {
            self.put(path, file.as_ref()).map_err(|error| stopped(path, &error))?;
        }
        let _ = fs::remove_dir_all(self.root.join(&self.kept));
        fs::remove_file(self.root.join(UNFINISHED)).map_err(|error| stopped(WORK, &error))
    }

    /// Writes or removes a file. A link stays: the plan has made sure that nothing of the user's is behind it.
    fn put(&self, path: &str, file: Option<&File>) -> io::Result<()> {
        match file {
            Some(file) if self.root.join(path).is_symlink() => file.write(&self.root.join(path).canonicalize()?),
            Some(file) => file.write(&self.root.join(path)),
            None => version::remove(self.root, path),
        }
    }

    /// Keeps a file as it is now, not as it was when the plan was made: an editor may have saved it since.
    fn keep(&self, path: &str) -> io::Result<Option<File>> {
        let file = match File::read(&self.root.join(path)) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(None),
            read => read?,
        };
        let copy = self.root.join(&self.kept).join(path);
        copy.parent().map_or(Ok(()), fs::create_dir_all)?;
        let mut copy = fs::File::create(copy)?;
        copy.write_all(&file.bytes)?;
        copy.sync_all().map(|()| Some(file))
    }
}

/// Adapts a version to this copy: exercises are stubs, and a copy without solutions gets none. Returns whether it is
/// still the same version, except for `solutions/`.
fn adapt_to_copy(root: &Path, new: &mut Version) -> bool {
    let is_handout = |version: &Version| version.contains_key(handout::LISTING);
    if root.join(handout::LISTING).exists() && !is_handout(new) {
        // The course itself knows nothing of an instructor's choices. Only another handout takes them back.
        for path in [required::FILE, choice::PRESET] {
            if let Ok(choice) = fs::read(root.join(path)) {
                new.entry(path.to_owned()).or_insert(File::new(choice));
            }
        }
        repository::copy_addresses(root, new);
        *new = handout::cut(new);
        return false;
    }
    if !root.join("solutions").exists() {
        new.retain(|path, _| !path.starts_with("solutions/"));
    }
    version::put_stubs(new)
}

fn identity(manifest: Option<String>, lineage: Option<Lineage>) -> Identity {
    Identity { number: manifest.and_then(|text| Number::in_manifest(&text)), lineage }
}

/// The listing that the commit of the new version has, and its path. A learner's own commit also has their notes and
/// edits, and only its listing says which files are the course's.
fn tracked_listing(root: &Path, origin: &Origin, new: &Version) -> Option<(&'static str, File)> {
    if new.contains_key(handout::LISTING) {
        return None;
    }
    Some((LISTING, origin.tracked_listing(root)?))
}

/// The texts that the next update may need as the base of a merge, and that git may never get: those that are merged, and
/// those that `new` changes.
fn texts_to_remember(new: &Version, base: Option<&Base<'_>>, plan: &Plan) -> BTreeMap<String, String> {
    let written = plan.steps.iter().map(|step| &step.path);
    let with_lists = written.filter(|path| new.get(*path).is_some_and(|file| merge::has_lists(path, &file.text())));
    let remembered = base.iter().flat_map(|base| base.listing.texts.keys());
    let paths = with_lists.chain(plan.merged.keys()).chain(remembered);
    paths.filter_map(|path| Some((path.clone(), new.get(path)?.text()))).collect()
}

/// The listing to write for a version, and its path. That of an instructor's handout stays as it came: git tracks it.
fn listing_of(
    new: &Version,
    came_as_handout: bool,
    lineage: Lineage,
    texts: BTreeMap<String, String>,
) -> (&'static str, File) {
    let with_lineage = |listing| Listing { lineage: Some(lineage), ..listing }.to_file();
    match new.get(handout::LISTING) {
        Some(file) if came_as_handout => (handout::LISTING, file.clone()),
        Some(file) => (handout::LISTING, with_lineage(Listing::parse(&file.text()).expect("`cut` has written it"))),
        None => {
            let mut listing = Listing::of(new);
            listing.texts.extend(texts);
            (LISTING, with_lineage(listing))
        }
    }
}

fn unused_folder(root: &Path) -> String {
    let dated = |time_s| root.join(".faultlines/kept").join(format!("update-{}", files::utc_stamp(time_s)));
    let unused = (files::now_s()..).map(dated).find(|folder| !folder.exists());
    relative(root, &unused.expect("there are not folders for all time"))
}

fn stopped(what: &str, error: &io::Error) -> Failure {
    Failure::new(format!(
        "The update stopped at {what}: {error}.\n\n\
         Nothing is lost. Check that the folder is writable and the disk isn't full.\n\
         Then run the update again: it continues where it stopped."
    ))
}

#[cfg(test)]
mod tests;
