//! An XML file as a tree, read by a parser that shares no code with the writer.

use std::collections::BTreeMap;

use quick_xml::Reader;
use quick_xml::escape::unescape;
use quick_xml::events::Event;

#[derive(Default)]
pub struct Node {
    name: String,
    pub attributes: BTreeMap<String, String>,
    pub text: String,
    children: Vec<Node>,
}

impl Node {
    pub fn parse(xml: &str) -> Node {
        assert!(!xml.contains(|c: char| c.is_control() && c != '\n'), "XML forbids control characters");
        let mut reader = Reader::from_str(xml);
        let mut open = vec![Node::default()];
        loop {
            match reader.read_event().unwrap() {
                Event::Start(start) => {
                    let attributes = start.attributes().map(Result::unwrap);
                    let attributes = attributes.map(|it| (it.key.as_ref().to_owned(), decoded(&it.value))).collect();
                    open.push(Node { name: start.name().as_ref().to_owned(), attributes, ..Node::default() });
                }
                Event::End(_) => {
                    let node = open.pop().unwrap();
                    open.last_mut().unwrap().children.push(node);
                }
                Event::Text(text) => open.last_mut().unwrap().text.push_str(&text),
                Event::GeneralRef(name) => open.last_mut().unwrap().text += &decoded(&format!("&{};", &*name)),
                Event::CData(text) => open.last_mut().unwrap().text.push_str(&text),
                Event::Decl(_) => {}
                Event::Eof if open.len() == 1 => return open.remove(0),
                other => panic!("{other:?} is not expected"),
            }
        }
    }

    /// The elements at a path such as `quiz/question`.
    pub fn all(&self, path: &str) -> Vec<&Node> {
        path.split('/').fold(vec![self], |nodes, name| {
            nodes.into_iter().flat_map(|node| &node.children).filter(|child| child.name == name).collect()
        })
    }

    pub fn one(&self, path: &str) -> &Node {
        let [node] = self.all(path)[..] else { panic!("<{}> has not exactly one {path}", self.name) };
        node
    }
}

pub fn decoded(text: &str) -> String {
    unescape(text).unwrap().into_owned()
}

/// What a reader sees of this HTML's text. A word joiner is invisible.
pub fn shown(html: &str) -> String {
    decoded(html).replace('\u{2060}', "")
}

/// Each piece of a text that stands between these two marks.
pub fn enclosed<'t>(text: &'t str, start: &str, end: &str) -> Vec<&'t str> {
    text.split(start).skip(1).filter_map(|rest| Some(rest.split_once(end)?.0)).collect()
}

/// Checks that the HTML has its figures as files that a browser shows, and returns their number.
pub fn count_figures(html: &str, read: impl Fn(&str) -> String) -> usize {
    assert!(!html.contains("<svg") && !html.contains("alt=\"\""), "{html}");
    let addresses = enclosed(html, "<img src=\"", "\"");
    for address in &addresses {
        let file = Node::parse(&read(address));
        assert_eq!(file.one("svg").attributes["xmlns"], "http://www.w3.org/2000/svg");
        assert!(!file.all("svg/svg/text").is_empty());
    }
    addresses.len()
}
