//! How long a learner waits, beside rustlings on the same machine: `cargo run -p xtask --example waits`.
//!
//! It clones the last commit into a temporary folder, and downloads all crates before any clock starts. All times are
//! wall-clock times, so nothing else should run meanwhile.
//!
//! It installs rustlings 6.5. A save adds a constant to the file, so the compiler has to run and the program is linked
//! again. These are the parts:
//!
//! - `first` measures the time from the clone to the first verdict on code of one's own. It is compared with the
//!   install of rustlings.
//! - `saves` times `cargo xtask check ID` after a save: the median of three for right code, and once for each mutant.
//!   It is compared with `rustlings run intro2`, in turns.
//! - `watch` measures the time from a save of right code until `cargo xtask watch ID` draws the verdict on a pseudo
//!   terminal: the median of five. Each save interrupts the deep check. It is compared with the watch mode of
//!   rustlings, which is timed right afterwards, and with `rustlings run intro2`.
//! - `news` measures the time from a save of a mutant until `watch` says that its last failure still fails: the median
//!   of five. It is compared with the watch mode of rustlings.
//! - `debug` times `cargo xtask debug ID` on a mutant, once its tool is built: the median of three, each after a save
//!   and its failing `check`, with which it is compared.
//! - `book` measures the time from the clone until `book --tour` serves the text, and until the first puzzle runs; then
//!   the answer to each move of the tour. It is compared with `first`.
//! - `solutions` times `check --solutions` on a fresh clone, and again.
//! - `test` times `cargo xtask test` on a fresh clone. It is compared with `first`.
//!
//! Without names it runs all parts, and without `--exercises` it times all exercises. `--of FOLDER` measures another
//! checkout, such as a release. `watch` and `news` need Linux or macOS. Their times include the wait for an editor to finish
//! writing: 20 to 40 ms in `watch`, and 200 ms in rustlings. So the ratio to `rustlings run`, which does not wait,
//! is the stricter one.
//!
//! Not optimising `runtime`, `worlds`, `exercise` and `steering` would shorten the first build, but would slow each save.

use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::time::{Duration, Instant};
use std::{env, fs, thread};

use author::prove::specimen;
use clap::{Parser, ValueEnum};
use course::{Chapter, Course, Exercise, checkout};

use terminal::Terminal;

#[path = "waits/book.rs"]
mod book;
#[path = "waits/terminal.rs"]
mod terminal;

const RUSTLINGS: &str = "rustlings@6.5.0";

/// How many saves of right code give one median.
const SAVES: usize = 3;

/// The same in `watch`, where the times are shorter and vary more.
const WATCHED_SAVES: usize = 5;

/// The time from a verdict to the next save. Rustlings ignores a save while it is still busy with the last one.
const PAUSE: Duration = Duration::from_millis(500);

const HELLO: &str = "fn main() { println!(\"Hello\"); }";

#[derive(Clone, Copy, PartialEq, Eq, ValueEnum)]
enum Part {
    /// From a fresh clone to the first verdict on code of one's own.
    First,
    /// From a save to its verdict, with right code and with some mutants.
    Saves,
    /// From a save of right code to its verdict in `watch`.
    Watch,
    /// From a save of wrong code to the news about its last failure in `watch`.
    News,
    /// From a failing check to its page in `debug`.
    Debug,
    /// The first `check --solutions`, and the second.
    Solutions,
    /// From a fresh clone to the first puzzle of the tour, beside the first verdict; and the moves of the tour.
    Book,
    /// `cargo xtask test` on a fresh clone, beside the first verdict on another.
    Test,
}

#[derive(Parser)]
struct Options {
    /// What to measure; everything if nothing is named.
    parts: Vec<Part>,
    /// The exercises whose saves are timed; all if none is named.
    #[arg(long, value_delimiter = ',')]
    exercises: Vec<String>,
    /// How many mutants of each exercise are timed. They are spread evenly over its list.
    #[arg(long, default_value_t = 2)]
    mutants: usize,
    /// The checkout whose last commit is measured, if not this one.
    #[arg(long)]
    of: Option<PathBuf>,
}

/// A command in a folder, without the settings that `cargo run` has added.
fn command(folder: &Path, words: &[&str]) -> Command {
    let mut command = Command::new(words[0]);
    command.args(&words[1..]).current_dir(folder).stdin(Stdio::null()).stdout(Stdio::null()).stderr(Stdio::null());
    command.env_remove("CARGO_TARGET_DIR").env_remove("CARGO_MANIFEST_DIR").env_remove("LD_LIBRARY_PATH");
    command
}

/// The seconds that a command takes.
///
/// # Panics
/// If it does not end with this status: then something else was measured.
fn seconds(folder: &Path, words: &[&str], status: i32) -> f64 {
    let began = Instant::now();
    let ended = command(folder, words).status().unwrap_or_else(|error| panic!("{words:?} can't start: {error}"));
    assert_eq!(ended.code(), Some(status), "{words:?} in {}", folder.display());
    began.elapsed().as_secs_f64()
}

fn median(mut numbers: Vec<f64>) -> f64 {
    numbers.sort_by(f64::total_cmp);
    numbers.get(numbers.len() / 2).copied().unwrap_or(f64::NAN)
}

/// Writes code that differs from that of every earlier save, and not only in a comment.
fn save(file: &Path, code: &str, nth: usize) {
    fs::write(file, format!("{code}\n#[allow(dead_code)]\nconst SAVE: usize = {nth};\n")).expect("the folder is ours");
}

/// A command that checks a file on every save.
struct Watcher<'a> {
    command: Command,
    file: &'a Path,
    /// What it draws when a check begins.
    begins: &'a str,
    /// What it draws at the moment that is timed.
    awaited: &'a str,
    /// What it draws when the check is over, if that is later.
    ends: Option<&'a str>,
}

impl Watcher<'_> {
    /// The median of the seconds from a save of this code to the awaited text on the screen.
    fn save_s(self, code: &str) -> f64 {
        save(self.file, code, 0);
        let mut terminal = Terminal::start(self.command);
        terminal.wait_for(self.ends.unwrap_or(self.awaited));
        thread::sleep(PAUSE);
        let timed = |nth| {
            let began = Instant::now();
            save(self.file, code, nth);
            terminal.wait_for(self.begins);
            terminal.wait_for(self.awaited);
            let seconds = began.elapsed().as_secs_f64();
            self.ends.into_iter().for_each(|text| terminal.wait_for(text));
            thread::sleep(PAUSE);
            seconds
        };
        median((1..=WATCHED_SAVES).map(timed).collect())
    }
}

struct Rustlings {
    folder: PathBuf,
    program: String,
    install_s: f64,
}

impl Rustlings {
    fn install(work: &Path) -> Self {
        let install = ["cargo", "install", RUSTLINGS, "--locked", "--root", "."];
        // There is no way to download its crates alone. Without a compiler that works, the command ends after that.
        let _ = command(work, &install).env("RUSTFLAGS", "-Clinker=none").status();
        let install_s = seconds(work, &install, 0);
        let program = work.join("bin/rustlings").display().to_string();
        seconds(work, &["sh", "-c", "echo | bin/rustlings init"], 0);
        Rustlings { folder: work.join("rustlings"), program, install_s }
    }

    /// The seconds from a save of right code to its verdict.
    fn save_s(&self, nth: usize) -> f64 {
        save(&self.file(), HELLO, nth);
        seconds(&self.folder, &[&self.program, "run", "intro2"], 0)
    }

    /// The same in its watch mode.
    fn watch_s(&self) -> f64 {
        // It opens on the exercise that this file names, and `run` has moved on.
        let state = "DON'T EDIT THIS FILE!\n\nintro2\n\n";
        fs::write(self.folder.join(".rustlings-state.txt"), state).expect("the folder is ours");
        let command = command(&self.folder, &[&self.program]);
        let file = &self.file();
        Watcher { command, file, begins: "Checking the exercise", awaited: "Exercise done", ends: None }.save_s(HELLO)
    }

    fn file(&self) -> PathBuf {
        self.folder.join("exercises/00_intro/intro2.rs")
    }
}

struct Checkout {
    root: PathBuf,
    course: Course,
}

impl Checkout {
    fn of(source: &Path, work: &Path, name: &str) -> Self {
        seconds(work, &["git", "clone", &source.display().to_string(), name], 0);
        let root = work.join(name);
        seconds(&root, &["cargo", "fetch", "--locked"], 0);
        Checkout { course: Course::load(&root).expect("our own course is well-formed"), root }
    }

    fn file(&self, folder: &str, chapter: &Chapter, exercise: &Exercise) -> PathBuf {
        self.root.join(folder).join(&chapter.dir).join(format!("src/{}.rs", exercise.id))
    }

    fn solution(&self, chapter: &Chapter, exercise: &Exercise) -> String {
        fs::read_to_string(self.file("solutions", chapter, exercise)).expect("each exercise has a solution")
    }

    fn check_s(&self, target: &str, status: i32) -> f64 {
        seconds(&self.root, &["cargo", "xtask", "check", target], status)
    }

    /// The seconds until the verdict on the stub, and from there to that on code of one's own.
    fn first_verdict_s(&self) -> (f64, f64) {
        let (chapter, warm_up) = self.course.exercise("warm_up").expect("the course begins with it");
        let command_s = self.check_s("warm_up", 1);
        save(&self.file("exercises", chapter, warm_up), &self.solution(chapter, warm_up), 0);
        (command_s, self.check_s("warm_up", 0))
    }

    fn first(&self, rustlings: &Rustlings) {
        let (command_s, own_s) = self.first_verdict_s();
        let install_s = rustlings.install_s;
        let ratio = (command_s + own_s) / install_s;
        println!(
            "first verdict on own code: {command_s:.0} s + {own_s:.0} s; rustlings installs in {install_s:.0} s: {ratio:.2}"
        );
    }

    /// The time of right code as a multiple of rustlings', and those of some mutants as multiples of right code.
    fn saves(
        &self,
        (chapter, exercise): (&Chapter, &Exercise),
        mutants: usize,
        rustlings: &Rustlings,
    ) -> (f64, Vec<f64>) {
        let file = self.file("exercises", chapter, exercise);
        let solution = self.solution(chapter, exercise);
        let timed = |code: &str, nth: usize, status: i32| {
            save(&file, code, nth);
            self.check_s(&exercise.id, status)
        };
        timed(&solution, 0, 0);
        let (ours, theirs): (Vec<f64>, Vec<f64>) =
            (1..=SAVES).map(|nth| (timed(&solution, nth, 0), rustlings.save_s(nth))).unzip();
        let right_s = median(ours);
        let theirs_s = median(theirs);
        let failing = |code: &String| timed(code, 0, 1) / right_s;
        let failing = Vec::from_iter(self.mutants((chapter, exercise), mutants).iter().map(failing));
        let ratio = right_s / theirs_s;
        println!(
            "{:20} {right_s:5.2} s, {ratio:4.1} × {theirs_s:.2} s; failing, × right code: {failing:.1?}",
            exercise.id
        );
        (ratio, failing)
    }

    /// The code of this many mutants, spread evenly over their list.
    fn mutants(&self, (chapter, exercise): (&Chapter, &Exercise), count: usize) -> Vec<String> {
        let folder = specimen::folder(&self.root, &chapter.id, &exercise.id);
        let mut all = specimen::mutants(&folder).expect("our own mutants are well-formed");
        // A variant would be compiled from scratch, and code that hangs is ended after a fixed time.
        all.retain(|it| it.of.is_none() && it.replace.is_some() && it.expect == report::CheckStatus::Violated);
        let solution = self.solution(chapter, exercise);
        let code = |nth: usize| all[(2 * nth + 1) * all.len() / (2 * count)].text(&folder, &solution);
        (0..count).map(|nth| code(nth).expect("it fits its solution")).collect()
    }

    fn debug(&self, (chapter, exercise): (&Chapter, &Exercise)) {
        let mutant = self.mutants((chapter, exercise), 1).remove(0);
        let timed = |nth| {
            save(&self.file("exercises", chapter, exercise), &mutant, nth);
            let check_s = self.check_s(&exercise.id, 1);
            (check_s, seconds(&self.root, &["cargo", "xtask", "debug", &exercise.id, "--no-open"], 0))
        };
        let (_, first_s) = timed(0);
        let (checks, debugs): (Vec<f64>, Vec<f64>) = (1..=SAVES).map(timed).unzip();
        let check_s = median(checks);
        let debug_s = median(debugs);
        let ratio = debug_s / check_s;
        println!(
            "{:20} {debug_s:5.2} s in debug, {ratio:4.1} × {check_s:.2} s of its check; at first {first_s:.0} s",
            exercise.id
        );
    }

    fn news(&self, (chapter, exercise): (&Chapter, &Exercise), rustlings: &Rustlings) {
        let command = command(&self.root, &["cargo", "xtask", "watch", &exercise.id]);
        let file = &self.file("exercises", chapter, exercise);
        let watcher = Watcher { command, file, begins: "checking", awaited: "still fails", ends: Some("Failed check") };
        let news_s = watcher.save_s(&self.mutants((chapter, exercise), 1)[0]);
        let watch_s = rustlings.watch_s();
        let ratio = news_s / watch_s;
        println!("{:20} {news_s:5.2} s to the news, {ratio:4.1} × {watch_s:.2} s of rustlings' watch", exercise.id);
    }

    /// The time of right code in `watch`, as a multiple of that in rustlings' watch mode.
    fn watch(&self, (chapter, exercise): (&Chapter, &Exercise), rustlings: &Rustlings) -> f64 {
        let command = command(&self.root, &["cargo", "xtask", "watch", &exercise.id]);
        let file = &self.file("exercises", chapter, exercise);
        let watcher = Watcher { command, file, begins: "checking", awaited: " passes: ", ends: None };
        let ours_s = watcher.save_s(&self.solution(chapter, exercise));
        let watch_s = rustlings.watch_s();
        let run_s = median((1..=SAVES).map(|nth| rustlings.save_s(nth)).collect());
        let ratio = ours_s / watch_s;
        let to_run = ours_s / run_s;
        println!(
            "{:20} {ours_s:5.2} s in watch, {ratio:4.1} × {watch_s:.2} s of rustlings' watch, {to_run:4.1} × {run_s:.2} s of its run",
            exercise.id
        );
        ratio
    }
}

type Exercises<'c> = [(&'c Chapter, &'c Exercise)];

fn time_saves(clone: &Checkout, exercises: &Exercises<'_>, mutants: usize, rustlings: &Rustlings) {
    let (right, failing): (Vec<f64>, Vec<Vec<f64>>) =
        exercises.iter().map(|it| clone.saves(*it, mutants, rustlings)).unzip();
    let failing = failing.concat();
    let slow = failing.iter().filter(|it| **it > 2.0).count();
    let worst = failing.iter().copied().fold(0.0, f64::max);
    println!("right code, median: {:.1} × rustlings", median(right));
    println!("{} mutants: {slow} take more than twice as long as right code, the slowest {worst:.1} ×", failing.len());
}

fn time_watch(clone: &Checkout, exercises: &Exercises<'_>, rustlings: &Rustlings) {
    let ratios: Vec<f64> = exercises.iter().map(|it| clone.watch(*it, rustlings)).collect();
    let worst = ratios.iter().copied().fold(0.0, f64::max);
    println!("watch, median: {:.1} × rustlings' watch, the slowest {worst:.1} ×", median(ratios));
}

fn time_test(source: &Path, work: &Path) {
    let (command_s, own_s) = Checkout::of(source, work, "beside-test").first_verdict_s();
    let verdict_s = command_s + own_s;
    let mut test = command(&Checkout::of(source, work, "test").root, &["cargo", "xtask", "test"]);
    let began = Instant::now();
    // Its output has the time of each step.
    assert!(test.stdout(Stdio::inherit()).status().expect("cargo starts").success(), "the tests fail");
    let test_s = began.elapsed().as_secs_f64();
    println!("test: {test_s:.0} s on a fresh clone, {:.1} × {verdict_s:.0} s of the first verdict", test_s / verdict_s);
}

fn main() {
    let options = Options::parse();
    let wants = |part| options.parts.is_empty() || options.parts.contains(&part);
    let source = options.of.clone().unwrap_or_else(|| checkout::root().expect("it runs in a checkout"));
    let work = env::temp_dir().join(format!("faultlines-waits-{}", std::process::id()));
    fs::create_dir_all(&work).expect("the temporary folder can be written");
    if [Part::First, Part::Saves, Part::Watch, Part::News, Part::Debug].into_iter().any(wants) {
        let rustlings = Rustlings::install(&work);
        let clone = Checkout::of(&source, &work, "course");
        clone.first(&rustlings);
        let all =
            clone.course.chapters.iter().flat_map(|chapter| chapter.exercises.iter().map(move |it| (chapter, it)));
        let is_wanted = |(_, it): &(_, &Exercise)| options.exercises.is_empty() || options.exercises.contains(&it.id);
        let exercises: Vec<_> = all.filter(|(_, it)| it.has_a_file()).filter(is_wanted).collect();
        if wants(Part::Saves) && !exercises.is_empty() {
            time_saves(&clone, &exercises, options.mutants, &rustlings);
        }
        if wants(Part::Watch) && !exercises.is_empty() {
            time_watch(&clone, &exercises, &rustlings);
        }
        if wants(Part::News) {
            exercises.iter().for_each(|exercise| clone.news(*exercise, &rustlings));
        }
        if wants(Part::Debug) {
            exercises.iter().for_each(|exercise| clone.debug(*exercise));
        }
    }
    if wants(Part::Solutions) {
        let clone = Checkout::of(&source, &work, "solutions");
        let [first_s, second_s] = [(); 2].map(|()| clone.check_s("--solutions", 0));
        println!("check --solutions: {first_s:.0} s on a fresh clone, then {second_s:.0} s");
    }
    if wants(Part::Book) {
        let (command_s, own_s) = Checkout::of(&source, &work, "verdict").first_verdict_s();
        let root = Checkout::of(&source, &work, "book").root;
        book::time(command(&root, &["cargo", "xtask", "book", "--tour", "--no-open"]), &root, command_s + own_s);
    }
    if wants(Part::Test) {
        time_test(&source, &work);
    }
    fs::remove_dir_all(&work).expect("the temporary folder is ours");
}
