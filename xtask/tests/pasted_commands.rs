//! Every command in a page, a doc comment or a message works when it is pasted into zsh, bash or PowerShell.
//!
//! A command that needs one of them has to name it: a block in its fence and in the paragraph before it, and any other
//! command in its paragraph or message. A path that is known only at run time is quoted by `system::shell`.
//!
//! The pages also name only commands and flags that the course has.

use std::fs;
use std::path::Path;

use clap::CommandFactory;
use course::checkout::relative;
use pulldown_cmark::{CodeBlockKind, Event, Options, Parser, Tag, TagEnd};
use ra_ap_rustc_lexer::{FrontmatterAllowed, LiteralKind, TokenKind, tokenize};
use xtask::cli::Cli;

/// Outside a block of shell code, a command is known by its first word.
const PROGRAMS: &str =
    "cargo faultlines git gh rustup rust-gdb redis-cli redis-benchmark python3 docker tar cd cp mkdir";

/// PowerShell on Windows has none of these.
const UNIX_PROGRAMS: &str = "export unset source env printf grep sed touch chmod";

const SHELLS: [&str; 3] = ["bash", "zsh", "powershell"];

/// Folders with what is built, what learners write, and what tests feed to the course.
const SKIPPED_FOLDERS: [&str; 6] = ["target", "lessons/book", "node_modules", "exercises", "projects", "snapshots"];

fn is_among(names: &str, word: &str) -> bool {
    names.split(' ').any(|name| name == word)
}

fn is_assignment(word: &str) -> bool {
    word.split_once('=').is_some_and(|(name, _)| name.chars().all(|c| c.is_ascii_uppercase() || c == '_'))
}

/// The words of a command, with their quotes.
fn words(command: &str) -> impl Iterator<Item = &str> {
    let mut open_quote = None;
    let ends_a_word = move |c: char| {
        match open_quote {
            None if c == '"' || c == '\'' => open_quote = Some(c),
            Some(quote) if c == quote => open_quote = None,
            _ => {}
        }
        c == ' ' && open_quote.is_none()
    };
    command.trim().split(ends_a_word)
}

/// Whether all three shells hand this word to the program as it stands, apart from its quotes.
fn is_portable_word(word: &str) -> bool {
    let inside = |quote: char| word.strip_prefix(quote)?.strip_suffix(quote);
    if let Some(text) = inside('"') {
        return !text.contains(['$', '`', '!', '\\', '"']);
    }
    if let Some(text) = inside('\'') {
        // Windows PowerShell drops the double quotes inside an argument.
        return !text.contains(['\'', '"']);
    }
    // PowerShell splits `-Dname.value` at the dot.
    let is_split = word.starts_with('-') && !word.starts_with("--") && word.contains('.');
    // An empty word is a gap, after which a description follows.
    let begins_well = !word.is_empty() && !word.starts_with(['#', '@', '=']);
    begins_well && !is_split && word.chars().all(|c| c.is_alphanumeric() || "-_./:+=@#…".contains(c))
}

fn is_portable(command: &str) -> bool {
    let program = words(command).next().unwrap_or_default();
    // PowerShell expands no pattern for a program, but its own `cp` does.
    let command = if program == "cp" { command.replace('*', "") } else { command.to_owned() };
    let begins_well = !is_assignment(program) && !is_among(UNIX_PROGRAMS, program);
    begins_well && words(&command).all(|word| word == ">" || is_portable_word(word))
}

fn is_command(text: &str) -> bool {
    let mut rest = words(text).skip_while(|word| is_assignment(word));
    let is_program = |word| is_among(PROGRAMS, word) || is_among(UNIX_PROGRAMS, word);
    rest.next().is_some_and(is_program) && rest.next().is_some()
}

fn names(text: &str, shell: &str) -> bool {
    text.to_lowercase().split(|c: char| !c.is_alphanumeric()).any(|word| word == shell)
}

/// Those of the candidates that are commands and may fail, unless the text around them names a shell.
fn unportable<'a>(candidates: impl Iterator<Item = &'a str>, around: &str) -> Vec<String> {
    if SHELLS.iter().any(|shell| names(around, shell)) {
        return Vec::new();
    }
    candidates.filter(|text| is_command(text) && !is_portable(text)).map(str::to_owned).collect()
}

/// A message has its commands in backticks, on an indented line, or after a label.
fn in_message(text: &str) -> Vec<String> {
    let in_backticks = text.split('`').skip(1).step_by(2);
    // A synopsis shows a grammar, and nobody pastes it.
    let paragraphs = text.split("\n\n").filter(|it| !it.contains("Usage:") && !it.contains("[OPTIONS]"));
    let lines = paragraphs.flat_map(str::lines).filter(|line| !line.contains('`'));
    let bare = lines.flat_map(|line| {
        let is_set_off = line.starts_with(' ') || line.starts_with("cargo xtask ");
        let after_labels = line.match_indices(": ").map(|(at, _)| &line[at + 1..]);
        is_set_off.then_some(line).into_iter().chain(after_labels)
    });
    unportable(in_backticks.chain(bare).map(str::trim), text)
}

fn in_block(language: &str, code: &str, paragraph_before: &str) -> Vec<String> {
    let lines = code.lines().filter(|line| !line.trim().is_empty());
    match language {
        shell if SHELLS.contains(&shell) && !names(paragraph_before, shell) => lines.map(str::to_owned).collect(),
        // Even in a block for bash, a comment fails for whoever has zsh.
        "bash" | "zsh" => {
            lines.filter(|line| words(line).any(|word| word.starts_with('#'))).map(str::to_owned).collect()
        }
        "sh" | "shell" | "console" => lines.filter(|line| !is_portable(line)).map(str::to_owned).collect(),
        "text" | "" => {
            let with_prompt = lines.filter(|line| line.strip_prefix("$ ").is_some_and(is_command));
            let indented = format!(" {}", code.replace('\n', "\n "));
            with_prompt.map(str::to_owned).chain(in_message(&indented)).collect()
        }
        _ => Vec::new(),
    }
}

fn in_markdown(page: &str) -> Vec<String> {
    let mut found = Vec::new();
    let mut events = Parser::new_ext(page, Options::ENABLE_TABLES);
    let mut spans = Vec::new();
    let mut prose = String::new();
    let mut paragraph_before = String::new();
    while let Some(event) = events.next() {
        match event {
            Event::Start(Tag::CodeBlock(kind)) => {
                let language = if let CodeBlockKind::Fenced(language) = &kind { language.as_ref() } else { "" };
                let texts = events.by_ref().map_while(|it| if let Event::Text(text) = it { Some(text) } else { None });
                let code: String = texts.map(|text| text.into_string()).collect();
                found.extend(in_block(language, &code, &paragraph_before));
            }
            Event::Code(span) => spans.push(span),
            Event::Text(text) => prose += &format!("{text} "),
            Event::End(
                TagEnd::Paragraph | TagEnd::Item | TagEnd::TableRow | TagEnd::TableHead | TagEnd::Heading(_),
            ) => {
                found.extend(unportable(spans.iter().map(AsRef::as_ref), &prose));
                spans.clear();
                paragraph_before = std::mem::take(&mut prose);
            }
            _ => {}
        }
    }
    found
}

/// The text with `X` for each value that a format string or a template leaves open.
fn filled_in(text: &str, opening: &str) -> String {
    let mut parts = text.split(opening);
    let start = parts.next().unwrap_or_default().to_owned();
    parts.fold(start, |text, part| text + "X" + part.split_once('}').map_or(part, |(_, rest)| rest))
}

/// What a string literal prints.
fn printed(literal: &str) -> String {
    let mut lines = literal[1..literal.len() - 1].split("\\\n");
    let start = lines.next().unwrap_or_default().to_owned();
    let joined = lines.fold(start, |text, line| text + line.trim_start());
    let unescaped = joined.split(r"\\").map(|part| part.replace(r"\n", "\n").replace("\\\"", "\""));
    filled_in(&Vec::from_iter(unescaped).join("\\"), "{")
}

fn in_rust(source: &str) -> Vec<String> {
    let mut found = Vec::new();
    let mut docs = String::new();
    let mut rest = source;
    for token in tokenize(source, FrontmatterAllowed::No) {
        let text;
        (text, rest) = rest.split_at(token.len as usize);
        match token.kind {
            TokenKind::LineComment { doc_style: Some(_) } => docs += &format!("{}\n", &text[3..]),
            TokenKind::Whitespace => {}
            TokenKind::Literal { kind: LiteralKind::Str { terminated: true }, .. } => {
                let message = printed(text);
                found.extend(if message.contains("```") { in_markdown(&message) } else { in_message(&message) });
            }
            _ if !docs.is_empty() => found.extend(in_markdown(&std::mem::take(&mut docs))),
            _ => {}
        }
    }
    found.extend(in_markdown(&docs));
    found
}

/// Hints and the guides of syllabuses are Markdown in the strings of a TOML file.
fn in_toml(value: &toml::Value) -> Vec<String> {
    match value {
        toml::Value::String(text) => in_markdown(text),
        toml::Value::Array(values) => values.iter().flat_map(in_toml).collect(),
        toml::Value::Table(table) => table.values().flat_map(in_toml).collect(),
        _ => Vec::new(),
    }
}

fn in_file(path: &str, text: &str) -> Vec<String> {
    // The strings of the command's tests are inputs and pieces of output.
    let is_test = path.starts_with("xtask/") && (path.contains("/tests/") || path.ends_with("/tests.rs"));
    match path.rsplit('.').next() {
        Some("md") => in_markdown(text),
        _ if is_test || path.contains("/specimens/") => Vec::new(),
        _ if !["cargo ", "git ", "faultlines ", "redis-"].iter().any(|program| text.contains(program)) => Vec::new(),
        Some("rs") if path.starts_with("xtask/") => in_rust(text.split("mod tests {").next().unwrap_or_default()),
        Some("rs") => in_rust(text),
        Some("toml") => toml::from_str(text).as_ref().map(in_toml).unwrap_or_default(),
        Some("js") => text.lines().flat_map(|line| in_message(&filled_in(&line.replace("\\`", "``"), "${"))).collect(),
        Some("txt") if path.contains("/help/") => in_message(text),
        _ => Vec::new(),
    }
}

/// The paths of the files in a folder, from the root of the course.
fn files(folder: &Path) -> Vec<String> {
    let entries = fs::read_dir(folder).expect("a folder of the course can be read").flatten();
    let paths = entries.flat_map(|entry| {
        let name = entry.file_name().to_string_lossy().into_owned();
        match entry.file_type() {
            _ if name.starts_with('.') || SKIPPED_FOLDERS.iter().any(|it| entry.path().ends_with(it)) => Vec::new(),
            Ok(kind) if kind.is_dir() => files(&entry.path()),
            _ => vec![relative(testkit::root(), &entry.path())],
        }
    });
    paths.collect()
}

#[test]
fn every_command_can_be_pasted_into_any_shell_or_names_its_own() {
    let paths = files(testkit::root());
    assert!(paths.iter().any(|path| path == "docs/commands.md"));
    let mut found = Vec::new();
    for path in &paths {
        let text = fs::read_to_string(testkit::root().join(path)).unwrap_or_default().replace("\r\n", "\n");
        found.extend(in_file(path, &text).into_iter().map(|command| format!("{path}: {command}")));
    }
    assert!(
        found.is_empty(),
        "These commands may fail in zsh, bash or PowerShell. Move a comment into the text, put an argument in double \
         quotes, set a variable with `cargo --config \"env.NAME='1'\"`, or name the shell:\n{}",
        found.join("\n")
    );
}

/// A command in each kind of place where one is read, as the path and the text of a file.
fn in_each_place(command: &str) -> [(&'static str, String); 8] {
    let escaped = command.replace('\\', r"\\").replace('"', "\\\"");
    [
        ("a.md", format!("- Run:\n\n  ```sh\n  {command}\n  ```\n")),
        ("a.md", format!("```text\n{command}\n```\n")),
        ("a.md", format!("| Command |\n|---|\n| `{}` |\n", command.replace('|', r"\|"))),
        ("a.rs", format!("/// Run `{command}`.\nfn f() {{}}")),
        ("a.rs", format!("const A: &str = \"Run this:\\n  \\\n    {escaped}\\n\";")),
        ("a.rs", format!("const A: &str = \"again: {escaped}\";")),
        ("a.toml", format!("[[stage]]\nhints = [\"Run `{escaped}`.\"]")),
        ("a.js", format!("show(`{command}`);")),
    ]
}

#[test]
fn what_the_shells_read_alike_is_accepted() {
    for command in [
        "cargo xtask replay raft/it_holds@1.38000232.4-6_8.997b872d.v0_1",
        "cargo xtask lesson ch01#flaky_rpc",
        "cargo xtask sheet --seed 2:week-3 --title \"Week #3 (a, b)\" > out.txt",
        "cargo --config \"env.NAME='1'\" test -- --nocapture",
        "redis-cli append greeting ', world'",
    ] {
        for (path, text) in in_each_place(command) {
            assert_eq!(in_file(path, &text), [""; 0], "{text}");
        }
    }
}

#[test]
fn what_one_shell_reads_differently_is_rejected_wherever_it_stands() {
    let words = r#"<ID> *.rs a? [FILE] ~/a a\b a,b @a =a a|b a;b $(pwd) "$HOME" "a!" '"a"' 'a'/b "open -Da.b"#;
    let endings = words.split(' ').chain(["# why", "&& git pull", "(stage 1)", "  a description"]);
    let commands = endings.map(|ending| format!("cargo xtask check {ending}"));
    for command in commands.chain(["NAME=1 cargo test", "printf a | redis-cli"].map(str::to_owned)) {
        for (path, text) in in_each_place(&command) {
            assert_eq!(in_file(path, &text), [command.as_str()], "{text}");
        }
    }
    for block in ["sh\n# why", "sh\nexport A=1", "sh\nls \\", "sh\nls {a}", "console\n$ ls", "text\n$ git pull"] {
        assert_eq!(in_markdown(&format!("```{block}\n```")).len(), 1, "{block}");
    }
}

#[test]
fn a_command_for_one_shell_is_accepted_only_if_its_reader_sees_which() {
    let block = |before: &str, language: &str| in_markdown(&format!("{before}\n\n```{language}\nA=1 cargo test\n```"));
    assert!(block("In bash or zsh:", "bash").is_empty());
    assert!(!block("Run:", "bash").is_empty() && !block("In bash:", "sh").is_empty());
    assert!(!in_markdown("In bash or zsh:\n\n```bash\ncargo test # why\n```").is_empty());
    assert!(in_markdown("In bash, run `A=1 cargo test`.").is_empty());
    assert!(!in_markdown("We like bash.\n\nRun `A=1 cargo test`.").is_empty());
    assert!(in_message("In bash:\n  A=1 cargo test").is_empty());
}

/// The text of each code span of a page, and each line of its code blocks.
fn code_in(page: &str) -> Vec<String> {
    let mut found = Vec::new();
    let mut is_in_block = false;
    for event in Parser::new_ext(page, Options::ENABLE_TABLES) {
        match event {
            Event::Start(Tag::CodeBlock(_)) => is_in_block = true,
            Event::End(TagEnd::CodeBlock) => is_in_block = false,
            Event::Text(code) if is_in_block => found.extend(code.lines().map(str::to_owned)),
            Event::Code(span) => found.push(span.into_string()),
            _ => {}
        }
    }
    found
}

/// The long flags of a command; `None` if there is no such command.
fn flags_of(cli: &clap::Command, name: &str) -> Option<Vec<String>> {
    let arguments = cli.find_subcommand(name)?.get_arguments();
    let mut flags: Vec<_> = arguments.filter_map(clap::Arg::get_long).map(|long| format!("--{long}")).collect();
    // A program of its own parses its arguments itself, and its help is stored.
    let help = fs::read_to_string(testkit::root().join(format!("xtask/src/help/{name}.txt"))).unwrap_or_default();
    let options = help.lines().map(str::trim).filter(|line| line.starts_with('-'));
    flags.extend(options.filter_map(|line| line.split(' ').find(|word| word.starts_with("--"))).map(str::to_owned));
    Some(flags)
}

/// The first command or flag in this code that the course does not have. Prose often leaves out `cargo xtask`.
fn unknown_word<'a>(cli: &clap::Command, code: &'a str) -> Option<&'a str> {
    let line = ["cargo xtask ", "faultlines "].iter().find_map(|program| code.trim().strip_prefix(program));
    // A gap or a shell's operator ends the command, and what follows `--` is passed on.
    let mut words = words(line.unwrap_or(code)).take_while(|word| !["", "--", "|", "&&"].contains(word));
    let name = words.next()?;
    let Some(flags) = flags_of(cli, name) else {
        // `init` is the launcher's own command, and a word in capitals is a placeholder.
        let is_a_name = name != "init" && name.chars().all(|letter| letter.is_ascii_lowercase());
        return (line.is_some() && is_a_name).then_some(name);
    };
    let mut named = words.filter(|word| word.starts_with("--")).filter_map(|word| word.split('=').next());
    named.find(|flag| !flags.iter().any(|known| known == flag))
}

/// The command line, with its global flags in each command.
fn built_cli() -> clap::Command {
    let mut cli = Cli::command();
    cli.build();
    cli
}

#[test]
fn the_pages_name_only_commands_and_flags_that_exist() {
    let cli = built_cli();
    let is_about_the_past = |path: &str| path == "CHANGELOG.md" || path.starts_with("xtask/tests/released/");
    let mut found = Vec::new();
    for path in files(testkit::root()).iter().filter(|path| path.ends_with(".md") && !is_about_the_past(path)) {
        let page = fs::read_to_string(testkit::root().join(path)).expect("a page can be read");
        for code in code_in(&page) {
            found.extend(unknown_word(&cli, &code).map(|word| format!("{path}: `{word}` in `{code}`")));
        }
    }
    assert!(found.is_empty(), "The course has no such command or flag:\n{}", found.join("\n"));
}

#[test]
fn an_unknown_command_or_flag_is_found_with_or_without_its_program() {
    let cli = built_cli();
    for (code, unknown) in [
        ("cargo xtask check raft --deep --seed=7 --root course", None),
        ("faultlines init course", None),
        ("grade merge results --json", None),
        ("git fetch --unshallow", None),
        ("cargo xtask verify raft", Some("verify")),
        ("faultlines check --anyway", Some("--anyway")),
        ("grade submissions --deeper", Some("--deeper")),
    ] {
        assert_eq!(unknown_word(&cli, code), unknown, "{code}");
    }
    assert_eq!(code_in("Run `a`, not b:\n\n```sh\nc\nd\n```"), ["a", "c", "d"]);
}
