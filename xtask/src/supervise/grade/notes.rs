//! What the learner's source adds to the message of a check.

use std::cell::LazyCell;

use report::CheckResult;
use report::message::Undecided;

use crate::course::scan;

/// Where a check says that the code is not deterministic, names the likely lines of `source` before the usual causes.
pub(super) fn name_causes_of_nondeterminism(source: &str, checks: &mut [CheckResult]) {
    let causes = LazyCell::new(|| scan::causes_of_nondeterminism(source).join(", and at "));
    for check in checks {
        if Undecided::of(check) == Some(Undecided::NotDeterministic(None)) && !causes.is_empty() {
            check.message = Undecided::NotDeterministic(Some(&causes)).to_string();
        }
    }
}

#[cfg(test)]
mod tests {
    use report::CheckStatus;

    use super::*;

    #[test]
    fn the_lines_that_may_make_code_nondeterministic_come_before_the_usual_causes() {
        let general = Undecided::NotDeterministic(None).to_string();
        let told = |source, status, message: &str| {
            let mut checks = [CheckResult::new("a", status, message)];
            name_causes_of_nondeterminism(source, &mut checks);
            checks[0].message.clone()
        };
        let source = "fn f(m: HashMap<u8, u8>) { m.keys();\nstd::thread::spawn(g);\nrand::rng(); }";
        let lines = "line 2 (`std::thread::spawn`), and at line 3 (`rand::rng`)";
        let specific = Undecided::NotDeterministic(Some(lines)).to_string();
        assert_eq!(told(source, CheckStatus::Undecided, &general), specific);
        assert_eq!(told("fn f() { std::process::exit(0) }", CheckStatus::Undecided, &general), general);
        assert_eq!(told(source, CheckStatus::Panicked, &general), general);
        assert_eq!(told(source, CheckStatus::Undecided, "No run lost one. Try more."), "No run lost one. Try more.");
    }
}
