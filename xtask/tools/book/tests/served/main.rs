//! The command as a browser meets it, over HTTP.

mod checkout;
#[cfg(unix)]
mod nodes;
mod pdf;
mod proxy;
mod released;
mod released_lectures;
mod solved;
#[cfg(unix)]
mod started;

use build::modules::RUSTC_ENV;
use report::{CheckResult, CheckStatus};

use checkout::{Response, Served, SmallCourse};

const TOKEN: &str = "vote/all_agree@1.0.2-3.171d99d1";

fn kept(name: &str) -> CheckResult {
    CheckResult::new(name, CheckStatus::Holds, "")
}

fn broken(name: &str) -> CheckResult {
    CheckResult { replay: Some(TOKEN.into()), ..CheckResult::new(name, CheckStatus::Violated, "n2 chose <b>8</b>") }
}

#[test]
fn a_page_says_where_it_stands_and_a_check_shows_after_a_reload() {
    let checkout = SmallCourse::new();
    let book = checkout.serve();
    book.get("/").says("0 of 2 chapters passed").says(r#"Next for you: <a href="/ch01/ring.html">"#);
    book.get("/ch02/vote.html")
        .says("Chapter 2</a> · exercise 1 of 1")
        .says("2. </span>Two</span></button>")
        .says("vote: not started")
        .says("One wins");
    checkout.write("exercises/one/src/ring.rs", "fn f() {}");
    book.get("/ch01.html").says("ring: not checked").lacks("Your promises");
    checkout.checked("ring", vec![kept("keys_stay")]);
    book.get("/").says("1 of 2 chapters passed").says("Chapter 1, One: passed").says(r#"<a href="/ch02/vote.html">"#);
    book.get("/").says(r#"<ol class="chapters"><li><a class="kept" href="/ch01.html""#);
    book.get("/ch01/ring.html").says("1 of 1 kept").lacks("changed").lacks("/play/");
}

#[test]
fn a_broken_promise_says_what_happened_and_leads_to_its_story_and_to_play() {
    let checkout = SmallCourse::new();
    checkout.checked("vote", vec![kept("one_wins"), broken("all_agree")]);
    let book = checkout.serve();
    let page = || book.get("/ch02/vote.html");
    page()
        .says("1 of 2 kept")
        .says("n2 chose &lt;b&gt;8")
        .says(&format!("action=\"/play/{TOKEN}\""))
        .says("action=\"/play/vote\"");
    page().lacks("/stories/").lacks("changed");
    checkout.write(".faultlines/stories/vote/all_agree.html", "the story");
    page().says("href=\"/stories/vote/all_agree.html\"");
    book.get("/stories/vote/all_agree.html").says("text/html").says("the story");
    checkout.write("exercises/two/src/vote.rs", "fn f() {}");
    page().says("Your file has changed since that check.").lacks("earlier version");
    checkout.checked("vote", vec![kept("all_agree")]);
    page().says("2 of 2 kept").lacks("/stories/").says("vote: failed, changed since");
    assert_eq!(page().1.matches("in an earlier version").count(), 1, "only the other promise is of the old text");
}

#[test]
fn progress_from_before_promises_were_kept_is_shown_and_damaged_progress_stops_nothing() {
    let checkout = SmallCourse::new();
    let last = r#"{"status":"passed","points":{"earned":1,"possible":1},"checked_at_s":7,"source":"ab"}"#;
    let old = format!(r#"{{"schema":"faultlines/progress/v1","exercises":{{"ring":{{"last":{last},"hints":0}}}}}}"#);
    checkout.write(".faultlines/progress.json", &old);
    let book = checkout.serve();
    book.get("/ch01/ring.html").says("0 of 2 chapters passed").says("ring: passed, changed since");
    checkout.write(".faultlines/progress.json", old.replace("\"ab\"", &format!("{:?}", checkout.source_of_ring())));
    book.get("/ch01/ring.html").says("1 of 2 chapters passed").says("1 of 1 points").says("the next one will");
    checkout.write(".faultlines/progress.json", "{");
    book.get("/ch01/ring.html").says("is damaged").says("0 of 2 chapters passed");
}

#[test]
fn promises_stand_under_their_stages_and_the_stage_at_hand_is_named() {
    let checkout = SmallCourse::staged();
    let book = checkout.serve();
    let page = || book.get("/ch01/knock.html");
    page()
        .says("Chapter 1</a> · warm-up")
        .lacks(", optional")
        .says(r##"href="#once">You are at stage 1 of 3: Ask once"##);
    book.get("/ch01/ring.html").says("exercise 1 of 1").lacks("You are at");
    checkout.checked("knock", vec![kept("it_is_sent"), broken("it_is_retried")]);
    let text = page().says("You are at stage 2 of 3: Ask again").1.clone();
    let mut rest = text.split_once("<section class=\"promises\">").expect("the promises").1;
    let first = ["Stage 1", "passed, 1 of 1 point<", "It is sent", "Stage 2", "you are here, 0 of 2 points"];
    for part in first.into_iter().chain(["It is retried", "Stage 3", "not reached yet, 0 of 3 points", "It ends"]) {
        rest = rest.split_once(part).unwrap_or_else(|| panic!("no `{part}` in {rest}")).1;
    }
    checkout.checked("knock", vec![kept("it_is_sent"), kept("it_is_retried"), kept("it_ends")]);
    page().says("passed, 3 of 3 points").lacks("You are at").lacks("you are here");
}

#[test]
fn the_built_book_has_stages_and_folded_fine_print() {
    let checkout = SmallCourse::staged();
    assert!(checkout.command().arg("--build").output().expect("it starts").status.success());
    Response(200, checkout.read("lessons/book/ch01/knock.html"))
        .says(r##"Send a <a href="#item-Knock"><code>Knock</code></a>"##)
        .says(r#"<details class="folded" id="fine-print">"#)
        .says(r#"id="item-Knock""#)
        .lacks("{{#");
}

#[test]
fn the_check_of_the_book_holds_a_page_to_the_stages_of_its_exercise() {
    let page = "lessons/src/ch01/knock.md";
    let contract = "harness/ch01/src/knock/contract.rs";
    let checked = |path, from, to| {
        let checkout = SmallCourse::staged();
        checkout.replace(path, from, to);
        let output = checkout.command().arg("--check").output().expect("it starts");
        (output.status.code(), String::from_utf8_lossy(&output.stderr).into_owned())
    };
    assert_eq!(checked(page, "Mind", "See"), (Some(0), String::new()));
    for (path, from, to, problem) in [
        (page, "{#again}", "", "begin one with `## Stage 2: Ask again {#again}`"),
        (page, "{{#stage knock/stop}}", "", "end its section with `{{#stage knock/stop}}`"),
        (page, "{{#fine_print knock}}", "", "put `{{#fine_print knock}}`"),
        (page, "knock/again", "knock/twice", "knock.md:5: `knock` has no stage `twice`"),
        (contract, "3: Stop", "3: End", "has no heading `# Stage 3: Stop`"),
    ] {
        let (status, said) = checked(path, from, to);
        assert!(status == Some(1) && said.contains(problem), "{said}");
    }
}

#[test]
fn other_sites_and_other_files_are_refused() {
    let checkout = SmallCourse::new();
    checkout.write(".faultlines/stories/vote/all_agree.html", "the story");
    let book = checkout.serve();
    assert_eq!(book.send("GET /", "Host: example.org").0, 403);
    let foreign = format!("Host: {}\r\nOrigin: http://example.org", book.host);
    for request in ["POST /play/vote", "POST /figures/ring"] {
        assert_eq!(book.send(request, &foreign).0, 403, "{request}");
    }
    for path in ["/play/vote", "/figures/ring"] {
        assert_eq!(book.get(path).0, 405, "{path} starts nothing");
    }
    for path in ["/../secret.txt", "/stories/vote/..%2F..%2F..%2Fsecret.txt", "/stories/..%2F../secret.txt", "/plays/0"]
    {
        assert_eq!(book.get(path).lacks("not for a browser").0, 404, "{path}");
    }
    for target in ["ring", "--root", "ch02"] {
        assert_eq!(book.post(&format!("/play/{target}")).0, 400, "{target}");
    }
}

#[test]
fn a_port_that_is_taken_is_an_error_that_names_it() {
    let taken = std::net::TcpListener::bind("127.0.0.1:0").expect("a port");
    let port = taken.local_addr().expect("an address").port().to_string();
    let checkout = SmallCourse::new();
    let output = checkout.command().args(["--no-open", "--port", &port]).output().expect("it starts");
    assert_eq!(output.status.code(), Some(2));
    assert!(String::from_utf8_lossy(&output.stderr).contains(&port), "{output:?}");
}

#[test]
fn a_book_has_the_usual_port_or_says_why_not() {
    let checkout = SmallCourse::new();
    // Any program on this machine may have the port. If none does, the first of these books gets it.
    let books = ["first", "second"].map(|log| {
        let mut command = checkout.command();
        command.stderr(std::fs::File::create(checkout.path(log)).expect("a file"));
        (Served::start_without_port(command), log)
    });
    for (book, log) in &books {
        assert_eq!(book.host == "127.0.0.1:4000", !checkout.read(log).contains("The usual port, 4000, is not free"));
        book.get("/").says("0 of 2 chapters passed");
    }
}

#[test]
fn the_built_book_has_boxes_citations_and_old_addresses_and_needs_no_server() {
    let checkout = SmallCourse::new();
    assert!(checkout.command().arg("--build").output().expect("it starts").status.success());
    let page = |path: &str| Response(200, checkout.read(&format!("lessons/book/{path}")));
    let vote = page("ch02/vote.html");
    vote.says("href=\"../ch02.html#sources\"").lacks("served.js").lacks("Your promises");
    let (_, from) = vote.1.split_once(r#"<div class="box definition" id="definition-quorum""#).expect("a box");
    let (inside, after) = from.split_once("</div>").expect("its end");
    assert!(inside.contains("<em>Most</em>") && after.contains("<p>After.</p>"), "{inside}");
    page("introduction.html").says("href=\"ch02/vote.html#definition-quorum\"");
    page("ch02.html").says(r##""#vote":"ch02/vote.html""##).says(r##""#the-contract":"ch02/vote.html#the-contract""##);
}

#[test]
fn a_recorded_example_is_served_and_built_without_solutions_and_without_webassembly() {
    let checkout = SmallCourse::new();
    let plays = r#"example = [{ name = "a_run", title = "A run", step = [{ at_us = 0, says = "It begins." }] }]"#;
    checkout.write("lessons/plays/ring.toml", plays);
    checkout.write("lessons/plays/recorded/ring/a_run.json", r#"{"lanes":["client"],"events":[],"messages":[]}"#);
    checkout.write("lessons/src/ch01/ring.md", "# Ring {#ring}\n\n{{#example ring/a_run}}\n");
    let has_the_example = |get: &dyn Fn(&str) -> Response| {
        get("/ch01/ring.html").says(r#"data-nodes="ring" data-example="a_run""#).says("data-timeline");
        get("/nodes/ring.json")
            .says("It begins.")
            .says(r#""run":"{\"lanes\":[\"client\"],\"events\":[],\"messages\":[]}""#);
        get("/nodes/index.html").says("<script");
        get("/nodes/vote.json").lacks("examples");
    };
    let book = checkout.serve();
    has_the_example(&|path| book.get(path));
    assert!(checkout.command().arg("--build").output().expect("it starts").status.success());
    has_the_example(&|path| Response(200, checkout.read(&format!("lessons/book{path}"))));
}

#[test]
fn a_book_that_can_have_no_nodes_is_built_and_says_what_is_missing() {
    let checkout = SmallCourse::new();
    let told = || {
        let output = checkout.command().arg("--build").env(RUSTC_ENV, "no-such-rustc").output().expect("it starts");
        assert!(output.status.success() && checkout.read("lessons/book/ch02/vote.html").contains("Vote"));
        String::from_utf8_lossy(&output.stderr).into_owned()
    };
    assert!(told().contains("this copy of the course has none"));
    checkout.write("solutions/two/src/vote.rs", "");
    assert!(told().contains("rustup target add wasm32-unknown-unknown"));
}

#[test]
fn the_command_that_clones_the_course_has_its_address_or_says_that_there_is_none() {
    let checkout = SmallCourse::new();
    checkout.write("lessons/src/introduction.md", "# Introduction\n\n{{#clone}}\n");
    checkout.serve().get("/").says("does not know where the course is published").says("git clone ADDRESS");
    checkout.write("course.toml", format!("repository = 'https://example.org/a/b'\n{}", checkout.read("course.toml")));
    checkout.serve().get("/").says("git clone https://example.org/a/b faultlines").lacks("ADDRESS");
}

#[test]
fn a_page_leads_along_the_chosen_syllabus_and_marks_where_it_stops() {
    let checkout = SmallCourse::staged();
    checkout.write("docs/syllabuses/way/step-1.toml", "exercise = [{ id = 'knock', up_to = 2 }]");
    checkout.write("docs/syllabuses/way/step-2.toml", "exercise = [{ id = 'vote' }]");
    checkout.write("docs/syllabuses/way/guide.toml", "after = { knock = 'That is why.', vote = 'So much.' }");
    let book = checkout.serve();
    let page = || book.get("/ch01/knock.html");
    page().lacks("syllabus").says(r#"<a rel="next" href="../ch01/ring.html">"#);
    checkout.write(".faultlines/syllabus.toml", "name = 'way'");
    checkout.checked("knock", vec![kept("it_is_sent")]);
    page()
        .says(r#"<a href="/ch01/knock.html#again">knock, stage 2</a>"#)
        .says("way: step 1 of 2; 1 of 3 stages passed");
    page().says(r#"<span class="up-next">Next for you: <a href="/ch01/knock.html#again">knock</a>"#);
    page().says(r#"That is why. Next: <a href="/ch02/vote.html">vote</a>.</p><h2 id="stop""#);
    page().says(r#"<a rel="next" href="/ch02/vote.html">"#).lacks(r#"<a rel="next" href="../ch01/ring.html">"#);
    book.get("/ch02/vote.html").says("So much.").lacks("skips");
    checkout.checked("knock", vec![kept("it_is_retried")]);
    page().says("2 of 2 kept").says(r#"Next for you: <a href="/ch02/vote.html">"#).lacks("You are at");
    checkout.write(".faultlines/syllabus.toml", "name = 'gone'");
    page().says("There is no syllabus `gone`").says("0 of 2 chapters passed");
}
