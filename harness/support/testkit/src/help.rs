//! The pages of help that `cargo xtask` prints for a program, so that it need not compile that program.

use std::process::Command;
use std::{env, fs};

use crate::Ran;

/// If this variable is set, the pages are written instead of compared.
const UPDATE_ENV: &str = "UPDATE_HELP";

/// Fails unless the stored pages of `cargo xtask COMMAND` are what `program` prints, also for each subcommand.
#[track_caller]
pub fn assert_is_stored(command: &str, program: &str) {
    let package = std::path::Path::new(program).file_stem().expect("a program has a name").to_string_lossy();
    assert_pages_are_stored(command, &package, &|args| {
        let mut command = Command::new(program);
        command.args(args).env_remove("FAULTLINES_COMMAND").env_remove("CLICOLOR_FORCE");
        Ran::of(&mut command).exits(0).stdout
    });
}

/// The same for a test in `package` that gets each page from `print`, by the arguments after the command.
#[track_caller]
pub fn assert_pages_are_stored(command: &str, package: &str, print: &dyn Fn(&[&str]) -> String) {
    let file = format!("xtask/src/help/{command}.txt");
    let path = crate::root().join(&file);
    let today = pages(print, &[]);
    if env::var_os(UPDATE_ENV).is_some() {
        fs::write(&path, &today).expect("the checkout is writable");
    }
    assert!(
        fs::read_to_string(&path).is_ok_and(|stored| stored == today),
        "`cargo xtask {command} --help` prints {file}, which differs from the program's own help:\n\n{today}\n\
         To write the file again, run:\n  cargo --config \"env.{UPDATE_ENV}='1'\" test -p {package} the_stored_help"
    );
}

/// The pages of a subcommand and of those below it, in the form of the file.
fn pages(print: &dyn Fn(&[&str]) -> String, subcommand: &[&str]) -> String {
    let page = |flag: &str| print(&[subcommand, &[flag]].concat());
    let heading = |flag: &str| format!("=== {}\n", [subcommand, &[flag]].concat().join(" "));
    let long = page("--help");
    let short = page("-h");
    let mut text = heading("--help") + &long;
    if short != long {
        text += &(heading("-h") + &short);
    }
    let listed = short.lines().skip_while(|line| *line != "Commands:").skip(1);
    for name in listed.map_while(|line| line.split_whitespace().next()).filter(|name| *name != "help") {
        assert!(subcommand.is_empty(), "xtask/src/help.rs looks up only one level of subcommands");
        text += &pages(print, &[name]);
    }
    text
}
