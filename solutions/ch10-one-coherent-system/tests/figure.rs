//! The lessons' figures show what the reference solutions do, and nothing else.
//!
//! After a change that moves the curves:
//! `cargo --config "env.UPDATE_FIGURES='1'" test -p ch10-solutions --test figure`.

use std::path::Path;

#[cfg(feature = "byzantine_broadcast")]
mod liars {
    use ch10_solutions::byzantine_broadcast::Node;
    use harness::exercise::Figure;

    fn figure() -> Figure {
        ch10::byzantine_broadcast::exercise::<Node>().figure.expect("byzantine_broadcast has a figure")
    }

    #[test]
    fn up_to_a_third_of_liars_break_nothing_and_one_more_breaks_everything() {
        let chart = figure()().expect("every run comes to its end");
        for series in &chart.series {
            for (liars, share) in &series.points {
                assert_eq!(*share > 0.0, *liars > 2.0, "{}: {share} % of runs with {liars} liars", series.name);
            }
        }
    }

    #[test]
    fn the_figure_of_the_lesson_is_the_one_that_the_solution_draws() {
        super::assert_is_in_the_lesson("liars.svg", &figure()().expect("every run comes to its end").svg());
    }
}

#[cfg(feature = "overload")]
mod goodput {
    use ch10_solutions::overload::{Caller, Doorman};
    use harness::exercise::Figure;

    fn figure() -> Figure {
        ch10::overload::exercise::<Doorman, Caller>().figure.expect("overload has a figure")
    }

    #[test]
    fn beyond_the_capacity_only_the_gate_keeps_goodput_up() {
        let chart = figure()().expect("every run comes to its end");
        for series in &chart.series {
            let holds_up = ["ideal", "with the gate"].contains(&series.name.as_str());
            for (load, served) in &series.points {
                let expected = if holds_up || *load <= 90.0 { load.min(100.0) } else { 0.0 };
                assert!((served - expected).abs() <= 5.0, "{}: {served} of {load} a second", series.name);
            }
        }
    }

    #[test]
    fn the_figure_of_the_lesson_is_the_one_that_the_solution_draws() {
        super::assert_is_in_the_lesson("goodput.svg", &figure()().expect("every run comes to its end").svg());
    }
}

fn assert_is_in_the_lesson(file: &str, svg: &str) {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../lessons/src/ch10").join(file);
    if std::env::var_os("UPDATE_FIGURES").is_some() {
        std::fs::write(&path, svg).expect("the lessons can be written");
    }
    // A checkout on Windows may have turned line ends.
    let committed = std::fs::read_to_string(&path).expect("the lesson has its figure").replace("\r\n", "\n");
    assert!(
        committed == svg,
        "{} is not what this run draws. If the curves were meant to move: \
         cargo --config \"env.UPDATE_FIGURES='1'\" test -p ch10-solutions --test figure",
        path.display()
    );
}
