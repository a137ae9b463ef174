use rand::{RngExt, SeedableRng};
use testkit::Scratch;

use super::*;
use crate::submissions::{Listing, entries};
use crate::tests::course;

const ANN: &str = "---\nsubmission_1:\n  :submitters:\n  - :name: Zoë\n    :sid: '007'\n    :email: z@example.org\n  \
                   :created_at: 2026-11-22 10:11:12.345678000 Z\n";

/// What an autograder prints: whatever looks like YAML in it is only text.
fn outputs() -> String {
    let deep = "[".repeat(300);
    format!(
        "  :results:\n    output: |\n      {deep}\n      :created_at: *none\n    tests:\n    - output: \"{deep}\\e[0m\\\n        \
         \\\" {deep}\"\n      name: 'it''s {deep}\n\n'\n      :name: a {deep}\n      binary: !binary |-\n        /w==\n"
    )
}

fn listing(metadata: impl AsRef<[u8]>) -> Result<Listing, String> {
    let scratch = Scratch::new("gradescope");
    scratch.write(METADATA, metadata);
    scratch.write("submission_1/first.rs", "a");
    entries(&scratch.0, &course()).map_err(|failure| failure.to_string())
}

#[track_caller]
fn refused(metadata: &str, why: &str) {
    let message = listing(metadata).unwrap_err();
    assert!(message.contains(why) && message.contains("Export the submissions") && message.len() < 600, "{message}");
}

#[test]
fn metadata_that_an_editor_of_windows_has_saved_says_the_same() {
    let origin = |bytes: &[u8]| listing(bytes).unwrap().entries[0].origin.clone().unwrap();
    let expected = origin(ANN.as_bytes());
    assert_eq!((&*expected.students[0].name, expected.handed_in.as_deref()), ("Zoë", Some("2026-11-22T10:11:12Z")));
    let text = format!("{ANN}{}", outputs()).replace('\n', "\r\n");
    assert_eq!(origin(format!("\u{feff}{text}").as_bytes()), expected);
    assert_eq!(
        origin(&format!("\u{feff}{text}").encode_utf16().flat_map(u16::to_le_bytes).collect::<Vec<_>>()),
        expected
    );
    let code_page = text.chars().map(|c| u8::try_from(c).unwrap()).collect::<Vec<_>>();
    assert!(listing(&code_page).unwrap_err().contains("--encoding"));
}

#[test]
fn nesting_is_read_up_to_its_limit_and_refused_beyond_it_in_each_style() {
    // The file and the submission are two levels.
    let flow = |levels: usize| format!("{ANN}  :x: {}{}", "[".repeat(levels - 2), "]".repeat(levels - 2));
    assert_eq!(listing(flow(yaml::DEPTH)).unwrap().entries[0].name, "Zoë");
    refused(&flow(yaml::DEPTH + 1), "in line 8, lists and tables are nested more than 128 deep");
    let indented: String = (3..900).map(|depth| format!("{}a:\n", " ".repeat(depth))).collect();
    for nested in ["[", "{a: ", "- ", "? ", "[\n    "].map(|level| level.repeat(200_000)) {
        refused(&format!("{ANN}  :x:\n    {nested}"), "nested more than 128 deep");
    }
    refused(&format!("{ANN}  :x:\n{indented}"), "nested more than 128 deep");
}

#[test]
fn aliases_are_followed_but_may_not_multiply() {
    let shared = "x:\n  :history:\n  - :submitters: &1\n    - :name: Ann\n    :created_at: &2 2026-11-22 10:11:12 Z\n\
                  submission_1:\n  :submitters: *1\n  :created_at: *2\n";
    let ann = &listing(shared).unwrap().entries[0];
    assert_eq!((&*ann.name, ann.origin.clone().unwrap().handed_in.as_deref()), ("Ann", Some("2026-11-22T10:11:12Z")));
    let levels: String = (1..30).map(|n| format!("  a{n}: &{n} [{}]\n", format!("*{} ,", n - 1).repeat(9))).collect();
    refused(&format!("{ANN}  a: &0 lol\n{levels}"), "aliases stand for more than 16 MiB");
    let wide = format!(
        "a: {{':name': &0 {}}}\nb: {{':submitters': [{}]}}",
        "x".repeat(100_000),
        "{':name': *0 },".repeat(999)
    );
    refused(&wide, "aliases stand for more than 16 MiB");
    refused("a: &1 [*1 ]", "`*1` stands for nothing");
}

#[test]
fn a_file_beyond_the_limit_of_size_is_refused() {
    let scratch = Scratch::new("huge-metadata");
    std::fs::File::create(scratch.0.join(METADATA)).unwrap().set_len(LIMIT.bytes() + 1).unwrap();
    let message = entries(&scratch.0, &course()).unwrap_err().to_string();
    assert!(message.starts_with("submission_metadata.yml is too large"), "{message}");
}

#[test]
fn a_class_of_2000_with_outputs_and_histories_is_read() {
    let attempt = format!("  - :created_at: 2026-11-01 00:00:00 Z\n{}", outputs().replace("\n ", "\n   "));
    let rest = format!("{}  :history:\n{}", outputs(), attempt.replacen("Z\n", "Z\n  ", 1).repeat(3));
    let one = |number: usize| format!("{}{rest}", ANN.replace("---\nsubmission_1", &format!("submission_{number}")));
    let class = submissions(&(0..2000).map(one).collect::<String>()).unwrap();
    assert_eq!(class.len(), 2000);
    assert!(class.iter().all(|one| one.students.len() == 1 && one.time.as_deref() == Ok("2026-11-22T10:11:12Z")));
}

#[test]
fn what_could_be_read_in_two_ways_is_refused() {
    refused(&format!("{ANN}{}", &ANN[4..]), "in line 8, `submission_1` is there a second time");
    refused(&format!("{ANN}  :created_at: 2026-11-30 10:11:12 Z\n"), "`:created_at` is there a second time");
    refused(&ANN.repeat(2), "in line 8, a second document begins");
    refused("submission_1:\n  :submitters: Ann\n", "`submission_1` is not as Gradescope writes a submission");
    refused(&"x".repeat(100_000), "it is not a table of submissions");
}

#[test]
fn a_time_or_a_student_that_is_not_known_is_told() {
    let notes = |metadata: &str| {
        let listing = listing(metadata).unwrap();
        let doubts = Vec::from_iter(listing.entries[0].doubts.iter().map(|it| it.why.clone()));
        [&listing.notes[1..], &listing.entries[0].notes, &doubts].concat().join("\n")
    };
    assert_eq!(notes(ANN), "");
    assert!(
        notes(&ANN.replace(" Z\n", "\n")).contains("`2026-11-22 10:11:12.345678000` in submission_metadata.yml is no")
    );
    assert!(notes(ANN.split("  :created_at").next().unwrap()).contains("does not say when this was handed in"));
    for metadata in ["", "submission_1:\n  :submitters: []\n"] {
        assert!(notes(metadata).contains("names no student for it."), "{metadata}");
    }
}

#[test]
fn a_file_that_is_cut_off_or_garbled_gives_no_other_time_and_no_panic() {
    let whole = format!("{ANN}{}", outputs().replace(&"[".repeat(300), "["));
    for (end, _) in whole.char_indices() {
        let times = submissions(&whole[..end]).into_iter().flatten().filter_map(|one| one.time.ok());
        times.for_each(|time| assert_eq!(time, "2026-11-22T10:11:12Z"));
    }
    let mut random = rand_pcg::Pcg64::seed_from_u64(1);
    let signs = Vec::from_iter("[]{}:,-?&*!|>'\"%#\\ \n\r\t\0é".chars());
    for _ in 0..2000 {
        let mut text: Vec<char> = whole.chars().collect();
        for _ in 0..random.random_range(1..6) {
            text.insert(random.random_range(0..text.len()), signs[random.random_range(0..signs.len())]);
        }
        let message = submissions(&String::from_iter(text)).err().unwrap_or_default();
        assert!(message.len() < 300, "{message}");
    }
}
