//! The pages as they are printed, and the PDF.

use std::fs;
use std::process::Command;

use serde_json::json;
use testkit::Scratch;
use testkit::browser::Browser;

use crate::site::{Site, text_visited};

/// The width of the text on A4 paper.
const PAPER_PX: u32 = 665;

const USE_PRINT_STYLES: &str =
    "[...document.styleSheets].flatMap((sheet) => [sheet, ...sheet.cssRules]).forEach(({ media }) => {
    if (media?.mediaText.includes('screen')) media.mediaText = 'not all';
    if (media?.mediaText === 'print') media.mediaText = 'all';
})";

const CUT_OFF: &str = "all('main :is(p, li, pre > code, table, img, svg, .table-wrapper)')
    .filter((it) => it.getBoundingClientRect().right > innerWidth || it.scrollWidth > it.clientWidth + 1)
    .map((it) => it.outerHTML.slice(0, 200))";

/// Does to the open page what a browser does before it prints.
fn lay_out_for_paper(browser: &Browser) {
    browser.value("dispatchEvent(new Event('beforeprint'))");
    browser.value(USE_PRINT_STYLES);
    browser.resize(PAPER_PX, 1000);
}

/// The links within the site that do not lead to an element of the open page.
const BROKEN_LINKS: &str = "all('main a[href]:not(#print-status a)').filter((it) => it.host === location.host)
    .filter((it) => it.pathname !== location.pathname || !document.getElementById(decodeURI(it.hash.slice(1))))
    .map((it) => it.href)";

/// The links to answers whose answer is not at the end under the same name, or does not lead back to just above them.
const LOST_ANSWERS: &str = "all('.to-answer a').filter((link) => {
    const back = document.querySelector(`[data-kind=answers] ${link.hash} .answer-to a`);
    const question = back && document.querySelector(back.hash);
    const first = question && all('.to-answer a').find((it) => question.compareDocumentPosition(it) & Node.DOCUMENT_POSITION_FOLLOWING);
    return first !== link || back.textContent !== link.textContent || !back.parentElement.nextElementSibling;
}).map((link) => link.textContent)";

/// Terms of the glossary that a chapter defines with another meaning.
const HOMONYMS: [&str; 3] = ["configuration", "promise", "token"];

fn is_visible(browser: &Browser, css: &str) -> bool {
    browser.value(&format!("all({}).some((it) => it.checkVisibility())", json!(css))) == true
}

#[test]
#[ignore = "push tier: needs Chromium"]
fn a_chapter_prints_black_on_white_with_its_answers_and_without_controls() {
    let (site, browser) = text_visited();
    browser.be_narrow_and_dark(1280);
    browser.open(&format!("{site}ch01.html"));
    let filter = "getComputedStyle(all('main img')[0]).filter";
    assert_ne!(browser.value(filter), "none", "a dark theme has dark drawings");
    lay_out_for_paper(&browser);
    assert_eq!(browser.value(filter), "none");
    assert_eq!(browser.value("getComputedStyle(all('main p')[0]).color"), "rgb(0, 0, 0)");
    assert!(!is_visible(&browser, "#mdbook-sidebar, .skip, .pager, button, select, [type=range], .practice .working"));
    assert!(is_visible(&browser, ".practice .questions") && is_visible(&browser, "details[open] p"));
    assert_eq!(browser.value(CUT_OFF), json!([]));
    browser.value("dispatchEvent(new Event('afterprint'))");
    assert_eq!(browser.count("details[open]"), 0);
}

#[test]
#[ignore = "push tier: needs Chromium"]
fn an_example_that_fits_a_sheet_is_not_split_and_a_question_never_is() {
    let (site, browser) = text_visited();
    browser.open(&format!("{site}ch03.html"));
    lay_out_for_paper(&browser);
    // A browser fills columns by the same rules as sheets.
    for (height, whole) in [(986, ".example"), (200, ".example > .question")] {
        let sheets = format!("width: {PAPER_PX}px; height: {height}px; columns: {PAPER_PX}px; column-fill: auto");
        browser.value(&format!("all('main')[0].style = '{sheets}'"));
        assert!(browser.count(whole) > 5);
        let split = format!("all('{whole}').filter((it) => it.getClientRects().length > 1)");
        assert_eq!(browser.value(&format!("{split}.map((it) => it.closest('figure').id)")), json!([]));
    }
}

#[test]
#[ignore = "full tier: lays out the whole book in Chromium"]
fn the_whole_book_fits_the_paper_and_its_links_stay_in_it() {
    let (site, browser) = text_visited();
    browser.open(&format!("{site}print.html"));
    browser.sees("#print-status", "Some pictures are missing or incomplete");
    lay_out_for_paper(&browser);
    assert_eq!(browser.value(CUT_OFF), json!([]));
    assert_eq!(browser.value(BROKEN_LINKS), json!([]));
    let unknown = "all('code[class*=language-]').map((it) => /language-(\\w+)/.exec(it.className)[1])
        .filter((language) => !hljs.getLanguage(language))";
    assert_eq!(browser.value(unknown), json!([]), "the highlighter warns of a language that it does not know");
    assert_eq!(browser.count("[data-example] .timeline"), browser.count("[data-example]"));
    assert_eq!(browser.count(".practice .questions"), browser.count(".contents .of-chapter"));
    let chapter = "all('[data-kind=chapter]').findLast((one) => one.compareDocumentPosition(it) & Node.DOCUMENT_POSITION_FOLLOWING)";
    let examples =
        format!("all('[data-example]').map((it) => [{chapter}?.id, it.dataset.nodes, it.dataset.example].join())");
    assert_eq!(browser.value(&format!("{examples}.filter((it, place, list) => list.indexOf(it) < place)")), json!([]));
    let misled = "all('.printed-earlier a').filter((link) => link.parentElement.querySelector('strong').textContent
        !== document.getElementById(link.hash.slice(1)).querySelector('strong').textContent).map((link) => link.hash)";
    assert!(browser.count(".printed-earlier") > 0);
    assert_eq!(browser.value(misled), json!([]));
    assert_eq!(browser.value(LOST_ANSWERS), json!([]));
    assert!(is_visible(&browser, "[data-turn=histories] .to-answer"));
}

#[test]
#[ignore = "push tier: needs Chromium"]
fn the_chapters_alone_have_their_answers_at_the_end_and_need_no_other_page() {
    let (site, browser) = text_visited();
    browser.open(&format!("{site}print.html?chapters"));
    browser.sees("#print-status", "Print the chapters");
    lay_out_for_paper(&browser);
    let kinds = browser.value("all('.book-part').map((it) => it.dataset.kind)");
    assert_eq!(kinds, json!([vec!["chapter"; 10], vec!["glossary", "answers"]].concat()));
    assert_eq!(browser.value(BROKEN_LINKS), json!([]));
    assert_eq!(browser.value(CUT_OFF), json!([]));
    assert_eq!(browser.count(".contents .of-section"), browser.count("[data-kind=chapter] > h2"));
    assert_eq!(browser.count(".exercise-list"), 10);
    let head = "[...document.styleSheets].flatMap((sheet) => [...sheet.cssRules])
        .find((rule) => rule instanceof CSSPageRule && rule.selectorText === getComputedStyle(all('[data-number=\"7\"]')[0]).page)
        .cssRules[0].style.content";
    assert_eq!(browser.value(head), "\"Chapter 7: Consensus: Paxos and Raft\"");

    assert_eq!(
        browser.count("details:not([open]), details:not(.reply, [id^=in_brief]), [data-kind=chapter] .working"),
        0
    );
    assert_eq!(browser.value(LOST_ANSWERS), json!([]));
    let names = browser.value("all('.answer-to').map((it) => it.textContent)");
    for name in (1..=10).flat_map(|chapter| [format!("Self-test {chapter}.5"), format!("Practice {chapter}")]) {
        assert!(names.as_array().is_some_and(|names| names.contains(&json!(name))), "{name} is not in {names}");
    }
    assert_eq!(browser.count(".moved-answer .answer"), browser.count(".practice .blank"));

    let for_a_screen = r"all('[data-kind=chapter]').flatMap((it) =>
        it.innerText.match(/.*\b(click|drag the|press (next|play)|in the browser|open an answer)\b.*/gi) ?? [])";
    assert_eq!(browser.value(for_a_screen), json!([]), "put such a sentence into an element of the class `on-screen`");
}

#[test]
#[ignore = "push tier: needs Chromium"]
fn the_glossary_of_the_chapters_refers_to_a_page_or_says_that_only_the_whole_book_explains_a_term() {
    let (site, browser) = text_visited();
    browser.open(&format!("{site}print.html?chapters"));
    browser.sees("#print-status", "Print the chapters");
    browser.sees("[data-kind=glossary]", "to get a value chosen. Chapter 7\n");
    browser.sees("[data-kind=glossary]", "hashes are equal. In the whole book: Exercise merkle_sync\n");
    assert_eq!(browser.text("[data-kind=glossary] li:not(:has(.paged, .elsewhere))"), "");
    // A chapter puts a term in italics where it defines it.
    let defined = "all('[data-kind=chapter] em').map((it) => it.textContent.toLowerCase().replace(/s$/, ''))";
    let elsewhere = "all('li:has(.elsewhere) > strong').map((it) => it.textContent.toLowerCase().replace(/s$/, ''))";
    let both = format!("{elsewhere}.filter((term) => {defined}.includes(term) && !{HOMONYMS:?}.includes(term))");
    assert_eq!(browser.value(&both), json!([]), "give these a link to their chapter");
}

#[test]
#[ignore = "push tier: needs Chromium"]
fn each_chapter_prints_its_examples_except_those_that_are_only_for_the_screen() {
    let (site, browser) = text_visited();
    let example = "<figure class=nodes id=example-run data-nodes=raft data-example=run><strong>Run</strong></figure>";
    let part = |kind: &str, number: u32, html: &str| {
        format!(
            "<section class=book-part id=part-{kind}-{number} data-kind={kind} data-number={number}>{html}</section>"
        )
    };
    let parts = [
        part("chapter", 1, example),
        part("chapter", 2, example),
        part("exercise", 2, example),
        part("chapter", 3, &format!("<div class=on-screen>{example}</div>")),
        part("exercise", 3, example),
    ];
    browser.open(&format!("{site}glossary.html"));
    browser.value(&format!("all('main')[0].innerHTML = '{}'", parts.concat()));
    browser.value(&format!("(() => {{ {} }})()", include_str!("../../../../../lessons/web/paper.js")));
    let printed_in = browser.value("all('[data-example]').map((it) => it.closest('section').id)");
    assert_eq!(printed_in, json!(["part-chapter-1", "part-chapter-2", "part-exercise-3"]));
    assert_eq!(browser.text(".printed-earlier"), "The example Run is printed in chapter 2.");
    assert_eq!(browser.value("all(all('.printed-earlier a')[0].hash)[0].parentElement.id"), "part-chapter-2");
}

#[test]
#[ignore = "full tier: builds the site, and needs Chromium"]
fn a_lesson_that_was_never_scrolled_prints_its_examples_as_diagrams_and_its_puzzles_as_text() {
    let (site, browser) = Site::visited();
    let plays = &site.lessons.iter().find(|lesson| lesson.id == "raft").expect("it has nodes").plays;
    browser.open(&site.address("ch07/raft.html"));
    assert_eq!(browser.value("Paper.drawn"), json!([]));
    browser.finds("figure.nodes iframe");
    lay_out_for_paper(&browser);
    assert!(!is_visible(&browser, "iframe"));
    // The other examples of this exercise are in chapters.
    let page = std::fs::read_to_string(site.context.root.join("lessons/src/ch07/raft.md")).unwrap();
    let shown = Vec::from_iter(plays.examples.iter().filter(|it| page.contains(&format!("raft/{}}}", it.name))));
    assert_eq!(shown.len(), 4);
    for example in shown {
        let figure = format!("[data-example={}]", example.name);
        assert!(is_visible(&browser, &format!("{figure} tbody tr:last-child svg text")));
        assert_eq!(browser.count(&format!("{figure} tbody tr")), example.steps.len() as u64);
    }
    browser.sees("figure.nodes:not([data-example])", &plays.puzzles[0].title);
}

/// The PDF of `book --pdf` with these flags, as text. It has every diagram, an outline, and the right page numbers.
fn printed(flags: &[&str]) -> String {
    if book::pdf::Browser::find().is_err() {
        testkit::skip("Chromium", "run `.ci/packages chromium`");
    }
    let folder = Scratch::new("pdf");
    let file = folder.path("the book.pdf");
    let mut command = Command::new(env!("CARGO_BIN_EXE_book"));
    let output = command.arg("--pdf").arg(&file).args(flags).output().expect("it starts");
    let told = String::from_utf8_lossy(&output.stderr);
    assert!(
        output.status.success() && !told.contains("without their pictures") && !told.contains("page numbers"),
        "{told}"
    );
    let pdf = String::from_utf8_lossy(&fs::read(file).expect("it was written")).into_owned();
    assert!(pdf.contains("/Outlines") && pdf.contains("/Title (Consensus:") && pdf.contains("/Title (Answers)"));
    assert!(!pdf.contains("/URI (http://127.0.0.1"), "a link leads to the server that the book was printed from");
    pdf
}

#[test]
#[ignore = "full tier: prints the whole book with Chromium"]
fn the_pdf_has_every_diagram_and_an_outline_and_page_numbers_in_its_contents() {
    let pdf = printed(&[]);
    assert!(pdf.matches("/Type /Page\n").count() > 200 && pdf.contains("/Title (Stage 1"));
}

#[test]
#[ignore = "full tier: prints the chapters with Chromium"]
fn the_pdf_of_the_chapters_has_no_lesson_of_an_exercise() {
    let pdf = printed(&["--chapters"]);
    assert!((100..350).contains(&pdf.matches("/Type /Page\n").count()) && !pdf.contains("/Title (Stage 1"));
}
