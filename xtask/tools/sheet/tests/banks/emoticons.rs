//! Moodle's filter finds no emoticon in what a student is shown, whether or not the site cleans the HTML first.

use testkit::Scratch;

use crate::xml::{Node, decoded, enclosed, shown};
use crate::{ALL_KINDS, Bank};

/// Moodle's default list, in its order, with `,` between the texts.
const EMOTICONS: &str = ":-),:),:-D,;-),:-/,V-.,:-P,:-p,B-),^-),8-),:o),:-(,:(,8-.,:-I,:-X,8-o,P-|,8-[,(grr),xx-P,|-.,\
                         }-],(h),(heart),(y),(n),(martin),( )";

/// These become emoticons when they are escaped, or overlap.
const HIDDEN: &str = "=-) <-) {-) :-(y)";

/// The pieces of HTML that Moodle filters: the text around the fields, each option, and the feedback.
fn filtered(moodle: &str) -> Vec<String> {
    let file = Node::parse(moodle);
    let mut pieces = Vec::from_iter(file.all("quiz/question/generalfeedback/text").iter().map(|it| it.text.clone()));
    for question in file.all("quiz/question/questiontext/text") {
        let mut text = question.text.clone();
        for field in enclosed(&question.text, "{", "}") {
            text = text.replace(field, "");
            let options = field.splitn(3, ':').skip(2).flat_map(|all| all.split('~'));
            pieces.extend(options.filter(|_| field.contains(":MULTI")).map(|it| decoded(it).replace("\\#", "#")));
        }
        pieces.push(text);
    }
    pieces
}

fn assert_has_no_emoticon(pieces: &[String]) {
    for html in pieces.iter().flat_map(|html| [html.clone(), decoded(html)]) {
        EMOTICONS.split(',').for_each(|emoticon| assert!(!html.contains(emoticon), "{emoticon} in {html}"));
    }
}

#[test]
fn a_read_of_y_in_a_schedule_does_not_become_a_thumb() {
    let pieces = filtered(&ALL_KINDS.moodle);
    assert!(pieces.iter().any(|html| shown(html).contains("r1(y)")));
    assert_has_no_emoticon(&pieces);
}

#[test]
fn every_text_of_a_scheme_is_shown_as_it_is_and_a_unit_is_typed_as_it_is() {
    let all = format!("{EMOTICONS} {HIDDEN}");
    let scheme = format!(
        r#"instructions = "{all}"
        question = [
            {{ title = "{all}", text = "{all}\n\n{all}", marks = 1, options = ["x {all}", "z {all}"], answer = "x {all}" }},
            {{ text = "(\t)", marks = 1, options = ["x {all}", "other"], answer = ["x {all}"], working = "{all}" }},
            {{ text = "How long?", marks = 1, answer = 1.5, unit = "(h)" }},
            {{ text = "{all}", marks = 1 }},
        ]"#
    );
    let scratch = Scratch::new("bank-emoticons-scheme");
    scratch.write("scheme.toml", scheme);
    let path = scratch.path("scheme.toml");
    let bank = Bank::write("bank-emoticons", &["amdahl", "--seed", "2:bank", "--scheme", path.to_str().unwrap()]);
    let pieces = filtered(&bank.moodle);
    assert_has_no_emoticon(&pieces);
    // The instructions, a title, three paragraphs, three options, two answers and a working.
    assert_eq!(pieces.iter().map(|html| shown(html).matches(&all).count()).sum::<usize>(), 11);
    assert!(bank.moodle.contains("~=1.5 (h)~"));
}
