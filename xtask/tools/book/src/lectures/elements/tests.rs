use super::*;

/// What `id` names in a page of these parts, which lies in the folder `ch01`.
fn find(parts: &[(Option<Element>, &str)], id: &str) -> Result<Found, String> {
    let part =
        |(element, text): &(Option<Element>, &str)| Expanded { element: element.clone(), markdown: text.to_string() };
    Lesson::read(Path::new(""), "ch01/a.md", &Vec::from_iter(parts.iter().map(part))).find(id)
}

#[test]
fn an_element_is_found_whatever_its_markup_is() {
    let elements = [Element::Example("a".into()), Element::Puzzle("a".into()), Element::Question("a".into())];
    for (element, kind) in elements.into_iter().zip(["example", "puzzle", "question"]) {
        for markup in ["\n<aside data-name='other'>\n\nInside\n\n</aside>\n\n", "\n- Inside\n\n"] {
            let page = [(None, "# A\n\nBefore\n"), (Some(element.clone()), markup), (None, "\nAfter\n")];
            let found = find(&page, &format!("{kind}-a")).unwrap();
            assert_eq!(found.kind.name(), kind);
            assert_eq!(found.html, markdown::to_html(Parser::new(markup)));
            assert!(found.notes.contains("Before") && found.notes.contains("After"));
            assert_eq!(found.notes.contains("Inside"), kind == "question");
        }
    }
}

#[test]
fn an_anchor_alone_is_no_example_and_no_puzzle() {
    let page = [(None, "# A\n\n<div id=\"example-a\"></div>\n<div id=\"puzzle-a\"></div>\n")];
    assert!(find(&page, "example-a").is_err() && find(&page, "puzzle-b").is_err());
    assert!(find(&page, "puzzle-a").unwrap().kind == Kind::MissingPuzzle);
}

#[test]
fn a_question_of_the_self_test_loses_its_number_and_only_a_remark_with_a_link() {
    let answer = "<details>\n\nSo.\n\n</details>\n";
    let page = format!(
        "**1. Early.**\n\n## Test {{#self-test}}\n\n__1. Why?__ Voir [ici](b.md).\n\n{answer}\n**2. How?** (A lesson.)\n\n{answer}"
    );
    let html = |id| find(&[(None, &page)], id).unwrap().html;
    assert_eq!(html("self-test-1"), "<p><strong>Why?</strong></p>\n<details>\n<p>So.</p>\n</details>\n");
    assert!(html("self-test-2").starts_with("<p><strong>How?</strong> (A lesson.)</p>"));
}

#[test]
fn a_box_and_a_strip_end_where_they_end_in_the_source() {
    let strip = "<div class=\"strip\">\n<div></div>\n\n![b](b.svg)\n\n</div>\n";
    let page = format!("```html\n<div class=\"strip\">\n```\n\n{strip}\n> **Pitfall: it**\n>\n> Inside\n\nAfter\n");
    let html = |id| find(&[(None, &page)], id).unwrap().html;
    assert_eq!(html("pitfall-it"), "<p>Inside</p>\n");
    assert!(html("incident").ends_with("<p><img src=\"../ch01/b.svg\" alt=\"b\" /></p>\n</div>\n"));
}
