//! Runs the checks of a system as a test, and says what has come of them.
//!
//! To replay a failure, its token is given to the test program as one more filter. That works in every shell, which a
//! variable of the environment would not.

use std::cell::Cell;
use std::io::Write;
use std::path::{Path, PathBuf};

use explore::{Options, Token};
use grade::in_test;
use harness::exercise::{CheckTask, Exercise};
use harness::processes::evidence::{AT_THE_DEAD, CRASHED, CUT_OFF, DUPLICATED, LOST};
use render::explain::{list_in_words, plural};
use report::text::fill_lines;
use tell::stories::Stories;

use crate::rules::{self, HISTORY_TOO_HARD, OUTPUT, REQUESTED};
use crate::scenarios::small;
use crate::system::{Expectation, Handle, LINEARIZABLE, System};
use crate::workload::{LIVENESS, SAFETY};
use crate::{searched, table};

const LESSON_COMMAND: &str = "cargo xtask lesson own-system";

/// With a number after it, this argument says to which of a test's simulations a token belongs.
const SIMULATION_ARGUMENT: &str = "simulation=";

/// The columns of a pass: for the labels with their indent, and for a whole line of sentences.
const LABEL_WIDTH: usize = 14;
const WIDTH: usize = 100;

const NO_PROOF: &str = "A pass is no proof. These runs know nothing of your protocol, and a condition that can never be \
                        false passes too. Plant bugs to see what they find.";

const CLOSE_REQUESTS: &str = "A node that will not carry out a request, such as a follower, can close it with an output \
                              that `.rejections(…)` names.";

thread_local! {
    /// How many simulations the test on this thread has checked.
    static CHECKED: Cell<usize> = const { Cell::new(0) };
}

/// The package under test, as cargo names it.
pub(crate) fn package() -> String {
    std::env::var("CARGO_PKG_NAME").unwrap_or_else(|_| "project".to_owned())
}

/// The package under test, as `-p` takes it. If a dependency has the same name, cargo needs the version too.
fn package_argument() -> String {
    let name = package();
    let folder = std::env::var_os("CARGO_MANIFEST_DIR").unwrap_or_default();
    let lock = Path::new(&folder).ancestors().find_map(|it| std::fs::read_to_string(it.join("Cargo.lock")).ok());
    let entry = format!("name = \"{name}\"");
    let is_ambiguous = lock.is_some_and(|lock| lock.lines().filter(|line| *line == entry).count() > 1);
    match std::env::var("CARGO_PKG_VERSION") {
        Ok(version) if is_ambiguous => format!("{name}@{version}"),
        _ => name,
    }
}

/// One simulation of the running test.
#[derive(Clone)]
struct Test {
    /// The test runner names a thread after its test. `None` in a program that is no test.
    name: Option<String>,
    /// The number of the simulation in its test, from 1.
    number: usize,
}

impl Test {
    fn next() -> Self {
        CHECKED.set(CHECKED.get() + 1);
        let name = std::thread::current().name().filter(|name| *name != "main").map(str::to_owned);
        Test { name, number: CHECKED.get() }
    }

    fn stories(&self) -> Stories {
        let mut command = match &self.name {
            Some(name) => format!("cargo test -p {} -- --include-ignored --exact {name}", package_argument()),
            None => format!("cargo run -p {} --", package_argument()),
        };
        if self.number > 1 {
            command += &format!(" {SIMULATION_ARGUMENT}{}", self.number);
        }
        let name = self.name.as_deref().unwrap_or("main").replace("::", ".");
        Stories::new(pages_folder().join(name)).with_commands(command, LESSON_COMMAND.to_owned())
    }

    /// Shows a text although the test passes. The test runner would hide what `eprintln!` prints.
    fn show(&self, text: &str) {
        let text = format!("\n{}: {text}\n", self.name.clone().unwrap_or_else(package));
        let _ = std::io::stderr().write_all(text.as_bytes());
    }
}

/// A folder in cargo's target folder, which no repository keeps.
fn pages_folder() -> PathBuf {
    let program = std::env::current_exe().unwrap_or_default();
    let target = program.ancestors().find(|folder| folder.join("CACHEDIR.TAG").is_file());
    target.or(program.parent()).map(PathBuf::from).unwrap_or_default().join("stories")
}

/// Checks a system. The error is the text with which its test fails.
pub(crate) fn check(system: &Handle) -> Result<(), String> {
    if system.conditions.is_empty() && system.specification.is_none() {
        return Err(
            "undecided: the simulation has no promise. Add `always`, `eventually` or `linearizable`.".to_owned()
        );
    }
    let test = Test::next();
    let exercise = table::exercise(&package(), system, None);
    let arguments = Vec::from_iter(std::env::args_os().skip(1).filter_map(|argument| argument.into_string().ok()));
    let Some(token) = arguments.iter().find(|it| it.starts_with(&format!("{}/", exercise.id))) else {
        return examine(system, &exercise, &test).map(|coverage| test.show(&coverage));
    };
    let wanted = arguments.iter().find_map(|argument| argument.strip_prefix(SIMULATION_ARGUMENT)?.parse().ok());
    if wanted.unwrap_or(1) == test.number {
        replay(&exercise, token, &test)?;
    } else {
        test.show(&format!("simulation {} was not run, because the token belongs to another.", test.number));
    }
    Ok(())
}

fn replay(exercise: &Exercise, text: &str, test: &Test) -> Result<(), String> {
    const ADVICE: &str = "Copy the whole line after `again:`, or run the test without a token.";
    let token: Token = text.parse().map_err(|_| format!("`{text}` is no token. {ADVICE}"))?;
    let check =
        exercise.check(&token.check).ok_or_else(|| format!("`{text}` names no promise of this test. {ADVICE}"))?;
    if token.with_current_digest(|seed, index| check.digest(seed, index)) != token {
        return Err(format!(
            "`{text}` names no run of this simulation. Its nodes, requests, faults or settings have changed since the \
             token was printed. Run the test without the token."
        ));
    }
    in_test(exercise, check, &CheckTask::Replay(token), &test.stories())?;
    test.show("this one run keeps the promises. Run the test without the token to make all runs.");
    Ok(())
}

/// Makes all runs, and returns what they have covered.
fn examine(system: &System, exercise: &Exercise, test: &Test) -> Result<String, String> {
    let task = CheckTask::Examine(Options { seed: system.effort.seed, ..Options::default() });
    let has_safety =
        system.specification.is_some() || system.conditions.iter().any(|it| it.expectation != Expectation::Eventually);
    let announcer = test.clone();
    system.warnings.announce_with(move |text| announcer.show(text));
    let with_warning = |story: String| match system.warnings.endless_exchange() {
        Some(warning) => format!("{story}\n{}", warning_lines(&warning)),
        None => story,
    };
    let mut lines = Vec::new();
    for (name, is_needed) in [(SAFETY, has_safety), (LIVENESS, system.expects(Expectation::Eventually))] {
        let Some(check) = exercise.check(name) else { continue };
        if !is_needed {
            continue;
        }
        let result = in_test(exercise, check, &task, &test.stories()).map_err(with_warning)?;
        let schedules = plural(result.schedules, "schedule");
        lines.push(match name {
            SAFETY if system.size() <= small::MAX_NODES => (name, result.message),
            SAFETY => (name, format!("{schedules}, and no search, which can have at most {} nodes", small::MAX_NODES)),
            _ => (name, schedules),
        });
    }
    assert_tested(system)?;
    lines.extend(searched::completeness(system).map(|text| ("search", text)));
    lines.extend(coverage(system));
    let has_search = has_safety && system.size() <= small::MAX_NODES;
    let can_break =
        system.specification.is_some() || system.conditions.iter().any(|it| it.expectation != Expectation::Sometimes);
    let warnings =
        String::from_iter(system.warnings.sentences(can_break, has_search).iter().map(|it| warning_lines(it)));
    let lines = String::from_iter(lines.iter().map(|(label, text)| labelled(label, text)));
    Ok(format!(
        "no violation was found with {} and seed {}.\n{lines}{warnings}  {}",
        plural(system.size() as u64, "node"),
        system.effort.seed,
        wrapped(NO_PROOF, 2)
    ))
}

fn labelled(label: &str, text: &str) -> String {
    format!("{:<LABEL_WIDTH$}{text}\n", format!("  {label}:"))
}

fn warning_lines(warning: &str) -> String {
    labelled("warning", &wrapped(warning, LABEL_WIDTH))
}

/// Sentences that begin in this column, as lines that all do.
fn wrapped(text: &str, column: usize) -> String {
    let words: Vec<&str> = text.split(' ').collect();
    let lines = fill_lines(&words, WIDTH.saturating_sub(column), |word| word.chars().count());
    let lines: Vec<String> = lines.iter().map(|line| line.join(" ")).collect();
    lines.join(&format!("\n{:column$}", ""))
}

fn assert_tested(system: &System) -> Result<(), String> {
    let conditions = system.conditions.iter().filter_map(|it| Some((it.name, rules::untested(it)?.to_owned())));
    let untested = conditions.chain(rules::untested_specification(system).map(|reason| (LINEARIZABLE, reason)));
    let lines: String = untested.map(|(name, reason)| format!("  \"{name}\": {reason}.\n")).collect();
    if lines.is_empty() {
        return Ok(());
    }
    Err(format!(
        "undecided: no violation was found, but not everything was tested.\n{lines}\
         Add the requests or the faults that lead there, or find out why the nodes never get that far."
    ))
}

/// What has happened in the runs, and what they have left out. Each line has a label.
fn coverage(system: &System) -> Vec<(&'static str, String)> {
    let evidence = system.evidence.borrow();
    let crashes = evidence.of(CRASHED);
    let counts = [
        plural(evidence.of(REQUESTED), "request"),
        plural(evidence.of(OUTPUT), "output"),
        plural(evidence.of(LOST) + evidence.of(CUT_OFF) + evidence.of(AT_THE_DEAD), "lost message"),
        plural(evidence.of(DUPLICATED), "duplicate"),
        plural(crashes, "crashed node"),
    ];
    let faults = &system.faults;
    let kinds = [
        (faults.partitions, "partitions"),
        (faults.late_messages, "late messages"),
        (!system.has_ordered_links, "duplicates"),
        (!system.has_ordered_links, "reordering on a link"),
        (faults.crashes, "crashes with a restart"),
        (faults.max_permanent_crashes > 0, "permanent crashes"),
        (faults.pauses, "pauses"),
        (faults.wrong_clocks, "wrong clocks"),
        (system.retry_ms.is_some(), "clients that retry"),
    ];
    let left_out = kinds.iter().filter(|(is_tested, _)| !is_tested).map(|(_, name)| *name);
    let left_out = Vec::from_iter(left_out.chain(["lost disks"]));
    let mut lines = vec![("in all", list_in_words(&counts)), ("not tested", list_in_words(&left_out))];
    if let hard @ 1.. = evidence.of(HISTORY_TOO_HARD) {
        let text = format!(
            "linearizability in {} with too many open requests; the other runs were judged",
            plural(hard, "run")
        );
        lines.push(("not judged", format!("{text}\n{:LABEL_WIDTH$}{}", "", wrapped(CLOSE_REQUESTS, LABEL_WIDTH))));
    }
    lines
}
