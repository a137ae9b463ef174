use course::samples::staged;
use testkit::Scratch;

use super::*;
use crate::typeset::render;

const CONTRACT: &str = "\
use harness::Disk;
use crate::second::Receipt;

/// The longest wait.
pub const WAIT_MS: u64 = 1_200;

// ANCHOR: client
/// A client ([Gray][paper]). It has a [`Disk`], gets a [`Receipt`], and [calls](Self::call) within [`WAIT_MS`].
///
/// # Limits
///
/// See [`Policy::deadline_ms`] and bytes [0].
///
/// # Stage 1: Ask once
///
/// - Send it in [`call`](Self::call).
///
/// # Stage 2: Ask again
///
/// - Wait [`WAIT_MS`] ms.
///
/// # Stage 3: Stop
///
/// Stop.
///
/// # Fine print
///
/// 1. **Keys.** Any length.
/// 2. **The deadline.** It is [exact](Policy).
///
/// [paper]: https://example.org/p
pub trait Client {
    /// Charges once.
    ///
    /// # Errors
    ///
    /// Never.
    fn call(&self, the_first_argument: Arc<dyn Transport>, the_second_argument: Random) -> Result<Receipt, Error>;
}
// ANCHOR_END: client

/// Times.
pub struct Policy {
    /// The deadline.
    pub deadline_ms: Millis,
}

/// A time.
pub type Millis = u64;

/// Of the grader.
pub struct World;
";

const SECOND: &str = "/// Proof.\npub struct Receipt;\n\n/// Of this exercise.\npub struct Disk;\n";

const CLIENT: &str = "```rust,ignore\n{{#include ../../../harness/ch01/src/first/contract.rs:client}}\n```\n";

const PAGE: &str = "ch01/first.md";

/// The page of an exercise with stages, in a book with one more page.
fn pieces(name: &str, medium: Medium, markdown: &str) -> Vec<Piece> {
    let scratch = Scratch::new(&format!("expand-{name}"));
    scratch.write("harness/ch01/src/first/contract.rs", CONTRACT);
    scratch.write("harness/ch01/src/second/contract.rs", SECOND);
    scratch.write("harness/ch01/src/example.rs", "/// A node.\npub struct Node;\n\nimpl Process for Node {}\n");
    scratch.write("lessons/src/ch01/first.md", markdown);
    let second = "```rust,ignore\n{{#include ../../../harness/ch01/src/second/contract.rs}}\n```\n";
    scratch.write("lessons/src/ch01/second.md", second);
    let mut course = course::samples::course();
    course.chapters[0].exercises[0] = staged();
    let lessons = match medium {
        Medium::Book => Lessons::for_book(&scratch.0, Some(&course), [PAGE, "ch01/second.md"].into_iter()),
        Medium::Terminal => Lessons::for_terminal(&scratch.0, &course),
    };
    lessons.pieces(PAGE, markdown)
}

fn expanded(name: &str, medium: Medium, markdown: &str) -> String {
    pieces(name, medium, markdown).into_iter().map(|piece| piece.markdown.unwrap()).collect()
}

#[track_caller]
fn has(text: &str, parts: &[&str]) {
    for part in parts {
        assert!(text.contains(part), "no `{part}` in\n{text}");
    }
}

#[test]
fn a_contract_in_the_terminal_is_prose_and_code_that_fit_and_has_no_stages() {
    let page = render::render(&expanded("terminal", Medium::Terminal, CLIENT), 80);
    let expected = "\
trait Client

A client (Gray <https://example.org/p>). It has a Disk, gets a Receipt, and
calls within 1,200 ms.

Limits

See Policy::deadline_ms and bytes [0].

    pub trait Client {
        fn call(&self, the_first_argument: Arc<dyn Transport>,
            the_second_argument: Random) -> Result<Receipt, Error>;
    }

• call: Charges once.

  Errors: Never.
";
    assert_eq!(render::ansi(&page.lines, false), expected);
    assert!(page.sections.is_empty(), "{:?}", page.sections);
}

#[test]
fn a_link_leads_to_this_page_or_another_and_never_to_a_namesake() {
    let page = expanded("links", Medium::Book, CLIENT);
    has(&page, &["[calls](#item-Client-call)", "<span id=\"item-Client-call\">", "[Gray](https://example.org/p)"]);
    has(&page, &["[`Receipt`](../ch01/second.md#item-Receipt)", "It has a `Disk`,", "See `Policy::deadline_ms` and"]);
}

#[test]
fn constants_are_a_list_in_which_they_keep_their_names() {
    let source = "/// A disk.\npub const DISK: u64 = 64;\n\n/// Besides [`DISK`].\npub const EACH: u64 = 8;\n";
    let file = File { path: String::new(), source: source.to_owned(), items: rust::items(source) };
    let list =
        Writer::new(Medium::Terminal).items(Scope { shown: &[], page: PAGE, file: &file, owner: "" }, &file.items);
    assert_eq!(list, "\n- `DISK = 64`: A disk.\n- `EACH = 8`: Besides `DISK`.\n");
}

#[test]
fn a_stage_shows_its_sentences_its_promises_and_its_command() {
    let page = expanded("stage", Medium::Book, "{{#stage first/again}}\n");
    has(&page, &["- Wait 1,200 ms.\n", "3 of 7 points", "- It is retried (2 points)\n- It is paid once (1 point)\n"]);
    has(&page, &["cargo xtask check first/again"]);
    assert!(!page.contains("Send it") && !page.contains("It ends"), "{page}");
}

#[test]
fn the_fine_print_is_folded_and_the_types_that_the_page_lacks_follow_it() {
    let page = expanded("fine", Medium::Book, &format!("{CLIENT}\n{{{{#fine_print first}}}}\n"));
    let (above, folded) = page.split_once("<details").unwrap();
    has(above, &["[`Policy::deadline_ms`](#item-Policy-deadline_ms)", "## Fine print {#fine_print}"]);
    has(folded, &["2. <span id=\"fine-print-the-deadline\">", "It is [exact](#item-Policy).\n"]);
    has(folded, &["<span id=\"item-Policy-deadline_ms\">", "pub type Millis"]);
    for absent in ["World", "trait Client", "WAIT_MS", "[paper]"] {
        assert!(!folded.contains(absent), "{absent} in {folded}");
    }
}

#[test]
fn in_the_terminal_the_fine_print_comes_last() {
    let page = expanded("last", Medium::Terminal, "{{#fine_print first}}\n\n## Further\n");
    assert!(page.find("## Further").unwrap() < page.find("1. **Keys.** Any length.").unwrap(), "{page}");
    assert!(!page.contains("<details") && !page.contains("<span"), "{page}");
}

#[test]
fn the_paragraphs_beside_an_example_are_only_in_the_book() {
    let page = "Before.\n\n{{#watch}} Watch n1\nand n2.\n\n{{#seen}} n1 has won.\n\nAfter.\n";
    let words = |medium| expanded("beside", medium, page).split_whitespace().collect::<Vec<_>>().join(" ");
    assert_eq!(words(Medium::Book), "Before. Watch n1 and n2. n1 has won. After.");
    assert_eq!(words(Medium::Terminal), "Before. After.");
}

#[test]
fn a_course_without_solutions_leaves_out_what_promises_puzzles() {
    let page = "{{#if_puzzles}} - Play\n  them.\n- Write.\n\n{{#unless_puzzles}} Read them.\n";
    assert_eq!(expanded("no-puzzles", Medium::Book, page), "- Write.\n\nRead them.\n");
}

#[test]
fn examples_and_quoted_directives_stay_as_they_are() {
    let page = "```rust,ignore\n{{#include ../../../harness/ch01/src/example.rs}}\n```\n\
                ```text\n{{#stage first/once}}\n```\n\\{{#stage first/once}}\n";
    assert_eq!(expanded("stay", Medium::Book, page), page);
}

#[test]
fn a_directive_that_names_nothing_says_why_and_where() {
    for (directive, why) in [
        ("{{#stage first/twice}}", "no stage `twice`, only once, again, stop"),
        ("{{#stage first}}", "ID/STAGE"),
        ("{{#stage frist/once}}", "no exercise `frist`"),
        ("{{#fine_print second}}", "`second` has no stages"),
        ("See {{#fine_print first}}", "a line of its own"),
    ] {
        let piece = pieces("wrong", Medium::Book, &format!("# A\n{directive}\n")).remove(1);
        assert!(piece.line == 2 && piece.markdown.as_ref().is_err_and(|it| it.contains(why)), "{piece:?}");
    }
}

#[test]
fn a_page_needs_each_section_with_its_directive_and_the_fine_print() {
    let exercise = staged();
    let whole = "## Stage 1: Ask once {#once}\n{{#stage first/once}}\n\
                 ## Stage 2: Ask again {#again}\n### More\n{{#stage first/again}}\n\
                 ## Stage 3: Stop {#stop}\n{{#stage first/stop}}\n{{#fine_print first}}\n";
    assert_eq!(stages::lacks(&exercise, whole), Vec::<String>::new());
    for (from, to, lacking) in [
        ("{#again}", "", "`## Stage 2: Ask again {#again}`"),
        ("{{#stage first/once}}", "## Aside\n{{#stage first/once}}", "`{{#stage first/once}}`"),
        ("{{#fine_print first}}", "", "`{{#fine_print first}}`"),
    ] {
        let lacks = stages::lacks(&exercise, &whole.replace(from, to));
        assert!(lacks.len() == 1 && lacks[0].contains(lacking), "{lacks:?}");
    }
}

#[test]
fn the_page_of_a_chapter_lists_its_exercises_as_they_were_chosen() {
    let scratch = Scratch::new("chosen-exercises");
    scratch.write("course.toml", course::samples::COURSE);
    scratch.write(course::required::FILE, course::samples::SWAPPED);
    let course = course::Course::load(&scratch.0).unwrap();
    let page = "<!-- exercises: begin -->\nas the authors had it\n<!-- exercises: end -->\n";
    let shown = Lessons::for_terminal(Path::new(""), &course).expand("ch01.md", page);
    assert!(shown.contains("first.md): 1 (optional)\n") && shown.contains("second.md): 2\n"), "{shown}");
}
