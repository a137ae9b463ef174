//! Whose mistake a compiler error is.
//!
//! All exercises of a chapter are compiled in one go, because that is fastest when all is well. When it is not, every
//! error is traced to the exercise it is in; those exercises are taken out and the rest is compiled again. rustc's
//! words are kept as they are: nobody explains a type error better.

use std::collections::BTreeMap;
use std::path::Path;

use course::source::Unit;
use system::Failure;

use super::{BuildResult, Output};

/// Compiles `units` with `attempt`, again and again without those that do not compile, until the rest does.
///
/// # Errors
/// If an error belongs to no unit: then the checkout is broken, not a learner's work.
pub fn build_what_compiles(
    root: &Path,
    mut units: Vec<Unit>,
    mut attempt: impl FnMut(&[Unit]) -> Result<Output, Failure>,
) -> Result<BuildResult, Failure> {
    let mut build_result = BuildResult::default();
    while !units.is_empty() {
        let output = attempt(&units)?;
        build_result.warnings = warnings(root, &units, &output);
        if output.success {
            build_result.program =
                Some(output.program.clone().ok_or_else(|| output.failure(root, "cargo named no program"))?);
            return Ok(build_result);
        }
        let mut refused = blame(root, &units, &output);
        if refused.is_empty() {
            refused = one_by_one(root, &units, &output, &mut attempt)?;
        }
        units.retain(|unit| !refused.contains_key(&unit.name));
        build_result.refused.extend(refused);
    }
    Ok(build_result)
}

fn warnings(root: &Path, units: &[Unit], output: &Output) -> BTreeMap<String, Vec<String>> {
    let mut warnings = BTreeMap::<String, Vec<String>>::new();
    for warning in output.diagnostics.iter().filter(|diagnostic| diagnostic.is_warning()) {
        if let Some(unit) = warning.about(root, units) {
            warnings.entry(unit.name.clone()).or_default().push(warning.rendered().trim_end().to_owned());
        }
    }
    warnings
}

/// The errors of every unit that has some. If a unit has errors in its own files, those outside only echo them.
fn blame(root: &Path, units: &[Unit], output: &Output) -> BTreeMap<String, String> {
    let mut refused = BTreeMap::<String, (String, String)>::new();
    for error in output.errors() {
        if let Some(unit) = error.about(root, units) {
            let (inside, outside) = refused.entry(unit.name.clone()).or_default();
            let messages = if error.is_inside(root, unit) { inside } else { outside };
            messages.push_str(error.rendered());
        }
    }
    let told = |(inside, outside): (String, String)| if inside.is_empty() { outside } else { inside };
    refused.into_iter().map(|(name, messages)| (name, told(messages))).collect()
}

/// What rustc and the linkers say if a file can't be written or opened. That can hit one build and spare the next.
const SIGNS_OF_THE_MACHINE: [&str; 5] =
    ["(os error ", "No space left on device", "Disk quota exceeded", "Permission denied", "LNK1104"];

/// When no error names a unit, every unit is compiled alone. If that singles out none, the graded code is not at fault.
fn one_by_one(
    root: &Path,
    units: &[Unit],
    together: &Output,
    attempt: &mut impl FnMut(&[Unit]) -> Result<Output, Failure>,
) -> Result<BTreeMap<String, String>, Failure> {
    const NOBODYS: &str = "The course does not compile, and none of the errors is in your files";
    let mut refused = BTreeMap::new();
    if together.errors().next().is_none() {
        return Err(together.failure(root, "cargo could not build the course"));
    }
    if let [_] = units {
        return Err(together.failure(root, NOBODYS));
    }
    for unit in units {
        let alone = attempt(std::slice::from_ref(unit))?;
        if !alone.success {
            if SIGNS_OF_THE_MACHINE.iter().any(|sign| alone.error_text().contains(sign)) {
                return Err(alone.failure(root, NOBODYS));
            }
            refused.insert(unit.name.clone(), alone.error_text());
        }
    }
    if refused.is_empty() || refused.len() == units.len() {
        return Err(together.failure(root, NOBODYS));
    }
    Ok(refused)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::compile::tests::failing;
    use crate::diagnostic::tests::{recorded, span, units};

    fn succeeding() -> Output {
        Output { success: true, program: Some("grade".into()), ..Output::default() }
    }

    #[test]
    fn units_that_do_not_compile_are_left_out_until_the_rest_does() {
        let error = recorded("error", "E0308: mismatch\n", vec![span("exercises/ch01/src/flaky_rpc.rs", "x", true)]);
        let mut seen = Vec::new();
        let build_result = build_what_compiles(Path::new("/course"), units(), |units| {
            seen.push(units.len());
            Ok(if units.len() == 2 { failing(std::slice::from_ref(&error)) } else { succeeding() })
        })
        .expect("the rest compiles");
        assert_eq!(seen, [2, 1]);
        assert_eq!(build_result.refused["flaky_rpc"], "E0308: mismatch\n");
        assert!(build_result.program.is_some());
    }

    #[test]
    fn a_course_that_does_not_compile_by_itself_is_no_learners_fault() {
        let error = recorded("error", "E0433: harness\n", vec![span("harness/src/lib.rs", "x", true)]);
        let failure = build_what_compiles(Path::new("/course"), units(), |_| Ok(failing(std::slice::from_ref(&error))));
        assert!(failure.expect_err("nobody is to blame").to_string().contains("E0433: harness"));
    }

    #[test]
    fn an_error_in_the_grading_code_belongs_to_no_exercise_even_if_it_names_one() {
        let blamed = |package: &str| {
            let error = recorded("error", "E", vec![span("harness/ch01/src/lib.rs", "pub mod thin_pipe;", true)]);
            let mut error: serde_json::Value = serde_json::from_str(&error).expect("it was just made");
            error["manifest_path"] = format!("/course/{package}/Cargo.toml").into();
            blame(Path::new("/course"), &units(), &failing(&[error.to_string()])).len()
        };
        assert_eq!(["harness/ch01", "harness/runners/guest/even", "exercises/ch01"].map(blamed), [0, 1, 1]);
    }

    #[test]
    fn a_cargo_that_fails_before_rustc_is_quoted() {
        let log = "error: failed to download from `https://…`".to_owned();
        let failure = build_what_compiles(Path::new("/course"), units(), |_| {
            Ok(Output { log: log.clone(), ..Output::default() })
        });
        let told = failure.expect_err("nothing was built").to_string();
        assert!(told.starts_with("cargo could not build the course") && told.contains("failed to download"), "{told}");
    }

    #[test]
    fn a_disk_that_fills_up_is_not_blamed_on_the_unit_that_was_being_compiled() {
        let error = recorded("error", "ld: No space left on device\n", vec![span("<stdin>", "x", true)]);
        let failure = build_what_compiles(Path::new("/course"), units(), |units| {
            let is_full = units.iter().any(|unit| unit.name == "thin_pipe");
            Ok(if is_full { failing(std::slice::from_ref(&error)) } else { succeeding() })
        });
        assert!(failure.expect_err("nobody is to blame").to_string().contains("none of the errors is in your files"));
    }

    #[test]
    fn an_error_without_a_place_is_traced_by_compiling_one_by_one() {
        let error = recorded("error", "linking failed\n", vec![span("<stdin>", "x", true)]);
        let build_result = build_what_compiles(Path::new("/course"), units(), |units| {
            let guilty = units.iter().any(|unit| unit.name == "thin_pipe");
            Ok(if guilty { failing(std::slice::from_ref(&error)) } else { succeeding() })
        })
        .expect("one of them compiles");
        assert_eq!(build_result.refused.keys().collect::<Vec<_>>(), ["thin_pipe"]);
    }
}
