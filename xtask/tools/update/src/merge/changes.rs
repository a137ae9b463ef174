//! The changes that one side has made to the base.

use std::ops::Range;

use imara_diff::{Algorithm, Diff, Hunk, InternedInput};

/// Lines of the base, and those that one side has in their place.
#[derive(Clone)]
pub(crate) struct Change<'a> {
    pub range: Range<usize>,
    pub lines: Vec<&'a str>,
}

/// The changes that make `side` of `base`, in order. There is an unchanged line between any two.
pub(crate) fn between<'a>(base: &[&str], side: &[&'a str]) -> Vec<Change<'a>> {
    let mut input = InternedInput::default();
    input.update_before(base.iter().copied());
    input.update_after(side.iter().copied());
    let mut diff = Diff::compute(Algorithm::MyersMinimal, &input);
    // A new test can be inserted before the `#[test]` of its neighbour, or after it. This makes both sides choose alike.
    diff.postprocess_no_heuristic(&input);
    let indices = |lines: Range<u32>| lines.start as usize..lines.end as usize;
    let change = |Hunk { before, after }| Change { range: indices(before), lines: side[indices(after)].to_vec() };
    diff.hunks().map(change).collect()
}
