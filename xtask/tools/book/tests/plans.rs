//! Whatever is in an instructor's plan is shown as it was typed, or reported with its line.

use testkit::Scratch;

/// A book of one lesson with these files among its lectures, built into `built`. Each problem follows its file and line.
fn build(files: &[(&str, &str)]) -> (Scratch, Vec<String>) {
    let book = Scratch::new("plans");
    book.write("book.toml", "[output.html.search]\nenable = false\n");
    book.write("src/SUMMARY.md", "- [A](a.md)\n- [Lectures](lectures/index.md)\n");
    book.write("src/a.md", "# A\n\n## Größe\n\n## One {#one}\n\n```text\nstep\n```\n");
    book.write("src/lectures/index.md", "# Lectures\n\n<div id=\"lecture-list\"></div>\n");
    for (name, text) in files {
        book.write(format!("src/lectures/{name}"), text);
    }
    let problems = book::mdbook::build(&book.0, Some(book.path("built")));
    let short = |problem: &book::Problem| {
        let name = problem.location.file.file_name().expect("it is a file").display();
        format!("{name}:{}: {}", problem.location.line, problem.message)
    };
    (book, problems.iter().map(short).collect())
}

#[track_caller]
fn assert_has(page: &str, parts: &[&str]) {
    let main = page.split_once("<main>").expect("a page has contents").1;
    parts.iter().for_each(|part| assert!(main.contains(part), "{part} in {main}"));
}

#[test]
fn a_plan_gives_the_same_slides_however_it_is_saved() {
    let plan = "# Mine\n\n## [Code](../a.md#code-one)\n\n## [Points](../a.md)\n\n- one\n- two\n";
    let commented = format!("<!-- week 3\n## [Old](../a.md) -->\n{}", plan.replace("one)\n", "one)\n<!-- skip -->\n"));
    let (book, problems) = build(&[
        ("plain.md", plan),
        ("windows.MD", &format!("\u{feff}{}", plan.replace('\n', "\r\n"))),
        ("mac.markdown", &plan.replace('\n', "\r")),
        ("pasted.md.txt", &plan.replace(' ', "\u{a0}")),
        ("commented.md", &commented),
    ]);
    assert_eq!(problems, [""; 0]);
    let plain = book.read("built/lectures/plain.html");
    assert_has(&plain, &["<h2>Code</h2>", "<li>two</li>"]);
    for name in ["windows", "mac", "pasted", "commented"] {
        assert!(book.read(format!("built/lectures/{name}.html")) == plain, "{name}");
    }
}

#[test]
fn text_that_looks_like_markup_is_shown() {
    let plan = "# Sets {a, b} of Vec<T>\n\n## [A Vec<S>](../a.md)\n\n<script>\n- 2*f or 3*f\n\n[1]: Lamport\n";
    let (book, problems) = build(&[("mine.md", plan)]);
    assert_eq!(problems, [""; 0]);
    let shown = ["Sets {a, b} of Vec&lt;T&gt;", "A Vec&lt;S&gt;", "&lt;script&gt;", "<li>2*f or 3*f", "[1]: Lamport"];
    assert_has(&book.read("built/lectures/mine.html"), &shown);
}

#[test]
fn links_and_pictures_lead_to_the_built_files_whatever_their_names_are() {
    let links = [
        ("[a](../a.md#one)", "../a.html#one"),
        ("[a](../a.html?slide=x#gr%C3%B6%C3%9Fe)", "../a.html?slide=x#gr%C3%B6%C3%9Fe"),
        ("[a](<Übung #1.md>)", "../lectures/%C3%9Cbung%20%231.html"),
        ("[a](https://example.org/a.md)", "https://example.org/a.md"),
        ("<me@example.org>", "mailto:me@example.org"),
        ("![a](gr%C3%B6%C3%9Fe%20a.png)", "../lectures/gr%C3%B6%C3%9Fe%20a.png"),
        ("![a](./99%25.png)", "../lectures/99%25.png"),
        ("![a](#2.png)", "../lectures/%232.png"),
    ];
    let plan = format!("# Mine\n\n## [A](../a.md#größe)\n\n{}", links.map(|(link, _)| link).join("\n\n"));
    let pictures = ["größe a.png", "99%.png", "#2.png"].map(|name| (name, ""));
    let (book, problems) = build(&[&[("Übung #1.md", plan.as_str())], &pictures[..]].concat());
    assert_eq!(problems, [""; 0]);
    let page = book.read("built/lectures/Übung #1.html");
    links.iter().for_each(|(_, built)| assert_has(&page, &[&format!("=\"{built}\"")]));
    assert_has(&book.read("built/lectures/index.html"), &["href=\"%C3%9Cbung%20%231.html\""]);
}

#[test]
fn what_can_not_be_shown_as_it_was_meant_is_reported_with_its_line() {
    let cases = [
        ("##[T](../a.md)", "5: this line begins no slide"),
        ("\t## [T](../a.md)", "5: this line begins no slide"),
        ("```\nopen\n## [T](../a.md)", "7: this line begins no slide"),
        ("\u{200e}## [T](../a.md)", "5: this line begins no slide"),
        ("##\u{ad} [T](../a.md)", "5: this line begins no slide"),
        ("\u{1b}[32m## [T](../a.md)\u{1b}[0m", "5: the control character U+001B"),
        ("one\r\ntwo\r\u{c}## [T](../a.md)", "7: the control character U+000C"),
        ("one\u{2028}## [T](../a.md)", "5: the control character U+2028"),
        ("```\na\0b\n```", "6: the control character U+0000"),
        ("> - see [b](../b.md)", "5: the link to `../b.md` leads to no page"),
        ("<!--\n-->\nsee [a](../a.md#two)", "7: `../a.md` has no section or element `#two`"),
        ("![a](my racks.png)", "5: this is shown as text"),
        ("![a](Racks.png)", "5: there is no picture `Racks.png`"),
        ("<img src=racks.png>", "5: HTML is shown as text"),
        ("| a | b |\n|---|---|\n| 1 |\n| 1 | 2 |\n| `x || y` | 2 |", "9: this row has more cells"),
    ];
    let plans = Vec::from_iter(
        cases
            .iter()
            .zip('a'..)
            .map(|((text, _), name)| (format!("{name}.md"), format!("# Mine\n\n## [A](../a.md)\n\n{text}\n"))),
    );
    let mut files = Vec::from_iter(plans.iter().map(|(name, text)| (name.as_str(), text.as_str())));
    files.extend([("racks.png", ""), ("z.markdown", "# One"), ("z.md", "# Two")]);
    let (_, problems) = build(&files);
    assert_eq!(problems.len(), cases.len() + 1, "{problems:#?}");
    for (problem, ((name, _), (_, expected))) in problems.iter().zip(plans.iter().zip(cases)) {
        assert!(problem.starts_with(&format!("{name}:{expected}")), "{problem}");
    }
    assert!(problems[cases.len()].starts_with("z.md:0: another file already becomes the page `z.html`"));
}
