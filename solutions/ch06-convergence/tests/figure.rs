//! The lesson's figure shows what the reference solution does, and nothing else.
//!
//! After a change that moves it:
//! `cargo --config "env.UPDATE_FIGURES='1'" test -p ch06-solutions --test figure`.

#![cfg(feature = "sequence_crdt")]

use std::path::Path;

use ch06_solutions::sequence_crdt::Node;

#[test]
fn the_figure_of_the_lesson_is_the_one_that_the_solution_draws() {
    let figure = ch06::sequence_crdt::exercise::<Node>().figure.expect("sequence_crdt has a figure");
    let chart = figure().expect("the run comes to its end");
    assert!(chart.title.contains("together") && chart.title.contains("Tom") && chart.title.contains("Lucy"));
    for (file, drawn) in [("together.svg", chart.svg()), ("together.txt", chart.description + "\n")] {
        let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../lessons/src/ch06").join(file);
        if std::env::var_os("UPDATE_FIGURES").is_some() {
            std::fs::write(&path, &drawn).expect("the lessons can be written");
        }
        // A checkout on Windows may have turned line ends.
        let committed = std::fs::read_to_string(&path).expect("the lesson has its figure").replace("\r\n", "\n");
        assert!(
            committed == drawn,
            "{} is not what this run draws. If it was meant to change: \
             cargo --config \"env.UPDATE_FIGURES='1'\" test -p ch06-solutions --test figure",
            path.display()
        );
    }
}
