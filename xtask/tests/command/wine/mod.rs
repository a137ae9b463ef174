//! The learner's path as Windows programs, under Wine, compared with Linux.
//!
//! It is one test, because each step needs the course that the steps before it have made and compiled.

use std::fs;
use std::path::{Path, PathBuf};

use report::{CheckResult, CheckStatus, Summary};
use system::git::Git;
use testkit::Ran;

use crate::checkout::Checkout;

mod machine;

use machine::{Machine, on_windows};

const CHAPTER: &str = "ch02-time-and-clocks/src";
const EXERCISES: [&str; 5] = ["lamport_clock", "vector_clock", "hybrid_clock", "mutual_exclusion", "snapshot"];

/// With a space, and with letters that are not ASCII.
const FOLDER: &str = "Zoë's course";

/// A learner on Windows.
struct Learner {
    machine: Machine,
    launcher: PathBuf,
    course: PathBuf,
}

impl Learner {
    /// Installs the launcher, and makes a course with it.
    fn init(machine: Machine) -> Learner {
        let launcher = machine.build(&testkit::root().join("xtask/launcher"), "faultlines", "release");
        let init = machine.program(&launcher, &machine.home, &["init", FOLDER]).output();
        Ran::from(init.expect("Wine is installed")).exits(0);
        Learner { course: machine.home.join(FOLDER), machine, launcher }
    }

    fn faultlines(&self, args: &[&str]) -> Ran {
        Ran::from(self.machine.program(&self.launcher, &self.course, args).output().expect("Wine is installed"))
    }

    /// The bootstrap, started as `cargo xtask` starts it.
    fn cargo_xtask(&self, args: &[&str]) -> Ran {
        let bootstrap = self.machine.build(&self.course, "bootstrap", "bootstrap");
        let mut command = self.machine.program(&bootstrap, &self.course, args);
        command.env("CARGO_MANIFEST_DIR", on_windows(&self.course.join("xtask/bootstrap")));
        Ran::from(command.output().expect("Wine is installed"))
    }

    /// Saves an exercise as an editor on Windows does.
    fn save(&self, id: &str, text: &str) {
        fs::write(self.course.join(exercise(id)), text.replace('\n', "\r\n")).expect("the course is ours");
    }
}

fn exercise(id: &str) -> String {
    format!("exercises/{CHAPTER}/{id}.rs")
}

fn read(root: &Path, path: &str) -> String {
    fs::read_to_string(root.join(path)).unwrap_or_else(|error| panic!("{path}: {error}"))
}

fn solution(id: &str) -> String {
    read(testkit::root(), &format!("solutions/{CHAPTER}/{id}.rs"))
}

fn git(folder: &Path, args: &[&str]) -> String {
    let settings = ["-c", "user.name=A", "-c", "user.email=a@example.org", "-c", "commit.gpgsign=false"];
    Git::at(folder).text(&[&settings, args].concat()).unwrap_or_else(|why| panic!("git {args:?}: {why}"))
}

fn last_line(ran: &Ran) -> &str {
    ran.stdout.lines().last().unwrap_or_default()
}

/// All checks, without what depends on the machine: their times and the paths of their pages.
fn verdicts(summary: &Summary) -> Vec<CheckResult> {
    let checks = summary.exercises().flat_map(|exercise| &exercise.checks);
    checks.map(|check| CheckResult { millis: 0, page: None, ..check.clone() }).collect()
}

/// What a command on Linux has printed, to compare with.
struct OnLinux {
    wrong: Ran,
    replayed: Ran,
    right: Ran,
    right_as_json: Ran,
}

impl OnLinux {
    fn run() -> OnLinux {
        let checkout = Checkout::fresh();
        EXERCISES.iter().for_each(|id| checkout.write(&exercise(id), solution(id)));
        checkout.write(&exercise("lamport_clock"), wrong_clock());
        let wrong = checkout.run(&["check", "ch02", "--json"]).exits(1);
        let replayed = checkout.run(&["replay", &first_token(&wrong)]).exits(1);
        checkout.write(&exercise("lamport_clock"), solution("lamport_clock"));
        let right_as_json = checkout.run(&["check", "ch02", "--json"]).exits(0);
        OnLinux { wrong, replayed, right: checkout.run(&["check", "ch02"]).exits(0), right_as_json }
    }
}

fn wrong_clock() -> String {
    read(testkit::root(), "xtask/tests/released/programs/wrong/lamport_clock.no_tick.rs")
}

fn first_token(ran: &Ran) -> String {
    verdicts(&ran.json::<Summary>()).into_iter().find_map(|check| check.replay).expect("a check fails with a token")
}

#[test]
#[ignore = "full tier: builds the course for Windows"]
fn a_learner_on_windows_gets_the_verdicts_and_tokens_of_linux() {
    let learner = Learner::init(Machine::start());
    assert_eq!(git(&learner.course, &["rev-list", "--count", "HEAD"]), "1");
    assert_eq!(git(&learner.course, &["status", "--porcelain"]), "");

    for first in [learner.faultlines(&["check"]).exits(1), learner.cargo_xtask(&["check"]).exits(1)] {
        assert!(last_line(&first).starts_with("0 of 10 chapters passed"), "{}", first.stdout);
        assert!(!first.stderr.contains("error:") && !first.stdout.contains('\x1b'), "{}", first.stderr);
    }
    learner.cargo_xtask(&["check", "no_such_exercise"]).exits(2);

    a_chapter_is_graded_as_on_linux(&learner);
    a_crash_and_a_hang_are_explained(&learner);
    an_update_keeps_the_work(&learner);
}

fn a_chapter_is_graded_as_on_linux(learner: &Learner) {
    let linux = OnLinux::run();
    EXERCISES.iter().for_each(|id| learner.save(id, &solution(id)));
    learner.save("lamport_clock", &wrong_clock());
    let wrong = learner.faultlines(&["check", "ch02", "--json"]).exits(1);
    assert_eq!(verdicts(&wrong.json::<Summary>()), verdicts(&linux.wrong.json::<Summary>()));

    let replayed = learner.cargo_xtask(&["replay", &first_token(&linux.wrong)]).exits(1);
    assert_eq!(replayed.stdout.replace('\\', "/"), linux.replayed.stdout.replace('\\', "/"));

    learner.save("lamport_clock", &solution("lamport_clock"));
    let right = learner.faultlines(&["check", "ch02", "--json"]).exits(0);
    assert_eq!(verdicts(&right.json::<Summary>()), verdicts(&linux.right_as_json.json::<Summary>()));
    assert_eq!(last_line(&learner.cargo_xtask(&["check", "ch02"]).exits(0)), last_line(&linux.right));
}

/// Windows reports a crash in its own way, and a hang is found by its own clocks.
fn a_crash_and_a_hang_are_explained(learner: &Learner) {
    let twice = "let lock = std::sync::Mutex::new(()); let _one = lock.lock(); let _other = lock.lock();";
    let attacks = [
        ("std::process::abort()", CheckStatus::Aborted, "An abort (0xC0000409)"),
        ("loop {}", CheckStatus::TimedOut, "did not give control back"),
        (twice, CheckStatus::TimedOut, "did not give control back"),
    ];
    let solution = solution("lamport_clock");
    let (before, rest) = solution.split_at(solution.find("fn boot(").expect("the contract demands this function"));
    for (attack, status, told) in attacks {
        let attacked = rest.replacen('{', "{ attack();", 1);
        learner.save("lamport_clock", &format!("{before}{attacked}\nfn attack() {{ {attack} }}\n"));
        let ran = learner.faultlines(&["check", "lamport_clock/every_event_gets_its_stamp", "--json"]).exits(1);
        let first = verdicts(&ran.json::<Summary>()).remove(0);
        assert!(first.status == status && first.message.contains(told), "{attack}: {first:#?}");
    }
}

fn an_update_keeps_the_work(learner: &Learner) {
    let next = learner.machine.home.join("next version");
    git(&learner.course, &["clone", "--quiet", ".", &next.to_string_lossy()]);
    let work = read(&learner.course, &exercise("snapshot"));
    let publish = |news: &str| {
        fs::write(next.join("docs/news.md"), news).expect("the clone is ours");
        git(&next, &["add", "."]);
        git(&next, &["commit", "--message", news]);
    };

    publish("from a commit");
    git(&learner.course, &["remote", "add", "upstream", &next.to_string_lossy()]);
    let branch = format!("upstream/{}", git(&next, &["branch", "--show-current"]));
    learner.faultlines(&["update", &branch]).exits(0);
    assert_eq!(read(&learner.course, "docs/news.md"), "from a commit");
    assert_eq!(git(&learner.course, &["rev-parse", "HEAD"]), git(&next, &["rev-parse", "HEAD"]));

    let manifest = read(&next, "Cargo.toml").replacen("\nversion = \"", "\nversion = \"1", 1);
    fs::write(next.join("Cargo.toml"), manifest).expect("the clone is ours");
    publish("from a folder");
    learner.faultlines(&["update", &on_windows(&next)]).exits(0);
    assert_eq!(read(&learner.course, "docs/news.md"), "from a folder");
    assert_eq!(read(&learner.course, &exercise("snapshot")), work);
}
