use report::CheckStatus;
use testkit::Scratch;

use super::stored::{LIMIT, parse};
use super::*;
use crate::lookup::Pair;
use crate::route::Route;
use crate::samples::{BOTH, after, course, empty_sources, staged_course, stopped_at_the_second_stage, summary};

fn next_of<'c>(course: &'c Course, progress: &Progress) -> Option<Pair<'c>> {
    Route::new(course, None, progress, &Sources::default()).next().map(|next| (next.chapter, next.exercise))
}

#[test]
fn a_check_that_stops_at_a_stage_counts_and_a_compiler_error_keeps_that_stage() {
    let course = staged_course();
    let progress = stopped_at_the_second_stage(Progress::default());
    let at_hand = |progress: &Progress| progress.current_stage(&course.chapters[0].exercises[0]).map(|it| it.number);
    assert_eq!((progress.status("first"), at_hand(&progress)), (ExerciseStatus::Failed, Some(2)));
    let mut refused = summary("first", &[]);
    refused.chapters[0].exercises[0].status = ExerciseStatus::DoesNotCompile;
    assert_eq!(at_hand(&after(progress, refused)), Some(2));
    let released = after(Progress::default(), summary("first", &[("it_is_sent", CheckStatus::Holds)]));
    assert_eq!(at_hand(&released), None, "a pass stays one when checks are added");
}

#[test]
fn a_warm_up_comes_first_only_for_who_has_begun_nothing_else() {
    let mut course = course();
    (course.chapters[0].exercises[0].warm_up, course.chapters[0].exercises[0].further) = (true, true);
    let mut progress = Progress::default();
    assert_eq!(next_of(&course, &progress).unwrap().1.id, "first");
    for (status, next) in [(CheckStatus::Violated, Some("second")), (CheckStatus::Holds, None)] {
        progress.take(&course, &Sources::default(), &Sources::default(), &summary("second", &[("r", status)]), 1);
        assert_eq!(next_of(&course, &progress).map(|(_, it)| it.id.as_str()), next);
    }
    course.chapters[0].exercises[0].further = false;
    assert_eq!(next_of(&course, &progress).unwrap().1.id, "first", "unless its chapter needs it");
}

#[test]
fn results_survive_from_one_run_to_the_next() {
    let scratch = Scratch::new("progress-survives");
    let sources = Sources::now(&scratch.0, &course());
    assert!(record(&scratch.0, &course(), &sources, &summary("first", &BOTH), &[]).1.is_empty());
    let (progress, note) = Progress::load(&scratch.0);
    assert_eq!(note, None);
    assert_eq!(progress.status("first"), ExerciseStatus::Passed);
    assert_eq!(progress.status("second"), ExerciseStatus::NotStarted);
}

#[test]
fn a_run_of_one_promise_changes_the_verdict_on_that_promise_and_is_no_pass() {
    let mut progress = Progress::default();
    let sources = Sources::default();
    let broken = [("p", CheckStatus::Violated), ("q", CheckStatus::Panicked)];
    progress.take(&course(), &sources, &sources, &summary("first", &broken), 7);
    progress.take(&course(), &sources, &sources, &summary("first", &BOTH[..1]), 8);
    let entry = progress.entry("first");
    assert_eq!(entry.last.map(|last| (last.status, last.checked_at_s)), Some((ExerciseStatus::Failed, 7)));
    assert_eq!((entry.promises["p"].status, entry.promises["q"].status), (CheckStatus::Holds, CheckStatus::Panicked));
}

#[test]
fn a_file_from_before_promises_were_kept_is_still_read() {
    let last = r#"{"status":"passed","points":{"earned":3,"possible":3},"checked_at_s":7,"source":"ab"}"#;
    let file = format!(r#"{{"schema":"faultlines/progress/v1","exercises":{{"first":{{"last":{last},"hints":2}}}}}}"#);
    let progress = parse(&file).expect("it is not put aside");
    assert!(progress.passed("first") && progress.entry("first").promises.is_empty());
}

#[test]
fn an_exercise_that_does_not_compile_is_kept_without_checks() {
    let mut broken = summary("first", &[]);
    broken.chapters[0].exercises[0].status = ExerciseStatus::DoesNotCompile;
    let mut progress = Progress::default();
    progress.take(&course(), &Sources::default(), &Sources::default(), &broken, 7);
    assert_eq!(progress.status("first"), ExerciseStatus::DoesNotCompile);
}

#[test]
fn hints_are_kept_when_a_run_is_recorded() {
    let mut progress = Progress::default();
    progress.set_hints("first", 2);
    progress.take(&course(), &Sources::default(), &Sources::default(), &summary("first", &BOTH), 7);
    assert_eq!(progress.entry("first").hints, 2);
}

#[test]
fn a_late_verdict_on_an_earlier_text_does_not_hide_the_one_on_the_present_text() {
    let sources = |text: &str| Sources([("first".to_owned(), text.to_owned())].into());
    let before = sources("before");
    let now = sources("now");
    let mut progress = Progress::default();
    progress.take(&course(), &now, &now, &summary("first", &BOTH), 7);
    let broken = summary("first", &[("p", CheckStatus::Violated), ("q", CheckStatus::Holds)]);
    progress.take(&course(), &before, &now, &broken, 8);
    assert_eq!(progress.status("first"), ExerciseStatus::Passed);
    progress.take(&course(), &now, &now, &broken, 9);
    assert_eq!(progress.status("first"), ExerciseStatus::Failed);
}

#[test]
fn of_many_who_write_at_once_nobody_is_forgotten() {
    let scratch = Scratch::new("progress-at-once");
    std::thread::scope(|scope| {
        for number in 0..8 {
            let root = &scratch.0;
            scope.spawn(move || update(root, |progress| progress.set_hints(&format!("e{number}"), 1)));
        }
    });
    let (progress, _) = Progress::load(&scratch.0);
    assert!((0..8).all(|number| progress.entry(&format!("e{number}")).hints == 1), "{progress:?}");
}

fn chapters_passed(course: &Course, progress: &Progress) -> usize {
    Score::of(course, progress, &empty_sources()).chapters_passed
}

#[test]
fn the_exercise_at_hand_is_the_first_that_has_not_passed() {
    let course = course();
    let mut progress = Progress::default();
    let at_hand = |progress: &Progress| next_of(&course, progress).map(|(_, exercise)| exercise.id.clone());
    assert_eq!(at_hand(&progress).as_deref(), Some("first"));
    progress.take(&course, &Sources::default(), &Sources::default(), &summary("first", &BOTH), 7);
    assert_eq!(at_hand(&progress).as_deref(), Some("second"));
    assert_eq!(chapters_passed(&course, &progress), 0);
    progress.take(
        &course,
        &Sources::default(),
        &Sources::default(),
        &summary("second", &[("r", CheckStatus::Holds)]),
        7,
    );
    assert_eq!(at_hand(&progress), None);
    assert_eq!(chapters_passed(&course, &progress), 1, "a chapter without exercises can't pass");
}

#[test]
fn a_chapter_passes_without_what_goes_further_and_that_comes_last() {
    let mut course = course();
    let mut progress = Progress::default();
    course.chapters[0].exercises[0].further = true;
    let at_hand = |progress: &Progress| next_of(&course, progress).map(|(_, exercise)| exercise.id.clone());
    assert_eq!(at_hand(&progress).as_deref(), Some("second"));
    let sources = Sources::default();
    progress.take(&course, &sources, &sources, &summary("second", &[("r", CheckStatus::Holds)]), 7);
    assert_eq!(chapters_passed(&course, &progress), 1);
    assert_eq!(at_hand(&progress).as_deref(), Some("first"));
}

#[test]
fn a_damaged_or_newer_file_is_put_aside_and_told() {
    for text in ["{ not json", r#"{"schema":"faultlines/progress/v9","exercises":[]}"#, "\u{fffd}"] {
        let scratch = Scratch::new("progress-damaged");
        scratch.write(".faultlines/progress.json", text);
        let (progress, note) = Progress::load(&scratch.0);
        assert_eq!(progress, Progress::default());
        assert!(note.expect("the learner is told").contains("It is now"), "{text}");
        let names: Vec<_> = fs::read_dir(scratch.0.join(FOLDER)).unwrap().flatten().map(|e| e.path()).collect();
        let [aside] = &names[..] else { panic!("only the file put aside is left: {names:?}") };
        assert_eq!(fs::read_to_string(aside).unwrap(), text);
    }
}

#[test]
fn a_file_with_a_byte_order_mark_is_read() {
    let scratch = Scratch::new("progress-mark");
    let progress = stopped_at_the_second_stage(Progress::default());
    let text = format!("\u{feff}{}", serde_json::to_string(&progress).unwrap());
    files::write_atomically(&path_in(&scratch.0), text.as_bytes()).unwrap();
    assert_eq!(Progress::load(&scratch.0), (progress, None));
}

#[test]
fn a_huge_file_is_put_aside_whole() {
    let scratch = Scratch::new("progress-huge");
    scratch.write(".faultlines/progress.json", "");
    fs::File::create(path_in(&scratch.0)).unwrap().set_len(LIMIT.bytes() + 1).unwrap();
    assert!(Progress::load(&scratch.0).1.unwrap().contains("is too large"));
    let sizes = fs::read_dir(scratch.0.join(FOLDER)).unwrap().map(|entry| entry.unwrap().metadata().unwrap().len());
    assert_eq!(sizes.collect::<Vec<_>>(), [LIMIT.bytes() + 1]);
}

/// A link to itself can't be read even by root.
#[test]
#[cfg(unix)]
fn an_unreadable_file_is_put_aside_and_told_once() {
    let scratch = Scratch::new("progress-unreadable");
    fs::create_dir_all(scratch.0.join(FOLDER)).unwrap();
    std::os::unix::fs::symlink("progress.json", path_in(&scratch.0)).unwrap();
    let note = Progress::load(&scratch.0).1.expect("the learner is told");
    assert!(note.contains("can't be read") && note.contains("It is now"), "{note}");
    assert_eq!(record(&scratch.0, &course(), &Sources::default(), &summary("first", &BOTH), &[]).1, [""; 0]);
    let links = fs::read_dir(scratch.0.join(FOLDER)).unwrap().filter(|it| it.as_ref().unwrap().path().is_symlink());
    assert_eq!((links.count(), Progress::load(&scratch.0).0.passed("first")), (1, true));
}

#[test]
#[cfg(unix)]
fn what_can_be_neither_read_nor_put_aside_is_left_alone() {
    let scratch = Scratch::new("progress-immovable");
    scratch.write(".faultlines/progress.json/inside", "mine");
    let (_, warnings) = record(&scratch.0, &course(), &Sources::default(), &summary("first", &BOTH), &[]);
    assert!(matches!(&warnings[..], [only] if only.contains("no progress is saved")), "{warnings:?}");
    assert!(path_in(&scratch.0).join("inside").exists());
}

#[test]
fn a_folder_that_cannot_be_written_is_a_warning() {
    let scratch = Scratch::new("progress-read-only");
    scratch.write(".faultlines", "a file where the folder should be");
    let (_, warnings) = record(&scratch.0, &course(), &Sources::default(), &summary("first", &BOTH), &[]);
    assert!(warnings.iter().any(|warning| warning.starts_with("progress is not kept")), "{warnings:?}");
}

#[test]
fn the_fingerprint_changes_with_any_file_of_the_exercise_and_with_no_other() {
    let scratch = Scratch::new("fingerprint");
    let now = || fingerprint(&scratch.0, "first");
    let missing = now();
    scratch.write("first.rs", "a");
    let one = now();
    assert_ne!(missing, one);
    scratch.write("second.rs", "a");
    assert_eq!(now(), one);
    scratch.write("first/deep/part.rs", "b");
    let two = now();
    assert_ne!(one, two);
    scratch.write("first/deep/part.rs", "c");
    assert_ne!(now(), two);
}

#[test]
fn the_bar_has_a_place_for_every_chapter() {
    assert_eq!(bar(3, 10), "[###-------] 3 of 10 chapters");
    assert_eq!(bar(0, 10), "[----------] 0 of 10 chapters");
    assert_eq!(bar(10, 10), "[##########] 10 of 10 chapters");
}

#[test]
fn a_digest_is_the_one_that_earlier_versions_stored() {
    let scratch = Scratch::new("progress-digest");
    scratch.write("a.rs", "fn a() {}");
    assert_eq!(digest(&scratch.0, &[scratch.path("a.rs")], "more"), "ea3a912389b1b615");
}
