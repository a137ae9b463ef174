//! Judges histories of your own.
//!
//! ```text
//! cargo run --release -p check --example judge -- --model MODEL FILE…
//! ```
//!
//! prints one line per file, `FILE VERDICT MILLIS`, and nothing else. The formats are those of [`check::format`]:
//! `register` reads Jepsen's histories of a register, `kv` reads histories of a map of strings, and `lists` reads
//! transactions that Jepsen records for Elle. Anomalies of transactions are described on standard error. The exit
//! status is 0 if every file could be read and judged, whatever the verdicts, and 2 otherwise.

use std::hash::Hash;
use std::path::Path;
use std::process::ExitCode;
use std::time::Instant;

use check::format::{self, FormatError};
use check::linearizability::{self, Limits, Verdict};
use check::objects::{Map, Register};
use check::transactions::{self, Anomaly, Isolation, Transactions};
use intake::Refused;

const USAGE: &str = "\
usage: judge --model register|kv|lists FILE…

Says of each history whether it is linearizable: `FILE linearizable|not|undecided MILLIS`; or how well transactions were isolated:
`FILE strict-serializable|serializable|snapshot-isolation|read-committed|less|undecided MILLIS`, with the anomalies on standard error.

  --model register   the files are Jepsen's jepsen.log, history.txt or history.edn: one register, initially nil
  --model kv         the files have a map of EDN for each event: get, put and append of strings under keys
  --model lists      the files have a map of EDN for each event: transactions that read lists and append to them,
                     or registers that are written once

`:fail` means that an operation had no effect. Only in the old logs, whose lines begin with `INFO  jepsen.util -`, does a failed
:cas also say that the register held another value. Events of the nemesis are skipped.

Ends with 0 if every file could be read and judged, whatever the verdicts, and with 2 otherwise.";

/// Which object the histories are about.
#[derive(Clone, Copy)]
enum Object {
    Register,
    Map,
    Lists,
}

fn main() -> ExitCode {
    let arguments: Vec<String> = std::env::args().skip(1).collect();
    if arguments.iter().any(|argument| argument == "--help" || argument == "-h") {
        println!("{USAGE}");
        return ExitCode::SUCCESS;
    }
    let (object, files) = match parse(&arguments) {
        Ok(parsed) => parsed,
        Err(message) => {
            eprintln!("error: {message}\n\n{USAGE}");
            return ExitCode::from(2);
        }
    };
    let mut all_judged = true;
    for file in files {
        match judge(object, Path::new(&file)) {
            Ok((verdict, millis)) => println!("{file} {verdict} {millis}"),
            Err(message) => {
                eprintln!("error: {file}: {message}");
                all_judged = false;
            }
        }
    }
    if all_judged { ExitCode::SUCCESS } else { ExitCode::from(2) }
}

/// Parses the command line.
fn parse(arguments: &[String]) -> Result<(Object, Vec<String>), String> {
    let mut object = None;
    let mut files = Vec::new();
    let mut rest = arguments.iter();
    while let Some(argument) = rest.next() {
        let model = match argument.strip_prefix("--model") {
            Some("") => Some(rest.next().map_or("", String::as_str)),
            Some(value) => value.strip_prefix('='),
            None => None,
        };
        match model {
            Some("register") => object = Some(Object::Register),
            Some("kv") => object = Some(Object::Map),
            Some("lists") => object = Some(Object::Lists),
            Some(other) => return Err(format!("there is no model `{other}`; it is register, kv or lists")),
            None if argument.starts_with('-') => return Err(format!("there is no option `{argument}`")),
            None => files.push(argument.clone()),
        }
    }
    let object =
        object.ok_or("which object are the histories about? Say --model register, --model kv or --model lists")?;
    if files.is_empty() {
        return Err("there is nothing to judge: name at least one file".to_owned());
    }
    Ok((object, files))
}

/// The verdict on a file, and the milliseconds that judging it took.
#[expect(clippy::disallowed_methods, reason = "the time is shown and decides nothing")]
fn judge(object: Object, file: &Path) -> Result<(&'static str, u128), String> {
    let text = intake::read(file, format::LIMIT).map_err(|refused| match refused {
        Refused::Unreadable(_) => refused.to_string(),
        _ => format!("it {refused}"),
    })?;
    let in_file = |error: FormatError| error.to_string();
    let start = Instant::now();
    let verdict = match object {
        Object::Register => {
            let history = format::register(&text).map_err(in_file)?;
            linearizability::check(&Register::default(), &history, Limits::default())
        }
        Object::Map => linearizability::check(&Map, &format::map(&text).map_err(in_file)?, Limits::default()),
        Object::Lists => {
            let history = format::transactions(&text).map_err(in_file)?;
            let found = transactions::find(&history, true).map_err(|error| error.to_string())?;
            let said = isolation(&history, &found);
            let took = start.elapsed().as_millis();
            found.iter().for_each(|anomaly| eprintln!("{}: {}", file.display(), anomaly.drawn(&history)));
            return Ok((said, took));
        }
    };
    let said = match verdict {
        Verdict::Linearizable(_) => "linearizable",
        Verdict::NotLinearizable(_) => "not",
        Verdict::Undecided { .. } => "undecided",
    };
    Ok((said, start.elapsed().as_millis()))
}

/// The strongest isolation level that allows the anomalies of this history.
fn isolation<K: Clone + Eq + Hash, E: Clone + Eq + Hash>(
    history: &Transactions<K, E>,
    found: &[Anomaly],
) -> &'static str {
    let keeps = |isolation: Isolation| found.iter().all(|one| one.is_strict || !isolation.forbids(one.kind));
    match () {
        () if found.is_empty() => "strict-serializable",
        () if keeps(Isolation::Serializable) => "serializable",
        () if keeps(Isolation::Snapshot) => match transactions::shows_snapshot_isolation(history) {
            Ok(true) => "snapshot-isolation",
            _ => "undecided",
        },
        () if keeps(Isolation::ReadCommitted) => "read-committed",
        () => "less",
    }
}
