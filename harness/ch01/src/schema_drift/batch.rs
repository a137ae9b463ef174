//! Test cases that make many calls. A call is cheap, but every test case starts a process.

use std::fmt::{self, Debug};

use proptest::arbitrary::any;
use proptest::collection::vec;
use proptest::strategy::{BoxedStrategy, Strategy};
use rand::RngExt;
use sim::{Choice, Pick, Random};

/// The values of one test case. The same programs get all of them, one after another.
#[derive(Clone, Debug)]
pub struct Batch<V>(pub Vec<V>);

impl<V: fmt::Display> fmt::Display for Batch<V> {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str(&self.0.iter().map(V::to_string).collect::<Vec<_>>().join("\nthen "))
    }
}

/// A way in which a value can be unusual. Each is drawn independently of the others.
#[derive(Clone, Copy)]
pub enum Oddity {
    Items,
    Tags,
    Texts,
    Numbers,
    States,
    Floats,
    OneName,
    NamesThatDiffer,
    UnknownFields,
    LookAlikes,
}

const ODDITIES: usize = Oddity::LookAlikes as usize + 1;

/// The random source of one value.
pub struct Source {
    /// The number of the value in its check. Generators use it to take every combination in turn.
    pub turn: usize,
    pub random: Random,
    choice: Choice,
    oddities: [bool; ODDITIES],
}

impl Source {
    fn new(seed: u64, turn: usize, has: impl Fn(usize, &mut Random) -> bool) -> Self {
        let choice = Choice::new(seed).part("value", turn as u64);
        let mut random = choice.stream("oddities");
        Source { turn, oddities: std::array::from_fn(|oddity| has(oddity, &mut random)), random, choice }
    }

    /// Starts a new random stream, so that this part of the value stays the same when earlier parts are simplified.
    pub fn begin(&mut self, part: &str) {
        self.random = self.choice.stream(part);
    }

    pub fn has(&self, oddity: Oddity) -> bool {
        self.oddities[oddity as usize]
    }

    /// One of the `odd` values if the value has this oddity, and otherwise one of the `plain` values.
    pub fn either<T: Clone>(&mut self, oddity: Oddity, plain: &[T], odd: &[T]) -> T {
        let (plain, odd) = (self.random.pick(plain), self.random.pick(odd));
        if self.has(oddity) { odd } else { plain }
    }

    /// An index of a list that is not empty, often the first or the last.
    pub fn index(&mut self, length: usize) -> usize {
        let any = self.random.random_range(0..length);
        self.random.pick(&[0, any, length - 1, length - 1])
    }
}

/// The first test cases of a check have one value each, which is about that promise only.
pub const SINGLES: u64 = 12;

/// Draws one value.
pub type Draw<V> = fn(&mut Source) -> V;

/// A test case whose values have exactly these oddities.
pub fn focused<V: Debug + 'static>(index: u64, only: &'static [Oddity], draw: Draw<V>) -> BoxedStrategy<Batch<V>> {
    batch(index, 24, draw, |oddity, _| only.iter().any(|it| *it as usize == oddity))
}

/// A test case with one plain value at first, and later with `size` values that have random oddities.
pub fn mixed<V: Debug + 'static>(index: u64, size: usize, draw: Draw<V>) -> BoxedStrategy<Batch<V>> {
    batch(index, size, draw, move |_, random| random.random_bool(0.65) && index >= SINGLES)
}

/// Shrinking turns switches off. Each bit of a value's position has two switches, one for 0 and one for 1, so a few
/// steps leave only the value that fails. Then each oddity has a switch.
fn batch<V: Debug + 'static>(
    index: u64,
    size: usize,
    draw: Draw<V>,
    has: impl Fn(usize, &mut Random) -> bool + 'static,
) -> BoxedStrategy<Batch<V>> {
    let (first, size) = index.checked_sub(SINGLES).map_or((index as usize, 1), |nth| (nth as usize * size, size));
    let switches = |count: usize| vec(proptest::bool::weighted(1.0), count);
    let bits = size.next_power_of_two().ilog2() as usize;
    let build = move |(seed, kept, allowed): (u64, Vec<bool>, Vec<bool>)| {
        let is_kept = |at: &usize| (0..bits).all(|bit| kept[2 * bit + ((at >> bit) & 1)]);
        let source = |at| Source::new(seed, first + at, |oddity, random| has(oddity, random) && allowed[oddity]);
        Batch((0..size).filter(is_kept).map(|at| draw(&mut source(at))).collect())
    };
    (any::<u64>().no_shrink(), switches(2 * bits), switches(ODDITIES)).prop_map(build).boxed()
}
