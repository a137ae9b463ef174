//! The three builds of all tests.
//!
//! Where `test` runs only a part of the first tier, it sets `FAULTLINES_UNOPTIMISED=1`, because optimising a chapter
//! takes longer than its few checks. Chapter 6 stays optimised, so that the longest runs of `or_set` are not mistaken
//! for a hang.
//!
//! Optimising the chapters is the largest cost of the tests, so it is done once, and only in the later tiers. Tests in
//! the checkout link whole chapters, not single exercises. Tests that need a copy of the course compile it with little
//! optimisation.

use build::compile::{self, Artifact};
use course::project::Project;
use course::{Chapter, Context};
use system::meter::Meter;
use system::{Failure, stdout};

use super::selection::Selection;

/// The packages that give no verdict of a check. They are built separately from those that do. Cargo gives a library
/// all features that any package in a build asks for. With the tools' features, the chapters would differ from those
/// that all later steps use, and be compiled twice.
const TOOLS: [&str; 27] = [
    "xtask",
    "bootstrap",
    "toolchain",
    "system",
    "command_line",
    "course",
    "build",
    "supervise",
    "show",
    "author",
    "update",
    "handout",
    "jail_proof",
    "class",
    "debugger",
    "play",
    "similarity",
    "book",
    "loopback",
    "real",
    "jail",
    "testkit",
    "fsync",
    "sheet",
    "spreadsheet",
    "gradebook",
    "problems",
];

/// The libraries that `real` brings into the build of the tools anyway. Their tests are built there too, because
/// optimising them would take far longer than running them. `simulation` is not among them: its tests make so many
/// runs that they need the optimised engine of the other build.
const LIBRARIES: [&str; 14] = [
    "sim",
    "check",
    "explore",
    "render",
    "runtime",
    "tell",
    "worlds",
    "exercise",
    "steering",
    "grade",
    "harness",
    "search",
    "store",
    "shared_log",
];

/// The packages of the second build of tests.
fn tools_and_libraries() -> Vec<&'static str> {
    TOOLS.into_iter().chain(LIBRARIES).collect()
}

/// The chapters that have exercises.
fn written(context: &Context) -> impl Iterator<Item = &Chapter> {
    context.course.chapters.iter().filter(|chapter| !chapter.exercises.is_empty())
}

/// Cargo's arguments for each build of tests.
fn builds(context: &Context, selection: &Selection) -> Vec<Vec<String>> {
    let chapters = Vec::from_iter(written(context).map(|chapter| chapter.id.as_str()));
    let of_graders = graders(context, selection, &chapters);
    [Some(of_graders), Some(tools(selection)), unit_tests(&chapters, selection)].into_iter().flatten().collect()
}

/// Cargo's arguments for the examples in the documentation, which link what [`builds`] have made.
pub(super) fn examples(context: &Context, selection: &Selection) -> [Vec<String>; 2] {
    [graders(context, selection, &[]), tools(selection)]
}

/// The build of the crates that grade, without the tests of some. It makes the chapters as all later steps link them.
fn graders(context: &Context, selection: &Selection, without: &[&str]) -> Vec<String> {
    // What a learner has not solved yet fails by design.
    let stubs = written(context).map(|chapter| format!("{}-exercises", chapter.id));
    let repeated = written(context).filter(|it| only_grades(context, it)).map(|it| format!("{}-solutions", it.id));
    let built_apart = tools_and_libraries().into_iter().chain(without.iter().copied()).map(str::to_owned);
    let others = stubs.chain(repeated).chain(selection.left_out.clone()).chain(built_apart);
    let others: String = others.map(|name| format!(" --exclude {name}")).collect();
    let profile = if selection.optimises_chapters() { Vec::new() } else { compile::unoptimised(context) };
    [words(&format!("test {}{others}", whole_course(context))), profile].concat()
}

fn tools(selection: &Selection) -> Vec<String> {
    let profile = compile::for_packages(LIBRARIES.into_iter().chain(["tokio", "ch07"]), &["opt-level=0"]);
    let tools = Vec::from_iter(tools_and_libraries().into_iter().filter(|name| selection.has(name)));
    [words(&format!("test -p {}", tools.join(" -p "))), profile].concat()
}

/// The build of the chapters' own tests; `None` if none is selected. Optimising them would take several times as long as
/// running them.
fn unit_tests(chapters: &[&str], selection: &Selection) -> Option<Vec<String>> {
    let selected = Vec::from_iter(chapters.iter().copied().filter(|name| selection.has(name)));
    let profile = compile::for_packages(selected.iter().copied(), &["opt-level=0"]);
    (!selected.is_empty()).then(|| [words(&format!("test --lib -p {}", selected.join(" -p "))), profile].concat())
}

/// Cargo's arguments for all packages but the learner's projects, which may be half-written.
pub(super) fn whole_course(context: &Context) -> String {
    let projects = Project::all(&context.root);
    projects.iter().fold("--workspace".to_owned(), |line, project| format!("{line} --exclude {}", project.name))
}

/// Whether the only test of a chapter's solutions is the one that runs their checks, which `prove` does too.
fn only_grades(context: &Context, chapter: &Chapter) -> bool {
    let tests = std::fs::read_dir(context.root.join("solutions").join(&chapter.dir).join("tests"));
    tests.into_iter().flatten().flatten().all(|test| test.file_name() == "grade.rs")
}

/// Whether this test program only does what `prove` does. That of one chapter shows that `cargo test` grades at all.
pub(super) fn is_repeated(made: &Artifact) -> bool {
    made.target.name == "grade" && !made.package_id.contains("ch02-solutions")
}

/// Builds the tests, and returns all that is built with them, or `None` if they don't compile. A warning is no failure.
pub(super) fn build_tests(context: &Context, selection: &Selection) -> Result<Option<Vec<Artifact>>, Failure> {
    let mut built = Vec::new();
    for args in builds(context, selection) {
        let output = compile::cargo(context, &Meter::new(), "", &[args, words("--no-run")].concat(), &[])?;
        if !output.success {
            stdout::print(&format!("{}\n", output.failure(&context.root, "The tests do not compile")));
            return Ok(None);
        }
        built.extend(output.artifacts);
    }
    Ok(Some(built))
}

/// The arguments in a command line that has no quotes.
pub(super) fn words(line: &str) -> Vec<String> {
    line.split(' ').map(str::to_owned).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_package_that_has_tests_is_in_one_build() {
        let context = Context::load().unwrap();
        let mut cargo = compile::command(&context, &Meter::silent());
        let output = cargo.args(["metadata", "--no-deps", "--format-version", "1"]).output().unwrap();
        let workspace: serde_json::Value = serde_json::from_slice(&output.stdout).unwrap();
        let [all_but, tools, chapters] = builds(&context, &Selection::default()).try_into().unwrap();
        for package in workspace["packages"].as_array().unwrap() {
            let name = package["name"].as_str().unwrap().to_owned();
            let mut targets = package["targets"].as_array().unwrap().iter();
            if targets.any(|target| target["test"] == true && target["name"] != "grade")
                && !name.ends_with("-exercises")
                && Project::all(&context.root).iter().all(|project| project.name != name)
            {
                let names = |args: &[String]| args.contains(&name);
                let is_built = [!names(&all_but), names(&tools), names(&chapters)];
                assert_eq!(is_built.iter().filter(|it| **it).count(), 1, "{name}");
            }
        }
    }
}
