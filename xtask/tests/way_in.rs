//! What a newcomer meets first: little to read before the first point, and a first failure that is as the lessons show it.

use std::fs;
use std::path::Path;
use std::process::Command;

use author::prove::specimen;
use course::progress::Progress;
use course::syllabus::choice::ChosenSyllabus;
use course::syllabus::{Followed, Guide};
use course::{Context, Course, chapter_page, checkout, stub};
use report::Summary;
use system::Paint;
use system::lock::Lock;

/// The first `check` adds about 80 words. The summary of the chapter has a limit of its own.
const MAX_WORDS: usize = 680;

fn context() -> Context {
    let root = checkout::root().expect("tests run in a checkout");
    let course = Course::load(&root).expect("our own course.toml is well-formed");
    Context { root, course, paint: Paint::plain() }
}

fn read(path: &Path) -> String {
    fs::read_to_string(path).unwrap_or_else(|error| panic!("{}: {error}", path.display())).replace('\r', "")
}

fn xtask() -> Command {
    Command::new(env!("CARGO_BIN_EXE_xtask"))
}

/// Code counts, too. Only what has neither a letter nor a digit does not.
fn words(text: &str) -> usize {
    text.split_whitespace().filter(|word| word.contains(char::is_alphanumeric)).count()
}

/// What the README says above its example of a failure.
fn first_screen(readme: &str) -> &str {
    readme.split_once("\n## ").expect("the README has sections").0
}

#[test]
fn few_words_lead_from_the_readme_to_the_first_point() {
    let root = context().root;
    let readme = read(&root.join("README.md"));
    let readme = first_screen(&readme);
    assert!(readme.contains("cargo xtask check") && readme.contains("warm-up"), "{readme}");

    let lesson = xtask().args(["lesson", "warm_up/call"]).output().expect("xtask starts");
    let lesson = String::from_utf8(lesson.stdout).expect("a lesson is text");
    assert!(lesson.contains(".await") && lesson.contains("Return its reply"), "it teaches, and asks:\n{lesson}");

    let counts = [readme, &lesson, &read(&stub::path(&root, "ch01", "warm_up"))].map(words);
    println!("words in the README, the lesson and the stub: {counts:?}");
    assert!(counts.iter().sum::<usize>() <= MAX_WORDS, "the README, the lesson and the stub have {counts:?} words");
}

#[test]
fn each_of_our_chapters_has_an_opening_its_practice_and_a_text_for_who_has_passed_it() {
    let context = context();
    let guide = Guide::of_course(&context);
    // An instructor's own chapters come after ours.
    for chapter in context.course.chapters.iter().take(10) {
        let id = &chapter.id;
        assert!(guide.after.get(id).is_some_and(|text| words(text) <= 60), "{id} needs a short text in the guide");
        assert_eq!(chapter_page::opening(&context.root, chapter), Some(format!("{id}/in_brief")));
        assert_eq!(chapter_page::practice(&context.root, chapter), Some(format!("{id}/practice")));
        let shown = xtask().args(["lesson", &format!("{id}/in_brief")]).output().expect("xtask starts").stdout;
        let shown = String::from_utf8(shown).expect("a lesson is text");
        assert!(
            shown.starts_with(&chapter.title) && shown.contains("\nIn brief\n") && shown.contains("\nNext: "),
            "{shown}"
        );
    }
}

/// From the README's first line, with what the commands print.
const MAX_WORDS_OF_THE_SHORT_WAY: usize = 860;

#[test]
fn few_words_lead_from_the_readme_to_the_first_point_of_the_short_way() {
    let context = context();
    let readme = read(&context.root.join("README.md"));
    let track = readme.lines().find(|line| line.contains("cargo xtask syllabus short")).expect("the README offers it");
    let readme = format!("{}{track}", first_screen(&readme));
    let told = show::syllabus::way_on(&context, &short_way(&context), &Progress::default());
    assert!(told.contains("cargo xtask lesson unique_ids/count"), "{told}");

    let lesson = xtask().args(["lesson", "unique_ids/count"]).output().expect("xtask starts");
    let lesson = String::from_utf8(lesson.stdout).expect("a lesson is text");
    assert!(lesson.contains("context.output") && lesson.contains("What your code must do"), "{lesson}");

    let counts = [readme.as_str(), &told, &lesson, &read(&stub::path(&context.root, "ch03", "unique_ids"))].map(words);
    println!("words in the README, the command, the lesson and the stub: {counts:?}");
    assert!(counts.iter().sum::<usize>() <= MAX_WORDS_OF_THE_SHORT_WAY, "they have {counts:?} words");
}

fn short_way(context: &Context) -> Followed<'_> {
    Followed::of(context, &ChosenSyllabus { name: Some("short".to_owned()), week: None }).unwrap().unwrap()
}

#[test]
fn the_page_of_the_short_way_has_its_steps_and_says_what_the_commands_say() {
    let context = context();
    let page = read(&context.root.join("lessons/src/short-way.md"));
    let syllabus = short_way(&context).syllabus;
    let mut rest = page.as_str();
    for week in &syllabus.weeks {
        let task = &week.tasks[0];
        let id = &task.exercise.id;
        let step = format!("{}. **{}:**", week.number, week.subject());
        let stages = format!("{id}.md), stages 1 to {}.", task.last_stage().unwrap().number);
        let why = syllabus.guide.after.get(id).cloned();
        assert_eq!(why.is_some(), week.number < 6, "each step but the last leads to the next: {id}");
        for part in [step, stages].into_iter().chain(why) {
            rest = rest.split_once(&part).unwrap_or_else(|| panic!("the page lacks `{part}`")).1;
        }
    }
}

#[test]
fn no_stage_of_the_short_way_sends_its_reader_to_a_chapter_or_needs_the_paper() {
    let context = context();
    for position in short_way(&context).positions() {
        for stage in position.task.staged() {
            let lesson = xtask().args(["lesson", &stage.target()]).output().expect("xtask starts").stdout;
            let lesson = String::from_utf8(lesson).unwrap().to_lowercase();
            assert!(lesson.contains("what your code must do"), "{lesson}");
            let text = lesson + &stage.stage.hints.concat();
            assert!(!text.contains("chapter") && !text.contains("of the paper"), "{}:\n{text}", stage.target());
        }
    }
}

#[test]
fn the_lessons_show_the_failure_that_follows_the_first_stage() {
    let context = context();
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("first_stage");
    // Another `cargo test` may run at the same time.
    let _alone = Lock::take(&folder.with_extension("lock"), || {});
    fs::create_dir_all(&folder).expect("the target folder is writable");
    let specimen = specimen::folder(&context.root, "ch01", "warm_up").join("stages/call.rs");
    fs::copy(specimen, folder.join("warm_up.rs")).expect("the first stage has a specimen");

    let output = xtask().args(["check", "warm_up", "--json", "--root"]).arg(&folder).output().expect("xtask starts");
    let summary: Summary = serde_json::from_slice(&output.stdout).expect("check --json prints one JSON object");
    let exercise = summary.exercises().next().expect("one was asked for");
    let broken = exercise.checks.iter().find(|check| !check.holds()).expect("the second stage fails");
    let story = show::story(&context, exercise, broken);
    // What follows names places, and not the failure.
    let story = story.split("\nlesson:").next().unwrap_or_default();

    let file = "lessons/src/ch01/warm_up_failure.txt";
    assert!(read(&context.root.join(file)) == story, "{file} should be:\n{story}");
}

#[test]
fn the_lesson_on_the_fallacies_shows_the_given_program_at_work() {
    let context = context();
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("given_program");
    let _alone = Lock::take(&folder.with_extension("lock"), || {});
    fs::create_dir_all(&folder).expect("the target folder is writable");
    let stub = read(&stub::path(&context.root, "ch01", "fallacies"));
    let todo = stub.lines().find(|line| line.contains("todo!")).expect("the stub has one");
    fs::write(folder.join("fallacies.rs"), stub.replace(todo, "Client::default()")).expect("it is writable");

    let token = "fallacies/it_works_on_a_perfect_network@1.716300000.all.edb0821d";
    let output = xtask().args(["replay", token, "--root"]).arg(&folder).output().expect("xtask starts");
    let told = String::from_utf8(output.stdout).expect("a replay is text");
    assert!(output.status.success(), "{told}");
    let diagram = told.split("\n\n").nth(1).unwrap_or_default();

    let file = "lessons/src/ch01/fallacies_run.txt";
    assert!(read(&context.root.join(file)).trim_end() == diagram, "{file} should be:\n{diagram}");
}

#[test]
fn each_stage_of_the_fallacies_names_its_fallacy_and_its_exercise_in_few_words() {
    const MAX_WORDS: usize = 160;
    let context = context();
    let (chapter, exercise) = context.course.exercise("fallacies").expect("the course begins with it");
    let page = read(&context.root.join("lessons/src/ch01/fallacies.md"));
    for stage in exercise.staged() {
        let (_, section) = page.split_once(&format!("{{#{}}}\n", stage.stage.name)).expect("it has a section");
        let (section, _) = section.split_once("{{#stage").expect("the contract ends it");
        let fallacy = format!("Fallacy {}: ", stage.number);
        let deep = chapter.exercises.iter().find(|it| it.title.starts_with(&fallacy)).expect("each has an exercise");
        assert!(section.contains(&fallacy) && section.contains(&format!("[`{}`]", deep.id)), "{section}");
        assert!(words(section) <= MAX_WORDS, "{} words in:\n{section}", words(section));
    }
}

/// Cargo would build a program in an exercise's crate for every check, so these crates have none.
#[test]
fn the_manual_explains_what_cargo_run_says_in_the_folder_of_an_exercise() {
    let context = context();
    let folder = context.root.join("exercises").join(&context.course.chapters[0].dir);
    let ran = Command::new(env!("CARGO")).args(["run", "--offline"]).current_dir(&folder).output();
    let said = String::from_utf8(ran.expect("cargo starts").stderr).expect("an error is text");
    let error = "a bin target must be available for `cargo run`";
    assert!(said.contains(error), "{said}");
    assert!(read(&context.root.join("docs/troubleshooting.md")).contains(error));
}

/// An exercise that differs from its stub counts as begun, and leads a newcomer past the warm-up. An author may have
/// work in `exercises/`, so this looks at the last commit.
#[test]
fn a_fresh_clone_has_only_stubs() {
    let context = context();
    let committed = |path: &Path| {
        let name = format!("HEAD:./{}", checkout::relative(&context.root, path));
        let shown = Command::new("git").args(["show", &name]).current_dir(&context.root).output().ok()?;
        shown.status.success().then(|| String::from_utf8_lossy(&shown.stdout).into_owned())
    };
    for chapter in &context.course.chapters {
        for exercise in &chapter.exercises {
            let file = context.root.join("exercises").join(&chapter.dir).join(format!("src/{}.rs", exercise.id));
            let stub = stub::path(&context.root, &chapter.id, &exercise.id);
            // Without a commit of both there is no clone to speak of.
            if let Some((text, stub)) = committed(&file).zip(committed(&stub)) {
                assert!(stub::same_text(&stub, &text), "{} is not its stub: run `cargo xtask stubs`", file.display());
            }
        }
    }
}
