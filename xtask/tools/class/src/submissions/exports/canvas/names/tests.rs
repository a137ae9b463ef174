use rand::{RngExt, SeedableRng};
use rand_pcg::Pcg64;

use super::*;

fn line(upload: &Upload<'_>) -> String {
    let Upload { owner, late, number, file, .. } = upload;
    format!("{} {} {late} {} {file}", owner.name, owner.id.unwrap_or("-"), number.unwrap_or(0))
}

/// How the first name is read among the others, and whether that is told as an assumption.
fn first(names: &[&str]) -> (String, bool) {
    let Names { uploads, unclear, notes } = read(names);
    (
        uploads.iter().find(|upload| upload.whole == names[0]).map(line).unwrap_or_default(),
        !notes.is_empty() || !unclear.is_empty(),
    )
}

#[test]
fn a_name_is_read_from_its_beginning() {
    for (name, said) in [
        ("leeann_LATE_123_456_raft.rs", "leeann 123 true 456 raft.rs"),
        ("leeann_LATE_123_456_7_raft.rs", "leeann 123 true 456 7_raft.rs"),
        ("de_la_cruz_7_8_LATE_9_10_or_set.rs", "de_la_cruz 7 false 8 LATE_9_10_or_set.rs"),
        ("late_7_text.html", "late 7 false 0 text.html"),
        ("LATE_anon_x7Yz2_8_raft.rs", "anon_x7Yz2 - true 8 raft.rs"),
        ("team_3_LATE_125_458_raft.rs", "team_3 125 true 458 raft.rs"),
        ("team_03_125_458_raft.rs", "team_03 125 false 458 raft.rs"),
        ("ann_5_458_01_raft.rs", "ann 5 false 458 01_raft.rs"),
    ] {
        assert_eq!(first(&[name]), (said.to_owned(), false));
    }
    for other in ["raft.rs", "ann_7_raft.rs", "7_8_raft.rs", "ann_7_8", "ann_7_hw_1_2_raft.rs", ""] {
        assert_eq!(first(&[other]).0, "", "{other}");
    }
}

#[test]
fn the_other_names_decide_between_two_readings() {
    const NAME: &str = "team_1_123_456_raft.rs";
    for other in ["team_3_LATE_125_240_raft.rs", "ann_7_460_raft.rs", "team_1_123_457_log.rs", "ann_1_link.html"] {
        assert_eq!(first(&[NAME, other]), ("team_1 123 false 456 raft.rs".to_owned(), false), "{other}");
    }
    for other in ["ann_7_120_raft.rs", "team_1_400_log.rs", "team_1_124_457_log.rs"] {
        assert_eq!(first(&[NAME, other]), ("team 1 false 123 456_raft.rs".to_owned(), false), "{other}");
    }
}

#[test]
fn a_reading_that_nothing_shows_is_told() {
    assert_eq!(first(&["team_1_123_456_a.rs", "team_2_124_457_a.rs"]), ("team_1 123 false 456 a.rs".to_owned(), true));
    assert_eq!(first(&["ann_1_123_456_a.rs", "ben_2_124_457_a.rs"]), ("ann 1 false 123 456_a.rs".to_owned(), true));
    assert!(read(&["ann_1_123_456_a.rs"]).unclear.contains("ann_1_123_456_a.rs"));
}

#[test]
fn a_word_of_canvas_may_be_part_of_a_name() {
    assert_eq!(first(&["too_late_1_10_a.rs", "ben_LATE_2_11_a.rs"]), ("too_late 1 false 10 a.rs".to_owned(), false));
    assert_eq!(first(&["ann_late_1_10_a.rs", "ben_2_11_a.rs"]), ("ann 1 true 10 a.rs".to_owned(), true));
    assert_eq!(first(&["anon_12345_10_a.rs", "ben_2_11_a.rs"]).0, "anon 12345 false 10 a.rs");
    assert_eq!(first(&["anon_12345_10_a.rs", "anon_x7Yz2_11_a.rs"]).0, "anon_12345 - false 10 a.rs");
}

fn pick<'a>(random: &mut Pcg64, all: &[&'a str]) -> &'a str {
    all[random.random_range(..all.len())]
}

/// An export as Canvas builds it: each name, with what it should be read as.
fn export(random: &mut Pcg64) -> Vec<(String, String)> {
    const STEMS: [&str; 8] = ["leeann", "müllerzoë", "team", "de_la_cruz", "7", "", "王伟", "late"];
    const FILES: [&str; 7] = ["raft.rs", "or_set.rs", "01_raft.rs", "2_raft.rs", "20261234_hw.zip", "1_2_3_a.rs", "_"];
    let is_anonymous = random.random_bool(0.1);
    let mut number = random.random_range(1_000_000..9_000_000_u64);
    let mut names = Vec::new();
    for index in 1..=random.random_range(1..8) {
        let stem = pick(random, &STEMS);
        let id = (index * 1000 + random.random_range(0..1000)).to_string();
        let name = if random.random_bool(0.4) { format!("{stem}_{index}") } else { stem.to_owned() };
        let late = random.random_bool(0.2);
        let mark = if late { "LATE_" } else { "" };
        let (start, owner) = match is_anonymous {
            true => (format!("{mark}anon_x{id}"), format!("anon_x{id} - {late}")),
            false => (format!("{name}_{mark}{id}"), format!("{name} {id} {late}")),
        };
        let files = random.random_range(0..3);
        if files == 0 {
            names.push((format!("{start}_text.html"), format!("{owner} 0 text.html")));
        }
        for _ in 0..files {
            number += random.random_range(1..500);
            let file = pick(random, &FILES);
            names.push((format!("{start}_{number}_{file}"), format!("{owner} {number} {file}")));
        }
    }
    names
}

#[test]
fn a_name_that_canvas_builds_is_read_back_or_is_named_in_a_note() {
    const EXPORTS: u64 = 3000;
    let mut with_note = 0;
    for seed in 0..EXPORTS {
        let built = export(&mut Pcg64::seed_from_u64(seed));
        let Names { uploads, unclear, .. } = read(&built.iter().map(|(name, _)| name.as_str()).collect::<Vec<_>>());
        for (name, meant) in &built {
            let upload = uploads.iter().find(|upload| upload.whole == name).expect("each name is read");
            let is_told = unclear.contains(name.as_str());
            assert!(line(upload) == *meant || is_told, "seed {seed}: {name} is {} in {built:?}", line(upload));
        }
        with_note += u64::from(!unclear.is_empty());
    }
    assert!(with_note < EXPORTS / 4, "a doubt is no way out of deciding: {with_note}");
}
