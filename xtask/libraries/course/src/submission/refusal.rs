//! Why `grade` would not compile code that cargo compiles.
//!
//! `grade` itself refuses only [`unsafe`](unsafe_code) and what is [too large](too_large). The rest follows from how it
//! compiles: without a manifest, an environment or any other file. There rustc reports it.

use std::fmt;
use std::path::Path;

use super::crates::{self, Change, Changed};
use super::modules::{is_skipped, join, parent};
use super::words::{Position, Words};
use super::{MaxSize, cfg, modules_on_disk};
use crate::source::Unit;
use crate::{Chapter, checkout};

/// Something in the files of an exercise that keeps it from being graded.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Refusal {
    what: String,
    path: String,
    position: Option<Position>,
    /// Why, and what to do.
    advice: String,
}

impl fmt::Display for Refusal {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Refusal { what, path, position, advice } = self;
        let position = position.map(|it| format!(":{}:{}", it.line, it.column)).unwrap_or_default();
        write!(out, "error: `grade` does not accept {what}\n --> {path}{position}\n\n{advice}")
    }
}

/// The first `unsafe` in a file. rustc is told to forbid it as well, but does not report some attributes
/// (`#[unsafe(naked)]`). Macros can't build the keyword from other words.
pub fn unsafe_code(path: &str, text: &str) -> Option<Refusal> {
    if !text.contains("unsafe") {
        return None;
    }
    let words = Words::of(text);
    let at = words.spans.iter().position(|span| text[span.clone()] == *"unsafe")?;
    let advice = "No exercise needs unsafe code, and unsafe code is not graded: it could bypass every guarantee about a \
                  run. Take it out, even where it is only an attribute.";
    Some(File { path, words }.refusal(at, "`unsafe`", advice))
}

/// What is said about an exercise beyond the limits, after the path of its file.
pub fn too_large(max: MaxSize) -> String {
    format!("is too large with its modules: at most {} modules and {} bytes in all are read.", max.modules, max.bytes)
}

/// The first reason why `grade` would not compile an exercise that cargo has compiled. `package` is the chapter whose manifest
/// cargo has read, if any.
pub fn find(root: &Path, unit: &Unit, package: Option<&Chapter>) -> Option<Refusal> {
    let text = std::fs::read_to_string(&unit.file).ok()?;
    let own_path = format!("{}.rs", unit.name);
    let modules = modules_on_disk(unit, &text, MaxSize::GRADED);
    let texts = Vec::from_iter([(&own_path, &text)].into_iter().chain(&modules.texts));
    let files = texts.iter().map(|(path, text)| File { path, words: cfg::compiled(text, &unit.name) });
    let files = Vec::from_iter(files);
    let refusal = if modules.is_too_large {
        let advice =
            format!("For `grade`, this exercise {} Take out what it does not need.", too_large(MaxSize::GRADED));
        Some(Refusal { what: "so much code".to_owned(), path: own_path.clone(), position: None, advice })
    } else {
        (texts.iter().find_map(|(path, text)| unsafe_code(path, text)))
            .or_else(|| files.iter().find_map(|file| unread(unit, file.path)))
            .or_else(|| modules.missing.clone().map(out_of_reach))
            .or_else(|| files.iter().find_map(|file| file.needs_the_machine(&files)))
            .or_else(|| changed_crate(root, package?, &files))
    };
    refusal.map(|it| Refusal { path: checkout::relative(root, &unit.file.with_file_name(&it.path)), ..it })
}

/// A file that `grade` does not open.
fn unread(unit: &Unit, path: &str) -> Option<Refusal> {
    let mut parts = Path::new(path).ancestors().filter(|part| !part.as_os_str().is_empty());
    let (what, advice) = if parts.any(|part| unit.file.with_file_name(part).is_symlink()) {
        ("a symbolic link", "`grade` follows no links. Put a copy of the file in its place.".to_owned())
    } else {
        let name = path.split('/').find(|name| is_skipped(name))?;
        ("this folder", format!("`grade` skips every folder called `{name}`. Give the module another name."))
    };
    Some(Refusal { what: what.to_owned(), path: path.to_owned(), position: None, advice })
}

fn out_of_reach((path, position): (String, Position)) -> Refusal {
    let advice = "`grade` reads only `.rs` files that are beside the exercise's file or in a folder below, and no \
                  `main.rs`. Move the module's file there, and declare it with a plain `mod NAME;`.";
    Refusal { what: "this module".to_owned(), path, position: Some(position), advice: advice.to_owned() }
}

fn changed_crate(root: &Path, chapter: &Chapter, files: &[File<'_>]) -> Option<Refusal> {
    let manifest = crates::manifest(chapter);
    let used = |Changed { name, how }: &Changed| {
        let (file, at) = files.iter().find_map(|file| Some((file, crates::first_use(&file.words, name)?)))?;
        let advice = match how {
            Change::Added => format!(
                "Your class is graded with only the crates that the chapter comes with, and `{name}` was added to \
                 {manifest}. Use the standard library, or write what you need in a module of your own."
            ),
            Change::Replaced => format!(
                "Your class is graded with the course's version of `{name}`, and {manifest} asks for another. Write \
                 `{name}.workspace = true` there, and adapt your code to that version."
            ),
            Change::Feature(feature) => format!(
                "Your class is graded without the features that {manifest} adds to `{name}`. Take `{feature}` out of \
                 that file. The compiler then shows whether your code needs it."
            ),
        };
        Some(file.refusal(at, &format!("the crate `{name}`"), &advice))
    };
    crates::changed(root, chapter).iter().find_map(used)
}

struct File<'t> {
    path: &'t str,
    words: Words<'t>,
}

impl File<'_> {
    fn refusal(&self, at: usize, what: &str, advice: &str) -> Refusal {
        let position = Some(self.words.position(at));
        Refusal { what: what.to_owned(), path: self.path.to_owned(), position, advice: advice.to_owned() }
    }

    /// The first place that needs a file, a variable or the system of the learner's machine.
    fn needs_the_machine(&self, files: &[File<'_>]) -> Option<Refusal> {
        let is_own_macro = |name: &str| files.iter().any(|file| file.words.has(&["macro_rules", "!", name]));
        let is_graded = |literal: &str| {
            let path = join(parent(self.path), literal.trim_matches('"'));
            files.iter().any(|file| Some(file.path) == path.as_deref())
        };
        let found = |at: usize| match &self.words.texts[at..] {
            [name @ ("include" | "include_str" | "include_bytes"), "!", "(" | "[" | "{", argument, ..]
                if !is_graded(argument) && !is_own_macro(name) =>
            {
                let advice = "`grade` compiles only the exercise's file and its modules, so it would not find the \
                              included file. Put its contents into your code, or make it a module.";
                Some(self.refusal(at, &format!("`{name}!`"), advice))
            }
            ["env", "!", "(" | "[" | "{", ..] if !is_own_macro("env") => {
                let advice = "`grade` compiles without cargo and without environment variables. Write the value into \
                              your code.";
                Some(self.refusal(at, "`env!`", advice))
            }
            ["std", "::", "os", "::", system @ ("windows" | "macos" | "darwin"), ..] => {
                let advice = "Your class is graded on Linux, which does not have this module. No exercise needs it.";
                Some(self.refusal(at, &format!("`std::os::{system}`"), advice))
            }
            _ => None,
        };
        (0..self.words.texts.len()).find_map(found)
    }
}

#[cfg(test)]
mod tests {
    use testkit::Scratch;

    use super::*;
    use crate::Context;
    use crate::source::Source;

    const MANIFEST: &str = "[dependencies]\nsmallvec = '1'\nrand.workspace = true\n";

    /// A copy with these files in the `src` of chapter 3, whose manifest has an added crate.
    fn copy(files: &[(&str, &str)]) -> Scratch {
        let scratch = Scratch::new("refusal");
        let graded_with = include_str!("../../../../../harness/runners/guest/even/Cargo.toml");
        scratch.write("harness/runners/guest/even/Cargo.toml", graded_with);
        scratch.write("exercises/ch03-messages/Cargo.toml", MANIFEST);
        files.iter().for_each(|(path, text)| scratch.write(format!("exercises/ch03-messages/src/{path}"), text));
        scratch
    }

    /// The subject and the place of the refusal of the exercise `a`.
    fn heading(copy: &Scratch) -> Option<String> {
        let course = Context::load().unwrap().course;
        let chapter = course.chapter("ch03").unwrap();
        let refusal = find(&copy.0, &Source::Exercises.unit(&copy.0, chapter, "a"), Some(chapter))?.to_string();
        let heading = refusal.strip_prefix("error: `grade` does not accept ").unwrap().split("\n\n").next()?;
        let without_column = heading.rsplit_once(':').map_or(heading, |(before, _)| before);
        Some(without_column.replace("\n --> exercises/ch03-messages/src/", " in "))
    }

    #[test]
    fn what_grade_can_not_compile_is_refused_with_its_place() {
        let large = format!("// {}", "x".repeat(256 << 10));
        for (text, told) in [
            ("\nuse smallvec::SmallVec;", "the crate `smallvec` in a.rs:2"),
            ("use crate::helper;", "the crate `smallvec` in lib.rs:2"),
            ("mod b;", "`include_str!` in a/b.rs:1"),
            ("const A: &str = std::env!(\"CARGO_PKG_NAME\");", "`env!` in a.rs:1"),
            ("#[cfg(test)] mod t { unsafe fn f() {} }", "`unsafe` in a.rs:1"),
            ("#[path = \"../b.rs\"] mod b;", "this module in a.rs:1"),
            ("#[cfg_attr(unix, path = \"a/b.rs\")] mod c;", "this module in a.rs:1"),
            ("mod target;", "this folder in a/target/mod.rs"),
            ("use std::os::windows::fs;", "`std::os::windows` in a.rs:1"),
            (&large, "so much code in a.rs"),
        ] {
            let others = [
                ("lib.rs", "pub mod a;\nfn helper() { smallvec::smallvec![1]; }"),
                ("a/b.rs", "include_str!(\"data.txt\")"),
                ("a/target/mod.rs", ""),
            ];
            assert_eq!(heading(&copy(&[&others[..], &[("a.rs", text)]].concat())).as_deref(), Some(told));
        }
    }

    #[test]
    fn what_grade_compiles_or_leaves_out_is_not_refused() {
        for text in [
            "use rand::Rng; // smallvec::SmallVec, env!(\"A\"), unsafe",
            "#[cfg(test)] mod t { use smallvec::SmallVec; const A: &str = include_str!(\"a.txt\"); }",
            "#[cfg(test)] #[path = \"../tests/t.rs\"] mod t;",
            "const OWN: &str = include_str!(\"a.rs\"); fn f(env: u8) -> bool { env != 1 }",
            "macro_rules! env { () => {} } env!();",
        ] {
            let others = ("lib.rs", "pub mod a; fn for_another_exercise() { smallvec::smallvec![1]; }");
            assert_eq!(heading(&copy(&[("a.rs", text), others])), None, "{text}");
        }
    }

    #[cfg(unix)]
    #[test]
    fn a_link_is_refused() {
        let copy = copy(&[("a.rs", "use crate::b;"), ("c.rs", "")]);
        std::os::unix::fs::symlink("c.rs", copy.0.join("exercises/ch03-messages/src/b.rs")).unwrap();
        assert_eq!(heading(&copy).as_deref(), Some("a symbolic link in b.rs"));
    }

    #[test]
    fn unsafe_is_found_as_a_word_of_the_language_only() {
        let line = |text| unsafe_code("a.rs", text).and_then(|refusal| Some(refusal.position?.line));
        assert_eq!(line("fn a() {}\n#[unsafe(naked)]\nextern \"C\" fn b() {}"), Some(2));
        assert_eq!(line("macro_rules! m { () => { unsafe { x() } } }"), Some(1));
        assert_eq!(line("/* a */ // unsafe\nfn unsafely() { let s = \"unsafe\"; let r#unsafe = 1; }"), None);
        assert_eq!(line("fn a() { \"never closed unsafe"), None);
        assert_eq!(line("\u{feff}#!\"\nunsafe fn a() {} // \""), Some(2), "rustc skips such a first line");
    }
}
