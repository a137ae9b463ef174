//! What is odd in an export. The way from an ordinary one to its grade book is walked in `tests/runner/platforms.rs`.

use testkit::Scratch;

use crate::assignment::Assignment;
use crate::submissions::archive::tests::plain_zip;
use crate::submissions::tests::outcome_of;
use crate::submissions::{Entry, Limits, Listing, entries};
use crate::tests::course;

/// Each submission in a line, and the notes. They are the same whether the export is a folder or a zip.
fn understood(files: &[(&str, &str)]) -> (Vec<String>, String) {
    let scratch = Scratch::new("export");
    files.iter().for_each(|(path, text)| scratch.write(format!("class/{path}"), text));
    scratch
        .write("class.zip", plain_zip(&files.iter().map(|(path, text)| (*path, text.as_bytes())).collect::<Vec<_>>()));
    let [folder, zip] = ["class", "class.zip"].map(|name| entries(&scratch.0.join(name), &course()).unwrap());
    assert_eq!(lines(&folder), lines(&zip));
    (lines(&folder), folder.notes.join("\n"))
}

fn lines(listing: &Listing) -> Vec<String> {
    let course = course();
    let line = |entry: &Entry| {
        let read = entry.read(&course, &Assignment::whole_course(&course), &Limits::default());
        let origin = entry.origin.as_ref().map(|it| format!("{} {:?} {:?}", it.ids(), it.late, it.handed_in));
        format!("{} | {} | {}", entry.name, origin.unwrap_or_default(), outcome_of(&read, "first"))
    };
    listing.entries.iter().map(line).collect()
}

#[test]
fn namesakes_are_told_apart_by_their_ids_and_what_the_instructor_added_is_graded_too() {
    let (lines, notes) = understood(&[
        ("leeann_1_10_first.rs", "a"),
        ("leeann_2_11_first.rs", "b"),
        ("leeann_2_12_like_assignsubmission_file.pdf", ""),
        ("by mail/first.rs", "c"),
        ("first.rs", "stray"),
    ]);
    let canvas = ["leeann (1) | 1 Some(false) None | first.rs: a", "leeann (2) | 2 Some(false) None | first.rs: b"];
    assert_eq!(lines, ["by mail |  | first.rs: c", canvas[0], canvas[1]]);
    assert!(notes.contains("is an export of Canvas.") && notes.ends_with(": first.rs."), "{notes}");
}

#[test]
fn the_later_upload_counts_by_its_number_and_decides_whether_it_is_late() {
    let (lines, _) = understood(&[("ann_1_99_first.rs", "old"), ("ann_LATE_1_100_first-1.rs", "new")]);
    assert_eq!(lines, ["ann | 1 Some(true) None | first.rs: new"]);
}

#[test]
fn an_upload_with_a_uuid_in_its_name_replaces_those_before_it() {
    let eighth = "ann_1_100_first-0b9e6c1a-52f3-4d7e-9a41-6f0c2d8e7b35.rs";
    let (lines, _) = understood(&[("ann_1_99_first-7.rs", "old"), (eighth, "new")]);
    assert_eq!(lines, ["ann | 1 Some(false) None | first.rs: new"]);
}

#[test]
fn dates_in_names_are_no_ids_of_canvas() {
    let (lines, _) = understood(&[("ann_2026_11_hw/first.rs", "a"), ("ben_2026_11_hw/first.rs", "b")]);
    assert_eq!(lines, ["ann_2026_11_hw |  | first.rs: a", "ben_2026_11_hw |  | first.rs: b"]);
    let (lines, _) = understood(&[("ann_2026_11_30_hw/first.rs", "a"), ("ben_2026_12_1_hw/first.rs", "b")]);
    assert_eq!(lines, ["ann_2026_11_30_hw |  | first.rs: a", "ben_2026_12_1_hw |  | first.rs: b"]);
}

#[test]
fn moodle_is_read_with_folders_and_without_and_a_file_cannot_claim_another_owner() {
    let (lines, _) = understood(&[
        ("Ann Lee_1_assignsubmission_file_/first.rs", "a"),
        ("Ann Lee_1_assignsubmission_onlinetext_/onlinetext.html", ""),
        ("Ben Ng_2_assignsubmission_file_first.rs", "b"),
        ("Ben Ng_2_assignsubmission_file_Ann Lee_1_assignsubmission_file_second.rs", ""),
    ]);
    assert_eq!(lines, ["Ann Lee | 1 None None | first.rs: a", "Ben Ng | 2 None None | first.rs: b"]);
}

#[test]
fn gradescopes_list_opens_only_folders_of_the_export() {
    let list = "submission_1:\n  :submitters:\n  - :name: Ann\n    :sid: 007\n  :created_at: 2026-11-22 10:11:12.5 -08:00\n\
                ../elsewhere:\n  :submitters:\n  - :email: ben@example.org\n    :sid:\n";
    let (lines, _) = understood(&[("submission_metadata.yml", list), ("submission_1/first.rs", "a")]);
    let ann = "Ann | 007 None Some(\"2026-11-22T10:11:12-08:00\") | first.rs: a";
    assert_eq!(lines, [ann, "ben@example.org |  None None | The export has no folder ../elsewhere."]);
}

#[test]
fn a_list_of_students_that_cannot_be_read_ends_the_command_with_what_to_do() {
    for (file, text, next) in [
        ("submission_metadata.yml", "a: [", "Export the submissions from Gradescope again"),
        ("scores.csv", "username;submission_tag\n", "run `gh teacher download` again"),
        ("scores.csv", "username,datetime,submission_tag\nann,22/11/2026,x\n", "`22/11/2026` is not a time"),
    ] {
        let scratch = Scratch::new("bad-list");
        scratch.write(file, text);
        let told = entries(&scratch.0, &course()).unwrap_err().to_string();
        assert!(told.starts_with(file) && told.contains(next), "{told}");
    }
}

#[test]
fn a_zip_is_a_class_only_if_it_holds_the_work_of_several() {
    let scratch = Scratch::new("zip-of");
    let listing = |files: &[(&str, &[u8])]| {
        scratch.write("all.zip", plain_zip(files));
        entries(&scratch.0.join("all.zip"), &course()).unwrap()
    };
    let inner = plain_zip(&[("org-hw-ann-1f2e/first.rs", b"a")]);
    let class = listing(&[("ann.zip", &inner), ("ben.zip", &inner), ("../first.rs", b"")]);
    assert_eq!(lines(&class), ["ann |  | org-hw-ann-1f2e/first.rs: a", "ben |  | org-hw-ann-1f2e/first.rs: a"]);
    assert!(
        class.notes[0].contains("as a class of 2.") && class.notes[1].ends_with(": ../first.rs."),
        "{:?}",
        class.notes
    );
    for other in ["hw/old/first.rs", "hw/second/second.rs"] {
        assert_eq!(lines(&listing(&[("hw/src/first.rs", b"a"), (other, b"b")])), ["all |  | hw/src/first.rs: a"]);
    }
    let chapters = listing(&[("ch01-one/src/first.rs", b"a"), ("ch02-two/src/third.rs", b"b")]);
    assert_eq!(chapters.entries.len(), 1);
}

#[test]
fn one_students_huge_file_in_a_zipped_export_costs_only_that_student() {
    let huge = "x".repeat(300_000);
    let (lines, _) = understood(&[("ann_1_10_first.rs", &huge), ("ben_2_11_first.rs", "b")]);
    assert!(lines[0].contains("first.rs is too large") && lines[1].ends_with("first.rs: b"), "{lines:?}");
}
