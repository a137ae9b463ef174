//! Compares the marks with rustc's coverage counters, step by step.
//!
//! The counters are those of the original code, so no probe has a part in them.

use std::collections::{BTreeMap, BTreeSet};
use std::env::consts::EXE_SUFFIX;
use std::ops::{Range, RangeInclusive};
use std::path::{Path, PathBuf};
use std::process::Command;

use author::prove::specimen::{self, Kind};
use build::programs::BuildLock;
use build::{compile, guest};
use course::Context;
use debugger::marks::Mark;
use proc_macro2::Span;
use serde_json::Value;
use syn::spanned::Spanned;
use syn::visit::{self, Visit};
use system::meter::Meter;
use testkit::Ran;

use super::Program;

/// One with plain functions, an async one, and one with nodes. Each has a driver.
const EXERCISES: [&str; 3] = ["wire_format", "flaky_rpc", "mutual_exclusion"];

/// The crates that their solutions and variants use.
const CRATES: [&str; 7] = ["async_trait", "ch01", "ch02", "harness", "rand", "serde", "tokio"];

/// A folder with `llvm-profdata` and `llvm-cov`, in place of rustup's.
const TOOLS_ENV: &str = "FAULTLINES_LLVM_TOOLS";

/// How the lines of all steps compare. Lines with only brackets are left out.
#[derive(Debug, Default)]
struct Tally {
    ran: usize,
    skipped: usize,
    unmarked: usize,
    /// Marked lines for which rustc has no counter, such as patterns.
    uncounted: usize,
    /// Lines that ran according to the counters of the code that they [lead to](Syntax::headings).
    headings: usize,
    /// Lines in which an `await` returns. rustc has counted them in the earlier step in which it began.
    resumed: usize,
    wrong: Vec<String>,
}

/// The places at which a counter means something else than a mark.
#[derive(Default)]
struct Syntax {
    /// The lines and columns whose counters are left out. A `?` is counted only if it returns, and most patterns only if
    /// they match. Some patterns of arms are counted when they are tried, although an arm runs only if it is chosen.
    ignored: Vec<Range<(usize, usize)>>,
    /// From the first line of a `match`, an arm, a `for` or an async block to the last line that it leads to. Entering
    /// one has no counter, and where there is a guard, rustc counts the variable that is read only if the guard holds.
    headings: Vec<RangeInclusive<usize>>,
}

fn place(span: Span) -> Range<(usize, usize)> {
    (span.start().line, span.start().column + 1)..(span.end().line, span.end().column + 1)
}

impl Visit<'_> for Syntax {
    fn visit_expr_match(&mut self, it: &syn::ExprMatch) {
        let whole = it.span();
        self.headings.push(whole.start().line..=whole.end().line);
        for arm in &it.arms {
            let last = if arm.guard.is_some() { whole } else { arm.span() };
            self.headings.push(arm.span().start().line..=last.end().line);
        }
        visit::visit_expr_match(self, it);
    }

    fn visit_pat(&mut self, it: &syn::Pat) {
        self.ignored.push(place(it.span()));
    }

    fn visit_expr_try(&mut self, it: &syn::ExprTry) {
        self.ignored.push(place(it.question_token.span));
        visit::visit_expr_try(self, it);
    }

    fn visit_expr_for_loop(&mut self, it: &syn::ExprForLoop) {
        self.headings.push(it.span().start().line..=it.span().end().line);
        visit::visit_expr_for_loop(self, it);
    }

    fn visit_expr_async(&mut self, it: &syn::ExprAsync) {
        self.headings.push(it.span().start().line..=it.span().end().line);
        visit::visit_expr_async(self, it);
    }
}

fn tools() -> PathBuf {
    let of_rustup = || {
        let libraries = Ran::of(Command::new("rustc").args(["--print", "target-libdir"])).exits(0).stdout;
        Path::new(libraries.trim()).with_file_name("bin")
    };
    let folder = std::env::var_os(TOOLS_ENV).map_or_else(of_rustup, PathBuf::from);
    if !folder.join(format!("llvm-cov{EXE_SUFFIX}")).is_file() {
        testkit::skip("the llvm-cov that matches rustc", "run `rustup component add llvm-tools`");
    }
    folder
}

fn is_code(letter: &u8) -> bool {
    !b" \t{}()[];,".contains(letter)
}

/// For each line that has a counter, whether any of its code ran in this step.
fn counted(tools: &Path, program: &Program, syntax: &Syntax, step: usize) -> BTreeMap<usize, bool> {
    let run = |tool: &str, arguments: &[&str]| {
        Ran::of(Command::new(tools.join(tool)).args(arguments).current_dir(&program.folder.0)).exits(0)
    };
    run("llvm-profdata", &["merge", &format!("{step}.profraw"), "-o", "step.profdata"]);
    let binary = format!("main{EXE_SUFFIX}");
    let export = ["export", &binary, "--instr-profile=step.profdata", "--skip-functions", "original/subject.rs"];
    let report: Value = run("llvm-cov", &export).json();
    // A segment lasts until the next one: line, column, count, has a count, begins a region, is a gap.
    let segments: Vec<(usize, usize, u64, bool, bool, bool)> =
        serde_json::from_value(report["data"][0]["files"][0]["segments"].clone()).unwrap();
    let lines = Vec::from_iter(program.source.lines().map(|line| line.split("//").next().unwrap().as_bytes()));
    let mut counted = BTreeMap::new();
    for (start, end) in segments.iter().zip(&segments[1..]).filter(|(start, _)| start.3 && !start.5) {
        for line in start.0..=end.0 {
            let is_within = |column| {
                ((start.0, start.1)..(end.0, end.1)).contains(&(line, column))
                    && !syntax.ignored.iter().any(|it| it.contains(&(line, column)))
            };
            if (1..).zip(lines[line - 1]).any(|(column, letter)| is_within(column) && is_code(letter)) {
                *counted.entry(line).or_default() |= start.2 > 0;
            }
        }
    }
    counted
}

impl Tally {
    fn compare(&mut self, tools: &Path, name: &str, source: String, driver: &str, crates: &[String]) {
        let options = [crates, &["-Cinstrument-coverage".to_owned(), "--cfg=coverage".to_owned()]].concat();
        let program = Program::compile("coverage", source, driver, &|_| true, &options);
        let steps = program.marks();
        assert_eq!(program.run("original").len(), steps.len(), "{name}");
        let lines = Vec::from_iter(program.source.lines().map(|line| line.split("//").next().unwrap()));
        let mut syntax = Syntax::default();
        syntax.visit_file(&syn::parse_file(&program.source).unwrap());
        let mut ran_earlier = BTreeSet::new();
        for (step, marks) in steps.iter().enumerate().filter(|(_, marks)| !marks.is_empty()) {
            let counted = counted(tools, &program, &syntax, step);
            let leads_to_a_count = |line| {
                let mut headings = syntax.headings.iter().filter(|heading| heading.start() == line);
                headings.any(|heading| counted.range(heading.clone()).any(|(_, has_run)| *has_run))
            };
            for (line, mark) in marks.iter().filter(|(line, _)| lines[**line - 1].as_bytes().iter().any(is_code)) {
                match (mark, counted.get(line)) {
                    (Mark::Unknown, _) => self.unmarked += 1,
                    (_, None) => self.uncounted += 1,
                    (Mark::Ran, Some(true)) => self.ran += 1,
                    (Mark::Skipped, Some(false)) => self.skipped += 1,
                    (Mark::Ran, _) if lines[line - 1].contains(".await") && ran_earlier.contains(line) => {
                        self.resumed += 1
                    }
                    (Mark::Ran, _) if leads_to_a_count(line) => self.headings += 1,
                    _ => self.wrong.push(format!("{name}:{line}, step {step}, {mark:?}: {}", lines[line - 1].trim())),
                }
            }
            ran_earlier.extend(counted.iter().filter(|(_, has_run)| **has_run).map(|(line, _)| *line));
        }
    }

    /// Fails if a mark is wrong, or if too few lines have one.
    fn assert_right(&self, min_of_each_mark: usize) {
        let Tally { ran, skipped, unmarked, wrong, .. } = self;
        println!("{self:#?}");
        assert!(wrong.is_empty(), "the counters contradict {} marks", wrong.len());
        assert!(*ran.min(skipped) >= min_of_each_mark && 20 * unmarked < ran + skipped);
    }
}

/// Builds the [`CRATES`], and returns the options with which rustc finds them.
fn crates(context: &Context) -> Vec<String> {
    let meter = Meter::silent();
    let chapter = |id| &context.course.exercise(id).unwrap().0.id;
    let features = EXERCISES.map(|id| format!("{0},{0}/{id}", chapter(id))).join(",");
    let arguments = ["build", "-p", "guest", "--bin", "guest", "--features", &features].map(str::to_owned);
    let lock = BuildLock::take(context, &meter);
    let no_guests = guest::list(context, &lock, "coverage", &[]).unwrap();
    let built = compile::cargo(context, &meter, "guest", &arguments, &no_guests).unwrap();
    assert!(built.success, "{}", built.log);
    let library = |name: &str| &built.artifacts.iter().find(|it| it.target.name == name).unwrap().filenames[0];
    let mut options = Vec::from(CRATES.map(|name| format!("--extern={name}={}", library(name).display())));
    options.push(format!("-Ldependency={}", library("serde").parent().unwrap().display()));
    options
}

#[test]
#[ignore = "full tier: runs llvm-cov for each step"]
fn the_marks_of_awkward_forms_agree_with_the_coverage_counters() {
    let mut tally = Tally::default();
    tally.compare(&tools(), "forms", super::specimen("forms"), "forms", &[]);
    tally.assert_right(50);
}

#[test]
#[ignore = "full tier: compiles solutions and variants with coverage counters"]
fn the_marks_of_solutions_and_variants_agree_with_the_coverage_counters() {
    let tools = tools();
    let context = Context::load().unwrap().plain();
    let crates = crates(&context);
    let mut tally = Tally::default();
    for id in EXERCISES {
        let (chapter, exercise) = context.course.exercise(id).unwrap();
        let specimens = specimen::collect(&context, chapter, exercise).unwrap().specimens;
        for specimen in specimens.iter().filter(|it| matches!(it.kind, Kind::Solution | Kind::Variant(_))) {
            tally.compare(&tools, &specimen.guest.name, specimen.text().unwrap(), id, &crates);
        }
    }
    tally.assert_right(1_000);
}
