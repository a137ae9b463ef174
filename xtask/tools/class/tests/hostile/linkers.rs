//! The real compiler in the real jail, with a linker that is not this machine's default, or that does not work.

use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::process::Command;

use class::assignment::Assignment;
use class::grader::Judges;
use class::toolchain::{Chapters, Toolchain};
use class::work::{Code, Grader, GradingError, Source, Verdict};
use course::Context;
use report::ExerciseStatus;
use system::meter::Meter;
use tempfile::TempDir;

const EXERCISE: &str = "lamport_clock";

/// A grader whose rustc gets one more argument.
struct Bench {
    judges: Judges,
    solution: Source,
    _wrapper: TempDir,
}

impl Bench {
    fn with(argument: &str) -> Bench {
        let context = Context::load().expect("tests run in a checkout").plain();
        let chapters = Chapters::for_exercises(&context.course, [EXERCISE]);
        let mut kit = Toolchain::build_for(&context, &Meter::silent(), &chapters).expect("the course compiles");
        let wrapper = TempDir::new().expect("a temporary folder");
        let rustc = wrapper.path().join("rustc");
        fs::write(&rustc, format!("#!/bin/sh\nexec '{}' \"$@\" {argument}\n", kit.rustc.display())).expect("a file");
        fs::set_permissions(&rustc, fs::Permissions::from_mode(0o755)).expect("it is ours");
        kit.rustc = rustc;
        let (chapter, _) = context.course.exercise(EXERCISE).expect("the course has it");
        let solution = context.root.join(format!("solutions/{}/src/{EXERCISE}.rs", chapter.dir));
        let solution = Source::Text(Code::new(fs::read_to_string(solution).expect("there is a solution")));
        let assignment = Assignment::parse("hw.toml", &format!("[[exercise]]\nid = \"{EXERCISE}\"\n"), &context.course);
        let judges = Judges::new(context, kit, true, None, &[], 1).expect("the build folder is writable");
        let judges = judges.with_sets(assignment.expect("it is well-formed").exercises);
        Bench { judges, solution, _wrapper: wrapper }
    }

    fn grade(&self) -> Result<Verdict, GradingError> {
        self.judges.grade("ada", EXERCISE, &self.solution)
    }

    fn refusal(&self) -> String {
        self.judges.self_test().expect_err("no program can run").to_string()
    }
}

#[test]
#[ignore = "push tier: builds the judge and uses the jail"]
fn a_solution_that_gnu_ld_has_linked_passes() {
    // The last `-fuse-ld` counts, so this works with a rustc that asks for lld and with one that doesn't.
    let bench = Bench::with("-Clink-arg=-fuse-ld=bfd");
    bench.judges.self_test().unwrap_or_else(|failure| panic!("{failure}"));
    assert_eq!(bench.grade().expect("it is graded").results[0].status, ExerciseStatus::Passed);
}

#[test]
#[ignore = "push tier: builds the judge and uses the jail"]
fn a_missing_linker_is_named_as_the_fault_of_the_machine() {
    let told = Bench::with("-Clinker=no-such-cc").refusal();
    assert!(
        told.starts_with("This machine can't grade") && told.contains("can't be compiled in the sandbox"),
        "{told}"
    );
    assert!(told.contains("linker `no-such-cc` not found") && told.contains("build-essential"), "{told}");
    assert!(!told.contains("Is that type public"), "{told}");
}

#[test]
#[ignore = "push tier: builds the judge and uses the jail"]
fn the_c_compiler_is_blamed_only_if_the_linker_has_failed() {
    for (argument, cause, is_the_linker) in [
        ("-Clink-arg=-lno-such-library", "linking with `", true),
        ("-Clinker=/usr", "could not exec the linker", true),
        // The stub does not compile; and it does, but the program around it does not.
        ("--sysroot=/usr/no-such-rust", "can't find crate for `std`", false),
        ("--extern=worker=no-such.rlib", "no-such.rlib", false),
    ] {
        let told = Bench::with(argument).refusal();
        assert!(told.contains(cause), "{told}");
        assert_eq!(told.contains("build-essential"), is_the_linker, "{told}");
    }
}

#[test]
#[ignore = "push tier: builds the judge and uses the jail"]
fn a_program_that_can_not_be_started_is_reported_with_the_cause() {
    let bench = Bench::with("-Clink-arg=-Wl,--dynamic-linker=/lib/no-such-loader.so");
    let told = bench.refusal();
    let cause = "program: No such file or directory";
    assert!(told.contains("can't be run in the sandbox") && told.contains(cause), "{told}");
    let Err(GradingError::Local(why)) = bench.grade() else { panic!("it has no verdict, and may get one later") };
    assert!(why.contains("no process could be started") && why.contains(cause), "{why}");
}

#[test]
#[ignore = "push tier: builds the judge and uses the jail"]
fn prepare_runs_a_program_in_the_jail() {
    let mut class = Command::new(env!("CARGO_BIN_EXE_class"));
    let output = class.arg("prepare").current_dir(env!("CARGO_MANIFEST_DIR")).output().expect("it was built");
    let told = String::from_utf8_lossy(&output.stderr);
    assert!(output.status.success() && told.contains("compiled and run in it"), "{told}");
}
