//! What to do if the course's own code can't be built.

use std::ffi::OsString;
use std::path::Path;

use toolchain::old_rust;

use crate::diagnostic::Diagnostic;

const SOMETHING_IS_MISSING: &str = "\
`git status` shows whether a file of the course was changed. If only your own files were, the lines above name what is \
missing here: a tool, disk space, the network.";

/// The paragraph that follows the errors of a build in `root`. It names the version of Rust only if rustc has refused
/// code, because a newer one does not help with a download or a linker.
///
/// `other_rustc` is the compiler that cargo was given instead of its usual one.
pub fn advice(root: &Path, diagnostics: &[Diagnostic], other_rustc: Option<OsString>) -> String {
    if diagnostics.iter().any(|diagnostic| diagnostic.is_error() && diagnostic.has_a_place()) {
        old_rust::advice(root, other_rustc.unwrap_or_else(old_rust::rustc_of_cargo))
    } else {
        SOMETHING_IS_MISSING.to_owned()
    }
}

/// The same paragraph, if it is known that rustc has refused code.
pub fn advice_for_refused_code(root: &Path) -> String {
    old_rust::advice(root, old_rust::rustc_of_cargo())
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;
    use crate::diagnostic::tests::span;

    fn diagnostic(level: &str, spans: &[Value]) -> Diagnostic {
        serde_json::from_value(json!({"level": level, "spans": spans})).expect("rustc's form")
    }

    fn in_code(level: &str) -> Diagnostic {
        diagnostic(level, &[span("harness/src/lib.rs", "x", true)])
    }

    #[test]
    fn an_error_in_code_names_the_version_of_rust_and_how_to_update_it() {
        let told = advice(testkit::root(), &[in_code("error")], None);
        assert!(told.contains("You have rustc 1.") && told.contains("`rustup update`"), "{told}");
    }

    #[test]
    fn a_compiler_that_does_not_answer_gets_no_version() {
        let told = advice(testkit::root(), &[in_code("error")], Some(testkit::root().join("no-rustc").into()));
        assert!(told.contains("`rustc --version` shows") && told.contains("`rustup update`"), "{told}");
    }

    #[test]
    fn a_failed_download_or_linker_is_not_blamed_on_the_version_of_rust() {
        assert_eq!(advice(testkit::root(), &[], None), SOMETHING_IS_MISSING);
        let of_linker = diagnostic("error", &[]);
        assert_eq!(advice(testkit::root(), &[in_code("warning"), of_linker], None), SOMETHING_IS_MISSING);
    }
}
