//! How much the crate `simulation` finds without knowing a protocol. It is given the specimens of `quorum_register`, in a
//! crate outside the course that has its own allocator and no flags.

use std::fs;
use std::process::Command;

use testkit::Scratch;
use xtask::Context;
use xtask::author::prove::specimen::{self, Kind, Specimen};
use xtask::course::exercise_dir;

/// The checks whose mutants only answer too late or send too much.
const CHECKS_OF_PROGRESS: [&str; 2] = ["a_majority_is_enough", "the_number_of_messages_stays"];

/// The mutants of other checks that do only that.
const MUTANTS_OF_PROGRESS: [&str; 8] = [
    "one_request_at_a_time",
    "floods_late_in_a_busy_run",
    "every_request_winds_the_timer",
    "back_when_somebody_says_so",
    "sixteen_in_progress",
    "silent_peers_are_given_up",
    "retries_outlive_the_request",
    "room_for_208_requests",
];

/// The unsafe mutants that pass. They may be at most one in ten.
const MISSED: [&str; 4] = [
    "mutant_a_message_to_itself",
    "mutant_request_numbers_of_31_bits",
    "mutant_a_long_journal_is_cut_first",
    "mutant_rounds_run_into_the_next_boot",
];

fn is_unsafe(specimen: &Specimen) -> bool {
    let Kind::Mutant(mutant) = &specimen.kind else { return false };
    !CHECKS_OF_PROGRESS.iter().any(|check| mutant.caught_by.starts_with(check))
        && !MUTANTS_OF_PROGRESS.contains(&mutant.name.as_str())
}

/// The source with `Debug` on every type, and with the contract in its own crate.
fn as_own_code(source: &str) -> String {
    let with_debug =
        |line: &str| if line.contains("Debug") { line.to_owned() } else { line.replace("derive(", "derive(Debug, ") };
    let source = Vec::from_iter(source.lines().map(with_debug)).join("\n");
    source.replace("ch05::quorum_register", "crate::contract").replace("harness::", "simulation::")
}

/// Writes a crate with a test for each specimen.
fn write_crate(context: &Context, scratch: &Scratch, specimens: &[&Specimen]) {
    let library = context.root.join("harness/kits/simulation");
    let dependencies = format!(
        "simulation.path = {library:?}\nserde = \"1\"\nrand = {{ version = \"0.10\", default-features = false }}"
    );
    let profile = "[profile.dev]\nopt-level = 1\ndebug = 0\nincremental = false";
    let package = "[package]\nname = \"registers\"\nedition = \"2024\"\n[workspace]";
    scratch.write("Cargo.toml", format!("{package}\n[dependencies]\n{dependencies}\n{profile}\n"));
    fs::copy(context.root.join("Cargo.lock"), scratch.path("Cargo.lock")).unwrap();
    let contract = context.root.join(exercise_dir("ch05", "quorum_register")).join("contract.rs");
    let contract = fs::read_to_string(contract).unwrap().replace("harness::", "simulation::");
    scratch
        .write("src/contract.rs", Vec::from_iter(contract.lines().filter(|it| !it.starts_with("pub use "))).join("\n"));
    scratch.write("src/glue.rs", include_str!("glue.rs"));
    let mut tests = "#![allow(warnings)]\nmod contract;\nmod glue;\n".to_owned();
    for specimen in specimens {
        let name = specimen.name();
        scratch.write(format!("src/{name}.rs"), as_own_code(&fs::read_to_string(&specimen.guest.file).unwrap()));
        tests += &format!("mod {name};\n#[test]\nfn {name}() {{ glue::check::<{name}::Node>() }}\n");
    }
    scratch.write("src/lib.rs", tests);
}

#[test]
#[ignore = "full tier: compiles the engine in another workspace"]
fn unsafe_registers_are_caught_except_the_known_ones_and_no_correct_one_is_refused() {
    let context = Context::load().unwrap();
    let (chapter, exercise) = context.course.exercise("quorum_register").unwrap();
    let specimens = specimen::collect(&context, chapter, exercise).unwrap().specimens;
    let correct = Vec::from_iter(specimens.iter().filter(|it| matches!(it.kind, Kind::Solution | Kind::Variant(_))));
    let wrong = Vec::from_iter(specimens.iter().filter(|it| is_unsafe(it)));
    let scratch = Scratch::new("own-register");
    write_crate(&context, &scratch, &[&correct[..], &wrong].concat());
    let mut cargo = Command::new(env!("CARGO"));
    cargo.args(["test", "--lib", "--offline", "--target-dir"]).arg(context.scratch().join("own-register"));
    let output = cargo.current_dir(&scratch.0).env_remove("RUSTFLAGS").env("RUST_BACKTRACE", "0").output().unwrap();
    let text = String::from_utf8_lossy(&output.stdout);
    let passes = |specimen: &&&Specimen| text.contains(&format!("test {} ... ok", specimen.name()));
    assert_eq!(
        correct.iter().filter(passes).count(),
        correct.len(),
        "{text}{}",
        String::from_utf8_lossy(&output.stderr)
    );
    // Only a violation has a command that replays it.
    let has_story = |name: &str| text.contains(&format!("--exact {name} "));
    let missed = Vec::from_iter(wrong.iter().map(|it| it.name()).filter(|name| !has_story(name)));
    println!("{} correct programs pass. Of {} unsafe ones, these are missed: {missed:?}", correct.len(), wrong.len());
    assert!(wrong.len() >= 50 && 10 * missed.len() <= wrong.len());
    assert_eq!(missed, MISSED);
}
