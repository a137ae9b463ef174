//! Reads a learner's source, above all for calls that reach around the simulated world.
//!
//! Time, threads and randomness inside a check belong to the course; code that takes them from the machine instead may
//! pass today and fail tomorrow. A scan of the text finds the usual ones and says what to use. It changes no verdict:
//! the checks notice a nondeterministic run anyway, and this note then names the likely cause.
//!
//! `statics` and `hash_impls` find what changes how the code has to be run. `lexer` makes the tokens that all of them
//! read, and `trees` groups those for `statics`.

use std::collections::BTreeSet;

mod hash_impls;
mod lexer;
mod statics;
mod trees;

pub use hash_impls::has_hand_written_hash;
pub use lexer::{Token, code, is_word, tokens};
pub use statics::has_changing_static;

/// How many lines a note names.
const NAMED_LINES: usize = 4;

/// What is wrong with a call.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Hazard {
    Waits,
    MonotonicClock,
    WallClock,
    Thread,
    Chance,
    Exit,
}

/// The kind of code, which decides what it can use instead.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Style {
    /// Tasks on tokio.
    Async,
    /// Handlers that get a context.
    Node,
    /// Functions with neither.
    Plain,
}

/// The full paths of what is not to be used. A path of one name means that name everywhere.
const RULES: &[(&[&str], Hazard)] = &[
    (&["std", "thread", "sleep"], Hazard::Waits),
    (&["std", "thread", "park_timeout"], Hazard::Waits),
    (&["std", "time", "Instant", "now"], Hazard::MonotonicClock),
    (&["std", "time", "SystemTime", "now"], Hazard::WallClock),
    (&["std", "thread", "spawn"], Hazard::Thread),
    (&["tokio", "task", "spawn_blocking"], Hazard::Thread),
    (&["rand", "rng"], Hazard::Chance),
    (&["rand", "random"], Hazard::Chance),
    (&["rand", "random_range"], Hazard::Chance),
    (&["rand", "random_bool"], Hazard::Chance),
    (&["rand", "thread_rng"], Hazard::Chance),
    (&["from_os_rng"], Hazard::Chance),
    (&["std", "process", "exit"], Hazard::Exit),
    (&["std", "process", "abort"], Hazard::Exit),
];

impl Hazard {
    fn what(self) -> &'static str {
        match self {
            Hazard::Waits => "waits in real time. It blocks the whole simulation, and no simulated time passes.",
            Hazard::MonotonicClock | Hazard::WallClock => "reads the machine's clock, not simulated time.",
            Hazard::Thread => "starts a thread outside the simulation, so no run can be repeated.",
            Hazard::Chance => "draws from the machine's randomness, so no run can be repeated.",
            Hazard::Exit => "ends the grading program together with yours.",
        }
    }

    fn instead(self, style: Style) -> &'static str {
        match (self, style) {
            (Hazard::Waits, Style::Async) => "Write `tokio::time::sleep(duration).await`.",
            (Hazard::Waits, Style::Node) => "Call `context.set_timer(timer, after_ms)`, and go on in `on_timer`.",
            (Hazard::Waits, Style::Plain) => "Take it out.",
            (Hazard::MonotonicClock | Hazard::WallClock, Style::Async) => "Write `tokio::time::Instant::now()`.",
            (Hazard::MonotonicClock, Style::Node) => "Write `context.elapsed_ms()`.",
            (Hazard::WallClock, Style::Node) => "Write `context.clock_ms()`.",
            (Hazard::MonotonicClock | Hazard::WallClock, Style::Plain) => "Use only times that the exercise hands you.",
            (Hazard::Thread, Style::Async) => "Write `tokio::spawn(async move { … })`.",
            (Hazard::Thread, Style::Node | Style::Plain) => "Do the work in place.",
            (Hazard::Chance, Style::Node) => "Draw from `context.random()`.",
            (Hazard::Chance, Style::Async | Style::Plain) => "Use only a generator that the exercise hands you.",
            (Hazard::Exit, Style::Async) => "Return an error instead.",
            (Hazard::Exit, Style::Node | Style::Plain) => "Return instead.",
        }
    }
}

impl Style {
    fn of(code: &[Token<'_>]) -> Style {
        let has = |word: &str| code.iter().any(|token| token.text == word);
        if has("async") {
            Style::Async
        } else if has("Context") {
            Style::Node
        } else {
            Style::Plain
        }
    }
}

/// Something that is not to be used, and the lines that use it.
struct Found {
    path: &'static [&'static str],
    hazard: Hazard,
    lines: BTreeSet<usize>,
}

/// One note for each such thing that `source` uses: its lines, what it does, and what to write instead.
pub fn notes(source: &str) -> Vec<String> {
    let code = without_tests(&tokens(source));
    let style = Style::of(&code);
    let note = |Found { path, hazard, lines }| {
        format!("{}: `{}` {} {}", line_list(&lines), path.join("::"), hazard.what(), hazard.instead(style))
    };
    find(&code).into_iter().map(note).collect()
}

/// The places in `source` that can make two runs of one schedule differ, such as ``line 3 (`rand::rng`)``.
pub fn causes_of_nondeterminism(source: &str) -> Vec<String> {
    let code = without_tests(&tokens(source));
    let calls = find(&code).into_iter().filter(|found| !matches!(found.hazard, Hazard::Waits | Hazard::Exit));
    calls.map(|found| format!("{} (`{}`)", line_list(&found.lines), found.path.join("::"))).collect()
}

/// Whether `source` calls something that waits in real time. Its checks may then take minutes.
pub fn blocks(source: &str) -> bool {
    find(&without_tests(&tokens(source))).iter().any(|found| found.hazard == Hazard::Waits)
}

fn find(code: &[Token<'_>]) -> Vec<Found> {
    let (uses, names) = split_uses(code);
    let mut found: Vec<Found> =
        RULES.iter().map(|&(path, hazard)| Found { path, hazard, lines: BTreeSet::new() }).collect();
    // A single word that is not called is a variable or a field, even if a function of that name is imported.
    for path in paths(&names).iter().filter(|path| path.segments.len() > 1 || path.is_called) {
        let meanings = resolve(&path.segments, &uses);
        if let Some(rule) = found.iter_mut().find(|rule| meanings.iter().any(|meaning| forbids(rule.path, meaning))) {
            rule.lines.insert(path.line);
        }
    }
    found.retain(|found| !found.lines.is_empty());
    found
}

/// Whether a path, written out in full, is what a rule names.
fn forbids(rule: &[&str], path: &[&str]) -> bool {
    if let [name] = rule { path.contains(name) } else { path.starts_with(rule) }
}

/// `line 3`, `lines 3, 7`, and so on, cut short if there are many.
pub fn line_list(lines: &BTreeSet<usize>) -> String {
    let numbers: Vec<String> = lines.iter().take(NAMED_LINES).map(usize::to_string).collect();
    let more = if lines.len() > NAMED_LINES { ", …" } else { "" };
    format!("{} {}{more}", if lines.len() == 1 { "line" } else { "lines" }, numbers.join(", "))
}

/// The code that a check compiles: without the learner's own tests.
fn without_tests<'s>(mut tokens: &[Token<'s>]) -> Vec<Token<'s>> {
    const OF_TESTS: [&[&str]; 4] = [
        &["#", "[", "cfg", "(", "test", ")"],
        &["#", "[", "cfg", "(", "all", "(", "test"],
        &["#", "[", "test", "]"],
        &["#", "[", "tokio", "::", "test"],
    ];
    let mut code = Vec::new();
    while let Some(first) = tokens.first() {
        if OF_TESTS.iter().any(|attribute| begins_with(tokens, attribute)) {
            tokens = &tokens[item_length(tokens)..];
        } else {
            code.push(*first);
            tokens = &tokens[1..];
        }
    }
    code
}

/// Whether these are the first tokens.
pub fn begins_with(tokens: &[Token<'_>], texts: &[&str]) -> bool {
    tokens.iter().take(texts.len()).map(|token| token.text).eq(texts.iter().copied())
}

/// How many tokens the first item or statement has, with its attributes.
pub fn item_length(tokens: &[Token<'_>]) -> usize {
    let mut depth = 0_usize;
    for (at, token) in tokens.iter().enumerate() {
        match (token.text, depth) {
            (";", 0) | ("}", 1) => return at + 1,
            // It was a field or an argument, and what is around it ends here.
            ("}" | ")" | "]", 0) => return at,
            ("{" | "(" | "[", _) => depth += 1,
            ("}" | ")" | "]", _) => depth -= 1,
            _ => {}
        }
    }
    tokens.len()
}

/// `use path as name`; a glob has no name.
struct Use<'s> {
    name: Option<&'s str>,
    path: Vec<&'s str>,
}

/// `a::b::c` somewhere in the code.
struct Path<'s> {
    segments: Vec<&'s str>,
    line: usize,
    /// Whether arguments follow its first word.
    is_called: bool,
}

/// What a path may mean, given what was imported.
fn resolve<'s>(path: &[&'s str], uses: &[Use<'s>]) -> Vec<Vec<&'s str>> {
    let named: Vec<&Use<'s>> = uses.iter().filter(|import| import.name == Some(path[0])).collect();
    if named.is_empty() {
        let globs = uses.iter().filter(|import| import.name.is_none());
        return globs.map(|glob| [&glob.path, path].concat()).chain([path.to_vec()]).collect();
    }
    named.into_iter().map(|import| [&import.path, &path[1..]].concat()).collect()
}

/// All paths of at least one word; not fields and methods, which belong to the expression before the dot.
fn paths<'s>(tokens: &[Token<'s>]) -> Vec<Path<'s>> {
    let mut paths: Vec<Path<'s>> = Vec::new();
    let mut before = "";
    let mut before_that = "";
    for (at, token) in tokens.iter().enumerate() {
        if is_word(token.text) && before == "::" && is_word(before_that) {
            paths.last_mut().expect("a path begins with a word").segments.push(token.text);
        } else if is_word(token.text) && (before != "." || before_that == ".") {
            let has_arguments = [&["("][..], &["::", "<"]].iter().any(|next| begins_with(&tokens[at + 1..], next));
            let is_called = has_arguments && before != "fn";
            paths.push(Path { segments: vec![token.text], line: token.line, is_called });
        } else if is_word(token.text) {
            // A method: it ends the path before it and begins none, but `::<T>` may follow.
            paths.push(Path { segments: vec!["."], line: token.line, is_called: false });
        }
        before_that = std::mem::replace(&mut before, token.text);
    }
    paths
}

/// Takes the `use` items out of the code.
fn split_uses<'s>(tokens: &[Token<'s>]) -> (Vec<Use<'s>>, Vec<Token<'s>>) {
    let mut uses = Vec::new();
    let mut rest = Vec::new();
    let mut at = 0;
    while at < tokens.len() {
        // `impl Trait + use<'a>` is the other use of the word.
        if tokens[at].text == "use" && tokens.get(at + 1).is_some_and(|next| next.text != "<") {
            at = use_tree(tokens, at + 1, &[], &mut uses) + 1;
        } else {
            rest.push(tokens[at]);
            at += 1;
        }
    }
    (uses, rest)
}

/// Reads `a::b::{c, d as e, f::*}` from `at` on; returns where it ends.
fn use_tree<'s>(tokens: &[Token<'s>], mut at: usize, prefix: &[&'s str], uses: &mut Vec<Use<'s>>) -> usize {
    let mut path = prefix.to_vec();
    let mut name = None;
    while let Some(token) = tokens.get(at) {
        match token.text {
            "{" => {
                at += 1;
                while tokens.get(at).is_some_and(|token| token.text != "}" && token.text != ";") {
                    at = use_tree(tokens, at, &path, uses);
                    at += usize::from(tokens.get(at).is_some_and(|token| token.text == ","));
                }
                return at + usize::from(tokens.get(at).is_some_and(|token| token.text == "}"));
            }
            "*" => {
                uses.push(Use { name: None, path });
                return at + 1;
            }
            "as" => name = tokens.get(at + 1).map(|token| token.text),
            "," | "}" | ";" => break,
            text if is_word(text) && name.is_none() => path.push(text),
            _ => {}
        }
        at += 1;
    }
    if path.last() == Some(&"self") {
        path.pop();
    }
    if let Some(last) = path.last().copied() {
        uses.push(Use { name: Some(name.unwrap_or(last)), path });
    }
    at
}

/// Whether a name is in snake_case. It can then be a part of a module's name, or of an address.
pub fn is_snake_case(name: &str) -> bool {
    let fits = |byte: u8| byte.is_ascii_lowercase() || byte.is_ascii_digit() || byte == b'_';
    !name.is_empty() && name.bytes().all(fits)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn found(source: &str) -> Vec<String> {
        notes(source).iter().map(|note| note.split('`').take(2).collect()).collect()
    }

    #[test]
    fn a_path_written_out_is_found_with_its_line() {
        assert_eq!(found("fn f() {\n    std::thread::sleep(d);\n}"), ["line 2: std::thread::sleep"]);
    }

    #[test]
    fn a_name_is_followed_to_its_import() {
        assert_eq!(found("use std::time::Instant;\nfn f() { Instant::now(); }"), ["line 2: std::time::Instant::now"]);
        assert_eq!(found("use std::time::Instant as T;\nfn f() { T::now(); }"), ["line 2: std::time::Instant::now"]);
        assert_eq!(found("use std::{thread, time::*};\nfn f() {\nthread::spawn(x);\nSystemTime::now(); }").len(), 2);
        assert_eq!(found("use std::thread::{self};\nfn f() { thread::sleep(d) }").len(), 1);
    }

    #[test]
    fn the_same_name_from_tokio_is_fine() {
        let source = "use tokio::time::{self, Instant, sleep};\nfn f() { Instant::now(); sleep(d); time::sleep(d); }";
        assert!(found(source).is_empty());
        assert!(
            found("fn f() { tokio::spawn(x); tokio::time::Instant::now(); self.spawn(x); world.sleep(d); }").is_empty()
        );
    }

    #[test]
    fn all_lines_of_one_call_make_one_note() {
        assert_eq!(notes("fn f() {\nrand::random();\nrand::random();\n}").len(), 1);
        assert!(notes("fn f() {\nrand::random();\nrand::random();\n}")[0].starts_with("lines 2, 3: `rand::random` "));
    }

    #[test]
    fn seeding_from_the_machine_is_found_whatever_the_generator() {
        assert_eq!(found("fn f() { Pcg64::from_os_rng(); }"), ["line 1: from_os_rng"]);
    }

    #[test]
    fn comments_and_strings_are_not_code() {
        let source = r####"
            // std::thread::sleep
            /* std::process::exit(0) /* nested */ std::thread::sleep */
            const A: &str = "std::thread::sleep \" std::thread::sleep";
            const B: &str = r#"std::thread::sleep " std"#;
            const C: char = '"';
            fn f<'a>(x: &'a str) -> char { '\'' }
        "####;
        assert!(found(source).is_empty(), "{:?}", found(source));
        assert_eq!(found(&format!("{source}\nfn g() {{ std::process::exit(1) }}")).len(), 1);
    }

    #[test]
    fn a_learners_own_tests_are_not_code() {
        let tests = "#[cfg(test)]\nmod tests {\nuse std::thread::sleep;\nfn t() { if x { sleep(d) } sleep(d) }\n}\n\
                     #[cfg(test)]\nuse std::time::Instant;\n\
                     #[tokio::test(start_paused = true)]\nasync fn u() { std::thread::sleep(d) }\n\
                     struct S { #[cfg(test)] seen: [u8; 2] }\n\
                     use tokio::time::{Instant, sleep};\nasync fn f() { sleep(d).await; Instant::now(); }\n";
        assert_eq!((found(tests), blocks(tests)), (vec![], false));
        let more = format!("{tests}#[cfg(not(test))]\nfn g() {{ std::thread::sleep(d) }}");
        assert_eq!((found(&more), blocks(&more)), (vec!["line 14: std::thread::sleep".to_owned()], true));
    }

    #[test]
    fn a_variable_or_a_type_is_no_call() {
        assert!(found("use rand::*;\nfn random(rng: R) { let random = rng; S { random } }").is_empty());
        assert!(found("fn f() -> std::time::Instant { tokio::time::Instant::now().into_std() }").is_empty());
        assert_eq!(found("use rand::*;\nfn f() { 0..random::<u8>() }"), ["line 2: rand::random"]);
    }

    #[test]
    fn only_what_waits_in_real_time_blocks() {
        assert!(blocks("use std::thread::sleep as nap;\nfn f() { nap(d) }"));
        assert!(!blocks("async fn f() { std::time::SystemTime::now(); tokio::time::sleep(d).await }"));
        assert!(!blocks("use std::thread::sleep; // sleep(d)"));
    }

    #[test]
    fn the_replacement_is_one_that_this_code_can_use() {
        let instead = |header: &str| notes(&format!("{header} {{ std::thread::sleep(d) }}")).concat();
        assert!(instead("async fn f()").ends_with("Write `tokio::time::sleep(duration).await`."));
        assert!(instead("fn f(context: &mut Context<'_, Self>)").contains("`context.set_timer("));
        assert!(instead("fn f()").ends_with("Take it out."));
    }

    #[test]
    fn every_note_fits_in_three_lines() {
        for header in ["async fn f()", "fn f(c: Context)", "fn f()"] {
            let calls: String = RULES.iter().map(|(path, _)| format!("{}();\n", path.join("::")).repeat(99)).collect();
            let notes = notes(&format!("{header} {{ {calls} }}"));
            assert_eq!(notes.len(), RULES.len());
            for note in notes {
                assert!(textwrap::wrap(&format!("note: {note}"), 78).len() <= 3, "{note}");
            }
        }
    }

    #[test]
    fn broken_source_is_no_reason_to_fall_over() {
        for source in [
            "use std::{",
            "\"",
            "r###\"",
            "/*",
            "'",
            "use",
            "b'",
            "'\\",
            "use a as",
            "x::",
            "é::ü",
            "#[test]",
            "#[test] }",
        ] {
            notes(source);
        }
    }

    /// `grade` scans what anybody hands in, outside the jail.
    #[test]
    fn code_that_nests_without_end_is_read_to_its_end() {
        for piece in ["(", "{ if ", "Vec<", "type A = (A, A);", "static ", "struct ", "impl ", "a::", ". "] {
            let source = format!("static A: Mutex<u8> = x; fn f() {{ rand::rng(); a {}", piece.repeat(2000));
            assert!(notes(&source).len() == 1 && has_changing_static(&source), "{piece}");
        }
    }

    #[test]
    fn nothing_is_found_in_any_of_our_solutions() {
        let entries = |folder| std::fs::read_dir(folder).into_iter().flatten().flatten().map(|entry| entry.path());
        let chapters = entries(testkit::root().join("solutions"));
        let files: Vec<_> =
            chapters.flat_map(|chapter| entries(chapter.join("src"))).filter(|it| it.is_file()).collect();
        assert!(files.len() > 10);
        for file in files {
            let source = std::fs::read_to_string(&file).expect("a solution is text");
            assert_eq!(notes(&source), [""; 0], "{}", file.display());
            assert!(!has_changing_static(&source) && !has_hand_written_hash(&source), "{}", file.display());
        }
    }

    #[test]
    fn code_has_its_literals_and_no_comments() {
        assert_eq!(code(" /// Why.\nf(\"a  // b\", /* c */ ' ')\n"), ["f", "(", "\"a  // b\"", ",", "' '", ")"]);
    }
}
