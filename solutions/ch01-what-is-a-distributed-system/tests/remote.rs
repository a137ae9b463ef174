//! Code gets one and the same verdict, whether it runs in the process that judges it or in another.
//!
//! This program is both: it judges, and starts itself again for every worker. In the place of a jail there is nothing: what
//! is tested is how the two talk.

#[cfg(unix)]
#[path = "remote/specimens.rs"]
mod specimens;
#[cfg(unix)]
#[path = "remote/workers.rs"]
mod workers;

#[cfg(unix)]
fn main() {
    if workers::works() {
        return;
    }
    let trial = libtest_mimic::Trial::test("a_verdict_does_not_depend_on_the_process", || {
        a_verdict_does_not_depend_on_the_process();
        Ok(())
    });
    // With one thread, the test runs on the main thread, as a judge does.
    let arguments = libtest_mimic::Arguments { test_threads: Some(1), ..libtest_mimic::Arguments::from_args() };
    libtest_mimic::run(&arguments, vec![trial]).exit();
}

#[cfg(unix)]
fn a_verdict_does_not_depend_on_the_process() {
    use specimens::{ABROAD, BOTH};

    let here: Vec<_> = BOTH.iter().map(|specimen| specimen.verdicts((specimen.here)())).collect();
    workers::open();
    for (specimen, here) in BOTH.iter().zip(here) {
        let there = specimen.verdicts((specimen.there)());
        assert_eq!(here.len(), there.len());
        for (here, there) in here.into_iter().zip(there) {
            assert_eq!(here, there, "{}: in this process, and in another", specimen.name);
        }
    }
    for (specimen, expected) in ABROAD {
        for verdict in specimen.verdicts((specimen.there)()) {
            assert!(verdict.contains(expected), "{}: {verdict}", specimen.name);
        }
    }
}

#[cfg(not(unix))]
fn main() {}
