use std::fs;

use testkit::Scratch;
use testkit::git::git;

use super::*;

const PLAIN: &str = "harness/ch01/src/plain/exercise.toml";
const STAGED: &str = "harness/ch01/src/staged/exercise.toml";
const LAYERED: &str = "harness/ch01/src/layered/exercise.toml";

const LIST: &str = "
    title = 'T'
    budget = { schedule_ms = 1, exercise_ms = 1, memory_mib = 1, output_kib = 1, grade_s = 1 }
    [[chapter]]
    id = 'ch01'
    title = 'One'
    dir = 'ch01-one'
    exercise = [
      { id = 'plain' },
      { id = 'staged' },
      { id = 'layered' },
      { id = 'in_place', title = 'I', hints = ['a', 'b', 'c'], checks = [{ name = 'a', points = 1 }] },
    ]
";

const WITH_HINTS: &str = "title = 'P'\nhints = ['a', 'b', 'c']\nchecks = [{ name = 'a', points = 1 }]\n";

const WITH_STAGES: &str = "
    title = 'S'
    types = ['Store']
    checks = [{ name = 'a', points = 1, stage = 'one' }, { name = 'b', points = 1, stage = 'two' }]
    stage = [{ name = 'one', title = '1', hints = ['x'] }, { name = 'two', title = '2', hints = ['y'] }]
";

const SECOND_STAGE: &str = "{ name = 'two', title = '2', hints = ['y'] }";

/// A file, a text in it, what replaces that text, the start of the reason, and a part of the advice.
#[rustfmt::skip]
const MISTAKES: [(&str, &str, &str, &str, &str); 27] = [
    (COURSE_FILE, "dir =", "dri =", "line 7: unknown field `dri`", "Correct the file"),
    (COURSE_FILE, "'layered'", "'plain'", "the id `plain` is used twice.", "List each once"),
    (COURSE_FILE, "'layered'", "'ch01'", "the id `ch01` is used twice.", "List each once"),
    (COURSE_FILE, "id = 'layered'", "", "an exercise of ch01 has no id.", "{ id = \"NAME\" }"),
    (COURSE_FILE, "'layered'", "'laired'", "it lists `laired` in ch01, but there is no folder", "Correct the id"),
    (COURSE_FILE, "{ id = 'plain' },", "", "it lists `layered`, but not its layer `plain`.", "List `plain` in ch01"),
    (COURSE_FILE, ", 'c'", "", "`in_place` has 2 hints.", "exactly three"),
    (PLAIN, "hints", "hnits", "line 2: unknown field `hnits`", "Correct the file"),
    (PLAIN, ", 'b', 'c'", "", "`plain` has 1 hint.", "exactly three"),
    (PLAIN, "'a', 'b', 'c'", "", "`plain` has no hints.", "exactly three"),
    (PLAIN, "{ name = 'a', points = 1 }", "", "`plain` has no checks.", "in `checks`"),
    (PLAIN, "1 }", "1 }, { name = 'a', points = 2 }", "`plain` lists the check `a` twice.", "each check once"),
    (PLAIN, "1 }", "1, stage = 'x' }", "the check `a` of `plain` names the stage `x`,", "Add that [[stage]]"),
    (STAGED, "stage = 'two'", "stage = 'tow'", "the check `b` of `staged` names the stage `tow`,", "one, two"),
    (STAGED, ", stage = 'two'", "", "the check `b` of `staged` names no stage.", "one, two"),
    (STAGED, SECOND_STAGE, "", "`staged` has 1 stage.", "two to eight"),
    (STAGED, "types", "hints = ['a']\ntypes", "`staged` has both stages and `hints`", "Move each hint"),
    (STAGED, "'two'", "'Two'", "the stage `Two` of `staged` has a name that does not begin", "Rename"),
    (STAGED, "'two'", "'one'", "the stage `one` of `staged` has the name of another stage", "Rename"),
    (STAGED, "'two'", "'b'", "the stage `b` of `staged` has the name of another stage or of a check.", "Rename"),
    (STAGED, "stage = 'two'", "stage = 'one'", "the stage `two` of `staged` has no checks.", "`stage = \"two\"`"),
    (STAGED, "['y']", "[]", "the stage `two` of `staged` has no hints.", "one to three"),
    (STAGED, "['y']", "['a', 'b', 'c', 'd']", "the stage `two` of `staged` has 4 hints.", "one to three"),
    (LAYERED, "'plain'", "'plian'", "the layer `plian` of `layered` is not an exercise", "Correct `layers`"),
    (LAYERED, "'plain'", "'layered'", "the layer `layered` of `layered` has no file", "Correct `layers`"),
    (LAYERED, "'plain'", "'in_place'", "the layer `in_place` of `layered` has no types.", "`types` of `in_place`"),
    (required::FILE, "'plain'", "'plian'", "line 1: There is no exercise `plian`.", required::ADVICE),
];

fn course() -> Scratch {
    let scratch = Scratch::new("load");
    scratch.write(COURSE_FILE, LIST);
    scratch.write(PLAIN, format!("{WITH_HINTS}types = ['Log']\n"));
    scratch.write(STAGED, WITH_STAGES);
    scratch.write(LAYERED, format!("{WITH_HINTS}layers = {{ log = 'plain', store = 'staged' }}\n"));
    scratch.write(required::FILE, "required = ['plain']\n");
    scratch
}

fn commit(scratch: &Scratch, paths: &str) {
    git(&scratch.0, "init --quiet");
    for setting in ["user.name Ann", "user.email ann@example.org", "commit.gpgsign false"] {
        git(&scratch.0, &format!("config {setting}"));
    }
    git(&scratch.0, &format!("add {paths}"));
    git(&scratch.0, "commit --quiet --message=first");
}

/// The message, after the name of the file that it has to blame.
fn refusal(scratch: &Scratch, blamed: &str) -> String {
    let error = Course::load(&scratch.0).expect_err(blamed);
    assert_eq!(error.path, scratch.0.join(blamed), "{error}");
    let message = error.to_string();
    let start = format!("{} can't be used: ", error.path.display());
    message.strip_prefix(&start).expect(&message).to_owned()
}

#[test]
fn each_mistake_is_blamed_on_its_own_file_with_advice_that_sets_no_work_aside() {
    let scratch = course();
    commit(&scratch, ".");
    Course::load(&scratch.0).unwrap();
    for (file, from, to, what, advice) in MISTAKES {
        let correct = fs::read_to_string(scratch.0.join(file)).unwrap();
        scratch.write(file, correct.replace(from, to));
        let message = refusal(&scratch, file);
        assert!(message.starts_with(what) && message.contains(advice), "{message}");
        assert!(message.contains("`git diff HEAD -- ") && !message.contains("stash"), "{message}");
        scratch.write(file, correct);
    }
}

#[test]
fn git_is_not_mentioned_for_a_file_that_is_in_no_commit() {
    let scratch = course();
    scratch.write(PLAIN, "title = 'P'");
    assert!(!refusal(&scratch, PLAIN).contains("git"));
    commit(&scratch, COURSE_FILE);
    scratch.write(COURSE_FILE, format!("{LIST}# An author's change.\n"));
    assert!(!refusal(&scratch, PLAIN).contains("git"));
    git(&scratch.0, "add .");
    assert!(!refusal(&scratch, PLAIN).contains("git"));
}

#[test]
fn a_missing_file_is_restored_only_if_a_commit_has_it() {
    let scratch = course();
    commit(&scratch, &format!("{COURSE_FILE} {PLAIN}"));
    fs::remove_file(scratch.0.join(STAGED)).unwrap();
    let message = refusal(&scratch, STAGED);
    assert!(message.starts_with("it is missing.") && !message.contains("git"), "{message}");
    fs::remove_dir_all(scratch.0.join("harness/ch01/src/plain")).unwrap();
    let message = refusal(&scratch, PLAIN);
    assert!(message.ends_with(&checkout::restore_advice(&scratch.0.join(file_of("ch01", "plain")))), "{message}");
    git(&scratch.0, &format!("stash push --quiet -- {PLAIN}"));
    assert!(scratch.0.join(PLAIN).exists());
}

#[test]
fn a_student_with_a_handout_is_told_how_to_restore_a_damaged_file() {
    let scratch = course();
    scratch.write(checkout::HANDOUT_LISTING, "{}");
    commit(&scratch, ".");
    scratch.write(COURSE_FILE, "[budget");
    assert!(refusal(&scratch, COURSE_FILE).ends_with(&checkout::restore_advice(&scratch.0.join(COURSE_FILE))));
}
