//! `--pdf` in a copy of the course without solutions.

use book::pdf::BROWSER_ENV;

use crate::checkout::SmallCourse;

#[test]
fn a_pdf_that_can_not_be_printed_is_explained_and_the_old_file_stays() {
    let checkout = SmallCourse::new();
    checkout.write("old.pdf", "old");
    let refusal = |file: &str, browser: &str| {
        let output = checkout.command().args(["--pdf", file]).env(BROWSER_ENV, browser).output().expect("it starts");
        assert_eq!(output.status.code(), Some(2));
        String::from_utf8_lossy(&output.stderr).into_owned()
    };
    assert!(refusal("lessons", "no-such-browser").contains("lessons is a folder"));
    assert!(refusal("old.pdf", "no-such-browser").contains("no-such-browser can't be started"));
    assert!(refusal("old.pdf", env!("CARGO_BIN_EXE_book")).contains("ended without writing a PDF"));
    assert_eq!(checkout.read("old.pdf"), "old");
}

#[test]
fn the_chapters_alone_are_refused_without_pdf_and_where_the_book_lacks_their_script() {
    let checkout = SmallCourse::new();
    let refusal = |flags: &[&str]| {
        let output = checkout.command().args(flags).env(BROWSER_ENV, "no-such-browser").output().expect("it starts");
        assert_eq!(output.status.code(), Some(2));
        String::from_utf8_lossy(&output.stderr).into_owned()
    };
    assert!(refusal(&["--chapters"]).contains("--pdf"));
    assert!(refusal(&["--pdf", "--chapters"]).contains("Add \"web/paper.js\""));

    checkout.write("lessons/web/paper.js", "");
    checkout.replace("lessons/book.toml", "[book]", "output.html.additional-js = [\"web/paper.js\"]\n[book]");
    let told = refusal(&["--pdf", "--chapters"]);
    assert!(told.contains("no-such-browser") && !told.contains("paper.js"), "{told}");
}

#[test]
#[ignore = "push tier: needs Chromium"]
fn a_pdf_without_recordings_is_written_and_the_lessons_without_pictures_are_named() {
    if book::pdf::Browser::find().is_err() {
        testkit::skip("Chromium", "run `.ci/packages chromium`");
    }
    let checkout = SmallCourse::new();
    let plays = r#"example = [{ name = "a_run", title = "A run", step = [{ at_us = 0, says = "It begins." }] }]"#;
    checkout.write("lessons/plays/vote.toml", plays);
    checkout.write("lessons/src/ch02/vote.md", "# Vote {#vote}\n\n{{#example vote/a_run}}\n");
    checkout.write("lessons/web/elements.js", include_str!("../../../../../lessons/web/elements.js"));
    checkout.write("lessons/web/examples.js", include_str!("../../../../../lessons/web/examples.js"));
    checkout.write("lessons/web/paper.js", include_str!("../../../../../lessons/web/paper.js"));
    let scripts = "output.html.additional-js = [\"web/elements.js\", \"web/examples.js\", \"web/paper.js\"]\n[book]";
    checkout.replace("lessons/book.toml", "[book]", scripts);
    let output = checkout.command().arg("--pdf").output().expect("it starts");
    let told = String::from_utf8_lossy(&output.stderr);
    assert!(output.status.success() && checkout.path("target/faultlines/book.pdf").is_file(), "{told}");
    assert!(told.contains("they have no recording: vote."), "{told}");
    assert!(!told.contains("page numbers"), "{told}");
}
