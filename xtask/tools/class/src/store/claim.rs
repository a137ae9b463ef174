//! Claims a folder for a run, so that nobody else uses it and nothing in it is lost.

use std::collections::BTreeSet;
use std::fs::{self, File};
use std::io::{self, Read, Seek, SeekFrom, Write};
use std::path::{Path, PathBuf};

use fsync::{Access, IfBusy, Locking};
use system::{Failure, files};

use super::absent::{Absent, Displaced, counted};
use super::disk::{self, UNFINISHED};
use super::load::{self, Results, read_part};
use super::replaced::{self, Unreported};
use super::{BUNDLE, Bundle, EARLIER, EXPORTED, HEADER, Header, LOCK, NOT_GRADED, OVERRIDES, PARTS, Store, part_path};
use crate::model::Override;
use crate::run::VerdictSink;
use crate::work::{Note, Submission};

/// How much of the lock file is read. It holds the id of a process.
const HOLDER_BYTES: u64 = 32;

/// A folder that this process alone may write to.
#[derive(Debug)]
pub struct LockedFolder {
    folder: PathBuf,
    resume: bool,
    lock: File,
    /// What the folder holds, if that can be read.
    earlier: Option<Results>,
    /// See [`add_from_other_shares`](LockedFolder::add_from_other_shares).
    in_other_shares: Vec<Submission>,
    /// Notes for the user.
    notes: Vec<String>,
}

/// The earlier results that a run finds in its folder.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct EarlierResults {
    /// Submission and exercise of every verdict that still counts.
    pub verdicts: BTreeSet<(String, String)>,
    /// How many verdicts no longer count, because the submitted source has changed.
    pub outdated: usize,
    /// Notes for the user.
    pub notes: Vec<String>,
}

impl LockedFolder {
    /// Takes `folder` for a run. The results in it stay as they are until the run [begins](LockedFolder::begin).
    ///
    /// # Errors
    /// If another run holds the folder, if it holds something else, or a run that was stopped and is not to be resumed.
    pub fn take(folder: &Path, resume: bool) -> Result<LockedFolder, Failure> {
        let cannot = |error: io::Error| cannot_use(folder, &error);
        let names = names_in(folder).map_err(cannot)?;
        let known = [HEADER, PARTS, BUNDLE, NOT_GRADED, LOCK, EARLIER, EXPORTED];
        // This includes the files that editors keep beside it: `overrides.toml~`, `.overrides.toml.swp`.
        let is_overrides = |name: &str| name.contains(OVERRIDES);
        let ours =
            |name: &String| known.contains(&name.as_str()) || is_overrides(name) || is_unfinished(Path::new(name));
        if let Some(strange) = names.iter().find(|name| !ours(name)) {
            return Err(Failure::new(format!(
                "{} holds something other than results: `{strange}`.\n\n--out DIR needs a folder of its own, which \
                 need not exist yet.",
                folder.display()
            )));
        }
        disk::make_folder(folder).map_err(cannot)?;
        let mut notes = Vec::new();
        let lock = lock(folder, &mut notes)?;
        // List the folder again, because another run may have written to it in the meantime.
        let names = names_in(folder).map_err(cannot)?;
        if !resume && !names.contains(BUNDLE) && (names.contains(HEADER) || names.contains(PARTS)) {
            return Err(stopped_run_error(folder));
        }
        let mut claim =
            LockedFolder { folder: folder.to_owned(), resume, lock, earlier: None, in_other_shares: Vec::new(), notes };
        claim.read_earlier();
        Ok(claim)
    }

    fn read_earlier(&mut self) {
        let path = self.folder.join(HEADER);
        let header = load::parse::<Header>(&path, load::ONE).ok();
        if header.is_none() && path.exists() && self.resume {
            self.notes.push(format!("{} is damaged and is written again.", path.display()));
        }
        // The file with all results may be all that was kept, or all that can be read.
        let of_parts = header.map(|header| Results::of_folder(&self.folder, header));
        let is_whole = of_parts.as_ref().is_some_and(|results| results.missing().is_empty());
        self.earlier = if is_whole { of_parts } else { load::load(&self.folder.join(BUNDLE)).ok().or(of_parts) };
    }

    /// What the results in the folder are about.
    pub(crate) fn earlier(&self) -> Option<&Header> {
        self.earlier.as_ref().map(|earlier| &earlier.header)
    }

    /// What the results will be about, once the run with this `header` has begun.
    ///
    /// # Errors
    /// If that run can't resume the one in the folder.
    pub(crate) fn header_after(&self, header: &Header) -> Result<Header, Failure> {
        Ok(self.absent(header)?.joined_with(header.clone()))
    }

    fn absent(&self, header: &Header) -> Result<Absent, Failure> {
        let Some(earlier) = &self.earlier else {
            return self.check_nobody_is_forgotten(header).map(|()| Absent::default());
        };
        let absent = Absent::of(earlier, header, self.resume);
        if self.resume {
            self.check_identity(&earlier.header, header)?;
            if let Some(Displaced { names, why }) = &absent.displaced {
                return Err(Failure::new(format!(
                    "{} has the results of {} that this run can't keep, because {why}.\n\nNothing was changed. Name the \
                     submissions of the whole class, or give this run a folder of its own with --out DIR.",
                    self.folder.display(),
                    counted(names)
                )));
            }
        }
        Ok(absent)
    }

    /// Without a header, verdicts can be resumed only with their submissions: nothing else says who handed in, and when.
    fn check_nobody_is_forgotten(&self, header: &Header) -> Result<(), Failure> {
        let given: BTreeSet<String> = header.class.iter().map(|name| disk::file_name(name)).collect();
        let graded = names_in(&self.folder.join(PARTS)).map_err(|error| cannot_use(&self.folder, &error))?;
        match graded.difference(&given).find(|name| self.resume && !name.starts_with('.')) {
            None => Ok(()),
            Some(name) => Err(Failure::new(format!(
                "{} has results in {PARTS}/{name} that this run can't keep, because its {HEADER} can't be read.\n\nNothing \
                 was changed. Name the submissions of the whole class, or give this run a folder of its own with --out DIR.",
                self.folder.display()
            ))),
        }
    }

    /// Adds to a submission what the earlier results leave open about it. `overrides_of` gives the exercises and
    /// overrides of the submission with a name.
    pub(crate) fn add_doubts<'o>(
        &self,
        submission: &mut Submission,
        overrides_of: impl Fn(&str) -> Vec<(&'o String, &'o Override)>,
    ) {
        let Some(earlier) = &self.earlier else { return };
        // The folder's overrides apply to a run that resumes nothing, too.
        let mut doubts = replaced::outdated_overrides(earlier, submission, overrides_of);
        if self.resume {
            doubts.extend(replaced::left_out(earlier, submission));
        }
        submission.notes.extend(doubts.into_iter().map(Note::Doubt));
    }

    /// Tells the run about submissions that the folder has results of, and that belong to another share from here on.
    pub(crate) fn add_from_other_shares(&mut self, submissions: Vec<Submission>) {
        self.in_other_shares.extend(submissions);
    }

    /// Keeps in `earlier` whatever the run with this `header` would take out of the results, or replace in them.
    fn preserve(&mut self, absent: &Absent, header: &Header, submissions: &[Submission]) -> io::Result<()> {
        let has_bundle = self.folder.join(BUNDLE).exists();
        let mut aside = match &self.earlier {
            _ if has_bundle && !self.resume => Some(self.archive(&[PARTS, HEADER, BUNDLE])?),
            None if has_bundle => self.archive(&[BUNDLE]).map(|_| None)?,
            _ => None,
        };
        // Verdicts may have outlived their header.
        let headless = self.earlier.is_none().then(|| Results::of_folder(&self.folder, header.clone()));
        let Some(earlier) = self.earlier.as_ref().or(headless.as_ref()) else { return Ok(()) };
        let given: Vec<&Submission> = submissions.iter().chain(&self.in_other_shares).collect();
        let mut replacements = replaced::find(earlier, &given);
        // A group's submission stays if only some of its members have handed in again.
        replacements.retain(|replacement| absent.kept.iter().all(|entry| entry.name != replacement.old));
        let loses_exercises = earlier.header.exercises.iter().any(|id| !header.exercises.contains(id));
        if aside.is_none() && (!absent.moved.is_empty() || loses_exercises || !replacements.is_empty()) {
            let copy = self.new_archive()?;
            disk::write(&copy.join(BUNDLE), &super::json(&Bundle { header: &earlier.header, parts: &earlier.parts }))?;
            self.notes.push(format!("A copy of the results of the run before this one is in {}.", copy.display()));
            aside = Some(copy);
        }
        match aside {
            Some(earlier) if !replacements.is_empty() => Unreported { earlier, replacements }.save(),
            _ => Ok(()),
        }
    }

    fn new_archive(&self) -> io::Result<PathBuf> {
        new_folder(&self.folder.join(EARLIER), &files::utc_stamp(files::now_s()))
    }

    fn archive(&mut self, names: &[&str]) -> io::Result<PathBuf> {
        let folder = &self.folder;
        let aside = self.new_archive()?;
        // The file that says "complete" is moved last. If this run is killed in between, the next run moves the rest.
        for name in names {
            match fs::rename(folder.join(name), aside.join(name)) {
                Err(error) if error.kind() != io::ErrorKind::NotFound => return Err(error),
                _ => {}
            }
        }
        fsync::folder(&aside)?;
        fsync::folder(folder)?;
        self.notes.push(format!("The results of the run before this one are now in {}.", aside.display()));
        Ok(aside)
    }

    /// Begins the run, or resumes the one in the folder. Returns which verdicts on `submissions` exist already.
    /// Complete results are put aside, unless they are resumed. Then other submissions keep their results, too.
    ///
    /// # Errors
    /// If the folder can't be written, or holds results that were graded with something else.
    pub fn begin(mut self, header: Header, submissions: &[Submission]) -> Result<(Store, EarlierResults), Failure> {
        let folder = self.folder.clone();
        let cannot = |error: io::Error| cannot_use(&folder, &error);
        let absent = self.absent(&header)?;
        self.preserve(&absent, &header, submissions).map_err(cannot)?;
        self.notes.extend(self.earlier.iter().flat_map(|earlier| absent.notes(&folder, &earlier.header, &header)));
        let run = header.identity.fingerprint();
        let store = Store { folder: folder.clone(), run, header: absent.joined_with(header), _lock: self.lock };
        // These are missing if they were just put aside, or were only in the file with all results, which goes next.
        for part in self.earlier.iter().flat_map(|earlier| &earlier.parts) {
            let is_kept = absent.kept.iter().any(|entry| entry.name == part.submission);
            if is_kept && !matches!(read_part(&folder, &store.run, &part.submission, &part.exercise), Ok(Some(_))) {
                store.keep(part).map_err(cannot)?;
            }
        }
        remove_if_there(&folder.join(BUNDLE)).map_err(cannot)?;
        remove_if_there(&folder.join(NOT_GRADED)).map_err(cannot)?;
        remove_unfinished(&folder);
        disk::write(&folder.join(HEADER), &super::json(&store.header)).map_err(cannot)?;
        let mut kept = find_valid_verdicts(&folder, &store.run, submissions).map_err(cannot)?;
        kept.notes.splice(0..0, self.notes);
        Ok((store, kept))
    }

    /// Refuses results of another identity. Overwriting them one by one would leave a mixture in the folder until the
    /// end.
    fn check_identity(&self, earlier: &Header, header: &Header) -> Result<(), Failure> {
        let differences = header.identity.differences(&earlier.identity);
        if differences.is_empty() {
            return Ok(());
        }
        Err(Failure::new(format!(
            "The results in {} can't be resumed: they were graded with {}.\n\n\
             Grade as they were graded, or give this run a folder of its own with --out DIR.",
            self.folder.display(),
            differences.join(" and ")
        )))
    }
}

/// Looks through the verdicts on `submissions`. A verdict on an outdated source is removed. Otherwise it would count as
/// the student's result until the new verdict is there.
fn find_valid_verdicts(folder: &Path, run: &str, submissions: &[Submission]) -> io::Result<EarlierResults> {
    let mut kept = EarlierResults::default();
    for submission in submissions {
        for answer in &submission.answers {
            match read_part(folder, run, &submission.name, &answer.exercise) {
                // This run may have more time for it.
                Ok(Some(part)) if part.source == answer.source && part.verdict.out_of_time => {}
                Ok(Some(part)) if part.source == answer.source => {
                    kept.verdicts.insert((submission.name.clone(), answer.exercise.clone()));
                }
                Ok(Some(_)) => {
                    remove_if_there(&part_path(folder, &submission.name, &answer.exercise))?;
                    kept.outdated += 1;
                }
                Ok(None) => {}
                Err(note) => kept.notes.push(format!("{note}; it is graded again.")),
            }
        }
    }
    Ok(kept)
}

/// Locks the folder. This is a lock of the system, not just a file that exists, so it is released however the process
/// ends.
fn lock(folder: &Path, notes: &mut Vec<String>) -> Result<File, Failure> {
    let path = folder.join(LOCK);
    let open = File::options().read(true).write(true).create(true).truncate(false).open(&path);
    let mut file = open.map_err(|error| cannot_use(folder, &error))?;
    match fsync::lock(&file, Access::Exclusive, IfBusy::GiveUp) {
        Locking::Held => {}
        Locking::Busy => {
            let mut holder = String::new();
            let _ = (&file).take(HOLDER_BYTES).read_to_string(&mut holder);
            let holder = holder.trim();
            let holder = if holder.is_empty() { String::new() } else { format!(" (process {holder})") };
            return Err(Failure::new(format!(
                "Another run is using {}{holder}.\n\nWait until it has ended, or give this one a folder of its own with \
                 --out DIR.",
                folder.display()
            )));
        }
        _ => notes.push(system::lock::describe_no_locks(folder)),
    }
    // The holder's identity is only for the message above; the lock works without it.
    let _ = file
        .set_len(0)
        .and_then(|()| file.seek(SeekFrom::Start(0)))
        .and_then(|_| writeln!(file, "{}", std::process::id()));
    Ok(file)
}

fn names_in(folder: &Path) -> io::Result<BTreeSet<String>> {
    match fs::read_dir(folder) {
        Ok(entries) => entries.map(|entry| Ok(entry?.file_name().to_string_lossy().into_owned())).collect(),
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(BTreeSet::new()),
        Err(error) => Err(error),
    }
}

/// Makes a new folder in `above`, named after `name`.
fn new_folder(above: &Path, name: &str) -> io::Result<PathBuf> {
    disk::make_folder(above)?;
    for attempt in 1..=1000 {
        let folder = above.join(if attempt == 1 { name.to_owned() } else { format!("{name}-{attempt}") });
        match fs::create_dir(&folder) {
            Err(error) if error.kind() == io::ErrorKind::AlreadyExists => {}
            made => return made.and_then(|()| fsync::folder(above)).map(|()| folder),
        }
    }
    Err(io::Error::other(format!("{} holds too many folders that were made in this second", above.display())))
}

fn is_unfinished(path: &Path) -> bool {
    path.extension().is_some_and(|extension| extension == UNFINISHED)
        && path.file_name().is_some_and(|name| name.to_string_lossy().starts_with('.'))
}

/// Removes the files that were being written when a run was killed.
fn remove_unfinished(folder: &Path) {
    let folders = fs::read_dir(folder.join(PARTS)).into_iter().flatten().flatten().map(|entry| entry.path());
    for path in folders.chain([folder.to_owned()]) {
        for entry in fs::read_dir(path).into_iter().flatten().flatten().filter(|entry| is_unfinished(&entry.path())) {
            // They do no harm; the next run tries again.
            let _ = fs::remove_file(entry.path());
        }
    }
}

fn remove_if_there(path: &Path) -> io::Result<()> {
    match fs::remove_file(path) {
        Err(error) if error.kind() != io::ErrorKind::NotFound => Err(error),
        _ => Ok(()),
    }
}

fn stopped_run_error(folder: &Path) -> Failure {
    Failure::new(format!(
        "{} holds the results of a run that was stopped.\n\nAdd --resume to continue it, or --out DIR to leave it alone \
         and start over in another folder.",
        folder.display()
    ))
}

fn cannot_use(folder: &Path, error: &io::Error) -> Failure {
    Failure::new(format!(
        "The folder for results, {}, can't be used: {error}.\n\n--out DIR names another one.",
        folder.display()
    ))
}
