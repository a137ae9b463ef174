//! Failures of an exercise with layers that no rule has traced to one layer.
//!
//! The rules of such an exercise name the file of the layer that broke its promise, and a panic names its line. For a run
//! that the simulator stops, the harness names both files. A run that hangs, aborts or is not deterministic gets them here,
//! and so does one that is stopped before any node has shown its log.

use course::Layers;
use report::{CheckResult, CheckStatus, Panic, Reason};

/// Adds both files, and the reason for naming both, to a failure that names neither.
pub(crate) fn name_both_layers(layers: &Layers, check: &mut CheckResult) {
    let [log, store] = [&layers.log, &layers.store].map(|id| format!("{id}.rs"));
    let is_named = match &check.reason {
        Some(Reason::Panic(Panic { place: Some(place), .. })) => {
            [&log, &store].iter().any(|it| place.file.ends_with(*it))
        }
        reason => *reason == Some(Reason::InALayer),
    };
    let Some(reason) = reason(check).filter(|_| !is_named) else { return };
    let either = format!("in the log ({log}) or in the store ({store})");
    let told = match check.status {
        CheckStatus::Panicked => {
            format!("{either}, which the check can't tell apart because {reason}: {}", check.message)
        }
        _ => format!(
            "{either}: {}. The check can't tell which layer it is, because {reason}.",
            check.message.trim_end_matches('.')
        ),
    };
    match &mut check.counterexample {
        Some(example) if example.happened == check.message => example.happened.clone_from(&told),
        Some(example) if check.status == CheckStatus::Panicked => {
            example.happened += &format!("\nThe cause is {either}.")
        }
        _ => {}
    }
    check.message = told;
}

/// Why no layer is named; `None` if the result is not a failure of the learner's code.
fn reason(check: &CheckResult) -> Option<&'static str> {
    match check.status {
        CheckStatus::Holds | CheckStatus::NotImplemented => None,
        CheckStatus::Undecided if matches!(check.reason, Some(Reason::TokenRefused(_))) => None,
        CheckStatus::Undecided => Some("it sees the two layers only together"),
        CheckStatus::Violated => Some("the run was stopped before either layer could be judged"),
        CheckStatus::Panicked => Some("the panic is at a line of neither file"),
        CheckStatus::TimedOut | CheckStatus::Aborted => Some("both layers run in one process"),
    }
}

#[cfg(test)]
mod tests {
    use course::{Course, target};
    use report::Counterexample;

    use super::*;
    use crate::Outcome;
    use crate::grade::result_with_checks;

    /// The result of the exercise's first check, if the grading program reports this.
    fn result(id: &str, status: CheckStatus, reason: Option<Reason>, fault: Option<&str>) -> CheckResult {
        let message = "it did not stop";
        let root = testkit::root().to_owned();
        let course = Course::load(&root).expect("our own course.toml is well-formed");
        let selection = target::select(&course, &[id.to_owned()]).unwrap();
        let wanted = &selection.chapters[0].exercises[0];
        let counterexample = Some(Counterexample { happened: message.to_owned(), ..Counterexample::default() });
        let checks =
            vec![CheckResult { counterexample, reason, ..CheckResult::new(wanted.checks[0], status, message) }];
        let outcome = Outcome { checks, fault: fault.map(str::to_owned), ..Outcome::default() };
        result_with_checks(wanted, "", true, outcome).checks.remove(0)
    }

    #[test]
    fn a_failure_that_names_no_file_names_both_and_says_why() {
        use CheckStatus::{Aborted, Panicked, TimedOut, Undecided, Violated};
        for (id, store) in [("own_kv", "replicated_kv.rs"), ("own_store", "coherent_store.rs")] {
            for status in [Violated, Panicked, TimedOut, Aborted, Undecided] {
                let check = result(id, status, None, None);
                let files = format!("in the log (raft_snapshot.rs) or in the store ({store})");
                assert!(check.message.starts_with(&files) && check.message.contains(" because "), "{}", check.message);
                assert_eq!((check.status, check.counterexample.unwrap().happened), (status, check.message));
            }
        }
    }

    #[test]
    fn any_other_result_stays_as_it_is() {
        let place = Some(report::Place { file: "src/replicated_kv.rs".to_owned(), line: 3, column: 1 });
        for (id, status, reason, fault) in [
            ("own_kv", CheckStatus::Violated, Some(Reason::InALayer), None),
            ("own_kv", CheckStatus::Panicked, Some(Reason::Panic(Panic { message: String::new(), place })), None),
            ("own_kv", CheckStatus::Undecided, Some(Reason::TokenRefused(String::new())), None),
            ("own_kv", CheckStatus::Undecided, None, Some("the disk is full")),
            ("own_kv", CheckStatus::Holds, None, None),
            ("raft", CheckStatus::Violated, None, None),
        ] {
            assert_eq!(result(id, status, reason, fault).message, "it did not stop");
        }
    }
}
