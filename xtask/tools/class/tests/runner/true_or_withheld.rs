//! Invents classes on Moodle whose true scores are known, and writes their worksheets in many ways. Each score in the grade
//! book must be the true one.

use chrono::{DateTime, FixedOffset, TimeDelta};
use libtest_mimic::Trial;
use rand::seq::IndexedRandom;
use rand::{RngExt, SeedableRng};
use rand_pcg::Pcg64;

use crate::doubts::{attempt, printed_entries};
use crate::platforms::{RIGHT, classroom, read};
use crate::trial;

pub fn trials() -> Vec<Trial> {
    vec![trial("each_exported_score_is_the_true_one_or_is_withheld", true_or_withheld)]
}

type Time = DateTime<FixedOffset>;

const CLASSES: u64 = 150;
const DAY_S: i64 = 86_400;

/// Zones and their offsets in February, in minutes.
const ZONES: [(&str, i32); 5] =
    [("Europe/Berlin", 60), ("America/New_York", -300), ("UTC", 0), ("Asia/Kolkata", 330), ("Pacific/Auckland", 780)];
const NAMES: [&str; 5] = ["Wei Wang", "Wei Wang", "Zoë O'Neil", "Łucja Żółć", "王 伟"];
const FORMATS: [&str; 5] =
    ["%A, %-d %B %Y, %-I:%M %p", "%d/%m/%Y %H:%M", "%m/%d/%Y %H:%M", "%d.%m.%Y %H:%M", "%m/%d/%y %H:%M"];

/// The headings before the dates, those of the dates, and those from the grade on.
const HEADINGS: [[&str; 3]; 3] = [
    [
        "Identifier,Full name,Status",
        ",Allow submissions from,Due date,Cut-off date",
        ",Grade,Maximum grade,Grade can be changed,Last modified (submission),Last modified (grade)",
    ],
    ["ID,Name,Status", ",Beginn,Fällig,Letzte", ",Bewertung,Bestwertung,Änderbar,Abgabe,Bewertet"],
    ["編號,全名,狀態", ",開始,規定繳交時間,拒收", ",成績,最高成績,可變更,最後修改(繳交),最後修改(成績)"],
];

struct Student {
    handed_in: Time,
    /// An extension, or an override of the due date.
    until: Option<Time>,
    is_draft: bool,
    by_hand: Option<u32>,
}

/// As Moodle's `format_time` writes a delay.
fn delay(seconds: i64) -> String {
    let units = [(DAY_S, "days"), (3_600, "hours"), (60, "mins"), (1, "secs")];
    let first = units.iter().position(|(unit_s, _)| seconds >= *unit_s).unwrap();
    let second =
        units.get(first + 1).map(|(unit_s, name)| (seconds % units[first].0 / unit_s, name)).filter(|it| it.0 > 0);
    format!(
        " - {} {}{} late",
        seconds / units[first].0,
        units[first].1,
        second.map_or(String::new(), |(n, name)| format!(" {n} {name}"))
    )
}

/// Grades one class. Returns how many of its scores were exported at once, and how many there are.
fn grade(seed: u64) -> (usize, usize) {
    let random = &mut Pcg64::seed_from_u64(seed);
    let (zone, offset) = *ZONES.choose(random).unwrap();
    let (profile, profile_offset) =
        if random.random_bool(0.5) { (zone, offset) } else { *ZONES.choose(random).unwrap() };
    let is_zone_stated = random.random_bool(0.3);
    let [offset, profile_offset] = [offset, profile_offset].map(|minutes| FixedOffset::east_opt(60 * minutes).unwrap());
    let whole_minute: Time = format!("2027-02-11T23:59:00{offset}").parse().unwrap();
    let due = whole_minute + TimeDelta::seconds(*[0, 59].choose(random).unwrap());
    let grace_minutes = *[0, 15].choose(random).unwrap();
    let max_percent = *[10, 100, 100].choose(random).unwrap();
    // If neither the zone nor the deadline in Moodle is the assignment's, nothing in the worksheet shows either.
    let shift_s =
        if profile == zone || is_zone_stated { *[0, 0, -7_200, 5 * DAY_S].choose(random).unwrap() } else { 0 };
    let moodles_due = whole_minute + TimeDelta::seconds(shift_s);
    let has_overrides = random.random_bool(0.4);
    let students = Vec::from_iter((0..NAMES.len()).map(|at| {
        let spread_s = *[90, 7_200, DAY_S].choose(random).unwrap();
        let late_s = random.random_range(-2..4) * DAY_S + random.random_range(-spread_s..spread_s);
        let until = (at == 0).then(|| moodles_due.max(whole_minute) + TimeDelta::days(random.random_range(1..4)));
        let by_hand = random.random_bool(0.1).then_some(25);
        Student { handed_in: due + TimeDelta::seconds(late_s), until, is_draft: random.random_bool(0.1), by_hand }
    }));

    let [before, dates, after] = *HEADINGS.choose(random).unwrap();
    let format = *FORMATS.choose(random).unwrap();
    let has_groups = random.random_bool(0.3);
    let written = |time: Time, format: &str| time.with_timezone(&profile_offset).format(format).to_string();
    let mut worksheet = format!(
        "{before}{}{}{after}\n",
        if has_overrides { dates } else { "" },
        if has_groups { ",Group" } else { "" }
    );
    let classroom = classroom(&[]);
    for (id, (student, name)) in (10..).zip(students.iter().zip(NAMES)) {
        classroom.write(format!("class/{name}_{id}_assignsubmission_file/raft.rs"), str::from_utf8(RIGHT).unwrap());
        let own_due = student.until.unwrap_or(moodles_due);
        let mut status = if student.is_draft { "Draft (not submitted)" } else { "Submitted" }.to_owned();
        let late_s = (student.handed_in - own_due).num_seconds();
        status.extend((late_s > 0 && !student.is_draft).then(|| delay(late_s)));
        status.extend(
            student
                .until
                .filter(|_| !has_overrides)
                .map(|until| format!(" - Extension granted until: {}", written(until, FORMATS[0]))),
        );
        let dates = if has_overrides { format!(",,\"{}\",", written(own_due, format)) } else { String::new() };
        let group = if has_groups { ",Lab Tue 14:00" } else { "" };
        let grade = student.by_hand.map_or(String::new(), |grade| grade.to_string());
        let time = written(student.handed_in, format);
        worksheet += &format!("Participant {id},{name},\"{status}\"{dates}{group},{grade},40.00,Yes,\"{time}\",-\n");
    }
    classroom.write("ws.csv", &worksheet);
    let rule = format!(
        "[late]\ndue = {}\ntime_zone = \"{zone}\"\npercent_per_day = 10\ngrace_minutes = {grace_minutes}\nmax_percent = {max_percent}\n",
        due.to_rfc3339()
    );
    classroom.write("homework-3.toml", read(&classroom, "homework-3.toml") + &rule);

    let stated = if is_zone_stated { format!("--worksheet-zone {profile}") } else { String::new() };
    let line =
        format!("class --assignment homework-3.toml --out results --worksheet ws.csv --gradebook grades.csv {stated}");
    let ran = attempt(&classroom, &line);
    let context = format!("seed {seed}, profile in {profile} {stated}\n{rule}{worksheet}{}", ran.stderr);
    let mut exported = 0;
    for (row, student) in spreadsheet::rows(&read(&classroom, "grades.csv")).skip(1).zip(&students) {
        let [grade, modified] = [5, 1].map(|from_the_end| &row.cells[row.cells.len() - from_the_end]);
        if modified == "-" {
            assert_eq!(grade.parse().ok(), student.by_hand, "{context}");
            continue;
        }
        let late_s = (student.handed_in - student.until.unwrap_or(due)).num_seconds() - 60 * grace_minutes;
        let truth = 40 - 4 * ((late_s.max(0) + DAY_S - 1) / DAY_S).min(max_percent / 10);
        assert!(
            grade == truth.to_string() && !student.is_draft && student.by_hand.is_none(),
            "{grade} for {truth} in {:?}\n{context}",
            row.cells
        );
        exported += 1;
    }
    assert_eq!(ran.status, Some(i32::from(exported < students.len())), "{context}");
    // What is printed decides each doubt. A grade by hand comes up once the score is clear.
    let mut last = ran;
    let mut entries = String::new();
    for _ in 0..2 {
        if last.status != Some(0) {
            entries += &printed_entries(&last.stderr);
            classroom.write("results/overrides.toml", &entries);
            last = attempt(&classroom, "merge results --worksheet ws.csv");
        }
    }
    assert_eq!(last.status, Some(0), "{context}{}", last.stderr);
    (exported, students.len())
}

fn true_or_withheld() {
    let (exported, all): (Vec<usize>, Vec<usize>) = (0..CLASSES).map(grade).unzip();
    let exported: usize = exported.iter().sum();
    let all: usize = all.iter().sum();
    // Withholding everything would be true too.
    assert!(exported * 3 > all && exported < all, "{exported} of {all} scores were exported");
}
