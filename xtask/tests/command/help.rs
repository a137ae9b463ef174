//! No page of help compiles anything.

use std::process::Command;

use clap::CommandFactory;
use system::invocation;
use testkit::Ran;
use xtask::cli::Cli;

/// The command, with a cargo that can't be started.
fn without_cargo(line: &str) -> Command {
    let mut command = Command::new(env!("CARGO_BIN_EXE_xtask"));
    command.args(line.split(' ')).env("CARGO", testkit::root().join("no-cargo"));
    command.env_remove(invocation::VARIABLE).env_remove("CLICOLOR_FORCE");
    command
}

fn help(line: &str) -> String {
    let ran = Ran::of(&mut without_cargo(line)).exits(0);
    assert_eq!(ran.stderr, "", "{line}");
    ran.stdout
}

#[test]
fn every_command_prints_its_help_without_cargo() {
    for name in Cli::command().get_subcommands().map(clap::Command::get_name) {
        for line in [format!("{name} --help"), format!("{name} -h"), format!("help {name}")] {
            assert!(help(&line).contains(&format!("Usage: cargo xtask {name}")), "{line}");
        }
    }
}

#[test]
fn a_subcommand_has_its_own_page_and_other_arguments_change_nothing() {
    for (line, usage) in [
        ("grade merge --help", "grade merge [OPTIONS]"),
        ("grade merge results --json -h", "grade merge [OPTIONS]"),
        ("grade help merge", "grade merge [OPTIONS]"),
        ("help grade merge", "grade merge [OPTIONS]"),
        ("grade ./merge --help", "grade [OPTIONS]"),
        ("grade help --help", "grade [OPTIONS]"),
        ("sheet mark --help", "sheet mark [OPTIONS]"),
        ("sheet --title mark --help", "sheet [OPTIONS]"),
        ("play raft --solutions --help", "play [OPTIONS]"),
        ("book -- --help", "book [OPTIONS]"),
    ] {
        let page = help(line);
        assert!(page.contains(&format!("Usage: cargo xtask {usage}")), "{line}\n{page}");
        assert_eq!(page.matches("Usage:").count(), 1, "{line}\n{page}");
    }
}

#[test]
fn through_the_launcher_the_pages_have_its_name() {
    for name in ["book", "debug", "grade", "play", "sheet"] {
        let ran = Ran::of(without_cargo(&format!("{name} --help")).env(invocation::VARIABLE, "faultlines")).exits(0);
        ran.says(&format!("Usage: faultlines {name}"));
        assert!(!ran.stdout.contains("cargo xtask"), "{}", ran.stdout);
    }
}

#[test]
fn colours_change_no_word_of_a_page() {
    let ran = Ran::of(without_cargo("grade --help").env("CLICOLOR_FORCE", "1")).exits(0);
    ran.says("\x1b[1mOptions:\x1b[0m").says("\x1b[1m--one\x1b[0m");
    assert_eq!(ran.stdout.replace("\x1b[1m", "").replace("\x1b[0m", ""), help("grade --help"));
}
