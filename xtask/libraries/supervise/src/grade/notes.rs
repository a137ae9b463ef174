//! What the learner's source adds to the message of a check.

use std::cell::LazyCell;

use report::verdict::not_deterministic;
use report::{CheckResult, Reason};

/// Where a check says that the code is not deterministic, names the likely lines of `source` before the usual causes.
pub(super) fn name_causes_of_nondeterminism(source: &str, checks: &mut [CheckResult]) {
    let causes = LazyCell::new(|| scan::causes_of_nondeterminism(source).join(", and at "));
    for check in checks {
        if check.reason == Some(Reason::NotDeterministic) && !causes.is_empty() {
            check.message = not_deterministic(Some(&causes));
        }
    }
}

#[cfg(test)]
mod tests {
    use report::CheckStatus;

    use super::*;

    #[test]
    fn the_lines_that_may_make_code_nondeterministic_come_before_the_usual_causes() {
        let told = |source, reason| {
            let mut checks = [CheckResult { reason, ..CheckResult::new("a", CheckStatus::Undecided, "any words") }];
            name_causes_of_nondeterminism(source, &mut checks);
            checks[0].message.clone()
        };
        let source = "fn f(m: HashMap<u8, u8>) { m.keys();\nstd::thread::spawn(g);\nrand::rng(); }";
        let lines = "line 2 (`std::thread::spawn`), and at line 3 (`rand::rng`)";
        assert_eq!(told(source, Some(Reason::NotDeterministic)), not_deterministic(Some(lines)));
        assert_eq!(told("fn f() { std::process::exit(0) }", Some(Reason::NotDeterministic)), "any words");
        assert_eq!(told(source, None), "any words");
    }
}
