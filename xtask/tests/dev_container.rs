//! The dev container, as far as it can be tested without starting it.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;

use clap::Parser;
use course::version::{File, Version};
use course::{Context, playable};
use serde::Deserialize;
use xtask::cli::{Cli, Command};

const FILE: &str = ".devcontainer/devcontainer.json";

/// The fields of the specification that we use. A misspelled one is refused.
#[derive(Deserialize)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
#[expect(dead_code, reason = "of some fields only the name and the type are tested")]
struct Container {
    name: String,
    build: Build,
    remote_user: String,
    init: bool,
    update_content_command: String,
    forward_ports: BTreeSet<u16>,
    ports_attributes: BTreeMap<u16, Port>,
    customizations: serde_json::Value,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Build {
    dockerfile: String,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Port {
    /// The command that serves at the port.
    label: String,
}

fn read(path: &str) -> String {
    fs::read_to_string(Context::load().unwrap().root.join(path)).unwrap()
}

fn container() -> Container {
    serde_json::from_str(&read(FILE)).unwrap()
}

/// One of our commands, which has to work without solutions.
fn command(line: &str) -> Command {
    let words = line.strip_prefix("cargo ").unwrap_or_else(|| panic!("not one of ours: {line}")).split(' ');
    let command = Cli::try_parse_from(words).unwrap_or_else(|error| panic!("{line}: {error}")).command;
    assert!(!command.needs_solutions(), "{line}");
    command
}

#[test]
fn the_first_build_has_only_commands_that_succeed_in_a_new_handout() {
    let build = container().update_content_command;
    let ours = build.strip_prefix("cargo fetch --locked && ").expect("the crates come first");
    // `check` exits with 1 while there is work to do, and the container would count as broken.
    assert!(matches!(command(ours), Command::List(_)), "{ours}");
}

#[test]
fn both_files_of_settings_give_rust_analyzer_its_own_build_folder_and_one_crate_to_check() {
    let settings = read(".vscode/settings.json");
    let without_comments: String = settings.lines().filter(|line| !line.trim_start().starts_with("//")).collect();
    let of_code: serde_json::Value = serde_json::from_str(&without_comments).unwrap();
    let of_others: toml::Table = read("rust-analyzer.toml").parse().unwrap();
    for (table, key, value) in [("cargo", "targetDir", true), ("check", "workspace", false)] {
        assert_eq!(of_code[format!("rust-analyzer.{table}.{key}")], value);
        assert_eq!(of_others[table][key].as_bool(), Some(value));
    }
    let macros = serde_json::to_value(&of_others["cargo"]["buildScripts"]["overrideCommand"]).unwrap();
    assert_eq!(macros, of_code["rust-analyzer.cargo.buildScripts.overrideCommand"]);
}

#[test]
fn each_forwarded_port_has_a_command_that_serves_there_and_the_guide_names_it() {
    let container = container();
    let guide = read("docs/install.md");
    assert!(container.forward_ports.iter().eq(container.ports_attributes.keys()));
    assert_eq!(container.forward_ports.len(), 2);
    for (port, Port { label }) in &container.ports_attributes {
        assert!(label.ends_with(&format!(" --port {port}")) && guide.contains(label), "{label}");
        match command(label) {
            Command::Book(_) => {}
            Command::Play(passed) => {
                assert!(playable::has_nodes(&Context::load().unwrap(), &passed.args[0].to_string_lossy()), "{label}");
            }
            _ => panic!("{label} serves nothing"),
        }
    }
}

#[test]
fn students_get_it_with_the_files_that_its_commands_need() {
    let Container { build, remote_user, .. } = container();
    let dockerfile = format!(".devcontainer/{}", build.dockerfile);
    assert!(read(&dockerfile).trim_end().ends_with(&remote_user), "the image has no such user");
    let paths = [FILE, &dockerfile, "Cargo.lock", ".cargo/config.toml"];
    let course: Version = paths.iter().map(|path| ((*path).to_owned(), File::new(read(path)))).collect();
    let copy = handout::cut(&course);
    assert_eq!(paths.map(|path| copy.contains_key(path)), [true; 4]);
}
