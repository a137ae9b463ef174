//! The lint and the format of all JavaScript in the checkout.

use std::process::Command;

use testkit::js_tools::installed;
use testkit::{Scratch, skip};

/// Returns whether Node.js succeeds, and what it has printed.
fn run(node: &mut Command) -> (bool, String) {
    let Ok(output) = node.current_dir(testkit::root()).output() else { skip("node on the PATH", "install Node.js") };
    (output.status.success(), String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned())
}

fn lint(paths: &[&str]) -> (bool, String) {
    let options = ["--config", ".ci/js/oxlintrc.json", "--format", "unix"];
    run(Command::new("node").arg(installed("oxlint/bin/oxlint")).args(options).args(paths))
}

fn format(arguments: &[&str]) -> (bool, String) {
    installed("@dprint/typescript/plugin.wasm");
    run(Command::new("node").arg(".ci/js/format.cjs").args(arguments))
}

#[test]
#[ignore = "needs dprint"]
fn the_javascript_of_the_course_is_formatted() {
    let (passes, printed) = format(&["--check"]);
    assert!(passes, "{printed}");
}

#[test]
#[ignore = "needs dprint"]
fn an_unformatted_script_fails_until_it_is_formatted() {
    let folder = Scratch::new("format");
    folder.write("one.js", "const  here=1\n");
    let file = folder.0.join("one.js").display().to_string();
    let (passes, printed) = format(&["--check", &file]);
    assert!(!passes && printed.contains("one.js") && printed.contains("node .ci/js/format.cjs"), "{printed}");
    assert!(format(&[&file]).0 && format(&["--check", &file]).0);
}

#[test]
#[ignore = "needs oxlint"]
fn the_linter_finds_nothing_in_the_javascript_of_the_course() {
    let (passes, printed) = lint(&["--ignore-pattern", "lessons/book", "harness", "lessons", "xtask"]);
    assert!(passes, "{printed}\nA global that plain scripts share has to be named in .ci/js/oxlintrc.json.");
}

#[test]
#[ignore = "needs oxlint"]
fn the_linter_finds_an_undefined_name_and_an_import_that_is_not_exported() {
    let folder = Scratch::new("lint");
    folder.write("one.js", "export const here = 1;\n");
    folder.write("two.js", "import { gone } from \"./one.js\";\nInspector.load(gone, misspelt);\n");
    let (passes, printed) = lint(&[&folder.0.to_string_lossy()]);
    assert!(!passes && printed.contains("misspelt") && printed.contains("gone"), "{printed}");
    assert!(!printed.contains("Inspector"), "{printed}");
}
