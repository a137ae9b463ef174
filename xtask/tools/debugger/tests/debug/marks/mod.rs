//! The marks of lines, for code that is compiled and run with its probes. `specimens/main.rs` is the program that runs it.

mod coverage;

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::Path;
use std::process::Command;

use debugger::marks::{Mark, Marker};
use debugger::probes::{Map, Probe};
use report::trail::Hit;
use testkit::{Ran, Scratch};

/// Some code, compiled into a program that runs it in steps.
struct Program {
    folder: Scratch,
    source: String,
    map: Map,
}

fn specimen(name: &str) -> String {
    fs::read_to_string(Path::new(env!("CARGO_MANIFEST_DIR")).join(format!("specimens/{name}.rs"))).unwrap()
}

impl Program {
    /// `name` is that of its folder, and `options` are rustc's.
    fn compile(name: &str, source: String, driver: &str, wanted: &dyn Fn(&Probe) -> bool, options: &[String]) -> Self {
        let folder = Scratch::new(name);
        let mut map = Map::default();
        folder.write("main.rs", specimen("main"));
        folder.write("probed/subject.rs", map.instrument(0, &source, wanted).unwrap());
        folder.write("original/subject.rs", &source);
        for module in ["probed", "original"] {
            folder.write(format!("{module}/mod.rs"), specimen(&format!("drivers/{driver}")));
        }
        let mut rustc = Command::new("rustc");
        rustc.arg("--edition=2024").args(options).arg(folder.path("main.rs")).arg("--out-dir").arg(&folder.0);
        Ran::of(rustc.current_dir(testkit::root())).exits(0);
        Program { folder, source, map }
    }

    /// Runs the module `probed` or `original`, and returns the probes that each step has hit.
    fn run(&self, module: &str) -> Vec<Vec<usize>> {
        let ran = Ran::of(Command::new(self.folder.path("main")).arg(module).current_dir(&self.folder.0)).exits(0);
        ran.stdout.lines().map(|line| serde_json::from_str(line).unwrap()).collect()
    }

    /// For each step, the marks of the lines of the functions that it lists.
    fn marks(&self) -> Vec<BTreeMap<usize, Mark>> {
        let lines = Vec::from_iter(self.source.lines());
        let hit = Hit::default();
        let of_step = |probes: Vec<usize>| {
            let hits = BTreeMap::from_iter(probes.iter().map(|probe| (*probe, &hit)));
            let functions = BTreeSet::from_iter(probes.iter().map(|probe| self.map.probes[*probe].function));
            let of_function = |function| Vec::from_iter(Marker::new(&self.map, function, &lines).marks(&hits));
            functions.into_iter().flat_map(of_function).collect()
        };
        self.run("probed").into_iter().map(of_step).collect()
    }
}

/// Each line of a specimen: its code, the marks that are written beside it, and those that it gets with these probes.
fn written_and_given(test: &str, name: &str, wanted: &dyn Fn(&Probe) -> bool) -> Vec<(String, String, String)> {
    let program = Program::compile(&format!("{test}-{name}"), specimen(name), name, wanted, &[]);
    let steps = program.marks();
    let sign = |mark: &Mark| match mark {
        Mark::Ran => '+',
        Mark::Skipped => '-',
        Mark::Unknown => '?',
    };
    let row = |(line, text): (usize, &str)| {
        let (code, written) = text.split_once(" //= ").unwrap_or((text, ""));
        let given = steps.iter().filter_map(|marks| marks.get(&line)).map(sign).collect();
        (format!("{name}.rs:{line}: {}", code.trim()), written.to_owned(), given)
    };
    (1..).zip(program.source.lines()).map(row).collect()
}

#[test]
fn each_line_gets_the_marks_that_are_written_beside_it() {
    let rows = ["forms", "interrupted"].map(|name| written_and_given("marks", name, &|_| true)).concat();
    let wrong = Vec::from_iter(rows.iter().filter(|(_, written, given)| written != given));
    assert!(wrong.is_empty(), "{}", String::from_iter(wrong.iter().map(|row| format!("{row:?}\n"))));
}

#[test]
fn without_some_probes_a_line_may_lose_its_mark_but_never_gets_the_opposite_one() {
    let rows = written_and_given("fewer-marks", "forms", &|probe| !probe.is_wrapper);
    // Without its probe, a step in which only an `await` returns does not list its function.
    for (code, written, given) in rows.iter().take_while(|(code, ..)| !code.contains("async fn")) {
        assert_eq!(written.len(), given.len(), "{code}");
        let is_opposite = |pair| matches!(pair, ('+', '-') | ('-', '+'));
        assert!(!written.chars().zip(given.chars()).any(is_opposite), "{code}: {given} instead of {written}");
    }
    assert!(rows.iter().any(|(code, _, given)| code.ends_with("&& (term > 2") && given == "???"));
}
