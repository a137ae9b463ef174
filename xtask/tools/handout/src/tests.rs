use std::process::Command;

use course::lessons::{self, NodeCode};
use course::samples::{COURSE, SWAPPED, passes};
use testkit::Scratch;
use testkit::git::{commit, git};

use super::*;

fn read(folder: &Path) -> Version {
    version::of_folder(folder, |_| true).unwrap()
}

fn checkout() -> &'static Path {
    testkit::root()
}

fn answer() -> String {
    (0..COPIED_LINES).map(|line| format!("let secret_{line} = {line};\n")).collect()
}

/// A repository in `course`, whose instructor has solved the exercise.
fn small(name: &str) -> Scratch {
    let scratch = Scratch::new(name);
    let solution = format!("// learner: begin\n{}// learner: | todo!()\n// learner: end\n", answer());
    scratch.write("course/solutions/ch01-one/src/first.rs", &solution);
    scratch.write("course/harness/ch01/src/first/stub.rs", "todo!()\n");
    scratch.write("course/exercises/ch01-one/Cargo.toml", "[package]\n");
    scratch.write("course/exercises/ch01-one/src/first.rs", "my own answer");
    scratch.write("course/exercises/ch01-one/src/first/more.rs", "more of it");
    scratch.write("course/homework/seeds.toml", "seeds = [71]");
    scratch.write("course/lessons/old.md", "a lesson");
    commit(&scratch.0.join("course"));
    scratch
}

fn hand_out(scratch: &Scratch) -> Result<String, String> {
    make(&scratch.0.join("course"), &scratch.0.join("copy"), None).map_err(|failure| failure.to_string())
}

#[test]
fn a_preset_syllabus_is_a_listed_file_of_the_handout_and_must_be_committed() {
    let scratch = small("handout-preset");
    let course = scratch.path("course");
    let copy = scratch.path("copy");
    let preset = |week| ChosenSyllabus { name: Some("term".to_owned()), week: Some(week) };
    scratch.write("course/docs/syllabuses/term/week-03.toml", "exercise = [{ id = 'first' }]");
    let with_preset = |week| Additions { preset: preset(week), ..Additions::default() };
    let refusal = make_with(&course, &copy, &with_preset(3)).unwrap_err().to_string();
    assert!(refusal.contains("docs/syllabuses/term/ is not in your last commit"), "{refusal}");
    commit(&course);
    for week in [3, 4] {
        assert!(make_with(&course, &copy, &with_preset(week)).unwrap().contains("follow the syllabus `term`"));
        assert_eq!(ChosenSyllabus::read(&copy, choice::PRESET).unwrap(), Some(preset(week)));
    }
    assert!(hand_out(&scratch).unwrap().contains("it follows no syllabus"));
    assert!(!copy.join(choice::PRESET).exists());
}

#[test]
fn compiled_nodes_are_listed_files_of_the_handout_and_come_from_committed_code() {
    let scratch = small("handout-nodes");
    let course = scratch.path("course");
    let copy = scratch.path("copy");
    let path = lessons::carried_module("first");
    let module = File::new(*b"\0asm\r\n");
    let compile = || Ok(Version::from([(path.clone(), module.clone())]));
    let with_nodes = || make_with(&course, &copy, &Additions { nodes: Some(&compile), ..Additions::default() });
    assert!(with_nodes().unwrap().contains("They give away"));
    assert_eq!((NodeCode::of(&copy), &read(&copy)[&path]), (NodeCode::Carried, &module));
    assert!(Listing::load(&copy.join(LISTING)).unwrap().has(&path, &module));
    assert_eq!(cut(&read(&copy))[&path], module, "`update` cuts what it is given");

    assert!(hand_out(&scratch).unwrap().contains("do not run. `--nodes`"));
    assert_eq!(NodeCode::of(&copy), NodeCode::Missing);

    scratch.write("course/solutions/ch01-one/src/first.rs", "changed");
    let refusal = with_nodes().unwrap_err().to_string();
    assert!(refusal.contains("solutions/ch01-one/src/first.rs") && refusal.contains("git stash"), "{refusal}");
}

#[test]
fn the_site_of_a_handout_is_in_its_settings_and_in_its_readme() {
    let scratch = Scratch::new("handout-site");
    let site: SiteAddress = "https://example.org/class/book".parse().unwrap();
    let told = make_with(checkout(), &scratch.0, &Additions { site: Some(&site), ..Additions::default() }).unwrap();
    assert!(told.contains("link to https://example.org/class/book/."), "{told}");
    assert_eq!(course::Course::load(&scratch.0).unwrap().site, Some(site));
    let readme = fs::read_to_string(scratch.path("README.md")).unwrap();
    assert!(readme.contains("(https://example.org/class/book/tour.html)"));
}

#[test]
fn the_readme_of_a_handout_promises_puzzles_only_if_it_has_nodes_or_a_site() {
    let readme = ("README.md", include_str!("../../../../README.md"));
    let promises_puzzles = |more: (&str, &str)| {
        let course = [readme, more].map(|(path, text)| (path.to_owned(), File::new(text)));
        let text = cut(&course.into())["README.md"].text();
        assert!(text.contains("examples that you can step through"), "the examples are always there");
        ["puzzle", "--tour"].map(|words| text.contains(words))
    };
    assert_eq!(promises_puzzles(("course.toml", "title = 'T'")), [false; 2]);
    assert_eq!(promises_puzzles(("course.toml", "site = 'https://example.org'")), [true; 2]);
    assert_eq!(promises_puzzles(("lessons/nodes/raft.wasm", "")), [true; 2]);
}

#[test]
fn the_readme_of_a_handout_describes_that_copy() {
    let is_read = |path: &String| path == "README.md" || path == "course.toml" || path.ends_with("/exercise.toml");
    let mut course = version::of_commit(Git::at(checkout()), "HEAD").unwrap();
    course.retain(|path, _| is_read(path));
    let ours = course["README.md"].text();
    for choice in ["", "required = ['warm_up', 'own_store']\noptional = ['paxos']"] {
        let scratch = Scratch::new("handout-readme");
        course.insert(required::FILE.to_owned(), File::new(choice));
        let copy = cut(&course);
        copy.iter().for_each(|(path, file)| file.write(&scratch.path(path)).unwrap());
        let readme = copy["README.md"].text();
        for exercise in Course::load(&scratch.0).unwrap().chapters.iter().flat_map(|chapter| &chapter.exercises) {
            let id = &exercise.id;
            // An instructor's own exercise is not in the table.
            if ours.contains(&format!("`{id}`")) {
                assert_eq!(readme.contains(&format!("*`{id}`*")), exercise.further, "{id}");
            }
        }
        for words in ["learn alone", "`solutions/`", "`cargo xtask test`", "not in a handout"] {
            assert!(ours.contains(words) && !readme.contains(words), "{words}");
        }
        assert_eq!(cut(&copy)["README.md"].text(), readme, "`update` cuts what it is given");
    }
}

#[test]
fn the_instructor_is_told_what_would_surprise_the_class() {
    let scratch = small("handout-notes");
    let course = scratch.path("course");
    let address = WebAddress::of("https://example.org/full").unwrap();
    let preset = ChosenSyllabus { name: Some("term".to_owned()), week: None };
    let additions = Additions { preset, repository: Some(&address), ..Additions::default() };
    let told = || {
        commit(&course);
        let told = make_with(&course, &scratch.path("copy"), &additions).unwrap().replace('\n', " ");
        ["for learning alone", "`first` is required", "`0 of 1 chapters", "remote `origin`"].map(|it| told.contains(it))
    };
    scratch.write("course/course.toml", COURSE.replace("dir = ", "route = ['second']\ndir = "));
    scratch.write("course/docs/syllabuses/term/week-01.toml", "exercise = [{ id = 'second' }]");
    git(&course, "remote add origin git@example.org:full.git");
    assert_eq!(told(), [true; 4]);
    scratch.write(format!("course/{}", required::FILE), SWAPPED);
    git(&course, "remote set-url origin git@example.org:elsewhere.git");
    assert_eq!(told(), [false; 4]);
}

#[test]
fn the_handout_of_this_course_is_a_workspace_that_matches_its_lock_file() {
    let scratch = Scratch::new("handout-workspace");
    let told = make(checkout(), &scratch.0, None).unwrap();
    assert!(!told.contains("left out"), "say whether students get it, in GIVEN or FOR_AUTHORS: {told}");
    assert!(!scratch.0.join(".git").exists());
    // Asked for a program that isn't there, cargo reads every manifest and the lock file before it says so.
    let args = ["build", "--offline", "--locked", "--package", "xtask", "--bin", "no-such-program"];
    let mut cargo = Command::new(env!("CARGO"));
    cargo.args(args).current_dir(&scratch.0).env("CARGO_TARGET_DIR", scratch.0.join("target"));
    let says = String::from_utf8(cargo.output().unwrap().stderr).unwrap();
    assert!(says.contains("no bin target named `no-such-program`"), "{says}");
    let course = course::Course::load(&scratch.0).unwrap();
    for chapter in &course.chapters {
        for exercise in chapter.exercises.iter().filter(|exercise| exercise.has_a_file()) {
            let file = course::source::Source::Exercises.unit(&scratch.0, chapter, &exercise.id).file;
            assert!(stub::is_untouched(&scratch.0, chapter, &exercise.id, &fs::read_to_string(file).unwrap()));
            let page = scratch.0.join(course::LESSONS).join(course::page(chapter, Some(exercise)));
            for include in fs::read_to_string(&page).unwrap().split("{{#include ").skip(1) {
                let path = include.split([':', '}']).next().unwrap();
                assert!(page.with_file_name(path).exists(), "{} includes {path}", page.display());
            }
        }
    }
}

#[test]
fn a_plain_cargo_test_in_a_handout_covers_the_exercises_and_nothing_else() {
    let scratch = Scratch::new("handout-members");
    make(checkout(), &scratch.0, None).unwrap();
    let mut cargo = Command::new(env!("CARGO"));
    let output =
        cargo.args(["metadata", "--no-deps", "--format-version", "1"]).current_dir(&scratch.0).output().unwrap();
    let workspace: serde_json::Value = serde_json::from_slice(&output.stdout).unwrap();
    let members = workspace["workspace_default_members"].as_array().unwrap();
    assert_eq!(members.len(), course::Course::load(&scratch.0).unwrap().chapters.len());
    assert!(members.iter().all(|member| member.as_str().unwrap().contains("-exercises")), "{members:?}");
}

/// An editor compiles all targets of all packages, also their unit tests.
#[test]
fn no_source_in_the_handout_includes_a_file_that_is_left_out() {
    let scratch = Scratch::new("handout-includes");
    make(checkout(), &scratch.0, None).unwrap();
    let mut includes = 0;
    for (source, file) in read(&scratch.0).iter().filter(|(path, _)| path.ends_with(".rs")) {
        let text = file.text();
        let starts = ["include_str!(\"", "include_bytes!(\"", "include!(\"", "\n#[path = \""];
        let paths = starts.iter().flat_map(|start| text.split(start).skip(1)).filter_map(|rest| rest.split('"').next());
        for path in paths {
            let is_there = |root: &Path| root.join(source).with_file_name(path).exists();
            assert_eq!(is_there(&scratch.0), is_there(checkout()), "{source} includes {path}");
            includes += 1;
        }
    }
    assert!(includes > 20, "{includes}");
}

#[test]
fn the_handout_of_this_course_has_no_text_of_a_solution() {
    let course = version::of_commit(Git::at(checkout()), "HEAD").unwrap();
    let copy = cut(&course);
    for word in ["solutions/", "specimens/", "hostile/", "published/", "mutants", "xtask/tests/", "forgetful_clock"] {
        assert!(course.keys().any(|path| path.contains(word)), "{word}");
        assert_eq!(copy.keys().find(|path| path.contains(word)), None);
    }
    // Stricter than the command. The peer of `schema_drift` has to name the same states in the same order.
    let found = leaks(&course, &copy, 5);
    assert!(found.keys().all(|path| path == "harness/ch01/src/schema_drift/world/peer.rs"), "{found:#?}");
    // The search finds what there is to find: each solution, and the answers outside of `solutions/`.
    let found = leaks(&course, &course, COPIED_LINES);
    let solutions = version::exercises(&course).into_values().map(|it| it.work.replacen("exercises", "solutions", 1));
    for path in solutions.chain([PAGE_WITH_AN_ANSWER.to_owned()]) {
        // The warm-up has fewer lines than the command looks for, so only the stricter search guards it.
        let found = if path.ends_with("/warm_up.rs") { &leaks(&course, &course, 5) } else { &found };
        assert!(found.contains_key(&path), "{path}");
    }
}

#[test]
fn no_guide_in_the_handout_links_to_a_file_that_is_left_out() {
    let scratch = Scratch::new("handout-links");
    make(checkout(), &scratch.0, None).unwrap();
    let mut links = 0;
    let mut broken = Vec::new();
    for (page, file) in read(&scratch.0) {
        // The book checks the links of the lessons.
        if !page.ends_with(".md") || page.starts_with("lessons/") {
            continue;
        }
        let text = file.text();
        let targets = text.split("](").skip(1).filter_map(|rest| rest.split([')', '#']).next());
        for target in targets.filter(|target| !target.starts_with("http")) {
            if !scratch.0.join(&page).with_file_name(target).exists() {
                broken.push(format!("{page}: {target}"));
            }
            links += 1;
        }
    }
    assert!(links > 20 && broken.is_empty(), "{links} links, of which these are broken: {broken:#?}");
}

#[test]
fn nothing_of_the_instructors_own_is_handed_out() {
    let scratch = small("handout-own");
    scratch.write("course/harness/ch01/src/first/specimens/stages/once.rs", "the first stage, solved");
    commit(&scratch.0.join("course"));
    scratch.write("course/lessons/draft.md", "not committed");
    let told = hand_out(&scratch).unwrap();
    let copy = read(&scratch.0.join("copy"));
    assert_eq!(copy["exercises/ch01-one/src/first.rs"].text(), "todo!()\n");
    let expected = ["exercises/ch01-one/Cargo.toml", "exercises/ch01-one/src/first.rs", LISTING];
    let expected = [&expected[..], &["harness/ch01/src/first/stub.rs", "lessons/old.md"]].concat();
    assert_eq!(copy.keys().collect::<Vec<_>>(), expected);
    assert!(told.contains("left out:\n  exercises/ch01-one/src/first/more.rs\n  homework/\n"), "{told}");
    assert!(told.contains("What you have not committed is not in it"), "{told}");
}

#[test]
fn a_solution_that_was_pasted_somewhere_stops_the_handout() {
    for path in ["lessons/old.md", "harness/ch01/src/first/stub.rs"] {
        let scratch = small("handout-pasted");
        scratch.write(format!("course/{path}"), answer().replace("let", "    let"));
        commit(&scratch.0.join("course"));
        let told = hand_out(&scratch).unwrap_err();
        assert!(told.contains("lines in a row from solutions/ch01-one/src/first.rs"), "{told}");
        assert!(!scratch.0.join("copy").exists());
    }
}

#[test]
fn hidden_seeds_in_a_syllabus_stop_the_handout() {
    let scratch = small("handout-seeds");
    let with = |rest: &str| {
        scratch.write("course/docs/syllabuses/short/week-01.toml", format!("[[exercise]]\nid = 'first'\n{rest}"));
        commit(&scratch.0.join("course"));
        hand_out(&scratch)
    };
    for seeds in ["[hidden]\nseeds = [71]\n", "[hidden]\rseeds = [71]\r", "[hidden]\nseeds\u{a0}= [71]\n"] {
        assert!(with(seeds).unwrap_err().contains("short/week-01.toml has hidden seeds"));
    }
    assert!(!scratch.0.join("copy").exists());
    with("# [hidden]\n").unwrap();
    assert!(scratch.0.join("copy/docs/syllabuses/short/week-01.toml").exists());
}

#[test]
fn an_earlier_handout_is_replaced_unless_somebody_has_worked_in_it() {
    let scratch = small("handout-again");
    hand_out(&scratch).unwrap();
    scratch.write("copy/syllabus.md", "week 1");
    git(&scratch.0.join("course"), "mv lessons/old.md lessons/new.md");
    commit(&scratch.0.join("course"));
    hand_out(&scratch).unwrap();
    let copy = read(&scratch.0.join("copy"));
    assert_eq!(
        ["lessons/old.md", "lessons/new.md", "syllabus.md"].map(|it| copy.contains_key(it)),
        [false, true, true]
    );
    scratch.write("copy/exercises/ch01-one/src/first.rs", "work");
    let before = read(&scratch.0.join("copy"));
    assert!(hand_out(&scratch).unwrap_err().contains("first.rs is not an unchanged file of a handout"));
    assert_eq!(read(&scratch.0.join("copy")), before);
}

#[test]
fn a_folder_that_is_in_use_and_a_course_without_git_are_refused() {
    let scratch = small("handout-refused");
    scratch.write("copy/thesis.tex", "mine");
    assert!(hand_out(&scratch).unwrap_err().contains("thesis.tex"));
    let told = make(&scratch.0.join("copy"), &scratch.0.join("other"), None).unwrap_err().to_string();
    assert!(told.contains("`git init`"), "{told}");
}

#[test]
fn commands_that_need_solutions_say_that_a_handout_has_none() {
    let scratch = small("handout-kind");
    hand_out(&scratch).unwrap();
    assert!(need_solutions(&scratch.0.join("course")).is_ok());
    assert!(need_solutions(&scratch.0.join("copy")).unwrap_err().to_string().contains("a copy for students"));
}

#[test]
fn every_handout_has_the_choice_of_what_is_required_that_the_instructor_grades_with() {
    let scratch = small("handout-required");
    let course = scratch.0.join("course");
    let choice = format!("course/{}", required::FILE);
    let in_copy = || passes(&course::Course::load(&scratch.0.join("copy")).unwrap());
    scratch.write("course/course.toml", COURSE);
    commit(&course);
    scratch.write(&choice, SWAPPED);
    assert!(hand_out(&scratch).unwrap_err().contains("required.toml is not as in your last commit"));
    commit(&course);
    for _ in 0..2 {
        assert!(hand_out(&scratch).unwrap().contains("that you chose in harness/required.toml"));
        assert_eq!(in_copy(), [false, true]);
    }
    fs::remove_file(scratch.0.join(choice)).unwrap();
    assert!(hand_out(&scratch).is_err());
    commit(&course);
    hand_out(&scratch).unwrap();
    assert_eq!(in_copy(), [true, false]);
}

#[test]
fn seeds_marks_and_answers_stop_the_handout_wherever_they_lie() {
    let utf_16 = "\u{feff}[hidden]\r\nseeds = [71]".encode_utf16().flat_map(u16::to_le_bytes).collect();
    let files: [(&str, Vec<u8>, &str); 8] = [
        ("docs/homework.toml", "hidden.seeds = [71]".into(), "hidden seeds"),
        ("lessons/old.txt", utf_16, "hidden seeds"),
        ("docs/marks.toml", "[[late]]\nstudent = 'ada'".into(), "overrides"),
        ("harness/r.json", r#"{"schema": "faultlines/grade-results/v1"}"#.into(), "results"),
        ("docs/marks.csv", "\u{feff}name,score,max_score,trust".into(), "results"),
        ("docs/exam/record.json", r#"{"seed": "2:a", "kinds": [], "digest": ""}"#.into(), "the seed of a sheet"),
        ("docs/exam/k.csv", "Name,ID,Sheet,1a,File\r\n".into(), "an answer key"),
        ("docs/exam/a.html", r#"<!DOCTYPE html><body class="answers">"#.into(), "an answer key"),
    ];
    for (path, bytes, what) in files {
        let scratch = small("handout-secrets");
        scratch.write(format!("course/{path}"), bytes);
        commit(&scratch.0.join("course"));
        let told = hand_out(&scratch).unwrap_err();
        assert!(told.contains(&format!("{path} has {what}")) && !scratch.0.join("copy").exists(), "{told}");
    }
}
