mod subject;

use subject::*;

use crate::{step, steps};

pub fn drive() {
    [(false, 0), (true, 3), (true, 0)].map(|(free, term)| step(|| lazy_operators(free, term)));
    [None, Some(1), Some(2), Some(3)].map(|it| step(|| let_chain(it)));
    ["x", "nx", "n2"].map(|it| step(|| chain(it)));
    [None, Some(1)].map(|it| step(|| arguments(it)));
    [None, Some(1)].map(|it| step(|| closures(it)));
    [0, 1, 2].map(|it| step(|| else_if(it)));
    step(left_out);
    step(|| literal(2));
    [Some(1), Some(6), Some(3), None].map(|it| step(|| arms(it)));
    [None, Some(1)].map(|it| step(|| let_else(it)));
    [vec![], vec![0], vec![1], vec![3]].map(|it| step(|| loops(it)));
    [0, 1].map(|it| step(|| macros(it)));
    steps(awaits());
    steps(awaits_in_a_loop());
    steps(async_block());
}
