//! The help of the commands that are [programs of their own](build::handover).
//!
//! Nobody should wait for the compiler to read it, and the programs' clap definitions would lengthen the first build of
//! this crate. So the folder `help` has what each program prints. A test of each program compares the two, and writes
//! the file if `UPDATE_HELP` is set: see `testkit::help`.

use system::Paint;

/// The pages of each command. A page follows a line with `=== ` and the arguments that ask for it.
const PAGES: [(&str, &str); 12] = [
    ("book", include_str!("help/book.txt")),
    ("ci", include_str!("help/ci.txt")),
    ("debug", include_str!("help/debug.txt")),
    ("grade", include_str!("help/grade.txt")),
    ("handout", include_str!("help/handout.txt")),
    ("new", include_str!("help/new.txt")),
    ("play", include_str!("help/play.txt")),
    ("prove", include_str!("help/prove.txt")),
    ("sheet", include_str!("help/sheet.txt")),
    ("stubs", include_str!("help/stubs.txt")),
    ("test", include_str!("help/test.txt")),
    ("update", include_str!("help/update.txt")),
];

/// The page that a command line asks for; `None` if it asks for none of these.
pub fn page(args: &[&str]) -> Option<&'static str> {
    match args {
        ["help", command, subcommand] | [command, "help", subcommand] if !subcommand.starts_with('-') => {
            stored(command, &format!("{subcommand} --help"))
        }
        // The program does not get a `--` that comes first.
        [command, "--", passed_on @ ..] | [command, passed_on @ ..] => {
            let flag = passed_on.iter().take_while(|arg| **arg != "--").find(|arg| matches!(**arg, "-h" | "--help"))?;
            let with = |flag: &str| stored(command, &format!("{} {flag}", passed_on[0]));
            // The page for `-h` is stored only where it differs.
            with(flag).or(with("--help")).or(stored(command, flag)).or(stored(command, "--help"))
        }
        [] => None,
    }
}

fn stored(command: &str, args: &str) -> Option<&'static str> {
    let (_, pages) = PAGES.iter().find(|(name, _)| *name == command)?;
    let (_, from_page) = pages.split_once(&format!("=== {args}\n"))?;
    from_page.split("=== ").next()
}

/// The page with its headings, subcommands and options in bold, like the pages of the other commands.
pub fn painted(page: &str, paint: Paint) -> String {
    let mut text = String::new();
    let mut is_in_list = false;
    for line in page.lines() {
        let words = line.trim_start();
        let is_heading = words == line && line.ends_with(':');
        is_in_list = is_heading || (is_in_list && !line.is_empty());
        let strong = match words.split("  ").next() {
            Some(name) if is_in_list => name,
            _ if line.starts_with("Usage:") => "Usage:",
            _ => "",
        };
        text += &if strong.is_empty() { line.to_owned() } else { line.replacen(strong, &paint.strong(strong), 1) };
        text.push('\n');
    }
    text
}

#[cfg(test)]
mod tests {
    use clap::CommandFactory;

    use super::*;
    use crate::cli::Cli;

    #[test]
    fn every_command_that_passes_its_arguments_on_has_a_page() {
        let cli = Cli::command();
        let passing_on = cli.get_subcommands().filter(|command| command.is_disable_help_flag_set());
        let mut names: Vec<&str> = passing_on.map(clap::Command::get_name).collect();
        names.sort_unstable();
        assert_eq!(names, PAGES.map(|(name, _)| name));
    }

    #[test]
    fn what_only_looks_like_a_request_for_help_is_left_to_the_program() {
        for line in ["grade", "grade help", "grade help hw3", "grade hw3 -- --help", "sheet --title=-h", "check -h"] {
            assert_eq!(page(&line.split(' ').collect::<Vec<_>>()), None, "{line}");
        }
    }
}
