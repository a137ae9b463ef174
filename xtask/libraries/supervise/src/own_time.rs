//! How long a program has taken, on a clock that stands still while it gets no processor.
//!
//! A program that never ends has to be stopped. But wall-clock time says as much about the other programs on the
//! machine as about this one: on a busy machine correct code may need a minute instead of a second. So a program is
//! charged with its *own time*: processor time, and time in which all of it sleeps voluntarily. A program that loops
//! forever and one that waits forever both run out of it. A program that is ready to run but has no processor
//! doesn't, nor does one that is stopped or waits for a disk.
//!
//! All of this covers a program and its descendants: a judge sleeps while a submission's process computes.
//!
//! Own time is measured from outside, by sampling what the system says about the processes. Asking the program instead
//! would need an answer while it hangs. Linux also counts how long a process has waited for a processor
//! (`/proc/PID/schedstat`), but that count disappears with the process, and a judge starts and ends hundreds between
//! two samples.
//!
//! On Windows a sample is of the program alone, and does not say whether it sleeps. That is inferred: a program that was
//! ready to run would have taken an idle processor.

use std::hash::{BuildHasher, RandomState};
use std::time::{Duration, Instant};

/// The interval between two samples. On Linux and Windows one costs a fraction of a millisecond; elsewhere a program has
/// to be started.
pub const SAMPLE_EVERY: Duration =
    Duration::from_millis(if cfg!(any(target_os = "linux", windows)) { 100 } else { 500 });

/// How long a program that is ready to run may go without any processor time. Windows raises the priority of a thread
/// that has waited for about four seconds.
const MAX_WAIT_FOR_PROCESSOR: Duration = Duration::from_secs(10);

/// A sample of a program at an instant.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Sample {
    /// Processor time since the program was started.
    processor: Duration,
    /// Whether the whole program is known to sleep: no part is ready to run, stopped, or waiting for a disk.
    asleep: bool,
    /// Where the system does not say who sleeps: the idle time of all processors together, since it was started.
    machine_idle: Option<Duration>,
}

/// A program's own time since it last gave a sign of life.
#[derive(Debug)]
pub struct OwnTime {
    pid: u32,
    /// The last sample. None right after a sign of life: sampling that often would cost more than it tells.
    last: Option<Sample>,
    sampled_at: Instant,
    /// The time from the last sample to the next.
    pause: Duration,
    /// Whether samples are rare and irregular.
    sparse: bool,
    spent: Duration,
    /// The part of `spent` that is known to be processor time.
    computed: Duration,
    /// The part of `spent` in which the program did not compute.
    slept: Duration,
    watched: Duration,
    /// For how long the program has had no processor time at all.
    stalled: Duration,
}

impl OwnTime {
    /// Measures the process with this id, from now on.
    pub fn of(pid: u32) -> Self {
        OwnTime {
            pid,
            last: None,
            sampled_at: Instant::now(),
            pause: SAMPLE_EVERY,
            sparse: false,
            spent: Duration::ZERO,
            computed: Duration::ZERO,
            slept: Duration::ZERO,
            watched: Duration::ZERO,
            stalled: Duration::ZERO,
        }
    }

    /// Measures a process that has just been started, over its whole life. That is long, so samples are rare. They are
    /// irregular too, so that a program can't be awake just for them.
    pub fn in_all(pid: u32) -> Self {
        let at_start = Sample { processor: Duration::ZERO, asleep: false, machine_idle: None };
        OwnTime { last: Some(at_start), sparse: true, ..OwnTime::of(pid) }
    }

    /// Begins again, after a sign of life.
    pub fn restart(&mut self) {
        *self = OwnTime::of(self.pid);
    }

    /// The own time spent as of the last sample.
    pub fn spent(&self) -> Duration {
        self.spent
    }

    /// The processor time used as of the last sample.
    pub fn computed(&self) -> Duration {
        self.computed
    }

    /// For how long the program has slept, as of the last sample.
    pub fn slept(&self) -> Duration {
        self.slept
    }

    /// For how long the program was watched, whether it used any time or not. This does not advance while the watcher
    /// can't run.
    pub fn watched(&self) -> Duration {
        self.watched
    }

    /// When to take the next sample.
    pub fn next_sample_at(&self) -> Instant {
        self.sampled_at + self.pause
    }

    /// Takes a sample if one is due, and returns the own time spent.
    pub fn sample_if_due(&mut self) -> Duration {
        self.sample_with(system::sample)
    }

    fn sample_with(&mut self, sample: impl FnOnce(u32) -> Option<Sample>) -> Duration {
        let now = Instant::now();
        if now < self.next_sample_at() {
            return self.spent;
        }
        // The watcher may have been delayed as well, so a sample counts for no more than the usual interval.
        let between = (now - self.sampled_at).min(self.pause);
        if self.sparse {
            let chance = (RandomState::new().hash_one(self.pid) % 1000) as u32;
            self.pause = SAMPLE_EVERY + SAMPLE_EVERY * chance / 200;
        }
        self.record(sample(self.pid), between);
        // The pause begins after the sample. Otherwise slow samples would leave no time to read the program's output.
        self.sampled_at = Instant::now();
        self.spent
    }

    /// Accounts for the interval that ends with this sample.
    fn record(&mut self, sample: Option<Sample>, between: Duration) {
        self.watched += between;
        let Some(sample) = sample else {
            // Nothing is known, or the process has ended meanwhile; fall back to the clock.
            self.spent += between;
            return;
        };
        let Some(last) = self.last.replace(sample) else { return };
        let computed = sample.processor.saturating_sub(last.processor);
        self.stalled = if computed.is_zero() { self.stalled + between } else { Duration::ZERO };
        let seems_asleep = sample.machine_idle.zip(last.machine_idle).is_some_and(|(idle, idle_before)| {
            idle.saturating_sub(idle_before) >= between / 2 || self.stalled > MAX_WAIT_FOR_PROCESSOR
        });
        let charged = charge(last, Sample { asleep: sample.asleep || seems_asleep, ..sample }, between);
        self.spent += charged;
        self.computed += computed;
        self.slept += charged - computed;
    }
}

/// The processor time that a program and its descendants have used so far; `None` if the system does not say.
pub fn processor_time(pid: u32) -> Option<Duration> {
    system::sample(pid).map(|sample| sample.processor)
}

/// The own time to charge for the interval between two samples.
fn charge(last: Sample, sample: Sample, between: Duration) -> Duration {
    let computed = sample.processor.saturating_sub(last.processor);
    if sample.asleep { computed.max(between) } else { computed }
}

/// A process, as the system lists it.
#[cfg(unix)]
#[derive(Clone, Debug, PartialEq, Eq)]
struct ProcessInfo {
    pid: u32,
    parent: u32,
    processor: Duration,
    asleep: bool,
}

/// A process and those it has started, directly or not.
#[cfg(unix)]
fn family(pid: u32, all: Vec<ProcessInfo>) -> Vec<ProcessInfo> {
    let mut known = std::collections::BTreeSet::from([pid]);
    // Once process ids wrap around, a child may have a lower id than its parent, so one pass may not find all.
    while all.iter().any(|one| known.contains(&one.parent) && known.insert(one.pid)) {}
    all.into_iter().filter(|one| known.contains(&one.pid)).collect()
}

#[cfg(target_os = "linux")]
mod system {
    use std::cell::RefCell;
    use std::collections::BTreeMap;
    use std::fs;
    use std::os::unix::fs::DirEntryExt;
    use std::path::Path;
    use std::time::Duration;

    use super::{ProcessInfo, Sample};

    /// The unit of times in `/proc`, which does not depend on the kernel's own tick.
    const TICK: Duration = Duration::from_millis(10);

    thread_local! {
        /// The processes of the last sample, by the inode of their folder: a later process with the same number has
        /// another inode.
        static KNOWN: RefCell<BTreeMap<u64, ProcessInfo>> = const { RefCell::new(BTreeMap::new()) };
    }

    /// All processes, as they were when they were first seen. A process's parent stays the same, and reading the whole
    /// machine for each sample took a tenth of the time of grading a class.
    fn all_processes() -> Option<Vec<ProcessInfo>> {
        let mut before = KNOWN.take();
        let entries = fs::read_dir("/proc").ok()?.flatten();
        let known =
            |entry: fs::DirEntry| Some((entry.ino(), before.remove(&entry.ino()).or_else(|| read(&entry.path()))?));
        KNOWN.set(entries.filter_map(known).collect());
        Some(KNOWN.with_borrow(|known| known.values().cloned().collect()))
    }

    pub(super) fn sample(pid: u32) -> Option<Sample> {
        let now = |one: &ProcessInfo| read(Path::new(&format!("/proc/{}", one.pid)));
        let family = super::family(pid, super::family(pid, all_processes()?).iter().filter_map(now).collect());
        family.iter().any(|one| one.pid == pid).then(|| Sample {
            processor: family.iter().map(|one| one.processor).sum(),
            asleep: family.iter().all(|one| one.asleep && threads_sleep(one.pid)),
            machine_idle: None,
        })
    }

    /// Whether all threads sleep. A process's own line only says so for its first thread.
    fn threads_sleep(pid: u32) -> bool {
        let threads = fs::read_dir(format!("/proc/{pid}/task")).into_iter().flatten().flatten();
        threads.filter_map(|entry| read(&entry.path())).all(|thread| thread.asleep)
    }

    fn read(folder: &Path) -> Option<ProcessInfo> {
        // Most entries in /proc are not processes.
        folder.file_name()?.to_str()?.parse::<u32>().ok()?;
        parse(&fs::read_to_string(folder.join("stat")).ok()?)
    }

    /// `PID (NAME) STATE PARENT …`, where a name may hold anything.
    pub(super) fn parse(line: &str) -> Option<ProcessInfo> {
        let (pid, _) = line.split_once(' ')?;
        let fields: Vec<&str> = line.rsplit_once(')')?.1.split_ascii_whitespace().take(15).collect();
        // Its own time and that of children which have ended, as a user's program and in the kernel.
        let ticks: u32 = fields.get(11..15)?.iter().filter_map(|field| field.parse::<u32>().ok()).sum();
        Some(ProcessInfo {
            pid: pid.parse().ok()?,
            parent: fields[1].parse().ok()?,
            processor: TICK * ticks,
            // S sleeps, Z and X have ended.
            asleep: matches!(fields[0], "S" | "Z" | "X"),
        })
    }
}

#[cfg(all(unix, not(target_os = "linux")))]
mod system {
    pub(super) use super::ps::sample;
}

/// The fallback that works on every Unix.
#[cfg(all(unix, any(test, not(target_os = "linux"))))]
mod ps {
    use std::process::{Command, Stdio};
    use std::time::Duration;

    use super::{ProcessInfo, Sample};

    pub(super) fn sample(pid: u32) -> Option<Sample> {
        let mut command = Command::new("ps");
        command.args(["-A", "-o", "pid=,ppid=,state=,time="]).env("LC_ALL", "C").stdin(Stdio::null());
        let listed = command.output().ok()?;
        let all = String::from_utf8_lossy(&listed.stdout).lines().filter_map(parse).collect();
        let family = super::family(pid, all);
        family.iter().any(|one| one.pid == pid).then(|| Sample {
            processor: family.iter().map(|one| one.processor).sum(),
            asleep: family.iter().all(|one| one.asleep),
            machine_idle: None,
        })
    }

    pub(super) fn parse(line: &str) -> Option<ProcessInfo> {
        let mut fields = line.split_whitespace();
        let pid = fields.next()?.parse().ok()?;
        let parent = fields.next()?.parse().ok()?;
        // I is a long sleep on macOS.
        let asleep = fields.next()?.starts_with(['S', 'I', 'Z']);
        Some(ProcessInfo { pid, parent, processor: time(fields.next()?)?, asleep })
    }

    /// `1-02:03:04` or `3:04.56`.
    fn time(text: &str) -> Option<Duration> {
        let (days, rest) = text.split_once('-').unwrap_or(("0", text));
        let seconds = rest.split(':').try_fold(0.0, |sum, part| Some(sum * 60.0 + part.parse::<f64>().ok()?))?;
        Duration::try_from_secs_f64(days.parse::<f64>().ok()? * 86_400.0 + seconds).ok()
    }
}

#[cfg(windows)]
mod system {
    use std::time::Duration;

    use winsafe::{FILETIME, GetSystemTimes, HINSTANCE, HPROCESS, co};

    use super::Sample;

    pub(super) fn sample(pid: u32) -> Option<Sample> {
        let process = HPROCESS::OpenProcess(co::PROCESS::QUERY_LIMITED_INFORMATION, false, pid).ok()?;
        let (_created, _exited, kernel, user) = process.GetProcessTimes().ok()?;
        let (idle, _kernel, _user) = GetSystemTimes().ok()?;
        // Wine answers with the times of the process that asks. Without any, a loop counts as sleep, and is stopped too.
        let processor = if is_wine() { Duration::ZERO } else { duration(kernel) + duration(user) };
        Some(Sample { processor, asleep: false, machine_idle: Some(duration(idle)) })
    }

    fn is_wine() -> bool {
        HINSTANCE::GetModuleHandle(Some("ntdll.dll"))
            .is_ok_and(|ntdll| ntdll.GetProcAddress("wine_get_version").is_ok())
    }

    /// Windows counts in units of 100 ns.
    fn duration(time: FILETIME) -> Duration {
        Duration::from_micros(u64::from(time) / 10)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const MS: Duration = Duration::from_millis(1);

    #[test]
    fn only_computing_and_sleeping_cost_time() {
        let sample = |ms, asleep| Sample { processor: MS * ms, asleep, machine_idle: None };
        let cost = |to| charge(sample(10, false), to, MS * 100);
        assert_eq!(cost(sample(10, false)), Duration::ZERO, "ready to run, and not let");
        assert_eq!(cost(sample(17, false)), MS * 7);
        assert_eq!(cost(sample(10, true)), MS * 100);
        assert_eq!(cost(sample(410, true)), MS * 400, "four threads compute at a time");
    }

    /// The own time of a program on Windows after `samples` intervals of 100 ms, which are all alike.
    fn spent_on_windows(samples: u32, computed: Duration, idle: Duration) -> Duration {
        let mut own_time = OwnTime::of(1);
        for nth in 0..=samples {
            let sample = Sample { processor: computed * nth, asleep: false, machine_idle: Some(idle * nth) };
            own_time.record(Some(sample), MS * 100);
        }
        own_time.spent()
    }

    #[test]
    fn a_program_that_leaves_a_processor_idle_sleeps() {
        assert_eq!(spent_on_windows(20, Duration::ZERO, MS * 100), MS * 2_000);
    }

    #[test]
    fn on_a_busy_machine_a_program_pays_only_for_what_it_computes() {
        assert_eq!(spent_on_windows(200, MS, MS * 10), MS * 200);
        assert_eq!(spent_on_windows(100, Duration::ZERO, Duration::ZERO), Duration::ZERO);
    }

    #[test]
    fn on_a_busy_machine_a_program_that_never_computes_sleeps_in_the_end() {
        assert_eq!(spent_on_windows(120, Duration::ZERO, Duration::ZERO), MS * 2_000);
    }

    #[test]
    fn a_whole_pause_follows_a_sample_however_long_that_took() {
        let mut own_time = OwnTime::of(1);
        own_time.pause = Duration::ZERO;
        let mut sampled = None;
        own_time.sample_with(|_| {
            sampled = Some(Instant::now());
            None
        });
        assert!(own_time.sampled_at >= sampled.expect("a sample was due"));
    }

    #[cfg(unix)]
    #[test]
    fn a_family_is_found_in_any_order() {
        let listed = |pid, parent| ProcessInfo { pid, parent, processor: MS, asleep: true };
        let all = vec![listed(3, 9), listed(9, 7), listed(7, 1), listed(8, 1), listed(1, 0)];
        let pids: Vec<u32> = family(7, all).iter().map(|one| one.pid).collect();
        assert_eq!(pids, [3, 9, 7]);
    }

    #[cfg(target_os = "linux")]
    #[test]
    fn a_line_of_proc_is_read_whatever_the_program_is_called() {
        let line = "42 (a) R 1) S 7 42 42 0 -1 4194304 100 0 0 0 1 2 3 4 20 0 1 0 23983 3133440 379";
        let expected = ProcessInfo { pid: 42, parent: 7, processor: MS * 100, asleep: true };
        assert_eq!(system::parse(line), Some(expected));
    }

    #[cfg(unix)]
    #[test]
    fn a_line_of_ps_is_read_on_every_unix() {
        let listed = |asleep, processor| Some(ProcessInfo { pid: 42, parent: 7, processor, asleep });
        assert_eq!(ps::parse("   42     7 S+   1-02:03:04"), listed(true, MS * 93_784_000));
        assert_eq!(ps::parse("42 7 R 3:04.56"), listed(false, MS * 184_560));
        assert_eq!(ps::parse("42 7 ? -"), None);
    }

    #[cfg(unix)]
    #[test]
    fn both_ways_of_looking_see_this_process_computing() {
        let pid = std::process::id();
        for sample in [system::sample, ps::sample] {
            let seen = sample(pid).expect("it is there");
            assert!(!seen.asleep, "it is looking");
        }
    }
}
