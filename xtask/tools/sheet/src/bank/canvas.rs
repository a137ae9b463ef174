//! A bank as a package of QTI 1.2 for Canvas: a quiz with a question group for each problem, which picks one variant.
//!
//! Canvas reads it in `gems/plugins/qti_exporter`, and writes the same elements in `lib/cc/qti`.

use std::io::{Cursor, Write};

use maud::{Markup, html};
use zip::result::ZipResult;
use zip::write::SimpleFileOptions;
use zip::{CompressionMethod, DateTime, ZipWriter};

use super::blanks::{Blank, DIALECT};
use super::markup::{Writer, document};
use super::pools::{Bank, Pool, answered_parts};
use crate::marks::Marks;
use crate::paper::Section;

/// Canvas shows the feedback with this id after any answer.
const FEEDBACK: &str = "general_fb";

pub fn package(bank: &Bank) -> Vec<u8> {
    let id = format!("faultlines_{}", bank.code);
    let mut writer = Writer::new(DIALECT, &bank.sheet.seed);
    let quiz_path = format!("{id}/{id}.xml");
    // Canvas looks for exactly this path.
    let settings_path = format!("{id}/assessment_meta.xml");
    let quiz = document(quiz(&id, bank, &mut writer));
    let settings = document(settings(&id, bank, &mut writer));
    let figures =
        Vec::from_iter(writer.figures.into_iter().map(|(name, svg)| (format!("{}/{name}", DIALECT.folder), svg)));
    let manifest = document(html! {
        manifest identifier={ (id) "_manifest" } xmlns="http://www.imsglobal.org/xsd/imsccv1p1/imscp_v1p1" {
            metadata { schema { "IMS Content" } schemaversion { "1.1.3" } }
            organizations {}
            resources {
                resource identifier=(id) type="imsqti_xmlv1p2" {
                    file href=(quiz_path) {}
                    dependency identifierref={ (id) "_settings" } {}
                }
                resource identifier={ (id) "_settings" } href=(settings_path)
                    type="associatedcontent/imscc_xmlv1p1/learning-application-resource" { file href=(settings_path) {} }
                @for (at, (path, _)) in figures.iter().enumerate() {
                    resource identifier={ (id) "_figure_" (at) } type="webcontent" href=(path) { file href=(path) {} }
                }
            }
        }
    });
    let files = [("imsmanifest.xml".to_owned(), manifest), (quiz_path, quiz), (settings_path, settings)];
    zipped(files.into_iter().chain(figures)).expect("the zip is in memory, and its names differ")
}

fn zipped(files: impl Iterator<Item = (String, String)>) -> ZipResult<Vec<u8>> {
    // With a fixed time, the same command gives the same bytes.
    let options = SimpleFileOptions::default()
        .compression_method(CompressionMethod::Stored)
        .last_modified_time(DateTime::default());
    let mut zip = ZipWriter::new(Cursor::new(Vec::new()));
    for (path, text) in files {
        zip.start_file(path, options)?;
        zip.write_all(text.as_bytes())?;
    }
    Ok(zip.finish()?.into_inner())
}

/// The quiz is not published, and hides its results: the working would help those who have yet to take it.
fn settings(id: &str, bank: &Bank, writer: &mut Writer) -> Markup {
    html! {
        quiz identifier=(id) xmlns="http://canvas.instructure.com/xsd/cccv1p0" {
            title { (bank.sheet.title) }
            description { (writer.blocks(&bank.sheet.scheme.instructions).into_string()) }
            hide_results { "always" }
            quiz_type { "assignment" }
            points_possible { (bank.pools.iter().map(|pool| pool.marks).sum::<Marks>()) }
            allowed_attempts { "1" }
            available { "false" }
        }
    }
}

fn quiz(id: &str, bank: &Bank, writer: &mut Writer) -> Markup {
    html! {
        questestinterop xmlns="http://www.imsglobal.org/xsd/ims_qtiasiv1p2" {
            assessment ident=(id) title=(bank.sheet.title) {
                section ident="root_section" {
                    @for (at, pool) in bank.pools.iter().enumerate() { "\n" (group(&format!("{id}_{at}"), pool, writer)) }
                }
            }
        }
    }
}

fn group(id: &str, pool: &Pool, writer: &mut Writer) -> Markup {
    html! {
        section ident=(id) title=(pool.name) {
            selection_ordering {
                selection { selection_number { "1" } selection_extension { points_per_item { (pool.marks) } } }
            }
            @for (at, (name, variant)) in pool.named_variants().enumerate() {
                "\n" item ident={ (id) "_" (at) } title=(name) { (item(variant, pool.marks, writer)) }
            }
        }
    }
}

fn item(problem: &Section, marks: Marks, writer: &mut Writer) -> Markup {
    let parts = answered_parts(problem).unwrap_or_default();
    let blanks: Vec<Blank> =
        parts.iter().zip('a'..).map(|((part, answer), letter)| Blank::new(letter, answer, &part.notation)).collect();
    let fields: Vec<Markup> = blanks.iter().map(|blank| blank.markup.clone()).collect();
    let text = html! {
        (writer.question(problem, &fields))
        @if blanks.len() > 1 { p { small { "The parts count equally, and each is either right or wrong." } } }
    };
    let question_type = if blanks.is_empty() { "essay_question" } else { "fill_in_multiple_blanks_question" };
    html! {
        itemmetadata {
            qtimetadata {
                qtimetadatafield { fieldlabel { "question_type" } fieldentry { (question_type) } }
                qtimetadatafield { fieldlabel { "points_possible" } fieldentry { (marks) } }
            }
        }
        presentation { (material(text)) (responses(&blanks)) }
        resprocessing { (scoring(&blanks)) }
        itemfeedback ident=(FEEDBACK) { flow_mat { (material(writer.feedback(problem))) } }
    }
}

fn material(content: Markup) -> Markup {
    let text = html! { div { (content) } }.into_string();
    html! { material { mattext texttype="text/html" { (text) } } }
}

/// Canvas takes each choice of a blank for a right answer, and shows none of them.
fn responses(blanks: &[Blank]) -> Markup {
    html! {
        @if blanks.is_empty() {
            response_str ident="response1" rcardinality="Single" { render_fib { response_label ident="answer1" {} } }
        }
        @for (at, blank) in blanks.iter().enumerate() {
            response_lid ident={ "response_" (blank.id) } {
                material { mattext { (blank.id) } }
                render_choice {
                    @for (text, id) in blank.accepted.iter().zip(first_answer_id(at)..) {
                        response_label ident=(id) { material { mattext texttype="text/plain" { (text) } } }
                    }
                }
            }
        }
    }
}

fn scoring(blanks: &[Blank]) -> Markup {
    html! {
        outcomes { decvar maxvalue="100" minvalue="0" varname="SCORE" vartype="Decimal" {} }
        respcondition continue="Yes" {
            conditionvar { other {} }
            displayfeedback feedbacktype="Response" linkrefid=(FEEDBACK) {}
        }
        @for (at, blank) in blanks.iter().enumerate() {
            respcondition {
                conditionvar { varequal respident={ "response_" (blank.id) } { (first_answer_id(at)) } }
                setvar varname="SCORE" action="Add" { (format!("{:.2}", 100.0 / blanks.len() as f64)) }
            }
        }
    }
}

/// The answers of a question need different numbers, and a blank has far fewer than ten thousand.
fn first_answer_id(blank: usize) -> usize {
    10_000 * (blank + 1)
}
